//! `docker compose`, as the docker commands that it stands for. It works on one engine and knows no swarm.
//!
//! Upstream: docker/compose `pkg/compose/{build,push,create,down}.go`. The file is read as a stack file, so keys that
//! only Compose has are refused, and `.env` is not read. Left out: all commands but `build`, `push`, `up --detach`,
//! `ps` and `down`.

use super::types::ServiceConfig;
use super::{Purpose, load};
use crate::shell::{HostShells, directory};

const DEFAULT_FILES: [&str; 4] = [
    "compose.yaml",
    "compose.yml",
    "docker-compose.yaml",
    "docker-compose.yml",
];
/// The keys of a service that `up` passes on, or that mean nothing on one engine.
const KEYS: [&str; 9] = [
    "build",
    "command",
    "container_name",
    "depends_on",
    "deploy",
    "environment",
    "image",
    "ports",
    "volumes",
];
const USAGE: &str = "only `docker compose [-f FILE] [-p NAME] build|push|up -d|ps|down` is simulated; \
                     a swarm runs stacks: `docker stack deploy -c FILE STACK`";

/// A call of `docker compose` or `docker-compose`.
#[derive(Debug, Default)]
pub(crate) struct ComposeCall<'w> {
    files: Vec<String>,
    project: Option<&'w str>,
    rest: &'w [String],
}

impl<'w> ComposeCall<'w> {
    /// None if the words call another program.
    pub(crate) fn of(words: &'w [String]) -> Option<Self> {
        let rest = match words {
            [name, rest @ ..] if name == "docker-compose" => rest,
            [docker, name, rest @ ..] if docker == "docker" && name == "compose" => rest,
            _ => return None,
        };
        let mut call = Self {
            rest,
            ..Self::default()
        };
        while let [option, value, rest @ ..] = call.rest {
            match option.as_str() {
                "-f" | "--file" => call.files.push(value.clone()),
                "-p" | "--project-name" => call.project = Some(value),
                _ => break,
            }
            call.rest = rest;
        }
        Some(call)
    }

    /// The files that it may read.
    pub(crate) fn files(&self) -> Vec<String> {
        match self.files.as_slice() {
            [] => DEFAULT_FILES.map(str::to_owned).into(),
            files => files.to_vec(),
        }
    }

    /// The docker commands that do what it asks, as their words.
    pub(crate) fn commands(&self, client: &HostShells) -> Result<Vec<Vec<String>>, String> {
        let (command, operands) = self.rest.split_first().ok_or(USAGE)?;
        let (options, wanted): (Vec<&str>, Vec<&str>) = operands
            .iter()
            .map(String::as_str)
            .partition(|it| it.starts_with('-'));
        let is_known = match command.as_str() {
            "up" => matches!(options[..], ["-d" | "--detach"]),
            "down" => matches!(options[..], [] | ["-v" | "--volumes"]),
            "build" | "push" | "ps" => options.is_empty(),
            _ => false,
        };
        if !is_known {
            return Err(USAGE.to_owned());
        }
        let mut files = self.files();
        if self.files.is_empty() {
            files.retain(|name| client.read(name).is_ok());
            files.truncate(1);
        }
        let first = client.path(
            files
                .first()
                .ok_or("no configuration file provided: not found")?,
        );
        let folder = directory(&first).rsplit('/').next().unwrap_or_default();
        let project = ComposeProject(self.project.unwrap_or(folder).to_lowercase());
        let config = load(client, &files, Purpose::Deploy).map_err(|why| why.message)?;
        let has = |name: &&&str| config.services.iter().any(|it| it.name == **name);
        if let Some(name) = wanted.iter().find(|name| !has(name)) {
            return Err(format!("no such service: {name}"));
        }
        let services = config.services.iter();
        let services = services.filter(|it| wanted.is_empty() || wanted.contains(&&*it.name));
        let built = services
            .clone()
            .filter(|it| !it.body.at("build").is_empty());
        let builds = built
            .clone()
            .map(|it| docker(&["build", "--tag", &project.image(it), "."]));
        let network = project.scoped("default");
        Ok(match command.as_str() {
            "build" => builds.collect(),
            "push" => built
                .filter(|it| !it.body.text_of("image").is_empty())
                .map(|it| docker(&["push", &project.image(it)]))
                .collect(),
            "ps" => vec![docker(&[
                "ps",
                "--filter",
                &format!("label={}", project.label()),
            ])],
            "up" => {
                let runs: Result<Vec<_>, _> = services.map(|it| project.run(it)).collect();
                let network = docker(&["network", "create", &network]);
                builds.chain([network]).chain(runs?).collect()
            }
            _ => {
                let containers =
                    services.map(|it| docker(&["rm", "--force", &project.container(it)]));
                let mut commands: Vec<_> = containers.collect();
                commands.extend(
                    wanted
                        .is_empty()
                        .then(|| docker(&["network", "rm", &network])),
                );
                let volumes = config.volumes.keys().filter(|_| !options.is_empty());
                commands.extend(
                    volumes.map(|it| docker(&["volume", "rm", "--force", &project.scoped(it)])),
                );
                commands
            }
        })
    }
}

fn docker(arguments: &[&str]) -> Vec<String> {
    let words = std::iter::once(&"docker").chain(arguments);
    words.map(|word| (*word).to_owned()).collect()
}

/// The name that the objects of a file share.
struct ComposeProject(String);

impl ComposeProject {
    fn scoped(&self, name: &str) -> String {
        format!("{}_{name}", self.0)
    }

    fn label(&self) -> String {
        format!("com.docker.compose.project={}", self.0)
    }

    fn image(&self, service: &ServiceConfig) -> String {
        match service.body.text_of("image") {
            image if image.is_empty() => format!("{}-{}", self.0, service.name),
            image => image,
        }
    }

    fn container(&self, service: &ServiceConfig) -> String {
        match service.body.text_of("container_name") {
            name if name.is_empty() => format!("{}-{}-1", self.0, service.name),
            name => name,
        }
    }

    /// The `docker run` of a service.
    fn run(&self, service: &ServiceConfig) -> Result<Vec<String>, String> {
        let body = &service.body;
        let mut entries = body.entries().iter();
        if let Some(entry) = entries.find(|it| !KEYS.contains(&&*it.key) && !it.value.is_empty()) {
            let (name, key) = (&service.name, &entry.key);
            return Err(format!(
                "services.{name}.{key} is not simulated for `docker compose up`; `docker stack deploy` reads it"
            ));
        }
        let mut words = docker(&["run", "--detach"]);
        let mut add = |flag: &str, value: String| words.extend([flag.to_owned(), value]);
        add("--name", self.container(service));
        add("--label", self.label());
        add("--network", self.scoped("default"));
        add("--network-alias", service.name.clone());
        for port in body.at("ports").items() {
            let published = port.count_of("published").map(|it| format!("{it}:"));
            let target = port.count_of("target").unwrap_or_default();
            let protocol = if port.text_of("protocol") == "udp" {
                "/udp"
            } else {
                ""
            };
            add(
                "--publish",
                format!("{}{target}{protocol}", published.unwrap_or_default()),
            );
        }
        for (name, value) in &body.labels_of("environment") {
            add("--env", format!("{name}={value}"));
        }
        for volume in body.at("volumes").items() {
            let source = match volume.text_of("source") {
                source if source.is_empty() => source,
                source if volume.text_of("type") == "bind" => source + ":",
                source => self.scoped(&source) + ":",
            };
            let mode = if volume.bool_of("read_only") == Some(true) {
                ":ro"
            } else {
                ""
            };
            add(
                "--volume",
                format!("{source}{}{mode}", volume.text_of("target")),
            );
        }
        words.push(self.image(service));
        words.extend(body.texts_of("command"));
        Ok(words)
    }
}

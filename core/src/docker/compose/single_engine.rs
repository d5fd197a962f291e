//! `docker compose`, as the docker commands that it stands for. It works on one engine and knows no
//! swarm.
//!
//! Upstream: docker/compose `pkg/compose/{build,push,create,down}.go`. The file is read as a stack
//! file, so keys that only Compose has are refused.

use super::types::ServiceConfig;
use super::{Purpose, load_files};
use crate::base::escape::flag_field;
use crate::docker::cli::compose::{ComposeCommand, ComposeVerb};
use crate::shell::{HostShells, Shell, directory};

const DEFAULT_FILES: [&str; 4] = [
    "compose.yaml",
    "compose.yml",
    "docker-compose.yml",
    "docker-compose.yaml",
];
/// The first of these is merged into a default file.
const OVERRIDE_FILES: [&str; 4] = [
    "compose.override.yml",
    "compose.override.yaml",
    "docker-compose.override.yml",
    "docker-compose.override.yaml",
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

/// The files that a command may read.
pub(crate) fn files_for(command: &ComposeCommand) -> Vec<String> {
    let defaults = DEFAULT_FILES
        .iter()
        .chain(&OVERRIDE_FILES)
        .filter(|_| command.files.is_empty());
    let defaults = defaults.map(|it| (*it).to_owned());
    defaults
        .chain(command.files.clone())
        .chain([variables_file(command)])
        .collect()
}

/// `.env` beside the first file.
fn variables_file(command: &ComposeCommand) -> String {
    let first = command.files.first().map_or("", String::as_str);
    format!("{}.env", &first[..first.rfind('/').map_or(0, |at| at + 1)])
}

/// The shell of a command, with the variables of that file which it lacks. `docker stack` does not
/// read them.
pub(crate) fn shell_for(
    command: &ComposeCommand,
    client: &HostShells,
    shell: &Shell,
) -> Result<Shell, String> {
    let (name, mut own) = (variables_file(command), shell.clone());
    for (number, line) in (1..).zip(client.read(&name).map_or("", |it| it).lines()) {
        let line = line.trim().trim_start_matches("export ");
        let Some((key, value)) = line.split_once('=').filter(|_| !line.starts_with('#')) else {
            continue;
        };
        let (key, value) = (key.trim(), value.trim());
        let plain = match value.chars().next() {
            Some(quote @ ('"' | '\'')) => value[1..].split_once(quote).map(|it| it.0),
            _ => value.split(" #").next().map(str::trim_end),
        };
        let plain = plain.filter(|it| value.starts_with('\'') || !it.contains(['$', '\\']));
        let plain = plain.ok_or_else(|| {
            format!(
                "{name}:{number}: a value with variables, escapes or several lines is not simulated"
            )
        })?;
        if shell.exported(key).is_none() {
            own.set(key, plain);
            own.export(key);
        }
    }
    Ok(own)
}

/// The docker commands that do what a command asks, as their words.
pub(crate) fn commands_for(
    command: &ComposeCommand,
    client: &HostShells,
) -> Result<Vec<Vec<String>>, String> {
    let (mut files, wanted) = (command.files.clone(), &command.services);
    if let Some(list) = client.variable("COMPOSE_FILE").filter(|_| files.is_empty()) {
        files.extend(list.split(':').map(str::to_owned));
    } else if files.is_empty() {
        let found = [DEFAULT_FILES, OVERRIDE_FILES]
            .map(|names| names.into_iter().find(|it| client.read(it).is_ok()));
        files.extend(found.into_iter().map_while(|it| it.map(str::to_owned)));
    }
    let first = client.path(
        files
            .first()
            .ok_or("no configuration file provided: not found")?,
    );
    let folder = directory(&first).rsplit('/').next().unwrap_or_default();
    let project = ComposeProject(
        command
            .project
            .as_deref()
            .or(client.variable("COMPOSE_PROJECT_NAME"))
            .unwrap_or(folder)
            .to_lowercase(),
    );
    let config = load_files(client, &files, Purpose::Deploy).map_err(|why| why.message)?;
    let has = |name: &&String| config.services.iter().any(|it| it.name == **name);
    if let Some(name) = wanted.iter().find(|name| !has(name)) {
        return Err(format!("no such service: {name}"));
    }
    let services = config.services.iter();
    let services = services.filter(|it| wanted.is_empty() || wanted.contains(&it.name));
    let built = services
        .clone()
        .filter(|it| !it.body.at("build").is_empty());
    let builds = built
        .clone()
        .map(|it| docker(&["build", "--tag", &project.image(it), "."]));
    let network = project.scoped("default");
    let mut commands: Vec<Vec<String>> = match command.verb {
        ComposeVerb::Config { is_quiet: true, .. } => Vec::new(),
        ComposeVerb::Config {
            lists_services: true,
            ..
        } => {
            return Ok(services
                .map(|it| vec!["echo".to_owned(), it.name.clone()])
                .collect());
        }
        ComposeVerb::Config { .. } => {
            let files: Vec<_> = files.iter().map(|it| flag_field(it)).collect();
            let flags = files.iter().flat_map(|it| ["--compose-file", it]);
            vec![docker(
                &["stack", "config"]
                    .into_iter()
                    .chain(flags)
                    .collect::<Vec<_>>(),
            )]
        }
        ComposeVerb::Build => builds.collect(),
        ComposeVerb::Push => built
            .filter(|it| !it.body.text_of("image").is_empty())
            .map(|it| docker(&["push", &project.image(it)]))
            .collect(),
        ComposeVerb::Ps => vec![docker(&[
            "ps",
            "--filter",
            &format!("label={}", project.label()),
        ])],
        ComposeVerb::Up => {
            let runs: Result<Vec<_>, _> = services.map(|it| project.run(it)).collect();
            let network = docker(&["network", "create", &network]);
            builds.chain([network]).chain(runs?).collect()
        }
        ComposeVerb::Down { removes_volumes } => {
            let containers = services.map(|it| docker(&["rm", "--force", &project.container(it)]));
            let mut commands: Vec<_> = containers.collect();
            commands.extend(
                wanted
                    .is_empty()
                    .then(|| docker(&["network", "rm", &network])),
            );
            let volumes = config.volumes.keys().filter(|_| removes_volumes);
            commands.extend(
                volumes.map(|it| docker(&["volume", "rm", "--force", &project.scoped(it)])),
            );
            commands
        }
    };
    for words in &mut commands {
        *words = [&["docker".to_owned()], &command.global_flags[..], words].concat();
    }
    Ok(commands)
}

/// The arguments of a docker command.
fn docker(arguments: &[&str]) -> Vec<String> {
    arguments.iter().map(|word| (*word).to_owned()).collect()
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

//! `docker compose`, as the docker commands that it stands for. It works on one engine and knows no
//! swarm.
//!
//! Upstream: docker/compose `pkg/compose/{build,push,create,down}.go`. The file is read as a stack
//! file, so keys that only Compose has are refused.

use super::types::{ServiceConfig, StackConfig};
use super::value::ComposeNode;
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
const SUPPORTED_KEYS: [&str; 9] = [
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
    let mut files = command.files.clone();
    if files.is_empty() {
        files.extend(DEFAULT_FILES.map(str::to_owned));
        files.extend(OVERRIDE_FILES.map(str::to_owned));
    }
    files.push(variables_file(command));
    files
}

/// `.env` beside the first file.
fn variables_file(command: &ComposeCommand) -> String {
    let first = command.files.first().map_or("", String::as_str);
    match first.rsplit_once('/') {
        Some((folder, _)) => format!("{folder}/.env"),
        None => ".env".to_owned(),
    }
}

/// Returns the shell of a command, with the variables of `.env` that it does not export yet.
/// `docker stack` does not read that file.
pub(crate) fn shell_for(
    command: &ComposeCommand,
    client: &HostShells,
    shell: &Shell,
) -> Result<Shell, String> {
    let name = variables_file(command);
    let mut extended = shell.clone();
    let Ok(content) = client.read(&name) else {
        return Ok(extended);
    };

    for (number, line) in (1..).zip(content.lines()) {
        let Some((key, value)) = split_assignment(line) else {
            continue;
        };
        let literal = literal_value(value).ok_or_else(|| {
            format!(
                "{name}:{number}: a value with variables, escapes or several lines is not simulated"
            )
        })?;

        // Only the original shell takes precedence: a later line overrides an earlier one.
        if shell.exported(key).is_none() {
            extended.set(key, literal);
            extended.export(key);
        }
    }
    Ok(extended)
}

/// Splits a line of `.env` into its key and its value, unless it is a comment or has no `=`.
fn split_assignment(line: &str) -> Option<(&str, &str)> {
    let line = line.trim().trim_start_matches("export ");
    if line.starts_with('#') {
        return None;
    }
    let (key, value) = line.split_once('=')?;
    Some((key.trim(), value.trim()))
}

/// Returns a value of `.env` without its quotes and its comment, or `None` if it has variables,
/// escapes or several lines.
fn literal_value(value: &str) -> Option<&str> {
    let content = match value.chars().next() {
        Some(quote @ ('"' | '\'')) => {
            let (quoted, _) = value[1..].split_once(quote)?;
            quoted
        }
        _ => value.split(" #").next()?.trim_end(),
    };
    let is_literal = value.starts_with('\'') || !content.contains(['$', '\\']);
    is_literal.then_some(content)
}

/// Loads the files of a Compose command, and returns the shell commands that do what it asks, each
/// as its words.
pub(crate) fn commands_for(
    command: &ComposeCommand,
    client: &HostShells,
) -> Result<Vec<Vec<String>>, String> {
    let files = compose_files(command, client);
    let first_file = files
        .first()
        .ok_or("no configuration file provided: not found")?;
    let config = load_files(client, &files, Purpose::Deploy).map_err(|why| why.message)?;
    let project = ComposeProject {
        name: project_name(command, client, first_file),
        services: selected_services(&config, &command.services)?,
    };

    let docker = |commands: Vec<Vec<String>>| docker_commands(&command.global_flags, commands);
    Ok(match command.verb {
        // `--quiet` only validates the files, which loading has done.
        ComposeVerb::Config { is_quiet: true, .. } => Vec::new(),
        ComposeVerb::Config {
            lists_services: true,
            ..
        } => project.echo_services(),
        ComposeVerb::Config { .. } => docker(vec![stack_config(&files)]),
        ComposeVerb::Build => docker(project.build()),
        ComposeVerb::Push => docker(project.push()),
        ComposeVerb::Ps => docker(vec![project.ps()]),
        ComposeVerb::Up => docker(project.up()?),
        ComposeVerb::Down { removes_volumes } => {
            let mut commands = project.remove_containers();
            let is_whole_project = command.services.is_empty();
            if is_whole_project {
                commands.push(arguments(&["network", "rm", &project.network()]));
            }
            if removes_volumes {
                commands.extend(project.remove_volumes(&config));
            }
            docker(commands)
        }
    })
}

/// Puts `docker` and its global flags before the arguments of each command.
fn docker_commands(global_flags: &[String], commands: Vec<Vec<String>>) -> Vec<Vec<String>> {
    commands
        .into_iter()
        .map(|words| [&["docker".to_owned()][..], global_flags, &words[..]].concat())
        .collect()
}

/// Returns the files of `--file`, or else of `COMPOSE_FILE`, or else the default ones that exist.
fn compose_files(command: &ComposeCommand, client: &HostShells) -> Vec<String> {
    if !command.files.is_empty() {
        return command.files.clone();
    }
    if let Some(list) = client.variable("COMPOSE_FILE") {
        return list.split(':').map(str::to_owned).collect();
    }

    let exists = |name: &&str| client.read(name).is_ok();
    let Some(base) = DEFAULT_FILES.into_iter().find(exists) else {
        return Vec::new();
    };
    match OVERRIDE_FILES.into_iter().find(exists) {
        Some(override_file) => vec![base.to_owned(), override_file.to_owned()],
        None => vec![base.to_owned()],
    }
}

fn project_name(command: &ComposeCommand, client: &HostShells, first_file: &str) -> String {
    let path = client.path(first_file);
    let folder = directory(&path).rsplit('/').next().unwrap_or_default();
    command
        .project
        .as_deref()
        .or(client.variable("COMPOSE_PROJECT_NAME"))
        .unwrap_or(folder)
        .to_lowercase()
}

/// Returns the services with these names, or all of them if there are no names.
fn selected_services<'c>(
    config: &'c StackConfig,
    names: &[String],
) -> Result<Vec<&'c ServiceConfig>, String> {
    for name in names {
        if !config.services.iter().any(|service| service.name == *name) {
            return Err(format!("no such service: {name}"));
        }
    }

    let selected = config
        .services
        .iter()
        .filter(|service| names.is_empty() || names.contains(&service.name));
    Ok(selected.collect())
}

fn stack_config(files: &[String]) -> Vec<String> {
    let mut words = arguments(&["stack", "config"]);
    for file in files {
        words.extend(arguments(&["--compose-file", &flag_field(file)]));
    }
    words
}

/// The arguments of a docker command.
fn arguments(words: &[&str]) -> Vec<String> {
    words.iter().map(|word| (*word).to_owned()).collect()
}

/// The part of a project that a command works on.
struct ComposeProject<'c> {
    /// The name that the objects of the project share.
    name: String,
    services: Vec<&'c ServiceConfig>,
}

impl ComposeProject<'_> {
    fn scoped(&self, name: &str) -> String {
        format!("{}_{name}", self.name)
    }

    fn network(&self) -> String {
        self.scoped("default")
    }

    fn label(&self) -> String {
        format!("com.docker.compose.project={}", self.name)
    }

    fn image(&self, service: &ServiceConfig) -> String {
        match service.body.text_of("image") {
            image if image.is_empty() => format!("{}-{}", self.name, service.name),
            image => image,
        }
    }

    fn container(&self, service: &ServiceConfig) -> String {
        match service.body.text_of("container_name") {
            name if name.is_empty() => format!("{}-{}-1", self.name, service.name),
            name => name,
        }
    }

    /// Returns shell commands, not docker commands, that print the names of the services.
    fn echo_services(&self) -> Vec<Vec<String>> {
        self.services
            .iter()
            .map(|service| vec!["echo".to_owned(), service.name.clone()])
            .collect()
    }

    fn build(&self) -> Vec<Vec<String>> {
        self.services
            .iter()
            .filter(|service| service.signs().is_built)
            .map(|service| arguments(&["build", "--tag", &self.image(service), "."]))
            .collect()
    }

    fn push(&self) -> Vec<Vec<String>> {
        self.services
            .iter()
            .filter(|service| service.signs().is_built && !service.body.text_of("image").is_empty())
            .map(|service| arguments(&["push", &self.image(service)]))
            .collect()
    }

    fn ps(&self) -> Vec<String> {
        arguments(&["ps", "--filter", &format!("label={}", self.label())])
    }

    fn up(&self) -> Result<Vec<Vec<String>>, String> {
        let mut commands = self.build();
        commands.push(arguments(&["network", "create", &self.network()]));
        for service in &self.services {
            check_keys(service)?;
            commands.push(self.run(service));
        }
        Ok(commands)
    }

    fn remove_containers(&self) -> Vec<Vec<String>> {
        self.services
            .iter()
            .map(|service| arguments(&["rm", "--force", &self.container(service)]))
            .collect()
    }

    fn remove_volumes(&self, config: &StackConfig) -> Vec<Vec<String>> {
        config
            .volumes
            .keys()
            .map(|volume| arguments(&["volume", "rm", "--force", &self.scoped(volume)]))
            .collect()
    }

    /// The `docker run` of a service.
    fn run(&self, service: &ServiceConfig) -> Vec<String> {
        let body = &service.body;
        let mut words = arguments(&["run", "--detach"]);

        let mut add = |flag: &str, value: String| words.extend([flag.to_owned(), value]);
        add("--name", self.container(service));
        add("--label", self.label());
        add("--network", self.network());
        add("--network-alias", service.name.clone());
        for port in body.at("ports").items() {
            add("--publish", publish_value(port));
        }
        for (name, value) in &body.labels_of("environment") {
            add("--env", format!("{name}={value}"));
        }
        for volume in body.at("volumes").items() {
            add("--volume", self.volume_value(volume));
        }

        words.push(self.image(service));
        words.extend(body.texts_of("command"));
        words
    }

    /// Returns a mount as `[SOURCE:]TARGET[:ro]`.
    fn volume_value(&self, volume: &ComposeNode) -> String {
        let source = match volume.text_of("source") {
            source if source.is_empty() => source,
            source if volume.text_of("type") == "bind" => source + ":",
            source => self.scoped(&source) + ":",
        };
        let is_read_only = volume.bool_of("read_only") == Some(true);
        let mode = if is_read_only { ":ro" } else { "" };
        format!("{source}{}{mode}", volume.text_of("target"))
    }
}

/// Returns a port as `[PUBLISHED:]TARGET[/udp]`.
fn publish_value(port: &ComposeNode) -> String {
    let target = port.count_of("target").unwrap_or_default();
    let is_udp = port.text_of("protocol") == "udp";
    let protocol = if is_udp { "/udp" } else { "" };
    match port.count_of("published") {
        Some(published) => format!("{published}:{target}{protocol}"),
        None => format!("{target}{protocol}"),
    }
}

/// Refuses a service with a key that `up` would lose.
fn check_keys(service: &ServiceConfig) -> Result<(), String> {
    let name = &service.name;
    for entry in service.body.entries() {
        let key = entry.key.as_str();
        if !SUPPORTED_KEYS.contains(&key) && !entry.value.is_empty() {
            return Err(format!(
                "services.{name}.{key} is not simulated for `docker compose up`; \
                 `docker stack deploy` reads it"
            ));
        }
    }
    Ok(())
}

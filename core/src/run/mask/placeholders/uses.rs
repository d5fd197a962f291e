//! Says what a scenario does with its variables and files. A value that the model reads cannot be
//! replaced without changing the run.

use super::lines::WrittenFile;
use super::{places, stack_file};
use crate::base::collections::{BTreeMap, BTreeSet};
use crate::base::credentials;
use crate::docker::compose::{FileUse, StackText, VariableInText};
use crate::run::mask::ordinary;
use crate::run::mask::scenario::{content_of, expanded_names};
use crate::run::mask::seen::SeenTexts;
use crate::run::mask::stack::{is_visible_variable, service_key};
use crate::run::mask::values::{KnownValues, PointedValue, route_parts};
use crate::run::scenario::{Existing, ParsedScenario};
use crate::state::context::is_within;
use crate::state::engine::WellKnownImage;
use crate::swarm::container_data::DATA_SETTINGS;

/// The folder in which a dry run finds the files that only go with a scenario.
const FURTHER_FOLDER: &str = "/further";

/// How much a run depends on the value of a variable. The highest of its uses counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum VariableUse {
    /// A container only gets the value.
    Passed,
    /// The value stands in a command or a label, of which the model reads options, numbers and
    /// addresses.
    Argument,
    /// The model reads the value.
    Read,
    /// The value stands where a credential does.
    Credential,
    /// Docker takes it for an image, a number, a port, a path or a name, or a proxy for a route.
    Name,
}

/// What becomes of the value of a variable from elsewhere.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ValueKind {
    /// The value stays.
    Name,
    /// The value loses only the credentials in it.
    Setting,
    /// The value is replaced, unless the user's own texts have it.
    Unread,
    /// It is replaced.
    Credential,
}

/// A text that a container gets.
#[derive(Clone, Debug)]
pub(super) enum ContainerText {
    Variable {
        name: String,
        value: String,
    },
    /// A label, an option, or the words of a command.
    Words(Vec<String>),
}

/// The uses of the variables and files of a scenario, from a dry run of its lines.
#[derive(Default)]
pub(super) struct ValueUses {
    /// The uses of the shell's variables.
    of_shell: BTreeMap<String, VariableUse>,
    /// The uses that programs in containers make of their variables.
    of_containers: BTreeMap<String, VariableUse>,
    /// The use of each file, by its content. Paths differ from node to node.
    of_files: BTreeMap<String, FileUse>,
    /// The names of images, services, nodes, routes and files, and their parts, in lower case.
    names: BTreeSet<String>,
    mount_targets: BTreeSet<String>,
    credentials: Vec<PointedValue>,
    container_texts: Vec<ContainerText>,
}

impl ValueUses {
    /// `further_files` go with the scenario. They may be stack files that it does not deploy.
    pub(super) fn new(scenario: &ParsedScenario, further_files: &[(String, String)]) -> Self {
        let scenario = &scenario.edited(|scenario| {
            for (name, content) in further_files {
                let path = format!("{FURTHER_FOLDER}/{name}");
                scenario.files.insert(path, content.clone());
            }
        });
        let mut known = KnownValues::keeping_texts();
        known.add_scenario(scenario);
        let seen = known.take_seen();

        let mut uses = Self {
            credentials: known.credentials(),
            mount_targets: known.targets.iter().cloned().collect(),
            ..Self::default()
        };
        let mut names = Vec::new();
        let specs = scenario.existing.services.iter().map(|it| &it.what);
        let of_cluster = specs.flat_map(|spec| spec.labels.iter().flatten().map(|(_, it)| it));
        let labels = of_cluster.chain(seen.of_stacks.iter().map(|it| &it.expanded));
        let routes = labels.flat_map(|label| route_parts(label));
        for name in known.all_names().map(String::as_str).chain(routes) {
            ordinary::add_parts(name, &mut names);
        }
        uses.names.extend(names);

        // The uses of the shell's variables follow from those that containers make of theirs.
        uses.add_files(&seen);
        uses.add_cluster(&scenario.existing);
        for text in &seen.of_stacks {
            uses.add_stack_text(text);
        }
        uses.add_lines(scenario, &seen);
        uses.add_stack_variables(&seen.of_stacks);
        uses
    }

    fn add_files(&mut self, seen: &SeenTexts) {
        for (content, usage) in &seen.contents {
            if *usage == FileUse::Config {
                self.add_template(content);
            }
            let known = self
                .of_files
                .entry(content.trim().to_owned())
                .or_insert(*usage);
            if *usage == FileUse::Secret {
                *known = FileUse::Secret;
            }
        }
    }

    /// Notes the variables that nginx or a Go template fills into a config.
    fn add_template(&mut self, content: &str) {
        let calls = content.split("env \"").skip(1);
        let in_calls = calls.filter_map(|call| call.split('"').next());
        for name in expanded_names(content).chain(in_calls) {
            note(&mut self.of_containers, name, VariableUse::Read);
        }
    }

    fn add_script(&mut self, script: &str) {
        for name in expanded_names(script) {
            note(&mut self.of_containers, name, VariableUse::Argument);
        }
    }

    fn add_cluster(&mut self, existing: &Existing) {
        for config in &existing.configs {
            self.add_template(&content_of(&config.what));
        }
        for service in &existing.services {
            let container = &service.what.task_template.container_spec;
            let tests = container.healthcheck.iter().flat_map(|it| &it.test);
            for word in container.command.iter().chain(&container.args).chain(tests) {
                self.add_script(word);
            }
        }
    }

    fn add_stack_text(&mut self, text: &StackText) {
        match StackField::of(text) {
            StackField::Variable => {
                let (name, value) = text.setting(&text.expanded);
                self.container_texts.push(ContainerText::Variable {
                    name: name.to_owned(),
                    value: value.to_owned(),
                });
            }
            StackField::Command => {
                self.add_script(&text.expanded);
                // A health check in one string is not split.
                self.container_texts
                    .push(ContainerText::Words(vec![text.expanded.clone()]));
                self.container_texts
                    .push(ContainerText::Words(text.words()));
            }
            StackField::Setting => {
                let (_, value) = text.setting(&text.expanded);
                self.container_texts
                    .push(ContainerText::Words(vec![value.to_owned()]));
            }
            StackField::Path => {
                let paths = text.expanded.split(':').filter(|it| it.starts_with('/'));
                self.mount_targets.extend(paths.map(str::to_owned));
            }
            StackField::Other => {}
        }
    }

    /// Notes the variables that steps and scripts expand.
    fn add_lines(&mut self, scenario: &ParsedScenario, seen: &SeenTexts) {
        for (name, value) in &seen.variables {
            self.container_texts.push(ContainerText::Variable {
                name: name.clone(),
                value: value.clone(),
            });
        }

        let steps = scenario.steps.iter().filter_map(|it| it.action.command());
        let lines = steps
            .map(|(_, line)| line)
            .chain(scenario.operations.commands());
        for text in lines.chain(scenario.files.values().map(String::as_str)) {
            let written = WrittenFile::of_line(text);
            let text = written.as_ref().map_or(text, |file| &file.content);
            if self.use_of_file(text).is_some() || stack_file::is_stack_file(text) {
                continue;
            }

            self.add_script(text);
            for name in expanded_names(text) {
                note(&mut self.of_shell, name, VariableUse::Argument);
            }
        }
    }

    fn add_stack_variables(&mut self, texts: &[StackText]) {
        let expanded: Vec<String> = texts.iter().map(|it| it.expanded.clone()).collect();
        let credentials = stack_file::credential_places(texts, &expanded);

        for (text, credentials) in texts.iter().zip(credentials) {
            for variable in &text.variables {
                let VariableInText { name, range } = variable;
                // A variable that holds a whole URL is no credential, though it has one.
                let is_within_credential = credentials
                    .iter()
                    .any(|it| it.start <= range.start && range.end <= it.end);

                let value = &text.expanded[range.clone()];
                let is_in_route = route_parts(&text.expanded).any(|part| part.contains(value));

                let usage = match StackField::of(text) {
                    _ if is_visible_variable(variable, text) => VariableUse::Name,
                    StackField::Path => VariableUse::Name,
                    StackField::Setting if is_in_route => VariableUse::Name,
                    _ if is_within_credential => VariableUse::Credential,
                    _ => self.use_in_free_text(variable, text),
                };
                note(&mut self.of_shell, name, usage);
            }
        }
    }

    fn use_in_free_text(&self, variable: &VariableInText, text: &StackText) -> VariableUse {
        let (key, value) = text.setting(&text.expanded);
        match StackField::of(text) {
            StackField::Variable => self.use_in_container(key, value),
            StackField::Command => {
                let is_program = variable.range.start == 0 && text.list.is_none();
                let is_of_proxy = ["--providers", "--entry"]
                    .iter()
                    .any(|it| text.expanded.contains(it));
                if is_program || is_of_proxy {
                    VariableUse::Read
                } else {
                    VariableUse::Argument
                }
            }
            StackField::Setting => {
                let is_of_proxy = key.starts_with("traefik") || key.starts_with("caddy");
                let is_of_volume = text.path.iter().any(|it| it == "driver_opts");
                if is_of_proxy || is_of_volume {
                    VariableUse::Read
                } else {
                    VariableUse::Passed
                }
            }
            // The variables of an extension field count where a service uses it.
            StackField::Other if text.path[0].starts_with("x-") => VariableUse::Passed,
            StackField::Path | StackField::Other => VariableUse::Read,
        }
    }

    /// Says how the model uses a variable that a container has.
    fn use_in_container(&self, name: &str, value: &str) -> VariableUse {
        let is_mounted_path = value.starts_with("/run/secrets/")
            || self
                .mount_targets
                .iter()
                .any(|it| it != "/" && is_within(value, it));
        let is_read = name.starts_with("TRAEFIK_")
            || value.contains("{{")
            || is_mounted_path
            || DATA_SETTINGS.contains(&name)
            || WellKnownImage::any_reads(name, value);

        if is_read {
            VariableUse::Read
        } else {
            let usage = self.of_containers.get(name);
            usage.copied().unwrap_or(VariableUse::Passed)
        }
    }

    /// Says what becomes of a variable of the shell or of an env file.
    pub(super) fn kind_of_variable(&self, name: &str, value: &str) -> ValueKind {
        let in_shell = self.of_shell.get(name).copied();
        let usage = self
            .use_in_container(name, value)
            .max(in_shell.unwrap_or(VariableUse::Passed));
        self.kind(name, value, usage)
    }

    /// Says what becomes of a variable of a service that exists.
    pub(super) fn kind_in_container(&self, name: &str, value: &str) -> ValueKind {
        self.kind(name, value, self.use_in_container(name, value))
    }

    fn kind(&self, name: &str, value: &str, usage: VariableUse) -> ValueKind {
        match usage {
            VariableUse::Name => ValueKind::Name,
            VariableUse::Credential => ValueKind::Credential,
            _ if credentials::is_named_password(name, value) => ValueKind::Credential,
            VariableUse::Read => ValueKind::Setting,
            VariableUse::Argument if self.is_readable_argument(value) => ValueKind::Setting,
            _ if is_switch(value) => ValueKind::Setting,
            VariableUse::Argument | VariableUse::Passed => ValueKind::Unread,
        }
    }

    /// Whether a simulated program could make something of a value in its command.
    fn is_readable_argument(&self, value: &str) -> bool {
        let address = value.split_once("://").map_or(value, |(_, it)| it);
        let host = address.split([':', '/']).next().unwrap_or_default();
        ordinary::is_number(value)
            || value.starts_with(['-', '/', '.'])
            || ["localhost", "127.0.0.1"].contains(&host)
            || self.is_name(host)
    }

    pub(super) fn use_of_file(&self, content: &str) -> Option<FileUse> {
        self.of_files.get(content.trim()).copied()
    }

    /// Whether a text is the name of an image, a service, a node or a file, or a part of one.
    pub(super) fn is_name(&self, text: &str) -> bool {
        self.names.contains(&text.to_ascii_lowercase())
    }

    /// The credentials that any text of the scenario has.
    pub(super) fn credentials(&self) -> &[PointedValue] {
        &self.credentials
    }

    /// The texts that the steps give to containers, in order.
    pub(super) fn container_texts(&self) -> &[ContainerText] {
        &self.container_texts
    }

    /// Returns each value that the steps use, and that a placeholder of an import may stand for.
    pub(super) fn deployed_values(&self) -> Vec<&str> {
        let mut values = Vec::new();
        for text in &self.container_texts {
            match text {
                ContainerText::Variable { value, .. } => values.push(value.as_str()),
                ContainerText::Words(words) => values.extend(words.iter().map(String::as_str)),
            }
        }
        values.extend(self.of_files.keys().map(String::as_str));

        for text in values.clone() {
            values.extend(places::in_file(text).into_iter().map(|place| &text[place]));
        }
        values.extend(self.credentials.iter().map(|it| it.value.as_str()));
        values
    }
}

fn note(uses: &mut BTreeMap<String, VariableUse>, name: &str, usage: VariableUse) {
    let highest = uses.entry(name.to_owned()).or_insert(usage);
    *highest = usage.max(*highest);
}

/// Whether a value is too plain to be a secret.
fn is_switch(value: &str) -> bool {
    ["true", "false", "yes", "no", "0", "1"].contains(&value)
}

/// What a scalar of a stack file is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum StackField {
    /// A variable of a container.
    Variable,
    /// A command, or a word of one.
    Command,
    /// A label, or an option of a driver.
    Setting,
    /// A mount, or the path of a file that docker reads.
    Path,
    Other,
}

impl StackField {
    pub(super) fn of(text: &StackText) -> Self {
        let keys_in_object = text.path.get(2..).unwrap_or_default();
        let is_under = |keys: &[&str]| keys_in_object.iter().any(|it| keys.contains(&it.as_str()));

        match service_key(&text.path) {
            Some("environment") => Self::Variable,
            _ if is_under(&["labels", "options", "driver_opts"]) => Self::Setting,
            Some("command" | "entrypoint") => Self::Command,
            Some("healthcheck") if is_under(&["test"]) => Self::Command,
            Some("env_file" | "tmpfs" | "volumes") => Self::Path,
            _ => Self::Other,
        }
    }
}

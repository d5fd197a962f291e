//! Collects the values to hide and the names to keep visible from a scenario or a swarm.

use super::values::{KnownValues, ValueSource};
use crate::base::collections::StableSort as _;
use crate::base::credentials;
use crate::docker::cli::values::FlagValue;
use crate::docker::cli::{self, Invocation};
use crate::docker::compose::{LABEL_IMAGE, env_file_values, variable_uses};
use crate::run::scenario::{Action, ParsedScenario, Scenario};
use crate::run::simulation::follow_calls;
use crate::shell::{Call, HostShells, Line, Outside, Shell, WORKING_DIRECTORY, absolute};
use crate::state::api::ServiceSpec;
use crate::state::context::Context;
use crate::state::model::Labels;

/// Shell variables for the user, the host and directories. They are not masked, because reports
/// name these anyway.
const OF_THE_SHELL: [&str; 8] = [
    "DOCKER_CONTEXT",
    "DOCKER_HOST",
    "HOME",
    "HOSTNAME",
    "OLDPWD",
    "PATH",
    "PWD",
    "USER",
];
/// The docker options whose values are free text, and so are searched for credentials.
const FREE_OPTIONS: [&str; 7] = [
    "args",
    "container-label",
    "entrypoint",
    "health-cmd",
    "label",
    "log-opt",
    "opt",
];
/// The docker options whose values are names, which stay visible in reports.
const NAME_OPTIONS: [&str; 3] = ["constraint", "image", "placement-pref"];

impl KnownValues {
    /// Adds the values of a scenario: its variables, and those of its services, steps and stack
    /// files.
    pub fn add_scenario(&mut self, scenario: &ParsedScenario) {
        for (name, value) in &scenario.environment {
            self.add_variable(name, value);
        }
        let flags = scenario
            .overrides
            .specs
            .iter()
            .filter_map(|it| it.update_flags.as_ref());
        let updates =
            flags.map(|it| Line::from(format!("docker service update {it} SERVICE").as_str()));
        let lines: Vec<Line> = scenario
            .operations
            .commands()
            .map(Line::from)
            .chain(updates)
            .collect();
        self.add_lines(scenario, &lines);
        for name in scenario.variant_names() {
            self.keep(name);
        }
        for variant in scenario.plain_variants() {
            self.add_scenario(&variant);
        }
    }

    /// Like [`Self::add_scenario`], but skips unused variables. Use it if the scenario has the
    /// caller's whole environment.
    pub fn add_used_by(&mut self, scenario: &Scenario) {
        self.add_lines(scenario, &[]);
    }

    /// Adds the values of the services that a swarm has.
    pub(crate) fn add_swarm(&mut self, context: &Context) {
        for service in context.store.services() {
            for spec in service.previous_spec.iter().chain([&service.spec]) {
                self.add_service(&ServiceSpec::of(spec, &context.ids, false));
            }
        }
    }

    fn add_lines(&mut self, scenario: &Scenario, more: &[Line]) {
        self.add_cluster(scenario);
        let lines = scenario.steps.iter().filter_map(|step| match &step.action {
            Action::Run { line, .. } => Some(line.as_str()),
            _ => None,
        });
        let texts = lines.chain(scenario.files.values().map(String::as_str));
        let mut mentioned: Vec<&str> = texts.flat_map(expanded_names).collect();
        mentioned.order();
        mentioned.dedup();
        let (mut variables, mut noted) = (Vec::new(), Shell::default());
        let mut note = |shell: &Shell| {
            let before = std::mem::replace(&mut noted, shell.clone());
            for (name, value) in shell.variables_beyond(&before) {
                let is_new = scenario.environment.get(name).is_none_or(|it| it != value);
                let is_used = is_new || mentioned.binary_search(&name).is_ok();
                // Unexported variables, such as those of loops, are only hidden if they look like
                // passwords.
                let is_setting =
                    shell.exported(name).is_some() || credentials::is_password(name, value);
                if is_used && is_setting && !OF_THE_SHELL.contains(&name) {
                    variables.push((name.to_owned(), value.to_owned()));
                }
            }
        };
        let followed = follow_calls(scenario, more, &mut |call, client| {
            note(&call.shell);
            self.add_call(call, client);
        });
        note(followed.client.shell());
        // Also add the stack files that the dry run of the steps did not read. They may still be
        // deployed, by `ssh` or depending on a command's output.
        for (name, text) in &scenario.files {
            if text.contains("services")
                && !followed.paths.contains(&absolute(WORKING_DIRECTORY, name))
            {
                let name = absolute(WORKING_DIRECTORY, name);
                if variable_uses(&followed.client, std::slice::from_ref(&name)).is_some() {
                    self.add_stack(&followed.client, &[name], "");
                }
            }
        }
        variables.order();
        variables.dedup();
        for (name, value) in variables {
            self.add_variable(&name, &value);
        }
    }

    fn add_variable(&mut self, name: &str, value: &str) {
        if !OF_THE_SHELL.contains(&name) {
            self.add(ValueSource::Variable, name, value);
        }
    }

    fn add_cluster(&mut self, scenario: &Scenario) {
        for client in &scenario.traffic {
            self.keep(&client.name);
        }
        for path in scenario.files.keys() {
            self.show_path(path);
        }
        for node in &scenario.nodes {
            self.keep(&node.name);
            self.add_name(&node.name);
            for (key, value) in node.labels.iter().chain(node.engine_labels.iter()) {
                self.add_name(format!("{key}={value}"));
            }
        }
        let existing = &scenario.existing;
        let objects = existing.configs.iter().chain(&existing.secrets);
        let names = objects.map(|it| &it.what.name);
        let names = names.chain(existing.networks.iter().map(|it| &it.what.name));
        for name in names.chain(scenario.images.keys()) {
            self.add_name(name);
        }
        for service in &existing.services {
            let past = existing.snapshot.iter();
            let past = past.filter_map(|it| it.services.get(&service.what.name));
            for patch in past.flat_map(|it| &it.specs) {
                if let Ok(spec) = patch.applied_to(&service.what) {
                    self.add_service(&spec);
                }
            }
            self.add_service(&service.what);
        }
    }

    fn add_service(&mut self, spec: &ServiceSpec) {
        let (task, container) = (&spec.task_template, &spec.task_template.container_spec);
        self.add_name(&spec.name);
        self.keep(&spec.name);
        self.add_name(&container.image);
        let constraints = task.placement.iter().flat_map(|it| &it.constraints);
        for constraint in constraints {
            self.add_name(constraint);
        }
        for mount in &container.mounts {
            self.add_mount(&mount.source, &mount.target);
            if let Some(volume) = &mount.volume_options {
                self.add_labels(&volume.labels);
                if let Some(driver) = &volume.driver_config {
                    self.add_labels(&driver.options);
                }
            }
        }
        for variable in &container.env {
            self.add_environment(variable);
        }
        self.add_command(&container.command, &container.args);
        let mut texts = [&container.command[..], &container.args].concat();
        if let Some(check) = &container.healthcheck {
            self.add_patterns(&check.test);
            texts.extend_from_slice(&check.test);
        }
        let options = task.log_driver.iter().flat_map(|it| it.options.iter());
        for (key, value) in spec
            .labels
            .iter()
            .flatten()
            .chain(&container.labels)
            .chain(options)
        {
            self.add_label(key, value);
            texts.extend((key != LABEL_IMAGE).then(|| value.clone()));
        }
        self.present.push((spec.name.clone(), texts));
    }

    fn add_labels(&mut self, labels: &Labels) {
        for (key, value) in labels {
            self.add_label(key, value);
        }
    }

    /// Adds the target of a mount and the name of its volume. The source path of a bind mount does
    /// not count as a name, so a variable in it stays hidden.
    fn add_mount(&mut self, source: &str, target: &str) {
        self.targets.push(target.to_owned());
        if !source.contains(['/', '\\']) {
            self.add_name(source);
        }
    }

    fn add_call(&mut self, call: &Call, client: &HostShells) {
        let invocation = (call.program == Some(Outside::Docker))
            .then(|| cli::invocation(call.words.get(1..)?).ok())
            .flatten();
        let Some(Invocation { path, matches }) = invocation else {
            return self.add_other_call(call, client);
        };
        let (mut names, mut arguments) = (matches.args.as_slice(), &[][..]);
        match path.as_slice() {
            ["stack", "deploy" | "config"] => {
                let stack = names.first().map_or("", String::as_str);
                self.add_stack(client, &matches.texts("compose-file"), stack);
            }
            ["service", "create"]
            | ["container", "run" | "create" | "exec"]
            | ["run" | "create" | "exec"] => {
                (names, arguments) = names.split_at(names.len().min(1));
            }
            ["secret", "create"] => {
                let content = match names.get(1) {
                    Some(file) if file != "-" => client.read(file).ok(),
                    _ => call.input.as_ref(),
                };
                self.add_secret(content.map_or("", |it| it));
            }
            ["node", "update"] => {
                for label in matches.texts("label-add") {
                    self.add_name(label);
                }
            }
            ["login"] => self.add(ValueSource::Pattern, "", &matches.text_or_empty("password")),
            _ => {}
        }
        for name in names {
            self.add_name(name);
        }
        let mut entrypoint = &[][..];
        for (option, value) in matches.given() {
            let option = option.trim_end_matches("-add");
            match (option, value) {
                ("entrypoint", FlagValue::Texts(words)) => entrypoint = words,
                ("entrypoint", FlagValue::Text(word)) => entrypoint = std::slice::from_ref(word),
                ("args", FlagValue::Texts(words)) => arguments = words,
                _ => {}
            }
            self.add_option(option, value, client);
        }
        self.add_command(entrypoint, arguments);
    }

    /// Searches a call that is not a valid docker command as plain text. It may send a spec to the
    /// Engine API, from an argument, a file or its input.
    fn add_other_call(&mut self, call: &Call, client: &HostShells) {
        self.add_unparsed(&call.words.join(" "));
        self.add_patterns(&call.words);
        for word in &call.words {
            let body = match word.split_once('@') {
                Some(("" | "-d", "-")) => call.input.as_ref(),
                Some(("" | "-d", path)) => client.read(path).ok(),
                _ => None,
            };
            match body {
                Some(body) => self.add_unparsed(body),
                None => self.add_json(word),
            }
        }
    }

    fn add_option(&mut self, option: &str, value: &FlagValue, client: &HostShells) {
        let texts = match value {
            FlagValue::Text(text) | FlagValue::Preference(text) => std::slice::from_ref(text),
            FlagValue::Texts(texts) => texts,
            FlagValue::Network(network, _) => return self.add_name(&network.target),
            FlagValue::Reference(file) => return self.add_name(&file.source),
            FlagValue::Mount(Ok(mount)) => {
                self.add_labels(&mount.options.volume_labels);
                self.add_labels(&mount.options.volume_driver_opts);
                return self.add_mount(&mount.source, &mount.target);
            }
            _ => return,
        };
        if FREE_OPTIONS.contains(&option) {
            self.add_patterns(texts);
        }
        for text in texts {
            match option {
                "env" if text.contains('=') => self.add_environment(text),
                "env" => self.add_variable(text, client.variable(text).unwrap_or_default()),
                "env-file" => {
                    for (name, value) in env_file_values(client, text) {
                        self.add(ValueSource::Environment, &name, &value);
                    }
                }
                "label" => self.add_route(text),
                "name" => {
                    self.add_name(text);
                    self.keep(text);
                }
                _ if NAME_OPTIONS.contains(&option) => self.add_name(text),
                _ => {}
            }
        }
    }
}

/// Returns the names in `$NAME` and `${NAME}`.
fn expanded_names(text: &str) -> impl Iterator<Item = &str> {
    let is_of_name = |it: char| it.is_ascii_alphanumeric() || it == '_';
    let rests = text.split('$').skip(1).map(|it| it.trim_start_matches('{'));
    rests.filter_map(move |it| it.split(|it| !is_of_name(it)).next())
}

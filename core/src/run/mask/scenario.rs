//! Collects the values to hide and the names to keep visible from a scenario or a swarm.

use super::piped::secret_reader;
use super::values::{ExistingServiceTexts, KnownValues, ValueSource};
use crate::base::collections::StableSort as _;
use crate::base::credentials;
use crate::docker::cli::Invocation;
use crate::docker::cli::values::FlagValue;
use crate::docker::compose::{FileUse, LABEL_IMAGE, env_file_values, variable_uses};
use crate::run::scenario::{Action, Claim, Existing, ParsedScenario, SshCall, addressed};
use crate::run::simulation::follow_calls;
use crate::shell::{Call, HostShells, Line, Shell, WORKING_DIRECTORY, absolute};
use crate::state::api::{DataSpec, ServiceSpec, from_base64};
use crate::state::context::Context;
use crate::state::model::Labels;

/// Shell variables for the user, the host and directories. They are not masked, because reports
/// name these anyway.
const VISIBLE_SHELL_VARIABLES: [&str; 8] = [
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

/// Collects the shell variables to hide while the lines of a scenario run dry.
struct ShellVariableWatch<'s> {
    scenario: &'s ParsedScenario,
    /// The variables that the commands and files of the scenario expand. Sorted.
    mentioned: Vec<&'s str>,
    /// The shell as it was last seen.
    last_shell: Shell,
    /// The names and values to hide.
    variables: Vec<(String, String)>,
}

impl<'s> ShellVariableWatch<'s> {
    fn new(scenario: &'s ParsedScenario) -> Self {
        let lines = scenario.steps.iter().filter_map(|step| match &step.action {
            Action::Run { line, .. } => Some(line.as_str()),
            _ => None,
        });
        let texts = lines.chain(scenario.files.values().map(String::as_str));
        let mut mentioned: Vec<&str> = texts.flat_map(expanded_names).collect();
        mentioned.order();
        mentioned.dedup();

        Self {
            scenario,
            mentioned,
            last_shell: Shell::default(),
            variables: Vec::new(),
        }
    }

    /// Looks at the variables that have changed since the last call.
    fn observe(&mut self, shell: &Shell) {
        let environment = &self.scenario.environment;
        let before = std::mem::replace(&mut self.last_shell, shell.clone());

        for (name, value) in shell.variables_beyond(&before) {
            let is_set_by_command = environment.get(name).is_none_or(|initial| initial != value);
            let is_used = is_set_by_command || self.mentioned.binary_search(&name).is_ok();
            // Unexported variables, such as those of loops, are only hidden if they look like
            // passwords.
            let is_setting =
                shell.exported(name).is_some() || credentials::is_password(name, value);
            if is_used && is_setting && !VISIBLE_SHELL_VARIABLES.contains(&name) {
                self.variables.push((name.to_owned(), value.to_owned()));
            }
        }
    }

    fn into_variables(mut self) -> Vec<(String, String)> {
        self.variables.order();
        self.variables.dedup();
        self.variables
    }
}

impl KnownValues {
    /// Adds the values of a scenario: its variables, and those of its services, steps and stack
    /// files.
    pub fn add_scenario(&mut self, scenario: &ParsedScenario) {
        for (name, value) in &scenario.environment {
            self.add_variable(name, value);
        }

        // Operations and overrides have values too. An override is read as the command it stands
        // for.
        let mut extra_lines: Vec<Line> = scenario.operations.commands().map(Line::from).collect();
        for spec in &scenario.overrides.specs {
            if let Some(flags) = &spec.update_flags {
                let update = format!("docker service update {flags} SERVICE");
                extra_lines.push(Line::from(update.as_str()));
            }
        }
        self.add_cluster(scenario);
        self.add_lines(scenario, &extra_lines);

        for name in scenario.variant_names() {
            self.keep(name);
        }
        for variant in scenario.plain_variants() {
            self.add_scenario(&variant);
        }
    }

    /// Like [`Self::add_scenario`], but skips unused variables. Use it if the scenario has the
    /// caller's whole environment.
    pub fn add_used_by(&mut self, scenario: &ParsedScenario) {
        self.add_cluster(scenario);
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

    /// Runs the commands of a scenario and some further lines dry, and adds the values that they
    /// use.
    fn add_lines(&mut self, scenario: &ParsedScenario, extra_lines: &[Line]) {
        let steps = scenario.steps.iter().filter_map(|it| it.action.command());
        let steps: Vec<&str> = steps.map(|(_, line)| line).collect();

        let mut extra_lines = extra_lines.to_vec();
        extra_lines.extend(steps.iter().flat_map(|line| remote_lines(line)));
        let claims = scenario.expectations.iter().map(|it| &it.claim);
        extra_lines.extend(claims.filter_map(asked_line).map(Line::from));

        let mut watch = ShellVariableWatch::new(scenario);
        let followed = follow_calls(scenario, &extra_lines, &mut |call, client| {
            watch.observe(&call.shell);
            self.add_call(call, client);
        });
        watch.observe(followed.client.shell());

        // Also add the stack files that the dry run of the steps did not read. They may still be
        // deployed, by `ssh` or depending on a command's output.
        for (name, text) in &scenario.files {
            if !text.contains("services") {
                continue;
            }
            let path = absolute(WORKING_DIRECTORY, name);
            if !followed.paths.contains(&path) && has_services(&followed.client, &path) {
                self.add_stack(&followed.client, &[path], "");
            }
        }

        for (name, value) in watch.into_variables() {
            self.add_variable(&name, &value);
        }

        // A value may also stand where no call of the dry run gets it: in a branch that is not
        // taken, or in a file that nothing reads.
        let texts = steps
            .into_iter()
            .chain(extra_lines.iter().map(|line| &**line.text()))
            .chain(scenario.files.values().map(String::as_str))
            .chain(followed.client.changed_contents());
        for text in texts {
            self.add_written(text);
        }
    }

    fn add_variable(&mut self, name: &str, value: &str) {
        if !VISIBLE_SHELL_VARIABLES.contains(&name) {
            self.add(ValueSource::Variable, name, value);
        }
    }

    fn add_cluster(&mut self, scenario: &ParsedScenario) {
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

        for image in scenario.images.keys() {
            self.add_name(image);
        }
        self.add_existing(&scenario.existing);
    }

    /// Adds the objects that exist from the start, and the earlier specs of imported services.
    fn add_existing(&mut self, existing: &Existing) {
        for object in existing.configs.iter().chain(&existing.secrets) {
            self.add_name(&object.what.name);
        }
        for secret in &existing.secrets {
            self.add_input(&content_of(&secret.what));
        }
        for config in &existing.configs {
            self.add_written(&content_of(&config.what));
        }
        for network in &existing.networks {
            self.add_name(&network.what.name);
        }

        for service in &existing.services {
            let patches = existing
                .snapshot
                .iter()
                .filter_map(|snapshot| snapshot.services.get(&service.what.name))
                .flat_map(|imported| &imported.specs);
            for patch in patches {
                if let Ok(spec) = patch.applied_to(&service.what) {
                    self.add_service(&spec);
                }
            }
            self.add_service(&service.what);
        }
    }

    fn add_service(&mut self, spec: &ServiceSpec) {
        let task = &spec.task_template;
        let container = &task.container_spec;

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
        self.add_commands_and_labels(spec);
    }

    /// Adds the credentials in the commands, labels and log options of a service, and remembers
    /// these texts for a stack file that replaces them.
    fn add_commands_and_labels(&mut self, spec: &ServiceSpec) {
        let task = &spec.task_template;
        let container = &task.container_spec;

        self.add_command(&container.command, &container.args);
        let mut texts = [&container.command[..], &container.args].concat();
        if let Some(check) = &container.healthcheck {
            self.add_credentials_in(&check.test);
            texts.extend_from_slice(&check.test);
        }

        let labels = spec.labels.iter().flatten().chain(&container.labels);
        let log_options = task.log_driver.iter().flat_map(|it| it.options.iter());
        for (key, value) in labels.chain(log_options) {
            self.add_label(key, value);
            if key != LABEL_IMAGE {
                texts.push(value.clone());
            }
        }

        self.existing_services.push(ExistingServiceTexts {
            service: spec.name.clone(),
            texts,
        });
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

    /// Adds the names and values in a call of a program.
    fn add_call(&mut self, call: &Call, client: &HostShells) {
        if let Some(input) = &call.input
            && secret_reader(&call.words).is_some()
        {
            self.add_input(input);
            self.see_content(input, FileUse::Secret);
        }

        let Some(invocation) = Invocation::from_call(call) else {
            return self.add_other_call(call, client);
        };
        self.add_command_specific_values(&invocation, client);

        // The operands are names, except for the container's command after the first of them.
        let operands = invocation.matches.args.as_slice();
        let name_count = if takes_container_command(&invocation.path) {
            operands.len().min(1)
        } else {
            operands.len()
        };
        let (names, arguments) = operands.split_at(name_count);
        for name in names {
            self.add_name(name);
        }

        for (option, value) in invocation.matches.given() {
            // `service update` has `--env-add` where `service create` has `--env`.
            self.add_option(option.trim_end_matches("-add"), value, client);
        }
        self.add_container_command(&invocation, arguments);
    }

    /// Adds the credentials in the command that a call gives to a container: the last
    /// `--entrypoint`, followed by the last `--args` or else by `operands`.
    fn add_container_command(&mut self, invocation: &Invocation, operands: &[String]) {
        let mut entrypoint: &[String] = &[];
        let mut arguments = operands;
        for (option, value) in invocation.matches.given() {
            match (option, value) {
                ("entrypoint", FlagValue::Texts(words)) => entrypoint = words,
                ("entrypoint", FlagValue::Text(word)) => entrypoint = std::slice::from_ref(word),
                ("args", FlagValue::Texts(words)) => arguments = words,
                _ => {}
            }
        }
        self.add_command(entrypoint, arguments);
    }

    /// Adds what only certain docker commands have: stack files, a secret, node labels or a
    /// password.
    fn add_command_specific_values(&mut self, invocation: &Invocation, client: &HostShells) {
        let Invocation { path, matches } = invocation;
        match path.as_slice() {
            ["stack", "deploy" | "config"] => {
                let stack = matches.args.first().map_or("", String::as_str);
                self.add_stack(client, &matches.texts("compose-file"), stack);
            }
            ["secret", "create"] => {
                let content = matches.args.get(1).and_then(|file| client.read(file).ok());
                self.add_input(content.map_or("", |it| it));
                self.see_content(content.map_or("", |it| it), FileUse::Secret);
            }
            ["config", "create"] => {
                let content = matches.args.get(1).and_then(|file| client.read(file).ok());
                self.see_content(content.map_or("", |it| it), FileUse::Config);
            }
            ["node", "update"] => {
                for label in matches.texts("label-add") {
                    self.add_name(label);
                }
            }
            ["login"] => self.add(ValueSource::Pattern, "", &matches.text_or_empty("password")),
            _ => {}
        }
    }

    /// Searches a call that is not a valid docker command as plain text. It may send a spec to the
    /// Engine API, from an argument, a file or its input.
    fn add_other_call(&mut self, call: &Call, client: &HostShells) {
        self.add_unparsed(&call.words.join(" "));
        self.add_credentials_in(&call.words);

        for word in &call.words {
            // curl reads a body from its input with `-d @-`, and from a file with `-d @PATH`.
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

    /// Adds the names and values in one option of a docker command.
    fn add_option(&mut self, option: &str, value: &FlagValue, client: &HostShells) {
        match value {
            FlagValue::Text(text) | FlagValue::Preference(text) => {
                self.add_text_option(option, std::slice::from_ref(text), client);
            }
            FlagValue::Texts(texts) => self.add_text_option(option, texts, client),
            FlagValue::Network(network, _) => self.add_name(&network.target),
            FlagValue::Reference(file) => self.add_name(&file.source),
            FlagValue::Mount(Ok(mount)) => {
                self.add_labels(&mount.options.volume_labels);
                self.add_labels(&mount.options.volume_driver_opts);
                self.add_mount(&mount.source, &mount.target);
            }
            _ => {}
        }
    }

    /// Adds a variable that a command gives to a container.
    fn add_given_variable(&mut self, name: &str, value: &str) {
        self.add(ValueSource::Environment, name, value);
        if let Some(seen) = &mut self.seen {
            seen.variables.push((name.to_owned(), value.to_owned()));
        }
    }

    fn see_content(&mut self, content: &str, usage: FileUse) {
        if let Some(seen) = &mut self.seen {
            seen.contents.push((content.to_owned(), usage));
        }
    }

    /// Adds the values of an option that takes plain text, whose meaning only its name tells.
    fn add_text_option(&mut self, option: &str, texts: &[String], client: &HostShells) {
        if FREE_OPTIONS.contains(&option) {
            self.add_credentials_in(texts);
        }
        for text in texts {
            match option {
                "env" if let Some((name, value)) = text.split_once('=') => {
                    self.add_given_variable(name, value);
                }
                // Without a value, docker passes on the variable of the shell.
                "env" => self.add_variable(text, client.variable(text).unwrap_or_default()),
                "env-file" => {
                    for (name, value) in env_file_values(client, text) {
                        self.add_given_variable(&name, &value);
                    }
                    self.see_content(client.read(text).map_or("", |it| it), FileUse::Variables);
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

/// Returns the content of a secret or a config as text.
pub(super) fn content_of(spec: &DataSpec) -> String {
    String::from_utf8_lossy(&from_base64(&spec.data).unwrap_or_default()).into_owned()
}

/// Returns the lines that a step hands to other machines with `@NODE` or `ssh`. A dry run does not
/// follow those programs.
fn remote_lines(step: &str) -> Vec<Line> {
    if !step.contains('@') && !step.contains("ssh ") {
        return Vec::new();
    }

    let mut lines = Vec::new();
    for (_, pipeline) in Line::from(step).pipelines_of_all_lines() {
        if let Some((_, command)) = addressed(pipeline.text()) {
            lines.push(Line::from(command));
        } else if let Some([program, arguments @ ..]) = pipeline.plain_words().as_deref()
            && program == "ssh"
            && let Ok(call) = SshCall::parse(arguments)
        {
            lines.push(Line::new(call.command));
        }
    }
    lines
}

/// Returns the command whose output an expectation is about.
fn asked_line(claim: &Claim) -> Option<&str> {
    match claim {
        Claim::Output(output) => Some(&output.line),
        Claim::Tolerant(tolerant) => asked_line(&tolerant.claim),
        _ => None,
    }
}

/// Whether the operands of a docker command end with a command for a container.
fn takes_container_command(path: &[&str]) -> bool {
    matches!(
        path,
        ["service", "create"]
            | ["container", "run" | "create" | "exec"]
            | ["run" | "create" | "exec"]
    )
}

/// Whether a file is a stack file with services.
fn has_services(client: &HostShells, path: &str) -> bool {
    variable_uses(client, &[path.to_owned()]).is_some()
}

/// Returns the names in `$NAME` and `${NAME}`.
pub(super) fn expanded_names(text: &str) -> impl Iterator<Item = &str> {
    let ends_name = |letter: char| !letter.is_ascii_alphanumeric() && letter != '_';
    text.split('$').skip(1).filter_map(move |after_dollar| {
        after_dollar.trim_start_matches('{').split(ends_name).next()
    })
}

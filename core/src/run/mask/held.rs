//! Finds the secrets that something holds before it is stored. The mode of a file and the storage
//! of a local page both depend on [`find_secrets`].
//!
//! The check matches patterns, so it misses a password without a telling name or flag.

use super::written::WrittenSecrets;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::base::credentials::{self, TextKind};
use crate::run::scenario::{Action, Existing, ParsedScenario, SpecPatch};

/// Words of a command or a file that may set a value in a way that no pattern knows.
const SIGNS: [&str; 6] = [
    "secret",
    "environment",
    "env_file",
    "--env",
    " -e",
    "export ",
];
/// Parts of the names that are listed first, since a message cuts a long list short.
const URGENT_NAME_PARTS: [&str; 6] = ["credential", "key", "pass", "pwd", "secret", "token"];

/// Something that is about to be shared or stored.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum SharedContent<'c> {
    /// A scenario with its files and variants.
    Scenario(&'c ParsedScenario),
    /// What a user has written, such as a scenario, a stack file or a line. It need not parse.
    Text(&'c str),
    /// A report. Its variables are masked already, and IDs and words such as `secret:` are usual.
    Report(&'c str),
}

/// What [`find_secrets`] has found.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct HeldSecrets {
    /// The variables, secrets, configs and options that have values, the likely credentials first.
    pub names: Vec<String>,
    /// Whether anything else suggests a secret, such as a mere mention of one.
    has_sign: bool,
}

/// Finds the values of variables, the contents of secrets and configs, and what looks like a
/// credential.
pub fn find_secrets(contents: &[SharedContent<'_>]) -> HeldSecrets {
    let mut held = HeldSecrets::default();
    for content in contents {
        match *content {
            SharedContent::Scenario(scenario) => {
                held.add_text(&scenario.to_yaml());
                held.add_scenario(scenario);
            }
            SharedContent::Text(text) => {
                held.add_text(text);
                if let Ok((scenario, _)) = ParsedScenario::parse(text) {
                    held.add_scenario(&scenario);
                }
            }
            SharedContent::Report(text) => {
                held.has_sign |= credentials::masked(text, TextKind::Prose) != text;
            }
        }
    }

    order_by_urgency(&mut held.names);
    held
}

/// Leaves each name once, with the likely credentials first.
pub(super) fn order_by_urgency(names: &mut Vec<String>) {
    let mut seen = FlatSet::new();
    names.retain(|name| seen.insert(name.clone()));
    names.order_by_key(|name| {
        let name = name.to_ascii_lowercase();
        !URGENT_NAME_PARTS.iter().any(|part| name.contains(part))
    });
}

impl HeldSecrets {
    /// Whether there is a value, or any sign of one.
    pub(crate) const fn is_possible(&self) -> bool {
        self.has_sign || !self.names.is_empty()
    }

    /// Adds what the YAML of a scenario can hide from the patterns, by its quotes or its layout.
    fn add_scenario(&mut self, scenario: &ParsedScenario) {
        self.add_existing(&scenario.existing);
        for text in scenario.files.values() {
            self.add_command_or_file(text);
        }
        for command in scenario.operations.commands() {
            self.add_command_or_file(command);
        }

        self.add_variables_and_steps(scenario);
        for variant in scenario.plain_variants() {
            self.add_variables_and_steps(&variant);
        }
    }

    fn add_variables_and_steps(&mut self, scenario: &ParsedScenario) {
        self.names.extend(scenario.environment.keys().cloned());
        for step in &scenario.steps {
            if let Action::Run { line, .. } = &step.action {
                self.add_command_or_file(line);
            }
        }
        for spec in &scenario.overrides.specs {
            if let Some(flags) = &spec.update_flags {
                self.add_command_or_file(flags);
            }
        }
    }

    fn add_existing(&mut self, existing: &Existing) {
        for service in &existing.services {
            for variable in &service.what.task_template.container_spec.env {
                self.names
                    .extend(variable.split('=').next().map(str::to_owned));
            }
        }
        for object in existing.configs.iter().chain(&existing.secrets) {
            if !object.what.data.is_empty() {
                self.names.push(object.what.name.clone());
            }
        }

        let mut histories = existing.snapshot.iter().flat_map(|it| it.services.values());
        self.has_sign |= histories.any(|it| it.specs.iter().any(SpecPatch::has_variables));
    }

    fn add_command_or_file(&mut self, text: &str) {
        self.has_sign |= SIGNS.iter().any(|sign| text.contains(sign));
        self.add_text(text);
    }

    fn add_text(&mut self, text: &str) {
        let secrets = WrittenSecrets::find(text);
        self.names.extend(secrets.names);
        self.has_sign |= secrets.has_sign;
    }
}

//! What an imported cluster consists of, and what in it should not be shared.

use std::fmt;

use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::run::scenario::Scenario;
use crate::state::api::ServiceSpec;
use crate::state::model::NodeRole;

/// What an imported cluster consists of.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ImportSummary {
    /// The number of managers.
    pub managers: usize,
    /// The number of workers.
    pub workers: usize,
    /// The number of services.
    pub services: usize,
    /// The number of tasks with a known node, if the inputs have tasks.
    pub tasks: Option<usize>,
    /// The stack with the most services.
    pub stack: Option<String>,
    /// Environment variables whose values look like passwords, with their services:
    /// `DB_PASSWORD of shop_web`.
    pub passwords: Vec<String>,
}

impl ImportSummary {
    /// Summarizes a scenario.
    pub fn of(scenario: &Scenario) -> Self {
        let services = || scenario.existing.services.iter().map(|placed| &placed.what);
        let stacks = services().filter_map(|service| service.labels.as_ref()?.get(LABEL_NAMESPACE));
        let size = |stack: &String| stacks.clone().filter(|other| *other == stack).count();
        let stack = stacks
            .clone()
            .max_by_key(|stack| (size(stack), std::cmp::Reverse(*stack)));
        let managers = scenario.nodes.iter();
        let managers = managers
            .filter(|node| node.role == NodeRole::Manager)
            .count();
        Self {
            managers,
            workers: scenario.nodes.len() - managers,
            services: services().count(),
            tasks: scenario.existing.tasks.as_ref().map(Vec::len),
            stack: stack.cloned(),
            passwords: services().flat_map(passwords).collect(),
        }
    }
}

impl fmt::Display for ImportSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let count = |count: usize, what: &str| {
            let plural = if count == 1 { "" } else { "s" };
            format!("{count} {what}{plural}")
        };
        let managers = count(self.managers, "manager");
        let workers = count(self.workers, "worker");
        write!(
            f,
            "{managers}, {workers}, {}",
            count(self.services, "service")
        )?;
        match self.tasks {
            Some(tasks) => write!(f, " with {}", count(tasks, "task")),
            None => Ok(()),
        }
    }
}

/// The variables of a service whose values look like passwords.
fn passwords(service: &ServiceSpec) -> impl Iterator<Item = String> {
    let variables = service.task_template.container_spec.env.iter();
    let pairs = variables.filter_map(|variable| variable.split_once('='));
    let secret = pairs.filter(|(name, value)| is_password(name, value));
    secret.map(|(name, _)| format!("{name} of {}", service.name))
}

/// Whether a variable looks as if it held a password: by its name, or as a URL with one.
fn is_password(name: &str, value: &str) -> bool {
    const WORDS: [&str; 8] = [
        "PASSWORD",
        "PASSWD",
        "PASSPHRASE",
        "SECRET",
        "TOKEN",
        "CREDENTIAL",
        "APIKEY",
        "PRIVATEKEY",
    ];
    let name = name.to_ascii_uppercase();
    let letters: String = name.chars().filter(char::is_ascii_alphanumeric).collect();
    // `DB_PASSWORD_FILE=/run/secrets/db` names a file.
    let is_plain = value.is_empty()
        || value.starts_with('/')
        || value.contains("{{")
        || ["true", "false"].contains(&value)
        || value.bytes().all(|byte| byte.is_ascii_digit()) && value.len() < 4;
    if !is_plain
        && (WORDS.iter().any(|word| letters.contains(word))
            || ["_PASS", "_PWD", "_KEY"]
                .iter()
                .any(|end| name.ends_with(end)))
    {
        return true;
    }
    let authority = value
        .split_once("://")
        .map(|(_, rest)| rest.split('/').next());
    let user = authority.flatten().and_then(|it| it.rsplit_once('@'));
    user.and_then(|(user, _)| user.split_once(':'))
        .is_some_and(|(_, password)| !password.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn passwords_are_recognized_by_name_or_url() {
        let variables = [
            ("POSTGRES_PASSWORD=hunter2", true),
            ("apiKey=abc", true),
            ("AWS_SECRET_ACCESS_KEY=abc", true),
            ("DB_PASS=x", true),
            ("DATABASE_URL=postgres://app:hunter2@db/app", true),
            ("POSTGRES_PASSWORD_FILE=/run/secrets/db", false),
            ("POSTGRES_PASSWORD=", false),
            ("DATABASE_URL=postgres://app@db/app", false),
            ("USE_TOKENS=true", false),
            ("PWD=home", false),
            ("MONKEY=banana", false),
            ("TITLE=a:b@c", false),
        ];
        for (variable, expected) in variables {
            let (name, value) = variable.split_once('=').expect("a value");
            assert_eq!(is_password(name, value), expected, "{variable}");
        }
    }
}

//! What an imported cluster consists of, and what in it should not be shared.

use std::fmt;

use crate::base::credentials::{TextKind, found_in, is_password, masked};
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::run::scenario::ParsedScenario;
use crate::run::scenario::{Action, Scenario, SpecPatch};
use crate::state::api::ServiceSpec;
use crate::state::model::{NodeRole, TaskState};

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
        let pasts = scenario
            .existing
            .snapshot
            .iter()
            .flat_map(|it| it.services.values());
        let others = pasts
            .flat_map(|it| &it.tasks)
            .filter(|it| it.state <= TaskState::Running && it.node.is_some());
        Self {
            managers,
            workers: scenario.nodes.len() - managers,
            services: services().count(),
            tasks: scenario
                .existing
                .tasks
                .as_ref()
                .map(|it| it.len() + others.count()),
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

/// Whether the file of a scenario may hold secrets or the values of environment variables, so that
/// only its owner should read it.
pub fn may_hold_secrets(scenario: &ParsedScenario) -> bool {
    const SIGNS: [&str; 6] = [
        "secret",
        "environment",
        "env_file",
        "--env",
        " -e",
        "export ",
    ];
    let existing = &scenario.existing;
    let mut specs = existing.services.iter().map(|it| &it.what.task_template);
    let mut objects = existing.configs.iter().chain(&existing.secrets);
    let lines = scenario.steps.iter().filter_map(|step| match &step.action {
        Action::Run { line, .. } => Some(line),
        _ => None,
    });
    let mut texts = lines
        .chain(scenario.files.values())
        .map(String::as_str)
        .chain(scenario.operations.commands());
    let mut pasts = existing.snapshot.iter().flat_map(|it| it.services.values());
    !scenario.environment.is_empty()
        || pasts.any(|it| it.specs.iter().any(SpecPatch::has_variables))
        || specs.any(|spec| !spec.container_spec.env.is_empty())
        || objects.any(|object| !object.what.data.is_empty())
        || texts.any(|text| SIGNS.iter().any(|sign| text.contains(sign)))
        || !found_in(&[scenario.to_yaml()]).is_empty()
}

/// Whether a text, such as a report, has something that looks like a credential.
pub fn shows_credentials(text: &str) -> bool {
    masked(text, TextKind::Prose) != text
}

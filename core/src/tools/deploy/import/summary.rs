//! What an imported cluster consists of, and what in it should not be shared.

use std::fmt;

use crate::base::credentials::is_password;
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::run::mask::{SharedContent, find_secrets};
use crate::run::scenario::{Existing, ParsedScenario};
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
    pub fn of(scenario: &ParsedScenario) -> Self {
        let existing = &scenario.existing;
        let managers = scenario
            .nodes
            .iter()
            .filter(|node| node.role == NodeRole::Manager)
            .count();
        Self {
            managers,
            workers: scenario.nodes.len() - managers,
            services: existing.services.len(),
            tasks: placed_task_count(existing),
            stack: largest_stack(existing).cloned(),
            passwords: existing
                .services
                .iter()
                .flat_map(|service| passwords(&service.what))
                .collect(),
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
        let services = count(self.services, "service");

        write!(f, "{managers}, {workers}, {services}")?;
        match self.tasks {
            Some(tasks) => write!(f, " with {}", count(tasks, "task")),
            None => Ok(()),
        }
    }
}

/// Returns the stack with the most services. In a tie, the first by name wins.
fn largest_stack(existing: &Existing) -> Option<&String> {
    let stacks = existing
        .services
        .iter()
        .filter_map(|service| service.what.labels.as_ref()?.get(LABEL_NAMESPACE));
    let size = |stack: &String| stacks.clone().filter(|other| *other == stack).count();
    stacks
        .clone()
        .max_by_key(|stack| (size(stack), std::cmp::Reverse(*stack)))
}

/// Counts the current tasks, and the other tasks that have a node and have not ended.
fn placed_task_count(existing: &Existing) -> Option<usize> {
    let current = existing.tasks.as_ref()?;
    let others = existing
        .snapshot
        .iter()
        .flat_map(|snapshot| snapshot.services.values())
        .flat_map(|service| &service.tasks)
        .filter(|task| task.state <= TaskState::Running && task.node.is_some());
    Some(current.len() + others.count())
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
    find_secrets(&[SharedContent::Scenario(scenario)]).is_possible()
}

/// Whether a text, such as a report, has something that looks like a credential.
pub fn shows_credentials(text: &str) -> bool {
    find_secrets(&[SharedContent::Report(text)]).is_possible()
}

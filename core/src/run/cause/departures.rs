//! Which tasks of a service have failed, or were replaced or removed, during a run.

use super::CauseFinder;
use super::triggers::TriggerKind;
use crate::state::message::{Message, experiment as message};
use crate::state::model::Service;
use crate::swarm::cause_log::ShutdownReason;

/// The tasks that a service no longer has, each as `web.1 (worker1)`.
#[derive(Default)]
pub(crate) struct DepartedTasks {
    /// The tasks that got a successor on a node.
    pub(crate) replaced: Vec<String>,
    /// The tasks that the managers removed without a successor.
    pub(crate) removed: Vec<String>,
}

impl CauseFinder<'_> {
    /// Returns how many tasks have failed by themselves, and how the last one did. Returns `None`
    /// if none has.
    pub(crate) fn failed_tasks(&self, service: &Service) -> Option<(u64, Message)> {
        let past = self.complete_cause_index()?;
        let tasks = past.services.get(&service.id)?.slots.values().flatten();

        let mut failures = Vec::new();
        for life in tasks.filter(|it| it.end().is_some()) {
            let Some(trigger) = past.why_terminated(life).pop() else {
                continue;
            };
            let how = match trigger.kind {
                TriggerKind::Unhealthy => message::by_health_check(),
                TriggerKind::Failed(error) | TriggerKind::LacksLogin(error) => {
                    message::with_error(error)
                }
                _ => continue,
            };
            failures.push((trigger.at, how));
        }

        let (_, how) = failures.iter().max_by_key(|(at, _)| *at)?;
        Some((failures.len() as u64, how.masked(&past.swarm.kernel.mask)))
    }

    /// Returns the tasks that were replaced or removed. Returns `None` for a job, or if the log is
    /// not complete.
    pub(crate) fn departed_tasks(&self, service: &Service) -> Option<DepartedTasks> {
        if service.spec.mode.is_job() {
            return None;
        }
        let past = self.complete_cause_index()?;

        let mut departed = DepartedTasks::default();
        let slots = past.services.get(&service.id).into_iter();
        for tasks in slots.flat_map(|it| it.slots.values()) {
            for (index, life) in tasks.iter().enumerate() {
                let has_successor = tasks[index + 1..].iter().any(|it| it.node.is_some());
                let list = match life.shutdown_reason() {
                    Some(ShutdownReason::ScaledDown) => &mut departed.removed,
                    _ if has_successor && life.terminated_at().is_some() => &mut departed.replaced,
                    Some(_) if service.spec.mode.is_of_nodes() => &mut departed.removed,
                    _ => continue,
                };

                // A task without a slot already has its node in its name.
                let name = past.task_name(life);
                if life.task.slot > 0 && life.node.is_some() {
                    list.push(format!("{name} ({})", past.hostname(life.node)));
                } else {
                    list.push(name);
                }
            }
        }
        Some(departed)
    }
}

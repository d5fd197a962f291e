//! Which tasks of a service have failed, or were replaced or removed, during a run.

use super::CauseFinder;
use super::triggers::TriggerKind;
use crate::state::message::{Message, experiment as message};
use crate::state::model::Service;
use crate::swarm::cause_log::ShutdownReason;

impl CauseFinder<'_> {
    /// Returns how many tasks have failed by themselves, and how the last one did. Returns `None`
    /// if none has.
    pub(crate) fn failed_tasks(&self, service: &Service) -> Option<(u64, Message)> {
        let past = self.complete_cause_index()?;
        let tasks = past.services.get(&service.id)?.slots.values().flatten();
        let failures = tasks.filter(|it| it.ended().is_some()).filter_map(|life| {
            let last = past.why_terminated(life).pop()?;
            let how = match last.kind {
                TriggerKind::Unhealthy => message::by_health_check(),
                TriggerKind::Failed(error) | TriggerKind::LacksLogin(error) => {
                    message::with_error(error)
                }
                _ => return None,
            };
            Some((last.at, how))
        });
        let failures: Vec<_> = failures.collect();
        let (_, how) = failures.iter().max_by_key(|(at, _)| *at)?;
        Some((failures.len() as u64, how.masked(&past.swarm.kernel.mask)))
    }

    /// Returns the tasks that got a successor on a node, and those that the managers removed
    /// without one, each as `web.1 (worker1)`. Returns `None` for a job, or if the log is not
    /// complete.
    pub(crate) fn departed_tasks(&self, service: &Service) -> Option<[Vec<String>; 2]> {
        let past = self
            .complete_cause_index()
            .filter(|_| !service.spec.mode.is_job())?;
        let (mut replaced, mut removed) = (Vec::new(), Vec::new());
        let slots = past.services.get(&service.id).into_iter();
        for tasks in slots.flat_map(|it| it.slots.values()) {
            for (index, life) in tasks.iter().enumerate() {
                let has_successor = tasks[index + 1..].iter().any(|it| it.node.is_some());
                let list = match life.unwanted() {
                    Some((_, ShutdownReason::ScaledDown)) => &mut removed,
                    _ if has_successor && life.terminated_at().is_some() => &mut replaced,
                    Some(_) if service.spec.mode.is_of_nodes() => &mut removed,
                    _ => continue,
                };
                let name = past.task_name(life);
                list.push(match life.node.filter(|_| life.task.slot > 0) {
                    None => name,
                    node => format!("{name} ({})", past.hostname(node)),
                });
            }
        }
        Some([replaced, removed])
    }
}

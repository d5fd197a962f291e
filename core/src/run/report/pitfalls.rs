//! Behaviour of a service that surprises its operator although swarm works as designed.
//!
//! Each such pitfall has a cause that docker does not report. This module finds a pitfall after it
//! has happened, from the service, its tasks within the history limit, and their containers.
//! `spec_risks` warns of some pitfalls before they happen.
//!
//! Left out: what docker itself explains, such as a refused update of a config.

use super::stalls::{Stall, StallKind, node_reference, restart_supervisor};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::time::SECOND;
use crate::base::units::Duration;
use crate::manager::orchestrator::restart::OLD_TASK_TIMEOUT_NS;
use crate::node::agent::{Container, EarlyStop, HealthState};
use crate::shell::quoted;
use crate::state::message::{CommandLine, Message, service as message};
use crate::state::model::{
    NodeRole, NodeState, RestartPolicy, Service, ServiceMode, Task, TaskSpec, TaskState,
    UpdateOrder, UpdateState,
};
use crate::swarm::Swarm;

/// Returns the surprising but by-design behaviours that a service has run into, each with its
/// remedy.
pub(super) fn of_service(swarm: &Swarm, service: &Service) -> Vec<Stall> {
    let look = PitfallFinder { swarm, service };
    let found = [
        look.health_check(),
        look.two_in_slot(),
        look.restart_window(),
        look.same_version(),
        look.lost_tasks(),
    ];
    let found = found.into_iter().flatten();
    found
        .map(|(message, remedy)| Stall::new(StallKind::Pitfall, service.name(), message, remedy))
        .collect()
}

/// Whether a rollback would change nothing, because the previous spec equals the current one.
/// Resuming an update causes this.
pub(super) fn is_own_predecessor(service: &Service) -> bool {
    service.previous_spec.as_ref() == Some(&service.spec)
}

/// Whether the tasks of a service's current spec fail. That is not so if each slot has failed at
/// most once and runs again, as after a loss of power.
pub(super) fn keeps_failing(swarm: &Swarm, service: &Service) -> bool {
    let tasks = || swarm.kernel.store.tasks_of_service(service.id);
    let running = tasks().filter(|it| it.status.state == TaskState::Running);
    let mut recovered: FlatSet<_> = running.map(|it| it.slot_key()).collect();
    let is_meant_to_end = service.spec.mode.is_job() || swarm.runs_now_and_then(service);
    let mut failed = tasks().filter(|it| {
        it.spec == service.spec.task
            && match it.status.state {
                TaskState::Complete => !is_meant_to_end,
                state => state > TaskState::Complete && !it.status.err.is_empty(),
            }
    });
    failed.any(|it| !recovered.remove(&it.slot_key()))
}

/// Whether the window of a restart policy is too short for the attempts that it allows, so that
/// their limit is never reached.
pub(crate) fn endless_attempts(policy: &RestartPolicy) -> bool {
    let RestartPolicy {
        delay_ns,
        max_attempts,
        window_ns,
        ..
    } = *policy;
    max_attempts > 0 && window_ns > 0 && window_ns < delay_ns.saturating_mul(max_attempts)
}

/// Whether the next task of a slot can start while the old one is still stopping.
pub(crate) fn outlives_successor(spec: &TaskSpec) -> bool {
    let grace_ns = spec.container.stop_grace_period_ns;
    grace_ns.is_some_and(|grace_ns| grace_ns > OLD_TASK_TIMEOUT_NS)
}

struct PitfallFinder<'s> {
    swarm: &'s Swarm,
    service: &'s Service,
}

/// A description of a surprising behaviour and its remedy, or `None` if the service does not show
/// that behaviour.
type Pitfall = Option<(Message, Message)>;

impl<'s> PitfallFinder<'s> {
    fn tasks(&self) -> impl Iterator<Item = &'s Task> {
        let tasks = self.swarm.kernel.store.tasks_of_service(self.service.id);
        tasks.map(|task| &**task)
    }

    fn name(&self, task: &Task) -> String {
        self.swarm.kernel.store.task_name(task)
    }

    fn container(&self, task: &Task) -> Option<&'s Container> {
        self.swarm.agent(task.node_id?)?.container(task.id)
    }

    /// Returns the command `docker service update FLAGS SERVICE` for this service.
    fn update(&self, flags: &str) -> CommandLine {
        let command = format!("docker service update {flags}");
        CommandLine::with(&command, self.service.name())
    }

    /// Detects containers that were stopped for failing their health check. A server then exits
    /// with 0, so docker shows no error.
    fn health_check(&self) -> Pitfall {
        let settings = &self.swarm.kernel.settings;
        let is_own = |task: &&Task| task.spec == self.service.spec.task;
        let is_unhealthy = |task: &&Task| self.container(task).is_some_and(Container::is_unhealthy);
        let stopped = self.tasks().filter(is_unhealthy).filter(is_own);
        // Ignore an unhealthy task if a newer task of its slot is healthy now.
        let has_recovered = |old: &Task| {
            self.tasks().any(|it| {
                it.id > old.id
                    && it.slot_key() == old.slot_key()
                    && self.container(it).is_some_and(|it| {
                        it.health_at(self.swarm.kernel.now) == Some(HealthState::Healthy)
                    })
            })
        };
        let stopped: Vec<&Task> = stopped.filter(|task| !has_recovered(task)).collect();
        let last = self.container(stopped.last()?)?;
        let mut names: Vec<String> = stopped.iter().map(|task| self.name(task)).collect();
        names.order();
        names.dedup();
        let Some(EarlyStop {
            stopped_after_ns,
            ready_after_ns,
        }) = last.early_stop(settings, &self.service.spec.task)
        else {
            return Some((
                message::turned_unhealthy(&names),
                message::fix_health_check(),
            ));
        };
        let stopped_after = Duration(stopped_after_ns);
        Some(match ready_after_ns {
            Some(ready_after_ns) => {
                let period_s = ready_after_ns.div_ceil(SECOND);
                let line = self.update(&format!("--health-start-period {period_s}s"));
                (
                    message::stopped_before_ready(&names, stopped_after, Duration(ready_after_ns)),
                    message::start_period(line),
                )
            }
            None => (
                message::never_healthy(&names, stopped_after),
                message::fix_health_check(),
            ),
        })
    }

    /// Detects two tasks of a slot that ran at once, because the older one took too long to stop.
    fn two_in_slot(&self) -> Pitfall {
        let spec = &self.service.spec;
        let starts_first = spec.update.unwrap_or_default().order == UpdateOrder::StartFirst;
        let is_replaced = |task: &Task| task.desired_state > TaskState::Running;
        if starts_first || spec.mode.is_of_nodes() || !self.tasks().any(is_replaced) {
            return None;
        }
        let mut last: FlatMap<u64, &Task> = FlatMap::new();
        for task in self.tasks() {
            let Some(before) = last.insert(task.slot, task) else {
                continue;
            };
            let ended_at = self.container(before).map(|it| it.end.map(|(at, _)| at));
            let started_at = self.container(task).and_then(|it| it.started_at);
            if let (Some(ended_at), Some(started_at)) = (ended_at, started_at)
                && started_at <= self.swarm.kernel.now
                && ended_at.is_none_or(|ended_at| started_at < ended_at)
                && before.desired_state > TaskState::Running
                && outlives_successor(&before.spec)
            {
                let grace_ns = before.spec.container.stop_grace_period_ns.unwrap_or(0);
                return Some((
                    message::two_in_slot(&self.name(task), Duration(grace_ns)),
                    message::shorter_grace(self.update("--stop-grace-period 1m")),
                ));
            }
        }
        None
    }

    /// Detects tasks that restart more often than `max_attempts`, because the restart window is too
    /// short.
    fn restart_window(&self) -> Pitfall {
        let policy = self.service.spec.task.restart.unwrap_or_default();
        if !endless_attempts(&policy) {
            return None;
        }
        let restart = restart_supervisor(self.swarm, self.service)?;
        let endless = self.tasks().filter(|task| {
            task.is_wanted() && restart.restarts(task, self.service) > policy.max_attempts
        });
        let names: Vec<String> = endless.map(|task| self.name(task)).collect();
        if names.is_empty() {
            return None;
        }
        let (delay, window) = (Duration(policy.delay_ns), Duration(policy.window_ns));
        Some((
            message::attempts_never_reached(&names, policy.max_attempts, window, delay),
            message::count_all_attempts(self.update("--restart-window 0s")),
        ))
    }

    /// Detects a rollback that leads, or has led, back to the same version.
    fn same_version(&self) -> Pitfall {
        if !is_own_predecessor(self.service) {
            return None;
        }
        let status = self.service.update_status.as_ref();
        let is_rolled_back = matches!(
            status.map(|status| status.state),
            Some(
                UpdateState::RollbackStarted
                    | UpdateState::RollbackPaused
                    | UpdateState::RollbackCompleted
            )
        );
        if !is_rolled_back && !keeps_failing(self.swarm, self.service) {
            return None;
        }
        let image = &self.service.spec.task.container.image;
        let others = self.tasks().map(|task| &task.spec.container.image);
        let message = if is_rolled_back {
            message::rolled_back_to_same_version(image)
        } else {
            message::rollback_changes_nothing(image)
        };
        let remedy = match others.filter(|other| *other != image).last() {
            Some(other) => message::set_image(self.update(&format!("--image {other}"))),
            None => message::set_working_version(),
        };
        Some((message, remedy))
    }

    /// Detects tasks on lost nodes, which docker still counts as running besides their
    /// replacements.
    fn lost_tasks(&self) -> Pitfall {
        let ServiceMode::Replicated { replicas } = self.service.spec.mode else {
            return None;
        };
        let store = &self.swarm.kernel.store;
        let running = || (self.tasks()).filter(|task| task.status.state == TaskState::Running);
        let running_count = running().count() as u64;
        if running_count <= replicas {
            return None;
        }
        let down = |task: &&Task| {
            let node = task.node_id.and_then(|id| store.node(id));
            node.filter(|node| node.status.state == NodeState::Down)
        };
        let lost: Vec<&Task> = running().filter(|task| down(task).is_some()).collect();
        let node = lost.first().and_then(down)?;
        let name = node_reference(self.swarm, node);
        // Docker removes no manager until it is demoted.
        let demote = match node.spec.desired_role {
            NodeRole::Manager => format!("docker node demote {} && ", quoted(&name)),
            NodeRole::Worker => String::new(),
        };
        let remove = CommandLine::with(&format!("{demote}docker node rm --force"), &name);
        let own_count = lost.iter().filter(|it| it.node_id == Some(node.id)).count();
        let counted =
            message::lost_tasks_counted(running_count, replicas, own_count as u64, node.hostname());
        Some((
            match lost.len() - own_count {
                0 => counted,
                count => message::more_lost_tasks(counted, count as u64),
            },
            message::recover_or_remove(remove),
        ))
    }
}

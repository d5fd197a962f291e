//! Behaviour of a service that surprises its operator although swarm works as designed.
//!
//! Each such pitfall has a cause that docker does not report. This module finds a pitfall after it
//! has happened, from the service, its tasks and their containers, and the ends of earlier tasks.
//! `spec_risks` warns of some pitfalls before they happen.
//!
//! Left out: what docker itself explains, such as a refused update of a config.

use super::stalls::{Stall, StallKind, node_reference, restart_supervisor, restarting_advice};
use crate::base::collections::{FlatSet, StableSort as _};
use crate::base::time::SECOND;
use crate::base::units::Duration;
use crate::node::agent::{Container, EarlyStop, HealthState};
use crate::shell::quoted;
use crate::state::message::{CommandLine, Message, service as message};
use crate::state::model::{
    Node, NodeRole, NodeState, RestartPolicy, Service, ServiceMode, Task, TaskState, UpdateOrder,
    UpdateState,
};
use crate::swarm::Swarm;

/// Returns the surprising but by-design behaviours that a service has run into, each with its
/// remedy.
pub(super) fn of_service(swarm: &Swarm, service: &Service) -> Vec<Stall> {
    let finder = PitfallFinder { swarm, service };
    let pitfalls = [
        finder.find_failed_health_check(),
        finder.two_in_slot(),
        finder.restart_window(),
        finder.find_same_version_rollback(),
        finder.find_lost_tasks(),
    ];

    pitfalls
        .into_iter()
        .flatten()
        .map(|Pitfall { message, remedy }| {
            Stall::new(StallKind::Pitfall, service.name(), message, remedy)
        })
        .collect()
}

/// Whether a rollback would change nothing, because the previous spec equals the current one.
/// Resuming an update causes this.
pub(super) fn is_own_predecessor(service: &Service) -> bool {
    service.previous_spec.as_ref() == Some(&service.spec)
}

/// Whether the last update of a service is a rollback, finished or not.
fn has_begun_rollback(service: &Service) -> bool {
    use UpdateState::{RollbackCompleted, RollbackPaused, RollbackStarted};

    let state = service.update_status.as_ref().map(|status| status.state);
    matches!(
        state,
        Some(RollbackStarted | RollbackPaused | RollbackCompleted)
    )
}

/// Whether the tasks of a service's current spec fail. That is not so if each slot has failed at
/// most once and runs again, as after a loss of power.
pub(super) fn keeps_failing(swarm: &Swarm, service: &Service) -> bool {
    let tasks = swarm.kernel.store.tasks_of_service(service.id);
    let running = tasks.filter(|it| it.status.state == TaskState::Running);
    let mut running_slots: FlatSet<_> = running.map(|it| it.slot_key()).collect();

    let should_exit = service.spec.mode.is_job() || swarm.runs_now_and_then(service);
    let ends = swarm.task_ends.of_service(service.id);
    let mut failed = ends.map(|end| &end.task).filter(|task| {
        task.spec == service.spec.task
            && match task.status.state {
                TaskState::Complete => !should_exit,
                state => state > TaskState::Complete && !task.status.err.is_empty(),
            }
    });

    // A running task excuses one failure of its slot.
    failed.any(|it| !running_slots.remove(&it.slot_key()))
}

/// Whether the window of a restart policy is too short for the attempts that it allows, so that
/// their limit is never reached.
pub(crate) fn never_reaches_max_attempts(policy: &RestartPolicy) -> bool {
    let RestartPolicy {
        delay_ns,
        max_attempts,
        window_ns,
        ..
    } = *policy;
    max_attempts > 0 && window_ns > 0 && window_ns < delay_ns.saturating_mul(max_attempts)
}

struct PitfallFinder<'s> {
    swarm: &'s Swarm,
    service: &'s Service,
}

/// A description of a surprising behaviour, and its remedy.
struct Pitfall {
    message: Message,
    remedy: Message,
}

impl<'s> PitfallFinder<'s> {
    /// Returns the tasks that have not stopped, which no history limit deletes.
    fn tasks(&self) -> impl Iterator<Item = &'s Task> {
        let tasks = self.swarm.kernel.store.tasks_of_service(self.service.id);
        tasks
            .map(|task| &**task)
            .filter(|task| task.status.state <= TaskState::Running)
    }

    fn name(&self, task: &Task) -> String {
        self.swarm.kernel.store.task_name(task)
    }

    fn container(&self, task: &Task) -> Option<&'s Container> {
        self.swarm.agent(task.node_id?)?.container(task.id)
    }

    /// Returns the command `docker service update FLAGS SERVICE` for this service.
    fn update_command(&self, flags: &str) -> CommandLine {
        let command = format!("docker service update {flags}");
        CommandLine::with(&command, self.service.name())
    }

    /// Returns `advice` about an update with these flags, which replaces the tasks that run.
    fn restarting(&self, advice: fn(CommandLine) -> Message, flags: &str) -> Message {
        restarting_advice(self.swarm, self.service, advice(self.update_command(flags)))
    }

    /// Detects containers that were stopped for failing their health check. A server then exits
    /// with 0, so docker shows no error.
    fn find_failed_health_check(&self) -> Option<Pitfall> {
        let spec = &self.service.spec.task;
        let ends = self.swarm.task_ends.of_service(self.service.id);
        let ended = ends.filter_map(|end| Some((&*end.task, end.unhealthy_container.as_deref()?)));
        let stopping = self
            .tasks()
            .filter_map(|task| Some((task, self.container(task)?)))
            .filter(|(_, container)| container.is_unhealthy());
        let stopped: Vec<(&Task, &Container)> = ended
            .chain(stopping)
            .filter(|(task, _)| task.spec == *spec && !self.has_healthy_successor(task))
            .collect();
        let (_, last_container) = stopped.last()?;

        let mut names: Vec<String> = stopped.iter().map(|(task, _)| self.name(task)).collect();
        names.order();
        names.dedup();

        Some(
            match last_container.early_stop(&self.swarm.kernel.settings, spec) {
                Some(EarlyStop {
                    stopped_after_ns,
                    ready_after_ns,
                }) => self.early_stop_pitfall(&names, Duration(stopped_after_ns), ready_after_ns),
                None => Pitfall {
                    message: message::turned_unhealthy(&names),
                    remedy: message::fix_health_check(),
                },
            },
        )
    }

    /// Describes tasks that were stopped before their first successful health check. A longer start
    /// period helps only if they would have become ready.
    fn early_stop_pitfall(
        &self,
        names: &[String],
        stopped_after: Duration,
        ready_after_ns: Option<u64>,
    ) -> Pitfall {
        let Some(ready_after_ns) = ready_after_ns else {
            return Pitfall {
                message: message::never_healthy(names, stopped_after),
                remedy: message::fix_health_check(),
            };
        };

        let period_s = ready_after_ns.div_ceil(SECOND);
        let command = self.update_command(&format!("--health-start-period {period_s}s"));
        Pitfall {
            message: message::stopped_before_ready(names, stopped_after, Duration(ready_after_ns)),
            remedy: message::start_period(command),
        }
    }

    /// Whether a newer task in the slot of `old` is healthy now.
    fn has_healthy_successor(&self, old: &Task) -> bool {
        let now = self.swarm.kernel.now;
        self.tasks()
            .filter(|task| task.id > old.id && task.slot_key() == old.slot_key())
            .filter_map(|task| self.container(task))
            .any(|container| container.health_at(now) == Some(HealthState::Healthy))
    }

    /// Detects two tasks of a slot that ran at once, because the older one took too long to stop.
    fn two_in_slot(&self) -> Option<Pitfall> {
        let spec = &self.service.spec;
        let starts_first = spec.update.unwrap_or_default().order == UpdateOrder::StartFirst;
        if starts_first || spec.mode.is_of_nodes() {
            return None;
        }

        let old = self
            .tasks()
            .filter(|task| self.swarm.overlaps_successor(task))
            .chain(self.swarm.task_ends.overlapped(self.service.id))
            .min_by_key(|task| task.id)?;
        let grace_ns = old.spec.container.stop_grace_period_ns?;
        Some(Pitfall {
            message: message::two_in_slot(&self.name(old), Duration(grace_ns)),
            remedy: self.restarting(message::shorter_grace, "--stop-grace-period 1m"),
        })
    }

    /// Detects tasks that restart more often than `max_attempts`, because the restart window is too
    /// short.
    fn restart_window(&self) -> Option<Pitfall> {
        let policy = self.service.spec.task.restart.unwrap_or_default();
        if !never_reaches_max_attempts(&policy) {
            return None;
        }

        let restart = restart_supervisor(self.swarm, self.service)?;
        let over_limit = self.tasks().filter(|task| {
            task.is_wanted() && restart.restarts(task, self.service) > policy.max_attempts
        });
        let names: Vec<String> = over_limit.map(|task| self.name(task)).collect();
        if names.is_empty() {
            return None;
        }

        let delay = Duration(policy.delay_ns);
        let window = Duration(policy.window_ns);
        Some(Pitfall {
            message: message::attempts_never_reached(&names, policy.max_attempts, window, delay),
            remedy: self.restarting(message::count_all_attempts, "--restart-window 0s"),
        })
    }

    /// Detects a rollback that leads, or has led, back to the same version.
    fn find_same_version_rollback(&self) -> Option<Pitfall> {
        if !is_own_predecessor(self.service) {
            return None;
        }

        let image = &self.service.spec.task.container.image;
        let message = if has_begun_rollback(self.service) {
            message::rolled_back_to_same_version(image)
        } else if keeps_failing(self.swarm, self.service) {
            message::rollback_changes_nothing(image)
        } else {
            // The service works, so it needs no rollback.
            return None;
        };

        Some(Pitfall {
            message,
            remedy: self.restore_image_remedy(),
        })
    }

    /// Advises going back to the last other image that a task of the service has had, if any.
    fn restore_image_remedy(&self) -> Message {
        let image = &self.service.spec.task.container.image;
        let earlier_image = self.swarm.task_ends.earlier_image(self.service.id);
        let last_other_image = earlier_image
            .into_iter()
            .chain(self.tasks().map(|task| task.spec.container.image.as_str()))
            .filter(|other| other != image)
            .last();
        match last_other_image {
            Some(other) => message::set_image(self.update_command(&format!("--image {other}"))),
            None => message::set_working_version(),
        }
    }

    /// Detects tasks on lost nodes, which docker still counts as running besides their
    /// replacements.
    fn find_lost_tasks(&self) -> Option<Pitfall> {
        let ServiceMode::Replicated { replicas } = self.service.spec.mode else {
            return None;
        };
        // Without a leader, docker shows no replicas at all.
        if !self.swarm.has_leader() {
            return None;
        }

        let running = || {
            self.tasks()
                .filter(|task| task.status.state == TaskState::Running)
        };
        let running_count = running().count() as u64;
        if running_count <= replicas {
            return None;
        }

        // The message names the first lost node, and only counts the tasks on further ones.
        let lost: Vec<&Task> = running()
            .filter(|task| self.lost_node(task).is_some())
            .collect();
        let node = self.lost_node(lost.first()?)?;
        let count_on_node = lost.iter().filter(|it| it.node_id == Some(node.id)).count() as u64;
        let count_elsewhere = lost.len() as u64 - count_on_node;

        let mut message =
            message::lost_tasks_counted(running_count, replicas, count_on_node, node.hostname());
        if count_elsewhere > 0 {
            message = message::more_lost_tasks(message, count_elsewhere);
        }
        Some(Pitfall {
            message,
            remedy: message::recover_or_remove(self.removal_command(node)),
        })
    }

    /// Returns the node of a task if that node is DOWN.
    fn lost_node(&self, task: &Task) -> Option<&'s Node> {
        let node: &Node = self.swarm.kernel.store.node(task.node_id?)?;
        (node.status.state == NodeState::Down).then_some(node)
    }

    fn removal_command(&self, node: &Node) -> CommandLine {
        let name = node_reference(self.swarm, node);
        // Docker removes no manager until it is demoted.
        let demote = match node.spec.desired_role {
            NodeRole::Manager => format!("docker node demote {} && ", quoted(&name)),
            NodeRole::Worker => String::new(),
        };
        CommandLine::with(&format!("{demote}docker node rm --force"), &name)
    }
}

//! Recognises a run in which only endless restart loops are left, so that a tool which plays many
//! runs need not watch each of them to its limit.
//!
//! Having failed often does not make a loop endless: the scheduler may yet find the one node that
//! has the image. So the cause has to hold on every node, and any other loop is played in full.

use super::{End, HaltReason, Simulation};
use crate::base::ids::TaskId;
use crate::base::time::SimTime;
use crate::node::agent::{exits_everywhere, lacks_image_everywhere};
use crate::state::context::{Context, Event};
use crate::state::model::{Task, TaskSpec};
use crate::swarm::Swarm;

impl Simulation {
    /// Whether all that is left to happen are restarts of tasks that are certain to end again. This
    /// is only true between two rounds, while each of these tasks waits for its restart delay.
    pub(crate) fn has_only_endless_loops(&self) -> bool {
        let swarm = self.swarm();
        let context = &swarm.kernel;
        let delayed_tasks = || {
            context.queue.foreground().map(|event| match event {
                Event::RestartDelayOver { task, .. } => Some(*task),
                _ => None,
            })
        };

        // Callers ask after every event, so the cheap conditions come first.
        let is_between_rounds = matches!(
            context.queue.peek(),
            Some((_, Event::RestartDelayOver { .. }))
        ) && context.queue.next_at() > Some(context.now)
            && swarm.traffic.next_at().is_none()
            && self.history.world().expectations.next_at().is_none()
            && delayed_tasks().all(|it| it.is_some());

        is_between_rounds
            && !swarm.has_others()
            && !self.has_tolerated_violation()
            && !self.has_dependent_containers()
            && swarm.warming_tasks().next().is_none()
            && delayed_tasks().flatten().all(|it| restarts_forever(swarm, it))
            // A loop that moves on to another node may make room for a pending task.
            && !context.store.tasks().any(|it| it.is_wanted() && it.node_id.is_none())
    }
}

/// Whether a task is in a restart loop that cannot end, and whose later rounds show nothing new.
fn restarts_forever(swarm: &Swarm, task: TaskId) -> bool {
    let context = &swarm.kernel;
    let store = &context.store;
    let Some(task) = store.task(task) else {
        return false;
    };
    let Some(service) = task.service_id.and_then(|it| store.service(it)) else {
        return false;
    };
    let spec = &task.spec;
    let policy = spec.restart.unwrap_or_default();
    let has_unlimited_restarts = !service.spec.mode.is_job() && policy.max_attempts == 0;

    has_unlimited_restarts
        && *spec == service.spec.task
        && is_in_steady_loop(swarm, task)
        && ends_alike_everywhere(context, spec)
}

/// Whether enough earlier attempts of a task have ended, with the restart delay between them.
fn is_in_steady_loop(swarm: &Swarm, task: &Task) -> bool {
    let Some(attempts) = swarm.task_ends.repeated_attempts(task) else {
        return false;
    };

    // The first attempt had no delay, and falsifies the reported interval until it is forgotten.
    let delay_ns = task.spec.restart.unwrap_or_default().delay_ns;
    let created_at = attempts.iter().map(|attempt| attempt.meta.created_at);
    created_at.is_sorted_by(|earlier, later| later.since(*earlier) >= delay_ns)
}

/// Whether a task ends on every node, and moving to another one shows nothing new.
fn ends_alike_everywhere(context: &Context, spec: &TaskSpec) -> bool {
    // A process with mounts leaves its data behind when its loop moves on to another node.
    lacks_image_everywhere(context, spec)
        || (spec.container.mounts.is_empty() && exits_everywhere(context, spec))
}

/// Ends a run early if only endless restart loops are left.
pub(crate) struct LoopCutoff {
    earliest: SimTime,
    is_endless: bool,
}

impl LoopCutoff {
    /// The loops are played at least until `earliest`.
    pub(crate) const fn new(earliest: SimTime) -> Self {
        Self {
            earliest,
            is_endless: false,
        }
    }

    /// Like [`Simulation::run_events`], for a run without `until`.
    pub(crate) fn run_events(&mut self, run: &mut Simulation, count: u64) -> Option<End> {
        let mut limit = run.limit_after(count);
        run.run_while(limit, |run| {
            self.is_endless = self.is_endless || run.has_only_endless_loops();
            !self.is_endless && !run.is_quiet()
        });

        if self.is_endless {
            limit.until = limit.until.min(self.earliest.max(run.moment().time));
            if run.run_while(limit, |_| true) == HaltReason::TimeLimit {
                run.finish();
                return Some(End::Overtime);
            }
        }
        // The run is not over, or has reached one of the usual ends.
        run.run_events(0)
    }
}

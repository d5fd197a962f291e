//! Finds when the processes of containers have really started and ended.
//!
//! The engine plans both times ahead, and the log has each plan. A later entry about the same
//! container withdraws what has not happened by then, as when a machine loses power.

use super::event::{MomentEvent, TimedEvent};
use crate::base::collections::BTreeMap;
use crate::base::time::SimTime;
use crate::swarm::log_details::{ContainerKey, LoggedProcess};

/// Events in the order of the log. One that was planned and did not happen is `None`.
pub(super) type PlannedEvents<'s> = Vec<Option<TimedEvent<'s>>>;

/// The latest plan for a process, with the positions of its two events.
struct ProcessPlan<'s> {
    process: &'s LoggedProcess,
    start_index: usize,
    end_index: usize,
}

#[derive(Default)]
pub(super) struct ProcessPlans<'s> {
    by_container: BTreeMap<ContainerKey, ProcessPlan<'s>>,
}

impl<'s> ProcessPlans<'s> {
    /// Follows an entry of the log, made at `now`, that has the latest plan for a process.
    pub(super) fn plan(
        &mut self,
        now: SimTime,
        process: &'s LoggedProcess,
        events: &mut PlannedEvents<'s>,
    ) {
        let container = process.key;
        let lifetime = process.lifetime;

        let start_index = match self.by_container.get(&container) {
            Some(earlier) if earlier.process.lifetime.started_at == lifetime.started_at => {
                // A signal for a process that has exited changes nothing.
                let is_same_end = earlier.process.lifetime.ended_at == lifetime.ended_at;
                if is_same_end {
                    return;
                }
                events[earlier.end_index] = None;
                earlier.start_index
            }
            // `docker start` makes a plain container of a task's, whose last process is known.
            _ if lifetime.started_at < now => return,
            _ => {
                self.withdraw(now, container, events);
                let start = MomentEvent::ProcessStarted {
                    container,
                    host: &process.host,
                    name: process.name.as_deref(),
                };
                events.push(Some((lifetime.started_at, start)));
                events.len() - 1
            }
        };

        // A process that is killed while it starts has no time in which it runs.
        let ended_at = lifetime.ended_at.map(|at| at.max(lifetime.started_at));
        events.push(ended_at.map(|at| (at, end_of(process, lifetime.is_signalled))));
        let plan = ProcessPlan {
            process,
            start_index,
            end_index: events.len() - 1,
        };
        self.by_container.insert(container, plan);
    }

    /// Ends the process of a container at `now`, unless it has ended before or has never started.
    pub(super) fn withdraw(
        &mut self,
        now: SimTime,
        container: ContainerKey,
        events: &mut PlannedEvents<'s>,
    ) {
        let Some(plan) = self.by_container.remove(&container) else {
            return;
        };
        let lifetime = plan.process.lifetime;

        if now < lifetime.started_at {
            events[plan.start_index] = None;
            events[plan.end_index] = None;
        } else if lifetime.ended_at.is_none_or(|at| now < at) {
            let is_ordered = true;
            events[plan.end_index] = None;
            events.push(Some((now, end_of(plan.process, is_ordered))));
        }
    }
}

const fn end_of(process: &LoggedProcess, is_ordered: bool) -> MomentEvent<'static> {
    MomentEvent::ProcessEnded {
        container: process.key,
        node: process.node,
        started_at: process.lifetime.started_at,
        is_ordered,
    }
}

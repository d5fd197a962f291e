//! Whether the managers see a task running whose process exits at once.
//!
//! Upstream, the agent reports RUNNING when the container has started, and its end when the engine
//! has torn it down. The dispatcher keeps only the last report of a task in each of its batches. So
//! it depends on the machine and on the moment whether RUNNING is ever written, and an update takes
//! a task that was seen running for a success.

use super::controller::Controller;
use crate::base::time::{MILLISECOND, SimTime};
use crate::state::chance::{ChoiceSubject, RaceImpact, race};
use crate::state::context::Context;
use crate::state::model::{FailureAction, Task, TaskState, UpdateOrder, UpdateState};
use crate::state::store::Store;

/// Just over the interval of the dispatcher's batches: reports that are this far apart are both
/// written.
const APART_NS: u64 = 101 * MILLISECOND;

/// The race of one task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ExitRace {
    None,
    /// There is a race if the process exits before this time.
    Open {
        until: SimTime,
    },
    /// The exit is not reported before this time.
    Seen {
        until: SimTime,
    },
    /// RUNNING is not reported, unless it has been already.
    Missed,
}

impl ExitRace {
    /// Opens the race of a task that is running from now. In a recording, the recorded times
    /// decide.
    pub(super) fn begin(context: &Context) -> Self {
        match context.followed {
            Some(_) => Self::None,
            None => Self::Open {
                until: context.now + APART_NS,
            },
        }
    }

    /// Makes the choice, once it is known that the process ends in time by itself.
    pub(super) fn decided(self, context: &mut Context, controller: &Controller) -> Self {
        let Self::Open { until } = self else {
            return self;
        };
        let exits_at_once = controller.container.as_ref().is_some_and(|container| {
            !container.is_signalled() && container.end.is_some_and(|(at, _)| at < until)
        });
        if !exits_at_once {
            return self;
        }
        let Some(task) = context.store.task(controller.task).cloned() else {
            return self;
        };

        let decides = decides_update(&context.store, &task) == Some(true);
        let subject = ChoiceSubject::Task(&task);
        let (mut chooser, _) = context.chooser();
        if chooser.is_upset(
            &race::INSTANT_EXIT,
            subject,
            task.id.0,
            RaceImpact::deciding_if(decides),
        ) {
            Self::Missed
        } else {
            Self::Seen { until }
        }
    }
}

/// Whether an update stops an old task that it would spare if it did not see this new one running.
/// None if no update waits for the task.
fn decides_update(store: &Store, task: &Task) -> Option<bool> {
    let service = store.service(task.service_id?)?;
    let state = service.update_status.as_ref()?.state;
    let config = match state {
        UpdateState::Updating | UpdateState::Paused => service.spec.update,
        UpdateState::RollbackStarted | UpdateState::RollbackPaused => service.spec.rollback,
        UpdateState::Completed | UpdateState::RollbackCompleted => return None,
    };
    let config = config.unwrap_or_default();

    let in_slot = || store.tasks_of_slot(service.id, task.slot_key());
    // The update does not wait for the replacements of its task.
    if in_slot().any(|it| it.id < task.id && it.spec_version == task.spec_version) {
        return None;
    }

    let is_old = |other: &Task| {
        other.spec_version != task.spec_version && other.desired_state <= TaskState::Running
    };
    if config.order == UpdateOrder::StartFirst && in_slot().any(|it| is_old(it)) {
        return Some(true);
    }

    let takes_next_slot = state != UpdateState::Paused
        && config.failure_action != FailureAction::Continue
        && config.delay_ns < APART_NS;
    Some(takes_next_slot && store.tasks_of_service(service.id).any(|it| is_old(it)))
}

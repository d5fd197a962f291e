//! Says why a replica ran twice.

use crate::run::cause::reason;
use crate::run::cause::triggers::{Trigger, merged};
use crate::run::moments::RunMoments;
use crate::run::moments::duplicates::DuplicateTask;
use crate::state::message::{Message, experiment as message};

/// Returns why the old container still ran beside the new one, unless the log does not tell.
pub(crate) fn explain(moments: &RunMoments<'_>, duplicate: &DuplicateTask<'_>) -> Option<Message> {
    let past = &moments.past;
    let DuplicateTask { old, new, .. } = duplicate;
    let life = moments.life(old.last.id())?;
    let name = &past.task_name(life);
    let node = past.hostname(life.node);

    let sentence = match old.departed {
        Some(given_up) if Some(given_up) < new.process_started => {
            let mut triggers = match moments.blamed_setback(given_up) {
                Some(setback) => vec![setback.into()],
                None => past.why_terminated(life),
            };
            // The node may have failed only after an update or a drain had begun to move the task.
            let failure = duplicate
                .marked_down
                .and_then(|mark| moments.blamed_setback(mark));
            triggers.extend(failure.map(Trigger::from));

            let say = if duplicate.marked_down.is_some() {
                message::ran_on
            } else {
                message::stopped_late
            };
            say(name, node, reason(&merged(triggers))?)
        }
        // Only an update with the order start-first starts a task beside one that is still wanted.
        _ => {
            let new_life = moments.life(new.last.id())?;
            let update = past.last_update(new_life, new_life.created_at);
            message::started_first(name, reason(&merged(update))?)
        }
    };
    Some(sentence.masked(&past.swarm.kernel.mask))
}

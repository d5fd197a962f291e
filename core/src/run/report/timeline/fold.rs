//! Replaces the timeline lines of long restart loops by a summary.
//!
//! A slot is in a loop once its tasks have ended in the same way several times. Its lines are then
//! held back until any other line follows. If they are many, a summary replaces all but the last
//! ones, which show where the loop stands.

use super::{EntryKind, TimelineEntry};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _, VecDeque};
use crate::base::ids::{ID_LENGTH, ServiceId};
use crate::base::time::SimTime;
use crate::base::units::Duration;
use crate::docker::cli::print::natural;
use crate::state::message::{Message, event};
use crate::state::model::{SlotKey, Task, TaskState};
use crate::state::store::Delta;

/// A slot is in a restart loop once its tasks have ended with the same error more often than this.
const ROUNDS_SHOWN: u64 = 3;
/// Up to this many consecutive lines of restart loops are shown in full. More are replaced by a
/// summary.
const UNFOLDED_MAX: usize = 100;
/// The number of last lines of a restart loop that are still shown after its summary.
const TAIL_LENGTH: usize = 8;

/// The role of a timeline line in a restart loop.
#[derive(Clone, Debug)]
pub(super) enum Repeat {
    /// An intermediate event, such as the start of a task. The summary does not list it.
    Step,
    /// An event that the summary counts, such as the failure of a task.
    Counted(Message),
}

/// A line that is held back, with the tasks that it is about.
type Held = (TimelineEntry, Repeat, Vec<String>);

/// The restart loops of a run, and their timeline lines, which are held back in case a summary
/// replaces them.
#[derive(Clone, Debug, Default)]
pub(super) struct Fold {
    /// For each slot, how often its tasks have ended with each error, and whether the slot is in a
    /// restart loop.
    slots: FlatMap<(ServiceId, SlotKey), (FlatMap<String, u64>, bool)>,
    held: VecDeque<Held>,
    /// The number of lines that the summary of restart loops replaces, with the times of the first
    /// and the last.
    dropped: Option<(u64, SimTime, SimTime)>,
    counts: Vec<FoldedCount>,
}

/// How often an event, such as the failure of a task, occurred in the lines that the summary
/// replaces.
#[derive(Clone, Debug)]
struct FoldedCount {
    what: Message,
    kind: EntryKind,
    tasks: FlatSet<String>,
    times: u64,
}

impl Fold {
    /// Records a change of a task. Returns its role in a restart loop, or `None` if the slot is not
    /// in a loop.
    pub(super) fn see(&mut self, delta: &Delta<Task>) -> Option<Repeat> {
        let task = delta.object();
        let (slot, state) = ((task.service_id?, task.slot_key()), task.status.state);
        let has_ended = matches!(
            state,
            TaskState::Complete | TaskState::Failed | TaskState::Rejected
        ) && matches!(delta, Delta::Updated { old, .. } if old.status.state != state);
        if !has_ended {
            return self.slots.get(&slot)?.1.then_some(Repeat::Step);
        }
        let error = without_ids(&task.status.err);
        let (ends, is_looping) = self.slots.entry(slot).or_default();
        let count = ends.entry(error.clone()).or_default();
        *count += 1;
        *is_looping = *count > ROUNDS_SHOWN;
        is_looping.then(|| {
            Repeat::Counted(match error.as_str() {
                "" => event::state(state),
                error => event::error(state, error),
            })
        })
    }

    /// Forgets the restart loops of a service that has changed, so that its next restarts are shown
    /// again.
    pub(super) fn reset(&mut self, service: ServiceId) {
        self.slots.retain(|(own, _), _| *own != service);
    }

    /// Whether lines of a restart loop are being held back.
    pub(super) fn is_holding(&self) -> bool {
        !self.held.is_empty()
    }

    /// Holds back a line of a restart loop. Once there are too many, all but the last few are
    /// dropped and only counted for the summary.
    pub(super) fn hold(&mut self, held: Held) {
        self.held.push_back(held);
        if self.dropped.is_none() && self.held.len() <= UNFOLDED_MAX {
            return;
        }
        while self.held.len() > TAIL_LENGTH
            && let Some((line, repeat, tasks)) = self.held.pop_front()
        {
            let (count, from, _) = self.dropped.unwrap_or((0, line.at, line.at));
            self.dropped = Some((count + 1, from, line.at));
            let Repeat::Counted(what) = repeat else {
                continue;
            };
            let times = tasks.len().max(1) as u64;
            match self.counts.iter_mut().find(|count| count.what == what) {
                Some(count) => {
                    count.times += times;
                    count.tasks.extend(tasks);
                }
                None => self.counts.push(FoldedCount {
                    what,
                    kind: line.kind,
                    tasks: tasks.into_iter().collect(),
                    times,
                }),
            }
        }
    }

    /// Appends the summary, if lines were dropped, and the lines that were held back.
    pub(super) fn release(&mut self, lines: &mut Vec<TimelineEntry>) {
        if let Some((count, from, at)) = self.dropped.take() {
            lines.push(TimelineEntry::of_message(
                at,
                EntryKind::Change,
                event::folded(count, Duration(from.0)),
            ));
            for FoldedCount {
                what,
                kind,
                tasks,
                times,
            } in self.counts.drain(..)
            {
                let mut tasks: Vec<String> = tasks.into_iter().collect();
                tasks.order_by(|a, b| natural(a, b));
                let what = if tasks.is_empty() {
                    what
                } else {
                    event::tasks(&tasks, what)
                };
                lines.push(TimelineEntry::of_message(
                    at,
                    kind,
                    event::repeated(what, times),
                ));
            }
        }
        lines.extend(self.held.drain(..).map(|(line, ..)| line));
    }
}

/// Replaces the IDs of tasks, containers and endpoints in an error by `<id>`, because they differ
/// with each restart.
fn without_ids(error: &str) -> String {
    let words = error.split(|letter: char| !letter.is_ascii_alphanumeric());
    let ids = words.filter(|word| word.len() >= ID_LENGTH);
    ids.fold(error.to_owned(), |text, id| text.replace(id, "<id>"))
}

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

/// A line of a restart loop that is held back.
#[derive(Clone, Debug)]
pub(super) struct HeldLoopLine {
    pub(super) line: TimelineEntry,
    pub(super) repeat: Repeat,
    /// The names of the tasks that the line is about.
    pub(super) tasks: Vec<String>,
}

/// The restart loops of a run, and their timeline lines, which are held back in case a summary
/// replaces them.
#[derive(Clone, Debug, Default)]
pub(super) struct Fold {
    slots: FlatMap<(ServiceId, SlotKey), SlotEndings>,
    held: VecDeque<HeldLoopLine>,
    dropped: Option<DroppedLoopLines>,
    counts: Vec<FoldedCount>,
}

/// How the tasks of a slot have ended.
#[derive(Clone, Debug, Default)]
struct SlotEndings {
    count_by_error: FlatMap<String, u64>,
    is_looping: bool,
}

/// The lines that the summary of restart loops replaces.
#[derive(Clone, Copy, Debug)]
struct DroppedLoopLines {
    count: u64,
    first_at: SimTime,
    last_at: SimTime,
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

impl FoldedCount {
    fn into_line(self, at: SimTime) -> TimelineEntry {
        let mut tasks: Vec<String> = self.tasks.into_iter().collect();
        tasks.order_by(|a, b| natural(a, b));

        let what = if tasks.is_empty() {
            self.what
        } else {
            event::tasks(&tasks, self.what)
        };
        TimelineEntry::of_message(at, self.kind, event::repeated(what, self.times))
    }
}

impl Fold {
    /// Records a change of a task. Returns its role in a restart loop, or `None` if the slot is not
    /// in a loop.
    pub(super) fn see(&mut self, delta: &Delta<Task>) -> Option<Repeat> {
        let task = delta.object();
        let slot = (task.service_id?, task.slot_key());
        let state = task.status.state;

        let has_ended = matches!(
            state,
            TaskState::Complete | TaskState::Failed | TaskState::Rejected
        );
        let is_new_state = matches!(delta, Delta::Updated { old, .. } if old.status.state != state);
        if !(has_ended && is_new_state) {
            return self.slots.get(&slot)?.is_looping.then_some(Repeat::Step);
        }

        let error = without_ids(&task.status.err);
        let endings = self.slots.entry(slot).or_default();
        let count = endings.count_by_error.entry(error.clone()).or_default();
        *count += 1;
        endings.is_looping = *count > ROUNDS_SHOWN;

        endings.is_looping.then(|| {
            Repeat::Counted(match error.as_str() {
                "" => event::state(state),
                error => event::error(state, error),
            })
        })
    }

    /// Forgets the restart loops of a service that has changed, so that its next restarts are shown
    /// again.
    pub(super) fn reset(&mut self, service: ServiceId) {
        self.slots.retain(|(id, _), _| *id != service);
    }

    /// Whether lines of a restart loop are being held back.
    pub(super) fn is_holding(&self) -> bool {
        !self.held.is_empty()
    }

    /// Holds back a line of a restart loop. Once there are too many, all but the last few are
    /// dropped and only counted for the summary.
    pub(super) fn hold(&mut self, held: HeldLoopLine) {
        self.held.push_back(held);
        if self.dropped.is_none() && self.held.len() <= UNFOLDED_MAX {
            return;
        }

        while self.held.len() > TAIL_LENGTH
            && let Some(oldest) = self.held.pop_front()
        {
            self.add_to_summary(oldest);
        }
    }

    /// Drops a line of a restart loop, and counts it for the summary that replaces such lines.
    fn add_to_summary(&mut self, held: HeldLoopLine) {
        let HeldLoopLine {
            line,
            repeat,
            tasks,
        } = held;
        let dropped = self.dropped.get_or_insert(DroppedLoopLines {
            count: 0,
            first_at: line.at,
            last_at: line.at,
        });
        dropped.count += 1;
        dropped.last_at = line.at;

        if let Repeat::Counted(what) = repeat {
            self.count_event(what, line.kind, tasks);
        }
    }

    /// Counts an event for the summary, once for each of the tasks that have had it.
    fn count_event(&mut self, what: Message, kind: EntryKind, tasks: Vec<String>) {
        // A line without tasks, such as one about failed requests, counts once.
        let times = tasks.len().max(1) as u64;
        match self.counts.iter_mut().find(|count| count.what == what) {
            Some(count) => {
                count.times += times;
                count.tasks.extend(tasks);
            }
            None => self.counts.push(FoldedCount {
                what,
                kind,
                tasks: tasks.into_iter().collect(),
                times,
            }),
        }
    }

    /// Appends the summary, if lines were dropped, and the lines that were held back.
    pub(super) fn release(&mut self, lines: &mut Vec<TimelineEntry>) {
        if let Some(dropped) = self.dropped.take() {
            let at = dropped.last_at;
            let heading = event::folded(dropped.count, Duration(dropped.first_at.as_nanos()));
            lines.push(TimelineEntry::of_message(at, EntryKind::Change, heading));
            lines.extend(self.counts.drain(..).map(|count| count.into_line(at)));
        }

        lines.extend(self.held.drain(..).map(|held| held.line));
    }
}

/// Replaces the IDs of tasks, containers and endpoints in an error by `<id>`, because they differ
/// with each restart.
fn without_ids(error: &str) -> String {
    let words = error.split(|letter: char| !letter.is_ascii_alphanumeric());
    let ids = words.filter(|word| word.len() >= ID_LENGTH);
    ids.fold(error.to_owned(), |text, id| text.replace(id, "<id>"))
}

//! Aligns the events of two runs by subject, so that equal events are found whatever happens
//! between them.
//!
//! Each subject (a task, a node, a service) has a sequence of events. The next event of a sequence
//! in one run is compared with the next one in the other. Equal events are dropped, so only those
//! are kept that the other run has not reached, or never reaches.

use std::cmp::Ordering;

use super::reason::DivergedTask;
use super::{Both, Parting, WhichRun};
use crate::base::collections::{
    BTreeMap, BTreeSet, CollectTree as _, FlatMap, StableSort as _, VecDeque,
};
use crate::base::ids::{ID_LENGTH, TaskId};
use crate::base::time::{MILLISECOND, SimTime};
use crate::docker::cli::print::natural;
use crate::run::report::timeline::{EntryKind, TimelineEntry, UnmergedEvent, merge_events};
use crate::run::scenario::ParsedScenario;
use crate::state::context::{Record, RecordKind};
use crate::state::model::{Task, TaskName, TaskState, Version};
use crate::state::store::{Change, Delta};

/// The maximum number of tasks, nodes and other objects with unmatched events. Once it is reached,
/// further objects are not compared.
const OPEN_COUNT_MAX: usize = 500_000;
/// The maximum number of unmatched events of one task, node or other object. It exceeds what a run
/// can produce before it is the other run's turn.
const AHEAD_COUNT_MAX: usize = 4096;
/// The maximum number of differing commands and faults that are shown as the cause of a difference.
/// The latest are kept.
const ACTION_COUNT_MAX: usize = 4;

/// What an event is about, such as a task or a node, identified by names that mean the same in both
/// runs.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum EventSubject {
    /// A command that is typed at a moment, or a fault that is injected then.
    Action(u64, String),
    /// A command that fails.
    Failure(String),
    /// The managers: elections and the leader.
    Managers,
    Node(String),
    Service(String),
    Volume(String),
    /// The states of a task.
    Task(TaskIdentity),
    /// The scheduler's decision about a task.
    Placement(TaskIdentity),
}

/// A task. Several tasks of one slot differ in `generation`, which counts the versions of the
/// service, and in `copy`, which counts the earlier tasks of the same version.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct TaskIdentity {
    name: String,
    generation: u32,
    copy: u32,
}

/// An event of one run, prepared for comparison with the other run.
#[derive(Debug)]
struct AlignedEvent {
    piece: UnmergedEvent,
    /// The text that is compared.
    text: String,
    /// The task, if the event is a decision of the scheduler.
    decided_task: Option<TaskId>,
    /// The position of the event in its run.
    number: u64,
}

impl AlignedEvent {
    /// Returns the time in milliseconds, as the timeline shows it.
    fn at_ms(&self) -> u64 {
        self.piece.at().0 / MILLISECOND
    }

    /// Returns a "still waits for a node" event, to pair with this placement if the other run has
    /// not placed the task.
    fn still_waits(&self, identity: &TaskIdentity, task: TaskId) -> Self {
        let piece = UnmergedEvent::Line(TimelineEntry {
            at: self.piece.at(),
            kind: EntryKind::Trouble,
            text: format!("{}  still waits for a node", identity.name),
            terminal: None,
            message: None,
        });
        Self {
            text: piece.text(),
            piece,
            decided_task: Some(task),
            number: self.number,
        }
    }
}

/// The events of one task, node or other object that one run has had and the other run has not
/// reached yet.
#[derive(Debug)]
struct Sequence {
    side: WhichRun,
    ahead: VecDeque<AlignedEvent>,
    /// Whether the runs have already differed for this object. Its later events are consequences,
    /// and are ignored.
    has_diverged: bool,
}

/// The first differing events of one task, node or other object: at most one from each run.
#[derive(Debug)]
struct ObjectDivergence {
    subject: EventSubject,
    events: Both<Option<AlignedEvent>>,
}

/// The differences at the earliest moment that has any.
#[derive(Debug, Default)]
struct FirstDivergences {
    divergences: Vec<ObjectDivergence>,
}

/// Compares the events of two runs as they arrive.
#[derive(Debug, Default)]
pub(super) struct Alignment {
    open: BTreeMap<EventSubject, Sequence>,
    /// Whether `open` has reached its limit. Events of objects that it lacks are then ignored in
    /// both runs.
    is_full: bool,
    seen: Both<SeenObjects>,
    /// The earliest events that both runs have, but at different times.
    shifted: FirstDivergences,
    /// The earliest events that differ, other than decisions of the scheduler.
    differing: FirstDivergences,
    /// The earliest decisions of the scheduler that differ.
    placements: FirstDivergences,
}

/// The result of an [`Alignment`].
pub(super) struct FoundDifferences {
    /// The commands and faults that only one run has, or that come at another moment.
    pub(super) actions: Parting,
    pub(super) shifted: Option<Parting>,
    pub(super) parting: Option<Parting>,
    pub(super) placement: Option<DivergedTask>,
}

impl Alignment {
    /// Adds the next record of a run, with its lines of the timeline.
    pub(super) fn see(&mut self, side: WhichRun, record: &Record, pieces: Vec<UnmergedEvent>) {
        let seen = match side {
            WhichRun::A => &mut self.seen.a,
            WhichRun::B => &mut self.seen.b,
        };
        for (subject, event) in seen.read_record(record, pieces) {
            self.add(side, subject, event);
        }
    }

    /// Compares an event with its counterpart in the other run, or keeps it until that arrives.
    fn add(&mut self, side: WhichRun, subject: EventSubject, event: AlignedEvent) {
        let Some(sequence) = self.open.get_mut(&subject) else {
            self.open_sequence(side, subject, event);
            return;
        };
        if sequence.has_diverged {
            return;
        }

        if sequence.side == side {
            sequence.ahead.push_back(event);
            if sequence.ahead.len() > AHEAD_COUNT_MAX {
                // Only the first unmatched event is ever reported.
                sequence.ahead.truncate(1);
                sequence.has_diverged = true;
            }
            return;
        }

        // The other run is ahead. Its sequence is closed once it is empty, so it has an event.
        let Some(counterpart) = sequence.ahead.pop_front() else {
            return;
        };
        let has_same_text = counterpart.text == event.text;
        if !has_same_text {
            // The later events of this subject can no longer be paired.
            sequence.ahead.clear();
            sequence.has_diverged = true;
        } else if sequence.ahead.is_empty() {
            self.open.remove(&subject);
        }
        self.compare_pair(side, subject, event, counterpart);
    }

    /// Records how an event of the run `side` differs from its counterpart, if it does.
    fn compare_pair(
        &mut self,
        side: WhichRun,
        subject: EventSubject,
        event: AlignedEvent,
        counterpart: AlignedEvent,
    ) {
        let has_same_text = counterpart.text == event.text;
        if has_same_text && counterpart.at_ms() == event.at_ms() {
            return;
        }

        let events = side.pair(Some(event), Some(counterpart));
        let divergence = ObjectDivergence { subject, events };
        if has_same_text {
            self.shifted.add(divergence);
        } else if matches!(divergence.subject, EventSubject::Placement(_)) {
            self.placements.add(divergence);
        } else {
            self.differing.add(divergence);
        }
    }

    /// Keeps the first unmatched event of an object, unless there are too many such objects.
    fn open_sequence(&mut self, side: WhichRun, subject: EventSubject, event: AlignedEvent) {
        self.is_full |= self.open.len() >= OPEN_COUNT_MAX;
        if self.is_full {
            return;
        }
        let sequence = Sequence {
            side,
            ahead: VecDeque::from([event]),
            has_diverged: false,
        };
        self.open.insert(subject, sequence);
    }

    /// Returns the differences. `until` is the time up to which the events of each run are known.
    pub(super) fn finish(
        mut self,
        until: &Both<SimTime>,
        scenarios: &Both<&ParsedScenario>,
    ) -> FoundDifferences {
        let unmatched = std::mem::take(&mut self.open);
        let unmatched_lines: BTreeSet<String> = unmatched
            .keys()
            .filter_map(EventSubject::line)
            .collect_tree();
        let pending_tasks = self.seen.as_ref().map(SeenObjects::waiting);

        let mut actions = Vec::new();
        for (subject, mut sequence) in unmatched {
            let side = sequence.side;
            let Some(event) = sequence.ahead.pop_front() else {
                continue;
            };
            if event.piece.at() > *side.other_of(until) {
                // The other run ended before it could have this event.
                continue;
            }

            match &subject {
                EventSubject::Action(..) => {
                    let events = side.pair(Some(event), None);
                    actions.push(ObjectDivergence { subject, events });
                }
                // The failure of a command that only one run has is no further difference.
                EventSubject::Failure(line) if unmatched_lines.contains(line) => {}
                _ => {
                    let pending_in_other = side.other_of(&pending_tasks);
                    self.add_unmatched(side, subject, event, pending_in_other, scenarios);
                }
            }
        }
        self.into_differences(actions)
    }

    /// Records an event that only the run `side` has, unless the other run lacks its object.
    fn add_unmatched(
        &mut self,
        side: WhichRun,
        subject: EventSubject,
        event: AlignedEvent,
        pending_in_other: &BTreeMap<TaskIdentity, TaskId>,
        scenarios: &Both<&ParsedScenario>,
    ) {
        if let EventSubject::Placement(identity) = &subject
            && let Some(&task) = pending_in_other.get(identity)
        {
            // The other run never placed this task, so its pending task is the counterpart.
            let still_waits = event.still_waits(identity, task);
            let events = side.pair(Some(event), Some(still_waits));
            self.placements.add(ObjectDivergence { subject, events });
        } else if self.is_shared(&subject, scenarios) {
            let events = side.pair(Some(event), None);
            self.differing.add(ObjectDivergence { subject, events });
        }
    }

    /// Selects the differences to report. `actions` are the unmatched commands and faults.
    fn into_differences(mut self, mut actions: Vec<ObjectDivergence>) -> FoundDifferences {
        let placement = self.placements.first_diverged_task();
        // If the runs first differ in a placement, list it among the differing events as well as
        // explaining it.
        if self.placements.at_ms() <= self.differing.at_ms() {
            for divergence in self.placements.divergences {
                self.differing.add(divergence);
            }
        }

        let first_difference_ms = self.differing.at_ms().min(self.shifted.at_ms());
        let has_moved_action = retain_actions_until(&mut actions, first_difference_ms);
        actions.order_by_key(ObjectDivergence::at_ms);
        let latest_actions = actions.split_off(actions.len().saturating_sub(ACTION_COUNT_MAX));

        // If both runs have a command or fault but at different times, its effects shift too, so
        // report no shifted events.
        let reports_shift = self.shifted.at_ms() < self.differing.at_ms() && !has_moved_action;
        let has_differing = !self.differing.divergences.is_empty();
        FoundDifferences {
            actions: timeline_lines(latest_actions),
            shifted: reports_shift.then(|| timeline_lines(self.shifted.divergences)),
            parting: has_differing.then(|| timeline_lines(self.differing.without_later_events())),
            placement,
        }
    }

    /// Whether both runs have the object that an event is about.
    fn is_shared(&self, subject: &EventSubject, scenarios: &Both<&ParsedScenario>) -> bool {
        let Both { a, b } = &self.seen;
        let both_created =
            |subject: &EventSubject| a.created.contains(subject) && b.created.contains(subject);
        let both_have_node = |name: &str| {
            [scenarios.a, scenarios.b]
                .iter()
                .all(|scenario| scenario.nodes.iter().any(|node| node.name == name))
        };

        match subject {
            EventSubject::Service(_) | EventSubject::Volume(_) => both_created(subject),
            EventSubject::Node(name) => both_have_node(name),
            EventSubject::Task(task) | EventSubject::Placement(task) => {
                let name = TaskName::parse(&task.name);
                let service = EventSubject::Service(name.service.to_owned());
                both_created(&service)
                    && (name.slot().is_some() || both_have_node(name.slot_or_node))
            }
            EventSubject::Action(..) | EventSubject::Failure(_) | EventSubject::Managers => true,
        }
    }
}

/// Keeps the unmatched commands and faults up to `until_ms`, and their counterparts in the other
/// run, even if the counterparts come later. Returns whether there is such a counterpart.
fn retain_actions_until(actions: &mut Vec<ObjectDivergence>, until_ms: u64) -> bool {
    let mut runs_by_line: BTreeMap<String, Both<bool>> = BTreeMap::new();
    for action in actions.iter().filter(|action| action.at_ms() <= until_ms) {
        if let Some(line) = action.subject.line() {
            runs_by_line.insert(line, Both::default());
        }
    }

    actions.retain(|action| {
        let line = action.subject.line();
        let Some(occurs_in) = line.and_then(|line| runs_by_line.get_mut(&line)) else {
            return false;
        };
        occurs_in.a |= action.events.a.is_some();
        occurs_in.b |= action.events.b.is_some();
        true
    });
    runs_by_line
        .values()
        .any(|occurs_in| occurs_in.a && occurs_in.b)
}

impl EventSubject {
    /// The text of a command or a fault.
    fn line(&self) -> Option<String> {
        match self {
            Self::Action(_, line) => Some(line.clone()),
            _ => None,
        }
    }

    /// The name of the task, if the event is about one.
    fn task(&self) -> Option<&str> {
        match self {
            Self::Task(task) | Self::Placement(task) => Some(&task.name),
            _ => None,
        }
    }
}

impl ObjectDivergence {
    /// Returns the time of the earlier event.
    fn at_ms(&self) -> u64 {
        let events = self.events.a.iter().chain(&self.events.b);
        events.map(AlignedEvent::at_ms).min().unwrap_or(u64::MAX)
    }
}

impl FirstDivergences {
    /// Adds a difference, unless an earlier one is known. Later ones are dropped.
    fn add(&mut self, divergence: ObjectDivergence) {
        match divergence.at_ms().cmp(&self.at_ms()) {
            Ordering::Less => self.divergences = vec![divergence],
            Ordering::Equal => self.divergences.push(divergence),
            Ordering::Greater => {}
        }
    }

    /// Returns the time of the differences, or `u64::MAX` if there are none.
    fn at_ms(&self) -> u64 {
        self.divergences
            .first()
            .map_or(u64::MAX, ObjectDivergence::at_ms)
    }

    /// Returns the differences without the events that come after the earliest moment. Later
    /// elections and placements are kept, because they are the other run's result of the same
    /// decision.
    fn without_later_events(mut self) -> Vec<ObjectDivergence> {
        let first_ms = self.at_ms();
        for ObjectDivergence { subject, events } in &mut self.divergences {
            if !matches!(subject, EventSubject::Managers | EventSubject::Placement(_)) {
                events.a.take_if(|event| event.at_ms() > first_ms);
                events.b.take_if(|event| event.at_ms() > first_ms);
            }
        }
        self.divergences
    }

    /// Returns the first task that was placed differently. Later differences in placement may be
    /// mere consequences.
    fn first_diverged_task(&self) -> Option<DivergedTask> {
        let first = self
            .divergences
            .iter()
            .min_by_key(|divergence| divergence.events.a.as_ref().map(|event| event.number))?;
        let Both { a, b } = first.events.as_ref().map(|event| {
            let event = event.as_ref()?;
            Some((event.piece.at(), event.decided_task?))
        });
        Some(DivergedTask {
            name: first.subject.task()?.to_owned(),
            decisions: Both { a: a?, b: b? },
        })
    }
}

/// Converts differing events into timeline lines for each run, ordered by time.
fn timeline_lines(mut divergences: Vec<ObjectDivergence>) -> Parting {
    divergences.order_by(|a, b| match (a.subject.task(), b.subject.task()) {
        (Some(a), Some(b)) => natural(a, b),
        _ => a.subject.cmp(&b.subject),
    });

    let mut pieces = Both::<Vec<UnmergedEvent>>::default();
    for ObjectDivergence { events, .. } in divergences {
        pieces.a.extend(events.a.map(|event| event.piece));
        pieces.b.extend(events.b.map(|event| event.piece));
    }
    pieces.map(|mut pieces| {
        pieces.order_by_key(UnmergedEvent::at);
        merge_events(pieces)
    })
}

/// What the records of a run have shown so far.
#[derive(Debug, Default)]
struct SeenObjects {
    /// The services and volumes that exist or have existed.
    created: BTreeSet<EventSubject>,
    tasks: BTreeMap<TaskId, TaskHistory>,
    slots: BTreeMap<String, NewestTask>,
    /// The running commands by process.
    commands: FlatMap<u32, UnfinishedCommand>,
    event_count: u64,
}

/// A command that has not exited yet.
#[derive(Debug)]
struct UnfinishedCommand {
    line: String,
    /// What the command last wrote to standard error.
    last_error: String,
}

/// What the records have shown of a task.
#[derive(Debug)]
struct TaskHistory {
    identity: TaskIdentity,
    /// Whether the scheduler has reported that no node can take the task.
    waits: bool,
}

/// The newest task of a slot.
#[derive(Clone, Copy, Debug, Default)]
struct NewestTask {
    version: Option<Version>,
    generation: u32,
    copy: u32,
}

impl SeenObjects {
    /// The tasks for which the scheduler has reported that no node can take them.
    fn waiting(&self) -> BTreeMap<TaskIdentity, TaskId> {
        self.tasks
            .iter()
            .filter(|(_, history)| history.waits)
            .map(|(&id, history)| (history.identity.clone(), id))
            .collect_tree()
    }

    /// Updates the known commands and objects from a trace record. Returns the record's events that
    /// are compared with the other run, each with what it is about.
    fn read_record(
        &mut self,
        record: &Record,
        pieces: Vec<UnmergedEvent>,
    ) -> Vec<(EventSubject, AlignedEvent)> {
        // The end of a command is only an event if it fails.
        if let RecordKind::Exit { process, code } = &record.what {
            return match self.commands.remove(process) {
                Some(command) if *code != 0 => vec![failure(record.at, command, *code)],
                _ => Vec::new(),
            };
        }
        self.track_error_output(record);

        let mut events = Vec::new();
        for piece in pieces {
            // A note comments on the run, and is no event of the swarm.
            if matches!(&piece, UnmergedEvent::Line(line) if line.kind == EntryKind::Note) {
                continue;
            }
            let text = without_ids(piece.text());
            self.event_count += 1;
            let mut event = AlignedEvent {
                piece,
                text,
                decided_task: None,
                number: self.event_count,
            };
            if let Some(subject) = self.track_subject(record, &mut event) {
                events.push((subject, event));
            }
        }

        if let RecordKind::Change(Change::Task(Delta::Deleted(task))) = &record.what {
            self.tasks.remove(&task.id);
        }
        events
    }

    /// Keeps what a running command has last written to standard error, in case it fails.
    fn track_error_output(&mut self, record: &Record) {
        if let RecordKind::Output {
            process,
            is_error: true,
            text,
        } = &record.what
            && let Some(command) = self.commands.get_mut(process)
        {
            text.clone_into(&mut command.last_error);
        }
    }

    /// Returns the task, node or other object that an event is about, and records that this run has
    /// it. Returns `None` if the event is not compared. Only [`Self::track_task`] changes `event`.
    fn track_subject(&mut self, record: &Record, event: &mut AlignedEvent) -> Option<EventSubject> {
        Some(match &record.what {
            RecordKind::Command { process, .. } => {
                let line = event.text.clone();
                let command = UnfinishedCommand {
                    line: line.clone(),
                    last_error: String::new(),
                };
                self.commands.insert(*process, command);
                EventSubject::Action(event.at_ms(), line)
            }
            RecordKind::Fault { .. } => EventSubject::Action(event.at_ms(), event.text.clone()),
            RecordKind::Raft { .. } => EventSubject::Managers,
            RecordKind::Change(Change::Node(delta)) => {
                EventSubject::Node(delta.object().hostname().to_owned())
            }
            RecordKind::Change(Change::Volume(delta)) => {
                let volume = EventSubject::Volume(delta.object().annotations.name.clone());
                self.created.insert(volume.clone());
                volume
            }
            RecordKind::Change(Change::Service(delta)) => {
                let service = EventSubject::Service(delta.object().name().to_owned());
                self.created.insert(service.clone());
                service
            }
            RecordKind::Change(Change::Task(delta)) => self.track_task(delta, event)?,
            _ => return None,
        })
    }

    /// Returns the subject of a task's change, or `None` if the event is not compared. Registers a
    /// new task. For a decision of the scheduler, sets `event.decided_task`; if no node was found,
    /// also replaces `event.text` with "waits".
    fn track_task(
        &mut self,
        delta: &Delta<Task>,
        event: &mut AlignedEvent,
    ) -> Option<EventSubject> {
        let task = delta.object();
        if let Delta::Created(_) = delta {
            self.add_task(task, event.piece.name()?.to_owned());
        }
        let history = self.tasks.get_mut(&task.id)?;
        let identity = history.identity.clone();
        let Delta::Updated { old, new } = delta else {
            return Some(EventSubject::Task(identity));
        };

        let state = new.status.state;
        let finds_no_node = state == TaskState::Pending && !new.status.err.is_empty();
        let gets_node = old.status.state < TaskState::Assigned && state == TaskState::Assigned;
        if !finds_no_node && !gets_node {
            return Some(EventSubject::Task(identity));
        }

        if finds_no_node {
            // Compare only the first report that a task is pending, and not its reason, which
            // changes with every node that comes or goes.
            if history.waits {
                return None;
            }
            history.waits = true;
            "waits".clone_into(&mut event.text);
        }
        event.decided_task = Some(task.id);
        Some(EventSubject::Placement(identity))
    }

    /// Gives a new task the next identity of its slot.
    fn add_task(&mut self, task: &Task, name: String) {
        let newest = self.slots.entry(name.clone()).or_default();
        newest.advance(task.spec_version);
        let identity = TaskIdentity {
            name,
            generation: newest.generation,
            copy: newest.copy,
        };
        let history = TaskHistory {
            identity,
            waits: false,
        };
        self.tasks.insert(task.id, history);
    }
}

impl NewestTask {
    fn advance(&mut self, version: Option<Version>) {
        if self.version == version {
            self.copy += 1;
        } else {
            self.version = version;
            self.copy = 0;
            self.generation += 1;
        }
    }
}

/// The event of a failed command.
fn failure(at: SimTime, command: UnfinishedCommand, code: i32) -> (EventSubject, AlignedEvent) {
    let shown_text = format!("{}\nexit code {code}", command.last_error.trim());
    let piece = UnmergedEvent::Line(TimelineEntry {
        at,
        kind: EntryKind::Error,
        text: shown_text.trim().to_owned(),
        terminal: None,
        message: None,
    });
    let event = AlignedEvent {
        piece,
        text: format!("exit code {code}"),
        decided_task: None,
        number: 0,
    };
    (EventSubject::Failure(command.line), event)
}

/// A text without object IDs, which differ in every run.
fn without_ids(text: String) -> String {
    let is_id = |word: &str| {
        let is_base36 = |c: u8| c.is_ascii_digit() || c.is_ascii_lowercase();
        word.len() == ID_LENGTH && word.bytes().all(is_base36)
    };
    let is_separator = |c: char| !c.is_ascii_alphanumeric();
    if text.len() < ID_LENGTH || !text.split(is_separator).any(is_id) {
        return text;
    }

    text.split_inclusive(is_separator)
        .filter(|word| !is_id(word.trim_end_matches(is_separator)))
        .collect()
}

//! Aligns the events of two runs by subject, so that equal events are found whatever happens
//! between them.
//!
//! Each subject (a task, a node, a service) has a sequence of events. The next event of a sequence
//! in one run is compared with the next one in the other. Equal events are dropped, so only those
//! are kept that the other run has not reached, or never reaches.

use super::reason::DivergedTask;
use super::{Both, Parting, WhichRun};
use crate::base::collections::{
    BTreeMap, BTreeSet, CollectTree as _, FlatMap, StableSort as _, VecDeque,
};
use crate::base::ids::{ID_LENGTH, TaskId};
use crate::base::time::{MILLISECOND, SimTime};
use crate::docker::cli::print::natural;
use crate::run::report::timeline::{EntryKind, Piece, TimelineEntry, together};
use crate::run::scenario::ParsedScenario;
use crate::state::context::{Record, RecordKind};
use crate::state::model::{TaskName, TaskState, Version};
use crate::state::store::{Change, Delta};

/// The maximum number of tasks, nodes and other objects with unmatched events. Once it is reached,
/// further objects are not compared.
const OPEN_COUNT_MAX: usize = 500_000;
/// The maximum number of unmatched events of one task, node or other object. It exceeds what a run
/// can produce before it is the other run's turn.
const AHEAD_COUNT_MAX: usize = 4096;
/// The maximum number of differing commands and faults that are shown as the cause of a difference.
/// The latest are kept.
const DONE_COUNT_MAX: usize = 4;

/// What an event is about, such as a task or a node, identified by names that mean the same in both
/// runs.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum EventSubject {
    /// A command that is typed at a moment, or a fault that is injected then.
    Done(u64, String),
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
    Place(TaskIdentity),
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
    piece: Piece,
    /// The text that is compared.
    text: String,
    /// The task, if the event is a decision of the scheduler.
    decided: Option<TaskId>,
    /// The position of the event in its run.
    number: u64,
}

impl AlignedEvent {
    /// Returns a "still waits for a node" event, to pair with this placement if the other run has
    /// not placed the task.
    fn still_waits(&self, member: &TaskIdentity, task: TaskId) -> Self {
        let piece = Piece::Line(TimelineEntry {
            at: self.piece.at(),
            kind: EntryKind::Trouble,
            text: format!("{}  still waits for a node", member.name),
            terminal: None,
            message: None,
        });
        Self {
            text: piece.text(),
            piece,
            decided: Some(task),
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
    has_parted: bool,
}

/// The first differing events of one task, node or other object: at most one from each run.
#[derive(Debug)]
struct ObjectDivergence {
    subject: EventSubject,
    facts: Both<Option<AlignedEvent>>,
}

/// The differences at the earliest moment that has any.
#[derive(Debug, Default)]
struct FirstDivergences(Vec<ObjectDivergence>);

/// Compares the events of two runs as they arrive.
#[derive(Debug, Default)]
pub(super) struct Alignment {
    open: BTreeMap<EventSubject, Sequence>,
    /// Whether `open` has reached its limit. Events of objects that it lacks are then ignored in
    /// both runs.
    is_full: bool,
    seen: Both<Seen>,
    /// The earliest events that both runs have, but at different times.
    shifted: FirstDivergences,
    parted: FirstDivergences,
    decided: FirstDivergences,
}

/// The differences that were found.
pub(super) struct FoundDifferences {
    pub(super) done: Parting,
    pub(super) shifted: Option<Parting>,
    pub(super) parting: Option<Parting>,
    pub(super) placement: Option<DivergedTask>,
}

impl Alignment {
    /// Adds the next record of a run, with its lines of the timeline.
    pub(super) fn see(&mut self, side: WhichRun, record: &Record, pieces: Vec<Piece>) {
        let seen = match side {
            WhichRun::A => &mut self.seen.a,
            WhichRun::B => &mut self.seen.b,
        };
        for (subject, fact) in seen.facts(record, pieces) {
            self.add(side, subject, fact);
        }
    }

    fn add(&mut self, side: WhichRun, subject: EventSubject, fact: AlignedEvent) {
        let Some(sequence) = self.open.get_mut(&subject) else {
            self.is_full |= self.open.len() >= OPEN_COUNT_MAX;
            if !self.is_full {
                let sequence = Sequence {
                    side,
                    ahead: VecDeque::from([fact]),
                    has_parted: false,
                };
                self.open.insert(subject, sequence);
            }
            return;
        };
        if sequence.has_parted {
            return;
        }
        if sequence.side == side {
            sequence.ahead.push_back(fact);
            if sequence.ahead.len() > AHEAD_COUNT_MAX {
                sequence.ahead.truncate(1);
                sequence.has_parted = true;
            }
            return;
        }
        let Some(other) = sequence.ahead.pop_front() else {
            return;
        };
        let is_same = other.text == fact.text;
        if !is_same {
            sequence.ahead.clear();
            sequence.has_parted = true;
        } else if sequence.ahead.is_empty() {
            self.open.remove(&subject);
        }
        let is_shifted = moment(&other) != moment(&fact);
        let (a, b) = match side {
            WhichRun::A => (fact, other),
            WhichRun::B => (other, fact),
        };
        let apart = |subject| ObjectDivergence {
            subject,
            facts: Both {
                a: Some(a),
                b: Some(b),
            },
        };
        match (is_same, &subject) {
            (true, _) if !is_shifted => {}
            (true, _) => self.shifted.add(apart(subject)),
            (false, EventSubject::Place(_)) => self.decided.add(apart(subject)),
            (false, _) => self.parted.add(apart(subject)),
        }
    }

    /// Returns the differences. `until` is the time up to which the events of each run are known.
    pub(super) fn finish(
        mut self,
        until: &Both<SimTime>,
        scenarios: &Both<&ParsedScenario>,
    ) -> FoundDifferences {
        let lone = std::mem::take(&mut self.open);
        let own_lines: BTreeSet<String> = lone.keys().filter_map(EventSubject::line).collect_tree();
        let waiting = self.seen.as_ref().map(Seen::waiting);
        let mut done = Vec::new();
        for (subject, mut sequence) in lone {
            let until = match sequence.side {
                WhichRun::A => until.b,
                WhichRun::B => until.a,
            };
            let fact = sequence.ahead.pop_front();
            let Some(fact) = fact.filter(|fact| fact.piece.at() <= until) else {
                continue;
            };
            let is_shared = match &subject {
                EventSubject::Failure(line) => !own_lines.contains(line),
                subject => self.is_shared(subject, scenarios),
            };
            let others = match sequence.side {
                WhichRun::A => &waiting.b,
                WhichRun::B => &waiting.a,
            };
            let still_waits = match &subject {
                EventSubject::Place(member) => others
                    .get(member)
                    .map(|&task| fact.still_waits(member, task)),
                _ => None,
            };
            let is_decision = still_waits.is_some();
            let (a, b) = match sequence.side {
                WhichRun::A => (Some(fact), still_waits),
                WhichRun::B => (still_waits, Some(fact)),
            };
            let is_done = matches!(subject, EventSubject::Done(..));
            let facts = Both { a, b };
            let apart = ObjectDivergence { subject, facts };
            if is_done {
                done.push(apart);
            } else if is_decision {
                self.decided.add(apart);
            } else if is_shared {
                self.parted.add(apart);
            }
        }
        self.found(done)
    }

    fn found(mut self, mut done: Vec<ObjectDivergence>) -> FoundDifferences {
        let placement = self.decided.placed();
        let first = self.parted.at().min(self.decided.at());
        // If the runs first differ in a placement, list it among the differing events as well as
        // explaining it.
        if first == self.decided.at() {
            for apart in self.decided.0 {
                self.parted.add(apart);
            }
        }
        let first = first.min(self.shifted.at());
        // Keep the commands and failures that only one run has up to the first difference, and
        // their counterparts in the other run, even if the counterparts come later.
        let mut by_then: BTreeMap<String, Both<bool>> = BTreeMap::new();
        for apart in done.iter().filter(|apart| apart.at() <= first) {
            by_then.extend(apart.subject.line().map(|line| (line, Both::default())));
        }
        done.retain(|apart| {
            let line = apart.subject.line();
            let Some(of) = line.and_then(|line| by_then.get_mut(&line)) else {
                return false;
            };
            of.a |= apart.facts.a.is_some();
            of.b |= apart.facts.b.is_some();
            true
        });
        done.order_by_key(ObjectDivergence::at);
        // If both runs have a command or fault but at different times, its effects shift too, so
        // report no shifted events.
        let is_delayed = by_then.values().any(|of| of.a && of.b);
        let reports_shift = self.shifted.at() < self.parted.at() && !is_delayed;
        let done = done.split_off(done.len().saturating_sub(DONE_COUNT_MAX));
        FoundDifferences {
            done: lines(done),
            shifted: reports_shift.then(|| lines(self.shifted.0)),
            parting: (!self.parted.0.is_empty()).then(|| lines(self.parted.at_once())),
            placement,
        }
    }

    /// Whether both runs have the object that an event is about.
    fn is_shared(&self, subject: &EventSubject, scenarios: &Both<&ParsedScenario>) -> bool {
        let Both { a, b } = &self.seen;
        let have_made =
            |subject: &EventSubject| a.made.contains(subject) && b.made.contains(subject);
        let have_node = |name: &str| {
            let has =
                |scenario: &ParsedScenario| scenario.nodes.iter().any(|node| node.name == name);
            has(scenarios.a) && has(scenarios.b)
        };
        match subject {
            EventSubject::Service(_) | EventSubject::Volume(_) => have_made(subject),
            EventSubject::Node(name) => have_node(name),
            EventSubject::Task(task) | EventSubject::Place(task) => {
                let name = TaskName::parse(&task.name);
                let service = EventSubject::Service(name.service.to_owned());
                have_made(&service) && (name.slot().is_some() || have_node(name.slot_or_node))
            }
            EventSubject::Done(..) | EventSubject::Failure(_) | EventSubject::Managers => true,
        }
    }
}

impl EventSubject {
    /// The text of a command or a fault.
    fn line(&self) -> Option<String> {
        match self {
            Self::Done(_, line) => Some(line.clone()),
            _ => None,
        }
    }

    /// The name of the task, if the event is about one.
    fn task(&self) -> Option<&str> {
        match self {
            Self::Task(task) | Self::Place(task) => Some(&task.name),
            _ => None,
        }
    }
}

impl ObjectDivergence {
    fn at(&self) -> Option<u64> {
        let Both { a, b } = self.facts.as_ref().map(|fact| fact.as_ref().map(moment));
        a.into_iter().chain(b).min()
    }
}

impl FirstDivergences {
    /// Adds a difference, unless an earlier one is known. Later ones are dropped.
    fn add(&mut self, apart: ObjectDivergence) {
        if self.0.is_empty() || apart.at() < self.at_any() {
            self.0 = vec![apart];
        } else if apart.at() == self.at_any() {
            self.0.push(apart);
        }
    }

    fn at_any(&self) -> Option<u64> {
        self.0.first().and_then(ObjectDivergence::at)
    }

    /// Returns the time of the differences in milliseconds, or `u64::MAX` if there are none.
    fn at(&self) -> Option<u64> {
        self.at_any().or(Some(u64::MAX))
    }

    /// Returns the differences without the events that come after the earliest moment. Later
    /// elections and placements are kept, because they are the other run's result of the same
    /// decision.
    fn at_once(self) -> Vec<ObjectDivergence> {
        let first = self.at_any();
        let mut aparts = self.0;
        for apart in &mut aparts {
            if !matches!(
                apart.subject,
                EventSubject::Managers | EventSubject::Place(_)
            ) {
                let Both { a, b } = &mut apart.facts;
                for fact in [a, b] {
                    fact.take_if(|fact| Some(moment(fact)) > first);
                }
            }
        }
        aparts
    }

    /// Returns the first task that was placed differently. Later differences in placement may be
    /// mere consequences.
    fn placed(&self) -> Option<DivergedTask> {
        let number = |apart: &&ObjectDivergence| apart.facts.a.as_ref().map(|fact| fact.number);
        let first = self.0.iter().min_by_key(number)?;
        let decision = |fact: &Option<AlignedEvent>| {
            let fact = fact.as_ref()?;
            Some((fact.piece.at(), fact.decided?))
        };
        let Both { a, b } = first.facts.as_ref().map(decision);
        Some(DivergedTask {
            name: first.subject.task()?.to_owned(),
            decisions: Both { a: a?, b: b? },
        })
    }
}

/// The time in milliseconds, as the timeline shows it.
fn moment(fact: &AlignedEvent) -> u64 {
    fact.piece.at().0 / MILLISECOND
}

/// Converts differing events into timeline lines for each run, ordered by time.
fn lines(mut aparts: Vec<ObjectDivergence>) -> Parting {
    aparts.order_by(|a, b| match (a.subject.task(), b.subject.task()) {
        (Some(a), Some(b)) => natural(a, b),
        _ => a.subject.cmp(&b.subject),
    });
    let mut pieces = Both::<Vec<Piece>>::default();
    for apart in aparts {
        pieces.a.extend(apart.facts.a.map(|fact| fact.piece));
        pieces.b.extend(apart.facts.b.map(|fact| fact.piece));
    }
    pieces.map(|mut pieces| {
        pieces.order_by_key(Piece::at);
        together(pieces)
    })
}

/// What the records of a run have shown so far.
#[derive(Debug, Default)]
struct Seen {
    /// The services and volumes that exist or have existed.
    made: BTreeSet<EventSubject>,
    tasks: BTreeMap<TaskId, TaskHistory>,
    slots: BTreeMap<String, NewestTask>,
    /// Running commands by process, each with its last error output.
    lines: FlatMap<u32, (String, String)>,
    /// The number of events so far.
    count: u64,
}

/// What the records have shown of a task.
#[derive(Debug)]
struct TaskHistory {
    member: TaskIdentity,
    /// Whether the scheduler has reported that no node can take it.
    waits: bool,
}

/// The newest task of a slot.
#[derive(Clone, Copy, Debug, Default)]
struct NewestTask {
    version: Option<Version>,
    generation: u32,
    copy: u32,
}

impl Seen {
    /// The tasks for which the scheduler has reported that no node can take them.
    fn waiting(&self) -> BTreeMap<TaskIdentity, TaskId> {
        let tasks = self.tasks.iter().filter(|(_, known)| known.waits);
        tasks
            .map(|(&id, known)| (known.member.clone(), id))
            .collect_tree()
    }

    /// Returns the events of a trace record that are compared with the other run, each with what it
    /// is about.
    fn facts(&mut self, record: &Record, pieces: Vec<Piece>) -> Vec<(EventSubject, AlignedEvent)> {
        match &record.what {
            RecordKind::Output {
                process,
                is_error: true,
                text,
            } => {
                if let Some((_, complaint)) = self.lines.get_mut(process) {
                    text.clone_into(complaint);
                }
            }
            RecordKind::Exit { process, code } => {
                let line = self.lines.remove(process).filter(|_| *code != 0);
                return line
                    .map(|(line, complaint)| failure(record.at, line, &complaint, *code))
                    .into_iter()
                    .collect();
            }
            _ => {}
        }
        let mut facts = Vec::new();
        for piece in pieces {
            if matches!(&piece, Piece::Line(line) if line.kind == EntryKind::Note) {
                continue;
            }
            let text = without_ids(piece.text());
            self.count += 1;
            let mut fact = AlignedEvent {
                piece,
                text,
                decided: None,
                number: self.count,
            };
            if let Some(subject) = self.subject(record, &mut fact) {
                facts.push((subject, fact));
            }
        }
        if let RecordKind::Change(Change::Task(Delta::Deleted(task))) = &record.what {
            self.tasks.remove(&task.id);
        }
        facts
    }

    /// Returns the task, node or other object that an event is about, or `None` if the event is not
    /// compared.
    fn subject(&mut self, record: &Record, fact: &mut AlignedEvent) -> Option<EventSubject> {
        Some(match &record.what {
            RecordKind::Command { process, .. } => {
                let line = fact.text.clone();
                self.lines.insert(*process, (line.clone(), String::new()));
                EventSubject::Done(moment(fact), line)
            }
            RecordKind::Fault { .. } => EventSubject::Done(moment(fact), fact.text.clone()),
            RecordKind::Raft { .. } => EventSubject::Managers,
            RecordKind::Change(Change::Node(delta)) => {
                EventSubject::Node(delta.object().hostname().to_owned())
            }
            RecordKind::Change(Change::Volume(delta)) => {
                let volume = EventSubject::Volume(delta.object().annotations.name.clone());
                self.made.insert(volume.clone());
                volume
            }
            RecordKind::Change(Change::Service(delta)) => {
                let service = EventSubject::Service(delta.object().name().to_owned());
                self.made.insert(service.clone());
                service
            }
            RecordKind::Change(Change::Task(delta)) => {
                let task = delta.object();
                if let Delta::Created(_) = delta {
                    let name = fact.piece.name()?.to_owned();
                    let slot = self.slots.entry(name.clone()).or_default();
                    slot.next(task.spec_version);
                    let member = TaskIdentity {
                        name,
                        generation: slot.generation,
                        copy: slot.copy,
                    };
                    let waits = false;
                    self.tasks.insert(task.id, TaskHistory { member, waits });
                }
                let known = self.tasks.get_mut(&task.id)?;
                if let Delta::Updated { old, new } = delta {
                    let (before, state) = (old.status.state, new.status.state);
                    if state == TaskState::Pending && !new.status.err.is_empty() {
                        // Compare only the first report that a task is pending, and not its reason,
                        // which changes with every node that comes or goes.
                        if std::mem::replace(&mut known.waits, true) {
                            return None;
                        }
                        "waits".clone_into(&mut fact.text);
                        fact.decided = Some(task.id);
                    } else if before < TaskState::Assigned && state == TaskState::Assigned {
                        fact.decided = Some(task.id);
                    }
                }
                let member = known.member.clone();
                match fact.decided {
                    Some(_) => EventSubject::Place(member),
                    None => EventSubject::Task(member),
                }
            }
            _ => return None,
        })
    }
}

impl NewestTask {
    fn next(&mut self, version: Option<Version>) {
        if self.version == version {
            self.copy += 1;
        } else {
            (self.version, self.copy) = (version, 0);
            self.generation += 1;
        }
    }
}

/// The event of a failed command.
fn failure(at: SimTime, line: String, complaint: &str, code: i32) -> (EventSubject, AlignedEvent) {
    let told = format!("{}\nexit code {code}", complaint.trim());
    let piece = Piece::Line(TimelineEntry {
        at,
        kind: EntryKind::Error,
        text: told.trim().to_owned(),
        terminal: None,
        message: None,
    });
    let fact = AlignedEvent {
        piece,
        text: format!("exit code {code}"),
        decided: None,
        number: 0,
    };
    (EventSubject::Failure(line), fact)
}

/// A text without object IDs, which differ in every run.
fn without_ids(text: String) -> String {
    let is_id = |word: &str| {
        let is_digit = |c: u8| c.is_ascii_digit() || c.is_ascii_lowercase();
        word.len() == ID_LENGTH && word.bytes().all(is_digit)
    };
    let is_between = |c: char| !c.is_ascii_alphanumeric();
    if text.len() < ID_LENGTH || !text.split(is_between).any(is_id) {
        return text;
    }
    let words = text.split_inclusive(is_between);
    let words = words.filter(|word| !is_id(word.trim_end_matches(is_between)));
    words.collect()
}

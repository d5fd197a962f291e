//! The timeline: one line for each event.
//!
//! Equal events of several tasks or nodes at the same time share a line, and intermediate states of
//! tasks are left out, so that a service with a thousand replicas reads like one with three.

mod fold;
mod line;
mod names;

pub use line::{EntryKind, TimelineEntry};

use std::borrow::Cow;
use std::fmt::Write as _;

use super::traffic::FailurePeriod;
use crate::base::collections::{BTreeMap, FlatMap, FlatSet, StableSort as _};
use crate::base::ids::NodeId;
use crate::base::mask::ValueMask;
use crate::base::time::SimTime;
use crate::docker::cli::print::natural;
use crate::run::scenario::{ParsedScenario, Translated};
use crate::run::simulation::RunOptions;
use crate::state::context::{RaftStep, Record, RecordKind};
use crate::state::message::{Message, event, expect};
use crate::state::model::{
    Node, NodeState, Service, ServiceMode, Task, TaskState, UpdateState, UpdateStatus, Volume,
};
use crate::state::request_stats::Interval;
use crate::state::store::{Change, Delta, Store};
use fold::{Fold, HeldLoopLine, Repeat};
use names::ObjectNames;

/// A command with more than this many lines between its first and its last is shortened to those
/// two.
const TYPED_LINE_COUNT_MAX: usize = 8;

/// The lines of a run. The texts of steps and expectations come from `scenario`.
pub fn lines(records: &[Record], store: &Store, scenario: &ParsedScenario) -> Vec<TimelineEntry> {
    lines_since(records, 0, |_| true, store, scenario)
}

/// The lines of a run from record number `first` on, for the records that `is_reported` selects.
pub(crate) fn lines_since(
    records: &[Record],
    first: usize,
    is_reported: impl Fn(&Record) -> bool,
    store: &Store,
    scenario: &ParsedScenario,
) -> Vec<TimelineEntry> {
    let first = first.min(records.len());
    TimelineBuilder::resuming(records, first, store, scenario)
        .lines_of(records[first..].iter().filter(|record| is_reported(record)))
}

/// Formats the lines as plain text. Consecutive lines with the same time print that time once.
pub fn text(lines: &[TimelineEntry]) -> String {
    let mut text = String::new();
    let mut previous_at = None;
    for line in lines {
        let mut at = if previous_at == Some(line.at) {
            String::new()
        } else {
            line.at.to_string()
        };
        let mut mark = line.kind.mark();
        for row in line.text.lines() {
            let _ = writeln!(text, "{at:>9}  {mark} {row}");
            at.clear();
            mark = ' ';
        }
        previous_at = Some(line.at);
    }
    text
}

/// A timeline event, before equal events of several tasks or nodes are merged into one line.
#[derive(Clone, Debug)]
pub(crate) enum UnmergedEvent {
    /// An event with a line of its own.
    Line(TimelineEntry),
    /// An event of a task or node that can share a line with equal ones.
    Shared(Pending),
}

impl UnmergedEvent {
    /// The time of the event.
    pub(crate) fn at(&self) -> SimTime {
        match self {
            Self::Line(line) => line.at,
            Self::Shared(pending) => pending.at,
        }
    }

    /// The event as text.
    pub(crate) fn text(&self) -> String {
        match self {
            Self::Line(line) => line.text.clone(),
            Self::Shared(pending) => pending.clone().message().to_string(),
        }
    }

    /// The name of the task or node, if the event can share a line.
    pub(crate) fn name(&self) -> Option<&str> {
        match self {
            Self::Line(_) => None,
            Self::Shared(pending) => pending.names.first().map(String::as_str),
        }
    }
}

/// Turns events into lines. Equal events share a line.
pub(crate) fn merge_events(pieces: impl IntoIterator<Item = UnmergedEvent>) -> Vec<TimelineEntry> {
    let mut lines = Vec::new();
    let mut shared = PendingEvents::default();
    for piece in pieces {
        match piece {
            UnmergedEvent::Line(line) => lines.push(line),
            UnmergedEvent::Shared(pending) => shared.add(pending),
        }
    }

    lines.extend(shared.take().map(|mut pending| {
        // Remove duplicate names. Two tasks of a slot have the same name, and can have the same
        // event.
        pending.names.order_by(|a, b| natural(a, b));
        pending.names.dedup();
        pending.into_line()
    }));
    lines
}

/// Events in the order in which they first happened. Equal ones are merged.
#[derive(Clone, Debug, Default)]
struct PendingEvents {
    events: Vec<Pending>,
    /// The index of each event in `events`. A linear search would be too slow when 10,000 nodes
    /// have an event at once.
    indices: BTreeMap<String, usize>,
}

impl PendingEvents {
    fn add(&mut self, event: Pending) {
        let key = format!("{:?}", (event.at, event.kind, &event.what));
        let index = *self.indices.entry(key).or_insert(self.events.len());
        match self.events.get_mut(index) {
            Some(equal) => {
                equal.repeat = equal.repeat.take().and(event.repeat);
                equal.names.extend(event.names);
            }
            None => self.events.push(event),
        }
    }

    fn take(&mut self) -> std::vec::IntoIter<Pending> {
        std::mem::take(self).events.into_iter()
    }
}

/// An event of tasks or nodes that can be merged with equal ones.
#[derive(Clone, Debug)]
pub(crate) struct Pending {
    at: SimTime,
    kind: EntryKind,
    /// The event without the names.
    what: Shared,
    names: Vec<String>,
    /// The role of the event in a restart loop, if all its tasks are in one.
    repeat: Option<Repeat>,
}

/// An event that several tasks or nodes can have at the same time.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Shared {
    Tasks(Message),
    Nodes { state: NodeState, reason: String },
}

impl Pending {
    fn into_line(mut self) -> TimelineEntry {
        TimelineEntry::of_message(self.at, self.kind, self.message())
    }

    fn message(&mut self) -> Message {
        self.names.order_by(|a, b| natural(a, b));
        match &self.what {
            Shared::Tasks(what) => event::tasks(&self.names, what.clone()),
            Shared::Nodes { state, reason } if reason.is_empty() => {
                event::nodes(&self.names, state.as_str())
            }
            Shared::Nodes { state, reason } => {
                event::nodes_because(&self.names, state.as_str(), reason)
            }
        }
    }
}

/// Turns the records of a run into lines one by one, in order, also during the run.
#[derive(Clone, Debug)]
pub struct TimelineBuilder<'s> {
    scenario: &'s ParsedScenario,
    mask: ValueMask,
    names: ObjectNames,
    /// The number of steps whose notes have been added.
    steps_noted: usize,
    /// The notes without a step that are still to come, the next one last.
    lone_notes: Vec<(SimTime, &'s str)>,
    lines: Vec<TimelineEntry>,
    /// Managers whose campaign has been reported since the last leader was elected.
    campaigning: FlatSet<NodeId>,
    /// Events that can still be merged with later ones.
    pending: PendingEvents,
    /// Periods of failing requests that are not over, by client number.
    failing: FlatMap<u32, FailurePeriod>,
    /// The time of the last record.
    now: SimTime,
    /// The state for summarizing long restart loops, or `None` if they are shown in full.
    fold: Option<Fold>,
    /// The swarm that the last record belongs to, or `None` for the main swarm, which reports are
    /// about.
    swarm: Option<u32>,
}

impl<'s> TimelineBuilder<'s> {
    /// Starts a timeline. The texts of steps and expectations come from `scenario`.
    pub fn new(scenario: &'s ParsedScenario) -> Self {
        Self {
            scenario,
            mask: ValueMask::default(),
            names: ObjectNames::default(),
            steps_noted: 0,
            lone_notes: Vec::new(),
            lines: Vec::new(),
            campaigning: FlatSet::new(),
            pending: PendingEvents::default(),
            failing: FlatMap::new(),
            now: SimTime::ZERO,
            fold: None,
            swarm: None,
        }
    }

    /// Creates a builder that continues a timeline at record number `first`, and summarizes long
    /// restart loops.
    pub(crate) fn resuming(
        records: &[Record],
        first: usize,
        store: &Store,
        scenario: &'s ParsedScenario,
    ) -> Self {
        let mut timeline_builder = Self::new(scenario).folding();
        timeline_builder.names = ObjectNames::of(records, store);
        if let Some(reported_up_to) = records[..first].last().map(|record| record.at) {
            let steps = scenario.steps.iter();
            timeline_builder.steps_noted =
                steps.take_while(|step| step.at <= reported_up_to).count();
        }
        timeline_builder
    }

    /// Replaces the lines of long restart loops by a summary.
    #[must_use]
    pub fn folding(mut self) -> Self {
        self.fold = Some(Fold::default());
        self
    }

    /// Adds the notes that stand alone among the steps of `scenario`, unless `options` ask for
    /// another run than the one that they describe.
    #[must_use]
    pub fn with_lone_notes(mut self, scenario: &'s ParsedScenario, options: &RunOptions) -> Self {
        if !options.changes_run_of(scenario) {
            self.lone_notes = scenario.lone_notes();
            self.lone_notes.reverse();
        }
        self
    }

    /// Hides values in the commands, outputs and errors that the timeline's lines quote.
    #[must_use]
    pub fn masked_by(mut self, mask: ValueMask) -> Self {
        self.mask = mask;
        self
    }

    /// Adds the next record and returns the lines that are complete.
    pub fn see(&mut self, record: &Record) -> impl Iterator<Item = TimelineEntry> {
        self.names.see(record);
        self.add_record(record);
        self.lines.drain(..)
    }

    /// Adds the next record and returns its events without merging them with those of other
    /// records.
    pub(crate) fn add_unmerged(&mut self, record: &Record) -> Vec<UnmergedEvent> {
        self.names.see(record);
        self.add_record(record);
        let lines = self.lines.drain(..).map(UnmergedEvent::Line);
        lines
            .chain(self.pending.take().map(UnmergedEvent::Shared))
            .collect()
    }

    /// Ends the timeline after the last record, and returns the lines that have not been returned
    /// yet.
    pub fn finish(mut self) -> Vec<TimelineEntry> {
        for (client, period) in std::mem::take(&mut self.failing) {
            self.add_failure_period(client, &period, self.now);
        }
        self.add_lone_notes_before(SimTime::MAX);
        self.flush();
        self.lines
    }

    fn push(&mut self, at: SimTime, kind: EntryKind, text: String) {
        self.flush();
        self.lines.push(TimelineEntry {
            at,
            kind,
            text,
            terminal: None,
            message: None,
        });
    }

    fn push_message(&mut self, at: SimTime, kind: EntryKind, message: Message) {
        self.flush();
        self.lines.push(TimelineEntry::of_message(
            at,
            kind,
            in_swarm(self.swarm, message),
        ));
    }

    /// Adds a command, its output or its exit code as a line that belongs to `terminal`.
    fn print(&mut self, terminal: u32, kind: EntryKind, text: String) {
        self.push(self.now, kind, text);
        if let Some(line) = self.lines.last_mut() {
            line.terminal = Some(terminal);
        }
    }

    /// Adds the lines of the events that wait to be merged, and the held-back lines of restart
    /// loops.
    fn flush(&mut self) {
        self.flush_pending();
        if let Some(fold) = self.fold.as_mut().filter(|fold| fold.is_holding()) {
            fold.release(&mut self.lines);
        }
    }

    /// Adds the lines of the events that wait to be merged. Lines of a restart loop are held back
    /// instead.
    fn flush_pending(&mut self) {
        for mut pending in self.pending.take() {
            let message = in_swarm(self.swarm, pending.message());
            let line = TimelineEntry::of_message(pending.at, pending.kind, message);
            match (&mut self.fold, pending.repeat) {
                (Some(fold), Some(repeat)) => fold.hold(HeldLoopLine {
                    line,
                    repeat,
                    tasks: pending.names,
                }),
                (Some(fold), None) if fold.is_holding() => {
                    fold.release(&mut self.lines);
                    self.lines.push(line);
                }
                _ => self.lines.push(line),
            }
        }
    }

    /// Returns the lines of `records`, which continue from where the timeline was
    /// [resumed](Self::resuming).
    pub(crate) fn lines_of<'r>(
        mut self,
        records: impl Iterator<Item = &'r Record>,
    ) -> Vec<TimelineEntry> {
        for record in records {
            self.add_record(record);
        }
        self.finish()
    }

    /// Advances to one record of the trace, and adds its lines with hidden values masked. The notes
    /// of the steps that have begun since the previous record come first.
    fn add_record(&mut self, record: &Record) {
        let record = &*record.masked(&self.mask);
        let at = record.at;
        self.now = at;
        self.switch_to_swarm_of(record);
        self.add_lone_notes_before(at);
        self.add_step_notes(record);

        match &record.what {
            RecordKind::Change(change) | RecordKind::OtherSwarm { change, .. } => {
                self.add_change(at, change);
            }
            RecordKind::Traffic(interval) => self.add_traffic(at, interval),
            RecordKind::Command {
                process,
                node,
                host,
                line,
            } => {
                let hostname = match node {
                    Some(node) => self.names.node(*node),
                    // The command was typed on a machine that is no node of the swarm.
                    None => host.as_deref().unwrap_or("?"),
                };
                let text = format!("{hostname}$ {}", shortened(line.trim()));
                self.print(*process, EntryKind::Command, text);
            }
            RecordKind::Output {
                process,
                is_error,
                text,
            } => {
                let kind = if *is_error {
                    EntryKind::Error
                } else {
                    EntryKind::Output
                };
                self.print(*process, kind, text.trim_end().to_owned());
            }
            // As in a terminal, success gets no line.
            RecordKind::Exit { code: 0, .. } => {}
            RecordKind::Exit { process, code } => {
                self.print(*process, EntryKind::Error, format!("exit code {code}"));
            }
            RecordKind::Fault { what, .. } => self.push_message(at, EntryKind::Fault, what.clone()),
            RecordKind::Raft { node, term, step } => self.add_raft(at, *node, *term, *step),
            RecordKind::Expectation { index, holds, seen } => {
                self.add_expectation(at, *index, *holds, seen);
            }
        }
    }

    /// Makes the swarm of `record` the current one. Events of different swarms never share a line.
    fn switch_to_swarm_of(&mut self, record: &Record) {
        let swarm = match record.what {
            RecordKind::OtherSwarm { swarm, .. } => Some(swarm),
            _ => None,
        };
        if swarm != self.swarm {
            self.flush_pending();
            self.swarm = swarm;
        }
    }

    fn add_lone_notes_before(&mut self, time: SimTime) {
        while let Some((at, note)) = self.lone_notes.pop_if(|(at, _)| *at < time) {
            self.push(at, EntryKind::Note, note.to_owned());
        }
    }

    /// Adds the notes of the scenario's steps that have begun by the time of `record`.
    fn add_step_notes(&mut self, record: &Record) {
        let scenario = self.scenario;
        // A change of the store at the exact time of a step does not show that the step has begun,
        // because the change may come first.
        let is_change = matches!(record.what, RecordKind::Change(_));

        while let Some(step) = scenario.steps.get(self.steps_noted)
            && (step.at < record.at || (step.at == record.at && !is_change))
        {
            self.steps_noted += 1;
            if let Some(note) = step.note.as_ref().map(Translated::english) {
                self.push(step.at, EntryKind::Note, note.trim().to_owned());
            }
        }
    }

    fn add_change(&mut self, at: SimTime, change: &Change) {
        match change {
            Change::Task(delta) => self.add_task(at, delta),
            Change::Node(delta) => self.add_node(at, delta),
            Change::Service(delta) => self.add_service(at, delta),
            Change::Volume(delta) => self.add_volume(at, delta),
            _ => {}
        }
    }

    fn add_expectation(&mut self, at: SimTime, index: u32, holds: bool, seen: &Message) {
        let Some(expectation) = self.scenario.expectations.get(index as usize) else {
            return;
        };

        let claim = expectation.claim.message().masked(&self.mask);
        if holds {
            self.push_message(at, EntryKind::Holds, claim);
            return;
        }

        let message = match &expectation.why {
            Some(why) => expect::fails_though(claim, seen.clone(), why.trim()),
            None => expect::fails(claim, seen.clone()),
        };
        self.push_message(at, EntryKind::Fails, message);
    }

    /// Adds a line for a Raft event. A manager without a leader campaigns again and again, so only
    /// its first campaign since the last elected leader is reported.
    fn add_raft(&mut self, at: SimTime, node: NodeId, term: u64, step: RaftStep) {
        let name = self.names.node(node).to_owned();
        let (kind, message) = match step {
            RaftStep::Campaigns if !self.campaigning.insert(node) => return,
            RaftStep::Campaigns => (EntryKind::Trouble, event::manager_campaigns(&name, term)),
            RaftStep::Leads => {
                self.campaigning.clear();
                (EntryKind::Change, event::manager_leads(&name, term))
            }
            RaftStep::StepsDown => (EntryKind::Trouble, event::manager_steps_down(&name)),
        };
        self.push_message(at, kind, message);
    }

    /// Tracks one second of a client's requests. A period of failing requests gets one line when it
    /// is over, not one every second.
    fn add_traffic(&mut self, at: SimTime, interval: &Interval) {
        let client = interval.client;
        let from_ns = interval.from_ns.as_nanos();
        let has_failed = interval.counts.failed() > 0;
        let mut period = match self.failing.remove(&client) {
            None if !has_failed => return,
            None => FailurePeriod::new(from_ns),
            Some(period) => period,
        };

        let continues = period.see(from_ns, &interval.counts);
        if !continues {
            self.add_failure_period(client, &period, at);
            if !has_failed {
                return;
            }
            period = FailurePeriod::new(from_ns);
            period.see(from_ns, &interval.counts);
        }
        self.failing.insert(client, period);
    }

    fn add_failure_period(&mut self, client: u32, period: &FailurePeriod, at: SimTime) {
        let client = self.scenario.traffic.get(client as usize);
        let name = client.map_or("?", |client| client.name.as_str());
        self.flush_pending();

        let line = TimelineEntry::of_message(at, EntryKind::Trouble, period.message(name));
        match self.fold.as_mut().filter(|fold| fold.is_holding()) {
            Some(fold) => fold.hold(HeldLoopLine {
                line,
                repeat: Repeat::Counted(event::requests_failed(name)),
                tasks: Vec::new(),
            }),
            None => self.lines.push(line),
        }
    }

    /// Adds a line for a change of a service, and another if its update has a new state.
    fn add_service(&mut self, at: SimTime, delta: &Delta<Service>) {
        let service = delta.object();
        let name = service.name();
        if let Some(message) = describe_service_change(delta) {
            if let Some(fold) = &mut self.fold {
                fold.reset(service.id);
            }
            self.push_message(at, EntryKind::Change, message);
        }

        if let Delta::Updated { old, new } = delta
            && let Some(status) = &new.update_status
            && old.update_status.as_ref().map(|status| status.state) != Some(status.state)
        {
            self.add_update(at, name, status);
        }
    }

    /// Reports a new state of an update.
    fn add_update(&mut self, at: SimTime, name: &str, status: &UpdateStatus) {
        let (kind, message) = match status.state {
            UpdateState::Updating => (EntryKind::Change, event::update_begins(name)),
            UpdateState::Completed => (EntryKind::Change, event::update_completed(name)),
            UpdateState::Paused | UpdateState::RollbackStarted | UpdateState::RollbackPaused => (
                EntryKind::Trouble,
                event::update_stopped(name, &status.message),
            ),
            UpdateState::RollbackCompleted => (EntryKind::Change, event::rollback_completed(name)),
        };
        self.push_message(at, kind, message);
    }

    fn add_node(&mut self, at: SimTime, delta: &Delta<Node>) {
        let node = delta.object();
        let name = node.hostname();
        match delta {
            // Nodes that exist from the start are not reported.
            Delta::Created(_) if at == SimTime::ZERO => {}
            Delta::Created(_) => self.push_message(at, EntryKind::Change, event::node_joined(name)),
            Delta::Deleted(_) => {
                self.push_message(at, EntryKind::Trouble, event::node_removed(name));
            }
            Delta::Updated { old, new } => self.add_node_update(at, old, new),
        }
    }

    fn add_node_update(&mut self, at: SimTime, old: &Node, new: &Node) {
        let name = new.hostname();
        if old.spec.availability != new.spec.availability {
            let availability = new.spec.availability.as_str();
            let message = event::node_availability(name, availability);
            self.push_message(at, EntryKind::Change, message);
        }

        if old.status.state != new.status.state {
            let state = new.status.state;
            let reason = new.status.message.to_string();
            let kind = match state {
                NodeState::Ready => EntryKind::Change,
                _ => EntryKind::Trouble,
            };
            self.add_pending(Pending {
                at,
                kind,
                what: Shared::Nodes { state, reason },
                names: vec![name.to_owned()],
                repeat: None,
            });
        }

        if old.spec.annotations.labels != new.spec.annotations.labels {
            let labels = format!("{:?}", new.spec.annotations.labels);
            self.push_message(at, EntryKind::Change, event::node_labels(name, &labels));
        }
    }

    /// Reports changes of cluster volumes.
    fn add_volume(&mut self, at: SimTime, delta: &Delta<Volume>) {
        let volume = delta.object();
        let name = &volume.annotations.name;
        let message = match delta {
            Delta::Created(_) => event::volume_requested(name),
            Delta::Deleted(_) => event::volume_removed(name),
            Delta::Updated { old, new } if old.availability != new.availability => {
                event::volume_availability(name, new.availability.as_str())
            }
            Delta::Updated { old, new } if old.plugin_volume_id != new.plugin_volume_id => {
                event::volume_created(name, &volume.driver)
            }
            Delta::Updated { .. } => return,
        };
        self.push_message(at, EntryKind::Change, message);
    }

    fn add_task(&mut self, at: SimTime, delta: &Delta<Task>) {
        let task = delta.object();
        let entry = match delta {
            Delta::Created(task) if task.desired_state == TaskState::Ready => {
                Some((EntryKind::Change, event::created_to_wait()))
            }
            Delta::Created(_) => Some((EntryKind::Change, event::created())),
            Delta::Deleted(_) => Some((EntryKind::Change, event::deleted())),
            Delta::Updated { old, new } => self.describe_task_update(old, new),
        };
        let Some((kind, what)) = entry else { return };

        let name = self.names.task(task);
        let repeat = self.fold.as_mut().and_then(|fold| fold.see(delta));
        self.add_pending(Pending {
            at,
            kind,
            what: Shared::Tasks(what),
            names: vec![name],
            repeat,
        });
    }

    /// Adds an event that can be merged with others of the same time.
    fn add_pending(&mut self, event: Pending) {
        if let Some(first) = self.pending.events.first()
            && first.at != event.at
        {
            self.flush_pending();
        }
        self.pending.add(event);
    }

    /// The event of a changed task, if it deserves a line. A new desired state takes precedence
    /// over a new error, and a new error over a new state.
    fn describe_task_update(&self, old: &Task, new: &Task) -> Option<(EntryKind, Message)> {
        let state = new.status.state;
        if old.desired_state != new.desired_state {
            let what = match new.desired_state {
                TaskState::Running => event::may_start(),
                TaskState::Shutdown => event::shut_down(),
                TaskState::Remove => event::remove(),
                other => event::desired(other),
            };
            return Some((EntryKind::Change, what));
        }

        if !new.status.err.is_empty() && old.status.err != new.status.err {
            return Some((EntryKind::Trouble, event::error(state, &new.status.err)));
        }

        if old.status.state == state {
            return None;
        }
        let node = new.node_id.map_or("?", |node| self.names.node(node));
        match state {
            TaskState::Assigned => Some((EntryKind::Change, event::assigned(node))),
            TaskState::Running => Some((EntryKind::Change, event::running(node))),
            TaskState::Failed | TaskState::Rejected | TaskState::Orphaned => {
                Some((EntryKind::Trouble, event::ended(state, node)))
            }
            TaskState::Complete | TaskState::Shutdown => {
                Some((EntryKind::Change, event::state(state)))
            }
            // States such as `preparing` and `starting` get no line, because they are details of
            // the agent's work.
            _ => None,
        }
    }
}

/// Adds the number of the swarm to a message. `swarm` is `None` for the main swarm, which is not
/// named.
fn in_swarm(swarm: Option<u32>, message: Message) -> Message {
    match swarm {
        Some(swarm) => event::in_swarm(swarm.into(), message),
        None => message,
    }
}

/// The event of a created, changed or removed service, if it deserves a line.
fn describe_service_change(delta: &Delta<Service>) -> Option<Message> {
    let service = delta.object();
    let name = service.name();
    match delta {
        Delta::Created(_) => {
            let mode = describe_mode(service.spec.mode);
            Some(event::service_created(name, mode))
        }
        // Report a changed job status as an update of the job, because any update runs a job again.
        Delta::Updated { old, new } if old.job_status != new.job_status => {
            Some(event::job_updated(name))
        }
        Delta::Updated { old, new } if old.spec.mode != new.spec.mode => {
            let mode = describe_mode(new.spec.mode);
            Some(event::service_scaled(name, mode))
        }
        Delta::Updated { old, new } => (old.spec != new.spec).then(|| event::service_updated(name)),
        Delta::Deleted(_) => Some(event::service_removed(name)),
    }
}

fn describe_mode(mode: ServiceMode) -> Message {
    match mode {
        ServiceMode::Replicated { replicas } => event::replicas(replicas),
        other => event::mode(other.as_str()),
    }
}

/// Shortens a long command, such as one that writes a file, to its first and last line.
fn shortened(line: &str) -> Cow<'_, str> {
    let lines: Vec<&str> = line.lines().collect();
    match lines.as_slice() {
        [first, middle @ .., last] if middle.len() > TYPED_LINE_COUNT_MAX => {
            format!("{first}\n... {} more lines\n{last}", middle.len()).into()
        }
        _ => line.into(),
    }
}

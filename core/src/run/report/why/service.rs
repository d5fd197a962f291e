//! Explains the placement of a whole service.

use std::cell::LazyCell;
use std::fmt;

use serde::Serialize;

use super::WIDTH;
use super::absence::{AbsenceFinder, TaskAbsence};
use super::caveats::why_counts_may_be_stale;
use super::history::{Episode, PlacementEventKind};
use super::summary::PlacementHistory;
use crate::base::collections::{BTreeSet, StableSort as _};
use crate::base::time::{SimTime, format_briefly};
use crate::docker::cli::print::natural;
use crate::run::moments::RunMoments;
use crate::run::report::document::{Table, aligned, wrapped};
use crate::run::report::stalls::{self, Stall, StallKind};
use crate::run::simulation::Simulation;
use crate::state::message::Message;
use crate::state::model::{Node, Service};
use crate::swarm::Swarm;

/// Besides the first event and the deciding one, this many of the latest have a row of their own.
const LATEST_EVENT_COUNT: usize = 4;
/// The table has a column for each node, or else for each group, up to this number.
const COLUMN_COUNT_MAX: usize = 7;
/// The indent of the reason below a row of the table.
const REASON_INDENT: &str = "            ";

/// Where the tasks of a service are, and which events have put them there. It implements `Display`.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ServiceExplanation {
    /// The name of the service.
    pub service: String,
    /// The simulated time at which the explanation was requested.
    pub asked_at_ns: SimTime,
    /// One sentence on where the tasks are, whether that is even, and which event made it so.
    pub summary: String,
    /// Whether no eligible node has two tasks fewer than another node. With spread preferences,
    /// this holds for the groups of each level, and for the nodes within each group.
    pub is_even: bool,
    /// The events that have changed the placement. The last one has the current counts.
    pub events: Vec<PlacementEvent>,
    /// The nodes that have no task of the service, grouped by the reason.
    pub nodes_without: Vec<TaskAbsence>,
    /// A note for each spread preference that has no effect.
    pub notes: Vec<Message>,
    /// Why the tasks that the managers count may not be running.
    pub caveats: Vec<String>,
    /// What is stuck until an operator acts, such as pending tasks.
    pub stalls: Vec<Stall>,
}

/// An event, and the placement of a service after it.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PlacementEvent {
    /// When the event began.
    pub at_ns: SimTime,
    /// The kind of the event. In a long history, `several` stands for those that are left out.
    pub kind: PlacementEventKind,
    /// The event in words.
    pub what: String,
    /// Why it had this effect.
    pub why: Option<String>,
    /// Whether the summary names this event.
    pub is_deciding: bool,
    /// The nodes that are eligible or have a task.
    pub nodes: Vec<NodeTaskCount>,
    /// The number of tasks that have no node.
    pub pending: usize,
}

/// The tasks of a service on a node.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct NodeTaskCount {
    /// The hostname of the node.
    pub node: String,
    /// The node's value of the first spread label, which is empty if it lacks the label.
    pub group: Option<String>,
    /// The number of tasks that are assigned to the node and should run.
    pub tasks: usize,
}

impl ServiceExplanation {
    /// Explains the current placement of a service. Fails if the run is untraced.
    pub(super) fn new(run: &Simulation, service: &Service) -> Result<Self, String> {
        let swarm = run.swarm();
        let now = run.moment().time;
        let logged_run = run.with_whole_log();
        let moments = RunMoments::new(&logged_run);
        let history = PlacementHistory::new(run, &moments, service, now).ok_or_else(|| {
            format!(
                "this run has no record of how {} was placed",
                service.name()
            )
        })?;

        let placement = &history.last().after;

        // A pitfall is surprising behaviour, and nothing that is stuck.
        let mut stalls = stalls::of_service(swarm, service);
        stalls.retain(|it| it.kind != StallKind::Pitfall);

        Ok(Self {
            service: service.name().to_owned(),
            asked_at_ns: now,
            summary: history.first_sentence(),
            is_even: history.is_even(),
            events: events(run, &history),
            nodes_without: nodes_without(swarm, service, &history),
            notes: swarm.idle_spreads(service),
            caveats: why_counts_may_be_stale(swarm, placement.used_nodes()),
            stalls,
        })
    }

    /// Returns the answer without its table. Why nodes have no task only matters if one is pending.
    pub(crate) fn first_lines(&self) -> Vec<String> {
        let mut lines = vec![self.summary.clone()];
        lines.extend(self.deciding_reason().cloned());
        if self.events.last().is_some_and(|it| it.pending > 0) {
            lines.extend(self.absence_lines());
        }
        lines.extend(self.stalls.iter().map(|it| format!("→ {}", it.way_out)));
        lines
    }

    fn deciding_reason(&self) -> Option<&String> {
        self.events.iter().find(|it| it.is_deciding)?.why.as_ref()
    }

    fn absence_lines(&self) -> Vec<String> {
        TaskAbsence::lines(&self.nodes_without, &self.service, "on", "explain NODE")
    }

    /// Returns the counts after each event: by node, by group or in all, whichever fits a screen.
    fn table(&self) -> Table {
        let (grouping, groups) = self.finest_columns();
        let mut columns: Vec<_> = groups.into_iter().map(TaskCountColumn::Group).collect();
        if grouping != CountGrouping::Node {
            columns.push(TaskCountColumn::RangePerNode);
        }
        if self.events.iter().any(|event| event.pending > 0) {
            columns.push(TaskCountColumn::Pending);
        }

        // The time and the event have no titles. `#` marks a column of numbers.
        let mut table = Table::new(&["#", ""]);
        let holds_numbers = true;
        for column in &columns {
            table
                .columns
                .push((column.title().to_owned(), holds_numbers));
        }

        for event in &self.events {
            let counts = columns.iter().map(|column| match *column {
                TaskCountColumn::Group(name) => event.cell(grouping, name),
                TaskCountColumn::RangePerNode => event.range_per_node(),
                TaskCountColumn::Pending => event.pending.to_string(),
            });
            let labels = [format_briefly(event.at_ns.0), event.what.clone()];
            table.row(labels.into_iter().chain(counts));
        }
        table
    }

    /// Returns the finest grouping that fits a screen, with the titles of its columns.
    fn finest_columns(&self) -> (CountGrouping, Vec<&str>) {
        for grouping in [CountGrouping::Node, CountGrouping::SpreadGroup] {
            if let Some(columns) = self.columns(grouping) {
                return (grouping, columns);
            }
        }

        let columns = self.columns(CountGrouping::Total).unwrap_or_default();
        (CountGrouping::Total, columns)
    }

    /// Returns the titles of the columns, unless there are too many or a node has none.
    fn columns(&self, grouping: CountGrouping) -> Option<Vec<&str>> {
        let nodes = self.events.iter().flat_map(|it| &it.nodes);
        let titles: BTreeSet<&str> = nodes
            .map(|node| grouping.column_of(node))
            .collect::<Option<_>>()?;

        let mut titles = Vec::from_iter(titles);
        titles.order_by(|a, b| natural(a, b));
        (titles.len() <= COLUMN_COUNT_MAX).then_some(titles)
    }

    /// Writes the table, with each reason below the first event that has it. The reason of the
    /// deciding event is left out, because it stands above the table.
    fn write_table(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let table = aligned(&self.table(), "  ");
        let mut lines = table.lines();
        writeln!(f, "\n{}", lines.next().unwrap_or_default())?;

        let mut shown_reasons = Vec::from_iter(self.deciding_reason());
        for (line, event) in lines.zip(&self.events) {
            writeln!(f, "{line}")?;
            if let Some(why) = &event.why
                && !shown_reasons.contains(&why)
            {
                writeln!(f, "{REASON_INDENT}{}", wrapped(why, REASON_INDENT, WIDTH))?;
                shown_reasons.push(why);
            }
        }
        Ok(())
    }
}

/// A column of numbers in the table of events.
enum TaskCountColumn<'n> {
    /// The tasks in the group of a [`CountGrouping`] that has this name.
    Group(&'n str),
    RangePerNode,
    Pending,
}

impl TaskCountColumn<'_> {
    fn title(&self) -> &str {
        match *self {
            // The nodes that lack the spread label form the group with the empty name.
            Self::Group("") => "no label",
            Self::Group(name) => name,
            Self::RangePerNode => "per node",
            Self::Pending => "pending",
        }
    }
}

/// What a column of task counts stands for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum CountGrouping {
    Node,
    SpreadGroup,
    Total,
}

impl CountGrouping {
    /// Returns the title of the column in which a node is counted.
    fn column_of(self, count: &NodeTaskCount) -> Option<&str> {
        match self {
            Self::Node => Some(&count.node),
            Self::SpreadGroup => count.group.as_deref(),
            Self::Total => Some("tasks"),
        }
    }
}

impl PlacementEvent {
    fn new(episode: &Episode) -> Self {
        let spread = episode.after.spreads.first();
        let nodes = episode.after.loads.iter().map(|load| NodeTaskCount {
            node: load.node.hostname().to_owned(),
            group: spread.map(|it| it.value(&load.node).to_owned()),
            tasks: load.task_count,
        });

        Self {
            at_ns: episode.resumed_at.unwrap_or(episode.at),
            kind: episode.kind,
            what: match episode.resumed_at {
                Some(_) => format!("{} (continued)", episode.clause()),
                None => episode.clause(),
            },
            why: None,
            is_deciding: false,
            nodes: nodes.collect(),
            pending: episode.after.pending_count,
        }
    }

    /// Returns the number of tasks in a column, or `-` if the event has no node for that column.
    fn cell(&self, grouping: CountGrouping, column: &str) -> String {
        let sum = self
            .nodes
            .iter()
            .filter(|node| grouping.column_of(node) == Some(column))
            .map(|node| node.tasks)
            .reduce(|a, b| a + b);
        sum.map_or_else(|| "-".to_owned(), |it| it.to_string())
    }

    fn range_per_node(&self) -> String {
        let counts = || self.nodes.iter().map(|it| it.tasks);
        let fewest = counts().min().unwrap_or(0);
        let most = counts().max().unwrap_or(0);
        if fewest == most {
            most.to_string()
        } else {
            format!("{fewest} to {most}")
        }
    }
}

/// Returns the first, the deciding and the latest events, with one entry for each gap between them.
fn events(run: &Simulation, history: &PlacementHistory<'_>) -> Vec<PlacementEvent> {
    let episodes = &history.episodes;
    let deciding = history.deciding_index();
    let is_shown =
        |index| index == 0 || index == deciding || index + LATEST_EVENT_COUNT >= episodes.len();
    let indices: Vec<usize> = (0..episodes.len()).collect();

    let mut replay = run.replay();
    let mut events = Vec::new();
    // Consecutive episodes that are not shown form one chunk. Every other chunk has one episode.
    for chunk in indices.chunk_by(|&a, &b| !is_shown(a) && !is_shown(b)) {
        let index = chunk[chunk.len() - 1];
        let mut event = PlacementEvent::new(&episodes[index]);
        if chunk.len() == 1 {
            event.is_deciding = index == deciding;
            if event.is_deciding || !episodes[index].is_routine() {
                event.why = history.note(index, &mut replay);
            }
        } else {
            let first = &episodes[chunk[0]];
            event.at_ns = first.resumed_at.unwrap_or(first.at);
            event.kind = PlacementEventKind::Several;
            event.what = format!("{} more events", chunk.len());
        }
        events.push(event);
    }
    events
}

/// Says why each node without a task of the service has none. Nodes that cannot take one come
/// first.
fn nodes_without(
    swarm: &Swarm,
    service: &Service,
    history: &PlacementHistory<'_>,
) -> Vec<TaskAbsence> {
    let placement = &history.last().after;
    let used: BTreeSet<_> = placement.used_nodes().map(|node| node.id).collect();
    let mut nodes: Vec<&Node> = swarm.kernel.store.nodes().map(|it| &**it).collect();
    nodes.retain(|it| !used.contains(&it.id));
    nodes.order_by(|a, b| natural(a.hostname(), b.hostname()));

    // This takes a replay, which most services do not need.
    let passed_over = LazyCell::new(|| history.passed_over(&mut history.run.replay()));
    let finder = AbsenceFinder::new(swarm);
    let mut absences = Vec::new();
    for node in nodes {
        let obstacle = finder.obstacle(service, node);
        let can_take_task = obstacle.is_none();
        let why = match obstacle {
            Some(obstacle) => obstacle,
            None if service.spec.mode.is_of_nodes() => finder.why_no_global_task(service, node),
            None => history
                .last_departure(node.id)
                .unwrap_or_else(|| passed_over.reason_for(node)),
        };
        TaskAbsence::add(&mut absences, node.hostname(), can_take_task, why);
    }

    absences.order_by_key(|it| it.can_take_task);
    absences
}

impl fmt::Display for ServiceExplanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.summary)?;
        for caveat in &self.caveats {
            writeln!(f, "! {caveat}")?;
        }
        for note in &self.notes {
            writeln!(f, "Note: {note}.")?;
        }
        f.write_str(&stalls::render(&self.stalls))?;

        if let Some(why) = self.deciding_reason() {
            writeln!(f, "{why}")?;
        }
        for line in self.absence_lines() {
            writeln!(f, "{line}")?;
        }

        self.write_table(f)
    }
}

//! Tells one run in about eight rows, with a column for each node.
//!
//! `steps` has the entries for what the user does, and `entries` those for what follows, apart from
//! the `loop_rounds`. `folding` merges them into rows, which get their messages from `words` and
//! their parts in a playback from `roles`. `cells` adds the containers that really run, `stars`
//! marks the new ones, `ending` writes the last row, and `layout` fits it all into a terminal.

mod cells;
mod ending;
mod entries;
mod folding;
mod layout;
mod loop_rounds;
mod roles;
mod stars;
mod steps;
mod words;

use serde::Serialize;

pub(crate) use roles::RowRole;

use self::cells::CellReader;
use self::entries::{TimetableEntry, TimetableEvent};
use self::loop_rounds::LoopRounds;
use self::stars::TaskStars;
use self::words::TaskNaming;
use super::told_run::ToldRun;
use crate::base::collections::{BTreeMap, StableSort as _};
use crate::base::time::SimTime;
use crate::state::message::Message;

/// The main events of one run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Timetable {
    /// The rows, in order of time.
    pub rows: Vec<TimetableRow>,
    /// The zone of each node that has one, by hostname.
    #[serde(skip)]
    zones: BTreeMap<String, String>,
    /// The most stars that a task has, which a report has to explain.
    #[serde(skip)]
    pub(crate) star_count: usize,
}

/// What has happened up to a time, and what runs then.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TimetableRow {
    /// What sort of row this is.
    pub kind: TimetableRowKind,
    /// The time of the last event that the row covers.
    pub at_ns: SimTime,
    /// What has happened, in English.
    pub text: String,
    /// The same for other languages, without stars and prompts. Absent for a note, and for a row
    /// without a text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message: Option<Message>,
    /// The machines that have changed since the row before, by hostname. The rows `before` and
    /// `end` have all that could run a task.
    pub nodes: BTreeMap<String, TimetableCell>,
    /// The services whose counts have changed since the row before, by name. The rows `before` and
    /// `end` have all.
    pub services: BTreeMap<String, TimetableCount>,
    /// What a command has printed. It may have a secret, so only reports have it.
    #[serde(skip)]
    output: Vec<String>,
    /// Absent for a row that a playback does not tell.
    #[serde(skip)]
    pub(crate) role: Option<RowRole>,
    /// For a row that also counts the later rounds of a loop, the message about the first alone.
    #[serde(skip)]
    pub(crate) first_round: Option<Message>,
}

/// The sorts of rows of a [`Timetable`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum TimetableRowKind {
    /// The state before the first event.
    Before,
    /// A fault, a repair or a command of the scenario.
    Step,
    /// A note of the scenario.
    Note,
    /// What the managers or the containers have done.
    Effect,
    /// Effects that are spread over some time, such as the later rounds of an update.
    Folded,
    /// The state in which the run has ended.
    End,
}

/// The state of one machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TimetableCell {
    /// Whether the machine has no power.
    pub is_off: bool,
    /// The containers that `docker ps` would list.
    pub containers: Vec<TimetableContainer>,
}

/// A running container.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TimetableContainer {
    /// The name of its task, such as `web.1`, or that of a plain container.
    pub name: String,
    /// The service of its task. Absent for a plain container.
    pub service: Option<String>,
    /// Whether its task replaces another one, or an event has added it.
    pub is_new: bool,
    #[serde(skip)]
    star_count: usize,
}

/// How many tasks of a service could answer a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TimetableCount {
    /// The number of available tasks.
    pub available: u64,
    /// The number of wanted tasks.
    pub desired: u64,
}

impl TimetableRow {
    fn new(kind: TimetableRowKind, at: SimTime, text: String) -> Self {
        Self {
            kind,
            at_ns: at,
            text,
            message: None,
            role: None,
            first_round: None,
            nodes: BTreeMap::new(),
            services: BTreeMap::new(),
            output: Vec::new(),
        }
    }

    fn from_entry(entry: TimetableEntry<'_>, run: &ToldRun<'_>) -> Self {
        let message = |naming| words::for_entry(&entry, naming).masked(&run.scenario.mask);
        let mut row = Self {
            message: Some(message(TaskNaming::Plain)),
            role: entry.event.role(),
            ..Self::new(
                TimetableRowKind::Effect,
                entry.at,
                message(TaskNaming::Starred).to_string(),
            )
        };

        if entry.repeat_count > 0 {
            let first = TimetableEntry {
                repeat_count: 0,
                ..entry.clone()
            };
            let message = words::for_entry(&first, TaskNaming::Plain);
            row.first_round = Some(message.masked(&run.scenario.mask));
        }

        if let TimetableEvent::Step { prompt, output, .. } = entry.event {
            row.kind = TimetableRowKind::Step;
            row.text = prompt.unwrap_or(row.text);
            row.output = output;
        } else if entry.is_folded {
            row.kind = TimetableRowKind::Folded;
        }
        row
    }

    /// Whether the row has the whole state, and not only what has changed.
    const fn has_whole_state(&self) -> bool {
        matches!(self.kind, TimetableRowKind::Before | TimetableRowKind::End)
    }
}

impl Timetable {
    pub(crate) fn new(run: &ToldRun<'_>) -> Self {
        use TimetableRowKind::{Before, End, Note};

        let stars = TaskStars::new(run);
        let loops = LoopRounds::new(run);
        let mut entries = steps::list(run);
        entries.extend(entries::list(run, &stars, &loops));
        entries.order_by_key(|it| it.at);
        let subjects = entries.iter().flat_map(|it| &it.subjects);
        let star_count = subjects.map(|it| it.star_count).max().unwrap_or(0);

        let folded = folding::with_loop_rows(folding::fold(&entries), &loops.turns(run));
        let mut rows: Vec<TimetableRow> = folded
            .into_iter()
            .map(|entry| TimetableRow::from_entry(entry, run))
            .collect();
        for (at, note) in run.scenario.timed_notes() {
            rows.push(TimetableRow::new(
                Note,
                at,
                note.english().trim().to_owned(),
            ));
        }
        if let Some(at) = run.first_event_at {
            let just_before = SimTime(at.0.saturating_sub(1));
            rows.insert(0, TimetableRow::new(Before, just_before, String::new()));
        }
        rows.order_by_key(|row| row.at_ns);
        rows.push(TimetableRow::new(
            End,
            run.outcome.ended_at_ns,
            String::new(),
        ));

        CellReader::new(run, &stars).fill(&mut rows);
        let mut timetable = Self {
            rows,
            zones: cells::zones(run),
            star_count,
        };
        let end_message = ending::message(run, timetable.has_changes());
        if let Some(end) = timetable.rows.last_mut() {
            end.text = end_message
                .as_ref()
                .map(Message::to_string)
                .unwrap_or_default();
            end.message = end_message;
        }
        timetable
    }

    /// Whether anything changes that the columns would show.
    fn has_changes(&self) -> bool {
        let mut changes = self.rows.iter().filter(|row| !row.has_whole_state());
        changes.any(|row| !row.nodes.is_empty() || !row.services.is_empty())
    }

    /// Whether two runs have the same steps, notes and cells, so that one can stand for both.
    pub(crate) fn goes_like(&self, other: &Self) -> bool {
        let are_alike = |(a, b): (&TimetableRow, &TimetableRow)| {
            let is_from_file = matches!(a.kind, TimetableRowKind::Step | TimetableRowKind::Note);
            a.kind == b.kind
                && a.nodes == b.nodes
                && a.services == b.services
                && a.output == b.output
                && (!is_from_file || (a.text == b.text && a.at_ns == b.at_ns))
        };
        self.rows.len() == other.rows.len() && self.rows.iter().zip(&other.rows).all(are_alike)
    }
}

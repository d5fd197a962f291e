//! Chains of causes: which events led to an outage or another problem, and what the swarm waited
//! for meanwhile.
//!
//! A chain is read from what the run has logged about the tasks and the nodes concerned, never from
//! the order of the steps. Where the log has no cause, the chain names none.
//!
//! `index` sorts the log by task and by node, `triggers` follows a lost task back to a step, and
//! `waits` divides the time. `replicas` applies both to the missing tasks of a service, `data`
//! compares the mounts of each task with those of its successor and of the other `mount_users`, and
//! `effects` builds the chain of each effect. `life` has the history of one task.
//! `report::finding::causes` gives each finding its chain.

pub(crate) mod command_name;
mod data;
mod effects;
pub(crate) mod index;
pub(crate) mod life;
mod mount_users;
mod replicas;
pub(crate) mod triggers;
mod waits;

use std::fmt;

use serde::Serialize;

pub(crate) use data::DataFate;
pub(crate) use effects::{CauseFinder, ServiceSymptom};

use crate::base::time::{SimTime, brief_unit_ns, briefly};
use crate::base::units::Duration;
use crate::state::message::{Message, cause as message, joined};

/// The subject of a chain or a finding that is about the whole swarm.
pub(crate) const SWARM: &str = "swarm";
/// A sentence names at most this many causing events. [`CauseChain::triggers`] lists all of them.
const TRIGGER_COUNT_MAX: usize = 4;

/// The kind of problem that a chain of causes explains.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum EffectKind {
    /// A service that had been available had no available task.
    Outage,
    /// The first start of a service was held up, or has not succeeded.
    LateStart,
    /// A service had some available tasks, but too few.
    Shortfall,
    /// An update is stuck or paused, or was rolled back.
    Update,
    /// No majority of the managers could agree.
    Quorum,
    /// A task does not have the data that it had.
    Data,
    /// No engine or no leader has answered a command.
    Command,
}

/// The explanation of a problem such as an outage: the events that caused it, and what the swarm
/// waited for meanwhile.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct CauseChain {
    /// The kind of problem that the chain explains.
    pub effect: EffectKind,
    /// The service or the command; `swarm` for the quorum.
    pub subject: String,
    /// When the effect began. For a command, that is when it was typed.
    pub from_ns: SimTime,
    /// How long the effect has lasted; 0 for an update, data or a command.
    pub lasting_ns: u64,
    /// Whether the effect has ended.
    pub is_over: bool,
    /// One sentence that states the problem and the events that caused it.
    pub message: Message,
    /// The clause of `message` that states the problem.
    #[serde(skip)]
    pub(super) problem: Message,
    /// The clause of `message` that follows "because".
    #[serde(skip)]
    pub(crate) reason: Option<Message>,
    /// For a quorum that stays lost, the problem without its duration, which only says when the run
    /// has ended.
    #[serde(skip)]
    pub(crate) final_effect: Option<Message>,
    /// Whether a failure of a node, or a command such as a drain, is among the events that caused
    /// the problem.
    #[serde(skip)]
    pub(crate) blames_node: bool,
    /// Whether a change of a service is among the triggers.
    #[serde(skip)]
    pub(crate) blames_update: bool,
    /// Whether one node alone has caused the problem, so that replicas on other nodes would have
    /// been spared.
    #[serde(skip)]
    pub(crate) blames_one_node: bool,
    /// Whether the problem is data that has gone with its task, which no finding is about.
    #[serde(skip)]
    pub(crate) is_loss_with_task: bool,
    /// What helps against a cause that has its own remedy, such as an engine bug.
    #[serde(skip)]
    pub(crate) remedy: Option<Message>,
    /// The events that have led to the effect, in order of time. Empty if none is known.
    pub triggers: Vec<CauseTrigger>,
    /// What the swarm waited for during the effect, in order. Unless the list is empty, it adds up
    /// to `lasting_ns`.
    pub parts: Vec<CausePart>,
}

/// An event that led to a problem such as an outage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct CauseTrigger {
    /// When the event happened.
    pub at_ns: SimTime,
    /// A description of the event, including its time.
    pub message: Message,
    /// The steps that caused the event. Empty if it happened by itself, as the exit of a process
    /// does.
    pub steps: Vec<BlamedStep>,
}

/// A step of a scenario, or a line that was typed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct BlamedStep {
    /// When the step began.
    pub at_ns: SimTime,
    /// The step's line, if it is in the scenario file.
    pub line: Option<u32>,
}

/// One phase of an outage or another effect, in which the swarm waited for one thing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct CausePart {
    /// How long the wait lasted.
    pub lasting_ns: u64,
    /// What the swarm waited for.
    pub message: Message,
    /// The state that keeps the wait from ending, if it still lasts.
    #[serde(skip)]
    ongoing_state: Option<Message>,
}

impl CauseChain {
    /// Returns the problem, its causes and the waits that it consisted of, as one message.
    pub fn summary(&self) -> Message {
        if self.parts.is_empty() {
            return self.message.clone();
        }

        let parts: Vec<_> = self
            .rounded_parts()
            .map(|(lasting, wait)| message::part(lasting, wait.clone()))
            .collect();
        message::with_parts(self.message.clone(), parts)
    }

    /// Returns a line for each wait in `parts`, with the durations aligned.
    pub fn part_lines(&self) -> Vec<String> {
        let parts: Vec<_> = self
            .rounded_parts()
            .map(|(lasting, wait)| (lasting.to_string(), wait))
            .collect();
        let width = parts
            .iter()
            .map(|(lasting, _)| lasting.len())
            .max()
            .unwrap_or(0);

        parts
            .iter()
            .map(|(lasting, wait)| format!("{lasting:>width$}  {wait}"))
            .collect()
    }

    /// Like [`Self::part_lines`] for an effect that never ends, whose last wait therefore has no
    /// duration. `obstacle` takes the place of what that wait is for, because the observer sees
    /// more of the end state than the log does.
    pub(crate) fn final_part_lines(&self, obstacle: Option<&Message>) -> Vec<String> {
        let mut lines = self.part_lines();
        if let Some(logged_state) = self.parts.last().and_then(|it| it.ongoing_state.as_ref())
            && let Some(last_line) = lines.last_mut()
        {
            *last_line = match obstacle {
                Some(obstacle) => format!("at the end, {obstacle}"),
                None => format!("at the end, {logged_state}"),
            };
        }
        lines
    }

    /// Rounds the end of each part instead of its length, so that the printed parts add up to the
    /// printed whole.
    fn rounded_parts(&self) -> impl Iterator<Item = (Duration, &Message)> {
        let unit_ns = brief_unit_ns(self.lasting_ns);
        let mut end_ns = 0;
        self.parts.iter().map(move |part| {
            let start_units = end_ns / unit_ns;
            end_ns += part.lasting_ns;
            let end_units = end_ns / unit_ns;
            (Duration((end_units - start_units) * unit_ns), &part.message)
        })
    }
}

impl fmt::Display for CauseChain {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.", self.message)?;
        self.part_lines()
            .iter()
            .try_for_each(|line| write!(f, "\n  {line}"))
    }
}

/// Joins the causing events into the clause that follows "because". Events beyond
/// `TRIGGER_COUNT_MAX` are only counted.
pub(super) fn reason(triggers: &[CauseTrigger]) -> Option<Message> {
    let named = triggers
        .iter()
        .take(TRIGGER_COUNT_MAX)
        .map(|trigger| trigger.message.clone());
    let omitted_count = triggers.len().saturating_sub(TRIGGER_COUNT_MAX);
    let omitted = (omitted_count > 0).then(|| message::more_events(omitted_count as u64));
    joined(named.chain(omitted), message::and)
}

pub(super) fn rounded(duration_ns: u64) -> Duration {
    Duration(briefly(duration_ns))
}

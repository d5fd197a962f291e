//! A line of the timeline.

use serde::Serialize;

use crate::base::time::SimTime;
use crate::state::message::Message;

/// An entry of the timeline.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Line"))]
pub struct TimelineEntry {
    /// The time of the event, in nanoseconds.
    #[serde(rename = "at_ns")]
    #[cfg_attr(feature = "schema", schemars(with = "u64"))]
    pub at: SimTime,
    /// The kind of event.
    pub kind: EntryKind,
    /// The event as text. The output of a command can have several lines.
    pub text: String,
    /// The number of the terminal that the line belongs to, if the line is a command, its output or
    /// its exit code.
    pub terminal: Option<u32>,
    /// `text` in structured form, for translations. Absent if the text comes from a user, from
    /// docker or from the scenario.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<Message>,
}

impl TimelineEntry {
    pub(super) fn of_message(at: SimTime, kind: EntryKind, message: Message) -> Self {
        Self {
            at,
            kind,
            text: message.to_string(),
            terminal: None,
            message: Some(message),
        }
    }
}

/// The kinds of lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[cfg_attr(feature = "schema", schemars(rename = "Kind"))]
pub enum EntryKind {
    /// A command was typed.
    Command,
    /// Output of a command.
    Output,
    /// Error output of a command, or its exit code if that is not 0.
    Error,
    /// A change in the swarm.
    Change,
    /// A change in the swarm that is a problem.
    Trouble,
    /// An injected failure, such as the crash of a node.
    Fault,
    /// A note of the scenario.
    Note,
    /// An expectation holds.
    Holds,
    /// An expectation fails.
    Fails,
}

impl EntryKind {
    /// The character that marks lines of this kind.
    pub const fn mark(self) -> char {
        match self {
            Self::Command | Self::Output => ' ',
            Self::Change => '·',
            Self::Error | Self::Trouble | Self::Fault => '!',
            Self::Note => '#',
            Self::Holds => '✓',
            Self::Fails => '✗',
        }
    }
}

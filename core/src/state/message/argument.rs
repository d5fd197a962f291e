//! The types of arguments.

use std::fmt;

use serde::{Serialize, Serializer};

use super::wording::{any_of, listed};
use super::{Message, Shape};
use crate::base::time::format_duration;
use crate::base::units::Duration;
use crate::shell::quoted;
use crate::state::model::{RestartCondition, TaskState};

/// An argument of a message.
#[derive(Clone, Debug, Eq)]
pub enum Argument {
    /// A name, or a text of docker. It is not translated.
    Text(String),
    /// One of a few words, for which translations have their own.
    Word(&'static str),
    /// Names.
    Names(Vec<String>),
    /// Names as alternatives.
    AnyOf(Vec<String>),
    /// A number.
    Count(u64),
    /// A duration in nanoseconds.
    Duration(u64),
    /// A command to type.
    CommandLine(String),
    /// A message that becomes a part of this one.
    Message(Box<Message>),
    /// Several messages, separated by commas.
    Messages(Vec<Message>),
}

impl PartialEq for Argument {
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            // A word is read back from JSON as a text, and a stored message has to equal the
            // original.
            (Self::Word(a), Self::Text(b)) | (Self::Text(b), Self::Word(a)) => a == b,
            (Self::Word(a), Self::Word(b)) => a == b,
            (Self::Text(a), Self::Text(b)) | (Self::CommandLine(a), Self::CommandLine(b)) => a == b,
            (Self::Names(a), Self::Names(b)) | (Self::AnyOf(a), Self::AnyOf(b)) => a == b,
            (Self::Count(a), Self::Count(b)) | (Self::Duration(a), Self::Duration(b)) => a == b,
            (Self::Message(a), Self::Message(b)) => a == b,
            (Self::Messages(a), Self::Messages(b)) => a == b,
            _ => false,
        }
    }
}

impl Argument {
    /// The number that decides between singular and plural.
    pub(super) const fn count(&self) -> u64 {
        match self {
            Self::Names(names) | Self::AnyOf(names) => names.len() as u64,
            Self::Count(count) => *count,
            _ => 1,
        }
    }
}

/// The argument in English.
impl fmt::Display for Argument {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Text(text) => f.write_str(text),
            Self::Word(word) => f.write_str(word),
            Self::Names(names) => f.write_str(&listed(names)),
            Self::AnyOf(names) => f.write_str(&any_of(names)),
            Self::Count(count) => count.fmt(f),
            Self::Duration(duration_ns) => f.write_str(&format_duration(*duration_ns)),
            Self::CommandLine(line) => write!(f, "`{line}`"),
            Self::Message(message) => message.fmt(f),
            Self::Messages(messages) => {
                for (index, message) in messages.iter().enumerate() {
                    if index > 0 {
                        f.write_str(", ")?;
                    }
                    message.fmt(f)?;
                }
                Ok(())
            }
        }
    }
}

impl Serialize for Argument {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Text(text) | Self::CommandLine(text) => serializer.serialize_str(text),
            Self::Word(word) => serializer.serialize_str(word),
            Self::Names(names) | Self::AnyOf(names) => names.serialize(serializer),
            Self::Count(number) | Self::Duration(number) => serializer.serialize_u64(*number),
            Self::Message(message) => message.serialize(serializer),
            Self::Messages(messages) => messages.serialize(serializer),
        }
    }
}

/// A type that messages take as an argument.
pub(crate) trait Parameter {
    /// The type of the argument in TypeScript.
    const TYPESCRIPT: &'static str;
    /// How the argument is read from JSON.
    const SHAPE: Shape;

    /// Converts the value to the argument that the message stores.
    fn keep(self) -> Argument;
}

/// A command to type in a terminal. Reports quote names in it, so that it can be copied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct CommandLine(String);

impl CommandLine {
    /// A command as it was typed.
    pub(crate) fn typed(line: &str) -> Self {
        Self(line.to_owned())
    }

    /// A command with its last argument, which is quoted if a shell would change it.
    pub(crate) fn with(command: &str, argument: &str) -> Self {
        Self(format!("{command} {}", quoted(argument)))
    }
}

/// Names as alternatives: `worker1, worker2 or worker3`.
#[derive(Clone, Debug)]
pub struct AnyOf(pub Vec<String>);

impl AnyOf {
    /// Creates the alternatives from names.
    pub fn names<T: AsRef<str>>(names: &[T]) -> Self {
        Self(names.iter().map(|name| name.as_ref().to_owned()).collect())
    }
}

/// The direction of an update.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum UpdateKind {
    /// To the new spec.
    Update,
    /// Back to the previous one.
    Rollback,
}

impl Parameter for &str {
    const TYPESCRIPT: &'static str = "string";
    const SHAPE: Shape = Shape::Text;

    fn keep(self) -> Argument {
        Argument::Text(self.to_owned())
    }
}

impl<T: AsRef<str>> Parameter for &[T] {
    const TYPESCRIPT: &'static str = "string[]";
    const SHAPE: Shape = Shape::Names;

    fn keep(self) -> Argument {
        Argument::Names(self.iter().map(|name| name.as_ref().to_owned()).collect())
    }
}

impl Parameter for AnyOf {
    const TYPESCRIPT: &'static str = "string[]";
    const SHAPE: Shape = Shape::AnyOf;

    fn keep(self) -> Argument {
        Argument::AnyOf(self.0)
    }
}

impl Parameter for u64 {
    const TYPESCRIPT: &'static str = "number";
    const SHAPE: Shape = Shape::Count;

    fn keep(self) -> Argument {
        Argument::Count(self)
    }
}

impl Parameter for Duration {
    const TYPESCRIPT: &'static str = "number";
    const SHAPE: Shape = Shape::Duration;

    fn keep(self) -> Argument {
        Argument::Duration(self.0)
    }
}

impl Parameter for CommandLine {
    const TYPESCRIPT: &'static str = "string";
    const SHAPE: Shape = Shape::CommandLine;

    fn keep(self) -> Argument {
        Argument::CommandLine(self.0)
    }
}

impl Parameter for Message {
    const TYPESCRIPT: &'static str = "Message";
    const SHAPE: Shape = Shape::Message;

    fn keep(self) -> Argument {
        Argument::Message(Box::new(self))
    }
}

impl Parameter for Vec<Message> {
    const TYPESCRIPT: &'static str = "Message[]";
    const SHAPE: Shape = Shape::Messages;

    fn keep(self) -> Argument {
        Argument::Messages(self)
    }
}

impl Parameter for UpdateKind {
    const TYPESCRIPT: &'static str = "\"update\" | \"rollback\"";
    const SHAPE: Shape = Shape::Text;

    fn keep(self) -> Argument {
        Argument::Word(match self {
            Self::Update => "update",
            Self::Rollback => "rollback",
        })
    }
}

impl Parameter for TaskState {
    const TYPESCRIPT: &'static str = "(typeof TASK_STATES)[number]";
    const SHAPE: Shape = Shape::Text;

    fn keep(self) -> Argument {
        Argument::Word(self.as_str())
    }
}

impl Parameter for RestartCondition {
    const TYPESCRIPT: &'static str = "\"none\" | \"on-failure\" | \"any\"";
    const SHAPE: Shape = Shape::Text;

    fn keep(self) -> Argument {
        Argument::Word(self.as_str())
    }
}

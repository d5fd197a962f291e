//! Reads messages back from their JSON.

use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value};

use super::{Argument, Message, catalog, retired_catalog};

/// The variant of [`Argument`] that a parameter has. Its JSON alone does not tell.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Shape {
    /// A text or a word.
    Text,
    /// Names.
    Names,
    /// Names as alternatives.
    AnyOf,
    /// A number.
    Count,
    /// A duration.
    Duration,
    /// A command.
    CommandLine,
    /// A message.
    Message,
    /// Several messages.
    Messages,
}

impl Shape {
    fn read(self, value: &Value) -> serde_json::Result<Argument> {
        match self {
            Self::Text => String::deserialize(value).map(Argument::Text),
            Self::Names => Vec::deserialize(value).map(Argument::Names),
            Self::AnyOf => Vec::deserialize(value).map(Argument::AnyOf),
            Self::Count => u64::deserialize(value).map(Argument::Count),
            Self::Duration => u64::deserialize(value).map(Argument::Duration),
            Self::CommandLine => String::deserialize(value).map(Argument::CommandLine),
            Self::Message => Box::deserialize(value).map(Argument::Message),
            Self::Messages => Vec::deserialize(value).map(Argument::Messages),
        }
    }
}

#[derive(Deserialize)]
struct StoredMessage {
    code: String,
    args: Map<String, Value>,
}

impl<'de> Deserialize<'de> for Message {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let StoredMessage { code, args } = StoredMessage::deserialize(deserializer)?;
        let entry = catalog()
            .chain(retired_catalog())
            .find(|entry| entry.code == code)
            .ok_or_else(|| D::Error::custom(format!("unknown message `{code}`")))?;

        let parameters = entry.wording.names.iter().zip(entry.shapes);
        let args = parameters.map(|(&name, shape)| {
            let value = args
                .get(name)
                .ok_or_else(|| D::Error::missing_field(name))?;
            shape.read(value).map_err(D::Error::custom)
        });
        Ok(Self {
            wording: entry.wording,
            args: args.collect::<Result<_, _>>()?,
        })
    }
}

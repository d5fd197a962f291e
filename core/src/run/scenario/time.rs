//! Times in the scenario file: since the start of the run, or relative to the beginning of its
//! lesson.

use std::fmt;

use serde::de::value::StrDeserializer;
use serde::de::{self, Deserializer, Visitor};
use serde::{Deserialize, Serialize, Serializer};

use super::check::Checker;
use crate::base::diagnostic::{Code, Span};
use crate::base::time::SimTime;
use crate::base::units::Duration;

/// A time as it is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Time {
    /// `90s`
    SinceStart(Duration),
    /// `begins+1m`, or `begins`
    AfterBegins(Duration),
    /// `begins-10s`
    BeforeBegins(Duration),
}

impl Time {
    pub(super) fn parse<E: de::Error>(text: &str) -> Result<Self, E> {
        let duration = |text| Duration::deserialize(StrDeserializer::<E>::new(text));
        let Some(offset) = text.trim().strip_prefix("begins") else {
            return duration(text).map(Self::SinceStart);
        };
        if offset.is_empty() {
            return Ok(Self::AfterBegins(Duration(0)));
        }

        match offset.trim_start().split_at_checked(1) {
            Some(("+", offset)) => duration(offset).map(Self::AfterBegins),
            Some(("-", offset)) => duration(offset).map(Self::BeforeBegins),
            _ => Err(E::custom(format_args!(
                "`{text}` is not a time\nwrite `begins`, `begins+1m` or `begins-10s`"
            ))),
        }
    }

    /// The time since the start of the run.
    pub(super) fn into_sim_time(self, span: Span, checker: &mut Checker<'_>) -> SimTime {
        match (self, checker.begins) {
            (Self::SinceStart(time), _) => SimTime(time.0),
            (Self::AfterBegins(offset), Some(begins)) => SimTime(begins.0.saturating_add(offset.0)),
            (Self::BeforeBegins(offset), Some(begins)) => {
                if offset.0 > begins.0 {
                    let message = "this time is before the start of the run";
                    let help = format!("the lesson begins at {}", Duration(begins.0));
                    checker.error_with_help(Code::InvalidValue, span, message, help);
                }
                SimTime(begins.0.saturating_sub(offset.0))
            }
            (Self::AfterBegins(offset) | Self::BeforeBegins(offset), None) => {
                let message = "`begins` is a time of a lesson, but this scenario has no `lesson`";
                let help = "write the time since the start, such as `90s`";
                checker.error_with_help(Code::InvalidValue, span, message, help);
                SimTime(offset.0)
            }
        }
    }
}

impl From<SimTime> for Time {
    fn from(time: SimTime) -> Self {
        Self::SinceStart(Duration(time.as_nanos()))
    }
}

impl<'de> Deserialize<'de> for Time {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Reader;

        impl Visitor<'_> for Reader {
            type Value = Time;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a duration such as `10s`")
            }

            fn visit_str<E: de::Error>(self, text: &str) -> Result<Time, E> {
                Time::parse(text)
            }
        }

        deserializer.deserialize_str(Reader)
    }
}

impl Serialize for Time {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::SinceStart(time) => time.serialize(serializer),
            Self::AfterBegins(offset) => serializer.serialize_str(&format!("begins+{offset}")),
            Self::BeforeBegins(offset) => serializer.serialize_str(&format!("begins-{offset}")),
        }
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for Time {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Time".into()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "description": "A time since the start of the run. In a lesson also `begins`, \
                            `begins+1m` or `begins-10s`.",
            "anyOf": [
                generator.subschema_for::<Duration>(),
                {"type": "string", "pattern": "^begins( *[+-].+)?$"},
            ],
        })
    }
}

//! The values of `at`, `eventually` and `always` in the scenario file.

use std::fmt;

use serde::de::value::MapAccessDeserializer;
use serde::de::{self, Deserializer, MapAccess, Visitor};
use serde::{Deserialize, Serialize, Serializer};

use crate::run::scenario::time::Time;

/// A period of time.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Window"))]
#[serde(default, deny_unknown_fields)]
pub(super) struct WindowFile {
    /// The start; by default the start of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) from: Option<Time>,
    /// The end, inclusive; by default the end of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) to: Option<Time>,
}

/// A time since the start of the run, or its end.
#[derive(Clone, Copy, Debug)]
pub(super) enum TimeOrEnd {
    At(Time),
    End,
}

impl<'de> Deserialize<'de> for TimeOrEnd {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Reader;

        impl Visitor<'_> for Reader {
            type Value = TimeOrEnd;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a time such as `10s`, or `end`")
            }

            fn visit_str<E: de::Error>(self, text: &str) -> Result<TimeOrEnd, E> {
                if text == "end" {
                    return Ok(TimeOrEnd::End);
                }
                Time::parse(text).map(TimeOrEnd::At)
            }
        }

        deserializer.deserialize_str(Reader)
    }
}

impl Serialize for TimeOrEnd {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::At(time) => time.serialize(serializer),
            Self::End => serializer.serialize_str("end"),
        }
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for TimeOrEnd {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Moment".into()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "description": "A time since the start of the run, or `end`.",
            "anyOf": [{"const": "end"}, generator.subschema_for::<Time>()],
        })
    }
}

/// A latest time, or a period.
#[derive(Clone, Copy, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(untagged)]
pub(super) enum Deadline {
    By(Time),
    Within(WindowFile),
}

impl<'de> Deserialize<'de> for Deadline {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Reader;

        impl<'de> Visitor<'de> for Reader {
            type Value = Deadline;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a time such as `10s`, or a period such as `{from: 10s, to: 1m}`")
            }

            fn visit_str<E: de::Error>(self, text: &str) -> Result<Deadline, E> {
                Time::parse(text).map(Deadline::By)
            }

            /// `0` is a time; other numbers get the hint that the unit is missing.
            fn visit_u64<E: de::Error>(self, number: u64) -> Result<Deadline, E> {
                self.visit_str(&number.to_string())
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Deadline, A::Error> {
                WindowFile::deserialize(MapAccessDeserializer::new(map)).map(Deadline::Within)
            }
        }

        deserializer.deserialize_any(Reader)
    }
}

//! Predicates for expectations: counts, texts, roles and reserved resources.

use std::fmt;

use serde::de::value::{MapAccessDeserializer, SeqAccessDeserializer, StrDeserializer};
use serde::de::{self, Deserializer, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Serialize, Serializer};

use crate::base::units::{Bytes, Cpus};
use crate::state::model::NodeRole;

/// A number or a range: `2`, `{at_least: 1}`, `{at_least: 1, at_most: 3}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Count {
    /// Exactly this number.
    Exactly(u64),
    /// A range, limits included.
    Between {
        /// The minimum.
        at_least: Option<u64>,
        /// The maximum.
        at_most: Option<u64>,
    },
}

impl Count {
    /// Whether a number matches.
    pub fn holds(&self, number: u64) -> bool {
        match *self {
            Self::Exactly(exact) => number == exact,
            Self::Between { at_least, at_most } => {
                at_least.is_none_or(|least| number >= least)
                    && at_most.is_none_or(|most| number <= most)
            }
        }
    }

    /// The greatest number that matches, if there is one.
    pub(crate) const fn most(self) -> Option<u64> {
        match self {
            Self::Exactly(count) => Some(count),
            Self::Between { at_most, .. } => at_most,
        }
    }

    /// The number at which counting can stop, because it matches and so does every greater one.
    pub(crate) fn enough(self) -> Option<usize> {
        match self {
            Self::Between {
                at_least,
                at_most: None,
            } => usize::try_from(at_least?).ok(),
            _ => None,
        }
    }

    /// Whether every number matches.
    pub(crate) const fn holds_always(&self) -> bool {
        matches!(
            self,
            Self::Between {
                at_least: None | Some(0),
                at_most: None
            }
        )
    }

    /// Whether the range has no bound.
    pub(super) const fn is_open(&self) -> bool {
        matches!(
            self,
            Self::Between {
                at_least: None,
                at_most: None
            }
        )
    }

    /// Whether no number matches.
    pub(super) fn is_unsatisfiable(&self) -> bool {
        match *self {
            Self::Between {
                at_least: Some(least),
                at_most: Some(most),
            } => least > most,
            _ => false,
        }
    }
}

impl fmt::Display for Count {
    /// `2`, `at least 1`, `1 to 3`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Exactly(exact) => write!(f, "{exact}"),
            Self::Between { at_least, at_most } => match (at_least, at_most) {
                (Some(least), Some(most)) => write!(f, "{least} to {most}"),
                (Some(least), None) => write!(f, "at least {least}"),
                (None, Some(most)) => write!(f, "at most {most}"),
                (None, None) => f.write_str("any number"),
            },
        }
    }
}

/// A text or a part of one: `text`, `{contains: part}`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TextMatch {
    /// Exactly this text.
    Exactly(String),
    /// A text that contains this.
    Contains(String),
}

impl TextMatch {
    /// Whether a text matches.
    pub fn holds(&self, text: &str) -> bool {
        match self {
            Self::Exactly(exact) => text == exact,
            Self::Contains(part) => text.contains(part.as_str()),
        }
    }
}

impl fmt::Display for TextMatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Exactly(exact) => write!(f, "{exact:?}"),
            Self::Contains(part) => write!(f, "a text with {part:?} in it"),
        }
    }
}

/// The resources that each task of a service reserves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Reserved {
    /// The number of CPUs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cpus: Option<Cpus>,
    /// The memory.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub memory: Option<Bytes>,
}

/// What a machine is in the swarm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Membership {
    /// A manager.
    Manager,
    /// A worker.
    Worker,
    /// Not a member: `docker node ls` does not list it.
    None,
}

impl Membership {
    /// The word in the scenario file.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Manager => "manager",
            Self::Worker => "worker",
            Self::None => "none",
        }
    }
}

impl From<Option<NodeRole>> for Membership {
    fn from(role: Option<NodeRole>) -> Self {
        match role {
            Some(NodeRole::Manager) => Self::Manager,
            Some(NodeRole::Worker) => Self::Worker,
            None => Self::None,
        }
    }
}

/// A role, or several of which one has to apply: `manager`, `[worker, none]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Roles(pub Vec<Membership>);

impl fmt::Display for Roles {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words: Vec<&str> = self.0.iter().map(|role| role.as_str()).collect();
        f.write_str(&words.join(" or "))
    }
}

impl<'de> Deserialize<'de> for Roles {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Reader;

        impl<'de> Visitor<'de> for Reader {
            type Value = Roles;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("`manager`, `worker`, `none`, or a list of these")
            }

            fn visit_str<E: de::Error>(self, text: &str) -> Result<Roles, E> {
                Membership::deserialize(StrDeserializer::new(text)).map(|role| Roles(vec![role]))
            }

            fn visit_seq<A: SeqAccess<'de>>(self, list: A) -> Result<Roles, A::Error> {
                Vec::deserialize(SeqAccessDeserializer::new(list)).map(Roles)
            }
        }

        deserializer.deserialize_any(Reader)
    }
}

impl Serialize for Roles {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0.as_slice() {
            [role] => role.serialize(serializer),
            roles => roles.serialize(serializer),
        }
    }
}

/// A range of numbers.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Limits"))]
#[serde(default, deny_unknown_fields)]
struct LimitsFile {
    /// The minimum.
    #[serde(skip_serializing_if = "Option::is_none")]
    at_least: Option<u64>,
    /// The maximum.
    #[serde(skip_serializing_if = "Option::is_none")]
    at_most: Option<u64>,
}

/// A part of a text.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Part"))]
#[serde(deny_unknown_fields)]
struct PartFile {
    /// The part.
    contains: String,
}

impl<'de> Deserialize<'de> for Count {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Reader;

        impl<'de> Visitor<'de> for Reader {
            type Value = Count;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a number or a range such as `{at_least: 1}`")
            }

            fn visit_u64<E: de::Error>(self, number: u64) -> Result<Count, E> {
                Ok(Count::Exactly(number))
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Count, A::Error> {
                let limits = LimitsFile::deserialize(MapAccessDeserializer::new(map))?;
                Ok(Count::Between {
                    at_least: limits.at_least,
                    at_most: limits.at_most,
                })
            }
        }

        deserializer.deserialize_any(Reader)
    }
}

impl Serialize for Count {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match *self {
            Self::Exactly(exact) => serializer.serialize_u64(exact),
            Self::Between { at_least, at_most } => {
                LimitsFile { at_least, at_most }.serialize(serializer)
            }
        }
    }
}

impl<'de> Deserialize<'de> for TextMatch {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Reader;

        impl<'de> Visitor<'de> for Reader {
            type Value = TextMatch;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a text or `{contains: part of it}`")
            }

            fn visit_str<E: de::Error>(self, text: &str) -> Result<TextMatch, E> {
                Ok(TextMatch::Exactly(text.to_owned()))
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<TextMatch, A::Error> {
                let part = PartFile::deserialize(MapAccessDeserializer::new(map))?;
                Ok(TextMatch::Contains(part.contains))
            }
        }

        deserializer.deserialize_any(Reader)
    }
}

impl Serialize for TextMatch {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Exactly(exact) => serializer.serialize_str(exact),
            Self::Contains(part) => {
                let contains = part.clone();
                PartFile { contains }.serialize(serializer)
            }
        }
    }
}

#[cfg(feature = "schema")]
mod schema {
    use std::borrow::Cow;

    use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};

    use super::{Count, LimitsFile, PartFile, Roles, TextMatch};

    impl JsonSchema for Roles {
        fn schema_name() -> Cow<'static, str> {
            "Roles".into()
        }

        fn json_schema(_: &mut SchemaGenerator) -> Schema {
            let role = json_schema!({"enum": ["manager", "worker", "none"]});
            json_schema!({
                "description": "A role, or a list of roles of which one applies.",
                "anyOf": [role, {"type": "array", "items": role}],
            })
        }
    }

    impl JsonSchema for Count {
        fn schema_name() -> Cow<'static, str> {
            "Count".into()
        }

        fn json_schema(generator: &mut SchemaGenerator) -> Schema {
            json_schema!({
                "description": "A number or a range.",
                "anyOf": [
                    {"type": "integer", "minimum": 0},
                    generator.subschema_for::<LimitsFile>(),
                ],
            })
        }
    }

    impl JsonSchema for TextMatch {
        fn schema_name() -> Cow<'static, str> {
            "TextMatch".into()
        }

        fn json_schema(generator: &mut SchemaGenerator) -> Schema {
            json_schema!({
                "description": "A text or a part of one.",
                "anyOf": [{"type": "string"}, generator.subschema_for::<PartFile>()],
            })
        }
    }
}

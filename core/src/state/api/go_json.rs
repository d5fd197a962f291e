//! Decodes request bodies like the real engine: by the rules of Go's `encoding/json`, with moby's
//! meaning of zero values.
//!
//! Upstream: Go `encoding/json`; moby `daemon/cluster/convert/{service,container,node}.go`. Keys
//! are matched ignoring case, unknown keys are ignored, and `null` and empty strings leave the
//! default.

use std::fmt;

use serde::de::value::SeqDeserializer;
use serde::de::{
    self, DeserializeOwned, DeserializeSeed, Deserializer, IntoDeserializer, Unexpected, Visitor,
};
use serde::forward_to_deserialize_any;
use serde_json::{Map, Value};

/// Why a request body is rejected. Displays as the message of the error response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BodyError {
    /// The body is not JSON, or a value has the wrong type.
    Json(String),
    /// A value is not one of the words that its key accepts.
    Word(String),
}

impl fmt::Display for BodyError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Json(reason) => write!(f, "invalid JSON: {reason}"),
            Self::Word(message) => f.write_str(message),
        }
    }
}

impl std::error::Error for BodyError {}

impl de::Error for BodyError {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Self::Json(message.to_string())
    }
}

/// Decodes the body of a request.
pub fn from_body<T: DeserializeOwned>(body: &str) -> Result<T, BodyError> {
    let value = match body.trim() {
        "" => Value::Null,
        body => serde_json::from_str(body).map_err(|error| BodyError::Json(error.to_string()))?,
    };
    T::deserialize(Decoder {
        value,
        rules: Rules::Go,
    })
}

/// Decodes an object of the API as it was serialized: keys and words are exact, and zero values
/// count.
///
/// `serde_json::from_value` would compile another decoder for each type in it.
pub(crate) fn from_exact_value<T: DeserializeOwned>(value: Value) -> Result<T, String> {
    T::deserialize(Decoder {
        value,
        rules: Rules::Exact,
    })
    .map_err(|(BodyError::Json(reason) | BodyError::Word(reason))| reason)
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Rules {
    /// The lenient rules of the engine, for [`from_body`].
    Go,
    /// The rules of serde, for [`from_exact_value`].
    Exact,
}

/// Decodes one value.
///
/// Its generic methods are compiled for every type of the API. So they call each method of a
/// visitor with one type only, and leave the work to functions that are neither generic nor
/// inlined.
struct Decoder {
    value: Value,
    rules: Rules,
}

impl Decoder {
    /// The fields of a struct.
    #[inline(never)]
    fn fields(
        self,
        name: &str,
        field_names: &[&str],
        expected: &dyn de::Expected,
    ) -> Result<Entries, BodyError> {
        let fields = match (self.value, self.rules) {
            (Value::Object(given), Rules::Exact) => given,
            (Value::Object(given), Rules::Go) => known_fields(name, field_names, given),
            (Value::Null, Rules::Go) => known_fields(name, field_names, Map::new()),
            (other, _) => return Err(wrong_type(&other, expected)),
        };
        Ok(Entries::new(fields, self.rules))
    }
}

impl IntoDeserializer<'_, BodyError> for Decoder {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

impl<'de> Deserializer<'de> for Decoder {
    type Error = BodyError;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, BodyError> {
        match self.value {
            Value::Array(items) => visitor.visit_seq(&mut elements(items, self.rules)),
            Value::Object(fields) => visitor.visit_map(&mut Entries::new(fields, self.rules)),
            Value::Null => visitor.visit_unit(),
            Value::Bool(value) => visitor.visit_bool(value),
            Value::String(text) => visitor.visit_string(text),
            Value::Number(number) => match (number.as_u64(), number.as_i64()) {
                (Some(whole), _) => visitor.visit_u64(whole),
                (_, Some(whole)) => visitor.visit_i64(whole),
                _ => visitor.visit_f64(number.as_f64().unwrap_or_default()),
            },
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, BodyError> {
        match self.value {
            Value::Null => visitor.visit_none(),
            _ => visitor.visit_some(self),
        }
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, BodyError> {
        match self.value {
            Value::Null if self.rules == Rules::Go => visitor.visit_str(""),
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        field_names: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, BodyError> {
        let mut fields = self.fields(name, field_names, &visitor)?;
        visitor.visit_map(&mut fields)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        name: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, BodyError> {
        match (self.value, self.rules) {
            (Value::String(word), Rules::Go) => {
                visitor.visit_enum(variant_for_word(name, variants, &word)?.into_deserializer())
            }
            (value, _) => value
                .deserialize_enum(name, variants, visitor)
                .map_err(de::Error::custom),
        }
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str bytes byte_buf unit
        unit_struct newtype_struct seq tuple tuple_struct map identifier ignored_any
    }
}

fn elements<'de>(items: Vec<Value>, rules: Rules) -> impl de::SeqAccess<'de, Error = BodyError> {
    SeqDeserializer::new(items.into_iter().map(move |value| Decoder { value, rules }))
}

/// Iterates over the entries of an object.
struct Entries {
    remaining: serde_json::map::IntoIter,
    current_key: String,
    current_value: Value,
    rules: Rules,
}

impl Entries {
    fn new(fields: Map<String, Value>, rules: Rules) -> Self {
        Self {
            remaining: fields.into_iter(),
            current_key: String::new(),
            current_value: Value::Null,
            rules,
        }
    }

    /// Goes to the next entry, and returns its key.
    #[inline(never)]
    fn advance(&mut self) -> Option<&str> {
        (self.current_key, self.current_value) = self.remaining.next()?;
        Some(&self.current_key)
    }
}

impl<'de> de::MapAccess<'de> for Entries {
    type Error = BodyError;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, BodyError> {
        match self.advance() {
            Some(key) => seed.deserialize(key.into_deserializer()).map(Some),
            None => Ok(None),
        }
    }

    #[inline(never)]
    fn next_value_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<T::Value, BodyError> {
        seed.deserialize(Decoder {
            value: self.current_value.take(),
            rules: self.rules,
        })
    }
}

/// The variant of an enum that the engine takes a word for.
#[inline(never)]
fn variant_for_word<'v>(
    enum_name: &str,
    variants: &[&'v str],
    word: &str,
) -> Result<&'v str, BodyError> {
    let is_case_sensitive = matches!(enum_name, "FailureAction" | "UpdateOrder");
    let variant = if is_case_sensitive {
        variants.iter().find(|it| **it == word)
    } else {
        variants.iter().find(|it| it.eq_ignore_ascii_case(word))
    };

    match (variant, enum_name) {
        (Some(variant), _) => Ok(variant),
        // The engine treats unknown words as the first variant.
        (None, "PortProtocol" | "PublishMode") => Ok(variants[0]),
        (None, _) => Err(BodyError::Word(unknown_word(enum_name, word))),
    }
}

/// The given values of the fields of a struct, under their exact names.
fn known_fields(
    struct_name: &str,
    field_names: &[&str],
    given: Map<String, Value>,
) -> Map<String, Value> {
    let mut fields = Map::new();
    for (key, value) in given {
        let is_zero = value.is_null() || value == "";
        if let Some(field) = field_names.iter().find(|it| it.eq_ignore_ascii_case(&key))
            && !is_zero
        {
            fields.insert((*field).to_owned(), value);
        }
    }

    if struct_name == "UpdateConfig" {
        // Without `Parallelism`, all tasks are updated at once. `Monitor: 0` means the default.
        fields.entry("Parallelism").or_insert(Value::from(0));
        if fields.get("Monitor").and_then(Value::as_u64) == Some(0) {
            fields.remove("Monitor");
        }
    }
    fields
}

fn wrong_type(value: &Value, expected: &dyn de::Expected) -> BodyError {
    let unexpected = match value {
        Value::Null => Unexpected::Unit,
        Value::Bool(value) => Unexpected::Bool(*value),
        Value::Number(number) => number
            .as_i64()
            .map_or(Unexpected::Other("number"), Unexpected::Signed),
        Value::String(text) => Unexpected::Str(text),
        Value::Array(_) => Unexpected::Seq,
        Value::Object(_) => Unexpected::Map,
    };
    de::Error::invalid_type(unexpected, expected)
}

/// The engine's error message for an unknown word.
fn unknown_word(kind: &str, word: &str) -> String {
    match kind {
        "FailureAction" => format!("unrecognized update failure action {word}"),
        "UpdateOrder" => format!("unrecognized update order {word}"),
        "EndpointMode" => format!("invalid resolution mode: {word:?}"),
        "NodeRole" => format!("invalid Role: {word:?}"),
        kind => format!("invalid {kind}: {word:?}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::state::api::{NodeSpec, ServiceSpec};
    use crate::state::model::{self, ServiceMode, UpdateOrder};

    fn spec(body: &str) -> model::ServiceSpec {
        from_body::<ServiceSpec>(body).expect("a spec").to_model()
    }

    #[test]
    fn keys_are_matched_ignoring_case() {
        let sent = r#"{"name": "web", "unknown": 1, "MODE": {"replicated": {"Replicas": 5}},
            "labels": {"Key": "", "x": null}, "TaskTemplate": null}"#;
        let spec = spec(sent);
        assert_eq!(spec.mode, ServiceMode::Replicated { replicas: 5 });
        let labels: Vec<_> = spec.annotations.labels.into_iter().collect();
        let pair = |key: &str| (key.to_owned(), String::new());
        assert_eq!(labels, [pair("Key"), pair("x")]);
    }

    #[test]
    fn empty_texts_and_zeros_mean_the_default() {
        let spec = spec(
            r#"{"UpdateConfig": {"Parallelism": 2, "Monitor": 0, "FailureAction": "", "Order": ""},
                "RollbackConfig": {"Order": "start-first"},
                "TaskTemplate": {"RestartPolicy": {"Condition": ""}},
                "EndpointSpec": {"Mode": "", "Ports": [{"Protocol": "TCP", "PublishMode": ""}]}}"#,
        );
        let update = model::UpdateConfig {
            parallelism: 2,
            ..model::UpdateConfig::default()
        };
        assert_eq!(spec.update, Some(update));
        let rollback = spec.rollback.expect("a rollback config");
        assert_eq!(
            (rollback.parallelism, rollback.order),
            (0, UpdateOrder::StartFirst)
        );
        assert_eq!(spec.task.restart, Some(model::RestartPolicy::default()));
    }

    #[test]
    fn exact_values_are_read_as_serde_json_reads_them() {
        for text in [
            r#"{"Name": "", "Labels": {"a": ""}, "UpdateConfig": {"Monitor": 0}}"#,
            r#"{"Mode": {"Global": {}}, "RollbackConfig": {"Order": "start-first"}}"#,
            r#"{"EndpointSpec": {"Ports": [{"Protocol": "udp", "TargetPort": 53}]}}"#,
            r#"{"EndpointSpec": {"Ports": [{"Protocol": "UDP"}]}}"#,
            r#"{"name": "web"}"#,
            r#"{"Labels": {"a": null}}"#,
            r#"{"TaskTemplate": null}"#,
            r#"{"Mode": {"Replicated": {"Replicas": -1}}}"#,
        ] {
            let value: Value = serde_json::from_str(text).expect("JSON");
            let expected = serde_json::from_value::<ServiceSpec>(value.clone());
            assert_eq!(from_exact_value(value).ok(), expected.ok(), "{text}");
        }
    }

    #[test]
    fn unknown_words_are_refused_as_the_engine_does() {
        let refused = |body: &str| match from_body::<ServiceSpec>(body) {
            Ok(_) => String::new(),
            Err(error) => error.to_string(),
        };
        for (body, message) in [
            (
                r#"{"UpdateConfig": {"FailureAction": "foo"}}"#,
                "unrecognized update failure action foo",
            ),
            (
                r#"{"TaskTemplate": {"RestartPolicy": {"Condition": "foo"}}}"#,
                "invalid RestartCondition: \"foo\"",
            ),
            (
                r#"{"EndpointSpec": {"Mode": "foo"}}"#,
                "invalid resolution mode: \"foo\"",
            ),
            (
                "{",
                "invalid JSON: EOF while parsing an object at line 1 column 1",
            ),
            (
                r#"{"Name": 1}"#,
                "invalid JSON: invalid type: integer `1`, expected a string",
            ),
        ] {
            assert_eq!(refused(body), message, "{body}");
        }
        let node = from_body::<NodeSpec>(r#"{"Role": "worker", "Availability": "foo"}"#);
        assert_eq!(
            node,
            Err(BodyError::Word("invalid Availability: \"foo\"".to_owned()))
        );
    }
}

//! Values that a file may write in several forms, such as a mapping or a list of `KEY=VALUE`.

use std::fmt;
use std::marker::PhantomData;

use serde::Deserialize;
use serde::de::{self, Deserializer, IntoDeserializer as _, SeqAccess, Visitor};

use crate::base::collections::BTreeMap;

/// A newtype with this name lets its visitor see the form of a node: a scalar arrives as the text
/// that was written, a list as a sequence, and a mapping as the content of the newtype. Unlike with
/// `deserialize_any`, a struct that is read from that content keeps its rules for unknown keys.
pub(crate) const ANY_FORM: &str = "AnyForm";

/// The forms that [`one_or_list`] takes, for a schema.
#[cfg(feature = "schema")]
#[derive(schemars::JsonSchema)]
#[schemars(untagged, inline, description = "")]
#[expect(dead_code, reason = "only its schema is used")]
pub(crate) enum OneOrList<T> {
    List(Vec<T>),
    One(T),
}

/// The forms that [`mapping_or_list`] takes, for a schema.
#[cfg(feature = "schema")]
#[derive(schemars::JsonSchema)]
#[schemars(untagged, inline, description = "")]
#[expect(dead_code, reason = "only its schema is used")]
pub(crate) enum MappingOrList {
    Mapping(BTreeMap<String, String>),
    List(Vec<String>),
}

/// Reads a list of words, or a single word in its place.
pub(crate) fn one_or_list<'de, D, T>(deserializer: D) -> Result<Vec<T>, D::Error>
where
    D: Deserializer<'de>,
    T: Deserialize<'de>,
{
    struct Reader<T>(PhantomData<T>);

    impl<'de, T: Deserialize<'de>> Visitor<'de> for Reader<T> {
        type Value = Vec<T>;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a list")
        }

        fn visit_str<E: de::Error>(self, text: &str) -> Result<Vec<T>, E> {
            T::deserialize(text.into_deserializer()).map(|only| vec![only])
        }

        fn visit_seq<A: SeqAccess<'de>>(self, list: A) -> Result<Vec<T>, A::Error> {
            Vec::deserialize(de::value::SeqAccessDeserializer::new(list))
        }

        fn visit_newtype_struct<D: Deserializer<'de>>(self, other: D) -> Result<Vec<T>, D::Error> {
            Vec::deserialize(other)
        }
    }

    deserializer.deserialize_newtype_struct(ANY_FORM, Reader(PhantomData))
}

/// Reads a mapping of texts, or a list of `KEY=VALUE` as stack files have it. The value is `None`
/// for an entry of the list that is only a key.
pub(crate) fn mapping_or_list<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<(String, Option<String>)>, D::Error> {
    struct Reader;

    impl<'de> Visitor<'de> for Reader {
        type Value = Vec<(String, Option<String>)>;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a mapping, or a list of KEY=VALUE")
        }

        fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Self::Value, A::Error> {
            let mut entries = Vec::new();
            while let Some(entry) = list.next_element::<String>()? {
                let (key, value) = match entry.split_once('=') {
                    Some((key, value)) => (key, Some(value.to_owned())),
                    None => (entry.as_str(), None),
                };
                if key.is_empty() {
                    return Err(de::Error::custom("an entry has no key\nwrite `KEY=VALUE`"));
                }
                entries.push((key.to_owned(), value));
            }
            Ok(entries)
        }

        fn visit_newtype_struct<D: Deserializer<'de>>(
            self,
            mapping: D,
        ) -> Result<Self::Value, D::Error> {
            let entries = BTreeMap::<String, String>::deserialize(mapping)?.into_iter();
            Ok(entries.map(|(key, value)| (key, Some(value))).collect())
        }
    }

    deserializer.deserialize_newtype_struct(ANY_FORM, Reader)
}

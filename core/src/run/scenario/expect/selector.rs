//! Selectors: the lists, patterns and labels with which a claim names several services or nodes.

use std::fmt;

use serde::de::value::SeqAccessDeserializer;
use serde::de::{self, Deserializer, SeqAccess, Visitor};
use serde::{Deserialize, Serialize, Serializer};

use super::engine_labels;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::shell::matches_pattern;
use crate::state::model::{Node, NodeRole, Service};

/// Selects every service or node that one of its terms matches. It has at least one term, which may
/// be empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Selector(Vec<String>);

/// One entry of a selector.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SelectorTerm<'s> {
    Name(&'s str),
    Pattern(&'s str),
    /// A key, and a pattern for its value.
    Label(&'s str, &'s str),
}

impl Selector {
    /// Reads terms that are separated by commas.
    pub(crate) fn parse(text: &str) -> Self {
        Self(text.split(',').map(|it| it.trim().to_owned()).collect())
    }

    pub(crate) fn terms(&self) -> impl Iterator<Item = SelectorTerm<'_>> {
        self.0.iter().map(|it| SelectorTerm::parse(it))
    }

    /// Returns the terms that are plain names.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.terms().filter_map(|term| match term {
            SelectorTerm::Name(name) => Some(name),
            _ => None,
        })
    }

    /// Returns the name if the selector has nothing else.
    pub(crate) fn single_name(&self) -> Option<&str> {
        if self.0.len() == 1 {
            self.names().next()
        } else {
            None
        }
    }
}

impl<'s> SelectorTerm<'s> {
    fn parse(text: &'s str) -> Self {
        match text.split_once("==").or_else(|| text.split_once('=')) {
            Some((key, value)) => Self::Label(key.trim(), value.trim()),
            None if text.contains(['*', '?', '[']) => Self::Pattern(text),
            None => Self::Name(text),
        }
    }

    /// Whether the term matches by the name alone. A label never does.
    pub(crate) fn matches_name(self, name: &str) -> bool {
        match self {
            Self::Name(term) => term == name,
            Self::Pattern(pattern) => pattern == "*" || matches_pattern(pattern, name),
            Self::Label(..) => false,
        }
    }
}

/// The terms of a selector, arranged so that a long list takes hardly longer to match than a short
/// one.
#[derive(Clone, Debug)]
pub(crate) struct SelectorIndex {
    /// By the key of the label, or under `None` for names. Each list is in the order of `prefix`.
    by_key: FlatMap<Option<String>, Vec<IndexedTerm>>,
}

#[derive(Clone, Debug)]
struct IndexedTerm {
    /// What every matching text begins with.
    prefix: String,
    /// None if only `prefix` itself matches.
    pattern: Option<String>,
    /// The term's position in the selector.
    position: usize,
}

impl IndexedTerm {
    fn from_name(name: &str, position: usize) -> Self {
        Self {
            prefix: name.to_owned(),
            pattern: None,
            position,
        }
    }

    fn from_pattern(pattern: &str, position: usize) -> Self {
        match pattern.find(['*', '?', '[', '\\']) {
            Some(wildcard_at) => Self {
                prefix: pattern[..wildcard_at].to_owned(),
                pattern: Some(pattern.to_owned()),
                position,
            },
            None => Self::from_name(pattern, position),
        }
    }

    /// Whether the term matches a text that is known to begin with its prefix.
    fn matches(&self, text: &str) -> bool {
        match &self.pattern {
            Some(pattern) => pattern == "*" || matches_pattern(pattern, text),
            None => self.prefix.len() == text.len(),
        }
    }
}

impl SelectorIndex {
    pub(crate) fn new<'t>(terms: impl Iterator<Item = SelectorTerm<'t>>) -> Self {
        let mut by_key: FlatMap<_, Vec<_>> = FlatMap::new();
        for (position, term) in terms.enumerate() {
            let (key, indexed) = match term {
                SelectorTerm::Name(name) => (None, IndexedTerm::from_name(name, position)),
                SelectorTerm::Pattern(text) => (None, IndexedTerm::from_pattern(text, position)),
                SelectorTerm::Label(key, text) => (
                    Some(key.to_owned()),
                    IndexedTerm::from_pattern(text, position),
                ),
            };
            by_key.entry(key).or_default().push(indexed);
        }

        for terms in by_key.values_mut() {
            terms.order_by(|a, b| a.prefix.cmp(&b.prefix));
        }
        Self { by_key }
    }

    pub(crate) fn term_count(&self) -> usize {
        self.by_key.values().map(Vec::len).sum()
    }

    /// Whether a term is exactly this name.
    pub(crate) fn has_name(&self, name: &str) -> bool {
        let terms = self.by_key.get(&None).map_or(&[][..], Vec::as_slice);
        with_prefix(terms, name).any(|it| it.pattern.is_none())
    }

    pub(crate) fn selects(&self, service: &Service) -> bool {
        !self.terms_of_service(service).is_empty()
    }

    /// Returns the positions of the terms that match a service.
    pub(crate) fn terms_of_service(&self, service: &Service) -> Vec<usize> {
        let labels = &service.spec.annotations.labels;
        self.matching(service.name(), &|key| labels.get(key).map(String::as_str))
    }

    /// Returns the positions of the terms that match a node.
    pub(crate) fn terms_of_node(&self, node: &Node) -> Vec<usize> {
        self.matching(node.hostname(), &|key| match (key, node.role) {
            ("node.role", NodeRole::Manager) => Some("manager"),
            ("node.role", NodeRole::Worker) => Some("worker"),
            _ => node_label(node, key),
        })
    }

    /// Returns the positions of the terms that match an object. `label` looks up its labels.
    fn matching<'o>(&self, name: &'o str, label: &dyn Fn(&str) -> Option<&'o str>) -> Vec<usize> {
        let mut positions = Vec::new();
        for (key, terms) in &self.by_key {
            let text = match key {
                Some(key) => label(key),
                None => Some(name),
            };
            let Some(text) = text else {
                continue;
            };

            // Look up each prefix of the text, instead of trying each term.
            let prefix_ends = text.char_indices().map(|(at, _)| at).chain([text.len()]);
            for end in prefix_ends {
                let matching = with_prefix(terms, &text[..end]).filter(|term| term.matches(text));
                positions.extend(matching.map(|term| term.position));
            }
        }
        positions
    }
}

/// Returns the terms with exactly this `prefix`.
fn with_prefix<'t>(
    terms: &'t [IndexedTerm],
    prefix: &'t str,
) -> impl Iterator<Item = &'t IndexedTerm> {
    let first = terms.partition_point(|term| term.prefix.as_str() < prefix);
    terms[first..]
        .iter()
        .take_while(move |term| term.prefix == prefix)
}

/// Returns the value of a label such as `zone`, `node.labels.zone` or `engine.labels.disk`.
fn node_label<'n>(node: &'n Node, key: &str) -> Option<&'n str> {
    let labels = &node.spec.annotations.labels;
    let value = match key.strip_prefix("engine.labels.") {
        Some(key) => engine_labels(node)?.get(key),
        None => labels.get(key.strip_prefix("node.labels.").unwrap_or(key)),
    };
    value.map(String::as_str)
}

impl From<String> for Selector {
    /// Makes a selector with one term.
    fn from(term: String) -> Self {
        Self(vec![term])
    }
}

impl fmt::Display for Selector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.join(", "))
    }
}

impl fmt::Display for SelectorTerm<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Name(text) | Self::Pattern(text) => f.write_str(text),
            Self::Label(key, value) => write!(f, "{key}={value}"),
        }
    }
}

impl<'de> Deserialize<'de> for Selector {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Reader;

        impl<'de> Visitor<'de> for Reader {
            type Value = Selector;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a name, a pattern, a label such as `zone=a`, or a list of these")
            }

            fn visit_str<E: de::Error>(self, text: &str) -> Result<Selector, E> {
                Ok(Selector::parse(text))
            }

            // YAML reads an unquoted name such as `1` or `true` as a number or a boolean.
            fn visit_u64<E: de::Error>(self, name: u64) -> Result<Selector, E> {
                Ok(name.to_string().into())
            }

            fn visit_bool<E: de::Error>(self, name: bool) -> Result<Selector, E> {
                Ok(name.to_string().into())
            }

            fn visit_seq<A: SeqAccess<'de>>(self, list: A) -> Result<Selector, A::Error> {
                let terms = Vec::<String>::deserialize(SeqAccessDeserializer::new(list))?;
                Ok(Selector::parse(&terms.join(",")))
            }
        }

        deserializer.deserialize_any(Reader)
    }
}

impl Serialize for Selector {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0.as_slice() {
            [term] => serializer.serialize_str(term),
            terms => terms.serialize(serializer),
        }
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for Selector {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Selector".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "description": "A name, a pattern such as `shop_*`, a label such as `zone=a`, or a \
                            list of these. Nodes also have `node.role=manager` and \
                            `engine.labels.KEY=VALUE`. Each entry has to match something.",
            "anyOf": [
                {"type": "string"},
                {"type": "array", "items": {"type": "string"}, "minItems": 1},
            ],
        })
    }
}

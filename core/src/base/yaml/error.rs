//! Decoding errors, before they are turned into diagnostics.

use std::fmt;

use serde::de;

use super::tree::NodeId;
use crate::base::diagnostic::Code;

/// A decoding error: what went wrong and in which node.
#[derive(Debug)]
pub(super) struct Error {
    pub(super) failure: Box<DecodeFailure>,
}

#[derive(Debug)]
pub(super) struct DecodeFailure {
    pub(super) problem: DecodeProblem,
    /// The node to point at.
    pub(super) shown: Option<NodeId>,
    /// The node to drop before the next attempt.
    pub(super) culprit: Option<NodeId>,
    /// The path, from the node outwards.
    pub(super) path: Vec<Segment>,
}

/// A segment of the path from the root to a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Segment {
    /// The value of a key.
    Key(String),
    /// A list element, starting at 0.
    Index(u32),
}

#[derive(Debug)]
pub(super) enum DecodeProblem {
    /// The value has the wrong type.
    Expected(String),
    UnknownKey {
        key: String,
        expected: &'static [&'static str],
    },
    MissingKey(&'static str),
    UnknownWord {
        word: String,
        expected: &'static [&'static str],
    },
    /// The value is invalid; text after the first line break is a hint.
    Invalid(String),
}

impl DecodeProblem {
    pub(super) const fn code(&self) -> Code {
        match self {
            Self::Expected(_) => Code::WrongKind,
            Self::UnknownKey { .. } => Code::UnknownKey,
            Self::MissingKey(_) => Code::MissingKey,
            Self::UnknownWord { .. } => Code::UnknownWord,
            Self::Invalid(_) => Code::InvalidValue,
        }
    }
}

impl Error {
    pub(super) fn new(problem: DecodeProblem) -> Self {
        let failure = Box::new(DecodeFailure {
            problem,
            shown: None,
            culprit: None,
            path: Vec::new(),
        });
        Self { failure }
    }

    #[inline(never)]
    pub(super) fn expected(what: &dyn fmt::Display) -> Self {
        Self::new(DecodeProblem::Expected(what.to_string()))
    }

    /// Sets the node, unless an inner one is already known.
    #[inline(never)]
    pub(super) fn at(mut self, node: NodeId) -> Self {
        self.failure.shown.get_or_insert(node);
        self.failure.culprit.get_or_insert(node);
        self
    }

    /// Points at an invalid key. Its value is the culprit, because dropping that drops the entry.
    pub(super) fn at_key(mut self, key: NodeId, value: NodeId) -> Self {
        self.failure.shown = Some(key);
        self.failure.culprit = Some(value);
        self
    }

    /// Extends the path by the next segment towards the root.
    #[inline(never)]
    pub(super) fn below(mut self, segment: Segment) -> Self {
        self.failure.path.push(segment);
        self
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.failure.problem {
            DecodeProblem::Expected(what) => write!(f, "expected {what}"),
            DecodeProblem::UnknownKey { key, .. } => write!(f, "unknown key `{key}`"),
            DecodeProblem::MissingKey(key) => write!(f, "the key `{key}` is missing"),
            DecodeProblem::UnknownWord { word, .. } => write!(f, "unknown value `{word}`"),
            DecodeProblem::Invalid(message) => f.write_str(message),
        }
    }
}

impl std::error::Error for Error {}

impl de::Error for Error {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Self::new(DecodeProblem::Invalid(message.to_string()))
    }

    fn invalid_type(_: de::Unexpected<'_>, expected: &dyn de::Expected) -> Self {
        Self::expected(&expected)
    }

    fn invalid_value(_: de::Unexpected<'_>, expected: &dyn de::Expected) -> Self {
        Self::expected(&expected)
    }

    fn unknown_variant(variant: &str, expected: &'static [&'static str]) -> Self {
        Self::new(DecodeProblem::UnknownWord {
            word: variant.to_owned(),
            expected,
        })
    }

    fn unknown_field(field: &str, expected: &'static [&'static str]) -> Self {
        Self::new(DecodeProblem::UnknownKey {
            key: field.to_owned(),
            expected,
        })
    }

    fn missing_field(field: &'static str) -> Self {
        Self::new(DecodeProblem::MissingKey(field))
    }
}

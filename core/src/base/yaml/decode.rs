//! Decoding that reports several errors: invalid values are dropped and the rest is tried again.

use serde::de::DeserializeOwned;

use super::de::{NodeDeserializer, UnknownKeyErrors};
use super::error::{DecodeFailure, DecodeProblem, Segment};
use super::scalar::{Scalar, shorten};
use super::tree::{NodeRef, YamlDocument};
use crate::base::diagnostic::{Code, Diagnostic, Diagnostics, Span, nearest, quoted_list};

/// Maximum number of attempts, and so of invalid values reported at once.
const ATTEMPTS_MAX: usize = 25;

/// A key that the decoded type does not have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct UnknownKey {
    /// The path of the mapping, such as `cluster.nodes[1]`; empty for the root.
    pub path: String,
    /// The key.
    pub key: String,
    /// The position of the key.
    pub span: Span,
}

impl YamlDocument<'_> {
    /// Decodes the document as a `T`. Invalid values are reported and dropped, both from the result
    /// and from this tree, so that the two stay consistent. None if a required value is invalid.
    pub(crate) fn decode<T: DeserializeOwned>(
        &mut self,
        diagnostics: &mut Diagnostics,
    ) -> Option<T> {
        self.decode_with(diagnostics, &mut Self::report)
    }

    /// Like [`Self::decode`], but returns unknown keys instead of reporting them.
    pub(crate) fn decode_known<T: DeserializeOwned>(
        &mut self,
        diagnostics: &mut Diagnostics,
    ) -> (Option<T>, Vec<UnknownKey>) {
        let mut unknown_keys = Vec::new();
        let value = self.decode_with(diagnostics, &mut |document, failure, diagnostics| {
            if let DecodeProblem::UnknownKey { key, .. } = &failure.problem {
                unknown_keys.push(UnknownKey {
                    path: format_path(&failure.path),
                    key: key.clone(),
                    span: document.shown_node(failure).span(),
                });
            } else {
                document.report(failure, diagnostics);
            }
        });
        (value, unknown_keys)
    }

    /// Decodes the document again and again, each time without the value that failed before. Passes
    /// each failure to `report`. Gives up if a value cannot be dropped, or after [`ATTEMPTS_MAX`].
    fn decode_with<T: DeserializeOwned>(
        &mut self,
        diagnostics: &mut Diagnostics,
        report: &mut dyn FnMut(&Self, &DecodeFailure, &mut Diagnostics),
    ) -> Option<T> {
        let mut last_invalid = self.root;
        for _ in 0..ATTEMPTS_MAX {
            // Unknown keys do not end an attempt, so any number of them is found at once.
            let unknown_keys = UnknownKeyErrors::default();
            let result = T::deserialize(NodeDeserializer {
                node: self.root(),
                unknown_keys: &unknown_keys,
            });
            for error in unknown_keys.into_inner() {
                report(self, &error.failure, diagnostics);
                self.drop_culprit(&error.failure);
            }

            let failure = match result {
                Ok(value) => return Some(value),
                Err(error) => error.failure,
            };
            report(self, &failure, diagnostics);
            last_invalid = failure.shown.unwrap_or(last_invalid);
            if !self.drop_culprit(&failure) {
                return None;
            }
        }

        let span = self.node(last_invalid).span();
        let message = format!("stopped after {ATTEMPTS_MAX} invalid values; there may be more");
        diagnostics.push(Diagnostic::new(Code::Limit, span, message));
        None
    }

    /// Drops the invalid value. Returns false if that is impossible or was done before.
    fn drop_culprit(&mut self, failure: &DecodeFailure) -> bool {
        match failure.culprit {
            Some(id) if id != self.root && !self.nodes[id as usize].dropped => {
                self.nodes[id as usize].dropped = true;
                true
            }
            _ => false,
        }
    }

    fn shown_node(&self, failure: &DecodeFailure) -> NodeRef<'_> {
        self.node(failure.shown.unwrap_or(self.root))
    }

    fn report(&self, failure: &DecodeFailure, diagnostics: &mut Diagnostics) {
        let node = self.shown_node(failure);
        let mut span = node.span();
        if let DecodeProblem::MissingKey(key) = &failure.problem {
            // The key only seems to be missing if its value was reported and dropped.
            if node.has_dropped(key) {
                return;
            }
            // Underline only the start of the mapping.
            let start = span.start as usize;
            span = self.source.span(start..start + 1);
        }
        diagnostics.push(to_diagnostic(failure, node, span));
    }
}

/// Puts a failure at `node` into words.
fn to_diagnostic(failure: &DecodeFailure, node: NodeRef<'_>, span: Span) -> Diagnostic {
    let prefix = message_prefix(&failure.path);
    let diagnostic =
        |message: &str| Diagnostic::new(failure.problem.code(), span, format!("{prefix}{message}"));

    match &failure.problem {
        DecodeProblem::Expected(expected) => {
            let found = node.describe();
            diagnostic(&format!("expected {expected}, found {found}"))
                .maybe_help(type_hint(expected, node))
        }
        DecodeProblem::UnknownKey { key, expected } => {
            diagnostic(&format!("unknown key `{key}`")).help(spelling_hint(key, expected))
        }
        DecodeProblem::UnknownWord { word, expected } => {
            diagnostic(&format!("unknown value `{word}`")).help(spelling_hint(word, expected))
        }
        DecodeProblem::MissingKey(key) => diagnostic(&format!("the key `{key}` is missing")),
        DecodeProblem::Invalid(text) => match text.split_once('\n') {
            Some((message, hint)) => diagnostic(message).help(hint),
            None => diagnostic(text),
        },
    }
}

/// Suggests the expected word that is similar to an unknown one, or else lists them all.
fn spelling_hint(word: &str, expected: &[&str]) -> String {
    match nearest(word, expected.iter().copied()) {
        Some(similar) => format!("did you mean `{similar}`?"),
        None => format!("expected {}", quoted_list(expected.iter().copied())),
    }
}

/// The types for which YAML has a common mistake.
#[derive(Clone, Copy)]
enum ExpectedScalar {
    Boolean,
    WholeNumber,
    Text,
}

impl ExpectedScalar {
    /// Recognises a type by its description, which is all that serde passes on from a visitor.
    fn from_description(description: &str) -> Option<Self> {
        if description.contains("`true`") {
            Some(Self::Boolean)
        } else if description.starts_with("a whole number") {
            Some(Self::WholeNumber)
        } else if description == "text" {
            Some(Self::Text)
        } else {
            None
        }
    }
}

/// A hint for a scalar that its author probably took for one of the `expected` type. A text is
/// judged in the shortened form that the message shows.
fn type_hint(expected: &str, node: NodeRef<'_>) -> Option<String> {
    match (ExpectedScalar::from_description(expected)?, node.scalar()?) {
        (ExpectedScalar::Boolean, Scalar::Text(text)) => {
            let boolean = yaml_1_1_boolean(&shorten(text))?;
            Some(format!("did you mean `{boolean}`?"))
        }
        (ExpectedScalar::WholeNumber, Scalar::Text(text)) if is_whole_number(&shorten(text)) => {
            Some("write it without quotes and leading zeros".to_owned())
        }
        (ExpectedScalar::Text, Scalar::Null) => Some("write \"\" for an empty text".to_owned()),
        _ => None,
    }
}

/// The value of a word that is a boolean in YAML 1.1, but a text in YAML 1.2.
fn yaml_1_1_boolean(word: &str) -> Option<bool> {
    match word.to_ascii_lowercase().as_str() {
        "yes" | "on" | "y" => Some(true),
        "no" | "off" | "n" => Some(false),
        _ => None,
    }
}

/// Whether a text is a whole number, apart from backticks at its end.
fn is_whole_number(text: &str) -> bool {
    text.trim_end_matches('`').parse::<u64>().is_ok()
}

/// The path as a message prefix, such as `` `cluster.nodes[1].cpus`: ``; empty for the root.
fn message_prefix(path: &[Segment]) -> String {
    match format_path(path).as_str() {
        "" => String::new(),
        path => format!("`{path}`: "),
    }
}

/// The path as text, such as `cluster.nodes[1].cpus`.
fn format_path(path: &[Segment]) -> String {
    let mut text = String::new();
    for segment in path.iter().rev() {
        match segment {
            Segment::Key(key) => {
                if !text.is_empty() {
                    text.push('.');
                }
                text.push_str(key);
            }
            Segment::Index(index) => text.extend(["[", &index.to_string(), "]"]),
        }
    }
    text
}

//! Decoding that reports several errors: invalid values are dropped and the rest is tried again.

use serde::de::DeserializeOwned;

use super::de::{Asides, NodeDeserializer};
use super::error::{DecodeFailure, DecodeProblem, Error, Segment};
use super::tree::{NodeId, YamlDocument, YamlKind};
use crate::base::diagnostic::{Code, Diagnostic, Diagnostics, Span, nearest, quoted_list};

/// Maximum number of attempts, and so of invalid values reported at once.
const ATTEMPTS_MAX: usize = 25;

/// A key that the decoded type does not have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownKey {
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
    pub fn decode<T: DeserializeOwned>(&mut self, diagnostics: &mut Diagnostics) -> Option<T> {
        self.decode_with(diagnostics, &mut Self::report)
    }

    /// Like [`Self::decode`], but returns unknown keys instead of reporting them.
    pub fn decode_known<T: DeserializeOwned>(
        &mut self,
        diagnostics: &mut Diagnostics,
    ) -> (Option<T>, Vec<UnknownKey>) {
        let mut unknown = Vec::new();
        let value =
            self.decode_with(
                diagnostics,
                &mut |document, failure, diagnostics| match &failure.what {
                    DecodeProblem::UnknownKey { key, .. } => unknown.push(UnknownKey {
                        path: path_of(&failure.path),
                        key: key.clone(),
                        span: document.node(failure.shown.unwrap_or(document.root)).span(),
                    }),
                    _ => document.report(failure, diagnostics),
                },
            );
        (value, unknown)
    }

    fn decode_with<T: DeserializeOwned>(
        &mut self,
        diagnostics: &mut Diagnostics,
        report: &mut dyn FnMut(&Self, &DecodeFailure, &mut Diagnostics),
    ) -> Option<T> {
        let mut last = self.root;
        for _ in 0..ATTEMPTS_MAX {
            let asides = Asides::default();
            let result = T::deserialize(NodeDeserializer {
                node: self.root(),
                asides: &asides,
            });
            for aside in asides.into_inner() {
                report(self, &aside.0, diagnostics);
                self.drop_culprit(&aside);
            }
            match result {
                Ok(value) => return Some(value),
                Err(error) => {
                    report(self, &error.0, diagnostics);
                    last = error.0.shown.unwrap_or(last);
                    if !self.drop_culprit(&error) {
                        return None;
                    }
                }
            }
        }
        let message = format!("stopped after {ATTEMPTS_MAX} invalid values; there may be more");
        diagnostics.push(Diagnostic::new(
            Code::Limit,
            self.node(last).span(),
            message,
        ));
        None
    }

    /// Drops the invalid value, if that is possible and was not done before.
    fn drop_culprit(&mut self, error: &Error) -> bool {
        match error.0.culprit {
            Some(id) if id != self.root && !self.nodes[id as usize].dropped => {
                self.nodes[id as usize].dropped = true;
                true
            }
            _ => false,
        }
    }

    fn report(&self, failure: &DecodeFailure, diagnostics: &mut Diagnostics) {
        let shown = self.node(failure.shown.unwrap_or(self.root));
        let code = failure.what.code();
        let path = path_text(&failure.path);
        let (message, help) = match &failure.what {
            DecodeProblem::Expected(expected) => {
                let found = shown.describe();
                let message = format!("{path}expected {expected}, found {found}");
                (message, help_with_kind(expected, &found))
            }
            DecodeProblem::UnknownKey { key, known } => {
                let help = match nearest(key, known.iter().copied()) {
                    Some(near) => format!("did you mean `{near}`?"),
                    None => format!("expected {}", quoted_list(known.iter().copied())),
                };
                (format!("{path}unknown key `{key}`"), Some(help))
            }
            DecodeProblem::UnknownWord { word, known } => {
                let help = match nearest(word, known.iter().copied()) {
                    Some(near) => format!("did you mean `{near}`?"),
                    None => format!("expected {}", quoted_list(known.iter().copied())),
                };
                (format!("{path}unknown value `{word}`"), Some(help))
            }
            DecodeProblem::MissingKey(key) => {
                if self.was_dropped(shown.id, key) {
                    return;
                }
                (format!("{path}the key `{key}` is missing"), None)
            }
            DecodeProblem::Invalid(text) => {
                let (message, help) = match text.split_once('\n') {
                    Some((message, help)) => (message, Some(help.to_owned())),
                    None => (text.as_str(), None),
                };
                (format!("{path}{message}"), help)
            }
        };
        let mut span = shown.span();
        if code == Code::MissingKey {
            // Underline only the start of the mapping.
            span = self
                .source
                .span(span.start as usize..span.start as usize + 1);
        }
        diagnostics.push(Diagnostic::new(code, span, message).maybe_help(help));
    }

    /// Whether a key only seems to be missing because its value was reported and dropped.
    fn was_dropped(&self, map: NodeId, key: &str) -> bool {
        let YamlKind::Map(entries) = &self.nodes[map as usize].kind else {
            return false;
        };
        entries.iter().any(|entry| {
            self.nodes[entry.value as usize].dropped && self.node(entry.key).text() == Some(key)
        })
    }
}

/// Hints for scalars whose type differs from what the author probably expected.
fn help_with_kind(expected: &str, found: &str) -> Option<String> {
    if expected.contains("`true`") {
        let word = found.strip_prefix("the text `")?.strip_suffix('`')?;
        let meant = match word.to_ascii_lowercase().as_str() {
            "yes" | "on" | "y" => "true",
            "no" | "off" | "n" => "false",
            _ => return None,
        };
        return Some(format!("did you mean `{meant}`?"));
    }
    if expected.starts_with("a whole number")
        && let Some(text) = found.strip_prefix("the text `")
        && text.trim_end_matches('`').parse::<u64>().is_ok()
    {
        return Some("write it without quotes and leading zeros".to_owned());
    }
    (expected == "text" && found == "nothing").then(|| "write \"\" for an empty text".to_owned())
}

/// The path as a message prefix, such as `` `cluster.nodes[1].cpus`: ``; empty for the root.
fn path_text(path: &[Segment]) -> String {
    match path_of(path).as_str() {
        "" => String::new(),
        path => format!("`{path}`: "),
    }
}

/// The path as text, such as `cluster.nodes[1].cpus`.
fn path_of(path: &[Segment]) -> String {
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

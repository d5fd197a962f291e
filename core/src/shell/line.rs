//! A command line that is parsed once and then passed along.

use std::sync::Arc;

use super::parse::{SyntaxError, parse_script};
use super::syntax::{Item, ListOperator, Part, PartKind, Script};
use super::words::simple_words;
use crate::base::classified::Classified;

/// A command line: its text, and the parsed script or the syntax error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    pub(super) text: Arc<str>,
    pub(super) script: Result<Arc<Script>, Classified<SyntaxError>>,
}

impl Line {
    /// Parses a line. A text with a syntax error is a line too: the shell reports the error when it
    /// runs.
    pub fn new(text: impl Into<Arc<str>>) -> Self {
        let text = text.into();
        let script = parse_script(&text).map(Arc::new);
        Self { text, script }
    }

    /// The line as it was typed.
    pub fn text(&self) -> &Arc<str> {
        &self.text
    }

    /// The parsed script, or the syntax error.
    pub fn script(&self) -> Result<&Arc<Script>, &SyntaxError> {
        self.parsed().map_err(|it| &it.error)
    }

    /// The same with the kind of the error.
    pub(crate) fn parsed(&self) -> Result<&Arc<Script>, &Classified<SyntaxError>> {
        self.script.as_ref()
    }

    /// Its words, if it is one command of which a shell expands nothing.
    pub(crate) fn plain_words(&self) -> Option<Vec<String>> {
        let is_plain = |part: &Part| match &part.kind {
            PartKind::Text(text) if !part.is_quoted => {
                let has_braces = text.contains('{') && (text.contains(',') || text.contains(".."));
                !has_braces && !text.contains(['*', '?', '[', '~'])
            }
            _ => true,
        };
        let words = simple_words(self.script.as_ref().ok()?)?.iter();
        let words = words.map(|word| word.literal().filter(|_| word.parts.iter().all(is_plain)));
        words.collect()
    }

    /// The pipelines of a one-line list, each with the operator before it. Anything else is
    /// returned whole.
    pub fn pipelines(&self) -> Vec<(ListOperator, Self)> {
        let items: &[Item] = self.script.as_ref().map_or(&[], |script| &script.items);
        let is_list = items.len() > 1 && !self.text.contains('\n');
        if !is_list || items.iter().any(|item| item.is_background) {
            return vec![(ListOperator::Then, self.clone())];
        }
        let alone = |item: &Item| {
            let text = &self.text[item.range.clone()];
            // A blank at the end counts only after a backslash.
            let trimmed = Some(text.trim_end_matches([' ', '\t'])).filter(|it| !it.ends_with('\\'));
            let text = trimmed.unwrap_or(text).into();
            let joint = ListOperator::Then;
            let items = vec![Item {
                joint,
                ..item.clone()
            }];
            let script = Ok(Arc::new(Script { items }));
            (item.joint, Self { text, script })
        };
        items.iter().map(alone).collect()
    }
}

impl From<&str> for Line {
    fn from(text: &str) -> Self {
        Self::new(text)
    }
}

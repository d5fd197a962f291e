//! A command line that is parsed once and then passed along.

use std::sync::Arc;

use super::parse::{SyntaxError, parse_script};
use super::syntax::{Item, ListOperator, Part, PartKind, Script, Word};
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

    /// The parsed script, or the syntax error with its kind.
    pub(crate) fn parsed(&self) -> Result<&Arc<Script>, &Classified<SyntaxError>> {
        self.script.as_ref()
    }

    /// The words of the line, if it is one command of which a shell expands nothing.
    pub(crate) fn plain_words(&self) -> Option<Vec<String>> {
        let words = simple_words(self.script.as_ref().ok()?)?;
        if words
            .iter()
            .flat_map(|word| &word.parts)
            .any(is_expandable_text)
        {
            return None;
        }
        words.iter().map(Word::literal).collect()
    }

    /// The pipelines of a one-line list, each with the operator before it. Anything else is
    /// returned whole.
    pub fn pipelines(&self) -> Vec<(ListOperator, Self)> {
        let items: &[Item] = self.script.as_ref().map_or(&[], |script| &script.items);
        let is_list = items.len() > 1 && !self.text.contains('\n');
        if !is_list || items.iter().any(|item| item.is_background) {
            return vec![(ListOperator::Then, self.clone())];
        }

        items
            .iter()
            .map(|item| (item.joint, self.pipeline_as_line(item)))
            .collect()
    }

    fn pipeline_as_line(&self, item: &Item) -> Self {
        let text = &self.text[item.range.clone()];
        // A blank at the end counts only after a backslash.
        let trimmed = text.trim_end_matches([' ', '\t']);
        let text = if trimmed.ends_with('\\') {
            text
        } else {
            trimmed
        };

        let items = vec![Item {
            joint: ListOperator::Then,
            ..item.clone()
        }];
        Self {
            text: text.into(),
            script: Ok(Arc::new(Script { items })),
        }
    }
}

/// Whether a part is unquoted text with braces, wildcards or a tilde.
fn is_expandable_text(part: &Part) -> bool {
    match &part.kind {
        PartKind::Text(text) if !part.is_quoted => {
            let has_braces = text.contains('{') && (text.contains(',') || text.contains(".."));
            has_braces || text.contains(['*', '?', '[', '~'])
        }
        _ => false,
    }
}

impl From<&str> for Line {
    fn from(text: &str) -> Self {
        Self::new(text)
    }
}

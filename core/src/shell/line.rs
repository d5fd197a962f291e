//! A command line that is parsed once and then passed along.

use std::sync::Arc;

use super::parse::{SyntaxError, parse_line, parse_script};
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
    pub(crate) fn pipelines(&self) -> Vec<(ListOperator, Self)> {
        let items: &[Item] = self.script.as_ref().map_or(&[], |script| &script.items);
        let is_list = items.len() > 1 && !self.text.contains('\n');
        if !is_list || items.iter().any(|item| item.is_background) {
            return vec![(ListOperator::Then, self.clone())];
        }
        Self::split_items(&self.text, items)
    }

    /// The pipelines of a text in which line breaks separate commands too, each with the operator
    /// before it. A line with `&` or a here-document is returned whole, and so is a text with a
    /// syntax error.
    pub(crate) fn pipelines_of_all_lines(&self) -> Vec<(ListOperator, Self)> {
        let mut pipelines = Vec::new();
        let mut unread = &*self.text;
        while !unread.is_empty() {
            let Ok((script, length)) = parse_line(unread) else {
                return vec![(ListOperator::Then, self.clone())];
            };
            let (text, later_lines) = unread.split_at(length);
            unread = later_lines;

            // The text of a here-document lies outside the range of its pipeline.
            let may_have_document = text.contains("<<") && text.trim_end().contains('\n');
            if may_have_document || script.items.iter().any(|item| item.is_background) {
                pipelines.push((ListOperator::Then, Self::new(text.trim())));
            } else {
                pipelines.extend(Self::split_items(text, &script.items));
            }
        }
        pipelines
    }

    /// Makes a line of each item of a script that was parsed from `text`.
    fn split_items(text: &str, items: &[Item]) -> Vec<(ListOperator, Self)> {
        items
            .iter()
            .map(|item| (item.joint, Self::from_item(text, item)))
            .collect()
    }

    fn from_item(text: &str, item: &Item) -> Self {
        let text = &text[item.range.clone()];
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

//! Hides the values of variables in reports, which people post on pull requests and in chats.
//!
//! A value is hidden because of where it comes from, not because of how it looks. [`KnownValues`] collects the
//! values of a scenario (`scenario`), of stack files (`stack`) and of texts that cannot be parsed (`unparsed`).
//! `values` decides how each is searched for, and `ordinary` has the words and numbers that are not. `search`
//! finds them. The [`ValueMask`] that results takes them out of a text, a document, JSON or a drawing.
//!
//! Left out: a value that a program has encoded or computed with.

mod ordinary;
mod scenario;
mod search;
mod stack;
#[cfg(test)]
mod tests;
mod unparsed;
mod values;

use std::borrow::Cow;
use std::ops::Range;

pub(crate) use stack::{StackWords, is_apart};
pub use values::KnownValues;

use super::document::{Document, DocumentPart};
use super::verdict::Verdict;
use crate::base::diagnostic::Diagnostic;
use crate::run::scenario::ParsedScenario;
use search::Needles;

/// Keys of JSON whose values are the program's own, whatever they look like.
const OWN_KEYS: [&str; 5] = ["batch", "code", "fingerprint", "job", "kind"];

type HideValues = for<'t> fn(&ValueMask, &'t str) -> Cow<'t, str>;

/// Takes values out of reports. The default hides nothing.
///
/// ```
/// use swarmlab_core::report::mask::ValueMask;
/// use swarmlab_core::scenario::ParsedScenario;
///
/// let text = "
/// cluster: {managers: 1}
/// steps: [{run: docker service create --name db -e DB_PASSWORD=hunter2 redis}]";
/// let (scenario, _) = ParsedScenario::parse(text).unwrap();
/// let mask = ValueMask::of(&scenario);
/// assert_eq!(mask.text("db refuses hunter2"), "db refuses ***");
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ValueMask {
    needles: Needles,
}

impl ValueMask {
    /// The mask for reports about a scenario.
    pub fn of(scenario: &ParsedScenario) -> Self {
        let mut values = KnownValues::default();
        values.add_scenario(scenario);
        values.mask()
    }

    /// Whether it hides nothing.
    pub fn is_empty(&self) -> bool {
        self.needles.is_empty()
    }

    /// A text with `${NAME}` for the value of a variable, and `***` for other values.
    pub fn text<'t>(&self, text: &'t str) -> Cow<'t, str> {
        Self::replaced(text, self.needles.find(text))
    }

    /// The same inside names and paths too, as the files have it that 0.3 has stored.
    pub(crate) fn text_and_names<'t>(&self, text: &'t str) -> Cow<'t, str> {
        Self::replaced(text, self.needles.find_outside(text, &[]))
    }

    fn replaced<'t>(text: &'t str, found: Vec<(Range<usize>, &str)>) -> Cow<'t, str> {
        if found.is_empty() {
            return text.into();
        }
        let (mut shown, mut from) = (String::new(), 0);
        for (place, instead) in found {
            shown.extend([&text[from..place.start], instead]);
            from = place.end;
        }
        (shown + &text[from..]).into()
    }

    /// The same in place.
    pub(crate) fn edit(&self, text: &mut String) {
        if let Cow::Owned(shown) = self.text(text) {
            *text = shown;
        }
    }

    /// Hides the values in a document, before a format wraps and escapes its texts.
    pub fn document(&self, document: &mut Document) {
        let mut texts = vec![&mut document.title, &mut document.headline];
        for case in &mut document.cases {
            texts.extend([&mut case.name, &mut case.text]);
            texts.extend(case.place.iter_mut().map(|it| &mut it.file));
        }
        for part in &mut document.parts {
            match part {
                DocumentPart::Heading(text) | DocumentPart::Paragraph(text) => texts.push(text),
                DocumentPart::List(items) => {
                    for item in items {
                        texts.extend(item.details.iter_mut().chain([&mut item.text]));
                    }
                }
                DocumentPart::Table(table) => {
                    texts.extend(table.columns.iter_mut().map(|(title, _)| title));
                    texts.extend(table.rows.iter_mut().flatten());
                }
                DocumentPart::Commands(lines) => texts.extend(lines),
                DocumentPart::Chart(chart) => {
                    texts.extend(chart.lines.iter_mut().map(|it| &mut it.name));
                }
                DocumentPart::Picture { svg, caption } => {
                    *svg = self.drawing(svg);
                    texts.push(caption);
                }
            }
        }
        for text in texts {
            self.edit(text);
        }
    }

    /// Hides the values in a verdict.
    pub fn verdict(&self, verdict: &mut Verdict) {
        verdict.edit_texts(&|text| self.edit(text));
    }

    /// A drawing in SVG with the values hidden in what it says. Its attributes and styles stay.
    pub fn drawing(&self, svg: &str) -> String {
        let parts = svg.split_inclusive('<').map(|part| match part.find('>') {
            Some(end) if !part.starts_with("style") => {
                let (tag, said) = part.split_at(end);
                Cow::Owned(format!("{tag}{}", self.text(said)))
            }
            _ => Cow::Borrowed(part),
        });
        parts.collect()
    }

    /// JSON, or lines of it, with the values hidden in its strings. All else keeps its bytes, so that stored
    /// records can pass through.
    pub fn json<'t>(&self, json: &'t str) -> Cow<'t, str> {
        self.json_with(json, Self::text)
    }

    fn json_with<'t>(&self, json: &'t str, hide: HideValues) -> Cow<'t, str> {
        if self.is_empty() {
            return json.into();
        }
        let (mut shown, mut rest, mut key) = (String::new(), json, "");
        while let Some((start, end)) = first_string(rest) {
            let (before, string) = (&rest[..start], &rest[start..end]);
            let (inner, is_key) = (&string[1..string.len() - 1], rest[end..].starts_with(':'));
            let is_own = if is_key {
                key = inner;
                // Users choose the keys of labels, which have dots.
                !inner.contains('.')
            } else {
                before.trim() == ":" && OWN_KEYS.contains(&key)
            };
            let masked = (!is_own).then(|| self.json_string(string, hide)).flatten();
            shown.extend([before, masked.as_deref().unwrap_or(string)]);
            rest = &rest[end..];
        }
        (shown + rest).into()
    }

    /// Whether stored data is the same as this, with or without its values.
    pub(crate) fn matches(&self, own: &serde_json::Value, stored: &serde_json::Value) -> bool {
        let is_stored =
            |hide: HideValues| self.json_with(&own.to_string(), hide) == stored.to_string();
        own == stored || is_stored(Self::text) || is_stored(Self::text_and_names)
    }

    /// A string of JSON with its quotes. None if it has nothing to hide.
    fn json_string(&self, string: &str, hide: HideValues) -> Option<String> {
        let text: Cow<'_, str> = if string.contains('\\') {
            serde_json::from_str::<String>(string).ok()?.into()
        } else {
            string[1..string.len() - 1].into()
        };
        let Cow::Owned(shown) = hide(self, &text) else {
            return None;
        };
        let string = serde_json::Value::from(shown).to_string();
        Some(crate::base::escape::terminal(&string).into_owned())
    }

    /// A file with a star for each byte of a value, so that the places of diagnostics still fit.
    pub fn source(&self, text: &str) -> String {
        let mut bytes = text.as_bytes().to_vec();
        for (place, _) in self.needles.find(text) {
            let in_line = bytes[place].iter_mut().filter(|it| **it != b'\n');
            in_line.for_each(|byte| *byte = b'*');
        }
        String::from_utf8_lossy(&bytes).into_owned()
    }

    /// Hides the values that a diagnostic quotes.
    pub fn diagnostic(&self, diagnostic: &mut Diagnostic) {
        let notes = diagnostic.notes.iter_mut().map(|it| &mut it.message);
        let texts = notes.chain(&mut diagnostic.help);
        for text in texts.chain([&mut diagnostic.message]) {
            self.edit(text);
        }
    }
}

/// Where the first string of some JSON begins and ends, with its quotes.
fn first_string(json: &str) -> Option<(usize, usize)> {
    let start = json.find('"')?;
    let mut is_escaped = false;
    let length = json[start + 1..].bytes().position(|byte| {
        let is_end = byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        is_end
    })?;
    Some((start, start + length + 2))
}

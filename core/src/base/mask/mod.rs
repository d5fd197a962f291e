//! Hides known values in a quoted text. `run::mask` collects the values.

mod finished;
mod search;

use std::borrow::Cow;
use std::sync::Arc;

use search::HiddenPlace;
pub(crate) use search::{Fit, Needles};

use super::diagnostic::{Diagnostic, Span};

/// Takes the values of variables out of the texts that a report quotes. The default hides nothing.
///
/// Give it to a scenario with [`set_mask`](crate::run::scenario::ParsedScenario::set_mask).
///
/// ```
/// use swarmlab_core::values::ValueMask;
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
    needles: Arc<Needles>,
}

impl ValueMask {
    /// Returns the mask for reports about a scenario.
    pub fn of(scenario: impl Into<Self>) -> Self {
        scenario.into()
    }

    pub(crate) fn new(needles: Needles) -> Self {
        Self {
            needles: Arc::new(needles.sorted()),
        }
    }

    /// Whether the mask hides nothing.
    pub fn is_empty(&self) -> bool {
        self.needles.is_empty()
    }

    /// A text with `${NAME}` for the value of a variable, and `***` for other values.
    pub fn text<'t>(&self, text: &'t str) -> Cow<'t, str> {
        Self::replaced(text, self.needles.find(text))
    }

    /// Hides values inside names and paths too, to match the files that 0.3 has stored.
    pub(crate) fn text_and_names<'t>(&self, text: &'t str) -> Cow<'t, str> {
        Self::replaced(text, self.needles.find_outside(text, &[]))
    }

    fn replaced<'t>(text: &'t str, places: Vec<HiddenPlace<'_>>) -> Cow<'t, str> {
        if places.is_empty() {
            return text.into();
        }

        let mut shown = String::new();
        let mut from = 0;
        for place in places {
            shown += &text[from..place.range.start];
            shown += place.placeholder;
            from = place.range.end;
        }
        (shown + &text[from..]).into()
    }

    /// Hides the values of a text in place.
    pub(crate) fn edit(&self, text: &mut String) {
        if let Cow::Owned(shown) = self.text(text) {
            *text = shown;
        }
    }

    /// Hides the values of a list in place. One word of a command can give away that the next is a
    /// password.
    pub(crate) fn edit_words(&self, words: &mut [&mut String]) {
        let line: String = words.iter().flat_map(|it| [it.as_str(), "\n"]).collect();
        let places = self.needles.find(&line);

        let mut start = 0;
        for word in words {
            let end = start + word.len();
            let first = places.partition_point(|place| place.range.end <= start);
            let places_in_word = places[first..]
                .iter()
                .take_while(|place| place.range.start < end)
                .map(|place| place.relative_to(start..end))
                .collect();
            **word = Self::replaced(&line[start..end], places_in_word).into_owned();
            start = end + 1;
        }
    }

    /// A file with a star for each byte of a value, so that the places of diagnostics still fit.
    pub fn source(&self, text: &str) -> String {
        let mut bytes = text.as_bytes().to_vec();
        for place in self.needles.find(text) {
            for byte in &mut bytes[place.range] {
                if *byte != b'\n' {
                    *byte = b'*';
                }
            }
        }
        String::from_utf8_lossy(&bytes).into_owned()
    }

    /// Hides the values that a diagnostic about a text quotes. Unless its lines have a value, or
    /// can bring one in with `$` or an alias, that is only what stands in quotation marks.
    pub fn diagnostic_of(&self, diagnostic: &mut Diagnostic, source: &str) {
        let may_quote_value = diagnostic
            .notes
            .iter()
            .filter_map(|note| note.span)
            .chain([diagnostic.span])
            .any(|span| self.may_have_value(source, span));
        if may_quote_value {
            return self.diagnostic(diagnostic);
        }

        for text in texts_of(diagnostic) {
            let mut places = self.needles.find(text);
            places.retain(|place| has_open_quote(&text[..place.range.start]));
            *text = Self::replaced(text, places).into_owned();
        }
    }

    /// Whether the lines of a span are unknown, have a value, or can bring one in.
    fn may_have_value(&self, source: &str, span: Span) -> bool {
        let Some(lines) = lines_of(source, span) else {
            return true;
        };
        lines.contains(['$', '*']) || !self.needles.find(lines).is_empty()
    }

    /// Hides values in all words of a diagnostic. [`Self::diagnostic_of`] keeps more of them.
    pub fn diagnostic(&self, diagnostic: &mut Diagnostic) {
        texts_of(diagnostic).for_each(|it| self.edit(it));
    }
}

/// The whole lines that a span touches, or `None` if it is not in the source.
fn lines_of(source: &str, span: Span) -> Option<&str> {
    if span.line == 0 {
        return None;
    }
    let range = span.range();
    let before = source.get(..range.start)?;
    let after = source.get(range.end..)?;

    let start = before.rfind('\n').unwrap_or(0);
    let end = range.end + after.find('\n').unwrap_or(after.len());
    source.get(start..end)
}

fn has_open_quote(text: &str) -> bool {
    ['`', '"']
        .iter()
        .any(|&quote| text.matches(quote).count() % 2 == 1)
}

fn texts_of(diagnostic: &mut Diagnostic) -> impl Iterator<Item = &mut String> {
    let notes = diagnostic.notes.iter_mut().map(|it| &mut it.message);
    notes
        .chain(&mut diagnostic.help)
        .chain([&mut diagnostic.message])
}

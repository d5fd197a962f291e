//! Hides known values in a quoted text. `run::mask` collects the values.

mod search;

use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

pub(crate) use search::{Fit, Needles};

use super::diagnostic::{Diagnostic, Span};

/// Takes the values of variables out of the texts that a report quotes. The default hides nothing.
///
/// Give it to a scenario with [`set_mask`](crate::scenario::ParsedScenario::set_mask).
///
/// ```
/// use swarmlab_core::mask::ValueMask;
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
        let (found, mut start) = (self.needles.find(&line), 0);
        for word in words {
            let end = start + word.len();
            let later = &found[found.partition_point(|it| it.0.end <= start)..];
            let own = later.iter().take_while(|it| it.0.start < end);
            let own = own.map(|(at, instead)| {
                (
                    at.start.max(start) - start..at.end.min(end) - start,
                    *instead,
                )
            });
            **word = Self::replaced(&line[start..end], own.collect()).into_owned();
            start = end + 1;
        }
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

    /// Hides the values that a diagnostic about a text quotes. Unless its lines have a value, or
    /// can bring one in with `$` or an alias, that is only what stands in quotation marks.
    pub fn diagnostic_of(&self, diagnostic: &mut Diagnostic, source: &str) {
        let lines = |span: Span| {
            let start = source.get(..span.range().start)?.rfind('\n').unwrap_or(0);
            let rest = source.get(span.range().end..).filter(|_| span.line > 0)?;
            source.get(start..span.range().end + rest.find('\n').unwrap_or(rest.len()))
        };
        let has_value = |it: &str| it.contains(['$', '*']) || !self.needles.find(it).is_empty();
        let spans = diagnostic.notes.iter().filter_map(|it| it.span);
        if spans
            .chain([diagnostic.span])
            .any(|it| lines(it).is_none_or(has_value))
        {
            return self.diagnostic(diagnostic);
        }
        for text in texts_of(diagnostic) {
            let mut found = self.needles.find(text);
            found.retain(|(place, _)| {
                ['`', '"']
                    .iter()
                    .any(|&mark| text[..place.start].matches(mark).count() % 2 == 1)
            });
            *text = Self::replaced(text, found).into_owned();
        }
    }

    /// Hides values in all words of a diagnostic. [`Self::diagnostic_of`] keeps more of them.
    pub fn diagnostic(&self, diagnostic: &mut Diagnostic) {
        texts_of(diagnostic).for_each(|it| self.edit(it));
    }
}

fn texts_of(diagnostic: &mut Diagnostic) -> impl Iterator<Item = &mut String> {
    let notes = diagnostic.notes.iter_mut().map(|it| &mut it.message);
    notes
        .chain(&mut diagnostic.help)
        .chain([&mut diagnostic.message])
}

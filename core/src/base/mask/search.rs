//! Finds many values in a text at once.

use std::ops::Range;

use crate::base::collections::StableSort as _;

/// A longer value is searched for in pieces. That bounds the work at each byte of a text, and finds
/// a value of which only a part is printed.
const NEEDLE_BYTES_MAX: usize = 64;
/// What stands around a value is compared up to this length.
const CONTEXT_BYTES_MAX: usize = 24;
/// The beginning of a value before a cut is hidden from this length on.
const CUT_BYTES_MIN: usize = 4;
/// What docker's tables end a text with that they cut.
const CUT: char = '…';
/// What stands between two words of a command: in a line, in a list of YAML, and in an array of
/// JSON.
const BETWEEN_WORDS: [char; 8] = [' ', '\t', '\n', ',', '"', '\'', '\\', '-'];
/// The word before a value is looked for up to this distance, which allows for deep indentation.
const LEAD_BYTES_MAX: usize = 128;

/// Where a needle counts as found.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fit {
    /// Anywhere, but not as a part of a public word.
    Anywhere,
    /// Only without a letter or a digit at either side.
    Word,
    /// The same, and its case has to match.
    Exact,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Needle {
    /// In lower case: docker changes the case of some values.
    lower: String,
    written: String,
    fit: Fit,
    /// The word that has to come before it; empty if any may.
    lead: String,
    /// The part of it that is a value.
    hidden: Range<usize>,
    instead: String,
}

impl Needle {
    fn follows_lead(&self, text: &str, at: usize) -> bool {
        if self.lead.is_empty() {
            return true;
        }
        let before = &text[text.ceil_char_boundary(at.saturating_sub(LEAD_BYTES_MAX))..at];
        // `inspect --pretty` repeats this before each word of a health check.
        let before = before.strip_suffix("Test = ").unwrap_or(before);
        before.trim_end_matches(BETWEEN_WORDS).ends_with(&self.lead)
    }
}

/// Texts to find. Sorted, they serve as a trie.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Needles {
    all: Vec<Needle>,
    /// For each byte, where the needles that begin with it or a later one are in `all`.
    starts: Vec<usize>,
    /// Sorted, in lower case.
    public: Vec<String>,
    /// Names and paths. No value counts as found inside one of them.
    kept: Option<Box<Self>>,
}

impl Needles {
    /// `public` is sorted and in lower case.
    pub(crate) const fn apart_from(public: Vec<String>) -> Self {
        Self {
            all: Vec::new(),
            starts: Vec::new(),
            public,
            kept: None,
        }
    }

    /// Leaves these texts whole wherever they stand.
    pub(crate) fn keep(&mut self, texts: &[String]) {
        let mut kept = Self::default();
        for text in texts {
            kept.push(text, Fit::Exact, 0..text.len(), "");
        }
        self.kept = Some(Box::new(kept.sorted()));
    }

    fn kept_places(&self, text: &str) -> Vec<Range<usize>> {
        let found = self.kept.iter().flat_map(|it| it.find_outside(text, &[]));
        found.map(|it| it.0).collect()
    }

    pub(crate) fn is_kept(&self, text: &str) -> bool {
        self.kept_places(text).contains(&(0..text.len()))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    pub(crate) fn is_public(&self, text: &str) -> bool {
        let lower = text.to_ascii_lowercase();
        self.public.binary_search(&lower).is_ok()
    }

    /// Adds a value.
    pub(crate) fn add(&mut self, value: &str, fit: Fit, instead: &str) {
        if value.len() <= NEEDLE_BYTES_MAX {
            return self.push(value, fit, 0..value.len(), instead);
        }
        let last = value.len() - NEEDLE_BYTES_MAX;
        for start in (0..last).step_by(NEEDLE_BYTES_MAX / 2).chain([last]) {
            let end = value.ceil_char_boundary(start + NEEDLE_BYTES_MAX);
            let piece = &value[value.floor_char_boundary(start)..end];
            self.push(piece, Fit::Anywhere, 0..piece.len(), instead);
        }
    }

    /// Adds a value that is hidden only between these two texts.
    pub(crate) fn add_between(&mut self, [before, value, after]: [&str; 3], instead: &str) {
        let before = before.rsplit('\n').next().unwrap_or_default();
        let from = before.ceil_char_boundary(before.len().saturating_sub(CONTEXT_BYTES_MAX));
        let after = after.split(char::is_whitespace).next().unwrap_or_default();
        let after = &after[..after.floor_char_boundary(CONTEXT_BYTES_MAX)];
        // A context that is cut in the middle of a word would never be found.
        let before = match from {
            0 => before,
            _ => before[from..].trim_start_matches(char::is_alphanumeric),
        };
        if value.len() <= NEEDLE_BYTES_MAX && before.trim().len() + after.len() > 1 {
            let hidden = before.len()..before.len() + value.len();
            let text = format!("{before}{value}{after}");
            self.push(&text, Fit::Exact, hidden, instead);
        }
    }

    /// Adds a value that is hidden only after the last word of `before`, however the two are quoted
    /// or laid out.
    pub(crate) fn add_after_word(&mut self, before: &str, value: &str, instead: &str) {
        let before = before.trim_end_matches(BETWEEN_WORDS);
        let lead = before
            .rsplit(char::is_whitespace)
            .next()
            .unwrap_or_default();
        if lead.len() > 1 && (1..=NEEDLE_BYTES_MAX).contains(&value.len()) {
            self.push(value, Fit::Anywhere, 0..value.len(), instead);
            if let Some(needle) = self.all.last_mut() {
                lead.clone_into(&mut needle.lead);
            }
        }
    }

    fn push(&mut self, text: &str, fit: Fit, hidden: Range<usize>, instead: &str) {
        if !hidden.is_empty() {
            self.all.push(Needle {
                lower: text.to_ascii_lowercase(),
                written: text.to_owned(),
                fit,
                lead: String::new(),
                hidden,
                instead: instead.to_owned(),
            });
        }
    }

    /// Makes it ready to search. Of equal needles, the one that was added first counts.
    pub(crate) fn sorted(mut self) -> Self {
        fn key(it: &Needle) -> (&str, Fit, &str, usize, &str) {
            let written = if it.fit == Fit::Exact {
                &*it.written
            } else {
                ""
            };
            (&it.lower, it.fit, written, it.hidden.start, &it.lead)
        }
        self.all.order_by(|a, b| key(a).cmp(&key(b)));
        self.all.dedup_by(|a, b| key(a) == key(b));
        let start_of = |byte| {
            let is_earlier = |it: &Needle| u16::from(it.lower.as_bytes()[0]) < byte;
            self.all.partition_point(is_earlier)
        };
        self.starts = (0..=256).map(start_of).collect();
        self
    }

    /// The places to hide, in order and apart, each with what to show instead.
    pub(crate) fn find(&self, text: &str) -> Vec<(Range<usize>, &str)> {
        let found = self.find_outside(text, &[]);
        if found.is_empty() {
            return found;
        }
        self.find_outside(text, &self.kept_places(text))
    }

    /// The same without the needles that lie inside one of the places `kept`, which are in order
    /// and apart.
    pub(crate) fn find_outside(
        &self,
        text: &str,
        kept: &[Range<usize>],
    ) -> Vec<(Range<usize>, &str)> {
        let mut found = Vec::new();
        if self.all.is_empty() {
            return found;
        }
        for (at, _) in text.char_indices() {
            let before = kept[..kept.partition_point(|it| it.start <= at)].last();
            self.find_at(text, at, before.map_or(0, |it| it.end), &mut found);
        }
        found.order_by_key(|(place, _)| (place.start, usize::MAX - place.end));
        found.dedup_by(|(next, _), (place, _)| {
            let overlaps = next.start < place.end;
            place.end = place.end.max(if overlaps { next.end } else { 0 });
            overlaps
        });
        found
    }

    /// A needle counts only if it ends after `kept_end`.
    fn find_at<'n>(
        &'n self,
        text: &str,
        at: usize,
        kept_end: usize,
        found: &mut Vec<(Range<usize>, &'n str)>,
    ) {
        let bytes = &text.as_bytes()[at..];
        let first = usize::from(bytes[0].to_ascii_lowercase());
        let (mut left, mut length) = (&self.all[self.starts[first]..self.starts[first + 1]], 1);
        while !left.is_empty() {
            let (ended, longer) =
                left.split_at(left.partition_point(|it| it.lower.len() == length));
            for needle in ended
                .iter()
                .filter(|it| at + length > kept_end && self.fits(it, text, at))
            {
                let hidden = at + needle.hidden.start..at + needle.hidden.end;
                found.push((hidden, &needle.instead));
            }
            let is_cut = length >= CUT_BYTES_MIN
                && text
                    .get(at + length..)
                    .is_some_and(|it| it.starts_with(CUT));
            let cut = longer
                .iter()
                .filter(|it| it.hidden.start < length && it.follows_lead(text, at));
            if is_cut && let Some(needle) = cut.min_by_key(|it| it.hidden.start) {
                let end = at + length.min(needle.hidden.end);
                found.push((at + needle.hidden.start..end, &needle.instead));
            }
            let Some(next) = bytes.get(length).map(u8::to_ascii_lowercase) else {
                return;
            };
            let from = longer.partition_point(|it| it.lower.as_bytes()[length] < next);
            let to = longer.partition_point(|it| it.lower.as_bytes()[length] <= next);
            (left, length) = (&longer[from..to], length + 1);
        }
    }

    /// Whether a needle that is at this place counts there.
    fn fits(&self, needle: &Needle, text: &str, at: usize) -> bool {
        let (bytes, end) = (text.as_bytes(), at + needle.lower.len());
        // How far the word goes on at each side.
        let is_of_word = |it: &&u8| it.is_ascii_alphanumeric();
        let before = bytes[..=at].iter().rev().take(NEEDLE_BYTES_MAX);
        let after = bytes[end - 1..].iter().take(NEEDLE_BYTES_MAX);
        let before = before.take_while(is_of_word).count().saturating_sub(1);
        let after = after.take_while(is_of_word).count().saturating_sub(1);
        let is_word = before + after == 0;
        match needle.fit {
            _ if !needle.follows_lead(text, at) => false,
            Fit::Anywhere => is_word || !self.is_public(&text[at - before..end + after]),
            Fit::Word => is_word,
            Fit::Exact => is_word && text[at..end] == needle.written,
        }
    }
}

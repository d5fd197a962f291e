//! Finds many values in a text at once.

use std::cmp::Reverse;
use std::ops::Range;

use crate::base::collections::StableSort as _;

/// A longer value is searched for in pieces. That bounds the work at each byte of a text, and finds
/// a value of which only a part is printed.
const NEEDLE_BYTES_MAX: usize = 64;
/// What stands around a value is compared up to this length.
const CONTEXT_BYTES_MAX: usize = 24;
/// The beginning of a value before a cut is hidden from this length on.
const CUT_BYTES_MIN: usize = 4;
/// The mark with which docker's tables end a text that they cut.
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
    /// Only as a whole word whose case matches.
    Exact,
}

/// A part of a text that is to be hidden.
pub(super) struct HiddenPlace<'n> {
    pub(super) range: Range<usize>,
    pub(super) placeholder: &'n str,
}

impl HiddenPlace<'_> {
    /// Cuts the place down to a part of the text, and counts from the start of that part.
    pub(super) fn relative_to(&self, part: Range<usize>) -> Self {
        let start = self.range.start.max(part.start) - part.start;
        let end = self.range.end.min(part.end) - part.start;
        Self {
            range: start..end,
            placeholder: self.placeholder,
        }
    }
}

/// A text to search for: a value, perhaps with some context around it.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Needle {
    /// The text in lower case, because docker changes the case of some values.
    lower: String,
    written: String,
    fit: Fit,
    /// The word that has to come before the text; empty if any may.
    lead: String,
    /// The part of the text that is a value.
    hidden: Range<usize>,
    placeholder: String,
}

impl Needle {
    /// Orders needles by their text in lower case. Needles with equal keys are duplicates.
    fn sort_key(&self) -> (&str, Fit, &str, usize, &str) {
        let exact_text = match self.fit {
            Fit::Exact => self.written.as_str(),
            Fit::Anywhere | Fit::Word => "",
        };
        (
            &self.lower,
            self.fit,
            exact_text,
            self.hidden.start,
            &self.lead,
        )
    }

    /// What to hide of a range of a text that matches the needle, or its beginning.
    fn hidden_in(&self, matched: Range<usize>) -> HiddenPlace<'_> {
        let start = matched.start + self.hidden.start;
        let end = matched.end.min(matched.start + self.hidden.end);
        HiddenPlace {
            range: start..end,
            placeholder: &self.placeholder,
        }
    }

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
    entries: Vec<Needle>,
    /// For each byte, where the needles that begin with it or a later one are in `entries`.
    starts: Vec<usize>,
    /// The words that are no secret, sorted and in lower case.
    public: Vec<String>,
    /// Names and paths. No value counts as found inside one of them.
    kept: Option<Box<Self>>,
}

impl Needles {
    /// Starts without needles. `public` has the words that are no secret, sorted and in lower case.
    pub(crate) const fn apart_from(public: Vec<String>) -> Self {
        Self {
            entries: Vec::new(),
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
        self.kept
            .iter()
            .flat_map(|kept| kept.find_outside(text, &[]))
            .map(|place| place.range)
            .collect()
    }

    pub(crate) fn is_kept(&self, text: &str) -> bool {
        self.kept_places(text).contains(&(0..text.len()))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    pub(crate) fn is_public(&self, text: &str) -> bool {
        let lower = text.to_ascii_lowercase();
        self.public.binary_search(&lower).is_ok()
    }

    /// Adds a value.
    pub(crate) fn add(&mut self, value: &str, fit: Fit, placeholder: &str) {
        if value.len() <= NEEDLE_BYTES_MAX {
            return self.push(value, fit, 0..value.len(), placeholder);
        }

        // The pieces overlap by half.
        let last_start = value.len() - NEEDLE_BYTES_MAX;
        for start in (0..last_start)
            .step_by(NEEDLE_BYTES_MAX / 2)
            .chain([last_start])
        {
            let end = value.ceil_char_boundary(start + NEEDLE_BYTES_MAX);
            let piece = &value[value.floor_char_boundary(start)..end];
            self.push(piece, Fit::Anywhere, 0..piece.len(), placeholder);
        }
    }

    /// Adds a value that is hidden only between these two texts.
    pub(crate) fn add_between(
        &mut self,
        before: &str,
        value: &str,
        after: &str,
        placeholder: &str,
    ) {
        let before = context_before(before);
        let after = context_after(after);
        if value.len() <= NEEDLE_BYTES_MAX && before.trim().len() + after.len() > 1 {
            let hidden = before.len()..before.len() + value.len();
            let text = format!("{before}{value}{after}");
            self.push(&text, Fit::Exact, hidden, placeholder);
        }
    }

    /// Adds a value that is hidden only after the last word of `before`, however the two are quoted
    /// or laid out.
    pub(crate) fn add_after_word(&mut self, before: &str, value: &str, placeholder: &str) {
        let before = before.trim_end_matches(BETWEEN_WORDS);
        let lead = before
            .rsplit(char::is_whitespace)
            .next()
            .unwrap_or_default();
        if lead.len() > 1 && (1..=NEEDLE_BYTES_MAX).contains(&value.len()) {
            self.push(value, Fit::Anywhere, 0..value.len(), placeholder);
            if let Some(needle) = self.entries.last_mut() {
                lead.clone_into(&mut needle.lead);
            }
        }
    }

    fn push(&mut self, text: &str, fit: Fit, hidden: Range<usize>, placeholder: &str) {
        if !hidden.is_empty() {
            self.entries.push(Needle {
                lower: text.to_ascii_lowercase(),
                written: text.to_owned(),
                fit,
                lead: String::new(),
                hidden,
                placeholder: placeholder.to_owned(),
            });
        }
    }

    /// Makes the needles ready for a search. Of equal ones, the one that was added first counts.
    pub(crate) fn sorted(mut self) -> Self {
        self.entries
            .order_by(|a, b| a.sort_key().cmp(&b.sort_key()));
        self.entries.dedup_by(|a, b| a.sort_key() == b.sort_key());

        let start_of = |byte: u8| {
            self.entries
                .partition_point(|needle| needle.lower.as_bytes()[0] < byte)
        };
        self.starts = (0..=u8::MAX)
            .map(start_of)
            .chain([self.entries.len()])
            .collect();
        self
    }

    /// The places to hide, in order and without overlaps.
    pub(super) fn find(&self, text: &str) -> Vec<HiddenPlace<'_>> {
        // A text without any needle need not be searched for names and paths.
        if self.find_outside(text, &[]).is_empty() {
            return Vec::new();
        }
        self.find_outside(text, &self.kept_places(text))
    }

    /// The places to hide, except for needles that lie inside one of the ranges `kept`. Both lists
    /// are in order and without overlaps.
    pub(super) fn find_outside(&self, text: &str, kept: &[Range<usize>]) -> Vec<HiddenPlace<'_>> {
        let mut places = Vec::new();
        if self.entries.is_empty() {
            return places;
        }

        for (at, _) in text.char_indices() {
            let started_count = kept.partition_point(|range| range.start <= at);
            let kept_end = kept[..started_count].last().map_or(0, |range| range.end);
            self.find_at(text, at, kept_end, &mut places);
        }
        merge_overlapping(&mut places);
        places
    }

    /// Adds the places of the needles that begin at `at`. A whole needle counts only if it ends
    /// after `kept_end`, the end of the last name or path so far that has to stay readable.
    fn find_at<'n>(
        &'n self,
        text: &str,
        at: usize,
        kept_end: usize,
        places: &mut Vec<HiddenPlace<'n>>,
    ) {
        let bytes = &text.as_bytes()[at..];
        let first_byte = usize::from(bytes[0].to_ascii_lowercase());

        // The candidates are the needles whose first `length` bytes match. The shortest come first.
        let mut candidates = &self.entries[self.starts[first_byte]..self.starts[first_byte + 1]];
        let mut length = 1;
        while !candidates.is_empty() {
            let end = at + length;
            let complete_count = candidates.partition_point(|it| it.lower.len() == length);
            let (complete, longer) = candidates.split_at(complete_count);

            for needle in complete {
                if end > kept_end && self.fits(needle, text, at) {
                    places.push(needle.hidden_in(at..end));
                }
            }
            // A table may show only the beginning of a value, followed by `…`.
            if let Some(needle) = cut_needle(longer, text, at..end) {
                places.push(needle.hidden_in(at..end));
            }

            let Some(next_byte) = bytes.get(length).map(u8::to_ascii_lowercase) else {
                return;
            };
            let from = longer.partition_point(|it| it.lower.as_bytes()[length] < next_byte);
            let to = longer.partition_point(|it| it.lower.as_bytes()[length] <= next_byte);
            candidates = &longer[from..to];
            length += 1;
        }
    }

    /// Whether a needle that is at this place counts there.
    fn fits(&self, needle: &Needle, text: &str, at: usize) -> bool {
        if !needle.follows_lead(text, at) {
            return false;
        }

        let bytes = text.as_bytes();
        let end = at + needle.lower.len();
        let word_start = at - word_overhang(bytes[..=at].iter().rev());
        let word_end = end + word_overhang(bytes[end - 1..].iter());
        let is_word = word_start == at && word_end == end;

        match needle.fit {
            Fit::Anywhere => is_word || !self.is_public(&text[word_start..word_end]),
            Fit::Word => is_word,
            Fit::Exact => is_word && text[at..end] == needle.written,
        }
    }
}

/// The part of the text before a value that is compared: the end of its last line.
fn context_before(text: &str) -> &str {
    let line = text.rsplit('\n').next().unwrap_or_default();
    if line.len() <= CONTEXT_BYTES_MAX {
        return line;
    }
    // A context that is cut in the middle of a word would never be found.
    let start = line.ceil_char_boundary(line.len() - CONTEXT_BYTES_MAX);
    line[start..].trim_start_matches(char::is_alphanumeric)
}

/// The part of the text after a value that is compared: at most up to the first blank.
fn context_after(text: &str) -> &str {
    let word = text.split(char::is_whitespace).next().unwrap_or_default();
    &word[..word.floor_char_boundary(CONTEXT_BYTES_MAX)]
}

/// If the text is cut after `matched`, returns the candidate whose value begins earliest in there.
fn cut_needle<'n>(
    candidates: &'n [Needle],
    text: &str,
    matched: Range<usize>,
) -> Option<&'n Needle> {
    let is_cut = matched.len() >= CUT_BYTES_MIN
        && text
            .get(matched.end..)
            .is_some_and(|after| after.starts_with(CUT));
    if !is_cut {
        return None;
    }
    candidates
        .iter()
        .filter(|needle| needle.hidden.start < matched.len())
        .filter(|needle| needle.follows_lead(text, matched.start))
        .min_by_key(|needle| needle.hidden.start)
}

/// How far a word goes on beyond one end of a match. `outwards` starts with the byte at that end.
fn word_overhang<'b>(outwards: impl Iterator<Item = &'b u8>) -> usize {
    outwards
        .take(NEEDLE_BYTES_MAX)
        .take_while(|byte| byte.is_ascii_alphanumeric())
        .count()
        .saturating_sub(1)
}

/// Sorts places and joins those that overlap. The first and longest gives the placeholder.
fn merge_overlapping(places: &mut Vec<HiddenPlace<'_>>) {
    places.order_by_key(|place| (place.range.start, Reverse(place.range.end)));
    places.dedup_by(|next, previous| {
        let overlaps = next.range.start < previous.range.end;
        if overlaps {
            previous.range.end = previous.range.end.max(next.range.end);
        }
        overlaps
    });
}

//! The text that stands for a secret value in a saved or shared scenario, such as `placeholder-3`.
//!
//! A placeholder needs no quotes in a shell, in YAML or in a URL, so it can stand wherever its value did.

use std::ops::Range;

const PREFIX: &str = "placeholder-";
/// After this many places at which a value might end, a text counts as different. That keeps the
/// work linear in its length.
const VALUE_END_COUNT_MAX: usize = 256;

/// A placeholder within a text.
pub(crate) struct PlaceholderInText {
    pub(crate) number: u32,
    pub(crate) range: Range<usize>,
}

/// Returns the placeholder with a number.
pub(crate) fn numbered(number: u32) -> String {
    format!("{PREFIX}{number}")
}

/// Returns the placeholders in a text, in order.
pub(crate) fn find_all(text: &str) -> impl Iterator<Item = PlaceholderInText> {
    text.match_indices(PREFIX).filter_map(|(start, _)| {
        let after_prefix = &text[start + PREFIX.len()..];
        let digit_count = after_prefix.bytes().take_while(u8::is_ascii_digit).count();
        Some(PlaceholderInText {
            number: after_prefix[..digit_count].parse().ok()?,
            range: start..start + PREFIX.len() + digit_count,
        })
    })
}

/// Whether a text is one placeholder and nothing else.
pub(crate) fn is_whole(text: &str) -> bool {
    find_all(text).any(|found| found.range == (0..text.len()))
}

/// Whether `pattern` has placeholders, and becomes `text` if each gets a value that `stands_for`
/// accepts. That function takes the placeholder and the value.
pub(crate) fn fits(pattern: &str, text: &str, stands_for: &dyn Fn(&str, &str) -> bool) -> bool {
    let mut placeholders = find_all(pattern).map(|found| found.range).peekable();
    let start = placeholders.peek().map(|first| &pattern[..first.start]);
    let Some(mut unread) = start.and_then(|start| text.strip_prefix(start)) else {
        return false;
    };

    while let Some(range) = placeholders.next() {
        let is_value = |value: &str| stands_for(&pattern[range.clone()], value);
        let Some(next) = placeholders.peek() else {
            return unread
                .strip_suffix(&pattern[range.end..])
                .is_some_and(is_value);
        };

        let between = &pattern[range.end..next.start];
        let mut ends = unread.match_indices(between).take(VALUE_END_COUNT_MAX);
        let Some((end, _)) = ends.find(|&(end, _)| is_value(&unread[..end])) else {
            return false;
        };
        unread = &unread[end + between.len()..];
    }
    false
}

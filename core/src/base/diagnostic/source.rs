//! Converts byte offsets of a text to lines and columns.

use std::ops::Range;

use super::Span;

const BYTE_ORDER_MARK: char = '\u{feff}';

/// A text with an index of its lines.
#[derive(Clone, Debug)]
pub(crate) struct SourceText<'a> {
    text: &'a str,
    /// The offset of each line's first byte.
    line_starts: Vec<u32>,
}

impl<'a> SourceText<'a> {
    /// Indexes the lines of a text of less than 4 GiB.
    pub(crate) fn new(text: &'a str) -> Self {
        let line_breaks = text.bytes().enumerate().filter(|&(_, byte)| byte == b'\n');
        let line_starts = std::iter::once(0)
            .chain(line_breaks.map(|(at, _)| to_u32(at + 1)))
            .collect();
        Self { text, line_starts }
    }

    /// The text.
    pub(crate) const fn text(&self) -> &'a str {
        self.text
    }

    /// The span of a range of bytes. Ranges outside of the text are clamped.
    pub(crate) fn span(&self, range: Range<usize>) -> Span {
        let start = self.text.floor_char_boundary(range.start);
        let end = self.text.floor_char_boundary(range.end.max(start));
        let line = self.line_starts.partition_point(|&at| at as usize <= start) - 1;
        let line_start = self.line_starts[line] as usize;
        let before = self.text[line_start..start].trim_start_matches(BYTE_ORDER_MARK);
        Span {
            start: to_u32(start),
            end: to_u32(end),
            line: to_u32(line + 1),
            column: to_u32(before.chars().count() + 1),
        }
    }

    /// A line (from 1) without its line ending, and the offset of its first byte.
    pub(super) fn line(&self, line: u32) -> (&'a str, usize) {
        let index = (line.max(1) as usize - 1).min(self.line_starts.len() - 1);
        let mut start = self.line_starts[index] as usize;
        if self.text[start..].starts_with(BYTE_ORDER_MARK) {
            start += BYTE_ORDER_MARK.len_utf8();
        }
        let end = match self.line_starts.get(index + 1) {
            Some(&next_start) => next_start as usize,
            None => self.text.len(),
        };
        (self.text[start..end].trim_end_matches(['\n', '\r']), start)
    }
}

fn to_u32(value: usize) -> u32 {
    u32::try_from(value).unwrap_or(u32::MAX)
}

//! Maps offsets in a scalar's value back to positions in the file.
//!
//! A command in a scenario is parsed long after the YAML around it. An error in it is known as an
//! offset in the command; a [`ScalarPlace`] and the text of the file turn that into a line and
//! column, for all quoting styles and folded lines.

use crate::base::diagnostic::{SourceText, Span};

/// How a scalar is written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ScalarStyle {
    /// `text`
    #[default]
    Plain,
    /// `'text'`
    SingleQuoted,
    /// `"text"`
    DoubleQuoted,
    /// `|` with indented lines.
    Literal,
    /// `>` with indented lines that are joined.
    Folded,
}

/// The position and style of a scalar.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ScalarPlace {
    /// The span, including quotes.
    pub span: Span,
    /// The style.
    pub style: ScalarStyle,
}

impl ScalarPlace {
    /// The position in the file of the bytes `start..end` of the scalar's value. Offsets after the
    /// end are clamped.
    pub fn locate(&self, source: &SourceText<'_>, start: usize, end: usize) -> Span {
        let text = source.text();
        let mut range = self.span.range();
        range.end = range.end.min(text.len());
        range.start = range.start.min(range.end);
        let Some(written) = text.get(range.clone()) else {
            return self.span;
        };

        let mut cursor = ScalarCursor::new(written, self);
        cursor.advance_to(start);
        cursor.skip_empty_units();
        let start_in_file = range.start + cursor.written_offset;
        if end > start {
            cursor.advance_to(end);
        }
        let end_in_file = range.start + cursor.written_offset;
        source.span(start_in_file..end_in_file)
    }
}

/// The length in bytes of one unit of a scalar: a character, an escape or a folded line break.
#[derive(Clone, Copy)]
struct UnitWidth {
    written: usize,
    in_value: usize,
}

impl UnitWidth {
    const fn new(written: usize, in_value: usize) -> Self {
        Self { written, in_value }
    }
}

/// Steps through a scalar as written, tracking the offset in its value.
struct ScalarCursor<'a> {
    written: &'a str,
    style: ScalarStyle,
    written_offset: usize,
    value_offset: usize,
    /// The end of the content, before the closing quote.
    end: usize,
    /// The indentation of a block scalar, which is not part of its value. Its span starts after it.
    indent: usize,
}

impl<'a> ScalarCursor<'a> {
    fn new(written: &'a str, place: &ScalarPlace) -> Self {
        let quote = match place.style {
            ScalarStyle::SingleQuoted => Some('\''),
            ScalarStyle::DoubleQuoted => Some('"'),
            ScalarStyle::Plain | ScalarStyle::Literal | ScalarStyle::Folded => None,
        };
        // There can be a tag or anchor before the quote.
        let start = quote
            .and_then(|quote| written.find(quote))
            .map_or(0, |at| at + 1);
        let end = match quote {
            Some(_) => written.len().saturating_sub(1).max(start),
            None => written.len(),
        };

        Self {
            written,
            style: place.style,
            written_offset: start,
            value_offset: 0,
            end,
            indent: place.span.column.saturating_sub(1) as usize,
        }
    }

    fn advance_to(&mut self, value_offset: usize) {
        while self.value_offset < value_offset && self.written_offset < self.end {
            self.advance_by(self.peek_unit());
        }
    }

    /// Skips units that add nothing to the value, such as an escaped line break.
    fn skip_empty_units(&mut self) {
        while self.written_offset < self.end {
            let unit = self.peek_unit();
            if unit.in_value > 0 {
                break;
            }
            self.advance_by(unit);
        }
    }

    fn advance_by(&mut self, unit: UnitWidth) {
        self.written_offset = (self.written_offset + unit.written).min(self.end);
        self.value_offset += unit.in_value;
    }

    fn peek_unit(&self) -> UnitWidth {
        let unread = &self.written[self.written_offset..self.end];
        let Some(first) = unread.chars().next() else {
            return UnitWidth::new(1, 0);
        };
        match (self.style, first) {
            // A quote is escaped by doubling it.
            (ScalarStyle::SingleQuoted, '\'') => UnitWidth::new(2, 1),
            (ScalarStyle::DoubleQuoted, '\\') => escape_width(unread),
            (ScalarStyle::Literal, '\n' | '\r') => {
                UnitWidth::new(line_break_length(unread, Some(self.indent)), 1)
            }
            (_, ' ' | '\t' | '\n' | '\r') => whitespace_width(unread),
            _ => UnitWidth::new(first.len_utf8(), first.len_utf8()),
        }
    }
}

/// The width of the first unit of a text that starts with white space.
fn whitespace_width(text: &str) -> UnitWidth {
    let length = text.len() - text.trim_start_matches([' ', '\t', '\r', '\n']).len();
    match text[..length].matches('\n').count() {
        // Blanks within a line stand for themselves.
        0 => UnitWidth::new(1, 1),
        // A single line break becomes a space, further ones are kept.
        1 => UnitWidth::new(length, 1),
        line_breaks => UnitWidth::new(length, line_breaks - 1),
    }
}

/// The length of the line break that a text starts with, and of at most `indent` blanks after it.
fn line_break_length(text: &str, indent: Option<usize>) -> usize {
    let width = if text.starts_with("\r\n") { 2 } else { 1 };
    let blanks = text[width..]
        .bytes()
        .take_while(|&byte| byte == b' ')
        .count();
    width + indent.map_or(blanks, |indent| blanks.min(indent))
}

/// The width of the escape sequence that a text starts with.
fn escape_width(text: &str) -> UnitWidth {
    match text[1..].chars().next() {
        Some('x') => hex_escape_width(text, 2),
        Some('u') => hex_escape_width(text, 4),
        Some('U') => hex_escape_width(text, 8),
        Some('\n' | '\r') => UnitWidth::new(1 + line_break_length(&text[1..], None), 0),
        // These stand for U+0085 and U+00A0.
        Some('N' | '_') => UnitWidth::new(2, 2),
        // These stand for U+2028 and U+2029.
        Some('L' | 'P') => UnitWidth::new(2, 3),
        Some(other) => UnitWidth::new(1 + other.len_utf8(), other.len_utf8()),
        None => UnitWidth::new(1, 0),
    }
}

/// The width of an escape such as `\x41`: a backslash, a letter and hexadecimal digits.
fn hex_escape_width(text: &str, digit_count: usize) -> UnitWidth {
    let written = 2 + digit_count;
    let character = text
        .get(2..written)
        .and_then(|digits| u32::from_str_radix(digits, 16).ok())
        .and_then(char::from_u32);
    UnitWidth::new(written, character.map_or(1, char::len_utf8))
}

#[cfg(test)]
mod tests {
    use crate::base::yaml::{NodeRef, YamlDocument};

    /// Finds `word` in the value of `a:` and compares its position in the file.
    fn check(text: &str, word: &str, want: (u32, u32)) {
        let document = YamlDocument::parse(text).expect("valid YAML");
        let node = document.root().get("a").expect("a key");
        let value = node.text().expect("a scalar");
        let start = value.find(word).expect("the word");
        let place = node.scalar_place().expect("a scalar");
        let span = place.locate(document.source(), start, start + word.len());
        assert_eq!((span.line, span.column), want, "{text:?}");
        assert_eq!(&text[span.range()], word, "{text:?}");
    }

    #[test]
    fn words_are_found_in_every_style() {
        check("a: one two three\n", "two", (1, 8));
        check("a: 'it''s two three'\n", "two", (1, 11));
        check("a: \"\\u00e9\\n\\\"x\\\" two\"\n", "two", (1, 19));
        check("a: one\n  two\n  three\n", "three", (3, 3));
        check("a: |-\n  one\n    two\n  three\n", "two", (3, 5));
        check("a: |-\n  one\n    two\n  three\n", "three", (4, 3));
        check("a: >\n  one\n  two\n\n  three\n", "three", (5, 3));
        check("a: |\r\n  one\r\n  two\r\n", "two", (3, 3));
        check("a: &x !!str 'one two'\n", "two", (1, 18));
        check("a: é two\n", "two", (1, 6));
        check("a: \"one \\\n  two\"\n", "two", (2, 3));
    }

    #[test]
    fn offsets_beyond_the_value_mean_its_end() {
        let text = "a: 'one'\n";
        let document = YamlDocument::parse(text).expect("valid YAML");
        let place = document.root().get("a").and_then(NodeRef::scalar_place);
        let span = place.expect("a scalar").locate(document.source(), 99, 200);
        assert_eq!(span.range(), 7..7);
    }
}

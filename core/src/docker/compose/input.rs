//! Decodes a stack file and prepares it for the YAML parser.
//!
//! Upstream: `go-yaml/yaml` v3 `readerc.go`.
//!
//! `libyaml-safer` 0.3 panics if a text ends within a block scalar or an escape, or if a comma
//! follows a tag. It also refuses `[a:]`, which go-yaml accepts. So the parser gets a final line
//! break, and a [`GUARD`] after such a `!`, `:` or `\`. Both are removed from the scalars again.

use super::error::ComposeError;
use crate::base::diagnostic::SourceText;
use crate::shell::file_bytes;

const BYTES_MAX: usize = 1 << 20;
/// A noncharacter of Unicode: reserved for internal use. It is valid in scalars and invalid in
/// tags.
const GUARD: char = '\u{fdd0}';

/// The text of a file.
pub(super) struct ComposeInput {
    text: String,
    guarded: String,
    /// The offsets of the guards in `guarded`.
    guards: Vec<usize>,
}

impl ComposeInput {
    /// Decodes a file, refuses control characters, and inserts the guards for the parser.
    pub(super) fn new(file: &str) -> Result<Self, ComposeError> {
        if file.len() > BYTES_MAX {
            return Err(ComposeError::new(format!(
                "yaml: the file has {} bytes, which is over the limit of {BYTES_MAX}",
                file.len()
            ))
            .unsupported());
        }

        let text = decode(&file_bytes(file))?;
        refuse_control_characters(&text)?;

        let mut guarded = String::new();
        let mut guards = Vec::new();
        for word in text.split_inclusive([' ', '\t', '\n']) {
            push_guarded(word, &mut guarded, &mut guards);
        }
        if !text.ends_with(['\n', '\r']) {
            guarded.push('\n');
        }

        Ok(Self {
            text,
            guarded,
            guards,
        })
    }

    /// The text as it was written.
    pub(super) fn text(&self) -> &str {
        &self.text
    }

    /// The text for the parser.
    pub(super) fn guarded(&self) -> &str {
        &self.guarded
    }

    /// Converts an offset of the parser to one in the text as it was written.
    pub(super) fn offset(&self, index: u64) -> usize {
        let index = usize::try_from(index).unwrap_or(usize::MAX);
        index - self.guards.partition_point(|&guard| guard < index) * GUARD.len_utf8()
    }

    /// Removes what was added to a scalar that ends at this offset of the parser.
    pub(super) fn restore(&self, value: &str, end: u64) -> String {
        let has_added_break =
            self.offset(end) > self.text.len() && !self.text.trim_end_matches(' ').ends_with('\n');
        match value.strip_suffix('\n') {
            Some(without_break) if has_added_break => without_break.replace(GUARD, ""),
            _ => value.replace(GUARD, ""),
        }
    }
}

/// Refuses control characters other than tabs and line breaks, of which U+0085 is one in YAML.
fn refuse_control_characters(text: &str) -> Result<(), ComposeError> {
    let is_refused = |c: char| c.is_control() && !matches!(c, '\t' | '\n' | '\r' | '\u{85}');
    let Some(at) = text.find(is_refused) else {
        return Ok(());
    };
    let span = SourceText::new(text).span(at..at);
    Err(ComposeError::at(
        span,
        "yaml: control characters are not allowed",
    ))
}

/// Appends a word to `guarded` with the guards that it needs, and their offsets to `guards`.
fn push_guarded(word: &str, guarded: &mut String, guards: &mut Vec<usize>) {
    let last_comma = word.rfind(',');
    let last_comma_after_uri = word.rfind(">,");

    for (at, letter) in word.char_indices() {
        guarded.push(letter);

        let before = &word[..at];
        let after = &word[at + letter.len_utf8()..];
        let needs_guard = match letter {
            // A tag of the form `!<uri>` may have commas inside.
            '!' if after.starts_with('<') => last_comma_after_uri.is_some_and(|comma| comma > at),
            '!' => last_comma.is_some_and(|comma| comma > at),
            ':' => {
                before.ends_with(char::is_alphanumeric)
                    && after.starts_with([',', '?', '[', ']', '{', '}'])
            }
            // Only the last word has no blank at its end.
            '\\' => after.is_empty(),
            _ => false,
        };
        if needs_guard {
            guards.push(guarded.len());
            guarded.push(GUARD);
        }
    }
}

/// Decodes UTF-8, or UTF-16 with a byte order mark.
fn decode(bytes: &[u8]) -> Result<String, ComposeError> {
    let (content, read_unit): (_, fn([u8; 2]) -> u16) = match bytes {
        [0xff, 0xfe, content @ ..] => (content, u16::from_le_bytes),
        [0xfe, 0xff, content @ ..] => (content, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, content @ ..] | content => return decode_utf8(content),
    };
    let (pairs, []) = content.as_chunks() else {
        return Err(ComposeError::new("yaml: incomplete UTF-16 character"));
    };
    let text: Result<String, _> =
        char::decode_utf16(pairs.iter().copied().map(read_unit)).collect();
    text.map_err(|_| ComposeError::new("yaml: invalid low surrogate area"))
}

fn decode_utf8(bytes: &[u8]) -> Result<String, ComposeError> {
    let valid = bytes.utf8_chunks().next().map_or("", |chunk| chunk.valid());
    let invalid = &bytes[valid.len()..];
    let Some(first) = invalid.first() else {
        return Ok(valid.to_owned());
    };

    // The leading ones of the first byte give the length of a sequence.
    let width = first.leading_ones() as usize;
    let why = match invalid.get(1..width) {
        _ if !(2..=4).contains(&width) => "invalid leading UTF-8 octet",
        None => "incomplete UTF-8 octet sequence",
        Some(tail) if tail.iter().any(|byte| byte.leading_ones() != 1) => {
            "invalid trailing UTF-8 octet"
        }
        Some(_) if matches!(first, 0xed | 0xf4..) => "invalid Unicode character",
        Some(_) => "invalid length of a UTF-8 sequence",
    };

    let span = SourceText::new(valid).span(valid.len()..valid.len());
    let help = Some("save the file as UTF-8".to_owned());
    Err(ComposeError::at(span, format!("yaml: {why}")).with_help(help))
}

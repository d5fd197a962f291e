//! Splits the command line in the value of `--args` and `--entrypoint` (`google/shlex`).

use std::str::Chars;

const IN_QUOTES: &str = "EOF found when expecting closing quote";
const AFTER_ESCAPE: &str = "EOF found after escape character";

/// Splits a line into words.
pub(super) fn split(text: &str) -> Result<Vec<String>, String> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        match c {
            ' ' | '\t' | '\r' | '\n' => words.extend(word.take()),
            // A comment lasts until the end of its line.
            '#' if word.is_none() => {
                chars.by_ref().find(|&c| c == '\n');
            }
            '\'' | '"' => read_quoted(&mut chars, c, word.get_or_insert_default())?,
            '\\' => {
                let escaped = chars.next().ok_or(AFTER_ESCAPE)?;
                word.get_or_insert_default().push(escaped);
            }
            c => word.get_or_insert_default().push(c),
        }
    }
    words.extend(word);
    Ok(words)
}

/// Appends the text up to the closing quote to `word`. Only double quotes allow escapes.
fn read_quoted(chars: &mut Chars<'_>, quote: char, word: &mut String) -> Result<(), &'static str> {
    loop {
        match chars.next().ok_or(IN_QUOTES)? {
            c if c == quote => return Ok(()),
            '\\' if quote == '"' => word.push(chars.next().ok_or(AFTER_ESCAPE)?),
            c => word.push(c),
        }
    }
}

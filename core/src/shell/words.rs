//! Splits a plain command into words, and quotes words.

use super::parse::{SyntaxError, is_name, parse};
use super::programs::find;
use super::syntax::{CommandKind, Script, Word};

/// Splits a simple command into words. Expansions, pipes and redirections are errors.
pub fn split(text: &str) -> Result<Vec<String>, SyntaxError> {
    let script = parse(text)?;
    if script.items.is_empty() {
        return Ok(Vec::new());
    }

    let words = simple_words(&script).and_then(|words| words.iter().map(Word::literal).collect());
    words.ok_or_else(|| SyntaxError {
        message: "this is more than one plain command".to_owned(),
        at: 0,
        is_incomplete: false,
    })
}

/// Whether a text begins like a script: with a program, an assignment or a reserved word.
pub fn is_script(text: &str) -> bool {
    const RESERVED: [&str; 8] = ["!", "case", "for", "if", "until", "while", "{", "[["];

    let end = text.find(|letter: char| letter.is_whitespace() || ";&|<>(".contains(letter));
    let word = &text[..end.unwrap_or(text.len())];
    let is_assignment = || word.split_once('=').is_some_and(|(name, _)| is_name(name));

    find(word).is_some()
        || RESERVED.contains(&word)
        || word.starts_with(['.', '/', '$'])
        || text.starts_with(['(', '<', '>'])
        || is_assignment()
}

/// The words of the only command of a script, if it has nothing else.
pub(super) fn simple_words(script: &Script) -> Option<&[Word]> {
    let [item] = script.items.as_slice() else {
        return None;
    };
    let [command] = &*item.commands else {
        return None;
    };
    let CommandKind::Simple { assignments, words } = &command.kind else {
        return None;
    };

    let is_plain = assignments.is_empty() && command.redirections.is_empty();
    (is_plain && !item.is_background && !item.is_negated).then_some(words)
}

/// Quotes a word for the shell, if necessary.
pub fn quoted(word: &str) -> String {
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || "_-=!.:/@,+".contains(letter);
    if !word.is_empty() && word.chars().all(is_plain) {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', "'\\''"))
    }
}

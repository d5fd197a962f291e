//! The commands in a block of code, and their placeholders.

use serde::Serialize;

use super::PlaceholderKind;
use crate::shell::{self, Paste};

/// These stand for the brackets of a placeholder while the shell reads a text; it would see redirections.
const OPEN: char = '\u{e000}';
const CLOSE: char = '\u{e001}';

/// A part of a command: literal text, or something that the reader has to replace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct CommandPiece {
    /// As it is written.
    pub text: String,
    /// What it stands for, if it is a placeholder.
    pub placeholder: Option<PlaceholderKind>,
}

/// A command as it is written.
pub(super) fn written(command: &[CommandPiece]) -> String {
    command.iter().map(|it| it.text.as_str()).collect()
}

/// The words of a command, without `sudo`.
pub(super) fn words(command: &str) -> impl Iterator<Item = &str> {
    command.split_whitespace().skip_while(|it| *it == "sudo")
}

/// The commands of a block. None if it is something else, such as output.
pub(super) fn of(text: &str, language: &str, is_marked: bool) -> Vec<Vec<CommandPiece>> {
    let is_sure = match language {
        "sh" | "bash" | "shell" | "zsh" => true,
        _ if is_marked || language.starts_with("term") => true,
        "" | "console" | "shell-session" | "sh-session" | "text" | "txt" | "none" | "docker"
        | "powershell" | "cmd" => false,
        _ => return Vec::new(),
    };
    let Paste { mut commands, rest } = shell::paste(&masked(text));
    // Running it shows its syntax error.
    commands.extend((!rest.is_empty()).then_some(rest));
    let is_program = |word: &str| {
        matches!(word, "ssh" | "for" | "while")
            || word.starts_with("docker-")
            || shell::find(word).is_some()
    };
    let first = commands.first().and_then(|it| words(it).next());
    if !is_sure && !text.trim_start().starts_with("$ ") && !first.is_some_and(is_program) {
        return Vec::new();
    }
    commands.iter().map(|it| pieces(it)).collect()
}

/// Hides the brackets of all that looks like `<NODE>` or `<worker node>`.
fn masked(text: &str) -> String {
    let mut letters: Vec<char> = text.replace([OPEN, CLOSE], "\u{fffd}").chars().collect();
    let (mut opened, mut before) = (None, ' ');
    for at in 0..letters.len() {
        let letter = letters[at];
        match (letter, opened.take()) {
            ('>', Some(start)) if !before.is_whitespace() => {
                (letters[start], letters[at]) = (OPEN, CLOSE);
            }
            ('<', _) if before != '<' && !matches!(letters.get(at + 1), Some(' ' | '<' | '>')) => {
                opened = Some(at);
            }
            ('\n' | '&' | '|' | ';' | '<' | '>' | '(' | '/' | '\'' | '"', _) => {}
            (_, start) => opened = start,
        }
        before = letter;
    }
    letters.into_iter().collect()
}

/// Splits a masked command. In quotes, comments and here-documents, brackets are content.
fn pieces(command: &str) -> Vec<CommandPiece> {
    let mut found = Vec::new();
    let mut push = |range: std::ops::Range<usize>, is_placeholder: bool| {
        let text = command[range].replace(OPEN, "<").replace(CLOSE, ">");
        let placeholder = is_placeholder.then(|| match PlaceholderKind::of(&text, command) {
            kind if kind.is_created_by(command) => PlaceholderKind::Other,
            kind => kind,
        });
        found.extend((!text.is_empty()).then_some(CommandPiece { text, placeholder }));
    };
    let end = command.find("<<").unwrap_or(command.len());
    let (mut start, mut awaited, mut before) = (0, None, ' ');
    for (at, letter) in command[..end].char_indices() {
        match (letter, awaited) {
            (CLOSE, Some(CLOSE)) => {
                let after = at + CLOSE.len_utf8();
                push(start..after, true);
                (start, awaited) = (after, None);
            }
            (_, Some(other)) => awaited = (letter != other).then_some(other),
            ('\'' | '"', _) if before != '\\' => awaited = Some(letter),
            ('#', _) if before.is_whitespace() => awaited = Some('\n'),
            (OPEN, _) => {
                push(start..at, false);
                (start, awaited) = (at, Some(CLOSE));
            }
            _ => {}
        }
        before = letter;
    }
    push(start..command.len(), false);
    found
}

//! Finds the programs that a script names, without running it.

use super::syntax::{Command, CommandKind, PartKind, Script, Word};

impl Script {
    /// Whether the first word of a command, at any depth, begins with a text that passes a test.
    /// Programs that a variable, `xargs` or another script names are not found.
    pub(crate) fn names_program(&self, matches_name: impl Fn(&str) -> bool + Copy) -> bool {
        let mut commands = self.items.iter().flat_map(|item| item.commands.iter());
        commands.any(|command| command.names_program(matches_name))
    }
}

impl Command {
    /// Whether the command discards or reads the previous exit code: it is `true`, or uses `$?`.
    pub(super) fn takes_status(&self) -> bool {
        let CommandKind::Simple { assignments, words } = &self.kind else {
            return false;
        };

        let mut parts = words
            .iter()
            .chain(assignments.iter().map(|(_, value)| value))
            .flat_map(|word| &word.parts);
        matches!(words.first().and_then(Word::bare), Some("true" | ":"))
            || parts.any(|part| matches!(&part.kind, PartKind::Variable(name, _) if name == "?"))
    }

    /// Whether this command, or one inside it, names a program that passes a test.
    pub(super) fn names_program(&self, matches_name: impl Fn(&str) -> bool + Copy) -> bool {
        let in_script = |script: &Script| script.names_program(matches_name);
        let in_word = |word: &Word| substitutions(word).any(in_script);

        match &self.kind {
            CommandKind::Simple { assignments, words } => {
                program_names(words).any(matches_name)
                    || words.iter().any(in_word)
                    || assignments.iter().any(|(_, value)| in_word(value))
            }
            CommandKind::Group(body) | CommandKind::Subshell(body) => in_script(body),
            CommandKind::If(branches) => branches
                .iter()
                .any(|(condition, body)| in_script(condition) || in_script(body)),
            CommandKind::While {
                condition, body, ..
            } => in_script(condition) || in_script(body),
            CommandKind::For { words, body, .. } => words.iter().any(in_word) || in_script(body),
            CommandKind::Case { word, arms } => {
                in_word(word) || arms.iter().any(|(_, body)| in_script(body))
            }
        }
    }
}

/// The literal start of the first word of a command, and of the word after `exec` or `sudo`.
fn program_names(words: &[Word]) -> impl Iterator<Item = &str> {
    let count = match words.first().and_then(Word::bare) {
        Some("exec" | "sudo") => 2,
        _ => 1,
    };
    words
        .iter()
        .take(count)
        .filter_map(|word| match &word.parts.first()?.kind {
            PartKind::Text(text) => Some(text.as_str()),
            _ => None,
        })
}

/// The commands of each `$(...)` that is a part of a word.
fn substitutions(word: &Word) -> impl Iterator<Item = &Script> {
    word.parts.iter().filter_map(|part| match &part.kind {
        PartKind::Command(script) => Some(&**script),
        _ => None,
    })
}

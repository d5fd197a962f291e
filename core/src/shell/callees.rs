//! Finds the programs that a script names, without running it.

use super::syntax::{Command, CommandKind, PartKind, Script, Word};

impl Script {
    /// Whether the first word of a command, at any depth, begins with a text that passes a test.
    /// Programs that a variable, `xargs` or another script names are not found.
    pub(crate) fn names_program(&self, is_meant: impl Fn(&str) -> bool + Copy) -> bool {
        let mut commands = self.items.iter().flat_map(|item| item.commands.iter());
        commands.any(|command| command.names_program(is_meant))
    }
}

impl Command {
    /// Whether it is there for the exit code of the command before it: it is `true`, or reads `$?`.
    pub(super) fn takes_status(&self) -> bool {
        let CommandKind::Simple { assignments, words } = &self.kind else {
            return false;
        };
        let mut parts = words
            .iter()
            .chain(assignments.iter().map(|(_, it)| it))
            .flat_map(|word| &word.parts);
        matches!(words.first().and_then(Word::bare), Some("true" | ":"))
            || parts.any(|part| matches!(&part.kind, PartKind::Variable(name, _) if name == "?"))
    }

    pub(super) fn names_program(&self, is_meant: impl Fn(&str) -> bool + Copy) -> bool {
        let in_script = |script: &Script| script.names_program(is_meant);
        let in_word = |word: &Word| {
            word.parts
                .iter()
                .any(|part| matches!(&part.kind, PartKind::Command(it) if in_script(it)))
        };
        match &self.kind {
            CommandKind::Simple { assignments, words } => {
                let is_prefix = matches!(words.first().and_then(Word::bare), Some("exec" | "sudo"));
                let mut starts = words
                    .iter()
                    .take(1 + usize::from(is_prefix))
                    .filter_map(|word| word.parts.first());
                starts.any(|it| matches!(&it.kind, PartKind::Text(text) if is_meant(text)))
                    || words
                        .iter()
                        .chain(assignments.iter().map(|(_, it)| it))
                        .any(in_word)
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

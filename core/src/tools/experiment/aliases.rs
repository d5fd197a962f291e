//! The short names by which `--replay` also knows variants with long names. Scripts may have them
//! from the reports of earlier releases.

use super::columns::ExperimentColumn;
use crate::base::collections::FlatSet;
use crate::run::cause::command_name::shortened;
use crate::run::scenario::LINE_EDIT;

/// A longer name is replaced by a letter.
const NAME_LENGTH_MAX: usize = 36;

/// Returns an alias for each variant. No two are equal, and none is the name of another variant.
pub(super) fn unique_aliases(columns: &[ExperimentColumn]) -> Vec<String> {
    let commands: Vec<&str> = columns.iter().filter_map(command).collect();
    let mut taken: FlatSet<String> = columns.iter().map(|it| it.name.clone()).collect();
    let mut letters = ('A'..='Z').chain('a'..='z').map(String::from);

    let aliases = columns.iter().map(|column| {
        let alias = match command(column) {
            Some(command) => distinguishing_words(command, &commands),
            None => column.name.clone(),
        };
        let length = alias.chars().count();
        if alias == column.name && length <= NAME_LENGTH_MAX {
            return alias;
        }
        if (2..=NAME_LENGTH_MAX).contains(&length) && taken.insert(alias.clone()) {
            return alias;
        }
        letters.find(|it| taken.insert(it.clone())).unwrap_or(alias)
    });
    aliases.collect()
}

/// Returns the command of a variant that is named after nothing but a `run=…`, or after a long
/// command of `--if`.
fn command(column: &ExperimentColumn) -> Option<&str> {
    match &column.settings[..] {
        [only] if only.name == "run" && column.name == only.to_string() => Some(&only.value),
        [only] if only.name == LINE_EDIT && column.name == only.value => {
            (only.value.chars().count() > NAME_LENGTH_MAX && !only.value.contains(';'))
                .then_some(&only.value)
        }
        _ => None,
    }
}

/// Returns the words of `command` that some other one of `commands` lacks, or else its short form.
/// The question of the experiment has all commands in full.
fn distinguishing_words(command: &str, commands: &[&str]) -> String {
    let is_distinguishing = |word: &&str| {
        commands
            .iter()
            .any(|other| other.split_whitespace().all(|it| it != *word))
    };
    let words: Vec<&str> = command
        .split_whitespace()
        .filter(is_distinguishing)
        .collect();
    if words.is_empty() {
        shortened(command)
    } else {
        words.join(" ")
    }
}

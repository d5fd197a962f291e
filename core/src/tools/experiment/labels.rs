//! Gives short names to the variants whose names are too long for the strips and the tables of a
//! report.

use super::columns::ExperimentColumn;
use crate::base::collections::FlatSet;
use crate::run::cause::command_name::shortened;
use crate::run::scenario::LINE_EDIT;

/// A longer name is replaced by a letter.
const NAME_LENGTH_MAX: usize = 36;

/// Returns a label for each variant. No two are equal, and none is the name of another variant.
pub(super) fn unique_labels(columns: &[ExperimentColumn]) -> Vec<String> {
    let commands: Vec<&str> = columns.iter().filter_map(command).collect();
    let mut taken: FlatSet<String> = columns.iter().map(|it| it.name.clone()).collect();
    let mut letters = ('A'..='Z').chain('a'..='z').map(String::from);

    let labels = columns.iter().map(|column| {
        let label = match command(column) {
            Some(command) => distinguishing_words(command, &commands),
            None => column.name.clone(),
        };
        let length = label.chars().count();
        if label == column.name && length <= NAME_LENGTH_MAX {
            return label;
        }
        if (2..=NAME_LENGTH_MAX).contains(&length) && taken.insert(label.clone()) {
            return label;
        }
        letters.find(|it| taken.insert(it.clone())).unwrap_or(label)
    });
    labels.collect()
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

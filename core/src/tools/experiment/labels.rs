//! Gives short names to the variants whose names are too long for the strips and the tables of a
//! report.

use super::columns::ExperimentColumn;
use crate::base::collections::FlatSet;
use crate::run::cause::command_name::shortened;
use crate::run::scenario::LINE_EDIT;

/// A longer name is replaced by a letter.
const NAME_LENGTH_MAX: usize = 36;

/// Returns a label for each variant. No two are equal, and none is the name of another variant.
pub(super) fn of(columns: &[ExperimentColumn]) -> Vec<String> {
    let commands: Vec<&str> = columns.iter().filter_map(command).collect();
    let mut taken: FlatSet<String> = columns.iter().map(|it| it.name.clone()).collect();
    let mut letters = ('A'..='Z').chain('a'..='z').map(String::from);
    let labels = columns.iter().map(|column| {
        let label = command(column).map_or_else(
            || column.name.clone(),
            |it| distinguishing_words(it, &commands),
        );
        let fits = (2..=NAME_LENGTH_MAX).contains(&label.chars().count());
        if column.name.chars().count() <= NAME_LENGTH_MAX && label == column.name
            || fits && taken.insert(label.clone())
        {
            label
        } else {
            letters.find(|it| taken.insert(it.clone())).unwrap_or(label)
        }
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
    let is_own = |word: &&str| {
        commands
            .iter()
            .any(|it| it.split_whitespace().all(|it| it != *word))
    };
    let words: Vec<&str> = command.split_whitespace().filter(is_own).collect();
    if words.is_empty() {
        shortened(command)
    } else {
        words.join(" ")
    }
}

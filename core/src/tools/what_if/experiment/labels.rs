//! Labels the variants of a report by what differs between them.

use super::columns::{ExperimentColumn, UNCHANGED, WITHOUT_LINE};
use crate::base::collections::FlatSet;
use crate::run::cause::command_name::shortened;

/// A line of at most this length is its own label.
const LINE_LENGTH_MAX: usize = 32;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum NamePart {
    Plain(String),
    /// Events or commands, which the question has in full.
    Line(String),
}

/// Returns a label for each of the variants that a report prints.
pub(super) fn labels(columns: &[&ExperimentColumn]) -> Vec<String> {
    let labels: Vec<String> = columns.iter().map(|it| label(it, columns)).collect();
    if labels.iter().collect::<FlatSet<_>>().len() < labels.len() {
        return columns.iter().map(|it| it.name.clone()).collect();
    }
    labels
}

fn label(column: &ExperimentColumn, columns: &[&ExperimentColumn]) -> String {
    if column.name_parts.is_empty() && column.name != WITHOUT_LINE {
        return column.name.clone();
    }

    let mut lines = FlatSet::new();
    for part in columns.iter().flat_map(|it| &it.name_parts) {
        if let NamePart::Line(line) = part {
            lines.insert(line.as_str());
        }
    }

    let is_shared =
        |part| columns.len() > 1 && columns.iter().all(|it| it.name_parts.contains(part));
    let own_parts = column.name_parts.iter().filter(|part| !is_shared(part));
    let texts: Vec<String> = own_parts
        .map(|part| match part {
            NamePart::Plain(text) => text.clone(),
            NamePart::Line(line) => shorten_line(line, &lines),
        })
        .collect();
    if texts.is_empty() {
        return UNCHANGED.to_owned();
    }
    texts.join(", ")
}

/// Leaves out the words with which all `lines` begin and end.
fn shorten_line(line: &str, lines: &FlatSet<&str>) -> String {
    if line.chars().count() <= LINE_LENGTH_MAX {
        return line.to_owned();
    }

    let words: Vec<&str> = line.split_whitespace().collect();
    let mut head_count = words.len();
    let mut tail_count = words.len();
    for other in lines {
        let from_start = other.split_whitespace().zip(&words);
        let from_end = other.split_whitespace().rev().zip(words.iter().rev());
        head_count = head_count.min(from_start.take_while(|(a, b)| a == *b).count());
        tail_count = tail_count.min(from_end.take_while(|(a, b)| a == *b).count());
    }

    let end = words.len() - tail_count;
    if head_count >= end {
        return shortened(line);
    }
    // A value needs the word before it, such as its flag. The start of a command does not.
    let begins_command = words[..head_count]
        .last()
        .is_some_and(|it| it.ends_with(';'));
    let start = if begins_command || words[head_count].starts_with('-') {
        head_count
    } else {
        head_count.saturating_sub(1)
    };
    words[start..end].join(" ").trim_end_matches(';').to_owned()
}

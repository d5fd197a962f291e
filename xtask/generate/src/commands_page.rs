//! The reference of commands, flags and exit codes, from the definitions that `--help` and the man
//! pages use.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use clap::{Arg, Command};

const INTRODUCTION: &str = "\
# Commands, flags and exit codes

<!-- Written by `cargo xtask generate`. -->

`swarmlab COMMAND --help` and the man pages say the same. [Verdicts](verdicts.md) explains what fails a command.
";

/// An option is described once if so many commands have it.
const SHARING_COMMANDS_MIN: usize = 3;

pub(crate) fn text() -> String {
    let mut program = swarmlab::command().disable_help_subcommand(true);
    program.build();

    let mut text = format!("{INTRODUCTION}\n| command | does |\n|---|---|\n");
    for command in program.get_subcommands() {
        let name = command.get_name();
        let about = cell(command.get_about());
        let _ = writeln!(text, "| [`{name}`](#{name}) | {about} |");
    }

    text.push_str("\n## Shared options\n\nEvery command takes these:\n");
    let globals = program.get_arguments().filter(|it| it.is_global_set());
    write_table(&mut text, globals.map(row));

    let shared = shared_rows(&program);
    text.push_str("\nA command below names those of the following that it takes:\n");
    write_table(&mut text, shared.values().cloned());

    for command in program.get_subcommands() {
        write_section(&mut text, command, command.get_name(), &shared);
    }
    text
}

/// The rows of the options that several commands describe alike, by their names.
type SharedRows = BTreeMap<String, String>;

/// An option that commands describe in several ways gets its commonest row.
fn shared_rows(program: &Command) -> SharedRows {
    let mut counts: BTreeMap<(&str, String), usize> = BTreeMap::new();
    for argument in program.get_subcommands().flat_map(own_arguments) {
        if let Some(name) = argument.get_long() {
            *counts.entry((name, row(argument))).or_default() += 1;
        }
    }

    let mut rows: Vec<_> = counts.into_iter().collect();
    rows.retain(|&(_, count)| count >= SHARING_COMMANDS_MIN);
    rows.sort_by_key(|&(_, count)| count);
    let named = rows
        .into_iter()
        .map(|((name, row), _)| (name.to_owned(), row));
    named.collect()
}

fn own_arguments(command: &Command) -> impl Iterator<Item = &Arg> {
    let arguments = command.get_arguments();
    arguments.filter(|it| !it.is_global_set() && !it.is_hide_set())
}

fn write_section(text: &mut String, command: &Command, name: &str, shared: &SharedRows) {
    let usage = command.clone().render_usage().to_string();
    let usage = usage.trim_start_matches("Usage: ");
    let about = cell(command.get_about());
    let _ = writeln!(text, "\n## {name}\n\n{about}.\n\n    {usage}");

    let mut own_rows = Vec::new();
    let mut shared_names = Vec::new();
    for argument in own_arguments(command) {
        let row = row(argument);
        match argument.get_long() {
            Some(name) if shared.get(name) == Some(&row) => {
                shared_names.push(format!("`--{name}`"));
            }
            _ => own_rows.push(row),
        }
    }
    write_table(text, own_rows.into_iter());
    if !shared_names.is_empty() {
        let names = shared_names.join(", ");
        let _ = writeln!(text, "\n[Shared options](#shared-options): {names}.");
    }

    if let Some(after_help) = command.get_after_long_help().or(command.get_after_help()) {
        let _ = writeln!(
            text,
            "\n```text\n{}\n```",
            after_help.to_string().trim_end()
        );
    }

    for subcommand in command.get_subcommands() {
        let name = format!("{name} {}", subcommand.get_name());
        write_section(text, subcommand, &name, shared);
    }
}

/// Writes a table of arguments, if it has any rows.
fn write_table(text: &mut String, rows: impl Iterator<Item = String>) {
    for (index, row) in rows.enumerate() {
        if index == 0 {
            text.push_str("\n| argument | meaning |\n|---|---|\n");
        }
        text.push_str(&row);
    }
}

fn row(argument: &Arg) -> String {
    // An argument with both names displays as its long one.
    let short = match (argument.get_short(), argument.get_long()) {
        (Some(letter), Some(_)) => format!("`-{letter}`, "),
        _ => String::new(),
    };
    let help = cell(argument.get_help());
    let mut row = format!("| {short}`{argument}` | {help}");

    if argument.get_action().takes_values() {
        write_value_notes(&mut row, argument);
    }
    row + " |\n"
}

/// Appends an argument's possible values, default and environment variable to its help.
fn write_value_notes(text: &mut String, argument: &Arg) {
    let values: Vec<String> = argument
        .get_possible_values()
        .iter()
        .filter(|value| !value.is_hide_set())
        .map(|value| format!("`{}`", value.get_name()))
        .collect();
    if !values.is_empty() {
        let _ = write!(text, ". Values: {}", values.join(", "));
    }

    let defaults: Vec<String> = argument
        .get_default_values()
        .iter()
        .map(|value| format!("`{}`", value.display()))
        .collect();
    if !defaults.is_empty() {
        let _ = write!(text, ". Default: {}", defaults.join(", "));
    }

    if let Some(variable) = argument.get_env() {
        let _ = write!(text, ". Variable: `{}`", variable.display());
    }
}

/// A help text that Markdown shows as it is.
fn cell(help: Option<&clap::builder::StyledStr>) -> String {
    let text = help.map(ToString::to_string).unwrap_or_default();
    text.replace('\n', " ")
        .replace('|', "\\|")
        .replace('<', "\\<")
}

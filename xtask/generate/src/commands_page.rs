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

    let mut page = Page {
        text,
        shared,
        first_commands: BTreeMap::new(),
    };
    for command in program.get_subcommands() {
        page.write_section(command, command.get_name());
    }
    page.text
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

struct Page {
    text: String,
    shared: SharedRows,
    /// The command under which each of the other rows was written.
    first_commands: BTreeMap<String, String>,
}

impl Page {
    fn write_section(&mut self, command: &Command, name: &str) {
        let _ = writeln!(self.text, "\n## {name}");

        // The table at the top has this sentence for all but the nested commands.
        if name != command.get_name() {
            let _ = writeln!(self.text, "\n{}.", cell(command.get_about()));
        }

        let usage = command.clone().render_usage().to_string();
        let _ = writeln!(self.text, "\n    {}", usage.trim_start_matches("Usage: "));

        self.write_arguments(command, name);
        if let Some(help) = command.get_after_long_help().or(command.get_after_help()) {
            let help = help.to_string();
            let _ = writeln!(self.text, "\n```text\n{}\n```", help.trim_end());
        }

        for subcommand in command.get_subcommands() {
            self.write_section(subcommand, &format!("{name} {}", subcommand.get_name()));
        }
    }

    /// Describes the arguments that are new on the page, and names the others.
    fn write_arguments(&mut self, command: &Command, name: &str) {
        let mut own_rows = Vec::new();
        let mut shared_names = Vec::new();
        let mut names_by_command: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for argument in own_arguments(command) {
            let row = row(argument);
            let long = argument.get_long();
            let label = long.map_or_else(|| format!("`{argument}`"), |it| format!("`--{it}`"));

            if long.and_then(|it| self.shared.get(it)) == Some(&row) {
                shared_names.push(label);
            } else if let Some(first) = self.first_commands.get(&row) {
                let names = names_by_command.entry(first.clone()).or_default();
                names.push(label);
            } else {
                self.first_commands.insert(row.clone(), name.to_owned());
                own_rows.push(row);
            }
        }

        write_table(&mut self.text, own_rows.into_iter());
        for (first, names) in names_by_command {
            let anchor = first.replace(' ', "-");
            let names = names.join(", ");
            let _ = writeln!(self.text, "\nAs for [`{first}`](#{anchor}): {names}.");
        }
        if !shared_names.is_empty() {
            let names = shared_names.join(", ");
            let _ = writeln!(self.text, "\n[Shared options](#shared-options): {names}.");
        }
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

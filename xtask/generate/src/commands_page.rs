//! The reference of commands, flags and exit codes, from the definitions that `--help` and the man
//! pages use.

use std::fmt::Write as _;

use clap::{Arg, Command};

const INTRODUCTION: &str = "\
# Commands, flags and exit codes

<!-- Written by `cargo xtask generate`. -->

`swarmlab COMMAND --help` and the man pages say the same. [Verdicts](verdicts.md) explains what fails a command.
";

pub(crate) fn text() -> String {
    let mut program = swarmlab::command().disable_help_subcommand(true);
    program.build();

    let mut text = format!("{INTRODUCTION}\n| command | does |\n|---|---|\n");
    for command in program.get_subcommands() {
        let name = command.get_name();
        let about = cell(command.get_about());
        let _ = writeln!(text, "| [`{name}`](#{name}) | {about} |");
    }

    text.push_str("\nEvery command takes these:\n");
    write_arguments(
        &mut text,
        program.get_arguments().filter(|it| it.is_global_set()),
    );

    for command in program.get_subcommands() {
        write_section(&mut text, command, command.get_name());
    }
    text
}

fn write_section(text: &mut String, command: &Command, name: &str) {
    let usage = command.clone().render_usage().to_string();
    let usage = usage.trim_start_matches("Usage: ");
    let about = cell(command.get_about());
    let _ = writeln!(text, "\n## {name}\n\n{about}.\n\n    {usage}");

    let arguments = command
        .get_arguments()
        .filter(|argument| !argument.is_global_set() && argument.get_id() != "help");
    write_arguments(text, arguments);
    if let Some(after_help) = command.get_after_long_help().or(command.get_after_help()) {
        let _ = writeln!(
            text,
            "\n```text\n{}\n```",
            after_help.to_string().trim_end()
        );
    }

    for subcommand in command.get_subcommands() {
        write_section(
            text,
            subcommand,
            &format!("{name} {}", subcommand.get_name()),
        );
    }
}

/// Writes the table of the visible arguments, if there are any.
fn write_arguments<'a>(text: &mut String, arguments: impl Iterator<Item = &'a Arg>) {
    for (index, argument) in arguments.filter(|it| !it.is_hide_set()).enumerate() {
        if index == 0 {
            text.push_str("\n| argument | meaning |\n|---|---|\n");
        }

        // An argument with both names displays as its long one.
        let short = match (argument.get_short(), argument.get_long()) {
            (Some(letter), Some(_)) => format!("`-{letter}`, "),
            _ => String::new(),
        };
        let help = cell(argument.get_help());
        let _ = write!(text, "| {short}`{argument}` | {help}");

        if argument.get_action().takes_values() {
            write_value_notes(text, argument);
        }
        text.push_str(" |\n");
    }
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

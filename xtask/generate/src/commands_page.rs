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
        let _ = writeln!(
            text,
            "| [`{name}`](#{name}) | {} |",
            cell(command.get_about())
        );
    }
    text.push_str("\nEvery command takes these:\n");
    arguments(
        &mut text,
        program.get_arguments().filter(|it| it.is_global_set()),
    );
    for command in program.get_subcommands() {
        section(&mut text, command, command.get_name());
    }
    text
}

fn section(text: &mut String, command: &Command, name: &str) {
    let usage = command.clone().render_usage().to_string();
    let usage = usage.trim_start_matches("Usage: ");
    let _ = writeln!(
        text,
        "\n## {name}\n\n{}.\n\n    {usage}",
        cell(command.get_about())
    );
    arguments(
        text,
        command
            .get_arguments()
            .filter(|it| !it.is_global_set() && it.get_id() != "help"),
    );
    if let Some(more) = command.get_after_long_help().or(command.get_after_help()) {
        let _ = writeln!(text, "\n```text\n{}\n```", more.to_string().trim_end());
    }
    for inner in command.get_subcommands() {
        section(text, inner, &format!("{name} {}", inner.get_name()));
    }
}

fn arguments<'a>(text: &mut String, all: impl Iterator<Item = &'a Arg>) {
    for (index, argument) in all.filter(|it| !it.is_hide_set()).enumerate() {
        if index == 0 {
            text.push_str("\n| argument | meaning |\n|---|---|\n");
        }
        let short = argument
            .get_short()
            .filter(|_| argument.get_long().is_some());
        let short = short.map(|it| format!("`-{it}`, ")).unwrap_or_default();
        let _ = write!(
            text,
            "| {short}`{argument}` | {}",
            cell(argument.get_help())
        );
        if argument.get_action().takes_values() {
            let values = argument.get_possible_values();
            let values = values
                .iter()
                .filter(|it| !it.is_hide_set())
                .map(|it| format!("`{}`", it.get_name()));
            let defaults = argument
                .get_default_values()
                .iter()
                .map(|it| format!("`{}`", it.display()));
            let variable = argument.get_env().map(|it| format!("`{}`", it.display()));
            let notes = [
                ("Values", values.collect()),
                ("Default", defaults.collect()),
                ("Variable", Vec::from_iter(variable)),
            ];
            for (title, words) in notes.iter().filter(|it| !it.1.is_empty()) {
                let _ = write!(text, ". {title}: {}", words.join(", "));
            }
        }
        text.push_str(" |\n");
    }
}

/// A help text that Markdown shows as it is.
fn cell(help: Option<&clap::builder::StyledStr>) -> String {
    let text = help.map(ToString::to_string).unwrap_or_default();
    text.replace('\n', " ")
        .replace('|', "\\|")
        .replace('<', "\\<")
}

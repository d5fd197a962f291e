//! The `swarmlab` program: a thin command line around the core.
//!
//! `args` defines the arguments, `commands` has one file per command, `exit_code` lists the exit
//! codes. No swarm logic belongs here.
//!
//! It is a library only so that the Python wheel can carry the program. Use `swarmlab-core` to
//! simulate swarms in Rust.

mod args;
mod batch;
mod claims;
mod cluster;
mod commands;
mod complete;
mod docker;
mod examples;
mod exit_code;
mod facts;
mod files;
mod folders;
mod gate;
mod input;
mod lessons;
#[doc(hidden)]
pub mod loader;
mod many;
mod mask;
mod output;
mod plugin;
mod progress;
#[doc(hidden)]
pub mod records;
mod report;
mod revise;
mod stacks;
mod subject;
mod test_names;
mod writable;

use std::ffi::OsString;
use std::io::{self, Write as _};
use std::path::Path;

use clap::FromArgMatches as _;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap_complete::CompleteEnv;

use args::{Arguments, Command};
#[cfg(feature = "schema")]
#[doc(hidden)]
pub use commands::schema::derive_schemas;
use exit_code::ExitCode;
use output::complain;

/// The definition of all commands, for their reference in the manual.
#[cfg(feature = "schema")]
#[doc(hidden)]
pub fn command() -> clap::Command {
    <Arguments as clap::CommandFactory>::command()
}

/// Runs the program and returns its exit code. The first argument is the name of the program.
pub fn run(args: impl IntoIterator<Item = OsString>) -> u8 {
    let args: Vec<OsString> = args.into_iter().collect();
    // With `--detailed-exitcode`, 2 means that there are changes, so every error has to be 1.
    let on_error = if args.iter().any(|arg| arg == "--detailed-exitcode") {
        ExitCode::Failed
    } else {
        ExitCode::Input
    };
    let program = if plugin::is_called(&args) {
        "docker"
    } else {
        "swarmlab"
    };
    let words = args
        .iter()
        .skip(1)
        .map(|it| it.to_string_lossy().into_owned());
    let typed: Vec<String> = [program.to_owned()].into_iter().chain(words).collect();
    let result = match parse(args) {
        Ok(Some(arguments)) => {
            let only_prints = matches!(
                arguments.command,
                Command::Example(_)
                    | Command::Diagnostic(_)
                    | Command::Schema(_)
                    | Command::Completions(_)
                    | Command::Man(_)
                    | Command::Import(_)
                    | Command::Explain(_)
            );
            output::unless_closed(
                claims::within(&arguments.command.outputs(), || dispatch(arguments, &typed)),
                if only_prints {
                    ExitCode::Ok
                } else {
                    ExitCode::PipeClosed
                },
            )
        }
        Ok(None) => Ok(ExitCode::Ok),
        Err(error) => {
            let is_mistake = error.use_stderr();
            match lone_file(&error) {
                Some(file) => {
                    complain!("swarmlab: {file} is a file: `swarmlab run {file}` runs it");
                }
                None => drop(with_example_tip(error).print()),
            }
            Ok(if is_mistake { on_error } else { ExitCode::Ok })
        }
    };
    // A host such as Python does not flush Rust's buffer when it exits.
    match result.and_then(|code| output::unless_closed(io::stdout().flush(), ()).map(|()| code)) {
        Ok(code) => code.into(),
        Err(error) => {
            complain!("swarmlab: {error}");
            on_error.into()
        }
    }
}

/// Parses the arguments. `None` if they were a query of the shell or of docker, which is answered.
fn parse(args: Vec<OsString>) -> Result<Option<Arguments>, clap::Error> {
    let directory = std::env::current_dir().ok();
    if CompleteEnv::with_factory(complete::program).try_complete(&args, directory.as_deref())? {
        return Ok(None);
    }
    if plugin::is_called(&args) {
        return plugin::parse(args);
    }
    Arguments::from_arg_matches(&args::program().try_get_matches_from(args)?).map(Some)
}

/// Runs a command. `typed` has the words of its line, which a report may repeat.
fn dispatch(arguments: Arguments, typed: &[String]) -> io::Result<ExitCode> {
    mask::begin(arguments.show_values);
    input::allow(&arguments.allow_read)?;
    match arguments.command {
        Command::Run(run) => commands::run::run(&run, arguments.color),
        Command::Shell(shell) => commands::shell::run(&shell, arguments.color),
        Command::Serve(serve) => commands::serve::run(&serve, arguments.color),
        Command::Playground(page) => commands::playground::run(&page),
        Command::Check(check) => commands::check::run(&check, typed, arguments.color),
        Command::Sweep(sweep) => commands::sweep::run(&sweep, arguments.color),
        Command::Merge(merge) => commands::merge::run(&merge),
        Command::Lint(lint) => commands::lint::run(&lint, arguments.color),
        Command::Plan(plan) => commands::plan::run(&plan, typed, arguments.color),
        Command::Maintain(maintain) => commands::maintain::run(&maintain, typed, arguments.color),
        Command::Learn(learn) => commands::learn::run(&learn, arguments.color),
        Command::Lesson(lesson) => commands::lesson::run(&lesson, arguments.color),
        Command::Mark(mark) => commands::mark::run(&mark, arguments.color),
        Command::Size(size) => commands::size::run(&size, arguments.color),
        Command::Import(import) => commands::import::run(&import, arguments.color),
        Command::Explain(explain) => commands::explain::run(&explain, arguments.color),
        Command::Compare(compare) => commands::compare::run(&compare, arguments.color),
        Command::Example(example) => commands::example::run(&example),
        Command::Diagnostic(diagnostic) => commands::diagnostic::run(&diagnostic),
        Command::Schema(schema) => commands::schema::run(&schema),
        Command::Completions(completions) => commands::completions::run(&completions),
        Command::Man(man) => commands::man::run(&man),
    }
}

/// Adds a tip about `swarmlab example` if the error is a missing scenario file.
fn with_example_tip(mut error: clap::Error) -> clap::Error {
    let is_scenario = match error.get(ContextKind::InvalidArg) {
        Some(ContextValue::Strings(missing)) => missing[0].starts_with("<FILE>"),
        _ => false,
    };
    let usage = error.get(ContextKind::Usage).map(ToString::to_string);
    let is_stack = usage.is_some_and(|usage| usage.contains(" plan "));
    if error.kind() == ErrorKind::MissingRequiredArgument && is_scenario && !is_stack {
        let tip = "`swarmlab example` lists example scenarios".to_owned();
        let tips = ContextValue::StyledStrs(vec![tip.into()]);
        error.insert(ContextKind::Suggested, tips);
    }
    error
}

/// The file name that was given in place of a command: a common first attempt.
fn lone_file(error: &clap::Error) -> Option<&str> {
    match error.get(ContextKind::InvalidSubcommand) {
        Some(ContextValue::String(word)) if Path::new(word).is_file() => Some(word),
        _ => None,
    }
}

//! The `swarmlab` program: a thin command line around the core.
//!
//! `args` defines the arguments, `commands` has one file per command, `exit_code` lists the exit
//! codes. No swarm logic belongs here.
//!
//! This crate is a library only so that the Python wheel can carry it. Use `swarmlab-core` to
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
mod guard;
mod input;
mod lessons;
#[doc(hidden)]
pub mod loader;
mod many;
mod mask;
mod output;
mod patch;
mod placeholders;
mod plugin;
mod progress;
#[doc(hidden)]
pub mod records;
mod report;
mod revise;
mod run_input;
mod session;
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
    args::program()
}

/// Runs the program and returns its exit code. The first argument is the name of the program.
pub fn run(args: impl IntoIterator<Item = OsString>) -> u8 {
    let args: Vec<OsString> = args.into_iter().collect();
    let command_line = command_line(&args);
    // With `--detailed-exitcode`, 2 means that there are changes, so every error has to be 1.
    let error_code = if args.iter().any(|arg| arg == "--detailed-exitcode") {
        ExitCode::Failed
    } else {
        ExitCode::Input
    };

    let result = match parse(args) {
        Ok(Some(arguments)) => run_command(arguments, &command_line),
        Ok(None) => Ok(ExitCode::Ok),
        Err(error) => {
            // clap also returns `--help` and `--version` as errors, which go to standard output.
            let is_mistake = error.use_stderr();
            print_parse_error(error);
            Ok(if is_mistake { error_code } else { ExitCode::Ok })
        }
    };

    // A host such as Python does not flush Rust's buffer when it exits. A pipe that has been closed
    // by now does not change the exit code.
    let flushed = result.and_then(|code| {
        output::unless_closed(io::stdout().flush(), ())?;
        Ok(code)
    });
    match flushed {
        Ok(code) => code.into(),
        Err(error) => {
            complain!("swarmlab: {error}");
            error_code.into()
        }
    }
}

/// Returns the words of the command as a user would type them, for reports that repeat it.
fn command_line(args: &[OsString]) -> Vec<String> {
    let program = if plugin::is_called(args) {
        "docker"
    } else {
        "swarmlab"
    };

    let mut words = vec![program.to_owned()];
    for arg in args.iter().skip(1) {
        words.push(arg.to_string_lossy().into_owned());
    }
    words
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

/// Claims the outputs of a command, and runs it.
fn run_command(arguments: Arguments, command_line: &[String]) -> io::Result<ExitCode> {
    // These commands have no verdict that a closed pipe could cut off.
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
    let code_if_closed = if only_prints {
        ExitCode::Ok
    } else {
        ExitCode::PipeClosed
    };

    let outputs = arguments.command.outputs();
    let result = claims::within(&outputs, || dispatch(arguments, command_line));
    output::unless_closed(result, code_if_closed)
}

/// Sets up `--show-values` and `--allow-read` for the whole process, and calls the command.
fn dispatch(arguments: Arguments, command_line: &[String]) -> io::Result<ExitCode> {
    mask::begin(arguments.show_values);
    placeholders::begin();
    input::allow(&arguments.allow_read)?;

    match arguments.command {
        Command::Run(run) => commands::run::run(&run, arguments.color),
        Command::Shell(shell) => commands::shell::run(&shell, arguments.color),
        Command::Serve(serve) => commands::serve::run(&serve, arguments.color),
        Command::Playground(page) => commands::playground::run(&page, arguments.color),
        Command::Check(check) => commands::check::run(&check, command_line, arguments.color),
        Command::Sweep(sweep) => commands::sweep::run(&sweep, arguments.color),
        Command::Merge(merge) => commands::merge::run(&merge),
        Command::Lint(lint) => commands::lint::run(&lint, arguments.color),
        Command::Plan(plan) => commands::plan::run(&plan, command_line, arguments.color),
        Command::Maintain(maintain) => {
            commands::maintain::run(&maintain, command_line, arguments.color)
        }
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

fn print_parse_error(error: clap::Error) {
    if let Some(file) = file_in_place_of_command(&error) {
        complain!("swarmlab: {file} is a file: `swarmlab run {file}` runs it");
    } else {
        let _ = with_example_tip(error).print();
    }
}

/// Adds a tip about `swarmlab example` if the error is a missing scenario file.
fn with_example_tip(mut error: clap::Error) -> clap::Error {
    let is_about_file = match error.get(ContextKind::InvalidArg) {
        Some(ContextValue::Strings(missing)) => missing[0].starts_with("<FILE>"),
        _ => false,
    };
    let usage = error.get(ContextKind::Usage).map(ToString::to_string);
    let wants_stack_file = usage.is_some_and(|usage| usage.contains(" plan "));

    if error.kind() == ErrorKind::MissingRequiredArgument && is_about_file && !wants_stack_file {
        let tip = "`swarmlab example` lists example scenarios".to_owned();
        let tips = ContextValue::StyledStrs(vec![tip.into()]);
        error.insert(ContextKind::Suggested, tips);
    }
    error
}

/// The file name that was given in place of a command: a common first attempt.
fn file_in_place_of_command(error: &clap::Error) -> Option<&str> {
    match error.get(ContextKind::InvalidSubcommand) {
        Some(ContextValue::String(word)) if Path::new(word).is_file() => Some(word),
        _ => None,
    }
}

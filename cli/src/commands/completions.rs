//! `swarmlab completions`

use std::io::{self, Write as _};

use clap_complete::env::Shells;

use crate::args::Completions;
use crate::exit_code::ExitCode;

/// Prints a script that asks the program for each completion.
pub(crate) fn run(arguments: &Completions) -> io::Result<ExitCode> {
    const NAME: &str = "swarmlab";
    let shell = arguments.shell.to_string();
    let shells = Shells::builtins();
    let completer = shells
        .completer(&shell)
        .ok_or_else(|| io::Error::other("unknown shell"))?;

    // Render into memory first, so that a closed pipe leaves no half script.
    let mut script = Vec::new();
    completer.write_registration("COMPLETE", NAME, NAME, NAME, &mut script)?;
    io::stdout().write_all(&script)?;
    Ok(ExitCode::Ok)
}

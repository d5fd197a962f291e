//! `swarmlab man`

use std::io::{self, Write as _};

use crate::args::{self, Man};
use crate::exit_code::ExitCode;
use crate::files;
use crate::output::complain;

fn complain_of_unknown_command(name: &str, command: &clap::Command) {
    let names: Vec<&str> = command
        .get_subcommands()
        .map(clap::Command::get_name)
        .collect();
    complain!(
        "swarmlab: there is no command {name}; there are {}",
        names.join(", ")
    );
}

/// Prints the manual page of the program or of one command, or writes all pages to `--out-dir`.
pub(crate) fn run(arguments: &Man) -> io::Result<ExitCode> {
    let mut command = args::program();
    if let Some(directory) = &arguments.out_dir {
        std::fs::create_dir_all(directory)
            .and_then(|()| clap_mangen::generate_to(command, directory))
            .map_err(|error| files::explained(directory, &error))?;
        return Ok(ExitCode::Ok);
    }

    // Building gives the subcommands their full names and the global options.
    command.build();
    if let Some(name) = &arguments.command {
        let Some(subcommand) = command.find_subcommand(name) else {
            complain_of_unknown_command(name, &command);
            return Ok(ExitCode::Input);
        };
        command = subcommand.clone();
    }

    // Render into memory first: the reader may close the pipe early.
    let mut page = Vec::new();
    clap_mangen::Man::new(command).render(&mut page)?;
    io::stdout().write_all(&page)?;
    Ok(ExitCode::Ok)
}

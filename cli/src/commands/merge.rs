//! `swarmlab merge`

use std::io;

use crate::exit_code::ExitCode;
use crate::{args, output, records};

pub(crate) fn run(arguments: &args::Merge) -> io::Result<ExitCode> {
    for record in records::merge(&arguments.files)? {
        output::write_document(&record?)?;
    }
    Ok(ExitCode::Ok)
}

//! `swarmlab import`

use std::borrow::Cow;
use std::io;
use std::path::{Path, PathBuf};

use swarmlab_core::diagnostic::Diagnostics;
use swarmlab_core::import::ImportSummary;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::shell::quoted;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::args::{self, Color};
use crate::exit_code::ExitCode;
use crate::files::Readers;
use crate::output::{self, complain};
use crate::{cluster, files, input};

/// Maximum number of variables named in a warning.
const PASSWORDS_SHOWN_MAX: usize = 3;

/// Writes the scenario of a real cluster, from its engine or from saved output of `docker inspect`.
pub(crate) fn run(arguments: &args::Import, color: Color) -> io::Result<ExitCode> {
    let imported = if arguments.engine.from_docker {
        cluster::snapshot(&arguments.engine, arguments.redact, color)?
    } else {
        cluster::imported(&sources(arguments)?, arguments.redact, color)
    };
    let Some(mut scenario) = imported else {
        return Ok(ExitCode::Input);
    };
    if let Some(title) = &arguments.title {
        scenario.title = Some(title.clone());
    }
    arguments.images.set_as_defaults_of(&mut scenario);

    let text = scenario.to_yaml();
    // A scenario with mistakes is written all the same, so that it can be fixed.
    let code = validate(&text, arguments.output.as_deref(), color);

    match &arguments.output {
        Some(path) => {
            files::check_replaceable(path, arguments.force)?;
            files::write_for(Readers::only_owner_if(!arguments.redact), path, &text)?;
        }
        None => output::write_document(&text)?,
    }
    summarize(&ImportSummary::of(&scenario), arguments);
    Ok(code)
}

/// Prints the warnings or the mistakes that a simulation finds in the scenario for the file
/// `output`. Returns the exit code of the import.
fn validate(text: &str, output: Option<&Path>, color: Color) -> ExitCode {
    let name = match output {
        Some(path) => path.to_string_lossy(),
        None => "the scenario".into(),
    };
    let (diagnostics, code) = match try_starting(text) {
        Ok(warnings) => (warnings, ExitCode::Ok),
        Err(mistakes) => (mistakes, ExitCode::Input),
    };
    input::eprint_diagnostics(&diagnostics, text, &name, color);
    code
}

/// Parses a scenario and starts its simulation. Returns its warnings, or else its mistakes.
fn try_starting(text: &str) -> Result<Diagnostics, Diagnostics> {
    let (scenario, warnings) = ParsedScenario::parse(text)?;
    Simulation::start(&scenario, &RunOptions::default())?;
    Ok(warnings)
}

/// The names and texts of the inputs.
fn sources(arguments: &args::Import) -> io::Result<Vec<(String, String)>> {
    let standard_input = [PathBuf::from("-")];
    let files = match arguments.files.as_slice() {
        [] => &standard_input[..],
        files => files,
    };

    let read = |path: &PathBuf| {
        let name = if path == Path::new("-") {
            Cow::from("standard input")
        } else {
            path.to_string_lossy()
        };
        Ok((name.into_owned(), files::read(path)?))
    };
    files.iter().map(read).collect()
}

/// Prints what was imported and the next command, to standard error: the scenario may be on
/// standard output.
fn summarize(summary: &ImportSummary, arguments: &args::Import) {
    if !arguments.redact && !summary.passwords.is_empty() {
        warn_of_passwords(&summary.passwords);
    }
    complain!("Imported: {summary}.");

    let stack = summary.stack.as_deref().unwrap_or("STACK");
    let file = quoted(&format!("{stack}.yml"));
    let name = quoted(stack);
    match &arguments.output {
        Some(path) => {
            let path = quoted(&path.to_string_lossy());
            complain!(
                "Next, with your stack file: swarmlab plan {file} --name {name} --against {path}"
            );
        }
        None => complain!("Next: save it with -o cluster.yaml, for swarmlab plan --against"),
    }
}

fn warn_of_passwords(variables: &[String]) {
    let shown = &variables[..variables.len().min(PASSWORDS_SHOWN_MAX)];
    let more = match variables.len() - shown.len() {
        0 => String::new(),
        more => format!(" and {more} more"),
    };
    complain!(
        "The scenario has values that look like passwords: {}{more}.\n--redact replaces them, to \
         share the file.",
        shown.join(", ")
    );
}

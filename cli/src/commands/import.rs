//! `swarmlab import`

use std::borrow::Cow;
use std::io;
use std::path::{Path, PathBuf};

use swarmlab_core::diagnostic::Diagnostics;
use swarmlab_core::import::{EarlierImport, ImportSummary};
use swarmlab_core::mask::{Audience, PlaceholderRequest};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::shell::quoted;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::args::{self, Color};
use crate::exit_code::ExitCode;
use crate::files::Readers;
use crate::output::{self, complain};
use crate::{cluster, files, input, placeholders};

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

    // A redacted cluster has no real value left.
    let mut replaced_names = Vec::new();
    let mut text = if arguments.redact {
        scenario.to_yaml()
    } else {
        let replaced = placeholders::apply(&scenario, &PlaceholderRequest::new(Audience::Importer));
        replaced_names = replaced.names;
        replaced.yaml
    };

    let mut kept_keys = Vec::new();
    if let Some(path) = &arguments.output {
        match earlier_import(path) {
            Some(earlier) => {
                let merged = earlier.merged_with(&text);
                if !arguments.redact {
                    text = merged.yaml;
                    kept_keys = merged.kept_keys;
                } else if !merged.kept_keys.is_empty() {
                    return Err(unredacted_keys_error(path, &merged.kept_keys));
                }
            }
            None => files::check_replaceable(path, arguments.force)?,
        }
    }

    // A scenario with mistakes is written all the same, so that it can be fixed.
    let code = validate(&text, arguments.output.as_deref(), color);
    match &arguments.output {
        Some(path) => files::write_for(Readers::only_owner_if(!arguments.redact), path, &text)?,
        None => output::write_document(&text)?,
    }

    let summary = ImportSummary::of(&scenario);
    complain!("Imported: {summary}.");
    if !kept_keys.is_empty() {
        complain!("Kept what you added to the file: {}.", kept_keys.join(", "));
    }
    placeholders::eprint_notice(&replaced_names);
    eprint_next_command(&summary, arguments);
    Ok(code)
}

/// Reads the scenario that the output file has, if it has one.
fn earlier_import(path: &Path) -> Option<EarlierImport> {
    // Reading a pipe or a terminal would wait.
    if !path.is_file() {
        return None;
    }
    EarlierImport::read(&std::fs::read(path).and_then(files::text_of).ok()?)
}

fn unredacted_keys_error(path: &Path, keys: &[String]) -> io::Error {
    io::Error::other(format!(
        "{} is not replaced, because it has keys that --redact can neither keep nor redact: {}. \
         Write to another file",
        path.display(),
        keys.join(", ")
    ))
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

/// Prints the next command to standard error, since the scenario may be on standard output.
fn eprint_next_command(summary: &ImportSummary, arguments: &args::Import) {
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

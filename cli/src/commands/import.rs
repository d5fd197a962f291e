//! `swarmlab import`

use std::borrow::Cow;
use std::io;
use std::path::{Path, PathBuf};

use swarmlab_core::internal::diagnostic::Diagnostics;
use swarmlab_core::internal::import::{EarlierImport, ImportSummary};
use swarmlab_core::internal::mask::{Audience, PlaceholderRequest};
use swarmlab_core::internal::shell::quoted;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::args::{self, Color};
use crate::exit_code::ExitCode;
use crate::files::Readers;
use crate::output::{self, complain};
use crate::{cluster, files, input, mask, placeholders};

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

    let earlier = arguments.output.as_deref().and_then(earlier_import);
    if let Some(path) = &arguments.output
        && earlier.is_none()
    {
        files::check_replaceable(path, arguments.force)?;
    }

    let file = if arguments.redact {
        ImportFile::redacted(&scenario, earlier.as_ref())?
    } else {
        ImportFile::with_placeholders(scenario.clone(), earlier.as_ref())
    };
    let ImportFile {
        text,
        kept_keys,
        replaced_names,
    } = file;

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
    EarlierImport::read(&files::text_of(&std::fs::read(path).ok()?).ok()?)
}

/// What an import writes.
#[derive(Default)]
struct ImportFile {
    text: String,
    /// What is kept of the file that it replaces.
    kept_keys: Vec<String>,
    /// What its placeholders stand for.
    replaced_names: Vec<String>,
}

impl ImportFile {
    fn with_placeholders(mut scenario: ParsedScenario, earlier: Option<&EarlierImport>) -> Self {
        if let Some(earlier) = earlier
            && !mask::is_off()
        {
            earlier.pass_digests_to(&mut scenario);
        }
        let replaced = placeholders::apply(&scenario, &PlaceholderRequest::new(Audience::Importer));

        let (text, kept_keys) = match earlier.map(|it| it.merged_with(&replaced.yaml)) {
            Some(merged) => (merged.yaml, merged.kept_keys),
            None => (replaced.yaml, Vec::new()),
        };
        Self {
            text,
            kept_keys,
            replaced_names: replaced.names,
        }
    }

    /// Refuses to replace a file with additions, because these have the real names.
    fn redacted(scenario: &ParsedScenario, earlier: Option<&EarlierImport>) -> io::Result<Self> {
        let text = scenario.to_yaml();
        let added = earlier
            .map(|it| it.merged_with(&text).kept_keys)
            .unwrap_or_default();
        if !added.is_empty() {
            return Err(io::Error::other(format!(
                "the output file is not replaced, because --redact can neither keep nor redact \
                 what you added to it: {}. Write to another file",
                added.join(", ")
            )));
        }
        Ok(Self {
            text,
            ..Self::default()
        })
    }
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

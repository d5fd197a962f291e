//! `swarmlab run` with variants: those of the file, of `--vary`, or of `--what-if`.

use std::borrow::Cow;
use std::io;

use serde::Serialize;
use swarmlab_core::experiment::{Experiment, ExperimentResult};
use swarmlab_core::internal::report::document::Document;
use swarmlab_core::internal::report::json::SCHEMA_VERSION;

use super::request;
use crate::args::{Color, Live, ReportFormat, Run, RunOutputMode};
use crate::exit_code::ExitCode;
use crate::output::{SafeStdout, complain};
use crate::run_input::RunInput;
use crate::{many, mask, report};

/// An experiment as JSON.
#[derive(Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Experiment"))]
pub(crate) struct Record<'r> {
    /// The version of this format.
    schema_version: u32,
    /// `experiment`, which tells it from the result of a plain scenario.
    kind: &'static str,
    /// The scenario file.
    file: Cow<'r, str>,
    #[serde(flatten)]
    result: &'r ExperimentResult,
}

/// Whether an option cannot be used with variants. `--replay` picks the one run that `--show` and
/// `--picture` need, but `--what-if` has variants of its own.
fn conflicts_with_variants(arguments: &Run) -> bool {
    let needs_one_run = !arguments.show.is_empty() || !arguments.picture.is_empty();
    arguments.what_if || (needs_one_run && arguments.replay.is_none())
}

/// Plays the variants of an input and writes them side by side, or plays only the run of
/// `--replay`. Adds the files that the variants read to `source`.
pub(super) fn run(
    source: &mut RunInput,
    arguments: &Run,
    color: Color,
    out: &mut SafeStdout,
) -> io::Result<ExitCode> {
    if conflicts_with_variants(arguments) {
        complain!(
            "swarmlab: --show, --picture and --what-if are for one run, and {} has variants: \
             choose one with --set variant=NAME or --replay NAME",
            source.path.display()
        );
        return Ok(ExitCode::Input);
    }

    mask::keep_varied_visible(&arguments.vary);
    let budget = arguments.limits.budget();
    let Some(experiment) = source.experiment(&arguments.variations(), budget, color)? else {
        return Ok(ExitCode::Input);
    };
    if arguments.replay.is_some() {
        return replay(&experiment, source, arguments, color, out);
    }

    let result = play(experiment, source, arguments);
    write_result(out, &result, source, arguments)?;
    Ok(ExitCode::ok_if(result.verdict.passes))
}

/// Writes a result to the files of `--report`, and to standard output.
fn write_result(
    out: &mut SafeStdout,
    result: &ExperimentResult,
    source: &RunInput,
    arguments: &Run,
) -> io::Result<()> {
    let record = Record {
        schema_version: SCHEMA_VERSION,
        kind: "experiment",
        file: source.path.to_string_lossy(),
        result,
    };
    let document = report_with_names(result, source, ExperimentResult::document);
    let requested = || report_with_names(result, source, |it| requested_document(it, arguments));
    report::write_files(&document, &record, &arguments.report)?;

    match arguments.format.output_mode() {
        RunOutputMode::Live(Live::Text) => print_without_headline(out, requested(), result),
        RunOutputMode::Live(Live::Json | Live::Jsonl) => {
            out.write_json(&serde_json::to_value(&record)?.to_string())
        }
        // The reader of a posted report cannot add `--all`, so only `-q` shortens it.
        RunOutputMode::Report(format @ (ReportFormat::Markdown | ReportFormat::Html))
            if arguments.quiet =>
        {
            report::print(out, &requested(), &record, format)
        }
        RunOutputMode::Report(format) => report::print(out, &document, &record, format),
    }
}

/// Returns a report on a result. For a single stack, it has the names of the stack file.
fn report_with_names(
    result: &ExperimentResult,
    source: &RunInput,
    write: impl Fn(&ExperimentResult) -> Document,
) -> Document {
    let Some(names) = &source.short_names else {
        return write(result);
    };
    let mut document = write(&result.with_short_names(names));
    names.shorten_document(&mut document);
    document
}

/// Returns as much of the report as the arguments ask for.
fn requested_document(result: &ExperimentResult, arguments: &Run) -> Document {
    match (arguments.quiet, arguments.all) {
        (false, false) => result.short_document(),
        (false, true) => result.document(),
        (true, false) => result.brief_document(),
        (true, true) => result.document_without_runs(),
    }
}

pub(super) fn print_text(
    out: &mut SafeStdout,
    result: &ExperimentResult,
    arguments: &Run,
) -> io::Result<()> {
    print_without_headline(out, requested_document(result, arguments), result)
}

fn print_without_headline(
    out: &mut SafeStdout,
    mut document: Document,
    result: &ExperimentResult,
) -> io::Result<()> {
    // Text has the headline last, where it would only repeat the answers at the top.
    document.headline.clear();
    report::print(out, &document, result, ReportFormat::Text)
}

/// Plays the run that `--replay` names, as a plain scenario.
pub(super) fn replay(
    experiment: &Experiment,
    source: &RunInput,
    arguments: &Run,
    color: Color,
    out: &mut SafeStdout,
) -> io::Result<ExitCode> {
    // A name that was copied from a Markdown report has a word joiner after each `#` and `@`.
    let wanted = &arguments
        .replay
        .as_deref()
        .unwrap_or_default()
        .replace('\u{2060}', "");
    // The whole text is tried as a name before it is read as `VARIANT#SEED` or `SEED`.
    let replayed = experiment.replay(wanted, None).or_else(|| {
        let (name, seed) = match wanted.rsplit_once('#') {
            Some(name_and_seed) => name_and_seed,
            None => (experiment.sole_variant()?, wanted.as_str()),
        };
        experiment.replay(name, Some(seed.parse().ok()?))
    });

    let Some((scenario, options)) = replayed else {
        let names: Vec<String> = experiment
            .variants()
            .map(|(name, _)| format!("`{name}`"))
            .collect();
        complain!(
            "swarmlab: --replay: there is no variant `{wanted}`; the variants are {}, and `#SEED` \
             may follow a name",
            names.join(", ")
        );
        return Ok(ExitCode::Input);
    };

    super::scenario::play(source, &scenario, options, arguments, color, out)
}

/// Returns the command that has the same variants.
pub(super) fn command(source: &RunInput, arguments: &Run) -> String {
    let mut command = request::command(source, &arguments.overrides, arguments);
    if arguments.what_if {
        command += " --what-if";
    }
    command
}

/// Plays all runs, on all processors.
pub(super) fn play(
    mut experiment: Experiment,
    source: &RunInput,
    arguments: &Run,
) -> ExperimentResult {
    experiment = experiment.strict(arguments.strict);
    if !arguments.measure.is_empty() {
        experiment = experiment.measuring(&arguments.measure);
    }
    for topic in experiment.unknown_subjects() {
        complain!(
            "swarmlab: warning: `{topic}` measures nothing, because no service or client has that name"
        );
    }
    if let Some(count) = arguments.seeds {
        experiment = experiment.seeds(count);
    }

    let mut result = many::play(&experiment);
    result.command = Some(command(source, arguments));
    result.width = report::width();
    result
}

//! `swarmlab sweep`

use std::io::{self, Write};
use std::path::Path;

use anstyle::{AnsiColor, Style};
use serde::Serialize;
use serde_json::Value;
use serde_json::value::RawValue;
use swarmlab_core::internal::escape;
use swarmlab_core::internal::report::json::SCHEMA_VERSION;
use swarmlab_core::internal::report::verdict::Assumption;
use swarmlab_core::internal::sweep::{self, Summary, Sweep, SweepBatch};

use crate::args::{self, Color, SweepFormat};
use crate::batch::{self, End, Sink};
use crate::exit_code::ExitCode;
use crate::subject::Subject;
use crate::{input, mask, output, report};

const BAD: Style = AnsiColor::Red.on_default();
const HEADING: Style = Style::new().bold();
const DIM: Style = Style::new().dimmed();

/// Plays a scenario with each combination of the varied values and seeds, and prints the runs.
pub(crate) fn run(arguments: &args::Sweep, color: Color) -> io::Result<ExitCode> {
    let sweep = Sweep::new(arguments.vary.clone(), arguments.seeds).map_err(io::Error::other)?;
    check_shard(arguments)?;
    mask::keep_varied_visible(&arguments.vary);
    batch::check_snapshot(&arguments.parts, &arguments.inputs.engine)?;

    let budget = arguments.limits.budget();
    // The inputs need a value for each parameter, so they are read with those of the first run.
    let Some(subject) = Subject::read(
        &arguments.inputs,
        arguments.generated_cluster,
        &arguments.overrides,
        &sweep.settings(0),
        budget,
        color,
    )?
    else {
        return Ok(ExitCode::Input);
    };
    if let Some(review) = subject.review(budget)? {
        for line in review.warnings(&subject.scenario) {
            output::complain!("swarmlab: warning: {line}");
        }
    }
    batch::warn_of_images(&subject.input, &subject.scenario, &arguments.vary);
    subject.eprint_stack_notes();

    let batch =
        SweepBatch::prepare(subject.input.clone(), sweep, budget).masked_by(mask::current());
    let played = play(&batch, arguments)?;
    if let End::Invalid(invalid) = &played.end {
        input::eprint_invalid_variant(invalid, &subject.input.text, &subject.name, color);
        return Ok(ExitCode::Input);
    }

    write_result(arguments, &subject, batch.sweep(), &played, color)?;

    let is_complete = matches!(played.end, End::Complete);
    let has_failure = played.has_failed_run || subject.has_refused_stacks();
    Ok(ExitCode::ok_if(is_complete && !has_failure))
}

/// Refuses `--shard` if it does not go with the output format.
fn check_shard(arguments: &args::Sweep) -> io::Result<()> {
    let streams_records = arguments.format == SweepFormat::Jsonl;
    // Text is the default format, so it does not ask for a report.
    let wants_report = matches!(arguments.format, SweepFormat::Csv | SweepFormat::Json);
    batch::check_shard(&arguments.parts, streams_records, wants_report)
}

/// Prints a played sweep in the chosen format.
fn write_result(
    arguments: &args::Sweep,
    subject: &Subject,
    sweep: &Sweep,
    played: &PlayedSweep,
    color: Color,
) -> io::Result<()> {
    let mut out = output::stdout(color);
    match arguments.format {
        SweepFormat::Text => write_text(&mut out, arguments, subject, sweep, played)?,
        SweepFormat::Csv => {
            out.write_all(csv_table(sweep, &played.runs)?.as_bytes())?;
            output::eprint_assumptions(&played.assumed);
        }
        SweepFormat::Json => out.write_json(&json(subject, sweep, &played.records)?)?,
        // The records were printed as the runs finished.
        SweepFormat::Jsonl => {}
    }
    out.flush()
}

/// What is kept of the runs of a sweep, which depends on its format.
struct PlayedSweep {
    end: End,
    /// The summaries, for a table. A shard has none.
    runs: Vec<Summary>,
    /// One line for each run, for `--format json`.
    records: String,
    assumed: Vec<Assumption>,
    /// Whether a run has a wrong command, or any failure with `--strict`.
    has_failed_run: bool,
}

/// Plays the runs, and keeps only what the output format needs of them.
fn play(batch: &SweepBatch, arguments: &args::Sweep) -> io::Result<PlayedSweep> {
    let mut records = String::new();
    let sink: Option<Sink<'_>> = match arguments.format {
        SweepFormat::Text | SweepFormat::Csv => None,
        SweepFormat::Jsonl => Some(&mut output::write_document),
        SweepFormat::Json => Some(&mut |lines| {
            records.push_str(lines);
            Ok(())
        }),
    };
    let has_table = sink.is_none() && arguments.parts.shard.is_none();

    let mut runs = Vec::new();
    let mut assumed = Vec::new();
    let mut has_failed_run = false;
    let end = batch::run(batch, &arguments.parts, sink, |mut run| {
        for assumption in std::mem::take(&mut run.assumed) {
            assumption.merge_into(&mut assumed);
        }

        let has_wrong_command = !run.mistakes.is_empty();
        let fails_strictly = arguments.strict && !run.failed.is_empty();
        has_failed_run |= has_wrong_command || fails_strictly;
        if has_table {
            runs.push(run);
        }
    })?;

    Ok(PlayedSweep {
        end,
        runs,
        records,
        assumed,
        has_failed_run,
    })
}

fn write_text(
    out: &mut impl Write,
    arguments: &args::Sweep,
    subject: &Subject,
    sweep: &Sweep,
    played: &PlayedSweep,
) -> io::Result<()> {
    let runs = &played.runs;
    if runs.is_empty() {
        return Ok(());
    }

    let title = subject.scenario.title.as_deref().unwrap_or("Untitled");
    let name = &subject.name;
    writeln!(out, "{HEADING}{title}{HEADING:#}  {DIM}{name}{DIM:#}\n")?;
    write!(out, "{}", sweep.table(runs, report::width()))?;
    write_mistakes(out, runs)?;
    output::write_assumptions(out, &played.assumed)?;

    let command = rerun_command(arguments, subject, sweep, runs);
    let which = if runs.iter().all(|run| run.failed.is_empty()) {
        "The first run"
    } else {
        "A run that fails"
    };
    writeln!(out, "\n{DIM}{which}, in full: {command}{DIM:#}")
}

/// Returns the whole sweep as one JSON object, around the records of its runs.
fn json(subject: &Subject, sweep: &Sweep, records: &str) -> serde_json::Result<String> {
    let variations = sweep.variations().iter().map(|variation| Varied {
        name: &variation.name,
        values: variation.json_values(),
    });
    serde_json::to_string(&Record {
        schema_version: SCHEMA_VERSION,
        file: &subject.name,
        title: subject.scenario.title.as_deref(),
        variations: variations.collect(),
        runs: records
            .lines()
            .map(serde_json::from_str)
            .collect::<Result<_, _>>()?,
    })
}

fn csv_table(sweep: &Sweep, runs: &[Summary]) -> io::Result<String> {
    let mut table = csv::Writer::from_writer(Vec::new());
    for record in sweep.csv_rows(runs) {
        table.write_record(record.iter().map(|text| escape::cell(text).into_owned()))?;
    }
    let bytes = table
        .into_inner()
        .map_err(csv::IntoInnerError::into_error)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Writes each wrong command once, with the number of runs that have it.
fn write_mistakes(out: &mut impl Write, runs: &[Summary]) -> io::Result<()> {
    let total = runs.len();
    for (mistake, count) in sweep::mistakes(runs) {
        let text = &mistake.text;
        writeln!(out, "{BAD}✗ {text} (in {count} of {total} runs){BAD:#}")?;
        if let Some(remedy) = &mistake.remedy {
            writeln!(out, "    {DIM}→ {remedy}{DIM:#}")?;
        }
    }
    Ok(())
}

/// A sweep as JSON.
#[derive(Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Sweep"))]
pub(crate) struct Record<'s> {
    /// The version of this format.
    schema_version: u32,
    /// The scenario file.
    file: &'s str,
    /// The scenario's title.
    title: Option<&'s str>,
    /// The parameters with their values.
    variations: Vec<Varied<'s>>,
    /// The runs.
    #[cfg_attr(feature = "schema", schemars(with = "Vec<sweep::SweepRecord<'s>>"))]
    runs: Vec<&'s RawValue>,
}

/// A parameter.
#[derive(Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct Varied<'s> {
    /// The name of the parameter.
    name: &'s str,
    /// The values of the parameter.
    values: Vec<Value>,
}

/// Returns the command that repeats the first run that fails, or else the first run. A scenario
/// that is in no file has to be saved first, and the text then says how.
fn rerun_command(
    arguments: &args::Sweep,
    subject: &Subject,
    sweep: &Sweep,
    runs: &[Summary],
) -> String {
    let run_index = runs
        .iter()
        .position(|run| !run.failed.is_empty())
        .unwrap_or_default();

    let mut overrides = arguments.overrides.clone();
    let unchanged = subject.input.parse(&[]).ok();
    let variant = subject.input.parse(&sweep.settings(run_index)).ok();
    for setting in sweep.settings(run_index) {
        overrides.set.push(match (&unchanged, &variant) {
            (Some(unchanged), Some(variant)) => setting.repeating_varied(unchanged, variant),
            _ => setting,
        });
    }
    // With `--seeds`, a sweep draws the ties that a plain run would break by name.
    if arguments.seeds.is_some() && overrides.ties.is_none() {
        overrides.ties = variant.and_then(|it| args::Ties::of(it.ties.for_odds()));
    }

    let line = input::rerun_command(
        subject.file.as_deref().unwrap_or(Path::new("FILE")),
        runs[run_index].seed,
        &overrides,
    );
    match (&subject.file, &subject.project) {
        (Some(_), _) => line,
        (None, Some(_)) => format!("{line}, after `swarmlab plan --save FILE` with the same files"),
        (None, None) => format!("{line}, after `swarmlab import --from-docker -o FILE`"),
    }
}

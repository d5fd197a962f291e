//! `swarmlab sweep`

use std::io::{self, Write};
use std::path::Path;

use anstyle::{AnsiColor, Style};
use serde::Serialize;
use serde_json::Value;
use serde_json::value::RawValue;
use swarmlab_core::escape;
use swarmlab_core::explore::sweep::{self, Summary, Sweep, SweepBatch};
use swarmlab_core::report::json::SCHEMA_VERSION;

use crate::args::{self, Color, SweepFormat};
use crate::batch::{self, End, Sink};
use crate::exit_code::ExitCode;
use crate::subject::Subject;
use crate::{input, mask, output, report};

const BAD: Style = AnsiColor::Red.on_default();
const HEADING: Style = Style::new().bold();
const DIM: Style = Style::new().dimmed();

pub(crate) fn run(arguments: &args::Sweep, color: Color) -> io::Result<ExitCode> {
    let sweep = Sweep::new(arguments.vary.clone(), arguments.seeds).map_err(io::Error::other)?;
    let args::Sweep { parts, format, .. } = arguments;
    let is_document = matches!(format, SweepFormat::Csv | SweepFormat::Json);
    batch::check_shard(parts, *format == SweepFormat::Jsonl, is_document)?;
    mask::show_varied(&arguments.vary);
    batch::check_snapshot(parts, &arguments.inputs.engine)?;
    let budget = arguments.limits.budget();
    let Some(subject) = Subject::read(
        (&arguments.inputs, arguments.made_up),
        &arguments.overrides,
        &sweep.settings(0),
        budget,
        color,
    )?
    else {
        return Ok(ExitCode::Input);
    };
    for line in subject
        .review(budget)?
        .iter()
        .flat_map(|it| it.warnings(&subject.scenario))
    {
        output::complain!("swarmlab: warning: {line}");
    }
    let (scenario, text, name) = (&subject.scenario, &subject.input.text, &subject.name);
    let batch =
        SweepBatch::prepare(subject.input.clone(), sweep, budget).masked_by(mask::current());
    let sweep = batch.sweep();
    let (mut runs, mut records, mut fails) =
        (Vec::new(), String::new(), !subject.eprint_stack_notes());
    let sink: Option<Sink<'_>> = match format {
        SweepFormat::Text | SweepFormat::Csv => None,
        SweepFormat::Jsonl => Some(&mut output::write_document),
        SweepFormat::Json => Some(&mut |more| {
            records.push_str(more);
            Ok(())
        }),
    };
    let tabulates = sink.is_none() && parts.shard.is_none();
    let mut assumed = Vec::new();
    let end = batch::run(&batch, parts, sink, |mut run| {
        for it in std::mem::take(&mut run.assumed) {
            it.merge_into(&mut assumed);
        }
        fails |= !run.mistakes.is_empty() || arguments.strict && !run.failed.is_empty();
        runs.extend(tabulates.then_some(run));
    })?;
    if let End::Invalid(invalid) = end {
        input::report_with(&invalid.settings, &invalid.diagnostics, text, name, color);
        return Ok(ExitCode::Input);
    }
    let mut out = output::stdout(color);
    match format {
        SweepFormat::Text if !runs.is_empty() => {
            let title = scenario.title.as_deref().unwrap_or("Untitled");
            writeln!(out, "{HEADING}{title}{HEADING:#}  {DIM}{name}{DIM:#}\n")?;
            write!(out, "{}", sweep.table(&runs, report::width()))?;
            write_mistakes(&mut out, &runs)?;
            output::write_assumptions(&mut out, &assumed)?;
            let again = again(arguments, &subject, sweep, &runs);
            let which = if runs.iter().all(|it| it.failed.is_empty()) {
                "The first run"
            } else {
                "A run that fails"
            };
            writeln!(out, "\n{DIM}{which}, in full: {again}{DIM:#}")?;
        }
        SweepFormat::Csv => {
            out.write_all(csv_table(sweep, &runs)?.as_bytes())?;
            output::eprint_assumptions(&assumed);
        }
        SweepFormat::Json => {
            let variations = sweep.variations().iter();
            let record = Record {
                schema_version: SCHEMA_VERSION,
                file: name,
                title: scenario.title.as_deref(),
                variations: variations
                    .map(|one| Varied {
                        name: &one.name,
                        values: one.json_values(),
                    })
                    .collect(),
                runs: records
                    .lines()
                    .map(serde_json::from_str)
                    .collect::<Result<_, _>>()?,
            };
            out.write_json(&serde_json::to_string(&record)?)?;
        }
        SweepFormat::Text | SweepFormat::Jsonl => {}
    }
    out.flush()?;
    Ok(if fails || matches!(end, End::Interrupted) {
        ExitCode::Failed
    } else {
        ExitCode::Ok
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
    for (mistake, count) in sweep::mistakes(runs) {
        let (text, all) = (&mistake.text, runs.len());
        writeln!(out, "{BAD}✗ {text} (in {count} of {all} runs){BAD:#}")?;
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
    /// Its name.
    name: &'s str,
    /// Its values.
    values: Vec<Value>,
}

/// The command that repeats one of the runs: one that fails, if there is one.
fn again(arguments: &args::Sweep, subject: &Subject, sweep: &Sweep, runs: &[Summary]) -> String {
    let number = runs
        .iter()
        .position(|run| !run.failed.is_empty())
        .unwrap_or_default();
    let mut overrides = arguments.overrides.clone();
    overrides.set.extend(sweep.settings(number));
    if arguments.seeds.is_some() && overrides.ties.is_none() {
        let variant = subject.input.parse(&sweep.settings(number)).ok();
        overrides.ties = variant.and_then(|it| args::Ties::of(it.tie_rule_for_odds()));
    }
    let line = input::again(
        subject.file.as_deref().unwrap_or(Path::new("FILE")),
        runs[number].seed,
        &overrides,
    );
    match (&subject.file, &subject.project) {
        (Some(_), _) => line,
        (None, Some(_)) => format!("{line}, after `swarmlab plan --save FILE` with the same files"),
        (None, None) => format!("{line}, after `swarmlab import --from-docker -o FILE`"),
    }
}

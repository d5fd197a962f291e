//! `swarmlab check`

use std::io::{self, Write as _};
use std::path::Path;

use swarmlab_core::explore::check::Search;
use swarmlab_core::explore::check_batch::CheckBatch;
use swarmlab_core::explore::document::{Extent, document};
use swarmlab_core::explore::fault::Kind;
use swarmlab_core::explore::findings::{Finding, Findings};

use crate::args::{self, CheckFormat, Color, ReportFormat};
use crate::batch::{self, End, Sink};
use crate::exit_code::ExitCode;
use crate::output::{self, complain};
use crate::{files, input, report};

const TEXT: CheckFormat = CheckFormat::Report(ReportFormat::Text);

pub(crate) fn run(arguments: &args::Check, color: Color) -> io::Result<ExitCode> {
    let args::Check {
        file,
        parts,
        format,
        ..
    } = arguments;
    let streams = *format == CheckFormat::Jsonl;
    let writes_files = !arguments.report.is_empty() || arguments.keep.is_some();
    batch::check_shard(parts, streams, writes_files || !streams && *format != TEXT)?;
    let Some((input, scenario)) = batch::load(file, &arguments.overrides, color)? else {
        return Ok(ExitCode::Input);
    };
    let search = search(arguments);
    let batch = match CheckBatch::new(&input, &scenario, &search) {
        Ok(batch) => batch,
        Err(mistakes) => {
            let name = file.to_string_lossy();
            input::report_with(&input.settings, &mistakes, &input.text, &name, color);
            return Ok(ExitCode::Input);
        }
    };
    if let Some(shortfall) = batch.check().shortfall(&search) {
        complain!("swarmlab: warning: {shortfall} with --runs");
    }
    let reports = parts.shard.is_none() && (writes_files || !streams);
    let mut holds = true;
    for problem in batch.check().failing_problems() {
        holds = false;
        if !reports {
            complain!("swarmlab: without any failure: {problem}");
        }
    }
    if !reports {
        output::complain_of_assumptions(batch.check().assumed());
    }
    let mut verdicts = Vec::new();
    let print: Sink<'_> = &mut output::write_document;
    let end = batch::run(&batch, parts, streams.then_some(print), |verdict| {
        holds &= verdict.is_empty();
        verdicts.extend(reports.then_some(verdict));
    })?;
    if reports {
        let findings = batch.findings(verdicts);
        holds = findings.verdict.passes;
        write(&findings, arguments, color)?;
    }
    Ok(if holds && matches!(end, End::Complete) {
        ExitCode::Ok
    } else {
        ExitCode::Failed
    })
}

fn write(findings: &Findings, arguments: &args::Check, color: Color) -> io::Result<()> {
    let extent = match arguments.format {
        _ if arguments.quiet => Extent::BRIEF,
        TEXT if arguments.report.is_empty() => Extent::SHORT,
        _ => Extent::FULL,
    };
    let document = document(findings, &arguments.file.to_string_lossy(), extent);
    report::write_files(&document, findings, &arguments.report)?;
    if let CheckFormat::Report(format) = arguments.format {
        let mut out = output::stdout(color);
        report::print(&mut out, &document, findings, format)?;
        out.flush()?;
    }
    match &arguments.keep {
        Some(directory) => keep(findings, directory, arguments.force),
        None => Ok(()),
    }
}

fn search(arguments: &args::Check) -> Search {
    Search {
        kinds: if arguments.kind.is_empty() {
            Kind::ALL.to_vec()
        } else {
            arguments.kind.clone()
        },
        fault_count_max: arguments.faults.into(),
        lasting_ns: arguments.lasting,
        moment_count_max: arguments.moments.into(),
        run_count_max: arguments.runs as usize,
        seed_count: arguments.seeds.into(),
        only_expected: arguments.only_expected,
    }
}

/// Writes a scenario for each broken promise: the simplest way to break it, at its worst.
fn keep(findings: &Findings, directory: &Path, forced: bool) -> io::Result<()> {
    std::fs::create_dir_all(directory).map_err(|error| files::explained(directory, &error))?;
    for (number, finding) in findings.promises.iter().enumerate() {
        let Some(scenario) = findings.scenario(number, 0) else {
            continue;
        };
        let path = directory.join(format!("{}.yaml", file_name(finding)));
        files::write_scenario(&path, &scenario.to_yaml(), forced)?;
        complain!("written: {}", path.display());
    }
    Ok(())
}

/// The promise as a file name: `web-is-served-at-every-moment`.
fn file_name(finding: &Finding) -> String {
    let text = finding.promise.to_string();
    let words = text.split(|c: char| !c.is_alphanumeric());
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    words.join("-")
}

//! `swarmlab check`

mod live;

use std::io::{self, Write as _};
use std::path::Path;

use swarmlab_core::explore::check::Search;
use swarmlab_core::explore::check_batch::CaseBatch;
use swarmlab_core::explore::conclusion::{
    ListedSearch, RemedyJob, ReportRequest, ReviewedInput, SearchReport, conclude,
};
use swarmlab_core::explore::document::Extent;
use swarmlab_core::explore::fault::Kind;
use swarmlab_core::explore::sequences::{SequenceBatch, SequenceSearch};
use swarmlab_core::project::{ReportSubject, StackProject, StackReview};
use swarmlab_core::report::document::Document;
use swarmlab_core::report::metrics::prometheus;
use swarmlab_core::report::verdict::Verdict;
use swarmlab_core::scenario::ParsedScenario;

use self::live::Live;
use crate::args::{self, CheckFormat, Color, ReportFormat};
use crate::batch::{self, End, RunFeedback, Sink};
use crate::exit_code::ExitCode;
use crate::gate::Gate;
use crate::output::{self, complain};
use crate::report::{self, Report};
use crate::subject::Subject;
use crate::{claims, cluster, files, input};

const TEXT: CheckFormat = CheckFormat::Report(ReportFormat::Text);

pub(crate) fn run(arguments: &args::Check, typed: &[String], color: Color) -> io::Result<ExitCode> {
    let args::Check { parts, format, .. } = arguments;
    let gate = Gate::read(&arguments.gate, color)?.of_line(typed);
    let streams = *format == CheckFormat::Jsonl;
    let writes_files = !arguments.report.is_empty() || arguments.keep.is_some();
    batch::check_shard(parts, streams, writes_files || !streams && *format != TEXT)?;
    if parts.shard.is_some() && gate.is_given() {
        return Err(io::Error::other(
            "a shard has no findings of its own: pass --accepted and --fail-on to the run that resumes the merged file",
        ));
    }
    if arguments.depth.is_some() && arguments.faults == 0 && !arguments.kind.is_empty() {
        return Err(io::Error::other(
            "with --depth, --kind chooses among the failures of --faults: add --faults 1",
        ));
    }
    batch::check_snapshot(parts, &arguments.inputs.engine)?;
    let budget = arguments.limits.budget();
    let Some(subject) = Subject::read(
        (&arguments.inputs, arguments.made_up),
        &arguments.overrides,
        &[],
        budget,
        color,
    )?
    else {
        return Ok(ExitCode::Input);
    };
    let Subject {
        input,
        scenario,
        name,
        ..
    } = &subject;
    let no_stacks = StackProject::default();
    let report = CheckReport {
        arguments,
        subject: &subject,
        review: match subject.review(budget)? {
            Some(review) => Some(review),
            // The search reports a scenario that cannot start.
            None => no_stacks.review(scenario, &input.run_options(budget)).ok(),
        },
        is_written: parts.shard.is_none() && (writes_files || !streams || gate.is_given()),
        gate,
        color,
    };
    let refuse = |mistakes| {
        input::report_with(&input.settings, &mistakes, &input.text, name, color);
        Ok(ExitCode::Input)
    };
    let first_record = parts
        .resume
        .as_deref()
        .map(crate::records::first_record)
        .unwrap_or_default();
    let mut live = Live::new(arguments);
    if let Some(depth) = arguments.depth {
        let search = sequence_search(arguments, depth, subject.is_made_up());
        let mut batch = match SequenceBatch::begin(input, scenario, &search, &first_record) {
            Ok(batch) => batch,
            Err(mistakes) => return refuse(mistakes),
        };
        live::list(&mut batch, arguments, &mut live)?;
        return report.run(&batch, live);
    }
    let mut search = search(arguments);
    if arguments.kind.is_empty() && subject.is_made_up() {
        // Nodes that share a generated label do not fail together.
        search.kinds.retain(|it| *it != Kind::Zone);
    }
    let wanted = (&search, arguments.random_runs.map(|it| it as usize));
    let mut batch = match CaseBatch::begin(input, scenario, wanted, &first_record, budget) {
        Ok(batch) => batch,
        Err(mistakes) => return refuse(mistakes),
    };
    if arguments.runs.is_none() {
        batch.allow_proof();
    }
    live::list(&mut batch, arguments, &mut live)?;
    if let Some(shortfall) = batch.check().shortfall(&search) {
        complain!("swarmlab: warning: {shortfall} with --runs");
    }
    live.begin(batch.check().cases().len(), &batch.check().outlook());
    report.run(&batch, live)
}

fn sequence_search(arguments: &args::Check, depth: u8, is_made_up: bool) -> SequenceSearch {
    let mut search = SequenceSearch::new(depth.into());
    search.lasting_ns = arguments.lasting;
    // A full search takes minutes, and a sample is enough for a generated cluster.
    search.run_count_max = arguments
        .runs
        .unwrap_or(if is_made_up { 10_000 } else { 100_000 }) as usize;
    search.sample_count_max = arguments.runs.map(|it| it as usize);
    search.random_run_count = arguments.random_runs.map(|it| it as usize);
    search.seed_count = arguments.seeds.into();
    search.only_expected = arguments.only_expected;
    search.fault_count_max = arguments.faults.into();
    search.kinds.clone_from(&arguments.kind);
    search.budget = arguments.limits.budget();
    search.tries_remedies = !arguments.detail.no_remedies && !arguments.quiet;
    search
}

/// How the result of a check is judged and written.
struct CheckReport<'a> {
    arguments: &'a args::Check,
    subject: &'a Subject,
    review: Option<StackReview<'a>>,
    gate: Gate<'a>,
    /// Whether there is a report at all, and not only records.
    is_written: bool,
    color: Color,
}

impl ReportRequest for CheckReport<'_> {
    type Error = io::Error;

    fn extent(&self) -> Extent {
        let arguments = self.arguments;
        // The short report details only its leading findings, which every extent has.
        let is_short = arguments.format == TEXT
            && arguments.report.is_empty()
            && arguments.keep.is_none()
            && !arguments.detail.all;
        if !self.is_written || is_short {
            Extent::BRIEF
        } else {
            Extent::FULL
        }
    }

    fn is_written(&self) -> bool {
        self.is_written
    }

    fn tries_remedies(&self) -> bool {
        !self.arguments.detail.no_remedies && !self.arguments.quiet
    }

    fn goes_on(&self, _: usize, _: usize) -> bool {
        !batch::is_interrupted()
    }

    fn each_remedy<T: Send>(&self, count: usize, remedy: RemedyJob<'_, T>) -> Vec<T> {
        let indexes: Vec<usize> = (0..count).collect();
        crate::many::map(&indexes, |&index| {
            remedy(index, &|_, _| !batch::is_interrupted())
        })
    }

    fn review(&self, verdict: &mut Verdict) -> io::Result<()> {
        if let Some(review) = &self.review {
            review.judge(verdict, &self.subject.scenario);
        }
        self.gate.apply(verdict)
    }

    fn input(&self) -> Option<ReviewedInput<'_>> {
        self.review.as_ref().map(StackReview::as_input)
    }
}

impl CheckReport<'_> {
    /// Runs a search or a shard of it, and writes the report if there is one.
    fn run<S: ListedSearch>(&self, search: &S, mut live: Live) -> io::Result<ExitCode> {
        let args::Check { parts, format, .. } = self.arguments;
        let print: Sink<'_> = &mut output::write_document;
        let sink = (*format == CheckFormat::Jsonl).then_some(print);
        let (mut results, mut shard_holds) = (Vec::new(), true);
        let see = |result| {
            if parts.shard.is_some() {
                shard_holds &= S::broken(&result).next().is_none();
                return RunFeedback::default();
            }
            let lines = live.lines(search.violations(results.len(), &result));
            results.push(result);
            RunFeedback {
                lines,
                is_enough: search.is_decided(&results),
            }
        };
        let is_complete = search.is_listed()
            && matches!(
                batch::run_with_feedback(search, parts, sink, see)?,
                End::Complete
            );
        let passes = if parts.shard.is_some() {
            let verdict = search.baseline();
            shard_holds &= self.subject.eprint_stack_notes();
            eprint_verdict(&verdict);
            shard_holds && verdict.passes
        } else {
            let findings = conclude(search, &results, self)?;
            let is_fixed = (findings.verdict().certainty).is_some_and(|it| it.seeds.is_some());
            if is_fixed && self.arguments.random_runs.is_some_and(|it| it > 0) {
                complain!(
                    "swarmlab: warning: --random-runs has no effect, because --ties, the key `ties` or --seeds fixes the draws"
                );
            }
            if self.is_written {
                self.write(&findings)?;
            } else {
                eprint_verdict(findings.verdict());
            }
            findings.verdict().passes
        };
        Ok(if passes && is_complete {
            ExitCode::Ok
        } else {
            ExitCode::Failed
        })
    }

    fn printed_extent(&self) -> Extent {
        let arguments = self.arguments;
        match arguments.format {
            _ if arguments.quiet => Extent::BRIEF,
            TEXT if arguments.report.is_empty() && !arguments.detail.all => Extent::SHORT,
            _ => Extent::FULL,
        }
    }

    fn write(&self, findings: &impl SearchReport) -> io::Result<()> {
        let (arguments, file) = (self.arguments, self.subject.file.as_deref());
        let verdict = findings.verdict();
        let mut document = findings.to_document(
            &file.map(Path::to_string_lossy).unwrap_or_default(),
            self.printed_extent(),
        );
        if self.subject.project.is_none() {
            cluster::place_cases(&mut document, file, &self.subject.scenario);
        }
        let report = Report::new(
            document,
            self.review
                .as_ref()
                .filter(|_| self.subject.project.is_some() || !arguments.quiet),
            ReportSubject::Other(verdict, &findings.scope()),
            arguments.detail,
        )
        .with_accept_command(self.gate.accepting_command(
            verdict,
            &arguments.inputs,
            self.subject.project.as_ref(),
        ));

        for file in &arguments.report {
            let document = with_verdict_first(&report.whole, file.format);
            report::write_files(&document, findings, std::slice::from_ref(file))?;
        }

        let mut out = output::stdout(self.color);
        match arguments.format {
            CheckFormat::Report(format) => {
                let document = with_verdict_first(report.printed(format), format);
                report::print(&mut out, &document, findings, format)?;
            }
            CheckFormat::Prometheus => {
                out.write_all(prometheus(verdict).as_bytes())?;
            }
            CheckFormat::Jsonl => {}
        }
        out.flush()?;
        match &arguments.keep {
            Some(directory) => keep(findings.counterexamples(), directory, arguments.force),
            None => Ok(()),
        }
    }
}

/// Lays out a report so that it begins with its verdict in this format.
fn with_verdict_first(document: &Document, format: ReportFormat) -> Document {
    if format == ReportFormat::Text {
        document.with_headline_first()
    } else {
        document.clone()
    }
}

/// Writes a verdict to standard error, because standard output has the records.
fn eprint_verdict(verdict: &Verdict) {
    for line in verdict.failed.iter().chain(&verdict.not_simulated) {
        complain!("swarmlab: {line}");
    }
    for what in &verdict.cut_short {
        complain!("swarmlab: not known: {what}");
    }
    output::eprint_races_and_assumptions(verdict);
    if let Some(certainty) = verdict.certainty.filter(|_| verdict.passes) {
        complain!("swarmlab: no requirement broke {certainty}");
    }
}

fn search(arguments: &args::Check) -> Search {
    Search {
        kinds: if arguments.kind.is_empty() {
            Kind::DEFAULT.to_vec()
        } else {
            arguments.kind.clone()
        },
        fault_count_max: arguments.faults.into(),
        lasting_ns: arguments.lasting,
        moment_count_max: arguments.moments.into(),
        run_count_max: arguments.runs.unwrap_or(1_000) as usize,
        seed_count: arguments.seeds.into(),
        only_expected: arguments.only_expected,
    }
}

/// Writes scenarios, each named after its requirement: `web-is-served-at-every-moment.yaml`.
fn keep(kept: Vec<(String, ParsedScenario)>, directory: &Path, forced: bool) -> io::Result<()> {
    std::fs::create_dir_all(directory).map_err(|error| files::explained(directory, &error))?;
    for (requirement, scenario) in kept {
        let words: Vec<&str> = requirement
            .split(|c: char| !c.is_alphanumeric())
            .filter(|word| !word.is_empty())
            .collect();
        let path = claims::output_named(directory, &words.join("-"), "yaml");
        files::write_scenario(&path, &scenario, forced)?;
        complain!("written: {}", path.display());
    }
    Ok(())
}

//! `swarmlab check`

mod live;

use std::cell::{Cell, RefCell};
use std::io::{self, Write as _};
use std::path::Path;

use swarmlab_core::internal::batch::Batch;
use swarmlab_core::internal::check::{
    CaseBatch, Extent, ListedSearch, ReportRequest, ReviewedInput, Search, SearchReport,
    SequenceBatch, SequenceSearch, conclude,
};
use swarmlab_core::internal::mask::Audience;
use swarmlab_core::internal::project::{StackProject, StackReview};
use swarmlab_core::internal::report::document::Document;
use swarmlab_core::internal::report::metrics::prometheus;
use swarmlab_core::internal::report::verdict::Verdict;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::Budget;

use self::live::LiveFindings;
use crate::args::{self, CheckFormat, Color, ReportFormat};
use crate::batch::{self, End, RunFeedback, Sink};
use crate::exit_code::ExitCode;
use crate::gate::{Gate, masked_word};
use crate::output::{self, complain};
use crate::placeholders;
use crate::progress::Counter;
use crate::report;
use crate::run_input::input_words;
use crate::subject::Subject;
use crate::{claims, cluster, files, mask, patch, records};

const TEXT: CheckFormat = CheckFormat::Report(ReportFormat::Text);

/// Searches for the failures, or with `--depth` the sequences of operations, that break a
/// requirement.
pub(crate) fn run(
    arguments: &args::Check,
    command_line: &[String],
    color: Color,
) -> io::Result<ExitCode> {
    let gate = Gate::read(&arguments.gate, color)?.with_command_line(command_line);
    check_arguments(arguments, &gate)?;

    let budget = arguments.limits.budget();
    let Some(subject) = Subject::read(
        &arguments.inputs,
        arguments.generated_cluster,
        &arguments.overrides,
        &[],
        budget,
        color,
    )?
    else {
        return Ok(ExitCode::Input);
    };

    if arguments.diff && subject.project.is_none() {
        return Err(io::Error::other(
            "--diff patches stack files, and none is given. Without --diff, the report has the \
             --set for each fix of a scenario",
        ));
    }

    batch::warn_of_images(&subject.input, &subject.scenario, &[]);

    let no_stacks = StackProject::default();
    let review = review_subject(&subject, &no_stacks, budget)?;

    let report = CheckReport {
        arguments,
        subject: &subject,
        review,
        is_written: writes_report(arguments, &gate),
        gate,
        color,
        printed_part_count: Cell::new(None),
        fix_progress: RefCell::new(None),
        thread_error: Cell::new(None),
    };

    match arguments.depth {
        Some(depth) => report.search_sequences(depth),
        None => report.search_failures(),
    }
}

/// Deploys and reviews the stack files. A scenario without any is reviewed as `no_stacks`, an empty
/// project. `None` if such a scenario cannot start, which the search reports.
fn review_subject<'a>(
    subject: &'a Subject,
    no_stacks: &'a StackProject,
    budget: Budget,
) -> io::Result<Option<StackReview<'a>>> {
    if let Some(review) = subject.review(budget)? {
        return Ok(Some(review));
    }
    let options = subject.input.run_options(budget);
    Ok(no_stacks.review(&subject.scenario, &options).ok())
}

/// Returns the first record in the file of `--resume`, from which the core tells how an earlier
/// version has listed its runs. The core takes an empty text for a new search.
fn first_resumed_record(arguments: &args::Check) -> String {
    match &arguments.parts.resume {
        Some(path) => records::first_record(path),
        None => String::new(),
    }
}

/// Refuses options that do not go together.
fn check_arguments(arguments: &args::Check, gate: &Gate<'_>) -> io::Result<()> {
    let args::Check { parts, format, .. } = arguments;
    let streams_records = *format == CheckFormat::Jsonl;
    // Text is the default format, so it does not ask for a report.
    let wants_report = writes_files(arguments) || (!streams_records && *format != TEXT);
    batch::check_shard(parts, streams_records, wants_report)?;

    if parts.shard.is_some() && gate.is_given() {
        return Err(io::Error::other(
            "a shard has no findings of its own: pass --accepted and --fail-on to the run that \
             resumes the merged file",
        ));
    }
    let names_failure = arguments.kind.iter().any(|kind| !kind.is_release());
    if arguments.depth.is_some() && arguments.faults == 0 && names_failure {
        return Err(io::Error::other(
            "with --depth, --kind chooses among the failures of --faults: add --faults 1",
        ));
    }
    batch::check_snapshot(parts, &arguments.inputs.engine)
}

/// Whether the check ends with a report. A shard never does, and `--format jsonl` only if a file or
/// the gate needs one.
fn writes_report(arguments: &args::Check, gate: &Gate<'_>) -> bool {
    if arguments.parts.shard.is_some() {
        return false;
    }
    arguments.format != CheckFormat::Jsonl || writes_files(arguments) || gate.is_given()
}

/// Returns the `swarmlab run` that reads the same input with the same settings. None if that has
/// come from standard input.
fn run_command(arguments: &args::Check) -> Option<String> {
    let inputs = &arguments.inputs;
    let mut paths = inputs
        .files
        .iter()
        .chain(&inputs.against)
        .chain(&inputs.compose_file);
    if paths.any(|path| path == Path::new("-")) {
        return None;
    }

    let mut words = vec![
        "swarmlab run".to_owned(),
        input_words(inputs, arguments.generated_cluster),
    ];
    if let Some(engine) = arguments.overrides.docker.engine {
        words.push(format!("--engine {engine}"));
    }
    for setting in &arguments.overrides.set {
        words.push(format!("--set {}", masked_word(&setting.to_string())));
    }
    Some(words.join(" "))
}

fn writes_files(arguments: &args::Check) -> bool {
    !arguments.report.is_empty() || arguments.keep.is_some()
}

fn failure_search(arguments: &args::Check, subject: &Subject) -> Search {
    let default = match &subject.project {
        Some(project) => project.default_search(),
        None => Search::default(),
    };

    let mut search = Search {
        fault_count_max: arguments.faults.into(),
        lasting_ns: arguments.lasting.unwrap_or(default.lasting_ns),
        moment_count_max: arguments
            .moments
            .map_or(default.moment_count_max, usize::from),
        seed_count: arguments.seeds.into(),
        only_expected: arguments.only_expected,
        random_run_count: arguments.random_runs.map(|count| count as usize),
        keeps_lasting: arguments.lasting.is_some(),
        ..default
    };
    if !arguments.kind.is_empty() {
        search.kinds.clone_from(&arguments.kind);
    }
    match arguments.runs {
        Some(count) => search.with_runs(count as usize),
        None => search,
    }
}

fn sequence_search(arguments: &args::Check, subject: &Subject, depth: u8) -> SequenceSearch {
    let mut search = match &subject.project {
        Some(project) => project.default_sequence_search(depth.into()),
        None => SequenceSearch::new(depth.into()),
    };
    if let Some(count) = arguments.runs {
        search = search.with_runs(count as usize);
    }

    search.lasting_ns = arguments.lasting.unwrap_or(search.lasting_ns);
    search.keeps_lasting = arguments.lasting.is_some();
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
    /// How many parts of the report were printed before the fixes, if its beginning was.
    printed_part_count: Cell<Option<usize>>,
    /// The bar that counts the findings for which a change has been chosen.
    fix_progress: RefCell<Option<Counter>>,
    /// Why the threads that test the fixes could not start.
    thread_error: Cell<Option<io::Error>>,
}

impl ReportRequest for CheckReport<'_> {
    type Error = io::Error;

    fn extent(&self) -> Extent {
        let arguments = self.arguments;
        // The short report details only its leading findings, which every extent has.
        let is_short =
            arguments.format == TEXT && !writes_files(arguments) && !arguments.detail.all;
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

    fn goes_on(&self, _: usize, known: usize) -> bool {
        let mut progress = self.fix_progress.borrow_mut();
        match &*progress {
            Some(counter) => counter.add(1),
            None => *progress = Some(Counter::with_unit("fixes chosen".to_owned(), known)),
        }
        !batch::is_interrupted()
    }

    fn play_batch<B: Batch>(&self, runs: &B, on_run: &mut dyn FnMut(B::Summary) -> bool) {
        self.fix_progress.take();
        let unit = "runs with the fixes".to_owned();
        let played =
            batch::run_without_records(runs, &self.arguments.parts, unit, |summary| RunFeedback {
                lines: Vec::new(),
                is_decided: !on_run(summary),
            });
        self.thread_error.set(played.err());
    }

    fn show_answer(&self, findings: &impl SearchReport) -> io::Result<()> {
        if self.arguments.format != TEXT || self.arguments.diff {
            return Ok(());
        }

        let mut opening = self.printed_document(findings);
        opening.parts.truncate(findings.opening_length());
        opening.headline.clear();
        self.printed_part_count.set(Some(opening.parts.len()));

        let mut out = output::stdout(self.color);
        report::print(&mut out, &opening, findings, ReportFormat::Text)?;
        out.flush()
    }

    fn review(&self, verdict: &mut Verdict) -> io::Result<()> {
        if let Some(review) = &self.review {
            review.judge_with_lint(verdict, &self.subject.scenario);
        }
        self.gate.decide_what_fails(verdict)
    }

    fn input(&self) -> Option<ReviewedInput<'_>> {
        self.review.as_ref().map(StackReview::as_input)
    }
}

impl CheckReport<'_> {
    /// Searches the sequences of up to `depth` operations, and reports the result.
    fn search_sequences(&self, depth: u8) -> io::Result<ExitCode> {
        let Subject {
            input, scenario, ..
        } = self.subject;
        let search = sequence_search(self.arguments, self.subject, depth);
        let first_record = first_resumed_record(self.arguments);
        let mut batch = match SequenceBatch::begin(input, scenario, &search, &first_record) {
            Ok(batch) => batch,
            Err(mistakes) => {
                self.subject.eprint_diagnostics(&mistakes, self.color);
                return Ok(ExitCode::Input);
            }
        };

        let mut live = LiveFindings::new(self.arguments);
        live::list_runs(&mut batch, self.arguments, &mut live)?;
        self.run(&batch, live)
    }

    /// Plays the scenario with each case of injected failures, and reports the result.
    fn search_failures(&self) -> io::Result<ExitCode> {
        let arguments = self.arguments;
        let search = failure_search(arguments, self.subject);

        let begun = CaseBatch::begin(
            &self.subject.input,
            &self.subject.scenario,
            &search,
            &first_resumed_record(arguments),
            arguments.limits.budget(),
        );
        let mut batch = match begun {
            Ok(batch) => batch,
            Err(mistakes) => {
                self.subject.eprint_diagnostics(&mistakes, self.color);
                return Ok(ExitCode::Input);
            }
        };

        let mut live = LiveFindings::new(arguments);
        live::list_runs(&mut batch, arguments, &mut live)?;

        let check = batch.check();
        // The limit of runs may exclude seeds or combinations of faults that were asked for.
        if let Some(shortfall) = check.shortfall(&search) {
            complain!("swarmlab: warning: {shortfall} with --runs");
        }

        live.begin(check.cases().len(), &check.outlook());
        self.run(&batch, live)
    }

    fn run(&self, search: &impl ListedSearch, live: LiveFindings) -> io::Result<ExitCode> {
        if self.arguments.parts.shard.is_some() {
            self.run_shard(search)
        } else {
            self.run_whole(search, live)
        }
    }

    /// Runs a shard, which has records and an exit code, but no report.
    fn run_shard<S: ListedSearch>(&self, search: &S) -> io::Result<ExitCode> {
        let mut requirements_hold = true;
        let is_complete = self.play(search, |result| {
            requirements_hold &= S::broken(&result).next().is_none();
            RunFeedback::default()
        })?;

        let baseline = search.baseline();
        self.subject.eprint_stack_notes();
        eprint_verdict(&baseline);

        let passes = requirements_hold && baseline.passes && !self.subject.has_refused_stacks();
        Ok(ExitCode::ok_if(passes && is_complete))
    }

    /// Runs a whole search, and writes the report if there is one.
    fn run_whole<S: ListedSearch>(
        &self,
        search: &S,
        mut live: LiveFindings,
    ) -> io::Result<ExitCode> {
        let mut results = Vec::new();
        let is_complete = self.play(search, |result| {
            let run_number = results.len();
            let lines = live.lines(search.violations(run_number, &result));
            results.push(result);
            RunFeedback {
                lines,
                is_decided: search.is_decided(&results),
            }
        })?;

        // Through `ReportRequest`, this also applies the review and the gate, prints the answer,
        // and tests remedies.
        let findings = conclude(search, &results, self)?;
        self.fix_progress.take();
        self.thread_error.take().map_or(Ok(()), Err)?;

        let verdict = findings.verdict();
        warn_of_unused_random_runs(self.arguments, verdict);

        if self.is_written {
            self.write(&findings)?;
        } else {
            eprint_verdict(verdict);
        }
        Ok(ExitCode::ok_if(verdict.passes && is_complete))
    }

    /// Plays the runs, and prints their records for `--format jsonl`. Returns whether the search
    /// has come to its end.
    fn play<S: ListedSearch>(
        &self,
        search: &S,
        on_run: impl FnMut(S::Summary) -> RunFeedback,
    ) -> io::Result<bool> {
        if !search.is_listed() {
            return Ok(false);
        }

        let print: Sink<'_> = &mut output::write_document;
        let sink = (self.arguments.format == CheckFormat::Jsonl).then_some(print);
        let end = batch::run_with_feedback(search, &self.arguments.parts, sink, on_run)?;
        Ok(matches!(end, End::Complete))
    }

    fn document(&self, findings: &impl SearchReport, extent: Extent) -> Document {
        let file = self.subject.file.as_deref();
        let file_name = file.map(Path::to_string_lossy).unwrap_or_default();
        let run_command = run_command(self.arguments);

        let mut document = findings.to_overview(&file_name, extent, run_command.as_deref());
        if self.subject.project.is_none() {
            cluster::locate_test_cases(&mut document, file, &self.subject.scenario);
        }
        if let Some(review) = &self.review {
            review.fit_to_files(&mut document);
        }
        document
    }

    /// Returns the report for standard output. Only text is shorter than the whole report.
    fn printed_document(&self, findings: &impl SearchReport) -> Document {
        let arguments = self.arguments;
        if arguments.format != TEXT || arguments.detail.all {
            return self.document(findings, Extent::FULL);
        }

        let extent = if arguments.quiet {
            Extent::BRIEF
        } else {
            Extent::SHORT
        };
        let mut document = self.document(findings, extent);
        let project = self.subject.project.as_ref();
        let verdict = findings.verdict();
        if let Some(command) = self
            .gate
            .accepting_command(verdict, &arguments.inputs, project)
        {
            report::offer_to_accept(&mut document, command);
        }
        document
    }

    /// Writes the fixes as a patch to standard output, and what that leaves to standard error.
    fn write_patch(&self, verdict: &Verdict) -> io::Result<()> {
        let project = self.subject.project.clone().unwrap_or_default();
        let fixed = project
            .files_with_fixes(verdict, &mask::current())
            .map_err(mask::error_of)?;
        patch::write(&fixed.files)?;

        let result = if verdict.passes { "passes" } else { "fails" };
        let rest = if fixed.files.is_empty() {
            "There is no fix that a patch can safely make. Without --diff, the report says what \
             to do."
        } else {
            "The patch has only the fixes that are known to be safe, so check again after you \
             apply it."
        };
        complain!("The check {result}. {rest}");

        if !fixed.left_out.is_empty() {
            complain!("These fixes of the report are left out:");
        }
        for fix in &fixed.left_out {
            complain!("  - {fix}");
        }
        Ok(())
    }

    /// Writes the report to its files and to standard output, and the scenarios of `--keep`.
    fn write(&self, findings: &impl SearchReport) -> io::Result<()> {
        let arguments = self.arguments;
        if !arguments.report.is_empty() {
            let whole = self.document(findings, Extent::FULL);
            report::write_files(&whole, findings, &arguments.report)?;
        }

        let mut out = output::stdout(self.color);
        match arguments.format {
            _ if arguments.diff => self.write_patch(findings.verdict())?,
            CheckFormat::Report(format) => {
                let mut document = self.printed_document(findings);
                if let Some(count) = self.printed_part_count.get() {
                    document.title.clear();
                    document.parts.drain(..count);
                }
                report::print(&mut out, &document, findings, format)?;
            }
            CheckFormat::Prometheus => {
                out.write_all(prometheus(findings.verdict()).as_bytes())?;
            }
            CheckFormat::Jsonl => {}
        }
        out.flush()?;

        match &arguments.keep {
            Some(directory) => {
                write_counterexamples(findings.counterexamples(), directory, arguments.force)
            }
            None => Ok(()),
        }
    }
}

fn warn_of_unused_random_runs(arguments: &args::Check, verdict: &Verdict) {
    let wants_random_runs = arguments.random_runs.is_some_and(|count| count > 0);
    let has_fixed_draws = verdict.certainty.is_some_and(|it| it.seeds.is_some());
    if wants_random_runs && has_fixed_draws {
        complain!(
            "swarmlab: warning: --random-runs has no effect, because --ties, the key `ties` or \
             --seeds fixes the draws"
        );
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
    if verdict.passes
        && let Some(certainty) = verdict.certainty
    {
        complain!("swarmlab: no requirement broke {certainty}");
    }
}

/// Writes scenarios, each named after its requirement: `web-is-served-at-every-moment.yaml`.
fn write_counterexamples(
    counterexamples: Vec<(String, ParsedScenario)>,
    directory: &Path,
    forced: bool,
) -> io::Result<()> {
    std::fs::create_dir_all(directory).map_err(|error| files::explained(directory, &error))?;
    let request = placeholders::request(Audience::Owner);
    let mut replaced_names = Vec::new();

    for (requirement, scenario) in counterexamples {
        let words: Vec<&str> = requirement
            .split(|c: char| !c.is_alphanumeric())
            .filter(|word| !word.is_empty())
            .collect();
        let path = claims::output_named(directory, &words.join("-"), "yaml");
        for name in files::write_scenario(&path, &scenario, &request, forced)? {
            if !replaced_names.contains(&name) {
                replaced_names.push(name);
            }
        }
        complain!("written: {}", path.display());
    }
    placeholders::eprint_notice(&replaced_names);
    Ok(())
}

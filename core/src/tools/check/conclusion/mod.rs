//! Turns the results of `check`, with or without `--depth`, into a report. The program, the
//! playground and the Rust and Python libraries all use this path.

// A violating run is a `RunRecipe`. `reduction` shrinks it, `odds` repeats it with random seeds,
// and `chains` plays it with a log of causes. `counterexample` presents it with the `account` that
// `swarmlab run` would give, and `remedies` tests changes against it. `failures` and `operations`
// choose the runs for that, and hold the results of the two searches. `table` says what
// becomes of each service, and `fix_plan` tests fixes together, for which `repeat` plays the search
// again. `overview` writes the report of both searches, and `report` lists their requirements.
pub(crate) mod account;
pub(crate) mod chains;
pub(crate) mod counterexample;
pub(crate) mod failures;
pub(crate) mod fix_plan;
mod listed;
pub(crate) mod odds;
pub(crate) mod operations;
pub(crate) mod overview;
pub(crate) mod reduction;
pub(crate) mod remarks;
pub(crate) mod remedies;
mod repeat;
pub(crate) mod report;
mod room;
pub(crate) mod table;

use serde::Serialize;

use self::failures::document::document;
use self::failures::findings::Findings;
pub use self::listed::{ListedSearch, SearchLevel};
use self::odds::measure_slow_node_odds;
use self::operations::findings::SequenceFindings;
use self::overview::SearchOverview;
use self::report::Extent;
use crate::base::collections::FlatMap;
use crate::run::report::document::Document;
use crate::run::report::finding::RatedFinding;
use crate::run::report::verdict::Verdict;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Budget;
use crate::tools::advice::remedy::RemedyInput;
use crate::tools::batch::Batch;
use crate::tools::check::failures::batch::CaseBatch;
use crate::tools::check::failures::check::{CaseResult, Check};
use crate::tools::check::failures::player::CheckPlayer;
use crate::tools::check::failures::runner::CaseRunner;
use crate::tools::check::operations::batch::SequenceBatch;
use crate::tools::check::operations::play::SequenceResult;

/// The caller's options for a report, and hooks with which the caller adds to the report.
pub trait ReportRequest {
    /// Why [`Self::review`] can fail.
    type Error;

    /// Returns how much the report shows. Findings that it omits get no measured odds and no
    /// reduced counterexample.
    fn extent(&self) -> Extent {
        Extent::FULL
    }

    /// Whether a report will be written. Otherwise only the verdict is needed, without odds, causes
    /// and remedies.
    fn is_written(&self) -> bool {
        true
    }

    /// Whether remedies are tested.
    fn tries_remedies(&self) -> bool;

    /// Called while remedies are tested, with the finished and the known number of findings or
    /// runs. False stops the test.
    fn goes_on(&self, done: usize, known: usize) -> bool;

    /// Plays runs that test remedies, and passes their results on in order until `on_run` returns
    /// false. A caller with threads can play them side by side.
    fn play_batch<B: Batch>(&self, batch: &B, on_run: &mut dyn FnMut(B::Summary) -> bool) {
        let mut player = B::Player::default();
        let count = batch.run_count();
        for number in 0..count {
            let is_wanted = batch
                .play(&mut player, number, None)
                .is_ok_and(&mut *on_run);
            if !is_wanted || !self.goes_on(number, count) {
                return;
            }
        }
    }

    /// Called before remedies are tested, which can take longer than the search. They do not change
    /// the [opening](SearchReport::opening_length) of the report.
    fn show_answer(&self, _findings: &impl SearchReport) -> Result<(), Self::Error> {
        Ok(())
    }

    /// Lets the caller amend the verdict before the worst findings are chosen, for example with a
    /// review of the stack files or with accepted findings.
    fn review(&self, _verdict: &mut Verdict) -> Result<(), Self::Error> {
        Ok(())
    }

    /// Returns the stack files or the scenario that remedies are to edit, if [`Self::review`] has
    /// related the findings to them.
    fn input(&self) -> Option<ReviewedInput<'_>> {
        None
    }
}

/// The stack files or the scenario of a command, from `StackReview::as_input`.
#[derive(Clone, Copy)]
pub struct ReviewedInput<'i>(pub(crate) &'i dyn RemedyInput);

/// The findings of `check`, with or without `--depth`.
pub trait SearchReport: Serialize {
    /// Returns whether the search passes, and what that rests on.
    fn verdict(&self) -> &Verdict;

    /// Returns the report. `file` is the path of the scenario.
    fn to_document(&self, file: &str, extent: Extent) -> Document;

    /// Returns the report of `swarmlab check`, which opens with its answer. `run_command` is the
    /// `swarmlab run` that plays the checked input. The report adds an `--if` to it.
    fn to_overview(&self, file: &str, extent: Extent, _run_command: Option<&str>) -> Document {
        self.to_document(file, extent)
    }

    /// Returns how many of the first parts of [`Self::to_overview`] have the answer and the table.
    fn opening_length(&self) -> usize;

    /// Returns the lines of the short report that say what the search tried.
    fn scope(&self) -> String;

    /// Returns each broken requirement in words, with a scenario that breaks it.
    fn counterexamples(&self) -> Vec<(String, ParsedScenario)>;
}

/// A search whose runs have finished. [`conclude`] calls its methods to turn the results into
/// findings.
pub trait PlayedSearch {
    /// The result of one run.
    type Run;
    /// The combined result of all runs.
    type Findings: SearchReport;

    #[doc(hidden)]
    fn subject(&self) -> (&ParsedScenario, Budget);
    #[doc(hidden)]
    fn evaluate(&self, results: &[Self::Run], extent: Extent) -> Self::Findings;
    #[doc(hidden)]
    fn verdict_of(findings: &mut Self::Findings) -> &mut Verdict;
    #[doc(hidden)]
    fn add_details(&self, findings: &mut Self::Findings, results: &[Self::Run], extent: Extent);
    #[doc(hidden)]
    fn add_remedies(&self, findings: &mut Self::Findings, request: &impl ReportRequest);
}

/// Returns the findings of a search with their counterexamples, odds, causes and remedies.
pub fn conclude<S: PlayedSearch, R: ReportRequest>(
    search: &S,
    results: &[S::Run],
    request: &R,
) -> Result<S::Findings, R::Error> {
    let mut findings = search.evaluate(results, request.extent());
    request.review(S::verdict_of(&mut findings))?;
    if !request.is_written() {
        return Ok(findings);
    }

    search.add_details(&mut findings, results, request.extent());
    if request.tries_remedies() {
        request.show_answer(&findings)?;
        search.add_remedies(&mut findings, request);
    }
    Ok(findings)
}

/// Returns the worst findings, which a report about stack files always shows in full. Empty for
/// other reports.
pub(crate) fn leading_findings(verdict: &Verdict) -> Vec<&RatedFinding> {
    if verdict.is_reviewed() {
        verdict.worst_findings()
    } else {
        Vec::new()
    }
}

fn shows_causes(verdict: &Verdict, extent: Extent) -> bool {
    extent.has_details || verdict.is_reviewed()
}

impl PlayedSearch for Check {
    type Run = Option<CaseResult>;
    type Findings = Findings;

    fn subject(&self) -> (&ParsedScenario, Budget) {
        (&self.user_scenario, self.options.budget)
    }

    fn evaluate(&self, results: &[Self::Run], _: Extent) -> Findings {
        self.clone().findings_without_odds(results.to_vec(), 0)
    }

    fn verdict_of(findings: &mut Findings) -> &mut Verdict {
        &mut findings.verdict
    }

    fn add_details(&self, findings: &mut Findings, _: &[Self::Run], extent: Extent) {
        if let Some(table) = &mut findings.table {
            table.mark_one_offs(&findings.verdict);
        }
        findings.measure_odds(extent);
        let mut runner = CaseRunner::new(&findings.check, CheckPlayer::default(), None);
        measure_slow_node_odds(&mut findings.verdict, &findings.origins, &mut runner);

        findings.note_counterexamples();
        findings.note_counterexamples_of_commands();
        if shows_causes(&findings.verdict, extent) {
            findings.explain();
        }
    }

    fn add_remedies(&self, findings: &mut Findings, request: &impl ReportRequest) {
        findings.add_fixes(request);
    }
}

impl PlayedSearch for CaseBatch {
    type Run = CaseResult;
    type Findings = Findings;

    fn subject(&self) -> (&ParsedScenario, Budget) {
        self.check().subject()
    }

    fn evaluate(&self, results: &[CaseResult], _: Extent) -> Findings {
        self.findings_without_odds(results)
    }

    fn verdict_of(findings: &mut Findings) -> &mut Verdict {
        &mut findings.verdict
    }

    fn add_details(&self, findings: &mut Findings, _: &[CaseResult], extent: Extent) {
        self.check().add_details(findings, &[], extent);
    }

    fn add_remedies(&self, findings: &mut Findings, request: &impl ReportRequest) {
        findings.add_fixes(request);
    }
}

impl PlayedSearch for SequenceBatch {
    type Run = SequenceResult;
    type Findings = SequenceFindings;

    fn subject(&self) -> (&ParsedScenario, Budget) {
        self.given()
    }

    fn evaluate(&self, results: &[SequenceResult], extent: Extent) -> SequenceFindings {
        self.findings_for(results, extent)
    }

    fn verdict_of(findings: &mut SequenceFindings) -> &mut Verdict {
        &mut findings.verdict
    }

    fn add_details(
        &self,
        findings: &mut SequenceFindings,
        results: &[SequenceResult],
        extent: Extent,
    ) {
        self.complete_shown(findings, results, extent);
        measure_slow_node_odds(
            &mut findings.verdict,
            &findings.origins,
            &mut self.runner(results),
        );

        if shows_causes(&findings.verdict, extent) {
            self.explain(findings);
        }
    }

    fn add_remedies(&self, findings: &mut SequenceFindings, request: &impl ReportRequest) {
        self.add_fixes(findings, request);
    }
}

impl SearchReport for Findings {
    fn scope(&self) -> String {
        let mut lines = self.failed_steps();
        if self.hold() {
            lines.push(self.bounds());
        }
        lines.join("\n")
    }

    fn verdict(&self) -> &Verdict {
        &self.verdict
    }

    fn to_document(&self, file: &str, extent: Extent) -> Document {
        document(self, file, extent)
    }

    fn to_overview(&self, file: &str, extent: Extent, run_command: Option<&str>) -> Document {
        self.report(file, extent, run_command)
    }

    fn opening_length(&self) -> usize {
        self.overview(None).opening_length()
    }

    fn counterexamples(&self) -> Vec<(String, ParsedScenario)> {
        let requirements = self.promises.iter().enumerate();
        let scenarios = requirements.filter_map(|(index, finding)| {
            let scenario = self
                .kept(index, self.reported_failure_set(index))
                .or_else(|| Some(self.broken_by_command(index)?.kept.clone()))?;
            Some((finding.promise.to_string(), scenario))
        });
        scenarios.collect()
    }
}

impl SequenceFindings {
    fn overview(&self) -> SearchOverview<'_> {
        SearchOverview {
            verdict: &self.verdict,
            table: None,
            failed_steps: Vec::new(),
            worst_failures: FlatMap::new(),
            scope: self.covered_with_zones(),
            scope_notes: self.scope_notes(),
            run_command: None,
        }
    }
}

impl SearchReport for SequenceFindings {
    fn scope(&self) -> String {
        let mut lines = vec![self.covered_with_zones() + self.untried_failures()];
        lines.extend(self.tried_and_left_out());
        lines.join("\n")
    }

    fn verdict(&self) -> &Verdict {
        &self.verdict
    }

    fn to_document(&self, file: &str, extent: Extent) -> Document {
        self.document(file, extent)
    }

    fn to_overview(&self, file: &str, extent: Extent, _: Option<&str>) -> Document {
        self.overview()
            .document(self.document(file, extent), extent)
    }

    fn opening_length(&self) -> usize {
        self.overview().opening_length()
    }

    fn counterexamples(&self) -> Vec<(String, ParsedScenario)> {
        self.requirements
            .iter()
            .filter(|finding| !finding.is_outline)
            .filter_map(|finding| {
                let scenario = finding.counterexample.as_ref()?.kept.clone();
                Some((finding.requirement.to_string(), scenario))
            })
            .collect()
    }
}

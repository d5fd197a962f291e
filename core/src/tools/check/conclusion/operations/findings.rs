//! The result of a search for sequences.

use std::borrow::Cow;
use std::fmt;

use serde::Serialize;

use super::caveats;
use super::idle_commands::CommandTally;
use super::likeliest::CounterexampleFinder;
use super::remedy::RemedyTrial;
use crate::base::collections::{BTreeSet, FlatSet, StableSort as _};
use crate::run::report::certainty::grouped;
use crate::run::report::json::SCHEMA_VERSION;
use crate::run::report::verdict::failing::FindingGround;
use crate::run::report::verdict::{AssumptionKind, Certainty, CertaintyKind, Verdict};
use crate::run::scenario::{FaultKind, Operation, OperationKind};
use crate::run::simulation::ToleranceDoubt;
use crate::state::chance::Ties;
use crate::state::message::check;
use crate::state::message::finding::after_operations;
use crate::tools::check::conclusion::chains::{self, FindingOrigin};
use crate::tools::check::conclusion::counterexample::{Counterexample, FindingDetails};
use crate::tools::check::conclusion::leading_findings;
use crate::tools::check::conclusion::report::Extent;
use crate::tools::check::operations::batch::SequenceBatch;
use crate::tools::check::operations::left_out::{self, OmittedOperation};
use crate::tools::check::operations::play::SequenceResult;
use crate::tools::check::operations::runner::SequenceRunner;
use crate::tools::check::operations::tree::{Coverage, TreeRun};
use crate::tools::check::operations::tried::TriedOperations;
use crate::tools::check::requirements::coverage::{self, CoverageGap, SearchEvidence};
use crate::tools::check::requirements::rating;
use crate::tools::check::requirements::requirement::{Cost, Requirement, why_no_requirement};
use crate::tools::check::requirements::stakes::PropertyStakes;
use crate::tools::check::requirements::tolerance::{self, UntestedTolerance};

/// About so many random runs are candidates for a likelier counterexample.
const RANDOM_ALTERNATIVE_COUNT: usize = 10_000;

/// The result of a search for sequences.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
#[must_use = "a search does not fail by itself, so assert `hold()`"]
pub struct SequenceFindings {
    /// The version of this format.
    pub schema_version: u32,
    /// The title of the scenario.
    pub title: Option<String>,
    /// The operations that were combined.
    #[cfg_attr(feature = "schema", schemars(with = "Vec<String>"))]
    pub operations: Vec<Operation>,
    /// The operations that were left out although `operations` allows them, with the reasons.
    pub left_out: Vec<String>,
    /// The operations and sequences that the directed and random runs have played.
    pub tried: TriedOperations,
    /// How long a node was drained or down.
    pub lasting_ns: u64,
    /// The maximum number of failures in a sequence.
    pub fault_count_max: usize,
    /// The kinds of failures that were injected.
    #[cfg_attr(feature = "schema", schemars(with = "Vec<String>"))]
    pub kinds: Vec<FaultKind>,
    /// How the scheduler broke ties. It does not apply if the search enumerated them, which
    /// `verdict.certainty` shows.
    pub ties: Ties,
    /// The seeds that were tried.
    pub seeds: Vec<u64>,
    /// What was searched.
    pub coverage: Coverage,
    /// Whether the search was stopped before its end.
    pub is_interrupted: bool,
    /// All requirements, those that were not tested last.
    pub requirements: Vec<SequenceFinding>,
    /// Whether the search passes, with its findings and assumptions.
    pub verdict: Verdict,
    #[serde(skip)]
    pub(crate) origins: Vec<FindingOrigin>,
    #[serde(skip)]
    pub(crate) omitted: Vec<OmittedOperation>,
    /// The sentences that say where little was at stake, if the search passes.
    #[serde(skip)]
    pub(crate) caveats: Vec<String>,
    /// Whether the search has stopped because every requirement was broken.
    #[serde(skip)]
    pub(crate) has_stopped_early: bool,
}

/// A requirement and the shortest sequence that breaks it.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct SequenceFinding {
    /// The requirement.
    pub requirement: Requirement,
    /// The requirement in words.
    pub text: String,
    /// Whether any operation has tested the requirement. An untested requirement does not count as
    /// holding.
    pub is_tested: bool,
    /// Whether the directed runs have tried every choice or a sample, or whether it is undecided;
    /// none if it is broken.
    pub certainty: Option<CertaintyKind>,
    /// The sequence that breaks the requirement, if there is one.
    pub counterexample: Option<Counterexample>,
    /// What helps, if remedies were tried.
    pub remedy: Option<RemedyTrial>,
    /// The index of the built-in requirement that this expectation duplicates.
    #[serde(skip)]
    pub(crate) repeats: Option<usize>,
    /// Whether the counterexample only names its operations and failures, because the report shows
    /// no more than that.
    #[serde(skip)]
    pub(crate) is_outline: bool,
}

/// A requirement that a search for sequences has broken.
#[derive(Clone, Copy)]
pub(crate) struct SequenceViolation<'f> {
    /// The index of the requirement.
    pub(crate) index: usize,
    pub(crate) finding: &'f SequenceFinding,
    pub(crate) counterexample: &'f Counterexample,
}

/// What the runs of a search have shown as a whole, before each requirement is looked at.
struct PlayedSequences<'r> {
    results: &'r [SequenceResult],
    coverage: Coverage,
    /// The worst finding of each kind and subject, with the operations that led to it.
    origins: Vec<FindingOrigin>,
    is_interrupted: bool,
    /// Whether the runs cover every sequence, with every choice that the search enumerates.
    is_exhaustive: bool,
    stakes: PropertyStakes,
}

impl PlayedSequences<'_> {
    /// Whether a report only needs the names of the operations and failures that break a
    /// requirement. Unless a finding of some run explains the violation, even a short report has to
    /// quote the effect of the full counterexample.
    fn outline_suffices(&self, requirement: &Requirement, extent: Extent) -> bool {
        extent != Extent::FULL && self.origins.iter().any(|it| it.explains(requirement))
    }
}

impl SequenceFindings {
    /// Whether the search passes: no sequence breaks anything, the scenario has no errors, and
    /// nothing interrupted it.
    pub const fn hold(&self) -> bool {
        self.verdict.passes
    }

    /// Copies each counterexample and its odds to the findings that violate its requirement.
    pub fn note_odds(&mut self) {
        for finding in self.requirements.iter().filter(|it| !it.is_outline) {
            if let Some(counterexample) = &finding.counterexample {
                FindingDetails::of(counterexample, &finding.requirement)
                    .attach(&mut self.verdict, &finding.requirement);
            }
        }
    }

    /// Returns the requirements that break, in the order of reports.
    pub(crate) fn ranked(&self) -> Vec<SequenceViolation<'_>> {
        let mut broken = Vec::new();
        for (index, finding) in self.requirements.iter().enumerate() {
            if let Some(counterexample) = &finding.counterexample {
                broken.push(SequenceViolation {
                    index,
                    finding,
                    counterexample,
                });
            }
        }

        // An expectation that repeats a built-in requirement is shown once, as the user's.
        let repeated: Vec<usize> = broken.iter().filter_map(|it| it.finding.repeats).collect();
        broken.retain(|it| !repeated.contains(&it.index));

        // The user's expectations come first. Within each group, violations by a single operation
        // come last, because they are the least surprising.
        broken.order_by_key(|violation| {
            let is_built_in = !violation.finding.requirement.is_expectation();
            let has_one_operation = violation.counterexample.operations().count() == 1;
            (is_built_in, has_one_operation)
        });
        broken
    }

    /// Returns the index of the first requirement whose counterexample is only an outline, although
    /// a report of this extent shows it in full.
    fn first_shown_outline(&self, extent: Extent) -> Option<usize> {
        if extent.has_details {
            let mut listed = self.ranked().into_iter().take(extent.failure_count_max);
            if let Some(violation) = listed.find(|it| it.finding.is_outline) {
                return Some(violation.index);
            }
        }

        let leading = leading_findings(&self.verdict);
        self.requirements.iter().position(|finding| {
            let requirement = &finding.requirement;
            finding.is_outline && leading.iter().any(|it| requirement.is_violated_by(it))
        })
    }
}

impl fmt::Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.depth == 0 {
            return f.write_str("the set-up");
        }

        let total = grouped(self.sequences);
        if self.covered == 1 && self.sequences == 1 {
            f.write_str("the only sequence")?;
        } else if self.covered == self.sequences {
            write!(f, "all {total} sequences")?;
        } else {
            let permille = u128::from(self.covered) * 1000 / u128::from(self.sequences.max(1));
            write!(
                f,
                "{} of {total} sequences ({}.{} %)",
                grouped(self.covered),
                permille / 10,
                permille % 10
            )?;
        }

        let plural = if self.depth == 1 { "" } else { "s" };
        write!(f, " of up to {} operation{plural}", self.depth)
    }
}

impl SequenceBatch {
    /// Returns the findings for the results of the first runs, without remedies. The search cannot
    /// pass while results are missing.
    pub fn findings(&self, results: &[SequenceResult]) -> SequenceFindings {
        self.findings_for(results, Extent::FULL)
    }

    /// Returns `results`, or the search tree's own results if it has more, since it runs short
    /// sequences to list the longer ones. Drops the further results after the point at which every
    /// requirement is broken.
    fn results_to_report<'r>(&'r self, results: &'r [SequenceResult]) -> &'r [SequenceResult] {
        let results = if results.len() < self.tree.results.len() {
            &self.tree.results
        } else {
            results
        };
        match self.space.early_stop_count(results.iter()) {
            Some(count) => &results[..count.max(self.tree.results.len())],
            None => results,
        }
    }

    /// Returns the first of the shortest runs that break a requirement, and the equally long ones
    /// after it that break it too or were not played.
    fn shortest_runs(
        &self,
        results: &[SequenceResult],
        requirement: usize,
    ) -> Vec<Cow<'_, TreeRun>> {
        let space = &self.space;
        let run = |number| self.tree.run(space, number);
        let may_break = |&number: &usize| {
            results
                .get(number)
                .is_none_or(|it| it.broken.contains(&requirement))
        };
        let breaking = (0..results.len()).filter(may_break);
        let Some(first) = breaking.min_by_key(|&number| run(number).level()) else {
            return Vec::new();
        };

        // An alternative that uses the generated spare node would add an assumption to the report.
        let is_generated =
            |&operation: &usize| space.spare.as_ref() == Some(&space.operations[operation].subject);
        let level = run(first).level();
        let others = (first + 1..self.tree.run_count())
            .filter(may_break)
            .take(self.tree.runs.len() + RANDOM_ALTERNATIVE_COUNT)
            .map(run)
            .filter(|it| it.level() == level && !it.operations().iter().any(is_generated));
        [run(first)].into_iter().chain(others).collect()
    }

    pub(crate) fn runner(&self, results: &[SequenceResult]) -> SequenceRunner<'_> {
        SequenceRunner::new(&self.space, &self.tree, self.tree.has_every_choice(results))
    }

    /// Computes the full counterexamples that a report of this extent shows. They are done one at a
    /// time, because the odds of one can change which others are shown.
    pub(crate) fn complete_shown(
        &self,
        findings: &mut SequenceFindings,
        results: &[SequenceResult],
        extent: Extent,
    ) {
        let results = self.results_to_report(results);
        let mut finder = CounterexampleFinder::new(self.runner(results));
        loop {
            findings.note_odds();
            let Some(index) = findings.first_shown_outline(extent) else {
                return;
            };

            let finding = &mut findings.requirements[index];
            finding.counterexample =
                Some(finder.counterexample(&self.shortest_runs(results, index), index));
            finding.is_outline = false;
        }
    }

    /// Returns the findings. Unless `extent` is full, most counterexamples only name their
    /// operations and failures.
    pub(crate) fn findings_for(
        &self,
        results: &[SequenceResult],
        extent: Extent,
    ) -> SequenceFindings {
        let space = &self.space;
        let played = self.sum_up(results);
        let (requirements, evidence) = self.requirement_findings(&played, extent);
        let verdict = self.search_verdict(&played, &requirements, &evidence);

        let operations = space
            .operations
            .iter()
            .map(|it| it.masked(&space.scenario.mask));
        let kinds = match space.search.fault_count_max {
            0 => Vec::new(),
            _ => space.search.kinds(),
        };

        SequenceFindings {
            schema_version: SCHEMA_VERSION,
            title: space.scenario.title.clone(),
            operations: operations.collect(),
            left_out: left_out::describe(&space.omitted),
            tried: self.tried(played.results.len()),
            lasting_ns: space.search.lasting_ns,
            fault_count_max: space.search.fault_count_max,
            kinds,
            ties: space.scenario.ties,
            seeds: self.tree.starts().map(|run| run.seed).collect(),
            coverage: played.coverage,
            is_interrupted: played.is_interrupted,
            requirements,
            verdict,
            origins: played.origins,
            omitted: space.omitted.clone(),
            caveats: caveats::describe(space, played.results),
            has_stopped_early: space.early_stop_count(played.results.iter()).is_some(),
        }
    }

    /// Counts the different operations and sequences of the first `played_count` runs.
    fn tried(&self, played_count: usize) -> TriedOperations {
        let mut sequences = BTreeSet::new();
        let mut indexes = FlatSet::<usize>::new();
        for number in 0..played_count {
            let sequence = self.tree.run(&self.space, number).operations();
            if !sequence.is_empty() {
                indexes.extend(&sequence);
                sequences.insert(sequence);
            }
        }

        let operations = indexes.iter().map(|&index| &self.space.operations[index]);
        TriedOperations::new(operations, sequences.len())
    }

    fn sum_up<'r>(&'r self, results: &'r [SequenceResult]) -> PlayedSequences<'r> {
        let results = self.results_to_report(results);
        let coverage = self.tree.coverage(&self.space, results);
        PlayedSequences {
            results,
            coverage,
            origins: self.worst_findings(results),
            is_interrupted: self.tree.is_interrupted || self.lacks_results(results),
            is_exhaustive: self.tree.has_every_choice(results)
                && coverage.covered == coverage.sequences,
            stakes: self.space.stakes(),
        }
    }

    /// Returns the verdict on the set-up, extended by what the search has found. `evidence` has an
    /// item for each of `requirements`.
    fn search_verdict(
        &self,
        played: &PlayedSequences<'_>,
        requirements: &[SequenceFinding],
        evidence: &[SearchEvidence],
    ) -> Verdict {
        // The report lists the notes in the order in which they are added here.
        let mut verdict = self.space.baseline_verdict.clone();
        self.rate_violations(&mut verdict, requirements, &played.origins);
        self.note_gaps(&mut verdict, requirements, played);
        self.note_undecided(&mut verdict, played);
        tolerance::note_untested(&mut verdict, &self.untested_tolerances(played.results));
        self.note_spare_node(&mut verdict, requirements);
        verdict.note_uncounted_tasks(played.results.iter().flat_map(|it| &it.uncounted));

        // The certainty depends on the rated findings, and on whether a gap has aborted the search.
        let evidence_by_requirement = requirements.iter().map(|it| &it.requirement).zip(evidence);
        coverage::assign_certainty(
            &mut verdict,
            self.certainty_of_runs(played),
            evidence_by_requirement,
        );

        if played.results.iter().any(|it| it.has_bystander) {
            verdict.assume_in_general(AssumptionKind::Straggler);
        }
        verdict
            .cut_short
            .extend(self.irregular_runs(played.results));
        verdict
    }

    /// Whether seeds decide ties and timing, so that the runs are only a sample. The search
    /// enumerates those choices only if it has a symmetry.
    fn leaves_choices_to_seeds(&self) -> bool {
        self.space.symmetry.is_none()
    }

    fn certainty_of_runs(&self, played: &PlayedSequences<'_>) -> Certainty {
        let random_count = played.results.len() - self.tree.directed(played.results).len();
        let seed_count = self
            .leaves_choices_to_seeds()
            .then(|| self.tree.starts().count());
        Certainty::new(
            played.is_exhaustive,
            played.coverage.runs,
            random_count,
            seed_count,
        )
    }

    /// Whether any sequence was played to which the requirement at `index` applies. The indices
    /// after `requirements` are those of `untested`, which end before the first operation.
    fn has_covered(&self, played: &PlayedSequences<'_>, index: usize) -> bool {
        index < self.space.requirements.len() && played.coverage.covered > 0
    }

    /// Returns the evidence for the requirement at `index`, which no run has broken.
    fn evidence_for_unbroken(&self, played: &PlayedSequences<'_>, index: usize) -> SearchEvidence {
        if played.is_interrupted || !self.has_covered(played, index) {
            return SearchEvidence::Undecided;
        }

        let is_seeded = self.leaves_choices_to_seeds();
        // A doubt is a reason why an untried run could exceed the requirement's time limit.
        let has_doubt = |doubt| {
            let mut results = played.results.iter();
            !is_seeded && results.any(|it| it.doubts.contains(&(index, doubt)))
        };

        SearchEvidence::holds(&[
            (CoverageGap::Choices, !played.is_exhaustive || is_seeded),
            (CoverageGap::SplitVotes, has_doubt(ToleranceDoubt::Election)),
            (CoverageGap::Margin, has_doubt(ToleranceDoubt::Margin)),
        ])
    }

    /// Whether runs are left unplayed, although the search had no reason to stop early.
    fn lacks_results(&self, results: &[SequenceResult]) -> bool {
        let has_stopped_early = self.space.early_stop_count(results.iter()).is_some();
        !has_stopped_early && results.len() < self.tree.run_count()
    }

    /// Returns each requirement with its counterexample, the untested ones last, and in the same
    /// order the evidence for each.
    fn requirement_findings(
        &self,
        played: &PlayedSequences<'_>,
        extent: Extent,
    ) -> (Vec<SequenceFinding>, Vec<SearchEvidence>) {
        let space = &self.space;
        let mut finder = CounterexampleFinder::new(self.runner(played.results));

        let mut requirements = Vec::new();
        let mut evidence_list = Vec::new();
        for (index, monitored) in space.requirements.iter().chain(&space.untested).enumerate() {
            let runs = self.shortest_runs(played.results, index);
            let is_broken = !runs.is_empty();
            let is_outline = is_broken && played.outline_suffices(&monitored.requirement, extent);
            let counterexample = match runs.first() {
                None => None,
                Some(first) if is_outline => Some(finder.outline(first, index)),
                Some(_) => Some(finder.counterexample(&runs, index)),
            };
            let mut evidence = if is_broken {
                SearchEvidence::Broken
            } else {
                self.evidence_for_unbroken(played, index)
            };
            played.stakes.limit(&monitored.requirement, &mut evidence);

            requirements.push(SequenceFinding {
                requirement: monitored.requirement.clone(),
                text: monitored.requirement.title().to_string(),
                is_tested: is_broken || self.has_covered(played, index),
                counterexample,
                remedy: None,
                certainty: evidence.certainty(),
                is_outline,
                repeats: space
                    .requirements
                    .iter()
                    .position(|other| monitored.repeats(other)),
            });
            evidence_list.push(evidence);
        }
        (requirements, evidence_list)
    }

    /// Returns the unbroken expectations whose tolerance has outlasted a failure.
    pub(crate) fn untested_tolerances(&self, results: &[SequenceResult]) -> Vec<UntestedTolerance> {
        let broken: FlatSet<usize> = results.iter().flat_map(|it| &it.broken).copied().collect();
        let awaited_repair = results.iter().flat_map(|it| &it.awaited_repair).copied();
        UntestedTolerance::list(
            &self.space.requirements,
            awaited_repair.filter(|index| !broken.contains(index)),
            self.space.search.lasting_ns,
        )
    }

    /// Describes the runs in which an operation did not go as planned.
    pub(crate) fn irregular_runs(&self, results: &[SequenceResult]) -> Vec<String> {
        let mut notes = Vec::new();
        let mut note = |what: &str, applies_to: fn(&SequenceResult) -> bool| {
            notes.extend(self.describe_runs(results, what, applies_to));
        };
        note(
            "the cluster stayed busy or a node did not come back",
            |result| result.is_cut_short && !result.has_endless_loop,
        );
        note(
            "the cluster stayed busy, and an endless restart loop was only sampled in its first \
             rounds",
            |result| result.has_endless_loop,
        );
        note("docker refused a command", |result| result.is_refused);
        notes
    }

    /// Says in how many runs `what` happened, and names the first. None if it happened in none.
    fn describe_runs(
        &self,
        results: &[SequenceResult],
        what: &str,
        applies_to: fn(&SequenceResult) -> bool,
    ) -> Option<String> {
        let number = results.iter().position(applies_to)?;
        let first = match &self.tree.run(&self.space, number).operations()[..] {
            [] => "the start".to_owned(),
            path => format!("`{}`", self.space.name(path)),
        };
        let count = results.iter().filter(|result| applies_to(result)).count();
        Some(format!("in {count} of the runs {what}, first at {first}"))
    }

    /// Plays the runs with the worst findings again, and gives those findings their chains of
    /// causes.
    pub fn explain(&self, findings: &mut SequenceFindings) {
        let mut space = self.space.clone();
        space.is_traced = true;
        let mut runner = SequenceRunner::new(&space, &self.tree, false);
        chains::explain(&mut findings.verdict, &findings.origins, &mut runner);
    }

    /// Returns the worst finding of each kind and subject over all runs, with the operations that
    /// led to it.
    fn worst_findings(&self, results: &[SequenceResult]) -> Vec<FindingOrigin> {
        let runs: Vec<_> = results
            .iter()
            .map(|it| it.findings.as_deref().unwrap_or_default())
            .collect();
        FindingOrigin::worst_of(
            &runs,
            &|index, _| self.tree.run(&self.space, index).level(),
            &|index, observed| match &self.tree.run(&self.space, index).operations()[..] {
                [] => observed,
                path => after_operations(observed, &self.quoted_operations(path)),
            },
        )
    }

    /// Names operations within a sentence, as in "`maintain w1` and then `update web`".
    fn quoted_operations(&self, path: &[usize]) -> String {
        let quote = |&index: &usize| {
            let operation = self.space.operations[index].masked(&self.space.scenario.mask);
            match operation.kind {
                OperationKind::Run => format!("`{}`", operation.subject),
                _ => format!("`{operation}`"),
            }
        };
        path.iter()
            .map(quote)
            .collect::<Vec<_>>()
            .join(" and then ")
    }

    /// Says why a search that was not interrupted has tested no requirement.
    fn why_untested(&self) -> String {
        let space = &self.space;
        let reason = if space.requirements.is_empty() && !space.untested.is_empty() {
            "every requirement applies only before the first operation"
        } else if space.requirements.is_empty() {
            why_no_requirement(space.search.only_expected)
        } else if space.search.depth == 0 {
            "the depth of the search is 0"
        } else if !space.operations.is_empty() {
            "the set-up has used all runs, so raise `--runs` to test more"
        } else if space.scenario.operations.is_narrowed() {
            return left_out::why_none(&space.omitted);
        } else {
            "the set-up leaves no node or service to operate on"
        };
        reason.to_owned()
    }

    /// Adds the violated requirements and the worst findings of the runs to the verdict.
    fn rate_violations(
        &self,
        verdict: &mut Verdict,
        requirements: &[SequenceFinding],
        origins: &[FindingOrigin],
    ) {
        let space = &self.space;
        let mut violated = Vec::new();
        for (monitored, finding) in space.requirements.iter().zip(requirements) {
            if let Some(counterexample) = &finding.counterexample {
                let effect = counterexample.cost.clone().unwrap_or_else(check::nothing);
                // Version 0.2 rated every outage in a counterexample as a long one, hence the
                // maximal size.
                violated.push((monitored, Cost::new(u64::MAX, effect, None)));
            }
        }

        let baseline = space.baseline_findings.as_deref().unwrap_or_default();
        let reported: Vec<_> = origins.iter().map(|it| &it.reported).collect();
        let rated = rating::rate_findings(baseline, &reported, &violated);
        let rated = rated.into_iter().map(|finding| {
            let mut awaited = space.awaited_updates.iter();
            if awaited.any(|it| it.requirement.is_violated_by(&finding)) {
                finding.on_ground(FindingGround::Question)
            } else {
                finding
            }
        });
        verdict.set_findings("sequences", rated.chain(space.unmet.clone()));
    }

    /// Notes in the verdict what the search has left untested. Marks the verdict as aborted if the
    /// search was interrupted or has tested nothing.
    fn note_gaps(
        &self,
        verdict: &mut Verdict,
        requirements: &[SequenceFinding],
        played: &PlayedSequences<'_>,
    ) {
        // Runs that were stored before version 0.3 have no findings. That is a gap unless only the
        // scenario's expectations count.
        if self.space.baseline_findings.is_some() {
            let unobserved = played.results.iter().filter(|it| it.findings.is_none());
            rating::note_unobserved(verdict, unobserved.count());
        }
        for monitored in &self.space.untested {
            verdict.cut_short.push(format!(
                "{}: it applies only before the first operation",
                monitored.requirement
            ));
        }

        let has_unbroken = requirements.iter().any(|it| it.counterexample.is_none());
        if played.is_interrupted {
            verdict.abort("the search was interrupted".to_owned());
        } else if !requirements.iter().any(|it| it.is_tested) {
            verdict.abort(format!(
                "nothing was tested, because {}",
                self.why_untested()
            ));
        } else if played.coverage.covered < played.coverage.sequences && has_unbroken {
            verdict.cut_short.push(
                "only a sample of the sequences was tested, so raise `--runs` to test more"
                    .to_owned(),
            );
        }
    }

    /// Adds the expectations and the commands that the runs have not put to a test.
    fn note_undecided(&self, verdict: &mut Verdict, played: &PlayedSequences<'_>) {
        let space = &self.space;
        played.stakes.add_to(verdict);

        // A command that fails has its error, and one might have an effect in the missing runs.
        let has_stopped_early = space.early_stop_count(played.results.iter()).is_some();
        if verdict.error_count() == 0 && !has_stopped_early {
            let mut commands = CommandTally::default();
            commands.add(space, played.results);
            commands.add_to(verdict, &space.scenario.mask);
        }
    }

    /// Adds an assumption if a counterexample uses the generated spare node.
    fn note_spare_node(&self, verdict: &mut Verdict, requirements: &[SequenceFinding]) {
        let spare_uses = requirements
            .iter()
            .filter_map(|finding| finding.counterexample.as_ref())
            .flat_map(Counterexample::operations)
            .map(|operation| &operation.subject)
            .filter(|&name| self.space.spare.as_ref() == Some(name));
        verdict.assume(AssumptionKind::NewNode, spare_uses.cloned());
    }
}

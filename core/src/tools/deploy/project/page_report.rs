//! The report of `check` as data for the playground: each finding with its line, its run, and the
//! files with its fix.

use std::cmp::Reverse;

use serde::Serialize;

use super::page_fixes::FixesView;
use super::{ProjectFile, StackProject};
use crate::base::collections::{BTreeMap, FlatMap, StableSort as _};
use crate::docker::compose::{self, Purpose};
use crate::run::cause::CauseChain;
use crate::run::report::finding::{FindingDetail, RatedFinding};
use crate::run::report::verdict::Verdict;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::RunOptions;
use crate::state::message::{self, Message, joined};
use crate::tools::check::conclusion::failures::findings::Findings;
use crate::tools::check::conclusion::report::Extent;
use crate::tools::check::conclusion::table::ServiceTable;
use crate::tools::check::failures::check::{CaseResult, Check, Search};
use crate::tools::check::requirements::fault::Mishap;
use crate::tools::check::rounds::GoOn;

/// A scenario that the playground checks, with the stack files that it deploys.
#[derive(Clone, Debug)]
pub struct CheckedInput {
    project: StackProject,
    scenario: ParsedScenario,
}

/// Why stack files cannot be deployed.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct StackMistake {
    /// Docker's error.
    pub text: String,
    /// The line of the mistake, if it is known and the stack has only one file.
    pub line: Option<u32>,
}

/// The findings of a check, the worst first.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ReportView {
    /// The findings, in the order of the short report.
    pub findings: Vec<FindingView>,
    /// What becomes of each service.
    pub table: Option<ServiceTable>,
    /// Whether the check passes, and what that rests on.
    pub verdict: Verdict,
}

/// One finding of a [`ReportView`].
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct FindingView {
    /// The finding, with its line and its tested fix.
    pub finding: RatedFinding,
    /// Whether the short report folds the finding away.
    pub is_minor: bool,
    /// A summary of the events that led to the finding.
    pub cause: Option<Message>,
    /// Advice that no run has tested. Absent if a fix was found.
    pub untested: Option<Message>,
    /// The run that shows the finding. Absent if the specs alone show it.
    pub run: Option<FindingRun>,
    /// The text of each stack file that the tested fix changes, by name. Empty if the fix has to be
    /// typed by hand.
    pub fixed_files: BTreeMap<String, String>,
}

/// The run in which a finding was observed.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct FindingRun {
    /// The index of the requirement that the run violates.
    pub requirement: usize,
    /// The index of the run among the requirement's counterexamples.
    pub counterexample: usize,
}

impl From<String> for StackMistake {
    fn from(text: String) -> Self {
        Self { text, line: None }
    }
}

impl StackProject {
    /// Returns the project of some files. See [`CheckedInput::of_stack`] for the name.
    pub(in crate::tools::deploy) fn of_texts(
        name: &str,
        files: &[ProjectFile],
    ) -> Result<Self, String> {
        let mut project = Self::of_dropped(files, files.first())?;
        match &mut project.stacks[..] {
            [] => return Err("there is no stack file".to_owned()),
            [only] if !name.is_empty() => {
                name.clone_into(&mut only.stack);
                // The playground does not ask what the stack is called in the real swarm.
                project.guessed_names.insert(name.to_owned());
            }
            _ => {}
        }
        Ok(project)
    }

    /// Returns the line at which docker refuses the first stack, if that has only one file.
    fn refused_line(&self) -> Option<u32> {
        let stack = self.stacks.first().filter(|it| it.files.len() == 1)?;
        let error = compose::load_files(&self.client, &stack.files, Purpose::Deploy).err()?;
        let line = error.span?.line;
        (line > 0).then_some(line)
    }
}

impl ReportView {
    /// Returns the indexes of the findings in one row for each service or other subject. The worst
    /// harm comes first, within a row and among the rows. What a run has shown is worse than a
    /// warning, unless no random run has had it.
    pub fn rows(&self) -> Vec<Vec<usize>> {
        let mut worst_first: Vec<_> = self.findings.iter().enumerate().collect();
        worst_first.order_by_key(|(_, view)| {
            let finding = &view.finding;
            let is_observed = finding.fails || view.run.is_some();
            (
                view.is_minor,
                finding.is_minor(),
                Reverse((is_observed, finding.severity, finding.lasting_ns)),
            )
        });

        let mut row_of_subject = FlatMap::new();
        let mut rows: Vec<Vec<usize>> = Vec::new();
        for (index, FindingView { finding, .. }) in worst_first {
            let subject = finding.service().unwrap_or(&finding.subject.name);
            let row = *row_of_subject.entry(subject).or_insert(rows.len());
            if row == rows.len() {
                rows.push(Vec::new());
            }
            rows[row].push(index);
        }
        rows
    }
}

impl CheckedInput {
    /// Takes a scenario as it is.
    pub fn of_scenario(scenario: ParsedScenario) -> Self {
        Self {
            project: StackProject::default(),
            scenario,
        }
    }

    /// Deploys the stacks among some files to the cluster that `swarmlab check` generates for them.
    /// A `name` that is not empty is for the only stack, as `--name` is.
    pub fn of_stack(name: &str, files: &[ProjectFile]) -> Result<Self, StackMistake> {
        let mut project = StackProject::of_texts(name, files)?;
        project.allow_made_up_variables();

        let options = RunOptions::default();
        let scenario = project
            .make_up(None)
            .and_then(|cluster| project.deployed_on(&cluster, &options, &[]))
            // Parse the scenario from its YAML, because the playground runs that text and the
            // search must start from the same.
            .and_then(|deployed| ParsedScenario::parse(&deployed.to_yaml()));
        let (scenario, _) = scenario.map_err(|it| it.to_string())?;

        if let Err(text) = project.review(&scenario, &options) {
            return Err(StackMistake {
                text: project.relative(&text),
                line: project.refused_line(),
            });
        }
        Ok(Self { project, scenario })
    }

    /// Returns the scenario.
    pub const fn scenario(&self) -> &ParsedScenario {
        &self.scenario
    }

    /// Returns what `swarmlab check` tries by default for this input.
    pub fn default_search(&self) -> Search {
        self.project.default_search()
    }

    /// Turns the results of a check into its findings, and into the report that the playground
    /// shows.
    pub fn report(
        &self,
        check: &Check,
        results: &[Option<CaseResult>],
        tries_remedies: bool,
    ) -> (Findings, ReportView) {
        let remedies = tries_remedies.then_some::<GoOn<'_>>(&|_, _| true);
        let findings = self
            .project
            .conclude(check, results, Extent::BRIEF, remedies);

        let listed = findings.verdict.finding_list().into_iter();
        let view = ReportView {
            findings: listed
                .map(|entry| self.finding_view(entry.finding, entry.is_minor, &findings))
                .collect(),
            table: findings.table.clone(),
            verdict: findings.verdict.clone(),
        };
        (findings, view)
    }

    /// Plans the fixes for the findings of [`Self::report`], and notes them there. None if there is
    /// no fix.
    pub fn add_fixes(&self, findings: &mut Findings) -> Option<FixesView> {
        let check = findings.check.clone();
        let request = self
            .project
            .request(&check, Extent::BRIEF, Some(&|_, _| true));
        let tested = findings.add_fixes(&request)?;
        share_remedies_of_repeats(findings);
        FixesView::new(&self.scenario, &findings.verdict, &tested)
    }

    fn finding_view(
        &self,
        finding: &RatedFinding,
        is_minor: bool,
        findings: &Findings,
    ) -> FindingView {
        let finding = original_of(finding, &findings.verdict);
        let review = finding.review.as_deref();
        let fix = review.and_then(|it| it.change.as_ref());

        FindingView {
            finding: with_failure(finding, findings).unwrap_or_else(|| finding.clone()),
            is_minor,
            cause: finding.cause.as_deref().map(CauseChain::summary),
            untested: finding.untested_remedy().cloned(),
            run: findings.violated_by(finding).map(|requirement| FindingRun {
                requirement,
                counterexample: findings.reported_failure_set(requirement),
            }),
            fixed_files: fix
                .and_then(|fix| self.project.edited_files(&fix.edits))
                .unwrap_or_default(),
        }
    }
}

/// Gives a built-in requirement the remedy of an expectation that repeats it. The planner looks for
/// the fix of the expectation, while the playground shows the finding of the requirement.
fn share_remedies_of_repeats(findings: &mut Findings) {
    let requirements = &findings.check.requirements;
    for mut remedy in findings.remedies.clone() {
        let expectation = &requirements[remedy.promise];
        if let Some(index) = requirements.iter().position(|it| expectation.repeats(it))
            && findings.remedies.iter().all(|it| it.promise != index)
        {
            remedy.promise = index;
            findings.remedies.push(remedy);
        }
    }
}

/// Returns the finding that `finding` repeats, or else `finding` itself. An expectation that
/// repeats a built-in requirement has neither its cause nor its remedies.
fn original_of<'f>(finding: &'f RatedFinding, verdict: &'f Verdict) -> &'f RatedFinding {
    if finding.repeats.is_none() {
        return finding;
    }

    verdict
        .findings
        .iter()
        .find(|other| {
            other.fails == finding.fails
                && (other.kind, &other.subject) == finding.kind_and_subject()
        })
        .unwrap_or(finding)
}

/// Returns a finding that only says that a requirement is violated, with the failure of the run
/// that shows it.
fn with_failure(finding: &RatedFinding, findings: &Findings) -> Option<RatedFinding> {
    if !finding.has_detail(&FindingDetail::BareViolation) {
        return None;
    }

    let index = findings.violated_by(finding)?;
    let requirement = &findings.promises[index];
    let counterexample = &requirement.ways[findings.reported_failure_set(index)];
    let violated = message::finding::violated(
        requirement.promise.title(),
        counterexample.cost.message.clone(),
    );

    let failure = joined(
        counterexample.mishaps.iter().map(Mishap::message),
        message::check::failures,
    )?;
    let mut explained = finding.clone();
    explained.message = message::finding::after(violated, failure);
    explained.text = explained.message.to_string();
    Some(explained)
}

//! The remedies of a search for sequences: what has led to a finding, the search with a change, and
//! the result.

use serde::Serialize;

use super::findings::SequenceFindings;
use crate::run::mask::ValueMask;
use crate::run::report::finding::{Advice, RatedFinding, trial_lines};
use crate::run::report::verdict::{Certainty, Verdict};
use crate::run::scenario::{Operation, OperationKind, ParsedScenario};
use crate::run::simulation::{Budget, RunOptions};
use crate::swarm::Swarm;
use crate::tools::advice::remedy::{
    ReleaseCause, RemedyChange, RemedyNeed, StoppedCommand, TrialFailure,
};
use crate::tools::batch::BatchInput;
use crate::tools::check::conclusion::ReportRequest;
use crate::tools::check::conclusion::counterexample::Counterexample;
use crate::tools::check::conclusion::fix_plan::{JointChanges, plan_fixes};
use crate::tools::check::conclusion::remedies::{FindingTrials, RemedySearch, RepeatedSearch};
use crate::tools::check::conclusion::repeat::{RequirementWatch, TrialSearch, WatchedRequirements};
use crate::tools::check::operations::batch::SequenceBatch;
use crate::tools::check::operations::space::SearchSpace;
use crate::tools::check::operations::tree::Coverage;
use crate::tools::check::requirements::requirement::MonitoredRequirement;

/// The changes that were tried against a finding.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RemedyTrial {
    /// The smallest change that removes the finding.
    pub found: Option<TestedRemedy>,
    /// The changes that were tested and rejected.
    pub rejected: Vec<String>,
    /// The changes that were not tested, because they had failed for similar findings.
    pub untried: Vec<String>,
}

/// A change with which a requirement holds.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct TestedRemedy {
    /// The change in words.
    pub what: String,
    /// The command that makes the change; none for new nodes.
    pub command: Option<String>,
    /// The change as keys for the service's entry in a stack file.
    pub stack_line: Option<String>,
    /// The resources that the change needs, and its side effects.
    pub costs: Vec<String>,
    /// What has to be true of the service's program for the change to be safe.
    pub assumes: Option<String>,
    /// How many sequences were searched with the change.
    pub coverage: Coverage,
    /// Whether the change was tested with every choice or with a sample, and in how many runs.
    pub certainty: Certainty,
    #[serde(skip)]
    advice: Advice,
}

impl RemedyTrial {
    pub(crate) fn lines(&self) -> Vec<String> {
        trial_lines(self.advice(), &self.rejected, &self.untried)
    }

    fn advice(&self) -> Option<&Advice> {
        self.found.as_ref().map(|it| &it.advice)
    }

    fn of(tested: FindingTrials) -> Self {
        let found = tested.trials.found.and_then(|(_, advice)| {
            Some(TestedRemedy {
                what: advice.what.clone(),
                command: advice.command.clone(),
                stack_line: advice.stack_line.clone(),
                costs: advice.costs.clone(),
                assumes: advice.assumes.clone(),
                coverage: tested.coverage?,
                certainty: advice.certainty?,
                advice,
            })
        });
        Self {
            found,
            rejected: tested.trials.rejected,
            untried: tested.trials.untried,
        }
    }
}

impl SequenceBatch {
    /// Plans the fixes, and notes them in the verdict and on their requirements.
    pub(crate) fn add_fixes(
        &self,
        findings: &mut SequenceFindings,
        request: &impl ReportRequest,
    ) -> Option<JointChanges> {
        let space = &self.space;
        let tested = plan_fixes(&SearchedSequences { space, findings }, request)?;
        findings.verdict.set_fixes(tested.plan);
        for trials in tested.by_finding {
            if let Some(index) = trials.requirement {
                findings.requirements[index].remedy = Some(RemedyTrial::of(trials));
            }
        }
        Some(tested.changes)
    }
}

struct SearchedSequences<'s> {
    space: &'s SearchSpace,
    findings: &'s SequenceFindings,
}

impl SearchedSequences<'_> {
    fn counterexample(&self, index: usize) -> Option<&Counterexample> {
        let finding = &self.findings.requirements[index];
        if finding.is_outline {
            return None;
        }
        finding.counterexample.as_ref()
    }
}

impl RemedySearch for SearchedSequences<'_> {
    fn subject(&self) -> Option<(&ParsedScenario, Budget)> {
        let SearchSpace {
            user_scenario,
            search,
            ..
        } = self.space;
        (search.tries_remedies && !self.findings.is_interrupted)
            .then_some((user_scenario, search.budget))
    }

    fn verdict(&self) -> &Verdict {
        &self.findings.verdict
    }

    fn broken(&self) -> Vec<(usize, &MonitoredRequirement)> {
        let ranked = self.findings.ranked();
        let repeated = ranked.iter().filter_map(|it| it.finding.repeats);
        ranked
            .iter()
            .map(|violation| violation.index)
            .chain(repeated)
            .filter(|&index| self.counterexample(index).is_some())
            .map(|index| (index, &self.space.requirements[index]))
            .collect()
    }

    fn is_always_violated(&self, index: usize) -> bool {
        let Some(counterexample) = self.counterexample(index) else {
            return false;
        };
        let has_only_setup =
            matches!(&counterexample.steps[..], [start] if start.faults.is_empty());
        has_only_setup && counterexample.odds.is_none()
    }

    fn add_cause<'n>(&'n self, need: &mut RemedyNeed<'n>, index: Option<usize>, _: &Swarm) {
        use OperationKind::{BadRelease, Rollback, Run, StackUpdate, Update};

        let Some(counterexample) = index.and_then(|it| self.counterexample(it)) else {
            return;
        };
        let Counterexample { steps, played, .. } = counterexample;

        let node_failures = played.iter().filter(|it| it.is_node_failure());
        let faults = steps.iter().flat_map(|it| &it.faults);
        need.lost = node_failures.map(|it| it.subject.as_str()).collect();
        need.lost
            .extend(faults.map(|it| it.mishap.subject.as_str()));

        need.others = steps[0].placement.keys().map(String::as_str).collect();
        need.may_repeat = played.iter().any(Operation::takes_nodes_out);
        need.has_failure = need.may_repeat || !need.lost.is_empty();
        need.has_update = played
            .iter()
            .any(|it| matches!(it.kind, Update | StackUpdate | Rollback | Run));
        let has_bad_release = played.iter().any(|it| it.kind == BadRelease);
        need.release = has_bad_release.then_some(ReleaseCause::Bad);
    }

    fn reproduction(&self, _: &RatedFinding, index: Option<usize>) -> Option<ParsedScenario> {
        Some(self.counterexample(index?)?.kept.clone())
    }

    fn search_again(
        &self,
        scenario: &ParsedScenario,
        changes: &[&RemedyChange],
        watched: &WatchedRequirements<'_>,
        request: &impl ReportRequest,
    ) -> Result<RepeatedSearch, StoppedCommand> {
        let mut space = SearchSpace::new(scenario, &RunOptions::default(), &self.space.search)
            .or(Err(TrialFailure::Rejected))?;
        for change in changes {
            if let RemedyChange::ForcedUpdate(service) = change {
                space.afterwards = Some(Operation::update(service));
            }
        }

        // The short sequences come first anyway. One of them explains why a single change fails,
        // but several changes may fail for different ones.
        let trial = TrialSearch {
            watch: RequirementWatch::new(watched, &space.requirements),
            search: SequenceBatch::of(&BatchInput::default(), ValueMask::default(), space),
            is_suspect: &|_, _| false,
            rejection: if watched.is_single_change {
                rejection_by_run
            } else {
                |_, _| TrialFailure::Rejected
            },
        };
        let findings = trial.play(request)?;
        Ok(RepeatedSearch {
            verdict: findings.verdict,
            table: None,
            coverage: Some(findings.coverage),
        })
    }
}

/// Rejects a change because the run with this number still breaks the requirement.
fn rejection_by_run(batch: &SequenceBatch, number: usize) -> TrialFailure {
    let path = batch.run(number).operations();
    if path.is_empty() {
        return TrialFailure::Rejected;
    }

    let mut why = format!("`{}` still breaks it", batch.space.name(&path));
    if batch.space.afterwards.is_some() {
        why += ", or that update does";
    }
    TrialFailure::RejectedFor(why)
}

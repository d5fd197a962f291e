//! Searches again with each change that may remove a finding.

use serde::Serialize;

use super::findings::SequenceFindings;
use crate::base::time::{MINUTE, SimTime};
use crate::run::report::finding::{Advice, RatedFinding, trial_lines};
use crate::run::report::mask::ValueMask;
use crate::run::report::verdict::Certainty;
use crate::run::scenario::{Operation, OperationKind, ParsedScenario};
use crate::run::simulation::RunOptions;
use crate::tools::batch::BatchInput;
use crate::tools::explore::conclusion::counterexample::{Counterexample, FindingDetails};
use crate::tools::explore::conclusion::remedies::SearchedCluster;
use crate::tools::explore::conclusion::report::Extent;
use crate::tools::explore::operations::batch::SequenceBatch;
use crate::tools::explore::operations::play::{SequencePlayer, SequenceResult};
use crate::tools::explore::operations::space::SearchSpace;
use crate::tools::explore::operations::tree::Coverage;
use crate::tools::explore::scheduler::GoOn;
use crate::tools::rehearse::next_second;
use crate::tools::remedy::{RemedyChange, RemedyInput, RemedyNeed, ScenarioInput, TrialFailure};

/// Remedies are tested for at least this many findings, and for more if `--runs` has room for a search for each.
const FINDING_COUNT_MIN: usize = 3;

/// The changes that were tried against a finding.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RemedyTrial {
    /// The smallest change that removes the finding.
    pub found: Option<TestedRemedy>,
    /// The changes that were tested and rejected.
    pub rejected: Vec<String>,
    /// The changes that were not tested, because no runs were left.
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
    /// The change, and a time at which the cluster is idle so that it can be made.
    #[serde(skip)]
    change: (RemedyChange, SimTime),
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
}

impl TestedRemedy {
    /// Returns the searched scenario with the change as its last step, and the time of that step. None for a change
    /// that has to be repeated after each maintenance.
    pub(crate) fn applied_to(
        &self,
        scenario: &ParsedScenario,
    ) -> Option<(ParsedScenario, SimTime)> {
        let (change, at) = (&self.change.0, self.change.1);
        // Drop the steps after the end of the scenario, as the search did.
        let mut scenario = scenario.edited(|it| it.steps.retain(|step| step.at < at));
        change.make(&mut scenario, at)?;
        scenario.until = scenario.until.map(|until| until.max(at + MINUTE));
        Some((scenario, at))
    }
}

impl SequenceFindings {
    /// Copies each counterexample and its odds to the findings that violate its requirement.
    pub fn note_odds(&mut self) {
        for finding in self.requirements.iter().filter(|it| !it.is_outline) {
            if let Some(counterexample) = &finding.counterexample {
                FindingDetails::of(counterexample, &finding.requirement)
                    .attach(&mut self.verdict, &finding.requirement);
            }
        }
    }

    /// Takes the result of [`SequenceBatch::remedy`] for each requirement.
    pub fn set_remedies(&mut self, remedies: Vec<Option<RemedyTrial>>) {
        for (index, remedy) in remedies.into_iter().enumerate() {
            if let Some(finding) = self.finding_of(index).filter(|_| remedy.is_some()).cloned() {
                self.note_trials(&finding, remedy);
            }
        }
    }

    /// Records the changes that were tried against a finding, both in the verdict and on the requirement that it
    /// violates.
    pub(crate) fn note_trials(&mut self, finding: &RatedFinding, trial: Option<RemedyTrial>) {
        if let Some(trial) = &trial {
            self.verdict
                .note_trial(&|it| it.id == finding.id, trial.advice(), &trial.rejected);
        }
        if let Some(index) = self.reported_as(finding) {
            self.requirements[index].remedy = trial;
        }
    }

    /// Returns the finding of the requirement with an index, if that is violated.
    pub(crate) fn finding_of(&self, index: usize) -> Option<&RatedFinding> {
        let violated = self
            .requirements
            .get(index)
            .filter(|it| it.counterexample.is_some())?;
        self.verdict
            .findings
            .iter()
            .find(|it| violated.requirement.is_reported_as(it))
    }

    /// Returns the index of the broken requirement for which `finding` is the main finding, the one that carries its
    /// ID.
    fn reported_as(&self, finding: &RatedFinding) -> Option<usize> {
        self.requirements
            .iter()
            .position(|it| it.counterexample.is_some() && it.requirement.is_reported_as(finding))
    }
}

impl SequenceBatch {
    /// Tries remedies for the requirement with this index. None unless it breaks and the search asks for them.
    pub fn remedy(
        &self,
        findings: &SequenceFindings,
        index: usize,
        go_on: GoOn<'_>,
    ) -> Option<RemedyTrial> {
        let count = (self.space.search.run_count_max / findings.coverage.runs.max(1))
            .max(FINDING_COUNT_MIN);
        let has_runs = !findings
            .ranked()
            .iter()
            .skip(count)
            .any(|(other, ..)| *other == index);
        self.trials(
            &ScenarioInput,
            findings,
            findings.finding_of(index)?,
            &|done, all| has_runs && go_on(done, all),
        )
    }

    /// Tests changes against a finding of the search.
    pub(crate) fn trials(
        &self,
        input: &dyn RemedyInput,
        findings: &SequenceFindings,
        finding: &RatedFinding,
        go_on: GoOn<'_>,
    ) -> Option<RemedyTrial> {
        let (space, index) = (&self.space, findings.reported_as(finding));
        let counterexample = index.and_then(|it| findings.requirements[it].counterexample.as_ref());
        // Try no remedy for a requirement that always fails in the set-up. That is a mistake in the scenario, which
        // `swarmlab run` explains.
        let is_of_setup = counterexample.is_some_and(|it| {
            it.steps.len() == 1 && it.steps[0].faults.is_empty() && it.odds.is_none()
        });
        if is_of_setup || findings.is_interrupted || !space.search.tries_remedies {
            return None;
        }
        let mut need =
            counterexample.map_or_else(|| RemedyNeed::of(finding), |it| need_of(finding, it));
        need.claim = index.and_then(|it| space.requirements[it].claim());
        let (cluster, mut coverage) = (
            SearchedCluster::new(input, &space.given, space.search.budget)?,
            findings.coverage,
        );
        let trials = cluster.try_changes(
            &findings.verdict,
            &need,
            counterexample.map(|it| &it.kept),
            &mut |changed, change| {
                let again = self.search_again(changed, change, index, go_on)?;
                coverage = again.coverage;
                Ok(again.verdict)
            },
        );
        let found = trials.found.and_then(|(change, advice)| {
            let Advice {
                what,
                command,
                stack_line,
                costs,
                assumes,
                certainty,
                ..
            } = advice.clone();
            let change = (change, next_second(&cluster.settled));
            Some(TestedRemedy {
                what,
                command,
                stack_line,
                costs,
                assumes,
                coverage,
                certainty: certainty?,
                change,
                advice,
            })
        });
        Some(RemedyTrial {
            found,
            rejected: trials.rejected,
            untried: trials.untried,
        })
    }

    /// Repeats the search on a changed scenario. Stops as soon as the requirement at `index` is violated.
    fn search_again(
        &self,
        scenario: &ParsedScenario,
        change: &RemedyChange,
        index: Option<usize>,
        go_on: GoOn<'_>,
    ) -> Result<SequenceFindings, TrialFailure> {
        let mut space = SearchSpace::new(scenario, &RunOptions::default(), &self.space.search)
            .or(Err(TrialFailure::Rejected))?;
        if let RemedyChange::ForcedUpdate(service) = change {
            space.afterwards = Some(Operation::update(service));
        }
        let index = index.and_then(|index| {
            space
                .requirements
                .iter()
                .position(|it| it.requirement == self.space.requirements[index].requirement)
        });
        let judge = |batch: &Self, result: &SequenceResult, number: usize| match index {
            Some(index) if result.broken.contains(&index) => {
                Err(match &batch.run(number).operations()[..] {
                    [] => TrialFailure::Rejected,
                    path => TrialFailure::RejectedFor(format!(
                        "`{}` still breaks it",
                        batch.space.name(path)
                    )),
                })
            }
            _ => go_on(
                number,
                batch.level().map_or(batch.tree.runs.len(), |it| it.end),
            )
            .then_some(())
            .ok_or(TrialFailure::Untried),
        };
        let (mut batch, mut player) = (
            Self::of(&BatchInput::default(), ValueMask::default(), space),
            SequencePlayer::default(),
        );
        while let Some(level) = batch.level() {
            let runs = level.map(|number| {
                let run = batch.play_level(&mut player, number);
                judge(&batch, run.result(), number).map(|()| run)
            });
            let played = runs.collect::<Result<_, _>>()?;
            batch.add_level(played);
        }
        let count = batch.tree.runs.len();
        let results = (0..count).map(|number| {
            let result = batch.result(&mut player, number);
            judge(&batch, &result, number).map(|()| result)
        });
        Ok(batch.findings_for(&results.collect::<Result<Vec<_>, _>>()?, Extent::BRIEF))
    }
}

fn need_of<'n>(finding: &'n RatedFinding, counterexample: &'n Counterexample) -> RemedyNeed<'n> {
    let faults = counterexample
        .steps
        .iter()
        .flat_map(|it| &it.faults)
        .map(|it| it.mishap.subject.as_str());
    let outages = counterexample
        .played
        .iter()
        .filter(|it| it.kind == OperationKind::Outage);
    let lost: Vec<&str> = outages
        .map(|it| it.subject.as_str())
        .chain(faults)
        .collect();
    let may_repeat = counterexample.operations().any(Operation::is_on_nodes);
    RemedyNeed {
        others: counterexample.steps[0]
            .placement
            .keys()
            .map(String::as_str)
            .collect(),
        has_failure: may_repeat || !lost.is_empty(),
        has_update: counterexample.operations().any(|it| {
            matches!(
                it.kind,
                OperationKind::Update | OperationKind::Rollback | OperationKind::Run
            )
        }),
        lost,
        may_repeat,
        ..RemedyNeed::of(finding)
    }
}

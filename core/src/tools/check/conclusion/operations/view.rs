//! A search for sequences as the playground makes and shows it: run by run, and remedies on
//! request.

use serde::Serialize;

use super::findings::SequenceFindings;
use super::remedy::RemedyTrial;
use crate::base::collections::BTreeMap;
use crate::base::diagnostic::Diagnostics;
use crate::run::report::verdict::{Odds, Verdict};
use crate::run::scenario::Operation;
use crate::run::scenario::ParsedScenario;
use crate::state::message::Message;
use crate::tools::batch::{Batch as _, BatchInput};
use crate::tools::check::conclusion::conclude_in_full;
use crate::tools::check::conclusion::counterexample::Counterexample;
use crate::tools::check::operations::SequenceSearch;
use crate::tools::check::operations::batch::SequenceBatch;
use crate::tools::check::operations::play::{SequencePlayer, SequenceResult};
use crate::tools::check::operations::tree::Coverage;

/// A search in progress.
#[derive(Debug)]
pub struct StorySearch {
    scenario: ParsedScenario,
    batch: SequenceBatch,
    player: SequencePlayer,
    results: Vec<SequenceResult>,
    findings: Option<SequenceFindings>,
}

/// What a search has found.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct StoriesView {
    /// A counterexample for each broken requirement, the most surprising first.
    pub stories: Vec<StoryView>,
    /// What was searched.
    pub coverage: Coverage,
    /// Whether the search passes, with its findings and assumptions.
    pub verdict: Verdict,
}

/// The shortest sequence that breaks a requirement.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct StoryView {
    /// The index of the requirement.
    pub index: usize,
    /// The requirement.
    pub promise: Message,
    /// The start, and then each operation.
    pub steps: Vec<StoryStepView>,
    /// The effect; none if replaying the counterexample does not show it again.
    pub cost: Option<Message>,
    /// How often the sequence breaks the requirement, if that depends on chance.
    pub odds: Option<Odds>,
}

/// An operation, and where the tasks are after it.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct StoryStepView {
    /// The word of the operation, such as `maintain`; empty for the start.
    pub kind: String,
    /// The node, zone, service or command of the operation.
    pub subject: String,
    /// When the operation begins.
    pub at_ns: u64,
    /// For each service, the node of each task; none for a task that is waiting for a node.
    pub placement: BTreeMap<String, Vec<Option<String>>>,
}

/// The changes that were tested against a counterexample.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RemedyView {
    /// What helps and what does not.
    pub trial: RemedyTrial,
    /// The scenario with the change that helps, unless the change has to be repeated after each
    /// maintenance.
    pub yaml: Option<String>,
    /// When the scenario in `yaml` makes the change.
    pub at_ns: u64,
}

impl StorySearch {
    /// Parses a scenario and lists the runs of the search, which takes simulating all but the
    /// longest sequences.
    pub fn new(text: &str, search: &SequenceSearch) -> Result<Self, Diagnostics> {
        let (scenario, _) = ParsedScenario::parse(text)?;
        let input = BatchInput {
            text: text.to_owned(),
            ..BatchInput::default()
        };
        Ok(Self {
            batch: SequenceBatch::prepare(&input, &scenario, search, "", &|_, _| true)?,
            scenario,
            player: SequencePlayer::default(),
            results: Vec::new(),
            findings: None,
        })
    }

    /// The number of runs.
    pub fn run_count(&self) -> usize {
        self.batch.run_count()
    }

    /// Plays the next run. Returns how many are complete.
    pub fn play(&mut self) -> usize {
        if self.results.len() < self.run_count() {
            let result = self.batch.result(&mut self.player, self.results.len());
            self.results.push(result);
        }
        self.results.len()
    }

    /// The findings of the runs so far.
    pub fn finish(&mut self) -> StoriesView {
        let findings = self
            .findings
            .insert(conclude_in_full(&self.batch, &self.results, None));

        let counterexamples = findings.ranked().into_iter().map(|violation| StoryView {
            index: violation.index,
            promise: violation.finding.requirement.title(),
            steps: steps(violation.counterexample),
            cost: violation.counterexample.cost.clone(),
            odds: violation.counterexample.odds,
        });
        StoriesView {
            stories: counterexamples.collect(),
            coverage: findings.coverage,
            verdict: findings.verdict.clone(),
        }
    }

    /// Returns the counterexample to the requirement with this index. Call [`Self::finish`] first.
    pub fn story(&self, index: usize) -> Option<&Counterexample> {
        self.findings
            .as_ref()?
            .requirements
            .get(index)?
            .counterexample
            .as_ref()
    }

    /// Tests remedies for the requirement with this index. None if it holds or no remedy can be
    /// tested. Call [`Self::finish`] first.
    pub fn remedy(&self, index: usize) -> Option<RemedyView> {
        let findings = self.findings.as_ref()?;
        let trial = self.batch.remedy(findings, index, &|_, _| true)?;
        let applied = trial
            .found
            .as_ref()
            .and_then(|it| it.applied_to(&self.scenario));
        Some(RemedyView {
            yaml: applied.as_ref().map(|(scenario, _)| scenario.to_yaml()),
            at_ns: applied.map_or(0, |(_, at)| at.as_nanos()),
            trial,
        })
    }
}

fn steps(counterexample: &Counterexample) -> Vec<StoryStepView> {
    let moments = std::iter::once(0).chain(counterexample.begins.iter().map(|it| it.as_nanos()));
    let steps = counterexample
        .steps
        .iter()
        .zip(moments)
        .map(|(step, at_ns)| {
            let operation = step.operation.as_ref();
            StoryStepView {
                kind: operation.map_or("", |it| it.kind.as_str()).to_owned(),
                subject: operation.map(Operation::operand_text).unwrap_or_default(),
                at_ns,
                placement: step.placement.clone(),
            }
        });
    steps.collect()
}

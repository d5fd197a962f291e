//! The runs of a search for sequences as a batch.

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::findings::SequenceFindings;
use super::space::{SearchSpace, SequencePlayer, SequenceResult};
use super::tree::SequenceTree;
use super::{GoOn, SequenceSearch};
use crate::base::collections::FlatSet;
use crate::base::diagnostic::Diagnostics;
use crate::run::report::mask::ValueMask;
use crate::run::report::verdict::Verdict;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::RunOptions;
use crate::tools::explore::batch::{
    Batch, BatchIds, BatchInput, Header, Invalid, from_line, to_line,
};
use crate::tools::explore::cases::CaseList;

/// The runs of a search for sequences, shortest first.
#[derive(Clone, Debug)]
pub struct SequenceBatch {
    ids: BatchIds,
    pub(super) space: SearchSpace,
    pub(super) tree: SequenceTree,
    /// A record that is read back may have passed through it.
    mask: ValueMask,
}

#[derive(Serialize, Deserialize)]
struct SequenceRecord {
    #[serde(flatten)]
    header: Header,
    job: String,
    seed: u64,
    operations: Vec<String>,
    #[serde(flatten)]
    result: SequenceResult,
}

impl SequenceBatch {
    /// Lists the runs, and plays all but the longest. `scenario` is the parsed `input`. `first_record` is empty, or what
    /// the batch that is resumed begins with: an earlier version had other runs.
    pub fn prepare(
        input: &BatchInput,
        scenario: &ParsedScenario,
        search: &SequenceSearch,
        first_record: &str,
        go_on: GoOn<'_>,
    ) -> Result<Self, Diagnostics> {
        Ok(Self::of(
            input,
            ValueMask::of(scenario),
            SearchSpace::new(
                scenario,
                &input.options.into(),
                search,
                CaseList::continuing(first_record),
            )?,
            go_on,
        ))
    }

    /// Runs a whole search, and tries remedies.
    pub(crate) fn search(
        scenario: &ParsedScenario,
        search: &SequenceSearch,
    ) -> Result<SequenceFindings, Diagnostics> {
        let batch = Self::of(
            &BatchInput::default(),
            ValueMask::default(),
            SearchSpace::new(scenario, &RunOptions::default(), search, CaseList::Current)?,
            &|_, _| true,
        );
        let mut player = SequencePlayer::default();
        let results: Vec<_> = (0..batch.run_count())
            .map(|number| batch.result(&mut player, number))
            .collect();
        Ok(batch.findings_with_remedies(&results, &|_, _| true))
    }

    /// [`findings`](Self::findings), and then the [`remedy`](Self::remedy) of each.
    pub fn findings_with_remedies(
        &self,
        results: &[SequenceResult],
        go_on: GoOn<'_>,
    ) -> SequenceFindings {
        let mut findings = self.findings(results);
        for index in 0..findings.requirements.len() {
            findings.requirements[index].remedy = self.remedy(&findings, index, go_on);
        }
        findings
    }

    fn of(input: &BatchInput, mask: ValueMask, space: SearchSpace, go_on: GoOn<'_>) -> Self {
        // Once everything is broken, a longer sequence adds nothing.
        let mut broken = FlatSet::new();
        let tree = SequenceTree::grow(&space, go_on, &mut |_, result| {
            broken.extend(result.broken.iter().copied());
            broken.len() == space.requirements.len()
        });
        Self {
            ids: input.ids(&json!({ "sequences": space.search })),
            mask,
            space,
            tree,
        }
    }

    /// Whether it was stopped before all runs were listed. Then it only gives the findings so far.
    pub const fn is_interrupted(&self) -> bool {
        self.tree.is_interrupted
    }

    /// The verdict on the scenario without operations.
    pub const fn verdict(&self) -> &Verdict {
        &self.space.calm
    }

    pub(super) fn result(&self, player: &mut SequencePlayer, number: usize) -> SequenceResult {
        let (seed, path) = &self.tree.runs[number].path;
        self.tree
            .results
            .get(number)
            .cloned()
            .unwrap_or_else(|| self.space.result(player.reach(&self.space, *seed, path)))
    }

    fn operations(&self, number: usize) -> Option<Vec<String>> {
        Some(
            self.tree
                .runs
                .get(number)?
                .path
                .1
                .iter()
                .map(|&it| self.space.operations[it].to_string())
                .collect(),
        )
    }
}

impl Batch for SequenceBatch {
    type Player = SequencePlayer;
    type Summary = SequenceResult;

    fn id(&self) -> &str {
        &self.ids.batch
    }

    fn job_id(&self) -> &str {
        &self.ids.job
    }

    fn run_count(&self) -> usize {
        self.tree.runs.len()
    }

    fn play(
        &self,
        player: &mut SequencePlayer,
        number: usize,
        records: Option<&mut String>,
    ) -> Result<SequenceResult, Invalid> {
        let result = self.result(player, number);
        if let Some(records) = records {
            records.push_str(&to_line(&SequenceRecord {
                header: Header::of(self, number),
                job: self.job_id().to_owned(),
                seed: self.tree.runs[number].path.0,
                operations: self.operations(number).unwrap_or_default(),
                result: result.clone(),
            }));
        }
        Ok(result)
    }

    fn read(&self, record: &str) -> Result<SequenceResult, String> {
        let SequenceRecord {
            header,
            operations,
            result,
            ..
        } = from_line(record)?;
        if !self
            .mask
            .matches(&json!(self.operations(header.run)), &json!(operations))
            || result
                .broken
                .iter()
                .any(|&it| it >= self.space.requirements.len())
        {
            return Err(format!(
                "run {} is another one in this search: start a new file",
                header.run
            ));
        }
        Ok(result)
    }
}

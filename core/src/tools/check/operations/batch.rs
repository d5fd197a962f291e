//! Runs a search for sequences of operations as a [`Batch`], whose numbered runs can be stored,
//! resumed and sharded.

use std::borrow::Cow;
use std::ops::Range;

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::SequenceSearch;
use super::derive::sequence_count;
use super::lanes::TreeLanes;
use super::play::{LevelRun, SequencePlayer, SequenceResult};
use super::space::SearchSpace;
use super::tree::{SequenceTree, TreeRun};
use crate::base::diagnostic::Diagnostics;
use crate::run::mask::ValueMask;
use crate::run::report::certainty::grouped;
use crate::run::report::verdict::Verdict;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::{Budget, RunOptions};
use crate::tools::batch::{
    Batch, BatchIds, BatchInput, Header, Invalid, from_line, is_of_other_list, to_line,
};
use crate::tools::check::rounds::GoOn;
use crate::tools::check::rounds::run_scheduler::RunScheduler;

/// The runs of a search for sequences: the directed ones, shortest first, and then the random ones.
#[derive(Clone, Debug)]
pub struct SequenceBatch {
    ids: BatchIds,
    pub(crate) space: SearchSpace,
    pub(crate) tree: SequenceTree,
    scheduler: RunScheduler,
    /// The mask that hides sensitive values. Stored records may be masked, so comparisons have to
    /// allow for it.
    mask: ValueMask,
}

#[derive(Serialize, Deserialize)]
struct SequenceRecord {
    #[serde(flatten)]
    header: Header,
    job: String,
    seed: u64,
    operations: Vec<String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_random: bool,
    #[serde(flatten)]
    result: SequenceResult,
}

impl SequenceBatch {
    /// Lists the runs, which takes simulating all but the longest sequences. `scenario` is the
    /// parsed `input`. `first_record` is ignored: a stored search with other runs is
    /// [superseded](Batch::supersedes), and begins again.
    pub fn prepare(
        input: &BatchInput,
        scenario: &ParsedScenario,
        search: &SequenceSearch,
        first_record: &str,
        should_continue: GoOn<'_>,
    ) -> Result<Self, Diagnostics> {
        Ok(Self::begin(input, scenario, search, first_record)?.listed(should_continue))
    }

    /// Like [`Self::prepare`], but runs no sequence, so that a caller with threads can run each
    /// [`level`](Self::level) itself.
    pub fn begin(
        input: &BatchInput,
        scenario: &ParsedScenario,
        search: &SequenceSearch,
        _first_record: &str,
    ) -> Result<Self, Diagnostics> {
        let space = SearchSpace::new(scenario, &input.options, search)?;
        Ok(Self::of(input, scenario.mask_of_records(), space))
    }

    /// Returns the numbers of the turns that must be played before the search can list more runs.
    /// In a turn, one run tries further choices. All turns of a call are sequences of one length.
    /// None once all runs are listed.
    pub fn level(&self) -> Option<Range<usize>> {
        self.scheduler.turns()
    }

    /// Simulates one turn of the current [`level`](Self::level).
    pub fn play_level(&self, player: &mut SequencePlayer, number: usize) -> LevelRun {
        self.space.play(player, &self.run(number))
    }

    /// Takes the results of the current level in order, and lists the next one. Missing results
    /// interrupt the search.
    pub fn add_level(&mut self, played: Vec<LevelRun>) {
        if self.level().is_none() {
            return;
        }

        let lanes = self.scheduler.take_turns();
        self.tree.is_interrupted = played.len() < lanes.len();
        for (lane, played) in lanes.into_iter().zip(played) {
            self.scheduler
                .note(lane, played.result().draws, played.progress.need());
            self.tree.add(lane, played);
        }
        self.advance();
    }

    /// Grants draws until some have to be played, or closes the tree if none are left.
    fn advance(&mut self) {
        let Self {
            space,
            tree,
            scheduler,
            ..
        } = self;
        if !tree.is_interrupted {
            scheduler.advance(&mut TreeLanes { space, tree });
        }

        for (lane, run) in tree.runs.iter_mut().enumerate() {
            run.granted_count = scheduler.granted_count(lane);
        }
        if scheduler.turns().is_none() {
            tree.close(space, scheduler.spent_count());
        }
    }

    /// Returns the run with this number, or the run that has this turn while the search lists its
    /// runs.
    pub(crate) fn run(&self, number: usize) -> Cow<'_, TreeRun> {
        let index = match self.level() {
            Some(_) => self.scheduler.lane_of(number),
            None => number,
        };
        self.tree.run(&self.space, index)
    }

    /// Whether the remaining turns of a [`level`](Self::level) can be skipped. They never can: the
    /// search ends by itself after the level in which the last requirement breaks.
    pub const fn is_level_decided(&self, _played: &[LevelRun]) -> bool {
        false
    }

    /// Whether the remaining runs can be skipped, because these first runs of the batch have broken
    /// every requirement and only the scenario's expectations count.
    pub fn is_decided(&self, results: &[SequenceResult]) -> bool {
        results.last().is_some_and(|it| !it.broken.is_empty())
            && self.space.early_stop_count(results.iter()).is_some()
    }

    /// The number of operations in the longest sequences that are listed.
    pub const fn depth(&self) -> usize {
        self.tree.depth
    }

    /// Returns the number of sequences, capped at the maximum number of runs.
    pub fn size(&self) -> usize {
        let sequences = sequence_count(&self.space.operations, self.space.search.depth);
        usize::try_from(sequences)
            .unwrap_or(usize::MAX)
            .min(self.space.search.run_count_max)
    }

    /// Returns a line for the user that says how many sequences will be searched, and how their
    /// ties and timings are chosen.
    pub fn outlook(&self) -> String {
        let search = &self.space.search;
        let sequences = sequence_count(&self.space.operations, search.depth);
        let what = match &self.space.symmetry {
            None => "with the ties and the timing that the seed gives",
            Some(_) => "with as many placements and timings as --runs allows",
        };
        let up_to = if sequences > search.run_count_max as u64 {
            "up to "
        } else {
            ""
        };
        format!("searching {up_to}{} sequences {what}", grouped(sequences))
    }

    /// Returns the index of each requirement that run `number` breaks, with a line that names the
    /// violation and the operations.
    pub fn news(
        &self,
        number: usize,
        result: &SequenceResult,
    ) -> impl Iterator<Item = (usize, String)> {
        result.broken.iter().map(move |&index| {
            let operations = self.space.name(&self.run(number).operations());
            let operations = if operations.is_empty() {
                "without any operation"
            } else {
                &operations
            };
            let violation = self.space.requirements[index].requirement.violation();
            (index, format!("{violation} ({operations})"))
        })
    }

    /// Returns the scenario as it was given, and the budget of each run.
    pub(crate) const fn given(&self) -> (&ParsedScenario, Budget) {
        (&self.space.user_scenario, self.space.search.budget)
    }

    /// Runs a whole search in one thread.
    pub(crate) fn search(
        scenario: &ParsedScenario,
        search: &SequenceSearch,
    ) -> Result<(Self, Vec<SequenceResult>), Diagnostics> {
        let space = SearchSpace::new(scenario, &RunOptions::default(), search)?;
        let batch =
            Self::of(&BatchInput::default(), ValueMask::default(), space).listed(&|_, _| true);

        let mut player = SequencePlayer::default();
        let mut results = Vec::new();
        while results.len() < batch.run_count() && !batch.is_decided(&results) {
            results.push(batch.result(&mut player, results.len()));
        }
        Ok((batch, results))
    }

    pub(crate) fn of(input: &BatchInput, mask: ValueMask, space: SearchSpace) -> Self {
        let mut budget = space.draw_budget();
        budget.count_max -= space.random_budget().reserved_count;
        let mut batch = Self {
            ids: input.ids(&json!({ "sequences": space.search })),
            scheduler: RunScheduler::new(space.search.depth, budget),
            tree: SequenceTree::new(&space),
            mask,
            space,
        };
        batch.advance();
        batch
    }

    /// Lists all runs, which takes simulating all but the longest sequences. Stops early if
    /// `should_continue` returns false.
    fn listed(mut self, should_continue: GoOn<'_>) -> Self {
        let mut player = SequencePlayer::default();
        while let Some(level) = self.level() {
            let mut played = Vec::new();
            for number in level.clone() {
                if !should_continue(number, level.end) {
                    break;
                }
                played.push(self.play_level(&mut player, number));
            }
            self.add_level(played);
        }
        self
    }

    /// Whether the search was stopped before all runs were listed. Its findings are then
    /// incomplete.
    pub const fn is_interrupted(&self) -> bool {
        self.tree.is_interrupted
    }

    /// The verdict on the scenario without operations.
    pub const fn verdict(&self) -> &Verdict {
        &self.space.baseline_verdict
    }

    pub(crate) fn result(&self, player: &mut SequencePlayer, number: usize) -> SequenceResult {
        self.play_level(player, number).progress.result
    }

    fn operations(&self, number: usize) -> Option<Vec<String>> {
        if number >= self.run_count() {
            return None;
        }

        let indexes = self.tree.run(&self.space, number).operations().into_iter();
        Some(indexes.map(|it| self.space.name(&[it])).collect())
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

    fn supersedes(&self, record: &str) -> bool {
        is_of_other_list(self, record)
    }

    fn run_count(&self) -> usize {
        self.tree.run_count()
    }

    fn play(
        &self,
        player: &mut SequencePlayer,
        number: usize,
        records: Option<&mut String>,
    ) -> Result<SequenceResult, Invalid> {
        let result = self.result(player, number);
        if let Some(records) = records {
            let run = self.tree.run(&self.space, number);
            records.push_str(&to_line(&SequenceRecord {
                header: Header::of(self, number),
                job: self.job_id().to_owned(),
                seed: run.seed,
                operations: self.operations(number).unwrap_or_default(),
                is_random: run.random.is_some(),
                result: result.clone(),
            }));
        }
        Ok(result)
    }

    fn read(&self, record: &str) -> Result<SequenceResult, String> {
        let SequenceRecord {
            header,
            operations,
            mut result,
            ..
        } = from_line(record)?;

        // A record from another version cannot count as having tried every choice, because that
        // version may have tried other ties and timings.
        result.is_whole &= header.batch == self.id();

        let expected = json!(self.operations(header.run));
        let has_same_operations = self.mask.matches(&expected, &json!(operations));
        let requirement_count = self.space.requirements.len();
        let has_unknown_requirement = result.broken.iter().any(|&it| it >= requirement_count);
        if !has_same_operations || has_unknown_requirement {
            return Err(format!(
                "run {} is another one in this search: start a new file",
                header.run
            ));
        }
        Ok(result)
    }
}

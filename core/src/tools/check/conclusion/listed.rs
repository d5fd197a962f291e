//! Either search while it runs, for the program's threads and for the test of a remedy.

use std::ops::Range;

use super::PlayedSearch;
use crate::run::report::verdict::Verdict;
use crate::tools::batch::{Batch, Invalid};
use crate::tools::check::failures::batch::CaseBatch;
use crate::tools::check::failures::check::CaseResult;
use crate::tools::check::failures::player::CaseProgress;
use crate::tools::check::operations::batch::SequenceBatch;
use crate::tools::check::operations::play::{LevelRun, SequenceResult};

/// A search whose runs are numbered.
pub trait ListedSearch: Batch + PlayedSearch<Run = <Self as Batch>::Summary> {
    /// The result of a turn, which the search needs to list its runs.
    type Turn: Send;

    /// Returns the numbers of the turns that have to be played next. None once the runs are listed.
    fn level(&self) -> Option<Range<usize>>;

    /// Simulates one turn.
    fn play_level(&self, player: &mut Self::Player, number: usize) -> Self::Turn;

    /// Takes the results of the turns. Returns the size of the search and a line about it, once
    /// these are known.
    fn add_level(&mut self, played: Vec<Self::Turn>) -> Option<(usize, String)>;

    /// Like [`Self::violations`], for a turn.
    fn turn_violations(&self, _number: usize, _turn: &Self::Turn) -> Vec<(usize, String)> {
        Vec::new()
    }

    /// Whether a turn has broken the requirement with this index.
    fn turn_breaks(turn: &Self::Turn, requirement: usize) -> bool;

    /// Returns the indexes of the requirements that a run has broken.
    fn broken(result: &Self::Run) -> impl Iterator<Item = usize>;

    /// Returns the index of each requirement that a run breaks, and a line about it.
    fn violations(
        &self,
        number: usize,
        result: &Self::Run,
    ) -> impl Iterator<Item = (usize, String)>;

    /// Returns the verdict that is known before any run. A shard has no other.
    fn baseline(&self) -> Verdict;

    /// Whether all runs are listed. Ctrl-C can stop a search before that.
    fn is_listed(&self) -> bool {
        true
    }

    /// Whether no run after these can change the verdict.
    fn is_decided(&self, _results: &[Self::Run]) -> bool {
        false
    }
}

/// The turns of a search that have to be played before more runs can be listed.
pub struct SearchLevel<'s, S> {
    search: &'s S,
    turns: Range<usize>,
}

impl<'s, S: ListedSearch> SearchLevel<'s, S> {
    /// Returns the level that a search has to play next. None once its runs are listed.
    pub fn next_of(search: &'s S) -> Option<Self> {
        let turns = search.level()?;
        Some(Self { search, turns })
    }

    /// Returns the numbers that the turns have in their search.
    pub fn turns(&self) -> Range<usize> {
        self.turns.clone()
    }
}

impl<S: ListedSearch> Batch for SearchLevel<'_, S> {
    type Player = S::Player;
    type Summary = S::Turn;

    fn id(&self) -> &str {
        self.search.id()
    }

    fn run_count(&self) -> usize {
        self.turns.len()
    }

    fn play(
        &self,
        player: &mut S::Player,
        number: usize,
        _: Option<&mut String>,
    ) -> Result<S::Turn, Invalid> {
        Ok(self.search.play_level(player, self.turns.start + number))
    }

    fn read(&self, _: &str) -> Result<S::Turn, String> {
        Err("the states of a search are not stored".to_owned())
    }
}

/// The listed runs of a search in another order.
pub(super) struct SelectedRuns<'s, S> {
    pub(super) search: &'s S,
    pub(super) numbers: &'s [usize],
}

impl<S: Batch> Batch for SelectedRuns<'_, S> {
    type Player = S::Player;
    type Summary = S::Summary;

    fn id(&self) -> &str {
        self.search.id()
    }

    fn run_count(&self) -> usize {
        self.numbers.len()
    }

    fn play(
        &self,
        player: &mut S::Player,
        number: usize,
        records: Option<&mut String>,
    ) -> Result<S::Summary, Invalid> {
        self.search.play(player, self.numbers[number], records)
    }

    fn read(&self, record: &str) -> Result<S::Summary, String> {
        self.search.read(record)
    }
}

impl ListedSearch for CaseBatch {
    type Turn = CaseProgress;

    fn level(&self) -> Option<Range<usize>> {
        Self::level(self)
    }

    fn play_level(&self, player: &mut Self::Player, number: usize) -> CaseProgress {
        Self::play_level(self, player, number)
    }

    fn add_level(&mut self, played: Vec<CaseProgress>) -> Option<(usize, String)> {
        Self::add_level(self, played);
        None
    }

    fn turn_breaks(turn: &CaseProgress, requirement: usize) -> bool {
        turn.breaks(requirement)
    }

    fn broken(result: &CaseResult) -> impl Iterator<Item = usize> {
        result.broken.iter().map(|&(requirement, _)| requirement)
    }

    fn violations(
        &self,
        number: usize,
        result: &CaseResult,
    ) -> impl Iterator<Item = (usize, String)> {
        self.news(number, result)
    }

    fn baseline(&self) -> Verdict {
        self.check().verdict()
    }
}

impl ListedSearch for SequenceBatch {
    type Turn = LevelRun;

    fn level(&self) -> Option<Range<usize>> {
        Self::level(self)
    }

    fn play_level(&self, player: &mut Self::Player, number: usize) -> LevelRun {
        Self::play_level(self, player, number)
    }

    fn add_level(&mut self, played: Vec<LevelRun>) -> Option<(usize, String)> {
        let had_only_setup = self.depth() == 0;
        Self::add_level(self, played);
        (had_only_setup && self.depth() > 0).then(|| (self.size(), self.outlook()))
    }

    fn turn_violations(&self, number: usize, turn: &LevelRun) -> Vec<(usize, String)> {
        self.news(number, turn.result()).collect()
    }

    fn turn_breaks(turn: &LevelRun, requirement: usize) -> bool {
        turn.result().broken.contains(&requirement)
    }

    fn broken(result: &SequenceResult) -> impl Iterator<Item = usize> {
        result.broken.iter().copied()
    }

    fn violations(
        &self,
        number: usize,
        result: &SequenceResult,
    ) -> impl Iterator<Item = (usize, String)> {
        self.news(number, result)
    }

    fn baseline(&self) -> Verdict {
        self.verdict().clone()
    }

    fn is_listed(&self) -> bool {
        !self.is_interrupted()
    }

    fn is_decided(&self, results: &[SequenceResult]) -> bool {
        Self::is_decided(self, results)
    }
}

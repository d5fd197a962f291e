//! Plays a search whose scenario has the fixes under test. It stops as soon as it is clear which of
//! them fail, so a search is only played to its end for fixes that are likely to pass.

use super::listed::{SearchLevel, SelectedRuns};
use super::report::Extent;
use super::{ListedSearch, ReportRequest};
use crate::base::collections::StableSort as _;
use crate::tools::advice::remedy::{StoppedCommand, TrialFailure};
use crate::tools::check::requirements::requirement::{MonitoredRequirement, Requirement};

/// The requirements that the changes under test are meant to keep.
pub(crate) struct WatchedRequirements<'w> {
    /// Each requirement, after the index of the need that stays unmet if it breaks.
    pub(crate) requirements: Vec<(usize, &'w Requirement)>,
    /// Whether there is only one change, so that the first broken requirement tells all.
    pub(crate) is_single_change: bool,
}

/// Notes which of the watched requirements the runs of a search break.
pub(crate) struct RequirementWatch {
    /// The index of each need, and that of its requirement in the search.
    indexes: Vec<(usize, usize)>,
    stops_at_once: bool,
    /// The needs whose requirements have broken.
    unmet: Vec<usize>,
    /// The number of the first turn or run that has broken one.
    first_number: Option<usize>,
}

impl RequirementWatch {
    /// Watches those of the requirements that are among the `searched` ones.
    pub(crate) fn new(
        watched: &WatchedRequirements<'_>,
        searched: &[MonitoredRequirement],
    ) -> Self {
        let indexes = watched.requirements.iter().filter_map(|&(need, wanted)| {
            let index = searched.iter().position(|it| it.requirement == *wanted)?;
            Some((need, index))
        });
        Self {
            indexes: indexes.collect(),
            stops_at_once: watched.is_single_change,
            unmet: Vec::new(),
            first_number: None,
        }
    }

    /// Notes a turn or a run, and returns whether the search has to go on.
    fn note(&mut self, number: usize, breaks: &dyn Fn(usize) -> bool) -> bool {
        for &(need, requirement) in &self.indexes {
            if breaks(requirement) && !self.unmet.contains(&need) {
                self.unmet.push(need);
                self.first_number.get_or_insert(number);
            }
        }
        self.unmet.is_empty() || !self.stops_at_once
    }

    /// Fails if a requirement has broken. `rejection` says why from the number of that turn or run.
    fn check(&self, rejection: &dyn Fn(usize) -> TrialFailure) -> Result<(), StoppedCommand> {
        match self.first_number {
            None => Ok(()),
            Some(number) => Err(StoppedCommand {
                unmet: self.unmet.clone(),
                why: rejection(number),
            }),
        }
    }
}

/// A search whose scenario has the changes under test.
pub(crate) struct TrialSearch<'t, S> {
    pub(crate) search: S,
    pub(crate) watch: RequirementWatch,
    /// Whether the run with this number is likely to show that a finding stays.
    pub(crate) is_suspect: &'t dyn Fn(&S, usize) -> bool,
    /// Says why the changes fail, from the number of the turn or run that has shown it.
    pub(crate) rejection: fn(&S, usize) -> TrialFailure,
}

impl<S: ListedSearch> TrialSearch<'_, S> {
    /// Returns the findings of the whole search, unless a watched requirement breaks before.
    pub(crate) fn play(
        mut self,
        request: &impl ReportRequest,
    ) -> Result<S::Findings, StoppedCommand> {
        self.list_runs(request)?;
        let results = self.play_runs(request)?;
        Ok(self.search.evaluate(&results, Extent::BRIEF))
    }

    fn check_watched(&self) -> Result<(), StoppedCommand> {
        self.watch
            .check(&|number| (self.rejection)(&self.search, number))
    }

    /// Plays the turns from which the search learns which runs it needs.
    fn list_runs(&mut self, request: &impl ReportRequest) -> Result<(), StoppedCommand> {
        while let Some(level) = SearchLevel::next_of(&self.search) {
            let numbers = level.turns();
            let mut turns = Vec::new();
            request.play_batch(&level, &mut |turn| {
                let number = numbers.start + turns.len();
                let goes_on = self.watch.note(number, &|it| S::turn_breaks(&turn, it));
                turns.push(turn);
                goes_on
            });

            self.check_watched()?;
            if turns.len() < numbers.len() {
                return Err(TrialFailure::Untried.into());
            }
            self.search.add_level(turns);
        }
        Ok(())
    }

    /// Plays the listed runs, the suspects first, and returns the results by their numbers.
    fn play_runs(&mut self, request: &impl ReportRequest) -> Result<Vec<S::Run>, StoppedCommand> {
        let (mut numbers, others): (Vec<usize>, Vec<usize>) =
            (0..self.search.run_count()).partition(|&it| (self.is_suspect)(&self.search, it));
        let suspect_count = numbers.len();
        numbers.extend(others);

        let mut results = Vec::new();
        let runs = SelectedRuns {
            search: &self.search,
            numbers: &numbers,
        };
        request.play_batch(&runs, &mut |result| {
            let number = numbers[results.len()];
            let breaks = |index| S::broken(&result).any(|it| it == index);
            let goes_on = self.watch.note(number, &breaks);
            results.push((number, result));

            // The suspects are played to their end, since each may rule out another change.
            goes_on && (results.len() < suspect_count || self.watch.unmet.is_empty())
        });

        // The findings of a whole search tell more of several changes than their requirements do.
        let is_whole = results.len() == numbers.len();
        if !is_whole || self.watch.stops_at_once {
            self.check_watched()?;
        }
        if !is_whole {
            return Err(TrialFailure::Untried.into());
        }

        results.order_by_key(|&(number, _)| number);
        Ok(results.into_iter().map(|(_, result)| result).collect())
    }
}

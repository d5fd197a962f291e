//! What the program needs of either search while it runs.

use swarmlab_core::explore::batch::Batch;
use swarmlab_core::explore::check::CaseResult;
use swarmlab_core::explore::check_batch::CaseBatch;
use swarmlab_core::explore::conclusion::PlayedSearch;
use swarmlab_core::explore::sequences::{SequenceBatch, SequenceResult};
use swarmlab_core::report::verdict::Verdict;

/// A search whose runs are numbered.
pub(super) trait ListedSearch: Batch + PlayedSearch<Run = <Self as Batch>::Summary> {
    /// Whether a run has met every requirement.
    fn holds(result: &Self::Run) -> bool;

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

impl ListedSearch for CaseBatch {
    fn holds(result: &CaseResult) -> bool {
        result.broken.is_empty()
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
    fn holds(result: &SequenceResult) -> bool {
        result.broken.is_empty()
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

//! The shortest sequence of operations that breaks a requirement: `swarmlab check --depth`.
//!
//! Swarm never moves a task back, so a cluster that survives every failure today may not after a maintenance.

// `operations` derives what can be done, and `perform` does it to a `branch`. A `space` has the requirements and the
// start, where they ask for the `best_start`.
// The `tree` lists the runs, shortest first, and skips each `state` that it has seen.
// `play` plays one under each choice, and `batch` all. `findings` has a `story` for what breaks, with its `plot`, and a
// `remedy`.
mod batch;
mod best_start;
mod branch;
mod document;

mod findings;
mod lasting;
mod likeliest;
pub(crate) mod operations;
pub(crate) mod perform;
mod play;
mod remedy;
mod space;
mod state;
mod story;
mod tree;
mod view;

use serde::Serialize;

use crate::base::time::MINUTE;
use crate::run::scenario::FaultKind;
use crate::run::simulation::Budget;

pub use super::counterexample::{Counterexample, StoryFault, StoryStep};
pub use crate::run::report::finding::Advice;
pub use batch::SequenceBatch;
pub use findings::{Coverage, SequenceFinding, SequenceFindings};
pub use play::{LevelRun, SequencePlayer, SequenceResult};
pub use remedy::{RemedyTrial, TestedRemedy};
pub use view::{RemedyView, StoriesView, StorySearch, StoryStepView, StoryView};

/// The limits of a search for sequences.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct SequenceSearch {
    /// The maximum number of operations in a sequence, up to [`Self::DEPTH_MAX`].
    pub depth: usize,
    /// How long a node is away.
    pub lasting_ns: u64,
    /// The maximum number of operations to simulate. Beyond it, choices are sampled, and then sequences.
    pub run_count_max: usize,
    /// The number of seeds. With more than one, they make the choices instead of the search.
    pub seed_count: u64,
    /// Whether only the scenario's own expectations count.
    pub only_expected: bool,
    /// Whether states that were seen before, and equal nodes, are skipped.
    pub prunes: bool,
    /// The maximum number of failures during and between the operations of a sequence.
    // The ID of a batch without failures has to stay that of earlier versions.
    #[serde(skip_serializing_if = "is_zero")]
    pub fault_count_max: usize,
    /// Their kinds; [`FaultKind::DEFAULT`] if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub kinds: Vec<FaultKind>,
    /// Whether remedies are tried. That does not change the runs of a batch.
    #[serde(skip)]
    pub tries_remedies: bool,
    /// What each sequence may use.
    #[serde(skip)]
    pub budget: Budget,
}

impl SequenceSearch {
    /// The greatest depth.
    pub const DEPTH_MAX: usize = 8;

    /// A search for sequences of up to `depth` operations.
    pub const fn new(depth: usize) -> Self {
        Self {
            depth,
            lasting_ns: MINUTE,
            run_count_max: 100_000,
            seed_count: 1,
            only_expected: false,
            prunes: true,
            fault_count_max: 0,
            kinds: Vec::new(),
            tries_remedies: true,
            budget: Budget::RUN,
        }
    }

    /// Leaves out the built-in requirements.
    #[must_use]
    pub const fn only_expected(mut self) -> Self {
        self.only_expected = true;
        self
    }

    fn kinds(&self) -> &[FaultKind] {
        if self.kinds.is_empty() {
            FaultKind::DEFAULT
        } else {
            &self.kinds
        }
    }
}

#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde passes a reference"
)]
const fn is_zero(count: &usize) -> bool {
    *count == 0
}

/// Is called before each run with the numbers of finished and of known runs. False stops the search.
pub type GoOn<'f> = &'f dyn Fn(usize, usize) -> bool;

//! `swarmlab check`: many runs of one scenario, under failures or after sequences of operations.
//!
//! There are two searches: `failures` injects faults, and `operations` tries operations in a row.
//! Both take their requirements from the run without failures, have one scheduler share their runs,
//! and end in one conclusion. Each run depends on its scenario only, so callers can play the runs
//! in parallel; the core has no threads.
//!
//! Modules, each using only those before it: `requirements`, `scheduler`, `failures`, `operations`,
//! `conclusion`. The other modules only give the public items their paths.

pub(crate) mod conclusion;
mod failures;
pub(crate) mod operations;
pub(crate) mod requirements;
mod scheduler;

pub(crate) use self::conclusion::failures::remedy::ClientRemedy;
pub(crate) use crate::tools::{batch, compare, sweep};

pub(crate) mod check {
    //! Fault injection: tries each fault on each node and task at the moments that matter, and then
    //! several at once.

    pub use super::failures::check::{CaseResult, Check, Search};
    pub use super::failures::player::CheckPlayer;
}

pub(crate) mod check_batch {
    //! A check as a batch, whose numbered runs can be stored, resumed and split into shards.

    pub use super::failures::batch::CaseBatch;
}

pub(crate) mod document {
    //! The findings of a check as a document.

    pub use super::conclusion::failures::document::document;
    pub use super::conclusion::report::Extent;
}

pub(crate) mod fault {
    //! The faults that a check injects.

    pub(crate) use super::requirements::fault::Mishap;
    pub use super::requirements::fault::{Kind, TimedFault};
}

pub(crate) mod findings {
    //! The result of a check: for each requirement the failures that violate it, the worst first.

    pub use super::conclusion::failures::findings::{Finding, Findings};

    pub use super::conclusion::failures::odds::WayOdds;
    pub(crate) use super::conclusion::failures::remedy::CheckRemedy;
    pub(crate) use super::conclusion::table::ServiceTable;
    pub use super::conclusion::table::{ServiceCell, ServiceHarm};
}

pub(crate) mod requirement {
    //! The requirements that have to hold under failures.
}

pub(crate) mod sequences {
    //! The shortest sequence of operations that breaks a requirement: `swarmlab check --depth`.

    pub use super::conclusion::counterexample::{Counterexample, StoryStep};
    pub use super::conclusion::operations::findings::{SequenceFinding, SequenceFindings};

    pub(crate) use super::conclusion::operations::view::RemedyView;
    pub use super::conclusion::operations::view::{StoriesView, StorySearch};
    pub use super::operations::SequenceSearch;
    pub use super::operations::batch::SequenceBatch;
    pub use super::operations::play::SequenceResult;

    pub use super::operations::tree::Coverage;
    pub use super::operations::tried::TriedOperations;
    pub use super::scheduler::GoOn;
}

pub(crate) mod summary {
    //! Findings as the playground shows them.

    pub use super::conclusion::failures::summary::{CauseView, Sheet};
}

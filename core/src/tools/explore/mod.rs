//! `swarmlab check`: many runs of one scenario, under failures or after sequences of operations.
//!
//! There are two searches: `failures` injects faults, and `operations` tries operations in a row.
//! Both take their requirements from the run without failures, have one scheduler share their runs,
//! and end in one conclusion. Each run depends on its scenario only, so callers can play the runs
//! in parallel; the core has no threads.
//!
//! Modules, each using only those before it: `requirements`, `scheduler`, `failures`, `operations`,
//! `conclusion`. The other modules only give the public items their paths.

pub mod conclusion;
mod failures;
pub(crate) mod operations;
pub(crate) mod requirements;
mod scheduler;

pub use self::conclusion::failures::remedy::ClientRemedy;
pub use crate::tools::{batch, compare, sweep};

pub mod check {
    //! Fault injection: tries each fault on each node and task at the moments that matter, and then
    //! several at once.

    pub use super::failures::check::{CaseDraws, CaseResult, Check, Search, Violations};
    pub use super::failures::coverage::DrawTally;
    pub use super::failures::player::{CaseProgress, CheckPlayer};
    pub use super::requirements::fault::Case;
}

pub mod check_batch {
    //! A check as a batch, whose numbered runs can be stored, resumed and split into shards.

    pub use super::failures::batch::CaseBatch;
}

pub mod document {
    //! The findings of a check as a document.

    pub use super::conclusion::failures::document::document;
    pub use super::conclusion::report::Extent;
}

pub mod fault {
    //! The faults that a check injects.

    pub use super::requirements::fault::{Kind, Mishap, Target, TimedFault};
}

pub mod findings {
    //! The result of a check: for each requirement the failures that violate it, the worst first.

    pub use super::conclusion::failures::findings::{
        Finding, FindingRow, Findings, RowMessages, SCHEMA_VERSION, Way,
    };
    pub use super::conclusion::failures::odds::WayOdds;
    pub use super::conclusion::failures::remedy::CheckRemedy;
    pub use super::conclusion::table::{
        DataOutcome, FailureColumn, ServiceCell, ServiceHarm, ServiceTable, ServiceTableRow,
    };
}

pub mod requirement {
    //! The requirements that have to hold under failures.

    pub use super::requirements::requirement::{Cost, Requirement};
}

pub mod sequences {
    //! The shortest sequence of operations that breaks a requirement: `swarmlab check --depth`.

    pub use super::conclusion::counterexample::{Counterexample, StoryFault, StoryStep};
    pub use super::conclusion::operations::findings::{SequenceFinding, SequenceFindings};
    pub use super::conclusion::operations::remedy::{RemedyTrial, TestedRemedy};
    pub use super::conclusion::operations::view::{
        RemedyView, StoriesView, StorySearch, StoryStepView, StoryView,
    };
    pub use super::operations::SequenceSearch;
    pub use super::operations::batch::SequenceBatch;
    pub use super::operations::play::{LevelRun, SequencePlayer, SequenceResult};
    pub use super::operations::tree::Coverage;
    pub use super::operations::tried::TriedOperations;
    pub use super::scheduler::GoOn;
    pub use crate::run::report::finding::Advice;
}

pub mod summary {
    //! Findings as the playground shows them.

    pub use super::conclusion::failures::summary::{CauseView, EffectView, PromiseView, Sheet};
}

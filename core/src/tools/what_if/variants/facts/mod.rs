//! Reduces one run to a [`VariantOutcome`]: a list of facts, each with a typed value, its harm and
//! its cause. `source` and `services` find them while the run is at hand, and `end_state` adds what
//! Docker would list at its end.
//!
//! Modules, each using only those before it: `value`, `harm`, `fact`, `ranges`, `sentence`,
//! `details`, `placement`, `readings`, `end_state`, `periods`, `request_loss`, `source`,
//! `services`, `outcome`, `runs`.

mod details;
mod end_state;
mod fact;
mod harm;
mod outcome;
mod periods;
mod placement;
mod ranges;
mod readings;
mod request_loss;
mod runs;
pub(super) mod sentence;
mod services;
mod source;
mod value;

pub use fact::OutcomeFact;
pub(super) use fact::{FactKey, FactSeverity, MaybeFact, counts_tasks, is_same_outcome_kind};
pub(super) use harm::FactHarm;
pub use outcome::{RunOutcome, ShownRun, VariantOutcome};
pub(crate) use periods::RunPeriod;
pub(super) use ranges::{range, span_of};
pub(super) use runs::{ExperimentRuns, runs_of_variant};
pub(super) use sentence::SubjectScope;
pub(crate) use value::FactValue;
pub(super) use value::rounded_duration;

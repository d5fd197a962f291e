//! The outcomes of variants, side by side: of an experiment, a sweep, a comparison or `--what-if`.
//!
//! `facts` reduces each run to a [`VariantOutcome`], and `table` compares these fact by fact.
//! `answer` chooses a run to show and a few sentences that are true of it. `report` puts all that
//! into an [`ExperimentResult`], and writes it.
//!
//! Modules, each using only those before it: `facts`, `table`, `answer`, `report`.

mod answer;
mod facts;
mod report;
mod table;

pub use crate::run::scenario::FactTopic;
pub(crate) use answer::AnswerRequest;
pub(crate) use facts::FactValue;
pub use facts::{OutcomeFact, RunOutcome, ShownRun, VariantOutcome};
pub(crate) use report::{BoardRun, titled};
pub use report::{ExperimentBoard, ExperimentResult};
pub use table::{CellOutcome, OutcomeCell, OutcomeGap, OutcomeRow};
pub(crate) use table::{FactsOfSeed, VariantRuns, layout, variant_runs};

//! Chooses and tests the remedies of all commands.
//!
//! `candidates` is the table from a finding and its cause to each `change` that may remove it, with the `repairs` of plain
//! mistakes. `trial` tests them in turn: a `probe` updates and drains the service, and the command asks its question again.

mod candidates;
mod change;
mod probe;
mod repairs;
mod trial;

pub(crate) use candidates::RemedyNeed;
pub(crate) use change::RemedyChange;
pub(crate) use trial::{RemedyInput, ScenarioInput, TrialCluster, TrialFailure, Trials};

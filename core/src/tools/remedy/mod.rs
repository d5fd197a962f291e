//! Chooses and tests the remedies of all commands.
//!
//! `candidates` maps a finding and its cause to the changes that may remove it. `change` applies and describes a
//! change, and `repairs` builds the fixes for plain mistakes. `trial` tests the candidates in turn: `probe` updates the
//! changed service and drains its nodes, and then the user's command is repeated. `proposal` hands the candidates
//! to `lint`, which tests them by editing the files.

mod candidates;
mod change;
mod probe;
mod proposal;
mod repairs;
mod trial;

pub(crate) use candidates::RemedyNeed;
pub(crate) use change::RemedyChange;
pub(crate) use proposal::updates_and_drains;
pub(crate) use trial::{RemedyInput, ScenarioInput, TrialCluster, TrialFailure, Trials};

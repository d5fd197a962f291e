//! Chooses and tests the remedies of all commands.
//!
//! `candidates` maps a finding and its cause to the changes that may remove it, and `safety` rules
//! out those that endanger data. `restart` says what a new task may lack, and `database_signs`
//! which unknown images may keep data. `change` applies and describes a change, and `pin` and
//! `repairs` build the fixes for plain mistakes. `trial` tests the candidates in turn: `probe`
//! updates the changed service and drains its nodes, and then the user's command is repeated.
//! `proposal` hands the candidates to `lint`, which tests them by editing the files.

mod candidates;
mod change;
mod database_signs;
mod pin;
mod probe;
mod proposal;
mod repairs;
mod restart;
mod safety;
mod trial;

pub(crate) use candidates::RemedyNeed;
pub(crate) use change::RemedyChange;
pub(crate) use proposal::{ProposedFix, updates_and_drains};
pub(crate) use restart::{NodeKnowledge, RestartRisk, may_have_data_on_node, risk_of_waiting};
pub(crate) use trial::{RemedyInput, ScenarioInput, TrialCluster, TrialFailure, Trials};

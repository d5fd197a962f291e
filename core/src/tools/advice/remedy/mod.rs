//! Chooses and tests the remedies of all commands.
//!
//! `candidates` maps a finding and its cause to the changes that may remove it, and `safety` rules
//! out those that endanger data. `restart` says what is known about the nodes on which a new
//! task may start. `change` applies and describes a change, and `pin` and
//! `repairs` build the fixes for plain mistakes. `planner` chooses a change for each finding:
//! `probe` updates the changed service and drains its nodes, the user's command is repeated with
//! all changes, and `trial` judges each. `together` turns them into one fix for each service, and
//! `joint_edits` joins their edits of stack files. `proposal` hands the candidates to `lint`, which
//! tests them by editing the files.

mod candidates;
mod change;
mod joint_edits;
mod pin;
mod planner;
mod probe;
mod proposal;
mod repairs;
mod restart;
mod safety;
mod together;
mod trial;

pub(crate) use candidates::{ReleaseCause, RemedyNeed};
pub(crate) use change::RemedyChange;
pub(crate) use joint_edits::{flow_entries, joined_edits};
pub(crate) use pin::volume_owner;
pub(crate) use planner::{PlannedChanges, RepeatableCommand, RepeatedCommand, StoppedCommand};
pub(crate) use proposal::{ProposedFix, updates_and_drains};
pub(crate) use restart::{NodeKnowledge, risk_of_waiting};
pub(crate) use trial::{RemedyInput, ScenarioInput, TrialCluster, TrialFailure, Trials};

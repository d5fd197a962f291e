//! The searches of `swarmlab check`.

mod chance;
mod checks;
pub(crate) mod hazard_list;
mod random_runs;
pub(crate) mod sequences;
mod shortcuts;
mod unearned_passes;

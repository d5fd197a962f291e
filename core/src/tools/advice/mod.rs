//! What is risky about a swarm, and which change removes a finding. The other tools ask both.
//!
//! Modules, each using only those before it: `rehearse`, `remedy`.

pub(crate) mod rehearse;
pub(crate) mod remedy;

//! SwarmKit's tests of the orchestrators, rebuilt with the same cluster, events and results. Each
//! test is named after the original in `manager/orchestrator`.
//!
//! Tests of updates of replicated services are in `updater`.

mod enforcer;
mod global;
mod global_update;
mod reaper;
mod replicated;
mod support;

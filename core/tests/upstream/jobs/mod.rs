//! SwarmKit's tests of the jobs orchestrator, rebuilt with the same store, events and results. Each
//! test is named after the original in `manager/orchestrator/jobs` or `manager/controlapi`.
//! Upstream mocks the restart supervisor; here the real one is used, so a restarted task is
//! recognized by its replacement.

mod control;
mod global;
mod orchestrator;
mod replicated;
mod support;

//! SwarmKit's tests of the updater, rebuilt with the same service, events and results. Each test is
//! named after the original in `manager/orchestrator/update` or `manager/orchestrator/replicated`;
//! the last ones check other observed behaviour.
//!
//! Not included: the parts of `TestUpdater` about registry credentials, and the variants of
//! `TestUpdaterRollback` without spec versions, which every service has here.

mod behaviour;
mod laws;
mod replicated;
mod support;
mod update;

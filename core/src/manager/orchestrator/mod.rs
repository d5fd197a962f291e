//! Orchestrators: create and remove tasks so that they match the services.
//!
//! Upstream: `manager/orchestrator`.
//!
//! - [`replicated`], [`global`], [`jobs`]: one orchestrator per kind of service.
//! - [`restart`]: replaces tasks that ended or lost their node.
//! - [`update`]: rolling updates.
//! - [`constraint_enforcer`], [`volume_enforcer`]: reject tasks that their node can no longer run,
//!   or whose volume is being drained.
//! - [`task_reaper`]: deletes old tasks.
//! - [`task_init`]: adopts existing tasks when a new leader starts.
//! - [`task`], [`service`], [`slot`], [`dirty`]: shared helpers.

pub(crate) mod constraint_enforcer;
pub(crate) mod dirty;
pub(crate) mod global;
pub(crate) mod jobs;
mod removal;
pub(crate) mod replicated;
pub(crate) mod restart;
pub(crate) mod service;
pub(crate) mod slot;
pub(crate) mod task;
pub(crate) mod task_init;
pub(crate) mod task_reaper;
pub(crate) mod update;
pub(crate) mod volume_enforcer;

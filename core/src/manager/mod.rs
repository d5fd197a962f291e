//! The components of the leader, named as in SwarmKit's `manager/`. They share only the store: what
//! they know beyond it is lost when another manager leads.
//!
//! May use: `base`, `shell`, `state`.
//! Modules, each using only those before it: `control`, `allocator`, `scheduler`, `orchestrator`,
//! `csi`, `dispatcher`.

pub(crate) mod allocator;
pub(crate) mod control;
pub(crate) mod csi;
pub(crate) mod dispatcher;
pub(crate) mod orchestrator;
pub(crate) mod scheduler;

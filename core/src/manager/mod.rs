//! The components of the leader, named as in SwarmKit's `manager/`. They share only the store: what
//! they know beyond it is lost when another manager leads.
//!
//! May use: `base`, `shell`, `state`.
//! Modules, each using only those before it: `control`, `allocator`, `scheduler`, `orchestrator`,
//! `csi`, `dispatcher`.

pub mod allocator;
pub mod control;
pub mod csi;
pub mod dispatcher;
pub mod orchestrator;
pub mod scheduler;

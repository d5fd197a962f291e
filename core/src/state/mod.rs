//! What a swarm consists of: its objects, the store and the Raft group that hold them, the engines as
//! data, and the `context` that every component is handed.
//!
//! May use: `base`, `shell`.
//! Modules, each using only those before it: `network`, `request_stats`, `model`, `store`,
//! `constraint`, `api`, `ca`, `message`, `engine`, `raft`, `context`, `naming`, `registry`, `template`.

pub mod api;
pub mod ca;
pub mod constraint;
pub(crate) mod context;
pub mod engine;
pub mod message;
pub mod model;
pub(crate) mod naming;
pub mod network;
pub mod raft;
pub(crate) mod registry;
pub mod request_stats;
pub mod store;
pub(crate) mod template;

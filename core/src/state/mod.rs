//! What a swarm consists of: its objects, the store and the Raft group that hold them, the engines
//! as data, and the `context` that every component is handed.
//!
//! May use: `base`, `shell`. Modules, each using only those before it: `network`, `request_stats`,
//! `model`, `store`, `facts`, `endpoints`, `constraint`, `api`, `ca`, `message`, `engine`,
//! `chance`, `raft`, `observed`, `context`, `naming`, `registry`, `template`, `payload`.

pub mod api;
pub mod ca;
pub mod chance;
pub mod constraint;
pub mod context;
pub(crate) mod endpoints;
pub mod engine;
pub(crate) mod facts;
pub mod message;
pub mod model;
pub(crate) mod naming;
pub mod network;
pub(crate) mod observed;
pub(crate) mod payload;
pub mod raft;
pub(crate) mod registry;
pub mod request_stats;
pub mod store;
pub(crate) mod template;

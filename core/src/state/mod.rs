//! What a swarm consists of: its objects, the store and the Raft group that hold them, the engines
//! as data, and the `context` that every component is handed.
//!
//! May use: `base`, `shell`. Modules, each using only those before it: `network`, `request_stats`,
//! `model`, `store`, `facts`, `endpoints`, `constraint`, `api`, `ca`, `message`, `engine`,
//! `chance`, `raft`, `observed`, `context`, `naming`, `registry`, `template`, `payload`.

pub(crate) mod api;
pub(crate) mod ca;
pub(crate) mod chance;
pub(crate) mod constraint;
pub(crate) mod context;
pub(crate) mod endpoints;
pub(crate) mod engine;
pub(crate) mod facts;
pub(crate) mod message;
pub(crate) mod model;
pub(crate) mod naming;
pub(crate) mod network;
pub(crate) mod observed;
pub(crate) mod payload;
pub(crate) mod raft;
pub(crate) mod registry;
pub(crate) mod request_stats;
pub(crate) mod store;
pub(crate) mod template;

//! Docker as users see it. `cli` parses commands and prints results, `compose` reads stack files,
//! `daemon` runs commands against a swarm, and `server` answers the Engine API with the same
//! functions. `call` is the entry point for a program that a shell has called.
//!
//! May use: `base`, `shell`, `state`, `manager`, `node`, `swarm`.
//! Modules, each using only those before it: `cli`, `compose`, `http`, `wait_step`, `container_fs`,
//! `net_tools`, `daemon`, `server`, `call`.

pub(crate) mod call;
pub(crate) mod cli;
pub(crate) mod compose;
pub(crate) mod container_fs;
pub(crate) mod daemon;
pub(crate) mod http;
pub(crate) mod net_tools;
pub(crate) mod server;
pub(crate) mod wait_step;

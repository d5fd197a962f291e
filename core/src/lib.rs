//! swarmlab-core: a deterministic discrete-event simulator of Docker Swarm.
//!
//! The crate is a pure function of a scenario, inputs and a seed. It does no I/O, reads no clock,
//! starts no threads and prints nothing. `docs/architecture.md` describes its structure.
//!
//! For tests, start with [`lab`]. Modules that are hidden from the documentation are parts of the
//! model.

// The layers, from the ground up. The header of each says which others it may use.
mod base;

#[doc(hidden)]
pub mod shell;

mod state;

mod manager;
mod node;

pub mod swarm;

#[doc(hidden)]
pub mod docker;

mod run;

mod tools;

mod compat;

// The public modules. Those that also export names of earlier releases come through `compat`.
#[doc(hidden)]
pub use base::{collections, ids, rng, yaml};
pub use base::{diagnostic, escape, time, units};
#[cfg(feature = "schema")]
pub use compat::paths::page;
#[doc(hidden)]
pub use compat::paths::{agent, client, stack, tally, terminal};
pub use compat::paths::{context, kernel, report};
pub use manager::scheduler;
#[doc(hidden)]
pub use manager::{allocator, control, csi, dispatcher, orchestrator};
#[doc(hidden)]
pub use node::{mesh, traffic};
#[doc(hidden)]
pub use run::console;
pub use run::{scenario, simulation};
#[doc(hidden)]
pub use state::{api, ca, constraint, engine, network, raft, request_stats};
pub use state::{message, model, store};
#[cfg(feature = "schema")]
pub use tools::playground_schema;
#[cfg(feature = "proptest")]
pub use tools::strategies;
pub use tools::{course, explore, import, lab, maintenance, plan, sizing};

//! swarmlab-core: a deterministic discrete-event simulator of Docker Swarm.
//!
//! The crate is a pure function of a scenario, inputs and a seed. It does no I/O, reads no clock,
//! starts no threads and prints nothing. `docs/internals/architecture.md` describes its structure.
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
pub use base::{escape, time, units};
#[doc(hidden)]
pub use base::{ids, rng};
#[cfg(feature = "schema")]
pub use compat::page;
#[cfg(feature = "proptest")]
pub use compat::strategies;
#[doc(hidden)]
pub use compat::{
    agent, api, client, collections, console, control, engine, mesh, network, raft, stack, tally,
    terminal, traffic, yaml,
};
pub use compat::{
    context, course, diagnostic, explore, import, kernel, maintenance, message, model, plan,
    report, scenario, scheduler, sizing, store,
};
#[doc(hidden)]
pub use manager::{allocator, csi, dispatcher, orchestrator};
pub use run::simulation;
#[doc(hidden)]
pub use state::{ca, constraint, request_stats};
pub use tools::lab;
#[cfg(feature = "schema")]
pub use tools::playground_schema;

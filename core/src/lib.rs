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

// The public modules. Their paths leave out the layer.
pub use base::{diagnostic, escape, kernel, time, units};
pub use manager::scheduler;
pub use run::{report, scenario, simulation};
pub use state::{chance, context, engine::bugs as engine_bugs, message, model, store};
#[cfg(feature = "schema")]
pub use tools::playground_schema;
#[cfg(feature = "proptest")]
pub use tools::strategies;
pub use tools::{
    course, experiment, explore, import, lab, maintenance, pages, plan, project, sizing,
};

// Parts of the model.
#[doc(hidden)]
pub use {
    base::{collections, ids, rng, yaml},
    manager::{allocator, control, csi, dispatcher, orchestrator},
    node::{agent, mesh, traffic},
    run::console,
    state::{api, ca, constraint, engine, network, raft, request_stats},
    tools::cases,
};

pub use compat::modules::*;

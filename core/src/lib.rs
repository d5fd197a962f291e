//! swarmlab-core: a deterministic discrete-event simulator of Docker Swarm.
//!
//! The crate is a pure function of a scenario, inputs and a seed. It does no I/O, reads no clock,
//! starts no threads and prints nothing. `docs/architecture.md` describes its structure.
//!
//! For tests, start with [`lab`]. Modules that are hidden from the documentation are parts of the
//! model: they are public but may change.

#[doc(hidden)]
pub mod agent;
#[doc(hidden)]
pub mod allocator;
#[doc(hidden)]
pub mod api;
#[doc(hidden)]
pub mod ca;
#[doc(hidden)]
pub mod client;
#[doc(hidden)]
pub mod collections;
#[doc(hidden)]
pub mod console;
#[doc(hidden)]
pub mod constraint;
pub mod context;
#[doc(hidden)]
pub mod control;
pub mod course;
#[doc(hidden)]
pub mod csi;
pub mod diagnostic;
#[doc(hidden)]
pub mod dispatcher;
#[doc(hidden)]
pub mod docker;
#[doc(hidden)]
pub mod engine;
pub mod escape;
pub mod explore;
#[doc(hidden)]
pub mod ids;
pub mod import;
pub mod lab;
pub mod maintenance;
#[doc(hidden)]
pub mod mesh;
pub mod message;
pub mod model;
#[doc(hidden)]
pub mod network;
#[doc(hidden)]
pub mod orchestrator;
#[cfg(feature = "schema")]
pub mod page;
pub mod plan;
#[doc(hidden)]
pub mod raft;
pub mod report;
#[doc(hidden)]
pub mod rng;
pub mod scenario;
pub mod scheduler;
#[doc(hidden)]
pub mod shell;
pub mod simulation;
pub mod sizing;
#[doc(hidden)]
pub mod stack;
pub mod store;
#[cfg(feature = "proptest")]
pub mod strategies;
pub mod swarm;
#[doc(hidden)]
pub mod tally;
#[doc(hidden)]
pub mod terminal;
pub mod time;
#[doc(hidden)]
pub mod traffic;
pub mod units;
#[doc(hidden)]
pub mod yaml;

/// The simulation kernel: event queue, history and trace for any model. Not specific to Docker
/// Swarm.
pub mod kernel {
    mod agenda;
    mod history;
    mod queue;
    mod trace;

    pub use history::{History, Moment, World};
    pub use queue::{EventQueue, Room, Timer};
    pub use trace::{Encode, Encoder, Fingerprint, Record, Trace};

    // Paths from the first release; the items are in `context` now.
    #[doc(hidden)]
    pub use crate::context::{
        Amendment, Choices, Components, Context, Event, Failure, Followed, Place, RaftStep,
        RecentChanges, Settings, TaskChoice, Ties, What,
    };
    #[doc(hidden)]
    pub use crate::raft::Elections;
}

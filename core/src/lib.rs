//! A deterministic simulator of Docker Swarm, for tests. It runs docker commands, stack files and
//! failures in simulated time. The same input and seed give the same run, and the crate does no
//! I/O.
//!
#![doc = include_str!("front_page.md")]

// The layers, from the ground up. The header of each says which others it may use.
mod base;

#[doc(hidden)]
pub mod shell;

mod state;

mod manager;
mod node;

#[doc(hidden)]
pub mod swarm;

#[doc(hidden)]
pub mod docker;

mod run;

mod tools;

// The documented modules. Their paths leave out the layer.
pub use run::{scenario, simulation};
pub use state::model;
#[cfg(feature = "proptest")]
pub use tools::strategies;
pub use tools::{experiment, lab};

pub mod results {
    //! The parts of what a run, a search or a question returns.
    //!
    //! ```
    //! use swarmlab_core::lab::{Lab, ServiceBuilder};
    //! use swarmlab_core::results::Why;
    //!
    //! let db = ServiceBuilder::new("db").constraint("node.labels.disk==ssd");
    //! let why: Why = Lab::cluster(1, 2).service(&db).play(&[])?.explain("db.1")?;
    //! assert!(why.to_string().contains("db.1 cannot be placed"));
    //! # Ok::<(), swarmlab_core::lab::Error>(())
    //! ```

    pub use crate::availability::running::Availability;
    pub use crate::availability::uptime::ServiceUptime;
    pub use crate::cause::CauseChain;
    pub use crate::explore::ClientRemedy;
    pub use crate::explore::document::Extent;
    pub use crate::explore::findings::{CheckRemedy, Finding, WayOdds};
    pub use crate::explore::sequences::{Coverage, GoOn, RemedyTrial, SequenceFinding, StoryStep};
    pub use crate::kernel::Fingerprint;
    pub use crate::maintenance::Maintenance;
    pub use crate::message::Message;
    pub use crate::plan::DeploymentPlan;
    pub use crate::report::document::{Document, DocumentPart};
    pub use crate::report::finding::{FindingSeverity, RatedFinding};
    pub use crate::report::outcome::{Expected, UnplacedTasks, Update};
    pub use crate::report::problems::{ProblemSeverity, RestartLoop, ShortService};
    pub use crate::report::stalls::Stall;
    pub use crate::report::timeline::TimelineEntry;
    pub use crate::report::traffic::TrafficView;
    pub use crate::report::verdict::{
        BugExposure, Certainty, CertaintyKind, DecidingBug, DecidingRace, Odds, SnapshotDate,
    };
    pub use crate::report::why::{
        NodeExplanation, NodeTaskCount, NodeTenant, PlacementEvent, PlacementEventKind,
        ServiceExplanation, TaskAbsence, TaskRemoval, Why, WhyWithCauses,
    };
    pub use crate::scheduler::explain::{Explanation, PlacementReason, PlacementRule, RivalNode};
    pub use crate::sizing::Sizing;
}

pub mod values {
    //! Times, units, options, diagnostics and the state of a swarm, which scenarios and simulations
    //! take and return.
    //!
    //! ```
    //! use swarmlab_core::scenario::ParsedScenario;
    //! use swarmlab_core::values::{SimTime, Ties};
    //!
    //! let (scenario, _warnings) = ParsedScenario::parse("{cluster: {managers: 1}, until: 1m}")?;
    //! assert_eq!((scenario.until, scenario.ties), (Some(SimTime::from_secs(60)), Ties::ByName));
    //! # Ok::<(), swarmlab_core::values::Diagnostics>(())
    //! ```

    pub use crate::chance::{ChoiceList, ChoiceMade, TieRule};
    pub use crate::context::{Amendment, Choices, Record, RecordKind, Settings, Ties};
    pub use crate::diagnostic::{Diagnostic, Diagnostics, Span};
    pub use crate::explore::batch::{BatchInput, Invalid};
    pub use crate::explore::sweep::Variation;
    pub use crate::kernel::Moment;
    pub use crate::mask::ValueMask;
    pub use crate::message::AnyOf;
    pub use crate::report::accepted::AcceptedFindings;
    pub use crate::report::what_if::Cases;
    pub use crate::swarm::Swarm;
    pub use crate::time::SimTime;
    pub use crate::units::{Bandwidth, Bytes, Cpus, Duration};
}

// Undocumented parts of the model and of the program. The API listing of each release guards the
// items among them which that release documented.
#[cfg(feature = "schema")]
#[doc(hidden)]
pub use tools::playground_schema;
#[doc(hidden)]
pub use {
    base::{collections, diagnostic, escape, ids, kernel, rng, time, units, yaml},
    manager::{allocator, control, csi, dispatcher, orchestrator, scheduler},
    node::{agent, mesh, traffic},
    run::{availability, cause, console, mask, moments, report, view},
    state::{
        api, ca, chance, constraint, context, engine, engine::bugs as engine_bugs, message,
        network, raft, request_stats, store,
    },
    tools::{cases, course, explore, import, maintenance, pages, plan, project, sizing},
};

//! The settings of a run.

use std::sync::Arc;

use super::Choices;
use crate::base::collections::{BTreeMap, BTreeSet};
use crate::state::chance::Ties;
use crate::state::engine::{EngineTiming, Image};

/// Everything that determines a run, except the scenario's steps.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Settings {
    /// The random seed.
    pub seed: u64,
    /// How ties are broken where SwarmKit's choice is random.
    pub ties: Ties,
    /// The enabled components.
    pub components: Components,
    /// The durations of simulated operations.
    pub timing: EngineTiming,
    /// The behaviour of images, by familiar name (`crate::state::registry::familiar`).
    pub images: BTreeMap<String, Image>,
    /// Whether popular images behave as the real ones.
    pub uses_well_known_images: bool,
    /// Decisions taken from a recording.
    pub choices: Option<Arc<Choices>>,
    /// Settings added to all services, regardless of their commands.
    pub amendment: Amendment,
    /// Paths that exist only on some nodes, with the hostnames of these nodes.
    pub paths: BTreeMap<String, BTreeSet<String>>,
    /// Whether to keep the records of the trace or only hash them.
    pub keep_records: bool,
    /// Whether there is a trace. Without one there is no fingerprint.
    pub is_traced: bool,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            seed: 1,
            ties: Ties::default(),
            components: Components::ALL,
            timing: EngineTiming::default(),
            images: BTreeMap::new(),
            uses_well_known_images: false,
            choices: None,
            amendment: Amendment::default(),
            paths: BTreeMap::new(),
            keep_records: true,
            is_traced: true,
        }
    }
}

/// Settings added to all services. None by default.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Amendment {
    /// Adds a health check to services without one; it passes as soon as the process listens.
    pub health_check: bool,
    /// Starts new tasks before stopping the old ones (`--update-order start-first`).
    pub start_first: bool,
    /// Minimum grace period between SIGTERM and SIGKILL.
    pub stop_grace_ns: Option<u64>,
    /// Number of tasks updated at once.
    pub parallelism: Option<u64>,
}

/// The enabled components of a swarm, so that some can be tested alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "one switch per component")]
pub struct Components {
    /// The allocator moves new tasks to PENDING.
    pub allocator: bool,
    /// The scheduler assigns tasks to nodes.
    pub scheduler: bool,
    /// The orchestrators create and remove tasks.
    pub orchestrators: bool,
    /// The task reaper deletes old tasks.
    pub reaper: bool,
    /// The dispatcher and the agents run tasks.
    pub agents: bool,
}

impl Components {
    /// All components.
    pub const ALL: Self = Self {
        allocator: true,
        scheduler: true,
        orchestrators: true,
        reaper: true,
        agents: true,
    };

    /// Only the allocator.
    pub const ALLOCATOR: Self = Self {
        allocator: true,
        scheduler: false,
        orchestrators: false,
        reaper: false,
        agents: false,
    };

    /// Only the scheduler.
    pub const SCHEDULER: Self = Self {
        allocator: false,
        scheduler: true,
        orchestrators: false,
        reaper: false,
        agents: false,
    };
}

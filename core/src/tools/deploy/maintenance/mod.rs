//! Rehearses maintenance: drains, reboots and reactivates every node, one after the other.
//!
//! A [`Rehearsal`] prepares the cluster and proposes orders of the nodes. [`Rehearsal::play`]
//! simulates one order on a fork, so callers can compare several in parallel ([`best`]). Clients
//! send requests to every published port and every route of a proxy meanwhile, through a load
//! balancer that checks the nodes each second. [`Maintenance::script`] performs the maintenance on
//! a real swarm.
//!
//! Left out: nodes that are maintained at the same time, and upgrades of the engine.

mod clients;
mod data;
mod document;
mod judge;
mod order;
mod play;
mod rehearsed;
mod script;

use std::fmt;

use serde::Serialize;

pub use document::{document, document_without_script};
pub use order::{Order, OrderBy, best};

use crate::base::collections::FlatSet;
use crate::base::diagnostic::Diagnostics;
use crate::base::ids::ServiceId;
use crate::base::time::{MINUTE, SimTime};
use crate::run::availability::running::{self, AvailabilityWatch};
use crate::run::report::routes::RouteResult;
use crate::run::report::verdict::Verdict;
use crate::run::scenario::{Expectation, ParsedScenario};
use crate::run::simulation::{RunOptions, Simulation};
use crate::state::message::Message;
use crate::state::model::{Availability, NodeRole};
use crate::tools::advice::rehearse::{self, ConvergenceRule, SettledCluster, proxy_wait_ns};
use crate::tools::deploy::plan::{Interruption, Shortfall, Unplaced};
use clients::MaintenanceClients;

/// The version of the JSON format of [`Maintenance`].
pub(crate) const SCHEMA_VERSION: u32 = 1;
/// An estimate of how long the maintenance of a node takes apart from its reboot.
const TURN_OVERHEAD_NS: u64 = MINUTE;

/// The settings of a simulated maintenance, which drains and reboots the nodes one after the other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MaintenanceOptions {
    /// How long a node is down for its reboot, in nanoseconds.
    pub reboot_ns: u64,
    /// The order of the nodes.
    pub order: Order,
}

/// Why a maintenance cannot be rehearsed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Error {
    /// The scenario cannot be simulated.
    Scenario(Diagnostics),
    /// No node has this name or label.
    UnknownNode(String),
    /// No node of the cluster is ready.
    NoNode,
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Scenario(diagnostics) => write!(f, "{diagnostics}"),
            Self::UnknownNode(name) => write!(
                f,
                "`{name}` is neither the name nor a label (KEY=VALUE) of a node that is ready"
            ),
            Self::NoNode => write!(f, "no node of the cluster is ready"),
        }
    }
}

/// The effects of a maintenance.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Maintenance {
    /// The version of this format.
    pub schema_version: u32,
    /// How the order of the nodes was chosen.
    pub order_by: OrderBy,
    /// How long each node is down for its reboot, in nanoseconds.
    pub reboot_ns: u64,
    /// How long the maintenance of all nodes takes, in nanoseconds.
    pub duration_ns: u64,
    /// The result for each node, in the order in which the nodes are maintained.
    pub nodes: Vec<NodeMaintenance>,
    /// The number of requests that clients sent; 0 if no service publishes a port.
    pub requests: u64,
    /// The number of requests that failed.
    pub failed_requests: u64,
    /// The requests by published port or route.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub routes: Vec<RouteResult>,
    /// The services that lack tasks after the last node is done, unless they lacked as many before
    /// the maintenance.
    pub short: Vec<Shortfall>,
    /// The running tasks of each service over time, as Docker counts them. `verdict.uptime` has the
    /// available ones.
    pub services: Vec<running::Availability>,
    /// Whether the maintenance passes, with its findings and assumptions.
    pub verdict: Verdict,
    #[serde(skip)]
    began_at: SimTime,
    #[serde(skip)]
    script: String,
    #[serde(skip)]
    has_hidden_values: bool,
    /// The services with a task that has left its data behind.
    #[serde(skip)]
    services_without_data: FlatSet<String>,
}

/// The maintenance of one node.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Turn"))]
pub struct NodeMaintenance {
    /// The hostname of the node.
    pub node: String,
    /// The role of the node.
    pub role: NodeRole,
    /// The availability of the node before the drain, which is restored at the end.
    pub availability: Availability,
    /// When the drain of the node begins, in nanoseconds since the start of the maintenance.
    pub after_ns: u64,
    /// How long the node's tasks take to move to other nodes, in nanoseconds.
    pub drain_ns: u64,
    /// How long the whole maintenance of the node takes, in nanoseconds.
    pub duration_ns: u64,
    /// The number of tasks that leave the node.
    pub moved_tasks: u64,
    /// The number of requests that fail during the maintenance of the node.
    pub failed_requests: u64,
    /// Services that have fewer tasks than before for a while.
    pub interruptions: Vec<Interruption>,
    /// Tasks that fit on no other node and wait for this one.
    pub unplaced: Vec<Unplaced>,
    /// The tasks that start without their data, because it stays on this node or no mount holds it.
    pub left_behind: Vec<Message>,
    /// The managers that remain while this node is down, if it is a manager.
    pub managers: Option<Managers>,
    /// The errors of the commands that failed during the maintenance of this node.
    pub refusals: Vec<String>,
    /// Whether the node is ready again after its reboot.
    pub is_back: bool,
    /// Whether the node is a manager that needs the unlock key after its reboot. The rehearsal
    /// enters the key at once.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_locked: bool,
    /// Whether the rehearsal went on before the cluster had settled, because that took too long.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_cut_short: bool,
}

/// The managers that remain while one manager is down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Managers {
    /// The number of reachable managers.
    pub reachable: usize,
    /// The number of managers that must be reachable for the swarm to accept changes.
    pub quorum: usize,
}

impl NodeMaintenance {
    /// Returns whether the managers lose their quorum while this node is down.
    pub(crate) fn loses_quorum(&self) -> bool {
        self.managers
            .is_some_and(|managers| managers.reachable < managers.quorum)
    }

    /// Returns whether the node comes back unlocked, without an outage, lost data, a lost quorum,
    /// or a failed request or command.
    pub fn succeeds(&self) -> bool {
        self.is_back
            && !self.is_locked
            && !self.loses_quorum()
            && self.failed_requests == 0
            && self.refusals.is_empty()
            && self.left_behind.is_empty()
            && self.interruptions.iter().all(|it| it.running > 0)
    }

    /// Returns the interruptions in which a service has no running task.
    fn outages(&self) -> impl Iterator<Item = &Interruption> {
        self.interruptions.iter().filter(|it| it.running == 0)
    }
}

impl Maintenance {
    /// Whether every service keeps a running task and its data, and recovers, no request fails and
    /// the managers keep their quorum.
    pub fn succeeds(&self) -> bool {
        self.verdict.passes
    }

    /// Returns whether the cluster could not be set up as its scenario says. The script should not
    /// be run then, because it was rehearsed on a different cluster.
    pub const fn has_failed_setup(&self) -> bool {
        self.verdict.has_failed_setup()
    }

    /// Returns whether the shell script contains values that reports mask, such as those of
    /// variables. The script needs them to recognise the swarm.
    pub const fn script_has_hidden_values(&self) -> bool {
        self.has_hidden_values
    }

    /// A POSIX shell script that does the maintenance on the real swarm, and stops at the first
    /// problem.
    pub fn script(&self) -> &str {
        &self.script
    }
}

/// A cluster that is ready for maintenance.
#[derive(Clone, Debug)]
pub struct Rehearsal {
    simulation: Simulation,
    /// Docker's count of the running tasks of each service at the start of the maintenance.
    watch: AvailabilityWatch,
    reboot_ns: u64,
    orders: Vec<(OrderBy, Vec<String>)>,
    /// The services that are in a restart loop or rerun periodically even before the maintenance.
    restarting_services: FlatSet<ServiceId>,
    convergence: ConvergenceRule,
    /// The expectations of the scenario, which the rehearsal does not evaluate.
    expectations: Vec<Expectation>,
    clients: MaintenanceClients,
    /// Notes on what the clients do not test.
    untested: Vec<String>,
}

impl Rehearsal {
    /// Runs the steps of a scenario, waits for the cluster to settle, and prepares the clients and
    /// node orders.
    pub fn prepare(
        scenario: &ParsedScenario,
        options: &RunOptions,
        maintenance_options: &MaintenanceOptions,
    ) -> Result<Self, Error> {
        let options = RunOptions {
            until: None,
            forget_past: true,
            ..options.clone()
        };

        // The settled cluster's scenario has no expectations, but the verdict lists them as
        // unchecked.
        let expectations = scenario.expectations.clone();
        let cluster = SettledCluster::of(scenario, &options).map_err(Error::Scenario)?;
        let mut scenario = cluster.scenario;
        let settled = cluster.simulation;
        // Give proxies time to discover the current services first.
        let began_at = settled.moment().time + proxy_wait_ns(settled.swarm());
        let orders = maintenance_options.order.candidates(settled.swarm())?;

        // All orders have the same nodes, so any of them serves to plan the clients.
        let nodes = orders.first().map_or(&[][..], |(_, nodes)| nodes);
        let estimated_turn_ns = maintenance_options
            .reboot_ns
            .saturating_add(TURN_OVERHEAD_NS);
        let (mut clients, untested) =
            MaintenanceClients::add_to(&mut scenario, &settled, began_at, estimated_turn_ns, nodes);
        // The tasks of a restarting service come and go whichever node is maintained.
        let restarting_services = rehearse::restarting_services(&settled);
        clients.always_watch(&restarting_services);

        // Run the scenario again, now with the clients.
        let (simulation, watch) = run_until_maintenance(&scenario, options, began_at)?;

        Ok(Self {
            simulation,
            watch,
            reboot_ns: maintenance_options.reboot_ns,
            orders,
            restarting_services,
            clients,
            convergence: ConvergenceRule::of(&settled),
            expectations,
            untested,
        })
    }

    /// Returns the orders of the nodes to compare, each with the rule that produced it.
    pub fn orders(&self) -> &[(OrderBy, Vec<String>)] {
        &self.orders
    }
}

/// Runs a scenario until `began_at`, and returns it with a watch that counts from that moment on.
fn run_until_maintenance(
    scenario: &ParsedScenario,
    mut options: RunOptions,
    began_at: SimTime,
) -> Result<(Simulation, AvailabilityWatch), Error> {
    options.hand_over_records = true;
    let mut simulation = Simulation::start(scenario, &options).map_err(Error::Scenario)?;
    simulation.run_until(began_at);

    // The earlier records tell the watch which tasks are running.
    let mut watch = AvailabilityWatch::default();
    for record in simulation.take_records() {
        watch.see(&record);
    }
    watch.begin_anew(began_at);
    Ok((simulation, watch))
}

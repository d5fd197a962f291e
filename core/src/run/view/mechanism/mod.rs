//! What the parts of a swarm are doing at a moment, for the playground to draw over its picture.
//!
//! `update` has rolling updates, `quorum` the managers, `request` the path of the last request, and
//! `hosts` what else is on the nodes. `memory`, `registries` and `conditions` have the causes that
//! the states of tasks hide. `situation` has what the narrator says about the present, and
//! `control_loop` the leader's slots and the heartbeats.

mod conditions;
mod control_loop;
mod hosts;
mod memory;
mod quorum;
mod registries;
mod request;
mod situation;
mod update;

pub(crate) use conditions::ConditionSight;
pub use control_loop::{ControlLoop, HeartbeatState, ReplicaSlotState};
pub(crate) use hosts::{NetworkSight, StandaloneSight, VolumeSight};
pub(crate) use memory::{MemorySight, ReservationSight};
pub(crate) use quorum::{QuorumSight, QuorumState, VoterSight};
pub(crate) use registries::RegistrySight;
pub(crate) use request::{DeadEndSight, RequestSight};
pub(crate) use situation::RunningTimer;
pub(crate) use update::UpdateSight;

use serde::Serialize;

use crate::base::time::SimTime;
use crate::node::agent::Reception;
use crate::run::simulation::Simulation;
use crate::state::message::Message;
use crate::state::model::{PortConfig, PortProtocol, Task, TaskState};
use crate::state::registry::image_of;
use crate::swarm::Swarm;

/// Above this number of tasks, details such as networks and volumes are left out, because the
/// playground's picture has no room for them.
const TASK_COUNT_MAX: usize = 1_000;
/// Above this number of nodes, details such as networks and volumes are left out of the
/// playground's picture. It is also the most timers that are listed.
const NODE_COUNT_MAX: usize = 20;
/// Above this number of tasks, rolling updates are not shown, because counting their slots would
/// take most of the time that the playground has for one frame.
const UPDATE_TASK_COUNT_MAX: usize = 3_000;

/// What goes on in a swarm at a moment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Mechanism {
    /// The updates and rollbacks that are running or paused. Empty in a swarm of thousands of
    /// tasks.
    pub updates: Vec<UpdateSight>,
    /// The managers. Absent without a swarm.
    pub quorum: Option<QuorumSight>,
    /// The last request of a program such as `curl`.
    pub request: Option<RequestSight>,
    /// The numbers of the tasks that run but accept no connections. Empty in a large swarm (see
    /// `lacks_details`).
    pub refusing: Vec<u32>,
    /// The numbers of the tasks for which a request has to wait more than a second.
    pub overloaded: Vec<u32>,
    /// The tasks to which the routing mesh sends requests that they do not answer.
    pub dead_ends: Vec<DeadEndSight>,
    /// The tasks that wait for a health check, or whose state hides why they have ended.
    pub conditions: Vec<ConditionSight>,
    /// The overlay networks of the swarm, without the ingress network.
    pub networks: Vec<NetworkSight>,
    /// The local volumes of all nodes.
    pub volumes: Vec<VolumeSight>,
    /// The containers that no task manages.
    pub standalones: Vec<StandaloneSight>,
    /// The memory that the containers of each node use. Empty if no image states its memory.
    pub memory: Vec<MemorySight>,
    /// The memory that the tasks of each node have reserved.
    pub reservations: Vec<ReservationSight>,
    /// The registries that refuse connections. Absent if all answer.
    pub registries: Option<RegistrySight>,
    /// Whether `refusing`, `dead_ends`, `conditions`, `networks`, `volumes`, `standalones`,
    /// `memory` and `reservations` are left empty because the swarm is too large.
    pub lacks_details: bool,
    /// Whether `updates` is left empty because the swarm is too large.
    pub lacks_updates: bool,
    /// The next time at which a task starts or stops listening, in nanoseconds. This view then
    /// changes without an event. Absent if there is no such time, or if `lacks_details`.
    pub changes_at_ns: Option<u64>,
    /// A few sentences on whether the services have their tasks. Empty if `lacks_updates`.
    pub situation: Vec<Message>,
    /// The timers that the swarm waits for, the next one first. Empty if `lacks_updates`.
    pub timers: Vec<RunningTimer>,
}

/// Returns what goes on in a simulation at its current moment.
pub fn of(simulation: &Simulation) -> Mechanism {
    let swarm = simulation.swarm();
    let store = &swarm.kernel.store;
    let has_few_nodes = store.nodes().nth(NODE_COUNT_MAX).is_none();
    let shows_details = has_few_nodes && store.task_count() <= TASK_COUNT_MAX;
    let shows_updates = store.task_count() <= UPDATE_TASK_COUNT_MAX;

    let quorum = quorum::sight(swarm);
    let timers = empty_unless(shows_updates, || situation::timers(swarm, quorum.as_ref()));
    let updates = empty_unless(shows_updates, || {
        store
            .services()
            .filter_map(|service| update::sight(swarm, service, shows_details))
            .collect()
    });
    let listening = empty_unless(shows_details, || ListeningOutlook::new(swarm));
    let overloaded = swarm.traffic.overloaded_tasks(swarm.kernel.now);

    Mechanism {
        updates,
        quorum,
        request: request::sight(swarm),
        refusing: listening.refusing,
        overloaded: overloaded.map(|task| task.0).collect(),
        dead_ends: empty_unless(shows_details, || request::dead_ends(swarm)),
        conditions: empty_unless(shows_details, || conditions::sights(swarm)),
        networks: empty_unless(shows_details, || hosts::networks(swarm)),
        volumes: empty_unless(shows_details, || hosts::volumes(swarm)),
        standalones: empty_unless(shows_details, || hosts::standalones(swarm)),
        memory: empty_unless(shows_details, || memory::uses(swarm)),
        reservations: empty_unless(shows_details, || memory::reservations(swarm)),
        registries: registries::sight(swarm, shows_details),
        lacks_details: !shows_details,
        lacks_updates: !shows_updates,
        changes_at_ns: listening.changes_at.map(SimTime::as_nanos),
        situation: empty_unless(shows_updates, || situation::sentences(swarm)),
        timers,
    }
}

/// Computes a part of the view only if the swarm is small enough for it to be shown.
fn empty_unless<T: Default>(is_shown: bool, compute: impl FnOnce() -> T) -> T {
    if is_shown { compute() } else { T::default() }
}

/// Returns the tasks that have the slot of a task, including that one.
fn slot_mates<'s>(swarm: &'s Swarm, task: &'s Task) -> impl Iterator<Item = &'s Task> {
    let service = task.service_id.into_iter();
    let mates = service.flat_map(|id| swarm.kernel.store.tasks_of_slot(id, task.slot_key()));
    mates.map(|mate| &**mate)
}

/// Which running tasks accept no connections, and until when that holds.
#[derive(Default)]
struct ListeningOutlook {
    /// The numbers of those tasks.
    refusing: Vec<u32>,
    /// The next time at which any running task starts or stops listening.
    changes_at: Option<SimTime>,
}

impl ListeningOutlook {
    fn new(swarm: &Swarm) -> Self {
        let cluster = swarm.cluster();
        // `SimTime::MAX` stands for never.
        let is_ahead = |at: &SimTime| swarm.kernel.now < *at && *at < SimTime::MAX;

        let mut refusing = Vec::new();
        let mut changes_at = None;
        for task in swarm.kernel.store.tasks() {
            let Some(times) = listening_times(swarm, task) else {
                continue;
            };
            let upcoming = [times.listens_at, times.closes_at]
                .into_iter()
                .filter(is_ahead);
            changes_at = upcoming.chain(changes_at).min();

            // A task without published ports need not be a server, so it only counts as refusing if
            // it is going to listen later.
            let mut ports = published_tcp_ports(task).peekable();
            let refuses = if ports.peek().is_some() {
                !ports.any(|port| cluster.accepts(task.id, port.target_port))
            } else {
                is_ahead(&times.listens_at)
            };
            if refuses {
                refusing.push(task.id.0);
            }
        }
        Self {
            refusing,
            changes_at,
        }
    }
}

/// Returns when the process of a task starts and stops listening, if the task runs and should run.
fn listening_times(swarm: &Swarm, task: &Task) -> Option<Reception> {
    let is_running = task.status.state == TaskState::Running
        && task.desired_state <= TaskState::Running
        && swarm.is_alive(task);
    if !is_running {
        return None;
    }

    let container = swarm.cluster().container_of(task)?;
    let image = image_of(&swarm.kernel.settings, &task.spec);
    container.reception(image.map(|image| &image.serving))
}

fn published_tcp_ports(task: &Task) -> impl Iterator<Item = &PortConfig> {
    task.endpoint
        .iter()
        .flat_map(|endpoint| &endpoint.ports)
        .filter(|port| port.protocol == PortProtocol::Tcp)
}

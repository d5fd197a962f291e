//! What the parts of a swarm are doing at a moment, for the playground to draw over its picture.
//!
//! `update` has rolling updates, `quorum` the managers, `request` the path of the last request, and
//! `hosts` what else is on the nodes. `situation` has what the narrator says about the present, and
//! `control_loop` the leader's slots and the heartbeats.

mod control_loop;
mod hosts;
mod quorum;
mod request;
mod situation;
mod update;

pub use control_loop::{
    ControlLoop, HeartbeatState, NodeHeartbeat, ReplicaSlot, ReplicaSlotState, ServiceSlots,
};
pub use hosts::{NetworkMember, NetworkSight, StandaloneSight, VolumeSight};
pub use quorum::{ElectionTimeout, QuorumSight, QuorumState, VoterRole, VoterSight};
pub use request::{BackendSight, RequestEnd, RequestSight};
pub use situation::RunningTimer;
pub use update::{TaskVersion, UpdateSight, UpdateWait, UpdateWaitKind};

use serde::Serialize;

use crate::base::time::SimTime;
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
    /// The overlay networks of the swarm, without the ingress network.
    pub networks: Vec<NetworkSight>,
    /// The local volumes of all nodes.
    pub volumes: Vec<VolumeSight>,
    /// The containers that no task manages.
    pub standalones: Vec<StandaloneSight>,
    /// Whether `refusing`, `networks`, `volumes` and `standalones` are left empty because the swarm
    /// is too large.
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
    let is_small =
        store.task_count() <= TASK_COUNT_MAX && store.nodes().nth(NODE_COUNT_MAX).is_none();
    let lacks_updates = store.task_count() > UPDATE_TASK_COUNT_MAX;

    let mut mechanism = Mechanism {
        lacks_details: !is_small,
        lacks_updates,
        updates: Vec::new(),
        quorum: quorum::sight(swarm),
        request: request::sight(swarm),
        refusing: Vec::new(),
        networks: Vec::new(),
        volumes: Vec::new(),
        standalones: Vec::new(),
        changes_at_ns: None,
        situation: Vec::new(),
        timers: Vec::new(),
    };

    // The larger the swarm, the more parts stay empty.
    if !lacks_updates {
        mechanism.updates = store
            .services()
            .filter_map(|service| update::sight(swarm, service, is_small))
            .collect();
        mechanism.situation = situation::sentences(swarm);
        mechanism.timers = situation::timers(swarm, mechanism.quorum.as_ref());
    }

    if is_small {
        for task in store.tasks() {
            mechanism.note_reception(swarm, task);
        }
        mechanism.networks = hosts::networks(swarm);
        mechanism.volumes = hosts::volumes(swarm);
        mechanism.standalones = hosts::standalones(swarm);
    }
    mechanism
}

impl Mechanism {
    /// Adds a running task to `refusing` if it accepts no connections. Moves `changes_at_ns`
    /// earlier if the task starts or stops listening before that.
    fn note_reception(&mut self, swarm: &Swarm, task: &Task) {
        let is_running = task.status.state == TaskState::Running
            && task.desired_state <= TaskState::Running
            && swarm.is_alive(task);
        if !is_running {
            return;
        }

        let cluster = swarm.cluster();
        let Some(container) = cluster.container_of(task) else {
            return;
        };
        let image = image_of(&swarm.kernel.settings, &task.spec);
        let Some(reception) = container.reception(image.map(|image| &image.serving)) else {
            return;
        };

        let is_ahead = |at: &SimTime| swarm.kernel.now < *at && *at < SimTime::MAX;
        self.changes_at_ns = [reception.listens_at, reception.closes_at]
            .into_iter()
            .filter(is_ahead)
            .map(SimTime::as_nanos)
            .chain(self.changes_at_ns)
            .min();

        // A task without published ports need not be a server, so it only counts as refusing if it
        // is going to listen later.
        let mut ports = published_tcp_ports(task).peekable();
        let refuses = if ports.peek().is_some() {
            !ports.any(|port| cluster.accepts(task.id, port.target_port))
        } else {
            is_ahead(&reception.listens_at)
        };
        if refuses {
            self.refusing.push(task.id.0);
        }
    }
}

fn published_tcp_ports(task: &Task) -> impl Iterator<Item = &PortConfig> {
    task.endpoint
        .iter()
        .flat_map(|endpoint| &endpoint.ports)
        .filter(|port| port.protocol == PortProtocol::Tcp)
}

//! The memory of each node: what its containers use, and what its tasks have reserved.

use serde::Serialize;

use super::slot_mates;
use crate::base::ids::NodeId;
use crate::node::agent::{ContainerOf, HiddenCause, memory_limit_bytes};
use crate::state::model::{Availability, Node, NodeState, Task, TaskState};
use crate::swarm::Swarm;

/// The memory that the containers of a node use.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct MemorySight {
    /// The node's number.
    pub node: u32,
    /// What the containers use at `at_ns`.
    pub used_bytes: u64,
    /// How fast that grows until the next event.
    pub leak_bytes_per_second: u64,
    /// The time of `used_bytes`.
    pub at_ns: u64,
    /// The containers that use memory, and then those that were killed for it and whose successors
    /// have not taken any yet.
    pub containers: Vec<ContainerMemory>,
}

/// The memory of one container.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ContainerMemory {
    /// The number of the container's task. Absent for a plain container.
    pub task: Option<u32>,
    /// What it uses at the node's `at_ns`, or what it needed when it was killed.
    pub bytes: u64,
    /// How fast that grows until the next event.
    pub leak_bytes_per_second: u64,
    /// The container's limit, if it has one.
    pub limit_bytes: Option<u64>,
    /// Why the kernel has killed it. Absent while it runs.
    pub kill: Option<MemoryKill>,
}

/// Why the kernel has killed a container.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum MemoryKill {
    /// The container needed more than its limit.
    OverLimit,
    /// The containers of the node needed more than the node has.
    NodeFull,
}

/// The memory that a task reserves on a node, or would have to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ReservationSight {
    /// The node's number.
    pub node: u32,
    /// The task's number.
    pub task: u32,
    /// What the task reserves.
    pub bytes: u64,
    /// Whether the task waits for a node, and this one has too little memory left for it. A node
    /// lists only the first such task.
    pub lacks_room: bool,
}

pub(super) fn uses(swarm: &Swarm) -> Vec<MemorySight> {
    if !swarm.kernel.tracks_memory {
        return Vec::new();
    }
    let nodes = swarm.kernel.store.nodes();
    nodes.map(|node| use_of(swarm, node.id)).collect()
}

fn use_of(swarm: &Swarm, node: NodeId) -> MemorySight {
    let usage = swarm.memory_use(node);
    let users = swarm.memory_users().filter(|user| user.node == Some(node));
    let running = users.map(|user| ContainerMemory {
        task: user.task.map(|task| task.0),
        bytes: user.usage.bytes_at(usage.since),
        leak_bytes_per_second: user.usage.leak_bytes_per_second(),
        limit_bytes: memory_limit_bytes(user.spec),
        kill: None,
    });

    let mut containers: Vec<ContainerMemory> = running.collect();
    containers.retain(|it| it.bytes > 0 || it.leak_bytes_per_second > 0);
    if swarm.has_power(node) {
        let views = swarm.task_containers(node);
        containers.extend(views.filter_map(|view| last_kill(swarm, &view)));
    }

    MemorySight {
        node: node.0,
        used_bytes: usage.bytes_at(usage.since),
        leak_bytes_per_second: usage.leak_bytes_per_second(),
        at_ns: usage.since.as_nanos(),
        containers,
    }
}

/// Returns the memory of a container whose kill is the last thing that its slot has seen.
fn last_kill(swarm: &Swarm, view: &ContainerOf<'_>) -> Option<ContainerMemory> {
    let context = &swarm.kernel;
    let kill = match view.container.memory_kill_by(context.now)? {
        HiddenCause::OverLimit(_) => MemoryKill::OverLimit,
        _ => MemoryKill::NodeFull,
    };

    let task = context.store.task(view.task)?;
    let has_taken_memory = |other: &Task| {
        let container = swarm.cluster().container_of(other);
        container.is_some_and(|it| it.has_taken_memory_by(context.now))
    };
    if slot_mates(swarm, task).any(|other| other.id > task.id && has_taken_memory(other)) {
        return None;
    }

    Some(ContainerMemory {
        task: Some(task.id.0),
        bytes: view.memory_needed_at_end(context)?,
        leak_bytes_per_second: 0,
        limit_bytes: memory_limit_bytes(view.spec),
        kill: Some(kill),
    })
}

pub(super) fn reservations(swarm: &Swarm) -> Vec<ReservationSight> {
    let store = &swarm.kernel.store;
    let is_waiting = |task: &Task| {
        task.node_id.is_none()
            && task.status.state == TaskState::Pending
            && task.desired_state <= TaskState::Running
    };
    let waiting: Vec<_> = store.tasks().filter(|task| is_waiting(task)).collect();

    let mut sights = Vec::new();
    for node in store.nodes() {
        let sight = |task: &Task, lacks_room| ReservationSight {
            node: node.id.0,
            task: task.id.0,
            bytes: reserved_bytes(task),
            lacks_room,
        };

        let mut free_bytes = swarm.node_memory_bytes(node.id);
        for task in store.tasks_of_node(node.id) {
            if task.status.state <= TaskState::Running && reserved_bytes(task) > 0 {
                free_bytes = free_bytes.saturating_sub(reserved_bytes(task));
                sights.push(sight(task, false));
            }
        }

        if takes_tasks(node)
            && let Some(task) = waiting.iter().find(|it| reserved_bytes(it) > free_bytes)
        {
            sights.push(sight(task, true));
        }
    }
    sights
}

fn reserved_bytes(task: &Task) -> u64 {
    u64::try_from(task.spec.resources.reservations.memory_bytes).unwrap_or(0)
}

fn takes_tasks(node: &Node) -> bool {
    node.status.state == NodeState::Ready && node.spec.availability == Availability::Active
}

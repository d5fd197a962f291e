//! The state of a swarm for the playground: nodes and services as objects, and tasks as rows of
//! numbers, because there can be many.
//!
//! Everything that the playground shows about the swarm comes from this crate.

use std::sync::Arc;

use serde::Serialize;

use super::notices::{self, Notice};
use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::MILLISECOND;
use crate::docker::cli::print::ManagerStatus;
use crate::docker::daemon::manager_status;
use crate::node::agent::Agent;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Simulation;
use crate::state::context::Context;
use crate::state::model::{Node, PortConfig, PublishMode, Service, ServiceMode, Task, TaskState};
use crate::state::network::HostNetwork;
use crate::state::store::Store;
use crate::swarm::Swarm;

/// A swarm at a moment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct View {
    /// The title of the scenario.
    pub title: Option<String>,
    /// The description of the scenario.
    pub description: Option<String>,
    /// The nodes, in order of joining.
    pub nodes: Vec<NodeView>,
    /// The names of the scenario's machines that have not joined the swarm.
    pub machines: Vec<String>,
    /// The services, in order of creation.
    pub services: Vec<ServiceView>,
    /// The network partitions, ordered by name.
    pub cuts: Vec<CutView>,
    /// What is wrong with the swarm right now, such as nodes that are down, with the remedies.
    pub notices: Vec<Notice>,
    /// The entries of `machines` whose engine is not running, because they were removed from the
    /// swarm while down.
    pub stopped_machines: Vec<String>,
}

/// A network partition: messages from some nodes do not reach others.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CutView {
    /// The numbers of the nodes on one side.
    pub from: Vec<u32>,
    /// The numbers of the nodes on the other side. Absent if that is all other nodes.
    pub to: Option<Vec<u32>>,
    /// Whether messages in the other direction are lost, too.
    pub is_both_ways: bool,
}

/// A node as the playground shows it: what the managers know of it, and the real state of its
/// machine.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[expect(clippy::struct_excessive_bools, reason = "independent faults")]
pub struct NodeView {
    /// The node's number, by which tasks refer to it.
    pub id: u32,
    /// The node's hostname.
    pub name: String,
    /// `manager` or `worker`.
    pub role: String,
    /// The node's manager status: `leader`, `reachable` or `unreachable`. Absent for workers.
    pub manager: Option<String>,
    /// The node's Raft state. Absent for nodes that are not Raft members.
    pub raft: Option<RaftView>,
    /// `active`, `pause` or `drain`.
    pub availability: String,
    /// The node's state as seen by the managers: `ready`, `down`, `unknown` or `disconnected`.
    pub state: String,
    /// The reason for the node's `state`. It is often empty.
    pub message: String,
    /// The node's address.
    pub address: String,
    /// Whether the node's engine really runs, whatever state the managers see.
    pub is_up: bool,
    /// Whether the machine is on. Without an engine its containers may still run.
    pub has_power: bool,
    /// Whether the node's processes are suspended.
    pub is_frozen: bool,
    /// Whether the node's overlay traffic is dropped.
    pub is_data_blocked: bool,
    /// The node's labels.
    pub labels: BTreeMap<String, String>,
    /// CPU in billionths of a core.
    pub cpu_nano: i64,
    /// CPU that is not reserved, in billionths of a core.
    pub cpu_free_nano: i64,
    /// Memory in bytes.
    pub memory_bytes: i64,
    /// Memory that is not reserved, in bytes.
    pub memory_free_bytes: i64,
    /// Whether the node's machine has left the swarm. The managers list it until it is removed.
    pub has_left: bool,
    /// The node's ID, if a node with this hostname has left the swarm. A machine that joins again
    /// has two nodes with one name, so commands may need the ID.
    pub id_text: Option<String>,
    /// The tasks that the managers see running although their containers have ended.
    pub dead_tasks: Vec<u32>,
    /// Whether the node's machine or its engine is starting.
    pub is_booting: bool,
}

/// The Raft state of a manager, from its own point of view.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RaftView {
    /// `leader`, `follower`, `candidate (1/3)`, `down`, `locked`; with `(frozen)` if its process
    /// does not run.
    pub role: String,
    /// The latest term that the manager knows.
    pub term: u64,
    /// The index of the last entry in the manager's log.
    pub last_index: u64,
    /// The highest index that the manager knows to be committed.
    pub commit: u64,
    /// The candidate the manager voted for in this term.
    pub vote: Option<String>,
    /// The leader, as far as the manager knows.
    pub leader: Option<String>,
    /// The other members that the manager considers reachable.
    pub reaches: Vec<String>,
}

/// The Raft state of the managers, by node number.
pub fn raft(context: &Context) -> BTreeMap<u32, RaftView> {
    let name = |node: NodeId| hostname(&context.store, node);
    let standings = context.raft.standings(context.now).map(|standing| {
        let view = RaftView {
            role: standing.role,
            term: standing.term,
            last_index: standing.last_index,
            commit: standing.commit,
            vote: standing.vote.map(name),
            leader: standing.leader.map(name),
            reaches: standing.reaches.into_iter().map(name).collect(),
        };
        (standing.host.0, view)
    });
    standings.collect_tree()
}

/// The Raft state of the managers as a table.
pub fn raft_table(context: &Context) -> String {
    let name = |node: NodeId| hostname(&context.store, node);
    context.raft.table(name, context.now)
}

/// Returns the hostname of a node, or `?` if it has been removed.
pub(super) fn hostname(store: &Store, node: NodeId) -> String {
    store.node(node).map_or("?", |it| it.hostname()).to_owned()
}

/// A service as the playground shows it: its main settings, its task counts and its last update.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ServiceView {
    /// The service's number, by which tasks refer to it.
    pub id: u32,
    /// The service's name.
    pub name: String,
    /// `replicated`, `global`, `replicated job` or `global job`.
    pub mode: String,
    /// The service's image, as given in its spec.
    pub image: String,
    /// The number of replicas. Absent for global services and jobs.
    pub replicas: Option<u64>,
    /// The number of the service's tasks that should run.
    pub wanted: u64,
    /// The number of wanted tasks that the managers see as running.
    pub running: u64,
    /// How many of the `running` tasks really run. The managers learn of the end of a container
    /// with a delay.
    pub alive: u64,
    /// The service's published ports: `8081→80/tcp`.
    pub ports: Vec<String>,
    /// The service's placement constraints.
    pub constraints: Vec<String>,
    /// The state of the service's last update: `updating`, `paused`, ... Absent if there was none.
    pub update: Option<String>,
    /// The status message of the service's last update.
    pub update_message: String,
}

/// The length of a row of [`task_rows`].
pub const TASK_ROW_LENGTH: u32 = 8;

/// The view of a simulation. Machines that have not joined the swarm come from `scenario`.
pub fn view(simulation: &Simulation, scenario: &ParsedScenario) -> View {
    View {
        nodes: node_view_inputs(simulation)
            .iter()
            .map(NodeViewInputs::view)
            .collect(),
        ..view_without_nodes(simulation, scenario)
    }
}

/// The view without its nodes.
pub(super) fn view_without_nodes(simulation: &Simulation, scenario: &ParsedScenario) -> View {
    let store = &simulation.swarm().kernel.store;
    let joined: BTreeSet<&str> = store.nodes().map(|node| node.hostname()).collect_tree();
    let machines = scenario
        .nodes
        .iter()
        .map(|setup| &setup.name)
        .filter(|name| !joined.contains(name.as_str()));

    View {
        title: scenario.title.clone(),
        description: scenario
            .description
            .as_ref()
            .map(|it| it.english().to_owned()),
        machines: machines.cloned().collect(),
        services: store
            .services()
            .map(|service| service_view(simulation, service))
            .collect(),
        nodes: Vec::new(),
        cuts: cuts(&simulation.swarm().kernel.network),
        notices: notices::of(simulation),
        stopped_machines: stopped_machines(simulation, scenario),
    }
}

pub(super) fn stopped_machines(simulation: &Simulation, scenario: &ParsedScenario) -> Vec<String> {
    let swarm = simulation.swarm();
    let is_down_and_removed =
        |node: NodeId| !swarm.is_up(node) && swarm.kernel.store.node(node).is_none();
    scenario
        .nodes
        .iter()
        .filter(|setup| {
            simulation
                .node_of(&setup.name)
                .is_some_and(is_down_and_removed)
        })
        .map(|setup| setup.name.clone())
        .collect()
}

pub(super) fn cuts(network: &HostNetwork) -> Vec<CutView> {
    let numbers = |side: &BTreeSet<NodeId>| side.iter().map(|node| node.0).collect();
    let cuts = network.partitions().map(|(_, partition)| CutView {
        from: numbers(&partition.from),
        to: partition.to.as_ref().map(numbers),
        is_both_ways: partition.is_both_ways,
    });
    cuts.collect()
}

/// The data behind a [`NodeView`]: quick to collect, and quick to compare with an earlier one.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "independent faults")]
pub(super) struct NodeViewInputs {
    pub(super) node: Arc<Node>,
    manager: Option<ManagerStatus>,
    raft: Option<RaftView>,
    is_up: bool,
    has_power: bool,
    is_frozen: bool,
    is_data_blocked: bool,
    is_booting: bool,
    has_left: bool,
    id_text: Option<String>,
    dead_tasks: Vec<u32>,
    /// CPU and memory that are free according to the scheduler.
    free: Option<ShownResources>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct ShownResources {
    cpu_nano: i64,
    memory_bytes: i64,
}

/// Returns the data behind each node's [`NodeView`], ordered by node number.
pub(super) fn node_view_inputs(simulation: &Simulation) -> Vec<NodeViewInputs> {
    let swarm = simulation.swarm();
    let mut raft = raft(&swarm.kernel);

    // A machine that leaves and rejoins has several nodes with one hostname. IDs tell them apart.
    let left_hostnames: Vec<&str> = swarm
        .kernel
        .store
        .nodes()
        .filter(|node| has_left(simulation, node))
        .map(|node| node.hostname())
        .collect();

    let nodes = swarm.kernel.store.nodes().map(|node| NodeViewInputs {
        is_booting: swarm.agent(node.id).is_some_and(Agent::is_booting),
        has_left: has_left(simulation, node),
        id_text: left_hostnames
            .contains(&node.hostname())
            .then(|| swarm.kernel.ids.text(node.id)),
        dead_tasks: dead_tasks(swarm, node.id),
        node: Arc::clone(node),
        manager: manager_status(&swarm.kernel, node),
        raft: raft.remove(&node.id.0),
        is_up: swarm.is_up(node.id),
        has_power: swarm.has_power(node.id),
        is_frozen: swarm.is_frozen(node.id),
        is_data_blocked: swarm.kernel.network.is_data_blocked(node.id),
        free: free_resources(swarm, node),
    });
    nodes.collect()
}

/// Whether the machine of a node has left the swarm: no engine runs as that node, and the machine
/// now is another node, or none.
pub(super) fn has_left(simulation: &Simulation, node: &Node) -> bool {
    !simulation.swarm().is_up(node.id) && simulation.node_of(node.hostname()) != Some(node.id)
}

/// Returns the tasks of a node that the managers see as running although their containers have
/// ended. A connected node soon reports such an end. So on a connected node, tasks that are being
/// shut down are skipped, and in a large swarm all tasks are, because checking them in every frame
/// is not worth the time.
fn dead_tasks(swarm: &Swarm, node: NodeId) -> Vec<u32> {
    const TASK_COUNT_MAX: usize = 1_000;

    let store = &swarm.kernel.store;
    let is_in_touch = swarm.kernel.network.partitions().next().is_none()
        && swarm.is_up(node)
        && !swarm.is_frozen(node)
        && swarm.has_session(node);
    if is_in_touch && store.task_count() > TASK_COUNT_MAX {
        return Vec::new();
    }

    let dead = store.tasks_of_node(node).filter(|task| {
        task.status.state == TaskState::Running
            && (task.is_wanted() || !is_in_touch)
            && !swarm.is_alive(task)
    });
    dead.map(|task| task.id.0).collect()
}

fn total_resources(node: &Node) -> Option<ShownResources> {
    let resources = node.description.as_ref()?.resources.as_ref()?;
    Some(ShownResources {
        cpu_nano: resources.cpu_nano,
        memory_bytes: resources.memory_bytes,
    })
}

/// Returns the CPU and memory of a node that no task has reserved.
fn free_resources(swarm: &Swarm, node: &Node) -> Option<ShownResources> {
    if let Some(scheduler) = swarm.leader.scheduler.as_ref()
        && let Some(info) = scheduler.view().node(node.id)
    {
        return Some(ShownResources {
            cpu_nano: info.available_cpu_nano,
            memory_bytes: info.available_memory_bytes,
        });
    }

    // Without a leader, there is no scheduler that tracks the reservations.
    let mut free = total_resources(node)?;
    let tasks = swarm.kernel.store.tasks_of_node(node.id);
    for task in tasks.filter(|task| task.status.state <= TaskState::Running) {
        let reserved = &task.spec.resources.reservations;
        free.cpu_nano = free.cpu_nano.saturating_sub(reserved.cpu_nano);
        free.memory_bytes = free.memory_bytes.saturating_sub(reserved.memory_bytes);
    }
    Some(free)
}

impl NodeViewInputs {
    pub(super) fn is_leader(&self) -> bool {
        self.manager == Some(ManagerStatus::Leader)
    }

    pub(super) fn view(&self) -> NodeView {
        let node = &self.node;
        let total = total_resources(node).unwrap_or_default();
        let free = self.free.unwrap_or(total);

        NodeView {
            id: node.id.0,
            name: node.hostname().to_owned(),
            role: node.role.to_string(),
            manager: self
                .manager
                .map(|status| status.as_str().to_ascii_lowercase()),
            raft: self.raft.clone(),
            availability: node.spec.availability.to_string(),
            state: node.status.state.to_string(),
            message: node.status.message.to_string(),
            address: node.status.addr.clone(),
            is_up: self.is_up,
            has_power: self.has_power,
            is_frozen: self.is_frozen,
            is_data_blocked: self.is_data_blocked,
            labels: node.spec.annotations.labels.clone(),
            cpu_nano: total.cpu_nano,
            cpu_free_nano: free.cpu_nano,
            memory_bytes: total.memory_bytes,
            memory_free_bytes: free.memory_bytes,
            is_booting: self.is_booting,
            has_left: self.has_left,
            id_text: self.id_text.clone(),
            dead_tasks: self.dead_tasks.clone(),
        }
    }
}

/// The task counts of a [`ServiceView`].
#[derive(Default)]
struct ShownTaskCounts {
    wanted: u64,
    /// The wanted tasks that the managers believe to run.
    running: u64,
    /// The `running` tasks that really run.
    alive: u64,
}

fn count_wanted_tasks(swarm: &Swarm, service: &Service) -> ShownTaskCounts {
    let mut counts = ShownTaskCounts::default();
    for task in swarm.kernel.store.tasks_of_service(service.id) {
        if task.desired_state > TaskState::Running {
            continue;
        }
        counts.wanted += 1;
        if task.status.state == TaskState::Running {
            counts.running += 1;
            if swarm.is_alive(task) {
                counts.alive += 1;
            }
        }
    }
    counts
}

fn service_view(simulation: &Simulation, service: &Service) -> ServiceView {
    let counts = count_wanted_tasks(simulation.swarm(), service);
    let ports = service.endpoint.iter().flat_map(|endpoint| &endpoint.ports);
    let update = service.update_status.as_ref();

    ServiceView {
        id: service.id.0,
        name: service.name().to_owned(),
        mode: service.spec.mode.as_str().to_owned(),
        image: service.spec.task.container.image.clone(),
        replicas: match service.spec.mode {
            ServiceMode::Replicated { replicas } => Some(replicas),
            _ => None,
        },
        wanted: counts.wanted,
        running: counts.running,
        alive: counts.alive,
        ports: ports.map(port_text).collect(),
        constraints: service.spec.task.placement.constraints.clone(),
        update: update.map(|status| status.state.to_string()),
        update_message: update.map_or_else(String::new, |status| status.message.to_string()),
    }
}

/// Writes a published port as in `8081→80/tcp`.
fn port_text(port: &PortConfig) -> String {
    let mode = match port.publish_mode {
        PublishMode::Host => " (host)",
        PublishMode::Ingress => "",
    };
    format!(
        "{}→{}/{}{mode}",
        port.published_port, port.target_port, port.protocol
    )
}

/// Each task as [`TASK_ROW_LENGTH`] numbers: its number, those of its service and its node plus 1
/// (0 for none), its slot, its state and its desired state (indexes in [`TaskState::ALL`]), the
/// time at which its state was observed in milliseconds, and 1 if it has an error.
pub fn task_rows(store: &Store) -> Vec<u32> {
    let saturated = |number: u64| u32::try_from(number).unwrap_or(u32::MAX);
    let state_index = |state: TaskState| {
        let index = TaskState::ALL.iter().position(|&it| it == state);
        index.map_or(0, |index| saturated(index as u64))
    };

    let row = |task: &Task| {
        [
            task.id.0,
            task.service_id.map_or(0, |id| id.0 + 1),
            task.node_id.map_or(0, |id| id.0 + 1),
            saturated(task.slot),
            state_index(task.status.state),
            state_index(task.desired_state),
            saturated(task.status.timestamp.as_nanos() / MILLISECOND),
            u32::from(!task.status.err.is_empty()),
        ]
    };

    let mut rows = Vec::with_capacity(store.task_count() * TASK_ROW_LENGTH as usize);
    for task in store.tasks() {
        rows.extend(row(task));
    }
    rows
}

/// The details of a task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TaskView {
    /// The task's number.
    pub id: u32,
    /// The task's id, as docker prints it.
    pub id_text: String,
    /// The task's name: `web.3`.
    pub name: String,
    /// The task's service.
    pub service: String,
    /// The task's image.
    pub image: String,
    /// The task's node, if it has one.
    pub node: Option<String>,
    /// The task's state.
    pub state: String,
    /// The task's desired state.
    pub desired: String,
    /// The task's status message.
    pub message: String,
    /// The task's error; empty if there is none.
    pub err: String,
    /// The exit code of the task's process, if that has ended.
    pub exit_code: Option<i32>,
    /// The time of the task's creation, in nanoseconds.
    pub created_at_ns: u64,
    /// The time at which the task's state was observed, in nanoseconds.
    pub since_ns: u64,
    /// Earlier tasks of the task's slot (of its node for a global service), the newest first.
    pub before: Vec<PredecessorView>,
}

/// An earlier task of the same slot or node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Predecessor"))]
pub struct PredecessorView {
    /// The task's number.
    pub id: u32,
    /// The task's node, if it had one.
    pub node: Option<String>,
    /// The task's last state.
    pub state: String,
    /// The task's error; empty if there was none.
    pub err: String,
}

/// The details of a task, if it exists at the current time.
pub fn task(simulation: &Simulation, id: TaskId) -> Option<TaskView> {
    let context = &simulation.swarm().kernel;
    let store = &context.store;
    let task = store.task(id)?;
    let service = task.service_id.and_then(|id| store.service(id));
    let exit_code = match &task.status.container {
        Some(container) if task.status.state > TaskState::Running => Some(container.exit_code),
        _ => None,
    };

    Some(TaskView {
        id: task.id.0,
        id_text: context.ids.text(task.id),
        name: store.task_name(task),
        service: service.map_or("", |it| it.name()).to_owned(),
        image: task.spec.container.image.clone(),
        node: hostname_of_task(store, task),
        state: task.status.state.to_string(),
        desired: task.desired_state.to_string(),
        message: task.status.message.to_string(),
        err: task.status.err.to_string(),
        exit_code,
        created_at_ns: task.meta.created_at.as_nanos(),
        since_ns: task.status.timestamp.as_nanos(),
        before: predecessors(store, task),
    })
}

/// Returns the earlier tasks of a task's slot, the newest first.
fn predecessors(store: &Store, task: &Task) -> Vec<PredecessorView> {
    let Some(service) = task.service_id else {
        return Vec::new();
    };

    let mut predecessors: Vec<_> = store
        .tasks_of_slot(service, task.slot_key())
        .filter(|other| other.id < task.id)
        .map(|other| PredecessorView {
            id: other.id.0,
            node: hostname_of_task(store, other),
            state: other.status.state.to_string(),
            err: other.status.err.to_string(),
        })
        .collect();
    predecessors.reverse();
    predecessors
}

fn hostname_of_task(store: &Store, task: &Task) -> Option<String> {
    Some(store.node(task.node_id?)?.hostname().to_owned())
}

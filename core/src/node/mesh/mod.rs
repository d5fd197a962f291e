//! The routing mesh: load-balances connections to published ports and virtual IPs.
//!
//! Upstream: moby `daemon/libnetwork/{service_common,service_linux}.go`,
//! `daemon/libnetwork/networkdb`, and the kernel's IPVS. Each node has its own backend table and
//! round-robin position for each service. It learns of changes on other nodes by gossip, with a
//! delay, so for a while it sends connections to containers that are gone. Tables are updated on
//! demand, so a swarm without connections costs nothing here.
//!
//! Not modelled: the second table that a service has while its ports change, and persistent
//! connections.

mod connect;
mod contacts;
mod names;
mod source;
mod standalone;
mod table;

pub use connect::{Asker, ConnectResult, Owner};
pub(crate) use contacts::Contacts;
pub use table::BackendTable;

use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _, StableSort as _};
use crate::base::ids::{NetworkId, NodeId, ServiceId, TaskId};
use crate::base::rng::Stream;
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::node::agent::{Agents, Container, Reception};
use crate::shell::Files;
use crate::state::context::Context;
use crate::state::model::{PortConfig, PortProtocol, PublishMode, Service};
use crate::state::network::HostNetwork;
use crate::state::registry::image_of;
use crate::state::store::Store;

/// Interval at which nodes pass on gossip.
const GOSSIP_PERIOD_NS: u64 = 200 * MILLISECOND;
/// Number of nodes that each node passes it on to.
const GOSSIP_REACH: usize = 4;
/// Time after which the backends of a silent node are removed.
const SILENCE_NS: u64 = 7 * SECOND;

/// The backend tables of all nodes.
#[derive(Clone, Debug, Default)]
pub struct Mesh {
    /// The index of each table in `tables`.
    numbers: BTreeMap<(NodeId, ServiceId, Side), u32>,
    tables: Vec<BackendTable>,
    /// Container files that were changed.
    files: BTreeMap<TaskId, Files>,
    /// The number of names that were resolved.
    questions: u64,
    pub(crate) contacts: Contacts,
}

/// What the mesh reads: the shared state, and the agents with their containers.
#[derive(Clone, Copy)]
pub(crate) struct MeshView<'s> {
    pub(crate) context: &'s Context,
    pub(crate) agents: &'s Agents,
}

impl<'s> MeshView<'s> {
    /// The container of a task, on its assigned node.
    pub(crate) fn container(self, task: TaskId) -> Option<&'s Container> {
        self.container_of(self.context.store.task(task)?)
    }

    /// The same for a task that was read from the store.
    #[inline]
    pub(crate) fn container_of(self, task: &crate::state::model::Task) -> Option<&'s Container> {
        self.agents.get(task.node_id?)?.container(task.id)
    }
}

/// The network as containers see it, for programs that open connections.
pub struct DataPlane<'s> {
    pub(crate) cluster: MeshView<'s>,
    pub(crate) mesh: &'s mut Mesh,
}

/// The address that a node load-balances.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Side {
    /// A published port.
    Ingress,
    /// The virtual IP of a service on this network.
    Inside(NetworkId),
}

impl Mesh {
    /// The index of a node's backend table for a service.
    pub(crate) fn number(&mut self, node: NodeId, service: ServiceId, side: Side) -> u32 {
        let next = u32::try_from(self.tables.len()).unwrap_or(u32::MAX);
        let number = *self.numbers.entry((node, service, side)).or_insert(next);
        if number == next {
            self.tables.push(BackendTable::default());
        }
        number
    }

    /// The table at an index.
    pub(crate) fn table(&mut self, number: u32) -> &mut BackendTable {
        &mut self.tables[number as usize]
    }

    /// The files of a task's container, if they were changed since it started.
    pub fn files(&self, task: TaskId) -> Option<&Files> {
        self.files.get(&task)
    }

    /// Frees the files of a container that was removed.
    pub(crate) fn forget_files(&mut self, task: TaskId) {
        self.files.remove(&task);
    }

    /// Replaces the files of a task's container.
    pub fn set_files(&mut self, task: TaskId, files: Files) {
        self.files.insert(task, files);
    }
}

/// A change to a backend table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum TableChange {
    Added,
    Closed,
    Removed,
}

/// When a node learns of a change, and of which task.
pub(crate) type GossipUpdate = (SimTime, TableChange, TaskId);

/// A task as a potential backend.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct BackendCandidate {
    pub(crate) task: TaskId,
    pub(crate) node: NodeId,
    /// Whether its node has power.
    pub(crate) is_up: bool,
    /// When it starts to receive connections, if ever.
    serves_at: Option<SimTime>,
    /// When it stops receiving new ones.
    leaves_at: Option<SimTime>,
    /// When its process accepts connections.
    pub(crate) reception: Reception,
}

/// A published port with its protocol.
pub(crate) type MeshPort = (u32, PortProtocol);

/// The target port of a published port.
pub(crate) fn target_port(
    ports: &[PortConfig],
    (published, protocol): MeshPort,
    mode: PublishMode,
) -> Option<u32> {
    let mut ports = ports.iter();
    let found = ports.find(|own| {
        own.publish_mode == mode && own.protocol == protocol && own.published_port == published
    });
    found.map(|own| own.target_port)
}

/// The target port of a port that a service publishes.
pub(crate) fn published_by(service: &Service, port: MeshPort, mode: PublishMode) -> Option<u32> {
    target_port(&service.endpoint.as_ref()?.ports, port, mode)
}

/// The service that publishes an ingress port, and the target port.
pub(crate) fn published(store: &Store, port: MeshPort) -> Option<(ServiceId, u32)> {
    let mut services = store.services();
    services.find_map(|service| {
        let target = published_by(service, port, PublishMode::Ingress)?;
        Some((service.id, target))
    })
}

/// The tasks of a service whose processes have been started, in order of creation.
pub(crate) fn facts_of(
    cluster: MeshView<'_>,
    service: ServiceId,
) -> impl Iterator<Item = BackendCandidate> {
    let tasks = cluster.context.store.tasks_of_service(service);
    tasks.filter_map(move |task| {
        let node = task.node_id?;
        let container = cluster.container(task.id)?;
        let image = image_of(&cluster.context.settings, &task.spec);
        Some(BackendCandidate {
            task: task.id,
            node,
            is_up: cluster.agents.has_power(node),
            serves_at: container.serves_from(),
            leaves_at: container.leaves_at,
            reception: container.reception(image.map(|image| &image.serving))?,
        })
    })
}

/// The gossip delay of each task's changes to one node, computed on demand.
#[derive(Clone, Debug, Default)]
pub(crate) struct Delays(BTreeMap<TaskId, u64>);

/// The changes to a service's backends as a node learns of them, in order of time.
pub(crate) fn news_of(
    facts: &[BackendCandidate],
    at: NodeId,
    nodes: usize,
    seed: u64,
    network: &HostNetwork,
    delays: &mut Delays,
) -> Vec<GossipUpdate> {
    let mut news = Vec::new();
    for fact in facts {
        let Some(serves_at) = fact.serves_at else {
            continue;
        };
        let (task, is_far) = (fact.task, fact.node != at);
        let delay_ns = if is_far {
            *delays
                .0
                .entry(task)
                .or_insert_with(|| gossip_ns(seed, nodes, at, task))
        } else {
            0
        };
        // Gossip does not cross a partition; in the end, the other side is considered dead.
        let cut_at = network.cut_since(at, fact.node);
        let mut hear = |when: SimTime, what| {
            let heard_at = when + delay_ns;
            if cut_at.is_none_or(|cut_at| heard_at <= cut_at) {
                news.push((heard_at, what, task));
            }
        };
        hear(serves_at, TableChange::Added);
        if let Some(leaves_at) = fact.leaves_at {
            hear(leaves_at, TableChange::Closed);
        }
        let ends_at = fact.reception.ends_at;
        let is_silent = is_far && !fact.is_up;
        if ends_at < SimTime::MAX && !is_silent {
            hear(ends_at, TableChange::Removed);
        }
        let silent_since = [cut_at, is_silent.then_some(ends_at)].into_iter().flatten();
        if let Some(since) = silent_since.min() {
            news.push((since + SILENCE_NS, TableChange::Removed, task));
        }
    }
    news.order();
    news
}

/// The random gossip delay: up to one interval per hop.
fn gossip_ns(seed: u64, nodes: usize, at: NodeId, task: TaskId) -> u64 {
    let mut stream = Stream::new(seed, &format!("gossip of task {} to node {}", task.0, at.0));
    let mut reached = 1;
    let mut delay_ns = 0;
    while reached < nodes {
        reached *= GOSSIP_REACH;
        delay_ns += stream.below(GOSSIP_PERIOD_NS);
    }
    delay_ns
}

/// The changes to a service's backends as a node learns of them, computed from scratch.
fn news_at(cluster: MeshView<'_>, at: NodeId, service: ServiceId) -> Vec<GossipUpdate> {
    let facts: Vec<BackendCandidate> = facts_of(cluster, service).collect();
    let context = cluster.context;
    news_of(
        &facts,
        at,
        context.store.node_count(),
        context.settings.seed,
        &context.network,
        &mut Delays::default(),
    )
}

/// Whether a node knows a task and has not learned of its removal.
fn is_known(news: &[GossipUpdate], task: TaskId, now: SimTime) -> bool {
    let past = news.iter().filter(|(at, ..)| *at <= now);
    let mut own = past.filter(|(_, _, other)| *other == task).peekable();
    own.peek().is_some() && own.all(|(_, what, _)| *what != TableChange::Removed)
}

/// Updates a table with all changes so far. Backends without any known changes are removed.
pub(crate) fn refresh(table: &mut BackendTable, news: &[GossipUpdate], now: SimTime) {
    let past = || news.iter().filter(|(at, ..)| *at <= now);
    let gone: BTreeSet<TaskId> = past()
        .filter(|(_, what, _)| *what == TableChange::Removed)
        .map(|&(.., task)| task)
        .collect_tree();
    let known: BTreeSet<TaskId> = news.iter().map(|&(.., task)| task).collect_tree();
    let forgotten: Vec<TaskId> = table.tasks().filter(|task| !known.contains(task)).collect();
    for task in forgotten {
        table.remove(task);
    }
    for &(_, what, task) in past() {
        match what {
            TableChange::Added if !gone.contains(&task) => table.add(task),
            TableChange::Added => {}
            TableChange::Closed => table.close(task),
            TableChange::Removed => table.remove(task),
        }
    }
}

//! The allocator: assigns subnets, ports and addresses.
//!
//! Upstream: `manager/allocator/network.go`. Networks get subnets; services get published ports and
//! virtual IPs; nodes get a load balancer address in each of their networks; new tasks get
//! addresses and become PENDING. Assignments are in the store, but the position of the next free
//! address is only in memory, so a new leader starts at the lowest free one.
//!
//! Where upstream iterates over Go maps, tasks are processed by slot and ID. Not modelled: plugins,
//! and containers that are attached to a network without being tasks.

mod addresses;
mod ports;
mod ranges;
mod serial;
mod service;
mod waiting;

use std::sync::Arc;

use addresses::Addresses;
use ports::Ports;
use waiting::{AllocationFailure, AllocationObstacle, FailedAllocation, ServiceAtVersion, Waiting};

use crate::base::collections::{BTreeSet, CopyOnWrite, FlatMap, FlatSet, StableSort as _};
use crate::base::ids::{NetworkId, NodeId, ServiceId, TaskId};
use crate::base::time::{MINUTE, SimTime};
use crate::state::context::Context;
use crate::state::model::{
    Endpoint, Network, NetworkAttachment, Node, Service, Task, TaskSpec, TaskState, Text,
};
use crate::state::store::{Change, Delta, Store, Transaction};

const MESSAGE_PENDING: Text = Text::constant("pending task scheduling");

/// Interval after which failed allocations are retried even if nothing was freed.
const RETRY_INTERVAL_NS: u64 = 5 * MINUTE;

/// The leader's allocator.
#[derive(Clone, Debug)]
pub struct Allocator {
    addresses: Addresses,
    ports: Ports,
    /// The ingress network.
    ingress: Option<NetworkId>,
    /// Networks by ID text, which specs may use instead of names.
    networks_by_text: CopyOnWrite<FlatMap<String, NetworkId>>,
    /// Changes since the last commit.
    work: Vec<Work>,
    /// Tasks waiting for allocation.
    waiting: Waiting,
    /// Tasks with addresses that have to be freed later.
    holders: BTreeSet<TaskId>,
    unallocated_networks: FlatSet<NetworkId>,
    unallocated_services: FlatSet<ServiceId>,
    /// Something was freed, so failed allocations may now succeed.
    has_freed: bool,
    /// A task is new, or something was allocated or freed that tasks may be waiting for.
    should_try_tasks: bool,
    last_retry: SimTime,
}

/// Work for the next commit.
#[derive(Clone, Debug)]
enum Work {
    NetworkCreated(NetworkId),
    NetworkGone(NetworkId),
    Service(ServiceId),
    ServiceGone(Arc<Service>),
    Node(NodeId),
    NodeGone(Arc<Node>),
}

impl Allocator {
    /// Takes over the cluster in the store. Called when a leader starts.
    pub fn start(context: &mut Context) -> Self {
        let mut allocator = Self {
            addresses: Addresses::new(&context.store.cluster().founding),
            ports: Ports::default(),
            ingress: None,
            networks_by_text: CopyOnWrite::default(),
            work: Vec::new(),
            waiting: Waiting::default(),
            holders: BTreeSet::new(),
            unallocated_networks: FlatSet::new(),
            unallocated_services: FlatSet::new(),
            has_freed: false,
            should_try_tasks: true,
            last_retry: context.now,
        };
        allocator.restore(context);
        allocator.on_commit(context);
        allocator
    }

    /// Restores existing allocations from the store and notes what is missing. The ingress network
    /// comes first.
    fn restore(&mut self, context: &Context) {
        let store = &context.store;
        let mut networks: Vec<&Arc<Network>> = store.networks().collect();
        networks.order_by_key(|network| (!network.spec.ingress, network.id));
        for network in networks {
            self.register_network(context, network);
            let was_allocated = !network.driver_state_name.is_empty();
            if was_allocated {
                // This reserves what the network has, so there is nothing new to store.
                self.addresses.allocate(network);
            } else {
                self.work.push(Work::NetworkCreated(network.id));
            }
        }

        for node in store.nodes() {
            self.reserve_attachments(&node.attachments);
            self.work.push(Work::Node(node.id));
        }

        for service in store.services() {
            if let Some(endpoint) = &service.endpoint {
                self.reserve_endpoint(endpoint);
            }
            self.work.push(Work::Service(service.id));
        }

        for task in store.tasks() {
            if task.status.state == TaskState::New {
                self.waiting.insert(task);
            } else if task.status.state <= TaskState::Running && !task.networks.is_empty() {
                self.reserve_attachments(&task.networks);
                self.holders.insert(task.id);
            }
        }
    }

    /// Makes a network known to the specs that name it, and lets all waiting tasks try again.
    fn register_network(&mut self, context: &Context, network: &Network) {
        let text = context.ids.text(network.id);
        self.networks_by_text.insert(text, network.id);
        self.waiting.retry_all();
        if network.spec.ingress {
            self.ingress = Some(network.id);
        }
    }

    fn reserve_endpoint(&mut self, endpoint: &Endpoint) {
        self.ports.restore(&endpoint.ports);
        for vip in &endpoint.virtual_ips {
            if let Some(address) = vip.address {
                self.addresses.take(vip.network, address);
            }
        }
    }

    fn reserve_attachments(&mut self, attachments: &[NetworkAttachment]) {
        for attachment in attachments {
            if let Some(address) = attachment.address {
                self.addresses.take(attachment.network.id, address);
            }
        }
    }

    fn free_attachments(&mut self, attachments: &[NetworkAttachment]) {
        for attachment in attachments {
            if let Some(address) = attachment.address {
                self.addresses.free(attachment.network.id, address);
                self.has_freed = true;
            }
        }
    }

    /// Handles a change in the store.
    #[inline]
    pub(crate) fn on_change(&mut self, change: &Change) {
        match change {
            Change::Task(delta) => self.on_task(delta),
            Change::Cluster(delta) => self.addresses.set_pools(&delta.object().founding),
            Change::Network(Delta::Created(network)) => {
                self.work.push(Work::NetworkCreated(network.id));
            }
            Change::Network(Delta::Deleted(network)) => {
                self.work.push(Work::NetworkGone(network.id));
            }
            Change::Service(Delta::Deleted(service)) => {
                self.work.push(Work::ServiceGone(Arc::clone(service)));
            }
            Change::Service(delta) => self.work.push(Work::Service(delta.object().id)),
            Change::Node(Delta::Created(node)) => self.work.push(Work::Node(node.id)),
            Change::Node(Delta::Deleted(node)) => {
                self.work.push(Work::NodeGone(Arc::clone(node)));
            }
            _ => {}
        }
    }

    /// Frees the addresses of a task that has ended or was deleted, and queues a new task for
    /// allocation.
    fn on_task(&mut self, delta: &Delta<Task>) {
        let task = delta.object();
        let is_over = task.status.state > TaskState::Running;
        if is_over || delta.present().is_none() {
            self.waiting.remove(task);
            if self.holders.remove(&task.id) {
                self.free_attachments(&task.networks);
                self.queue_node_of(task);
            }
            return;
        }

        if task.status.state == TaskState::New {
            self.waiting.insert(task);
            self.should_try_tasks = true;
        }

        // A node gets a load balancer address in a network with its first task there.
        let has_new_node_or_networks = delta.before().is_none_or(|before| {
            before.node_id != task.node_id || before.networks.len() != task.networks.len()
        });
        if has_new_node_or_networks {
            self.queue_node_of(task);
        }
    }

    /// Lets the next commit check the load balancer addresses of a task's node, if they can depend
    /// on the task.
    fn queue_node_of(&mut self, task: &Task) {
        if let Some(node) = task.node_id
            && self.is_on_user_network(task)
        {
            self.work.push(Work::Node(node));
        }
    }

    /// Whether a task has an address in a network other than the ingress network.
    fn is_on_user_network(&self, task: &Task) -> bool {
        task.networks.iter().any(|attachment| {
            let id = attachment.network.id;
            Some(id) != self.ingress && self.addresses.gives_in(id)
        })
    }

    /// Handles the end of a transaction.
    pub(crate) fn on_commit(&mut self, context: &mut Context) {
        for work in std::mem::take(&mut self.work) {
            match work {
                Work::NetworkCreated(id) => self.allocate_network(context, id),
                Work::NetworkGone(id) => self.free_network(context, id),
                Work::Service(id) => self.allocate_service(context, id),
                Work::ServiceGone(service) => self.free_service(&service),
                Work::Node(id) => self.allocate_node(context, id),
                Work::NodeGone(node) => self.free_attachments(&node.attachments),
            }
        }

        self.allocate_tasks(context);
        self.retry_unallocated(context);

        // The waiting tasks can use what was freed at the next commit.
        if std::mem::take(&mut self.has_freed) {
            self.should_try_tasks = true;
        }
    }

    /// Tries again the networks and services that could not be allocated, if something was freed or
    /// the retry interval is over.
    fn retry_unallocated(&mut self, context: &mut Context) {
        let has_failed =
            !self.unallocated_networks.is_empty() || !self.unallocated_services.is_empty();
        let is_due = self.has_freed || context.now.since(self.last_retry) > RETRY_INTERVAL_NS;
        if !has_failed || !is_due {
            return;
        }

        self.last_retry = context.now;
        for id in std::mem::take(&mut self.unallocated_networks) {
            self.allocate_network(context, id);
        }
        for id in std::mem::take(&mut self.unallocated_services) {
            self.allocate_service(context, id);
        }
    }

    fn free_network(&mut self, context: &Context, id: NetworkId) {
        self.addresses.free_network(id);
        self.unallocated_networks.remove(&id);
        self.networks_by_text.remove(&context.ids.text(id));
        self.waiting.retry_all();
        self.has_freed = true;
        if self.ingress == Some(id) {
            self.ingress = None;
        }
    }

    /// Allocates the subnets of a network and stores them, or notes the network for a retry. A new
    /// ingress network also gives each node an address.
    fn allocate_network(&mut self, context: &mut Context, id: NetworkId) {
        let Some(network) = context.store.network(id).cloned() else {
            return;
        };
        self.register_network(context, &network);
        if self.addresses.is_allocated(id) {
            return;
        }

        let Some(state) = self.addresses.allocate(&network) else {
            self.unallocated_networks.insert(id);
            return;
        };

        self.should_try_tasks = true;
        write(context, |tx| {
            tx.update_network(id, |network| {
                network.driver_state_name = network.driver().to_owned();
                network.driver_state_options = state.options;
                network.ipam = state.ipam;
            });
        });

        if network.spec.ingress {
            // All nodes are part of the ingress network.
            let nodes: Vec<NodeId> = context.store.nodes().map(|node| node.id).collect();
            for node in nodes {
                self.allocate_node(context, node);
            }
        }
    }

    /// Assigns load balancer addresses to a node, and frees those in networks where it has no tasks
    /// left.
    fn allocate_node(&mut self, context: &mut Context, id: NodeId) {
        let Some(node) = context.store.node(id) else {
            return;
        };
        let wanted = self.networks_of_node(&context.store, id);
        let distinct: FlatSet<NetworkId> = wanted.iter().copied().collect();
        let is_up_to_date = distinct.len() == node.attachments.len()
            && node
                .attachments
                .iter()
                .all(|it| distinct.contains(&it.network.id));
        if is_up_to_date {
            return;
        }

        // Keep the attachments that are still wanted, and cross their networks off.
        let mut missing = distinct;
        let mut attachments = Vec::with_capacity(missing.len());
        for attachment in &node.attachments {
            if missing.remove(&attachment.network.id) {
                attachments.push(attachment.clone());
            } else {
                self.free_attachments(std::slice::from_ref(attachment));
            }
        }

        // Attach the node to each missing network once, in the order of `wanted`.
        for network_id in wanted {
            // Without a free address the node is left out of the network until the next change of
            // the node.
            if missing.remove(&network_id)
                && let Some(network) = context.store.network(network_id)
                && let Some(address) = self.addresses.give(network_id)
            {
                attachments.push(NetworkAttachment {
                    address: Some(address),
                    ..NetworkAttachment::new(Arc::clone(network))
                });
            }
        }

        if attachments != node.attachments {
            write(context, |tx| {
                tx.update_node(id, |node| node.attachments = attachments);
            });
        }
    }

    /// The networks in which a node needs a load balancer address: those of its tasks that have not
    /// ended, then the ingress network. A network is listed once for each task.
    fn networks_of_node(&self, store: &Store, node: NodeId) -> Vec<NetworkId> {
        let has_addresses = |id| store.network(id).is_some() && self.addresses.gives_in(id);

        let mut networks = Vec::new();
        for task in store.tasks_of_node(node) {
            if task.status.state > TaskState::Running {
                continue;
            }
            for attachment in &task.networks {
                let id = attachment.network.id;
                if Some(id) != self.ingress && has_addresses(id) {
                    networks.push(id);
                }
            }
        }
        if let Some(ingress) = self.ingress
            && has_addresses(ingress)
        {
            networks.push(ingress);
        }
        networks
    }

    /// Allocates the waiting tasks whose obstacle may be gone. Tasks that fail go on waiting.
    fn allocate_tasks(&mut self, context: &mut Context) {
        if self.waiting.is_empty() || !self.should_try_tasks {
            return;
        }
        self.should_try_tasks = false;

        // The list is taken out because `skipped` borrows it while the allocator changes.
        let mut waiting = std::mem::take(&mut self.waiting);
        let unblocked = waiting.take_unblocked(&context.store, &self.addresses);
        // Upstream also tries the blocked tasks, and each such attempt moves the next free address.
        // Only that effect is applied here, at the same point in the order.
        let mut skipped = waiting.skipped_attempts();
        let mut failed = Vec::new();
        let mut last_failure = None;

        let mut batch = context.store.batch(context.now);
        for &key in &unblocked {
            batch.update(|tx| {
                let Some(task) = tx.store().task(key.task) else {
                    return;
                };
                if task.status.state != TaskState::New {
                    return;
                }

                skipped.apply_before(&mut self.addresses, key);
                match self.attempt_task(tx.store(), task, &mut last_failure) {
                    Ok(allocation) => self.make_pending(tx, key.task, allocation),
                    Err(failure) => failed.push(FailedAllocation { key, failure }),
                }
            });
        }
        batch.commit();

        skipped.apply_remaining(&mut self.addresses);
        waiting.put_back(failed);
        self.waiting = waiting;
    }

    /// Allocates a task like [`Self::allocate_task`], with a shortcut: nothing is freed during a
    /// batch, so a task with the spec of the last one that failed fails in the same way.
    fn attempt_task(
        &mut self,
        store: &Store,
        task: &Task,
        last_failure: &mut Option<BlockedSpec>,
    ) -> Result<TaskAllocation, AllocationFailure> {
        if let Some(BlockedSpec { spec, obstacle }) = &*last_failure
            && Arc::ptr_eq(spec, &task.spec)
            && obstacle.service_id() == task.service_id
        {
            let is_same_obstacle = obstacle.repeat(&mut self.addresses, 1);
            return Err(if is_same_obstacle {
                AllocationFailure::Blocked(obstacle.clone())
            } else {
                AllocationFailure::Transient
            });
        }

        let result = self.allocate_task(store, task);
        if let Err(failure) = &result {
            *last_failure = match failure {
                AllocationFailure::Blocked(obstacle) => Some(BlockedSpec {
                    spec: Arc::clone(&task.spec),
                    obstacle: obstacle.clone(),
                }),
                AllocationFailure::Transient => None,
            };
        }
        result
    }

    /// Writes the allocation of a task, and so passes the task on to the scheduler.
    fn make_pending(&mut self, tx: &mut Transaction<'_>, id: TaskId, allocation: TaskAllocation) {
        let TaskAllocation { endpoint, networks } = allocation;
        if !networks.is_empty() {
            self.holders.insert(id);
        }

        let now = tx.now();
        tx.update_task(id, |task| {
            if endpoint.is_some() {
                task.endpoint = endpoint;
            }
            task.networks = networks;
            task.status.state = TaskState::Pending;
            task.status.message = MESSAGE_PENDING;
            task.status.timestamp = now;
        });
    }

    /// Gives a task the endpoint of its service and an address in each of its networks. The task is
    /// blocked if the service or a network is not allocated yet, or if a network is full.
    fn allocate_task(
        &mut self,
        store: &Store,
        task: &Task,
    ) -> Result<TaskAllocation, AllocationFailure> {
        let service = task.service_id.and_then(|id| store.service(id));
        // The service may be deleted before its tasks.
        if task.service_id.is_some() && service.is_none() {
            return Err(AllocationFailure::Transient);
        }

        let not_allocated = || AllocationObstacle {
            service: service.map(|service| ServiceAtVersion {
                id: service.id,
                version: service.meta.version,
            }),
            full: None,
            before: Vec::new(),
        };
        if service.is_some_and(|service| !self.is_service_allocated(service)) {
            return Err(AllocationFailure::Blocked(not_allocated()));
        }
        let Some(networks) = self.networks_of(store, service, task) else {
            return Err(AllocationFailure::Blocked(not_allocated()));
        };

        match self.allocate_attachments(networks) {
            Ok(networks) => Ok(TaskAllocation {
                endpoint: service.and_then(|service| service.endpoint.clone()),
                networks,
            }),
            Err(Full { network, before }) if self.addresses.is_full(network) => {
                Err(AllocationFailure::Blocked(AllocationObstacle {
                    full: Some(network),
                    before,
                    ..not_allocated()
                }))
            }
            // The task itself had taken the network's last address, which is free again.
            Err(_) => Err(AllocationFailure::Transient),
        }
    }

    /// Assigns an address in each network, or in none.
    fn allocate_attachments(
        &mut self,
        mut networks: Vec<NetworkAttachment>,
    ) -> Result<Vec<NetworkAttachment>, Full> {
        for index in 0..networks.len() {
            let id = networks[index].network.id;
            if !self.addresses.gives_in(id) {
                continue;
            }
            let Some(address) = self.addresses.give(id) else {
                let before = self.take_back(&networks);
                return Err(Full {
                    network: id,
                    before,
                });
            };
            networks[index].address = Some(address);
        }
        Ok(networks)
    }

    /// Frees the addresses of an attempt that has failed, and returns their networks.
    fn take_back(&mut self, attachments: &[NetworkAttachment]) -> Vec<NetworkId> {
        let mut networks = Vec::new();
        for attachment in attachments {
            if let Some(address) = attachment.address {
                self.addresses.free(attachment.network.id, address);
                networks.push(attachment.network.id);
            }
        }
        networks
    }
}

/// What is allocated for a task.
struct TaskAllocation {
    endpoint: Option<Arc<Endpoint>>,
    networks: Vec<NetworkAttachment>,
}

/// A spec whose tasks cannot be allocated, and why.
struct BlockedSpec {
    spec: Arc<TaskSpec>,
    obstacle: AllocationObstacle,
}

/// A network without a free address.
struct Full {
    network: NetworkId,
    /// The networks in which the task had got an address before.
    before: Vec<NetworkId>,
}

/// Runs one transaction.
fn write(context: &mut Context, write: impl FnOnce(&mut Transaction<'_>)) {
    let Ok(()) = context.store.update(context.now, |tx| {
        write(tx);
        Ok::<_, std::convert::Infallible>(())
    });
}

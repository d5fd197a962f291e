//! The endpoints that engines have announced: a row for each task with an overlay network or a
//! published port.
//!
//! Upstream: moby `daemon/libnetwork/service_common.go`. A row has the ports and networks that its
//! task was created with. It does not depend on the store, and it outlives its container for as
//! long as a node may still list it.

use std::sync::Arc;

use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::{MINUTE, SimTime};
use crate::state::model::{Endpoint, PortConfig, PortProtocol, PublishMode, Service, Task};
use crate::state::network::Absences;
use crate::state::store::Store;

/// After this time, every engine that runs has learnt that a container is gone.
const LINGER_NS: u64 = MINUTE;
/// Rows are not swept before this many have been released.
const SWEEP_COUNT_MIN: usize = 64;

/// The life of a container that its agent no longer has.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_field_names, reason = "times end in `at`")]
pub(crate) struct EndpointTimes {
    pub(crate) started_at: SimTime,
    pub(crate) serves_at: Option<SimTime>,
    pub(crate) leaves_at: Option<SimTime>,
    pub(crate) ends_at: SimTime,
}

/// A task as its node received it.
#[derive(Clone, Debug)]
pub(crate) struct EndpointRow {
    pub(crate) task: Arc<Task>,
    pub(crate) ports: Arc<RowPorts>,
    pub(crate) node: NodeId,
    pub(crate) past: Option<EndpointTimes>,
    /// Whether its agent still has the task.
    pub(crate) is_held: bool,
}

impl EndpointRow {
    /// Whether the tables of a node may still depend on this row. `service` is `None` if it has
    /// been removed. `frozen_at` has the times at which nodes stopped updating their tables.
    fn is_needed(
        &self,
        service: Option<&Arc<Service>>,
        frozen_at: &[SimTime],
        now: SimTime,
    ) -> bool {
        if self.is_held {
            return true;
        }
        let Some(past) = self.past else {
            return false;
        };

        let listed = past.started_at..past.ends_at + LINGER_NS;
        if now < listed.end || frozen_at.iter().any(|at| listed.contains(at)) {
            return true;
        }

        // A row with other ports may be why a node has not set up the later ones.
        service.is_some_and(|service| !self.has_ingress_ports_of(service.endpoint.as_deref()))
    }

    fn has_ingress_ports_of(&self, endpoint: Option<&Endpoint>) -> bool {
        ingress_ports(self.task.endpoint.as_deref()).eq(ingress_ports(endpoint))
    }
}

/// The published ports of a task, in a form that stays fast for thousands of them.
#[derive(Debug)]
pub(crate) struct RowPorts {
    /// By published port.
    sorted: Vec<PortConfig>,
    /// The first task of the service with the same ports on the routing mesh. It stands for all
    /// such tasks.
    pub(crate) binding: TaskId,
}

impl RowPorts {
    /// Returns the ports of a task that joins `rows`, shared with an earlier row if possible.
    fn for_task(task: &Task, rows: &FlatMap<TaskId, EndpointRow>) -> Arc<Self> {
        let ports = task.endpoint.as_ref().map(|it| &it.ports);
        let same_ingress = rows
            .values()
            .rev()
            .find(|row| row.has_ingress_ports_of(task.endpoint.as_deref()));
        if let Some(row) = same_ingress
            && row.task.endpoint.as_ref().map(|it| &it.ports) == ports
        {
            return Arc::clone(&row.ports);
        }

        let mut sorted = ports.cloned().unwrap_or_default();
        sorted.order_by_key(|it| it.published_port);
        let binding = same_ingress.map_or(task.id, |row| row.ports.binding);
        Arc::new(Self { sorted, binding })
    }

    /// Returns the ports that are published with this number, in any protocol and mode.
    pub(crate) fn published_as(&self, port: u32) -> &[PortConfig] {
        let start = |port| self.sorted.partition_point(|it| it.published_port < port);
        &self.sorted[start(port)..start(port.saturating_add(1))]
    }
}

/// The rows of a service, which may have been removed.
#[derive(Clone, Debug, Default)]
pub(crate) struct ServiceEndpoints {
    pub(crate) name: String,
    /// The swarm in which it was created, by its lane in the event queue.
    pub(crate) lane: u32,
    /// Every port that one of its tasks has published.
    pub(crate) ports: FlatSet<(u32, PortProtocol)>,
    pub(crate) rows: FlatMap<TaskId, EndpointRow>,
}

impl ServiceEndpoints {
    /// Marks the row of a task as held by its agent, and adds the row if there is none.
    fn hold_row(&mut self, store: &Store, node: NodeId, task: &Task) {
        if let Some(row) = self.rows.get_mut(&task.id) {
            row.is_held = true;
            return;
        }

        // Sharing the stored task saves a copy.
        let task = match store.task(task.id) {
            Some(stored) => Arc::clone(stored),
            None => Arc::new(task.clone()),
        };
        let row = EndpointRow {
            ports: RowPorts::for_task(&task, &self.rows),
            task,
            node,
            past: None,
            is_held: true,
        };
        self.rows.insert(row.task.id, row);
    }
}

/// The rows of all services.
#[derive(Clone, Debug, Default)]
pub(crate) struct Endpoints {
    /// Shared, so that a fork only copies the services that it changes.
    services: FlatMap<ServiceId, Arc<ServiceEndpoints>>,
    /// How many more rows are released before the next sweep.
    sweep_in: usize,
}

/// The ports that the routing mesh publishes for an endpoint.
pub(crate) fn ingress_ports(endpoint: Option<&Endpoint>) -> impl Iterator<Item = &PortConfig> {
    let ports = endpoint.into_iter().flat_map(|it| &it.ports);
    ports.filter(|port| port.publish_mode == PublishMode::Ingress)
}

impl Endpoints {
    pub(crate) fn of(&self, service: ServiceId) -> Option<&ServiceEndpoints> {
        self.services.get(&service).map(|it| &**it)
    }

    /// The name of a service, which may have been removed.
    pub(crate) fn name<'s>(&'s self, store: &'s Store, service: ServiceId) -> Option<&'s str> {
        let stored = store.service(service).map(|it| it.name());
        stored.or_else(|| Some(self.of(service)?.name.as_str()))
    }

    /// The services, oldest first.
    pub(crate) fn services(
        &self,
    ) -> impl DoubleEndedIterator<Item = (ServiceId, &ServiceEndpoints)> {
        self.services.iter().map(|(&id, it)| (id, &**it))
    }

    /// Notes that a node has received a task.
    pub(crate) fn hold(&mut self, store: &Store, lane: u32, node: NodeId, task: &Task) {
        let ports = || task.endpoint.iter().flat_map(|it| &it.ports);
        let is_reachable = task.has_overlay_address() || ports().next().is_some();
        if !is_reachable {
            return;
        }
        let Some(id) = task.service_id else {
            return;
        };

        let service = Arc::make_mut(self.services.entry(id).or_default());
        // A new entry has no name yet. It gets a copy, since it may outlive the stored service.
        if service.name.is_empty()
            && let Some(stored) = store.service(id)
        {
            stored.name().clone_into(&mut service.name);
            service.lane = lane;
        }
        service
            .ports
            .extend(ports().map(|it| (it.published_port, it.protocol)));

        service.hold_row(store, node, task);
    }

    /// Notes that a node no longer has the container of a task. Returns whether it is time to
    /// [sweep](Self::sweep).
    pub(crate) fn release(
        &mut self,
        service: ServiceId,
        task: TaskId,
        past: Option<EndpointTimes>,
    ) -> bool {
        let service = self.services.get_mut(&service);
        let Some(row) = service.and_then(|it| Arc::make_mut(it).rows.get_mut(&task)) else {
            return false;
        };
        row.is_held = false;
        row.past = past.or(row.past);

        self.sweep_in = self.sweep_in.saturating_sub(1);
        self.sweep_in == 0
    }

    /// Drops the rows that no table depends on any more.
    pub(crate) fn sweep(&mut self, store: &Store, absences: &Absences, now: SimTime) {
        // A node whose engine does not gossip keeps the tables that it had when it fell silent.
        let frozen_at: Vec<SimTime> = absences
            .latest()
            .filter(|absence| absence.wiped_at > now && absence.back_at + LINGER_NS > now)
            .map(|absence| absence.from)
            .collect();

        let mut kept_count = 0;
        self.services.retain(|&id, service| {
            let stored = store.service(id);
            let is_needed = |row: &EndpointRow| row.is_needed(stored, &frozen_at, now);
            if !service.rows.values().all(is_needed) {
                Arc::make_mut(service).rows.retain(|_, row| is_needed(row));
            }
            kept_count += service.rows.len();
            !service.rows.is_empty()
        });

        self.sweep_in = kept_count.max(SWEEP_COUNT_MIN);
    }
}

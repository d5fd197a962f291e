//! Destinations: what clients connect to, with the tasks that may be behind it.

use super::setup::TrafficTarget;
use crate::base::ids::{NetworkId, ServiceId};
use crate::base::time::SimTime;
use crate::node::mesh::{self, BackendCandidate, MeshPort, MeshView};
use crate::state::endpoints::ServiceEndpoints;
use crate::state::model::{PortProtocol, PublishMode, TaskState};
use crate::state::request_stats::Cause;
use crate::state::store::Store;

/// The services that have published any port, oldest first.
pub(super) type Publishing<'c> = [(ServiceId, &'c ServiceEndpoints)];

/// What a client connects to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Address {
    /// A published port.
    Port(u32),
    /// A name in the networks of the client; without any, in those of the service.
    Name {
        name: String,
        networks: Option<Vec<NetworkId>>,
    },
    /// Addresses that a proxy has learnt earlier.
    Service {
        services: Vec<ServiceId>,
        /// None if the proxy is not on their network.
        network: Option<NetworkId>,
        /// Whether the addresses are those of tasks, and not the virtual IP.
        is_direct: bool,
    },
}

impl Address {
    pub(super) fn of(target: &TrafficTarget) -> Self {
        match target {
            TrafficTarget::Port { port, .. } => Self::Port(*port),
            TrafficTarget::Name { service, .. } => Self::Name {
                name: service.clone(),
                networks: None,
            },
        }
    }
}

/// The target of one or more clients, with its possible backends.
#[derive(Clone, Debug)]
pub(super) struct Destination {
    pub(super) address: Address,
    pub(super) protocol: PortProtocol,
    /// The port of the process, for a client that names it.
    pub(super) port: Option<u32>,
    /// The network in which clients reach the service.
    pub(super) network: NetworkId,
    /// Whether clients connect to task addresses instead of a virtual IP.
    pub(super) resolves_to_tasks: bool,
    /// Whether the service runs, but only in other networks.
    pub(super) is_off_network: bool,
    /// The tasks that nodes balance its connections to.
    pub(super) candidates: Vec<BackendCandidate>,
    /// Tasks that publish the port in host mode.
    pub(super) hosts: Vec<BackendCandidate>,
    /// Whether its clients have stopped.
    pub(super) is_resting: bool,
    /// Incremented when any of this changes.
    pub(super) epoch: u64,
}

impl Destination {
    pub(super) fn new(address: Address, protocol: PortProtocol, port: Option<u32>) -> Self {
        Self {
            address,
            protocol,
            port,
            network: NetworkId(0),
            resolves_to_tasks: false,
            is_off_network: false,
            candidates: Vec::new(),
            hosts: Vec::new(),
            is_resting: false,
            epoch: 0,
        }
    }

    /// The published port, if it is one.
    pub(super) fn published(&self) -> Option<MeshPort> {
        match self.address {
            Address::Port(port) => Some((port, self.protocol)),
            Address::Name { .. } | Address::Service { .. } => None,
        }
    }

    /// Whether a task that publishes the port in host mode accepts connections.
    pub(super) fn has_listening_host(&self, now: SimTime) -> bool {
        self.hosts.iter().any(|host| {
            host.is_up && (host.reception.listens_at..host.reception.closes_at).contains(&now)
        })
    }

    /// Why a task that a proxy still lists is gone.
    pub(super) fn why_task_is_gone(&self, now_ns: u64) -> Cause {
        let is_open = |task: &BackendCandidate| task.is_open_at(SimTime(now_ns));
        if self.is_off_network {
            Cause::NoNetwork
        } else if self.candidates.iter().any(is_open) {
            Cause::Gone
        } else {
            Cause::NoTask
        }
    }

    /// Resolves the address again. A change raises `epoch`, so that entry points rebuild their
    /// tables.
    pub(super) fn update(
        &mut self,
        cluster: MeshView<'_>,
        publishing: &Publishing<'_>,
        has_gossip_changed: bool,
    ) {
        let resolved = match &self.address {
            Address::Port(port) => resolve_port(cluster, publishing, (*port, self.protocol)),
            Address::Name { name, networks } => resolve_name(cluster, name, networks.as_deref()),
            Address::Service {
                services,
                network,
                is_direct,
            } => resolve_services(cluster, services, *network, *is_direct),
        };
        // A published port has no network here, and an address that has lost its own keeps the
        // last one.
        if let Some(network) = resolved.network {
            self.network = network;
        }

        let has_changed = has_gossip_changed
            || resolved.is_off_network != self.is_off_network
            || resolved.resolves_to_tasks != self.resolves_to_tasks
            || resolved.candidates != self.candidates
            || resolved.hosts != self.hosts;
        if has_changed {
            self.epoch += 1;
            self.is_off_network = resolved.is_off_network;
            self.resolves_to_tasks = resolved.resolves_to_tasks;
            self.candidates = resolved.candidates;
            self.hosts = resolved.hosts;
        }
    }
}

/// What is behind an [`Address`] now. The fields are those of [`Destination`].
#[derive(Default)]
struct ResolvedAddress {
    network: Option<NetworkId>,
    resolves_to_tasks: bool,
    is_off_network: bool,
    candidates: Vec<BackendCandidate>,
    hosts: Vec<BackendCandidate>,
}

fn resolve_port(
    cluster: MeshView<'_>,
    publishing: &Publishing<'_>,
    port: MeshPort,
) -> ResolvedAddress {
    let mut candidates: Vec<_> = publishing
        .iter()
        .filter(|(_, endpoints)| endpoints.ports.contains(&port))
        .flat_map(|(id, _)| mesh::candidates_of(cluster, *id))
        .collect();
    let hosts = candidates
        .iter()
        .filter(|candidate| candidate.target_port(port, PublishMode::Host).is_some())
        .cloned()
        .collect();
    candidates.retain(|candidate| candidate.is_on_ingress(cluster.context));

    ResolvedAddress {
        candidates,
        hosts,
        ..ResolvedAddress::default()
    }
}

fn resolve_name(
    cluster: MeshView<'_>,
    name: &str,
    networks: Option<&[NetworkId]>,
) -> ResolvedAddress {
    let context = cluster.context;
    let named = mesh::find_service(context, name, networks);
    let mut resolved = ResolvedAddress::default();

    // A name that the client's networks lack may belong to a service in other networks.
    if let Some(networks) = networks {
        let service = match named.or_else(|| mesh::find_service(context, name, None)) {
            Some(named) => Some(named.service),
            None => context.store.service_by_name(name).map(|it| it.id),
        };
        resolved.is_off_network =
            service.is_some_and(|id| runs_elsewhere(&context.store, id, networks));
    }

    if let Some(named) = named {
        resolved.network = Some(named.network);
        resolved.resolves_to_tasks = named.resolves_to_tasks;
        resolved.candidates = mesh::candidates_of(cluster, named.service)
            .filter(|candidate| networks.is_none() || candidate.is_on(named.network))
            .collect();
    }
    resolved
}

fn resolve_services(
    cluster: MeshView<'_>,
    services: &[ServiceId],
    network: Option<NetworkId>,
    is_direct: bool,
) -> ResolvedAddress {
    let store = &cluster.context.store;
    let mut resolved = ResolvedAddress {
        network,
        is_off_network: services
            .iter()
            .all(|&id| runs_elsewhere(store, id, network.as_slice())),
        ..ResolvedAddress::default()
    };

    if let Some(network) = network {
        resolved.resolves_to_tasks = is_direct;
        resolved.candidates = services
            .iter()
            .flat_map(|&id| mesh::candidates_of(cluster, id))
            .filter(|candidate| candidate.is_on(network))
            .collect();
    }
    resolved
}

/// Whether a service has running tasks, and none of them in these networks.
fn runs_elsewhere(store: &Store, service: ServiceId, networks: &[NetworkId]) -> bool {
    let running = || {
        store
            .tasks_of_service(service)
            .filter(|task| task.status.state == TaskState::Running && task.is_wanted())
    };
    let mut attachments = running().flat_map(|task| &task.networks);
    running().next().is_some() && !attachments.any(|it| networks.contains(&it.network.id))
}

//! The clients that send requests during a maintenance.
//!
//! A *turn* is the maintenance of one node. In a large cluster, most turns do not affect most
//! routes. A client therefore sends only during the turn of a manager, of a node that it sends to,
//! or of a node with a task that its requests depend on. It also keeps sending while its requests
//! fail.

use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::ids::ServiceId;
use crate::base::time::{SECOND, SimTime};
use crate::base::units::Rate;
use crate::node::proxy::ProxyRoutes;
use crate::node::traffic::{ClientSetup, TrafficTarget};
use crate::run::report::routes::RouteResult;
use crate::run::report::traffic;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Simulation;
use crate::state::context::Context;
use crate::state::model::{Node, NodeRole, PortConfig, PublishMode, Service, TaskState};
use crate::state::request_stats::{Counts, Sums};
use crate::state::store::Store;
use crate::swarm::{Entrance, Swarm};
use crate::tools::advice::rehearse::{
    ClientProfile, TestableEntrances, open_entrances, possible_nodes,
};

/// Clients send fewer requests if there would be more than about this many in all.
const REQUEST_COUNT: u64 = 1_000_000;
/// The lowest rate of a client: one request in ten seconds.
const RATE_MIN: Rate = Rate(100);
/// Clients are set up to last this many times as long as the maintenance is expected to.
const DURATION_FACTOR: u64 = 10;
/// Each reboot changes the load-balancing table of each port on each node. If ports times nodes
/// exceeds this number, clients send to fewer nodes, down to `NODE_COUNT_MIN` per port.
const TABLE_COUNT_MAX: usize = 300;
/// The minimum number of nodes through which a port of the routing mesh gets requests, if the
/// cluster has that many.
const NODE_COUNT_MIN: usize = 8;

/// The clients of a maintenance, and their results so far.
#[derive(Clone, Debug)]
pub(super) struct MaintenanceClients {
    clients: Vec<MaintenanceClient>,
    /// The sorted indices in `clients` of the clients that are sending now.
    sending: Vec<usize>,
    /// The services whose clients always send, because the maintenance of any node may affect them.
    always_watched: FlatSet<ServiceId>,
    /// The services whose running tasks have changed while a client that depends on them was
    /// paused.
    missed: FlatSet<ServiceId>,
}

#[derive(Clone, Debug)]
struct MaintenanceClient {
    setup: ClientSetup,
    /// What the client's requests depend on, or `None` if the client always sends.
    needs: Option<ClientNeeds>,
    /// The client's results up to the last change of the set of sending clients.
    earlier_sums: Sums,
    /// The number of the client's requests that had failed when the maintenance of the current node
    /// began.
    failed_count: u64,
}

/// What the requests of a client depend on.
#[derive(Clone, Debug)]
struct ClientNeeds {
    /// The hostnames of the nodes whose routing mesh the client uses.
    nodes: FlatSet<String>,
    services: FlatSet<ServiceId>,
}

impl MaintenanceClients {
    /// Adds a client for each published port and each route, or prolongs the scenario's own
    /// clients. Also returns notes on what the clients do not test. The maintenance of the nodes in
    /// `turns` begins at `from`, and is expected to take `turn_ns` for each.
    pub(super) fn add_to(
        scenario: &mut ParsedScenario,
        settled: &Simulation,
        from: SimTime,
        turn_ns: u64,
        turns: &[String],
    ) -> (Self, Vec<String>) {
        let store = &settled.swarm().kernel.store;
        let duration_ns = turn_ns.saturating_mul(turns.len() as u64);
        let until = SimTime(
            from.as_nanos()
                .saturating_add(duration_ns.saturating_mul(DURATION_FACTOR)),
        );

        let (clients, untested) = if scenario.traffic.is_empty() {
            let (mut clients, untested) = for_entrances(settled, from, until);
            limit_rate(&mut clients, store, turns, turn_ns);
            (clients, untested)
        } else {
            // What the scenario's own clients depend on is not known, so they always send.
            let prolonged = scenario
                .traffic
                .drain(..)
                .map(|setup| MaintenanceClient::new(ClientSetup { until, ..setup }, None));
            (prolonged.collect(), Vec::new())
        };
        scenario.traffic = clients.iter().map(|it| it.setup.clone()).collect();

        let state = Self {
            sending: (0..clients.len()).collect(),
            clients,
            always_watched: services_with_waiting_tasks(store),
            missed: FlatSet::new(),
        };
        (state, untested)
    }

    /// Makes the clients that depend on `services` send during the whole maintenance.
    pub(super) fn always_watch(&mut self, services: &FlatSet<ServiceId>) {
        self.always_watched.extend(services.iter().copied());
    }

    /// Starts the clients that the maintenance of `node` can affect. Stops the others, unless their
    /// requests fail.
    pub(super) fn begin_turn(&mut self, simulation: &mut Simulation, node: &Node) {
        let mut watched = services_on(&simulation.swarm().kernel.store, node);
        watched.extend(self.always_watched.iter().copied());
        let failing = self.update_failed_counts(simulation);
        let mut sending: Vec<usize> = (0..self.clients.len())
            .filter(|&index| {
                failing.contains(&index)
                    || self.clients[index].sends_during_maintenance(node, &watched)
            })
            .collect();
        if sending == self.sending {
            return;
        }

        // Keep a client sending if its last requests have failed. A request that hangs fails only
        // after the maintenance of its node has ended.
        sending.extend(self.keep_final_results(simulation));
        sending.order();
        sending.dedup();

        let from = simulation.moment().time;
        let setups = sending.iter().map(|&index| ClientSetup {
            from,
            ..self.clients[index].setup.clone()
        });
        simulation.replace_clients(&setups.collect::<Vec<_>>());
        self.sending = sending;
    }

    /// Keeps the results of the sending clients, before the simulation's clients are replaced.
    /// Returns those that end with more failed requests than their `failed_count`.
    fn keep_final_results(&mut self, simulation: &Simulation) -> Vec<usize> {
        let mut failing = Vec::new();
        for (&index, sums) in self.sending.iter().zip(simulation.final_sums()) {
            let client = &mut self.clients[index];
            client.earlier_sums.merge(&sums);
            if client.earlier_sums.counts.failed() > client.failed_count {
                failing.push(index);
            }
        }
        failing
    }

    /// Updates the `failed_count` of each sending client, and returns those where it has grown.
    fn update_failed_counts(&mut self, simulation: &Simulation) -> FlatSet<usize> {
        let mut failing = FlatSet::new();
        for (&index, (_, sums)) in self.sending.iter().zip(simulation.swarm().traffic.sums()) {
            let client = &mut self.clients[index];
            let failed_count = client.earlier_sums.counts.failed() + sums.counts.failed();
            if failed_count > client.failed_count {
                failing.insert(index);
            }
            client.failed_count = failed_count;
        }
        failing
    }

    /// Handles the start or stop of a task: adds `service` to `missed` if a client that depends on
    /// it is paused.
    pub(super) fn observe_task_change(&mut self, service: ServiceId) {
        let is_missed = self.clients.iter().enumerate().any(|(index, client)| {
            let needs = client.needs.as_ref();
            needs.is_some_and(|it| it.services.contains(&service))
                && self.sending.binary_search(&index).is_err()
        });
        if is_missed {
            self.missed.insert(service);
        }
    }

    /// Returns the services whose running tasks have changed while a client that depends on them
    /// was paused.
    pub(super) fn missed(&self) -> &FlatSet<ServiceId> {
        &self.missed
    }

    /// The results of all requests so far.
    pub(super) fn counts(&self, simulation: &Simulation) -> Counts {
        let mut counts = Counts::default();
        for client in &self.clients {
            counts.add(&client.earlier_sums.counts);
        }
        for (_, sums) in simulation.swarm().traffic.sums() {
            counts.add(&sums.counts);
        }
        counts
    }

    /// The results of each client.
    pub(super) fn into_routes(mut self, simulation: &Simulation) -> Vec<RouteResult> {
        let swarm = simulation.swarm();
        for (&index, (_, sums)) in self.sending.iter().zip(swarm.traffic.sums()) {
            self.clients[index].earlier_sums.merge(&sums);
        }
        self.clients
            .iter()
            .map(|client| {
                RouteResult::of(&traffic::view(swarm, &client.setup, &client.earlier_sums))
            })
            .collect()
    }
}

impl MaintenanceClient {
    fn new(setup: ClientSetup, needs: Option<ClientNeeds>) -> Self {
        Self {
            setup,
            needs,
            earlier_sums: Sums::default(),
            failed_count: 0,
        }
    }

    /// Returns whether the client has to send while `node` is maintained. `services` are the
    /// services that may change meanwhile.
    fn sends_during_maintenance(&self, node: &Node, services: &FlatSet<ServiceId>) -> bool {
        self.needs.as_ref().is_none_or(|needs| {
            node.role == NodeRole::Manager
                || needs.nodes.contains(node.hostname())
                || needs.services.iter().any(|it| services.contains(it))
        })
    }
}

/// Returns the services with a task that does not run yet, and so may start during any turn.
fn services_with_waiting_tasks(store: &Store) -> FlatSet<ServiceId> {
    store
        .tasks()
        .filter(|task| task.is_wanted() && task.status.state < TaskState::Running)
        .filter_map(|task| task.service_id)
        .collect()
}

/// Returns the services that have a live task on `node`.
fn services_on(store: &Store, node: &Node) -> FlatSet<ServiceId> {
    store
        .tasks_of_node(node.id)
        .filter(|task| task.status.state <= TaskState::Running)
        .filter_map(|task| task.service_id)
        .collect()
}

/// Returns a client for each working published port and route, and notes on what these clients do
/// not test.
fn for_entrances(
    settled: &Simulation,
    from: SimTime,
    until: SimTime,
) -> (Vec<MaintenanceClient>, Vec<String>) {
    let swarm = settled.swarm();
    let TestableEntrances {
        open,
        notes: mut untested,
    } = open_entrances(swarm, ProxyRoutes::Reloaded);
    let sample = EntryNodeSample::for_large_cluster(swarm, &open);

    if let Some(sample) = &sample {
        untested.extend(sample.untested_notes(&open));
    }

    let clients = open.iter().map(|entrance| {
        let setup = ClientProfile::STRICT.client(entrance, from, until);
        match &sample {
            Some(sample) => sample.client(swarm, entrance, setup),
            None => MaintenanceClient::new(setup, None),
        }
    });
    (clients.collect(), untested)
}

/// Divides the nodes of a large cluster among the ports, so that the work grows with the nodes, not
/// with nodes times ports.
struct EntryNodeSample<'s> {
    hostnames: Vec<&'s str>,
    /// The published ports of the routing mesh, in ascending order.
    mesh_ports: Vec<u32>,
    /// The number of nodes through which each of `mesh_ports` gets requests.
    nodes_per_port: usize,
    host_port_nodes: FlatMap<u32, FlatSet<String>>,
}

impl<'s> EntryNodeSample<'s> {
    /// Returns `None` if the cluster is small enough for each client to send to all nodes.
    fn for_large_cluster(swarm: &'s Swarm, entrances: &[Entrance]) -> Option<Self> {
        let ports: FlatSet<u32> = entrances.iter().map(|it| it.port.published_port).collect();
        let hostnames: Vec<&str> = swarm.kernel.store.nodes().map(|it| it.hostname()).collect();
        let nodes_per_port_max = (TABLE_COUNT_MAX / ports.len().max(1)).max(NODE_COUNT_MIN);
        if hostnames.len() <= nodes_per_port_max {
            return None;
        }

        let mesh_ports: FlatSet<u32> = entrances
            .iter()
            .filter(|entrance| entrance.port.publish_mode == PublishMode::Ingress)
            .map(|entrance| entrance.port.published_port)
            .collect();
        let even_share = hostnames.len().div_ceil(mesh_ports.len().max(1));
        Some(Self {
            hostnames,
            mesh_ports: mesh_ports.into_iter().collect(),
            nodes_per_port: even_share.clamp(NODE_COUNT_MIN, nodes_per_port_max),
            host_port_nodes: host_port_nodes(&swarm.kernel),
        })
    }

    /// Returns notes on what the clients of `entrances` leave out because of the sampling.
    fn untested_notes(&self, entrances: &[Entrance]) -> Vec<String> {
        let mut notes = Vec::new();
        if !self.mesh_ports.is_empty() {
            notes.push(format!(
                "each port of the routing mesh was tested on only {} of the {} nodes",
                self.nodes_per_port,
                self.hostnames.len()
            ));
        }
        if !entrances.is_empty() {
            let note = "all requests: a port or route is asked only while a node that it depends \
                        on is maintained";
            notes.push(note.to_owned());
        }
        notes
    }

    /// Returns a client that sends only to the nodes of its port.
    fn client(
        &self,
        swarm: &Swarm,
        entrance: &Entrance,
        mut setup: ClientSetup,
    ) -> MaintenanceClient {
        let port = entrance.port.published_port;
        let mut needs = ClientNeeds {
            nodes: FlatSet::new(),
            services: swarm.services_behind(entrance),
        };

        let nodes = if entrance.port.publish_mode == PublishMode::Host {
            let hosts = self.host_port_nodes.get(&port);
            hosts.into_iter().flatten().cloned().collect()
        } else {
            // Each port takes the next nodes of the list, which wraps around.
            let first = self.mesh_ports.partition_point(|it| *it < port) * self.nodes_per_port;
            let nodes = (first..first + self.nodes_per_port)
                .map(|index| self.hostnames[index % self.hostnames.len()].to_owned());
            needs.nodes = nodes.clone().collect();
            nodes.collect()
        };

        setup.target = TrafficTarget::Port { port, nodes };
        MaintenanceClient::new(setup, Some(needs))
    }
}

/// Lowers the rate of all clients if they would send too many requests, going by where the tasks
/// are now.
fn limit_rate(clients: &mut [MaintenanceClient], store: &Store, turns: &[String], turn_ns: u64) {
    let turns: FlatSet<&str> = turns.iter().map(String::as_str).collect();
    let mut sending_turn_count = 0;
    for node in store.nodes().filter(|it| turns.contains(it.hostname())) {
        let services = services_on(store, node);
        let concerned = clients
            .iter()
            .filter(|it| it.sends_during_maintenance(node, &services));
        sending_turn_count += concerned.count() as u64;
    }

    let seconds = sending_turn_count.saturating_mul(turn_ns) / SECOND;
    let requests_per_1000_s = REQUEST_COUNT * 1_000 / seconds.max(1);
    let rate = Rate(requests_per_1000_s.clamp(RATE_MIN.0, ClientProfile::STRICT.rate.0));
    for client in clients {
        client.setup.rate = rate;
    }
}

fn endpoint_ports(service: &Service) -> impl Iterator<Item = &PortConfig> {
    service.endpoint.iter().flat_map(|it| &it.ports)
}

/// Returns, for each host-mode port, the nodes that have or could get a task with that port. Only
/// they answer on it.
fn host_port_nodes(context: &Context) -> FlatMap<u32, FlatSet<String>> {
    let store = &context.store;
    let host_ports: FlatSet<u32> = store
        .services()
        .flat_map(|service| endpoint_ports(service))
        .filter(|port| port.publish_mode == PublishMode::Host)
        .map(|port| port.published_port)
        .collect();

    let mut hosts: FlatMap<u32, FlatSet<String>> = FlatMap::new();
    for service in store.services() {
        // A service counts in any publish mode, if some service has the number in host mode.
        let ports: Vec<u32> = endpoint_ports(service)
            .map(|port| port.published_port)
            .filter(|port| host_ports.contains(port))
            .collect();
        if ports.is_empty() {
            continue;
        }

        let with_tasks = store
            .tasks_of_service(service.id)
            .filter_map(|it| store.node(it.node_id?));
        let mut nodes: FlatSet<String> = with_tasks.map(|it| it.hostname().to_owned()).collect();
        nodes.extend(possible_nodes(context, service));
        for port in ports {
            hosts.entry(port).or_default().extend(nodes.iter().cloned());
        }
    }
    hosts
}

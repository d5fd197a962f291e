//! Where requests from outside enter a swarm: published ports, and the routes of proxies behind
//! them.

use std::borrow::Cow;
use std::sync::Arc;

use super::Swarm;
use crate::base::collections::{BTreeSet, FlatMap, FlatSet, StableSort as _, VecDeque};
use crate::base::ids::ServiceId;
use crate::base::time::{SECOND, SimTime};
use crate::base::units::{Duration, Rate};
use crate::node::mesh::{find_service, networks_of};
use crate::node::proxy::{HOP_COUNT_MAX, Handling, HttpTarget, ProxyRoutes, RouteTable, Upstream};
use crate::node::traffic::{ClientSetup, TrafficTarget};
use crate::state::context::Context;
use crate::state::message::Message;
use crate::state::model::{PortConfig, PortProtocol, PublishMode, Service, Task, TaskState};

/// A published port, or a route behind one.
#[derive(Clone, Debug)]
pub(crate) struct Entrance {
    /// `web:8080`, or `shop.example.com/api`.
    pub(crate) name: String,
    /// The name with the values that reports hide. It tells whether two swarms have the same
    /// entrance.
    pub(crate) unmasked_name: String,
    /// The service that publishes the port.
    pub(crate) service: String,
    /// The service that the route leads to; none for a port.
    pub(crate) upstream: Option<Arc<str>>,
    /// Whether the proxy cannot pass requests on, however well its upstream runs.
    pub(crate) is_broken: bool,
    pub(crate) port: PortConfig,
    pub(crate) request: HttpTarget,
    /// The mistake for which nginx answers with an error.
    pub(crate) refusal: Option<Message>,
}

impl Entrance {
    /// An entrance at a published port of a service, without an upstream.
    fn at_port(service: &Service, port: PortConfig, request: HttpTarget) -> Self {
        let suffix = if port.protocol == PortProtocol::Udp {
            "/udp"
        } else {
            ""
        };
        let place = match request.host.as_str() {
            "" => format!("{}:{}{suffix}", service.name(), port.published_port),
            host => host.to_owned(),
        };

        Self {
            name: request.name_at(&place),
            unmasked_name: String::new(),
            refusal: None,
            service: service.name().to_owned(),
            upstream: None,
            is_broken: false,
            port,
            request,
        }
    }

    /// A client that sends requests to it through a load balancer, which checks every node once a
    /// second.
    pub(crate) fn client(&self, rate: Rate, from: SimTime, until: SimTime) -> ClientSetup {
        let target = TrafficTarget::Port {
            port: self.port.published_port,
            nodes: Vec::new(),
        };
        ClientSetup {
            protocol: self.port.protocol,
            rate,
            from,
            until,
            check_every: Some(Duration(SECOND)),
            host: self.request.host.clone(),
            path: self.request.path.clone(),
            ..ClientSetup::new(self.name.clone(), target)
        }
    }

    /// Whether this entrance is only a port of the routing mesh.
    pub(crate) fn is_plain(&self) -> bool {
        self.upstream.is_none() && self.port.publish_mode == PublishMode::Ingress
    }
}

/// A request as it arrives at one of the services on its way.
struct RequestHop {
    service: ServiceId,
    request: HttpTarget,
    /// None for whichever port the process listens on.
    port: Option<u32>,
    /// The number of services that the request has passed before.
    depth: usize,
}

impl Swarm {
    /// The entrances, each with a name of its own.
    pub(crate) fn entrances(&self, proxy_routes: ProxyRoutes) -> Vec<Entrance> {
        let mut entrances = Vec::new();
        let mut names = BTreeSet::new();
        let mut shown_counts = FlatMap::new();

        for service in self.kernel.store.services() {
            for mut entrance in self.entrances_of(service, proxy_routes) {
                if !names.insert(entrance.name.clone()) {
                    entrance.name = format!("{} through {}", entrance.name, entrance.service);
                }

                entrance.unmasked_name.clone_from(&entrance.name);
                if entrance.upstream.is_some()
                    && let Cow::Owned(shown) = self.kernel.mask.text(&entrance.unmasked_name)
                {
                    entrance.name = numbered_if_repeated(shown, &mut shown_counts);
                }
                entrances.push(entrance);
            }
        }
        entrances
    }

    /// The services that requests to an entrance reach, through proxies and declared calls.
    pub(crate) fn services_behind(&self, entrance: &Entrance) -> FlatSet<ServiceId> {
        let context = &self.kernel;
        let Some(service) = context.store.service_by_name(&entrance.service) else {
            return FlatSet::new();
        };
        let mut queue = VecDeque::new();
        queue.push_back(RequestHop {
            service: service.id,
            request: entrance.request.clone(),
            port: Some(entrance.port.target_port),
            depth: 0,
        });

        let mut reached = FlatSet::new();
        let mut followed = Vec::new();
        while let Some(hop) = queue.pop_front() {
            reached.insert(hop.service);

            // One wanted task stands for its service. The handling lists the calls that it makes.
            let tasks = context.store.tasks_of_service(hop.service);
            let Some(task) = tasks.filter(|it| it.is_wanted()).last() else {
                continue;
            };
            let handling = self
                .proxies
                .handling(self.cluster(), task, &hop.request, hop.port);

            // Calls can form a cycle, so each way in which a service answers is followed only once.
            if hop.depth >= HOP_COUNT_MAX
                || followed.contains(&(hop.service, Arc::clone(&handling)))
            {
                continue;
            }

            for call in handling.calls() {
                for service in upstream_services(context, task, &call.upstream) {
                    queue.push_back(RequestHop {
                        service,
                        request: call.target(&hop.request),
                        port: call.port,
                        depth: hop.depth + 1,
                    });
                }
            }
            followed.push((hop.service, handling));
        }
        reached
    }

    /// The routes that the proxy behind an entrance would have if it read them now.
    pub(crate) fn table_behind(&self, entrance: &Entrance) -> Option<Arc<RouteTable>> {
        let service = self.kernel.store.service_by_name(&entrance.service)?;
        let proxy = self.last_running(service)?;
        self.proxies
            .table(self.cluster(), proxy, ProxyRoutes::Reloaded)
    }

    fn last_running(&self, service: &Service) -> Option<&Arc<Task>> {
        let tasks = self.kernel.store.tasks_of_service(service.id);
        tasks
            .filter(|it| it.status.state == TaskState::Running && it.is_wanted())
            .last()
    }

    /// The routes of a service if it is a proxy, then its published ports that lead to no route.
    fn entrances_of(&self, service: &Service, proxy_routes: ProxyRoutes) -> Vec<Entrance> {
        let mut ports = published_ports(service);
        if ports.is_empty() {
            return Vec::new();
        }

        let mut entrances = Vec::new();
        let mut path = "/";
        if let Some(proxy) = self.last_running(service)
            && let Some(table) = self.proxies.table(self.cluster(), proxy, proxy_routes)
        {
            entrances = route_entrances(service, proxy, &table, &ports);
            ports.retain(|port| entrances.iter().all(|it| it.port != *port));
            // A proxy may well answer a request for no route with an error, so its clients only
            // connect.
            path = "";
        }

        for port in ports {
            let request = HttpTarget {
                host: String::new(),
                path: path.to_owned(),
            };
            entrances.push(Entrance::at_port(service, port, request));
        }
        entrances
    }
}

/// Appends ` (2)` and so on to a masked name that was used before: two values may be shown alike.
fn numbered_if_repeated(name: String, counts: &mut FlatMap<String, u32>) -> String {
    let count = counts.entry(name.clone()).or_insert(0);
    *count += 1;
    if *count == 1 {
        name
    } else {
        format!("{name} ({count})")
    }
}

/// The services that a task reaches by calling an upstream.
fn upstream_services(context: &Context, caller: &Task, upstream: &Upstream) -> Vec<ServiceId> {
    match upstream {
        Upstream::Name(name) => {
            let resolved = find_service(context, name, Some(&networks_of(caller)));
            resolved.map(|it| it.service).into_iter().collect()
        }
        Upstream::VirtualIp(id, _) => vec![*id],
        Upstream::Tasks { services: ids, .. } => ids.clone(),
    }
}

/// The TCP and UDP ports that a service publishes, in order of number.
fn published_ports(service: &Service) -> Vec<PortConfig> {
    let mut ports: Vec<PortConfig> = service
        .endpoint
        .iter()
        .flat_map(|endpoint| &endpoint.ports)
        .filter(|port| port.published_port != 0 && port.protocol != PortProtocol::Sctp)
        .copied()
        .collect();
    ports.order_by_key(|it| it.published_port);
    ports
}

/// An entrance for each route of a proxy, at the first of `ports` that leads to it. Routes that
/// share their handling get only one.
fn route_entrances(
    service: &Service,
    proxy: &Task,
    table: &RouteTable,
    ports: &[PortConfig],
) -> Vec<Entrance> {
    let mut entrances = Vec::new();
    let mut seen: Vec<&Arc<Handling>> = Vec::new();
    // Each route that is meant for a service comes with an example of a request that it matches.
    for (request, route) in table.examples() {
        let handling = &route.handling;
        if seen.iter().any(|it| Arc::ptr_eq(it, handling)) {
            continue;
        }

        let leads_to_route = |port: &&PortConfig| {
            let taken = table.handling(&request, Some(port.target_port));
            port.protocol == PortProtocol::Tcp && Arc::ptr_eq(&taken, handling)
        };
        let Some(&port) = ports.iter().find(leads_to_route) else {
            continue;
        };
        seen.push(handling);

        let (upstream, is_broken) = match &**handling {
            Handling::Fails(fault) => (&fault.service, true),
            Handling::Forwards(call) => (&call.service, lacks_network(proxy, &call.upstream)),
            // The proxy answers itself, so the route has no upstream.
            _ => continue,
        };
        entrances.push(Entrance {
            refusal: route.refusal.clone(),
            upstream: Some(Arc::clone(upstream)),
            is_broken,
            ..Entrance::at_port(service, port, request)
        });
    }
    entrances
}

/// Whether a proxy calls addresses in a network that it is not attached to.
fn lacks_network(proxy: &Task, upstream: &Upstream) -> bool {
    match upstream {
        Upstream::VirtualIp(_, network) | Upstream::Tasks { network, .. } => {
            !networks_of(proxy).contains(network)
        }
        Upstream::Name(_) => false,
    }
}

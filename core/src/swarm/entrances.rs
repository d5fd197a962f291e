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
use crate::node::proxy::{HOP_COUNT_MAX, Handling, HttpTarget, RouteTable, Upstream};
use crate::node::traffic::{ClientSetup, TrafficTarget};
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

    /// Whether it is only a port of the routing mesh.
    pub(crate) fn is_plain(&self) -> bool {
        self.upstream.is_none() && self.port.publish_mode == PublishMode::Ingress
    }
}

impl Swarm {
    /// The entrances, each with a name of its own. With `is_fresh`, proxies count as having read
    /// their routes now.
    pub(crate) fn entrances(&self, is_fresh: bool) -> Vec<Entrance> {
        let (mut all, mut names) = (Vec::new(), BTreeSet::new());
        let mut shown_counts = FlatMap::new();
        for service in self.kernel.store.services() {
            for mut entrance in self.entrances_of(service, is_fresh) {
                if !names.insert(entrance.name.clone()) {
                    entrance.name = format!("{} through {}", entrance.name, entrance.service);
                }
                entrance.unmasked_name.clone_from(&entrance.name);
                if entrance.upstream.is_some()
                    && let Cow::Owned(shown) = self.kernel.mask.text(&entrance.unmasked_name)
                {
                    // Two values may be shown alike.
                    let count = shown_counts.entry(shown.clone()).or_insert(0);
                    *count += 1;
                    entrance.name = if *count == 1 {
                        shown
                    } else {
                        format!("{shown} ({count})")
                    };
                }
                all.push(entrance);
            }
        }
        all
    }

    /// The services that requests to an entrance reach, through proxies and declared calls.
    pub(crate) fn services_behind(&self, entrance: &Entrance) -> FlatSet<ServiceId> {
        let (context, mut found) = (&self.kernel, FlatSet::new());
        let first = context.store.service_by_name(&entrance.service);
        let port = Some(entrance.port.target_port);
        let mut open: VecDeque<_> = (first.iter())
            .map(|it| (it.id, entrance.request.clone(), port, 0))
            .collect();
        let mut seen = Vec::new();
        while let Some((service, request, port, hops)) = open.pop_front() {
            found.insert(service);
            let tasks = context.store.tasks_of_service(service);
            let Some(task) = tasks.filter(|it| it.is_wanted()).last() else {
                continue;
            };
            let handling = self.proxies.handling(self.cluster(), task, &request, port);
            if hops >= HOP_COUNT_MAX || seen.contains(&(service, Arc::clone(&handling))) {
                continue;
            }
            for call in handling.calls() {
                let named = match &call.upstream {
                    Upstream::Name(name) => {
                        let known = find_service(context, name, Some(&networks_of(task)));
                        known.map(|it| it.service).into_iter().collect()
                    }
                    Upstream::VirtualIp(id, _) => vec![*id],
                    Upstream::Tasks(ids, ..) => ids.clone(),
                };
                let next = |id| (id, call.target(&request), call.port, hops + 1);
                open.extend(named.into_iter().map(next));
            }
            seen.push((service, handling));
        }
        found
    }

    /// The routes that the proxy behind an entrance would have if it read them now.
    pub(crate) fn table_behind(&self, entrance: &Entrance) -> Option<Arc<RouteTable>> {
        let service = self.kernel.store.service_by_name(&entrance.service)?;
        self.proxies
            .table(self.cluster(), self.last_running(service)?, true)
    }

    fn last_running(&self, service: &Service) -> Option<&Arc<Task>> {
        let tasks = self.kernel.store.tasks_of_service(service.id);
        tasks
            .filter(|it| it.status.state == TaskState::Running && it.is_wanted())
            .last()
    }

    fn entrances_of(&self, service: &Service, is_fresh: bool) -> Vec<Entrance> {
        let ports = service.endpoint.iter().flat_map(|it| &it.ports).copied();
        let ports = ports.filter(|it| it.published_port != 0 && it.protocol != PortProtocol::Sctp);
        let mut ports: Vec<PortConfig> = ports.collect();
        ports.order_by_key(|it| it.published_port);
        let proxy = self.last_running(service).filter(|_| !ports.is_empty());
        let table = proxy.and_then(|task| self.proxies.table(self.cluster(), task, is_fresh));
        let entrance = |port: PortConfig, request: HttpTarget| {
            let suffix = if port.protocol == PortProtocol::Udp {
                "/udp"
            } else {
                ""
            };
            let place = match request.host.as_str() {
                "" => format!("{}:{}{suffix}", service.name(), port.published_port),
                host => host.to_owned(),
            };
            Entrance {
                name: request.name_at(&place),
                unmasked_name: String::new(),
                refusal: None,
                service: service.name().to_owned(),
                upstream: None,
                is_broken: false,
                port,
                request,
            }
        };
        let mut found: Vec<Entrance> = Vec::new();
        let mut seen: Vec<&Arc<Handling>> = Vec::new();
        for (request, route) in table.iter().flat_map(|it| it.examples()) {
            let handling = &route.handling;
            let leads_there = |port: &&PortConfig| {
                let taken = table
                    .as_ref()
                    .map(|it| it.handling(&request, Some(port.target_port)));
                port.protocol == PortProtocol::Tcp
                    && taken.is_some_and(|it| Arc::ptr_eq(&it, handling))
            };
            let is_new = !seen.iter().any(|it| Arc::ptr_eq(it, handling));
            let Some(&port) = ports.iter().find(leads_there).filter(|_| is_new) else {
                continue;
            };
            seen.push(handling);
            let (upstream, is_broken) = match &**handling {
                Handling::Fails(fault) => (&fault.service, true),
                Handling::Forwards(call) => match &call.upstream {
                    Upstream::VirtualIp(_, network) | Upstream::Tasks(_, network, _) => (
                        &call.service,
                        !proxy.is_some_and(|it| networks_of(it).contains(network)),
                    ),
                    Upstream::Name(_) => (&call.service, false),
                },
                _ => continue,
            };
            found.push(Entrance {
                refusal: route.refusal.clone(),
                upstream: Some(Arc::clone(upstream)),
                is_broken,
                ..entrance(port, request)
            });
        }
        ports.retain(|port| found.iter().all(|it| it.port != *port));
        // A proxy may well answer a request for no route with an error, so its clients only
        // connect.
        let request = HttpTarget {
            host: String::new(),
            path: if table.is_some() { "" } else { "/" }.to_owned(),
        };
        found.extend(
            ports
                .into_iter()
                .map(|port| entrance(port, request.clone())),
        );
        found
    }
}

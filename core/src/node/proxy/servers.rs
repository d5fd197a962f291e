//! The services that a Traefik looks at, and the servers that it finds for them.
//!
//! Upstream: traefik `pkg/provider/docker/{pswarm,config}.go`. A service without a running task,
//! without a port or with an unknown field gives it nothing, not even its middlewares.

use std::sync::Arc;

use super::labels::TraefikLabels;
use super::route::{
    Handling, PathRewrite, RouteMistake, RouteRisk, ServerCheck, Upstream, UpstreamCall,
};
use super::traefik::{Traefik, TraefikTask};
use crate::base::collections::FlatMap;
use crate::base::ids::NetworkId;
use crate::base::time::SECOND;
use crate::node::proxy_config::{KeyStanding, TraefikKeys, duration_ns, is_true};
use crate::state::context::Context;
use crate::state::engine::WellKnownImage;
use crate::state::message::{finding, proxy as message, traffic};
use crate::state::model::{Service, Task, TaskState};
use crate::state::registry::image_of;
use crate::state::request_stats::Cause;

/// The default of `dialTimeout`.
const DIAL_NS: u64 = 30 * SECOND;
const CHECK_INTERVAL_NS: u64 = 30 * SECOND;
const CHECK_TIMEOUT_NS: u64 = 5 * SECOND;
/// The limits for the interval and the timeout of a health check.
const CHECK_MIN_NS: u64 = SECOND / 10;
const CHECK_MAX_NS: u64 = 86_400 * SECOND;
const PORT: &str = "loadbalancer.server.port";

/// A service that Traefik looks at.
pub(super) struct Exposed<'s> {
    pub(super) service: &'s Service,
    pub(super) labels: &'s TraefikLabels,
    /// Why Traefik takes nothing from it.
    pub(super) skipped: Option<RouteOmission>,
    /// What can affect all that its labels define.
    pub(super) doubts: Vec<String>,
}

/// Why Traefik lacks routes that labels ask for.
#[derive(Clone)]
pub(super) struct RouteOmission {
    pub(super) cause: Cause,
    /// The mistake in the configuration, if there is one.
    pub(super) mistake: Option<RouteMistake>,
}

impl RouteOmission {
    pub(super) fn for_mistake(mistake: RouteMistake) -> Self {
        Self {
            cause: Cause::NoRoute,
            mistake: Some(mistake),
        }
    }
}

/// What Traefik calls a service.
pub(super) struct ServerGroup<'s> {
    keys: &'s TraefikKeys,
    pub(super) handling: Handling,
    pub(super) check: Option<ServerCheck>,
    pub(super) doubts: Vec<String>,
}

impl<'s> ServerGroup<'s> {
    /// A group without servers.
    fn new(traefik: &Traefik, keys: &'s TraefikKeys) -> Self {
        Self {
            keys,
            handling: Handling::Unknown,
            check: check_of(keys).map(|check| ServerCheck {
                starts_late: traefik.options.version.major() > 2,
                ..check
            }),
            doubts: Vec::new(),
        }
    }

    /// Adds the servers that a swarm service gives to it. False if they do not fit those that it
    /// has.
    fn merge(&mut self, servers: Handling) -> bool {
        let Handling::Forwards(call) = &mut self.handling else {
            self.handling = servers;
            return true;
        };
        let Handling::Forwards(added) = servers else {
            return true;
        };

        if let Upstream::Tasks {
            services,
            network,
            tasks,
        } = &mut call.upstream
            && let Upstream::Tasks {
                services: added_services,
                network: added_network,
                tasks: added_tasks,
            } = added.upstream
            && *network == added_network
            && call.port == added.port
        {
            services.extend(added_services);
            tasks.extend(added_tasks);
            return true;
        }
        false
    }

    fn has_virtual_ip(&self) -> bool {
        let mut calls = self.handling.calls().iter();
        calls.any(|call| matches!(call.upstream, Upstream::VirtualIp(..)))
    }
}

fn is_running(task: &Task) -> bool {
    task.desired_state == TaskState::Running && task.status.state == TaskState::Running
}

/// The health check among the labels of a group.
pub(super) fn check_of(keys: &TraefikKeys) -> Option<ServerCheck> {
    keys.get("loadbalancer.healthcheck.path")?;

    let given_ns = |key| {
        let ns = keys.get(key).and_then(duration_ns)?;
        (ns > 0).then(|| ns.clamp(CHECK_MIN_NS, CHECK_MAX_NS))
    };
    Some(ServerCheck {
        starts_late: false,
        interval_ns: given_ns("loadbalancer.healthcheck.interval").unwrap_or(CHECK_INTERVAL_NS),
        timeout_ns: given_ns("loadbalancer.healthcheck.timeout").unwrap_or(CHECK_TIMEOUT_NS),
    })
}

/// Whether a service is enabled for a Traefik, and meets its constraint.
fn is_exposed(traefik: &Traefik, service: &Service, labels: &TraefikLabels) -> bool {
    let enable = labels
        .keys
        .get("enable")
        .or_else(|| traefik.options.of_provider("exposedbydefault"));
    let meets_constraint = traefik.constraint().is_none_or(|(key, value)| {
        let label = service.spec.annotations.labels.get(key);
        label.is_some_and(|it| it == value)
    });
    enable.is_none_or(is_true) && meets_constraint
}

fn mixes_providers(labels: &TraefikLabels) -> bool {
    labels.keys.has_below("docker.") && labels.keys.has_below("swarm.")
}

/// What follows from the labels of a service that are not understood.
struct LabelReview {
    /// A field that Traefik certainly lacks, which makes it skip the service.
    mistake: Option<RouteMistake>,
    doubts: Vec<String>,
}

fn review_labels(traefik: &Traefik, service: &Service, labels: &TraefikLabels) -> LabelReview {
    let options = &traefik.options;
    let name = service.name();
    let mut mistake = None;
    let mut doubts = Vec::new();

    for (key, standing) in labels.not_understood(options.version).iter() {
        let label = format!("traefik.{key}");
        // Traefik fails on an unknown field only in a section that it decodes.
        let is_decoded = key
            .split_once('.')
            .is_some_and(|(section, _)| section == "http" || section == options.version.provider());
        let is_constraint = traefik
            .constraint()
            .is_some_and(|(constrained, _)| constrained.eq_ignore_ascii_case(&label));

        match standing {
            KeyStanding::Absent if is_decoded && !options.is_version_guessed => {
                let why = message::no_field(name, &label);
                mistake = Some(RouteMistake::in_label(&label, why));
            }
            // The doubt about a middleware belongs to the routers that use it.
            KeyStanding::Unmodelled if key.starts_with("http.middlewares.") => {}
            // The label only selects the service for this Traefik.
            _ if is_constraint => {}
            _ => doubts.push(format!("the label {label} of {name}")),
        }
    }

    if mixes_providers(labels) {
        doubts.push(format!(
            "{name} may have both traefik.docker.* and traefik.swarm.*"
        ));
    }
    LabelReview { mistake, doubts }
}

/// The network in which Traefik takes the addresses of a service.
#[derive(Clone, Copy)]
struct PickedNetwork {
    id: NetworkId,
    /// Whether Traefik is in this network, while the real one could pick another that it is not in.
    is_lucky: bool,
}

/// Where the requests for a swarm service go.
struct DiscoveredServers {
    handling: Handling,
    /// None if the service has no address.
    network: Option<PickedNetwork>,
}

impl DiscoveredServers {
    fn missing(service: &Service, cause: Cause) -> Self {
        Self {
            handling: Handling::not_found(service.name(), cause),
            network: None,
        }
    }
}

impl<'s> Exposed<'s> {
    /// None if the Traefik does not look at the service.
    pub(super) fn of(
        proxy: TraefikTask<'_>,
        service: &'s Service,
        labels: &'s TraefikLabels,
    ) -> Option<Self> {
        if !is_exposed(proxy.traefik, service, labels) {
            return None;
        }

        let review = review_labels(proxy.traefik, service, labels);
        let mut exposed = Self {
            service,
            labels,
            skipped: review.mistake.map(RouteOmission::for_mistake),
            doubts: review.doubts,
        };
        if exposed.skipped.is_none() {
            exposed.skipped = exposed.missing_port_or_server(proxy);
        }
        Some(exposed)
    }

    fn missing_port_or_server(&self, proxy: TraefikTask<'_>) -> Option<RouteOmission> {
        // A label that is not understood may take the place of the port.
        let groups = &self.labels.services;
        let lacks_port = groups.is_empty()
            || (self.doubts.is_empty() && groups.values().any(|it| it.get(PORT).is_none()));
        if lacks_port {
            return Some(RouteOmission {
                cause: Cause::NoPort,
                mistake: Some(traffic::no_port_label(self.service.name()).into()),
            });
        }

        // Traefik's own task is reported as running by the time that it asks.
        let store = &proxy.context.store;
        let service = self.service.id;
        let has_server = proxy.task.service_id == Some(service)
            || self.uses_virtual_ip(proxy.traefik)
            || store.tasks_of_service(service).any(|it| is_running(it));
        (!has_server).then_some(RouteOmission {
            cause: Cause::NoTask,
            mistake: None,
        })
    }

    fn uses_virtual_ip(&self, traefik: &Traefik) -> bool {
        self.labels
            .of_provider(traefik.options.version, "lbswarm")
            .is_some_and(is_true)
    }

    /// Adds its servers to the groups that its labels name. Notes in each group's `doubts` what is
    /// only assumed about it, and in `risks` what may break the routes on a real swarm.
    pub(super) fn add_servers(
        &self,
        groups: &mut FlatMap<&'s str, ServerGroup<'s>>,
        risks: &mut Vec<RouteRisk>,
        proxy: TraefikTask<'_>,
    ) {
        let service_name = self.service.name();
        if mixes_providers(self.labels) && proxy.traefik.options.version.major() > 2 {
            risks.push(RouteRisk {
                service: self.service.id,
                what: finding::mixed_labels(service_name),
                remedy: finding::keep_swarm_labels(),
            });
        }

        for (name, keys) in &self.labels.services {
            let group = groups
                .entry(name)
                .or_insert_with(|| ServerGroup::new(proxy.traefik, keys));
            group.doubts.extend_from_slice(&self.doubts);

            self.merge_into(group, risks, proxy, name, keys);

            // Probes of a virtual IP are not simulated.
            let is_check_in_doubt = keys.has_below("loadbalancer.healthcheck.")
                && (!self.answers_health_check(proxy.context, keys) || group.has_virtual_ip());
            if is_check_in_doubt {
                let doubt = format!("{service_name} answers the health check of Traefik");
                group.doubts.push(doubt);
            }
        }
    }

    /// Adds the servers that the labels `keys` define to the group `name`. Notes a doubt if they
    /// have no port, or disagree with what other services have given to the group.
    fn merge_into(
        &self,
        group: &mut ServerGroup<'s>,
        risks: &mut Vec<RouteRisk>,
        proxy: TraefikTask<'_>,
        name: &str,
        keys: &TraefikKeys,
    ) {
        let doubt = || format!("the service {name} of {}", self.service.name());
        let Some(port) = keys.get(PORT).and_then(|it| it.parse().ok()) else {
            group.doubts.push(doubt());
            return;
        };

        let servers = self.discover_servers(proxy, port);
        if servers.network.is_some_and(|it| it.is_lucky) {
            group.doubts.push(self.random_network_doubt());
            risks.extend(self.random_network_risk(proxy.traefik));
        }

        let is_merged = group.merge(servers.handling);
        if !is_merged || !group.keys.agrees_with(keys) {
            group.doubts.push(doubt());
        }
    }

    fn random_network_doubt(&self) -> String {
        let name = self.service.name();
        format!("of the networks of {name}, it picks the one that it shares, not a random one")
    }

    /// Returns `None` if a configuration that is not read may name the network.
    fn random_network_risk(&self, traefik: &Traefik) -> Option<RouteRisk> {
        if traefik.has_unread_config() {
            return None;
        }
        Some(RouteRisk {
            service: self.service.id,
            what: finding::random_network(self.service.name()),
            remedy: finding::name_network(),
        })
    }

    /// Whether its image is known to answer at the path of a group's health check.
    fn answers_health_check(&self, context: &Context, keys: &TraefikKeys) -> bool {
        let Some(path) = keys.get("loadbalancer.healthcheck.path") else {
            return false;
        };
        let spec = &self.service.spec.task;
        path == "/"
            || image_of(&context.settings, spec).is_some_and(|it| it.serving.answer.is_some())
            || WellKnownImage::of(spec.container.origin()).is_some_and(|it| it.answer.is_some())
    }

    /// Where the requests for a service go: to its virtual IP, or to its running tasks.
    fn discover_servers(&self, proxy: TraefikTask<'_>, port: u32) -> DiscoveredServers {
        let service = self.service;
        let store = &proxy.context.store;
        let tasks: Vec<&Arc<Task>> = store
            .tasks_of_service(service.id)
            .filter(|task| is_running(task))
            .collect();
        let uses_vip = self.uses_virtual_ip(proxy.traefik);

        let networks: Vec<NetworkId> = if uses_vip {
            let vips = service.endpoint.iter().flat_map(|it| &it.virtual_ips);
            vips.filter(|vip| vip.address.is_some())
                .map(|vip| vip.network)
                .collect()
        } else if let Some(newest) = tasks.last() {
            let attachments = newest.networks.iter().filter(|it| it.address.is_some());
            attachments.map(|it| it.network.id).collect()
        } else {
            return DiscoveredServers::missing(service, Cause::NoTask);
        };
        let Some(picked) = self.pick_network(proxy, &networks) else {
            return DiscoveredServers::missing(service, Cause::NoNetwork);
        };
        let network = picked.id;

        let upstream = if uses_vip {
            Upstream::VirtualIp(service.id, network)
        } else {
            let attached = tasks
                .iter()
                .filter(|task| task.networks.iter().any(|it| it.network.id == network))
                .map(|task| task.id);
            Upstream::Tasks {
                services: vec![service.id],
                network,
                tasks: attached.collect(),
            }
        };
        let call = UpstreamCall {
            service: service.name().into(),
            upstream,
            port: Some(port),
            host: None,
            rewrite: PathRewrite::default(),
            timeout_ns: DIAL_NS,
            retries: 0,
        };
        DiscoveredServers {
            handling: Handling::Forwards(call),
            network: Some(picked),
        }
    }

    /// The network of the service in which Traefik takes its addresses: the one that a label or an
    /// option names, else one that Traefik is in, else the first.
    fn pick_network(
        &self,
        proxy: TraefikTask<'_>,
        networks: &[NetworkId],
    ) -> Option<PickedNetwork> {
        if let Some(id) = self.named_network(proxy, networks) {
            return Some(PickedNetwork {
                id,
                is_lucky: false,
            });
        }

        let is_shared = |id: &NetworkId| {
            let mut attachments = proxy.task.networks.iter();
            attachments.any(|it| it.network.id == *id && !it.network.spec.ingress)
        };
        let shared = networks.iter().copied().find(is_shared);
        Some(PickedNetwork {
            id: shared.or(networks.first().copied())?,
            // Upstream takes the first of a Go map, anew at each refresh.
            is_lucky: shared.is_some() && !networks.iter().all(is_shared),
        })
    }

    /// Returns the one of `networks` that the service's label names, or without a label, Traefik's
    /// option.
    fn named_network(&self, proxy: TraefikTask<'_>, networks: &[NetworkId]) -> Option<NetworkId> {
        let options = &proxy.traefik.options;
        let wanted = self
            .labels
            .of_provider(options.version, "network")
            .or_else(|| options.of_provider("network"));
        networks.iter().copied().find(|&id| {
            let network = proxy.context.store.network(id);
            network.is_some_and(|it| Some(it.name()) == wanted)
        })
    }
}

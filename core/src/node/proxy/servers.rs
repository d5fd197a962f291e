//! The services that a Traefik looks at, and the servers that it finds for them.
//!
//! Upstream: traefik `pkg/provider/docker/{pswarm,config}.go`. A service without a running task,
//! without a port or with an unknown field gives it nothing, not even its middlewares.

use std::sync::Arc;

use super::labels::TraefikLabels;
use super::route::{Handling, RouteRisk, ServerCheck, Upstream, UpstreamCall};
use super::traefik::Traefik;
use crate::base::collections::FlatMap;
use crate::base::ids::NetworkId;
use crate::base::time::SECOND;
use crate::node::proxy_config::{KeyStanding, TraefikKeys, duration_ns, is_true};
use crate::state::context::Context;
use crate::state::engine::WellKnownImage;
use crate::state::message::{Message, finding, proxy as message, traffic};
use crate::state::model::{Service, Task, TaskState};
use crate::state::registry::image_of;
use crate::state::request_stats::Cause;
use crate::state::store::Store;

/// The default of `dialTimeout`.
const DIAL_NS: u64 = 30 * SECOND;
const PORT: &str = "loadbalancer.server.port";

/// A service that Traefik looks at.
pub(super) struct Exposed<'s> {
    pub(super) service: &'s Service,
    pub(super) labels: &'s TraefikLabels,
    /// Why Traefik takes nothing from it, with the mistake if there is one.
    pub(super) skipped: Option<(Cause, Option<Message>)>,
    /// What can affect all that its labels define.
    pub(super) doubts: Vec<String>,
}

/// What Traefik calls a service.
pub(super) struct ServerGroup<'s> {
    keys: &'s TraefikKeys,
    pub(super) handling: Handling,
    pub(super) check: Option<ServerCheck>,
    pub(super) doubts: Vec<String>,
}

fn is_running(task: &Task) -> bool {
    (task.desired_state, task.status.state) == (TaskState::Running, TaskState::Running)
}

/// The health check among the labels of a group.
pub(super) fn check_of(keys: &TraefikKeys) -> Option<ServerCheck> {
    keys.get("loadbalancer.healthcheck.path")?;
    let ns = |key, default_s: u64| {
        let given = keys.get(key).and_then(duration_ns).filter(|it| *it > 0);
        given.map_or(default_s * SECOND, |it| {
            it.clamp(SECOND / 10, 86_400 * SECOND)
        })
    };
    Some(ServerCheck {
        starts_late: false,
        interval_ns: ns("loadbalancer.healthcheck.interval", 30),
        timeout_ns: ns("loadbalancer.healthcheck.timeout", 5),
    })
}

/// Adds the servers that another swarm service gives to the same service of Traefik. False if they
/// do not fit.
fn merge(known: &mut Handling, other: Handling) -> bool {
    match (&mut *known, other) {
        (Handling::Forwards(known), Handling::Forwards(other)) => {
            let (Upstream::Tasks(services, network, tasks), Upstream::Tasks(more, theirs, others)) =
                (&mut known.upstream, other.upstream)
            else {
                return false;
            };
            let fits = (*network, known.port) == (theirs, other.port);
            if fits {
                services.extend(more);
                tasks.extend(others);
            }
            return fits;
        }
        (Handling::Forwards(_), _) => {}
        (_, other) => *known = other,
    }
    true
}

fn mixes_providers(labels: &TraefikLabels) -> bool {
    labels.keys.has_below("docker.") && labels.keys.has_below("swarm.")
}

impl<'s> Exposed<'s> {
    /// None if the Traefik in the task `own` does not look at the service.
    pub(super) fn of(
        (traefik, own, store): (&Traefik, &Task, &Store),
        service: &'s Service,
        labels: &'s TraefikLabels,
    ) -> Option<Self> {
        let (options, constraint, name) = (&traefik.options, traefik.constraint(), service.name());
        let enable = labels
            .keys
            .get("enable")
            .or_else(|| options.of_provider("exposedbydefault"));
        let has = |(key, value): (&str, &str)| {
            service
                .spec
                .annotations
                .labels
                .get(key)
                .is_some_and(|it| it == value)
        };
        if !enable.is_none_or(is_true) || !constraint.is_none_or(has) {
            return None;
        }
        let (mut skipped, mut doubts) = (None, Vec::new());
        for (key, standing) in labels.odd(options.version).iter() {
            let label = format!("traefik.{key}");
            let is_decoded = key.starts_with("http.")
                || key
                    .split_once('.')
                    .is_some_and(|it| it.0 == options.version.provider());
            match standing {
                KeyStanding::Absent if is_decoded && !options.is_version_guessed => {
                    skipped = Some((Cause::NoRoute, Some(message::no_field(name, &label))));
                }
                // It concerns the routers that use the middleware.
                KeyStanding::Unmodelled if key.starts_with("http.middlewares.") => {}
                _ if constraint.is_some_and(|it| it.0.eq_ignore_ascii_case(&label)) => {}
                _ => doubts.push(format!("the label {label} of {name}")),
            }
        }
        if mixes_providers(labels) {
            doubts.push(format!(
                "{name} may have both traefik.docker.* and traefik.swarm.*"
            ));
        }
        let lacks_port = labels.services.is_empty()
            || doubts.is_empty() && labels.services.values().any(|it| it.get(PORT).is_none());
        // Its own task is reported as running by the time that it asks.
        let has_server = own.service_id == Some(service.id)
            || labels
                .of_provider(options.version, "lbswarm")
                .is_some_and(is_true)
            || store.tasks_of_service(service.id).any(|it| is_running(it));
        let skipped = skipped
            .or_else(|| lacks_port.then(|| (Cause::NoPort, Some(traffic::no_port_label(name)))))
            .or((!has_server).then_some((Cause::NoTask, None)));
        Some(Self {
            service,
            labels,
            skipped,
            doubts,
        })
    }

    /// Adds its servers to the groups that its labels name.
    pub(super) fn add_servers(
        &self,
        groups: &mut FlatMap<&'s str, ServerGroup<'s>>,
        risks: &mut Vec<RouteRisk>,
        (traefik, own, context): (&Traefik, &Task, &Context),
    ) {
        let (spec, service) = (&self.service.spec.task, self.service.name());
        if mixes_providers(self.labels) && traefik.options.version.major() > 2 {
            risks.push(RouteRisk {
                service: self.service.id,
                what: finding::mixed_labels(service),
                remedy: finding::keep_swarm_labels(),
            });
        }

        for (name, keys) in &self.labels.services {
            let group = groups.entry(name).or_insert_with(|| ServerGroup {
                keys,
                handling: Handling::Unknown,
                check: check_of(keys).map(|it| ServerCheck {
                    starts_late: traefik.options.version.major() > 2,
                    ..it
                }),
                doubts: Vec::new(),
            });
            group.doubts.extend_from_slice(&self.doubts);
            let port = keys.get(PORT).and_then(|it| it.parse().ok());
            let servers = port.map(|port| {
                self.servers(
                    &mut group.doubts,
                    risks,
                    (traefik, own, &context.store),
                    port,
                )
            });
            if !servers.is_some_and(|it| merge(&mut group.handling, it))
                || !group.keys.iter().eq(keys.iter())
            {
                group
                    .doubts
                    .push(format!("the service {name} of {service}"));
            }
            if !keys.has_below("loadbalancer.healthcheck.") {
                continue;
            }
            let is_answered = keys
                .get("loadbalancer.healthcheck.path")
                .is_some_and(|path| {
                    path == "/"
                        || image_of(&context.settings, spec)
                            .is_some_and(|it| it.serving.answer.is_some())
                        || WellKnownImage::of(spec.container.origin())
                            .is_some_and(|it| it.answer.is_some())
                });
            let has_vip = group
                .handling
                .calls()
                .iter()
                .any(|it| matches!(it.upstream, Upstream::VirtualIp(..)));
            if !is_answered || has_vip {
                group
                    .doubts
                    .push(format!("{service} answers the health check of Traefik"));
            }
        }
    }

    /// Where the requests for a service go: to its virtual IP, or to its running tasks.
    fn servers(
        &self,
        doubts: &mut Vec<String>,
        risks: &mut Vec<RouteRisk>,
        (traefik, own, store): (&Traefik, &Task, &Store),
        port: u32,
    ) -> Handling {
        let (service, labels, version) = (self.service, self.labels, traefik.options.version);
        let name = service.name();
        let tasks: Vec<&Arc<Task>> = store
            .tasks_of_service(service.id)
            .filter(|it| is_running(it))
            .collect();
        let uses_vip = labels.of_provider(version, "lbswarm").is_some_and(is_true);
        let networks: Vec<NetworkId> = if uses_vip {
            let vips = service.endpoint.iter().flat_map(|it| &it.virtual_ips);
            vips.filter(|it| it.address.is_some())
                .map(|it| it.network)
                .collect()
        } else if let Some(newest) = tasks.last() {
            let attachments = newest.networks.iter().filter(|it| it.address.is_some());
            attachments.map(|it| it.network.id).collect()
        } else {
            return Handling::not_found(name, Cause::NoTask);
        };
        let wanted = labels.of_provider(version, "network");
        let wanted = wanted.or_else(|| traefik.options.of_provider("network"));
        let is_wanted = |id: &&NetworkId| {
            store
                .network(**id)
                .is_some_and(|it| Some(it.name()) == wanted)
        };
        let is_shared = |id: &&NetworkId| {
            own.networks
                .iter()
                .any(|it| it.network.id == **id && !it.network.spec.ingress)
        };
        let named = networks.iter().find(is_wanted);
        let shared = networks.iter().find(is_shared);
        // Upstream takes the first of a Go map, anew at each refresh.
        if named.is_none() && shared.is_some() && !networks.iter().all(|id| is_shared(&id)) {
            doubts.push(format!(
                "of the networks of {name}, it picks the one that it shares, not a random one"
            ));
            // A configuration file may name the network.
            if !traefik.is_opaque() {
                risks.push(RouteRisk {
                    service: service.id,
                    what: finding::random_network(name),
                    remedy: finding::name_network(),
                });
            }
        }
        let Some(&network) = named.or(shared).or(networks.first()) else {
            return Handling::not_found(name, Cause::NoNetwork);
        };
        let is_there = |task: &&&Arc<Task>| task.networks.iter().any(|it| it.network.id == network);
        Handling::Forwards(UpstreamCall {
            service: name.into(),
            upstream: if uses_vip {
                Upstream::VirtualIp(service.id, network)
            } else {
                Upstream::Tasks(
                    vec![service.id],
                    network,
                    tasks.iter().filter(is_there).map(|it| it.id).collect(),
                )
            },
            port: Some(port),
            host: None,
            rewrite: (0, String::new()),
            timeout_ns: DIAL_NS,
            retries: 0,
        })
    }
}

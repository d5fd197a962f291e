//! What follows from the options of a Traefik: its ports, its own routes, and which services it
//! looks at.
//!
//! Upstream: traefik `pkg/provider/{traefik,docker}`. It asks a manager for services and tasks at
//! regular intervals, so it goes on sending to the tasks that it saw last.
//!
//! Not modelled: certificates, and the connections that it keeps open to its servers.

use super::route::{Handling, Matcher, ProxyRoute, RouteTable};
use crate::base::collections::FlatMap;
use crate::base::ids::NodeId;
use crate::base::time::SECOND;
use crate::node::proxy_config::{TraefikKeys, TraefikOptions, duration_ns, is_true};
use crate::state::context::Context;
use crate::state::engine::bugs::EngineBug;
use crate::state::message::{Message, proxy as message};
use crate::state::model::{MountType, Task, TaskSpec};

/// The default of `refreshSeconds`.
const REFRESH_NS: u64 = 15 * SECOND;
const REFRESH_MIN_NS: u64 = SECOND / 10;
const DEFAULT_ENDPOINT: &str = "unix:///var/run/docker.sock";
/// The entry point of the dashboard, `/ping` and `/metrics`, unless options name another.
pub(super) const INTERNAL_ENTRY_POINT: &str = "traefik";
/// The default port of [`INTERNAL_ENTRY_POINT`].
const INTERNAL_PORT: u32 = 8080;

/// A Traefik, apart from the labels that it reads.
#[derive(Clone, Debug)]
pub(super) struct Traefik {
    pub(super) options: TraefikOptions,
    pub(super) entry_points: FlatMap<String, TraefikKeys>,
    /// Whether the proxy asks the engine of its own node.
    pub(super) uses_socket: bool,
    pub(super) reads_swarm: bool,
    /// The providers that are not modelled.
    pub(super) other_providers: Vec<String>,
    /// The part of its table that does not depend on the services.
    pub(super) fixed: RouteTable,
}

/// A Traefik with the task that runs it, and the swarm that it reads.
#[derive(Clone, Copy)]
pub(super) struct TraefikTask<'t> {
    pub(super) traefik: &'t Traefik,
    pub(super) task: &'t Task,
    pub(super) context: &'t Context,
}

/// The TCP port of an entry point.
pub(super) fn port_of(entry_point: &TraefikKeys) -> Option<u32> {
    let port = entry_point.get("address")?.rsplit(':').next()?;
    port.trim_end_matches("/tcp").parse().ok()
}

/// Where a Traefik asks for the services.
fn endpoint_of(options: &TraefikOptions) -> &str {
    options.of_provider("endpoint").unwrap_or(DEFAULT_ENDPOINT)
}

/// The path of the socket at which a Traefik asks for the services, if it uses one.
fn socket_of(options: &TraefikOptions) -> Option<&str> {
    endpoint_of(options)
        .strip_prefix("unix://")
        .map(without_var)
}

/// Makes the paths of sockets comparable: /var/run is a link to /run.
fn without_var(path: &str) -> &str {
    path.trim_start_matches("/var")
}

/// Whether the socket at which a Traefik asks is that of the engine on its node.
fn mounts_engine_socket(options: &TraefikOptions, spec: &TaskSpec) -> bool {
    let socket = socket_of(options);
    spec.container.mounts.iter().any(|mount| {
        mount.kind == MountType::Bind
            && mount.source.ends_with("docker.sock")
            && socket == Some(without_var(&mount.target))
    })
}

/// Whether a Traefik 2 or later is told to read the swarm. An unread file is assumed to say so.
fn has_swarm_provider(options: &TraefikOptions) -> bool {
    let keys = &options.keys;
    options.version.major() > 1
        && (options.has_unread_file
            || keys.has_below("providers.swarm")
            || keys.get("providers.docker.swarmmode").is_some_and(is_true))
}

fn other_providers(options: &TraefikOptions, reads_swarm: bool) -> Vec<String> {
    let is_swarm = |name: &str| reads_swarm && name == options.version.provider();
    options
        .keys
        .sections("providers.")
        .into_keys()
        .map(|name| name.to_ascii_lowercase())
        .filter(|name| !is_swarm(name) && name != "providersthrottleduration")
        .collect()
}

impl Traefik {
    /// Reads the Traefik that a task runs. Returns `None` for other programs, and for a Traefik
    /// without any configuration.
    pub(super) fn of(spec: &TaskSpec) -> Option<Self> {
        let options = TraefikOptions::of(spec)?;
        let uses_socket = mounts_engine_socket(&options, spec);
        let reads_swarm = has_swarm_provider(&options);

        let mut traefik = Self {
            entry_points: options.keys.sections("entrypoints."),
            other_providers: other_providers(&options, reads_swarm),
            options,
            uses_socket,
            reads_swarm,
            fixed: RouteTable::default(),
        };
        traefik.fixed.doubts = traefik.option_doubts();

        // Routes and ports depend on the entry points, so those are completed first.
        traefik.add_default_entry_points();
        traefik.add_internal_routes();
        if !traefik.has_unread_config() {
            traefik.add_ports_and_redirections();
        }
        Some(traefik)
    }

    /// What is not understood about its options and providers.
    fn option_doubts(&self) -> Vec<String> {
        let options = &self.options;
        let mut doubts = options.doubts.clone();

        if self.reads_swarm && !self.uses_socket && !options.has_unread_file {
            let way = match socket_of(options) {
                Some(_) => "a socket that is not mounted",
                None => endpoint_of(options),
            };
            doubts.push(format!("it reaches a manager through {way}"));
        }
        for provider in &self.other_providers {
            doubts.push(format!("the routes of its provider {provider}"));
        }
        if options.of_provider("constraints").is_some() && self.constraint().is_none() {
            doubts.push("its option constraints".to_owned());
        }
        doubts
    }

    /// Whether Traefik looks for the swarm at a socket that no mount provides.
    pub(super) fn lacks_socket(&self, spec: &TaskSpec) -> bool {
        let Some(socket) = socket_of(&self.options) else {
            return false;
        };

        let mut mounts = spec.container.mounts.iter();
        let is_mounted = mounts.any(|it| socket.starts_with(without_var(&it.target)));
        self.reads_swarm && !self.has_unread_config() && !is_mounted
    }

    /// Whether its entry points and providers are not known.
    pub(super) fn has_unread_config(&self) -> bool {
        self.options.has_unread_file || self.options.version.major() < 2
    }

    /// Whether the proxy may have a provider besides that of the swarm.
    pub(super) fn may_have(&self, provider: &str) -> bool {
        self.has_unread_config() || self.other_providers.iter().any(|it| it == provider)
    }

    /// How often it asks for services and tasks.
    pub(super) fn refresh_ns(&self) -> u64 {
        let mut keys = ["refreshseconds", "swarmmoderefreshseconds"].into_iter();
        let ns = keys.find_map(|key| duration_ns(self.options.of_provider(key)?));
        ns.map_or(REFRESH_NS, |ns| ns.max(REFRESH_MIN_NS))
    }

    /// The label that its constraint asks for, if that is a single ``Label(`key`, `value`)``.
    pub(super) fn constraint(&self) -> Option<(&str, &str)> {
        let parts = self.options.of_provider("constraints")?.split(['`', '"']);
        match parts.map(str::trim).collect::<Vec<_>>()[..] {
            ["Label(", key, ",", value, ")"] => Some((key, value)),
            _ => None,
        }
    }

    /// Whether the engine of a node refuses its version of the API, unless it is set up otherwise.
    pub(super) fn is_too_old(&self, context: &Context, node: NodeId) -> bool {
        let machine = context
            .store
            .node(node)
            .and_then(|node| node.description.as_ref());
        self.options.version.has_old_client()
            && machine.is_some_and(|it| EngineBug::OldClientRefused.is_on(it))
    }

    /// Whether it would get the services on a node, if the engine did not refuse its version of the
    /// API.
    pub(super) fn is_refused(&self, context: &Context, node: NodeId) -> bool {
        // A snapshot does not show whether an engine has `min-api-version`.
        self.uses_socket
            && self.reads_swarm
            && context.observed.taken.is_none()
            && context.raft.member_on(node).is_some()
            && self.is_too_old(context, node)
    }

    /// Why it gets no services on a node, however well the managers are.
    pub(super) fn blindness(&self, context: &Context, node: NodeId) -> Option<Message> {
        let host = || context.store.node(node).map_or("", |it| it.hostname());
        if !self.uses_socket || !self.reads_swarm || context.raft.is_empty() {
            None
        } else if context.raft.member_on(node).is_none() {
            Some(message::on_worker(host()))
        } else {
            self.is_refused(context, node)
                .then(|| message::too_old(host()))
        }
    }

    fn has_dashboard(&self) -> bool {
        self.options.keys.get("api.insecure").is_some_and(is_true)
    }

    /// Adds the entry points that Traefik creates by itself.
    fn add_default_entry_points(&mut self) {
        if self.entry_points.is_empty() {
            self.add_entry_point("http", ":80");
        }

        let keys = &self.options.keys;
        let lacks_entry_point = |section: &str| {
            keys.has_section(section) && keys.get(&format!("{section}.entrypoint")).is_none()
        };
        let needs_internal = self.has_dashboard()
            || lacks_entry_point("ping")
            || lacks_entry_point("metrics.prometheus");
        if needs_internal && !self.entry_points.contains_key(INTERNAL_ENTRY_POINT) {
            self.add_entry_point(INTERNAL_ENTRY_POINT, &format!(":{INTERNAL_PORT}"));
        }
    }

    fn add_entry_point(&mut self, name: &str, address: &str) {
        let entry_point = self.entry_points.entry(name.to_owned()).or_default();
        entry_point.insert("address", address);
    }

    /// Adds the routes of `/ping`, `/metrics` and the dashboard.
    fn add_internal_routes(&mut self) {
        let keys = &self.options.keys;
        let ports_for = |key| {
            let name = keys.get(key).unwrap_or(INTERNAL_ENTRY_POINT);
            let port = self.entry_points.get(name).and_then(port_of);
            vec![port.unwrap_or(INTERNAL_PORT)]
        };

        if self.has_unread_config() || keys.has_section("ping") {
            self.fixed.routes.push(ProxyRoute::new(
                vec![Matcher::Path("/ping".to_owned())],
                ports_for("ping.entrypoint"),
                Handling::Fixed(200, "OK".to_owned()),
            ));
        }
        if keys.has_section("metrics.prometheus") {
            self.fixed.routes.push(ProxyRoute::new(
                vec![Matcher::Path("/metrics".to_owned())],
                ports_for("metrics.prometheus.entrypoint"),
                Handling::Unknown,
            ));
        }
        if self.has_dashboard() {
            // No option moves the dashboard to another entry point.
            self.fixed.add_default(ports_for(""), Handling::Unknown);
        }
    }

    /// Adds the port of each entry point, and its route if it redirects all requests.
    fn add_ports_and_redirections(&mut self) {
        let table = &mut self.fixed;
        for (name, entry_point) in &self.entry_points {
            let Some(port) = port_of(entry_point).filter(|it| !table.ports.contains(it)) else {
                table
                    .doubts
                    .push(format!("the port of its entry point {name}"));
                continue;
            };
            table.ports.push(port);

            // A redirection leads to a port such as `:443`, or to another entry point.
            let target = entry_point.get("http.redirections.entrypoint.to");
            if target.is_some_and(|it| it.starts_with(':') || self.entry_points.contains_key(it)) {
                let is_permanent = entry_point
                    .get("http.redirections.entrypoint.permanent")
                    .is_none_or(is_true);
                table.add_default(vec![port], Handling::redirection(is_permanent));
            } else if entry_point.has_below("http.redirections.") {
                table
                    .doubts
                    .push(format!("the redirection of its entry point {name}"));
            }
        }
    }
}

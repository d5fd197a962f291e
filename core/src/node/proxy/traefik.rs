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
use crate::state::model::{MountType, TaskSpec};

/// The default of `refreshSeconds`.
const REFRESH_NS: u64 = 15 * SECOND;
const DEFAULT_ENDPOINT: &str = "unix:///var/run/docker.sock";
/// The port of the dashboard and of `/ping`.
const OWN_PORT: u32 = 8080;

/// A Traefik, apart from the labels that it reads.
#[derive(Clone, Debug)]
pub(super) struct Traefik {
    pub(super) options: TraefikOptions,
    pub(super) entry_points: FlatMap<String, TraefikKeys>,
    /// Whether it asks the engine of its own node.
    pub(super) uses_socket: bool,
    pub(super) reads_swarm: bool,
    /// The providers that are not modelled.
    pub(super) other_providers: Vec<String>,
    /// The part of its table that does not depend on the services.
    pub(super) fixed: RouteTable,
}

/// The TCP port of an entry point.
pub(super) fn port_of(entry_point: &TraefikKeys) -> Option<u32> {
    let port = entry_point.get("address")?.rsplit(':').next()?;
    port.trim_end_matches("/tcp").parse().ok()
}

impl Traefik {
    /// None for other programs, and for a Traefik without any configuration.
    pub(super) fn of(spec: &TaskSpec) -> Option<Self> {
        let options = TraefikOptions::of(spec)?;
        let keys = &options.keys;
        let endpoint = options.of_provider("endpoint").unwrap_or(DEFAULT_ENDPOINT);
        let socket = endpoint
            .strip_prefix("unix://")
            .map(|it| it.trim_start_matches("/var"));
        let uses_socket = spec.container.mounts.iter().any(|it| {
            it.kind == MountType::Bind
                && it.source.ends_with("docker.sock")
                && socket == Some(it.target.trim_start_matches("/var"))
        });
        let reads_swarm = options.version.major() > 1
            && (options.is_unread
                || keys.has_below("providers.swarm")
                || keys.get("providers.docker.swarmmode").is_some_and(is_true));
        let mut fixed = RouteTable {
            doubts: options.doubts.clone(),
            ..RouteTable::default()
        };
        if reads_swarm && !uses_socket && !options.is_unread {
            let way = socket.map_or(endpoint, |_| "a socket that is not mounted");
            fixed
                .doubts
                .push(format!("it reaches a manager through {way}"));
        }
        let providers = keys
            .sections("providers.")
            .into_keys()
            .map(|it| it.to_ascii_lowercase());
        let is_other = |it: &String| {
            (!reads_swarm || it != options.version.provider()) && it != "providersthrottleduration"
        };
        let mut traefik = Self {
            entry_points: keys.sections("entrypoints."),
            other_providers: providers.filter(is_other).collect(),
            options,
            uses_socket,
            reads_swarm,
            fixed,
        };
        for provider in &traefik.other_providers {
            traefik
                .fixed
                .doubts
                .push(format!("the routes of its provider {provider}"));
        }
        if traefik.options.of_provider("constraints").is_some() && traefik.constraint().is_none() {
            traefik
                .fixed
                .doubts
                .push("its option constraints".to_owned());
        }
        traefik.add_own_routes();
        Some(traefik)
    }

    /// Whether Traefik looks for the swarm at a socket that no mount provides.
    pub(super) fn lacks_socket(&self, spec: &TaskSpec) -> bool {
        let endpoint = self
            .options
            .of_provider("endpoint")
            .unwrap_or(DEFAULT_ENDPOINT);
        let Some(socket) = endpoint.strip_prefix("unix://") else {
            return false;
        };

        // /var/run is a link to /run.
        let socket = socket.trim_start_matches("/var");
        let mut mounts = spec.container.mounts.iter();
        let is_mounted = mounts.any(|it| socket.starts_with(it.target.trim_start_matches("/var")));
        self.reads_swarm && !self.is_opaque() && !is_mounted
    }

    /// Whether its entry points and providers are not known.
    pub(super) fn is_opaque(&self) -> bool {
        self.options.is_unread || self.options.version.major() < 2
    }

    /// Whether it may have a provider besides that of the swarm.
    pub(super) fn may_have(&self, provider: &str) -> bool {
        self.is_opaque() || self.other_providers.iter().any(|it| it == provider)
    }

    /// How often it asks for services and tasks.
    pub(super) fn refresh_ns(&self) -> u64 {
        let mut keys = ["refreshseconds", "swarmmoderefreshseconds"].into_iter();
        let ns = keys.find_map(|key| duration_ns(self.options.of_provider(key)?));
        ns.map_or(REFRESH_NS, |ns| ns.max(SECOND / 10))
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
            .and_then(|it| it.description.as_ref());
        self.options.version.has_old_client()
            && machine.is_some_and(|it| EngineBug::OldClientRefused.is_on(it))
    }

    /// Why it gets no services on a node, however well the managers are.
    pub(super) fn blindness(&self, context: &Context, node: NodeId) -> Option<Message> {
        let host = || context.store.node(node).map_or("", |it| it.hostname());
        if !self.uses_socket || !self.reads_swarm || context.raft.is_empty() {
            None
        } else if context.raft.member_on(node).is_none() {
            Some(message::on_worker(host()))
        } else {
            // A snapshot does not show whether an engine has `min-api-version`.
            (context.observed.taken.is_none() && self.is_too_old(context, node))
                .then(|| message::too_old(host()))
        }
    }

    fn add_own_routes(&mut self) {
        let is_opaque = self.is_opaque();
        let (keys, table) = (&self.options.keys, &mut self.fixed);
        if self.entry_points.is_empty() {
            self.entry_points
                .entry("http".to_owned())
                .or_default()
                .insert("address", ":80");
        }
        let has_dashboard = keys.get("api.insecure").is_some_and(is_true);
        let has_own = |section: &str| {
            keys.has_section(section) && keys.get(&format!("{section}.entrypoint")).is_none()
        };
        if (has_dashboard || has_own("ping") || has_own("metrics.prometheus"))
            && !self.entry_points.contains_key("traefik")
        {
            self.entry_points
                .entry("traefik".to_owned())
                .or_default()
                .insert("address", &format!(":{OWN_PORT}"));
        }
        let port_for = |key| {
            let entry_point = self.entry_points.get(keys.get(key).unwrap_or("traefik"));
            vec![entry_point.and_then(port_of).unwrap_or(OWN_PORT)]
        };
        let pages = [
            (
                is_opaque || keys.has_section("ping"),
                "/ping",
                "ping.entrypoint",
                Handling::Fixed(200, "OK".to_owned()),
            ),
            (
                keys.has_section("metrics.prometheus"),
                "/metrics",
                "metrics.prometheus.entrypoint",
                Handling::Unknown,
            ),
        ];
        for (_, path, key, handling) in pages.into_iter().filter(|it| it.0) {
            table.routes.push(ProxyRoute::new(
                vec![Matcher::Path(path.to_owned())],
                port_for(key),
                handling,
            ));
        }
        if has_dashboard {
            table.add_default(port_for(""), Handling::Unknown);
        }
        for (name, entry_point) in self.entry_points.iter().filter(|_| !is_opaque) {
            let Some(port) = port_of(entry_point).filter(|it| !table.ports.contains(it)) else {
                table
                    .doubts
                    .push(format!("the port of its entry point {name}"));
                continue;
            };
            table.ports.push(port);
            let redirection =
                |key: &str| entry_point.get(&format!("http.redirections.entrypoint.{key}"));
            if redirection("to")
                .is_some_and(|it| it.starts_with(':') || self.entry_points.contains_key(it))
            {
                table.add_default(
                    vec![port],
                    Handling::redirection(redirection("permanent").is_none_or(is_true)),
                );
            } else if entry_point.has_below("http.redirections.") {
                table
                    .doubts
                    .push(format!("the redirection of its entry point {name}"));
            }
        }
    }
}

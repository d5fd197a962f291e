//! The routes that Traefik reads from the labels of services.
//!
//! Upstream: traefik `pkg/provider/docker/{pswarm,config}.go`. It asks a manager for services and tasks at regular
//! intervals, so it goes on sending to the tasks that it saw last. A service without a running task has no route.
//!
//! Not modelled: TLS, middlewares other than `stripprefix`, its own health checks, TCP and UDP routers, other
//! providers, and the connections that it keeps open to its servers.

use std::sync::{Arc, OnceLock};

use super::route::{Handling, Matcher, ProxyRoute, RouteTable, Upstream, UpstreamCall};
use super::rule;
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::ids::{NetworkId, ServiceId};
use crate::base::time::{SECOND, parse_duration};
use crate::state::constraint::strip_prefix_fold;
use crate::state::model::{MountType, Service, ServiceSpec, Task, TaskSpec, TaskState};
use crate::state::request_stats::Cause;
use crate::state::store::Store;

/// The default of `refreshSeconds`.
const REFRESH_NS: u64 = 15 * SECOND;
/// The default of `dialTimeout`.
const DIAL_NS: u64 = 30 * SECOND;
/// The port of the dashboard and of `/ping`.
const OWN_PORT: u32 = 8080;

/// Options or labels, by their names in lower case.
#[derive(Clone, Debug, Default)]
struct TraefikKeys(FlatMap<String, String>);

impl TraefikKeys {
    fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(String::as_str)
    }

    /// A key that version 3 has below `swarm`, and version 2 below `docker`.
    fn of_provider(&self, prefix: &str, key: &str) -> Option<&str> {
        let mut providers = ["swarm", "docker"].into_iter();
        providers.find_map(|provider| self.get(&format!("{prefix}{provider}.{key}")))
    }

    fn has_below(&self, prefix: &str) -> bool {
        self.0.keys().any(|key| key.starts_with(prefix))
    }

    /// The names that follow a prefix: `web` for `entrypoints.` and `entrypoints.web.address`.
    fn names(&self, prefix: &str) -> FlatSet<&str> {
        let below = self.0.keys().filter_map(|key| key.strip_prefix(prefix));
        below.filter_map(|rest| rest.split('.').next()).collect()
    }
}

fn is_true(value: &str) -> bool {
    matches!(value, "1" | "t" | "T" | "true" | "True" | "TRUE")
}

fn items(list: Option<&str>) -> impl Iterator<Item = &str> {
    let items = list.unwrap_or_default().split(',').map(str::trim);
    items.filter(|item| !item.is_empty())
}

/// The static configuration of a Traefik.
#[derive(Clone, Debug)]
pub(super) struct Traefik {
    options: TraefikKeys,
    /// Whether it has a configuration file, which is not read.
    has_file: bool,
    /// Whether it asks the engine of its own node.
    pub(super) uses_socket: bool,
    /// Derived from the options when it first reads its routes, which it then does every few seconds.
    fixed: OnceLock<FixedRoutes>,
}

/// The part of a table that does not depend on the services.
#[derive(Clone, Debug)]
struct FixedRoutes {
    table: RouteTable,
    reads_swarm: bool,
    /// Whether it looks at services without the label `enable`.
    exposes_all: bool,
    /// The first provider that is not modelled.
    other_provider: Option<String>,
}

/// A service that Traefik looks at, with its labels below `traefik.`.
type Exposed<'s> = (&'s Service, &'s TraefikKeys);

/// The labels below `traefik.` of services, in the order of the store. Proxies read them far more often than
/// they change.
#[derive(Debug, Default)]
pub(super) struct ServiceLabels {
    /// The specs of all services.
    specs: Vec<Arc<ServiceSpec>>,
    /// The services that have labels from which a route can follow.
    labelled: Vec<(ServiceId, TraefikKeys)>,
}

impl ServiceLabels {
    /// These, unless a service has changed.
    pub(super) fn current(self: &Arc<Self>, store: &Store) -> Arc<Self> {
        let known = self.specs.iter().map(Arc::as_ptr);
        if known.eq(store.services().map(|it| Arc::as_ptr(&it.spec))) {
            return Arc::clone(self);
        }
        let labelled = store.services().filter_map(|service| {
            let labels = service.spec.annotations.labels.iter();
            let labels = labels.filter_map(|(key, value)| {
                let key = strip_prefix_fold(key, "traefik.")?;
                Some((key.to_ascii_lowercase(), value.clone()))
            });
            let labels = TraefikKeys(labels.collect());
            let says_more = labels.0.keys().any(|key| key != "enable");
            says_more.then_some((service.id, labels))
        });
        Arc::new(Self {
            specs: store.services().map(|it| Arc::clone(&it.spec)).collect(),
            labelled: labelled.collect(),
        })
    }

    /// The services that a Traefik looks at.
    fn exposed<'s>(&'s self, store: &'s Store, by_default: bool) -> Vec<Exposed<'s>> {
        let all = self.labelled.iter();
        all.filter(|(_, labels)| labels.get("enable").map_or(by_default, is_true))
            .filter_map(|(id, labels)| Some((&**store.service(*id)?, labels)))
            .collect()
    }
}

/// Adds the servers that another swarm service gives to the same service of Traefik. False if they do not fit.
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

/// The length of the prefix that `stripprefix` takes from the paths that meet some conditions.
fn stripped_length(prefixes: &[&str], matchers: &[Matcher]) -> usize {
    let is_below = |prefix: &&&str| {
        matchers.iter().any(|it| match it {
            Matcher::Path(path) | Matcher::PathPrefix(path) => path.starts_with(**prefix),
            Matcher::Host(_) | Matcher::Unknown => false,
        })
    };
    prefixes
        .iter()
        .find(is_below)
        .map_or(0, |it| it.trim_end_matches('/').len())
}

impl Traefik {
    /// None for other programs, and for a Traefik without any configuration.
    pub(super) fn of(spec: &TaskSpec) -> Option<Self> {
        let container = &spec.container;
        let name = container.image.split('@').next()?.rsplit('/').next()?;
        let words = || container.command.iter().chain(&container.args);
        if name.split(':').next() != Some("traefik")
            && !words().any(|it| it.starts_with("--providers."))
        {
            return None;
        }
        let mut options = FlatMap::new();
        let mut words = words().peekable();
        while let Some(word) = words.next() {
            if let Some(option) = word.strip_prefix("--") {
                let (key, value) = option.split_once('=').unwrap_or_else(|| {
                    let value = words.next_if(|next| !next.starts_with('-'));
                    (option, value.map_or("true", String::as_str))
                });
                options.insert(key.to_ascii_lowercase(), value.to_owned());
            }
        }
        // It takes its options from one source only.
        if options.is_empty() {
            let variables = container.env.iter();
            let own = variables.filter_map(|it| it.strip_prefix("TRAEFIK_")?.split_once('='));
            options.extend(own.map(|(key, value)| {
                (key.to_ascii_lowercase().replace('_', "."), value.to_owned())
            }));
        }
        let files = container.runtime.configs.iter().map(|it| &it.target);
        let mut targets = files.chain(container.mounts.iter().map(|it| &it.target));
        let is_static = |target: &String| {
            let name = target.rsplit('/').next().unwrap_or_default();
            ["traefik.yml", "traefik.yaml", "traefik.toml"].contains(&name)
                || (options.is_empty() && target.trim_end_matches('/') == "/etc/traefik")
        };
        let has_file = options.contains_key("configfile") || targets.any(is_static);
        if options.is_empty() && !has_file {
            return None;
        }
        let options = TraefikKeys(if has_file { FlatMap::new() } else { options });
        let endpoint = options.of_provider("providers.", "endpoint");
        let mut mounts = container.mounts.iter();
        let uses_socket = endpoint.is_none_or(|it| it.starts_with("unix:"))
            && mounts.any(|it| it.kind == MountType::Bind && it.source.ends_with("docker.sock"));
        Some(Self {
            options,
            has_file,
            uses_socket,
            fixed: OnceLock::new(),
        })
    }

    /// How often it asks for services and tasks.
    pub(super) fn refresh_ns(&self) -> u64 {
        let keys = ["refreshseconds", "swarmmoderefreshseconds"];
        let text = keys
            .iter()
            .find_map(|key| self.options.of_provider("providers.", key));
        let seconds = text.and_then(|it| it.parse::<u64>().ok());
        let ns = seconds.map(|it| it.saturating_mul(SECOND));
        let ns = ns.or_else(|| parse_duration(text?).ok());
        ns.map_or(REFRESH_NS, |ns| ns.max(SECOND / 10))
    }

    fn port_of(&self, entry_point: &str) -> Option<u32> {
        let key = format!("entrypoints.{}.address", entry_point.to_ascii_lowercase());
        let port = self.options.get(&key)?.rsplit(':').next()?;
        port.trim_end_matches("/tcp").parse().ok()
    }

    /// Its table. Without an answer, it has not been able to ask for services.
    pub(super) fn table(&self, own: &Task, answer: Option<(&Store, &ServiceLabels)>) -> RouteTable {
        let fixed = self.fixed.get_or_init(|| self.fixed_routes());
        let mut table = fixed.table.clone();
        if let Some((store, labels)) = answer.filter(|_| fixed.reads_swarm) {
            let exposed = labels.exposed(store, fixed.exposes_all);
            self.add_routers(&mut table, own, store, &exposed);
        }
        if let Some(provider) = &fixed.other_provider {
            table
                .doubts
                .push(format!("the routes of its provider {provider}"));
            if !fixed.reads_swarm {
                table.add_default(Vec::new(), Handling::Unknown);
            }
        }
        table
    }

    fn fixed_routes(&self) -> FixedRoutes {
        let options = &self.options;
        let mut table = RouteTable::default();
        let reads_swarm = self.has_file
            || options.has_below("providers.swarm")
            || options
                .get("providers.docker.swarmmode")
                .is_some_and(is_true);
        let entry_points = options.names("entrypoints.");
        if !self.has_file {
            table.ports = entry_points
                .iter()
                .filter_map(|it| self.port_of(it))
                .collect();
            if table.ports.is_empty() {
                table.ports.push(80);
            }
            if !table.ports.contains(&OWN_PORT) {
                table.ports.push(OWN_PORT);
                table.add_default(vec![OWN_PORT], Handling::Unknown);
            }
        }
        if self.has_file || options.has_below("ping") {
            table.routes.push(ProxyRoute {
                matchers: vec![Matcher::Path("/ping".to_owned())],
                ports: options
                    .get("ping.entrypoint")
                    .and_then(|it| self.port_of(it))
                    .map_or(vec![OWN_PORT], |it| vec![it]),
                handling: Arc::new(Handling::Fixed(200, "OK".to_owned())),
            });
        }
        for name in &entry_points {
            if options.has_below(&format!("entrypoints.{name}.http.redirections.")) {
                let moved = Handling::Fixed(301, "Moved Permanently".to_owned());
                table.add_default(vec![self.port_of(name).unwrap_or(0)], moved);
            }
        }
        let endpoint = options.of_provider("providers.", "endpoint");
        if self.has_file {
            table
                .doubts
                .push("its configuration file is not read".to_owned());
        } else if reads_swarm && !self.uses_socket {
            let endpoint = endpoint.unwrap_or("a socket that is not mounted");
            table
                .doubts
                .push(format!("it reaches a manager through {endpoint}"));
        }
        let unread = ["constraints", "defaultrule", "usebindportip"].into_iter();
        let unread = unread.filter(|key| options.of_provider("providers.", key).is_some());
        table
            .doubts
            .extend(unread.map(|key| format!("its option {key}")));
        let mut providers = options.names("providers.");
        providers.retain(|it| !reads_swarm || !["swarm", "docker"].contains(it));
        // Version 1 has `--docker`.
        providers.extend(options.has_below("docker").then_some("docker"));
        FixedRoutes {
            table,
            reads_swarm,
            exposes_all: (options.of_provider("providers.", "exposedbydefault"))
                .is_none_or(is_true),
            other_provider: providers.first().map(|&it| it.to_owned()),
        }
    }

    /// Traefik's services by name, each with where its requests go.
    fn backends<'e>(
        &self,
        doubts: &mut Vec<String>,
        (own, store): (&Task, &Store),
        exposed: &'e [Exposed<'_>],
    ) -> FlatMap<&'e str, Handling> {
        let mut backends = FlatMap::new();
        for (service, labels) in exposed {
            for name in labels.names("http.services.") {
                let port = labels.get(&format!("http.services.{name}.loadbalancer.server.port"));
                let port = port.and_then(|it| it.parse().ok());
                let servers =
                    port.map(|port| self.servers(doubts, (own, store), (service, labels), port));
                let known = backends.entry(name).or_insert(Handling::Unknown);
                if !servers.is_some_and(|servers| merge(known, servers)) {
                    doubts.push(format!("the service {name} of {}", service.name()));
                }
            }
        }
        backends
    }

    fn add_routers(
        &self,
        table: &mut RouteTable,
        own: &Task,
        store: &Store,
        exposed: &[Exposed<'_>],
    ) {
        let backends = self.backends(&mut table.doubts, (own, store), exposed);
        let mut routes = Vec::new();
        for (service, labels) in exposed {
            let name = service.name();
            let others = ["tcp.", "udp.", "frontend."].into_iter();
            let others = others.filter(|prefix| labels.has_below(prefix));
            table
                .doubts
                .extend(others.map(|prefix| format!("the labels traefik.{prefix}* of {name}")));
            let own_backends = labels.names("http.services.");
            let mut routers = labels.names("http.routers.");
            if routers.is_empty() && !own_backends.is_empty() {
                routers.insert("");
            }
            for router in routers {
                let label = |key: &str| labels.get(&format!("http.routers.{router}.{key}"));
                let default = format!(
                    "Host(`{}`)",
                    name.replace(|c: char| !c.is_alphanumeric(), "-")
                );
                let text = label("rule").unwrap_or(&default);
                let only = own_backends.first().filter(|_| own_backends.len() == 1);
                let wanted = label("service")
                    .or(only.copied())
                    .map(str::to_ascii_lowercase);
                let wanted = wanted
                    .as_deref()
                    .map(|it| it.trim_end_matches("@swarm").trim_end_matches("@docker"));
                let mut handling = match wanted {
                    // Without a port, Traefik skips the whole service.
                    _ if own_backends.is_empty() => Handling::not_found(name, Cause::NoPort),
                    Some(wanted) if wanted.contains('@') => Handling::Unknown,
                    _ => match wanted.and_then(|it| backends.get(it)) {
                        Some(handling) => handling.clone(),
                        None => Handling::not_found(name, Cause::NoRoute),
                    },
                };
                let mut prefixes = Vec::new();
                for middleware in items(label("middlewares")) {
                    let bare = middleware
                        .split('@')
                        .next()
                        .unwrap_or_default()
                        .to_ascii_lowercase();
                    let key = format!("http.middlewares.{bare}.stripprefix.prefixes");
                    match exposed.iter().find_map(|(_, labels)| labels.get(&key)) {
                        Some(list) => prefixes.extend(items(Some(list))),
                        None => table
                            .doubts
                            .push(format!("the middleware {middleware} lets requests pass")),
                    }
                }
                let entry_points = items(label("entrypoints")).filter(|_| !self.has_file);
                let ports: Vec<u32> = entry_points
                    .map(|it| self.port_of(it).unwrap_or(0))
                    .collect();
                let priority = label("priority").and_then(|it| it.parse::<i64>().ok());
                let priority = priority
                    .filter(|it| *it != 0)
                    .or(text.len().try_into().ok());
                for matchers in rule::parse(text) {
                    let is_understood = !matchers.contains(&Matcher::Unknown);
                    if !is_understood {
                        table.doubts.push(format!("the rule {text} of {name}"));
                    }
                    if let Handling::Forwards(call) = &mut handling {
                        call.rewrite.0 = stripped_length(&prefixes, &matchers);
                    }
                    // A router that Traefik lacks only explains a 404, if no other one takes the request.
                    let rank = (
                        matches!(handling, Handling::Fails(_)),
                        !is_understood,
                        std::cmp::Reverse(priority),
                    );
                    let handling = Arc::new(if is_understood {
                        handling.clone()
                    } else {
                        Handling::Unknown
                    });
                    routes.push((
                        rank,
                        ProxyRoute {
                            matchers,
                            ports: ports.clone(),
                            handling,
                        },
                    ));
                }
            }
        }
        routes.order_by_key(|(rank, _)| *rank);
        table
            .routes
            .extend(routes.into_iter().map(|(_, route)| route));
    }

    /// Where the requests for a service go: to its virtual IP, or to its running tasks.
    fn servers(
        &self,
        doubts: &mut Vec<String>,
        (own, store): (&Task, &Store),
        (service, labels): (&Service, &TraefikKeys),
        port: u32,
    ) -> Handling {
        let name = service.name();
        let is_running = |task: &&Arc<Task>| {
            (task.desired_state, task.status.state) == (TaskState::Running, TaskState::Running)
        };
        let tasks: Vec<&Arc<Task>> = store
            .tasks_of_service(service.id)
            .filter(is_running)
            .collect();
        let uses_vip = labels.of_provider("", "lbswarm").is_some_and(is_true);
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
        let wanted = labels.of_provider("", "network");
        let wanted = wanted.or_else(|| self.options.of_provider("providers.", "network"));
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

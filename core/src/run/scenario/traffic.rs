//! The traffic section: clients that send requests to services.

use serde::{Deserialize, Serialize};

use super::check::{Checker, DefinedNames};
use super::time::Time;
use crate::base::diagnostic::Code;
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::base::units::{Duration, Rate};
use crate::base::yaml::NodeRef;
use crate::node::traffic::{Arrivals, ClientSetup, TrafficTarget};
use crate::state::model::PortProtocol;
use crate::state::network::ipv6;

/// Maximum number of clients.
pub(crate) const CLIENT_COUNT_MAX: usize = 1_000;
/// Maximum number of connections that a client keeps open.
const CONNECTION_COUNT_MAX: u32 = 10_000;
/// Maximum number of retries per request.
const RETRY_COUNT_MAX: u32 = 100;
/// Default timeout of a request.
const TIMEOUT: Duration = Duration(5 * SECOND);
/// Default delay before a retry.
const RETRY_AFTER: Duration = Duration(100 * MILLISECOND);

/// A client that sends requests: from outside to a published port, or from a container to a service
/// name.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Client"))]
#[serde(default, deny_unknown_fields)]
pub(super) struct ClientFile {
    /// The client's name; `client1`, `client2`, ... by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<String>,
    /// The target: a published port (`8080`), a port of one node (`worker1:8080`), or, for a client
    /// with `on`, a service name (`web`, `tasks.web`). With `/udp` at the end, a request is one
    /// datagram.
    #[serde(skip_serializing_if = "Option::is_none")]
    to: Option<String>,
    /// The `Host` header of its requests, by which a proxy routes them. By default, the host of the
    /// proxy's routes if they all have the same.
    #[serde(skip_serializing_if = "Option::is_none")]
    host: Option<String>,
    /// The path of its requests; `/` by default. With `""` it only connects.
    #[serde(skip_serializing_if = "Option::is_none")]
    path: Option<String>,
    /// Requests per second: `50`, `0.5`.
    #[serde(skip_serializing_if = "Option::is_none")]
    rate: Option<Rate>,
    /// The distribution of requests over time: `constant` (the default) or `poisson`.
    #[serde(skip_serializing_if = "Option::is_none")]
    arrivals: Option<Arrivals>,
    /// When it starts; by default at the start of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    from: Option<Time>,
    /// When it stops; by default at the end of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<Time>,
    /// The nodes that receive the requests in turn, as from an external load balancer; all nodes by
    /// default.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    nodes: Vec<String>,
    /// Interval of the load balancer's health checks; it skips nodes that do not answer. No checks
    /// by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    check_every: Option<Duration>,
    /// The node on which the client runs as a container, attached to the network of the service in
    /// `to`.
    #[serde(skip_serializing_if = "Option::is_none")]
    on: Option<String>,
    /// How long the client caches a resolved name; by default it resolves the name for every
    /// connection.
    #[serde(skip_serializing_if = "Option::is_none")]
    remembers_name: Option<Duration>,
    /// The number of connections that it keeps open and uses in turn; by default every request
    /// opens a new one.
    #[serde(skip_serializing_if = "Option::is_none")]
    keep_alive: Option<u32>,
    /// Interval of TCP keepalive probes; none by default. The routing mesh and virtual IPs forget a
    /// connection after 900s without a packet.
    #[serde(skip_serializing_if = "Option::is_none")]
    tcp_keepalive: Option<Duration>,
    /// Timeout of a request; 5s by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    timeout: Option<Duration>,
    /// How often it retries a failed request; never by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    retries: Option<u32>,
    /// Delay before a retry; 100ms by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    retry_after: Option<Duration>,
    /// Record each request, up to 100,000: when it was sent, to which node, its result, and which
    /// task answered. Without this key there are only numbers per second.
    #[serde(skip_serializing_if = "Option::is_none")]
    log: Option<bool>,
}

/// Converts the clients, in file order.
pub(super) fn from_file(
    files: &[ClientFile],
    tree: Option<NodeRef<'_>>,
    until: Option<SimTime>,
    names: &DefinedNames,
    checker: &mut Checker<'_>,
) -> Vec<ClientSetup> {
    let mut clients: Vec<ClientSetup> = Vec::new();
    let trees = tree.into_iter().flat_map(NodeRef::elements);
    for (index, (file, tree)) in files.iter().zip(trees).enumerate() {
        if index == CLIENT_COUNT_MAX {
            let message = format!("there are more than {CLIENT_COUNT_MAX} clients");
            checker.error(Code::Limit, tree.head_span(), message);
            break;
        }
        let default = format!("client{}", index + 1);
        let name = file.name.clone().unwrap_or(default);
        if clients.iter().any(|other| other.name == name) {
            let message = format!("there are two clients called `{name}`");
            checker.error(Code::DuplicateName, tree.head_span(), message);
        }
        check_limits(file, tree, checker);
        let from = checker.time(file.from, tree, "from").unwrap_or_default();
        let end = moment_of(file, tree, from, until, checker);
        let to = address_of(file, tree, checker);
        let target = to.and_then(|(to, _)| target_of(to, file, tree, names, checker));
        let missing = match (&file.to, file.rate) {
            (None, _) => Some(("to", "to: 8080")),
            (_, None) => Some(("rate", "rate: 50")),
            _ => None,
        };
        if let Some((key, example)) = missing
            && !tree.has_dropped(key)
        {
            let message = format!("the key `{key}` is missing");
            let span = tree.head_span();
            checker.error(Code::MissingKey, span, message).help =
                Some(format!("add it, such as `{example}`"));
        }
        let (Some(target), Some(rate), Some(end)) = (target, file.rate, end) else {
            continue;
        };
        clients.push(ClientSetup {
            name,
            target,
            protocol: to.map_or(PortProtocol::Tcp, |(_, protocol)| protocol),
            host: file.host.clone().unwrap_or_default(),
            path: file.path.clone().unwrap_or_else(|| "/".to_owned()),
            tcp_keepalive: file.tcp_keepalive,
            rate,
            arrivals: file.arrivals.unwrap_or_default(),
            from,
            until: end,
            check_every: file.check_every,
            keep_alive: file.keep_alive.unwrap_or(0),
            timeout: file.timeout.unwrap_or(TIMEOUT),
            retries: file.retries.unwrap_or(0),
            retry_after: file.retry_after.unwrap_or(RETRY_AFTER),
            log: file.log.unwrap_or(false),
            span: tree.span(),
        });
    }
    clients
}

fn check_limits(file: &ClientFile, tree: NodeRef<'_>, checker: &mut Checker<'_>) {
    if let Some(host) = file.host.as_ref().filter(|it| it.contains(['/', ':', ' '])) {
        let message = format!("`{host}` is not a host name");
        checker
            .error(Code::InvalidValue, tree.value_span("host"), message)
            .help = Some(
            "write `shop.example.com`; the port belongs to `to`, and the path to `path`".to_owned(),
        );
    }
    if let Some(path) = file
        .path
        .as_ref()
        .filter(|it| !it.is_empty() && !it.starts_with('/'))
    {
        let message = format!("a path starts with a slash: `/{path}`");
        checker.error(Code::InvalidValue, tree.value_span("path"), message);
    }
    let limits = [
        ("keep_alive", file.keep_alive, CONNECTION_COUNT_MAX),
        ("retries", file.retries, RETRY_COUNT_MAX),
    ];
    for (key, given, limit) in limits {
        if given.is_some_and(|given| given > limit) {
            let message = format!("`{key}` is at most {limit}");
            checker.error(Code::Limit, tree.value_span(key), message);
        }
    }
    for (key, given) in [
        ("timeout", file.timeout),
        ("check_every", file.check_every),
        ("tcp_keepalive", file.tcp_keepalive),
    ] {
        if given == Some(Duration(0)) {
            let message = format!("`{key}` cannot be 0");
            checker.error(Code::InvalidValue, tree.value_span(key), message);
        }
    }
}

/// When a client stops.
fn moment_of(
    file: &ClientFile,
    tree: NodeRef<'_>,
    from: SimTime,
    run_until: Option<SimTime>,
    checker: &mut Checker<'_>,
) -> Option<SimTime> {
    let own = checker.time(file.until, tree, "until");
    let Some(until) = own.or(run_until) else {
        if !tree.has_dropped("until") {
            let span = tree.head_span();
            checker
                .error(Code::MissingKey, span, "this client never ends")
                .help = Some("add `until: 60s` to it or to the scenario".to_owned());
        }
        return None;
    };
    if from > until {
        let message = "this client stops before it starts";
        checker.error(Code::EmptyRange, tree.value_span("from"), message);
    }
    Some(until)
}

/// Splits `to` into the address and the protocol.
fn address_of<'f>(
    file: &'f ClientFile,
    tree: NodeRef<'_>,
    checker: &mut Checker<'_>,
) -> Option<(&'f str, PortProtocol)> {
    let to = file.to.as_deref()?.trim();
    let message = match to.rsplit_once('/').unwrap_or((to, "tcp")) {
        (address, _) if ipv6::is_address(address) => ipv6::refusal(address),
        (address, "tcp") => return Some((address, PortProtocol::Tcp)),
        (address, "udp") if file.tcp_keepalive.is_none() => {
            return Some((address, PortProtocol::Udp));
        }
        (_, "udp") => "a client with `tcp_keepalive` cannot use UDP".to_owned(),
        (_, other) => format!("a client uses `/tcp` or `/udp`, not `/{other}`"),
    };
    checker.error(Code::InvalidValue, tree.value_span("to"), message);
    None
}

fn target_of(
    to: &str,
    file: &ClientFile,
    tree: NodeRef<'_>,
    names: &DefinedNames,
    checker: &mut Checker<'_>,
) -> Option<TrafficTarget> {
    let refuse = |checker: &mut Checker<'_>, key: &str, why: &str| {
        let message = format!("`{key}` cannot be given: {why}");
        checker.error(Code::KeyConflict, tree.key_span(key), message);
    };
    if let Some(on) = &file.on {
        names.check_node(on, tree.value_span("on"), checker);
        for (key, is_given) in [
            ("nodes", !file.nodes.is_empty()),
            ("check_every", file.check_every.is_some()),
        ] {
            if is_given {
                refuse(
                    checker,
                    key,
                    "a client with `on` uses the name of a service",
                );
            }
        }
        // The port is ignored: a container's process listens on every port.
        let service = to.split(':').next().unwrap_or_default();
        if service.is_empty() || service.bytes().all(|byte| byte.is_ascii_digit()) {
            let message = format!("`{to}` is not a service name");
            let span = tree.value_span("to");
            checker.error(Code::InvalidValue, span, message).help =
                Some("a client with `on` uses the name of a service".to_owned());
            return None;
        }
        return Some(TrafficTarget::Name {
            service: service.to_owned(),
            on: on.clone(),
            remembers: file.remembers_name.unwrap_or(Duration(0)),
        });
    }
    if file.remembers_name.is_some() {
        refuse(
            checker,
            "remembers_name",
            "only clients with `on` use names",
        );
    }
    let (host, port) = match to.rsplit_once(':') {
        Some((host, port)) => (Some(host.trim()), port.trim()),
        None => (None, to),
    };
    let number = port.parse().ok();
    let Some(port) = number.filter(|port: &u32| (1..=65_535).contains(port)) else {
        let message = format!("`{to}` is not a published port");
        let span = tree.value_span("to");
        checker.error(Code::InvalidValue, span, message).help =
            Some("write `8080` or `worker1:8080`; names of services need `on`".to_owned());
        return None;
    };
    let mut nodes = file.nodes.clone();
    for name in &nodes {
        names.check_node(name, tree.value_span("nodes"), checker);
    }
    if let Some(host) = host {
        names.check_node(host, tree.value_span("to"), checker);
        if !nodes.is_empty() {
            refuse(checker, "nodes", "`to` names a node");
        }
        nodes = vec![host.to_owned()];
    }
    Some(TrafficTarget::Port { port, nodes })
}

/// Converts a client back to its file form, without defaults.
pub(super) fn to_file(client: &ClientSetup, until: Option<SimTime>) -> ClientFile {
    let unless = |value: Duration, default: Duration| (value != default).then_some(value);
    let mut file = ClientFile {
        name: Some(client.name.clone()),
        host: Some(client.host.clone()).filter(|it| !it.is_empty()),
        path: Some(client.path.clone()).filter(|it| it != "/"),
        rate: Some(client.rate),
        arrivals: Some(client.arrivals).filter(|it| *it != Arrivals::default()),
        from: (client.from != SimTime::ZERO).then_some(client.from.into()),
        until: (until != Some(client.until)).then_some(client.until.into()),
        check_every: client.check_every,
        tcp_keepalive: client.tcp_keepalive,
        keep_alive: Some(client.keep_alive).filter(|count| *count > 0),
        timeout: unless(client.timeout, TIMEOUT),
        retries: Some(client.retries).filter(|count| *count > 0),
        retry_after: unless(client.retry_after, RETRY_AFTER),
        log: client.log.then_some(true),
        ..ClientFile::default()
    };
    match &client.target {
        TrafficTarget::Port { port, nodes } => {
            file.to = Some(port.to_string());
            file.nodes.clone_from(nodes);
        }
        TrafficTarget::Name {
            service,
            on,
            remembers,
        } => {
            file.to = Some(service.clone());
            file.on = Some(on.clone());
            file.remembers_name = unless(*remembers, Duration(0));
        }
    }
    if let (Some(to), PortProtocol::Udp) = (&mut file.to, client.protocol) {
        to.push_str("/udp");
    }
    file
}

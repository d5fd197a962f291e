//! The traffic section: clients that send requests to services.

use serde::{Deserialize, Serialize};

use super::PORT_RANGE;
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

        let default_name = format!("client{}", index + 1);
        let name = file.name.clone().unwrap_or(default_name);
        if clients.iter().any(|other| other.name == name) {
            let message = format!("there are two clients called `{name}`");
            checker.error(Code::DuplicateName, tree.head_span(), message);
        }

        if let Some(client) = client_from_file(name, file, tree, until, names, checker) {
            clients.push(client);
        }
    }
    clients
}

/// Converts one client. Returns `None` if it lacks a valid target, a rate or an end, but reports
/// all its other errors first.
fn client_from_file(
    name: String,
    file: &ClientFile,
    tree: NodeRef<'_>,
    run_until: Option<SimTime>,
    names: &DefinedNames,
    checker: &mut Checker<'_>,
) -> Option<ClientSetup> {
    check_host_and_path(file, tree, checker);
    check_limits(file, tree, checker);

    let from = checker.time(file.from, tree, "from").unwrap_or_default();
    let until = stop_time(file, tree, from, run_until, checker);

    let destination = address_and_protocol(file, tree, checker);
    let target = destination.and_then(|(address, _)| match &file.on {
        Some(on) => service_target(address, on, file, tree, names, checker),
        None => port_target(address, file, tree, names, checker),
    });
    check_required_keys(file, tree, checker);

    let (_, protocol) = destination?;
    Some(ClientSetup {
        name,
        target: target?,
        protocol,
        host: file.host.clone().unwrap_or_default(),
        path: file.path.clone().unwrap_or_else(|| "/".to_owned()),
        tcp_keepalive: file.tcp_keepalive,
        rate: file.rate?,
        arrivals: file.arrivals.unwrap_or_default(),
        from,
        until: until?,
        check_every: file.check_every,
        // With no connection kept open, each request opens its own.
        keep_alive: file.keep_alive.unwrap_or(0),
        timeout: file.timeout.unwrap_or(TIMEOUT),
        retries: file.retries.unwrap_or(0),
        retry_after: file.retry_after.unwrap_or(RETRY_AFTER),
        log: file.log.unwrap_or(false),
        span: tree.span(),
    })
}

/// Reports the first missing key, unless it was dropped because of another error.
fn check_required_keys(file: &ClientFile, tree: NodeRef<'_>, checker: &mut Checker<'_>) {
    let (key, example) = match (&file.to, file.rate) {
        (None, _) => ("to", "to: 8080"),
        (_, None) => ("rate", "rate: 50"),
        _ => return,
    };
    if !tree.has_dropped(key) {
        let message = format!("the key `{key}` is missing");
        let help = format!("add it, such as `{example}`");
        checker.error_with_help(Code::MissingKey, tree.head_span(), message, help);
    }
}

fn check_host_and_path(file: &ClientFile, tree: NodeRef<'_>, checker: &mut Checker<'_>) {
    if let Some(host) = &file.host
        && host.contains(['/', ':', ' '])
    {
        let message = format!("`{host}` is not a host name");
        let help = "write `shop.example.com`; the port belongs to `to`, and the path to `path`";
        checker.error_with_help(Code::InvalidValue, tree.value_span("host"), message, help);
    }

    if let Some(path) = &file.path
        && !path.is_empty()
        && !path.starts_with('/')
    {
        let message = format!("a path starts with a slash: `/{path}`");
        checker.error(Code::InvalidValue, tree.value_span("path"), message);
    }
}

fn check_limits(file: &ClientFile, tree: NodeRef<'_>, checker: &mut Checker<'_>) {
    let limits = [
        ("keep_alive", file.keep_alive, CONNECTION_COUNT_MAX),
        ("retries", file.retries, RETRY_COUNT_MAX),
    ];
    for (key, count, limit) in limits {
        if count.is_some_and(|count| count > limit) {
            let message = format!("`{key}` is at most {limit}");
            checker.error(Code::Limit, tree.value_span(key), message);
        }
    }

    for (key, duration) in [
        ("timeout", file.timeout),
        ("check_every", file.check_every),
        ("tcp_keepalive", file.tcp_keepalive),
    ] {
        if duration == Some(Duration(0)) {
            let message = format!("`{key}` cannot be 0");
            checker.error(Code::InvalidValue, tree.value_span(key), message);
        }
    }
}

/// Returns when a client stops: at its own `until`, or else at the end of the run.
fn stop_time(
    file: &ClientFile,
    tree: NodeRef<'_>,
    from: SimTime,
    run_until: Option<SimTime>,
    checker: &mut Checker<'_>,
) -> Option<SimTime> {
    let client_until = checker.time(file.until, tree, "until");
    let Some(until) = client_until.or(run_until) else {
        if !tree.has_dropped("until") {
            let message = "this client never ends";
            let help = "add `until: 60s` to it or to the scenario";
            checker.error_with_help(Code::MissingKey, tree.head_span(), message, help);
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
fn address_and_protocol<'f>(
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

fn refuse_key(key: &str, reason: &str, tree: NodeRef<'_>, checker: &mut Checker<'_>) {
    let message = format!("`{key}` cannot be given: {reason}");
    checker.error(Code::KeyConflict, tree.key_span(key), message);
}

/// Reads the target of a client that runs as a container on the node `on`: the name of a service.
fn service_target(
    to: &str,
    on: &str,
    file: &ClientFile,
    tree: NodeRef<'_>,
    names: &DefinedNames,
    checker: &mut Checker<'_>,
) -> Option<TrafficTarget> {
    const USES_NAME: &str = "a client with `on` uses the name of a service";

    names.check_node(on, tree.value_span("on"), checker);
    if !file.nodes.is_empty() {
        refuse_key("nodes", USES_NAME, tree, checker);
    }
    if file.check_every.is_some() {
        refuse_key("check_every", USES_NAME, tree, checker);
    }

    // The port is ignored: a container's process listens on every port.
    let service = to.split(':').next().unwrap_or_default();
    if service.is_empty() || service.bytes().all(|byte| byte.is_ascii_digit()) {
        let message = format!("`{to}` is not a service name");
        let span = tree.value_span("to");
        checker.error_with_help(Code::InvalidValue, span, message, USES_NAME);
        return None;
    }

    Some(TrafficTarget::Name {
        service: service.to_owned(),
        on: on.to_owned(),
        // By default, the client caches the resolved name for no time.
        remembers: file.remembers_name.unwrap_or(Duration(0)),
    })
}

/// Reads the target of a client outside of the swarm: `PORT` or `NODE:PORT`.
fn port_target(
    to: &str,
    file: &ClientFile,
    tree: NodeRef<'_>,
    names: &DefinedNames,
    checker: &mut Checker<'_>,
) -> Option<TrafficTarget> {
    if file.remembers_name.is_some() {
        let reason = "only clients with `on` use names";
        refuse_key("remembers_name", reason, tree, checker);
    }

    let (host, port) = match to.rsplit_once(':') {
        Some((host, port)) => (Some(host.trim()), port.trim()),
        None => (None, to),
    };
    let number: Option<u32> = port.parse().ok();
    let Some(port) = number.filter(|port| PORT_RANGE.contains(port)) else {
        let message = format!("`{to}` is not a published port");
        let help = "write `8080` or `worker1:8080`; names of services need `on`";
        checker.error_with_help(Code::InvalidValue, tree.value_span("to"), message, help);
        return None;
    };

    // An empty list stands for all nodes.
    let mut nodes = file.nodes.clone();
    for name in &nodes {
        names.check_node(name, tree.value_span("nodes"), checker);
    }
    if let Some(host) = host {
        names.check_node(host, tree.value_span("to"), checker);
        if !nodes.is_empty() {
            refuse_key("nodes", "`to` names a node", tree, checker);
        }
        nodes = vec![host.to_owned()];
    }
    Some(TrafficTarget::Port { port, nodes })
}

/// Converts a client back to its file form, without defaults.
pub(super) fn to_file(client: &ClientSetup, run_until: Option<SimTime>) -> ClientFile {
    let unless_default = |value: Duration, default: Duration| (value != default).then_some(value);
    let address = match &client.target {
        TrafficTarget::Port { port, .. } => port.to_string(),
        TrafficTarget::Name { service, .. } => service.clone(),
    };
    let to = if client.protocol == PortProtocol::Udp {
        address + "/udp"
    } else {
        address
    };

    let mut file = ClientFile {
        name: Some(client.name.clone()),
        to: Some(to),
        host: Some(client.host.clone()).filter(|it| !it.is_empty()),
        path: Some(client.path.clone()).filter(|it| it != "/"),
        rate: Some(client.rate),
        arrivals: Some(client.arrivals).filter(|it| *it != Arrivals::default()),
        from: (client.from != SimTime::ZERO).then_some(client.from.into()),
        until: (run_until != Some(client.until)).then_some(client.until.into()),
        check_every: client.check_every,
        tcp_keepalive: client.tcp_keepalive,
        keep_alive: Some(client.keep_alive).filter(|count| *count > 0),
        timeout: unless_default(client.timeout, TIMEOUT),
        retries: Some(client.retries).filter(|count| *count > 0),
        retry_after: unless_default(client.retry_after, RETRY_AFTER),
        log: client.log.then_some(true),
        ..ClientFile::default()
    };

    match &client.target {
        TrafficTarget::Port { nodes, .. } => file.nodes.clone_from(nodes),
        TrafficTarget::Name { on, remembers, .. } => {
            file.on = Some(on.clone());
            file.remembers_name = unless_default(*remembers, Duration(0));
        }
    }
    file
}

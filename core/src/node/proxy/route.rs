//! Routes: which requests a proxy passes on, and where to.

use std::sync::Arc;

use crate::base::collections::FlatSet;
use crate::base::ids::{NetworkId, ServiceId, TaskId};
use crate::state::message::Message;
use crate::state::request_stats::{Cause, UpstreamFault};

/// What a proxy sees of a request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct HttpTarget {
    /// The `Host` header, without a port. Empty for the only host of a proxy.
    pub(crate) host: String,
    /// Empty for a connection without a request.
    pub(crate) path: String,
}

impl HttpTarget {
    /// A request that meets some conditions.
    pub(super) fn meeting(matchers: &[Matcher]) -> Self {
        let mut request = Self {
            host: String::new(),
            path: "/".to_owned(),
        };
        for matcher in matchers {
            match matcher {
                Matcher::Host(host) => request.host = host.replace('*', "www"),
                Matcher::Path(path) | Matcher::PathPrefix(path) => request.path.clone_from(path),
                Matcher::Unknown => {}
            }
        }
        request
    }

    /// Returns the name of a route to a service that takes this request. It begins with the host,
    /// if there is one.
    pub(crate) fn name_in(&self, service: &str) -> String {
        self.name_at(if self.host.is_empty() {
            service
        } else {
            &self.host
        })
    }

    /// What reports call its route at a host or a port: `shop.example.com/api`.
    pub(crate) fn name_at(&self, place: &str) -> String {
        [place, self.path.trim_end_matches('/')].concat()
    }
}

/// Where a task connects to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Upstream {
    /// A name, which is resolved for each request.
    Name(String),
    /// The virtual IP of a service.
    VirtualIp(ServiceId, NetworkId),
    /// The addresses of tasks of these services, in turn.
    Tasks {
        services: Vec<ServiceId>,
        network: NetworkId,
        tasks: Vec<TaskId>,
    },
}

/// How a proxy changes the path of a request. By default it does not.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct PathRewrite {
    /// How many bytes at the start of the path are replaced.
    pub(super) prefix_length: usize,
    pub(super) replacement: String,
}

impl PathRewrite {
    /// Replaces the whole path.
    pub(super) fn whole(path: &str) -> Self {
        Self {
            prefix_length: usize::MAX,
            replacement: path.to_owned(),
        }
    }
}

/// A request that a task sends in order to answer one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct UpstreamCall {
    /// The name of the service, for reports.
    pub(crate) service: Arc<str>,
    pub(crate) upstream: Upstream,
    /// None for whichever port the process listens on.
    pub(crate) port: Option<u32>,
    /// The `Host` header, unless that of the request is passed on.
    pub(crate) host: Option<String>,
    pub(super) rewrite: PathRewrite,
    pub(crate) timeout_ns: u64,
    /// How many other addresses it tries after a failure.
    pub(crate) retries: u32,
}

impl UpstreamCall {
    /// What it asks for, to answer a request.
    pub(crate) fn target(&self, request: &HttpTarget) -> HttpTarget {
        let suffix = request.path.get(self.rewrite.prefix_length..);
        HttpTarget {
            host: self.host.as_ref().unwrap_or(&request.host).clone(),
            path: format!("{}{}", self.rewrite.replacement, suffix.unwrap_or_default()),
        }
    }
}

/// How a task answers a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Handling {
    /// With the page of its image.
    Own,
    /// With something that is not known, and taken for a success.
    Unknown,
    /// With a status below 400 and a body.
    Fixed(u16, String),
    /// With an error.
    Fails(UpstreamFault),
    /// Nothing listens on the port.
    Closed,
    /// With the answer of another service.
    Forwards(UpstreamCall),
    /// With its own page, once these calls have succeeded one after the other.
    Calls(Vec<UpstreamCall>),
}

impl Handling {
    /// The 404 of a proxy, because of a service or for no known reason.
    pub(super) fn not_found(service: &str, cause: Cause) -> Self {
        Self::error(404, service, cause)
    }

    pub(super) fn redirection(is_permanent: bool) -> Self {
        let (status, body) = if is_permanent {
            (301, "Moved Permanently")
        } else {
            (302, "Found")
        };
        Self::Fixed(status, body.to_owned())
    }

    pub(super) fn error(status: u16, service: &str, cause: Cause) -> Self {
        Self::Fails(UpstreamFault {
            status,
            service: service.into(),
            cause,
        })
    }

    /// The calls that it makes.
    pub(crate) fn calls(&self) -> &[UpstreamCall] {
        match self {
            Self::Forwards(call) => std::slice::from_ref(call),
            Self::Calls(calls) => calls,
            _ => &[],
        }
    }
}

/// A condition on a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Matcher {
    /// The host, or its end for `*.example.com`.
    Host(String),
    Path(String),
    PathPrefix(String),
    /// A condition that is not understood.
    Unknown,
}

impl Matcher {
    /// Whether a request meets it, or may do so.
    fn admits(&self, request: &HttpTarget) -> bool {
        let path = request.path.split(['?', '#']).next().unwrap_or_default();
        match self {
            Self::Host(pattern) => {
                let pattern = pattern.to_ascii_lowercase();
                let host = request.host.to_ascii_lowercase();
                match pattern.strip_prefix('*') {
                    Some(suffix) => host.ends_with(suffix),
                    None => host == pattern,
                }
            }
            Self::Path(exact) => path == exact,
            Self::PathPrefix(prefix) => path.starts_with(prefix),
            Self::Unknown => true,
        }
    }
}

/// The requests that meet all of some conditions, and what becomes of them.
#[derive(Clone, Debug)]
pub(crate) struct ProxyRoute {
    pub(super) matchers: Vec<Matcher>,
    /// The ports of the proxy on which it applies; empty for all.
    pub(super) ports: Vec<u32>,
    pub(crate) handling: Arc<Handling>,
    pub(super) check: Option<ServerCheck>,
    /// What is not understood, and may change its answers.
    pub(super) doubts: Arc<Vec<String>>,
    /// The mistake for which nginx answers with an error.
    pub(crate) refusal: Option<Message>,
}

impl ProxyRoute {
    pub(super) fn new(matchers: Vec<Matcher>, ports: Vec<u32>, handling: Handling) -> Self {
        Self {
            matchers,
            ports,
            handling: Arc::new(handling),
            check: None,
            doubts: Arc::default(),
            refusal: None,
        }
    }
}

/// How Traefik probes the servers of a route.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ServerCheck {
    /// Version 3 waits for an interval before its first probe.
    pub(super) starts_late: bool,
    pub(super) interval_ns: u64,
    pub(super) timeout_ns: u64,
}

/// A router in the labels of a service that Traefik looks at.
#[derive(Clone, Debug)]
pub(crate) struct RouterFate {
    pub(crate) service: ServiceId,
    pub(crate) name: String,
    /// The mistake for which Traefik drops it.
    pub(crate) refusal: Option<RouteMistake>,
}

/// A mistake for which a proxy does not serve a route.
#[derive(Clone, Debug)]
pub(crate) struct RouteMistake {
    pub(crate) message: Message,
    /// A part of the label that has the mistake, if one label has it.
    pub(crate) label_part: Option<String>,
}

impl RouteMistake {
    pub(super) fn in_label(part: &str, message: Message) -> Self {
        Self {
            message,
            label_part: Some(part.to_owned()),
        }
    }
}

impl From<Message> for RouteMistake {
    fn from(message: Message) -> Self {
        Self {
            message,
            label_part: None,
        }
    }
}

/// Whether a port is in a list. No port stands for any, and an empty list for all.
fn is_among(port: Option<u32>, ports: &[u32]) -> bool {
    ports.is_empty() || port.is_none_or(|it| ports.contains(&it))
}

/// A reason why requests that succeed here may fail with the real Traefik.
#[derive(Clone, Debug)]
pub(crate) struct RouteRisk {
    /// The service whose spec has to change.
    pub(crate) service: ServiceId,
    pub(crate) what: Message,
    pub(crate) remedy: Message,
}

/// What a proxy knows.
#[derive(Clone, Debug, Default)]
pub(crate) struct RouteTable {
    /// The first that admits a request counts.
    pub(super) routes: Vec<ProxyRoute>,
    /// The ports that it listens on; empty if they are not known.
    pub(super) ports: Vec<u32>,
    /// What was not understood, or had to be guessed, and can affect every route.
    pub(super) doubts: Vec<String>,
    pub(crate) routers: Vec<RouterFate>,
    /// The doubts that come from a likely mistake, and not from a limit of the simulator.
    pub(crate) risks: Vec<RouteRisk>,
}

impl RouteTable {
    /// Adds a route for every request on these ports.
    pub(super) fn add_default(&mut self, ports: Vec<u32>, handling: Handling) {
        self.routes
            .push(ProxyRoute::new(Vec::new(), ports, handling));
    }

    /// The routes that admit a request, or may do so.
    fn admitting(
        &self,
        request: &HttpTarget,
        port: Option<u32>,
    ) -> impl Iterator<Item = &ProxyRoute> {
        let mut request = request.clone();
        if request.host.is_empty() {
            request.host = self.only_host();
        }
        self.routes.iter().filter(move |route| {
            is_among(port, &route.ports) && route.matchers.iter().all(|it| it.admits(&request))
        })
    }

    /// How it answers a request that arrives on a port, or on any.
    pub(crate) fn handling(&self, request: &HttpTarget, port: Option<u32>) -> Arc<Handling> {
        if !is_among(port, &self.ports) {
            return Arc::new(Handling::Closed);
        }
        match self.admitting(request, port).next() {
            Some(route) => Arc::clone(&route.handling),
            None => Arc::new(Handling::not_found("", Cause::NoRoute)),
        }
    }

    /// What keeps the answer to a request from being known.
    pub(crate) fn doubts_about(&self, request: &HttpTarget, port: Option<u32>) -> FlatSet<&str> {
        let mut routes = self.admitting(request, port);
        let first = routes.next();
        // A route whose rule is not understood may take the request instead.
        let unknown = routes.filter(|route| route.matchers.contains(&Matcher::Unknown));
        self.doubts_with(&mut first.into_iter().chain(unknown))
    }

    /// What keeps any answer from being known.
    pub(crate) fn all_doubts(&self) -> FlatSet<&str> {
        self.doubts_with(&mut self.routes.iter())
    }

    fn doubts_with<'t>(
        &'t self,
        routes: &mut dyn Iterator<Item = &'t ProxyRoute>,
    ) -> FlatSet<&'t str> {
        self.doubts
            .iter()
            .chain(routes.flat_map(|route| route.doubts.iter()))
            .map(String::as_str)
            .collect()
    }

    /// The host of its routes to services, if they all have the same; else nothing.
    fn only_host(&self) -> String {
        let mut hosts = self.examples().map(|(request, _)| request.host);
        let first = hosts.next().unwrap_or_default();
        if hosts.all(|host| host == first) {
            first
        } else {
            String::new()
        }
    }

    /// For each route that is meant to lead to a service, a request that it admits.
    pub(crate) fn examples(&self) -> impl Iterator<Item = (HttpTarget, &ProxyRoute)> {
        let leads_to_service = |route: &&ProxyRoute| match &*route.handling {
            Handling::Fails(fault) => !fault.service.is_empty(),
            handling => !handling.calls().is_empty(),
        };
        let routes = self.routes.iter().filter(leads_to_service);
        routes.map(|route| (HttpTarget::meeting(&route.matchers), route))
    }
}

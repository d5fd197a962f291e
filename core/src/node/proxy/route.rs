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
    /// One that meets some conditions.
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
    Tasks(Vec<ServiceId>, NetworkId, Vec<TaskId>),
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
    /// How many bytes at the start of the path are replaced, and by what.
    pub(crate) rewrite: (usize, String),
    pub(crate) timeout_ns: u64,
    /// How many other addresses it tries after a failure.
    pub(crate) retries: u32,
}

impl UpstreamCall {
    /// What it asks for, to answer a request.
    pub(crate) fn target(&self, request: &HttpTarget) -> HttpTarget {
        let (length, start) = &self.rewrite;
        HttpTarget {
            host: self.host.as_ref().unwrap_or(&request.host).clone(),
            path: format!("{start}{}", request.path.get(*length..).unwrap_or_default()),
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
    /// One that is not understood.
    Unknown,
}

impl Matcher {
    /// Whether a request meets it, or may do so.
    fn admits(&self, request: &HttpTarget) -> bool {
        let path = request.path.split(['?', '#']).next().unwrap_or_default();
        match self {
            Self::Host(own) => {
                let (own, host) = (own.to_ascii_lowercase(), request.host.to_ascii_lowercase());
                own.strip_prefix('*')
                    .map_or(own == host, |end| host.ends_with(end))
            }
            Self::Path(own) => path == own,
            Self::PathPrefix(own) => path.starts_with(own),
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
    pub(crate) refusal: Option<Message>,
}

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
        let routes = self.routes.iter();
        routes.filter(move |route| {
            is_among(port, &route.ports) && route.matchers.iter().all(|it| it.admits(&request))
        })
    }

    /// How it answers a request that arrives on a port, or on any.
    pub(crate) fn handling(&self, request: &HttpTarget, port: Option<u32>) -> Arc<Handling> {
        if !is_among(port, &self.ports) {
            return Arc::new(Handling::Closed);
        }
        let missing = || Arc::new(Handling::not_found("", Cause::NoRoute));
        (self.admitting(request, port).next())
            .map_or_else(missing, |route| Arc::clone(&route.handling))
    }

    /// What keeps that answer from being known.
    pub(crate) fn doubts_about(&self, request: &HttpTarget, port: Option<u32>) -> FlatSet<&str> {
        let routes = self.admitting(request, port).enumerate();
        let routes = routes.filter(|(at, it)| *at == 0 || it.matchers.contains(&Matcher::Unknown));
        self.doubts_with(&mut routes.map(|it| it.1))
    }

    /// What keeps any answer from being known.
    pub(crate) fn all_doubts(&self) -> FlatSet<&str> {
        self.doubts_with(&mut self.routes.iter())
    }

    fn doubts_with<'t>(
        &'t self,
        routes: &mut dyn Iterator<Item = &'t ProxyRoute>,
    ) -> FlatSet<&'t str> {
        let all = self
            .doubts
            .iter()
            .chain(routes.flat_map(|it| it.doubts.iter()));
        all.map(String::as_str).collect()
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
        let leads_on = |route: &&ProxyRoute| match &*route.handling {
            Handling::Fails(fault) => !fault.service.is_empty(),
            handling => !handling.calls().is_empty(),
        };
        let routes = self.routes.iter().filter(leads_on);
        routes.map(|route| (HttpTarget::meeting(&route.matchers), route))
    }
}

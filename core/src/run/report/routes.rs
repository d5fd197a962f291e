//! The results of requests by route, and why they failed in a proxy or in a service that another
//! one called.

use std::fmt;

use serde::Serialize;

use super::document::{DocumentPart, ListItem, Rating};
use super::traffic::{TrafficView, describe};
use crate::base::collections::FlatSet;
use crate::base::credentials::{TextKind, masked};
use crate::base::mask::ValueMask;
use crate::base::time::{MILLISECOND, SECOND};
use crate::base::units::Duration;
use crate::node::traffic::ClientSetup;
use crate::state::context::GapKind;
use crate::state::message::{Message, traffic as message};
use crate::state::request_stats::{Cause, UpstreamFault};
use crate::swarm::Swarm;

/// The status of an [`UpstreamFault`] whose client gave up before it got an answer.
const NO_STATUS: u16 = 0;
const NOT_FOUND: u16 = 404;

/// Returns the proxy settings that the simulator does not understand. This includes settings that a
/// proxy would only see at its next refresh, because the run may end before that.
pub(crate) fn route_assumptions(swarm: &Swarm) -> FlatSet<String> {
    let context = &swarm.kernel;

    // The run has noted what the proxies have read so far. Add what they would read now to a copy
    // of those notes, which limits the number of details.
    let mut gaps = context.gaps.clone();
    let tasks_per_proxy = 1;
    for proxy in swarm.proxies.views(swarm.cluster(), tasks_per_proxy) {
        let service = context
            .store
            .service(proxy.service)
            .map_or("", |it| it.name());
        for assumption in proxy.table.all_doubts() {
            gaps.note(context.now, GapKind::Route, service, assumption);
        }
    }

    let mut assumptions = FlatSet::new();
    for gap in gaps.iter().filter(|gap| gap.kind == GapKind::Route) {
        for detail in gap.details {
            let without_known_values = context.mask.text(detail);
            let without_credentials = masked(&without_known_values, TextKind::Setting);
            assumptions.insert(format!("{} ({without_credentials})", gap.subject));
        }
    }
    assumptions
}

/// Requests that failed in a proxy, or in a service that another one called.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct UpstreamFailure {
    /// The HTTP status that the client got; absent if it gave up before.
    pub status: Option<u16>,
    /// The last service on the request's path, where it failed. Empty if the proxy had no route.
    pub service: String,
    /// What went wrong at `service`.
    pub cause: Cause,
    /// The number of requests.
    pub count: u64,
    /// The time that the client takes to send `count` requests, in nanoseconds.
    pub lasting_ns: u64,
    /// A description of the failure, with its route, status, duration and cause.
    pub message: Message,
}

impl UpstreamFailure {
    /// Describes `count` requests of a client that have failed because of an upstream service.
    pub(super) fn new(
        client: &ClientSetup,
        fault: &UpstreamFault,
        count: u64,
        mask: &ValueMask,
    ) -> Self {
        let lasting_ns = sending_time_ns(client, count);
        let lasting = rounded_up(lasting_ns);
        let route = masked_route(client, mask);

        // Mask the service name. It comes from the proxy's configuration, so it can be any text,
        // including the value of a variable.
        let service = &*mask.text(&fault.service);
        let why = service_problem(service, fault.cause, Some(fault.status))
            .unwrap_or_else(|| message::calls_failed(service, describe(fault.cause, count)));

        Self {
            status: (fault.status != NO_STATUS).then_some(fault.status),
            service: service.to_owned(),
            cause: fault.cause,
            count,
            lasting_ns,
            message: match fault.status {
                NO_STATUS => message::route_silent(&route, lasting, why),
                status => message::route_fails(&route, &status.to_string(), lasting, why),
            },
        }
    }

    /// Whether the proxy has skipped the service because no label has its port.
    pub(super) fn lacks_port_label(&self) -> bool {
        lacks_port_label(self.cause, self.status)
    }

    /// Says that `count` requests failed in this way, whatever their route and status were.
    pub(super) fn reason_for(&self, count: u64) -> Message {
        let service = self.service.as_str();
        match service_problem(service, self.cause, self.status) {
            Some(why) => message::failed_because(count, why),
            None if service.is_empty() => describe(self.cause, count),
            None if self.cause == Cause::NotReady => {
                message::failed_because(count, message::not_listening(service))
            }
            None => message::in_calls(describe(self.cause, count), service),
        }
    }
}

/// Returns the host and path that a client requests, or the client's name if it names no host.
fn masked_route(client: &ClientSetup, mask: &ValueMask) -> String {
    if client.host.is_empty() {
        return client.name.clone();
    }
    let route = format!("{}{}", client.host, client.path.trim_end_matches('/'));
    mask.text(&route).into_owned()
}

/// Returns the time that a client takes to send `count` requests.
fn sending_time_ns(client: &ClientSetup, count: u64) -> u64 {
    let requests_per_1000_s = u128::from(client.rate.0.max(1));
    let time_ns = u128::from(count) * u128::from(1_000 * SECOND) / requests_per_1000_s;
    u64::try_from(time_ns).unwrap_or(u64::MAX)
}

/// Rounds a duration up to tenths of a second, or to whole seconds from 10 s on.
fn rounded_up(duration_ns: u64) -> Duration {
    let unit_ns = if duration_ns < 10 * SECOND {
        100 * MILLISECOND
    } else {
        SECOND
    };
    Duration(duration_ns.div_ceil(unit_ns).saturating_mul(unit_ns))
}

fn lacks_port_label(cause: Cause, status: Option<u16>) -> bool {
    cause == Cause::NoPort && status == Some(NOT_FOUND)
}

/// Says what was wrong with the service at the end of a request's path. Returns `None` for a cause
/// that concerns single requests, such as a busy task.
fn service_problem(service: &str, cause: Cause, status: Option<u16>) -> Option<Message> {
    Some(match cause {
        Cause::NoTask => message::none_serves(service),
        Cause::NoNetwork => message::off_network(service),
        Cause::NoRoute => message::no_route(),
        Cause::Cycle => message::cycle(service),
        _ if lacks_port_label(cause, status) => message::no_port_label(service),
        _ => return None,
    })
}

impl fmt::Display for UpstreamFailure {
    /// Writes a line such as `shop.example.com: 502 for 34s, because db had no serving task`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message.fmt(f)
    }
}

/// The requests to a published port, or to a route of a proxy, during a simulated operation such as
/// a deployment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RouteResult {
    /// The route (`shop.example.com/api`), the port (`web:8080`), or the name of the scenario's
    /// client.
    pub route: String,
    /// The number of requests.
    pub requests: u64,
    /// The number of requests that failed.
    pub failed_requests: u64,
    /// Why the requests failed, one line for each cause.
    pub causes: Vec<String>,
    /// Whether requests still fail when the cluster has settled.
    pub stays_broken: bool,
}

impl RouteResult {
    pub(crate) fn of(client: &TrafficView) -> Self {
        let direct = client
            .failures
            .iter()
            .filter(|failure| failure.cause != Cause::Upstream)
            .map(ToString::to_string);
        let upstream = client.upstream.iter().map(ToString::to_string);

        Self {
            route: client.client.clone(),
            requests: client.counts.sent,
            failed_requests: client.counts.failed(),
            causes: direct.chain(upstream).collect(),
            stays_broken: false,
        }
    }

    /// The section of a document about the routes on which requests fail.
    pub(crate) fn section(routes: &[Self]) -> Vec<DocumentPart> {
        let items: Vec<ListItem> = routes
            .iter()
            .filter(|it| it.failed_requests > 0)
            .map(Self::list_item)
            .collect();
        if items.is_empty() {
            return Vec::new();
        }

        vec![
            DocumentPart::Heading("Requests that fail".to_owned()),
            DocumentPart::List(items),
        ]
    }

    fn list_item(&self) -> ListItem {
        let mut text = format!(
            "{}: {} of {}",
            self.route, self.failed_requests, self.requests
        );
        if self.stays_broken {
            text.push_str(", and they keep failing");
        }
        ListItem::judged(Rating::Warning, text).with(self.causes.iter().cloned())
    }
}

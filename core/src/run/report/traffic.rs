//! The results of client requests: in total, by task and node, and for each second.

use std::cmp::Reverse;
use std::fmt;

use serde::Serialize;

pub(crate) use super::routes::UpstreamFailure;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::time::{MICROSECOND, MILLISECOND, SimTime, format_duration};
use crate::base::units::Duration;
use crate::node::mesh::published;
use crate::node::traffic::{ClientSetup, TrafficTarget};
use crate::run::simulation::Simulation;
use crate::state::context::{Record, RecordKind};
use crate::state::message::{Message, joined, traffic as message};
use crate::state::model::{PortProtocol, TaskState};
use crate::state::request_stats::{
    Cause, Counts, Histogram, INTERVAL_NS, LoggedRequest, RequestResult, Sums,
};
use crate::swarm::Swarm;

/// A sentence names at most this many reasons for failed requests, and only counts the requests of
/// the others.
const REASON_COUNT_MAX: usize = 4;

/// The results of the requests of a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TrafficView {
    /// The name of the client.
    pub client: String,
    /// The numbers of the client's requests by result.
    pub counts: Counts,
    /// The latency of the answered requests.
    pub latency: Latency,
    /// The reasons for failed requests, the most frequent first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub failures: Vec<RequestFailure>,
    /// The failures that occurred in a proxy, or in a service that another one called, the most
    /// frequent first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub upstream: Vec<UpstreamFailure>,
    /// The number of requests that each task answered, in order of creation.
    pub tasks: Vec<Share>,
    /// The number of requests sent to each node, in order of joining.
    pub nodes: Vec<Share>,
    /// The results for each second in which a request was sent, answered or failed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub seconds: Vec<Second>,
    /// The individual requests, if the client has `log: true`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub requests: Vec<RequestView>,
}

/// A reason for failed requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Failure"))]
pub struct RequestFailure {
    /// The reason.
    pub cause: Cause,
    /// The number of requests that failed for this reason.
    pub count: u64,
    /// Whether an update of the service has replaced tasks. The remedy then includes the update
    /// order.
    #[serde(skip)]
    pub(crate) is_updated: bool,
}

impl RequestFailure {
    /// What happened to the requests.
    pub fn message(self) -> Message {
        let describe_count = match self.cause {
            Cause::NoNode => message::no_node,
            Cause::NoTask => message::no_task,
            Cause::NoHostPort => message::no_host_port,
            Cause::NoPort => message::wrong_port,
            Cause::NotReady => message::not_ready,
            Cause::Stopping => message::stopping,
            Cause::Gone => message::gone,
            Cause::Ended => message::process_ended,
            Cause::Busy => message::busy,
            Cause::Unreachable => message::unreachable,
            Cause::Idle => message::idle,
            Cause::DataPath => message::data_path,
            Cause::NoEngine => message::no_engine,
            Cause::Gossip => message::gossip,
            Cause::Upstream | Cause::NoRoute | Cause::NoNetwork | Cause::Cycle => message::upstream,
            Cause::PortChange => message::port_change,
        };
        describe_count(self.count)
    }

    /// The usual remedy, if there is one.
    pub fn remedy(self) -> Option<Message> {
        match self.cause {
            Cause::NoPort => Some(message::publish_other_port()),
            Cause::NoHostPort => Some(message::use_ingress()),
            Cause::NotReady => Some(message::add_health_check()),
            Cause::NoTask if self.is_updated => Some(message::add_replicas_or_start_first()),
            Cause::NoTask => Some(message::spread_replicas()),
            Cause::Ended => Some(message::finish_requests()),
            Cause::Idle => Some(message::send_keepalives()),
            Cause::DataPath => Some(message::open_data_port()),
            Cause::Busy => Some(message::add_replicas()),
            Cause::PortChange => Some(message::update_again()),
            Cause::NoNode
            | Cause::Stopping
            | Cause::Gone
            | Cause::Unreachable
            | Cause::NoEngine
            | Cause::Gossip
            | Cause::Upstream
            | Cause::NoRoute
            | Cause::NoNetwork
            | Cause::Cycle => None,
        }
    }
}

impl fmt::Display for RequestFailure {
    /// Writes a line such as `378 went to a task that ran but did not listen yet (a health check
    /// keeps a task out until it is ready)`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message().fmt(f)?;
        match self.remedy() {
            Some(remedy) => write!(f, " ({remedy})"),
            None => Ok(()),
        }
    }
}

/// One request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Request"))]
pub struct RequestView {
    /// The time at which the request was sent, in nanoseconds.
    pub sent_ns: u64,
    /// The time at which the request's client had the result, in nanoseconds.
    pub ended_ns: u64,
    /// The result.
    pub outcome: RequestResult,
    /// The node the request was sent to, if any.
    pub node: Option<String>,
    /// The task that answered the request or should have (`web.1`).
    pub task: Option<String>,
    /// The number of retries.
    pub retries: u32,
}

/// Percentiles of the latency in nanoseconds, accurate to 1/16; 0 if no request was answered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[expect(clippy::struct_field_names, reason = "durations end in their unit")]
pub struct Latency {
    /// The median.
    pub p50_ns: u64,
    /// The 95th percentile.
    pub p95_ns: u64,
    /// The 99th percentile.
    pub p99_ns: u64,
    /// The maximum.
    pub max_ns: u64,
}

/// The share of a task or a node in the requests.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Share {
    /// The task (`web.1`) or the node.
    pub name: String,
    /// The node of the task. Absent if this is the share of a node.
    pub node: Option<String>,
    /// The number of requests.
    pub count: u64,
}

impl fmt::Display for RequestView {
    /// Writes a line such as `12.34s ok in 11ms, through worker1, by web.2`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let outcome = match self.outcome {
            RequestResult::Ok => "ok",
            RequestResult::Refused => "refused",
            RequestResult::Reset => "reset",
            RequestResult::TimedOut => "timed out",
            RequestResult::Unresolved => "without an address",
            RequestResult::Error => "HTTP error",
        };
        let took = rounded(self.ended_ns - self.sent_ns);
        write!(f, "{} {outcome} in {took}", SimTime(self.sent_ns))?;

        if let Some(node) = &self.node {
            write!(f, ", through {node}")?;
        }
        if let Some(task) = &self.task {
            write!(f, ", by {task}")?;
        }
        match self.retries {
            0 => Ok(()),
            1 => f.write_str(", 1 retry"),
            count => write!(f, ", {count} retries"),
        }
    }
}

/// The results of a client's requests in one second.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Second {
    /// The start of the second, in nanoseconds.
    pub from_ns: u64,
    /// The numbers of requests by result.
    pub counts: Counts,
    /// The latency of the answered requests.
    pub latency: Latency,
}

impl Latency {
    /// The percentiles of the histogram buckets in a record.
    pub(crate) fn of_buckets(buckets: &[(u16, u64)]) -> Self {
        let mut latencies = Histogram::default();
        latencies.merge(buckets);
        Self::of(&latencies)
    }

    fn of(latencies: &Histogram) -> Self {
        Self {
            p50_ns: latencies.permille_ns(500),
            p95_ns: latencies.permille_ns(950),
            p99_ns: latencies.permille_ns(990),
            max_ns: latencies.permille_ns(1_000),
        }
    }
}

/// Returns the request totals of each client, without per-second counts and individual requests.
pub fn sums(simulation: &Simulation) -> Vec<TrafficView> {
    let swarm = simulation.swarm();
    let clients = swarm.traffic.sums().zip(swarm.traffic.setups());
    clients
        .map(|((_, sums), setup)| view(swarm, setup, &sums))
        .collect()
}

/// The total results of one client. The lists of seconds and of single requests are left empty.
pub(crate) fn view(swarm: &Swarm, setup: &ClientSetup, sums: &Sums) -> TrafficView {
    let store = &swarm.kernel.store;
    let node_name = |id| {
        let stored = store.node(id).map(|node| &**node);
        let node = stored.or_else(|| swarm.causes.removed_node(id));
        node.map_or("?", |node| node.hostname()).to_owned()
    };
    let tasks = sums.tasks.iter().map(|(&task, &(node, count))| Share {
        name: swarm.traffic.task_name(task).to_owned(),
        node: Some(node_name(node)),
        count,
    });
    let nodes = sums.nodes.iter().map(|(&node, &count)| Share {
        name: node_name(node),
        node: None,
        count,
    });

    TrafficView {
        client: setup.name.clone(),
        counts: sums.counts,
        latency: Latency::of(&sums.latencies),
        failures: failures_by_cause(swarm, setup, sums),
        upstream: upstream_failures(swarm, setup, sums),
        tasks: tasks.collect(),
        nodes: nodes.collect(),
        seconds: Vec::new(),
        requests: Vec::new(),
    }
}

/// Returns the failures of a client by cause, the most frequent first.
fn failures_by_cause(swarm: &Swarm, setup: &ClientSetup, sums: &Sums) -> Vec<RequestFailure> {
    let is_updated = !sums.causes.is_empty() && is_updated(swarm, setup);
    let mut failures: Vec<RequestFailure> = sums
        .causes
        .iter()
        .map(|(&cause, &count)| RequestFailure {
            cause,
            count,
            is_updated,
        })
        .collect();
    failures.order_by_key(|failure| Reverse(failure.count));
    failures
}

/// Returns the failures of a client in proxies and called services, the most frequent first.
fn upstream_failures(swarm: &Swarm, setup: &ClientSetup, sums: &Sums) -> Vec<UpstreamFailure> {
    let mut failures: Vec<UpstreamFailure> = sums
        .upstream
        .iter()
        .map(|(fault, &count)| UpstreamFailure::new(setup, fault, count, &swarm.kernel.mask))
        .collect();
    failures.order_by_key(|failure| Reverse(failure.count));
    failures
}

/// A reason for failed requests, with their number over all clients.
struct CountedReason {
    count: u64,
    message: Message,
}

/// Says why the requests of `clients` failed, the most frequent reason first. A request that failed
/// in a proxy or in a call counts for the service at the end of its path. Returns `None` if no
/// request failed.
pub(crate) fn why_requests_failed(clients: &[TrafficView]) -> Option<Message> {
    main_reasons(clients, REASON_COUNT_MAX)
}

/// Names the `count_max` most frequent reasons for failed requests, and counts the others.
pub(super) fn main_reasons(clients: &[TrafficView], count_max: usize) -> Option<Message> {
    let mut reasons: Vec<CountedReason> = direct_reasons(clients)
        .chain(upstream_reasons(clients))
        .collect();
    reasons.order_by_key(|reason| Reverse(reason.count));

    let other_count: u64 = reasons.iter().skip(count_max).map(|it| it.count).sum();
    let others = (other_count > 0).then(|| message::other_reasons(other_count));
    let named = reasons.into_iter().take(count_max).map(|it| it.message);
    joined(named.chain(others), message::reasons)
}

/// Adds up by cause the requests that failed neither in a proxy nor in a call.
fn direct_reasons(clients: &[TrafficView]) -> impl Iterator<Item = CountedReason> {
    let mut counts: FlatMap<Cause, u64> = FlatMap::new();
    for failure in clients.iter().flat_map(|client| &client.failures) {
        if failure.cause != Cause::Upstream {
            *counts.entry(failure.cause).or_default() += failure.count;
        }
    }

    counts.into_iter().map(|(cause, count)| CountedReason {
        count,
        message: describe(cause, count),
    })
}

/// Adds up by service and cause the requests that failed in a proxy or in a call.
fn upstream_reasons(clients: &[TrafficView]) -> impl Iterator<Item = CountedReason> {
    let mut groups: FlatMap<_, (&UpstreamFailure, u64)> = FlatMap::new();
    for failure in clients.iter().flat_map(|client| &client.upstream) {
        let key = (
            failure.service.as_str(),
            failure.cause,
            failure.lacks_port_label(),
        );
        let (_, count) = groups.entry(key).or_insert((failure, 0));
        *count += failure.count;
    }

    groups
        .into_values()
        .map(|(first_failure, count)| CountedReason {
            count,
            message: first_failure.reason_for(count),
        })
}

/// Says what happened to `count` requests that failed for one cause.
pub(crate) fn describe(cause: Cause, count: u64) -> Message {
    let failure = RequestFailure {
        cause,
        count,
        is_updated: false,
    };
    failure.message()
}

/// Whether an update has replaced tasks of the service that a client sends requests to.
pub(crate) fn is_updated(swarm: &Swarm, setup: &ClientSetup) -> bool {
    let store = &swarm.kernel.store;
    let service = match &setup.target {
        TrafficTarget::Port { port, .. } => [setup.protocol, PortProtocol::Tcp, PortProtocol::Udp]
            .into_iter()
            .find_map(|protocol| published(store, (*port, protocol)))
            .and_then(|(id, _)| store.service(id)),
        TrafficTarget::Name { service, .. } => {
            store.service_by_name(service.strip_prefix("tasks.").unwrap_or(service))
        }
    };

    service.is_some_and(|service| {
        let mut tasks = store.tasks_of_service(service.id);
        swarm.task_ends.was_updated(service.id)
            || tasks.any(|task| {
                task.desired_state > TaskState::Running && task.spec != service.spec.task
            })
    })
}

/// Returns the totals of [`sums`], together with the counts of each second and individual requests.
/// The simulation must keep its records.
pub fn of(simulation: &Simulation) -> Vec<TrafficView> {
    let mut watch = TrafficWatch::default();
    for record in simulation.records() {
        watch.see(record);
    }
    watch.with_sums(simulation)
}

/// The result of [`of`] as JSON.
pub fn json(simulation: &Simulation) -> String {
    // Plain data: serialization cannot fail.
    serde_json::to_string(&of(simulation)).unwrap_or_default()
}

/// Collects per-second request counts and individual requests from the records of a run.
#[derive(Clone, Debug, Default)]
pub struct TrafficWatch {
    /// The counts of each second, with the index of their client.
    seconds: Vec<(u32, Second)>,
    /// The logged requests, each with the index of its client.
    requests: Vec<(u32, LoggedRequest)>,
}

impl TrafficWatch {
    /// Adds the next record.
    pub fn see(&mut self, record: &Record) {
        let RecordKind::Traffic(interval) = &record.what else {
            return;
        };

        let second = Second {
            from_ns: interval.from_ns.as_nanos(),
            counts: interval.counts,
            latency: Latency::of_buckets(&interval.latencies),
        };
        self.seconds.push((interval.client, second));
        for &request in &interval.requests {
            self.requests.push((interval.client, request));
        }
    }

    /// Returns the request totals of each client, with the per-second counts and individual
    /// requests collected so far.
    pub fn with_sums(self, simulation: &Simulation) -> Vec<TrafficView> {
        let swarm = simulation.swarm();
        let mut views = sums(simulation);

        for (client, second) in self.seconds {
            if let Some(view) = views.get_mut(client as usize) {
                view.seconds.push(second);
            }
        }

        for (client, request) in self.requests {
            if let Some(view) = views.get_mut(client as usize) {
                let node = request.node.and_then(|node| swarm.kernel.store.node(node));
                let task = request.task.map(|task| swarm.traffic.task_name(task));
                view.requests.push(RequestView {
                    sent_ns: request.sent_ns.0,
                    ended_ns: request.ended_ns.0,
                    outcome: request.outcome,
                    node: node.map(|node| node.hostname().to_owned()),
                    task: task.map(str::to_owned),
                    retries: request.retries,
                });
            }
        }
        views
    }
}

/// The numbers of failed requests by result: `3 refused, 1 timed out`. Empty if none failed.
pub fn failures(counts: &Counts) -> String {
    let parts: Vec<String> = failure_messages(counts)
        .iter()
        .map(Message::to_string)
        .collect();
    parts.join(", ")
}

/// Returns a message such as `3 refused` for each kind of failure that occurred.
fn failure_messages(counts: &Counts) -> Vec<Message> {
    let if_any = |count: u64, message: fn(u64) -> Message| (count > 0).then(|| message(count));
    let parts = [
        if_any(counts.refused, message::refused),
        if_any(counts.reset, message::reset),
        if_any(counts.timed_out, message::timed_out),
        if_any(counts.unresolved, message::unresolved),
        if_any(counts.errors, message::errors),
    ];
    parts.into_iter().flatten().collect()
}

/// Formats a duration, rounded down to about the accuracy of the latency histogram.
fn rounded(ns: u64) -> String {
    let unit = match ns {
        0..100_000 => MICROSECOND,
        100_000..10_000_000 => 100 * MICROSECOND,
        10_000_000..1_000_000_000 => MILLISECOND,
        _ => 10 * MILLISECOND,
    };
    format_duration(ns / unit * unit)
}

impl fmt::Display for TrafficView {
    /// Writes a line such as `users: 4000 requests, 3622 ok, 378 refused; half were answered within
    /// 11ms, and 99% within 40ms`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let counts = &self.counts;
        write!(
            f,
            "{}: {} requests, {} ok",
            self.client, counts.sent, counts.ok
        )?;

        let failures = failures(counts);
        if !failures.is_empty() {
            write!(f, ", {failures}")?;
        }
        if counts.open() > 0 {
            write!(f, ", {} not answered yet", counts.open())?;
        }
        if counts.retried > 0 {
            write!(f, "; {} attempts repeated", counts.retried)?;
        }

        if counts.ok > 0 {
            let Latency { p50_ns, p99_ns, .. } = self.latency;
            let half = rounded(p50_ns);
            let most = rounded(p99_ns);
            write!(
                f,
                "; half were answered within {half}, and 99% within {most}"
            )?;
        }
        Ok(())
    }
}

/// A period in which requests of a client failed.
#[derive(Clone, Copy, Debug)]
pub(super) struct FailurePeriod {
    from_ns: u64,
    /// The end of the last second with failures.
    to_ns: u64,
    /// The request counts from the start of the period up to `to_ns`.
    counts: Counts,
    /// The request counts since `to_ns`. They are added to `counts` only if another request fails
    /// within the period.
    counts_after: Counts,
}

impl FailurePeriod {
    /// A period is over after this time without failures.
    const RECOVERY_NS: u64 = 2 * INTERVAL_NS;

    /// A period that starts with the second at `from_ns`.
    pub(super) fn new(from_ns: u64) -> Self {
        Self {
            from_ns,
            to_ns: from_ns,
            counts: Counts::default(),
            counts_after: Counts::default(),
        }
    }

    /// Adds the request counts of one second. Returns false if the period is over because no
    /// request has failed for [`Self::RECOVERY_NS`]. Failures after such a pause are not added.
    pub(super) fn see(&mut self, from_ns: u64, counts: &Counts) -> bool {
        if counts.failed() == 0 {
            self.counts_after.add(counts);
            return from_ns + INTERVAL_NS < self.to_ns + Self::RECOVERY_NS;
        }
        if from_ns >= self.to_ns + Self::RECOVERY_NS {
            return false;
        }

        self.counts.add(&std::mem::take(&mut self.counts_after));
        self.counts.add(counts);
        self.to_ns = from_ns + INTERVAL_NS;
        true
    }

    /// Returns a line such as
    /// `users: 37 of 520 requests failed from 20s to 27s: 30 refused, 7 timed out`.
    pub(super) fn message(&self, client: &str) -> Message {
        let failed = self.counts.failed();
        message::failed(
            client,
            failed,
            self.counts.ok + failed,
            Duration(self.from_ns),
            Duration(self.to_ns),
            failure_messages(&self.counts),
        )
    }
}

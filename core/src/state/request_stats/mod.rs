//! Statistics of requests: results, latencies and causes of failures.

mod cause;
mod histogram;

pub use cause::Cause;
pub(crate) use cause::UpstreamFault;
pub(crate) use histogram::Histogram;

use serde::Serialize;

use crate::base::collections::{BTreeMap, FlatMap};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::{SECOND, SimTime};

/// The length of an interval for which requests are summed up.
pub(crate) const INTERVAL_NS: u64 = SECOND;

/// The result of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", schemars(rename = "Outcome"))]
pub enum RequestResult {
    /// The request was answered.
    Ok,
    /// The connection was refused.
    Refused,
    /// The connection was reset because the process exited.
    Reset,
    /// The request timed out.
    TimedOut,
    /// The service name could not be resolved.
    Unresolved,
    /// The request was answered with an HTTP error.
    Error,
}

/// The results of a number of requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Counts {
    /// Requests sent.
    pub sent: u64,
    /// Requests answered.
    pub ok: u64,
    /// Requests refused.
    pub refused: u64,
    /// Requests whose connection was reset.
    pub reset: u64,
    /// Requests that timed out.
    pub timed_out: u64,
    /// Requests whose service name could not be resolved.
    pub unresolved: u64,
    /// Requests that were answered with an HTTP error; absent if there are none.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub errors: u64,
    /// Retries.
    pub retried: u64,
}

#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde passes a reference"
)]
const fn is_zero(count: &u64) -> bool {
    *count == 0
}

impl Counts {
    /// Requests that failed for any reason.
    pub const fn failed(&self) -> u64 {
        self.refused + self.reset + self.timed_out + self.unresolved + self.errors
    }

    /// Requests that are still in progress.
    pub const fn open(&self) -> u64 {
        self.sent.saturating_sub(self.ok + self.failed())
    }

    /// Counts a finished request.
    pub fn count(&mut self, outcome: RequestResult) {
        match outcome {
            RequestResult::Ok => self.ok += 1,
            RequestResult::Refused => self.refused += 1,
            RequestResult::Reset => self.reset += 1,
            RequestResult::TimedOut => self.timed_out += 1,
            RequestResult::Unresolved => self.unresolved += 1,
            RequestResult::Error => self.errors += 1,
        }
    }

    /// Adds other counts.
    pub fn add(&mut self, other: &Self) {
        self.sent += other.sent;
        self.ok += other.ok;
        self.refused += other.refused;
        self.reset += other.reset;
        self.timed_out += other.timed_out;
        self.unresolved += other.unresolved;
        self.errors += other.errors;
        self.retried += other.retried;
    }
}

/// A finished request of a client with `log: true`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct LoggedRequest {
    /// When it was sent.
    pub sent_ns: SimTime,
    /// When the client received the answer or gave up.
    pub ended_ns: SimTime,
    /// The result.
    pub outcome: RequestResult,
    /// The node it was sent to, if any.
    pub node: Option<NodeId>,
    /// The task that answered it or should have.
    pub task: Option<TaskId>,
    /// The number of retries.
    pub retries: u32,
}

/// Statistics of a client's requests in one interval.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Interval {
    /// The client's index in the scenario.
    pub client: u32,
    /// The start of the interval.
    pub from_ns: SimTime,
    /// The results.
    pub counts: Counts,
    /// The latencies of answered requests: bucket and count.
    pub latencies: Vec<(u16, u64)>,
    /// Answered requests by task, with its node.
    pub tasks: Vec<(TaskId, NodeId, u64)>,
    /// Requests sent to each node.
    pub nodes: Vec<(NodeId, u64)>,
    /// Failed requests by cause.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub causes: Vec<(Cause, u64)>,
    /// The requests that failed further on in a chain of services.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub upstream: Vec<(UpstreamFault, u64)>,
    /// The single requests, for a client with `log: true`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub requests: Vec<LoggedRequest>,
}

/// Total statistics of a client's requests.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sums {
    /// The results.
    pub counts: Counts,
    /// The latencies of answered requests.
    pub latencies: Histogram,
    /// Answered requests by task, with its node.
    pub tasks: BTreeMap<TaskId, (NodeId, u64)>,
    /// Requests sent to each node.
    pub nodes: BTreeMap<NodeId, u64>,
    /// Failed requests by cause.
    pub causes: BTreeMap<Cause, u64>,
    /// The requests that failed further on in a chain of services.
    pub upstream: FlatMap<UpstreamFault, u64>,
}

impl Sums {
    /// Adds an interval.
    pub fn add(&mut self, interval: &Interval) {
        self.counts.add(&interval.counts);
        self.latencies.merge(&interval.latencies);

        for &(task, node, count) in &interval.tasks {
            let (_, answered) = self.tasks.entry(task).or_insert((node, 0));
            *answered += count;
        }
        for &(node, count) in &interval.nodes {
            *self.nodes.entry(node).or_default() += count;
        }
        for &(cause, count) in &interval.causes {
            *self.causes.entry(cause).or_default() += count;
        }
        for (fault, count) in &interval.upstream {
            *self.upstream.entry(fault.clone()).or_default() += count;
        }
    }

    /// Adds the totals of another time.
    pub(crate) fn merge(&mut self, other: &Self) {
        self.counts.add(&other.counts);
        self.latencies.merge(&other.latencies.clone().take());

        for (&task, &(node, count)) in &other.tasks {
            let (_, answered) = self.tasks.entry(task).or_insert((node, 0));
            *answered += count;
        }
        for (&node, count) in &other.nodes {
            *self.nodes.entry(node).or_default() += count;
        }
        for (&cause, count) in &other.causes {
            *self.causes.entry(cause).or_default() += count;
        }
        for (fault, count) in &other.upstream {
            *self.upstream.entry(fault.clone()).or_default() += count;
        }
    }

    /// The number of requests answered on a node.
    pub(crate) fn answered_on(&self, node: NodeId) -> u64 {
        let tasks = self.tasks.values().filter(|(on, _)| *on == node);
        tasks.map(|(_, count)| count).sum()
    }
}

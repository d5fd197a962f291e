//! The state of a client: position in its round, connections, and statistics.

use super::worst_minute::WorstMinute;
use crate::base::collections::{BTreeMap, FlatMap, SharedLog};
use crate::node::proxy::HttpTarget;
use std::ops::Range;
use std::sync::Arc;

use super::arrivals::ArrivalTimes;
use super::entry_point::BackendPath;
use super::health_checks::SteadyCheck;
use super::setup::ClientSetup;
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::{SECOND, SimTime};
use crate::base::units::Duration;
use crate::state::request_stats::{
    Cause, Counts, Histogram, Interval, LoggedRequest, RequestResult, Sums, UpstreamFault,
};

/// Maximum number of requests that a client logs individually.
const LOG_LENGTH_MAX: u32 = 100_000;

/// A client.
#[derive(Clone, Debug)]
pub(super) struct Client {
    pub(super) setup: Arc<ClientSetup>,
    pub(super) destination: u32,
    pub(super) request: HttpTarget,
    /// The node of the tasks that it makes calls for, if it is a hidden client.
    pub(super) node: Option<NodeId>,
    /// The tasks that it connects to in turn, if its proxy has a list of them, and the next turn.
    pub(super) addresses: Vec<TaskId>,
    next_address: usize,
    pub(super) arrivals: ArrivalTimes,
    /// The nodes that it sends requests to, in turn.
    pub(super) entry_points: Vec<u32>,
    /// Whether each entry point failed the last health check.
    has_failed_check: Vec<bool>,
    /// The places in `entry_points` of those that passed it.
    usable: Vec<usize>,
    /// How long the next health check would have the same results.
    pub(super) last_check: Option<SteadyCheck>,
    /// The place in `entry_points` of the one whose turn is next.
    next_place: u32,
    /// The time of the next health check; `u64::MAX` if there is none.
    pub(super) check_at_ns: u64,
    /// The slots for its persistent connections.
    pub(super) connections: Vec<Option<Connection>>,
    next_slot: u32,
    /// The cached result of a name lookup, and when it expires.
    pub(super) dns_cache: Option<(u64, BackendPath)>,
    /// Until when it needs no DNS server, because it has cached the name.
    pub(super) resolved_until_ns: u64,
    /// From when the client runs; `u64::MAX` for never. One in a container depends on its node.
    pub(super) up_from_ns: u64,
    /// Results in the current interval.
    pub(super) counts: Counts,
    pub(super) latencies: Histogram,
    /// Requests sent to each entry point in the current interval.
    pub(super) sent_by_entry_point: Vec<u64>,
    /// Requests sent in the current interval to entry points that it no longer uses.
    sent_to_former_nodes: BTreeMap<NodeId, u64>,
    /// Causes of failures in the current interval.
    causes: BTreeMap<Cause, u64>,
    pub(super) upstream: FlatMap<UpstreamFault, u64>,
    /// Finished requests in the current interval with their entry points, if it logs them.
    ended: Vec<(Option<u32>, LoggedRequest)>,
    /// How many more requests it logs.
    log_left: u32,
    /// Totals of all earlier intervals.
    pub(super) sums: Sums,
    pub(super) failure_times: Option<FailureTimes>,
    /// The latest period in which requests have failed, and those before it.
    failure_period: Option<Range<SimTime>>,
    pub(super) worst_minute: WorstMinute,
    past_failure_periods: SharedLog<Range<SimTime>>,
}

/// A period of failures is over once no request has failed for this long.
const RECOVERY_NS: u64 = 2 * SECOND;

/// The first and the last request of a client that have failed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FailureTimes {
    pub(crate) first: RequestTimes,
    pub(crate) last: RequestTimes,
}

/// When a request was first sent, and when its last attempt ended.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RequestTimes {
    pub(crate) sent_at: SimTime,
    pub(crate) ended_at: SimTime,
}

/// A persistent connection.
#[derive(Clone, Copy, Debug)]
pub(super) struct Connection {
    pub(super) entry_point: u32,
    /// The index of the entry point in the client's list.
    pub(super) place: usize,
    pub(super) path: BackendPath,
    /// When it carries its last packet.
    pub(super) used_ns: u64,
}

impl Client {
    /// Creates a client for the destination with this index. The client sends nothing until an
    /// update from the cluster sets its entry points and `up_from_ns`.
    pub(super) fn of(setup: &ClientSetup, destination: u32, seed: u64) -> Self {
        // Health checks run at multiples of their interval, the first one by the client's start.
        let check_at_ns = match setup.check_every {
            Some(every) => {
                let every_ns = every.0.max(1);
                setup.from.0 / every_ns * every_ns
            }
            None => u64::MAX,
        };

        Self {
            arrivals: ArrivalTimes::of(setup, seed),
            setup: Arc::new(setup.clone()),
            destination,
            request: HttpTarget {
                host: setup.host.clone(),
                path: setup.path.clone(),
            },
            node: None,
            addresses: Vec::new(),
            next_address: 0,
            entry_points: Vec::new(),
            has_failed_check: Vec::new(),
            usable: Vec::new(),
            last_check: None,
            next_place: 0,
            check_at_ns,
            connections: vec![None; setup.keep_alive as usize],
            next_slot: 0,
            dns_cache: None,
            resolved_until_ns: 0,
            up_from_ns: u64::MAX,
            counts: Counts::default(),
            latencies: Histogram::default(),
            sent_by_entry_point: Vec::new(),
            sent_to_former_nodes: BTreeMap::new(),
            causes: BTreeMap::new(),
            upstream: FlatMap::new(),
            ended: Vec::new(),
            log_left: if setup.log { LOG_LENGTH_MAX } else { 0 },
            sums: Sums::default(),
            failure_times: None,
            failure_period: None,
            worst_minute: WorstMinute::default(),
            past_failure_periods: SharedLog::default(),
        }
    }

    /// Replaces the entry points.
    pub(super) fn set_entry_points(
        &mut self,
        entry_points: Vec<u32>,
        node_of: impl Fn(u32) -> NodeId,
    ) {
        if entry_points == self.entry_points {
            return;
        }

        for (&entry_point, count) in self.entry_points.iter().zip(&self.sent_by_entry_point) {
            *self
                .sent_to_former_nodes
                .entry(node_of(entry_point))
                .or_default() += count;
        }

        self.sent_by_entry_point = vec![0; entry_points.len()];
        self.has_failed_check = vec![false; entry_points.len()];
        self.usable = (0..entry_points.len()).collect();
        self.last_check = None;
        self.entry_points = entry_points;
    }

    /// Runs a health check of each entry point.
    pub(super) fn check_entry_points(&mut self, mut answers: impl FnMut(u32) -> bool) {
        self.usable.clear();
        for (place, &entry_point) in self.entry_points.iter().enumerate() {
            let passes = answers(entry_point);
            self.has_failed_check[place] = !passes;
            if passes {
                self.usable.push(place);
            }
        }
    }

    /// Picks the entry point for the next connection, and returns its place in `entry_points`. None
    /// if all failed their health check.
    #[inline]
    pub(super) fn pick_entry_point(&mut self) -> Option<usize> {
        let count = self.entry_points.len();
        let next = self.next_place as usize;
        let first = if next < count { next } else { 0 };
        let picked = if *self.has_failed_check.get(first)? {
            let later = self.usable.partition_point(|&place| place < first);
            self.usable.get(later).or(self.usable.first()).copied()
        } else {
            Some(first)
        };

        // If no entry point is usable, the search has gone round once.
        let last = picked.unwrap_or_else(|| (first + count - 1) % count);
        self.next_place = u32::try_from(last + 1).unwrap_or(0);
        picked
    }

    /// Picks the slot in `connections` for the next request; none if it keeps no connections.
    #[inline]
    pub(super) fn pick_slot(&mut self) -> Option<usize> {
        if self.connections.is_empty() {
            return None;
        }
        let slot = self.next_slot as usize;
        self.next_slot = u32::try_from((slot + 1) % self.connections.len()).unwrap_or(0);
        Some(slot)
    }

    /// Picks the task for the next connection from the list of its proxy.
    pub(super) fn pick_address(&mut self) -> Option<TaskId> {
        self.next_address = (self.next_address + 1) % self.addresses.len().max(1);
        self.addresses.get(self.next_address).copied()
    }

    /// Counts a request sent over a persistent connection.
    pub(super) fn count_reuse(&mut self, connection: Connection) {
        if self.entry_points.get(connection.place) == Some(&connection.entry_point) {
            self.sent_by_entry_point[connection.place] += 1;
        }
    }

    /// Schedules the next health check.
    pub(super) fn schedule_next_check(&mut self) {
        let every = self.setup.check_every.unwrap_or(Duration(u64::MAX));
        let next_ns = self.check_at_ns.saturating_add(every.0);
        self.check_at_ns = if next_ns < self.setup.until.0 {
            next_ns
        } else {
            u64::MAX
        };
    }

    /// Counts a finished request.
    #[inline]
    pub(super) fn end(
        &mut self,
        outcome: RequestResult,
        entry_point: Option<u32>,
        log_entry: impl FnOnce() -> LoggedRequest,
    ) {
        self.counts.count(outcome);
        if self.log_left > 0 {
            self.log_left -= 1;
            self.ended.push((entry_point, log_entry()));
        }
    }

    /// Counts a request that a task has answered.
    #[inline]
    pub(super) fn succeed(
        &mut self,
        task: TaskId,
        entry_point: Option<u32>,
        times: RequestTimes,
        retries: u32,
    ) {
        self.end(RequestResult::Ok, entry_point, || LoggedRequest {
            sent_ns: times.sent_at,
            ended_ns: times.ended_at,
            outcome: RequestResult::Ok,
            node: None,
            task: Some(task),
            retries,
        });
        self.latencies.add(times.ended_at.0 - times.sent_at.0);
    }

    pub(super) fn note_failure_time(&mut self, sent_at: SimTime, ended_at: SimTime) {
        let last = RequestTimes { sent_at, ended_at };
        let first = self.failure_times.map_or(last, |times| times.first);
        self.failure_times = Some(FailureTimes { first, last });
        self.worst_minute.add_failure(ended_at);

        let recovers_at = ended_at + RECOVERY_NS;
        if let Some(period) = &mut self.failure_period
            && ended_at <= period.end
        {
            period.end = period.end.max(recovers_at);
        } else if let Some(past) = self.failure_period.replace(ended_at..recovers_at) {
            self.past_failure_periods.push(past);
        }
    }

    pub(super) fn failure_periods(&self) -> impl Iterator<Item = &Range<SimTime>> {
        self.past_failure_periods.iter().chain(&self.failure_period)
    }

    /// Counts a failed request.
    pub(super) fn fail(
        &mut self,
        outcome: RequestResult,
        cause: Cause,
        entry_point: Option<u32>,
        log_entry: impl FnOnce() -> LoggedRequest,
    ) {
        *self.causes.entry(cause).or_default() += 1;
        self.end(outcome, entry_point, log_entry);
    }

    /// Whether there is anything to report for the current interval.
    pub(super) fn has_results(&self) -> bool {
        self.counts != Counts::default()
    }

    /// Ends an interval of which nobody wants the statistics. All but the counts add up until they
    /// are asked for.
    pub(super) fn close_unrecorded(&mut self) {
        self.sums.counts.add(&std::mem::take(&mut self.counts));
        self.ended.clear();
    }

    /// Ends the interval and returns its statistics. `tasks` has the number of requests that each
    /// task has answered, which the backends count.
    pub(super) fn close_interval(
        &mut self,
        client_index: u32,
        from: SimTime,
        tasks: Vec<(TaskId, NodeId, u64)>,
        node_of: impl Fn(u32) -> NodeId,
    ) -> Interval {
        let mut nodes = std::mem::take(&mut self.sent_to_former_nodes);
        for (&entry_point, count) in self.entry_points.iter().zip(&mut self.sent_by_entry_point) {
            if *count > 0 {
                *nodes.entry(node_of(entry_point)).or_default() += *count;
            }
            *count = 0;
        }

        let requests = std::mem::take(&mut self.ended)
            .into_iter()
            .map(|(entry_point, request)| LoggedRequest {
                node: entry_point.map(&node_of),
                ..request
            })
            .collect();

        Interval {
            client: client_index,
            from_ns: from,
            counts: std::mem::take(&mut self.counts),
            latencies: self.latencies.take(),
            tasks,
            nodes: nodes.into_iter().filter(|(_, count)| *count > 0).collect(),
            causes: std::mem::take(&mut self.causes).into_iter().collect(),
            upstream: std::mem::take(&mut self.upstream).into_iter().collect(),
            requests,
        }
    }
}

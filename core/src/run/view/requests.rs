//! The requests of one second for the playground: the nodes they entered at and the tasks that
//! answered.
//!
//! The trace has the number of requests that entered at each node, the number that each task
//! answered, and the failures by result, but not the path of each request. Here, the requests of
//! each node are distributed over all answering tasks, as the routing mesh does it. All sums are
//! exact; a single path is an example. Answers to requests of earlier seconds have no path.

use serde::Serialize;

use super::notices::Notice;
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::node::traffic::{ClientSetup, TrafficTarget};
use crate::run::report::traffic::{Latency, RequestFailure, is_updated};
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::Simulation;
use crate::state::context::{Record, RecordKind};
use crate::state::request_stats::{Counts, INTERVAL_NS, Interval};

/// The limit on entry nodes times answering tasks. Above it, no request paths are listed, because a
/// picture could not show them.
const PATH_COUNT_MAX: usize = 2_000;
/// The maximum number of points in a chart.
const PULSE_COUNT_MAX: u64 = 1_000;

/// The requests of a client in one second.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Requests {
    /// The name of the client.
    pub client: String,
    /// The client's target: a published port or the name of a service.
    pub to: String,
    /// The node on which the client runs as a container. Absent for clients outside of the swarm.
    pub on: Option<String>,
    /// The time at which the client starts sending, in nanoseconds.
    pub begins_ns: u64,
    /// The time at which the client stops sending, in nanoseconds.
    pub ends_ns: u64,
    /// The start of the second, in nanoseconds.
    pub from_ns: u64,
    /// The numbers of requests in the second, by result.
    pub counts: Counts,
    /// The latency of the answered requests.
    pub latency: Latency,
    /// The numbers of all the client's requests up to now, by result.
    pub total: Counts,
    /// The reasons for failures in the second, with numbers, as text.
    pub failures: Vec<String>,
    /// `failures` in structured form.
    pub notices: Vec<Notice>,
    /// The paths of the requests in the second. Empty if there are too many.
    pub ways: Vec<WayView>,
}

/// Requests with the same path and result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct WayView {
    /// The number of the node at which the requests entered the swarm.
    pub door: u32,
    /// The number of the task that answered, if any.
    pub task: Option<u32>,
    /// The result of the requests.
    pub fate: Fate,
    /// The number of requests.
    pub count: u64,
}

/// The result of requests at the end of their second.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Fate {
    /// The requests were answered.
    Ok,
    /// The connection was refused, or the service name could not be resolved.
    Refused,
    /// The connection was reset because the process exited.
    Reset,
    /// There is no answer yet.
    Open,
}

/// The results of the requests of all clients in an interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Pulse {
    /// The start of the interval, in nanoseconds.
    pub from_ns: u64,
    /// The length of the interval: a second, or more in a long run to limit the number of
    /// intervals.
    pub length_ns: u64,
    /// The number of answered requests.
    pub ok: u64,
    /// The number of failed requests.
    pub failed: u64,
}

/// Returns each client's requests in the current second. If those are not recorded yet and the
/// client is still sending, returns those of the previous second.
pub fn requests(simulation: &Simulation, scenario: &ParsedScenario) -> Vec<Requests> {
    let now = simulation.moment().time;
    let this_second = SimTime(now.0 / INTERVAL_NS * INTERVAL_NS);
    let previous_second = SimTime(this_second.0.saturating_sub(INTERVAL_NS));

    let clients = scenario.traffic.iter().zip(0..);
    let sums = simulation.swarm().traffic.sums();
    clients
        .zip(sums)
        .map(|((client, number), (_, sums))| {
            let records = simulation.known_records();
            let is_sending = now < client.until;
            let interval = match recorded_interval(records, number, this_second) {
                None if is_sending => recorded_interval(records, number, previous_second),
                current => current,
            };
            client_view(simulation, client, interval, this_second, sums.counts)
        })
        .collect()
}

/// Returns the numbers of answered and failed requests for each interval of the run. Intervals
/// without traffic are left out.
pub fn pulse(simulation: &Simulation) -> Vec<Pulse> {
    let seconds_per_pulse = simulation.moment().time.0 / INTERVAL_NS / PULSE_COUNT_MAX + 1;
    let length_ns = INTERVAL_NS * seconds_per_pulse.next_power_of_two();

    let mut pulses: Vec<Pulse> = Vec::new();
    for record in simulation.records() {
        let RecordKind::Traffic(interval) = &record.what else {
            continue;
        };
        let from_ns = interval.from_ns.0 / length_ns * length_ns;
        if pulses.last().is_none_or(|last| last.from_ns < from_ns) {
            pulses.push(Pulse {
                from_ns,
                length_ns,
                ok: 0,
                failed: 0,
            });
        }
        if let Some(last) = pulses.last_mut() {
            last.ok += interval.counts.ok;
            last.failed += interval.counts.failed();
        }
    }
    pulses
}

/// The traffic of a client in the second that starts at `from`. It is recorded when the second
/// ends.
fn recorded_interval(records: &[Record], client: u32, from: SimTime) -> Option<&Interval> {
    let end = SimTime(from.0 + INTERVAL_NS);
    let first = records.partition_point(|record| record.at <= from);
    records[first..]
        .iter()
        .take_while(|record| record.at <= end)
        .find_map(|record| match &record.what {
            RecordKind::Traffic(interval)
                if interval.client == client && interval.from_ns >= from =>
            {
                Some(&**interval)
            }
            _ => None,
        })
}

/// Returns a client's requests in `interval`. Without one, the view is empty and begins at
/// `this_second`.
fn client_view(
    simulation: &Simulation,
    client: &ClientSetup,
    interval: Option<&Interval>,
    this_second: SimTime,
    total: Counts,
) -> Requests {
    let (to, on) = match &client.target {
        TrafficTarget::Port { port, .. } => (port.to_string(), None),
        TrafficTarget::Name { service, on, .. } => (service.clone(), Some(on.clone())),
    };
    let failures = interval.map_or_else(Vec::new, |it| failures_in(simulation, client, it));

    Requests {
        client: client.name.clone(),
        to,
        on,
        begins_ns: client.from.0,
        ends_ns: client.until.0,
        from_ns: interval.map_or(this_second, |interval| interval.from_ns).0,
        counts: interval.map_or_else(Counts::default, |interval| interval.counts),
        latency: interval.map_or_else(Latency::default, |it| Latency::of_buckets(&it.latencies)),
        total,
        failures: failures.iter().map(ToString::to_string).collect(),
        notices: failures
            .iter()
            .map(|failure| Notice::new(failure.message(), failure.remedy()))
            .collect(),
        ways: interval.map_or_else(Vec::new, |interval| {
            ways(interval, |node| is_reachable(simulation, node))
        }),
    }
}

/// Returns the failed requests of a client in one second, by cause.
fn failures_in(
    simulation: &Simulation,
    client: &ClientSetup,
    interval: &Interval,
) -> Vec<RequestFailure> {
    // The remedy depends on whether an update has replaced tasks of the client's target.
    let is_updated = is_updated(simulation.swarm(), client);
    interval
        .causes
        .iter()
        .map(|&(cause, count)| RequestFailure {
            cause,
            count,
            is_updated,
        })
        .collect()
}

/// Whether a node is up and connected, so that requests that enter at it can be answered.
fn is_reachable(simulation: &Simulation, node: NodeId) -> bool {
    let swarm = simulation.swarm();
    swarm.is_up(node) && swarm.kernel.network.connects_outside(node)
}

/// Returns example paths for the requests of `interval`, by distributing each entry node's requests
/// over the tasks that answered. Unanswered requests count as failed or pending. Returns none if
/// there would be too many paths.
fn ways(interval: &Interval, is_reachable: impl Fn(NodeId) -> bool) -> Vec<WayView> {
    let Interval {
        counts,
        nodes: requests_by_node,
        tasks: answers_by_task,
        ..
    } = interval;
    if requests_by_node.len().saturating_mul(answers_by_task.len()) > PATH_COUNT_MAX {
        return Vec::new();
    }

    let (reachable, unreachable): (Vec<_>, Vec<_>) = requests_by_node
        .iter()
        .partition(|(node, _)| is_reachable(*node));
    let mut answers: Vec<(TaskId, u64)> = answers_by_task
        .iter()
        .map(|&(task, _node, count)| (task, count))
        .collect();
    let entered: u64 = reachable.iter().map(|(_, count)| count).sum();
    let answered: u64 = answers.iter().map(|(_, count)| count).sum();

    let mut ways = Vec::new();
    let mut unanswered = Vec::new();
    // More can be answered than have entered, because some answers are to earlier requests.
    let mut shares = ProportionalShares::new(answered.min(entered), entered);
    for (entry_node, count) in reachable {
        let share = shares.take(count);
        distribute_requests(entry_node, share, &mut answers, &mut ways);
        unanswered.push((entry_node, count - share));
    }

    unanswered.extend(unreachable);
    add_unanswered(&unanswered, counts, &mut ways);
    ways
}

/// Assigns `count` requests that entered at a node to tasks, in proportion to the answers that each
/// has left. Then rotates the tasks, so that the next node starts with another one.
fn distribute_requests(
    entry_node: NodeId,
    count: u64,
    answers: &mut [(TaskId, u64)],
    ways: &mut Vec<WayView>,
) {
    let total: u64 = answers.iter().map(|(_, remaining)| remaining).sum();
    let mut shares = ProportionalShares::new(count, total);
    for (task, remaining) in &mut *answers {
        let share = shares.take(*remaining);
        *remaining -= share;
        add_way(ways, entry_node, Some(task.0), Fate::Ok, share);
    }

    if !answers.is_empty() {
        answers.rotate_left(1);
    }
}

/// Gives the unanswered requests of each node the failures in `counts`, until those are used up.
/// The other requests are still open.
fn add_unanswered(unanswered: &[(NodeId, u64)], counts: &Counts, ways: &mut Vec<WayView>) {
    let refused = counts.refused + counts.unresolved + counts.errors;
    let mut fates = [
        (Fate::Refused, refused),
        (Fate::Reset, counts.reset),
        (Fate::Open, u64::MAX),
    ];

    for &(entry_node, mut count) in unanswered {
        for (fate, remaining) in &mut fates {
            let taken = count.min(*remaining);
            count -= taken;
            *remaining -= taken;
            add_way(ways, entry_node, None, *fate, taken);
        }
    }
}

/// Divides `count` among items in proportion to their weights. The shares add up to `count`, and
/// none is larger than its weight as long as `count` is not larger than `total_weight`.
struct ProportionalShares {
    count: u64,
    total_weight: u64,
    /// The weight of the items that have taken their share.
    served_weight: u64,
}

impl ProportionalShares {
    const fn new(count: u64, total_weight: u64) -> Self {
        Self {
            count,
            total_weight,
            served_weight: 0,
        }
    }

    /// Returns the share of the next item.
    fn take(&mut self, weight: u64) -> u64 {
        let before = self.served_count();
        self.served_weight += weight;
        self.served_count() - before
    }

    fn served_count(&self) -> u64 {
        let share = u128::from(self.served_weight) * u128::from(self.count)
            / u128::from(self.total_weight.max(1));
        u64::try_from(share).unwrap_or(u64::MAX)
    }
}

fn add_way(ways: &mut Vec<WayView>, entry_node: NodeId, task: Option<u32>, fate: Fate, count: u64) {
    if count > 0 {
        ways.push(WayView {
            door: entry_node.0,
            task,
            fate,
            count,
        });
    }
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use expect_test::{Expect, expect};

    use super::*;

    /// Takes the requests that entered at each node, the answers of each task, the numbers of
    /// refused and reset requests, and the nodes that are down or disconnected.
    fn check(
        doors: &[u64],
        tasks: &[u64],
        refused: u64,
        reset: u64,
        shut: &[u32],
        expected: &Expect,
    ) {
        let number = |index: usize| u32::try_from(index).unwrap_or_default();
        let nodes = doors.iter().enumerate();
        let answers = tasks.iter().enumerate();
        let interval = Interval {
            client: 0,
            from_ns: SimTime::ZERO,
            counts: Counts {
                sent: doors.iter().sum(),
                ok: tasks.iter().sum(),
                refused,
                reset,
                ..Counts::default()
            },
            latencies: Vec::new(),
            upstream: Vec::new(),
            tasks: answers
                .map(|(index, &count)| (TaskId(number(index)), NodeId(0), count))
                .collect(),
            nodes: nodes
                .map(|(index, &count)| (NodeId(number(index)), count))
                .collect(),
            causes: Vec::new(),
            requests: Vec::new(),
        };
        let ways = ways(&interval, |node| !shut.contains(&node.0));
        let mut text = String::new();
        for way in &ways {
            let to = way
                .task
                .map_or_else(|| "-".to_owned(), |task| format!("t{task}"));
            let _ = writeln!(text, "n{} {to} {:?} {}", way.door, way.fate, way.count);
        }
        for (index, &count) in tasks.iter().enumerate() {
            let own = ways.iter().filter(|way| way.task == Some(number(index)));
            assert_eq!(
                own.map(|way| way.count).sum::<u64>(),
                count,
                "what a task answered"
            );
        }
        for (index, &count) in doors.iter().enumerate() {
            let own = ways.iter().filter(|way| way.door == number(index));
            assert_eq!(own.map(|way| way.count).sum::<u64>(), count, "what came in");
        }
        expected.assert_eq(&text);
    }

    #[test]
    fn every_node_leads_to_all_who_answer() {
        check(
            &[4, 4],
            &[4, 4],
            0,
            0,
            &[],
            &expect![[r#"
            n0 t0 Ok 2
            n0 t1 Ok 2
            n1 t1 Ok 2
            n1 t0 Ok 2
        "#]],
        );
        check(
            &[3, 3, 4],
            &[3, 2, 3, 2],
            0,
            0,
            &[],
            &expect![[r#"
            n0 t1 Ok 1
            n0 t2 Ok 1
            n0 t3 Ok 1
            n1 t2 Ok 1
            n1 t0 Ok 2
            n2 t2 Ok 1
            n2 t3 Ok 1
            n2 t0 Ok 1
            n2 t1 Ok 1
        "#]],
        );
    }

    #[test]
    fn failures_are_what_is_left() {
        check(
            &[4, 4],
            &[5],
            2,
            1,
            &[],
            &expect![[r#"
            n0 t0 Ok 2
            n1 t0 Ok 3
            n0 - Refused 2
            n1 - Reset 1
        "#]],
        );
        check(
            &[5, 5],
            &[],
            10,
            0,
            &[],
            &expect![[r#"
            n0 - Refused 5
            n1 - Refused 5
        "#]],
        );
    }

    #[test]
    fn a_node_without_power_answers_nobody() {
        check(
            &[3, 3, 3],
            &[3, 3],
            0,
            0,
            &[1],
            &expect![[r#"
            n0 t0 Ok 1
            n0 t1 Ok 2
            n2 t1 Ok 1
            n2 t0 Ok 2
            n1 - Open 3
        "#]],
        );
    }
}

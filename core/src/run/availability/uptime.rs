//! The availability of each service, as a client sees it: its start, its outages, and its available
//! tasks over time.
//!
//! A task is *available* while it could answer a new connection to its service.
//! [`running`](super::running) has the tasks that Docker reports as running, which may not listen
//! yet, or may have left the load balancer.

use std::fmt;

use serde::Serialize;

use crate::base::collections::StableSort as _;
use crate::base::ids::ServiceId;
use crate::base::time::{SimTime, briefly, format_duration};
use crate::run::simulation::Simulation;
use crate::state::message::{Message, cause};
use crate::swarm::{ServiceHistory, Swarm, TaskCounts};

/// The availability of a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ServiceUptime {
    #[serde(skip)]
    pub(crate) id: ServiceId,
    /// The name of the service.
    pub service: String,
    /// When the service first wanted a task; absent if it never has.
    pub desired_at_ns: Option<SimTime>,
    /// The time from `desired_at_ns` until a task was first available, which does not count as an
    /// outage. Absent if no task has been available.
    pub startup_ns: Option<u64>,
    /// Whether the first available replica was delayed, because it had failed, been shut down or
    /// waited for a node.
    pub has_delayed_start: bool,
    /// The periods without an available task after the service was first available, in order.
    pub outages: Vec<ServiceOutage>,
    /// The total time of the outages.
    pub down_ns: u64,
    /// The total time for which the service was under-replicated, outages included. That means
    /// fewer available tasks than the most that it has had, capped at the desired number.
    pub short_ns: u64,
    /// The first point with the fewest available tasks while the service was under-replicated.
    pub lowest: Option<UptimePoint>,
    /// The numbers of tasks, with a point for each change.
    pub series: Vec<UptimePoint>,
}

/// A time in which no task of a service was available.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ServiceOutage {
    /// When the outage began.
    pub from_ns: SimTime,
    /// When the outage ended; absent while it lasts.
    pub until_ns: Option<SimTime>,
    /// How long the outage has lasted.
    pub lasting_ns: u64,
    /// The isolated nodes on which a task could still answer. The service was down for clients
    /// everywhere else.
    pub isolated_nodes: Vec<String>,
}

/// The task counts of a service, which hold until the next point in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct UptimePoint {
    /// The time. The numbers include all changes at this time.
    pub at_ns: SimTime,
    /// The number of available tasks.
    pub available: u64,
    /// The number of wanted tasks.
    pub desired: u64,
    /// See [`TaskCounts::expected`].
    #[serde(skip)]
    pub(crate) expected: u64,
}

impl UptimePoint {
    pub(crate) const fn is_under_replicated(&self) -> bool {
        self.available < self.expected
    }

    /// Returns how many tasks should be available. This can exceed `desired`: a global service that
    /// has lost its only node desires no task, but lacks one.
    pub(crate) fn target(&self) -> u64 {
        self.desired.max(self.expected)
    }
}

/// Returns the availability of all services so far, in order of creation. Jobs, and services whose
/// tasks are meant to end, are left out.
pub fn of(simulation: &Simulation) -> Vec<ServiceUptime> {
    since(simulation.swarm(), SimTime::ZERO)
}

/// Like [`of`], but ignores the time before `since`.
pub(crate) fn since(swarm: &Swarm, since: SimTime) -> Vec<ServiceUptime> {
    let store = &swarm.kernel.store;
    let is_periodic = |id| {
        store
            .service(id)
            .is_some_and(|it| swarm.runs_now_and_then(it))
    };

    let periods = swarm.degraded_periods();
    periods
        .availability
        .services()
        .filter(|(id, _)| !is_periodic(*id))
        .map(|(id, history)| ServiceUptime::of(id, history, since, swarm.kernel.now))
        .collect()
}

/// The available tasks over time, with a line for each change: `■` is an available task, `□` a
/// missing one.
pub fn chart(services: &[ServiceUptime]) -> String {
    services
        .iter()
        .map(|uptime| super::running::bars(&uptime.service, &uptime.chart_points()))
        .collect()
}

/// Returns the task counts of a service at `since`, followed by each later change of them.
fn changes_since(history: &ServiceHistory, since: SimTime) -> Vec<(SimTime, &TaskCounts)> {
    let mut changes = Vec::new();
    for (at, counts) in history.changes().rev() {
        changes.push((since.max(*at), counts));
        if *at <= since {
            break;
        }
    }
    changes.reverse();
    changes
}

/// Returns a point for `since`, and one for each later change of the numbers of tasks.
fn series_since(history: &ServiceHistory, since: SimTime) -> Vec<UptimePoint> {
    let mut series: Vec<UptimePoint> = changes_since(history, since)
        .into_iter()
        .map(|(at_ns, counts)| UptimePoint {
            at_ns,
            available: counts.available,
            desired: counts.desired,
            expected: counts.expected,
        })
        .collect();
    series.dedup_by_key(|point| (point.available, point.desired, point.expected));
    series
}

/// Returns the total time of the under-replicated points. The last point lasts until `now`.
fn under_replicated_ns(series: &[UptimePoint], now: SimTime) -> u64 {
    let ends = series.iter().skip(1).map(|next| next.at_ns).chain([now]);
    series
        .iter()
        .zip(ends)
        .filter(|(point, _)| point.is_under_replicated())
        .map(|(point, end)| end.since(point.at_ns))
        .sum()
}

/// Returns when the task counts of a service first met a condition.
fn first_time(history: &ServiceHistory, condition: fn(&TaskCounts) -> bool) -> Option<SimTime> {
    let (at, _) = history.changes().find(|(_, counts)| condition(counts))?;
    Some(*at)
}

impl ServiceOutage {
    /// Returns the outages of a service between two moments.
    pub(crate) fn between(history: &ServiceHistory, since: SimTime, now: SimTime) -> Vec<Self> {
        let mut outages: Vec<Self> = Vec::new();
        for (at, counts) in changes_since(history, since) {
            let isolated = counts.isolated.as_deref().unwrap_or_default();
            let ongoing = outages.last_mut().filter(|it| it.until_ns.is_none());
            match ongoing {
                None if counts.is_outage() => outages.push(Self {
                    from_ns: at,
                    until_ns: None,
                    lasting_ns: now.since(at),
                    isolated_nodes: isolated.to_vec(),
                }),
                Some(ongoing) if counts.is_outage() => {
                    ongoing.isolated_nodes.extend_from_slice(isolated);
                    ongoing.isolated_nodes.order();
                    ongoing.isolated_nodes.dedup();
                }
                Some(ongoing) => {
                    ongoing.until_ns = Some(at);
                    ongoing.lasting_ns = at.since(ongoing.from_ns);
                }
                None => {}
            }
        }
        outages
    }

    /// Qualifies a statement about this outage if the service could still be reached on isolated
    /// nodes.
    pub(crate) fn with_place(&self, statement: Message) -> Message {
        match &self.isolated_nodes[..] {
            [] => statement,
            nodes => cause::seen_from_outside(statement, nodes),
        }
    }
}

impl ServiceUptime {
    /// Sums up a service's availability from `since` to `now`. Its start is read from the whole
    /// history.
    pub(crate) fn of(
        id: ServiceId,
        history: &ServiceHistory,
        since: SimTime,
        now: SimTime,
    ) -> Self {
        let desired_at_ns =
            first_time(history, |counts| counts.desired > 0 || counts.available > 0);
        let available_at = first_time(history, |counts| counts.available > 0);
        let startup_ns = match (desired_at_ns, available_at) {
            (Some(desired_at), Some(available_at)) => Some(available_at.since(desired_at)),
            _ => None,
        };

        let series = series_since(history, since);
        let lowest = series
            .iter()
            .copied()
            .filter(UptimePoint::is_under_replicated)
            .min_by_key(|point| point.available);
        let outages = ServiceOutage::between(history, since, now);

        Self {
            id,
            service: history.name.to_string(),
            desired_at_ns,
            startup_ns,
            has_delayed_start: history.has_delayed_start,
            down_ns: outages.iter().map(|it| it.lasting_ns).sum(),
            outages,
            short_ns: under_replicated_ns(&series, now),
            lowest,
            series,
        }
    }

    /// Whether the task counts changed during the observed time. This is false for a service that
    /// lacked the same number of tasks all along.
    pub(crate) const fn has_changed(&self) -> bool {
        self.series.len() > 1
    }

    /// Returns the series as the points that charts draw.
    pub(crate) fn chart_points(&self) -> Vec<super::running::Point> {
        let to_chart_point = |point: &UptimePoint| super::running::Point {
            at_ns: point.at_ns,
            running: point.available,
            desired: point.target(),
        };
        self.series.iter().map(to_chart_point).collect()
    }
}

impl fmt::Display for ServiceUptime {
    /// Writes a line such as `web was down 3 times, for 16.8s in total`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ", self.service)?;
        if self.startup_ns.is_none() {
            return f.write_str("has never been available");
        }

        let down = format_duration(briefly(self.down_ns));
        let short = format_duration(briefly(self.short_ns));
        match (self.outages.len(), self.lowest) {
            (0, None) => return f.write_str("lost no available replica"),
            (0, Some(lowest)) => {
                return write!(
                    f,
                    "lacked replicas for {short} in total, with {}/{} available at worst",
                    lowest.available,
                    lowest.target()
                );
            }
            (1, _) => write!(f, "was down for {down}")?,
            (count, _) => write!(f, "was down {count} times, for {down} in total")?,
        }

        if short != down {
            write!(f, ", and lacked replicas for {short}")?;
        }
        Ok(())
    }
}

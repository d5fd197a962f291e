//! Docker's count of the running tasks of each service, over time. Whether those tasks answer is in
//! [`uptime`](super::uptime).
//!
//! A task counts while it is RUNNING, which it is not before its health check has passed, and while
//! its node is neither DOWN nor without power. A service is *under-replicated* (`short` in field
//! names) while fewer tasks run than before: the baseline is the largest number that has run, up to
//! the number that is wanted now. So a service that starts or scales up is not under-replicated,
//! and one whose update stops tasks before it starts new ones is.
//!
//! Left out: jobs, and the seconds in which an unhealthy container is being stopped, because
//! SwarmKit still reports it as RUNNING. A service that has never run is never under-replicated.

use std::fmt::{self, Write as _};

use serde::Serialize;

use super::uptime::ServiceUptime;
use crate::base::collections::{BTreeMap, FlatMap, FlatSet};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::{MILLISECOND, SimTime, format_duration};
use crate::run::simulation::Simulation;
use crate::state::context::{Record, RecordKind};
use crate::state::model::{Node, NodeState, Service, ServiceMode, Task, TaskState};
use crate::state::store::{Change, Delta};

/// The tasks of a service that Docker reports as running, without those on nodes that are down or
/// have no power.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Availability {
    /// The number of the service. An earlier service can have had the same name.
    #[serde(skip)]
    pub id: ServiceId,
    /// The name of the service.
    pub service: String,
    /// The first time with the fewest running tasks while the service was under-replicated.
    pub lowest: Option<Lowest>,
    /// The total time for which the service was under-replicated.
    pub short_ns: u64,
    /// The longest uninterrupted time for which the service was under-replicated.
    pub longest_ns: u64,
    /// How often the service became under-replicated.
    pub short_count: u64,
    /// Whether the service is under-replicated now.
    pub is_short: bool,
    /// Whether any task has run.
    pub has_served: bool,
    /// The numbers of running and wanted tasks, with a point for each change.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub series: Vec<Point>,
}

/// The lowest number of running tasks of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Lowest {
    /// When the service first dropped to `running` tasks.
    pub at_ns: SimTime,
    /// The number of running tasks.
    pub running: u64,
    /// The number of tasks that should have been running: the most that had run before, up to the
    /// desired number.
    pub of: u64,
    /// The total time that the service spent at its lowest number of tasks.
    pub for_ns: u64,
}

/// The numbers of tasks from a given time on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Point {
    /// The time. The numbers include all changes at this time.
    pub at_ns: SimTime,
    /// The number of running tasks. Tasks with a health check count once they are healthy.
    pub running: u64,
    /// The number of wanted tasks.
    pub desired: u64,
}

impl fmt::Display for Availability {
    /// Writes a line such as `web: short of tasks for 1.8s in 3 periods (the longest 600ms); lowest
    /// 2 of 3, first at 11.500s`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let in_whole_ms = |ns: u64| format_duration(ns / MILLISECOND * MILLISECOND);
        write!(f, "{}: ", self.service)?;
        let Some(lowest) = self.lowest else {
            return f.write_str(if self.has_served {
                "never short of tasks"
            } else {
                "no task has run"
            });
        };

        write!(f, "short of tasks for {}", in_whole_ms(self.short_ns))?;
        if self.short_count > 1 {
            let longest = in_whole_ms(self.longest_ns);
            write!(
                f,
                " in {} periods (the longest {longest})",
                self.short_count
            )?;
        }
        if self.is_short {
            f.write_str(", and still under-replicated")?;
        }

        write!(f, "; lowest {} of {}", lowest.running, lowest.of)?;
        let was_always_lowest = lowest.for_ns == self.short_ns;
        if !was_always_lowest {
            write!(f, " for {}", in_whole_ms(lowest.for_ns))?;
        }
        let first = if self.short_count > 1 { "first " } else { "" };
        write!(f, ", {first}at {}", lowest.at_ns)
    }
}

/// The availability of all services up to `now`, in order of creation.
pub fn of(records: &[Record], now: SimTime) -> Vec<Availability> {
    let mut watch = AvailabilityWatch::default();
    for record in records {
        watch.see(record);
    }
    watch.services(now)
}

/// Writes the name of a service, and a line with a bar for each point.
pub(super) fn bars(service: &str, points: &[Point]) -> String {
    /// Larger numbers of tasks are printed without a bar.
    const WIDTH_MAX: u64 = 40;

    let mut text = format!("{service}\n");
    for point in points {
        let Point {
            at_ns,
            running,
            desired,
        } = *point;
        let counts = format!("{running} of {desired}");
        let _ = write!(text, "{:>9}  {counts:<10}", at_ns.to_string());
        if running.max(desired) <= WIDTH_MAX {
            text.extend((0..running).map(|_| '■'));
            text.extend((running..desired).map(|_| '□'));
        }
        text.truncate(text.trim_end().len());
        text.push('\n');
    }
    text
}

/// A service's [`Availability`] for JSON output, with the numeric ID by which the playground refers
/// to the service.
#[derive(Serialize)]
struct Numbered<'a> {
    id: ServiceId,
    #[serde(flatten)]
    availability: &'a Availability,
    /// The availability of the service as its clients see it.
    uptime: Option<ServiceUptime>,
}

/// Returns the availability of all services as JSON. The simulation must keep its records. Services
/// have the same numeric IDs as in a [`View`](crate::run::view::View).
pub fn json(simulation: &Simulation) -> String {
    let now = simulation.moment().time;
    let services = of(simulation.records(), now);
    let periods = simulation.swarm().degraded_periods();

    let numbered: Vec<_> = services
        .iter()
        .map(|availability| {
            let id = availability.id;
            let history = periods.availability.of(id);
            Numbered {
                id,
                availability,
                uptime: history.map(|it| ServiceUptime::of(id, it, SimTime::ZERO, now)),
            }
        })
        .collect();

    // Plain data: serialization cannot fail.
    serde_json::to_string(&numbered).unwrap_or_default()
}

/// Computes the availability of services from the records of a run, in order.
#[derive(Clone, Debug, Default)]
pub struct AvailabilityWatch {
    now: SimTime,
    services: FlatMap<ServiceId, ServiceCounts>,
    /// Services that have changed at the current time.
    changed: FlatSet<ServiceId>,
    /// The service of each running task, keyed by node and task.
    running: BTreeMap<(NodeId, TaskId), ServiceId>,
    /// Whether [`Availability::series`] is left empty.
    forgets_series: bool,
}

/// The current task counts of a service, and the totals of its under-replicated periods.
#[derive(Clone, Debug)]
struct ServiceCounts {
    name: String,
    mode: ServiceMode,
    running: u64,
    /// The number of wanted tasks of a global service, by node.
    wanted_on: FlatMap<NodeId, u64>,
    is_removed: bool,
    /// The most tasks that have run, up to the desired number. With fewer, the service is
    /// under-replicated.
    baseline: u64,
    lowest: Option<Lowest>,
    /// Since when the service has been at its lowest task count, if `lowest.for_ns` does not
    /// include that time yet.
    lowest_since: Option<SimTime>,
    under_replicated_since: Option<SimTime>,
    short_ns: u64,
    /// How much of the current under-replicated period `short_ns` already includes.
    period_ns: u64,
    longest_ns: u64,
    short_count: u64,
    has_served: bool,
    /// The numbers of running and desired tasks when either last changed.
    last_counts: Option<(u64, u64)>,
    series: Vec<Point>,
}

impl AvailabilityWatch {
    /// Creates a watch that leaves [`Availability::series`] empty, so that long runs need little
    /// memory.
    pub fn without_series() -> Self {
        Self {
            forgets_series: true,
            ..Self::default()
        }
    }

    fn advance_to(&mut self, at: SimTime) {
        if at != self.now {
            self.close_moment();
            self.now = at;
        }
    }

    fn add_running_task(&mut self, task: TaskId, service: ServiceId, node: NodeId) {
        if let Some(counts) = self.services.get_mut(&service)
            && self.running.insert((node, task), service).is_none()
        {
            counts.running += 1;
            self.changed.insert(service);
        }
    }

    /// Adds the next record.
    pub fn see(&mut self, record: &Record) {
        self.advance_to(record.at);
        match &record.what {
            RecordKind::Change(Change::Service(delta)) => self.observe_service(delta),
            RecordKind::Change(Change::Task(delta)) => self.observe_task(delta),
            RecordKind::Change(Change::Node(delta)) => {
                let is_down = |node: &Node| node.status.state == NodeState::Down;
                if delta.present().is_none_or(|node| is_down(node)) {
                    self.lose_node(delta.object().id);
                }
            }
            RecordKind::Fault {
                lost: Some(node), ..
            } => self.lose_node(*node),
            _ => {}
        }
    }

    /// Discards the results before `at`, but keeps how many tasks each service has and should have.
    pub(crate) fn begin_anew(&mut self, at: SimTime) {
        self.advance_to(at);
        self.close_moment();

        for counts in self.services.values_mut() {
            counts.begin_anew(at);
        }
    }

    /// Returns the availability of all services at `now`, which must not be before the last record.
    /// Includes services that have never run, but no jobs.
    pub fn services(&self, now: SimTime) -> Vec<Availability> {
        let mut watch = self.clone();
        watch.advance_to(now);
        watch.close_moment();
        watch
            .services
            .into_iter()
            .map(|(id, counts)| counts.into_availability(id, now))
            .collect()
    }

    fn observe_service(&mut self, delta: &Delta<Service>) {
        let service = delta.object();
        if service.spec.mode.is_job() {
            return;
        }

        let counts = self
            .services
            .entry(service.id)
            .or_insert_with(|| ServiceCounts::new(service));
        counts.mode = service.spec.mode;
        counts.is_removed = delta.present().is_none();
        self.changed.insert(service.id);
    }

    fn observe_task(&mut self, delta: &Delta<Task>) {
        let task = delta.object();
        let (Some(service), Some(node)) = (task.service_id, task.node_id) else {
            return;
        };

        let is_running = |task: &Task| task.status.state == TaskState::Running;
        let did_run = delta.before().is_some_and(|old| is_running(old));
        let does_run = delta.present().is_some_and(|new| is_running(new));
        if does_run && !did_run {
            self.add_running_task(task.id, service, node);
        }

        let Some(counts) = self.services.get_mut(&service) else {
            return;
        };
        if !does_run && self.running.remove(&(node, task.id)).is_some() {
            counts.running -= 1;
        }
        if counts.mode == ServiceMode::Global {
            counts.count_wanted_task(node, delta);
        }
        self.changed.insert(service);
    }

    /// Removes the tasks of a lost node from the running ones.
    fn lose_node(&mut self, node: NodeId) {
        let tasks_of_node = (node, TaskId(0))..=(node, TaskId(u32::MAX));
        while let Some((&key, &service)) = self.running.range(tasks_of_node.clone()).next() {
            self.running.remove(&key);
            if let Some(counts) = self.services.get_mut(&service) {
                counts.running -= 1;
            }
            self.changed.insert(service);
        }
    }

    /// Updates the totals of the services that changed at the current time. This is done once,
    /// after all changes at that time, because the task counts in between last no time.
    fn close_moment(&mut self) {
        for service in std::mem::take(&mut self.changed) {
            if let Some(counts) = self.services.get_mut(&service) {
                counts.update_totals(self.now);
                if self.forgets_series {
                    counts.series.clear();
                }
            }
        }
    }
}

impl ServiceCounts {
    fn new(service: &Service) -> Self {
        Self {
            name: service.name().to_owned(),
            mode: service.spec.mode,
            running: 0,
            wanted_on: FlatMap::new(),
            is_removed: false,
            baseline: 0,
            lowest: None,
            lowest_since: None,
            under_replicated_since: None,
            short_ns: 0,
            period_ns: 0,
            longest_ns: 0,
            short_count: 0,
            has_served: false,
            last_counts: None,
            series: Vec::new(),
        }
    }

    /// Discards the totals and the series before `at`.
    fn begin_anew(&mut self, at: SimTime) {
        if let Some(since) = &mut self.under_replicated_since {
            *since = at;
        }
        self.short_ns = 0;
        self.short_count = 0;
        self.period_ns = 0;
        self.longest_ns = 0;
        self.lowest = None;

        if let Some(last) = self.series.pop() {
            self.series.clear();
            self.series.push(Point { at_ns: at, ..last });
        }
    }

    /// Updates `wanted_on` for a change of a global service's task on `node`.
    fn count_wanted_task(&mut self, node: NodeId, delta: &Delta<Task>) {
        let should_run =
            |task: &Task| task.node_id.is_some() && task.desired_state <= TaskState::Running;
        let was_wanted = delta.before().is_some_and(|old| should_run(old));
        let is_wanted = delta.present().is_some_and(|new| should_run(new));

        let count = self.wanted_on.entry(node).or_default();
        if is_wanted && !was_wanted {
            *count += 1;
        } else if was_wanted && !is_wanted {
            *count = count.saturating_sub(1);
        }
        if *count == 0 {
            self.wanted_on.remove(&node);
        }
    }

    fn desired(&self) -> u64 {
        match self.mode {
            _ if self.is_removed => 0,
            ServiceMode::Replicated { replicas } => replicas,
            _ => self.wanted_on.len() as u64,
        }
    }

    /// Records the current task counts, and begins, continues or ends an under-replicated period.
    fn update_totals(&mut self, now: SimTime) {
        let running = self.running;
        let desired = self.desired();
        self.has_served |= running > 0;
        self.extend_series(Point {
            at_ns: now,
            running,
            desired,
        });

        // Compare with the most tasks that have run, so that starting or scaling up is no shortage.
        self.baseline = desired.min(self.baseline.max(running));
        self.count_time(now);
        if running >= self.baseline {
            self.under_replicated_since = None;
            return;
        }

        if self.under_replicated_since.is_none() {
            self.under_replicated_since = Some(now);
            self.period_ns = 0;
            self.short_count += 1;
        }
        self.update_lowest(now);
    }

    /// Adds a point to the series, unless its counts are those of the last one.
    fn extend_series(&mut self, point: Point) {
        let counts = Some((point.running, point.desired));
        if self.last_counts != counts {
            self.last_counts = counts;
            self.series.push(point);
        }
    }

    /// Notes whether an under-replicated service is at its lowest task count from `now` on.
    fn update_lowest(&mut self, now: SimTime) {
        let running = self.running;
        if self.lowest.is_none_or(|lowest| running < lowest.running) {
            self.lowest = Some(Lowest {
                at_ns: now,
                running,
                of: self.baseline,
                for_ns: 0,
            });
        }
        let is_lowest = self.lowest.is_some_and(|lowest| lowest.running == running);
        self.lowest_since = is_lowest.then_some(now);
    }

    /// Adds the time since the last call to the totals for being under-replicated and for being at
    /// the lowest count.
    fn count_time(&mut self, now: SimTime) {
        if let Some(since) = self.lowest_since.take()
            && let Some(lowest) = &mut self.lowest
        {
            lowest.for_ns += now.since(since);
        }
        if let Some(since) = self.under_replicated_since {
            let counted_ns = std::mem::replace(&mut self.period_ns, now.since(since));
            self.short_ns += self.period_ns - counted_ns;
            self.longest_ns = self.longest_ns.max(self.period_ns);
        }
    }

    fn into_availability(mut self, id: ServiceId, now: SimTime) -> Availability {
        self.count_time(now);
        Availability {
            id,
            service: self.name,
            lowest: self.lowest,
            short_ns: self.short_ns,
            longest_ns: self.longest_ns,
            short_count: self.short_count,
            is_short: self.under_replicated_since.is_some(),
            has_served: self.has_served,
            series: self.series,
        }
    }
}

//! Explains what a node runs, what holds its resources, and why it lacks the other services.

use std::fmt::{self, Write as _};

use serde::Serialize;

use super::ABSENCE_COUNT_MAX;
use super::absence::{AbsenceFinder, TaskAbsence, unavailability};
use super::caveats::why_counts_may_be_stale;
use super::history::counted_node;
use super::summary::PlacementHistory;
use crate::base::collections::{BTreeMap, StableSort as _};
use crate::base::plural::counted;
use crate::base::time::SimTime;
use crate::manager::scheduler::filters::host_port::port_text;
use crate::manager::scheduler::filters::resource::{bytes, cpus};
use crate::manager::scheduler::view::host_ports;
use crate::run::moments::RunMoments;
use crate::run::report::document::{Table, aligned};
use crate::run::simulation::{DecisionReplay, Simulation};
use crate::state::message::listed;
use crate::state::model::{Node, Service, Task, TaskState};
use crate::state::store::Store;

/// The table lists at most this many services.
const ROW_COUNT_MAX: usize = 12;

/// What runs on a node, and why the other services have no task there. It implements `Display`.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct NodeExplanation {
    /// The hostname of the node.
    pub node: String,
    /// The simulated time at which the explanation was requested.
    pub asked_at_ns: SimTime,
    /// The tasks of the node, its state and its reservations in words.
    pub summary: String,
    /// The services that hold something on the node, the largest reservation of memory first.
    pub services: Vec<NodeTenant>,
    /// The services that have no task on the node, grouped by the reason.
    pub services_without: Vec<TaskAbsence>,
    /// Why the tasks that the managers count may not be running.
    pub caveats: Vec<String>,
}

/// What the tasks of one service hold on a node.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct NodeTenant {
    /// The name of the service.
    pub service: String,
    /// The names of the tasks that should run.
    pub tasks: Vec<String>,
    /// The tasks that were told to stop. They hold their resources until the node reports their
    /// end.
    pub stopping_tasks: Vec<String>,
    /// The reserved CPU, in billionths of a core.
    pub cpu_reserved_nano: i64,
    /// The reserved memory.
    pub memory_reserved_bytes: i64,
    /// The ports that are published in host mode, and the kinds of generic resources.
    pub also_holds: Vec<String>,
}

impl NodeExplanation {
    pub(super) fn new(run: &Simulation, node: &Node) -> Self {
        let services = tenants(&run.swarm().kernel.store, node);
        let has_tasks = services.iter().any(|it| !it.tasks.is_empty());
        Self {
            node: node.hostname().to_owned(),
            asked_at_ns: run.moment().time,
            summary: summarize(node, &services),
            services,
            services_without: services_without(run, node),
            caveats: why_counts_may_be_stale(run.swarm(), has_tasks.then_some(node).into_iter()),
        }
    }
}

impl NodeTenant {
    fn add(&mut self, task: &Task, name: String) {
        if task.is_wanted() {
            self.tasks.push(name);
        } else {
            self.stopping_tasks.push(name);
        }

        let reserved = &task.spec.resources.reservations;
        self.cpu_reserved_nano += reserved.cpu_nano;
        self.memory_reserved_bytes += reserved.memory_bytes;
        for (protocol, port) in host_ports(task) {
            self.also_holds
                .push(format!("port {}", port_text(port, protocol)));
        }
        for resource in &task.assigned_generic_resources {
            self.also_holds.push(resource.kind().to_owned());
        }
    }

    fn row(&self) -> [String; 5] {
        let stopping = self
            .stopping_tasks
            .iter()
            .map(|it| format!("{it} (told to stop)"));
        let names: Vec<String> = self.tasks.iter().cloned().chain(stopping).collect();
        let amount = |value, format_amount: fn(i64) -> String| {
            if value == 0 {
                "-".to_owned()
            } else {
                format_amount(value)
            }
        };

        [
            self.service.clone(),
            listed(&names),
            amount(self.cpu_reserved_nano, cpus),
            amount(self.memory_reserved_bytes, bytes),
            listed(&self.also_holds),
        ]
    }
}

fn tenants(store: &Store, node: &Node) -> Vec<NodeTenant> {
    let mut by_service: BTreeMap<&str, NodeTenant> = BTreeMap::new();
    for task in store.tasks_of_node(node.id) {
        let Some(service) = task.service_id else {
            continue;
        };
        if (TaskState::Assigned..=TaskState::Running).contains(&task.status.state) {
            let name = store.service(service).map_or("(removed)", |it| it.name());
            let tenant = by_service.entry(name).or_insert_with(|| NodeTenant {
                service: name.to_owned(),
                ..NodeTenant::default()
            });
            tenant.add(task, store.task_name(task));
        }
    }

    let mut tenants: Vec<NodeTenant> = by_service.into_values().collect();
    tenants.order_by_key(|it| std::cmp::Reverse((it.memory_reserved_bytes, it.cpu_reserved_nano)));
    tenants
}

/// Says which tasks a node has, whether it takes new ones, and how much of it is reserved.
fn summarize(node: &Node, tenants: &[NodeTenant]) -> String {
    let name = node.hostname();
    let present = || tenants.iter().filter(|it| !it.tasks.is_empty());
    let services: Vec<String> = present()
        .map(|tenant| format!("{} of {}", tenant.tasks.len(), tenant.service))
        .collect();
    let mut summary = match present().map(|it| it.tasks.len()).sum() {
        0 => format!("{name} has no task."),
        count => format!(
            "{name} has {}: {}.",
            counted(count, "task"),
            listed(&services)
        ),
    };

    if let Some(state) = unavailability(node) {
        let _ = write!(summary, " It {state}.");
    }
    write_reservations(&mut summary, node, tenants);
    summary
}

/// Adds a sentence on how much of a node is reserved, if anything is and its capacity is known.
fn write_reservations(summary: &mut String, node: &Node, tenants: &[NodeTenant]) {
    let cpu_nano = tenants.iter().map(|it| it.cpu_reserved_nano).sum();
    let memory_bytes = tenants.iter().map(|it| it.memory_reserved_bytes).sum();
    let capacity = node
        .description
        .as_ref()
        .and_then(|it| it.resources.as_ref());
    if let Some(capacity) = capacity
        && (cpu_nano > 0 || memory_bytes > 0)
    {
        let _ = write!(
            summary,
            " Tasks reserve {} of its {} CPUs and {} of its {}.",
            cpus(cpu_nano),
            cpus(capacity.cpu_nano),
            bytes(memory_bytes),
            bytes(capacity.memory_bytes)
        );
    }
}

fn services_without(run: &Simulation, node: &Node) -> Vec<TaskAbsence> {
    let store = &run.swarm().kernel.store;
    let finder = AbsenceFinder::new(run.swarm());
    let logged_run = run.with_whole_log();
    let moments = RunMoments::new(&logged_run);
    let mut replay = run.replay();

    let mut absences = Vec::new();
    for service in store.services() {
        let mut tasks = store.tasks_of_service(service.id);
        if tasks.any(|it| counted_node(it) == Some(node.id)) {
            continue;
        }

        let obstacle = finder.obstacle(service, node);
        let can_take_task = obstacle.is_none();
        let why = match obstacle {
            Some(obstacle) => obstacle,
            None if service.spec.mode.is_of_nodes() => finder.why_no_global_task(service, node),
            // `why_elsewhere` takes a replay, and the text shows only the first reasons.
            None if absences.len() >= ABSENCE_COUNT_MAX => {
                "no task was placed here, or none has stayed".to_owned()
            }
            None => why_elsewhere(run, &moments, service, node, &mut replay),
        };
        TaskAbsence::add(&mut absences, service.name(), can_take_task, why);
    }
    absences
}

/// Says why a node that could take a task has lost its last one, or why a task went elsewhere.
fn why_elsewhere(
    run: &Simulation,
    moments: &RunMoments<'_>,
    service: &Service,
    node: &Node,
    replay: &mut DecisionReplay,
) -> String {
    let Some(history) = PlacementHistory::new(run, moments, service, run.moment().time) else {
        return "other nodes were chosen, and this run has no record of why".to_owned();
    };
    history
        .last_departure(node.id)
        .unwrap_or_else(|| history.passed_over(replay).reason_for(node))
}

impl fmt::Display for NodeExplanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.summary)?;

        for caveat in &self.caveats {
            writeln!(f, "! {caveat}")?;
        }
        for line in TaskAbsence::lines(&self.services_without, &self.node, "of", "explain SERVICE")
        {
            writeln!(f, "{line}")?;
        }

        if self.services.is_empty() {
            return Ok(());
        }
        let mut table = Table::new(&["service", "tasks", "#reserved CPUs", "#memory", ""]);
        for tenant in self.services.iter().take(ROW_COUNT_MAX) {
            table.row(tenant.row());
        }
        write!(f, "\n{}", aligned(&table, "  "))?;
        if self.services.len() > ROW_COUNT_MAX {
            writeln!(f, "  ... and {} more", self.services.len() - ROW_COUNT_MAX)?;
        }
        Ok(())
    }
}

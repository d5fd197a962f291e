//! What an operator does: types at a manager, waits for the cluster, and maintains a node.

use super::domains::{live_nodes, nodes_named};
use crate::base::collections::FlatSet;
use crate::base::ids::NodeId;
use crate::base::time::{MINUTE, SECOND, SimTime};
use crate::run::report::stalls;
use crate::run::scenario::Action;
use crate::run::scenario::SHUTDOWN_NS;
use crate::run::simulation::Simulation;
use crate::shell::quoted;
use crate::state::ca;
use crate::state::model::{Availability, NodeRole, NodeState, Service, TaskState};
use crate::swarm::{ServiceStatus, Swarm};

/// How long an operator waits for the cluster to settle.
pub(crate) const PATIENCE_NS: u64 = 15 * MINUTE;
/// How often an operator polls a cluster that never becomes idle.
const POLL_NS: u64 = SECOND;

/// A simulation on which a simulated operator types commands and injects failures. Searches, lab
/// sessions and `maintain` implement it.
pub(crate) trait SwarmOperator {
    fn simulation(&self) -> &Simulation;
    /// Runs to a later moment.
    fn go_to(&mut self, at: SimTime);
    /// Runs the simulation to the time `at`, and then performs `action`, such as a command or a
    /// crash.
    fn act_at(&mut self, at: SimTime, action: Action);
    /// Runs until `is_done` holds or nothing is left to do. Returns false if a limit stops the run
    /// first.
    fn wait(&mut self, limit: SimTime, is_done: &dyn Fn(&Simulation) -> bool) -> bool;

    /// Called when the cluster has had time to settle between the two halves of an operation, such
    /// as draining a node and making it active again.
    fn rest(&mut self) {}

    /// Called when the operator has just ended a failure or a maintenance.
    fn note_repair(&mut self) {}

    /// Returns the earliest time at which the operator can act.
    fn next_moment(&self) -> SimTime {
        next_second(self.simulation())
    }

    /// Types a line on the first manager that is up, at the time `at` or as soon as possible after
    /// it.
    fn type_at(&mut self, at: SimTime, line: String) {
        let manager =
            live_nodes(self.simulation().swarm()).find(|node| node.role == NodeRole::Manager);
        let on = manager.map_or("", |node| node.hostname()).to_owned();
        self.act_at(at.max(self.next_moment()), Action::of_line(on, line));
    }
}

fn now(operator: &dyn SwarmOperator) -> SimTime {
    operator.simulation().moment().time
}

/// Returns the first whole second after the current moment. Raft ticks once a second, so operations
/// that start on a whole second all find the managers in the same phase.
pub(crate) fn next_second(simulation: &Simulation) -> SimTime {
    SimTime(simulation.moment().time.as_nanos() / SECOND * SECOND) + SECOND
}

/// The rule by which an operator decides that a change has taken effect.
#[derive(Clone, Debug, Default)]
pub(crate) struct ConvergenceRule {
    /// The services to ignore because they keep restarting. `None` means waiting until the whole
    /// cluster is idle. These are names, because the services of a stack swap IDs between seeds.
    restarting_services: Option<FlatSet<String>>,
}

impl ConvergenceRule {
    /// Returns the waiting rule for a cluster that has had time to settle. If it is still busy, it
    /// is assumed never to become idle.
    pub(crate) fn of(simulation: &Simulation) -> Self {
        if simulation.is_settled() {
            return Self::default();
        }

        let store = &simulation.swarm().kernel.store;
        let names = super::restarting_services(simulation)
            .iter()
            .filter_map(|&id| Some(store.service(id)?.name().to_owned()))
            .collect();
        Self::ignoring_services(names)
    }

    /// Returns the rule for a cluster that may be busy temporarily. The operator waits until it is
    /// idle, unless a service is known to keep restarting.
    pub(crate) fn for_busy_cluster(simulation: &Simulation) -> Self {
        let restarting_services = Self::of(simulation)
            .restarting_services
            .filter(|it| !it.is_empty());
        Self {
            restarting_services,
        }
    }

    /// Returns a rule that ignores `restarting_services`.
    pub(crate) const fn ignoring_services(restarting_services: FlatSet<String>) -> Self {
        Self {
            restarting_services: Some(restarting_services),
        }
    }

    /// Returns this rule, which then also ignores the services that keep restarting now.
    pub(crate) fn and_restart_loops_of(&self, simulation: &Simulation) -> Self {
        let mut rule = self.clone();
        if let Some(names) = Self::for_busy_cluster(simulation).restarting_services {
            let ignored = rule.restarting_services.get_or_insert_default();
            ignored.extend(names);
        }
        rule
    }

    /// Returns whether a service is ignored because its tasks keep restarting.
    pub(crate) fn is_restarting_service(&self, service: &str) -> bool {
        self.restarting_services
            .as_ref()
            .is_some_and(|it| it.contains(service))
    }

    /// Waits until the cluster has settled and `also` holds. Returns false if that takes longer
    /// than [`PATIENCE_NS`] or the run's budget allows.
    pub(crate) fn settle(
        &self,
        operator: &mut dyn SwarmOperator,
        also: &dyn Fn(&Simulation) -> bool,
    ) -> bool {
        let limit = now(operator) + PATIENCE_NS;
        if self.restarting_services.is_none() {
            return operator.wait(limit, &|run| run.is_settled() && also(run));
        }

        while now(operator) < limit && !operator.simulation().is_over_budget() {
            let before = now(operator);
            operator.go_to(before + POLL_NS);

            let run = operator.simulation();
            if self.has_its_tasks(run.swarm()) && !self.awaits_warm_up(run.swarm()) && also(run) {
                return true;
            }
            if now(operator) == before {
                break;
            }
        }
        false
    }

    fn awaits_warm_up(&self, swarm: &Swarm) -> bool {
        swarm
            .warming_tasks()
            .filter_map(|task| swarm.kernel.store.service(task.service_id?))
            .any(|service| !self.is_restarting_service(service.name()))
    }

    /// Returns whether drained nodes run nothing and every task that has a node runs, ignoring
    /// services that keep restarting. The script that `maintain` writes waits for this too.
    pub(crate) fn has_its_tasks(&self, swarm: &Swarm) -> bool {
        let store = &swarm.kernel.store;
        let is_draining = live_nodes(swarm)
            .filter(|node| node.spec.availability == Availability::Drain)
            .flat_map(|node| store.tasks_of_node(node.id))
            .any(|task| task.status.state == TaskState::Running);
        if is_draining {
            return false;
        }

        store
            .services()
            .filter(|service| !self.is_restarting_service(service.name()))
            .all(|service| has_converged(swarm, service))
    }
}

/// Whether a service has settled, apart from its tasks that fit on no node.
fn has_converged(swarm: &Swarm, service: &Service) -> bool {
    let tasks = swarm.kernel.store.tasks_of_service(service.id);
    let starting_count = tasks
        .filter(|task| task.is_wanted() && task.status.state < TaskState::Running)
        .count();
    let status = ServiceStatus::of(swarm, service);
    let unplaced_count = stalls::unplaced(swarm, service).len();

    // Do not wait for an update that is blocked by a task without a node.
    let awaits_update = status.is_updating && unplaced_count == 0;
    starting_count <= unplaced_count && !status.is_in_flux && !awaits_update
}

/// The maintenance of a node, or of all nodes with a label: they are drained, perhaps rebooted, and
/// restored.
pub(crate) struct NodeTurn {
    nodes: Vec<NodeInTurn>,
}

struct NodeInTurn {
    id: NodeId,
    hostname: String,
    /// The availability before the drain.
    original_availability: Availability,
}

/// The result of rebooting the nodes of a [`NodeTurn`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct Reboot {
    /// Whether a rebooted manager asked for the unlock key. The simulated operator enters it at
    /// once.
    pub(crate) was_locked: bool,
    pub(crate) is_back: bool,
}

impl NodeTurn {
    /// Prepares the maintenance of the live nodes whose name or label is `subject`.
    pub(crate) fn of(swarm: &Swarm, subject: &str) -> Self {
        let nodes = nodes_named(swarm, subject).map(|node| NodeInTurn {
            id: node.id,
            hostname: node.hostname().to_owned(),
            original_availability: node.spec.availability,
        });
        Self {
            nodes: nodes.collect(),
        }
    }

    /// Drains the nodes.
    pub(crate) fn drain(&self, operator: &mut dyn SwarmOperator) {
        operator.type_at(SimTime::ZERO, self.commands(|_| Availability::Drain));
    }

    /// Restores the original availability of the nodes, no earlier than `at`.
    pub(crate) fn restore(&self, operator: &mut dyn SwarmOperator, at: SimTime) {
        operator.type_at(at, self.commands(|before| before));
    }

    /// Returns the line that gives each node a new availability, computed from its original one.
    fn commands(&self, new_availability: impl Fn(Availability) -> Availability) -> String {
        let lines = self.nodes.iter().map(|node| {
            let availability = new_availability(node.original_availability);
            let name = quoted(&node.hostname);
            format!("docker node update --availability {availability} {name}")
        });
        lines.collect::<Vec<_>>().join("; ")
    }

    /// Shuts the machines down, starts them again after a time, and waits until they are ready.
    pub(crate) fn reboot(&self, operator: &mut dyn SwarmOperator, down_ns: u64) -> Reboot {
        let stop_at = operator.next_moment();
        let power_off_at = stop_at + SHUTDOWN_NS;
        let start_at = stop_at + down_ns.max(SHUTDOWN_NS);
        self.act_on_each(operator, stop_at, |node| Action::StopEngine { node });
        self.act_on_each(operator, power_off_at, |node| Action::Crash { node });
        self.act_on_each(operator, start_at, |node| Action::Recover { node });

        operator.wait(now(operator) + PATIENCE_NS, &|run| {
            self.are_ready_or_locked(run.swarm())
        });
        let was_locked = self.unlock(operator);

        operator.wait(now(operator) + PATIENCE_NS, &|run| {
            self.are_ready(run.swarm())
        });
        Reboot {
            was_locked,
            is_back: self.are_ready(operator.simulation().swarm()),
        }
    }

    fn act_on_each(
        &self,
        operator: &mut dyn SwarmOperator,
        at: SimTime,
        action: fn(String) -> Action,
    ) {
        for node in &self.nodes {
            operator.act_at(at, action(node.hostname.clone()));
        }
    }

    /// Enters the unlock key on each node that asks for it. Returns whether any did.
    fn unlock(&self, operator: &mut dyn SwarmOperator) -> bool {
        let mut was_locked = false;
        for node in &self.nodes {
            let context = &operator.simulation().swarm().kernel;
            let Some(key_number) = context.raft.awaited_key(node.id) else {
                continue;
            };

            let key = ca::unlock_key(context.settings.seed, key_number);
            let action = Action::Run {
                on: node.hostname.clone(),
                line: format!("echo {key} | docker swarm unlock"),
            };
            operator.act_at(operator.next_moment(), action);
            was_locked = true;
        }
        was_locked
    }

    fn are_ready(&self, swarm: &Swarm) -> bool {
        self.nodes.iter().all(|node| is_ready(swarm, node.id))
    }

    fn are_ready_or_locked(&self, swarm: &Swarm) -> bool {
        self.nodes.iter().all(|node| {
            is_ready(swarm, node.id) || swarm.kernel.raft.awaited_key(node.id).is_some()
        })
    }
}

/// Returns whether a node is ready. That needs a leader, because without one the stored node state
/// is outdated.
fn is_ready(swarm: &Swarm, node: NodeId) -> bool {
    let stored = swarm.kernel.store.node(node);
    swarm.kernel.raft.leader().is_some()
        && stored.is_some_and(|it| it.status.state == NodeState::Ready)
}

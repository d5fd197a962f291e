//! Updates a service and drains its nodes on a copy of the cluster. Both must still work with a
//! remedy, whichever command proposed it.

use crate::base::time::SimTime;
use crate::run::report::finding::{FindingKind, SwarmFinding, SwarmObserver};
use crate::run::scenario::Action;
use crate::run::simulation::{RunLimit, Simulation};
use crate::shell::quoted;
use crate::state::model::{Node, Task, TaskState};
use crate::tools::advice::rehearse::{ConvergenceRule, NodeTurn, SwarmOperator};

/// At most this many nodes of a service are drained, one at a time.
const DRAIN_COUNT_MAX: usize = 6;

/// What an update of a service and drains of its nodes have led to.
pub(super) struct ServiceProbe {
    /// Whether the update and every drain finished, and left the service with its tasks.
    pub(super) ends: bool,
    /// The most tasks that have waited for a node during a drain.
    pub(super) waiting_count: usize,
    /// The fewest tasks that were available during the update.
    pub(super) fewest_available: u64,
    /// What has gone wrong during the update.
    pub(super) update_findings: Vec<SwarmFinding>,
}

impl ServiceProbe {
    /// Updates a service and drains each of its nodes, every time on a new copy of `start`.
    pub(super) fn run(start: &Simulation, service: &str) -> Self {
        let mut probe = Self::from_forced_update(start, service);

        let convergence = ConvergenceRule::of(start);
        let used_nodes = start.swarm().kernel.store.nodes().filter(|node| {
            tasks_of(start, service).any(|task| task.is_wanted() && task.node_id == Some(node.id))
        });
        for node in used_nodes.take(DRAIN_COUNT_MAX) {
            probe.add_drain(start, service, node, &convergence);
        }
        probe
    }

    fn from_forced_update(start: &Simulation, service: &str) -> Self {
        let command = format!("docker service update --detach --force {}", quoted(service));
        let updated = settled_after(start, command);

        let update_findings = SwarmObserver::of(&updated).new_findings(start);
        let is_unfinished = update_findings.iter().any(|finding| {
            matches!(
                finding.kind,
                FindingKind::UpdateStuck | FindingKind::UpdatePaused | FindingKind::RolledBack
            )
        });

        Self {
            ends: problem_count(&updated) <= problem_count(start) && !is_unfinished,
            waiting_count: 0,
            fewest_available: fewest_available(&updated, service, start.moment().time).unwrap_or(0),
            update_findings,
        }
    }

    /// Drains a node and makes it available again, and records the effect on the service.
    fn add_drain(
        &mut self,
        start: &Simulation,
        service: &str,
        node: &Node,
        convergence: &ConvergenceRule,
    ) {
        let mut run = ProbeRun { fork: start.fork() };
        let turn = NodeTurn::of(start.swarm(), node.hostname());

        turn.drain(&mut run);
        convergence.settle(&mut run, &|_| true);
        let has_left_node = tasks_of(&run.fork, service)
            .all(|task| task.node_id != Some(node.id) || task.status.state != TaskState::Running);
        let waiting_count = tasks_of(&run.fork, service)
            .filter(|task| is_waiting(task))
            .count();

        turn.restore(&mut run, SimTime::ZERO);
        convergence.settle(&mut run, &|_| true);
        let has_recovered = problem_count(&run.fork) <= problem_count(start);

        self.ends &= has_left_node && has_recovered;
        self.waiting_count = self.waiting_count.max(waiting_count);
    }
}

/// Types a command on a copy of the running cluster, and returns the outages that it causes. None
/// if it fails, or leaves more tasks waiting for a node.
pub(super) fn outages_from_command(
    start: &Simulation,
    command: String,
) -> Option<Vec<SwarmFinding>> {
    let changed = settled_after(start, command);
    let mut findings = SwarmObserver::of(&changed).new_findings(start);
    findings.retain(|it| it.kind == FindingKind::Outage);
    (problem_count(&changed) <= problem_count(start)).then_some(findings)
}

/// Whether even a `docker service update` without flags replaces tasks of a service. The client
/// sorts the mounts of a spec, which `docker stack deploy` leaves in the order of the file.
pub(super) fn any_update_replaces_tasks(start: &Simulation, service: &str) -> bool {
    let command = format!("docker service update --detach {}", quoted(service));
    let updated = settled_after(start, command);
    tasks_of(&updated, service).any(|task| start.swarm().kernel.store.task(task.id).is_none())
}

/// Types a command on a copy of `start`, and returns that copy once it has settled.
fn settled_after(start: &Simulation, command: String) -> Simulation {
    let mut run = ProbeRun { fork: start.fork() };
    run.type_at(SimTime::ZERO, command);
    ConvergenceRule::of(start).settle(&mut run, &|_| true);
    run.fork
}

fn tasks_of<'s>(run: &'s Simulation, service: &str) -> impl Iterator<Item = &'s Task> {
    let store = &run.swarm().kernel.store;
    store
        .service_by_name(service)
        .into_iter()
        .flat_map(|it| store.tasks_of_service(it.id))
        .map(|it| &**it)
}

fn fewest_available(run: &Simulation, service: &str, since: SimTime) -> Option<u64> {
    let service = run.swarm().kernel.store.service_by_name(service)?;
    let periods = run.swarm().degraded_periods();
    let history = periods.availability.of(service.id)?;

    let at_start = history.changes().rfind(|(at, _)| *at <= since);
    let later = history.changes().filter(|(at, _)| *at > since);
    later
        .chain(at_start)
        .map(|(_, counts)| counts.available)
        .min()
}

fn is_waiting(task: &Task) -> bool {
    task.is_wanted() && task.node_id.is_none()
}

/// Returns the number of failed commands plus the number of tasks that wait for a node.
fn problem_count(run: &Simulation) -> usize {
    let tasks = run.swarm().kernel.store.tasks();
    run.failed_lines().len() + tasks.filter(|task| is_waiting(task)).count()
}

struct ProbeRun {
    fork: Simulation,
}

impl SwarmOperator for ProbeRun {
    fn simulation(&self) -> &Simulation {
        &self.fork
    }

    fn go_to(&mut self, at: SimTime) {
        self.fork.run_until(at);
    }

    fn act_at(&mut self, at: SimTime, action: Action) {
        self.go_to(at);
        self.fork.act(action);
    }

    fn wait(&mut self, limit: SimTime, is_done: &dyn Fn(&Simulation) -> bool) -> bool {
        let halt = self
            .fork
            .run_while(RunLimit::until(limit), |run| !is_done(run));
        !halt.is_cut_short()
    }
}

//! Updates a service and drains its nodes on a copy of the cluster. Both must still work with a
//! remedy, whichever command proposed it.

use crate::base::time::SimTime;
use crate::run::report::finding::{FindingKind, SwarmFinding, SwarmObserver};
use crate::run::scenario::Action;
use crate::run::simulation::{RunLimit, Simulation};
use crate::shell::quoted;
use crate::state::model::{Task, TaskState};
use crate::tools::rehearse::{ConvergenceRule, NodeTurn, SwarmOperator};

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
    pub(super) of_update: Vec<SwarmFinding>,
}

impl ServiceProbe {
    pub(super) fn of(start: &Simulation, service: &str) -> Self {
        let updated = after(
            start,
            format!("docker service update --detach --force {}", quoted(service)),
        );
        let of_update = SwarmObserver::of(&updated).new_findings(start);
        let is_unfinished = |it: &SwarmFinding| {
            matches!(
                it.kind,
                FindingKind::UpdateStuck | FindingKind::UpdatePaused | FindingKind::RolledBack
            )
        };
        let mut probe = Self {
            ends: problem_count(&updated) <= problem_count(start)
                && !of_update.iter().any(is_unfinished),
            waiting_count: 0,
            fewest_available: fewest_available(&updated, service, start.moment().time).unwrap_or(0),
            of_update,
        };
        let (store, patience) = (&start.swarm().kernel.store, ConvergenceRule::of(start));
        let used = store.nodes().filter(|node| {
            tasks_of(start, service).any(|it| it.is_wanted() && it.node_id == Some(node.id))
        });
        for node in used.take(DRAIN_COUNT_MAX) {
            let (mut copy, turn) = (
                ProbeRun(start.fork()),
                NodeTurn::of(start.swarm(), node.hostname()),
            );
            turn.drain(&mut copy);
            patience.settle(&mut copy, &|_| true);
            probe.ends &= tasks_of(&copy.0, service)
                .all(|it| it.node_id != Some(node.id) || it.status.state != TaskState::Running);
            probe.waiting_count = probe.waiting_count.max(
                tasks_of(&copy.0, service)
                    .filter(|it| is_waiting(it))
                    .count(),
            );
            turn.restore(&mut copy, SimTime::ZERO);
            patience.settle(&mut copy, &|_| true);
            probe.ends &= problem_count(&copy.0) <= problem_count(start);
        }
        probe
    }
}

/// Types a command on a copy of the running cluster, and returns the outages that it causes. None
/// if it fails, or leaves more tasks waiting for a node.
pub(super) fn outages_of(start: &Simulation, command: String) -> Option<Vec<SwarmFinding>> {
    let typed = after(start, command);
    let mut found = SwarmObserver::of(&typed).new_findings(start);
    found.retain(|it| it.kind == FindingKind::Outage);
    (problem_count(&typed) <= problem_count(start)).then_some(found)
}

fn after(start: &Simulation, command: String) -> Simulation {
    let mut copy = ProbeRun(start.fork());
    copy.type_at(SimTime::ZERO, command);
    ConvergenceRule::of(start).settle(&mut copy, &|_| true);
    copy.0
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
    run.failed_lines().len()
        + run
            .swarm()
            .kernel
            .store
            .tasks()
            .filter(|it| is_waiting(it))
            .count()
}

struct ProbeRun(Simulation);

impl SwarmOperator for ProbeRun {
    fn simulation(&self) -> &Simulation {
        &self.0
    }

    fn go_to(&mut self, at: SimTime) {
        self.0.run_until(at);
    }

    fn act_at(&mut self, at: SimTime, action: Action) {
        self.go_to(at);
        self.0.act(action);
    }

    fn wait(&mut self, limit: SimTime, is_done: &dyn Fn(&Simulation) -> bool) -> bool {
        !self
            .0
            .run_while(RunLimit::until(limit), |run| !is_done(run))
            .is_cut_short()
    }
}

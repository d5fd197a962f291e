//! Tries a cluster of one size.

use super::cluster::{ResizableCluster, ResizedCluster};
use super::spare_room::SpareRoom;
use super::{Error, Lose, Obstacle};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::ids::NodeId;
use crate::base::time::{SECOND, SimTime};
use crate::run::report::finding::{
    FindingKind, FindingSeverity, RatedFinding, SwarmFinding, SwarmObserver, outage_remedy,
    quorum_remedy,
};
use crate::run::report::rooms::NodeCapacity;
use crate::run::report::stalls::{self, StallKind};
use crate::run::scenario::{Action, Step};
use crate::run::simulation::{RunOptions, Simulation};
use crate::shell::HostShells;
use crate::state::message::finding;
use crate::state::model::{Node, NodeRole, NodeState, TaskName};
use crate::tools::plan::{self, Deployment};
use crate::tools::rehearse::{
    self, FailureDomain, Majority, NodeLossOutcome, SettledCluster, Unplaced, without_reads,
};
use crate::tools::rehearse::{is_possible_for, possible_nodes};
use std::sync::Arc;

/// A report explains the pending tasks of at most this many services.
const OBSTACLE_COUNT_MAX: usize = 5;

/// How many node or zone failures are simulated at first for each size, besides the failures that
/// showed another size to be too small.
const FIRST_LOSS_COUNT: usize = 4;

/// The result of testing one number of workers. Pending tasks are explained only on demand, because
/// that takes long and most sizes are not reported.
#[derive(Clone)]
pub(super) struct SizeTrial<'t> {
    pub(super) assumed: Vec<String>,
    pub(super) simulation: Arc<Simulation>,
    bound: &'t Bound,
    /// The tasks that have no node even without a failure, and that more nodes would place.
    unplaced: Vec<Unplaced>,
    /// The tasks that have no node even without a failure, and that more nodes would not place.
    never_placed: Vec<Unplaced>,
    groups: Vec<FailureGroup>,
    /// The indexes in `groups` whose failure is still to be simulated. The likeliest to leave a
    /// task pending is last.
    untried: Vec<usize>,
    /// The index in `groups` of a node or zone whose failure leaves a task pending that more
    /// workers would place.
    fatal: Option<usize>,
}

/// A node or a zone: what fails together.
#[derive(Clone)]
struct FailureGroup {
    name: String,
    nodes: Vec<NodeId>,
    /// Whether the loss of the group may cost the quorum, or leave a task of a [`Bound`] service
    /// without a node.
    may_be_unavoidable: bool,
}

impl<'t> SizeTrial<'t> {
    /// Deploys the stacks to a cluster with this many workers, and fails a few nodes or zones.
    /// These include the `suspects`, whose failure showed another size to be too small.
    pub(super) fn play(
        cluster: &ResizableCluster,
        workers: usize,
        stacks: &[Deployment],
        lose: &Lose,
        bound: &'t Bound,
        suspects: &[String],
    ) -> Result<Self, Error> {
        let (simulation, grown) = deployed(cluster, workers, stacks)?;
        // If this size may lack the node that a service is pinned to, a pending task of that
        // service means too few workers.
        let is_whole = workers >= cluster.present_workers().unwrap_or(bound.worker_count);
        let (never_placed, unplaced) = rehearse::unplaced(simulation.swarm(), None)
            .into_iter()
            .partition(|one| is_whole && bound.has(one.service()));
        let mut trial = Self {
            assumed: grown.assumed,
            groups: groups(&simulation, lose),
            simulation: Arc::new(simulation),
            bound,
            unplaced,
            never_placed,
            untried: Vec::new(),
            fatal: None,
        };
        if trial.holds() {
            trial.choose_losses(suspects);
            trial.lose_next(suspects.len() + FIRST_LOSS_COUNT)?;
        }
        Ok(trial)
    }

    /// Returns whether this size is enough so far: no task that more workers would place has been
    /// left without a node.
    pub(super) fn holds(&self) -> bool {
        self.unplaced.is_empty() && self.fatal.is_none()
    }

    /// Returns the node or zone whose failure shows that this size is too small, if one was found.
    pub(super) fn fatal_loss(&self) -> Option<&str> {
        self.fatal.map(|index| self.groups[index].name.as_str())
    }

    /// Simulates the node or zone failures that were not yet tried at this size, and stops at the
    /// first that shows the size to be too small.
    pub(super) fn finish(&mut self) -> Result<(), Error> {
        self.lose_next(usize::MAX)
    }

    /// Orders the failures to simulate: first the `suspects`, then the failures that move a task
    /// which fits on few other nodes. Leaves out a failure if the free room shows that it cannot
    /// make this size too small.
    fn choose_losses(&mut self, suspects: &[String]) {
        let room = SpareRoom::of(&self.simulation);
        let mut untried = Vec::new();
        for (index, group) in self.groups.iter_mut().enumerate() {
            let fewest_nodes = match room.as_ref().and_then(|it| it.at_risk(&group.nodes)) {
                Some(tasks) => {
                    let (bound, free): (Vec<_>, Vec<_>) = tasks
                        .iter()
                        .partition(|task| self.bound.has(task.service.name()));
                    group.may_be_unavoidable = !bound.is_empty();
                    free.iter().map(|task| task.node_count).min()
                }
                None => Some(usize::MAX),
            };
            let is_new = !suspects.contains(&group.name);
            untried.extend(fewest_nodes.map(|count| (is_new, count, index)));
        }
        untried.order();
        self.untried = untried.into_iter().rev().map(|it| it.2).collect();
    }

    fn lose_next(&mut self, count: usize) -> Result<(), Error> {
        for _ in 0..count {
            // Stop at the first failure that leaves a task pending, since that shows that the
            // cluster is too small.
            let Some(index) = self.holds().then(|| self.untried.pop()).flatten() else {
                break;
            };
            self.groups[index].may_be_unavoidable = match self.lose(&self.groups[index])? {
                Err(_) => true,
                Ok(fork) => {
                    let (bound, free) = self.unplaced_in(&fork);
                    self.fatal = (!free.is_empty()).then_some(index);
                    !bound.is_empty()
                }
            };
        }
        Ok(())
    }

    /// Simulates the failure of a node or zone. Returns the resulting cluster, or the manager
    /// counts if the quorum is lost.
    fn lose(&self, group: &FailureGroup) -> Result<Result<Box<Simulation>, Majority>, Error> {
        let store = &self.simulation.swarm().kernel.store;
        let nodes = group.nodes.iter().filter_map(|&id| store.node(id));
        let names: Vec<&str> = nodes.map(|node| node.hostname()).collect();
        match rehearse::lose(&self.simulation, &names) {
            NodeLossOutcome::Replaced(fork) => Ok(Ok(fork)),
            NodeLossOutcome::NoQuorum(majority) => Ok(Err(majority)),
            NodeLossOutcome::Unknown(why) => Err(Error::CutShort {
                lost: group.name.clone(),
                why,
            }),
        }
    }

    /// Returns the tasks that a loss has left without a node, split into the tasks of [`Bound`]
    /// services and the others.
    fn unplaced_in(&self, fork: &Simulation) -> (Vec<Unplaced>, Vec<Unplaced>) {
        let waiting = rehearse::newly_unplaced(fork.swarm(), &self.never_placed).into_iter();
        waiting.partition(|one| self.bound.has(one.service()))
    }

    /// Returns why this size is too small: the first pending task of each service, up to
    /// `OBSTACLE_COUNT_MAX`.
    pub(super) fn obstacles(&self) -> Result<Vec<Obstacle>, Error> {
        if let Some(group) = self.fatal.map(|index| &self.groups[index])
            && let Ok(fork) = &self.lose(group)?
        {
            let (_, free) = self.unplaced_in(fork);
            return Ok(first_of_services(fork, Some(group), &free));
        }
        Ok(first_of_services(&self.simulation, None, &self.unplaced))
    }

    /// Returns the pending tasks, exhausted networks and lost quorums that more workers would not
    /// fix, each with its finding.
    pub(super) fn unavoidable(&self) -> Result<Vec<(Obstacle, RatedFinding)>, Error> {
        let simulation = &*self.simulation;
        let never_placed = (self.never_placed.iter()).map(|one| obstacle(simulation, None, one));
        let always = without_address(simulation).into_iter().chain(never_placed);
        let mut found: Vec<_> = always.map(|it| with_finding(simulation, it)).collect();
        let mut seen = FlatSet::new();
        for group in self.groups.iter().filter(|it| it.may_be_unavoidable) {
            match self.lose(group)? {
                Ok(fork) => {
                    let (mut bound, _) = self.unplaced_in(&fork);
                    bound.retain(|one| seen.insert(one.task.clone()));
                    let obstacles = bound.iter().map(|one| obstacle(&fork, Some(group), one));
                    found.extend(obstacles.map(|it| with_finding(&fork, it)));
                }
                Err(Majority { alive, quorum, all }) => {
                    let obstacle = Obstacle {
                        lost: Some(group.name.clone()),
                        subject: QUORUM.to_owned(),
                        why: format!(
                            "{alive} of {all} managers are left and {quorum} must agree, so no task is replaced"
                        ),
                        remedy: keep_quorum(simulation, &group.nodes, all),
                    };
                    let message = finding::while_away(
                        finding::no_majority(alive as u64, all as u64),
                        &group.name,
                    );
                    let lost = RatedFinding::from(SwarmFinding {
                        remedy: Some(quorum_remedy(all as u64)),
                        ..SwarmFinding::new(FindingKind::Quorum, "", message)
                    });
                    found.push((
                        obstacle,
                        lost.with_id("loss", QUORUM)
                            .with_former_rating("loss", FindingSeverity::Medium),
                    ));
                }
            }
        }
        Ok(found)
    }

    /// The nodes with what is reserved on them.
    pub(super) fn nodes(&self) -> Vec<NodeCapacity> {
        let store = &self.simulation.swarm().kernel.store;
        let nodes = store.nodes();
        nodes.map(|node| NodeCapacity::of(store, node)).collect()
    }
}

/// Returns one obstacle per service, up to `OBSTACLE_COUNT_MAX`. The other tasks of a service wait
/// for the same reason.
fn first_of_services(
    simulation: &Simulation,
    lost: Option<&FailureGroup>,
    waiting: &[Unplaced],
) -> Vec<Obstacle> {
    let mut seen = FlatSet::new();
    let first = waiting.iter().filter(|one| seen.insert(one.service()));
    let first = first.take(OBSTACLE_COUNT_MAX);
    first.map(|one| obstacle(simulation, lost, one)).collect()
}

/// Describes a task without a node as an [`Obstacle`], with the first change that would place it,
/// if there is one.
fn obstacle(simulation: &Simulation, lost: Option<&FailureGroup>, task: &Unplaced) -> Obstacle {
    let (remedies, _) = rehearse::remedies(simulation, &task.task, lost.is_some());
    Obstacle {
        lost: lost.map(|group| group.name.clone()),
        subject: task.task.clone(),
        why: task.why.clone(),
        remedy: remedies.first().map(ToString::to_string),
    }
}

/// Pairs an obstacle with its finding. If a failure causes the obstacle, the finding says that it
/// lasts while the nodes are down.
fn with_finding(simulation: &Simulation, obstacle: Obstacle) -> (Obstacle, RatedFinding) {
    let (swarm, name) = (
        simulation.swarm(),
        TaskName::parse(&obstacle.subject).service,
    );
    let service = swarm.kernel.store.service_by_name(name);
    let observer = SwarmObserver::of(simulation).after_waiting(true);
    let trouble = service.and_then(|it| observer.troubles(it).into_iter().next());
    let why = || finding::about(&obstacle.subject, finding::task_error(&obstacle.why));
    let mut one = match &trouble {
        Some(trouble) => trouble.finding(),
        None => SwarmFinding::new(FindingKind::Short, name, why()).rated(FindingSeverity::High),
    };
    let Some(lost) = &obstacle.lost else {
        let one = RatedFinding::from(one).called("unplaced").failing(true);
        return (
            obstacle,
            one.with_former_rating("unplaced", FindingSeverity::High),
        );
    };
    one = match trouble.filter(|it| it.running == 0) {
        Some(_) => SwarmFinding {
            remedy: service.and_then(|it| outage_remedy(swarm, it)),
            ..SwarmFinding::new(FindingKind::Outage, name, finding::still_down(name))
        },
        None => SwarmFinding::new(FindingKind::Loss, name, one.message),
    };
    one.message = finding::while_away(one.message, lost);
    let one = RatedFinding::from(one).called("loss");
    (
        obstacle,
        one.with_former_rating("loss", FindingSeverity::Medium),
    )
}

/// Returns an obstacle for each service whose network has no free address. More workers do not
/// help, because each takes an address too.
fn without_address(simulation: &Simulation) -> Vec<Obstacle> {
    let swarm = simulation.swarm();
    let services = swarm.kernel.store.services();
    let all = services.flat_map(|service| stalls::of_service(swarm, service));
    let full = all.filter(|it| it.kind == StallKind::NoAddress);
    let obstacles = full.map(|it| Obstacle {
        lost: None,
        subject: it.subject,
        why: it.what,
        remedy: Some(it.way_out),
    });
    obstacles.collect()
}

/// Returns advice on how to keep the quorum of `all` managers when the `lost` nodes fail.
fn keep_quorum(simulation: &Simulation, lost: &[NodeId], all: usize) -> Option<String> {
    let context = &simulation.swarm().kernel;
    let managers = context
        .store
        .nodes()
        .filter(|it| it.role == NodeRole::Manager);
    let remedy = if all < 3 {
        "three managers survive the loss of one"
    } else if managers.filter(|it| lost.contains(&it.id)).count() * 2 >= all {
        "spread the managers over three zones"
    } else if Majority::of(context).alive < all {
        "bring back the managers that are down, or demote them"
    } else {
        return None;
    };
    Some(remedy.to_owned())
}

/// The services whose constraints no added worker would meet. More workers do not help them.
#[derive(Clone, Debug, Default)]
pub(super) struct Bound {
    services: FlatSet<String>,
    /// The nodes that can run these services.
    pub(super) nodes: FlatSet<String>,
    /// The number of workers in `nodes`.
    worker_count: usize,
}

impl Bound {
    /// Finds the services that none of many added workers could run. Fails if no node has the zone
    /// label of `lose`.
    pub(super) fn find(
        cluster: &ResizableCluster,
        stacks: &[Deployment],
        lose: &Lose,
    ) -> Result<Self, Error> {
        let workers = cluster.present_workers().unwrap_or(0).max(WORKERS_TRIED) * 2;
        let (simulation, grown) = deployed(cluster, workers, stacks)?;
        if let Lose::Zone(label) = lose
            && groups(&simulation, lose).is_empty()
        {
            return Err(Error::UnknownLabel(label.clone()));
        }
        let context = &simulation.swarm().kernel;
        let mut bound = Self::default();
        let nodes = context.store.nodes();
        let added: Vec<_> = nodes
            .filter(|node| grown.added.contains(node.hostname()))
            .collect();
        for service in context.store.services() {
            let is_possible = is_possible_for(context, service);
            if !added.iter().any(|node| is_possible(node)) {
                bound.services.insert(service.name().to_owned());
                bound.nodes.extend(possible_nodes(context, service));
            }
        }
        let needed = context
            .store
            .nodes()
            .filter(|it| bound.nodes.contains(it.hostname()));
        bound.worker_count = needed.filter(|it| it.role == NodeRole::Worker).count();
        Ok(bound)
    }

    fn has(&self, service: &str) -> bool {
        self.services.contains(service)
    }
}

/// [`Bound::find`] tries at least twice this many workers, so that each label value that
/// constraints require is on several nodes.
const WORKERS_TRIED: usize = 6;

/// The value of [`Obstacle::subject`] for a lost quorum, in place of a task's name.
pub(super) const QUORUM: &str = "quorum";

/// Deploys the stacks to a cluster with this many workers, and returns it once it has settled.
/// Fails if docker refuses a stack.
fn deployed(
    cluster: &ResizableCluster,
    workers: usize,
    stacks: &[Deployment],
) -> Result<(Simulation, ResizedCluster), Error> {
    let grown = cluster.with_workers(workers, stacks);
    let mut scenario = without_reads(&grown.scenario);
    scenario.traffic.clear();
    let last = scenario.steps.iter().map(|step| step.at).max();
    let mut at = last.unwrap_or_default() + 10 * SECOND;
    let from = at;
    for stack in stacks {
        let mut line = stack.line(&scenario, &plan::PlanOptions::default());
        let export = |caller| plan::export_line(stack, caller, &HostShells::default());
        if let Some(export) = cluster.caller.as_ref().and_then(export) {
            line = format!("{export}; {line}");
        }
        let on = scenario.first_manager().to_owned();
        let action = Action::Run { on, line };
        scenario.steps.push(Step::new(at, action));
        at = at + SECOND;
    }
    let options = RunOptions {
        untraced: true,
        ..cluster.options.clone()
    };
    let cluster = SettledCluster::of(&scenario, &options).map_err(Error::Scenario)?;
    let mut simulation = cluster.simulation;
    // Run the first health checks of imported containers now, or each simulated failure would
    // repeat them.
    if simulation.moment().time < from {
        simulation.run_until(from);
        simulation.run_to_end();
    }
    let is_own = |at: SimTime| at >= from;
    if let Some(line) = simulation
        .failed_lines()
        .iter()
        .find(|line| is_own(line.at_ns))
    {
        let index = usize::try_from(line.at_ns.since(from) / SECOND).unwrap_or(0);
        return Err(Error::Refused {
            stack: stacks
                .get(index)
                .map(|stack| stack.stack.clone())
                .unwrap_or_default(),
            error: line.masked(simulation.mask()).error,
        });
    }
    Ok((simulation, grown))
}

/// Returns the nodes or zones whose failure is to be simulated. A zone without a ready node is left
/// out.
fn groups(simulation: &Simulation, lose: &Lose) -> Vec<FailureGroup> {
    let store = &simulation.swarm().kernel.store;
    let nodes = store.nodes().map(|node| &**node);
    let mut nodes: Vec<&Node> = nodes
        .filter(|node| node.status.state == NodeState::Ready)
        .collect();
    // Put the nodes with the most tasks first, because their failure is the likeliest to leave a
    // task pending.
    nodes.order_by_key(|node| std::cmp::Reverse(store.tasks_of_node(node.id).count()));
    let group = |(name, nodes)| FailureGroup {
        name,
        nodes,
        may_be_unavoidable: false,
    };
    match lose {
        Lose::Nothing => Vec::new(),
        Lose::Node => nodes
            .into_iter()
            .map(|node| group((node.hostname().to_owned(), vec![node.id])))
            .collect(),
        Lose::Zone(label) => {
            let labelled = nodes
                .iter()
                .map(|it| (it.hostname(), &it.spec.annotations.labels));
            let mut zones = FailureDomain::among(labelled);
            zones.retain(|it| it.key == *label);
            let ids: FlatMap<&str, NodeId> =
                nodes.iter().map(|it| (it.hostname(), it.id)).collect();
            let zones = zones.into_iter().map(|it| {
                let nodes = it
                    .nodes
                    .iter()
                    .filter_map(|name| ids.get(name.as_str()).copied());
                group((it.label.clone(), nodes.collect()))
            });
            zones.collect()
        }
    }
}

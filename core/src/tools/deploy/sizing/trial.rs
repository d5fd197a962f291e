//! Tries a cluster of one size.

use std::sync::Arc;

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
use crate::run::report::verdict::failing::FindingGround;
use crate::run::scenario::{Action, ParsedScenario, Step};
use crate::run::simulation::{RunOptions, Simulation};
use crate::shell::HostShells;
use crate::state::message::finding;
use crate::state::model::{Node, NodeRole, NodeState, Service, TaskName};
use crate::tools::advice::rehearse::{
    self, FailureDomain, Majority, NodeLossOutcome, SettledCluster, Unplaced, is_possible_for,
    without_reads,
};
use crate::tools::deploy::plan::{self, Deployment};

/// A report explains the pending tasks of at most this many services.
const OBSTACLE_COUNT_MAX: usize = 5;

/// How many node or zone failures are simulated at first for each size, besides the failures that
/// showed another size to be too small.
const FIRST_LOSS_COUNT: usize = 4;

/// The time between the last step of the scenario and the deployment of the first stack.
const DEPLOYMENT_DELAY_NS: u64 = 10 * SECOND;

/// The result of testing one number of workers. Pending tasks are explained only on demand, because
/// that takes long and most sizes are not reported.
#[derive(Clone)]
pub(super) struct SizeTrial<'t> {
    pub(super) workers: usize,
    pub(super) assumed: Vec<String>,
    pub(super) simulation: Arc<Simulation>,
    pinned: &'t PinnedServices,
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
    /// Whether the loss of the group may cost the quorum, or leave a task of a pinned service
    /// without a node.
    may_be_unavoidable: bool,
}

impl FailureGroup {
    const fn new(name: String, nodes: Vec<NodeId>) -> Self {
        Self {
            name,
            nodes,
            may_be_unavoidable: false,
        }
    }
}

/// What the failure of a [`FailureGroup`] leads to.
enum GroupLoss {
    /// The managers have replaced the tasks that they could, in this fork.
    Replaced(Box<Simulation>),
    NoQuorum(Majority),
}

/// The tasks that a failure has left without a node.
struct StrandedTasks {
    /// The tasks of [`PinnedServices`].
    pinned: Vec<Unplaced>,
    /// The tasks that more workers would place.
    movable: Vec<Unplaced>,
}

impl<'t> SizeTrial<'t> {
    /// Deploys the stacks to a cluster with this many workers, and fails a few nodes or zones.
    /// These include the `suspects`, whose failure showed another size to be too small.
    pub(super) fn play(
        cluster: &ResizableCluster,
        workers: usize,
        stacks: &[Deployment],
        lose: &Lose,
        pinned: &'t PinnedServices,
        suspects: &[String],
    ) -> Result<Self, Error> {
        let (simulation, resized) = deploy_at_size(cluster, workers, stacks)?;
        // If this size may lack the node that a service is pinned to, a pending task of that
        // service means too few workers.
        let has_pinned_nodes = workers >= cluster.present_workers().unwrap_or(pinned.worker_count);
        let (never_placed, unplaced) = rehearse::unplaced(simulation.swarm(), None)
            .into_iter()
            .partition(|task| has_pinned_nodes && pinned.has(task.service()));

        let mut trial = Self {
            assumed: resized.assumed,
            workers,
            groups: failure_groups(&simulation, lose),
            simulation: Arc::new(simulation),
            pinned,
            unplaced,
            never_placed,
            untried: Vec::new(),
            fatal: None,
        };
        // Failures are only worth trying if the tasks fit without one.
        if trial.is_enough_so_far() {
            trial.choose_losses(suspects);
            trial.lose_next(suspects.len() + FIRST_LOSS_COUNT)?;
        }
        Ok(trial)
    }

    /// Returns whether this size is enough so far: no task that more workers would place has been
    /// left without a node.
    pub(super) fn is_enough_so_far(&self) -> bool {
        self.unplaced.is_empty() && self.fatal.is_none()
    }

    /// Returns the node or zone whose failure shows that this size is too small, if one was found.
    pub(super) fn fatal_loss(&self) -> Option<&str> {
        self.fatal.map(|index| self.groups[index].name.as_str())
    }

    /// Simulates the node or zone failures that were not yet tried at this size, and stops at the
    /// first that shows the size to be too small.
    pub(super) fn try_remaining_losses(&mut self) -> Result<(), Error> {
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
                    let (pinned, movable): (Vec<_>, Vec<_>) = tasks
                        .iter()
                        .partition(|task| self.pinned.has(task.service.name()));
                    group.may_be_unavoidable = !pinned.is_empty();
                    movable.iter().map(|task| task.node_count).min()
                }
                // The free room does not predict this failure, so it is simulated after the others.
                None => Some(usize::MAX),
            };
            if let Some(node_count) = fewest_nodes {
                let is_new = !suspects.contains(&group.name);
                untried.push((is_new, node_count, index));
            }
        }

        untried.order();
        self.untried = untried
            .into_iter()
            .rev()
            .map(|(_, _, index)| index)
            .collect();
    }

    /// Simulates up to `count` of the untried failures.
    fn lose_next(&mut self, count: usize) -> Result<(), Error> {
        for _ in 0..count {
            // Stop at the first failure that leaves a task pending, since that shows that the
            // cluster is too small.
            if !self.is_enough_so_far() {
                break;
            }
            let Some(index) = self.untried.pop() else {
                break;
            };

            self.groups[index].may_be_unavoidable = match self.lose(&self.groups[index])? {
                GroupLoss::NoQuorum(_) => true,
                GroupLoss::Replaced(fork) => {
                    let stranded = self.stranded_in(&fork);
                    if !stranded.movable.is_empty() {
                        self.fatal = Some(index);
                    }
                    !stranded.pinned.is_empty()
                }
            };
        }
        Ok(())
    }

    /// Simulates the failure of a node or zone.
    fn lose(&self, group: &FailureGroup) -> Result<GroupLoss, Error> {
        let store = &self.simulation.swarm().kernel.store;
        let nodes = group.nodes.iter().filter_map(|&id| store.node(id));
        let names: Vec<&str> = nodes.map(|node| node.hostname()).collect();
        match rehearse::lose(&self.simulation, &names) {
            NodeLossOutcome::Replaced(fork) => Ok(GroupLoss::Replaced(fork)),
            NodeLossOutcome::NoQuorum(majority) => Ok(GroupLoss::NoQuorum(majority)),
            NodeLossOutcome::Unknown(why) => Err(Error::CutShort {
                lost: group.name.clone(),
                why,
            }),
        }
    }

    fn stranded_in(&self, fork: &Simulation) -> StrandedTasks {
        let (pinned, movable) = rehearse::newly_unplaced(fork.swarm(), &self.never_placed)
            .into_iter()
            .partition(|task| self.pinned.has(task.service()));
        StrandedTasks { pinned, movable }
    }

    /// Returns why this size is too small: the first pending task of each service, up to
    /// `OBSTACLE_COUNT_MAX`.
    pub(super) fn obstacles(&self) -> Result<Vec<Obstacle>, Error> {
        if let Some(group) = self.fatal.map(|index| &self.groups[index])
            && let GroupLoss::Replaced(fork) = &self.lose(group)?
        {
            let movable = self.stranded_in(fork).movable;
            return Ok(first_of_services(fork, Some(group), &movable));
        }
        Ok(first_of_services(&self.simulation, None, &self.unplaced))
    }

    /// Returns the pending tasks, exhausted networks and lost quorums that more workers would not
    /// fix, each with its finding. Simulates the failures that may cause them, since no fork is
    /// kept.
    pub(super) fn unavoidable(&self) -> Result<Vec<(Obstacle, RatedFinding)>, Error> {
        let simulation = &*self.simulation;
        let never_placed = self
            .never_placed
            .iter()
            .map(|task| obstacle(simulation, None, task));
        let mut obstacles: Vec<_> = without_address(simulation)
            .into_iter()
            .chain(never_placed)
            .map(|obstacle| with_finding(simulation, obstacle))
            .collect();

        // A task is only reported for the first failure that leaves it without a node.
        let mut reported = FlatSet::new();
        for group in self.groups.iter().filter(|it| it.may_be_unavoidable) {
            match self.lose(group)? {
                GroupLoss::Replaced(fork) => {
                    let mut tasks = self.stranded_in(&fork).pinned;
                    tasks.retain(|it| reported.insert(it.task.clone()));
                    for task in &tasks {
                        obstacles.push(with_finding(&fork, obstacle(&fork, Some(group), task)));
                    }
                }
                GroupLoss::NoQuorum(majority) => {
                    obstacles.push(lost_quorum(simulation, group, &majority));
                }
            }
        }
        Ok(obstacles)
    }

    /// The nodes with what is reserved on them.
    pub(super) fn nodes(&self) -> Vec<NodeCapacity> {
        let store = &self.simulation.swarm().kernel.store;
        let nodes = store.nodes();
        nodes.map(|node| NodeCapacity::of(store, node)).collect()
    }
}

/// Describes a failure that costs the quorum, as an obstacle and as a finding.
fn lost_quorum(
    simulation: &Simulation,
    lost: &FailureGroup,
    majority: &Majority,
) -> (Obstacle, RatedFinding) {
    let Majority {
        alive,
        quorum,
        total,
    } = *majority;
    let obstacle = Obstacle {
        lost: Some(lost.name.clone()),
        subject: QUORUM.to_owned(),
        why: format!(
            "{alive} of {total} managers are left and {quorum} must agree, so no task is replaced"
        ),
        remedy: quorum_advice(simulation, &lost.nodes, total),
    };

    let message = finding::while_away(finding::no_majority(alive as u64, total as u64), &lost.name);
    let unrated = SwarmFinding {
        remedy: Some(quorum_remedy(total as u64)),
        ..SwarmFinding::new(FindingKind::Quorum, "", message)
    };
    let rated = RatedFinding::from(unrated)
        .with_id("loss", QUORUM)
        .with_former_rating("loss", FindingSeverity::Medium);
    (obstacle, rated)
}

/// Returns one obstacle per service, up to `OBSTACLE_COUNT_MAX`. The other tasks of a service wait
/// for the same reason.
fn first_of_services(
    simulation: &Simulation,
    lost: Option<&FailureGroup>,
    waiting: &[Unplaced],
) -> Vec<Obstacle> {
    let mut seen = FlatSet::new();
    waiting
        .iter()
        .filter(|task| seen.insert(task.service()))
        .take(OBSTACLE_COUNT_MAX)
        .map(|task| obstacle(simulation, lost, task))
        .collect()
}

/// Describes a task without a node as an [`Obstacle`], with the first change that would place it,
/// if there is one.
fn obstacle(simulation: &Simulation, lost: Option<&FailureGroup>, task: &Unplaced) -> Obstacle {
    let remedies = rehearse::remedies(simulation, &task.task, lost.is_some()).messages;
    Obstacle {
        lost: lost.map(|group| group.name.clone()),
        subject: task.task.clone(),
        why: task.why.clone(),
        remedy: remedies.first().map(ToString::to_string),
    }
}

/// Pairs an obstacle with its finding. If a failure causes the obstacle, the finding says that it
/// lasts while the nodes are down. Otherwise it fails the sizing.
fn with_finding(simulation: &Simulation, obstacle: Obstacle) -> (Obstacle, RatedFinding) {
    let swarm = simulation.swarm();
    let name = TaskName::parse(&obstacle.subject).service;
    let service = swarm.kernel.store.service_by_name(name);
    let observer = SwarmObserver::of(simulation).after_waiting(true);
    let problem = service.and_then(|it| observer.service_problems(it).into_iter().next());

    // Prefer the observer's account of the service to the scheduler's bare error.
    let shortfall = match &problem {
        Some(problem) => problem.finding(),
        None => {
            let why = finding::about(&obstacle.subject, finding::task_error(&obstacle.why));
            SwarmFinding::new(FindingKind::Short, name, why).rated(FindingSeverity::High)
        }
    };
    let Some(lost) = &obstacle.lost else {
        return (obstacle, rated_as_unplaced(shortfall));
    };

    let mut loss = if problem.is_some_and(|it| it.running == 0) {
        SwarmFinding {
            remedy: service.and_then(|it| outage_remedy(swarm, it)),
            ..SwarmFinding::new(FindingKind::Outage, name, finding::still_down(name))
        }
    } else {
        SwarmFinding::new(FindingKind::Loss, name, shortfall.message)
    };
    loss.message = finding::while_away(loss.message, lost);
    (obstacle, rated_as_loss(loss))
}

/// Gives a failing finding the word `unplaced` in its ID, and notes its rating in version 0.2.
fn rated_as_unplaced(finding: SwarmFinding) -> RatedFinding {
    RatedFinding::from(finding)
        .with_kind_word("unplaced")
        .on_ground(FindingGround::Question)
        .with_former_rating("unplaced", FindingSeverity::High)
}

/// Gives a finding the word `loss` in its ID, and notes its rating in version 0.2.
fn rated_as_loss(finding: SwarmFinding) -> RatedFinding {
    // The service is bound to the lost node, and has its tasks again when that is back.
    RatedFinding::from(finding)
        .on_ground(FindingGround::Excused)
        .with_kind_word("loss")
        .with_former_rating("loss", FindingSeverity::Medium)
}

/// Returns an obstacle for each service whose network has no free address. More workers do not
/// help, because each takes an address too.
fn without_address(simulation: &Simulation) -> Vec<Obstacle> {
    let swarm = simulation.swarm();
    let services = swarm.kernel.store.services();
    services
        .flat_map(|service| stalls::of_service(swarm, service))
        .filter(|stall| stall.kind == StallKind::NoAddress)
        .map(|stall| Obstacle {
            lost: None,
            subject: stall.subject,
            why: stall.what,
            remedy: Some(stall.way_out),
        })
        .collect()
}

/// Returns advice on how to keep the quorum when the `lost` nodes fail.
fn quorum_advice(simulation: &Simulation, lost: &[NodeId], manager_count: usize) -> Option<String> {
    let context = &simulation.swarm().kernel;
    let managers = context
        .store
        .nodes()
        .filter(|it| it.role == NodeRole::Manager);

    let remedy = if manager_count < 3 {
        "three managers survive the loss of one"
    } else if managers.filter(|it| lost.contains(&it.id)).count() * 2 >= manager_count {
        "spread the managers over three zones"
    } else if Majority::of(context).alive < manager_count {
        "bring back the managers that are down, or demote them"
    } else {
        return None;
    };
    Some(remedy.to_owned())
}

/// The services whose constraints or reservations no added worker would meet. More workers do not
/// help them.
#[derive(Clone, Debug, Default)]
pub(super) struct PinnedServices {
    services: FlatSet<String>,
    /// The nodes that can run these services.
    pub(super) nodes: FlatSet<String>,
    /// The number of workers in `nodes`.
    worker_count: usize,
}

impl PinnedServices {
    /// Finds the services that none of many added workers could run. Fails if no node has the zone
    /// label of `lose`.
    pub(super) fn find(
        cluster: &ResizableCluster,
        stacks: &[Deployment],
        lose: &Lose,
    ) -> Result<Self, Error> {
        let workers = cluster.present_workers().unwrap_or(0).max(WORKERS_TRIED) * 2;
        let (simulation, resized) = deploy_at_size(cluster, workers, stacks)?;
        if let Lose::Zone(label) = lose
            && failure_groups(&simulation, lose).is_empty()
        {
            return Err(Error::UnknownLabel(label.clone()));
        }
        Ok(Self::in_cluster(&simulation, &resized))
    }

    /// Collects the services that no added node of a cluster can run, with the nodes that can.
    fn in_cluster(simulation: &Simulation, resized: &ResizedCluster) -> Self {
        let context = &simulation.swarm().kernel;
        let mut pinned = Self::default();
        let nodes = context.store.nodes();
        let added: Vec<_> = nodes
            .filter(|node| resized.added.contains(node.hostname()))
            .collect();
        for service in context.store.services() {
            let is_possible = is_possible_for(context, service);
            let can_run = |node: &Node| is_possible(node) && is_large_enough(node, service);
            if !added.iter().any(|node| can_run(node)) {
                let fitting = context.store.nodes().filter(|node| can_run(node));
                pinned.services.insert(service.name().to_owned());
                pinned
                    .nodes
                    .extend(fitting.map(|it| it.hostname().to_owned()));
            }
        }

        let needed = context
            .store
            .nodes()
            .filter(|it| pinned.nodes.contains(it.hostname()));
        pinned.worker_count = needed.filter(|it| it.role == NodeRole::Worker).count();
        pinned
    }

    fn has(&self, service: &str) -> bool {
        self.services.contains(service)
    }
}

/// Whether a node without other tasks has the CPUs and the memory that a task of a service reserves.
fn is_large_enough(node: &Node, service: &Service) -> bool {
    let reserved = &service.spec.task.resources.reservations;
    let resources = node
        .description
        .as_ref()
        .and_then(|it| it.resources.as_ref());
    resources.is_none_or(|it| {
        it.cpu_nano >= reserved.cpu_nano && it.memory_bytes >= reserved.memory_bytes
    })
}

/// [`PinnedServices::find`] tries at least twice this many workers, so that each label value that
/// constraints require is on several nodes.
const WORKERS_TRIED: usize = 6;

/// The value of [`Obstacle::subject`] for a lost quorum, in place of a task's name.
pub(super) const QUORUM: &str = "quorum";

/// Deploys the stacks to a cluster with this many workers, and returns it once it has settled.
/// Fails if docker refuses a stack.
fn deploy_at_size(
    cluster: &ResizableCluster,
    workers: usize,
    stacks: &[Deployment],
) -> Result<(Simulation, ResizedCluster), Error> {
    let resized = cluster.with_workers(workers, stacks);
    // Neither read-only commands nor requests decide whether tasks fit.
    let mut scenario = without_reads(&resized.scenario);
    scenario.traffic.clear();
    let last_step_at = scenario.steps.iter().map(|step| step.at).max();
    let deployed_at = last_step_at.unwrap_or_default() + DEPLOYMENT_DELAY_NS;
    add_deployments(&mut scenario, stacks, cluster.caller.as_ref(), deployed_at);

    let options = RunOptions {
        untraced: true,
        ..cluster.options.clone()
    };
    let settled = SettledCluster::of(&scenario, &options).map_err(Error::Scenario)?;
    let mut simulation = settled.simulation;

    // Run the first health checks of imported containers now, or each simulated failure would
    // repeat them.
    if simulation.moment().time < deployed_at {
        simulation.run_until(deployed_at);
        simulation.run_to_end();
    }

    match refused_deployment(&simulation, stacks, deployed_at) {
        Some(error) => Err(error),
        None => Ok((simulation, resized)),
    }
}

/// Returns the error for the first stack that docker has refused. The deployments began at `from`.
fn refused_deployment(
    simulation: &Simulation,
    stacks: &[Deployment],
    from: SimTime,
) -> Option<Error> {
    let line = simulation
        .failed_lines()
        .iter()
        .find(|it| it.at_ns >= from)?;
    // The deployments are one second apart, so the time says which stack was refused.
    let index = usize::try_from(line.at_ns.since(from) / SECOND).unwrap_or(0);
    Some(Error::Refused {
        stack: stacks
            .get(index)
            .map(|stack| stack.stack.clone())
            .unwrap_or_default(),
        error: line.masked(simulation.mask()).error,
    })
}

/// Adds a step for each stack, one second apart, that deploys it with the variables of `caller`.
fn add_deployments(
    scenario: &mut ParsedScenario,
    stacks: &[Deployment],
    caller: Option<&HostShells>,
    from: SimTime,
) {
    let mut at = from;
    for stack in stacks {
        let mut line = stack.line(scenario, &plan::PlanOptions::default());
        if let Some(caller) = caller
            && let Some(export) = plan::export_line(stack, caller, &HostShells::default())
        {
            line = format!("{export}; {line}");
        }

        let on = scenario.first_manager().to_owned();
        scenario.steps.push(Step::new(at, Action::Run { on, line }));
        at = at + SECOND;
    }
}

/// Returns the nodes or zones whose failure is to be simulated. A zone without a ready node is left
/// out.
fn failure_groups(simulation: &Simulation, lose: &Lose) -> Vec<FailureGroup> {
    let store = &simulation.swarm().kernel.store;
    let mut nodes: Vec<&Node> = store
        .nodes()
        .map(|node| &**node)
        .filter(|node| node.status.state == NodeState::Ready)
        .collect();
    // Put the nodes with the most tasks first, because their failure is the likeliest to leave a
    // task pending.
    nodes.order_by_key(|node| std::cmp::Reverse(store.tasks_of_node(node.id).count()));

    match lose {
        Lose::Nothing => Vec::new(),
        Lose::Node => nodes
            .into_iter()
            .map(|node| FailureGroup::new(node.hostname().to_owned(), vec![node.id]))
            .collect(),
        Lose::Zone(label) => zone_groups(&nodes, label),
    }
}

/// Returns a group for each value that the nodes have for `label`.
fn zone_groups(nodes: &[&Node], label: &str) -> Vec<FailureGroup> {
    let labelled = nodes
        .iter()
        .map(|node| (node.hostname(), &node.spec.annotations.labels));
    let ids: FlatMap<&str, NodeId> = nodes.iter().map(|it| (it.hostname(), it.id)).collect();

    FailureDomain::among(labelled)
        .into_iter()
        .filter(|zone| zone.key == label)
        .map(|zone| {
            let members = zone.nodes.iter().filter_map(|name| ids.get(name.as_str()));
            FailureGroup::new(zone.label.clone(), members.copied().collect())
        })
        .collect()
}

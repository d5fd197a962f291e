//! Tries a cluster of one size.

use super::cluster::{Grown, ResizableCluster};
use super::{Error, Lose, Obstacle};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::time::{SECOND, SimTime};
use crate::run::report::rooms::NodeCapacity;
use crate::run::report::stalls::{self, StallKind};
use crate::run::scenario::{Action, Step};
use crate::run::simulation::{Options, Simulation};
use crate::state::model::{Node, NodeRole, NodeState};
use crate::tools::plan::{self, Deployment};
use crate::tools::rehearse::{self, Aftermath, Majority, Unplaced};
use std::sync::Arc;

/// At most this many tasks are explained.
const OBSTACLE_COUNT_MAX: usize = 5;

/// How many nodes or zones fail at every size that is tried.
const FIRST_LOSS_COUNT: usize = 4;

/// The result for one size.
#[derive(Clone)]
pub(super) struct SizeTrial {
    pub(super) assumed: Vec<String>,
    pub(super) obstacles: Vec<FoundObstacle>,
    /// Obstacles that more nodes would not remove.
    pub(super) unavoidable: Vec<FoundObstacle>,
    pub(super) nodes: Vec<NodeCapacity>,
    pub(super) simulation: Arc<Simulation>,
    /// The nodes or zones that fail, each with its name.
    groups: Vec<(String, Vec<String>)>,
    /// How many of them have failed so far.
    tried_count: usize,
}

/// An obstacle whose remedy may still have to be looked for. That takes long, and most trials are not reported.
#[derive(Clone)]
pub(super) struct FoundObstacle {
    pub(super) obstacle: Obstacle,
    /// Whether it is a task that waits for a node.
    is_task: bool,
}

impl FoundObstacle {
    const fn whole(obstacle: Obstacle) -> Self {
        Self {
            obstacle,
            is_task: false,
        }
    }
}

impl SizeTrial {
    /// Some of its obstacles with their remedies.
    pub(super) fn explained(&self, found: &[FoundObstacle]) -> Vec<Obstacle> {
        let same_loss = |a: &FoundObstacle, b: &FoundObstacle| a.obstacle.lost == b.obstacle.lost;
        let mut obstacles = Vec::new();
        for together in found.chunk_by(same_loss) {
            let lost = together[0].obstacle.lost.as_ref();
            let group = self.groups.iter().find(|(name, _)| Some(name) == lost);
            let aftermath = group.map(|(_, nodes)| aftermath(&self.simulation, nodes));
            let simulation = match &aftermath {
                Some(Aftermath::Replaced(fork)) => fork,
                _ => &*self.simulation,
            };
            for FoundObstacle { obstacle, is_task } in together {
                let mut obstacle = obstacle.clone();
                if *is_task {
                    let (all, _) =
                        rehearse::remedies(simulation, &obstacle.subject, lost.is_some());
                    obstacle.remedy = all.first().map(ToString::to_string);
                }
                obstacles.push(obstacle);
            }
        }
        obstacles
    }

    pub(super) fn holds(&self) -> bool {
        self.obstacles.is_empty()
    }

    /// Deploys the stacks to a cluster with this many workers, and lets the suspects and a few other nodes or zones fail.
    pub(super) fn play(
        cluster: &ResizableCluster,
        workers: usize,
        stacks: &[Deployment],
        lose: &Lose,
        bound: &Bound,
        suspects: &[String],
    ) -> Result<Self, Error> {
        let (simulation, grown) = deployed(cluster, workers, stacks)?;
        let simulation = Arc::new(simulation);
        // Without its node, such a service is a reason to keep the node.
        let is_whole = cluster
            .present_workers()
            .is_none_or(|present| workers >= present);
        let mut trial = Self {
            assumed: grown.assumed,
            obstacles: Vec::new(),
            unavoidable: without_address(&simulation),
            nodes: rooms(&simulation),
            simulation: Arc::clone(&simulation),
            groups: groups(&simulation, lose)?,
            tried_count: 0,
        };
        trial.look(&simulation, None, |service| is_whole && bound.has(service));
        trial
            .groups
            .order_by_key(|(name, _)| !suspects.contains(name));
        trial.lose_first(suspects.len() + FIRST_LOSS_COUNT, bound)?;
        Ok(trial)
    }

    /// Lets the other nodes or zones fail.
    pub(super) fn finish(&mut self, bound: &Bound) -> Result<(), Error> {
        self.lose_first(usize::MAX, bound)
    }

    fn lose_first(&mut self, count: usize, bound: &Bound) -> Result<(), Error> {
        let simulation = Arc::clone(&self.simulation);
        // One failure is enough to know that the cluster is too small.
        while self.holds() && self.tried_count < count.min(self.groups.len()) {
            let (name, nodes) = self.groups[self.tried_count].clone();
            self.tried_count += 1;
            self.lose(&simulation, &name, &nodes, bound)?;
        }
        Ok(())
    }

    fn lose(
        &mut self,
        simulation: &Simulation,
        name: &str,
        nodes: &[String],
        bound: &Bound,
    ) -> Result<(), Error> {
        match aftermath(simulation, nodes) {
            Aftermath::Replaced(fork) => self.look(&fork, Some(name), |service| bound.has(service)),
            Aftermath::NoQuorum(Majority { alive, quorum, all }) => {
                let why = format!(
                    "{alive} of {all} managers are left and {quorum} must agree, so no task is replaced"
                );
                self.unavoidable.push(FoundObstacle::whole(Obstacle {
                    lost: Some(name.to_owned()),
                    subject: QUORUM.to_owned(),
                    why,
                    remedy: quorum_remedy(simulation, nodes, all),
                }));
            }
            Aftermath::Unknown(why) => {
                return Err(Error::CutShort {
                    lost: name.to_owned(),
                    why,
                });
            }
        }
        Ok(())
    }

    /// Adds the tasks that fit on no node.
    fn look(
        &mut self,
        simulation: &Simulation,
        lost: Option<&str>,
        is_unavoidable: impl Fn(&str) -> bool,
    ) {
        let waiting = rehearse::unplaced(simulation.swarm(), None);
        let (unavoidable, waiting): (Vec<_>, Vec<_>) = waiting
            .into_iter()
            .partition(|one| is_unavoidable(one.service()));
        let obstacle = |one: Unplaced| FoundObstacle {
            obstacle: Obstacle {
                lost: lost.map(str::to_owned),
                subject: one.task,
                why: one.why,
                remedy: None,
            },
            is_task: true,
        };
        // The tasks of a service wait for the same reason.
        let mut seen = FlatSet::new();
        let waiting = waiting.into_iter();
        let first = waiting.filter(|one| seen.insert(one.service().to_owned()));
        let first: Vec<Unplaced> = first.take(OBSTACLE_COUNT_MAX).collect();
        self.obstacles.extend(first.into_iter().map(obstacle));
        for one in unavoidable {
            if self
                .unavoidable
                .iter()
                .all(|known| known.obstacle.subject != one.task)
            {
                self.unavoidable.push(obstacle(one));
            }
        }
    }
}

/// The services whose network is full. Their tasks never reach the scheduler, and each further node takes an address.
fn without_address(simulation: &Simulation) -> Vec<FoundObstacle> {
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
    obstacles.map(FoundObstacle::whole).collect()
}

fn aftermath(simulation: &Simulation, lost: &[String]) -> Aftermath {
    let lost: Vec<&str> = lost.iter().map(String::as_str).collect();
    rehearse::lose(simulation, &lost)
}

/// What keeps the quorum of `all` managers when these nodes are lost.
fn quorum_remedy(simulation: &Simulation, lost: &[String], all: usize) -> Option<String> {
    let context = &simulation.swarm().kernel;
    let managers = context
        .store
        .nodes()
        .filter(|it| it.role == NodeRole::Manager);
    let remedy = if all < 3 {
        "three managers survive the loss of one"
    } else if managers
        .filter(|it| lost.iter().any(|name| name == it.hostname()))
        .count()
        * 2
        >= all
    {
        "spread the managers over three zones"
    } else if Majority::of(context).alive < all {
        "bring back the managers that are down, or demote them"
    } else {
        return None;
    };
    Some(remedy.to_owned())
}

/// Services that constraints bind to nodes of which there is only one. More nodes do not help them.
#[derive(Clone, Debug, Default)]
pub(super) struct Bound {
    services: FlatSet<String>,
    /// The nodes that they need.
    pub(super) nodes: FlatSet<String>,
}

impl Bound {
    /// Looks which services none of many added workers could take.
    pub(super) fn find(cluster: &ResizableCluster, stacks: &[Deployment]) -> Result<Self, Error> {
        let workers = cluster.present_workers().unwrap_or(0).max(WORKERS_TRIED) * 2;
        let (simulation, grown) = deployed(cluster, workers, stacks)?;
        let context = &simulation.swarm().kernel;
        let mut bound = Self::default();
        for service in context.store.services() {
            let possible = plan::possible_nodes(context, service);
            if !possible.iter().any(|node| grown.added.contains(node)) {
                bound.services.insert(service.name().to_owned());
                bound.nodes.extend(possible);
            }
        }
        Ok(bound)
    }

    fn has(&self, service: &str) -> bool {
        self.services.contains(service)
    }
}

/// With at least this many workers, each value of a label that constraints ask for is there several times.
const WORKERS_TRIED: usize = 6;

/// The subject of an obstacle that is no task.
pub(super) const QUORUM: &str = "quorum";

/// The cluster with the stacks, once it has settled.
fn deployed(
    cluster: &ResizableCluster,
    workers: usize,
    stacks: &[Deployment],
) -> Result<(Simulation, Grown), Error> {
    let grown = cluster.with_workers(workers, stacks);
    let mut scenario = grown.scenario.clone();
    scenario.expectations.clear();
    scenario.traffic.clear();
    scenario.until = None;
    let last = scenario.steps.iter().map(|step| step.at).max();
    let mut at = last.unwrap_or_default() + 10 * SECOND;
    let from = at;
    for stack in stacks {
        let action = Action::Run {
            on: scenario.first_manager().to_owned(),
            line: stack.line(&scenario, &plan::PlanOptions::default()),
        };
        scenario.steps.push(Step::new(at, action));
        at = at + SECOND;
    }
    let options = Options {
        untraced: true,
        ..Options::default()
    };
    let mut simulation =
        Simulation::within(&scenario, options, cluster.budget).map_err(Error::Scenario)?;
    // Imported containers are first probed in this time, which each loss would otherwise repeat.
    simulation.run_until(from);
    simulation.run_to_end();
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
            error: line.error.clone(),
        });
    }
    Ok((simulation, grown))
}

/// What fails together.
fn groups(simulation: &Simulation, lose: &Lose) -> Result<Vec<(String, Vec<String>)>, Error> {
    let store = &simulation.swarm().kernel.store;
    let nodes = store.nodes().map(|node| &**node);
    let mut nodes: Vec<&Node> = nodes
        .filter(|node| node.status.state == NodeState::Ready)
        .collect();
    // A node with many tasks is the most likely obstacle.
    nodes.order_by_key(|node| std::cmp::Reverse(store.tasks_of_node(node.id).count()));
    let name = |node: &Node| node.hostname().to_owned();
    match lose {
        Lose::Nothing => Ok(Vec::new()),
        Lose::Node => Ok(nodes
            .into_iter()
            .map(|node| (name(node), vec![name(node)]))
            .collect()),
        Lose::Zone(label) => {
            let mut zones: FlatMap<String, Vec<String>> = FlatMap::default();
            for node in nodes {
                if let Some(zone) = node.spec.annotations.labels.get(label) {
                    zones
                        .entry(format!("{label}={zone}"))
                        .or_default()
                        .push(name(node));
                }
            }
            if zones.is_empty() {
                return Err(Error::UnknownLabel(label.clone()));
            }
            Ok(zones.into_iter().collect())
        }
    }
}

fn rooms(simulation: &Simulation) -> Vec<NodeCapacity> {
    let store = &simulation.swarm().kernel.store;
    store
        .nodes()
        .map(|node| NodeCapacity::of(store, node))
        .collect()
}

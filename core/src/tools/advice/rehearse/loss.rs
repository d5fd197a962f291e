//! Simulates the failure of nodes in a fork of the cluster.

use crate::base::time::{HOUR, MINUTE, format_duration};
use crate::run::scenario::Action;
use crate::run::simulation::{HaltReason, RunLimit, Simulation};
use crate::state::context::Context;
use crate::state::model::{NodeRole, NodeState};

/// How long the managers get to mark a lost node DOWN. They need three heartbeat periods, 15 s by
/// default.
const NOTICE_NS: u64 = HOUR;
/// How long the scheduler gets to replace lost tasks, if the swarm never settles. It decides within
/// a second.
const REPLACE_NS: u64 = 3 * MINUTE;

/// The result of simulating the failure of some nodes.
pub(crate) enum NodeLossOutcome {
    /// A fork in which the managers have replaced the lost tasks as far as they can.
    Replaced(Box<Simulation>),
    /// The managers have no quorum, so they replace nothing.
    NoQuorum(Majority),
    /// A time or work limit stopped the simulation before the result was known. Holds the reason.
    Unknown(String),
}

/// Cuts the power of the named nodes in a copy of the simulation, and waits for their tasks to be
/// replaced. Simulates nothing if the managers would lose their quorum.
pub(crate) fn lose(simulation: &Simulation, nodes: &[&str]) -> NodeLossOutcome {
    let context = &simulation.swarm().kernel;
    let majority = Majority::without(context, nodes);
    if !majority.holds() {
        return NodeLossOutcome::NoQuorum(majority);
    }

    let lost_ids: Vec<_> = context
        .store
        .nodes()
        .filter(|node| nodes.contains(&node.hostname()))
        .map(|node| node.id)
        .collect();
    let mut fork = simulation.fork();
    for &node in nodes {
        fork.act(Action::Crash {
            node: node.to_owned(),
        });
    }

    // Wait until the managers have marked all lost nodes as down.
    let halt = fork.run_while(RunLimit::until(context.now + NOTICE_NS), |run| {
        lost_ids
            .iter()
            .filter_map(|&id| run.swarm().kernel.store.node(id))
            .any(|node| node.status.state != NodeState::Down)
    });
    // A run that is over its budget gets the budget's own reason below.
    let is_noticed = halt == HaltReason::Condition;
    if !is_noticed && !fork.is_over_budget() {
        let waited = format_duration(NOTICE_NS);
        return NodeLossOutcome::Unknown(format!(
            "the managers do not notice the loss within {waited}"
        ));
    }

    // Let the scheduler replace the tasks of those nodes.
    let limit = RunLimit::until(fork.moment().time + REPLACE_NS);
    fork.run_while(limit, |run| {
        !run.is_settled() && !run.has_only_endless_loops()
    });
    match fork.over_budget() {
        Some((_, why)) => NodeLossOutcome::Unknown(why),
        None => NodeLossOutcome::Replaced(Box::new(fork)),
    }
}

/// The numbers of managers: reachable, needed for the quorum, and in total.
pub(crate) struct Majority {
    pub(crate) alive: usize,
    pub(crate) quorum: usize,
    pub(crate) total: usize,
}

impl Majority {
    pub(crate) fn of(context: &Context) -> Self {
        Self::without(context, &[])
    }

    /// Whether enough managers are left to agree.
    pub(crate) const fn holds(&self) -> bool {
        self.alive >= self.quorum
    }

    /// Counts the managers as if the nodes with the hostnames in `lost` were down.
    pub(crate) fn without(context: &Context, lost: &[&str]) -> Self {
        let nodes = context.store.nodes();
        let managers = nodes.filter(|node| node.role == NodeRole::Manager);

        let mut alive = 0;
        let mut total = 0;
        for manager in managers {
            total += 1;
            if manager.status.state == NodeState::Ready && !lost.contains(&manager.hostname()) {
                alive += 1;
            }
        }

        Self {
            alive,
            quorum: total / 2 + 1,
            total,
        }
    }
}

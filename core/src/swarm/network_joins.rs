//! The race between the overlay networks that a node joins at the same time.
//!
//! Upstream: moby `libnetwork/networkdb`, `JoinNetwork` and `bulkSyncNode`, before 29.6.0. A join
//! asks each peer in its network for its table, and waits 30 s for the answer. The engine keeps one
//! waiter for each peer, so of the joins that ask one peer at once, only the last is answered.
//! The others time out together, and meet again at the next peer. A task joins its networks one
//! after the other, in the order of a map, so the race needs several tasks.
//!
//! Not modelled: the order in which a join asks its peers, a race for the later networks of a task,
//! a collision with the periodic sync, and the networks of containers without a service.

use std::sync::Arc;

use super::Swarm;
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::{NetworkId, NodeId};
use crate::base::time::SimTime;
use crate::state::chance::{ChoiceSubject, RaceImpact, race};
use crate::state::engine::bugs::EngineBug;
use crate::state::model::{Task, TaskState, Version};

/// A network that a node joins, and the task that makes it do so.
#[derive(Clone, Copy)]
struct NetworkJoin<'t> {
    task: &'t Task,
    network: NetworkId,
    /// Whether another task joins the first network of this one, which therefore begins with
    /// `network` only if its map has an unusual order.
    is_out_of_order: bool,
}

impl NetworkJoin<'_> {
    fn is_among(&self, networks: &FlatSet<NetworkId>) -> bool {
        networks.contains(&self.network)
    }
}

/// The nodes, grouped by the networks that they are in. All nodes that get tasks at one moment
/// share one reading, because a deployment would otherwise look at each pair of nodes.
#[derive(Debug, Default)]
pub(super) struct NetworkMembers {
    read_at: Option<(SimTime, Version)>,
    groups: FlatMap<FlatSet<NetworkId>, Vec<NodeId>>,
}

impl Swarm {
    /// Decides which networks keep a node waiting, before it gets `tasks` in one message.
    pub(super) fn race_network_joins(&mut self, node: NodeId, tasks: &[Arc<Task>]) {
        if tasks.len() < 2 || !self.can_lose_answers(node) {
            return;
        }
        let joins = self.joins_for(node, tasks);
        if joins.len() < 2 {
            return;
        }

        self.read_network_members();
        let rivals = self.with_common_peer(node, &joins);
        if rivals.len() < 2 {
            return;
        }

        let losers = self.draw_losers(node, &rivals);
        self.stall_joins(node, &losers);
    }

    /// Decides in turn which of the joins that ask one peer at once get no answer. `rivals` has the
    /// joins that are out of order last.
    fn draw_losers<'t>(
        &mut self,
        node: NodeId,
        rivals: &[NetworkJoin<'t>],
    ) -> Vec<NetworkJoin<'t>> {
        let peers_differ = self.has_partial_peer(node, rivals);

        let mut has_winner = false;
        let mut losers = Vec::new();
        for (index, join) in rivals.iter().enumerate() {
            // Each situation is a race with odds of its own, whose rarer outcome (the upset) is
            // that the join loses.
            let next = rivals.get(index + 1);
            let race = if has_winner && join.is_out_of_order {
                &race::JOIN_OUT_OF_ORDER
            } else if has_winner && peers_differ {
                &race::JOIN_WITH_OTHER_PEERS
            } else if has_winner {
                &race::JOIN_BESIDE_WINNER
            } else if next.is_some_and(|it| !it.is_out_of_order) {
                &race::JOIN_WITHOUT_WINNER
            } else {
                // One join always gets its answer, and only joins that are out of order follow.
                has_winner = true;
                continue;
            };

            let (mut chooser, _) = self.kernel.chooser();
            if chooser.is_upset(
                race,
                ChoiceSubject::Task(join.task),
                join.task.id.0,
                RaceImpact::Deciding,
            ) {
                losers.push(*join);
            } else {
                has_winner = true;
            }
        }
        losers
    }

    /// Whether a peer of `node` is in some of the networks of `joins`, but not in all.
    fn has_partial_peer(&self, node: NodeId, joins: &[NetworkJoin<'_>]) -> bool {
        self.networks_of_peers(node).any(|networks| {
            joins.iter().any(|join| join.is_among(networks))
                && !joins.iter().all(|join| join.is_among(networks))
        })
    }

    /// Lets joins wait for their timeouts. Each further peer that they share answers only one more.
    fn stall_joins(&mut self, node: NodeId, losers: &[NetworkJoin<'_>]) {
        let peer_count = self
            .network_members
            .groups
            .iter()
            .filter(|(networks, _)| losers.iter().all(|join| join.is_among(networks)))
            .flat_map(|(_, peers)| peers)
            .filter(|&&peer| self.answers_join(node, peer))
            .take(losers.len())
            .count();

        for (join, place) in losers.iter().zip(1..) {
            let timeout_count = peer_count.min(place) as u64;
            let agent = self.agents.get_mut_for(node, join.task.id);
            agent.stall_join(join.network, self.kernel.now, timeout_count);
        }
    }

    /// Whether the race applies to a node. An engine that has just started has the race
    /// `gossip-sync` instead, and a recording brings its own durations.
    fn can_lose_answers(&self, node: NodeId) -> bool {
        let context = &self.kernel;
        context.followed.is_none()
            && !context.absences.is_starting(node, context.now)
            && EngineBug::GossipSyncWaits.is_on(context.machine(node))
    }

    /// Returns the joins with which the new ones among `tasks` can begin, the usual ones first.
    fn joins_for<'t>(&self, node: NodeId, tasks: &'t [Arc<Task>]) -> Vec<NetworkJoin<'t>> {
        let mut new_tasks = tasks
            .iter()
            .filter(|task| task.status.state <= TaskState::Assigned)
            .filter(|task| task.desired_state < TaskState::Shutdown)
            .filter(|task| task.networks_to_join().next().is_some())
            .peekable();
        if new_tasks.peek().is_none() {
            return Vec::new();
        }

        // A task usually begins with the first of its networks that the node is not in yet. The
        // node is in the networks of the tasks that it has begun to prepare.
        let joined = self.networks_on(node, TaskState::Preparing);
        let mut joins: Vec<NetworkJoin<'t>> = Vec::new();
        let mut blocked_tasks = Vec::new();
        for task in new_tasks {
            let Some(network) = task.networks_to_join().find(|it| !joined.contains(it)) else {
                continue;
            };
            if joins.iter().any(|join| join.network == network) {
                blocked_tasks.push(task);
            } else {
                joins.push(NetworkJoin {
                    task,
                    network,
                    is_out_of_order: false,
                });
            }
        }

        // A task whose first network is being joined for another task may begin with a later one.
        for task in blocked_tasks {
            let is_open = |network: &NetworkId| {
                !joined.contains(network) && joins.iter().all(|join| join.network != *network)
            };
            if let Some(network) = task.networks_to_join().find(is_open) {
                joins.push(NetworkJoin {
                    task,
                    network,
                    is_out_of_order: true,
                });
            }
        }
        joins
    }

    /// Returns the largest group of `joins` whose networks are all on one peer of `node`.
    fn with_common_peer<'t>(
        &self,
        node: NodeId,
        joins: &[NetworkJoin<'t>],
    ) -> Vec<NetworkJoin<'t>> {
        let mut largest = Vec::new();
        for networks in self.networks_of_peers(node) {
            let shared = || joins.iter().filter(|join| join.is_among(networks));
            if shared().count() > largest.len() {
                largest = shared().copied().collect();
            }
            if largest.len() == joins.len() {
                break;
            }
        }
        largest
    }

    /// Returns each set of networks that an engine which answers `node` is in.
    fn networks_of_peers(&self, node: NodeId) -> impl Iterator<Item = &FlatSet<NetworkId>> {
        self.network_members
            .groups
            .iter()
            .filter(move |(_, peers)| peers.iter().any(|&peer| self.answers_join(node, peer)))
            .map(|(networks, _)| networks)
    }

    fn answers_join(&self, node: NodeId, peer: NodeId) -> bool {
        self.is_up(peer) && !self.is_silent(node, peer)
    }

    fn read_network_members(&mut self) {
        let store = &self.kernel.store;
        let moment = Some((self.kernel.now, store.version()));
        if self.network_members.read_at == moment {
            return;
        }

        let mut groups: FlatMap<FlatSet<NetworkId>, Vec<NodeId>> = FlatMap::new();
        for node in store.nodes() {
            let networks = self.networks_on(node.id, TaskState::Ready);
            groups.entry(networks).or_default().push(node.id);
        }
        self.network_members = Arc::new(NetworkMembers {
            read_at: moment,
            groups,
        });
    }

    fn networks_on(&self, node: NodeId, least: TaskState) -> FlatSet<NetworkId> {
        let agent = self.agents.get(node);
        agent.map_or_else(FlatSet::new, |it| it.networks(&self.kernel.store, least))
    }
}

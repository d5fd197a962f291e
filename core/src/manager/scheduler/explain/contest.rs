//! Finds the rule by which the chosen node has beaten each other node that passed the filters.
//!
//! The scheduler first picks a group for each spread preference, and compares only the nodes of
//! that group. So a rival in another group has lost as a group, whatever its own counts are.

use super::reason::{NodeTie, PlacementReason, PlacementRule, RivalNode};
use crate::base::collections::FlatMap;
use crate::base::ids::NodeId;
use crate::manager::scheduler::order::OrderKey;
use crate::manager::scheduler::tree::SpreadPreference;
use crate::state::chance::{ChoiceFate, ChoiceKind};
use crate::state::context::Context;
use crate::state::message::{Message, narration, placement, reason as message};
use crate::state::model::{Task, TaskName};

/// A node just before the decision.
pub(super) struct Contestant {
    pub(super) id: NodeId,
    pub(super) hostname: String,
    /// The value of each spread label.
    pub(super) path: Vec<String>,
    pub(super) key: OrderKey,
    /// All recent failures of the service. The key only has them from the limit on.
    pub(super) failures: u32,
    pub(super) passes: bool,
    /// The tasks that the node has already got from this batch.
    pub(super) dealt_count: u32,
}

/// A node once the whole batch is placed.
#[derive(Clone, Copy)]
pub(super) struct NodeAfterBatch {
    /// The tasks of the service on the node.
    pub(super) task_count: u32,
    /// Whether the node still passes the filters.
    pub(super) has_room_left: bool,
}

/// The result of placing the tasks that the scheduler handles together.
pub(super) struct PlacedBatch {
    pub(super) size: u32,
    pub(super) nodes: FlatMap<NodeId, NodeAfterBatch>,
}

/// All nodes at the moment at which one of them gets a task.
pub(super) struct Contest {
    pub(super) nodes: Vec<Contestant>,
    /// The index of the node that gets the task.
    pub(super) winner: usize,
    pub(super) spreads: Vec<SpreadPreference>,
    /// For each spread, the group whose refused share the winner's group is taking, if any.
    pub(super) handed_on_from: Vec<Option<String>>,
    /// The task's batch, once that is placed. A task that is placed on its own has none.
    pub(super) batch: Option<PlacedBatch>,
    pub(super) tie_break: TieBreak,
}

/// The sums over the nodes of a group.
#[derive(Default)]
struct GroupLoad {
    count: u64,
    final_count: u64,
    has_room_left: bool,
}

/// How a run decides between equal nodes.
#[derive(Clone, Copy)]
pub(super) enum TieBreak {
    Name,
    Seed,
    Choice,
}

impl TieBreak {
    pub(super) fn new(context: &Context, task: &Task) -> Self {
        let service = task.service_id.and_then(|id| context.store.service(id));
        let service_name = service.map_or("", |it| it.name());
        // The node that a choice gives to one task also leaves the other nodes for the rest.
        let is_of_service = |subject: &str| TaskName::parse(subject).service == service_name;
        let is_chosen = context.chance.fates().any(|(choice, fate)| {
            matches!(choice.kind, ChoiceKind::Node | ChoiceKind::NodeOrder)
                && !matches!(fate, ChoiceFate::Impossible(..))
                && choice.seed().is_none()
                && choice.of.as_deref().is_none_or(is_of_service)
        });

        if is_chosen {
            Self::Choice
        } else if context.is_seeded() || context.chance.fates().any(|(it, _)| it.seed().is_some()) {
            Self::Seed
        } else {
            Self::Name
        }
    }

    fn against(self, hostname: &str) -> Message {
        match self {
            Self::Name => placement::tie_by_name(hostname),
            Self::Seed => placement::tie_by_chance(hostname),
            Self::Choice => placement::tie_by_choice(hostname),
        }
    }

    fn sentence(self) -> Message {
        match self {
            Self::Name => message::broken_by_name(),
            Self::Seed => message::broken_by_seed(),
            Self::Choice => message::broken_by_choice(),
        }
    }
}

impl Contest {
    fn batch_size(&self) -> u32 {
        self.batch.as_ref().map_or(1, |batch| batch.size)
    }

    /// Returns what the batch has made of a node. Without a batch, the node counts as unchanged.
    fn after_batch(&self, node: &Contestant) -> NodeAfterBatch {
        match self.batch.as_ref().and_then(|it| it.nodes.get(&node.id)) {
            Some(&after) => after,
            None => NodeAfterBatch {
                task_count: node.key.service_tasks(),
                has_room_left: node.passes,
            },
        }
    }

    /// Returns the reason for the outermost choice. The choices within it are its details.
    pub(super) fn reason(&self) -> PlacementReason {
        let winner = self.winner();
        let mut outermost: Option<PlacementReason> = None;

        for level in 0..=self.spreads.len() {
            let choice = if level < self.spreads.len() {
                self.choose_group(level)
            } else {
                Some(self.choose_node(outermost.is_some()))
            };
            let Some(choice) = choice else { continue };
            let Some(reason) = &mut outermost else {
                outermost = Some(choice);
                continue;
            };

            let group = self.spreads[level - 1].group(&winner.path[level - 1]);
            let within = message::within(group, &winner.hostname, choice.message);
            reason.details.push(within);
            reason.details.extend(choice.details);
            reason.rivals.extend(choice.rivals);
            reason.remedy = reason.remedy.take().or(choice.remedy);
        }
        outermost.expect("the last level chooses a node")
    }

    /// Returns the tie that the winner was in, if the first nodes of the scheduler's map win it.
    /// In other batches, the scheduler's heap shuffles the nodes further.
    pub(super) fn node_tie(&self) -> Option<NodeTie> {
        let winner = self.winner();
        let equals = self
            .rivals_at(self.spreads.len())
            .filter(|rival| self.compare_nodes(rival).rule == PlacementRule::Tie);
        let nodes: Vec<NodeId> = equals.chain([winner]).map(|it| it.id).collect();

        let winner_count = self.batch_size() as usize;
        let are_all_equal = nodes.len() == self.nodes.iter().filter(|it| it.passes).count();
        let follows_map = winner_count == 1 || (are_all_equal && self.spreads.is_empty());
        (follows_map && winner_count < nodes.len()).then_some(NodeTie {
            nodes,
            winner_count,
        })
    }

    fn winner(&self) -> &Contestant {
        &self.nodes[self.winner]
    }

    /// Returns the nodes that are in the winner's group for each spread before `level`.
    fn siblings(&self, level: usize) -> impl Iterator<Item = &Contestant> {
        let parent = &self.winner().path[..level];
        self.nodes.iter().filter(|it| it.path.starts_with(parent))
    }

    /// Returns the nodes that pass the filters, and that part from the winner at `level`.
    fn rivals_at(&self, level: usize) -> impl Iterator<Item = &Contestant> {
        let winner = self.winner();
        self.siblings(level)
            .filter(|node| node.passes && node.id != winner.id)
            .filter(move |node| level == node.path.len() || node.path[level] != winner.path[level])
    }

    /// Returns `None` if no other group has a node that passes the filters.
    fn choose_group(&self, level: usize) -> Option<PlacementReason> {
        let mut loads: FlatMap<&str, GroupLoad> = FlatMap::new();
        for node in self.siblings(level) {
            let load = loads.entry(&node.path[level]).or_default();
            load.count += u64::from(node.key.service_tasks());
            let after = self.after_batch(node);
            load.final_count += u64::from(after.task_count);
            load.has_room_left |= after.has_room_left;
        }

        let count = loads[self.winner().path[level].as_str()].count;
        let load_of = |node: &Contestant| &loads[node.path[level].as_str()];
        let compare = |node: &Contestant| self.compare_groups(level, count, node, load_of(node));
        let closest = self
            .rivals_at(level)
            .min_by_key(|node| (compare(node).rule, load_of(node).final_count))
            .map(compare)?;

        let mut reason = PlacementReason::new(closest.rule, closest.message);
        reason.rivals = self.rivals_at(level).map(compare).collect();
        match reason.rule {
            PlacementRule::HandedOnShare => reason.remedy = self.missing_labels(level),
            PlacementRule::GroupTie => reason.details.push(message::unknown_favourite()),
            _ => {}
        }
        Some(reason)
    }

    /// Compares the winner's group, which has `winner_now` tasks, with the group of a rival: first
    /// with what that has now, then with what it has once the whole batch is placed.
    fn compare_groups(
        &self,
        level: usize,
        winner_now: u64,
        rival: &Contestant,
        rival_load: &GroupLoad,
    ) -> RivalNode {
        let spread = &self.spreads[level];
        let label = spread.label();
        let group = spread.group(&self.winner().path[level]);
        let rival_group = spread.group(&rival.path[level]);
        let rival_now = rival_load.count;
        let rival_final = rival_load.final_count;

        if winner_now < rival_now {
            let why = message::emptier_group(label, group, winner_now, rival_group, rival_now);
            rival.loses(PlacementRule::Share, why)
        } else if winner_now < rival_final {
            let why = message::share(label, group, winner_now, rival_group, rival_final);
            rival.loses(PlacementRule::Share, why)
        } else if !rival_load.has_room_left {
            let why = message::group_full(rival_group, rival_final);
            rival.loses(PlacementRule::FullGroup, why)
        } else if winner_now == rival_final {
            let why = message::group_tie(label, group, winner_now, rival_group);
            rival.loses(PlacementRule::GroupTie, why)
        } else if let Some(source) = &self.handed_on_from[level] {
            // Here and below, the winner's group already has more than the rival's will get.
            let why = message::handed_on(
                spread.group(source),
                group,
                winner_now,
                rival_group,
                rival_final,
            );
            rival.loses(PlacementRule::HandedOnShare, why)
        } else {
            let why = message::filled_first(group, winner_now, rival_group, rival_final);
            rival.loses(PlacementRule::FilledFirst, why)
        }
    }

    /// Advises a label, if the share that was handed on is that of the nodes without one.
    fn missing_labels(&self, level: usize) -> Option<Message> {
        if self.handed_on_from[level].as_deref() != Some("") {
            return None;
        }
        let unlabelled = self.siblings(level).filter(|it| it.path[level].is_empty());
        let names: Vec<String> = unlabelled.map(|it| it.hostname.clone()).collect();
        Some(message::label_nodes(&names, self.spreads[level].label()))
    }

    fn choose_node(&self, has_other_groups: bool) -> PlacementReason {
        let rivals = || self.rivals_at(self.spreads.len());
        let closest = rivals()
            .min_by_key(|node| (self.compare_nodes(node).rule, node.key))
            .map(|node| self.compare_nodes(node));
        let Some(closest) = closest else {
            let why = if has_other_groups {
                message::only_node_of_group()
            } else {
                message::only_node()
            };
            return PlacementReason::new(PlacementRule::OnlyNode, why);
        };

        let mut reason = PlacementReason::new(closest.rule, closest.message);
        reason.rivals = rivals().map(|node| self.compare_nodes(node)).collect();
        if reason.rule == PlacementRule::Tie {
            let equals = reason.rivals.iter().filter(|it| it.rule == reason.rule);
            let names: Vec<String> = equals.map(|it| it.node.clone()).collect();
            reason.message = narration::tie(&names);
            reason.details.push(self.tie_break.sentence());
        }
        reason
    }

    /// Finds the rule by which a rival has lost, from its own load and that of the winner.
    fn compare_nodes(&self, rival: &Contestant) -> RivalNode {
        let winner = self.winner();
        let name = &rival.hostname;
        let winner_count = winner.key.service_tasks().into();
        let rival_count = rival.key.service_tasks().into();

        if !winner.key.is_better_than(rival.key) {
            // Nodes that only this batch has made equal keep the order in which it began.
            let were_equal =
                !rival.key.is_better_than(winner.key) && rival.dealt_count == winner.dealt_count;
            if were_equal {
                return rival.loses(PlacementRule::Tie, self.tie_break.against(name));
            }
            // The winner is no better, but the nodes take turns within a batch.
            let why = message::turn(self.batch_size().into(), winner_count, name, rival_count);
            return rival.loses(PlacementRule::Turn, why);
        }

        if winner.key.failures() < rival.key.failures() {
            let why =
                placement::fewer_failures(winner.failures.into(), name, rival.failures.into());
            rival.loses(PlacementRule::FewerFailures, why)
        } else if winner_count < rival_count {
            let why = placement::fewer_service_tasks(winner_count, name, rival_count);
            rival.loses(PlacementRule::FewerServiceTasks, why)
        } else {
            let total = winner.key.active_tasks().into();
            let why = placement::fewer_tasks(total, name, rival.key.active_tasks().into());
            rival.loses(PlacementRule::FewerTasks, why)
        }
    }
}

impl Contestant {
    fn loses(&self, rule: PlacementRule, message: Message) -> RivalNode {
        RivalNode {
            node: self.hostname.clone(),
            rule,
            message,
        }
    }
}

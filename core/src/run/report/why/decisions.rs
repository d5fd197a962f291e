//! Picks the decisions that explain the placement of a service, and quotes their reasons.

use super::balance::{Imbalance, LoadGroup};
use super::history::{AssignedTask, Episode};
use super::summary::PlacementHistory;
use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::format_briefly;
use crate::manager::scheduler::explain::{PlacementRule, TaskDecision};
use crate::run::simulation::DecisionReplay;
use crate::state::message::{Message, listed, reason};
use crate::state::model::{Node, Task};

const NO_REBALANCING: &str = "Swarm does not move running tasks to even out a service.";
const UNKNOWN_REASON: &str = "The reason is not known, because the decision could not be replayed.";

/// A decision of the scheduler that was played again.
pub(super) struct QuotedDecision {
    task: String,
    hostname: String,
    time: String,
    decision: TaskDecision,
}

impl QuotedDecision {
    fn sentence(&self, reason: &Message) -> String {
        format!("{} goes to {}, because {reason}.", self.task, self.hostname)
    }

    /// Says why the task went to no node of `group`.
    fn against_group(&self, group: &LoadGroup<'_>) -> String {
        let decision = &self.decision;
        let eligible = group.loads.iter().filter(|load| load.is_eligible);
        // Prefer a node that passed the filters, since it has lost by a rule.
        let rival = eligible
            .map(|load| load.node.hostname())
            .min_by_key(|hostname| decision.rival(hostname).is_none());

        match rival {
            Some(rival) => self.sentence(&decision.against(rival)),
            None => self.sentence(&decision.reason.message),
        }
    }

    /// Says why the task did not go to `node`, as a clause that follows "because".
    fn against_node(&self, node: &Node) -> String {
        let decision = &self.decision;
        let placed = format!("at {} {} went to {}", self.time, self.task, self.hostname);
        let mut known_nodes = decision.explanation.matrix.iter();

        // The common reasons do not name the node, so that many nodes can share a line.
        match decision.rival(node.hostname()).map(|it| it.rule) {
            _ if known_nodes.all(|it| it.node != node.id) => format!(
                "the node joined only after {} had gone to {}",
                self.task, self.hostname
            ),
            Some(PlacementRule::Tie) => format!("{placed}, which won a tie"),
            Some(PlacementRule::FewerTasks) => format!("{placed}, which had fewer tasks in all"),
            _ => format!(
                "{placed} (the reason then: {})",
                decision.against(node.hostname())
            ),
        }
    }
}

/// Why the nodes that have never had a task of a service were passed over.
pub(super) enum PassedOver {
    NoTasks,
    Imported,
    NotReplayed,
    Decided(Box<QuotedDecision>),
}

impl PassedOver {
    /// Returns the reason for one node, as a clause that follows "because".
    pub(super) fn reason_for(&self, node: &Node) -> String {
        match self {
            Self::NoTasks => "the service has no task on any node".to_owned(),
            Self::Imported => {
                "the tasks were imported on other nodes, and their history is not known".to_owned()
            }
            Self::NotReplayed => {
                "other nodes were chosen, by a decision that could not be replayed".to_owned()
            }
            Self::Decided(quoted) => quoted.against_node(node),
        }
    }
}

impl PlacementHistory<'_> {
    /// Explains an even placement by its last task.
    pub(super) fn why_there(
        &self,
        episode: &Episode,
        replay: &mut DecisionReplay,
    ) -> Option<String> {
        Some(match self.quote(episode.assigned.last()?, replay) {
            Some(quoted) => quoted.sentence(&quoted.decision.reason.message),
            None => UNKNOWN_REASON.to_owned(),
        })
    }

    /// Explains the imbalance after the event with this index, by a task that did not go to the
    /// emptiest group.
    pub(super) fn why_uneven(
        &self,
        index: usize,
        imbalance: &Imbalance<'_>,
        replay: &mut DecisionReplay,
    ) -> Vec<String> {
        let episode = &self.episodes[index];
        let group_size = |task: &Task| {
            let group = imbalance.peers.iter().find(|it| it.has_node_of(task));
            group.map(LoadGroup::task_count)
        };
        let most_telling = episode
            .assigned
            .iter()
            .filter(|it| !imbalance.emptiest.has_node_of(&it.task))
            .max_by_key(|it| group_size(&it.task));

        let Some(assigned) = most_telling else {
            return match self.unreplaced_tasks(episode, &imbalance.emptiest) {
                Some(sentence) => vec![sentence],
                None => self.why_placed_before(index, imbalance, replay),
            };
        };
        let Some(quoted) = self.quote(assigned, replay) else {
            return vec![UNKNOWN_REASON.to_owned()];
        };

        let mut sentences = vec![quoted.against_group(&imbalance.emptiest)];
        if let Some(remedy) = &quoted.decision.reason.remedy {
            sentences.push(format!("To prevent that, {remedy}."));
        }
        if episode.starts_first() {
            sentences.push(
                "With start-first, the task that is being replaced still counts on its node."
                    .to_owned(),
            );
        }
        sentences
    }

    /// Names the tasks that have left `group` in an event, and whose successors it has not placed.
    fn unreplaced_tasks(&self, episode: &Episode, group: &LoadGroup<'_>) -> Option<String> {
        let is_replaced = |task: &Task| {
            let mut placed = episode.assigned.iter().map(|it| &it.task);
            placed.any(|new| new.slot == task.slot && new.id > task.id)
        };
        let names: Vec<String> = episode
            .departed
            .iter()
            .filter(|task| group.has_node_of(task) && !is_replaced(task))
            .map(|task| self.task_name(task))
            .collect();

        (!names.is_empty()).then(|| {
            format!(
                "{} left {}, and no replacement had been placed by then.",
                listed(&names),
                group.name
            )
        })
    }

    /// Explains an imbalance that no decision of its own event has made, by the last earlier task
    /// that went to the fullest group. An imported task has no decision to quote.
    fn why_placed_before(
        &self,
        index: usize,
        imbalance: &Imbalance<'_>,
        replay: &mut DecisionReplay,
    ) -> Vec<String> {
        let episodes = &self.episodes[..=index];
        let departed = departed_tasks(episodes);
        let earlier = episodes
            .iter()
            .flat_map(|episode| &episode.assigned)
            .rfind(|it| imbalance.fullest.has_node_of(&it.task) && !departed.contains(&it.task.id));

        let mut sentences = vec![NO_REBALANCING.to_owned()];
        if let Some(quoted) = earlier.and_then(|it| self.quote(it, replay)) {
            let sentence = quoted.against_group(&imbalance.emptiest);
            sentences.push(format!("At {}, {sentence}", quoted.time));
        }
        sentences
    }

    /// Names the tasks that scaling down has taken, with the reason for one of them. If the service
    /// is uneven afterwards, that is one from the emptiest group.
    pub(super) fn why_removed(&self, episode: &Episode) -> Vec<String> {
        let removed = &episode.departed;
        let names: Vec<String> = removed.iter().map(|it| self.task_name(it)).collect();
        let mut sentences = vec![format!("Scaling down stops {}.", listed(&names))];

        let imbalance = episode.after.imbalance();
        let of_emptiest = imbalance
            .and_then(|imbalance| removed.iter().find(|it| imbalance.emptiest.has_node_of(it)));
        if let Some(task) = of_emptiest.or(removed.first())
            && let Some((_, reason)) = self.run.removal(task.id)
        {
            let name = self.task_name(task);
            sentences.push(format!("It picks {name}, because {}.", reason.message));
        } else {
            sentences.push(UNKNOWN_REASON.to_owned());
        }

        if !episode.after.spreads.is_empty() {
            sentences.push(format!("{}.", reason::removal_ignores_spread()));
        }
        sentences
    }

    /// Finds the decision that an empty node had the best claim to win: that for the fullest node,
    /// in the latest event that has placed one of the present tasks.
    pub(super) fn passed_over(&self, replay: &mut DecisionReplay) -> PassedOver {
        let placement = &self.last().after;
        if placement.task_count() == 0 {
            return PassedOver::NoTasks;
        }

        let departed = departed_tasks(&self.episodes);
        let loads = placement.loads.iter();
        let task_counts: BTreeMap<NodeId, usize> =
            loads.map(|it| (it.node.id, it.task_count)).collect_tree();
        let latest = self.episodes.iter().rev().find_map(|episode| {
            episode
                .assigned
                .iter()
                .filter(|it| !departed.contains(&it.task.id))
                .max_by_key(|it| it.task.node_id.and_then(|node| task_counts.get(&node)))
        });
        let Some(assigned) = latest else {
            return PassedOver::Imported;
        };

        match self.quote(assigned, replay) {
            Some(quoted) => PassedOver::Decided(Box::new(quoted)),
            None => PassedOver::NotReplayed,
        }
    }

    fn quote(
        &self,
        assigned: &AssignedTask,
        replay: &mut DecisionReplay,
    ) -> Option<QuotedDecision> {
        let decision = replay.placement(assigned.task.id, assigned.at)?;
        Some(QuotedDecision {
            task: self.task_name(&assigned.task),
            hostname: decision.explanation.hostname()?.to_owned(),
            time: format_briefly(assigned.at.0),
            decision,
        })
    }

    fn task_name(&self, task: &Task) -> String {
        task.name_in(Some(&self.last().service), None)
    }
}

fn departed_tasks(episodes: &[Episode]) -> BTreeSet<TaskId> {
    let tasks = episodes.iter().flat_map(|episode| &episode.departed);
    tasks.map(|task| task.id).collect_tree()
}

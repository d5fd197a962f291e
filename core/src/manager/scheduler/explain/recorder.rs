//! Records the scheduler's decision about one task.

use std::sync::Arc;

use super::contest::{Contest, Contestant, NodeAfterBatch, PlacedBatch, TieBreak};
use super::{
    BranchReport, Explanation, FilterReport, NodeReport, PlacementVerdict, Ranked, TaskDecision,
    remedy,
};
use crate::base::collections::{BTreeMap, StableSort as _};
use crate::base::ids::{IdTexts, NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::manager::scheduler::filters::Pipeline;
use crate::manager::scheduler::placement::{BranchAsked, Keys, Observer, Placing, spreads_of};
use crate::manager::scheduler::round::no_suitable_node_text;
use crate::manager::scheduler::tree::SpreadPreference;
use crate::manager::scheduler::view::{NodeInfo, SchedulerView};
use crate::state::context::Context;
use crate::state::model::Task;

/// Observes the placement of one task.
pub(super) struct Recorder<'r> {
    task: TaskId,
    ids: &'r IdTexts,
    /// The branches visited for the current group.
    branches: Vec<BranchReport>,
    /// Indices of the branches being processed, innermost last.
    open: Vec<usize>,
    explanation: Option<Explanation>,
    /// The group of the task is done; later groups are ignored.
    is_done: bool,
    /// The time of the decision, which determines which failures are recent.
    now: SimTime,
    tie_break: TieBreak,
    /// The number of tasks that each node has got from the current group.
    dealt: BTreeMap<NodeId, u32>,
    service: Option<ServiceId>,
    contest: Option<Contest>,
}

impl<'r> Recorder<'r> {
    pub(super) fn new(task: TaskId, context: &'r Context, tie_break: TieBreak) -> Self {
        Self {
            task,
            ids: &context.ids,
            branches: Vec::new(),
            open: Vec::new(),
            explanation: None,
            is_done: false,
            now: context.now,
            tie_break,
            dealt: BTreeMap::new(),
            service: None,
            contest: None,
        }
    }

    pub(super) fn into_decision(self) -> Option<TaskDecision> {
        let mut explanation = self.explanation?;
        // How many tasks a branch took is only known after the whole group is placed.
        for (report, seen) in explanation.branches.iter_mut().zip(&self.branches) {
            report.took = seen.took;
        }

        let Some(contest) = self.contest else {
            return Some(explanation.uncontested());
        };
        Some(TaskDecision {
            explanation,
            reason: contest.reason(),
            tie: contest.node_tie(),
        })
    }

    /// Returns the contest that the chosen node has won, or `None` if the view lacks a node.
    fn build_contest(&self, placing: &Placing<'_>) -> Option<Contest> {
        let spreads = spreads_of(placing.task);
        let nodes = self.contestants(placing, &spreads)?;
        let winner = nodes.iter().position(|it| it.id == placing.node)?;
        let handed_on_from = (0..spreads.len())
            .map(|level| self.refused_share(level))
            .collect();

        Some(Contest {
            nodes,
            winner,
            spreads,
            handed_on_from,
            batch: None,
            tie_break: self.tie_break,
        })
    }

    /// Returns the state of all nodes just before the task is placed.
    fn contestants(
        &self,
        placing: &Placing<'_>,
        spreads: &[SpreadPreference],
    ) -> Option<Vec<Contestant>> {
        let view = placing.view;
        let keys = Keys::new(view, placing.task, self.now);

        let mut nodes = Vec::new();
        for (rank, id) in view.ordered_nodes().into_iter().enumerate() {
            let info = view.node(id)?;
            let failed_filter = placing.pipeline.first_failure(view, info, self.ids);
            let label_values = spreads.iter().map(|spread| spread.value(&info.node));
            nodes.push(Contestant {
                id,
                hostname: info.node.hostname().to_owned(),
                path: label_values.map(str::to_owned).collect(),
                key: keys.key(view, id, rank),
                failures: keys.failures_on(id),
                passes: failed_filter.is_none(),
                dealt_count: self.dealt.get(&id).copied().unwrap_or(0),
            });
        }
        Some(nodes)
    }

    /// If the open branch of a level is being asked for a second time, returns a branch that has
    /// caused that by taking less than its share. The scheduler then still uses its first counts.
    fn refused_share(&self, level: usize) -> Option<String> {
        let path = self.open.get(..=level)?;
        let current = path[level];

        // A branch can be asked again because of a sibling, or because its parent is.
        let mut is_repeated = false;
        let mut refusing = None;
        let mut earlier_path: Vec<&str> = Vec::new();
        for branch in &self.branches[..current] {
            earlier_path.truncate(branch.level);
            let parents = path[..level]
                .iter()
                .map(|&index| self.branches[index].value.as_str());
            if parents.eq(earlier_path.iter().copied()) {
                is_repeated |= branch.value == self.branches[current].value;
                if branch.took < branch.asked {
                    refusing.get_or_insert(&branch.value);
                }
            }
            earlier_path.push(&branch.value);
        }

        if is_repeated { refusing.cloned() } else { None }
    }

    fn matrix(
        &self,
        view: &SchedulerView,
        pipeline: &Pipeline,
        order: &[NodeId],
    ) -> Vec<NodeReport> {
        order
            .iter()
            .filter_map(|&node| view.node(node))
            .map(|info| node_report(pipeline, view, info, self.ids))
            .collect()
    }

    /// Lists the nodes that pass the filters: candidates first, then by load and rank. The rank
    /// is a node's position in `placing.ranked`, so it both breaks ties and identifies the node.
    fn ranking(&self, placing: &Placing<'_>) -> Vec<Ranked> {
        let keys = Keys::new(placing.view, placing.task, self.now);

        let mut ranking: Vec<Ranked> = Vec::new();
        for (rank, &node) in placing.ranked.iter().enumerate() {
            let Some(info) = placing.view.node(node) else {
                continue;
            };
            let failure = placing.pipeline.first_failure(placing.view, info, self.ids);
            if failure.is_some() {
                continue;
            }

            let key = keys.key(placing.view, node, rank);
            // For a task that is placed on its own, every node that passes is a candidate.
            let is_candidate = placing.is_one_off()
                || placing
                    .candidates
                    .iter()
                    .any(|candidate| candidate.rank() == key.rank());
            ranking.push(Ranked {
                node,
                hostname: info.node.hostname().to_owned(),
                failures: key.failures(),
                service_tasks: key.service_tasks(),
                active_tasks: key.active_tasks(),
                rank: key.rank(),
                is_candidate,
                is_chosen: node == placing.node,
            });
        }

        ranking.order_by_key(|node| {
            let load = (node.failures, node.service_tasks, node.active_tasks);
            (!node.is_candidate, load, node.rank)
        });
        ranking
    }
}

/// The filter results for one node.
pub(super) fn node_report(
    pipeline: &Pipeline,
    view: &SchedulerView,
    info: &NodeInfo,
    ids: &IdTexts,
) -> NodeReport {
    let findings = pipeline.findings(view, info, ids).into_iter();
    NodeReport {
        node: info.node.id,
        hostname: info.node.hostname().to_owned(),
        filters: findings
            .map(|(filter, failed)| FilterReport { filter, failed })
            .collect(),
    }
}

impl Observer for Recorder<'_> {
    fn group_begins(&mut self) {
        if self.explanation.is_some() {
            self.is_done = true;
        } else {
            self.branches.clear();
        }
    }

    fn branch_asked(&mut self, asked: &BranchAsked<'_>) {
        if self.is_done {
            return;
        }
        self.open.push(self.branches.len());
        self.branches.push(BranchReport {
            level: asked.level,
            value: asked.value.to_owned(),
            tasks: asked.tasks,
            target: asked.target,
            asked: asked.asked,
            took: 0,
            has_task: false,
        });
    }

    fn branch_took(&mut self, count: i64) {
        if let Some(branch) = self.open.pop() {
            self.branches[branch].took = count;
        }
    }

    /// Records the decision about the observed task, and counts the other tasks of its batch.
    fn placing(&mut self, placing: &Placing<'_>) {
        if placing.task.id != self.task {
            if !placing.is_one_off() {
                *self.dealt.entry(placing.node).or_default() += 1;
            }
            return;
        }

        self.service = placing.task.service_id;
        self.contest = self.build_contest(placing);
        for &branch in &self.open {
            self.branches[branch].has_task = true;
        }

        let hostname = placing
            .view
            .node(placing.node)
            .map_or("", |info| info.node.hostname());
        let verdict = PlacementVerdict::Placed {
            node: placing.node,
            hostname: hostname.to_owned(),
            turn: placing.turn,
        };
        self.explanation = Some(Explanation {
            task: self.task,
            verdict,
            matrix: self.matrix(placing.view, placing.pipeline, placing.ranked),
            ranking: self.ranking(placing),
            branches: self.branches.clone(),
            remedies: Vec::new(),
            fits_without_others: true,
        });
    }

    fn group_ends(&mut self, view: &SchedulerView, pipeline: &Pipeline) {
        let dealt = std::mem::take(&mut self.dealt);
        if !self.is_done
            && let Some(contest) = &mut self.contest
        {
            let passes = |info| pipeline.first_failure(view, info, self.ids).is_none();
            let nodes = contest.nodes.iter().map(|node| {
                let after = NodeAfterBatch {
                    task_count: view.active_tasks_of_service(self.service, node.id),
                    has_room_left: view.node(node.id).is_some_and(passes),
                };
                (node.id, after)
            });
            let other_task_count: u32 = dealt.values().sum();
            contest.batch = Some(PlacedBatch {
                size: other_task_count + 1,
                nodes: nodes.collect(),
            });
        }
    }

    fn left_over(&mut self, tasks: &[Arc<Task>], view: &SchedulerView, pipeline: &Pipeline) {
        let Some(task) = tasks.iter().find(|task| task.id == self.task) else {
            return;
        };

        let order = view.ordered_nodes();
        let err = no_suitable_node_text(&pipeline.explain());
        self.explanation = Some(Explanation {
            task: self.task,
            verdict: PlacementVerdict::Unplaced { err },
            matrix: self.matrix(view, pipeline, &order),
            ranking: Vec::new(),
            branches: self.branches.clone(),
            remedies: remedy::find(task, view, self.ids, None),
            fits_without_others: remedy::fits_without_others(task, view, self.ids, None),
        });
    }
}

//! Places one group of equal tasks.
//!
//! Upstream: `manager/scheduler/scheduler.go` scheduleTaskGroup, scheduleNTasksOnSubtree,
//! scheduleNTasksOnNodes. Followed exactly, including its quirks: a batch of tasks does not level
//! an uneven cluster, the second pass over the branches uses the counts of the first, and an inner
//! branch can take more than its share.

use std::cmp::Reverse;
use std::sync::Arc;

use super::alike::arrange_branches;
use super::filters::Pipeline;
use super::order::OrderKey;
use super::realistic::{self, NodeOrderDraw};
use super::tree::{Candidates, DecisionTree, SpreadBranch, SpreadPreference};
use super::view::SchedulerView;
use super::wishes::Wishes;
use crate::base::collections::{StableSort as _, order_hot};
use crate::base::go_map::GoMap;
use crate::base::ids::{IdTexts, NodeId, ServiceId};
use crate::base::rng::Stream;
use crate::base::time::SimTime;
use crate::state::chance::{ChoiceKind, ChoiceSubject, Chooser};
use crate::state::model::{GenericResource, Task, VolumeAttachment};

/// A placed task.
#[derive(Clone, Debug)]
pub(crate) struct PlacedTask {
    /// The task before it was placed.
    pub task: Arc<Task>,
    /// The node of the task.
    pub node: NodeId,
    /// What it gets on that node.
    pub claims: Option<Box<Claims>>,
}

/// The named resources of a placed task. Few tasks have any, so they are kept out of line.
#[derive(Clone, Debug)]
pub(crate) struct Claims {
    /// Generic resources.
    pub generic: Vec<GenericResource>,
    /// Cluster volumes.
    pub volumes: Vec<VolumeAttachment>,
}

impl Claims {
    pub(super) fn new(
        generic: Vec<GenericResource>,
        volumes: Vec<VolumeAttachment>,
    ) -> Option<Box<Self>> {
        let has_any = !generic.is_empty() || !volumes.is_empty();
        has_any.then(|| Box::new(Self { generic, volumes }))
    }
}

/// Observes how a group is placed. The default methods do nothing.
pub(crate) trait Observer {
    /// A new group is started.
    fn group_begins(&mut self) {}

    /// A branch is asked to take tasks.
    fn branch_asked(&mut self, _asked: &BranchAsked<'_>) {}

    /// The innermost branch that was asked has taken this many.
    fn branch_took(&mut self, _count: i64) {}

    /// A task is about to be placed.
    fn placing(&mut self, _placing: &Placing<'_>) {}

    /// All tasks of the group that fit have been placed.
    fn group_ends(&mut self, _view: &SchedulerView, _pipeline: &Pipeline) {}

    /// These tasks of the group fit nowhere.
    fn left_over(&mut self, _tasks: &[Arc<Task>], _view: &SchedulerView, _pipeline: &Pipeline) {}
}

/// An observer that does nothing.
#[derive(Debug)]
pub(crate) struct Unobserved;

impl Observer for Unobserved {}

/// A task that is about to be placed, and the state before that.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Placing<'p> {
    /// The task.
    pub task: &'p Task,
    /// The node that it is assigned to.
    pub node: NodeId,
    /// Why this candidate was chosen.
    pub turn: Turn,
    /// The sort keys of the candidates, in the order in which they are used. Empty for tasks placed
    /// one by one, which get the best node of all.
    pub candidates: &'p [OrderKey],
    /// The nodes, indexed by the rank in those keys.
    pub ranked: &'p [NodeId],
    /// The scheduler's view.
    pub view: &'p SchedulerView,
    /// The filters.
    pub pipeline: &'p Pipeline,
}

impl Placing<'_> {
    /// Whether the task is placed on its own, and not as part of a group.
    pub(super) const fn is_one_off(&self) -> bool {
        self.candidates.is_empty()
    }
}

/// Why a task of a group is placed on this candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[expect(clippy::enum_variant_names, reason = "traces store these names")]
pub enum Turn {
    /// The candidate is the best of all.
    Best,
    /// The previous node got a task, and now this one is better.
    NextIsBetter,
    /// The candidate got the previous task, and the next candidate is still not better.
    Stay,
    /// Every candidate has had its share; now they take turns.
    InTurn,
    /// The candidates before it have no room left.
    OthersAreFull,
}

/// A request to a branch of the spread tree.
#[derive(Clone, Copy, Debug)]
pub(crate) struct BranchAsked<'b> {
    /// 0 for the first spread preference.
    pub level: usize,
    /// The label value of the branch.
    pub value: &'b str,
    /// Tasks of the service in it when the tree was built.
    pub tasks: i64,
    /// The even share of each branch.
    pub target: i64,
    /// How many tasks it is asked to take.
    pub asked: i64,
}

/// The shared state while tasks are placed.
pub(super) struct PlacementState<'p, O> {
    pub(super) view: &'p mut SchedulerView,
    pub(super) node_map: Option<&'p GoMap>,
    pub(super) ids: &'p IdTexts,
    pub(super) chooser: Chooser<'p>,
    pub(super) ties: &'p mut Stream,
    pub(super) now: SimTime,
    pub(super) observer: &'p mut O,
    /// The services with tasks left that no branch was asked to take.
    pub(super) unconverged: Vec<ServiceId>,
}

/// The result of placing a group.
pub(super) struct GroupOutcome {
    pub(super) placed: Vec<PlacedTask>,
    pub(super) left_over: Vec<Arc<Task>>,
    /// The filters with their counters, for the error text of the remaining tasks.
    pub(super) pipeline: Pipeline,
}

impl<O: Observer> PlacementState<'_, O> {
    /// Places as many tasks of a group as possible, in the given order, and counts them in the
    /// view. The group must not be empty, and its tasks have to be equal for all filters.
    pub(super) fn place_group(&mut self, members: Vec<Arc<Task>>) -> GroupOutcome {
        self.observer.group_begins();
        let mut pipeline = Pipeline::new(&members[0]);
        let spreads = spreads_of(&members[0]);
        let service = members[0].service_id;

        // The order of the nodes breaks ties. A list of choices may wish tasks on certain nodes.
        let mut ranked = self.ranked_nodes(&members);
        let mut wishes = Wishes::new(self.chooser.chance, self.view, &ranked, &members);
        if let Some(wishes) = &wishes {
            self.rank_by_wishes(&mut ranked, wishes, service, &spreads, &pipeline);
        }

        if !self.chooser.chance.has_met_tie && !self.chooser.chance.is_explored() {
            self.chooser.chance.has_met_tie = self.has_tie(&members, &ranked, &pipeline);
        }

        let tree = self.build_tree(&members, &spreads, &ranked, &mut pipeline, wishes.as_mut());
        let wanted = i64::try_from(members.len()).unwrap_or(i64::MAX);
        let capacity = members.len();
        let mut descent = Descent {
            placement: self,
            service,
            tree,
            ranked,
            pipeline,
            members: members.into_iter(),
            wishes,
            placed: Vec::with_capacity(capacity),
        };
        descent.place_on_subtree(DecisionTree::ROOT, 0, wanted);

        let PlacementState { observer, view, .. } = descent.placement;
        observer.group_ends(view, &descent.pipeline);
        GroupOutcome {
            left_over: descent.members.collect(),
            placed: descent.placed,
            pipeline: descent.pipeline,
        }
    }

    /// Whether a node that can get one of the `members` is as good as another.
    fn has_tie(&self, members: &[Arc<Task>], nodes: &[NodeId], pipeline: &Pipeline) -> bool {
        let keys = Keys::new(self.view, &members[0], self.now);
        let passes = |&&node: &&NodeId| {
            let info = self.view.node(node);
            info.is_some_and(|it| pipeline.first_failure(self.view, it, self.ids).is_none())
        };
        let passing = nodes.iter().filter(passes);

        let mut best: Vec<OrderKey> = passing.map(|&it| keys.key(self.view, it, 0)).collect();
        best.order();
        best.truncate(members.len() + 1);
        best.windows(2).any(|pair| pair[0] == pair[1])
    }

    /// Reorders the nodes so that ties go to those that a list of choices wishes for the group.
    fn rank_by_wishes(
        &self,
        ranked: &mut [NodeId],
        wishes: &Wishes,
        service: Option<ServiceId>,
        spreads: &[SpreadPreference],
        pipeline: &Pipeline,
    ) {
        wishes.rank(ranked, |node| {
            let info = self.view.node(node)?;
            if pipeline.first_failure(self.view, info, self.ids).is_some() {
                return None;
            }
            let leaf: Vec<&str> = spreads.iter().map(|it| it.value(&info.node)).collect();
            Some((leaf, self.view.active_tasks_of_service(service, node)))
        });
    }

    /// The nodes in the order that stands for upstream's iteration over a Go map. The order is for
    /// the group of `members`, or for all one-off tasks if that is empty.
    pub(super) fn ranked_nodes(&mut self, members: &[Arc<Task>]) -> Vec<NodeId> {
        let service = members.first().and_then(|it| it.service_id);
        let mut ranked = self.view.order().to_vec();
        if self.chooser.chance.is_explored() {
            self.arrange_nodes(&mut ranked, members);
        }

        // There is only a map of nodes if ties are realistic.
        let realistic_draw = self.node_map.map(|map| NodeOrderDraw {
            map,
            view: &*self.view,
            ids: self.ids,
            now: self.now,
            members,
            listed: ranked.clone(),
        });
        self.chooser.order(
            ChoiceKind::NodeOrder,
            ChoiceSubject::Service(service),
            &mut ranked,
            &mut |order| match &realistic_draw {
                Some(draw) => draw.order(self.ties, order),
                None => self.ties.shuffle(order),
            },
            &|store, &node| ChoiceSubject::Node(node).name(store),
        );
        ranked
    }

    /// Sorts the nodes into the leaves of a spread tree, each of which keeps its best candidates.
    fn build_tree(
        &mut self,
        members: &[Arc<Task>],
        spreads: &[SpreadPreference],
        ranked: &[NodeId],
        pipeline: &mut Pipeline,
        mut wishes: Option<&mut Wishes>,
    ) -> DecisionTree {
        let keys = Keys::new(self.view, &members[0], self.now);
        let mut tree = DecisionTree::new();
        for (rank, &node) in ranked.iter().enumerate() {
            let Some(info) = self.view.node(node) else {
                continue;
            };
            let key = keys.key(self.view, node, rank);
            let leaf = tree.descend(&info.node, spreads, key.service_tasks());
            if let Some(wishes) = &mut wishes {
                wishes.note_leaf(node, leaf);
            }
            let passes = || pipeline.process(self.view, info, self.ids);
            tree.offer(leaf, key, members.len(), passes);
        }
        tree
    }
}

/// The supported spread preferences of a task.
pub(super) fn spreads_of(task: &Task) -> Vec<SpreadPreference> {
    SpreadPreference::all_of(&task.spec)
}

/// Computes the sort keys of nodes for one kind of task.
pub(super) struct Keys {
    service: Option<ServiceId>,
    /// Recent failures by node; only nodes that have any.
    failures: Vec<(NodeId, u32)>,
}

impl Keys {
    pub(super) fn new(view: &SchedulerView, task: &Task, now: SimTime) -> Self {
        let version = task.spec_version.map_or(0, |version| version.index);
        let failures = view
            .recent_failures((task.service_id, version), now)
            .collect();
        Self {
            service: task.service_id,
            failures,
        }
    }

    #[inline]
    pub(super) fn failures_on(&self, node: NodeId) -> u32 {
        let Ok(index) = self.failures.binary_search_by_key(&node, |&(node, _)| node) else {
            return 0;
        };
        let (_, count) = self.failures[index];
        count
    }

    #[inline]
    pub(super) fn key(&self, view: &SchedulerView, node: NodeId, rank: usize) -> OrderKey {
        let failures = self.failures_on(node);
        let service_tasks = view.active_tasks_of_service(self.service, node);
        let active_tasks = view.node(node).map_or(0, |info| info.active_tasks);
        let rank = u32::try_from(rank).expect("fewer than 2^32 nodes");
        OrderKey::new(failures, service_tasks, active_tasks, rank)
    }
}

/// Walks down the tree and assigns the tasks of a group.
struct Descent<'d, 'p, O> {
    placement: &'d mut PlacementState<'p, O>,
    service: Option<ServiceId>,
    tree: DecisionTree,
    ranked: Vec<NodeId>,
    pipeline: Pipeline,
    members: std::vec::IntoIter<Arc<Task>>,
    /// The nodes that the list of choices gives to these tasks.
    wishes: Option<Wishes>,
    placed: Vec<PlacedTask>,
}

impl<O: Observer> Descent<'_, '_, O> {
    /// Distributes `wanted` tasks over the branches of a vertex as evenly as the counts from the
    /// building of the tree allow. Returns how many were placed, which can be more than wanted.
    fn place_on_subtree(&mut self, vertex: usize, level: usize, wanted: i64) -> i64 {
        if self.tree.vertices[vertex].branches.is_empty() {
            return self.place_on_leaf(vertex, wanted);
        }

        let branches = self.tree.branches_of(vertex);
        let mut has_room = vec![true; branches.len()];
        let mut usable_count = i64::try_from(branches.len()).unwrap_or(i64::MAX);
        let mut tasks_in_usable_branches = self.tree.vertices[vertex].tasks;
        let mut placed = 0;

        // Each pass shares out the remaining tasks among the branches that still have room.
        while placed != wanted && usable_count > 0 {
            let mut share =
                EvenShare::new(tasks_in_usable_branches + wanted - placed, usable_count);
            let mut has_asked_branch = false;
            for index in self.visit_order(&branches, &has_room, share) {
                let branch = &branches[index];
                let tasks = self.tree.vertices[branch.vertex].tasks;
                let Some(asked) = share.missing_from(tasks) else {
                    continue;
                };

                let took = self.ask_branch(branch, level, share.target, asked);
                if took < asked {
                    has_room[index] = false;
                    usable_count -= 1;
                    tasks_in_usable_branches -= tasks;
                } else if share.remainder > 0 {
                    share.remainder -= 1;
                }
                placed += took;
                has_asked_branch = true;
            }

            // A pass that asks no branch would be repeated forever.
            if !has_asked_branch {
                // Some engines do hang here, which the scheduler notes as an incident.
                if let Some(service) = self.service {
                    self.placement.unconverged.push(service);
                }
                break;
            }
        }
        placed
    }

    /// Chooses the order of one pass over the branches that have room, as indices into `branches`.
    /// A search, the seed or a chosen order, and wishes for nodes apply in turn; the last one takes
    /// precedence.
    fn visit_order(
        &mut self,
        branches: &[SpreadBranch],
        has_room: &[bool],
        share: EvenShare,
    ) -> Vec<usize> {
        let mut visits: Vec<usize> = (0..branches.len()).filter(|&i| has_room[i]).collect();
        let PlacementState { chooser, .. } = &mut *self.placement;
        if chooser.chance.is_explored() {
            arrange_branches(chooser, &self.tree, branches, &mut visits, share.remainder);
        }

        self.order_by_seed_or_choice(&mut visits, branches);
        self.put_wished_first(&mut visits, branches, share);
        visits
    }

    /// Applies the order of branches that the user has chosen, or else a drawn one.
    fn order_by_seed_or_choice(&mut self, visits: &mut [usize], branches: &[SpreadBranch]) {
        let PlacementState {
            chooser,
            ties,
            node_map,
            ..
        } = &mut *self.placement;

        // `order` only calls `draw` if ties are seeded. With realistic ties, for which there is a
        // map of nodes, the draw has the odds of a Go map.
        let realistic_visits = node_map.is_some().then(|| visits.to_vec());
        let mut draw = |order: &mut [usize]| match &realistic_visits {
            Some(listed) => realistic::branch_order(ties, branches, listed, order),
            None => ties.shuffle(order),
        };
        chooser.order(
            ChoiceKind::BranchOrder,
            ChoiceSubject::Service(self.service),
            visits,
            &mut draw,
            // A list of choices names a branch by its label value.
            &|_, &index| branches[index].value.to_string(),
        );
    }

    /// Moves the branches that are wished more than their share to the front, where they get the
    /// remainder.
    fn put_wished_first(&self, visits: &mut [usize], branches: &[SpreadBranch], share: EvenShare) {
        if let Some(wishes) = &self.wishes {
            visits.order_by_key(|&index| {
                let vertex = branches[index].vertex;
                let missing = share.target - self.tree.vertices[vertex].tasks;
                Reverse(wishes.below(&self.tree, vertex) - missing)
            });
        }
    }

    /// Asks a branch to take some tasks, and tells the observer. Returns how many it took.
    fn ask_branch(&mut self, branch: &SpreadBranch, level: usize, target: i64, asked: i64) -> i64 {
        self.placement.observer.branch_asked(&BranchAsked {
            level,
            value: &branch.value,
            tasks: self.tree.vertices[branch.vertex].tasks,
            target,
            asked,
        });
        let took = self.place_on_subtree(branch.vertex, level + 1, asked);
        self.placement.observer.branch_took(took);
        took
    }

    /// Places up to `wanted` tasks in a leaf, and keeps its candidates for the next visit.
    fn place_on_leaf(&mut self, leaf: usize, wanted: i64) -> i64 {
        let mut candidates = self.ordered_candidates(leaf);
        let placed = if candidates.is_empty() {
            0
        } else {
            self.place_on_nodes(leaf, &mut candidates, wanted)
        };
        self.tree.vertices[leaf].candidates = Candidates::Ordered(candidates);
        placed
    }

    /// The candidates of a leaf, best first. On later visits, those that no longer pass are removed
    /// for good and the rest are sorted again.
    fn ordered_candidates(&mut self, leaf: usize) -> Vec<OrderKey> {
        let mut keys = match std::mem::take(&mut self.tree.vertices[leaf].candidates) {
            Candidates::Few(keys) => keys,
            Candidates::Heap(heap) => heap.into_vec(),
            Candidates::Ordered(mut keys) => {
                self.remove_failing(&mut keys);
                keys
            }
        };
        order_hot(&mut keys);
        keys
    }

    /// Removes the candidates that no longer pass. As upstream, a removed one is replaced by the
    /// last one: the order of checks affects the failure counters.
    fn remove_failing(&mut self, keys: &mut Vec<OrderKey>) {
        let mut index = 0;
        while index < keys.len() {
            if self.passes(keys[index]) {
                index += 1;
            } else {
                keys.swap_remove(index);
            }
        }
    }

    #[inline]
    fn passes(&mut self, key: OrderKey) -> bool {
        let node = self.ranked[key.rank() as usize];
        let view = &*self.placement.view;
        let info = view.node(node);
        info.is_some_and(|info| self.pipeline.process_again(view, info, self.placement.ids))
    }

    /// Places up to `wanted` tasks on the candidates of a leaf, and updates their keys. Returns how
    /// many were placed.
    fn place_on_nodes(&mut self, leaf: usize, nodes: &mut [OrderKey], wanted: i64) -> i64 {
        let mut cursor = CandidateCursor::new(nodes.len());
        let mut placed = 0;
        while let Some(task) = self.next_member(nodes[cursor.position]) {
            let key = nodes[cursor.position];
            let is_wanted = task.is_wanted();
            self.assign(task, key, cursor.turn, nodes);
            if let Some(wishes) = &mut self.wishes {
                wishes.note_placed(leaf);
            }
            // A task that should be removed does not count on its node.
            if is_wanted {
                nodes[cursor.position] = key.with_one_more();
            }

            placed += 1;
            if placed == wanted {
                break;
            }

            cursor.advance(nodes);
            if !cursor.skip_full(|position| self.passes(nodes[position])) {
                break;
            }
        }
        placed
    }

    /// The next task for a candidate's node.
    #[inline]
    fn next_member(&mut self, key: OrderKey) -> Option<Arc<Task>> {
        if let Some(wishes) = &mut self.wishes {
            wishes.bring_forward(
                self.ranked[key.rank() as usize],
                self.members.as_mut_slice(),
            );
        }
        self.members.next()
    }

    #[inline]
    fn assign(&mut self, task: Arc<Task>, key: OrderKey, turn: Turn, candidates: &[OrderKey]) {
        let node = self.ranked[key.rank() as usize];
        let placement = &mut *self.placement;
        placement.observer.placing(&Placing {
            task: &task,
            node,
            turn,
            candidates,
            ranked: &self.ranked,
            view: placement.view,
            pipeline: &self.pipeline,
        });
        self.placed.push(place_task(placement.view, task, node));
    }
}

/// An even distribution of tasks over branches.
#[derive(Clone, Copy)]
struct EvenShare {
    /// The number of tasks that each branch should have.
    target: i64,
    /// The number of branches that should have one more.
    remainder: i64,
}

impl EvenShare {
    fn new(task_count: i64, branch_count: i64) -> Self {
        Self {
            target: task_count / branch_count,
            remainder: task_count % branch_count,
        }
    }

    /// How many more tasks the next branch should get if it has `tasks`. None if it has enough.
    fn missing_from(self, tasks: i64) -> Option<i64> {
        let goal = if self.remainder > 0 {
            self.target + 1
        } else {
            self.target
        };
        (tasks < goal).then_some(goal - tasks)
    }
}

/// Points to the candidate of a leaf that gets the next task. The first pass stays on a node until
/// the next one is strictly better; after that, nodes take turns.
struct CandidateCursor {
    position: usize,
    /// Why the cursor is at this position.
    turn: Turn,
    is_first_pass: bool,
    /// By position: the candidate has failed a filter, and is not checked again.
    is_full: Vec<bool>,
}

impl CandidateCursor {
    fn new(candidate_count: usize) -> Self {
        Self {
            position: 0,
            turn: Turn::Best,
            is_first_pass: true,
            is_full: vec![false; candidate_count],
        }
    }

    /// Moves on, or stays, after the current candidate has got a task.
    #[inline]
    fn advance(&mut self, nodes: &[OrderKey]) {
        let next = self.position + 1;
        if !self.is_first_pass || next == nodes.len() {
            self.step(Turn::InTurn);
        } else if nodes[next].is_better_than(nodes[self.position]) {
            self.step(Turn::NextIsBetter);
        } else {
            self.turn = Turn::Stay;
        }
    }

    /// Moves to the first candidate from here on that `passes`. False if there is none.
    #[inline]
    fn skip_full(&mut self, mut passes: impl FnMut(usize) -> bool) -> bool {
        for _ in 0..self.is_full.len() {
            if !self.is_full[self.position] && passes(self.position) {
                return true;
            }
            self.is_full[self.position] = true;
            self.step(Turn::OthersAreFull);
        }
        false
    }

    /// Moves to the next candidate. Going past the last one ends the first pass.
    #[inline]
    fn step(&mut self, turn: Turn) {
        self.turn = turn;
        self.position += 1;
        if self.position == self.is_full.len() {
            self.position = 0;
            self.is_first_pass = false;
        }
    }
}

/// Applies a placement to the view.
pub(super) fn place_task(view: &mut SchedulerView, task: Arc<Task>, node: NodeId) -> PlacedTask {
    let volumes = choose_volumes(view, &task, node);
    let generic = view.add_task(node, &task).unwrap_or_default();
    PlacedTask {
        task,
        node,
        claims: Claims::new(generic, volumes),
    }
}

/// Chooses volumes for a placed task. As upstream, it gets none if one is unavailable.
fn choose_volumes(view: &mut SchedulerView, task: &Task, node: NodeId) -> Vec<VolumeAttachment> {
    if view.volumes().is_empty() {
        return Vec::new();
    }

    let Some(info) = view.node(node) else {
        return Vec::new();
    };
    let chosen = view.volumes().choose(task, &info.node).unwrap_or_default();
    if !chosen.is_empty() {
        let mut user = task.clone();
        user.volumes.clone_from(&chosen);
        view.volumes_mut().reserve(&user, node);
    }
    chosen
}

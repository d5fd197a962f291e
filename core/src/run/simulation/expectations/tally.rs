//! Counts the tasks for a claim about placement, and keeps the counts up to date at the cost of
//! what has changed.
//!
//! Tasks add up to nodes, nodes to groups, and groups to a summary. To change one of them, its part
//! is taken out of the next sum and then put back.

use std::sync::Arc;

use super::claims::ClaimReport;
use super::load;
use super::selection::SelectedObjects;
use super::serving::ServingCount;
use super::sums::{SumChange, TaskFact, TaskShare, TaskSums};
use crate::base::collections::{BTreeMap, FlatMap, FlatSet};
use crate::base::ids::{IdTexts, NodeId, ServiceId, TaskId};
use crate::run::scenario::PlacementClaim;
use crate::run::simulation::stage::Stage;
use crate::state::context::ChangedObjects;
use crate::state::model::{Node, Task, TaskState};
use crate::state::store::Store;

/// The counts that decide a claim about placement.
#[derive(Clone, Debug)]
pub(super) struct PlacementTally {
    pub(super) claim: Arc<PlacementClaim>,
    pub(super) services: SelectedObjects<ServiceId>,
    pub(super) selected_nodes: SelectedObjects<NodeId>,
    /// The services of `together_with` and `apart_from`, if they exist.
    pub(super) others: [Option<ServiceId>; 2],
    /// The position of the claim among those with `stays`.
    pub(super) home_index: Option<usize>,
    /// The constraints of each selected service, if groups count that could take a task.
    constraints: FlatMap<ServiceId, Vec<String>>,
    /// The services that have each list of constraints. One of them stands for all.
    constrained: FlatMap<Vec<String>, FlatSet<ServiceId>>,
    tasks: BTreeMap<TaskId, TaskShare>,
    /// The tasks without a node are under `None`.
    pub(super) nodes: FlatMap<Option<NodeId>, NodeTally>,
    /// The positions in `groups`, by hostname or by value of the label.
    group_indexes: BTreeMap<String, usize>,
    groups: Vec<GroupTally>,
    pub(super) summary: GroupSummary,
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct NodeTally {
    pub(super) sums: TaskSums,
    /// CPU and memory.
    pub(super) reserved: [i128; 2],
    /// None for a node without the label, and for one that was removed.
    group: Option<usize>,
    is_selected: bool,
    /// Whether the node is selected, and could take a task of a selected service.
    is_eligible: bool,
}

/// A node, or the nodes with one value of the label.
#[derive(Clone, Debug, Default)]
pub(super) struct GroupTally {
    pub(super) sums: TaskSums,
    eligible_count: u64,
    /// For a claim about each node: the selected nodes with this hostname, and whether each is
    /// within the limits. A machine that left and rejoined has several nodes, and the newest one
    /// counts.
    pub(super) members: FlatMap<NodeId, bool>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct GroupSummary {
    /// The tasks in all groups, and in none.
    pub(super) total: TaskSums,
    pub(super) grouped_node_count: u64,
    /// The groups that have a task.
    pub(super) places: ServingCount,
    /// For each number of healthy tasks, how many of the groups that count have it.
    pub(super) sizes: FlatMap<u64, u64>,
    /// The groups that break what the claim asks of each.
    pub(super) broken_count: u64,
}

impl GroupTally {
    /// Whether the group has a task or could take one.
    pub(super) const fn counts(&self) -> bool {
        self.sums.count(TaskFact::Healthy) > 0 || self.eligible_count > 0
    }

    fn is_broken(&self, claim: &PlacementClaim) -> bool {
        let has = |fact| self.sums.count(fact) > 0;
        self.counts() && (claim.serving).is_some_and(|it| !self.sums.serving().meets(it))
            || has(TaskFact::NeedsCompany) && !has(TaskFact::Companion)
            || has(TaskFact::NeedsDistance) && has(TaskFact::Rival)
            || self.members.values().next_back() == Some(&false)
    }
}

impl GroupSummary {
    fn change(&mut self, how: SumChange, group: &GroupTally, claim: &PlacementClaim) {
        let ServingCount { available, healthy } = group.sums.serving();
        how.apply(&mut self.places.available, available.min(1));
        how.apply(&mut self.places.healthy, healthy.min(1));
        how.apply(&mut self.broken_count, group.is_broken(claim).into());
        if group.counts() {
            let count = self.sizes.entry(healthy).or_default();
            how.apply(count, 1);
            if *count == 0 {
                self.sizes.remove(&healthy);
            }
        }
    }
}

impl PlacementTally {
    /// Counts all that a claim is about.
    pub(super) fn new(stage: &Stage, claim: Arc<PlacementClaim>) -> Self {
        let store = &stage.swarm.kernel.store;
        let mut tally = Self {
            services: SelectedObjects::new(claim.service_terms()),
            selected_nodes: SelectedObjects::new(claim.node_terms()),
            others: other_services(store, &claim),
            home_index: stage.homes.index_of(&claim),
            constraints: FlatMap::new(),
            constrained: FlatMap::new(),
            tasks: BTreeMap::new(),
            nodes: FlatMap::new(),
            group_indexes: BTreeMap::new(),
            groups: Vec::new(),
            summary: GroupSummary::default(),
            claim,
        };
        for service in tally.claim.selected_services(store) {
            tally.observe_service(store, service.id);
        }
        for node in store.nodes() {
            tally.observe_node(stage, node.id);
        }
        let tasks: Vec<TaskId> = if tally.claim.each_node.is_some() {
            store.tasks().map(|it| it.id).collect()
        } else {
            let services = (tally.services.ids()).chain(tally.others.into_iter().flatten());
            let tasks = services.flat_map(|it| store.tasks_of_service(it));
            tasks.map(|it| it.id).collect()
        };
        for task in tasks {
            tally.observe_task(stage, task);
        }
        tally
    }

    /// Counts again what has changed.
    pub(super) fn update(&mut self, stage: &Stage, changed: &ChangedObjects) {
        let store = &stage.swarm.kernel.store;
        let (mut has_new_constraints, mut recounted) = (false, Vec::new());
        for &service in &changed.services {
            let was_selected = self.services.contains(service);
            has_new_constraints |= self.observe_service(store, service);
            recounted.extend((was_selected != self.services.contains(service)).then_some(service));
        }
        let before = std::mem::replace(&mut self.others, other_services(store, &self.claim));
        if before != self.others {
            recounted.extend(before.into_iter().chain(self.others).flatten());
        }
        let all = has_new_constraints.then(|| store.nodes().map(|it| it.id));
        for node in (changed.nodes.iter().copied()).chain(all.into_iter().flatten()) {
            self.observe_node(stage, node);
        }
        let more = recounted.iter().flat_map(|&it| store.tasks_of_service(it));
        for task in changed.tasks.iter().copied().chain(more.map(|it| it.id)) {
            self.observe_task(stage, task);
        }
    }

    /// Returns the groups in the order of their names.
    pub(super) fn groups(&self) -> impl Iterator<Item = (&str, &GroupTally)> {
        let all = self.group_indexes.iter();
        all.map(|(name, &index)| (name.as_str(), &self.groups[index]))
    }

    /// Returns the tasks of a service on the selected nodes of which a fact is true.
    pub(super) fn tasks_with<'s>(
        &self,
        store: &'s Store,
        service: ServiceId,
        fact: TaskFact,
    ) -> impl Iterator<Item = &'s Arc<Task>> {
        store.tasks_of_service(service).filter(move |task| {
            let share = self.tasks.get(&task.id);
            share.is_some_and(|it| it.has(fact) && self.covers(it.node))
        })
    }

    fn covers(&self, node: Option<NodeId>) -> bool {
        self.claim.nodes.is_none() || node.is_some_and(|it| self.selected_nodes.contains(it))
    }

    /// Notes whether a service is selected. Returns whether other nodes may be eligible now.
    fn observe_service(&mut self, store: &Store, id: ServiceId) -> bool {
        let service = store.service(id);
        let terms = service.map(|it| self.services.index.terms_of_service(it));
        self.services.set(id, terms.unwrap_or_default());
        let new = service
            .filter(|_| self.services.contains(id) && self.claim.counts_empty_groups())
            .map(|it| &it.spec.task.placement.constraints);
        if new == self.constraints.get(&id) {
            return false;
        }
        let mut has_changed = false;
        if let Some(old) = self.constraints.remove(&id)
            && let Some(users) = self.constrained.get_mut(&old)
        {
            users.remove(&id);
            if users.is_empty() {
                has_changed = self.constrained.remove(&old).is_some();
            }
        }
        if let Some(new) = new {
            has_changed |= !self.constrained.contains_key(new);
            self.constrained.entry(new.clone()).or_default().insert(id);
            self.constraints.insert(id, new.clone());
        }
        has_changed
    }

    fn observe_node(&mut self, stage: &Stage, id: NodeId) {
        let (swarm, store) = (&stage.swarm, &stage.swarm.kernel.store);
        let node = store.node(id);
        let terms = node.map(|it| self.selected_nodes.index.terms_of_node(it));
        self.selected_nodes.set(id, terms.unwrap_or_default());
        let group = node.and_then(|it| self.group_of(it, &swarm.kernel.ids));
        let is_eligible = node.filter(|_| self.covers(Some(id))).is_some_and(|node| {
            let mut services =
                (self.constrained.values()).filter_map(|it| store.service(*it.first()?));
            services.any(|it| swarm.is_eligible(node, it))
        });
        self.change_node(stage, Some(id), &|it| {
            (it.group, it.is_eligible) = (group, is_eligible);
        });
    }

    /// Returns the position of a node's group. A node without the label is in no group.
    fn group_of(&mut self, node: &Node, ids: &IdTexts) -> Option<usize> {
        let name = &*self.claim.grouping().group_of(node, ids)?;
        if !self.group_indexes.contains_key(name) {
            self.group_indexes
                .insert(name.to_owned(), self.groups.len());
            self.groups.push(GroupTally::default());
        }
        self.group_indexes.get(name).copied()
    }

    fn observe_task(&mut self, stage: &Stage, id: TaskId) {
        let task = stage.swarm.kernel.store.task(id);
        let new = (task.map(|it| self.share_of(stage, it))).filter(|it| !it.is_empty());
        let old = match new {
            Some(new) => self.tasks.insert(id, new),
            None => self.tasks.remove(&id),
        };
        if old == new {
            return;
        }
        for (share, how, sign) in [(old, SumChange::Remove, -1), (new, SumChange::Add, 1)] {
            let Some(share) = share else { continue };
            self.change_node(stage, share.node, &|node| {
                node.sums.change(how, &TaskSums::of(&share));
                for (sum, amount) in node.reserved.iter_mut().zip(share.reserved) {
                    *sum += sign * i128::from(amount);
                }
            });
        }
    }

    fn share_of(&self, stage: &Stage, task: &Task) -> TaskShare {
        let (claim, state) = (&self.claim, task.status.state);
        let mut share = TaskShare::default();
        share.node = task.node_id;
        if claim.each_node.is_some() {
            share.set(TaskFact::Running, state == TaskState::Running);
            // A pending task of a global service has a node, but no room on it yet.
            if (TaskState::Assigned..=TaskState::Running).contains(&state) {
                let reserved = &task.spec.resources.reservations;
                share.reserved = [reserved.cpu_nano, reserved.memory_bytes];
            }
            return share;
        }
        let is_own = task.service_id.is_some_and(|it| self.services.contains(it));
        let is_other = self.others.map(|it| it.is_some() && it == task.service_id);
        if !is_own && is_other == [false; 2] {
            return share;
        }
        let mut serving = ServingCount::default();
        serving.add(&stage.swarm, stage.serving_rule, task);
        let is_healthy = serving.healthy > 0;
        share.set(TaskFact::Companion, is_healthy && is_other[0]);
        share.set(TaskFact::Rival, is_healthy && is_other[1]);
        if is_own {
            let is_desired = task.desired_state <= TaskState::Running;
            share.set(TaskFact::Running, state == TaskState::Running);
            share.set(TaskFact::Desired, is_desired);
            share.set(TaskFact::Pending, is_desired && state <= TaskState::Pending);
            share.set(TaskFact::Healthy, is_healthy);
            share.set(TaskFact::Available, serving.available > 0);
            let moved = (self.home_index).and_then(|it| stage.homes.moved(&stage.swarm, it, task));
            share.set(TaskFact::Moved, moved.is_some());
            // A selector such as `*` matches the other service too, which is not compared with
            // itself.
            let [company, distance] =
                is_other.map(|it| is_healthy && !(it && claim.services.is_some()));
            share.set(
                TaskFact::NeedsCompany,
                company && claim.together_with.is_some(),
            );
            share.set(TaskFact::NeedsDistance, distance);
        }
        share
    }

    fn change_node(&mut self, stage: &Stage, id: Option<NodeId>, edit: &dyn Fn(&mut NodeTally)) {
        let is_selected = self.covers(id);
        let node = self.nodes.entry(id).or_default();
        let old = *node;
        node.is_selected = is_selected;
        edit(node);
        let new = *node;
        for (node, how) in [(old, SumChange::Remove), (new, SumChange::Add)] {
            let sums = if node.is_selected {
                node.sums
            } else {
                node.sums.of_other_services()
            };
            self.summary.total.change(how, &sums);
            let (Some(id), Some(index)) = (id, node.group) else {
                continue;
            };
            how.apply(&mut self.summary.grouped_node_count, 1);
            let is_member =
                matches!(how, SumChange::Add) && is_selected && self.claim.each_node.is_some();
            let is_within =
                is_member.then(|| load::look(&stage.swarm, self, id, ClaimReport::default()).holds);
            let group = &mut self.groups[index];
            self.summary.change(SumChange::Remove, group, &self.claim);
            group.sums.change(how, &sums);
            how.apply(&mut group.eligible_count, node.is_eligible.into());
            match is_within {
                Some(is_within) => group.members.insert(id, is_within),
                None => group.members.remove(&id),
            };
            self.summary.change(SumChange::Add, group, &self.claim);
        }
    }
}

fn other_services(store: &Store, claim: &PlacementClaim) -> [Option<ServiceId>; 2] {
    [&claim.together_with, &claim.apart_from]
        .map(|name| Some(store.service_by_name(name.as_ref()?)?.id))
}

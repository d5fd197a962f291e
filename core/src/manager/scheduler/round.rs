//! Decides about all tasks that wait for a node: first group by group, then the one-off tasks.
//!
//! Upstream: `manager/scheduler/scheduler.go` tick, noSuitableNode. A group has the tasks of one
//! version of a service. A one-off task has no spec version, so it belongs to no group.

use std::sync::Arc;

use super::Scheduler;
use super::decisions::SchedulingDecision;
use super::filters::PipelineFailure;
use super::one_off::OneOffs;
use super::placement::{Observer, PlacementState, spreads_of};
use super::queue::TaskQueue;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::ids::{IdTexts, ServiceId, TaskId};
use crate::base::rng::Stream;
use crate::state::chance::{ChoiceKind, ChoiceSubject, Chooser};
use crate::state::model::{Task, TaskState};
use crate::state::store::Store;

/// What a round has decided.
pub(super) struct RoundDecisions {
    pub(super) decisions: Vec<SchedulingDecision>,
    /// The services with tasks left that no branch of their spread tree was asked to take.
    pub(super) unconverged: Vec<ServiceId>,
    /// The tasks that should run and have no node, and that were not put back into the queue.
    pub(super) forgotten: Vec<TaskId>,
}

/// The tasks that a round has taken from the queue.
struct UnassignedTasks {
    /// By service and spec version. No group is empty.
    groups: Vec<Vec<Arc<Task>>>,
    /// By age.
    one_offs: Vec<Arc<Task>>,
}

impl Scheduler {
    /// Decides about all waiting tasks. Placements are applied to the view, but nothing is written
    /// to the store.
    pub(super) fn decide<'p>(
        &'p mut self,
        chooser: Chooser<'p>,
        ties: &'p mut Stream,
        ids: &'p IdTexts,
        observer: &'p mut impl Observer,
    ) -> RoundDecisions {
        let tasks = self.drain_queue();
        let round = SchedulingRound {
            placement: PlacementState {
                view: &mut self.view,
                node_map: self.node_map.as_ref(),
                ids,
                now: chooser.now,
                chooser,
                ties,
                observer,
                unconverged: Vec::new(),
            },
            queue: &mut self.queue,
            decisions: Vec::with_capacity(tasks.one_offs.len()),
            forgotten: Vec::new(),
        };
        round.run(tasks)
    }

    fn drain_queue(&mut self) -> UnassignedTasks {
        let mut groups: FlatMap<(Option<ServiceId>, u64), Vec<Arc<Task>>> = FlatMap::new();
        let mut one_offs = Vec::new();
        for id in self.queue.take() {
            let Some(task) = self.view.known_task(id) else {
                continue;
            };
            if task.node_id.is_some() {
                continue;
            }
            match task.spec_version {
                Some(version) => {
                    let key = (task.service_id, version.index);
                    groups.entry(key).or_default().push(Arc::clone(task));
                }
                None => one_offs.push(Arc::clone(task)),
            }
        }

        UnassignedTasks {
            groups: groups.into_values().collect(),
            one_offs,
        }
    }
}

/// A round in progress.
struct SchedulingRound<'p, O> {
    placement: PlacementState<'p, O>,
    /// Gets back the tasks that the next round should try again.
    queue: &'p mut TaskQueue,
    decisions: Vec<SchedulingDecision>,
    forgotten: Vec<TaskId>,
}

impl<O: Observer> SchedulingRound<'_, O> {
    fn run(mut self, mut tasks: UnassignedTasks) -> RoundDecisions {
        self.order_groups(&mut tasks.groups);
        self.order_tasks(&mut tasks.one_offs, ChoiceSubject::Swarm);

        for mut group in tasks.groups {
            self.order_members(&mut group);
            self.decide_group(group);
        }
        self.decide_one_offs(tasks.one_offs);

        if self.placement.chooser.chance.is_explored() {
            self.placement.note_decisions(&self.decisions);
        }
        RoundDecisions {
            decisions: self.decisions,
            forgotten: self.forgotten,
            unconverged: self.placement.unconverged,
        }
    }

    /// Chooses the order of the groups, which upstream takes from a map.
    fn order_groups(&mut self, groups: &mut [Vec<Arc<Task>>]) {
        let service_name = |store: &Store, group: &Vec<Arc<Task>>| {
            ChoiceSubject::Service(group[0].service_id).name(store)
        };

        let placement = &mut self.placement;
        if placement.chooser.chance.is_explored() {
            placement.arrange_groups(groups, &service_name);
        } else {
            placement.chooser.shuffle(
                ChoiceKind::ServiceOrder,
                ChoiceSubject::Swarm,
                groups,
                placement.ties,
                &service_name,
            );
        }
    }

    /// Chooses the order of the tasks in a group. Without a seed, the default is by slot.
    fn order_members(&mut self, group: &mut Vec<Arc<Task>>) {
        let slot_and_age = |task: &Arc<Task>| (task.slot, task.id);
        if !self.placement.chooser.is_seeded && !group.is_sorted_by_key(slot_and_age) {
            group.order_by_key(slot_and_age);
        }

        let service = ChoiceSubject::Service(group[0].service_id);
        self.order_tasks(group, service);
    }

    /// Chooses the order of tasks that upstream takes from a map.
    fn order_tasks(&mut self, tasks: &mut Vec<Arc<Task>>, subject: ChoiceSubject<'_>) {
        if self.placement.chooser.chance.is_explored() {
            self.placement.arrange_tasks(tasks);
        }

        let task_name = |store: &Store, task: &Arc<Task>| store.task_name(task);
        let PlacementState { chooser, ties, .. } = &mut self.placement;
        chooser.shuffle(ChoiceKind::TaskOrder, subject, tasks, ties, &task_name);
    }

    /// Places as many tasks of a group as possible and records why the rest do not fit.
    fn decide_group(&mut self, group: Vec<Arc<Task>>) {
        let outcome = self.placement.place_group(group);
        let assigned = outcome.placed.into_iter().map(SchedulingDecision::assigned);
        self.decisions.extend(assigned);
        if outcome.left_over.is_empty() {
            return;
        }

        let PlacementState { observer, view, .. } = &mut self.placement;
        observer.left_over(&outcome.left_over, view, &outcome.pipeline);
        let failure = outcome.pipeline.failure();
        for task in &outcome.left_over {
            self.no_suitable_node(task, &failure);
        }
    }

    fn decide_one_offs(&mut self, tasks: Vec<Arc<Task>>) {
        let mut one_offs = OneOffs::default();
        for task in tasks {
            // Spread preferences need the decision tree, so such a task is a group of its own.
            if !spreads_of(&task).is_empty() {
                self.decide_group(vec![task]);
                continue;
            }

            match one_offs.place(&mut self.placement, &task) {
                Ok(placed) => self.decisions.push(SchedulingDecision::assigned(placed)),
                Err(failure) => self.no_suitable_node(&task, &failure),
            }
        }
    }

    /// Handles a task that fits on no node (`noSuitableNode`).
    fn no_suitable_node(&mut self, task: &Arc<Task>, failure: &PipelineFailure) {
        // A task without a service is dropped.
        let store = self.placement.chooser.store;
        let Some(service) = task.service_id.and_then(|id| store.service(id)) else {
            return;
        };

        // An outdated task waits for the updater, or is shut down here if it is no longer wanted.
        let is_outdated = task
            .spec_version
            .is_some_and(|version| service.spec_version.index > version.index);
        if is_outdated {
            let is_pending = task.status.state == TaskState::Pending;
            if is_pending && task.desired_state >= TaskState::Shutdown {
                self.decisions.push(SchedulingDecision::shut_down(task));
            } else {
                self.forgotten.push(task.id);
            }
            return;
        }

        self.queue.insert(task.id);
        let err = no_suitable_node_text(&failure.text).into();
        self.decisions
            .push(SchedulingDecision::failed(task, err, failure.reason));
    }
}

/// The error of a task that fits on no node.
pub(super) fn no_suitable_node_text(explanation: &str) -> String {
    if explanation.is_empty() {
        "no suitable node".to_owned()
    } else {
        format!("no suitable node ({explanation})")
    }
}

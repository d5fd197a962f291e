//! Finds the services, nodes and tasks that have changed, so that a watched claim about placement
//! only counts those again.

use std::sync::Arc;

use super::claims::ClaimReport;
use super::tally::PlacementTally;
use crate::base::collections::{BTreeSet, CopyOnWrite, FlatMap, FlatSet, order_hot};
use crate::base::ids::{NodeId, ServiceId, TaskId};
use crate::base::time::SimTime;
use crate::run::scenario::{Claim, PlacementClaim};
use crate::run::simulation::stage::Stage;
use crate::state::context::ChangedObjects;
use crate::state::model::{ServiceMode, Task};
use crate::state::store::Store;
use crate::swarm::Swarm;

/// From this many tasks on, following the changes of one service is cheaper than counting its tasks
/// at each of them.
const FOLLOWED_TASK_COUNT_MIN: u64 = 200;

/// The counts for the watched claims, with what it takes to notice every change that concerns them.
#[derive(Clone, Debug, Default)]
pub(super) struct PlacementFollower {
    /// By the index of the expectation. They are shared, so that a fork only copies those that it
    /// changes.
    tallies: FlatMap<usize, Arc<PlacementTally>>,
    is_started: bool,
    /// What any task's availability depends on, as of the last call. None if nothing is known about
    /// the swarm.
    pub(super) reach: Option<(u64, bool)>,
    /// When containers next change by themselves.
    due: CopyOnWrite<BTreeSet<(SimTime, TaskId)>>,
    unpowered: FlatSet<NodeId>,
    /// Whether any node may have lost or regained power, which the store does not show.
    pub(super) doubts_power: bool,
    booted: Vec<NodeId>,
}

impl PlacementFollower {
    /// Brings the first places of slots and all counts up to date. Returns the services whose
    /// containers were touched.
    pub(super) fn follow(stage: &mut Stage) -> Vec<ServiceId> {
        let own = &mut stage.expectations.follower;
        if !own.is_started && stage.homes.is_empty() {
            return Vec::new();
        }
        let swarm = &mut stage.swarm;
        let touched = swarm.take_touched_tasks();
        let tasks = touched.iter().filter_map(|&it| swarm.kernel.store.task(it));
        let services = tasks.filter_map(|it| it.service_id).collect();
        let mut changed = own.take_changes(swarm, touched);
        if changed.as_ref().is_some_and(ChangedObjects::is_empty) {
            return services;
        }
        let mut tallies = std::mem::take(&mut own.tallies);
        stage.homes.note(&stage.swarm, changed.as_mut());
        for tally in tallies.values_mut() {
            match &changed {
                Some(changed) => Arc::make_mut(tally).update(stage, changed),
                None => *tally = Arc::new(PlacementTally::new(stage, Arc::clone(&tally.claim))),
            }
        }
        stage.expectations.follower.tallies = tallies;
        services
    }

    /// Whether a watched claim holds. None if it is of a kind that is not followed.
    pub(super) fn holds(&mut self, stage: &Stage, index: usize, claim: &Claim) -> Option<bool> {
        if !self.tallies.contains_key(&index) {
            let claim = followed_claim(&stage.swarm.kernel.store, claim)?;
            let tally = PlacementTally::new(stage, Arc::new(claim));
            self.tallies.insert(index, Arc::new(tally));
            self.is_started = true;
        }
        let mut report = ClaimReport::default();
        self.tallies.get(&index)?.compare(stage, &mut report);
        Some(report.holds)
    }

    /// Drops the counts for an expectation that is no longer watched.
    pub(super) fn forget(&mut self, index: usize) {
        self.tallies.remove(&index);
    }

    pub(super) fn note_booted(&mut self, node: NodeId) {
        self.booted.extend(self.reach.map(|_| node));
    }

    /// Returns what has changed since the last call, or `None` if anything may have.
    fn take_changes(&mut self, swarm: &mut Swarm, touched: Vec<TaskId>) -> Option<ChangedObjects> {
        let (written, recounted) = (
            swarm.kernel.changed.take_objects(),
            swarm.take_recounted_tasks(),
        );
        let (store, now) = (&swarm.kernel.store, swarm.kernel.now);
        let reach = Some((swarm.kernel.network.changes(), swarm.has_intact_node()));
        let is_known = std::mem::replace(&mut self.reach, reach) == reach;
        let mut suspects = std::mem::take(&mut self.booted);
        if std::mem::take(&mut self.doubts_power) || !is_known || written.is_none() {
            suspects.extend(store.nodes().map(|it| it.id));
        }
        suspects.retain(|&node| {
            if swarm.has_power(node) {
                self.unpowered.remove(&node)
            } else {
                self.unpowered.insert(node)
            }
        });
        let Some(mut changed) = written.filter(|_| is_known) else {
            for task in store.tasks() {
                self.await_change(swarm, task);
            }
            return None;
        };
        changed.nodes.extend(suspects);
        order_hot(&mut changed.nodes);
        changed.nodes.dedup();
        let of_nodes = changed.nodes.iter().flat_map(|&it| store.tasks_of_node(it));
        changed.tasks.extend(of_nodes.map(|it| it.id));
        changed.tasks.extend(touched.into_iter().chain(recounted));
        while self.due.first().is_some_and(|it| it.0 <= now) {
            changed.tasks.extend(self.due.pop_first().map(|it| it.1));
        }
        order_hot(&mut changed.tasks);
        changed.tasks.dedup();
        for task in changed.tasks.iter().filter_map(|&it| store.task(it)) {
            self.await_change(swarm, task);
        }
        Some(changed)
    }

    /// Notes when a task has to be counted again without any event.
    fn await_change(&mut self, swarm: &Swarm, task: &Task) {
        let now = swarm.kernel.now;
        // The history of availability leaves out jobs, so nothing announces the end of their
        // warm-up.
        let next = if task.job_iteration.is_some() && swarm.is_healthy(task) {
            Some(now + 1)
        } else {
            let container = swarm.cluster().container_of(task);
            container.and_then(|it| it.next_state_at(now))
        };
        if let Some(next) = next {
            self.due.insert((next, task.id));
        }
    }
}

/// Returns a claim as one about placement, if it is worth following.
fn followed_claim(store: &Store, claim: &Claim) -> Option<PlacementClaim> {
    let claim = match claim.strict() {
        Claim::Placement(claim) => return Some(claim.clone()),
        Claim::Service(claim) if claim.node.is_none() && !claim.has_properties() => claim,
        _ => return None,
    };
    // Counting stops at the first tasks that meet a lower bound.
    let is_quick = claim.serving.is_none_or(|it| it.enough().is_some())
        && [claim.running, claim.desired, claim.pending] == [None; 3];
    let is_large = || {
        let count = match store.service_by_name(&claim.service).map(|it| it.spec.mode) {
            Some(ServiceMode::Replicated { replicas }) => replicas,
            Some(ServiceMode::Global) => store.node_count() as u64,
            _ => 0,
        };
        count >= FOLLOWED_TASK_COUNT_MIN
    };
    (!is_quick && is_large()).then(|| PlacementClaim {
        service: claim.service.clone(),
        total: Some(Box::new(claim.totals())),
        ..PlacementClaim::default()
    })
}

//! Remembers where the first task of each slot ran, for claims with `stays`.
//!
//! The store cannot tell, because the task reaper deletes old tasks.

use std::sync::Arc;

use super::claims::ClaimReport;
use super::selection::ClaimSubjects;
use crate::base::collections::FlatMap;
use crate::base::ids::ServiceId;
use crate::run::scenario::{Claim, PlacementClaim, Scenario, node_label};
use crate::state::facts::{HasFuture, StateFacts};
use crate::state::message::expect as message;
use crate::state::model::{SlotKey, Task, TaskState};
use crate::swarm::Swarm;

/// The first place of each slot, such as `w1` or `zone=a`.
type FirstPlaces = FlatMap<(ServiceId, SlotKey), Arc<str>>;

/// Each claim of a scenario that has `stays`, with the first places of the slots that it selects.
#[derive(Clone, Debug)]
pub(in crate::run::simulation) struct SlotHomes(Vec<(Arc<PlacementClaim>, FirstPlaces)>);

impl SlotHomes {
    pub(in crate::run::simulation) fn new(scenario: &Scenario, swarm: &Swarm) -> Self {
        let claims = scenario
            .expectations
            .iter()
            .filter_map(|it| match it.claim.strict() {
                Claim::Placement(claim) if claim.stays => {
                    Some((Arc::new(claim.clone()), FlatMap::new()))
                }
                _ => None,
            });
        let mut homes = Self(claims.collect());
        // The tasks of a snapshot run before the first event.
        homes.note(swarm);
        homes
    }

    /// Adds the slots that have begun to run, and forgets those that scaling down has removed.
    pub(in crate::run::simulation) fn note(&mut self, swarm: &Swarm) {
        let store = &swarm.kernel.store;
        for (claim, places) in &mut self.0 {
            places.retain(|&(service, slot), _| {
                let newest = store.tasks_of_slot(service, slot).max_by_key(|it| it.id);
                newest.is_some_and(|it| it.desired_state != TaskState::Remove)
            });
            for service in claim.selected_services(store) {
                for task in store.tasks_of_service(service.id) {
                    // The task of a global service belongs to its node, and cannot move.
                    if let slot @ SlotKey::Slot(_) = task.slot_key()
                        && task.is_wanted()
                        && !places.contains_key(&(service.id, slot))
                        && let Some(place) = running_place(swarm, claim, task)
                    {
                        places.insert((service.id, slot), place.into());
                    }
                }
            }
        }
    }

    /// Reports the first task that runs elsewhere than the first task of its slot did.
    pub(super) fn compare(
        &self,
        swarm: &Swarm,
        claim: &PlacementClaim,
        subjects: &ClaimSubjects<'_>,
        report: &mut ClaimReport,
    ) {
        let places = self.0.iter().find(|it| *it.0 == *claim).map(|it| &it.1);
        // A removed task may still be stopping when a new replica gets the number of its slot.
        let mut tasks = subjects
            .tasks()
            .filter(|it| it.desired_state != TaskState::Remove);
        let moved = tasks.find_map(|task| {
            let service = swarm.kernel.store.service(task.service_id?)?;
            let first = places?.get(&(service.id, task.slot_key()))?;
            let place = running_place(swarm, claim, task).filter(|it| **it != **first)?;
            Some(message::has_moved(service.name(), task.slot, first, &place))
        });
        report.value(moved.is_none(), || {
            moved.unwrap_or_else(message::none_moved)
        });
    }
}

/// Returns where the container of a task runs, healthy or not. A node without the label is a place of its own.
fn running_place(swarm: &Swarm, claim: &PlacementClaim, task: &Task) -> Option<String> {
    let node = swarm.kernel.store.node(task.node_id?)?;
    let runs = swarm
        .cluster()
        .container_of(task)?
        .runs_at(swarm.kernel.now);
    (runs && swarm.has_power(node.id)).then(|| {
        let label = claim.label.as_ref();
        let zone = label.and_then(|key| Some(format!("{key}={}", node_label(node, key)?)));
        zone.unwrap_or_else(|| node.hostname().to_owned())
    })
}

impl HasFuture for SlotHomes {
    fn tell(&self, facts: &mut StateFacts<'_>) {
        let Self(claims) = self;
        for (index, (_, places)) in claims.iter().enumerate() {
            for (&(service, slot), place) in places {
                facts.of_slot(service, slot, "first place", (index, place));
            }
        }
    }
}

//! Remembers where the first task of each slot ran, for claims with `stays`.
//!
//! The store cannot tell, because the task reaper deletes old tasks.

use std::sync::Arc;

use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::ids::ServiceId;
use crate::run::scenario::{Claim, ParsedScenario, PlacementClaim, SelectorIndex};
use crate::state::context::ChangedObjects;
use crate::state::facts::{HasStateFacts, StateFacts};
use crate::state::model::{SlotKey, Task, TaskState};
use crate::state::store::Store;
use crate::swarm::Swarm;

type ServiceSlot = (ServiceId, SlotKey);

/// A claim that has `stays`, with the first place of each slot that it selects, such as `w1` or
/// `zone=a`.
#[derive(Clone, Debug)]
struct ClaimInitialPlacement {
    claim: Arc<PlacementClaim>,
    services: Arc<SelectorIndex>,
    places: FlatMap<ServiceSlot, Arc<str>>,
}

/// The first places for each claim of a scenario that has `stays`.
#[derive(Clone, Debug)]
pub(in crate::run::simulation) struct InitialPlacements {
    claims: Vec<ClaimInitialPlacement>,
}

impl InitialPlacements {
    pub(in crate::run::simulation) fn new(scenario: &ParsedScenario, swarm: &Swarm) -> Self {
        let claims = scenario.expectations.iter().filter_map(|expectation| {
            match expectation.claim.strict() {
                Claim::Placement(claim) if claim.stays => Some(ClaimInitialPlacement {
                    claim: Arc::new(claim.clone()),
                    services: Arc::new(SelectorIndex::new(claim.service_terms())),
                    places: FlatMap::new(),
                }),
                _ => None,
            }
        });

        let mut placements = Self {
            claims: claims.collect(),
        };
        // The tasks of a snapshot run before the first event.
        placements.note(swarm, None);
        placements
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.claims.is_empty()
    }

    /// Returns the position of a claim among those with `stays`.
    pub(super) fn index_of(&self, claim: &PlacementClaim) -> Option<usize> {
        self.claims.iter().position(|it| *it.claim == *claim)
    }

    /// Looks at the slots of what has changed, or else at all. The tasks of a slot that gets or
    /// loses its first place then count as changed too.
    pub(super) fn note(&mut self, swarm: &Swarm, mut changed: Option<&mut ChangedObjects>) {
        if self.is_empty() {
            return;
        }

        let store = &swarm.kernel.store;
        let slots = self.slots_to_check(store, changed.as_deref());
        for placement in &mut self.claims {
            for &(service, slot) in &slots {
                if placement.note(swarm, service, slot)
                    && let Some(changed) = &mut changed
                {
                    let tasks = store.tasks_of_slot(service, slot);
                    changed.tasks.extend(tasks.map(|task| task.id));
                }
            }
        }
    }

    /// Returns the slots of what has changed, or else all slots, in order.
    fn slots_to_check(&self, store: &Store, changed: Option<&ChangedObjects>) -> Vec<ServiceSlot> {
        let slot_of = |task: &Arc<Task>| Some((task.service_id?, task.slot_key()));
        let mut slots: Vec<ServiceSlot> = if let Some(changed) = changed {
            let changed_tasks = changed.tasks.iter().filter_map(|&id| store.task(id));
            let of_changed_services = changed
                .services
                .iter()
                .flat_map(|&service| store.tasks_of_service(service));
            changed_tasks
                .chain(of_changed_services)
                .filter_map(slot_of)
                .chain(changed.slots_of_deleted.iter().copied())
                .collect()
        } else {
            let placed = self.claims.iter().flat_map(|it| it.places.keys()).copied();
            store.tasks().filter_map(slot_of).chain(placed).collect()
        };

        slots.order();
        slots.dedup();
        slots
    }

    /// Returns where the first task of a task's slot ran, and where this one runs, if that is
    /// elsewhere.
    pub(super) fn moved(&self, swarm: &Swarm, index: usize, task: &Task) -> Option<(&str, String)> {
        // A removed task may still be stopping when a new replica gets the number of its slot.
        if task.desired_state == TaskState::Remove {
            return None;
        }

        let placement = self.claims.get(index)?;
        let first: &str = placement.places.get(&(task.service_id?, task.slot_key()))?;
        let place = running_place(swarm, &placement.claim, task)?;
        (place != first).then_some((first, place))
    }
}

impl ClaimInitialPlacement {
    /// Adds a slot that has begun to run, or forgets one that scaling down has removed. Returns
    /// whether it did either.
    fn note(&mut self, swarm: &Swarm, service: ServiceId, slot: SlotKey) -> bool {
        let key = (service, slot);
        let store = &swarm.kernel.store;
        let tasks = || store.tasks_of_slot(service, slot);

        let newest = tasks().max_by_key(|task| task.id);
        let is_removed = newest.is_none_or(|task| task.desired_state == TaskState::Remove);
        let is_forgotten = is_removed && self.places.remove(&key).is_some();

        // The task of a global service belongs to its node, and cannot move.
        if matches!(slot, SlotKey::Slot(_))
            && !self.places.contains_key(&key)
            && let Some(place) = tasks()
                .filter(|task| task.is_wanted())
                .find_map(|task| running_place(swarm, &self.claim, task))
            && let Some(service) = store.service(service)
            && self.services.selects(service)
        {
            self.places.insert(key, place.into());
            return true;
        }
        is_forgotten
    }
}

/// Returns where the container of a task runs, healthy or not. A node without the label is a place
/// of its own.
fn running_place(swarm: &Swarm, claim: &PlacementClaim, task: &Task) -> Option<String> {
    let node = swarm.kernel.store.node(task.node_id?)?;
    let container = swarm.cluster().container_of(task)?;
    if !container.runs_at(swarm.kernel.now) || !swarm.has_power(node.id) {
        return None;
    }

    let group = claim.grouping().group_of(node, &swarm.kernel.ids);
    Some(match (&claim.label, group) {
        (Some(key), Some(value)) => format!("{key}={value}"),
        _ => node.hostname().to_owned(),
    })
}

impl HasStateFacts for InitialPlacements {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        let Self { claims } = self;
        for (index, placement) in claims.iter().enumerate() {
            for (&(service, slot), place) in &placement.places {
                facts.add_for_slot(service, slot, "first place", (index, place));
            }
        }
    }
}

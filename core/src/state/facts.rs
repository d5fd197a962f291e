//! Collects what the future of a swarm at rest depends on, so that a search can tell when it has
//! seen a state before.
//!
//! Each part of the swarm implements [`HasStateFacts`] by naming every one of its fields, without
//! `..`. So a new field does not compile until it is added to the key or marked as ignored.

use std::hash::{DefaultHasher, Hash, Hasher as _};

use crate::base::collections::BTreeMap;
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::SimTime;
use crate::state::model::{SlotKey, Task};
use crate::state::store::Store;

/// A part of a swarm.
pub(crate) trait HasStateFacts {
    /// Adds all of its state that can change what happens next, once nothing is left to do.
    fn add_facts(&self, facts: &mut StateFacts<'_>);
}

impl<T: HasStateFacts> HasStateFacts for Option<T> {
    fn add_facts(&self, facts: &mut StateFacts<'_>) {
        if let Some(part) = self {
            part.add_facts(facts);
        }
    }
}

/// The facts about a swarm, in any order. They name no node and no slot, so that equal ones can be
/// exchanged.
pub(crate) struct StateFacts<'s> {
    pub(crate) store: &'s Store,
    pub(crate) now: SimTime,
    /// Whether choices come from names, IDs and the seed, so that these matter too.
    pub(crate) depends_on_seed: bool,
    /// Whether every part could add all of its state.
    is_complete: bool,
    /// The sum of the digests of the facts about the swarm as a whole.
    swarm: u64,
    /// The sum of the digests of the facts about each node.
    nodes: BTreeMap<NodeId, u64>,
    slots: Vec<SlotFactSum>,
    /// The position of each slot in `slots`.
    slot_indexes: BTreeMap<(ServiceId, SlotKey), usize>,
    links: Vec<SlotNodeLink>,
}

/// The sum of the digests of the facts about a slot.
#[derive(Clone, Copy, Hash)]
struct SlotFactSum {
    service: ServiceId,
    sum: u64,
}

/// A fact that ties a slot to a node, such as one about a task that runs there.
struct SlotNodeLink {
    slot_index: usize,
    node: NodeId,
    fact: u64,
}

/// The digest of all facts.
pub(crate) struct StateDigest {
    /// Equal for states that differ only by an exchange of equal nodes or slots.
    pub(crate) whole: u64,
    /// Equal for nodes that can be exchanged.
    pub(crate) nodes: BTreeMap<NodeId, u64>,
}

/// A hash that is only compared with others of the same process.
pub(crate) fn digest(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Returns a digest of values whose order does not matter.
pub(crate) fn digest_all(values: impl IntoIterator<Item = impl Hash>) -> u64 {
    values.into_iter().map(digest).fold(0, u64::wrapping_add)
}

fn add(sum: &mut u64, fact: impl Hash) {
    *sum = sum.wrapping_add(digest(fact));
}

impl<'s> StateFacts<'s> {
    pub(crate) fn new(store: &'s Store, now: SimTime, depends_on_seed: bool) -> Self {
        Self {
            store,
            now,
            depends_on_seed,
            is_complete: true,
            swarm: 0,
            nodes: BTreeMap::new(),
            slots: Vec::new(),
            slot_indexes: BTreeMap::new(),
            links: Vec::new(),
        }
    }

    /// States a condition under which the facts are complete. If it is false, the state equals no
    /// other.
    pub(crate) const fn require(&mut self, condition: bool) {
        self.is_complete &= condition;
    }

    pub(crate) fn add_for_swarm(&mut self, what: &str, fact: impl Hash) {
        add(&mut self.swarm, (what, fact));
    }

    pub(crate) fn add_for_node(&mut self, node: NodeId, what: &str, fact: impl Hash) {
        add(self.nodes.entry(node).or_default(), (what, fact));
    }

    pub(crate) fn add_for_slot(
        &mut self,
        service: ServiceId,
        slot: SlotKey,
        what: &str,
        fact: impl Hash,
    ) {
        self.add_to_slot(service, slot, digest((what, fact)));
    }

    /// Returns the index of the slot.
    fn add_to_slot(&mut self, service: ServiceId, slot: SlotKey, fact: u64) -> usize {
        let index = *self
            .slot_indexes
            .entry((service, slot))
            .or_insert(self.slots.len());
        let is_new = index == self.slots.len();
        if is_new {
            self.slots.push(SlotFactSum { service, sum: 0 });
            if let SlotKey::Node(node) = slot {
                self.links.push(SlotNodeLink {
                    slot_index: index,
                    node,
                    fact: 0,
                });
            }
        }

        self.slots[index].sum = self.slots[index].sum.wrapping_add(fact);
        index
    }

    pub(crate) fn add_for_task(&mut self, task: &Task, what: &str, fact: impl Hash) {
        let Some(service) = task.service_id else {
            return self.require(false);
        };
        let fact = digest((what, task.desired_state, task.status.state, fact));
        let slot_index = self.add_to_slot(service, task.slot_key(), fact);
        if let Some(node) = task.node_id {
            self.links.push(SlotNodeLink {
                slot_index,
                node,
                fact,
            });
        }
    }

    /// Returns the digest of all facts, or `None` if some part could not add all of its state.
    pub(crate) fn finish(mut self) -> Option<StateDigest> {
        // A slot is known by the nodes of its tasks, and then a node by the slots of its tasks.
        for link in &self.links {
            let node = self.nodes.get(&link.node);
            add(&mut self.slots[link.slot_index].sum, (node, link.fact));
        }
        for link in &self.links {
            let slot = self.slots[link.slot_index];
            add(self.nodes.entry(link.node).or_default(), (slot, link.fact));
        }

        let slots = digest_all(&self.slots);
        self.is_complete.then(|| StateDigest {
            whole: digest((self.swarm, digest_all(self.nodes.values()), slots)),
            nodes: self.nodes,
        })
    }
}

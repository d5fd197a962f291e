//! Makes the choices of a search from its [`Tape`], and offers only those that can make a
//! difference.
//!
//! The scheduler's order of 100 nodes is 100! choices, but a task that ties on three kinds of nodes
//! has three. So a component says which of its items are alike, and how many of the first places
//! count.

use std::sync::Arc;

use super::ChoiceKind;
use super::pace::{Pace, SilentManager};
use super::tape::{DrawPriority, Tape};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::state::facts::{digest, digest_all};
use crate::state::model::{NodeRole, PublishMode, Task, TaskState};
use crate::state::store::Store;

/// Beyond this many comparisons, an order has too many choices to try anyway, so equal items are
/// not looked for.
const COMPARISON_COUNT_MAX: usize = 200_000;

/// What matters about the first places of an order.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ArrangeAs {
    /// Which item gets which place.
    Order,
    /// Only which items get a place.
    Set,
}

/// What a scenario cannot tell apart.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct Symmetry {
    /// By hostname: a number that equal machines have in common.
    pub(crate) kinds: FlatMap<String, usize>,
    /// Whether it matters which slot of a service is on which node.
    pub(crate) names_slots: bool,
    /// The services whose slots matter if they are scaled later.
    pub(crate) scalable: FlatSet<String>,
    /// The services whose ties a sample decides last.
    pub(crate) unrelated: FlatSet<String>,
    /// Whether it matters which manager leads.
    pub(crate) managers_differ: bool,
    /// Whether a node that has pulled an image starts its next task sooner, or more surely.
    pub(crate) images_matter: bool,
    /// Whether a claim distinguishes a node with a task that is stopping from a node without one.
    pub(crate) counts_stopping_tasks: bool,
    /// Whether a claim may be false for a limited time.
    pub(crate) has_time_limit: bool,
    /// How long a failure lasts. All times after that are alike for noticing it: it is not noticed.
    pub(crate) lasting_ns: u64,
}

/// The part of a search that is inside its runs.
#[derive(Clone, Debug)]
pub(crate) struct Explorer {
    pub(crate) tape: Tape,
    pub(crate) symmetry: Arc<Symmetry>,
    /// A service whose slots matter during the present operation.
    pub(crate) scaled: Option<String>,
    /// Whether no operation follows the present one.
    pub(crate) is_last: bool,
    /// Whether a failure may still be injected, which tells a node with a task that stops from one
    /// without.
    pub(crate) awaits_fault: bool,
    /// Whether a stopping engine first leaves its containers behind, and removes them only in a
    /// later draw.
    pub(crate) leaves_containers_first: bool,
    pub(crate) pace: Pace,
}

/// An item of an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Alike {
    /// Items of one kind can be exchanged, as long as none of their group has a place.
    pub(crate) kind: u64,
    /// Items of one group can always be exchanged.
    pub(crate) group: u64,
}

impl Alike {
    pub(crate) const fn of(kind: u64) -> Self {
        Self { kind, group: kind }
    }
}

/// Items that can be exchanged, and so are one option for a place of an order.
struct ExchangeableItems {
    /// The kind or the group that they have in common.
    class: u64,
    /// The index of the first one, which gets the place if this option is taken.
    first_index: usize,
    count: usize,
}

/// What has been decided about the earlier places of an order.
struct PartialArrangement {
    /// Whether it only matters which items get a place, and not which place.
    is_set: bool,
    placed_groups: Vec<u64>,
    /// For a set: the classes that were passed over. They get no later place either, so that each
    /// set is offered once.
    passed_classes: Vec<u64>,
}

impl PartialArrangement {
    /// Returns a number that is equal for items that can still be exchanged.
    fn class_of(&self, item: Alike) -> u64 {
        if self.is_set || !self.placed_groups.contains(&item.group) {
            item.kind
        } else {
            item.group
        }
    }

    /// Returns the options for a place, among the items from that place on.
    fn options<T>(&self, items: &[(Alike, T)], place: usize) -> Vec<ExchangeableItems> {
        let mut options: Vec<ExchangeableItems> = Vec::new();
        for (index, &(item, _)) in items.iter().enumerate().skip(place) {
            let class = self.class_of(item);
            match options.iter_mut().find(|option| option.class == class) {
                Some(option) => option.count += 1,
                None if self.passed_classes.contains(&class) => {}
                None => options.push(ExchangeableItems {
                    class,
                    first_index: index,
                    count: 1,
                }),
            }
        }
        options
    }
}

/// Drops the last options for a set. Taking one of them would pass over so many items that too few
/// are left for the open places.
fn drop_dead_ends(options: &mut Vec<ExchangeableItems>, open_place_count: usize) {
    let mut item_count = 0;
    while let Some(last) = options.last() {
        item_count += last.count;
        if item_count >= open_place_count {
            break;
        }
        options.pop();
    }
}

impl Explorer {
    pub(crate) fn new(symmetry: Arc<Symmetry>, tape: Tape) -> Self {
        Self {
            tape,
            symmetry,
            scaled: None,
            is_last: false,
            awaits_fault: false,
            leaves_containers_first: false,
            pace: Pace::default(),
        }
    }

    /// Begins another operation, or another case of a check.
    pub(crate) fn begin(&mut self, tape: Tape) {
        self.tape = tape;
        self.scaled = None;
        self.pace.begin();
    }

    /// Makes decisions about the service of a task, with the priority of that service.
    pub(crate) fn decide_for(
        &mut self,
        store: &Store,
        task: &Task,
        decide: impl FnOnce(&mut Self),
    ) {
        let service = task.service_id.and_then(|it| store.service(it));
        if service.is_some_and(|it| self.symmetry.unrelated.contains(it.name())) {
            self.tape.priority = DrawPriority::Last;
        }
        decide(self);
        self.tape.priority = DrawPriority::Usual;
    }

    /// Decides the first `count` places of an order, with one decision of the tape for each.
    ///
    /// Several orders may have the same effect, so these decisions are partial: the caller has to
    /// tell [`Tape::note_effect`] what they have come to.
    pub(crate) fn arrange<T>(&mut self, items: &mut [(Alike, T)], count: usize, mode: ArrangeAs) {
        let count = count.min(items.len());
        let comparison_count = count.saturating_mul(count).saturating_mul(items.len());
        if comparison_count > COMPARISON_COUNT_MAX {
            // Finding the equivalent items would take too long, so every item is an option.
            for place in 0..count {
                items.swap(place, place + self.tape.decide_in_part(items.len() - place));
            }
            return;
        }

        let is_set = mode == ArrangeAs::Set;
        let mut arrangement = PartialArrangement {
            is_set,
            placed_groups: Vec::new(),
            passed_classes: Vec::new(),
        };
        for place in 0..count {
            let mut options = arrangement.options(items, place);
            if is_set {
                drop_dead_ends(&mut options, count - place);
            }

            let taken = self.tape.decide_in_part(options.len());
            if is_set {
                let passed = options[..taken].iter().map(|option| option.class);
                arrangement.passed_classes.extend(passed);
            }

            // Move the item to its place, and keep the order of the others.
            items[place..=options[taken].first_index].rotate_right(1);
            let (placed, _) = items[place];
            arrangement.placed_groups.push(placed.group);
        }
    }

    /// Decides the whole order of some items, which takes effect as it is.
    #[inline(never)]
    pub(crate) fn reorder<T: Clone>(
        &mut self,
        items: &mut [T],
        alike: impl Fn(&Self, &T) -> Alike,
    ) {
        let mut arranged: Vec<_> = items
            .iter()
            .map(|item| (alike(self, item), item.clone()))
            .collect();
        self.arrange(&mut arranged, usize::MAX, ArrangeAs::Order);

        let groups = arranged.iter().map(|(alike, _)| alike.group);
        self.tape.note_effect(|| digest(groups.collect::<Vec<_>>()));

        for (place, (_, item)) in items.iter_mut().zip(arranged) {
            *place = item;
        }
    }

    #[inline(never)]
    pub(super) fn delay_ns(&mut self, kind: ChoiceKind, node: NodeId, range_ns: [u64; 2]) -> u64 {
        let managers_differ = self.symmetry.managers_differ;
        let is_of_loss = matches!(kind, ChoiceKind::LossNoticed | ChoiceKind::UnknownDown)
            && self.pace.is_lost(node);
        let priority = if is_of_loss {
            DrawPriority::Usual
        } else {
            DrawPriority::Last
        };

        self.tape.with_priority(priority, |tape| {
            self.pace
                .delay_ns(tape, kind, node, range_ns, managers_differ)
        })
    }

    /// Decides which manager a worker tries next: one of those `answering`, which end with the
    /// leader, or the `silent` one.
    pub(crate) fn manager(
        &mut self,
        node: NodeId,
        answering: &[NodeId],
        silent: Option<SilentManager>,
    ) -> Option<NodeId> {
        let managers_differ = self.symmetry.managers_differ;
        self.tape.with_priority(DrawPriority::Last, |tape| {
            self.pace
                .choose_manager(tape, node, answering, silent, managers_differ)
        })
    }

    /// Returns a digest that is equal for nodes that can be exchanged at this moment.
    #[inline(never)]
    pub(crate) fn node_kind(&self, store: &Store, id: NodeId, now: SimTime) -> u64 {
        // A manager, or a machine that the scenario does not describe, is like no other node.
        let Some(node) = store.node(id).filter(|it| it.role != NodeRole::Manager) else {
            return digest(id);
        };
        let Some(kind) = self.symmetry.kinds.get(node.hostname()) else {
            return digest(id);
        };

        // Even a task that has ended leaves its image and its volumes on the node.
        let mut past_services: FlatSet<_> = FlatSet::new();
        let mut tasks = 0_u64;
        for task in store.tasks_of_node(id) {
            if self.symmetry.images_matter || !task.spec.container.mounts.is_empty() {
                past_services.insert(task.service_id);
            }
            if self.distinguishes_node(task) {
                // A sum does not depend on the order of the tasks.
                let fact = digest((self.task_kind(store, task), task.status.state));
                tasks = tasks.wrapping_add(fact);
            }
        }

        let spec = (&node.spec.annotations.labels, node.spec.availability as u8);
        let starting = self.pace.starting.get(&id).filter(|&&until| now < until);
        let state = (node.status.state as u8, self.pace.is_lost(id), starting);
        digest((kind, spec, state, tasks, past_services))
    }

    /// Whether a task makes its node differ from one without it.
    fn distinguishes_node(&self, task: &Task) -> bool {
        if task.status.state > TaskState::Running {
            return false;
        }
        if task.is_wanted() || self.awaits_fault || self.symmetry.counts_stopping_tasks {
            return true;
        }

        // A task that is stopping still holds its reservations and its host ports.
        let mut ports = task.endpoint.iter().flat_map(|endpoint| &endpoint.ports);
        !task.spec.resources.reservations.is_empty()
            || ports.any(|port| port.publish_mode == PublishMode::Host)
    }

    /// Whether it matters which slot of a service is on which node.
    pub(crate) fn is_numbered(&self, service: &str) -> bool {
        self.symmetry.names_slots
            || self.scaled.as_deref() == Some(service)
            || (!self.is_last && self.symmetry.scalable.contains(service))
    }

    /// Returns a digest that is equal for tasks that can be exchanged, apart from their nodes.
    #[inline(never)]
    pub(crate) fn task_kind(&self, store: &Store, task: &Task) -> u64 {
        let service = task.service_id.and_then(|it| store.service(it));
        let is_numbered = service.is_none_or(|it| self.is_numbered(it.name()));
        // Restarts are counted by slot.
        let has_limit = task.spec.restart.is_some_and(|it| it.max_attempts > 0);
        let slot = (is_numbered || has_limit).then_some(task.slot);
        let version = task.spec_version.map(|it| it.index);
        digest((task.service_id, version, task.desired_state, slot))
    }

    /// Returns a digest that is equal for tasks that wait for a node and can be exchanged. When
    /// such a task starts depends on its age, and on the task that it replaces.
    pub(crate) fn waiting_kind(&self, store: &Store, task: &Task) -> u64 {
        let replaced = task
            .service_id
            .into_iter()
            .flat_map(|service| store.tasks_of_slot(service, task.slot_key()))
            .filter(|other| other.id != task.id && other.status.state <= TaskState::Running);
        let old_nodes = digest_all(replaced.map(|other| other.node_id));
        digest((self.task_kind(store, task), task.meta.created_at, old_nodes))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// All arrangements of items, given as their kinds and groups.
    fn all(items: &[(char, u64)], count: usize, is_set: bool) -> Vec<String> {
        let (mut found, mut open) = (Vec::new(), vec![Vec::new()]);
        while let Some(script) = open.pop() {
            let tape = Tape::new(script.clone().into(), None);
            let mut explorer = Explorer::new(Arc::default(), tape);
            let alike = |&(name, group): &(char, u64)| {
                let kind = u64::from(name);
                (Alike { kind, group }, format!("{name}{group}"))
            };
            let mut items: Vec<_> = items.iter().map(alike).collect();
            let mode = if is_set {
                ArrangeAs::Set
            } else {
                ArrangeAs::Order
            };
            explorer.arrange(&mut items, count, mode);
            found.push(items[..count].iter().map(|it| &*it.1).collect::<String>());
            let taken = explorer.tape.script();
            for (at, decision) in explorer.tape.taken.iter().enumerate().skip(script.len()) {
                open.extend(
                    (1..decision.option_count).map(|other| [&taken[..at], &[other]].concat()),
                );
            }
        }
        found.sort_unstable();
        found
    }

    #[test]
    fn each_distinct_arrangement_is_offered_once() {
        let zones = [('a', 1), ('a', 2), ('b', 3), ('b', 4), ('b', 5)];
        assert_eq!(all(&zones, 3, true), ["a1a2b3", "a1b3b4", "b3b4b5"]);
        assert_eq!(all(&zones, 2, false), ["a1a2", "a1b3", "b3a1", "b3b4"]);
        let two_on_each = [('w', 1), ('w', 1), ('w', 2), ('w', 2)];
        assert_eq!(
            all(&two_on_each, 4, false),
            ["w1w1w2w2", "w1w2w1w2", "w1w2w2w1"]
        );
    }
}

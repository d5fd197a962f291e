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

/// What a scenario cannot tell apart.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct Symmetry {
    /// By hostname: a number that equal machines have in common.
    pub(crate) kinds: FlatMap<String, usize>,
    /// Whether it matters which slot of a service is on which node.
    pub(crate) names_slots: bool,
    /// The services for which it does if they are scaled later.
    pub(crate) scalable: FlatSet<String>,
    /// The services whose ties a sample decides last.
    pub(crate) unrelated: FlatSet<String>,
    /// Whether it matters which manager leads.
    pub(crate) managers_differ: bool,
    /// Whether a node that has pulled an image starts its next task sooner.
    pub(crate) has_slow_images: bool,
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

impl Explorer {
    pub(crate) fn new(symmetry: Arc<Symmetry>, tape: Tape) -> Self {
        Self {
            tape,
            symmetry,
            scaled: None,
            is_last: false,
            awaits_fault: false,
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

    /// Decides the first `count` places of an order. With `is_set`, it only matters which items get
    /// them.
    pub(crate) fn arrange<T>(&mut self, items: &mut [(Alike, T)], count: usize, is_set: bool) {
        let count = count.min(items.len());
        if count.saturating_mul(count).saturating_mul(items.len()) > COMPARISON_COUNT_MAX {
            for place in 0..count {
                items.swap(place, place + self.tape.decide_in_part(items.len() - place));
            }
            return;
        }
        let mut placed: Vec<u64> = Vec::new();
        let mut passed: Vec<u64> = Vec::new();
        for place in 0..count {
            let word = |it: &Alike| {
                if is_set || !placed.contains(&it.group) {
                    it.kind
                } else {
                    it.group
                }
            };
            // Each word, with its first item and its number of items.
            let mut options: Vec<(u64, usize, usize)> = Vec::new();
            for (index, (item, _)) in items.iter().enumerate().skip(place) {
                let word = word(item);
                match options.iter_mut().find(|it| it.0 == word) {
                    Some(known) => known.2 += 1,
                    None if passed.contains(&word) => {}
                    None => options.push((word, index, 1)),
                }
            }
            if is_set {
                // A set is listed once: a kind that is passed over gets no later place either.
                let (mut rest, needed) = (0, count - place);
                let hopeless = options.iter().rev().take_while(|it| {
                    rest += it.2;
                    rest < needed
                });
                options.truncate(options.len() - hopeless.count());
            }
            let taken = self.tape.decide_in_part(options.len());
            if is_set {
                passed.extend(options[..taken].iter().map(|it| it.0));
            }
            items[place..=options[taken].1].rotate_right(1);
            placed.push(items[place].0.group);
        }
    }

    /// Decides the whole order of some items, which takes effect as it is.
    #[inline(never)]
    pub(crate) fn reorder<T: Clone>(
        &mut self,
        items: &mut [T],
        alike: impl Fn(&Self, &T) -> Alike,
    ) {
        let mut all: Vec<_> = items
            .iter()
            .map(|it| (alike(self, it), it.clone()))
            .collect();
        self.arrange(&mut all, usize::MAX, false);
        let groups = all.iter().map(|it| it.0.group);
        self.tape.note_effect(|| digest(groups.collect::<Vec<_>>()));
        for (place, (_, item)) in items.iter_mut().zip(all) {
            *place = item;
        }
    }

    #[inline(never)]
    pub(super) fn delay_ns(&mut self, kind: ChoiceKind, node: NodeId, range_ns: [u64; 2]) -> u64 {
        let differ = self.symmetry.managers_differ;
        let is_of_loss = matches!(kind, ChoiceKind::LossNoticed | ChoiceKind::UnknownDown)
            && self.pace.is_lost(node);
        let priority = if is_of_loss {
            DrawPriority::Usual
        } else {
            DrawPriority::Last
        };
        self.tape.with_priority(priority, |tape| {
            self.pace.delay_ns(tape, (kind, node), range_ns, differ)
        })
    }

    /// The manager that a worker tries next, of those that would answer, the leader last, and one
    /// that would not.
    pub(crate) fn manager(
        &mut self,
        node: NodeId,
        answering: &[NodeId],
        silent: Option<SilentManager>,
    ) -> Option<NodeId> {
        let differ = self.symmetry.managers_differ;
        self.tape.with_priority(DrawPriority::Last, |tape| {
            self.pace.manager(tape, node, (answering, silent), differ)
        })
    }

    /// Equal for nodes that can be exchanged at this moment.
    #[inline(never)]
    pub(crate) fn node_kind(&self, store: &Store, id: NodeId, now: SimTime) -> u64 {
        let known = store.node(id).filter(|it| it.role != NodeRole::Manager);
        let known = known.and_then(|it| Some((it, self.symmetry.kinds.get(it.hostname())?)));
        let Some((node, kind)) = known else {
            return digest(id);
        };
        let mut past: FlatSet<_> = FlatSet::new();
        let tasks = store.tasks_of_node(id).filter(|task| {
            if self.symmetry.has_slow_images || !task.spec.container.mounts.is_empty() {
                past.insert(task.service_id);
            }
            let holds = !task.spec.resources.reservations.is_empty()
                || (task.endpoint.iter().flat_map(|it| &it.ports))
                    .any(|it| it.publish_mode == PublishMode::Host);
            task.status.state <= TaskState::Running
                && (task.is_wanted()
                    || holds
                    || self.awaits_fault
                    || self.symmetry.counts_stopping_tasks)
        });
        let tasks = digest_all(tasks.map(|it| (self.task_kind(store, it), it.status.state)));
        let spec = (&node.spec.annotations.labels, node.spec.availability as u8);
        let starting = self.pace.starting.get(&id).filter(|&&until| now < until);
        let state = (node.status.state as u8, self.pace.is_lost(id), starting);
        digest((kind, spec, state, tasks, past))
    }

    /// Whether it matters which slot of a service is on which node.
    pub(crate) fn is_numbered(&self, service: &str) -> bool {
        self.symmetry.names_slots
            || self.scaled.as_deref() == Some(service)
            || !self.is_last && self.symmetry.scalable.contains(service)
    }

    /// Equal for tasks that can be exchanged, apart from their nodes.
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

    /// The same for a task that waits for a node. When it starts depends on its age, and on the
    /// task that it replaces.
    pub(crate) fn waiting_kind(&self, store: &Store, task: &Task) -> u64 {
        let others = (task.service_id.into_iter())
            .flat_map(|service| store.tasks_of_slot(service, task.slot_key()))
            .filter(|it| it.id != task.id && it.status.state <= TaskState::Running);
        let others = digest_all(others.map(|it| it.node_id));
        digest((self.task_kind(store, task), task.meta.created_at, others))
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
            explorer.arrange(&mut items, count, is_set);
            found.push(items[..count].iter().map(|it| &*it.1).collect::<String>());
            let taken = explorer.tape.script();
            for (at, &(_, options)) in explorer.tape.taken.iter().enumerate().skip(script.len()) {
                open.extend((1..options).map(|other| [&taken[..at], &[other]].concat()));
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

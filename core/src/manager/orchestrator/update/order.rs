//! The order in which an update processes slots.
//!
//! Upstream takes them from a Go map, so the order is random. The exception is a service that is
//! scaled down at the same time: its slots are sorted.

use crate::base::collections::StableSort as _;
use crate::base::time::SimTime;
use crate::manager::orchestrator::slot::Slot;
use crate::state::chance::{Alike, ChoiceKind, ChoiceSubject, Explorer};
use crate::state::context::Context;
use crate::state::facts::digest_all;
use crate::state::store::Store;

/// Whether the slots are sorted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SlotOrder {
    /// The order does not matter; slots are passed in ascending order.
    Any,
    /// The order has to be kept.
    Given,
}

/// Orders the slots of an update. Nothing else decides this order.
///
/// A recording, a search, and a seed or a user's choice apply in turn, each only if the run has
/// one. The last one takes precedence.
pub(super) fn order_slots(context: &mut Context, slots: &mut [Slot], order: SlotOrder) {
    if order == SlotOrder::Given {
        return;
    }

    order_as_recorded(context, slots);
    order_by_search(context, slots);
    order_by_seed_or_choice(context, slots);
}

/// If the run is part of a search, lets that pick the order.
fn order_by_search(context: &mut Context, slots: &mut [Slot]) {
    if slots.len() > 1
        && let Some(explorer) = context.chance.explorer()
    {
        explorer.reorder(slots, |explorer, slot| {
            slot_symmetry(explorer, &context.store, context.now, slot)
        });
    }
}

/// Applies the order that the user has chosen, or else a random one if ties are seeded. With
/// neither, the order stays.
fn order_by_seed_or_choice(context: &mut Context, slots: &mut [Slot]) {
    let first = slots.first().and_then(|slot| slot.tasks.first());
    let service = ChoiceSubject::Service(first.and_then(|task| task.service_id));
    let slot_name = |store: &Store, slot: &Slot| {
        let task = slot.tasks.first();
        task.map(|task| store.task_name(task)).unwrap_or_default()
    };

    let (mut chooser, streams) = context.chooser();
    chooser.shuffle(
        ChoiceKind::SlotOrder,
        service,
        slots,
        &mut streams.ties,
        &slot_name,
    );
}

/// If the run follows the recording of a real swarm, sorts slots by when that replaced their tasks.
fn order_as_recorded(context: &Context, slots: &mut [Slot]) {
    if let Some(followed) = &context.followed {
        slots.order_by_key(|slot| {
            let task = slot.tasks.first();
            let next_at = task.and_then(|task| followed.next_created_at(&context.store, task));
            next_at.unwrap_or(SimTime::MAX)
        });
    }
}

/// Tells a search which slots it can exchange. Slots of one kind have equal tasks on nodes that can
/// be exchanged; slots of one group have them on the same nodes.
fn slot_symmetry(explorer: &Explorer, store: &Store, now: SimTime, slot: &Slot) -> Alike {
    let kind = digest_all(slot.tasks.iter().map(|task| {
        let task_kind = explorer.task_kind(store, task);
        let node_kind = task.node_id.map(|id| explorer.node_kind(store, id, now));
        (task_kind, task.status.state, node_kind)
    }));
    let group = digest_all(slot.tasks.iter().map(|task| {
        let task_kind = explorer.task_kind(store, task);
        (task_kind, task.status.state, task.node_id)
    }));
    Alike { kind, group }
}

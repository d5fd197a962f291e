//! The order in which an update processes slots.
//!
//! Upstream takes them from a Go map, so the order is random. The exception is a service that is
//! scaled down at the same time: its slots are sorted.

use crate::base::collections::StableSort as _;
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::manager::orchestrator::slot::Slot;
use crate::state::chance::{Alike, ChoiceKind, ChoiceSubject};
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
pub(super) fn hand_out_order(context: &mut Context, slots: &mut [Slot], order: SlotOrder) {
    if order == SlotOrder::Given {
        return;
    }
    if let Some(followed) = &context.followed {
        slots.order_by_key(|slot| {
            let task = slot.tasks.first();
            let next_at = task.and_then(|task| followed.next_created_at(&context.store, task));
            next_at.unwrap_or(SimTime::MAX)
        });
    }
    let first = slots.first().and_then(|slot| slot.tasks.first());
    let service = ChoiceSubject::Service(first.and_then(|task| task.service_id));
    let name = |store: &Store, slot: &Slot| {
        let task = slot.tasks.first();
        task.map(|task| store.task_name(task)).unwrap_or_default()
    };
    let (mut chooser, streams) = context.chooser();
    if let Some(explorer) = chooser.chance.explorer().filter(|_| slots.len() > 1) {
        let (store, now) = (chooser.store, chooser.now);
        explorer.reorder(slots, |explorer, slot| {
            let tasks = || {
                slot.tasks
                    .iter()
                    .map(|it| (explorer.task_kind(store, it), it.status.state, it.node_id))
            };
            let node_kind =
                |node: Option<NodeId>| node.map(|it| explorer.node_kind(store, it, now));
            Alike {
                kind: digest_all(tasks().map(|(kind, state, node)| (kind, state, node_kind(node)))),
                group: digest_all(tasks()),
            }
        });
    }
    chooser.shuffle(
        ChoiceKind::SlotOrder,
        service,
        slots,
        &mut streams.ties,
        &name,
    );
}

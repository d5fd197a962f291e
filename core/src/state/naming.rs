//! The names of tasks and of their containers.
//!
//! Upstream: SwarmKit `api/naming/naming.go`.

use crate::base::ids::{IdTexts, NodeId, ServiceId, TaskId};
use crate::state::context::Context;
use crate::state::model::Task;

/// The name of a container, derived from its task.
pub(crate) fn container_name(
    ids: &IdTexts,
    node: NodeId,
    task: TaskId,
    service: (&str, Option<ServiceId>),
    slot: u64,
) -> String {
    let service = match service {
        ("", Some(id)) => ids.text(id),
        (name, _) => name.to_owned(),
    };
    let id = ids.text(task);
    match slot {
        0 => format!("{service}.{}.{id}", ids.text(node)),
        slot => format!("{service}.{slot}.{id}"),
    }
}

/// The full name of a task and of its container: service, slot or node, id.
pub(crate) fn task_name(context: &Context, task: &Task) -> String {
    let service = task.service_id.and_then(|id| context.store.service(id));
    let service = match (service, task.service_id) {
        (Some(service), _) => service.name().to_owned(),
        (None, Some(id)) => context.ids.text(id),
        (None, None) => String::new(),
    };
    let id = context.ids.text(task.id);
    match (task.slot, task.node_id) {
        (0, Some(node)) => format!("{service}.{}.{id}", context.ids.text(node)),
        (slot, _) => format!("{service}.{slot}.{id}"),
    }
}

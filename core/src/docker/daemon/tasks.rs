//! Lists of tasks: filters and columns.
//!
//! Upstream: docker/cli `cli/command/task`, moby `daemon/cluster/filters.go`, SwarmKit
//! `manager/controlapi/task.go`.

use super::find;
use crate::base::ids::{NodeId, ServiceId};
use crate::docker::cli::print::{TaskListOptions, TaskRow};
use crate::docker::cli::values::ListFilter;
use crate::manager::control::{GrpcCode, Refusal};
use crate::manager::orchestrator::dirty::is_task_dirty;
use crate::state::context::Context;
use crate::state::model::{Task, TaskState};
use crate::state::naming;

/// Filters on tasks. Values of one key are alternatives, except for labels; different keys must all
/// match.
pub(in crate::docker) struct TaskFilters<'f> {
    filters: &'f [ListFilter],
    nodes: Vec<NodeId>,
    services: Vec<ServiceId>,
    states: Vec<TaskState>,
}

impl<'f> TaskFilters<'f> {
    /// Parses filters and looks up the nodes and services in them. Unknown ones are errors.
    pub(in crate::docker) fn read(
        context: &Context,
        at: NodeId,
        filters: &'f [ListFilter],
    ) -> Result<Self, Refusal> {
        let known = [
            "id",
            "name",
            "label",
            "service",
            "node",
            "desired-state",
            "_up-to-date",
            "runtime",
        ];
        let unknown = filters.iter().find(|it| !known.contains(&it.key.as_str()));
        if let Some(unknown) = unknown {
            let message = format!("invalid filter '{}'", unknown.key);
            return Err(Refusal::invalid(message));
        }
        let mut read = Self {
            filters,
            nodes: Vec::new(),
            services: Vec::new(),
            states: Vec::new(),
        };
        for ListFilter { key, value } in filters {
            match key.as_str() {
                "node" => read.nodes.push(find::node(context, value, Some(at))?.id),
                "service" => read.services.push(find::service(context, value)?.id),
                _ => {}
            }
        }
        for ListFilter { key, value } in filters {
            if key == "desired-state" && !value.is_empty() {
                let word = value.to_ascii_lowercase();
                let state = TaskState::ALL
                    .iter()
                    .find(|it| it.as_str() == word)
                    .copied();
                read.states.push(state.ok_or_else(|| {
                    let message = format!("Invalid desired-state filter: '{value}'");
                    Refusal::new(GrpcCode::Unknown, message)
                })?);
            }
        }
        Ok(read)
    }

    /// The services in the filters.
    pub(super) fn services(&self) -> impl Iterator<Item = ServiceId> {
        self.services.iter().copied()
    }

    /// The nodes in the filters.
    pub(super) fn nodes(&self) -> impl Iterator<Item = NodeId> {
        self.nodes.iter().copied()
    }

    /// Whether a task matches the filters other than `node` and `service`.
    fn passes(&self, context: &Context, task: &Task) -> bool {
        let any = |key: &str, holds: &dyn Fn(&str) -> bool| {
            let mut values = self.filters.iter().filter(|it| it.key == key).peekable();
            values.peek().is_none() || values.any(|filter| holds(&filter.value))
        };
        let service = task.service_id.and_then(|id| context.store.service(id));
        let has_label = |filter: &ListFilter| {
            let (key, value) = filter.value.split_once('=').unwrap_or((&filter.value, ""));
            let labels = service.map(|service| &service.spec.annotations.labels);
            let found = labels.and_then(|labels| labels.get(key));
            found.is_some_and(|found| value.is_empty() || found == value)
        };
        let mut labels = self.filters.iter().filter(|it| it.key == "label");
        (self.states.is_empty() || self.states.contains(&task.desired_state))
            && any("id", &|value| context.ids.text(task.id).starts_with(value))
            && any("name", &|value| {
                naming::task_name(context, task).starts_with(value)
            })
            && any("runtime", &|value| value == "container")
            && any("_up-to-date", &|value| {
                let is_dirty = |service| is_task_dirty(&context.store, &context.ids, service, task);
                matches!(value, "1" | "true") != service.is_some_and(|service| is_dirty(service))
            })
            && labels.all(has_label)
    }

    /// Whether a task of a listed service matches the other filters.
    pub(in crate::docker) fn pass(&self, context: &Context, task: &Task) -> bool {
        let is_there = || task.node_id.is_some_and(|node| self.nodes.contains(&node));
        (self.nodes.is_empty() || is_there()) && self.passes(context, task)
    }

    /// Whether a task on a listed node matches the other filters.
    pub(in crate::docker) fn pass_on_node(&self, context: &Context, task: &Task) -> bool {
        let is_of = || {
            task.service_id
                .is_some_and(|id| self.services.contains(&id))
        };
        (self.services.is_empty() || is_of()) && self.passes(context, task)
    }
}

/// A task as a row of a table.
pub(super) fn task_row(context: &Context, task: &Task, options: &TaskListOptions) -> TaskRow {
    let service = task.service_id.and_then(|id| context.store.service(id));
    let service_name = match (service, task.service_id) {
        (Some(service), _) if !options.no_resolve => service.name().to_owned(),
        (_, Some(id)) => context.ids.text(id),
        (_, None) => String::new(),
    };
    let place = match (task.slot, task.node_id) {
        (0, node) => node.map(|node| context.ids.text(node)).unwrap_or_default(),
        (slot, _) => slot.to_string(),
    };
    let node = match task.node_id.map(|id| (id, context.store.node(id))) {
        Some((_, Some(node))) if !options.no_resolve => context.hostname(node).to_owned(),
        Some((id, _)) => context.ids.text(id),
        None => String::new(),
    };
    TaskRow {
        id: context.ids.text(task.id),
        name: format!("{service_name}.{place}"),
        created_at: task.meta.created_at,
        image: task.spec.container.reference(),
        node,
        desired_state: task.desired_state,
        state: task.status.state,
        age_ns: context.now.since(task.status.timestamp),
        error: task.status.err.to_string(),
        // The agent reports ports while the task runs.
        ports: match task.status.state {
            TaskState::Running => task.host_ports().copied().collect(),
            _ => Vec::new(),
        },
    }
}

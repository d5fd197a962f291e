//! Lists of tasks: filters and columns.
//!
//! Upstream: docker/cli `cli/command/task`, moby `daemon/cluster/filters.go`, SwarmKit
//! `manager/controlapi/task.go`.

use super::{filter, find};
use crate::base::ids::{NodeId, ServiceId};
use crate::docker::cli::print::{TaskListOptions, TaskRow};
use crate::docker::cli::values::ListFilter;
use crate::manager::control::{GrpcCode, Refusal};
use crate::manager::orchestrator::dirty::is_task_dirty;
use crate::state::context::Context;
use crate::state::model::{Task, TaskState};
use crate::state::naming;

const FILTER_KEYS: [&str; 8] = [
    "id",
    "name",
    "label",
    "service",
    "node",
    "desired-state",
    "_up-to-date",
    "runtime",
];

/// Filters on tasks. Values of one key are alternatives, except for labels; different keys must all
/// match.
pub(in crate::docker) struct TaskFilters<'f> {
    filters: &'f [ListFilter],
    nodes: Vec<NodeId>,
    services: Vec<ServiceId>,
    desired_states: Vec<TaskState>,
}

impl<'f> TaskFilters<'f> {
    /// Parses filters and looks up the nodes and services in them. Unknown ones are errors.
    pub(in crate::docker) fn read(
        context: &Context,
        at: NodeId,
        filters: &'f [ListFilter],
    ) -> Result<Self, Refusal> {
        filter::check_keys(filters, &FILTER_KEYS)?;

        let mut nodes = Vec::new();
        let mut services = Vec::new();
        for ListFilter { key, value } in filters {
            match key.as_str() {
                "node" => nodes.push(find::node(context, value, Some(at))?.id),
                "service" => services.push(find::service(context, value)?.id),
                _ => {}
            }
        }

        let desired_states = filter::values(filters, "desired-state")
            .filter(|value| !value.is_empty())
            .map(parse_desired_state)
            .collect::<Result<_, _>>()?;
        Ok(Self {
            filters,
            nodes,
            services,
            desired_states,
        })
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
    fn matches_attributes(&self, context: &Context, task: &Task) -> bool {
        if !self.desired_states.is_empty() && !self.desired_states.contains(&task.desired_state) {
            return false;
        }

        let filters = self.filters;
        let service = task.service_id.and_then(|id| context.store.service(id));
        let labels = service.map(|service| &service.spec.annotations.labels);
        filter::allows(filters, "runtime", |runtime| runtime == "container")
            && filter::allows(filters, "id", |prefix| {
                context.ids.text(task.id).starts_with(prefix)
            })
            && filter::allows(filters, "name", |prefix| {
                naming::task_name(context, task).starts_with(prefix)
            })
            && filter::allows(filters, "_up-to-date", |value| {
                let is_up_to_date =
                    service.is_none_or(|it| !is_task_dirty(&context.store, &context.ids, it, task));
                filter::is_true(value) == is_up_to_date
            })
            && filter::allows_labels(filters, "label", labels)
    }

    /// Whether a task matches all filters.
    pub(in crate::docker) fn matches(&self, context: &Context, task: &Task) -> bool {
        self.matches_except_service(context, task) && self.matches_except_node(context, task)
    }

    /// Whether a task matches all filters but `service`, for a caller that lists tasks by service.
    pub(in crate::docker) fn matches_except_service(&self, context: &Context, task: &Task) -> bool {
        let node_matches =
            self.nodes.is_empty() || task.node_id.is_some_and(|id| self.nodes.contains(&id));
        node_matches && self.matches_attributes(context, task)
    }

    /// Whether a task matches all filters but `node`, for a caller that lists tasks by node.
    pub(in crate::docker) fn matches_except_node(&self, context: &Context, task: &Task) -> bool {
        let service_matches = self.services.is_empty()
            || task
                .service_id
                .is_some_and(|id| self.services.contains(&id));
        service_matches && self.matches_attributes(context, task)
    }
}

fn parse_desired_state(value: &str) -> Result<TaskState, Refusal> {
    let word = value.to_ascii_lowercase();
    let state = TaskState::ALL.iter().find(|state| state.as_str() == word);
    state.copied().ok_or_else(|| {
        let message = format!("Invalid desired-state filter: '{value}'");
        Refusal::new(GrpcCode::Unknown, message)
    })
}

/// A task as a row of a table.
pub(super) fn task_row(context: &Context, task: &Task, options: &TaskListOptions) -> TaskRow {
    let node_name = match task.node_id {
        Some(node) => node_label(context, node, options),
        None => String::new(),
    };

    TaskRow {
        id: context.ids.text(task.id),
        name: task_label(context, task, options),
        created_at: task.meta.created_at,
        image: task.spec.container.reference(),
        node: node_name,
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

/// `SERVICE.SLOT`, or `SERVICE.NODE_ID` for a task of a global service, whose slot is 0.
fn task_label(context: &Context, task: &Task, options: &TaskListOptions) -> String {
    let service = match task.service_id {
        Some(service) => service_label(context, service, options),
        None => String::new(),
    };
    match (task.slot, task.node_id) {
        (0, Some(node)) => format!("{service}.{}", context.ids.text(node)),
        (0, None) => format!("{service}."),
        (slot, _) => format!("{service}.{slot}"),
    }
}

/// The name of a service, or its id with `--no-resolve` and after its removal.
fn service_label(context: &Context, id: ServiceId, options: &TaskListOptions) -> String {
    match context.store.service(id) {
        Some(service) if !options.no_resolve => service.name().to_owned(),
        _ => context.ids.text(id),
    }
}

/// The hostname of a node, or its id with `--no-resolve` and after its removal.
fn node_label(context: &Context, id: NodeId, options: &TaskListOptions) -> String {
    match context.store.node(id) {
        Some(node) if !options.no_resolve => context.hostname(node).to_owned(),
        _ => context.ids.text(id),
    }
}

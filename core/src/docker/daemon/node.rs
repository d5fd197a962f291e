//! `docker node`.

use std::sync::Arc;

use super::list::print_list;
use super::tasks::{TaskFilters, task_row};
use super::{find, join};
use crate::base::collections::StableSort as _;
use crate::base::ids::NodeId;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::node::{NodeLs, NodePs, NodeRm, NodeRoleChange, NodeUpdate};
use crate::docker::cli::print::{self, ManagerStatus, NodeRow};
use crate::docker::cli::values::ListFilter;
use crate::manager::control::{self, GrpcCode, Refusal};
use crate::state::context::Context;
use crate::state::model::{Labels, Node, NodeRole, NodeSpec, Version};
use crate::state::raft::Reachability;

/// The manager status of a node, as the queried manager sees it. Without Raft members, as in
/// component tests, the manager is the leader.
pub fn manager_status(context: &Context, node: &Node) -> Option<ManagerStatus> {
    if context.raft.is_empty() {
        return (node.role == NodeRole::Manager).then_some(ManagerStatus::Leader);
    }
    let (leads, reachability) = context.raft.standing(node.id, context.now)?;
    Some(match reachability {
        _ if leads => ManagerStatus::Leader,
        Reachability::Reachable => ManagerStatus::Reachable,
        Reachability::Unreachable => ManagerStatus::Unreachable,
    })
}

/// `docker node ls`
pub(super) fn ls(context: &Context, at: NodeId, command: &NodeLs) -> CommandOutput {
    let nodes = match listed(context, &command.filters) {
        Ok(nodes) => nodes,
        Err(refusal) => return refusal.into(),
    };
    print_list(context, &command.format, || {
        let rows = nodes.iter().map(|node| row(context, node, at)).collect();
        print::node_ls(rows, &command.format, command.quiet)
    })
}

/// The nodes that match the filters.
pub(in crate::docker) fn listed(
    context: &Context,
    filters: &[ListFilter],
) -> Result<Vec<Arc<Node>>, Refusal> {
    if let Some(unknown) = filters.iter().find(|it| !is_known_filter(&it.key)) {
        let message = format!("invalid filter '{}'", unknown.key);
        return Err(Refusal::invalid(message));
    }
    if let Some(refusal) = wrong_value(filters) {
        return Err(refusal);
    }
    let nodes = context.store.nodes();
    Ok(nodes
        .filter(|node| passes(context, node, filters))
        .cloned()
        .collect())
}

fn row(context: &Context, node: &Node, at: NodeId) -> NodeRow {
    let engine = node
        .description
        .as_ref()
        .and_then(|description| description.engine.as_ref());
    NodeRow {
        id: context.ids.text(node.id),
        is_self: node.id == at,
        hostname: context.hostname(node).to_owned(),
        state: node.status.state,
        availability: node.spec.availability,
        manager: manager_status(context, node),
        engine_version: engine
            .map(|engine| engine.engine_version.clone())
            .unwrap_or_default(),
    }
}

fn is_known_filter(key: &str) -> bool {
    matches!(
        key,
        "id" | "name" | "label" | "node.label" | "role" | "membership"
    )
}

/// The error for an invalid value of a filter.
fn wrong_value(filters: &[ListFilter]) -> Option<Refusal> {
    let is_wrong = |filter: &&ListFilter| match filter.key.as_str() {
        _ if filter.value.is_empty() => false,
        "role" => NodeRole::parse(&filter.value.to_ascii_lowercase()).is_none(),
        "membership" => {
            let word = filter.value.to_ascii_lowercase();
            !matches!(word.as_str(), "accepted" | "pending")
        }
        _ => false,
    };
    filters.iter().find(is_wrong).map(|filter| {
        let ListFilter { key, value } = filter;
        let message = format!("Invalid {key} filter: '{value}'");
        Refusal::new(GrpcCode::Unknown, message)
    })
}

/// Whether a node matches the filters. Values of one key are alternatives, except for labels;
/// different keys must all match.
fn passes(context: &Context, node: &Node, filters: &[ListFilter]) -> bool {
    let keys = ["id", "name", "role", "membership"];
    let alternatives = keys.into_iter().all(|key| {
        // An empty role or membership is ignored.
        let is_asked = |filter: &&ListFilter| {
            filter.key == key && (matches!(key, "id" | "name") || !filter.value.is_empty())
        };
        let mut values = filters.iter().filter(is_asked).peekable();
        values.peek().is_none()
            || values.any(|filter| match key {
                "id" => context.ids.text(node.id).starts_with(&filter.value),
                "name" => node.hostname().starts_with(&filter.value),
                "role" => node.role.as_str() == filter.value.to_ascii_lowercase(),
                _ => filter.value.eq_ignore_ascii_case("accepted"),
            })
    });
    let engine = node.description.as_ref().and_then(|it| it.engine.as_ref());
    let has_label = |labels: &Labels, filter: &ListFilter| {
        let (key, value) = filter.value.split_once('=').unwrap_or((&filter.value, ""));
        let found = labels.get(key);
        found.is_some_and(|found| value.is_empty() || found == value)
    };
    let labels = filters.iter().all(|filter| match filter.key.as_str() {
        "label" => engine.is_some_and(|engine| has_label(&engine.labels, filter)),
        "node.label" => has_label(&node.spec.annotations.labels, filter),
        _ => true,
    });
    alternatives && labels
}

/// `docker node update`
pub(super) fn update(context: &mut Context, command: &NodeUpdate) -> CommandOutput {
    let node = match find::node(context, &command.node, None) {
        Ok(node) => node,
        Err(refusal) => return refusal.into(),
    };
    let spec = match command.apply(&node.spec) {
        Ok(spec) => spec,
        Err(refusal) => return refusal,
    };
    match write(context, &node, node.meta.version, spec) {
        Ok(()) => CommandOutput::printed(format!("{}\n", command.node)),
        Err(refusal) => refusal.into(),
    }
}

/// Replaces the spec of a node if the client has seen its latest version.
pub(in crate::docker) fn write(
    context: &mut Context,
    node: &Node,
    seen: Version,
    spec: NodeSpec,
) -> Result<(), Refusal> {
    control::check_demotion(context, node, &spec)?;
    Ok(control::update_node(context, node.id, seen, spec)?)
}

/// `docker node promote` and `docker node demote`. The first failure ends the command.
pub(super) fn change_role(context: &mut Context, command: &NodeRoleChange) -> CommandOutput {
    let mut printed = CommandOutput::default();
    for name in &command.nodes {
        let changed = find::node(context, name, None).and_then(|node| {
            if node.spec.desired_role == command.role {
                return Ok(command.already(&context.ids.text(node.id)));
            }
            let mut spec = node.spec.clone();
            spec.desired_role = command.role;
            write(context, &node, node.meta.version, spec).map(|()| command.done(name))
        });
        match changed {
            Ok(line) => printed.stdout += &line,
            Err(refusal) => return join([printed, refusal.into()]),
        }
    }
    printed
}

/// `docker node rm`
pub(super) fn rm(context: &mut Context, command: &NodeRm) -> CommandOutput {
    join(command.nodes.iter().map(|name| {
        let removed = find::node(context, name, None)
            .and_then(|node| Ok(control::remove_node(context, node.id, command.force)?));
        match removed {
            Ok(()) => CommandOutput::printed(format!("{name}\n")),
            Err(refusal) => refusal.into(),
        }
    }))
}

/// `docker node ps`
pub(super) fn ps(context: &Context, at: NodeId, command: &NodePs) -> CommandOutput {
    let mut nodes = Vec::new();
    let mut refusals = Vec::new();
    for name in &command.nodes {
        match find::node(context, name, Some(at)) {
            Ok(node) => nodes.push(node.id),
            Err(refusal) => refusals.push(refusal.into()),
        }
    }
    let mut rows = Vec::new();
    // The client sends one request for each node that exists. Without any, the filters are not
    // checked.
    if !nodes.is_empty() {
        let filters = match TaskFilters::read(context, at, &command.filters) {
            Ok(filters) => filters,
            Err(refusal) => return refusal.into(),
        };
        nodes.extend(filters.nodes());
        nodes.order();
        nodes.dedup();
        for node in nodes {
            let tasks = context.store.tasks_of_node(node);
            let listed = tasks.filter(|task| filters.pass_on_node(context, task));
            rows.extend(listed.map(|task| task_row(context, task, &command.options)));
        }
    }
    if rows.is_empty() && !refusals.is_empty() {
        return join(refusals);
    }
    let table = print::task_ls(rows, &command.options);
    join(
        std::iter::once(table.map_or_else(|refusal| refusal, CommandOutput::printed))
            .chain(refusals),
    )
}

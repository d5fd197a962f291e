//! `docker node`.

use std::sync::Arc;

use super::list::print_list;
use super::tasks::{TaskFilters, task_row};
use super::{filter, find, join};
use crate::base::collections::StableSort as _;
use crate::base::ids::NodeId;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::node::{NodeLs, NodePs, NodeRm, NodeRoleChange, NodeUpdate};
use crate::docker::cli::print::{self, ManagerStatus, NodeRow, TaskRow};
use crate::docker::cli::values::ListFilter;
use crate::manager::control::{self, GrpcCode, Refusal};
use crate::state::context::Context;
use crate::state::model::{Node, NodeRole, NodeSpec, Version};
use crate::state::raft::Reachability;

const FILTER_KEYS: [&str; 6] = ["id", "name", "label", "node.label", "role", "membership"];

/// The manager status of a node, as the queried manager sees it. Without Raft members, as in
/// component tests, the manager is the leader.
pub(crate) fn manager_status(context: &Context, node: &Node) -> Option<ManagerStatus> {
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
    filter::check_keys(filters, &FILTER_KEYS)?;
    check_filter_values(filters)?;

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

fn check_filter_values(filters: &[ListFilter]) -> Result<(), Refusal> {
    for ListFilter { key, value } in filters {
        let is_valid = match key.as_str() {
            "role" => NodeRole::parse(&value.to_ascii_lowercase()).is_some(),
            "membership" => matches!(value.to_ascii_lowercase().as_str(), "accepted" | "pending"),
            _ => true,
        };
        if !is_valid && !value.is_empty() {
            let message = format!("Invalid {key} filter: '{value}'");
            return Err(Refusal::new(GrpcCode::Unknown, message));
        }
    }
    Ok(())
}

/// Whether a node matches the filters. Values of one key are alternatives, except for labels;
/// different keys must all match.
fn passes(context: &Context, node: &Node, filters: &[ListFilter]) -> bool {
    let id = || context.ids.text(node.id);
    let engine = node.description.as_ref().and_then(|it| it.engine.as_ref());

    filter::allows(filters, "id", |prefix| id().starts_with(prefix))
        && filter::allows(filters, "name", |prefix| {
            node.hostname().starts_with(prefix)
        })
        && allows_word(filters, "role", node.role.as_str())
        && allows_word(filters, "membership", "accepted")
        && filter::allows_labels(filters, "label", engine.map(|engine| &engine.labels))
        && filter::allows_labels(filters, "node.label", Some(&node.spec.annotations.labels))
}

/// Whether the filters with a key allow a role or a membership. Case and empty values are ignored.
fn allows_word(filters: &[ListFilter], key: &str, word: &str) -> bool {
    filter::values(filters, key).all(str::is_empty)
        || filter::values(filters, key).any(|value| value.eq_ignore_ascii_case(word))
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

/// `docker node ps`. Errors about unknown nodes follow the table, or replace an empty one.
pub(super) fn ps(context: &Context, at: NodeId, command: &NodePs) -> CommandOutput {
    let mut nodes = Vec::new();
    let mut refusals = Vec::new();
    for name in &command.nodes {
        match find::node(context, name, Some(at)) {
            Ok(node) => nodes.push(node.id),
            Err(refusal) => refusals.push(refusal.into()),
        }
    }

    let rows = match task_rows(context, at, nodes, command) {
        Ok(rows) => rows,
        Err(refusal) => return refusal.into(),
    };
    if rows.is_empty() && !refusals.is_empty() {
        return join(refusals);
    }
    let table = print::task_ls(rows, &command.options)
        .map_or_else(|refusal| refusal, CommandOutput::printed);
    join(std::iter::once(table).chain(refusals))
}

/// The rows for the tasks of some nodes that pass the filters of a command.
fn task_rows(
    context: &Context,
    at: NodeId,
    mut nodes: Vec<NodeId>,
    command: &NodePs,
) -> Result<Vec<TaskRow>, Refusal> {
    // The client sends one request for each node. Without any, the filters are not checked.
    if nodes.is_empty() {
        return Ok(Vec::new());
    }

    let filters = TaskFilters::read(context, at, &command.filters)?;
    // The arguments are sent as `node` filters, so `--filter node=` adds to them.
    nodes.extend(filters.nodes());
    nodes.order();
    nodes.dedup();

    let mut rows = Vec::new();
    for node in nodes {
        let tasks = context.store.tasks_of_node(node);
        let listed = tasks.filter(|task| filters.matches_except_node(context, task));
        rows.extend(listed.map(|task| task_row(context, task, &command.options)));
    }
    Ok(rows)
}

//! Finds the risks of a deployed stack, both in its specs and in the cluster and the placement of
//! tasks.

use super::document::listed;
use super::losses::Loss;
use super::{Unplaced, belongs};
use crate::base::collections::{FlatMap, StableSort as _};
use crate::state::context::Context;
use crate::state::message::risk as message;
use crate::state::model::{NodeRole, Service, TaskState};
use crate::tools::advice::rehearse::{
    Majority, Risk, RiskKind, possible_nodes, replicas, spec_risks,
};

/// The risks of a cluster with a deployed stack. `losses` are the effects of losing each node.
pub(super) fn find(context: &Context, losses: &[Loss], stack: &str) -> Vec<Risk> {
    let mut risks = Vec::new();
    let mut only_nodes = FlatMap::new();
    for service in services(context, stack) {
        let possible = possible_nodes(context, service);
        if let Some(risk) = single_node_risk(context, service, &possible) {
            if risk.kind == RiskKind::OneNode {
                only_nodes.insert(service.name().to_owned(), possible[0].clone());
            }
            risks.push(risk);
        }
        risks.extend(spec_risks(context, service));
    }

    risks.extend(
        losses
            .iter()
            .filter_map(|loss| node_loss_risk(loss, &only_nodes)),
    );
    add_manager_risks(&mut risks, context);
    risks.extend(super::networks::shared_names(context, stack));
    sort(&mut risks);
    risks
}

/// Puts the worst risks first.
pub(super) fn sort(risks: &mut [Risk]) {
    risks.order_by(|a, b| (a.kind, &a.subject).cmp(&(b.kind, &b.subject)));
}

fn services<'k>(context: &'k Context, stack: &str) -> Vec<&'k Service> {
    let services = context.store.services();
    services
        .filter(|service| belongs(&service.spec.annotations.labels, stack))
        .map(|service| &**service)
        .collect()
}

/// Returns a risk if the failure of a node leaves tasks that fit nowhere else. `only_nodes` has the
/// node of each service with a `OneNode` risk, whose loss is not reported again.
fn node_loss_risk(loss: &Loss, only_nodes: &FlatMap<String, String>) -> Option<Risk> {
    let unplaced: Vec<&Unplaced> = loss
        .unplaced
        .iter()
        .filter(|task| only_nodes.get(task.service()) != Some(&loss.node))
        .collect();
    let names: Vec<&str> = unplaced.iter().map(|it| it.task.as_str()).collect();
    let tasks = listed(&names);

    let groups = tasks_by_reason(&unplaced);
    let clauses: Vec<String> = groups
        .iter()
        .map(|(reason, names)| format!("{} {reason}", listed(names)))
        .collect();
    let detail = clauses.join("; ");

    let message = match groups.as_slice() {
        [] => return None,
        [(shared_reason, _)] => message::node_loss(&tasks, shared_reason),
        _ => message::node_loss(&tasks, &detail),
    };
    Some(Risk::new(RiskKind::NodeLoss, &loss.node, detail, message))
}

/// Returns each of the scheduler's reasons once, with the names of the tasks that wait for it.
fn tasks_by_reason<'t>(unplaced: &[&'t Unplaced]) -> Vec<(&'t str, Vec<&'t str>)> {
    let mut groups: Vec<(&str, Vec<&str>)> = Vec::new();
    for &task in unplaced {
        // Docker's error is `no suitable node (...)`, and the risk already says the first part.
        let reason = task.why.trim_start_matches("no suitable node ");
        match groups.iter_mut().find(|(other, _)| *other == reason) {
            Some((_, names)) => names.push(&task.task),
            None => groups.push((reason, vec![task.task.as_str()])),
        }
    }
    groups
}

/// Returns a risk if the loss of one node takes all tasks of a service. The first cause that
/// applies wins: one possible node, one replica, or all replicas on the same node. `possible` are
/// the hostnames of the nodes that may run the service.
fn single_node_risk(context: &Context, service: &Service, possible: &[String]) -> Option<Risk> {
    let wanted = replicas(service).filter(|&wanted| wanted > 0)?;

    let name = service.name();
    if let [node] = possible {
        let message = message::one_node(node);
        return Some(Risk::new(RiskKind::OneNode, name, node, message));
    }
    if wanted == 1 {
        return Some(Risk::new(RiskKind::OneTask, name, "", message::one_task()));
    }

    let node = node_with_all_replicas(context, service, wanted)?;
    let message = message::same_node(wanted, node);
    Some(Risk::new(RiskKind::SameNode, name, node, message))
}

/// Returns the hostname of the node that runs all `wanted` replicas of a service, if one does.
fn node_with_all_replicas<'k>(
    context: &'k Context,
    service: &Service,
    wanted: u64,
) -> Option<&'k str> {
    let tasks = context.store.tasks_of_service(service.id);
    let running = tasks.filter(|task| task.status.state == TaskState::Running);
    let mut nodes: Vec<_> = running.filter_map(|task| task.node_id).collect();
    // A service that lacks tasks has a finding for that, and its missing tasks may go to other
    // nodes.
    if (nodes.len() as u64) < wanted {
        return None;
    }

    nodes.order();
    nodes.dedup();
    let [node_id] = nodes.as_slice() else {
        return None;
    };
    let node = context.store.node(*node_id);
    Some(node.map_or("?", |node| node.hostname()))
}

/// Adds the risks of a single manager, of a quorum without a spare manager, and of managers that
/// run tasks.
fn add_manager_risks(risks: &mut Vec<Risk>, context: &Context) {
    let nodes = context.store.nodes();
    let managers: Vec<_> = nodes
        .filter(|node| node.role == NodeRole::Manager)
        .collect();
    if let [manager] = managers.as_slice() {
        let message = message::single_manager();
        let name = manager.hostname();
        risks.push(Risk::new(RiskKind::SingleManager, name, "", message));
    }

    risks.extend(quorum_risk(context));

    for manager in managers {
        let tasks = context.store.tasks_of_node(manager.id);
        let running = tasks.filter(|task| task.status.state == TaskState::Running);
        let count = running.count() as u64;
        let tasks = match count {
            0 => continue,
            1 => "1 task".to_owned(),
            count => format!("{count} tasks"),
        };
        let message = message::busy_manager(count);
        let name = manager.hostname();
        risks.push(Risk::new(RiskKind::BusyManagers, name, tasks, message));
    }
}

/// Returns a risk if there are several managers, but the quorum can spare none of them.
fn quorum_risk(context: &Context) -> Option<Risk> {
    let Majority {
        alive,
        quorum,
        total,
    } = Majority::of(context);
    if total <= 1 || alive > quorum {
        return None;
    }

    let detail = format!("of {total} managers {alive} answer, and {quorum} must");
    let message = message::quorum_at_risk(total as u64, alive as u64, quorum as u64);
    Some(Risk::new(RiskKind::Quorum, "the swarm", detail, message))
}

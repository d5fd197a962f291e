//! When nodes and managers of a recording were lost, and when the state of the swarm is uncertain
//! because of that.
//!
//! How long it takes to notice a loss, to elect a leader and to reconnect an agent is up to chance.
//! Meanwhile two correct swarms can differ.

use std::ops::Range;

use super::{Recording, Step};

/// The time until a loss has taken full effect: the node is down, and its tasks run elsewhere.
const LOSS_S: f64 = 26.0;
/// The time until a loss has taken full effect if a new leader may have to be elected first.
const LOSS_WITH_ELECTION_S: f64 = 75.0;
/// The time until a node that comes back is as it was before.
const BACK_S: f64 = 12.0;
/// The time until a node that comes back is as it was before, in a swarm with several managers.
const MANAGER_BACK_S: f64 = 35.0;
/// A list of nodes need not show a promotion within this time.
const PROMOTION_S: f64 = 1.0;

/// The hostnames of the nodes that are managers at the start.
fn managers(recording: &Recording) -> impl Iterator<Item = &str> {
    recording
        .nodes
        .iter()
        .filter(|node| node.role == "manager")
        .map(|node| node.hostname.as_str())
}

/// Whether a fault makes its nodes unreachable.
fn is_loss(fault: &str) -> bool {
    matches!(
        fault,
        "power-off" | "daemon-kill" | "daemon-stop" | "link-down"
    )
}

/// Whether the state of the swarm at this time is up to chance.
pub(super) fn is_uncertain(recording: &Recording, t: f64) -> bool {
    if stuck(recording).any(|(_, promoted_at)| promoted_at <= t) {
        return true;
    }
    recording
        .steps
        .iter()
        .filter_map(|step| uncertain_period(recording, step))
        .any(|period| period.contains(&t))
}

/// The period after a step in which its effects are incomplete, if that is up to chance.
fn uncertain_period(recording: &Recording, step: &Step) -> Option<Range<f64>> {
    let has_several_managers = managers(recording).count() > 1;
    let (loss_s, back_s) = if has_several_managers {
        (LOSS_WITH_ELECTION_S, MANAGER_BACK_S)
    } else {
        (LOSS_S, BACK_S)
    };

    let duration_s = match step {
        Step::Fault { fault, .. } if is_loss(fault) => loss_s,
        Step::Fault { fault, .. } if fault == "daemon-start" || fault == "link-up" => back_s,
        Step::Command {
            line, exit_code: 0, ..
        } if line.starts_with("docker swarm leave") => loss_s,
        Step::Command { line, .. }
            if has_several_managers && line.starts_with("docker node demote") =>
        {
            back_s
        }
        _ => return None,
    };
    Some(step.t()..step.t() + duration_s)
}

/// When the observation ends: the swarm is gone when its only manager leaves.
pub(super) fn watched_until(recording: &Recording) -> f64 {
    let managers: Vec<&str> = managers(recording).collect();
    let left_at = recording.steps.iter().find_map(|step| match step {
        Step::Command {
            t,
            on,
            line,
            exit_code: 0,
            ..
        } if line == "docker swarm leave --force" && managers == [on] => Some(*t),
        _ => None,
    });
    left_at.unwrap_or(recording.end)
}

/// The periods in which a node could not be reached: from each fault until it was ready again.
pub(super) fn outages(recording: &Recording, hostname: &str) -> Vec<Range<f64>> {
    let loss_times = recording.steps.iter().filter_map(|step| match step {
        Step::Fault {
            t, fault, nodes, ..
        } if is_loss(fault) && nodes.iter().any(|node| node == hostname) => Some(*t),
        _ => None,
    });
    loss_times
        .filter_map(|lost_at| {
            let back = recording.node_changes.iter().find(|change| {
                change.node == hostname && change.t > lost_at && change.state == "ready"
            })?;
            Some(lost_at..back.t)
        })
        .collect()
}

/// Whether a manager came back so recently that its connections may still be missing: the intervals
/// between retries grow.
pub(super) fn has_manager_returned(recording: &Recording, t: f64) -> bool {
    let is_manager = |name: &String| managers(recording).any(|manager| manager == name);
    recording.steps.iter().any(|step| {
        let Step::Fault { fault, nodes, .. } = step else {
            return false;
        };
        let is_recent = (step.t()..step.t() + MANAGER_BACK_S).contains(&t);
        is_recent && fault == "daemon-start" && nodes.iter().any(is_manager)
    })
}

/// Whether there were faults of machines or their network, or nodes that left.
pub(super) fn has_any(recording: &Recording) -> bool {
    let is_fault = |step: &Step| match step {
        Step::Fault { fault, .. } => fault != "probe",
        Step::Command {
            line, exit_code: 0, ..
        } => line.starts_with("docker swarm leave"),
        Step::Command { .. } => false,
    };
    recording.steps.iter().any(is_fault)
}

/// Workers that were promoted but never became managers, with the time of the promotion: no later
/// `docker node ls` shows them as managers. Their engines hang while trying to join.
pub(super) fn stuck(recording: &Recording) -> impl Iterator<Item = (&str, f64)> {
    first_promotions(recording)
        .into_iter()
        .filter(|&(hostname, promoted_at)| {
            let lists = node_lists_after(recording, promoted_at + PROMOTION_S);
            !lists.is_empty() && !lists.iter().any(|list| shows_as_manager(list, hostname))
        })
}

/// The initial workers that were promoted, each with the first time at which it was ready and was
/// to be a manager.
fn first_promotions(recording: &Recording) -> Vec<(&str, f64)> {
    let mut promotions: Vec<(&str, f64)> = Vec::new();
    for change in &recording.node_changes {
        if change.desired_role != "manager" || change.state != "ready" {
            continue;
        }
        let was_worker = recording
            .nodes
            .iter()
            .any(|node| node.hostname == change.node && node.role == "worker");
        let is_first = promotions.iter().all(|(name, _)| *name != change.node);
        if was_worker && is_first {
            promotions.push((&change.node, change.t));
        }
    }
    promotions
}

/// The output of each `docker node ls` after a time.
fn node_lists_after(recording: &Recording, after: f64) -> Vec<&str> {
    let lists = recording.steps.iter().filter_map(|step| match step {
        Step::Command {
            t, line, stdout, ..
        } if line == "docker node ls" && *t > after => Some(stdout.as_str()),
        _ => None,
    });
    lists.collect()
}

fn shows_as_manager(node_list: &str, hostname: &str) -> bool {
    node_list
        .lines()
        .filter(|row| row.split_whitespace().any(|word| word == hostname))
        .any(|row| row.contains("Reachable") || row.contains("Leader"))
}

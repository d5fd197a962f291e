//! Notices about a swarm: what is wrong, the consequence, and the remedy.
//!
//! Managers come first, then services (findings about their data, why their tasks fail, and what
//! `stalls` finds), then nodes. Commands that would help are in backticks. Left out: what resolves
//! itself, such as tasks that are being replaced.

use serde::Serialize;

use super::swarm::{has_left, hostname};
use crate::base::collections::FlatMap;
use crate::base::ids::NodeId;
use crate::node::agent::HiddenCause;
use crate::run::report::finding::{FindingKind, FindingSeverity, SwarmObserver};
use crate::run::report::stalls::{self, Stall};
use crate::run::simulation::Simulation;
use crate::state::message::{self, CommandLine, Message, cluster};
use crate::state::model::{Availability, Node, NodeRole, NodeState, Service, Task, TaskState};
use crate::swarm::{Quorum, Swarm};

/// The maximum number of notices about workers. More would be repetitive.
const NODE_COUNT_MAX: usize = 8;

/// The command that removes all network partitions.
const HEAL: &str = "heal";

/// Something that is wrong with the swarm right now, such as a node that is down, with its remedy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Notice {
    /// What is wrong, and the consequence.
    pub what: String,
    /// The remedy.
    pub way_out: String,
    /// Whether an operator asked for this state, for example by draining a node.
    pub is_wanted: bool,
    /// The service or node concerned, if `message` does not name it.
    pub subject: Option<String>,
    /// `what` in structured form, without the subject.
    pub message: Message,
    /// `way_out` in structured form.
    pub remedy: Option<Message>,
}

impl Notice {
    pub(super) fn new(message: Message, remedy: Option<Message>) -> Self {
        Self {
            what: message.to_string(),
            way_out: remedy.as_ref().map(ToString::to_string).unwrap_or_default(),
            is_wanted: false,
            subject: None,
            message,
            remedy,
        }
    }

    fn from_stall(stall: Stall) -> Self {
        Self {
            what: stall.to_string(),
            subject: Some(stall.subject),
            ..Self::new(stall.message, Some(stall.remedy))
        }
    }
}

/// Returns notices about what is wrong with the managers, the services and the workers now. Only
/// the first few affected workers get one.
pub fn of(simulation: &Simulation) -> Vec<Notice> {
    let swarm = simulation.swarm();
    let store = &swarm.kernel.store;

    let mut notices = Vec::from_iter(managers_notice(swarm));
    notices.extend(finding_notices(simulation));
    for service in store.services() {
        notices.extend(failure_notices(swarm, service));
    }
    notices.extend(stalls::of(simulation).into_iter().map(Notice::from_stall));

    let worker_notices = store
        .nodes()
        .filter(|node| node.role == NodeRole::Worker)
        .filter_map(|node| worker_notice(simulation, node));
    notices.extend(worker_notices.take(NODE_COUNT_MAX));
    notices
}

/// Returns a notice for each present finding that is not minor. Skips quorum losses and outages,
/// because the notices about managers and about stuck or failing tasks cover them.
fn finding_notices(simulation: &Simulation) -> Vec<Notice> {
    SwarmObserver::of(simulation)
        .events(&[])
        .into_iter()
        .filter(|finding| !matches!(finding.kind, FindingKind::Quorum | FindingKind::Outage))
        .filter(|finding| !finding.is_over && finding.severity > FindingSeverity::Low)
        .map(|finding| Notice::new(finding.message, finding.remedy))
        .collect()
}

/// Returns a notice if managers are unreachable or there is no leader. It says whether the quorum
/// still holds.
fn managers_notice(swarm: &Swarm) -> Option<Notice> {
    let quorum = Quorum::of(swarm);
    let reachable = quorum.left() as u64;
    let total = quorum.total as u64;
    let majority = quorum.majority() as u64;
    let store = &swarm.kernel.store;
    let unreachable_names: Vec<String> =
        quorum.away.iter().map(|&id| hostname(store, id)).collect();

    let can_act = swarm.can_act();
    let message = match unreachable_names.as_slice() {
        [] if can_act => return None,
        names if can_act && reachable > majority => {
            cluster::managers_unreachable(names, reachable, total)
        }
        names if can_act => cluster::managers_unreachable_last_majority(names, reachable, total),
        [only] if total == 1 => cluster::only_manager_unreachable(only),
        names if reachable < majority => cluster::quorum_lost(names, reachable, total),
        _ => cluster::no_leader(),
    };

    let remedy = match quorum.away.first() {
        Some(&first) => recovery_advice(swarm, first),
        None => cluster::connect_majority(CommandLine::typed(HEAL)),
    };
    Some(Notice::new(message, Some(remedy)))
}

/// Returns a notice for each error with which tasks of `service` fail.
fn failure_notices(swarm: &Swarm, service: &Service) -> Vec<Notice> {
    let store = &swarm.kernel.store;
    let mut names_by_error: FlatMap<_, Vec<String>> = FlatMap::new();
    for task in store.tasks_of_service(service.id) {
        if !task.is_wanted() || task.status.state == TaskState::Pending {
            continue;
        }
        let Some(failed) = last_failure(swarm, task) else {
            continue;
        };
        let error = (
            failed.status.err.as_str(),
            swarm.task_ends.hidden_cause(failed),
        );

        let name = store.task_name(task);
        let names = names_by_error.entry(error).or_default();
        if !names.contains(&name) {
            names.push(name);
        }
    }

    let notices = names_by_error
        .into_iter()
        .map(|((error, hidden_cause), names)| {
            let attempts = CommandLine::with("docker service ps", service.name());
            let advice = match hidden_cause {
                Some(cause) => HiddenCause::advice(cause),
                None => message::service::list_attempts(attempts),
            };
            let remedy = stalls::possible_remedy(swarm, advice);
            Notice::new(message::service::tasks_fail(&names, error), Some(remedy))
        });
    notices.collect()
}

/// Returns the last failed one of the tasks that have the slot and the spec of `task`. A slot that
/// runs again after a single failure does not count.
fn last_failure<'s>(swarm: &'s Swarm, task: &Task) -> Option<&'s Task> {
    let mut failed = swarm.task_ends.attempts(task);
    failed.retain(|it| it.status.state >= TaskState::Failed && !it.status.err.is_empty());

    let has_recovered = task.status.state == TaskState::Running && failed.len() <= 1;
    if has_recovered {
        return None;
    }
    failed.last().copied()
}

/// Returns advice with the command that brings an unreachable node back: `recover`, `thaw` or
/// `heal`.
fn recovery_advice(swarm: &Swarm, id: NodeId) -> Message {
    let node = swarm.kernel.store.node(id);
    let name = node.map_or("?", |node| node.hostname());
    if !swarm.is_up(id) {
        cluster::start_node(CommandLine::with("recover", name))
    } else if swarm.is_frozen(id) {
        cluster::thaw_node(CommandLine::with("thaw", name))
    } else {
        cluster::heal_network(CommandLine::typed(HEAL))
    }
}

/// Returns advice for a worker that does not answer. Nothing brings back one that has left.
fn worker_advice(simulation: &Simulation, node: &Node) -> Message {
    let swarm = simulation.swarm();
    if !has_left(simulation, node) {
        return recovery_advice(swarm, node.id);
    }

    let reference = stalls::node_reference(swarm, node);
    cluster::forget_node(CommandLine::with("docker node rm --force", &reference))
}

/// Returns a notice if a worker is down, drained or paused, or has stopped while the managers still
/// list it as ready.
fn worker_notice(simulation: &Simulation, node: &Node) -> Option<Notice> {
    let swarm = simulation.swarm();
    let is_silent = !swarm.is_up(node.id) || swarm.is_frozen(node.id);
    match node.status.state {
        NodeState::Down => Some(down_notice(simulation, node)),
        NodeState::Ready if is_silent => {
            let message = cluster::node_silent(node.hostname());
            Some(Notice::new(message, Some(worker_advice(simulation, node))))
        }
        _ => Some(Notice {
            // An operator has asked for the drain or the pause, but not for a stopped engine.
            is_wanted: !is_silent,
            ..availability_notice(swarm, node)?
        }),
    }
}

/// Returns the notice about a node that the managers have marked as down.
fn down_notice(simulation: &Simulation, node: &Node) -> Notice {
    let swarm = simulation.swarm();
    // The tasks of a node that is down keep the last state that it has reported.
    let mut tasks = swarm.kernel.store.tasks_of_node(node.id);
    let had_tasks = tasks.any(|it| it.status.state <= TaskState::Running);

    let recover = worker_advice(simulation, node);
    if had_tasks {
        let remedy = cluster::tasks_stay_away(recover);
        Notice::new(cluster::node_down(node.hostname()), Some(remedy))
    } else {
        Notice::new(cluster::empty_node_down(node.hostname()), Some(recover))
    }
}

/// Returns a notice if a node is drained or paused. The remedy is to activate it, unless the quorum
/// has to be restored first.
fn availability_notice(swarm: &Swarm, node: &Node) -> Option<Notice> {
    let name = node.hostname();
    let activate = || {
        let node = stalls::node_reference(swarm, node);
        let line = CommandLine::with("docker node update --availability active", &node);
        cluster::activate_node(line)
    };

    let (message, remedy) = match node.spec.availability {
        Availability::Active => return None,
        Availability::Drain => (
            cluster::node_drained(name),
            cluster::tasks_stay_away(activate()),
        ),
        Availability::Pause => (cluster::node_paused(name), activate()),
    };
    Some(Notice::new(
        message,
        Some(stalls::possible_remedy(swarm, remedy)),
    ))
}

//! Notices about a swarm: what is wrong, the consequence, and the remedy.
//!
//! Managers come first, then services (findings about their data, why their tasks fail, and what
//! `stalls` finds), then nodes. Commands that would help are in backticks. Left out: what resolves
//! itself, such as tasks that are being replaced.

use serde::Serialize;

use crate::base::collections::FlatMap;
use crate::base::ids::NodeId;
use crate::run::report::finding::{FindingKind, FindingSeverity, SwarmObserver};
use crate::run::report::stalls::{self, Stall};
use crate::run::simulation::Simulation;
use crate::state::message::{self, CommandLine, Message, cluster};
use crate::state::model::{Availability, Node, NodeRole, NodeState, Service, TaskState};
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

    fn of_stall(stall: Stall) -> Self {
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
    let mut notices: Vec<Notice> = of_managers(swarm).into_iter().collect();
    // Skip the findings about quorum losses and outages, because the notices about managers and
    // about stuck or failing tasks cover them.
    let events = SwarmObserver::of(simulation).events(&[]).into_iter();
    let events = events.filter(|it| !matches!(it.kind, FindingKind::Quorum | FindingKind::Outage));
    let present = events.filter(|it| !it.is_over && it.severity > FindingSeverity::Low);
    notices.extend(present.map(|it| Notice::new(it.message, it.remedy)));
    let services = swarm.kernel.store.services();
    notices.extend(services.flat_map(|service| of_failures(swarm, service)));
    let stalls = stalls::of(simulation).into_iter();
    notices.extend(stalls.map(Notice::of_stall));
    let workers = swarm.kernel.store.nodes();
    let workers = workers.filter(|node| node.role == NodeRole::Worker);
    notices.extend(
        workers
            .filter_map(|node| of_worker(swarm, node))
            .take(NODE_COUNT_MAX),
    );
    notices
}

/// Returns a notice if managers are unreachable or there is no leader. It says whether the quorum
/// still holds.
fn of_managers(swarm: &Swarm) -> Option<Notice> {
    let quorum = Quorum::of(swarm);
    let (away, count) = (&quorum.away, quorum.total);
    let (left, majority) = (quorum.left(), quorum.majority());
    let name = |id: &NodeId| {
        let node = swarm.kernel.store.node(*id);
        node.map_or("?", |node| node.hostname()).to_owned()
    };
    let names: Vec<String> = away.iter().map(name).collect();
    let remedy = match away.first() {
        Some(&first) => recovery_advice(swarm, first),
        None => cluster::connect_majority(CommandLine::typed(HEAL)),
    };
    let (left, total) = (left as u64, count as u64);
    let message = match names.as_slice() {
        [] if swarm.can_act() => return None,
        _ if swarm.can_act() && left > majority as u64 => {
            cluster::managers_unreachable(&names, left, total)
        }
        _ if swarm.can_act() => cluster::managers_unreachable_last_majority(&names, left, total),
        [only] if total == 1 => cluster::only_manager_unreachable(only),
        _ if left < majority as u64 => cluster::quorum_lost(&names, left, total),
        _ => cluster::no_leader(),
    };
    Some(Notice::new(message, Some(remedy)))
}

/// Returns a notice for each error with which tasks of `service` fail. A slot that runs again after
/// a single failure does not count.
fn of_failures(swarm: &Swarm, service: &Service) -> Vec<Notice> {
    let store = &swarm.kernel.store;
    let mut names: FlatMap<&str, Vec<String>> = FlatMap::new();
    for task in store.tasks_of_service(service.id) {
        if !task.is_wanted() || task.status.state == TaskState::Pending {
            continue;
        }
        let others = store.tasks_of_slot(service.id, task.slot_key());
        let failed = others.filter(|other| {
            let status = &other.status;
            other.spec_version == task.spec_version
                && status.state >= TaskState::Failed
                && !status.err.is_empty()
        });
        let failed: Vec<_> = failed.collect();
        let is_well = task.status.state == TaskState::Running && failed.len() < 2;
        if let Some(last) = failed.last()
            && !is_well
        {
            let name = store.task_name(task);
            let same = names.entry(&last.status.err).or_default();
            if !same.contains(&name) {
                same.push(name);
            }
        }
    }
    let notices = names.into_iter().map(|(error, names)| {
        let attempts = CommandLine::with("docker service ps", service.name());
        let remedy = stalls::possible_remedy(swarm, message::service::list_attempts(attempts));
        Notice::new(message::service::tasks_fail(&names, error), Some(remedy))
    });
    notices.collect()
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

/// Returns a notice if a worker is down, drained or paused, or has stopped while the managers still
/// list it as ready.
fn of_worker(swarm: &Swarm, node: &Node) -> Option<Notice> {
    let name = node.hostname();
    let is_silent = !swarm.is_up(node.id) || swarm.is_frozen(node.id);
    let activate = || {
        let node = stalls::node_reference(swarm, node);
        let line = CommandLine::with("docker node update --availability active", &node);
        cluster::activate_node(line)
    };
    // The tasks of a node that is down keep the last state that it has reported.
    let had_tasks = || {
        let mut tasks = swarm.kernel.store.tasks_of_node(node.id);
        tasks.any(|it| it.status.state <= TaskState::Running)
    };
    let (message, remedy) = match (node.status.state, node.spec.availability) {
        (NodeState::Down, _) if !had_tasks() => (
            cluster::empty_node_down(name),
            recovery_advice(swarm, node.id),
        ),
        (NodeState::Down, _) => (
            cluster::node_down(name),
            cluster::tasks_stay_away(recovery_advice(swarm, node.id)),
        ),
        (NodeState::Ready, _) if is_silent => {
            (cluster::node_silent(name), recovery_advice(swarm, node.id))
        }
        (_, Availability::Drain) => (
            cluster::node_drained(name),
            stalls::possible_remedy(swarm, cluster::tasks_stay_away(activate())),
        ),
        (_, Availability::Pause) => (
            cluster::node_paused(name),
            stalls::possible_remedy(swarm, activate()),
        ),
        _ => return None,
    };
    Some(Notice {
        is_wanted: !is_silent && node.status.state != NodeState::Down,
        ..Notice::new(message, Some(remedy))
    })
}

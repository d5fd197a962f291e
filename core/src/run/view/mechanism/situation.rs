//! Describes whether the services have their tasks at a moment, and which timers the swarm waits
//! for.

use serde::Serialize;

use super::{QuorumSight, QuorumState, VoterSight};
use crate::base::collections::StableSort as _;
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::state::context::Event;
use crate::state::message::{Message, narration as message};
use crate::state::model::{NodeState, Service, ServiceMode, TaskState};
use crate::swarm::Swarm;

/// At most this many services get a sentence of their own. Further services that lack tasks are
/// only counted.
const SERVICE_COUNT_MAX: usize = 2;

/// A timer that the swarm waits for. Another event can end the wait sooner.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RunningTimer {
    /// Who waits, and for what.
    pub message: Message,
    /// When the timer fires, in nanoseconds.
    pub until_ns: u64,
    /// The number of the node that the timer is about, if it is about one.
    pub node: Option<u32>,
}

/// Returns sentences about the services that lack tasks, or for which Docker still counts dead
/// containers. If there are none, returns one sentence about all services.
pub(super) fn sentences(swarm: &Swarm) -> Vec<Message> {
    let store = &swarm.kernel.store;
    let services: Vec<_> = store
        .services()
        .filter(|service| !service.spec.mode.is_job())
        .map(|service| NarratedCounts::of(swarm, service))
        .collect();

    let has_managers = !swarm.kernel.raft.is_empty();
    match services.as_slice() {
        [] if has_managers => vec![message::no_service(store.nodes().count() as u64)],
        // There is no swarm to describe.
        [] => Vec::new(),
        [only] => vec![only.sentence(swarm)],
        _ => sentences_about_several(swarm, services),
    }
}

/// Describes the services that are worst off and counts further under-replicated ones, or says that
/// all of them run.
fn sentences_about_several(swarm: &Swarm, mut services: Vec<NarratedCounts<'_>>) -> Vec<Message> {
    let service_count = services.len();
    services.retain(|it| it.is_under_replicated() || it.dead > 0);
    if services.is_empty() {
        return vec![message::all_running(service_count as u64)];
    }

    // The services without any running task come first, then the other under-replicated ones.
    services.order_by_key(|it| (!it.is_under_replicated(), it.running > 0));
    let (named, others) = services.split_at(services.len().min(SERVICE_COUNT_MAX));
    let mut sentences: Vec<_> = named.iter().map(|it| it.sentence(swarm)).collect();

    let more_lacking = others.iter().filter(|it| it.is_under_replicated()).count();
    if more_lacking > 0 {
        sentences.push(message::more_lacking(more_lacking as u64));
    }
    sentences
}

#[derive(Default)]
struct NarratedCounts<'s> {
    name: &'s str,
    wanted: u64,
    /// The tasks that run and should run. With `stopping` and `dead`, they make up those that the
    /// managers see as running.
    running: u64,
    stopping: u64,
    dead: u64,
}

impl<'s> NarratedCounts<'s> {
    fn of(swarm: &Swarm, service: &'s Service) -> Self {
        let mut counts = Self {
            name: service.name(),
            ..Self::default()
        };
        for task in swarm.kernel.store.tasks_of_service(service.id) {
            if task.is_wanted() {
                counts.wanted += 1;
            }
            if task.status.state != TaskState::Running {
                continue;
            }

            if !swarm.is_alive(task) {
                counts.dead += 1;
            } else if task.is_wanted() {
                counts.running += 1;
            } else {
                counts.stopping += 1;
            }
        }

        if let ServiceMode::Replicated { replicas } = service.spec.mode {
            counts.wanted = replicas;
        }
        counts
    }

    const fn is_under_replicated(&self) -> bool {
        self.running < self.wanted
    }

    fn sentence(&self, swarm: &Swarm) -> Message {
        let state = message::running(self.name, self.running, self.wanted);
        match (self.dead, self.stopping) {
            // Say that Docker still counts dead tasks only if there is a leader. Without one,
            // Docker reports no count.
            (1.., _) if swarm.can_act() => {
                message::still_reported(state, self.running + self.stopping + self.dead)
            }
            (0, 1..) => message::stopping(state, self.stopping),
            _ => state,
        }
    }
}

/// Returns the timers that the swarm waits for, the earliest first, and at most `NODE_COUNT_MAX` of
/// them.
pub(super) fn timers(swarm: &Swarm, quorum: Option<&QuorumSight>) -> Vec<RunningTimer> {
    let leader = quorum.and_then(|it| it.leader).map(NodeId);
    let mut timers: Vec<_> = swarm
        .kernel
        .queue
        .iter()
        .filter_map(|(at, event)| queued_timer(swarm, leader, at, event))
        .collect();

    if let Some(quorum) = quorum
        && quorum.state == QuorumState::Electing
    {
        let voters = quorum.voters.iter();
        timers.extend(voters.filter_map(|voter| election_timer(swarm, voter)));
    }

    timers.order_by_key(|it| it.until_ns);
    timers.truncate(super::NODE_COUNT_MAX);
    timers
}

/// Returns the timer that a queued event stands for, if it is worth showing.
fn queued_timer(
    swarm: &Swarm,
    leader: Option<NodeId>,
    at: SimTime,
    event: &Event,
) -> Option<RunningTimer> {
    let store = &swarm.kernel.store;
    let timer = |message, node: Option<NodeId>| RunningTimer {
        message,
        until_ns: at.as_nanos(),
        node: node.map(|id| id.0),
    };

    Some(match *event {
        Event::NodeBooted { node } => {
            let hostname = store.node(node)?.hostname();
            timer(message::awaits_boot(hostname), Some(node))
        }
        // Without a leader that can write, show only boot timers. The others belong to the leader
        // and would change nothing.
        _ if !swarm.can_act() => return None,
        // The heartbeat timeout, after which the leader marks another node as down.
        Event::NodeSilent { node } if leader != Some(node) => {
            let silent = store
                .node(node)
                .filter(|it| it.status.state != NodeState::Down)?;
            timer(message::awaits_heartbeat(silent.hostname()), Some(node))
        }
        Event::RestartDelayOver { task, .. } => {
            let task = store.task(task).filter(|it| it.is_wanted())?;
            timer(message::awaits_restart(&store.task_name(task)), None)
        }
        Event::UpdateDelayOver { service, .. } => {
            let name = store.service(service)?.name();
            timer(message::awaits_next_batch(name), None)
        }
        Event::UpdateMonitorOver { service } => {
            let name = store.service(service)?.name();
            timer(message::awaits_monitor(name), None)
        }
        _ => return None,
    })
}

fn election_timer(swarm: &Swarm, voter: &VoterSight) -> Option<RunningTimer> {
    let node = swarm.kernel.store.node(NodeId(voter.node))?;
    Some(RunningTimer {
        message: message::awaits_election(node.hostname()),
        until_ns: voter.timeout.as_ref()?.until_ns,
        node: Some(voter.node),
    })
}

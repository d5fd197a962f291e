//! Describes whether the services have their tasks at a moment, and which timers the swarm waits
//! for.

use serde::Serialize;

use super::{QuorumSight, QuorumState};
use crate::base::collections::StableSort as _;
use crate::base::ids::NodeId;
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
    let services = store.services().filter(|it| !it.spec.mode.is_job());
    let mut all: Vec<_> = services.map(|it| NarratedCounts::of(swarm, it)).collect();
    let count = all.len();
    all.retain(|it| count == 1 || it.is_under_replicated() || it.dead > 0);
    all.order_by_key(|it| (!it.is_under_replicated(), it.running > 0));
    match (count, all.len()) {
        (0, _) if swarm.kernel.raft.is_empty() => Vec::new(),
        (0, _) => vec![message::no_service(store.nodes().count() as u64)],
        (_, 0) => vec![message::all_running(count as u64)],
        _ => {
            let more = all
                .iter()
                .skip(SERVICE_COUNT_MAX)
                .filter(|it| it.is_under_replicated())
                .count();
            let named = all
                .iter()
                .take(SERVICE_COUNT_MAX)
                .map(|it| it.sentence(swarm));
            named
                .chain((more > 0).then(|| message::more_lacking(more as u64)))
                .collect()
        }
    }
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
            counts.wanted += u64::from(task.is_wanted());
            if task.status.state == TaskState::Running {
                match (swarm.is_alive(task), task.is_wanted()) {
                    (true, true) => counts.running += 1,
                    (true, false) => counts.stopping += 1,
                    (false, _) => counts.dead += 1,
                }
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
    let store = &swarm.kernel.store;
    let queued = swarm.kernel.queue.iter().filter_map(|(at, event)| {
        let (message, node) = match *event {
            Event::NodeBooted { node } => (
                message::awaits_boot(store.node(node)?.hostname()),
                Some(node.0),
            ),
            // Without a leader that can write, show only boot timers. The others belong to the
            // leader and would change nothing.
            _ if !swarm.can_act() => return None,
            Event::NodeSilent { node } => {
                let silent = store.node(node).filter(|it| {
                    it.status.state != NodeState::Down
                        && quorum.and_then(|it| it.leader) != Some(node.0)
                })?;
                (message::awaits_heartbeat(silent.hostname()), Some(node.0))
            }
            Event::RestartDelayOver { task, .. } => {
                let task = store.task(task).filter(|it| it.is_wanted())?;
                (message::awaits_restart(&store.task_name(task)), None)
            }
            Event::UpdateDelayOver { service, .. } => (
                message::awaits_next_batch(store.service(service)?.name()),
                None,
            ),
            Event::UpdateMonitorOver { service } => (
                message::awaits_monitor(store.service(service)?.name()),
                None,
            ),
            _ => return None,
        };
        Some(RunningTimer {
            message,
            until_ns: at.as_nanos(),
            node,
        })
    });
    let voters = quorum
        .iter()
        .filter(|it| it.state == QuorumState::Electing)
        .flat_map(|it| &it.voters);
    let elections = voters.filter_map(|it| {
        Some(RunningTimer {
            message: message::awaits_election(store.node(NodeId(it.node))?.hostname()),
            until_ns: it.timeout.as_ref()?.until_ns,
            node: Some(it.node),
        })
    });
    let mut all: Vec<_> = queued.chain(elections).collect();
    all.order_by_key(|it| it.until_ns);
    all.truncate(super::NODE_COUNT_MAX);
    all
}

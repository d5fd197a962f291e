//! Backends: tasks that answer requests, with their queues.
//!
//! A process handles `capacity` requests at once, in order of arrival. The time for each is drawn
//! when it arrives, so it is known when it will be answered, unless the process exits before.

use crate::base::collections::{FlatMap, VecDeque};
use crate::node::proxy::Handling;
use crate::state::model::Task;
use std::sync::Arc;

use super::entry_point::Ways;
use super::service_time::ServiceTime;
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::{Listening, Reception};
use crate::node::mesh::{BackendCandidate, MeshView};
use crate::state::registry::image_of;
use crate::state::request_stats::Cause;

/// Maximum number of queued connections (the kernel's `somaxconn`); more are not answered.
const BACKLOG: usize = 4_096;
/// Capacity of a process without a limit.
const CAPACITY_MAX: u32 = 1 << 20;

/// A task that answers requests.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(super) struct Backend {
    pub(super) task: TaskId,
    /// The task as its node received it.
    pub(super) stored: Arc<Task>,
    /// How it answers each client, and the revision of the proxies for which that holds.
    pub(super) handlings: (u64, FlatMap<u32, Arc<Handling>>),
    /// The display name of the task.
    pub(super) name: Arc<str>,
    pub(super) node: NodeId,
    pub(super) reception: Reception,
    /// Whether its node is powered on.
    pub(super) is_up: bool,
    /// Whether `docker pause` has frozen its process.
    pub(super) is_paused: bool,
    /// Whether its node lost power before the process had closed its connections.
    pub(super) has_vanished: bool,
    /// From when its node can answer other nodes.
    pub(super) knows_peers_ns: u64,
    listening: Listening,
    service: ServiceTime,
    capacity: u32,
    /// Open requests, in the order in which they will be done.
    pub(super) requests: VecDeque<ActiveRequest>,
    /// Whether it has dropped its requests and accepts no more.
    pub(super) is_cut: bool,
    /// The number of answered requests per client in the current interval.
    pub(super) answered: Vec<u64>,
}

/// A request that a process is handling or has queued.
#[derive(Clone, Copy, Debug)]
pub(super) struct ActiveRequest {
    /// When it will be done.
    pub(super) done_ns: u64,
    /// When the client first sent it.
    pub(super) first_ns: u64,
    /// When this attempt started.
    pub(super) began_ns: u64,
    /// When the process received it.
    pub(super) accepted_ns: u64,
    /// Network latency that the client sees in addition.
    pub(super) network_ns: u64,
    pub(super) client: u32,
    pub(super) entry_point: u32,
    pub(super) attempt: u32,
    /// Its answer is not counted here: the client no longer waits for it, or it takes another way.
    pub(super) is_abandoned: bool,
    /// Whether the entry point has balanced its connection.
    pub(super) is_balanced: bool,
}

/// The reaction of a process to a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Taken {
    /// It accepts the request and will be done at this time.
    DoneAt(u64),
    /// It refuses the connection.
    Refused,
    /// There is no answer.
    Silent,
}

impl Backend {
    pub(super) fn of(cluster: MeshView<'_>, fact: &BackendCandidate, clients: usize) -> Self {
        let (task, context) = (&fact.task, cluster.context);
        let image = image_of(&context.settings, &task.spec);
        let serving = image.map(|image| &image.serving);
        let node = cluster.context.store.node(fact.node);
        let hostname = node.map_or("", |node| node.hostname());
        Self {
            task: task.id,
            stored: Arc::clone(task),
            handlings: Default::default(),
            name: context.store.task_name(task).into(),
            node: fact.node,
            reception: fact.reception,
            is_up: fact.is_up,
            is_paused: fact.is_paused,
            has_vanished: false,
            knows_peers_ns: 0,
            listening: Listening::of(&context.settings, &task.spec, cluster.container_of(task)),
            service: ServiceTime::of(context.settings.seed, task.id, serving, hostname),
            capacity: serving
                .and_then(|serving| serving.capacity)
                .map_or(CAPACITY_MAX, |capacity| capacity.clamp(1, CAPACITY_MAX)),
            requests: VecDeque::new(),
            is_cut: false,
            answered: vec![0; clients],
        }
    }

    /// Whether its process is running.
    pub(super) fn runs_at(&self, now_ns: u64) -> bool {
        let (now, reception) = (SimTime(now_ns), &self.reception);
        reception.starts_at <= now && now < reception.ends_at
    }

    /// Whether its process accepts connections.
    pub(super) fn listens_at(&self, now_ns: u64) -> bool {
        let (now, reception) = (SimTime(now_ns), &self.reception);
        reception.listens_at <= now && now < reception.closes_at
    }

    /// Whether it keeps a connection that it accepted earlier.
    pub(super) fn keeps_at(&self, now_ns: u64) -> bool {
        SimTime(now_ns) < self.reception.closes_at
    }

    /// Whether it listens on a port.
    #[inline]
    pub(super) fn has_port(&self, port: Option<u32>) -> bool {
        port.is_none_or(|port| self.listening.includes(port))
    }

    /// Why it refuses a connection.
    pub(super) fn refusal(&self, now_ns: u64) -> Cause {
        if SimTime(now_ns) < self.reception.listens_at {
            Cause::NotReady
        } else {
            Cause::Stopping
        }
    }

    /// Why there is no answer.
    pub(super) fn silence(&self, now_ns: u64) -> Cause {
        if self.runs_at(now_ns) {
            Cause::Busy
        } else if self.is_up {
            Cause::Gone
        } else {
            Cause::Unreachable
        }
    }

    /// Handles a connection attempt.
    #[inline]
    pub(super) fn knock(&mut self, now_ns: u64) -> Taken {
        if self.listens_at(now_ns) {
            self.queue(now_ns)
        } else if SimTime(now_ns) < self.reception.ends_at {
            Taken::Refused
        } else {
            Taken::Silent
        }
    }

    /// When a request that arrives now will be done.
    #[inline]
    pub(super) fn queue(&mut self, now_ns: u64) -> Taken {
        let (count, capacity) = (self.requests.len(), self.capacity as usize);
        let begins_ns = match count.checked_sub(capacity) {
            _ if self.is_paused => return Taken::Silent,
            None => now_ns,
            Some(place) if place >= BACKLOG => return Taken::Silent,
            Some(place) => {
                let before = self.requests.get(place);
                before.map_or(now_ns, |before| before.done_ns.max(now_ns))
            }
        };
        Taken::DoneAt(begins_ns.saturating_add(self.service.draw_ns()))
    }

    /// Adds a request at its position in the queue.
    #[inline]
    pub(super) fn accept(&mut self, request: ActiveRequest) {
        let is_last = |last: &ActiveRequest| last.done_ns <= request.done_ns;
        if self.requests.back().is_none_or(is_last) {
            return self.requests.push_back(request);
        }
        let place = self.requests.partition_point(is_last);
        self.requests.insert(place, request);
    }

    /// The open requests whose answers can no longer reach the client, because a node on the way
    /// has failed or is partitioned.
    pub(super) fn lost<'b>(&'b mut self, ways: &Ways<'_>) -> Vec<&'b mut ActiveRequest> {
        let (node, is_up) = (self.node, self.is_up);
        let requests = self.requests.iter_mut();
        requests
            .filter(|request| !request.is_abandoned)
            .filter(|request| {
                !is_up
                    || !ways.is_whole(request.entry_point, node)
                    || ways.entry_points[request.entry_point as usize].wipes(request)
            })
            .collect()
    }
}

//! One request, hop by hop: where it entered, the load balancer's backends there, and the task that
//! got it. For the clients of a scenario, also the tasks that get requests and do not answer.

use serde::Serialize;

use crate::base::ids::TaskId;
use crate::node::mesh::{Owner, RequestTrail, Side, TrailEnd};
use crate::state::model::NetworkAttachment;
use crate::swarm::Swarm;

/// At most this many backends are listed, besides the chosen one. The others are only counted.
const BACKEND_COUNT_MAX: usize = 12;

/// The path of a request through the swarm.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RequestSight {
    /// The name of the node or container that has sent the request.
    pub from: String,
    /// Host and port, as they were typed.
    pub to: String,
    /// The number of the node that the request was sent to, or that has balanced it for a virtual
    /// IP.
    pub entry: Option<u32>,
    /// The first backends of the load balancer on the entry node, newest first, and the chosen
    /// backend. Empty if the request was not balanced.
    pub backends: Vec<BackendSight>,
    /// The total number of backends of the load balancer.
    pub backend_count: usize,
    /// The container that the request was passed to.
    pub receiver: Option<BackendSight>,
    /// How the request has ended.
    pub end: RequestEnd,
    /// The HTTP status of the response.
    pub status: Option<u16>,
    /// When the request was sent, in nanoseconds.
    pub began_ns: u64,
    /// When the request ended, in nanoseconds. Absent while the client waits.
    pub ended_ns: Option<u64>,
}

/// A container that can get a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct BackendSight {
    /// The number of the container's task.
    pub task: u32,
    /// The container's name; empty if it has been removed since.
    pub name: String,
    /// The number of the container's node.
    pub node: Option<u32>,
    /// The container's IP address in the network that the load balancer uses.
    pub address: Option<String>,
    /// Whether the container gets new connections.
    pub is_open: bool,
}

/// How a request has ended, and where.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum RequestEnd {
    /// The client still waits.
    Waiting,
    /// The receiver has answered.
    Answered,
    /// The name did not resolve.
    UnknownName,
    /// Nothing answered at the address.
    NoHost,
    /// Nothing listens on that port of the node.
    PortClosed,
    /// The load balancer has no backend that takes connections.
    NoBackend,
    /// The receiver refused the connection.
    Refused,
    /// Packets did not reach the receiver.
    Lost,
    /// The receiver accepted the connection and did not answer.
    Unanswered,
}

/// A task that gets requests of a client and does not answer them, because it is gone, cannot be
/// reached, does not listen or is overloaded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct DeadEndSight {
    /// The name of the client.
    pub client: String,
    /// The number of the node that sends the requests on to the task.
    pub entry: u32,
    /// The task's number.
    pub task: u32,
}

pub(super) fn dead_ends(swarm: &Swarm) -> Vec<DeadEndSight> {
    let dead_ends = swarm.traffic.dead_ends(&swarm.mesh, swarm.kernel.now);
    let sights = dead_ends.into_iter().map(|dead_end| DeadEndSight {
        client: dead_end.client.to_owned(),
        entry: dead_end.entry.0,
        task: dead_end.task.0,
    });
    sights.collect()
}

/// Returns the path of the last request, or `None` if there has been none.
pub(super) fn sight(swarm: &Swarm) -> Option<RequestSight> {
    let trail = swarm.mesh.last_request.as_deref()?;
    let hops = &trail.hops;
    let side = hops.balancer.map(|(_, side)| side);

    let entry = match trail.owner {
        Some(Owner::Node(node)) => Some(node),
        _ => hops.balancer.map(|(node, _)| node),
    };
    Some(RequestSight {
        from: match trail.asker.container {
            Some(container) => container_name(swarm, container),
            None => swarm.kernel.machine(trail.asker.node).hostname.clone(),
        },
        to: trail.target.clone(),
        entry: entry.map(|node| node.0),
        backends: listed_backends(swarm, trail, side),
        backend_count: hops.backends.len(),
        receiver: hops.task.map(|task| open_backend(swarm, task, side)),
        end: end(trail),
        status: match trail.end {
            Some((_, TrailEnd::Answered(status))) => Some(status),
            _ => None,
        },
        began_ns: trail.began_at.as_nanos(),
        ended_ns: trail.end.map(|(at, _)| at.as_nanos()),
    })
}

/// Returns only the first backends of the load balancer, but always the one that got the request.
fn listed_backends(swarm: &Swarm, trail: &RequestTrail, side: Option<Side>) -> Vec<BackendSight> {
    let mut backends = Vec::new();
    for (index, backend) in trail.hops.backends.iter().enumerate() {
        let task = backend.task;
        if index < BACKEND_COUNT_MAX || Some(task) == trail.hops.task {
            backends.push(BackendSight {
                is_open: backend.is_open,
                ..open_backend(swarm, task, side)
            });
        }
    }
    backends
}

fn end(trail: &RequestTrail) -> RequestEnd {
    let Some((_, end)) = trail.end else {
        return RequestEnd::Waiting;
    };
    let has_receiver = trail.hops.task.is_some();
    match end {
        TrailEnd::Answered(_) => RequestEnd::Answered,
        TrailEnd::Nameless => RequestEnd::UnknownName,
        TrailEnd::Unanswered => RequestEnd::Unanswered,
        TrailEnd::Refused if has_receiver => RequestEnd::Refused,
        TrailEnd::Silent if has_receiver => RequestEnd::Lost,
        _ if trail.hops.balancer.is_some() => RequestEnd::NoBackend,
        TrailEnd::Refused => RequestEnd::PortClosed,
        TrailEnd::Silent => RequestEnd::NoHost,
    }
}

fn container_name(swarm: &Swarm, container: TaskId) -> String {
    if let Some(standalone) = swarm.standalones().get(container) {
        return standalone.name.clone();
    }

    let store = &swarm.kernel.store;
    store
        .task(container)
        .map_or_else(String::new, |task| store.task_name(task))
}

/// Describes a container that gets new connections from the load balancer on `side`.
fn open_backend(swarm: &Swarm, id: TaskId, side: Option<Side>) -> BackendSight {
    let task = swarm.task_of(id);
    let is_used = |attachment: &&NetworkAttachment| match side {
        Some(Side::Ingress) => attachment.network.spec.ingress,
        Some(Side::Inside(network)) => attachment.network.id == network,
        None => false,
    };
    let attachment = task.and_then(|task| task.networks.iter().find(is_used));

    BackendSight {
        task: id.0,
        name: container_name(swarm, id),
        node: task.and_then(|task| task.node_id).map(|node| node.0),
        address: attachment.and_then(|it| Some(it.address?.address.to_string())),
        is_open: true,
    }
}

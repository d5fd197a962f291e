//! The one definition of availability: a task is available while it could answer a new connection
//! to its service.
//!
//! The client stands outside of every partition, and enters the swarm at a node whose engine and
//! overlay network work. Nodes learn of a change at different times, so a task counts from when the
//! first load balancer lists it until the last one has dropped it. That makes an outage a time in
//! which no such client can connect, whatever the seed.

use super::Swarm;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::node::agent::{Container, HealthState, Listening, Reception};
use crate::node::mesh::{GossipSilence, gossip_max_ns};
use crate::state::engine::Serving;
use crate::state::model::Task;
use crate::state::registry::image_of;

/// Why a task is not available.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TaskObstacle {
    /// The task's node has no power.
    NodeOff,
    /// The task's container has not started, or was removed.
    NoProcess,
    /// The task's process has exited with this code.
    Exited(i32),
    Paused,
    /// The task's health check has not passed yet.
    AwaitsHealth,
    Unhealthy,
    /// The task's process does not listen yet.
    WarmingUp,
    /// The task's process listens on none of the ports that lead to it.
    WrongPort,
    /// The task has left the load balancers, or its process has closed its port.
    Stopping,
    /// A partition separates its node from the clients.
    CutOff,
    /// The other nodes cannot reach it over the overlay network, or have dropped it from their load
    /// balancers.
    OffMesh,
}

impl TaskObstacle {
    /// Whether the task would answer a client on its own node.
    pub(crate) const fn is_of_network(self) -> bool {
        matches!(self, Self::CutOff | Self::OffMesh)
    }
}

/// What decides whether a started container is available, now and for as long as no event changes
/// it.
pub(super) struct TaskOutlook<'s> {
    pub(super) container: &'s Container,
    access: AccessTimes,
    listens_at: SimTime,
    has_wrong_port: bool,
    is_cut_off: bool,
}

/// When the way from clients to a container opens and closes. `SimTime::MAX` means never.
struct AccessTimes {
    /// When the health check lets connections in.
    admitted_at: SimTime,
    /// When connections are no longer sent to the container, or no longer accepted by it.
    withdrawn_at: SimTime,
    /// When the other nodes cease to reach the container over the overlay network.
    off_mesh_from: SimTime,
}

impl TaskOutlook<'_> {
    pub(super) fn obstacle_at(&self, at: SimTime) -> Option<TaskObstacle> {
        let container = self.container;
        Some(if let Some(code) = container.exit_code_at(at) {
            TaskObstacle::Exited(code)
        } else if !container.runs_at(at) {
            TaskObstacle::NoProcess
        } else if self.access.withdrawn_at <= at {
            match container.health_at(at) {
                Some(HealthState::Unhealthy) => TaskObstacle::Unhealthy,
                _ => TaskObstacle::Stopping,
            }
        } else if container.is_paused_at(at) {
            TaskObstacle::Paused
        } else if at < self.access.admitted_at {
            TaskObstacle::AwaitsHealth
        } else if self.has_wrong_port {
            TaskObstacle::WrongPort
        } else if at < self.listens_at {
            TaskObstacle::WarmingUp
        } else if self.is_cut_off {
            TaskObstacle::CutOff
        } else if self.access.off_mesh_from <= at {
            TaskObstacle::OffMesh
        } else {
            return None;
        })
    }

    /// Returns the obstacle just before a moment.
    pub(super) fn obstacle_before(&self, at: SimTime) -> Option<TaskObstacle> {
        self.obstacle_at(SimTime(at.0.saturating_sub(1)))
    }

    /// Returns the next time at which the task begins or ceases to answer any client, if no event
    /// comes first.
    pub(super) fn next_change_after(&self, at: SimTime) -> Option<SimTime> {
        // A task answers all clients, only those on its own node, or none.
        let reach = |at| self.obstacle_at(at).map(TaskObstacle::is_of_network);
        let moments = [
            self.access.admitted_at.max(self.listens_at),
            self.access.withdrawn_at,
            self.access.off_mesh_from,
        ];

        moments
            .into_iter()
            .filter(|&moment| at < moment && moment < SimTime::MAX)
            .filter(|&moment| reach(moment) != reach(at))
            .min()
    }
}

impl Swarm {
    /// Whether a task could answer a new connection to its service now.
    pub(crate) fn is_available(&self, task: &Task) -> bool {
        // Expectations ask at every change, and the history mostly has the answer already.
        self.recorded_availability(task)
            .unwrap_or_else(|| self.obstacle(task).is_none())
    }

    /// Returns why a task is not available now.
    pub(crate) fn obstacle(&self, task: &Task) -> Option<TaskObstacle> {
        match self.outlook(task) {
            Ok(outlook) => outlook.obstacle_at(self.kernel.now),
            Err(obstacle) => Some(obstacle),
        }
    }

    /// Returns the outlook of a task's container, or the obstacle if the task has no process.
    pub(super) fn outlook(&self, task: &Task) -> Result<TaskOutlook<'_>, TaskObstacle> {
        let context = &self.kernel;
        let node = task.node_id.ok_or(TaskObstacle::NoProcess)?;
        if !self.has_power(node) {
            return Err(TaskObstacle::NodeOff);
        }

        let container = self
            .cluster()
            .container_of(task)
            .filter(|it| it.started_at.is_some())
            .ok_or(TaskObstacle::NoProcess)?;

        // What the image declares about serving requests tells when the process listens.
        let serving = image_of(&context.settings, &task.spec).map(|it| &it.serving);
        let reception = container
            .reception(serving)
            .ok_or(TaskObstacle::NoProcess)?;

        let is_published = task
            .endpoint
            .as_ref()
            .is_some_and(|it| !it.ports.is_empty());
        // A background task, such as the consumer of a queue, is available without listening.
        let is_server = is_published || serving.is_some_and(|it| *it != Serving::default());

        Ok(TaskOutlook {
            container,
            access: self.access_times(task, node, container, &reception),
            listens_at: if is_server {
                reception.listens_at
            } else {
                reception.starts_at
            },
            has_wrong_port: is_published && self.has_wrong_port(task, container),
            is_cut_off: !context.network.connects_outside(node),
        })
    }

    /// Returns the access times of a task's container on `node`, by the way that clients take.
    fn access_times(
        &self,
        task: &Task,
        node: NodeId,
        container: &Container,
        reception: &Reception,
    ) -> AccessTimes {
        if task.host_ports().next().is_some() {
            // A port in host mode leads straight to the process, whatever its health check says.
            AccessTimes {
                admitted_at: reception.starts_at,
                withdrawn_at: reception.closes_at,
                off_mesh_from: SimTime::MAX,
            }
        } else if task.has_overlay_address() {
            self.overlay_access_times(node, container, reception.closes_at)
        } else {
            // No network leads to the task, so it makes no difference when it closes its port.
            let unhealthy_at = container.unhealthy_from().unwrap_or(SimTime::MAX);
            AccessTimes {
                admitted_at: container.serves_from().unwrap_or(SimTime::MAX),
                withdrawn_at: unhealthy_at.min(reception.ends_at),
                off_mesh_from: SimTime::MAX,
            }
        }
    }

    /// Returns the access times of a container on `node` that clients reach through the load
    /// balancers of other nodes. Its process closes its port at `closes_at`.
    fn overlay_access_times(
        &self,
        node: NodeId,
        container: &Container,
        closes_at: SimTime,
    ) -> AccessTimes {
        let context = &self.kernel;
        let admitted_at = container.serves_from().unwrap_or(SimTime::MAX);
        // That the node has stopped gossiping only matters if clients can enter at another.
        let silence = match GossipSilence::of(context, node) {
            Some(silence) if self.has_intact_node() => Some(silence),
            _ => None,
        };

        // The other nodes only hear that a container leaves if its node still gossips.
        let dropped_at = container
            .leaves_at
            .map(|leaves_at| leaves_at + gossip_max_ns(context))
            .filter(|&heard_at| silence.is_none_or(|it| heard_at < it.from))
            .unwrap_or(SimTime::MAX);

        let off_mesh_from = if context.network.is_data_blocked(node) && self.has_intact_node() {
            SimTime::ZERO
        } else {
            match silence {
                // The others have heard of the container, and keep it until they give its node up.
                Some(silence) if admitted_at < silence.from => silence.drops_at,
                Some(silence) => silence.from,
                None => SimTime::MAX,
            }
        };

        AccessTimes {
            admitted_at,
            withdrawn_at: dropped_at.min(closes_at),
            off_mesh_from,
        }
    }

    /// Whether neither a published port nor an overlay network leads to the port of a task's
    /// process.
    fn has_wrong_port(&self, task: &Task, container: &Container) -> bool {
        match Listening::of(&self.kernel.settings, &task.spec, Some(container)) {
            Listening::Anywhere => false,
            Listening::Nowhere => true,
            Listening::On(port) => {
                let mut published = task.endpoint.iter().flat_map(|it| &it.ports);
                published.all(|it| it.target_port != port)
                    && task.networks.iter().all(|it| it.network.spec.ingress)
            }
        }
    }

    /// Whether clients have a node with a working overlay network. Without one, they enter at the
    /// node of a task.
    pub(crate) fn has_intact_node(&self) -> bool {
        let mut nodes = self.kernel.store.nodes();
        nodes.any(|it| self.has_power(it.id) && !self.is_isolated(it.id))
    }

    fn is_isolated(&self, node: NodeId) -> bool {
        let context = &self.kernel;
        !context.network.connects_outside(node)
            || context.network.is_data_blocked(node)
            || GossipSilence::of(context, node).is_some()
    }

    /// Whether clients reach a node that does not hear when a task leaves the load balancers.
    pub(super) fn has_stale_balancer(&self, node: NodeId) -> bool {
        self.kernel.network.connects_outside(node)
            && GossipSilence::of(&self.kernel, node).is_some()
    }

    /// Returns the nodes that have power, but are partitioned or have lost their part in the
    /// overlay network.
    pub(super) fn isolated_nodes(&self) -> FlatSet<NodeId> {
        let context = &self.kernel;
        let suspects = context
            .network
            .impaired_hosts()
            .chain(context.absences.silent_nodes());
        let mut nodes: Vec<NodeId> = suspects.filter(|&it| self.has_power(it)).collect();
        nodes.order();
        nodes.into_iter().collect()
    }
}

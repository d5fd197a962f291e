//! Networks that the swarm has removed and a node still has.
//!
//! Upstream: moby `api/server/router/network/network_routes.go` (the list merges the engine's
//! networks with the swarm's), `daemon/cluster/executor/container/controller.go` (a network is
//! removed after a container has stopped).

use std::sync::Arc;

use crate::base::ids::NodeId;
use crate::state::context::Context;
use crate::state::model::{Network, TaskState};

/// The networks of the swarm, followed by the removed ones that containers of a node still use.
pub(in crate::docker::daemon) fn of_swarm(context: &Context, at: NodeId) -> Vec<&Arc<Network>> {
    context
        .store
        .networks()
        .chain(removed(context, at))
        .collect()
}

/// The removed networks that containers of a node still use.
pub(super) fn removed(context: &Context, at: NodeId) -> Vec<&Arc<Network>> {
    let store = &context.store;
    let mut networks: Vec<&Arc<Network>> = Vec::new();
    let has_container = TaskState::Preparing..=TaskState::Running;
    let tasks = store
        .tasks_of_node(at)
        .filter(|task| has_container.contains(&task.status.state));
    for attachment in tasks.flat_map(|task| &task.networks) {
        let id = attachment.network.id;
        if store.network(id).is_none() && !networks.iter().any(|other| other.id == id) {
            networks.push(&attachment.network);
        }
    }
    networks
}

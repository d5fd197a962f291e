//! Updates the traffic model from the cluster, after changes that can affect it.
//!
//! Upstream: see [`crate::node::mesh`].

use std::cell::OnceCell;

use super::Traffic;
use super::backend::Backend;
use super::client::Client;
use super::entry_point::{EntryPoint, NodeReach};
use super::setup::TrafficTarget;
use crate::base::collections::{BTreeSet, FlatMap};
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::SimTime;
use crate::node::mesh::{BackendCandidate, MeshView};
use crate::state::endpoints::ServiceEndpoints;
use crate::state::store::Store;

/// The services that publish a port. They are few, so the destinations share one search for them.
fn publishing(cluster: MeshView<'_>) -> Vec<(ServiceId, &ServiceEndpoints)> {
    cluster
        .context
        .own_endpoints()
        .filter(|(_, endpoints)| !endpoints.ports.is_empty())
        .collect()
}

/// Finds the nodes that clients name.
struct EntryNodeFinder<'s> {
    store: &'s Store,
    /// Whether a node has joined since the last update. It may have the name of an old one.
    has_new_nodes: bool,
    /// The nodes by hostname and by address, once that is needed.
    by_name: OnceCell<FlatMap<&'s str, NodeId>>,
}

impl EntryNodeFinder<'_> {
    /// `previous` is the node that the name probably stood for at the last update.
    fn find(&self, name: &str, previous: Option<NodeId>) -> Option<NodeId> {
        if !self.has_new_nodes
            && let Some(node) = previous.and_then(|id| self.store.node(id))
            && node.hostname() == name
        {
            return Some(node.id);
        }

        let by_name = self.by_name.get_or_init(|| {
            let mut by_name = FlatMap::new();
            for node in self.store.nodes() {
                by_name.insert(node.hostname(), node.id);
                by_name.insert(node.status.addr.as_str(), node.id);
            }
            by_name
        });
        by_name.get(name).copied()
    }
}

impl Backend {
    fn update(&mut self, cluster: MeshView<'_>, candidate: &BackendCandidate, now_ns: u64) {
        let has_lost_power = self.is_up && !candidate.is_up;
        self.has_vanished |= has_lost_power && self.keeps_connections_at(now_ns);

        self.peers_known_from_ns = cluster.context.absences.knows_peers_at(candidate.node).0;
        self.reception = candidate.reception;
        self.is_up = candidate.is_up;
        self.is_paused = candidate.is_paused;
    }
}

impl Traffic {
    /// Updates destinations, backends and entry points.
    pub(super) fn update_from_cluster(&mut self, cluster: MeshView<'_>) {
        let network = &cluster.context.network;
        let node_count = cluster.context.store.node_count();
        let changes = Some(network.changes() + cluster.context.absences.changes());
        let has_gossip_changed = changes != self.network_changes || node_count != self.node_count;
        self.network_changes = changes;
        self.node_count = node_count;

        let publishing = publishing(cluster);
        for destination in self.destinations.iter_mut().filter(|it| !it.is_resting) {
            destination.update(cluster, &publishing, has_gossip_changed);
        }
        self.update_backends(cluster);
        self.update_entry_points(cluster);
        self.hold_back_answers(network);
    }

    /// Updates what a new client needs. The cluster has not changed since the last update.
    pub(super) fn update_for_client(&mut self, destination: u32, cluster: MeshView<'_>) {
        self.destinations[destination as usize].update(cluster, &publishing(cluster), false);
        self.update_backends(cluster);
        self.update_entry_points(cluster);
    }

    /// Adds or updates a backend for each task behind a destination, and ends the other backends.
    fn update_backends(&mut self, cluster: MeshView<'_>) {
        let mut present = BTreeSet::new();
        for destination in &self.destinations {
            for candidate in destination.candidates.iter().chain(&destination.hosts) {
                let index = *self
                    .backend_indices
                    .entry(candidate.task.id)
                    .or_insert_with(|| {
                        let index = u32::try_from(self.backends.len()).unwrap_or(u32::MAX);
                        let backend = Backend::of(cluster, candidate, self.sender_count);
                        self.backends.push(backend);
                        self.live.push(index);
                        index
                    });

                let backend = &mut self.backends[index as usize];
                backend.update(cluster, candidate, self.now_ns);

                // A container whose start was interrupted by a crash can start again.
                let drops_requests_at = candidate.reception.cuts_at;
                if backend.has_dropped_requests && drops_requests_at > SimTime(self.now_ns) {
                    backend.has_dropped_requests = false;
                    backend.has_vanished = false;
                    if !self.live.contains(&index) {
                        self.live.push(index);
                    }
                }
                present.insert(index);
            }
        }
        self.end_removed_backends(&present);
    }

    /// Ends the backends that are not among `present`, because their containers have been removed.
    fn end_removed_backends(&mut self, present: &BTreeSet<u32>) {
        let now = SimTime(self.now_ns);
        for &index in self.live.iter().filter(|index| !present.contains(index)) {
            let reception = &mut self.backends[index as usize].reception;
            reception.closes_at = reception.closes_at.min(now);
            reception.cuts_at = reception.cuts_at.min(now);
            reception.ends_at = reception.ends_at.min(now);
        }
    }

    fn update_entry_points(&mut self, cluster: MeshView<'_>) {
        let store = &cluster.context.store;
        let next_node = Some(store.next_node_id());
        let finder = EntryNodeFinder {
            store,
            has_new_nodes: self.next_node != next_node,
            by_name: OnceCell::new(),
        };
        self.next_node = next_node;

        let all_nodes = || store.nodes().map(|node| node.id);
        let has_same_nodes = self.nodes.iter().copied().eq(all_nodes());
        if !has_same_nodes {
            self.nodes = all_nodes().collect();
        }

        let old_count = self.entry_points.len();
        for index in 0..self.clients.len() {
            let client = &self.clients[index];
            if has_same_nodes && uses_all_nodes(client) && !client.entry_points.is_empty() {
                continue;
            }
            let nodes = self.entry_nodes(client, &finder);
            self.set_entry_nodes(index, nodes, cluster);
        }
        self.update_reach(cluster, old_count);
    }

    /// The nodes that receive the connections of a client.
    fn entry_nodes(&self, client: &Client, finder: &EntryNodeFinder<'_>) -> Vec<NodeId> {
        if let Some(node) = client.node {
            return vec![node];
        }

        let names = match &client.setup.target {
            TrafficTarget::Port { nodes, .. } if nodes.is_empty() => return self.nodes.clone(),
            TrafficTarget::Port { nodes, .. } => nodes.as_slice(),
            TrafficTarget::Name { on, .. } => std::slice::from_ref(on),
        };
        let nodes = names.iter().enumerate().filter_map(|(place, name)| {
            let previous = client.entry_points.get(place).map(|&it| self.node_of(it));
            finder.find(name, previous)
        });
        nodes.collect()
    }

    /// Gives the client at `index` the entry points of these nodes.
    fn set_entry_nodes(&mut self, index: usize, nodes: Vec<NodeId>, cluster: MeshView<'_>) {
        let client = &mut self.clients[index];
        client.up_from_ns = match (&client.setup.target, nodes.first()) {
            (TrafficTarget::Port { .. }, _) => 0,
            (TrafficTarget::Name { .. }, Some(&node)) => container_start_ns(cluster, node),
            (TrafficTarget::Name { .. }, None) => u64::MAX,
        };

        let destination = client.destination;
        let numbers = nodes
            .into_iter()
            .map(|node| self.ensure_entry_point(node, destination))
            .collect();
        let entry_points = &self.entry_points;
        self.clients[index].set_entry_points(numbers, |number| entry_points[number as usize].node);
    }

    /// The index of an entry point, which is added if it is new.
    fn ensure_entry_point(&mut self, node: NodeId, destination: u32) -> u32 {
        if let Some(&index) = self.entry_point_indices.get(&(node, destination)) {
            return index;
        }

        let index = u32::try_from(self.entry_points.len()).unwrap_or(u32::MAX);
        self.entry_point_indices.insert((node, destination), index);
        self.entry_points.push(EntryPoint::new(node, destination));
        index
    }

    /// Updates how the known nodes are reached, and returns those for which that has changed.
    fn refresh_node_reach(&mut self, cluster: MeshView<'_>) -> FlatMap<NodeId, NodeReach> {
        let mut changed = FlatMap::new();
        for (&node, last_reach) in &mut self.reach {
            let reach = NodeReach::of(cluster, node, &self.strangers);
            if *last_reach != reach {
                *last_reach = reach;
                changed.insert(node, reach);
            }
        }
        if !changed.is_empty() {
            self.reach_revision += 1;
        }
        changed
    }

    /// Tells the entry points how their nodes are reached. Those from `old_count` on are new.
    fn update_reach(&mut self, cluster: MeshView<'_>, old_count: usize) {
        let changed = self.refresh_node_reach(cluster);
        let reach_of = |node| NodeReach::of(cluster, node, &self.strangers);

        // Without a change, only the new entry points have to be told.
        let first = if changed.is_empty() { old_count } else { 0 };
        for (index, entry_point) in self.entry_points.iter_mut().enumerate().skip(first) {
            let destination = &self.destinations[entry_point.destination as usize];
            if destination.is_resting {
                continue;
            }

            let node = entry_point.node;
            let reach = if index < old_count {
                changed.get(&node).copied()
            } else {
                Some(*self.reach.entry(node).or_insert_with(|| reach_of(node)))
            };
            if let Some(reach) = reach {
                let is_outside = destination.published().is_some();
                entry_point.set_reach(reach, is_outside);
            }
        }
    }
}

fn uses_all_nodes(client: &Client) -> bool {
    client.node.is_none()
        && matches!(&client.setup.target, TrafficTarget::Port { nodes, .. } if nodes.is_empty())
}

/// From when the container of a client runs. It ends with the tables of its node, and starts when
/// they are back.
fn container_start_ns(cluster: MeshView<'_>, node: NodeId) -> u64 {
    match cluster.context.absences.of(node).last() {
        Some(absence) if absence.wiped_at < SimTime::MAX => absence.synced_at.0,
        _ => 0,
    }
}

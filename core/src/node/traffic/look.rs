//! Updates the traffic model from the cluster, after changes that can affect it.
//!
//! Upstream: see [`crate::node::mesh`].

use std::cell::OnceCell;

use super::Traffic;
use super::backend::Backend;
use super::entry_point::EntryPoint;
use super::setup::TrafficTarget;
use crate::base::collections::{BTreeSet, FlatMap};
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::node::mesh::MeshView;

impl Traffic {
    /// Updates destinations, backends and entry points.
    pub(super) fn look(&mut self, cluster: MeshView<'_>) {
        let network = &cluster.context.network;
        let node_count = cluster.context.store.node_count();
        let changes = Some(network.changes() + cluster.context.absences.changes());
        let has_changed = changes != self.network_changes || node_count != self.node_count;
        self.network_changes = changes;
        self.node_count = node_count;
        for destination in &mut self.destinations {
            destination.look(cluster, has_changed);
        }
        self.update_backends(cluster);
        self.update_entry_points(cluster);
        self.hold_back_answers(network);
    }

    /// Updates what a new client needs. The cluster has not changed since the last look.
    pub(super) fn look_for_client(&mut self, destination: u32, cluster: MeshView<'_>) {
        self.destinations[destination as usize].look(cluster, false);
        self.update_backends(cluster);
        self.update_entry_points(cluster);
    }

    fn update_backends(&mut self, cluster: MeshView<'_>) {
        let mut there = BTreeSet::new();
        for destination in &self.destinations {
            for fact in destination.facts.iter().chain(&destination.hosts) {
                let next = u32::try_from(self.backends.len()).unwrap_or(u32::MAX);
                let number = *self.numbers.entry(fact.task.id).or_insert(next);
                if number == next {
                    let backend = Backend::of(cluster, fact, self.sender_count);
                    self.backends.push(backend);
                    self.live.push(number);
                }
                let backend = &mut self.backends[number as usize];
                backend.has_vanished |=
                    backend.is_up && !fact.is_up && backend.keeps_at(self.now_ns);
                backend.knows_peers_ns = cluster.context.absences.knows_peers_at(fact.node).0;
                (backend.reception, backend.is_up) = (fact.reception, fact.is_up);
                // A container whose start was interrupted by a crash can start again.
                if backend.is_cut && fact.reception.cuts_at.0 > self.now_ns {
                    (backend.is_cut, backend.has_vanished) = (false, false);
                    if !self.live.contains(&number) {
                        self.live.push(number);
                    }
                }
                there.insert(number);
            }
        }
        let now = SimTime(self.now_ns);
        for number in self.live.iter().filter(|number| !there.contains(number)) {
            let backend = &mut self.backends[*number as usize];
            // The container has been removed.
            let reception = &mut backend.reception;
            for end in [
                &mut reception.closes_at,
                &mut reception.cuts_at,
                &mut reception.ends_at,
            ] {
                *end = now.min(*end);
            }
        }
    }

    fn update_entry_points(&mut self, cluster: MeshView<'_>) {
        let store = &cluster.context.store;
        let names = OnceCell::new();
        let by_name = |name: &str| {
            let names = names.get_or_init(|| {
                let mut names = FlatMap::new();
                for node in store.nodes() {
                    names.insert(node.hostname(), node.id);
                    names.insert(node.status.addr.as_str(), node.id);
                }
                names
            });
            names.get(name).copied()
        };
        // A new node may have the name of an old one.
        let has_new_nodes =
            self.next_node.replace(store.next_node_id()) != Some(store.next_node_id());
        for client in &mut self.clients {
            let as_before = |place: usize, name: &str| {
                let number = *client.entry_points.get(place).filter(|_| !has_new_nodes)?;
                let node = store.node(self.entry_points[number as usize].node)?;
                (node.hostname() == name).then_some(node.id)
            };
            let find =
                |(place, name): (usize, &String)| as_before(place, name).or_else(|| by_name(name));
            let nodes: Vec<NodeId> = match &client.setup.target {
                _ if client.node.is_some() => client.node.into_iter().collect(),
                TrafficTarget::Port { nodes, .. } if nodes.is_empty() => {
                    store.nodes().map(|node| node.id).collect()
                }
                TrafficTarget::Port { nodes, .. } => {
                    nodes.iter().enumerate().filter_map(find).collect()
                }
                TrafficTarget::Name { on, .. } => find((0, on)).into_iter().collect(),
            };
            // The container of a client ends with the tables of its node, and starts when they are back.
            let starts_ns = |&node: &NodeId| {
                let absence = cluster.context.absences.of(node).last();
                let absence = absence.filter(|it| it.wiped_at < SimTime::MAX);
                absence.map_or(0, |it| it.synced_at.0)
            };
            client.up_from_ns = match client.setup.target {
                TrafficTarget::Port { .. } => 0,
                TrafficTarget::Name { .. } => nodes.first().map_or(u64::MAX, starts_ns),
            };
            let entry_points: Vec<u32> = nodes
                .into_iter()
                .map(|node| {
                    let next = u32::try_from(self.entry_points.len()).unwrap_or(u32::MAX);
                    let key = (node, client.destination);
                    let number = *self.door_numbers.entry(key).or_insert(next);
                    if number == next {
                        self.entry_points
                            .push(EntryPoint::new(node, client.destination));
                    }
                    number
                })
                .collect();
            let all = &self.entry_points;
            client.take_entry_points(entry_points, |entry_point| all[entry_point as usize].node);
        }
        for entry_point in &mut self.entry_points {
            let destination = &self.destinations[entry_point.destination as usize];
            entry_point.look(cluster, destination.published().is_some());
            entry_point.is_reached &= !self.strangers.contains(&entry_point.node);
        }
    }
}

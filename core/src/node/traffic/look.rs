//! Updates the traffic model from the cluster, after changes that can affect it.
//!
//! Upstream: see [`crate::node::mesh`].

use std::cell::OnceCell;

use super::Traffic;
use super::backend::Backend;
use super::entry_point::{EntryPoint, NodeReach};
use super::setup::TrafficTarget;
use crate::base::collections::{BTreeSet, FlatMap};
use crate::base::ids::{NodeId, ServiceId};
use crate::base::time::SimTime;
use crate::node::mesh::MeshView;
use crate::state::endpoints::ServiceEndpoints;

/// Few services publish a port, so the destinations share one search for them.
fn publishing(cluster: MeshView<'_>) -> Vec<(ServiceId, &ServiceEndpoints)> {
    let all = cluster.context.own_endpoints();
    all.filter(|(_, it)| !it.ports.is_empty()).collect()
}

impl Traffic {
    /// Updates destinations, backends and entry points.
    pub(super) fn look(&mut self, cluster: MeshView<'_>) {
        let network = &cluster.context.network;
        let node_count = cluster.context.store.node_count();
        let changes = Some(network.changes() + cluster.context.absences.changes());
        let has_changed = changes != self.network_changes || node_count != self.node_count;
        self.network_changes = changes;
        self.node_count = node_count;
        let publishing = publishing(cluster);
        for destination in self.destinations.iter_mut().filter(|it| !it.is_resting) {
            destination.look(cluster, &publishing, has_changed);
        }
        self.update_backends(cluster);
        self.update_entry_points(cluster);
        self.hold_back_answers(network);
    }

    /// Updates what a new client needs. The cluster has not changed since the last look.
    pub(super) fn look_for_client(&mut self, destination: u32, cluster: MeshView<'_>) {
        self.destinations[destination as usize].look(cluster, &publishing(cluster), false);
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
                backend.is_paused = fact.is_paused;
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
        let all_nodes = || store.nodes().map(|node| node.id);
        let has_same_nodes = self.nodes.iter().copied().eq(all_nodes());
        if !has_same_nodes {
            self.nodes = all_nodes().collect();
        }
        let known_count = self.entry_points.len();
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
                    if has_same_nodes && !client.entry_points.is_empty() {
                        continue;
                    }
                    self.nodes.clone()
                }
                TrafficTarget::Port { nodes, .. } => {
                    nodes.iter().enumerate().filter_map(find).collect()
                }
                TrafficTarget::Name { on, .. } => find((0, on)).into_iter().collect(),
            };
            // The container of a client ends with the tables of its node, and starts when they are
            // back.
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
                    let key = (node, client.destination);
                    self.door_numbers.get(&key).copied().unwrap_or_else(|| {
                        let next = u32::try_from(self.entry_points.len()).unwrap_or(u32::MAX);
                        self.door_numbers.insert(key, next);
                        self.entry_points
                            .push(EntryPoint::new(node, client.destination));
                        next
                    })
                })
                .collect();
            let all = &self.entry_points;
            client.take_entry_points(entry_points, |entry_point| all[entry_point as usize].node);
        }
        self.update_reach(cluster, known_count);
    }

    /// Tells the entry points how their nodes are reached. Those from `known_count` on are new.
    fn update_reach(&mut self, cluster: MeshView<'_>, known_count: usize) {
        let reach_of = |node| NodeReach::of(cluster, node, &self.strangers);
        let mut changed = FlatMap::new();
        for (&node, known) in &mut self.reach {
            let reach = reach_of(node);
            if std::mem::replace(known, reach) != reach {
                changed.insert(node, reach);
            }
        }
        let first = if changed.is_empty() {
            known_count
        } else {
            self.reach_revision += 1;
            0
        };
        let all = self.entry_points.iter_mut().enumerate().skip(first);
        for (number, entry_point) in
            all.filter(|it| !self.destinations[it.1.destination as usize].is_resting)
        {
            let node = entry_point.node;
            let reach = if number < known_count {
                changed.get(&node).copied()
            } else {
                Some(*self.reach.entry(node).or_insert_with(|| reach_of(node)))
            };
            if let Some(reach) = reach {
                let destination = &self.destinations[entry_point.destination as usize];
                entry_point.look(reach, destination.published().is_some());
            }
        }
    }
}

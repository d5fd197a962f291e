//! Machines that leave the swarm, lose their disk, or start a new cluster.
//!
//! Upstream: `agent/agent.go` (leaving), moby `daemon/cluster/swarm.go` (Leave). A leaving node
//! does not announce it: managers notice missing heartbeats.

use std::convert::Infallible;

use super::cause_log::NodeSetback;
use super::{Leader, Sessions, Swarm};
use crate::base::ids::{NodeId, ObjectId};
use crate::base::time::SECOND;
use crate::manager::orchestrator::constraint_enforcer;
use crate::state::model::{Cluster, Meta};
use crate::state::raft::Group;
use crate::state::store::Transaction;

/// How long a stopping manager waits for its peers to close their connections (`manager/manager.go`
/// stopTimeout).
const STOP_TIMEOUT_NS: u64 = 8 * SECOND;

impl Swarm {
    /// Lets the leader react to the time between the certificate of a new node and its first
    /// session.
    pub(crate) fn check_joining(&mut self, node: NodeId) {
        self.kernel.absences.note_start(node, self.kernel.now);
        if self.kernel.settings.components.orchestrators {
            constraint_enforcer::check_joining(&mut self.kernel, node);
            self.settle();
        }
    }

    /// A machine leaves the swarm: its containers are removed and the node goes silent.
    pub(crate) fn leave(&mut self, node: NodeId) {
        self.enter_home(node);
        self.note_setback(node, NodeSetback::Left);
        let was_up = self.agents.get_mut(node).leave(&mut self.kernel);
        self.kernel.absences.leave(node, self.kernel.now, None);
        self.kernel.expired.remove(&node);
        self.frozen.remove(&node);
        self.frozen_steps.remove(&node);

        if !self.kernel.raft.is_empty() {
            // A manager remains a Raft member and still counts towards the quorum.
            let (raft, mut around) = self.kernel.raft_mut();
            raft.crash(node, &mut around);
            self.handle_raft_news();
        } else if was_up && self.kernel.store.node(node).is_some() {
            self.note_lost_nodes();
            self.leader.lose(&mut self.kernel, node, 0);
        }
    }

    /// A machine loses its disk: it leaves the node, and its volumes are gone.
    pub(crate) fn wipe(&mut self, node: NodeId) {
        self.note_setback(node, NodeSetback::DiskLost);
        self.leave(node);
        if let Some(node) = self.kernel.store.node(node).cloned() {
            self.wipe_host(node.hostname());
        }
    }

    /// The first half of `docker swarm init --force-new-cluster`: stops the manager on a node and
    /// removes the containers there. Returns how long the manager takes to stop.
    pub(crate) fn stop_manager(&mut self, node: NodeId) -> u64 {
        self.note_setback(node, NodeSetback::NewCluster);
        let has_silent_peer = self.kernel.raft.member_on(node).is_some_and(|member| {
            let managers = self.kernel.raft.half_open_at(member);
            let mut peers = managers.chain(self.left_hanging_at(member));
            peers.any(|peer| self.is_silent(node, peer))
        });

        self.agents.get_mut(node).drop_all(&mut self.kernel);
        let (raft, mut around) = self.kernel.raft_mut();
        raft.stop(node, &mut around);
        self.handle_raft_news();
        if has_silent_peer { STOP_TIMEOUT_NS } else { 0 }
    }

    /// The second half of `docker swarm init --force-new-cluster`: starts the manager on a node as
    /// the only member.
    pub(crate) fn force_new_cluster(&mut self, node: NodeId) {
        if let Some(member) = self.kernel.raft.member_on(node) {
            self.write_lock.discard_stranded(member);

            let network = &self.kernel.network;
            if self.kernel.raft.goes_on_without(member, network) {
                self.split_off(node, member);
            } else if let Some(copy) = self.copies.remove(&member) {
                // The writes that other managers have committed since the snapshot are lost.
                let now = self.kernel.now;
                let Ok(()) = self.kernel.store.update(now, |tx| {
                    tx.go_back_to(&copy);
                    Ok::<_, Infallible>(())
                });
            }
        }

        self.restart_agent(node);
        let (raft, mut around) = self.kernel.raft_mut();
        raft.force_new_cluster(node, &mut around);
        self.handle_raft_news();
        self.begin_session(node);
        self.settle();
    }

    /// Resets the cluster after its last manager left. The remaining workers are not told.
    pub(crate) fn erase(&mut self) {
        // The workers may still find a manager that has forced a cluster of its own.
        let has_split_off =
            |host| !self.is_home(host) && self.twins().any(|it| it.id == self.home(host));
        if self.kernel.raft.hosts().any(has_split_off) {
            return;
        }

        self.settle();
        self.leader.stop(&mut self.kernel);

        self.reset_store();

        self.kernel.raft = Group::default();
        self.acting = None;
        self.write_lock.clear();
        self.copies.clear();
        self.sessions = Sessions::default();
        self.joining.clear();
        self.leader = Leader::start(&mut self.kernel);
    }

    /// Leaves only the cluster object of the next swarm in the store. No component sees the change.
    fn reset_store(&mut self) {
        let first_generation = self.plane().first_number();
        let now = self.kernel.now;
        let Ok(()) = self.kernel.store.update(now, |tx| {
            delete_all_objects(tx);
            tx.update_cluster(|cluster| {
                let meta = Meta {
                    created_at: now,
                    ..cluster.meta
                };
                cluster.generation = cluster.generation.max(first_generation);
                *cluster = successor(cluster, meta);
            });
            Ok::<_, Infallible>(())
        });

        while let Some(commit) = self.kernel.store.next_commit() {
            if self.is_followed() {
                self.kernel.trace.record_each(commit.at, &commit.changes);
                for change in &commit.changes {
                    self.causes.note_details_of(commit.at, change);
                }
            } else {
                self.note_commit(&commit);
            }
        }
    }
}

fn delete_all_objects(tx: &mut Transaction<'_>) {
    let store = tx.store();
    let ids: Vec<ObjectId> = store
        .tasks()
        .map(|task| task.id.into())
        .chain(store.services().map(|service| service.id.into()))
        .chain(store.nodes().map(|node| node.id.into()))
        .chain(store.networks().map(|network| network.id.into()))
        .chain(store.secrets().map(|secret| secret.id.into()))
        .chain(store.configs().map(|config| config.id.into()))
        .chain(store.volumes().map(|volume| volume.id.into()))
        .collect();

    for id in ids {
        match id {
            ObjectId::Cluster => false,
            ObjectId::Task(id) => tx.delete_task(id),
            ObjectId::Service(id) => tx.delete_service(id),
            ObjectId::Node(id) => tx.delete_node(id),
            ObjectId::Network(id) => tx.delete_network(id),
            ObjectId::Secret(id) => tx.delete_secret(id),
            ObjectId::Config(id) => tx.delete_config(id),
            ObjectId::Volume(id) => tx.delete_volume(id),
        };
    }
}

/// The initial state of the next swarm: default settings and new secrets.
pub(super) fn successor(before: &Cluster, meta: Meta) -> Cluster {
    let mut next = Cluster {
        meta,
        generation: before.generation + 1,
        secrets: before.secrets,
        root_ca: before.root_ca,
        ..Cluster::default()
    };

    next.root_ca.rotation = None;
    next.root_ca.last_forced_rotation = 0;
    next.root_ca.root = next.root_ca.make_root(meta.created_at);
    next.join_tokens.worker = next.make_secret();
    next.join_tokens.manager = next.make_secret();
    next
}

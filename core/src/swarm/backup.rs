//! What a node keeps in `/var/lib/docker/swarm`, and an engine that starts with an earlier copy of
//! it.
//!
//! Upstream: `manager/state/raft/storage.go` loadAndStart, `node/node.go`. A worker keeps its
//! identity there, a manager also the store and the list of members.
//!
//! Not modelled: a member that goes back while others run, and certificates that were rotated since
//! the copy.

use std::convert::Infallible;

use super::{Leader, Sessions, Swarm};
use crate::base::ids::NodeId;
use crate::state::context::Event;
use crate::state::raft::Group;
use crate::state::store::Store;

/// The state of a node at some moment.
#[derive(Clone, Debug)]
pub(crate) struct NodeBackup {
    pub(crate) node: NodeId,
    manager: Option<ManagerDisk>,
}

/// What only a manager has on its disk.
#[derive(Clone, Debug)]
struct ManagerDisk {
    store: Store,
    /// The nodes of all members.
    hosts: Vec<NodeId>,
}

impl NodeBackup {
    pub(crate) const fn is_of_manager(&self) -> bool {
        self.manager.is_some()
    }

    /// Whether nothing was written between two backups.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        let has_same_disk = match (&self.manager, &other.manager) {
            (Some(disk), Some(other)) => {
                disk.store.version() == other.store.version() && disk.hosts == other.hosts
            }
            (None, None) => true,
            _ => false,
        };
        self.node == other.node && has_same_disk
    }
}

impl Swarm {
    /// What a node of the entered swarm has on its disk.
    pub(crate) fn back_up(&self, node: NodeId) -> NodeBackup {
        let raft = &self.kernel.raft;
        let manager = raft.member_on(node).map(|member| {
            let store = self.copy_of(member).unwrap_or(&self.kernel.store);
            ManagerDisk {
                store: store.clone(),
                hosts: raft.hosts().collect(),
            }
        });
        NodeBackup { node, manager }
    }

    /// A manager that runs on in the swarm to which a backup would return.
    pub(crate) fn rival_of(&mut self, backup: &NodeBackup) -> Option<NodeId> {
        self.enter_home(backup.node);
        let raft = &self.kernel.raft;
        let is_member = backup.is_of_manager() || raft.member_on(backup.node).is_some();
        if !is_member {
            return None;
        }
        raft.hosts().find(|&host| raft.runs_on(host))
    }

    /// Puts a backup on the disk of its node, whose engine does not run. [`Self::recover`] starts
    /// the engine.
    pub(crate) fn restore(&mut self, backup: &NodeBackup) {
        self.enter_home(backup.node);
        self.agents.get_mut(backup.node).come_back();
        let Some(ManagerDisk { store, hosts }) = &backup.manager else {
            return;
        };

        let raft = &mut self.kernel.raft;
        match raft.member_on(backup.node) {
            // If the others return, their longer logs win. Only a forced cluster starts from the
            // backup.
            Some(member) if hosts.len() > 1 && raft.hosts().eq(hosts.iter().copied()) => {
                raft.lock_disk(member, store.cluster().unlock_key);
                self.copies.insert(member, store.clone());
            }
            _ => self.replace_managers(store, hosts),
        }
    }

    /// Resets the store to `store`, and founds a Raft group on `hosts` with all members stopped.
    /// Every node then needs a new session.
    fn replace_managers(&mut self, store: &Store, hosts: &[NodeId]) {
        self.settle();
        self.discard_managers();
        self.rewind_store_to(store);
        self.found_stopped_group(store, hosts);

        for node in store.nodes() {
            self.await_session(node.id, self.kernel.now);
        }
    }

    /// Drops the leader, and all that the managers have under way or keep in memory.
    fn discard_managers(&mut self) {
        self.leader.stop(&mut self.kernel);
        self.leader = Leader::none();
        self.acting = None;
        let is_stale = |event: &Event| event.is_of_leader() || matches!(event, Event::Raft(_));
        self.kernel.queue.retain(|event| !is_stale(event));
        self.write_lock.clear();
        self.copies.clear();
        self.joining.clear();
        self.sessions = Sessions::default();
    }

    /// Resets the store. The changes are recorded, but no component reacts to them.
    fn rewind_store_to(&mut self, store: &Store) {
        let Ok(()) = self.kernel.store.update(self.kernel.now, |tx| {
            tx.go_back_to(store);
            Ok::<_, Infallible>(())
        });
        while let Some(commit) = self.kernel.store.next_commit() {
            self.note_commit(&commit);
        }
    }

    fn found_stopped_group(&mut self, store: &Store, hosts: &[NodeId]) {
        let (raft, mut surroundings) = self.kernel.raft_mut();
        *raft = Group::founded(hosts, &mut surroundings);
        raft.lock_disks(store.cluster().unlock_key);
        for &host in hosts {
            raft.crash(host, &mut surroundings);
        }
        // The founding and the crashes only set up the state, so nothing may react to them.
        raft.take_news();
    }
}

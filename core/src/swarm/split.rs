//! Split brain: a cluster is forced while a majority of the managers is cut off and can go on.
//!
//! Upstream: `manager/state/raft/storage.go` (the forced cluster lists the other members as
//! removed), `manager/state/raft/transport/peer.go` (a removed member stops), `remotes/remotes.go`.
//! Both swarms have the same ID and root certificate, so each accepts the nodes of the other:
//!
//! - A node without a session tries the managers that it knows, and stays with the swarm that
//!   answers.
//! - An old manager that sends a heartbeat or a vote request to the forced one learns that it was
//!   removed. So the old swarm dissolves when the network heals, unless it has removed the forced
//!   manager before.
//!
//! Not modelled: the back-off before an old manager dials the forced one again.

use super::Swarm;
use super::planes::{Plane, PlaneId};
use crate::base::ids::NodeId;
use crate::state::message::event;
use crate::state::raft::{MemberId, ProcessState, Role};

impl Swarm {
    /// Enters a new plane with what a stopped manager has on its disk.
    pub(super) fn split_off(&mut self, node: NodeId, member: MemberId) {
        self.settle();
        let store = self.copy_of(member).unwrap_or(&self.kernel.store).clone();
        let raft = self.kernel.raft.split_off(member);
        self.sessions.forget(node);

        let hostname = store.node(node).map_or("", |it| it.hostname()).to_owned();
        self.add_plane(&hostname, store, raft, self.signer.clone());
        self.set_home(node);
    }

    /// The other planes that have the cluster ID of the entered one.
    pub(super) fn twins(&self) -> impl Iterator<Item = &Plane> {
        let generation = self.kernel.store.cluster().generation;
        let others = self.planes.others.iter();
        others.filter(move |it| it.store.cluster().generation == generation)
    }

    /// Lets the swarms react to each other, and enters the one that reports follow from now on.
    pub(crate) fn reconcile_planes(&mut self) {
        self.in_each_plane(Self::meet_twins);
        self.in_each_plane(Self::settle);

        self.enter_followed();
        if !self.kernel.raft.has_running_majority() {
            self.follow_heir();
        }

        let nodes = self.kernel.store.nodes().map(|node| node.id);
        let strangers = nodes.filter(|&node| !self.is_home(node)).collect();
        self.traffic.set_strangers(strangers);
    }

    /// Follows the other half of a split swarm, or any other swarm if this one is gone.
    fn follow_heir(&mut self) {
        let is_erased = self.kernel.raft.is_empty();
        let strangers: &[Plane] = if is_erased { &self.planes.others } else { &[] };
        let heirs = self
            .twins()
            .chain(strangers)
            .filter(|it| it.raft.has_running_majority());
        if let Some(id) = heirs.map(|it| it.id).min() {
            self.follow(id);
        }
    }

    /// Handles contacts with members of this swarm that are now managers of another one.
    fn meet_twins(&mut self) {
        let hosts = self.kernel.raft.hosts();
        let gone: Vec<NodeId> = hosts.filter(|&host| !self.is_home(host)).collect();
        for host in gone {
            let home = self.home(host);
            let runs_in_twin = self
                .twins()
                .any(|twin| twin.id == home && twin.raft.runs_on(host));
            if !runs_in_twin {
                continue;
            }

            self.expel_callers_of(host);
            for node in self.nodes_without_session() {
                if self.turns_to(node, host) {
                    self.change_sides(node, home);
                }
            }
        }
    }

    /// Stops the leaders and candidates that reach a forced manager. Followers send it nothing.
    fn expel_callers_of(&mut self, host: NodeId) {
        let callers = self.kernel.raft.seats().filter(|(_, seat)| {
            seat.process == ProcessState::Runs
                && seat.member.role != Role::Follower
                && self.kernel.network.connects(seat.host, host)
        });
        let members: Vec<MemberId> = callers.map(|(id, _)| id).collect();

        for member in members {
            let (raft, mut around) = self.kernel.raft_mut();
            raft.expel(member, &mut around);
            self.handle_raft_news();
        }
    }

    /// Whether a node without a session gets one from a manager of another swarm.
    fn turns_to(&self, node: NodeId, manager: NodeId) -> bool {
        let accepts = |plane: &Plane| {
            plane.id == self.home(manager)
                && plane.store.node(node).is_some()
                && plane.raft.leader().is_some()
        };

        let can_call = self.kernel.network.connects(node, manager)
            && self.knows_manager(node, manager)
            && self.is_up(node)
            && !self.is_frozen(node)
            && !self.kernel.expired.contains_key(&node);
        if !can_call {
            return false;
        }

        let is_worker = self.kernel.raft.member_on(node).is_none();
        is_worker && self.routes(node).is_empty() && self.twins().any(accepts)
    }

    /// Moves a node from the entered plane to another one, where it waits for a session.
    fn change_sides(&mut self, node: NodeId, to: PlaneId) {
        let from = self.plane();
        let since = self.away_since(node).unwrap_or(self.kernel.now);
        self.sessions.forget(node);
        self.joining.remove(&node);

        self.enter(to);
        self.set_home(node);
        let hostname = self.kernel.store.node(node).map_or("", |it| it.hostname());
        self.announce(event::swarm_changed(hostname, to.number().into()));
        self.await_session(node, since);
        self.restart_manager(node);

        self.enter(from);
    }
}

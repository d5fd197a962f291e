//! Role changes: managers that join, and nodes that are promoted or demoted.
//!
//! Upstream: `manager/role_manager.go`, `node/node.go` (superviseManager). A promoted node gets its
//! new role at once; its manager starts and joins the Raft group when it has its new certificate. A
//! demoted manager is removed from the Raft group first, then gets its role. A demoted leader first
//! transfers leadership, and the new leader completes the demotion.
//!
//! Not modelled: the back-off when a renewed certificate still has the old role.

use super::Swarm;
use crate::base::ids::NodeId;
use crate::base::time::{MILLISECOND, SECOND};
use crate::state::chance::ChoiceKind;
use crate::state::context::Event;
use crate::state::model::{Node, NodeRole};
use crate::state::raft::MemberId;
use crate::state::store::{Change, Delta};

/// Delay between a role change and the node's request for a new certificate. The request updates
/// the node object, which makes the leader reconcile its role again.
const CERTIFICATE_NS: u64 = 500 * MILLISECOND;
/// The longest back-off of a connection between managers with its jitter, and a heartbeat.
const HEIR_ANSWERS_WITHIN_NS: u64 = 10_600 * MILLISECOND;

/// Calls of a node to the managers, and how many of them wait for a commit.
#[derive(Clone, Copy)]
struct Calls {
    count: u64,
    writes: u64,
}

/// Request the certificate, then poll until it is signed.
const CERTIFICATE_CALLS: Calls = Calls {
    count: 2,
    writes: 2,
};
/// Get a certificate, plus fetch the root certificate before and open a session after.
const JOIN_CALLS: Calls = Calls {
    count: 4,
    writes: 3,
};

/// Retry interval of role changes that failed (`roleReconcileInterval`).
const RECONCILE_NS: u64 = 5 * SECOND;
/// How long a removed manager waits for a worker certificate before it restarts: twice
/// `roleChangeTimeout`.
const REJOIN_NS: u64 = 2 * 16 * SECOND;

impl Swarm {
    /// Reacts to changes of nodes and of the cluster that affect managers.
    pub(super) fn watch_roles(&mut self, changes: &[Change]) {
        self.watch_certificates(changes);
        for change in changes {
            match change {
                Change::Node(Delta::Created(node)) => {
                    self.open_session(node.id);
                    if node.role == NodeRole::Manager && !self.kernel.raft.is_empty() {
                        self.joining.insert(node.id);
                        self.admit_managers();
                    }
                }
                Change::Node(Delta::Updated { old, new })
                    if old.spec.desired_role != new.spec.desired_role =>
                {
                    self.reconcile_role(new);
                }
                Change::Node(Delta::Deleted(node)) => {
                    self.sessions.forget(node.id);
                    self.joining.remove(&node.id);
                }
                Change::Cluster(Delta::Updated { old, new })
                    if old.unlock_key != new.unlock_key =>
                {
                    self.kernel.raft.lock_disks(new.unlock_key);
                }
                _ => {}
            }
        }
    }

    /// Reconciles the role of every node after a leader election.
    pub(super) fn reconcile_roles(&mut self) {
        let nodes: Vec<_> = self.kernel.store.nodes().cloned().collect();
        for node in nodes {
            self.reconcile_role(&node);
        }
    }

    /// How long a node takes to get a certificate: the fixed delay, plus latency on slow links.
    fn certificate_ns(&self, node: NodeId) -> u64 {
        CERTIFICATE_NS.saturating_add(self.calls_ns(node, node, CERTIFICATE_CALLS))
    }

    /// The extra time that slow links add to joining through `manager`.
    pub(crate) fn join_ns(&self, host: NodeId, manager: NodeId) -> u64 {
        self.calls_ns(host, manager, JOIN_CALLS)
    }

    /// The extra time that slow links add to calls from `host` to the leader through `manager`.
    fn calls_ns(&self, host: NodeId, manager: NodeId, calls: Calls) -> u64 {
        let raft = &self.kernel.raft;
        let Some(leader) = self.acting else { return 0 };
        let Some(seat) = raft.seat_of(leader) else {
            return 0;
        };

        let network = &self.kernel.network;
        let round_trip_ns = network
            .extra_round_trip_ns(host, manager)
            .saturating_add(network.extra_round_trip_ns(manager, seat.host));
        let commit_ns = raft.commit_ns(leader, network);
        round_trip_ns
            .saturating_mul(calls.count)
            .saturating_add(commit_ns * calls.writes)
    }

    /// Moves the role of a node towards the desired one.
    fn reconcile_role(&mut self, node: &Node) {
        if self.kernel.raft.is_empty() {
            return;
        }

        match node.spec.desired_role {
            NodeRole::Manager => {
                if node.role == NodeRole::Worker {
                    self.set_role(node.id, NodeRole::Manager);
                }
                // A node that does not know yet that it was removed has to learn that first.
                if self.kernel.raft.member_on(node.id).is_none() {
                    self.await_role_certificate(node.id);
                }
            }
            NodeRole::Worker => {
                self.joining.remove(&node.id);
                if let Some(member) = self.kernel.raft.membership_of(node.id) {
                    self.await_role_certificate(node.id);
                    self.evict(node.id, member);
                } else if node.role == NodeRole::Manager {
                    self.set_role(node.id, NodeRole::Worker);
                }
            }
        }
    }

    /// Schedules [`Self::start_manager`] for when a node has the certificate for its new role.
    fn await_role_certificate(&mut self, node: NodeId) {
        let delay_ns = self.certificate_ns(node);
        self.kernel.after(delay_ns, Event::ManagerStarts { node });
    }

    /// Removes a member from the Raft group, or first transfers its leadership.
    fn evict(&mut self, node: NodeId, member: MemberId) {
        // If neither is possible now, the retry does it.
        let now = self.kernel.now;
        if self.kernel.raft.can_remove(member, now) {
            let (raft, mut around) = self.kernel.raft_mut();
            if raft.leader() == Some(member) {
                raft.transfer(member, &mut around);
            } else {
                raft.remove(member, &mut around);
            }
        }

        self.kernel.after(RECONCILE_NS, Event::CheckRole { node });
        self.handle_raft_news();
    }

    /// Retries a role change that failed.
    pub(super) fn check_role(&mut self, node: NodeId) {
        if !self.can_act() {
            return;
        }
        if let Some(node) = self.kernel.store.node(node).cloned()
            && node.role != node.spec.desired_role
        {
            self.reconcile_role(&node);
        }
    }

    /// Sets the role of a node to worker if its manager has been removed from the Raft group.
    /// Called when the node starts a session.
    pub(super) fn settle_role(&mut self, node: NodeId) {
        let stored = self.kernel.store.node(node);
        let is_leftover = stored.is_some_and(|node| {
            node.spec.desired_role == NodeRole::Worker && node.role == NodeRole::Manager
        });
        if is_leftover && !self.kernel.raft.is_empty() && !self.kernel.raft.is_member(node) {
            self.set_role(node, NodeRole::Worker);
        }
    }

    fn set_role(&mut self, node: NodeId, role: NodeRole) {
        let now = self.kernel.now;
        let Ok(()) = self.kernel.store.update(now, |tx| {
            tx.update_node(node, |node| node.role = role);
            Ok::<_, std::convert::Infallible>(())
        });
    }

    /// A manager has learned that it was removed. If it should be one, it rejoins after a timeout.
    pub(super) fn restart_manager(&mut self, node: NodeId) {
        if self.is_desired_manager(node) {
            self.kernel.after(REJOIN_NS, Event::ManagerStarts { node });
        }
    }

    fn is_desired_manager(&self, node: NodeId) -> bool {
        let stored = self.kernel.store.node(node);
        stored.is_some_and(|node| node.spec.desired_role == NodeRole::Manager)
    }

    /// A node has the certificate for its new role: a promoted one joins the Raft group, a demoted
    /// one becomes a worker.
    pub(super) fn start_manager(&mut self, node: NodeId) {
        if !self.is_home(node) || self.is_stalled(node) {
            return;
        }

        if self.is_desired_manager(node) {
            self.joining.insert(node);
            self.admit_managers();
        } else if self.can_act() {
            self.settle_role(node);
        }
    }

    /// Adds waiting managers to the Raft group, one after the other: each once the previous one is
    /// a member.
    pub(super) fn admit_managers(&mut self) {
        let waiting: Vec<NodeId> = self.joining.iter().copied().collect();
        for node in waiting {
            if self.kernel.raft.is_member(node) {
                self.joining.remove(&node);
                continue;
            }
            if self.kernel.raft.member_on(node).is_some() {
                continue;
            }

            let leader = self.acting.and_then(|id| self.kernel.raft.seat_of(id));
            let reaches_leader =
                leader.is_some_and(|leader| self.kernel.network.connects(node, leader.host));
            if !self.can_act() || !reaches_leader || !self.is_up(node) || self.is_frozen(node) {
                continue;
            }

            let (raft, mut around) = self.kernel.raft_mut();
            if let Some(member) = raft.add(node, &mut around) {
                self.joining.remove(&node);
                self.answer_for_earlier_members(node, member);
            }
        }
    }

    /// A manager that left without being demoted is still a member. If its machine joins again,
    /// that member looks reachable, although it has no vote.
    fn answer_for_earlier_members(&mut self, node: NodeId, heir: MemberId) {
        let context = &mut self.kernel;
        let address =
            |node| Some(&context.store.node(node)?.status.addr).filter(|it| !it.is_empty());
        let earlier_members: Vec<(MemberId, NodeId)> = context
            .raft
            .seats()
            .filter(|(id, seat)| {
                *id < heir && address(seat.host).is_some_and(|it| Some(it) == address(node))
            })
            .map(|(id, seat)| (id, seat.host))
            .collect();

        // The heir answers for a member once the other managers dial that address again.
        for (member, host) in earlier_members {
            let lot = context.chance.lots("redials of heirs").block_at(heir.0);
            let drawn_ns = u64::try_from(lot % u128::from(HEIR_ANSWERS_WITHIN_NS)).unwrap_or(0);
            let (mut chooser, _) = context.chooser();
            let range_ns = [0, HEIR_ANSWERS_WITHIN_NS];
            let delay_ns = chooser.delay_ns(ChoiceKind::Redial, host, range_ns, drawn_ns);
            context.raft.inherit(member, heir, context.now + delay_ns);
        }
    }
}

//! Follows Raft leadership and starts or stops the leader's components accordingly.
//!
//! Upstream: `manager/manager.go` handleLeadershipEvents, becomeLeader, becomeFollower.
//!
//! The components belong to the *acting* leader: the one announced for the latest term. Without a
//! majority it cannot write, and pending writes wait (`write_lock`). They are committed when the
//! majority is back. If the leader steps down or is replaced, they are lost with its components,
//! and the next leader builds its own from the store.
//!
//! A manager that is partitioned from the leader keeps a snapshot of the store from when it lost
//! contact ([`Swarm::copy_of`]). A stale leader answers from its snapshot until it notices that it
//! was replaced, and `--force-new-cluster` starts from the snapshot of its manager.

use super::cause_log::NodeRepair;
use super::sessions::Break;
use super::{Leader, Swarm};
use crate::base::ids::NodeId;
use crate::base::time::SECOND;
use crate::manager::dispatcher;
use crate::state::chance::race::{CALLING_WORKER, THAWED_LEADER};
use crate::state::chance::{ChoiceSubject, Chooser, Race, RaceImpact};
use crate::state::context::{RaftStep, RecordKind};
use crate::state::engine::bugs::EngineBug;
use crate::state::raft::{Group, MemberId, ProcessState, RaftNews};
use crate::state::store::Store;

impl Swarm {
    /// Creates the managers of an existing swarm; the first one leads.
    pub(crate) fn bootstrap_managers(&mut self, hosts: &[NodeId]) {
        let (raft, mut around) = self.kernel.raft_mut();
        *raft = Group::founded(hosts, &mut around);
        self.acting = self.kernel.raft.leader();

        self.set_signer();
        let key = self.kernel.store.cluster().unlock_key;
        self.kernel.raft.lock_disks(key);
        self.kernel.raft.take_news();

        let nodes: Vec<NodeId> = self.kernel.store.nodes().map(|node| node.id).collect();
        for node in nodes {
            self.open_session(node);
        }
    }

    /// The Raft member whose components are running.
    pub fn acting(&self) -> Option<MemberId> {
        self.acting
    }

    /// Whether the acting leader can commit writes, even if not immediately. Always true for a
    /// swarm without managers, as component tests create it.
    pub fn can_act(&self) -> bool {
        let raft = &self.kernel.raft;
        raft.is_empty() || self.acting.is_some_and(|leader| raft.has_majority(leader))
    }

    /// Whether the managers have a leader and a quorum, as reports and expectations mean it. Unlike
    /// [`Self::can_act`], this stays true while the leader waits for the first answer of a new
    /// manager.
    pub(crate) fn has_leader(&self) -> bool {
        let raft = &self.kernel.raft;
        self.can_act()
            || self
                .acting
                .is_some_and(|leader| raft.has_majority_with_new_members(leader))
    }

    /// The snapshot of the store that a partitioned manager answers from.
    pub fn copy_of(&self, member: MemberId) -> Option<&Store> {
        self.copies.get(&member)
    }

    /// Awaited writes that were committed since the last call.
    pub(crate) fn take_written(&mut self) -> Vec<u64> {
        let written = std::mem::take(&mut self.written);
        if !written.is_empty() {
            self.write_lock.mark_next_logged();
        }
        written
    }

    /// Reacts to a change of the network: partitions, links.
    pub(crate) fn on_network(&mut self) {
        self.in_each_plane(Self::follow_network);
    }

    fn follow_network(&mut self) {
        self.crash_expired_managers();
        let (raft, mut around) = self.kernel.raft_mut();
        raft.on_network(&mut around);
        self.handle_raft_news();
    }

    /// Suspends all processes on a node; their state is kept. False if they are not running.
    pub(crate) fn freeze(&mut self, node: NodeId) -> bool {
        let has_frozen = self.is_stalled(node) || self.stall(node);
        if has_frozen {
            self.kernel.absences.fall_silent(node, self.kernel.now);
        }
        has_frozen
    }

    /// Suspends only the agent and the manager of a node. False if they are not running.
    pub(crate) fn stall(&mut self, node: NodeId) -> bool {
        self.enter_home(node);
        if !self.is_up(node) || !self.frozen.insert(node) {
            return false;
        }

        let (raft, mut around) = self.kernel.raft_mut();
        raft.freeze(node, &mut around);
        self.handle_raft_news();
        true
    }

    /// Resumes the suspended processes of a node. False if the node was not frozen.
    pub(crate) fn thaw(&mut self, node: NodeId) -> bool {
        self.enter_home(node);
        if !self.frozen.remove(&node) {
            return false;
        }

        self.note_repair(node, NodeRepair::Thawed);
        self.kernel.absences.thaw(node, self.kernel.now);
        self.sessions.thaw(node, self.kernel.now);

        let (raft, mut around) = self.kernel.raft_mut();
        raft.thaw(node, &mut around);
        if self.can_act() && self.acting == self.kernel.raft.member_on(node) {
            self.race_own_timeout(node);
            self.expire_other_nodes(node);
        }
        self.handle_raft_news();

        for event in self.frozen_steps.remove(&node).unwrap_or_default() {
            self.kernel.after(0, event);
        }
        true
    }

    /// Decides whether a leader that resumes after its own heartbeat timeout marks its node down.
    fn race_own_timeout(&mut self, node: NodeId) {
        if !self.write_lock.has_timeout_of(node) {
            return;
        }

        let lot = self.thaw_lot();
        let (mut chooser, _) = self.kernel.chooser();
        let is_drawn = chooser.draw_upset(&THAWED_LEADER, lot);
        if settle_timeout(&mut chooser, &THAWED_LEADER, node, is_drawn) {
            dispatcher::mark_down(&mut self.kernel, node);
            self.sessions.forget(node);
            self.await_session(node, self.kernel.now);
        }
    }

    /// Decides about the other nodes whose heartbeat timeouts have passed while their leader hung.
    /// All its timers fire as it resumes, but a node that registers before the next batch is
    /// written is never seen down (`dispatcher/dispatcher.go`, `markNodeReady`).
    fn expire_other_nodes(&mut self, leader: NodeId) {
        /// The low bits of a lot tell the nodes apart.
        const NODE_BITS: u32 = 16;

        // A node that cannot reach the leader is left to its timer.
        let expired: Vec<NodeId> = self
            .write_lock
            .timed_out_nodes()
            .filter(|&node| node != leader && !self.routes(node).is_empty())
            .collect();
        if expired.is_empty() {
            return;
        }

        // A search tries only that all nodes are late and that none is, because each further node
        // would multiply its runs. Its random runs take the first, which does the most harm.
        let explorer = self.kernel.chance.explorer();
        let searched_outcome = explorer.map(|it| it.tape.decide_by_script(2) == 1);

        for node in expired {
            let lot = (self.thaw_lot() << NODE_BITS).wrapping_add(node.0);
            let (mut chooser, _) = self.kernel.chooser();
            let is_drawn =
                searched_outcome.unwrap_or_else(|| chooser.draw_upset(&CALLING_WORKER, lot));
            let is_in_time = settle_timeout(&mut chooser, &CALLING_WORKER, node, is_drawn);
            if !is_in_time {
                dispatcher::mark_down(&mut self.kernel, node);
            }
        }
    }

    /// The second of a thaw tells its races from others of their kind.
    fn thaw_lot(&self) -> u32 {
        u32::try_from(self.kernel.now.0 / SECOND).unwrap_or(u32::MAX)
    }

    /// Whether the processes on a node are suspended.
    pub fn is_frozen(&self, node: NodeId) -> bool {
        self.frozen.contains(&node)
    }

    /// Whether only the agent and the manager of a node are suspended.
    pub(super) fn is_stalled(&self, node: NodeId) -> bool {
        self.is_frozen(node) && !self.kernel.absences.is_away(node, self.kernel.now)
    }

    /// Whether a node's engine accepts commands.
    pub fn takes_lines(&self, node: NodeId) -> bool {
        !self.is_frozen(node) || self.is_stalled(node)
    }

    /// Handles what has happened in the Raft group since the last call.
    pub(super) fn handle_raft_news(&mut self) {
        self.handle_raft_news_about(None);
    }

    /// Like [`Self::handle_raft_news`], after an event that can only have changed the session of
    /// `worker`, if one is given.
    pub(super) fn handle_raft_news_about(&mut self, mut worker: Option<NodeId>) {
        for news in self.kernel.raft.take_news() {
            // A change among the managers can affect any session.
            worker = None;
            self.apply_raft_news(news);
        }

        self.update_copies();
        // Members that caught up have also received the current unlock key.
        let key = self.kernel.store.cluster().unlock_key;
        self.kernel.raft.lock_disks(key);

        self.refresh_sessions(worker);
        if self.can_act() {
            self.admit_managers();
        }
        self.next_turn();
    }

    fn apply_raft_news(&mut self, news: RaftNews) {
        match news {
            RaftNews::Campaigns(member) => {
                self.note_raft(member, RaftStep::Campaigns);
                self.note_campaign(member);
            }
            RaftNews::Leads(member) => {
                self.note_raft(member, RaftStep::Leads);
                self.take_over(member);
            }
            RaftNews::LeadsNoLonger(member) => {
                self.note_raft(member, RaftStep::StepsDown);
                self.step_down(member);
            }
            RaftNews::Written(number) => self.on_written(number),
            RaftNews::Added(_) => {}
            RaftNews::Removed(member, host) => {
                self.copies.remove(&member);
                self.restart_manager(host);
            }
        }
    }

    /// Keeps a snapshot of the store for every member that lost contact with the leader, until it
    /// is back.
    fn update_copies(&mut self) {
        let raft = &self.kernel.raft;
        let Some(leader) = self.acting else { return };
        let Some(seat) = raft.seat_of(leader) else {
            return;
        };

        for (id, _) in raft.seats() {
            if id == leader || seat.hears_from(id) {
                self.copies.remove(&id);
            } else {
                let store = &self.kernel.store;
                self.copies.entry(id).or_insert_with(|| store.clone());
            }
        }
    }

    /// Records an election step in the trace. A process that is gone has its own record.
    fn note_raft(&mut self, member: MemberId, step: RaftStep) {
        let context = &mut self.kernel;
        if let Some(seat) = context.raft.seat_of(member)
            && seat.process != ProcessState::Gone
        {
            let what = RecordKind::Raft {
                node: seat.host,
                term: seat.member.term,
                step,
            };
            context.trace.record(context.now, what);
        }
    }

    /// Stops the components of a member that no longer leads, if it is the acting leader.
    fn step_down(&mut self, member: MemberId) {
        if self.acting != Some(member) {
            return;
        }

        // A leader that steps down, or whose engine ends, closes its connections.
        let seat = self.kernel.raft.seat_of(member);
        let is_off = seat.is_none_or(|seat| !self.has_power(seat.host));
        self.lose_leader(if is_off { Break::Silent } else { Break::Clean });
    }

    /// Drops the acting leader with its components, events, waiting writes and sessions.
    fn lose_leader(&mut self, how: Break) {
        self.leader.stop(&mut self.kernel);
        self.leader = Leader::none();
        self.kernel.queue.retain(|event| !event.is_of_leader());
        self.write_lock.strand(self.acting);
        self.acting = None;
        self.end_sessions(how);
    }

    /// Makes a member the acting leader, and starts its components.
    fn take_over(&mut self, member: MemberId) {
        if self.acting == Some(member) {
            return;
        }
        if self.acting.is_some() {
            self.lose_leader(Break::Silent);
        }

        self.acting = Some(member);
        if let Some(node) = self.write_lock.take_stranded(member) {
            dispatcher::mark_down(&mut self.kernel, node);
        }
        self.update_copies();

        self.leader = Leader::start(&mut self.kernel);
        if let Some(jobs) = &mut self.leader.jobs
            && let Some(seat) = self.kernel.raft.seat_of(member)
            && EngineBug::JobRunsTwice.is_on(self.kernel.machine(seat.host))
        {
            jobs.stale_count = seat.lead_count.saturating_sub(1);
        }

        self.note_lost_nodes();
        self.leader.take_over(&mut self.kernel);
        self.reconcile_roles();
        self.take_over_certificates();
        self.set_signer();
    }
}

/// Whether the race for the timeout of a node has its rarer outcome. It decides about each service
/// with a task there.
fn settle_timeout(
    chooser: &mut Chooser<'_>,
    race: &'static Race,
    node: NodeId,
    is_drawn: bool,
) -> bool {
    let subject = ChoiceSubject::Node(node);
    let is_upset = chooser.settle_race(race, subject, is_drawn, RaceImpact::Incidental);

    let tasks = chooser.store.tasks_of_node(node);
    for task in tasks.filter(|it| it.is_wanted()) {
        chooser.note_deciding(race, ChoiceSubject::Service(task.service_id), is_upset);
    }
    is_upset
}

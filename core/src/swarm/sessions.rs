//! Agent sessions: through which manager a node reaches the leader, and how it reconnects.
//!
//! Upstream: `agent/session.go`, `agent/agent.go` (back-off), `connectionbroker/broker.go`. A
//! manager node uses its own manager; a worker uses any manager, which forwards calls to the
//! leader. A closed connection is noticed at once, a silent one when the next heartbeat times out.
//! The agent then retries with growing back-off, and starts a session through the first manager it
//! tries that knows the leader. Failed attempts are not events: their cost is computed once a
//! manager is reachable.
//!
//! Messages take longer by the extra latency of the links they cross; normal latency is already
//! part of the measured durations.
//!
//! Not modelled: a manager that becomes usable only after the agent has tried it.

use super::Swarm;
use super::cause_log::CauseEntry;
use super::remotes::{self, Remotes};
use crate::base::collections::{BTreeSet, CollectTree as _, FlatMap};
use crate::base::ids::NodeId;
use crate::base::kernel::Timer;
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::state::chance::ChoiceKind;
use crate::state::context::Event;
use crate::state::engine::Assignments;
use crate::state::facts::StateFacts;
use crate::state::raft::{Group, MemberId, ProcessState, Role};

/// The initial back-off, and the base of each increase (`initialSessionFailureBackoff`).
const BACKOFF_MIN_NS: u64 = 100 * MILLISECOND;
/// The maximum back-off (`maxSessionFailureBackoff`).
const BACKOFF_MAX_NS: u64 = 8 * SECOND;
/// Timeout of a heartbeat call (`dispatcherRPCTimeout`).
const CALL_TIMEOUT_NS: u64 = 5 * SECOND;
/// Maximum number of simulated failed attempts.
const ATTEMPTS_MAX: u32 = 50;

/// The state of an agent's session with the leader.
#[derive(Clone, Debug)]
enum AgentSession {
    /// Connected through this manager.
    Held(MemberId),
    /// The connection through this manager is broken; the agent notices at this time.
    Silent(MemberId, SimTime),
    /// Looking for a manager, since `since`. `next` is the attempt that will succeed, if one can.
    Seeks {
        since: SimTime,
        next: Option<(Timer, MemberId)>,
    },
}

/// The sessions of all nodes.
#[derive(Clone, Debug, Default)]
pub(super) struct Sessions {
    of: FlatMap<NodeId, AgentSession>,
    /// The manager weights of nodes that have had a session break.
    remotes: FlatMap<NodeId, Remotes>,
    /// When the last message on a slow link arrives, per direction. Messages keep their order.
    on_the_way: FlatMap<(NodeId, Direction), SimTime>,
}

/// The direction of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Direction {
    /// From an agent to the leader.
    ToLeader,
    /// From the leader to an agent.
    ToAgent,
}

impl Sessions {
    pub(super) fn forget(&mut self, node: NodeId) {
        self.of.remove(&node);
        self.remotes.remove(&node);
    }

    /// As [`HasFuture::tell`](crate::state::facts::HasFuture::tell).
    pub(super) fn tell(&self, raft: &Group, facts: &mut StateFacts<'_>) {
        let Self {
            of,
            remotes,
            // At rest, nothing is.
            on_the_way: _,
        } = self;
        let mut routes = Vec::new();
        for (&node, session) in of {
            let via = match session {
                AgentSession::Held(via) => raft.seat_of(*via).map(|it| it.host),
                AgentSession::Silent(..) | AgentSession::Seeks { .. } => None,
            };
            facts.of_node(node, "session", via.is_some());
            routes.extend(via.filter(|&it| it != node).map(|via| (node, via)));
        }
        for &(node, via) in &routes {
            facts.of_node(via, "serves a worker", ());
            if routes[0].1 != via || facts.is_one_draw {
                facts.of_node(node, "via", via);
            }
        }
        // A search does not go by the odds.
        for (&node, it) in remotes
            .iter()
            .filter(|_| facts.is_one_draw)
            .collect::<Vec<_>>()
        {
            facts.of_node(node, "odds", it.odds());
        }
    }
}

/// How a session ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Break {
    /// The connection is closed, so the agent notices at once.
    Clean,
    /// The other side stops answering, so the agent notices by a timeout.
    Silent,
}

impl Swarm {
    /// Whether a node can reach the acting leader through a manager.
    fn has_route(&self, node: NodeId, via: MemberId) -> bool {
        let raft = &self.kernel.raft;
        let (Some(leader), Some(seat)) = (self.acting, raft.seat_of(via)) else {
            return false;
        };
        let runs = |member| {
            let seat = raft.seat_of(member);
            seat.is_some_and(|seat| seat.process == ProcessState::Runs)
        };
        self.is_up(node)
            && !self.is_frozen(node)
            && self.kernel.network.connects(node, seat.host)
            && runs(via)
            && runs(leader)
            && (via == leader || (seat.member.leader == Some(leader) && raft.connects(via, leader)))
    }

    /// Whether a manager campaigns although it hears the leader, which has asked it to. The leader steps down in a moment,
    /// and closes its sessions.
    fn is_successor(&self, via: MemberId) -> bool {
        let raft = &self.kernel.raft;
        let campaigns = raft
            .seat_of(via)
            .is_some_and(|it| it.member.role == Role::Candidate);
        campaigns
            && (self.acting).is_some_and(|it| raft.connects(it, via) && raft.connects(via, it))
    }

    /// The extra latency between a node and the leader through a manager.
    fn distance_ns(&self, node: NodeId, via: MemberId) -> u64 {
        let raft = &self.kernel.raft;
        let (Some(seat), Some(leader)) = (
            raft.seat_of(via),
            self.acting.and_then(|id| raft.seat_of(id)),
        ) else {
            return 0;
        };
        let network = &self.kernel.network;
        let first_ns = network.extra_ns(node, seat.host);
        first_ns.saturating_add(network.extra_ns(seat.host, leader.host))
    }

    /// When a message sent now in a node's session arrives; none if immediately.
    pub(super) fn arrival(&mut self, node: NodeId, way: Direction) -> Option<SimTime> {
        let distance_ns = match self.sessions.of.get(&node) {
            Some(AgentSession::Held(via)) => self.distance_ns(node, *via),
            _ => 0,
        };
        let now = self.kernel.now;
        let before = self.sessions.on_the_way.remove(&(node, way));
        let at = before.unwrap_or(now).max(now + distance_ns);
        if at == now {
            return None;
        }
        self.sessions.on_the_way.insert((node, way), at);
        Some(at)
    }

    /// The managers through which a node can reach the leader.
    pub(super) fn routes(&self, node: NodeId) -> Vec<MemberId> {
        let raft = &self.kernel.raft;
        if raft.awaited_key(node).is_some()
            || raft.is_stopping(node)
            || self.kernel.expired.contains_key(&node)
        {
            return Vec::new();
        }
        // A node that runs a manager uses no other one.
        if let Some(own) = raft.member_on(node)
            && raft
                .seat_of(own)
                .is_some_and(|seat| seat.process == ProcessState::Runs)
        {
            return self
                .has_route(node, own)
                .then_some(own)
                .into_iter()
                .collect();
        }
        let managers = raft.seats().map(|(id, _)| id);
        managers.filter(|&id| self.has_route(node, id)).collect()
    }

    /// Whether a node is connected to the acting leader.
    pub(crate) fn has_session(&self, node: NodeId) -> bool {
        self.kernel.raft.is_empty()
            || matches!(self.sessions.of.get(&node), Some(AgentSession::Held(_)))
    }

    /// Since when a node has been without a session.
    pub(super) fn away_since(&self, node: NodeId) -> Option<SimTime> {
        match self.sessions.of.get(&node)? {
            AgentSession::Held(_) => None,
            AgentSession::Silent(_, since) | AgentSession::Seeks { since, .. } => Some(*since),
        }
    }

    /// The nodes that have no session.
    pub(super) fn away(&self) -> Vec<NodeId> {
        let nodes = self.sessions.of.keys().copied();
        nodes
            .filter(|&node| self.away_since(node).is_some())
            .collect()
    }

    /// Opens the session of a new node at once, if a manager is reachable.
    pub(super) fn open_session(&mut self, node: NodeId) {
        if self.kernel.raft.is_empty() || self.sessions.of.contains_key(&node) {
            return;
        }
        let session = match self.choose_route(node) {
            Some(via) => AgentSession::Held(via),
            None => AgentSession::Seeks {
                since: self.kernel.now,
                next: None,
            },
        };
        self.sessions.of.insert(node, session);
    }

    fn choose_route(&mut self, node: NodeId) -> Option<MemberId> {
        self.try_managers(node).map(|(route, _)| route)
    }

    /// The manager through which a node connects, and the time lost on failed attempts before.
    fn try_managers(&mut self, node: NodeId) -> Option<(MemberId, u64)> {
        let routes = self.routes(node);
        if routes.len() < 2 && !self.sessions.remotes.contains_key(&node) {
            return routes.first().map(|&route| (route, 0));
        }
        let mut remotes = self.remotes(node);
        let mut cost_ns = 0;
        for _ in 0..ATTEMPTS_MAX {
            let odds = remotes.odds();
            let explored = self
                .kernel
                .chance
                .is_explored()
                .then(|| self.explored_manager(node, &routes, &odds))
                .flatten();
            let (mut chooser, streams) = self.kernel.chooser();
            let Some(drawn) = explored.or_else(|| remotes::draw(&odds, &mut streams.raft)) else {
                break;
            };
            let host = chooser.node(ChoiceKind::Manager, node, &odds, drawn);
            let is_there = |&&route: &&MemberId| {
                let seat = self.kernel.raft.seat_of(route);
                seat.is_some_and(|seat| seat.host == host)
            };
            if let Some(&route) = routes.iter().find(is_there) {
                return Some((route, cost_ns));
            }
            cost_ns += self.failed_attempt_ns(node, host);
            remotes.note_failure(host);
        }
        routes.first().map(|&route| (route, cost_ns))
    }

    /// The index of the manager that a search lets a node try.
    #[inline(never)]
    fn explored_manager(
        &mut self,
        node: NodeId,
        routes: &[MemberId],
        odds: &[(NodeId, u64)],
    ) -> Option<usize> {
        let host_of = |member: &MemberId| Some(self.kernel.raft.seat_of(*member)?.host);
        let (leader, followers): (Vec<_>, Vec<_>) =
            routes.iter().partition(|&&it| Some(it) == self.acting);
        let answering: Vec<NodeId> = followers
            .into_iter()
            .chain(leader)
            .filter_map(host_of)
            .collect();
        let silent = odds
            .iter()
            .map(|it| it.0)
            .filter(|&it| self.is_silent(node, it));
        let silent: Vec<NodeId> = silent.collect();
        // A manager uses only itself.
        let host = match answering[..] {
            [own] if own == node => own,
            _ => self
                .kernel
                .chance
                .explorer()?
                .manager(node, &answering, &silent)?,
        };
        odds.iter().position(|it| it.0 == host)
    }

    /// The manager weights of a node.
    fn remotes(&self, node: NodeId) -> Remotes {
        let known = self.sessions.remotes.get(&node).cloned();
        known.unwrap_or_else(|| {
            let mut remotes = Remotes::default();
            remotes.update(&self.manager_hosts());
            remotes
        })
    }

    fn manager_hosts(&self) -> BTreeSet<NodeId> {
        self.kernel.raft.hosts().collect_tree()
    }

    /// The time lost on an attempt with a manager that cannot help: a timeout if it does not
    /// answer.
    fn failed_attempt_ns(&self, node: NodeId, host: NodeId) -> u64 {
        if self.is_silent(node, host) {
            CALL_TIMEOUT_NS
        } else {
            0
        }
    }

    /// Whether what a node sends to a host gets neither an answer nor a reset.
    pub(crate) fn is_silent(&self, node: NodeId, host: NodeId) -> bool {
        !self.has_power(host) || self.is_frozen(host) || !self.kernel.network.connects(node, host)
    }

    /// The nodes whose last session went through a manager and was not closed.
    pub(super) fn left_hanging_at(&self, manager: MemberId) -> impl Iterator<Item = NodeId> {
        let sessions = self.sessions.of.iter();
        sessions.filter_map(move |(&node, session)| {
            matches!(session, AgentSession::Silent(via, _) if *via == manager).then_some(node)
        })
    }

    /// Lowers a node's weight for the manager whose session broke.
    fn note_failure(&mut self, node: NodeId, via: MemberId) {
        let Some(host) = self.kernel.raft.seat_of(via).map(|seat| seat.host) else {
            return;
        };
        self.causes.note(
            self.kernel.now,
            CauseEntry::SessionLost {
                node,
                manager: host,
            },
        );
        if host == node {
            return;
        }
        let mut remotes = self.remotes(node);
        remotes.update(&self.manager_hosts());
        remotes.note_failure(host);
        self.sessions.remotes.insert(node, remotes);
    }

    /// Ends all sessions because the leader is gone.
    pub(super) fn end_sessions(&mut self, how: Break) {
        self.note_lost_nodes();
        let nodes: Vec<NodeId> = self.sessions.of.keys().copied().collect();
        for node in nodes {
            let noticed_at = match how {
                Break::Clean => self.kernel.now,
                Break::Silent => self.noticed_at(node),
            };
            if let Some(&AgentSession::Held(via)) = self.sessions.of.get(&node) {
                self.note_failure(node, via);
            }
            if let Some(session) = self.sessions.of.get_mut(&node) {
                let since = match *session {
                    AgentSession::Held(_) => noticed_at,
                    AgentSession::Silent(_, since) => since,
                    AgentSession::Seeks { since, next } => {
                        if let Some((timer, _)) = next {
                            self.kernel.queue.cancel(timer);
                        }
                        since
                    }
                };
                *session = AgentSession::Seeks { since, next: None };
            }
        }
    }

    /// When an agent notices that its heartbeats are no longer answered.
    fn noticed_at(&mut self, node: NodeId) -> SimTime {
        let config = &self.kernel.store.cluster().spec.dispatcher;
        let period_ns = u64::try_from(config.heartbeat_period_ns).unwrap_or(0);
        self.kernel.now + self.delay_ns(ChoiceKind::LeaderMissed, node, CALL_TIMEOUT_NS, period_ns)
    }

    /// A duration from `least_ns` to just under `spread_ns` more, each as likely.
    fn delay_ns(&mut self, kind: ChoiceKind, node: NodeId, least_ns: u64, spread_ns: u64) -> u64 {
        let (mut chooser, streams) = self.kernel.chooser();
        let drawn_ns = least_ns.saturating_add(streams.raft.below(spread_ns));
        let most_ns = least_ns.saturating_add(spread_ns.saturating_sub(1));
        chooser.delay_ns(kind, node, [least_ns, most_ns], drawn_ns)
    }

    /// Updates the sessions after a change of the network or of the managers: all, or only that of one node.
    pub(super) fn refresh_sessions(&mut self, only: Option<NodeId>) {
        if self.kernel.raft.is_empty() {
            return;
        }
        self.note_lost_nodes();
        if let Some(node) = only {
            return self.refresh_session(node);
        }
        let nodes: Vec<NodeId> = self.sessions.of.keys().copied().collect();
        for node in nodes {
            self.refresh_session(node);
        }
    }

    fn refresh_session(&mut self, node: NodeId) {
        let Some(session) = self.sessions.of.get(&node).cloned() else {
            return;
        };
        let now = self.kernel.now;
        match session {
            AgentSession::Held(via) => {
                if self.has_route(node, via) || self.is_successor(via) {
                    return;
                }
                self.note_failure(node, via);
                let round_trip_ns = self.distance_ns(node, via).saturating_mul(2);
                self.leader.lose(&mut self.kernel, node, round_trip_ns);
                let noticed_at = self.is_up(node).then(|| self.noticed_at(node));
                // A manager that was removed has closed its connections.
                let is_closed = self.kernel.raft.seat_of(via).is_none();
                let since = noticed_at.filter(|_| !is_closed).unwrap_or(now);
                let session = AgentSession::Silent(via, since);
                self.sessions.of.insert(node, session);
                self.seek(node, since);
            }
            AgentSession::Silent(via, since) => {
                if self.has_route(node, via) && self.leader.resume(&mut self.kernel, node) {
                    self.sessions.of.insert(node, AgentSession::Held(via));
                    self.catch_up(node);
                } else {
                    self.seek(node, since);
                }
            }
            AgentSession::Seeks { since, .. } => self.seek(node, since),
        }
    }

    /// Exchanges what was missed while a session was silent.
    fn catch_up(&mut self, node: NodeId) {
        self.join_gossip(node);
        let assignments = self.leader.all_assignments(&self.kernel, node);
        self.tell_all(node, assignments);
        self.report_news(node);
    }

    /// Reports the tasks whose state the managers do not know yet.
    pub(super) fn report_news(&mut self, node: NodeId) {
        let mut reports = self.agents.get_mut(node).report_all(node);
        reports.retain(|report| {
            let known = self.kernel.store.task(report.task);
            known.is_some_and(|task| task.status.state != report.status.state)
        });
        self.report(node, reports);
    }

    /// Schedules the next successful connection attempt of an agent, if there can be one.
    pub(super) fn seek(&mut self, node: NodeId, since: SimTime) {
        let now = self.kernel.now;
        let can = self.is_up(node) && !self.is_frozen(node) && !self.routes(node).is_empty();
        let session = self.sessions.of.get(&node);
        let waits = match session {
            Some(AgentSession::Seeks { next, .. }) => *next,
            _ => None,
        };
        if !can {
            if let Some((timer, _)) = waits {
                self.kernel.queue.cancel(timer);
            }
            if !matches!(session, Some(AgentSession::Silent(..))) {
                let next = None;
                self.sessions
                    .of
                    .insert(node, AgentSession::Seeks { since, next });
            }
            return;
        }
        if waits.is_some() {
            return;
        }
        if self
            .kernel
            .chance
            .explorer()
            .is_some_and(|it| it.pace.is_lost(node))
        {
            self.note_lost_nodes();
        }
        let Some((via, failed_attempt_ns)) = self.try_managers(node) else {
            return;
        };
        let elapsed_ns = now.since(since).saturating_add(failed_attempt_ns);
        let backoff_ns = BACKOFF_MIN_NS.saturating_add(elapsed_ns.saturating_mul(5) / 2);
        let wait_ns = self.delay_ns(
            ChoiceKind::Reconnect,
            node,
            0,
            backoff_ns.min(BACKOFF_MAX_NS),
        );
        let way_ns = self.distance_ns(node, via);
        let recorded = self.kernel.recorded_session(node);
        let at = recorded.unwrap_or(now.max(since) + failed_attempt_ns + wait_ns + way_ns);
        let timer = self.kernel.queue.push(at, Event::AgentRegisters { node });
        let next = Some((timer, via));
        self.sessions
            .of
            .insert(node, AgentSession::Seeks { since, next });
    }

    /// An agent connects.
    pub(super) fn on_registers(&mut self, node: NodeId) {
        let found = match self.sessions.of.get_mut(&node) {
            Some(AgentSession::Seeks { next, .. }) => next.take().map(|(_, via)| via),
            _ => None,
        };
        if self.kernel.store.node(node).is_none() || !self.is_home(node) {
            return self.sessions.forget(node);
        }
        if self.has_session(node) {
            return;
        }
        if !self.can_act() || !self.take_up_session(node, found) {
            self.refresh_session(node);
            return;
        }
        let reports = self.agents.get_mut(node).report_all(node);
        self.report(node, reports);
    }

    /// Connects a node immediately if the leader is reachable without delay; otherwise schedules
    /// it.
    pub(super) fn begin_session(&mut self, node: NodeId) -> bool {
        let routes = self.routes(node);
        let is_far = routes
            .first()
            .is_some_and(|&via| self.distance_ns(node, via) > 0);
        if is_far || !self.writes_at_once() {
            let since = self.kernel.now;
            self.sessions
                .of
                .insert(node, AgentSession::Seeks { since, next: None });
            self.seek(node, since);
            return false;
        }
        self.take_up_session(node, None)
    }

    /// Connects a node that has no session as soon as possible.
    pub(super) fn await_session(&mut self, node: NodeId) {
        let since = self.kernel.now;
        self.sessions
            .of
            .entry(node)
            .or_insert(AgentSession::Seeks { since, next: None });
        self.refresh_session(node);
    }

    /// Starts a session, if the leader is reachable: through the manager already `found`, if that
    /// still works. The node receives its full assignment set.
    fn take_up_session(&mut self, node: NodeId, found: Option<MemberId>) -> bool {
        if self.has_expired(node) {
            return false;
        }
        if self.kernel.store.node(node).is_none() {
            self.sessions.forget(node);
            return false;
        }
        if !self.kernel.raft.is_empty() {
            if let Some(AgentSession::Seeks { next, .. }) = self.sessions.of.get_mut(&node)
                && let Some((timer, _)) = next.take()
            {
                self.kernel.queue.cancel(timer);
            }
            let found = found.filter(|&via| self.has_route(node, via));
            let via = found.or_else(|| self.choose_route(node));
            let Some(via) = via.filter(|_| self.can_act()) else {
                let since = self.kernel.now;
                let next = None;
                let session = AgentSession::Seeks { since, next };
                self.sessions.of.insert(node, session);
                return false;
            };
            self.sessions.of.insert(node, AgentSession::Held(via));
            self.settle_role(node);
            self.ask_for_certificate(node);
            self.tell_root(node);
        }
        self.join_gossip(node);
        let assignments = self.leader.register(&mut self.kernel, node);
        self.tell_all(node, assignments);
        true
    }

    /// Lets an engine that has started gossip again. It asks the managers, so a manager may find no peer.
    fn join_gossip(&mut self, node: NodeId) {
        let context = &mut self.kernel;
        let is_peer = |host| host != node && !context.absences.is_away(host, context.now);
        let has_peer = context.raft.member_on(node).is_none() || context.raft.hosts().any(is_peer);
        context.absences.join(node, context.now, has_peer);
    }

    /// Sends a node its full assignment set, if there is a dispatcher.
    fn tell_all(&mut self, node: NodeId, assignments: Option<Assignments>) {
        if let Some(assignments) = assignments {
            let agent = self.agents.get_mut(node);
            agent.keep_only(&mut self.kernel, &assignments.changed);
            self.tell(node, assignments);
        }
    }
}

//! How an agent without a session finds a manager.
//!
//! Upstream: `agent/agent.go` (run), `connectionbroker/broker.go`, `node/node.go`
//! (initManagerConnection). A worker picks a manager by the weights of its `remotes`, and tries
//! again as its `retries` allow. A manager's agent calls its own manager, except for its first call
//! after a start: that manager does not serve yet, so it picks like a worker.
//!
//! While no manager can reach the leader, attempts are not events, because an idle swarm has none.
//! They are replayed as soon as one can. From then on each attempt is an event, and its manager and
//! its pause are choices.

use super::Swarm;
use super::remotes::{self, Remotes};
use super::retries::{CALL_TIMEOUT_NS, CallReception, POLL_NS, Retries, SessionCall};
use super::sessions::{AgentSession, LostSession};
use crate::base::collections::CollectTree as _;
use crate::base::ids::NodeId;
use crate::base::rng::Stream;
use crate::base::time::SimTime;
use crate::state::chance::{ChoiceKind, SilentManager};
use crate::state::context::Event;
use crate::state::model::NodeState;
use crate::state::raft::{MemberId, ProcessState, Seat};

/// After this many failed attempts an agent takes a manager that works, even if a list of choices
/// names another for ever.
const FAILURE_COUNT_MAX: u32 = 50;

/// What an agent picks its next manager from.
struct KnownManagers {
    node: NodeId,
    /// The managers that can reach the leader.
    routes: Vec<NodeId>,
    /// None if the agent calls only its own manager.
    remotes: Option<Remotes>,
}

impl KnownManagers {
    fn odds(&self) -> Vec<(NodeId, u64)> {
        (self.remotes.as_ref()).map_or_else(|| vec![(self.node, 1)], Remotes::odds)
    }

    /// Draws the manager and the pause of an attempt. A search must not depend on the seed, so it
    /// passes no stream. Then the agent takes the manager that it trusts most, and the longest
    /// pause.
    fn draw_call(&self, retries: &Retries, stream: Option<&mut Stream>) -> SessionCall {
        let odds = self.odds();
        let (index, pause_ns) = match stream {
            Some(stream) => (
                remotes::draw(&odds, stream),
                stream.below(retries.backoff_ns),
            ),
            None => (
                (0..odds.len()).max_by_key(|&it| odds[it].1),
                retries.backoff_ns,
            ),
        };
        SessionCall {
            manager: index.map_or(self.node, |it| odds[it].0),
            at: retries.at + pause_ns,
        }
    }
}

impl Swarm {
    /// Notes how each manager receives calls now.
    pub(super) fn note_receptions(&mut self) {
        for (id, seat) in self.kernel.raft.seats() {
            if self.kernel.raft.member_on(seat.host) == Some(id) {
                let reception = self.reception(id, seat);
                (self.sessions.receptions).note(seat.host, self.kernel.now, reception);
            }
        }
    }

    fn reception(&self, id: MemberId, seat: &Seat) -> CallReception {
        let raft = &self.kernel.raft;
        let is_closed = |it: &Seat| it.process == ProcessState::Gone && self.has_power(it.host);
        let refuses = CallReception::Refuses(SimTime::ZERO);
        match seat.member.leader.and_then(|it| raft.seat_of(it)) {
            _ if is_closed(seat) => refuses,
            _ if seat.process != ProcessState::Runs => CallReception::Waits,
            None => (raft.quorum_lost_at(id)).map_or(CallReception::Waits, CallReception::Refuses),
            Some(leader) if self.is_silent(seat.host, leader.host) => CallReception::Loses,
            Some(leader) if is_closed(leader) => refuses,
            Some(_) => CallReception::Waits,
        }
    }

    /// Starts the agent of a node anew. It has only the addresses of the managers from its disk.
    pub(super) fn restart_agent(&mut self, node: NodeId) {
        if self.kernel.raft.is_empty() || self.kernel.store.node(node).is_none() {
            return;
        }
        let now = self.kernel.now;
        let since = self.away_since(node).map_or(now, |it| it.min(now));
        self.sessions.remotes.remove(&node);
        let lost = LostSession::new(since, Retries::at_start(now));
        self.set_session(node, AgentSession::Lost(lost));
    }

    /// Schedules the next step of an agent without a session, if it can get one.
    pub(super) fn seek(&mut self, node: NodeId) {
        let Some(mut lost) = self.sessions.lost(node) else {
            return;
        };
        let now = self.kernel.now;
        // A recording does not say which manager a node has used, and the own one keeps the
        // recorded times.
        let is_starting = lost.retries.is_starting(node, now) && self.kernel.followed.is_none();
        let is_remote = is_starting || !self.runs_manager(node);
        let routes = self.routes_of(node, is_remote);
        if routes.is_empty() || !self.can_act() {
            self.note_if_stranded(node);
            if lost.timer.take().is_some() {
                self.set_session(node, AgentSession::Lost(lost));
            }
            return;
        }
        if lost.timer.is_some() {
            return;
        }
        if (self.kernel.chance.explored_by()).is_some_and(|it| it.pace.is_lost(node)) {
            self.note_lost_nodes();
        }
        let at = if let Some(at) = self.kernel.recorded_session(node) {
            (lost.hangs_at, lost.retries.call) = (None, None);
            at
        } else if lost.retries.open_since() > now {
            lost.retries.open_since()
        } else {
            lost.hangs_at = None;
            self.plan_call(node, &mut lost, &routes, is_remote)
        };
        lost.timer = Some(self.kernel.queue.push(at, Event::AgentRegisters { node }));
        self.sessions.of.insert(node, AgentSession::Lost(lost));
    }

    /// Picks the manager and the pause of the next attempt. Returns when the call arrives.
    fn plan_call(
        &mut self,
        node: NodeId,
        lost: &mut LostSession,
        routes: &[MemberId],
        is_remote: bool,
    ) -> SimTime {
        let now = self.kernel.now;
        let mut candidates = KnownManagers {
            node,
            routes: self.hosts_of(routes),
            remotes: is_remote.then(|| self.remotes(node)),
        };
        if let Some(remotes) = &mut candidates.remotes {
            if lost.failure_count >= FAILURE_COUNT_MAX {
                remotes.update(&candidates.routes.iter().copied().collect_tree());
            }
            // The weights go by node, and a known address may belong to a new node by now.
            remotes.add_missing(&candidates.routes);
        }
        // The attempts have a stream of their own, so that their number does not shift the draws of
        // elections. Stored seeds depend on one draw for the pauses, and one for the managers.
        let (raft, has_choice) = (&mut self.kernel.streams.raft, candidates.odds().len() > 1);
        let draw = || raft.next_u64() ^ if has_choice { raft.next_u64() } else { 0 };
        let node_seed = *lost.seed.get_or_insert_with(draw);
        let (chooser, _) = self.kernel.chooser();
        let seed = node_seed
            ^ chooser
                .listed_seed(ChoiceKind::Reconnect, node)
                .unwrap_or(0);

        let stream = &mut Stream::new(seed, &format!("attempt {} at {now}", lost.failure_count));
        let (drawn, wait_max_ns) = self.replay_calls(&mut lost.retries, &mut candidates, stream);
        let manager = self.choose_manager(&candidates, drawn.manager);
        let (mut chooser, _) = self.kernel.chooser();
        let wait_ns = match wait_max_ns.checked_sub(1) {
            None => 0,
            Some(most_ns) => {
                let drawn_ns = drawn.at.since(now).min(most_ns);
                chooser.delay_ns(ChoiceKind::Reconnect, node, [0, most_ns], drawn_ns)
            }
        };
        // The untouched weights of a new agent need no memory.
        if let Some(remotes) = candidates.remotes.filter(|_| lost.retries.backoff_ns > 0) {
            self.sessions.remotes.insert(node, remotes);
        }
        let at = now + wait_ns;
        lost.retries.call = Some(SessionCall { manager, at });
        let via = self.route_through(node, manager);
        at + via.map_or(0, |it| self.distance_ns(node, it))
    }

    /// Plays the attempts that have failed so far. Returns the first call that can succeed, and a
    /// bound on how much later than now that comes with any seed.
    fn replay_calls(
        &self,
        retries: &mut Retries,
        candidates: &mut KnownManagers,
        stream: &mut Stream,
    ) -> (SessionCall, u64) {
        let (now, is_explored) = (self.kernel.now, self.kernel.chance.is_explored());
        if retries.open_since() >= now {
            let call = candidates.draw_call(retries, (!is_explored).then_some(stream));
            return (call, retries.backoff_max_ns);
        }
        let receptions = &self.sessions.receptions;
        let backoff_max_ns = retries.backoff_bound_ns(now, receptions);
        let earliest_call = SimTime(now.0.saturating_sub(CALL_TIMEOUT_NS));
        let may_time_out = receptions.any(earliest_call, |it| it == CallReception::Loses)
            || (candidates.odds().iter()).any(|(it, _)| !candidates.routes.contains(it));
        retries.skip_old(now);
        let call = loop {
            let known = retries.call.take();
            let call = known
                .unwrap_or_else(|| candidates.draw_call(retries, (!is_explored).then_some(stream)));
            if call.at >= now {
                break call;
            }
            let reception = self.sessions.receptions.at(call.manager, call.at);
            let failed_at = reception.failure_of(call.at);
            let waits = failed_at > now && reception != CallReception::Loses;
            if waits && candidates.routes.contains(&call.manager) {
                let at = now + stream.below(POLL_NS);
                break SessionCall { at, ..call };
            }
            retries.fail(failed_at);
            if let Some(remotes) = &mut candidates.remotes {
                remotes.note_failure(call.manager);
            }
        };
        retries.backoff_max_ns = backoff_max_ns;
        let timeout_ns = if may_time_out { CALL_TIMEOUT_NS } else { 0 };
        (call, backoff_max_ns.max(POLL_NS) + timeout_ns)
    }

    /// Picks the manager of a node's first session, among those that can reach the leader.
    pub(super) fn first_route(&mut self, node: NodeId) -> Option<MemberId> {
        let routes = self.routes(node);
        if routes.len() < 2 {
            return routes.first().copied();
        }
        let (hosts, mut remotes) = (self.hosts_of(&routes), Remotes::default());
        remotes.update(&hosts.iter().copied().collect_tree());
        let candidates = KnownManagers {
            node,
            routes: hosts,
            remotes: Some(remotes),
        };
        // Stored seeds depend on this draw, even where the address is known.
        let context = &mut self.kernel;
        let stream = (!context.chance.is_explored()).then_some(&mut context.streams.raft);
        let drawn = candidates.draw_call(&Retries::at_start(context.now), stream);
        let address = self
            .sessions
            .remotes
            .get(&node)
            .and_then(Remotes::join_address);
        address
            .and_then(|it| self.route_through(node, it))
            .or_else(|| {
                let manager = self.choose_manager(&candidates, drawn.manager);
                self.route_through(node, manager)
            })
    }

    /// Lets a search or a list of choices replace the manager that was drawn.
    fn choose_manager(&mut self, candidates: &KnownManagers, drawn: NodeId) -> NodeId {
        let explored =
            (self.kernel.chance.is_explored()).then(|| self.explored_manager(candidates));
        let (manager, odds) = (explored.flatten().unwrap_or(drawn), candidates.odds());
        let Some(index) = odds.iter().position(|it| it.0 == manager) else {
            return manager;
        };
        let (mut chooser, _) = self.kernel.chooser();
        chooser.node(ChoiceKind::Manager, candidates.node, &odds, index)
    }

    /// The manager that a search lets a node try.
    #[inline(never)]
    fn explored_manager(&mut self, candidates: &KnownManagers) -> Option<NodeId> {
        let node = candidates.node;
        if self.runs_manager(node) {
            return Some(node);
        }
        let raft = &self.kernel.raft;
        let leader = self.acting.and_then(|it| Some(raft.seat_of(it)?.host));
        let (leader, mut answering): (Vec<_>, Vec<_>) =
            (candidates.routes.iter()).partition(|&&it| Some(it) == leader);
        answering.extend(leader);
        let mut likely = candidates.remotes.iter().flat_map(Remotes::likely);
        let silent = likely.find(|&it| self.is_silent(node, it));
        let silent = silent.zip(self.leader.deadline_of(&self.kernel, node));
        let silent = silent.map(|(host, deadline)| SilentManager {
            host,
            timeout_ns: CALL_TIMEOUT_NS,
            grace_ns: deadline.since(self.kernel.now),
        });
        let explorer = self.kernel.chance.explorer()?;
        explorer.manager(node, &answering, silent)
    }

    /// The weights that a node gives the managers.
    pub(super) fn remotes(&self, node: NodeId) -> Remotes {
        let known = self.sessions.remotes.get(&node).cloned();
        known.unwrap_or_else(|| {
            let mut remotes = Remotes::default();
            remotes.update(&self.known_managers(node));
            remotes
        })
    }

    fn hosts_of(&self, members: &[MemberId]) -> Vec<NodeId> {
        let seats = members
            .iter()
            .filter_map(|&it| self.kernel.raft.seat_of(it));
        seats.map(|it| it.host).collect()
    }

    /// The member on a manager node, if a node can reach the leader through it.
    fn route_through(&self, node: NodeId, manager: NodeId) -> Option<MemberId> {
        let member = self.kernel.raft.member_on(manager);
        member.filter(|&it| self.has_route(node, it))
    }

    /// What becomes of a call that a node has made at a moment, and that has not succeeded so far.
    fn reception_of(&self, node: NodeId, manager: NodeId, at: SimTime) -> CallReception {
        if self.is_silent(node, manager) {
            CallReception::Waits
        } else if self.runs_manager(manager) {
            self.sessions.receptions.at(manager, at)
        } else {
            CallReception::Refuses(SimTime::ZERO)
        }
    }

    /// An agent's pause or timeout is over, or its waiting call goes on.
    pub(super) fn on_registers(&mut self, node: NodeId) {
        if self.kernel.store.node(node).is_none() || !self.is_home(node) {
            return self.sessions.forget(node);
        }
        let Some(mut lost) = self.sessions.lost(node) else {
            return;
        };
        let via = lost
            .retries
            .call
            .and_then(|it| self.route_through(node, it.manager));
        // A recording has only the attempts that succeeded.
        let is_followed = self.kernel.followed.is_some();
        let via = via.or_else(|| is_followed.then(|| self.first_route(node))?);
        if via.is_some() && self.take_up_session(node, via) {
            let reports = self.agents.get_mut(node).report_all(node);
            return self.report(node, reports);
        }
        if let Some(SessionCall { manager, at }) = lost.retries.call {
            let (now, reception) = (self.kernel.now, self.reception_of(node, manager, at));
            let failed_at = reception.failure_of(at).max(now);
            if now < failed_at && reception != CallReception::Loses {
                let event = Event::AgentRegisters { node };
                lost.timer = Some(self.kernel.queue.push(failed_at.min(now + POLL_NS), event));
                return self.set_session(node, AgentSession::Lost(lost));
            }
            lost.retries.fail(failed_at);
            lost.failure_count += 1;
            let mut remotes = self.remotes(node);
            remotes.note_failure(manager);
            self.sessions.remotes.insert(node, remotes);
        }
        lost.timer = None;
        self.set_session(node, AgentSession::Lost(lost));
        self.seek(node);
    }

    /// Connects an agent that has just started, if its first call reaches the leader without delay.
    pub(super) fn begin_session(&mut self, node: NodeId) -> bool {
        if self.kernel.raft.is_empty() {
            return self.take_up_session(node, None);
        }
        self.seek(node);
        let is_due = |it: &LostSession| it.timer.is_some_and(|it| it.at() == self.kernel.now);
        let call = (self.sessions.lost(node).filter(is_due)).and_then(|it| it.retries.call);
        let via = call.and_then(|it| self.route_through(node, it.manager));
        via.is_some() && self.writes_at_once() && self.take_up_session(node, via)
    }

    /// Notes an incident if a new leader is about to mark a node down that works and could reach
    /// it.
    pub(super) fn note_slow_node(&mut self, node: NodeId) {
        let state = self.kernel.store.node(node).map(|it| it.status.state);
        if state != Some(NodeState::Unknown) || self.routes(node).is_empty() {
            return;
        }
        let context = &mut self.kernel;
        let tasks = context
            .store
            .tasks_of_node(node)
            .filter(|it| it.is_wanted());
        for service in tasks.filter_map(|it| context.store.service(it.service_id?)) {
            context.incidents.note_slow_node(service.name());
        }
    }
}

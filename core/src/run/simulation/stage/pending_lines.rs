//! Commands that have to wait for a manager.
//!
//! Upstream: `manager/state/raft/raft.go` LeaderConn and `protobuf/plugin/raftproxy`; moby
//! `daemon/cluster` (20 s timeout for every call). A manager forwards a call to the leader. Without
//! a leader it checks again every second, but refuses at once if there has been none for more than
//! ten ticks. A leader without a quorum answers reads, while writes wait for the quorum.
//!
//! A call that is forwarded to a leader without power, or across a partition, gets neither an
//! answer nor a reset. It hangs until the timeout, even if another leader is elected meanwhile.
//!
//! On a slow link, the latency to the leader and back is added. Not modelled: clients that send
//! several requests for one command.

use std::sync::Arc;

use super::{DeferredResult, Launch, Stage};
use crate::base::ids::NodeId;
use crate::base::time::{SECOND, SimTime};
use crate::docker::call::ParsedCall;
use crate::docker::daemon::{Execution, Needs};
use crate::docker::http::Request;
use crate::manager::control::{ControlError, GrpcCode};
use crate::state::context::Event;
use crate::state::raft::{MemberId, ProcessState, Role};

/// The engine's timeout for a call to the managers.
const CALL_TIMEOUT_NS: u64 = 20 * SECOND;
/// How often a manager checks for a leader.
const LEADER_POLL_NS: u64 = SECOND;

/// The engine's error while the control socket of its manager is closed.
const STOPPING: &str = "connection error: desc = \"transport: Error while dialing: dial unix \
                        /var/run/docker/swarm/control.sock: connect: no such file or directory\"";

/// A command that waits for a manager.
#[derive(Clone, Debug)]
pub(super) struct PendingLine {
    pub(super) node: NodeId,
    line: Arc<str>,
    pub(super) call: ParsedCall,
    started_at: SimTime,
    /// The leader that has to commit its write.
    stuck_at: Option<MemberId>,
    /// The node of the leader that it was forwarded to.
    sent_to: Option<NodeId>,
    looks_at: Option<SimTime>,
    /// When it reaches the leader, if it is in transit.
    arrives_at: Option<SimTime>,
    /// The engine has not taken it up yet: it is frozen, or something else comes first.
    pub(super) is_unread: bool,
}

/// How a call can be handled now.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Route {
    /// It can run.
    Run,
    /// A stale leader answers it from its snapshot.
    RunOnCopy(MemberId),
    /// It is refused: the swarm has no leader.
    NoLeader,
    /// It is refused: the manager is stopping.
    Stopping,
    /// It waits until this leader can commit writes.
    Stuck(MemberId),
    /// It waits for a leader.
    Wait,
}

impl PendingLine {
    fn new(node: NodeId, line: &Arc<str>, call: &ParsedCall, started_at: SimTime) -> Self {
        Self {
            node,
            line: Arc::clone(line),
            call: call.clone(),
            started_at,
            stuck_at: None,
            sent_to: None,
            looks_at: None,
            arrives_at: None,
            is_unread: false,
        }
    }

    /// Whether the engine has taken it up, and its time is not over.
    pub(super) fn is_handled(&self, now: SimTime) -> bool {
        !self.is_unread && now.since(self.started_at) < CALL_TIMEOUT_NS
    }
}

impl Stage {
    /// The node of a machine, if its engine can answer a request immediately from the leader's
    /// current state.
    pub(in crate::run::simulation) fn answers_at_once(
        &self,
        on: &str,
        request: &Request,
    ) -> Option<NodeId> {
        let node = self
            .machines
            .node_by_name(on)
            .filter(|&node| self.swarm.is_home(node))?;
        let call = ParsedCall::Request(Arc::new(request.clone()));
        let pending = PendingLine::new(node, &"".into(), &call, self.swarm.kernel.now);
        let is_up = self.swarm.is_up(node)
            && self.swarm.takes_lines(node)
            && !self.waits_for_lock(node, &call);
        let is_near = || self.leader_latencies_ns(&pending) == [0; 2];
        (is_up && is_near() && self.route(&pending, true) == Route::Run).then_some(node)
    }

    /// Runs a call as soon as possible.
    pub(super) fn try_line(
        &mut self,
        process: u32,
        node: NodeId,
        line: &Arc<str>,
        call: &ParsedCall,
    ) {
        let started_at = self.swarm.kernel.now;
        let mut pending = PendingLine::new(node, line, call, started_at);
        pending.is_unread = !self.reads(node, call);
        if pending.is_unread {
            self.pending_lines.insert(process, pending);
            return;
        }
        pending.sent_to = self.swarm.kernel.raft.leader_known_at(node);
        let route = self.route(&pending, true);
        let way_ns = self.leader_latencies_ns(&pending)[0];
        if way_ns > 0 && matches!(route, Route::Run | Route::Stuck(_)) {
            pending.arrives_at = Some(started_at + way_ns);
            self.look_at(process, started_at + way_ns);
        } else if !matches!(route, Route::Stuck(_) | Route::Wait) {
            return self.finish_line(process, &pending, &route);
        }
        self.pending_lines.insert(process, pending);
        self.look_at(process, started_at + CALL_TIMEOUT_NS);
        if let Route::Stuck(leader) = route
            && way_ns == 0
        {
            self.get_stuck(process, leader);
        }
    }

    /// Whether an engine takes up a call now. Changes of its membership wait for each other.
    pub(super) fn reads(&self, node: NodeId, call: &ParsedCall) -> bool {
        self.swarm.takes_lines(node)
            && !(self.swarm.kernel.raft.is_stopping(node) && self.is_about_machines(node, call))
            && !self.waits_for_lock(node, call)
    }

    /// Whether the managers still keep a call waiting.
    pub(super) fn hangs(&self, pending: &PendingLine) -> bool {
        let is_silent = |leader| self.swarm.is_silent(pending.node, leader);
        pending.sent_to.is_some_and(is_silent)
            || matches!(self.route(pending, false), Route::Wait | Route::Stuck(_))
    }

    /// Schedules another check.
    pub(super) fn look_at(&mut self, process: u32, at: SimTime) {
        let event = Event::PollProcess { process };
        self.swarm.kernel.queue.push(at, event);
    }

    /// Queues a call that writes, at its leader.
    fn get_stuck(&mut self, process: u32, leader: MemberId) {
        if let Some(pending) = self.pending_lines.get_mut(&process) {
            pending.stuck_at = Some(leader);
        }
        self.swarm.await_line(leader, u64::from(process));
    }

    /// The extra latency of a call to the leader and of its answer.
    fn leader_latencies_ns(&self, pending: &PendingLine) -> [u64; 2] {
        let context = &self.swarm.kernel;
        let leader = self.swarm.acting().and_then(|id| context.raft.seat_of(id));
        let Some(leader) = leader.map(|seat| seat.host) else {
            return [0; 2];
        };
        let is_asked = context.network.is_slow(pending.node, leader)
            && context.raft.member_on(pending.node).is_some()
            && pending.call.needs() != Needs::Nothing;
        let ways = [(pending.node, leader), (leader, pending.node)];
        ways.map(|(from, to)| {
            if is_asked {
                context.network.extra_ns(from, to)
            } else {
                0
            }
        })
    }

    fn route(&self, pending: &PendingLine, is_first: bool) -> Route {
        let context = &self.swarm.kernel;
        let raft = &context.raft;
        if !self.swarm.takes_lines(pending.node) {
            return Route::Wait;
        }
        // A locked engine answers by itself.
        if raft.awaited_key(pending.node).is_some()
            || context.expired.contains_key(&pending.node)
            || self.is_about_machines(pending.node, &pending.call)
        {
            return Route::Run;
        }
        let needs = pending.call.needs();
        let own = match raft.member_on(pending.node) {
            Some(own) if needs != Needs::Nothing => own,
            _ => return Route::Run,
        };
        if raft.is_stopping(pending.node) {
            return Route::Stopping;
        }
        let Some(seat) = raft.seat_of(own) else {
            return Route::Run;
        };
        let leader = seat.member.leader.filter(|&leader| {
            let seat = raft.seat_of(leader);
            seat.is_some_and(|seat| {
                seat.process == ProcessState::Runs
                    && seat.member.role == Role::Leader
                    && (leader == own || raft.connects(own, leader))
            })
        });
        let Some(leader) = leader else {
            let now = context.now;
            return if is_first && raft.has_lost_quorum(own, now) {
                Route::NoLeader
            } else {
                Route::Wait
            };
        };
        let is_acting = self.swarm.acting() == Some(leader);
        if is_acting && self.swarm.writes_at_once() {
            return Route::Run;
        }
        match needs {
            _ if !is_acting && self.swarm.copy_of(leader).is_none() => Route::Wait,
            Needs::Answer if is_acting => Route::Run,
            Needs::Answer => Route::RunOnCopy(leader),
            _ => Route::Stuck(leader),
        }
    }

    fn finish_line(&mut self, process: u32, pending: &PendingLine, route: &Route) {
        match *route {
            Route::RunOnCopy(member) => {
                let Some(mut copy) = self.swarm.copy_of(member).cloned() else {
                    return;
                };
                std::mem::swap(&mut self.swarm.kernel.store, &mut copy);
                self.swarm.kernel.raft.ask(Some(member));
                let execution = pending.call.run(&mut self.swarm, pending.node);
                self.swarm.kernel.raft.ask(None);
                std::mem::swap(&mut self.swarm.kernel.store, &mut copy);
                let outcome = self.outcome_of(process, execution);
                self.end(process, &outcome);
            }
            Route::NoLeader | Route::Stopping => {
                let error = match route {
                    Route::Stopping => ControlError {
                        code: GrpcCode::Unavailable,
                        message: STOPPING.to_owned(),
                    },
                    _ => ControlError::no_leader(),
                };
                self.refuse(process, pending, error);
            }
            Route::Run | Route::Stuck(_) | Route::Wait => self.run_held(process, pending),
        }
    }

    /// Runs a call at the leader. On a slow link the answer arrives later.
    fn run_held(&mut self, process: u32, pending: &PendingLine) {
        self.attribute_to_command(process);
        if self.is_about_machines(pending.node, &pending.call)
            && let Some(machine) = self.machines.of_node(pending.node)
        {
            let typed = self.run_at(machine, &pending.call);
            return self.continue_command(process, pending.node, &pending.line, typed);
        }
        self.swarm.kernel.discards_output = self.swarm.kernel.trace.is_off()
            && self.shows_output(process)
            && !self.lines.is_asked(process);
        let execution = pending.call.run(&mut self.swarm, pending.node);
        self.swarm.kernel.discards_output = false;
        let way_ns = self.leader_latencies_ns(pending)[1];
        let typed = match execution {
            Execution::Ended(_) | Execution::Answered(..) if way_ns > 0 => {
                Launch::EndsLater(DeferredResult {
                    at: self.swarm.kernel.now + way_ns,
                    execution,
                    then: None,
                })
            }
            execution => Launch::Runs(execution),
        };
        self.continue_command(process, pending.node, &pending.line, typed);
    }

    /// Checks all commands that wait for a manager.
    pub(super) fn poll_pending_lines(&mut self) {
        let written = self.swarm.take_written();
        if written.is_empty() && self.pending_lines.is_empty() {
            return;
        }
        // A command that goes on can enter another swarm.
        let plane = self.swarm.plane();
        for number in written {
            self.swarm.enter(plane);
            // A write is applied even if its command has already timed out.
            let process = u32::try_from(number).unwrap_or(u32::MAX);
            if let Some(pending) = self.pending_lines.remove(&process) {
                self.lost_lines.remove(&process);
                self.run_held(process, &pending);
            } else if let Some((node, line)) = self.lost_lines.remove(&process) {
                self.attribute_to_command(process);
                line.run(&mut self.swarm, node);
                self.swarm.settle();
            }
        }
        let waiting: Vec<u32> = self.pending_lines.keys().copied().collect();
        for process in waiting {
            self.poll_line(process);
        }
        self.swarm.enter(plane);
    }

    pub(super) fn poll_line(&mut self, process: u32) {
        let Some(pending) = self.pending_lines.get(&process).cloned() else {
            return;
        };
        let now = self.swarm.kernel.now;
        self.swarm.enter_home(pending.node);
        let takes_lines = self.swarm.takes_lines(pending.node);
        if pending.is_unread {
            if self.reads(pending.node, &pending.call) {
                self.pending_lines.remove(&process);
                self.try_line(process, pending.node, &pending.line, &pending.call);
            }
            return;
        }
        if now.since(pending.started_at) >= CALL_TIMEOUT_NS && takes_lines {
            return self.give_up(process, &pending, ControlError::timeout());
        }
        let is_silent = |leader| self.swarm.is_silent(pending.node, leader);
        if pending.sent_to.is_some_and(is_silent) {
            return;
        }
        let has_arrived = pending.arrives_at.is_some_and(|at| at <= now);
        if pending.arrives_at.is_some() && !has_arrived {
            return;
        }
        let route = self.route(&pending, false);
        if let Some(member) = pending.stuck_at {
            let seat = self.swarm.kernel.raft.seat_of(member);
            let leads = seat.is_some_and(|seat| seat.member.role == Role::Leader);
            if !leads {
                return self.give_up(process, &pending, ControlError::lost_leader());
            }
            if route == Route::Run {
                self.pending_lines.remove(&process);
                self.finish_line(process, &pending, &route);
            }
            return;
        }
        if route == Route::Wait {
            return;
        }
        let elapsed_ns = now.since(pending.started_at);
        if !has_arrived && !elapsed_ns.is_multiple_of(LEADER_POLL_NS) {
            let at = pending.started_at + elapsed_ns.div_ceil(LEADER_POLL_NS) * LEADER_POLL_NS;
            if pending.looks_at != Some(at) {
                if let Some(pending) = self.pending_lines.get_mut(&process) {
                    pending.looks_at = Some(at);
                }
                self.look_at(process, at);
            }
            return;
        }
        if let Route::Stuck(leader) = route {
            return self.get_stuck(process, leader);
        }
        self.pending_lines.remove(&process);
        self.finish_line(process, &pending, &route);
    }

    /// Drops a call whose client is gone. A write that has reached the leader may still be
    /// committed.
    pub(super) fn abandon_call(&mut self, process: u32) {
        let Some(pending) = self.pending_lines.remove(&process) else {
            return;
        };
        if pending.stuck_at.is_some() {
            self.lost_lines
                .insert(process, (pending.node, pending.call.clone()));
        }
        self.keep_handler(process, pending);
    }

    fn give_up(&mut self, process: u32, pending: &PendingLine, error: ControlError) {
        self.abandon_call(process);
        // Here it is the engine that has stopped waiting.
        self.abandoned.remove(&process);
        self.refuse(process, pending, error);
    }

    /// Ends a call that no leader has answered.
    fn refuse(&mut self, process: u32, pending: &PendingLine, error: ControlError) {
        let execution = pending.call.unavailable(&self.swarm, pending.node, error);
        let outcome = self.outcome_of(process, execution);
        if outcome.exit_code != 0 {
            self.note_refusal(process, Some(pending.node), true);
        }
        self.end(process, &outcome);
    }

    /// Ends all commands on a machine that lost power.
    pub(super) fn lose_lines(&mut self, node: NodeId) {
        self.abandoned.retain(|_, pending| pending.node != node);
        let pending = self
            .pending_lines
            .iter()
            .filter(|(_, pending)| pending.node == node);
        let mut lost: Vec<u32> = pending.map(|(&process, _)| process).collect();
        let terminals = self.terminals.iter();
        let terminals = terminals.filter(|(_, terminal)| terminal.node == node);
        lost.extend(terminals.map(|(&process, _)| process));
        for process in lost {
            self.pending_lines.remove(&process);
            self.terminals.remove(&process);
            self.note_refusal(process, Some(node), false);
            self.abort_script(process);
        }
    }
}

//! Commands that are still running.

use std::sync::Arc;

use super::{Stage, TERMINAL_COLUMNS, keep_answer};
use crate::base::collections::{BTreeSet, FlatSet, VecDeque};
use crate::base::ids::{NodeId, ServiceId};
use crate::base::kernel::Timer;
use crate::base::time::SimTime;
use crate::docker::call::ParsedCall;
use crate::docker::cli::CommandOutput;
use crate::docker::daemon::{Execution, NO_NODE, POLL_INTERVAL_NS, Wait};
use crate::docker::wait_step::WaitStep;
use crate::run::simulation::machines::Machine;
use crate::shell::INTERRUPTED;
use crate::state::context::{Context, Event, RecordKind};
use crate::state::message;
use crate::state::model::{Availability, NodeRole, Version};

/// A program that is waiting for something.
#[derive(Clone, Debug)]
pub(in crate::run::simulation) struct Terminal {
    /// The node that the program runs on.
    pub(in crate::run::simulation) node: NodeId,
    /// The command that the program belongs to.
    pub(in crate::run::simulation) line: Arc<str>,
    pub(in crate::run::simulation) started_at: SimTime,
    /// What the program waits for, the current wait first.
    pub(in crate::run::simulation) waits: VecDeque<Wait>,
    /// What the program has printed.
    pub(in crate::run::simulation) printed: CommandOutput,
    /// How many bytes of the standard output are already in the trace.
    recorded_bytes: usize,
    /// The store version at the last check.
    seen_version: Version,
    /// The next check, if one is scheduled.
    pub(super) next_poll: Option<ScheduledPoll>,
    /// The program's result, if that is known already.
    deferred: Option<DeferredResult>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct ScheduledPoll {
    at: SimTime,
    timer: Timer,
}

/// A result that is known before its time.
#[derive(Clone, Debug)]
pub(in crate::run::simulation) struct DeferredResult {
    /// When the command ends.
    pub(in crate::run::simulation) at: SimTime,
    /// The result.
    pub(in crate::run::simulation) execution: Execution,
    /// What happens to a machine that is changing its membership.
    pub(in crate::run::simulation) then: Option<MembershipChange>,
}

impl DeferredResult {
    /// A result that changes no membership.
    pub(super) fn new(at: SimTime, execution: Execution) -> Self {
        Self {
            at,
            execution,
            then: None,
        }
    }
}

/// How a change of membership ends that takes time.
#[derive(Clone, Debug)]
pub(in crate::run::simulation) enum MembershipChange {
    /// The machine stops trying to join.
    GivesUp(Machine),
    /// The machine becomes a node. If that fails, the call returns the error instead.
    Joins(AcceptedJoin, ParsedCall),
    /// The machine's manager has stopped, and starts a new cluster as the call asks.
    ForcesNewCluster(Machine, ParsedCall),
}

impl MembershipChange {
    pub(in crate::run::simulation) const fn machine(&self) -> Machine {
        match self {
            Self::GivesUp(machine) | Self::ForcesNewCluster(machine, _) => *machine,
            Self::Joins(join, _) => join.machine,
        }
    }
}

/// A `docker swarm join` whose token a manager has accepted.
#[derive(Clone, Debug)]
pub(in crate::run::simulation) struct AcceptedJoin {
    pub(in crate::run::simulation) machine: Machine,
    /// The manager that the machine has dialled.
    pub(in crate::run::simulation) manager: NodeId,
    pub(in crate::run::simulation) role: NodeRole,
    pub(in crate::run::simulation) availability: Option<Availability>,
    /// None for the default port.
    pub(in crate::run::simulation) listen_port: Option<u16>,
}

/// How a command continues after it has been entered.
#[derive(Clone, Debug)]
pub(in crate::run::simulation) enum Launch {
    /// The command runs.
    Runs(Execution),
    /// The result is known but arrives later.
    EndsLater(DeferredResult),
}

/// What a terminal shows of a command that does not end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LiveOutput {
    /// Each output follows the one before.
    Lines,
    /// Each output replaces the one before, as with `watch`.
    Screens,
    /// Lines behind `grep` or the like, which runs only after Ctrl-C.
    Filtered,
}

impl From<CommandOutput> for Launch {
    fn from(outcome: CommandOutput) -> Self {
        Self::Runs(outcome.into())
    }
}

impl Terminal {
    fn new(node: NodeId, line: &Arc<str>, started_at: SimTime) -> Self {
        Self {
            node,
            line: Arc::clone(line),
            started_at,
            waits: VecDeque::new(),
            printed: CommandOutput::default(),
            recorded_bytes: 0,
            seen_version: Version::default(),
            next_poll: None,
            deferred: None,
        }
    }

    /// The output that is not in the trace yet.
    pub(in crate::run::simulation) fn into_shown(mut self) -> CommandOutput {
        if let Some(wait) = self.waits.front() {
            self.printed.stdout.push_str(&wait.text(TERMINAL_COLUMNS));
        }
        self.printed.stdout.drain(..self.recorded_bytes);
        self.printed
    }

    fn cancel_poll(&mut self, context: &mut Context) {
        if let Some(poll) = self.next_poll.take() {
            context.queue.cancel(poll.timer);
        }
    }

    /// Replaces the time of the next check.
    fn reschedule_poll(&mut self, context: &mut Context, process: u32, at: Option<SimTime>) {
        self.cancel_poll(context);
        if let Some(at) = at {
            let timer = context.queue.push(at, Event::PollProcess { process });
            self.next_poll = Some(ScheduledPoll { at, timer });
        }
    }

    /// Replaces the next check with one that does not keep the run from ending.
    fn reschedule_background_poll(
        &mut self,
        context: &mut Context,
        process: u32,
        at: Option<SimTime>,
    ) {
        self.cancel_poll(context);
        if let Some(at) = at {
            let timer = context
                .queue
                .push_background(at, Event::PollProcess { process });
            self.next_poll = Some(ScheduledPoll { at, timer });
        }
    }

    /// The first time at or after `at` at which the client polls.
    fn poll_time_from(&self, at: SimTime) -> SimTime {
        self.started_at + at.since(self.started_at).next_multiple_of(POLL_INTERVAL_NS)
    }

    /// Records the standard output that is not in the trace yet.
    fn record_new_output(&mut self, context: &mut Context, process: u32) {
        if let Some(text) = self.printed.stdout.get(self.recorded_bytes..)
            && !text.is_empty()
        {
            let output = RecordKind::Output {
                process,
                is_error: false,
                text: text.to_owned(),
            };
            self.recorded_bytes = self.printed.stdout.len();
            context.trace.record(context.now, output);
        }
    }
}

impl Stage {
    /// Lets a program wait for some conditions, one after the other, and checks the first at once.
    pub(super) fn start_waiting(
        &mut self,
        process: u32,
        node: NodeId,
        line: &Arc<str>,
        printed: CommandOutput,
        waits: Vec<Wait>,
    ) {
        let terminal = Terminal {
            waits: waits.into(),
            printed,
            ..Terminal::new(node, line, self.swarm.kernel.now)
        };
        self.terminals.insert(process, terminal);
        self.poll(process);
    }

    /// Lets a program wait for the time of a result that is known already.
    pub(super) fn defer_result(
        &mut self,
        process: u32,
        node: NodeId,
        line: &Arc<str>,
        deferred: DeferredResult,
    ) {
        let mut terminal = Terminal::new(node, line, self.swarm.kernel.now);
        terminal.reschedule_poll(&mut self.swarm.kernel, process, Some(deferred.at));
        terminal.deferred = Some(deferred);
        self.terminals.insert(process, terminal);
    }

    /// How a terminal can follow a command. None if the command waits for something in the swarm,
    /// or if its output does not reach the terminal.
    pub(in crate::run::simulation) fn live_output(&self, process: u32) -> Option<LiveOutput> {
        match self.terminals.get(&process)?.waits.front()? {
            wait if wait.is_next_round() => Some(LiveOutput::Screens),
            wait if wait.hopes() => None,
            _ if self.shows_output(process) => Some(LiveOutput::Lines),
            wait if !wait.ends_with_summary() && self.filters_output(process) => {
                Some(LiveOutput::Filtered)
            }
            _ => None,
        }
    }

    /// How many bytes of a running command's standard output are in the trace.
    pub(in crate::run::simulation) fn recorded_bytes(&self, process: u32) -> usize {
        let terminal = self.terminals.get(&process);
        terminal.map_or(0, |terminal| terminal.recorded_bytes)
    }

    /// Ends a command whose result was already known.
    fn end_with_deferred_result(&mut self, process: u32, deferred: DeferredResult) {
        self.terminals.remove(&process);
        let refusal = deferred
            .then
            .and_then(|then| self.complete_membership_change(then));
        let outcome = self.deliver_result(process, refusal.unwrap_or(deferred.execution));
        self.end_program(process, &outcome);
    }

    /// Lets a waiting program check its condition.
    pub(super) fn poll(&mut self, process: u32) {
        self.attribute_to_command(process);
        let Some(terminal) = self.terminals.get_mut(&process) else {
            return;
        };

        if let Some(deferred) = terminal.deferred.clone() {
            // An earlier call of the same command may have left its timeout in the queue.
            if deferred.at <= self.swarm.kernel.now {
                self.end_with_deferred_result(process, deferred);
            }
            return;
        }

        self.swarm.enter_home(terminal.node);
        terminal.seen_version = self.swarm.kernel.store.version();
        if self.poll_waits(process)
            && let Some(mut terminal) = self.terminals.remove(&process)
        {
            terminal.cancel_poll(&mut self.swarm.kernel);
            self.end_program(process, &terminal.into_shown());
        }
    }

    /// Polls the waits of a program in order, up to the first that is not over, and schedules the
    /// next check of that one. Collects what they print. Returns whether all are over.
    fn poll_waits(&mut self, process: u32) -> bool {
        let is_shown = self.shows_output(process);
        let Some(terminal) = self.terminals.get_mut(&process) else {
            return false;
        };

        while let Some(wait) = terminal.waits.front_mut() {
            let progress = wait.poll(&mut self.swarm);
            // `wake_terminals` has the program check again when this service changes.
            let watchers = self.watchers.entry(wait.service()).or_default();
            watchers.insert(process);

            let context = &mut self.swarm.kernel;
            let printed = &mut terminal.printed;
            printed.stdout += &wait.take_printed();
            // Errors go to the trace at once, unless the program's output is not shown there.
            if is_shown {
                record_errors(context, process, wait.take_errors());
            } else {
                printed.stderr += &wait.take_errors();
            }

            match progress {
                // The client polls at fixed intervals, so this time is rounded up to its next poll.
                WaitStep::Again(at) => {
                    let at = at.map(|at| terminal.poll_time_from(at));
                    terminal.reschedule_poll(context, process, at);
                    return false;
                }
                WaitStep::At(at) => {
                    terminal.reschedule_poll(context, process, at);
                    return false;
                }
                WaitStep::Background(at) => {
                    terminal.reschedule_background_poll(context, process, at);
                    // Followed output is recorded as it arrives.
                    if is_shown {
                        terminal.record_new_output(context, process);
                    }
                    return false;
                }
                WaitStep::Answered(outcome) => {
                    // Without a script, a real client has asked for the page.
                    if let Some(page) = wait.take_page()
                        && !self.scripts.contains_key(&process)
                    {
                        keep_answer(&mut self.answers, process, page);
                    }
                    printed.append(&outcome);
                }
                WaitStep::Done => printed.stdout += &wait.text(TERMINAL_COLUMNS),
                WaitStep::Failed(error) => {
                    printed.stdout += &wait.text(TERMINAL_COLUMNS);
                    printed.append(&CommandOutput::refused(error));
                }
            }
            terminal.waits.pop_front();
        }
        true
    }

    /// Sends Ctrl-C to the newest running command on a node.
    pub(super) fn interrupt_at(&mut self, name: &str) {
        let node = self.node_by_name(name).unwrap_or(NO_NODE);
        let blocked = self
            .terminals
            .iter()
            .map(|(&process, terminal)| (process, terminal.node));
        let pending = self
            .pending_calls
            .iter()
            .map(|(&process, pending)| (process, pending.node));

        // A command may wait at the engine of another machine.
        let is_typed_here = |process: u32, waits_at: NodeId| match self.scripts.get(&process) {
            Some(script) => self.machines.setup(script.typed_at()).name == name,
            None => waits_at == node,
        };
        let newest = blocked
            .chain(pending)
            .filter(|&(process, waits_at)| is_typed_here(process, waits_at))
            .map(|(process, _)| process)
            .max();

        match newest {
            Some(process) => self.interrupt(process),
            None => self.note_fault(message::fault::no_line_waits(name)),
        }
    }

    /// Sends Ctrl-C to a command: the current wait prints its last message, the others are dropped.
    pub(in crate::run::simulation) fn interrupt(&mut self, process: u32) {
        if !self.is_waiting(process) {
            return;
        }

        self.lines.interrupt(process);
        let Some(mut terminal) = self.hang_up(process) else {
            let outcome = CommandOutput::default().with_exit_code(INTERRUPTED);
            return self.interrupt_line(process, &outcome);
        };

        if let Some(wait) = terminal.waits.front_mut() {
            terminal.printed.exit_code = wait.interrupt();
            wait.forward_interrupt(&mut self.swarm);
        }
        self.interrupt_line(process, &terminal.into_shown());
    }

    /// The program of a command stops waiting. What the engine has begun for it goes on. Returns
    /// its terminal, unless it still waited for the engine or a manager to take its call.
    pub(in crate::run::simulation) fn hang_up(&mut self, process: u32) -> Option<Terminal> {
        self.abandon_call(process);
        let mut terminal = self.terminals.remove(&process)?;
        if let Some(change) = terminal.deferred.take().and_then(|deferred| deferred.then) {
            // The poll stays in the queue, and completes the change.
            self.unattended.insert(process, change);
        } else {
            terminal.cancel_poll(&mut self.swarm.kernel);
        }
        Some(terminal)
    }

    /// Brings containers up to date, and wakes the commands that follow them.
    pub(in crate::run::simulation) fn supervise(&mut self) {
        self.swarm.causes.step = None;
        if self.supervisor.has_work(&self.swarm) {
            let plane = self.swarm.plane();
            self.supervisor
                .advance(&mut self.swarm, &|host| self.machines.node_by_name(host));
            self.swarm.enter(plane);
        } else {
            self.swarm.kernel.container_news.written.clear();
        }

        if std::mem::take(&mut self.swarm.standalones_mut().has_changed) {
            let now = self.swarm.kernel.now;
            for (&process, terminal) in &mut self.terminals {
                if terminal.waits.front().is_some_and(Wait::watches_containers) {
                    terminal.reschedule_poll(&mut self.swarm.kernel, process, Some(now));
                }
            }
        }
    }

    /// Schedules the next poll of waiting programs if something that concerns them has changed: one
    /// of these services, or something that concerns all.
    pub(super) fn wake_terminals(&mut self, services: FlatSet<ServiceId>, concerns_all: bool) {
        if self.terminals.is_empty() {
            if !self.watchers.is_empty() {
                self.watchers.clear();
            }
            return;
        }

        let mut woken: BTreeSet<u32> = BTreeSet::new();
        if concerns_all {
            woken.extend(self.terminals.keys());
        } else {
            for service in services.into_iter().map(Some).chain([None]) {
                if let Some(watchers) = self.watchers.get_mut(&service) {
                    watchers.retain(|process| self.terminals.contains_key(process));
                    woken.extend(watchers.iter());
                }
            }
        }

        for process in woken {
            self.wake_terminal(process);
        }
    }

    /// Lets a program check again at its next polling time, if the store of its swarm has changed.
    fn wake_terminal(&mut self, process: u32) {
        let version = self.swarm.kernel.store.version();
        let Some(terminal) = self.terminals.get_mut(&process) else {
            return;
        };
        if terminal.seen_version == version
            || terminal.deferred.is_some()
            || !self.swarm.is_home(terminal.node)
        {
            return;
        }

        terminal.seen_version = version;
        let context = &mut self.swarm.kernel;
        let at = terminal.poll_time_from(context.now + 1);
        if terminal.next_poll.is_none_or(|poll| at < poll.at) {
            terminal.reschedule_poll(context, process, Some(at));
        }
    }
}

/// Records what a waiting program has printed on its standard error output, if anything.
fn record_errors(context: &mut Context, process: u32, text: String) {
    if !text.is_empty() {
        let output = RecordKind::Output {
            process,
            is_error: true,
            text,
        };
        context.trace.record(context.now, output);
    }
}

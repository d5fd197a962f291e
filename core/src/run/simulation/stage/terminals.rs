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
    /// The node that it runs on.
    pub(in crate::run::simulation) node: NodeId,
    /// The command that it belongs to.
    pub(in crate::run::simulation) line: Arc<str>,
    pub(in crate::run::simulation) started_at: SimTime,
    /// What it waits for, the current one first.
    pub(in crate::run::simulation) waits: VecDeque<Wait>,
    /// What it has printed.
    pub(in crate::run::simulation) printed: CommandOutput,
    /// How many bytes of that are already in the trace.
    pub(in crate::run::simulation) told_bytes: usize,
    /// The store version at its last check.
    pub(in crate::run::simulation) seen: Version,
    /// The time of its next check.
    pub(in crate::run::simulation) alarm: Option<(SimTime, Timer)>,
    /// Its result, if that is known already.
    pub(in crate::run::simulation) ending: Option<DeferredResult>,
}

/// A result that is known before its time.
#[derive(Clone, Debug)]
pub(in crate::run::simulation) struct DeferredResult {
    /// When the command ends.
    pub(in crate::run::simulation) at: SimTime,
    /// The result.
    pub(in crate::run::simulation) execution: Execution,
    /// What happens to a machine that is changing its membership.
    pub(in crate::run::simulation) then: Option<JoinEnd>,
}

/// How a change of membership ends that takes time.
#[derive(Clone, Debug)]
pub(in crate::run::simulation) enum JoinEnd {
    /// It gives up.
    GivesUp(Machine),
    /// The machine becomes a node through a manager, with a role, an availability and a port. If
    /// that fails, the call returns the error instead.
    Joins(
        Machine,
        NodeId,
        (NodeRole, Option<Availability>, Option<u16>),
        ParsedCall,
    ),
    /// Its manager has stopped, and starts a new cluster as the call asks.
    Forces(Machine, ParsedCall),
}

/// How a command continues after it has been entered.
#[derive(Clone, Debug)]
pub(in crate::run::simulation) enum Launch {
    /// It runs.
    Runs(Execution),
    /// Its result is known but arrives later.
    EndsLater(DeferredResult),
}

/// What a terminal shows of a command that does not end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LiveOutput {
    /// Each output follows the one before.
    Lines,
    /// Each replaces the one before, as with `watch`.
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
    /// The output that is not in the trace yet.
    pub(in crate::run::simulation) fn into_shown(mut self) -> CommandOutput {
        if let Some(wait) = self.waits.front() {
            self.printed.stdout.push_str(&wait.text(TERMINAL_COLUMNS));
        }
        self.printed.stdout.drain(..self.told_bytes);
        self.printed
    }

    /// Replaces the time of the next check.
    pub(in crate::run::simulation) fn reschedule_poll(
        &mut self,
        context: &mut Context,
        process: u32,
        at: Option<SimTime>,
        in_background: bool,
    ) {
        if let Some((_, timer)) = self.alarm.take() {
            context.queue.cancel(timer);
        }
        let event = Event::PollProcess { process };
        self.alarm = at.map(|at| {
            let timer = if in_background {
                context.queue.push_background(at, event)
            } else {
                context.queue.push(at, event)
            };
            (at, timer)
        });
    }
}

impl Stage {
    /// None if a command waits for something in the swarm, or if its output does not reach the
    /// terminal.
    pub(in crate::run::simulation) fn live_output(&self, process: u32) -> Option<LiveOutput> {
        match self.terminals.get(&process)?.waits.front()? {
            wait if wait.is_next_round() => Some(LiveOutput::Screens),
            wait if wait.hopes() => None,
            _ if self.shows_output(process) => Some(LiveOutput::Lines),
            wait => (!wait.ends_with_summary() && self.filters_output(process))
                .then_some(LiveOutput::Filtered),
        }
    }

    /// Ends a command whose result was already known.
    fn end_with_deferred_result(&mut self, process: u32, ending: DeferredResult) {
        self.terminals.remove(&process);
        let refusal = ending.then.and_then(|then| self.end_join(then));
        let outcome = self.outcome_of(process, refusal.unwrap_or(ending.execution));
        self.end(process, &outcome);
    }

    /// Lets a waiting program check its condition.
    pub(super) fn poll(&mut self, process: u32) {
        self.attribute_to_command(process);
        let is_seen = self.shows_output(process);
        let Some(terminal) = self.terminals.get_mut(&process) else {
            return;
        };
        if let Some(ending) = terminal.ending.clone() {
            // An earlier call of the same command may have left its timeout in the queue.
            if ending.at <= self.swarm.kernel.now {
                self.end_with_deferred_result(process, ending);
            }
            return;
        }
        self.swarm.enter_home(terminal.node);
        terminal.seen = self.swarm.kernel.store.version();
        while let Some(wait) = terminal.waits.front_mut() {
            let step = wait.poll(&mut self.swarm);
            let watchers = self.watchers.entry(wait.service()).or_default();
            watchers.insert(process);
            let context = &mut self.swarm.kernel;
            terminal.printed.stdout.push_str(&wait.take_printed());
            match wait.take_errors() {
                text if is_seen && !text.is_empty() => {
                    let output = RecordKind::Output {
                        process,
                        is_error: true,
                        text,
                    };
                    context.trace.record(context.now, output);
                }
                text => terminal.printed.stderr += &text,
            }
            match step {
                WaitStep::Again(at) => {
                    let at = at.map(|at| next_poll(terminal.started_at, at));
                    return terminal.reschedule_poll(context, process, at, false);
                }
                WaitStep::At(at) => return terminal.reschedule_poll(context, process, at, false),
                WaitStep::Answered(outcome) => {
                    if let Some(page) = wait
                        .take_page()
                        .filter(|_| !self.scripts.contains_key(&process))
                    {
                        keep_answer(&mut self.answers, process, page);
                    }
                    terminal.printed.append(&outcome);
                }
                WaitStep::Background(at) => {
                    terminal.reschedule_poll(context, process, at, true);
                    // Followed output is recorded as it arrives.
                    let text = terminal.printed.stdout.get(terminal.told_bytes..);
                    if let Some(text) = text.filter(|text| is_seen && !text.is_empty()) {
                        let output = RecordKind::Output {
                            process,
                            is_error: false,
                            text: text.to_owned(),
                        };
                        terminal.told_bytes = terminal.printed.stdout.len();
                        context.trace.record(context.now, output);
                    }
                    return;
                }
                WaitStep::Done => terminal
                    .printed
                    .stdout
                    .push_str(&wait.text(TERMINAL_COLUMNS)),
                WaitStep::Failed(error) => {
                    terminal
                        .printed
                        .stdout
                        .push_str(&wait.text(TERMINAL_COLUMNS));
                    terminal.printed.append(&CommandOutput::refused(error));
                }
            }
            terminal.waits.pop_front();
        }
        if let Some(mut terminal) = self.terminals.remove(&process) {
            terminal.reschedule_poll(&mut self.swarm.kernel, process, None, false);
            terminal.printed.stdout.drain(..terminal.told_bytes);
            self.end(process, &terminal.printed);
        }
    }

    /// Sends Ctrl-C to the newest running command on a node.
    pub(super) fn interrupt_at(&mut self, name: &str) {
        let node = self.node_by_name(name).unwrap_or(NO_NODE);
        let blocked = self
            .terminals
            .iter()
            .map(|(&process, it)| (process, it.node));
        let pending = self
            .pending_lines
            .iter()
            .map(|(&process, it)| (process, it.node));
        // A command may wait at the engine of another machine.
        let typed_at = |process: u32| {
            self.scripts
                .get(&process)
                .map(|it| self.machines.setup(it.typed_at()).name == name)
        };
        let own = blocked
            .chain(pending)
            .filter(|&(process, at)| typed_at(process).unwrap_or(at == node));
        match own.map(|(process, _)| process).max() {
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
            return self.interrupt_line(
                process,
                &CommandOutput::default().with_exit_code(INTERRUPTED),
            );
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
        match terminal.ending.take().and_then(|ending| ending.then) {
            Some(end) => drop(self.unattended.insert(process, end)),
            None => terminal.reschedule_poll(&mut self.swarm.kernel, process, None, false),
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
                    terminal.reschedule_poll(&mut self.swarm.kernel, process, Some(now), false);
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
        let version = self.swarm.kernel.store.version();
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
            let Some(terminal) = self.terminals.get_mut(&process) else {
                continue;
            };
            if terminal.seen == version
                || terminal.ending.is_some()
                || !self.swarm.is_home(terminal.node)
            {
                continue;
            }
            terminal.seen = version;
            let context = &mut self.swarm.kernel;
            let at = next_poll(terminal.started_at, context.now + 1);
            if terminal.alarm.is_none_or(|(alarm_at, _)| at < alarm_at) {
                terminal.reschedule_poll(context, process, Some(at), false);
            }
        }
    }
}

/// The first time at or after `at` at which the client polls.
pub(super) fn next_poll(started_at: SimTime, at: SimTime) -> SimTime {
    let elapsed_ns = at.since(started_at);
    started_at + elapsed_ns.div_ceil(POLL_INTERVAL_NS) * POLL_INTERVAL_NS
}

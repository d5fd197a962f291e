//! Scripts that call programs of the console, such as `for n in a b; do crash $n; done`.
//!
//! These programs move the time and may switch the machine off, so the script cannot run on it. The
//! console runs the same shell itself, with the files and variables of the machine, and types every
//! call of `docker` or `curl` as a line of its own. A saved session then has each call and each
//! fault as a step.

use std::sync::Arc;

use super::Console;
use super::state::{EVENTS_PER_LINE_MAX, FOLLOW_NS, StopReason, follow_note};
use super::words::{self, Called};
use crate::base::budget::Meter;
use crate::docker::cli::CommandOutput;
use crate::run::simulation::{SWARM_DIRECTORY, names_swarm_directory};
use crate::shell::replay::{file_changes, shell_changes};
use crate::shell::syntax::{ListOperator, Script};
use crate::shell::{
    BuiltPipeline, Call, Files, INTERRUPTED, Line, Printed, Process, ProcessStep, Shell,
};

/// The maximum number of calls and pauses in a script.
const CALL_COUNT_MAX: u32 = 10_000;

impl Console {
    /// Runs a script at the current node until it ends. Gives its output and exit code.
    pub(super) fn run_script(
        &mut self,
        script: &Arc<Script>,
        first: &Shell,
        input: Option<Arc<str>>,
    ) -> (Printed, u8) {
        let node = self.state.node.clone();
        self.refresh_swarm_directory(&node);
        let mut process = Process::new(Arc::clone(script), first.clone())
            .on_machine()
            .with_input(input);
        let events_max = self.simulation().moment().events + EVENTS_PER_LINE_MAX;
        let (mut printed, mut returned, mut watched_ns) = (Printed::new(), None, 0_u64);
        let (mut has_travelled, mut meter) = (false, Meter::new(self.simulation().budget()));
        for count in 0.. {
            self.state.was_interrupted = false;
            let step = self.continue_script(&mut process, returned.take(), &mut meter);
            printed.extend(process.take_printed());
            let is_watch = matches!(step, ProcessStep::Watch(_));
            match step {
                ProcessStep::Ended => break,
                _ if self.request.take().is_some() => {
                    process.abort("`save`, `load` and `quit` have to be the last call of a line");
                }
                _ if self.simulation().is_over_budget() => break,
                _ if count >= CALL_COUNT_MAX || self.simulation().moment().events > events_max => {
                    let limits = format!("{CALL_COUNT_MAX} calls or {EVENTS_PER_LINE_MAX} events");
                    process.abort(
                        &self.unsupported(format!("stopped: more than {limits} in one line")),
                    );
                }
                ProcessStep::Run(call) => {
                    self.state.flush(&mut printed, false);
                    let (output, note) = self.call_into(&call, !process.shows_output());
                    has_travelled |= output.exit_code == 0 && words::replaces_state(&call.words);
                    if self.state.was_interrupted || !note.is_empty() {
                        process.interrupt(output.exit_code);
                    }
                    returned = Some(CommandOutput {
                        stderr: output.stderr + &note,
                        ..output
                    });
                }
                ProcessStep::Sleep(None) => {
                    drop(process.abort("stopped: this would sleep forever"));
                }
                ProcessStep::Watch(ns) | ProcessStep::Sleep(Some(ns))
                    if let Some(terminal) = self.state.terminal()
                        && (is_watch || process.is_in_endless_loop(true)) =>
                {
                    self.state.flush(&mut printed, is_watch);
                    if self.state.wait_at(&*terminal, ns) {
                        self.sleep(&mut process, ns);
                    } else {
                        printed.push((true, "\n".to_owned()));
                        process.interrupt(INTERRUPTED);
                    }
                }
                ProcessStep::Watch(ns) if watched_ns.saturating_add(ns) > FOLLOW_NS => {
                    printed.push((true, follow_note()));
                    self.state.ending.was_followed = true;
                    process.interrupt(INTERRUPTED);
                }
                ProcessStep::Watch(ns) => {
                    watched_ns += ns;
                    self.sleep(&mut process, ns);
                }
                ProcessStep::Sleep(Some(ns)) => self.sleep(&mut process, ns),
            }
            if count > 0 && self.interrupter.take() {
                printed.push((true, "^C\n".to_owned()));
                process.interrupt(INTERRUPTED);
            }
        }
        self.state.ending.script_expense.add(meter.spent());
        let last = process.shell();
        // After `undo`, the script still has variables that were taken back.
        if !has_travelled && !last.has_same_state(first) {
            self.state.shells.insert(node, last.clone());
            self.steps.has_changed = true;
        }
        (printed, last.status)
    }

    /// Runs a call whose output may go to a pipe or a file, so that no terminal shows it meanwhile.
    fn call_into(&mut self, call: &Call, is_captured: bool) -> Called {
        let outer = self.state.live.clone();
        if let Some(live) = &mut self.state.live {
            live.is_captured |= is_captured;
        }
        let called = self.call(call);
        self.state.live = outer;
        called
    }

    /// Lets the engine write its directory, if the line or a file in it names that. A script of the
    /// console reads files without a command at the machine.
    fn refresh_swarm_directory(&mut self, node: &str) {
        let host = self.state.host(node);
        let line = self.tips.last.as_ref().map_or("", |(line, _)| line);
        if self.simulation().is_up(node) && names_swarm_directory(line, &host) {
            self.state
                .enter(node, BuiltPipeline::typed(&[":", SWARM_DIRECTORY]).line());
        }
    }

    /// The shell in which the next command starts.
    pub(super) fn shell(&self) -> Shell {
        self.shell_at(&self.state.node)
    }

    /// The same at any node.
    pub(crate) fn shell_at(&self, node: &str) -> Shell {
        let own = self.state.shells.get(node).cloned();
        let mut shell = own.unwrap_or_else(|| self.state.host(node).shell().clone());
        shell.status = self.exit_code;
        shell
    }

    /// Runs the shell up to its next call or pause, on the files of the current node.
    fn continue_script(
        &mut self,
        process: &mut Process,
        returned: Option<CommandOutput>,
        meter: &mut Meter,
    ) -> ProcessStep {
        let node = self.state.node.clone();
        let before = self.state.host(&node).files().clone();
        let mut files = before.clone();
        if let Some(it) = returned {
            process.resume(&mut files, &it.stdout, &it.stderr, it.exit_code);
        }
        let step = process.next_within(&mut files, self.now().0, meter);
        match self.write_files(&node, &before, &files) {
            Ok(()) => step,
            Err(why) => process.abort(why.trim_end()),
        }
    }

    pub(super) fn write_files(
        &mut self,
        node: &str,
        before: &Files,
        after: &Files,
    ) -> Result<(), String> {
        let changes = file_changes(before, after);
        if changes.is_empty() {
            return Ok(());
        }
        let typed = self
            .state
            .enter(node, Line::joined(changes, ListOperator::And));
        if typed.exit_code == 0 {
            Ok(())
        } else {
            Err(typed.stderr)
        }
    }

    fn sleep(&mut self, process: &mut Process, duration_ns: u64) {
        self.steps.has_changed = true;
        match self.state.advance(self.now() + duration_ns) {
            StopReason::Arrived => {}
            StopReason::Interrupted => process.interrupt(INTERRUPTED),
            StopReason::TooLong if self.simulation().is_over_budget() => {}
            StopReason::TooLong => drop(process.abort(&format!(
                "stopped: {EVENTS_PER_LINE_MAX} events in one line"
            ))),
        }
    }

    /// Types a program at the current node, with the directory and the environment of a call.
    pub(super) fn type_here(
        &mut self,
        call: &Call,
        words: &[String],
        input: Option<&str>,
    ) -> Called {
        let node = self.state.node.clone();
        let [from, to] =
            [self.state.host(&node).shell(), &call.shell].map(|it| it.inherited(Vec::new()));
        let (mut setup, mut pipeline) = (
            shell_changes(&from, &to),
            BuiltPipeline::typed(words).reading(input),
        );
        if !setup.is_empty() {
            setup.push(pipeline);
            pipeline = BuiltPipeline::subshell(setup);
        }
        self.type_at(&node, pipeline)
    }

    /// Types a pipeline at a machine, and waits until it returns.
    pub(super) fn type_at(&mut self, node: &str, pipeline: BuiltPipeline) -> Called {
        let typed = self.state.enter(node, pipeline.line());
        self.enter_container_shell(node);
        let output = CommandOutput {
            stdout: typed.stdout,
            stderr: typed.stderr,
            exit_code: typed.exit_code,
            ..CommandOutput::default()
        };
        (output, typed.note)
    }
}

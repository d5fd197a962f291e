//! Scripts that call programs of the console, such as `for n in a b; do crash $n; done`.
//!
//! These programs move the time and may switch the machine off, so the script cannot run on it. The
//! console runs the same shell itself, with the files and variables of the machine, and types every call of
//! `docker` or `curl` as a line. A saved session then has each call and each fault as a step.

use std::sync::Arc;

use super::state::{EVENTS_PER_LINE_MAX, FOLLOW_NS, StopReason, follow_note};
use super::{CallerRequest, Console, words};
use crate::base::budget::Meter;
use crate::docker::cli::CommandOutput;
use crate::shell::replay::{file_changes, literal, shell_changes};
use crate::shell::syntax::Script;
use crate::shell::{Call, Files, INTERRUPTED, Line, Process, ProcessStep, Shell, quoted};

/// The maximum number of calls and pauses in a script.
const CALL_COUNT_MAX: u32 = 10_000;

impl Console {
    /// Runs a script until it ends. Gives its output and exit code.
    pub(super) fn run_script(
        &mut self,
        script: &Arc<Script>,
        request: &mut Option<CallerRequest>,
    ) -> (String, u8) {
        let node = self.state.node.clone();
        let first = self.shell();
        let mut process = Process::new(Arc::clone(script), first.clone());
        let events_max = self.simulation().moment().events + EVENTS_PER_LINE_MAX;
        let (mut text, mut returned, mut watched_ns) = (String::new(), None, 0_u64);
        let (mut has_travelled, mut meter) = (false, Meter::new(self.simulation().budget()));
        for count in 0.. {
            self.state.was_interrupted = false;
            let step = self.continue_script(&mut process, returned.take(), &mut meter);
            text.extend(process.take_printed().into_iter().map(|(_, text)| text));
            match step {
                ProcessStep::Ended => break,
                _ if request.is_some() => {
                    *request = None;
                    process.abort("`save`, `load` and `quit` have to be the last call of a line");
                }
                _ if self.simulation().is_over_budget() => break,
                _ if count >= CALL_COUNT_MAX || self.simulation().moment().events > events_max => {
                    let limits = format!("{CALL_COUNT_MAX} calls or {EVENTS_PER_LINE_MAX} events");
                    process.abort(&format!("stopped: more than {limits} in one line"));
                }
                ProcessStep::Run(call) => {
                    let (output, note) = self.call(&call, request);
                    has_travelled |= output.exit_code == 0 && words::travels(&call.words);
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
                ProcessStep::Watch(ns) if watched_ns.saturating_add(ns) > FOLLOW_NS => {
                    text += &follow_note();
                    process.interrupt(INTERRUPTED);
                }
                ProcessStep::Watch(ns) => {
                    watched_ns += ns;
                    self.sleep(&mut process, ns);
                }
                ProcessStep::Sleep(Some(ns)) => self.sleep(&mut process, ns),
            }
            if count > 0 && self.interrupter.take() {
                text += "^C\n";
                process.interrupt(INTERRUPTED);
            }
        }
        let last = process.shell();
        // After `undo`, the script still has variables that were taken back.
        if !has_travelled && !last.has_same_state(&first) {
            self.state.shells.insert(node, last.clone());
            self.steps.has_changed = true;
        }
        (text, last.status)
    }

    /// The shell in which the next command starts.
    pub(super) fn shell(&self) -> Shell {
        let state = &self.state;
        let own = state.shells.get(&state.node).cloned();
        let mut shell = own.unwrap_or_else(|| state.host(&state.node).shell().clone());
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

    fn write_files(&mut self, node: &str, before: &Files, after: &Files) -> Result<(), String> {
        let changes = file_changes(before, after);
        if changes.is_empty() {
            return Ok(());
        }
        let typed = self.state.enter(node, Line::new(changes.join(" && ")));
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

    /// Runs a program. Gives its output, and why it was interrupted if it was.
    fn call(
        &mut self,
        call: &Call,
        request: &mut Option<CallerRequest>,
    ) -> (CommandOutput, String) {
        let Some((name, arguments)) = call.words.split_first() else {
            return Default::default();
        };
        if let Some(called) = self.call_at_machine(call, request) {
            return called;
        }
        let said = match name.strip_prefix('@').map(|node| self.known_node(node)) {
            Some(Ok(node)) if arguments.is_empty() => self.run_program("on", &node, request),
            // As with ssh, the other machine gets the words and the input, and no variables.
            Some(Ok(node)) => return self.type_call(&node, call, arguments, &[]),
            Some(Err(why)) => Err(why),
            None if words::is_program(name) => {
                self.run_program(name, &arguments.join(" "), request)
            }
            None => {
                let node = self.state.node.clone();
                let [from, to] = [self.state.host(&node).shell(), &call.shell]
                    .map(|it| it.inherited(Vec::new()));
                return self.type_call(&node, call, &call.words, &shell_changes(&from, &to));
            }
        };
        let exit_code = u8::from(std::mem::take(&mut self.state.has_missed_goal));
        let printed = |text| CommandOutput::printed(text).with_exit_code(exit_code);
        (
            said.map_or_else(CommandOutput::refused, printed),
            String::new(),
        )
    }

    /// Types a call at a machine, in a subshell if it needs commands that set it up.
    pub(super) fn type_call(
        &mut self,
        node: &str,
        call: &Call,
        words: &[String],
        setup: &[String],
    ) -> (CommandOutput, String) {
        let words: Vec<String> = words.iter().map(|word| quoted(word)).collect();
        let mut line = words.join(" ");
        if let Some(input) = &call.input {
            line = format!("printf %s {} | {line}", literal(input));
        }
        if !setup.is_empty() {
            line = format!("({}; {line})", setup.join("; "));
        }
        let typed = self.state.enter(node, Line::new(line));
        let output = CommandOutput {
            stdout: typed.stdout,
            stderr: typed.stderr,
            exit_code: typed.exit_code,
            ..CommandOutput::default()
        };
        (output, typed.note)
    }
}

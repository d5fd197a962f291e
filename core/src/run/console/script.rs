//! Scripts that call programs of the console, such as `for n in a b; do crash $n; done`.
//!
//! These programs move the time and may switch the machine off, so the script cannot run on it. The
//! console runs the same shell itself, with the files and variables of the machine, and types every
//! call of `docker` or `curl` as a line of its own. A saved session then has each call and each
//! fault as a step.

use std::sync::Arc;

use super::Console;
use super::commands::table;
use super::live::LiveTerminal;
use super::output::{CallOutcome, ScriptOutcome};
use super::state::{EVENTS_PER_LINE_MAX, FOLLOW_NS, StopReason, follow_note};
use crate::base::budget::Meter;
use crate::docker::cli::CommandOutput;
use crate::run::simulation::{SWARM_DIRECTORY, names_swarm_directory};
use crate::shell::replay::{file_changes, shell_changes};
use crate::shell::syntax::{ListOperator, Script};
use crate::shell::{
    BuiltPipeline, Call, Files, INTERRUPTED, Line, Printed, Process, ProcessStep, Shell, on_stderr,
};

/// The maximum number of calls and pauses in a script.
const CALL_COUNT_MAX: u32 = 10_000;

/// A script that the console is running.
struct ScriptRun {
    process: Process,
    meter: Meter,
    /// The output that no terminal has shown yet.
    printed: Printed,
    /// The result of the last call, until the shell has taken it.
    returned: Option<CommandOutput>,
    /// The number of calls and pauses so far.
    call_count: u32,
    /// The script is stopped once the simulation has had more events than this.
    event_count_max: u64,
    /// How long `watch` has been followed without a terminal.
    watched_ns: u64,
    /// Whether a call such as `undo` has replaced the state of the console.
    has_replaced_state: bool,
}

impl ScriptRun {
    /// Ends the script as Ctrl-C does, with a note on its standard error output.
    fn interrupt(&mut self, note: String) {
        self.printed.push(on_stderr(note));
        self.process.interrupt(INTERRUPTED);
    }
}

impl Console {
    /// Runs a script at the current node until it ends. What it changes in its shell is kept for
    /// the next line at that node, and makes the line a step for `undo`.
    pub(super) fn run_script(
        &mut self,
        script: &Arc<Script>,
        initial_shell: &Shell,
        input: Option<Arc<str>>,
    ) -> ScriptOutcome {
        let node = self.state.node.clone();
        self.refresh_swarm_directory(&node);

        let mut run = ScriptRun {
            process: Process::new(Arc::clone(script), initial_shell.clone())
                .on_machine()
                .with_input(input),
            meter: Meter::new(self.simulation().budget()),
            printed: Printed::new(),
            returned: None,
            call_count: 0,
            event_count_max: self.simulation().moment().events + EVENTS_PER_LINE_MAX,
            watched_ns: 0,
            has_replaced_state: false,
        };
        self.drive_script(&mut run);
        self.state.ending.script_expense.add(run.meter.spent());

        // After `undo`, the script still has variables that were taken back.
        let final_shell = run.process.shell();
        if !run.has_replaced_state && !final_shell.has_same_state(initial_shell) {
            self.state.shells.insert(node, final_shell.clone());
            self.steps.has_changed = true;
        }

        ScriptOutcome {
            printed: run.printed,
            exit_code: final_shell.status,
        }
    }

    /// Carries out the calls and pauses of a script, within the limits of a line. A script that is
    /// aborted or interrupted ends in a later round, which collects its last output.
    fn drive_script(&mut self, run: &mut ScriptRun) {
        loop {
            // `call_for_script` reads this to learn whether Ctrl-C has stopped its own call.
            self.state.was_interrupted = false;
            let step = self.continue_script(run);
            run.printed.extend(run.process.take_printed());

            let is_too_long = run.call_count >= CALL_COUNT_MAX
                || self.simulation().moment().events > run.event_count_max;
            match step {
                ProcessStep::Ended => return,
                // The previous call has left a request that can only be met after the line.
                _ if self.request.take().is_some() => {
                    let why = "`save`, `load` and `quit` have to be the last call of a line";
                    run.process.abort(why);
                }
                // `undoable` reports this, and takes the command back.
                _ if self.simulation().is_over_budget() => return,
                _ if is_too_long => {
                    let limits = format!("{CALL_COUNT_MAX} calls or {EVENTS_PER_LINE_MAX} events");
                    let why =
                        self.note_unsupported(format!("stopped: more than {limits} in one line"));
                    run.process.abort(&why);
                }
                ProcessStep::Run(call) => self.call_for_script(run, &call),
                ProcessStep::Watch(interval_ns) => self.await_next_round(run, interval_ns),
                ProcessStep::Sleep(Some(duration_ns)) => self.sleep(run, duration_ns),
                ProcessStep::Sleep(None) => {
                    run.process.abort("stopped: this would sleep forever");
                }
            }

            // A line with a single call leaves Ctrl-C to that call.
            if run.call_count > 0 && self.interrupter.take() {
                run.interrupt("^C\n".to_owned());
            }
            run.call_count += 1;
        }
    }

    /// Runs a program, and keeps its result for the script that has called it.
    fn call_for_script(&mut self, run: &mut ScriptRun, call: &Call) {
        self.state.flush(&mut run.printed, false);
        let CallOutcome { mut output, note } = self.call_into(call, !run.process.shows_output());

        run.has_replaced_state |= output.exit_code == 0 && table::replaces_state(&call.words);
        if self.state.was_interrupted || !note.is_empty() {
            run.process.interrupt(output.exit_code);
        }
        output.stderr += &note;
        run.returned = Some(output);
    }

    /// Pauses between two rounds of `watch`. Without a terminal, it is only followed for a while.
    fn await_next_round(&mut self, run: &mut ScriptRun, interval_ns: u64) {
        if let Some(terminal) = self.state.terminal() {
            let is_screen = true;
            self.state.flush(&mut run.printed, is_screen);
            self.sleep_in_real_time(run, &*terminal, interval_ns);
        } else if run.watched_ns.saturating_add(interval_ns) > FOLLOW_NS {
            self.state.ending.was_followed = true;
            run.interrupt(follow_note());
        } else {
            run.watched_ns += interval_ns;
            self.sleep_in_simulation(&mut run.process, interval_ns);
        }
    }

    /// `sleep` takes real time only in an endless loop at a terminal.
    fn sleep(&mut self, run: &mut ScriptRun, duration_ns: u64) {
        if let Some(terminal) = self.state.terminal()
            && run.process.is_in_unconditional_loop()
        {
            self.state.flush(&mut run.printed, false);
            self.sleep_in_real_time(run, &*terminal, duration_ns);
        } else {
            self.sleep_in_simulation(&mut run.process, duration_ns);
        }
    }

    fn sleep_in_real_time(
        &mut self,
        run: &mut ScriptRun,
        terminal: &dyn LiveTerminal,
        duration_ns: u64,
    ) {
        if self.state.wait_at(terminal, duration_ns) {
            self.sleep_in_simulation(&mut run.process, duration_ns);
        } else {
            // The terminal has echoed Ctrl-C.
            run.interrupt("\n".to_owned());
        }
    }

    fn sleep_in_simulation(&mut self, process: &mut Process, duration_ns: u64) {
        self.steps.has_changed = true;
        match self.state.advance(self.now() + duration_ns) {
            StopReason::Finished => {}
            StopReason::Interrupted => process.interrupt(INTERRUPTED),
            StopReason::TooLong if self.simulation().is_over_budget() => {}
            StopReason::TooLong => {
                let why = format!("stopped: {EVENTS_PER_LINE_MAX} events in one line");
                process.abort(&why);
            }
        }
    }

    /// Runs a call whose output may go to a pipe or a file, so that no terminal shows it meanwhile.
    fn call_into(&mut self, call: &Call, is_captured: bool) -> CallOutcome {
        let outer = self.state.live.clone();
        if let Some(live) = &mut self.state.live {
            live.is_captured |= is_captured;
        }
        let outcome = self.call(call);
        self.state.live = outer;
        outcome
    }

    /// Lets the engine write its directory, if the line or a file in it names that. A script of the
    /// console reads files without a command at the machine.
    fn refresh_swarm_directory(&mut self, node: &str) {
        let host = self.state.host(node);
        let line = self.tips.last.as_ref().map_or("", |line| &line.text);
        if self.simulation().is_up(node) && names_swarm_directory(line, &host) {
            self.state
                .enter(node, BuiltPipeline::typed(&[":", SWARM_DIRECTORY]).line());
        }
    }

    /// The shell in which the next command starts.
    pub(super) fn shell(&self) -> Shell {
        self.shell_at(&self.state.node)
    }

    /// The shell in which the next command at a node starts.
    pub(crate) fn shell_at(&self, node: &str) -> Shell {
        let left_by_script = self.state.shells.get(node).cloned();
        let mut shell = left_by_script.unwrap_or_else(|| self.state.host(node).shell().clone());
        shell.status = self.exit_code;
        shell
    }

    /// Runs the shell up to its next call or pause, on the files of the current node.
    fn continue_script(&mut self, run: &mut ScriptRun) -> ProcessStep {
        let node = self.state.node.clone();
        let before = self.state.host(&node).files().clone();
        let mut files = before.clone();

        let process = &mut run.process;
        if let Some(output) = run.returned.take() {
            process.resume(&mut files, &output.stdout, &output.stderr, output.exit_code);
        }
        let step = process.next_within(&mut files, self.now().0, &mut run.meter);

        match self.write_files(&node, &before, &files) {
            Ok(()) => step,
            Err(why) => process.abort(why.trim_end()),
        }
    }

    /// Types the commands that turn the files `before` into those `after` at a machine.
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

        let output = self
            .state
            .enter(node, Line::joined(changes, ListOperator::And));
        if output.exit_code == 0 {
            Ok(())
        } else {
            Err(output.stderr)
        }
    }

    /// Types a program at the current node, with the directory and the environment of a call.
    pub(super) fn type_here(
        &mut self,
        call: &Call,
        words: &[String],
        input: Option<&str>,
    ) -> CallOutcome {
        let node = self.state.node.clone();
        let machine_shell = self.state.host(&node).shell().inherited(Vec::new());
        let call_shell = call.shell.inherited(Vec::new());
        let mut setup = shell_changes(&machine_shell, &call_shell);

        // A subshell keeps that setup from changing the shell of the machine.
        let mut pipeline = BuiltPipeline::typed(words).reading(input);
        if !setup.is_empty() {
            setup.push(pipeline);
            pipeline = BuiltPipeline::subshell(setup);
        }
        self.type_at(&node, pipeline)
    }

    /// Types a pipeline at a machine, and waits until it returns.
    pub(super) fn type_at(&mut self, node: &str, pipeline: BuiltPipeline) -> CallOutcome {
        let typed = self.state.enter(node, pipeline.line());
        self.enter_container_shell(node);

        let output = CommandOutput {
            stdout: typed.stdout,
            stderr: typed.stderr,
            exit_code: typed.exit_code,
            ..CommandOutput::default()
        };
        CallOutcome {
            output,
            note: typed.note,
        }
    }
}

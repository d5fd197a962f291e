//! Calls of programs, and their effect on the process.

use std::cell::RefCell;
use std::sync::Arc;

use super::frame::XargsRun;
use super::{Call, Frame, OutputDescriptor, Process, ProcessStep, Snag, note_sought};
use crate::base::budget::Expense;
use crate::base::classified::Classified;
use crate::shell::parse::parse_script;
use crate::shell::programs::{
    self, InputArrival, InputUse, Io, OptionTable, Outside, ParsedOptions, Program, ProgramKind,
    ShellEffect,
};
use crate::shell::syntax::Script;
use crate::shell::{Files, SyntaxError, on_stderr};

/// The results of a program of the shell, apart from its changes to files and variables.
struct BuiltinOutcome {
    out: String,
    error: String,
    code: u8,
    is_mistaken: bool,
    snag: Option<Snag>,
    input_use: InputUse,
    effect: Option<ShellEffect>,
}

impl BuiltinOutcome {
    fn new(io: Io<'_>, mut code: u8) -> Self {
        // A program that has refused one operand may have gone on, and succeeded.
        if io.has_met_unsupported() {
            code = code.max(1);
        }

        let snag = if code == 0 || io.snag.is_some() {
            io.snag
        } else if let Some(path) = io.missing_path() {
            Some(Snag::MissingFile(path))
        } else {
            io.missing_file().map(Snag::AbsentFile)
        };

        Self {
            out: io.out,
            error: io.error,
            code,
            is_mistaken: io.is_mistaken,
            snag,
            input_use: io.input_use,
            effect: io.effect,
        }
    }
}

impl Process {
    /// Runs a program, in the shell or outside.
    pub(super) fn call(&mut self, words: Vec<String>, files: &mut Files) -> Option<ProcessStep> {
        let Some(program) = programs::find(words.first()?) else {
            return self.call_unknown(words, files);
        };

        match program.kind {
            ProgramKind::Outside(outside) => self.call_outside(Some(outside), words),
            ProgramKind::Inside(run) => {
                let status_before = self.shell.status;
                let effect = self.call_builtin(program, run, words, files)?;
                if self.interrupted.is_some() {
                    return None;
                }
                // The commands of `eval` and `.` run in this shell, and so read its `$?`.
                if matches!(effect, ShellEffect::Evaluate(_)) {
                    self.shell.status = status_before;
                }
                self.apply_effect(effect, files)
            }
        }
    }

    /// Runs the script that the first word names. Without one, the call goes to the caller.
    fn call_unknown(&mut self, words: Vec<String>, files: &mut Files) -> Option<ProcessStep> {
        let name = words.first()?;
        self.depends_on.files = true;
        if name.contains('/') {
            note_sought(&mut self.noted, &self.shell.directory, name);
        }

        let Some(text) = programs::find_script(name, &self.shell, files).cloned() else {
            return self.call_outside(None, words);
        };
        let script = self.parse(&text, files)?;
        self.start_shell(script, words);
        None
    }

    fn call_outside(
        &mut self,
        program: Option<Outside>,
        words: Vec<String>,
    ) -> Option<ProcessStep> {
        if self.interrupted.is_some() {
            return None;
        }

        let input = self.streams.input.and_then(|index| self.inputs.get(index));
        let input_bytes = input.map_or(0, |input| input.text.len());
        self.unpaid.add(Expense::work(input_bytes as u64));

        Some(ProcessStep::Run(Call {
            program,
            input: input.map(|input| input.unread().into()),
            words,
            shell: self.shell.clone(),
        }))
    }

    /// Runs a program that needs only files and the shell. If it has to wait for input, both are
    /// restored for a retry. If it has written to a read-only path, only the files are restored.
    ///
    /// Returns what the shell still has to do for the program. There is nothing to do if the
    /// program waits, has met a limit, or has ended without such an effect.
    fn call_builtin(
        &mut self,
        program: &Program,
        run: fn(&mut Io<'_>) -> u8,
        words: Vec<String>,
        files: &mut Files,
    ) -> Option<ShellEffect> {
        let (name, arguments) = words.split_first()?;
        let may_wait = self.input_arrival() == InputArrival::Ongoing;
        let may_undo = may_wait || !self.read_only.is_empty();
        let snapshot = may_undo.then(|| (files.clone(), self.shell.clone()));

        let mut outcome = self.run_builtin(run, program.options, name, arguments, files)?;
        self.depends_on.clock |= program.name == "date";

        if let Some((old_files, old_shell)) = snapshot {
            if outcome.input_use.waits_for_more() {
                *files = old_files;
                self.shell = old_shell;
                self.retry_after_input(words, &outcome, files);
                return None;
            }
            if !old_files.is_same(files)
                && let Some(path) = self.read_only.first_changed(&old_files, files)
            {
                *files = old_files;
                outcome.error = format!("{name}: {path}: Read-only file system\n");
                outcome.code = 1;
            }
        }

        self.finish_builtin(outcome, files)
    }

    /// How the standard input of the current program arrives.
    fn input_arrival(&self) -> InputArrival {
        match self.live_input() {
            None => InputArrival::Upfront,
            Some(stdin) if stdin.is_open => InputArrival::Ongoing,
            Some(_) => InputArrival::Ended,
        }
    }

    /// Prints the output of a program that has ended, and takes over its exit code and its snag.
    /// Returns its effect.
    fn finish_builtin(
        &mut self,
        outcome: BuiltinOutcome,
        files: &mut Files,
    ) -> Option<ShellEffect> {
        // At a terminal, Ctrl-D ends the input of one program only.
        if self.live_input().is_some_and(|it| it.is_terminal)
            && outcome.input_use == InputUse::ToEnd
            && let Some(stdin) = &mut self.stdin
        {
            stdin.is_open = true;
        }

        self.resume(files, &outcome.out, &outcome.error, outcome.code);
        self.is_mistaken = outcome.is_mistaken;
        self.snag = outcome.snag;
        outcome.effect
    }

    /// Reads the options of a program, runs it, and pays for it. None if it has met a limit.
    fn run_builtin(
        &mut self,
        run: fn(&mut Io<'_>) -> u8,
        table: OptionTable,
        name: &str,
        arguments: &[String],
        files: &mut Files,
    ) -> Option<BuiltinOutcome> {
        // An error in the options has to wait: it is reported through `Io`, and `--help` wins.
        let (options, option_error) = match table.read(arguments) {
            Ok(options) => (options, None),
            Err(error) => (ParsedOptions::default(), Some(error)),
        };

        let allowance = self.allowance();
        let input_arrival = self.input_arrival();
        let mut io = Io {
            allowance: &allowance,
            read_bytes: 0,
            name,
            options: &options,
            arguments: &options.operands,
            input: self
                .streams
                .input
                .and_then(|index| self.inputs.get_mut(index)),
            input_arrival,
            input_use: InputUse::Enough,
            shell: &mut self.shell,
            files,
            paths: RefCell::default(),
            out: String::new(),
            error: String::new(),
            now_ns: self.now_ns,
            is_on_machine: self.is_on_machine,
            is_mistaken: false,
            snag: None,
            noted: &mut self.noted,
            effect: None,
        };

        // `echo` prints `--help` like any other word.
        let code = if arguments == ["--help"] && name != "echo" {
            programs::help(&mut io)
        } else if let Some(error) = option_error {
            io.fail_unsupported(error.text())
        } else {
            run(&mut io)
        };

        self.depends_on.files |= !io.paths.get_mut().is_empty();
        let outcome = BuiltinOutcome::new(io, code);
        self.charge_allowance(&allowance).then_some(outcome)
    }

    /// Lets a program run again once more input has arrived.
    fn retry_after_input(
        &mut self,
        words: Vec<String>,
        outcome: &BuiltinOutcome,
        files: &mut Files,
    ) {
        if outcome.input_use == InputUse::Streams {
            self.print(files, OutputDescriptor::Stdout, &outcome.out);
        }
        self.frames.push(Frame::Words(words));
        self.snag = Some(Snag::Input);
    }

    /// Does what a program has asked of the shell. Returns a step only if the process has to sleep.
    fn apply_effect(&mut self, effect: ShellEffect, files: &mut Files) -> Option<ProcessStep> {
        match effect {
            ShellEffect::Sleep(ns) => return Some(ProcessStep::Sleep(ns)),
            ShellEffect::Wait => {
                let ns = self.background_ns.saturating_sub(self.now_ns);
                return (ns > 0).then_some(ProcessStep::Sleep(Some(ns)));
            }
            ShellEffect::Exit => self.frames.push(Frame::Exit),
            ShellEffect::Break { loops } => {
                self.unwind_loops(loops);
            }
            ShellEffect::Continue { loops } => {
                if let Some(next_iteration) = self.unwind_loops(loops) {
                    self.frames.push(next_iteration);
                }
            }
            ShellEffect::Script {
                text,
                arguments,
                options,
            } => {
                let script = self.parse(&text, files)?;
                self.start_shell(script, arguments);
                self.shell.options = options;
            }
            ShellEffect::Interactive(options) => {
                // The new shell has an empty script, since the prompt feeds it its commands.
                let script = self.parse("", files)?;
                self.start_shell(script, vec!["sh".to_owned()]);
                self.shell.options = options;
                self.frames.push(Frame::Prompt {
                    has_prompted: false,
                });
            }
            ShellEffect::Evaluate(text) => {
                let script = self.parse(&text, files)?;
                if script.items.is_empty() {
                    self.shell.status = 0;
                }
                self.frames.push(Frame::list(script));
            }
            // The last frame runs first: the program, and then the exit.
            ShellEffect::Exec(words) => self.frames.extend([Frame::Exit, Frame::Words(words)]),
            ShellEffect::Words(words) => self.frames.push(Frame::Words(words)),
            ShellEffect::Xargs {
                mut calls,
                prints_calls,
            } => {
                // The frame takes its next call from the end.
                calls.reverse();
                self.frames.push(Frame::Xargs(XargsRun {
                    calls,
                    has_failed: false,
                    prints_calls,
                }));
            }
            ShellEffect::Watch { text, interval_ns } => {
                let script = self.parse(&text, files)?;
                let last_output = Arc::default();
                self.start_watch_round(script, interval_ns, last_output);
            }
        }
        None
    }

    pub(super) fn refuse_script(&mut self, files: &mut Files, why: Classified<SyntaxError>) {
        self.fail(files, &why.error.message, 2);
        self.snag = Some(Snag::Syntax(why.map(|it| it.message)));
    }

    /// Runs the commands of `trap ... EXIT`, if there are any.
    pub(super) fn run_exit_trap(&mut self) {
        if let Some(script) = self.shell.on_exit.take() {
            let exit = vec!["exit".to_owned(), self.shell.status.to_string()];
            self.frames
                .extend([Frame::Words(exit), Frame::list(script)]);
        }
    }

    /// Starts a round of `watch`.
    pub(super) fn start_watch_round(
        &mut self,
        script: Arc<Script>,
        interval_ns: u64,
        last_output: Arc<str>,
    ) {
        self.frames.push(Frame::Watch {
            script: Arc::clone(&script),
            interval_ns,
            last_output,
        });
        self.capture(script);
    }

    /// Runs a script in a new shell.
    fn start_shell(&mut self, script: Arc<Script>, arguments: Vec<String>) {
        let replaces_process = self.is_program && self.frames.is_empty();
        if !replaces_process {
            self.frames.push(self.subshell_end());
        }
        self.shell = self.shell.inherited(arguments);
        self.frames.push(Frame::list(script));
    }

    /// Parses a script. A syntax error is a snag, and so is a tree that the budget has no room for.
    fn parse(&mut self, text: &str, files: &mut Files) -> Option<Arc<Script>> {
        /// A tree takes some 16 times the size of its text.
        const GROWTH: u64 = 16;

        let allowance = self.allowance();
        allowance.spend(Expense::passing(text.len() as u64 * GROWTH));
        if !self.charge_allowance(&allowance) {
            return None;
        }

        match parse_script(text) {
            Ok(script) => Some(Arc::new(script)),
            Err(error) => {
                self.refuse_script(files, error);
                None
            }
        }
    }

    /// Ends the shell, or the subshell that runs now.
    pub(super) fn exit(&mut self) {
        while let Some(frame) = self.frames.pop() {
            if let Frame::Restore(saved) = frame {
                let is_subshell = saved.parent_shell.is_some();
                if is_subshell {
                    self.frames.push(Frame::Restore(saved));
                    return;
                }
                self.restore(*saved);
            }
        }
        self.has_exited = true;
    }

    /// Ends the process with an error that its caller has found.
    pub fn abort(&mut self, why: &str) -> ProcessStep {
        self.frames.clear();
        self.printed.push(on_stderr(format!("sh: {why}\n")));
        self.shell.status = 1;
        ProcessStep::Ended
    }

    /// The number of running loops in the current shell or subshell.
    fn loop_depth(&self) -> u64 {
        let mut depth = 0;
        for frame in self.frames.iter().rev() {
            match frame {
                Frame::Restore(saved) if saved.parent_shell.is_some() => break,
                Frame::While(_) | Frame::WhileCondition { .. } | Frame::For { .. } => depth += 1,
                _ => {}
            }
        }
        depth
    }

    /// Leaves a number of loops for `break` or `continue`. Returns the frame that would start the
    /// next iteration of the outermost of them.
    fn unwind_loops(&mut self, loops: u64) -> Option<Frame> {
        let depth = self.loop_depth();
        if depth == 0 {
            return None;
        }

        let mut loops = loops.min(depth);
        while let Some(frame) = self.frames.pop() {
            match frame {
                Frame::Restore(saved) => self.restore(*saved),
                Frame::While(_) | Frame::WhileCondition { .. } | Frame::For { .. } if loops > 1 => {
                    loops -= 1;
                }
                Frame::WhileCondition { command, .. } => return Some(Frame::While(command)),
                Frame::While(_) | Frame::For { .. } => return Some(frame),
                _ => {}
            }
        }
        None
    }
}

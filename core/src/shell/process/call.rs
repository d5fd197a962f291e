//! Calls of programs, and their effect on the process.

use std::sync::Arc;

use super::super::files::Files;
use super::super::parse::parse_script;
use super::super::programs::{
    self, Io, OptionTable, ParsedOptions, Program, ProgramKind, ShellEffect,
};
use super::super::syntax::Script;
use super::{Call, Frame, Process, ProcessStep, Snag, note_sought};
use crate::base::budget::Expense;
use crate::base::classified::Classified;
use crate::shell::SyntaxError;
use crate::shell::programs::InputUse;
use std::cell::RefCell;

impl Process {
    /// Runs a program, in the shell or outside.
    pub(super) fn call(&mut self, words: Vec<String>, files: &mut Files) -> Option<ProcessStep> {
        let name = words.first()?;
        let program = programs::find(name);
        let input = self.streams.input;
        let Some(Program {
            kind: ProgramKind::Inside(run),
            options,
            ..
        }) = program
        else {
            let other = program.map(|program| &program.kind);
            self.reads.files |= other.is_none();
            if other.is_none() && name.contains('/') {
                note_sought(&mut self.noted, &self.shell.directory, name);
            }
            if other.is_none()
                && let Some(text) = programs::find_script(name, &self.shell, files)
            {
                let text = Arc::clone(text);
                self.script(&text, words, files);
                return None;
            }
            let program = match other {
                Some(ProgramKind::Outside(program)) => Some(*program),
                _ => None,
            };
            if self.interrupted.is_some() {
                return None;
            }
            let input = input.and_then(|input| self.inputs.get(input));
            self.unpaid.add(Expense::work(
                input.map_or(0, |(text, _)| text.len() as u64),
            ));
            return Some(ProcessStep::Run(Call {
                program,
                input: input.map(|(text, from)| text[*from..].into()),
                words,
                shell: self.shell.clone(),
            }));
        };
        let next = self.run_inside(*run, *options, words, files);
        match next.filter(|_| self.interrupted.is_none())? {
            ShellEffect::Sleep(ns) => return Some(ProcessStep::Sleep(ns)),
            ShellEffect::Wait => {
                let ns = self.background_ns.saturating_sub(self.now_ns);
                return (ns > 0).then_some(ProcessStep::Sleep(Some(ns)));
            }
            ShellEffect::Exit => self.frames.push(Frame::Exit),
            ShellEffect::Leave(loops, goes_on) => self.leave(loops, goes_on),
            ShellEffect::Script(text, arguments, options) => {
                self.script(&text, arguments, files);
                if self.snag.is_none() {
                    self.shell.options = options;
                }
            }
            ShellEffect::Converse(options) => {
                self.script("", vec!["sh".to_owned()], files);
                self.shell.options = options;
                self.frames.push(Frame::Prompt(false));
            }
            ShellEffect::Evaluate(text) => match self.parse(&text)? {
                Ok(script) => self.frames.push(Frame::List(Arc::new(script), 0)),
                Err(error) => self.refuse_script(files, error),
            },
            ShellEffect::Replace(words) => self.frames.extend([Frame::Exit, Frame::Words(words)]),
            ShellEffect::Words(words) => self.frames.push(Frame::Words(words)),
            ShellEffect::Each(mut calls, prints) => {
                calls.reverse();
                self.frames.push(Frame::Each(calls, 0, prints));
            }
            ShellEffect::Watch(text, every_ns) => match self.parse(&text)? {
                Ok(script) => self.watch(Arc::new(script), every_ns, "".into()),
                Err(error) => self.refuse_script(files, error),
            },
        }
        None
    }

    /// Runs a program that needs only files and the shell.
    fn run_inside(
        &mut self,
        run: fn(&mut Io<'_>) -> u8,
        table: OptionTable,
        words: Vec<String>,
        files: &mut Files,
    ) -> Option<ShellEffect> {
        let (name, stdin) = (words.first()?, self.own_stdin());
        let is_open = stdin.is_some_and(|it| it.is_open);
        let before =
            (is_open || !self.read_only.is_empty()).then(|| (files.clone(), self.shell.clone()));
        let allowance = self.allowance();
        let (options, mistake) = match table.read(&words[1..]) {
            Ok(options) => (options, None),
            Err(mistake) => (ParsedOptions::default(), Some(mistake)),
        };
        let mut io = Io {
            allowance: &allowance,
            read_bytes: 0,
            name,
            options: &options,
            arguments: &options.operands,
            input: self
                .streams
                .input
                .and_then(|input| self.inputs.get_mut(input)),
            is_input_open: stdin.map(|it| it.is_open),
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
            next: None,
        };
        let mut code = if words[1..] == ["--help"] && name != "echo" {
            programs::help(&mut io)
        } else if let Some(mistake) = mistake {
            io.refuse(mistake.text())
        } else {
            run(&mut io)
        };
        if matches!(io.snag, Some(Snag::Unsupported(_))) {
            code = code.max(1);
        }
        if code != 0 && io.snag.is_none() {
            let missing = io.missing_path().map(Snag::MissingFile);
            io.snag = missing.or_else(|| io.missing_file().map(Snag::AbsentFile));
        }
        let Io {
            out,
            mut error,
            next,
            is_mistaken,
            snag,
            paths,
            input_use,
            ..
        } = io;
        self.reads.files |= !paths.into_inner().is_empty();
        if !self.settle(&allowance) {
            return None;
        }
        self.reads.clock |= name.ends_with("date");
        match (before, input_use) {
            (Some(before), InputUse::Starved | InputUse::Streams) => {
                (*files, self.shell) = before;
                if input_use == InputUse::Streams {
                    self.print(files, false, &out);
                }
                self.frames.push(Frame::Words(words));
                self.snag = Some(Snag::Input);
                return None;
            }
            (Some((before, _)), _) if !before.is_same(files) => {
                if let Some(path) = self.read_only.first_changed(&before, files) {
                    (*files, error, code) = (
                        before,
                        format!("{name}: {path}: Read-only file system\n"),
                        1,
                    );
                }
            }
            _ => {}
        }
        // At a terminal, Ctrl-D ends the input of one program.
        if let Some(own) = self.stdin.as_mut().filter(|it| it.is_terminal) {
            own.is_open |= stdin.is_some() && input_use == InputUse::ToEnd;
        }
        self.resume(files, &out, &error, code);
        (self.is_mistaken, self.snag) = (is_mistaken, snag);
        self.was_mistaken |= is_mistaken;
        next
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
                .extend([Frame::Words(exit), Frame::List(script, 0)]);
        }
    }

    pub(super) fn watch(&mut self, script: Arc<Script>, every_ns: u64, shown: Arc<str>) {
        self.frames
            .push(Frame::Watch(Arc::clone(&script), every_ns, shown));
        self.capture(script);
    }

    /// Runs a script in a new shell.
    pub(super) fn script(&mut self, text: &str, arguments: Vec<String>, files: &mut Files) {
        match self.parse(text) {
            None => {}
            Some(Ok(script)) => {
                if !self.is_program || !self.frames.is_empty() {
                    self.frames.push(self.before(true));
                }
                self.shell = self.shell.inherited(arguments);
                self.frames.push(Frame::List(Arc::new(script), 0));
            }
            Some(Err(error)) => self.refuse_script(files, error),
        }
    }

    /// Parses a script. None if the budget has no room for its tree.
    fn parse(&mut self, text: &str) -> Option<Result<Script, Classified<SyntaxError>>> {
        /// A tree takes some 16 times the size of its text.
        const GROWTH: u64 = 16;
        let allowance = self.allowance();
        allowance.spend(Expense::passing(text.len() as u64 * GROWTH));
        self.settle(&allowance).then(|| parse_script(text))
    }

    /// Ends the shell, or the subshell that runs now.
    pub(super) fn exit(&mut self) {
        while let Some(frame) = self.frames.pop() {
            if let Frame::Restore(before) = frame {
                let is_subshell = before.shell.is_some();
                if is_subshell {
                    self.frames.push(Frame::Restore(before));
                    return;
                }
                self.restore(*before);
            }
        }
        self.has_exited = true;
    }

    /// The same after an expansion that is over a limit.
    pub(super) fn exit_at_limit(&mut self, files: &mut Files, why: String) {
        self.fail(files, &why, 2);
        self.exit();
        self.snag = Some(Snag::Unsupported(why));
    }

    /// Whether it has ended by `exit`, and not with its last command.
    pub fn has_exited(&self) -> bool {
        self.has_exited
    }

    /// Ends it with an error that its caller has found.
    pub fn abort(&mut self, why: &str) -> ProcessStep {
        self.frames.clear();
        self.printed.push((true, format!("sh: {why}\n")));
        self.shell.status = 1;
        ProcessStep::Ended
    }

    /// `break` and `continue`
    pub(super) fn leave(&mut self, mut loops: u64, goes_on: bool) {
        while let Some(frame) = self.frames.pop() {
            match frame {
                Frame::Restore(before) if before.shell.is_some() => {
                    // No loop is left in this subshell.
                    self.frames.push(Frame::Restore(before));
                    return;
                }
                Frame::Restore(before) => self.restore(*before),
                Frame::While(command, ..) if loops <= 1 => {
                    if goes_on {
                        self.frames.push(Frame::While(command, false, 0));
                    }
                    return;
                }
                Frame::For(..) if loops <= 1 => {
                    if goes_on {
                        self.frames.push(frame);
                    }
                    return;
                }
                Frame::While(..) | Frame::For(..) => loops -= 1,
                _ => {}
            }
        }
    }
}

//! Calls of programs, and their effect on the process.

use std::sync::Arc;

use super::super::files::{Files, absolute};
use super::super::parse::parse;
use super::super::programs::{self, Io, ProgramKind, ShellEffect};
use super::super::syntax::Script;
use super::{Call, Frame, Process, ProcessStep};

impl Process {
    /// Runs a program, in the shell or outside.
    pub(super) fn call(&mut self, words: Vec<String>, files: &mut Files) -> Option<ProcessStep> {
        let name = words.first()?;
        let program = programs::find(name);
        let input = self.streams.input;
        let run = match program.map(|program| &program.kind) {
            Some(ProgramKind::Inside(run)) => run,
            other => {
                // A file that is called by its path is a script.
                if other.is_none()
                    && name.contains('/')
                    && let Some(text) = files.read(&absolute(&self.shell.directory, name))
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
                return Some(ProcessStep::Run(Call {
                    program,
                    input: input.map(|(text, from)| text[*from..].into()),
                    words,
                    shell: self.shell.clone(),
                }));
            }
        };
        let mut io = Io {
            name,
            arguments: &words[1..],
            input: input.and_then(|input| self.inputs.get_mut(input)),
            shell: &mut self.shell,
            files,
            out: String::new(),
            error: String::new(),
            now_ns: self.now_ns,
            is_mistaken: false,
            read_files: &mut self.read_files,
            next: None,
        };
        let code = if io.arguments == ["--help"] && name != "echo" {
            programs::help(&mut io)
        } else {
            run(&mut io)
        };
        let Io {
            out,
            error,
            next,
            is_mistaken,
            ..
        } = io;
        self.resume(files, &out, &error, code);
        self.is_mistaken = is_mistaken;
        self.was_mistaken |= is_mistaken;
        match next.filter(|_| self.interrupted.is_none())? {
            ShellEffect::Sleep(ns) => return Some(ProcessStep::Sleep(ns)),
            ShellEffect::Wait => {
                let ns = self.background_ns.saturating_sub(self.now_ns);
                return (ns > 0).then_some(ProcessStep::Sleep(Some(ns)));
            }
            ShellEffect::Exit => self.exit(),
            ShellEffect::Leave(loops, goes_on) => self.leave(loops, goes_on),
            ShellEffect::Script(text, arguments) => self.script(&text, arguments, files),
            ShellEffect::Evaluate(text) => match parse(&text) {
                Ok(script) => self.frames.push(Frame::List(Arc::new(script), 0)),
                Err(error) => self.fail(files, &error.message, 2),
            },
            ShellEffect::Replace(words) => self.frames.extend([Frame::Exit, Frame::Words(words)]),
            ShellEffect::Words(words) => self.frames.push(Frame::Words(words)),
            ShellEffect::Each(mut calls) => {
                calls.reverse();
                self.frames.push(Frame::Each(calls, 0));
            }
            ShellEffect::Watch(text, every_ns) => match parse(&text) {
                Ok(script) => self.watch(Arc::new(script), every_ns, "".into()),
                Err(error) => self.fail(files, &error.message, 2),
            },
        }
        None
    }

    pub(super) fn watch(&mut self, script: Arc<Script>, every_ns: u64, shown: Arc<str>) {
        self.frames
            .push(Frame::Watch(Arc::clone(&script), every_ns, shown));
        self.capture(script);
    }

    /// Runs a script in a new shell.
    pub(super) fn script(&mut self, text: &str, arguments: Vec<String>, files: &mut Files) {
        match parse(text) {
            Ok(script) => {
                if !self.is_program || !self.frames.is_empty() {
                    self.frames.push(self.before(true));
                }
                self.shell = self.shell.inherited(arguments);
                self.frames.push(Frame::List(Arc::new(script), 0));
            }
            Err(error) => self.fail(files, &error.message, 2),
        }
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

//! A running script.
//!
//! It is a small-step machine: it returns what it needs next and is resumed with the result. So it
//! can be copied at any moment, together with the swarm. Frames share the syntax tree.
//!
//! Left out: the commands of a pipeline run one after the other, not concurrently; the only
//! background command is `sleep N &`, for which `wait` waits.

mod advance;
mod call;
mod expanded;
mod noted;
mod redirect;
mod stdin;

pub(crate) use advance::{Reads, Snag};
pub(crate) use noted::SOUGHT_FILES_MAX;
pub(super) use noted::{NotedFiles, note, note_sought};

use std::sync::Arc;

use super::expand::{Expander, Stop};
use super::files::{Files, ReadOnlyPaths};
use super::programs::{self, OptionError, OptionTable, Outside, ParsedOptions};
use super::state::Shell;
use super::syntax::{Command, CommandKind, Item, ListOperator, Script};
use super::variables::Variable;
use crate::base::budget::Expense;
use crate::base::classified::Classified;
use expanded::Expanded;

/// What a script needs next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProcessStep {
    /// Run a program outside of the shell, and pass its result to [`Process::resume`].
    Run(Call),
    /// Sleep for this many nanoseconds, or forever.
    Sleep(Option<u64>),
    /// Sleep until the next round of `watch`. A run does not wait for that.
    Watch(u64),
    /// Nothing: the script has ended.
    Ended,
}

/// A program that is called.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The program; none if the name is unknown.
    pub program: Option<Outside>,
    /// Its name and its arguments.
    pub words: Vec<String>,
    /// Its standard input, unless that is the terminal.
    pub input: Option<Arc<str>>,
    /// The shell that calls it: its exported variables and its directory.
    pub shell: Shell,
}

impl Call {
    /// Its options and operands, by the table of its program.
    pub(crate) fn options(&self) -> Result<ParsedOptions, OptionError> {
        let Some((name, arguments)) = self.words.split_first() else {
            return Ok(ParsedOptions::default());
        };
        let table = programs::find(name).map_or(OptionTable("*"), |it| it.options);
        table.read(arguments)
    }
}

/// Output: whether it is on standard error, and the text.
pub type Printed = Vec<(bool, String)>;

/// A running script.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Process {
    shell: Shell,
    frames: Vec<Frame>,
    streams: StandardStreams,
    /// Inputs, and how many bytes of each have been read.
    inputs: Vec<(Arc<str>, usize)>,
    /// Output that goes to a pipe or a substitution.
    captures: Vec<String>,
    printed: Printed,
    printed_bytes: usize,
    /// The current simulated time, and the number of steps at that time.
    now_ns: u64,
    steps: u32,
    /// When the last `sleep N &` ends.
    background_ns: u64,
    /// The exit code after a Ctrl-C.
    interrupted: Option<u8>,
    /// Whether it is a single program, not a script: a shell that it starts replaces it.
    is_program: bool,
    /// Whether `exit` has ended it.
    has_exited: bool,
    /// Whether the last program had invalid arguments or a missing file.
    is_mistaken: bool,
    /// The same for any program so far.
    was_mistaken: bool,
    /// The files that were named by relative path, if they are recorded.
    noted: Option<NotedFiles>,
    /// What the last step has run into.
    snag: Option<Snag>,
    /// What it has used and not paid for yet, and what its budget had left before the current step.
    unpaid: Expense,
    left: Expense,
    reads: Reads,
    /// Its state in an earlier round of a long loop at this moment.
    earlier_round: Option<Box<(Self, Files)>>,
    read_only: ReadOnlyPaths,
    is_on_machine: bool,
    /// Its standard input, if that arrives while it runs.
    stdin: Option<stdin::Stdin>,
}

/// The targets of the three standard streams.
#[derive(Clone, Debug, PartialEq, Eq)]
struct StandardStreams {
    input: Option<usize>,
    out: Sink,
    error: Sink,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Sink {
    Out,
    Error,
    Null,
    File(Arc<str>),
    Capture(usize),
}

/// A stack frame: remaining work, innermost last.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Frame {
    /// A list from an item on.
    List(Arc<Script>, usize),
    /// A pipeline from a command on, and the exit code of the last command that has failed in it.
    Pipe(Arc<[Arc<Command>]>, usize, u8),
    /// Replaces the exit code 0 by this one.
    OrStatus(u8),
    /// A shell that reads commands as they arrive, and whether it has printed its prompt.
    Prompt(bool),
    /// `!`
    Not,
    /// `set -e`: checks the exit code.
    Check,
    /// A command, with the outputs of its substitutions so far.
    Command(Arc<Command>, Vec<Arc<str>>),
    /// The end of a substitution: its output goes to the command in the frame below.
    Substitution,
    /// A program with its expanded words.
    Words(Vec<String>),
    /// The end of redirections, of variables for one command, or of a subshell.
    Restore(Box<Restore>),
    /// `if`: the branches, and the index of the one whose condition is running.
    If(Arc<[(Arc<Script>, Arc<Script>)]>, usize),
    /// `while` or `until`: whether its condition has just run, and the exit code of the last
    /// iteration.
    While(Arc<Command>, bool, u8),
    /// `for`: its values, and the index of the next one.
    For(Arc<Command>, Arc<[String]>, usize),
    /// `xargs`: the calls that are left, last first, its exit code, and whether it prints them.
    Each(Vec<Vec<String>>, u8, bool),
    /// `watch`: a script, its interval in nanoseconds, and its last output.
    Watch(Arc<Script>, u64, Arc<str>),
    /// `exec`, `exit`: the shell ends.
    Exit,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Restore {
    streams: StandardStreams,
    inputs: usize,
    /// The state of the parent shell of a subshell.
    shell: Option<Shell>,
    /// Variables that were set for one command, with their previous values.
    assigned: Vec<(String, Option<Variable>)>,
}

impl Process {
    /// Starts a script.
    pub fn new(script: Arc<Script>, shell: Shell) -> Self {
        Self::begin(Frame::List(script, 0), shell)
    }

    /// Starts a program, given as its words.
    pub fn of_words(words: Vec<String>, shell: Shell) -> Self {
        Self {
            is_program: true,
            ..Self::begin(Frame::Words(words), shell)
        }
    }

    /// A program that could not be started. As with `docker exec`, the error goes to standard
    /// output.
    pub(crate) fn failed(error: String, exit_code: u8, mut shell: Shell) -> Self {
        shell.status = exit_code;
        let exit = Frame::Words(vec!["exit".to_owned(), exit_code.to_string()]);
        Self {
            printed: vec![(false, error)],
            ..Self::begin(exit, shell)
        }
    }

    fn begin(frame: Frame, shell: Shell) -> Self {
        Self {
            shell,
            frames: vec![frame],
            streams: StandardStreams {
                input: None,
                out: Sink::Out,
                error: Sink::Error,
            },
            inputs: Vec::new(),
            captures: Vec::new(),
            printed: Vec::new(),
            printed_bytes: 0,
            now_ns: 0,
            steps: 0,
            background_ns: 0,
            interrupted: None,
            is_program: false,
            has_exited: false,
            is_mistaken: false,
            was_mistaken: false,
            noted: None,
            snag: None,
            unpaid: Expense::default(),
            left: Expense::default(),
            earlier_round: None,
            reads: Reads::default(),
            read_only: ReadOnlyPaths::default(),
            is_on_machine: false,
            stdin: None,
        }
    }

    /// Sets its standard input.
    #[must_use]
    pub fn with_input(mut self, input: Option<Arc<str>>) -> Self {
        self.streams.input = input.map(|text| {
            self.inputs.push((text, 0));
            0
        });
        self
    }

    /// The current state of the shell, with which the next line starts.
    pub fn shell(&self) -> &Shell {
        &self.shell
    }

    /// Whether the last program failed because of a mistake in the script: a syntax error, a
    /// missing file or an unknown option.
    pub fn is_mistaken(&self) -> bool {
        self.is_mistaken
    }

    /// Whether any program so far failed because of such a mistake.
    pub fn was_mistaken(&self) -> bool {
        self.was_mistaken
    }

    /// Whether its state equals that of another process, so that both behave the same from now on.
    pub fn is_like(&self, other: &Self) -> bool {
        let left_ns = |own: &Self| own.background_ns.saturating_sub(own.now_ns);
        self.frames == other.frames
            && self.shell == other.shell
            && self.streams == other.streams
            && self.inputs == other.inputs
            && self.captures == other.captures
            && left_ns(self) == left_ns(other)
    }

    /// The terminal output since the last call.
    pub fn take_printed(&mut self) -> Printed {
        self.printed_bytes = 0;
        std::mem::take(&mut self.printed)
    }

    /// Whether all output of the current program goes to the terminal.
    pub fn shows_output(&self) -> bool {
        self.streams.out == Sink::Out && self.streams.error == Sink::Error
    }

    /// Takes the output and the exit code of a program outside of the shell.
    pub fn resume(&mut self, files: &mut Files, stdout: &str, stderr: &str, code: u8) {
        self.print(files, false, stdout);
        self.print(files, true, stderr);
        self.shell.status = code;
        self.is_mistaken = false;
    }

    /// Ctrl-C ends the current program, and no other is called. The output that it has sent to a
    /// pipe still goes through the rest of the pipeline, as if that had run concurrently.
    pub fn interrupt(&mut self, code: u8) {
        self.frames
            .retain(|frame| matches!(frame, Frame::Pipe(..) | Frame::Restore(_)));
        self.interrupted = Some(code);
    }

    fn print(&mut self, files: &mut Files, is_error: bool, text: &str) {
        if text.is_empty() {
            return;
        }
        self.printed_bytes += text.len();
        let sink = if is_error {
            &self.streams.error
        } else {
            &self.streams.out
        };
        self.unpaid.add(match sink {
            Sink::Null | Sink::Capture(_) => Expense::passing(text.len() as u64),
            _ => Expense::kept(text.len() as u64),
        });
        match sink {
            Sink::Null => {}
            Sink::Capture(number) => {
                if let Some(capture) = self.captures.get_mut(*number) {
                    capture.push_str(text);
                }
            }
            Sink::File(name) => {
                let before = files.read(name).map_or("", |before| before);
                let content = format!("{before}{text}");
                // Copying is much faster than any other work on a text.
                self.unpaid
                    .add(Expense::work(content.len() as u64 / 64 + files.count()));
                files.write(&**name, content);
            }
            Sink::Out | Sink::Error => {
                let is_error = *sink == Sink::Error;
                match self.printed.last_mut() {
                    Some((before, last)) if *before == is_error => last.push_str(text),
                    _ => self.printed.push((is_error, text.to_owned())),
                }
            }
        }
    }

    /// Fails with a message.
    fn fail(&mut self, files: &mut Files, why: &str, code: u8) {
        (self.is_mistaken, self.was_mistaken) = (true, true);
        self.print(files, true, &format!("sh: {why}\n"));
        self.shell.status = code;
    }

    fn step(&mut self, frame: Frame, files: &mut Files) -> Option<ProcessStep> {
        let is_well = self.shell.status == 0;
        match frame {
            Frame::List(script, at) => self.item(&script, at, files),
            Frame::Pipe(commands, at, failed) => self.pipe(
                &commands,
                at,
                if at == 0 || is_well {
                    failed
                } else {
                    self.shell.status
                },
            ),
            Frame::OrStatus(code) if is_well => self.shell.status = code,
            Frame::OrStatus(_) => {}
            Frame::Prompt(has_prompted) => self.read_command(has_prompted, files),
            Frame::Not => self.shell.status = u8::from(is_well),
            Frame::Check => {
                let asks = |frame: &Frame| match frame {
                    Frame::Not | Frame::If(..) | Frame::While(_, true, _) => true,
                    Frame::List(script, at) => {
                        let next = script.items.get(*at);
                        next.is_some_and(|item| item.joint != ListOperator::Then)
                    }
                    _ => false,
                };
                if !is_well && self.shell.options.exits_on_error && !self.frames.iter().any(asks) {
                    self.exit();
                }
            }
            Frame::Command(command, results) => return self.command(command, results, files),
            Frame::Substitution => {
                let text = self.captures.pop().unwrap_or_default();
                if let Some(Frame::Command(_, results)) = self.frames.last_mut() {
                    results.push(text.trim_end_matches('\n').into());
                }
            }
            Frame::Words(words) => return self.call(words, files),
            Frame::Restore(before) => {
                let has_trap = before
                    .shell
                    .as_ref()
                    .is_some_and(|outer| outer.on_exit != self.shell.on_exit);
                if has_trap && self.shell.on_exit.is_some() {
                    self.frames.push(Frame::Restore(before));
                    self.run_exit_trap();
                } else {
                    self.restore(*before);
                }
            }
            Frame::If(branches, at) => {
                if is_well {
                    self.frames
                        .push(Frame::List(Arc::clone(&branches[at].1), 0));
                } else {
                    self.ask(branches, at + 1);
                }
            }
            Frame::While(command, was_asked, last) => {
                self.round(command, was_asked, last);
            }
            Frame::For(command, values, at) => {
                if let (CommandKind::For { name, body, .. }, Some(value)) =
                    (&command.kind, values.get(at))
                {
                    self.shell.set(name, value.as_str());
                    let body = Frame::List(Arc::clone(body), 0);
                    self.frames.push(Frame::For(command, values, at + 1));
                    self.frames.push(body);
                }
            }
            Frame::Each(mut calls, code, prints) => {
                let code = if is_well { code } else { 123 };
                self.shell.status = 0;
                match calls.pop() {
                    Some(words) => {
                        if prints {
                            self.print(files, true, &(words.join(" ") + "\n"));
                        }
                        self.frames.push(Frame::Each(calls, code, prints));
                        self.frames.push(Frame::Words(words));
                    }
                    None => self.shell.status = code,
                }
            }
            Frame::Watch(script, every_ns, shown) => {
                let text: Arc<str> = self.captures.pop().unwrap_or_default().into();
                if text != shown {
                    self.print(files, false, &text);
                }
                self.watch(script, every_ns, text);
                return Some(ProcessStep::Watch(every_ns));
            }
            Frame::Exit => self.exit(),
        }
        None
    }

    fn item(&mut self, script: &Arc<Script>, at: usize, files: &mut Files) {
        let Some(item) = script.items.get(at) else {
            return;
        };
        if at + 1 < script.items.len() {
            self.frames.push(Frame::List(Arc::clone(script), at + 1));
        }
        let is_well = self.shell.status == 0;
        match item.joint {
            ListOperator::And if !is_well => return,
            ListOperator::Or if is_well => return,
            _ => {}
        }
        if item.is_background {
            return self.background(item, files);
        }
        if self.shell.options.exits_on_error && !item.is_negated {
            self.frames.push(Frame::Check);
        }
        if item.is_negated {
            self.frames.push(Frame::Not);
        }
        self.frames.push(match &*item.commands {
            [command] => Frame::Command(Arc::clone(command), Vec::new()),
            _ => Frame::Pipe(Arc::clone(&item.commands), 0, 0),
        });
    }

    /// `sleep N &`
    fn background(&mut self, item: &Item, files: &mut Files) {
        if let [command] = &*item.commands
            && let CommandKind::Simple { words, .. } = &command.kind
            && let [sleep, time] = words.as_slice()
            && sleep.literal().as_deref() == Some("sleep")
            && let Some(ns) = time.literal().and_then(|time| programs::seconds_ns(&time))
        {
            self.background_ns = self.now_ns.saturating_add(ns);
            self.shell.status = 0;
            return;
        }
        let why = "`&` is not simulated, but for `sleep N & wait $!`";
        self.fail(files, why, 2);
        // The command has not run, so what it would have called is unknown.
        self.snag = Some(Snag::Syntax(Classified::unsupported(why.to_owned())));
    }

    fn pipe(&mut self, commands: &Arc<[Arc<Command>]>, at: usize, failed: u8) {
        let before = self.before(true);
        if at > 0 {
            let text = self.captures.pop().unwrap_or_default();
            self.streams.input = Some(self.inputs.len());
            self.inputs.push((text.into(), 0));
        }
        if at + 1 < commands.len() {
            self.frames
                .push(Frame::Pipe(Arc::clone(commands), at + 1, failed));
            self.streams.out = Sink::Capture(self.captures.len());
            self.captures.push(String::new());
        } else if self.shell.options.pipe_fails {
            self.frames.push(Frame::OrStatus(failed));
        }
        self.frames.push(before);
        self.frames
            .push(Frame::Command(Arc::clone(&commands[at]), Vec::new()));
    }

    /// Saves the streams, and for a subshell the state of the shell.
    fn before(&self, is_subshell: bool) -> Frame {
        Frame::Restore(Box::new(Restore {
            streams: self.streams.clone(),
            inputs: self.inputs.len(),
            shell: is_subshell.then(|| self.shell.clone()),
            assigned: Vec::new(),
        }))
    }

    fn restore(&mut self, before: Restore) {
        self.streams = before.streams;
        self.inputs.truncate(before.inputs);
        for (name, value) in before.assigned {
            self.shell.put_back(&name, value);
        }
        if let Some(shell) = before.shell {
            self.shell.restore(shell);
        }
    }

    /// Runs commands in a subshell and captures their output.
    fn capture(&mut self, script: Arc<Script>) {
        self.frames.push(self.before(true));
        self.streams.out = Sink::Capture(self.captures.len());
        self.captures.push(String::new());
        self.frames.push(Frame::List(script, 0));
    }

    fn command(
        &mut self,
        command: Arc<Command>,
        results: Vec<Arc<str>>,
        files: &mut Files,
    ) -> Option<ProcessStep> {
        let allowance = self.allowance();
        let mut expander = Expander::new(&self.shell, files, &results, &allowance);
        let expanded = Expanded::of(&command, &mut expander);
        self.reads.files |= expander.has_listed_files;
        let shell = expander.finish();
        if !self.settle(&allowance) {
            return None;
        }
        let expanded = match expanded {
            Ok(expanded) => expanded,
            Err(Stop::Needs(script)) => {
                self.frames.push(Frame::Command(command, results));
                self.frames.push(Frame::Substitution);
                self.capture(script);
                return None;
            }
            Err(Stop::Unset(name)) => {
                self.fail(files, &format!("{name}: parameter not set"), 2);
                self.frames
                    .extend([Frame::Command(command, results), Frame::Exit]);
                self.snag = Some(Snag::MissingVariable(name));
                return None;
            }
            Err(Stop::Fails(why)) => {
                self.fail(files, &why, 2);
                self.exit();
                return None;
            }
            Err(Stop::Unsupported(why)) => {
                self.exit_at_limit(files, why);
                return None;
            }
        };
        self.shell = shell;
        // A program sets the exit code itself, and `exit` needs the previous one.
        if results.is_empty()
            && (expanded.words.is_empty() || !matches!(command.kind, CommandKind::Simple { .. }))
        {
            self.shell.status = 0;
        }
        if self.shell.options.traces && matches!(command.kind, CommandKind::Simple { .. }) {
            let assigned = expanded
                .assigned
                .iter()
                .map(|(name, value)| format!("{name}={value}"));
            let words: Vec<String> = assigned.chain(expanded.words.clone()).collect();
            self.print(files, true, &format!("+ {}\n", words.join(" ")));
        }
        let restore = self.frames.len();
        if !command.redirections.is_empty() || !expanded.assigned.is_empty() {
            self.frames.push(self.before(false));
        }
        for (redirection, target) in command.redirections.iter().zip(expanded.targets) {
            if let Err(why) = self.redirect(redirection, target, files) {
                self.fail(files, &why, 1);
                // The file is the input of a program of the image, as in `envsubst < FILE`.
                if expanded
                    .words
                    .first()
                    .is_some_and(|name| programs::find(name).is_none())
                    && let Some(Snag::MissingFile(path)) = &mut self.snag
                {
                    self.snag = Some(Snag::MissingScript(std::mem::take(path)));
                }
                return None;
            }
        }
        match &command.kind {
            CommandKind::Simple { .. } if expanded.words.is_empty() => {
                for (name, value) in expanded.assigned {
                    self.shell.set(&name, value);
                }
            }
            CommandKind::Simple { .. } => {
                for (name, value) in expanded.assigned {
                    let before = self.shell.variable(&name);
                    self.shell.set(&name, value);
                    self.shell.export(&name);
                    if let Some(Frame::Restore(restore)) = self.frames.get_mut(restore) {
                        restore.assigned.push((name, before));
                    }
                }
                return self.call(expanded.words, files);
            }
            CommandKind::Group(body) => self.frames.push(Frame::List(Arc::clone(body), 0)),
            CommandKind::Subshell(body) => {
                self.frames.push(self.before(true));
                self.frames.push(Frame::List(Arc::clone(body), 0));
            }
            CommandKind::If(branches) => self.ask(Arc::clone(branches), 0),
            CommandKind::While { .. } => self.frames.push(Frame::While(command, false, 0)),
            CommandKind::For { .. } => {
                let values = expanded.words.into();
                self.frames.push(Frame::For(command, values, 0));
            }
            CommandKind::Case { arms, .. } => {
                let arm = expanded.arm.and_then(|arm| arms.get(arm));
                self.frames
                    .extend(arm.map(|(_, body)| Frame::List(Arc::clone(body), 0)));
            }
        }
        None
    }

    /// Runs the condition of a branch; `else` has none.
    fn ask(&mut self, branches: Arc<[(Arc<Script>, Arc<Script>)]>, at: usize) {
        self.shell.status = 0;
        let Some((condition, body)) = branches.get(at) else {
            return;
        };
        let next = if condition.items.is_empty() {
            body
        } else {
            condition
        };
        let next = Frame::List(Arc::clone(next), 0);
        if !condition.items.is_empty() {
            self.frames.push(Frame::If(branches, at));
        }
        self.frames.push(next);
    }

    fn round(&mut self, command: Arc<Command>, was_asked: bool, last: u8) {
        let CommandKind::While {
            is_until,
            condition,
            body,
        } = &command.kind
        else {
            return;
        };
        let next = if !was_asked {
            condition
        } else if (self.shell.status == 0) == *is_until {
            self.shell.status = last;
            return;
        } else {
            body
        };
        let next = Frame::List(Arc::clone(next), 0);
        let last = if was_asked { 0 } else { self.shell.status };
        self.frames.push(Frame::While(command, !was_asked, last));
        self.frames.push(next);
    }
}

//! A running script.
//!
//! A process is a small-step machine: it returns what it needs next and is resumed with the result.
//! So it can be copied at any moment, together with the swarm. Frames share the syntax tree.
//!
//! Left out: the commands of a pipeline run one after the other, not concurrently; the only
//! background command is `sleep N &`, for which `wait` waits.

mod advance;
mod call;
mod command;
mod expanded;
mod frame;
mod noted;
mod redirect;
mod stdin;

pub(crate) use advance::{Reads, Snag};
pub(crate) use noted::SOUGHT_FILES_MAX;
pub(super) use noted::{NotedFiles, note_read, note_sought};

use std::sync::Arc;

use super::files::{Files, ReadOnlyPaths};
use super::programs::{self, OptionError, OptionTable, Outside, ParsedOptions};
use super::state::Shell;
use super::syntax::Script;
use crate::base::budget::Expense;
use frame::Frame;

/// Copying a text is this much faster than any other work on it.
const COPY_SPEEDUP: u64 = 64;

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
    /// The program's name and arguments.
    pub words: Vec<String>,
    /// The program's standard input, unless that is the terminal.
    pub input: Option<Arc<str>>,
    /// The shell that calls it: its exported variables and its directory.
    pub shell: Shell,
}

impl Call {
    /// The options and operands of the call, by the table of its program.
    pub(crate) fn options(&self) -> Result<ParsedOptions, OptionError> {
        let Some((name, arguments)) = self.words.split_first() else {
            return Ok(ParsedOptions::default());
        };
        let table = programs::find(name).map_or(OptionTable("*"), |it| it.options);
        table.read(arguments)
    }
}

/// Output: whether it is on standard error, and the text.
pub(crate) type Printed = Vec<(bool, String)>;

/// Returns an entry of [`Printed`] for the standard error.
pub(crate) const fn on_stderr(text: String) -> (bool, String) {
    (true, text)
}

/// A running script.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Process {
    shell: Shell,
    frames: Vec<Frame>,
    streams: StandardStreams,
    /// The standard inputs of the running commands, innermost last.
    inputs: Vec<InputBuffer>,
    /// Output that goes to a pipe or a substitution.
    captures: Vec<String>,
    printed: Printed,
    /// The recent output to all sinks, also to files and pipes. Too much of it ends the process.
    printed_bytes: usize,
    /// The current simulated time, and the number of steps at that time.
    now_ns: u64,
    steps: u32,
    /// When the last `sleep N &` ends.
    background_ns: u64,
    /// The exit code after a Ctrl-C.
    interrupted: Option<u8>,
    /// Whether the process is a single program, not a script: a shell that it starts replaces it.
    is_program: bool,
    /// Whether `exit` has ended the process.
    has_exited: bool,
    /// Whether the last program had invalid arguments or a missing file.
    is_mistaken: bool,
    /// The files that were named by relative path, if they are recorded.
    noted: Option<NotedFiles>,
    /// What the last step has run into.
    snag: Option<Snag>,
    /// What the process has used and not paid for yet.
    unpaid: Expense,
    /// What the budget had left before the current step.
    budget_left: Expense,
    /// Whether files or the clock were used, so that the same script may do something else later.
    depends_on: Reads,
    earlier_round: Option<Box<advance::LoopSnapshot>>,
    read_only: ReadOnlyPaths,
    is_on_machine: bool,
    /// The standard input, if that arrives while the process runs.
    stdin: Option<stdin::Stdin>,
}

/// The targets of the three standard streams.
#[derive(Clone, Debug, PartialEq, Eq)]
struct StandardStreams {
    /// An index into [`Process::inputs`]; none for the terminal.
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
    /// An index into [`Process::captures`].
    Capture(usize),
}

#[derive(Clone, Copy)]
enum OutputDescriptor {
    Stdout,
    Stderr,
}

/// The standard input of a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct InputBuffer {
    text: Arc<str>,
    read_bytes: usize,
}

impl InputBuffer {
    fn new(text: Arc<str>) -> Self {
        Self {
            text,
            read_bytes: 0,
        }
    }

    pub(super) fn unread(&self) -> &str {
        &self.text[self.read_bytes..]
    }

    pub(super) fn consume(&mut self, bytes: usize) {
        self.read_bytes += bytes;
    }
}

impl Process {
    /// Starts a script.
    pub fn new(script: Arc<Script>, shell: Shell) -> Self {
        Self::begin(Frame::list(script), shell)
    }

    /// Starts a program, given as its words.
    pub(crate) fn of_words(words: Vec<String>, shell: Shell) -> Self {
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

    /// A process with one frame to run, whose streams are those of the terminal.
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
            noted: None,
            snag: None,
            unpaid: Expense::default(),
            budget_left: Expense::default(),
            earlier_round: None,
            depends_on: Reads::default(),
            read_only: ReadOnlyPaths::default(),
            is_on_machine: false,
            stdin: None,
        }
    }

    /// Sets the standard input of the process.
    #[must_use]
    pub(crate) fn with_input(mut self, input: Option<Arc<str>>) -> Self {
        self.streams.input = None;
        if let Some(text) = input {
            self.inputs.push(InputBuffer::new(text));
            self.streams.input = Some(0);
        }
        self
    }

    /// The current state of the shell, with which the next line starts.
    pub fn shell(&self) -> &Shell {
        &self.shell
    }

    /// Whether the last program failed because of a mistake in the script: a syntax error, a
    /// missing file or an unknown option.
    pub(crate) fn is_mistaken(&self) -> bool {
        self.is_mistaken
    }

    /// Whether two processes have the same state, so that both behave the same from now on.
    pub fn is_like(&self, other: &Self) -> bool {
        let background_left_ns =
            |process: &Self| process.background_ns.saturating_sub(process.now_ns);
        self.frames == other.frames
            && self.shell == other.shell
            && self.streams == other.streams
            && self.inputs == other.inputs
            && self.captures == other.captures
            && background_left_ns(self) == background_left_ns(other)
    }

    /// The terminal output since the last call.
    pub fn take_printed(&mut self) -> Printed {
        self.printed_bytes = 0;
        std::mem::take(&mut self.printed)
    }

    /// Whether all output of the current program goes to the terminal.
    pub(crate) fn shows_output(&self) -> bool {
        self.streams.out == Sink::Out && self.streams.error == Sink::Error
    }

    /// Takes the output and the exit code of a program outside of the shell.
    pub fn resume(&mut self, files: &mut Files, stdout: &str, stderr: &str, code: u8) {
        self.print(files, OutputDescriptor::Stdout, stdout);
        self.print(files, OutputDescriptor::Stderr, stderr);
        self.shell.status = code;
        self.is_mistaken = false;
    }

    /// Ctrl-C ends the current program, and no other is called. The output that it has sent to a
    /// pipe still goes through the rest of the pipeline, as if that had run concurrently.
    pub fn interrupt(&mut self, code: u8) {
        self.frames
            .retain(|frame| matches!(frame, Frame::Pipe { .. } | Frame::Restore(_)));
        self.interrupted = Some(code);
    }

    /// Writes a text to the current target of a descriptor, and adds the cost to `unpaid`.
    fn print(&mut self, files: &mut Files, descriptor: OutputDescriptor, text: &str) {
        if text.is_empty() {
            return;
        }

        let sink = match descriptor {
            OutputDescriptor::Stdout => &self.streams.out,
            OutputDescriptor::Stderr => &self.streams.error,
        };
        self.printed_bytes += text.len();
        // Files and the terminal hold on to the text, so even a short one costs memory.
        self.unpaid.add(match sink {
            Sink::Null | Sink::Capture(_) => Expense::passing(text.len() as u64),
            Sink::File(_) | Sink::Out | Sink::Error => Expense::kept(text.len() as u64),
        });

        match sink {
            Sink::Null => {}
            Sink::Capture(index) => {
                if let Some(capture) = self.captures.get_mut(*index) {
                    capture.push_str(text);
                }
            }
            Sink::File(path) => {
                let expense = append_to_file(files, path, text);
                self.unpaid.add(expense);
            }
            Sink::Out | Sink::Error => {
                // Consecutive texts on the same stream make up one entry.
                let is_error = *sink == Sink::Error;
                match self.printed.last_mut() {
                    Some((was_error, last)) if *was_error == is_error => last.push_str(text),
                    _ => self.printed.push((is_error, text.to_owned())),
                }
            }
        }
    }

    /// Fails with a message.
    fn fail(&mut self, files: &mut Files, why: &str, code: u8) {
        self.is_mistaken = true;
        self.print(files, OutputDescriptor::Stderr, &format!("sh: {why}\n"));
        self.shell.status = code;
    }
}

/// Appends a text to a file. Returns the cost of copying its content and the table of all files.
fn append_to_file(files: &mut Files, path: &str, text: &str) -> Expense {
    let before = files.read(path).map_or("", |before| before);
    let content = format!("{before}{text}");
    let work = content.len() as u64 / COPY_SPEEDUP + files.count();
    files.write(path, content);
    Expense::work(work)
}

//! What a program of the shell works with: its options, its streams and the files.

use std::cell::RefCell;
use std::fmt::Write as _;
use std::sync::Arc;

use super::{ParsedOptions, ShellEffect};
use crate::base::budget::{Allowance, Expense};
use crate::shell::process::{InputBuffer, NotedFiles, note_read, note_sought};
use crate::shell::{Files, PathChange, Shell, Snag, absolute};

/// The environment of a program, and its results.
pub(in crate::shell) struct Io<'p> {
    pub(in crate::shell) name: &'p str,
    pub(in crate::shell) options: &'p ParsedOptions,
    /// The operands, without the options.
    pub(in crate::shell) arguments: &'p [String],
    pub(in crate::shell) input: Option<&'p mut InputBuffer>,
    pub(in crate::shell) input_arrival: InputArrival,
    pub(in crate::shell) input_use: InputUse,
    /// The paths that the program has used.
    pub(in crate::shell) paths: RefCell<Vec<String>>,
    pub(in crate::shell) snag: Option<Snag>,
    pub(in crate::shell) shell: &'p mut Shell,
    pub(in crate::shell) files: &'p mut Files,
    pub(in crate::shell) out: String,
    pub(in crate::shell) error: String,
    pub(in crate::shell) now_ns: u64,
    /// Whether the files are those of a machine, and not of a container.
    pub(in crate::shell) is_on_machine: bool,
    /// Whether the program fails because of its arguments.
    pub(in crate::shell) is_mistaken: bool,
    pub(in crate::shell) noted: &'p mut Option<NotedFiles>,
    /// What the program may use. Once that is spent, its results do not count, so a loop can simply
    /// end.
    pub(in crate::shell) allowance: &'p Allowance,
    pub(in crate::shell) read_bytes: usize,
    /// What the shell does after the program.
    pub(in crate::shell) effect: Option<ShellEffect>,
}

/// When the standard input of a program arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::shell) enum InputArrival {
    /// All input is there from the start, as that from a file or a pipe is.
    Upfront,
    /// The input arrives while the process runs, and more can come.
    Ongoing,
    /// The input has arrived while the process ran, and is closed now.
    Ended,
}

/// How much of its standard input a program has needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::shell) enum InputUse {
    /// No more than there is.
    Enough,
    /// All of the input, which has ended.
    ToEnd,
    /// More than has arrived, so its results do not count.
    Starved,
    /// The program has passed on what has arrived, and waits for more.
    Streams,
}

impl InputUse {
    /// Whether the program has to run again once more input has arrived.
    pub(in crate::shell) fn waits_for_more(self) -> bool {
        matches!(self, Self::Starved | Self::Streams)
    }
}

impl Io<'_> {
    /// Reports arguments that the real program may understand. Returns the exit code.
    pub(in crate::shell) fn fail_unsupported(&mut self, why: impl AsRef<str>) -> u8 {
        self.snag = Some(Snag::Unsupported(format!(
            "{}: {}",
            self.name,
            why.as_ref()
        )));
        self.fail_usage(why)
    }

    /// Reports arguments that the real program refuses too. Returns the exit code.
    pub(super) fn fail_usage(&mut self, why: impl AsRef<str>) -> u8 {
        self.complain(why);
        self.is_mistaken = true;
        2
    }

    /// Prints an error after the name of the program. Returns the exit code.
    pub(super) fn complain(&mut self, why: impl AsRef<str>) -> u8 {
        let _ = writeln!(self.error, "{}: {}", self.name, why.as_ref());
        1
    }

    /// Whether the program has run into something that is not simulated, such as a write to a
    /// system file.
    pub(in crate::shell) fn has_met_unsupported(&self) -> bool {
        matches!(self.snag, Some(Snag::Unsupported(_)))
    }

    /// Makes a path absolute, pays for it, and records that the program has used it.
    pub(super) fn path(&self, name: &str) -> String {
        let path = absolute(&self.shell.directory, name);
        if path != "/dev/null" && self.allowance.can_continue() {
            self.paths.borrow_mut().push(path.clone());
        }
        self.allowance.spend(Expense::passing(path.len() as u64));
        path
    }

    /// Whether a loop may go on, with the output so far.
    pub(super) fn has_room_for_output(&self) -> bool {
        self.allowance.fits(self.out.len())
    }

    /// Pays for going through all files, or for changing one, which may copy their list. False if
    /// it cannot.
    pub(super) fn pay_for_file_table(&self) -> bool {
        self.allowance.spend(Expense::work(4 * self.files.count())) && self.has_room_for_output()
    }

    /// Whether a change is simulated. If not, the program says so and fails.
    pub(super) fn allow_or_report(&mut self, change: PathChange, path: &str) -> bool {
        if self.is_on_machine
            && let Err(why) = change.check(path)
        {
            self.fail_unsupported(why);
            return false;
        }
        true
    }

    /// Writes a file, if that is simulated and it can pay.
    pub(super) fn write_file(&mut self, path: &str, content: impl Into<Arc<str>>) {
        /// The overhead of an entry in the list of files.
        const ENTRY_BYTES: usize = 64;

        if !self.allow_or_report(PathChange::Write, path) {
            return;
        }

        let content = content.into();
        let new_bytes = ENTRY_BYTES + path.len() + content.len();
        let old_bytes = self
            .files
            .read(path)
            .map_or(0, |old| ENTRY_BYTES + path.len() + old.len());
        self.allowance
            .spend(Expense::memory(new_bytes.saturating_sub(old_bytes) as u64));

        if self.allowance.spend(Expense::work(new_bytes as u64)) {
            self.files.write(path, content);
        }
    }

    /// Pays for a text that it reads, which programs split into lines and words. False if it
    /// cannot.
    fn pay_for_reading(&mut self, text: &str) -> bool {
        /// The overhead of a word in a list.
        const WORD_BYTES: usize = 32;

        self.read_bytes = self.read_bytes.saturating_add(text.len());
        if !self.allowance.fits(self.read_bytes) {
            return false;
        }

        let words = text.bytes().filter(u8::is_ascii_whitespace).count();
        self.allowance
            .spend(Expense::work((text.len() + words * WORD_BYTES) as u64))
    }

    /// Notes that it looks for a file, or for a folder if the name ends with a slash.
    pub(super) fn note_file_lookup(&mut self, name: &str) {
        note_sought(self.noted, &self.shell.directory, name);
    }

    /// The first path that it has used and that does not exist.
    pub(in crate::shell) fn missing_path(&self) -> Option<String> {
        self.paths
            .borrow()
            .iter()
            .find(|path| !self.files.exists(path))
            .cloned()
    }

    /// Like [`Self::missing_path`], but an empty directory counts as missing too. A bind mount of
    /// an unknown file looks like one.
    pub(in crate::shell) fn missing_file(&self) -> Option<String> {
        let is_empty_directory = |path: &&String| self.files.is_empty_directory(path);
        self.missing_path()
            .or_else(|| self.paths.borrow().iter().find(is_empty_directory).cloned())
    }

    /// Reads a file that is to be run.
    pub(super) fn read_script(&mut self, name: &str) -> Option<Arc<str>> {
        let text = self.read_file(name);
        self.snag = self.missing_file().map(Snag::MissingScript);
        text
    }

    /// The rest of the input.
    pub(super) fn read_input(&mut self) -> String {
        if self.input_arrival == InputArrival::Ongoing {
            self.input_use = InputUse::Starved;
            return String::new();
        }
        self.stream_input()
    }

    /// The input that has arrived. The program runs again when there is more.
    pub(super) fn stream_input(&mut self) -> String {
        self.input_use = if self.input_arrival == InputArrival::Ongoing {
            InputUse::Streams
        } else {
            InputUse::ToEnd
        };

        let Some(input) = self.input.as_deref_mut() else {
            return String::new();
        };
        let text = input.unread().to_owned();
        input.consume(text.len());
        if self.pay_for_reading(&text) {
            text
        } else {
            String::new()
        }
    }

    /// The next line of the input, with its end.
    pub(super) fn read_line(&mut self) -> Option<String> {
        let input = self.input.as_deref_mut()?;
        if self.input_arrival == InputArrival::Ongoing && !input.unread().contains('\n') {
            self.input_use = InputUse::Starved;
            return None;
        }

        let line = input.unread().split_inclusive('\n').next()?.to_owned();
        input.consume(line.len());
        self.allowance.spend(Expense::passing(line.len() as u64));
        Some(line)
    }

    /// Reads a file; `-` is the input. Reports an error if there is none.
    pub(super) fn read_file(&mut self, name: &str) -> Option<Arc<str>> {
        if matches!(name, "-" | "/dev/stdin") {
            return Some(self.read_input().into());
        }
        let path = self.path(name);
        if path == "/dev/null" {
            return Some("".into());
        }

        note_read(self.noted, &self.shell.directory, name);
        if let Some(content) = self.files.read(&path).cloned() {
            return self.pay_for_reading(&content).then_some(content);
        }

        let why = if self.files.is_directory(&path) {
            "Is a directory"
        } else {
            "No such file or directory"
        };
        self.complain(format!("{name}: {why}"));
        self.is_mistaken = true;
        None
    }

    /// Reads the files of the operands, or the input without operands. The exit code is 1 if a file
    /// is missing.
    pub(super) fn read_files(&mut self, names: &[String]) -> (Vec<(String, Arc<str>)>, u8) {
        if names.is_empty() {
            return (vec![("-".to_owned(), self.read_input().into())], 0);
        }

        let mut texts = Vec::new();
        let mut code = 0;
        for name in names {
            match self.read_file(name) {
                Some(text) => texts.push((name.clone(), text)),
                None => code = 1,
            }
        }
        (texts, code)
    }

    /// Like [`Self::read_files`], but joins the files to one text.
    pub(super) fn read_joined(&mut self, names: &[String]) -> (String, u8) {
        let (texts, code) = self.read_files(names);
        (texts.iter().map(|(_, text)| &**text).collect(), code)
    }
}

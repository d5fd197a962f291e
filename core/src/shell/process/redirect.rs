//! Redirections.

use std::sync::Arc;

use super::{Process, Sink, Snag, note_read};
use crate::base::budget::Expense;
use crate::shell::syntax::{Redirection, Target};
use crate::shell::{Files, PathChange, absolute};

impl Process {
    /// Applies a redirection with its expanded operand. The error is the shell's message.
    pub(super) fn redirect(
        &mut self,
        redirection: &Redirection,
        operand: String,
        files: &mut Files,
    ) -> Result<(), String> {
        let path = absolute(&self.shell.directory, &operand);
        let is_socket = path.starts_with("/dev/tcp/") || path.starts_with("/dev/udp/");
        // The operand of a here-document is its text, even if that looks like a path.
        if is_socket && !matches!(redirection.target, Target::Text(_)) {
            return Err(self.not_simulated(&path));
        }

        let sink = match &redirection.target {
            Target::Text(_) => {
                self.read_from(operand.into());
                return Ok(());
            }
            Target::Read(_) => {
                let content = self.open_for_reading(&operand, path, files)?;
                self.read_from(content);
                return Ok(());
            }
            target @ (Target::Write(_) | Target::Append(_)) => {
                let truncates = matches!(target, Target::Write(_));
                self.open_for_writing(&operand, &path, truncates, files)?
            }
            // `>&1` and `>&2` lead to wherever that descriptor leads now.
            Target::Copy(1) => self.streams.out.clone(),
            Target::Copy(2) => self.streams.error.clone(),
            Target::Copy(_) => return Err(self.not_simulated("`>&0`")),
        };

        match redirection.descriptor {
            1 => self.streams.out = sink,
            2 => self.streams.error = sink,
            _ => return Err(self.not_simulated("writing to descriptor 0")),
        }
        Ok(())
    }

    fn open_for_reading(
        &mut self,
        name: &str,
        path: String,
        files: &Files,
    ) -> Result<Arc<str>, String> {
        if path == "/dev/null" {
            return Ok("".into());
        }

        note_read(&mut self.noted, &self.shell.directory, name);
        self.depends_on.files = true;
        let content = files.read(&path).map(Arc::clone);
        self.snag = content.is_none().then_some(Snag::MissingFile(path));
        content.ok_or_else(|| format!("{name}: No such file or directory"))
    }

    /// Opens the target of `>` or `>>`: creates a missing file, and with `truncates` empties an
    /// existing one. `name` is the operand as it was typed, for messages; `path` is absolute.
    fn open_for_writing(
        &mut self,
        name: &str,
        path: &str,
        truncates: bool,
        files: &mut Files,
    ) -> Result<Sink, String> {
        match path {
            "/dev/null" => return Ok(Sink::Null),
            "/dev/stdout" => return Ok(self.streams.out.clone()),
            "/dev/stderr" => return Ok(self.streams.error.clone()),
            // The streams of a container's main process, which bypass the current redirections.
            "/proc/1/fd/1" => return Ok(Sink::Out),
            "/proc/1/fd/2" => return Ok(Sink::Error),
            _ => {}
        }

        if files.is_directory(path) {
            return Err(format!("{name}: Is a directory"));
        }
        if self.read_only.covers(path) {
            return Err(format!("can't create {name}: Read-only file system"));
        }
        // A write to a system file would reconfigure a real machine, which is not simulated.
        if self.is_on_machine
            && let Err(why) = PathChange::Write.check(path)
        {
            self.snag = Some(Snag::Unsupported(why.clone()));
            return Err(why);
        }

        self.depends_on.files = true;
        // A write may copy the table of all files.
        self.unpaid.add(Expense::work(files.count()));
        if truncates || files.read(path).is_none() {
            files.write(path, "");
        }
        Ok(Sink::File(path.into()))
    }

    /// Records the snag for a missing feature, and returns its message.
    fn not_simulated(&mut self, what: &str) -> String {
        let why = format!("{what} is not simulated");
        self.snag = Some(Snag::Unsupported(why.clone()));
        why
    }
}

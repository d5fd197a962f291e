//! Standard input that arrives while a process runs.
//!
//! A program that needs more than has arrived runs again later. `read` needs a line, a shell a
//! complete command, and `cat` passes on what there is. All others need the end of the input.

use std::sync::Arc;

use super::{Frame, Process, Snag};
use crate::shell::parse::parse_script;
use crate::shell::{Files, INTERRUPTED};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Stdin {
    pub(super) is_open: bool,
    pub(super) is_terminal: bool,
}

impl Process {
    /// Gives it a standard input that [`Self::send_input`] writes to.
    pub(crate) fn with_open_input(mut self, is_terminal: bool) -> Self {
        self.stdin = Some(Stdin {
            is_open: true,
            is_terminal,
        });
        self.with_input(Some("".into()))
    }

    /// Appends to its standard input, and may close it.
    pub(crate) fn send_input(&mut self, text: &str, closes: bool) {
        if let (Some(stdin), Some((input, from))) = (&mut self.stdin, self.inputs.first_mut()) {
            (*input, *from) = ([&input[*from..], text].concat().into(), 0);
            stdin.is_open &= !closes;
        }
    }

    /// How much of its standard input it has not read yet.
    pub(crate) fn unread_bytes(&self) -> usize {
        let first = self.inputs.first();
        first.map_or(0, |(input, from)| input.len() - from)
    }

    /// Whether it is a shell that reads commands as they arrive.
    pub(crate) fn is_interactive(&self) -> bool {
        self.frames
            .iter()
            .any(|frame| matches!(frame, Frame::Prompt(_)))
    }

    /// Ctrl-C at a terminal: an interactive shell drops its current command, anything else ends.
    pub(crate) fn cancel_command(&mut self) {
        while let Some(frame) = self.frames.pop() {
            match frame {
                Frame::Restore(before) => self.restore(*before),
                Frame::Prompt(_) => {
                    self.frames.push(Frame::Prompt(false));
                    break;
                }
                _ => {}
            }
        }
        if let Some((input, from)) = self.inputs.first_mut() {
            *from = input.len();
        }
        self.shell.status = INTERRUPTED;
    }

    /// The state of the current program's input, if that is the one of the process.
    pub(super) fn own_stdin(&self) -> Option<Stdin> {
        self.stdin.filter(|_| self.streams.input == Some(0))
    }

    /// Runs the next command that has arrived completely.
    pub(super) fn read_command(&mut self, has_prompted: bool, files: &mut Files) {
        let (Some(stdin), Some((input, from))) = (self.stdin, self.inputs.first().cloned()) else {
            return;
        };
        if stdin.is_terminal && !has_prompted {
            self.print(files, false, &format!("{} # ", self.shell.directory));
        }
        let mut end = from;
        for line in input[from..].split_inclusive('\n') {
            end += line.len();
            let has_more = stdin.is_open || end < input.len();
            let parsed = parse_script(&input[from..end]);
            let is_incomplete = !line.ends_with('\n')
                || line.ends_with("\\\n")
                || parsed.as_ref().is_err_and(|it| it.error.is_incomplete);
            if is_incomplete && has_more {
                continue;
            }
            self.inputs[0].1 = end;
            self.frames.push(Frame::Prompt(false));
            return match parsed {
                Ok(script) => self.frames.push(Frame::List(Arc::new(script), 0)),
                Err(error) => self.refuse_script(files, error),
            };
        }
        if stdin.is_open {
            self.frames.push(Frame::Prompt(true));
            self.snag = Some(Snag::Input);
        }
    }
}

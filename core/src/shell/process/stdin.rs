//! Standard input that arrives while a process runs.
//!
//! A program that needs more than has arrived runs again later. `read` needs a line, a shell a
//! complete command, and `cat` passes on what there is. All others need the end of the input.

use std::sync::Arc;

use super::{Frame, InputBuffer, OutputDescriptor, Process, Snag};
use crate::base::classified::Classified;
use crate::shell::parse::{ends_with_continuation, parse_script};
use crate::shell::syntax::Script;
use crate::shell::{Files, INTERRUPTED, SyntaxError};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Stdin {
    pub(super) is_open: bool,
    pub(super) is_terminal: bool,
}

/// A command that an interactive shell has received completely.
struct ArrivedCommand {
    length_bytes: usize,
    script: Result<Script, Classified<SyntaxError>>,
}

impl Stdin {
    /// Takes lines of `unread` until they make up a command, or no more can come.
    fn first_command(self, unread: &str) -> Option<ArrivedCommand> {
        let mut length_bytes = 0;
        for line in unread.split_inclusive('\n') {
            length_bytes += line.len();
            let text = &unread[..length_bytes];
            let script = parse_script(text);

            let has_more = self.is_open || length_bytes < unread.len();
            let is_incomplete = !line.ends_with('\n')
                || script.as_ref().is_err_and(|it| it.error.is_incomplete)
                || ends_with_continuation(text);
            if !is_incomplete || !has_more {
                return Some(ArrivedCommand {
                    length_bytes,
                    script,
                });
            }
        }
        None
    }
}

impl Process {
    /// Gives the process a standard input that [`Self::send_input`] writes to.
    pub(crate) fn with_open_input(mut self, is_terminal: bool) -> Self {
        self.stdin = Some(Stdin {
            is_open: true,
            is_terminal,
        });
        self.with_input(Some("".into()))
    }

    /// Appends to the standard input, and may close it.
    pub(crate) fn send_input(&mut self, text: &str, closes: bool) {
        if let Some(stdin) = &mut self.stdin
            && let Some(input) = self.inputs.first_mut()
        {
            *input = InputBuffer::new([input.unread(), text].concat().into());
            stdin.is_open &= !closes;
        }
    }

    /// Appends to the standard input, and leaves it open.
    pub(crate) fn append_input(&mut self, text: &str) {
        self.send_input(text, false);
    }

    pub(crate) fn end_input(&mut self) {
        self.send_input("", true);
    }

    /// How much of its standard input the process has not read yet.
    pub(crate) fn unread_bytes(&self) -> usize {
        self.inputs.first().map_or(0, |input| input.unread().len())
    }

    /// Whether the process is a shell that reads commands as they arrive.
    pub(crate) fn is_interactive(&self) -> bool {
        self.frames
            .iter()
            .any(|frame| matches!(frame, Frame::Prompt { .. }))
    }

    /// Ctrl-C at a terminal: an interactive shell drops its current command, anything else ends.
    pub(crate) fn cancel_command(&mut self) {
        while let Some(frame) = self.frames.pop() {
            match frame {
                Frame::Restore(saved) => self.restore(*saved),
                Frame::Prompt { .. } => {
                    self.frames.push(Frame::Prompt {
                        has_prompted: false,
                    });
                    break;
                }
                _ => {}
            }
        }

        if let Some(input) = self.inputs.first_mut() {
            input.consume(input.unread().len());
        }
        self.shell.status = INTERRUPTED;
    }

    /// The state of the current program's input, if that is the one of the process.
    pub(super) fn live_input(&self) -> Option<Stdin> {
        if self.streams.input == Some(0) {
            self.stdin
        } else {
            None
        }
    }

    /// Prompts at a terminal, and starts the next command or waits for the rest of it.
    pub(super) fn read_command(&mut self, has_prompted: bool, files: &mut Files) {
        let (Some(stdin), Some(input)) = (self.stdin, self.inputs.first().cloned()) else {
            return;
        };
        if stdin.is_terminal && !has_prompted {
            let prompt = format!("{} # ", self.shell.directory);
            self.print(files, OutputDescriptor::Stdout, &prompt);
        }

        let Some(command) = stdin.first_command(input.unread()) else {
            // At the end of the input no prompt follows, and so the shell ends.
            if stdin.is_open {
                self.frames.push(Frame::Prompt { has_prompted: true });
                self.snag = Some(Snag::Input);
            }
            return;
        };

        self.inputs[0].consume(command.length_bytes);
        self.frames.push(Frame::Prompt {
            has_prompted: false,
        });
        match command.script {
            Ok(script) => self.frames.push(Frame::list(Arc::new(script))),
            Err(error) => self.refuse_script(files, error),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_backslash_that_escapes_the_newline_continues_a_line() {
        let stdin = Stdin {
            is_open: true,
            is_terminal: false,
        };

        for (line, continues) in [
            ("echo a", false),
            (r"echo a # C:\", false),
            (r"echo a#\", true),
            (r"echo a \", true),
            ("echo a \\\r", true),
            (r"echo a\", true),
            (r"echo a\\", false),
            (r"echo a\\\", true),
            (r"echo 'a\\", true),
        ] {
            let command = stdin.first_command(&format!("{line}\n"));
            assert_eq!(command.is_none(), continues, "{line}");
        }
    }
}

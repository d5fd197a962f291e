//! What a line, a script or a program has printed.

use crate::docker::cli::CommandOutput;
use crate::run::simulation::Simulation;
use crate::shell::Printed;
use crate::state::context::RecordKind;

/// The result of a line that a machine has run, read from the trace.
#[derive(Clone, Debug, Default)]
pub(crate) struct LineOutput {
    pub(crate) stdout: String,
    pub(crate) stderr: String,
    /// Both streams, in order of output.
    pub(crate) shown: String,
    /// Why the line was interrupted, if it was.
    pub(crate) note: String,
    /// Whether the line was interrupted because it would never have returned.
    pub(crate) is_stuck: bool,
    pub(crate) exit_code: u8,
}

impl LineOutput {
    /// Adds what a process has printed since a record, and its exit code.
    pub(super) fn read(&mut self, run: &Simulation, process: u32, first: usize) {
        let (records, first) = run.records_from(first);
        for record in &records[first..] {
            match &record.what {
                RecordKind::Output {
                    process: source,
                    is_error,
                    text,
                } if *source == process => {
                    let stream = if *is_error {
                        &mut self.stderr
                    } else {
                        &mut self.stdout
                    };
                    stream.push_str(text);
                    self.shown.push_str(text);
                }
                RecordKind::Exit {
                    process: source,
                    code,
                } if *source == process => {
                    self.exit_code = u8::try_from(*code).unwrap_or(1);
                }
                _ => {}
            }
        }
    }

    /// Removes a beginning that the terminal has shown.
    pub(super) fn leave_out(&mut self, shown: &Self) {
        if shown.shown.is_empty() {
            return;
        }
        remove_prefix(&mut self.stdout, &shown.stdout);
        remove_prefix(&mut self.stderr, &shown.stderr);
        self.shown = format!("{}{}", self.stdout, self.stderr);
    }
}

fn remove_prefix(text: &mut String, prefix: &str) {
    if text.starts_with(prefix) {
        text.drain(..prefix.len());
    }
}

/// The result of a line as a terminal shows it.
#[derive(Debug, Default)]
pub(super) struct LineReply {
    pub(super) text: String,
    pub(super) exit_code: u8,
}

impl LineReply {
    pub(super) fn refused(why: String) -> Self {
        Self {
            text: why + "\n",
            exit_code: 1,
        }
    }
}

/// The result of a script that the console has run.
#[derive(Debug)]
pub(super) struct ScriptOutcome {
    pub(super) printed: Printed,
    pub(super) exit_code: u8,
}

impl From<ScriptOutcome> for LineReply {
    fn from(outcome: ScriptOutcome) -> Self {
        Self {
            text: outcome.printed.into_iter().map(|(_, text)| text).collect(),
            exit_code: outcome.exit_code,
        }
    }
}

/// The result of one program of a script.
#[derive(Debug, Default)]
pub(super) struct CallOutcome {
    pub(super) output: CommandOutput,
    /// Why the program was interrupted. Empty if it was not.
    pub(super) note: String,
}

impl CallOutcome {
    /// The result of a program that succeeds.
    pub(super) fn printed(text: String) -> Self {
        CommandOutput::printed(text).into()
    }
}

impl From<CommandOutput> for CallOutcome {
    fn from(output: CommandOutput) -> Self {
        Self {
            output,
            note: String::new(),
        }
    }
}

impl From<ScriptOutcome> for CallOutcome {
    fn from(outcome: ScriptOutcome) -> Self {
        let mut output = CommandOutput::default().with_exit_code(outcome.exit_code);
        for (is_error, text) in outcome.printed {
            output.push(is_error, &text);
        }
        output.into()
    }
}

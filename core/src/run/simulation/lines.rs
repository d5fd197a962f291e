//! Steps that failed: commands, with the reason and whether the scenario expected it, and faults
//! that had no effect.

use std::sync::Arc;

use serde::Serialize;

use crate::base::collections::{BTreeMap, FlatSet};
use crate::base::time::SimTime;
use crate::docker::cli::{CommandOutput, Failure};
use crate::run::scenario::Step;

/// A command that failed unexpectedly, or that succeeded although its step has `fails: true`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct FailedLine {
    /// The line of the step in the scenario file. Absent for a command typed interactively.
    pub line: Option<u32>,
    /// The column in that line.
    pub column: Option<u32>,
    /// When the command was run.
    pub at_ns: SimTime,
    /// The machine that it ran on.
    pub on: String,
    /// The command.
    pub command: String,
    /// Its exit code; absent if it is still running.
    pub exit_code: Option<u8>,
    /// Why it failed. Absent if it should have failed but did not.
    pub failure: Option<Failure>,
    /// The error in one line.
    pub error: String,
    /// Its standard error output.
    pub message: String,
    /// A suggested correction, if one is known.
    pub hint: Option<String>,
    /// Files that the command reads and that do not exist.
    pub missing_files: Vec<String>,
}

/// A fault that had no effect, such as a crash of a node that is already off.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct IdleFault {
    /// The line of the step in the scenario file. Absent for a fault injected interactively.
    pub line: Option<u32>,
    /// When it was injected.
    pub at_ns: SimTime,
    /// Why it had no effect.
    pub why: String,
}

/// A command that is still running.
#[derive(Clone, Debug)]
struct RunningLine {
    at: SimTime,
    on: String,
    command: String,
    /// The position of its step in the file: line and column.
    place: Option<(u32, u32)>,
    is_to_fail: bool,
}

/// The commands of a run that are still running or have failed, and faults that had no effect.
#[derive(Clone, Debug, Default)]
pub(super) struct Lines {
    open: BTreeMap<u32, RunningLine>,
    failed: Vec<Arc<FailedLine>>,
    idle_faults: Vec<IdleFault>,
    /// A command whose whole output is wanted, with that output.
    asked: Option<(u32, Option<CommandOutput>)>,
    /// The last command that is no step, and the programs that it has called in vain.
    typed: Option<(u32, FlatSet<String>)>,
}

impl Lines {
    /// Starts a command, from a step or interactive.
    pub(super) fn begin(
        &mut self,
        process: u32,
        at: SimTime,
        (on, command): (&str, &str),
        step: Option<&Step>,
    ) {
        let open = RunningLine {
            at,
            on: on.to_owned(),
            command: command.to_owned(),
            place: step.map(|step| (step.span.line, step.span.column)),
            is_to_fail: step.is_some_and(|step| step.fails),
        };
        self.open.insert(process, open);
        if step.is_none() {
            self.typed = Some((process, FlatSet::new()));
        }
    }

    /// Notes that a command has called a program that its machine does not have.
    pub(super) fn note_unknown_program(&mut self, process: u32, name: &str) {
        if let Some((_, names)) = self.typed.as_mut().filter(|(typed, _)| *typed == process) {
            names.insert(name.to_owned());
        }
    }

    /// Those programs, of the last typed command.
    pub(super) fn unknown_programs(&self) -> impl Iterator<Item = &str> {
        self.typed
            .iter()
            .flat_map(|(_, names)| names)
            .map(String::as_str)
    }

    /// Stops tracking a command after Ctrl-C: its exit code is not a failure.
    pub(super) fn interrupt(&mut self, process: u32) {
        self.open.remove(&process);
    }

    /// Whether the whole output of a command is kept.
    pub(super) fn is_asked(&self, process: u32) -> bool {
        self.asked
            .as_ref()
            .is_some_and(|(asked, _)| *asked == process)
    }

    /// Keeps the whole output of a command.
    pub(super) fn ask(&mut self, process: u32) {
        self.asked = Some((process, None));
    }

    /// The kept output, once the command has ended.
    pub(super) fn answer(&mut self) -> Option<CommandOutput> {
        self.asked.take().and_then(|(_, answer)| answer)
    }

    /// Ends a command. `missing_files` are the files that it tried to read and that do not exist.
    pub(super) fn end(
        &mut self,
        process: u32,
        outcome: &CommandOutput,
        missing_files: Vec<String>,
    ) {
        if let Some((_, answer)) = self.asked.as_mut().filter(|(asked, _)| *asked == process) {
            *answer = Some(outcome.clone());
        }
        let Some(open) = self.open.remove(&process) else {
            return;
        };
        let has_failed = outcome.exit_code != 0;
        if has_failed == open.is_to_fail {
            return;
        }
        let exit_code = Some(outcome.exit_code);
        let failed = if has_failed {
            let printed = outcome.stderr.lines().next();
            let error = match (outcome.error.as_str(), printed) {
                ("", Some(printed)) => printed.to_owned(),
                ("", None) => format!("exit code {}", outcome.exit_code),
                (error, _) => error.to_owned(),
            };
            let failure = Some(outcome.failure);
            FailedLine {
                missing_files,
                message: outcome.stderr.trim_end().to_owned(),
                hint: outcome.hint.clone(),
                ..open.failed(exit_code, failure, error)
            }
        } else {
            let error = "it succeeded, but `fails: true` expects a failure".to_owned();
            open.failed(exit_code, None, error)
        };
        self.failed.push(Arc::new(failed));
    }

    /// Records a fault without effect.
    pub(super) fn note_idle_fault(&mut self, at_ns: SimTime, step: Option<&Step>, why: &str) {
        self.idle_faults.push(IdleFault {
            line: step.map(|step| step.span.line),
            at_ns,
            why: why.to_owned(),
        });
    }

    /// The faults without effect, in order of time.
    pub(super) fn idle_faults(&self) -> &[IdleFault] {
        &self.idle_faults
    }

    /// The failed commands, in the order in which they ended.
    pub(super) fn failed(&self) -> &[Arc<FailedLine>] {
        &self.failed
    }

    /// Commands that should fail but are still running.
    pub(super) fn overdue(&self) -> impl Iterator<Item = FailedLine> {
        let open = self.open.values().filter(|open| open.is_to_fail);
        open.map(|open| {
            let error = "it is still running, but `fails: true` expects a failure".to_owned();
            open.clone().failed(None, None, error)
        })
    }
}

impl RunningLine {
    fn failed(self, exit_code: Option<u8>, failure: Option<Failure>, error: String) -> FailedLine {
        let (line, column) = self.place.unzip();
        FailedLine {
            line,
            column,
            at_ns: self.at,
            on: self.on,
            command: self.command,
            exit_code,
            failure,
            error,
            message: String::new(),
            hint: None,
            missing_files: Vec::new(),
        }
    }
}

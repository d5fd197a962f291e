//! Steps that failed: commands, with the reason and whether the scenario expected it, and faults
//! that had no effect.

use std::sync::Arc;

use serde::Serialize;

use crate::base::collections::FlatMap;
use crate::base::mask::ValueMask;
use crate::base::time::SimTime;
use crate::docker::cli::{CommandOutput, Failure};
use crate::run::scenario::Step;
use crate::swarm::cause_log::StepOrigin;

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
    /// The machine that it ran on. For the command of a container, its service or its name.
    pub on: String,
    /// The command; empty for that of a container.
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
    /// The worst failure of a program so far that the exit code of the command may not show.
    flaw: Option<Arc<CommandOutput>>,
}

/// The commands of a run that are still running or have failed, and faults that had no effect.
#[derive(Clone, Debug, Default)]
pub(super) struct Lines {
    open: FlatMap<u32, RunningLine>,
    failed: Vec<Arc<FailedLine>>,
    idle_faults: Vec<IdleFault>,
    /// A command whose whole output is wanted, with that output.
    asked: Option<(u32, Option<CommandOutput>)>,
    /// Whether typed commands count as steps of the scenario, as those of a page do.
    pub(super) are_all_steps: bool,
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
            flaw: None,
            is_to_fail: step.is_some_and(|step| step.fails),
        };
        self.open.insert(process, open);
    }

    /// Stops tracking a command after Ctrl-C: its exit code is not a failure.
    pub(super) fn interrupt(&mut self, process: u32) {
        let open = self.open.remove(&process);
        self.failed.extend(
            open.and_then(|open| open.line_with_program_failure())
                .map(Arc::new),
        );
    }

    /// Notes that a program of a command has failed. The refusals that a user sees while typing do
    /// not count.
    pub(super) fn note_program_failure(&mut self, process: u32, flaw: CommandOutput) {
        let is_asked = self.is_asked(process);
        if let Some(open) = self.open.get_mut(&process)
            && (flaw.failure > Failure::Refused || open.place.is_some() || is_asked)
            && open
                .flaw
                .as_ref()
                .is_none_or(|known| flaw.failure > known.failure)
        {
            open.flaw = Some(Arc::new(flaw));
        }
    }

    /// Returns where a running command comes from, and its text.
    pub(super) fn origin(&self, process: u32) -> Option<(StepOrigin, &str)> {
        let open = self.open.get(&process)?;
        let line = open.place.map_or(0, |(line, _)| line);
        Some((StepOrigin { at: open.at, line }, &open.command))
    }

    /// Whether a running command is a step of the scenario.
    pub(super) fn is_step(&self, process: u32) -> bool {
        self.are_all_steps || self.open.get(&process).is_some_and(|it| it.place.is_some())
    }

    /// That failure, of the command whose output is kept.
    pub(super) fn captured_program_failure(&self) -> Option<Arc<CommandOutput>> {
        self.open.get(&self.asked.as_ref()?.0)?.flaw.clone()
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
        self.asked.as_mut()?.1.take()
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
            return;
        }
        let Some(open) = self.open.remove(&process) else {
            return;
        };
        let flaw = open
            .flaw
            .clone()
            .filter(|flaw| outcome.exit_code == 0 || flaw.failure > outcome.failure);
        let outcome = flaw.as_deref().unwrap_or(outcome);
        let has_failed = outcome.exit_code != 0;
        if has_failed == open.is_to_fail && !is_unanswered(outcome) {
            return;
        }
        let exit_code = Some(outcome.exit_code);
        let failed = if has_failed {
            FailedLine {
                missing_files,
                ..open.failed_with(outcome)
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

    /// Commands that are still running, and should fail or have made a mistake.
    pub(super) fn overdue(&self) -> impl Iterator<Item = FailedLine> {
        self.open.values().filter_map(|open| {
            let error = || "it is still running, but `fails: true` expects a failure".to_owned();
            open.line_with_program_failure().or_else(|| {
                (open.is_to_fail && open.flaw.is_none())
                    .then(|| open.clone().failed(None, None, error()))
            })
        })
    }
}

impl FailedLine {
    /// Returns it for a report.
    pub(crate) fn masked(&self, mask: &ValueMask) -> Self {
        let mut shown = self.clone();
        // Without a failure, the error is a remark of the simulator.
        let error = self.failure.map(|_| &mut shown.error);
        let texts = [&mut shown.command, &mut shown.message]
            .into_iter()
            .chain(error);
        for text in texts.chain(&mut shown.hint).chain(&mut shown.missing_files) {
            mask.edit(text);
        }
        shown
    }
}

/// Whether it has failed only in the simulator. No step can expect that: a real swarm may well take
/// the command.
fn is_unanswered(outcome: &CommandOutput) -> bool {
    outcome.exit_code != 0 && outcome.failure == Failure::NotSimulated
}

impl RunningLine {
    fn line_with_program_failure(&self) -> Option<FailedLine> {
        let flaw = self.flaw.as_ref();
        let flaw = flaw.filter(|it| !self.is_to_fail || is_unanswered(it))?;
        Some(self.clone().failed_with(flaw))
    }

    fn failed_with(self, outcome: &CommandOutput) -> FailedLine {
        let printed = outcome.stderr.lines().next();
        let mut error = match (outcome.error.as_str(), printed) {
            ("", Some(printed)) => printed.to_owned(),
            ("", None) => format!("exit code {}", outcome.exit_code),
            (error, _) => error.to_owned(),
        };
        // Docker's errors about the values of a stack file begin with a heading, which says nothing
        // without the next line.
        if error.ends_with(':')
            && let Some((_, rest)) = outcome.stderr.split_once(&error)
            && let Some(next) = rest.lines().map(str::trim).find(|it| !it.is_empty())
        {
            error = format!("{error} {next}");
        }
        let failure = Some(outcome.failure);
        FailedLine {
            message: outcome.stderr.trim_end().to_owned(),
            hint: outcome.hint.clone(),
            ..self.failed(Some(outcome.exit_code), failure, error)
        }
    }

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

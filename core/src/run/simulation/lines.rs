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
    /// The command's exit code; absent if it is still running.
    pub exit_code: Option<u8>,
    /// Why it failed. Absent if it should have failed but did not.
    pub failure: Option<Failure>,
    /// The error in one line.
    pub error: String,
    /// The command's standard error output.
    pub message: String,
    /// A suggested correction, if one is known.
    pub hint: Option<String>,
    /// Files that the command reads and that do not exist.
    pub missing_files: Vec<String>,
    #[serde(skip)]
    pub(crate) subject: StepSubject,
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
    #[serde(skip)]
    pub(crate) subject: StepSubject,
}

/// Whether the node or the service exists that a step without effect is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StepSubject {
    /// The step has failed for another reason.
    Exists,
    Missing,
    /// The subject is missing in a scenario whose expectations would then hold untested.
    MissingInTest,
}

/// A command that is still running.
#[derive(Clone, Debug)]
struct RunningLine {
    at: SimTime,
    on: String,
    command: String,
    /// Where its step is in the scenario file. None for a command typed interactively.
    position: Option<StepPosition>,
    expects_failure: bool,
    /// The worst failure of a program so far that the exit code of the command may not show.
    program_failure: Option<Arc<CommandOutput>>,
}

#[derive(Clone, Copy, Debug)]
struct StepPosition {
    line: u32,
    column: u32,
}

/// A command whose whole output is kept.
#[derive(Clone, Debug)]
struct CapturedLine {
    process: u32,
    /// None until the command has ended.
    output: Option<CommandOutput>,
}

/// The commands of a run that are still running or have failed, and faults that had no effect.
#[derive(Clone, Debug, Default)]
pub(super) struct Lines {
    running: FlatMap<u32, RunningLine>,
    failed: Vec<Arc<FailedLine>>,
    idle_faults: Vec<IdleFault>,
    captured: Option<CapturedLine>,
    /// Whether typed commands count as steps of the scenario, as those of a page do.
    pub(super) are_all_steps: bool,
}

impl Lines {
    /// Starts a command, from a step or interactive.
    pub(super) fn begin(
        &mut self,
        process: u32,
        at: SimTime,
        on: &str,
        command: &str,
        step: Option<&Step>,
    ) {
        let running = RunningLine {
            at,
            on: on.to_owned(),
            command: command.to_owned(),
            position: step.map(|step| StepPosition {
                line: step.span.line,
                column: step.span.column,
            }),
            program_failure: None,
            expects_failure: step.is_some_and(|step| step.fails),
        };
        self.running.insert(process, running);
    }

    /// Stops tracking a command after Ctrl-C: its exit code is not a failure.
    pub(super) fn interrupt(&mut self, process: u32) {
        if let Some(running) = self.running.remove(&process)
            && let Some(failed) = running.line_with_program_failure()
        {
            self.failed.push(Arc::new(failed));
        }
    }

    /// Notes that a program of a command has failed. The refusals that a user sees while typing do
    /// not count.
    pub(super) fn note_program_failure(&mut self, process: u32, output: CommandOutput) {
        let is_captured = self.is_captured(process);
        let Some(running) = self.running.get_mut(&process) else {
            return;
        };

        let counts = output.failure > Failure::Refused || running.position.is_some() || is_captured;
        let is_worst = running
            .program_failure
            .as_ref()
            .is_none_or(|earlier| output.failure > earlier.failure);
        if counts && is_worst {
            running.program_failure = Some(Arc::new(output));
        }
    }

    /// Returns where a running command comes from, and its text.
    pub(super) fn origin(&self, process: u32) -> Option<(StepOrigin, &str)> {
        let running = self.running.get(&process)?;
        let origin = StepOrigin {
            at: running.at,
            line: running.position.map_or(0, |position| position.line),
        };
        Some((origin, &running.command))
    }

    /// Whether a running command is a step of the scenario.
    pub(super) fn is_step(&self, process: u32) -> bool {
        self.are_all_steps
            || self
                .running
                .get(&process)
                .is_some_and(|line| line.position.is_some())
    }

    /// The worst failure of a program of the captured command.
    pub(super) fn captured_program_failure(&self) -> Option<Arc<CommandOutput>> {
        let process = self.captured.as_ref()?.process;
        self.running.get(&process)?.program_failure.clone()
    }

    /// Whether the whole output of a command is kept.
    pub(super) fn is_captured(&self, process: u32) -> bool {
        self.captured
            .as_ref()
            .is_some_and(|captured| captured.process == process)
    }

    /// Keeps the whole output of a command.
    pub(super) fn capture(&mut self, process: u32) {
        self.captured = Some(CapturedLine {
            process,
            output: None,
        });
    }

    /// Takes the output of the captured command, once that has ended.
    pub(super) fn take_captured_output(&mut self) -> Option<CommandOutput> {
        self.captured.as_mut()?.output.take()
    }

    /// Ends a command, and records it as failed unless its result is the expected one.
    /// `missing_files` are the files that it tried to read and that do not exist.
    pub(super) fn end(
        &mut self,
        process: u32,
        outcome: &CommandOutput,
        missing_files: Vec<String>,
    ) {
        if let Some(captured) = &mut self.captured
            && captured.process == process
        {
            // The command stays in `running`, where `captured_program_failure` looks for it.
            captured.output = Some(outcome.clone());
            return;
        }

        if let Some(running) = self.running.remove(&process)
            && let Some(failed) = running.unexpected_result(outcome, missing_files)
        {
            self.failed.push(Arc::new(failed));
        }
    }

    /// Records a fault without effect.
    pub(super) fn note_idle_fault(
        &mut self,
        at_ns: SimTime,
        step: Option<&Step>,
        why: &str,
        subject: StepSubject,
    ) {
        self.idle_faults.push(IdleFault {
            line: step.map(|step| step.span.line),
            at_ns,
            why: why.to_owned(),
            subject,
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
        self.running.values().filter_map(|running| {
            if running.expects_failure && running.program_failure.is_none() {
                let error = "it is still running, but `fails: true` expects a failure".to_owned();
                Some(running.clone().failed(None, None, error))
            } else {
                running.line_with_program_failure()
            }
        })
    }
}

impl FailedLine {
    /// Returns a copy for a report, without the values that the mask hides.
    pub(crate) fn masked(&self, mask: &ValueMask) -> Self {
        let mut shown = self.clone();
        mask.edit(&mut shown.command);
        mask.edit(&mut shown.message);
        // Without a failure, the error is a remark of the simulator.
        if self.failure.is_some() {
            mask.edit(&mut shown.error);
        }
        for text in shown.hint.iter_mut().chain(&mut shown.missing_files) {
            mask.edit(text);
        }
        shown
    }
}

/// Whether a command has failed only in the simulator. No step can expect that: a real swarm may
/// well take the command.
fn is_not_simulated(outcome: &CommandOutput) -> bool {
    outcome.exit_code != 0 && outcome.failure == Failure::NotSimulated
}

impl RunningLine {
    /// Returns what to report about a command that has ended, unless its result is as expected.
    fn unexpected_result(
        mut self,
        outcome: &CommandOutput,
        missing_files: Vec<String>,
    ) -> Option<FailedLine> {
        // Report the failure of an earlier program instead, if the last one has succeeded or has
        // failed less severely.
        let hidden_failure = self
            .program_failure
            .take()
            .filter(|earlier| outcome.exit_code == 0 || earlier.failure > outcome.failure);
        let outcome = hidden_failure.as_deref().unwrap_or(outcome);

        match outcome.exit_code {
            0 if self.expects_failure => {
                let error = "it succeeded, but `fails: true` expects a failure".to_owned();
                Some(self.failed(Some(0), None, error))
            }
            0 => None,
            _ if self.expects_failure && !is_not_simulated(outcome) => None,
            _ => Some(FailedLine {
                missing_files,
                ..self.failed_with(outcome)
            }),
        }
    }

    fn line_with_program_failure(&self) -> Option<FailedLine> {
        let failure = self.program_failure.as_ref()?;
        if self.expects_failure && !is_not_simulated(failure) {
            return None;
        }
        Some(self.clone().failed_with(failure))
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
            && let Some((_, details)) = outcome.stderr.split_once(&error)
            && let Some(next) = details.lines().map(str::trim).find(|it| !it.is_empty())
        {
            error = format!("{error} {next}");
        }

        let failure = Some(outcome.failure);
        FailedLine {
            message: outcome.stderr.trim_end().to_owned(),
            hint: outcome.hint.clone(),
            subject: if outcome.names_nothing {
                StepSubject::Missing
            } else {
                StepSubject::Exists
            },
            ..self.failed(Some(outcome.exit_code), failure, error)
        }
    }

    fn failed(self, exit_code: Option<u8>, failure: Option<Failure>, error: String) -> FailedLine {
        FailedLine {
            line: self.position.map(|position| position.line),
            column: self.position.map(|position| position.column),
            at_ns: self.at,
            on: self.on,
            command: self.command,
            exit_code,
            failure,
            error,
            message: String::new(),
            hint: None,
            missing_files: Vec::new(),
            subject: StepSubject::Exists,
        }
    }
}

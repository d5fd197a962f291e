//! Runs a process, and tells its caller where the simulation may differ from a real shell.

use std::sync::Arc;

use super::{Frame, Process, ProcessStep, Sink};
use crate::base::budget::{Allowance, Budget, BudgetPart, Expense, Meter};
use crate::base::classified::Classified;
use crate::shell::syntax::{Command, CommandKind, ListOperator, Script};
use crate::shell::{Files, ReadOnlyPaths, find};

/// The maximum number of steps at one moment of simulated time.
const STEPS_MAX: u32 = 50_000;
/// A loop that goes on after this many steps is compared with its earlier rounds.
const SPIN_STEPS: u32 = 256;
/// The maximum output at one moment.
const OUTPUT_BYTES_MAX: usize = 1 << 23;
/// The maximum depth of calls.
const FRAMES_MAX: usize = 1_000;

/// Something that a process has run into. It has reacted as if its files and programs were all that
/// exist, and goes on from there at the next call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Snag {
    /// A program has refused its arguments, with this message.
    Unsupported(String),
    /// The shell has refused a script, with this message.
    Syntax(Classified),
    /// A command has failed, and this path of it does not exist.
    MissingFile(String),
    /// A file that was to be run does not exist at this path.
    MissingScript(String),
    /// `test` has asked about this path, which does not exist.
    AbsentFile(String),
    /// This variable is not set, under `set -u`.
    MissingVariable(String),
    /// A limit has ended the process, with this message.
    Limit(&'static str),
    /// A loop without a pause has come back to the same state.
    Spin,
    /// The process waits for standard input.
    Input,
}

/// What a process has used, apart from its variables and the programs outside of the shell.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Reads {
    pub(crate) files: bool,
    pub(crate) clock: bool,
}

/// The state in an earlier round of a long loop, at the same moment of simulated time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct LoopSnapshot {
    process: Process,
    files: Files,
}

impl Process {
    /// Runs until it needs its caller.
    pub fn next(&mut self, files: &mut Files, now_ns: u64) -> ProcessStep {
        self.next_within(files, now_ns, &mut Meter::new(Budget::RUN))
    }

    /// Runs until it needs its caller, and charges the work to a meter.
    pub(crate) fn next_within(
        &mut self,
        files: &mut Files,
        now_ns: u64,
        meter: &mut Meter,
    ) -> ProcessStep {
        loop {
            match self.advance(files, now_ns, meter) {
                Ok(step) => return step,
                Err(Snag::Input) => return ProcessStep::Sleep(None),
                Err(_) => {}
            }
        }
    }

    /// Runs until the script ends or needs its caller, as [`Self::next_within`] does, but also
    /// returns at each [`Snag`].
    pub(crate) fn advance(
        &mut self,
        files: &mut Files,
        now_ns: u64,
        meter: &mut Meter,
    ) -> Result<ProcessStep, Snag> {
        self.set_time(now_ns);

        loop {
            // The trap adds frames, so the script goes on with them. Ctrl-C skips the trap.
            if self.frames.is_empty() && self.interrupted.is_none() {
                self.run_exit_trap();
            }
            if self.starts_round_of_long_loop() && self.detect_spin(files) {
                return Err(Snag::Spin);
            }

            // Output that the caller has passed to `resume` is not paid for yet.
            meter.spend(std::mem::take(&mut self.unpaid));
            let Some(frame) = self.frames.pop() else {
                if let Some(exit_code) = self.interrupted {
                    self.shell.status = exit_code;
                }
                return Ok(ProcessStep::Ended);
            };

            self.steps += 1;
            meter.spend(Expense::steps(1));
            let exceeded_budget = meter.exceeded().map(BudgetPart::reason);
            if let Some(why) = exceeded_budget.or(self.exceeded_limit()) {
                return Err(self.stop(files, why));
            }

            self.budget_left = meter.left();
            let step = self.step(frame, files);
            meter.spend(std::mem::take(&mut self.unpaid));

            // A limit outranks a request to the caller, which outranks any other snag.
            match (step, self.snag.take()) {
                (_, Some(Snag::Limit(why))) => return Err(self.stop(files, why)),
                (Some(step), _) => return Ok(step),
                (None, Some(snag)) => return Err(snag),
                (None, None) => {}
            }
        }
    }

    /// Moves the clock. If time has passed, the limits and the search for a spin start anew.
    fn set_time(&mut self, now_ns: u64) {
        if self.now_ns != now_ns {
            self.now_ns = now_ns;
            self.steps = 0;
            self.printed_bytes = 0;
            self.earlier_round = None;
        }
    }

    /// Whether the next step begins a round of a `while` loop, after many steps without a pause.
    fn starts_round_of_long_loop(&self) -> bool {
        let starts_round = matches!(
            self.frames.last(),
            Some(Frame::WhileEntry(_) | Frame::While(_))
        );
        self.steps >= SPIN_STEPS && starts_round
    }

    /// Ends the process at a limit.
    fn stop(&mut self, files: &mut Files, why: &'static str) -> Snag {
        self.frames.clear();
        self.streams.error = Sink::Error;
        self.shell.on_exit = None;
        self.fail(files, why, 1);
        Snag::Limit(why)
    }

    /// What the current step may use.
    pub(super) fn allowance(&self) -> Allowance {
        let allowance = Allowance::new(self.budget_left);
        allowance.spend(self.unpaid);
        allowance
    }

    /// Takes over what was spent of [`Self::allowance`]. False if the step has met a limit, which
    /// ends the process.
    pub(super) fn charge_allowance(&mut self, allowance: &Allowance) -> bool {
        self.unpaid = allowance.spent();
        if let Some(why) = allowance.reason() {
            self.snag = Some(Snag::Limit(why));
        }
        allowance.can_continue()
    }

    /// Whether the process has had the same state before, at the same simulated time. Takes the
    /// snapshots for that as it goes (Brent's cycle detection).
    fn detect_spin(&mut self, files: &Files) -> bool {
        match self.earlier_round.take() {
            Some(round) if round.process.is_like(self) && round.files == *files => return true,
            Some(round) if self.steps < round.process.steps * 2 => self.earlier_round = Some(round),
            _ => {
                // The output is not compared, so the snapshot needs no copy of it.
                let printed = std::mem::take(&mut self.printed);
                self.earlier_round = Some(Box::new(LoopSnapshot {
                    process: self.clone(),
                    files: files.clone(),
                }));
                self.printed = printed;
            }
        }
        false
    }

    fn exceeded_limit(&self) -> Option<&'static str> {
        if self.steps > STEPS_MAX {
            Some("stopped: the limit is 50000 steps without a pause; add a `sleep` to the loop")
        } else if self.printed_bytes > OUTPUT_BYTES_MAX {
            Some("stopped: the limit is 8 MiB of output without a pause")
        } else if self.frames.len() > FRAMES_MAX {
            Some("stopped: scripts call scripts too deeply")
        } else {
            None
        }
    }

    /// Lets writes to some paths fail.
    pub(crate) fn protect(&mut self, paths: ReadOnlyPaths) {
        self.read_only = paths;
    }

    /// Refuses changes to the files of the system. In a container, the same paths are ordinary
    /// files.
    pub(crate) const fn on_machine(mut self) -> Self {
        self.is_on_machine = true;
        self
    }

    /// Whether the current program prints into a pipe whose other programs pass on each line as it
    /// comes.
    pub(crate) fn feeds_line_filters(&self) -> bool {
        let mut is_in_pipe = false;
        for frame in &self.frames {
            match frame {
                Frame::Pipe { commands, next, .. } => {
                    if !commands[*next..].iter().all(|it| is_line_filter(it)) {
                        return false;
                    }
                    is_in_pipe = true;
                }
                Frame::Substitution { .. } | Frame::Watch { .. } => return false,
                _ => {}
            }
        }
        is_in_pipe
    }

    /// Whether the process, which has started with `script`, is now in a substitution of the first
    /// command or has left that command behind. What the first program itself runs does not count.
    pub(crate) fn is_beside_first_program(&self, script: &Arc<Script>) -> bool {
        let Some(pipeline) = script.items.first().map(|item| &item.commands) else {
            return false;
        };

        // A command waits on the stack while its substitutions run.
        let is_expanding = self.frames.iter().any(|frame| match frame {
            Frame::Command { command, .. } => pipeline.iter().any(|it| Arc::ptr_eq(it, command)),
            _ => false,
        });
        let has_second_command = pipeline.len() > 1 || script.items.len() > 1;
        let is_before_second_command = self.frames.iter().any(|frame| match frame {
            Frame::Pipe { commands, next, .. } => *next == 1 && Arc::ptr_eq(commands, pipeline),
            Frame::List { script: list, next } => {
                *next == 1 && pipeline.len() == 1 && Arc::ptr_eq(list, script)
            }
            _ => false,
        });
        is_expanding || (has_second_command && !is_before_second_command)
    }

    /// What the process has used since the last call.
    pub(crate) fn take_reads(&mut self) -> Reads {
        std::mem::take(&mut self.depends_on)
    }

    /// Whether the script reads the output of the current program.
    pub(crate) fn captures_output(&self) -> bool {
        matches!(self.streams.out, Sink::Capture(_) | Sink::File(_))
    }

    /// Whether the script has a branch for the failure of the current program: `||`, `if`, a loop
    /// or `!`. A next command that reads or discards the exit code counts, too.
    pub(crate) fn handles_failure(&self) -> bool {
        self.frames.iter().any(|frame| match frame {
            Frame::Not | Frame::If { .. } | Frame::WhileCondition { .. } => true,
            Frame::List { script, next } => {
                let remaining = &script.items[*next..];
                let runs_after_failure = remaining
                    .iter()
                    .find(|item| item.joint != ListOperator::And);
                let next_command = remaining.first().and_then(|item| item.commands.first());
                runs_after_failure.is_some_and(|item| item.joint == ListOperator::Or)
                    || next_command.is_some_and(|command| command.takes_status())
            }
            _ => false,
        })
    }

    /// Whether the rest of the script names a program that is not simulated.
    pub(crate) fn names_foreign_program(&self) -> bool {
        self.names_program(&|name| find(name).is_none())
    }

    /// Whether the rest of the script names a program that passes a test.
    pub(crate) fn names_program(&self, matches_name: &dyn Fn(&str) -> bool) -> bool {
        let in_command = |command: &Arc<Command>| command.names_program(matches_name);
        self.frames.iter().any(|frame| match frame {
            Frame::List { script, next } => script.items[*next..]
                .iter()
                .flat_map(|item| item.commands.iter())
                .any(in_command),
            Frame::Pipe { commands, next, .. } => commands[*next..].iter().any(in_command),
            Frame::Command { command, .. }
            | Frame::WhileEntry(command)
            | Frame::While(command)
            | Frame::WhileCondition { command, .. }
            | Frame::For { command, .. } => in_command(command),
            Frame::If { branches, index } => branches[*index..]
                .iter()
                .any(|(_, body)| body.names_program(matches_name)),
            _ => false,
        })
    }

    /// Whether the process is in a loop such as `while true` that no command can leave.
    pub(crate) fn is_in_endless_loop(&self) -> bool {
        self.is_in_unconditional_loop_with(|body| !self.can_leave_loop(body))
    }

    /// Whether the process is in a loop such as `while true`, even one that a command can leave.
    pub(crate) fn is_in_unconditional_loop(&self) -> bool {
        self.is_in_unconditional_loop_with(|_| true)
    }

    fn is_in_unconditional_loop_with(&self, accepts_body: impl Fn(&Script) -> bool) -> bool {
        self.frames.iter().any(|frame| match frame {
            Frame::Watch { .. } => true,
            Frame::WhileEntry(command)
            | Frame::While(command)
            | Frame::WhileCondition { command, .. } => {
                endless_loop_body(command).is_some_and(&accepts_body)
            }
            _ => false,
        })
    }

    fn can_leave_loop(&self, body: &Script) -> bool {
        self.shell.options.exits_on_error
            || body.names_program(|name| {
                matches!(name, "break" | "exit" | "exec") || find(name).is_none()
            })
    }
}

/// The body of a `while` loop whose condition always holds.
fn endless_loop_body(command: &Command) -> Option<&Script> {
    let CommandKind::While {
        is_until: false,
        condition,
        body,
    } = &command.kind
    else {
        return None;
    };

    let can_fail = condition.names_program(|name| !matches!(name, "true" | ":" | "sleep"));
    if can_fail { None } else { Some(body) }
}

/// Whether a command passes on each line of its input as it comes.
fn is_line_filter(command: &Command) -> bool {
    let CommandKind::Simple { words, .. } = &command.kind else {
        return false;
    };
    let words: Vec<String> = words
        .iter()
        .map(|word| word.literal().unwrap_or_default())
        .collect();
    let Some(program) = words.first().and_then(|name| find(name)) else {
        return false;
    };

    match program.name {
        "awk" | "cat" | "cut" | "sed" | "tee" | "tr" => true,
        // With these options, grep sums up its input or stops early.
        "grep" => program
            .options
            .read(&words[1..])
            .is_ok_and(|options| !["-c", "-l", "-m", "-q"].iter().any(|it| options.has(it))),
        _ => false,
    }
}

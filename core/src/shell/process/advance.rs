//! Runs a process, and tells its caller where the simulation may differ from a real shell.

use std::sync::Arc;

use super::{Frame, Process, ProcessStep, Sink};
use crate::base::budget::{Allowance, Budget, BudgetPart, Expense, Meter};
use crate::base::classified::Classified;
use crate::shell::syntax::{Command, CommandKind, ListOperator};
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
    /// The same for a file that was to be run.
    MissingScript(String),
    /// `test` has asked about this path, which does not exist.
    AbsentFile(String),
    /// This variable is not set, under `set -u`.
    MissingVariable(String),
    /// A limit has ended the process, with this message.
    Limit(&'static str),
    /// A loop without a pause has come back to the same state.
    Spin,
    /// It waits for standard input.
    Input,
}

/// What a process has used, apart from its variables and the programs outside of the shell.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Reads {
    pub(crate) files: bool,
    pub(crate) clock: bool,
}

impl Process {
    /// Runs until it needs its caller.
    pub fn next(&mut self, files: &mut Files, now_ns: u64) -> ProcessStep {
        self.next_within(files, now_ns, &mut Meter::new(Budget::RUN))
    }

    /// The same, and pays for it.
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

    /// Like [`Self::next_within`], but also returns at each snag.
    pub(crate) fn advance(
        &mut self,
        files: &mut Files,
        now_ns: u64,
        meter: &mut Meter,
    ) -> Result<ProcessStep, Snag> {
        if self.now_ns != now_ns {
            (self.now_ns, self.steps, self.printed_bytes) = (now_ns, 0, 0);
            self.earlier_round = None;
        }
        loop {
            if self.frames.is_empty() && self.interrupted.is_none() {
                self.run_exit_trap();
            }
            if self.steps >= SPIN_STEPS
                && matches!(self.frames.last(), Some(Frame::While(_, false, _)))
                && self.spins(files)
            {
                return Err(Snag::Spin);
            }
            meter.spend(std::mem::take(&mut self.unpaid));
            let Some(frame) = self.frames.pop() else {
                self.shell.status = self.interrupted.unwrap_or(self.shell.status);
                return Ok(ProcessStep::Ended);
            };
            self.steps += 1;
            meter.spend(Expense::steps(1));
            if let Some(why) = meter
                .exceeded()
                .map(BudgetPart::reason)
                .or(self.exceeded_limit())
            {
                return Err(self.stop(files, why));
            }
            self.left = meter.left();
            let step = self.step(frame, files);
            meter.spend(std::mem::take(&mut self.unpaid));
            match (step, self.snag.take()) {
                (_, Some(Snag::Limit(why))) => return Err(self.stop(files, why)),
                (Some(step), _) => return Ok(step),
                (None, Some(snag)) => return Err(snag),
                (None, None) => {}
            }
        }
    }

    /// Ends it at a limit.
    fn stop(&mut self, files: &mut Files, why: &'static str) -> Snag {
        self.frames.clear();
        (self.streams.error, self.shell.on_exit) = (Sink::Error, None);
        self.fail(files, why, 1);
        Snag::Limit(why)
    }

    /// What the current step may use.
    pub(super) fn allowance(&self) -> Allowance {
        let allowance = Allowance::new(self.left);
        allowance.spend(self.unpaid);
        allowance
    }

    /// Takes over what was spent of [`Self::allowance`]. False if the step has met a limit, which
    /// ends the process.
    pub(super) fn settle(&mut self, allowance: &Allowance) -> bool {
        self.unpaid = allowance.spent();
        if let Some(why) = allowance.reason() {
            self.snag = Some(Snag::Limit(why));
        }
        allowance.lasts()
    }

    /// Whether it was in the same state before, at this moment (Brent's cycle detection).
    fn spins(&mut self, files: &Files) -> bool {
        match self.earlier_round.take() {
            Some(round) if round.0.is_like(self) && round.1 == *files => return true,
            Some(round) if self.steps < round.0.steps * 2 => self.earlier_round = Some(round),
            _ => {
                let printed = std::mem::take(&mut self.printed);
                self.earlier_round = Some(Box::new((self.clone(), files.clone())));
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
        } else {
            (self.frames.len() > FRAMES_MAX).then_some("stopped: scripts call scripts too deeply")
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
        let is_filter = |command: &Arc<Command>| {
            let CommandKind::Simple { words, .. } = &command.kind else {
                return false;
            };
            let words: Vec<String> = words
                .iter()
                .map(|it| it.literal().unwrap_or_default())
                .collect();
            words
                .first()
                .and_then(|it| find(it))
                .is_some_and(|program| match program.name {
                    "grep" => (program.options.read(&words[1..])).is_ok_and(|options| {
                        !["-c", "-l", "-m", "-q"].iter().any(|it| options.has(it))
                    }),
                    name => ["awk", "cat", "cut", "sed", "tee", "tr"].contains(&name),
                })
        };
        let mut pipes = self.frames.iter().filter_map(|frame| match frame {
            Frame::Pipe(commands, at, _) => Some(commands[*at..].iter().all(is_filter)),
            Frame::Substitution | Frame::Watch(..) => Some(false),
            _ => None,
        });
        pipes.next() == Some(true) && pipes.all(|it| it)
    }

    /// What it has used since the last call.
    pub(crate) fn take_reads(&mut self) -> Reads {
        std::mem::take(&mut self.reads)
    }

    /// Whether the script reads the output of the current program.
    pub(crate) fn captures_output(&self) -> bool {
        matches!(self.streams.out, Sink::Capture(_) | Sink::File(_))
    }

    /// Whether the script has a branch for the failure of the current program: `||`, `if`, a loop
    /// or `!`. So is a next command that reads or discards the exit code.
    pub(crate) fn handles_failure(&self) -> bool {
        self.frames.iter().any(|frame| match frame {
            Frame::Not | Frame::If(..) | Frame::While(_, true, _) => true,
            Frame::List(script, at) => {
                let next = script.items.get(*at).and_then(|item| item.commands.first());
                let mut joints = script.items[*at..].iter().map(|item| item.joint);
                joints.find(|joint| *joint != ListOperator::And) == Some(ListOperator::Or)
                    || next.is_some_and(|it| it.takes_status())
            }
            _ => false,
        })
    }

    /// Whether the rest of the script names a program that is not simulated.
    pub(crate) fn names_foreign_program(&self) -> bool {
        self.names_program(&|name| find(name).is_none())
    }

    /// Whether the rest of the script names a program that passes a test.
    pub(crate) fn names_program(&self, is_meant: &dyn Fn(&str) -> bool) -> bool {
        let names = |command: &Arc<Command>| command.names_program(is_meant);
        self.frames.iter().any(|frame| match frame {
            Frame::List(script, at) => script.items[*at..]
                .iter()
                .flat_map(|it| it.commands.iter())
                .any(names),
            Frame::Pipe(commands, at, _) => commands[*at..].iter().any(names),
            Frame::Command(command, _) | Frame::While(command, ..) | Frame::For(command, ..) => {
                names(command)
            }
            Frame::If(branches, at) => {
                let bodies = branches[*at..].iter().flat_map(|(_, body)| &body.items);
                bodies.flat_map(|it| it.commands.iter()).any(names)
            }
            _ => false,
        })
    }

    /// Whether it is in a loop such as `while true`. With `may_leave`, also one that a command can
    /// leave.
    pub(crate) fn is_in_endless_loop(&self, may_leave: bool) -> bool {
        self.frames.iter().any(|frame| match frame {
            Frame::Watch(..) => true,
            Frame::While(command, ..) => {
                let CommandKind::While {
                    is_until: false,
                    condition,
                    body,
                } = &command.kind
                else {
                    return false;
                };
                let leaves =
                    |name: &str| matches!(name, "break" | "exit" | "exec") || find(name).is_none();
                !condition.names_program(|name| !matches!(name, "true" | ":" | "sleep"))
                    && (may_leave
                        || !self.shell.options.exits_on_error && !body.names_program(leaves))
            }
            _ => false,
        })
    }
}

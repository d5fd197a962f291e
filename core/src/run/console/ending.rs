//! `LineEnding` says whether the last typed line has failed, and how, as far as its exit code does
//! not tell.

use super::Console;
use crate::base::budget::Expense;
use crate::docker::cli::Failure;

/// What a console notes while a line runs.
#[derive(Clone, Debug, Default)]
pub(crate) struct LineEnding {
    pub(super) exit_code: u8,
    /// The number of failed commands before the line.
    pub(super) earlier_failure_count: usize,
    /// Whether the console has pressed Ctrl-C on a command that is meant to go on, such as
    /// `logs -f`.
    pub(crate) was_followed: bool,
    /// Whether a command has waited in vain.
    pub(super) was_stuck: bool,
    /// Why the console could not simulate a program.
    pub(super) unsupported: Option<String>,
    /// The limit of the budget that the line has exceeded.
    pub(crate) excess: Option<String>,
    /// What scripts of the console have used. The meter of the simulation does not see them.
    pub(crate) script_expense: Expense,
}

impl Console {
    pub(crate) const fn ending(&self) -> &LineEnding {
        &self.state.ending
    }

    /// Whether the last line has failed. As in a scenario, an invalid command counts even if
    /// another one follows it. Following a log ends with Ctrl-C and is no failure; waiting in vain
    /// is one.
    pub fn has_failed(&self) -> bool {
        self.failure().is_some()
    }

    /// The worst failure of the last line, with its error unless the cluster has only refused the
    /// line.
    pub(crate) fn failure(&self) -> Option<(Failure, &str)> {
        let ending = self.ending();
        if let Some(why) = &ending.unsupported {
            return Some((Failure::NotSimulated, why));
        }

        let worst_typed = self
            .simulation()
            .failed_lines()
            .iter()
            .skip(ending.earlier_failure_count)
            .filter(|failed| failed.line.is_none() && failed.failure > Some(Failure::Refused))
            .filter_map(|failed| Some((failed.failure?, failed.error.as_str())))
            .max();
        if worst_typed.is_some() {
            return worst_typed;
        }

        let has_failed = ending.was_stuck || (ending.exit_code != 0 && !ending.was_followed);
        has_failed.then_some((Failure::Refused, ""))
    }

    /// Notes that an error is the simulator's own, and returns it.
    pub(super) fn note_unsupported(&mut self, why: impl Into<String>) -> String {
        self.state.ending.unsupported.insert(why.into()).clone()
    }
}

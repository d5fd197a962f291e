//! The errors of a lab and its sessions.

use std::fmt;

use super::{Counterexample, Report};
use crate::base::diagnostic::Diagnostics;
use crate::run::report::problems::Problem;
use crate::run::simulation::FailedLine;

/// An error of a lab or a session.
#[derive(Clone)]
#[non_exhaustive]
pub enum Error {
    /// The scenario has errors. The text shows each with its line.
    Scenario(String),
    /// A run has failed: [`Outcome::problems`](super::Outcome::problems) and
    /// [`Outcome::missing_files`](super::Outcome::missing_files) say why.
    Failed(Box<Report>),
    /// A command has failed.
    Command(Box<FailedLine>),
    /// A fault had no effect. The text says why.
    Fault(String),
    /// Services still lack tasks, and nothing more happens or an hour has passed.
    NotConverged(Vec<Problem>),
    /// There is no such node, service or task. For nodes and services, the text suggests existing
    /// names.
    Unknown(String),
    /// An invariant or an expectation is broken. Holds the operations, such as drains and updates,
    /// that led there.
    Violated(Box<Counterexample>),
    /// A file exceeds a limit. The text names the file and the limit.
    Limit(String),
    /// A test would pass without checking what it is meant to. The text says why.
    Untested(String),
}

impl Error {
    /// The run that has failed as a scenario file, for `swarmlab run` and the playground.
    pub fn replay(&self) -> Option<String> {
        match self {
            Self::Violated(counterexample) => Some(counterexample.kept.to_yaml()),
            Self::Failed(report) => Some(report.end.saved().to_yaml()),
            _ => None,
        }
    }
}

/// Prints the `Display` text, because `unwrap` and tests that return an error show the `Debug`
/// form.
impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl From<Diagnostics> for Error {
    fn from(mistakes: Diagnostics) -> Self {
        Self::Scenario(mistakes.to_string())
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Scenario(mistakes) => write!(f, "the scenario has errors:\n{mistakes}"),
            Self::Failed(report) => {
                f.write_str("the run has failed:")?;
                write_problems(f, &report.outcome.problems)
            }
            Self::Command(line) => {
                write!(f, "{}: {}", line.command, line.error)?;
                // Add the rest of the command's output, such as the usage or what a service waits
                // for.
                let message = line.message.trim_end();
                match message.strip_prefix(line.error.as_str()) {
                    Some(details) => f.write_str(details),
                    None => write!(f, "\n{message}"),
                }
            }
            Self::NotConverged(problems) => {
                f.write_str("not converged:")?;
                write_problems(f, problems)
            }
            Self::Violated(counterexample) => {
                let indented = counterexample.to_string().replace('\n', "\n  ");
                // proptest puts a full stop of its own after an error.
                let text = indented.strip_suffix('.').unwrap_or(&indented);
                let heading = counterexample.heading.as_deref();
                write!(
                    f,
                    "{}:\n  {text}",
                    heading.unwrap_or("a property is broken")
                )
            }
            Self::Untested(why) => write!(f, "the test checks nothing: {why}"),
            Self::Fault(text) | Self::Unknown(text) | Self::Limit(text) => f.write_str(text),
        }
    }
}

fn write_problems(f: &mut fmt::Formatter<'_>, problems: &[Problem]) -> fmt::Result {
    for problem in problems {
        write!(f, "\n  {problem}")?;
        if let Some(why) = problem.why() {
            write!(f, "\n    {}", why.trim_end())?;
        }
        if let Some(remedy) = problem.remedy() {
            write!(f, "\n    → {remedy}")?;
        }
    }
    Ok(())
}

impl std::error::Error for Error {}

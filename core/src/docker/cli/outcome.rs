//! The result of a command: its output, its exit code, and why it failed.

use std::fmt::Write;

use serde::Serialize;

use super::tree::CommandSpec;
use crate::base::classified::Classified;
use crate::manager::control::{ControlError, Refusal};

/// What the client says before an error of the engine.
pub(crate) const FROM_DAEMON: &str = "Error response from daemon";

/// Why a command failed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Failure {
    /// The cluster refused it, or a program failed. The command is valid; the state of the cluster
    /// does not allow it.
    #[default]
    Refused,
    /// The command is invalid in any cluster: an unknown command or flag, an invalid value, a
    /// missing file.
    Mistake,
    /// Real docker supports it, the simulator does not.
    NotSimulated,
}

/// The output of a command and how it ended.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CommandOutput {
    /// The command's standard output.
    pub stdout: String,
    /// The command's standard error.
    pub stderr: String,
    /// 0 for success, 125 for invalid flags, 1 for most other errors.
    pub exit_code: u8,
    /// Why it failed; meaningless if the exit code is 0.
    pub failure: Failure,
    /// The error in one line. `stderr` may also contain notices and usage.
    pub error: String,
    /// A suggestion for a correction. It is also at the end of `stderr`.
    pub hint: Option<String>,
    /// Whether the command names a node or a service that does not exist.
    pub names_nothing: bool,
}

impl CommandOutput {
    /// A success with this output.
    pub fn printed(stdout: impl Into<String>) -> Self {
        Self {
            stdout: stdout.into(),
            ..Self::default()
        }
    }

    /// An error with this message.
    pub fn refused(message: impl AsRef<str>) -> Self {
        let message = message.as_ref();
        Self {
            stderr: format!("{message}\n"),
            exit_code: 1,
            failure: Failure::Refused,
            error: message.lines().next().unwrap_or_default().to_owned(),
            ..Self::default()
        }
    }

    /// An error because the simulator lacks a feature of real docker. `what` is the whole message.
    pub fn not_simulated(what: impl AsRef<str>) -> Self {
        Self {
            failure: Failure::NotSimulated,
            ..Self::refused(what)
        }
    }

    /// An error of the engine.
    pub(crate) fn refused_by_daemon(message: impl AsRef<str>) -> Self {
        Self::refused(format!("{FROM_DAEMON}: {}", message.as_ref()))
    }

    /// An error with the usage line of the command.
    pub(super) fn misused(message: &str, path: &str, spec: &CommandSpec, verb: &str) -> Self {
        Self::refused(format!(
            "{message}\n\nUsage:  {}\n\n{verb} '{path} --help' for more information",
            spec.usage_line(path)
        ))
    }

    /// Returns the error with a text before its message.
    #[must_use]
    pub fn after(self, text: &str) -> Self {
        Self {
            failure: self.failure,
            names_nothing: self.names_nothing,
            ..Self::refused(format!("{text}{}", self.stderr.trim_end()))
        }
    }

    /// Marks an error as a mistake in the command, unless the simulator lacks a feature.
    #[must_use]
    pub(crate) fn into_mistake(self) -> Self {
        if self.exit_code == 0 {
            return self;
        }
        Self {
            failure: self.failure.max(Failure::Mistake),
            ..self
        }
    }

    /// Appends the outcome of the next command of the same line. The highest exit code wins, with
    /// its reason.
    pub fn append(&mut self, next: &Self) {
        self.stdout.push_str(&next.stdout);
        self.stderr.push_str(&next.stderr);
        if next.exit_code != 0 {
            self.error.clone_from(&next.error);
            self.failure = match self.exit_code {
                0 => next.failure,
                _ => self.failure.max(next.failure),
            };
        }
        self.exit_code = self.exit_code.max(next.exit_code);
        self.names_nothing |= next.names_nothing;
        if self.hint.is_none() {
            self.hint.clone_from(&next.hint);
        }
    }

    /// Appends text to one of the two streams.
    pub fn push(&mut self, is_error: bool, text: &str) {
        let stream = if is_error {
            &mut self.stderr
        } else {
            &mut self.stdout
        };
        stream.push_str(text);
    }

    /// Sets the exit code.
    #[must_use]
    pub(crate) fn with_exit_code(self, exit_code: u8) -> Self {
        Self { exit_code, ..self }
    }

    /// Adds a hint on a line after docker's text.
    #[must_use]
    pub(crate) fn with_hint(mut self, hint: Option<String>) -> Self {
        if let Some(hint) = hint {
            let _ = writeln!(self.stderr, "hint: {hint}");
            self.hint = Some(hint);
        }
        self
    }
}

/// The valid word that is most similar to a wrong one, if any is similar.
pub(super) fn nearest<'a>(
    wrong: &str,
    valid: impl IntoIterator<Item = &'a str>,
) -> Option<&'a str> {
    // One edit is tolerated for every three letters, and at least one.
    valid
        .into_iter()
        .map(|word| (strsim::damerau_levenshtein(wrong, word), word))
        .filter(|&(distance, word)| distance <= 1.max(word.len().min(wrong.len()) / 3))
        .min()
        .map(|(_, word)| word)
}

impl From<Refusal> for CommandOutput {
    /// Returns the refusal as the docker client prints it.
    fn from(refusal: Refusal) -> Self {
        let is_by_client = refusal.is_by_client;
        let error = refusal.classified();
        if is_by_client {
            error.into()
        } else {
            error.after(FROM_DAEMON).into()
        }
    }
}

impl From<Classified> for CommandOutput {
    fn from(why: Classified) -> Self {
        if why.is_unsupported {
            Self::not_simulated(why.error)
        } else {
            Self {
                names_nothing: why.names_nothing,
                ..Self::refused(why.error)
            }
        }
    }
}

impl From<Classified<ControlError>> for CommandOutput {
    fn from(error: Classified<ControlError>) -> Self {
        Refusal::from(error).into()
    }
}

impl From<ControlError> for CommandOutput {
    fn from(error: ControlError) -> Self {
        Refusal::from(error).into()
    }
}

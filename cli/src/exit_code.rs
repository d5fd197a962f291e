//! The exit codes of the program. They are part of its interface.

/// The exit codes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub(crate) enum ExitCode {
    /// Success.
    #[default]
    Ok = 0,
    /// A command of the scenario is wrong, an expectation fails, or two runs differ.
    Failed = 1,
    /// The arguments, a file or a scenario are invalid. clap uses the same code.
    Input = 2,
    /// `plan --detailed-exitcode`: the plan has changes. The process exits with 2.
    Changes = 102,
    /// The reader has left before there was a verdict. Shells report the same after SIGPIPE.
    PipeClosed = 141,
}

impl ExitCode {
    /// Returns `Ok` for a result that passes, and `Failed` for any other.
    pub(crate) const fn ok_if(passes: bool) -> Self {
        if passes { Self::Ok } else { Self::Failed }
    }
}

impl From<ExitCode> for u8 {
    fn from(code: ExitCode) -> Self {
        match code {
            // The convention of `--detailed-exitcode` in similar tools, such as terraform.
            ExitCode::Changes => 2,
            code => code as u8,
        }
    }
}

//! The shell: one grammar and one set of programs for typed lines, scripts in containers, and
//! pasted text.
//!
//! Upstream: POSIX.1 chapter 2, as implemented by dash and bash. A text is parsed once into a
//! [`syntax::Script`]. A [`Process`] runs it and returns to its caller for everything outside of
//! the shell: `docker`, the network, time.
//!
//! May use: `base`.

mod arithmetic;
mod built;
mod callees;
mod expand;
mod files;
mod forecast;
mod hosts;
mod line;
mod parse;
mod paste;
mod pattern;
mod process;
mod programs;
mod prompt;
pub(crate) mod replay;
mod state;
pub(crate) mod syntax;
mod system;
mod variables;
mod words;

pub(crate) use built::{BuiltPipeline, literal};
pub(crate) use expand::COMMAND_BYTES_MAX;
pub use files::{Files, file_bytes, file_text};
pub(crate) use files::{ReadOnlyPaths, absolute, below, differing};
pub(crate) use forecast::{Forecast, UNKNOWN};
pub use hosts::HostShells;
pub(crate) use hosts::{WORKING_DIRECTORY, directory};
pub(crate) use line::Line;
pub(crate) use parse::SyntaxError;
pub use parse::parse;
pub use paste::{Paste, paste};
pub(crate) use paste::{command_length, find_placeholder, paste_with};
pub(crate) use pattern::matches as matches_pattern;
pub(crate) use process::{Call, Printed, Reads, SOUGHT_FILES_MAX, Snag, on_stderr};
pub use process::{Process, ProcessStep};
pub use programs::PROGRAMS;
pub(crate) use programs::{
    OptionError, OptionTable, Outside, ParsedOptions, absent_tool, find, machine_tool, name_of,
    not_found,
};
pub(crate) use prompt::{bourne_prompt_length, prompt_length};
pub use state::Shell;
pub(crate) use system::{PathChange, check_writes, is_inert_system_file};
pub use words::{is_script, quoted, split};

/// The exit code after Ctrl-C: 128 and the number of the signal.
pub(crate) const INTERRUPTED: u8 = 130;

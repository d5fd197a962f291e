//! Arguments of `swarmlab man`.

use std::path::PathBuf;

use clap::Args;

pub(super) const HELP: &str = "\
Examples:
  swarmlab man | man -l -
  swarmlab man run > swarmlab-run.1
  swarmlab man --out-dir ~/.local/share/man/man1";

#[derive(Debug, Args)]
pub(crate) struct Man {
    /// Subcommand; default: swarmlab itself
    #[arg(value_name = "COMMAND")]
    pub(crate) command: Option<String>,
    /// Write the pages of all commands to a directory
    #[arg(long, value_name = "DIR", conflicts_with = "command")]
    pub(crate) out_dir: Option<PathBuf>,
}

//! Arguments of `swarmlab playground`.

use std::path::{Path, PathBuf};

use clap::Args;

use super::{Listen, StackOptions};
use crate::writable::names_folder;

pub(super) const HELP: &str = "\
Examples:
  swarmlab playground                               then open http://127.0.0.1:4173/
  swarmlab playground docker-compose.yml            the same, starting with that stack
  swarmlab playground --export class.html           one file that opens offline
  swarmlab playground --export class.html day1.md   that file, starting with a course page
  swarmlab playground --export site                 a folder for any static web server

Listens on loopback, unless --listen names another address. Browsers keep saved work and progress per port, \
so use the same one. With a FILE, only the address that is printed opens it, with its token. An export has \
placeholders for secret values.";

#[derive(Debug, Args)]
#[command(mut_arg("nodes", |it| it.requires("files")))]
#[command(mut_arg("engine", |it| it.requires("files")))]
pub(crate) struct Playground {
    /// Scenario, experiment, lesson, Markdown page or example to start with; or stack files and
    /// folders of them
    #[arg(value_name = "FILE")]
    pub(crate) files: Vec<PathBuf>,
    #[command(flatten)]
    pub(crate) stacks: StackOptions,
    /// Port to listen on; 0 picks a free one
    #[arg(long, default_value_t = 4173)]
    pub(crate) port: u16,
    #[command(flatten)]
    pub(crate) listen: Listen,
    /// Write the page instead of serving it: as one file if PATH ends in .html, or else to a new
    /// or empty directory
    #[arg(long, value_name = "PATH", conflicts_with_all = ["port", "listen", "allow_host"])]
    pub(crate) export: Option<PathBuf>,
    /// Use an unpacked page archive instead of the built-in page
    #[arg(long, value_name = "DIR")]
    pub(crate) from: Option<PathBuf>,
}

impl Playground {
    /// The path of `--export`, if it names an HTML file and not a directory.
    pub(crate) fn single_file(&self) -> Option<&Path> {
        let path = self.export.as_deref()?;
        let extension = path.extension()?.to_ascii_lowercase();
        let is_html = extension == "html" || extension == "htm";
        (is_html && !path.is_dir() && !names_folder(path)).then_some(path)
    }
}

//! Arguments of `swarmlab playground`.

use std::path::PathBuf;

use clap::Args;

use super::Listen;

pub(super) const HELP: &str = "\
Examples:
  swarmlab playground                 then open http://127.0.0.1:4173/
  swarmlab playground --export site   for a class: copy site/ to any static web server

Listens on loopback, unless --listen names another address. Browsers keep saved work and progress per port, \
so use the same one.";

#[derive(Debug, Args)]
pub(crate) struct Playground {
    /// Port to listen on; 0 picks a free one
    #[arg(long, default_value_t = 4173)]
    pub(crate) port: u16,
    #[command(flatten)]
    pub(crate) listen: Listen,
    /// Write the page to a new or empty directory instead of serving it
    #[arg(long, value_name = "DIR", conflicts_with_all = ["port", "listen", "from"])]
    pub(crate) export: Option<PathBuf>,
    /// Serve an unpacked page archive instead of the built-in page
    #[arg(long, value_name = "DIR")]
    pub(crate) from: Option<PathBuf>,
}

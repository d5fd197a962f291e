//! Arguments of `swarmlab lint`.

use std::path::PathBuf;

use clap::Args;
use swarmlab_core::internal::report::finding::FindingSeverity;

use super::gate::severity;
use super::{Reports, nodes};

pub(super) const HELP: &str = "\
Mistakes fail: docker refuses the file, a service never runs or is never restarted, data is lost or has two writers, \
an update never ends, or a route is dead. Everything else is a warning. `swarmlab diagnostic KIND` explains a finding, \
and the comment `# swarmlab: ignore KIND` on a line of a service accepts it for that service. A file .swarmlab.yaml \
can state the nodes, the stacks, paths to exclude and kinds to ignore for a folder.

Examples:
  swarmlab lint
      the stack files in this folder and below it
  swarmlab lint --diff | git apply --allow-empty
      applies the tested fixes
  swarmlab lint shop.yml --nodes 1+0
      for a swarm of one node, where no task can move
  swarmlab lint shop=base.yml,live.yml --format github
      one stack of two files, as annotations of a pull request

Exit codes:
  0  no mistakes
  1  there are mistakes, also with --diff
  2  invalid arguments, an unreadable file, or a comment that ignores an unknown kind";

#[derive(Debug, Args)]
pub(crate) struct Lint {
    /// Stack files or folders of them; - is standard input. NAME=base.yml,override.yml is one stack
    #[arg(value_name = "FILE", default_value = ".")]
    pub(crate) files: Vec<PathBuf>,
    /// Print the tested fixes as a patch for git apply; no file is changed
    #[arg(long, conflicts_with = "format")]
    pub(crate) diff: bool,
    /// Leave out the warnings
    #[arg(long, short)]
    pub(crate) quiet: bool,
    /// Number of managers and workers, such as 1+3; default: 3 managers and enough workers
    #[arg(long, value_name = "M+W", value_parser = nodes)]
    pub(crate) nodes: Option<(u32, u32)>,
    #[command(flatten)]
    pub(crate) docker: super::DockerVersion,
    /// Fail for exactly the findings of this severity or above that no comment ignores
    #[arg(long, value_name = "SEVERITY", value_parser = severity())]
    pub(crate) fail_on: Option<FindingSeverity>,
    #[command(flatten)]
    pub(crate) reports: Reports,
}

//! Arguments of `swarmlab merge`, and those that split a sweep or a check into parts.

use std::path::PathBuf;

use clap::Args;
use swarmlab_core::internal::batch::Shard;

pub(super) const HELP: &str = "\
Prints the runs in order, byte for byte as --format jsonl prints them without --shard.

Examples:
  swarmlab check scenario.yaml --shard 1/2 --resume 1.jsonl
  swarmlab check scenario.yaml --shard 2/2 --resume 2.jsonl
  swarmlab merge 1.jsonl 2.jsonl > all.jsonl
  swarmlab check scenario.yaml --resume all.jsonl
      the report and its exit code; no run is repeated

Exit codes:
  0  every run is there, whatever its result
  2  a run is missing, differs between files, or is from another sweep or check";

#[derive(Debug, Args)]
pub(crate) struct Merge {
    /// Files from --resume or --format jsonl, in any order; - for standard input
    #[arg(value_name = "PART", required = true)]
    pub(crate) files: Vec<PathBuf>,
}

/// Which runs of a sweep or a check are simulated here.
#[derive(Debug, Args)]
pub(crate) struct Parts {
    /// Run only part K of N, such as 2/8; `swarmlab merge` puts the parts together
    #[arg(long, value_name = "K/N")]
    pub(crate) shard: Option<Shard>,
    /// Append each run to this file, and skip the runs that it has already
    #[arg(long, value_name = "FILE")]
    pub(crate) resume: Option<PathBuf>,
    /// Number of threads; default: one for each processor
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=4096))]
    pub(crate) jobs: Option<u16>,
}

//! Arguments of `swarmlab sweep`.

use clap::{Args, ValueEnum};
use swarmlab_core::internal::sweep::Variation;

use super::{Overrides, Parts};

pub(super) const HELP: &str = "\
Examples:
  swarmlab sweep scenario.yaml --vary cluster.workers=2..6
      how many workers are needed?
  swarmlab sweep scenario.yaml --vary REPLICAS=2,4,8 --vary TAG=1,2
      all combinations; commands and stack files use $REPLICAS and ${TAG}
  swarmlab sweep scenario.yaml --vary images.web.warm_up=0s..10s..2s --seeds 20
      how much varies at random?
  swarmlab sweep scenario.yaml --vary traffic.people.rate=10..100..10 --format csv > rates.csv
  swarmlab sweep scenario.yaml --seeds 100000 --resume runs.jsonl
      after Ctrl-C or a crash, the same command continues

NAME is a variable or the path of a key in the file; list elements are addressed by index or name.
VALUES is a list (2,4,8), an inclusive range (2..6), a range with a step (10..100..10), or a
combination of these.";

#[derive(Debug, Args)]
pub(crate) struct Sweep {
    #[command(flatten)]
    pub(crate) inputs: super::Inputs,
    #[command(flatten)]
    pub(crate) generated_cluster: super::GeneratedClusterArgs,
    /// Parameter and its values; repeat it for all combinations
    #[arg(long, value_name = "NAME=VALUES", required_unless_present = "seeds")]
    pub(crate) vary: Vec<Variation>,
    /// Run each variant with this many random seeds
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) seeds: Option<u32>,
    #[command(flatten)]
    pub(crate) overrides: Overrides,
    /// Output format
    #[arg(long, value_enum, default_value_t = SweepFormat::Text)]
    pub(crate) format: SweepFormat,
    /// Exit with 1 if any run fails
    #[arg(long)]
    pub(crate) strict: bool,
    #[command(flatten)]
    pub(crate) parts: Parts,
    #[command(flatten)]
    pub(crate) limits: super::Limits,
}

/// Output formats of a sweep.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum SweepFormat {
    /// Table with one row per variant.
    Text,
    /// One CSV record per run, with all numbers.
    Csv,
    /// One JSON object with all runs.
    Json,
    /// One JSON object per run, printed as the runs finish.
    Jsonl,
}

//! Arguments of `swarmlab compare`.

use std::path::PathBuf;

use clap::Args;
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::scenario::Setting;

use super::{ExplainFormat, StackOptions, Ties, moment};

pub(super) const HELP: &str = "\
Examples:
  swarmlab compare before.yaml after.yaml
  swarmlab compare old.yml new.yml
      two versions of a stack, both under the name of the first
  swarmlab compare scenario.yaml --set engine=29
      the scenario as it is and on Docker 29; --engine and --nodes apply to both runs
  swarmlab compare scenario.yaml --ties seeded --seed 1 --seed 2
      two placements that SwarmKit could have chosen
  swarmlab compare scenario.yaml
      the same run twice, to check that it is deterministic

An option given twice sets the first run and then the second. An option given once applies to both
runs, or to the second alone if the runs would otherwise be identical.

Exit codes (like diff):
  0  both runs are identical
  1  the runs differ, a command in one of them is invalid, docker refuses a stack of a folder,
     or a limit has stopped a run
  2  invalid arguments or an unreadable file";

const RUNS: &str = "What differs between the runs";

#[derive(Debug, Args)]
pub(crate) struct Compare {
    /// Scenario, stack file or folder of stack files; - is standard input
    #[arg(id = "files", value_name = "FILE")]
    pub(crate) file: PathBuf,
    /// Second scenario, stack file or folder; default: the first one again
    #[arg(value_name = "OTHER")]
    pub(crate) other: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) stacks: StackOptions,
    /// Override the random seed; repeat it to set each run
    #[arg(long, value_name = "N", help_heading = RUNS)]
    pub(crate) seed: Vec<u64>,
    /// How to decide where SwarmKit chooses at random; repeat it to set each run
    #[arg(long, value_enum, value_name = "RULE", help_heading = RUNS)]
    pub(crate) ties: Vec<Ties>,
    /// Override the end of the run, such as 90s; repeat it to set each run
    #[arg(long, value_name = "TIME", value_parser = moment, help_heading = RUNS)]
    pub(crate) until: Vec<SimTime>,
    /// Override a variable or a key in the second run, such as cluster.workers=4
    #[arg(long, value_name = "NAME=VALUE", help_heading = RUNS)]
    pub(crate) set: Vec<Setting>,
    /// Output format
    #[arg(long, value_enum, default_value_t = ExplainFormat::Text)]
    pub(crate) format: ExplainFormat,
    #[command(flatten)]
    pub(crate) limits: super::Limits,
}

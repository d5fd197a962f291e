//! Arguments of `swarmlab plan`.

use std::path::PathBuf;

use clap::Args;
use swarmlab_core::internal::time::SimTime;

use super::{Images, Reports, moment};

pub(super) const HELP: &str = "\
Stack files are one stack, and later files override earlier ones. Each folder with a stack file, and each NAME=FILE, \
is a stack of its own.

Examples:
  swarmlab plan stack.yml --name shop --against cluster.yaml
      `swarmlab import` writes cluster.yaml
  swarmlab plan -c base.yml -c live.yml shop --from-docker --fail-on high
      the arguments of `docker stack deploy`, for the real cluster; also fails for lost data and
      for an outage of a minute
  swarmlab plan stack.yml --nodes 3+4
      external objects, labels and names of nodes are assumed to exist
  swarmlab plan stack.yml --against cluster.yaml --format markdown
      for a comment on a pull request; also html, junit and github
  swarmlab plan stack.yml --against cluster.yaml --format json | jq '.risks[] | select(.is_new)'
      the format is described by `swarmlab schema plan`

Exit codes:
  0  the deployment would succeed
  1  docker would refuse it, a task could not be placed, an update would fail or roll back,
     data would be lost, a route would stop working, or a file has a mistake
  2  invalid arguments or an unreadable file
With --detailed-exitcode:
  0  no changes
  1  the deployment would fail, or the arguments or a file are invalid
  2  there are changes, and the deployment would succeed";

#[derive(Debug, Args)]
pub(crate) struct Plan {
    #[command(flatten)]
    pub(crate) inputs: super::Inputs,
    #[command(flatten)]
    pub(crate) generated_cluster: super::GeneratedClusterArgs,
    #[command(flatten)]
    pub(crate) docker: super::DockerVersion,
    #[command(flatten)]
    pub(crate) detail: super::Detail,
    /// Time in the scenario to deploy at; default: its end
    #[arg(long, value_name = "TIME", value_parser = moment, requires = "against")]
    pub(crate) at: Option<SimTime>,
    /// Remove services that are not in the stack files
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true", value_name = "BOOL")]
    pub(crate) prune: Option<bool>,
    /// When to ask the registry for digests, as for docker stack deploy; default: always
    #[arg(long, value_name = "WHEN", value_parser = ["always", "changed", "never"])]
    pub(crate) resolve_image: Option<String>,
    /// Send the login of the registry to the nodes, as for docker stack deploy
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true", value_name = "BOOL")]
    pub(crate) with_registry_auth: Option<bool>,
    /// Ignored: a plan always waits for the result
    #[arg(long, short, num_args = 0..=1, require_equals = true, default_missing_value = "true", value_name = "BOOL")]
    detach: Option<bool>,
    /// Ignored: a plan shows no progress
    #[arg(long, short, num_args = 0..=1, require_equals = true, default_missing_value = "true", value_name = "BOOL")]
    quiet: Option<bool>,
    #[command(flatten)]
    pub(crate) images: Images,
    #[command(flatten)]
    pub(crate) reports: Reports,
    /// Write the cluster and the deployment as a scenario for run, check, sweep and compare
    #[arg(long, value_name = "FILE")]
    pub(crate) save: Option<PathBuf>,
    /// Let --save replace a file that is not a scenario
    #[arg(long, requires = "save")]
    pub(crate) force: bool,
    /// Exit with 2 if there are changes
    #[arg(long)]
    pub(crate) detailed_exitcode: bool,
    #[command(flatten)]
    pub(crate) limits: super::Limits,
    #[command(flatten)]
    pub(crate) gate: super::Gate,
}

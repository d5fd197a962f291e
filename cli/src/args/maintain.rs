//! Arguments of `swarmlab maintain`.

use std::path::PathBuf;

use clap::Args;

use super::{Overrides, Reports, duration};

pub(super) const HELP: &str = "\
Drains, reboots and reactivates every node, one after the other, and reports which services are
interrupted, how many requests fail, and how long it takes. The cluster is a scenario; `swarmlab
import` creates one from your own cluster.

Examples:
  swarmlab maintain cluster.yaml
  swarmlab maintain docker-compose.yml
      a stack on a generated cluster
  swarmlab maintain --reboot 5m --order zone=a,zone=b cluster.yaml
      only these nodes, in this order, each for five minutes
  swarmlab maintain --from-docker --script reboot.sh
      rehearses on the real cluster, and writes a script that does it
  swarmlab maintain --format html cluster.yaml > maintenance.html

Exit codes:
  0  every service keeps a running task and its data, and no request fails
  1  something is interrupted
  2  invalid arguments or an unreadable file";

#[derive(Debug, Args)]
pub(crate) struct Maintain {
    #[command(flatten)]
    pub(crate) inputs: super::Inputs,
    #[command(flatten)]
    pub(crate) generated_cluster: super::GeneratedClusterArgs,
    #[command(flatten)]
    pub(crate) detail: super::Detail,
    /// How long each node is away
    #[arg(long, value_name = "TIME", default_value = "90s", value_parser = duration)]
    pub(crate) reboot: u64,
    /// Nodes or labels (zone=a) in their order; default: all, in the best of several orders
    #[arg(long, value_name = "NODE", value_delimiter = ',')]
    pub(crate) order: Vec<String>,
    #[command(flatten)]
    pub(crate) overrides: Overrides,
    #[command(flatten)]
    pub(crate) reports: Reports,
    /// Write the script that does the maintenance to this file; not for a generated cluster
    #[arg(long, value_name = "FILE")]
    pub(crate) script: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) images: super::Images,
    #[command(flatten)]
    pub(crate) gate: super::Gate,
    #[command(flatten)]
    pub(crate) limits: super::Limits,
}

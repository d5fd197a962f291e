//! Arguments of `swarmlab size`.

use clap::Args;
use swarmlab_core::internal::sizing::Lose;
use swarmlab_core::internal::units::{Bytes, Cpus};

use super::Reports;

pub(super) const HELP: &str = "\
Finds the smallest number of workers on which every task of the stacks fits, even after a node or a zone \
fails. Like docker's scheduler, it counts reservations, not real use.

Examples:
  swarmlab size shop.yml monitoring.yml
      a new cluster for both stacks; every node has 4 CPUs and 16 GB of memory
  swarmlab size --cpus 8 --memory 32GB shop.yml
  swarmlab size --against cluster.yaml shop.yml
      is my cluster large enough? `swarmlab import` writes cluster.yaml
  swarmlab size --from-docker
      is the real cluster large enough for what it runs?
  swarmlab size --against cluster.yaml --lose zone=datacenter shop.yml
      survive the loss of all nodes with the same value of the label `datacenter`

Exit codes:
  0  the given cluster is large enough, or a size was found
  1  the cluster is too small, or no size is enough
  2  invalid arguments or an unreadable file";

#[derive(Debug, Args)]
pub(crate) struct Size {
    #[command(flatten)]
    pub(crate) inputs: super::Inputs,
    #[command(flatten)]
    pub(crate) detail: super::Detail,
    /// What may fail: node, zone=LABEL or nothing
    #[arg(long, value_name = "WHAT", default_value = "node")]
    pub(crate) lose: Lose,
    /// Number of managers of a new cluster; default: 3
    #[arg(long, value_name = "N", conflicts_with_all = ["against", "from_docker"],
          value_parser = clap::value_parser!(u32).range(1..=7))]
    pub(crate) managers: Option<u32>,
    /// CPUs of each node of a new cluster; default: 4
    #[arg(
        long,
        value_name = "N",
        conflicts_with_all = ["against", "from_docker"]
    )]
    pub(crate) cpus: Option<Cpus>,
    /// Memory of each node of a new cluster; default: 16GB
    #[arg(
        long,
        value_name = "SIZE",
        conflicts_with_all = ["against", "from_docker"]
    )]
    pub(crate) memory: Option<Bytes>,
    #[command(flatten)]
    pub(crate) docker: super::DockerVersion,
    #[command(flatten)]
    pub(crate) reports: Reports,
    #[command(flatten)]
    pub(crate) gate: super::Gate,
    #[command(flatten)]
    pub(crate) limits: super::Limits,
}

//! Arguments of `swarmlab shell`.

use clap::Args;
use swarmlab_core::scenario::NODE_COUNT_MAX;

use super::Swarm;

pub(super) const HELP: &str = "\
Examples:
  swarmlab shell
  swarmlab shell --machines 3             no swarm yet: begin with `docker swarm init`
  swarmlab shell scenario.yaml            stops before the first step; `run until quiet` plays them
  swarmlab shell docker-compose.yml       begins with that stack running
  swarmlab shell --strict < lines.txt     run the commands of a file, up to the first that fails

On a terminal the clock runs; `pause`, `resume` and `speed 10` control it.
Commands read files from the current directory: `docker stack deploy -c shop.yml shop`.
Type `help` for a list of commands. The history is kept in $XDG_STATE_HOME/swarmlab/history
(default ~/.local/state/swarmlab/history).";

#[derive(Debug, Args)]
pub(crate) struct Shell {
    #[command(flatten)]
    pub(crate) swarm: Swarm,
    /// Start with N machines that have not joined a swarm: node1, node2, ...
    #[arg(long, value_name = "N", conflicts_with_all = ["files", "nodes"], value_parser = clap::value_parser!(u32).range(1..=i64::from(NODE_COUNT_MAX)))]
    pub(crate) machines: Option<u32>,
    /// Stop at the first command that fails, with exit code 1
    #[arg(long)]
    pub(crate) strict: bool,
}

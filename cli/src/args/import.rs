//! Arguments of `swarmlab import`.

use std::path::PathBuf;

use clap::Args;

use super::Images;

pub(super) const HELP: &str = "\
Examples:
  swarmlab import --from-docker -o cluster.yaml
      asks the engine that docker would ask; it has to be a manager
  swarmlab import --from-docker -H ssh://root@manager1 -o cluster.yaml
  swarmlab plan stack.yml --name shop --against cluster.yaml
      rehearses a change

To import files instead, run these commands on a manager:
  docker node inspect $(docker node ls -q) > nodes.json
  docker service inspect $(docker service ls -q) > services.json
  docker network inspect $(docker network ls -q) > networks.json
  docker config inspect $(docker config ls -q) > configs.json
  docker secret inspect $(docker secret ls -q) > secrets.json
  docker inspect $(docker node ps -q $(docker node ls -q)) > tasks.json
  docker info --format '{{json .}}' > info.json
Then:
  swarmlab import *.json -o cluster.yaml";

const WRITTEN: &str = "The written scenario";

#[derive(Debug, Args)]
pub(crate) struct Import {
    /// Files with docker inspect output of any kind; default: standard input
    #[arg(value_name = "FILE", conflicts_with = "from_docker")]
    pub(crate) files: Vec<PathBuf>,
    #[command(flatten, next_help_heading = "Source")]
    pub(crate) engine: super::Engine,
    /// Output file, which keeps the keys that you have added; default: standard output
    #[arg(long, short, value_name = "FILE", help_heading = WRITTEN)]
    pub(crate) output: Option<PathBuf>,
    /// Let --output replace a file that is not a scenario
    #[arg(long, requires = "output", help_heading = WRITTEN)]
    pub(crate) force: bool,
    /// Replace names, addresses and values consistently, to share the file
    #[arg(long, help_heading = WRITTEN)]
    pub(crate) redact: bool,
    #[command(flatten, next_help_heading = WRITTEN)]
    pub(crate) images: Images,
    /// Title of the scenario
    #[arg(long, value_name = "TEXT", help_heading = WRITTEN)]
    pub(crate) title: Option<String>,
}

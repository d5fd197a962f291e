//! Arguments of `swarmlab serve`.

use clap::Args;

use super::{Listen, Swarm};

pub(super) const HELP: &str = "\
Examples:
  swarmlab serve
  DOCKER_HOST=tcp://127.0.0.1:2375 docker node ls
  DOCKER_HOST=tcp://127.0.0.1:2375 docker service create --name web --replicas 3 nginx

  swarmlab serve --nodes 3+5              one port per node
  swarmlab serve docker-compose.yml       begin with that stack running
  swarmlab serve --speed 10 cluster.yaml  run ten times as fast as real time

Listens on loopback, unless --listen names another address. Any client of the Docker Engine API can connect, \
without a password; web pages cannot. So the secret values of a FILE are replaced by placeholders.";

#[derive(Debug, Args)]
pub(crate) struct Serve {
    #[command(flatten)]
    pub(crate) swarm: Swarm,
    /// Port of the first node; further nodes use the ports after it
    #[arg(long, default_value_t = 2375)]
    pub(crate) port: u16,
    #[command(flatten)]
    pub(crate) listen: Listen,
    /// Simulated seconds per real second
    #[arg(long, value_name = "FACTOR", default_value_t = 1.0, value_parser = speed)]
    pub(crate) speed: f64,
    /// Do not bind published ports on this machine
    #[arg(long)]
    pub(crate) no_publish: bool,
}

fn speed(text: &str) -> Result<f64, String> {
    let speed: f64 = text.parse().map_err(|_| "not a number".to_owned())?;
    if speed > 0.0 && speed <= 10_000.0 {
        Ok(speed)
    } else {
        Err("must be greater than 0 and at most 10000".to_owned())
    }
}

//! `nc -z`, which scripts use to wait for a port (busybox `networking/nc_bloaty.c`).

use std::net::Ipv4Addr;

use super::{Fetch, Fetched, HttpClient, NO_TIMEOUT_NS, Url, parse_timeout_ns};
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::docker::cli::CommandOutput;
use crate::node::mesh::Asker;
use crate::shell::ParsedOptions;
use crate::state::network::{GOSSIP_PORT, MANAGER_PORT};
use crate::swarm::Swarm;

/// A running `nc` command.
#[derive(Clone, Debug)]
pub(in crate::docker) struct Nc {
    fetch: Fetch,
    is_verbose: bool,
}

/// Starts an `nc -z` command, as a fetch that only connects.
pub(in crate::docker) fn start(
    swarm: &Swarm,
    asker: Asker,
    options: &ParsedOptions,
) -> Result<HttpClient, CommandOutput> {
    let usage = || {
        CommandOutput::not_simulated(
            "nc is not simulated, except for nc -z [-v] [-w SEC] HOST PORT",
        )
    };

    let timeout_ns = match options.value("-w") {
        Some(text) => parse_timeout_ns(text).ok_or_else(usage)?,
        None => NO_TIMEOUT_NS,
    };
    let (host, port) = match &options.operands[..] {
        [host, port] if options.has("-z") => (host, port),
        _ => return Err(usage()),
    };
    // `-n` forbids looking up names.
    if options.has("-n") && host.parse::<Ipv4Addr>().is_err() {
        return Err(CommandOutput::refused(format!("nc: bad address '{host}'")));
    }

    let port: u16 = port.parse().map_err(|_| usage())?;
    let url = Url::without_request(host.clone(), port.into());
    let fetch = Fetch {
        tries_all: false,
        ..Fetch::new(swarm, asker, url, timeout_ns)
    };
    Ok(HttpClient::Nc(Nc {
        fetch,
        is_verbose: options.has("-v"),
    }))
}

/// Whether the engine of a node listens on a TCP port for other nodes.
pub(super) fn is_swarm_port(swarm: &Swarm, node: NodeId, port: u32) -> bool {
    let Some(stored) = swarm.kernel.store.node(node) else {
        return false;
    };
    let raft = &swarm.kernel.raft;
    let manager_port = u32::from(stored.listen_port.unwrap_or(MANAGER_PORT));

    let is_open_gossip_port =
        port == GOSSIP_PORT && swarm.is_up(node) && raft.awaited_key(node).is_none();
    is_open_gossip_port || (port == manager_port && raft.runs_on(node))
}

/// Whether a fault drops the packets from one host to a swarm port of another.
pub(super) fn is_blocked(swarm: &Swarm, from: NodeId, to: NodeId, port: u32) -> bool {
    let mut cuts = swarm.kernel.network.gossip_cuts(from, to);
    port == GOSSIP_PORT && cuts.any(|cut| cut.until > swarm.kernel.now)
}

impl Nc {
    /// Returns the outcome, or the time of the next poll.
    pub(super) fn poll(&mut self, swarm: &mut Swarm) -> Result<CommandOutput, SimTime> {
        let fetched = self.fetch.poll(swarm)?;
        let Url { host, port, .. } = &self.fetch.url;
        let Some((address, _)) = self.fetch.addresses.front() else {
            return Ok(CommandOutput::refused(format!("nc: bad address '{host}'")));
        };

        let is_open = matches!(fetched, Fetched::Page(_));
        let mut output = CommandOutput::default().with_exit_code((!is_open).into());
        if is_open && self.is_verbose {
            output.stderr = format!("{host} ({address}:{port}) open\n");
        }
        Ok(output)
    }
}

//! `nc -z`, which scripts use to wait for a port (busybox `networking/nc_bloaty.c`).

use super::{Fetch, Fetched, HttpClient, Url, seconds};
use crate::base::time::SimTime;
use crate::docker::cli::CommandOutput;
use crate::node::mesh::Asker;
use crate::swarm::Swarm;

/// A running `nc` command.
#[derive(Clone, Debug)]
pub(in crate::docker) struct Nc {
    fetch: Fetch,
    is_verbose: bool,
}

pub(in crate::docker) fn start(
    swarm: &Swarm,
    asker: Asker,
    arguments: &[&str],
) -> Result<HttpClient, CommandOutput> {
    let usage = || {
        CommandOutput::not_simulated(
            "nc is not simulated, except for nc -z [-v] [-w SEC] HOST PORT",
        )
    };
    let (mut letters, mut operands, mut timeout_ns) = (String::new(), Vec::new(), u64::MAX);
    let mut arguments = arguments.iter().copied();
    while let Some(argument) = arguments.next() {
        match argument
            .strip_prefix('-')
            .map(|it| (it, it.split_once('w')))
        {
            None => operands.push(argument),
            Some((own, None)) => letters += own,
            Some((_, Some((own, value)))) => {
                letters += own;
                let value = if value.is_empty() {
                    arguments.next()
                } else {
                    Some(value)
                };
                timeout_ns = value.and_then(seconds).ok_or_else(usage)?;
            }
        }
    }
    let is_scan = letters.contains('z') && letters.chars().all(|it| "zvn4".contains(it));
    let (&[host, port], true) = (&operands[..], is_scan) else {
        return Err(usage());
    };
    let url = Url {
        host: host.to_owned(),
        port: port.parse::<u16>().map_err(|_| usage())?.into(),
        path: String::new(),
    };
    let fetch = Fetch {
        tries_all: false,
        ..Fetch::new(swarm, asker, url, (timeout_ns, u64::MAX))
    };
    Ok(HttpClient::Nc(Nc {
        fetch,
        is_verbose: letters.contains('v'),
    }))
}

impl Nc {
    /// Returns the outcome, or the time of the next poll.
    pub(super) fn poll(&mut self, swarm: &mut Swarm) -> Result<CommandOutput, SimTime> {
        let (fetched, Url { host, port, .. }) = (self.fetch.poll(swarm)?, &self.fetch.url);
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

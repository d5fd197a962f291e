//! `nslookup` and `getent hosts`: names as a container resolves them.
//!
//! Upstream: busybox `networking/nslookup.c`, glibc `nss/getent.c`. Left out: `nslookup` of
//! addresses and with options, and IPv6 (the answer is empty).

use std::fmt::Write as _;

use crate::base::ids::TaskId;
use crate::docker::cli::CommandOutput;
use crate::swarm::Swarm;

/// The address of docker's embedded DNS server, the resolver of every container on a swarm network.
const RESOLVER: &str = "127.0.0.11";

/// `nslookup` sends two queries, for IPv4 and IPv6 addresses, and prints both answers.
pub(in crate::docker) fn nslookup(
    swarm: &mut Swarm,
    task: Option<TaskId>,
    arguments: &[&str],
) -> CommandOutput {
    let (Some(task), [name] | [name, RESOLVER]) = (task, arguments) else {
        return CommandOutput::not_simulated(
            "usage: nslookup NAME; other servers and options are not simulated",
        );
    };

    let head = format!("Server:\t\t{RESOLVER}\nAddress:\t{RESOLVER}:53\n\n");
    match swarm.data_plane().resolve(task, name) {
        Some(addresses) => {
            let answer = "Non-authoritative answer:\n";
            let mut names = String::new();
            for address in addresses {
                let _ = writeln!(names, "Name:\t{name}\nAddress: {address}");
            }
            CommandOutput::printed(format!("{head}{answer}{names}\n{answer}\n"))
        }
        None => {
            let not_found = format!("** server can't find {name}: NXDOMAIN\n\n");
            CommandOutput::printed(format!("{head}{not_found}{not_found}")).with_exit_code(1)
        }
    }
}

pub(in crate::docker) fn getent(
    swarm: &mut Swarm,
    task: Option<TaskId>,
    arguments: &[&str],
) -> CommandOutput {
    let (Some(task), ["hosts", name]) = (task, arguments) else {
        return CommandOutput::not_simulated(
            "usage: getent hosts NAME; other databases are not simulated",
        );
    };

    match swarm.data_plane().resolve_host(task, name) {
        Some(addresses) => {
            let mut lines = String::new();
            for address in addresses {
                let _ = writeln!(lines, "{:<15} {name}", address.to_string());
            }
            CommandOutput::printed(lines)
        }
        None => CommandOutput::default().with_exit_code(2),
    }
}

//! Runs programs that use the network, on machines and in containers.

use super::{EXIT_NOT_FOUND, Execution, Wait};
use crate::base::ids::{NodeId, TaskId};
use crate::docker::cli::CommandOutput;
use crate::docker::net_tools::fetch::{curl, nc, wget};
use crate::docker::net_tools::{look_up, options_of, ping};
use crate::docker::wait_step::WaitStep;
use crate::node::mesh::Asker;
use crate::shell::{Call, Outside, not_found};
use crate::state::network::ipv6;
use crate::swarm::Swarm;

/// Runs a program that uses the network, on a node or in one of its containers. Any other program
/// is refused.
pub(crate) fn ask_network(
    swarm: &mut Swarm,
    at: NodeId,
    container: Option<TaskId>,
    program: &Call,
) -> Execution {
    let asker = Asker {
        node: at,
        container,
    };
    let name = program.words.first().map_or("", String::as_str);
    if let Some(word) = ipv6_argument(program) {
        return CommandOutput::not_simulated(ipv6::refusal(&format!("{name} {word}"))).into();
    }
    let options = &match options_of(program) {
        Ok(options) => options,
        Err(refusal) => return refusal.into(),
    };

    match program.program {
        Some(Outside::Curl) => begin(curl::start(asker, options).map(Wait::fetch), swarm),
        Some(Outside::Wget) => begin(wget::start(swarm, asker, options).map(Wait::fetch), swarm),
        Some(Outside::Nc) => begin(nc::start(swarm, asker, options).map(Wait::fetch), swarm),
        Some(Outside::Ping) => begin(ping::start(swarm, asker, options).map(Wait::ping), swarm),
        Some(Outside::Getent | Outside::Nslookup) => {
            let arguments: Vec<&str> = options.operands.iter().map(String::as_str).collect();
            run_lookup(swarm, asker, program, &arguments).into()
        }
        Some(Outside::Top) => {
            CommandOutput::not_simulated("top is not simulated: docker ps lists what runs").into()
        }
        // Only a container gets here with `docker`, and it has no client.
        Some(Outside::Docker) | None => CommandOutput {
            stderr: not_found(name),
            ..CommandOutput::not_simulated("").with_exit_code(EXIT_NOT_FOUND)
        }
        .into(),
    }
}

/// Runs `getent` or `nslookup`. On a machine, only the names in `/etc/hosts` can be looked up.
fn run_lookup(swarm: &mut Swarm, asker: Asker, call: &Call, arguments: &[&str]) -> CommandOutput {
    let is_getent = call.program == Some(Outside::Getent);
    if asker.container.is_none() {
        if is_getent
            && let ["hosts", host] = arguments
            && let Some(address) = swarm.listed_address(asker.node, host)
        {
            return CommandOutput::printed(format!("{address:<15} {host}\n"));
        }
        let name = call.words.first().map_or("", String::as_str);
        let why = "the names of services are known in containers: docker exec CONTAINER";
        let message = format!("{name} is not simulated here; {why} {name} ...");
        return CommandOutput::not_simulated(message);
    }

    let output = if is_getent {
        look_up::getent(swarm, asker.container, arguments)
    } else {
        look_up::nslookup(swarm, asker.container, arguments)
    };
    let host = if is_getent {
        arguments.last()
    } else {
        arguments.first()
    };
    note_lookup(swarm, asker, host.copied(), &output);
    output
}

/// The first flag or address with which `curl`, `wget` or `ping` asks for IPv6.
fn ipv6_argument(call: &Call) -> Option<&String> {
    if !matches!(
        call.program,
        Some(Outside::Curl | Outside::Wget | Outside::Ping)
    ) {
        return None;
    }
    call.words.iter().skip(1).find(|word| {
        let host = word
            .trim_start_matches("http://")
            .trim_start_matches("https://")
            .split('/')
            .next();
        matches!(word.as_str(), "-6" | "--ipv6") || host.is_some_and(ipv6::is_address)
    })
}

/// Notes that a DNS lookup has used the network, and the host if it was not found.
fn note_lookup(swarm: &mut Swarm, asker: Asker, host: Option<&str>, output: &CommandOutput) {
    swarm.mesh.contacts.is_remote = true;
    if output.exit_code != 0
        && let Some(host) = host
    {
        swarm.data_plane().note_host(asker, host, None);
    }
}

/// Polls a program for the first time: it ends at once or blocks its terminal.
fn begin(started: Result<Wait, CommandOutput>, swarm: &mut Swarm) -> Execution {
    match started {
        Ok(mut wait) => match wait.poll(swarm) {
            WaitStep::Answered(outcome) => outcome.into(),
            _ => Execution::Waits(CommandOutput::default(), vec![wait]),
        },
        Err(refusal) => refusal.into(),
    }
}

/// Requests a page from a port of a machine, with the patience of a browser.
pub(crate) fn fetch_page(node: NodeId, port: u16, path: &str) -> Execution {
    let client = curl::browse(
        Asker {
            node,
            container: None,
        },
        format!("127.0.0.1:{port}{path}"),
    );
    Execution::Waits(CommandOutput::default(), vec![Wait::fetch(client)])
}

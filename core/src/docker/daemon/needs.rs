//! Whether a command needs a leader, and what it prints when there is none.

use crate::docker::cli::data_object::DataCommand;
use crate::docker::cli::network::NetworkCommand;
use crate::docker::cli::node::NodeCommand;
use crate::docker::cli::print::InspectFormat;
use crate::docker::cli::service::ServiceCommand;
use crate::docker::cli::stack::StackCommand;
use crate::docker::cli::swarm::SwarmCommand;
use crate::docker::cli::volume::VolumeCommand;
use crate::docker::cli::{CommandOutput, DockerCommand};
use crate::docker::http::{Request, RequestTarget};
use crate::manager::control::{ControlError, Refusal};

/// What a command needs from the managers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Needs {
    /// Nothing: the engine answers it.
    Nothing,
    /// A leader, for reads.
    Answer,
    /// A leader with a quorum, for writes.
    Write,
}

/// Classifies a command by what it needs from the managers before the engine can answer it.
pub(in crate::docker) fn of_command(command: &DockerCommand) -> Needs {
    match command {
        DockerCommand::Events(_)
        | DockerCommand::Image(_)
        | DockerCommand::Version(_)
        | DockerCommand::Container(_)
        | DockerCommand::Disk(_)
        | DockerCommand::Stack(StackCommand::Config(_))
        | DockerCommand::Network(NetworkCommand::Ls(_) | NetworkCommand::Inspect(_))
        | DockerCommand::Other(_) => Needs::Nothing,
        // Volumes are among these because a manager asks the leader for cluster volumes.
        DockerCommand::Info(_)
        | DockerCommand::Volume(VolumeCommand::Ls { .. } | VolumeCommand::Inspect { .. })
        | DockerCommand::Service(
            ServiceCommand::Ls(_)
            | ServiceCommand::Ps(_)
            | ServiceCommand::Inspect(_)
            | ServiceCommand::Logs(_),
        )
        | DockerCommand::Stack(
            StackCommand::Ls { .. } | StackCommand::Ps(_) | StackCommand::Services(_),
        )
        | DockerCommand::Config(DataCommand::Ls { .. } | DataCommand::Inspect { .. })
        | DockerCommand::Secret(DataCommand::Ls { .. } | DataCommand::Inspect { .. })
        | DockerCommand::Node(NodeCommand::Ls(_) | NodeCommand::Ps(_) | NodeCommand::Inspect(_)) => {
            Needs::Answer
        }
        DockerCommand::Network(NetworkCommand::Create(create))
            if super::network::local::is_bridge_request(&create.spec, &create.scope) =>
        {
            Needs::Nothing
        }
        DockerCommand::Volume(VolumeCommand::Create(create)) if create.cluster.is_none() => {
            Needs::Nothing
        }
        DockerCommand::Swarm(command) if only_shows_credentials(command) => Needs::Answer,
        // The rest of these groups counts as a write.
        DockerCommand::Service(_)
        | DockerCommand::Stack(_)
        | DockerCommand::Config(_)
        | DockerCommand::Secret(_)
        | DockerCommand::Node(_)
        | DockerCommand::Swarm(_)
        | DockerCommand::Network(_)
        | DockerCommand::Volume(_) => Needs::Write,
    }
}

/// Whether every engine but a manager's refuses a command, whatever objects it names.
pub(in crate::docker) fn is_only_for_managers(command: &DockerCommand) -> bool {
    match command {
        DockerCommand::Swarm(
            SwarmCommand::Init(_)
            | SwarmCommand::Join(_)
            | SwarmCommand::Leave(_)
            | SwarmCommand::Unlock,
        ) => false,
        DockerCommand::Swarm(_)
        | DockerCommand::Service(_)
        | DockerCommand::Stack(_)
        | DockerCommand::Config(_)
        | DockerCommand::Secret(_)
        | DockerCommand::Node(_)
        | DockerCommand::Network(NetworkCommand::Create(_))
        | DockerCommand::Volume(VolumeCommand::Create(_)) => of_command(command) != Needs::Nothing,
        _ => false,
    }
}

/// Whether only a manager's engine can answer a request.
pub(in crate::docker) fn is_request_for_managers(request: &Request) -> bool {
    let target = RequestTarget::read(&request.target);
    let is_for_any_engine = matches!(target.path().first(), Some(&("info" | "networks")));
    !is_for_any_engine && of_request(request) != Needs::Nothing
}

/// Whether a command prints a token, a key or the root certificate without rotating it.
fn only_shows_credentials(command: &SwarmCommand) -> bool {
    match command {
        SwarmCommand::Ca(ca) => !ca.rotate,
        SwarmCommand::JoinToken(token) => !token.rotate,
        SwarmCommand::UnlockKey(key) => !key.rotate,
        _ => false,
    }
}

/// The output of a command if the managers cannot answer.
pub(in crate::docker) fn unavailable_to(
    command: &DockerCommand,
    error: ControlError,
) -> CommandOutput {
    match command {
        DockerCommand::Node(NodeCommand::Inspect(_))
        | DockerCommand::Service(ServiceCommand::Inspect(_)) => {
            let mut outcome = CommandOutput::refused(format!(
                "Status: Error response from daemon: {error}, Code: 1"
            ));
            outcome.stdout.push_str("[]\n");
            outcome
        }
        _ => refused(command, error.into()),
    }
}

/// The output of a command whose first request is refused (docker/cli
/// `cli/command/inspect/inspector.go`, `cli/command/swarm/unlock_key.go`).
pub(super) fn refused(command: &DockerCommand, refusal: Refusal) -> CommandOutput {
    if let DockerCommand::Service(ServiceCommand::Scale(scale)) = command {
        let names = scale.services.iter().map(|(name, _)| name);
        let errors =
            names.map(|name| format!("{name}: Error response from daemon: {}", refusal.message));
        return CommandOutput::refused(errors.collect::<Vec<_>>().join("\n"));
    }

    let mut outcome = CommandOutput::from(refusal);
    let format = match command {
        DockerCommand::Swarm(SwarmCommand::UnlockKey(key)) if !key.rotate => {
            return outcome.after("could not fetch unlock key: ");
        }
        DockerCommand::Node(NodeCommand::Inspect(inspect)) => &inspect.format,
        DockerCommand::Service(ServiceCommand::Inspect(inspect)) => &inspect.format,
        DockerCommand::Config(DataCommand::Inspect { format, .. })
        | DockerCommand::Secret(DataCommand::Inspect { format, .. }) => format,
        _ => return outcome,
    };
    // `inspect` still prints its empty list of objects.
    outcome.stdout += match format {
        InspectFormat::Json | InspectFormat::JsonLine => "[]\n",
        InspectFormat::Template(_) => "\n",
        InspectFormat::Pretty => "",
    };
    outcome
}

/// What a request needs from the managers.
pub(in crate::docker) fn of_request(request: &Request) -> Needs {
    let target = RequestTarget::read(&request.target);
    let path = target.path();
    if request.is_read_only() {
        return match path.first().copied() {
            Some("info" | "swarm" | "nodes" | "services" | "tasks" | "secrets" | "configs") => {
                Needs::Answer
            }
            // An engine answers the rest by itself, including reads of networks.
            _ => Needs::Nothing,
        };
    }

    let concerns_machine = matches!(
        path.as_slice(),
        ["swarm", "init" | "join" | "leave" | "unlock"]
            | ["networks", "prune"]
            | ["networks", _, _]
    );
    if concerns_machine {
        return Needs::Nothing;
    }
    match path.first().copied() {
        Some("swarm" | "nodes" | "services" | "secrets" | "configs" | "networks") => Needs::Write,
        _ => Needs::Nothing,
    }
}

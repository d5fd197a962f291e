//! Whether a command needs a leader, and what it prints when there is none.

use crate::docker::cli::data_object::DataCommand;
use crate::docker::cli::network::NetworkCommand;
use crate::docker::cli::node::NodeCommand;
use crate::docker::cli::print::InspectFormat;
use crate::docker::cli::service::ServiceCommand;
use crate::docker::cli::stack::StackCommand;
use crate::docker::cli::swarm::SwarmCommand;
use crate::docker::cli::volume::VolumeCommand;
use crate::docker::cli::{Command, Outcome};
use crate::docker::http::{Request, Target};
use crate::manager::control::{ControlError, Refusal};

/// What a command needs from the managers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Needs {
    /// Nothing: the engine answers it.
    Nothing,
    /// A leader, for reads.
    Answer,
    /// A leader with a quorum, for writes.
    Write,
}

/// What a command needs from the managers.
pub(in crate::docker) fn of_command(command: &Command) -> Needs {
    match command {
        Command::Events(_)
        | Command::Image(_)
        | Command::Version(_)
        | Command::Container(_)
        | Command::Disk(_)
        | Command::Stack(StackCommand::Config(_))
        | Command::Network(NetworkCommand::Ls(_) | NetworkCommand::Inspect(_))
        | Command::Other(_) => Needs::Nothing,
        Command::Info(_)
        | Command::Service(
            ServiceCommand::Ls(_)
            | ServiceCommand::Ps(_)
            | ServiceCommand::Inspect(_)
            | ServiceCommand::Logs(_),
        )
        | Command::Stack(
            StackCommand::Ls { .. } | StackCommand::Ps(_) | StackCommand::Services(_),
        )
        | Command::Config(DataCommand::Ls { .. } | DataCommand::Inspect { .. })
        | Command::Secret(DataCommand::Ls { .. } | DataCommand::Inspect { .. })
        | Command::Node(NodeCommand::Ls(_) | NodeCommand::Ps(_) | NodeCommand::Inspect(_)) => {
            Needs::Answer
        }
        Command::Network(NetworkCommand::Create(create))
            if super::network::local::is_meant(&create.spec, &create.scope) =>
        {
            Needs::Nothing
        }
        Command::Volume(VolumeCommand::Create(create)) if create.cluster.is_none() => {
            Needs::Nothing
        }
        _ => Needs::Write,
    }
}

/// The output of a command if the managers cannot answer.
pub(in crate::docker) fn unavailable_to(command: &Command, error: ControlError) -> Outcome {
    match command {
        Command::Service(ServiceCommand::Scale(scale)) => {
            let names = scale.services.iter().map(|(name, _)| name);
            let errors: Vec<String> = names
                .map(|name| format!("{name}: Error response from daemon: {error}"))
                .collect();
            Outcome::refused(errors.join("\n"))
        }
        Command::Node(NodeCommand::Inspect(_)) | Command::Service(ServiceCommand::Inspect(_)) => {
            let mut outcome = Outcome::refused(format!(
                "Status: Error response from daemon: {error}, Code: 1"
            ));
            outcome.stdout.push_str("[]\n");
            outcome
        }
        _ => refused(command, error.into()),
    }
}

/// The output of a command whose first request is refused (docker/cli `cli/command/inspect/inspector.go`,
/// `cli/command/swarm/unlock_key.go`).
pub(super) fn refused(command: &Command, refusal: Refusal) -> Outcome {
    let mut outcome = Outcome::from(refusal);
    let format = match command {
        Command::Swarm(SwarmCommand::UnlockKey(key)) if !key.rotate => {
            return outcome.after("could not fetch unlock key: ");
        }
        Command::Node(NodeCommand::Inspect(inspect)) => &inspect.format,
        Command::Service(ServiceCommand::Inspect(inspect)) => &inspect.format,
        Command::Config(DataCommand::Inspect { format, .. })
        | Command::Secret(DataCommand::Inspect { format, .. }) => format,
        _ => return outcome,
    };
    outcome.stdout += match format {
        InspectFormat::Json | InspectFormat::JsonLine => "[]\n",
        InspectFormat::Template(_) => "\n",
        InspectFormat::Pretty => "",
    };
    outcome
}

/// What a request needs from the managers.
pub(in crate::docker) fn of_request(request: &Request) -> Needs {
    let target = Target::read(&request.target);
    match (target.path().as_slice(), request.is_question()) {
        // These concern the machine, not its node.
        (
            ["swarm", "init" | "join" | "leave" | "unlock"]
            | ["networks", "prune"]
            | ["networks", _, _],
            false,
        ) => Needs::Nothing,
        (
            [
                "info" | "swarm" | "nodes" | "services" | "tasks" | "secrets" | "configs",
                ..,
            ],
            true,
        ) => Needs::Answer,
        (
            [
                "swarm" | "nodes" | "services" | "secrets" | "configs" | "networks",
                ..,
            ],
            false,
        ) => Needs::Write,
        // An engine answers the rest by itself, including reads of networks.
        _ => Needs::Nothing,
    }
}

//! Whether a command needs a leader, and what it prints when there is none.

use crate::control::ControlError;
use crate::docker::data_object::DataCommand;
use crate::docker::network::NetworkCommand;
use crate::docker::node::NodeCommand;
use crate::docker::service::ServiceCommand;
use crate::docker::stack::StackCommand;
use crate::docker::volume::VolumeCommand;
use crate::docker::{Command, Outcome};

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
pub(super) fn of_command(command: &Command) -> Needs {
    match command {
        Command::Info(_)
        | Command::Events(_)
        | Command::Image(_)
        | Command::Version(_)
        | Command::Container(_)
        | Command::Disk(_)
        | Command::Stack(StackCommand::Config(_))
        | Command::Network(NetworkCommand::Ls(_) | NetworkCommand::Inspect(_))
        | Command::Other(_) => Needs::Nothing,
        Command::Service(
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
pub(super) fn unavailable_to(command: &Command, error: ControlError) -> Outcome {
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
        _ => error.into(),
    }
}

//! Which calls only look.

use super::ParsedCall;
use crate::docker::cli::DockerCommand;
use crate::docker::cli::container::ContainerCommand;
use crate::docker::cli::disk::DiskCommand;
use crate::docker::cli::image::ImageCommand;
use crate::docker::cli::network::NetworkCommand;
use crate::docker::cli::stack::StackCommand;
use crate::docker::cli::swarm::SwarmCommand;
use crate::docker::cli::volume::VolumeCommand;
use crate::docker::daemon::Needs;

impl ParsedCall {
    /// Whether it asks for no change of a swarm or an engine. It may still write files.
    pub(crate) fn is_read_only(&self) -> bool {
        let Self::Docker(command, _) = self else {
            return self.request().is_none_or(|request| request.is_read_only());
        };
        match &**command {
            DockerCommand::Container(
                ContainerCommand::Diff(_)
                | ContainerCommand::Inspect(_)
                | ContainerCommand::Logs(_)
                | ContainerCommand::Port { .. }
                | ContainerCommand::Ps(_)
                | ContainerCommand::Stats(_)
                | ContainerCommand::Top { .. }
                | ContainerCommand::Wait(_),
            )
            | DockerCommand::Disk(DiskCommand::Usage(_))
            | DockerCommand::Events(_)
            | DockerCommand::Image(ImageCommand::Ls { .. } | ImageCommand::Inspect { .. })
            | DockerCommand::Network(NetworkCommand::Ls(_) | NetworkCommand::Inspect(_))
            | DockerCommand::Stack(StackCommand::Config(_))
            | DockerCommand::Version(_)
            | DockerCommand::Volume(VolumeCommand::Ls { .. } | VolumeCommand::Inspect { .. }) => {
                true
            }
            DockerCommand::Swarm(SwarmCommand::Ca(it)) => !it.rotate,
            DockerCommand::Swarm(SwarmCommand::JoinToken(it)) => !it.rotate,
            DockerCommand::Swarm(SwarmCommand::UnlockKey(it)) => !it.rotate,
            DockerCommand::Container(ContainerCommand::Exec(it)) => !it.detach,
            _ => self.needs() == Needs::Answer,
        }
    }
}

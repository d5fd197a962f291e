//! The image of a new standalone container (docker/cli `cli/command/container/create.go`).

use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::docker::cli::container::{ContainerCreate, Pull};
use crate::docker::daemon::image;
use crate::manager::control::Refusal;
use crate::state::registry::familiar;
use crate::swarm::Swarm;

/// The result of providing the image of a container.
pub(super) struct PullAttempt {
    /// What the client reports, also if the pull fails.
    pub(super) progress: String,
    /// The time at which the image is complete.
    pub(super) ready_at: Result<SimTime, Refusal>,
}

impl PullAttempt {
    fn silent(ready_at: Result<SimTime, Refusal>) -> Self {
        Self {
            progress: String::new(),
            ready_at,
        }
    }
}

/// Pulls the image if `--pull` asks for that.
pub(super) fn pull(swarm: &mut Swarm, at: NodeId, command: &ContainerCreate) -> PullAttempt {
    let context = &mut swarm.kernel;
    let name = &command.settings.config.image;
    let host = context.machine(at).hostname.clone();

    let notice = match (command.pull, image::find(context, &host, name)) {
        // The reference is invalid, which the client finds out itself.
        (_, Err(refusal)) if !refusal.is_not_found() => {
            return PullAttempt::silent(Err(Refusal::by_client(refusal.message)));
        }
        (Pull::Missing, Ok(_)) | (Pull::Never, _) => return PullAttempt::silent(Ok(context.now)),
        (Pull::Missing, Err(_)) => format!("Unable to find image '{}' locally\n", familiar(name)),
        (Pull::Always, _) => String::new(),
    };

    match image::pull(context, &host, name) {
        Ok((progress, ready_at)) => PullAttempt {
            progress: notice + &progress,
            ready_at: Ok(ready_at),
        },
        Err(refusal) => PullAttempt {
            progress: notice,
            ready_at: Err(refusal),
        },
    }
}

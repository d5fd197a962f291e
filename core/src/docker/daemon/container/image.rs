//! The image of a new standalone container (docker/cli `cli/command/container/create.go`).

use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::container::{ContainerCreate, Pull};
use crate::docker::daemon::image;
use crate::manager::control::Refusal;
use crate::state::registry::familiar;
use crate::swarm::Swarm;

/// Pulls the image as `--pull` says. Returns the time at which it is complete.
pub(super) fn pull(
    swarm: &mut Swarm,
    at: NodeId,
    command: &ContainerCreate,
    printed: &mut CommandOutput,
) -> Result<SimTime, Refusal> {
    let context = &mut swarm.kernel;
    let name = &command.settings.config.image;
    let host = context.machine(at).hostname.clone();
    let mut report = |text: &str| {
        if !command.quiet {
            printed.stderr += text;
        }
    };

    match (command.pull, image::find(context, &host, name)) {
        // The client parses the reference itself.
        (_, Err(refusal)) if !refusal.is_not_found() => {
            return Err(Refusal::by_client(refusal.message));
        }
        (Pull::Always, _) => {}
        (Pull::Missing, Err(_)) => report(&format!(
            "Unable to find image '{}' locally\n",
            familiar(name)
        )),
        (Pull::Missing, Ok(_)) | (Pull::Never, _) => return Ok(context.now),
    }

    let (text, ready_at) = image::pull(context, &host, name, None)?;
    report(&text);
    Ok(ready_at)
}

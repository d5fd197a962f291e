//! The image of a new standalone container (docker/cli `cli/command/container/create.go`).

use crate::agent::{familiar, is_missing};
use crate::control::Refusal;
use crate::docker::Outcome;
use crate::docker::container::ContainerCreate;
use crate::ids::NodeId;
use crate::swarm::Swarm;
use crate::time::SimTime;

/// Refuses an image that the engine does not have.
pub(super) fn require(swarm: &Swarm, _: NodeId, image: &str) -> Result<(), Refusal> {
    if is_missing(&swarm.kernel.settings, image) {
        return Err(Refusal::not_found(format!(
            "No such image: {}",
            familiar(image)
        )));
    }
    Ok(())
}

/// Returns when the engine has the image.
pub(super) fn pull(
    swarm: &mut Swarm,
    at: NodeId,
    command: &ContainerCreate,
    _: &mut Outcome,
) -> Result<SimTime, Outcome> {
    require(swarm, at, &command.settings.config.image)?;
    Ok(swarm.kernel.now)
}

//! Whether every task of a spec ends by itself, whichever node gets it.

use super::main_process::{first_shell, has_input, script_of};
use super::preview::Preview;
use super::pull::{PullError, find, origin_of, resolve};
use crate::state::context::Context;
use crate::state::engine::{Behaviour, ImageMemory, registry_host};
use crate::state::model::{RestartCondition, TaskSpec};
use crate::state::registry::{image_of, memory_of};

/// Whether no node has the image of a task, and none can pull it.
pub(crate) fn lacks_image_everywhere(context: &Context, spec: &TaskSpec) -> bool {
    let container = &spec.container;
    let reference = container.reference();
    let stopped = context.images.stopped_registries();
    let cannot_pull = match resolve(context, &reference, container.pull.has_login) {
        Ok(_) => false,
        // A registry that runs in the swarm may come back by itself.
        Err(PullError::Away) => stopped.contains(registry_host(&reference)),
        Err(PullError::Denied | PullError::UnknownManifest) => true,
    };

    cannot_pull
        && context.store.nodes().all(|node| {
            let images = context.images.of(node.hostname(), context.now);
            images.pulls.is_empty() && find(&images, container).is_none()
        })
}

/// Whether the process of a task exits on every node. False if that may depend on chance, files,
/// the clock, the network or the name of the container.
pub(crate) fn exits_everywhere(context: &Context, spec: &TaskSpec) -> bool {
    if is_retagged(context, spec) {
        return false;
    }

    let needed_bytes = memory_of(context, spec).map_or(0, ImageMemory::initial_bytes);
    if super::memory_limit_bytes(spec).is_some_and(|limit| needed_bytes > limit) {
        return true;
    }

    let Some(words) = script_of(&context.settings, spec) else {
        let image = image_of(&context.settings, spec);
        return image.is_some_and(|it| matches!(it.behaviour, Behaviour::Exits { .. }));
    };

    let mut texts = words.iter().chain(&spec.container.env);
    let differs_by_task =
        texts.any(|it| it.contains("{{") || it.to_lowercase().contains("hostname"));
    !differs_by_task
        && !has_input(spec)
        && Preview::of(words, first_shell(spec, ""), "").is_some_and(|it| it.end.is_some())
}

/// Whether the process of a task may exit with 0, and then get no successor.
pub(crate) fn may_complete(context: &Context, spec: &TaskSpec) -> bool {
    if spec.restart.unwrap_or_default().condition == RestartCondition::Any {
        return false;
    }

    let behaviour = image_of(&context.settings, spec).map(|image| image.behaviour);
    script_of(&context.settings, spec).is_some()
        || matches!(
            behaviour,
            Some(Behaviour::Exits { code: 0, .. } | Behaviour::Crashes { code: 0, .. })
        )
}

/// Whether `docker tag` has given some node another program under the name of the image.
fn is_retagged(context: &Context, spec: &TaskSpec) -> bool {
    let container = &spec.container;
    context.store.nodes().any(|node| {
        let images = context.images.of(node.hostname(), context.now);
        find(&images, container).is_some_and(|image| {
            origin_of(context, &container.image, &image.content) != container.pull.origin
        })
    })
}

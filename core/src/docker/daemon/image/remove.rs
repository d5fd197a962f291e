//! Removes images (moby `daemon/images/{image_delete,image_prune}.go`; docker/cli
//! `cli/command/image/{remove,prune}.go`).

use super::{dangling, filtered, find, host, layer_id, short, users};
use crate::base::ids::NodeId;
use crate::docker::cli::CommandOutput;
use crate::docker::cli::values::ListFilter;
use crate::manager::control::{GrpcCode, Refusal};
use crate::node::agent::container_id;
use crate::state::api::{ImageDeleted, ImagesPruned};
use crate::state::context::Context;
use crate::state::engine::{LocalImage, split_name};
use crate::state::registry::local_name;
use crate::swarm::Swarm;

/// Whether an image has at most one tag and one repository.
fn has_single_reference(image: &LocalImage) -> bool {
    let mut repositories = image.names.iter().map(|name| split_name(name).0);
    let first = repositories.next();
    image.tags().count() <= 1 && repositories.all(|other| Some(other) == first)
}

/// Removes a name of an image, and the image with its last name. An id stands for all names.
pub(crate) fn remove(
    swarm: &mut Swarm,
    at: NodeId,
    text: &str,
    force: bool,
) -> Result<Vec<ImageDeleted>, Refusal> {
    let context = &swarm.kernel;
    let host = host(context, at);
    let mut image = find(context, &host, text)?;
    let (id, name) = (image.id(), local_name(text));
    let users = users(swarm, at, &image);
    let running = users.iter().find(|of| of.container.runs_at(context.now));
    let user = running
        .or(users.first())
        .map(|of| container_id(context.settings.seed, of.task));
    let (is_running, is_single) = (running.is_some(), has_single_reference(&image));
    let (is_named, short_id) = (image.names.contains(&name), short(&id));
    let conflict = match user.as_deref().map(short) {
        Some(user) if is_running && !is_named => Some(format!(
            "delete {short_id} (cannot be forced) - image is being used by running container {user}"
        )),
        _ if force => None,
        Some(user) if is_named && is_single => Some(format!(
            "remove repository reference {text:?} (must force) - container {user} is using its \
             referenced image {short_id}"
        )),
        _ if is_named => None,
        _ if !is_single => Some(format!(
            "delete {short_id} (must be forced) - image is referenced in multiple repositories"
        )),
        Some(user) => Some(format!(
            "delete {short_id} (must be forced) - image is being used by stopped container {user}"
        )),
        None => None,
    };
    if let Some(why) = conflict {
        return Err(Refusal::new(
            GrpcCode::AlreadyExists,
            format!("conflict: unable to {why}"),
        ));
    }
    // The digests of a repository go with its last tag.
    let is_sibling = |other: &String| split_name(other).0 == split_name(&name).0;
    let is_last = image
        .tags()
        .all(|other| *other == name || !is_sibling(other));
    let goes = |other: &String| !is_named || *other == name || is_last && is_sibling(other);
    let gone = image.names.iter().filter(|it| goes(it)).cloned();
    let mut steps: Vec<_> = gone.map(ImageDeleted::Untagged).collect();
    image.names.retain(|it| !goes(it));
    let store = swarm.kernel.images.of_mut(&host, swarm.kernel.now);
    store.images.retain(|other| other.content != image.content);
    if image.names.is_empty() && !is_running {
        steps.extend([id, layer_id(&image.content.digest)].map(ImageDeleted::Deleted));
    } else {
        store.add(image);
    }
    Ok(steps)
}

fn text(steps: &[ImageDeleted], untagged: &str, deleted: &str) -> String {
    let line = |step: &ImageDeleted| match step {
        ImageDeleted::Untagged(name) => format!("{untagged}: {name}\n"),
        ImageDeleted::Deleted(id) => format!("{deleted}: {id}\n"),
    };
    steps.iter().map(line).collect()
}

/// `docker rmi` for one image.
pub(super) fn rm(swarm: &mut Swarm, at: NodeId, name: &str, force: bool) -> CommandOutput {
    match remove(swarm, at, name, force) {
        Ok(steps) => CommandOutput::printed(text(&steps, "Untagged", "Deleted")),
        Err(refusal) if force && refusal.is_not_found() => {
            CommandOutput::from(refusal).with_exit_code(0)
        }
        Err(refusal) => refusal.into(),
    }
}

/// Removes the images without a container: those without a tag, or all.
pub(crate) fn prune(
    swarm: &mut Swarm,
    at: NodeId,
    all: bool,
    filters: &[ListFilter],
) -> Result<ImagesPruned, Refusal> {
    let all = all || dangling(filters)? == Some(false);
    let keys = ["dangling", "label", "label!", "until"];
    let mut pruned = ImagesPruned::default();
    for image in filtered(&swarm.kernel, &host(&swarm.kernel, at), filters, &keys)? {
        if (all || image.tags().next().is_none()) && users(swarm, at, &image).is_empty() {
            let steps = remove(swarm, at, &image.id(), true)?;
            pruned.images_deleted.get_or_insert_default().extend(steps);
            pruned.space_reclaimed = pruned.space_reclaimed.saturating_add(image.size_bytes);
        }
    }
    Ok(pruned)
}

/// What the client prints about pruned images, before the total.
pub(crate) fn prune_text(pruned: &ImagesPruned) -> String {
    let section = |steps| format!("Deleted Images:\n{}\n", text(steps, "untagged", "deleted"));
    pruned
        .images_deleted
        .as_deref()
        .map(section)
        .unwrap_or_default()
}

/// Asks before a prune and reads the answer from standard input. Returns the question.
pub(super) fn confirm(context: &Context, all: bool) -> Result<String, CommandOutput> {
    let which = if all {
        "images without at least one container associated to them"
    } else {
        "dangling images"
    };
    let stdout = format!(
        "WARNING! This will remove all {which}.\nAre you sure you want to continue? [y/N] \n"
    );
    let input = context.client.input().unwrap_or_default();
    if input
        .lines()
        .next()
        .is_some_and(|it| it.trim().eq_ignore_ascii_case("y"))
    {
        return Ok(stdout);
    }
    let hint = "the simulated client cannot wait for an answer: add --force".to_owned();
    Err(CommandOutput {
        stdout,
        ..CommandOutput::refused("image prune has been cancelled").with_hint(Some(hint))
    })
}

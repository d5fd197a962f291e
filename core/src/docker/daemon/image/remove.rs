//! Removes images (moby `daemon/images/{image_delete,image_prune}.go`; docker/cli
//! `cli/command/image/{remove,prune}.go`). `containerd_prune` has the rules of the other store.

use super::containerd_prune::NamesInUse;
use super::registry::repository_of;
use super::{dangling, filtered, find, host, layer_id, listed_tags, short, users};
use crate::base::ids::NodeId;
use crate::docker::cli::values::ListFilter;
use crate::docker::cli::{CommandOutput, print};
use crate::manager::control::{GrpcCode, Refusal};
use crate::node::agent::{ContainerOf, container_id};
use crate::state::api::{ImageDeleted, ImagesPruned};
use crate::state::context::Context;
use crate::state::engine::{ImageBackend, LocalImage};
use crate::state::registry::local_name;
use crate::swarm::Swarm;

/// The significant digits of the space that a prune has reclaimed.
const SIZE_DIGITS: usize = 4;

/// Whether an image has at most one tag and one repository.
fn has_single_reference(image: &LocalImage) -> bool {
    let mut repositories = image.names.iter().map(|name| repository_of(name));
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

    let users = users(swarm, at, &image);
    let running = users
        .iter()
        .find(|view| view.container.runs_at(context.now));
    let is_running = running.is_some();
    let user = running.or(users.first());
    check_removal(context, &host, &image, text, user, force)?;

    let mut steps = untag(&mut image, &local_name(text));
    steps.extend(store_or_delete(&mut swarm.kernel, &host, image, is_running));
    Ok(steps)
}

/// Puts an image back with its remaining names. One without any is deleted, unless it `is_needed`
/// by a container.
fn store_or_delete(
    context: &mut Context,
    host: &str,
    image: LocalImage,
    is_needed: bool,
) -> Vec<ImageDeleted> {
    let store = context.images.of_mut(host, context.now);
    store.images.retain(|other| other.content != image.content);
    if is_needed || !image.names.is_empty() {
        store.add(image);
        return Vec::new();
    }

    vec![
        ImageDeleted::Deleted(image.id()),
        ImageDeleted::Deleted(layer_id(&image.content.digest)),
    ]
}

/// Refuses a removal by `text`, a name or id, that is in conflict with other uses of the image.
/// `user` is a container of the image, a running one if there is any.
fn check_removal(
    context: &Context,
    host: &str,
    image: &LocalImage,
    text: &str,
    user: Option<&ContainerOf<'_>>,
    force: bool,
) -> Result<(), Refusal> {
    let conflict = if image.names.contains(&local_name(text)) {
        conflict_by_name(context, host, image, text, user, force)
    } else {
        conflict_by_id(context, image, user, force)
    };
    match conflict {
        // This code becomes the HTTP status 409, Conflict.
        Some(why) => Err(Refusal::new(
            GrpcCode::AlreadyExists,
            format!("conflict: {why}"),
        )),
        None => Ok(()),
    }
}

/// Returns why a name has to stay: it is the last one of an image with a container, `user`.
fn conflict_by_name(
    context: &Context,
    host: &str,
    image: &LocalImage,
    name: &str,
    user: Option<&ContainerOf<'_>>,
    force: bool,
) -> Option<String> {
    let user = user?;
    if force || !has_single_reference(image) {
        return None;
    }

    let refusal = match context.hosts.image_store(host) {
        ImageBackend::Overlay2 => {
            format!("unable to remove repository reference {name:?} (must force)")
        }
        ImageBackend::Containerd => {
            format!("unable to delete {} (must be forced)", local_name(name))
        }
    };
    Some(format!(
        "{refusal} - container {} is using its referenced image {}",
        short_container_id(context, user),
        short(&image.id())
    ))
}

/// Returns why an image cannot be removed with all of its names. `user` is a container of the
/// image, a running one if there is any.
fn conflict_by_id(
    context: &Context,
    image: &LocalImage,
    user: Option<&ContainerOf<'_>>,
    force: bool,
) -> Option<String> {
    let why = match user {
        Some(user) if user.container.runs_at(context.now) => format!(
            "(cannot be forced) - image is being used by running container {}",
            short_container_id(context, user)
        ),
        _ if force => return None,
        _ if !has_single_reference(image) => {
            "(must be forced) - image is referenced in multiple repositories".to_owned()
        }
        Some(user) => format!(
            "(must be forced) - image is being used by stopped container {}",
            short_container_id(context, user)
        ),
        None => return None,
    };
    Some(format!("unable to delete {} {why}", short(&image.id())))
}

fn short_container_id(context: &Context, view: &ContainerOf<'_>) -> String {
    short(&container_id(context.settings.seed, view.task)).to_owned()
}

/// Takes a name from an image. If it has no such name, it was found by id and loses all names.
fn untag(image: &mut LocalImage, name: &str) -> Vec<ImageDeleted> {
    let is_by_id = !image.names.contains(name);
    let is_sibling = |other: &str| repository_of(other) == repository_of(name);
    let is_last_tag = image.tags().all(|tag| tag == name || !is_sibling(tag));

    let mut steps = Vec::new();
    image.names.retain(|other| {
        // The digests of a repository go with its last tag.
        let is_removed = is_by_id || other == name || (is_last_tag && is_sibling(other));
        if is_removed {
            steps.push(ImageDeleted::Untagged(other.clone()));
        }
        !is_removed
    });
    steps
}

/// A line for each step, which starts with one of the two words.
fn steps_text(steps: &[ImageDeleted], untagged: &str, deleted: &str) -> String {
    let line = |step: &ImageDeleted| match step {
        ImageDeleted::Untagged(name) => format!("{untagged}: {name}\n"),
        ImageDeleted::Deleted(id) => format!("{deleted}: {id}\n"),
    };
    steps.iter().map(line).collect()
}

/// `docker rmi` for one image.
pub(super) fn rm(swarm: &mut Swarm, at: NodeId, name: &str, force: bool) -> CommandOutput {
    match remove(swarm, at, name, force) {
        Ok(steps) => CommandOutput::printed(steps_text(&steps, "Untagged", "Deleted")),
        Err(refusal) if force && refusal.is_not_found() => {
            CommandOutput::from(refusal).with_exit_code(0)
        }
        Err(refusal) => refusal.into(),
    }
}

/// `docker image prune`
pub(super) fn run_prune(
    swarm: &mut Swarm,
    at: NodeId,
    filters: &[ListFilter],
    all: bool,
    force: bool,
) -> Result<CommandOutput, CommandOutput> {
    let question = if force {
        String::new()
    } else {
        confirm(&swarm.kernel, all)?
    };
    let pruned = prune(swarm, at, all, filters)?;
    let size = print::decimal_size(pruned.space_reclaimed, SIZE_DIGITS);
    Ok(CommandOutput::printed(format!(
        "{question}{}Total reclaimed space: {size}\n",
        prune_text(&pruned)
    )))
}

/// Removes the images without a container: the dangling ones, or all. An image with a container
/// can lose some of its names.
pub(crate) fn prune(
    swarm: &mut Swarm,
    at: NodeId,
    all: bool,
    filters: &[ListFilter],
) -> Result<ImagesPruned, Refusal> {
    let includes_tagged = all || dangling(filters)? == Some(false);
    let keys = ["dangling", "label", "label!", "until"];

    let host = host(&swarm.kernel, at);
    let store = swarm.kernel.hosts.image_store(&host);

    let mut pruned = ImagesPruned::default();
    for image in filtered(&swarm.kernel, &host, filters, &keys)? {
        let is_dangling = listed_tags(&image, store).is_empty();
        if !includes_tagged && !is_dangling {
            continue;
        }

        let size_bytes = image.size_bytes;
        let steps = match store {
            ImageBackend::Overlay2 => prune_classic(swarm, at, &image)?,
            ImageBackend::Containerd => prune_containerd(swarm, at, image),
        };
        if steps
            .iter()
            .any(|it| matches!(it, ImageDeleted::Deleted(_)))
        {
            pruned.space_reclaimed = pruned.space_reclaimed.saturating_add(size_bytes);
        }
        if !steps.is_empty() {
            pruned.images_deleted.get_or_insert_default().extend(steps);
        }
    }
    Ok(pruned)
}

/// The classic store removes the names one by one, so an image with a container loses all but the
/// last.
fn prune_classic(
    swarm: &mut Swarm,
    at: NodeId,
    image: &LocalImage,
) -> Result<Vec<ImageDeleted>, Refusal> {
    if users(swarm, at, image).is_empty() {
        return remove(swarm, at, &image.id(), true);
    }

    let names = image.names.iter();
    let removals = names.filter_map(|name| remove(swarm, at, name, false).ok());
    Ok(removals.flatten().collect())
}

/// The store of containerd removes each name from which no container was made.
fn prune_containerd(swarm: &mut Swarm, at: NodeId, mut image: LocalImage) -> Vec<ImageDeleted> {
    let has_container = !users(swarm, at, &image).is_empty();
    let mut untagged = listed_tags(&image, ImageBackend::Containerd);
    image.names = NamesInUse::on(swarm, at).kept_by(&image);
    untagged.retain(|name| !image.names.contains(&local_name(name)));

    let host = host(&swarm.kernel, at);
    let deleted = store_or_delete(&mut swarm.kernel, &host, image, has_container);
    let steps = untagged.into_iter().map(ImageDeleted::Untagged);
    steps.chain(deleted).collect()
}

/// What the client prints about pruned images, before the total.
pub(crate) fn prune_text(pruned: &ImagesPruned) -> String {
    let Some(steps) = &pruned.images_deleted else {
        return String::new();
    };
    let lines = steps_text(steps, "untagged", "deleted");
    format!("Deleted Images:\n{lines}\n")
}

/// Asks before a prune and reads the answer from standard input. Returns the question.
fn confirm(context: &Context, all: bool) -> Result<String, CommandOutput> {
    let which = if all {
        "images without at least one container associated to them"
    } else {
        "dangling images"
    };
    let stdout = format!(
        "WARNING! This will remove all {which}.\nAre you sure you want to continue? [y/N] \n"
    );

    let input = context.client.input().unwrap_or_default();
    let answer = input.lines().next().unwrap_or_default();
    if answer.trim().eq_ignore_ascii_case("y") {
        return Ok(stdout);
    }

    let hint = "the simulated client cannot wait for an answer: add --force".to_owned();
    Err(CommandOutput {
        stdout,
        ..CommandOutput::refused("image prune has been cancelled").with_hint(Some(hint))
    })
}

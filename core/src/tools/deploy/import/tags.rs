//! What the tags of images pointed to, as far as the specs show it.

use super::service::ServiceRead;
use super::task::TaskRead;
use crate::base::collections::FlatMap;
use crate::docker::compose::LABEL_IMAGE;
use crate::run::scenario::{ImportedState, WallTime};
use crate::state::engine::split_name;
use crate::state::model::TaskState;
use crate::state::registry::familiar;

/// Splits `name:tag@digest` at the `@`.
pub(super) fn split_digest(image: &str) -> (&str, Option<&str>) {
    match image.split_once('@') {
        Some((name, digest)) => (name, Some(digest)),
        None => (image, None),
    }
}

/// Whether the stack file of a service names its image with a digest.
fn is_pinned_by_stack_file(service: &ServiceRead) -> bool {
    let labels = service.spec.labels.as_ref();
    labels
        .and_then(|it| it.get(LABEL_IMAGE))
        .is_some_and(|it| it.contains('@'))
}

fn repository_of(image: &str) -> String {
    let name = familiar(image);
    let (repository, _) = split_name(&name);
    repository.to_owned()
}

/// Whether `docker service update --image` seems to have set `image`, which has no digest, and the
/// registry would have given one: it has for an earlier image of that repository, and a task has
/// run the image.
fn is_resolvable_update(service: &ServiceRead, tasks: &[TaskRead], image: &str) -> bool {
    let labels = service.spec.labels.as_ref();
    let deployed_image = labels.and_then(|it| it.get(LABEL_IMAGE));
    if deployed_image.is_some_and(|it| familiar(it) == familiar(image)) {
        return false;
    }

    let image_of = |spec| &service.task_spec(spec).container_spec.image;
    let has_run = tasks.iter().any(|read| {
        let has_started = matches!(read.task.state, TaskState::Running | TaskState::Complete);
        has_started && image_of(read.task.spec) == image
    });

    let specs = tasks.iter().map(|it| it.task.spec);
    let was_repository_resolved = specs.chain([service.past.previous_spec]).any(|spec| {
        let (other_name, digest) = split_digest(image_of(spec));
        digest.is_some() && repository_of(other_name) == repository_of(image)
    });
    has_run && was_repository_resolved
}

pub(super) struct TagHistory {
    /// Whether the cluster's clients leave the digest out of `docker service update --image`, so
    /// that its lack says nothing about the registry.
    updates_skip_digest: bool,
    /// For each tag, its digests with the time at which each was first used. `None` stands for no
    /// digest.
    digests_by_tag: FlatMap<String, FlatMap<Option<String>, WallTime>>,
}

impl TagHistory {
    pub(super) fn new(updates_skip_digest: bool) -> Self {
        Self {
            updates_skip_digest,
            digests_by_tag: FlatMap::new(),
        }
    }

    /// Records the current image of a service, and the image of its `PreviousSpec` if a task has
    /// used that.
    pub(super) fn record_images(&mut self, service: &ServiceRead, tasks: &[TaskRead]) {
        // A pinned digest says nothing about where the tag points.
        if is_pinned_by_stack_file(service) {
            return;
        }

        let image_of = |spec| &service.task_spec(spec).container_spec.image;
        // `None` selects the current spec.
        let current_image = image_of(None);
        for image in [current_image, image_of(service.past.previous_spec)] {
            let (name, digest) = split_digest(image);
            // A colon before the last slash belongs to the port of a registry.
            let has_tag = name.rsplit('/').next().is_some_and(|it| it.contains(':'));
            if digest.is_some() && !has_tag {
                continue;
            }

            if digest.is_none()
                && self.updates_skip_digest
                && is_resolvable_update(service, tasks, image)
            {
                continue;
            }

            let used_at = match tasks.iter().find(|it| image_of(it.task.spec) == image) {
                Some(first_task) => first_task.created_at,
                None if image == current_image => service.updated_at.unwrap_or_default(),
                None => continue,
            };
            self.record_use(name, digest, used_at);
        }
    }

    /// Records that a tag pointed to a digest, and keeps the earliest time at which it did.
    fn record_use(&mut self, name: &str, digest: Option<&str>, used_at: WallTime) {
        let digests = self.digests_by_tag.entry(familiar(name)).or_default();
        let first_used_at = digests.entry(digest.map(str::to_owned)).or_insert(used_at);
        *first_used_at = used_at.min(*first_used_at);
    }

    /// Stores for each tag the digest that appeared last. If the tag last appeared without a
    /// digest, marks it as unresolved.
    pub(super) fn store_digests_in(self, snapshot: &mut ImportedState) {
        for (tag, digests) in self.digests_by_tag {
            if let Some((Some(digest), _)) = digests.into_iter().max_by_key(|(_, at)| *at) {
                snapshot.tags.insert(tag, digest);
            } else {
                snapshot.unresolved.push(tag);
            }
        }
    }
}

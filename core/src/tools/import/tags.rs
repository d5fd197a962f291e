//! What the tags of images pointed to, as far as the specs show it.

use super::service::ServiceRead;
use super::task::TaskRead;
use crate::base::collections::FlatMap;
use crate::docker::compose::LABEL_IMAGE;
use crate::run::scenario::{ImportedState, WallTime};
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

#[derive(Default)]
pub(super) struct TagHistory {
    /// For each tag, its digests with the time at which each was first used. `None` stands for no
    /// digest.
    digests_by_tag: FlatMap<String, FlatMap<Option<String>, WallTime>>,
}

impl TagHistory {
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

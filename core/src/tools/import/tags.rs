//! What the tags of images pointed to, as far as the specs show it.

use super::service::ServiceRead;
use super::task::TaskRead;
use crate::base::collections::FlatMap;
use crate::docker::compose::LABEL_IMAGE;
use crate::run::scenario::{ImportedState, WallTime};
use crate::state::registry::familiar;

/// For each tag, its digests with the time at which each was first used. `None` stands for no
/// digest.
#[derive(Default)]
pub(super) struct TagHistory(FlatMap<String, FlatMap<Option<String>, WallTime>>);

impl TagHistory {
    /// Records the current image of a service, and the image of its `PreviousSpec` if a task has
    /// used that.
    pub(super) fn note(&mut self, service: &ServiceRead, tasks: &[TaskRead]) {
        let labels = service.spec.labels.as_ref();
        // Skip a service whose stack file pins a digest, because that digest says nothing about
        // where the tag points.
        if labels
            .and_then(|it| it.get(LABEL_IMAGE))
            .is_some_and(|it| it.contains('@'))
        {
            return;
        }
        let image_of = |spec| &service.task_spec(spec).container_spec.image;
        for image in [None, service.past.previous_spec].map(image_of) {
            let (name, digest) = image
                .split_once('@')
                .map_or((&**image, None), |(name, it)| (name, Some(it)));
            let has_tag = name.rsplit('/').next().is_some_and(|it| it.contains(':'));
            let first = tasks.iter().find(|it| image_of(it.task.spec) == image);
            let at = match first {
                _ if digest.is_some() && !has_tag => continue,
                Some(task) => task.created_at,
                None if image == image_of(None) => service.updated_at.unwrap_or_default(),
                None => continue,
            };
            let digests = self.0.entry(familiar(name)).or_default();
            let known = digests.entry(digest.map(str::to_owned)).or_insert(at);
            *known = at.min(*known);
        }
    }

    /// Stores for each tag the digest that appeared last. If the tag last appeared without a
    /// digest, marks it as unresolved.
    pub(super) fn put_into(self, snapshot: &mut ImportedState) {
        for (tag, digests) in self.0 {
            match digests.into_iter().max_by_key(|(_, at)| *at) {
                Some((Some(digest), _)) => _ = snapshot.tags.insert(tag, digest),
                _ => snapshot.unresolved.push(tag),
            }
        }
    }
}

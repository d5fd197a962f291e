//! Which names of images a prune keeps in the store of containerd.
//!
//! Upstream: moby `daemon/containerd/image_prune.go`, `filterImagesUsedByContainers`. That store
//! keeps the very names from which containers were made, even if they now name another image.

use super::registry::repository_of;
use crate::base::collections::{BTreeSet, FlatSet};
use crate::base::ids::NodeId;
use crate::state::engine::{LocalImage, image_id};
use crate::state::registry::{familiar, local_name};
use crate::swarm::Swarm;

/// How the containers of a machine refer to their images.
#[derive(Default)]
pub(super) struct NamesInUse {
    names: FlatSet<String>,
    /// The IDs of the images that a container names by its ID or its digest.
    ids: FlatSet<String>,
}

impl NamesInUse {
    pub(super) fn on(swarm: &Swarm, at: NodeId) -> Self {
        let mut in_use = Self::default();
        for view in swarm.containers(at) {
            let container = &view.spec.container;
            let reference = container.reference();
            in_use.names.insert(local_name(&reference));
            // A reference with both a tag and a digest keeps the tag too.
            in_use.names.insert(familiar(&reference));

            if let Some(digest) = &view.container.image {
                let id = image_id(digest);
                let as_id = format!("sha256:{}", reference.trim_start_matches("sha256:"));
                if id.starts_with(&as_id) || reference.ends_with(&**digest) {
                    in_use.ids.insert(id);
                }
            }
        }
        in_use
    }

    /// Returns the names that an image has after a prune.
    pub(super) fn kept_by(&self, image: &LocalImage) -> BTreeSet<String> {
        let names = image.names.iter();
        let mut used: Vec<&String> = names.filter(|it| self.names.contains(*it)).collect();
        if used.is_empty() && self.ids.contains(&image.id()) {
            used.extend(image.tags().last().or(image.digests().last()));
        }

        // The store derives a digest from each name, so that stays as long as its repository does.
        let is_derived = |name: &String| {
            name.contains('@')
                && used
                    .iter()
                    .any(|it| repository_of(it) == repository_of(name))
        };
        let mut kept = image.names.clone();
        kept.retain(|name| used.contains(&name) || is_derived(name));
        kept
    }
}

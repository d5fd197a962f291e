//! The images on each machine, and what was pushed to registries.
//!
//! Upstream: moby `daemon/images`, `reference/store.go` (the classic image store). Names are
//! familiar: `web:1` for a tag, `web@sha256:...` for a digest. An image has one layer, which it
//! shares with no other.

use std::sync::Arc;

use super::{Image, RegistrySelector, StoppedRegistries, registry_host};
use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _, FlatMap, FlatSet};
use crate::base::ids::engine_id;
use crate::base::time::SimTime;

/// The name under which a scenario declares all images that it does not list.
pub(crate) const ALL_OTHER_IMAGES: &str = "*";

/// An image, whatever names it has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Content {
    /// The digest of its manifest.
    pub digest: Arc<str>,
    /// The image's first name, under which the scenario describes it.
    pub origin: Arc<str>,
    /// When it was built.
    pub created_at: SimTime,
}

impl Content {
    /// A build of a tag; build 0 exists from the start. Digests do not depend on the seed, so that
    /// scenarios can name them.
    pub fn built(name: &str, build: u64, created_at: SimTime) -> Self {
        Self {
            digest: image_id(&format!("{name} {build}")).into(),
            origin: name.into(),
            created_at,
        }
    }
}

/// The id of the image with this digest.
pub(crate) fn image_id(digest: &str) -> String {
    format!("sha256:{}", engine_id(0, digest))
}

/// Splits a familiar name into its repository and its tag or digest.
pub(crate) fn split_name(name: &str) -> (&str, &str) {
    name.split_once('@')
        .or_else(|| name.rsplit_once(':'))
        .unwrap_or((name, ""))
}

/// Replaces the tag in a familiar name with a digest.
fn name_by_digest(name: &str, digest: &str) -> String {
    let (repository, _) = split_name(name);
    format!("{repository}@{digest}")
}

/// An image on a machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LocalImage {
    /// What it is.
    pub content: Content,
    /// The image's tags and digests.
    pub names: BTreeSet<String>,
    /// The image's size; 0 if the scenario gives none.
    pub size_bytes: u64,
}

impl LocalImage {
    /// An image as a pull of this name leaves it.
    pub fn pulled(name: &str, content: Content, declared: Option<&Image>) -> Self {
        let by_digest = name_by_digest(name, &content.digest);
        Self {
            content,
            names: [name.to_owned(), by_digest].into_iter().collect_tree(),
            size_bytes: declared.and_then(|it| it.size).map_or(0, |size| size.0),
        }
    }

    /// Returns an image that a machine has from the start.
    fn preloaded(name: &str, declared: &Image) -> Self {
        let content = Content::built(name, 0, SimTime::ZERO);
        let mut image = Self::pulled(name, content, Some(declared));
        if declared.missing {
            // An image that is in no registry has no name with a digest.
            image.names.retain(|other| other == name);
        }
        image
    }

    /// The image's id.
    pub fn id(&self) -> String {
        image_id(&self.content.digest)
    }

    /// The image's names with a tag.
    pub fn tags(&self) -> impl Iterator<Item = &String> {
        self.names.iter().filter(|name| !name.contains('@'))
    }

    /// The image's names with a digest. An image that was never pushed has none.
    pub fn digests(&self) -> impl Iterator<Item = &String> {
        self.names.iter().filter(|name| name.contains('@'))
    }
}

/// The images and logins of a machine.
#[derive(Clone, Debug, Default)]
pub struct ImageStore {
    /// The complete images.
    pub images: Vec<LocalImage>,
    /// Downloads, with the time at which each is complete.
    pub pulls: Vec<(SimTime, LocalImage)>,
    /// The registries that its docker client is logged in to.
    pub logins: BTreeSet<String>,
}

impl ImageStore {
    /// The image with this name.
    pub fn named(&self, name: &str) -> Option<&LocalImage> {
        self.images.iter().find(|image| image.names.contains(name))
    }

    /// The image with this digest.
    pub(crate) fn with_digest(&self, digest: &str) -> Option<&LocalImage> {
        self.images
            .iter()
            .find(|image| *image.content.digest == *digest)
    }

    /// Adds an image or more names of it. Other images lose these names.
    pub fn add(&mut self, image: LocalImage) {
        for other in &mut self.images {
            other.names.retain(|name| !image.names.contains(name));
        }

        let same_content = self
            .images
            .iter_mut()
            .find(|other| other.content.digest == image.content.digest);
        match same_content {
            Some(existing) => existing.names.extend(image.names),
            None => self.images.push(image),
        }
    }

    /// Takes a name from the image that the machine has had from the start, and removes that image
    /// if it has no other.
    fn forget(&mut self, name: &str, digest: &str) {
        self.images.retain_mut(|image| {
            let has_lost_name = *image.content.digest == *digest && image.names.remove(name);
            !(has_lost_name && image.names.is_empty())
        });
    }

    fn complete_pulls(&mut self, now: SimTime) {
        while let Some(index) = self.pulls.iter().position(|(at, _)| *at <= now) {
            let (_, image) = self.pulls.remove(index);
            self.add(image);
        }
    }
}

/// A name that every machine has from the start only because its image has no size, which says that
/// a pull takes no time.
#[derive(Clone, Debug)]
struct AssumedName {
    digest: Arc<str>,
    /// The machines that have pulled or run the image under this name, and so really have it.
    users: BTreeSet<String>,
}

/// The images of all machines and registries. Clones share their contents.
#[derive(Clone, Debug, Default)]
pub struct Images {
    /// What every machine starts with.
    common: Arc<ImageStore>,
    /// The machines whose images differ from `common`, by hostname.
    machines: Arc<FlatMap<Arc<str>, Arc<ImageStore>>>,
    pushed: Arc<FlatMap<String, Content>>,
    /// The digests of the images that machines have built, and those of their names that no
    /// registry has by itself.
    built: Arc<BTreeSet<String>>,
    assumed: Arc<FlatMap<String, AssumedName>>,
    stopped: Arc<StoppedRegistries>,
    /// The published ports of the registries that run in the swarm and do not serve.
    pub(crate) closed_registry_ports: FlatSet<u32>,
    /// Whether a registry has been away at any time.
    pub(crate) has_lacked_registry: bool,
}

impl Images {
    /// The state at the start, from the images of a scenario by familiar name.
    pub fn new(declared: &BTreeMap<String, Image>) -> Self {
        // The other declarations stand for many images each.
        let single_images = || {
            declared
                .iter()
                .filter(|(name, image)| *name != ALL_OTHER_IMAGES && image.tags.is_empty())
        };

        let mut images = Self::default();
        for (name, image) in single_images().filter(|(_, image)| image.is_everywhere()) {
            let local = LocalImage::preloaded(name, image);
            if !image.preloaded {
                images.assume(&local);
            }
            Arc::make_mut(&mut images.common).images.push(local);
        }

        // Each of these machines starts with a copy of the common images.
        for (name, image) in single_images() {
            for host in &image.preloaded_on {
                let store = images.of_mut(host, SimTime::ZERO);
                store.add(LocalImage::preloaded(name, image));
            }
        }
        images
    }

    fn assume(&mut self, image: &LocalImage) {
        for name in &image.names {
            let assumed = AssumedName {
                digest: Arc::clone(&image.content.digest),
                users: BTreeSet::new(),
            };
            Arc::make_mut(&mut self.assumed).insert(name.clone(), assumed);
        }
    }

    /// Notes that a machine has pulled or run an image under a name. A tag brings its digest along,
    /// but a digest brings no tag.
    pub(crate) fn note_use(&mut self, host: &str, name: &str, digest: &str) {
        if self.assumed.is_empty() {
            return;
        }

        for name in [name, &name_by_digest(name, digest)] {
            let assumed = self.assumed.get(name);
            if assumed.is_some_and(|it| !it.users.contains(host))
                && let Some(assumed) = Arc::make_mut(&mut self.assumed).get_mut(name)
            {
                assumed.users.insert(host.to_owned());
            }
        }
    }

    /// Notes that registries are away. From then on, a machine has their images only under the
    /// names that it has used, or that the scenario states as preloaded.
    pub(crate) fn note_absence(&mut self, registries: &RegistrySelector) {
        self.has_lacked_registry = true;

        let is_affected = |name: &String| registries.contains(registry_host(name));
        let names: Vec<String> = self
            .assumed
            .keys()
            .filter(|it| is_affected(it))
            .cloned()
            .collect();
        for name in names {
            let Some(assumed) = Arc::make_mut(&mut self.assumed).remove(&name) else {
                continue;
            };

            // The users keep the name, so each needs a store of its own.
            for host in &assumed.users {
                self.of_mut(host, SimTime::ZERO);
            }
            Arc::make_mut(&mut self.common).forget(&name, &assumed.digest);
            for (host, store) in Arc::make_mut(&mut self.machines).iter_mut() {
                if !assumed.users.contains(&**host) {
                    Arc::make_mut(store).forget(&name, &assumed.digest);
                }
            }
        }
    }

    /// Lets registries refuse connections. False if they do so already.
    pub(crate) fn stop_registries(&mut self, registries: &RegistrySelector) -> bool {
        self.note_absence(registries);
        let is_stopped = true;
        Arc::make_mut(&mut self.stopped).set(registries, is_stopped)
    }

    /// Lets registries answer again. False if none of them was stopped.
    pub(crate) fn start_registries(&mut self, registries: &RegistrySelector) -> bool {
        let is_stopped = false;
        Arc::make_mut(&mut self.stopped).set(registries, is_stopped)
    }

    pub(crate) fn stopped_registries(&self) -> &StoppedRegistries {
        &self.stopped
    }

    /// The images of a machine.
    pub fn of(&self, host: &str, now: SimTime) -> Arc<ImageStore> {
        let mut store = Arc::clone(self.machines.get(host).unwrap_or(&self.common));
        if store.pulls.iter().any(|(at, _)| *at <= now) {
            Arc::make_mut(&mut store).complete_pulls(now);
        }
        store
    }

    /// The images of a machine, to change them.
    pub(crate) fn of_mut(&mut self, host: &str, now: SimTime) -> &mut ImageStore {
        let entry = Arc::make_mut(&mut self.machines).entry(host.into());
        let store = Arc::make_mut(entry.or_insert_with(|| Arc::clone(&self.common)));
        store.complete_pulls(now);
        store
    }

    /// Resets a machine to what every machine starts with.
    pub fn wipe(&mut self, host: &str) {
        Arc::make_mut(&mut self.machines).remove(host);
        for (_, assumed) in Arc::make_mut(&mut self.assumed).iter_mut() {
            assumed.users.remove(host);
        }
    }

    /// What was pushed under a name during the run.
    pub fn pushed(&self, name: &str) -> Option<&Content> {
        self.pushed.get(name)
    }

    /// Moves a tag of a registry to an image. The previous one stays available by its digest.
    pub fn push(&mut self, name: &str, content: Content) {
        let pushed = Arc::make_mut(&mut self.pushed);
        pushed.insert(name_by_digest(name, &content.digest), content.clone());
        pushed.insert(name.to_owned(), content);
    }

    /// A new image that a machine builds. Its containers behave as those of `origin`.
    pub(crate) fn build(&mut self, origin: &str, now: SimTime) -> Content {
        let digest = image_id(&format!("{origin} built {}", self.built.len()));
        Arc::make_mut(&mut self.built).insert(digest.clone());
        Content {
            digest: digest.into(),
            origin: origin.into(),
            created_at: now,
        }
    }

    /// Notes a new name of an image. If a machine has built that, the name can only be pulled after
    /// a push.
    pub(crate) fn note_name(&mut self, name: &str, content: &Content) {
        if self.built.contains(&*content.digest) {
            Arc::make_mut(&mut self.built).insert(name.to_owned());
        }
    }

    /// Whether a name is that of a build which was not pushed.
    pub(crate) fn is_unpushed(&self, name: &str) -> bool {
        self.built.contains(name) && !self.pushed.contains_key(name)
    }

    /// Whether an image was built or pushed under a name during the run.
    pub(crate) fn has_name(&self, name: &str) -> bool {
        self.built.contains(name) || self.pushed.contains_key(name)
    }

    /// The names that were pushed during the run, in order.
    pub(crate) fn pushed_names(&self) -> impl Iterator<Item = &String> {
        self.pushed.keys()
    }

    /// Pushes a new build of a tag.
    pub fn rebuild(&mut self, name: &str, now: SimTime) {
        let build = self.pushed.len() as u64 + 1;
        self.push(name, Content::built(name, build, now));
    }
}

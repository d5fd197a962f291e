//! Pulling images.
//!
//! Upstream: moby `daemon/cluster/executor/container/{adapter,controller}.go`,
//! `distribution/errors.go`. An agent asks the registry for every task, unless the image is pinned
//! to a digest that the machine has. If the pull fails, it uses the machine's image of that name.
//! Without one, the task is rejected, and before Docker 29.7 its error does not say why.
//!
//! Pulls of the same image share a download; different ones do not share bandwidth. A pull takes no
//! time if the machine has the image or the scenario gives it no size.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::controller::TaskOwner;
use super::{HiddenCause, timing};
use crate::base::time::SimTime;
use crate::state::context::Context;
use crate::state::engine::bugs::{EngineBug, EngineVersion};
use crate::state::engine::{
    Content, HUB, ImageBackend, ImageStore, LocalImage, RegistrySelector, WellKnownImage,
    registry_host, split_name,
};
use crate::state::model::{ContainerSpec, NodeDescription, TaskSpec};
use crate::state::registry::{
    declared_image, familiar, full_name, is_away, is_listed, is_loopback, is_missing, local_name,
    locate, misspelling,
};

/// The first engine that gives a task the error of its pull (moby 898a7d799e).
const REPORTS_PULL_ERRORS: EngineVersion = EngineVersion([29, 7, 0]);
/// The address that errors show for a registry outside of the swarm. It is one for documentation.
const OUTSIDE_ADDRESS: &str = "192.0.2.1";
/// A registry's reason for refusing a client.
pub(crate) const DENIED: &str = "denied: requested access to the resource is denied";

/// Why a registry does not deliver an image.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PullError {
    /// The repository needs a login or does not exist; registries do not say which.
    Denied,
    /// The repository has no such tag.
    UnknownManifest,
    /// The registry refuses connections.
    Away,
}

impl PullError {
    /// Returns the engine's error for the pull of an image, by its [`local_name`].
    pub(crate) fn text(self, name: &str, store: ImageBackend) -> String {
        match store {
            ImageBackend::Overlay2 => self.classic_text(name),
            ImageBackend::Containerd => self.containerd_text(name),
        }
    }

    fn classic_text(self, name: &str) -> String {
        match self {
            Self::Denied => format!("{}: {DENIED}", access_denied(name)),
            Self::UnknownManifest => {
                format!("manifest for {name} not found: manifest unknown: manifest unknown")
            }
            Self::Away => connection_error(registry_host(name)),
        }
    }

    /// Upstream: moby `daemon/containerd/image_pull.go`, containerd `client/pull.go`.
    fn containerd_text(self, name: &str) -> String {
        let reference = full_name(name);
        let why = match self {
            Self::Denied => return access_denied(name),
            Self::UnknownManifest => format!("{reference}: not found"),
            Self::Away => {
                let location = locate(name);
                let (_, tag_or_digest) = split_name(name);
                let path = format!("{}/manifests/{tag_or_digest}", location.path);
                let refusal = refused_request("Head", &location.registry, &path);
                format!("failed to do request: {refusal}")
            }
        };
        format!("failed to resolve reference \"{reference}\": {why}")
    }
}

fn access_denied(name: &str) -> String {
    let (repository, _) = split_name(name);
    format!(
        "pull access denied for {repository}, repository does not exist or may require \
         'docker login'"
    )
}

/// Returns the engine's error for a registry that refuses connections.
pub(crate) fn connection_error(host: &str) -> String {
    refused_request("Get", host, "")
}

/// Returns Go's error for a request to a registry that refuses connections. `path` follows `/v2/`.
fn refused_request(method: &str, host: &str, path: &str) -> String {
    let (name, port) = host.rsplit_once(':').unwrap_or((host, "443"));
    let (url, address) = if host == HUB {
        (format!("https://registry-1.{HUB}"), OUTSIDE_ADDRESS)
    } else if is_loopback(name) {
        // An engine takes a registry on its own machine as insecure, and tries HTTP last.
        (format!("http://{host}"), "127.0.0.1")
    } else if name.parse::<Ipv4Addr>().is_ok() {
        (format!("https://{host}"), name)
    } else {
        (format!("https://{host}"), OUTSIDE_ADDRESS)
    };
    format!("{method} \"{url}/v2/{path}\": dial tcp {address}:{port}: connect: connection refused")
}

/// Asks the registry for an image. A digest that was not pushed during the run counts as an older
/// build.
pub(crate) fn resolve(
    context: &Context,
    reference: &str,
    has_login: bool,
) -> Result<Content, PullError> {
    if is_away(context, registry_host(reference)) {
        return Err(PullError::Away);
    }

    let image = declared_image(&context.settings, reference);
    if !has_login && image.is_some_and(|it| it.private) {
        return Err(PullError::Denied);
    }
    if let Some(content) = context.images.pushed(&local_name(reference)) {
        return Ok(content.clone());
    }

    check_exists(context, reference)?;
    Ok(initial_content(reference))
}

/// Checks that the registry has an image which was not pushed during the run.
fn check_exists(context: &Context, reference: &str) -> Result<(), PullError> {
    let settings = &context.settings;
    let is_misspelled =
        settings.uses_well_known_images && misspelling(settings, reference).is_some();
    if is_misspelled || context.images.is_unpushed(&local_name(reference)) {
        return Err(PullError::Denied);
    }

    let lacks_only_tag = if super::inventory::is_unknown_image(context, reference) {
        has_repository(context, reference)
    } else if is_missing(settings, reference) {
        let is_declared_for_tag = settings.images.contains_key(&familiar(reference));
        declared_image(settings, reference).is_none_or(|it| !it.missing)
            || (is_declared_for_tag && WellKnownImage::of(reference).is_some())
    } else {
        return Ok(());
    };
    if lacks_only_tag {
        Err(PullError::UnknownManifest)
    } else {
        Err(PullError::Denied)
    }
}

/// Whether an image is well known, or the scenario declares it with any tag.
fn has_repository(context: &Context, reference: &str) -> bool {
    if WellKnownImage::of(reference).is_some() {
        return true;
    }

    let name = familiar(reference);
    let (repository, _) = split_name(&name);
    context.settings.images.keys().any(|declared| {
        let (declared_repository, _) = split_name(declared);
        declared_repository == repository
    })
}

/// What a reference stands for at the start of a run.
fn initial_content(reference: &str) -> Content {
    let name = familiar(reference);
    match reference.split_once('@') {
        Some((_, digest)) => Content {
            digest: digest.into(),
            origin: name.into(),
            created_at: SimTime::ZERO,
        },
        None => Content::built(&name, 0, SimTime::ZERO),
    }
}

/// Starts a pull on a machine. Returns the image and when it is complete.
pub(crate) fn pull(
    context: &mut Context,
    host: &str,
    reference: &str,
    has_login: bool,
) -> Result<(Content, SimTime), PullError> {
    let content = resolve(context, reference, has_login)?;
    note_use(context, host, reference, &content.digest);

    let settings = &context.settings;
    let now = context.now;
    let image = declared_image(settings, &content.origin);
    let local = LocalImage::pulled(&local_name(reference), content.clone(), image);
    let store = context.images.of_mut(host, now);

    // Only the build from before the run is preloaded, not one that was pushed later.
    let is_preloaded = content.created_at == SimTime::ZERO && image.is_some_and(|it| it.preloaded);
    let is_present = store.with_digest(&content.digest).is_some() || is_preloaded;
    let download_size = if is_present {
        None
    } else {
        image.and_then(|it| it.size)
    };
    let Some(size) = download_size else {
        store.add(local);
        return Ok((content, now));
    };

    // Pulls of the same image share a download.
    let same_pull = store
        .pulls
        .iter_mut()
        .find(|(_, running)| running.content.digest == content.digest);
    if let Some((at, running)) = same_pull {
        running.names.extend(local.names);
        return Ok((content, *at));
    }

    let at = now + timing::pull_ns(settings, size.0);
    store.pulls.push((at, local));
    Ok((content, at))
}

/// Notes that a machine has pulled or run an image, so that it keeps it without the registry.
pub(crate) fn note_use(context: &mut Context, host: &str, reference: &str, digest: &str) {
    context
        .images
        .note_use(host, &local_name(reference), digest);
}

/// The machine's image for a container: by digest if the spec is pinned, otherwise by name.
pub(crate) fn find<'s>(store: &'s ImageStore, container: &ContainerSpec) -> Option<&'s LocalImage> {
    match &container.pull.digest {
        Some(digest) => store.with_digest(digest),
        None => store.named(&local_name(&container.image)),
    }
}

/// How the agent's pull for a task ends.
#[derive(Clone, Copy)]
pub(super) enum PullEnd {
    Available {
        at: SimTime,
    },
    /// The pull fails, and the machine has no image to fall back on.
    Missing {
        refused_at: SimTime,
        failure: PullFailure,
    },
}

/// Why the machine of a task lacks its image.
#[derive(Clone, Copy, Debug)]
pub(super) struct PullFailure {
    error: PullError,
    pub(super) cause: Option<HiddenCause>,
}

impl PullFailure {
    fn new(context: &Context, host: &str, container: &ContainerSpec, error: PullError) -> Self {
        let image = declared_image(&context.settings, &container.reference());
        let lacks_login = !container.pull.has_login && image.is_some_and(|it| it.private);
        let cause = match error {
            PullError::Away if lacks_only_tag(context, host, container) => {
                Some(HiddenCause::TagMissing)
            }
            PullError::Away => Some(HiddenCause::RegistryAway),
            PullError::Denied if lacks_login => Some(HiddenCause::NoLogin),
            PullError::Denied | PullError::UnknownManifest => None,
        };
        Self { error, cause }
    }
}

/// Whether a container names its image by a tag, which its machine has pulled only by digest.
fn lacks_only_tag(context: &Context, host: &str, container: &ContainerSpec) -> bool {
    let name = familiar(&container.image);
    let pushed = context.images.pushed(&name);
    let store = context.images.of(host, context.now);
    let is_that_image = |image: &LocalImage| {
        *image.content.origin == name || pushed.is_some_and(|it| it.digest == image.content.digest)
    };
    container.pull.digest.is_none() && store.images.iter().any(is_that_image)
}

/// Pulls the image of a task, unless it is pinned to a digest that the machine has.
pub(super) fn ensure_image(
    context: &mut Context,
    host: &str,
    container: &ContainerSpec,
    owner: &TaskOwner,
) -> PullEnd {
    let now = context.now;
    let reference = container.reference();
    if is_away(context, registry_host(&reference)) {
        keep_only_certain_images(context, host, container);
    }

    let is_present = find(&context.images.of(host, now), container).is_some();
    if is_present && let Some(digest) = &container.pull.digest {
        note_use(context, host, &reference, digest);
        return PullEnd::Available { at: now };
    }

    let error = match pull(context, host, &reference, container.pull.has_login) {
        Ok((_, at)) => return PullEnd::Available { at },
        Err(error) => error,
    };
    let refused_at = match error {
        PullError::Away => now,
        PullError::Denied | PullError::UnknownManifest => {
            now + timing::refuse_ns(&context.settings)
        }
    };
    if !is_present {
        return PullEnd::Missing {
            refused_at,
            failure: PullFailure::new(context, host, container, error),
        };
    }

    // The agent falls back on the image that the machine has. Some engines reject the task instead.
    // That bug is not modelled, only noted.
    if error == PullError::Denied
        && let Some(service) = owner.service
    {
        context
            .incidents
            .note_trigger(EngineBug::DeniedPullRejects, service, &owner.service_name);
    }
    PullEnd::Available { at: refused_at }
}

/// Leaves a machine with the images that it has without the registry of a container.
fn keep_only_certain_images(context: &mut Context, host: &str, container: &ContainerSpec) {
    let reference = container.reference();
    let registry = RegistrySelector::Host(registry_host(&reference).to_owned());
    context.images.note_absence(&registry);

    // An entry for many images puts none of them into the stores, even with `preloaded`.
    let is_preloaded = declared_image(&context.settings, &reference).is_some_and(|it| it.preloaded);
    let is_pushed = context.images.pushed(&local_name(&reference)).is_some();
    if is_preloaded
        && !is_pushed
        && find(&context.images.of(host, context.now), container).is_none()
    {
        adopt(context, host, container);
    }
}

/// Returns the error of a task whose image the machine does not have.
pub(super) fn missing_image_error(
    context: &Context,
    container: &ContainerSpec,
    machine: &NodeDescription,
    failure: Option<PullFailure>,
) -> String {
    let reference = container.reference();
    if let Some(failure) = failure
        && EngineVersion::of(machine) >= Some(REPORTS_PULL_ERRORS)
    {
        let store = context.hosts.image_store(&machine.hostname);
        return failure.error.text(&local_name(&reference), store);
    }

    let digest = reference.find('@').map_or("", |at| &reference[at..]);
    format!("No such image: {}{digest}", familiar(&reference))
}

/// Adds the image of a container that was there before the simulation began.
pub(super) fn adopt(context: &mut Context, host: &str, container: &ContainerSpec) {
    let reference = container.reference();
    let image = declared_image(&context.settings, &reference);
    let local = LocalImage::pulled(&local_name(&reference), initial_content(&reference), image);
    note_use(context, host, &reference, &local.content.digest);
    context.images.of_mut(host, context.now).add(local);
}

/// The digest of the machine's image for a new container, whose spec then behaves as that image.
pub(crate) fn use_image(
    context: &Context,
    host: &str,
    spec: &mut Arc<TaskSpec>,
) -> Option<Arc<str>> {
    let store = context.images.of(host, context.now);
    let content = &find(&store, &spec.container)?.content;
    let origin = origin_of(context, &spec.container.image, content);
    if origin != spec.container.pull.origin {
        Arc::make_mut(spec).container.pull.origin = origin;
    }
    Some(Arc::clone(&content.digest))
}

/// The name under which the behaviour of an image is known, if `docker tag` gave it another one.
/// The scenario's entry for the new name applies if the image comes from an undeclared repository.
pub(crate) fn origin_of(context: &Context, image: &str, content: &Content) -> Option<Arc<str>> {
    if *content.origin == *image {
        return None;
    }
    let name = familiar(image);
    let is_declared = |name: &str| is_listed(&context.settings, name);
    let applies = *content.origin != name && (is_declared(&content.origin) || !is_declared(&name));
    applies.then(|| Arc::clone(&content.origin))
}

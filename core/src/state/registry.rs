//! The names of images, and what the scenario declares about them.
//!
//! Upstream: `distribution/reference`. Registries have every image that the scenario does not call
//! missing, unless they are away.

use std::net::Ipv4Addr;

use crate::state::context::{Context, Settings};
use crate::state::engine::{
    ALL_OTHER_IMAGES, Image, ImageMemory, WellKnownImage, registry_host, split_name,
};
use crate::state::message::{Message, tip};
use crate::state::model::{ContainerSpec, Service, TaskSpec, familiar_name};

/// The familiar name of an image reference, with a tag and without a digest: `web:latest` for
/// `docker.io/library/web@sha256:...`.
pub(crate) fn familiar(reference: &str) -> String {
    familiar_name(reference).into_owned()
}

/// The name of a reference in an image store. A digest replaces the tag.
pub(crate) fn local_name(reference: &str) -> String {
    let name = familiar(reference);
    let Some((_, digest)) = reference.split_once('@') else {
        return name;
    };
    let (repository, _) = split_name(&name);
    [repository, "@", digest].concat()
}

/// The registry of an image and the path of its repository there.
pub(crate) struct RepositoryLocation {
    pub(crate) registry: String,
    pub(crate) path: String,
}

/// Returns where the repository of a reference is.
pub(crate) fn locate(reference: &str) -> RepositoryLocation {
    let name = familiar(reference);
    let (repository, _) = split_name(&name);
    let registry = registry_host(repository);
    let path = match repository.split_once('/') {
        Some((host, path)) if host == registry => path.to_owned(),
        Some(_) => repository.to_owned(),
        None => format!("library/{repository}"),
    };
    RepositoryLocation {
        registry: registry.to_owned(),
        path,
    }
}

/// A reference with its registry and its tag or digest.
pub(crate) fn full_name(reference: &str) -> String {
    let RepositoryLocation { registry, path } = locate(reference);
    let name = local_name(reference);
    let (repository, _) = split_name(&name);
    let tag_or_digest = &name[repository.len()..];
    format!("{registry}/{path}{tag_or_digest}")
}

/// The key under which a declared image is stored: the repository if it lists its tags, else the
/// familiar name.
pub(crate) fn image_key(name: &str, image: &Image) -> String {
    if name == ALL_OTHER_IMAGES {
        return name.to_owned();
    }
    let name = familiar(name);
    match name.rsplit_once(':') {
        Some((repository, _)) if !image.tags.is_empty() => repository.to_owned(),
        _ => name,
    }
}

/// Whether a spec has a health check, or else leaves that of its image on.
pub(crate) fn has_health_check(settings: &Settings, spec: &TaskSpec) -> bool {
    let healthcheck = spec.container.healthcheck.as_ref();
    match healthcheck.and_then(|it| it.test.first()) {
        Some(test_kind) => test_kind != "NONE",
        None => image_of(settings, spec).is_some_and(|it| it.health.is_some()),
    }
}

/// How the image of a task behaves: as the scenario declares, or as is typical for it if the
/// scenario asks for that.
pub(crate) fn image_of<'s>(settings: &'s Settings, spec: &TaskSpec) -> Option<&'s Image> {
    let declared = declared_image(settings, spec.container.origin());
    if !settings.uses_well_known_images || declared.is_some_and(Image::describes_process) {
        return declared;
    }
    WellKnownImage::of(spec.container.origin())
        .and_then(|image| image.typical(&spec.container))
        .or(declared)
}

/// Whether the scenario has an entry for the name or the repository of an image.
pub(crate) fn is_listed(settings: &Settings, reference: &str) -> bool {
    let name = familiar(reference);
    let (repository, _) = split_name(&name);
    settings.images.contains_key(&name) || settings.images.contains_key(repository)
}

/// The question whether an official image was meant.
pub(crate) fn misspelling(settings: &Settings, reference: &str) -> Option<Message> {
    let official = WellKnownImage::meant_by(reference)?;
    if is_listed(settings, reference) {
        return None;
    }
    let name = familiar(reference);
    let (repository, _) = split_name(&name);
    Some(tip::misspelled(repository, official.name))
}

/// Why a service would not work with the real image. `well_known_images` makes that happen.
pub(crate) fn doubts(context: &Context, service: &Service) -> Vec<Message> {
    let settings = &context.settings;
    let container = &service.spec.task.container;
    let reference = container.origin();
    if declared_image(settings, reference).is_some_and(Image::describes_process) {
        return Vec::new();
    }

    let Some(image) = WellKnownImage::of(reference) else {
        let is_built_or_pushed = context.images.has_name(&familiar(reference));
        if is_built_or_pushed {
            return Vec::new();
        }
        return Vec::from_iter(misspelling(settings, reference));
    };

    let mut doubts = Vec::new();
    if let Some(variable) = image.lacking(container) {
        doubts.push(tip::needs_variable(service.name(), image.name, variable));
    }
    doubts.extend(image_mistakes(service.name(), container));
    if let Some(port) = unpublished_typical_port(service, image) {
        doubts.push(tip::other_port(service.name(), image.name, port.into()));
    }
    doubts
}

/// Returns the port on which an image typically listens, if a service publishes only other ports.
/// Returns `None` for an image whose port every run assumes anyway.
fn unpublished_typical_port(service: &Service, image: &WellKnownImage) -> Option<u32> {
    if image.port.is_some() {
        return None;
    }
    let typical_port = image.typical(&service.spec.task.container)?.serving.port?;
    let ports = &service.endpoint.as_ref()?.ports;
    let is_published = ports.iter().any(|port| port.target_port == typical_port);
    (!ports.is_empty() && !is_published).then_some(typical_port)
}

/// What the tag of a well-known image proves to be wrong with a container.
pub(crate) fn image_mistakes(service: &str, container: &ContainerSpec) -> Vec<Message> {
    let name = familiar(container.origin());
    let mut mistakes = Vec::new();
    if let Some(image) = WellKnownImage::of(&name)
        && let Some(stale) = image.stale_mount(container)
        && stale.is_certain
    {
        mistakes.push(tip::data_moved(service, &name, &stale.moved.to));
    }
    if let Some(variable) = WellKnownImage::of(&name).and_then(|it| it.dangling_variable(container))
    {
        mistakes.push(tip::lacks_secret(service, &name, variable));
    }
    if let Some(program) = lacked_program(container) {
        mistakes.push(tip::lacks_program(service, &name, program));
    }
    mistakes
}

/// The program of a health check, if the image is known to lack it.
pub(crate) fn lacked_program(container: &ContainerSpec) -> Option<&str> {
    // The first entry of the test is `CMD` or `CMD-SHELL`.
    let command = container.healthcheck.as_ref()?.test.get(1)?;
    let has_fallback = command
        .split("||")
        .skip(1)
        .any(|alternative| !alternative.trim().starts_with("exit 1"));
    if has_fallback {
        return None;
    }

    let program = command.split(' ').next()?;
    let is_lacking = WellKnownImage::has_program(container, program) == Some(false);
    is_lacking.then_some(program)
}

/// The version that the image of a service is taken to have, if that matters and its tag does not
/// say it.
pub(crate) fn assumed_version(service: &Service) -> Option<String> {
    let container = &service.spec.task.container;
    let image = WellKnownImage::of(container.origin())?;
    let stale = image.stale_mount(container)?;
    if stale.is_certain {
        return None;
    }

    Some(format!(
        "{} ({} {} needs its volume at {})",
        service.name(),
        image.name,
        stale.moved.from,
        stale.moved.to
    ))
}

/// What a newcomer should know about the image of a service.
pub(crate) fn tips(context: &Context, service: &Service) -> Vec<Message> {
    let mut tips = doubts(context, service);

    let container = &service.spec.task.container;
    let name = familiar(&container.image);
    if context.images.is_unpushed(&name) {
        tips.push(tip::not_pushed(service.name(), &name));
    }

    if tips.is_empty()
        && context.settings.uses_well_known_images
        && container.mounts.is_empty()
        && let Some(image) = WellKnownImage::of(container.origin())
        && let Some(path) = image.data_path(container)
    {
        tips.push(tip::unsaved_data(service.name(), image.name, path));
    }
    tips
}

/// The declaration of an image: for its tag, or else for its repository, or else for all others.
pub(crate) fn declared_image<'s>(settings: &'s Settings, reference: &str) -> Option<&'s Image> {
    let (_, image) = declaration(settings, reference)?;
    Some(image)
}

/// Returns what [`declared_image`] does, with its key.
fn declaration<'s>(settings: &'s Settings, reference: &str) -> Option<(&'s String, &'s Image)> {
    let images = &settings.images;
    if images.is_empty() {
        return None;
    }

    let name = familiar_name(reference);
    let for_repository = || {
        let (repository, _) = name.rsplit_once(':')?;
        images.get_key_value(repository)
    };
    images
        .get_key_value(&*name)
        .or_else(for_repository)
        .or_else(|| images.get_key_value(ALL_OTHER_IMAGES))
}

/// Returns the memory that a container uses, if the scenario states it for the container's image.
pub(crate) fn memory_of(context: &Context, spec: &TaskSpec) -> Option<ImageMemory> {
    if !context.tracks_memory {
        return None;
    }
    let (_, image) = declaration(&context.settings, spec.container.origin())?;
    image.memory.is_stated().then_some(image.memory)
}

/// Whether the registry at a host refuses connections: an event has stopped it, or it runs in the
/// swarm and does not serve.
pub(crate) fn is_away(context: &Context, host: &str) -> bool {
    context.images.stopped_registries().contains(host) || is_closed_in_swarm(context, host)
}

fn is_closed_in_swarm(context: &Context, host: &str) -> bool {
    let closed_ports = &context.images.closed_registry_ports;
    let Some((name, port)) = host.rsplit_once(':') else {
        return false;
    };
    if !port.parse().is_ok_and(|port| closed_ports.contains(&port)) {
        return false;
    }

    let mut machines = context.hosts.machines.iter();
    is_loopback(name) || machines.any(|(hostname, address)| hostname == name || address == name)
}

pub(crate) fn is_loopback(name: &str) -> bool {
    name == "localhost" || name.parse().is_ok_and(|it: Ipv4Addr| it.is_loopback())
}

/// Whether no registry has an image. A reference with a digest ignores the tags.
pub(crate) fn is_missing(settings: &Settings, reference: &str) -> bool {
    let Some(image) = declared_image(settings, reference) else {
        return false;
    };
    if image.missing {
        return true;
    }
    if image.tags.is_empty() || reference.contains('@') {
        return false;
    }

    let name = familiar(reference);
    let (_, tag) = name.rsplit_once(':').unwrap_or_default();
    let matches_tag = |pattern: &String| match pattern.strip_suffix('*') {
        Some(prefix) => tag.starts_with(prefix),
        None => tag == pattern,
    };
    !image.tags.iter().any(matches_tag)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repository_has_the_tags_that_are_known() {
        let known = |tags: &[&str]| Image {
            tags: tags.iter().map(|&tag| tag.to_owned()).collect(),
            ..Image::default()
        };
        let gone = Image {
            missing: true,
            ..Image::default()
        };
        let images = [
            ("docker.io/library/web", known(&["1", "1.2*", "latest"])),
            ("web:3", Image::default()),
            ("web:4", gone),
            ("host:5000/web", known(&["1"])),
            ("*", Image::default()),
        ];
        let images = images.map(|(name, image)| (image_key(name, &image), image));
        let settings = Settings {
            images: images.into_iter().collect(),
            ..Settings::default()
        };
        let digest = "@sha256:0123456789abcdef0123456789abcdef";
        for (reference, expected) in [
            ("web", false),
            ("library/web:1", false),
            ("web:1.2.3-alpine", false),
            ("web:1.3", true),
            ("web:2", true),
            ("docker.io/library/web:2", true),
            (&format!("web:2{digest}"), false),
            ("web:3", false),
            ("web:4", true),
            ("host:5000/web:1", false),
            ("host:5000/web", true),
            ("other/web:2", false),
        ] {
            assert_eq!(is_missing(&settings, reference), expected, "{reference}");
        }
    }

    #[test]
    fn names() {
        let names = [
            ("web", "web:latest"),
            ("web:1", "web:1"),
            ("docker.io/library/web:1@sha256:ab", "web:1"),
            ("library/web", "web:latest"),
            ("host:5000/web", "host:5000/web:latest"),
            ("", ":latest"),
        ];
        for (reference, name) in names {
            assert_eq!(familiar(reference), name);
        }
    }
}

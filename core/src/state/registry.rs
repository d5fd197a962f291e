//! The names of images, and what the scenario declares about them.
//!
//! Upstream: `distribution/reference`. Registries have every image that the scenario does not call
//! missing.

use crate::state::context::{Context, Settings};
use crate::state::engine::{ALL_OTHER_IMAGES, Image, WellKnownImage, split_name};
use crate::state::message::{Message, tip};
use crate::state::model::{ContainerSpec, Service, TaskSpec, familiar_name};

/// The familiar name of an image reference, with a tag and without a digest: `web:latest` for
/// `docker.io/library/web@sha256:...`.
pub fn familiar(reference: &str) -> String {
    familiar_name(reference).into_owned()
}

/// The name of a reference in an image store. A digest replaces the tag.
pub(crate) fn local_name(reference: &str) -> String {
    let name = familiar(reference);
    match reference.split_once('@') {
        Some((_, digest)) => [split_name(&name).0, "@", digest].concat(),
        None => name,
    }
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

/// How the image of a task behaves: as the scenario declares, or as is typical for it if the
/// scenario asks for that.
pub(crate) fn image_of<'s>(settings: &'s Settings, spec: &TaskSpec) -> Option<&'s Image> {
    let declared = declared_image(settings, spec.container.origin());
    if !uses_well_known(settings) || declared.is_some_and(Image::describes_process) {
        return declared;
    }
    let known = WellKnownImage::of(spec.container.origin());
    known
        .and_then(|it| it.typical(&spec.container))
        .or(declared)
}

/// Whether the scenario has `well_known_images: true`.
pub(crate) fn uses_well_known(settings: &Settings) -> bool {
    settings.uses_well_known_images()
}

/// Whether the scenario has an entry for the name or the repository of an image.
pub(crate) fn is_listed(settings: &Settings, reference: &str) -> bool {
    let (name, images) = (familiar(reference), &settings.images);
    images.contains_key(&name) || images.contains_key(split_name(&name).0)
}

/// The question whether an official image was meant.
pub(crate) fn misspelling(settings: &Settings, reference: &str) -> Option<Message> {
    let meant = WellKnownImage::meant_by(reference).filter(|_| !is_listed(settings, reference))?;
    Some(tip::misspelled(
        split_name(&familiar(reference)).0,
        meant.name,
    ))
}

/// Why a service would not work with the real image. `well_known_images` makes that happen.
pub(crate) fn doubts(context: &Context, service: &Service) -> Vec<Message> {
    let (settings, container) = (&context.settings, &service.spec.task.container);
    let reference = container.origin();
    if declared_image(settings, reference).is_some_and(Image::describes_process) {
        return Vec::new();
    }
    let Some(image) = WellKnownImage::of(reference) else {
        let is_own = context.images.has_name(&familiar(reference));
        return Vec::from_iter(misspelling(settings, reference).filter(|_| !is_own));
    };
    let lacking = image.lacking(container);
    let lacking = lacking.map(|name| tip::needs_variable(service.name(), image.name, name));
    let ports = service.endpoint.iter().flat_map(|endpoint| &endpoint.ports);
    let targets: Vec<u32> = ports.map(|port| port.target_port).collect();
    let typical = image.typical(container).and_then(|it| it.serving.port);
    let other_port = typical
        .filter(|port| image.port.is_none() && !targets.is_empty() && !targets.contains(port))
        .map(|port| tip::other_port(service.name(), image.name, port.into()));
    let mistakes = image_mistakes(service.name(), container);
    lacking
        .into_iter()
        .chain(mistakes)
        .chain(other_port)
        .collect()
}

/// What the tag of a well-known image proves to be wrong with a container.
pub(crate) fn image_mistakes(service: &str, container: &ContainerSpec) -> Vec<Message> {
    let name = familiar(container.origin());
    let stale = WellKnownImage::of(&name)
        .and_then(|it| it.stale_mount(container))
        .filter(|it| it.1);
    let stale = stale.map(|(moved, _)| tip::data_moved(service, &name, &moved.to));
    stale
        .into_iter()
        .chain(lacked_program(container).map(|it| tip::lacks_program(service, &name, it)))
        .collect()
}

/// The program of a health check, if the image is known to lack it.
pub(crate) fn lacked_program(container: &ContainerSpec) -> Option<&str> {
    let check = container.healthcheck.as_ref().and_then(|it| it.test.get(1));
    // With `||`, it may have a second way.
    let check = check.filter(|it| {
        it.split("||")
            .skip(1)
            .all(|it| it.trim().starts_with("exit 1"))
    });
    let program = check.and_then(|it| it.split(' ').next());
    program.filter(|it| WellKnownImage::has_program(container, it) == Some(false))
}

/// The version that the image of a service is taken to have, if that matters and its tag does not
/// say it.
pub(crate) fn assumed_version(service: &Service) -> Option<String> {
    let container = &service.spec.task.container;
    let image = WellKnownImage::of(container.origin())?;
    let (moved, _) = image.stale_mount(container).filter(|it| !it.1)?;
    Some(format!(
        "{} ({} {} needs its volume at {})",
        service.name(),
        image.name,
        moved.from,
        moved.to
    ))
}

/// What a newcomer should know about the image of a service.
pub(crate) fn tips(context: &Context, service: &Service) -> Vec<Message> {
    let (mut tips, container) = (doubts(context, service), &service.spec.task.container);
    let name = familiar(&container.image);
    if context.images.is_unpushed(&name) {
        tips.push(tip::not_pushed(service.name(), &name));
    }
    let known = WellKnownImage::of(container.origin());
    if let Some(image) = known.filter(|_| tips.is_empty() && uses_well_known(&context.settings))
        && let Some(path) = image
            .data_path(container)
            .filter(|_| container.mounts.is_empty())
    {
        tips.push(tip::unsaved_data(service.name(), image.name, path));
    }
    tips
}

/// The declaration of an image: for its tag, or else for its repository, or else for all others.
pub(crate) fn declared_image<'s>(settings: &'s Settings, reference: &str) -> Option<&'s Image> {
    if settings.images.is_empty() {
        return None;
    }
    let name = familiar_name(reference);
    let own = settings.images.get(&*name);
    let own = own.or_else(|| settings.images.get(name.rsplit_once(':')?.0));
    own.or_else(|| settings.images.get(ALL_OTHER_IMAGES))
}

/// Whether no registry has an image. A reference with a digest ignores the tags.
pub(crate) fn is_missing(settings: &Settings, reference: &str) -> bool {
    declared_image(settings, reference).is_some_and(|image| {
        let name = familiar(reference);
        let (_, tag) = name.rsplit_once(':').unwrap_or_default();
        let is_it = |known: &String| match known.strip_suffix('*') {
            Some(start) => tag.starts_with(start),
            None => tag == known,
        };
        let is_known = image.tags.is_empty() || reference.contains('@');
        image.missing || !(is_known || image.tags.iter().any(is_it))
    })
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

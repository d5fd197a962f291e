//! The names of images, and what the scenario declares about them.
//!
//! Upstream: `distribution/reference`. Registries have every image that the scenario does not call missing.

use crate::state::context::Settings;
use crate::state::engine::{ALL_OTHER_IMAGES, Image, split_name};
use crate::state::model::TaskSpec;

/// The familiar name of an image reference, with a tag and without a digest: `web:latest` for
/// `docker.io/library/web@sha256:...`.
pub fn familiar(reference: &str) -> String {
    let name = reference.split('@').next().unwrap_or_default();
    let name = name.strip_prefix("docker.io/").unwrap_or(name);
    let name = name.strip_prefix("library/").unwrap_or(name);
    let has_tag = name.bytes().rfind(|byte| matches!(byte, b'/' | b':')) == Some(b':');
    [name, if has_tag { "" } else { ":latest" }].concat()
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

/// The declared image of a task.
pub(crate) fn image_of<'s>(settings: &'s Settings, spec: &TaskSpec) -> Option<&'s Image> {
    declared_image(settings, spec.container.origin())
}

/// The declaration of an image: for its tag, or else for its repository, or else for all others.
pub(crate) fn declared_image<'s>(settings: &'s Settings, reference: &str) -> Option<&'s Image> {
    if settings.images.is_empty() {
        return None;
    }
    let name = familiar(reference);
    let own = settings.images.get(&name);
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

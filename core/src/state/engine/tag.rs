//! What the reference of an image says about its content.

/// The repository without Docker Hub's name, and the tag; empty if there is none.
pub(super) fn repository_and_tag(reference: &str) -> (&str, &str) {
    let name = reference.split('@').next().unwrap_or_default();
    let name = name.strip_prefix("docker.io/").unwrap_or(name);
    let name = name.strip_prefix("library/").unwrap_or(name);
    // A colon before a slash belongs to the port of a registry.
    name.rsplit_once(':')
        .filter(|(_, tag)| !tag.contains('/'))
        .unwrap_or((name, ""))
}

/// Returns the name of an image without its registry, its owner and its tag.
pub(crate) fn image_name(reference: &str) -> &str {
    let (repository, _) = repository_and_tag(reference);
    repository.rsplit('/').next().unwrap_or_default()
}

/// Whether a reference names an official image, on Docker Hub or a mirror of it.
pub(crate) fn is_official(reference: &str, name: &str) -> bool {
    let (repository, _) = repository_and_tag(reference);
    repository
        .strip_suffix(name)
        .is_some_and(|prefix| prefix.is_empty() || prefix.ends_with("/library/"))
}

/// The version in a tag such as `v3.1-alpine`. Such a tag moves on, so the numbers that it leaves
/// open are the highest.
pub(crate) fn tag_version(reference: &str) -> Option<[u32; 3]> {
    let (_, tag) = repository_and_tag(reference);
    let dotted = tag.trim_start_matches('v').split('-').next()?;

    let mut numbers = dotted.split('.').map(|it| it.parse().ok());
    let major = numbers.next()??;
    let minor = numbers.next().flatten().unwrap_or(u32::MAX);
    let patch = numbers.next().flatten().unwrap_or(u32::MAX);
    Some([major, minor, patch])
}

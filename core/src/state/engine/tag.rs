//! What the reference of an image says about its content.

/// The repository without Docker Hub's name, and the tag; empty if there is none.
pub(super) fn repository_and_tag(reference: &str) -> (&str, &str) {
    let name = reference.split('@').next().unwrap_or_default();
    let name = name.strip_prefix("docker.io/").unwrap_or(name);
    let name = name.strip_prefix("library/").unwrap_or(name);
    name.rsplit_once(':')
        .filter(|it| !it.1.contains('/'))
        .unwrap_or((name, ""))
}

/// Returns the name of an image without its registry, its owner and its tag.
pub(crate) fn image_name(reference: &str) -> &str {
    repository_and_tag(reference)
        .0
        .rsplit('/')
        .next()
        .unwrap_or_default()
}

/// Whether a reference names an official image, on Docker Hub or a mirror of it.
pub(crate) fn is_official(reference: &str, name: &str) -> bool {
    let before = repository_and_tag(reference).0.strip_suffix(name);
    before.is_some_and(|it| it.is_empty() || it.ends_with("/library/"))
}

/// The version in a tag such as `v3.1-alpine`. Such a tag moves on, so the numbers that it leaves
/// open are the highest.
pub(crate) fn tag_version(reference: &str) -> Option<[u32; 3]> {
    let tag = repository_and_tag(reference).1.trim_start_matches('v');
    let mut numbers = tag.split('-').next()?.split('.').map(|it| it.parse().ok());
    let major = numbers.next()??;
    let mut next = || numbers.next().flatten().unwrap_or(u32::MAX);
    Some([major, next(), next()])
}

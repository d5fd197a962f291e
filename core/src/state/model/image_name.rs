//! The name by which docker shows an image.

use std::borrow::Cow;

/// Returns the name of an image with its tag, and without the default registry and the digest.
/// Copies it only to add the tag.
pub(crate) fn familiar_name(reference: &str) -> Cow<'_, str> {
    let name = reference.split('@').next().unwrap_or_default();
    let name = name.strip_prefix("docker.io/").unwrap_or(name);
    let name = name.strip_prefix("library/").unwrap_or(name);
    let has_tag = name.bytes().rfind(|byte| matches!(byte, b'/' | b':')) == Some(b':');
    if has_tag {
        name.into()
    } else {
        [name, ":latest"].concat().into()
    }
}

//! Validation of image references (`distribution/reference`, the grammar of `reference.go`).

const NAME_BYTES_MAX: usize = 255;
const TAG_BYTES_MAX: usize = 128;
const DIGEST_DIGITS_MIN: usize = 32;

/// Whether a text is `[domain/]path[:tag][@digest]`.
pub(crate) fn is_reference(text: &str) -> bool {
    let (name, digest) = match text.split_once('@') {
        Some((name, digest)) => (name, Some(digest)),
        None => (text, None),
    };
    if digest.is_some_and(|digest| !is_digest(digest)) {
        return false;
    }

    // A colon after the last slash begins a tag; before it, it belongs to the port of the domain.
    let last_component_start = name.rfind('/').map_or(0, |slash| slash + 1);
    let (name, tag) = match name[last_component_start..].split_once(':') {
        Some((_, tag)) => (&name[..name.len() - tag.len() - 1], Some(tag)),
        None => (name, None),
    };
    tag.is_none_or(is_tag) && is_name(name)
}

/// Whether a text is `[domain/]path`.
fn is_name(text: &str) -> bool {
    if text.len() > NAME_BYTES_MAX {
        return false;
    }
    match text.split_once('/') {
        Some((domain, path)) if looks_like_domain(domain) => is_host(domain) && is_path(path),
        _ => is_path(text),
    }
}

/// Whether the text before the first slash of a name means a registry.
fn looks_like_domain(text: &str) -> bool {
    text == "localhost"
        || text.contains(['.', ':'])
        || text.bytes().any(|byte| byte.is_ascii_uppercase())
}

fn is_path(text: &str) -> bool {
    text.split('/').all(is_component)
}

/// Runs of lower-case letters and digits, between them `.`, `_`, `__` or any number of `-`.
fn is_component(text: &str) -> bool {
    let mut has_alphanumeric = false;
    let mut separator = String::new();
    for character in text.chars() {
        if character.is_ascii_lowercase() || character.is_ascii_digit() {
            let is_allowed = separator.is_empty()
                || matches!(separator.as_str(), "." | "_" | "__")
                || separator.bytes().all(|byte| byte == b'-');
            if !is_allowed {
                return false;
            }
            separator.clear();
            has_alphanumeric = true;
        } else if has_alphanumeric && matches!(character, '.' | '_' | '-') {
            separator.push(character);
        } else {
            return false;
        }
    }
    has_alphanumeric && separator.is_empty()
}

fn is_host(text: &str) -> bool {
    let (host, port) = text.split_once(':').unwrap_or((text, "0"));
    let is_label = |label: &str| {
        !label.is_empty()
            && !label.starts_with('-')
            && !label.ends_with('-')
            && label
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
    };
    host.split('.').all(is_label) && !port.is_empty() && port.bytes().all(|b| b.is_ascii_digit())
}

fn is_tag(text: &str) -> bool {
    let mut bytes = text.bytes();
    let first = bytes.next();
    first.is_some_and(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
        && text.len() <= TAG_BYTES_MAX
        && bytes.all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'.' | b'-'))
}

fn is_digest(text: &str) -> bool {
    text.split_once(':').is_some_and(|(algorithm, hex)| {
        algorithm.starts_with(|c: char| c.is_ascii_alphabetic())
            && hex.len() >= DIGEST_DIGITS_MIN
            && hex.bytes().all(|byte| byte.is_ascii_hexdigit())
    })
}

#[cfg(test)]
mod tests {
    use super::is_reference;

    #[test]
    fn references_are_told_from_other_texts() {
        for text in [
            "nginx",
            "nginx:1.27-alpine",
            "library/nginx",
            "dockersamples/visualizer:latest",
            "registry.example.com:5000/team/app:v1",
            "localhost/app",
            "a__b/c--d.e",
            "nginx@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
        ] {
            assert!(is_reference(text), "{text}");
        }
        for text in [
            "", "Nginx", "nginx:", ":1", "a//b", "-a", "a-", "a___b", "nginx:@", "a b",
        ] {
            assert!(!is_reference(text), "{text}");
        }
    }
}

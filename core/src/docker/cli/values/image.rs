//! Image references as the client completes them (`distribution/reference`).

/// The familiar form of a reference, with `:latest` if it has no tag or digest. An invalid
/// reference gets no tag: the manager rejects it.
pub(crate) fn with_default_tag(image: &str) -> String {
    let image = image.strip_prefix("docker.io/").unwrap_or(image);
    let image = image
        .strip_prefix("library/")
        .filter(|name| !name.contains('/'))
        .unwrap_or(image);

    let name = image.rsplit('/').next().unwrap_or(image);
    let has_capitals = name.chars().any(|c| c.is_ascii_uppercase());
    if image.is_empty() || name.contains([':', '@']) || has_capitals {
        return image.to_owned();
    }
    format!("{image}:latest")
}

#[cfg(test)]
mod tests {
    use super::with_default_tag;

    #[test]
    fn latest_is_added_where_nothing_is_said() {
        for (image, want) in [
            ("nginx", "nginx:latest"),
            ("nginx:1", "nginx:1"),
            ("docker.io/library/nginx", "nginx:latest"),
            ("registry:5000/nginx", "registry:5000/nginx:latest"),
            ("nginx@sha256:00", "nginx@sha256:00"),
            ("UPPER", "UPPER"),
            ("", ""),
        ] {
            assert_eq!(with_default_tag(image), want);
        }
    }
}

//! The target of a request: the path after the API version, and the query.

use percent_encoding::percent_decode_str;

/// A parsed request target.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestTarget {
    /// The API version, such as `v1.50`, if the path has one.
    pub(in crate::docker) version: Option<String>,
    path: Vec<String>,
    query: Vec<(String, String)>,
}

impl RequestTarget {
    /// Parses a percent-encoded path with its query.
    pub fn read(text: &str) -> Self {
        let (path, query) = text.split_once('?').unwrap_or((text, ""));
        let parts = path.split('/').filter(|part| !part.is_empty());
        let decoded = |part| percent_decode_str(part).decode_utf8_lossy().into_owned();
        let mut path: Vec<String> = parts.map(decoded).collect();
        let is_version = |part: &String| part.starts_with('v') && part.contains('.');
        let has_version = path.first().is_some_and(is_version);
        Self {
            version: has_version.then(|| path.remove(0)),
            path,
            query: form_urlencoded::parse(query.as_bytes())
                .into_owned()
                .collect(),
        }
    }

    /// The segments of the path.
    pub fn path(&self) -> Vec<&str> {
        self.path.iter().map(String::as_str).collect()
    }

    /// The value of a query parameter; empty if it is missing.
    pub fn value(&self, name: &str) -> &str {
        let parameter = self.query.iter().find(|(key, _)| key == name);
        parameter.map_or("", |(_, value)| value)
    }

    /// Whether a query parameter is true.
    pub fn flag(&self, name: &str) -> bool {
        let value = self.value(name).to_ascii_lowercase();
        !matches!(value.as_str(), "" | "0" | "no" | "false" | "none")
    }
}

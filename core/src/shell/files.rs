//! The files of a host or a container, by absolute path.
//!
//! Left out: owners, permissions, dates, links. A directory exists as soon as it contains
//! something.

use std::sync::Arc;

use crate::base::collections::BTreeMap;

/// Files by absolute path; the path of an empty directory ends with `/`. Clones share their
/// contents.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Files(Arc<BTreeMap<String, Arc<str>>>);

impl Files {
    /// Whether both are clones of the same files, unchanged since.
    pub fn is_same(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }

    /// The number of files and empty directories.
    pub(crate) fn count(&self) -> u64 {
        self.0.len() as u64
    }

    /// The content of a file.
    pub fn read(&self, name: &str) -> Option<&Arc<str>> {
        self.0.get(name)
    }

    /// The address that `/etc/hosts` gives a name.
    pub(crate) fn address_of(&self, name: &str) -> Option<std::net::Ipv4Addr> {
        self.read("/etc/hosts")?.lines().find_map(|line| {
            let mut words = line.split('#').next()?.split_whitespace();
            let address = words.next()?;
            if words.any(|it| it.eq_ignore_ascii_case(name)) {
                address.parse().ok()
            } else {
                None
            }
        })
    }

    /// Writes or overwrites a file.
    pub fn write(&mut self, name: impl Into<String>, content: impl Into<Arc<str>>) {
        Arc::make_mut(&mut self.0).insert(name.into(), content.into());
    }

    /// Removes a file, or a directory with its contents.
    pub fn remove(&mut self, name: &str) {
        let inside = format!("{name}/");
        Arc::make_mut(&mut self.0).retain(|path, _| path != name && !path.starts_with(&inside));
    }

    /// Creates a directory.
    pub(crate) fn make_directory(&mut self, name: &str) {
        self.write(format!("{name}/"), "");
    }

    /// Whether there is a directory with this name.
    pub(crate) fn is_directory(&self, name: &str) -> bool {
        let inside = format!("{}/", name.trim_end_matches('/'));
        let always_present = [
            "/", "/root", "/tmp", "/etc", "/srv", "/var", "/home", "/opt", "/usr",
        ];
        always_present.contains(&name) || self.names_from(&inside).next().is_some()
    }

    /// Whether a directory of this name was made, and has nothing in it.
    pub(crate) fn is_empty_directory(&self, name: &str) -> bool {
        let inside = format!("{name}/");
        self.names_from(&inside).eq([&inside])
    }

    /// The paths that begin with a text.
    fn names_from(&self, start: &str) -> impl Iterator<Item = &String> {
        self.0
            .range(start.to_owned()..)
            .map(|(name, _)| name)
            .take_while(move |name| name.starts_with(start))
    }

    /// Whether there is a file or a directory with this name.
    pub fn exists(&self, name: &str) -> bool {
        self.read(name).is_some() || self.is_directory(name)
    }

    /// All absolute paths.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    /// A file, or a directory with its contents: each path relative to `name`, with a leading
    /// slash. The path of the file itself is empty, that of a directory ends with a slash.
    pub fn tree(&self, name: &str) -> Vec<(String, Arc<str>)> {
        let mut tree = BTreeMap::new();
        if self.is_directory(name) {
            tree.insert("/", Arc::from(""));
        }

        for (path, content) in self.0.iter() {
            let Some(subpath) = below(path, name.trim_end_matches('/')) else {
                continue;
            };
            // The directories on the way need not have entries of their own.
            for (slash, _) in subpath.match_indices('/') {
                tree.insert(&subpath[..=slash], Arc::from(""));
            }
            tree.insert(subpath, Arc::clone(content));
        }

        tree.into_iter()
            .map(|(path, content)| (path.to_owned(), content))
            .collect()
    }

    /// The names in a directory, in order.
    pub fn list(&self, directory: &str) -> Vec<String> {
        let inside = format!("{}/", directory.trim_end_matches('/'));
        let mut names: Vec<String> = self
            .names_from(&inside)
            .filter_map(|path| path.strip_prefix(&inside))
            .filter_map(|subpath| subpath.split('/').next())
            .filter(|name| !name.is_empty())
            .map(str::to_owned)
            .collect();

        // Paths are sorted differently: `a.b` comes between `a` and `a/b`.
        crate::base::collections::StableSort::order(&mut names[..]);
        names.dedup();
        names
    }
}

/// Resolves a path against a directory, without `.`, `..` and doubled slashes (Go's
/// `filepath.Join`).
pub(crate) fn absolute(directory: &str, name: &str) -> String {
    let from = if name.starts_with('/') { "" } else { directory };
    let mut parts: Vec<&str> = Vec::new();
    for part in from.split('/').chain(name.split('/')) {
        match part {
            "" | "." => {}
            ".." => {
                parts.pop();
            }
            part => parts.push(part),
        }
    }
    format!("/{}", parts.join("/"))
}

/// The first of 256 private-use characters that stand for single bytes.
const RAW_BYTES: u32 = 0x10_fe00;

fn raw_byte(letter: char) -> Option<u8> {
    u32::from(letter).checked_sub(RAW_BYTES)?.try_into().ok()
}

/// The content of a file with these bytes. UTF-8 stays as it is; [`file_bytes`] restores all other
/// bytes.
pub fn file_text(bytes: &[u8]) -> String {
    let raw = |byte: u8| char::from_u32(RAW_BYTES + u32::from(byte));
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        for letter in chunk.valid().chars() {
            match raw_byte(letter) {
                // A real character of the reserved range must not be read back as one byte.
                Some(_) => text.extend(letter.to_string().bytes().filter_map(raw)),
                None => text.push(letter),
            }
        }
        text.extend(chunk.invalid().iter().copied().filter_map(raw));
    }
    text
}

/// The bytes of a file: the inverse of [`file_text`].
pub fn file_bytes(text: &str) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(text.len());
    for letter in text.chars() {
        match raw_byte(letter) {
            Some(byte) => bytes.push(byte),
            None => bytes.extend_from_slice(letter.encode_utf8(&mut [0; 4]).as_bytes()),
        }
    }
    bytes
}

/// The paths that cannot be written.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ReadOnlyPaths(Vec<(String, bool)>);

impl ReadOnlyPaths {
    /// Takes mount points, inner ones last, and whether each is read-only. The root is the empty
    /// path.
    pub(crate) fn new(mounts: Vec<(String, bool)>) -> Self {
        let has_read_only_mount = mounts.iter().any(|(_, is_read_only)| *is_read_only);
        if has_read_only_mount {
            Self(mounts)
        } else {
            Self::default()
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn covers(&self, path: &str) -> bool {
        let mount = self.0.iter().rfind(|(top, _)| below(path, top).is_some());
        mount.is_some_and(|(_, is_read_only)| *is_read_only)
    }

    /// The first read-only path that differs between two states.
    pub(super) fn first_changed(&self, before: &Files, after: &Files) -> Option<String> {
        let path = differing(before, after).find(|path| self.covers(path))?;
        Some(path.trim_end_matches('/').to_owned())
    }
}

/// The rest of a path that is at or below another.
pub(crate) fn below<'p>(path: &'p str, top: &str) -> Option<&'p str> {
    path.strip_prefix(top)
        .filter(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// The paths whose content differs, deleted ones first.
pub(crate) fn differing<'f>(before: &'f Files, after: &'f Files) -> impl Iterator<Item = &'f str> {
    let deleted = before.names().filter(|name| after.read(name).is_none());
    let written = after
        .names()
        .filter(|name| before.read(name) != after.read(name));
    deleted.chain(written)
}

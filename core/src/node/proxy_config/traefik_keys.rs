//! The options and labels of Traefik, and what its tables say about them.
//!
//! Upstream: `traefik/paerser`, which ignores the case of fields, keeps that of names, and stops at
//! an unknown field.

use std::sync::LazyLock;

use super::values::is_of;
use crate::base::collections::FlatMap;
use crate::state::engine::bugs::EngineVersion;

/// The first version that may have keys which the tables lack.
const UNSEEN: [u32; 3] = [3, 8, 0];

static OPTIONS: LazyLock<Vec<KeyRow>> = LazyLock::new(|| rows(include_str!("traefik_options.txt")));
static LABELS: LazyLock<Vec<KeyRow>> = LazyLock::new(|| rows(include_str!("traefik_labels.txt")));

struct KeyRow {
    is_understood: bool,
    versions: std::ops::Range<[u32; 3]>,
    /// The parts of the key. `*` stands for any name, and a final `**` for anything below.
    parts: Vec<&'static str>,
    /// The kinds of its value, for [`is_of`].
    kinds: &'static str,
}

impl KeyRow {
    /// Whether a key has the parts of the row, as far as both go.
    fn begins_like(&self, parts: &[&str]) -> bool {
        let mut pairs = self.parts.iter().zip(parts);
        pairs.all(|(pattern, part)| {
            (pattern.starts_with('*') && !part.is_empty()) || pattern == part
        })
    }

    /// Whether the row stands for a whole section, whose keys are not listed.
    fn is_open(&self) -> bool {
        self.parts.last() == Some(&"**")
    }

    /// Whether a key can have this many parts. `**` may stand for none.
    fn fits_length(&self, part_count: usize) -> bool {
        if self.is_open() {
            part_count + 1 >= self.parts.len()
        } else {
            part_count == self.parts.len()
        }
    }

    /// The standing of a key that matches the row.
    fn standing(&self, version: TraefikVersion, value: &str) -> KeyStanding {
        let majors = self.versions.start[0]..self.versions.end[0];
        if !majors.contains(&version.major()) {
            KeyStanding::Absent
        } else if self.is_open() || !self.versions.contains(&version.0) || !is_of(self.kinds, value)
        {
            KeyStanding::Unsure
        } else if self.is_understood {
            KeyStanding::Understood
        } else {
            KeyStanding::Unmodelled
        }
    }
}

/// Reads a table. A line such as `read 2..3 providers.docker swarmmode=bool` has a role, a range
/// of versions, a prefix (`-` for none), and the keys below that.
fn rows(table: &'static str) -> Vec<KeyRow> {
    let mut rows = Vec::new();
    for line in table.lines() {
        let mut words = line.split(' ');
        let role = words.next().unwrap_or_default();
        let versions = words.next().unwrap_or_default();
        let prefix = words.next().unwrap_or_default();
        let (from, to) = versions.split_once("..").unwrap_or_default();
        let version = |text| EngineVersion::parse(text).map_or([u32::MAX; 3], |it| it.0);

        for word in words {
            let (key, kinds) = word.split_once('=').unwrap_or((word, ""));
            rows.push(KeyRow {
                is_understood: role != "unknown",
                versions: version(from)..version(to),
                parts: prefix
                    .split('.')
                    .filter(|part| *part != "-")
                    .chain(key.split('.'))
                    .collect(),
                kinds,
            });
        }
    }
    rows
}

/// What a table says about a key with its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum KeyStanding {
    Understood,
    /// The key is valid, and its effect is not simulated.
    Unmodelled,
    /// The key or its value may even be invalid.
    Unsure,
    /// This version has no such key.
    Absent,
}

/// The version of a Traefik. Numbers that its tag leaves open are the highest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TraefikVersion(pub(crate) [u32; 3]);

impl TraefikVersion {
    pub(crate) const fn major(self) -> u32 {
        self.0[0]
    }

    /// The version's name for the provider that reads a swarm.
    pub(crate) const fn provider(self) -> &'static str {
        if self.major() < 3 { "docker" } else { "swarm" }
    }

    /// Whether this Traefik asks with version 1.24 of the Engine API, whatever the engine has.
    pub(crate) fn has_old_client(self) -> bool {
        self.0 < [2, 11, 31] || ([3, 0, 0]..[3, 6, 1]).contains(&self.0)
    }

    pub(super) fn option(self, key: &str, value: &str) -> KeyStanding {
        self.standing(&OPTIONS, key, value)
    }

    /// The standing of a label, whose key is given without `traefik.`.
    pub(crate) fn label(self, key: &str, value: &str) -> KeyStanding {
        self.standing(&LABELS, key, value)
    }

    fn standing(self, rows: &[KeyRow], key: &str, value: &str) -> KeyStanding {
        // An item of a list is written `domains[0]`.
        let parts: Vec<&str> = key
            .split('.')
            .map(|part| {
                if part.starts_with("domains[") {
                    "domains"
                } else {
                    part
                }
            })
            .collect();

        let mut is_near = false;
        for row in rows.iter().filter(|row| row.begins_like(&parts)) {
            if row.fits_length(parts.len()) {
                return row.standing(self, value);
            }
            // The key names a whole section, or goes on below one whose value is any text.
            is_near |= parts.len() < row.parts.len() || row.kinds.is_empty();
        }

        if is_near || self.0 >= UNSEEN {
            KeyStanding::Unsure
        } else {
            KeyStanding::Absent
        }
    }
}

/// Options or labels, by their keys in lower case.
#[derive(Clone, Debug, Default)]
pub(crate) struct TraefikKeys(FlatMap<String, TraefikEntry>);

#[derive(Clone, Debug)]
struct TraefikEntry {
    /// The key as it is written.
    key: String,
    value: String,
}

impl TraefikKeys {
    pub(crate) fn insert(&mut self, key: &str, value: &str) {
        let entry = TraefikEntry {
            key: key.to_owned(),
            value: value.to_owned(),
        };
        self.0.insert(key.to_ascii_lowercase(), entry);
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0
            .iter()
            .map(|(key, entry)| (key.as_str(), entry.value.as_str()))
    }

    pub(crate) fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(|entry| entry.value.as_str())
    }

    /// Whether both have the same keys and values, apart from the case of the keys.
    pub(crate) fn agrees_with(&self, other: &Self) -> bool {
        self.iter().eq(other.iter())
    }

    pub(crate) fn has_below(&self, prefix: &str) -> bool {
        self.0.keys().any(|key| key.starts_with(prefix))
    }

    /// Whether a section is there, and not turned off.
    pub(crate) fn has_section(&self, key: &str) -> bool {
        self.has_below(key)
            && self
                .get(key)
                .is_none_or(|value| value.eq_ignore_ascii_case("true"))
    }

    /// The names that follow a prefix, with the keys below each: `web` with `address` for
    /// `entrypoints.`.
    pub(crate) fn sections(&self, prefix: &str) -> FlatMap<String, Self> {
        let mut sections = FlatMap::<String, Self>::new();
        let mut name = "";
        for (_, entry) in self.0.iter().filter(|(key, _)| key.starts_with(prefix)) {
            let below = &entry.key[prefix.len()..];
            let (written_name, key) = below.split_once('.').unwrap_or((below, ""));

            // Names that differ only in case are one section, which keeps the first spelling.
            if !written_name.eq_ignore_ascii_case(name) {
                name = written_name;
            }
            let section = sections.entry(name.to_owned()).or_default();
            section.insert(key, &entry.value);
        }
        sections
    }
}

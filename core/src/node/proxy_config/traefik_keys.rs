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
    parts: Vec<&'static str>,
    kinds: &'static str,
}

fn rows(table: &'static str) -> Vec<KeyRow> {
    let mut rows = Vec::new();
    for line in table.lines() {
        let mut words = line.split(' ');
        let [role, versions, prefix] = [(); 3].map(|()| words.next().unwrap_or_default());
        let (from, to) = versions.split_once("..").unwrap_or_default();
        let version = |text| EngineVersion::parse(text).map_or([u32::MAX; 3], |it| it.0);
        for word in words {
            let (key, kinds) = word.split_once('=').unwrap_or((word, ""));
            rows.push(KeyRow {
                is_understood: role != "unknown",
                versions: version(from)..version(to),
                parts: (prefix.split('.').filter(|it| *it != "-"))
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
    /// It is valid, and its effect is not simulated.
    Unmodelled,
    /// It may even be invalid.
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

    /// Its name for the provider that reads a swarm.
    pub(crate) const fn provider(self) -> &'static str {
        if self.major() < 3 { "docker" } else { "swarm" }
    }

    /// Whether it asks with version 1.24 of the Engine API, whatever the engine has.
    pub(crate) fn has_old_client(self) -> bool {
        self.0 < [2, 11, 31] || ([3, 0, 0]..[3, 6, 1]).contains(&self.0)
    }

    pub(super) fn option(self, key: &str, value: &str) -> KeyStanding {
        self.standing(&OPTIONS, key, value)
    }

    /// That of a label, without `traefik.`.
    pub(crate) fn label(self, key: &str, value: &str) -> KeyStanding {
        self.standing(&LABELS, key, value)
    }

    fn standing(self, rows: &[KeyRow], key: &str, value: &str) -> KeyStanding {
        // An item of a list is written `domains[0]`.
        let parts = key.split('.').map(|it| {
            if it.starts_with("domains[") {
                "domains"
            } else {
                it
            }
        });
        let parts: Vec<&str> = parts.collect();
        let mut is_near = false;
        for row in rows {
            let mut pairs = row.parts.iter().zip(&parts);
            if !pairs.all(|(own, part)| own.starts_with('*') && !part.is_empty() || own == part) {
                continue;
            }
            let is_open = row.parts.last() == Some(&"**") && parts.len() + 1 >= row.parts.len();
            if !is_open && row.parts.len() != parts.len() {
                // It names a whole section, or goes on below a text.
                is_near |= parts.len() < row.parts.len() || row.kinds.is_empty();
                continue;
            }
            return if !(row.versions.start[0]..row.versions.end[0]).contains(&self.major()) {
                KeyStanding::Absent
            } else if is_open || !row.versions.contains(&self.0) || !is_of(row.kinds, value) {
                KeyStanding::Unsure
            } else if row.is_understood {
                KeyStanding::Understood
            } else {
                KeyStanding::Unmodelled
            };
        }
        if is_near || self.0 >= UNSEEN {
            KeyStanding::Unsure
        } else {
            KeyStanding::Absent
        }
    }
}

/// Options or labels, by their keys in lower case, each with the key as it is written.
#[derive(Clone, Debug, Default)]
pub(crate) struct TraefikKeys(FlatMap<String, (String, String)>);

impl TraefikKeys {
    pub(crate) fn insert(&mut self, key: &str, value: &str) {
        self.0
            .insert(key.to_ascii_lowercase(), (key.to_owned(), value.to_owned()));
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(key, it)| (key.as_str(), it.1.as_str()))
    }

    pub(crate) fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(|it| it.1.as_str())
    }

    pub(crate) fn has_below(&self, prefix: &str) -> bool {
        self.0.keys().any(|key| key.starts_with(prefix))
    }

    /// Whether a section is there, and not turned off.
    pub(crate) fn has_section(&self, key: &str) -> bool {
        self.has_below(key)
            && self
                .get(key)
                .is_none_or(|it| it.eq_ignore_ascii_case("true"))
    }

    /// The names that follow a prefix, with the keys below each: `web` with `address` for
    /// `entrypoints.`.
    pub(crate) fn sections(&self, prefix: &str) -> FlatMap<String, Self> {
        let (mut all, mut name) = (FlatMap::<String, Self>::new(), "");
        for (_, (key, value)) in self.0.iter().filter(|it| it.0.starts_with(prefix)) {
            let rest = &key[prefix.len()..];
            let (own, rest) = rest.split_once('.').unwrap_or((rest, ""));
            if !own.eq_ignore_ascii_case(name) {
                name = own;
            }
            all.entry(name.to_owned()).or_default().insert(rest, value);
        }
        all
    }
}

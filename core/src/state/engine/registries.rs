//! The hosts of registries, and which of them refuse connections.
//!
//! Upstream: `distribution/reference` (`splitDockerDomain`). Not modelled: a registry that drops
//! packets, which costs 15 s for each attempt, and mirrors.

use std::fmt;

use crate::base::collections::FlatSet;

/// The host of Docker Hub in the names of images.
pub(crate) const HUB: &str = "docker.io";
const ALL: &str = "all";

/// The registries that an event names.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RegistrySelector {
    /// Every registry.
    All,
    /// The registry with this host, such as `docker.io`.
    Host(String),
}

impl RegistrySelector {
    pub(crate) fn parse(word: &str) -> Result<Self, String> {
        if word == ALL {
            return Ok(Self::All);
        }

        let is_host_letter =
            |letter: char| letter.is_ascii_alphanumeric() || ".:-".contains(letter);
        if !is_registry_host(word) || !word.chars().all(is_host_letter) {
            return Err(format!(
                "`{word}` is not the host of a registry; write one such as \
                 `registry.example.com:5000`, `{HUB}` for Docker Hub, or `{ALL}`"
            ));
        }
        Ok(Self::Host(canonical_host(word).to_owned()))
    }

    pub(super) fn contains(&self, host: &str) -> bool {
        match self {
            Self::All => true,
            Self::Host(selected) => selected == host,
        }
    }
}

impl fmt::Display for RegistrySelector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::All => f.write_str(ALL),
            Self::Host(host) => f.write_str(host),
        }
    }
}

/// Whether the first part of an image's name is a host, and not an account on Docker Hub.
fn is_registry_host(part: &str) -> bool {
    part == "localhost" || part.contains(['.', ':'])
}

fn canonical_host(host: &str) -> &str {
    if host.strip_prefix("index.") == Some(HUB) {
        HUB
    } else {
        host
    }
}

/// Returns the host of the registry that has an image.
pub(crate) fn registry_host(reference: &str) -> &str {
    match reference.split_once('/') {
        Some((host, _)) if is_registry_host(host) => canonical_host(host),
        _ => HUB,
    }
}

/// The registries that events have stopped.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct StoppedRegistries {
    /// Whether a registry is stopped unless it is among the `exceptions`.
    pub(crate) is_default: bool,
    pub(crate) exceptions: FlatSet<String>,
}

impl StoppedRegistries {
    pub(crate) fn contains(&self, host: &str) -> bool {
        self.is_default != self.exceptions.iter().any(|it| it == host)
    }

    pub(crate) fn is_empty(&self) -> bool {
        !self.is_default && self.exceptions.is_empty()
    }

    /// Stops or starts registries. Returns whether that has changed any.
    pub(super) fn set(&mut self, registries: &RegistrySelector, is_stopped: bool) -> bool {
        let before = self.clone();
        match registries {
            RegistrySelector::All => {
                self.is_default = is_stopped;
                self.exceptions = FlatSet::new();
            }
            RegistrySelector::Host(host) if is_stopped == self.is_default => {
                self.exceptions.retain(|other| other != host);
            }
            RegistrySelector::Host(host) => {
                self.exceptions.insert(host.clone());
            }
        }
        *self != before
    }
}

//! Which Docker a machine has installed: the version that a user chooses, and the image store.
//!
//! Upstream: moby `daemon/image_store_choice.go`.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::bugs::EngineVersion;

/// The version of an engine for which nobody has chosen one.
pub(crate) const ENGINE_VERSION: &str = "28.2.2";

/// Where an engine keeps its images, which decides the errors of its pulls.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "ImageStore"))]
#[serde(rename_all = "kebab-case")]
pub enum ImageBackend {
    /// The classic store. An engine that is upgraded to Docker 29 keeps it.
    #[default]
    Overlay2,
    /// The store of containerd, which a fresh install has from Docker 29.
    Containerd,
}

impl ImageBackend {
    /// The storage driver that `docker info` names.
    pub(crate) const fn driver(self) -> &'static str {
        match self {
            Self::Overlay2 => "overlay2",
            Self::Containerd => "overlayfs",
        }
    }

    /// The rows below that driver, by which Docker's manual tells the stores apart.
    pub(crate) const fn driver_status(self) -> &'static [[&'static str; 2]] {
        match self {
            Self::Overlay2 => &[],
            Self::Containerd => &[["driver-type", "io.containerd.snapshotter.v1"]],
        }
    }
}

/// A fresh install of a version of Docker, as `--engine` chooses it. `28` stands for 28.2.2, and
/// `29` for 29.7.2. It is displayed with all three numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EngineRelease(EngineVersion);

impl EngineRelease {
    /// The image store of a fresh install.
    pub(crate) fn image_store(self) -> ImageBackend {
        if self.0 >= EngineVersion([29, 0, 0]) {
            ImageBackend::Containerd
        } else {
            ImageBackend::Overlay2
        }
    }
}

/// A text that is no version of Docker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidEngine(String);

impl InvalidEngine {
    /// What would be right.
    pub(crate) const HELP: &str = "expected `28`, `29`, or a version such as `29.7.2`";

    /// What is wrong.
    pub(crate) fn message(&self) -> String {
        format!("`{}` is not a version of Docker", self.0)
    }
}

impl fmt::Display for InvalidEngine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}; {}", self.message(), Self::HELP)
    }
}

impl std::error::Error for InvalidEngine {}

impl FromStr for EngineRelease {
    type Err = InvalidEngine;

    fn from_str(text: &str) -> Result<Self, InvalidEngine> {
        match text {
            "28" => return Ok(Self(EngineVersion::DOCKER_28)),
            "29" => return Ok(Self(EngineVersion::DOCKER_29)),
            _ => {}
        }

        // A distribution adds a suffix to the three numbers, as in `28.5.2+dfsg4`.
        let (dotted, least_count) = match text.split_once(['+', '-']) {
            Some((dotted, _suffix)) => (dotted, 3),
            None => (text, 1),
        };
        let are_numbers = dotted.split('.').all(|it| it.parse::<u32>().is_ok());
        let has_right_count = (least_count..=3).contains(&dotted.split('.').count());

        match EngineVersion::parse(dotted) {
            Some(version) if are_numbers && has_right_count => Ok(Self(version)),
            _ => Err(InvalidEngine(text.to_owned())),
        }
    }
}

impl fmt::Display for EngineRelease {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_choice_is_read_as_an_exact_version() {
        for (text, exact) in [
            ("28", ENGINE_VERSION),
            ("29", "29.7.2"),
            ("29.3", "29.3.0"),
            ("27", "27.0.0"),
            ("28.5.2+dfsg4", "28.5.2"),
        ] {
            let choice: EngineRelease = text.parse().expect(text);
            assert_eq!(choice.to_string(), exact);
        }

        for text in [
            "", "latest", "29.x", "29.", "28,29", "28-29", "1.2.3.4", "-1",
        ] {
            assert!(text.parse::<EngineRelease>().is_err(), "{text}");
        }
    }
}

//! The releases of the docker client whose texts are modelled: 28.2.2, and those from 29.
//!
//! Upstream: docker/cli v28.2.2 and v29.7.2. Left out: the texts of `--help` of Docker 29.

use crate::state::engine::bugs::EngineVersion;
use crate::state::model::NodeDescription;

/// The version of the client on a machine. From Docker 29 it is that of the engine, and before that
/// it is always 28.2.2.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ClientRelease {
    from_29: Option<EngineVersion>,
}

/// What `docker version` says about how a program was built.
#[derive(Clone, Copy)]
pub(crate) struct BuildDetails {
    pub(crate) go_version: &'static str,
    pub(crate) git_commit: &'static str,
    pub(crate) built: &'static str,
}

const CLIENT_28: BuildDetails = BuildDetails {
    go_version: "go1.24.3",
    git_commit: super::CLIENT_COMMIT,
    built: "Fri May 30 12:07:14 2025",
};

/// The commit of the tag v29.7.2, with its time.
const CLIENT_29: BuildDetails = BuildDetails {
    go_version: "go1.26.5",
    git_commit: "a7dcaa6",
    built: "Wed Aug  5 17:34:15 2026",
};

/// The commit of moby's tag docker-v29.7.2, with its time.
pub(crate) const ENGINE_29: BuildDetails = BuildDetails {
    go_version: "go1.26.5",
    git_commit: "6a43e3d",
    built: "Wed Aug  5 18:24:27 2026",
};

impl ClientRelease {
    /// Returns the client that is installed beside an engine of this version.
    pub(crate) fn beside(engine: Option<EngineVersion>) -> Self {
        Self {
            from_29: engine.filter(|version| *version >= EngineVersion([29, 0, 0])),
        }
    }

    /// Returns the client of a machine.
    pub(crate) fn of(machine: &NodeDescription) -> Self {
        Self::beside(EngineVersion::of(machine))
    }

    /// Whether it is a client of Docker 29 or later.
    pub(crate) const fn is_29(self) -> bool {
        self.from_29.is_some()
    }

    /// Whether it is a client of Docker 29 with at least this minor version, or a later one.
    pub(crate) fn is_from_29(self, minor: u32) -> bool {
        self.from_29 >= Some(EngineVersion([29, minor, 0]))
    }

    pub(crate) fn version(self) -> String {
        match self.from_29 {
            Some(version) => version.to_string(),
            None => super::CLIENT_VERSION.to_owned(),
        }
    }

    /// Returns the newest version of the API that it speaks.
    pub(crate) fn api_version(self) -> String {
        let (major, minor) = self
            .from_29
            .and_then(EngineVersion::newer_api)
            .unwrap_or((1, 50));
        format!("{major}.{minor}")
    }

    pub(crate) const fn build(self) -> BuildDetails {
        if self.is_29() { CLIENT_29 } else { CLIENT_28 }
    }

    /// Chooses between the words of the client 28 and those of later ones.
    pub(crate) const fn words<'t>(self, in_28: &'t str, from_29: &'t str) -> &'t str {
        if self.is_29() { from_29 } else { in_28 }
    }
}

//! Which Docker each machine of a scenario has.
//!
//! A machine has its own `engine_version`, or else the cluster's `engine`, or else the default. The
//! cluster's `engine` is a fresh install. A machine's own version has the classic image store,
//! which it had before the store could be stated.

use super::{NodeSetup, ParsedScenario};
use crate::base::collections::FlatSet;
use crate::state::engine::bugs::EngineVersion;
use crate::state::engine::{ENGINE_VERSION, EngineRelease, ImageBackend};

/// What a scenario states about its engines, apart from those of single machines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ClusterEngines {
    /// The key `cluster.engine`.
    pub(crate) choice: Option<EngineRelease>,
    /// The image store of the machines that state neither a version nor a store.
    pub(crate) image_store: ImageBackend,
}

/// The machines that get a chosen engine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EngineScope {
    /// Those that state no version.
    Unstated,
    /// All of them, as a comparison of versions needs it.
    All,
}

impl NodeSetup {
    /// States the image store of the machine, unless its own version implies that one.
    pub(crate) fn state_image_store(&mut self, store: ImageBackend) {
        let is_implied = store == ImageBackend::Overlay2 && self.engine_version.is_some();
        self.image_store = (!is_implied).then_some(store);
    }

    /// Returns the version that the machine states, or else the one that its cluster states.
    pub(crate) fn stated_version_in(&self, cluster: Option<EngineRelease>) -> Option<String> {
        let own = self.engine_version.clone();
        own.or_else(|| cluster.map(|it| it.to_string()))
    }

    /// Returns the version that the machine runs in a cluster with this `engine`.
    pub(crate) fn version_in(&self, cluster: Option<EngineRelease>) -> String {
        self.stated_version_in(cluster)
            .unwrap_or_else(|| ENGINE_VERSION.to_owned())
    }
}

impl ParsedScenario {
    /// Gives a fresh install of Docker to the machines that state no version, as `--engine` does.
    #[doc(hidden)]
    pub fn choose_engine(&mut self, choice: EngineRelease) {
        self.install_engine(choice, EngineScope::Unstated);
    }

    pub(super) fn install_engine(&mut self, choice: EngineRelease, scope: EngineScope) {
        self.engines.choice = Some(choice);
        self.engines.image_store = choice.image_store();
        if scope == EngineScope::All {
            for node in &mut self.nodes {
                node.engine_version = None;
                node.image_store = None;
            }
        }
    }

    /// Gives an image store to every machine.
    pub(super) fn set_image_store(&mut self, store: ImageBackend) {
        self.engines.image_store = store;
        for node in &mut self.nodes {
            node.image_store = None;
            if node.engine_version.is_some() {
                node.state_image_store(store);
            }
        }
    }

    /// Whether each machine has its own version, so that `--engine` changes nothing.
    #[doc(hidden)]
    pub fn has_only_own_engines(&self) -> bool {
        self.nodes.iter().all(|it| it.engine_version.is_some())
    }

    /// Whether the cluster or any machine states a version.
    pub(crate) fn states_engine(&self) -> bool {
        self.engines.choice.is_some() || self.nodes.iter().any(|it| it.engine_version.is_some())
    }

    /// Returns the version that a machine runs.
    pub(crate) fn engine_version_of(&self, machine: &NodeSetup) -> String {
        machine.version_in(self.engines.choice)
    }

    /// Returns the image store that a machine has.
    pub(crate) fn image_store_of(&self, machine: &NodeSetup) -> ImageBackend {
        match machine.image_store {
            Some(store) => store,
            None if machine.engine_version.is_some() => ImageBackend::Overlay2,
            None => self.engines.image_store,
        }
    }

    /// Names the versions that the members of the swarm run, as in `28.2.2 and 29.7.2`.
    pub(crate) fn describe_engines(&self) -> String {
        let members = self.nodes.iter().filter(|node| node.joined);
        let versions: FlatSet<EngineVersion> = members
            .filter_map(|node| EngineVersion::parse(&self.engine_version_of(node)))
            .collect();

        match Vec::from_iter(versions)[..] {
            [] => {
                let first = self.nodes.iter().find(|it| it.name == self.first_manager());
                first.map_or_else(
                    || ENGINE_VERSION.to_owned(),
                    |it| self.engine_version_of(it),
                )
            }
            [only] => describe_newest(only),
            [oldest, newest] => format!("{oldest} and {}", describe_newest(newest)),
            [oldest, .., newest] => format!("{oldest} to {}", describe_newest(newest)),
        }
    }
}

/// Names a version, and says so if the model knows nothing about it.
fn describe_newest(version: EngineVersion) -> String {
    let known = EngineVersion::DOCKER_29;
    if version > known {
        format!("{version} (simulated as {known})")
    } else {
        version.to_string()
    }
}

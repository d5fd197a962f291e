//! Which Docker each machine of a scenario has.
//!
//! A machine has its own `engine_version`, or else the cluster's `engine`, or else the default. The
//! cluster's `engine` is a fresh install. A machine's own version has the classic image store,
//! which it had before the store could be stated.

use super::{NodeSetup, ParsedScenario};
use crate::base::collections::{BTreeMap, CollectTree as _, FlatSet};
use crate::state::engine::bugs::EngineVersion;
use crate::state::engine::{ENGINE_VERSION, EngineRelease, ImageBackend};

/// What a scenario states about its engines, apart from the versions of single machines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ClusterEngines {
    /// The key `cluster.engine`.
    pub(crate) choice: Option<EngineRelease>,
    /// The image store of the machines that state neither a version nor a store.
    pub(crate) image_store: ImageBackend,
    /// The image stores that machines state, by their names.
    pub(crate) own_stores: BTreeMap<String, ImageBackend>,
}

/// What one machine states about its engine.
#[derive(Clone, Debug, Default)]
pub(crate) struct OwnEngine {
    pub(crate) version: Option<String>,
    pub(crate) image_store: Option<ImageBackend>,
}

/// The machines that get a chosen engine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EngineScope {
    /// Those that state no version.
    Unstated,
    /// All of them, as a comparison of versions needs it.
    All,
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
            self.engine_versions.clear();
            self.engines.own_stores.clear();
        }
    }

    /// Gives an image store to every machine.
    pub(super) fn set_image_store(&mut self, store: ImageBackend) {
        self.engines.image_store = store;
        self.engines.own_stores.clear();

        let names: Vec<String> = self.engine_versions.keys().cloned().collect();
        for name in names {
            self.state_image_store(&name, store);
        }
    }

    /// States the image store of one machine, unless its own version implies that one.
    pub(crate) fn state_image_store(&mut self, machine: &str, store: ImageBackend) {
        if store == ImageBackend::Overlay2 && self.engine_versions.contains_key(machine) {
            self.engines.own_stores.remove(machine);
        } else {
            self.engines.own_stores.insert(machine.to_owned(), store);
        }
    }

    /// Adds a machine with an engine of its own, or else with that of the cluster.
    pub(crate) fn add_node(&mut self, node: NodeSetup, engine: OwnEngine) {
        match engine.version {
            Some(version) => self.engine_versions.insert(node.name.clone(), version),
            None => self.engine_versions.remove(&node.name),
        };
        self.engines.own_stores.remove(&node.name);
        if let Some(store) = engine.image_store {
            self.state_image_store(&node.name, store);
        }
        self.nodes.push(node);
    }

    /// Returns what a machine states about its engine.
    pub(crate) fn own_engine(&self, machine: &str) -> OwnEngine {
        OwnEngine {
            version: self.engine_versions.get(machine).cloned(),
            image_store: self.engines.own_stores.get(machine).copied(),
        }
    }

    /// Whether each machine has its own version, so that `--engine` changes nothing.
    #[doc(hidden)]
    pub fn has_only_own_engines(&self) -> bool {
        let mut names = self.nodes.iter().map(|node| &node.name);
        names.all(|name| self.engine_versions.contains_key(name))
    }

    /// Whether the cluster or any machine states a version.
    pub(crate) fn states_engine(&self) -> bool {
        self.engines.choice.is_some() || !self.engine_versions.is_empty()
    }

    /// Returns the version that a machine runs.
    pub(crate) fn engine_version_of(&self, machine: &str) -> String {
        match (self.engine_versions.get(machine), self.engines.choice) {
            (Some(version), _) => version.clone(),
            (None, Some(choice)) => choice.to_string(),
            (None, None) => ENGINE_VERSION.to_owned(),
        }
    }

    /// Returns the image store that a machine has.
    pub(crate) fn image_store_of(&self, machine: &str) -> ImageBackend {
        match self.engines.own_stores.get(machine) {
            Some(store) => *store,
            None if self.engine_versions.contains_key(machine) => ImageBackend::Overlay2,
            None => self.engines.image_store,
        }
    }

    /// Returns the versions that machines or the cluster state, by the name of each machine.
    pub(crate) fn stated_engine_versions(&self) -> BTreeMap<String, String> {
        if self.engines.choice.is_none() {
            return self.engine_versions.clone();
        }
        let names = self.nodes.iter().map(|node| &node.name);
        names
            .map(|name| (name.clone(), self.engine_version_of(name)))
            .collect_tree()
    }

    /// Names the versions that the members of the swarm run, as in `28.2.2 and 29.7.2`.
    pub(crate) fn describe_engines(&self) -> String {
        let members = self.nodes.iter().filter(|node| node.joined);
        let versions: FlatSet<EngineVersion> = members
            .filter_map(|node| EngineVersion::parse(&self.engine_version_of(&node.name)))
            .collect();

        match Vec::from_iter(versions)[..] {
            [] => self.engine_version_of(self.first_manager()),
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

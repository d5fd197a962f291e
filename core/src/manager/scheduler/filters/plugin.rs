//! The node's engine needs the volume, network and log plugins that the task uses.

use serde::Serialize;

use super::{Evidence, Filter, FilterChange, FilterContext, Trial, on_nodes};
use crate::manager::scheduler::view::NodeInfo;
use crate::state::message::{Message, placement as message};
use crate::state::model::{MountType, Plugin, Task};

/// Upstream: `PluginFilter`.
#[derive(Clone, Debug)]
pub struct PluginFilter {
    volume_drivers: Vec<String>,
    network_drivers: Vec<String>,
    log_driver: Option<String>,
}

/// The engine lacks a plugin.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename = "plugin")]
pub struct PluginMissing {
    pub plugin_type: String,
    pub name: String,
}

/// Install a plugin on the node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "change", rename = "install-plugin")]
pub struct InstallPlugin {
    pub plugin_type: String,
    pub name: String,
}

impl Filter for PluginFilter {
    type Finding = PluginMissing;
    type Change = InstallPlugin;

    const DEPENDS_ON_TASKS: bool = false;

    fn title() -> Message {
        message::filter_plugins()
    }

    fn explain(nodes: u32) -> String {
        on_nodes("missing plugin", nodes)
    }

    /// Collects the drivers that a node needs plugins for. A driver without a name is the default
    /// one, and needs none. Returns `None` if the filter does not apply to the task.
    fn compile(task: &Task) -> Option<Self> {
        let mounts = task.spec.container.mounts.iter();
        let volume_drivers: Vec<String> = mounts
            .filter(|mount| mount.kind == MountType::Volume)
            .map(|mount| &mount.volume_driver)
            .filter(|&driver| !driver.is_empty() && driver != "local")
            .cloned()
            .collect();

        let is_enabled = !volume_drivers.is_empty()
            || !task.networks.is_empty()
            || task.spec.log_driver.is_some();
        if !is_enabled {
            return None;
        }

        let network_drivers = task
            .networks
            .iter()
            .map(|attachment| attachment.network.driver_state_name.clone())
            .filter(|driver| !driver.is_empty())
            .collect();
        let log_driver = task
            .spec
            .log_driver
            .as_ref()
            .map(|driver| driver.name.clone())
            .filter(|name| !name.is_empty() && name != "none");

        Some(Self {
            volume_drivers,
            network_drivers,
            log_driver,
        })
    }

    /// Whether a node has all plugins. Only an explanation wants to hear of each missing one.
    fn check<E: Evidence>(&self, context: &FilterContext<'_>, evidence: &mut E) -> bool {
        let description = context.info.node.description.as_ref();
        let Some(engine) = description.and_then(|description| description.engine.as_ref()) else {
            // As upstream, a node that has not described its engine passes.
            return true;
        };

        let plugins = &engine.plugins;
        let volumes = self.volume_drivers.iter().map(|name| ("Volume", name));
        let networks = self.network_drivers.iter().map(|name| ("Network", name));
        // Engines that report no log plugins at all are old ones, and pass.
        let log = match &self.log_driver {
            Some(name) if plugins.iter().any(|plugin| plugin.kind == "Log") => Some(("Log", name)),
            _ => None,
        };

        let mut has_all = true;
        for (kind, name) in volumes.chain(networks).chain(log) {
            if !has_plugin(plugins, kind, name) {
                evidence.failed(|| PluginMissing {
                    plugin_type: kind.to_owned(),
                    name: name.clone(),
                });
                has_all = false;
                if !E::WANTS_ALL {
                    break;
                }
            }
        }
        has_all
    }

    fn describe(missing: &PluginMissing) -> Message {
        message::no_plugin(&missing.plugin_type.to_lowercase(), &missing.name)
    }

    fn changes(finding: &PluginMissing, _: &Task, _: &NodeInfo) -> Vec<InstallPlugin> {
        let PluginMissing { plugin_type, name } = finding.clone();
        vec![InstallPlugin { plugin_type, name }]
    }
}

impl FilterChange for InstallPlugin {
    fn effort(&self) -> u32 {
        5
    }

    fn describe(&self, node: &str) -> Message {
        message::install_plugin(&self.plugin_type.to_lowercase(), &self.name, node)
    }

    fn apply(&self, trial: &mut Trial) {
        trial.engine().plugins.push(Plugin {
            kind: self.plugin_type.clone(),
            name: self.name.clone(),
        });
    }
}

/// Finds a plugin by name, with or without the tag `latest`.
fn has_plugin(plugins: &[Plugin], kind: &str, name: &str) -> bool {
    plugins.iter().any(|plugin| {
        (plugin.name == name || plugin.name.strip_suffix(":latest") == Some(name))
            && plugin.kind == kind
    })
}

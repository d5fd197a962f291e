//! Merged stack files in normal form.

use super::value::{ComposeEntry, ComposeNode};
use crate::base::collections::BTreeMap;
use crate::base::diagnostic::Span;
use crate::state::context::StackFileSigns;
use crate::state::model::PortProtocol;

/// One or several stack files, loaded and merged.
#[derive(Clone, Debug, Default)]
pub struct StackConfig {
    /// The version of the format, as `3.8`.
    pub version: String,
    /// The services, in order of name.
    pub services: Vec<ServiceConfig>,
    pub(super) networks: Objects,
    pub(super) volumes: Objects,
    pub(super) secrets: Objects,
    pub(super) configs: Objects,
    /// Keys that begin with `x-`.
    pub(super) extensions: Vec<ComposeEntry>,
    /// The output that docker logs while it loads the files.
    pub notices: String,
    /// Docker's warnings about keys without effect.
    pub warnings: String,
}

/// The objects of a section by name.
pub(super) type Objects = BTreeMap<String, ComposeNode>;

/// A service.
#[derive(Clone, Debug)]
pub struct ServiceConfig {
    /// The service's name in the file.
    pub name: String,
    /// The last file that defines it.
    pub file: String,
    /// The service's location in that file.
    pub span: Span,
    pub(super) body: ComposeNode,
    /// The variables in its image that have no value, and the location of the image.
    pub(super) unset_in_image: Option<(String, Span)>,
    /// The ports that the files publish, and that merging the files has dropped.
    pub(crate) dropped_ports: Vec<WrittenPort>,
    /// The service's keys that docker calls unsupported or deprecated.
    pub(crate) ignored_keys: Vec<&'static str>,
    /// Whether a port of the service has an address, which docker ignores.
    pub(crate) has_port_address: bool,
}

/// A port that a stack file publishes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct WrittenPort {
    /// 0 if the swarm picks the number.
    pub(super) published: u64,
    pub(super) target: u64,
    pub(super) protocol: PortProtocol,
}

impl std::fmt::Display for WrittenPort {
    /// Writes the port in the short syntax, such as `443:443/tcp`.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if self.published > 0 {
            write!(f, "{}:", self.published)?;
        }
        write!(f, "{}/{}", self.target, self.protocol)
    }
}

impl ServiceConfig {
    /// The services that it names under `depends_on`.
    pub fn depends_on(&self) -> Vec<&str> {
        let dependencies = self.body.at("depends_on");
        let keys = dependencies
            .entries()
            .iter()
            .map(|entry| entry.key.as_str());
        let items = dependencies.items().iter().filter_map(ComposeNode::text);
        keys.chain(items).collect()
    }

    /// Returns what its keys show beyond the spec that docker makes of them.
    pub(crate) fn signs(&self) -> StackFileSigns {
        let deploy = self.body.at("deploy");
        let stops_first = deploy.at("update_config").text_of("order") == "stop-first";
        StackFileSigns {
            is_built: !self.body.at("build").is_empty(),
            insists_on_one_task: deploy.count_of("replicas") == Some(1) && stops_first,
        }
    }
}

impl StackConfig {
    /// The names of the external secrets, which must exist already.
    pub(crate) fn external_secrets(&self) -> impl Iterator<Item = String> {
        external_names(&self.secrets)
    }

    /// The names of the external configs, which must exist already.
    pub(crate) fn external_configs(&self) -> impl Iterator<Item = String> {
        external_names(&self.configs)
    }
}

fn external_names(objects: &Objects) -> impl Iterator<Item = String> {
    let objects = objects.values().filter(|object| is_external(object));
    objects.map(|object| object.text_of("name"))
}

pub(super) fn is_external(object: &ComposeNode) -> bool {
    object.bool_of("external").unwrap_or_default()
}

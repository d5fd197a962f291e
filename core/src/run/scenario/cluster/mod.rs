//! The cluster section: expands its short forms into machines.

mod builder;
mod to_file;

use std::fmt;
use std::net::{IpAddr, Ipv4Addr};

use serde::de::{self, Deserializer, SeqAccess, Visitor};
use serde::{Deserialize, Serialize};

use super::check::{Checker, DefinedNames};
use super::running::TasksFile;
use super::{NODE_COUNT_MAX, NodeSetup};
use crate::base::collections::{BTreeMap, BTreeSet, FlatMap};
use crate::base::diagnostic::{Code, Span};
use crate::base::units::{Bytes, Cpus};
use crate::base::yaml::NodeRef;
use crate::state::api;
use crate::state::chance::JoinOrder;
use crate::state::model::{Availability, GenericResource, Labels, NodeRole, Platform, Plugin};

pub use builder::{ClusterBuilder, NodeBuilder, node};
pub(super) use to_file::to_file;

/// The machines, and the settings and initial objects of the swarm.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Cluster"))]
#[serde(default, deny_unknown_fields)]
pub(super) struct ClusterFile {
    /// The number of managers (named `manager1`, `manager2`, ...), or a list of them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) managers: Option<NodesFile>,
    /// The number of workers (named `worker1`, `worker2`, ...), or a list of them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) workers: Option<NodesFile>,
    /// Machines of any role, single or as groups of equal ones.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) nodes: Vec<NodeFile>,
    /// The order in which the nodes joined, which gives `ties: realistic` its favourite. By default
    /// it is `unknown` for an imported cluster, and `as-listed` for any other.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) join_order: Option<JoinOrder>,
    /// How many old tasks are kept per slot (docker's default is 5).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) task_history_limit: Option<i64>,
    /// Networks that exist from the start, as shown by `docker network inspect`. One with `Ingress:
    /// true` replaces the default ingress network, which has only 254 addresses and uses one per
    /// node.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(
        feature = "schema",
        schemars(schema_with = "super::schema::api_objects")
    )]
    pub(super) networks: Vec<api::Network>,
    /// Configs that exist from the start: the `Spec` shown by `docker config inspect`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(
        feature = "schema",
        schemars(schema_with = "super::schema::api_objects")
    )]
    pub(super) configs: Vec<api::ConfigSpec>,
    /// Secrets that exist from the start: the `Spec` shown by `docker secret inspect`. That
    /// contains no `Data`, so the content of such a secret is unknown.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(
        feature = "schema",
        schemars(schema_with = "super::schema::api_objects")
    )]
    pub(super) secrets: Vec<api::SecretSpec>,
    /// Services that exist from the start: the `Spec` shown by `docker service inspect`, with
    /// network names instead of IDs.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(
        feature = "schema",
        schemars(schema_with = "super::schema::api_objects")
    )]
    pub(super) services: Vec<api::ServiceSpec>,
    /// Where the tasks of these services run at the start, by service: the nodes of its slots in
    /// order, such as `shop_web: [node1, node2]`. Tasks that are missing here are placed by the
    /// scheduler.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) tasks: Option<TasksFile>,
    /// The rest of the state of an imported cluster: node IDs, updates, earlier specs, tasks that
    /// fail.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) snapshot: Option<super::ImportedState>,
}

/// A number of nodes with default names, or a list of nodes.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Nodes"))]
#[serde(untagged)]
pub(super) enum NodesFile {
    /// The number of nodes.
    Count(u32),
    /// A list of nodes.
    List(Vec<NodeFile>),
}

/// A machine, or a group of equal ones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Node"))]
#[serde(default, deny_unknown_fields)]
pub(super) struct NodeFile {
    /// The hostname. With `count` it is a prefix: `worker` becomes `worker1`, `worker2`, ...
    /// Without a name, the role is used as the prefix.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) name: Option<String>,
    /// The number of equal machines.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) count: Option<u32>,
    /// Its role in the swarm.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(schema_with = "super::schema::role"))]
    pub(super) role: Option<NodeRole>,
    /// Its IP address; assigned automatically by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) address: Option<String>,
    /// Node labels (`node.labels.zone` in constraints).
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub(super) labels: Labels,
    /// Engine labels (`engine.labels.disk` in constraints).
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub(super) engine_labels: Labels,
    /// The version of its engine; `28.2.2` by default. It decides which of the bugs in
    /// `docs/reference/engine-bugs.md` the node has.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) engine_version: Option<String>,
    /// The number of CPUs; 4 by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) cpus: Option<Cpus>,
    /// The amount of memory; 8GiB by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) memory: Option<Bytes>,
    /// Generic resources that services can reserve: an amount, or a list of names.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) generic: BTreeMap<String, GenericFile>,
    /// Operating system and architecture; `linux/x86_64` by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) platform: Option<String>,
    /// Its initial availability.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(
        feature = "schema",
        schemars(schema_with = "super::schema::availability")
    )]
    pub(super) availability: Option<Availability>,
    /// Engine plugins in addition to the built-in ones, such as `Volume/rexray`, `Network/weave`,
    /// `Log/loki` or `CSI/ebs`. A CSI plugin provides cluster volumes; the node's labels are its
    /// topology.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) plugins: Vec<String>,
    /// Paths on this machine that services can bind-mount. A path that some machines list is
    /// missing on the others; a path that no machine lists exists everywhere.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) paths: Vec<String>,
    /// Ports that containers outside of the swarm hold. The scheduler does not know them; a task
    /// that publishes one in host mode fails.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) ports_taken: Vec<u32>,
    /// Whether it is part of the swarm from the start (the default). Otherwise a step can make it
    /// join.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) joined: Option<bool>,
}

/// An amount of a generic resource, or the names of its units.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Generic"))]
#[serde(untagged)]
pub(super) enum GenericFile {
    /// The amount.
    Amount(u32),
    /// The names.
    Names(Vec<String>),
}

macro_rules! number_or_list {
    ($name:ident, $count:ident, $list:ident: $element:ty, $expected:literal) => {
        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                struct Reader;

                impl<'de> Visitor<'de> for Reader {
                    type Value = $name;

                    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                        f.write_str($expected)
                    }

                    fn visit_u64<E: de::Error>(self, number: u64) -> Result<$name, E> {
                        u32::try_from(number)
                            .map($name::$count)
                            .map_err(|_| E::custom(format!("{number} is too many")))
                    }

                    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<$name, A::Error> {
                        let mut all = Vec::new();
                        while let Some(one) = list.next_element::<$element>()? {
                            all.push(one);
                        }
                        Ok($name::$list(all))
                    }
                }

                deserializer.deserialize_any(Reader)
            }
        }
    };
}

number_or_list!(NodesFile, Count, List: NodeFile, "a number of nodes or a list of them");
number_or_list!(GenericFile, Amount, Names: String, "a number or a list of names");

/// Default resources of a node.
const CPU_NANO_DEFAULT: i64 = 4_000_000_000;
const MEMORY_BYTES_DEFAULT: u64 = 8 << 30;

/// Creates the machines of a cluster, and the versions of their engines by name.
pub(super) fn from_file(
    file: &ClusterFile,
    tree: Option<NodeRef<'_>>,
    checker: &mut Checker<'_>,
) -> (Vec<NodeSetup>, BTreeMap<String, String>) {
    let mut builder = MachineList {
        checker,
        counters: FlatMap::new(),
        nodes: Vec::new(),
        engine_versions: BTreeMap::new(),
        is_full: false,
    };
    for (key, role, nodes) in [
        ("managers", NodeRole::Manager, &file.managers),
        ("workers", NodeRole::Worker, &file.workers),
    ] {
        let tree = tree.and_then(|tree| tree.get(key));
        let span = tree.map_or(Span::default(), NodeRef::span);
        match nodes {
            None => {}
            Some(NodesFile::Count(count)) => {
                let one = NodeFile {
                    count: Some(*count),
                    ..NodeFile::default()
                };
                builder.add(&one, None, span, Some(role));
            }
            Some(NodesFile::List(list)) => builder.add_all(list, tree, Some(role)),
        }
    }
    builder.add_all(&file.nodes, tree.and_then(|tree| tree.get("nodes")), None);
    let mut nodes = builder.nodes;
    assign_addresses(&mut nodes, builder.checker);
    (nodes, builder.engine_versions)
}

struct MachineList<'c, 'd> {
    checker: &'c mut Checker<'d>,
    /// The last number used for each name prefix.
    counters: FlatMap<String, u32>,
    nodes: Vec<NodeSetup>,
    engine_versions: BTreeMap<String, String>,
    is_full: bool,
}

impl MachineList<'_, '_> {
    fn add_all(&mut self, list: &[NodeFile], tree: Option<NodeRef<'_>>, role: Option<NodeRole>) {
        let mut trees = tree.into_iter().flat_map(NodeRef::elements);
        for file in list {
            let tree = trees.next();
            self.add(
                file,
                tree,
                tree.map_or(Span::default(), NodeRef::span),
                role,
            );
        }
    }

    fn add(
        &mut self,
        file: &NodeFile,
        tree: Option<NodeRef<'_>>,
        span: Span,
        list_role: Option<NodeRole>,
    ) {
        let place = |key: &str| tree.map_or(span, |tree| tree.value_span(key));
        let role = file.role.or(list_role).unwrap_or_default();
        if let (Some(own), Some(list_role)) = (file.role, list_role)
            && own != list_role
        {
            let message = format!("this node is a {own} in the list of {list_role}s");
            self.checker
                .error(Code::KeyConflict, place("role"), message);
        }
        if file.count.is_some() && file.address.is_some() {
            let message = "`address` is for one node, `count` is for several";
            self.checker
                .error(Code::KeyConflict, place("address"), message);
        }
        let count = file.count.unwrap_or(1);
        let total = u32::try_from(self.nodes.len())
            .unwrap_or(u32::MAX)
            .saturating_add(count);
        if total > NODE_COUNT_MAX {
            if !self.is_full {
                let message = format!("the cluster has more than {NODE_COUNT_MAX} nodes");
                self.checker.error(Code::Limit, place("count"), message);
            }
            self.is_full = true;
            return;
        }
        let model = self.model(file, role, span, &place);
        for _ in 0..count {
            let name = match (&file.name, file.count) {
                (Some(name), None) => name.clone(),
                (prefix, _) => {
                    let prefix = prefix.as_deref().unwrap_or(role.as_str());
                    let counter = self.counters.entry(prefix.to_owned()).or_default();
                    *counter += 1;
                    format!("{prefix}{counter}")
                }
            };
            if let Some(version) = &file.engine_version {
                self.engine_versions.insert(name.clone(), version.clone());
            }
            self.nodes.push(NodeSetup {
                name,
                ..model.clone()
            });
        }
    }

    /// Creates a node without its name, to be copied for each machine of a group.
    fn model(
        &mut self,
        file: &NodeFile,
        role: NodeRole,
        span: Span,
        place: &dyn Fn(&str) -> Span,
    ) -> NodeSetup {
        if let Some(name) = &file.name
            && (name.is_empty() || name.contains(char::is_whitespace))
        {
            let message = format!("`{name}` is not a valid node name");
            self.checker
                .error(Code::InvalidValue, place("name"), message);
        }
        if let Some(address) = &file.address
            && address.parse::<IpAddr>().is_err()
        {
            let message = format!("`{address}` is not an IP address");
            self.checker
                .error(Code::InvalidValue, place("address"), message);
        }
        let platform = file.platform.as_deref().unwrap_or("linux/x86_64");
        let (os, architecture) = platform.split_once('/').unwrap_or((platform, ""));
        if os.is_empty() || architecture.is_empty() {
            let message = format!("`{platform}` is not a platform");
            self.checker
                .error(Code::InvalidValue, place("platform"), message)
                .help = Some("expected `linux/x86_64` or the like".to_owned());
        }
        if file
            .ports_taken
            .iter()
            .any(|port| !(1..=65_535).contains(port))
        {
            let message = "ports are numbers from 1 to 65535";
            self.checker
                .error(Code::InvalidValue, place("ports_taken"), message);
        }
        let version = file.engine_version.as_deref();
        if let Some(text) = version.filter(|it| !it.starts_with(|c: char| c.is_ascii_digit())) {
            let message = format!("`{text}` is not a version");
            self.checker
                .error(Code::InvalidValue, place("engine_version"), message)
                .help = Some("expected `29.7.0` or the like".to_owned());
        }
        let plugins = self.plugins(file, place);
        NodeSetup {
            name: String::new(),
            role,
            address: file
                .address
                .clone()
                .filter(|_| file.count.is_none())
                .unwrap_or_default(),
            labels: file.labels.clone(),
            engine_labels: file.engine_labels.clone(),
            cpu_nano: file.cpus.map_or(CPU_NANO_DEFAULT, |cpus| cpus.0),
            memory_bytes: i64::try_from(file.memory.map_or(MEMORY_BYTES_DEFAULT, |it| it.0))
                .unwrap_or(i64::MAX),
            generic: generic_resources(&file.generic),
            platform: Platform {
                architecture: architecture.to_owned(),
                os: os.to_owned(),
            },
            availability: file.availability.unwrap_or_default(),
            plugins,
            paths: file.paths.clone(),
            ports_taken: file.ports_taken.clone(),
            joined: file.joined.unwrap_or(true),
            span,
        }
    }

    fn plugins(&mut self, file: &NodeFile, place: &dyn Fn(&str) -> Span) -> Vec<Plugin> {
        let mut plugins = Vec::new();
        for text in &file.plugins {
            match text.split_once('/') {
                Some((kind @ ("Volume" | "Network" | "Log" | "CSI"), name)) if !name.is_empty() => {
                    plugins.push(Plugin {
                        kind: kind.to_owned(),
                        name: name.to_owned(),
                    });
                }
                _ => {
                    let message = format!("`{text}` is not a plugin");
                    self.checker
                        .error(Code::InvalidValue, place("plugins"), message)
                        .help = Some(
                        "expected a type and a name, such as `Volume/rexray`; the types are \
                         Volume, Network, Log and CSI"
                            .to_owned(),
                    );
                }
            }
        }
        plugins
    }
}

fn generic_resources(file: &BTreeMap<String, GenericFile>) -> Vec<GenericResource> {
    let mut all = Vec::new();
    for (kind, amount) in file {
        match amount {
            GenericFile::Amount(value) => all.push(GenericResource::Discrete {
                kind: kind.clone(),
                value: i64::from(*value),
            }),
            GenericFile::Names(names) => {
                all.extend(names.iter().map(|name| GenericResource::Named {
                    kind: kind.clone(),
                    value: name.clone(),
                }));
            }
        }
    }
    all
}

/// The default address of the node with this index, starting at 192.168.56.11.
pub(crate) fn default_address(index: usize) -> String {
    let host = u32::try_from(index).unwrap_or(u32::MAX / 2) + 10;
    let base = u32::from(Ipv4Addr::new(192, 168, 56, 0));
    Ipv4Addr::from(base + host / 254 * 256 + host % 254 + 1).to_string()
}

fn assign_addresses(nodes: &mut [NodeSetup], checker: &mut Checker<'_>) {
    let mut taken: BTreeSet<String> = BTreeSet::new();
    for node in nodes.iter().filter(|node| !node.address.is_empty()) {
        if !taken.insert(node.address.clone()) {
            let message = format!("the address {} is used twice", node.address);
            checker.error(Code::DuplicateAddress, node.span, message);
        }
    }
    let mut spare = nodes.len();
    for (index, node) in nodes.iter_mut().enumerate() {
        if !node.address.is_empty() {
            continue;
        }
        let mut address = default_address(index);
        while !taken.insert(address.clone()) {
            address = default_address(spare);
            spare += 1;
        }
        node.address = address;
    }
}

/// Checks that names are unique and that there is a manager.
pub(super) fn check(nodes: &[NodeSetup], span: Span, checker: &mut Checker<'_>) -> DefinedNames {
    let mut first: FlatMap<&str, Span> = FlatMap::new();
    for node in nodes {
        match first.get(node.name.as_str()) {
            None => {
                first.insert(&node.name, node.span);
            }
            Some(&earlier) => {
                let message = format!("two nodes are called `{}`", node.name);
                let diagnostic = checker.error(Code::DuplicateName, node.span, message);
                *diagnostic = diagnostic.clone().note_at(earlier, "the first one is here");
            }
        }
    }
    let is_founded = nodes.iter().any(|node| node.joined);
    let managers = nodes
        .iter()
        .filter(|node| node.joined && node.role == NodeRole::Manager)
        .count();
    if nodes.is_empty() {
        checker
            .error(Code::NoManager, span, "the cluster has no nodes")
            .help = Some("the smallest cluster is `cluster: {managers: 1}`".to_owned());
    } else if is_founded && managers == 0 {
        checker
            .error(Code::NoManager, span, "the cluster has no manager")
            .help = Some("add `managers: 1`, or `role: manager` to one of the nodes".to_owned());
    } else if is_founded && managers.is_multiple_of(2) {
        let message = format!(
            "{managers} managers tolerate no more failures than {}",
            managers - 1
        );
        checker.error(Code::EvenManagers, span, message);
    }
    DefinedNames::new(nodes)
}

//! The cluster section: expands its short forms into machines.

mod builder;
mod machines;
mod short_forms;
mod to_file;

use std::fmt;
use std::net::{IpAddr, Ipv4Addr};

use serde::de::{self, Deserializer, SeqAccess, Visitor};
use serde::{Deserialize, Serialize};

use self::short_forms::{NameOrNode, labels_in_any_form};
use super::check::{Checker, DefinedNames};
use super::engines::ClusterEngines;
use super::running::TasksFile;
use super::{NODE_COUNT_MAX, NodeSetup, PORT_RANGE, ParsedScenario, SEED_DEFAULT};
use crate::base::collections::{BTreeMap, BTreeSet, FlatMap};
use crate::base::diagnostic::{Code, Diagnostics, Span};
use crate::base::units::{Bytes, Cpus};
use crate::base::yaml::NodeRef;
use crate::state::api;
use crate::state::chance::JoinOrder;
use crate::state::context::{SharedPaths, ValueDigests};
use crate::state::engine::{EngineRelease, ImageBackend, InvalidEngine};
use crate::state::model::{Availability, GenericResource, Labels, NodeRole, Platform, Plugin};

pub use builder::{ClusterBuilder, NodeBuilder, node};
pub(crate) use machines::{CapacityKey, MachinesFile};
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
    /// The version of Docker on the nodes that state none, as a fresh install. `28` means 28.2.2,
    /// which is the default, and `29` means 29.7.2.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(schema_with = "super::schema::engine"))]
    pub(super) engine: Option<String>,
    /// The image store of the nodes that state none. By default it is `containerd` with an `engine`
    /// from 29, and otherwise `overlay2`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) image_store: Option<ImageBackend>,
    /// The order in which the nodes joined, which gives `ties: realistic` its favourite. By default
    /// it is `unknown` for an imported cluster, and `as-listed` for any other.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) join_order: Option<JoinOrder>,
    /// The folders that all nodes mount from one server. A task that moves finds its data in them.
    #[serde(skip_serializing_if = "SharedPaths::is_empty")]
    #[cfg_attr(
        feature = "schema",
        schemars(with = "crate::base::yaml::OneOrList<String>")
    )]
    pub(super) shared_paths: SharedPaths,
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
    /// The digests by which an imported cluster recognises the values behind its placeholders.
    #[serde(skip_serializing_if = "ValueDigests::is_empty")]
    pub(super) digests: ValueDigests,
}

/// A number of nodes with default names, or a list of nodes.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Nodes"))]
#[serde(untagged)]
pub(super) enum NodesFile {
    /// The number of nodes.
    Count(u32),
    /// A list of nodes, or of their names.
    #[cfg_attr(feature = "schema", schemars(with = "Vec<NameOrNode>"))]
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
    /// The machine's role in the swarm.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(schema_with = "super::schema::role"))]
    pub(super) role: Option<NodeRole>,
    /// The machine's IP address; assigned automatically by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) address: Option<String>,
    /// Node labels (`node.labels.zone` in constraints).
    #[serde(skip_serializing_if = "Labels::is_empty")]
    #[serde(deserialize_with = "labels_in_any_form")]
    #[cfg_attr(
        feature = "schema",
        schemars(with = "crate::base::yaml::MappingOrList")
    )]
    pub(super) labels: Labels,
    /// Engine labels (`engine.labels.disk` in constraints).
    #[serde(skip_serializing_if = "Labels::is_empty")]
    #[serde(deserialize_with = "labels_in_any_form")]
    #[cfg_attr(
        feature = "schema",
        schemars(with = "crate::base::yaml::MappingOrList")
    )]
    pub(super) engine_labels: Labels,
    /// The version of its engine; the cluster's `engine` by default. It decides which of the bugs
    /// in `docs/reference/engine-bugs.md` the node has, and the texts of its docker client.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) engine_version: Option<String>,
    /// Its image store. By default it is the one that the cluster states, or else `overlay2` if the
    /// node has an `engine_version`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) image_store: Option<ImageBackend>,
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
    /// The machine's initial availability.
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
    /// Whether the machine is part of the swarm from the start (the default). Otherwise a step can
    /// make it join.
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
                        let mut elements = Vec::new();
                        while let Some(element) = list.next_element::<$element>()? {
                            elements.push(element.into());
                        }
                        Ok($name::$list(elements))
                    }
                }

                deserializer.deserialize_any(Reader)
            }
        }
    };
}

number_or_list!(NodesFile, Count, List: NameOrNode, "a number of nodes or a list of them");
number_or_list!(GenericFile, Amount, Names: String, "a number or a list of names");

/// Default resources of a node.
const CPU_NANO_DEFAULT: i64 = 4_000_000_000;
const MEMORY_BYTES_DEFAULT: u64 = 8 << 30;
const PLATFORM_DEFAULT: &str = "linux/x86_64";

/// The machines of a cluster and their engines, as a scenario has them.
pub(super) struct ClusterMachines {
    pub(super) nodes: Vec<NodeSetup>,
    pub(super) engines: ClusterEngines,
}

/// Creates the machines of a cluster.
pub(super) fn from_file(
    file: &ClusterFile,
    tree: Option<NodeRef<'_>>,
    checker: &mut Checker<'_>,
) -> ClusterMachines {
    let choice = engine_from_file(file, tree, checker);
    let mut machines = MachineList {
        checker,
        counters: FlatMap::new(),
        nodes: Vec::new(),
        cluster_store: file.image_store,
        is_full: false,
    };

    let section = |key| tree.and_then(|tree| tree.get(key));
    if let Some(managers) = &file.managers {
        machines.add_with_role(managers, section("managers"), NodeRole::Manager);
    }
    if let Some(workers) = &file.workers {
        machines.add_with_role(workers, section("workers"), NodeRole::Worker);
    }
    // The list `nodes` implies no role.
    machines.add_all(&file.nodes, section("nodes"), None);

    let mut nodes = machines.nodes;
    assign_addresses(&mut nodes, machines.checker);

    let fresh_store = choice.map(EngineRelease::image_store);
    ClusterMachines {
        nodes,
        engines: ClusterEngines {
            choice,
            image_store: file.image_store.or(fresh_store).unwrap_or_default(),
        },
    }
}

/// Reads the key `engine`, and reports it if it is no version.
fn engine_from_file(
    file: &ClusterFile,
    tree: Option<NodeRef<'_>>,
    checker: &mut Checker<'_>,
) -> Option<EngineRelease> {
    let choice = file.engine.as_ref()?.parse::<EngineRelease>();
    if let Err(error) = &choice {
        let span = tree.map_or(Span::default(), |tree| tree.value_span("engine"));
        checker.error_with_help(
            Code::InvalidValue,
            span,
            error.message(),
            InvalidEngine::HELP,
        );
    }
    choice.ok()
}

/// Returns a scenario that has only the machines of a cluster. They are checked as in a file.
fn to_scenario(
    file: &ClusterFile,
    tree: Option<NodeRef<'_>>,
) -> Result<ParsedScenario, Diagnostics> {
    let mut diagnostics = Diagnostics::new();
    let mut checker = Checker::new(&mut diagnostics);
    let ClusterMachines { nodes, engines } = from_file(file, tree, &mut checker);
    let span = tree.map_or(Span::default(), NodeRef::span);
    check(&nodes, span, &mut checker);
    if diagnostics.has_errors() {
        return Err(diagnostics);
    }

    Ok(ParsedScenario {
        seed: SEED_DEFAULT,
        nodes,
        engines,
        ..ParsedScenario::default()
    })
}

/// Where a machine or a group is written.
#[derive(Clone, Copy)]
struct NodeEntrySpans<'t> {
    /// `None` for a bare number such as `workers: 3`, and for a cluster without a file.
    tree: Option<NodeRef<'t>>,
    span: Span,
}

impl NodeEntrySpans<'_> {
    fn value_span(self, key: &str) -> Span {
        self.tree.map_or(self.span, |tree| tree.value_span(key))
    }
}

/// The machines that have been read so far.
struct MachineList<'c, 'd> {
    checker: &'c mut Checker<'d>,
    /// The last number used for each name prefix.
    counters: FlatMap<String, u32>,
    nodes: Vec<NodeSetup>,
    /// The key `image_store` of the cluster.
    cluster_store: Option<ImageBackend>,
    /// Whether too many nodes have been reported.
    is_full: bool,
}

impl MachineList<'_, '_> {
    /// Adds the machines under `managers` or `workers`, which is a number or a list.
    fn add_with_role(&mut self, nodes: &NodesFile, tree: Option<NodeRef<'_>>, role: NodeRole) {
        match nodes {
            NodesFile::Count(count) => {
                let group = NodeFile {
                    count: Some(*count),
                    ..NodeFile::default()
                };
                // A number has no keys, so every error points at the number itself.
                let span = tree.map_or(Span::default(), NodeRef::span);
                self.add(&group, NodeEntrySpans { tree: None, span }, Some(role));
            }
            NodesFile::List(list) => self.add_all(list, tree, Some(role)),
        }
    }

    fn add_all(&mut self, list: &[NodeFile], tree: Option<NodeRef<'_>>, role: Option<NodeRole>) {
        let mut trees = tree.into_iter().flat_map(NodeRef::elements);
        for file in list {
            let tree = trees.next();
            let span = tree.map_or(Span::default(), NodeRef::span);
            self.add(file, NodeEntrySpans { tree, span }, role);
        }
    }

    /// Adds a machine or a group. `list_role` is set for the entries of `managers` and `workers`.
    fn add(&mut self, file: &NodeFile, spans: NodeEntrySpans<'_>, list_role: Option<NodeRole>) {
        check_key_conflicts(file, spans, list_role, self.checker);

        let count = file.count.unwrap_or(1);
        if !self.check_room_for(count, spans) {
            return;
        }

        let role = file.role.or(list_role).unwrap_or_default();
        let mut template = unnamed_node(file, role, spans, self.checker);
        template.image_store = self.own_store(file);
        for _ in 0..count {
            let name = self.next_name(file, role);
            self.nodes.push(NodeSetup {
                name,
                ..template.clone()
            });
        }
    }

    /// Returns the image store that a machine states. One with its own version takes the store that
    /// the cluster states, and needs no entry for the classic store.
    fn own_store(&self, file: &NodeFile) -> Option<ImageBackend> {
        if file.engine_version.is_none() {
            return file.image_store;
        }
        let store = file.image_store.or(self.cluster_store);
        store.filter(|it| *it != ImageBackend::Overlay2)
    }

    /// Returns whether `count` more machines fit. Reports only the first entry that does not.
    fn check_room_for(&mut self, count: u32, spans: NodeEntrySpans<'_>) -> bool {
        let present = u32::try_from(self.nodes.len()).unwrap_or(u32::MAX);
        let has_room = present.saturating_add(count) <= NODE_COUNT_MAX;
        if !has_room && !self.is_full {
            let message = format!("the cluster has more than {NODE_COUNT_MAX} nodes");
            self.checker
                .error(Code::Limit, spans.value_span("count"), message);
            self.is_full = true;
        }
        has_room
    }

    /// Returns the name of a single machine, or else the prefix with its next number.
    fn next_name(&mut self, file: &NodeFile, role: NodeRole) -> String {
        if file.count.is_none()
            && let Some(name) = &file.name
        {
            return name.clone();
        }

        let prefix = file.name.as_deref().unwrap_or(role.as_str());
        let counter = self.counters.entry(prefix.to_owned()).or_default();
        *counter += 1;
        format!("{prefix}{counter}")
    }
}

fn check_key_conflicts(
    file: &NodeFile,
    spans: NodeEntrySpans<'_>,
    list_role: Option<NodeRole>,
    checker: &mut Checker<'_>,
) {
    if let Some(role) = file.role
        && let Some(list_role) = list_role
        && role != list_role
    {
        let message = format!("this node is a {role} in the list of {list_role}s");
        checker.error(Code::KeyConflict, spans.value_span("role"), message);
    }

    if file.count.is_some() && file.address.is_some() {
        let message = "`address` is for one node, `count` is for several";
        checker.error(Code::KeyConflict, spans.value_span("address"), message);
    }
}

/// Creates a node without its name, to be copied for each machine of a group. Reports the invalid
/// values of its entry.
fn unnamed_node(
    file: &NodeFile,
    role: NodeRole,
    spans: NodeEntrySpans<'_>,
    checker: &mut Checker<'_>,
) -> NodeSetup {
    let platform = file.platform.as_deref().unwrap_or(PLATFORM_DEFAULT);
    check_values(file, platform, spans, checker);
    let plugins = plugins_from_file(file, spans, checker);

    let (os, architecture) = split_platform(platform);
    let memory_bytes = file.memory.map_or(MEMORY_BYTES_DEFAULT, |bytes| bytes.0);
    let address = match &file.address {
        Some(address) if file.count.is_none() => address.clone(),
        // `assign_addresses` fills it in.
        _ => String::new(),
    };

    NodeSetup {
        name: String::new(),
        role,
        address,
        labels: file.labels.clone(),
        engine_labels: file.engine_labels.clone(),
        cpu_nano: file.cpus.map_or(CPU_NANO_DEFAULT, |cpus| cpus.0),
        memory_bytes: i64::try_from(memory_bytes).unwrap_or(i64::MAX),
        generic: generic_resources(&file.generic),
        platform: Platform {
            architecture: architecture.to_owned(),
            os: os.to_owned(),
        },
        availability: file.availability.unwrap_or_default(),
        plugins,
        paths: file.paths.clone(),
        ports_taken: file.ports_taken.clone(),
        engine_version: file.engine_version.clone(),
        image_store: file.image_store,
        joined: file.joined.unwrap_or(true),
        span: spans.span,
    }
}

/// Splits `OS/ARCHITECTURE`.
fn split_platform(platform: &str) -> (&str, &str) {
    platform.split_once('/').unwrap_or((platform, ""))
}

/// Reports an invalid name, address, platform, port or engine version of a machine.
fn check_values(
    file: &NodeFile,
    platform: &str,
    spans: NodeEntrySpans<'_>,
    checker: &mut Checker<'_>,
) {
    if let Some(name) = &file.name
        && (name.is_empty() || name.contains(char::is_whitespace))
    {
        let message = format!("`{name}` is not a valid node name");
        checker.error(Code::InvalidValue, spans.value_span("name"), message);
    }

    if let Some(address) = &file.address
        && address.parse::<IpAddr>().is_err()
    {
        let message = format!("`{address}` is not an IP address");
        checker.error(Code::InvalidValue, spans.value_span("address"), message);
    }

    let (os, architecture) = split_platform(platform);
    if os.is_empty() || architecture.is_empty() {
        let message = format!("`{platform}` is not a platform");
        let help = "expected `linux/x86_64` or the like";
        let span = spans.value_span("platform");
        checker.error_with_help(Code::InvalidValue, span, message, help);
    }

    if file.ports_taken.iter().any(|it| !PORT_RANGE.contains(it)) {
        let message = "ports are numbers from 1 to 65535";
        checker.error(Code::InvalidValue, spans.value_span("ports_taken"), message);
    }

    if let Some(version) = &file.engine_version
        && !version.starts_with(|first: char| first.is_ascii_digit())
    {
        let message = format!("`{version}` is not a version");
        let help = "expected `29.7.0` or the like";
        let span = spans.value_span("engine_version");
        checker.error_with_help(Code::InvalidValue, span, message, help);
    }
}

fn plugins_from_file(
    file: &NodeFile,
    spans: NodeEntrySpans<'_>,
    checker: &mut Checker<'_>,
) -> Vec<Plugin> {
    let mut plugins = Vec::new();
    for text in &file.plugins {
        if let Some((kind, name)) = text.split_once('/')
            && matches!(kind, "Volume" | "Network" | "Log" | "CSI")
            && !name.is_empty()
        {
            plugins.push(Plugin {
                kind: kind.to_owned(),
                name: name.to_owned(),
            });
        } else {
            let message = format!("`{text}` is not a plugin");
            let help = "expected a type and a name, such as `Volume/rexray`; the types are \
                        Volume, Network, Log and CSI";
            let span = spans.value_span("plugins");
            checker.error_with_help(Code::InvalidValue, span, message, help);
        }
    }
    plugins
}

fn generic_resources(file: &BTreeMap<String, GenericFile>) -> Vec<GenericResource> {
    let mut resources = Vec::new();
    for (kind, amount) in file {
        match amount {
            GenericFile::Amount(value) => resources.push(GenericResource::Discrete {
                kind: kind.clone(),
                value: i64::from(*value),
            }),
            GenericFile::Names(names) => {
                resources.extend(names.iter().map(|name| GenericResource::Named {
                    kind: kind.clone(),
                    value: name.clone(),
                }));
            }
        }
    }
    resources
}

/// The default address of the node with this index, starting at 192.168.56.11.
pub fn default_address(index: usize) -> String {
    const FIRST_SUBNET: Ipv4Addr = Ipv4Addr::new(192, 168, 56, 0);
    const SKIPPED_HOST_COUNT: u32 = 10;
    const ADDRESSES_PER_SUBNET: u32 = 256;
    // No address ends in `.0` or `.255`.
    const HOSTS_PER_SUBNET: u32 = 254;

    let host = u32::try_from(index).unwrap_or(u32::MAX / 2) + SKIPPED_HOST_COUNT;
    let subnet = u32::from(FIRST_SUBNET) + host / HOSTS_PER_SUBNET * ADDRESSES_PER_SUBNET;
    Ipv4Addr::from(subnet + host % HOSTS_PER_SUBNET + 1).to_string()
}

/// Reports addresses that are given twice, and gives a free one to each node that has none.
fn assign_addresses(nodes: &mut [NodeSetup], checker: &mut Checker<'_>) {
    let mut taken: BTreeSet<String> = BTreeSet::new();
    for node in nodes.iter().filter(|node| !node.address.is_empty()) {
        if !taken.insert(node.address.clone()) {
            let message = format!("the address {} is used twice", node.address);
            checker.error(Code::DuplicateAddress, node.span, message);
        }
    }

    // A node whose default address is taken gets one that is the default of no other node.
    let mut spare_index = nodes.len();
    for (index, node) in nodes.iter_mut().enumerate() {
        if !node.address.is_empty() {
            continue;
        }
        let mut address = default_address(index);
        while !taken.insert(address.clone()) {
            address = default_address(spare_index);
            spare_index += 1;
        }
        node.address = address;
    }
}

/// Checks that names are unique and that there is a manager.
pub(super) fn check(nodes: &[NodeSetup], span: Span, checker: &mut Checker<'_>) -> DefinedNames {
    check_unique_names(nodes, checker);
    check_managers(nodes, span, checker);
    DefinedNames::new(nodes)
}

fn check_unique_names(nodes: &[NodeSetup], checker: &mut Checker<'_>) {
    let mut first_spans: FlatMap<&str, Span> = FlatMap::new();
    for node in nodes {
        match first_spans.get(node.name.as_str()) {
            None => {
                first_spans.insert(&node.name, node.span);
            }
            Some(&earlier) => {
                let message = format!("two nodes are called `{}`", node.name);
                let diagnostic = checker.error(Code::DuplicateName, node.span, message);
                *diagnostic = diagnostic.clone().note_at(earlier, "the first one is here");
            }
        }
    }
}

fn check_managers(nodes: &[NodeSetup], span: Span, checker: &mut Checker<'_>) {
    if nodes.is_empty() {
        let help = "the smallest cluster is `cluster: {managers: 1}`";
        checker.error_with_help(Code::NoManager, span, "the cluster has no nodes", help);
        return;
    }
    if !nodes.iter().any(|node| node.joined) {
        // There is no swarm yet.
        return;
    }

    let manager_count = nodes
        .iter()
        .filter(|node| node.joined && node.role == NodeRole::Manager)
        .count();
    if manager_count == 0 {
        let help = "add `managers: 1`, or `role: manager` to one of the nodes";
        checker.error_with_help(Code::NoManager, span, "the cluster has no manager", help);
    } else if manager_count.is_multiple_of(2) {
        let message = format!(
            "{manager_count} managers tolerate no more failures than {}",
            manager_count - 1
        );
        checker.error(Code::EvenManagers, span, message);
    }
}

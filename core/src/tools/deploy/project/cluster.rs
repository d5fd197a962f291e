//! Generates a cluster for stack files. By default the cluster is *sound*, meaning that it has no
//! weakness of its own: it has three managers, a spare worker, and everything that the files ask of
//! nodes. The owner can state more about the nodes, which [`NodeSource`] lists.

use std::fmt::Write as _;

use super::{ProjectFacts, StackProject};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::diagnostic::Diagnostics;
use crate::base::units::Cpus;
use crate::docker::cli::print::binary_size;
use crate::run::report::finding::{FindingKind, SwarmFinding};
use crate::run::scenario::{CapacityKey, MachinesFile, NodeSetup, ParsedScenario};
use crate::run::simulation::BUILT_IN;
use crate::state::chance::JoinOrder;
use crate::state::engine::EngineRelease;
use crate::state::message::{finding, listed};
use crate::state::model::{
    GenericResource, MountType, NodeRole, Plugin, PublishMode, Service, ServiceMode, ServiceSpec,
    SpecEdit,
};
use crate::tools::deploy::plan::{self, RequiredNodeAttributes};

const MANAGER_COUNT: u32 = 3;
const WORKER_COUNT_MAX: u64 = 100;
/// Generated nodes get at most 256 CPUs, because a larger reservation is a mistake.
const CPU_MAX_NANO: i64 = 256_000_000_000;
/// Generated nodes get at most 1 TiB of memory, because a larger reservation is a mistake.
const MEMORY_MAX_BYTES: i64 = 1 << 40;
/// Few swarms have a machine with more CPUs, so a task that reserves more gets a finding.
const USUAL_CPU_NANO: i64 = 32_000_000_000;
/// Few swarms have a machine with more memory, so a task that reserves more gets a finding.
const USUAL_MEMORY_BYTES: i64 = 64 << 30;

/// What is known about the nodes of a generated cluster. The rest is fitted to the stack files.
#[derive(Clone, Debug, Default)]
pub(in crate::tools::deploy) enum NodeSource {
    /// Nothing is known.
    #[default]
    Fitted,
    /// The owner's facts count the managers and the workers.
    Counted(u32, u32),
    /// `--nodes` counts the managers and the workers, which have the default size.
    Plain(u32, u32),
    /// The owner's facts list the nodes, with all their names and labels.
    Listed(MachinesFile),
}

impl NodeSource {
    pub(in crate::tools::deploy) const fn is_fitted(&self) -> bool {
        matches!(self, Self::Fitted)
    }

    /// Whether the nodes get as much under this key as the services ask for.
    fn provides(&self, key: CapacityKey) -> bool {
        match self {
            Self::Fitted | Self::Counted(..) => true,
            Self::Plain(..) => false,
            Self::Listed(machines) => !machines.states(key),
        }
    }

    /// Returns the nodes as they are known. `fitted_workers` is their number if that is not.
    pub(in crate::tools::deploy) fn cluster(
        &self,
        fitted_workers: u32,
    ) -> Result<ParsedScenario, Diagnostics> {
        match *self {
            Self::Fitted => empty_cluster(MANAGER_COUNT, fitted_workers),
            Self::Counted(managers, workers) | Self::Plain(managers, workers) => {
                empty_cluster(managers, workers)
            }
            Self::Listed(ref machines) => machines.to_scenario(None),
        }
    }
}

impl StackProject {
    /// Returns what is known about the nodes. The numbers of `--nodes` win over the owner's facts.
    pub(in crate::tools::deploy) fn node_source_for(
        &self,
        option: Option<(u32, u32)>,
    ) -> NodeSource {
        if let Some((managers, workers)) = option {
            return NodeSource::Plain(managers, workers);
        }

        match self.facts.as_ref().and_then(|it| it.nodes.as_ref()) {
            Some(machines) if machines.has_list() => NodeSource::Listed(machines.clone()),
            Some(machines) => {
                let (managers, workers) = machines.counts();
                NodeSource::Counted(managers, workers)
            }
            None => NodeSource::Fitted,
        }
    }

    /// Generates a cluster that has the project's files. `nodes` gives the numbers of managers and
    /// workers, which then have the default size. Without it, the cluster has the nodes that the
    /// owner has stated, or is sized to fit the stacks with a worker to spare.
    pub fn make_up(&mut self, nodes: Option<(u32, u32)>) -> Result<ParsedScenario, Diagnostics> {
        let source = self.node_source_for(nodes);
        let mut cluster = source.cluster(0)?;
        cluster.join_order = Some(JoinOrder::Unknown);
        self.place_on_new(&mut cluster);

        let (generated, mut assumed) = self.generate_nodes(&source, &[])?;
        cluster.nodes.clone_from(&generated);
        self.generated_nodes = generated;

        let mut created_networks = Vec::new();
        for stack in &mut self.stacks {
            stack.assumed =
                plan::assume_external(&mut cluster, &self.client, &stack.files, &created_networks);
            // The first stack takes all assumptions about the nodes.
            stack.assumed.append(&mut assumed);
            let networks = stack.networks(&self.client).created;
            created_networks.extend(networks);
        }

        self.node_source = Some(source);
        self.follow_played(&cluster);
        Ok(cluster)
    }

    /// Chooses the version of Docker for the nodes that state none, as `--engine` does.
    pub const fn choose_engine(&mut self, choice: EngineRelease) {
        self.engine = Some(choice);
    }

    /// Takes the version of Docker and the description of a generated cluster from the scenario
    /// that is played, where settings may have changed them.
    pub fn follow_played(&mut self, scenario: &ParsedScenario) {
        self.engine = scenario.engines.choice;
        if let Some(source) = &self.node_source {
            let engines = scenario.describe_engines();
            self.made_up = Some(describe_nodes(&scenario.nodes, &engines, source));
        }
    }

    /// Gives a cluster the owner's shared paths and workloads, and the caller's version of Docker,
    /// or else the owner's if it states none.
    pub(in crate::tools::deploy) fn apply_facts_to(&self, cluster: &mut ParsedScenario) {
        if let Some(facts) = &self.facts {
            cluster.shared_paths.add(&facts.shared_paths);
            // The entries for other stacks would only be reported as misspelled.
            if !facts.workloads.is_empty() {
                let services = [self.service_names(), cluster.service_names()].concat();
                cluster.workloads.add(&facts.workloads, &services);
            }
        }

        if let Some(choice) = self.engine {
            cluster.choose_engine(choice);
        } else if cluster.engines.choice.is_none()
            && let Some(choice) = self.facts.as_ref().and_then(|it| it.engine)
        {
            cluster.choose_engine(choice);
        }
    }

    /// Whether the cluster was generated to fit the stacks, without node counts from the user.
    pub(in crate::tools::deploy) fn has_fitted_node_count(&self) -> bool {
        self.node_source.as_ref().is_some_and(NodeSource::is_fitted)
    }

    /// Whether the nodes were made as large as the stacks need.
    pub(super) fn has_fitted_nodes(&self) -> bool {
        self.node_source.as_ref().is_some_and(|source| {
            source.provides(CapacityKey::Cpus) && source.provides(CapacityKey::Memory)
        })
    }

    /// Whether the nodes have the names and labels that the constraints of the stacks ask for, and
    /// not those that the user has given them.
    pub(crate) const fn has_generated_labels(&self) -> bool {
        !matches!(self.node_source, None | Some(NodeSource::Listed(_)))
    }

    /// Generates nodes for the project's services with `edits` applied. Also returns what is
    /// assumed of the nodes.
    fn generate_nodes(
        &self,
        source: &NodeSource,
        edits: &[(String, SpecEdit)],
    ) -> Result<(Vec<NodeSetup>, Vec<String>), Diagnostics> {
        let mut specs: Vec<ServiceSpec> = self
            .stacks
            .iter()
            .flat_map(|stack| plan::specs_of(&self.client, &stack.stack, &stack.files))
            .collect();
        for spec in &mut specs {
            SpecEdit::apply_all(edits, spec);
        }

        let (cluster, assumed) = cluster_for(&specs, source, &[])?;
        Ok((cluster.nodes, assumed))
    }

    /// Generates the nodes again for the services with `edits` applied. None unless `scenario`
    /// still has the generated nodes, and their labels are not stated.
    pub(super) fn regenerated(
        &self,
        scenario: &ParsedScenario,
        edits: &[(String, SpecEdit)],
    ) -> Option<Vec<NodeSetup>> {
        if !self.has_generated_labels() || !are_alike(&self.generated_nodes, &scenario.nodes) {
            return None;
        }

        // A fitted cluster gets as many nodes as the edited services need.
        let (nodes, _) = self
            .generate_nodes(self.node_source.as_ref()?, edits)
            .ok()?;
        Some(nodes)
    }
}

/// Whether two lists of nodes have the same names, labels and sizes.
fn are_alike(nodes: &[NodeSetup], others: &[NodeSetup]) -> bool {
    nodes.len() == others.len()
        && nodes.iter().zip(others).all(|(node, other)| {
            node.name == other.name
                && node.labels == other.labels
                && node.cpu_nano == other.cpu_nano
                && node.memory_bytes == other.memory_bytes
        })
}

fn role_count(nodes: &[NodeSetup], role: NodeRole) -> usize {
    nodes.iter().filter(|node| node.role == role).count()
}

/// Generates a cluster without services whose nodes suit `specs`. Also returns what is assumed of
/// the nodes. Listed nodes get no labels, except for the services that are `pinned_by_fix`: the
/// command of such a fix adds its label.
pub(in crate::tools::deploy) fn cluster_for(
    specs: &[ServiceSpec],
    source: &NodeSource,
    pinned_by_fix: &[String],
) -> Result<(ParsedScenario, Vec<String>), Diagnostics> {
    let required_attributes = if let NodeSource::Listed(_) = source {
        let mut pinned = specs.to_vec();
        pinned.retain(|spec| pinned_by_fix.contains(&spec.annotations.name));
        RequiredNodeAttributes::of(&pinned)
    } else {
        RequiredNodeAttributes::of(specs)
    };
    let mut cluster = source.cluster(worker_count(specs, &required_attributes))?;

    let mut assumed = provision_nodes(&mut cluster.nodes, specs, source);
    assumed.extend(required_attributes.assign_to(&mut cluster.nodes).assumed);
    Ok((cluster, assumed))
}

fn empty_cluster(managers: u32, workers: u32) -> Result<ParsedScenario, Diagnostics> {
    let text = format!("cluster: {{managers: {managers}, workers: {workers}}}\n");
    ParsedScenario::parse(&text).map(|(scenario, _)| scenario)
}

/// Finds a task that only fits because the generated nodes have grown beyond usual machines.
pub(super) fn large_machine(service: &Service) -> Option<SwarmFinding> {
    let reserved = &service.spec.task.resources.reservations;
    let amount = if reserved.memory_bytes > USUAL_MEMORY_BYTES {
        binary_size(reserved.memory_bytes.unsigned_abs())
    } else if reserved.cpu_nano > USUAL_CPU_NANO {
        format!("{} CPUs", Cpus(reserved.cpu_nano))
    } else {
        return None;
    };

    let name = service.name();
    let message = finding::large_machine(name, &amount);
    Some(SwarmFinding::new(FindingKind::LargeMachine, name, message))
}

/// How closely the tasks of a service can be packed.
struct DensestPacking {
    /// The most tasks that can end up on one node.
    tasks_per_node: u64,
    /// The fewest nodes that the service needs.
    node_count: u64,
}

fn densest_packing(spec: &ServiceSpec) -> DensestPacking {
    let mut ports = spec.endpoint.iter().flat_map(|it| &it.ports);
    let has_host_port =
        ports.any(|it| it.publish_mode == PublishMode::Host && it.published_port != 0);
    let limit_per_node = if has_host_port {
        1
    } else {
        spec.task.placement.max_replicas
    };

    let count = match spec.mode {
        ServiceMode::Replicated { replicas } => replicas,
        ServiceMode::ReplicatedJob { max_concurrent, .. } => max_concurrent,
        ServiceMode::Global | ServiceMode::GlobalJob => 1,
    };
    match limit_per_node {
        0 => DensestPacking {
            tasks_per_node: count,
            node_count: 1,
        },
        limit => DensestPacking {
            tasks_per_node: count.min(limit),
            node_count: count.div_ceil(limit),
        },
    }
}

/// Returns how many workers to generate, up to `WORKER_COUNT_MAX`. Each group of nodes with the
/// same labels gets one more than any service needs, and pinned services may add further workers.
fn worker_count(specs: &[ServiceSpec], required_attributes: &RequiredNodeAttributes) -> u32 {
    let needed = specs
        .iter()
        .map(|spec| densest_packing(spec).node_count)
        .fold(1, u64::max);
    let grouped = needed
        .saturating_add(1)
        .saturating_mul(required_attributes.group_count() as u64);
    let count = grouped.saturating_add(required_attributes.pinned_count().saturating_sub(1) as u64);
    u32::try_from(count.min(WORKER_COUNT_MAX)).unwrap_or_default()
}

/// Gives each node the services' plugins and, up to a limit, room for all tasks plus one, as far as
/// `source` leaves these open. Returns the names of the added plugins and generic resources.
fn provision_nodes(
    nodes: &mut [NodeSetup],
    specs: &[ServiceSpec],
    source: &NodeSource,
) -> Vec<String> {
    let mut added = Vec::new();

    if source.provides(CapacityKey::Cpus) {
        let needed = room_per_node(specs, &|spec| spec.task.resources.reservations.cpu_nano);
        for node in &mut *nodes {
            node.cpu_nano = doubled_until(node.cpu_nano, needed.min(CPU_MAX_NANO));
        }
    }

    if source.provides(CapacityKey::Memory) {
        let needed = room_per_node(specs, &|spec| spec.task.resources.reservations.memory_bytes);
        for node in &mut *nodes {
            node.memory_bytes = doubled_until(node.memory_bytes, needed.min(MEMORY_MAX_BYTES));
        }
    }

    if source.provides(CapacityKey::Plugins) {
        let plugins = needed_plugins(specs);
        for node in &mut *nodes {
            node.plugins.extend(plugins.iter().cloned());
        }
        added.extend(plugins.iter().map(|it| format!("plugin {}", it.name)));
    }

    if source.provides(CapacityKey::Generic) {
        let kinds: FlatSet<&String> = specs
            .iter()
            .flat_map(|spec| &spec.task.resources.reservations.generic)
            .map(|resource| &resource.kind)
            .collect();
        for &kind in &kinds {
            let resource = GenericResource::Discrete {
                kind: kind.clone(),
                value: room_per_node(specs, &|spec| reserved_generic(spec, kind)),
            };
            for node in &mut *nodes {
                node.generic.push(resource.clone());
            }
            added.push(format!("resource {kind}"));
        }
    }
    added
}

/// Returns how much of a resource a node needs for all tasks that can end up on it, and for one
/// more of the largest. `reserved` is the amount for one task.
fn room_per_node(specs: &[ServiceSpec], reserved: &dyn Fn(&ServiceSpec) -> i64) -> i64 {
    let mut total: i64 = 0;
    for spec in specs {
        let task_count = i64::try_from(densest_packing(spec).tasks_per_node).unwrap_or(i64::MAX);
        total = total.saturating_add(reserved(spec).saturating_mul(task_count));
    }

    let largest = specs.iter().map(reserved).max().unwrap_or(0);
    total.saturating_add(largest)
}

fn reserved_generic(spec: &ServiceSpec, kind: &str) -> i64 {
    let mut resources = spec.task.resources.reservations.generic.iter();
    resources
        .find(|resource| resource.kind == kind)
        .map_or(0, |resource| resource.value)
}

fn doubled_until(mut size: i64, needed: i64) -> i64 {
    while size < needed {
        size = size.max(1) * 2;
    }
    size
}

/// Returns the volume and log drivers that the services name and that an engine lacks by default,
/// sorted.
fn needed_plugins(specs: &[ServiceSpec]) -> Vec<Plugin> {
    let mut drivers = FlatSet::new();
    for spec in specs {
        for mount in &spec.task.container.mounts {
            if mount.kind == MountType::Volume {
                drivers.insert(("Volume", mount.volume_driver.as_str()));
            }
        }
        if let Some(driver) = &spec.task.log_driver {
            drivers.insert(("Log", driver.name.as_str()));
        }
    }

    drivers
        .into_iter()
        .filter(|&(kind, name)| !matches!(name, "" | "none") && !is_built_in(kind, name))
        .map(|(kind, name)| Plugin {
            kind: kind.to_owned(),
            name: name.to_owned(),
        })
        .collect()
}

fn is_built_in(kind: &str, name: &str) -> bool {
    BUILT_IN
        .iter()
        .any(|(built_in_kind, names)| *built_in_kind == kind && names.contains(&name))
}

/// Describes the nodes, as in
/// `3 managers and 2 workers on Docker 28.2.2, each with 4 CPUs and 8GiB; db=true on worker1`.
fn describe_nodes(nodes: &[NodeSetup], engines: &str, source: &NodeSource) -> String {
    let counted = |role: NodeRole| match role_count(nodes, role) {
        1 => format!("1 {role}"),
        count => format!("{count} {role}s"),
    };
    let mut text = format!(
        "{} and {}",
        counted(NodeRole::Manager),
        counted(NodeRole::Worker)
    );
    if let NodeSource::Listed(_) = source {
        let _ = write!(text, " from {}", ProjectFacts::FILE_NAME);
    }
    let _ = write!(text, " on Docker {engines}");

    let sizes: FlatSet<_> = nodes
        .iter()
        .map(|node| (node.cpu_nano, node.memory_bytes))
        .collect();
    if let [(cpu_nano, memory_bytes)] = Vec::from_iter(sizes)[..] {
        let memory = binary_size(memory_bytes.unsigned_abs());
        let _ = write!(text, ", each with {} CPUs and {memory}", Cpus(cpu_nano));
    }

    let labels = describe_labels(nodes);
    if !labels.is_empty() {
        let _ = write!(text, "; {}", listed(&labels));
    }
    text
}

/// Says for each label and each unusual platform which nodes have it, as in `db=true on worker1`.
fn describe_labels(nodes: &[NodeSetup]) -> Vec<String> {
    let mut hostnames: FlatMap<String, Vec<&str>> = FlatMap::new();
    for node in nodes {
        for value in [&node.platform.os, &node.platform.architecture] {
            if !matches!(value.as_str(), "linux" | "x86_64") {
                hostnames.entry(value.clone()).or_default().push(&node.name);
            }
        }
        for (key, value) in node.labels.iter().chain(&node.engine_labels) {
            // The backticks keep a report from taking the name of the stack out of the label.
            let label = format!("`{key}={value}`");
            hostnames.entry(label).or_default().push(&node.name);
        }
    }

    hostnames
        .iter()
        .map(|(label, names)| match names[..] {
            [name] => format!("{label} on {name}"),
            _ => format!("{label} on {} nodes", names.len()),
        })
        .collect()
}

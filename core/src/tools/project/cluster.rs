//! Generates a cluster for stack files. By default the cluster is *sound*, meaning that it has no
//! weakness of its own: it has three managers, a spare worker, and everything that the files ask of
//! nodes.

use super::StackProject;
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::diagnostic::Diagnostics;
use crate::base::units::Cpus;
use crate::docker::cli::print::binary_size;
use crate::run::report::finding::{FindingKind, SwarmFinding};
use crate::run::scenario::{NodeSetup, ParsedScenario};
use crate::run::simulation::BUILT_IN;
use crate::state::chance::JoinOrder;
use crate::state::message::{finding, listed};
use crate::state::model::{
    GenericResource, MountType, NodeRole, Plugin, PublishMode, Service, ServiceMode, ServiceSpec,
    SpecEdit,
};
use crate::tools::plan::{self, RequiredNodeAttributes};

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

/// What generated nodes can run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum NodeSizing {
    /// The nodes have the room and the plugins that the services ask for.
    #[default]
    Fitted,
    /// The nodes have the default size, as `--nodes` asks.
    Plain,
}

impl NodeSizing {
    /// The owner's facts only count the nodes, so the option alone decides their size.
    pub(super) const fn for_option(nodes: Option<(u32, u32)>) -> Self {
        if nodes.is_some() {
            Self::Plain
        } else {
            Self::Fitted
        }
    }
}

impl StackProject {
    /// Generates a cluster that has the project's files. `nodes` gives the numbers of managers and
    /// workers, which then have the default size. Without it, the cluster is sized to fit the
    /// stacks with a worker to spare, or has as many nodes as the owner has stated.
    pub fn make_up(&mut self, nodes: Option<(u32, u32)>) -> Result<ParsedScenario, Diagnostics> {
        self.node_size = Some(NodeSizing::for_option(nodes));
        let nodes = nodes.or(self.stated_nodes());

        let (managers, workers) = nodes.unwrap_or((MANAGER_COUNT, 0));
        let mut cluster = empty_cluster(managers, workers)?;
        cluster.join_order = Some(JoinOrder::Unknown);
        self.place_on_new(&mut cluster);

        let (generated, mut assumed) = self.generate_nodes(nodes, &[])?;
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

        self.made_up = Some(describe_nodes(&cluster.nodes));
        self.has_fitted_node_count = nodes.is_none();
        Ok(cluster)
    }

    pub(super) fn has_fitted_nodes(&self) -> bool {
        self.node_size == Some(NodeSizing::Fitted)
    }

    /// Generates nodes for the project's services with `edits` applied. Also returns what is
    /// assumed of the nodes.
    fn generate_nodes(
        &self,
        counts: Option<(u32, u32)>,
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

        let (cluster, assumed) = cluster_for(&specs, counts, self.node_size.unwrap_or_default())?;
        Ok((cluster.scenario.nodes, assumed))
    }

    /// Generates the nodes again for the services with `edits` applied. None unless `scenario`
    /// still has the generated nodes.
    pub(super) fn regenerated(
        &self,
        scenario: &ParsedScenario,
        edits: &[(String, SpecEdit)],
    ) -> Option<Vec<NodeSetup>> {
        if !are_alike(&self.generated_nodes, &scenario.nodes) {
            return None;
        }

        // A fitted cluster gets as many nodes as the edited services need.
        let count = |role| u32::try_from(role_count(&scenario.nodes, role)).ok();
        let counts = if self.has_fitted_node_count {
            None
        } else {
            Some((count(NodeRole::Manager)?, count(NodeRole::Worker)?))
        };
        let (nodes, _) = self.generate_nodes(counts, edits).ok()?;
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
/// the nodes. `counts` are the numbers of managers and workers, if the user has chosen them.
pub(super) fn cluster_for(
    specs: &[ServiceSpec],
    counts: Option<(u32, u32)>,
    size: NodeSizing,
) -> Result<(ParsedScenario, Vec<String>), Diagnostics> {
    let required_attributes = RequiredNodeAttributes::of(specs);
    let (managers, workers) =
        counts.unwrap_or((MANAGER_COUNT, worker_count(specs, &required_attributes)));
    let mut cluster = empty_cluster(managers, workers)?;

    let mut assumed = if size == NodeSizing::Fitted {
        provision_nodes(&mut cluster.nodes, specs)
    } else {
        Vec::new()
    };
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

/// Gives each node the services' plugins and, up to a limit, room for all tasks plus one. Returns
/// the names of the added plugins and generic resources.
fn provision_nodes(nodes: &mut [NodeSetup], specs: &[ServiceSpec]) -> Vec<String> {
    let cpu_nano = room_per_node(specs, &|spec| spec.task.resources.reservations.cpu_nano);
    let memory_bytes = room_per_node(specs, &|spec| spec.task.resources.reservations.memory_bytes);
    let plugins = needed_plugins(specs);

    let resource_kinds: FlatSet<&String> = specs
        .iter()
        .flat_map(|spec| &spec.task.resources.reservations.generic)
        .map(|resource| &resource.kind)
        .collect();
    let generic: Vec<GenericResource> = resource_kinds
        .iter()
        .map(|&kind| GenericResource::Discrete {
            kind: kind.clone(),
            value: room_per_node(specs, &|spec| reserved_generic(spec, kind)),
        })
        .collect();

    for node in nodes {
        node.cpu_nano = doubled_until(node.cpu_nano, cpu_nano.min(CPU_MAX_NANO));
        node.memory_bytes = doubled_until(node.memory_bytes, memory_bytes.min(MEMORY_MAX_BYTES));
        node.generic.clone_from(&generic);
        node.plugins.extend(plugins.iter().cloned());
    }

    let plugin_names = plugins.iter().map(|it| format!("plugin {}", it.name));
    let resource_names = resource_kinds.iter().map(|kind| format!("resource {kind}"));
    plugin_names.chain(resource_names).collect()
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
/// `3 managers and 2 workers, each with 4 CPUs and 8GiB; db=true on worker1`.
fn describe_nodes(nodes: &[NodeSetup]) -> String {
    let counted = |role: NodeRole| match role_count(nodes, role) {
        1 => format!("1 {role}"),
        count => format!("{count} {role}s"),
    };
    let cpu_nano = nodes.first().map_or(0, |node| node.cpu_nano);
    let memory_bytes = nodes.first().map_or(0, |node| node.memory_bytes);
    let labels = describe_labels(nodes);

    format!(
        "{} and {}, each with {} CPUs and {}{}{}",
        counted(NodeRole::Manager),
        counted(NodeRole::Worker),
        Cpus(cpu_nano),
        binary_size(memory_bytes.unsigned_abs()),
        if labels.is_empty() { "" } else { "; " },
        listed(&labels)
    )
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
            let label = format!("{key}={value}");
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

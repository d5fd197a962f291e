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

        let mut cluster = plain(nodes.unwrap_or((MANAGER_COUNT, 0)))?;
        cluster.join_order = Some(JoinOrder::Unknown);
        self.place_on_new(&mut cluster);
        let (generated, mut assumed) = self.generate_nodes(nodes, &[])?;
        cluster.nodes.clone_from(&generated);
        self.generated_nodes = generated;
        let mut created = Vec::new();
        for stack in &mut self.stacks {
            stack.assumed =
                plan::assume_external(&mut cluster, &self.client, &stack.files, &created);
            stack.assumed.append(&mut assumed);
            created.extend(stack.networks(&self.client).0);
        }
        (self.made_up, self.is_sound) = (Some(described(&cluster.nodes)), nodes.is_none());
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
        let specs = self
            .stacks
            .iter()
            .flat_map(|it| plan::specs_of(&self.client, &it.stack, &it.files));
        let mut specs: Vec<ServiceSpec> = specs.collect();
        for spec in &mut specs {
            SpecEdit::apply_all(edits, spec);
        }
        cluster_for(&specs, counts, self.node_size.unwrap_or_default())
            .map(|(cluster, assumed)| (cluster.scenario.nodes, assumed))
    }

    /// Generates the nodes again for the services with `edits` applied. None unless `scenario`
    /// still has the generated nodes.
    pub(super) fn regenerated(
        &self,
        scenario: &ParsedScenario,
        edits: &[(String, SpecEdit)],
    ) -> Option<Vec<NodeSetup>> {
        let [own, given] = [&self.generated_nodes, &scenario.nodes].map(|all| {
            all.iter()
                .map(|it| (&it.name, &it.labels, it.cpu_nano, it.memory_bytes))
        });
        if !own.eq(given) {
            return None;
        }
        let count =
            |role| u32::try_from(scenario.nodes.iter().filter(|it| it.role == role).count()).ok();
        let counts = count(NodeRole::Manager)
            .zip(count(NodeRole::Worker))
            .filter(|_| !self.is_sound);
        self.generate_nodes(counts, edits)
            .ok()
            .map(|(nodes, _)| nodes)
    }
}

/// Generates a cluster without services whose nodes suit `specs`. Also returns what is assumed of
/// the nodes.
pub(super) fn cluster_for(
    specs: &[ServiceSpec],
    counts: Option<(u32, u32)>,
    size: NodeSizing,
) -> Result<(ParsedScenario, Vec<String>), Diagnostics> {
    let required_attributes = RequiredNodeAttributes::of(specs);
    let mut cluster =
        plain(counts.unwrap_or((MANAGER_COUNT, worker_count(specs, &required_attributes))))?;
    let mut assumed = if size == NodeSizing::Fitted {
        provision_nodes(&mut cluster.nodes, specs)
    } else {
        Vec::new()
    };
    assumed.extend(required_attributes.assign_to(&mut cluster.nodes).assumed);
    Ok((cluster, assumed))
}

fn plain((managers, workers): (u32, u32)) -> Result<ParsedScenario, Diagnostics> {
    let text = format!("cluster: {{managers: {managers}, workers: {workers}}}\n");
    ParsedScenario::parse(&text).map(|(scenario, _)| scenario)
}

/// Finds a task that only fits because the generated nodes have grown beyond usual machines.
pub(super) fn large_machine(service: &Service) -> Option<SwarmFinding> {
    let (name, reserved) = (service.name(), &service.spec.task.resources.reservations);
    let memory = (reserved.memory_bytes > USUAL_MEMORY_BYTES)
        .then(|| binary_size(reserved.memory_bytes.unsigned_abs()));
    let cpus =
        (reserved.cpu_nano > USUAL_CPU_NANO).then(|| format!("{} CPUs", Cpus(reserved.cpu_nano)));
    Some(SwarmFinding::new(
        FindingKind::LargeMachine,
        name,
        finding::large_machine(name, &memory.or(cpus)?),
    ))
}

/// Returns the most tasks of a service that can end up on one node, and the fewest nodes that the
/// service needs.
fn spread(spec: &ServiceSpec) -> (u64, u64) {
    let mut ports = spec.endpoint.iter().flat_map(|it| &it.ports);
    let has_host_port =
        ports.any(|it| it.publish_mode == PublishMode::Host && it.published_port != 0);
    let count = match spec.mode {
        ServiceMode::Replicated { replicas } => replicas,
        ServiceMode::ReplicatedJob { max_concurrent, .. } => max_concurrent,
        ServiceMode::Global | ServiceMode::GlobalJob => 1,
    };
    match if has_host_port {
        1
    } else {
        spec.task.placement.max_replicas
    } {
        0 => (count, 1),
        most => (count.min(most), count.div_ceil(most)),
    }
}

/// Returns how many workers to generate, up to `WORKER_COUNT_MAX`. Each group of nodes with the
/// same labels gets one more than any service needs, and pinned services may add further workers.
fn worker_count(specs: &[ServiceSpec], required_attributes: &RequiredNodeAttributes) -> u32 {
    let needed = specs.iter().map(|it| spread(it).1).fold(1, u64::max);
    let grouped = needed
        .saturating_add(1)
        .saturating_mul(required_attributes.group_count() as u64);
    let count = grouped.saturating_add(required_attributes.pinned_count().saturating_sub(1) as u64);
    u32::try_from(count.min(WORKER_COUNT_MAX)).unwrap_or_default()
}

/// Gives each node the services' plugins and, up to a limit, room for all tasks plus one. Returns
/// the names of the added plugins and generic resources.
fn provision_nodes(nodes: &mut [NodeSetup], specs: &[ServiceSpec]) -> Vec<String> {
    let total = |amount: &dyn Fn(&ServiceSpec) -> i64| {
        let all = specs
            .iter()
            .map(|it| amount(it).saturating_mul(i64::try_from(spread(it).0).unwrap_or(i64::MAX)));
        all.chain(specs.iter().map(amount).max())
            .fold(0, i64::saturating_add)
    };
    let grown = |mut size: i64, needed: i64, most: i64| {
        while size < needed.min(most) {
            size = size.max(1) * 2;
        }
        size
    };
    let cpu_nano = total(&|it| it.task.resources.reservations.cpu_nano);
    let memory_bytes = total(&|it| it.task.resources.reservations.memory_bytes);
    let mut plugins = FlatSet::new();
    let mut kinds = FlatSet::new();
    for task in specs.iter().map(|it| &it.task) {
        let volumes = task
            .container
            .mounts
            .iter()
            .filter(|it| it.kind == MountType::Volume);
        plugins.extend(volumes.map(|it| ("Volume", it.volume_driver.as_str())));
        plugins.extend(task.log_driver.iter().map(|it| ("Log", it.name.as_str())));
        kinds.extend(
            task.resources
                .reservations
                .generic
                .iter()
                .map(|it| &it.kind),
        );
    }
    plugins.retain(|(kind, name)| {
        !["", "none"].contains(name)
            && !BUILT_IN
                .iter()
                .any(|it| it.0 == *kind && it.1.contains(name))
    });
    let generic = kinds.iter().map(|&kind| GenericResource::Discrete {
        kind: kind.clone(),
        value: total(&|it| {
            it.task
                .resources
                .reservations
                .generic
                .iter()
                .find(|it| it.kind == *kind)
                .map_or(0, |it| it.value)
        }),
    });
    let generic: Vec<GenericResource> = generic.collect();
    for node in nodes {
        node.cpu_nano = grown(node.cpu_nano, cpu_nano, CPU_MAX_NANO);
        node.memory_bytes = grown(node.memory_bytes, memory_bytes, MEMORY_MAX_BYTES);
        node.generic.clone_from(&generic);
        node.plugins
            .extend(plugins.iter().map(|&(kind, name)| Plugin {
                kind: kind.to_owned(),
                name: name.to_owned(),
            }));
    }
    let plugins = plugins.iter().map(|it| format!("plugin {}", it.1));
    plugins
        .chain(kinds.iter().map(|it| format!("resource {it}")))
        .collect()
}

/// Describes the nodes, as in
/// `3 managers and 2 workers, each with 4 CPUs and 8GiB; db=true on worker1`.
fn described(nodes: &[NodeSetup]) -> String {
    let counted = |role: NodeRole| match nodes.iter().filter(|it| it.role == role).count() {
        1 => format!("1 {role}"),
        count => format!("{count} {role}s"),
    };
    let mut labels: FlatMap<String, Vec<&str>> = FlatMap::new();
    for node in nodes {
        let platform = [&node.platform.os, &node.platform.architecture];
        for value in platform
            .into_iter()
            .filter(|it| !matches!(it.as_str(), "linux" | "x86_64"))
        {
            labels.entry(value.clone()).or_default().push(&node.name);
        }
        for (key, value) in node.labels.iter().chain(&node.engine_labels) {
            labels
                .entry(format!("{key}={value}"))
                .or_default()
                .push(&node.name);
        }
    }
    let labels = labels.iter().map(|(label, names)| match names[..] {
        [name] => format!("{label} on {name}"),
        _ => format!("{label} on {} nodes", names.len()),
    });
    let labels: Vec<String> = labels.collect();
    let (cpu_nano, memory_bytes) = nodes
        .first()
        .map_or((0, 0), |it| (it.cpu_nano, it.memory_bytes));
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

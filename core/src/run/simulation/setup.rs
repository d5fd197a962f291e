//! Builds the initial stage from a scenario.

use std::sync::Arc;

use super::machines::Machines;
use super::prepared::{Prepared, StagedStep};
use super::stage::BudgetUsage;
use super::{RunOptions, Stage, existing, imported};
use crate::base::budget::Meter;
use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _, StableSort as _};
use crate::base::diagnostic::{Code, Diagnostic, Diagnostics, Span};
use crate::base::ids::NodeId;
use crate::base::units::Duration;
use crate::run::scenario::{NodeSetup, ParsedScenario};
use crate::shell::Line;
use crate::state::chance::{Explorer, JoinOrder, Ties};
use crate::state::context::{Components, Settings};
use crate::state::engine::EngineTiming;
use crate::state::engine::{EngineRelease, ImageBackend};
use crate::state::model::{
    Annotations, Cluster, Engine, Meta, Network, NetworkSpec, Node, NodeCsiInfo, NodeDescription,
    NodeRole, NodeSpec, NodeState, NodeStatus, OVERLAY, PREDEFINED_LABEL, Plugin, Resources,
};
use crate::state::registry::image_key;
use crate::state::store::Transaction;
use crate::swarm::Swarm;
use crate::swarm::log_details::LogDetail;

/// The plugin kind of cluster volume drivers.
pub(crate) const STORAGE: &str = "CSI";

/// Plugins built into every engine (`moby daemon/cluster/executor/container/executor.go`).
pub(crate) const BUILT_IN: [(&str, &[&str]); 3] = [
    (
        "Log",
        &[
            "awslogs",
            "fluentd",
            "gcplogs",
            "gelf",
            "journald",
            "json-file",
            "local",
            "splunk",
            "syslog",
        ],
    ),
    (
        "Network",
        &["bridge", "host", "ipvlan", "macvlan", "null", "overlay"],
    ),
    ("Volume", &["local"]),
];

/// Builds the stage, or returns what in the scenario cannot be simulated.
pub(super) fn build_stage(
    scenario: &ParsedScenario,
    prepared: &Prepared,
    options: &RunOptions,
    explorer: Option<Explorer>,
) -> Result<Stage, Diagnostics> {
    let steps = Arc::clone(&prepared.steps);
    let problems = problems(scenario, &steps);
    if problems.has_errors() {
        return Err(problems);
    }

    // The settings come first, because the swarm already settles while the cluster is created.
    let mut swarm = Swarm::new(settings(scenario, options));
    if !options.untraced {
        swarm.keep_log_details();
    }
    configure_choices(&mut swarm, scenario, options);
    swarm.kernel.chance.explore(explorer);
    configure_edits(&mut swarm, scenario);
    swarm.kernel.meter = Meter::new(options.budget);
    configure_hosts(&mut swarm, scenario);
    swarm.track_memory();
    swarm.kernel.shared_paths = scenario.shared_paths.clone();
    swarm.kernel.digests = Arc::clone(&scenario.digests);
    swarm.kernel.workloads = scenario.workloads.clone();

    // The nodes come before their managers, and those before the services that they schedule.
    let nodes = create_cluster(&mut swarm, scenario, prepared);
    configure_ties(&mut swarm, scenario, options);
    start_managers(&mut swarm, &nodes);
    restore_existing(&mut swarm, scenario, &nodes)?;
    swarm.kernel.hosts.machines = scenario
        .nodes
        .iter()
        .map(|setup| (setup.name.clone(), setup.address.clone()))
        .collect();

    let machines = Machines::new(scenario, nodes);
    let keeps_records = !options.forget_past;
    let account = BudgetUsage::new(&scenario.traffic, keeps_records);
    let mut stage = Stage::new(swarm, machines, scenario, steps, account);

    // Bring the containers and the availability of tasks up to date, as after any event.
    stage.supervise();
    stage.swarm.enforce_memory();
    stage.swarm.close_moment();
    stage
        .swarm
        .causes
        .note_detail(stage.swarm.kernel.now, LogDetail::Began);
    Ok(stage)
}

fn settings(scenario: &ParsedScenario, options: &RunOptions) -> Settings {
    Settings {
        seed: options.seed.unwrap_or(scenario.seed),
        ties: options.ties_of(scenario),
        components: Components::ALL,
        timing: EngineTiming {
            report_delay_ns: options.report_delay_ns,
            ..timing(scenario)
        },
        images: scenario
            .images
            .iter()
            .map(|(name, image)| (image_key(name, image), image.clone()))
            .collect_tree(),
        choices: options.choices.clone(),
        amendment: options.amendment,
        paths: paths(scenario),
        keep_records: !options.forget_past || options.hand_over_records,
        is_traced: !options.untraced,
        uses_well_known_images: scenario.has_real_images(),
    }
}

/// Gives the machines their network, their files, and the ports that other programs have taken.
fn configure_hosts(swarm: &mut Swarm, scenario: &ParsedScenario) {
    if let Some(latency) = scenario.timing.network_latency {
        swarm.kernel.network = crate::state::network::HostNetwork::new(latency.0);
    }
    swarm.kernel.client = scenario.client();

    let nodes = scenario.nodes.iter();
    let with_containerd =
        nodes.filter(|it| scenario.image_store_of(it) == ImageBackend::Containerd);
    swarm.kernel.hosts.with_containerd =
        Arc::new(with_containerd.map(|it| it.name.clone()).collect());

    for setup in &scenario.nodes {
        for &port in &setup.ports_taken {
            swarm.kernel.ports.take(&setup.name, port);
        }
    }
}

/// Writes the settings, the default networks and the nodes in one transaction. Returns the nodes.
fn create_cluster(
    swarm: &mut Swarm,
    scenario: &ParsedScenario,
    prepared: &Prepared,
) -> Vec<NodeId> {
    if let Some(snapshot) = &scenario.existing.snapshot {
        let identities = imported::identities(scenario, snapshot);
        swarm.kernel.ids.name_nodes(identities);
    }

    let now = swarm.kernel.now;
    let Ok(nodes) = swarm.kernel.store.update(now, |tx| {
        tx.update_cluster(|cluster| configure_cluster(cluster, scenario));
        if !prepared.nodes.is_empty() {
            create_networks(tx);
        }

        let nodes = prepared.nodes.iter().cloned().map(|mut node| {
            if let Some(state) = imported::state_of(scenario, node.hostname()) {
                node.status.state = state;
            }
            tx.create_node(node)
        });
        Ok::<Vec<NodeId>, std::convert::Infallible>(nodes.collect())
    });

    swarm.settle();
    nodes
}

fn configure_cluster(cluster: &mut Cluster, scenario: &ParsedScenario) {
    if let Some(snapshot) = &scenario.existing.snapshot {
        imported::configure(cluster, snapshot);
    }
    if let Some(limit) = scenario.task_history_limit {
        cluster.spec.orchestration.task_history_retention_limit = limit;
    }
    if let Some(period) = scenario.timing.heartbeat_period {
        cluster.spec.dispatcher.heartbeat_period_ns = i64::try_from(period.0).unwrap_or(i64::MAX);
    }
}

fn configure_ties(swarm: &mut Swarm, scenario: &ParsedScenario, options: &RunOptions) {
    let join_order = scenario.join_order_or_default();
    swarm.kernel.chance.is_join_order_unknown = join_order == JoinOrder::Unknown;
    if options.ties_of(scenario) == Ties::Realistic {
        swarm.use_realistic_ties(join_order);
    }
}

fn start_managers(swarm: &mut Swarm, nodes: &[NodeId]) {
    let is_manager = |node: &&NodeId| {
        let node = swarm.kernel.store.node(**node);
        node.is_some_and(|node| node.role == NodeRole::Manager)
    };
    let managers: Vec<NodeId> = nodes.iter().filter(is_manager).copied().collect();
    swarm.bootstrap_managers(&managers);
}

/// Creates the objects that the scenario starts with, and the tasks that they already have.
fn restore_existing(
    swarm: &mut Swarm,
    scenario: &ParsedScenario,
    nodes: &[NodeId],
) -> Result<(), Diagnostics> {
    existing::create(&mut swarm.kernel, &scenario.existing)?;

    let tasks = imported::restore(&mut swarm.kernel, scenario, nodes);
    if tasks.is_empty() && scenario.existing.snapshot.is_none() {
        swarm.settle();
    } else {
        swarm.adopt(&tasks);
    }
    Ok(())
}

/// Gives the swarm the choices that are decided in advance, and tells it whether to keep those that
/// it makes.
fn configure_choices(swarm: &mut Swarm, scenario: &ParsedScenario, options: &RunOptions) {
    if !scenario.choices.is_empty() {
        let listed = scenario.choices.entries().iter().cloned();
        let recorded = options.choices.iter().flat_map(|it| it.listed());
        swarm.kernel.chance.follow(listed.chain(recorded).collect());
    }
    if options.notes_choices {
        swarm.kernel.chance.write_down();
    }
}

/// Creates the networks that every new swarm has.
pub(super) fn create_networks(tx: &mut Transaction<'_>) {
    tx.create_network(ingress());
    for name in ["bridge", "host"] {
        tx.create_network(predefined(name));
    }
}

/// Paths that exist only on some machines.
fn paths(scenario: &ParsedScenario) -> BTreeMap<String, BTreeSet<String>> {
    let mut paths: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for setup in &scenario.nodes {
        for path in &setup.paths {
            paths
                .entry(path.clone())
                .or_default()
                .insert(setup.name.clone());
        }
    }
    paths
}

/// The network of the routing mesh.
fn ingress() -> Network {
    Network::new(NetworkSpec {
        annotations: Annotations {
            name: "ingress".to_owned(),
            ..Annotations::default()
        },
        driver_name: OVERLAY.to_owned(),
        ingress: true,
        ..NetworkSpec::default()
    })
}

/// A network that exists on every node and is known to the swarm so that services can use it (moby
/// `daemon/libnetwork/cnmallocator/drivers_network_linux.go`).
fn predefined(name: &str) -> Network {
    let label = (PREDEFINED_LABEL.to_owned(), "true".to_owned());
    Network::new(NetworkSpec {
        annotations: Annotations {
            name: name.to_owned(),
            labels: [label].into(),
        },
        driver_name: name.to_owned(),
        ..NetworkSpec::default()
    })
}

/// The node description that a machine reports.
pub(super) fn description(setup: &NodeSetup, engine: Option<EngineRelease>) -> NodeDescription {
    // The labels of a node are the topology of its cluster volume drivers.
    let storage_plugins = setup.plugins.iter().filter(|it| it.kind == STORAGE);
    let csi_info = storage_plugins.map(|plugin| {
        let accessible_topology = Some(setup.labels.clone());
        let info = NodeCsiInfo {
            accessible_topology,
        };
        (plugin.name.clone(), info)
    });

    NodeDescription {
        hostname: setup.name.clone(),
        platform: Some(setup.platform.clone()),
        resources: Some(Resources {
            cpu_nano: setup.cpu_nano,
            memory_bytes: setup.memory_bytes,
            generic: setup.generic.clone(),
        }),
        engine: Some(Engine {
            engine_version: setup.version_in(engine),
            labels: setup.engine_labels.clone(),
            plugins: engine_plugins(setup),
        }),
        csi_info: csi_info.collect_tree(),
    }
}

/// The built-in and the installed plugins of an engine, in order, without cluster volume drivers.
fn engine_plugins(setup: &NodeSetup) -> Vec<Plugin> {
    let built_in = BUILT_IN.iter().flat_map(|&(kind, names)| {
        names.iter().map(move |&name| Plugin {
            kind: kind.to_owned(),
            name: name.to_owned(),
        })
    });
    let installed = setup.plugins.iter().filter(|it| it.kind != STORAGE);

    let mut plugins: Vec<Plugin> = built_in.chain(installed.cloned()).collect();
    plugins.order_by(|a, b| (&a.kind, &a.name).cmp(&(&b.kind, &b.name)));
    plugins.dedup();
    plugins
}

/// The node object of a machine.
pub(super) fn node(setup: &NodeSetup, engine: Option<EngineRelease>) -> Node {
    Node {
        listen_port: None,
        id: NodeId(0),
        meta: Meta::default(),
        spec: NodeSpec {
            annotations: Annotations {
                name: String::new(),
                labels: setup.labels.clone(),
            },
            desired_role: setup.role,
            availability: setup.availability,
        },
        description: Some(Arc::new(description(setup, engine))),
        status: NodeStatus {
            state: NodeState::Ready,
            addr: setup.address.clone(),
            ..NodeStatus::default()
        },
        role: setup.role,
        attachments: Vec::new(),
        certificate: crate::state::model::Certificate::default(),
    }
}

/// Tells the swarm what a remedy or a what-if changes, and which what-ifs are left out.
fn configure_edits(swarm: &mut Swarm, scenario: &ParsedScenario) {
    swarm.kernel.edits = scenario.edits.as_slice().into();
    swarm.kernel.mask = scenario.mask.clone();
    swarm.kernel.overrides = scenario.overrides.clone().into();
    if let Some(lesson) = &scenario.lesson
        && lesson.is_closed
    {
        swarm.kernel.lesson_programs = Some(lesson.programs.clone().into());
    }
    if !scenario.variants.is_empty() {
        swarm.kernel.unplayed_variants = scenario.variant_names().map(str::to_owned).collect();
    }
}

fn timing(scenario: &ParsedScenario) -> EngineTiming {
    let default = EngineTiming::default();
    let given = &scenario.timing;
    let ns_or = |given: Option<Duration>, default_ns| given.map_or(default_ns, |given| given.0);

    EngineTiming {
        container_create_ns: ns_or(given.container_create, default.container_create_ns),
        container_start_ns: ns_or(given.container_start, default.container_start_ns),
        container_stop_ns: ns_or(given.container_stop, default.container_stop_ns),
        image_pull_latency_ns: ns_or(given.image_pull_latency, default.image_pull_latency_ns),
        image_pull_bytes_per_second: given
            .image_pull_bandwidth
            .map_or(default.image_pull_bytes_per_second, |bandwidth| bandwidth.0),
        node_boot_ns: ns_or(given.node_boot, default.node_boot_ns),
        ..default
    }
}

/// Features of the scenario that cannot be simulated.
fn problems(scenario: &ParsedScenario, steps: &[StagedStep]) -> Diagnostics {
    let mut problems = Diagnostics::new();

    let heartbeat_period = scenario.timing.heartbeat_period;
    if heartbeat_period.is_some_and(|period| period.0 == 0) {
        let file_start = Span {
            start: 0,
            end: 0,
            line: 1,
            column: 1,
        };
        let message = "a heartbeat period of 0 (`timing`) cannot be simulated yet".to_owned();
        problems.push(Diagnostic::new(Code::NotSimulated, file_start, message));
    }

    for StagedStep { step, line, .. } in steps {
        if let Some(Err(error)) = line.as_ref().map(Line::script) {
            let message = format!("this line cannot be read: {error}");
            problems.push(Diagnostic::new(Code::CommandLine, step.span, message));
        }
    }
    problems
}

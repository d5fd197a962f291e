//! Builds the scenario from the objects of the inputs.

use super::node::{ClusterRead, Inspected, InspectedInfo};
use super::read::{ExtraKeys, InputPart, InspectReader, InspectedKind, InspectedObject};
use super::service::{self, Ids, ServiceRead};
use super::tags::TagHistory;
use super::task::{self, InputTask};
use super::{failure, network};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::base::diagnostic::Span;
use crate::base::time::{SECOND, SimTime};
use crate::base::units::Duration;
use crate::run::scenario::{
    Action, Existing, ImportedNode, ImportedService, ImportedState, Located, NodeSetup,
    ParsedScenario, Step, WallTime,
};
use crate::state::api;
use crate::state::engine::ImageBackend;
use crate::state::engine::bugs::{EngineBug, EngineVersion};
use crate::state::model::{Founding, LABEL_NAMESPACE, NodeRole, OVERLAY};

pub(super) const DEFAULT_TITLE: &str = "An imported cluster";
/// The note of the step that powers off a node which is down. It tells that step from the user's.
pub(super) const AWAY_NOTE: &str = "It was away when the snapshot was taken.";
/// Docker's default for `--task-history-limit`.
const TASK_HISTORY_LIMIT: i64 = 5;
/// Docker's default for `--dispatcher-heartbeat`.
const HEARTBEAT_PERIOD_NS: u64 = 5 * SECOND;
/// Docker's default for `--default-addr-pool`.
const ADDRESS_POOL: &str = "10.0.0.0/8";

/// A node of the inputs, with the machine that it becomes.
struct InputNode<'p> {
    part: &'p InputPart,
    inspected: Inspected,
    setup: NodeSetup,
}

/// The state of an import while it builds the scenario.
struct ImportBuilder<'r, 'a> {
    reader: &'r mut InspectReader<'a>,
    scenario: ParsedScenario,
    snapshot: ImportedState,
    ids: Ids,
}

/// Builds a scenario from the inspected objects. Returns `None` if they include no node. Warnings
/// and errors go to `reader`.
pub(super) fn assemble(
    objects: &[InspectedObject],
    reader: &mut InspectReader<'_>,
) -> Option<ParsedScenario> {
    let parts = |kind| parts_of_kind(objects, kind);

    // Nodes and networks come before the services and tasks that refer to them by ID.
    let mut builder = ImportBuilder::new(reader);
    builder.add_nodes(parts(InspectedKind::Node));
    for part in parts(InspectedKind::Info) {
        builder.add_info(part);
    }
    let tasks = builder.read_tasks(parts(InspectedKind::Task));
    builder.add_networks(parts(InspectedKind::Network), &tasks);
    builder.scenario.existing.configs = builder.read_data(parts(InspectedKind::Config));
    builder.scenario.existing.secrets = builder.read_data(parts(InspectedKind::Secret));
    let services = builder.read_services(parts(InspectedKind::Service));
    builder.add_services(services, &tasks);

    finish_scenario(builder, objects)
}

fn parts_of_kind(
    objects: &[InspectedObject],
    kind: InspectedKind,
) -> impl Iterator<Item = &InputPart> {
    objects
        .iter()
        .filter(move |object| object.kind == kind)
        .map(|object| &object.part)
}

/// Fills in or reports what the inputs lack, and returns the scenario with its snapshot. Returns
/// `None` if there is no node.
fn finish_scenario(
    builder: ImportBuilder<'_, '_>,
    objects: &[InspectedObject],
) -> Option<ParsedScenario> {
    let ImportBuilder {
        reader,
        mut scenario,
        mut snapshot,
        ..
    } = builder;
    let parts = |kind| parts_of_kind(objects, kind);

    add_referenced_data(&mut scenario.existing);
    for part in parts(InspectedKind::Volume) {
        reader.leave_out(part, "volumes that no task uses are left out");
    }
    if scenario.existing.has_guessed_placement() {
        task::order_most_constrained_first(&mut scenario.existing);
        if let Some(service) = parts(InspectedKind::Service).next() {
            reader.warn_of_guessed_placement(service);
        }
    }

    if scenario.nodes.is_empty() {
        if let Some(object) = objects.first() {
            reader.refuse(&object.part, "there is no node in what is imported");
        }
        return None;
    }

    // The snapshot says what it lacks: the output of `docker info`, and what was left out.
    if parts(InspectedKind::Info).next().is_none() {
        snapshot
            .unread
            .push(crate::state::observed::INFO.to_owned());
    }
    snapshot.left_out = reader.left_out();
    scenario.existing.snapshot = Some(snapshot);
    Some(scenario)
}

fn without_span<T>(what: T) -> Located<T> {
    Located {
        what,
        span: Span::default(),
    }
}

impl<'r, 'a> ImportBuilder<'r, 'a> {
    fn new(reader: &'r mut InspectReader<'a>) -> Self {
        Self {
            reader,
            scenario: ParsedScenario::default().edited(|scenario| {
                scenario.title = Some(DEFAULT_TITLE.to_owned());
                scenario.seed = 1;
            }),
            snapshot: ImportedState::default(),
            ids: Ids::default(),
        }
    }

    fn add_nodes<'p>(&mut self, parts: impl Iterator<Item = &'p InputPart>) {
        let mut nodes: Vec<InputNode<'_>> = Vec::new();
        for part in parts {
            if let Some(inspected) = self.reader.decode_subset::<Inspected>(part)
                && nodes.iter().all(|other| other.inspected.id != inspected.id)
            {
                let setup = inspected.setup();
                nodes.push(InputNode {
                    part,
                    inspected,
                    setup,
                });
            }
        }

        // Commands run on the first manager by default. Make that the leader.
        nodes.order_by_key(|node| !node.inspected.leads());
        self.assign_identities(&mut nodes);
        for node in nodes {
            self.add_node(&node.inspected, node.setup);
        }
    }

    /// Makes the names and addresses of the nodes unique, and keeps their real IDs and hostnames in
    /// the snapshot.
    fn assign_identities(&mut self, nodes: &mut [InputNode<'_>]) {
        let hostnames: FlatSet<String> = nodes
            .iter()
            .map(|node| without_whitespace(&node.setup.name))
            .collect();
        // If nodes share a hostname or an address, a node that is up keeps it.
        let mut claimants: Vec<_> = nodes.iter_mut().collect();
        claimants.order_by_key(|node| node.inspected.is_down());

        let mut names = FlatSet::new();
        let mut addresses = FlatSet::new();
        for node in claimants {
            let name = claim_name(&node.setup.name, &hostnames, &mut names);
            self.name_node(node, name);

            // An empty address stands for one that is not known.
            let address = &mut node.setup.address;
            if !address.is_empty() && !addresses.insert(address.clone()) {
                let message = format!("the address {address} is that of another node");
                self.reader.leave_out(node.part, message);
                address.clear();
            }
        }
    }

    /// Gives a node its unique name, and adds it to the snapshot. Warns if the name is not the
    /// node's hostname.
    fn name_node(&mut self, node: &mut InputNode<'_>, name: String) {
        let hostname = std::mem::replace(&mut node.setup.name, name.clone());
        let is_renamed = name != hostname;
        if is_renamed {
            let message = format!(
                "a second node is called `{hostname}`: steps and reports call this one `{name}`"
            );
            self.reader.warn(node.part, message);
        }

        let imported = ImportedNode {
            id: node.inspected.id.clone(),
            hostname: is_renamed.then_some(hostname),
            state: node.inspected.state_if_not_ready(),
        };
        self.snapshot.nodes.insert(name, imported);
    }

    /// Adds a machine to the scenario. A node that is down crashes at the start.
    fn add_node(&mut self, node: &Inspected, setup: NodeSetup) {
        if node.is_down() {
            let crash = Action::Crash {
                node: setup.name.clone(),
            };
            self.scenario.steps.push(Step {
                note: Some(AWAY_NOTE.to_owned().into()),
                ..Step::new(SimTime::ZERO, crash)
            });
        }

        self.note_change(WallTime::parse(&node.updated_at));
        self.ids.nodes.insert(node.id.clone(), setup.name.clone());
        self.scenario.nodes.push(setup);
    }

    fn note_change(&mut self, at: Option<WallTime>) {
        self.snapshot.changed_at = self.snapshot.changed_at.max(at);
    }

    /// Adds what `docker info` shows: the time, the settings of the swarm, and the node it ran on.
    fn add_info(&mut self, part: &InputPart) {
        let Some(info) = self.reader.decode_subset::<InspectedInfo>(part) else {
            return;
        };

        let system_time = WallTime::parse(&info.system_time);
        self.snapshot.taken_at = self.snapshot.taken_at.max(system_time);
        if let Some(cluster) = &info.swarm.cluster {
            self.add_network_settings(part, cluster);
            self.add_swarm_settings(part, cluster);
        }

        let setup = info.setup();
        let is_same = |node: &NodeSetup| node.name == setup.name || node.address == setup.address;
        if !self.scenario.nodes.iter().any(is_same) {
            self.scenario.nodes.push(setup);
        }
        if info.has_containerd_store() {
            self.add_containerd_store(&info.server_version);
        }
    }

    /// Gives the image store of containerd to the nodes with a version. Only the engine that is
    /// asked shows its store, and the others of its version were probably installed in the same
    /// way.
    fn add_containerd_store(&mut self, version: &str) {
        for node in &mut self.scenario.nodes {
            if node.engine_version.as_deref() == Some(version) {
                node.state_image_store(ImageBackend::Containerd);
            }
        }
    }

    /// Keeps the address pools, the subnet size and the data path port, unless they are defaults.
    fn add_network_settings(&mut self, part: &InputPart, cluster: &ClusterRead) {
        let snapshot = &mut self.snapshot;
        let pools = cluster.default_addr_pool.as_deref().unwrap_or_default();
        if pools != [ADDRESS_POOL] {
            snapshot.address_pools = pools.iter().filter_map(|it| it.parse().ok()).collect();
            if snapshot.address_pools.len() < pools.len() {
                self.reader
                    .leave_out(part, "address pools that are not IPv4 are left out");
            }
        }

        let default = Founding::default();
        snapshot.subnet_size =
            Some(cluster.subnet_size).filter(|&size| size != 0 && size != default.subnet_bits);
        snapshot.data_path_port = Some(cluster.data_path_port)
            .filter(|&port| port != 0 && port != default.data_path_port);
    }

    /// Keeps the settings of the swarm's spec that are not defaults, and reports unsupported ones.
    fn add_swarm_settings(&mut self, part: &InputPart, cluster: &ClusterRead) {
        let spec = &cluster.spec;
        if let Some(limit) = spec.orchestration.task_history_retention_limit
            && limit != TASK_HISTORY_LIMIT
            && limit >= 0
        {
            self.scenario.task_history_limit = Some(limit);
        }
        if let Some(period_ns) = spec.dispatcher.heartbeat_period
            && period_ns != HEARTBEAT_PERIOD_NS
            && period_ns > 0
        {
            self.scenario.timing.heartbeat_period = Some(Duration(period_ns));
        }
        self.snapshot.autolock = spec.encryption_config.auto_lock_managers;

        if spec.task_defaults.log_driver.is_some() {
            self.reader
                .leave_out(part, "the swarm's default log driver is left out");
        }
        if cluster.root_rotation_in_progress {
            self.reader
                .leave_out(part, "the rotation of the root certificate is left out");
        }
    }

    fn read_tasks<'p>(&mut self, parts: impl Iterator<Item = &'p InputPart>) -> Vec<InputTask> {
        parts
            .filter_map(|part| InputTask::read(self.reader, part))
            .collect()
    }

    /// Adds the inspected networks, and then those that only tasks show.
    fn add_networks<'p>(
        &mut self,
        parts: impl Iterator<Item = &'p InputPart>,
        tasks: &[InputTask],
    ) {
        let has_custom_pools =
            !self.snapshot.address_pools.is_empty() || self.snapshot.subnet_size.is_some();
        let networks = &mut self.scenario.existing.networks;

        for part in parts {
            let network = network::read(self.reader, part, &mut self.ids, has_custom_pools);
            networks.extend(network.map(without_span));
        }
        for task in tasks {
            for attached in task.head.networks() {
                let network =
                    network::read_attached(self.reader, &task.part, attached, &mut self.ids);
                networks.extend(network.map(without_span));
            }
        }
    }

    /// Reads the specs of configs or secrets.
    fn read_data<'p>(
        &mut self,
        parts: impl Iterator<Item = &'p InputPart>,
    ) -> Vec<Located<api::DataSpec>> {
        let specs = parts.filter_map(|part| {
            let spec = self.reader.member(part, "Spec")?;
            self.reader.decode(&spec, ExtraKeys::REPORT)
        });
        specs.map(without_span).collect()
    }

    /// Reads the services. Adds a default overlay network for each network that they use and that
    /// no input describes.
    fn read_services<'p>(
        &mut self,
        parts: impl Iterator<Item = &'p InputPart>,
    ) -> Vec<ServiceRead> {
        let described: FlatSet<String> = self.ids.networks.values().cloned().collect();
        let services = parts
            .filter_map(|part| service::read(self.reader, part, &mut self.ids))
            .collect();

        for name in self.ids.networks.values() {
            if !described.contains(name) {
                let network = api::Network {
                    name: name.clone(),
                    driver: OVERLAY.to_owned(),
                    attachable: true,
                    ..api::Network::default()
                };
                self.scenario.existing.networks.push(without_span(network));
            }
        }
        services
    }

    /// Returns the latest time that the inputs show. The snapshot keeps the time of `docker info`,
    /// or else that of the last change.
    fn date_snapshot(&mut self, services: &[ServiceRead], tasks: &[InputTask]) -> WallTime {
        for task in tasks {
            self.note_change(task.head.changed_at());
        }
        for service in services {
            self.note_change(service.updated_at);
        }

        let snapshot = &mut self.snapshot;
        let latest = snapshot.taken_at.max(snapshot.changed_at);
        if snapshot.taken_at.is_some() {
            snapshot.changed_at = None;
        }
        snapshot.taken_at = snapshot.taken_at.map(WallTime::in_whole_seconds);
        snapshot.changed_at = snapshot.changed_at.map(WallTime::in_whole_seconds);
        latest.unwrap_or_default()
    }

    /// Adds the services with their current tasks, and puts their histories into the snapshot.
    fn add_services(&mut self, services: Vec<ServiceRead>, tasks: &[InputTask]) {
        let now = self.date_snapshot(&services, tasks);
        // If one service of an input lacks the defaults, that input is not from `service inspect`.
        let inputs_without_defaults: FlatSet<usize> = services
            .iter()
            .filter(|service| !service.may_show_defaults())
            .map(|service| service.part.input)
            .collect();
        let by_service = task::by_service(self.reader, tasks, &services, &self.ids);

        let mut tags = TagHistory::new(self.has_manager_with(EngineBug::UpdateSkipsDigest));
        let mut current_tasks = Vec::new();
        for mut service in services {
            let inputs = by_service
                .get(service.id.as_str())
                .map_or(&[][..], Vec::as_slice);
            let shows_defaults = !inputs_without_defaults.contains(&service.part.input);
            let mut history = task::read_and_complete_service(
                self.reader,
                &mut service,
                inputs,
                &self.ids,
                shows_defaults,
            );

            // Select the current tasks last, because that moves the others to `service.past`.
            task::mark_expired(&service, &mut history, now);
            service.past.failures = failure::find(&service, &history, now);
            tags.record_images(&service, &history);
            current_tasks.extend(task::select_current_tasks(&mut service, history));
            self.add_service(service);
        }
        tags.store_digests_in(&mut self.snapshot);

        current_tasks.order_by(|a, b| a.service.cmp(&b.service));
        // `None` says that the inputs list no tasks at all, so that the placement is guessed.
        self.scenario.existing.tasks = (!tasks.is_empty()).then_some(current_tasks);
    }

    /// Whether the engine of any manager has a bug.
    fn has_manager_with(&self, bug: EngineBug) -> bool {
        let nodes = self.scenario.nodes.iter();
        nodes
            .filter(|node| node.role == NodeRole::Manager)
            .filter_map(|node| node.engine_version.as_ref())
            .filter_map(|version| EngineVersion::parse(version))
            .any(|version| bug.is_in(version))
    }

    /// Adds the spec of a service to the scenario, and its past, if it has one, to the snapshot.
    fn add_service(&mut self, service: ServiceRead) {
        let ServiceRead { spec, past, .. } = service;
        if past != ImportedService::default() {
            self.snapshot.services.insert(spec.name.clone(), past);
        }
        self.scenario.existing.services.push(without_span(spec));
    }
}

fn without_whitespace(hostname: &str) -> String {
    hostname.replace(char::is_whitespace, "-")
}

/// Returns a name that was not `taken` yet: the hostname, or else the first of `NAME-2`, `NAME-3`
/// and so on that is none of the `hostnames`.
fn claim_name(hostname: &str, hostnames: &FlatSet<String>, taken: &mut FlatSet<String>) -> String {
    let base = without_whitespace(hostname);
    let numbered = (2..)
        .map(|number| format!("{base}-{number}"))
        .filter(|name| !hostnames.contains(name));
    std::iter::once(base.clone())
        .chain(numbered)
        .find(|name| taken.insert(name.clone()))
        .unwrap_or_default()
}

/// Adds configs and secrets that services refer to but that are not in the inputs. Their content is
/// unknown, and their name tells whether a stack has created them.
fn add_referenced_data(existing: &mut Existing) {
    let mut configs = ReferencedData::default();
    let mut secrets = ReferencedData::default();
    for service in existing.services.iter().map(|it| &it.what) {
        let stack = service
            .labels
            .as_ref()
            .and_then(|it| it.get(LABEL_NAMESPACE));
        let container = &service.task_template.container_spec;
        for config in &container.configs {
            configs.note(&config.config_name, stack);
        }
        for secret in &container.secrets {
            secrets.note(&secret.secret_name, stack);
        }
    }

    configs.add_missing_to(&mut existing.configs);
    secrets.add_missing_to(&mut existing.secrets);
}

/// The configs or the secrets that services refer to.
#[derive(Default)]
struct ReferencedData<'s> {
    /// For each name, the stack that has created the object, if any.
    owners: FlatMap<&'s str, Option<&'s String>>,
}

impl<'s> ReferencedData<'s> {
    /// Notes a reference by a service of `stack`. A stack owns the names that begin with `STACK_`.
    fn note(&mut self, name: &'s str, stack: Option<&'s String>) {
        let owner = self.owners.entry(name).or_default();
        if owner.is_none()
            && let Some(stack) = stack
            && let Some(suffix) = name.strip_prefix(stack.as_str())
            && suffix.starts_with('_')
        {
            *owner = Some(stack);
        }
    }

    fn add_missing_to(mut self, objects: &mut Vec<Located<api::DataSpec>>) {
        for object in objects.iter() {
            self.owners.remove(object.what.name.as_str());
        }
        for (name, stack) in self.owners {
            objects.push(without_span(api::DataSpec {
                name: name.to_owned(),
                labels: stack.map(|it| [(LABEL_NAMESPACE.to_owned(), it.clone())].into()),
                ..api::DataSpec::default()
            }));
        }
    }
}

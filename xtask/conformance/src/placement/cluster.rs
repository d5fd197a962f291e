//! The simulated cluster of a vector, which maps the vector's names to the model's ids.

use std::collections::BTreeMap;
use std::sync::Arc;

use swarmlab_core::internal::constraint::Constraint;
use swarmlab_core::internal::context::Settings;
use swarmlab_core::internal::ids::{IdTexts, NodeId, ServiceId, TaskId};
use swarmlab_core::internal::model::{
    self, Annotations, ContainerSpec, DriverConfig, Engine, GenericRequest, GenericResource, Mount,
    MountType, NodeDescription, NodeSpec, Placement, Platform, Plugin, PortConfig, PortProtocol,
    PublishMode, ResourceAmounts, ResourceRequirements, Resources, TaskSpec, TaskState, Version,
};
use swarmlab_core::internal::rng::Stream;
use swarmlab_core::internal::store::Transaction;
use swarmlab_core::internal::swarm::Swarm;
use swarmlab_core::internal::time::{HOUR, SECOND};
use swarmlab_core::values::Ties;

use super::vector::{Generic, Node, Outcome, Spec, Step, Vector};
use crate::scene::{self, VectorTaskTemplate};

/// Services with this prefix are background load, and are not compared.
const LOAD_PREFIX: &str = "bg";

/// The id for nodes that do not exist: tasks may be bound to one.
const NOWHERE: NodeId = NodeId(10_000);

/// The cluster. Cloning it is cheap, so a step can be tried several times.
#[derive(Clone)]
pub(super) struct Cluster {
    pub(super) swarm: Swarm,
    /// The names of all nodes by id, including removed ones.
    pub(super) node_names: Vec<String>,
    /// The last version of each node, including removed ones.
    pub(super) nodes: Vec<Arc<model::Node>>,
    /// By service name, the template for its new tasks.
    services: BTreeMap<String, VectorTaskTemplate>,
    /// The initial tasks, by the names that steps use.
    task_names: Arc<BTreeMap<String, TaskId>>,
}

impl Cluster {
    /// Creates the initial cluster, and runs its scheduler until it is idle.
    pub(super) fn new(vector: &Vector) -> Self {
        let settings = scene::settings();
        let texts = IdTexts::new(settings.seed);
        let node_names: Vec<String> = vector.nodes.iter().map(|node| node.id.clone()).collect();

        let mut service_ids = BTreeMap::new();
        let mut task_names = BTreeMap::new();
        let swarm = Swarm::founded(settings, |tx| {
            service_ids = create_services(tx, vector);
            for node in &vector.nodes {
                tx.create_node(model_node(node));
            }
            task_names = create_initial_tasks(tx, vector, &service_ids, &node_names, &texts);
        });

        let nodes = vector.nodes.iter().map(|node| Arc::new(model_node(node)));
        let mut cluster = Self {
            swarm,
            nodes: nodes.collect(),
            node_names,
            services: empty_templates(service_ids),
            task_names: Arc::new(task_names),
        };
        cluster.run_until_idle();
        cluster
    }

    /// Breaks ties with this seed from now on, or by name if there is none.
    pub(super) fn decide_ties(&mut self, seed: Option<u64>) {
        let ties = if seed.is_some() {
            Ties::Seeded
        } else {
            Ties::ByName
        };
        let settings = Settings {
            ties,
            ..(*self.swarm.kernel.settings).clone()
        };
        self.swarm.kernel.settings = Arc::new(settings);
        if let Some(seed) = seed {
            self.swarm.kernel.streams.ties = Stream::new(seed, "ties");
        }
    }

    /// Runs the scheduler until it is idle.
    pub(super) fn run_until_idle(&mut self) {
        let limit = self.swarm.kernel.now + HOUR;
        assert!(
            self.swarm.run_until_idle(limit),
            "the scheduler does not come to rest"
        );
    }

    /// Applies a step, up to the point where the scheduler reacts.
    pub(super) fn apply(&mut self, step: &Step) {
        match step {
            Step::Create {
                service,
                version,
                replicas,
                spec,
            } => {
                self.set_template(service, *version, spec);
                self.add_tasks(service, *replicas);
            }
            Step::Respec {
                service,
                version,
                count,
                spec,
            } => {
                self.set_template(service, *version, spec);
                self.add_tasks(service, *count);
            }
            Step::Scale { service, count } => self.add_tasks(service, *count),
            Step::Global {
                service,
                version,
                spec,
                node_ids,
            } => {
                self.set_template(service, *version, spec);
                self.add_bound_tasks(service, node_ids);
            }
            Step::Fail {
                service,
                version,
                node_id,
                count,
                state,
            } => self.record_failures(service, *version, node_id, *count, *state),
            Step::Advance { seconds } => {
                let moment = self.swarm.kernel.now + *seconds * SECOND;
                self.swarm.run_until(moment);
            }
            Step::AddNode { node } => self.add_node(node),
            Step::UpdateNode { node } => self.update_node(node),
            Step::RemoveNode { node_id } => {
                let id = node_id_of(&self.node_names, node_id);
                self.swarm.write(|tx| tx.delete_node(id));
            }
            Step::EndTasks { tasks, state } => self.shut_down_tasks(tasks, Some(*state)),
            Step::DesireShutdown { tasks } => self.shut_down_tasks(tasks, None),
        }
    }

    /// Sets the template for the service's new tasks. The service itself is updated together with
    /// them, see [`set_version`].
    fn set_template(&mut self, service: &str, version: u64, spec: &Spec) {
        let texts = &self.swarm.kernel.ids;
        let id = self.services[service]
            .service
            .expect("every service has an id");
        let version = (version != 0).then_some(version);
        let template = task_template(spec, id, version, &self.node_names, texts);
        self.services.insert(service.to_owned(), template);
    }

    fn add_tasks(&mut self, service: &str, count: u64) {
        let template = self.services[service].clone();
        let Some(id) = template.service else { return };
        let now = self.swarm.kernel.now;
        let tasks = self.swarm.kernel.store.tasks_of_service(id);
        let last_slot = tasks.map(|task| task.slot).max().unwrap_or(0);
        self.swarm.write(|tx| {
            set_version(tx, id, template.version);
            for slot in last_slot + 1..=last_slot + count {
                tx.create_task(template.pending(slot, None, now));
            }
        });
    }

    fn add_bound_tasks(&mut self, service: &str, nodes: &[String]) {
        let template = self.services[service].clone();
        let Some(id) = template.service else { return };
        let now = self.swarm.kernel.now;
        let names = &self.node_names;
        self.swarm.write(|tx| {
            set_version(tx, id, template.version);
            for node in nodes {
                let index = names.iter().position(|name| name == node);
                let node = index.map_or(NOWHERE, NodeId::from_index);
                tx.create_task(template.pending(0, Some(node), now));
            }
        });
    }

    /// Creates tasks, lets them fail and deletes them in one transaction. Only the scheduler's
    /// memory of the failures remains.
    fn record_failures(
        &mut self,
        service: &str,
        version: u64,
        node: &str,
        count: u64,
        state: TaskState,
    ) {
        let template = VectorTaskTemplate {
            service: self.services[service].service,
            version: (version != 0).then_some(version),
            ..VectorTaskTemplate::default()
        };
        let node = node_id_of(&self.node_names, node);
        self.swarm.write(|tx| {
            for _ in 0..count {
                let task = template.on_node(node, TaskState::Running, TaskState::Running);
                let id = tx.create_task(task);
                tx.update_task(id, |task| task.status.state = state);
                tx.delete_task(id);
            }
        });
    }

    /// Adds a node. A node that was removed before gets its old id back.
    fn add_node(&mut self, node: &Node) {
        let mut new = model_node(node);
        let old_index = self.node_names.iter().position(|name| *name == node.id);
        if let Some(index) = old_index {
            new.id = NodeId::from_index(index);
            self.nodes[index] = Arc::new(new.clone());
            self.swarm.write(|tx| tx.restore_node(new));
        } else {
            self.node_names.push(node.id.clone());
            self.nodes.push(Arc::new(new.clone()));
            self.swarm.write(|tx| tx.create_node(new));
        }
    }

    fn update_node(&mut self, node: &Node) {
        let id = node_id_of(&self.node_names, &node.id);
        let new = model_node(node);
        self.nodes[id.index()] = Arc::new(new.clone());
        self.swarm
            .write(|tx| tx.update_node(id, |node| *node = new));
    }

    /// Sets the desired state of initial tasks to SHUTDOWN, and their state if one is given.
    fn shut_down_tasks(&mut self, tasks: &[String], state: Option<TaskState>) {
        let names = Arc::clone(&self.task_names);
        self.swarm.write(|tx| {
            for name in tasks {
                tx.update_task(names[name], |task| {
                    task.desired_state = TaskState::Shutdown;
                    task.status.state = state.unwrap_or(task.status.state);
                });
            }
        });
    }

    /// The outcome of every service, except background load.
    pub(super) fn outcomes(&self) -> BTreeMap<String, Outcome> {
        let reported = self
            .services
            .iter()
            .filter(|(name, _)| !name.starts_with(LOAD_PREFIX));
        reported
            .map(|(name, template)| (name.clone(), self.outcome(template.service)))
            .collect()
    }

    fn outcome(&self, service: Option<ServiceId>) -> Outcome {
        let mut outcome = Outcome::default().padded(self.node_names.len());
        let Some(service) = service else {
            return outcome;
        };

        for task in self.swarm.kernel.store.tasks_of_service(service) {
            let state = task.status.state;
            if state == TaskState::Pending {
                outcome.un += 1;
                let text = task.status.err.as_str().to_owned();
                *outcome.errs.entry(text).or_default() += 1;
            } else if let Some(node) = task.node_id {
                let is_active = state >= TaskState::Assigned && state <= TaskState::Running;
                if is_active && task.is_wanted() {
                    outcome.on[node.index()] += 1;
                }
            } else if state == TaskState::Shutdown {
                outcome.shutdown += 1;
            }
        }
        outcome
    }

    /// The current spread descriptors of a service.
    pub(super) fn spread(&self, service: &str) -> &[String] {
        let template = self.services.get(service);
        template.map_or(&[], |template| &template.spec.placement.preferences)
    }
}

/// Creates every service that the tasks or the steps of a vector name. Returns their ids by name.
fn create_services(tx: &mut Transaction<'_>, vector: &Vector) -> BTreeMap<String, ServiceId> {
    let named_by_tasks = vector.tasks.iter().map(|group| group.service.as_str());
    let named_by_steps = vector.steps.iter().filter_map(service_of);
    let mut ids = BTreeMap::new();
    for name in named_by_tasks.chain(named_by_steps) {
        ids.entry(name.to_owned())
            .or_insert_with(|| tx.create_service(scene::service(name, 0)));
    }
    ids
}

/// Creates the tasks that a vector begins with. Returns their ids by the names that steps use.
fn create_initial_tasks(
    tx: &mut Transaction<'_>,
    vector: &Vector,
    service_ids: &BTreeMap<String, ServiceId>,
    node_names: &[String],
    texts: &IdTexts,
) -> BTreeMap<String, TaskId> {
    let mut ids = BTreeMap::new();
    for group in &vector.tasks {
        let node = node_id_of(node_names, &group.node);
        let service = service_ids[&group.service];
        let template = task_template(&group.spec, service, group.version, node_names, texts);
        for number in 1..=group.count {
            let id = tx.create_task(template.on_node(node, group.state, group.desired));
            ids.insert(format!("{}.{number}", group.id), id);
        }
    }
    ids
}

/// Returns the template that each service has until a step gives it a spec.
fn empty_templates(
    service_ids: BTreeMap<String, ServiceId>,
) -> BTreeMap<String, VectorTaskTemplate> {
    let mut templates = BTreeMap::new();
    for (name, id) in service_ids {
        let template = VectorTaskTemplate {
            service: Some(id),
            ..VectorTaskTemplate::default()
        };
        templates.insert(name, template);
    }
    templates
}

fn service_of(step: &Step) -> Option<&str> {
    match step {
        Step::Create { service, .. }
        | Step::Scale { service, .. }
        | Step::Respec { service, .. }
        | Step::Global { service, .. }
        | Step::Fail { service, .. } => Some(service),
        _ => None,
    }
}

/// Updates the service's spec version, in the same transaction as the tasks that carry it.
fn set_version(tx: &mut Transaction<'_>, service: ServiceId, version: Option<u64>) {
    let version = Version {
        index: version.unwrap_or(0),
    };
    let stored = tx.store().service(service);
    if stored.is_some_and(|service| service.spec_version != version) {
        tx.update_service(service, |service| service.spec_version = version);
    }
}

fn node_id_of(names: &[String], name: &str) -> NodeId {
    let index = names.iter().position(|other| other == name);
    NodeId::from_index(index.unwrap_or_else(|| panic!("there is no node {name}")))
}

/// Converts a node of a vector.
fn model_node(node: &Node) -> model::Node {
    let spec = NodeSpec {
        annotations: Annotations {
            name: String::new(),
            labels: node.labels.clone(),
        },
        availability: node.avail,
        ..NodeSpec::default()
    };
    let mut new = scene::node(spec, node.state, node_description(node));
    new.status.addr.clone_from(&node.addr);
    new.role = node.role;
    new
}

/// Returns what the engine of a node reports about itself.
fn node_description(node: &Node) -> NodeDescription {
    let platform = (node.os.is_some() || node.arch.is_some()).then(|| Platform {
        os: node.os.clone().unwrap_or_default(),
        architecture: node.arch.clone().unwrap_or_default(),
    });
    let plugins = node.plugins.iter().map(|plugin| {
        let (kind, name) = plugin.split_once('/').expect("Type/name");
        Plugin {
            kind: kind.to_owned(),
            name: name.to_owned(),
        }
    });
    let generic = node.generic.iter().map(|generic| {
        let Generic { kind, value, name } = generic.clone();
        match name {
            Some(value) => GenericResource::Named { kind, value },
            None => GenericResource::Discrete { kind, value },
        }
    });

    NodeDescription {
        hostname: node.hostname.clone(),
        platform,
        resources: Some(Resources {
            cpu_nano: node.cpu,
            memory_bytes: node.mem,
            generic: generic.collect(),
        }),
        engine: Some(Engine {
            labels: node.engine_labels.clone(),
            plugins: plugins.collect(),
            ..Engine::default()
        }),
        ..NodeDescription::default()
    }
}

/// Converts a spec of a vector. The names of the `nodes` and the `texts` of the model's IDs serve
/// to translate constraints on `node.id`.
fn task_template(
    spec: &Spec,
    service: ServiceId,
    version: Option<u64>,
    nodes: &[String],
    texts: &IdTexts,
) -> VectorTaskTemplate {
    let log_driver = spec.log_driver.as_ref().map(|name| DriverConfig {
        name: name.clone(),
        ..DriverConfig::default()
    });
    let task = TaskSpec {
        container: ContainerSpec {
            mounts: volume_mounts(&spec.volume_drivers),
            ..ContainerSpec::default()
        },
        resources: ResourceRequirements {
            reservations: reservations(spec),
            ..ResourceRequirements::default()
        },
        placement: placement(spec, nodes, texts),
        log_driver: log_driver.map(Arc::new),
        ..TaskSpec::default()
    };

    let networks = spec.networks.iter().map(|driver| scene::attachment(driver));
    let mut template = VectorTaskTemplate {
        service: Some(service),
        version,
        spec: Arc::new(task),
        networks: networks.collect(),
        ..VectorTaskTemplate::default()
    };

    let host = ports(&spec.host_ports, PublishMode::Host);
    let ingress = ports(&spec.ingress_ports, PublishMode::Ingress);
    template.set_ports(host.chain(ingress).collect());
    template
}

fn reservations(spec: &Spec) -> ResourceAmounts {
    let generic = spec.generic.iter().map(|generic| GenericRequest {
        kind: generic.kind.clone(),
        value: generic.value,
    });
    ResourceAmounts {
        cpu_nano: spec.cpu,
        memory_bytes: spec.mem,
        generic: generic.collect(),
    }
}

fn placement(spec: &Spec, nodes: &[String], texts: &IdTexts) -> Placement {
    let constraints = spec
        .constraints
        .iter()
        .map(|text| with_id_text(text, nodes, texts));
    let platforms = spec.platforms.iter().map(|platform| {
        let (os, architecture) = platform.split_once('/').expect("os/arch");
        Platform {
            architecture: architecture.to_owned(),
            os: os.to_owned(),
        }
    });
    Placement {
        constraints: constraints.collect(),
        preferences: spec.prefs.clone(),
        platforms: platforms.collect(),
        max_replicas: spec.max_replicas,
    }
}

/// One mount for each volume driver.
fn volume_mounts(drivers: &[String]) -> Vec<Mount> {
    let mounts = drivers.iter().enumerate().map(|(index, driver)| Mount {
        kind: MountType::Volume,
        source: format!("volume-{index}"),
        target: format!("/volume-{index}"),
        volume_driver: driver.clone(),
        ..Mount::default()
    });
    mounts.collect()
}

fn ports(texts: &[String], mode: PublishMode) -> impl Iterator<Item = PortConfig> {
    texts.iter().map(move |text| {
        let (protocol, port) = text.split_once('/').expect("proto/port");
        let protocol = PortProtocol::parse(protocol).expect("a protocol");
        scene::port(protocol, port.parse().expect("a port"), mode)
    })
}

/// Vectors have their own node ids, so a constraint on `node.id` is rewritten to the id that the
/// node has in the model.
fn with_id_text(expression: &str, nodes: &[String], texts: &IdTexts) -> String {
    let Ok(constraint) = Constraint::parse(expression) else {
        return expression.to_owned();
    };
    if !constraint.needs_id() {
        return expression.to_owned();
    }

    let value = constraint.value();
    if let Some(name) = nodes.iter().find(|name| name.eq_ignore_ascii_case(value))
        && let Some(at) = expression.rfind(value)
    {
        expression[..at].to_owned() + &texts.text(node_id_of(nodes, name))
    } else {
        expression.to_owned()
    }
}

//! A naive model of what the scheduler should know and decide, computed from stored objects.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use swarmlab_core::internal::ids::{IdTexts, NodeId, ServiceId, TaskId};
use swarmlab_core::internal::model::{
    Availability, GenericResource, MountType, Node, NodeRole, NodeState, Platform, PortProtocol,
    PublishMode, Task, TaskState,
};
use swarmlab_core::internal::store::Store;

/// Amounts of generic resources by kind.
pub(crate) type Amounts = BTreeMap<String, i64>;

/// A cluster at one moment.
#[derive(Clone, Debug)]
pub(crate) struct Picture {
    pub(crate) nodes: BTreeMap<NodeId, Arc<Node>>,
    pub(crate) tasks: BTreeMap<TaskId, Arc<Task>>,
    /// The generic resources that each task holds.
    pub(crate) held: BTreeMap<TaskId, Amounts>,
    /// Recent failures of the first version of each service.
    pub(crate) failures: BTreeMap<(ServiceId, NodeId), u32>,
    ids: IdTexts,
}

/// From this many recent failures of a service on, the scheduler prefers other nodes.
const FAULTY_NODE_FAILURES: u32 = 5;

const FILTER_COUNT: usize = 7;

/// How a filter explains that it has rejected nodes.
struct FilterTexts {
    one_node: &'static str,
    /// `#` stands for the number of nodes.
    several_nodes: &'static str,
}

/// The filters in pipeline order.
const FILTER_TEXTS: [FilterTexts; FILTER_COUNT] = [
    FilterTexts {
        one_node: "1 node not available for new tasks",
        several_nodes: "# nodes not available for new tasks",
    },
    FilterTexts {
        one_node: "insufficient resources on 1 node",
        several_nodes: "insufficient resources on # nodes",
    },
    FilterTexts {
        one_node: "missing plugin on 1 node",
        several_nodes: "missing plugin on # nodes",
    },
    FilterTexts {
        one_node: "scheduling constraints not satisfied on 1 node",
        several_nodes: "scheduling constraints not satisfied on # nodes",
    },
    FilterTexts {
        one_node: "unsupported platform on 1 node",
        several_nodes: "unsupported platform on # nodes",
    },
    FilterTexts {
        one_node: "host-mode port already in use on 1 node",
        several_nodes: "host-mode port already in use on # nodes",
    },
    FilterTexts {
        one_node: "max replicas per node limit exceed",
        several_nodes: "max replicas per node limit exceed",
    },
];

fn filter_text(filter: usize, node_count: usize) -> String {
    let texts = &FILTER_TEXTS[filter];
    if node_count == 1 {
        texts.one_node.to_owned()
    } else {
        texts.several_nodes.replace('#', &node_count.to_string())
    }
}

pub(crate) fn host_ports(task: &Task) -> BTreeSet<(PortProtocol, u32)> {
    let ports = task.endpoint.iter().flat_map(|endpoint| &endpoint.ports);
    ports
        .filter(|port| port.publish_mode == PublishMode::Host && port.published_port != 0)
        .map(|port| (port.protocol, port.published_port))
        .collect()
}

/// The amount of each kind in a list.
pub(crate) fn amounts(list: &[GenericResource]) -> Amounts {
    let mut amounts = Amounts::new();
    for resource in list {
        let (kind, value) = match resource {
            GenericResource::Discrete { kind, value } => (kind, *value),
            GenericResource::Named { kind, .. } => (kind, 1),
        };
        *amounts.entry(kind.clone()).or_default() += value;
    }
    amounts.retain(|_, amount| *amount != 0);
    amounts
}

/// Whether a task uses resources on its node.
pub(crate) fn is_tracked(task: &Task) -> bool {
    (TaskState::Assigned..=TaskState::Running).contains(&task.status.state)
}

impl Picture {
    /// The cluster in a store; tasks hold what the store says.
    pub(crate) fn of(store: &Store, ids: &IdTexts) -> Self {
        let mut picture = Self {
            nodes: store
                .nodes()
                .map(|node| (node.id, Arc::clone(node)))
                .collect(),
            tasks: BTreeMap::new(),
            held: BTreeMap::new(),
            failures: BTreeMap::new(),
            ids: ids.clone(),
        };
        for task in store.tasks() {
            picture.set_task(task);
        }
        picture
    }

    pub(crate) fn set_task(&mut self, task: &Arc<Task>) {
        self.tasks.insert(task.id, Arc::clone(task));
        let held = amounts(&task.assigned_generic_resources);
        if held.is_empty() {
            return;
        }
        self.held.insert(task.id, held);
    }

    /// Assigns generic resources to placed tasks as a new scheduler does when it starts.
    pub(crate) fn claim_for_placed_tasks(&mut self) {
        let tasks: Vec<Arc<Task>> = self.tasks.values().cloned().collect();
        for task in tasks.iter().filter(|task| is_tracked(task)) {
            let Some(node) = task.node_id else { continue };
            let free = self.free_generic(node);
            let requests = &task.spec.resources.reservations.generic;
            if requests
                .iter()
                .any(|request| !free.contains_key(&request.kind))
            {
                continue;
            }

            let mut held = Amounts::new();
            for request in requests {
                let available = free[&request.kind];
                let taken = if self.has_named_resources(node, &request.kind) {
                    available.min(request.value)
                } else if available >= request.value {
                    request.value
                } else {
                    0
                };
                held.insert(request.kind.clone(), taken);
            }
            self.held.insert(task.id, held);
        }
    }

    fn has_named_resources(&self, node: NodeId, wanted_kind: &str) -> bool {
        self.described_generic(node)
            .iter()
            .any(|resource| match resource {
                GenericResource::Named { kind, .. } => kind == wanted_kind,
                GenericResource::Discrete { .. } => false,
            })
    }

    pub(crate) fn described_generic(&self, node: NodeId) -> Vec<GenericResource> {
        let resources = self.nodes.get(&node).and_then(|node| {
            let description = node.description.as_ref()?;
            description.resources.as_ref()
        });
        resources.map_or_else(Vec::new, |resources| resources.generic.clone())
    }

    /// The tasks that use resources on a node.
    pub(crate) fn on_node(&self, node: NodeId) -> impl Iterator<Item = &Arc<Task>> {
        let tasks = self.tasks.values();
        tasks.filter(move |task| task.node_id == Some(node) && is_tracked(task))
    }

    pub(crate) fn active_tasks(&self, node: NodeId) -> usize {
        self.on_node(node)
            .filter(|task| task.desired_state <= TaskState::Complete)
            .count()
    }

    pub(crate) fn active_of_service(&self, service: Option<ServiceId>, node: NodeId) -> usize {
        self.on_node(node)
            .filter(|task| task.desired_state <= TaskState::Complete && task.service_id == service)
            .count()
    }

    fn reserved_cpu_nano(&self, node: NodeId) -> i64 {
        self.on_node(node)
            .map(|task| task.spec.resources.reservations.cpu_nano)
            .sum()
    }

    fn reserved_memory_bytes(&self, node: NodeId) -> i64 {
        self.on_node(node)
            .map(|task| task.spec.resources.reservations.memory_bytes)
            .sum()
    }

    /// Unreserved CPU and memory, if the node reports resources.
    pub(crate) fn free(&self, node: NodeId) -> Option<(i64, i64)> {
        let description = self.nodes[&node].description.as_ref()?;
        let resources = description.resources.as_ref()?;
        Some((
            resources.cpu_nano - self.reserved_cpu_nano(node),
            resources.memory_bytes - self.reserved_memory_bytes(node),
        ))
    }

    pub(crate) fn free_generic(&self, node: NodeId) -> Amounts {
        let mut free = amounts(&self.described_generic(node));
        for task in self.on_node(node) {
            for (kind, amount) in self.held.get(&task.id).into_iter().flatten() {
                *free.entry(kind.clone()).or_default() -= amount;
            }
        }
        free.retain(|_, amount| *amount != 0);
        free
    }

    fn has_room(&self, task: &Task, node: NodeId) -> bool {
        let wanted = &task.spec.resources.reservations;
        if wanted.is_empty() {
            return true;
        }

        // A node without resources counts as having none, less what was reserved before it was
        // first evaluated.
        let (cpu, memory) = self.free(node).unwrap_or_else(|| {
            (
                -self.reserved_cpu_nano(node),
                -self.reserved_memory_bytes(node),
            )
        });

        let generic = self.free_generic(node);
        let has_generic = wanted.generic.iter().all(|request| {
            generic
                .get(&request.kind)
                .is_some_and(|&available| available >= request.value)
        });
        wanted.cpu_nano <= cpu && wanted.memory_bytes <= memory && has_generic
    }

    fn has_plugins(task: &Task, node: &Node) -> bool {
        let description = node.description.as_ref();
        let Some(engine) = description.and_then(|description| description.engine.as_ref()) else {
            return true;
        };
        let has_plugin = |kind: &str, name: &str| {
            engine.plugins.iter().any(|plugin| {
                plugin.kind == kind
                    && (plugin.name == name || plugin.name == format!("{name}:latest"))
            })
        };

        let mounts = &task.spec.container.mounts;
        let has_volume_drivers = mounts.iter().all(|mount| {
            let driver = mount.volume_driver.as_str();
            mount.kind != MountType::Volume
                || driver.is_empty()
                || driver == "local"
                || has_plugin("Volume", driver)
        });

        let has_log_driver = task.spec.log_driver.as_ref().is_none_or(|driver| {
            let lists_no_log_plugins = engine.plugins.iter().all(|plugin| plugin.kind != "Log");
            driver.name.is_empty()
                || driver.name == "none"
                || lists_no_log_plugins
                || has_plugin("Log", &driver.name)
        });
        has_volume_drivers && has_log_driver
    }

    /// Whether a node satisfies a constraint. Supports only those that the strategies generate.
    fn satisfies(&self, constraint: &str, node: &Node) -> bool {
        let is_equal = constraint.contains("==");
        let operator = if is_equal { "==" } else { "!=" };
        let (key, value) = constraint.split_once(operator).expect("an operator");
        let key = key.trim().to_ascii_lowercase();
        let value = value.trim();

        let description = node.description.as_ref();
        let label = |labels: &BTreeMap<String, String>, name: &str| {
            labels.get(name).cloned().unwrap_or_default()
        };
        let actual = if let Some(name) = key.strip_prefix("node.labels.") {
            label(&node.spec.annotations.labels, name)
        } else if let Some(name) = key.strip_prefix("engine.labels.") {
            let engine = description.and_then(|description| description.engine.as_ref());
            engine.map_or_else(String::new, |engine| label(&engine.labels, name))
        } else {
            match key.as_str() {
                "node.id" => self.ids.text(node.id),
                "node.role" if node.role == NodeRole::Manager => "manager".to_owned(),
                "node.role" => "worker".to_owned(),
                "node.hostname" => node.hostname().to_owned(),
                "node.platform.os" => description
                    .and_then(|description| description.platform.as_ref())
                    .map_or_else(String::new, |platform| platform.os.clone()),
                "node.ip" => {
                    // Only the first four addresses are in the tested network.
                    assert_eq!(value, "10.0.0.0/30");
                    let last_octet = node.status.addr.rsplit('.').next().expect("an address");
                    let is_in_network = last_octet.parse::<u8>().expect("a number") < 4;
                    return is_in_network == is_equal;
                }
                _ => return false,
            }
        };
        actual.eq_ignore_ascii_case(value) == is_equal
    }

    fn has_platform(task: &Task, node: &Node) -> bool {
        let wanted = &task.spec.placement.platforms;
        let normalize = |name: &str| name.replace("x86_64", "amd64").replace("aarch64", "arm64");
        let fits = |wanted: &Platform, actual: &Platform| {
            (wanted.os.is_empty() || wanted.os == actual.os)
                && (wanted.architecture.is_empty()
                    || normalize(&wanted.architecture) == normalize(&actual.architecture))
        };

        let description = node.description.as_ref();
        let actual = description.and_then(|description| description.platform.as_ref());
        wanted.is_empty()
            || actual.is_some_and(|actual| wanted.iter().any(|wanted| fits(wanted, actual)))
    }

    /// The index of the first filter that a node fails for a task.
    pub(crate) fn first_failure(&self, task: &Task, id: NodeId) -> Option<usize> {
        let node = &self.nodes[&id];
        let is_ready =
            node.status.state == NodeState::Ready && node.spec.availability == Availability::Active;
        let placement = &task.spec.placement;
        let wanted_ports = host_ports(task);
        let max_replicas = usize::try_from(placement.max_replicas).expect("fits");

        let passes = [
            is_ready,
            self.has_room(task, id),
            Self::has_plugins(task, node),
            placement
                .constraints
                .iter()
                .all(|constraint| self.satisfies(constraint, node)),
            Self::has_platform(task, node),
            self.on_node(id)
                .all(|other| host_ports(other).is_disjoint(&wanted_ports)),
            max_replicas == 0 || self.active_of_service(task.service_id, id) < max_replicas,
        ];
        passes.iter().position(|passes| !passes)
    }

    /// The nodes that pass all filters for a task.
    pub(crate) fn passing(&self, task: &Task) -> Vec<NodeId> {
        let nodes = self.nodes.keys().copied();
        nodes
            .filter(|&node| self.first_failure(task, node).is_none())
            .collect()
    }

    /// The number of nodes that fail each filter first.
    pub(crate) fn failing(&self, task: &Task) -> [usize; FILTER_COUNT] {
        let mut counts = [0; FILTER_COUNT];
        for &node in self.nodes.keys() {
            if let Some(filter) = self.first_failure(task, node) {
                counts[filter] += 1;
            }
        }
        counts
    }

    /// The complete error for a task that fits on no node.
    pub(crate) fn no_suitable_node(&self, task: &Task) -> String {
        let counts = self.failing(task);
        let mut filters: Vec<usize> = (0..FILTER_COUNT)
            .filter(|&filter| counts[filter] > 0)
            .collect();
        filters.sort_by_key(|&filter| std::cmp::Reverse(counts[filter]));
        let parts: Vec<String> = filters
            .into_iter()
            .map(|filter| filter_text(filter, counts[filter]))
            .collect();
        if parts.is_empty() {
            "no suitable node".to_owned()
        } else {
            format!("no suitable node ({})", parts.join("; "))
        }
    }

    /// The error for a preassigned task that its node cannot run.
    pub(crate) fn not_on_its_node(&self, task: &Task, node: NodeId) -> Option<String> {
        Some(filter_text(self.first_failure(task, node)?, 1))
    }

    pub(crate) fn recent_failures(&self, task: &Task, node: NodeId) -> u32 {
        task.service_id
            .and_then(|service| self.failures.get(&(service, node)).copied())
            .unwrap_or(0)
    }

    /// The sort key of a node for a task: lower is better.
    pub(crate) fn key(&self, task: &Task, node: NodeId) -> (u32, usize, usize) {
        let failures = self.recent_failures(task, node);
        (
            if failures >= FAULTY_NODE_FAILURES {
                failures
            } else {
                0
            },
            self.active_of_service(task.service_id, node),
            self.active_tasks(node),
        )
    }
}

/// Whether the task has no supported spread preference.
pub(crate) fn has_no_preference(task: &Task) -> bool {
    task.spec.placement.preferences.iter().all(|text| {
        let text = text.to_ascii_lowercase();
        !text.starts_with("node.labels.") && !text.starts_with("engine.labels.")
    })
}

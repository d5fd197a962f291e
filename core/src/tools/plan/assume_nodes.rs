//! Gives a generated cluster's nodes the hostnames, labels and platforms that stack files'
//! constraints require.

use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::docker::compose::{self, Purpose};
use crate::node::proxy::needs_manager;
use crate::run::scenario::{NodeSetup, Scenario};
use crate::shell::HostShells;
use crate::state::constraint::{Constraint, Operator, strip_prefix_fold};
use crate::state::model::{NodeRole, ServiceMode, ServiceSpec};
use crate::swarm::local_data::has_local_data;

/// Gives the nodes of a generated cluster the hostnames, labels and platforms that the stack files'
/// constraints require. Returns a description of each assigned value, or an empty list if the files
/// cannot be read.
///
/// A label that pins a service goes to one node. The values of any other label are assigned
/// round-robin, workers first.
pub fn assume_nodes(scenario: &mut Scenario, client: &HostShells, files: &[String]) -> Vec<String> {
    let specs = specs_of(client, "", files);
    RequiredNodeAttributes::of(&specs)
        .assign_to(&mut scenario.nodes)
        .assumed
}

/// Returns the specs of the services in stack files, leaving out those that cannot be converted.
pub(crate) fn specs_of(client: &HostShells, stack: &str, files: &[String]) -> Vec<ServiceSpec> {
    let Ok(config) = compose::load_files(client, files, Purpose::Deploy) else {
        return Vec::new();
    };
    let services = config
        .services
        .iter()
        .flat_map(|it| compose::convert_service(stack, it, &config));
    services.map(|it| it.spec).collect()
}

/// The node attribute that a constraint compares.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum ConstraintAttribute {
    EngineLabel(String),
    Name,
    Label(String),
    Os,
    Architecture,
}

/// A node attribute with its value.
type AttributeWithValue = (ConstraintAttribute, String);
/// The attributes assigned to a node so far. `None` means that the node must not get the attribute.
type AssignedAttributes = FlatMap<ConstraintAttribute, Option<String>>;

impl ConstraintAttribute {
    fn of(key: &str) -> Option<Self> {
        Some(match key.to_ascii_lowercase().as_str() {
            "node.hostname" => Self::Name,
            "node.platform.os" => Self::Os,
            "node.platform.arch" => Self::Architecture,
            _ => match strip_prefix_fold(key, "node.labels.") {
                Some(name) => Self::Label(name.to_owned()),
                None => Self::EngineLabel(strip_prefix_fold(key, "engine.labels.")?.to_owned()),
            },
        })
    }

    /// Returns whether a real node can report `value`. A node reports its architecture as
    /// `uname -m` does, so never as `amd64`.
    fn can_be(&self, value: &str) -> bool {
        let values = match self {
            Self::Os => "linux windows",
            Self::Architecture => {
                "x86_64 aarch64 armv6l armv7l armv8l i686 loongarch64 ppc64le riscv64 s390x"
            }
            _ => return true,
        };
        values.split(' ').any(|it| it.eq_ignore_ascii_case(value))
    }

    /// Sets this attribute on a node. Returns the text of the assumption, or `None` if the node
    /// already had the value.
    fn set(&self, node: &mut NodeSetup, value: &str) -> Option<String> {
        let (own, what) = match self {
            Self::Name => (&mut node.name, "node ".to_owned()),
            Self::Os => (&mut node.platform.os, "platform ".to_owned()),
            Self::Architecture => (&mut node.platform.architecture, "platform ".to_owned()),
            Self::Label(key) => (
                node.labels.entry(key.clone()).or_default(),
                format!("label {key}="),
            ),
            Self::EngineLabel(key) => (
                node.engine_labels.entry(key.clone()).or_default(),
                format!("label {key}="),
            ),
        };
        (std::mem::replace(own, value.to_owned()) != value).then(|| what + value)
    }
}

/// What one service's placement constraints, replica count and volumes require of its nodes.
#[derive(Debug, Default)]
struct ServiceNodeConstraints {
    role: Option<NodeRole>,
    wanted: Vec<AttributeWithValue>,
    avoided: Vec<AttributeWithValue>,
    is_single: bool,
    has_data: bool,
    /// Whether the service only works on a manager and names no role, so that its owner has
    /// labelled managers for it.
    selects_managers: bool,
}

impl ServiceNodeConstraints {
    fn of(spec: &ServiceSpec) -> Self {
        let is_spread = spec.mode.is_of_nodes() || spec.task.placement.max_replicas > 0;
        let is_single = matches!(
            spec.mode,
            ServiceMode::Replicated { replicas: ..=1 }
                | ServiceMode::ReplicatedJob {
                    total_completions: ..=1,
                    ..
                }
        );
        let mut wish = Self {
            is_single,
            has_data: has_local_data(&spec.task) && (is_single || !is_spread),
            ..Self::default()
        };
        for it in spec
            .task
            .placement
            .constraints
            .iter()
            .flat_map(|it| Constraint::parse(it))
        {
            let is_equal = it.operator() == Operator::Equal;
            if it.key().eq_ignore_ascii_case("node.role") {
                let is_manager = it.value().eq_ignore_ascii_case("manager") == is_equal;
                wish.role = Some(if is_manager {
                    NodeRole::Manager
                } else {
                    NodeRole::Worker
                });
            }
            let marks = if is_equal {
                &mut wish.wanted
            } else {
                &mut wish.avoided
            };
            marks.extend(
                ConstraintAttribute::of(it.key())
                    .filter(|key| key.can_be(it.value()))
                    .map(|key| (key, it.value().to_owned())),
            );
        }
        let is_label = |it: &AttributeWithValue| {
            !matches!(
                it.0,
                ConstraintAttribute::Os | ConstraintAttribute::Architecture
            )
        };
        if wish.role.is_none() && wish.wanted.iter().any(is_label) && needs_manager(&spec.task) {
            (wish.role, wish.selects_managers) = (Some(NodeRole::Manager), true);
        }
        wish
    }

    fn fits(&self, role: NodeRole, marks: &AssignedAttributes) -> bool {
        self.role.is_none_or(|it| it == role)
            && self
                .wanted
                .iter()
                .all(|it| !marks.contains_key(&it.0) || has(marks, it))
            && !self.avoided.iter().any(|it| has(marks, it))
    }
}

fn has(marks: &AssignedAttributes, (key, value): &AttributeWithValue) -> bool {
    marks.get(key).is_some_and(|it| it.as_ref() == Some(value))
}

/// The hostnames, labels and platforms that the constraints of all services require of the nodes.
pub(crate) struct RequiredNodeAttributes {
    services: Vec<ServiceNodeConstraints>,
    /// The attributes that pin a service, and that therefore go to a single node.
    pins: FlatSet<AttributeWithValue>,
    /// The values of the labels and platforms that pin no service. They are spread evenly over the
    /// nodes.
    shared: FlatMap<ConstraintAttribute, FlatSet<Option<String>>>,
}

/// The result of assigning hostnames, labels and platforms to nodes.
pub(crate) struct AttributeAssignment {
    /// A description of each assigned attribute, such as `label disk=ssd`.
    pub(crate) assumed: Vec<String>,
    /// The nodes that a service is pinned to.
    pub(crate) pinned: FlatSet<String>,
}

impl RequiredNodeAttributes {
    pub(crate) fn of(specs: &[ServiceSpec]) -> Self {
        let mut services: Vec<ServiceNodeConstraints> =
            specs.iter().map(ServiceNodeConstraints::of).collect();
        let (mut pins, mut shared) = (FlatSet::new(), FlatMap::<_, FlatSet<_>>::new());
        let marks: FlatSet<&AttributeWithValue> =
            services.iter().flat_map(|it| &it.wanted).collect();
        for mark in marks {
            let users = || services.iter().filter(|it| it.wanted.contains(mark));
            let is_pin = match mark.0 {
                ConstraintAttribute::Name => true,
                ConstraintAttribute::Os | ConstraintAttribute::Architecture => false,
                // A label goes to a single node if one single-replica service requires it, or if a
                // service with local data does and all others have data or one replica. Any other
                // label names a group of nodes.
                ConstraintAttribute::Label(_) | ConstraintAttribute::EngineLabel(_) => {
                    users().all(|it| it.is_single || it.has_data)
                        && (users().any(|it| it.has_data) || users().count() == 1)
                }
            };
            if is_pin {
                pins.insert(mark.clone());
                continue;
            }
            let values = shared.entry(mark.0.clone()).or_default();
            values.insert(Some(mark.1.clone()));
            if services.iter().any(|it| it.avoided.contains(mark)) {
                values.insert(None);
            }
        }
        // The services with the fewest suitable nodes choose first.
        services.order_by_key(|it| {
            let pin_count = it.wanted.iter().filter(|it| pins.contains(*it)).count();
            std::cmp::Reverse((pin_count > 0, it.role.is_some(), pin_count, it.wanted.len()))
        });
        Self {
            services,
            pins,
            shared,
        }
    }

    /// Returns the largest number of groups into which a label or platform that pins no service
    /// divides the nodes.
    pub(crate) fn group_count(&self) -> usize {
        self.shared.values().map(FlatSet::len).max().unwrap_or(1)
    }

    /// Returns the number of nodes needed for all required hostnames, and for all values of each
    /// label that pins a service.
    pub(crate) fn pinned_count(&self) -> usize {
        let count =
            |mark: &AttributeWithValue| self.pins.iter().filter(|it| it.0 == mark.0).count();
        self.pins.iter().map(count).max().unwrap_or(0)
    }

    /// Assigns hostnames, labels and platforms to nodes. Each service first gets a node that meets
    /// its constraints, if one can. Then the labels and platforms that pin no service are spread
    /// over the nodes that still lack them.
    pub(crate) fn assign_to(&self, nodes: &mut [NodeSetup]) -> AttributeAssignment {
        let mut all: Vec<(AssignedAttributes, &mut NodeSetup)> = nodes
            .iter_mut()
            .map(|it| (self.attributes_of(it), it))
            .collect();
        all.order_by_key(|it| it.1.role == NodeRole::Manager);
        let pin_count =
            |marks: &AssignedAttributes| self.pins.iter().filter(|it| has(marks, it)).count();
        for wish in self
            .services
            .iter()
            .filter(|it| !it.wanted.is_empty() || !it.avoided.is_empty())
        {
            let lacks = |marks: &AssignedAttributes, is_pin: bool| {
                let meant = wish
                    .wanted
                    .iter()
                    .filter(|it| self.pins.contains(*it) == is_pin);
                meant.filter(|it| !has(marks, it)).count()
            };
            // Hostnames are unique, so use the node that already has the required one.
            let mut names = wish
                .wanted
                .iter()
                .filter(|it| it.0 == ConstraintAttribute::Name);
            let given = names.rfind(|name| all.iter().any(|it| has(&it.0, name)));
            let fitting = all.iter_mut().filter(|(marks, node)| {
                wish.fits(node.role, marks) && given.is_none_or(|it| has(marks, it))
            });
            let best = fitting.min_by_key(|(marks, node)| {
                (
                    lacks(marks, true),
                    node.role == NodeRole::Manager,
                    pin_count(marks),
                    lacks(marks, false),
                )
            });
            let Some((marks, _)) = best else { continue };
            for (key, value) in &wish.wanted {
                marks.entry(key.clone()).or_insert(Some(value.clone()));
            }
            for (key, _) in wish
                .avoided
                .iter()
                .filter(|it| it.0 != ConstraintAttribute::Name)
            {
                marks.entry(key.clone()).or_insert(None);
            }
        }
        for (key, values) in &self.shared {
            for index in 0..all.len() {
                let count = |value: &&Option<String>| {
                    all.iter()
                        .filter(|it| it.0.get(key) == Some(*value))
                        .count()
                };
                let is_manager = all[index].1.role == NodeRole::Manager;
                let allowed = values
                    .iter()
                    .filter(|it| is_manager || !self.is_for_managers(key, it.as_ref()));
                let rarest = allowed.min_by_key(count).cloned().flatten();
                all[index].0.entry(key.clone()).or_insert(rarest);
            }
        }
        let (mut assumed, mut pinned) = (FlatSet::new(), FlatSet::new());
        for (marks, node) in all {
            for (key, value) in &marks {
                assumed.extend(
                    value
                        .as_ref()
                        .and_then(|it| Some((key.clone(), key.set(node, it)?))),
                );
            }
            pinned.extend((pin_count(&marks) > 0).then(|| node.name.clone()));
        }
        AttributeAssignment {
            assumed: assumed.into_iter().map(|it| it.1).collect(),
            pinned,
        }
    }

    /// Whether a proxy that needs a manager selects its nodes by this label, without a constraint
    /// on their role.
    fn is_for_managers(&self, key: &ConstraintAttribute, value: Option<&String>) -> bool {
        let proxies = self.services.iter().filter(|it| it.selects_managers);
        !matches!(
            key,
            ConstraintAttribute::Os | ConstraintAttribute::Architecture
        ) && proxies
            .flat_map(|it| &it.wanted)
            .any(|it| (&it.0, Some(&it.1)) == (key, value))
    }

    /// Returns the attributes that a node keeps: its labels, and its hostname if a constraint
    /// requires it.
    fn attributes_of(&self, node: &NodeSetup) -> AssignedAttributes {
        let name = Some((ConstraintAttribute::Name, node.name.clone()))
            .filter(|it| self.pins.contains(it));
        let labels = node
            .labels
            .iter()
            .map(|it| (ConstraintAttribute::Label(it.0.clone()), it.1.clone()));
        let of_engine = node
            .engine_labels
            .iter()
            .map(|it| (ConstraintAttribute::EngineLabel(it.0.clone()), it.1.clone()));
        labels
            .chain(of_engine)
            .chain(name)
            .map(|(key, value)| (key, Some(value)))
            .collect()
    }
}

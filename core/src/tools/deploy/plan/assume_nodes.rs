//! Gives a generated cluster's nodes the hostnames, labels and platforms that stack files'
//! constraints require.

use std::cmp::Reverse;

use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::docker::compose::{self, Purpose};
use crate::node::proxy::needs_manager;
use crate::run::scenario::NodeSetup;
use crate::shell::HostShells;
use crate::state::constraint::{Constraint, Operator, strip_prefix_fold};
use crate::state::model::{NodeRole, ServiceMode, ServiceSpec};
use crate::swarm::local_data::may_have_local_data;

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

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct AttributeWithValue {
    key: ConstraintAttribute,
    value: String,
}

impl ConstraintAttribute {
    fn parse(key: &str) -> Option<Self> {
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

    const fn is_platform(&self) -> bool {
        matches!(self, Self::Os | Self::Architecture)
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
        let (field, prefix) = match self {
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

        let old_value = std::mem::replace(field, value.to_owned());
        (old_value != value).then(|| prefix + value)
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
    fn from_spec(spec: &ServiceSpec) -> Self {
        let is_spread = spec.mode.is_of_nodes() || spec.task.placement.max_replicas > 0;
        let is_single = matches!(
            spec.mode,
            ServiceMode::Replicated { replicas: ..=1 }
                | ServiceMode::ReplicatedJob {
                    total_completions: ..=1,
                    ..
                }
        );
        let mut constraints = Self {
            is_single,
            has_data: may_have_local_data(&spec.task) && (is_single || !is_spread),
            ..Self::default()
        };

        for text in &spec.task.placement.constraints {
            if let Ok(constraint) = Constraint::parse(text) {
                constraints.add(&constraint);
            }
        }

        let selects_nodes = constraints.wanted.iter().any(|it| !it.key.is_platform());
        if constraints.role.is_none() && selects_nodes && needs_manager(&spec.task) {
            constraints.role = Some(NodeRole::Manager);
            constraints.selects_managers = true;
        }
        constraints
    }

    fn add(&mut self, constraint: &Constraint) {
        let is_equal = constraint.operator() == Operator::Equal;
        let value = constraint.value();

        if constraint.key().eq_ignore_ascii_case("node.role") {
            let is_manager = value.eq_ignore_ascii_case("manager") == is_equal;
            self.role = Some(if is_manager {
                NodeRole::Manager
            } else {
                NodeRole::Worker
            });
        }

        if let Some(key) = ConstraintAttribute::parse(constraint.key())
            && key.can_be(value)
        {
            let attribute = AttributeWithValue {
                key,
                value: value.to_owned(),
            };
            if is_equal {
                self.wanted.push(attribute);
            } else {
                self.avoided.push(attribute);
            }
        }
    }

    /// Returns a sort key that is greater if fewer nodes suit the service. A pin narrows the choice
    /// most, then a role, then each further pin, and then any other attribute.
    fn strictness(&self, pins: &FlatSet<AttributeWithValue>) -> impl Ord + use<> {
        let pin_count = self.wanted.iter().filter(|it| pins.contains(*it)).count();
        (
            pin_count > 0,
            self.role.is_some(),
            pin_count,
            self.wanted.len(),
        )
    }

    /// Whether a node meets the constraints, or can still get the attributes to meet them.
    fn fits(&self, node: &AttributedNode<'_>) -> bool {
        self.role.is_none_or(|role| role == node.setup.role)
            && self.wanted.iter().all(|attribute| node.may_get(attribute))
            && !self.avoided.iter().any(|attribute| node.has(attribute))
    }
}

/// A node while attributes are being assigned to it.
struct AttributedNode<'n> {
    setup: &'n mut NodeSetup,
    /// The attributes assigned so far. `None` means that the node must not get the attribute.
    attributes: FlatMap<ConstraintAttribute, Option<String>>,
}

impl<'n> AttributedNode<'n> {
    /// Begins with the attributes that a node keeps: its labels, and its hostname if that is among
    /// `pins`.
    fn new(setup: &'n mut NodeSetup, pins: &FlatSet<AttributeWithValue>) -> Self {
        let mut attributes = FlatMap::new();
        for (key, value) in &setup.labels {
            attributes.insert(ConstraintAttribute::Label(key.clone()), Some(value.clone()));
        }
        for (key, value) in &setup.engine_labels {
            attributes.insert(
                ConstraintAttribute::EngineLabel(key.clone()),
                Some(value.clone()),
            );
        }

        let hostname = AttributeWithValue {
            key: ConstraintAttribute::Name,
            value: setup.name.clone(),
        };
        if pins.contains(&hostname) {
            attributes.insert(hostname.key, Some(hostname.value));
        }
        Self { setup, attributes }
    }

    fn is_manager(&self) -> bool {
        self.setup.role == NodeRole::Manager
    }

    fn has(&self, attribute: &AttributeWithValue) -> bool {
        self.attributes
            .get(&attribute.key)
            .is_some_and(|value| value.as_ref() == Some(&attribute.value))
    }

    fn may_get(&self, attribute: &AttributeWithValue) -> bool {
        !self.attributes.contains_key(&attribute.key) || self.has(attribute)
    }

    /// Assigns an attribute, unless it is decided already. `None` keeps the node from getting it.
    fn assign(&mut self, key: &ConstraintAttribute, value: Option<String>) {
        self.attributes.entry(key.clone()).or_insert(value);
    }
}

/// Whether an attribute that some of `services` require goes to a single node.
fn is_pin(attribute: &AttributeWithValue, services: &[ServiceNodeConstraints]) -> bool {
    match attribute.key {
        ConstraintAttribute::Name => true,
        ConstraintAttribute::Os | ConstraintAttribute::Architecture => false,
        // A label goes to a single node if one single-replica service requires it, or if a service
        // with local data does and all others have data or one replica. Any other label names a
        // group of nodes.
        ConstraintAttribute::Label(_) | ConstraintAttribute::EngineLabel(_) => {
            let users = || services.iter().filter(|it| it.wanted.contains(attribute));
            users().all(|user| user.is_single || user.has_data)
                && (users().any(|user| user.has_data) || users().count() == 1)
        }
    }
}

/// The hostnames, labels and platforms that the constraints of all services require of the nodes.
pub(crate) struct RequiredNodeAttributes {
    services: Vec<ServiceNodeConstraints>,
    /// The attributes that pin a service, and that therefore go to a single node.
    pins: FlatSet<AttributeWithValue>,
    /// The values of the labels and platforms that pin no service. They are spread evenly over the
    /// nodes. `None` stands for the nodes that must lack the attribute.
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
    /// Collects the attributes that the constraints of `specs` ask for, and divides them into those
    /// for a single node and those to spread over all nodes.
    pub(crate) fn of(specs: &[ServiceSpec]) -> Self {
        let mut services: Vec<ServiceNodeConstraints> = specs
            .iter()
            .map(ServiceNodeConstraints::from_spec)
            .collect();
        let wanted: FlatSet<&AttributeWithValue> =
            services.iter().flat_map(|it| &it.wanted).collect();

        let mut pins = FlatSet::new();
        let mut shared = FlatMap::<_, FlatSet<_>>::new();
        for attribute in wanted {
            if is_pin(attribute, &services) {
                pins.insert(attribute.clone());
                continue;
            }

            let values = shared.entry(attribute.key.clone()).or_default();
            values.insert(Some(attribute.value.clone()));
            // A service that avoids the value needs nodes without the attribute.
            if services.iter().any(|it| it.avoided.contains(attribute)) {
                values.insert(None);
            }
        }

        // The services with the fewest suitable nodes choose first.
        services.order_by_key(|service| Reverse(service.strictness(&pins)));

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
        let value_count =
            |pin: &AttributeWithValue| self.pins.iter().filter(|it| it.key == pin.key).count();
        self.pins.iter().map(value_count).max().unwrap_or(0)
    }

    /// Assigns hostnames, labels and platforms to nodes. Each service first gets a node that meets
    /// its constraints, if one can. Then the labels and platforms that pin no service are spread
    /// over the nodes that still lack them.
    pub(crate) fn assign_to(&self, nodes: &mut [NodeSetup]) -> AttributeAssignment {
        let mut nodes: Vec<AttributedNode<'_>> = nodes
            .iter_mut()
            .map(|setup| AttributedNode::new(setup, &self.pins))
            .collect();
        // Workers get attributes before managers do.
        nodes.order_by_key(AttributedNode::is_manager);

        for service in &self.services {
            if !service.wanted.is_empty() || !service.avoided.is_empty() {
                self.prepare_node_for(service, &mut nodes);
            }
        }
        for (key, values) in &self.shared {
            self.spread_values(key, values, &mut nodes);
        }
        self.write_to_setups(nodes)
    }

    /// Makes the most suitable node meet the constraints of a service, if any node can.
    fn prepare_node_for(&self, service: &ServiceNodeConstraints, nodes: &mut [AttributedNode<'_>]) {
        // Hostnames are unique, so use the node that already has the required one.
        let taken_hostname = service
            .wanted
            .iter()
            .filter(|attribute| attribute.key == ConstraintAttribute::Name)
            .rfind(|hostname| nodes.iter().any(|node| node.has(hostname)));

        let best = nodes
            .iter_mut()
            .filter(|node| service.fits(node) && taken_hostname.is_none_or(|it| node.has(it)))
            .min_by_key(|node| self.rank(service, node));
        let Some(node) = best else {
            return;
        };

        for attribute in &service.wanted {
            node.assign(&attribute.key, Some(attribute.value.clone()));
        }
        for attribute in &service.avoided {
            if attribute.key != ConstraintAttribute::Name {
                node.assign(&attribute.key, None);
            }
        }
    }

    /// Returns a sort key that is lowest for the node that suits a service best.
    fn rank(
        &self,
        service: &ServiceNodeConstraints,
        node: &AttributedNode<'_>,
    ) -> impl Ord + use<> {
        let missing = || service.wanted.iter().filter(|it| !node.has(it));
        let missing_pins = missing().filter(|it| self.pins.contains(*it)).count();
        let missing_others = missing().count() - missing_pins;
        (
            missing_pins,
            node.is_manager(),
            self.pin_count_on(node),
            missing_others,
        )
    }

    fn pin_count_on(&self, node: &AttributedNode<'_>) -> usize {
        self.pins.iter().filter(|pin| node.has(pin)).count()
    }

    /// Gives each node that lacks an attribute the value that the fewest nodes have so far.
    fn spread_values(
        &self,
        key: &ConstraintAttribute,
        values: &FlatSet<Option<String>>,
        nodes: &mut [AttributedNode<'_>],
    ) {
        for index in 0..nodes.len() {
            let is_manager = nodes[index].is_manager();
            let node_count = |value: &&Option<String>| {
                nodes
                    .iter()
                    .filter(|node| node.attributes.get(key) == Some(*value))
                    .count()
            };

            let rarest = values
                .iter()
                .filter(|value| is_manager || !self.is_for_managers(key, value.as_ref()))
                .min_by_key(node_count);
            nodes[index].assign(key, rarest.cloned().flatten());
        }
    }

    fn write_to_setups(&self, nodes: Vec<AttributedNode<'_>>) -> AttributeAssignment {
        // Each text has its attribute in front, which decides the order.
        let mut assumed = FlatSet::new();
        let mut pinned = FlatSet::new();
        for node in nodes {
            for (key, value) in &node.attributes {
                if let Some(value) = value
                    && let Some(text) = key.set(node.setup, value)
                {
                    assumed.insert((key.clone(), text));
                }
            }
            if self.pin_count_on(&node) > 0 {
                pinned.insert(node.setup.name.clone());
            }
        }

        AttributeAssignment {
            assumed: assumed.into_iter().map(|(_, text)| text).collect(),
            pinned,
        }
    }

    /// Whether a proxy that needs a manager selects its nodes by this label, without a constraint
    /// on their role.
    fn is_for_managers(&self, key: &ConstraintAttribute, value: Option<&String>) -> bool {
        if key.is_platform() {
            return false;
        }

        self.services
            .iter()
            .filter(|service| service.selects_managers)
            .flat_map(|proxy| &proxy.wanted)
            .any(|attribute| attribute.key == *key && Some(&attribute.value) == value)
    }
}

//! What stack files ask of nodes: names, labels and platforms.

use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::docker::compose::{self, Purpose};
use crate::run::scenario::{NodeSetup, Scenario};
use crate::shell::HostShells;
use crate::state::constraint::{Constraint, Operator, strip_prefix_fold};
use crate::state::model::{NodeRole, ServiceMode, ServiceSpec};
use crate::swarm::local_data::has_local_data;

/// Gives the nodes of a cluster, of which nothing else is known, the labels and names that the
/// constraints of stack files ask for. Returns what was assumed, or nothing if the files cannot be read.
///
/// A label that pins a service is on one node. The nodes get the values of any other label in turn, workers first.
pub fn assume_nodes(scenario: &mut Scenario, client: &HostShells, files: &[String]) -> Vec<String> {
    let specs = specs_of(client, "", files);
    NodeWishes::of(&specs).grant(&mut scenario.nodes).assumed
}

/// The services of stack files, as far as docker accepts them.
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

/// What a constraint compares.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum NodeTrait {
    EngineLabel(String),
    Name,
    Label(String),
    Os,
    Architecture,
}

/// A trait with a value.
type NodeMark = (NodeTrait, String);
/// What has been decided of a node. None stands for a trait that it must not get.
type NodeMarks = FlatMap<NodeTrait, Option<String>>;

impl NodeTrait {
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

    /// Whether a real node can report a value. It gives its architecture as `uname -m` does, so never as `amd64`.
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

    /// Gives it to a node, and returns the assumption unless the node has had it.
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

/// What one service asks of its nodes.
#[derive(Debug, Default)]
struct ServiceWish {
    role: Option<NodeRole>,
    wanted: Vec<NodeMark>,
    avoided: Vec<NodeMark>,
    is_single: bool,
    has_data: bool,
}

impl ServiceWish {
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
                NodeTrait::of(it.key())
                    .filter(|key| key.can_be(it.value()))
                    .map(|key| (key, it.value().to_owned())),
            );
        }
        wish
    }

    fn fits(&self, role: NodeRole, marks: &NodeMarks) -> bool {
        self.role.is_none_or(|it| it == role)
            && self
                .wanted
                .iter()
                .all(|it| !marks.contains_key(&it.0) || has(marks, it))
            && !self.avoided.iter().any(|it| has(marks, it))
    }
}

fn has(marks: &NodeMarks, (key, value): &NodeMark) -> bool {
    marks.get(key).is_some_and(|it| it.as_ref() == Some(value))
}

/// What all services ask of the nodes.
pub(crate) struct NodeWishes {
    services: Vec<ServiceWish>,
    /// The marks that one node has.
    pins: FlatSet<NodeMark>,
    /// The values that the other nodes get in turn.
    shared: FlatMap<NodeTrait, FlatSet<Option<String>>>,
}

/// What nodes were given.
pub(crate) struct GrantedWishes {
    /// `label disk=ssd`
    pub(crate) assumed: Vec<String>,
    /// The nodes that a service is pinned to.
    pub(crate) pinned: FlatSet<String>,
}

impl NodeWishes {
    pub(crate) fn of(specs: &[ServiceSpec]) -> Self {
        let mut services: Vec<ServiceWish> = specs.iter().map(ServiceWish::of).collect();
        let (mut pins, mut shared) = (FlatSet::new(), FlatMap::<_, FlatSet<_>>::new());
        let marks: FlatSet<&NodeMark> = services.iter().flat_map(|it| &it.wanted).collect();
        for mark in marks {
            let users = || services.iter().filter(|it| it.wanted.contains(mark));
            let is_pin = match mark.0 {
                NodeTrait::Name => true,
                NodeTrait::Os | NodeTrait::Architecture => false,
                // A label that several replicas without data ask for names a group of nodes.
                NodeTrait::Label(_) | NodeTrait::EngineLabel(_) => {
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
        // Those with the fewest nodes to choose from choose first.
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

    /// Into how many groups the labels divide the nodes.
    pub(crate) fn group_count(&self) -> usize {
        self.shared.values().map(FlatSet::len).max().unwrap_or(1)
    }

    /// How many nodes it takes to have each name, and each value of a label that pins.
    pub(crate) fn pinned_count(&self) -> usize {
        let count = |mark: &NodeMark| self.pins.iter().filter(|it| it.0 == mark.0).count();
        self.pins.iter().map(count).max().unwrap_or(0)
    }

    /// First each service gets a node that has all it asks for; then the other nodes get the shared labels.
    pub(crate) fn grant(&self, nodes: &mut [NodeSetup]) -> GrantedWishes {
        let mut all: Vec<(NodeMarks, &mut NodeSetup)> =
            nodes.iter_mut().map(|it| (self.marks_of(it), it)).collect();
        all.order_by_key(|it| it.1.role == NodeRole::Manager);
        let pin_count = |marks: &NodeMarks| self.pins.iter().filter(|it| has(marks, it)).count();
        for wish in self
            .services
            .iter()
            .filter(|it| !it.wanted.is_empty() || !it.avoided.is_empty())
        {
            let lacks = |marks: &NodeMarks, is_pin: bool| {
                let meant = wish
                    .wanted
                    .iter()
                    .filter(|it| self.pins.contains(*it) == is_pin);
                meant.filter(|it| !has(marks, it)).count()
            };
            // No two nodes have one name.
            let mut names = wish.wanted.iter().filter(|it| it.0 == NodeTrait::Name);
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
            for (key, _) in wish.avoided.iter().filter(|it| it.0 != NodeTrait::Name) {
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
                let rarest = values.iter().min_by_key(count).cloned().flatten();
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
        GrantedWishes {
            assumed: assumed.into_iter().map(|it| it.1).collect(),
            pinned,
        }
    }

    /// A node keeps its labels, and a name that is asked for.
    fn marks_of(&self, node: &NodeSetup) -> NodeMarks {
        let name = Some((NodeTrait::Name, node.name.clone())).filter(|it| self.pins.contains(it));
        let labels = node
            .labels
            .iter()
            .map(|it| (NodeTrait::Label(it.0.clone()), it.1.clone()));
        let of_engine = node
            .engine_labels
            .iter()
            .map(|it| (NodeTrait::EngineLabel(it.0.clone()), it.1.clone()));
        labels
            .chain(of_engine)
            .chain(name)
            .map(|(key, value)| (key, Some(value)))
            .collect()
    }
}

//! Describes a cluster without YAML.

use std::fmt;

use super::{ClusterFile, NodeFile, to_scenario};
use crate::base::diagnostic::Diagnostics;
use crate::base::units::{Bytes, Cpus};
use crate::run::scenario::ParsedScenario;
use crate::state::model::{Availability, NodeRole};

/// The machines of a cluster, for [`Lab::new`](crate::tools::lab::Lab::new).
#[derive(Clone, Default)]
#[must_use]
pub struct ClusterBuilder {
    nodes: Vec<NodeBuilder>,
    /// The keys of the labels that the cluster's strategy draws, even if no machine here has them.
    pub(crate) drawn_labels: &'static [&'static str],
}

/// A machine, or several equal ones. By default it has 4 CPUs and 8 GiB, as in a scenario file.
#[derive(Clone)]
#[must_use]
pub struct NodeBuilder(NodeFile);

/// A machine with this hostname.
pub fn node(name: &str) -> NodeBuilder {
    NodeBuilder(NodeFile {
        name: Some(name.to_owned()),
        ..NodeFile::default()
    })
}

impl NodeBuilder {
    /// Makes it this many machines, numbered from 1: `w1`, `w2`.
    pub const fn count(mut self, count: u32) -> Self {
        self.0.count = Some(count);
        self
    }

    /// Adds a node label.
    pub fn label(mut self, key: &str, value: &str) -> Self {
        self.0.labels.insert(key.to_owned(), value.to_owned());
        self
    }

    /// Sets the number of CPUs.
    pub fn cpus(mut self, cpus: u32) -> Self {
        self.0.cpus = Some(Cpus(i64::from(cpus) * 1_000_000_000));
        self
    }

    /// Sets the memory.
    pub fn memory_mib(mut self, mib: u32) -> Self {
        self.0.memory = Some(Bytes(u64::from(mib) << 20));
        self
    }

    /// Drains it, so that it takes no tasks.
    pub const fn drained(mut self) -> Self {
        self.0.availability = Some(Availability::Drain);
        self
    }

    /// Pauses it, so that it keeps its tasks but takes no new ones.
    pub const fn paused(mut self) -> Self {
        self.0.availability = Some(Availability::Pause);
        self
    }

    /// Leaves it outside of the swarm until
    /// [`Operation::join`](crate::tools::lab::Operation::join).
    pub const fn outside(mut self) -> Self {
        self.0.joined = Some(false);
        self
    }
}

impl ClusterBuilder {
    /// A cluster without machines.
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns a cluster without machines, for a strategy that draws labels with these keys.
    pub(crate) const fn drawn_with(drawn_labels: &'static [&'static str]) -> Self {
        Self {
            nodes: Vec::new(),
            drawn_labels,
        }
    }

    /// Adds managers.
    pub fn manager(self, node: NodeBuilder) -> Self {
        self.with(NodeRole::Manager, node)
    }

    /// Adds workers.
    pub fn worker(self, node: NodeBuilder) -> Self {
        self.with(NodeRole::Worker, node)
    }

    fn with(mut self, role: NodeRole, mut node: NodeBuilder) -> Self {
        node.0.role = Some(role);
        self.nodes.push(node);
        self
    }

    /// A scenario without steps. Names are checked as in a file.
    pub(crate) fn build(self) -> Result<ParsedScenario, Diagnostics> {
        let file = ClusterFile {
            nodes: self.nodes.into_iter().map(|node| node.0).collect(),
            ..ClusterFile::default()
        };
        to_scenario(&file, None)
    }
}

/// As proptest prints a failing case: `worker w2 zone=b 4GiB`.
impl fmt::Debug for NodeBuilder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let node = &self.0;
        let mut words = Vec::new();

        if let Some(role) = node.role {
            words.push(role.to_string());
        }
        if let Some(name) = &node.name {
            words.push(match node.count {
                Some(count) => format!("{name}×{count}"),
                None => name.clone(),
            });
        }

        for (key, value) in &node.labels {
            words.push(format!("{key}={value}"));
        }
        if let Some(cpus) = node.cpus {
            words.push(format!("{cpus} CPUs"));
        }
        if let Some(memory) = node.memory {
            words.push(memory.to_string());
        }
        if let Some(availability) = node.availability {
            words.push(availability.to_string());
        }
        if node.joined == Some(false) {
            words.push("outside".to_owned());
        }

        f.write_str(&words.join(" "))
    }
}

impl fmt::Debug for ClusterBuilder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.nodes.fmt(f)
    }
}

//! The decision tree: groups nodes by label values, one level per spread preference.
//!
//! Upstream: `manager/scheduler/decision_tree.go`, `manager/scheduler/nodeset.go` tree. The task
//! counts of branches include nodes that cannot run the task; only the candidates in the leaves are
//! filtered. Each leaf keeps the best ones, at most as many as there are tasks to place.

use super::order::OrderKey;
use crate::base::collections::{BinaryHeap, FlatMap};
use crate::state::constraint::{ENGINE_LABEL_PREFIX, NODE_LABEL_PREFIX, strip_prefix_fold};
use crate::state::message::{Message, reason};
use crate::state::model::{Node, TaskSpec};

/// A supported spread preference. Upstream ignores all others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum SpreadPreference {
    /// By the value of a node label.
    NodeLabel(String),
    /// By the value of an engine label.
    EngineLabel(String),
}

impl SpreadPreference {
    /// Parses a descriptor such as `node.labels.zone`.
    pub(crate) fn parse(descriptor: &str) -> Option<Self> {
        let label = |prefix| strip_prefix_fold(descriptor, prefix).map(str::to_owned);
        label(NODE_LABEL_PREFIX)
            .map(Self::NodeLabel)
            .or_else(|| label(ENGINE_LABEL_PREFIX).map(Self::EngineLabel))
    }

    /// Returns the supported spread preferences of a spec, the outermost first.
    pub(crate) fn all_of(spec: &TaskSpec) -> Vec<Self> {
        let descriptors = spec.placement.preferences.iter();
        descriptors.filter_map(|it| Self::parse(it)).collect()
    }

    /// Returns the key of the label, such as `zone`.
    pub(crate) fn label(&self) -> &str {
        let (Self::NodeLabel(label) | Self::EngineLabel(label)) = self;
        label
    }

    /// Names the group of the nodes that have this value.
    pub(crate) fn group(&self, value: &str) -> Message {
        match value {
            "" => reason::unlabelled(self.label()),
            _ => reason::group(self.label(), value),
        }
    }

    /// The label value of a node; empty if it has no such label.
    pub(crate) fn value<'n>(&self, node: &'n Node) -> &'n str {
        let value = match self {
            Self::NodeLabel(label) => node.spec.annotations.labels.get(label),
            Self::EngineLabel(label) => node
                .description
                .as_ref()
                .and_then(|description| description.engine.as_ref())
                .and_then(|engine| engine.labels.get(label)),
        };
        value.map_or("", String::as_str)
    }
}

/// The tree for one group of tasks. The root is the first vertex.
#[derive(Debug)]
pub(super) struct DecisionTree {
    pub(super) vertices: Vec<Vertex>,
}

/// A branching point or a leaf.
#[derive(Debug, Default)]
pub(super) struct Vertex {
    /// Active tasks of the service in this subtree when the tree was built; not updated.
    pub(super) tasks: i64,
    /// Branches by label value, in bytewise order.
    pub(super) branches: FlatMap<Box<str>, usize>,
    /// The best candidates of a leaf.
    pub(super) candidates: Candidates,
}

/// A branch of a vertex.
pub(super) struct SpreadBranch {
    /// The label value that its nodes share.
    pub(super) value: Box<str>,
    /// The vertex that it leads to.
    pub(super) vertex: usize,
}

impl Vertex {
    /// Whether this is a leaf without candidates.
    pub(super) fn is_empty_leaf(&self) -> bool {
        let has_candidates = match &self.candidates {
            Candidates::Few(keys) | Candidates::Ordered(keys) => !keys.is_empty(),
            Candidates::Heap(_) => true,
        };
        self.branches.is_empty() && !has_candidates
    }
}

/// The candidates of a leaf.
#[derive(Debug)]
pub(super) enum Candidates {
    /// While the tree is built and the leaf is not full: unsorted.
    Few(Vec<OrderKey>),
    /// Once it is full: a heap with the worst on top.
    Heap(BinaryHeap<OrderKey>),
    /// After the first visit: best first.
    Ordered(Vec<OrderKey>),
}

impl Default for Candidates {
    fn default() -> Self {
        Self::Few(Vec::new())
    }
}

impl DecisionTree {
    pub(super) const ROOT: usize = 0;

    pub(super) fn new() -> Self {
        Self {
            vertices: vec![Vertex::default()],
        }
    }

    /// The branches of a vertex, by label value.
    pub(super) fn branches_of(&self, parent: usize) -> Vec<SpreadBranch> {
        self.vertices[parent]
            .branches
            .iter()
            .map(|(value, &vertex)| SpreadBranch {
                value: value.clone(),
                vertex,
            })
            .collect()
    }

    /// Adds a node's tasks of the service to the counts of its branches and returns its leaf.
    pub(super) fn descend(
        &mut self,
        node: &Node,
        spreads: &[SpreadPreference],
        tasks: u32,
    ) -> usize {
        let mut vertex = Self::ROOT;
        self.vertices[vertex].tasks += i64::from(tasks);
        for spread in spreads {
            let value = spread.value(node);
            vertex = match self.vertices[vertex].branches.get(value) {
                Some(&branch) => branch,
                None => {
                    let branch = self.vertices.len();
                    self.vertices.push(Vertex::default());
                    self.vertices[vertex].branches.insert(value.into(), branch);
                    branch
                }
            };
            self.vertices[vertex].tasks += i64::from(tasks);
        }
        vertex
    }

    /// Offers a node to a leaf, which keeps the best `limit`. Filters run only if the node would be
    /// kept, because they change the failure counters.
    #[inline]
    pub(super) fn offer(
        &mut self,
        leaf: usize,
        key: OrderKey,
        limit: usize,
        passes: impl FnOnce() -> bool,
    ) {
        match &mut self.vertices[leaf].candidates {
            Candidates::Few(list) => {
                if passes() {
                    list.push(key);
                    if list.len() == limit {
                        let heap = BinaryHeap::from(std::mem::take(list));
                        self.vertices[leaf].candidates = Candidates::Heap(heap);
                    }
                }
            }
            Candidates::Heap(heap) => {
                if heap.peek().is_some_and(|&worst| key.is_better_than(worst)) && passes() {
                    heap.pop();
                    heap.push(key);
                }
            }
            Candidates::Ordered(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::NodeId;
    use crate::state::model::{Meta, NodeRole, NodeSpec, NodeStatus};

    fn node(labels: &[(&str, &str)]) -> Node {
        let mut spec = NodeSpec::default();
        let labels = labels.iter();
        spec.annotations.labels = labels
            .map(|&(key, value)| (key.to_owned(), value.to_owned()))
            .collect();
        Node {
            id: NodeId(0),
            meta: Meta::default(),
            spec,
            description: None,
            status: NodeStatus::default(),
            role: NodeRole::Worker,
            attachments: Vec::new(),
            certificate: crate::state::model::Certificate::default(),
            listen_port: None,
        }
    }

    /// Upstream: `TestTreeTaskCountConsistency`.
    #[test]
    fn every_vertex_counts_what_its_branches_count() {
        let spreads = ["node.labels.datacenter", "node.labels.rack"]
            .map(|text| SpreadPreference::parse(text).unwrap());
        let mut tree = DecisionTree::new();
        for (labels, tasks) in [
            (&[("datacenter", "dc1"), ("rack", "r1")][..], 3),
            (&[("datacenter", "dc1"), ("rack", "r2")], 2),
            (&[("datacenter", "dc2"), ("rack", "r2")], 4),
            (&[], 2),
            (&[], 1),
        ] {
            tree.descend(&node(labels), &spreads, tasks);
        }
        let tasks = |path: &[&str]| {
            let at = path
                .iter()
                .fold(0, |at, &value| tree.vertices[at].branches[value]);
            tree.vertices[at].tasks
        };
        assert_eq!(tasks(&[]), 12);
        assert_eq!(
            [
                tasks(&["dc1"]),
                tasks(&["dc1", "r1"]),
                tasks(&["dc1", "r2"])
            ],
            [5, 3, 2]
        );
        assert_eq!([tasks(&["dc2"]), tasks(&["dc2", "r2"])], [4, 4]);
        assert_eq!([tasks(&[""]), tasks(&["", ""])], [3, 3]);
        for vertex in tree
            .vertices
            .iter()
            .filter(|vertex| !vertex.branches.is_empty())
        {
            let branches = vertex.branches.values();
            let sum: i64 = branches.map(|&branch| tree.vertices[branch].tasks).sum();
            assert_eq!(vertex.tasks, sum);
        }
    }
}

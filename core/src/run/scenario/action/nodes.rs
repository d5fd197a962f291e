//! The ways to name nodes, which are the same for every event and wherever it is written.

use crate::base::collections::FlatSet;
use crate::base::ids::NodeId;
use crate::run::scenario::NodeSetup;
use crate::state::constraint::{Constraint, NodeProperties};
use crate::state::model::{Labels, Node, TaskName, TaskState};
use crate::swarm::Swarm;
use crate::swarm::cause_log::leader_of;

/// This names the leader of the moment, unless a machine has this name.
pub(crate) const LEADER: &str = "leader";
/// Before a task or a service, this names the nodes that run it at the moment.
pub(crate) const NODE_OF: &str = "node-of:";

/// One of the parts of `worker1+zone=a`.
#[derive(Clone, Debug)]
pub(crate) struct NodeTerm<'t> {
    /// The part as it was written.
    pub(crate) text: &'t str,
    pub(crate) kind: NodeTermKind<'t>,
}

/// How a term selects its nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum NodeTermKind<'t> {
    /// `worker1`
    Name,
    /// `zone=a`
    Label,
    /// `node.role==manager`
    Constraint(Constraint),
    /// `leader`
    Leader,
    /// `node-of:web.1`, or `node-of:web` for all tasks of the service.
    NodeOf(&'t str),
}

impl<'t> NodeTerm<'t> {
    /// Reads the terms of a word. `exists` says whether a text is the name of a machine or the
    /// label of a node. Such a text means just that, even if it is `leader` or has a `+`.
    pub(crate) fn parse(word: &'t str, exists: &dyn Fn(&str) -> bool) -> Vec<Self> {
        if !word.contains('+') || exists(word) {
            return vec![Self::parse_one(word, exists)];
        }

        let parts = word.split('+').map(str::trim);
        let terms: Vec<Self> = parts.map(|part| Self::parse_one(part, exists)).collect();

        // Without a machine `ssd`, `disk=hdd+ssd` is one label, which a command may add later.
        let is_unknown = |term: &Self| term.kind == NodeTermKind::Name && !exists(term.text);
        let is_one_label = word.contains('=') && terms.iter().any(is_unknown);
        if is_one_label || terms.iter().any(|term| term.text.is_empty()) {
            return vec![Self::parse_one(word, exists)];
        }
        terms
    }

    /// Reads the terms of a word before a run, when only the machines of the scenario are known.
    pub(crate) fn parse_among(word: &'t str, machines: &[NodeSetup]) -> Vec<Self> {
        Self::parse(word, &|text| machines.iter().any(|it| it.is_called(text)))
    }

    fn parse_one(text: &'t str, exists: &dyn Fn(&str) -> bool) -> Self {
        let special = if text == LEADER {
            Some(NodeTermKind::Leader)
        } else if let Some(task) = text.strip_prefix(NODE_OF) {
            Some(NodeTermKind::NodeOf(task))
        } else {
            Constraint::parse(text).ok().map(NodeTermKind::Constraint)
        };

        let kind = match special {
            Some(kind) if !exists(text) => kind,
            _ if text.contains('=') => NodeTermKind::Label,
            _ => NodeTermKind::Name,
        };
        Self { text, kind }
    }

    /// Returns the terms of a word that have to be names of machines.
    pub(crate) fn names(word: &'t str, exists: &dyn Fn(&str) -> bool) -> Vec<&'t str> {
        Self::parse(word, exists)
            .into_iter()
            .filter(|term| term.kind == NodeTermKind::Name)
            .map(|term| term.text)
            .collect()
    }

    /// Returns the nodes that a word names now. As for an event, there are none if one of its terms
    /// has none.
    pub(crate) fn select(word: &'t str, swarm: &Swarm) -> FlatSet<NodeId> {
        let exists = |text: &str| {
            let mut nodes = swarm.kernel.store.nodes();
            nodes.any(|it| it.hostname() == text || has_label(&it.spec.annotations.labels, text))
        };

        let mut selected = FlatSet::new();
        for term in Self::parse(word, &exists) {
            let nodes = term.nodes(swarm);
            if nodes.is_empty() {
                return nodes;
            }
            selected.extend(nodes);
        }
        selected
    }

    /// Whether the term comes to mean other nodes once an event has struck it.
    pub(crate) const fn is_moving(&self) -> bool {
        matches!(self.kind, NodeTermKind::Leader | NodeTermKind::NodeOf(_))
    }

    /// Returns the nodes that it selects now.
    pub(crate) fn nodes(&self, swarm: &Swarm) -> FlatSet<NodeId> {
        match self.kind {
            NodeTermKind::Leader => leader_of(swarm).into_iter().collect(),
            NodeTermKind::NodeOf(task) => nodes_running(swarm, TaskName::parse(task)),
            _ => swarm
                .kernel
                .store
                .nodes()
                .filter(|node| self.describes(node, swarm))
                .map(|node| node.id)
                .collect(),
        }
    }

    /// Whether a node has this name or label, or meets this constraint.
    pub(crate) fn describes(&self, node: &Node, swarm: &Swarm) -> bool {
        match &self.kind {
            NodeTermKind::Name => node.hostname() == self.text,
            NodeTermKind::Label => has_label(&node.spec.annotations.labels, self.text),
            NodeTermKind::Constraint(constraint) => {
                let mut id = String::new();
                constraint.matches(NodeProperties::of(node, &swarm.kernel.ids, &mut id))
            }
            NodeTermKind::Leader | NodeTermKind::NodeOf(_) => false,
        }
    }
}

impl NodeSetup {
    /// Whether a text is its name, or a label that it has from the start.
    pub(crate) fn is_called(&self, text: &str) -> bool {
        self.name == text || has_label(&self.labels, text)
    }
}

/// Whether a text such as `zone=a` is one of the labels.
pub(crate) fn has_label(labels: &Labels, text: &str) -> bool {
    text.split_once('=')
        .is_some_and(|(key, value)| labels.get(key).is_some_and(|it| it == value))
}

/// Returns the node of a task, or the nodes of all tasks of a service. A task that still starts
/// has its node too.
fn nodes_running(swarm: &Swarm, name: TaskName<'_>) -> FlatSet<NodeId> {
    let store = &swarm.kernel.store;
    if name.slot_or_node.is_empty() {
        return store
            .service_by_name(name.service)
            .into_iter()
            .flat_map(|service| store.tasks_of_service(service.id))
            .filter(|task| task.is_wanted() && task.status.state <= TaskState::Running)
            .filter_map(|task| task.node_id)
            .collect();
    }

    store
        .tasks_named(name)
        .filter(|task| task.node_id.is_some() && task.status.state <= TaskState::Running)
        .max_by_key(|task| (task.is_wanted(), task.status.state, task.id))
        .and_then(|task| task.node_id)
        .into_iter()
        .collect()
}

/// Says how to name all nodes with a role, if an unknown word such as `managers` tries to.
pub(crate) fn role_hint(word: &str) -> Option<String> {
    let last = word.rsplit(['=', '-', ':']).next()?;
    let role = last.strip_suffix('s').unwrap_or(last);
    let names_role = matches!(role, "manager" | "worker") && word != role;
    names_role.then(|| format!("`node.role=={role}` names all {role}s"))
}

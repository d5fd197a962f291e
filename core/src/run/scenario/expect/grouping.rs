//! Groups nodes as the `per` of an expectation or of a test says.

use std::borrow::Cow;

use crate::base::diagnostic::{nearest, quoted_list};
use crate::base::ids::IdTexts;
use crate::state::constraint::{ENGINE_LABEL_PREFIX, NODE_LABEL_PREFIX};
use crate::state::model::{Labels, Node};

/// What the nodes of a group have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum NodeGrouping<'k> {
    /// Written `node` or `node.hostname`.
    Hostname,
    /// Written `node.id`.
    Id,
    /// Written `node.role`.
    Role,
    /// Written `KEY` or `node.labels.KEY`.
    NodeLabel(&'k str),
    /// Written `engine.labels.KEY`.
    EngineLabel(&'k str),
}

impl<'k> NodeGrouping<'k> {
    /// Reads the value of `per`. Any other text than Docker's attributes is the key of a node
    /// label.
    pub fn parse(per: &'k str) -> Self {
        match per {
            "node" | "node.hostname" => Self::Hostname,
            "node.id" => Self::Id,
            "node.role" => Self::Role,
            _ => match per.strip_prefix(ENGINE_LABEL_PREFIX) {
                Some(key) => Self::EngineLabel(key),
                None => Self::NodeLabel(per.strip_prefix(NODE_LABEL_PREFIX).unwrap_or(per)),
            },
        }
    }

    /// Returns the group of a node with these attributes, or `None` if the node lacks the label.
    pub fn group<'n>(
        self,
        hostname: &'n str,
        id: &dyn Fn() -> String,
        role: &'n str,
        labels: &'n Labels,
        engine_labels: Option<&'n Labels>,
    ) -> Option<Cow<'n, str>> {
        Some(match self {
            Self::Hostname => hostname.into(),
            Self::Id => id().into(),
            Self::Role => role.into(),
            Self::NodeLabel(key) => labels.get(key)?.into(),
            Self::EngineLabel(key) => engine_labels?.get(key)?.into(),
        })
    }

    /// Returns the group of a stored node, or `None` if the node lacks the label.
    pub(crate) fn group_of<'n>(self, node: &'n Node, ids: &IdTexts) -> Option<Cow<'n, str>> {
        self.group(
            node.hostname(),
            &|| ids.text(node.id),
            node.role.as_str(),
            &node.spec.annotations.labels,
            engine_labels(node),
        )
    }

    /// Fails for a label that is not among `known_labels`, which are written as `per` takes them.
    pub fn check(self, known_labels: &[String]) -> Result<(), String> {
        let label = match self {
            Self::Hostname | Self::Id | Self::Role => return Ok(()),
            Self::NodeLabel(key) => key.to_owned(),
            Self::EngineLabel(key) => format!("{ENGINE_LABEL_PREFIX}{key}"),
        };
        if known_labels.contains(&label) {
            return Ok(());
        }

        let mut valid = vec!["node", "node.hostname", "node.id", "node.role"];
        valid.extend(known_labels.iter().map(String::as_str));
        let hint = match nearest(&label, valid.iter().copied()) {
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("nodes can be grouped by {}", quoted_list(valid)),
        };
        Err(format!("no node has the label `{label}`; {hint}"))
    }
}

/// Returns the labels of a node's engine, once the node has described itself.
pub(crate) fn engine_labels(node: &Node) -> Option<&Labels> {
    Some(&node.description.as_ref()?.engine.as_ref()?.labels)
}

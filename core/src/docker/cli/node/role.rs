//! `docker node promote` and `docker node demote`
//! (docker/cli `cli/command/node/{promote,demote}.go`).

use crate::docker::cli::flags::Matches;
use crate::state::model::NodeRole;

/// Nodes to promote or demote.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeRoleChange {
    /// The nodes as they were typed.
    pub nodes: Vec<String>,
    /// The new role.
    pub role: NodeRole,
}

impl NodeRoleChange {
    pub(super) fn read(role: NodeRole, matches: &Matches) -> Self {
        Self {
            nodes: matches.args.clone(),
            role,
        }
    }

    /// The output for a node that changes, with its name as typed.
    pub fn done(&self, node: &str) -> String {
        match self.role {
            NodeRole::Manager => format!("Node {node} promoted to a manager in the swarm.\n"),
            NodeRole::Worker => format!("Manager {node} demoted in the swarm.\n"),
        }
    }

    /// The output for a node that already has the role, with its id.
    pub fn already(&self, id: &str) -> String {
        format!("Node {id} is already a {}.\n", self.role)
    }
}

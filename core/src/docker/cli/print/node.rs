//! `docker node ls` (docker/cli `cli/command/node/formatter.go`).

use serde_json::Value;

use super::format::{Format, Row, RowFields, list};
use super::natural;
use crate::base::collections::StableSort as _;
use crate::base::go_template::capitalised;
use crate::docker::cli::CommandOutput;
use crate::state::model::{Availability, NodeState};

/// A node in a list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct NodeRow {
    /// The full ID.
    pub id: String,
    /// Whether this is the node of the engine.
    pub is_self: bool,
    /// Hostname.
    pub hostname: String,
    /// The node's state, as the managers see it.
    pub state: NodeState,
    /// The node's availability for tasks.
    pub availability: Availability,
    /// The node's manager status; none for a worker.
    pub manager: Option<ManagerStatus>,
    /// Version of its engine.
    pub engine_version: String,
}

/// The manager status of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ManagerStatus {
    /// The leader.
    Leader,
    /// The leader has a connection to it.
    Reachable,
    /// The leader has no connection to it.
    Unreachable,
}

impl ManagerStatus {
    /// The word in the table.
    pub(crate) const fn as_str(self) -> &'static str {
        match self {
            Self::Leader => "Leader",
            Self::Reachable => "Reachable",
            Self::Unreachable => "Unreachable",
        }
    }
}

impl Row for NodeRow {
    const TYPE_NAME: &'static str = "*node.nodeContext";
    const HEADINGS: &'static [(&'static str, &'static str)] = &[
        ("ID", "ID"),
        ("Self", ""),
        ("Hostname", "HOSTNAME"),
        ("Status", "STATUS"),
        ("Availability", "AVAILABILITY"),
        ("ManagerStatus", "MANAGER STATUS"),
        ("EngineVersion", "ENGINE VERSION"),
        ("TLSStatus", "TLS STATUS"),
    ];
    const COLUMNS: &'static [&'static str] = &[
        "ID",
        "Hostname",
        "Status",
        "Availability",
        "ManagerStatus",
        "EngineVersion",
    ];

    fn fields(&self) -> RowFields {
        RowFields::from([
            ("ID", Value::from(self.id.as_str())),
            ("Self", Value::from(self.is_self)),
            ("Hostname", Value::from(self.hostname.as_str())),
            ("Status", Value::from(capitalised(self.state.as_str()))),
            (
                "Availability",
                Value::from(capitalised(self.availability.as_str())),
            ),
            (
                "ManagerStatus",
                Value::from(self.manager.map_or("", ManagerStatus::as_str)),
            ),
            ("EngineVersion", Value::from(self.engine_version.as_str())),
            // In the simulation, node certificates always match the root certificate.
            ("TLSStatus", Value::from("Ready")),
        ])
    }

    fn cells(&self) -> RowFields {
        let mut cells = self.fields();
        let marker = if self.is_self { " *" } else { "  " };
        cells[0] = ("ID", Value::from([self.id.as_str(), marker].concat()));
        cells
    }
}

/// Prints nodes in the natural order of their hostnames.
pub(crate) fn node_ls(
    mut rows: Vec<NodeRow>,
    format: &Format,
    quiet: bool,
) -> Result<String, CommandOutput> {
    rows.order_by(|a, b| natural(&a.hostname, &b.hostname));
    list(&rows, format, quiet)
}

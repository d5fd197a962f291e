//! `docker network ls` (docker/cli `cli/command/network/formatter.go`).

use serde_json::Value;

use super::fields::label_list;
use super::format::{Format, Row, RowFields, list};
use super::{natural, short_id};
use crate::base::collections::StableSort as _;
use crate::base::time::SimTime;
use crate::docker::cli::CommandOutput;
use crate::state::model::Labels;

/// A network in a list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct NetworkRow {
    /// The ID, truncated or full as it is printed.
    pub id: String,
    /// The network's name.
    pub name: String,
    /// The network's driver.
    pub driver: String,
    /// `swarm` or `local`.
    pub scope: &'static str,
    /// Whether the network has IPv4 addresses on the node.
    pub ipv4: bool,
    /// Not reachable from outside.
    pub internal: bool,
    /// The network's labels.
    pub labels: Labels,
    /// When it was created.
    pub created_at: SimTime,
}

impl Row for NetworkRow {
    const TYPE_NAME: &'static str = "*network.networkContext";
    const HEADINGS: &'static [(&'static str, &'static str)] = &[
        ("ID", "NETWORK ID"),
        ("Name", "NAME"),
        ("Driver", "DRIVER"),
        ("Scope", "SCOPE"),
        ("IPv4", "IPV4"),
        ("IPv6", "IPV6"),
        ("Internal", "INTERNAL"),
        ("Labels", "LABELS"),
        ("CreatedAt", "CREATED AT"),
    ];
    const COLUMNS: &'static [&'static str] = &["ID", "Name", "Driver", "Scope"];

    fn fields(&self) -> RowFields {
        // The format in which Go prints a time.
        let created_at = self.created_at.to_rfc3339().replace('T', " ");
        let created_at = format!("{} +0000 UTC", created_at.trim_end_matches('Z'));
        RowFields::from([
            ("ID", Value::from(self.id.as_str())),
            ("Name", Value::from(self.name.as_str())),
            ("Driver", Value::from(self.driver.as_str())),
            ("Scope", Value::from(self.scope)),
            ("IPv4", Value::from(self.ipv4.to_string())),
            ("IPv6", Value::from("false")),
            ("Internal", Value::from(self.internal.to_string())),
            ("Labels", Value::from(label_list(&self.labels))),
            ("CreatedAt", Value::from(created_at)),
        ])
    }

    fn template_labels(&self) -> Option<&Labels> {
        Some(&self.labels)
    }
}

/// Prints networks in the natural order of their names.
pub(crate) fn network_ls(
    mut rows: Vec<NetworkRow>,
    format: &Format,
    quiet: bool,
    no_trunc: bool,
) -> Result<String, CommandOutput> {
    rows.order_by(|a, b| natural(&a.name, &b.name));
    if !no_trunc {
        for row in &mut rows {
            row.id = short_id(&row.id).to_owned();
        }
    }
    list(&rows, format, quiet)
}

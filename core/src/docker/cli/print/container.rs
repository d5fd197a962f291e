//! `docker ps` (docker/cli `cli/command/formatter/container.go`).
//!
//! Left out: sizes and mounts.

use std::fmt::Write;

use serde_json::Value;

use super::fields::{ellipsis, label_list};
use super::format::{Format, Row, RowFields, list};
use super::{familiar_image, short_id};
use crate::base::time::human_age;
use crate::docker::cli::CommandOutput;
use crate::state::api::{PortSummary, port_key};
use crate::state::model::Labels;

/// A container in a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ContainerRow {
    /// The full ID.
    pub id: String,
    /// The container's name.
    pub name: String,
    /// The container's image, as in the spec.
    pub image: String,
    /// The container's command line.
    pub command: String,
    /// The container's creation time, as text.
    pub created_at: String,
    /// The time since then, in nanoseconds.
    pub age_ns: u64,
    /// `running`, `exited`, `created`.
    pub state: &'static str,
    /// `Up 5 minutes`.
    pub status: String,
    /// The container's published ports, while it runs.
    pub ports: Vec<PortSummary>,
    /// The names of its networks.
    pub networks: Vec<String>,
    /// The container's labels.
    pub labels: Labels,
    /// Do not truncate IDs, commands and images.
    pub no_trunc: bool,
}

impl Row for ContainerRow {
    const TYPE_NAME: &'static str = "*formatter.ContainerContext";
    const TEMPLATE_ERROR: &'static str = "failed to execute template: ";
    const HEADINGS: &'static [(&'static str, &'static str)] = &[
        ("ID", "CONTAINER ID"),
        ("Image", "IMAGE"),
        ("Command", "COMMAND"),
        ("CreatedAt", "CREATED AT"),
        ("RunningFor", "CREATED"),
        ("State", "STATE"),
        ("Status", "STATUS"),
        ("Ports", "PORTS"),
        ("Names", "NAMES"),
        ("Networks", "NETWORKS"),
        ("Labels", "LABELS"),
        ("HealthStatus", "HEALTH STATUS"),
    ];
    const COLUMNS: &'static [&'static str] = &[
        "ID",
        "Image",
        "Command",
        "RunningFor",
        "Status",
        "Ports",
        "Names",
    ];

    fn fields(&self) -> RowFields {
        /// Longer commands are truncated.
        const COMMAND_WIDTH: usize = 20;

        let (id, image, command) = if self.no_trunc {
            (self.id.as_str(), self.image.as_str(), self.command.clone())
        } else {
            (
                short_id(&self.id),
                familiar_image(&self.image),
                ellipsis(&self.command, COMMAND_WIDTH),
            )
        };

        RowFields::from([
            ("ID", Value::from(id)),
            ("Image", Value::from(image)),
            ("Command", Value::from(quoted(&command))),
            ("CreatedAt", Value::from(self.created_at.as_str())),
            (
                "RunningFor",
                Value::from(format!("{} ago", human_age(self.age_ns))),
            ),
            ("State", Value::from(self.state)),
            ("Status", Value::from(self.status.as_str())),
            ("Ports", Value::from(ports(&self.ports))),
            ("Networks", Value::from(self.networks.join(","))),
            ("Names", Value::from(self.name.as_str())),
            ("Labels", Value::from(label_list(&self.labels))),
        ])
    }

    fn template_labels(&self) -> Option<&Labels> {
        Some(&self.labels)
    }
}

/// Prints containers.
pub(crate) fn container_ls(
    rows: &[ContainerRow],
    format: &Format,
    quiet: bool,
) -> Result<String, CommandOutput> {
    list(rows, format, quiet)
}

/// A container in a list of the client 29.5, which also has its health.
struct RowWithHealth<'r> {
    row: &'r ContainerRow,
    /// Empty if the container has no health check.
    health: &'r str,
}

impl Row for RowWithHealth<'_> {
    const TYPE_NAME: &'static str = ContainerRow::TYPE_NAME;
    const TEMPLATE_ERROR: &'static str = ContainerRow::TEMPLATE_ERROR;
    const HEADINGS: &'static [(&'static str, &'static str)] = ContainerRow::HEADINGS;
    const COLUMNS: &'static [&'static str] = ContainerRow::COLUMNS;

    fn fields(&self) -> RowFields {
        let mut fields = self.row.fields();
        fields.push(("HealthStatus", self.health.into()));
        fields
    }

    fn template_labels(&self) -> Option<&Labels> {
        self.row.template_labels()
    }
}

/// Prints containers, whose templates may also use `.HealthStatus`. `healths` has one for each row.
pub(crate) fn container_ls_with_health(
    rows: &[ContainerRow],
    healths: &[&str],
    format: &Format,
    quiet: bool,
) -> Result<String, CommandOutput> {
    let pairs = rows.iter().zip(healths);
    let rows: Vec<_> = pairs
        .map(|(row, health)| RowWithHealth { row, health })
        .collect();
    list(&rows, format, quiet)
}

/// A text as Go quotes it (`strconv.Quote`).
fn quoted(text: &str) -> String {
    let mut quoted = String::from('"');
    for c in text.chars() {
        match c {
            '"' | '\\' => quoted.extend(['\\', c]),
            '\n' => quoted.push_str("\\n"),
            '\t' => quoted.push_str("\\t"),
            '\r' => quoted.push_str("\\r"),
            c if c.is_control() => {
                let _ = write!(quoted, "\\x{:02x}", u32::from(c));
            }
            c => quoted.push(c),
        }
    }
    quoted.push('"');
    quoted
}

/// Formats ports as `HOST->CONTAINER`; for ports of the routing mesh only the container port.
fn ports(ports: &[PortSummary]) -> String {
    let text = |port: &PortSummary| {
        let host = port.host_address().map(|address| address + "->");
        host.unwrap_or_default() + &port_key(port.private_port, port.protocol)
    };
    ports.iter().map(text).collect::<Vec<_>>().join(", ")
}

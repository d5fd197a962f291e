//! `docker service ls` (docker/cli `cli/command/service/formatter.go`).

use serde_json::Value;

use super::format::{Format, Row, RowFields, list};
use super::{familiar_image, ingress_ports, natural, short_id};
use crate::base::collections::StableSort as _;
use crate::docker::cli::CommandOutput;
use crate::state::model::{PortConfig, ServiceMode};

/// A service in a list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ServiceRow {
    /// The full ID.
    pub id: String,
    /// Name.
    pub name: String,
    /// Mode.
    pub mode: ServiceMode,
    /// Tasks that run.
    pub running: u64,
    /// Tasks that should run.
    pub desired: u64,
    /// Completed tasks of a job.
    pub completed: u64,
    /// The maximum number of replicas per node; 0 for no limit.
    pub max_per_node: u64,
    /// Image, as in the spec.
    pub image: String,
    /// Ports of the endpoint.
    pub ports: Vec<PortConfig>,
}

impl ServiceRow {
    fn replicas(&self) -> String {
        let counts = format!("{}/{}", self.running, self.desired);
        match self.mode {
            ServiceMode::Replicated { .. } if self.max_per_node > 0 => {
                format!("{counts} (max {} per node)", self.max_per_node)
            }
            ServiceMode::Replicated { .. } | ServiceMode::Global => counts,
            ServiceMode::ReplicatedJob {
                total_completions, ..
            } => format!(
                "{counts} ({}/{total_completions} completed)",
                self.completed
            ),
            // Every node runs one task: the total is the completed tasks and those that should run.
            ServiceMode::GlobalJob => {
                format!(
                    "{counts} ({}/{} completed)",
                    self.completed,
                    self.desired + self.completed
                )
            }
        }
    }
}

impl Row for ServiceRow {
    const TYPE_NAME: &'static str = "*service.serviceContext";
    const HEADINGS: &'static [(&'static str, &'static str)] = &[
        ("ID", "ID"),
        ("Name", "NAME"),
        ("Mode", "MODE"),
        ("Replicas", "REPLICAS"),
        ("Image", "IMAGE"),
        ("Ports", "PORTS"),
    ];
    const COLUMNS: &'static [&'static str] = &["ID", "Name", "Mode", "Replicas", "Image", "Ports"];

    fn fields(&self) -> RowFields {
        RowFields::from([
            ("ID", Value::from(short_id(&self.id))),
            ("Name", Value::from(self.name.as_str())),
            ("Mode", Value::from(self.mode.as_str())),
            ("Replicas", Value::from(self.replicas())),
            ("Image", Value::from(familiar_image(&self.image))),
            ("Ports", Value::from(ingress_ports(&self.ports))),
        ])
    }
}

/// Prints services in the natural order of their names.
pub(crate) fn service_ls(
    mut rows: Vec<ServiceRow>,
    format: &Format,
    quiet: bool,
) -> Result<String, CommandOutput> {
    rows.order_by(|a, b| natural(&a.name, &b.name));
    list(&rows, format, quiet)
}

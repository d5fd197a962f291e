//! `docker volume`: lists and objects (docker/cli `cli/command/formatter/volume.go`,
//! moby `api/types/volume/volume.go`).

use std::sync::Arc;

use serde_json::Value;

use super::fields::label_list;
use super::format::{Format, Row, RowFields, list};
use super::natural;
use crate::base::collections::StableSort as _;
use crate::docker::cli::CommandOutput;
use crate::state::api::mountpoint;
use crate::state::model::{Labels, LocalVolume, Volume};

/// A local volume of a node, in a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct VolumeRow {
    /// The volume's name.
    pub name: String,
    /// The volume's other properties.
    pub volume: LocalVolume,
}

/// A volume of either kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum AnyVolume {
    /// A volume of the node.
    Local(VolumeRow),
    /// A cluster volume.
    Cluster(Arc<Volume>),
}

impl AnyVolume {
    /// The volume's name.
    pub(crate) fn name(&self) -> &str {
        match self {
            Self::Local(row) => &row.name,
            Self::Cluster(volume) => &volume.annotations.name,
        }
    }

    /// The volume's driver.
    pub(crate) fn driver(&self) -> &str {
        match self {
            Self::Local(row) => &row.volume.driver,
            Self::Cluster(volume) => &volume.driver,
        }
    }

    /// The volume's labels.
    pub(crate) fn labels(&self) -> &Labels {
        match self {
            Self::Local(row) => &row.volume.labels,
            Self::Cluster(volume) => &volume.annotations.labels,
        }
    }
}

impl Row for AnyVolume {
    const TYPE_NAME: &'static str = "*formatter.volumeContext";
    const HEADINGS: &'static [(&'static str, &'static str)] = &[
        ("Driver", "DRIVER"),
        ("Name", "VOLUME NAME"),
        ("Labels", "LABELS"),
        ("Mountpoint", "MOUNTPOINT"),
        ("Scope", "SCOPE"),
        ("Group", "GROUP"),
        ("Availability", "AVAILABILITY"),
        ("Status", "STATUS"),
        ("Links", "LINKS"),
        ("Size", "SIZE"),
    ];
    const COLUMNS: &'static [&'static str] = &["Driver", "Name"];

    fn fields(&self) -> RowFields {
        const UNKNOWN: &str = "N/A";

        let mut fields = RowFields::from([
            ("Driver", Value::from(self.driver())),
            ("Name", Value::from(self.name())),
            ("Labels", Value::from(label_list(self.labels()))),
        ]);
        fields.extend(match self {
            Self::Local(row) => [
                ("Mountpoint", Value::from(mountpoint(&row.name))),
                ("Scope", Value::from("local")),
                ("Group", Value::from(UNKNOWN)),
                ("Availability", Value::from(UNKNOWN)),
                ("Status", Value::from(UNKNOWN)),
            ],
            Self::Cluster(volume) => [
                ("Mountpoint", Value::from("")),
                ("Scope", Value::from("global")),
                ("Group", Value::from(volume.group.as_str())),
                ("Availability", Value::from(volume.availability.as_str())),
                ("Status", Value::from(status(volume))),
            ],
        });
        fields.push(("Links", Value::from(UNKNOWN)));
        fields.push(("Size", Value::from(UNKNOWN)));
        fields
    }

    fn template_labels(&self) -> Option<&Labels> {
        Some(self.labels())
    }
}

/// The status of a cluster volume.
fn status(volume: &Volume) -> String {
    if volume.plugin_volume_id.is_empty() {
        return "pending creation".to_owned();
    }
    match volume.publish_status.len() {
        0 => "created".to_owned(),
        1 => "in use (1 node)".to_owned(),
        nodes => format!("in use ({nodes} nodes)"),
    }
}

/// Prints volumes in the natural order of their names.
pub(crate) fn volume_ls(
    mut rows: Vec<AnyVolume>,
    format: &Format,
    quiet: bool,
) -> Result<String, CommandOutput> {
    rows.order_by(|a, b| natural(a.name(), b.name()));
    if quiet && *format == Format::Table {
        let names: Vec<&str> = rows.iter().map(AnyVolume::name).collect();
        let end = if names.is_empty() { "" } else { "\n" };
        return Ok(names.join("\n") + end);
    }
    list(&rows, format, false)
}

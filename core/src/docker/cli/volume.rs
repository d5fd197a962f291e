//! The parsed commands of `docker volume`.
//!
//! Upstream: docker/cli `cli/command/volume`. Left out: `prune`.

use super::CommandOutput;
use super::flags::Matches;
use super::print::{Format, InspectFormat};
use super::service::key_values;
use super::values::ListFilter;
use crate::state::model::{Labels, VolumeRequest};

/// A command of `docker volume`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VolumeCommand {
    /// `create`
    Create(VolumeCreate),
    /// `inspect`
    Inspect {
        /// The volumes as they were typed.
        names: Vec<String>,
        /// The output format.
        format: InspectFormat,
    },
    /// `ls`
    Ls {
        /// The filters; several with the same key are alternatives.
        filters: Vec<ListFilter>,
        /// The output format.
        format: Format,
        /// Print only names.
        quiet: bool,
        /// Only cluster volumes, with their columns.
        cluster: bool,
    },
    /// `rm`
    Rm {
        /// The volumes as they were typed.
        names: Vec<String>,
        /// Whether to ignore volumes that do not exist.
        force: bool,
    },
    /// `update`
    Update {
        /// The volume as it was typed.
        name: String,
        /// The availability; the engine ignores unknown values.
        availability: Option<String>,
    },
}

/// A volume to create.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VolumeCreate {
    /// The volume's name; if empty, the engine generates one.
    pub name: String,
    /// The volume's driver.
    pub driver: String,
    /// The volume's labels.
    pub labels: Labels,
    /// The options of its driver.
    pub options: Labels,
    /// The options that make it a cluster volume.
    pub cluster: Option<Box<ClusterVolume>>,
}

/// The options of a cluster volume, as typed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterVolume {
    /// The volume's group.
    pub group: String,
    /// The scope: on how many nodes it may be used at once.
    pub scope: String,
    /// The sharing: by how many tasks it may be used at once.
    pub sharing: String,
    /// Whether the volume may be used.
    pub availability: String,
    /// `mount` or `block`.
    pub access_type: String,
    /// The parameters for its CSI plugin.
    pub request: VolumeRequest,
}

/// The flags that make a volume a cluster volume. Three more flags only apply to cluster volumes,
/// but do not make one.
const CLUSTER_FLAGS: [&str; 7] = [
    "availability",
    "group",
    "limit-bytes",
    "required-bytes",
    "scope",
    "sharing",
    "type",
];

impl VolumeCommand {
    /// Parses the flags of a command; `None` for a command that is not simulated.
    pub(super) fn read(name: &str, matches: &Matches) -> Result<Option<Self>, CommandOutput> {
        let names = matches.args.clone();
        Ok(Some(match name {
            "create" => Self::Create(VolumeCreate::read(matches)),
            "inspect" => Self::Inspect {
                names,
                format: InspectFormat::read(matches)?,
            },
            "ls" => Self::Ls {
                filters: matches.filters(),
                format: Format::of_list(matches)?,
                quiet: matches.flag("quiet"),
                cluster: matches.flag("cluster"),
            },
            "rm" => Self::Rm {
                names,
                force: matches.flag("force"),
            },
            "update" => Self::Update {
                name: names.first().cloned().unwrap_or_default(),
                availability: matches.text("availability"),
            },
            _ => return Ok(None),
        }))
    }
}

impl VolumeCreate {
    fn read(matches: &Matches) -> Self {
        let is_cluster_volume = CLUSTER_FLAGS.iter().any(|flag| matches.changed(flag));
        Self {
            name: matches.args.first().cloned().unwrap_or_default(),
            driver: matches.text("driver").unwrap_or_else(|| "local".to_owned()),
            labels: key_values(&matches.texts("label")),
            options: key_values(&matches.texts("opt")),
            cluster: is_cluster_volume.then(|| Box::new(ClusterVolume::read(matches))),
        }
    }
}

impl ClusterVolume {
    fn read(matches: &Matches) -> Self {
        let access_type = matches.text("type").unwrap_or_else(|| "block".to_owned());
        Self {
            group: matches.text_or_empty("group"),
            scope: matches.text_or_empty("scope"),
            sharing: matches.text_or_empty("sharing"),
            availability: matches.text_or_empty("availability"),
            request: VolumeRequest {
                options: key_values(&matches.texts("opt")),
                is_block: access_type == "block",
                required_bytes: matches.int("required-bytes").unwrap_or_default(),
                limit_bytes: matches.int("limit-bytes").unwrap_or_default(),
                secrets: key_values(&matches.texts("secret")),
                requisite: topologies(matches, "topology-required"),
                preferred: topologies(matches, "topology-preferred"),
            },
            access_type,
        }
    }
}

/// Returns a topology for each use of a flag, whose value is like `region=R1,zone=Z1`.
fn topologies(matches: &Matches, flag: &str) -> Vec<Labels> {
    matches
        .texts(flag)
        .iter()
        .map(|text| {
            let segments: Vec<String> = text.split(',').map(str::to_owned).collect();
            key_values(&segments)
        })
        .collect()
}

//! The cluster volumes that a task mounts have to be usable on the node.
//!
//! As upstream, one usable mount is enough to pass this filter, although all of them are needed
//! when volumes are chosen later.

use serde::Serialize;

use super::{Evidence, Filter, FilterContext, NoChange, on_nodes};
use crate::manager::scheduler::view::NodeInfo;
use crate::state::message::{Message, placement as message};
use crate::state::model::{Mount, MountType, Task};

/// Upstream: `VolumesFilter`.
#[derive(Clone, Debug)]
pub struct VolumesFilter {
    mounts: Vec<Mount>,
}

/// No cluster volume is usable for a mount.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "kind", rename = "volume")]
pub struct NoVolume {
    /// The source of the mount.
    pub source: String,
}

impl Filter for VolumesFilter {
    type Finding = NoVolume;
    type Change = NoChange;

    fn title() -> Message {
        message::filter_volumes()
    }

    fn explain(nodes: u32) -> String {
        on_nodes("cannot fulfill requested CSI volume mounts", nodes)
    }

    fn compile(task: &Task) -> Option<Self> {
        let mounts: Vec<Mount> = task
            .spec
            .container
            .mounts
            .iter()
            .filter(|mount| mount.kind == MountType::Cluster)
            .cloned()
            .collect();
        (!mounts.is_empty()).then_some(Self { mounts })
    }

    fn check<E: Evidence>(&self, context: &FilterContext<'_>, evidence: &mut E) -> bool {
        let volumes = context.view.volumes();
        let is_usable = |mount: &Mount| {
            volumes
                .available_on_node(mount, &context.info.node)
                .is_some()
        };
        let passes = self.mounts.iter().any(is_usable);
        if !passes {
            for mount in &self.mounts {
                evidence.failed(|| NoVolume {
                    source: mount.source.clone(),
                });
            }
        }
        passes
    }

    fn describe(finding: &NoVolume) -> Message {
        message::no_volume(&finding.source)
    }

    /// Storage changes are not modelled.
    fn changes(_: &NoVolume, _: &Task, _: &NodeInfo) -> Vec<NoChange> {
        Vec::new()
    }
}

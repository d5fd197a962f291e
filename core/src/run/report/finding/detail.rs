//! What a finding is about besides its kind and subject, for the commands that rate or reword it.

use crate::base::mask::ValueMask;
use crate::state::message::Message;

/// A particular of a finding. It is not stored, so the findings that the runs of a search hand in
/// may lack it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum FindingDetail {
    /// Why a service lacks tasks, or why its update has failed.
    Reason(Message),
    /// A local volume, and where the containers mount it.
    Volume { name: String, target: String },
    /// A path of the host, and where the containers mount it.
    HostPath { path: String, target: String },
    /// Two writers only meet if a host's path is on a file server, as its name suggests.
    AssumesSharedPath,
    /// The new tasks do not mount the data of the old ones, even on the same node.
    UnmountedData,
    /// An image exits for lack of a variable, and not for a mistake that its tag shows.
    MissingVariable,
    /// The key of a service that Docker ignores.
    IgnoredKey(&'static str),
    /// A part of the label that breaks a route.
    LabelPart(String),
    /// The finding only says that a requirement is violated, and not by which failure.
    BareViolation,
}

impl FindingDetail {
    /// Hides the values in the paths and labels, as the message of the finding does.
    pub(crate) fn masked(mut self, mask: &ValueMask) -> Self {
        match &mut self {
            Self::Reason(reason) => *reason = reason.masked(mask),
            Self::Volume { target: text, .. } | Self::LabelPart(text) => mask.edit(text),
            Self::HostPath { path, target } => {
                mask.edit(path);
                mask.edit(target);
            }
            Self::AssumesSharedPath
            | Self::UnmountedData
            | Self::MissingVariable
            | Self::IgnoredKey(_)
            | Self::BareViolation => {}
        }
        self
    }
}

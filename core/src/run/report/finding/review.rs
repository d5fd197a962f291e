//! Relates a finding to the stack files: where it is, whether it is unexpected, and which change
//! removes it.

use serde::Serialize;

use super::Advice;
use crate::run::report::certainty::Odds;
use crate::swarm::kept_data::FurtherTask;

/// Details that help to act on a finding: its place in the stack files, whether it is obvious,
/// intended or old, how often it occurs, and the fixes that were tested.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct FindingReview {
    /// The service that the finding is about, or that its route leads to.
    pub(crate) service: Option<String>,
    /// The stack file that defines `service`.
    pub(crate) file: Option<String>,
    /// The line of the key that the finding is about, or else of the service.
    pub(crate) line: Option<u32>,
    /// Whether the finding follows from having one replica or one node.
    pub(crate) is_obvious: bool,
    /// Whether the stack file most likely intends this behaviour, as when a migration task is never
    /// restarted.
    pub(crate) is_intended: bool,
    /// Whether `lint` reports the finding as a mistake. Only `check` sets this.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_mistake: bool,
    /// The unset variables without which the finding may not exist. Only `check` sets this.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) unset_variables: Vec<String>,
    /// Whether the finding existed before the deployment.
    pub(crate) is_old: bool,
    /// Whether a service on a single node could have a second replica on another one.
    #[serde(skip)]
    pub(crate) second_replica: FurtherTask,
    /// How often the finding occurred in random runs, if it depends on ties and timing.
    pub(crate) odds: Option<Odds>,
    /// A change that was tested and removes the finding. Only the worst findings get one.
    pub(crate) change: Option<Advice>,
    /// Why the patch of `lint` leaves out a change that might remove the finding.
    #[serde(skip)]
    pub(crate) patch_obstacle: Option<String>,
    /// The changes that were tested and do not remove the finding.
    pub(crate) rejected: Vec<String>,
    /// Report lines with the operations that lead to the finding and how often they do, if its own
    /// text lacks them.
    #[serde(skip)]
    pub(crate) steps: Vec<String>,
}

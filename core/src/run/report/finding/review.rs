//! What a finding means to the owner of a stack file: where it is, whether it is news, and what removes it.

use serde::Serialize;

use super::Advice;
use crate::run::report::certainty::Odds;

/// What a finding means to the owner of the stack files.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct FindingReview {
    /// The service that it is about, or that its route leads to.
    pub(crate) service: Option<String>,
    /// The stack file of that service.
    pub(crate) file: Option<String>,
    /// The line of the key that it is about, or else of the service.
    pub(crate) line: Option<u32>,
    /// Whether it follows from having one replica or one node.
    pub(crate) is_obvious: bool,
    /// Whether the file most likely asks for it, as a migration does for no restart.
    pub(crate) is_intended: bool,
    /// Whether the cluster has it without these files.
    pub(crate) is_old: bool,
    /// Whether its service has one replica, and nothing in the spec speaks against a second on another node.
    #[serde(skip)]
    pub(crate) may_scale: bool,
    /// How often it happens, if that depends on chance.
    pub(crate) odds: Option<Odds>,
    /// A change that was tested and removes it. Only the three worst findings get one.
    pub(crate) change: Option<Advice>,
    /// The changes that were tested and do not.
    pub(crate) rejected: Vec<String>,
    /// The lines that tell its counterexample, with the odds, where its own text does not.
    #[serde(skip)]
    pub(crate) steps: Vec<String>,
}

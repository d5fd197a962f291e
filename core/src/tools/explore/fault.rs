//! The faults that `check` injects: each begins, lasts for a while, and is reverted.
//!
//! Left out: faults that are never reverted (`plan` shows the loss of each node), slow links and lost
//! disks. The end of a partition heals the whole network, as the step `heal` does.

use std::fmt;

use serde::Serialize;

use crate::base::time::SimTime;
use crate::run::scenario::Step;
pub use crate::run::scenario::{FaultKind as Kind, FaultTarget as Target};
use crate::state::message::{AnyOf, Message};

/// A fault that lasts for a while.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Fault"))]
pub struct TimedFault {
    /// When the fault is injected.
    pub at_ns: SimTime,
    /// When the fault is reverted.
    pub until_ns: SimTime,
    /// The kind and the target of the fault.
    #[serde(flatten)]
    pub mishap: Mishap,
}

/// A kind of fault and its target.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Mishap {
    /// The kind of fault.
    pub kind: Kind,
    /// The node, the label or the task that it affects.
    pub subject: String,
}

impl TimedFault {
    /// The steps of a scenario that inject the fault and revert it.
    pub fn steps(&self) -> impl Iterator<Item = Step> {
        let Mishap { kind, subject } = &self.mishap;
        let (begin, end) = kind.actions(subject);
        let end = end.map(|action| Step::new(self.until_ns, action));
        std::iter::once(Step::new(self.at_ns, begin)).chain(end)
    }
}

impl Mishap {
    /// The fault in words.
    pub fn message(&self) -> Message {
        self.kind.happens_to(AnyOf::names(&[&self.subject]))
    }
}

impl fmt::Display for Mishap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message().fmt(f)
    }
}

pub use crate::compat::in_tools_explore_fault::*;

//! The faults that `check` injects: each begins, lasts for a while, and is reverted.
//!
//! Left out: faults that are never reverted (`plan` shows the loss of each node), slow links and
//! lost disks. The end of a partition heals the whole network, as the step `heal` does.

use std::cmp::Ordering;
use std::fmt;

use serde::{Serialize, Serializer};

use crate::base::collections::StableSort as _;
use crate::base::time::SimTime;
use crate::run::scenario::Step;
use crate::state::message::{AnyOf, Message};

pub use crate::run::scenario::{FaultKind as Kind, FaultTarget as Target};

/// A kind of failure, as `--kind` names it. Unlike [`Kind`], it can get further variants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum FailureKind {
    /// A fault that the cases of a check inject.
    Fault(Kind),
    /// A node shuts down its engine, and starts again at once.
    Reboot,
}

impl FailureKind {
    /// Returns all kinds.
    pub fn all() -> impl Iterator<Item = Self> {
        let faults = Kind::ALL.iter().copied().map(Self::Fault);
        faults.chain([Self::Reboot])
    }

    /// Returns the words for this kind: first the one that reports use, then the other spellings.
    pub fn words(self) -> Vec<&'static str> {
        match self {
            Self::Fault(kind) => kind.words(),
            Self::Reboot => vec!["reboot"],
        }
    }

    /// Returns the word that reports use for this kind.
    pub(crate) fn word(self) -> &'static str {
        self.words()[0]
    }

    /// Finds a kind by any of its [words](Self::words).
    pub fn named(word: &str) -> Option<Self> {
        Self::all().find(|kind| kind.words().contains(&word))
    }

    /// Returns the description for the program's help.
    pub fn help(self) -> String {
        match self {
            Self::Fault(kind) => kind.help(),
            Self::Reboot => "A node reboots".to_owned(),
        }
    }

    /// Returns the kind of fault, if a [`Search`](crate::tools::explore::check::Search) can name it.
    pub const fn fault(self) -> Option<Kind> {
        match self {
            Self::Fault(kind) => Some(kind),
            Self::Reboot => None,
        }
    }
}

impl Serialize for FailureKind {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.word())
    }
}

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

/// The seed and the faults of one test. A check runs it once, or several times with different ties
/// and timing.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Case {
    /// The seed.
    pub seed: u64,
    /// The faults in order of time.
    pub faults: Vec<TimedFault>,
}

impl Case {
    pub(crate) const fn without_faults(seed: u64) -> Self {
        Self {
            seed,
            faults: Vec::new(),
        }
    }

    /// Returns the time of the first fault, or the start of the run if there is none.
    pub(crate) fn first_at(&self) -> SimTime {
        self.faults.first().map_or(SimTime::ZERO, |it| it.at_ns)
    }

    /// Orders the cases of a check. Of two with equal effects, a report shows the first. That
    /// should be the one with fewer faults, and then the one whose faults do not overlap.
    pub(crate) fn report_order(&self, other: &Self) -> Ordering {
        let rank = |case: &Self| (case.faults.len(), case.has_overlapping_faults());
        rank(self).cmp(&rank(other)).then_with(|| self.cmp(other))
    }

    /// Returns the steps of the faults in order of time, without the repairs that follow the last
    /// fault.
    pub(crate) fn unrepaired_steps(&self) -> Vec<Step> {
        let last_at = self.faults.last().map(|fault| fault.at_ns);
        let mut steps: Vec<Step> = self.faults.iter().flat_map(TimedFault::steps).collect();
        steps.retain(|step| Some(step.at) <= last_at);
        steps.order_by_key(|step| step.at);
        steps
    }

    fn has_overlapping_faults(&self) -> bool {
        matches!(&self.faults[..], [first, second, ..] if second.at_ns <= first.until_ns)
    }
}

impl TimedFault {
    /// Returns when the fault is reverted. None for the failure of a task, which needs no repair.
    pub(crate) fn repaired_at(&self) -> Option<SimTime> {
        (self.mishap.kind.target() != Target::Task).then_some(self.until_ns)
    }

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

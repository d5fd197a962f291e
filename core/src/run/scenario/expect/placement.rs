//! Claims about where the tasks of a service are, and claims that may be false for a while.

use super::{Claim, numbers};
use crate::run::scenario::Count;
use crate::state::message::{Message, expect};
use crate::state::model::TaskName;

/// A claim about how the serving tasks of a service are spread over nodes, or over the values of a label.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct PlacementClaim {
    /// The service's name.
    pub service: String,
    /// The label whose values group the nodes. Without one, each node is a group.
    pub label: Option<String>,
    /// The tasks in each group that has one or could take one.
    pub serving: Option<Count>,
    /// The number of groups that have a task.
    pub distinct: Option<Count>,
    /// A service that has a task in each of these groups.
    pub together_with: Option<String>,
    /// A service that has a task in none of them.
    pub apart_from: Option<String>,
}

/// A claim of an `always` expectation that may be false for a while.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TolerantClaim {
    /// The claim.
    pub claim: Box<Claim>,
    /// How long it may be false at a stretch.
    pub tolerance_ns: u64,
}

/// The value of `per` that stands for no label.
pub(super) const PER_NODE: &str = "node";

impl PlacementClaim {
    pub(super) fn message(&self) -> Message {
        let subject = expect::per(&self.service, self.label.as_deref().unwrap_or(PER_NODE));
        let parts = numbers([("serving", self.serving), ("distinct", self.distinct)]);
        let parts = parts
            .chain(self.together_with.as_deref().map(expect::together_with))
            .chain(self.apart_from.as_deref().map(expect::apart_from));
        expect::claim(subject, parts.collect())
    }
}

impl Claim {
    /// The same claim, which may be false for so long.
    pub(crate) fn tolerating(self, tolerance_ns: u64) -> Self {
        Self::Tolerant(TolerantClaim {
            claim: Box::new(self),
            tolerance_ns,
        })
    }

    /// The claim without its tolerance.
    pub(crate) fn strict(&self) -> &Self {
        match self {
            Self::Tolerant(it) => it.claim.strict(),
            claim => claim,
        }
    }

    /// The services that it names.
    pub(crate) fn services(&self) -> Vec<&str> {
        match self.strict() {
            Self::Service(it) => vec![&it.service],
            Self::Task(it) => vec![TaskName::parse(&it.task).service],
            Self::Placement(it) => std::iter::once(&it.service)
                .chain(&it.together_with)
                .chain(&it.apart_from)
                .map(String::as_str)
                .collect(),
            _ => Vec::new(),
        }
    }
}

//! The rules by which a run decides orders and races.

use serde::{Deserialize, Serialize};

/// How ties are broken where SwarmKit iterates over a Go map, and how races end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Ties {
    /// Nodes go by hostname and ID, branches by label value, and tasks by slot. Each race but
    /// `network-join` ends as it mostly does.
    #[default]
    ByName,
    /// The seed draws them, and every order is equally likely.
    Seeded,
    /// The seed draws them with the odds of a real swarm, which has a favourite node for as long as
    /// its leader stays.
    Realistic,
}

impl Ties {
    /// Whether the seed draws the ties.
    pub const fn is_drawn(self) -> bool {
        !matches!(self, Self::ByName)
    }

    /// Returns a rule under which the seed draws the ties: this one, or else `Seeded`.
    pub(crate) const fn drawn(self) -> Self {
        match self {
            Self::ByName => Self::Seeded,
            rule => rule,
        }
    }

    /// Returns the rule for the seeds from which odds are counted. A file with `ties: seeded` keeps
    /// its draws.
    #[must_use]
    pub const fn for_odds(self) -> Self {
        match self {
            Self::ByName => Self::Realistic,
            rule => rule,
        }
    }
}

/// The order in which the first leader of a run has learned of the nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub(crate) enum JoinOrder {
    /// The nodes joined in the order of the file, and the leader has not changed since.
    AsListed,
    /// The seed draws the order.
    Unknown,
}

//! The rules by which a run decides orders and races.

use serde::{Deserialize, Serialize};

/// How ties are broken where SwarmKit iterates over a Go map, and how races end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(
    feature = "schema",
    derive(schemars::JsonSchema),
    schemars(rename = "Ties")
)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum TieRule {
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

//! The part of a claim that each of several nodes has to meet.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::{count_parts, value_part};
use crate::run::scenario::Count;
use crate::state::message::{Message, expect};
use crate::state::model::{Availability, NodeState};

/// What should be true of each selected node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct NodeLimits {
    /// The running tasks of all services.
    pub(crate) tasks: Option<Count>,
    pub(crate) max_reserved: ReservedShares,
    pub(crate) state: Option<NodeState>,
    pub(crate) availability: Option<Availability>,
}

/// The largest shares of a node's resources that its tasks may reserve.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ReservedShares {
    /// The share of its CPUs, in whole percent, such as `80%`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(with = "Option<String>"))]
    pub(crate) cpus: Option<Percent>,
    /// The share of its memory, in whole percent.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(with = "Option<String>"))]
    pub(crate) memory: Option<Percent>,
}

/// A share in whole percent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(crate) struct Percent(pub(crate) u64);

impl Percent {
    /// Rounds up, so that the result exceeds a limit exactly if the share does.
    pub(crate) fn of(part: i64, whole: i64) -> Self {
        let part = u128::try_from(part).unwrap_or(0);
        let whole = u128::try_from(whole).unwrap_or(0).max(1);
        let percent = (part * 100).div_ceil(whole);
        Self(u64::try_from(percent).unwrap_or(u64::MAX))
    }
}

impl TryFrom<String> for Percent {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let number = text.strip_suffix('%').and_then(|it| it.trim().parse().ok());
        number.filter(|&it| it <= 100).map(Self).ok_or_else(|| {
            format!("expected a whole percentage from `0%` to `100%`, found `{text}`")
        })
    }
}

impl From<Percent> for String {
    fn from(share: Percent) -> Self {
        share.to_string()
    }
}

impl fmt::Display for Percent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}%", self.0)
    }
}

impl ReservedShares {
    /// Returns the limits for CPUs and memory with their names.
    pub(crate) const fn named(self) -> [(&'static str, Option<Percent>); 2] {
        [
            ("reserved CPUs", self.cpus),
            ("reserved memory", self.memory),
        ]
    }
}

impl NodeLimits {
    pub(super) fn parts(&self) -> Vec<Message> {
        let share_parts = self
            .max_reserved
            .named()
            .into_iter()
            .filter_map(|(what, limit)| {
                let Percent(percent) = limit?;
                Some(expect::share_at_most(what, percent))
            });

        count_parts([("tasks", self.tasks)])
            .chain(share_parts)
            .chain(value_part("state", self.state))
            .chain(value_part("availability", self.availability))
            .collect()
    }
}

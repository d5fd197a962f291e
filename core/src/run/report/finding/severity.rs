//! How bad a finding is.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::base::time::{MINUTE, SECOND};

/// A service that is without a task for less than this has a gap, not an outage.
pub(crate) const OUTAGE_MIN_NS: u64 = 5 * SECOND;

/// How bad a finding is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum FindingSeverity {
    /// A gap of less than 5 s, or a habit that may cause one.
    Low,
    /// An outage of less than a minute, failed requests, or a risk of an outage.
    Medium,
    /// A longer outage, a lost quorum, or a service that lacks tasks for good.
    High,
    /// Data is left behind, or a service stays down.
    Critical,
}

impl FindingSeverity {
    /// All severities, the lowest first.
    pub const ALL: &[Self] = &[Self::Low, Self::Medium, Self::High, Self::Critical];

    /// Its name in files and options.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Low => "low",
            Self::Medium => "medium",
            Self::High => "high",
            Self::Critical => "critical",
        }
    }

    /// That of a time without any task.
    pub(crate) const fn of_outage(down_ns: u64) -> Self {
        match down_ns {
            ..OUTAGE_MIN_NS => Self::Low,
            OUTAGE_MIN_NS..MINUTE => Self::Medium,
            MINUTE.. => Self::High,
        }
    }

    /// That of a service that lacks tasks for good.
    pub(crate) const fn of_shortfall(running: u64) -> Self {
        if running == 0 {
            Self::Critical
        } else {
            Self::High
        }
    }
}

impl fmt::Display for FindingSeverity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

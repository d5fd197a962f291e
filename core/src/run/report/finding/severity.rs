//! How bad a finding is.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::base::time::{MINUTE, SECOND};

/// Downtime below this length is only a brief gap, and has low severity.
pub(crate) const OUTAGE_MIN_NS: u64 = 5 * SECOND;

/// How bad a finding is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum FindingSeverity {
    /// Downtime of less than 5 s, or a configuration that may cause it.
    Low,
    /// An outage of less than a minute, failed requests, or a risk of an outage.
    Medium,
    /// An outage of a minute or more, a lost quorum, or a service that stays under-replicated.
    High,
    /// Data is left behind, or a service stays down.
    Critical,
}

impl FindingSeverity {
    /// All severities, the lowest first.
    pub const ALL: &[Self] = &[Self::Low, Self::Medium, Self::High, Self::Critical];

    /// Returns the name of this severity in files and options.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Low => "low",
            Self::Medium => "medium",
            Self::High => "high",
            Self::Critical => "critical",
        }
    }

    /// Returns the severity of an outage that lasts `down_ns`.
    pub(crate) const fn of_outage(down_ns: u64) -> Self {
        match down_ns {
            ..OUTAGE_MIN_NS => Self::Low,
            OUTAGE_MIN_NS..MINUTE => Self::Medium,
            MINUTE.. => Self::High,
        }
    }

    /// Returns the severity for a service that stays under-replicated with `running` tasks.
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

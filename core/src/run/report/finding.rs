//! Findings with a stable ID and a severity, by which a team decides what fails its pipeline.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::document::FileLocation;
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

/// Something that is wrong with a cluster or a change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RatedFinding {
    /// The question, the kind and the subject: `check/served/shop_db`. It has no time, number or line.
    pub id: String,
    /// How bad it is.
    pub severity: FindingSeverity,
    /// The finding in words.
    pub text: String,
    /// Whether it fails the verdict.
    pub fails: bool,
    /// Why the team accepts it, if it does.
    pub accepted: Option<String>,
    /// Where its subject is defined.
    #[serde(skip)]
    pub(crate) place: Option<FileLocation>,
}

impl RatedFinding {
    /// A finding that fails the verdict. The verdict adds its question to the ID.
    pub(crate) fn new(
        kind: &str,
        subject: &str,
        severity: FindingSeverity,
        text: impl Into<String>,
    ) -> Self {
        Self {
            id: format!("{kind}/{subject}"),
            severity,
            text: text.into(),
            fails: true,
            accepted: None,
            place: None,
        }
    }

    /// The same, failing only with `--fail-on`.
    pub(crate) fn advisory(self) -> Self {
        Self {
            fails: false,
            ..self
        }
    }

    pub(crate) fn at(self, place: Option<FileLocation>) -> Self {
        Self { place, ..self }
    }
}

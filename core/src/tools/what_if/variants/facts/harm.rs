//! How bad a fact is.

use crate::run::report::finding::{FindingKind, FindingSeverity, RatedFinding};

/// How bad a fact is. Worse harms compare as greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct FactHarm {
    pub(crate) severity: FindingSeverity,
    /// Whether the harm is still there at the end of the run.
    pub(crate) is_lasting: bool,
    pub(crate) is_loop: bool,
}

impl FactHarm {
    pub(super) const fn of(finding: &RatedFinding) -> Self {
        Self {
            severity: finding.severity,
            is_lasting: !finding.is_over && !matches!(finding.kind, FindingKind::RolledBack),
            is_loop: matches!(finding.kind, FindingKind::Loop),
        }
    }

    /// Returns a harm that is over at the end of the run.
    pub(crate) const fn passing(severity: FindingSeverity) -> Self {
        Self {
            severity,
            is_lasting: false,
            is_loop: false,
        }
    }
}

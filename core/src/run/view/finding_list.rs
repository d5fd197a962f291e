//! Lists findings one by one, for the playground, which shows each at its line of the stack file.

use std::cmp::Reverse;

use crate::base::collections::{FlatSet, StableSort as _};
use crate::run::report::finding::{FindingKind, RatedFinding};
use crate::run::report::verdict::Verdict;

/// A finding in the list of a report.
pub(crate) struct FindingListEntry<'v> {
    pub(crate) finding: &'v RatedFinding,
    pub(crate) is_minor: bool,
}

impl Verdict {
    /// Returns the findings in the order of the short report, each with whether it is minor. Of the
    /// findings that follow from a service's single replica or node, only one is kept: a failing
    /// one first, then an outage.
    pub(crate) fn finding_list(&self) -> Vec<FindingListEntry<'_>> {
        let mut obvious: Vec<_> = self
            .findings
            .iter()
            .filter(|it| it.is_single_point_of_failure())
            .collect();
        obvious.order_by_key(|it| Reverse((it.fails, it.kind == FindingKind::Outage, it.severity)));
        let mut services = FlatSet::new();
        obvious.retain(|&it| services.insert(it.service()));

        let ranked = self
            .ranked()
            .into_iter()
            .flatten()
            .map(|finding| FindingListEntry {
                finding,
                is_minor: !finding.is_notable() && !finding.needs_hung_manager,
            });
        let mut findings: Vec<_> = ranked
            .chain(obvious.into_iter().map(|finding| FindingListEntry {
                finding,
                is_minor: false,
            }))
            .collect();
        findings.order_by_key(|entry| entry.is_minor);
        findings
    }
}

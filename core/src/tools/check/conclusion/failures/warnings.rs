//! Adds to a verdict the harm of the cases that only warn.

use super::findings::worst_findings;
use crate::base::collections::FlatMap;
use crate::run::report::finding::FindingDetail;
use crate::run::report::verdict::Verdict;
use crate::state::message::finding::after;
use crate::tools::check::conclusion::chains::FindingOrigin;
use crate::tools::check::failures::check::{CaseResult, Check};
use crate::tools::check::requirements::rating;
use crate::tools::check::requirements::requirement::Cost;

/// The worst violation of a requirement by a case that only warns.
struct WarnedViolation<'r> {
    /// The index of the case.
    case: usize,
    cost: &'r Cost,
}

/// Where the warnings of a verdict come from.
#[derive(Default)]
pub(super) struct WarningOrigins {
    pub(super) findings: Vec<FindingOrigin>,
    /// The index of the worst case for each violated requirement, by the requirement's index.
    pub(super) cases: FlatMap<usize, usize>,
}

/// Returns the worst violation of each requirement, by the requirement's index.
fn worst_violations(results: &[CaseResult]) -> FlatMap<usize, WarnedViolation<'_>> {
    let mut worst = FlatMap::<usize, WarnedViolation<'_>>::new();
    for (case, result) in results.iter().enumerate() {
        for (requirement, cost) in &result.warned {
            let known = worst.get(requirement);
            if known.is_none_or(|it| it.cost.size < cost.size) {
                worst.insert(*requirement, WarnedViolation { case, cost });
            }
        }
    }
    worst
}

/// Adds a warning for each finding that would fail the check if its case could. The verdict must
/// have the findings of the other cases. These keep their rating, so that accepted findings and
/// gates hold.
pub(super) fn add(verdict: &mut Verdict, check: &Check, results: &[CaseResult]) -> WarningOrigins {
    let violations = worst_violations(results);
    let violated: Vec<_> = violations
        .iter()
        .map(|(&index, worst)| (&check.requirements[index], worst.cost.clone()))
        .collect();
    let origins = worst_findings(check, results, check.failing_cases().len()..results.len());
    let reported: Vec<_> = origins.iter().map(|it| &it.reported).collect();

    let mut added = WarningOrigins::default();
    let findings = rating::rate_findings(&[], &reported, &violated);
    for mut finding in findings.into_iter().filter(|it| it.fails) {
        let origin = origins
            .iter()
            .find(|it| it.reported.message == finding.message);
        let violation = violations.iter().find(|&(&index, _)| {
            check.requirements[index]
                .requirement
                .is_reported_as(&finding)
        });

        if finding.has_detail(&FindingDetail::BareViolation)
            && let Some((_, worst)) = violation
        {
            let failure = check.cases[worst.case].faults[0].mishap.message();
            finding.message = after(finding.message, failure);
            finding.text = finding.message.to_string().replace('\n', " / ");
            finding.detail = None;
        }
        finding.needs_reboot = true;
        finding.only_warns = true;
        finding.fails = false;

        if verdict.add_if_new(finding) {
            added.findings.extend(origin.cloned());
            if let Some((&requirement, worst)) = violation {
                added.cases.insert(requirement, worst.case);
            }
        }
    }
    added
}

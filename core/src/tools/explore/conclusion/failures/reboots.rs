//! Adds to the findings of a check the harm that only a reboot does.

use super::findings::Findings;
use crate::base::collections::FlatMap;
use crate::run::report::finding::causes::explain_findings;
use crate::run::report::finding::{FindingDetail, RatedFinding, SwarmFinding};
use crate::run::report::verdict::Verdict;
use crate::run::scenario::ParsedScenario;
use crate::state::message::finding::after;
use crate::tools::explore::conclusion::chains::{self, FindingOrigin};
use crate::tools::explore::failures::check::Check;
use crate::tools::explore::failures::reboots::{RebootResult, RebootRule};
use crate::tools::explore::requirements::coverage::SearchEvidence;
use crate::tools::explore::requirements::rating;
use crate::tools::explore::requirements::requirement::Cost;

/// A finding of the verdict that comes from a reboot.
#[derive(Clone, Debug)]
pub(crate) struct RebootFinding {
    id: String,
    /// The index of the reboot that shows it.
    reboot: usize,
    /// The index of the requirement that it violates.
    pub(crate) requirement: Option<usize>,
}

/// The worst violation of a requirement by a reboot.
struct RebootViolation<'r> {
    reboot: usize,
    cost: &'r Cost,
}

/// Returns the worst violation of each requirement, by the requirement's index.
fn worst_violations(results: &[RebootResult]) -> FlatMap<usize, RebootViolation<'_>> {
    let mut worst = FlatMap::<usize, RebootViolation<'_>>::new();
    for (reboot, result) in results.iter().enumerate() {
        for (requirement, cost) in &result.broken {
            if worst
                .get(requirement)
                .is_none_or(|it| it.cost.size < cost.size)
            {
                worst.insert(*requirement, RebootViolation { reboot, cost });
            }
        }
    }
    worst
}

/// Adds the findings of the reboots to a verdict that has those of the cases, and returns them.
///
/// A finding of the cases keeps its rating, so that accepted findings and gates hold. Only if the
/// user has asked for reboots can one take its place, or break a requirement in `evidence`.
pub(super) fn rate(
    verdict: &mut Verdict,
    evidence: &mut [SearchEvidence],
    check: &Check,
    results: &[RebootResult],
) -> Vec<RebootFinding> {
    let can_fail = check.reboots == RebootRule::Fail;
    let violations = worst_violations(results);
    if can_fail {
        for &requirement in violations.keys() {
            evidence[requirement] = SearchEvidence::Broken;
        }
    }

    let runs: Vec<&[SwarmFinding]> = results.iter().map(|it| &it.findings[..]).collect();
    let origins = FindingOrigin::worst_of(&runs, &|_, _| (), &|run, observed| {
        after(observed, results[run].reboot.message())
    });
    let reported: Vec<&SwarmFinding> = origins.iter().map(|it| &it.reported).collect();
    let violated: Vec<_> = violations
        .iter()
        .map(|(&index, worst)| (&check.requirements[index], worst.cost.clone()))
        .collect();

    let mut added = Vec::new();
    for mut finding in rating::rate_findings(&[], &reported, &violated) {
        let mut violated = violations.keys().copied();
        let requirement =
            violated.find(|&it| check.requirements[it].requirement.is_reported_as(&finding));
        let origin = origins
            .iter()
            .find(|it| it.reported.message == finding.message);
        let reboot = match (origin, requirement) {
            _ if !finding.fails => continue,
            (Some(origin), _) => origin.run,
            (None, Some(requirement)) => violations[&requirement].reboot,
            (None, None) => continue,
        };

        if finding.has_detail(&FindingDetail::BareViolation) {
            finding.message = after(finding.message, results[reboot].reboot.message());
            finding.text = finding.message.to_string().replace('\n', " / ");
            finding.detail = None;
        }
        finding.needs_reboot = true;
        finding.only_warns = !can_fail;
        finding.fails = can_fail;
        if let Some(id) = verdict.add_if_new_or_failing_worse(finding) {
            added.push(RebootFinding {
                id,
                reboot,
                requirement,
            });
        }
    }
    added
}

impl Findings {
    /// Gives the findings that come from reboots their chains of causes.
    pub(super) fn explain_reboots(&mut self) {
        for RebootFinding { id, reboot, .. } in &self.found_by_reboots {
            let mut findings = self.verdict.findings.iter_mut();
            if let Some(finding) = findings.find(|it| it.id == *id) {
                let run = self.check.traced_reboot(&self.reboots[*reboot].reboot);
                explain_findings(&run, std::slice::from_mut(finding));
                chains::note_failed_requests(finding, &run);
            }
        }
    }

    /// Returns a scenario that repeats a reboot, with a requirement as its only expectation.
    pub(super) fn kept_reboot(&self, reboot: usize, requirement: Option<usize>) -> ParsedScenario {
        let mut scenario = self
            .check
            .scenario_with_reboot(&self.reboots[reboot].reboot);
        let monitored = requirement.map(|index| &self.check.requirements[index]);
        scenario.description =
            monitored.map(|it| format!("What this breaks: {}", it.requirement.title()).into());
        scenario.expectations = Vec::from_iter(monitored.and_then(|it| it.expectation.clone()));
        scenario
    }

    /// Returns a scenario that repeats a finding, if that comes from a reboot.
    pub(super) fn reboot_reproducing(&self, finding: &RatedFinding) -> Option<ParsedScenario> {
        let origin = self
            .found_by_reboots
            .iter()
            .find(|it| it.id == finding.id)?;
        Some(self.kept_reboot(origin.reboot, origin.requirement))
    }

    /// Returns a scenario in which a reboot breaks the requirement with this index, if the verdict
    /// reports that.
    pub(crate) fn reboot_breaking(&self, requirement: usize) -> Option<ParsedScenario> {
        let mut origins = self.found_by_reboots.iter();
        let origin = origins.find(|it| it.requirement == Some(requirement))?;
        Some(self.kept_reboot(origin.reboot, origin.requirement))
    }
}

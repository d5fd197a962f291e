//! What a finding means for the owner of a stack. That orders the answer and the things to do.

use crate::base::collections::StableSort as _;
use crate::run::report::finding::{FindingDetail, FindingKind, FindingSeverity, RatedFinding};
use crate::run::report::verdict::Verdict;
use crate::run::report::verdict::ranking::WORST_COUNT;
use crate::swarm::kept_data::FurtherTask;
use crate::tools::check::conclusion::report::is_unfinished_update;
use crate::tools::check::conclusion::table::{ServiceHarm, ServiceTable};

/// What a finding means for the owner, the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum FindingImpact {
    BreaksExpectation,
    NeverStarts,
    LacksTasks,
    LosesData,
    SharesData,
    StaysDown,
    LosesTasks,
    DownInRelease,
    BrokenRoute,
    UpdateStops,
    WaitsForRepair,
    Heals,
    NeedsHungManager,
    LosesQuorum,
    KeepsBadRelease,
    LosesRequests,
    RunsTwice,
    NeedsSlowNode,
    /// The finding is none of the above. It matters only if it fails or is a mistake.
    Other,
}

impl FindingImpact {
    pub(super) fn of(finding: &RatedFinding, table: Option<&ServiceTable>) -> Self {
        use FindingKind as Kind;

        let row = table
            .zip(finding.service())
            .and_then(|(it, name)| it.row(name));
        let has_no_task = finding.severity == FindingSeverity::Critical;
        match finding.kind {
            _ if finding.is_intended() => Self::Other,
            _ if finding.needs_hung_manager => Self::NeedsHungManager,
            _ if finding.needs_slow_node => Self::NeedsSlowNode,
            Kind::Expected => Self::BreaksExpectation,
            // The run may only have been stopped at its budget.
            _ if finding.has_detail(&FindingDetail::BareViolation) => Self::Other,

            Kind::NoNode | Kind::Exits => Self::NeverStarts,
            kind if kind.is_shortage() => match (finding.needs_no_failure, has_no_task) {
                (true, true) => Self::NeverStarts,
                (true, false) => Self::LacksTasks,
                (false, true) => Self::StaysDown,
                (false, false) => Self::LosesTasks,
            },
            Kind::NeverRestarts | Kind::EndsIfUnhealthy => {
                if row.is_none_or(|it| it.tasks == "1") {
                    Self::StaysDown
                } else {
                    Self::LosesTasks
                }
            }
            Kind::Route | Kind::NeedsManager => Self::BrokenRoute,

            Kind::DataLeftBehind | Kind::HostData | Kind::NoVolume => Self::LosesData,
            Kind::LocalVolume if finding.is_mistake() => Self::LosesData,
            Kind::SharedData => Self::SharesData,
            Kind::TwoWriters if finding.is_mistake() => Self::SharesData,
            // Without a length, the finding comes from the update order, and not from a failure.
            Kind::TwoWriters if finding.lasting_ns == 0 && row.is_some_and(|it| it.is_database) => {
                Self::SharesData
            }

            Kind::UpdateStuck | Kind::UpdatePaused | Kind::RolledBack => Self::UpdateStops,
            // An outage without a length has tasks that run, but were never available.
            Kind::Outage if finding.needs_no_failure && finding.lasting_ns == 0 => {
                Self::NeverStarts
            }
            Kind::Outage if row.is_some_and(|it| it.has(ServiceHarm::DownUntilRepair)) => {
                Self::WaitsForRepair
            }
            Kind::Outage => Self::Heals,
            Kind::BadRelease if has_no_task => Self::DownInRelease,
            Kind::BadRelease => Self::KeepsBadRelease,
            Kind::Quorum => Self::LosesQuorum,
            Kind::Requests => Self::LosesRequests,
            Kind::RunsTwice | Kind::TwoWriters => Self::RunsTwice,
            _ => Self::Other,
        }
    }
}

/// Returns the position in the table of the service that a finding is about.
pub(super) fn row_number(finding: &RatedFinding, table: Option<&ServiceTable>) -> Option<usize> {
    let mut rows = table?.rows.iter();
    rows.position(|row| Some(row.service.as_str()) == finding.service())
}

/// Whether a report has to list a finding, however many others there are.
pub(super) fn is_serious(finding: &RatedFinding) -> bool {
    let is_unwanted_end = finding.needs_reboot && !finding.is_intended();
    finding.is_always_listed() || finding.is_mistake() || is_unwanted_end
}

/// Returns the findings for which a check looks for fixes, the worst first. These are the serious
/// ones, and smaller risks if there is little else to do.
pub(crate) fn findings_to_fix<'v>(
    verdict: &'v Verdict,
    table: Option<&ServiceTable>,
) -> Vec<&'v RatedFinding> {
    let mut findings = Vec::new();
    for (rank, group) in verdict.ranked().into_iter().enumerate() {
        if group.iter().any(|it| is_serious(it)) {
            findings.extend(group);
        } else if rank < WORST_COUNT && group[0].is_notable() {
            findings.push(group[0]);
        }
    }

    findings.extend(verdict.findings.iter().filter(|finding| {
        finding.kind == FindingKind::Outage
            && finding.is_single_point_of_failure()
            && finding.accepted.is_none()
            && finding.second_replica() == FurtherTask::Harmless
    }));

    // A service that is to restart always must not keep a limit that ends it all the same.
    let staying_down: Vec<Option<&str>> = findings
        .iter()
        .filter(|finding| finding.risks_staying_down())
        .map(|finding| finding.service())
        .collect();
    for finding in &verdict.findings {
        if finding.kind == FindingKind::NoRestartWindow
            && staying_down.contains(&finding.service())
            && !findings.contains(&finding)
        {
            findings.push(finding);
        }
    }

    // If only expectations count, the fix of an update must not get in the way of theirs.
    if verdict.rule.only_expected && findings.iter().any(|it| it.kind == FindingKind::Expected) {
        findings.retain(|finding| !is_unfinished_update(finding));
    }

    // Nothing helps against a slow worker.
    findings.retain(|finding| {
        let has_remedy = !finding.needs_slow_node || finding.needs_hung_manager;
        has_remedy && !finding.is_intended() && !finding.is_only_from_lint
    });
    findings.order_by_key(|finding| {
        (
            FindingImpact::of(finding, table),
            row_number(finding, table),
        )
    });
    findings
}

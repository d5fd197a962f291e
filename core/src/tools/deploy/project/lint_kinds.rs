//! The kinds of findings that `lint` reports, which a check and `.swarmlab.yaml` refer to as well.

use crate::run::report::finding::FindingKind;
use crate::run::report::verdict::failing::MISTAKES;

/// The kinds that only warn. All others are about a cluster or a failure, and so belong to other
/// commands.
pub(in crate::tools::deploy) const WARNINGS: [FindingKind; 20] = {
    use FindingKind as Kind;
    [
        Kind::UpdateGap,
        Kind::UpdateStopsAll,
        Kind::NoHealthCheck,
        Kind::LateHealthCheck,
        Kind::EndsIfUnhealthy,
        Kind::EndsWithEngine,
        Kind::NoRestartWindow,
        Kind::BindMount,
        Kind::PortDropped,
        Kind::OpenPort,
        Kind::IgnoredKey,
        Kind::RouteRisk,
        Kind::ImageRisk,
        Kind::TwoInSlot,
        Kind::DependsOn,
        Kind::LargeMachine,
        Kind::OneTask,
        Kind::Conflict,
        Kind::NotChecked,
        Kind::UnusedIgnore,
    ]
};

/// Returns the kinds of findings that `lint` reports, the mistakes first.
pub fn reported_kinds() -> impl Iterator<Item = FindingKind> {
    MISTAKES.into_iter().chain(WARNINGS)
}

/// Returns the keys of a service whose values decide whether it has a kind of finding.
pub(in crate::tools::deploy) const fn deciding_keys(kind: FindingKind) -> &'static [&'static str] {
    use FindingKind as Kind;

    match kind {
        Kind::Short | Kind::NoNode | Kind::UpdateStuck | Kind::NeedsManager => {
            &["placement", "reservations"]
        }
        Kind::Loop | Kind::RestartsUsedUp => {
            &["command", "entrypoint", "environment", "healthcheck"]
        }
        Kind::Exits => &["command", "entrypoint"],
        Kind::Route => &["labels", "networks"],
        _ => &[],
    }
}

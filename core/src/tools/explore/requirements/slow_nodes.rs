//! Harm that needs a healthy node to be marked down after an election.
//!
//! When the leader of three managers is lost, that happens to about one worker in a hundred,
//! wherever its tasks are. Any service with two replicas can then go down, and a gate would fail
//! for nearly every stack. So such harm breaks no built-in requirement, and is a warning with its
//! odds. The user's own expectations are judged as in any other run.

use super::requirement::Requirement;
use crate::run::report::finding::{FindingKind, SwarmFinding};
use crate::run::simulation::Simulation;

/// The kinds of requirements that are lifted. Lost data is too grave for that, and a client belongs
/// to no service.
const WAIVED: [fn(String) -> Requirement; 4] = [
    |service| Requirement::Served { service },
    |service| Requirement::Alone { service },
    |service| Requirement::Recovers { service },
    |service| Requirement::Updated { service },
];

/// Whether a requirement does not count in a run, because its service has lost a task on a healthy
/// node.
pub(crate) fn exempts_requirement(requirement: &Requirement, run: &Simulation) -> bool {
    let service = requirement.subject();
    run.swarm().kernel.incidents.has_slow_node(service)
        && WAIVED
            .iter()
            .any(|requirement_for| requirement_for(service.to_owned()) == *requirement)
}

/// Returns the word in the ID of the requirement that a finding of this kind would break, if
/// [`exempts_requirement`] can lift that.
pub(crate) fn requirement_word(kind: FindingKind) -> Option<&'static str> {
    WAIVED
        .iter()
        .map(|requirement_for| requirement_for(String::new()))
        .find(|requirement| requirement.finding_kinds().contains(&kind))
        .map(|requirement| requirement.id_word())
}

/// Marks the findings of a run whose requirements are lifted in it.
pub(crate) fn marked(mut findings: Vec<SwarmFinding>, run: &Simulation) -> Vec<SwarmFinding> {
    let incidents = &run.swarm().kernel.incidents;
    for finding in &mut findings {
        finding.needs_slow_node = incidents.has_slow_node(&finding.subject.name)
            && requirement_word(finding.kind).is_some();

        // The advice for these two kinds guards against a node that has failed, and the slow node
        // has not failed.
        if finding.needs_slow_node
            && matches!(finding.kind, FindingKind::Outage | FindingKind::RunsTwice)
        {
            finding.remedy = None;
        }
    }
    findings
}

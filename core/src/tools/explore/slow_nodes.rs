//! Harm that needs a healthy node to be marked down after an election.
//!
//! When the leader of three managers is lost, that happens to about one worker in a hundred, wherever its tasks are. Any
//! service with two replicas can then go down, and a gate would fail for nearly every stack. So such harm breaks no built-in
//! requirement, and is a warning with its odds. The user's own expectations are judged as in any other run.

use super::chains::FindingOrigin;
use super::requirement::Requirement;
use crate::base::collections::FlatSet;
use crate::run::report::finding::{FindingKind, SwarmFinding};
use crate::run::report::verdict::{Odds, Verdict};
use crate::run::simulation::Simulation;

/// The number of random runs that measure the odds, for a small and for a large cluster.
const ODDS_RUN_COUNTS: [usize; 2] = [100, 10];

/// The kinds of requirements that are lifted. Lost data is too grave for that, and a client belongs to no service.
const WAIVED: [fn(String) -> Requirement; 4] = [
    |service| Requirement::Served { service },
    |service| Requirement::Alone { service },
    |service| Requirement::Recovers { service },
    |service| Requirement::Updated { service },
];

/// Whether a requirement does not count in a run, because its service has lost a task on a healthy node.
pub(super) fn waives(requirement: &Requirement, run: &Simulation) -> bool {
    let service = requirement.subject();
    run.swarm().kernel.incidents.has_slow_node(service)
        && WAIVED
            .iter()
            .any(|it| it(service.to_owned()) == *requirement)
}

/// Returns the word in the ID of the requirement that a finding of this kind would break, if [`waives`] can lift that.
pub(super) fn requirement_word(kind: FindingKind) -> Option<&'static str> {
    let mut all = WAIVED.iter().map(|it| it(String::new()).kinds());
    all.find(|(_, kinds)| kinds.contains(&kind)).map(|it| it.0)
}

/// Marks the findings of a run whose requirements are lifted in it.
pub(super) fn marked(mut findings: Vec<SwarmFinding>, run: &Simulation) -> Vec<SwarmFinding> {
    let incidents = &run.swarm().kernel.incidents;
    for finding in &mut findings {
        finding.needs_slow_node = incidents.has_slow_node(&finding.subject.name)
            && requirement_word(finding.kind).is_some();
        // The advice against these guards against a node that has failed, and the slow node has not.
        if finding.needs_slow_node
            && matches!(finding.kind, FindingKind::Outage | FindingKind::RunsTwice)
        {
            finding.remedy = None;
        }
    }
    findings
}

/// Takes a finding and a number of seeds. Repeats the operations and failures of its run with each seed, and
/// returns the findings of each repetition.
type RandomRuns<'r> = &'r mut dyn FnMut(&FindingOrigin, usize) -> Vec<Vec<SwarmFinding>>;

/// Measures how often the marked findings of a verdict occur in random runs.
pub(super) fn note_odds(
    verdict: &mut Verdict,
    origins: &[FindingOrigin],
    is_large: bool,
    repeat: RandomRuns<'_>,
) {
    let runs = ODDS_RUN_COUNTS[usize::from(is_large)];
    let marked = || origins.iter().filter(|it| it.reported.needs_slow_node);
    let mut repeated = FlatSet::new();
    for first in marked().filter(|it| repeated.insert(it.run)) {
        let all = repeat(first, runs);
        for origin in marked().filter(|it| it.run == first.run) {
            let has_it =
                |seen: &&Vec<SwarmFinding>| seen.iter().any(|it| it.is_like(&origin.reported));
            let broken = all.iter().filter(has_it).count();
            for review in verdict.reviews(&|it| it.message == origin.reported.message) {
                review.odds = Some(Odds { broken, runs });
            }
        }
    }
}

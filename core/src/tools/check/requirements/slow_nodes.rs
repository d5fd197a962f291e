//! Harm that needs a healthy node to be marked down, because it has reached the leader too late.
//!
//! When the leader of three managers is lost, that happens to about one worker in a hundred,
//! wherever its tasks are. When the only manager hangs, it can happen to all nodes. Any service
//! with two replicas can then go down, and a gate would fail for nearly every stack. So such harm
//! breaks no built-in requirement, and is a warning. Lost data still fails, and the user's own
//! expectations are judged as in any other run.

use super::fault::{Kind, TimedFault};
use super::requirement::Requirement;
use crate::run::report::finding::{FindingKind, SwarmFinding};
use crate::run::simulation::Simulation;
use crate::state::message::finding::more_managers;
use crate::state::model::NodeRole;

/// The kinds of requirements that are lifted.
const WAIVED: [fn(String) -> Requirement; 5] = [
    |service| Requirement::Served { service },
    |service| Requirement::Alone { service },
    |service| Requirement::Recovers { service },
    |service| Requirement::Updated { service },
    |client| Requirement::Answered { client },
];

/// The healthy nodes that may have been marked down in a run.
#[derive(Clone, Copy)]
pub(crate) struct SlowNodes<'r> {
    run: &'r Simulation,
    has_hung_manager: bool,
}

impl<'r> SlowNodes<'r> {
    /// `faults` are those that the search has injected into `run`. A hang in the scenario's own
    /// steps does not count, because it would lift the requirements of every run.
    pub(crate) fn of<'f>(
        run: &'r Simulation,
        faults: impl IntoIterator<Item = &'f TimedFault>,
    ) -> Self {
        let has_hung_manager = faults.into_iter().any(|fault| {
            fault.mishap.kind == Kind::Freeze && is_only_manager(run, &fault.mishap.subject)
        });
        Self {
            run,
            has_hung_manager,
        }
    }

    /// Whether the run concerns the service or the client with this name. Only a hung manager
    /// concerns a client, since that belongs to no service.
    fn concern(self, subject: &str) -> bool {
        self.has_hung_manager || self.run.swarm().kernel.incidents.has_slow_node(subject)
    }

    /// Whether a requirement does not count in the run.
    pub(crate) fn exempt(self, requirement: &Requirement) -> bool {
        let subject = requirement.subject();
        self.concern(subject)
            && WAIVED
                .iter()
                .any(|requirement_for| requirement_for(subject.to_owned()) == *requirement)
    }

    /// Marks the findings of the run whose requirements are lifted in it.
    pub(crate) fn marked(self, mut findings: Vec<SwarmFinding>) -> Vec<SwarmFinding> {
        for finding in &mut findings {
            if !self.concern(&finding.subject.name) || requirement_word(finding.kind).is_none() {
                continue;
            }

            finding.needs_slow_node = true;
            finding.needs_hung_manager = self.has_hung_manager;
            if self.has_hung_manager {
                finding.remedy = Some(more_managers());
            } else if matches!(finding.kind, FindingKind::Outage | FindingKind::RunsTwice) {
                // The advice for these two kinds guards against a node that has failed, and the
                // slow node has not failed.
                finding.remedy = None;
            }
        }
        findings
    }
}

fn is_only_manager(run: &Simulation, hostname: &str) -> bool {
    let nodes = run.swarm().kernel.store.nodes();
    let managers = nodes.filter(|node| node.role == NodeRole::Manager);
    managers.map(|node| node.hostname()).eq([hostname])
}

/// Returns the word in the ID of the requirement that a finding of this kind would break, if
/// [`SlowNodes::exempt`] can lift that.
pub(crate) fn requirement_word(kind: FindingKind) -> Option<&'static str> {
    WAIVED
        .iter()
        .map(|requirement_for| requirement_for(String::new()))
        .find(|requirement| requirement.finding_kinds().contains(&kind))
        .map(|requirement| requirement.id_word())
}

//! The changes that may remove a finding, for a command that tests them by editing the stack files
//! themselves.

use super::probe::ServiceProbe;
use super::{RemedyChange, RemedyNeed, TrialCluster};
use crate::run::report::finding::{Advice, RatedFinding};
use crate::run::simulation::Simulation;
use crate::state::model::{SpecEdit, SpecRepair};
use crate::swarm::restart_risk::RestartRisk;

/// A change of stack files that has not been tested yet.
pub(crate) struct ProposedFix {
    pub(crate) advice: Advice,
    /// Whether the proposal replaces, moves or removes a task that may run now.
    pub(crate) stops_tasks: bool,
    pub(crate) edits_mount: bool,
    pub(crate) restart_risks: Vec<RestartRisk>,
}

impl TrialCluster<'_> {
    /// Returns the changes of stack files that may remove a finding, the smallest first. Leaves out
    /// those that would write a hidden value into a file.
    pub(crate) fn proposals(&self, finding: &RatedFinding) -> Vec<ProposedFix> {
        self.candidates(&RemedyNeed::of(finding))
            .iter()
            .filter(|&change| change.masked(self.swarm()) == *change)
            .map(|change| self.proposal(change))
            .collect()
    }

    fn proposal(&self, change: &RemedyChange) -> ProposedFix {
        let mut advice = self.describe(change);
        if !self.risks_of_command(change).is_empty() {
            advice.command = None;
        }
        advice.edits = self.input.stack_edits(change, change);

        let service = change.service().unwrap_or_default();
        if self.replaces_tasks(change) {
            advice
                .costs
                .insert(0, format!("deploying it restarts {service}"));
        } else if self.excludes_nodes(change) {
            advice.costs.push(format!(
                "deploying it restarts the tasks of {service} on other nodes"
            ));
        }

        let edits_mount = change
            .spec_edits()
            .iter()
            .any(|(_, edit)| matches!(edit, SpecEdit::Repair(SpecRepair::Remount { .. })));
        ProposedFix {
            advice,
            stops_tasks: self.stops_tasks(change),
            edits_mount,
            restart_risks: self.risks_of_deploying(change),
        }
    }
}

/// Whether an update of a service and each drain of its nodes come to an end.
pub(crate) fn updates_and_drains(settled: &Simulation, service: &str) -> bool {
    ServiceProbe::run(settled, service).ends
}

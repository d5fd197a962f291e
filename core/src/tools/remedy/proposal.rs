//! The changes that may remove a finding, for a command that tests them by editing the stack files
//! themselves.

use super::database_signs::may_be_unsaved_database;
use super::probe::ServiceProbe;
use super::{RemedyChange, RemedyNeed, RestartRisk, TrialCluster};
use crate::run::report::finding::{Advice, RatedFinding};
use crate::run::simulation::Simulation;
use crate::state::model::{SpecEdit, SpecRepair};

/// A change of stack files that has not been tested yet.
pub(crate) struct ProposedFix {
    pub(crate) advice: Advice,
    /// Whether the proposal replaces, moves or removes a task that may run now.
    pub(crate) stops_tasks: bool,
    pub(crate) edits_mount: bool,
    pub(crate) restart_risks: Vec<RestartRisk>,
}

impl ProposedFix {
    /// Notes a further way in which the fix may harm its service by stopping a task.
    pub(crate) fn add_risk(&mut self, risk: RestartRisk, service: &str) {
        self.advice.costs.push(risk.warning(service));
        self.restart_risks.push(risk);
    }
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
        let mut fix = ProposedFix {
            advice,
            stops_tasks: self.stops_tasks(change),
            edits_mount,
            restart_risks: self.restart_risks(change),
        };

        if fix.stops_tasks
            && fix.restart_risks.is_empty()
            && self.running(service).is_some_and(may_be_unsaved_database)
        {
            fix.add_risk(RestartRisk::PossibleDatabase, service);
        }
        fix
    }
}

/// Whether an update of a service and each drain of its nodes come to an end.
pub(crate) fn updates_and_drains(settled: &Simulation, service: &str) -> bool {
    ServiceProbe::run(settled, service).ends
}

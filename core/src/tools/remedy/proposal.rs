//! The changes that may remove a finding, for a command that tests them by editing the stack files themselves.

use super::probe::ServiceProbe;
use super::{RemedyNeed, TrialCluster};
use crate::run::report::finding::{Advice, RatedFinding};
use crate::run::simulation::Simulation;

impl TrialCluster<'_> {
    /// Returns the changes of stack files that may remove a finding, the smallest first. Leaves out those that would
    /// write a hidden value into a file.
    pub(crate) fn proposals(&self, finding: &RatedFinding) -> Vec<Advice> {
        let changes = self.candidates(&RemedyNeed::of(finding)).into_iter();
        let changes = changes.filter(|it| it.masked(self.swarm()) == *it);
        let advice = changes.map(|it| Advice {
            edits: self.input.stack_edits(&it, &it),
            ..it.advice(self.swarm())
        });
        advice.collect()
    }
}

/// Whether an update of a service and each drain of its nodes come to an end.
pub(crate) fn updates_and_drains(settled: &Simulation, service: &str) -> bool {
    ServiceProbe::of(settled, service).ends
}

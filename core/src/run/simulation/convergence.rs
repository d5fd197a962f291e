//! Watches for the moment at which all services have converged.

use super::Simulation;
use crate::base::ids::ServiceId;
use crate::state::model::Service;
use crate::swarm::ServiceStatus;

/// Says whether all services have converged, cheaply enough to be asked after each event.
#[derive(Debug, Default)]
pub(crate) struct ConvergenceWatch {
    /// A service that had not converged, and the number of commits at that time.
    behind: Option<(ServiceId, u64)>,
}

impl ConvergenceWatch {
    pub(crate) fn has_converged(&mut self, simulation: &Simulation) -> bool {
        let (swarm, is_settled) = (simulation.swarm(), simulation.is_settled());
        let commit_count = swarm.commit_count();
        if !is_settled && self.behind.is_some_and(|(_, seen)| seen == commit_count) {
            return false;
        }
        let is_behind = |service: &Service| {
            let status = ServiceStatus::of(swarm, service);
            !status.is_converged() || status.is_in_flux && !is_settled
        };
        let store = &swarm.kernel.store;
        let last = self.behind.and_then(|(id, _)| store.service(id));
        let behind = last
            .into_iter()
            .chain(store.services())
            .find(|it| is_behind(it));
        self.behind = behind.map(|service| (service.id, commit_count));
        self.behind.is_none()
    }
}

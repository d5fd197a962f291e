//! Watches for the moment at which all services have converged.

use super::Simulation;
use crate::base::ids::ServiceId;
use crate::state::model::Service;
use crate::swarm::ServiceStatus;

/// Says whether all services have converged, cheaply enough to be asked after each event.
#[derive(Debug, Default)]
pub(crate) struct ConvergenceWatch {
    /// A service that had not converged at the last check.
    unconverged: Option<ServiceId>,
    /// The number of commits at the last check.
    commit_count: u64,
}

impl ConvergenceWatch {
    pub(crate) fn has_converged(&mut self, simulation: &Simulation) -> bool {
        let swarm = simulation.swarm();
        let is_settled = simulation.is_settled();
        let commit_count = swarm.commit_count();
        if !is_settled && self.unconverged.is_some() && self.commit_count == commit_count {
            return false;
        }

        let is_unconverged = |service: &Service| {
            let status = ServiceStatus::of(swarm, service);
            !status.is_converged() || (status.is_in_flux && !is_settled)
        };
        let store = &swarm.kernel.store;

        // The service of the last check comes first, which usually saves looking at the others.
        let previous = self.unconverged.and_then(|id| store.service(id));
        self.unconverged = previous
            .into_iter()
            .chain(store.services())
            .find(|service| is_unconverged(service))
            .map(|service| service.id);
        self.commit_count = commit_count;
        self.unconverged.is_none()
    }
}

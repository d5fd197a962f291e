//! Chooses the swarm in which a command runs, if there are several.

use super::Stage;
use crate::run::simulation::machines::Machine;

impl Stage {
    /// Enters the swarm of a machine; for one outside of any swarm, the one that reports follow.
    pub(in crate::run::simulation) fn enter_swarm_of(&mut self, machine: Machine) {
        match self.machines.node(machine) {
            Some(node) => self.swarm.enter_home(node),
            None => self.swarm.enter_followed(),
        }
    }

    /// Lets the commands in every swarm go on after an event, and returns to the followed one.
    #[inline(never)]
    pub(super) fn settle_planes(&mut self) {
        for plane in self.swarm.plane_ids() {
            self.swarm.enter(plane);
            self.swarm.settle();
            self.poll_pending_calls();
            let (services, concerns_all) = self.swarm.kernel.changed.take_services();
            self.wake_terminals(services, concerns_all);
        }
        self.swarm.reconcile_planes();
        self.expectations.invalidate_store();
    }
}

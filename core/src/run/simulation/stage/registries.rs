//! The events that stop and start registries.

use super::Stage;
use crate::state::engine::RegistrySelector;
use crate::state::message::fault;

impl Stage {
    pub(super) fn stop_registries(&mut self, registries: &RegistrySelector) {
        if !self.swarm.kernel.images.stop_registries(registries) {
            return self.note_idle_fault(fault::registry_stopped_already(&registries.to_string()));
        }
        self.note_fault(match registries {
            RegistrySelector::All => fault::registries_stopped(),
            RegistrySelector::Host(host) => fault::registry_stopped(host),
        });
    }

    pub(super) fn start_registries(&mut self, registries: &RegistrySelector) {
        if !self.swarm.kernel.images.start_registries(registries) {
            return self.note_idle_fault(fault::registry_not_stopped(&registries.to_string()));
        }
        self.note_fault(match registries {
            RegistrySelector::All => fault::registries_started(),
            RegistrySelector::Host(host) => fault::registry_started(host),
        });
    }
}

//! The registries that run on the machines of the swarm, as services or in standalone containers.
//! Such a registry is away while none of its containers serves.
//!
//! Not modelled: that a task on another node lacks the images that were pushed to its predecessor,
//! that a standalone container answers only on its own machine, and one on the network `host`.

use super::{Swarm, TaskObstacle};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::{ServiceId, TaskId};
use crate::state::engine::image_name;
use crate::state::model::TaskSpec;
use crate::state::store::{Change, Commit};

/// The name of the image that marks a service or a container as a registry.
const REGISTRY_IMAGE: &str = "registry";

/// The ports that registries have published. A port stays listed after its registry is removed,
/// because connections to it are then refused too.
#[derive(Clone, Debug, Default)]
pub(super) struct OwnRegistries {
    services: FlatMap<u32, ServiceId>,
    /// The standalone containers, by their port and hostname.
    containers: FlatMap<(u32, String), TaskId>,
}

fn is_registry(spec: &TaskSpec) -> bool {
    image_name(&spec.container.image) == REGISTRY_IMAGE
}

impl OwnRegistries {
    pub(super) fn note_commit(&mut self, commit: &Commit) {
        for change in &commit.changes {
            if let Change::Service(delta) = change
                && let Some(service) = delta.present()
                && let Some(endpoint) = &service.endpoint
            {
                for port in &endpoint.ports {
                    let port = port.published_port;
                    if is_registry(&service.spec.task) {
                        self.services.insert(port, service.id);
                    } else {
                        self.services.remove(&port);
                        self.containers.retain(|(other, _), _| *other != port);
                    }
                }
            }
        }
    }

    fn is_empty(&self) -> bool {
        self.services.is_empty() && self.containers.is_empty()
    }
}

impl Swarm {
    /// Notes the ports of a standalone container that has been started.
    pub(crate) fn note_standalone_ports(&mut self, id: TaskId) {
        let Some(standalone) = self.agents.standalones.get(id) else {
            return;
        };

        let containers = &mut self.own_registries.containers;
        let held = self.kernel.ports.held(&standalone.host);
        for (_, bound) in held.filter(|&(holder, _)| holder == id) {
            let key = (bound.port.published_port, standalone.host.clone());
            if is_registry(&standalone.task.spec) {
                containers.insert(key, id);
            } else {
                containers.remove(&key);
            }
        }
    }

    /// Tells the engines which of the swarm's registries do not serve. Call it before anything that
    /// may pull or push, since a warm-up ends without an event.
    #[inline]
    pub(crate) fn refresh_own_registries(&mut self) {
        let was_closed = !self.kernel.images.closed_registry_ports.is_empty();
        if self.own_registries.is_empty() && !was_closed {
            return;
        }

        self.kernel.images.closed_registry_ports = self.closed_registry_ports().collect();
    }

    /// Returns the published ports of the swarm's registries that do not serve.
    pub(crate) fn closed_registry_ports(&self) -> impl Iterator<Item = u32> {
        let OwnRegistries {
            services,
            containers,
        } = &self.own_registries;
        let of_services = services
            .iter()
            .map(|(&port, &service)| (port, self.registry_serves(service)));
        let of_containers = containers
            .iter()
            .map(|(&(port, _), &id)| (port, self.standalone_serves(id)));

        // Several registries can have had one port, which is open if any of them serves.
        let mut closed = FlatSet::new();
        let mut open = FlatSet::new();
        for (port, serves) in of_services.chain(of_containers) {
            if serves {
                open.insert(port);
            } else {
                closed.insert(port);
            }
        }
        closed.into_iter().filter(move |port| !open.contains(port))
    }

    /// Whether the service with this name is one of the swarm's registries.
    pub(crate) fn is_own_registry(&self, name: &str) -> bool {
        let ports = self.own_registries.services.iter();
        let mut services = ports.filter_map(|(_, &id)| self.kernel.store.service(id));
        services.any(|service| service.name() == name)
    }

    fn standalone_serves(&self, id: TaskId) -> bool {
        let now = self.kernel.now;
        let standalone = self.standalones().get(id);
        standalone.is_some_and(|it| it.container.runs_at(now) && !it.container.is_paused_at(now))
    }

    fn registry_serves(&self, service: ServiceId) -> bool {
        let mut tasks = self.kernel.store.tasks_of_service(service);
        // The settings of a registry can move it to another port than the usual one of its image.
        tasks.any(|task| matches!(self.obstacle(task), None | Some(TaskObstacle::WrongPort)))
    }
}

//! Allocation of services: published ports, then a virtual IP in each network.

use std::sync::Arc;

use super::{Allocator, write};
use crate::base::collections::FlatSet;
use crate::base::ids::{NetworkId, ServiceId};
use crate::state::context::Context;
use crate::state::model::{
    Endpoint, EndpointMode, EndpointSpec, NetworkAttachment, PortConfig, PublishMode, Service,
    Task, VirtualIp,
};
use crate::state::store::Store;

/// Whether the service publishes ports through the routing mesh.
fn needs_ingress(spec: Option<&EndpointSpec>) -> bool {
    let mut ports = spec.into_iter().flat_map(|spec| &spec.ports);
    ports.any(|port| port.publish_mode == PublishMode::Ingress)
}

/// Something that the service needs is in use, or its network is not allocated yet.
struct Missing;

impl Allocator {
    /// The networks in which a service needs a virtual IP, in allocation order: the ingress network
    /// first. None if one of them does not exist.
    fn wanted_networks(&self, service: &Service) -> Option<Vec<NetworkId>> {
        let mut networks = Vec::new();
        if needs_ingress(service.spec.endpoint.as_deref()) {
            networks.push(self.ingress?);
        }
        for wish in &service.spec.task.networks {
            networks.push(*self.networks_by_text.get(&wish.target)?);
        }
        Some(networks)
    }

    /// A network of the service that has no free address, if there is one.
    pub fn full_network(&self, service: &Service) -> Option<NetworkId> {
        let mut networks = self.wanted_networks(service)?.into_iter();
        networks.find(|network| self.addresses.is_full(*network))
    }

    /// Whether a service's allocation matches its spec exactly.
    pub(super) fn is_service_allocated(&self, service: &Service) -> bool {
        let Some(networks) = self.wanted_networks(service) else {
            return false;
        };
        let spec = service.spec.endpoint.as_deref();
        let Some(endpoint) = service.endpoint.as_deref() else {
            // Without an endpoint spec nothing is needed, whatever the networks of the tasks.
            return spec.is_none_or(|spec| {
                spec.ports.is_empty() && (networks.is_empty() || spec.mode == EndpointMode::Dnsrr)
            });
        };
        spec.is_some_and(|spec| *spec == *endpoint.spec && are_given(spec, endpoint))
            && match mode(spec) {
                EndpointMode::Dnsrr => endpoint.virtual_ips.is_empty(),
                EndpointMode::Vip => {
                    endpoint.virtual_ips.len() == networks.len()
                        && networks.iter().all(|network| {
                            let mut vips = endpoint.virtual_ips.iter();
                            vips.any(|vip| vip.network == *network)
                        })
                }
            }
    }

    /// Allocates what a service lacks and frees what it no longer needs.
    pub(super) fn allocate_service(&mut self, context: &mut Context, id: ServiceId) {
        let Some(service) = context.store.service(id).cloned() else {
            self.unallocated_services.remove(&id);
            return;
        };
        if self.is_service_allocated(&service) {
            self.is_ready |= self.unallocated_services.remove(&id);
            return;
        }
        let Ok(endpoint) = self.endpoint_for(&service) else {
            self.unallocated_services.insert(id);
            return;
        };
        self.unallocated_services.remove(&id);
        self.is_ready = true;
        let now = context.now;
        write(context, now, |tx| {
            tx.update_service(id, |service| service.endpoint = endpoint);
        });
    }

    /// Allocates the endpoint of a service, if it has an endpoint spec.
    fn endpoint_for(&mut self, service: &Service) -> Result<Option<Arc<Endpoint>>, Missing> {
        let networks = self.wanted_networks(service).ok_or(Missing)?;
        let before = service.endpoint.as_deref();
        if let Some(before) = before {
            self.is_freed |= self.ports.free(&before.ports);
        }
        let Some(spec) = &service.spec.endpoint else {
            self.free_addresses(before);
            return Ok(None);
        };
        let Some(ports) = self.ports.allocate(spec, before) else {
            // Restores the previous ports, as far as they are still free.
            if let Some(before) = before {
                self.ports.restore(&before.ports);
            }
            return Err(Missing);
        };
        let mut kept: Vec<VirtualIp> = Vec::new();
        let wants =
            |vip: &VirtualIp| spec.mode == EndpointMode::Vip && networks.contains(&vip.network);
        for vip in before.into_iter().flat_map(|before| &before.virtual_ips) {
            if wants(vip) {
                kept.push(*vip);
            } else if let Some(address) = vip.address {
                self.addresses.free(vip.network, address);
                self.is_freed = true;
            }
        }
        if spec.mode == EndpointMode::Vip {
            let first_new = kept.len();
            for network in networks {
                if kept.iter().any(|vip| vip.network == network) {
                    continue;
                }
                let address = self.addresses.give(network);
                let is_given = address.is_some() || !self.addresses.gives_in(network);
                if !is_given || !self.addresses.is_allocated(network) {
                    for vip in &kept[first_new..] {
                        if let Some(address) = vip.address {
                            self.addresses.free(vip.network, address);
                        }
                    }
                    self.ports.free(&ports);
                    return Err(Missing);
                }
                kept.push(VirtualIp { network, address });
            }
        }
        Ok(Some(Arc::new(Endpoint {
            spec: Arc::clone(spec),
            ports,
            virtual_ips: kept,
        })))
    }

    fn free_addresses(&mut self, endpoint: Option<&Endpoint>) {
        for vip in endpoint
            .into_iter()
            .flat_map(|endpoint| &endpoint.virtual_ips)
        {
            if let Some(address) = vip.address {
                self.addresses.free(vip.network, address);
                self.is_freed = true;
            }
        }
    }

    /// Frees everything allocated to a deleted service.
    pub(super) fn free_service(&mut self, service: &Service) {
        self.unallocated_services.remove(&service.id);
        if let Some(endpoint) = service.endpoint.as_deref() {
            self.is_freed |= self.ports.free(&endpoint.ports);
            self.free_addresses(Some(endpoint));
        }
    }

    /// The networks of a task: the ingress network first, then those of its spec. None if one of
    /// them is not allocated.
    pub(super) fn networks_of(
        &self,
        store: &Store,
        service: Option<&Arc<Service>>,
        task: &Task,
    ) -> Option<Vec<NetworkAttachment>> {
        let attach = |id: NetworkId| {
            let network = store.network(id)?;
            self.addresses
                .is_allocated(id)
                .then(|| NetworkAttachment::new(Arc::clone(network)))
        };
        let mut networks = Vec::new();
        let endpoint = service.and_then(|service| service.spec.endpoint.as_deref());
        if needs_ingress(endpoint) {
            networks.push(attach(self.ingress?)?);
        }
        for wish in &task.spec.networks {
            let id = *self.networks_by_text.get(&wish.target)?;
            networks.push(NetworkAttachment {
                aliases: wish.aliases.clone(),
                ..attach(id)?
            });
        }
        Some(networks)
    }
}

fn mode(spec: Option<&EndpointSpec>) -> EndpointMode {
    spec.map_or_else(EndpointMode::default, |spec| spec.mode)
}

/// Whether exactly the ports of a spec are allocated.
fn are_given(spec: &EndpointSpec, endpoint: &Endpoint) -> bool {
    let key = |port: &PortConfig| (port.protocol, port.target_port, port.publish_mode);
    let given = endpoint.ports.iter();
    let given: FlatSet<_> = given
        .flat_map(|port| [(key(port), port.published_port), (key(port), 0)])
        .collect();
    spec.ports.len() == endpoint.ports.len()
        && spec
            .ports
            .iter()
            .all(|port| given.contains(&(key(port), port.published_port)))
}

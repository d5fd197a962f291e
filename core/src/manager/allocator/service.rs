//! Allocation of services: published ports, then a virtual IP in each network.
//!
//! Not modelled: after a failed allocation, upstream frees addresses that the stored service still
//! has. Here an address always has one owner.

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
        for attachment in &service.spec.task.networks {
            networks.push(*self.networks_by_text.get(&attachment.target)?);
        }
        Some(networks)
    }

    /// A network of the service that has no free address, if there is one.
    pub(crate) fn full_network(&self, service: &Service) -> Option<NetworkId> {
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

        spec.is_some_and(|spec| {
            *spec == *endpoint.spec
                && are_ports_allocated(spec, endpoint)
                && are_virtual_ips_allocated(spec.mode, &networks, endpoint)
        })
    }

    /// Allocates what a service lacks and frees what it no longer needs.
    pub(super) fn allocate_service(&mut self, context: &mut Context, id: ServiceId) {
        let Some(service) = context.store.service(id).cloned() else {
            self.unallocated_services.remove(&id);
            return;
        };
        if self.is_service_allocated(&service) {
            self.should_try_tasks |= self.unallocated_services.remove(&id);
            return;
        }

        let Ok(endpoint) = self.allocate_endpoint(&service) else {
            self.unallocated_services.insert(id);
            return;
        };

        self.unallocated_services.remove(&id);
        self.should_try_tasks = true;
        write(context, |tx| {
            tx.update_service(id, |service| service.endpoint = endpoint);
        });
    }

    /// Allocates the ports and virtual IPs of a service, and frees those that it no longer needs.
    /// Returns `Ok(None)` for a service without an endpoint spec.
    fn allocate_endpoint(&mut self, service: &Service) -> Result<Option<Arc<Endpoint>>, Missing> {
        let networks = self.wanted_networks(service).ok_or(Missing)?;
        let old_endpoint = service.endpoint.as_deref();
        if let Some(old_endpoint) = old_endpoint {
            self.has_freed |= self.ports.free(&old_endpoint.ports);
        }
        let Some(spec) = &service.spec.endpoint else {
            if let Some(old_endpoint) = old_endpoint {
                self.free_virtual_ips(&old_endpoint.virtual_ips);
            }
            return Ok(None);
        };

        let Ok(endpoint) = self.replace_endpoint(old_endpoint, spec, &networks) else {
            // The store keeps the old endpoint, so its ports are taken again, as far as they are
            // still free.
            if let Some(old_endpoint) = old_endpoint {
                self.ports.restore(&old_endpoint.ports);
            }
            return Err(Missing);
        };
        Ok(Some(Arc::new(endpoint)))
    }

    /// Allocates an endpoint in place of one whose ports have been freed. Keeps the virtual IPs
    /// that are still needed, and frees the others. After a failure, nothing new stays taken.
    fn replace_endpoint(
        &mut self,
        old_endpoint: Option<&Endpoint>,
        spec: &Arc<EndpointSpec>,
        networks: &[NetworkId],
    ) -> Result<Endpoint, Missing> {
        let ports = self.ports.allocate(spec, old_endpoint).ok_or(Missing)?;

        let vip_networks: &[NetworkId] = match spec.mode {
            EndpointMode::Vip => networks,
            EndpointMode::Dnsrr => &[],
        };
        let (kept, obsolete): (Vec<VirtualIp>, Vec<VirtualIp>) = old_endpoint
            .into_iter()
            .flat_map(|endpoint| &endpoint.virtual_ips)
            .copied()
            .partition(|vip| vip_networks.contains(&vip.network));
        let Ok(virtual_ips) = self.add_virtual_ips(kept, vip_networks) else {
            self.ports.free(&ports);
            return Err(Missing);
        };
        self.free_virtual_ips(&obsolete);

        Ok(Endpoint {
            spec: Arc::clone(spec),
            ports,
            virtual_ips,
        })
    }

    /// Adds a virtual IP in each of `networks` that has none yet. If one is not available, frees
    /// those that it has added.
    fn add_virtual_ips(
        &mut self,
        mut virtual_ips: Vec<VirtualIp>,
        networks: &[NetworkId],
    ) -> Result<Vec<VirtualIp>, Missing> {
        let first_new = virtual_ips.len();
        for &network in networks {
            if virtual_ips.iter().any(|vip| vip.network == network) {
                continue;
            }

            // In a network whose nodes assign the addresses, the virtual IP has none.
            let address = self.addresses.give(network);
            let is_full = address.is_none() && self.addresses.gives_in(network);
            if is_full || !self.addresses.is_allocated(network) {
                self.take_back_virtual_ips(&virtual_ips[first_new..]);
                return Err(Missing);
            }
            virtual_ips.push(VirtualIp { network, address });
        }
        Ok(virtual_ips)
    }

    /// Frees the virtual IPs of an attempt that has failed, which is no reason to retry others.
    fn take_back_virtual_ips(&mut self, virtual_ips: &[VirtualIp]) {
        for vip in virtual_ips {
            if let Some(address) = vip.address {
                self.addresses.free(vip.network, address);
            }
        }
    }

    fn free_virtual_ips(&mut self, virtual_ips: &[VirtualIp]) {
        for vip in virtual_ips {
            if let Some(address) = vip.address {
                self.addresses.free(vip.network, address);
                self.has_freed = true;
            }
        }
    }

    /// Frees everything allocated to a deleted service.
    pub(super) fn free_service(&mut self, service: &Service) {
        self.unallocated_services.remove(&service.id);
        if let Some(endpoint) = service.endpoint.as_deref() {
            self.has_freed |= self.ports.free(&endpoint.ports);
            self.free_virtual_ips(&endpoint.virtual_ips);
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
        for attachment in &task.spec.networks {
            let id = *self.networks_by_text.get(&attachment.target)?;
            networks.push(NetworkAttachment {
                aliases: attachment.aliases.clone(),
                ..attach(id)?
            });
        }
        Some(networks)
    }
}

/// Whether an endpoint has exactly the virtual IPs that its mode needs in `networks`.
fn are_virtual_ips_allocated(
    mode: EndpointMode,
    networks: &[NetworkId],
    endpoint: &Endpoint,
) -> bool {
    let virtual_ips = &endpoint.virtual_ips;
    let has_vip_in = |network: &NetworkId| virtual_ips.iter().any(|vip| vip.network == *network);
    match mode {
        EndpointMode::Dnsrr => virtual_ips.is_empty(),
        EndpointMode::Vip => virtual_ips.len() == networks.len() && networks.iter().all(has_vip_in),
    }
}

/// Whether exactly the ports of a spec are allocated.
fn are_ports_allocated(spec: &EndpointSpec, endpoint: &Endpoint) -> bool {
    let key = |port: &PortConfig| (port.protocol, port.target_port, port.publish_mode);
    // An allocated port satisfies a request for its number, and one for any number (0).
    let satisfied: FlatSet<_> = endpoint
        .ports
        .iter()
        .flat_map(|port| [(key(port), port.published_port), (key(port), 0)])
        .collect();

    spec.ports.len() == endpoint.ports.len()
        && spec
            .ports
            .iter()
            .all(|port| satisfied.contains(&(key(port), port.published_port)))
}

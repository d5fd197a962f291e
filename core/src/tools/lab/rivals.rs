//! Finds the services that compete with others for nodes, so that a counterexample can show them.

use std::cmp::Reverse;

use crate::base::collections::StableSort as _;
use crate::manager::orchestrator::task::{node_meets, parse_constraints};
use crate::state::model::{PortProtocol, PublishMode, Service};
use crate::swarm::Swarm;

/// The maximum number of competing services that a counterexample shows.
const COMPETING_SERVICES_SHOWN: usize = 3;

/// Returns up to `COMPETING_SERVICES_SHOWN` services that hold a host port or a resource which a
/// service in `named` needs, on a node that its constraints allow. The largest reservations come
/// first.
pub(super) fn of<'s>(swarm: &'s Swarm, named: &[&str]) -> Vec<&'s str> {
    let store = &swarm.kernel.store;
    let is_in_the_way = |other: &Service, own: &Service| {
        let constraints = parse_constraints(&own.spec.task.placement.constraints);
        let mut nodes = store
            .tasks_of_service(other.id)
            .filter_map(|it| store.node(it.node_id?));
        compete_for_resources(own, other)
            && nodes.any(|it| node_meets(&constraints, it, &swarm.kernel.ids))
    };
    let (own, mut others): (Vec<_>, Vec<_>) =
        store.services().partition(|it| named.contains(&it.name()));
    others.retain(|other| own.iter().any(|own| is_in_the_way(other, own)));
    others.order_by_key(|it| {
        let reserved = &it.spec.task.resources.reservations;
        Reverse((reserved.memory_bytes, reserved.cpu_nano))
    });
    others
        .into_iter()
        .take(COMPETING_SERVICES_SHOWN)
        .map(|it| it.name())
        .collect()
}

fn compete_for_resources(one: &Service, other: &Service) -> bool {
    let [a, b] = [one, other].map(|it| &it.spec.task.resources.reservations);
    a.memory_bytes.min(b.memory_bytes) > 0
        || a.cpu_nano.min(b.cpu_nano) > 0
        || a.generic
            .iter()
            .any(|own| b.generic.iter().any(|it| it.kind == own.kind))
        || host_ports(one).any(|port| host_ports(other).any(|it| it == port))
}

fn host_ports(service: &Service) -> impl Iterator<Item = (PortProtocol, u32)> {
    let ports = service.spec.endpoint.iter().flat_map(|it| &it.ports);
    ports
        .filter(|it| it.publish_mode == PublishMode::Host && it.published_port != 0)
        .map(|it| (it.protocol, it.published_port))
}

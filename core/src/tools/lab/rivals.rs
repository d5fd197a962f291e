//! Finds the services that compete with others for nodes, so that a counterexample can show them.

use std::cmp::Reverse;

use crate::base::collections::StableSort as _;
use crate::manager::orchestrator::task::{node_meets, parse_constraints};
use crate::state::model::Service;
use crate::swarm::Swarm;
use crate::tools::check::requirements::focus::compete_for_resources;

/// The maximum number of competing services that a counterexample shows.
const COMPETING_SERVICES_SHOWN: usize = 3;

/// Returns up to `COMPETING_SERVICES_SHOWN` services that hold a host port or a resource which a
/// service in `named` needs, on a node that its constraints allow. The largest reservations come
/// first.
pub(super) fn competing_services<'s>(swarm: &'s Swarm, named: &[&str]) -> Vec<&'s str> {
    let services = swarm.kernel.store.services();
    let (subjects, mut others): (Vec<_>, Vec<_>) =
        services.partition(|it| named.contains(&it.name()));
    others.retain(|other| {
        subjects
            .iter()
            .any(|subject| is_in_the_way(swarm, other, subject))
    });

    others.order_by_key(|service| {
        let reserved = &service.spec.task.resources.reservations;
        Reverse((reserved.memory_bytes, reserved.cpu_nano))
    });
    others
        .into_iter()
        .take(COMPETING_SERVICES_SHOWN)
        .map(|it| it.name())
        .collect()
}

/// Whether `other` competes with `subject`, and has a task on a node that `subject` may use.
fn is_in_the_way(swarm: &Swarm, other: &Service, subject: &Service) -> bool {
    let store = &swarm.kernel.store;
    let constraints = parse_constraints(&subject.spec.task.placement.constraints);
    let mut nodes = store
        .tasks_of_service(other.id)
        .filter_map(|task| store.node(task.node_id?));
    compete_for_resources(subject, other)
        && nodes.any(|node| node_meets(&constraints, node, &swarm.kernel.ids))
}

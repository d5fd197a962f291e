//! What the specs say of the service in a row: its data, its node, and the services that it needs.

use super::{DataOutcome, ServiceTableRow};
use crate::base::collections::FlatSet;
use crate::state::model::{Service, ServiceMode};
use crate::swarm::container_data::{DataKind, container_data};
use crate::swarm::{Entrance, Swarm};
use crate::tools::rehearse::{is_stateful, may_be_one_off};
use crate::tools::remedy::has_database_image;

impl ServiceTableRow {
    /// Returns a row without cells. `entrances` are the ports and routes of the swarm.
    pub(super) fn new(swarm: &Swarm, service: &Service, entrances: &[Entrance]) -> Self {
        let data = data_fate(swarm, service);
        Self {
            service: service.name().to_owned(),
            tasks: match service.spec.mode {
                ServiceMode::Replicated { replicas } => replicas.to_string(),
                ServiceMode::Global => "global".to_owned(),
                ServiceMode::ReplicatedJob { .. } | ServiceMode::GlobalJob => "job".to_owned(),
            },
            cells: Vec::new(),
            data,
            data_message: data.message(),
            needs: needed_services(swarm, service.name(), entrances),
            only_node: only_node(swarm, service),
            constraints: service.spec.task.placement.constraints.clone(),
            is_database: keeps_database(service),
            data_event: None,
        }
    }

    pub(super) fn set_data(&mut self, fate: DataOutcome) {
        self.data = fate;
        self.data_message = fate.message();
    }
}

/// Whether a service is a database. Other programs with data of their own, such as Grafana, do not
/// count.
fn keeps_database(service: &Service) -> bool {
    let mut data = container_data(&service.spec.task.container);
    data.any(|it| it.kind == DataKind::Database) || has_database_image(service)
}

/// Returns what the spec alone says about the data of a task that is replaced.
fn data_fate(swarm: &Swarm, service: &Service) -> DataOutcome {
    let shared = &swarm.kernel.shared_paths;
    let fates = container_data(&service.spec.task.container).map(|data| match data.mount() {
        None if data.is_local(shared) => DataOutcome::Lost,
        None => DataOutcome::MayBeLost,
        Some(_) if !data.is_local(shared) => DataOutcome::Shared,
        Some(_) if swarm.eligible_nodes(service).nth(1).is_none() => DataOutcome::Kept,
        Some(_) if service.spec.mode.is_of_nodes() => DataOutcome::PerNode,
        Some(_) => DataOutcome::AtRisk,
    });
    match fates.max() {
        Some(fate) => fate,
        None if is_stateful(service) && !may_be_one_off(service) => DataOutcome::MayBeLost,
        None => DataOutcome::None,
    }
}

fn only_node(swarm: &Swarm, service: &Service) -> Option<String> {
    let mut eligible = swarm.eligible_nodes(service);
    let node = eligible.next()?;
    let has_other_node = swarm.kernel.store.nodes().nth(1).is_some();
    (has_other_node && eligible.next().is_none()).then(|| node.hostname().to_owned())
}

/// Returns the services that a service depends on or calls, the services behind its routes, and the
/// proxies through which it is reached.
fn needed_services(swarm: &Swarm, name: &str, entrances: &[Entrance]) -> Vec<String> {
    let mut needed = FlatSet::<&str>::new();
    let dependencies = swarm.kernel.dependencies.get(name).into_iter().flatten();
    needed.extend(dependencies.map(String::as_str));
    needed.extend(swarm.proxies.called_by(name));

    for entrance in entrances {
        match entrance.upstream.as_deref() {
            Some(upstream) if upstream == name => needed.extend([entrance.service.as_str()]),
            Some(upstream) if entrance.service == name => needed.extend([upstream]),
            _ => {}
        }
    }

    let others = needed.into_iter().filter(|&other| other != name);
    others.map(str::to_owned).collect()
}

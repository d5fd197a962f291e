//! What the specs say of the service in a row: its data, its node, and the services that it needs.

use super::{DataOutcome, ServiceTableRow};
use crate::state::model::{Service, ServiceMode};
use crate::swarm::container_data::{DataKind, container_data};
use crate::swarm::kept_data::{KeptData, has_store_image, is_for_data, kept_data};
use crate::swarm::local_data::has_local_volume;
use crate::swarm::named_services::named_by;
use crate::swarm::restart_risk::needs_its_node;
use crate::swarm::{Entrance, Swarm};
use crate::tools::advice::rehearse::may_be_one_off;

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
            needs: needed_services(swarm, service, entrances),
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
    let container = &service.spec.task.container;
    container_data(container).any(|it| it.kind == DataKind::Database) || has_store_image(container)
}

/// Returns what the spec alone says about the data of a task that is replaced.
fn data_fate(swarm: &Swarm, service: &Service) -> DataOutcome {
    match kept_data(&swarm.kernel, service) {
        KeptData::Nothing => DataOutcome::None,
        KeptData::Unknown if !has_local_volume(&service.spec.task) => DataOutcome::Unknown,
        // A volume that a service only reads stays on its node too.
        KeptData::Unknown | KeptData::Data => fate_of_kept_data(swarm, service),
    }
}

fn fate_of_kept_data(swarm: &Swarm, service: &Service) -> DataOutcome {
    let shared = &swarm.kernel.shared_paths;
    let container = &service.spec.task.container;
    let fate_on_node = || match swarm.eligible_nodes(service).nth(1) {
        None => DataOutcome::Kept,
        Some(_) if service.spec.mode.is_of_nodes() => DataOutcome::PerNode,
        Some(_) => DataOutcome::AtRisk,
    };

    let fates = container_data(container).map(|data| match data.mount() {
        None if data.is_local(shared) => DataOutcome::Lost,
        None => DataOutcome::MayBeLost,
        Some(_) if !data.is_local(shared) => DataOutcome::Shared,
        Some(_) => fate_on_node(),
    });
    match fates.max() {
        Some(fate) => fate,
        // The name of such a mount is a template, or every host has its path.
        None if container.mounts.iter().any(|it| is_for_data(it, container)) => {
            if needs_its_node(&swarm.kernel, service) {
                fate_on_node()
            } else {
                DataOutcome::Unknown
            }
        }
        None if may_be_one_off(service) => DataOutcome::Unknown,
        None => DataOutcome::MayBeLost,
    }
}

fn only_node(swarm: &Swarm, service: &Service) -> Option<String> {
    let mut eligible = swarm.eligible_nodes(service);
    let node = eligible.next()?;
    let has_other_node = swarm.kernel.store.nodes().nth(1).is_some();
    (has_other_node && eligible.next().is_none()).then(|| node.hostname().to_owned())
}

/// Returns the services that a service names or calls, the services behind its routes, and the
/// proxies through which it is reached.
fn needed_services(swarm: &Swarm, service: &Service, entrances: &[Entrance]) -> Vec<String> {
    let name = service.name();
    let mut needed = named_by(&swarm.kernel, service);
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

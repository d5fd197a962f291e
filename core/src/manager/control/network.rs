//! Networks: create, remove (`manager/controlapi/network.go`).
//!
//! Left out: IPAM plugins, and drivers other than the built-in ones.

use super::error::{ControlError, GrpcCode};
use super::validate;
use crate::base::ids::NetworkId;
use crate::state::context::Context;
use crate::state::model::{
    Cidr, EndpointSpec, IpamConfig, Network, NetworkSpec, OVERLAY, PREDEFINED_LABEL, PublishMode,
    Service, Task, TaskState,
};

/// Creates a network. The allocator assigns its addresses.
pub(crate) fn create_network(
    context: &mut Context,
    spec: NetworkSpec,
) -> Result<NetworkId, ControlError> {
    check(&spec)?;

    let store = &context.store;
    if spec.ingress
        && let Some(present) = store.ingress_network()
    {
        let id = context.ids.text(present.id);
        let message = format!("ingress network ({id}) is already present");
        return Err(ControlError::new(GrpcCode::AlreadyExists, message));
    }

    let name = &spec.annotations.name;
    // Names are compared ignoring case.
    if store.networks_by_name(name).next().is_some() {
        return Err(ControlError::new(
            GrpcCode::Unknown,
            "name conflicts with an existing object",
        ));
    }

    context
        .store
        .update(context.now, |tx| Ok(tx.create_network(Network::new(spec))))
}

fn check(spec: &NetworkSpec) -> Result<(), ControlError> {
    if spec.ingress && spec.attachable {
        return Err(ControlError::invalid(
            "ingress network cannot be attachable",
        ));
    }

    validate::name(&spec.annotations.name)?;
    if spec.annotations.labels.contains_key(PREDEFINED_LABEL) {
        let message = format!(
            "label {PREDEFINED_LABEL} is for internally created predefined networks and cannot be \
             applied by users"
        );
        return Err(ControlError::new(GrpcCode::PermissionDenied, message));
    }

    let driver = &spec.driver_name;
    if !driver.is_empty() && driver != OVERLAY {
        let message = format!("plugin {driver} not found");
        return Err(ControlError::invalid(message));
    }
    spec.ipam.iter().try_for_each(check_ipam_config)
}

/// Checks that a subnet is valid, and contains the range and the gateway if those are given.
fn check_ipam_config(config: &IpamConfig) -> Result<(), ControlError> {
    let IpamConfig {
        subnet,
        range,
        gateway,
    } = config;
    let refuse = |message: String| {
        Err(ControlError::invalid(format!(
            "ipam configuration: {message}"
        )))
    };

    let Ok(subnet_cidr) = subnet.parse::<Cidr>() else {
        return refuse(format!("invalid subnet {subnet}"));
    };

    if !range.is_empty() {
        let Ok(range_cidr) = range.parse::<Cidr>() else {
            return refuse(format!("invalid range {range}"));
        };
        if !subnet_cidr.contains(range_cidr.address) {
            return refuse(format!("subnet {subnet} does not contain range {range}"));
        }
    }

    if !gateway.is_empty() {
        let Ok(address) = gateway.parse() else {
            return refuse(format!("invalid gateway {gateway}"));
        };
        if !subnet_cidr.contains(address) {
            return refuse(format!(
                "subnet {subnet} does not contain gateway {gateway}"
            ));
        }
    }
    Ok(())
}

/// Removes a network, if nothing uses it any more.
pub(crate) fn remove_network(context: &mut Context, id: NetworkId) -> Result<(), ControlError> {
    let text = context.ids.text(id);
    let store = &context.store;
    let Some(network) = store.network(id) else {
        let message = format!("network {text} not found");
        return Err(ControlError::new(GrpcCode::NotFound, message));
    };

    if let Some(message) = obstacle_to_removal(context, network, &text) {
        return Err(ControlError::new(GrpcCode::FailedPrecondition, message));
    }

    context.store.update(context.now, |tx| {
        tx.delete_network(id);
        Ok(())
    })
}

/// Says why a network cannot be removed, if it cannot. `id_text` is its ID as users see it.
fn obstacle_to_removal(context: &Context, network: &Network, id_text: &str) -> Option<String> {
    let store = &context.store;
    if network.is_predefined() {
        return Some(format!(
            "network {} ({id_text}) is a swarm predefined network and cannot be removed",
            network.name()
        ));
    }

    if network.spec.ingress {
        let service = store
            .services()
            .find(|service| needs_ingress(service.spec.endpoint.as_deref()))?;
        return Some(format!(
            "ingress network cannot be removed because service {} depends on it",
            context.ids.text(service.id)
        ));
    }

    if let Some(service) = store.services().find(|it| names_network(it, id_text)) {
        let service = context.ids.text(service.id);
        return Some(format!("network {id_text} is in use by service {service}"));
    }
    if let Some(task) = store.tasks().find(|it| uses_network(it, network.id)) {
        let task = context.ids.text(task.id);
        return Some(format!("network {id_text} is in use by task {task}"));
    }
    None
}

fn names_network(service: &Service, id_text: &str) -> bool {
    let attachments = &service.spec.task.networks;
    attachments.iter().any(|it| it.target == id_text)
}

/// Whether a task is attached to a network, should run and has not ended.
fn uses_network(task: &Task, network: NetworkId) -> bool {
    task.desired_state <= TaskState::Running
        && task.status.state <= TaskState::Running
        && task.networks.iter().any(|it| it.network.id == network)
}

/// Whether a port is published through the routing mesh.
pub(super) fn needs_ingress(endpoint: Option<&EndpointSpec>) -> bool {
    let mut ports = endpoint.into_iter().flat_map(|spec| &spec.ports);
    ports.any(|port| port.publish_mode == PublishMode::Ingress)
}

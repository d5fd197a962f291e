//! `docker service inspect` and `docker node inspect`.
//!
//! Upstream: docker/cli `cli/command/{service,node}/inspect.go`. The objects that exist are printed
//! even if another name does not exist.
//!
//! Left out: the root certificate of a single node during a CA rotation; all nodes are shown with
//! that of the swarm.

use std::sync::Arc;

use super::find;
use super::node::manager_status;
use crate::base::ids::NodeId;
use crate::base::time::SimTime;
use crate::docker::cli::node::NodeInspect;
use crate::docker::cli::print::{
    self, InspectFormat, ManagerPretty, ManagerStatus, NodePretty, ServicePretty,
    UpdateStatusPretty,
};
use crate::docker::cli::service::ServiceInspect;
use crate::docker::cli::{ClientRelease, CommandOutput};
use crate::node::agent::container_id;
use crate::state::api::{self, TlsInfo};
use crate::state::ca;
use crate::state::context::Context;
use crate::state::model::{Node, Service, Task};

/// The port on which managers listen.
pub(crate) const MANAGER_PORT: u16 = crate::state::network::MANAGER_PORT;

/// `docker service inspect`
pub(super) fn services(context: &Context, command: &ServiceInspect) -> CommandOutput {
    let client = ClientRelease::of(&context.hosts.current);
    let words = client.words("Error: no such service", "no such service");
    let missing = |name: &str| CommandOutput::refused(format!("{words}: {name}"));
    let (services, refusal) = look_up(&command.services, |name| {
        find::service(context, name).map_err(|refusal| {
            if refusal.is_not_found() {
                missing(name)
            } else {
                refusal.into()
            }
        })
    });

    let printed = if command.format == InspectFormat::Pretty {
        let pretty: Vec<ServicePretty> = services.iter().map(|it| pretty(context, it)).collect();
        Ok(print::service_pretty(&pretty))
    } else {
        let objects: Vec<api::Service> = services
            .iter()
            .map(|service| api::Service::of(service, &context.ids, true))
            .collect();
        print::inspect_as(&objects, &command.format, "swarm.Service")
    };
    finish(printed, refusal)
}

/// `docker node inspect`
pub(super) fn nodes(context: &Context, at: NodeId, command: &NodeInspect) -> CommandOutput {
    let (nodes, refusal) = look_up(&command.nodes, |name| find::node(context, name, Some(at)));
    let printed = if command.format == InspectFormat::Pretty {
        let pretty: Vec<NodePretty> = nodes.iter().map(|it| node_pretty(context, it)).collect();
        Ok(print::node_pretty(&pretty))
    } else {
        let objects: Vec<api::Node> = nodes.iter().map(|node| api_node(context, node)).collect();
        print::inspect_as(&objects, &command.format, "swarm.Node")
    };
    finish(printed, refusal)
}

/// Looks up several names. Returns the objects that exist, and the errors for the others in one
/// outcome.
pub(super) fn look_up<T, E: Into<CommandOutput>>(
    names: &[String],
    find: impl Fn(&str) -> Result<Arc<T>, E>,
) -> (Vec<Arc<T>>, Option<CommandOutput>) {
    let mut objects = Vec::new();
    let mut refusal: Option<CommandOutput> = None;
    for name in names {
        match (find(name).map_err(Into::into), &mut refusal) {
            (Ok(object), _) => objects.push(object),
            (Err(another), Some(refusal)) => refusal.stderr += &another.stderr,
            (Err(first), refusal @ None) => *refusal = Some(first),
        }
    }
    (objects, refusal)
}

/// Joins the printed objects and the errors for the missing ones.
pub(super) fn finish(
    printed: Result<String, CommandOutput>,
    refusal: Option<CommandOutput>,
) -> CommandOutput {
    match printed {
        Ok(text) => super::join(std::iter::once(CommandOutput::printed(text)).chain(refusal)),
        Err(wrong_template) => wrong_template,
    }
}

fn pretty(context: &Context, service: &Service) -> ServicePretty {
    let ago = |time: SimTime| context.now.since(time);
    ServicePretty {
        id: context.ids.text(service.id),
        spec: (*service.spec).clone(),
        update_status: service
            .update_status
            .as_ref()
            .map(|status| UpdateStatusPretty {
                state: status.state,
                started_ago_ns: status.started_at.map(ago),
                completed_ago_ns: status.completed_at.map(ago),
                message: status.message.to_string(),
            }),
        networks: network_names(context, service),
        ports: service
            .endpoint
            .as_ref()
            .map_or_else(Vec::new, |endpoint| endpoint.ports.clone()),
    }
}

/// The names of a service's networks. A network that does not exist is shown as the spec has it.
/// The client 29 finds no name, and prints the ID (`resolveNetworks` in `service/formatter.go`).
fn network_names(context: &Context, service: &Service) -> Vec<String> {
    let prints_ids = ClientRelease::of(&context.hosts.current).is_29();
    let attachments = &service.spec.task.networks;
    attachments
        .iter()
        .map(|attachment| &attachment.target)
        .map(|target| match find::network(context, target) {
            Ok(network) if prints_ids => context.ids.text(network.id),
            Ok(network) => network.name().to_owned(),
            Err(_) => target.clone(),
        })
        .collect()
}

/// A task as the Engine API returns it.
pub(in crate::docker) fn api_task(context: &Context, task: &Task) -> api::Task {
    let container = container_id(context.settings.seed, task.id);
    api::Task::of(task, &context.ids, &container)
}

/// A node as the Engine API returns it.
pub(in crate::docker) fn api_node(context: &Context, node: &Node) -> api::Node {
    let manager = manager(context, node).map(|manager| api::ManagerStatus {
        leader: manager.leader,
        reachability: if manager.reachable {
            "reachable"
        } else {
            "unreachable"
        },
        addr: manager.address,
    });
    let id = context.ids.text(node.id);
    let mut shown = api::Node::of(node, id, manager, Some(tls(context)));
    context
        .hostname(node)
        .clone_into(&mut shown.description.hostname);
    shown
}

/// The root certificate of the swarm, with its issuer.
pub(in crate::docker) fn tls(context: &Context) -> TlsInfo {
    let seed = context.settings.seed;
    let root = context.store.cluster().root_ca.root;
    let issuer = ca::issuer(seed, root);
    TlsInfo {
        trust_root: ca::root_certificate(seed, root),
        issuer_subject: issuer.subject,
        issuer_public_key: issuer.public_key,
    }
}

fn node_pretty(context: &Context, node: &Node) -> NodePretty {
    NodePretty {
        id: context.ids.text(node.id),
        labels: node.spec.annotations.labels.clone(),
        description: node.description.as_deref().cloned().unwrap_or_default(),
        joined_at: node.meta.created_at,
        state: node.status.state,
        message: node.status.message.to_string(),
        availability: node.spec.availability,
        address: node.status.addr.clone(),
        manager: manager(context, node),
        tls: Some(tls(context)),
    }
}

/// The manager status of a node, if it is a manager.
pub(super) fn manager(context: &Context, node: &Node) -> Option<ManagerPretty> {
    let status = manager_status(context, node)?;
    Some(ManagerPretty {
        address: manager_address(node),
        reachable: status != ManagerStatus::Unreachable,
        leader: status == ManagerStatus::Leader,
    })
}

/// The address at which other nodes reach a manager.
pub(super) fn manager_address(node: &Node) -> String {
    format!(
        "{}:{}",
        node.status.addr,
        node.listen_port.unwrap_or(MANAGER_PORT)
    )
}

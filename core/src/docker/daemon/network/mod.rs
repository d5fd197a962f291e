//! `docker network`.
//!
//! Upstream: moby `daemon/server/router/network/network_routes.go`, `daemon/network.go`,
//! `daemon/network/filter.go`, `daemon/cluster/networks.go`. A manager lists all networks of the
//! swarm, a worker those that its tasks use; each engine has its `local` networks in addition.

pub(super) mod local;
pub(super) mod status;

mod lingering;

pub(super) use lingering::of_swarm;

use std::sync::Arc;

use super::inspect::{finish, look_up};
use super::{Needs, filter, find, join, refuse_without_manager};
use crate::base::collections::BTreeMap;
use crate::base::ids::{NetworkId, NodeId, engine_id};
use crate::docker::cli::network::{
    NetworkCreate, NetworkInspect, NetworkLs, NetworkRm, check_ranges,
};
use crate::docker::cli::print::{self, NetworkRow};
use crate::docker::cli::values::ListFilter;
use crate::docker::cli::{ClientRelease, CommandOutput};
use crate::manager::control::{self, GrpcCode, Refusal};
use crate::node::agent::container_id;
use crate::state::api::{
    ConfigFrom, EndpointResource, IpamInspect, IpamRange, NetworkInspect as ApiNetwork, Peer,
};
use crate::state::context::Context;
use crate::state::engine::is_predefined_network;
use crate::state::model::{
    Labels, Network, NetworkAttachmentConfig, NetworkSpec, Node, NodeRole, OVERLAY, Task, TaskState,
};
use crate::state::naming;
use crate::state::network::ipv6;

const FILTER_KEYS: [&str; 7] = ["dangling", "driver", "id", "label", "name", "scope", "type"];

/// A network as a node knows it.
struct KnownNetwork {
    shown: ApiNetwork,
    /// The object in the store, for a swarm network.
    network: Option<Arc<Network>>,
}

/// `docker network create`
pub(super) fn create(context: &mut Context, at: NodeId, command: &NetworkCreate) -> CommandOutput {
    match create_one(context, at, &command.spec, &command.scope) {
        Ok(id) => CommandOutput::printed(id + "\n"),
        Err(refusal) => refusal.into(),
    }
}

/// Creates a network of the swarm or of one engine. Returns its id. `scope` is the value of
/// `--scope`; if it is empty, the driver decides.
pub(in crate::docker) fn create_one(
    context: &mut Context,
    at: NodeId,
    spec: &NetworkSpec,
    scope: &str,
) -> Result<String, Refusal> {
    check_name(context, at, &spec.annotations.name)?;
    if let Some(range) = spec.ipam.iter().find(|it| ipv6::is_address(&it.subnet)) {
        return Err(Refusal::not_simulated(ipv6::refusal(&range.subnet)));
    }
    if local::is_bridge_request(spec, scope) {
        return local::create(context, at, spec);
    }

    check_overlay_request(spec, scope)?;
    if !is_manager(context, at) {
        let message = if context.store.node(at).is_some() {
            "Cannot create a multi-host network from a worker node. Please create the network from \
             a manager node."
        } else {
            "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" \
             to connect this node to swarm and try again."
        };
        return Err(Refusal::new(GrpcCode::PermissionDenied, message));
    }
    check_ranges(&spec.ipam).map_err(|error| Refusal::new(GrpcCode::InvalidArgument, error))?;

    let id = control::create_network(context, spec.clone())?;
    Ok(context.ids.text(id))
}

/// Refuses the name of a new network if it is taken or predefined.
fn check_name(context: &Context, at: NodeId, name: &str) -> Result<(), Refusal> {
    let exists_locally =
        !is_predefined_network(name) && local::name_of(context, name).as_deref() == Some(name);
    let exists_in_swarm = context
        .store
        .networks_by_name(name)
        .chain(lingering::removed(context, at))
        .any(|other| other.name() == name && !other.is_predefined());
    if exists_locally || (exists_in_swarm && is_manager(context, at)) {
        let message = format!("network with name {name} already exists");
        return Err(Refusal::new(GrpcCode::AlreadyExists, message));
    }

    if is_predefined_network(name) {
        let message = format!("operation is not permitted on predefined {name} network ");
        return Err(Refusal::new(GrpcCode::PermissionDenied, message));
    }
    Ok(())
}

/// Refuses a driver and a scope that do not make an overlay network of the swarm.
fn check_overlay_request(spec: &NetworkSpec, scope: &str) -> Result<(), Refusal> {
    match spec.driver_name.as_str() {
        OVERLAY if scope != "local" => Ok(()),
        // Without a driver, an engine creates a bridge network, the managers an overlay network.
        "" if spec.ingress || scope == "swarm" => Ok(()),
        driver @ ("host" | "null") => Err(Refusal::new(
            GrpcCode::PermissionDenied,
            format!("only one instance of {driver:?} network is allowed"),
        )),
        "" | OVERLAY | "bridge" | "ipvlan" | "macvlan" => Err(Refusal::not_simulated(
            "only bridge networks of one node and overlay networks of the swarm are simulated",
        )),
        driver => Err(Refusal::new(
            GrpcCode::NotFound,
            format!("plugin {driver:?} not found"),
        )),
    }
}

/// `docker network ls`
pub(super) fn ls(context: &Context, at: NodeId, command: &NetworkLs) -> CommandOutput {
    let listed = match listed(context, at, &command.filters) {
        Ok(listed) => listed.into_iter(),
        Err(refusal) => return refusal.into(),
    };

    let rows = listed
        .map(|network| NetworkRow {
            ipv4: network.enable_ipv4,
            id: network.id,
            name: network.name,
            driver: network.driver,
            scope: network.scope,
            internal: network.internal,
            labels: network.labels.unwrap_or_default(),
            created_at: network.created,
        })
        .collect();
    match print::network_ls(rows, &command.format, command.quiet, command.no_trunc) {
        Ok(text) => CommandOutput::printed(text),
        Err(refusal) => refusal,
    }
}

/// The networks that a node knows and that match the filters.
pub(in crate::docker) fn listed(
    context: &Context,
    at: NodeId,
    filters: &[ListFilter],
) -> Result<Vec<ApiNetwork>, Refusal> {
    check_filters(filters)?;
    Ok(known_networks(context, at)
        .into_iter()
        .map(|network| network.shown)
        .filter(|network| passes(network, filters))
        .collect())
}

/// The network that a node knows by this name or id.
pub(in crate::docker) fn inspected(
    context: &Context,
    at: NodeId,
    name: &str,
) -> Result<ApiNetwork, Refusal> {
    let networks = known_networks(context, at);
    Ok(find_among(&networks, name)?.shown.clone())
}

fn find_among<'n>(networks: &'n [KnownNetwork], text: &str) -> Result<&'n KnownNetwork, Refusal> {
    find::among(
        networks,
        "network",
        text,
        |network| &network.shown.id,
        |network| &network.shown.name,
    )
}

/// The name of the network that a node knows by this name or id.
pub(super) fn name_of(context: &Context, at: NodeId, text: &str) -> Result<String, Refusal> {
    // Names are tried first, because inspecting lists the containers of every network.
    let local = local::user_defined(context, &context.machine(at).hostname);
    let is_name = is_predefined_network(text)
        || local.iter().any(|it| it.spec.annotations.name == text)
        || context
            .store
            .networks_by_name(text)
            .any(|network| network.name() == text);
    if is_name {
        return Ok(text.to_owned());
    }
    Ok(inspected(context, at, text)?.name)
}

fn check_filters(filters: &[ListFilter]) -> Result<(), Refusal> {
    filter::check_keys(filters, &FILTER_KEYS)?;

    let dangling: Vec<&str> = filter::values(filters, "dangling").collect();
    match dangling.as_slice() {
        [] | ["0" | "1" | "false" | "true"] => {}
        [_] => {
            return Err(Refusal::invalid(
                "invalid value for filter 'dangling', must be \"true\" (or \"1\"), or \"false\" \
                 (or \"0\")",
            ));
        }
        _ => {
            return Err(Refusal::invalid(
                "got more than one value for filter key \"dangling\"",
            ));
        }
    }

    for kind in filter::values(filters, "type") {
        if !matches!(kind, "builtin" | "custom") {
            return Err(Refusal::invalid(format!("invalid filter: 'type'='{kind}'")));
        }
    }
    Ok(())
}

/// Whether a network matches the filters. Values of one key are alternatives, except for labels;
/// different keys must all match.
fn passes(network: &ApiNetwork, filters: &[ListFilter]) -> bool {
    let is_builtin = is_predefined_network(&network.name);
    let is_dangling = !is_builtin && network.containers.as_ref().is_none_or(BTreeMap::is_empty);

    filter::allows(filters, "driver", |driver| driver == network.driver)
        && filter::allows(filters, "scope", |scope| scope == network.scope)
        && filter::allows(filters, "name", |part| network.name.contains(part))
        && filter::allows(filters, "id", |part| network.id.contains(part))
        && filter::allows(filters, "type", |kind| (kind == "builtin") == is_builtin)
        && filter::allows(filters, "dangling", |value| {
            filter::is_true(value) == is_dangling
        })
        && filter::allows_labels(filters, "label", network.labels.as_ref())
}

/// `docker network inspect`
pub(super) fn inspect(context: &Context, at: NodeId, command: &NetworkInspect) -> CommandOutput {
    if command.verbose {
        return CommandOutput::not_simulated(
            "docker network inspect --verbose is not simulated yet",
        );
    }
    let client = ClientRelease::of(context.machine(at));
    let (networks, refusal) = look_up(&command.networks, |name| {
        let network = inspected(context, at, name);
        network.map(|it| Arc::new(status::as_shown_by(client, context, at, &it)))
    });
    finish(print::inspect(&networks, &command.format), refusal)
}

/// `docker network rm`
pub(super) fn rm(context: &mut Context, at: NodeId, command: &NetworkRm) -> CommandOutput {
    rm_each(command, |name| rm_one(context, at, name, command.force))
}

/// Runs `docker network rm` at a manager whose requests to the leader fail with `error`.
pub(in crate::docker) fn rm_leaderless(
    context: &mut Context,
    at: NodeId,
    command: &NetworkRm,
    error: &Refusal,
) -> CommandOutput {
    rm_each(command, |name| {
        if is_of_swarm(context, at, name) {
            error.clone().into()
        } else {
            rm_one(context, at, name, command.force)
        }
    })
}

/// Joins the outputs for each network of `docker network rm`.
fn rm_each(command: &NetworkRm, rm_network: impl FnMut(&str) -> CommandOutput) -> CommandOutput {
    let names = command.networks.iter().map(String::as_str);
    let mut outcomes: Vec<CommandOutput> = names.map(rm_network).collect();
    if outcomes.iter().any(|outcome| outcome.exit_code != 0) {
        outcomes.push(CommandOutput::refused("exit status 1"));
    }
    join(outcomes)
}

/// The client's question before it removes the ingress network (`network/remove.go`).
const INGRESS_WARNING: &str = "WARNING! Before removing the routing-mesh network, make sure all \
     the nodes in your swarm run the same docker engine version. Otherwise, removal may not be \
     effective and functionality of newly create ingress networks will be impaired.\nAre you sure \
     you want to continue? [y/N] ";

fn rm_one(context: &mut Context, at: NodeId, name: &str, force: bool) -> CommandOutput {
    let networks = known_networks(context, at);
    let target = match find_among(&networks, name) {
        Ok(target) => target,
        Err(refusal) if force && refusal.is_not_found() => return CommandOutput::default(),
        Err(refusal) => return refusal.into(),
    };

    let mut printed = String::new();
    if target.shown.ingress {
        printed += INGRESS_WARNING;
        // Only piped input can answer `y`: a simulated terminal has no input.
        let answer = context.client.input().unwrap_or_default();
        if !answer.trim().eq_ignore_ascii_case("y") {
            return CommandOutput::printed(printed);
        }
    }

    match remove_known(context, at, target) {
        Ok(()) => CommandOutput::printed(format!("{printed}{name}\n")),
        Err(refusal) => CommandOutput {
            stdout: printed,
            ..refusal.into()
        },
    }
}

/// Removes a network. Only the client asks before it removes the ingress network, the engine does
/// not.
pub(in crate::docker) fn remove(
    context: &mut Context,
    at: NodeId,
    name: &str,
) -> Result<(), Refusal> {
    let networks = known_networks(context, at);
    let target = find_among(&networks, name)?;
    remove_known(context, at, target)
}

/// Removes a network at a manager whose requests to the leader fail with `error`.
pub(in crate::docker) fn remove_leaderless(
    context: &mut Context,
    at: NodeId,
    name: &str,
    error: &Refusal,
) -> Result<(), Refusal> {
    if is_of_swarm(context, at, name) {
        return Err(error.clone());
    }
    remove(context, at, name)
}

/// What the removal of one network needs from the managers. The engine looks each name up among the
/// networks of the swarm too, and goes on with its own if that fails (`findUniqueNetwork`).
pub(in crate::docker) fn needs_to_remove(context: &Context, at: NodeId, name: &str) -> Needs {
    if is_of_swarm(context, at, name) {
        Needs::Write
    } else {
        Needs::Answer
    }
}

/// Whether a name or id stands for a network of the swarm at a node.
fn is_of_swarm(context: &Context, at: NodeId, name: &str) -> bool {
    let networks = known_networks(context, at);
    find_among(&networks, name).is_ok_and(|it| it.network.is_some())
}

fn remove_known(context: &mut Context, at: NodeId, target: &KnownNetwork) -> Result<(), Refusal> {
    let Some(network) = &target.network else {
        return local::remove(context, at, &target.shown);
    };
    // A worker could only remove its local part of the network, which is in use.
    if let Some(refusal) = refuse_without_manager(context, at) {
        return Err(refusal);
    }

    if let Some(user) = context.hosts.endpoints_in(&target.shown.id).next() {
        let id = &target.shown.id;
        let task = context.ids.text(user.container);
        let message = format!(
            "rpc error: code = FailedPrecondition desc = network {id} is in use by task {task}"
        );
        return Err(Refusal::new(GrpcCode::FailedPrecondition, message));
    }
    Ok(control::remove_network(context, network.id)?)
}

/// Replaces network names by ids. The client does so before it sends a spec, and the engine does so
/// for the names that are left.
pub(crate) fn resolve(
    context: &Context,
    networks: &mut [NetworkAttachmentConfig],
) -> Result<(), Refusal> {
    for attachment in networks {
        let network = find::network(context, &attachment.target).map_err(|missing| {
            local::refuse_for_service(context, &attachment.target).unwrap_or(missing)
        })?;
        attachment.target = context.ids.text(network.id);
    }
    Ok(())
}

fn is_manager(context: &Context, at: NodeId) -> bool {
    let node = context.store.node(at);
    node.is_some_and(|node| node.role == NodeRole::Manager)
}

/// Every network that the engine of a node knows.
fn known_networks(context: &Context, at: NodeId) -> Vec<KnownNetwork> {
    let mut networks = Vec::new();
    let sees_all = is_manager(context, at);
    for network in of_swarm(context, at) {
        if network.is_predefined() {
            continue;
        }
        let is_here = is_on(context, at, network);
        if sees_all || is_here {
            networks.push(KnownNetwork {
                shown: api_swarm_network(context, at, network, is_here),
                network: Some(Arc::clone(network)),
            });
        }
    }

    let host = &context.machine(at).hostname;
    for mut shown in local::on_machine(context, at, host) {
        shown.containers = Some(local::endpoints(context, host, &shown.id));
        networks.push(KnownNetwork {
            shown,
            network: None,
        });
    }
    networks
}

/// Whether a swarm network exists on a node.
fn is_on(context: &Context, at: NodeId, network: &Network) -> bool {
    let Some(node) = context.store.node(at) else {
        return false;
    };
    let standalone_endpoints = &context.hosts.endpoints;
    network.spec.ingress
        || attached_tasks(context, at, network).next().is_some()
        || standalone_endpoints.iter().any(|endpoint| {
            endpoint.host == node.hostname() && endpoint.network_id == context.ids.text(network.id)
        })
}

/// The tasks of a node whose containers are on a network.
fn attached_tasks<'k>(
    context: &'k Context,
    at: NodeId,
    network: &'k Network,
) -> impl Iterator<Item = &'k Arc<Task>> {
    let has_container =
        |task: &Task| (TaskState::Preparing..=TaskState::Running).contains(&task.status.state);
    context.store.tasks_of_node(at).filter(move |task| {
        has_container(task)
            && task
                .networks
                .iter()
                .any(|attachment| attachment.network.id == network.id)
    })
}

/// A swarm network as the Engine API returns it. `is_here` says that the network exists on the
/// node, which then also shows its containers and peers.
fn api_swarm_network(
    context: &Context,
    at: NodeId,
    network: &Network,
    is_here: bool,
) -> ApiNetwork {
    // The allocator stores the driver's options with additions of its own, such as the VXLAN id.
    let options: Labels = if network.driver_state_options.is_empty() {
        network.spec.driver_options.clone()
    } else {
        network.driver_state_options.clone()
    };
    let labels = &network.spec.annotations.labels;

    // An engine describes a network that it does not have from the managers' record. That leaves
    // `EnableIPv4` unset, and has `null` for no labels.
    ApiNetwork {
        id: context.ids.text(network.id),
        name: network.name().to_owned(),
        created: network.meta.created_at,
        scope: "swarm",
        driver: network.driver().to_owned(),
        enable_ipv4: is_here,
        enable_ipv6: false,
        ipam: IpamInspect {
            driver: "default",
            options: None,
            config: Some(network.ipam.iter().map(IpamRange::from).collect()),
        },
        internal: network.spec.internal,
        attachable: network.spec.attachable,
        ingress: network.spec.ingress,
        config_from: ConfigFrom::default(),
        config_only: false,
        options,
        labels: (is_here || !labels.is_empty()).then(|| labels.clone()),
        containers: is_here.then(|| endpoints(context, at, network)),
        peers: if is_here {
            peers(context, network)
        } else {
            Vec::new()
        },
    }
}

/// The endpoints of a node on a network: its containers and its load balancer.
fn endpoints(
    context: &Context,
    at: NodeId,
    network: &Network,
) -> BTreeMap<String, EndpointResource> {
    let host = &context.machine(at).hostname;
    let mut endpoints = task_endpoints(context, at, network);
    endpoints.extend(load_balancer_endpoints(context, at, network));
    endpoints.extend(local::endpoints(
        context,
        host,
        &context.ids.text(network.id),
    ));
    endpoints
}

/// The endpoints of the tasks of a node on a network, by container id.
fn task_endpoints(
    context: &Context,
    at: NodeId,
    network: &Network,
) -> BTreeMap<String, EndpointResource> {
    let seed = context.settings.seed;
    let mut endpoints = BTreeMap::new();
    for task in attached_tasks(context, at, network) {
        let attachment = task.networks.iter().find(|it| it.network.id == network.id);
        let endpoint = EndpointResource::new(
            naming::task_name(context, task),
            endpoint_id(context, task, network.id),
            attachment.and_then(|attachment| attachment.address),
        );
        endpoints.insert(container_id(seed, task.id), endpoint);
    }
    endpoints
}

/// The attachment of a node itself to a network, which is its load balancer, by sandbox name.
fn load_balancer_endpoints(
    context: &Context,
    at: NodeId,
    network: &Network,
) -> BTreeMap<String, EndpointResource> {
    let seed = context.settings.seed;
    let mut endpoints = BTreeMap::new();
    let node = context.store.node(at);
    let node_attachments = node.into_iter().flat_map(|node| &node.attachments);
    for attachment in node_attachments.filter(|it| it.network.id == network.id) {
        let key = if network.spec.ingress {
            "ingress-sbox".to_owned()
        } else {
            format!("lb-{}", network.name())
        };
        let purpose = format!("endpoint of node {} in {}", at.0, network.id.0);
        let endpoint = EndpointResource::new(
            format!("{}-endpoint", network.name()),
            engine_id(seed, &purpose),
            attachment.address,
        );
        endpoints.insert(key, endpoint);
    }
    endpoints
}

/// The id of a task's endpoint on a network.
pub(super) fn endpoint_id(context: &Context, task: &Task, network: NetworkId) -> String {
    let purpose = format!("endpoint of task {} in {}", task.id.0, network.0);
    engine_id(context.settings.seed, &purpose)
}

/// The nodes on a network, as gossip knows them.
fn peers(context: &Context, network: &Network) -> Vec<Peer> {
    let is_peer = |node: &&Arc<Node>| is_on(context, node.id, network);
    let nodes = context.store.nodes().filter(is_peer);
    nodes
        .map(|node| {
            let id = engine_id(context.settings.seed, &format!("peer {}", node.id.0));
            Peer {
                name: print::short_id(&id).to_owned(),
                ip: node.status.addr.clone(),
            }
        })
        .collect()
}

/// The swarm's twin of `host` or `bridge`. A manager shows it for its ID, or for its name in the
/// scope `swarm`.
pub(in crate::docker) fn twin(
    context: &Context,
    at: NodeId,
    name: &str,
    scope: &str,
) -> Option<ApiNetwork> {
    if scope == "local" || !is_manager(context, at) {
        return None;
    }
    let twin = context
        .store
        .networks()
        .filter(|network| network.is_predefined())
        .find(|network| {
            (scope == "swarm" && network.name() == name) || context.ids.text(network.id) == name
        })?;
    Some(api_swarm_network(context, at, twin, false))
}

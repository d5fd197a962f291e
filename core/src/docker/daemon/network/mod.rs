//! `docker network`.
//!
//! Upstream: moby `daemon/server/router/network/network_routes.go`, `daemon/network.go`,
//! `daemon/network/filter.go`, `daemon/cluster/networks.go`. A manager lists all networks of the
//! swarm, a worker those that its tasks use; each engine has its `local` networks in addition.

pub(super) mod local;

mod lingering;

pub(super) use lingering::of_swarm;

use std::sync::Arc;

use super::inspect::{finish, look_up};
use super::{find, join, refuse_without_manager};
use crate::base::collections::{BTreeMap, CollectTree as _};
use crate::base::ids::{NetworkId, NodeId, engine_id};
use crate::docker::cli::CommandOutput;
use crate::docker::cli::network::{
    NetworkCreate, NetworkInspect, NetworkLs, NetworkRm, check_ranges,
};
use crate::docker::cli::print::{self, NetworkRow};
use crate::docker::cli::values::ListFilter;
use crate::manager::control::{self, GrpcCode, Refusal};
use crate::node::agent::container_id;
use crate::state::api::{
    ConfigFrom, EndpointResource, IpamInspect, IpamRange, NetworkInspect as Shown, Peer,
};
use crate::state::context::Context;
use crate::state::engine::is_predefined_network;
use crate::state::model::{
    Labels, Network, NetworkAttachmentConfig, NetworkSpec, Node, NodeRole, OVERLAY, Task, TaskState,
};
use crate::state::naming;
use crate::state::network::ipv6;
use is_predefined_network as is_predefined;

/// A network as a node knows it.
struct KnownNetwork {
    shown: Shown,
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

/// Creates a network of the swarm or of one engine. Returns its id.
pub(in crate::docker) fn create_one(
    context: &mut Context,
    at: NodeId,
    spec: &NetworkSpec,
    scope: &str,
) -> Result<String, Refusal> {
    let name = &spec.annotations.name;
    let is_manager = is_manager(context, at);
    let is_taken = |other: &Arc<Network>| other.name() == name && !other.is_predefined();
    let refuse = |code, message: String| Err(Refusal::new(code, message));
    let is_local = !is_predefined(name) && local::name_of(context, name).as_ref() == Some(name);
    let is_known = context
        .store
        .networks_by_name(name)
        .chain(lingering::removed(context, at))
        .any(is_taken);
    if is_local || is_manager && is_known {
        let message = format!("network with name {name} already exists");
        return refuse(GrpcCode::AlreadyExists, message);
    }
    if is_predefined(name) {
        let message = format!("operation is not permitted on predefined {name} network ");
        return refuse(GrpcCode::PermissionDenied, message);
    }
    if let Some(range) = spec.ipam.iter().find(|it| ipv6::is_address(&it.subnet)) {
        return Err(Refusal::not_simulated(ipv6::refusal(&range.subnet)));
    }
    match spec.driver_name.as_str() {
        _ if local::is_meant(spec, scope) => return local::create(context, at, spec),
        OVERLAY if scope != "local" => {}
        // Without a driver, an engine creates a bridge network, the managers an overlay network.
        "" if spec.ingress || scope == "swarm" => {}
        driver @ ("host" | "null") => {
            return refuse(
                GrpcCode::PermissionDenied,
                format!("only one instance of {driver:?} network is allowed"),
            );
        }
        "" | OVERLAY | "bridge" | "ipvlan" | "macvlan" => {
            return Err(Refusal::not_simulated(
                "only bridge networks of one node and overlay networks of the swarm are simulated",
            ));
        }
        driver => return refuse(GrpcCode::NotFound, format!("plugin {driver:?} not found")),
    }
    if !is_manager && context.store.node(at).is_some() {
        let message = "Cannot create a multi-host network from a worker node. Please create the \
                       network from a manager node.";
        return refuse(GrpcCode::PermissionDenied, message.to_owned());
    }
    if !is_manager {
        return refuse(
            GrpcCode::PermissionDenied,
            "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" \
             to connect this node to swarm and try again."
                .to_owned(),
        );
    }
    if let Err(error) = check_ranges(&spec.ipam) {
        return refuse(GrpcCode::InvalidArgument, error);
    }
    let id = control::create_network(context, spec.clone())?;
    Ok(context.ids.text(id))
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
) -> Result<Vec<Shown>, Refusal> {
    if let Some(refusal) = wrong_filter(filters) {
        return Err(refusal);
    }
    let known = known(context, at).into_iter().map(|known| known.shown);
    Ok(known.filter(|network| passes(network, filters)).collect())
}

/// The network that a node knows by this name or id.
pub(in crate::docker) fn shown(
    context: &Context,
    at: NodeId,
    name: &str,
) -> Result<Shown, Refusal> {
    let known = known(context, at);
    find::among(&known, "network", name, |known| {
        (known.shown.id.as_str(), known.shown.name.as_str())
    })
    .map(|known| known.shown.clone())
}

/// The name of that network. A text that is a name needs no list of containers.
pub(super) fn name_of(context: &Context, at: NodeId, text: &str) -> Result<String, Refusal> {
    let mut own = context
        .hosts
        .networks
        .get(&context.machine(at).hostname)
        .into_iter()
        .flatten();
    if is_predefined_network(text)
        || own.any(|it| it.spec.annotations.name == text)
        || context
            .store
            .networks_by_name(text)
            .any(|it| it.name() == text)
    {
        return Ok(text.to_owned());
    }
    shown(context, at, text).map(|it| it.name)
}

fn wrong_filter(filters: &[ListFilter]) -> Option<Refusal> {
    let is_known = |key: &str| {
        matches!(
            key,
            "dangling" | "driver" | "id" | "label" | "name" | "scope" | "type"
        )
    };
    if let Some(unknown) = filters.iter().find(|filter| !is_known(&filter.key)) {
        let message = format!("invalid filter '{}'", unknown.key);
        return Some(Refusal::invalid(message));
    }
    let of = |key: &str| -> Vec<&str> {
        let values = filters.iter().filter(|filter| filter.key == key);
        values.map(|filter| filter.value.as_str()).collect()
    };
    match of("dangling").as_slice() {
        [] | ["0" | "1" | "false" | "true"] => {}
        [_] => {
            return Some(Refusal::invalid(
                "invalid value for filter 'dangling', must be \"true\" (or \"1\"), or \"false\" \
                 (or \"0\")",
            ));
        }
        _ => {
            return Some(Refusal::invalid(
                "got more than one value for filter key \"dangling\"",
            ));
        }
    }
    let mut kinds = of("type").into_iter();
    let wrong = kinds.find(|kind| !matches!(*kind, "builtin" | "custom"))?;
    Some(Refusal::invalid(format!(
        "invalid filter: 'type'='{wrong}'"
    )))
}

/// Whether a network matches the filters. Values of one key are alternatives, except for labels;
/// different keys must all match.
fn passes(network: &Shown, filters: &[ListFilter]) -> bool {
    let any = |key: &str, holds: &dyn Fn(&str) -> bool| {
        let mut values = filters.iter().filter(|filter| filter.key == key).peekable();
        values.peek().is_none() || values.any(|filter| holds(&filter.value))
    };
    let has_label = |filter: &ListFilter| {
        let (key, value) = filter.value.split_once('=').unwrap_or((&filter.value, ""));
        let found = network.labels.as_ref().and_then(|labels| labels.get(key));
        found.is_some_and(|found| value.is_empty() || found == value)
    };
    let is_used = network
        .containers
        .as_ref()
        .is_some_and(|all| !all.is_empty());
    any("driver", &|value| value == network.driver)
        && any("scope", &|value| value == network.scope)
        && any("name", &|value| network.name.contains(value))
        && any("id", &|value| network.id.contains(value))
        && any("type", &|value| {
            (value == "builtin") == is_predefined(&network.name)
        })
        && any("dangling", &|value| {
            let is_dangling = !is_predefined(&network.name) && !is_used;
            matches!(value, "1" | "true") == is_dangling
        })
        && filters
            .iter()
            .filter(|filter| filter.key == "label")
            .all(has_label)
}

/// `docker network inspect`
pub(super) fn inspect(context: &Context, at: NodeId, command: &NetworkInspect) -> CommandOutput {
    if command.verbose {
        return CommandOutput::not_simulated(
            "docker network inspect --verbose is not simulated yet",
        );
    }
    let (found, refusal) = look_up(&command.networks, |name| {
        shown(context, at, name).map(Arc::new)
    });
    finish(print::inspect(&found, &command.format), refusal)
}

/// `docker network rm`
pub(super) fn rm(context: &mut Context, at: NodeId, command: &NetworkRm) -> CommandOutput {
    let mut outcomes: Vec<CommandOutput> = command
        .networks
        .iter()
        .map(|name| rm_one(context, at, name, command.force))
        .collect();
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
    let known = known(context, at);
    let found = find::among(&known, "network", name, |known| {
        (known.shown.id.as_str(), known.shown.name.as_str())
    });
    let found = match found {
        Ok(found) => found,
        Err(refusal) if force && refusal.is_not_found() => return CommandOutput::default(),
        Err(refusal) => return refusal.into(),
    };
    let mut printed = String::new();
    if found.shown.ingress {
        printed += INGRESS_WARNING;
        // Only piped input can answer `y`: a simulated terminal has no input.
        let answer = context.client.input().unwrap_or_default();
        if !answer.trim().eq_ignore_ascii_case("y") {
            return CommandOutput::printed(printed);
        }
    }
    match remove_known(context, at, found) {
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
    let known = known(context, at);
    let found = find::among(&known, "network", name, |known| {
        (known.shown.id.as_str(), known.shown.name.as_str())
    })?;
    remove_known(context, at, found)
}

fn remove_known(context: &mut Context, at: NodeId, found: &KnownNetwork) -> Result<(), Refusal> {
    let Some(network) = &found.network else {
        return local::remove(context, at, &found.shown);
    };
    // A worker could only remove its local part of the network, which is in use.
    if let Some(refusal) = refuse_without_manager(context, at) {
        return Err(refusal);
    }
    if let Some(user) = context.hosts.endpoints_in(&found.shown.id).next() {
        let (id, task) = (&found.shown.id, context.ids.text(user.container));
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
    for wish in networks {
        let network = find::network(context, &wish.target).map_err(|missing| {
            local::refuse_for_service(context, &wish.target).unwrap_or(missing)
        })?;
        wish.target = context.ids.text(network.id);
    }
    Ok(())
}

fn is_manager(context: &Context, at: NodeId) -> bool {
    let node = context.store.node(at);
    node.is_some_and(|node| node.role == NodeRole::Manager)
}

/// Every network that the engine of a node knows.
fn known(context: &Context, at: NodeId) -> Vec<KnownNetwork> {
    let host = &context.machine(at).hostname;
    let own = local::all(context, at, host)
        .into_iter()
        .map(|shown| KnownNetwork {
            shown: Shown {
                containers: Some(local::endpoints(context, host, &shown.id)),
                ..shown
            },
            network: None,
        });
    let sees_all = is_manager(context, at);
    let networks = of_swarm(context, at).into_iter();
    let of_swarm = networks.filter(|network| !network.is_predefined());
    let of_swarm = of_swarm.filter_map(|network| {
        let is_here = is_on(context, at, network);
        (sees_all || is_here).then(|| KnownNetwork {
            shown: of_the_swarm(context, at, network, is_here),
            network: Some(Arc::clone(network)),
        })
    });
    of_swarm.chain(own).collect()
}

/// Whether a swarm network exists on a node.
fn is_on(context: &Context, at: NodeId, network: &Network) -> bool {
    context.store.node(at).is_some_and(|node| {
        let mut standalone = context.hosts.endpoints.iter();
        network.spec.ingress
            || attached(context, at, network).next().is_some()
            || standalone.any(|it| {
                it.host == node.hostname() && it.network_id == context.ids.text(network.id)
            })
    })
}

/// The tasks of a node whose containers are on a network.
fn attached<'k>(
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

fn of_the_swarm(context: &Context, at: NodeId, network: &Network, is_here: bool) -> Shown {
    let mut options: Labels = network.driver_state_options.clone();
    if options.is_empty() {
        options.clone_from(&network.spec.driver_options);
    }
    let labels = &network.spec.annotations.labels;
    Shown {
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

/// The endpoints of a node on a network: the containers of its tasks and its load balancer.
fn endpoints(
    context: &Context,
    at: NodeId,
    network: &Network,
) -> BTreeMap<String, EndpointResource> {
    let seed = context.settings.seed;
    let tasks = attached(context, at, network).map(|task| {
        let mut attachments = task.networks.iter();
        let own = attachments.find(|attachment| attachment.network.id == network.id);
        let endpoint = EndpointResource::new(
            naming::task_name(context, task),
            endpoint_id(context, task, network.id),
            own.and_then(|attachment| attachment.address),
        );
        (container_id(seed, task.id), endpoint)
    });
    let attachments = context.store.node(at).map(|node| &node.attachments);
    let balancer = attachments
        .into_iter()
        .flatten()
        .filter(|attachment| attachment.network.id == network.id)
        .map(|attachment| {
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
            (key, endpoint)
        });
    let standalone = local::endpoints(
        context,
        &context.machine(at).hostname,
        &context.ids.text(network.id),
    );
    tasks.chain(balancer).chain(standalone).collect_tree()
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
                name: id[..12].to_owned(),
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
) -> Option<Shown> {
    let mut twins = context
        .store
        .networks()
        .filter(|it| it.is_predefined() && is_manager(context, at) && scope != "local");
    let twin = twins
        .find(|it| scope == "swarm" && it.name() == name || context.ids.text(it.id) == name)?;
    Some(of_the_swarm(context, at, twin, false))
}

//! What only several stacks show: that two cannot run in one swarm, and whether the Traefik of one serves the routes of
//! another.

use super::LintOptions;
use super::deploy::{DeployedStack, LintSwarm, LoneStack};
use super::routes::{StackRoutes, SwarmRoutes};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::node::proxy::{ProxyView, named_routers};
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmFinding};
use crate::state::message::finding as message;
use crate::state::model::{PortProtocol, PublishMode, Service};
use crate::state::store::Store;
use crate::tools::rehearse::is_routed;

/// What the other stacks add to the findings of one.
#[derive(Default)]
pub(super) struct CrossStackContext {
    pub(super) conflicts: Vec<RatedFinding>,
    /// The routes of the stack beside the other stacks, or `None` if the stack is only judged alone.
    pub(super) routes: Option<StackRoutes>,
}

/// Something that only one stack of a swarm can have.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum ExclusiveName {
    Port(u32, PortProtocol),
    Router(String),
}

fn exclusive_names(service: &Service) -> Vec<ExclusiveName> {
    // Host ports can be on different nodes, but two Traefiks that both have one are two ways to deploy.
    let ports = service
        .spec
        .endpoint
        .iter()
        .flat_map(|it| &it.ports)
        .filter(|it| {
            it.published_port != 0
                && (it.publish_mode == PublishMode::Ingress || ProxyView::runs_traefik(service))
        });
    let routers = named_routers(service.spec.annotations.labels.iter()).into_iter();
    let ports = ports.map(|it| ExclusiveName::Port(it.published_port, it.protocol));
    ports
        .chain(routers.map(|it| ExclusiveName::Router(it.0)))
        .collect()
}

fn services(stack: &DeployedStack) -> impl Iterator<Item = &Service> {
    let stores = stack
        .swarm
        .iter()
        .map(|it| &it.simulation.swarm().kernel.store);
    stores.flat_map(Store::services).map(|it| &**it)
}

/// Returns the neighbourhood of each stack.
pub(super) fn of(stacks: &[DeployedStack], options: &LintOptions) -> Vec<CrossStackContext> {
    let mut all: Vec<CrossStackContext> = stacks
        .iter()
        .map(|_| CrossStackContext::default())
        .collect();
    let (mut owners, mut pairs) = (FlatMap::new(), FlatSet::new());
    for (index, stack) in stacks.iter().enumerate() {
        for (service, name) in services(stack).flat_map(|it| {
            exclusive_names(it)
                .into_iter()
                .map(move |name| (it.name(), name))
        }) {
            // Each stack may get another value for a variable.
            if matches!(&name, ExclusiveName::Router(it) if stack.lone.placeholder_variables_in(it).next().is_some())
            {
                continue;
            }
            let owner = *owners.entry(name.clone()).or_insert(index);
            if owner == index || !pairs.insert((owner, index)) {
                continue;
            }
            let other = &stacks[owner].lone;
            let file = other.project.relative(&other.deployment().files[0]);
            let message = match name {
                ExclusiveName::Port(port, _) => message::port_conflict(service, port.into(), &file),
                ExclusiveName::Router(router) => {
                    message::router_conflict(service, &router, &file).masked(&options.mask)
                }
            };
            all[index]
                .conflicts
                .push(SwarmFinding::new(FindingKind::Conflict, service, message).into());
        }
    }
    let apart: FlatSet<usize> = pairs.into_iter().flat_map(<[usize; 2]>::from).collect();
    let has = |index: usize, is_meant: fn(&Service) -> bool| services(&stacks[index]).any(is_meant);
    let routed = (0..stacks.len()).filter(|it| {
        !apart.contains(it) && (has(*it, is_routed) || has(*it, ProxyView::runs_traefik))
    });
    let mut routed: Vec<usize> = routed.collect();
    if routed.len() < 2 || !routed.iter().any(|it| has(*it, ProxyView::runs_traefik)) {
        return all;
    }
    // A stack that creates a network has to come before those that join it.
    let networks: FlatMap<usize, _> = (routed.iter())
        .map(|&it| {
            (
                it,
                stacks[it]
                    .lone
                    .deployment()
                    .networks(&stacks[it].lone.project.client),
            )
        })
        .collect();
    let joined: FlatSet<&String> = networks.values().flat_map(|it| &it.1).collect();
    routed.order_by_key(|index| {
        networks
            .get(index)
            .is_some_and(|it| !it.0.iter().any(|it| joined.contains(&it)))
    });
    let members: Vec<&LoneStack> = routed.iter().map(|&it| &stacks[it].lone).collect();
    // If docker refuses one of them here, the others may lack its routers and middlewares.
    let Some(joint) = LintSwarm::of(&members, options)
        .ok()
        .filter(|it| it.failures.iter().all(Option::is_none))
    else {
        return all;
    };
    let routes = SwarmRoutes::new(joint.simulation.swarm());
    for index in routed {
        all[index].routes = Some(routes.of_stack(&stacks[index].lone));
    }
    all
}

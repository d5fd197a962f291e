//! What only several stacks show: that two cannot run in one swarm, and whether the Traefik of one
//! serves the routes of another.

use super::LintOptions;
use super::deploy::{DeployedStack, LintSwarm, LoneStack};
use super::routes::{StackRoutes, SwarmRoutes};
use crate::base::collections::{FlatMap, FlatSet, StableSort as _};
use crate::node::proxy::{ProxyView, named_routers};
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmFinding};
use crate::state::message::finding as message;
use crate::state::model::{PortProtocol, PublishMode, Service};
use crate::state::store::Store;
use crate::tools::advice::rehearse::is_routed;
use crate::tools::deploy::plan::DeploymentNetworks;

/// What the other stacks add to the findings of one.
#[derive(Default)]
pub(super) struct CrossStackContext {
    pub(super) conflicts: Vec<RatedFinding>,
    /// The routes of the stack beside the other stacks, or `None` if the stack is only judged
    /// alone.
    pub(super) routes: Option<StackRoutes>,
}

/// Something that only one stack of a swarm can have.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum ExclusiveName {
    Port(u32, PortProtocol),
    Router(String),
}

fn exclusive_names(service: &Service) -> Vec<ExclusiveName> {
    let mut names = Vec::new();
    for port in service.spec.endpoint.iter().flat_map(|it| &it.ports) {
        // Host ports can be on different nodes, but two Traefiks that both have one are two ways to
        // deploy.
        let is_exclusive = port.published_port != 0
            && (port.publish_mode == PublishMode::Ingress || ProxyView::runs_traefik(service));
        if is_exclusive {
            names.push(ExclusiveName::Port(port.published_port, port.protocol));
        }
    }

    for (router, _) in named_routers(service.spec.annotations.labels.iter()) {
        names.push(ExclusiveName::Router(router));
    }
    names
}

fn services(stack: &DeployedStack) -> impl Iterator<Item = &Service> {
    let stores = stack
        .swarm
        .iter()
        .map(|it| &it.simulation.swarm().kernel.store);
    stores.flat_map(Store::services).map(|it| &**it)
}

/// Returns the exclusive names of a stack, each with the service that has it.
fn claims(stack: &DeployedStack) -> impl Iterator<Item = (&str, ExclusiveName)> {
    let names = services(stack).flat_map(|service| {
        exclusive_names(service)
            .into_iter()
            .map(|name| (service.name(), name))
    });
    names.filter(|(_, name)| match name {
        // Each stack may get another value for a variable.
        ExclusiveName::Router(router) => !stack.lone.has_placeholder(router),
        ExclusiveName::Port(..) => true,
    })
}

/// Returns for each stack what the other stacks add to its findings.
pub(super) fn compare(stacks: &[DeployedStack], options: &LintOptions) -> Vec<CrossStackContext> {
    let mut contexts: Vec<CrossStackContext> = stacks
        .iter()
        .map(|_| CrossStackContext::default())
        .collect();
    add_conflicts(&mut contexts, stacks, options);

    for group in proxy_groups(stacks) {
        for (index, routes) in routes_together(stacks, group, options) {
            let context = &mut contexts[index];
            match &mut context.routes {
                Some(earlier) => earlier.keep_common(&routes),
                None => context.routes = Some(routes),
            }
        }
    }
    contexts
}

/// Adds a conflict to each stack that has a port or a router of an earlier one, once for each pair
/// of stacks.
fn add_conflicts(
    contexts: &mut [CrossStackContext],
    stacks: &[DeployedStack],
    options: &LintOptions,
) {
    let mut owners = FlatMap::new();
    let mut reported_pairs = FlatSet::new();
    for (index, stack) in stacks.iter().enumerate() {
        for (service, name) in claims(stack) {
            let owner = *owners.entry(name.clone()).or_insert(index);
            if owner == index || !reported_pairs.insert((owner, index)) {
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
            contexts[index]
                .conflicts
                .push(SwarmFinding::new(FindingKind::Conflict, service, message).into());
        }
    }
}

/// The exclusive names of each stack, by its index.
struct ClaimedStackNames {
    by_stack: Vec<FlatSet<ExclusiveName>>,
}

impl ClaimedStackNames {
    fn new(stacks: &[DeployedStack]) -> Self {
        let by_stack = stacks
            .iter()
            .map(|stack| claims(stack).map(|(_, name)| name).collect())
            .collect();
        Self { by_stack }
    }

    /// Returns whether a stack is not in a group yet, and claims no name of a member.
    fn can_join(&self, group: &[usize], stack: usize) -> bool {
        let mut taken = group
            .iter()
            .flat_map(|&member| self.by_stack[member].iter());
        !group.contains(&stack) && !taken.any(|name| self.by_stack[stack].contains(name))
    }

    /// Returns a group of `proxy` and each of the `candidates` that fits beside those before it.
    fn group_around(&self, proxy: usize, candidates: impl Iterator<Item = usize>) -> Vec<usize> {
        let mut group = vec![proxy];
        for candidate in candidates {
            if self.can_join(&group, candidate) {
                group.push(candidate);
            }
        }
        group
    }
}

/// Returns groups of stacks that can run in one swarm, by their indexes. Each stack with routes
/// shares a group with each Traefik that it does not conflict with.
fn proxy_groups(stacks: &[DeployedStack]) -> Vec<Vec<usize>> {
    let names = ClaimedStackNames::new(stacks);
    let proxies = stacks_with(stacks, ProxyView::runs_traefik);
    let routed = stacks_with(stacks, is_routed);

    let mut groups: Vec<Vec<usize>> = Vec::new();
    for &proxy in &proxies {
        // The stacks with routes that fit beside this proxy, and share no group with it yet.
        let mut ungrouped = routed.clone();
        ungrouped.retain(|&stack| names.can_join(&[proxy], stack));
        for group in groups.iter().filter(|group| group.contains(&proxy)) {
            ungrouped.retain(|stack| !group.contains(stack));
        }

        // These stacks may conflict with each other, and then need several groups. Each new group
        // takes at least the first of them.
        while !ungrouped.is_empty() {
            // Every stack that fits joins, since it may define a middleware for the others.
            let candidates = ungrouped.iter().chain(&proxies).chain(&routed);
            let group = names.group_around(proxy, candidates.copied());
            ungrouped.retain(|stack| !group.contains(stack));
            groups.push(group);
        }
    }
    groups
}

/// Returns the indexes of the stacks that have a matching service.
fn stacks_with(stacks: &[DeployedStack], matches: fn(&Service) -> bool) -> Vec<usize> {
    (0..stacks.len())
        .filter(|&index| services(&stacks[index]).any(matches))
        .collect()
}

/// Orders a group for deployment: the stacks that create a network which one of them joins come
/// first.
fn in_deployment_order(stacks: &[DeployedStack], mut group: Vec<usize>) -> Vec<usize> {
    let mut created = FlatMap::new();
    let mut joined = FlatSet::new();
    for &index in &group {
        let stack = &stacks[index].lone;
        let DeploymentNetworks {
            created: internal,
            external,
        } = stack.deployment().networks(&stack.project.client);
        created.insert(index, internal);
        joined.extend(external);
    }

    group.order_by_key(|index| {
        let mut networks = created.get(index).into_iter().flatten();
        let provides_network = networks.any(|it| joined.contains(it));
        (!provides_network, *index)
    });
    group
}

/// Deploys a group of stacks to one swarm, and returns the routes of each with its index. Returns
/// nothing unless all of them can be deployed.
fn routes_together(
    stacks: &[DeployedStack],
    group: Vec<usize>,
    options: &LintOptions,
) -> Vec<(usize, StackRoutes)> {
    let group = in_deployment_order(stacks, group);
    let members: Vec<&LoneStack> = group.iter().map(|&index| &stacks[index].lone).collect();
    let Ok(joint) = LintSwarm::deploy(&members, options) else {
        return Vec::new();
    };
    // If docker refuses one of the stacks here, the others may lack its routers and middlewares.
    if joint.failures.iter().any(Option::is_some) {
        return Vec::new();
    }

    let routes = SwarmRoutes::new(joint.simulation.swarm());
    group
        .into_iter()
        .map(|index| (index, routes.of_stack(&stacks[index].lone)))
        .collect()
}

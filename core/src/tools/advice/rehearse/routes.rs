//! Finds the routes that labels ask for, and that no request can take.

use super::belongs;
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::node::proxy::{ProxyRoutes, ProxyView, RouteMistake, named_routers};
use crate::run::report::finding::{FindingDetail, FindingKind, RatedFinding, SwarmFinding};
use crate::run::report::verdict::failing::FindingGround;
use crate::state::message::{finding, proxy as message};
use crate::state::model::{Network, Service};
use crate::swarm::Swarm;

/// A route that no proxy serves.
pub(crate) struct UnservedRoute<'s> {
    pub(crate) name: String,
    pub(crate) service: &'s Service,
    /// Why the route is not served, or `None` if a proxy that is not simulated may serve it.
    pub(crate) why: Option<RouteMistake>,
    /// Whether `why` holds whatever else the real cluster runs, and whatever its stacks are called.
    pub(crate) is_certain: bool,
}

impl UnservedRoute<'_> {
    /// Returns the finding about this route, which fails a command if the route is certain to be
    /// dead.
    pub(crate) fn finding(&self, swarm: &Swarm) -> Option<RatedFinding> {
        let mask = &swarm.kernel.mask;
        let why = self.why.clone()?;
        let message = finding::route_cut(&self.name, why.message).masked(mask);
        let detail = why
            .label_part
            .map(|part| FindingDetail::LabelPart(part).masked(mask));

        let finding = SwarmFinding::new(FindingKind::Route, &mask.text(&self.name), message)
            .with_detail(detail);
        Some(RatedFinding::from(finding).on_ground_if(self.is_certain, FindingGround::Mistake))
    }
}

fn stack_of(service: &Service) -> Option<&str> {
    service
        .spec
        .annotations
        .labels
        .get(LABEL_NAMESPACE)
        .map(String::as_str)
}

/// Returns whether the simulation has every service that can reach this one. That holds for an
/// imported cluster, and for a service that is only on the private networks of `stack`, by default
/// its own.
pub(crate) fn is_self_contained(swarm: &Swarm, service: &Service, stack: Option<&str>) -> bool {
    let context = &swarm.kernel;
    let is_imported = context.observed.taken.is_some();
    if is_imported {
        return true;
    }

    // A network whose name lacks the stack's prefix is meant to be shared with other stacks.
    let stack = stack.or(stack_of(service)).unwrap_or_default();
    let is_private = |network: &Network| {
        belongs(&network.spec.annotations.labels, stack)
            && network.name().starts_with(&format!("{stack}_"))
    };
    service.spec.task.networks.iter().all(|attached| {
        context
            .store
            .networks()
            .any(|it| is_private(it) && context.ids.text(it.id) == attached.target)
    })
}

/// Returns why no Traefik serves a router, or `None` if one may. A router that only some tasks of a
/// Traefik serve counts as not served, because a part of its requests fails.
fn refusal(traefiks: &[ProxyView], service: &Service, router: &str) -> Option<RouteMistake> {
    let mut why = message::not_read(service.name()).into();
    for tasks in traefiks.chunk_by(|a, b| a.service == b.service) {
        let mut loaded_routers = tasks
            .iter()
            .flat_map(|task| &task.table.routers)
            .filter(|loaded| loaded.service == service.id && loaded.name == router)
            .peekable();

        if loaded_routers.peek().is_some() {
            // If none of its tasks refuses the router, this Traefik serves it.
            why = loaded_routers.find_map(|loaded| loaded.refusal.clone())?;
        } else if tasks.iter().any(ProxyView::is_opaque) {
            return None;
        }
    }
    Some(why)
}

/// Returns the running tasks of Traefik, each with the routes that it has on its node.
pub(crate) fn running_traefiks(swarm: &Swarm) -> Vec<ProxyView> {
    let mut proxies = swarm.proxies.views(swarm.cluster(), usize::MAX);
    proxies.retain(ProxyView::is_traefik);
    proxies
}

/// Returns the routers in labels that none of `traefiks` takes. `stack` is the one that is being
/// deployed, if any.
pub(crate) fn unserved<'s>(
    swarm: &'s Swarm,
    traefiks: &[ProxyView],
    stack: Option<&str>,
) -> Vec<UnservedRoute<'s>> {
    // Do not blame the labels if another proxy may serve them.
    let may_be_served = has_other_proxy(swarm, traefiks);
    let reads_containers = traefiks.iter().any(ProxyView::may_read_containers);

    let mut routes = Vec::new();
    for service in swarm.kernel.store.services() {
        let service_routers = named_routers(service.spec.annotations.labels.iter());
        let container_routers = named_routers(service.spec.task.container.labels.iter());
        // A Traefik that reads the labels of containers may serve these routers.
        if reads_containers && !container_routers.is_empty() {
            continue;
        }

        // Routers on the containers only count, as misplaced, if the service has none of its own.
        let are_misplaced = service_routers.is_empty();
        let routers = if are_misplaced {
            &container_routers
        } else {
            &service_routers
        };
        for (router, request) in routers {
            let why = if traefiks.is_empty() {
                // A Traefik that is not simulated may reach a service on a shared network.
                is_self_contained(swarm, service, stack).then(|| message::no_traefik().into())
            } else if are_misplaced {
                Some(message::container_labels(service.name()).into())
            } else if let Some(why) = refusal(traefiks, service, router) {
                Some(why)
            } else {
                // A Traefik serves this router.
                continue;
            };

            routes.push(UnservedRoute {
                name: request.name_in(service.name()),
                service,
                why: if may_be_served { None } else { why },
                is_certain: !traefiks.is_empty(),
            });
        }
    }
    routes
}

/// Whether a service other than `traefiks` may serve routes: a Traefik without a running task,
/// which is reported separately, or, without any running Traefik, a program that mounts Docker's
/// socket.
fn has_other_proxy(swarm: &Swarm, traefiks: &[ProxyView]) -> bool {
    swarm.kernel.store.services().any(|service| {
        let mounts = &service.spec.task.container.mounts;
        let has_socket = mounts.iter().any(|it| it.source.ends_with("docker.sock"));
        let may_be_proxy = ProxyView::runs_traefik(service) || has_socket && traefiks.is_empty();
        may_be_proxy && traefiks.iter().all(|traefik| traefik.service != service.id)
    })
}

/// Returns all routes that fail while their services run: those that are [`unserved`], those to a
/// service on another network than its Traefik, and those that nginx answers with an error.
pub(crate) fn dead_routes<'s>(swarm: &'s Swarm, traefiks: &[ProxyView]) -> Vec<UnservedRoute<'s>> {
    let store = &swarm.kernel.store;
    let mut routes = unserved(swarm, traefiks, None);
    for service in store.services() {
        routes.extend(route_to_other_network(swarm, traefiks, service));
    }

    for entrance in swarm.entrances(ProxyRoutes::Reloaded) {
        if entrance.refusal.is_some()
            && let Some(service) = store.service_by_name(&entrance.service)
        {
            routes.push(UnservedRoute {
                name: entrance.unmasked_name,
                service,
                why: entrance.refusal.map(RouteMistake::from),
                is_certain: true,
            });
        }
    }
    routes
}

/// Returns the first route of a service if some Traefiks forward requests to the service, but none
/// of them is on the network that it needs for that.
fn route_to_other_network<'s>(
    swarm: &Swarm,
    traefiks: &[ProxyView],
    service: &'s Service,
) -> Option<UnservedRoute<'s>> {
    let routers = named_routers(service.spec.annotations.labels.iter());
    let (_, request) = routers.first()?;

    // `reaches` is `None` for a Traefik that forwards nothing to the service.
    let mut forwarding = traefiks
        .iter()
        .filter_map(|traefik| Some((traefik, traefik.reaches(service.id)?)));
    let (proxy, _) = forwarding.clone().next()?;
    if forwarding.any(|(_, shares_network)| shares_network) {
        return None;
    }

    // An external network may be one of the proxy's stack, under a name that could only be guessed.
    let proxy_service = swarm.kernel.store.service(proxy.service);
    let knows_networks = proxy_service.is_some_and(|it| stack_of(it) == stack_of(service))
        || is_self_contained(swarm, service, None);

    // A router that only redirects never calls its service.
    let mut labels = service.spec.annotations.labels.keys();
    let may_redirect = labels.any(|it| it.to_ascii_lowercase().contains(".redirectregex."));

    Some(UnservedRoute {
        name: request.name_in(service.name()),
        service,
        why: Some(message::other_network(service.name()).into()),
        is_certain: knows_networks && !may_redirect,
    })
}

/// Returns a finding for each route that is dead while nothing fails. A search cannot test such a
/// route.
pub(crate) fn dead_route_findings(swarm: &Swarm) -> Vec<RatedFinding> {
    let routes = dead_routes(swarm, &running_traefiks(swarm));
    routes.iter().filter_map(|it| it.finding(swarm)).collect()
}

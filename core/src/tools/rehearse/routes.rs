//! Finds the routes that labels ask for, and that no request can take.

use super::belongs;
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::node::proxy::{ProxyView, named_routers};
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmFinding};
use crate::state::message::{Message, finding, proxy as message};
use crate::state::model::{Network, Service};
use crate::swarm::Swarm;

/// A route that no proxy serves.
pub(crate) struct UnservedRoute<'s> {
    pub(crate) name: String,
    pub(crate) service: &'s Service,
    /// Why the route is not served, or `None` if a proxy that is not simulated may serve it.
    pub(crate) why: Option<Message>,
    /// Whether `why` holds whatever else the real cluster runs, and whatever its stacks are called.
    pub(crate) is_certain: bool,
}

impl UnservedRoute<'_> {
    /// Returns the finding about this route, which fails a command if the route is certain to be
    /// dead.
    pub(crate) fn finding(&self, swarm: &Swarm) -> Option<RatedFinding> {
        let mask = &swarm.kernel.mask;
        let message = finding::route_cut(&self.name, self.why.clone()?).masked(mask);
        let finding = SwarmFinding::new(FindingKind::Route, &mask.text(&self.name), message);
        Some(RatedFinding::from(finding).failing(self.is_certain))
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
    let (context, stack) = (
        &swarm.kernel,
        stack.or(stack_of(service)).unwrap_or_default(),
    );
    // A network whose name lacks the stack's prefix is meant to be shared with other stacks.
    let is_private = |it: &Network| {
        belongs(&it.spec.annotations.labels, stack) && it.name().starts_with(&format!("{stack}_"))
    };
    context.observed.taken.is_some()
        || service.spec.task.networks.iter().all(|attached| {
            (context.store.networks())
                .any(|it| is_private(it) && context.ids.text(it.id) == attached.target)
        })
}

/// Returns why no Traefik serves a router, or `None` if one may. A router that only some tasks of a
/// Traefik serve counts as not served, because a part of its requests fails.
fn refusal(traefiks: &[ProxyView], service: &Service, router: &str) -> Option<Message> {
    let mut why = message::not_read(service.name());
    for tasks in traefiks.chunk_by(|a, b| a.service == b.service) {
        let fates = tasks.iter().flat_map(|it| &it.table.routers);
        let mut fates = fates
            .filter(|it| it.service == service.id && it.name == router)
            .peekable();
        if fates.peek().is_some() {
            why = fates.find_map(|it| it.refusal.clone())?;
        } else if tasks.iter().any(ProxyView::is_opaque) {
            return None;
        }
    }
    Some(why)
}

/// Returns the running tasks of Traefik, each with the routes that it has on its node.
pub(crate) fn running_traefiks(swarm: &Swarm) -> Vec<ProxyView> {
    let mut all = swarm.proxies.views(swarm.cluster(), usize::MAX);
    all.retain(ProxyView::is_traefik);
    all
}

/// Returns the routers in labels that none of `traefiks` takes. `stack` is the one that is being
/// deployed, if any.
pub(crate) fn unserved<'s>(
    swarm: &'s Swarm,
    traefiks: &[ProxyView],
    stack: Option<&str>,
) -> Vec<UnservedRoute<'s>> {
    let (store, mut found) = (&swarm.kernel.store, Vec::new());
    // Do not blame the labels if another proxy may serve them: a Traefik without a running task,
    // which is reported separately, or, without any running Traefik, a program that mounts Docker's
    // socket.
    let has_other = store.services().any(|it| {
        let container = &it.spec.task.container;
        let has_socket = container
            .mounts
            .iter()
            .any(|it| it.source.ends_with("docker.sock"));
        (ProxyView::runs_traefik(it) || has_socket && traefiks.is_empty())
            && traefiks.iter().all(|view| view.service != it.id)
    });
    let reads_containers = traefiks.iter().any(ProxyView::may_read_containers);
    for service in store.services() {
        let own = named_routers(service.spec.annotations.labels.iter());
        let inner = named_routers(service.spec.task.container.labels.iter());
        if reads_containers && !inner.is_empty() {
            continue;
        }
        for (router, request) in if own.is_empty() { &inner } else { &own } {
            let why = if traefiks.is_empty() {
                is_self_contained(swarm, service, stack).then(message::no_traefik)
            } else if own.is_empty() {
                Some(message::container_labels(service.name()))
            } else if let Some(why) = refusal(traefiks, service, router) {
                Some(why)
            } else {
                continue;
            };
            found.push(UnservedRoute {
                name: request.name_in(service.name()),
                service,
                why: why.filter(|_| !has_other),
                is_certain: !traefiks.is_empty(),
            });
        }
    }
    found
}

/// Returns all routes that fail while their services run: those that are [`unserved`], those to a
/// service on another network than its Traefik, and those that nginx answers with an error.
pub(crate) fn dead_routes<'s>(swarm: &'s Swarm, traefiks: &[ProxyView]) -> Vec<UnservedRoute<'s>> {
    let (store, mut found) = (&swarm.kernel.store, unserved(swarm, traefiks, None));
    for service in store.services() {
        let routers = named_routers(service.spec.annotations.labels.iter());
        let reaches = || {
            traefiks
                .iter()
                .filter_map(|it| Some((it, it.reaches(service.id)?)))
        };
        let first = routers
            .first()
            .and_then(|router| Some((router, reaches().next()?)));
        let Some(((_, request), (proxy, _))) = first.filter(|_| reaches().all(|it| !it.1)) else {
            continue;
        };
        // An external network may be one of the proxy's stack, under a name that could only be
        // guessed.
        let knows_networks = store
            .service(proxy.service)
            .is_some_and(|it| stack_of(it) == stack_of(service))
            || is_self_contained(swarm, service, None);
        // A router that only redirects never calls its service.
        let mut labels = service.spec.annotations.labels.keys();
        let may_redirect = labels.any(|it| it.to_ascii_lowercase().contains(".redirectregex."));

        found.push(UnservedRoute {
            name: request.name_in(service.name()),
            service,
            why: Some(message::other_network(service.name())),
            is_certain: knows_networks && !may_redirect,
        });
    }
    found.extend(swarm.entrances(true).into_iter().filter_map(|it| {
        Some(UnservedRoute {
            why: Some(it.refusal?),
            service: store.service_by_name(&it.service)?,
            name: it.unmasked_name,
            is_certain: true,
        })
    }));
    found
}

/// Returns a finding for each route that is dead while nothing fails. A search cannot test such a
/// route.
pub(crate) fn dead_route_findings(swarm: &Swarm) -> Vec<RatedFinding> {
    let routes = dead_routes(swarm, &running_traefiks(swarm));
    routes.iter().filter_map(|it| it.finding(swarm)).collect()
}

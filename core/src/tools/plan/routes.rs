//! Compares the routes of proxies before and after a deployment. Finds routes that disappear, and routes that labels
//! declare but no proxy serves.

use super::requests::CutRoute;
use super::{DeploymentPlan, belongs};
use crate::base::collections::StableSort as _;
use crate::node::proxy::{Handling, ProxyView, named_routers};
use crate::run::report::routes::{RouteResult, route_assumptions};
use crate::run::report::verdict::AssumptionKind;
use crate::state::message::{Message, finding, proxy as message};
use crate::state::model::{Network, Service};
use crate::swarm::{Entrance, Swarm};

/// A route that labels ask for, and that no proxy serves.
struct UnservedRoute<'s> {
    name: String,
    service: &'s Service,
    /// Why the route is not served, or `None` if a proxy that is not simulated may serve it.
    why: Option<Message>,
}

/// Returns whether the simulation has every service that can reach this one. That holds for an imported cluster, and
/// for a service that is only on its stack's private networks.
fn is_self_contained(swarm: &Swarm, service: &Service, stack: &str) -> bool {
    let context = &swarm.kernel;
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

/// Returns why no Traefik serves a router, or `None` if one may. A router that only some tasks of a Traefik serve
/// counts as not served, because a part of its requests fails.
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

fn unserved<'s>(swarm: &'s Swarm, stack: &str) -> Vec<UnservedRoute<'s>> {
    let (store, mut found) = (&swarm.kernel.store, Vec::new());
    let mut traefiks = swarm.proxies.views(swarm.cluster(), usize::MAX);
    traefiks.retain(ProxyView::is_traefik);
    // Do not blame the labels if another proxy may serve them: a Traefik without a running task, which is reported
    // separately, or, without any running Traefik, a program that mounts Docker's socket.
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
            } else if let Some(why) = refusal(&traefiks, service, router) {
                Some(why)
            } else {
                continue;
            };
            let place = if request.host.is_empty() {
                service.name()
            } else {
                &request.host
            };
            found.push(UnservedRoute {
                name: request.name_at(place),
                service,
                why: why.filter(|_| !has_other),
            });
        }
    }
    found
}

/// Returns whether a route that worked before the deployment is gone, so that its requests are no longer forwarded to
/// its service.
fn is_gone([before, after]: [&Swarm; 2], old: &Entrance, entrances: &[Entrance]) -> bool {
    let key = |it: &Entrance| (it.port.published_port, it.port.protocol);
    let mut on_port = entrances.iter().filter(|it| key(it) == key(old));
    let Some(door) = on_port.clone().next() else {
        return true;
    };
    if on_port.any(|it| it.request == old.request && it.upstream.is_some()) {
        return false;
    }
    let (Some(was), Some(is)) = (before.table_behind(old), after.table_behind(door)) else {
        return false;
    };
    let (request, port) = (&old.request, Some(door.port.target_port));
    let known = was.doubts_about(request, Some(old.port.target_port));
    match &*is.handling(request, port) {
        Handling::Forwards(call) if Some(&call.service) == old.upstream.as_ref() => false,
        Handling::Fixed(300.., _) => false,
        Handling::Fails(_) | Handling::Closed => true,
        // With any other handling of the request, the route is gone, unless the proxy's config has new parts that are
        // not simulated. Those parts are reported as assumptions instead.
        _ => is.doubts_about(request, port).is_subset(&known),
    }
}

/// Adds the routes that are broken after the deployment to the plan, and an assumption for the routes that only a proxy
/// outside of the simulation could serve.
pub(super) fn compare(plan: &mut DeploymentPlan, [before, after]: [&Swarm; 2]) {
    let (stack, verdict) = (plan.stack.as_str(), &mut plan.verdict);
    let (results, cuts) = (&mut plan.routes, &mut plan.cut_routes);
    let (mut worked, entrances) = (before.entrances(true), after.entrances(true));
    worked.retain(|it| it.upstream.is_some() && !it.is_broken);
    let mask = &after.kernel.mask;
    let mut add = |name: &str, why: Message, is_mistake: bool| {
        if cuts.iter().any(|it| it.route == name) {
            return;
        }
        match results.iter_mut().find(|it| it.route == name) {
            Some(result) => result.stays_broken = true,
            None => results.push(RouteResult {
                route: name.to_owned(),
                requests: 0,
                failed_requests: 0,
                causes: vec![why.masked(mask).to_string()],
                stays_broken: true,
            }),
        }
        cuts.push(CutRoute {
            route: name.to_owned(),
            message: finding::route_cut(name, why).masked(mask),
            fails: is_mistake && worked.iter().any(|it| it.unmasked_name == name),
        });
    };
    let is_own = |it: &Service| belongs(&it.spec.annotations.labels, stack);
    let (known, mut unproxied) = (unserved(before, stack), Vec::new());
    for route in unserved(after, stack) {
        let is_old = known
            .iter()
            .any(|it| it.name == route.name && it.why.is_some() == route.why.is_some());
        match route.why {
            _ if is_old && !is_own(route.service) => {}
            Some(why) => add(&route.name, why, true),
            None => unproxied.push(route.name),
        }
    }
    for entrance in &entrances {
        let proxy = after.kernel.store.service_by_name(&entrance.service);
        if let Some(why) = entrance
            .refusal
            .clone()
            .filter(|_| proxy.is_some_and(|it| is_own(it)))
        {
            add(&entrance.unmasked_name, why, true);
        }
    }
    for old in worked
        .iter()
        .filter(|it| is_gone([before, after], it, &entrances))
    {
        let service = old.upstream.as_deref().unwrap_or_default();
        // A route that is gone does not fail the plan, because its label may have been removed on purpose.
        add(
            &old.unmasked_name,
            message::gone(&old.port.published_port.to_string(), service),
            false,
        );
    }
    if !after
        .kernel
        .store
        .services()
        .any(|it| is_own(it) && ProxyView::runs_traefik(it))
    {
        unproxied.retain(|name| cuts.iter().all(|it| it.route != *name));
        verdict.assume(
            AssumptionKind::Proxy,
            unproxied.iter().map(|it| mask.text(it).into_owned()),
        );
    }
    // Put new assumptions first, because a report shows only the first few.
    if let Some(assumption) = verdict
        .assumed
        .iter_mut()
        .find(|it| it.is(AssumptionKind::Route))
    {
        let old = route_assumptions(before);
        assumption.subjects.order_by_key(|it| old.contains(it));
    }
}

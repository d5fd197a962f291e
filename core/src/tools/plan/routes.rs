//! Compares the routes of proxies before and after a deployment. Finds routes that disappear, and
//! routes that labels declare but no proxy serves.

use super::requests::CutRoute;
use super::{DeploymentPlan, belongs};
use crate::base::collections::StableSort as _;
use crate::node::proxy::{Handling, ProxyView};
use crate::run::report::routes::{RouteResult, route_assumptions};
use crate::run::report::verdict::AssumptionKind;
use crate::state::message::{Message, finding, proxy as message};
use crate::state::model::Service;
use crate::swarm::{Entrance, Swarm};
use crate::tools::rehearse::{running_traefiks, unserved};

/// Returns whether a route that worked before the deployment is gone, so that its requests are no
/// longer forwarded to its service.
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
        // With any other handling of the request, the route is gone, unless the proxy's config has
        // new parts that are not simulated. Those parts are reported as assumptions instead.
        _ => is.doubts_about(request, port).is_subset(&known),
    }
}

/// Adds the routes that are broken after the deployment to the plan, and an assumption for the
/// routes that only a proxy outside of the simulation could serve.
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
    let [known, found] = [before, after].map(|it| unserved(it, &running_traefiks(it), Some(stack)));
    let mut unproxied = Vec::new();
    for route in found {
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
        // A route that is gone does not fail the plan, because its label may have been removed on
        // purpose.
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

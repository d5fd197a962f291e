//! What a deployment does to requests from outside.

use super::{Risk, RiskKind};
use super::{WATCH_NS, belongs};
use crate::base::collections::FlatSet;
use crate::base::time::{SECOND, SimTime};
use crate::node::mesh::loses_changed_ports;
use crate::run::report::routes::RouteResult;
use crate::run::report::traffic;
use crate::run::simulation::Simulation;
use crate::state::context::Context;
use crate::state::endpoints::ingress_ports;
use crate::state::message::{Message, finding, risk as message};
use crate::state::model::{Service, TaskState, UpdateOrder};
use crate::state::request_stats::Cause;
use crate::state::store::Store;
use crate::swarm::Entrance;
use crate::tools::rehearse::{ClientProfile, proxy_wait_ns};

/// How long gossip and the load balancer may take to catch up with a swarm that has settled.
const CATCH_UP_NS: u64 = 3 * SECOND;
/// How long test requests are sent once the deployment has settled and the load balancer has caught
/// up. A port or route that fails in this time counts as broken.
const PROBE_NS: u64 = 3 * SECOND;

/// A route that is broken for a known reason.
#[derive(Clone, Debug)]
pub(super) struct CutRoute {
    pub(super) route: String,
    pub(super) message: Message,
    /// Whether the broken route fails the plan.
    pub(super) fails: bool,
}

/// The results of the requests, and the routes that the deployment breaks for good.
pub(super) type RouteFindings = (Vec<RouteResult>, Vec<CutRoute>);

/// Repeats the deployment while clients send requests to the published ports and routes that
/// involve the stack. `deploy` types the command, and `after` is the result of the deployment
/// without clients.
pub(super) fn send(
    before: &Simulation,
    after: &Simulation,
    settled_at: Option<SimTime>,
    stack: &str,
    deploy: impl FnOnce(&mut Simulation),
) -> RouteFindings {
    let swarm = after.swarm();
    let is_own = |name: &str| {
        let service = [swarm, before.swarm()]
            .into_iter()
            .find_map(|it| it.kernel.store.service_by_name(name));
        service.is_some_and(|it| belongs(&it.spec.annotations.labels, stack))
    };
    // If services call each other, test every port and route, because any of them may depend on the
    // stack.
    let has_calls = swarm.proxies.callers().next().is_some();
    let mut entrances = swarm.entrances(true);
    entrances.retain(|it| {
        has_calls || is_own(&it.service) || it.upstream.as_deref().is_some_and(is_own)
    });
    if entrances.is_empty() {
        return RouteFindings::default();
    }
    let known = before.swarm().entrances(true);
    let known: FlatSet<(&str, bool)> = known
        .iter()
        .map(|it| (&*it.unmasked_name, it.is_broken))
        .collect();
    let worked = |entrance: &Entrance| known.contains(&(&*entrance.unmasked_name, false));
    // Give proxies time to discover the current services first.
    let wait_ns = |run: &Simulation| proxy_wait_ns(run.swarm()) + CATCH_UP_NS;
    let begins_at = before.moment().time + wait_ns(before);
    let warm_ups = swarm
        .kernel
        .settings
        .images
        .values()
        .filter_map(|it| it.serving.warm_up);
    let warm_at = settled_at.unwrap_or(after.moment().time)
        + warm_ups.map(|it| it.0.min(WATCH_NS)).max().unwrap_or(0);
    let probes_at = begins_at + warm_at.since(before.moment().time) + wait_ns(after);
    let ends_at = probes_at + PROBE_NS;
    let clients = entrances.iter().flat_map(|it| {
        let from = if worked(it) { begins_at } else { probes_at };
        [
            ClientProfile::STRICT.client(it, from, ends_at),
            ClientProfile::STRICT.client(it, probes_at, ends_at),
        ]
    });
    let clients: Vec<_> = clients.collect();
    let timeout_ns = clients.iter().map(|it| it.timeout.0).max().unwrap_or(0);
    let mut run = before.with_clients(&clients);
    run.run_until(begins_at);
    deploy(&mut run);
    run.run_until(SimTime(ends_at.0.saturating_add(timeout_ns)));

    let (mut routes, mut broken) = RouteFindings::default();
    for (entrance, views) in entrances.iter().zip(traffic::sums(&run).chunks_exact(2)) {
        let probe = &views[1];
        routes.push(RouteResult {
            route: entrance.unmasked_name.clone(),
            stays_broken: probe.counts.failed() > 0,
            ..RouteResult::of(&views[0])
        });
        let was_broken = known.contains(&(&*entrance.unmasked_name, true));
        let cut = probe
            .upstream
            .iter()
            .find(|it| it.cause == Cause::NoNetwork);
        if let Some(cut) = cut.filter(|_| !was_broken) {
            let why = crate::state::message::traffic::off_network(&cut.service);
            broken.push(CutRoute {
                route: entrance.unmasked_name.clone(),
                message: finding::route_cut(&entrance.unmasked_name, why).masked(after.mask()),
                fails: true,
            });
        }
    }
    (routes, broken)
}

/// Returns a risk for each service whose published ports change while old tasks still run, if any
/// node's engine then drops the new tasks from the routing mesh.
pub(super) fn port_changes(before: &Store, after: &Context) -> Vec<Risk> {
    let ports = |service: &Service| {
        ingress_ports(service.endpoint.as_deref())
            .copied()
            .collect::<Vec<_>>()
    };
    let overlaps = |old: &Service, new: &Service| {
        let tasks = before.tasks_of_service(old.id);
        let count = tasks
            .filter(|it| it.status.state == TaskState::Running)
            .count() as u64;
        let config = new.spec.update.as_ref();
        let (order, parallelism) =
            config.map_or((UpdateOrder::StopFirst, 1), |it| (it.order, it.parallelism));
        count > 0 && (order == UpdateOrder::StartFirst || (1..count).contains(&parallelism))
    };
    let changed = after.store.services().filter(|new| {
        before.service(new.id).is_some_and(|old| {
            let (was, is) = (ports(old), ports(new));
            was != is && !was.is_empty() && !is.is_empty() && overlaps(old, new)
        })
    });
    let nodes = after
        .store
        .nodes()
        .filter(|node| loses_changed_ports(after, node.id));
    let count = nodes.count() as u64;
    let risk = |service: &Service| {
        Risk::with_full_message(
            RiskKind::PortChange,
            service.name(),
            message::port_change(count),
        )
    };
    changed.filter(|_| count > 0).map(|it| risk(it)).collect()
}

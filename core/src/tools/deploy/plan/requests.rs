//! What a deployment does to requests from outside.

use super::{Risk, RiskKind, WATCH_NS, belongs};
use crate::base::collections::FlatSet;
use crate::base::time::{SECOND, SimTime};
use crate::node::mesh::loses_changed_ports;
use crate::node::proxy::ProxyRoutes;
use crate::run::report::routes::RouteResult;
use crate::run::report::traffic;
use crate::run::simulation::Simulation;
use crate::state::context::Context;
use crate::state::endpoints::ingress_ports;
use crate::state::message::traffic::off_network;
use crate::state::message::{Message, finding, risk as message};
use crate::state::model::{Service, TaskState, UpdateOrder};
use crate::state::request_stats::Cause;
use crate::state::store::Store;
use crate::swarm::{Entrance, Swarm};
use crate::tools::advice::rehearse::{ClientProfile, proxy_wait_ns};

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

/// What test requests have shown about the published ports and routes.
#[derive(Default)]
pub(super) struct TestedRoutes {
    pub(super) results: Vec<RouteResult>,
    /// The routes that the deployment breaks by leaving a service off its caller's network.
    pub(super) cut: Vec<CutRoute>,
}

/// When the clients of a deployment send their requests.
struct RequestSchedule {
    /// When the stack is deployed, and requests to the routes that worked before begin.
    begins_at: SimTime,
    /// From when on a failed request means that its route is broken.
    probes_from: SimTime,
    ends_at: SimTime,
}

impl RequestSchedule {
    fn new(before: &Simulation, after: &Simulation, settled_at: Option<SimTime>) -> Self {
        // Give proxies time to discover the current services first.
        let wait_ns = |run: &Simulation| proxy_wait_ns(run.swarm()) + CATCH_UP_NS;
        let begins_at = before.moment().time + wait_ns(before);

        let images = after.swarm().kernel.settings.images.values();
        let warm_up_ns = images
            .filter_map(|image| image.serving.warm_up)
            .map(|warm_up| warm_up.0.min(WATCH_NS))
            .max()
            .unwrap_or(0);
        let warm_at = settled_at.unwrap_or(after.moment().time) + warm_up_ns;

        let probes_from = begins_at + warm_at.since(before.moment().time) + wait_ns(after);
        Self {
            begins_at,
            probes_from,
            ends_at: probes_from + PROBE_NS,
        }
    }
}

/// Repeats the deployment while clients send requests to the published ports and routes that
/// involve the stack. `deploy` types the command, and `after` is the result of the deployment
/// without clients.
pub(super) fn redeploy_with_clients(
    stack: &str,
    before: &Simulation,
    after: &Simulation,
    settled_at: Option<SimTime>,
    deploy: impl FnOnce(&mut Simulation),
) -> TestedRoutes {
    let entrances = involved_entrances(before.swarm(), after.swarm(), stack);
    if entrances.is_empty() {
        return TestedRoutes::default();
    }

    let old_entrances = before.swarm().entrances(ProxyRoutes::Reloaded);
    let working_before = names(old_entrances.iter().filter(|it| !it.is_broken));
    let broken_before = names(old_entrances.iter().filter(|it| it.is_broken));

    let schedule = RequestSchedule::new(before, after, settled_at);
    let run = deploy_with_clients(before, &entrances, &working_before, &schedule, deploy);

    // The totals come in the order of the clients, of which each entrance has two.
    let client_sums = traffic::sums(&run);
    let (pairs, _) = client_sums.as_chunks::<2>();

    let mut routes = TestedRoutes::default();
    for (entrance, [counter, probe]) in entrances.iter().zip(pairs) {
        let route = entrance.unmasked_name.as_str();
        routes.results.push(RouteResult {
            route: route.to_owned(),
            stays_broken: probe.counts.failed() > 0,
            ..RouteResult::of(counter)
        });

        let mut failed_calls = probe.upstream.iter();
        if !broken_before.contains(&route)
            && let Some(call) = failed_calls.find(|it| it.cause == Cause::NoNetwork)
        {
            routes.cut.push(CutRoute {
                route: route.to_owned(),
                message: finding::route_cut(route, off_network(&call.service)).masked(after.mask()),
                fails: true,
            });
        }
    }
    routes
}

/// Deploys to a fork of `before`, and runs it until the last request has ended. Each entrance gets
/// two clients, in this order: one counts the failed requests, and one probes at the end.
fn deploy_with_clients(
    before: &Simulation,
    entrances: &[Entrance],
    working_before: &FlatSet<&str>,
    schedule: &RequestSchedule,
    deploy: impl FnOnce(&mut Simulation),
) -> Simulation {
    let RequestSchedule {
        begins_at,
        probes_from,
        ends_at,
    } = *schedule;
    let mut clients = Vec::new();
    for entrance in entrances {
        // An entrance that did not work before the deployment is only tested after it.
        let worked = working_before.contains(&entrance.unmasked_name.as_str());
        let from = if worked { begins_at } else { probes_from };
        clients.push(ClientProfile::STRICT.client(entrance, from, ends_at));
        clients.push(ClientProfile::STRICT.client(entrance, probes_from, ends_at));
    }

    let timeout_ns = clients.iter().map(|it| it.timeout.0).max().unwrap_or(0);
    let mut run = before.with_clients(&clients);
    run.run_until(begins_at);
    deploy(&mut run);
    run.run_until(SimTime(ends_at.as_nanos().saturating_add(timeout_ns)));
    run
}

fn names<'e>(entrances: impl Iterator<Item = &'e Entrance>) -> FlatSet<&'e str> {
    entrances.map(|it| it.unmasked_name.as_str()).collect()
}

/// Returns the published ports and routes after a deployment that may depend on the stack.
fn involved_entrances(before: &Swarm, after: &Swarm, stack: &str) -> Vec<Entrance> {
    let mut entrances = after.entrances(ProxyRoutes::Reloaded);
    // If services call each other, test every port and route, because any of them may depend on the
    // stack.
    if after.proxies.callers().next().is_some() {
        return entrances;
    }

    let is_in_stack = |name: &str| {
        [after, before]
            .into_iter()
            .find_map(|swarm| swarm.kernel.store.service_by_name(name))
            .is_some_and(|service| belongs(&service.spec.annotations.labels, stack))
    };
    entrances.retain(|entrance| {
        is_in_stack(&entrance.service) || entrance.upstream.as_deref().is_some_and(is_in_stack)
    });
    entrances
}

/// Returns a risk for each service whose published ports change while old tasks still run, if any
/// node's engine then drops the new tasks from the routing mesh.
pub(super) fn port_changes(before: &Store, after: &Context) -> Vec<Risk> {
    let nodes = after.store.nodes();
    let affected_count = nodes
        .filter(|node| loses_changed_ports(after, node.id))
        .count() as u64;
    if affected_count == 0 {
        return Vec::new();
    }

    let mut risks = Vec::new();
    for new in after.store.services() {
        if let Some(old) = before.service(new.id)
            && changes_ingress_ports(old, new)
            && runs_old_and_new_tasks(before, new)
        {
            let message = message::port_change(affected_count);
            risks.push(Risk::with_full_message(
                RiskKind::PortChange,
                new.name(),
                message,
            ));
        }
    }
    risks
}

/// Whether both versions of a service publish ports in the routing mesh, but not the same.
fn changes_ingress_ports(old: &Service, new: &Service) -> bool {
    let old_ports: Vec<_> = ingress_ports(old.endpoint.as_deref()).collect();
    let new_ports: Vec<_> = ingress_ports(new.endpoint.as_deref()).collect();
    old_ports != new_ports && !old_ports.is_empty() && !new_ports.is_empty()
}

/// Whether the update of a service starts a new task while an old one still runs.
fn runs_old_and_new_tasks(before: &Store, service: &Service) -> bool {
    let tasks = before.tasks_of_service(service.id);
    let running_count = tasks
        .filter(|task| task.status.state == TaskState::Running)
        .count() as u64;

    let update = service.spec.update.as_ref();
    let starts_first = update.is_some_and(|it| it.order == UpdateOrder::StartFirst);
    let parallelism = update.map_or(1, |it| it.parallelism);
    let goes_in_batches = (1..running_count).contains(&parallelism);
    running_count > 0 && (starts_first || goes_in_batches)
}

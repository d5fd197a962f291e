//! The clients that send requests during a maintenance.

use crate::base::collections::FlatSet;
use crate::base::time::{SECOND, SimTime};
use crate::base::units::Rate;
use crate::node::traffic::TrafficTarget;
use crate::run::scenario::Scenario;
use crate::run::simulation::Simulation;
use crate::state::context::Context;
use crate::state::model::PublishMode;
use crate::swarm::Entrance;
use crate::tools::plan;

/// Requests per second to each published port, in thousandths.
const RATE_MILLI: u64 = 10_000;
/// Clients of a large cluster send fewer requests, so that there are about this many in all.
const REQUEST_COUNT: u64 = 1_000_000;
/// Each reboot changes the table of each port on each node. Beyond this many tables, clients use fewer nodes.
const TABLE_COUNT_MAX: usize = 300;
/// The fewest nodes that a port of the routing mesh is asked on.
const NODE_COUNT_MIN: usize = 8;

/// Adds a client for each published port and each route, or lets the scenario's own clients go on. Returns what they
/// leave unknown.
pub(super) fn send_requests(
    scenario: &mut Scenario,
    settled: &Simulation,
    from: SimTime,
    duration_ns: u64,
) -> Vec<String> {
    let until = SimTime(
        from.as_nanos()
            .saturating_add(duration_ns.saturating_mul(10)),
    );
    if !scenario.traffic.is_empty() {
        for client in &mut scenario.traffic {
            client.until = until;
        }
        return Vec::new();
    }
    let context = &settled.swarm().kernel;
    let entrances = settled.swarm().entrances(true).into_iter();
    let (broken, open): (Vec<_>, Vec<_>) = entrances.partition(|it| it.is_broken);
    let unknown = |it: &Entrance| {
        format!(
            "what becomes of {}: that route already fails before the maintenance",
            it.name
        )
    };
    let mut unknown: Vec<String> = broken.iter().map(unknown).collect();
    let count = open.len() as u64 * (duration_ns / SECOND).max(1);
    let rate = Rate((REQUEST_COUNT * 1_000 / count.max(1)).clamp(100, RATE_MILLI));
    scenario.traffic = open.iter().map(|it| it.client(rate, from, until)).collect();

    let ports: FlatSet<u32> = open.iter().map(|it| it.port.published_port).collect();
    let all: Vec<&str> = context.store.nodes().map(|it| it.hostname()).collect();
    let share = (TABLE_COUNT_MAX / ports.len().max(1)).max(NODE_COUNT_MIN);
    if all.len() <= share {
        return unknown;
    }
    for (client, entrance) in scenario.traffic.iter_mut().zip(&open) {
        let TrafficTarget::Port { port, nodes } = &mut client.target else {
            continue;
        };
        if entrance.port.publish_mode == PublishMode::Host {
            *nodes = hosts(context, *port);
        } else {
            // Each port has other nodes, so that together they cover as many as they can.
            let first = ports.iter().take_while(|it| **it < *port).count() * share;
            *nodes = (first..first + share)
                .map(|it| all[it % all.len()].to_owned())
                .collect();
        }
    }
    if open
        .iter()
        .any(|it| it.port.publish_mode == PublishMode::Ingress)
    {
        unknown.push(format!(
            "requests through each node: each port of the routing mesh is asked on {share} of the {} nodes",
            all.len()
        ));
    }
    unknown
}

/// The nodes that have a task with a port, or could get one. No other answers on it in host mode.
fn hosts(context: &Context, port: u32) -> Vec<String> {
    let store = &context.store;
    let mut hosts = FlatSet::new();
    for service in store.services() {
        let mut ports = service.endpoint.iter().flat_map(|it| &it.ports);
        if ports.any(|it| it.published_port == port) {
            hosts.extend(plan::possible_nodes(context, service));
            let present = store
                .tasks_of_service(service.id)
                .filter_map(|it| store.node(it.node_id?));
            hosts.extend(present.map(|it| it.hostname().to_owned()));
        }
    }
    hosts.into_iter().collect()
}

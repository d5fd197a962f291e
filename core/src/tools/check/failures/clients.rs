//! Generates clients for a check whose scenario has none: one for each route of a proxy and each
//! port in host mode.
//!
//! Plain ports of the routing mesh get no client, because the number of available tasks already
//! shows whether their requests succeed.

use super::cases::CaseList;
use super::check::Search;
use super::client_groups::ClientGroups;
use crate::base::diagnostic::{Diagnostics, Span};
use crate::base::time::{MINUTE, SECOND, SimTime};
use crate::node::proxy::ProxyRoutes;
use crate::run::report::finding::RatedFinding;
use crate::run::scenario::{
    CLIENT_COUNT_MAX, Claim, Expectation, ParsedScenario, TrafficClaim, Translated, When,
};
use crate::run::simulation::{RunOptions, Simulation};
use crate::swarm::{Entrance, Swarm};
use crate::tools::advice::rehearse::{
    ClientProfile, TestableEntrances, complete_entrances, dead_route_findings, open_entrances,
    proxy_wait_ns,
};
use crate::tools::check::requirements::restart_loops::RestartLoops;

/// The maximum number of polls to find out when a published port or route starts to work.
const POLL_COUNT_MAX: u64 = 1_000;
/// The maximum number of clients that version 0.2 generated.
const CLIENT_COUNT_EARLIER: usize = 64;
/// How long the clients go on after the repair of a fault.
const AFTER_REPAIR_NS: u64 = 2 * MINUTE;

/// What a check needs to know about the clients that [`add`] has generated.
#[derive(Default)]
pub(super) struct GeneratedClients {
    pub(super) groups: ClientGroups,
    /// An open-ended expectation that gets a fault tried while all clients run.
    pub(super) period: Option<Expectation>,
    /// Notes on the ports and routes that got no client.
    pub(super) notes: Vec<String>,
}

/// Returns a finding for each route that is dead at the end of a run without faults. A scenario
/// with clients of its own says which routes matter, so it gets none.
pub(crate) fn dead_routes(
    scenario: &ParsedScenario,
    only_expected: bool,
    ended: &Simulation,
) -> Vec<RatedFinding> {
    if !scenario.traffic.is_empty() || only_expected {
        return Vec::new();
    }
    dead_route_findings(ended.swarm())
}

/// Adds generated clients, unless the scenario has its own or `only_expected` is set. Each starts
/// just after its port or route begins to work.
pub(super) fn add(
    scenario: &mut ParsedScenario,
    options: &RunOptions,
    search: &Search,
    list: CaseList,
) -> Result<GeneratedClients, Diagnostics> {
    if list == CaseList::FirstVersion || !scenario.traffic.is_empty() || search.only_expected {
        return Ok(GeneratedClients::default());
    }

    // Play the set-up to its end, to find the ports and routes that need a client.
    let options = RunOptions {
        forget_past: true,
        untraced: true,
        ..options.clone()
    };
    let mut run = Simulation::start(scenario, &options)?;
    let mut ended = run.fork();
    let end = ended.run_to_end();
    // A cluster with restart loops never becomes idle, so take its last change outside of them.
    let idle_at = match RestartLoops::of(scenario, &ended, end) {
        Some(loops) if list == CaseList::Current => loops.rests_at,
        _ => ended.moment().time,
    };
    let (entrances, mut notes) = entrances_to_test(ended.swarm(), list);

    // Wait until the proxies have discovered their routes, which show the services behind them.
    let discovered_at = idle_at + proxy_wait_ns(ended.swarm()) + SECOND;
    ended.run_until(discovered_at.max(ended.moment().time));

    // Play the set-up again, to see when each port or route begins to work.
    let (working, never_working) = poll_entrances(&mut run, entrances, discovered_at);
    let until = traffic_end(discovered_at, search);
    let mut groups = ClientGroups::default();
    for (entrance, works_at) in working {
        groups.add(scenario.traffic.len(), &entrance, ended.swarm());
        let client = ClientProfile::PATIENT.client(&entrance, works_at + SECOND, until);
        scenario.traffic.push(client);
    }

    for entrance in never_working {
        notes.push(format!(
            "{} was not tested, because its services never have all their tasks",
            entrance.name
        ));
    }
    Ok(GeneratedClients {
        groups,
        period: period_with_all_clients(scenario),
        notes,
    })
}

/// Advances `run` until all ports and routes in `waiting` work, or `deadline` has passed. Returns
/// those that work, each with the time at which that was first seen, and the others.
fn poll_entrances(
    run: &mut Simulation,
    mut waiting: Vec<Entrance>,
    deadline: SimTime,
) -> (Vec<(Entrance, SimTime)>, Vec<Entrance>) {
    let poll_ns = (deadline.0 / POLL_COUNT_MAX)
        .max(1)
        .next_multiple_of(SECOND);
    let mut working = Vec::new();
    let mut now = run.moment().time;
    while !waiting.is_empty() && now < deadline {
        now = now + poll_ns;
        run.run_until(now);

        let complete = complete_entrances(run.swarm());
        let works = |entrance: &mut Entrance| complete.iter().any(|it| it.name == entrance.name);
        for entrance in waiting.extract_if(.., works) {
            working.push((entrance, now));
        }
    }
    (working, waiting)
}

/// Returns the ports and routes that are to get a client, and notes on those that are left out.
fn entrances_to_test(swarm: &Swarm, list: CaseList) -> (Vec<Entrance>, Vec<String>) {
    let TestableEntrances {
        open: mut entrances,
        mut notes,
    } = open_entrances(swarm, ProxyRoutes::Reloaded);
    entrances.retain(|it| !it.is_plain());

    let count_max = if list == CaseList::Current {
        CLIENT_COUNT_MAX
    } else {
        CLIENT_COUNT_EARLIER
    };
    if entrances.len() > count_max {
        let left_out = entrances.split_off(count_max);
        notes.push(format!(
            "{} routes, from {} on, were not tested, because only {count_max} get a client. \
             Choose others under `traffic`",
            left_out.len(),
            left_out[0].name
        ));
    }
    (entrances, notes)
}

/// Returns when the clients stop, which leaves time for up to two faults in a row after `from`.
fn traffic_end(from: SimTime, search: &Search) -> SimTime {
    let fault_count = search.fault_count_max.clamp(1, 2) as u64;
    let per_fault_ns = search.lasting_ns.saturating_add(AFTER_REPAIR_NS);
    from + per_fault_ns.saturating_mul(fault_count)
}

fn period_with_all_clients(scenario: &ParsedScenario) -> Option<Expectation> {
    let from = scenario.traffic.iter().map(|client| client.from).max()? + SECOND;
    Some(Expectation {
        when: When::Always { from, to: None },
        claim: Claim::Traffic(TrafficClaim::default()),
        why: None,
        goal: Translated::default(),
        translations: Translated::default(),
        span: Span::default(),
    })
}

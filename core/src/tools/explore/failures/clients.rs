//! Generates clients for a check whose scenario has none: one for each route of a proxy and each
//! port in host mode.
//!
//! Plain ports of the routing mesh get no client, because the number of available tasks already
//! shows whether their requests succeed.

use super::cases::CaseList;
use super::check::Search;
use super::client_groups::ClientGroups;
use crate::base::diagnostic::{Diagnostics, Span};
use crate::base::time::{MINUTE, SECOND};
use crate::base::yaml::ScalarPlace;
use crate::run::report::finding::RatedFinding;
use crate::run::scenario::{
    CLIENT_COUNT_MAX, Claim, Expectation, ParsedScenario, TrafficClaim, Translated, When,
};
use crate::run::simulation::{RunOptions, Simulation};
use crate::tools::explore::requirements::restart_loops::RestartLoops;
use crate::tools::rehearse::{
    ClientProfile, complete_entrances, dead_route_findings, open_entrances, proxy_wait_ns,
};

/// The maximum number of polls to find out when a published port or route starts to work.
const POLL_COUNT_MAX: u64 = 1_000;
/// The maximum number of clients that version 0.2 generated.
const CLIENT_COUNT_EARLIER: usize = 64;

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

/// Adds generated clients, unless the scenario has its own or `only_expected` is set. Returns their
/// groups, an open-ended [`Expectation`] that gets a fault tried while all clients run, and notes
/// on the ports and routes that got no client.
pub(crate) fn add(
    scenario: &mut ParsedScenario,
    options: &RunOptions,
    search: &Search,
    list: CaseList,
) -> Result<(ClientGroups, Vec<Expectation>, Vec<String>), Diagnostics> {
    if !scenario.traffic.is_empty() || search.only_expected {
        return Ok(Default::default());
    }
    let options = RunOptions {
        forget_past: true,
        untraced: true,
        ..options.clone()
    };
    let mut run = Simulation::start(scenario, &options)?;
    let mut ended = run.fork();
    let end = ended.run_to_end();
    let restart_loops =
        RestartLoops::of(scenario, &ended, end).filter(|_| list == CaseList::Current);
    let (rests_at, mut groups) = (
        restart_loops.map_or(ended.moment().time, |it| it.rests_at),
        ClientGroups::default(),
    );
    let (mut wanted, mut unknown) = open_entrances(ended.swarm(), true);
    wanted.retain(|it| !it.is_plain());
    let most = if list == CaseList::Current {
        CLIENT_COUNT_MAX
    } else {
        CLIENT_COUNT_EARLIER
    };
    let left_out = wanted.split_off(wanted.len().min(most));
    unknown.extend(left_out.first().map(|first| {
        format!("{} routes, from {} on, were not tested, because only {most} get a client. Choose others under `traffic`", left_out.len(), first.name)
    }));
    let last = rests_at + proxy_wait_ns(ended.swarm()) + SECOND;
    let rounds = search.fault_count_max.clamp(1, 2) as u64;
    let until = last
        + search
            .lasting_ns
            .saturating_add(2 * MINUTE)
            .saturating_mul(rounds);
    let step_ns = (last.0 / POLL_COUNT_MAX).max(1).next_multiple_of(SECOND);
    // Wait until the proxies have discovered their routes, which show the services behind them.
    let mut at_rest = ended;
    at_rest.run_until(last.max(at_rest.moment().time));
    let mut now = run.moment().time;
    while !wanted.is_empty() && now < last {
        now = now + step_ns;
        run.run_until(now);
        let open = complete_entrances(run.swarm());
        wanted.retain(|entrance| {
            let works = open.iter().any(|it| it.name == entrance.name);
            if works {
                groups.add(scenario.traffic.len(), entrance, at_rest.swarm());
                scenario
                    .traffic
                    .push(ClientProfile::PATIENT.client(entrance, now + SECOND, until));
            }
            !works
        });
    }
    unknown.extend(wanted.iter().map(|it| {
        format!(
            "{} was not tested, because its services never have all their tasks",
            it.name
        )
    }));
    let latest = scenario
        .traffic
        .iter()
        .map(|client| client.from + SECOND)
        .max();
    let period = latest.map(|from| Expectation {
        when: When::Always { from, to: None },
        claim: Claim::Traffic(TrafficClaim::default()),
        why: None,
        goal: Translated::default(),
        translations: Translated::default(),
        span: Span::default(),
        place: ScalarPlace::default(),
    });
    Ok((groups, period.into_iter().collect(), unknown))
}

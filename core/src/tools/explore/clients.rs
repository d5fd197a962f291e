//! The clients of a check whose scenario has none: one for each route of a proxy and each port in host mode.
//!
//! Whether these work does not follow from the number of tasks that serve, as it does for the routing mesh.

use super::check::Search;
use crate::base::diagnostic::{Diagnostics, Span};
use crate::base::time::{MINUTE, SECOND};
use crate::base::units::{Duration, Rate};
use crate::base::yaml::ScalarPlace;
use crate::node::traffic::ClientSetup;
use crate::run::scenario::{Claim, Expectation, ParsedScenario, TrafficClaim, Translated, When};
use crate::run::simulation::{RunOptions, Simulation};
use crate::swarm::{Entrance, ServiceStatus, Swarm};

/// Requests per second, in thousandths.
const RATE: Rate = Rate(2_000);
/// Any fault costs the requests that are on their way, so clients try this often again.
const RETRY_COUNT: u32 = 2;
const TIMEOUT: Duration = Duration(2 * SECOND);
/// How often the run is looked at to find out since when an entrance works.
const LOOK_COUNT_MAX: u64 = 1_000;
/// Maximum number of clients, as in a scenario file.
const CLIENT_COUNT_MAX: usize = 64;

/// Adds these clients. Returns a period in which a fault has to be tried, and what is left out.
pub(super) fn add(
    scenario: &mut ParsedScenario,
    options: &RunOptions,
    search: &Search,
) -> Result<(Vec<Expectation>, Option<String>), Diagnostics> {
    if !scenario.traffic.is_empty() || search.only_expected {
        return Ok((Vec::new(), None));
    }
    let options = RunOptions {
        forget_past: true,
        untraced: true,
        ..options.clone()
    };
    let mut run = Simulation::start(scenario, &options)?;
    let mut ended = run.fork();
    ended.run_to_end();
    let mut wanted = working(ended.swarm(), true);
    let left_out = wanted.split_off(wanted.len().min(CLIENT_COUNT_MAX));
    let left_out = left_out.first().map(|first| {
        format!("what becomes of {} routes, from {} on: only {CLIENT_COUNT_MAX} get a client; choose others under `traffic`", left_out.len(), first.name)
    });
    let last = ended.moment().time + ended.swarm().proxies.refresh_ns().min(10 * MINUTE) + SECOND;
    let rounds = search.fault_count_max.clamp(1, 2) as u64;
    let until = last
        + search
            .lasting_ns
            .saturating_add(2 * MINUTE)
            .saturating_mul(rounds);
    let step_ns = (last.0 / LOOK_COUNT_MAX).max(1).next_multiple_of(SECOND);
    let mut now = run.moment().time;
    while !wanted.is_empty() && now < last {
        now = now + step_ns;
        run.run_until(now);
        let open = working(run.swarm(), false);
        wanted.retain(|entrance| {
            let works = open.iter().any(|it| it.name == entrance.name);
            scenario.traffic.extend(works.then(|| ClientSetup {
                timeout: TIMEOUT,
                retries: RETRY_COUNT,
                ..entrance.client(RATE, now + SECOND, until)
            }));
            !works
        });
    }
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
    Ok((period.into_iter().collect(), left_out))
}

/// The routes and the ports in host mode whose services have their tasks.
fn working(swarm: &Swarm, is_fresh: bool) -> Vec<Entrance> {
    let runs = |name: &str| {
        let status = swarm
            .kernel
            .store
            .service_by_name(name)
            .map(|it| ServiceStatus::of(swarm, it));
        status.is_none_or(|it| it.running >= it.wanted.max(1))
    };
    let mut entrances = swarm.entrances(is_fresh);
    entrances.retain(|it| {
        !it.is_plain()
            && !it.is_broken
            && runs(&it.service)
            && it.upstream.as_deref().is_none_or(runs)
    });
    entrances
}

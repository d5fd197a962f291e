//! Adds clients to an experiment whose scenario has none: one for each working published port and
//! proxy route, up to a limit.

use super::columns::ExperimentColumn;
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::diagnostic::Diagnostics;
use crate::base::time::{MINUTE, SECOND, SimTime, format_duration};
use crate::run::scenario::CLIENT_COUNT_MAX;
use crate::run::simulation::{Budget, RunLimit, RunOptions, Simulation};
use crate::state::message::listed;
use crate::state::registry::image_of;
use crate::swarm::{Entrance, Swarm};
use crate::tools::batch::Invalid;
use crate::tools::rehearse::{ClientProfile, complete_entrances, open_entrances};

/// The maximum number of times that a run is sampled to find when a published port or route starts
/// to work.
const POLL_COUNT_MAX: u64 = 300;
/// The minimum and maximum time for which clients continue after the last step. Within this range,
/// they stop when all variants are idle, apart from endless restart loops.
const RUN_EXTENSION_NS: [u64; 2] = [MINUTE, 5 * MINUTE];
/// Once a published port or route has worked for this long, it gets its client, even if its service
/// still lacks tasks.
const DEPLOYMENT_MAX_NS: u64 = 30 * SECOND;
/// The maximum duration of an added client. Clients that ran for days would exhaust the budget of
/// the run.
const LASTING_MAX_NS: u64 = 30 * MINUTE;

/// Adds clients if no variant has any, and then applies the edits that need clients.
pub(super) fn add(columns: &mut [ExperimentColumn], budget: Budget) -> Result<(), Invalid> {
    if columns.iter().all(|it| it.scenario.traffic.is_empty()) {
        let starts = columns
            .iter()
            .map(|it| start(it, budget).map_err(|why| it.invalid(why)));
        let starts: Vec<Simulation> = starts.collect::<Result<_, _>>()?;
        let ends = columns.iter().zip(&starts).map(|(column, start)| {
            let [least, most] = RUN_EXTENSION_NS.map(|it| column.scenario.last_step_at() + it);
            let mut run = start.fork();
            let may_end_early = column.may_end_early();
            run.run_while(RunLimit::until(most), |it| {
                !(it.is_quiet() || may_end_early && it.has_only_endless_loops())
            });
            SimTime(
                run.moment()
                    .time
                    .clamp(least, most)
                    .0
                    .next_multiple_of(SECOND),
            )
        });
        let until = ends.max().unwrap_or_default();
        for (column, start) in columns.iter_mut().zip(starts) {
            add_to(
                column,
                start,
                column.scenario.until.map_or(until, |it| it.min(until)),
            );
        }
    }
    for column in columns {
        for (edit, span) in &column.traffic_edits {
            let made = column.scenario.change(edit);
            made.map_err(|it| column.invalid(it.at(*span).into()))?;
        }
    }
    Ok(())
}

fn start(column: &ExperimentColumn, budget: Budget) -> Result<Simulation, Diagnostics> {
    let options = RunOptions {
        forget_past: true,
        untraced: true,
        ..column.options(budget)
    };
    Simulation::start(&column.scenario, &options)
}

/// Adds clients to one variant. Each starts once its services are deployed, so that the deployment
/// causes no failed requests.
fn add_to(column: &mut ExperimentColumn, mut run: Simulation, until: SimTime) {
    let first = SimTime(until.0.saturating_sub(LASTING_MAX_NS));
    let step_ns = (until.since(first) / POLL_COUNT_MAX)
        .max(1)
        .next_multiple_of(SECOND);
    let (mut now, mut served, mut seen) = (first, FlatSet::new(), None);
    let mut opened = FlatMap::new();
    while now + step_ns + SECOND < until {
        now = now + step_ns;
        run.run_until(now);
        if seen.replace(run.moment().events) == Some(run.moment().events) {
            continue;
        }
        let complete: FlatSet<String> = complete_entrances(run.swarm())
            .into_iter()
            .map(|it| it.name)
            .collect();
        for entrance in open_entrances(run.swarm(), false).0 {
            let opened_at = *opened.entry(entrance.name.clone()).or_insert(now);
            let is_deployed = complete.contains(&entrance.name)
                || run.is_settled()
                || now.since(opened_at) >= DEPLOYMENT_MAX_NS;
            if is_deployed
                && served.len() < CLIENT_COUNT_MAX
                && served.insert(entrance.name.clone())
            {
                let from = (now + SECOND + warm_up_ns(&run, &entrance)).min(until);
                column
                    .scenario
                    .traffic
                    .push(ClientProfile::STRICT.client(&entrance, from, until));
                column.added_clients.push(entrance.name);
            }
        }
    }
    let others = run
        .swarm()
        .entrances(true)
        .into_iter()
        .filter(|it| !served.contains(&it.name));
    let others: Vec<String> = others.map(|it| it.name).collect();
    if !others.is_empty() {
        let names = listed(&others);
        column.unknown.push(format!(
            "no requests were sent to {names}. Add a client under `traffic` to test that"
        ));
    }
    if column.scenario.until.is_some_and(|it| it > until + MINUTE) && !served.is_empty() {
        column.notes.push(format!(
            "the added clients stop at {}",
            format_duration(until.0)
        ));
    }
    if first > SimTime::ZERO && !served.is_empty() {
        column.unknown.push(format!(
            "no requests were sent before {first}, when the added clients start"
        ));
    }
}

/// Returns the longest time that the tasks behind a published port or route run before they listen.
fn warm_up_ns(run: &Simulation, entrance: &Entrance) -> u64 {
    let context = &run.swarm().kernel;
    let names = [&*entrance.service]
        .into_iter()
        .chain(entrance.upstream.as_deref());
    let services = names.filter_map(|it| context.store.service_by_name(it));
    let images = services.filter_map(|it| image_of(&context.settings, &it.spec.task));
    images
        .filter_map(|it| Some(it.serving.warm_up?.0))
        .max()
        .unwrap_or(0)
}

/// Returns the images that serve a published port or route and have no limit on their capacity.
pub(super) fn unlimited_images(swarm: &Swarm) -> Vec<String> {
    let context = &swarm.kernel;
    let specs = swarm.entrances(true).into_iter().filter_map(|it| {
        let name = it.upstream.as_deref().unwrap_or(&it.service);
        Some(&context.store.service_by_name(name)?.spec.task)
    });
    let unlimited = specs.filter(|it| {
        image_of(&context.settings, it).is_none_or(|it| it.serving.capacity.is_none())
    });
    unlimited.map(|it| it.container.image.clone()).collect()
}

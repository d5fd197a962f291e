//! Adds clients to an experiment whose scenario has none: one for each working published port and
//! proxy route, up to a limit.

use super::columns::ExperimentColumn;
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::diagnostic::Diagnostics;
use crate::base::time::{MINUTE, SECOND, SimTime, format_duration};
use crate::node::proxy::ProxyRoutes;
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
/// The minimum time for which clients continue after the last step.
const RUN_EXTENSION_MIN_NS: u64 = MINUTE;
/// The maximum time for which clients continue after the last step. They stop earlier when all
/// variants are idle, apart from endless restart loops.
const RUN_EXTENSION_MAX_NS: u64 = 5 * MINUTE;
/// Once a published port or route has worked for this long, it gets its client, even if its service
/// still lacks tasks.
const DEPLOYMENT_MAX_NS: u64 = 30 * SECOND;
/// The maximum duration of an added client. Clients that ran for days would exhaust the budget of
/// the run.
const CLIENT_DURATION_MAX_NS: u64 = 30 * MINUTE;

/// Adds clients if no variant has any, and then applies the edits that need clients.
pub(super) fn add(columns: &mut [ExperimentColumn], budget: Budget) -> Result<(), Invalid> {
    if columns.iter().all(|it| it.scenario.traffic.is_empty()) {
        add_to_all(columns, budget)?;
    }

    for column in columns {
        for (edit, span) in &column.traffic_edits {
            column
                .scenario
                .change(edit)
                .map_err(|error| column.invalid(error.at(*span).into()))?;
        }
    }
    Ok(())
}

/// Adds clients to each variant. They stop at the same time, unless a variant ends earlier.
fn add_to_all(columns: &mut [ExperimentColumn], budget: Budget) -> Result<(), Invalid> {
    let starts: Vec<Simulation> = columns
        .iter()
        .map(|column| start(column, budget).map_err(|errors| column.invalid(errors)))
        .collect::<Result<_, _>>()?;
    let common_end = columns
        .iter()
        .zip(&starts)
        .map(|(column, start)| needed_end(column, start))
        .max()
        .unwrap_or_default();

    for (column, mut run) in columns.iter_mut().zip(starts) {
        let until = column.scenario.until.unwrap_or(common_end).min(common_end);
        let from = SimTime(until.0.saturating_sub(CLIENT_DURATION_MAX_NS));
        let served = add_to(column, &mut run, from, until);
        note_unserved_entrances(column, run.swarm(), &served);
        if !served.is_empty() {
            note_times_without_clients(column, from, until);
        }
    }
    Ok(())
}

/// Returns the whole second until which a variant needs clients.
fn needed_end(column: &ExperimentColumn, start: &Simulation) -> SimTime {
    let last_step_at = column.scenario.last_step_at();
    let earliest = last_step_at + RUN_EXTENSION_MIN_NS;
    let latest = last_step_at + RUN_EXTENSION_MAX_NS;
    let may_end_early = column.may_end_early();

    let mut run = start.fork();
    run.run_while(RunLimit::until(latest), |run| {
        let is_idle = run.is_quiet() || (may_end_early && run.has_only_endless_loops());
        !is_idle
    });

    let end = run.moment().time.clamp(earliest, latest);
    SimTime(end.0.next_multiple_of(SECOND))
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
/// causes no failed requests. Returns the names of the ports and routes that got a client.
fn add_to(
    column: &mut ExperimentColumn,
    run: &mut Simulation,
    from: SimTime,
    until: SimTime,
) -> FlatSet<String> {
    // Poll at whole seconds, and at most once a second.
    let poll_interval_ns = (until.since(from) / POLL_COUNT_MAX)
        .max(1)
        .next_multiple_of(SECOND);
    let mut with_client = FlatSet::new();
    let mut first_open_at = FlatMap::new();
    let mut last_event_count = None;

    // Poll the run for entrances that have opened, as long as a client could still start a second
    // later. Nothing changes without a new event.
    let mut now = from;
    while now + poll_interval_ns + SECOND < until {
        now = now + poll_interval_ns;
        run.run_until(now);
        let event_count = Some(run.moment().events);
        if event_count == last_event_count {
            continue;
        }
        last_event_count = event_count;

        for entrance in deployed_entrances(run, now, &mut first_open_at) {
            if with_client.len() >= CLIENT_COUNT_MAX || with_client.contains(&entrance.name) {
                continue;
            }

            let starts_at = (now + SECOND + warm_up_ns(run, &entrance)).min(until);
            let client = ClientProfile::STRICT.client(&entrance, starts_at, until);
            column.scenario.traffic.push(client);
            column.added_clients.push(entrance.name.clone());
            with_client.insert(entrance.name);
        }
    }
    with_client
}

/// Returns the open entrances whose deployment is over, or has taken `DEPLOYMENT_MAX_NS`. Adds
/// those that are open for the first time to `first_open_at`.
fn deployed_entrances(
    run: &Simulation,
    now: SimTime,
    first_open_at: &mut FlatMap<String, SimTime>,
) -> Vec<Entrance> {
    let complete: FlatSet<String> = complete_entrances(run.swarm())
        .into_iter()
        .map(|it| it.name)
        .collect();

    let mut entrances = open_entrances(run.swarm(), ProxyRoutes::InUse).open;
    entrances.retain(|entrance| {
        let opened_at = *first_open_at.entry(entrance.name.clone()).or_insert(now);
        complete.contains(&entrance.name)
            || run.is_settled()
            || now.since(opened_at) >= DEPLOYMENT_MAX_NS
    });
    entrances
}

fn note_unserved_entrances(column: &mut ExperimentColumn, swarm: &Swarm, served: &FlatSet<String>) {
    let unserved: Vec<String> = swarm
        .entrances(ProxyRoutes::Reloaded)
        .into_iter()
        .map(|entrance| entrance.name)
        .filter(|name| !served.contains(name))
        .collect();
    if !unserved.is_empty() {
        let names = listed(&unserved);
        column.unknown.push(format!(
            "no requests were sent to {names}. Add a client under `traffic` to test that"
        ));
    }
}

/// Adds notes if the run lasts longer than its clients, which send between `from` and `until`.
fn note_times_without_clients(column: &mut ExperimentColumn, from: SimTime, until: SimTime) {
    if column.scenario.until.is_some_and(|it| it > until + MINUTE) {
        column.notes.push(format!(
            "the added clients stop at {}",
            format_duration(until.0)
        ));
    }
    if from > SimTime::ZERO {
        column.unknown.push(format!(
            "no requests were sent before {from}, when the added clients start"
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
    let specs = swarm
        .entrances(ProxyRoutes::Reloaded)
        .into_iter()
        .filter_map(|entrance| {
            let name = entrance.upstream.as_deref().unwrap_or(&entrance.service);
            Some(&context.store.service_by_name(name)?.spec.task)
        });
    let unlimited = specs.filter(|spec| {
        image_of(&context.settings, spec).is_none_or(|image| image.serving.capacity.is_none())
    });
    unlimited.map(|it| it.container.image.clone()).collect()
}

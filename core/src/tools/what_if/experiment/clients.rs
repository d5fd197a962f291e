//! Adds clients to an experiment whose scenario has none, for each published port and proxy route
//! that answers.
//!
//! Clients send at the start of the run and around each later step of their own variant, because
//! requests for days would exhaust the budget of the run. Another variant can only postpone their
//! end: a lasting outage must not fail fewer requests just because its variant is over sooner.

use std::ops::Range;

use super::columns::ExperimentColumn;
use super::coverage::EntranceCoverage;
use super::first_answers::{self, DeployedEntrance};
use super::story::is_from_change;
use crate::base::collections::{FlatSet, StableSort as _};
use crate::base::diagnostic::Diagnostics;
use crate::base::time::{HOUR, MINUTE, SECOND, SimTime, format_duration};
use crate::node::proxy::ProxyRoutes;
use crate::run::scenario::{Action, CLIENT_COUNT_MAX, ParsedScenario};
use crate::run::simulation::{Budget, RunLimit, RunOptions, Simulation};
use crate::state::message::listed;
use crate::state::registry::image_of;
use crate::swarm::Swarm;
use crate::tools::advice::rehearse::ClientProfile;
use crate::tools::batch::Invalid;

/// Clients send without a pause for this long after the start of the run.
const FIRST_PERIOD_NS: u64 = 30 * MINUTE;
/// Clients resume this long before a step, so that it finds requests in flight.
const LEAD_NS: u64 = 10 * SECOND;
/// The minimum time for which clients continue after the last step.
const RUN_EXTENSION_MIN_NS: u64 = MINUTE;
/// The time for which clients continue after a step. After the last one, they stop earlier if all
/// variants are idle, apart from endless restart loops.
const RUN_EXTENSION_MAX_NS: u64 = 5 * MINUTE;
/// A port that first answers at the very end of a run still gets requests for this long.
const SENDING_MIN_NS: u64 = 10 * SECOND;
/// The maximum time for which a port gets requests, in all periods together.
const SENDING_MAX_NS: u64 = 2 * HOUR;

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

/// What a run of a variant without clients shows about the ones that it needs.
struct AddedClientNeeds {
    answered: Vec<DeployedEntrance>,
    /// The earliest time at which the clients may stop.
    until: SimTime,
    /// The run in which the entrances were probed.
    run: Simulation,
}

impl AddedClientNeeds {
    fn find(column: &ExperimentColumn, budget: Budget) -> Result<Self, Invalid> {
        let mut run = start(column, budget).map_err(|errors| column.invalid(errors))?;
        let idle_at = needed_end(column, &run);

        let latest = column.scenario.last_step_at() + RUN_EXTENSION_MAX_NS;
        let periods = clipped(&sending_periods(&column.scenario), SimTime::ZERO..latest);
        let answered = first_answers::find(&mut run, &periods);

        let until = answered
            .iter()
            .map(|entrance| entrance.ready_at + SENDING_MIN_NS)
            .fold(idle_at, SimTime::max);
        Ok(Self {
            answered,
            until,
            run,
        })
    }
}

/// Adds clients to each variant.
fn add_to_all(columns: &mut [ExperimentColumn], budget: Budget) -> Result<(), Invalid> {
    let needs_by_variant: Vec<AddedClientNeeds> = columns
        .iter()
        .map(|column| AddedClientNeeds::find(column, budget))
        .collect::<Result<_, _>>()?;
    let ends = needs_by_variant.iter().map(|needs| needs.until);
    let common_end = ends.max().unwrap_or_default();

    for (column, needs) in columns.iter_mut().zip(needs_by_variant) {
        add_to(column, needs, common_end);
    }
    note_early_stops(columns);
    Ok(())
}

/// Adds a note where the clients stop long before the run does.
fn note_early_stops(columns: &mut [ExperimentColumn]) {
    let stop_of =
        |column: &ExperimentColumn| column.scenario.traffic.iter().map(|it| it.until).max();
    let stops: FlatSet<SimTime> = columns.iter().filter_map(stop_of).collect();
    for column in columns {
        if let Some(stop) = stop_of(column)
            && column.scenario.until.is_some_and(|it| it > stop + MINUTE)
        {
            let mut note = format!("the added clients stop at {}", format_duration(stop.0));
            if stops.len() > 1 {
                note = format!("{}: {note}", column.name);
            }
            column.notes.push(note);
        }
    }
}

/// Adds clients to one variant, which stop by `common_end`.
fn add_to(column: &mut ExperimentColumn, needs: AddedClientNeeds, common_end: SimTime) {
    let periods = sending_periods(&column.scenario);
    let answered = needs.answered.iter();
    let answering: FlatSet<String> = answered.map(|it| it.entrance.name.clone()).collect();
    for deployed in needs.answered {
        let entrance_periods = clipped(&periods, deployed.ready_at..common_end);
        add_for_entrance(column, deployed, entrance_periods);
    }

    if !column.coverage.is_empty() {
        let run_end = column.scenario.until.unwrap_or(SimTime::MAX);
        note_pauses(column, &periods, needs.until.min(run_end));
    }
    note_untested_entrances(column, needs.run.swarm(), &answering);
}

/// Returns the periods in which clients may send, in order. The first begins with the run.
fn sending_periods(scenario: &ParsedScenario) -> Vec<Range<SimTime>> {
    let mut step_times: Vec<SimTime> = scenario.steps.iter().map(|step| step.at).collect();
    step_times.order();

    let mut periods = Vec::new();
    let mut current = SimTime::ZERO..SimTime(FIRST_PERIOD_NS);
    let mut total_ns = FIRST_PERIOD_NS;
    for at in step_times {
        let from = SimTime(at.0.saturating_sub(LEAD_NS) / SECOND * SECOND);
        let watched_until = SimTime((at + RUN_EXTENSION_MAX_NS).0.next_multiple_of(SECOND));
        let until = current.end.max(watched_until);
        total_ns += until.since(from.max(current.end));
        if total_ns > SENDING_MAX_NS {
            break;
        }

        if from > current.end {
            periods.push(current);
            current = from..until;
        } else {
            current.end = until;
        }
    }
    periods.push(current);

    let run_end = scenario.until.unwrap_or(SimTime::MAX);
    clipped(&periods, SimTime::ZERO..run_end)
}

/// Returns the parts of `periods` that lie within `limits`.
fn clipped(periods: &[Range<SimTime>], limits: Range<SimTime>) -> Vec<Range<SimTime>> {
    periods
        .iter()
        .map(|period| period.start.max(limits.start)..period.end.min(limits.end))
        .filter(|period| !period.is_empty())
        .collect()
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

    // The user asks what a call that a change declares does to requests, so no client waits for it.
    let mut scenario = column.scenario.clone();
    scenario
        .steps
        .retain(|step| !(is_from_change(step) && matches!(step.action, Action::Calls { .. })));
    Simulation::start(&scenario, &options)
}

/// Gives an entrance a client for each period, unless the scenario would have too many clients.
fn add_for_entrance(
    column: &mut ExperimentColumn,
    deployed: DeployedEntrance,
    periods: Vec<Range<SimTime>>,
) {
    if periods.is_empty() || column.scenario.traffic.len() + periods.len() > CLIENT_COUNT_MAX {
        return;
    }

    for (index, period) in periods.iter().enumerate() {
        let mut client = ClientProfile::STRICT.client(&deployed.entrance, period.start, period.end);
        // A scenario that is saved for a replay needs a different name for each client.
        if index > 0 {
            client.name = format!("{} from {}", client.name, format_duration(period.start.0));
        }
        column.scenario.traffic.push(client);
    }
    column.coverage.push(EntranceCoverage {
        name: deployed.entrance.name,
        services: deployed.services,
        periods,
        never_answers: false,
    });
}

/// Names the entrances that got no client, and adds them to the coverage without any period.
fn note_untested_entrances(
    column: &mut ExperimentColumn,
    swarm: &Swarm,
    answering: &FlatSet<String>,
) {
    let tested: FlatSet<&String> = column.tested_entrances().collect();
    let mut untested = swarm.entrances(ProxyRoutes::Reloaded);
    untested.retain(|entrance| !tested.contains(&&entrance.name));
    if untested.is_empty() {
        return;
    }

    let names: Vec<&String> = untested.iter().map(|entrance| &entrance.name).collect();
    let verb = if names.len() == 1 { "was" } else { "were" };
    column.unknown.push(format!(
        "no requests were sent to {}, which {verb} not tested. A port gets a client once it \
         answers; add one under `traffic` to test it anyway",
        listed(&names)
    ));

    for entrance in untested {
        let services = first_answers::services_of(swarm, &entrance);
        // The probes wait for a deployment, which the run can end before.
        let is_starting = services
            .iter()
            .any(|it| first_answers::has_starting_task(swarm, it));
        column.coverage.push(EntranceCoverage {
            services: services.iter().map(|it| it.name().to_owned()).collect(),
            never_answers: !is_starting && !answering.contains(&entrance.name),
            name: entrance.name,
            periods: Vec::new(),
        });
    }
}

/// Names the times before `until` that lie outside of `periods`.
fn note_pauses(column: &mut ExperimentColumn, periods: &[Range<SimTime>], until: SimTime) {
    let resumptions = periods.iter().skip(1).map(|it| it.start).chain([until]);
    let pauses: Vec<String> = periods
        .iter()
        .map(|period| period.end)
        .zip(resumptions)
        .filter(|(from, to)| from < to)
        .map(|(from, to)| {
            format!(
                "from {} to {}",
                format_duration(from.0),
                format_duration(to.0)
            )
        })
        .collect();

    if !pauses.is_empty() {
        column
            .unknown
            .push(format!("no requests were sent {}", listed(&pauses)));
    }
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

//! The baseline of a search, which is the run without failures. It gives the moments at which a
//! failure is worth trying, the tasks that run then, and the outcome that other runs are compared
//! with.

use super::moments::{GRID_NS, MomentLimits, just_after};
use super::restart_loops::RestartLoops;
use crate::base::collections::{FlatMap, StableSort as _};
use crate::base::diagnostic::Diagnostics;
use crate::base::ids::ServiceId;
use crate::base::time::{SECOND, SimTime};
use crate::run::availability::running::{Availability, AvailabilityWatch};
use crate::run::report::finding::causes::ChainIndex;
use crate::run::report::finding::{SwarmFinding, SwarmObserver};
use crate::run::report::outcome::Outcome;
use crate::run::report::problems::Problem;
use crate::run::scenario::{Expectation, ParsedScenario};
use crate::run::simulation::{End, Prepared, RunLimit, RunOptions, Simulation};
use crate::state::context::RecordKind;
use crate::state::model::TaskState;
use crate::state::store::Change;
use crate::swarm::local_data::has_local_volume;
use crate::tools::advice::rehearse::{FailureDomain, PATIENCE_NS, unfinished_jobs};

/// How long after the last change the swarm counts as settled.
const SETTLED_AFTER_NS: u64 = 10 * SECOND;

/// A moment at which a failure is injected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FaultMoment {
    pub(crate) at: SimTime,
    /// The names of the tasks that are running at this moment.
    pub(crate) running: Vec<String>,
    /// The groups of nodes that share a label at this moment.
    pub(crate) domains: Vec<FailureDomain>,
}

impl FaultMoment {
    /// Advances `simulation` to `at`, and notes what can fail then.
    fn reach(simulation: &mut Simulation, at: SimTime) -> Self {
        simulation.run_until(at);

        let store = &simulation.swarm().kernel.store;
        let running = store
            .tasks()
            .filter(|task| task.status.state == TaskState::Running && task.is_wanted());
        Self {
            at,
            running: running.map(|task| store.task_name(task)).collect(),
            domains: FailureDomain::of(simulation.swarm()),
        }
    }
}

/// The run without failures, and what a search derives from it.
pub(crate) struct BaselineRun {
    pub(crate) outcome: Outcome,
    pub(crate) moments: Vec<FaultMoment>,
    /// The moments at which no failure is tried, because there are more than `--moments` allows.
    pub(crate) dropped_moments: Vec<SimTime>,
    pub(crate) ended: Simulation,
    /// The time at which the swarm counts as settled, a while after the last step or change of a
    /// task.
    pub(crate) settled_at: Option<SimTime>,
    pub(crate) restart_loops: Option<RestartLoops>,
    /// The findings of the run without failures.
    pub(crate) findings: Vec<SwarmFinding>,
    /// The services whose tasks could move away from a local volume.
    pub(crate) stateful: Vec<String>,
    /// For each service, since when it has been available without interruption. Measured after the
    /// last warm-up.
    pub(crate) available_since: FlatMap<ServiceId, SimTime>,
}

impl BaselineRun {
    /// Runs a scenario and chooses the moments for failures: around the steps and the changes of
    /// tasks, and when the swarm has settled. With `limits.uses_current_rules`, the initial tasks
    /// of an import and the restarts of a restart loop do not count as changes.
    ///
    /// The `expectations` are not judged. Each of their `always` periods gets at least one moment.
    pub(crate) fn play(
        scenario: &ParsedScenario,
        options: &RunOptions,
        limits: MomentLimits,
        expectations: &[Expectation],
    ) -> Result<Self, Diagnostics> {
        // Drop the expectations, so that they cannot excuse a service that lacks tasks or change
        // the built-in requirements.
        let scenario = &scenario.edited(|it| it.expectations.clear());
        let (mut outcome, task_changes) = watch_task_changes(scenario, options)?;

        // Play one copy to its end. The other stays at the start, to visit the chosen moments.
        let untraced = RunOptions {
            forget_past: true,
            untraced: true,
            ..options.clone()
        };
        let mut simulation = Simulation::start(scenario, &untraced)?;
        let mut ended = simulation.fork();
        let end = ended.run_to_end();
        let restart_loops = if limits.uses_current_rules {
            RestartLoops::of(scenario, &ended, end)
        } else {
            None
        };
        let warm = warmed_up(&ended);
        let available_since = available_since(&warm);

        // Collect the candidate moments, and choose as many as the limits allow.
        let changes = moments_after_changes(
            task_changes,
            scenario,
            &outcome,
            restart_loops.as_ref(),
            &available_since,
            limits.uses_current_rules,
        );
        let mut between_changes = limits.between_changes(scenario, &warm, expectations);
        if let Some(loops) = &restart_loops {
            between_changes.retain(|&at| at <= loops.rests_at);
        }
        let (mut chosen, dropped_moments) = limits.choose(&changes, between_changes, expectations);
        limits.add_seconds_before_steps(&mut chosen, scenario);
        let moments = chosen
            .into_iter()
            .map(|at| FaultMoment::reach(&mut simulation, at))
            .collect();

        let notes = Self::untested_notes(&ended, restart_loops.as_ref());
        outcome.verdict.cut_short.extend(notes);

        Ok(Self {
            moments,
            settled_at: changes.last().copied(),
            findings: explained_findings(&ended, end, &outcome),
            stateful: stateful_services(&ended),
            available_since,
            outcome,
            restart_loops,
            dropped_moments,
            ended,
        })
    }

    /// Returns notes on the restart loops and unfinished jobs, which a search cannot test.
    fn untested_notes(ended: &Simulation, restart_loops: Option<&RestartLoops>) -> Vec<String> {
        let mut notes = Vec::from_iter(restart_loops.map(RestartLoops::untested_note));
        notes.extend(unfinished_jobs(ended.swarm(), None));
        notes
    }
}

/// Runs a scenario with a trace. Returns its outcome, and the moments just after a task changed.
fn watch_task_changes(
    scenario: &ParsedScenario,
    options: &RunOptions,
) -> Result<(Outcome, Vec<SimTime>), Diagnostics> {
    let mut changes: Vec<SimTime> = Vec::new();
    let (outcome, _) = Outcome::watched(
        scenario,
        &Prepared::new(scenario),
        options,
        AvailabilityWatch::default(),
        |record| {
            if let RecordKind::Change(Change::Task(_)) = record.what {
                let at = just_after(record.at);
                if changes.last() != Some(&at) {
                    changes.push(at);
                }
            }
        },
    )?;
    Ok((outcome, changes))
}

/// Returns the moments after changes of tasks and after steps at which a failure is worth trying,
/// and as the last one the moment at which the swarm has settled.
///
/// A batch that an earlier version has stored must get the same moments when it is resumed.
/// `uses_current_rules` is false then, which leaves out the rules that came later.
fn moments_after_changes(
    task_changes: Vec<SimTime>,
    scenario: &ParsedScenario,
    outcome: &Outcome,
    restart_loops: Option<&RestartLoops>,
    available_since: &FlatMap<ServiceId, SimTime>,
    uses_current_rules: bool,
) -> Vec<SimTime> {
    // Skip the changes before the first service has all its tasks running, because a fault then
    // affects no client.
    let served_at = first_served(outcome);
    let mut moments = task_changes;
    moments.retain(|&at| at >= served_at);

    // A step that changes no task, such as the pause of a node, can still change the effect of a
    // failure.
    if uses_current_rules && !moments.is_empty() {
        let period = served_at..=just_after(outcome.ended_at_ns);
        let steps = scenario.steps.iter().map(|step| just_after(step.at));
        moments.extend(steps.filter(|at| period.contains(at)));
        moments.order();
        moments.dedup();
    }

    // Restart loops change tasks forever, so stop after the last change outside of them.
    if let Some(loops) = restart_loops {
        moments.retain(|&at| at <= loops.rests_at.max(served_at) + GRID_NS);
    }

    if let Some(&last) = moments.last() {
        moments.push(settled_moment(last, restart_loops, available_since));
    }

    // Without a step at time zero, the changes at that time are the initial tasks of an import.
    if uses_current_rules && scenario.steps.iter().all(|step| step.at > SimTime::ZERO) {
        moments.retain(|&at| at > SimTime::ZERO);
    }
    moments
}

/// Returns the moment for a failure in the settled swarm. Without restart loops, it waits until all
/// services have warmed up, because a failure only tests an available service.
fn settled_moment(
    last_change: SimTime,
    restart_loops: Option<&RestartLoops>,
    available_since: &FlatMap<ServiceId, SimTime>,
) -> SimTime {
    let quiet_at = last_change + SETTLED_AFTER_NS;
    match available_since.values().max() {
        Some(&warm_at) if restart_loops.is_none() => quiet_at.max(just_after(warm_at)),
        _ => quiet_at,
    }
}

fn stateful_services(ended: &Simulation) -> Vec<String> {
    let store = &ended.swarm().kernel.store;
    store
        .services()
        .filter(|service| !service.spec.mode.is_of_nodes() && has_local_volume(&service.spec.task))
        .map(|service| service.name().to_owned())
        .collect()
}

/// Returns the problems of the run without faults. These are the failed steps, and the missing
/// tasks and restart loops that are also among the run's findings.
pub(crate) fn problems(run: &BaselineRun, only_expected: bool) -> Vec<Problem> {
    let has_finding = |service: &String| {
        let mut findings = run.findings.iter();
        !only_expected && findings.any(|it| it.kind.is_shortage() && it.subject.name == *service)
    };

    let problems = run.outcome.problems.iter().filter(|problem| match problem {
        Problem::Line(_) | Problem::Fault(_) => true,
        Problem::Expectation(_) => false,
        Problem::Short(short) => has_finding(&short.service),
        Problem::Loop(endless) => has_finding(&endless.service),
    });
    problems.cloned().collect()
}

/// Returns the findings at the end of a run, each with its chain of causes. The chains come from
/// `traced`, which is the same run with a trace.
fn explained_findings(ended: &Simulation, end: End, traced: &Outcome) -> Vec<SwarmFinding> {
    let mut findings = SwarmObserver::of(ended)
        .after_waiting(end == End::Overtime)
        .findings();
    let chains = ChainIndex::new(&traced.verdict.causes);
    for finding in &mut findings {
        finding.cause = chains.of_finding(&finding.clone().into());
    }
    findings
}

/// Returns a copy of a run that has gone on until no task is warming up.
fn warmed_up(ended: &Simulation) -> Simulation {
    let mut warm = ended.fork();
    let limit = RunLimit::until(ended.moment().time + PATIENCE_NS);
    warm.run_while(limit, |it| it.swarm().warming_tasks().next().is_some());
    warm
}

fn available_since(warm: &Simulation) -> FlatMap<ServiceId, SimTime> {
    let periods = warm.swarm().degraded_periods();
    let services = periods.availability.services();
    services
        .filter_map(|(id, history)| Some((id, history.available_since()?)))
        .collect()
}

/// Returns when the first service had all its tasks running.
fn first_served(outcome: &Outcome) -> SimTime {
    let served = outcome.services.iter().filter_map(|service| {
        let mut points = service.series.iter();
        points.find(|point| point.running > 0 && point.running >= point.desired)
    });
    served.map(|point| point.at_ns).min().unwrap_or_default()
}

/// Since when a service has had a running task without interruption, up to the end.
pub(crate) fn running_since(service: &Availability) -> Option<SimTime> {
    let mut since = None;
    for point in &service.series {
        if point.running == 0 {
            since = None;
        } else if since.is_none() {
            since = Some(point.at_ns);
        }
    }
    since
}

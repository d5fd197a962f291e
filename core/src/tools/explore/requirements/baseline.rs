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
use crate::tools::rehearse::{FailureDomain, PATIENCE_NS, unfinished_jobs};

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
    /// tasks, and when the swarm has settled. With `limits.is_current`, the initial tasks of an
    /// import and the restarts of a restart loop do not count as changes.
    pub(crate) fn play(
        scenario: &ParsedScenario,
        options: &RunOptions,
        limits: MomentLimits,
        expectations: &[Expectation],
    ) -> Result<Self, Diagnostics> {
        // Drop the expectations, so that they cannot excuse a service that lacks tasks or change
        // the built-in requirements.
        let scenario = &scenario.edited(|it| it.expectations.clear());
        let mut changes: Vec<SimTime> = Vec::new();
        let (mut outcome, _) = Outcome::watched(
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
        // Skip the changes before the first service has all its tasks running, because a fault then
        // affects no client.
        let served_at = first_served(&outcome);
        changes.retain(|&at| at >= served_at);
        let mut simulation = Simulation::start(
            scenario,
            &RunOptions {
                forget_past: true,
                untraced: true,
                ..options.clone()
            },
        )?;
        let mut ended = simulation.fork();
        let end = ended.run_to_end();
        let restart_loops = RestartLoops::of(scenario, &ended, end).filter(|_| limits.is_current);
        if limits.is_current && !changes.is_empty() {
            // A step that changes no task, such as the pause of a node, can still change the effect
            // of a failure.
            let steps = scenario.steps.iter().map(|it| just_after(it.at));
            changes.extend(
                steps.filter(|at| (served_at..=just_after(outcome.ended_at_ns)).contains(at)),
            );
            changes.order();
            changes.dedup();
        }
        if let Some(restart_loops) = &restart_loops {
            changes.retain(|&at| at <= restart_loops.rests_at.max(served_at) + GRID_NS);
            outcome.verdict.cut_short.push(restart_loops.gap());
        }
        let warm = warmed_up(&ended);
        let available_since = available_since(&warm);
        // Delay the last failure until the services have warmed up, because a failure only tests an
        // available service.
        let warm_at = available_since
            .values()
            .max()
            .filter(|_| restart_loops.is_none());
        let warm_at = just_after(warm_at.copied().unwrap_or_default());
        changes.extend(
            changes
                .last()
                .map(|&last| (last + SETTLED_AFTER_NS).max(warm_at)),
        );
        if limits.is_current && scenario.steps.iter().all(|it| it.at > SimTime::ZERO) {
            changes.retain(|&at| at > SimTime::ZERO);
        }
        let mut between = limits.between(scenario, &warm, expectations);
        between.retain(|&at| restart_loops.as_ref().is_none_or(|it| at <= it.rests_at));
        let (mut chosen, dropped_moments) = limits.choose(&changes, between, expectations);
        limits.fill(&mut chosen, scenario);
        outcome
            .verdict
            .cut_short
            .extend(unfinished_jobs(ended.swarm(), None));
        let services = ended.swarm().kernel.store.services();
        let stateful =
            services.filter(|it| !it.spec.mode.is_of_nodes() && has_local_volume(&it.spec.task));
        let moments = chosen.into_iter().map(|at| {
            simulation.run_until(at);
            let store = &simulation.swarm().kernel.store;
            let running = store
                .tasks()
                .filter(|task| task.status.state == TaskState::Running && task.is_wanted());
            FaultMoment {
                at,
                running: running.map(|task| store.task_name(task)).collect(),
                domains: FailureDomain::of(simulation.swarm()),
            }
        });
        Ok(Self {
            moments: moments.collect(),
            settled_at: changes.last().copied(),
            findings: explained_findings(&ended, end, &outcome),
            stateful: stateful.map(|it| it.name().to_owned()).collect(),
            available_since,
            outcome,
            restart_loops,
            dropped_moments,
            ended,
        })
    }
}

/// Returns the problems of the run without faults. These are the failed steps, and the missing
/// tasks and restart loops that are also among the run's findings.
pub(crate) fn problems(run: &BaselineRun, only_expected: bool) -> Vec<Problem> {
    let is_found = |service: &String| {
        let mut findings = run.findings.iter();
        !only_expected && findings.any(|it| it.kind.is_shortage() && it.subject.name == *service)
    };
    let problems = run.outcome.problems.iter();
    let problems = problems.filter(|problem| match problem {
        Problem::Line(_) | Problem::Fault(_) => true,
        Problem::Expectation(_) => false,
        Problem::Short(short) => is_found(&short.service),
        Problem::Loop(endless) => is_found(&endless.service),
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

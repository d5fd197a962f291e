//! Repeats a deployment with other ties and timings, to see whether its result depends on them.

use super::play::DeploymentRun;
use crate::base::collections::{FlatMap, FlatSet};
use crate::run::report::finding::{FindingKind, RatedFinding, SwarmFinding};
use crate::run::report::verdict::{AssumptionKind, Verdict};
use crate::run::simulation::Simulation;
use crate::state::chance::ChoiceList;
use crate::state::message::{Message, finding as message};

/// So many runs miss an outcome of one in three in less than 1 % of all plans.
const RUN_COUNT_MAX: u64 = 12;
const RUN_COUNT_MIN: u64 = 2;
/// The runs of all stacks together have about this many tasks, since each run looks at the whole
/// cluster.
const TASK_BUDGET: u64 = 2_400;

/// The first lasting problem of each service that has one.
type ProblemsByService = FlatMap<String, Message>;

/// Returns how often each deployment is repeated. `task_count` is the sum of the cluster's tasks
/// after each of them.
pub(super) fn run_count(task_count: usize) -> u64 {
    (TASK_BUDGET / task_count.max(1) as u64).clamp(RUN_COUNT_MIN, RUN_COUNT_MAX)
}

/// How a deployment has ended in the run that the plan shows, and in its repetitions.
pub(super) struct RepeatedDeployment {
    reported: ProblemsByService,
    /// The repetitions that have stayed within their budget.
    outcomes: Vec<ProblemsByService>,
    /// The number of repetitions that were started.
    run_count: u64,
}

/// Repeats a deployment with `run_count` seeds. `reported` is the run that the plan shows, and
/// `deploy` has started it from `before`.
pub(super) fn repeat(
    before: &Simulation,
    reported: &DeploymentRun,
    stack: &str,
    run_count: u64,
    deploy: &dyn Fn(&mut Simulation),
) -> RepeatedDeployment {
    let mut outcomes = Vec::new();
    for seed in 1..=run_count {
        let mut run = DeploymentRun::new(before);
        // With an empty list of choices, the seed decides all ties and timings.
        run.fork.choose(ChoiceList::default(), Some(seed));
        deploy(&mut run.fork);
        run.settle(before, stack);
        if !run.fork.is_over_budget() {
            outcomes.push(lasting_problems(&run, before, stack));
        }
    }

    RepeatedDeployment {
        reported: lasting_problems(reported, before, stack),
        outcomes,
        run_count,
    }
}

impl RepeatedDeployment {
    /// Adds to the verdict on `stack` what depends on chance, and what was not tested.
    pub(super) fn add_to(&self, verdict: &mut Verdict, stack: &str) {
        let run_count = self.run_count;
        if run_count < RUN_COUNT_MAX {
            let runs = format!("{run_count} of the usual {RUN_COUNT_MAX} runs");
            verdict.assume(AssumptionKind::FewRuns, [runs]);
        }

        let stopped_count = run_count - self.outcomes.len() as u64;
        if stopped_count > 0 {
            verdict.cut_short.push(format!(
                "whether the result of {stack} depends on chance, because {stopped_count} of \
                 {run_count} runs with other ties and timings exceeded their budget"
            ));
        }

        verdict.add_findings(findings(&self.reported, &self.outcomes));
    }
}

/// Returns a warning for each service that ends well in some runs and badly in others.
fn findings(reported: &ProblemsByService, outcomes: &[ProblemsByService]) -> Vec<RatedFinding> {
    let services: FlatSet<&String> = outcomes
        .iter()
        .chain([reported])
        .flat_map(FlatMap::keys)
        .collect();
    services
        .into_iter()
        .filter_map(|service| {
            let message = difference(service, reported, outcomes)?;
            Some(SwarmFinding::new(FindingKind::ByChance, service, message).into())
        })
        .collect()
}

fn lasting_problems(run: &DeploymentRun, before: &Simulation, stack: &str) -> ProblemsByService {
    let mut findings = run.findings(before);
    findings.retain(|it| it.kind == FindingKind::DataLeftBehind);
    findings.extend(
        run.service_problems(stack)
            .into_iter()
            .map(|it| it.finding()),
    );

    let mut problems = FlatMap::new();
    for finding in findings {
        problems
            .entry(finding.subject.name)
            .or_insert(finding.message);
    }
    problems
}

/// Says how the other runs differ from the reported one for a service, if they do.
fn difference(
    service: &str,
    reported: &ProblemsByService,
    others: &[ProblemsByService],
) -> Option<Message> {
    let problems: Vec<&Message> = others.iter().filter_map(|it| it.get(service)).collect();
    let total = others.len() as u64;
    let bad_count = problems.len() as u64;

    if reported.contains_key(service) {
        (bad_count < total).then(|| message::passes_by_chance(service, total - bad_count, total))
    } else {
        let example = Message::clone(problems.first()?);
        Some(message::fails_by_chance(service, bad_count, total, example))
    }
}

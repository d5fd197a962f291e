//! What a search plays on: the cluster at its start, the operations and the requirements.

use serde::{Deserialize, Serialize};

use super::perform::perform;
use super::{SequenceSearch, operations};
use crate::base::diagnostic::Diagnostics;
use crate::base::time::{DAY, SimTime};
use crate::run::report::finding::{RatedFinding, SwarmFinding, SwarmObserver};
use crate::run::report::outcome::Outcome;
use crate::run::report::problems::{self, Problem};
use crate::run::report::verdict::{AssumptionKind, Verdict};
use crate::run::scenario::{
    Action, Claim, Count, Operation, OperationKind, ParsedScenario, Step, When,
};
use crate::run::simulation::{ExpectationOutcome, Prepared, RunLimit, RunOptions, Simulation};
use crate::state::context::Ties;
use crate::state::model::Availability;
use crate::tools::explore::cases::CaseList;
use crate::tools::explore::requirement::{Judged, Requirement, expectations, requirements};
use crate::tools::explore::undisturbed::Undisturbed;
use crate::tools::explore::{as_written, check, listing, rating};
use crate::tools::rehearse::{PATIENCE_NS, Patience, SwarmOperator, open_entrances};

/// How long clients go on: longer than any sequence.
const TRAFFIC_NS: u64 = 365 * DAY;

/// A seed, and the indexes of operations in their order.
pub(super) type SequencePath = (u64, Vec<usize>);

#[derive(Clone, Debug)]
pub(super) struct SearchSpace {
    /// The scenario, with clients that go on and a machine that can join.
    pub(super) scenario: ParsedScenario,
    /// The name of that machine, if the user's scenario has none.
    pub(super) spare: Option<String>,
    pub(super) search: SequenceSearch,
    list: CaseList,
    pub(super) operations: Vec<Operation>,
    pub(super) requirements: Vec<Judged>,
    /// Expectations whose period is over before the first operation.
    pub(super) untested: Vec<Judged>,
    pub(super) begins_at: SimTime,
    /// What a remedy does after each maintenance and outage.
    pub(super) afterwards: Option<Operation>,
    /// The verdict on the scenario without operations.
    pub(super) calm: Verdict,
    /// What is wrong without any operation; none if only the scenario's expectations count.
    pub(super) calm_findings: Option<Vec<SwarmFinding>>,
    /// The expectations that fail the scenario as it is written.
    pub(super) unmet: Vec<RatedFinding>,
    patience: Patience,
}

/// What a sequence of operations has led to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SequenceResult {
    /// The indexes of the requirements that it breaks.
    pub broken: Vec<usize>,
    /// Whether the last operation did not end: the cluster stayed busy, or a node did not come back.
    pub is_cut_short: bool,
    /// Whether docker refused a command of the last operation.
    pub is_refused: bool,
    /// What is wrong in the run, and not as wrong without its operations. Versions before 0.3 have not looked.
    pub findings: Option<Vec<SwarmFinding>>,
}

/// A simulation with the steps that operations have added to it.
#[derive(Clone, Debug)]
pub(super) struct SequenceBranch {
    pub(super) run: Simulation,
    pub(super) steps: Vec<Step>,
    has_settled: bool,
    is_refused: bool,
}

impl SwarmOperator for SequenceBranch {
    fn simulation(&self) -> &Simulation {
        &self.run
    }

    fn go_to(&mut self, at: SimTime) {
        self.run.run_until(at);
    }

    fn act_at(&mut self, at: SimTime, action: Action) {
        let step = Step::new(at, action);
        self.steps.push(step.clone());
        self.run.add_steps(vec![step], None);
        self.run.run_until(at);
    }

    fn wait(&mut self, limit: SimTime, is_done: &dyn Fn(&Simulation) -> bool) -> bool {
        !self
            .run
            .run_while(RunLimit::until(limit), |run| !is_done(run))
            .is_cut_short()
    }
}

/// Plays sequences of one search. It keeps the cluster after each operation, so a sequence that begins like the
/// last one costs only the rest.
#[derive(Clone, Debug, Default)]
pub struct SequencePlayer {
    path: SequencePath,
    /// The start, and the cluster after each operation of the path.
    branches: Vec<SequenceBranch>,
}

impl SequencePlayer {
    pub(super) fn reach(
        &mut self,
        space: &SearchSpace,
        seed: u64,
        path: &[usize],
    ) -> &SequenceBranch {
        if self.branches.is_empty() || self.path.0 != seed {
            (self.path, self.branches) = ((seed, Vec::new()), vec![space.start(seed)]);
        }
        let common = self
            .path
            .1
            .iter()
            .zip(path)
            .take_while(|(a, b)| a == b)
            .count();
        self.branches.truncate(common + 1);
        for (done, &operation) in path.iter().enumerate().skip(common) {
            let mut branch = self.branches[done].clone();
            space.perform(&mut branch, &space.operations[operation]);
            self.branches.push(branch);
        }
        path.clone_into(&mut self.path.1);
        &self.branches[path.len()]
    }
}

impl SearchSpace {
    pub(super) fn new(
        scenario: &ParsedScenario,
        options: &RunOptions,
        search: &SequenceSearch,
        list: CaseList,
    ) -> Result<Self, Diagnostics> {
        let seed_count = search.seed_count.min(search.run_count_max as u64);
        listing::admit(seed_count, seed_count, search.budget)?;
        let as_given = scenario.edited(|it| options.put_into(it));
        let mut scenario = list.scenario(&as_given);
        if search.seed_count > 1 {
            scenario.ties = Ties::Seeded;
        }
        let options = &search.budget.into();
        let run = Undisturbed::play(&scenario, options, 0, &[])?;
        let mut all = requirements(&scenario, &run, None, options, search.only_expected)?;
        // Operations start updates of their own. One that does not end leaves a task pending.
        all.retain(|it| !matches!(it.promise, Requirement::Updated { .. }));
        all.retain(|it| it.expectation.is_some() || list == CaseList::Current);
        let mut calm = run.outcome.verdict.without_failures();
        let mut problems = check::problems(&run, search.only_expected);
        as_written::judge(&as_given, options, &mut problems, &mut calm)?;
        calm.note_engine_bugs(&as_given);
        calm.add_problems(
            problems
                .iter()
                .filter(|it| matches!(it, Problem::Line(_) | Problem::Fault(_))),
        );
        let has_clients = !scenario.traffic.is_empty();
        scenario.expectations = expectations(&all);
        let written = Outcome::play_prepared(&scenario, &Prepared::new(&scenario), options)?;
        scenario.steps.retain(|step| step.at <= written.ended_at_ns);
        let begins_at = all
            .iter()
            .map(|it| it.from)
            .fold(written.ended_at_ns, SimTime::max);
        prolong_traffic(&mut scenario, begins_at);
        let spare = add_spare(&mut scenario);
        let mut space = Self {
            scenario,
            spare,
            operations: Vec::new(),
            search: SequenceSearch {
                depth: search.depth.min(SequenceSearch::DEPTH_MAX),
                ..search.clone()
            },
            requirements: all.iter().map(|it| prolonged(it, &written)).collect(),
            untested: Vec::new(),
            begins_at,
            afterwards: None,
            calm,
            calm_findings: (!search.only_expected).then_some(run.findings),
            unmet: problems.iter().filter_map(Problem::unmet).collect(),
            list,
            patience: Patience::default(),
        };
        let start = space.start(space.scenario.seed);
        if !start.has_settled {
            space.patience = Patience::of(&start.run);
        }
        space.set_aside_untested(all, &written, &start);
        space.derive_operations(&start)?;
        space.try_commands(&start);
        if space.scenario.operations.allows(&Operation::outage("")) {
            let labels =
                operations::other_labels(start.run.swarm(), &space.scenario, &space.operations);
            space.calm.assume(AssumptionKind::Zone, labels);
        }
        if !has_clients && !search.only_expected {
            let (open, _) = open_entrances(start.run.swarm(), true);
            let names = open
                .into_iter()
                .filter(|it| !it.is_plain())
                .map(|it| it.name);
            space.calm.assume(AssumptionKind::Entrances, names);
        }
        let calm = space.calm_findings.as_deref().unwrap_or_default();
        let findings = rating::rated(calm, &[], &[]).into_iter();
        space
            .calm
            .find("sequences", findings.chain(space.unmet.clone()));
        Ok(space)
    }

    /// What holds as written, but not beyond its own period, is about the set-up.
    fn set_aside_untested(&mut self, all: Vec<Judged>, written: &Outcome, start: &SequenceBranch) {
        let last_step_at = self
            .scenario
            .steps
            .last()
            .map(|it| it.at)
            .unwrap_or_default();
        let broken = self.broken(start);
        for (index, judged) in all.into_iter().enumerate().rev() {
            let holds = (written.expectations.get(index))
                .is_some_and(|it| it.judgement.outcome == ExpectationOutcome::Holds);
            let is_over =
                matches!(judged.when(), When::Always { to: Some(to), .. } if to < last_step_at);
            if holds && (is_over || broken.contains(&index)) {
                self.requirements.remove(index);
                self.untested.insert(0, judged);
            }
        }
    }

    pub(super) fn derive_operations(&mut self, start: &SequenceBranch) -> Result<(), Diagnostics> {
        self.operations = operations::derive_for(start.run.swarm(), &self.scenario, self.list)?;
        Ok(())
    }

    /// A command that fails changes nothing, so the search would pass without having tried it.
    fn try_commands(&mut self, start: &SequenceBranch) {
        for operation in self
            .operations
            .iter()
            .filter(|it| it.kind == OperationKind::Run)
        {
            let mut branch = start.clone();
            self.perform(&mut branch, operation);
            self.calm.add_problems(
                problems::of_commands(&branch.run)
                    .iter()
                    .chain(&problems::of_containers(&branch.run)),
            );
            let verdict = Verdict::of(&branch.run, []);
            for race in verdict.races {
                race.merge_into(&mut self.calm.races);
            }
            for assumption in verdict.assumed {
                assumption.merge_into(&mut self.calm.assumed);
            }
        }
    }

    /// The cluster before the first operation.
    pub(super) fn start(&self, seed: u64) -> SequenceBranch {
        let expectations = expectations(&self.requirements);
        let scenario = self
            .scenario
            .edited(|it| (it.seed, it.until, it.expectations) = (seed, None, expectations));
        let options = RunOptions {
            forget_past: true,
            untraced: true,
            ..self.search.budget.into()
        };
        let mut run = Simulation::start(&scenario, &options).expect("the scenario has been played");
        run.run_until(self.begins_at);
        let mut branch = SequenceBranch {
            run,
            steps: Vec::new(),
            has_settled: true,
            is_refused: false,
        };
        branch.has_settled = branch.wait(self.begins_at + PATIENCE_NS, &|run| {
            run.is_settled() && !run.has_lapse()
        });
        branch
    }

    pub(super) fn perform(&self, branch: &mut SequenceBranch, operation: &Operation) {
        let failed_count = branch.run.failed_lines().len();
        let mut play =
            |operation| perform(branch, operation, self.search.lasting_ns, &self.patience);
        let has_settled = play(operation);
        let afterwards = self.afterwards.as_ref().filter(|_| operation.is_on_nodes());
        branch.has_settled = afterwards.is_none_or(play) && has_settled;
        branch.is_refused = branch.run.failed_lines().len() > failed_count;
    }

    /// The indexes of the requirements that a branch has broken.
    pub(super) fn broken(&self, SequenceBranch { run, .. }: &SequenceBranch) -> Vec<usize> {
        let broken = self
            .requirements
            .iter()
            .enumerate()
            .filter(|(index, judged)| {
                match &judged.expectation {
                    // A run that was stopped has not shown that anything holds.
                    _ if run.is_over_budget() => true,
                    None => judged.cost(*index, run).is_some(),
                    Some(it) if it.when == When::End => !run.holds(&it.claim),
                    Some(_) => run.judgements()[*index].outcome == ExpectationOutcome::Fails,
                }
            });
        broken.map(|(index, _)| index).collect()
    }

    pub(super) fn result(&self, branch: &SequenceBranch) -> SequenceResult {
        let observer = SwarmObserver::of(&branch.run).after_waiting(true);
        let findings =
            (self.calm_findings.as_ref()).map(|calm| rating::beyond(calm, observer.findings()));
        SequenceResult {
            broken: self.broken(branch),
            is_cut_short: !branch.has_settled,
            is_refused: branch.is_refused,
            findings: Some(findings.unwrap_or_default()),
        }
    }

    /// A sequence in words: `maintain w1, outage w2`.
    pub(super) fn name(&self, path: &[usize]) -> String {
        let names = path.iter().map(|&it| self.operations[it].to_string());
        names.collect::<Vec<_>>().join(", ")
    }

    /// Whether an operation can follow a sequence.
    pub(super) fn may_follow(&self, path: &[usize], operation: usize) -> bool {
        let done = path.iter().map(|&it| &self.operations[it]);
        let first_join = self
            .operations
            .partition_point(|it| it.kind < OperationKind::Join);
        self.operations[operation].can_follow(done, &self.operations[first_join..])
    }
}

/// Lets clients go on during the operations if an expectation is about them, and removes them otherwise.
fn prolong_traffic(scenario: &mut ParsedScenario, begins_at: SimTime) {
    let mut claims = scenario.expectations.iter().map(|it| it.claim.strict());
    if !claims.any(|it| matches!(it, Claim::Traffic(_))) {
        scenario.traffic.clear();
    }
    for client in &mut scenario.traffic {
        client.until = begins_at + TRAFFIC_NS;
    }
}

/// Adds a machine that can join, unless the scenario has one. Returns its name.
fn add_spare(scenario: &mut ParsedScenario) -> Option<String> {
    if scenario.nodes.iter().any(|it| !it.joined) {
        return None;
    }
    let model = scenario
        .nodes
        .iter()
        .rfind(|it| it.availability == Availability::Active)?;
    let spare = operations::twin(scenario, model, "new-node");
    let name = spare.name.clone();
    let version = scenario.engine_version(&model.name);
    scenario.add_node(spare, version);
    Some(name)
}

/// A requirement for a run that goes on after the scenario's end.
fn prolonged(judged: &Judged, calm: &Outcome) -> Judged {
    let mut judged = judged.clone();
    let or_more = |count: Option<Count>| {
        count.map(|count| Count::Between {
            at_most: None,
            at_least: Some(match count {
                Count::Exactly(least) => least,
                Count::Between { at_least, .. } => at_least.unwrap_or(0),
            }),
        })
    };
    let Some(expectation) = &mut judged.expectation else {
        return judged;
    };
    if let When::Always { to, .. } = &mut expectation.when {
        *to = None;
    }
    match (&judged.promise, &mut expectation.claim) {
        // A node that joins gets a task of each global service.
        (Requirement::Recovers { service }, Claim::Service(claim)) => {
            claim.serving = or_more(claim.serving);
            claim.pending = calm
                .unplaced
                .iter()
                .all(|it| it.service != *service)
                .then_some(Count::Exactly(0));
        }
        (_, Claim::Traffic(claim)) if claim.node.is_none() => {
            (claim.sent, claim.ok) = (or_more(claim.sent), or_more(claim.ok));
        }
        _ => {}
    }
    judged
}

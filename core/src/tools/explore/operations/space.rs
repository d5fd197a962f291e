//! The inputs of a search for sequences: the initial cluster, the operations and the requirements.

use std::sync::Arc;

use super::branch::{FaultSource, SequenceBranch};
use super::play::SequenceResult;
use super::{SequenceSearch, derive};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::diagnostic::Diagnostics;
use crate::base::time::{DAY, MINUTE, SimTime, format_briefly};
use crate::node::proxy::ProxyRoutes;
use crate::run::report::finding::{RatedFinding, SwarmFinding};
use crate::run::report::outcome::Outcome;
use crate::run::report::problems::{self, Problem};
use crate::run::report::verdict::{AssumptionKind, Verdict, never_placed};
use crate::run::scenario::{Claim, Count, Operation, OperationKind, ParsedScenario, When, twin};
use crate::run::simulation::{ExpectationOutcome, Prepared, RunLimit, RunOptions, Simulation};
use crate::state::chance::{Explorer, Symmetry, Tape};
use crate::state::context::Ties;
use crate::state::model::Availability;
use crate::swarm::Swarm;
use crate::tools::explore::requirements::baseline::{self, BaselineRun};
use crate::tools::explore::requirements::fault::Mishap;
use crate::tools::explore::requirements::moments::MomentLimits;
use crate::tools::explore::requirements::requirement::{
    MonitoredRequirement, Requirement, at_least, expectations, requirements, updates_finish,
};
use crate::tools::explore::requirements::restart_loops::RestartLoops;
use crate::tools::explore::requirements::unrelated::Unrelated;
use crate::tools::explore::requirements::{
    as_written, network_waits, rating, slow_nodes, symmetry,
};
use crate::tools::explore::scheduler::{draws, listing};
use crate::tools::rehearse::{
    ConvergenceRule, FailureDomain, PATIENCE_NS, dead_route_findings, is_zone_key, open_entrances,
    without_reads,
};

/// How long clients keep sending requests. This is longer than any sequence.
const TRAFFIC_NS: u64 = 365 * DAY;

/// By this time, imported containers have had their first health check. Operations start no
/// earlier, so that the check is simulated once in the set-up and not in every run.
const FIRST_PROBES_AT: SimTime = SimTime::from_secs(2);

/// How long a restart loop of the set-up goes on alone before the first operation.
const LOOP_LEAD_NS: u64 = MINUTE;

/// From this many replicas on, the result of scaling down can depend on which slot is on which
/// node.
const NUMBERED_REPLICA_COUNT: u64 = 4;

/// Nodes that are so many times as large have room for the tasks of any other.
const LARGE_NODE_FACTOR: i64 = 1024;

/// Whether a run records its choices of ties and timing, which a counterexample needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ChoiceRecording {
    Off,
    On,
}

#[derive(Clone, Debug)]
pub(crate) struct SearchSpace {
    /// The scenario, with clients that keep sending requests and a spare machine that can join.
    pub(crate) scenario: ParsedScenario,
    /// The name of the generated machine that can join, if one had to be added.
    pub(crate) spare: Option<String>,
    pub(crate) search: SequenceSearch,
    /// The scenario as the user has written it, with the options of the run applied.
    pub(crate) user_scenario: ParsedScenario,
    /// The interchangeable nodes and slots. None if the seeds decide ties and timing.
    pub(crate) symmetry: Option<Arc<Symmetry>>,
    /// The copy of `scenario` that each run simulates. It has the requirements as its expectations,
    /// and no fixed end.
    run_scenario: ParsedScenario,
    prepared: Arc<Prepared>,
    /// The result of [`draws::repeat_count`] for the cluster.
    pub(crate) repeat_count: usize,
    /// Whether untried ties and timings in the set-up might give a service more tasks, and so call
    /// for stricter requirements.
    pub(crate) may_start_better: bool,
    /// Whether the runs keep a log of causes.
    pub(crate) is_traced: bool,
    /// The labels whose nodes can fail together.
    pub(crate) zones: Vec<String>,
    /// The failures that can strike after the set-up, if the search has any.
    pub(crate) first_failures: Vec<Mishap>,
    pub(crate) unrelated: Unrelated,

    pub(crate) operations: Vec<Operation>,
    pub(crate) requirements: Vec<MonitoredRequirement>,
    /// Expectations whose period is over before the first operation.
    pub(crate) untested: Vec<MonitoredRequirement>,
    /// Each `grow` or `drain` whose intended result contradicts expectations, with their claims.
    pub(crate) superseded: FlatMap<Operation, Vec<Claim>>,
    pub(crate) begins_at: SimTime,
    /// The restart loops of the set-up, if the first operation does not wait for them.
    pub(super) restart_loops: Option<RestartLoops>,
    /// The forced update that a remedy under test adds after each operation on nodes.
    pub(crate) afterwards: Option<Operation>,
    /// The verdict on the scenario without operations.
    pub(crate) baseline_verdict: Verdict,
    /// What is wrong without any operation; none if only the scenario's expectations count.
    pub(crate) baseline_findings: Option<Vec<SwarmFinding>>,
    /// The expectations that fail the scenario as it is written.
    pub(crate) unmet: Vec<RatedFinding>,
    pub(crate) patience: ConvergenceRule,
}

/// What a search learns from running the set-up, which is the scenario without any operation.
struct SetUpAnalysis {
    /// The user's scenario without its read-only steps, and with `requirements` as its
    /// expectations.
    scenario: ParsedScenario,
    /// The outcome of `scenario`.
    outcome: Outcome,
    /// The run from which the built-in requirements are derived.
    baseline: BaselineRun,
    requirements: Vec<MonitoredRequirement>,
    verdict: Verdict,
    /// The user's expectations that already fail in the set-up.
    unmet: Vec<RatedFinding>,
}

impl SetUpAnalysis {
    fn run(user_scenario: &ParsedScenario, search: &SequenceSearch) -> Result<Self, Diagnostics> {
        let mut scenario = without_reads(user_scenario);
        if search.seed_count > 1 {
            scenario.ties = Ties::Seeded;
        }

        let options: RunOptions = search.budget.into();
        let baseline = BaselineRun::play(&scenario, &options, MomentLimits::default(), &[])?;
        let mut requirements =
            requirements(&scenario, &baseline, None, &options, search.only_expected)?;
        // Drop the requirements on the set-up's updates. Operations start updates of their own, so
        // `require_updates` adds new ones.
        requirements.retain(|it| !matches!(it.requirement, Requirement::Updated { .. }));
        let (verdict, unmet) = evaluate_baseline(user_scenario, &options, &baseline, search)?;

        scenario.expectations = expectations(&requirements);
        let outcome = Outcome::run_prepared(&scenario, &Prepared::new(&scenario), &options)?;
        Ok(Self {
            scenario,
            outcome,
            baseline,
            requirements,
            verdict,
            unmet,
        })
    }
}

impl SearchSpace {
    /// Runs the scenario without operations, and derives the requirements and the operations from
    /// that run.
    pub(crate) fn new(
        scenario: &ParsedScenario,
        options: &RunOptions,
        search: &SequenceSearch,
    ) -> Result<Self, Diagnostics> {
        check_run_count(search)?;
        let enumerates_choices = symmetry::enumerates_choices(scenario, options, search.seed_count);
        let user_scenario = scenario.with_options(options);
        let set_up = SetUpAnalysis::run(&user_scenario, search)?;

        // The operations follow the set-up, so adapt the scenario to runs that outlast it.
        let mut extended = set_up.scenario;
        let has_clients = !extended.traffic.is_empty();
        extended
            .steps
            .retain(|step| step.at <= set_up.outcome.ended_at_ns);
        let begins_at = first_operation_at(&extended, &set_up.requirements, &set_up.outcome);
        prolong_traffic(&mut extended, begins_at);
        let spare = add_spare_machine(&mut extended);
        let requirements = set_up
            .requirements
            .iter()
            .map(|it| prolonged(it, &set_up.outcome))
            .collect();

        let baseline = set_up.baseline;
        let mut space = Self {
            user_scenario,
            prepared: Arc::new(Prepared::new(&extended)),
            scenario: extended,
            spare,
            search: SequenceSearch {
                depth: search.depth.min(SequenceSearch::DEPTH_MAX),
                ..search.clone()
            },
            requirements,
            begins_at,
            baseline_verdict: set_up.verdict,
            baseline_findings: (!search.only_expected).then_some(baseline.findings),
            unmet: set_up.unmet,
            is_traced: false,
            afterwards: None,

            // The other fields depend on runs of the space itself. `prepare_start` sets these.
            run_scenario: ParsedScenario::default(),
            patience: ConvergenceRule::default(),
            untested: Vec::new(),
            restart_loops: None,

            // `derive_search_from` sets these, from the cluster that `prepare_start` returns.
            operations: Vec::new(),
            repeat_count: draws::REPEAT_COUNT,
            zones: Vec::new(),
            first_failures: Vec::new(),
            unrelated: Unrelated::default(),
            symmetry: None,
            may_start_better: false,
            superseded: FlatMap::new(),
        };

        let loops = RestartLoops::of(&space.scenario, &baseline.ended, baseline.outcome.end);
        let start = space.prepare_start(set_up.requirements, &set_up.outcome, loops);
        space.derive_search_from(&start, enumerates_choices)?;
        space.complete_verdict(&start, has_clients);
        Ok(space)
    }

    /// Decides when the operations begin, and which of the `requirements` still apply then. Returns
    /// the cluster at that time.
    fn prepare_start(
        &mut self,
        requirements: Vec<MonitoredRequirement>,
        set_up_outcome: &Outcome,
        loops: Option<RestartLoops>,
    ) -> SequenceBranch {
        self.set_expectations();
        let start = self.start(self.scenario.seed);
        if !start.has_settled {
            self.patience = ConvergenceRule::of(&start.run);
        }

        self.set_aside_untested(requirements, set_up_outcome, &start);
        self.set_expectations();

        if let Some(loops) = loops
            && !start.has_settled
            && self.user_scenario.expectations.is_empty()
        {
            self.begin_during(loops);
            return self.start(self.scenario.seed);
        }
        start
    }

    /// Derives the operations from the initial cluster, and then all that depends on them.
    fn derive_search_from(
        &mut self,
        start: &SequenceBranch,
        enumerates_choices: bool,
    ) -> Result<(), Diagnostics> {
        // Derive the operations from the user's expectations only, because the built-in ones do not
        // say which make sense.
        let with_user_expectations = self
            .scenario
            .edited(|it| it.expectations.clone_from(&self.user_scenario.expectations));
        self.operations =
            derive::operations_with(start.run.swarm(), &with_user_expectations, true)?;

        self.try_commands(start);
        self.survey_cluster(start, enumerates_choices);
        self.require_updates(start);
        self.find_superseded();
        Ok(())
    }

    /// Adds the assumptions of the search and the findings of the set-up to the verdict.
    fn complete_verdict(&mut self, start: &SequenceBranch, has_clients: bool) {
        self.note_assumptions(start, has_clients);
        self.note_never_placed(start);
        if !has_clients && !self.search.only_expected {
            self.unmet.extend(dead_route_findings(start.run.swarm()));
        }

        let baseline = self.baseline_findings.as_deref().unwrap_or_default();
        let findings = rating::rate_findings(baseline, &[], &[]).into_iter();
        self.baseline_verdict
            .set_findings("sequences", findings.chain(self.unmet.clone()));
    }

    /// Lets the operations begin soon after only `loops` are left. The run without operations has
    /// watched them for an hour, which each run of the search would otherwise repeat.
    fn begin_during(&mut self, loops: RestartLoops) {
        self.begins_at = self
            .requirements
            .iter()
            .map(|it| it.from)
            .fold(loops.rests_at + LOOP_LEAD_NS, SimTime::max);

        self.baseline_verdict.cut_short.push(format!(
            "the operations begin at {}, and {}",
            format_briefly(self.begins_at.0),
            loops.gap()
        ));
        self.restart_loops = Some(loops);
    }

    /// Adds two assumptions to the verdict: the node labels that are not treated as zones, and the
    /// routes and host ports that no client tests.
    fn note_assumptions(&mut self, start: &SequenceBranch, has_clients: bool) {
        if self.scenario.operations.allows(&Operation::outage("")) {
            let labels = derive::other_labels(start.run.swarm(), &self.scenario, &self.operations);
            self.baseline_verdict.assume(AssumptionKind::Zone, labels);
        }

        if !has_clients && !self.search.only_expected {
            let open = open_entrances(start.run.swarm(), ProxyRoutes::Reloaded).open;
            let names = open
                .into_iter()
                .filter(|it| !it.is_plain())
                .map(|it| it.name);
            self.baseline_verdict
                .assume(AssumptionKind::Entrances, names);
        }
    }

    /// Adds an assumption for the services of requirements that get no node, neither in the set-up
    /// nor by an operation that may add a node, a label or a replica.
    fn note_never_placed(&mut self, start: &SequenceBranch) {
        use OperationKind::{Grow, Join, Run};

        let mut unplaced = never_placed::services(&start.run, &self.user_scenario.expectations);
        for operation in &self.operations {
            if !unplaced.is_empty() && matches!(operation.kind, Grow | Join | Run) {
                let mut branch = start.clone();
                self.perform(&mut branch, Some(operation), FaultSource::Replayed(&[]));
                unplaced.retain(|service| !never_placed::was_placed(&branch.run, service.name()));
            }
        }

        self.baseline_verdict
            .note_never_placed(&start.run, &unplaced);
    }

    /// Requires the updates of each running service to finish, if a step or an operation can start
    /// one. These requirements come last, so that the others keep the indexes that stored runs
    /// have.
    fn require_updates(&mut self, start: &SequenceBranch) {
        let mut added = Vec::new();
        for monitored in &self.requirements {
            if let Requirement::Recovers { service } = &monitored.requirement
                && self.may_update(service, start.run.swarm())
            {
                added.push(updates_finish(service));
            }
        }

        added.retain(|monitored| monitored.cost(0, &start.run).is_none());
        self.requirements.extend(added);
    }

    /// Whether the set-up has updated a service, or an operation may do so.
    fn may_update(&self, service: &str, swarm: &Swarm) -> bool {
        let stored = swarm.kernel.store.service_by_name(service);
        if stored.is_some_and(|it| it.update_status.is_some()) {
            return true;
        }

        self.operations
            .iter()
            .any(|operation| match operation.kind {
                OperationKind::Update | OperationKind::Rollback => operation.subject == service,
                OperationKind::Run => true,
                _ => false,
            })
    }

    /// Moves to `untested` the expectations that only describe the set-up. They hold as written,
    /// but end before the last step or fail once their period is extended.
    fn set_aside_untested(
        &mut self,
        requirements: Vec<MonitoredRequirement>,
        set_up_outcome: &Outcome,
        start: &SequenceBranch,
    ) {
        let last_step_at = self
            .scenario
            .steps
            .last()
            .map(|it| it.at)
            .unwrap_or_default();
        let broken = self.broken(start);

        // Go backwards, so that a removal does not shift the remaining indexes.
        for (index, monitored) in requirements.into_iter().enumerate().rev() {
            let holds = set_up_outcome
                .expectations
                .get(index)
                .is_some_and(|it| it.judgement.outcome == ExpectationOutcome::Holds);
            let is_over =
                matches!(monitored.when(), When::Always { to: Some(to), .. } if to < last_step_at);
            if holds && (is_over || broken.contains(&index)) {
                self.requirements.remove(index);
                self.untested.insert(0, monitored);
            }
        }
    }

    fn set_expectations(&mut self) {
        self.run_scenario = self.scenario.edited(|scenario| {
            scenario.until = None;
            scenario.expectations = expectations(&self.requirements);
        });
    }

    /// Derives from the initial cluster its size, its zones, its interchangeable nodes and any
    /// stricter requirements.
    fn survey_cluster(&mut self, start: &SequenceBranch, enumerates_choices: bool) {
        let swarm = start.run.swarm();
        self.repeat_count = draws::repeat_count(&start.run);
        self.zones = FailureDomain::of(swarm)
            .into_iter()
            .filter(|domain| domain.is_part && is_zone_key(swarm, &self.scenario, &domain.key))
            .map(|domain| domain.label)
            .collect();
        if self.search.fault_count_max > 0 {
            self.first_failures = self.failures(swarm, &|_| true);
        }
        if self.search.only_expected {
            self.unrelated = Unrelated::of(swarm, &self.requirements);
        }
        if !enumerates_choices {
            return;
        }

        self.symmetry = Some(symmetry::find(
            &self.run_scenario,
            self.numbered_services(swarm),
            self.search.lasting_ns,
            &self.unrelated,
        ));
        if !self.search.only_expected {
            self.require_best_start(start);
            self.set_expectations();
        }
    }

    /// Returns the services whose slot numbers matter when they are scaled down. Scaling down keeps
    /// the lowest slot on each node, so the other numbers only matter with longer sequences or more
    /// tasks.
    fn numbered_services(&self, swarm: &Swarm) -> FlatSet<String> {
        let store = &swarm.kernel.store;
        let has_long_sequences = self.search.depth + self.search.fault_count_max > 2;
        // A final scaling can only change which of two nodes keeps one more task. That matters only
        // to another service, or to a requirement that is not just about a service as a whole.
        let is_about_whole_service =
            |claim: &Claim| matches!(claim, Claim::Service(it) if it.node.is_none());
        let placement_matters =
            store.service_count() > 1 || !self.claims().all(is_about_whole_service);

        let mut services = FlatSet::new();
        for operation in &self.operations {
            if operation.kind != OperationKind::Scale {
                continue;
            }
            let name = &operation.subject;
            let service = store.service_by_name(name);
            let mut replicas = service.and_then(|it| derive::replicas(it)).unwrap_or(0);
            if self.search.depth > 1 && self.operations.contains(&Operation::grow(name)) {
                replicas = replicas.saturating_add(1);
            }

            if (has_long_sequences && replicas > 1)
                || (placement_matters && replicas >= NUMBERED_REPLICA_COUNT)
            {
                services.insert(name.clone());
            }
        }
        services
    }

    /// Whether the other sequences of the same length are skipped once every requirement is broken.
    /// They are not if they can have further findings, or if each operation has only one outcome.
    pub(crate) const fn ends_early(&self) -> bool {
        self.search.only_expected && self.has_several_outcomes()
    }

    /// Returns after how many results every requirement is broken, if the search [ends
    /// there](Self::ends_early).
    pub(crate) fn early_stop_count<'r>(
        &self,
        results: impl Iterator<Item = &'r SequenceResult>,
    ) -> Option<usize> {
        if !self.ends_early() || self.requirements.is_empty() {
            return None;
        }

        let mut broken = FlatSet::<usize>::new();
        for (index, result) in results.enumerate() {
            broken.extend(&result.broken);
            if broken.len() == self.requirements.len() {
                return Some(index + 1);
            }
        }
        None
    }

    /// Whether an operation can have several outcomes, because the search varies ties and timing or
    /// injects failures.
    pub(crate) const fn has_several_outcomes(&self) -> bool {
        self.symmetry.is_some() || self.search.fault_count_max > 0
    }

    /// Runs each `run` operation once, and adds its errors, races and assumptions to the verdict. A
    /// failing command changes nothing, so the search would otherwise pass without having tested
    /// it.
    fn try_commands(&mut self, start: &SequenceBranch) {
        for operation in &self.operations {
            if operation.kind != OperationKind::Run {
                continue;
            }

            let mut branch = start.clone();
            self.perform(&mut branch, Some(operation), FaultSource::Replayed(&[]));
            self.baseline_verdict.add_problems(
                problems::of_commands(&branch.run)
                    .iter()
                    .chain(&problems::of_containers(&branch.run)),
            );

            let verdict = Verdict::of(&branch.run, []);
            for race in verdict.races {
                race.merge_into(&mut self.baseline_verdict.races);
            }
            for assumption in verdict.assumed {
                assumption.merge_into(&mut self.baseline_verdict.assumed);
            }
        }
    }

    /// The cluster before the first operation, as `swarmlab run` has it with a seed.
    pub(crate) fn start(&self, seed: u64) -> SequenceBranch {
        self.run_set_up(&self.run_scenario, &self.options(seed), None)
    }

    /// Like [`Self::start`], but the [`Tape`] decides ties and timing.
    pub(crate) fn start_with_choices(
        &self,
        seed: u64,
        tape: Tape,
        recording: ChoiceRecording,
    ) -> SequenceBranch {
        let Some(symmetry) = &self.symmetry else {
            let mut branch = self.start(seed);
            branch.begin(tape);
            return branch;
        };

        let options = RunOptions {
            notes_choices: recording == ChoiceRecording::On,
            ..self.options(seed)
        };
        self.run_set_up(
            &self.run_scenario,
            &options,
            Some(Explorer::new(Arc::clone(symmetry), tape)),
        )
    }

    /// Like [`Self::start`], but with an edited scenario. `edit` must not change the steps or the
    /// nodes.
    pub(crate) fn start_edited(
        &self,
        seed: u64,
        recording: ChoiceRecording,
        edit: impl FnOnce(&mut ParsedScenario),
    ) -> SequenceBranch {
        let options = RunOptions {
            notes_choices: recording == ChoiceRecording::On,
            ..self.options(seed)
        };
        self.run_set_up(&self.run_scenario.edited(edit), &options, None)
    }

    /// Like [`Self::start`], but on nodes so large that every task has room.
    pub(crate) fn start_on_large_nodes(&self) -> SequenceBranch {
        let mut roomy = self.clone();
        for node in &mut roomy.run_scenario.nodes {
            node.cpu_nano = node.cpu_nano.saturating_mul(LARGE_NODE_FACTOR);
            node.memory_bytes = node.memory_bytes.saturating_mul(LARGE_NODE_FACTOR);
        }
        roomy.prepared = Arc::new(Prepared::new(&roomy.run_scenario));
        roomy.start(self.scenario.seed)
    }

    fn options(&self, seed: u64) -> RunOptions {
        RunOptions {
            seed: Some(seed),
            forget_past: true,
            untraced: !self.is_traced,
            ..self.search.budget.into()
        }
    }

    /// Runs until the cluster is ready for the first operation. Returns whether it has settled.
    fn wait_until_ready(&self, run: &mut Simulation) -> bool {
        run.run_until(self.begins_at);

        let limit = RunLimit::until(self.begins_at + PATIENCE_NS);
        if self.restart_loops.is_some() {
            // A restart loop keeps the cluster from settling, so wait only for the tasks.
            run.run_while(limit, |run| !self.patience.has_its_tasks(run.swarm()));
            return run.is_settled();
        }

        let halt = run.run_while(limit, |run| {
            !run.is_settled() || run.has_tolerated_violation()
        });
        !halt.is_cut_short()
    }

    /// Runs the set-up of `scenario`, and waits until the cluster is ready for the first operation.
    fn run_set_up(
        &self,
        scenario: &ParsedScenario,
        options: &RunOptions,
        explorer: Option<Explorer>,
    ) -> SequenceBranch {
        let run = Simulation::explored(scenario, &self.prepared, options, explorer);
        let mut branch = SequenceBranch::new(run.expect("the scenario has been played"));
        branch.has_settled = self.wait_until_ready(&mut branch.run);

        // The limits of the requirements come from one run of the set-up. Ignore those that this
        // run misses only because its ties or timing differ.
        if self.symmetry.is_some() {
            branch.excused = (0..self.requirements.len())
                .filter(|&index| self.requirements[index].is_baseline_variation(index, &branch.run))
                .collect();
        }
        branch
    }

    /// The indexes of the requirements that a branch has broken.
    pub(crate) fn broken(&self, branch: &SequenceBranch) -> Vec<usize> {
        (0..self.requirements.len())
            .filter(|&index| self.is_broken(index, branch))
            .collect()
    }

    fn is_broken(&self, index: usize, branch: &SequenceBranch) -> bool {
        let monitored = &self.requirements[index];
        let run = &branch.run;
        // A run that was stopped at its budget has shown nothing, so it counts as breaking every
        // requirement.
        if run.is_over_budget() {
            return true;
        }
        if branch.excused.contains(&index) || self.is_waived(monitored, branch) {
            return false;
        }

        match &self.adjusted_requirement(monitored, branch).expectation {
            None => monitored.cost(index, run).is_some(),
            Some(expectation) if expectation.when == When::End => !run.holds(&expectation.claim),
            Some(_) => run.judgements()[index].outcome == ExpectationOutcome::Fails,
        }
    }

    /// Whether a built-in requirement is lifted: its service has lost a task on a healthy node,
    /// only a wait for a network breaks it, or it must not run twice and the branch has scaled it
    /// up.
    pub(crate) fn is_waived(
        &self,
        monitored: &MonitoredRequirement,
        branch: &SequenceBranch,
    ) -> bool {
        if slow_nodes::exempts_requirement(&monitored.requirement, &branch.run)
            || network_waits::exempts_requirement(&monitored.requirement, &branch.run)
        {
            return true;
        }

        let Requirement::Alone { service } = &monitored.requirement else {
            return false;
        };
        let mut done = branch.done.iter().map(|&it| &self.operations[it]);
        done.any(|operation| {
            matches!(operation.kind, OperationKind::Scale | OperationKind::Grow)
                && operation.subject == *service
        })
    }

    /// A sequence in words: `maintain w1, outage w2`.
    pub(crate) fn name(&self, path: &[usize]) -> String {
        let names = path
            .iter()
            .map(|&it| self.operations[it].masked(&self.scenario.mask).to_string());
        names.collect::<Vec<_>>().join(", ")
    }

    /// Whether an operation can follow a sequence.
    pub(crate) fn may_follow(&self, path: &[usize], operation: usize) -> bool {
        if self.operations[operation].is_lasting() {
            return self.permanent_operation(path).is_none();
        }

        let done = path.iter().map(|&it| &self.operations[it]);
        let first_join = self
            .operations
            .partition_point(|it| it.kind < OperationKind::Join);
        self.operations[operation].can_follow(done, &self.operations[first_join..])
    }
}

/// Rejects a search whose seeds and random runs alone are too many for its budget.
fn check_run_count(search: &SequenceSearch) -> Result<(), Diagnostics> {
    let seed_count = search.seed_count.min(search.run_count_max as u64);
    let run_count = seed_count.saturating_add(search.random_run_count.unwrap_or(0) as u64);
    // Each of these runs counts as a case of its own.
    listing::admit(run_count, run_count, search.budget)?;
    Ok(())
}

/// Returns the verdict on the user's scenario without operations, and the expectations that fail in
/// it.
fn evaluate_baseline(
    user_scenario: &ParsedScenario,
    options: &RunOptions,
    run: &BaselineRun,
    search: &SequenceSearch,
) -> Result<(Verdict, Vec<RatedFinding>), Diagnostics> {
    let mut verdict = run.outcome.verdict.without_failures();
    let mut problems = baseline::problems(run, search.only_expected);
    as_written::judge(user_scenario, options, &mut problems, &mut verdict)?;
    verdict.note_engine_bugs(user_scenario);

    let failed_steps = problems
        .iter()
        .filter(|it| matches!(it, Problem::Line(_) | Problem::Fault(_)));
    verdict.add_problems(failed_steps);
    let unmet = problems.iter().filter_map(Problem::unmet).collect();
    Ok((verdict, unmet))
}

/// Returns the time at which the set-up has ended, and every requirement applies.
fn first_operation_at(
    scenario: &ParsedScenario,
    requirements: &[MonitoredRequirement],
    set_up_outcome: &Outcome,
) -> SimTime {
    let at = requirements
        .iter()
        .map(|it| it.from)
        .fold(set_up_outcome.ended_at_ns, SimTime::max);
    let is_imported = scenario.existing.tasks.is_some();
    if is_imported {
        at.max(FIRST_PROBES_AT)
    } else {
        at
    }
}

/// Lets clients go on during the operations if an expectation is about them, and removes them
/// otherwise.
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
fn add_spare_machine(scenario: &mut ParsedScenario) -> Option<String> {
    if scenario.nodes.iter().any(|it| !it.joined) {
        return None;
    }

    let model = scenario
        .nodes
        .iter()
        .rfind(|it| it.availability == Availability::Active)?;
    let spare = twin(scenario, model, "new-node");
    let name = spare.name.clone();
    let version = scenario.engine_version(&model.name);
    scenario.add_node(spare, version);
    Some(name)
}

/// Drops the upper limit of a count.
fn or_more(count: Count) -> Count {
    match count {
        Count::Exactly(least) => at_least(least),
        Count::Between {
            at_least: least, ..
        } => at_least(least.unwrap_or(0)),
    }
}

/// Adapts a requirement to a run that continues after the end of the scenario.
fn prolonged(monitored: &MonitoredRequirement, baseline: &Outcome) -> MonitoredRequirement {
    let mut monitored = monitored.clone();
    let Some(expectation) = &mut monitored.expectation else {
        return monitored;
    };
    if let When::Always { to, .. } = &mut expectation.when {
        *to = None;
    }

    match (&monitored.requirement, &mut expectation.claim) {
        // Allow more tasks than without operations, because a node that joins gets a task of each
        // global service.
        (Requirement::Recovers { service }, Claim::Service(claim)) => {
            claim.serving = claim.serving.map(or_more);
            let is_placed = baseline.unplaced.iter().all(|it| it.service != *service);
            claim.pending = is_placed.then_some(Count::Exactly(0));
        }
        (_, Claim::Traffic(claim)) if claim.node.is_none() => {
            claim.sent = claim.sent.map(or_more);
            claim.ok = claim.ok.map(or_more);
        }
        _ => {}
    }
    monitored
}

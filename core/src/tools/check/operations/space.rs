//! The inputs of a search for sequences: the initial cluster, the operations and the requirements.

use std::sync::Arc;

use super::branch::{FaultSource, SequenceBranch, possible_failures};
use super::derive::{self, DerivedOperations, PermanentOperations};
use super::left_out::OmittedOperation;
use super::play::SequenceResult;
use super::set_up::{
    SearchStart, SetUpAnalysis, SetUpPlayer, is_exempt, is_violated, untraced_options,
};
use super::{PropertyReach, SequenceSearch};
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::diagnostic::Diagnostics;
use crate::node::proxy::ProxyRoutes;
use crate::run::report::finding::{RatedFinding, SwarmFinding};
use crate::run::report::problems;
use crate::run::report::verdict::{AssumptionKind, Verdict, never_placed};
use crate::run::scenario::FaultKind;
use crate::run::scenario::{Claim, Operation, OperationKind, ParsedScenario};
use crate::run::simulation::{Prepared, RunOptions};
use crate::state::chance::{Explorer, Symmetry, Tape};
use crate::swarm::{ServiceStatus, Swarm};
use crate::tools::advice::rehearse::{
    FailureDomain, dead_route_findings, is_zone_key, open_entrances,
};
use crate::tools::check::requirements::fault::Mishap;
use crate::tools::check::requirements::focus::PropertyFocus;
use crate::tools::check::requirements::releases;
use crate::tools::check::requirements::requirement::{
    MonitoredRequirement, Requirement, updates_finish,
};
use crate::tools::check::requirements::tolerance;
use crate::tools::check::requirements::unrelated::Unrelated;
use crate::tools::check::requirements::{rating, symmetry};
use crate::tools::check::rounds::{draws, listing};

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
    /// Plays the scenario up to the first operation.
    pub(super) set_up: SetUpPlayer,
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
    pub(crate) omitted: Vec<OmittedOperation>,
    pub(crate) requirements: Vec<MonitoredRequirement>,
    /// If only expectations count, the updates that have to finish all the same. Old tasks keep
    /// serving while one hangs, so a pass would mean nothing. A property test has these among its
    /// `requirements`.
    pub(crate) awaited_updates: Vec<MonitoredRequirement>,
    /// Expectations whose period is over before the first operation.
    pub(crate) untested: Vec<MonitoredRequirement>,
    /// Each `grow` or `drain` whose intended result contradicts expectations, with their claims.
    pub(crate) superseded: FlatMap<Operation, Vec<Claim>>,
    /// The forced update that a remedy under test adds after each maintenance, drain and outage.
    pub(crate) afterwards: Option<Operation>,
    /// The services of the user's expectations that get no node, whatever the operation.
    pub(crate) never_placed: Vec<String>,
    /// The verdict on the scenario without operations.
    pub(crate) baseline_verdict: Verdict,
    /// What is wrong without any operation; none if only the scenario's expectations count.
    pub(crate) baseline_findings: Option<Vec<SwarmFinding>>,
    /// The expectations that fail the scenario as it is written.
    pub(crate) unmet: Vec<RatedFinding>,
}

impl SearchSpace {
    /// Runs the set-up, which is the scenario without operations, and derives the requirements and
    /// the operations from that run.
    pub(crate) fn new(
        scenario: &ParsedScenario,
        options: &RunOptions,
        search: &SequenceSearch,
    ) -> Result<Self, Diagnostics> {
        check_run_count(search)?;
        let search = SequenceSearch {
            depth: search.depth.min(SequenceSearch::DEPTH_MAX),
            lasting_ns: tolerance::lasting_ns(scenario, search.lasting_ns, search.keeps_lasting),
            ..search.clone()
        };
        let user_scenario = scenario.with_options(options);

        // Play the set-up as it is written, and then prolonged up to the first operation.
        let analysis = SetUpAnalysis::run(&user_scenario, &search)?;
        let start = SearchStart::new(&analysis, &user_scenario, search.budget);

        // Find out what can happen to the initial cluster.
        let swarm = start.branch.run.swarm();
        let DerivedOperations {
            mut operations,
            omitted,
        } = operations_to_try(&start, &user_scenario, &search)?;
        let zones = zone_labels(swarm, &start.scenario);
        let first_failures = match search.fault_count_max {
            0 => Vec::new(),
            _ => possible_failures(swarm, &search.kinds(), &zones, &|_| true),
        };

        // Find out what the search can postpone as unrelated, or skip as interchangeable.
        let unrelated = find_unrelated(swarm, &start, &user_scenario, &search);
        if search.property_reach == Some(PropertyReach::Focus) {
            operations.retain(|operation| !unrelated.includes_operation(operation));
        }
        let enumerates_choices = symmetry::enumerates_choices(scenario, options, search.seed_count);
        let symmetry = enumerates_choices.then(|| {
            let numbered = numbered_services(&start, &operations, &search);
            symmetry::find(
                &start.player.scenario,
                numbered,
                search.lasting_ns,
                &unrelated,
            )
        });

        let mut baseline_verdict = analysis.verdict;
        baseline_verdict
            .cut_short
            .extend(start.player.restart_loop_note());

        let mut space = Self {
            scenario: start.scenario,
            spare: start.spare,
            set_up: start.player,
            requirements: start.requirements,
            awaited_updates: Vec::new(),
            untested: start.untested,
            repeat_count: draws::repeat_count(&start.branch.run),
            baseline_verdict,
            baseline_findings: (!search.only_expected).then_some(analysis.baseline.findings),
            unmet: analysis.unmet,
            user_scenario,
            search,
            operations,
            omitted,
            zones,
            first_failures,
            unrelated,
            symmetry,
            may_start_better: false,
            superseded: FlatMap::new(),
            never_placed: Vec::new(),
            is_traced: false,
            afterwards: None,
        };

        // The remaining steps play trial runs, for which they need the space itself.
        space.try_commands(&start.branch);
        space.refine_requirements(&start.branch);
        space.complete_verdict(&start.branch, &analysis.scenario);
        Ok(space)
    }

    /// Raises the built-in requirements to the best outcome of the set-up, and adds those on
    /// updates. Sets `may_start_better` and `superseded`.
    fn refine_requirements(&mut self, start: &SequenceBranch) {
        if self.symmetry.is_some() && !self.search.only_expected {
            self.require_best_start(start);
            self.set_up.monitor(&self.requirements);
        }
        self.require_updates(start);
        self.require_survival_of_releases(start);
        self.find_superseded();
    }

    /// Adds the assumptions of the search and the findings of the set-up to the verdict.
    fn complete_verdict(&mut self, start: &SequenceBranch, set_up_scenario: &ParsedScenario) {
        let has_clients = !set_up_scenario.traffic.is_empty();
        self.baseline_verdict.rule.only_expected = self.search.only_expected;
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
        if self.search.only_expected {
            let expectations = &self.user_scenario.expectations;
            self.baseline_verdict
                .abort_for_stranded(&start.run, &unplaced, expectations);
        }
        self.never_placed = unplaced.iter().map(|it| it.name().to_owned()).collect();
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

        if self.search.only_expected {
            added.extend(self.updated_services(start.run.swarm()).map(updates_finish));
        }

        added.retain(|monitored| monitored.cost(0, &start.run).is_none());
        if self.search.only_expected && self.search.property_reach.is_none() {
            self.awaited_updates = added;
        } else {
            self.requirements.extend(added);
        }
    }

    /// Requires each service to survive the bad release that an operation gives it.
    fn require_survival_of_releases(&mut self, start: &SequenceBranch) {
        let operations = self.operations.iter();
        let released = operations.filter(|it| it.kind == OperationKind::BadRelease);
        let services: FlatSet<&str> = released.flat_map(Operation::subjects).collect();

        for service in services {
            let from = start.run.moment().time;
            releases::require_survival(&mut self.requirements, service, from);
        }
    }

    /// Returns the services that have all their tasks, and that an `update` or a `rollback` names.
    fn updated_services<'s>(&'s self, swarm: &'s Swarm) -> impl Iterator<Item = &'s str> {
        let services = swarm.kernel.store.services();
        services
            .filter(|service| ServiceStatus::of(swarm, service).is_converged())
            .map(|service| service.name())
            .filter(|name| self.operations.iter().any(|it| it.is_update_of(name)))
    }

    /// Whether the set-up has updated a service, or an operation may do so.
    fn may_update(&self, service: &str, swarm: &Swarm) -> bool {
        let stored = swarm.kernel.store.service_by_name(service);
        if stored.is_some_and(|it| it.update_status.is_some()) {
            return true;
        }

        let mut operations = self.operations.iter();
        operations.any(|it| it.kind == OperationKind::Run || it.is_update_of(service))
    }

    /// Whether the other sequences of the same length are skipped once every requirement is broken.
    /// None is skipped if it can have further findings, or if each operation has only one outcome.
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
        self.run_set_up(&self.set_up.scenario, &self.options(seed), None)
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
            &self.set_up.scenario,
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
        self.run_set_up(&self.set_up.scenario.edited(edit), &options, None)
    }

    /// Like [`Self::start`], but on nodes so large that every task has room.
    pub(crate) fn start_on_large_nodes(&self) -> SequenceBranch {
        let mut roomy = self.clone();
        for node in &mut roomy.set_up.scenario.nodes {
            node.cpu_nano = node.cpu_nano.saturating_mul(LARGE_NODE_FACTOR);
            node.memory_bytes = node.memory_bytes.saturating_mul(LARGE_NODE_FACTOR);
        }
        roomy.set_up.prepared = Arc::new(Prepared::new(&roomy.set_up.scenario));
        roomy.start(self.scenario.seed)
    }

    fn options(&self, seed: u64) -> RunOptions {
        RunOptions {
            untraced: !self.is_traced,
            ..untraced_options(seed, self.search.budget)
        }
    }

    /// Runs the set-up of `scenario`, and waits until the cluster is ready for the first operation.
    fn run_set_up(
        &self,
        scenario: &ParsedScenario,
        options: &RunOptions,
        explorer: Option<Explorer>,
    ) -> SequenceBranch {
        let mut branch = self.set_up.play(scenario, options, explorer);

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

        is_violated(&self.adjusted_requirement(monitored, branch), index, run)
    }

    /// Whether a built-in requirement is lifted: its service has lost a task on a healthy node,
    /// only a wait for a network breaks it, or the operations of the branch are meant to break it.
    pub(crate) fn is_waived(
        &self,
        monitored: &MonitoredRequirement,
        branch: &SequenceBranch,
    ) -> bool {
        if is_exempt(monitored, &branch.run, &branch.faults)
            || releases::exempts_requirement(monitored, &self.requirements, &branch.run)
        {
            return true;
        }

        let mut done = branch.done.iter().map(|&it| &self.operations[it]);
        match &monitored.requirement {
            Requirement::Alone { service } => done.any(|operation| {
                matches!(operation.kind, OperationKind::Scale | OperationKind::Grow)
                    && operation.subject == *service
            }),
            // If only expectations count, the update that a command starts may be meant to roll
            // back.
            Requirement::Updated { service } if self.search.only_expected => done
                .rfind(|it| it.kind == OperationKind::Run || it.is_update_of(service))
                .is_some_and(|last| last.kind == OperationKind::Run),
            _ => false,
        }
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
    listing::check_size(run_count, run_count, search.budget)?;
    Ok(())
}

/// Derives the operations from the initial cluster and the user's expectations. The built-in
/// requirements do not say which operations make sense.
fn operations_to_try(
    start: &SearchStart,
    user_scenario: &ParsedScenario,
    search: &SequenceSearch,
) -> Result<DerivedOperations, Diagnostics> {
    let scenario = start.scenario.edited(|it| {
        it.expectations.clone_from(&user_scenario.expectations);
        it.operations.adds_bad_releases = search.kinds.contains(&FaultKind::BadRelease);
    });
    derive::operations_with(
        start.branch.run.swarm(),
        &scenario,
        PermanentOperations::Included,
    )
}

/// Returns the services and workers that get the runs of a search last.
fn find_unrelated(
    swarm: &Swarm,
    start: &SearchStart,
    user_scenario: &ParsedScenario,
    search: &SequenceSearch,
) -> Unrelated {
    if search.property_reach.is_some() {
        let focus = PropertyFocus::of(swarm, &user_scenario.expectations);
        focus.map_or_else(Unrelated::default, |it| Unrelated::outside(swarm, &it))
    } else if search.only_expected {
        Unrelated::of(swarm, &start.requirements)
    } else {
        Unrelated::default()
    }
}

/// Returns the labels whose nodes can fail together.
fn zone_labels(swarm: &Swarm, scenario: &ParsedScenario) -> Vec<String> {
    FailureDomain::of(swarm)
        .into_iter()
        .filter(|domain| domain.is_part && is_zone_key(swarm, scenario, &domain.key))
        .map(|domain| domain.label)
        .collect()
}

/// Returns the services whose slot numbers matter when they are scaled down. Scaling down keeps the
/// lowest slot on each node, so the other numbers only matter with longer sequences or more tasks.
fn numbered_services(
    start: &SearchStart,
    operations: &[Operation],
    search: &SequenceSearch,
) -> FlatSet<String> {
    let store = &start.branch.run.swarm().kernel.store;
    let has_long_sequences = search.depth + search.fault_count_max > 2;

    // A final scaling can only change which of two nodes keeps one more task. That matters only to
    // another service, or to a requirement that is not just about a service as a whole.
    let is_about_whole_services = start
        .requirements
        .iter()
        .filter_map(MonitoredRequirement::claim)
        .all(|claim| matches!(claim.strict(), Claim::Service(it) if it.node.is_none()));
    let placement_matters = store.service_count() > 1 || !is_about_whole_services;

    let mut services = FlatSet::new();
    for operation in operations
        .iter()
        .filter(|it| it.kind == OperationKind::Scale)
    {
        let name = &operation.subject;
        let service = store.service_by_name(name);
        let mut replicas = service.and_then(|it| derive::replicas(it)).unwrap_or(0);
        let may_grow_first = search.depth > 1 && operations.contains(&Operation::grow(name));
        if may_grow_first {
            replicas = replicas.saturating_add(1);
        }

        let numbers_matter = (has_long_sequences && replicas > 1)
            || (placement_matters && replicas >= NUMBERED_REPLICA_COUNT);
        if numbers_matter {
            services.insert(name.clone());
        }
    }
    services
}

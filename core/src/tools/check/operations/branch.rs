//! A copy of the cluster to which operations are done, and the failures that strike meanwhile.

use super::effects::{CommandEffects, CommandTargets};
use super::perform::{is_back, perform};
use super::space::SearchSpace;
use crate::base::collections::FlatSet;
use crate::base::ids::NodeId;
use crate::base::time::{MILLISECOND, SimTime};
use crate::run::scenario::{Action, FaultKind, NodeTerm, Operation, OperationKind, Step, When};
use crate::run::simulation::{RunLimit, Simulation};
use crate::state::chance::{DrawPriority, Tape};
use crate::state::facts::{digest, digest_all};
use crate::state::model::{Node, TaskState};
use crate::swarm::Swarm;
use crate::tools::advice::rehearse::{
    PATIENCE_NS, SwarmOperator, live_nodes, matches_name_or_label, next_second, nodes_named,
};
use crate::tools::check::requirements::fault::{Mishap, Target, TimedFault};
use crate::tools::check::requirements::moments::{GRID_NS, just_after, just_before};
use crate::tools::check::requirements::requirement::MonitoredRequirement;
use crate::tools::check::rounds::recipe::BranchFault;

/// The longest delay of a failure, which lets it strike just before the cluster next changes.
pub(super) const FULL_DELAY_PERMILLE: u64 = 1000;

/// A simulation with the steps that operations have added to it.
#[derive(Clone, Debug)]
pub(crate) struct SequenceBranch {
    pub(crate) run: Simulation,
    pub(crate) steps: Vec<Step>,
    /// The indexes of the operations performed so far.
    pub(crate) done: Vec<usize>,
    pub(crate) faults: Vec<BranchFault>,
    /// When the operations and failures so far have given their nodes back.
    pub(crate) repairs: Vec<SimTime>,
    /// The indexes of the requirements to ignore in this branch. Their limits come from the first
    /// run of the set-up, and this branch misses them only because its ties or timing differ.
    pub(crate) excused: Vec<usize>,
    pub(crate) has_settled: bool,
    /// Whether the last operation has stopped waiting for an endless restart loop.
    pub(crate) has_endless_loop: bool,
    /// Whether docker has refused a command of the last operation.
    pub(crate) is_refused: bool,
    pub(crate) commands: CommandEffects,
    /// The decisions on which failures to inject. Used only if ties and timing are not enumerated,
    /// since the simulation's `Explorer` holds the decisions otherwise.
    fault_tape: Tape,
}

/// Where the failures of an operation come from.
#[derive(Clone, Copy)]
pub(crate) enum FaultSource<'f> {
    /// The branch's [`Tape`] decides which failures strike. With `hashes_idle_states`, it also
    /// records hashes of the idle cluster, so that equal states are searched once.
    Tape { hashes_idle_states: bool },
    /// The failures of an earlier run are injected again at the same moments.
    Replayed(&'f [BranchFault]),
}

/// A [`SequenceBranch`] while an operation is in progress, with the failures that have struck
/// during it.
struct BusyBranch<'b> {
    space: &'b SearchSpace,
    branch: &'b mut SequenceBranch,
    operation: Option<&'b Operation>,
    source: FaultSource<'b>,
    /// The number of moments so far in this operation at which a failure could have struck.
    moment_count: usize,
    /// The number of times so far in this operation that the cluster was idle.
    idle_count: usize,
    /// A hash of the nodes and tasks at the last possible failure moment.
    last_digest: u64,
    /// The nodes that injected failures have hit since the cluster last recovered.
    struck: Vec<NodeId>,
    /// When the last of the ongoing failures is repaired.
    repaired_at: Option<SimTime>,
}

impl SequenceBranch {
    pub(crate) fn new(run: Simulation) -> Self {
        Self {
            run,
            steps: Vec::new(),
            done: Vec::new(),
            faults: Vec::new(),
            repairs: Vec::new(),
            excused: Vec::new(),
            has_settled: true,
            has_endless_loop: false,
            is_refused: false,
            commands: CommandEffects::default(),
            fault_tape: Tape::default(),
        }
    }

    pub(crate) fn tape(&mut self) -> &mut Tape {
        match self.run.explorer() {
            Some(explorer) => &mut explorer.tape,
            None => &mut self.fault_tape,
        }
    }

    /// Sets the [`Tape`] that decides the ties, timing and failures of the next operation.
    pub(crate) fn begin(&mut self, tape: Tape) {
        match self.run.explorer() {
            Some(explorer) => explorer.begin(tape),
            None => self.fault_tape = tape,
        }
    }
}

impl SearchSpace {
    /// Does the operation with this index, or none, and lets failures strike during it and after
    /// it.
    pub(crate) fn advance(
        &self,
        branch: &mut SequenceBranch,
        index: Option<usize>,
        source: FaultSource<'_>,
    ) {
        let command = index.filter(|&it| self.operations[it].kind == OperationKind::Run);
        let before = command.map(|it| (it, CommandTargets::new(branch.run.swarm())));
        let fault_count = branch.faults.len();

        branch.done.extend(index);
        self.perform(branch, index.map(|it| &self.operations[it]), source);

        // What a failure has changed says nothing about the command.
        if let Some((command, targets)) = before
            && branch.faults.len() == fault_count
        {
            branch.commands.note(command, &targets, branch.run.swarm());
        }
    }

    /// Does an operation, which need not be in the search's list, and lets failures strike during
    /// it and after it. Notes in `branch` whether the cluster has settled, has an endless restart
    /// loop, or has refused a command.
    pub(crate) fn perform(
        &self,
        branch: &mut SequenceBranch,
        operation: Option<&Operation>,
        source: FaultSource<'_>,
    ) {
        let failed_before_count = branch.run.failed_lines().len();

        // Stop watching the expectations that a `grow` or `drain` makes false on purpose.
        for claim in self.superseded_by(operation) {
            branch.run.withdraw(claim);
        }
        self.prepare_explorer(branch, operation);
        branch.has_endless_loop = false;

        let was_settled = branch.has_settled;
        let mut busy = BusyBranch {
            space: self,
            branch,
            operation,
            source,
            moment_count: 0,
            idle_count: 0,
            last_digest: 0,
            struck: Vec::new(),
            repaired_at: None,
        };
        let mut has_settled = match operation {
            Some(operation) => busy.perform(operation),
            None => was_settled,
        };
        has_settled &= busy.play_aftermath();

        let mut expectations = self.user_scenario.expectations.iter();
        if expectations.any(|it| it.when == When::End)
            && let Some(at) = branch.run.restart_loop_shown_at()
        {
            branch.run.run_until(at);
        }

        branch.has_settled = has_settled;
        branch.is_refused = branch.run.failed_lines().len() > failed_before_count;
    }

    /// Tells the explorer of a branch about the operation that begins.
    fn prepare_explorer(&self, branch: &mut SequenceBranch, operation: Option<&Operation>) {
        let Some(explorer) = branch.run.explorer() else {
            return;
        };
        explorer.is_last = branch.done.len() >= self.search.depth;
        explorer.awaits_fault = branch.faults.len() < self.search.fault_count_max;
        explorer.scaled = operation
            .filter(|it| it.kind == OperationKind::Scale)
            .map(|it| it.subject.clone());
    }
}

impl BusyBranch<'_> {
    /// Does an operation, and then the update that a remedy adds to it. Returns false if the
    /// cluster does not settle.
    fn perform(&mut self, operation: &Operation) -> bool {
        let space = self.space;
        let lasting_ns = space.search.lasting_ns;
        let mut has_settled = perform(self, operation, lasting_ns, &space.set_up.patience);

        if operation.takes_nodes_out()
            && let Some(update) = &space.afterwards
        {
            self.mark_idle_state();
            has_settled &= perform(self, update, lasting_ns, &space.set_up.patience);
        }
        has_settled
    }

    /// Ends the operation, waits until failed nodes are repaired, and lets further failures strike
    /// the idle cluster. Returns false if the cluster does not settle.
    fn play_aftermath(&mut self) -> bool {
        self.operation = None;
        if let Some(explorer) = self.branch.run.explorer() {
            explorer.scaled = None;
        }

        let mut has_settled = true;
        loop {
            // A further failure can strike during the wait, and has to be waited for too.
            while let Some(at) = self.repaired_at.take() {
                has_settled &= self.wait_for_repair(at);
            }
            self.struck.clear();

            if !self.awaits_fault() {
                return has_settled;
            }
            self.mark_idle_state();
            if !self.offer_failure(next_second(&self.branch.run), None) {
                return has_settled;
            }
        }
    }

    /// Waits until the failed nodes are back. Returns false if the cluster does not settle.
    fn wait_for_repair(&mut self, repaired_at: SimTime) -> bool {
        self.go_to(repaired_at.max(self.branch.run.moment().time));

        let struck = self.struck.clone();
        let are_back = |run: &Simulation| struck.iter().all(|&node| is_back(run.swarm(), node));
        let space = self.space;
        space
            .set_up
            .patience
            .settle(self, &|run| !run.has_tolerated_violation() && are_back(run))
    }

    /// Runs until `is_done` holds, and lets failures strike meanwhile. Returns false if a limit
    /// stops the run first.
    fn run_until(&mut self, limit: SimTime, is_done: &dyn Fn(&Simulation) -> bool) -> bool {
        loop {
            // While a failure may strike, stop at each change of the cluster.
            let before = self.awaits_fault().then(|| version(&self.branch.run));
            let run = &mut self.branch.run;
            let is_same = |run: &Simulation| before.is_none_or(|it| it == version(run));
            let halt = run.run_while(RunLimit::until(limit), |run| !is_done(run) && is_same(run));
            if is_same(run) {
                return !halt.is_cut_short();
            }

            // Changes within one interval of the grid count as one moment.
            let at = just_after(run.moment().time);
            run.run_while(RunLimit::until(at.min(limit)), |run| !is_done(run));
            if at < limit && !is_done(run) {
                self.offer_failure_if_changed(at);
            }
        }
    }

    /// The next failure to replay, if it is due by this operation.
    fn next_replayed(&self) -> Option<&BranchFault> {
        let FaultSource::Replayed(faults) = self.source else {
            return None;
        };
        faults
            .get(self.branch.faults.len())
            .filter(|it| it.step <= self.branch.done.len())
    }

    fn awaits_fault(&self) -> bool {
        match self.source {
            FaultSource::Tape { .. } => {
                self.branch.faults.len() < self.space.search.fault_count_max
            }
            FaultSource::Replayed(_) => self.next_replayed().is_some(),
        }
    }

    /// Records a hash of the idle cluster on the [`Tape`], so that equal states are searched once.
    /// Skips that if the tape has no use for it, because on a large cluster hashing costs as much
    /// as the operation.
    fn mark_idle_state(&mut self) {
        self.idle_count += 1;
        let hashes_idle_states = matches!(
            self.source,
            FaultSource::Tape {
                hashes_idle_states: true
            }
        );
        if !hashes_idle_states || !self.branch.tape().wants_rest() {
            return;
        }
        let Some(state) = self.space.digest(self.branch) else {
            return;
        };

        // Hash the operation's target nodes separately, because the rest of the operation acts on
        // them in particular.
        let on_nodes = self.operation.filter(|it| it.is_on_nodes());
        let targets = on_nodes
            .into_iter()
            .flat_map(|it| nodes_named(self.branch.run.swarm(), &it.subject));
        let targets_digest = digest_all(targets.map(|node| state.nodes.get(&node.id)));

        let mark = digest((self.idle_count, state.whole, targets_digest));
        self.branch.tape().note_rest(mark);
    }

    /// Lets a failure strike just after `at`, if a node or a task has changed in a way that
    /// matters.
    fn offer_failure_if_changed(&mut self, at: SimTime) {
        let current = cluster_digest(&self.branch.run);
        if current == self.last_digest {
            return;
        }
        self.last_digest = current;

        let moment = self.moment_count;
        self.moment_count += 1;
        self.offer_failure(at + MILLISECOND, Some(moment));
    }

    /// Decides whether a failure strikes at this moment, and schedules it. Returns true if one
    /// does. `moment` is None after the operation.
    fn offer_failure(&mut self, at: SimTime, moment: Option<usize>) -> bool {
        let failure = match self.source {
            FaultSource::Replayed(_) => self.due_replayed_failure(moment),
            FaultSource::Tape { .. } => self.decide_failure(),
        };
        let Some(failure) = failure else { return false };

        self.inject(failure, at, moment);
        true
    }

    fn due_replayed_failure(&self, moment: Option<usize>) -> Option<Mishap> {
        let replayed = self.next_replayed()?;
        let is_due = match moment {
            Some(current) => replayed.moment.is_some_and(|planned| planned <= current),
            None => true,
        };
        is_due.then(|| replayed.fault.mishap.clone())
    }

    /// Lets the tape decide on a failure, or on none. The nodes that an outage or an earlier
    /// failure has hit are spared.
    fn decide_failure(&mut self) -> Option<Mishap> {
        let swarm = self.branch.run.swarm();
        let mut in_outage = FlatSet::new();
        for part in self.operation.into_iter().flat_map(Operation::parts) {
            if part.kind == OperationKind::Outage {
                in_outage.extend(NodeTerm::select(&part.subject, swarm));
            }
        }
        let is_free =
            |node: &Node| !self.struck.contains(&node.id) && !in_outage.contains(&node.id);

        let failures = possible_failures(
            swarm,
            &self.space.search.kinds(),
            &self.space.zones,
            &is_free,
        );
        let (unrelated, related) = failures
            .into_iter()
            .partition(|failure| self.space.unrelated.includes_failure(failure));
        self.decide_among(related, DrawPriority::Usual)
            .or_else(|| self.decide_among(unrelated, DrawPriority::Last))
    }

    fn decide_among(
        &mut self,
        mut failures: Vec<Mishap>,
        priority: DrawPriority,
    ) -> Option<Mishap> {
        // Option 0 stands for none of the failures.
        let option = self
            .branch
            .tape()
            .with_priority(priority, |tape| tape.decide_by_script(1 + failures.len()));
        Some(failures.swap_remove(option.checked_sub(1)?))
    }

    /// Schedules a failure and its repair. `moment` counts the chances to fail within the current
    /// operation, and is `None` if the cluster is idle. During an operation, the failure may be
    /// delayed from `earliest`.
    fn inject(&mut self, failure: Mishap, earliest: SimTime, moment: Option<usize>) {
        let delayed = if moment.is_some() {
            self.delayed(earliest)
        } else {
            None
        };
        let (at_ns, delay_permille) = delayed.unwrap_or((earliest, 0));

        let fault = TimedFault::new(failure, at_ns, self.space.search.lasting_ns);
        if fault.mishap.kind.target() != Target::Task {
            let nodes = nodes_named(self.branch.run.swarm(), &fault.mishap.subject);
            self.struck.extend(nodes.map(|node| node.id));
        }
        self.repaired_at = self.repaired_at.max(Some(fault.until_ns));

        self.record_fault(BranchFault {
            step: self.branch.done.len(),
            moment,
            delay_permille,
            fault,
        });
    }

    /// Adds a failure and its steps to the branch, and tells the explorer whether more may follow.
    fn record_fault(&mut self, injected: BranchFault) {
        self.branch.steps.extend(injected.fault.steps());
        self.branch
            .run
            .add_steps(injected.fault.steps().collect(), None);
        self.branch.repairs.extend(injected.fault.repaired_at());
        self.branch.faults.push(injected);

        let awaits_fault = self.awaits_fault();
        if let Some(explorer) = self.branch.run.explorer() {
            explorer.awaits_fault = awaits_fault;
        }
    }

    /// Decides whether to delay a failure from `at`, at most until just before the cluster next
    /// changes. If so, returns its time, and its delay in permille of that period.
    fn delayed(&mut self, at: SimTime) -> Option<(SimTime, u64)> {
        let permille = if let Some(replayed) = self.next_replayed() {
            replayed.delay_permille
        } else {
            // Look for the next change with default ties and timing. Whether a delay is on offer
            // must not depend on later decisions.
            let mut ahead = self.branch.run.fork();
            if let Some(explorer) = ahead.explorer() {
                explorer.tape = Tape::default();
            }
            before_next_change(ahead, at)?;
            if self.branch.tape().decide(2) == 0 {
                0
            } else {
                FULL_DELAY_PERMILLE
            }
        };
        if permille == 0 {
            return None;
        }

        let latest = before_next_change(self.branch.run.fork(), at)?;
        let delay_ms = latest.since(at) / MILLISECOND * permille / FULL_DELAY_PERMILLE;
        Some((at + delay_ms * MILLISECOND, permille))
    }
}

/// Returns the failures of these `kinds` that can strike a swarm. If the run enumerates its ties,
/// only the first of interchangeable nodes or tasks is a target. A node fails, alone or with one of
/// the `zones`, only if `may_fail` accepts it.
pub(super) fn possible_failures(
    swarm: &Swarm,
    kinds: &[FaultKind],
    zones: &[String],
    may_fail: &dyn Fn(&Node) -> bool,
) -> Vec<Mishap> {
    let store = &swarm.kernel.store;
    let explorer = swarm.kernel.chance.explored_by();
    // Interchangeable targets have the same class. Without an explorer, each has its own.
    let node_class = |node: NodeId| match explorer {
        Some(explorer) => explorer.node_kind(store, node, swarm.kernel.now),
        None => digest(node),
    };
    let mut seen_classes = FlatSet::new();
    let mut failures = Vec::new();

    for node in live_nodes(swarm) {
        if may_fail(node) && seen_classes.insert(node_class(node.id)) {
            failures.extend(failures_of(kinds, Target::Node, node.hostname()));
        }
    }

    for zone in zones {
        let has_spared_node = store
            .nodes()
            .any(|node| !may_fail(node) && matches_name_or_label(node, zone));
        if !has_spared_node {
            failures.extend(failures_of(kinds, Target::Zone, zone));
        }
    }

    for task in store.tasks() {
        if !task.is_wanted() || !swarm.is_healthy(task) {
            continue;
        }
        let task_class = match explorer {
            Some(explorer) => explorer.task_kind(store, task),
            None => digest(task.id),
        };
        if seen_classes.insert(digest((task_class, task.node_id.map(node_class)))) {
            failures.extend(failures_of(kinds, Target::Task, &store.task_name(task)));
        }
    }
    failures
}

/// Returns a failure of a node, a zone or a task for each of the `kinds` that suits it.
fn failures_of(kinds: &[FaultKind], target: Target, subject: &str) -> impl Iterator<Item = Mishap> {
    kinds
        .iter()
        .filter(move |kind| kind.target() == target)
        .map(|&kind| Mishap {
            kind,
            subject: subject.to_owned(),
        })
}

/// Hashes the state of the nodes and tasks. Each change of the hash is a new moment at which to try
/// a failure.
fn cluster_digest(run: &Simulation) -> u64 {
    let swarm = run.swarm();
    let store = &swarm.kernel.store;

    let tasks: Vec<_> = store
        .tasks()
        .filter(|task| task.status.state <= TaskState::Running)
        .map(|task| {
            (
                task.id,
                task.node_id,
                task.desired_state,
                swarm.is_healthy(task),
            )
        })
        .collect();
    let nodes = store.nodes().map(|node| {
        (
            node.id,
            node.status.state as u8,
            node.spec.availability as u8,
            swarm.is_up(node.id),
        )
    });
    digest((tasks, digest_all(nodes), swarm.warming_tasks().count()))
}

/// Returns a value that is cheap to get, and changes whenever the store does or a task has warmed
/// up.
fn version(run: &Simulation) -> impl Copy + PartialEq + use<> {
    (
        run.swarm().kernel.store.version(),
        run.swarm().warming_tasks().count(),
    )
}

/// Returns the moment just before the next change of a run, unless that is too close to `at` to
/// count separately.
fn before_next_change(mut run: Simulation, at: SimTime) -> Option<SimTime> {
    let before = cluster_digest(&run);
    // Watch the tasks after every event, not only the store, because a task becomes healthy before
    // the store says so.
    run.run_while(RunLimit::until(at + PATIENCE_NS), |run| {
        !run.is_settled() && cluster_digest(run) == before
    });

    let latest = just_before(run.moment().time);
    (latest > at + GRID_NS && cluster_digest(&run) != before).then_some(latest)
}

impl SwarmOperator for BusyBranch<'_> {
    fn simulation(&self) -> &Simulation {
        &self.branch.run
    }

    fn go_to(&mut self, at: SimTime) {
        if self.awaits_fault() {
            self.run_until(at, &|_| false);
        }
        self.branch.run.run_until(at);
    }

    fn act_at(&mut self, at: SimTime, action: Action) {
        let step = Step::new(at, action);
        self.branch.steps.push(step.clone());
        self.branch.run.add_steps(vec![step], None);
        self.go_to(at);
        if self.awaits_fault() {
            self.offer_failure_if_changed(at);
        }
    }

    fn wait(&mut self, limit: SimTime, is_done: &dyn Fn(&Simulation) -> bool) -> bool {
        let mut requirements = self.space.requirements.iter();
        if requirements.any(MonitoredRequirement::may_break_in_later_round) {
            return self.run_until(limit, is_done);
        }

        let is_in_time = self.run_until(limit, &|run| is_done(run) || run.has_only_endless_loops());
        let is_endless = self.branch.run.has_only_endless_loops();
        self.branch.has_endless_loop |= is_endless;
        is_in_time && !is_endless
    }

    fn rest(&mut self) {
        self.mark_idle_state();
    }

    fn note_repair(&mut self) {
        self.branch.repairs.push(self.branch.run.moment().time);
    }
}

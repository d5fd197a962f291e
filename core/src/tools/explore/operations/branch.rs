//! A copy of the cluster to which operations are done, and the failures that strike meanwhile.

use super::perform::{is_back, perform};
use super::space::SearchSpace;
use crate::base::collections::FlatSet;
use crate::base::ids::NodeId;
use crate::base::time::{MILLISECOND, SimTime};
use crate::run::scenario::{Action, NodeTerm, Operation, OperationKind, Step};
use crate::run::simulation::{RunLimit, Simulation};
use crate::state::chance::{DrawPriority, Tape};
use crate::state::facts::{digest, digest_all};
use crate::state::model::{Node, TaskState};
use crate::swarm::Swarm;
use crate::tools::explore::requirements::fault::{Mishap, Target, TimedFault};
use crate::tools::explore::requirements::moments::{GRID_NS, just_after, just_before};
use crate::tools::explore::requirements::requirement::Requirement;
use crate::tools::explore::scheduler::recipe::BranchFault;
use crate::tools::rehearse::{
    PATIENCE_NS, SwarmOperator, is_meant, live_nodes, next_second, nodes_named,
};

/// A simulation with the steps that operations have added to it.
#[derive(Clone, Debug)]
pub(crate) struct SequenceBranch {
    pub(crate) run: Simulation,
    pub(crate) steps: Vec<Step>,
    /// The indexes of the operations performed so far.
    pub(crate) done: Vec<usize>,
    pub(crate) faults: Vec<BranchFault>,
    /// The indexes of the requirements to ignore in this branch. Their limits come from the first
    /// run of the set-up, and this branch misses them only because its ties or timing differ.
    pub(crate) excused: Vec<usize>,
    pub(crate) has_settled: bool,
    /// Whether the last operation has stopped waiting for an endless restart loop.
    pub(crate) has_endless_loop: bool,
    pub(crate) is_refused: bool,
    /// The decisions on which failures to inject. Used only if ties and timing are not enumerated,
    /// since the simulation's `Explorer` holds the decisions otherwise.
    own_tape: Tape,
}

/// Where the failures of an operation come from.
#[derive(Clone, Copy)]
pub(crate) enum FaultSource<'f> {
    /// The branch's [`Tape`] decides which failures strike. With `has_marks`, it also records
    /// hashes of the idle cluster, so that equal states are searched once.
    Tape { has_marks: bool },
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
    rest_count: usize,
    /// A hash of the nodes and tasks at the last possible failure moment.
    seen: u64,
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
            excused: Vec::new(),
            has_settled: true,
            has_endless_loop: false,
            is_refused: false,
            own_tape: Tape::default(),
        }
    }

    pub(crate) fn tape(&mut self) -> &mut Tape {
        self.run
            .explorer()
            .map_or(&mut self.own_tape, |it| &mut it.tape)
    }

    /// Sets the [`Tape`] that decides the ties, timing and failures of the next operation.
    pub(crate) fn begin(&mut self, tape: Tape) {
        match self.run.explorer() {
            Some(explorer) => explorer.begin(tape),
            None => self.own_tape = tape,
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
        branch.done.extend(index);
        self.perform(branch, index.map(|it| &self.operations[it]), source);
    }

    /// Like [`Self::advance`], but for an operation that need not be in the search's list.
    pub(crate) fn perform(
        &self,
        branch: &mut SequenceBranch,
        operation: Option<&Operation>,
        source: FaultSource<'_>,
    ) {
        let failed_count = branch.run.failed_lines().len();
        for claim in self.superseded_by(operation) {
            branch.run.withdraw(claim);
        }
        let awaits_fault = branch.faults.len() < self.search.fault_count_max;
        if let Some(explorer) = branch.run.explorer() {
            explorer.is_last = branch.done.len() >= self.search.depth;
            let scaled = operation.filter(|it| it.kind == OperationKind::Scale);
            (explorer.scaled, explorer.awaits_fault) =
                (scaled.map(|it| it.subject.clone()), awaits_fault);
        }
        branch.has_endless_loop = false;
        let mut has_settled = operation.is_some() || branch.has_settled;
        let mut busy = BusyBranch {
            space: self,
            branch,
            operation,
            source,
            moment_count: 0,
            rest_count: 0,
            seen: 0,
            struck: Vec::new(),
            repaired_at: None,
        };
        let afterwards = self
            .afterwards
            .as_ref()
            .filter(|_| operation.is_some_and(Operation::is_on_nodes));
        for (index, operation) in operation.into_iter().chain(afterwards).enumerate() {
            if index > 0 {
                busy.mark();
            }
            has_settled &= perform(&mut busy, operation, self.search.lasting_ns, &self.patience);
        }
        busy.operation = None;
        busy.branch
            .run
            .explorer()
            .into_iter()
            .for_each(|it| it.scaled = None);
        has_settled &= busy.end();
        branch.has_settled = has_settled;
        branch.is_refused = branch.run.failed_lines().len() > failed_count;
    }
}

impl BusyBranch<'_> {
    /// Waits until failed nodes are repaired, and lets further failures strike the idle cluster.
    /// Returns false if the cluster does not settle.
    fn end(&mut self) -> bool {
        let mut has_settled = true;
        loop {
            if let Some(at) = self.repaired_at.take() {
                self.go_to(at.max(self.branch.run.moment().time));
                let struck = self.struck.clone();
                let are_back = |run: &Simulation| struck.iter().all(|&it| is_back(run.swarm(), it));
                let space = self.space;
                has_settled &= space
                    .patience
                    .settle(self, &|run| !run.has_tolerated_violation() && are_back(run));
                continue;
            }
            self.struck.clear();
            if !self.awaits_fault() {
                return has_settled;
            }
            self.mark();
            if !self.offer(next_second(&self.branch.run), None) {
                return has_settled;
            }
        }
    }

    /// Runs until `is_done` holds, and lets failures strike meanwhile. Returns false if a limit
    /// stops the run first.
    fn run_until(&mut self, limit: SimTime, is_done: &dyn Fn(&Simulation) -> bool) -> bool {
        loop {
            let before = self.awaits_fault().then(|| version(&self.branch.run));
            let run = &mut self.branch.run;
            let is_same = |run: &Simulation| before.is_none_or(|it| it == version(run));
            let halt = run.run_while(RunLimit::until(limit), |run| !is_done(run) && is_same(run));
            if is_same(run) {
                return !halt.is_cut_short();
            }
            let at = just_after(run.moment().time);
            run.run_while(RunLimit::until(at.min(limit)), |run| !is_done(run));
            if at < limit && !is_done(run) {
                self.look(at);
            }
        }
    }

    /// The next failure to replay, if it is due by this operation.
    fn next_replayed(&self) -> Option<&BranchFault> {
        let FaultSource::Replayed(all) = self.source else {
            return None;
        };
        all.get(self.branch.faults.len())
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
    fn mark(&mut self) {
        self.rest_count += 1;
        if matches!(self.source, FaultSource::Tape { has_marks: true })
            && self.branch.tape().wants_rest()
        {
            let state = self.space.digest(self.branch);
            // Hash the operation's target nodes separately, because the rest of the operation acts
            // on them in particular.
            let subject = self.operation.filter(|it| it.is_on_nodes());
            let nodes = subject
                .into_iter()
                .flat_map(|it| nodes_named(self.branch.run.swarm(), &it.subject));
            let own = digest_all(nodes.map(|node| state.as_ref().map(|it| it.nodes.get(&node.id))));
            if let Some(state) = state {
                let rest = digest((self.rest_count, state.whole, own));
                self.branch.tape().note_rest(rest);
            }
        }
    }

    /// Lets a failure strike just after `at`, if a node or a task has changed in a way that
    /// matters.
    fn look(&mut self, at: SimTime) {
        let seen = outline(&self.branch.run);
        if std::mem::replace(&mut self.seen, seen) != seen {
            self.moment_count += 1;
            self.offer(at + MILLISECOND, Some(self.moment_count - 1));
        }
    }

    /// Decides whether a failure strikes at this moment, and schedules it. Returns true if one
    /// does.
    fn offer(&mut self, at: SimTime, moment: Option<usize>) -> bool {
        let failure = if matches!(self.source, FaultSource::Replayed(_)) {
            let is_due =
                |it: &&BranchFault| moment.is_none() || it.moment.is_some() && it.moment <= moment;
            self.next_replayed()
                .filter(is_due)
                .map(|it| it.fault.mishap.clone())
        } else {
            let outage = self.operation.filter(|it| it.kind == OperationKind::Outage);
            let in_outage = outage
                .map(|it| NodeTerm::select(&it.subject, self.branch.run.swarm()))
                .unwrap_or_default();
            let is_free =
                |node: &Node| !self.struck.contains(&node.id) && !in_outage.contains(&node.id);
            let (unrelated, related) = (self.space.failures(self.branch.run.swarm(), &is_free))
                .into_iter()
                .partition(|it| self.space.unrelated.has_failure(it));
            let mut take = |priority, mut all: Vec<Mishap>| {
                let taken = self
                    .branch
                    .tape()
                    .with_priority(priority, |it| it.decide_by_script(1 + all.len()));
                taken.checked_sub(1).map(|index| all.swap_remove(index))
            };
            take(DrawPriority::Usual, related).or_else(|| take(DrawPriority::Last, unrelated))
        };
        let Some(failure) = failure else { return false };
        let delayed = moment.and_then(|_| self.delayed(at));
        let (at, delay_permille) = delayed.unwrap_or((at, 0));
        let is_of_task = failure.kind.target() == Target::Task;
        let nodes = nodes_named(self.branch.run.swarm(), &failure.subject).filter(|_| !is_of_task);
        self.struck.extend(nodes.map(|it| it.id));
        let fault = TimedFault {
            at_ns: at,
            until_ns: if is_of_task {
                at
            } else {
                at + self.space.search.lasting_ns
            },
            mishap: failure,
        };
        self.repaired_at = self.repaired_at.max(Some(fault.until_ns));
        self.branch.steps.extend(fault.steps());
        self.branch.run.add_steps(fault.steps().collect(), None);
        let step = self.branch.done.len();
        self.branch.faults.push(BranchFault {
            step,
            moment,
            delay_permille,
            fault,
        });
        let awaits_fault = self.awaits_fault();
        if let Some(explorer) = self.branch.run.explorer() {
            explorer.awaits_fault = awaits_fault;
        }
        true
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
            1000 * self.branch.tape().decide(2) as u64
        };
        let last = (permille > 0).then(|| before_next_change(self.branch.run.fork(), at))??;
        let delay_ms = last.since(at) / MILLISECOND * permille / 1000;
        Some((at + delay_ms * MILLISECOND, permille))
    }
}

impl SearchSpace {
    /// Returns the failures that can strike a swarm. In a directed run, only the first of
    /// interchangeable nodes or tasks is a target.
    pub(crate) fn failures(&self, swarm: &Swarm, is_free: &dyn Fn(&Node) -> bool) -> Vec<Mishap> {
        let (mut seen, now) = (FlatSet::new(), swarm.kernel.now);
        let (store, explorer) = (&swarm.kernel.store, swarm.kernel.chance.explored_by());
        let node_kind =
            |node| explorer.map_or_else(|| digest(node), |it| it.node_kind(store, node, now));
        let nodes = live_nodes(swarm).filter(|it| is_free(it) && seen.insert(node_kind(it.id)));
        let mut subjects: Vec<_> = nodes
            .map(|it| (Target::Node, it.hostname().to_owned()))
            .collect();
        let zones = self
            .zones
            .iter()
            .filter(|zone| store.nodes().all(|it| is_free(it) || !is_meant(it, zone)));
        subjects.extend(zones.map(|it| (Target::Zone, it.clone())));
        let tasks = store.tasks().filter(|task| {
            let kind = explorer.map_or_else(|| digest(task.id), |it| it.task_kind(store, task));
            task.is_wanted()
                && swarm.is_healthy(task)
                && seen.insert(digest((kind, task.node_id.map(node_kind))))
        });
        subjects.extend(tasks.map(|it| (Target::Task, store.task_name(it))));
        let all = subjects.into_iter().flat_map(|(target, subject)| {
            let kinds = self
                .search
                .kinds()
                .iter()
                .filter(move |it| it.target() == target);
            kinds.map(move |&kind| Mishap {
                kind,
                subject: subject.clone(),
            })
        });
        all.collect()
    }
}

/// Hashes the state of the nodes and tasks. Each change of the hash is a new moment at which to try
/// a failure.
fn outline(run: &Simulation) -> u64 {
    let swarm = run.swarm();
    let (store, mut tasks) = (&swarm.kernel.store, Vec::new());
    for task in store
        .tasks()
        .filter(|it| it.status.state <= TaskState::Running)
    {
        tasks.push((
            task.id,
            task.node_id,
            task.desired_state,
            swarm.is_healthy(task),
        ));
    }
    let nodes = store.nodes().map(|it| {
        (
            it.id,
            it.status.state as u8,
            it.spec.availability as u8,
            swarm.is_up(it.id),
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
    let seen = outline(&run);
    // Watch the tasks after every event, not only the store, because a task becomes healthy before
    // the store says so.
    run.run_while(RunLimit::until(at + PATIENCE_NS), |it| {
        !it.is_settled() && outline(it) == seen
    });
    Some(just_before(run.moment().time)).filter(|&it| it > at + GRID_NS && outline(&run) != seen)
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
            self.look(at);
        }
    }

    fn wait(&mut self, limit: SimTime, is_done: &dyn Fn(&Simulation) -> bool) -> bool {
        // A later round of a loop may break an expectation, such as one about placement.
        let mut requirements = self.space.requirements.iter();
        if requirements.any(|it| matches!(it.requirement, Requirement::Expected { .. })) {
            return self.run_until(limit, is_done);
        }

        let is_in_time = self.run_until(limit, &|run| is_done(run) || run.has_only_endless_loops());
        let is_endless = self.branch.run.has_only_endless_loops();
        self.branch.has_endless_loop |= is_endless;
        is_in_time && !is_endless
    }

    fn rest(&mut self) {
        self.mark();
    }
}

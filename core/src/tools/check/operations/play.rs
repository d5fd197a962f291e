//! Simulates one run of a search: one operation from one state of the cluster, under different ties
//! and timings.

use serde::{Deserialize, Serialize};

use super::branch::{FaultSource, SequenceBranch};
use super::effects::CommandEffects;
use super::space::{ChoiceRecording, SearchSpace};
use super::tree::{TreeRun, narrow_index};
use crate::base::collections::{BTreeSet, FlatSet, StableSort as _};
use crate::run::report::finding::{SwarmFinding, SwarmObserver};
use crate::run::simulation::{PeakValues, ToleranceDoubt};
use crate::state::chance::{DrawScript, Tape};
use crate::state::facts::StateDigest;
use crate::state::message::{check, finding, joined};
use crate::tools::check::requirements::releases;
use crate::tools::check::requirements::requirement::Requirement;
use crate::tools::check::requirements::slow_nodes::SlowNodes;
use crate::tools::check::requirements::unrelated::PlacementDigests;
use crate::tools::check::requirements::{coverage, rating};
use crate::tools::check::rounds::draws::{DrawQueue, REPEAT_COUNT};
use crate::tools::check::rounds::recipe::{RecipeDraw, RunRecipe};
use crate::tools::check::rounds::run_scheduler::LaneNeed;

/// The most draws for an operation that starts an endless restart loop. Each round of the loop
/// brings new ties, which would take up all runs of the search.
const LOOP_DRAW_COUNT_MAX: usize = 2 * REPEAT_COUNT;

/// The index of an operation, or `None` for the set-up, with the decisions that were made during
/// it.
// The debug output of this tuple seeds the order of draws, so its shape has to stay.
pub(crate) type OperationChoices = (Option<usize>, DrawScript);

/// What a sequence of operations has led to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct SequenceResult {
    /// The indexes of the requirements that the sequence breaks.
    pub broken: Vec<usize>,
    /// Whether the last operation did not end: the cluster stayed busy, or a node did not come
    /// back.
    pub is_cut_short: bool,
    /// Whether any simulation was stopped after the first rounds of an endless restart loop.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) has_endless_loop: bool,
    /// Whether docker refused a command of the last operation.
    pub is_refused: bool,
    /// The findings that are new or worse compared with the run without operations. None in records
    /// from before version 0.3.
    pub findings: Option<Vec<SwarmFinding>>,
    /// How often the last operation was simulated, each time with other ties, timing or failures.
    #[serde(default = "one")]
    pub draws: usize,
    /// Whether the last operation was tried with all of the search's choices and failures.
    #[serde(default)]
    pub is_whole: bool,
    /// Whether, in any simulation, a worker lost the connection to its manager without failing
    /// itself.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_bystander: bool,
    /// The indexes of the requirements whose time limit could be exceeded in a run that was not
    /// tried, with the reasons.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) doubts: Vec<(usize, ToleranceDoubt)>,
    /// The tasks that an expectation has not counted in some run, because their node lacks a label.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) uncounted: BTreeSet<String>,
    /// The indexes of the requirements that were false, within their tolerance, at a repair.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) awaited_repair: BTreeSet<usize>,
    /// The longest tolerated violation of each requirement.
    #[serde(default, skip_serializing_if = "PeakValues::is_empty")]
    pub(crate) tolerated_ns: PeakValues,
    /// The most tasks that served at once, for each requirement with a limit per group.
    #[serde(default, skip_serializing_if = "PeakValues::is_empty")]
    pub(crate) task_counts: PeakValues,
    /// Which commands have changed the cluster.
    #[serde(default, skip_serializing_if = "CommandEffects::is_empty")]
    pub(crate) commands: CommandEffects,
}

impl SequenceResult {
    /// Notes what was at stake in a draw, for the report of a pass.
    fn note_stakes(&mut self, branch: &SequenceBranch) {
        self.uncounted.extend(branch.run.uncounted_tasks());
        self.tolerated_ns.merge(&branch.run.longest_tolerated_ns());
        self.task_counts.merge(&branch.run.most_limited_tasks());
        self.commands.merge(&branch.commands);
        for &repaired_at in &branch.repairs {
            self.awaited_repair
                .extend(branch.run.tolerated_at(repaired_at));
        }
    }
}

const fn one() -> usize {
    1
}

/// The result of a run so far, with the end states from which longer sequences continue.
#[derive(Clone, Debug)]
pub struct LevelRun {
    pub(crate) progress: RunProgress,
    /// The new states of the cluster after the run. The first that a run has is the one under the
    /// default ties and timing.
    pub(crate) ends: Vec<RunEnd>,
}

/// What the draws of a run have shown, and what it takes to go on with them.
#[derive(Clone, Debug, Default)]
pub(crate) struct RunProgress {
    pub(crate) result: SequenceResult,
    /// Whether the run has no draw left that could add anything.
    pub(crate) is_done: bool,
    /// The pending draws. A run with only one draw keeps none: most such runs get no more, and that
    /// draw has not hashed its states.
    queue: Option<Box<DrawQueue>>,
    /// The hashes of the states in which its draws have ended.
    end_keys: FlatSet<u64>,
    /// Whether any draw was excused from a requirement.
    is_excused: bool,
}

impl RunProgress {
    pub(crate) fn need(&self) -> LaneNeed {
        match &self.queue {
            _ if self.is_done => LaneNeed::Done,
            Some(queue) => queue.need(),
            None => LaneNeed::Unknown,
        }
    }

    /// Frees what only further draws would need.
    pub(crate) fn close(&mut self) {
        self.is_done = true;
        self.queue = None;
        self.end_keys = FlatSet::new();
    }

    /// Notes how a directed draw has ended.
    fn note_directed_draw(&mut self, branch: &mut SequenceBranch) {
        let result = &mut self.result;
        result.is_cut_short |= !branch.has_settled;
        result.has_endless_loop |= branch.has_endless_loop;
        result.is_refused |= branch.is_refused;
        if let Some(explorer) = branch.run.explorer() {
            result.has_bystander |= explorer.pace.has_bystander;
        }
        coverage::note_doubts(&mut result.doubts, &branch.run);
        self.is_excused |= !branch.excused.is_empty();
    }

    /// Notes the state in which a draw has ended, and returns whether it is new to the run. A state
    /// without a digest is identified by the effect of the choices that led to it.
    fn note_end_state(
        &mut self,
        branch: &mut SequenceBranch,
        digest: Option<&StateDigest>,
    ) -> bool {
        let key = match digest {
            Some(digest) => digest.whole,
            None => branch.tape().effect(),
        };
        self.end_keys.insert(key)
    }

    /// Notes how many draws the run has had, and keeps its queue if it may need it again. A random
    /// run has no queue.
    fn end_turn(&mut self, queue: Option<Box<DrawQueue>>, granted_count: usize) {
        let result = &mut self.result;
        result.findings.get_or_insert_default();
        let Some(queue) = queue else {
            result.draws = 1;
            result.is_whole = false;
            return;
        };

        result.draws = queue.count();
        result.is_whole = queue.is_whole() && !self.is_excused && !result.has_endless_loop;
        if queue.is_empty() {
            self.close();
        } else if granted_count > 1 {
            self.queue = Some(queue);
        }
    }
}

/// One state in which an operation can leave the cluster, with the decisions that lead to it.
#[derive(Clone, Debug)]
pub(crate) struct RunEnd {
    pub(crate) script: DrawScript,
    /// A hash that is equal for states which behave alike from here on. None if the state must not
    /// be merged with another.
    pub(crate) key: Option<u64>,
    pub(crate) placements: PlacementDigests,
    /// For each operation, the index of the first one that has the same effect in this state.
    pub(crate) operations: Vec<u32>,
}

impl LevelRun {
    /// Returns the result of the run.
    pub const fn result(&self) -> &SequenceResult {
        &self.progress.result
    }
}

/// Simulates the sequences of one search. It caches the cluster after each operation, so a sequence
/// that begins like the previous one only has to simulate the operations that differ.
#[derive(Clone, Debug, Default)]
pub struct SequencePlayer {
    seed: u64,
    branches: Vec<(OperationChoices, SequenceBranch)>,
    /// The cluster after the set-up of the last random run, with its seed.
    random_start: Option<(u64, SequenceBranch)>,
}

impl TreeRun {
    /// Returns the recipe of the draw of this run that has led to `branch`.
    pub(crate) fn recipe(&self, branch: &mut SequenceBranch) -> RunRecipe {
        let scripts = self.path.iter().map(|(_, script)| script.clone());
        let draw = match &self.random {
            Some(_) => RecipeDraw::Random,
            None if branch.run.explorer().is_none() => RecipeDraw::Own,
            None => RecipeDraw::Directed(scripts.chain([branch.tape().script()]).collect()),
        };
        RunRecipe {
            seed: self.seed,
            operations: self.operations(),
            faults: branch.faults.clone(),
            draw,
            choices: Vec::new(),
        }
    }
}

impl SequencePlayer {
    /// Returns the cluster after the operations in `path`, reusing the prefix shared with the last
    /// call. None if `path` is empty.
    pub(crate) fn reach(
        &mut self,
        space: &SearchSpace,
        seed: u64,
        path: &[OperationChoices],
    ) -> Option<&SequenceBranch> {
        if self.seed != seed {
            self.seed = seed;
            self.branches.clear();
        }

        let shared_count = self
            .branches
            .iter()
            .zip(path)
            .take_while(|((cached, _), wanted)| cached == *wanted)
            .count();
        // If all of `path` is cached, keep the longer sequence for later calls.
        if shared_count < path.len() {
            self.branches.truncate(shared_count);
        }

        for choices in &path[shared_count..] {
            let (operation, script) = choices;
            let from = self.branches.last().map(|(_, branch)| branch);
            let mut branch = space.fork_or_start(seed, from, Tape::new(script.clone(), None));
            space.advance(
                &mut branch,
                *operation,
                FaultSource::Tape {
                    hashes_idle_states: false,
                },
            );
            self.branches.push((choices.clone(), branch));
        }

        let (_, branch) = &self.branches[path.len().checked_sub(1)?];
        Some(branch)
    }

    /// Returns the cluster after the set-up of a random run, which the runs of one seed share.
    fn random_start(&mut self, space: &SearchSpace, recipe: &RunRecipe) -> &SequenceBranch {
        self.random_start.take_if(|(seed, _)| *seed != recipe.seed);
        let (_, start) = self
            .random_start
            .get_or_insert_with(|| (recipe.seed, space.start_of(recipe, ChoiceRecording::Off)));
        start
    }
}

impl SearchSpace {
    /// Returns a copy of `from` in which `tape` makes the next decisions. Without `from`, it runs
    /// the set-up with that tape.
    fn fork_or_start(
        &self,
        seed: u64,
        from: Option<&SequenceBranch>,
        tape: Tape,
    ) -> SequenceBranch {
        let Some(from) = from else {
            return self.start_with_choices(seed, tape, ChoiceRecording::Off);
        };
        let mut branch = from.clone();
        branch.begin(tape);
        branch
    }

    /// Returns the cluster after the set-up of a recipe that is not directed.
    pub(crate) fn start_of(
        &self,
        recipe: &RunRecipe,
        recording: ChoiceRecording,
    ) -> SequenceBranch {
        self.start_edited(recipe.seed, recording, |it| recipe.apply_choices_to(it))
    }

    /// Does the operations of a recipe to a cluster, and lets its failures strike.
    pub(crate) fn follow(&self, mut branch: SequenceBranch, recipe: &RunRecipe) -> SequenceBranch {
        for operation in recipe.steps() {
            self.advance(
                &mut branch,
                operation,
                FaultSource::Replayed(&recipe.faults),
            );
        }
        branch
    }

    /// Simulates a run under different ties, timings and failures, and passes each resulting
    /// cluster to `visit`. Stops when `visit` returns false or the run's limit is reached.
    pub(crate) fn each_draw(
        &self,
        player: &mut SequencePlayer,
        run: &TreeRun,
        visit: &mut dyn FnMut(&mut SequenceBranch) -> bool,
    ) {
        self.each_further_draw(player, run, &mut None, visit);
    }

    /// Like [`Self::each_draw`], but skips the draws that `queue` has had. A directed run that has
    /// no queue gets one.
    fn each_further_draw(
        &self,
        player: &mut SequencePlayer,
        run: &TreeRun,
        queue: &mut Option<Box<DrawQueue>>,
        visit: &mut dyn FnMut(&mut SequenceBranch) -> bool,
    ) {
        if let Some(recipe) = &run.random {
            let start = player.random_start(self, recipe).clone();
            visit(&mut self.follow(start, recipe));
            return;
        }

        let from = player.reach(self, run.seed, &run.path);
        let queue = queue.get_or_insert_with(|| Box::new(self.new_queue(run, from)));
        let source = FaultSource::Tape {
            hashes_idle_states: run.granted_count > 1,
        };
        queue.play_draws(run.granted_count, &mut |_, tape| {
            let mut branch = self.fork_or_start(run.seed, from, tape);
            self.advance(&mut branch, run.operation, source);
            visit(&mut branch).then(|| std::mem::take(branch.tape()))
        });
    }

    fn new_queue(&self, run: &TreeRun, from: Option<&SequenceBranch>) -> DrawQueue {
        let purpose = format!("operation {:?} after {:?}", run.operation, run.path);
        let mut queue = DrawQueue::new(run.seed, &purpose);

        let fault_count = from.map_or(0, |branch| branch.faults.len());
        queue.is_scripted = fault_count < self.search.fault_count_max;
        if self.repeat_count < REPEAT_COUNT {
            // Hashing a large cluster is slow, and only pays if few enough draws depart from it to
            // play them all.
            queue.spare_count = REPEAT_COUNT;
        }
        queue
    }

    /// Simulates the draws that a run has been granted and has not played yet. Returns the combined
    /// result of all its draws, with the new states in which they leave the cluster if an operation
    /// can follow.
    pub(crate) fn play(&self, player: &mut SequencePlayer, run: &TreeRun) -> LevelRun {
        let mut progress = run.progress.clone();
        let mut ends = Vec::new();
        if run.is_played() {
            return LevelRun { progress, ends };
        }

        let mut queue = progress.queue.take();
        // A run that has kept no queue repeats its first draw, whose end is known already.
        let repeats_first_draw = queue.is_none() && progress.result.draws > 0;
        let mut draw_count = queue.as_ref().map_or(0, |it| it.count());

        // The closure returns whether to play another draw. A random run has only one.
        self.each_further_draw(player, run, &mut queue, &mut |branch| {
            self.note_violations(&mut progress.result, branch);
            progress.result.note_stakes(branch);
            if run.random.is_some() {
                return false;
            }
            progress.note_directed_draw(branch);

            // Collect the distinct end states, from which the next operation starts.
            if run.level() < self.search.depth {
                let digest = self.digest(branch);
                let is_new = progress.note_end_state(branch, digest.as_ref());
                let is_repetition = repeats_first_draw && draw_count == 0;
                if is_new && !is_repetition {
                    ends.push(self.end_state(branch, digest.as_ref()));
                }
            }

            draw_count += 1;
            self.needs_further_draws(&progress.result, draw_count)
        });

        progress.end_turn(queue, run.granted_count);
        LevelRun { progress, ends }
    }

    /// Adds the broken requirements and the findings of a draw to the result of its run.
    fn note_violations(&self, result: &mut SequenceResult, branch: &SequenceBranch) {
        result.broken.extend(self.broken(branch));
        result.broken.order();
        result.broken.dedup();

        if let Some(findings) = self.findings(branch)
            && !findings.is_empty()
        {
            let earlier = result.findings.iter().flatten();
            result.findings = Some(rating::worst_of(earlier.chain(&findings)));
        }
    }

    fn needs_further_draws(&self, result: &SequenceResult, draw_count: usize) -> bool {
        // With failures, the further draws are needed to try those.
        if result.has_endless_loop
            && self.search.fault_count_max == 0
            && draw_count >= LOOP_DRAW_COUNT_MAX
        {
            return false;
        }
        // Once every requirement is broken, further ties and timings would add nothing.
        self.requirements.is_empty() || result.broken.len() < self.requirements.len()
    }

    fn end_state(&self, branch: &mut SequenceBranch, digest: Option<&StateDigest>) -> RunEnd {
        let script = branch.tape().script();
        let swarm = branch.run.swarm();
        let representatives = self.representatives(swarm, digest);
        let key = match digest {
            Some(digest) if self.search.prunes => Some(digest.whole),
            _ => None,
        };
        RunEnd {
            script,
            key,
            placements: self.unrelated.placements(swarm),
            operations: representatives.into_iter().map(narrow_index).collect(),
        }
    }

    /// Returns those of the `awaited_updates` that a branch breaks. None if it breaks none, or has
    /// an injected failure, which may well pause an update.
    fn unfinished_updates(&self, branch: &SequenceBranch) -> Option<Vec<&Requirement>> {
        if !branch.faults.is_empty() {
            return None;
        }
        let unfinished: Vec<&Requirement> = self
            .awaited_updates
            .iter()
            .filter(|it| it.cost(0, &branch.run).is_some() && !self.is_waived(it, branch))
            .map(|it| &it.requirement)
            .collect();
        (!unfinished.is_empty()).then_some(unfinished)
    }

    /// Returns the findings of a branch that are new or worse compared with the run without
    /// operations. If only the scenario's expectations count, these are the unfinished updates.
    pub(crate) fn findings(&self, branch: &SequenceBranch) -> Option<Vec<SwarmFinding>> {
        let observer = || SwarmObserver::of(&branch.run).after_waiting(true);
        let mut findings = if let Some(baseline) = &self.baseline_findings {
            rating::beyond(baseline, observer().findings())
        } else {
            let unfinished = self.unfinished_updates(branch)?;
            let mut findings = observer().findings();
            findings.retain(|finding| unfinished.iter().any(|it| it.is_about(finding)));
            findings
        };
        releases::replace_findings(&mut findings, &self.requirements, &branch.run);
        if let Some(loops) = &self.set_up.restart_loops {
            findings.retain(|finding| !loops.explains(finding));
        }

        let faults = branch.faults.iter().map(|it| it.fault.mishap.message());
        if let Some(cause) = joined(faults, check::failures) {
            for observed in &mut findings {
                observed.message = finding::after(observed.message.clone(), cause.clone());
            }
        }
        let injected = branch.faults.iter().map(|it| &it.fault);
        Some(SlowNodes::of(&branch.run, injected).marked(findings))
    }
}

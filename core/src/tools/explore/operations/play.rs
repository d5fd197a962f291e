//! Simulates one run of a search: one operation from one state of the cluster, under different ties
//! and timings.

use serde::{Deserialize, Serialize};

use super::branch::{FaultSource, SequenceBranch};
use super::space::SearchSpace;
use super::tree::{TreeRun, short};
use crate::base::collections::{FlatSet, StableSort as _};
use crate::run::report::finding::{SwarmFinding, SwarmObserver};
use crate::run::simulation::ToleranceDoubt;
use crate::state::chance::{DrawScript, Tape};
use crate::state::facts::StateDigest;
use crate::state::message::{check, finding, joined};
use crate::tools::explore::requirements::{coverage, rating, slow_nodes};
use crate::tools::explore::scheduler::draws::{DrawQueue, REPEAT_COUNT};
use crate::tools::explore::scheduler::recipe::{RecipeDraw, RunRecipe};
use crate::tools::explore::scheduler::rounds::LaneNeed;

/// The most draws for an operation that starts an endless restart loop. Each round of the loop
/// brings new ties, which would take up all runs of the search.
const LOOP_DRAW_COUNT_MAX: usize = 2 * REPEAT_COUNT;

/// The index of an operation, or `None` for the set-up, with the decisions that were made during
/// it.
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
        (self.is_done, self.queue, self.end_keys) = (true, None, FlatSet::new());
    }
}

/// One state in which an operation can leave the cluster, with the decisions that lead to it.
#[derive(Clone, Debug)]
pub(crate) struct RunEnd {
    pub(crate) script: DrawScript,
    /// A hash that is equal for states which behave alike from here on. None if the state must not
    /// be merged with another.
    pub(crate) key: Option<u64>,
    /// Hashes of where the tasks are that can concern a requirement, and of where those are that
    /// one names.
    pub(crate) placements: [u64; 2],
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
        let scripts = self.path.iter().map(|it| it.1.clone());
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
        let known = self.branches.iter().zip(path);
        let common = known
            .take_while(|(known, one)| self.seed == seed && known.0 == **one)
            .count();
        self.seed = seed;
        if common < path.len() {
            self.branches.truncate(common);
        }
        for one in &path[common..] {
            let (from, tape) = (
                self.branches.last().map(|it| &it.1),
                Tape::new(one.1.clone(), None),
            );
            let branch = space.step((seed, from), one.0, tape, false);
            self.branches.push((one.clone(), branch));
        }
        Some(&self.branches[path.len().checked_sub(1)?].1)
    }
}

impl SearchSpace {
    /// Performs an operation on a copy of `from`, with the decisions of `tape`. Without `from`, it
    /// runs the set-up.
    pub(crate) fn step(
        &self,
        (seed, from): (u64, Option<&SequenceBranch>),
        operation: Option<usize>,
        tape: Tape,
        has_marks: bool,
    ) -> SequenceBranch {
        let mut branch = match from {
            Some(from) => {
                let mut branch = from.clone();
                branch.begin(tape);
                branch
            }
            None => self.start_with_choices(seed, tape, false),
        };
        self.advance(&mut branch, operation, FaultSource::Tape { has_marks });
        branch
    }

    /// Returns the cluster after the set-up of a recipe that is not directed.
    pub(crate) fn start_of(&self, recipe: &RunRecipe, notes_choices: bool) -> SequenceBranch {
        self.start_edited(recipe.seed, notes_choices, |it| recipe.apply_choices_to(it))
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
    /// cluster to `see`. Stops when `see` returns false or the run's limit is reached. The draws
    /// that `queue` has had are skipped.
    pub(crate) fn each_draw(
        &self,
        player: &mut SequencePlayer,
        (run, queue): (&TreeRun, &mut Option<Box<DrawQueue>>),
        see: &mut dyn FnMut(&mut SequenceBranch) -> bool,
    ) {
        if let Some(recipe) = &run.random {
            let known = player.random_start.take().filter(|it| it.0 == run.seed);
            let start = known.unwrap_or_else(|| (run.seed, self.start_of(recipe, false)));
            see(&mut self.follow(player.random_start.insert(start).1.clone(), recipe));
            return;
        }
        let from = (run.seed, player.reach(self, run.seed, &run.path));
        let queue = queue.get_or_insert_with(|| {
            let purpose = format!("operation {:?} after {:?}", run.operation, run.path);
            let mut queue = DrawQueue::new(run.seed, &purpose);
            queue.is_scripted =
                from.1.map_or(0, |it| it.faults.len()) < self.search.fault_count_max;
            if self.repeat_count < REPEAT_COUNT {
                // Hashing a large cluster is slow, and only pays if few enough draws depart from it
                // to play them all.
                queue.spare_count = REPEAT_COUNT;
            }
            Box::new(queue)
        });
        queue.each(run.granted_count, &mut |_, tape| {
            let mut branch = self.step(from, run.operation, tape, run.granted_count > 1);
            see(&mut branch).then(|| std::mem::take(branch.tape()))
        });
    }

    /// Simulates the draws that a run has been granted and has not played yet. Returns the combined
    /// result of all its draws, with the new states in which they leave the cluster if an operation
    /// can follow.
    pub(crate) fn play(&self, player: &mut SequencePlayer, run: &TreeRun) -> LevelRun {
        let (mut progress, mut ends) = (run.progress.clone(), Vec::new());
        if run.is_played() {
            return LevelRun { progress, ends };
        }
        let RunProgress {
            result,
            queue,
            end_keys,
            is_excused,
            ..
        } = &mut progress;
        let mut findings = result.findings.take().unwrap_or_default();
        let mut is_again = queue.is_none() && result.draws > 0;
        let mut draw_count = queue.as_ref().map_or(0, |it| it.count());
        self.each_draw(player, (run, queue), &mut |branch| {
            result.broken.extend(self.broken(branch));
            result.broken.order();
            result.broken.dedup();
            if let Some(seen) = self.findings(branch).filter(|it| !it.is_empty()) {
                findings = rating::worst_of(findings.iter().chain(&seen));
            }
            if run.random.is_some() {
                return false;
            }
            result.is_cut_short |= !branch.has_settled;
            result.has_endless_loop |= branch.has_endless_loop;
            result.is_refused |= branch.is_refused;
            result.has_bystander |= branch
                .run
                .explorer()
                .is_some_and(|it| it.pace.has_bystander);
            coverage::note_doubts(&mut result.doubts, &branch.run);
            *is_excused |= !branch.excused.is_empty();
            if run.level() < self.search.depth {
                let digest = self.digest(branch);
                let key = digest.as_ref().map(|it| it.whole);
                let is_new = end_keys.insert(key.unwrap_or_else(|| branch.tape().effect()));
                if !std::mem::take(&mut is_again) && is_new {
                    ends.push(self.end(branch, digest.as_ref()));
                }
            }

            draw_count += 1;
            // With failures, the further draws are needed to try those.
            if result.has_endless_loop
                && self.search.fault_count_max == 0
                && draw_count >= LOOP_DRAW_COUNT_MAX
            {
                return false;
            }
            // Stop once every requirement is broken, because further ties and timings would add
            // nothing.
            self.requirements.is_empty() || result.broken.len() < self.requirements.len()
        });
        result.draws = queue.as_ref().map_or(1, |it| it.count());
        result.is_whole = queue.as_ref().is_some_and(|it| it.is_whole())
            && !*is_excused
            && !result.has_endless_loop;
        result.findings = Some(findings);
        if queue.as_ref().is_some_and(|it| it.is_empty()) {
            progress.close();
        } else if run.granted_count == 1 {
            progress.queue = None;
        }
        LevelRun { progress, ends }
    }

    fn end(&self, branch: &mut SequenceBranch, digest: Option<&StateDigest>) -> RunEnd {
        let script = branch.tape().script();
        let same = self.representatives(branch.run.swarm(), digest).into_iter();
        RunEnd {
            script,
            key: digest.filter(|_| self.search.prunes).map(|it| it.whole),
            placements: self.unrelated.placements(branch.run.swarm()),
            operations: same.map(short).collect(),
        }
    }

    /// Returns the findings of a branch that are new or worse compared with the run without
    /// operations. None if only the scenario's expectations count.
    pub(crate) fn findings(&self, branch: &SequenceBranch) -> Option<Vec<SwarmFinding>> {
        let baseline = self.baseline_findings.as_ref()?;
        let mut all = rating::beyond(
            baseline,
            SwarmObserver::of(&branch.run)
                .after_waiting(true)
                .findings(),
        );
        if let Some(loops) = &self.restart_loops {
            all.retain(|finding| !loops.explains(finding));
        }

        let faults = branch.faults.iter().map(|it| it.fault.mishap.message());
        if let Some(cause) = joined(faults, check::failures) {
            for one in &mut all {
                one.message = finding::after(one.message.clone(), cause.clone());
            }
        }
        Some(slow_nodes::marked(all, &branch.run))
    }
}

//! Finds the *initial states* of a check: the outcomes of the scenario without faults, such as the
//! placements of its tasks. Each [`Case`] runs from each of them, as far as its draws reach.

use std::sync::Arc;

use super::check::Check;
use crate::base::collections::{BTreeSet, FlatSet};
use crate::run::simulation::Simulation;
use crate::state::chance::{DrawScript, Explorer, Symmetry, Tape};
use crate::tools::check::requirements::fault::Case;
use crate::tools::check::requirements::symmetry;
use crate::tools::check::rounds::draws::DrawQueue;
use crate::tools::check::rounds::run_scheduler::LaneNeed;

/// A check has at most this many initial states for each repetition that measures odds.
const STATES_PER_REPEAT: usize = 3;

/// The initial states that are known so far, and the draws of the set-up that look for more.
#[derive(Clone, Debug)]
pub(crate) struct InitialStates {
    pub(crate) symmetry: Arc<Symmetry>,
    pub(crate) list: Vec<InitialState>,
    /// For each state, the number of draws before the one that found it. A case takes it after as
    /// many of its own.
    pub(crate) due_counts: Arc<[usize]>,
    queue: DrawQueue,
    /// The effects of the choices that lead to the states.
    seen: BTreeSet<u64>,
}

/// One outcome of the scenario without faults, identified by the choices of ties and timing that
/// lead to it.
#[derive(Clone, Debug)]
pub(crate) struct InitialState {
    pub(crate) script: DrawScript,
    /// The result of [`Check::excused_requirements`] for this state.
    pub(crate) excused: Vec<usize>,
}

impl InitialStates {
    pub(crate) fn new(check: &Check) -> Self {
        let mut symmetry = symmetry::find(
            &check.scenario,
            FlatSet::new(),
            check.search.lasting_ns,
            &check.unrelated,
        );
        if check.search.fault_count_max > 1 {
            // Make every node distinct. Combinations of faults are sampled by node name, so no node
            // can stand for another.
            let kinds = &mut Arc::make_mut(&mut symmetry).kinds;
            for (index, kind) in kinds.values_mut().enumerate() {
                *kind = index;
            }
        }

        Self {
            symmetry,
            list: Vec::new(),
            due_counts: Arc::default(),
            queue: DrawQueue::new(check.user_scenario.seed, "worlds"),
            seen: BTreeSet::new(),
        }
    }

    /// Runs the scenario without faults until it has had `count_max` draws, and keeps its distinct
    /// outcomes. Returns the number of draws so far, and how many there are in all.
    pub(crate) fn find(&mut self, check: &Check, count_max: usize) -> (usize, LaneNeed) {
        let baseline = Case::without_faults(check.user_scenario.seed);
        let mut due_counts = self.due_counts.to_vec();
        let mut draw_count = self.queue.count();

        self.queue.play_draws(count_max, &mut |_, tape| {
            let explorer = explorer(&self.symmetry, check, tape);
            let mut run = check.start_baseline(baseline.seed, Some(explorer), |_, _| {});
            check.finish(&mut run, &baseline);

            let tape = std::mem::take(&mut run.explorer()?.tape);
            if self.seen.insert(tape.effect()) {
                self.list.push(InitialState {
                    script: tape.script(),
                    excused: check.excused_requirements(&run),
                });
                due_counts.push(draw_count);
            }
            draw_count += 1;
            (self.list.len() < check.start_count_max()).then_some(tape)
        });

        self.due_counts = due_counts.into();
        (self.queue.count(), self.queue.need())
    }

    /// Whether no further state will be found.
    pub(crate) fn is_closed(&self) -> bool {
        self.queue.is_empty()
    }

    /// Whether the list has every possible state or may yet get them, and none is excused from a
    /// requirement.
    pub(crate) fn may_be_exhaustive(&self) -> bool {
        (!self.is_closed() || self.queue.is_whole())
            && self.list.iter().all(|it| it.excused.is_empty())
    }
}

pub(crate) fn explorer(symmetry: &Arc<Symmetry>, check: &Check, tape: Tape) -> Explorer {
    let mut explorer = Explorer::new(Arc::clone(symmetry), tape);
    explorer.awaits_fault = check.search.fault_count_max > 0 && check.main_single_count() > 0;
    explorer
}

impl Check {
    /// Returns the indexes of the requirements to ignore in the runs that begin like `ended`, a run
    /// without faults. Their limits come from the first such run, and this one misses them only
    /// because its ties or timing differ.
    pub(crate) fn excused_requirements(&self, ended: &Simulation) -> Vec<usize> {
        (0..self.requirements.len())
            .filter(|&index| self.requirements[index].is_baseline_variation(index, ended))
            .collect()
    }

    /// Returns the most initial states that a check has. Each thread keeps a simulation of every
    /// one.
    pub(crate) const fn start_count_max(&self) -> usize {
        STATES_PER_REPEAT * self.repeat_count
    }
}

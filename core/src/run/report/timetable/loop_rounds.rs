//! Finds the rounds of restart loops that a timetable only counts.

use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::run::moments::comparison::TaskFate;
use crate::run::moments::{ContainerTransition, MomentEvent, TaskMoments};
use crate::run::report::told_run::ToldRun;

/// The tasks that only repeat what the one before them in their slot has done.
#[derive(Default)]
pub(super) struct LoopRounds {
    pub(super) later_tasks: FlatSet<TaskId>,
    /// For the first task of each loop, the later ones that have ended like it.
    pub(super) repeats: FlatMap<TaskId, LoopRepeats>,
}

#[derive(Clone, Copy, Default)]
pub(super) struct LoopRepeats {
    pub(super) count: usize,
    pub(super) last_at: SimTime,
}

impl LoopRounds {
    pub(super) fn new(run: &ToldRun<'_>) -> Self {
        let moments = run.moments;
        // The end of the run may interrupt the last round of a loop.
        let interrupted: FlatSet<TaskId> = run
            .slots()
            .iter()
            .filter(|it| matches!(it.fate, TaskFate::KeepsFailing | TaskFate::KeepsCompleting))
            .map(|slot| slot.last_task)
            .collect();

        let mut rounds = Self::default();
        for tasks in moments
            .past
            .names
            .keys()
            .flat_map(|&it| moments.slots_of(it))
        {
            let mut first: Option<&TaskMoments<'_>> = None;
            for task in tasks {
                let has_ended = moments.has_ended_by_itself(task);
                let end = task.process_ended.or(task.ended);
                let id = task.last.id();
                match first {
                    Some(first) if has_ended && ends_alike(first, task) => {
                        let repeats = rounds.repeats.entry(first.last.id()).or_default();
                        repeats.count += 1;
                        repeats.last_at = end.map_or(repeats.last_at, |it| moments[it].at);
                        rounds.later_tasks.insert(id);
                    }
                    Some(first)
                        if interrupted.contains(&id)
                            && rounds.repeats.contains_key(&first.last.id()) =>
                    {
                        rounds.later_tasks.insert(id);
                    }
                    _ => {
                        first =
                            (has_ended && end.is_some_and(|it| run.is_told(it))).then_some(task);
                    }
                }
            }
        }
        rounds
    }

    /// Lists what the later rounds change in the cells, in order of time.
    pub(super) fn turns(&self, run: &ToldRun<'_>) -> Vec<LoopTurn> {
        use ContainerTransition::{CeasesToServe, Serves};

        let mut turns = Vec::new();
        for (_, moment) in run.told_moments() {
            let (task, is_of_process) = match moment.event {
                MomentEvent::ProcessStarted { container, .. }
                | MomentEvent::ProcessEnded { container, .. } => (container.task(), true),
                MomentEvent::Container(task, Serves(_) | CeasesToServe(_)) => (Some(task), false),
                _ => continue,
            };
            if let Some(task) = task
                && self.later_tasks.contains(&task)
            {
                turns.push(LoopTurn {
                    at: moment.at,
                    node: run.moments.task(task).last.listing.node,
                    is_of_process,
                    slot: run.moments.task_name(task),
                });
            }
        }
        turns
    }
}

/// The process of a later round starts or ends, or its task begins or ceases to serve.
pub(super) struct LoopTurn {
    pub(super) at: SimTime,
    node: Option<NodeId>,
    is_of_process: bool,
    slot: String,
}

/// Returns the slots that look different after some turns. A start and an end on one node cancel
/// out.
pub(super) fn changed_slots(turns: &[LoopTurn]) -> FlatSet<&str> {
    let mut counts: FlatMap<(Option<NodeId>, bool, &str), usize> = FlatMap::new();
    for turn in turns {
        *counts
            .entry((turn.node, turn.is_of_process, &turn.slot))
            .or_default() += 1;
    }
    let unpaired = counts.into_iter().filter(|(_, count)| count % 2 == 1);
    unpaired.map(|((_, _, slot), _)| slot).collect()
}

fn ends_alike(first: &TaskMoments<'_>, later: &TaskMoments<'_>) -> bool {
    first.last.created.spec == later.last.created.spec
        && first.last.listing.state == later.last.listing.state
}

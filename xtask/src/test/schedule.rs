//! Runs stages side by side, each after those that it waits for.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::mpsc;

use super::stages::Stage;

/// How many stages run at a time.
const LANE_COUNT: usize = 3;

pub(super) struct StageResult<T> {
    pub(super) name: &'static str,
    /// What the stage has returned. `None` if it has failed.
    pub(super) note: Option<T>,
}

impl<T> StageResult<T> {
    pub(super) fn has_failed(&self) -> bool {
        self.note.is_none()
    }
}

/// Runs the stages, the earliest that is ready first. Returns their results in the order in which
/// they ended. `work` returns `None` for a failure, after which no further stage starts.
pub(super) fn run<T: Send>(
    stages: &[&Stage],
    work: impl Fn(&Stage) -> Option<T> + Sync,
) -> Vec<StageResult<T>> {
    let mut waiting = stages.to_vec();
    let mut running: Vec<&Stage> = Vec::new();
    let mut results: Vec<StageResult<T>> = Vec::new();
    // Both ends outlive the threads, so neither sending nor receiving can fail.
    let (sender, receiver) = mpsc::channel::<StageResult<T>>();
    let work = &work;

    std::thread::scope(|scope| {
        loop {
            let may_start =
                running.len() < LANE_COUNT && !results.iter().any(StageResult::has_failed);
            if may_start && let Some(index) = first_ready(&waiting, &running) {
                let stage = waiting.remove(index);
                running.push(stage);

                let sender = sender.clone();
                scope.spawn(move || {
                    let _ = sender.send(run_catching_panics(stage, work));
                });
            } else if running.is_empty() {
                return results;
            } else if let Ok(result) = receiver.recv() {
                running.retain(|stage| stage.name != result.name);
                results.push(result);
            }
        }
    })
}

/// Returns the index of the first waiting stage that no unfinished stage holds back.
fn first_ready(waiting: &[&Stage], running: &[&Stage]) -> Option<usize> {
    waiting.iter().position(|stage| {
        let mut unfinished = waiting.iter().chain(running);
        !unfinished.any(|other| stage.after.contains(&other.name))
    })
}

/// Counts a panic as a failure, so that [`run`] does not wait for the stage forever.
fn run_catching_panics<T>(stage: &Stage, work: impl Fn(&Stage) -> Option<T>) -> StageResult<T> {
    let outcome = catch_unwind(AssertUnwindSafe(|| work(stage)));
    StageResult {
        name: stage.name,
        note: outcome.ok().flatten(),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Mutex;

    use super::*;
    use crate::test::stages::STAGES;

    #[test]
    fn each_stage_runs_after_those_that_it_waits_for() {
        let (stages, done): (Vec<_>, _) = (STAGES.iter().collect(), Mutex::new(Vec::new()));
        let results = run(&stages, |stage| {
            let mut done = done.lock().unwrap();
            let is_ready = stage.after.iter().all(|it| done.contains(it));
            done.push(stage.name);
            is_ready.then_some(())
        });
        assert_eq!(results.len(), STAGES.len());
        assert!(!results.iter().any(StageResult::has_failed));
    }

    #[test]
    fn nothing_starts_after_a_failure() {
        let stages: Vec<_> = STAGES.iter().collect();
        let results = run(&stages, |stage| (stage.name != "setup").then_some(()));
        assert_eq!(results.len(), 1);
    }

    #[test]
    fn a_stage_does_not_wait_for_one_that_was_left_out() {
        let last = STAGES.last().unwrap();
        assert!(!last.after.is_empty());
        assert_eq!(run(&[last], |_| Some(())).len(), 1);
    }
}

//! Runs stages side by side, each after those that it waits for.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::mpsc;

use super::stages::Stage;

/// How many stages run at a time.
const LANE_COUNT: usize = 3;

/// Runs the stages, the earliest that is ready first. Returns their results in the order in which
/// they ended. `None` is a failure, after which no further stage starts.
pub(super) fn run<'s, T: Send>(
    stages: &[&'s Stage],
    work: impl Fn(&Stage) -> Option<T> + Sync,
) -> Vec<(&'s Stage, Option<T>)> {
    let (mut waiting, mut running) = (stages.to_vec(), Vec::<&Stage>::new());
    let mut results: Vec<(&Stage, Option<T>)> = Vec::new();
    let (sender, ended) = mpsc::channel();
    std::thread::scope(|scope| {
        loop {
            let is_open = |name: &&str| waiting.iter().chain(&running).any(|it| it.name == *name);
            let ready = waiting.iter().position(|it| !it.after.iter().any(is_open));
            let may_start = running.len() < LANE_COUNT && results.iter().all(|it| it.1.is_some());
            if let Some(index) = ready.filter(|_| may_start) {
                let (stage, sender, work) = (waiting.remove(index), sender.clone(), &work);
                running.push(stage);
                scope.spawn(move || {
                    // A stage that panics has failed, and nothing must wait for it.
                    let result = catch_unwind(AssertUnwindSafe(|| work(stage)));
                    let _ = sender.send((stage, result.ok().flatten()));
                });
            } else if running.is_empty() {
                return results;
            } else if let Ok((stage, result)) = ended.recv() {
                running.retain(|it| it.name != stage.name);
                results.push((stage, result));
            }
        }
    })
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
        assert!(results.iter().all(|(_, result)| result.is_some()));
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

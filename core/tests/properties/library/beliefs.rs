//! The example `placement_beliefs`: its true beliefs hold, and each false one fails in 19 of 20 default runs and shrinks
//! to a small case.

#[path = "../../../examples/placement_beliefs/beliefs.rs"]
mod example;

use proptest::test_runner::{Config, RngSeed, TestError, TestRunner};
use swarmlab_core::model::NodeRole;

use crate::cases;
use example::BELIEFS;

#[test]
fn the_true_beliefs_hold() {
    for belief in BELIEFS.iter().filter(|it| it.holds) {
        let result = TestRunner::new(cases(96)).run(&(belief.cases)(), belief.check);
        assert!(result.is_ok(), "{} {result:?}", belief.text);
    }
}

#[test]
fn each_false_belief_fails_and_shrinks_to_four_workers_and_two_services() {
    // `cargo xtask test` makes a quarter of the runs.
    let run_count = std::env::var_os("SWARMLAB_SHORT_TESTS").map_or(20, |_| 5);
    for belief in BELIEFS.iter().filter(|it| !it.holds) {
        let mut failure_count = 0;
        for seed in 0..run_count {
            let mut runner = TestRunner::new(Config {
                failure_persistence: None,
                rng_seed: RngSeed::Fixed(seed),
                ..Config::default()
            });
            let Err(TestError::Fail(_, case)) = runner.run(&(belief.cases)(), belief.check) else {
                continue;
            };
            // A case that cannot be played is no counterexample.
            let nodes = case.play().expect("a valid case").nodes();
            let workers = nodes.iter().filter(|it| it.role == NodeRole::Worker);
            let is_small = workers.count() <= 4 && case.services.len() <= 2;
            assert!(is_small, "{} {case:?}", belief.text);
            failure_count += 1;
        }
        assert!(
            failure_count * 20 >= run_count * 19,
            "{} It failed in only {failure_count} of {run_count} runs.",
            belief.text
        );
    }
}

#[test]
fn the_guide_lists_each_belief() {
    let page = include_str!("../../../../docs/guides/placement-tests.md");
    for belief in BELIEFS {
        let answer = if belief.holds { "yes" } else { "no" };
        let row = format!("| {} | {answer} |", belief.text);
        assert!(page.contains(&row), "{row}");
    }
}

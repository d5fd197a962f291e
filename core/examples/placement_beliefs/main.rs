//! Tests ten beliefs about placement, and prints the smallest counterexample of each false one.
//!
//! `cargo run -p swarmlab-core --features proptest --example placement_beliefs`

#![expect(clippy::print_stdout, reason = "an example shows its result")]

mod beliefs;

use std::process::ExitCode;

use proptest::test_runner::{Config, TestError, TestRunner};

fn main() -> ExitCode {
    let mut exit_code = ExitCode::SUCCESS;
    for belief in beliefs::BELIEFS {
        let mut runner = TestRunner::new(Config {
            failure_persistence: None,
            ..Config::default()
        });
        let result = runner.run(&(belief.cases)(), belief.check);
        match &result {
            Ok(()) => println!("✓ {}", belief.text),
            Err(TestError::Fail(_, case)) => println!("✗ {}{case:?}", belief.text),
            Err(TestError::Abort(why)) => println!("? {} {why}", belief.text),
        }
        if result.is_ok() != belief.holds {
            exit_code = ExitCode::FAILURE;
        }
    }
    exit_code
}

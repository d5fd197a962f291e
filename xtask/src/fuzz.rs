//! `cargo xtask fuzz`: parses and runs corrupted input for as long as you like.
//!
//! The property tests of the core try a few hundred corrupted stack files, scenarios, docker
//! commands, inspected objects, scripts, templates, regular expressions and requests in each run of
//! `cargo xtask test`. This command repeats them with more and different cases.
//! A failure is reported with the smallest input that causes it.

use std::io::Write as _;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::Args;

use crate::process;

/// Parse and run corrupted files, commands, scripts, templates, patterns and requests
#[derive(Clone, Debug, Args)]
pub struct Arguments {
    /// Duration in minutes; the last round is completed
    #[arg(long, default_value_t = 10, value_name = "N")]
    minutes: u64,
    /// Number of inputs of each kind per round
    #[arg(long, default_value_t = 5_000, value_name = "N")]
    cases: u32,
    /// Run only tests whose name contains this, such as `lines`
    #[arg(long, default_value = "broken_", value_name = "TEXT")]
    only: String,
}

/// Runs rounds until the time is over or a test fails.
pub fn main(arguments: &Arguments) -> anyhow::Result<ExitCode> {
    let deadline = Instant::now() + Duration::from_secs(arguments.minutes.saturating_mul(60));
    let mut out = std::io::stdout();
    let mut rounds = 0_u64;

    loop {
        let mut cargo = process::cargo();
        cargo.args(["test", "--package", "swarmlab-core", "--test", "properties"]);
        cargo.args(["--quiet", "--", &arguments.only]);
        cargo.env("PROPTEST_CASES", arguments.cases.to_string());
        if let Err(error) = process::run(&mut cargo) {
            writeln!(out, "round {}:\n{error}", rounds + 1)?;
            return Ok(ExitCode::FAILURE);
        }

        rounds += 1;
        writeln!(
            out,
            "round {rounds}: {} texts of each kind",
            arguments.cases
        )?;
        if Instant::now() >= deadline {
            return Ok(ExitCode::SUCCESS);
        }
    }
}

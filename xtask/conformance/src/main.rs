//! `cargo xtask conformance`: compares the model with what the real SwarmKit did.

use std::process::ExitCode;

use clap::Parser as _;
use swarmlab_conformance::command::{Arguments, main as compare};

fn main() -> anyhow::Result<ExitCode> {
    compare(&Arguments::parse())
}

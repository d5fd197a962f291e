//! `cargo xtask bench`: runs the benchmarks, compiled as released programs are.

use std::process::ExitCode;

use crate::process;

/// Run the benchmarks
#[derive(clap::Args, Debug)]
pub struct Arguments {
    /// Run only this bench file, such as `moments`
    name: Option<String>,
    /// Arguments for criterion, such as a filter or `--save-baseline NAME`
    #[arg(last = true)]
    rest: Vec<String>,
}

/// Runs the benches; criterion prints the results.
pub fn main(arguments: &Arguments) -> anyhow::Result<ExitCode> {
    let mut command = process::cargo();
    command.args(["bench", "--profile=dist", "--package", "swarmlab-benches"]);
    if let Some(name) = &arguments.name {
        command.args(["--bench", name]);
    }
    command.arg("--").args(&arguments.rest);

    if command.status()?.success() {
        Ok(ExitCode::SUCCESS)
    } else {
        Ok(ExitCode::FAILURE)
    }
}

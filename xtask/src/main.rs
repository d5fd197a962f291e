//! `cargo xtask ...`: set-up and checks of the project.

use std::process::ExitCode;

use clap::{Parser, Subcommand};
use xtask::{bench, book, dist, fuzz, install, playground, test, test_build};

#[derive(Parser)]
#[command(about = "Set-up and checks of the project")]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    Test(test::Arguments),
    /// Write the generated files: JSON Schemas, reference pages and TypeScript types
    #[command(disable_help_flag = true)]
    Generate(Forwarded),
    /// Compare the model with recorded behaviour of the real SwarmKit
    #[command(disable_help_flag = true)]
    Conformance(Forwarded),
    Bench(bench::Arguments),
    /// Build the manual with mdBook, and put it beside the playground in target/site
    Book,
    Dist(dist::Arguments),
    Fuzz(fuzz::Arguments),
    Install(install::Arguments),
    Playground(playground::Arguments),
}

/// Arguments for a separate program, which has its own `--help`.
#[derive(clap::Args)]
struct Forwarded {
    #[arg(trailing_var_arg = true, allow_hyphen_values = true, hide = true)]
    arguments: Vec<String>,
}

fn main() -> anyhow::Result<ExitCode> {
    if let Some(result) = test_build::wrap_rustc() {
        return result;
    }
    match Arguments::parse().command {
        Command::Test(arguments) => test::main(&arguments),
        Command::Generate(it) => test_build::forward("swarmlab-generate", &it.arguments),
        Command::Conformance(it) => test_build::forward("swarmlab-conformance", &it.arguments),
        Command::Bench(arguments) => bench::main(&arguments),
        Command::Book => book::main(),
        Command::Dist(arguments) => dist::main(&arguments),
        Command::Fuzz(arguments) => fuzz::main(&arguments),
        Command::Install(arguments) => install::main(&arguments),
        Command::Playground(arguments) => playground::main(&arguments),
    }
}

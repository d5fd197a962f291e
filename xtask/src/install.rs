//! `cargo xtask install`: builds the playground, and installs the program with it.
//!
//! `check` tests the ways of installing with cargo alone.

mod check;

use std::io::{self, Write as _};
use std::path::PathBuf;
use std::process::{Command, ExitCode};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use anyhow::Context as _;

use crate::process::{self, LastLine};
use crate::wasm::{self, Toolchain};
use crate::{playground, system};

pub use check::{check_each_way, check_path, run_main_job};

/// How often a long step shows that it is still at work.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(20);

/// Build the playground, and install the program with it
#[derive(clap::Args, Debug)]
pub struct Arguments {
    /// Install into DIR/bin instead of cargo's own directory
    #[arg(long, value_name = "DIR")]
    root: Option<PathBuf>,
    /// Cargo profile of the program; `dist` runs faster and takes longer to build
    #[arg(long, value_name = "NAME", default_value = "release")]
    profile: String,
}

/// Builds the page and installs the program.
pub fn main(arguments: &Arguments) -> anyhow::Result<ExitCode> {
    let mut install = cargo_install(arguments)?;

    say("[1/4] Checking node and Rust's WebAssembly target");
    let toolchain = system::install_node()
        .and_then(|_| Toolchain::set_up())
        .context(
            "the playground cannot be built; \
             `cargo install --locked --path cli` installs the program without it",
        )?;

    say("[2/4] Compiling the simulator for browsers, which takes minutes");
    with_progress(|| wasm::build(toolchain))?;

    say("[3/4] Building the playground");
    with_progress(playground::build)?;

    say("[4/4] Compiling and installing the program, which takes minutes");
    let status = install.status().context("starting `cargo install`")?;
    if status.success() {
        say("Installed. Try `swarmlab playground`.");
    }
    Ok(process::exit_code(status))
}

fn cargo_install(arguments: &Arguments) -> io::Result<Command> {
    let mut cargo = process::cargo();
    cargo.args(["install", "--locked", "--path", "cli"]);
    cargo.args(["--profile", &arguments.profile]);
    if let Some(root) = &arguments.root {
        // Cargo runs at the top of the checkout, which may not be the caller's directory.
        cargo.arg("--root").arg(std::path::absolute(root)?);
    }
    Ok(cargo)
}

/// Runs a step whose programs are silent, and shows their latest line from time to time.
fn with_progress<T>(step: impl FnOnce() -> T) -> T {
    let last_line = LastLine::of_thread();

    std::thread::scope(|scope| {
        // The sender is dropped when the step ends, which stops the thread.
        let (_running, ended) = mpsc::channel::<()>();
        scope.spawn(move || {
            let mut waited = Duration::ZERO;
            while ended.recv_timeout(PROGRESS_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                waited += PROGRESS_INTERVAL;
                say(&format!("{:>9}s {:.88}", waited.as_secs(), last_line.get()));
            }
        });
        step()
    })
}

/// Prints progress where cargo does. A closed stream must not stop the installation.
fn say(line: &str) {
    let _ = writeln!(io::stderr(), "{line}");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_relative_root_begins_in_the_callers_directory() {
        let arguments = Arguments {
            root: Some("tools".into()),
            profile: "release".to_owned(),
        };
        let cargo = cargo_install(&arguments).unwrap();

        let root = std::env::current_dir().unwrap().join("tools");
        assert_eq!(cargo.get_args().last(), Some(root.as_os_str()));
    }
}

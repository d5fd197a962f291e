//! `cargo xtask install`: builds the playground, and installs the program with it.
//!
//! `check` tests the ways of installing with cargo alone.

mod check;

use std::io::{self, Write as _};
use std::path::PathBuf;
use std::process::{Command, ExitCode, Stdio};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use anyhow::Context as _;
use sysinfo::System;

use crate::wasm::{self, Toolchain};
use crate::{playground, process, system};

pub use check::{check_each_way, check_path, run_main_job};

/// How often a long step shows that it is still at work.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(30);
/// The memory that the builds for browsers and for this machine need together, with a margin.
const TWO_BUILDS_BYTES: u64 = 8 << 30;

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

    say("[1/3] Checking node and Rust's WebAssembly target");
    let toolchain = system::install_node()
        .and_then(|_| Toolchain::set_up())
        .context(
            "the playground cannot be built; \
             `cargo install --locked --path cli` installs the program without it",
        )?;

    let build_page = || wasm::build(toolchain).and_then(|_| playground::build());
    if has_room_for_two_builds() {
        say("[2/3] Compiling the playground and the simulator, which takes minutes");
        with_progress(|| beside_native_build(&arguments.profile, build_page))?;
        say("[3/3] Installing the program with its playground");
    } else {
        say("[2/3] Compiling the playground, which takes minutes");
        with_progress(build_page)?;
        say("[3/3] Compiling and installing the program, which takes minutes");
    }

    let status = install.status().context("starting `cargo install`")?;
    if status.success() {
        say("Installed. Try `swarmlab playground`.");
    }
    Ok(process::exit_code(status))
}

fn has_room_for_two_builds() -> bool {
    let mut system = System::new();
    system.refresh_memory();
    let container_bytes = system.cgroup_limits().map(|it| it.total_memory);
    let memory_bytes = system
        .available_memory()
        .min(container_bytes.unwrap_or(u64::MAX));

    let has_two_cores = std::thread::available_parallelism().is_ok_and(|it| it.get() > 1);
    has_two_cores && memory_bytes >= TWO_BUILDS_BYTES
}

/// Compiles what `cargo install` will need while the page is built, which mostly takes one core.
fn beside_native_build(
    profile: &str,
    build_page: impl FnOnce() -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    // The core alone would get other features than as a part of the program.
    let mut native = process::cargo()
        .args(["build", "--locked", "--package=swarmlab", "--lib"])
        .args(["--profile", profile])
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .context("starting `cargo build`")?;

    let built = build_page();
    if built.is_err() {
        native.kill()?;
    }
    // This build can fail on a page that is half written. `cargo install` reports any real error.
    native.wait()?;
    built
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

/// Runs a step whose programs are silent, and shows from time to time that it goes on.
fn with_progress<T>(step: impl FnOnce() -> T) -> T {
    std::thread::scope(|scope| {
        // The sender is dropped when the step ends, which stops the thread.
        let (_running, ended) = mpsc::channel::<()>();
        scope.spawn(move || {
            let mut waited = Duration::ZERO;
            while ended.recv_timeout(PROGRESS_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                waited += PROGRESS_INTERVAL;
                say(&format!(
                    "      still compiling, after {}s",
                    waited.as_secs()
                ));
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

    /// Asks cargo, since an override of the profile can reset what the manifest seems to say.
    #[test]
    fn the_installed_and_the_released_program_are_stripped() {
        for profile in ["release", "dist"] {
            let output = process::cargo()
                .env("RUSTC_BOOTSTRAP", "1")
                .args(["build", "-Zunstable-options", "--unit-graph", "--locked"])
                .args(["--package=swarmlab", "--bin=swarmlab", "--profile", profile])
                .output()
                .unwrap();
            let graph: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();

            let root = usize::try_from(graph["roots"][0].as_u64().unwrap()).unwrap();
            let strip = graph["units"][root]["profile"]["strip"].to_string();
            assert!(strip.contains("symbols"), "{profile}: {strip}");
        }
    }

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

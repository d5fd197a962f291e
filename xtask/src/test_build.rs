//! The one build of the core that all test stages share.
//!
//! Compiling the core takes minutes, and cargo does it again for each set of features. So tests,
//! installs and the wheel ask for the same features. All but `--quick` also optimise the core: that
//! saves more time than it takes.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::PathBuf;
use std::process::{Command, ExitCode};

use anyhow::Context as _;
use serde_json::Value;

use crate::process;

/// The packages that have no tests which use the core.
const EXCLUDED: [&str; 4] = [
    "swarmlab-benches",
    "swarmlab-python",
    "swarmlab-wasm",
    "xtask",
];

/// Turns on the features that the tests use, in a build of the program or the wheel alone.
pub(crate) const FEATURES: &str = "--features=swarmlab/as-tested";

/// The libraries in which the tests spend their time.
const OPTIMISED_CRATES: [&str; 2] = ["swarmlab_core", "swarmlab_conformance"];

/// Set where cargo calls this program in place of rustc.
const AS_WRAPPER: &str = "SWARMLAB_XTASK_WRAPS_RUSTC";

/// How the test stages compile the core. The default is as `cargo test` does.
#[derive(Debug, Default)]
pub struct TestBuild {
    /// This program, if the core is optimised.
    wrapper: Option<PathBuf>,
}

impl TestBuild {
    /// A build that takes longer the first time, and runs the tests several times as fast.
    pub(crate) fn optimised() -> anyhow::Result<Self> {
        let wrapper = Some(std::env::current_exe()?);
        Ok(Self { wrapper })
    }

    /// Makes cargo, or a program that calls it, use this build.
    pub(crate) fn configure(&self, mut command: Command) -> Command {
        if let Some(wrapper) = &self.wrapper {
            command.env("RUSTC_WORKSPACE_WRAPPER", wrapper);
            command.env(AS_WRAPPER, "1");
        }
        command
    }

    /// A command of cargo for the packages with tests.
    pub(crate) fn cargo(&self, subcommand: &[&str]) -> Command {
        let mut cargo = self.configure(process::cargo());
        cargo
            .args(subcommand)
            .args(["--workspace", "--all-features", "--locked"]);
        cargo.args(EXCLUDED.map(|it| format!("--exclude={it}")));
        cargo
    }

    /// Builds a program of the project, and returns its path.
    pub(crate) fn program(&self, name: &str) -> anyhow::Result<PathBuf> {
        // Selecting a test, here the smallest, turns on the features of dev-dependencies.
        process::run(&mut self.cargo(&["build", "--test", "docs", "--bin", name]))?;
        Ok(process::executable("debug", name))
    }
}

/// Runs a program of the project with the core of `--quick`, and returns its exit code.
pub fn forward(name: &str, arguments: &[String]) -> anyhow::Result<ExitCode> {
    let program = TestBuild::default().program(name)?;

    // Paths in the arguments are relative to the caller's directory.
    let status = Command::new(&program)
        .args(arguments)
        .status()
        .with_context(|| format!("starting {}", program.display()))?;
    Ok(process::exit_code(status))
}

/// Returns the names of the programs in the `tests` folders of the packages that
/// [`TestBuild::cargo`] selects.
pub(crate) fn test_programs() -> anyhow::Result<BTreeSet<String>> {
    let arguments = ["metadata", "--format-version=1", "--no-deps", "--quiet"];
    let metadata: Value = serde_json::from_str(&process::run(process::cargo().args(arguments))?)?;

    let packages = metadata["packages"].as_array().into_iter().flatten();
    Ok(packages
        .filter(|package| !EXCLUDED.iter().any(|name| package["name"] == *name))
        .filter_map(|package| package["targets"].as_array())
        .flatten()
        .filter(|target| target["kind"][0] == "test")
        .filter_map(|target| target["name"].as_str())
        .map(str::to_owned)
        .collect())
}

/// Runs rustc, if cargo has called this program to do so.
///
/// A profile would optimise the unit tests of the core as well, which compile all of it a second
/// time and run for seconds.
pub fn wrap_rustc() -> Option<anyhow::Result<ExitCode>> {
    std::env::var_os(AS_WRAPPER)?;

    let arguments: Vec<OsString> = std::env::args_os().skip(1).collect();
    let (rustc, arguments) = arguments.split_first()?;
    let status = Command::new(rustc)
        .args(arguments)
        .args(optimisations(arguments))
        .status();
    Some(status.map(process::exit_code).map_err(Into::into))
}

/// The flags to add to those of a call of rustc.
fn optimisations(arguments: &[OsString]) -> Vec<&'static str> {
    let is_listed = arguments
        .windows(2)
        .any(|pair| pair[0] == "--crate-name" && OPTIMISED_CRATES.iter().any(|it| pair[1] == *it));
    if !is_listed || arguments.iter().any(|it| it == "--test") {
        return Vec::new();
    }

    // With a unit for each module, an edit recompiles little. With fewer units, rustc merges
    // modules by size, and a small edit changes most. A build that is made once has a
    // single unit, because LLVM inlines only within a unit.
    let is_incremental = arguments
        .iter()
        .any(|it| it.to_string_lossy().starts_with("incremental="));
    let codegen_units = if is_incremental {
        "-Ccodegen-units=4096"
    } else {
        "-Ccodegen-units=1"
    };

    vec![
        // Lower levels call the unoptimised copies of generic functions that the dependencies have.
        "-Copt-level=2",
        codegen_units,
        "-Clto=off",
        // Keep the core's assertions and overflow checks. `-Cdebug-assertions` would also check
        // each pointer in the standard library, which only unsafe code can get wrong.
        "-Coverflow-checks",
        "--cfg=debug_assertions",
        "--allow=explicit_builtin_cfgs_in_flags",
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_test_programs_of_each_package_are_found() {
        let programs = test_programs().unwrap();
        for name in ["conformance", "program", "properties", "simulation"] {
            assert!(programs.contains(name), "{programs:?}");
        }
        assert!(!programs.contains("manual"), "{programs:?}");
    }

    fn flags_for(line: &str) -> Vec<&'static str> {
        let arguments: Vec<OsString> = line.split(' ').map(Into::into).collect();
        optimisations(&arguments)
    }

    #[test]
    fn only_an_incremental_build_has_a_unit_for_each_module() {
        let once = flags_for("--crate-name swarmlab_core");
        assert!(once.contains(&"-Ccodegen-units=1"));

        let incremental = flags_for("--crate-name swarmlab_core -C incremental=target/debug");
        assert!(incremental.contains(&"-Ccodegen-units=4096"));
    }

    #[test]
    fn only_the_core_and_the_comparison_are_optimised() {
        let is_optimised = |line: &str| !flags_for(line).is_empty();
        assert!(is_optimised("--crate-name swarmlab_core --crate-type lib"));
        assert!(is_optimised("--crate-name swarmlab_conformance"));
        assert!(!is_optimised("--crate-name swarmlab_core --test"));
        assert!(!is_optimised(
            "--crate-name swarmlab --extern swarmlab_core"
        ));
    }
}

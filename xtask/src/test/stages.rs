//! The stages in the order in which they start: those that fail fast come first, then the long
//! ones.
//!
//! The program embeds the page, so no stage compiles or runs it while the page is being built. The
//! Rust tests need no page, and come before it. Browser tests keep two processors busy, and slow
//! down beside other work, so the long stages that need only one run side by side before them.
//! `install` and `dist` replace the program in `target/debug`, so they come after the stages that
//! run it.

use std::process::Command;

use super::{Extent, Shared};
use crate::{clients, dist, install, playground, process, python, system, test_build, tidy, wasm};

#[derive(Debug)]
pub(super) struct Stage {
    pub(super) name: &'static str,
    pub(super) about: &'static str,
    /// The stages that end before this one starts, if they run at all.
    pub(super) after: &'static [&'static str],
    /// The prefixes of the paths that cannot affect the stage. Any other file can, also one in a
    /// new folder.
    pub(super) ignores: &'static [&'static [&'static str]],
    /// Runs the stage and returns a note for its line.
    pub(super) run: fn(&Shared) -> anyhow::Result<String>,
}

const MANUAL: &[&str] = &["docs/", "README.md", "CHANGELOG.md", "CONTRIBUTING.md"];
const PAGE: &[&str] = &["wasm/playground/"];
const PYTHON: &[&str] = &["python/docker_swarmlab/", "python/src/", "python/tests/"];
const PROGRAM: &[&str] = &["cli/src/", "cli/tests/"];
const PROGRAM_TESTS: &[&str] = &["cli/tests/"];
const CORE_TESTS: &[&str] = &["core/tests/"];

pub(super) const STAGES: &[Stage] = &[
    Stage {
        name: "setup",
        about: "installs what is missing: the wasm32 target, rustfmt, clippy, git, dash, node, \
                Chromium, Python",
        after: &[],
        ignores: &[],
        run: set_up,
    },
    Stage {
        name: "tidy",
        about: "rules about the text of the sources",
        after: &["setup"],
        ignores: &[],
        run: |_| tidy::check().map(|count| format!("{count} files")),
    },
    Stage {
        name: "fmt",
        about: "rustfmt has nothing to change",
        after: &["setup"],
        ignores: &[],
        run: check_format,
    },
    Stage {
        name: "build",
        about: "the core and the program compile",
        after: &["fmt"],
        ignores: &[CORE_TESTS, PROGRAM_TESTS],
        run: |shared| shared.build.program("swarmlab").map(|_| String::new()),
    },
    Stage {
        name: "generate",
        about: "the generated files are current",
        after: &["fmt", "build"],
        ignores: &[CORE_TESTS, PROGRAM_TESTS],
        run: check_generated,
    },
    Stage {
        name: "clippy",
        about: "no lint has anything to say",
        after: &["fmt"],
        ignores: &[MANUAL, PAGE],
        run: clippy,
    },
    Stage {
        name: "build-tests",
        about: "the tests and the laws compile",
        after: &["generate"],
        ignores: &[PAGE, PYTHON],
        run: build_tests,
    },
    Stage {
        name: "test",
        about: "the tests of all crates, except the laws",
        after: &["generate", "build-tests"],
        ignores: &[PAGE, PYTHON],
        run: tests,
    },
    Stage {
        name: "wasm",
        about: "the core for browsers builds, and lets in neither clock nor entropy",
        after: &["clippy"],
        ignores: &[MANUAL, PAGE, PYTHON, PROGRAM, CORE_TESTS],
        run: build_wasm,
    },
    Stage {
        name: "laws",
        about: "the property tests of the core",
        after: &["test"],
        ignores: &[PAGE, PYTHON, PROGRAM],
        run: laws,
    },
    Stage {
        name: "page",
        about: "the page for browsers builds, and is small",
        after: &["wasm", "clippy", "test"],
        ignores: &[MANUAL, PYTHON, PROGRAM, CORE_TESTS],
        run: build_page,
    },
    Stage {
        name: "python",
        about: "the wheel builds, installs, and passes its lints and tests",
        after: &["page"],
        ignores: &[CORE_TESTS, PROGRAM_TESTS],
        run: |shared| python::check(&shared.build, shared.extent.environment(), &shared.seed),
    },
    Stage {
        name: "page-tests",
        about: "the page passes its lints and its unit tests",
        after: &["page"],
        ignores: &[PYTHON, PROGRAM, CORE_TESTS],
        run: check_page_sources,
    },
    Stage {
        name: "clients",
        about: "the docker client, docker-py, bollard and dockerode work against serve",
        after: &["page", "laws"],
        ignores: &[PAGE, PYTHON, CORE_TESTS, PROGRAM_TESTS],
        run: |shared| clients::check(&shared.build, &shared.law_variables()),
    },
    Stage {
        name: "conformance",
        about: "everything is compared with what the real SwarmKit did, and nothing disagrees",
        after: &["page"],
        ignores: &[PAGE, PYTHON, PROGRAM, CORE_TESTS],
        run: compare_with_swarmkit,
    },
    Stage {
        name: "stacks",
        about: "random stack files print what the real docker client prints",
        after: &["page", "laws"],
        ignores: &[MANUAL, PAGE, PYTHON, CORE_TESTS, PROGRAM_TESTS],
        run: |shared| clients::compare_stack_files(&shared.build, &shared.seed),
    },
    Stage {
        name: "doctest",
        about: "the examples in the documentation",
        after: &["page", "laws"],
        ignores: &[PAGE, PYTHON, PROGRAM, CORE_TESTS],
        run: doc_tests,
    },
    Stage {
        name: "fingerprint",
        about: "every scenario does the same natively and in WebAssembly",
        after: &["page", "laws"],
        ignores: &[MANUAL, PAGE, PYTHON, PROGRAM, CORE_TESTS],
        run: compare_fingerprints,
    },
    Stage {
        name: "playground",
        about: "the page works in a browser",
        after: &["page", "laws", "page-tests", "conformance"],
        ignores: &[PYTHON, PROGRAM_TESTS, CORE_TESTS],
        run: check_playground,
    },
    Stage {
        name: "install",
        about: "installing from source gives a program that runs",
        after: &["test", "laws", "clients", "stacks", "playground"],
        ignores: &[PYTHON, CORE_TESTS, PROGRAM_TESTS],
        run: check_installs,
    },
    Stage {
        name: "dist",
        about: "each release file can be installed and used; the release recipes are linted",
        after: &["install", "fingerprint"],
        ignores: &[PYTHON, CORE_TESTS, PROGRAM_TESTS],
        run: |shared| dist::check(&shared.build),
    },
];

/// The stages of `--quick`.
pub(super) const QUICK: [&str; 3] = ["tidy", "fmt", "test"];
/// The stages that `--update` lets rewrite what they otherwise compare.
pub(super) const UPDATING: [&str; 5] = ["fmt", "generate", "test", "laws", "conformance"];
/// The test program with the laws, which take most of the time of the Rust tests.
const LAWS: &str = "properties";

fn set_up(shared: &Shared) -> anyhow::Result<String> {
    let toolchain = shared.toolchain()?;
    // The minimal profile of rustup, which CI runners have, lacks these.
    for (command, component) in [("fmt", "rustfmt"), ("clippy", "clippy")] {
        if process::version(process::cargo().arg(command))?.is_none() {
            process::run(process::program("rustup").args(["component", "add", component]))?;
        }
    }

    system::install(&[system::GIT, system::DASH, system::NODE, system::PYTHON])?;
    system::install_chromium()?;
    let node = system::install_node()?;
    Ok(format!(
        "wasm32 by the {toolchain:?} toolchain, node {node}"
    ))
}

fn check_format(shared: &Shared) -> anyhow::Result<String> {
    let mut cargo = process::cargo();
    cargo.args(["fmt", "--all"]);
    if !shared.updates {
        cargo.arg("--check");
    }
    process::run(&mut cargo)
}

fn clippy(_: &Shared) -> anyhow::Result<String> {
    let mut cargo = process::cargo();
    // Cargo locks its build directory, so the tests would have to wait in the usual one.
    cargo.env("CARGO_TARGET_DIR", process::target_dir().join("clippy"));
    cargo.args(["clippy", "--workspace", "--all-targets", "--all-features"]);
    cargo.args(["--locked", "--", "--deny", "warnings"]);
    process::run(&mut cargo).map(|_| String::new())
}

/// Returns the command of cargo that runs tests: that of cargo-nextest if it is installed.
fn runner(shared: &Shared) -> anyhow::Result<&'static [&'static str]> {
    let has_nextest = process::version(process::cargo().arg("nextest"))?.is_some();
    // nextest has a process for each test, and several of them cannot rewrite the expected texts of
    // one file.
    if has_nextest && !shared.updates {
        Ok(&[
            "nextest",
            "run",
            "--status-level=pass",
            "--hide-progress-bar",
        ])
    } else {
        Ok(&["test", "--quiet"])
    }
}

/// Compiles the tests ahead of their stages, so that those report only the time of running.
fn build_tests(shared: &Shared) -> anyhow::Result<String> {
    let mut cargo = shared.build.cargo(&["test", "--no-run", "--tests"]);
    process::run(&mut cargo).map(|_| String::new())
}

fn tests(shared: &Shared) -> anyhow::Result<String> {
    let runner = runner(shared)?;

    // By itself, xtask needs only the libraries that it was just built with.
    let mut xtask = process::cargo();
    xtask.args(runner).args(["--package=xtask", "--locked"]);
    let xtask_output = run_tests(shared, xtask.args(["--lib", "--tests"]))?;

    let mut workspace = shared.build.cargo(runner);
    if matches!(shared.extent, Extent::Quick) {
        workspace.args(["--lib", "--test=simulation", "--test=docs"]);
    } else {
        let programs = test_build::test_programs()?
            .into_iter()
            .filter(|name| name != LAWS);
        workspace.args(["--lib", "--bins"]);
        workspace.args(programs.map(|name| format!("--test={name}")));
    }
    let workspace_output = run_tests(shared, &mut workspace)?;

    Ok(passed(&format!("{xtask_output}\n{workspace_output}")))
}

fn laws(shared: &Shared) -> anyhow::Result<String> {
    let mut cargo = shared.build.cargo(runner(shared)?);
    Ok(passed(&run_tests(shared, cargo.args(["--test", LAWS]))?))
}

fn run_tests(shared: &Shared, cargo: &mut Command) -> anyhow::Result<String> {
    cargo.envs(shared.law_variables());
    if shared.updates {
        cargo.envs([("UPDATE_EXPECT", "1"), ("TRYCMD", "overwrite")]);
    }

    cargo.arg("--no-fail-fast");
    // This test takes minutes, and the stage `conformance` makes the same comparison.
    cargo.args(["--", "--skip", "the_counts_and_the_page_are_current"]);
    process::run(cargo)
}

/// The number of tests that passed, from the output of cargo or nextest.
fn passed(printed: &str) -> String {
    let mut count = 0;
    for line in printed.lines().filter(|line| line.contains(" passed")) {
        let before = line.split(" passed").next().unwrap_or_default();
        let word = before.rsplit(' ').next().unwrap_or_default();
        count += word.parse().unwrap_or(0);
    }
    format!("{count} tests")
}

fn doc_tests(shared: &Shared) -> anyhow::Result<String> {
    let printed = process::run(&mut shared.build.cargo(&["test", "--doc", "--quiet"]))?;
    Ok(passed(&printed))
}

fn check_installs(shared: &Shared) -> anyhow::Result<String> {
    match shared.extent {
        Extent::Quick | Extent::Usual => install::check_path(&shared.build),
        Extent::Thorough => install::check_each_way(&shared.build),
    }
}

fn build_wasm(shared: &Shared) -> anyhow::Result<String> {
    Ok(shared.package()?.to_string())
}

fn compare_fingerprints(shared: &Shared) -> anyhow::Result<String> {
    system::install_node()?;
    shared.package()?;
    let count = wasm::compare(&shared.build)?;
    Ok(format!("{count} texts"))
}

fn compare_with_swarmkit(shared: &Shared) -> anyhow::Result<String> {
    let mut conformance = process::program(shared.build.program("swarmlab-conformance")?);
    let page_flag = if shared.updates { "--write" } else { "--check" };
    let printed = process::run(conformance.args(["--strict", page_flag]))?;

    let total_row = printed.lines().find(|line| line.starts_with("| all "));
    let cells: Vec<&str> = total_row
        .unwrap_or_default()
        .split('|')
        .map(str::trim)
        .collect();
    Ok(match cells[..] {
        [_, _, agree, known, ..] => format!("{agree} agree, {known} known differences"),
        _ => String::new(),
    })
}

fn build_page(shared: &Shared) -> anyhow::Result<String> {
    let kib = shared.page_bytes()?.div_ceil(1024);
    Ok(format!("{kib} KiB before the first picture"))
}

fn check_page_sources(shared: &Shared) -> anyhow::Result<String> {
    shared.page_bytes()?;
    playground::check_sources(&shared.law_variables())?;
    Ok(String::new())
}

fn check_playground(shared: &Shared) -> anyhow::Result<String> {
    shared.page_bytes()?;
    // Some browser tests compare the page with the program.
    let program = shared.build.program("swarmlab")?;
    let program = program.to_string_lossy();

    let mut variables = shared.law_variables();
    variables.push(("SWARMLAB", &program));
    playground::check_in_browser(&variables)
}

fn check_generated(shared: &Shared) -> anyhow::Result<String> {
    let mut generate = process::program(shared.build.program("swarmlab-generate")?);
    if !shared.updates {
        generate.arg("--check");
    }
    process::run(&mut generate)?;
    Ok(String::new())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tests_are_counted_in_both_forms() {
        let nextest = "     Summary [   1.2s] 321 tests run: 321 passed, 0 skipped";
        assert_eq!(passed(nextest), "321 tests");
        let cargo = "test result: ok. 3 passed; 0 failed\ntest result: ok. 4 passed; 0 failed";
        assert_eq!(passed(cargo), "7 tests");
    }

    #[test]
    fn stages_have_names_of_their_own() {
        let mut names: Vec<&str> = STAGES.iter().map(|stage| stage.name).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), STAGES.len());
    }
}

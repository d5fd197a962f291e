//! The tests in `xtask/clients/`: real clients against `swarmlab serve`, and stack files against
//! the real docker.

use std::path::Path;
use std::process::Command;

use anyhow::Context as _;

use crate::test_build::TestBuild;
use crate::{process, system};

/// The docker client whose output the simulator reproduces.
const DOCKER_VERSION: &str = "28.2.2";

/// Installs the client libraries, and lints and runs their tests. `variables` give the property
/// tests their seed and extent. Returns a note with the number of tests.
pub fn check(build: &TestBuild, variables: &[(&str, &str)]) -> anyhow::Result<String> {
    system::install(&[system::PYTHON, system::NODE, system::SHELLCHECK])?;

    let program = process::executable("debug", "swarmlab");
    let work = process::target_dir().join("clients");
    let promtool = system::promtool(&work.join("prometheus"))?;
    let venv = work.join("venv");
    let interpreter = venv.join("bin/python");
    let run_module = |line: &str| {
        let mut python = command(&interpreter, &format!("-m {line}"));
        python.envs(variables.iter().copied());
        process::run(python.env("SWARMLAB", &program).env("PROMTOOL", &promtool))
    };

    // The docker client waits five seconds after each change of a service; the builds use that
    // time.
    let main_output = std::thread::scope(|scope| {
        let builds = scope.spawn(|| build_libraries(&work));

        if !venv.join("bin/pip").exists() {
            process::run(command("python3", "-m venv").arg(&venv))?;
        }
        run_module("pip install --no-compile -r requirements.txt")?;
        let tests = scope.spawn(move || {
            // This builds the executable at `program`.
            build.program("swarmlab")?;
            run_module("pytest --ignore test_libraries.py")
        });

        lint(&interpreter, run_module)?;

        builds.join().ok().context("the builds panicked")??;
        tests.join().ok().context("the tests panicked")?
    })?;

    // These tests run what `build_libraries` has built.
    let libraries_output = run_module("pytest test_libraries.py")?;
    Ok(summarize_pytest(&format!(
        "{main_output}\n{libraries_output}"
    )))
}

/// Lints the tests through `run_module`, and the recorder of random runs, which has no Python
/// environment of its own.
fn lint(
    interpreter: &Path,
    run_module: impl Fn(&str) -> anyhow::Result<String>,
) -> anyhow::Result<()> {
    for linter in ["ruff format --check", "ruff check", "mypy"] {
        run_module(linter)?;
        let arguments = format!("-m {linter}");
        process::run(&mut command_in(
            "../conformance/lab",
            interpreter,
            &arguments,
        ))?;
    }
    Ok(())
}

/// Adds up the tests that passed in the output of one or more runs of pytest.
fn summarize_pytest(printed: &str) -> String {
    let passed_count: u32 = printed
        .lines()
        .filter_map(|line| line.split_once(" passed"))
        .filter_map(|(count, _)| count.parse::<u32>().ok())
        .sum();
    let note = if printed.contains("SKIPPED") {
        "; left out those that need docker and curl"
    } else {
        ""
    };
    format!("{passed_count} tests{note}")
}

fn build_libraries(work: &Path) -> anyhow::Result<()> {
    for line in ["fmt --check", "build --locked --quiet"] {
        let mut cargo = command_in("bollard", process::cargo().get_program(), line);
        process::run(cargo.env("CARGO_TARGET_DIR", work))?;
    }

    for line in [
        "ci --ignore-scripts --omit=optional --no-audit",
        "run build",
    ] {
        process::run(&mut command_in("dockerode", "npm", line))?;
    }
    Ok(())
}

/// Compares random stack files with the real docker client, if it is installed.
pub fn compare_stack_files(build: &TestBuild, seed: &str) -> anyhow::Result<String> {
    let version = process::version(&mut process::program("docker"))?;
    let version = version.unwrap_or_else(|| "none".to_owned());
    if !version.contains(&format!(" {DOCKER_VERSION},")) {
        return Ok(format!(
            "left out: needs the docker client {DOCKER_VERSION}, found {version}"
        ));
    }

    system::install(&[system::PYTHON])?;
    let mut stacks = command("python3", "-m stacks --seed");
    process::run(stacks.arg(seed).arg(build.program("swarmlab")?))
}

/// A program that runs in `xtask/clients/`.
fn command(program: impl AsRef<Path>, arguments: &str) -> Command {
    command_in("", program, arguments)
}

/// A program that runs in a directory relative to `xtask/clients/`.
fn command_in(directory: &str, program: impl AsRef<Path>, arguments: &str) -> Command {
    let mut command = Command::new(program.as_ref());
    command
        .args(arguments.split(' '))
        .current_dir(process::root().join("xtask/clients").join(directory));
    command.env_remove("SWARMLAB_SEED");
    command
}

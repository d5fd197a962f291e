//! Builds the wheel of the Python package, installs it, and lints and tests it.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Context as _;

use crate::test_build::{FEATURES, TestBuild};
use crate::{install, process, system};

/// Runs the stage. `extent` is the variable that shortens the tests, and `seed` that of the laws.
pub fn check(
    build: &TestBuild,
    extent: Option<(&str, &str)>,
    seed: &str,
) -> anyhow::Result<String> {
    system::install(&[system::PYTHON])?;
    let venv = process::target_dir().join("python/venv");
    if !venv.join("bin/pip").exists() {
        process::run(process::program("python3").args(["-m", "venv"]).arg(&venv))?;
    }
    let requirements = "pip install --no-compile -r requirements-dev.txt";
    process::run(&mut tool(&venv, requirements))?;

    let wheel_directory = tempfile::tempdir()?;
    std::thread::scope(|scope| {
        let lints = scope.spawn(|| lint(&venv));
        build_wheel(build, &venv, wheel_directory.path())?;
        lints.join().ok().context("the lints panicked")?
    })?;

    let wheel = find_wheel(wheel_directory.path())?;
    process::run(tool(&venv, "pip install --no-index --force-reinstall").arg(wheel))?;
    install::run_main_job(&venv.join("bin/swarmlab"))?;

    // In CI, Hypothesis takes the seed only for tests with `derandomize=False`.
    let pytest = "pytest --quiet --hypothesis-seed";
    let printed = process::run(tool(&venv, pytest).arg(seed).envs(extent))?;
    let summary = printed.lines().rfind(|line| line.contains(" passed"));
    Ok(summary.unwrap_or_default().to_owned())
}

fn lint(venv: &Path) -> anyhow::Result<()> {
    for line in ["ruff format --check", "ruff check", "mypy"] {
        process::run(&mut tool(venv, line))?;
    }
    Ok(())
}

fn build_wheel(build: &TestBuild, venv: &Path, out: &Path) -> anyhow::Result<()> {
    let line = "maturin build --profile dev --locked --compression-method stored --out";
    let mut maturin = build.configure(tool(venv, line));
    process::run(maturin.arg(out).arg(FEATURES))?;
    Ok(())
}

fn find_wheel(directory: &Path) -> anyhow::Result<PathBuf> {
    let entry = directory
        .read_dir()?
        .next()
        .context("maturin wrote no wheel")?;
    Ok(entry?.path())
}

/// A command line of a program in the virtual environment, run in the directory of the package.
fn tool(venv: &Path, line: &str) -> Command {
    let mut words = line.split(' ');
    let mut command = Command::new(venv.join("bin").join(words.next().unwrap_or_default()));
    command
        .args(words)
        .current_dir(process::root().join("python"));
    // Import the installed wheel, not the sources in the current directory.
    command
        .env("PYTHONSAFEPATH", "1")
        .env_remove("SWARMLAB_SEED");
    command
}

//! Builds the wheel of the Python package, installs it, and lints and tests it.

use std::path::Path;
use std::process::Command;

use anyhow::Context as _;

use crate::test_build::{FEATURES, TestBuild};
use crate::{install, process, system};

/// Runs the stage. `extent` is the variable that shortens the tests.
pub fn check(build: &TestBuild, extent: Option<(&str, &str)>) -> anyhow::Result<String> {
    system::install(&[system::PYTHON])?;
    let work = process::target_dir().join("python");
    let venv = work.join("venv");
    if !venv.join("bin/pip").exists() {
        process::run(process::program("python3").args(["-m", "venv"]).arg(&venv))?;
    }
    let tool = |line: &str| tool(&venv, line);
    process::run(&mut tool(
        "pip install --no-compile -r requirements-dev.txt",
    ))?;
    let outside = tempfile::tempdir()?;
    std::thread::scope(|scope| {
        let mut lines = ["ruff format --check", "ruff check", "mypy"].into_iter();
        let lints =
            scope.spawn(move || lines.try_for_each(|line| process::run(&mut tool(line)).map(drop)));
        let mut maturin = build.configure(tool(
            "maturin build --profile dev --locked --compression-method stored --out",
        ));
        process::run(maturin.arg(outside.path()).arg(FEATURES))?;
        lints.join().ok().context("the lints panicked")?
    })?;
    let wheel = outside
        .path()
        .read_dir()?
        .next()
        .context("maturin wrote no wheel")??
        .path();
    process::run(tool("pip install --no-index --force-reinstall").arg(wheel))?;
    install::run_main_job(&venv.join("bin/swarmlab"))?;
    let printed = process::run(tool("pytest --quiet").envs(extent))?;
    let sum = printed.lines().rfind(|line| line.contains(" passed"));
    Ok(sum.unwrap_or_default().to_owned())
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

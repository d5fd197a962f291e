//! `cargo xtask test`: all set-up and checks, in stages.
//!
//! Each stage shows its progress, and then prints one line with its time. The first failure stops the run and shows the output
//! of its stage.

mod progress;
mod stages;

use std::cell::OnceCell;
use std::io::{self, Write as _};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use crate::wasm::{self, Toolchain};

use stages::{QUICK, STAGES, Stage};

/// Set up everything that the tests need, and run all of them
#[derive(clap::Args, Debug)]
pub struct Arguments {
    /// Run only these stages
    #[arg(long, value_name = "STAGE", value_delimiter = ',', value_parser = stage)]
    only: Vec<&'static Stage>,
    /// Run only the rules for the sources and the fast Rust tests
    #[arg(long, conflicts_with = "only")]
    quick: bool,
    /// List the stages
    #[arg(long)]
    list: bool,
}

fn stage(name: &str) -> Result<&'static Stage, String> {
    let found = STAGES.iter().find(|stage| stage.name == name);
    found.ok_or_else(|| "there is no such stage; `cargo xtask test --list` names them".to_owned())
}

/// Results that several stages need; created by the first one.
#[derive(Debug, Default)]
struct Shared {
    runs_all_stages: bool,
    is_quick: bool,
    toolchain: OnceCell<Toolchain>,
    package: OnceCell<wasm::Package>,
}

impl Shared {
    fn toolchain(&self) -> anyhow::Result<Toolchain> {
        or_try_init(&self.toolchain, Toolchain::set_up).copied()
    }

    fn package(&self) -> anyhow::Result<&wasm::Package> {
        or_try_init(&self.package, || wasm::build(self.toolchain()?))
    }
}

fn or_try_init<T>(
    cell: &OnceCell<T>,
    make: impl FnOnce() -> anyhow::Result<T>,
) -> anyhow::Result<&T> {
    if cell.get().is_none() {
        let _ = cell.set(make()?);
    }
    Ok(cell.get().expect("it has just been set"))
}

/// Runs the stages.
pub fn main(arguments: &Arguments) -> anyhow::Result<ExitCode> {
    let mut out = io::stdout().lock();
    if arguments.list {
        for stage in STAGES {
            writeln!(out, "{:<12} {}", stage.name, stage.about)?;
        }
        return Ok(ExitCode::SUCCESS);
    }
    let stages: Vec<&Stage> = if arguments.quick {
        STAGES
            .iter()
            .filter(|it| QUICK.contains(&it.name))
            .collect()
    } else if arguments.only.is_empty() {
        STAGES.iter().collect()
    } else {
        arguments.only.clone()
    };
    let shared = Shared {
        runs_all_stages: stages.len() == STAGES.len(),
        is_quick: arguments.quick,
        ..Shared::default()
    };
    let start = Instant::now();
    let mut test_counts = Vec::new();
    for (index, stage) in stages.iter().enumerate() {
        let stage_start = Instant::now();
        let result = progress::during(stage.name, || (stage.run)(&shared));
        write!(out, "{:<12} ", stage.name)?;
        let time = seconds(stage_start.elapsed());
        match result {
            Ok(note) => {
                writeln!(out, "ok {time:>8}  {note}")?;
                test_counts.extend(note.strip_suffix(" tests").map(str::to_owned));
            }
            Err(error) => {
                writeln!(out, "FAILED {time:>4}\n\n{error:#}\n")?;
                let (name, count) = (stage.name, stages.len());
                writeln!(out, "{name} failed; {index} of {count} stages passed")?;
                writeln!(out, "again: cargo xtask test --only {name}")?;
                return Ok(ExitCode::FAILURE);
            }
        }
    }
    let (count, time) = (stages.len(), seconds(start.elapsed()));
    writeln!(out, "\nall {count} stages passed in {time}")?;
    // A stage only passes if all of its tests do.
    let tests: u32 = test_counts
        .iter()
        .filter_map(|count| count.parse::<u32>().ok())
        .sum();
    if tests > 0 {
        writeln!(out, "{tests} passed, 0 failed")?;
    }
    Ok(ExitCode::SUCCESS)
}

fn seconds(time: Duration) -> String {
    format!("{:.1} s", time.as_secs_f64())
}

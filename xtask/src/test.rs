//! `cargo xtask test`: all set-up and checks, in stages.
//!
//! Several stages run at a time, because most of them keep only one processor busy. Each shows its
//! progress, and then prints one line with its time. A failure shows the output of its stage at
//! once, and no further stage starts.

mod changes;
mod progress;
mod schedule;
mod stages;

use std::hash::{BuildHasher as _, RandomState};
use std::io::{self, Write as _};
use std::process::ExitCode;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use crate::test_build::TestBuild;
use crate::wasm::{self, Toolchain};
use crate::{playground, process};

use changes::SourceHashes;
use progress::StageProgress;
use stages::{QUICK, STAGES, Stage, UPDATING};

/// Set up everything that the tests need, and run all of them
#[derive(clap::Args, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub struct Arguments {
    /// Run only these stages
    #[arg(long, value_name = "STAGE", value_delimiter = ',', value_parser = stage)]
    only: Vec<&'static Stage>,
    /// Run only the rules for the sources and the fast Rust tests
    #[arg(long, conflicts_with = "only")]
    quick: bool,
    /// Run only the stages that can be affected by the changes since they last passed
    #[arg(long, conflicts_with_all = ["only", "quick", "thorough"])]
    changed: bool,
    /// Rewrite the formatting, the generated files, the expected texts and the examples in the
    /// manual
    #[arg(long, conflicts_with = "changed")]
    update: bool,
    /// Also run what takes long: all cases of the property tests, and each way of installing
    #[arg(long, conflicts_with = "quick")]
    thorough: bool,
    /// List the stages
    #[arg(long)]
    list: bool,
}

impl Arguments {
    fn wants(&self, stage: &Stage, sources: Option<&SourceHashes>) -> bool {
        if !self.only.is_empty() {
            self.only.iter().any(|it| it.name == stage.name)
        } else if self.quick {
            QUICK.contains(&stage.name)
        } else if self.update {
            UPDATING.contains(&stage.name)
        } else {
            !self.changed || !sources.is_some_and(|it| it.has_passed(stage))
        }
    }
}

fn stage(name: &str) -> Result<&'static Stage, String> {
    let found = STAGES.iter().find(|stage| stage.name == name);
    found.ok_or_else(|| "there is no such stage; `cargo xtask test --list` names them".to_owned())
}

/// The environment variable with proptest's seed.
const SEED_VARIABLE: &str = "PROPTEST_RNG_SEED";

/// How much is tested.
#[derive(Clone, Copy, Debug, Default)]
enum Extent {
    Quick,
    #[default]
    Usual,
    Thorough,
}

impl Extent {
    /// The seed of the property tests, unless one is given. Usually it is fixed, so that the result
    /// only depends on the code. A thorough run tries new cases.
    fn seed(self) -> u64 {
        match self {
            Self::Quick | Self::Usual => 1,
            Self::Thorough => RandomState::new().hash_one(()),
        }
    }

    /// What tells the tests about it. Without it, they are thorough.
    const fn environment(self) -> Option<(&'static str, &'static str)> {
        match self {
            Self::Quick | Self::Usual => Some(("SWARMLAB_SHORT_TESTS", "1")),
            Self::Thorough => None,
        }
    }
}

/// Results that several stages need; created by the first one.
#[derive(Debug, Default)]
struct Shared {
    extent: Extent,
    /// The seed of the property tests.
    seed: String,
    /// Whether the stages rewrite the files that they otherwise compare.
    updates: bool,
    build: TestBuild,
    toolchain: Mutex<Option<Toolchain>>,
    package: Mutex<Option<wasm::Package>>,
    page_bytes: Mutex<Option<u64>>,
}

impl Shared {
    fn toolchain(&self) -> anyhow::Result<Toolchain> {
        once(&self.toolchain, Toolchain::set_up)
    }

    fn package(&self) -> anyhow::Result<wasm::Package> {
        once(&self.package, || wasm::build(self.toolchain()?))
    }

    /// Builds the page, and returns the size of what it loads before the first picture.
    fn page_bytes(&self) -> anyhow::Result<u64> {
        once(&self.page_bytes, || {
            playground::build_small(&self.package()?)
        })
    }
}

fn once<T: Clone>(
    cell: &Mutex<Option<T>>,
    make: impl FnOnce() -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let mut cell = cell.lock().unwrap_or_else(PoisonError::into_inner);
    let value = cell.take().map_or_else(make, Ok)?;
    Ok(cell.insert(value).clone())
}

/// Runs the stages.
pub fn main(arguments: &Arguments) -> anyhow::Result<ExitCode> {
    let mut out = io::stdout();
    if arguments.list {
        for stage in STAGES {
            writeln!(out, "{:<12} {}", stage.name, stage.about)?;
        }
        return Ok(ExitCode::SUCCESS);
    }
    // Without git, which the first stage may yet install, no result is recorded.
    let sources = match SourceHashes::of_checkout() {
        Err(error) if arguments.changed => return Err(error),
        sources => sources.ok(),
    };
    let (stages, left_out): (Vec<&Stage>, Vec<&Stage>) =
        (STAGES.iter()).partition(|it| arguments.wants(it, sources.as_ref()));
    if arguments.changed && !left_out.is_empty() {
        let names: Vec<&str> = left_out.iter().map(|it| it.name).collect();
        let names = names.join(", ");
        writeln!(out, "left out, because no change affects them: {names}")?;
    }
    if stages.is_empty() {
        writeln!(out, "nothing has changed since all stages passed")?;
        return Ok(ExitCode::SUCCESS);
    }
    // A quick run leaves out tests, and an update passes whatever the files were.
    let sources = sources.filter(|_| !arguments.quick && !arguments.update);
    let extent = match (arguments.quick, arguments.thorough) {
        (true, _) => Extent::Quick,
        (_, true) => Extent::Thorough,
        _ => Extent::Usual,
    };
    let seed = std::env::var(SEED_VARIABLE).unwrap_or_else(|_| extent.seed().to_string());
    if arguments.thorough {
        writeln!(out, "random cases: {SEED_VARIABLE}={seed}")?;
    }
    let shared = Shared {
        extent,
        seed,
        updates: arguments.update,
        build: if arguments.quick {
            TestBuild::default()
        } else {
            TestBuild::optimised()?
        },
        ..Shared::default()
    };
    let (start, progress) = (Instant::now(), StageProgress::default());
    let results = schedule::run(&stages, |stage| {
        let start = Instant::now();
        let result = progress.during(stage.name, || (stage.run)(&shared));
        if let Some(Err(error)) = sources.as_ref().map(|it| it.record(stage, result.is_ok())) {
            progress.print(&format!(
                "the result of {} is not recorded: {error}",
                stage.name
            ));
        }
        let (name, time) = (stage.name, seconds(start.elapsed()));
        // Each stage has a thread of its own.
        let cpu_time = seconds(process::cpu_time());
        progress.print(&match &result {
            Ok(note) => format!("{name:<12} ok {time:>8}, CPU {cpu_time:>8}  {note}"),
            Err(error) => format!("{name:<12} FAILED {time:>4}\n\n{error:#}\n"),
        });
        result.ok()
    });
    let failed = results.iter().filter(|(_, note)| note.is_none());
    let failed: Vec<&str> = failed.map(|(stage, _)| stage.name).collect();
    let count = stages.len();
    if !failed.is_empty() {
        let (names, passed) = (failed.join(" and "), results.len() - failed.len());
        writeln!(out, "{names} failed; {passed} of {count} stages passed")?;
        let again = match extent {
            Extent::Quick => "--quick".to_owned(),
            Extent::Usual => format!("--only {}", failed.join(",")),
            Extent::Thorough => format!("--thorough --only {}", failed.join(",")),
        };
        writeln!(out, "again: cargo xtask test {again}")?;
        return Ok(ExitCode::FAILURE);
    }
    let time = seconds(start.elapsed());
    writeln!(out, "\nall {count} stages passed in {time}")?;
    // A stage only passes if all of its tests do.
    let notes = results.iter().filter_map(|(_, note)| note.as_deref());
    let counts = notes.filter_map(|it| it.strip_suffix(" tests")?.parse::<u32>().ok());
    let tests: u32 = counts.sum();
    if tests > 0 {
        writeln!(out, "{tests} passed, 0 failed")?;
    }
    Ok(ExitCode::SUCCESS)
}

fn seconds(time: Duration) -> String {
    format!("{:.1} s", time.as_secs_f64())
}

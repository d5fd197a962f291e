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
use schedule::StageResult;
use stages::{QUICK, STAGES, Stage, UPDATING};

/// Set up everything that the tests need, and run all of them
#[derive(clap::Args, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub struct Arguments {
    /// Run only these stages
    #[arg(long, value_name = "STAGE", value_delimiter = ',', value_parser = parse_stage)]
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
        } else if self.changed {
            !sources.is_some_and(|it| it.has_passed(stage))
        } else {
            true
        }
    }

    fn extent(&self) -> Extent {
        if self.quick {
            Extent::Quick
        } else if self.thorough {
            Extent::Thorough
        } else {
            Extent::Usual
        }
    }
}

fn parse_stage(name: &str) -> Result<&'static Stage, String> {
    let stage = STAGES.iter().find(|stage| stage.name == name);
    stage.ok_or_else(|| "there is no such stage; `cargo xtask test --list` names them".to_owned())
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

    /// The environment variable that shortens the tests, with its value. Tests are thorough by
    /// default.
    const fn environment(self) -> Option<(&'static str, &'static str)> {
        match self {
            Self::Quick | Self::Usual => Some(("SWARMLAB_SHORT_TESTS", "1")),
            Self::Thorough => None,
        }
    }
}

/// The settings of a run, and results that several stages need. The first stage that asks for a
/// result creates it.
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
    fn new(arguments: &Arguments) -> anyhow::Result<Self> {
        let extent = arguments.extent();
        let build = if arguments.quick {
            TestBuild::default()
        } else {
            TestBuild::optimised()?
        };
        Ok(Self {
            extent,
            seed: std::env::var(SEED_VARIABLE).unwrap_or_else(|_| extent.seed().to_string()),
            updates: arguments.update,
            build,
            ..Self::default()
        })
    }

    /// The environment that gives the laws their seed and their number of cases.
    fn law_variables(&self) -> Vec<(&str, &str)> {
        let mut variables = vec![(SEED_VARIABLE, self.seed.as_str())];
        variables.extend(self.extent.environment());
        variables
    }

    fn toolchain(&self) -> anyhow::Result<Toolchain> {
        get_or_try_init(&self.toolchain, Toolchain::set_up)
    }

    fn package(&self) -> anyhow::Result<wasm::Package> {
        get_or_try_init(&self.package, || wasm::build(self.toolchain()?))
    }

    /// Builds the page, and returns the size of what it loads before the first picture.
    fn page_bytes(&self) -> anyhow::Result<u64> {
        get_or_try_init(&self.page_bytes, || {
            playground::build_small(&self.package()?)
        })
    }
}

fn get_or_try_init<T: Clone>(
    cell: &Mutex<Option<T>>,
    make: impl FnOnce() -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let mut cell = cell.lock().unwrap_or_else(PoisonError::into_inner);
    let value = match cell.take() {
        Some(value) => value,
        None => make()?,
    };
    Ok(cell.insert(value).clone())
}

/// Lists the stages, or runs the selected ones. Their results are recorded with the hashes of the
/// sources, for a later `--changed`.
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
    let stages = select_stages(arguments, sources.as_ref())?;
    if stages.is_empty() {
        writeln!(out, "nothing has changed since all stages passed")?;
        return Ok(ExitCode::SUCCESS);
    }

    // A quick run leaves out tests, and an update passes whatever the files were, so neither is
    // recorded.
    let sources_to_record = if arguments.quick || arguments.update {
        None
    } else {
        sources
    };
    let shared = Shared::new(arguments)?;
    if arguments.thorough {
        writeln!(out, "random cases: {SEED_VARIABLE}={}", shared.seed)?;
    }

    run_stages(&stages, &shared, sources_to_record.as_ref())
}

/// Runs stages and prints a summary. Their results are recorded if there are `sources`.
fn run_stages(
    stages: &[&'static Stage],
    shared: &Shared,
    sources: Option<&SourceHashes>,
) -> anyhow::Result<ExitCode> {
    let start = Instant::now();
    let progress = StageProgress::default();
    let results = schedule::run(stages, |stage| run_stage(stage, shared, sources, &progress));

    if results.iter().any(StageResult::has_failed) {
        print_failure(&results, stages.len(), shared.extent)?;
        return Ok(ExitCode::FAILURE);
    }
    print_success(&results, stages.len(), start.elapsed())?;
    Ok(ExitCode::SUCCESS)
}

/// Returns the stages to run, and prints those that `--changed` leaves out.
fn select_stages(
    arguments: &Arguments,
    sources: Option<&SourceHashes>,
) -> io::Result<Vec<&'static Stage>> {
    let (stages, left_out): (Vec<&Stage>, Vec<&Stage>) = STAGES
        .iter()
        .partition(|stage| arguments.wants(stage, sources));

    if arguments.changed && !left_out.is_empty() {
        let names: Vec<&str> = left_out.iter().map(|stage| stage.name).collect();
        let names = names.join(", ");
        writeln!(
            io::stdout(),
            "left out, because no change affects them: {names}"
        )?;
    }
    Ok(stages)
}

/// Runs a stage, and records and prints its result. Returns its note if it passes.
fn run_stage(
    stage: &Stage,
    shared: &Shared,
    sources: Option<&SourceHashes>,
    progress: &StageProgress,
) -> Option<String> {
    let name = stage.name;
    let start = Instant::now();
    let result = progress.during(name, || (stage.run)(shared));

    if let Some(sources) = sources
        && let Err(error) = sources.record(stage, result.is_ok())
    {
        progress.print(&format!("the result of {name} is not recorded: {error}"));
    }

    let time = seconds(start.elapsed());
    // Each stage has a thread of its own, so the thread's CPU time is the stage's.
    let cpu_time = seconds(process::cpu_time());
    progress.print(&match &result {
        Ok(note) => format!("{name:<12} ok {time:>8}, CPU {cpu_time:>8}  {note}"),
        Err(error) => format!("{name:<12} FAILED {time:>4}\n\n{error:#}\n"),
    });
    result.ok()
}

/// Names the stages that failed, and the command that repeats them.
fn print_failure(
    results: &[StageResult<String>],
    stage_count: usize,
    extent: Extent,
) -> io::Result<()> {
    let mut out = io::stdout();
    let failed: Vec<&str> = results
        .iter()
        .filter(|result| result.has_failed())
        .map(|result| result.name)
        .collect();
    let names = failed.join(" and ");
    let passed_count = results.len() - failed.len();
    writeln!(
        out,
        "{names} failed; {passed_count} of {stage_count} stages passed"
    )?;

    let flags = match extent {
        Extent::Quick => "--quick".to_owned(),
        Extent::Usual => format!("--only {}", failed.join(",")),
        Extent::Thorough => format!("--thorough --only {}", failed.join(",")),
    };
    writeln!(out, "again: cargo xtask test {flags}")
}

fn print_success(
    results: &[StageResult<String>],
    stage_count: usize,
    time: Duration,
) -> io::Result<()> {
    let mut out = io::stdout();
    let time = seconds(time);
    writeln!(out, "\nall {stage_count} stages passed in {time}")?;

    // A stage only passes if all of its tests do.
    let test_count: u32 = results
        .iter()
        .filter_map(|result| result.note.as_deref())
        .filter_map(|note| note.strip_suffix(" tests")?.parse::<u32>().ok())
        .sum();
    if test_count > 0 {
        writeln!(out, "{test_count} passed, 0 failed")?;
    }
    Ok(())
}

fn seconds(time: Duration) -> String {
    format!("{:.1} s", time.as_secs_f64())
}

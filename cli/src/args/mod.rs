//! Command-line arguments: definitions only, shared by the program, its completions and man pages.
//! Each command has a file of its own.

mod check;
mod compare;
mod completions;
mod diagnostic;
mod engine;
mod example;
mod explain;
mod gate;
mod import;
mod inputs;
mod lesson;
mod lint;
mod listen;
mod maintain;
mod man;
mod merge;
mod outputs;
mod overview;
mod plan;
mod playground;
mod run;
mod schema;
mod sections;
mod serve;
mod shell;
mod size;
mod sweep;

use std::path::PathBuf;

use clap::{Args, CommandFactory as _, Parser, Subcommand, ValueEnum};
use swarmlab_core::internal::engine::{Image, Serving};
use swarmlab_core::internal::scenario::{NODE_COUNT_MAX, ParsedScenario, Setting};
use swarmlab_core::internal::time::{SimTime, parse_duration};
use swarmlab_core::internal::units::{Bytes, Duration};
use swarmlab_core::simulation::Budget;
use swarmlab_core::values;

pub(crate) use check::{Check, CheckFormat};
pub(crate) use compare::Compare;
pub(crate) use completions::Completions;
pub(crate) use diagnostic::Diagnostic;
pub(crate) use engine::Engine;
pub(crate) use example::Example;
pub(crate) use explain::Explain;
pub(crate) use gate::Gate;
pub(crate) use import::Import;
pub(crate) use inputs::{Detail, DockerVersion, GeneratedClusterArgs, Inputs, StackOptions};
pub(crate) use lesson::{Learn, Lesson, LessonCommand, LessonTest, Mark, MarkFormat};
pub(crate) use lint::Lint;
pub(crate) use listen::{Listen, canonical_host};
pub(crate) use maintain::Maintain;
pub(crate) use man::Man;
pub(crate) use merge::{Merge, Parts};
pub(crate) use plan::Plan;
pub(crate) use playground::Playground;
pub(crate) use run::{Format, Live, Picture, Run, RunOutputMode, Show};
pub(crate) use schema::{Schema, SchemaOf};
use sections::GENERAL;
pub(crate) use serve::Serve;
pub(crate) use shell::Shell;
pub(crate) use size::Size;
pub(crate) use sweep::{Sweep, SweepFormat};

/// Simulate a Docker Swarm cluster and see what a change or a failure does to it
#[derive(Debug, Parser)]
#[command(version, about = ABOUT, after_help = START, after_long_help = MORE)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    pub(crate) command: Command,
    /// When to use colours
    #[arg(long, global = true, value_enum, default_value_t = Color::Auto, value_name = "WHEN", display_order = 900, help_heading = GENERAL)]
    pub(crate) color: Color,
    /// Let scenarios and stack files read this file or folder, too
    #[arg(long, global = true, value_name = "PATH", display_order = 900, help_heading = GENERAL)]
    pub(crate) allow_read: Vec<PathBuf>,
    /// Show and save passwords and the values of variables
    #[arg(long, global = true, display_order = 900, help_heading = GENERAL)]
    pub(crate) show_values: bool,
}

/// The program as clap parses and describes it.
pub(crate) fn program() -> clap::Command {
    overview::grouped(sections::arranged(Arguments::command()))
}

const ABOUT: &str = "Simulate a Docker Swarm cluster and see what a change or a failure does to it";

const START: &str = "\
To start, run `swarmlab shell`, or `swarmlab run FILE` with a scenario. `swarmlab example` lists
example scenarios.";

const MORE: &str = "\
Examples:
  swarmlab shell                          type docker commands at a simulated swarm
  swarmlab example first-cluster          print an example scenario
  swarmlab run --if 'crash worker1'       ask what happens if a node dies
  swarmlab run scenario.yaml              run a scenario
  swarmlab explain scenario.yaml web.3    explain why a task is on its node, or pending

Exit codes:
  0  success
  1  an expectation or a command failed
  2  invalid arguments or an unreadable file";

/// When to use colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Color {
    /// On terminals, unless NO_COLOR is set; CLICOLOR_FORCE forces colours.
    Auto,
    /// Always.
    Always,
    /// Never.
    Never,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Run a scenario and print what happens, or compare its variants
    #[command(after_long_help = run::HELP)]
    Run(Run),
    /// Type docker commands at a simulated swarm
    #[command(after_long_help = shell::HELP)]
    Shell(Shell),
    /// Serve a simulated swarm to the real docker client
    #[command(after_long_help = serve::HELP)]
    Serve(Serve),
    /// Serve the browser playground and its lessons
    #[command(after_long_help = playground::HELP)]
    Playground(Playground),
    /// Explain the placement of a task, a service or a node
    #[command(after_long_help = explain::HELP)]
    Explain(Explain),
    /// Inject failures, or try operations in a row, and report what breaks
    #[command(after_long_help = check::HELP)]
    Check(Check),
    /// Run a scenario with many parameter values and tabulate the results
    #[command(after_long_help = sweep::HELP)]
    Sweep(Sweep),
    /// Merge the shards of a sweep or a check
    #[command(after_long_help = merge::HELP)]
    Merge(Merge),
    /// Show where two runs diverge, and why
    #[command(after_long_help = compare::HELP)]
    Compare(Compare),
    /// Find mistakes in stack files, and print tested fixes
    #[command(after_long_help = lint::HELP)]
    Lint(Lint),
    /// Preview what docker stack deploy would change in a cluster
    #[command(after_long_help = plan::HELP)]
    Plan(Plan),
    /// Rehearse rebooting every node, one after the other
    #[command(after_long_help = maintain::HELP)]
    Maintain(Maintain),
    /// Find the smallest cluster for stacks, with room for a failure
    #[command(after_long_help = size::HELP)]
    Size(Size),
    /// Create a scenario from a real cluster, or from its docker inspect output
    #[command(after_long_help = import::HELP)]
    Import(Import),
    /// Learn Docker Swarm in lessons that the simulator checks
    #[command(after_long_help = lesson::LEARN)]
    Learn(Learn),
    /// Test your own lessons
    Lesson(Lesson),
    /// Mark the lessons that learners hand in
    #[command(after_long_help = lesson::MARK)]
    Mark(Mark),
    /// Print an example scenario, or write the samples of the manual
    #[command(after_long_help = example::HELP)]
    Example(Example),
    /// Explain a diagnostic code such as E0013, or a kind of finding
    Diagnostic(Diagnostic),
    /// Print a JSON Schema
    #[command(after_long_help = schema::HELP)]
    Schema(Schema),
    /// Print shell completions
    #[command(after_long_help = completions::HELP)]
    Completions(Completions),
    /// Print a man page
    #[command(after_long_help = man::HELP)]
    Man(Man),
}

impl Command {
    /// The engine that the command can ask.
    pub(crate) const fn engine_mut(&mut self) -> Option<&mut Engine> {
        match self {
            Self::Check(it) => Some(&mut it.inputs.engine),
            Self::Explain(it) => Some(&mut it.inputs.engine),
            Self::Import(it) => Some(&mut it.engine),
            Self::Maintain(it) => Some(&mut it.inputs.engine),
            Self::Plan(it) => Some(&mut it.inputs.engine),
            Self::Run(it) => Some(&mut it.inputs.engine),
            Self::Sweep(it) => Some(&mut it.inputs.engine),
            Self::Size(it) => Some(&mut it.inputs.engine),
            _ => None,
        }
    }
}

/// Which swarm an interactive command starts with.
#[derive(Debug, Args)]
pub(crate) struct Swarm {
    /// Scenario, stack files or folders of them; default: one manager and two workers
    #[arg(value_name = "FILE")]
    pub(crate) files: Vec<PathBuf>,
    #[command(flatten)]
    pub(crate) stacks: StackOptions,
    /// Random seed
    #[arg(long, value_name = "N", env = "SWARMLAB_SEED")]
    pub(crate) seed: Option<u64>,
    #[command(flatten)]
    pub(crate) limits: Limits,
}

/// Options that override keys of a scenario.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct Overrides {
    #[command(flatten)]
    pub(crate) docker: DockerVersion,
    /// Override the scenario's random seed
    #[arg(long, value_name = "N", env = "SWARMLAB_SEED")]
    pub(crate) seed: Option<u64>,
    /// How to decide where SwarmKit chooses at random
    #[arg(long, value_enum, value_name = "RULE")]
    pub(crate) ties: Option<Ties>,
    /// Override the end of the run, such as 90s
    #[arg(long, value_name = "TIME", value_parser = moment)]
    pub(crate) until: Option<SimTime>,
    /// Make a change, or override a variable or a key: workers=4, web.replicas=3
    #[arg(long, value_name = "NAME=VALUE")]
    pub(crate) set: Vec<Setting>,
}

impl From<DockerVersion> for Overrides {
    fn from(docker: DockerVersion) -> Self {
        Self {
            docker,
            ..Self::default()
        }
    }
}

impl Overrides {
    /// Returns `--engine` as a setting, followed by those of `--set`.
    pub(crate) fn changes(&self) -> Vec<Setting> {
        let engine = self.docker.engine.map(Setting::for_engine);
        engine.into_iter().chain(self.set.clone()).collect()
    }
}

/// How much a run may use.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct Limits {
    /// Multiply the limits on the work and memory of a run
    #[arg(long, value_name = "FACTOR", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..))]
    budget: u32,
}

impl Limits {
    /// The budget of a run.
    pub(crate) fn budget(self) -> Budget {
        Budget::RUN.times(self.budget).raised_by("--budget")
    }
}

/// How to decide where SwarmKit chooses at random.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Ties {
    /// By name: predictable.
    ByName,
    /// By seed, with equal odds for every order.
    Seeded,
    /// By seed, with the odds of a real swarm, which has a favourite node.
    Realistic,
}

impl Ties {
    pub(crate) const fn rule(self) -> values::Ties {
        match self {
            Self::ByName => values::Ties::ByName,
            Self::Seeded => values::Ties::Seeded,
            Self::Realistic => values::Ties::Realistic,
        }
    }

    /// Returns the value of `--ties` that selects a rule.
    pub(crate) fn of(rule: values::Ties) -> Option<Self> {
        Self::value_variants()
            .iter()
            .copied()
            .find(|it| it.rule() == rule)
    }
}

/// What is known of images that a scenario does not describe.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct Images {
    /// Size of images that the scenario does not describe, such as 300MB; default: pulls take no
    /// time
    #[arg(long, value_name = "SIZE")]
    pub(crate) image_size: Option<Bytes>,
    /// Time from the start of their containers until they serve requests; default: 0s
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) start_time: Option<u64>,
}

impl Images {
    /// Describes these images in a scenario.
    pub(crate) fn set_as_defaults_of(&self, scenario: &mut ParsedScenario) {
        if self.image_size.is_some() || self.start_time.is_some() {
            let image = Image {
                size: self.image_size,
                serving: Serving {
                    warm_up: self.start_time.map(Duration),
                    ..Serving::default()
                },
                ..Image::default()
            };
            scenario.images.insert("*".to_owned(), image);
        }
    }
}

/// How a result is written.
#[derive(Clone, Debug, Args)]
pub(crate) struct Reports {
    /// Output format
    #[arg(long, value_enum, default_value_t = ReportFormat::Text)]
    pub(crate) format: ReportFormat,
    /// Also write the result to a file: .html, .md, .xml (JUnit), .json or .txt
    #[arg(long, value_name = "FILE", value_parser = report_file)]
    pub(crate) report: Vec<ReportFile>,
}

/// A file that gets the result in the format of its name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ReportFile {
    pub(crate) path: PathBuf,
    pub(crate) format: ReportFormat,
}

fn report_file(text: &str) -> Result<ReportFile, String> {
    let path = PathBuf::from(text);
    let extension = path.extension().and_then(|extension| extension.to_str());
    let format = match extension.map(str::to_ascii_lowercase).as_deref() {
        Some("html" | "htm") => ReportFormat::Html,
        Some("md") => ReportFormat::Markdown,
        Some("xml") => ReportFormat::Junit,
        Some("json") => ReportFormat::Json,
        Some("txt") => ReportFormat::Text,
        _ => {
            return Err(
                "expected a file that ends with .html, .md, .xml, .json or .txt".to_owned(),
            );
        }
    };
    Ok(ReportFile { path, format })
}

/// Output formats of results that are passed on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ReportFormat {
    /// Text for people.
    Text,
    /// One JSON object.
    Json,
    /// Markdown, for a comment on a pull request.
    Markdown,
    /// One HTML page without anything to load.
    Html,
    /// A test report, for CI servers.
    Junit,
    /// Annotations of GitHub Actions.
    Github,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ExplainFormat {
    /// Text and tables.
    Text,
    /// One JSON object.
    Json,
}

fn moment(text: &str) -> Result<SimTime, String> {
    parse_duration(text)
        .map(SimTime)
        .map_err(|_| "expected a duration such as 90s, 1m30s or 200ms".to_owned())
}

fn duration(text: &str) -> Result<u64, String> {
    moment(text).map(SimTime::as_nanos)
}

fn nodes(text: &str) -> Result<(u32, u32), String> {
    let (managers, workers) = text.split_once('+').unwrap_or((text, "0"));
    let (Ok(managers), Ok(workers)) = (managers.trim().parse(), workers.trim().parse()) else {
        return Err("expected managers and workers, such as 1+3".to_owned());
    };

    if u32::saturating_add(managers, workers) > NODE_COUNT_MAX {
        return Err(format!("the cluster has more than {NODE_COUNT_MAX} nodes"));
    }
    Ok((managers, workers))
}

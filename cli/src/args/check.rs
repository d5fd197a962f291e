//! Arguments of `swarmlab check`.

use std::path::PathBuf;

use clap::builder::{ArgPredicate, PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::{Args, ValueEnum};
use swarmlab_core::internal::check::Kind;

use super::sections::OUTPUT;
use super::{Overrides, Parts, ReportFile, ReportFormat, duration, report_file};

pub(super) const HELP: &str = "\
Injects failures, one at a time, whenever something happens in the scenario. Each run must still meet the \
scenario's `always` and `end` expectations. Every service must also keep a serving task and recover, updates must \
finish, and no more requests may fail than without the failure. Slow links, lost disks, `mute` and `stall` are never \
injected.

With --depth, it tries operations in a row instead, the shortest sequences first; --faults adds failures to them.

Both direct their runs through each placement and race with the earliest and latest timings, or through a sample of \
them if that exceeds --runs. Both also play ordinary runs with random seeds and moments. The verdict says what was \
tried. --ties, the key `ties` and --seeds fix the draws instead, and get no random runs. Both test their remedies.

Examples:
  swarmlab check docker-compose.yml
      what becomes of each service, on a generated cluster; a folder gives all its stacks
  swarmlab check --kind crash --lasting 10m scenario.yaml
      nodes that stay down for 10 minutes
  swarmlab check --depth 2 --faults 1 scenario.yaml
      two operations in a row, and a node that dies during an update or a drain
  swarmlab check --only-expected --keep broken scenario.yaml
      for CI; replay the failing cases with `swarmlab run broken/*.yaml`
  swarmlab check --from-docker --accepted accepted.yml --fail-on high
      for a weekly job; `--write-accepted REASON` adds today's findings to the file

Exit codes:
  0  nothing broke in any run
  1  at least one failure breaks something, or it is not decided
  2  invalid arguments or an unreadable file";

const SEARCH: &str = "What to try";

#[derive(Debug, Args)]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub(crate) struct Check {
    #[command(flatten)]
    pub(crate) inputs: super::Inputs,
    #[command(flatten)]
    pub(crate) generated_cluster: super::GeneratedClusterArgs,
    #[command(flatten)]
    pub(crate) overrides: Overrides,
    #[command(flatten)]
    pub(crate) limits: super::Limits,
    /// Search sequences of up to N operations: maintenance, outage, update, rollback, scaling, a
    /// new node
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u8).range(1..=8))]
    #[arg(conflicts_with = "moments", help_heading = SEARCH)]
    pub(crate) depth: Option<u8>,
    /// Maximum number of failures in a run: at once, or a pair in a row. 0 tries only the
    /// placements, and is the default with --depth
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u8).range(..=3))]
    #[arg(default_value_if("depth", ArgPredicate::IsPresent, "0"), help_heading = SEARCH)]
    pub(crate) faults: u8,
    /// Kinds of failures to inject; default: crash, zone, partition, kill-engine, freeze, kill, and
    /// without --depth reboot and update
    #[arg(long, value_name = "KIND", value_delimiter = ',', value_parser = fault_kind(), help_heading = SEARCH)]
    pub(crate) kind: Vec<Kind>,
    /// How long each failure lasts; default: 1m, or 2m more than the longest `tolerate`
    #[arg(long, value_name = "TIME", value_parser = duration, help_heading = SEARCH)]
    pub(crate) lasting: Option<u64>,
    /// Maximum number of points in time to inject each failure at. Default: 16
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..), help_heading = SEARCH)]
    pub(crate) moments: Option<u16>,
    /// Repeat everything with N random seeds, instead of searching the choices
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=100_000_000), help_heading = SEARCH)]
    pub(crate) seeds: u32,
    /// Number of runs to spend, random ones included. Default: 1000 to 2000, or about 5000 with
    /// --depth; up to 20 times as many if that covers every placement
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000_000), help_heading = SEARCH)]
    pub(crate) runs: Option<u32>,
    /// Number of random runs in all, on top of --runs. Default: 20 for each failure and operation,
    /// as far as --runs allows
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(..=100_000_000), help_heading = SEARCH)]
    pub(crate) random_runs: Option<u32>,
    /// Check only the scenario's own expectations
    #[arg(long, help_heading = SEARCH)]
    pub(crate) only_expected: bool,
    /// Write a scenario for each broken requirement into this directory
    #[arg(long, value_name = "DIRECTORY", help_heading = OUTPUT)]
    pub(crate) keep: Option<PathBuf>,
    /// Let --keep replace files that are not scenarios
    #[arg(long, requires = "keep", help_heading = OUTPUT)]
    pub(crate) force: bool,
    /// Output format
    #[arg(long, default_value = "text", value_parser = format())]
    pub(crate) format: CheckFormat,
    /// Also write the result to a file: .html, .md, .xml (JUnit), .json or .txt
    #[arg(long, value_name = "FILE", value_parser = report_file)]
    pub(crate) report: Vec<ReportFile>,
    /// Print the tested fixes of stack files as a patch for git apply; no file is changed
    #[arg(long, conflicts_with_all = ["format", "quiet", "no_remedies", "shard"], help_heading = OUTPUT)]
    pub(crate) diff: bool,
    /// Print a shorter report, without what to do
    #[arg(long, short)]
    pub(crate) quiet: bool,
    #[command(flatten)]
    pub(crate) detail: super::Detail,
    #[command(flatten)]
    pub(crate) gate: super::Gate,
    #[command(flatten)]
    pub(crate) parts: Parts,
}

/// Output formats of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CheckFormat {
    Report(ReportFormat),
    Jsonl,
    Prometheus,
}

fn format() -> impl TypedValueParser<Value = CheckFormat> {
    let reports = ReportFormat::value_variants()
        .iter()
        .filter_map(ValueEnum::to_possible_value);
    let jsonl =
        PossibleValue::new("jsonl").help("One JSON object per run, printed as the runs finish");
    let prometheus = PossibleValue::new("prometheus")
        .help("Metrics, for the textfile collector of node-exporter");

    PossibleValuesParser::new(reports.chain([jsonl, prometheus])).map(|name| {
        match ReportFormat::from_str(&name, false) {
            Ok(format) => CheckFormat::Report(format),
            Err(_) if name == "jsonl" => CheckFormat::Jsonl,
            Err(_) => CheckFormat::Prometheus,
        }
    })
}

fn fault_kind() -> impl TypedValueParser<Value = Kind> {
    let value = |kind: Kind| {
        let words = kind.words();
        PossibleValue::new(words[0])
            .aliases(words[1..].iter().copied())
            .help(kind.help())
    };
    PossibleValuesParser::new(Kind::ALL.iter().copied().map(value))
        .map(|word| Kind::named(&word).expect("a possible value"))
}

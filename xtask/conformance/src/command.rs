//! The command line of `cargo xtask conformance`, and the page that it writes.

use std::fmt::Write as _;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use super::known::RULES;
use super::recordings::CHANCE;
use super::summary::{differing_runs, random_steps, summary};
use super::{Report, Source, native, run};

/// Compares the model with what the real SwarmKit did
#[derive(clap::Parser, Debug)]
#[command(name = "cargo xtask conformance")]
pub struct Arguments {
    /// Directory with `oracle/*.jsonl` and `recordings.jsonl` (or `.jsonl.gz`), or with a folder
    /// for each recording [default: the project's own data]
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Only the rows of this name, such as `placement-exact`, `placement` or `placement/basic`
    #[arg(long, value_name = "KIND")]
    only: Option<String>,
    /// Fail also if something cannot be compared yet
    #[arg(long)]
    strict: bool,
    /// Write docs/internals/conformance.md (with the project's own data and all rows)
    #[arg(long, conflicts_with_all = ["data", "only"])]
    write: bool,
    /// Fail if docs/internals/conformance.md is out of date
    #[arg(long, conflicts_with_all = ["data", "only", "write"])]
    check: bool,
    /// Print the recordings of a directory as lines for `recordings.jsonl`
    #[arg(long, value_name = "DIR", exclusive = true)]
    pack: Option<PathBuf>,
    /// Play the scenarios of a JSON file and print how they went, for `cargo xtask test`
    #[arg(long, value_name = "FILE", hide = true, exclusive = true)]
    play: Option<PathBuf>,
}

/// Runs the comparison and prints the table. The exit code says whether everything agrees.
/// Also writes or checks the page, if asked to. `--play` and `--pack` replace the comparison.
pub fn main(arguments: &Arguments) -> anyhow::Result<ExitCode> {
    if let Some(file) = &arguments.play {
        writeln!(std::io::stdout(), "{}", native::play(file)?)?;
        return Ok(ExitCode::SUCCESS);
    }
    if let Some(directory) = &arguments.pack {
        for recording in Source::at(directory).recordings()? {
            writeln!(std::io::stdout(), "{}", serde_json::to_string(&recording)?)?;
        }
        return Ok(ExitCode::SUCCESS);
    }

    let source = arguments.data.as_ref().map_or_else(Source::own, Source::at);
    let report = run(&source, arguments.only.as_deref())?;
    print_report(&report)?;
    if report.rows().next().is_none() {
        anyhow::bail!("there is nothing to compare: no such directory, or no such kind");
    }

    if arguments.write {
        std::fs::write(page_path(), page(&report))?;
    }
    if arguments.check && !is_page_current(&report) {
        anyhow::bail!(
            "docs/internals/conformance.md is out of date: run `cargo xtask conformance --write`"
        );
    }

    Ok(if fails(&report, arguments) {
        ExitCode::FAILURE
    } else {
        ExitCode::SUCCESS
    })
}

fn is_page_current(report: &Report) -> bool {
    std::fs::read_to_string(page_path()).is_ok_and(|kept| kept == page(report))
}

/// Whether a line disagrees that the page does not list, or, with `--strict`, cannot be compared.
fn fails(report: &Report, arguments: &Arguments) -> bool {
    // The page lists the project's runs that differ, so `--check` notices any other.
    let listed_disagreements = if arguments.data.is_none() {
        report.counts("random").disagree + report.counts(CHANCE).disagree
    } else {
        0
    };
    report.disagreements() > listed_disagreements || (arguments.strict && report.not_yet() > 0)
}

fn print_report(report: &Report) -> std::io::Result<()> {
    let mut out = std::io::stdout().lock();
    write!(out, "{}{}", report.table(), random_steps(report))?;
    for (missing, lines) in report.missing() {
        writeln!(out, "not yet, {lines} lines: {missing}")?;
    }
    for (rule, lines) in report.known() {
        writeln!(out, "known difference, {lines} lines: {rule}")?;
    }
    write!(out, "{}", report.disagreement_list())
}

/// The path of docs/internals/conformance.md.
pub fn page_path() -> PathBuf {
    let workspace = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2);
    workspace
        .unwrap_or(Path::new("."))
        .join("docs/internals/conformance.md")
}

const INTRODUCTION: &str = "\
# Conformance

<!-- Written by `cargo xtask conformance --write`. -->

`xtask/conformance/data` holds decisions of the real SwarmKit and recorded runs of real swarms, one on each line.
`cargo xtask conformance` plays each on the model, which follows Docker 28.2.2, and prints the counts by topic.
`xtask/conformance/README.md` says what is compared.
";

const RANDOM_RUNS: &str = "
## Random runs

A program chose 10 to 16 commands and failures for a swarm of four or five nodes. *Unseen* runs were not looked at while the
model was corrected. All others were, also those on Docker 29, so they do not show how well it predicts.

A step agrees if some [choices](../reference/choices.md) lead to the real result, and a run is compared
up to its first step that differs. This is how often free draws give the real result:
";

const KNOWN: &str = "
## Known differences

A line is counted only under the first rule that it needs. `xtask/conformance/src/known.rs` has each rule in full, with its limits.
The cause of the two rules about filters has not been reproduced, and the first could hide a mistake in the model's own filters.

| difference | lines | in short |
|---|---:|---|
";

/// The text of docs/internals/conformance.md.
pub fn page(report: &Report) -> String {
    let mut text = format!(
        "{INTRODUCTION}\n{}{RANDOM_RUNS}\n{}{}{KNOWN}",
        summary(report),
        random_steps(report),
        differing_runs(report)
    );

    let lines_by_rule = report.known();
    let mut unused_rules = Vec::new();
    for rule in RULES {
        match lines_by_rule.get(rule.title) {
            Some(lines) => {
                let _ = writeln!(text, "| {} | {lines} | {} |", rule.title, rule.summary());
            }
            None => unused_rules.push(rule.title),
        }
    }

    if !unused_rules.is_empty() {
        let _ = writeln!(
            text,
            "\nFurther rules in `xtask/conformance/src/known.rs` cover {}.",
            unused_rules.join("; ")
        );
    }

    for (missing, lines) in report.missing() {
        let _ = writeln!(
            text,
            "\n{lines} lines are not compared, because they need {missing}."
        );
    }
    text
}

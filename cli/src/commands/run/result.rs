//! Writes the result of one scenario as text, as JSON or as a document.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::{self, Write};

use anstyle::Style;
use serde::Serialize;
use swarmlab_core::experiment::ExperimentResult;
use swarmlab_core::internal::availability::uptime;
use swarmlab_core::internal::cause::EffectKind;
use swarmlab_core::internal::report::document::{Document, DocumentPart};
use swarmlab_core::internal::report::finding::untested;
use swarmlab_core::internal::report::json;
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::internal::report::outcome_document::{self, Story};
use swarmlab_core::internal::report::problems::Problem;
use swarmlab_core::internal::report::stalls::StallKind;
use swarmlab_core::internal::report::timeline::TimelineEntry;
use swarmlab_core::internal::report::traffic::TrafficView;
use swarmlab_core::internal::report::what_if::Cases;
use swarmlab_core::internal::shell::quoted;
use swarmlab_core::internal::view::{RaftView, picture, raft, raft_table};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{End, Simulation};

use super::experiment;
use super::timeline::{BAD, DIM, GOOD, HEADING, TROUBLE};
use crate::args::{Live, Overrides, Run, RunOutputMode, Show};
use crate::output::{self, SafeStdout};
use crate::report;
use crate::run_input::RunInput;

/// At most this many requests of a client are listed.
const REQUEST_COUNT_MAX: usize = 20;

/// The result of a run as JSON.
#[derive(Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Run"))]
pub(crate) struct Record<'r> {
    #[serde(flatten)]
    outcome: &'r Outcome,
    /// The version of this format.
    schema_version: u32,
    /// The scenario file.
    file: Cow<'r, str>,
    /// The scenario's title.
    title: Option<&'r str>,
    /// The seed of the run.
    seed: u64,
    /// The number of expectations that fail.
    failed: usize,
    /// With `--what-if`: the requests that would fail with other settings.
    #[serde(skip_serializing_if = "Option::is_none")]
    what_if: Option<&'r Cases>,
    /// With `--what-if`: all that these settings change.
    #[serde(skip_serializing_if = "Option::is_none")]
    experiment: Option<&'r ExperimentResult>,
    /// With `--show raft`: the managers at the end.
    #[serde(skip_serializing_if = "Option::is_none")]
    raft: Option<BTreeMap<u32, RaftView>>,
    /// With `--show choices`: the entries of `choices` that repeat the run, each as YAML.
    #[serde(skip_serializing_if = "Option::is_none")]
    choices: Option<Vec<String>>,
    /// With `--format jsonl`: `result`, in the last line.
    #[serde(skip_serializing_if = "Option::is_none")]
    kind: Option<&'static str>,
}

/// The result of `--what-if`.
pub(super) struct WhatIfResult {
    /// The requests that would fail with other settings.
    pub(super) cases: Cases,
    /// All that these settings change.
    pub(super) experiment: ExperimentResult,
}

/// A scenario that has been played to the end.
pub(super) struct Played<'p> {
    pub(super) source: &'p RunInput,
    pub(super) scenario: &'p ParsedScenario,
    pub(super) simulation: &'p Simulation,
    /// The outcome, which lacks the services if the run kept no records (`--quiet`).
    pub(super) outcome: Outcome,
    pub(super) what_if: Option<WhatIfResult>,
}

impl Played<'_> {
    fn seed(&self) -> u64 {
        self.simulation.swarm().kernel.settings.seed
    }

    /// The entries of `choices` that repeat the run, if they are asked for.
    fn choices(&self, arguments: &Run) -> Option<Vec<String>> {
        if !arguments.show.contains(&Show::Choices) {
            return None;
        }
        let choices = self.simulation.choices_made().iter();
        Some(choices.map(|made| made.choice.to_string()).collect())
    }

    /// Writes the problems. Expectations are skipped if the timeline has shown them already.
    fn write_problems(&self, out: &mut impl Write, is_quiet: bool) -> io::Result<()> {
        for problem in &self.outcome.problems {
            let text = match problem {
                Problem::Expectation(_) if !is_quiet => continue,
                // The reason is printed below, together with the remedy.
                Problem::Short(short) if self.is_stalled(&short.service) => {
                    short.counts().to_string()
                }
                problem => problem.to_string(),
            };
            output::write_problem(out, problem, &text)?;
        }
        Ok(())
    }

    fn is_stalled(&self, service: &str) -> bool {
        let mut stalls = self.outcome.stalls.iter();
        stalls.any(|stall| stall.subject == service)
    }

    /// Writes the result, unless it is to be a report.
    pub(super) fn write(&self, out: &mut SafeStdout, arguments: &Run) -> io::Result<()> {
        match arguments.format.output_mode() {
            RunOutputMode::Live(Live::Text) => self.write_text(out, arguments),
            RunOutputMode::Live(Live::Json) => write_json(out, &self.record(arguments)),
            RunOutputMode::Live(Live::Jsonl) => {
                let mut record = self.record(arguments);
                record.kind = Some("result");
                write_json(out, &record)
            }
            RunOutputMode::Report(_) => Ok(()),
        }
    }

    /// Writes the report to the files of `--report`, and to standard output if `--format` asks for
    /// one.
    pub(super) fn write_reports(
        &self,
        out: &mut SafeStdout,
        timeline: &[TimelineEntry],
        arguments: &Run,
    ) -> io::Result<()> {
        let document = self.document(timeline, arguments);
        let record = self.record(arguments);
        report::write_files(&document, &record, &arguments.report)?;
        if let RunOutputMode::Report(format) = arguments.format.output_mode() {
            report::print(out, &document, &record, format)?;
        }
        Ok(())
    }

    fn document(&self, timeline: &[TimelineEntry], arguments: &Run) -> Document {
        let story = Story {
            scenario: self.scenario,
            file: &self.source.path.to_string_lossy(),
            lines: timeline,
            picture: picture::svg(self.simulation, self.scenario),
        };
        let mut document = outcome_document::document(&self.outcome, story, arguments.strict);

        // The answer to `--what-if` comes first.
        if let Some(WhatIfResult { experiment, .. }) = &self.what_if {
            let heading = experiment.question.clone().map(DocumentPart::Heading);
            document
                .parts
                .splice(..0, heading.into_iter().chain(experiment.parts()));
        }
        document
    }

    /// Writes what follows the timeline.
    fn write_text(&self, out: &mut SafeStdout, arguments: &Run) -> io::Result<()> {
        if !arguments.quiet {
            writeln!(out)?;
        }
        self.write_shown_details(out, arguments)?;

        self.write_problems(out, arguments.quiet)?;
        self.write_findings(out, arguments.quiet)?;
        self.write_stalls(out)?;
        for client in &self.outcome.traffic {
            write_traffic(out, client, arguments.quiet)?;
        }
        if let Some(what_if) = &self.what_if {
            writeln!(out)?;
            experiment::print_text(out, &what_if.experiment, arguments)?;
            writeln!(out)?;
        }

        self.write_verdict(out)?;
        self.write_footer(out, arguments)
    }

    /// Writes what `--show` asks for.
    fn write_shown_details(&self, out: &mut impl Write, arguments: &Run) -> io::Result<()> {
        if arguments.show.contains(&Show::Raft) {
            writeln!(out, "{}", raft_table(&self.simulation.swarm().kernel))?;
        }
        if arguments.show.contains(&Show::Availability) {
            writeln!(out, "{}", uptime::chart(&self.outcome.verdict.uptime))?;
        }
        if let Some(choices) = self.choices(arguments) {
            let empty_list = if choices.is_empty() { " []" } else { "" };
            writeln!(out, "choices:{empty_list}")?;
            for choice in choices {
                writeln!(out, "- {choice}")?;
            }
            writeln!(out)?;
        }
        Ok(())
    }

    /// Writes what has gone wrong with the swarm, and why. A quiet run leaves out the loss of only
    /// some replicas.
    fn write_findings(&self, out: &mut impl Write, is_quiet: bool) -> io::Result<()> {
        for finding in self.outcome.incidents() {
            writeln!(out, "{TROUBLE}! {}{TROUBLE:#}", finding.text)?;
            for line in &finding.cause_lines() {
                writeln!(out, "    {line}")?;
            }
            if let Some(remedy) = finding.fitting_remedy() {
                writeln!(out, "    {DIM}{}{DIM:#}", untested(remedy))?;
            }
        }

        for chain in self.outcome.other_causes() {
            if is_quiet && chain.effect == EffectKind::Shortfall {
                continue;
            }
            writeln!(out, "{TROUBLE}! {}{TROUBLE:#}", chain.message)?;
            for line in &chain.part_lines() {
                writeln!(out, "    {line}")?;
            }
        }

        for service in self.outcome.totals() {
            if !is_quiet || service.outages.len() > 1 {
                writeln!(out, "{TROUBLE}! {service}{TROUBLE:#}")?;
            }
        }
        Ok(())
    }

    fn write_stalls(&self, out: &mut impl Write) -> io::Result<()> {
        for stall in &self.outcome.stalls {
            writeln!(out, "{TROUBLE}! {stall}{TROUBLE:#}")?;
            // How to stop a command is no advice about the swarm.
            let way_out = match stall.kind {
                StallKind::Line => format!("→ {}", stall.way_out),
                _ => untested(&stall.way_out),
            };
            writeln!(out, "    {DIM}{way_out}{DIM:#}")?;
        }
        Ok(())
    }

    /// Writes what the verdict leaves open or depends on, and whether the expectations hold.
    fn write_verdict(&self, out: &mut impl Write) -> io::Result<()> {
        let verdict = &self.outcome.verdict;
        for what in &verdict.cut_short {
            writeln!(out, "{TROUBLE}! not known: {what}{TROUBLE:#}")?;
        }
        for what in &verdict.unfollowed {
            writeln!(out, "{TROUBLE}! {what}{TROUBLE:#}")?;
        }
        for bug in &verdict.deciding_bugs {
            writeln!(out, "{TROUBLE}! Docker bug {bug}{TROUBLE:#}")?;
            writeln!(out, "    {DIM}→ {}{DIM:#}", bug.remedy)?;
        }
        output::write_races(out, &verdict.races)?;
        output::write_assumptions(out, &verdict.assumed)?;

        let count = self.outcome.expectations.len();
        let failed = self.outcome.failed().count();
        if failed > 0 {
            writeln!(out, "{BAD}✗ {failed} of {count} expectations fail{BAD:#}")?;
        } else if count > 0 && !verdict.passes {
            writeln!(
                out,
                "{BAD}✗ {count} of {count} expectations hold, but the run has failed{BAD:#}"
            )?;
        } else if count > 0 {
            writeln!(out, "{GOOD}✓ {count} of {count} expectations hold{GOOD:#}")?;
            if self.simulation.has_met_tie() {
                writeln!(
                    out,
                    "  {DIM}This run played one order of the ties between nodes. The command `check` \
                     tries others.{DIM:#}"
                )?;
            }
        }
        Ok(())
    }

    /// Writes why the run has ended, its fingerprint, and the command that repeats it.
    fn write_footer(&self, out: &mut impl Write, arguments: &Run) -> io::Result<()> {
        let now = self.outcome.ended_at_ns;
        let why = match self.outcome.end {
            End::Until => "as asked",
            End::Quiet => "the swarm is idle",
            End::Overtime if self.simulation.only_awaits_quorum() => {
                "managers wait for a quorum that nothing brings back"
            }
            End::Overtime if self.simulation.distant_event_at().is_some() => {
                "the next event is far ahead; --until runs longer"
            }
            End::Overtime => "still busy long after the last step; --until runs longer",
            End::TooManyEvents => "over its budget",
        };
        writeln!(out, "{DIM}ended at {now}: {why}{DIM:#}")?;

        let command = self.rerun_command(arguments);
        let fingerprint = self.outcome.fingerprint;
        writeln!(
            out,
            "fingerprint {HEADING}{fingerprint}{HEADING:#}  {DIM}→ {command}{DIM:#}"
        )
    }

    fn rerun_command(&self, arguments: &Run) -> String {
        if let Some(variant) = &arguments.replay {
            let command = experiment::command(self.source, arguments);
            return format!("{command} --replay {}", quoted(variant));
        }

        let overrides = Overrides {
            seed: Some(self.seed()),
            ..arguments.overrides.clone()
        };
        super::request::command(self.source, &overrides, arguments)
    }

    fn record(&self, arguments: &Run) -> Record<'_> {
        let shows_raft = arguments.show.contains(&Show::Raft);
        Record {
            outcome: &self.outcome,
            schema_version: json::SCHEMA_VERSION,
            file: self.source.path.to_string_lossy(),
            title: self.scenario.title.as_deref(),
            seed: self.seed(),
            failed: self.outcome.failed().count(),
            what_if: self.what_if.as_ref().map(|it| &it.cases),
            experiment: self.what_if.as_ref().map(|it| &it.experiment),
            raft: shows_raft.then(|| raft(&self.simulation.swarm().kernel)),
            choices: self.choices(arguments),
            kind: None,
        }
    }
}

/// Writes what became of the requests of a client. A quiet run has only the total and the failures.
fn write_traffic(out: &mut impl Write, client: &TrafficView, is_quiet: bool) -> io::Result<()> {
    let (mark, style) = if client.counts.failed() > 0 {
        ('!', TROUBLE)
    } else {
        ('·', Style::new())
    };
    writeln!(out, "{style}{mark} {client}{style:#}")?;
    for failure in &client.failures {
        writeln!(out, "    {TROUBLE}{failure}{TROUBLE:#}")?;
    }
    // Failures in a proxy, or in a service that another one has called, are indented further.
    for failure in &client.upstream {
        writeln!(out, "      {TROUBLE}{failure}{TROUBLE:#}")?;
    }
    if is_quiet {
        return Ok(());
    }

    for task in &client.tasks {
        let node = task.node.as_deref().unwrap_or_default();
        writeln!(
            out,
            "    {DIM}{} on {node} answered {}{DIM:#}",
            task.name, task.count
        )?;
    }

    for request in client.requests.iter().take(REQUEST_COUNT_MAX) {
        writeln!(out, "    {DIM}{request}{DIM:#}")?;
    }
    if client.requests.len() > REQUEST_COUNT_MAX {
        let omitted = client.requests.len() - REQUEST_COUNT_MAX;
        writeln!(
            out,
            "    {DIM}and {omitted} more (--format json has all){DIM:#}"
        )?;
    }
    Ok(())
}

fn write_json(out: &mut SafeStdout, record: &Record<'_>) -> io::Result<()> {
    let value = serde_json::to_value(record).map_err(io::Error::other)?;
    out.write_json(&value.to_string())
}

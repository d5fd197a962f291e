//! Writes the result of one scenario as text, as JSON or as a document.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::{self, Write};

use anstyle::Style;
use serde::Serialize;
use swarmlab_core::availability::uptime;
use swarmlab_core::cause::EffectKind;
use swarmlab_core::experiment::ExperimentResult;
use swarmlab_core::report::document::{Document, DocumentPart};
use swarmlab_core::report::finding::untested;
use swarmlab_core::report::json;
use swarmlab_core::report::outcome::Outcome;
use swarmlab_core::report::outcome_document::{self, Story};
use swarmlab_core::report::problems::Problem;
use swarmlab_core::report::stalls::StallKind;
use swarmlab_core::report::what_if::Cases;
use swarmlab_core::shell::quoted;
use swarmlab_core::simulation::{End, Simulation};
use swarmlab_core::view::{RaftView, raft, raft_table};

use super::experiment;
use super::source::RunInput;
use super::timeline::{BAD, DIM, GOOD, HEADING, TROUBLE};
use crate::args::{Live, Overrides, Run, Show};
use crate::output::{self, SafeStdout};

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

/// A scenario that has been played to the end.
pub(super) struct Played<'p> {
    pub(super) source: &'p RunInput,
    pub(super) title: Option<&'p str>,
    pub(super) simulation: &'p Simulation,
    /// The outcome, which lacks the services if the run kept no records (`--quiet`).
    pub(super) outcome: Outcome,
    /// The result of `--what-if`, if requested.
    pub(super) what_if: Option<(Cases, ExperimentResult)>,
}

impl Played<'_> {
    fn seed(&self) -> u64 {
        self.simulation.swarm().kernel.settings.seed
    }

    /// The entries of `choices` that repeat the run, if they are asked for.
    fn choices(&self, arguments: &Run) -> Option<Vec<String>> {
        let made = self.simulation.choices_made().iter();
        let made = made.map(|it| it.choice.to_string());
        (arguments.show.contains(&Show::Choices)).then(|| made.collect())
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
    pub(super) fn write(
        &self,
        out: &mut SafeStdout,
        live: Option<Live>,
        arguments: &Run,
    ) -> io::Result<()> {
        match live {
            Some(Live::Text) => self.write_text(out, arguments)?,
            Some(Live::Json) => write_json(out, &self.result(arguments))?,
            Some(Live::Jsonl) => {
                let mut result = self.result(arguments);
                result.kind = Some("result");
                write_json(out, &result)?;
            }
            None => {}
        }
        Ok(())
    }

    pub(super) fn document(&self, story: Story<'_>, arguments: &Run) -> Document {
        let mut document = outcome_document::document(&self.outcome, story, arguments.strict);
        if let Some((_, result)) = &self.what_if {
            let heading = result.question.clone().map(DocumentPart::Heading);
            document
                .parts
                .splice(..0, heading.into_iter().chain(result.parts()));
        }
        document
    }

    /// Writes what follows the timeline.
    fn write_text(&self, out: &mut SafeStdout, arguments: &Run) -> io::Result<()> {
        if !arguments.quiet {
            writeln!(out)?;
        }
        if arguments.show.contains(&Show::Raft) {
            writeln!(out, "{}", raft_table(&self.simulation.swarm().kernel))?;
        }
        if arguments.show.contains(&Show::Availability) {
            writeln!(out, "{}", uptime::chart(&self.outcome.verdict.uptime))?;
        }
        if let Some(choices) = self.choices(arguments) {
            writeln!(
                out,
                "choices:{}",
                if choices.is_empty() { " []" } else { "" }
            )?;
            choices.iter().try_for_each(|it| writeln!(out, "- {it}"))?;
            writeln!(out)?;
        }
        self.write_end(out, arguments)
    }

    /// Writes what has gone wrong with the swarm, and why. A quiet run leaves out the loss of only
    /// some replicas.
    fn write_findings(&self, out: &mut impl Write, is_quiet: bool) -> io::Result<()> {
        for finding in self.outcome.incidents() {
            writeln!(out, "{TROUBLE}! {}{TROUBLE:#}", finding.text)?;
            finding
                .cause_lines()
                .iter()
                .try_for_each(|it| writeln!(out, "    {it}"))?;
            if let Some(remedy) = finding.fitting_remedy() {
                writeln!(out, "    {DIM}{}{DIM:#}", untested(remedy))?;
            }
        }
        for chain in self
            .outcome
            .other_causes()
            .filter(|it| !is_quiet || it.effect != EffectKind::Shortfall)
        {
            writeln!(out, "{TROUBLE}! {}{TROUBLE:#}", chain.message)?;
            chain
                .part_lines()
                .iter()
                .try_for_each(|it| writeln!(out, "    {it}"))?;
        }
        for service in self
            .outcome
            .totals()
            .filter(|it| !is_quiet || it.outages.len() > 1)
        {
            writeln!(out, "{TROUBLE}! {service}{TROUBLE:#}")?;
        }
        Ok(())
    }

    fn write_end(&self, out: &mut SafeStdout, arguments: &Run) -> io::Result<()> {
        self.write_problems(out, arguments.quiet)?;
        self.write_findings(out, arguments.quiet)?;
        for stall in &self.outcome.stalls {
            writeln!(out, "{TROUBLE}! {stall}{TROUBLE:#}")?;
            // How to stop a command is no advice about the swarm.
            let way_out = match stall.kind {
                StallKind::Line => format!("→ {}", stall.way_out),
                _ => untested(&stall.way_out),
            };
            writeln!(out, "    {DIM}{way_out}{DIM:#}")?;
        }
        for client in &self.outcome.traffic {
            let (mark, style) = if client.counts.failed() > 0 {
                ('!', TROUBLE)
            } else {
                ('·', Style::new())
            };
            writeln!(out, "{style}{mark} {client}{style:#}")?;
            for failure in &client.failures {
                writeln!(out, "    {TROUBLE}{failure}{TROUBLE:#}")?;
            }
            for failure in &client.upstream {
                writeln!(out, "      {TROUBLE}{failure}{TROUBLE:#}")?;
            }
            for share in client.tasks.iter().filter(|_| !arguments.quiet) {
                let node = share.node.as_deref().unwrap_or_default();
                let (name, count) = (&share.name, share.count);
                writeln!(out, "    {DIM}{name} on {node} answered {count}{DIM:#}")?;
            }
            let requests = client.requests.iter().filter(|_| !arguments.quiet);
            for request in requests.take(REQUEST_COUNT_MAX) {
                writeln!(out, "    {DIM}{request}{DIM:#}")?;
            }
            if client.requests.len() > REQUEST_COUNT_MAX && !arguments.quiet {
                let rest = client.requests.len() - REQUEST_COUNT_MAX;
                writeln!(
                    out,
                    "    {DIM}and {rest} more (--format json has all){DIM:#}"
                )?;
            }
        }
        if let Some((_, result)) = &self.what_if {
            writeln!(out)?;
            experiment::print_text(out, result, arguments)?;
            writeln!(out)?;
        }
        let verdict = &self.outcome.verdict;
        for what in &verdict.cut_short {
            writeln!(out, "{TROUBLE}! not known: {what}{TROUBLE:#}")?;
        }
        for what in &verdict.unfollowed {
            writeln!(out, "{TROUBLE}! {what}{TROUBLE:#}")?;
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
        }
        let now = self.outcome.ended_at_ns;
        let why = match self.outcome.end {
            End::Until => "as asked",
            End::Quiet => "the swarm is idle",
            End::Overtime => "still busy long after the last step; --until runs longer",
            End::TooManyEvents => "over its budget",
        };
        writeln!(out, "{DIM}ended at {now}: {why}{DIM:#}")?;
        let again = match &arguments.replay {
            Some(run) => format!(
                "{} --replay {}",
                experiment::command(self.source, arguments),
                quoted(run)
            ),
            None => self.source.command(
                &Overrides {
                    seed: Some(self.seed()),
                    ..arguments.overrides.clone()
                },
                arguments,
            ),
        };
        let fingerprint = self.outcome.fingerprint;
        writeln!(
            out,
            "fingerprint {HEADING}{fingerprint}{HEADING:#}  {DIM}→ {again}{DIM:#}"
        )
    }

    pub(super) fn result(&self, arguments: &Run) -> Record<'_> {
        let shows_raft = arguments.show.contains(&Show::Raft);
        Record {
            outcome: &self.outcome,
            schema_version: json::SCHEMA_VERSION,
            file: self.source.path.to_string_lossy(),
            title: self.title,
            seed: self.seed(),
            failed: self.outcome.failed().count(),
            what_if: self.what_if.as_ref().map(|it| &it.0),
            experiment: self.what_if.as_ref().map(|it| &it.1),
            raft: shows_raft.then(|| raft(&self.simulation.swarm().kernel)),
            choices: self.choices(arguments),
            kind: None,
        }
    }
}

fn write_json(out: &mut SafeStdout, record: &Record<'_>) -> io::Result<()> {
    let value = serde_json::to_value(record).map_err(io::Error::other)?;
    out.write_json(&value.to_string())
}

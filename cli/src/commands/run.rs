//! `swarmlab run`

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::{self, Write};

use anstyle::Style;
use serde::Serialize;
use swarmlab_core::experiment::{Experiment, ExperimentResult};
use swarmlab_core::report::availability::AvailabilityWatch;
use swarmlab_core::report::cause::EffectKind;
use swarmlab_core::report::document::{Document, DocumentPart};
use swarmlab_core::report::finding::untested;
use swarmlab_core::report::outcome::Outcome;
use swarmlab_core::report::outcome_document::{self, Story};
use swarmlab_core::report::problems::Problem;
use swarmlab_core::report::stalls::StallKind;
use swarmlab_core::report::timeline::TimelineBuilder;
use swarmlab_core::report::view::{RaftView, raft, raft_table};
use swarmlab_core::report::what_if::Cases;
use swarmlab_core::report::{json, picture, traffic, uptime};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::shell::quoted;
use swarmlab_core::simulation::RunOptions;
use swarmlab_core::simulation::{End, Simulation};

use super::experiment;
use super::run_input::{self, RunInput};
use super::run_timeline::{BAD, DIM, GOOD, HEADING, TROUBLE, Telling};
use crate::args::{Color, Format, Live, Overrides, Picture, Run, Show};
use crate::exit_code::ExitCode;
use crate::files;
use crate::input::{self, Past};
use crate::mask;
use crate::output::{self, SafeStdout, complain};
use crate::progress::Progress;
use crate::report;

/// Output is flushed and the progress bar updated after this many events.
const EVENTS_PER_TURN: u64 = 256;
/// At most this many requests of a client are listed.
const REQUEST_COUNT_MAX: usize = 20;

pub(crate) fn run(arguments: &Run, color: Color) -> io::Result<ExitCode> {
    let mut out = output::stdout(color);
    let is_one_page = matches!(&arguments.inputs.files[..], [path] if super::page::is_page(path));
    if arguments.write_marked.is_some() && !is_one_page {
        complain!("swarmlab: --write-marked copies one Markdown page: run it alone");
        return Ok(ExitCode::Input);
    }
    if run_input::is_one_cluster(arguments) {
        let code = dispatch(
            RunInput::of_cluster(arguments, color),
            true,
            arguments,
            color,
            &mut out,
        )?;
        return out.flush().map(|()| code);
    }
    let files = &arguments.inputs.files;
    if !arguments.picture.is_empty() && files.len() > 1 {
        complain!("swarmlab: --picture draws one scenario, and there are several: run it alone");
        return Ok(ExitCode::Input);
    }
    let is_one_document = matches!(arguments.format, Format::Html | Format::Junit);
    if (is_one_document || !arguments.report.is_empty()) && files.len() > 1 {
        complain!("swarmlab: a report has one scenario, and there are several: run it alone");
        return Ok(ExitCode::Input);
    }
    let mut tally = Tally::default();
    for (index, path) in files.iter().enumerate() {
        let is_first = index == 0;
        mask::next_file();
        tally.count(if super::page::is_page(path) {
            super::page::run(path, arguments, color, &mut out)?
        } else {
            dispatch(
                RunInput::of_file(path, arguments, color),
                is_first,
                arguments,
                color,
                &mut out,
            )?
        });
        out.flush()?;
    }
    if files.len() > 1 && arguments.format == Format::Text {
        writeln!(out, "\n{tally}")?;
    }
    out.flush()?;
    Ok(tally.worst)
}

/// The number of files by exit code, and the worst code.
#[derive(Default)]
struct Tally {
    counts: [usize; 3],
    worst: ExitCode,
}

impl Tally {
    fn count(&mut self, code: ExitCode) {
        if let Some(count) = self.counts.get_mut(code as usize) {
            *count += 1;
        }
        self.worst = self.worst.max(code);
    }
}

impl std::fmt::Display for Tally {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let [ok, failed, wrong] = self.counts;
        write!(
            f,
            "{HEADING}{} files{HEADING:#}: {ok} as expected",
            ok + failed + wrong
        )?;
        if failed > 0 {
            write!(f, ", {BAD}{failed} that fail{BAD:#}")?;
        }
        if wrong > 0 {
            write!(f, ", {BAD}{wrong} that cannot be simulated{BAD:#}")?;
        }
        Ok(())
    }
}

fn timeline_builder<'s>(scenario: &'s ParsedScenario, arguments: &Run) -> TimelineBuilder<'s> {
    let timeline_builder = TimelineBuilder::new(scenario).masked_by(mask::current());
    if arguments.show.contains(&Show::Repeats) {
        timeline_builder
    } else {
        timeline_builder.folding()
    }
}

/// Plays an input: alone, or as an experiment.
fn dispatch(
    loaded: io::Result<Option<RunInput>>,
    is_first: bool,
    arguments: &Run,
    color: Color,
    out: &mut SafeStdout,
) -> io::Result<ExitCode> {
    let Ok(Some(mut source)) = loaded.inspect_err(|error| complain!("swarmlab: {error}")) else {
        return Ok(ExitCode::Input);
    };
    let name = source.path.display();
    if arguments.repair {
        complain!("swarmlab: {name}: --repair is for Markdown pages; run a scenario without it");
        return Ok(ExitCode::Input);
    }
    if !is_first && arguments.format == Format::Text {
        writeln!(out)?;
    }
    let code = if !arguments.vary.is_empty() || source.scenario.variant_names().next().is_some() {
        experiment::run(&mut source, arguments, color, out)?
    } else if arguments.replay.is_some() {
        match usual_changes(arguments, &source.scenario) {
            Some(variants) => experiment::replay(&variants, &source, arguments, color, out)?,
            None => {
                return Err(io::Error::other(format!(
                    "--replay is for variants, and {name} has none: add --vary"
                )));
            }
        }
    } else if arguments.seeds.is_some() && !arguments.what_if {
        complain!(
            "swarmlab: --seeds is for variants, and {name} has none: add --vary, or use `swarmlab sweep --seeds`"
        );
        ExitCode::Input
    } else {
        play(
            &source,
            (&source.scenario, options(arguments)),
            arguments,
            color,
            out,
        )?
    };
    Ok(if source.lacks_stacks {
        code.max(ExitCode::Failed)
    } else {
        code
    })
}

fn options(arguments: &Run) -> RunOptions {
    Past::Kept.options(&arguments.overrides, arguments.limits.budget())
}

/// Plays a scenario. Prints its events as they happen, and writes reports at the end.
pub(super) fn play(
    source: &RunInput,
    (scenario, mut options): (&ParsedScenario, RunOptions),
    arguments: &Run,
    color: Color,
    out: &mut SafeStdout,
) -> io::Result<ExitCode> {
    let (live, report) = match arguments.format.live() {
        Ok(live) => (Some(live), None),
        Err(format) => (None, Some(format)),
    };
    let mut telling = Telling {
        prints: live == Some(Live::Text) && !arguments.quiet,
        keeps: report.is_some() || !arguments.report.is_empty(),
        kept: Vec::new(),
        last: None,
    };
    let (path, text) = (&source.path, &source.batch.text);
    options.forget_past = true;
    options.hand_over_records = telling.past(live) == Past::Passing;
    options.notes_choices = arguments.show.contains(&Show::Choices);
    let started = Simulation::start(scenario, &options).map_err(|why| {
        input::report_with(
            &arguments.overrides.set,
            &why,
            text,
            &path.to_string_lossy(),
            color,
        );
    });
    let Ok(mut simulation) = started else {
        return Ok(ExitCode::Input);
    };
    draw(&arguments.picture, scenario, &simulation)?;
    let is_streamed = telling.prints || live == Some(Live::Jsonl);
    let mut progress = Progress::new(!(is_streamed && output::is_watched()));
    let mut watch = if live == Some(Live::Json) || telling.keeps {
        AvailabilityWatch::default()
    } else {
        // The records contain this already, and the series of a long run is long.
        AvailabilityWatch::without_series()
    };
    let mut seconds = traffic::TrafficWatch::default();
    let mut timeline_builder = timeline_builder(scenario, arguments);
    if live == Some(Live::Text) {
        write_head(out, scenario, &source.words, arguments)?;
    }
    let end = loop {
        let end = simulation.run_events(EVENTS_PER_TURN);
        for record in simulation.take_records() {
            watch.see(&record);
            match live {
                Some(Live::Json) => seconds.see(&record),
                Some(Live::Jsonl) => {
                    let ids = &simulation.swarm().kernel.ids;
                    out.write_json(
                        &json::masked_record(&record, ids, &mask::current()).to_string(),
                    )?;
                }
                Some(Live::Text) | None => {}
            }
            if telling.prints || telling.keeps {
                telling.tell(out, timeline_builder.see(&record))?;
            }
        }
        if let Some(end) = end {
            break end;
        }
        out.flush()?;
        progress.show(&simulation);
    };
    drop(progress);
    telling.tell(out, timeline_builder.finish())?;
    let services = watch.services(simulation.moment().time);
    let traffic = seconds.with_sums(&simulation);
    let mut outcome = Outcome::of(scenario, &simulation, end, services, traffic);
    outcome.verdict = outcome.verdict_for(arguments.strict);
    let played = Played {
        source,
        title: scenario.title.as_deref(),
        simulation: &simulation,
        outcome,
        what_if: what_if(arguments, source),
    };
    played.write(out, live, arguments)?;
    if telling.keeps {
        let story = Story {
            scenario,
            file: &path.to_string_lossy(),
            lines: &telling.kept,
            picture: picture::svg(&simulation, scenario),
        };
        let document = played.document(story, arguments);
        let data = played.result(arguments);
        report::write_files(&document, &data, &arguments.report)?;
        if let Some(format) = report {
            report::print(out, &document, &data, format)?;
        }
    }
    Ok(if played.outcome.verdict.passes {
        ExitCode::Ok
    } else {
        ExitCode::Failed
    })
}

/// The variants of `--what-if`, if it is given.
fn usual_changes(arguments: &Run, scenario: &ParsedScenario) -> Option<Experiment> {
    arguments
        .what_if
        .then(|| Experiment::of_usual_changes(scenario, &options(arguments)).ok())?
}

/// The result of `--what-if`, unless one of its runs is replayed.
fn what_if(arguments: &Run, source: &RunInput) -> Option<(Cases, ExperimentResult)> {
    let variants = arguments
        .replay
        .is_none()
        .then(|| usual_changes(arguments, &source.scenario))??;
    Some((
        variants.usual_cases(),
        experiment::play(variants, source, arguments),
    ))
}

fn write_json(out: &mut SafeStdout, record: &Record<'_>) -> io::Result<()> {
    let value = serde_json::to_value(record).map_err(io::Error::other)?;
    out.write_json(&value.to_string())
}

/// Writes the pictures. They show a copy of the simulation, so that they do not interrupt the run.
fn draw(
    pictures: &[Picture],
    scenario: &ParsedScenario,
    simulation: &Simulation,
) -> io::Result<()> {
    if pictures.is_empty() {
        return Ok(());
    }
    let mut pictures: Vec<&Picture> = pictures.iter().collect();
    pictures.sort_by_key(|picture| picture.at);
    let mut simulation = simulation.fork();
    for Picture { at, path } in pictures {
        simulation.run_until(*at);
        files::write(path, &picture::svg(&simulation, scenario))?;
    }
    Ok(())
}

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
    /// Its title.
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
struct Played<'p> {
    source: &'p RunInput,
    title: Option<&'p str>,
    simulation: &'p Simulation,
    /// Its services are unknown if the run kept no records (`--quiet`).
    outcome: Outcome,
    /// The result of `--what-if`, if requested.
    what_if: Option<(Cases, ExperimentResult)>,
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
    fn write(&self, out: &mut SafeStdout, live: Option<Live>, arguments: &Run) -> io::Result<()> {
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

    fn document(&self, story: Story<'_>, arguments: &Run) -> Document {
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

    /// Writes what has gone wrong with the swarm, and why. A quiet run leaves out the loss of only some replicas.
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

    fn result(&self, arguments: &Run) -> Record<'_> {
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

/// Writes the title of the scenario, the arguments that name it, and its description.
fn write_head(
    out: &mut impl Write,
    scenario: &ParsedScenario,
    input: &str,
    arguments: &Run,
) -> io::Result<()> {
    let title = scenario.title.as_deref().unwrap_or("Untitled");
    writeln!(out, "{HEADING}{title}{HEADING:#}  {DIM}{input}{DIM:#}")?;
    if arguments.quiet {
        return Ok(());
    }
    if let Some(description) = &scenario.description {
        writeln!(out, "{}", description.trim())?;
    }
    writeln!(out)
}

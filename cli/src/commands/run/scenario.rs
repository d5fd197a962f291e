//! Plays one scenario for `swarmlab run`.

use std::io::{self, Write};

use swarmlab_core::availability::running::AvailabilityWatch;
use swarmlab_core::experiment::{Experiment, ExperimentResult};
use swarmlab_core::report::outcome::Outcome;
use swarmlab_core::report::outcome_document::Story;
use swarmlab_core::report::timeline::TimelineBuilder;
use swarmlab_core::report::what_if::Cases;
use swarmlab_core::report::{json, traffic};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};
use swarmlab_core::view::picture;

use super::experiment;
use super::result::Played;
use super::source::RunInput;
use super::timeline::{DIM, HEADING, TimelineSink};
use crate::args::{Color, Live, Picture, Run, Show};
use crate::exit_code::ExitCode;
use crate::input::{self, HistoryRetention};
use crate::output::{self, SafeStdout};
use crate::progress::Progress;
use crate::{files, mask, report};

/// Output is flushed and the progress bar updated after this many events.
const EVENTS_PER_TURN: u64 = 256;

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
    let mut timeline_sink = TimelineSink {
        prints: live == Some(Live::Text) && !arguments.quiet,
        keeps: report.is_some() || !arguments.report.is_empty(),
        kept: Vec::new(),
        last: None,
    };
    let (path, text) = (&source.path, &source.batch.text);
    options.forget_past = true;
    options.hand_over_records = timeline_sink.past(live) == HistoryRetention::Passing;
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
    let is_streamed = timeline_sink.prints || live == Some(Live::Jsonl);
    let mut progress = Progress::new(!(is_streamed && output::is_stdout_terminal()));
    let mut watch = if live == Some(Live::Json) || timeline_sink.keeps {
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
            if timeline_sink.prints || timeline_sink.keeps {
                timeline_sink.write_entries(out, timeline_builder.see(&record))?;
            }
        }
        if let Some(end) = end {
            break end;
        }
        out.flush()?;
        progress.show(&simulation);
    };
    drop(progress);
    timeline_sink.write_entries(out, timeline_builder.finish())?;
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
    if timeline_sink.keeps {
        let story = Story {
            scenario,
            file: &path.to_string_lossy(),
            lines: &timeline_sink.kept,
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
pub(super) fn usual_changes(arguments: &Run, scenario: &ParsedScenario) -> Option<Experiment> {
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

pub(super) fn options(arguments: &Run) -> RunOptions {
    HistoryRetention::Kept.options(&arguments.overrides, arguments.limits.budget())
}

fn timeline_builder<'s>(scenario: &'s ParsedScenario, arguments: &Run) -> TimelineBuilder<'s> {
    let timeline_builder = TimelineBuilder::new(scenario).masked_by(mask::current());
    if arguments.show.contains(&Show::Repeats) {
        timeline_builder
    } else {
        timeline_builder.folding()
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

//! Plays one scenario for `swarmlab run`.

use std::io::{self, Write};

use swarmlab_core::experiment::Experiment;
use swarmlab_core::internal::availability::running::AvailabilityWatch;
use swarmlab_core::internal::diagnostic::Diagnostics;
use swarmlab_core::internal::report::outcome::Outcome;
use swarmlab_core::internal::report::timeline::TimelineBuilder;
use swarmlab_core::internal::report::{json, traffic};
use swarmlab_core::internal::view::picture;
use swarmlab_core::scenario::{ParsedScenario, Translated};
use swarmlab_core::simulation::{RunOptions, Simulation};

use super::experiment;
use super::result::{Played, WhatIfResult};
use super::timeline::{DIM, HEADING, TimelineSink};
use crate::args::{Color, Format, Picture, Run, Show};
use crate::exit_code::ExitCode;
use crate::input::HistoryRetention;
use crate::output::{self, SafeStdout};
use crate::progress::Progress;
use crate::run_input::RunInput;
use crate::{files, mask};

/// Output is flushed and the progress bar updated after this many events.
const EVENTS_PER_TURN: u64 = 256;

/// Plays a scenario. Prints its events as they happen, and writes reports at the end.
pub(super) fn play(
    source: &RunInput,
    scenario: &ParsedScenario,
    mut options: RunOptions,
    arguments: &Run,
    color: Color,
    out: &mut SafeStdout,
) -> io::Result<ExitCode> {
    let is_text = arguments.format == Format::Text;
    let mut timeline = TimelineSink::new(arguments);

    // The simulation keeps no history, and hands each record over once. Only text without a
    // timeline needs no records at all.
    options.forget_past = true;
    options.hand_over_records = !is_text || timeline.is_wanted();
    options.notes_choices = arguments.show.contains(&Show::Choices);

    let mut simulation = match Simulation::start(scenario, &options) {
        Ok(simulation) => simulation,
        Err(mistakes) => return Ok(refuse(&mistakes, source, color)),
    };
    write_pictures(&arguments.picture, scenario, &simulation)?;

    if is_text {
        write_head(out, scenario, &source.words, arguments)?;
    }
    let mut outcome = follow_to_end(&mut simulation, scenario, &mut timeline, arguments, out)?;
    outcome.verdict = outcome.verdict_for(arguments.strict);

    let played = Played {
        source,
        scenario,
        simulation: &simulation,
        outcome,
        what_if: play_what_if(arguments, source),
    };
    played.write(out, arguments)?;
    if timeline.keeps_for_report {
        played.write_reports(out, &timeline.kept, arguments)?;
    }
    Ok(ExitCode::ok_if(played.outcome.verdict.passes))
}

/// Plays one run of a variant of `--what-if`.
pub(super) fn replay_what_if(
    source: &RunInput,
    arguments: &Run,
    color: Color,
    out: &mut SafeStdout,
) -> io::Result<ExitCode> {
    match Experiment::of_usual_changes(&source.scenario, &options(arguments)) {
        Ok(variants) => experiment::replay(&variants, source, arguments, color, out),
        Err(mistakes) => Ok(refuse(&mistakes, source, color)),
    }
}

/// Prints why a scenario cannot start.
fn refuse(mistakes: &Diagnostics, source: &RunInput, color: Color) -> ExitCode {
    source.eprint_diagnostics(mistakes, color);
    ExitCode::Input
}

/// Runs a simulation to its end, and passes each record to the outputs that need it.
fn follow_to_end(
    simulation: &mut Simulation,
    scenario: &ParsedScenario,
    timeline: &mut TimelineSink,
    arguments: &Run,
    out: &mut SafeStdout,
) -> io::Result<Outcome> {
    let format = arguments.format;
    let mut progress = progress_bar(format, timeline);
    let mut availability = availability_watch(format, timeline);
    let mut traffic = traffic::TrafficWatch::default();
    let mut timeline_builder = timeline_builder(scenario, arguments);

    let end = loop {
        let end = simulation.run_events(EVENTS_PER_TURN);
        for record in simulation.take_records() {
            availability.see(&record);
            if format == Format::Json {
                traffic.see(&record);
            } else if format == Format::Jsonl {
                let ids = &simulation.swarm().kernel.ids;
                out.write_json(&json::masked_record(&record, ids, &mask::current()).to_string())?;
            }
            if timeline.is_wanted() {
                timeline.write_entries(out, timeline_builder.see(&record))?;
            }
        }

        if let Some(end) = end {
            break end;
        }
        out.flush()?;
        progress.show(simulation);
    };
    // Remove the bar before the last lines are printed.
    drop(progress);
    timeline.write_entries(out, timeline_builder.finish())?;

    let services = availability.services(simulation.moment().time);
    // The watch has only the details for JSON. The totals come from the simulation.
    let clients = traffic.with_sums(simulation);
    Ok(Outcome::of(scenario, simulation, end, services, clients))
}

/// Returns a progress bar, which is hidden if events are printed to the terminal meanwhile.
fn progress_bar(format: Format, timeline: &TimelineSink) -> Progress {
    let is_streamed = timeline.prints || format == Format::Jsonl;
    let streams_to_terminal = is_streamed && output::is_stdout_terminal();
    Progress::new(!streams_to_terminal)
}

/// Returns a watch that keeps its series only for JSON and reports, since it grows with the run.
fn availability_watch(format: Format, timeline: &TimelineSink) -> AvailabilityWatch {
    if format == Format::Json || timeline.keeps_for_report {
        AvailabilityWatch::default()
    } else {
        AvailabilityWatch::without_series()
    }
}

/// Plays the variants of `--what-if`, unless one of their runs is replayed.
fn play_what_if(arguments: &Run, source: &RunInput) -> Option<WhatIfResult> {
    if !arguments.what_if || arguments.replay.is_some() {
        return None;
    }

    // The variants can only fail to start if the scenario does, and that has run by now.
    let variants = Experiment::of_usual_changes(&source.scenario, &options(arguments)).ok()?;
    Some(WhatIfResult {
        cases: variants.usual_cases(),
        experiment: experiment::play(variants, source, arguments),
    })
}

/// Writes the pictures. They show a copy of the simulation, so that they do not interrupt the run.
fn write_pictures(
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
    let timeline_builder = TimelineBuilder::new(scenario)
        .with_lone_notes(scenario, &options(arguments))
        .masked_by(mask::current());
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
    if let Some(description) = scenario.description.as_ref().map(Translated::english) {
        writeln!(out, "{}", description.trim())?;
    }
    writeln!(out)
}

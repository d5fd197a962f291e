//! Completion of arguments that only the program knows: examples, lessons, tasks of a scenario.

use std::path::Path;

use clap_complete::engine::{ArgValueCandidates, CompletionCandidate};
use swarmlab_core::internal::course;
use swarmlab_core::internal::report::why;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::{args, examples, files, input, lessons};

/// Returns the definition of the program with these completions.
pub(crate) fn program() -> clap::Command {
    args::program().mut_subcommands(|command| {
        let (id, candidates) = match command.get_name() {
            "example" => ("name", examples()),
            "explain" => ("files", explainable_names()),
            "learn" => ("lesson", lessons()),
            _ => return command,
        };
        command.mut_arg(id, |argument| argument.add(candidates))
    })
}

fn examples() -> ArgValueCandidates {
    ArgValueCandidates::new(|| examples::names().map(CompletionCandidate::new).collect())
}

/// The built-in lessons with their titles.
fn lessons() -> ArgValueCandidates {
    let candidate = |lesson: lessons::NamedLesson| {
        let title = course::title(lesson.exercise.source(), "en");
        CompletionCandidate::new(lesson.short_name()).help(Some(title.into()))
    };
    ArgValueCandidates::new(move || lessons::built_in().into_iter().map(candidate).collect())
}

/// The services, nodes and tasks at the end of the scenario that the command line names.
fn explainable_names() -> ArgValueCandidates {
    ArgValueCandidates::new(|| {
        let simulation = std::env::args_os()
            .skip(1)
            .find_map(|word| load_quietly(Path::new(&word)))
            .and_then(|scenario| Simulation::start(&scenario, &RunOptions::default()).ok());
        let Some(mut simulation) = simulation else {
            return Vec::new();
        };

        simulation.run_to_end();
        let names = why::explainable_names(&simulation);
        names.into_iter().map(CompletionCandidate::new).collect()
    })
}

/// Loads a scenario with its files, and prints nothing if that fails.
fn load_quietly(path: &Path) -> Option<ParsedScenario> {
    let text = files::read_scenario(path).ok()?;
    let (mut scenario, _) = ParsedScenario::parse(&text).ok()?;
    input::bring_files(&mut scenario, path).ok()?;
    Some(scenario)
}

//! Starts the swarm of `shell` and `serve`.

use std::io;

use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::mask::{Audience, ValueMask};

use crate::args::{Color, Swarm};
use crate::input::{self, DEFAULT_NODES};
use crate::run_input::{RunInput, RunRequest};
use crate::{mask, placeholders};

/// Creates the console of a swarm. Without a file, `beginning` writes the scenario for a number of
/// managers and workers. If there is an `audience`, a file gets its placeholders. `None` if the
/// scenario is invalid; the errors have been printed.
pub(crate) fn start(
    swarm: &Swarm,
    beginning: impl FnOnce(u32, u32) -> String,
    audience: Option<Audience>,
    color: Color,
) -> io::Result<Option<Console>> {
    if !swarm.files.is_empty() {
        return start_from_files(swarm, audience, color);
    }

    let (managers, workers) = swarm.stacks.nodes.unwrap_or(DEFAULT_NODES);
    let text = beginning(managers, workers);
    let Some(mut scenario) = input::parse(&text, "--nodes", color) else {
        return Ok(None);
    };
    scenario.seed = swarm.seed.unwrap_or(scenario.seed);
    if let Some(engine) = swarm.stacks.docker.engine {
        scenario.choose_engine(engine);
    }

    let started = Console::start(scenario, swarm.limits.budget());
    Ok(started
        .inspect_err(|it| input::eprint_diagnostics(it, &text, "--nodes", color))
        .ok())
}

/// Starts a scenario before its first step, and stack files once they run.
fn start_from_files(
    swarm: &Swarm,
    audience: Option<Audience>,
    color: Color,
) -> io::Result<Option<Console>> {
    let request = RunRequest {
        inputs: &swarm.stacks.inputs(&swarm.files),
        generated: swarm.stacks.generated_cluster(),
        overrides: &swarm.stacks.docker.into(),
        varied: &[],
        budget: swarm.limits.budget(),
    };
    let Some(source) = RunInput::read(&request, color)? else {
        return Ok(None);
    };
    source.eprint_stack_notes();

    let mut scenario = match audience {
        Some(audience) => placeholders::scenario_for(audience, &source.scenario)?,
        None => source.scenario.clone(),
    };
    // A session stands in for docker, which hides no value that it has.
    scenario.set_mask(ValueMask::default());
    scenario.seed = swarm.seed.unwrap_or(scenario.seed);

    let mut console = match Console::start(scenario, request.budget) {
        Ok(console) => console,
        Err(mistakes) => {
            source.eprint_diagnostics(&mistakes, color);
            return Ok(None);
        }
    };
    mask::forget_values();

    if source.project.is_some()
        && let Some(last_step) = source.scenario.steps.last()
    {
        console.wait(last_step.at.as_nanos());
    }
    Ok(Some(console))
}

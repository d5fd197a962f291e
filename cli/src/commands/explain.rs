//! `swarmlab explain`

use std::io::{self, Write as _};

use serde::Serialize;
use swarmlab_core::internal::project::StackProject;
use swarmlab_core::internal::report::verdict::{Assumption, AssumptionKind};
use swarmlab_core::internal::report::why;
use swarmlab_core::internal::shell::quoted;
use swarmlab_core::internal::sweep::Variation;
use swarmlab_core::simulation::Simulation;

use crate::args::{Color, Explain, ExplainFormat};
use crate::exit_code::ExitCode;
use crate::input::HistoryRetention;
use crate::many;
use crate::output::{self, complain};
use crate::run_input::{RunInput, RunRequest};

/// An explanation as JSON.
#[derive(Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Explain"))]
pub(crate) struct Record<'r, T> {
    #[serde(flatten)]
    explanation: &'r T,
    /// What the run and its stack files take for granted.
    assumed: Vec<Assumption>,
}

/// The run to explain, before its first event.
struct ChosenRun {
    simulation: Simulation,
    /// Says which run of a question this is.
    note: Option<String>,
}

/// Plays a scenario up to `--at` or its end, and explains a task, a service or a node at that time.
pub(crate) fn run(arguments: &Explain, color: Color) -> io::Result<ExitCode> {
    let Some((inputs, name)) = arguments.inputs_and_name() else {
        return Err(io::Error::other(
            "name a file, and then a task, a service or a node: `swarmlab explain FILE web.3`",
        ));
    };

    let question = Variation::of_lines(arguments.line.as_slice());
    let request = RunRequest {
        inputs: &inputs,
        generated: arguments.generated_cluster,
        overrides: &arguments.overrides,
        varied: &question.settings().collect::<Vec<_>>(),
        budget: arguments.limits.budget(),
    };
    let Some(mut source) = RunInput::read(&request, color)? else {
        return Ok(ExitCode::Input);
    };

    let chosen = match arguments.line {
        Some(_) => shown_run(&mut source, question, arguments, color)?,
        None => own_run(&source, arguments, color),
    };
    let Some(mut chosen) = chosen else {
        return Ok(ExitCode::Input);
    };
    let code = play_and_explain(&mut chosen.simulation, &name, &source, arguments, color)?;

    // The answer comes first. These notes may also say why there is none.
    if let Some(note) = chosen.note {
        complain!("note: {note}");
    }
    for refusal in source.project.iter().flat_map(StackProject::refusals) {
        complain!("swarmlab: {refusal}");
    }
    if arguments.format == ExplainFormat::Text {
        let mut assumed = assumptions(&source, &chosen.simulation);
        // Every run assumes that its images start.
        assumed.retain(|it| it.kind != AssumptionKind::Image.as_str());
        output::eprint_assumptions(&assumed);
    }

    if source.has_refused_stacks() {
        return Ok(code.max(ExitCode::Failed));
    }
    Ok(code)
}

fn assumptions(source: &RunInput, simulation: &Simulation) -> Vec<Assumption> {
    let of_stacks = source.project.iter().flat_map(StackProject::assumed);
    of_stacks.chain(why::assumptions(simulation)).collect()
}

fn own_run(source: &RunInput, arguments: &Explain, color: Color) -> Option<ChosenRun> {
    let options = HistoryRetention::Kept.options(&arguments.overrides, arguments.limits.budget());
    Some(ChosenRun {
        simulation: source.start(&source.scenario, &options, color)?,
        note: None,
    })
}

/// Returns the run that `swarmlab run` shows for a question, so that both commands tell of the same
/// tasks. `None` if the errors have been printed.
fn shown_run(
    source: &mut RunInput,
    question: Variation,
    arguments: &Explain,
    color: Color,
) -> io::Result<Option<ChosenRun>> {
    if source.scenario.variant_names().next().is_some() {
        return Err(io::Error::other(format!(
            "--if explains one run, and {} has variants: choose one with --set variant=NAME",
            source.path.display()
        )));
    }
    let Some(experiment) = source.experiment(&[question], arguments.limits.budget(), color)? else {
        return Ok(None);
    };

    // The variant with the line comes after the one without it.
    let result = many::play(&experiment);
    let replayed = result.variants.last().and_then(|variant| {
        let shown = variant.shown_run.as_ref()?;
        Some((shown, experiment.replay(&variant.name, shown.seed)?))
    });
    let Some((shown, (scenario, mut options))) = replayed else {
        return Err(io::Error::other("--if: this line has no run to explain"));
    };

    options.forget_past = false;
    options.untraced = false;
    let note = format!(
        "this is the run that `swarmlab run` shows for the same question, and `--replay {}` has \
         its events. {} of {} runs end this way, apart from nodes and times.",
        quoted(&shown.replay),
        shown.similar_runs,
        result.runs
    );
    let simulation = source.start(&scenario, &options, color);
    Ok(simulation.map(|simulation| ChosenRun {
        simulation,
        note: Some(note),
    }))
}

fn play_and_explain(
    simulation: &mut Simulation,
    name: &str,
    source: &RunInput,
    arguments: &Explain,
    color: Color,
) -> io::Result<ExitCode> {
    match arguments.at {
        Some(at) => simulation.run_until(at),
        None => {
            simulation.run_to_end();
        }
    }
    if let Some((at, reason)) = simulation.over_budget() {
        complain!("swarmlab: at {at}, {reason}");
        return Ok(ExitCode::Failed);
    }

    // Failed steps and unplayed variants may make this another cluster than the user expects.
    for warning in why::unplayed_parts(simulation) {
        complain!("warning: {warning}");
    }

    let explanation = match why::ask_about(simulation, name) {
        Ok(explanation) => explanation,
        Err(refusal) => {
            complain!("swarmlab: {refusal}");
            return Ok(ExitCode::Input);
        }
    };

    let mut out = output::stdout(color);
    match arguments.format {
        ExplainFormat::Text => match &source.short_names {
            Some(names) => write!(out, "{}", names.sentences(&explanation.to_string()))?,
            None => write!(out, "{explanation}")?,
        },
        ExplainFormat::Json => {
            let record = Record {
                explanation: &explanation,
                assumed: assumptions(source, simulation),
            };
            let value = serde_json::to_value(record).map_err(io::Error::other)?;
            out.write_json(&format!("{value:#}"))?;
        }
    }
    out.flush()?;
    Ok(ExitCode::Ok)
}

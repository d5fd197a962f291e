//! `swarmlab plan`

use std::io;
use std::path::PathBuf;

use swarmlab_core::plan::{self, DeploymentPlan, PlanOptions, SettledCluster};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

use crate::args::{self, Color, Overrides};
use crate::exit_code::ExitCode;
use crate::gate::Gate;
use crate::output::complain;
use crate::{cluster, files, input, mask, report, stacks};

pub(crate) fn run(arguments: &args::Plan, color: Color) -> io::Result<ExitCode> {
    let wrong_input = if arguments.detailed_exitcode {
        ExitCode::Failed
    } else {
        ExitCode::Input
    };
    let gate = Gate::read(&arguments.gate, color)?;
    let Some(mut scenario) = scenario(arguments, color)? else {
        return Ok(wrong_input);
    };
    let here = std::env::current_dir()?;
    let here = here.to_string_lossy();
    let (files, name) = stack(arguments)?;
    let mut question = stacks::question(files, name, &here);
    question.prune = arguments.prune == Some(true);
    let own_variables = scenario.environment.clone();
    let stack = std::slice::from_ref(&question);
    let client = stacks::bring_files(&mut scenario, files, stack, &here)?;
    stacks::hide_values(&scenario, &client, stack);
    // Without a given cluster, assume that the external resources of the stack files exist.
    if arguments.has_cluster() {
        question.assumed = plan::assume_unread(&mut scenario, &client, &question.files);
    } else {
        question.assumed = plan::assume_external(&mut scenario, &client, &question.files, &[]);
        let nodes = plan::assume_nodes(&mut scenario, &client, &question.files);
        question.assumed.extend(nodes);
    }
    arguments.images.put_into(&mut scenario);
    let mut run_options = RunOptions::from(arguments.limits.budget());
    run_options.until = arguments.at;
    let mut simulation = match SettledCluster::of(&scenario, &run_options) {
        Ok(cluster) => cluster.simulation,
        Err(mistakes) => {
            complain!("swarmlab: {mistakes}");
            return Ok(wrong_input);
        }
    };
    plan::override_variables(&mut simulation, &mut scenario, &question, &client);
    let mut options = PlanOptions::default();
    options.resolve_image.clone_from(&arguments.resolve_image);
    options.with_registry_auth = arguments.with_registry_auth == Some(true);
    options.shows_values = mask::is_off();
    let mut plan = question.plan(&simulation, &scenario, &options);
    plan.relative_to(&here);
    gate.apply(&mut plan.verdict)?;
    if let Some(path) = &arguments.save {
        let rested_at = simulation.moment().time;
        if let Some(at) = arguments.at {
            scenario.steps.retain(|step| step.at <= at);
        }
        let mut rehearsal = question.rehearsal(&scenario, &options, rested_at, &here);
        // Of the caller's variables only those stay that are used, but of the file's all.
        rehearsal.environment.extend(own_variables);
        files::write_scenario(path, &rehearsal, arguments.force)?;
    }
    report::write(
        &format!("Stack {}", plan.stack),
        &plan::document(&plan),
        &plan,
        &arguments.reports,
        color,
    )?;
    Ok(exit_code(&plan, arguments.detailed_exitcode))
}

/// The stack files and the name of the stack. With `-c`, the only other argument is the name.
fn stack(arguments: &args::Plan) -> io::Result<(&[PathBuf], Option<&str>)> {
    if arguments.compose_file.is_empty() {
        return Ok((&arguments.files, arguments.name.as_deref()));
    }
    match arguments.files.as_slice() {
        [name] => Ok((&arguments.compose_file, name.to_str())),
        _ => Err(io::Error::other(
            "with -c, the only other argument is the name of the stack",
        )),
    }
}

/// With `--detailed-exitcode`, as in similar tools, 2 means that there are changes.
fn exit_code(plan: &DeploymentPlan, detailed: bool) -> ExitCode {
    if !plan.succeeds() {
        ExitCode::Failed
    } else if detailed && plan.has_changes() {
        ExitCode::Changes
    } else {
        ExitCode::Ok
    }
}

/// The scenario of the cluster to deploy to.
fn scenario(arguments: &args::Plan, color: Color) -> io::Result<Option<ParsedScenario>> {
    if arguments.has_cluster() {
        return cluster::load(
            arguments.against.as_deref(),
            &arguments.engine,
            &Overrides::default(),
            color,
        );
    }
    let (managers, workers) = arguments.nodes.unwrap_or((1, 2));
    let text = format!("cluster: {{managers: {managers}, workers: {workers}}}\n");
    Ok(input::parse(&text, "--nodes", color))
}

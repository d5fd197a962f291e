//! `swarmlab plan`

use std::io;

use swarmlab_core::internal::mask::Audience;
use swarmlab_core::internal::plan::{self, DeploymentPlan, PlanOptions};
use swarmlab_core::internal::project::{ReportSubject, StackProject};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

use crate::args::{self, Color};
use crate::exit_code::ExitCode;
use crate::gate::Gate;
use crate::report::{self, Report};
use crate::stacks::PlainFiles;
use crate::subject::Sources;
use crate::{files, mask, placeholders};

/// Rehearses the deployment of stack files, and reports what it changes and risks.
pub(crate) fn run(
    arguments: &args::Plan,
    command_line: &[String],
    color: Color,
) -> io::Result<ExitCode> {
    let gate = Gate::read(&arguments.gate, color)?.with_command_line(command_line);
    let Some((project, scenario)) = read_inputs(arguments, color)? else {
        // With `--detailed-exitcode`, the usual code for wrong input means that there are changes.
        return Ok(if arguments.detailed_exitcode {
            ExitCode::Failed
        } else {
            ExitCode::Input
        });
    };

    let mut run_options = RunOptions::from(arguments.limits.budget());
    run_options.until = arguments.at;
    let mut plans = project
        .plan(scenario, &run_options, plan_options(arguments))
        .map_err(mask::error_of)?;
    for verdict in plans.verdicts() {
        gate.decide_what_fails(verdict)?;
    }
    if let Some(path) = &arguments.save {
        let scenario_with_deployment = plans.rehearsal();
        let request = placeholders::request(Audience::Owner);
        let names =
            files::write_scenario(path, &scenario_with_deployment, &request, arguments.force)?;
        placeholders::eprint_notice(&names);
    }

    // Each stack has a plan of its own so far, and the report is about all of them together.
    let tries_remedies = !arguments.detail.no_remedies;
    let (plan, review) = plans.joined(tries_remedies).ok_or_else(no_stack_error)?;
    let accept_command = gate.accepting_command(&plan.verdict, &arguments.inputs, Some(&project));
    let report = Report::new(
        plan::document(&plan),
        Some(&review),
        ReportSubject::Plan(&plan),
        arguments.detail,
    )
    .with_accept_command(accept_command);

    let suite = format!("Stack {}", plan.stack);
    report::write(&suite, &report, &plan, &arguments.reports, color)?;
    Ok(exit_code(&plan, arguments.detailed_exitcode))
}

/// Reads the stack files and the cluster to deploy them to. `None` if the errors have been printed.
fn read_inputs(
    arguments: &args::Plan,
    color: Color,
) -> io::Result<Option<(StackProject, ParsedScenario)>> {
    if arguments.inputs.files.is_empty() {
        return Err(no_stack_error());
    }

    let Some(mut sources) = Sources::read(
        &arguments.inputs,
        PlainFiles::OneStack,
        arguments.docker,
        &[],
        color,
    )?
    else {
        return Ok(None);
    };
    sources.refuse_beside_cluster(arguments.generated_cluster.nodes.is_some(), "--nodes")?;
    let Some(mut scenario) = sources.base_cluster(arguments.docker, color, |project| {
        arguments.generated_cluster.cluster(project)
    })?
    else {
        return Ok(None);
    };

    let mut project = sources.project.ok_or_else(no_stack_error)?;
    if arguments.prune == Some(true) {
        project.prune();
    }
    arguments.images.set_as_defaults_of(&mut scenario);
    Ok(Some((project, scenario)))
}

fn no_stack_error() -> io::Error {
    io::Error::other(
        "a plan needs a stack file beside the cluster: `swarmlab plan stack.yml --against \
         cluster.yaml`",
    )
}

fn plan_options(arguments: &args::Plan) -> PlanOptions {
    let mut options = PlanOptions::default();
    options.resolve_image.clone_from(&arguments.resolve_image);
    options.with_registry_auth = arguments.with_registry_auth == Some(true);
    options.shows_values = mask::is_off();
    options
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

//! `swarmlab plan`

use std::io;

use swarmlab_core::plan::{self, DeploymentPlan, PlanOptions};
use swarmlab_core::project::ReportSubject;
use swarmlab_core::simulation::RunOptions;

use crate::args::{self, Color};
use crate::exit_code::ExitCode;
use crate::gate::Gate;
use crate::report::{self, Report};
use crate::stacks::PlainFiles;
use crate::subject::Sources;
use crate::{files, mask};

pub(crate) fn run(arguments: &args::Plan, typed: &[String], color: Color) -> io::Result<ExitCode> {
    let wrong_input = if arguments.detailed_exitcode {
        ExitCode::Failed
    } else {
        ExitCode::Input
    };
    let gate = Gate::read(&arguments.gate, color)?.of_line(typed);
    let no_stack = || {
        io::Error::other(
            "a plan needs a stack file beside the cluster: `swarmlab plan stack.yml --against cluster.yaml`",
        )
    };
    if arguments.inputs.files.is_empty() {
        return Err(no_stack());
    }
    let Some(mut sources) = Sources::read(&arguments.inputs, PlainFiles::OneStack, &[], color)?
    else {
        return Ok(wrong_input);
    };
    sources.refuse_beside_cluster(arguments.made_up.nodes.is_some(), "--nodes")?;
    let Some(mut scenario) = sources.base_cluster(color, |it| arguments.made_up.cluster(it))?
    else {
        return Ok(wrong_input);
    };
    let mut project = sources.project.ok_or_else(no_stack)?;
    if arguments.prune == Some(true) {
        project.prune();
    }
    arguments.images.put_into(&mut scenario);
    let mut run_options = RunOptions::from(arguments.limits.budget());
    run_options.until = arguments.at;
    let mut options = PlanOptions::default();
    options.resolve_image.clone_from(&arguments.resolve_image);
    options.with_registry_auth = arguments.with_registry_auth == Some(true);
    options.shows_values = mask::is_off();
    let mut plans = project
        .plan(scenario, &run_options, options)
        .map_err(mask::error_of)?;
    plans.verdicts().try_for_each(|it| gate.apply(it))?;
    if let Some(path) = &arguments.save {
        files::write_scenario(path, &plans.rehearsal(), arguments.force)?;
    }
    let (plan, review) = plans
        .joined(!arguments.detail.no_remedies)
        .ok_or_else(no_stack)?;
    let report = Report::new(
        plan::document(&plan),
        Some(&review),
        ReportSubject::Plan(&plan),
        arguments.detail,
    )
    .with_accept_command(gate.accepting_command(
        &plan.verdict,
        &arguments.inputs,
        Some(&project),
    ));
    report::write(
        &format!("Stack {}", plan.stack),
        &report,
        &plan,
        &arguments.reports,
        color,
    )?;
    Ok(exit_code(&plan, arguments.detailed_exitcode))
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

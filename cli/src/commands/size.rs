//! `swarmlab size`

use std::io;
use std::path::PathBuf;

use swarmlab_core::plan;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::shell::HostShells;
use swarmlab_core::sizing::{self, Lose, ResizableCluster};

use crate::args::{self, Color, Overrides};
use crate::exit_code::ExitCode;
use crate::gate::Gate;
use crate::output::complain;
use crate::{cluster, input, report, stacks};

pub(crate) fn run(arguments: &args::Size, color: Color) -> io::Result<ExitCode> {
    let gate = Gate::read(&arguments.gate, color)?;
    let Some(mut scenario) = scenario(arguments, color)? else {
        return Ok(ExitCode::Input);
    };
    let here = std::env::current_dir()?;
    let here = here.to_string_lossy();
    let stacks = stacks::one_each(&arguments.stacks, &here);
    let client = stacks::bring_files(&mut scenario, &arguments.stacks, &stacks, &here)?;
    stacks::hide_values(&scenario, &client, &stacks);
    for stack in &stacks {
        plan::assume_unread(&mut scenario, &client, &stack.files);
    }
    let cluster = resizable(arguments, scenario.clone(), client);
    let mut sizing = match sizing::size(&cluster, &stacks, &arguments.lose) {
        Ok(sizing) => sizing,
        Err(error) => {
            complain!("swarmlab: {error}");
            return Ok(ExitCode::Input);
        }
    };
    gate.apply(&mut sizing.verdict)?;
    let mut document = sizing::document(&sizing);
    let file = arguments.stacks.first().or(arguments.against.as_ref());
    cluster::place_cases(&mut document, file.map(PathBuf::as_path), &scenario);
    report::write(
        &document.title,
        &document,
        &sizing,
        &arguments.reports,
        color,
    )?;
    Ok(if sizing.succeeds() {
        ExitCode::Ok
    } else {
        ExitCode::Failed
    })
}

fn resizable(
    arguments: &args::Size,
    scenario: ParsedScenario,
    client: HostShells,
) -> ResizableCluster {
    let cluster = ResizableCluster::of(scenario, &arguments.limits.budget().into());
    if arguments.has_cluster() {
        return cluster.deployed_by(client);
    }
    let zone = match &arguments.lose {
        Lose::Zone(label) => Some(label.clone()),
        _ => None,
    };
    cluster.assuming(client, zone)
}

fn scenario(arguments: &args::Size, color: Color) -> io::Result<Option<ParsedScenario>> {
    if arguments.has_cluster() {
        return cluster::load(
            arguments.against.as_deref(),
            &arguments.engine,
            &Overrides::default(),
            color,
        );
    }
    let (managers, cpus, memory) = (arguments.managers, arguments.cpus, arguments.memory);
    let text = format!(
        "cluster:\n  managers: [{{count: {managers}, cpus: {cpus}, memory: {memory}}}]\n  \
         workers: [{{cpus: {cpus}, memory: {memory}}}]\n"
    );
    Ok(input::parse(&text, "--cpus and --memory", color))
}

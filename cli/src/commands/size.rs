//! `swarmlab size`

use std::io;

use swarmlab_core::plan::Deployment;
use swarmlab_core::scenario::Scenario;
use swarmlab_core::shell::HostShells;
use swarmlab_core::sizing::{self, Lose, ResizableCluster};

use crate::args::{self, Color};
use crate::exit_code::ExitCode;
use crate::output::complain;
use crate::{input, report, stacks};

pub(crate) fn run(arguments: &args::Size, color: Color) -> io::Result<ExitCode> {
    let Some(mut scenario) = scenario(arguments, color)? else {
        return Ok(ExitCode::Input);
    };
    let here = std::env::current_dir()?;
    let here = here.to_string_lossy();
    let stacks = arguments.stacks.chunks(1);
    let stacks: Vec<Deployment> = stacks
        .map(|file| stacks::question(file, None, &here))
        .collect();
    let files: Vec<String> = stacks
        .iter()
        .flat_map(|stack| stack.files.clone())
        .collect();
    let client = stacks::bring_files(&mut scenario, &arguments.stacks, &files)?;
    let cluster = cluster(arguments, scenario, client);
    let sizing = match sizing::size(&cluster, &stacks, &arguments.lose) {
        Ok(sizing) => sizing,
        Err(error) => {
            complain!("swarmlab: {error}");
            return Ok(ExitCode::Input);
        }
    };
    report::write(
        &sizing::document(&sizing),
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

fn cluster(arguments: &args::Size, scenario: Scenario, client: HostShells) -> ResizableCluster {
    if arguments.against.is_some() {
        return ResizableCluster::existing(scenario);
    }
    let zone = match &arguments.lose {
        Lose::Zone(label) => Some(label.clone()),
        _ => None,
    };
    ResizableCluster::new(scenario, client, zone)
}

fn scenario(arguments: &args::Size, color: Color) -> io::Result<Option<Scenario>> {
    if let Some(path) = &arguments.against {
        return input::scenario(path, color);
    }
    let (managers, cpus, memory) = (arguments.managers, arguments.cpus, arguments.memory);
    let text = format!(
        "cluster:\n  managers: [{{count: {managers}, cpus: {cpus}, memory: {memory}}}]\n  \
         workers: [{{cpus: {cpus}, memory: {memory}}}]\n"
    );
    Ok(input::parse(&text, "--cpus and --memory", color))
}

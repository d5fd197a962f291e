//! `swarmlab size`

use std::io;

use swarmlab_core::project::{ReportSubject, StackProject};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::sizing::{self, Lose, ResizableCluster};

use crate::args::{self, Color};
use crate::cluster;
use crate::exit_code::ExitCode;
use crate::gate::Gate;
use crate::mask;
use crate::report::{self, Report};
use crate::stacks::PlainFiles;
use crate::subject::{self, Sources};

pub(crate) fn run(arguments: &args::Size, color: Color) -> io::Result<ExitCode> {
    let gate = Gate::read(&arguments.gate, color)?;
    let Some(mut sources) = Sources::read(&arguments.inputs, PlainFiles::Stacks, &[], color)?
    else {
        return Ok(ExitCode::Input);
    };
    let is_described =
        arguments.managers.is_some() || arguments.cpus.is_some() || arguments.memory.is_some();
    sources.refuse_beside_cluster(is_described, "--managers, --cpus and --memory")?;
    let Some(scenario) = sources.base_cluster(color, |it| new_cluster(arguments, it))? else {
        return Ok(ExitCode::Input);
    };
    let mut cluster = ResizableCluster::of(scenario.clone(), &arguments.limits.budget().into());
    let (mut sizing, review) = match &sources.project {
        Some(project) => {
            let client = project.client().clone();
            cluster = match &arguments.lose {
                _ if sources.cluster.is_some() => cluster.deployed_by(client),
                Lose::Zone(label) => cluster.assuming(client, Some(label.clone())),
                _ => cluster.assuming(client, None),
            };
            let (sizing, review) = project
                .size(&cluster, &arguments.lose)
                .map_err(|it| subject::refusal(project, &it.to_string()))?;
            (sizing, Some(review))
        }
        None => (
            sizing::size(&cluster, &[], &arguments.lose).map_err(mask::error_of)?,
            None,
        ),
    };
    gate.apply(&mut sizing.verdict)?;
    if let Some(review) = review.as_ref().filter(|_| !arguments.detail.no_remedies) {
        review.test_size(&mut sizing, &cluster, &arguments.lose);
    }
    let mut document = sizing::document(&sizing);
    if let (Some(given), None) = (&sources.cluster, &review) {
        cluster::place_cases(&mut document, given.path.as_deref(), &scenario);
    }
    let report = Report::new(
        document,
        review.as_ref(),
        ReportSubject::Size(&sizing),
        arguments.detail,
    );
    report::write(
        &report.whole.title,
        &report,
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

/// The managers and one worker.
fn new_cluster(arguments: &args::Size, project: &mut StackProject) -> io::Result<ParsedScenario> {
    let stated = project.stated_nodes().map(|(managers, _)| managers);
    let managers = arguments.managers.or(stated).unwrap_or(3);
    let cpus = arguments.cpus.map_or("4".to_owned(), |it| it.to_string());
    let memory = arguments
        .memory
        .map_or("16GB".to_owned(), |it| it.to_string());
    let text = format!(
        "cluster:\n  managers: [{{count: {managers}, cpus: {cpus}, memory: {memory}}}]\n  \
         workers: [{{cpus: {cpus}, memory: {memory}}}]\n"
    );
    let (mut scenario, _) = ParsedScenario::parse(&text)
        .map_err(|it| io::Error::other(format!("--cpus and --memory: {it}")))?;
    project.place_on_new(&mut scenario);
    Ok(scenario)
}

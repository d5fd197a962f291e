//! `swarmlab size`

use std::io;

use swarmlab_core::internal::project::{
    ReportSubject, StackProject, StackReview, add_mistakes_of_scenario,
};
use swarmlab_core::internal::sizing::{self, Lose, ResizableCluster, Sizing};
use swarmlab_core::scenario::ParsedScenario;

use crate::args::{self, Color};
use crate::cluster;
use crate::exit_code::ExitCode;
use crate::gate::Gate;
use crate::mask;
use crate::report::{self, Report};
use crate::stacks::PlainFiles;
use crate::subject::{self, Sources};

// The defaults for a new cluster.
const DEFAULT_MANAGER_COUNT: u32 = 3;
const DEFAULT_CPUS: &str = "4";
const DEFAULT_MEMORY: &str = "16GB";

/// Reports how many workers a cluster needs to survive the loss that `--lose` names.
pub(crate) fn run(arguments: &args::Size, color: Color) -> io::Result<ExitCode> {
    let gate = Gate::read(&arguments.gate, color)?;
    let Some(mut sources) = Sources::read(
        &arguments.inputs,
        PlainFiles::Stacks,
        arguments.docker,
        &[],
        color,
    )?
    else {
        return Ok(ExitCode::Input);
    };

    let describes_new_cluster =
        arguments.managers.is_some() || arguments.cpus.is_some() || arguments.memory.is_some();
    sources.refuse_beside_cluster(describes_new_cluster, "--managers, --cpus and --memory")?;
    let Some(scenario) = sources.base_cluster(arguments.docker, color, |project| {
        new_cluster(arguments, project)
    })?
    else {
        return Ok(ExitCode::Input);
    };

    let cluster = resizable_cluster(&scenario, &sources, arguments);
    let (mut sizing, review) = find_size(&cluster, sources.project.as_ref(), &arguments.lose)?;
    if review.is_none() {
        let options = arguments.limits.budget().into();
        add_mistakes_of_scenario(&mut sizing.verdict, &scenario, &options);
    }

    gate.decide_what_fails(&mut sizing.verdict)?;
    if !arguments.detail.no_remedies
        && let Some(review) = &review
    {
        // Sizes the cluster again with remedies for the worst findings, and adds the results.
        review.test_size(&mut sizing, &cluster, &arguments.lose);
    }

    let mut document = sizing::document(&sizing);
    // With stack files, the review points the test cases at lines of those instead.
    if review.is_none()
        && let Some(given) = &sources.cluster
    {
        cluster::locate_test_cases(&mut document, given.path.as_deref(), &scenario);
    }
    let report_subject = ReportSubject::Size(&sizing);
    let report = Report::new(document, review.as_ref(), report_subject, arguments.detail);
    let suite = &report.whole.title;
    report::write(suite, &report, &sizing, &arguments.reports, color)?;
    Ok(ExitCode::ok_if(sizing.succeeds()))
}

/// Sizes a cluster. If there are stack files, they are deployed to it and get a review.
fn find_size<'p>(
    cluster: &ResizableCluster,
    project: Option<&'p StackProject>,
    lose: &Lose,
) -> io::Result<(Sizing, Option<StackReview<'p>>)> {
    let Some(project) = project else {
        let sizing = sizing::size(cluster, &[], lose).map_err(mask::error_of)?;
        return Ok((sizing, None));
    };

    let (sizing, review) = project
        .size(cluster, lose)
        .map_err(|error| subject::refusal(project, &error.to_string()))?;
    Ok((sizing, Some(review)))
}

/// Returns the cluster to resize, with the client that deploys the stack files, if there are any.
fn resizable_cluster(
    scenario: &ParsedScenario,
    sources: &Sources,
    arguments: &args::Size,
) -> ResizableCluster {
    let cluster = ResizableCluster::of(scenario.clone(), &arguments.limits.budget().into());
    let Some(project) = &sources.project else {
        return cluster;
    };

    let client = project.client().clone();
    let is_users_cluster = sources.cluster.is_some();
    if is_users_cluster {
        cluster.deployed_by(client)
    } else {
        cluster.assuming(client, zone_label(&arguments.lose))
    }
}

/// Returns the label of `--lose zone=LABEL`.
fn zone_label(lose: &Lose) -> Option<String> {
    match lose {
        Lose::Zone(label) => Some(label.clone()),
        _ => None,
    }
}

/// Returns the cluster that sizing starts from if the user has none: the managers and one worker.
fn new_cluster(arguments: &args::Size, project: &mut StackProject) -> io::Result<ParsedScenario> {
    let stated = project.stated_nodes().map(|(managers, _)| managers);
    let managers = arguments
        .managers
        .or(stated)
        .unwrap_or(DEFAULT_MANAGER_COUNT);
    let cpus = arguments
        .cpus
        .map_or(DEFAULT_CPUS.to_owned(), |cpus| cpus.to_string());
    let memory = arguments
        .memory
        .map_or(DEFAULT_MEMORY.to_owned(), |bytes| bytes.to_string());

    let text = format!(
        "cluster:\n  managers: [{{count: {managers}, cpus: {cpus}, memory: {memory}}}]\n  \
         workers: [{{cpus: {cpus}, memory: {memory}}}]\n"
    );
    let (mut scenario, _) = ParsedScenario::parse(&text)
        .map_err(|mistakes| io::Error::other(format!("--cpus and --memory: {mistakes}")))?;
    project.place_on_new(&mut scenario);
    Ok(scenario)
}

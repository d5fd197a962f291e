//! Turns a deployment into a step of the cluster's scenario, so that `check`, `sweep` and `compare`
//! can run it.

use super::{Deployment, PlanOptions, WATCH_NS};
use crate::base::collections::{CollectTree as _, StableSort as _};
use crate::base::time::{MILLISECOND, SECOND, SimTime};
use crate::run::scenario::{Action, ParsedScenario, Step, When};

/// The folder into which the deployment's files are moved if any has the same name as a file of the
/// cluster.
const NAME_CONFLICT_FOLDER: &str = "new/";

impl Deployment {
    /// Returns the cluster's scenario with this deployment as a further step, at the first whole
    /// second from `rested_at` on. Files in `directory` get paths relative to it. Only variables
    /// that the scenario uses are kept.
    pub fn rehearsal(
        &self,
        cluster: &ParsedScenario,
        options: &PlanOptions,
        rested_at: SimTime,
        directory: &str,
    ) -> ParsedScenario {
        rehearsal_of(
            std::slice::from_ref(self),
            cluster,
            options,
            rested_at,
            directory,
        )
    }
}

/// Returns `cluster` with one more step, which deploys the stacks in order at the first whole
/// second from `rested_at`. Files in `directory` get names relative to it. Variables that neither
/// the stack files nor the steps use are dropped.
pub(crate) fn rehearsal_of(
    stacks: &[Deployment],
    cluster: &ParsedScenario,
    options: &PlanOptions,
    rested_at: SimTime,
    directory: &str,
) -> ParsedScenario {
    let mut scenario = cluster.clone();

    // Rename the files, both in the scenario and in the commands that deploy them.
    let prefix = if has_name_conflict(cluster, directory) {
        NAME_CONFLICT_FOLDER
    } else {
        ""
    };
    let renamed = |name: &String| match path_within(directory, name) {
        Some(name) => format!("{prefix}{name}"),
        None => name.clone(),
    };
    let files = cluster.files.iter();
    scenario.files = files
        .map(|(name, text)| (renamed(name), text.clone()))
        .collect_tree();

    let line = deployment_line(stacks, cluster, options, &renamed);
    let at = SimTime(rested_at.as_nanos().next_multiple_of(SECOND));
    add_deployment_step(&mut scenario, at, line);

    let used_variables = super::variables::used(cluster, stacks);
    scenario
        .environment
        .retain(|name, _| used_variables.contains(name));
    scenario
}

/// Returns a line that deploys the stacks from their `renamed` files, and stops at the first error.
fn deployment_line(
    stacks: &[Deployment],
    cluster: &ParsedScenario,
    options: &PlanOptions,
    renamed: &dyn Fn(&String) -> String,
) -> String {
    let lines: Vec<String> = stacks
        .iter()
        .map(|stack| {
            let files = stack.files.iter().map(renamed).collect();
            let moved = Deployment {
                files,
                ..stack.clone()
            };
            moved.line(cluster, options)
        })
        .collect();
    lines.join(" && ")
}

/// Whether a file in `directory` would overwrite a file of the cluster under its relative name. A
/// new version of a stack file often has the deployed one's name.
fn has_name_conflict(cluster: &ParsedScenario, directory: &str) -> bool {
    cluster
        .files
        .keys()
        .filter_map(|path| path_within(directory, path))
        .any(|name| cluster.files.contains_key(name))
}

/// Returns the name that a file gets in the scenario, if it is in `directory`.
fn path_within<'p>(directory: &str, path: &'p str) -> Option<&'p str> {
    let name = path.strip_prefix(directory)?.strip_prefix('/')?;
    // Rename the file `-`, because docker would read it from standard input, which the scenario
    // does not have.
    Some(if name == "-" { "stdin.yml" } else { name })
}

/// Adds a step that types `line`, and lets the scenario run long enough to see its effects.
fn add_deployment_step(scenario: &mut ParsedScenario, at: SimTime, line: String) {
    let action = Action::Run {
        on: scenario.first_manager().to_owned(),
        line,
    };
    scenario.steps.push(Step::new(at, action));
    // Sort the steps, because read-only steps of the scenario may come after the deployment.
    scenario.steps.order_by_key(|step| step.at);

    // Check `at: end` expectations just before the deployment, because they describe the cluster
    // without it.
    let before = SimTime(at.as_nanos().saturating_sub(MILLISECOND));
    for expectation in &mut scenario.expectations {
        if expectation.when == When::End {
            expectation.when = When::At(before);
        }
    }

    scenario.until = scenario.until.map(|until| until.max(at + WATCH_NS));
}

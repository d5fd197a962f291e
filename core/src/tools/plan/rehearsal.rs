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

/// Like [`Deployment::rehearsal`], for several stacks. A single step deploys them in order.
pub(crate) fn rehearsal_of(
    stacks: &[Deployment],
    cluster: &ParsedScenario,
    options: &PlanOptions,
    rested_at: SimTime,
    directory: &str,
) -> ParsedScenario {
    let (mut scenario, used) = (cluster.clone(), super::variables::used(cluster, stacks));
    let inside = |name: &str| {
        let name = name.strip_prefix(directory)?.strip_prefix('/')?;
        // Rename the file `-`, because docker would read it from standard input, which the scenario
        // does not have.
        Some(if name == "-" { "stdin.yml" } else { name }.to_owned())
    };
    // Avoid overwriting the cluster's files: a new version of a stack file often has the deployed
    // one's name.
    let is_taken =
        |name: &String| inside(name).is_some_and(|name| cluster.files.contains_key(&name));
    let folder = if cluster.files.keys().any(is_taken) {
        NAME_CONFLICT_FOLDER
    } else {
        ""
    };
    let called = |name: &String| match inside(name) {
        Some(name) => format!("{folder}{name}"),
        None => name.clone(),
    };
    let files = cluster.files.iter();
    scenario.files = files
        .map(|(name, text)| (called(name), text.clone()))
        .collect_tree();
    let lines = stacks.iter().map(|it| {
        let files = it.files.iter().map(called).collect();
        Deployment {
            files,
            ..it.clone()
        }
        .line(cluster, options)
    });
    let at = SimTime(rested_at.as_nanos().next_multiple_of(SECOND));
    let action = Action::Run {
        on: scenario.first_manager().to_owned(),
        line: lines.collect::<Vec<_>>().join(" && "),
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
    scenario.environment.retain(|name, _| used.contains(name));
    scenario
}

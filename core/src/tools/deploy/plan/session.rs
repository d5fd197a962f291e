//! Plans the deployment of stack files from within an interactive console session.

use super::{
    Deployment, DeploymentPlan, PlanOptions, SettledCluster, assume_unread, override_variables,
};
use crate::base::diagnostic::Diagnostics;
use crate::base::time::{SECOND, SimTime};
use crate::docker::cli::stack::LABEL_NAMESPACE;
use crate::docker::compose::{self, Purpose};
use crate::run::console::Console;
use crate::run::scenario::ParsedScenario;
use crate::shell::{WORKING_DIRECTORY, absolute};

/// The directory of the first manager into which the console's files are copied for the deployment.
const COPIES: &str = "/stack-files";

/// Plans a deployment once the swarm of a session is idle. Later steps of the session's scenario
/// are ignored. The files are named as in [`Console::files`].
pub fn plan_in_session(
    console: &Console,
    deployment: &Deployment,
) -> Result<DeploymentPlan, Diagnostics> {
    let mut scenario = scenario_so_far(console);

    // The client reads the files to prepare the plan, and the scenario to deploy them.
    let mut client = console.host();
    for (name, text) in console.files() {
        let path = absolute(COPIES, &name);
        client.give(&path, &*text);
        scenario.files.insert(path, text.to_string());
    }

    let files = deployment.files.iter().map(|it| absolute(COPIES, it));
    let mut deployment = Deployment {
        files: files.collect(),
        ..deployment.clone()
    };
    // If an import could not read the secrets, for example, add those that the files need.
    deployment.assumed = assume_unread(&mut scenario, &client, &deployment.files);

    let budget = console.simulation().budget();
    let mut simulation = SettledCluster::of(&scenario, &budget.into())?.simulation;
    // Start the plan at a whole second, so that the milliseconds that typed lines took do not show
    // in its durations.
    let rested_at = simulation.moment().time.as_nanos();
    simulation.run_until(SimTime(rested_at.next_multiple_of(SECOND)));

    // Export the session's values of the variables that the files use.
    override_variables(&mut simulation, &mut scenario, &deployment, &client);
    let mut plan = deployment.plan(&simulation, &scenario, &PlanOptions::default());
    plan.relative_to(COPIES);
    Ok(plan)
}

/// Returns the steps that a session has taken until now, without its expectations and its lesson.
fn scenario_so_far(console: &Console) -> ParsedScenario {
    let now = console.simulation().moment().time;
    let mut scenario = console.saved();
    scenario.expectations.clear();
    scenario.steps.retain(|step| step.at <= now);
    scenario.lesson = None;
    scenario
}

/// Guesses which deployed stack `files` are a new version of. Returns the stack that has most of
/// their services.
pub fn likely_stack(console: &Console, files: &[String]) -> Option<String> {
    let files: Vec<String> = files
        .iter()
        .map(|it| absolute(WORKING_DIRECTORY, it))
        .collect();
    let config = compose::load_files(&console.host(), &files, Purpose::Deploy).ok()?;

    let store = &console.simulation().swarm().kernel.store;
    let stacks: Vec<&String> = store
        .services()
        .filter_map(|service| {
            let stack = service.spec.annotations.labels.get(LABEL_NAMESPACE)?;
            let name = service.name().strip_prefix(&**stack)?.strip_prefix('_')?;
            config
                .services
                .iter()
                .any(|it| it.name == name)
                .then_some(stack)
        })
        .collect();

    // A stack is listed once for each matching service. Reversing makes the first win a tie.
    stacks
        .iter()
        .rev()
        .max_by_key(|stack| stacks.iter().filter(|other| other == stack).count())
        .map(|&stack| stack.clone())
}

//! Finds and sets the environment variables that a deployment uses. A saved scenario must not
//! contain any others.

use super::Deployment;
use crate::base::collections::{BTreeSet, FlatSet};
use crate::docker::compose::{referred_files, variable_uses};
use crate::run::scenario::{Action, Scenario, Step};
use crate::run::simulation::{Simulation, follow_lines};
use crate::shell::{HostShells, quoted};

/// Adds the variables of `caller` to a scenario. Skips variables that the scenario's own steps and
/// files mention, because they would change the cluster that these steps build. Call this before
/// the planned files are added.
pub fn share_variables(cluster: &mut Scenario, caller: &HostShells) {
    let mut own = used_by_steps(cluster);
    let in_files = cluster.files.values().flat_map(|text| in_script(text));
    own.extend(in_files.map(str::to_owned));
    let shared = caller.shell().variables().filter(|it| !own.contains(it.0));
    for (name, value) in shared {
        let known = cluster.environment.entry(name.to_owned());
        known.or_insert_with(|| value.to_owned());
    }
}

/// Returns an `export` command with `caller`'s values of the deployment's variables, or `None` if
/// `client` already has them.
pub(crate) fn export_line(
    question: &Deployment,
    caller: &HostShells,
    client: &HostShells,
) -> Option<String> {
    let uses = variable_uses(caller, &question.files).unwrap_or_default();
    let changed = uses.iter().filter_map(|name| {
        let value = caller
            .variable(name)
            .filter(|value| client.variable(name) != Some(value))?;
        Some(format!("{name}={}", quoted(value)))
    });
    let changed: FlatSet<String> = changed.collect();
    let changed: Vec<String> = changed.into_iter().collect();
    (!changed.is_empty()).then(|| format!("export {}", changed.join(" ")))
}

/// Gives the variables that the stack files use the values of `caller`, where the simulated shell
/// has different ones. The new values come from an added `export` step, so the scenario's earlier
/// steps keep theirs.
pub fn override_variables(
    simulation: &mut Simulation,
    cluster: &mut Scenario,
    question: &Deployment,
    caller: &HostShells,
) {
    let mut client = simulation.swarm().kernel.client.clone();
    client.stand_at(cluster.first_manager());
    if let Some(line) = export_line(question, caller, &client) {
        let action = Action::Run {
            on: cluster.first_manager().to_owned(),
            line,
        };
        cluster
            .steps
            .push(Step::new(simulation.moment().time, action.clone()));
        simulation.act(action);
    }
}

/// Returns the variables that the stack files or the steps of the scenario use.
pub(super) fn used(cluster: &Scenario, stacks: &[Deployment]) -> BTreeSet<String> {
    let mut names = used_by_steps(cluster);
    let client = cluster.client();
    names.extend(
        stacks
            .iter()
            .filter_map(|it| variable_uses(&client, &it.files))
            .flatten(),
    );
    names
}

fn used_by_steps(cluster: &Scenario) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    let followed = follow_lines(cluster);
    let (client, mut others) = (&followed.client, followed.paths.clone());
    for path in followed.paths.iter().map(std::slice::from_ref) {
        if let Some(more) = variable_uses(client, path) {
            names.extend(more);
            let referred = referred_files(client, path);
            others.retain(|other| *other != path[0] && !referred.contains_key(other));
        }
    }
    // Any other file that the steps read may be a script.
    let scripts = others.iter().filter_map(|path| client.files().read(path));
    let lines = cluster.steps.iter().filter_map(|step| match &step.action {
        Action::Run { line, .. } => Some(line.as_str()),
        _ => None,
    });
    for script in scripts.map(|text| &**text).chain(lines) {
        names.extend(in_script(script).map(str::to_owned));
    }
    names
}

/// Returns the variable names in `$NAME`, `${NAME}` and `--env NAME`. Also returns each whole line,
/// since an env file can have a bare name.
fn in_script(script: &str) -> impl Iterator<Item = &str> {
    let is_of_name = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
    let lines = script.lines().map(str::trim);
    lines
        .filter(|line| !line.starts_with('#'))
        .flat_map(move |line| {
            let expanded = line.split('$').skip(1).filter_map(move |rest| {
                rest.trim_start_matches('{')
                    .split(|it| !is_of_name(it))
                    .next()
            });
            let pairs = line.split_whitespace().zip(line.split_whitespace().skip(1));
            let passed = pairs.filter(|(option, _)| ["-e", "--env", "--env-add"].contains(option));
            expanded.chain(passed.map(|(_, name)| name)).chain([line])
        })
}

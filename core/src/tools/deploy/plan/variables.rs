//! Finds and sets the environment variables that a deployment uses. A saved scenario must not
//! contain any others.

use super::Deployment;
use crate::base::collections::{BTreeSet, FlatSet};
use crate::docker::compose::{referred_files, variable_uses};
use crate::run::scenario::{Action, ParsedScenario, Step};
use crate::run::simulation::{Simulation, follow_lines};
use crate::shell::{HostShells, quoted};

/// Adds the variables of `caller` to a scenario. Skips variables that the scenario's own steps and
/// files mention, because they would change the cluster that these steps build. Call this before
/// the planned files are added.
pub(crate) fn share_variables(cluster: &mut ParsedScenario, caller: &HostShells) {
    let mut mentioned = used_by_steps(cluster);
    let in_files = cluster.files.values().flat_map(|text| in_script(text));
    mentioned.extend(in_files.map(str::to_owned));

    for (name, value) in caller.shell().variables() {
        if !mentioned.contains(name) {
            cluster
                .environment
                .entry(name.to_owned())
                .or_insert_with(|| value.to_owned());
        }
    }
}

/// Returns an `export` command with `caller`'s values of the deployment's variables, or `None` if
/// `client` already has them.
pub(crate) fn export_line(
    deployment: &Deployment,
    caller: &HostShells,
    client: &HostShells,
) -> Option<String> {
    let uses = variable_uses(caller, &deployment.files).unwrap_or_default();
    let mut assignments = FlatSet::new();
    for name in &uses {
        if let Some(value) = caller.variable(name)
            && client.variable(name) != Some(value)
        {
            assignments.insert(format!("{name}={}", quoted(value)));
        }
    }

    let assignments = Vec::from_iter(assignments);
    (!assignments.is_empty()).then(|| format!("export {}", assignments.join(" ")))
}

/// Gives the variables that the stack files use the values of `caller`, where the simulated shell
/// has different ones. The new values come from an added `export` step, so the scenario's earlier
/// steps keep theirs.
pub(crate) fn override_variables(
    simulation: &mut Simulation,
    cluster: &mut ParsedScenario,
    deployment: &Deployment,
    caller: &HostShells,
) {
    let mut client = simulation.swarm().kernel.client.clone();
    client.stand_at(cluster.first_manager());

    if let Some(line) = export_line(deployment, caller, &client) {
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
pub(super) fn used(cluster: &ParsedScenario, stacks: &[Deployment]) -> BTreeSet<String> {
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

fn used_by_steps(cluster: &ParsedScenario) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    let followed = follow_lines(cluster);
    let client = &followed.client;

    // Take the variables of the stack files among the files that the steps read.
    let mut other_paths = followed.paths.clone();
    for path in &followed.paths {
        let files = std::slice::from_ref(path);
        if let Some(variables) = variable_uses(client, files) {
            names.extend(variables);
            let referred = referred_files(client, files);
            other_paths.retain(|other| other != path && !referred.contains_key(other));
        }
    }

    // Any other file that the steps read may be a script.
    let scripts = other_paths
        .iter()
        .filter_map(|path| client.files().read(path));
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
    script
        .lines()
        .map(str::trim)
        .filter(|line| !line.starts_with('#'))
        .flat_map(|line| {
            expanded_names(line)
                .chain(env_flag_values(line))
                .chain([line])
        })
}

fn expanded_names(line: &str) -> impl Iterator<Item = &str> {
    line.split('$').skip(1).filter_map(|after_dollar| {
        let ends_name = |letter: char| !letter.is_ascii_alphanumeric() && letter != '_';
        after_dollar.trim_start_matches('{').split(ends_name).next()
    })
}

fn env_flag_values(line: &str) -> impl Iterator<Item = &str> {
    line.split_whitespace()
        .zip(line.split_whitespace().skip(1))
        .filter(|(flag, _)| ["-e", "--env", "--env-add"].contains(flag))
        .map(|(_, value)| value)
}

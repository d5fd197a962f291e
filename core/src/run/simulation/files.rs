//! Gives a scenario the files that its commands read from the user's disk.

use crate::base::collections::BTreeSet;
use crate::docker::call::files_of;
use crate::run::scenario::{Action, Scenario};
use crate::shell::{HostShells, Line};

/// Gives a scenario the files that its lines read, and those that these refer to. A file that `read` does
/// not find stays missing: the command that reads it fails.
pub fn bring_files(scenario: &mut Scenario, read: impl FnMut(&str) -> Option<String>) {
    bring_files_of(scenario, &lines_of(scenario), read);
}

/// The same for other lines.
pub(crate) fn bring_files_of(
    scenario: &mut Scenario,
    lines: &[Line],
    mut read: impl FnMut(&str) -> Option<String>,
) {
    let mut asked = BTreeSet::new();
    loop {
        let client = scenario.client();
        let mut missing = missing_of(lines, &client);
        let Some(name) = missing.find(|name| asked.insert(name.clone())) else {
            return;
        };
        if let Some(text) = read(&name) {
            scenario.files.insert(name, text);
        }
    }
}

/// The files that the lines of a scenario read and that it does not provide.
pub fn missing_files(scenario: &Scenario) -> Vec<String> {
    missing_of(&lines_of(scenario), &scenario.client()).collect()
}

fn lines_of(scenario: &Scenario) -> Vec<Line> {
    let lines = scenario.steps.iter().filter_map(|step| match &step.action {
        Action::Run { line, .. } => Some(line.as_str().into()),
        _ => None,
    });
    lines.collect()
}

fn missing_of(lines: &[Line], client: &HostShells) -> impl Iterator<Item = String> {
    let names = lines.iter().flat_map(|line| files_of(line, client));
    names.filter(|name| client.read(name).is_err())
}

//! Gives a scenario the files that its commands read from the user's disk.

use crate::base::collections::BTreeSet;
use crate::docker::call::DryRun;
use crate::run::scenario::{Action, Scenario};
use crate::shell::{Call, HostShells, Line, WORKING_DIRECTORY, absolute};

/// Gives a scenario the files that its lines read, and those that these refer to. A file that
/// `read` does not find stays missing: the command that reads it fails.
///
/// Names are relative to the folder of the scenario. One that ends with a slash asks whether `cd`
/// can enter a folder: any text says that it can.
pub fn bring_files(scenario: &mut Scenario, read: impl FnMut(&str) -> Option<String>) {
    bring_files_of(scenario, &[], read);
}

/// The same with further lines, which are typed at the first manager after the steps.
pub(crate) fn bring_files_of(
    scenario: &mut Scenario,
    more: &[Line],
    mut read: impl FnMut(&str) -> Option<String>,
) {
    let mut brought = Vec::new();
    follow(
        scenario,
        more,
        &mut |name| {
            let text = read(name)?;
            brought.push((name.to_owned(), text.clone()));
            Some(text)
        },
        &mut |_, _| {},
    );
    scenario.files.extend(brought);
}

/// The files that the lines of a scenario read and that it does not provide.
pub fn missing_files(scenario: &Scenario) -> Vec<String> {
    let mut names = Vec::new();
    follow(
        scenario,
        &[],
        &mut |name| {
            names.extend((!name.ends_with('/')).then(|| name.to_owned()));
            None
        },
        &mut |_, _| {},
    );
    names
}

/// What a dry run of the lines of a scenario has found.
pub(crate) struct FollowedLines {
    /// The files and shells of the machines at the end.
    pub(crate) client: HostShells,
    /// The absolute paths of the files that the lines read.
    pub(crate) paths: BTreeSet<String>,
}

/// Runs the lines of a scenario dry.
pub(crate) fn follow_lines(scenario: &Scenario) -> FollowedLines {
    follow_calls(scenario, &[], &mut |_, _| {})
}

/// The same with further lines. `see` gets each call of a program, and the client as that program
/// finds it.
pub(crate) fn follow_calls(
    scenario: &Scenario,
    more: &[Line],
    see: &mut dyn FnMut(&Call, &HostShells),
) -> FollowedLines {
    follow(scenario, more, &mut |_| None, see)
}

/// Runs lines dry, in order, and asks once for each file that the scenario does not provide.
fn follow(
    scenario: &Scenario,
    more: &[Line],
    read: &mut dyn FnMut(&str) -> Option<String>,
    see: &mut dyn FnMut(&Call, &HostShells),
) -> FollowedLines {
    let (given, mut client) = (scenario.client(), scenario.client());
    let (mut dry_run, mut paths) = (DryRun::after(scenario.files.keys()), BTreeSet::new());
    let lines = scenario.steps.iter().filter_map(|step| match &step.action {
        Action::Run { on, line } => Some((on.as_str(), Line::from(line.as_str()))),
        _ => None,
    });
    let more = more.iter().map(|it| (scenario.first_manager(), it.clone()));
    for (on, line) in lines.chain(more) {
        client.stand_at(on);
        // A file can name further ones, so the line runs again after each.
        client = 'line: loop {
            let mut after = client.clone();
            for name in dry_run.watched_line(&line, &mut after, see) {
                let path = absolute(WORKING_DIRECTORY, &name);
                let is_written = client.files().read(&path).is_some();
                // An earlier line may only have appended to a file beside the scenario.
                let is_own = is_written && (name.starts_with('/') || name.starts_with("../"));
                if !paths.insert(path) || is_own || given.read(&name).is_ok() {
                    continue;
                }
                if let Some(text) = read(&name).filter(|_| !is_written) {
                    client.give(&name, text);
                    continue 'line;
                }
            }
            break after;
        };
    }
    FollowedLines { client, paths }
}

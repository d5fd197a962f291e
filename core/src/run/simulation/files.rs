//! Gives a scenario the files that its commands read from the user's disk.

use crate::base::collections::BTreeSet;
use crate::docker::call::DryRun;
use crate::run::scenario::ParsedScenario;
use crate::shell::{Call, HostShells, Line, WORKING_DIRECTORY, absolute};

/// Gives a scenario the files that its lines read, and those that these refer to. A file that
/// `read` does not find stays missing: the command that reads it fails.
///
/// Names are relative to the folder of the scenario. One that ends with a slash asks whether `cd`
/// can enter a folder: any text says that it can.
pub fn bring_files(scenario: &mut ParsedScenario, read: impl FnMut(&str) -> Option<String>) {
    bring_files_of(scenario, &[], read);
}

/// Like [`bring_files`], with further lines that are typed at the first manager after the steps.
pub(crate) fn bring_files_of(
    scenario: &mut ParsedScenario,
    extra_lines: &[Line],
    mut read: impl FnMut(&str) -> Option<String>,
) {
    let mut brought = Vec::new();
    let mut read_and_keep = |name: &str| {
        let text = read(name)?;
        brought.push((name.to_owned(), text.clone()));
        Some(text)
    };
    follow(scenario, extra_lines, &mut read_and_keep, &mut |_, _| {});
    scenario.files.extend(brought);
}

/// What a dry run of the lines of a scenario has found.
pub(crate) struct FollowedLines {
    /// The files and shells of the machines at the end.
    pub(crate) client: HostShells,
    /// The absolute paths of the files that the lines read.
    pub(crate) paths: BTreeSet<String>,
}

/// Runs the lines of a scenario dry.
pub(crate) fn follow_lines(scenario: &ParsedScenario) -> FollowedLines {
    follow_calls(scenario, &[], &mut |_, _| {})
}

/// Runs the lines of a scenario and some further ones dry. `on_call` gets each call of a program,
/// and the client as that program finds it.
pub(crate) fn follow_calls(
    scenario: &ParsedScenario,
    extra_lines: &[Line],
    on_call: &mut dyn FnMut(&Call, &HostShells),
) -> FollowedLines {
    follow(scenario, extra_lines, &mut |_| None, on_call)
}

/// Runs lines dry, in order, and asks once for each file that the scenario does not provide.
fn follow(
    scenario: &ParsedScenario,
    extra_lines: &[Line],
    read: &mut dyn FnMut(&str) -> Option<String>,
    on_call: &mut dyn FnMut(&Call, &HostShells),
) -> FollowedLines {
    let mut search = InputFileSearch {
        provided: scenario.client(),
        client: scenario.client(),
        dry_run: DryRun::after(scenario.files.keys()),
        paths: BTreeSet::new(),
    };

    for step in &scenario.steps {
        if let Some((on, line)) = step.action.command() {
            search.follow_line(on, &Line::from(line), read, on_call);
        }
    }
    for line in extra_lines {
        search.follow_line(scenario.first_manager(), line, read, on_call);
    }

    FollowedLines {
        client: search.client,
        paths: search.paths,
    }
}

/// A dry run that is looking for the files which its lines read.
struct InputFileSearch {
    /// The machines with only the files that the scenario provides.
    provided: HostShells,
    /// The machines after the lines so far.
    client: HostShells,
    dry_run: DryRun,
    /// The absolute paths of the files that the lines so far read.
    paths: BTreeSet<String>,
}

impl InputFileSearch {
    fn follow_line(
        &mut self,
        on: &str,
        line: &Line,
        read: &mut dyn FnMut(&str) -> Option<String>,
        on_call: &mut dyn FnMut(&Call, &HostShells),
    ) {
        self.client.stand_at(on);

        // A file can name further ones, so the line runs again after each.
        loop {
            let mut after = self.client.clone();
            let names = self.dry_run.watched_line(line, &mut after, on_call);
            let has_new_file = names.iter().any(|name| self.bring_file(name, read));
            if !has_new_file {
                self.client = after;
                return;
            }
        }
    }

    /// Notes that a line reads a file, and asks for it if it can be on the user's disk. Returns
    /// whether the client has got a new file.
    fn bring_file(&mut self, name: &str, read: &mut dyn FnMut(&str) -> Option<String>) -> bool {
        let path = absolute(WORKING_DIRECTORY, name);
        let is_written = self.client.files().read(&path).is_some();
        // An earlier line may only have appended to a file beside the scenario.
        let is_made_by_line = is_written && (name.starts_with('/') || name.starts_with("../"));
        let is_first_read = self.paths.insert(path);
        if !is_first_read || is_made_by_line || self.provided.read(name).is_ok() {
            return false;
        }

        // The caller is asked even for a written file, but its text must not undo that write.
        match read(name) {
            Some(text) if !is_written => {
                self.client.give(name, text);
                true
            }
            _ => false,
        }
    }
}

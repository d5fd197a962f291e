//! The user's own files.
//!
//! A simulated machine has only the files of its scenario and those that commands write. A caller
//! can provide a file before the line that reads it is typed. It is written by a command of its
//! own, so that it is saved, undone and replayed like everything else.

use std::sync::Arc;

use super::Console;
use crate::docker::call::DryRun;
use crate::run::scenario::addressed;
use crate::run::simulation::{SWARM_DIRECTORY, follow_lines};
use crate::shell::{
    BuiltPipeline, COMMAND_BYTES_MAX, Files, HostShells, Line, WORKING_DIRECTORY, absolute,
};

/// A file that the caller has provided, and the machine that has got it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct BroughtFile {
    node: String,
    name: String,
}

impl Console {
    /// The files that a line reads, named relative to the directory in which the session began.
    /// Files that a stack file refers to are found once the stack file has been brought. A name
    /// that ends with a slash is a folder that the line enters.
    pub fn files_of(&self, line: &str) -> Vec<String> {
        self.dry_run(line, |_| {})
    }

    /// Whether the user has named a file of [`Self::files_of`]. Otherwise its name comes from
    /// another file, or from a variable or a directory that the scenario has set.
    pub fn is_typed(&self, line: &str, name: &str) -> bool {
        // A typed name is still found without those other sources.
        let after_scenario = follow_lines(&self.state.scenario).client;
        let typed_names = self.dry_run(line, |client| {
            blank_files(client);
            reset_shell_if_changed(client, &after_scenario);
        });
        typed_names.iter().any(|typed| typed == name)
    }

    /// Returns the names of the files that a line would read. It is tried on copies of the
    /// machines' shells and files, each of which `prepare` may change first.
    fn dry_run(&self, line: &str, prepare: impl Fn(&mut HostShells)) -> Vec<String> {
        // From the names provided so far, the dry run learns which folders were entered.
        let brought = self.state.brought.keys().map(|file| &file.name);
        let mut dry_run = DryRun::after(self.state.scenario.files.keys().chain(brought));
        let mut names = Vec::new();
        let mut previous_client: Option<HostShells> = None;

        for (_, command) in self.commands_of(line.trim().into()).unwrap_or_default() {
            let (node, without_node) = self.addressed(command.text());
            let command = Line::from(without_node);
            // Consecutive commands at one machine see each other's changes.
            let mut client = match previous_client {
                Some(client) if client.hostname() == node => client,
                _ => {
                    let mut client = self.host_with_script_shell(&node);
                    prepare(&mut client);
                    client
                }
            };

            names.extend(dry_run.line(&command, &mut client));
            previous_client = Some(client);
        }
        names
    }

    /// Returns a copy of a machine's shell and files. If a script of the console has left a shell
    /// at that machine, the copy has that one.
    fn host_with_script_shell(&self, node: &str) -> HostShells {
        let mut client = self.state.host(node);
        if let Some(shell) = self.state.shells.get(node) {
            client.keep_shell(shell.clone());
        }
        client
    }

    /// Like [`Self::bring`], but says so if the file is too large for the command that writes it.
    pub fn try_bring(&mut self, line: &str, name: &str, content: &str) -> Result<(), String> {
        if "printf %s ".len() + content.len() + name.len() > COMMAND_BYTES_MAX {
            return Err(format!(
                "{name} is not read: it is over the limit of {} MiB for a file in a session",
                COMMAND_BYTES_MAX >> 20
            ));
        }
        self.bring(line, name, content);
        Ok(())
    }

    /// Writes a file to where a line will read it, unless it is already there or a command wrote
    /// another one.
    pub fn bring(&mut self, line: &str, name: &str, content: &str) {
        let nodes = match addressed(line.trim()) {
            Some((address, _)) => self.named_nodes(&address).unwrap_or_default(),
            None => vec![self.state.node.clone()],
        };
        for node in nodes {
            self.bring_to(node, name, content);
        }
    }

    fn bring_to(&mut self, node: String, name: &str, content: &str) {
        self.state.hand_over_shell(&node);
        let client = self.state.host(&node);
        let file = BroughtFile {
            node,
            name: name.to_owned(),
        };

        let path = absolute(WORKING_DIRECTORY, name);
        if let Some(present) = client.files().read(&path) {
            let is_written_by_command = self.state.brought.get(&file) != Some(present);
            if is_written_by_command || **present == *content {
                return;
            }
        }

        let is_plain = client.path(name) == path && !name.starts_with('-');
        let target = if is_plain { name } else { &path };
        let write = if name.ends_with('/') {
            BuiltPipeline::typed(&["mkdir", "-p", target])
        } else {
            writing(target, content)
        };

        if self.state.run_line(&file.node, write.line()).exit_code == 0 {
            Arc::make_mut(&mut self.state.brought).insert(file, content.into());
        }
    }

    /// The files at the current node, named relative to its current directory.
    pub fn files(&self) -> Vec<(String, Arc<str>)> {
        let client = self.state.host(&self.state.node);
        let files = client.files();

        // Every machine has these files.
        let names = files.names().filter(|name| {
            !["/etc/hostname", "/etc/hosts"].contains(name) && !name.starts_with(SWARM_DIRECTORY)
        });
        names
            .filter_map(|name| Some((relative_name(name), Arc::clone(files.read(name)?))))
            .filter(|(name, _)| !name.ends_with('/'))
            .collect()
    }

    /// The files and the shell of the current node.
    pub(crate) fn host(&self) -> HostShells {
        let mut client = self.state.host(&self.state.node);
        client.keep_shell(self.shell().clone());
        client.stand_at(&self.state.node);
        client
    }

    /// The content of a file at the current node, by its name there.
    pub fn read_file(&self, name: &str) -> Option<Arc<str>> {
        self.read_file_at(&self.state.node, name)
    }

    /// The content of a file at any node.
    pub(crate) fn read_file_at(&self, node: &str, name: &str) -> Option<Arc<str>> {
        let client = self.state.host(node);
        let path = absolute(&self.shell_at(node).directory, name);
        client.files().read(&path).cloned()
    }

    /// Writes a file at the current node. This is a command, so it can be saved and undone. False
    /// if the name would need quotes.
    pub fn write_file(&mut self, name: &str, content: &str) -> bool {
        if name.is_empty()
            || name.contains(|letter: char| " \t\n'\"$`\\;&|<>()*?#".contains(letter))
        {
            return false;
        }

        let node = self.state.node.clone();
        let write = writing(name, content).line();
        self.steps.command = Some(format!("cat > {name}").into());
        let reply = self.undoable(|console| console.state.run_line(&node, write));
        reply.result.exit_code == 0
    }

    /// The first node at which a line runs, and the line without `@NODE`.
    pub(super) fn addressed<'l>(&self, line: &'l str) -> (String, &'l str) {
        let Some((address, command)) = addressed(line) else {
            return (self.state.node.clone(), line);
        };
        let nodes = self.named_nodes(&address).unwrap_or_default();
        (nodes.into_iter().next().unwrap_or(address), command)
    }
}

/// Empties every file of the client's machine.
fn blank_files(client: &mut HostShells) {
    let mut blank = Files::default();
    for path in client.files().names() {
        blank.write(path, "");
    }
    client.set_files(blank);
}

/// Gives the client's machine a fresh shell, if the lines of the scenario have changed its shell.
fn reset_shell_if_changed(client: &mut HostShells, after_scenario: &HostShells) {
    let mut after_scenario = after_scenario.clone();
    after_scenario.stand_at(client.hostname());
    let mut fresh = HostShells::default();
    fresh.stand_at(client.hostname());

    if !after_scenario.shell().has_same_state(fresh.shell()) {
        client.keep_shell(fresh.shell().clone());
    }
}

/// A path relative to the working directory, if it is below that.
fn relative_name(path: &str) -> String {
    path.strip_prefix(WORKING_DIRECTORY)
        .and_then(|below| below.strip_prefix('/'))
        .unwrap_or(path)
        .to_owned()
}

/// The command that writes a file.
fn writing(name: &str, content: &str) -> BuiltPipeline {
    BuiltPipeline::typed(&["printf", "%s", content]).overwriting(name)
}

//! The user's own files.
//!
//! A simulated machine has only the files of its scenario and those that commands write. A caller
//! can provide a file before the line that reads it is typed. It is written by a command of its
//! own, so that it is saved, undone and replayed like everything else.

use std::sync::Arc;

use super::{Console, route};
use crate::docker::call::DryRun;
use crate::run::simulation::{SWARM_DIRECTORY, follow_lines};
use crate::shell::{
    BuiltPipeline, COMMAND_BYTES_MAX, Files, HostShells, Line, WORKING_DIRECTORY, absolute,
};

impl Console {
    /// The files that a line reads, named relative to the directory in which the session began.
    /// Files that a stack file refers to are found once the stack file has been brought. A name
    /// that ends with a slash is a folder that the line enters.
    pub fn files_of(&self, line: &str) -> Vec<String> {
        self.dry_run(line, |_| {})
    }

    /// Whether the user has named one of those files. Otherwise its name comes from another file,
    /// or from a variable or a directory that the scenario has set.
    pub fn is_typed(&self, line: &str, name: &str) -> bool {
        let scenario = follow_lines(&self.state.scenario).client;
        let names = self.dry_run(line, |client| {
            let mut empty = Files::default();
            for path in client.files().names() {
                empty.write(path, "");
            }
            client.set_files(empty);
            let mut left = scenario.clone();
            left.stand_at(client.hostname());
            let mut plain = HostShells::default();
            plain.stand_at(client.hostname());
            if !left.shell().has_same_state(plain.shell()) {
                client.keep_shell(plain.shell().clone());
            }
        });
        names.iter().any(|own| own == name)
    }

    /// The files of a line, with each machine as `prepare` leaves it.
    fn dry_run(&self, line: &str, prepare: impl Fn(&mut HostShells)) -> Vec<String> {
        let brought = self.state.brought.keys().map(|(_, name)| name);
        let mut dry_run = DryRun::after(self.state.scenario.files.keys().chain(brought));
        let (mut names, mut last) = (Vec::new(), None::<HostShells>);
        for (_, command) in self.commands_of(line.trim().into()).unwrap_or_default() {
            let (node, text) = self.addressed(command.text());
            let node = node.as_str();
            let client = last.take().filter(|client| client.hostname() == node);
            let client = last.insert(client.unwrap_or_else(|| {
                let mut client = self.state.host(node);
                if let Some(shell) = self.state.shells.get(node) {
                    client.keep_shell(shell.clone());
                }
                prepare(&mut client);
                client
            }));
            let rest = (text.len() < command.text().len()).then(|| Line::from(text));
            names.extend(dry_run.line(rest.as_ref().unwrap_or(&command), client));
        }
        names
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
        let node = self.addressed(line.trim()).0;
        self.state.hand_over_shell(&node);
        let (client, place) = (self.state.host(&node), (node, name.to_owned()));
        let path = absolute(WORKING_DIRECTORY, name);
        let there = client.files().read(&path);
        let is_own = there.is_none() || there == self.state.brought.get(&place);
        if !is_own || there.is_some_and(|there| **there == *content) {
            return;
        }
        let is_plain = client.path(name) == path && !name.starts_with('-');
        let target = if is_plain { name } else { &path };
        let write = if name.ends_with('/') {
            BuiltPipeline::typed(&["mkdir", "-p", target])
        } else {
            writing(target, content)
        };
        let (_, exit_code) = self.state.docker(&place.0, write.line());
        if exit_code == 0 {
            let content: Arc<str> = content.into();
            Arc::make_mut(&mut self.state.brought).insert(place, content);
        }
    }

    /// The files at the current node, named relative to its current directory.
    pub fn files(&self) -> Vec<(String, Arc<str>)> {
        let client = self.state.host(&self.state.node);
        let short = |name: &str| {
            let inside = name.strip_prefix(WORKING_DIRECTORY);
            let inside = inside.and_then(|rest| rest.strip_prefix('/'));
            inside.unwrap_or(name).to_owned()
        };
        let files = client.files();
        // Every machine has these files.
        let names = files.names().filter(|name| {
            !["/etc/hostname", "/etc/hosts"].contains(name) && !name.starts_with(SWARM_DIRECTORY)
        });
        names
            .filter_map(|name| Some((short(name), Arc::clone(files.read(name)?))))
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
        let (_, exit_code) = self.undoable(|console| console.state.docker(&node, write));
        exit_code == 0
    }

    /// The node of a line, and the line without `@NODE`.
    fn addressed<'l>(&self, line: &'l str) -> (String, &'l str) {
        route::addressed(line).unwrap_or_else(|| (self.state.node.clone(), line))
    }
}

/// The command that writes a file.
fn writing(name: &str, content: &str) -> BuiltPipeline {
    BuiltPipeline::typed(&["printf", "%s", content]).writing(name, false)
}

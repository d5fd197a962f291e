//! The user's own files.
//!
//! A simulated machine has only the files of its scenario and those that commands write. A caller can
//! provide a file before the line that reads it is typed. It is written by a command of its own, so that it
//! is saved, undone and replayed like everything else.

use std::sync::Arc;

use super::{Console, commands_of};
use crate::docker::call::files_of;
use crate::shell::{WORKING_DIRECTORY, quoted};

impl Console {
    /// The files that a line reads, named relative to where it is typed. Files that a stack file refers
    /// to are found once the stack file has been brought.
    pub fn files_of(&self, line: &str) -> Vec<String> {
        let commands = commands_of(line.trim().into()).into_iter();
        let files = commands.flat_map(|(_, command)| match self.addressed(command.text()) {
            (node, text) if text.len() < command.text().len() => {
                files_of(&text.into(), &self.state.host(node))
            }
            (node, _) => files_of(&command, &self.state.host(node)),
        });
        files.collect()
    }

    /// Writes a file to where a line will read it, unless it is already there or a command wrote another one.
    pub fn bring(&mut self, line: &str, name: &str, content: &str) {
        let node = self.addressed(line.trim()).0.to_owned();
        let place = (node, name.to_owned());
        let client = self.state.host(&place.0);
        let there = client.read(name).ok();
        let is_own = there.is_none() || there == self.state.brought.get(&place);
        if !is_own || there.is_some_and(|there| **there == *content) || name.contains(['\'', '"']) {
            return;
        }
        let write = format!("printf %s {} > {name}", quoted(content));
        let (_, exit_code) = self.state.docker(&place.0, write.as_str().into());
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
        // Every machine has this file.
        let names = files.names().filter(|name| *name != "/etc/hostname");
        names
            .filter_map(|name| Some((short(name), Arc::clone(files.read(name)?))))
            .filter(|(name, _)| !name.ends_with('/'))
            .collect()
    }

    /// Writes a file at the current node. This is a command, so it can be saved and undone. False if the name
    /// would need quotes.
    pub fn write_file(&mut self, name: &str, content: &str) -> bool {
        if name.is_empty()
            || name.contains(|letter: char| " \t\n'\"$`\\;&|<>()*?#".contains(letter))
        {
            return false;
        }
        let node = self.state.node.clone();
        let write = format!("printf %s {} > {name}", quoted(content));
        let (_, exit_code) =
            self.undoable(|console| console.state.docker(&node, write.as_str().into()));
        exit_code == 0
    }

    /// The node of a line, and the line without `@NODE`.
    fn addressed<'l>(&'l self, line: &'l str) -> (&'l str, &'l str) {
        let named = line.strip_prefix('@');
        named
            .and_then(|named| named.split_once(char::is_whitespace))
            .unwrap_or((&self.state.node, line))
    }
}

//! Copies files between a real client and a container.

use std::sync::Arc;

use super::Console;
use crate::docker::daemon::cp;
use crate::run::simulation::ClientCall;
use crate::shell::{Files, absolute};

impl Console {
    /// A file or directory of a container, as [`Files::tree`] lists it. Leaves no trace. The error
    /// is docker's message.
    pub fn copy_from(
        &self,
        node: &str,
        container: &str,
        path: &str,
    ) -> Result<Vec<(String, Arc<str>)>, String> {
        let (swarm, node_id) = self
            .state
            .simulation
            .swarm_at(node)
            .ok_or_else(|| format!("no engine runs on {node}"))?;
        cp::read_tree(&swarm, node_id, container, path).map_err(|refusal| refusal.message)
    }

    /// Writes files below a directory of a container. A file without content is a directory. A
    /// successful copy can be undone and saved. The error is the engine's message.
    pub fn copy_into(
        &mut self,
        node: &str,
        container: &str,
        path: &str,
        files: &[(String, Option<String>)],
    ) -> Result<(), String> {
        let call = ClientCall::Copy {
            container: container.to_owned(),
            path: path.to_owned(),
            tree: file_tree(files),
        };

        let copied = self.undoable(|console| {
            let started = console.state.start_call(node, |_| call);
            let process = started.process;
            let output = console.state.await_end(node, started);
            if output.exit_code == 0 {
                return Ok(());
            }

            let error = match console.simulation().answer(process) {
                Some(response) => response.body.trim_end().to_owned(),
                // The call has not reached an engine, and has printed why.
                None => output.stderr.trim_end().to_owned(),
            };
            // Take back the failed call, so that it does not become a step of the session.
            console.take_back_command();
            Err(error)
        });
        copied.result
    }
}

/// Lists files as [`Files::tree`] does. A file without content is a directory.
fn file_tree(files: &[(String, Option<String>)]) -> Vec<(String, Arc<str>)> {
    let mut root = Files::default();
    for (name, content) in files {
        let path = absolute("/", name);
        match content {
            Some(content) => root.write(path, content.as_str()),
            None => root.make_directory(path.trim_end_matches('/')),
        }
    }
    root.tree("/")
}

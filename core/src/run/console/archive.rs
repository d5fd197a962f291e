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
        let (swarm, at) = self
            .state
            .simulation
            .swarm_at(node)
            .ok_or_else(|| format!("no engine runs on {node}"))?;
        cp::read_tree(&swarm, at, container, path).map_err(|refusal| refusal.message)
    }

    /// Writes files below a directory of a container. Those without content are directories.
    pub fn copy_into(
        &mut self,
        node: &str,
        container: &str,
        path: &str,
        files: &[(String, Option<String>)],
    ) -> Result<(), String> {
        let mut all = Files::default();
        for (name, content) in files {
            let name = absolute("/", name);
            match content {
                Some(content) => all.write(name, content.as_str()),
                None => all.make_directory(name.trim_end_matches('/')),
            }
        }
        let call = ClientCall::Copy {
            container: container.to_owned(),
            path: path.to_owned(),
            tree: all.tree("/"),
        };
        self.undoable(|console| {
            let (process, first) = console.state.start_call(node, |_| call);
            let typed = console.state.await_end(node, process, first);
            if typed.exit_code == 0 {
                return Ok(());
            }
            console.restart_step();
            Err(typed
                .stderr
                .trim_start_matches("Error response from daemon: ")
                .trim_end()
                .to_owned())
        })
    }
}

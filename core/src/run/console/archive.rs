//! Copies files between a real client and a container.
//!
//! They pass through a directory of the container's machine, by `docker cp`. So a saved session has them as
//! ordinary commands.

use std::sync::Arc;

use super::Console;
use super::state::ConsoleState;
use crate::shell::replay::literal;
use crate::shell::{Line, absolute, directory, quoted};

const STAGING: &str = "/run/docker-cp";
/// The words of one command are limited to a megabyte.
const CHUNK_BYTES_MAX: usize = 1 << 19;

impl Console {
    /// A file or directory of a container, as [`Files::tree`](crate::shell::Files::tree) lists it. Leaves no
    /// trace. The error is docker's message.
    pub fn copy_from(
        &self,
        node: &str,
        container: &str,
        path: &str,
    ) -> Result<Vec<(String, Arc<str>)>, String> {
        let mut copy = self.state.clone();
        let source = quoted(&format!("{container}:{path}"));
        run(&mut copy, node, format!("docker cp {source} {STAGING}"))?;
        let mut client = copy.simulation.swarm().kernel.client.clone();
        client.stand_at(node);
        Ok(client.files().tree(STAGING))
    }

    /// Writes files below a directory of a container. Those without content are directories.
    pub fn copy_into(
        &mut self,
        node: &str,
        container: &str,
        path: &str,
        files: &[(String, Option<String>)],
    ) -> Result<(), String> {
        let mut commands = vec![format!("mkdir -p {STAGING}")];
        for (name, content) in files {
            let name = format!("{STAGING}{}", absolute("/", name));
            let Some(mut rest) = content.as_deref() else {
                commands.push(format!("mkdir -p {}", quoted(name.trim_end_matches('/'))));
                continue;
            };
            commands.push(format!("mkdir -p {}", quoted(directory(&name))));
            let mut redirect = ">";
            while redirect == ">" || !rest.is_empty() {
                let (chunk, after) = rest.split_at(rest.floor_char_boundary(CHUNK_BYTES_MAX));
                commands.push(format!(
                    "printf %s {} {redirect} {}",
                    literal(chunk),
                    quoted(&name)
                ));
                (rest, redirect) = (after, ">>");
            }
        }
        commands.dedup_by(|a, b| a == b && a.starts_with("mkdir"));
        let target = quoted(&format!("{container}:{path}"));
        commands.push(format!("docker cp {STAGING}/. {target} && rm -r {STAGING}"));
        self.undoable(|console| {
            run(&mut console.state, node, commands.join(" && "))
                .inspect_err(|_| console.restart_step())
        })
    }
}

fn run(state: &mut ConsoleState, node: &str, line: String) -> Result<(), String> {
    let typed = state.enter(node, Line::new(line));
    if typed.exit_code == 0 {
        return Ok(());
    }
    let text = typed.stderr + &typed.note;
    Err(text
        .trim_start_matches("Error response from daemon: ")
        .trim_end()
        .to_owned())
}

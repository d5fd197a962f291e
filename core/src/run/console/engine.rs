//! Requests of programs to the engines of a console's swarm.
//!
//! A program sends HTTP requests to the engine of a node ([`Request`]). Read-only requests leave no trace:
//! those that have to wait for an answer run on a copy. Other requests can be undone and saved like typed
//! commands.

use super::Console;
use crate::base::time::SimTime;
pub use crate::docker::daemon::{is_shell, reads_input};
use crate::docker::http::{Request, Response};
use crate::docker::server::look;
use crate::shell::{Line, quoted};
use crate::state::api::ExecConfig;

/// The output and exit code of a program in a container.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExecOutput {
    /// Its standard output.
    pub stdout: String,
    /// Its standard error.
    pub stderr: String,
    /// 0 if all went well.
    pub exit_code: u8,
}

impl Console {
    /// Lets time pass, and returns the events since the last report.
    pub fn wait(&mut self, duration_ns: u64) -> String {
        let moment = self.now().0.saturating_add(duration_ns);
        self.state.go_on(SimTime(moment))
    }

    /// Sends a request to the engine of a node. Returns the response and how many nanoseconds the client
    /// waits for it, for example while managers elect a leader. The error says why there is no response.
    pub fn ask(&mut self, node: &str, request: &Request) -> Result<(Response, u64), String> {
        if !request.is_read_only() {
            // The swarm has already advanced while this request ran.
            return self.undoable(|console| {
                let response = console.state.ask(node, request)?;
                console.steps.has_changed = response.status < 400;
                Ok((response, 0))
            });
        }
        let simulation = &self.state.simulation;
        if let Some(at) = simulation.answers_at_once(node, request) {
            return Ok((look(simulation.swarm(), at, request), 0));
        }
        let mut copy = self.state.clone();
        let response = copy.ask(node, request)?;
        Ok((response, copy.now().since(self.now())))
    }

    /// Runs a program in a container of a node, as `docker exec` does.
    pub fn exec(
        &mut self,
        node: &str,
        container: &str,
        config: &ExecConfig,
        input: &str,
    ) -> ExecOutput {
        let flags = config
            .env
            .iter()
            .map(|entry| ("-e", entry))
            .chain([("-u", &config.user), ("-w", &config.working_dir)]);
        let flags = flags
            .filter(|(_, value)| !value.is_empty())
            .flat_map(|(flag, value)| [flag, value]);
        let words = flags
            .chain([container])
            .chain(config.cmd.iter().map(String::as_str));
        let mut line = format!(
            "docker exec {}",
            words.map(quoted).collect::<Vec<_>>().join(" ")
        );
        if !input.is_empty() {
            let input = input.replace('\\', "\\\\").replace('%', "%%");
            let input = quoted(&input.replace('\n', "\\n"));
            line = format!("printf {input} | {}", line.replacen("exec", "exec -i", 1));
        }
        let typed = self.undoable(|console| console.state.enter(node, Line::new(line)));
        ExecOutput {
            stdout: typed.stdout,
            stderr: typed.stderr + &typed.note,
            exit_code: typed.exit_code,
        }
    }
}

//! Requests of programs to the engines of a console's swarm.
//!
//! A program sends HTTP requests to the engine of a node ([`Request`]). Read-only requests leave no
//! trace: those that have to wait for an answer run on a copy. Other requests can be undone and
//! saved like typed commands.

use std::sync::Arc;

use super::Console;
use super::undo::Budgeted;
use crate::base::time::SimTime;
use crate::docker::cli::container::ContainerExec;
use crate::docker::daemon::find;
use crate::docker::http::{Request, RequestTarget, Response};
use crate::docker::server::look;
use crate::node::agent::LogLine;
use crate::run::simulation::{ClientCall, Input, TerminalInput};
use crate::shell::Printed;
use crate::state::api::ExecConfig;
use crate::state::context::RecordKind;

/// The output and exit code of a program in a container.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExecOutput {
    /// The program's standard output.
    pub stdout: String,
    /// The program's standard error.
    pub stderr: String,
    /// 0 if all went well.
    pub exit_code: u8,
}

impl Console {
    /// Lets time pass, and returns the events since the last report. If that exceeds the budget,
    /// the last command is undone, as the likely cause.
    pub fn wait(&mut self, duration_ns: u64) -> String {
        if self.simulation().is_over_budget() {
            return String::new();
        }

        self.state.simulation.renew_budget();
        let moment = self.now().0.saturating_add(duration_ns);
        let text = self.state.report_until(SimTime(moment));

        let Some((_, why)) = self.simulation().over_budget() else {
            return text;
        };
        match self.undoable(Self::undo).result {
            Ok(undone) => format!("{text}stopped: {why}\n{undone}"),
            Err(_) => format!("{text}stopped: {why}\n"),
        }
    }

    /// Sends a request to the engine of a node. Returns the response and how many nanoseconds the
    /// client waits for it, for example while managers elect a leader. The error says why there is
    /// no response.
    pub fn ask(&mut self, node: &str, request: &Request) -> Result<(Response, u64), String> {
        if !request.is_read_only() {
            // The swarm has already advanced while this request ran.
            let answer = self.undoable(|console| {
                let response = console.state.ask(node, request)?;
                console.steps.has_changed = response.status < 400;
                Ok((response, 0))
            });
            return match answer.over_budget_note {
                Some(why) => Err(why),
                None => answer.result,
            };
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
        let Budgeted {
            result: output,
            over_budget_note,
        } = self.undoable(|console| {
            let detach = false;
            let call = exec_call(container, config, Some(input), detach);
            let started = console.state.start_call(node, call);
            console.state.await_end(node, started)
        });

        ExecOutput {
            stdout: output.stdout,
            stderr: output.stderr + &output.note + &over_budget_note.unwrap_or_default(),
            exit_code: output.exit_code,
        }
    }

    /// Starts a program in a container of a node. It runs as time passes. With `detach`, it seems
    /// to end at once.
    pub fn start_exec(
        &mut self,
        node: &str,
        container: &str,
        config: &ExecConfig,
        detach: bool,
    ) -> ExecSession {
        let gets_input_later = config.attach_stdin && !detach;
        let input = if gets_input_later { None } else { Some("") };
        let call = exec_call(container, config, input, detach);

        let started = self
            .undoable(|console| console.state.start_call(node, call))
            .result;
        ExecSession {
            process: started.process,
            next_record: started.first_record,
        }
    }

    /// Passes standard input to a program of [`Self::start_exec`].
    pub fn send_input(&mut self, session: &ExecSession, input: TerminalInput) {
        let process = session.process;
        if self.state.simulation.is_waiting(process) {
            self.undoable(|console| {
                console
                    .state
                    .simulation
                    .apply(Input::Stdin { process, input });
            });
        }
    }

    /// What a program has printed since the last call, each text with whether it is an error, and
    /// its exit code.
    pub fn poll_exec(&self, session: &mut ExecSession) -> (Printed, Option<u8>) {
        let simulation = &self.state.simulation;
        let (records, first) = simulation.records_from(session.next_record);
        session.next_record = simulation.record_count();

        // A program that `undo` has taken back is gone without a record of its exit.
        let is_gone = !simulation.is_waiting(session.process);
        let mut exit_code = is_gone.then_some(u8::MAX);
        let mut printed = Printed::new();
        for record in records.iter().skip(first) {
            match &record.what {
                RecordKind::Output {
                    process,
                    is_error,
                    text,
                } if *process == session.process => printed.push((*is_error, text.clone())),
                RecordKind::Exit { process, code } if *process == session.process => {
                    exit_code = u8::try_from(*code).ok();
                }
                _ => {}
            }
        }
        (printed, exit_code)
    }

    /// Whether the containers of a service or task have a terminal.
    #[must_use]
    pub fn has_tty(&self, name: &str) -> bool {
        let context = &self.state.simulation.swarm().kernel;
        let spec = find::service(context, name)
            .map(|service| Arc::clone(&service.spec.task))
            .or_else(|_| find::task(context, name).map(|task| Arc::clone(&task.spec)));
        spec.is_ok_and(|it| it.container.runtime.tty)
    }

    /// The lines that a request for the logs of a service or task gets from the engine of a node.
    pub fn service_logs(
        &self,
        node: &str,
        name: &str,
        target: &RequestTarget,
    ) -> Option<Vec<LogLine>> {
        let (swarm, _) = self.state.simulation.swarm_at(node)?;
        target.service_logs(&swarm, name).ok()
    }
}

/// A program in a container that a client is connected to.
#[derive(Clone, Debug)]
pub struct ExecSession {
    process: u32,
    /// The number of the first record that was not read yet.
    next_record: usize,
}

fn exec_call(
    container: &str,
    config: &ExecConfig,
    input: Option<&str>,
    detach: bool,
) -> impl FnOnce(u32) -> ClientCall {
    let command = ContainerExec {
        container: container.to_owned(),
        config: config.clone(),
        env_files: Vec::new(),
        detach,
    };
    move |process| ClientCall::Exec {
        command,
        process,
        input: input.map(str::to_owned),
    }
}

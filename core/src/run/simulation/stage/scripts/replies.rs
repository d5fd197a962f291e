//! How a script goes on after `ssh`, `systemctl` and the other programs that act on machines.

use std::sync::Arc;

use super::at_node::{HandedPipeline, lend_variables};
use super::{RunningShell, Stage, script_of};
use crate::base::collections::VecDeque;
use crate::docker::cli::{CommandOutput, Failure};
use crate::docker::daemon::Wait;
use crate::run::scenario::{EngineControl, SshCall};
use crate::run::simulation::machines::Machine;
use crate::run::simulation::stage::machine_programs::{
    MachineReply, RemoteLine, RemoteLineKind, no_connection,
};
use crate::shell::syntax::Script;
use crate::shell::{self, Process, Shell};

/// A line that runs at one machine after the other, while its caller waits.
#[derive(Clone, Debug)]
pub(super) struct MachineTour {
    remote: RemoteLine,
    commands: Arc<Script>,
    caller_shell: Shell,
    /// The machines that are still to come.
    machines: VecDeque<Machine>,
    /// The highest exit code so far, and the output that has not reached the terminal.
    pub(super) result: CommandOutput,
}

impl Stage {
    /// Continues a script that has called a program which acts on machines.
    pub(super) fn follow_reply(&mut self, process: u32, call: &shell::Call, reply: MachineReply) {
        let Some(script) = self.scripts.get_mut(&process) else {
            return;
        };
        // A script that may have stopped or started an engine must not be reported as read-only.
        script.has_written |= may_change_engine(call);

        match reply {
            MachineReply::Ended(output) => {
                // The report shows an invalid call even if the script hides it, as with `|| true`.
                let is_invalid = matches!(output.failure, Failure::Mistake | Failure::NotSimulated);
                if output.exit_code != 0 && is_invalid {
                    self.lines.note_program_failure(process, output.clone());
                }
                self.end_program(process, &output);
            }
            MachineReply::AwaitsEngine => {
                script.awaited_engine = Some(script.machine);
                // The script sleeps without a deadline, until the engine has started.
                self.suspend_script(process, Wait::sleep(None));
            }
            MachineReply::Runs(..) if script.shells.len() > SshCall::DEPTH_MAX => {
                self.end_program(process, &no_connection("too many connections are open"));
            }
            MachineReply::Runs(machines, remote) => {
                self.begin_tour(process, call, machines, remote);
            }
        }
    }

    fn begin_tour(
        &mut self,
        process: u32,
        call: &shell::Call,
        machines: Vec<Machine>,
        remote: RemoteLine,
    ) {
        // A pipeline is handed over only once, so another `@NODE` in it works like `ssh`.
        let commands = match (remote.kind, remote.line.script()) {
            (RemoteLineKind::Pipeline, Ok(commands)) => Ok(Arc::clone(commands)),
            _ => script_of(&remote.line),
        };
        let commands = match commands {
            Ok(commands) => commands,
            Err(refusal) => return self.end_program(process, &refusal),
        };

        let tour = MachineTour {
            remote,
            commands,
            caller_shell: call.shell.clone(),
            machines: machines.into(),
            result: CommandOutput::default(),
        };
        self.continue_tour(process, tour);
    }

    /// Enters the next machine of a tour that is on, or else gives the result to the caller.
    pub(super) fn continue_tour(&mut self, process: u32, mut tour: MachineTour) {
        while let Some(machine) = tour.machines.pop_front() {
            match self.check_power(machine, &self.machines.setup(machine).name) {
                Ok(()) => return self.enter_machine(process, machine, tour),
                Err(refusal) => tour.result.append(&refusal),
            }
        }
        if let Some(script) = self.scripts.get_mut(&process) {
            script.returned = Some(tour.result);
        }
    }

    /// Continues a script in a nested shell that runs the line of a tour on a machine.
    fn enter_machine(&mut self, process: u32, machine: Machine, tour: MachineTour) {
        let Some(script) = self.scripts.get_mut(&process) else {
            return;
        };
        let caller = std::mem::replace(&mut script.machine, machine);
        let client = &mut self.swarm.kernel.client;
        client.stand_at(&self.machines.setup(machine).name);

        let RemoteLine { line, input, kind } = tour.remote.clone();
        let mut state = client.shell().clone();
        let mut initial_status = 0;
        if kind != RemoteLineKind::Login {
            lend_variables(&tour.caller_shell, &line, &mut state);
            initial_status = tour.caller_shell.status;
        }

        let commands = Arc::clone(&tour.commands);
        let handed_pipeline = (kind == RemoteLineKind::Pipeline)
            .then(|| HandedPipeline::new(Arc::clone(&commands), caller, client.files().clone()));
        let shell = Process::new(commands, state).with_input(input);
        script.push_shell(RunningShell {
            tour: Some(Box::new(tour)),
            handed_pipeline,
            ..RunningShell::on_machine(shell, Some(caller))
        });

        // The new shell takes its `$?` from this result.
        script.returned = Some(CommandOutput::default().with_exit_code(initial_status));
        self.open_swarm_directory(machine, line.text());
    }

    /// Lets `systemctl start` and `reboot` return where the engine now runs.
    pub(in crate::run::simulation) fn end_waits_for_engines(&mut self) {
        let ready: Vec<u32> = self
            .scripts
            .iter()
            .filter(|(_, script)| script.awaited_engine.is_some_and(|it| self.has_engine(it)))
            .map(|(&process, _)| process)
            .collect();
        for process in ready {
            self.hang_up(process);
            self.end_program(process, &CommandOutput::default());
        }
    }
}

/// Whether a call is `reboot`, or a `systemctl` that is not known to only ask for the status.
fn may_change_engine(call: &shell::Call) -> bool {
    match EngineControl::parse(&call.words) {
        None | Some(Ok(EngineControl::Status)) => false,
        Some(Ok(_) | Err(_)) => true,
    }
}

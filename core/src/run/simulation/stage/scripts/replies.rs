//! How a script goes on after `ssh`, `systemctl` and the other programs that act on machines.

use super::{RunningShell, Stage, script_of};
use crate::docker::cli::{CommandOutput, Failure};
use crate::docker::daemon::Wait;
use crate::run::scenario::{EngineControl, SshCall};
use crate::run::simulation::stage::machine_programs::{MachineReply, no_connection};
use crate::shell::{self, Process};

impl Stage {
    /// Continues a script that has called a program which acts on machines.
    pub(super) fn follow_reply(&mut self, process: u32, call: &shell::Call, reply: MachineReply) {
        let Some(script) = self.scripts.get_mut(&process) else {
            return;
        };
        script.has_written |= EngineControl::parse(&call.words)
            .is_some_and(|control| control != Ok(EngineControl::Status));

        match reply {
            MachineReply::Ended(output) => {
                let is_invalid = matches!(output.failure, Failure::Mistake | Failure::NotSimulated);
                if output.exit_code != 0 && is_invalid {
                    self.lines.note_program_failure(process, output.clone());
                }
                self.end(process, &output);
            }
            MachineReply::AwaitsEngine => {
                script.awaited_engine = Some(script.machine);
                // The script sleeps without a deadline, until the engine has started.
                self.suspend_script(process, Wait::sleep(None));
            }
            MachineReply::Runs { .. } if script.shells.len() > SshCall::DEPTH_MAX => {
                self.end(process, &no_connection("too many connections are open"));
            }
            // The script continues in a nested shell on the other machine, as with `ssh`.
            MachineReply::Runs {
                machine,
                line,
                input,
            } => {
                let commands = match script_of(&line) {
                    Ok(commands) => commands,
                    Err(refusal) => return self.end(process, &refusal),
                };
                let client = &mut self.swarm.kernel.client;
                client.stand_at(&self.machines.setup(machine).name);
                let shell = Process::new(commands, client.shell().clone()).with_input(input);

                let caller = std::mem::replace(&mut script.machine, machine);
                script
                    .shells
                    .push(RunningShell::on_machine(shell, Some(caller)));
                // Lets the new shell start immediately.
                script.returned = Some(CommandOutput::default());
                self.open_swarm_directory(machine, line.text());
            }
        }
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
            self.end(process, &CommandOutput::default());
        }
    }
}

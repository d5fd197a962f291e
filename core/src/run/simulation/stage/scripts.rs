//! Shell scripts: each typed command is a shell that runs one program after the other.
//!
//! Shell built-ins run inside the shell process. Other programs run here: a docker command may wait
//! for a manager, `sleep` lets time pass, and `docker exec` starts another shell in a container.
//! All of this is plain data, so a stage can be copied while scripts are running.

use std::sync::Arc;

use super::{Launch, Stage};
use crate::base::ids::TaskId;
use crate::base::time::SimTime;
use crate::docker::call::ParsedCall;
use crate::docker::cli::{CommandOutput, Failure};
use crate::docker::container_fs;
use crate::docker::daemon::{self, ContainerProcess, Execution, NO_NODE, Wait};
use crate::docker::http::Response;
use crate::node::mesh::Asker;
use crate::run::simulation::machines::Machine;
use crate::shell::{self, Line, Printed, Process, ProcessStep, Shell};
use crate::state::context::{Event, RecordKind};

/// A running script.
#[derive(Clone, Debug)]
pub(super) struct RunningScript {
    machine: Machine,
    /// The command as it was typed.
    pub(super) text: Arc<str>,
    /// The shell on the machine, followed by the shells in containers that it waits for.
    shells: Vec<RunningShell>,
    /// The last program that was called.
    called: Option<ParsedCall>,
    /// When that was.
    called_at: SimTime,
    /// The revision of the swarm right before that.
    called_revision: u64,
    /// The result of the last program, if the shell has not processed it yet.
    returned: Option<CommandOutput>,
    /// Files that its docker commands tried to read and that do not exist.
    missing_files: Vec<String>,
    /// Whether the script is being executed right now.
    is_busy: bool,
    /// What it has printed on the terminal, and why its last program failed.
    printed: CommandOutput,
}

/// A shell, on the machine or in a container.
#[derive(Clone, Debug)]
struct RunningShell {
    process: Process,
    container: Option<TaskId>,
    /// The container as `docker exec` named it.
    container_name: String,
    is_interactive: bool,
    is_main: bool,
    /// Output captured for the shell that called it.
    printed: CommandOutput,
}

/// A shell that ended in a container: the console continues there.
#[derive(Clone, Debug)]
pub struct ContainerShell {
    /// The task of the container.
    pub task: TaskId,
    /// The container as `docker exec` named it.
    pub name: String,
    /// The final state of the shell.
    pub shell: Shell,
    /// Whether it was started interactively (`docker exec -i`).
    pub is_interactive: bool,
    /// Whether it stands for the first process of the container (`docker run -i`).
    pub is_main: bool,
}

impl RunningShell {
    fn keep(&mut self, printed: Printed) {
        for (is_error, text) in printed {
            self.printed.push(is_error, &text);
        }
    }
}

impl RunningScript {
    /// Whether the output of the first `shells` shells reaches the terminal instead of a pipe or a
    /// file.
    fn is_seen(&self, shells: usize) -> bool {
        let mut shells = self.shells.iter().take(shells);
        shells.all(|shell| shell.process.shows_output())
    }
}

impl Stage {
    /// Runs a command in the shell of a machine.
    pub(super) fn run_line(&mut self, process: u32, machine: Machine, line: &Line) {
        let hostname = &self.machines.setup(machine).name;
        let client = &mut self.swarm.kernel.client;
        client.stand_at(hostname);
        let script = match line.script() {
            Ok(script) => Arc::clone(script),
            Err(error) => {
                let refusal = CommandOutput::refused(format!("sh: {error}")).with_exit_code(2);
                return self.end(process, &refusal.as_mistake());
            }
        };
        let shell = RunningShell {
            process: Process::new(script, client.shell().clone()).noting_files(),
            container: None,
            container_name: String::new(),
            is_interactive: false,
            is_main: false,
            printed: CommandOutput::default(),
        };
        let line = RunningScript {
            machine,
            text: Arc::clone(line.text()),
            shells: vec![shell],
            called: None,
            called_revision: 0,
            called_at: self.swarm.kernel.now,
            returned: None,
            missing_files: Vec::new(),
            is_busy: false,
            printed: CommandOutput::default(),
        };
        self.scripts.insert(process, line);
        self.go_on(process);
    }

    /// Ends the current program of a script, or the command itself if no script was started.
    pub(super) fn end(&mut self, process: u32, outcome: &CommandOutput) {
        // The next program must see what this one has done to containers.
        self.supervise();
        match self.scripts.get_mut(&process) {
            Some(line) => {
                line.returned = Some(outcome.clone());
                if !line.is_busy {
                    self.go_on(process);
                }
            }
            None => {
                self.print(process, false, &outcome.stdout);
                self.print(process, true, &outcome.stderr);
                self.exit(process, outcome, Vec::new());
            }
        }
    }

    /// Ends a script because its machine is gone.
    pub(super) fn break_off(&mut self, process: u32) {
        self.scripts.remove(&process);
        self.exit(
            process,
            &CommandOutput::default().with_exit_code(255),
            Vec::new(),
        );
    }

    /// Ctrl-C: the running program ends with this result, and no further one is started.
    pub(super) fn interrupt_line(&mut self, process: u32, outcome: &CommandOutput) {
        if let Some(line) = self.scripts.get_mut(&process) {
            for shell in &mut line.shells {
                shell.process.interrupt(outcome.exit_code);
            }
        }
        self.end(process, outcome);
    }

    /// Whether the output of the current program is shown as it arrives.
    pub(super) fn shows_output(&self, process: u32) -> bool {
        let line = self.scripts.get(&process);
        line.is_none_or(|line| line.is_seen(line.shells.len()))
    }

    /// Runs a script until it has to wait or ends.
    fn go_on(&mut self, process: u32) {
        while let Some(line) = self.scripts.get_mut(&process) {
            let Some(shell) = line.shells.last_mut() else {
                return;
            };
            line.is_busy = true;
            match self.machines.node(line.machine) {
                Some(node) => self.swarm.enter_home(node),
                None => self.swarm.enter_followed(),
            }
            let now = self.swarm.kernel.now;
            let hostname = &self.machines.setup(line.machine).name;
            let before = match shell.container {
                Some(task) => container_fs::container_files(&self.swarm, task),
                None => {
                    self.swarm.kernel.client.stand_at(hostname);
                    self.swarm.kernel.client.files().clone()
                }
            };
            let mut files = before.clone();
            if let Some(outcome) = line.returned.take() {
                let CommandOutput { stdout, stderr, .. } = &outcome;
                let code = outcome.exit_code;
                shell.process.resume(&mut files, stdout, stderr, code);
                let called = line.called.take();
                // A command that fails may have done a part of its work.
                let had_effect = code == 0
                    || !stdout.is_empty()
                    || line.called_revision != self.swarm.revision();
                let is_edit = had_effect && called.as_ref().is_some_and(|it| !it.is_read_only());
                self.swarm.kernel.edit_count += u64::from(is_edit);
                if code != 0
                    && outcome.failure == Failure::Mistake
                    && let Some(call) = &called
                {
                    let missing = call.missing_files(&self.swarm.kernel.client, hostname);
                    line.missing_files.extend(missing);
                }
                // The failure reason of the last program becomes that of the whole command.
                line.printed.failure = outcome.failure;
                line.printed.error = outcome.error;
                line.printed.hint = outcome.hint;
            }
            let mut step = shell.process.next(&mut files, now.0);
            if !files.is_same(&before) {
                self.swarm.kernel.edit_count += 1;
                match shell.container {
                    Some(task) => {
                        if let Err(why) =
                            container_fs::set_container_files(&mut self.swarm, task, &files)
                        {
                            step = shell.process.abort(&why);
                        }
                    }
                    None => self.swarm.kernel.client.set_files(files),
                }
            }
            if shell.process.is_mistaken() {
                line.printed.failure = Failure::Mistake;
                line.printed.error.clear();
            }
            let printed = shell.process.take_printed();
            let container = shell.container;
            if line.is_seen(line.shells.len() - 1) {
                for (is_error, text) in printed {
                    self.print(process, is_error, &text);
                }
            } else if let Some(shell) = line.shells.last_mut() {
                shell.keep(printed);
            }
            match step {
                ProcessStep::Ended => self.shell_ends(process),
                ProcessStep::Run(program) => self.run_program(process, container, program),
                ProcessStep::Sleep(ns) => {
                    self.swarm.kernel.edit_count += 1;
                    let until = ns.map(|ns| now + ns);
                    self.hold(process, Wait::sleep(until));
                }
                ProcessStep::Watch(ns) => self.hold(process, Wait::next_round(now + ns)),
            }
            match self.scripts.get_mut(&process) {
                Some(line) if line.returned.is_none() => {
                    line.is_busy = false;
                    return;
                }
                _ => {}
            }
        }
    }

    /// The innermost shell of a script has ended.
    fn shell_ends(&mut self, process: u32) {
        let Some(line) = self.scripts.get_mut(&process) else {
            return;
        };
        let Some(ended) = line.shells.pop() else {
            return;
        };
        let shell = ended.process.shell().clone();
        let exit_code = shell.status;
        if line.shells.is_empty() {
            let printed = std::mem::take(&mut line.printed);
            let mut missing_files = std::mem::take(&mut line.missing_files);
            let client = &mut self.swarm.kernel.client;
            let read_files = ended.process.read_files().iter();
            missing_files.extend(
                read_files
                    .filter(|name| client.read(name).is_err())
                    .cloned(),
            );
            self.swarm.kernel.edit_count += u64::from(!client.shell().has_same_state(&shell));
            client.keep_shell(shell);
            self.scripts.remove(&process);
            return self.exit(process, &printed.with_exit_code(exit_code), missing_files);
        }
        line.returned = Some(CommandOutput {
            exit_code,
            failure: line.printed.failure,
            ..ended.printed
        });
        self.container_shell = ended.container.map(|task| ContainerShell {
            task,
            name: ended.container_name,
            shell,
            is_interactive: ended.is_interactive,
            is_main: ended.is_main,
        });
    }

    /// The last shell that ended in a container.
    pub(in crate::run::simulation) fn container_shell(&self) -> Option<&ContainerShell> {
        self.container_shell.as_ref()
    }

    /// Runs a program for a shell.
    fn run_program(&mut self, process: u32, container: Option<TaskId>, program: shell::Call) {
        let Some(line) = self.scripts.get(&process) else {
            return;
        };
        let (machine, text) = (line.machine, Arc::clone(&line.text));
        if let (None, None, Some(name)) = (container, program.program, program.words.first()) {
            self.lines.note_unknown_program(process, name);
        }
        let call = match self.step.and_then(|index| self.steps.get(index)) {
            Some(step) => step.call(program),
            None => ParsedCall::of(program),
        };
        if let Some(line) = self.scripts.get_mut(&process) {
            line.called = Some(call.clone());
            line.called_revision = self.swarm.revision();
            line.called_at = self.swarm.kernel.now;
        }
        match call {
            // There is no engine in a container.
            ParsedCall::Docker(_, program) | ParsedCall::Program(program)
                if container.is_some() =>
            {
                let node = self.machines.node(machine).unwrap_or(NO_NODE);
                let execution = daemon::ask_network(&mut self.swarm, node, container, &program);
                self.carry_on(process, node, &text, Launch::Runs(execution));
            }
            call @ ParsedCall::Program(_) => {
                let node = self.machines.node(machine).unwrap_or(NO_NODE);
                let typed = self.run_at(machine, &call);
                self.carry_on(process, node, &text, typed);
            }
            call => self.call(process, machine, &text, &call),
        }
        if let Some(at) = self.curl_deadline(process) {
            self.swarm
                .kernel
                .queue
                .push(at, Event::PollProcess { process });
        }
    }

    /// When the `curl` of a script stops waiting for the engine.
    fn curl_deadline(&self, process: u32) -> Option<SimTime> {
        let line = self.scripts.get(&process)?;
        match &line.called {
            Some(ParsedCall::SocketCurl(curl)) if self.is_waiting(process) => {
                Some(line.called_at + curl.timeout_ns()?)
            }
            _ => None,
        }
    }

    /// Ends a `curl` that has waited for the engine as long as it may.
    pub(super) fn time_out_curl(&mut self, process: u32) {
        if self
            .curl_deadline(process)
            .is_some_and(|at| at <= self.swarm.kernel.now)
        {
            self.hang_up(process);
            let printed = self.finish_curl(process, None).unwrap_or_default();
            self.end(process, &printed);
        }
    }

    /// What a script prints for the engine's response, or for the lack of one, if it has called `curl`.
    pub(super) fn finish_curl(
        &mut self,
        process: u32,
        response: Option<&Response>,
    ) -> Option<CommandOutput> {
        let line = self.scripts.get(&process)?;
        let (Some(ParsedCall::SocketCurl(curl)), Some(caller)) = (&line.called, line.shells.last())
        else {
            return None;
        };
        let asker = Asker {
            node: self.machines.node(line.machine).unwrap_or(NO_NODE),
            container: caller.container,
        };
        let context = &mut self.swarm.kernel;
        context.client.stand_in(
            &self.machines.setup(line.machine).name,
            caller.process.shell(),
        );
        let elapsed_ns = context.now.since(line.called_at);
        Some(curl.finish(&mut self.swarm, asker, response, elapsed_ns))
    }

    /// Starts a program in a container; the script waits for it.
    pub(super) fn enter_container(&mut self, process: u32, started: ContainerProcess) {
        if let Some(line) = self.scripts.get_mut(&process) {
            line.shells.push(RunningShell {
                process: started.process,
                container: Some(started.task),
                container_name: started.container,
                is_interactive: started.is_interactive,
                is_main: started.is_main,
                printed: CommandOutput::default(),
            });
            // Lets the new shell start immediately.
            line.returned = Some(CommandOutput::default());
            if !line.is_busy {
                self.go_on(process);
            }
        }
    }

    fn hold(&mut self, process: u32, wait: Wait) {
        let Some(line) = self.scripts.get(&process) else {
            return;
        };
        let text = Arc::clone(&line.text);
        let node = self.machines.node(line.machine).unwrap_or(NO_NODE);
        let execution = Execution::Waits(CommandOutput::default(), vec![wait]);
        self.carry_on(process, node, &text, Launch::Runs(execution));
    }

    fn print(&mut self, process: u32, is_error: bool, text: &str) {
        if text.is_empty() {
            return;
        }
        let output = RecordKind::Output {
            process,
            is_error,
            text: text.to_owned(),
        };
        if let Some(line) = self.scripts.get_mut(&process) {
            line.printed.push(is_error, text);
        }
        let now = self.swarm.kernel.now;
        self.swarm.kernel.trace.record(now, output);
    }

    /// Ends a command.
    fn exit(&mut self, process: u32, outcome: &CommandOutput, missing_files: Vec<String>) {
        self.lines.end(process, outcome, missing_files);
        let exit = RecordKind::Exit {
            process,
            code: i32::from(outcome.exit_code),
        };
        let now = self.swarm.kernel.now;
        self.swarm.kernel.trace.record(now, exit);
    }
}

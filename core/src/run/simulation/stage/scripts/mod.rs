//! Shell scripts: each typed command is a shell that runs one program after the other.
//!
//! Shell built-ins run inside the shell process. Other programs run here: a docker command may wait
//! for a manager, `sleep` lets time pass, and `docker exec` starts another shell in a container.
//! All of this is plain data, so a stage can be copied while scripts are running.

mod replies;

use std::sync::Arc;

use super::late_files::LateFiles;
use super::terminals::Terminal;
use super::{Launch, Stage};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::docker::call::ParsedCall;
use crate::docker::cli::{CommandOutput, Failure};
use crate::docker::daemon::runner::{ContainerSite, advance_in};
use crate::docker::daemon::{self, ContainerProcess, Execution, NO_NODE, Wait};
use crate::docker::http::Response;
use crate::node::mesh::Asker;
use crate::run::simulation::TerminalInput;
use crate::run::simulation::machines::Machine;
use crate::shell::syntax::Script;
use crate::shell::{self, Line, Printed, Process, ProcessStep, Shell, Snag};
use crate::state::context::{Event, RecordKind};

/// The exit code of a program that ends with its container.
const KILLED: u8 = 137;

/// A running script.
#[derive(Clone, Debug)]
pub(super) struct RunningScript {
    /// The machine of its innermost shell.
    pub(super) machine: Machine,
    /// The command as it was typed.
    pub(super) text: Arc<str>,
    /// The shell on the machine, followed by the shells in containers that it waits for.
    shells: Vec<RunningShell>,
    /// The shell of the machine when the script began.
    began_with: Shell,
    late_files: LateFiles,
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
    /// Whether its innermost shell waits for standard input.
    awaits_input: bool,
    /// The machine whose engine it has started and waits for.
    awaited_engine: Option<Machine>,
    /// Whether the script has called a program that may change something.
    has_written: bool,
    /// What it has printed on the terminal, and why its last program failed.
    printed: CommandOutput,
}

/// A shell, on the machine or in a container.
#[derive(Clone, Debug)]
struct RunningShell {
    process: Process,
    /// The machine to which the script returns from this shell, as after `ssh`.
    caller: Option<Machine>,
    container: Option<ContainerSite>,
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
    fn on_machine(process: Process, caller: Option<Machine>) -> Self {
        Self {
            process: process.on_machine().noting_files(),
            caller,
            container: None,
            container_name: String::new(),
            is_interactive: false,
            is_main: false,
            printed: CommandOutput::default(),
        }
    }

    fn keep(&mut self, printed: Printed) {
        for (is_error, text) in printed {
            self.printed.push(is_error, &text);
        }
    }
}

impl RunningScript {
    /// The machine at which it was typed.
    pub(super) fn typed_at(&self) -> Machine {
        self.shells
            .iter()
            .find_map(|shell| shell.caller)
            .unwrap_or(self.machine)
    }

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
        let script = match script_of(line) {
            Ok(script) => script,
            Err(refusal) => return self.end(process, &refusal),
        };
        self.begin_script(process, machine, line.text(), script);
        self.go_on(process);
    }

    pub(super) fn begin_script(
        &mut self,
        process: u32,
        machine: Machine,
        text: &Arc<str>,
        script: Arc<Script>,
    ) {
        let client = &mut self.swarm.kernel.client;
        client.stand_at(&self.machines.setup(machine).name);
        let shell = RunningShell::on_machine(Process::new(script, client.shell().clone()), None);
        let line = RunningScript {
            machine,
            text: Arc::clone(text),
            began_with: client.shell().clone(),
            late_files: LateFiles::default(),
            shells: vec![shell],
            called: None,
            called_revision: 0,
            called_at: self.swarm.kernel.now,
            returned: None,
            missing_files: Vec::new(),
            is_busy: false,
            awaits_input: false,
            awaited_engine: None,
            has_written: false,
            printed: CommandOutput::default(),
        };
        self.scripts.insert(process, line);
        self.open_swarm_directory(machine, text);
    }

    /// Ends the current program of a script, or the command itself if no script was started.
    pub(in crate::run::simulation) fn end(&mut self, process: u32, outcome: &CommandOutput) {
        // The next program must see what this one has done to containers.
        self.supervise();
        match self.scripts.get_mut(&process) {
            Some(line) => {
                line.returned = Some(outcome.clone());
                line.awaited_engine = None;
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
    pub(super) fn abort_script(&mut self, process: u32) {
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

    /// Whether it would be shown as it arrives, if the programs of a pipeline ran side by side.
    pub(super) fn filters_output(&self, process: u32) -> bool {
        self.scripts.get(&process).is_some_and(|line| {
            let mut shells = line.shells.iter().map(|it| &it.process);
            shells.all(|it| it.shows_output() || it.feeds_line_filters())
        })
    }

    /// Runs a script until it has to wait or ends.
    fn go_on(&mut self, process: u32) {
        while let Some((step, container)) = self.advance_shell(process) {
            self.attribute_to_command(process);
            let now = self.swarm.kernel.now;
            match step {
                Ok(ProcessStep::Ended) => self.shell_ends(process),
                Ok(ProcessStep::Run(program)) => self.run_program(process, container, program),
                Ok(ProcessStep::Sleep(ns)) => {
                    self.swarm.kernel.edit_count += 1;
                    self.hold(process, Wait::sleep(ns.map(|ns| now + ns)));
                }
                Ok(ProcessStep::Watch(ns)) => self.hold(process, Wait::next_round(now + ns)),
                Err(Snag::Input) => self.hold(process, Wait::sleep(None)),
                Err(_) => continue,
            }
            if let Some(line) = self
                .scripts
                .get_mut(&process)
                .filter(|line| line.returned.is_none())
            {
                line.is_busy = false;
                return;
            }
        }
    }

    /// Runs the innermost shell of a script up to its next call, pause or snag.
    fn advance_shell(
        &mut self,
        process: u32,
    ) -> Option<(Result<ProcessStep, Snag>, Option<ContainerSite>)> {
        let line = self.scripts.get(&process)?;
        let (container, machine) = (line.shells.last()?.container, line.machine);
        self.write_swarm_directory(machine);
        match container {
            Some(site) => self.swarm.enter_home(site.node),
            None => self.enter_at(machine),
        }
        // One event can have any number of commands.
        self.pay(0);
        let returned = self.take_result(process);
        let line = self.scripts.get_mut(&process)?;
        let shell = &mut line.shells.last_mut()?.process;
        let step = if let Some(site) = container {
            advance_in(&mut self.swarm, site, shell, returned.as_ref())
        } else {
            let context = &mut self.swarm.kernel;
            context
                .client
                .stand_at(&self.machines.setup(line.machine).name);
            let mut files = context.client.files().clone();
            if let Some(it) = returned {
                shell.resume(&mut files, &it.stdout, &it.stderr, it.exit_code);
            }
            let step = shell.advance(&mut files, context.now.0, &mut context.meter);
            line.late_files
                .observe_step(shell.take_sought(), &files, step.is_ok());
            if !files.is_same(context.client.files()) {
                context.edit_count += 1;
                context.client.set_files(files);
            }
            step
        };
        (line.is_busy, line.awaits_input) = (true, matches!(step, Err(Snag::Input)));
        if let Some(flaw) = step
            .as_ref()
            .err()
            .and_then(|it| program_failure_of(it, shell, container.is_some()))
        {
            self.lines
                .note_program_failure(process, flaw.with_exit_code(shell.shell().status));
        }
        if shell.is_mistaken() && step.is_ok() {
            line.printed.failure = Failure::Mistake;
            line.printed.error.clear();
        }
        let (printed, late) = (shell.take_printed(), line.late_files.take_warning());
        if line.is_seen(line.shells.len() - 1) {
            for (is_error, text) in printed {
                self.print(process, is_error, &text);
            }
        } else {
            line.shells.last_mut()?.keep(printed);
        }
        if let Some(warning) = late {
            self.print(process, true, &warning);
        }
        Some((step, container))
    }

    /// Takes the result of the last program of a script, and keeps what is reported about it.
    fn take_result(&mut self, process: u32) -> Option<CommandOutput> {
        let line = self.scripts.get_mut(&process)?;
        let (outcome, called) = (line.returned.take()?, line.called.take());
        // A command that fails may have done a part of its work.
        let had_effect = outcome.exit_code == 0
            || !outcome.stdout.is_empty()
            || line.called_revision != self.swarm.revision();
        let writes = called.as_ref().is_some_and(|it| !it.is_read_only());
        self.swarm.kernel.edit_count += u64::from(had_effect && writes);
        line.has_written |= writes;
        if let Some(call) = called.filter(|_| outcome.exit_code != 0) {
            if outcome.failure == Failure::Mistake {
                let hostname = &self.machines.setup(line.machine).name;
                let missing = call.missing_files(&self.swarm.kernel.client, hostname);
                line.late_files.observe_call(&missing);
                line.missing_files.extend(missing);
            }
            // `|| true` covers for the state of the cluster, but not for a command that is wrong
            // anywhere.
            let is_invalid =
                outcome.failure == Failure::NotSimulated || matches!(call, ParsedCall::Refused(_));
            let is_error = matches!(call, ParsedCall::Docker(..)) && !outcome.error.is_empty();
            if is_invalid || is_error && !line.shells.last()?.process.handles_failure() {
                self.lines.note_program_failure(process, outcome.clone());
            }
        }
        // The failure reason of the last program becomes that of the whole command.
        line.printed.failure = outcome.failure;
        line.printed.error.clone_from(&outcome.error);
        line.printed.hint.clone_from(&outcome.hint);
        Some(outcome)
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
            let shell = client.shell().with_changes(&line.began_with, shell);
            self.swarm.kernel.edit_count += u64::from(!client.shell().has_same_state(&shell));
            client.keep_shell(shell);
            if !line.has_written
                && exit_code == 0
                && let Some((step, _)) = self
                    .lines
                    .origin(process)
                    .filter(|_| self.lines.is_step(process))
            {
                let (now, command) = (self.swarm.kernel.now, Arc::clone(&line.text));
                self.swarm
                    .causes
                    .note_reading(now, step, command, &printed.stdout);
            }
            self.scripts.remove(&process);
            return self.exit(process, &printed.with_exit_code(exit_code), missing_files);
        }
        line.machine = ended.caller.unwrap_or(line.machine);
        line.returned = Some(CommandOutput {
            exit_code,
            failure: line.printed.failure,
            ..ended.printed
        });
        self.container_shell = ended.container.map(|site| ContainerShell {
            task: site.id,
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
    fn run_program(
        &mut self,
        process: u32,
        container: Option<ContainerSite>,
        mut program: shell::Call,
    ) {
        let Some(line) = self.scripts.get(&process) else {
            return;
        };
        let (machine, text) = (line.machine, Arc::clone(&line.text));
        if container.is_none()
            && program.program.is_none()
            && let Some(reply) = self.run_machine_program(machine, &program)
        {
            return self.follow_reply(process, &program, reply);
        }
        let is_client = container.is_none() && program.program == Some(shell::Outside::Docker);
        let engine = if is_client {
            self.engine_for(machine, &program)
        } else {
            Ok(machine)
        };
        if engine != Ok(machine) {
            program.shell.client_host = Some(self.machines.setup(machine).name.as_str().into());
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
                if let Some(ContainerSite { id, node }) = container =>
            {
                let execution = daemon::ask_network(&mut self.swarm, node, Some(id), &program);
                self.continue_command(process, node, &text, Launch::Runs(execution));
            }
            call @ ParsedCall::Program(_) => {
                let node = self.machines.node(machine).unwrap_or(NO_NODE);
                let typed = self.run_at(machine, &call);
                self.continue_command(process, node, &text, typed);
            }
            call @ ParsedCall::Refused(_) => self.call(process, machine, &text, &call),
            call => match engine {
                Ok(engine) => self.call(process, engine, &text, &call),
                Err(refusal) => self.end(process, &refusal),
            },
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

    /// What a script prints for the engine's response, or for the lack of one, if it has called
    /// `curl`.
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
            container: caller.container.map(|site| site.id),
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
    pub(super) fn enter_container(
        &mut self,
        process: u32,
        node: NodeId,
        started: ContainerProcess,
    ) {
        let site = ContainerSite {
            id: started.task,
            node,
        };
        if started.is_detached {
            self.supervisor.detach(&self.swarm, site, started.process);
            return self.end(process, &CommandOutput::default());
        }
        if let Some(line) = self.scripts.get_mut(&process) {
            self.execs.insert(process, site);
            line.shells.push(RunningShell {
                process: started.process,
                caller: None,
                container: Some(site),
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

    /// Passes standard input to a program in a container.
    pub(super) fn send_input(&mut self, process: u32, input: &TerminalInput) -> Option<()> {
        let line = self.scripts.get_mut(&process)?;
        let shell = &mut line.shells.last_mut()?.process;
        match input {
            TerminalInput::Text(text) => shell.send_input(text, false),
            TerminalInput::End => shell.send_input("", true),
            TerminalInput::Interrupt => shell.cancel_command(),
        }
        if line.awaits_input || *input == TerminalInput::Interrupt {
            self.hang_up(process);
            self.go_on(process);
        }
        Some(())
    }

    /// Kills the programs of `docker exec` whose containers have ended.
    pub(super) fn end_orphaned_execs(&mut self) {
        for (process, site) in std::mem::take(&mut self.execs) {
            let shell = self
                .scripts
                .get_mut(&process)
                .and_then(|line| line.shells.last_mut());
            let Some(shell) = shell.filter(|it| it.container.is_some()) else {
                continue;
            };
            if site.runs(&self.swarm) {
                self.execs.insert(process, site);
            } else {
                shell.process.interrupt(KILLED);
                let shown = self
                    .hang_up(process)
                    .map(Terminal::into_shown)
                    .unwrap_or_default();
                self.end(process, &shown.with_exit_code(KILLED));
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
        self.continue_command(process, node, &text, Launch::Runs(execution));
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

/// Returns the script of a line, or what a shell prints if it cannot read the line.
fn script_of(line: &Line) -> Result<Arc<Script>, CommandOutput> {
    line.parsed().cloned().map_err(|error| {
        CommandOutput::from(error.clone().after("sh"))
            .with_exit_code(2)
            .as_mistake()
    })
}

/// The failure that a snag is, whatever the exit code of the script becomes.
fn program_failure_of(
    snag: &Snag,
    shell: &Process,
    is_in_container: bool,
) -> Option<CommandOutput> {
    let text = match snag {
        Snag::Unsupported(why) => return Some(CommandOutput::not_simulated(why)),
        Snag::Limit(why) => return Some(CommandOutput::not_simulated(why)),
        Snag::Syntax(why) => return Some(CommandOutput::from(why.clone()).as_mistake()),
        Snag::MissingFile(path) | Snag::MissingScript(path)
            if !is_in_container && shell.is_mistaken() && !shell.handles_failure() =>
        {
            format!("{path}: No such file or directory")
        }
        _ => return None,
    };
    Some(CommandOutput::refused(text).as_mistake())
}

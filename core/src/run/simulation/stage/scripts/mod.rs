//! Shell scripts: each typed command is a shell that runs one program after the other.
//!
//! Shell built-ins run inside the shell process. Other programs run here: a docker command may wait
//! for a manager, `sleep` lets time pass, and `docker exec` starts another shell in a container.
//! All of this is plain data, so a stage can be copied while scripts are running.

mod at_node;
mod curl;
mod replies;

use std::sync::Arc;

pub(super) use self::at_node::handed_line;

use self::at_node::{HandedPipeline, MisplacedFile};
use self::replies::MachineTour;
use super::late_files::LateFiles;
use super::terminals::Terminal;
use super::{Launch, Stage};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::docker::call::ParsedCall;
use crate::docker::cli::{CommandOutput, Failure};
use crate::docker::daemon::runner::{ContainerSite, advance_in};
use crate::docker::daemon::{self, ContainerProcess, Execution, NO_NODE, Wait};
use crate::run::simulation::TerminalInput;
use crate::run::simulation::machines::Machine;
use crate::shell::syntax::Script;
use crate::shell::{self, Line, Printed, Process, ProcessStep, Shell, Snag};
use crate::state::context::{Context, RecordKind};

/// The exit code of a program that ends with its container.
const KILLED: u8 = 137;
/// The exit code of a script whose machine is gone.
const CONNECTION_LOST: u8 = 255;
/// The exit code of a shell that cannot parse its script.
const SYNTAX_ERROR: u8 = 2;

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
    /// When the last program was called.
    called_at: SimTime,
    /// The revision of the swarm right before the last program was called.
    called_revision: u64,
    /// The result of the last program, if the shell has not processed it yet.
    returned: Option<CommandOutput>,
    /// Files that its docker commands tried to read and that do not exist.
    missing_files: Vec<String>,
    misplaced_file: Option<MisplacedFile>,
    /// Whether `resume_script` is already running the script, and so must not be called again.
    is_busy: bool,
    /// Whether the innermost shell waits for standard input.
    awaits_input: bool,
    /// The machine whose engine the script has started and waits for.
    awaited_engine: Option<Machine>,
    /// Whether the script has called a program that may change something.
    has_written: bool,
    /// What the script has printed on the terminal, and why its last program failed.
    outcome: CommandOutput,
}

/// A shell, on the machine or in a container.
#[derive(Clone, Debug)]
struct RunningShell {
    process: Process,
    /// The machine to which the script returns from this shell, as after `ssh`.
    caller: Option<Machine>,
    /// The call of `ssh` or `@NODE` that the shell is a part of.
    tour: Option<Box<MachineTour>>,
    handed_pipeline: Option<HandedPipeline>,
    container: Option<ContainerSite>,
    /// The container as `docker exec` named it.
    container_name: String,
    is_interactive: bool,
    is_main: bool,
    /// Output captured for the shell that called it.
    printed: CommandOutput,
}

/// Where the innermost shell of a script has stopped running.
struct ShellPause {
    /// What the shell asks for, or why it cannot go on.
    step: Result<ProcessStep, Snag>,
    /// The container of the shell, if it runs in one.
    container: Option<ContainerSite>,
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
    /// Whether the shell was started interactively (`docker exec -i`).
    pub is_interactive: bool,
    /// Whether the shell stands for the first process of the container (`docker run -i`).
    pub is_main: bool,
}

impl RunningShell {
    fn on_machine(process: Process, caller: Option<Machine>) -> Self {
        Self {
            process: process.on_machine().noting_files(),
            caller,
            tour: None,
            handed_pipeline: None,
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
    /// The machine at which the script was typed.
    pub(super) fn typed_at(&self) -> Machine {
        self.shells
            .iter()
            .find_map(|shell| shell.caller)
            .unwrap_or(self.machine)
    }

    /// Adds an innermost shell that is ready to run.
    fn push_shell(&mut self, shell: RunningShell) {
        self.shells.push(shell);
        // A script without a result is taken to wait, so give it an empty one.
        self.returned = Some(CommandOutput::default());
    }

    /// If the last program failed by a mistake in the script, such as an unknown option, makes
    /// that the failure of the command, in place of an earlier program's error.
    fn note_mistake(&mut self) {
        if let Some(innermost) = self.shells.last()
            && innermost.process.is_mistaken()
        {
            self.outcome.failure = Failure::Mistake;
            self.outcome.error.clear();
        }
    }

    /// Returns the failure that the report has to show for a snag of the innermost shell, if any.
    fn failure_to_report(&self, snag: &Snag) -> Option<CommandOutput> {
        let innermost = self.shells.last()?;
        let is_in_container = innermost.container.is_some();
        let failure = program_failure_of(snag, &innermost.process, is_in_container)?;
        Some(self.with_file_hint(failure.with_exit_code(innermost.process.shell().status)))
    }

    /// Adds the hint about a file at another node to a failure, if the script has missed one.
    fn with_file_hint(&self, mut failure: CommandOutput) -> CommandOutput {
        if failure.exit_code != 0
            && let Some(file) = &self.misplaced_file
        {
            failure.hint = Some(file.hint.clone());
        }
        failure
    }

    /// Whether the report has to show a failed call. A script can handle a refusal by the cluster,
    /// as with `|| true`. A command that is invalid or not simulated is reported regardless.
    fn must_report_failure(&self, call: &ParsedCall, outcome: &CommandOutput) -> bool {
        match call {
            _ if outcome.failure == Failure::NotSimulated => true,
            ParsedCall::Refused(_) => true,
            ParsedCall::Docker(..) if !outcome.error.is_empty() => self
                .shells
                .last()
                .is_some_and(|shell| !shell.process.handles_failure()),
            _ => false,
        }
    }

    /// Whether the output of the first `shell_count` shells reaches the terminal instead of a pipe
    /// or a file.
    fn reaches_terminal(&self, shell_count: usize) -> bool {
        let mut shells = self.shells.iter().take(shell_count);
        shells.all(|shell| shell.process.shows_output())
    }
}

impl Stage {
    /// Runs a command in the shell of a machine.
    pub(super) fn run_line(&mut self, process: u32, machine: Machine, line: &Line) {
        let script = match script_of(line) {
            Ok(script) => script,
            Err(refusal) => return self.end_program(process, &refusal),
        };
        self.begin_script(process, machine, line.text(), script);
        self.resume_script(process);
    }

    /// Registers a script with a copy of the machine's shell, without running it yet. Selects that
    /// machine for the client, and gives it `/var/lib/docker/swarm` if the script may need that.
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

        let running = RunningScript {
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
            misplaced_file: None,
            is_busy: false,
            awaits_input: false,
            awaited_engine: None,
            has_written: false,
            outcome: CommandOutput::default(),
        };

        self.scripts.insert(process, running);
        self.open_swarm_directory(machine, text);
    }

    /// Ends the current program of a script, or the command itself if no script was started.
    pub(in crate::run::simulation) fn end_program(
        &mut self,
        process: u32,
        outcome: &CommandOutput,
    ) {
        // The next program must see what this one has done to containers.
        self.supervise();
        match self.scripts.get_mut(&process) {
            Some(script) => {
                script.returned = Some(outcome.clone());
                script.awaited_engine = None;
                if !script.is_busy {
                    self.resume_script(process);
                }
            }
            None => {
                self.print_stdout(process, &outcome.stdout);
                self.print_stderr(process, &outcome.stderr);
                self.exit(process, outcome, Vec::new());
            }
        }
    }

    /// Ends a script because its machine is gone.
    pub(super) fn abort_script(&mut self, process: u32) {
        self.scripts.remove(&process);
        let outcome = CommandOutput::default().with_exit_code(CONNECTION_LOST);
        self.exit(process, &outcome, Vec::new());
    }

    /// Ctrl-C: the running program ends with this result, and no further one is started.
    pub(super) fn interrupt_line(&mut self, process: u32, outcome: &CommandOutput) {
        if let Some(script) = self.scripts.get_mut(&process) {
            for shell in &mut script.shells {
                shell.process.interrupt(outcome.exit_code);
            }
        }
        self.end_program(process, outcome);
    }

    /// Whether the output of the current program is shown as it arrives.
    pub(super) fn shows_output(&self, process: u32) -> bool {
        let script = self.scripts.get(&process);
        script.is_none_or(|script| script.reaches_terminal(script.shells.len()))
    }

    /// Whether the output of the current program would be shown as it arrives, if the programs of a
    /// pipeline ran side by side.
    pub(super) fn filters_output(&self, process: u32) -> bool {
        self.scripts.get(&process).is_some_and(|script| {
            let mut shells = script.shells.iter().map(|shell| &shell.process);
            shells.all(|shell| shell.shows_output() || shell.feeds_line_filters())
        })
    }

    /// Runs a script until it has to wait or ends.
    fn resume_script(&mut self, process: u32) {
        while let Some(ShellPause { step, container }) = self.advance_shell(process) {
            // A program that ends at once calls `end_program`, which must not re-enter this loop.
            if let Some(script) = self.scripts.get_mut(&process) {
                script.is_busy = true;
            }

            self.attribute_to_command(process);
            let now = self.swarm.kernel.now;
            match step {
                Ok(ProcessStep::Ended) => self.shell_ends(process),
                Ok(ProcessStep::Run(program)) => self.run_program(process, container, program),
                Ok(ProcessStep::Sleep(ns)) => {
                    self.swarm.kernel.edit_count += 1;
                    self.suspend_script(process, Wait::sleep(ns.map(|ns| now + ns)));
                }
                Ok(ProcessStep::Watch(ns)) => {
                    self.suspend_script(process, Wait::next_round(now + ns));
                }
                Err(Snag::Input) => self.suspend_script(process, Wait::sleep(None)),
                Err(_) => continue,
            }

            // Without a result, the script waits until `end_program` resumes it.
            if let Some(script) = self.scripts.get_mut(&process)
                && script.returned.is_none()
            {
                script.is_busy = false;
                return;
            }
        }
    }

    /// Brings the files, the current swarm and the budget up to date for a shell that will run.
    fn prepare_for_shell(&mut self, machine: Machine, container: Option<ContainerSite>) {
        self.write_swarm_directory(machine);
        match container {
            Some(site) => self.swarm.enter_home(site.node),
            None => self.enter_swarm_of(machine),
        }

        // Charge for the records so far, because one event can run any number of commands.
        let further_steps = 0;
        self.pay(further_steps);
    }

    /// Runs the innermost shell of a script until it calls a program, pauses, ends or cannot go on.
    /// Passes on its output, and notes its failures for the report. Returns `None` if the process
    /// has no script any more.
    fn advance_shell(&mut self, process_id: u32) -> Option<ShellPause> {
        let script = self.scripts.get(&process_id)?;
        let container = script.shells.last()?.container;
        let machine = script.machine;
        self.prepare_for_shell(machine, container);

        let returned = self.take_result(process_id);
        let script = self.scripts.get_mut(&process_id)?;
        let innermost = &mut script.shells.last_mut()?.process;
        let step = if let Some(site) = container {
            advance_in(&mut self.swarm, site, innermost, returned.as_ref())
        } else {
            let context = &mut self.swarm.kernel;
            context.client.stand_at(&self.machines.setup(machine).name);
            advance_on_machine(
                context,
                innermost,
                returned.as_ref(),
                &mut script.late_files,
            )
        };
        let printed = innermost.take_printed();
        script.awaits_input = matches!(step, Err(Snag::Input));

        if let Err(Snag::MissingFile(path) | Snag::MissingScript(path)) = &step
            && container.is_none()
        {
            self.explain_missing_file(process_id, path);
        }

        let script = self.scripts.get_mut(&process_id)?;
        match &step {
            Ok(_) => script.note_mistake(),
            Err(snag) => {
                if let Some(failure) = script.failure_to_report(snag) {
                    self.lines.note_program_failure(process_id, failure);
                }
            }
        }

        self.pass_on_output(process_id, printed);
        Some(ShellPause { step, container })
    }

    /// Prints the output of the innermost shell, or keeps it for a caller that has redirected it.
    fn pass_on_output(&mut self, process: u32, printed: Printed) {
        let Some(script) = self.scripts.get_mut(&process) else {
            return;
        };
        let warning = script.late_files.take_warning();

        let caller_count = script.shells.len() - 1;
        if script.reaches_terminal(caller_count) {
            for (is_error, text) in printed {
                self.print(process, is_error, &text);
            }
        } else if let Some(shell) = script.shells.last_mut() {
            shell.keep(printed);
        }

        if let Some(warning) = warning {
            self.print_stderr(process, &warning);
        }
    }

    /// Takes the result of the last program of a script, if the shell has not seen it yet. Notes
    /// whether the program has changed the swarm, and a failure that the report has to show.
    fn take_result(&mut self, process: u32) -> Option<CommandOutput> {
        let script = self.scripts.get_mut(&process)?;
        let outcome = script.returned.take()?;

        // The failure reason of the last program becomes that of the whole command.
        script.outcome.failure = outcome.failure;
        script.outcome.names_nothing = outcome.names_nothing;
        script.outcome.error.clone_from(&outcome.error);
        script.outcome.hint.clone_from(&outcome.hint);

        if let Some(call) = script.called.take() {
            if !call.is_read_only() {
                self.note_writing_call(process, &outcome);
            }
            if outcome.exit_code != 0 {
                self.note_failed_call(process, &call, &outcome);
            }
        }
        Some(outcome)
    }

    /// Notes that a script has called a program that may write. If the program had an effect,
    /// counts it as an edit, from which `undo` learns that the command has changed something.
    fn note_writing_call(&mut self, process: u32, outcome: &CommandOutput) {
        let Some(script) = self.scripts.get_mut(&process) else {
            return;
        };
        script.has_written = true;

        // A program that fails may have done a part of its work.
        let had_effect = outcome.exit_code == 0
            || !outcome.stdout.is_empty()
            || script.called_revision != self.swarm.revision();
        if had_effect {
            self.swarm.kernel.edit_count += 1;
        }
    }

    /// Notes the files that a failed call did not find, and the failure if the report must show it.
    fn note_failed_call(&mut self, process: u32, call: &ParsedCall, outcome: &CommandOutput) {
        let Some(script) = self.scripts.get_mut(&process) else {
            return;
        };

        // A missing file counts as a mistake. Remember it, as the script may write it too late.
        if outcome.failure == Failure::Mistake {
            let hostname = &self.machines.setup(script.machine).name;
            let missing = call.missing_files(&self.swarm.kernel.client, hostname);
            script.late_files.observe_call(&missing);
            script.missing_files.extend_from_slice(&missing);

            let directory = script.shells.last().map(|it| &it.process.shell().directory);
            let directory = directory.cloned().unwrap_or_default();
            for name in &missing {
                self.explain_missing_file(process, &shell::absolute(&directory, name));
            }
        }

        if let Some(script) = self.scripts.get(&process)
            && script.must_report_failure(call, outcome)
        {
            let failure = script.with_file_hint(outcome.clone());
            self.lines.note_program_failure(process, failure);
        }
    }

    /// Returns from the innermost shell of a script to its caller, or else ends the script.
    fn shell_ends(&mut self, process: u32) {
        let Some(script) = self.scripts.get_mut(&process) else {
            return;
        };
        let Some(ended) = script.shells.pop() else {
            return;
        };
        if script.shells.is_empty() {
            return self.finish_script(process, &ended.process);
        }

        let shell = ended.process.shell().clone();
        let machine = script.machine;
        script.machine = ended.caller.unwrap_or(machine);
        let result = CommandOutput {
            exit_code: shell.status,
            failure: script.outcome.failure,
            names_nothing: script.outcome.names_nothing,
            ..ended.printed
        };

        if let Some(mut tour) = ended.tour {
            if let Some(pipeline) = &ended.handed_pipeline {
                self.note_files_written_by(pipeline, machine);
            }
            tour.result.append(&result);
            self.continue_tour(process, *tour);
        } else {
            script.returned = Some(result);
        }
        self.container_shell = ended.container.map(|site| ContainerShell {
            task: site.id,
            name: ended.container_name,
            shell,
            is_interactive: ended.is_interactive,
            is_main: ended.is_main,
        });
    }

    /// Ends a command whose outermost shell has ended, with the files that it did not find. The
    /// machine keeps what the command has changed in its shell.
    fn finish_script(&mut self, process: u32, ended: &Process) {
        let Some(mut script) = self.scripts.remove(&process) else {
            return;
        };
        let exit_code = ended.shell().status;
        let client = &mut self.swarm.kernel.client;

        let mut missing_files = std::mem::take(&mut script.missing_files);
        for name in ended.read_files() {
            if client.read(name).is_err() {
                missing_files.push(name.clone());
            }
        }

        // A report asks the user to add the missing files, which is no cure for this one.
        if let Some(file) = &script.misplaced_file {
            let directory = &ended.shell().directory;
            missing_files.retain(|name| shell::absolute(directory, name) != file.path);
        }

        self.keep_shell_changes(&script.began_with, ended.shell());

        if !script.has_written && exit_code == 0 {
            self.log_read_only_step(process, Arc::clone(&script.text), &script.outcome.stdout);
        }

        let outcome = std::mem::take(&mut script.outcome).with_exit_code(exit_code);
        self.exit(process, &script.with_file_hint(outcome), missing_files);
    }

    /// Keeps the output of a command that has changed nothing in the cause log, if the command is a
    /// step of the scenario.
    fn log_read_only_step(&mut self, process: u32, command: Arc<str>, output: &str) {
        if let Some((step, _)) = self.lines.origin(process)
            && self.lines.is_step(process)
        {
            let now = self.swarm.kernel.now;
            self.swarm.causes.note_reading(now, step, command, output);
        }
    }

    /// Applies to the machine's shell only what a script has changed in its copy, because other
    /// commands may have changed that shell meanwhile.
    fn keep_shell_changes(&mut self, before: &Shell, after: &Shell) {
        let client = &mut self.swarm.kernel.client;
        let shell = client.shell().with_changes(before, after.clone());
        if !client.shell().has_same_state(&shell) {
            self.swarm.kernel.edit_count += 1;
        }
        client.keep_shell(shell);
    }

    /// The last shell that ended in a container.
    pub(in crate::run::simulation) fn container_shell(&self) -> Option<&ContainerShell> {
        self.container_shell.as_ref()
    }

    /// Runs a program that a shell has called, on the script's machine or in `container`.
    fn run_program(
        &mut self,
        process: u32,
        container: Option<ContainerSite>,
        program: shell::Call,
    ) {
        let Some(script) = self.scripts.get(&process) else {
            return;
        };
        let machine = script.machine;
        let text = Arc::clone(&script.text);

        // `ssh`, `systemctl` and the like are unknown to the shell, and exist only on machines.
        let is_unknown_to_shell = program.program.is_none();
        if container.is_none()
            && is_unknown_to_shell
            && let Some(reply) = self.run_machine_program(machine, &program)
        {
            return self.follow_reply(process, &program, reply);
        }

        self.dispatch_program(process, machine, container, &text, program);
        // A `curl` that now waits for the engine may have a timeout of its own.
        if let Some(at) = self.curl_deadline(process) {
            self.schedule_poll(process, at);
        }
    }

    /// Starts `docker` or a network program such as `curl`: in the container, on the machine, or at
    /// the engine that it addresses. `text` is the typed command that the program is a part of.
    fn dispatch_program(
        &mut self,
        process: u32,
        machine: Machine,
        container: Option<ContainerSite>,
        text: &Arc<str>,
        mut program: shell::Call,
    ) {
        // The docker client may address the engine of another machine.
        let is_client = container.is_none() && program.program == Some(shell::Outside::Docker);
        let mut engine = if is_client {
            self.engine_for(machine, &program)
        } else {
            Ok(machine)
        };
        if engine == Ok(machine)
            && let Some(step_node) = self.fall_back_to_step_node(process, &program)
        {
            engine = Ok(step_node);
        }
        if engine != Ok(machine) {
            program.shell.client_host = Some(self.machines.setup(machine).name.as_str().into());
        }

        match self.begin_call(process, machine, program) {
            // There is no engine in a container.
            ParsedCall::Docker(_, program) | ParsedCall::Program(program)
                if let Some(ContainerSite { id, node }) = container =>
            {
                let execution = daemon::ask_network(&mut self.swarm, node, Some(id), &program);
                self.continue_command(process, node, text, Launch::Runs(execution));
            }
            // A program that does not talk to an engine starts at once.
            call @ ParsedCall::Program(_) => {
                let node = self.machines.node(machine).unwrap_or(NO_NODE);
                let launch = self.run_at(machine, &call);
                self.continue_command(process, node, text, launch);
            }
            // The client refuses an invalid command before it connects to any engine.
            call @ ParsedCall::Refused(_) => self.call(process, machine, text, &call),
            call => match engine {
                Ok(engine) => self.call(process, engine, text, &call),
                Err(refusal) => self.end_program(process, &refusal),
            },
        }
    }

    /// Parses the call of a program, and notes it as the last one of its script.
    fn begin_call(&mut self, process: u32, machine: Machine, program: shell::Call) -> ParsedCall {
        let client = self.machines.docker_client(machine);
        let call = match self.step.and_then(|index| self.steps.get(index)) {
            Some(step) => step.call(client, program),
            None => ParsedCall::for_client(client, program),
        };
        if let Some(script) = self.scripts.get_mut(&process) {
            script.called = Some(call.clone());
            script.called_revision = self.swarm.revision();
            script.called_at = self.swarm.kernel.now;
        }
        call
    }

    /// Starts a program in a container. The script waits for it, unless it is detached
    /// (`docker exec -d`).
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
            return self.end_program(process, &CommandOutput::default());
        }

        let Some(script) = self.scripts.get_mut(&process) else {
            return;
        };
        self.execs.insert(process, site);
        script.push_shell(RunningShell {
            process: started.process,
            caller: None,
            tour: None,
            handed_pipeline: None,
            container: Some(site),
            container_name: started.container,
            is_interactive: started.is_interactive,
            is_main: started.is_main,
            printed: CommandOutput::default(),
        });

        // For a busy script, `resume_script` is already running and picks up the new shell.
        if !script.is_busy {
            self.resume_script(process);
        }
    }

    /// Passes standard input to a program in a container.
    pub(super) fn send_input(&mut self, process: u32, input: &TerminalInput) {
        let Some(script) = self.scripts.get_mut(&process) else {
            return;
        };
        let Some(innermost) = script.shells.last_mut() else {
            return;
        };

        let shell = &mut innermost.process;
        match input {
            TerminalInput::Text(text) => shell.append_input(text),
            TerminalInput::End => shell.end_input(),
            TerminalInput::Interrupt => shell.cancel_command(),
        }

        if script.awaits_input || *input == TerminalInput::Interrupt {
            self.hang_up(process);
            self.resume_script(process);
        }
    }

    /// Kills the programs of `docker exec` whose containers have ended.
    pub(super) fn end_orphaned_execs(&mut self) {
        for (process, site) in std::mem::take(&mut self.execs) {
            let shell = self
                .scripts
                .get_mut(&process)
                .and_then(|script| script.shells.last_mut());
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
                self.end_program(process, &shown.with_exit_code(KILLED));
            }
        }
    }

    fn suspend_script(&mut self, process: u32, wait: Wait) {
        let Some(script) = self.scripts.get(&process) else {
            return;
        };
        let text = Arc::clone(&script.text);
        let node = self.machines.node(script.machine).unwrap_or(NO_NODE);
        let execution = Execution::Waits(CommandOutput::default(), vec![wait]);
        self.continue_command(process, node, &text, Launch::Runs(execution));
    }

    fn print_stdout(&mut self, process: u32, text: &str) {
        self.print(process, false, text);
    }

    fn print_stderr(&mut self, process: u32, text: &str) {
        self.print(process, true, text);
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
        if let Some(script) = self.scripts.get_mut(&process) {
            script.outcome.push(is_error, text);
        }
        let now = self.swarm.kernel.now;
        self.swarm.kernel.trace.record(now, output);
    }

    /// Ends a command.
    fn exit(&mut self, process: u32, outcome: &CommandOutput, missing_files: Vec<String>) {
        self.lines.end(process, outcome, missing_files);
        self.step_log.note_exit(&mut self.swarm, process, outcome);

        let exit = RecordKind::Exit {
            process,
            code: i32::from(outcome.exit_code),
        };
        let now = self.swarm.kernel.now;
        self.swarm.kernel.trace.record(now, exit);
    }
}

/// Runs a shell with the files of the machine at which the client stands. `returned` is the result
/// of the program that the shell has called last.
fn advance_on_machine(
    context: &mut Context,
    shell: &mut Process,
    returned: Option<&CommandOutput>,
    late_files: &mut LateFiles,
) -> Result<ProcessStep, Snag> {
    let mut files = context.client.files().clone();
    if let Some(output) = returned {
        shell.resume(&mut files, &output.stdout, &output.stderr, output.exit_code);
    }
    let step = shell.advance(&mut files, context.now.0, &mut context.meter);
    late_files.observe_step(shell.take_sought(), &files, step.is_ok());

    if !files.is_same(context.client.files()) {
        context.edit_count += 1;
        context.client.set_files(files);
    }
    step
}

/// Returns the script of a line, or what a shell prints if it cannot read the line.
fn script_of(line: &Line) -> Result<Arc<Script>, CommandOutput> {
    let script = line.parsed().map_err(|error| {
        CommandOutput::from(error.clone().after("sh"))
            .with_exit_code(SYNTAX_ERROR)
            .into_mistake()
    })?;
    Ok(at_node::hand_over_pipelines(line).unwrap_or_else(|| Arc::clone(script)))
}

/// The failure that a snag is, whatever the exit code of the script becomes.
fn program_failure_of(
    snag: &Snag,
    shell: &Process,
    is_in_container: bool,
) -> Option<CommandOutput> {
    match snag {
        Snag::Unsupported(why) => Some(CommandOutput::not_simulated(why)),
        Snag::Limit(why) => Some(CommandOutput::not_simulated(why)),
        Snag::Syntax(why) => Some(CommandOutput::from(why.clone()).into_mistake()),
        Snag::MissingFile(path) | Snag::MissingScript(path)
            if !is_in_container && shell.is_mistaken() && !shell.handles_failure() =>
        {
            let error = format!("{path}: No such file or directory");
            Some(CommandOutput::refused(error).into_mistake())
        }
        _ => None,
    }
}

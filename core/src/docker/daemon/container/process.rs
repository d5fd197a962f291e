//! The running process of a standalone container.
//!
//! The command line of a task is evaluated ahead of time, which is cheap for thousands of tasks. That of a
//! standalone container runs step by step, so it can use the network, its files and its standard input.

use crate::base::collections::VecDeque;
use crate::base::ids::TaskId;
use crate::base::time::SimTime;
use crate::docker::cli::CommandOutput;
use crate::docker::container_fs::{container_files, set_container_files};
use crate::docker::daemon::{
    Execution, NO_NODE, Wait, ask_network, container_shell, is_shell, reads_input,
};
use crate::docker::wait_step::WaitStep;
use crate::node::agent::{self, Standalone, is_base_image, script_of};
use crate::shell::{self, Outside, Process, ProcessStep, Shell};
use crate::state::engine::OutputLine;
use crate::swarm::Swarm;

/// Pauses and calls after which a script counts as endless, whatever its dry run said.
const STEPS_MAX: u32 = 1_000;

/// The first process of a container.
#[derive(Clone, Debug)]
pub(super) enum MainProcess {
    /// The program of the image, whose output before this time is in the log.
    Image(Vec<OutputLine>, SimTime),
    Script(Box<ContainerScript>),
}

#[derive(Clone, Debug)]
pub(super) struct ContainerScript {
    words: Vec<String>,
    shell: Shell,
    /// None while it waits for input.
    process: Option<Process>,
    waits: VecDeque<Wait>,
    /// The result of the program that it waits for.
    returned: Option<CommandOutput>,
    has_prompted: bool,
    steps: u32,
}

impl MainProcess {
    pub(super) fn new(swarm: &Swarm, it: &Standalone) -> Self {
        let (settings, task, now) = (&swarm.kernel.settings, &it.task, swarm.kernel.now);
        // The process that an agent has started goes on as it was evaluated.
        let is_of_agent = it.container.started_at < Some(now);
        let Some(words) = script_of(settings, &task.spec).filter(|_| !is_of_agent) else {
            let output = agent::ProcessBehaviour::of(settings, &task.spec, task.id).output;
            return Self::Image(output.into_owned(), now + u64::from(is_of_agent));
        };
        Self::Script(Box::new(ContainerScript {
            words,
            shell: container_shell(swarm, task.id),
            process: None,
            waits: VecDeque::new(),
            returned: None,
            has_prompted: false,
            steps: 0,
        }))
    }

    /// Whether it has taken so many steps that no end is in sight.
    pub(super) fn is_looping(&self) -> bool {
        matches!(self, Self::Script(script) if script.steps > STEPS_MAX)
    }

    /// Whether it waits for the network, on which any event can have an effect.
    pub(super) fn awaits_network(&self) -> bool {
        matches!(self, Self::Script(script) if script.returned.is_some())
    }

    /// Runs until it has to wait. Returns when it goes on by itself.
    pub(super) fn run(&mut self, swarm: &mut Swarm, id: TaskId) -> Option<SimTime> {
        let now = swarm.kernel.now;
        let container = &swarm.standalones().get(id)?.container;
        match self {
            _ if container.is_paused_at(now) => None,
            Self::Image(output, from) => {
                let next = container.next_output(output, now);
                for (_, line) in
                    container.output_between(output, std::mem::replace(from, now + 1), now)
                {
                    print(swarm, id, false, &(line + "\n"));
                }
                next
            }
            Self::Script(script) => script.run(swarm, id),
        }
    }
}

fn print(swarm: &mut Swarm, id: TaskId, is_error: bool, text: &str) {
    if !text.is_empty() {
        swarm.with_standalone(id, |context, it| it.print(context.now, is_error, text));
    }
}

fn exit(swarm: &mut Swarm, id: TaskId, code: u8) {
    swarm.with_standalone(id, |context, it| it.end_by(context.now, code.into()));
}

impl ContainerScript {
    fn run(&mut self, swarm: &mut Swarm, id: TaskId) -> Option<SimTime> {
        // Ctrl-C at a terminal ends the current line of a shell.
        let it = swarm.standalones().get(id)?;
        if let Some(at) = it.input.rfind('\x03').filter(|_| it.settings.config.tty) {
            swarm.with_standalone(id, |_, it| it.input.replace_range(..=at, ""));
            self.waits.clear();
            (self.process, self.returned, self.has_prompted) = (None, None, true);
        }
        while swarm
            .standalones()
            .get(id)?
            .container
            .runs_at(swarm.kernel.now)
        {
            let Some(process) = &self.process else {
                self.process = Some(self.begin(swarm, id)?);
                continue;
            };
            let Some(wait) = self.waits.front_mut() else {
                self.step(swarm, id);
                continue;
            };
            // Unlike `sleep`, the network tools handle SIGINT.
            if self.returned.is_some() && swarm.standalones().get(id)?.container.is_interrupted() {
                let code = wait.interrupt();
                print(swarm, id, false, &wait.text(0));
                exit(swarm, id, code);
                break;
            }
            let (step, text) = (wait.poll(swarm), wait.take_printed());
            match &mut self.returned {
                Some(returned) if !process.shows_output() => returned.push(false, &text),
                _ => print(swarm, id, false, &text),
            }
            let outcome = match step {
                WaitStep::Again(at) | WaitStep::At(at) | WaitStep::Background(at) => return at,
                WaitStep::Answered(outcome) => outcome,
                WaitStep::Failed(error) => CommandOutput::refused(error),
                WaitStep::Done => CommandOutput::default(),
            };
            self.returned.get_or_insert_default().append(&outcome);
            self.waits.pop_front();
        }
        None
    }

    /// Whether it handles its input as it arrives, and not only at its end.
    fn is_interactive(&self, it: &Standalone) -> bool {
        let config = &it.settings.config;
        (config.open_stdin || config.tty) && (is_shell(&self.words) || self.words == ["cat"])
    }

    /// The process for the command line, or for the next input. None if it has to wait for input.
    fn begin(&mut self, swarm: &mut Swarm, id: TaskId) -> Option<Process> {
        let it = swarm.standalones().get(id)?;
        let config = &it.settings.config;
        let is_open = (config.open_stdin || config.tty) && !it.is_input_closed;
        let is_interactive = self.is_interactive(it);
        let is_prompting = is_interactive && is_shell(&self.words);
        if is_prompting && config.tty && !std::mem::replace(&mut self.has_prompted, true) {
            print(swarm, id, false, &format!("{} # ", self.shell.directory));
        }
        let input = &swarm.standalones().get(id)?.input;
        let script = (is_prompting && !input.is_empty())
            .then(|| shell::parse(input).ok())
            .flatten();
        let is_ready = is_interactive && input.ends_with('\n');
        if is_open && reads_input(&self.words) && !is_ready {
            return None;
        }
        if is_interactive && input.is_empty() {
            exit(swarm, id, self.shell.status);
            return None;
        }
        let input = swarm.with_standalone(id, |_, it| std::mem::take(&mut it.input))?;
        self.has_prompted = false;
        Some(match script {
            Some(script) => Process::new(script.into(), self.shell.clone()),
            None => Process::of_words(self.words.clone(), self.shell.clone())
                .with_input(Some(input.into())),
        })
    }

    /// Runs the shell up to its next pause or call.
    fn step(&mut self, swarm: &mut Swarm, id: TaskId) -> Option<()> {
        let (process, now) = (self.process.as_mut()?, swarm.kernel.now);
        self.steps = self.steps.saturating_add(1);
        let before = container_files(swarm, id);
        let mut files = before.clone();
        if let Some(outcome) = self.returned.take() {
            process.resume(
                &mut files,
                &outcome.stdout,
                &outcome.stderr,
                outcome.exit_code,
            );
        }
        let mut step = process.next(&mut files, now.0);
        if !files.is_same(&before)
            && let Err(error) = set_container_files(swarm, id, &files)
        {
            step = process.abort(&error);
        }
        for (is_error, text) in process.take_printed() {
            print(swarm, id, is_error, &text);
        }
        let it = swarm.standalones().get(id)?;
        match step {
            ProcessStep::Ended => {
                let process = self.process.take()?;
                self.shell = process.shell().clone();
                if process.has_exited() || !self.is_interactive(it) {
                    exit(swarm, id, self.shell.status);
                }
            }
            ProcessStep::Sleep(ns) => self.waits.push_back(Wait::sleep(ns.map(|ns| now + ns))),
            ProcessStep::Watch(ns) => self.waits.push_back(Wait::sleep(Some(now + ns))),
            ProcessStep::Run(call) => {
                let is_server = match call.program {
                    None => !is_base_image(&it.task.spec),
                    Some(program) => program == Outside::Top,
                };
                if is_server && !self.is_interactive(it) {
                    self.waits.push_back(Wait::sleep(None));
                    return Some(());
                }
                match ask_network(swarm, it.task.node_id.unwrap_or(NO_NODE), Some(id), &call) {
                    Execution::Waits(outcome, waits) => {
                        (self.returned, self.waits) = (Some(outcome), waits.into());
                    }
                    Execution::Ended(outcome) => self.returned = Some(outcome),
                    _ => {}
                }
            }
        }
        Some(())
    }
}

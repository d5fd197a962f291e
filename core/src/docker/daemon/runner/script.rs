//! The command of a container, or one that `docker exec --detach` has started in it.

use super::wake::{ReadSet, SteadyLoop, Usage};
use super::{Ambience, CommandOfService, ContainerSite, Runner, RunnerStep, Unknown, Wake};
use crate::base::time::SimTime;
use crate::docker::container_fs::container_files;
use crate::docker::daemon::container_shell;
use crate::node::agent::{ForeignProgram, has_declared_port, has_input, is_base_image, script_of};
use crate::shell::{Files, Printed, Process, absent_tool, find, not_found, on_stderr};
use crate::state::context::{GapKind, Settings};
use crate::state::model::TaskSpec;
use crate::swarm::Swarm;

/// After this many pauses in `while true`, a run no longer waits for the script to leave the loop.
const PAUSES_MAX: u32 = 300;
/// A process with so much unread input gets no more until the input ends: each addition copies all
/// of it.
const PIPE_BYTES: usize = 1 << 20;
/// The engine splits longer lines of a log.
const LINE_BYTES_MAX: usize = 16 << 10;
const CTRL_C: char = '\x03';

/// A command in a container that no terminal waits for.
#[derive(Clone, Debug)]
pub(in crate::docker::daemon) struct ContainerScript {
    runner: Runner,
    role: ScriptRole,
    state: ScriptPhase,
    rounds: Rounds,
    partial_lines: PartialLogLines,
}

/// The output of a task since its last line feed.
#[derive(Clone, Debug, Default)]
struct PartialLogLines {
    stdout: String,
    stderr: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ScriptRole {
    /// The first process, with which the container ends.
    Main,
    /// The first process, if its command kept running before the simulation began.
    Proven,
    Detached,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ScriptPhase {
    Runs,
    Sleeps(Option<SimTime>),
    /// `ping` goes on until it is interrupted.
    Pings,
    /// The script has ended, or a program of the image has taken over.
    Done,
}

/// Finds out whether a script repeats itself, by comparing its pauses with an earlier one.
#[derive(Clone, Debug, Default)]
struct Rounds {
    mark: Option<MarkedPause>,
    pauses_since_mark: u32,
    /// After so many pauses the mark moves. This doubles until it spans a whole round.
    window: u32,
    pause_count: u32,
    /// Whether the script has printed anything since the mark.
    has_printed: bool,
    /// Set if the script repeats itself.
    cycle: Option<SteadyLoop>,
}

/// The state of a script at an earlier pause.
#[derive(Clone, Debug)]
struct MarkedPause {
    process: Process,
    files: Files,
    ended_at: SimTime,
}

impl ContainerScript {
    /// The command of a container that has just started, if it runs step by step.
    pub(in crate::docker::daemon) fn main(
        swarm: &Swarm,
        site: ContainerSite,
        ambience: &Ambience,
    ) -> Option<Self> {
        let view = site
            .get(swarm)
            .filter(|view| view.container.script().is_some())?;
        let command = CommandOfService {
            service: view.service_name.to_owned(),
            words: script_of(&swarm.kernel.settings, view.spec)?,
        };
        let role = if ambience.evidence.running.contains(&command) {
            ScriptRole::Proven
        } else {
            ScriptRole::Main
        };

        let mut process = Process::of_words(command.words, container_shell(swarm, site.id));
        if has_input(view.spec) {
            process = process.with_open_input(view.spec.container.runtime.tty);
        }
        Some(Self {
            role,
            ..Self::detached(process)
        })
    }

    pub(in crate::docker::daemon) fn detached(process: Process) -> Self {
        Self {
            runner: Runner::new(process),
            role: ScriptRole::Detached,
            state: ScriptPhase::Runs,
            rounds: Rounds::default(),
            partial_lines: PartialLogLines::default(),
        }
    }

    pub(in crate::docker::daemon) fn is_done(&self) -> bool {
        self.state == ScriptPhase::Done
    }

    /// Runs the script until it ends or has to wait. Returns what wakes it next.
    pub(in crate::docker::daemon) fn run(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        ambience: &Ambience,
    ) -> Wake {
        if self.role != ScriptRole::Detached {
            self.take_input(swarm, site);
        }

        loop {
            if let Some(wake) = self.try_resume(swarm, site, ambience) {
                return wake;
            }

            match self.runner.run(swarm, site) {
                RunnerStep::NeedsUnknown(unknown) => self.handle_unknown(swarm, site, unknown),
                RunnerStep::Ended(code) => self.handle_end(swarm, site, code),
                RunnerStep::Sleeps(until) => {
                    self.report_progress(swarm, site);
                    self.state = ScriptPhase::Sleeps(until);
                    if let Some(until) = until {
                        self.rounds.note_pause(swarm, site, &mut self.runner, until);
                    }
                }
                RunnerStep::Waits(wake) => {
                    self.report_progress(swarm, site);
                    return self.unless_endless(wake);
                }
                // No timer is needed: input changes the container, which makes it due.
                RunnerStep::NeedsInput => {
                    self.report_progress(swarm, site);
                    return Wake::default();
                }
            }
        }
    }

    /// Logs the output so far, and notes a gap for a file or variable that the script has missed.
    fn report_progress(&mut self, swarm: &mut Swarm, site: ContainerSite) {
        self.publish(swarm, site);
        self.runner.note_assumed_absent(swarm, site);
    }

    /// Exits with the code of the process. But a task must not fail for lack of a file or variable
    /// that the real image may have, so its script is then taken to have started a server.
    fn handle_end(&mut self, swarm: &mut Swarm, site: ContainerSite, code: u8) {
        self.publish(swarm, site);

        let is_main_of_task =
            self.role != ScriptRole::Detached && swarm.kernel.store.task(site.id).is_some();
        if code != 0
            && is_main_of_task
            && let Some(name) = self.runner.assumed_absent.take()
        {
            self.become_server(swarm, site, &format!("needs {name}"));
        } else {
            self.exit(swarm, site, code);
        }
    }

    /// Ends a pause that is over. Returns what the script waits for if it cannot run now.
    fn try_resume(
        &mut self,
        swarm: &Swarm,
        site: ContainerSite,
        ambience: &Ambience,
    ) -> Option<Wake> {
        let until = match &mut self.state {
            ScriptPhase::Runs => return None,
            ScriptPhase::Sleeps(Some(until)) => until,
            ScriptPhase::Sleeps(None) | ScriptPhase::Pings | ScriptPhase::Done => {
                return Some(Wake::default());
            }
        };

        let wake = match &mut self.rounds.cycle {
            Some(cycle) => cycle.next_round(swarm, site, ambience, until),
            None => Wake::awaited(Some(*until)),
        };
        if wake.at.is_none_or(|at| at > swarm.kernel.now) {
            return Some(self.unless_endless(wake));
        }
        self.state = ScriptPhase::Runs;
        None
    }

    /// A loop that never ends keeps no run going, and changes of the network do not wake it.
    fn unless_endless(&self, wake: Wake) -> Wake {
        let is_endless = self.runner.process.is_in_endless_loop();
        Wake {
            is_awaited: wake.is_awaited && !is_endless,
            on_network: wake.on_network && !is_endless,
            ..wake
        }
    }

    /// Passes on what clients have sent to the container: standard input, and Ctrl-C.
    fn take_input(&mut self, swarm: &mut Swarm, site: ContainerSite) {
        let Some(view) = site.get(swarm) else { return };
        // Unlike `sleep`, the network tools handle SIGINT.
        let runs_network_tool = self.runner.wait.is_some() || self.state == ScriptPhase::Pings;
        if view.container.is_interrupted() && runs_network_tool {
            self.interrupt_network_tool(swarm, site);
            return;
        }

        // Clients cannot write to the container of a task.
        let Some(standalone) = view.standalone else {
            return;
        };
        let has_room = self.runner.process.unread_bytes() < PIPE_BYTES;
        let closes = standalone.is_input_closed;
        let can_send = closes || (has_room && !standalone.input.is_empty());
        if !can_send {
            return;
        }

        let is_tty = standalone.settings.config.tty;
        let mut text = standalone.input.concat();
        swarm.with_standalone(site.id, |_, standalone| {
            standalone.input = Vec::new();
            standalone.is_input_closed = false;
        });

        // At a terminal, Ctrl-C also discards what was typed before it.
        if is_tty && let Some((_, typed_after)) = text.rsplit_once(CTRL_C) {
            text = typed_after.trim_start_matches('\n').to_owned();
            self.cancel_command();
        }
        self.runner.process.send_input(&text, closes);
    }

    /// Ends the script with the summary and the exit code of the interrupted tool.
    fn interrupt_network_tool(&mut self, swarm: &mut Swarm, site: ContainerSite) {
        let mut code = 0;
        if let Some((mut wait, _)) = self.runner.wait.take() {
            code = wait.interrupt();
            self.runner.printed.push((false, wait.text(0)));
        }
        self.exit(swarm, site, code);
    }

    fn cancel_command(&mut self) {
        self.runner.process.cancel_command();
        self.runner.wait = None;
        self.runner.call_output = None;
        self.state = ScriptPhase::Runs;
        self.rounds = Rounds::default();
    }

    /// Decides what becomes of the script at something unknown: it is taken to start a server, goes
    /// on under an assumption, or is refused.
    fn handle_unknown(&mut self, swarm: &mut Swarm, site: ContainerSite, unknown: Unknown) {
        let Some(view) = site.get(swarm) else { return };
        if self.runner.process.is_interactive() {
            self.show_error(unknown);
            return;
        }

        let starts_server = self.starts_server(&swarm.kernel.settings, view.spec, &unknown);
        match unknown {
            Unknown::Program(name) => self.handle_image_program(swarm, site, &name),
            Unknown::Internet { host, is_endless } if is_endless => {
                site.note(swarm, GapKind::Internet, &host);
                self.publish(swarm, site);
                self.state = ScriptPhase::Pings;
            }
            _ if starts_server => self.skip_to_server(swarm, site, unknown),

            // Other scripts go on if they can, and are refused otherwise.
            Unknown::Content { name, .. } => self.runner.continue_without(swarm, site, name),
            Unknown::Answer(image) => site.note(swarm, GapKind::Answer, &image),
            Unknown::Tool(name) => {
                let why = format!("{name} is not simulated");
                self.refuse(swarm, site, GapKind::NotSimulated, &why);
            }
            Unknown::Internet { host, .. } => {
                self.refuse(swarm, site, GapKind::NotSimulated, &no_internet(&host));
            }
            Unknown::Feature(why) | Unknown::Syntax(why) => {
                self.refuse(swarm, site, GapKind::NotSimulated, &why);
            }
            Unknown::Limit(why) => self.refuse(swarm, site, GapKind::Limit, why),
        }
    }

    /// Takes a program of the image for a server. A tool that is not simulated is refused instead
    /// if a command is attached, which would otherwise wait for ever.
    fn handle_image_program(&mut self, swarm: &mut Swarm, site: ContainerSite, name: &str) {
        if is_attached(swarm, site)
            && let Some(why) = absent_tool(name)
        {
            self.refuse(swarm, site, GapKind::NotSimulated, &why);
        } else {
            self.become_server(swarm, site, name);
        }
    }

    /// Skips the rest of a start script, as if it had got past the unknown. A limit still ends it.
    fn skip_to_server(&mut self, swarm: &mut Swarm, site: ContainerSite, unknown: Unknown) {
        let detail = match unknown {
            Unknown::Program(what)
            | Unknown::Tool(what)
            | Unknown::Syntax(what)
            | Unknown::Feature(what) => what,
            Unknown::Internet { host, .. } => format!("needs {host}"),
            Unknown::Answer(image) => format!("needs an answer of {image}"),
            Unknown::Content { name, is_needed } => {
                if is_needed {
                    // The error about the missing content stays out of the log.
                    self.runner.printed.pop_if(|(is_error, _)| *is_error);
                }
                format!("needs {name}")
            }
            Unknown::Limit(why) => {
                self.refuse(swarm, site, GapKind::Limit, why);
                return;
            }
        };
        self.become_server(swarm, site, &detail);
    }

    /// In an interactive shell, whoever types the commands sees the error, and goes on.
    fn show_error(&mut self, unknown: Unknown) {
        let text = match unknown {
            Unknown::Program(name) | Unknown::Tool(name) => not_found(&name),
            Unknown::Internet { host, .. } => no_internet(&host) + "\n",
            _ => return,
        };
        if let Some(call_output) = &mut self.runner.call_output {
            call_output.stderr = text;
        }
    }

    /// Whether this is a start script that is taken to get past something unknown, to the server of
    /// its image.
    fn starts_server(&self, settings: &Settings, spec: &TaskSpec, unknown: &Unknown) -> bool {
        if self.role == ScriptRole::Proven {
            return true;
        }

        let process = &self.runner.process;
        let is_base = is_base_image(settings, spec);
        let leads_to_image_program = || !is_base && process.names_foreign_program();
        match unknown {
            Unknown::Program(_) => true,
            Unknown::Tool(_) => {
                let is_daemon = |name: &str| {
                    find(name).is_none()
                        && ForeignProgram::of(settings, spec, name) == ForeignProgram::Server
                };
                is_base && process.names_program(&is_daemon)
            }
            Unknown::Syntax(_) => !is_base,
            Unknown::Feature(_) | Unknown::Internet { .. } => {
                has_declared_port(settings, spec) || leads_to_image_program()
            }
            Unknown::Answer(_) => leads_to_image_program(),
            Unknown::Content { is_needed, .. } => *is_needed && leads_to_image_program(),
            Unknown::Limit(_) => false,
        }
    }

    /// Leaves the container to a program of its image, which runs until it is stopped.
    fn become_server(&mut self, swarm: &mut Swarm, site: ContainerSite, what: &str) {
        if let Some(view) = site.get(swarm)
            && !has_declared_port(&swarm.kernel.settings, view.spec)
        {
            site.note(swarm, GapKind::Server, what);
        }
        self.finish(swarm, site);

        let now = swarm.kernel.now;
        swarm.kernel.container_news.has_network_changed = true;
        if self.role != ScriptRole::Detached {
            site.change(swarm, |container| {
                if let Some(script) = container.script_mut() {
                    script.server_at = Some(now);
                    script.hears_sigterm = true;
                }
            });
        }
    }

    /// Ends the script, because whatever it did from here on would be made up.
    fn refuse(&mut self, swarm: &mut Swarm, site: ContainerSite, kind: GapKind, why: &str) {
        let last_output = self.runner.printed.last();
        if !last_output.is_some_and(|(_, text)| text.contains(why)) {
            self.runner.printed.push(on_stderr(format!("{why}\n")));
        }

        // The command that is attached to a container fails in its place.
        if is_attached(swarm, site) && self.role != ScriptRole::Detached {
            swarm.with_standalone(site.id, |_, it| it.unsupported = Some(why.to_owned()));
        } else {
            site.note(swarm, kind, why);
        }

        let code = match &self.runner.call_output {
            Some(output) => output.exit_code,
            None => self.runner.process.shell().status,
        };
        self.exit(swarm, site, code.max(1));
    }

    fn exit(&mut self, swarm: &mut Swarm, site: ContainerSite, code: u8) {
        self.finish(swarm, site);
        let now = swarm.kernel.now;
        // In a run that follows a recording, the recorded end of the task counts.
        let recorded = swarm.kernel.choice(site.id);
        let is_recorded = recorded.is_some_and(|choice| choice.end.is_some());
        if self.role != ScriptRole::Detached && !is_recorded {
            site.change(swarm, |container| container.end_by(now, code.into()));
        }
    }

    /// Logs the rest of its output. Nothing more follows.
    pub(in crate::docker::daemon) fn finish(&mut self, swarm: &mut Swarm, site: ContainerSite) {
        self.runner.note_assumed_absent(swarm, site);
        if !self.is_done() {
            self.state = ScriptPhase::Done;
            self.publish(swarm, site);
        }
    }

    /// Moves the script's new output to the log of the container, and tells the container whether
    /// the script handles SIGTERM and may still start a server. Detached output is dropped.
    fn publish(&mut self, swarm: &mut Swarm, site: ContainerSite) {
        let mut printed = std::mem::take(&mut self.runner.printed);
        printed.retain(|(_, text)| !text.is_empty());
        if self.role == ScriptRole::Detached {
            return;
        }
        let Some(view) = site.get(swarm) else { return };
        self.rounds.has_printed |= !printed.is_empty();
        let Some(published) = view.container.script() else {
            return;
        };

        let process = &self.runner.process;
        let hears_sigterm = process.shell().hears_sigterm;
        let has_server = !is_base_image(&swarm.kernel.settings, view.spec);
        let awaits_server = has_server && process.names_foreign_program();
        let has_changed =
            hears_sigterm != published.hears_sigterm || awaits_server != published.awaits_server;

        let lines = self.route_output(swarm, site, printed);
        // An edit wakes the terminals that follow containers, so a needless one is avoided.
        if !has_changed && lines.is_empty() {
            return;
        }

        let now = swarm.kernel.now;
        site.edit(swarm, |container| {
            if let Some(script) = container.script_mut() {
                script.hears_sigterm = hears_sigterm;
                script.awaits_server = awaits_server;
                for (is_error, text) in lines {
                    script.log.push(now, is_error, &text);
                }
            }
        });
    }

    /// Passes output to a standalone container as it is. For a task, returns the lines that are
    /// ready for its log.
    fn route_output(
        &mut self,
        swarm: &mut Swarm,
        site: ContainerSite,
        printed: Printed,
    ) -> Printed {
        let now = swarm.kernel.now;
        let mut lines = Printed::new();
        for (is_error, text) in printed {
            let logged = swarm.with_standalone(site.id, |_, it| it.print(now, is_error, &text));
            if logged.is_none()
                && let Some(complete) = self.partial_lines.push(is_error, &text)
            {
                lines.push((is_error, complete));
            }
        }

        if self.is_done() {
            let PartialLogLines { stdout, stderr } = std::mem::take(&mut self.partial_lines);
            lines.extend([(false, stdout), (true, stderr)]);
        }
        lines
    }
}

impl PartialLogLines {
    /// Adds text to a stream, and takes out the lines that are now complete or too long.
    fn push(&mut self, is_error: bool, text: &str) -> Option<String> {
        let partial = if is_error {
            &mut self.stderr
        } else {
            &mut self.stdout
        };
        partial.push_str(text);

        let end = match partial.rfind('\n') {
            Some(line_feed) => line_feed + 1,
            None if partial.len() > LINE_BYTES_MAX => partial.len(),
            None => return None,
        };
        Some(partial.drain(..end).collect())
    }
}

fn no_internet(host: &str) -> String {
    format!("{host}: the internet is not simulated")
}

impl Rounds {
    /// Detects a loop by comparing the state at a pause, which ends at `until`, with that at an
    /// earlier one, the mark. As in Brent's algorithm, the mark moves on after `window` pauses
    /// without a match, and the window doubles. The result is stored in `cycle`.
    fn note_pause(
        &mut self,
        swarm: &Swarm,
        site: ContainerSite,
        runner: &mut Runner,
        until: SimTime,
    ) {
        let files = if runner.usage.files {
            container_files(swarm, site.id)
        } else {
            Files::default()
        };
        self.pause_count = self.pause_count.saturating_add(1);
        self.pauses_since_mark += 1;

        let repeats_mark = self.repeats_mark(runner, &files);
        if repeats_mark || self.seems_endless(&runner.process) {
            let began_at = self.mark.as_ref().map_or(until, |mark| mark.ended_at);
            let has_effects = !repeats_mark || !self.is_round_idle(runner);
            self.cycle = Some(SteadyLoop {
                reads: ReadSet::new(swarm, site, runner.usage, began_at, has_effects),
                period_ns: until.since(swarm.kernel.now),
            });
            self.window = self.pauses_since_mark;
        } else if self.pauses_since_mark >= self.window {
            self.cycle = None;
            self.window = self.pauses_since_mark.saturating_mul(2);
        } else {
            // The round may be longer than the pauses so far, so the mark stays.
            return;
        }

        self.move_mark(runner, files, until);
    }

    /// Whether the script and its files are as at the mark, without having depended on the time.
    fn repeats_mark(&self, runner: &Runner, files: &Files) -> bool {
        let Some(mark) = &self.mark else {
            return false;
        };
        !runner.usage.clock && mark.process.is_like(&runner.process) && mark.files == *files
    }

    /// Whether a loop counts as endless even if its state keeps changing, as with a counter.
    fn seems_endless(&self, process: &Process) -> bool {
        self.pause_count > PAUSES_MAX && process.is_in_unconditional_loop()
    }

    /// Whether the round since the mark is a single pause that prints and sends nothing. Only such
    /// a round can be skipped.
    fn is_round_idle(&self, runner: &Runner) -> bool {
        self.pauses_since_mark == 1 && !self.has_printed && !runner.usage.network
    }

    /// Makes the current pause the mark, and forgets what the script has read and printed.
    fn move_mark(&mut self, runner: &mut Runner, files: Files, until: SimTime) {
        self.mark = Some(MarkedPause {
            process: runner.process.clone(),
            files,
            ended_at: until,
        });
        self.pauses_since_mark = 0;
        self.has_printed = false;
        runner.usage = Usage::default();
    }
}

/// Whether a command waits for the output of a container.
fn is_attached(swarm: &Swarm, site: ContainerSite) -> bool {
    let standalone = swarm.standalones().get(site.id);
    standalone.is_some_and(|it| it.settings.config.attach_stdout)
}

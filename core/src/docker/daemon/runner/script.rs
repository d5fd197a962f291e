//! The command of a container, or one that `docker exec --detach` has started in it.

use super::wake::{ReadSet, Usage};
use super::{Ambience, ContainerSite, Runner, RunnerStep, Unknown, Wake};
use crate::base::time::SimTime;
use crate::docker::container_fs::container_files;
use crate::docker::daemon::container_shell;
use crate::node::agent::{ForeignProgram, has_declared_port, has_input, is_base_image, script_of};
use crate::shell::{Files, Process, absent_tool, find, not_found};
use crate::state::context::GapKind;
use crate::swarm::Swarm;

/// After this many pauses in `while true`, a run no longer waits for the script to leave the loop.
const PAUSES_MAX: u32 = 300;
/// A process with so much unread input gets no more until the input ends: each addition copies all
/// of it.
const PIPE_BYTES: usize = 1 << 20;
/// The engine splits longer lines of a log.
const LINE_BYTES_MAX: usize = 16 << 10;

/// A command in a container that no terminal waits for.
#[derive(Clone, Debug)]
pub(in crate::docker::daemon) struct ContainerScript {
    runner: Runner,
    role: ScriptRole,
    state: ScriptPhase,
    rounds: Rounds,
    /// Output of a task since its last line feed, by stream.
    partial: [String; 2],
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ScriptRole {
    /// The first process, with which the container ends.
    Main,
    /// The same, if that command kept running before the simulation began.
    Proven,
    Detached,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ScriptPhase {
    Runs,
    Sleeps(Option<SimTime>),
    /// `ping` goes on until it is interrupted.
    Pings,
    /// It has ended, or a program of the image has taken over.
    Done,
}

/// Finds out whether a script repeats itself, by comparing its pauses with an earlier one.
#[derive(Clone, Debug, Default)]
struct Rounds {
    /// The earlier pause, with its end.
    mark: Option<(Process, Files, SimTime)>,
    /// The number of pauses since then, and after how many the mark moves.
    distance: (u32, u32),
    pause_count: u32,
    has_printed: bool,
    /// If it repeats itself: what it reads, and how long a round takes.
    cycle: Option<(ReadSet, u64)>,
}

impl ContainerScript {
    /// The command of a container that has just started, if it runs step by step.
    pub(in crate::docker::daemon) fn main(
        swarm: &Swarm,
        site: ContainerSite,
        ambience: &Ambience,
    ) -> Option<Self> {
        let of = site
            .get(swarm)
            .filter(|of| of.container.script().is_some())?;
        let key = (
            of.service_name.to_owned(),
            script_of(&swarm.kernel.settings, of.spec)?,
        );
        let role = if ambience.evidence.running.contains(&key) {
            ScriptRole::Proven
        } else {
            ScriptRole::Main
        };
        let mut process = Process::of_words(key.1, container_shell(swarm, site.id));
        if has_input(of.spec) {
            process = process.with_open_input(of.spec.container.runtime.tty);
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
            partial: Default::default(),
        }
    }

    pub(in crate::docker::daemon) fn is_done(&self) -> bool {
        self.state == ScriptPhase::Done
    }

    /// Runs until it has to wait.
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
            match &mut self.state {
                ScriptPhase::Runs => {}
                ScriptPhase::Sleeps(Some(until)) => {
                    let wake = match &mut self.rounds.cycle {
                        Some((reads, period_ns)) => {
                            reads.check(swarm, site, ambience, until, *period_ns)
                        }
                        None => Wake::at(Some(*until), true),
                    };
                    if wake.at.is_none_or(|at| at > swarm.kernel.now) {
                        return self.unless_endless(wake);
                    }
                    self.state = ScriptPhase::Runs;
                }
                _ => return Wake::default(),
            }
            let step = self.runner.run(swarm, site);
            if let RunnerStep::Meets(unknown) = step {
                self.meet(swarm, site, unknown);
                continue;
            }
            self.publish(swarm, site);
            // The failure of a task is a finding, which must not rest on a guess.
            let is_end =
                matches!(step, RunnerStep::Ended(1..)) && self.role != ScriptRole::Detached;
            if let Some(name) = self
                .runner
                .guess
                .take_if(|_| is_end && swarm.kernel.store.task(site.id).is_some())
            {
                self.serve(swarm, site, &format!("needs {name}"));
                continue;
            }
            self.runner.trust_guess(swarm, site);
            match step {
                RunnerStep::Ended(code) => self.exit(swarm, site, code),
                RunnerStep::Sleeps(until) => {
                    self.state = ScriptPhase::Sleeps(until);
                    if let Some(until) = until {
                        self.rounds.note_pause(swarm, site, &mut self.runner, until);
                    }
                }
                RunnerStep::Waits(wake) => return self.unless_endless(wake),
                RunnerStep::NeedsInput | RunnerStep::Meets(_) => return Wake::default(),
            }
        }
    }

    fn unless_endless(&self, wake: Wake) -> Wake {
        let is_endless = self.runner.process.is_in_endless_loop(false);
        Wake {
            is_awaited: wake.is_awaited && !is_endless,
            on_network: wake.on_network && !is_endless,
            ..wake
        }
    }

    /// Passes on what clients have sent to the container: standard input, and Ctrl-C.
    fn take_input(&mut self, swarm: &mut Swarm, site: ContainerSite) -> Option<()> {
        let of = site.get(swarm)?;
        // Unlike `sleep`, the network tools handle SIGINT.
        if of.container.is_interrupted()
            && (self.runner.wait.is_some() || self.state == ScriptPhase::Pings)
        {
            let (code, text) = self
                .runner
                .wait
                .take()
                .map(|(mut wait, _)| (wait.interrupt(), wait.text(0)))
                .unwrap_or_default();
            self.runner.printed.push((false, text));
            self.exit(swarm, site, code);
            return None;
        }
        let has_room = self.runner.process.unread_bytes() < PIPE_BYTES;
        let it = of
            .standalone
            .filter(|it| has_room && !it.input.is_empty() || it.is_input_closed)?;
        let is_tty = it.settings.config.tty;
        let (mut text, closes) = swarm.with_standalone(site.id, |_, it| {
            (
                std::mem::take(&mut it.input).concat(),
                std::mem::take(&mut it.is_input_closed),
            )
        })?;
        if let Some(at) = text.rfind('\x03').filter(|_| is_tty) {
            text = text[at + 1..].trim_start_matches('\n').to_owned();
            self.runner.process.cancel_command();
            (self.runner.wait, self.runner.returned, self.state) = (None, None, ScriptPhase::Runs);
            self.rounds = Rounds::default();
        }
        self.runner.process.send_input(&text, closes);
        Some(())
    }

    /// Decides what becomes of the script at something unknown.
    fn meet(&mut self, swarm: &mut Swarm, site: ContainerSite, unknown: Unknown) -> Option<()> {
        let (of, process) = (site.get(swarm)?, &self.runner.process);
        if process.is_interactive() {
            // Whoever types the commands sees the error, and goes on.
            let text = match unknown {
                Unknown::Program(name) | Unknown::Tool(name) => not_found(&name),
                Unknown::Internet { host, .. } => no_internet(&host) + "\n",
                _ => return None,
            };
            self.runner.returned.as_mut()?.stderr = text;
            return None;
        }
        let (is_base, is_proven) = (
            is_base_image(&swarm.kernel.settings, of.spec),
            self.role == ScriptRole::Proven,
        );
        // A start script that leads to the program of its image is taken to get there.
        let leads_to_server = is_proven
            || has_declared_port(&swarm.kernel.settings, of.spec)
                && !matches!(unknown, Unknown::Content { .. } | Unknown::Answer(_))
            || !is_base && process.names_foreign_program();
        let is_daemon = |name: &str| {
            find(name).is_none()
                && ForeignProgram::of(&swarm.kernel.settings, of.spec, name)
                    == ForeignProgram::Server
        };
        let leads_to_daemon = is_base && process.names_program(&is_daemon);
        match unknown {
            Unknown::Program(name)
                if is_attached(swarm, site)
                    && let Some(why) = absent_tool(&name) =>
            {
                self.refuse(swarm, site, GapKind::NotSimulated, &why);
            }
            Unknown::Program(name) => self.serve(swarm, site, &name),
            Unknown::Tool(name) if is_proven || leads_to_daemon => self.serve(swarm, site, &name),
            Unknown::Internet {
                host,
                is_endless: true,
            } => {
                site.note(swarm, GapKind::Internet, &host);
                self.publish(swarm, site);
                self.state = ScriptPhase::Pings;
            }
            Unknown::Syntax(why) if is_proven || !is_base => self.serve(swarm, site, &why),
            Unknown::Feature(why) if leads_to_server => self.serve(swarm, site, &why),
            Unknown::Internet { host, .. } if leads_to_server => {
                self.serve(swarm, site, &format!("needs {host}"));
            }
            Unknown::Answer(image) if leads_to_server => {
                self.serve(swarm, site, &format!("needs an answer of {image}"));
            }
            Unknown::Content { name, is_needed } if is_proven || is_needed && leads_to_server => {
                self.runner
                    .printed
                    .pop_if(|(is_error, _)| *is_error && is_needed);
                self.serve(swarm, site, &format!("needs {name}"));
            }
            Unknown::Content { name, .. } => self.runner.miss(swarm, site, name),
            Unknown::Answer(image) => site.note(swarm, GapKind::Answer, &image),
            Unknown::Tool(name) => self.refuse(
                swarm,
                site,
                GapKind::NotSimulated,
                &format!("{name} is not simulated"),
            ),
            Unknown::Internet { host, .. } => {
                self.refuse(swarm, site, GapKind::NotSimulated, &no_internet(&host));
            }
            Unknown::Feature(why) | Unknown::Syntax(why) => {
                self.refuse(swarm, site, GapKind::NotSimulated, &why);
            }
            Unknown::Limit(why) => self.refuse(swarm, site, GapKind::Limit, why),
        }
        Some(())
    }

    /// Leaves the container to a program of its image, which runs until it is stopped.
    fn serve(&mut self, swarm: &mut Swarm, site: ContainerSite, what: &str) {
        if site
            .get(swarm)
            .is_some_and(|of| !has_declared_port(&swarm.kernel.settings, of.spec))
        {
            site.note(swarm, GapKind::Server, what);
        }
        self.finish(swarm, site);
        let now = swarm.kernel.now;
        swarm.kernel.container_news.has_network_changed = true;
        if self.role != ScriptRole::Detached {
            site.change(swarm, |container| {
                if let Some(script) = container.script_mut() {
                    (script.server_at, script.hears_sigterm) = (Some(now), true);
                }
            });
        }
    }

    /// Ends the script, because whatever it did from here on would be made up.
    fn refuse(&mut self, swarm: &mut Swarm, site: ContainerSite, kind: GapKind, why: &str) {
        if !self
            .runner
            .printed
            .last()
            .is_some_and(|(_, text)| text.contains(why))
        {
            self.runner.printed.push((true, format!("{why}\n")));
        }
        // The command that is attached to a container fails in its place.
        if is_attached(swarm, site) && self.role != ScriptRole::Detached {
            swarm.with_standalone(site.id, |_, it| it.unsupported = Some(why.to_owned()));
        } else {
            site.note(swarm, kind, why);
        }
        let code = self
            .runner
            .returned
            .as_ref()
            .map_or(self.runner.process.shell().status, |it| it.exit_code);
        self.exit(swarm, site, code.max(1));
    }

    fn exit(&mut self, swarm: &mut Swarm, site: ContainerSite, code: u8) {
        self.finish(swarm, site);
        let now = swarm.kernel.now;
        let is_recorded = swarm
            .kernel
            .choice(site.id)
            .is_some_and(|it| it.end.is_some());
        if self.role != ScriptRole::Detached && !is_recorded {
            site.change(swarm, |container| container.end_by(now, code.into()));
        }
    }

    /// Logs the rest of its output. Nothing more follows.
    pub(in crate::docker::daemon) fn finish(&mut self, swarm: &mut Swarm, site: ContainerSite) {
        self.runner.trust_guess(swarm, site);
        if !self.is_done() {
            self.state = ScriptPhase::Done;
            self.publish(swarm, site);
        }
    }

    /// Passes its output and its handling of signals to the container.
    fn publish(&mut self, swarm: &mut Swarm, site: ContainerSite) -> Option<()> {
        let mut printed = std::mem::take(&mut self.runner.printed);
        printed.retain(|(_, text)| !text.is_empty());
        let of = site
            .get(swarm)
            .filter(|_| self.role != ScriptRole::Detached)?;
        self.rounds.has_printed |= !printed.is_empty();
        let (process, now, known) = (
            &self.runner.process,
            swarm.kernel.now,
            of.container.script()?,
        );
        let has_server = !is_base_image(&swarm.kernel.settings, of.spec);
        let facts = (
            process.shell().hears_sigterm,
            has_server && process.names_foreign_program(),
        );
        let has_changed = facts != (known.hears_sigterm, known.awaits_server);
        let mut lines = Vec::new();
        for (is_error, text) in printed {
            if swarm
                .with_standalone(site.id, |_, it| it.print(now, is_error, &text))
                .is_none()
            {
                let partial = &mut self.partial[usize::from(is_error)];
                partial.push_str(&text);
                let end = partial
                    .rfind('\n')
                    .map(|at| at + 1)
                    .or((partial.len() > LINE_BYTES_MAX).then_some(partial.len()));
                lines.extend(end.map(|end| (is_error, partial.drain(..end).collect::<String>())));
            }
        }
        if self.is_done() {
            lines.extend(
                [false, true]
                    .into_iter()
                    .zip(std::mem::take(&mut self.partial)),
            );
        }
        if has_changed || !lines.is_empty() {
            site.edit(swarm, |container| {
                if let Some(script) = container.script_mut() {
                    (script.hears_sigterm, script.awaits_server) = facts;
                    for (is_error, text) in lines {
                        script.log.push(now, is_error, &text);
                    }
                }
            });
        }
        Some(())
    }
}

fn no_internet(host: &str) -> String {
    format!("{host}: the internet is not simulated")
}

impl Rounds {
    fn note_pause(
        &mut self,
        swarm: &Swarm,
        site: ContainerSite,
        runner: &mut Runner,
        until: SimTime,
    ) {
        let (process, usage) = (&runner.process, runner.usage);
        let files = if usage.files {
            container_files(swarm, site.id)
        } else {
            Files::default()
        };
        self.pause_count = self.pause_count.saturating_add(1);
        self.distance.0 += 1;
        let (distance, most) = self.distance;
        let is_same = !usage.clock
            && self
                .mark
                .as_ref()
                .is_some_and(|(then, its, _)| then.is_like(process) && *its == files);
        if is_same || self.pause_count > PAUSES_MAX && process.is_in_endless_loop(true) {
            let began_at = self.mark.as_ref().map_or(until, |mark| mark.2);
            let has_effects = !is_same || self.has_printed || usage.network || distance > 1;
            self.cycle = Some((
                ReadSet::new(swarm, site, usage, began_at, has_effects),
                until.since(swarm.kernel.now),
            ));
            self.distance = (0, distance);
        } else if distance >= most {
            (self.cycle, self.distance) = (None, (0, distance.saturating_mul(2)));
        } else {
            return;
        }
        (self.mark, self.has_printed) = (Some((process.clone(), files, until)), false);
        runner.usage = Usage::default();
    }
}

/// Whether a command waits for the output of a container.
fn is_attached(swarm: &Swarm, site: ContainerSite) -> bool {
    let standalone = swarm.standalones().get(site.id);
    standalone.is_some_and(|it| it.settings.config.attach_stdout)
}

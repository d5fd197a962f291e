//! Containers: lifetime, exit and output of their processes.
//!
//! Unless its command runs step by step, the exit of a process is computed when it starts; a stop
//! or kill changes that. Random crashes are drawn per task ID, so that an additional task elsewhere
//! does not affect the others.

use super::container_events::Signalled;
use super::health::HealthPlan;
use super::log::ContainerLog;
use super::pause::Pause;
use super::preview::Preview;
use super::signal::{KILL, TERM, signal_number};
use super::{HiddenCause, first_shell, has_input, script_of, timing};
use crate::base::collections::{BinaryHeap, StableSort as _};
use crate::base::ids::TaskId;
use crate::base::rng::Stream;
use crate::base::time::{SECOND, SimTime};
use crate::node::proxy_config;
use crate::state::chance::ChoiceSubject;
use crate::state::context::{Context, Settings};
use crate::state::engine::{Behaviour, OnSigterm, OutputLine, Serving};
use crate::state::model::{ContainerStatus, Task, TaskSpec, TaskState};
use crate::state::registry::image_of;
use std::cmp::Reverse;
use std::ops::RangeInclusive;
use std::sync::Arc;

/// Exit code of a killed process.
pub(crate) const KILLED: i32 = 137;
/// Exit code that an engine reports if it did not see the process exit.
pub(crate) const UNSEEN: i32 = 255;
/// The engine's default grace period.
const GRACE_NS: u64 = 10 * SECOND;
/// How long a proxy runs that refuses its configuration; an estimate.
const REFUSAL_NS: u64 = SECOND;
/// Maximum number of output lines returned.
const OUTPUT_LINES_MAX: usize = 10_000;
/// The number of SIGINT.
const INT: u32 = 2;
/// The PIDs of containers are derived from their task IDs, and begin here.
const FIRST_PID: u32 = 2_000;
const PID_COUNT: u32 = 30_000;

/// A container.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Container {
    /// When it was created.
    pub created_at: SimTime,
    /// The digest of its image.
    pub image: Option<Arc<str>>,
    /// When its process starts; can be in the future.
    pub started_at: Option<SimTime>,
    /// When its process exits and with which code, if known; can be in the future.
    pub end: Option<(SimTime, i32)>,
    /// When its health status changes.
    pub(super) health: Option<HealthPlan>,
    /// Whether the container is being stopped because it is unhealthy.
    pub(super) is_unhealthy: bool,
    /// Whether the container was removed by a command; its task is not told.
    pub(super) is_removed: bool,
    /// When its process handles the stop signal, unless it ignores it.
    pub(super) handles_stop_at: Option<SimTime>,
    /// The first signal that was sent to end its process.
    pub(super) signalled: Option<Signalled>,
    /// Why the kernel has killed its process, if memory has run out.
    pub(super) memory_kill: Option<HiddenCause>,
    /// When its node started to route new connections elsewhere.
    pub leaves_at: Option<SimTime>,
    /// Whether the container was running before the simulation began, and so needs no warm-up.
    pub(crate) is_older: bool,
    /// When its process was frozen.
    pub(super) pauses: Vec<Pause>,
    pub(super) program: ContainerProgram,
    /// Whether its health is found by running probes. Otherwise it is known from the start.
    pub(crate) is_probed: bool,
    /// Whether a fault makes its health check fail, whatever its probes find.
    pub(super) is_forced_unhealthy: bool,
    /// When its process is done with the requests that it is known to work on.
    pub(super) busy_until: SimTime,
    /// What the server in the container of a task has logged about requests.
    pub(super) access_log: Option<Arc<ContainerLog>>,
    /// When it is killed, if it is being stopped and finishes its requests first.
    pub(super) finishes_until: Option<SimTime>,
}

/// What decides the output and the end of a container's process.
#[derive(Clone, Debug, Default)]
pub(super) enum ContainerProgram {
    /// What the scenario says about the image.
    #[default]
    Image,
    /// A command that has run ahead of time.
    Previewed(Arc<Preview>),
    /// A command that runs step by step.
    Stepped(Arc<ScriptState>),
}

/// What a command that runs step by step has done so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct ScriptState {
    /// The command's output, if it belongs to a task.
    pub(crate) log: ContainerLog,
    pub(crate) hears_sigterm: bool,
    /// Whether the command names a program of the image, which it may start later.
    pub(crate) awaits_server: bool,
    /// When it has started that program.
    pub(crate) server_at: Option<SimTime>,
}

/// When a process accepts and answers requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::struct_field_names, reason = "times end in `at`")]
pub struct Reception {
    /// When it starts.
    pub starts_at: SimTime,
    /// When it starts to accept connections.
    pub listens_at: SimTime,
    /// When it stops accepting connections.
    pub closes_at: SimTime,
    /// When it drops open requests.
    pub cuts_at: SimTime,
    /// When it exits.
    pub ends_at: SimTime,
}

/// The health status of a container.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HealthState {
    Starting,
    Healthy,
    Unhealthy,
}

/// How a process is asked to exit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct StopRequest<'s> {
    /// The signal's name or number; SIGTERM if empty.
    pub(super) signal: &'s str,
    /// The time until it is killed; `None` for never.
    pub(super) grace_ns: Option<u64>,
}

impl<'s> StopRequest<'s> {
    /// The stop signal and grace period of the service.
    pub(super) fn of(spec: &'s TaskSpec) -> Self {
        let grace_ns = spec.container.stop_grace_period_ns;
        Self {
            signal: &spec.container.stop_signal,
            // The engine is only told whole seconds.
            grace_ns: Some(grace_ns.map_or(GRACE_NS, |grace_ns| grace_ns / SECOND * SECOND)),
        }
    }
}

impl Container {
    /// When its node starts to route connections to it: when it is running, or healthy if it has a
    /// health check. None if it exits before.
    pub(crate) fn serves_from(&self) -> Option<SimTime> {
        let started_at = self.started_at?;
        let serves_at = match self.health {
            Some(plan) => started_at + plan.healthy_ns?,
            None => started_at,
        };
        self.end
            .is_none_or(|(end, _)| end > serves_at)
            .then_some(serves_at)
    }

    /// Starts the process, which will be running at `at`, and plans its health. A script of the
    /// simulated shell is run ahead of time as a [`Preview`] if it depends on nothing, not even on
    /// an open standard input, and otherwise step by step.
    pub(super) fn start(
        &mut self,
        context: &mut Context,
        task: TaskId,
        spec: &TaskSpec,
        at: SimTime,
    ) {
        let settings = &*context.settings;
        self.started_at = Some(at);

        if let Some(words) = script_of(settings, spec) {
            let hostname = hostname_of(spec, settings.seed, task);
            if !has_input(spec)
                && let Some(preview) = Preview::of(words, first_shell(spec, &hostname), &hostname)
            {
                self.end = preview
                    .end
                    .map(|exit| (at + exit.after_ns, exit.code.into()));
                self.program = ContainerProgram::Previewed(preview.into());
                self.plan_health(settings, task, spec);
                return;
            }

            // How far a script had come before the simulation began is unknown, so an older
            // container behaves as its image does.
            if !self.is_older {
                self.start_script(settings, task, spec, at);
                return;
            }
        }

        self.start_image_program(context, task, spec, at);
    }

    /// Starts a program that the simulated shell does not run, and decides how it ends.
    fn start_image_program(
        &mut self,
        context: &mut Context,
        task: TaskId,
        spec: &TaskSpec,
        at: SimTime,
    ) {
        self.plan_health(&context.settings, task, spec);

        if let Some(line) = super::inventory::entrypoint_error(context, spec) {
            self.end = Some((at, super::controller::NOT_FOUND));
            self.program = ContainerProgram::Previewed(Preview::failing(line, 0).into());
            return;
        }

        if !self.is_older
            && let Some(why) = proxy_refusal(context, task, spec)
        {
            let preview = Preview::failing(why, REFUSAL_NS);
            self.end = Some((at + REFUSAL_NS, 1));
            self.program = ContainerProgram::Previewed(preview.into());
            return;
        }

        self.end = declared_end(context, task, spec, at);
    }

    /// Starts a command that runs step by step.
    pub(super) fn start_script(
        &mut self,
        settings: &Settings,
        task: TaskId,
        spec: &TaskSpec,
        at: SimTime,
    ) {
        self.started_at = Some(at);
        self.program = ContainerProgram::Stepped(Arc::default());
        self.plan_health(settings, task, spec);
    }

    /// Whether its command or its health check has to be run step by step.
    pub(crate) fn needs_runner(&self) -> bool {
        self.is_probed || self.script().is_some()
    }

    /// The state of its command, if that runs step by step.
    pub(crate) fn script(&self) -> Option<&ScriptState> {
        match &self.program {
            ContainerProgram::Stepped(script) => Some(script),
            _ => None,
        }
    }

    pub(crate) fn script_mut(&mut self) -> Option<&mut ScriptState> {
        match &mut self.program {
            ContainerProgram::Stepped(script) => Some(Arc::make_mut(script)),
            _ => None,
        }
    }

    /// When its process is past the warm-up of its image. None while a script has yet to start the
    /// server.
    pub(crate) fn warm_at(&self, serving: Option<&Serving>) -> Option<SimTime> {
        let server_at = match self.script() {
            Some(script) if script.awaits_server || script.server_at.is_some() => {
                script.server_at?
            }
            _ => self.started_at?,
        };
        match serving.and_then(|serving| serving.warm_up) {
            Some(warm_up) if !self.is_older => Some(server_at + warm_up.0),
            _ => Some(server_at),
        }
    }

    /// The container of a task that was running, or had run to completion, before the simulation
    /// began.
    pub(super) fn adopted(context: &mut Context, task: &Task, spec: &TaskSpec) -> Self {
        let now = context.now;
        let mut container = Self {
            created_at: now,
            is_older: true,
            ..Self::default()
        };
        container.start(context, task.id, spec, now);
        if task.status.state == TaskState::Complete {
            container.end = Some((now, 0));
        }

        // The health check has passed, or the task would not be running.
        if let Some(plan) = &mut container.health {
            if plan.healthy_ns.is_none() {
                plan.unhealthy_ns = None;
            }
            plan.healthy_ns = Some(0);
        }
        container
    }

    /// Reverts a start that had not completed when the engine ended.
    pub(super) fn forget_start(&mut self, now: SimTime) {
        if self.started_at.is_some_and(|at| at > now) {
            *self = Self {
                created_at: self.created_at,
                image: self.image.take(),
                ..Self::default()
            };
        }
    }

    /// Whether the process is running.
    pub fn runs_at(&self, now: SimTime) -> bool {
        self.started_at.is_some_and(|at| at <= now) && self.exit_code_at(now).is_none()
    }

    /// The exit code, if the process has exited.
    pub fn exit_code_at(&self, now: SimTime) -> Option<i32> {
        self.end.filter(|(at, _)| *at <= now).map(|(_, code)| code)
    }

    /// Makes the process exit at a time, unless it exits earlier.
    pub(crate) fn end_by(&mut self, at: SimTime, code: i32) {
        self.finishes_until = self.finishes_until.map(|until| until.min(at));
        if self.started_at.is_some() && self.end.is_none_or(|(end, _)| end > at) {
            self.end = Some((at, code));
        }
    }

    /// Sends a stop signal at `at`, followed by SIGKILL after the grace period.
    pub(super) fn stop(
        &mut self,
        settings: &Settings,
        spec: &TaskSpec,
        at: SimTime,
        request: &StopRequest<'_>,
    ) {
        // The engine thaws a process so that it can handle the signal.
        self.unpause(at);

        let signal = signal_number(request.signal).unwrap_or(TERM);
        self.signalled.get_or_insert(Signalled {
            at,
            signal,
            is_stop: request.grace_ns.is_some(),
        });

        if signal == KILL {
            self.end_by(at, KILLED);
            return;
        }

        // A process reacts to any other stop signal as it does to SIGTERM.
        let handles_signal = self.handles_sigterm(settings, spec);
        if handles_signal {
            self.handles_stop_at.get_or_insert(at);
        }

        let stop_ns = timing::stop_ns(settings, spec);
        let limit_ns = request.grace_ns.unwrap_or(u64::MAX);
        if handles_signal && stop_ns <= limit_ns {
            self.exit_gracefully(settings, spec, at + stop_ns, at + limit_ns);
        } else if let Some(grace_ns) = request.grace_ns {
            self.end_by(at + grace_ns, KILLED);
        }
    }

    fn handles_sigterm(&self, settings: &Settings, spec: &TaskSpec) -> bool {
        match &self.program {
            ContainerProgram::Image => {
                image_of(settings, spec).is_none_or(|image| !image.ignores_sigterm)
            }
            ContainerProgram::Previewed(preview) => preview.hears_sigterm,
            ContainerProgram::Stepped(script) => script.hears_sigterm,
        }
    }

    /// Lets the process exit with 0 at `exits_at`. If it finishes its open requests first, they
    /// can delay the exit until the grace period ends.
    fn exit_gracefully(
        &mut self,
        settings: &Settings,
        spec: &TaskSpec,
        exits_at: SimTime,
        grace_ends_at: SimTime,
    ) {
        // The grace period of an earlier stop still applies.
        let killed_at = self
            .finishes_until
            .unwrap_or(SimTime::MAX)
            .min(grace_ends_at);
        let was_finishing = self.finishes_until.is_some();
        self.end_by(exits_at, 0);

        let ends_by_signal = was_finishing || self.end == Some((exits_at, 0));
        let drops_requests =
            image_of(settings, spec).is_some_and(|it| it.serving.on_sigterm == OnSigterm::Drop);
        if ends_by_signal && !drops_requests {
            self.finishes_until = Some(killed_at);
            self.note_request(self.busy_until);
        }
    }

    /// Notes that its process works on a request until a time. Returns its new exit, if that delays
    /// it.
    pub(crate) fn note_request(&mut self, done_at: SimTime) -> Option<SimTime> {
        self.busy_until = self.busy_until.max(done_at);

        let killed_at = self.finishes_until?;
        let (ends_at, _) = self.end?;
        let delayed_end = done_at.min(killed_at);
        if ends_at >= delayed_end {
            return None;
        }

        let code = if done_at <= killed_at { 0 } else { KILLED };
        self.end = Some((delayed_end, code));
        Some(delayed_end)
    }

    /// When it exits, if it is being stopped and has not finished its requests yet.
    pub(super) fn finishes_at(&self, now: SimTime) -> Option<SimTime> {
        let (ends_at, _) = self.end?;
        (self.finishes_until.is_some() && ends_at > now).then_some(ends_at)
    }

    /// When its process answers requests. None before it is started.
    pub fn reception(&self, serving: Option<&Serving>) -> Option<Reception> {
        let starts_at = self.started_at?;

        // A script listens only if the scenario says how its image serves.
        let has_server = self.script().is_none_or(|script| {
            script.server_at.is_some() || serving.is_some_and(|it| *it != Serving::default())
        });
        let listens_at = match self.warm_at(serving) {
            Some(at) if has_server => at,
            _ => SimTime::MAX,
        };

        let ends_at = self.end.map_or(SimTime::MAX, |(at, _)| at);
        let closes_at = self.handles_stop_at.map_or(ends_at, |at| at.min(ends_at));
        let drops = serving.is_some_and(|serving| serving.on_sigterm == OnSigterm::Drop);
        Some(Reception {
            starts_at,
            listens_at,
            closes_at,
            cuts_at: if drops { closes_at } else { ends_at },
            ends_at,
        })
    }

    /// Whether the container is being stopped because it is unhealthy.
    pub(crate) const fn is_unhealthy(&self) -> bool {
        self.is_unhealthy
    }

    /// Whether its process was told to end, and so did not end by itself.
    pub(crate) const fn is_signalled(&self) -> bool {
        self.signalled.is_some()
    }

    /// Whether its process was sent SIGINT.
    pub(crate) fn is_interrupted(&self) -> bool {
        self.signalled.is_some_and(|it| it.signal == INT)
    }

    /// The container's health status at a time, if it has a health check.
    pub(crate) fn health_at(&self, now: SimTime) -> Option<HealthState> {
        let plan = self.health?;
        let started_at = self.started_at?;
        let has_come = |age_ns: Option<u64>| age_ns.is_some_and(|age| started_at + age <= now);
        Some(if has_come(plan.unhealthy_ns) {
            HealthState::Unhealthy
        } else if has_come(plan.healthy_ns) {
            HealthState::Healthy
        } else {
            HealthState::Starting
        })
    }

    /// When its health check makes it unhealthy, if that is known.
    pub(crate) fn unhealthy_from(&self) -> Option<SimTime> {
        Some(self.started_at? + self.health?.unhealthy_ns?)
    }

    /// The next time after `now` at which its health changes or it exits.
    pub(super) fn next_change(&self, now: SimTime) -> Option<SimTime> {
        let started_at = self.started_at?;
        let health = self.health.unwrap_or_default();
        let ages = [health.healthy_ns, health.unhealthy_ns];
        let changes = ages.into_iter().flatten().map(|age_ns| started_at + age_ns);
        let end = self.end.map(|(at, _)| at);
        changes.chain(end).filter(|at| *at > now).min()
    }

    /// The next time after `now` at which its process or health status changes.
    pub(crate) fn next_state_at(&self, now: SimTime) -> Option<SimTime> {
        let start = self.started_at.filter(|at| *at > now);
        start.into_iter().chain(self.next_change(now)).min()
    }

    /// The PID of its process; 0 if none is running.
    pub(super) fn pid_at(&self, task: TaskId, now: SimTime) -> u32 {
        if self.runs_at(now) {
            FIRST_PID + task.0 % PID_COUNT
        } else {
            0
        }
    }

    /// The container status in a task's report.
    pub(super) fn status(&self, task: TaskId, now: SimTime) -> ContainerStatus {
        ContainerStatus {
            pid: self.pid_at(task, now),
            exit_code: self.exit_code_at(now).unwrap_or(0),
            ports: None,
        }
    }

    /// The output in a period, limits included, in order of time. If there is too much, only the
    /// latest lines.
    pub(crate) fn output_between(
        &self,
        output: &[OutputLine],
        from: SimTime,
        now: SimTime,
    ) -> Vec<(SimTime, String)> {
        let Some(started_at) = self.started_at else {
            return Vec::new();
        };
        let ended_at = self.end.map_or(now, |(at, _)| at.min(now));

        newest_lines(output, started_at, from, ended_at)
            .into_iter()
            .filter(|(at, _)| !self.pauses.iter().any(|pause| pause.silences(*at)))
            .map(|(at, index)| (at, output[index].line.clone()))
            .collect()
    }

    /// The time of its next line of output, if nothing else happens to it.
    pub(crate) fn next_output(&self, output: &[OutputLine], now: SimTime) -> Option<SimTime> {
        let started_at = self.started_at?;
        let next = |output: &OutputLine| {
            let first = started_at + output.after.0;
            if first > now {
                return Some(first);
            }
            let step_ns = output.every.map_or(0, |every| every.0);
            let repeats = now.since(first).checked_div(step_ns)?;
            Some(first + (repeats + 1) * step_ns)
        };

        let at = output.iter().filter_map(next).min()?;
        self.end.is_none_or(|(end, _)| at <= end).then_some(at)
    }
}

/// Returns the error with which a proxy exits because its configuration is invalid. None if the
/// scenario says how its image ends.
fn proxy_refusal(context: &Context, task: TaskId, spec: &TaskSpec) -> Option<String> {
    let why = proxy_config::refusal(context, context.store.task(task)?)?;
    let image = image_of(&context.settings, spec);
    let runs_forever = image.is_none_or(|it| it.behaviour == Behaviour::Forever);
    runs_forever.then(|| why.to_string())
}

/// When and with which code a process exits according to the scenario's entry for its image. This
/// draws whether it crashes.
fn declared_end(
    context: &mut Context,
    task: TaskId,
    spec: &TaskSpec,
    started_at: SimTime,
) -> Option<(SimTime, i32)> {
    let behaviour = image_of(&context.settings, spec).map(|image| image.behaviour);
    match behaviour.unwrap_or_default() {
        Behaviour::Forever => None,
        Behaviour::Exits { code, after } => Some((started_at + after.0, i32::from(code))),
        Behaviour::Crashes {
            probability,
            code,
            after,
        } => {
            let stored = context.store.task(task).cloned();
            let subject = stored
                .as_deref()
                .map_or(ChoiceSubject::Swarm, ChoiceSubject::Task);
            let (mut chooser, _) = context.chooser();
            let crashes = chooser.crashes(subject, task.0, probability.0);
            crashes.then(|| (started_at + after.0, i32::from(code)))
        }
    }
}

/// Returns the last [`OUTPUT_LINES_MAX`] lines that a process prints in a period, limits included.
/// Each is given by its time and its index in `output`, and they are in that order.
fn newest_lines(
    output: &[OutputLine],
    started_at: SimTime,
    from: SimTime,
    until: SimTime,
) -> Vec<(SimTime, usize)> {
    // The oldest line is on top of the heap, so that it is the first to make room.
    let mut newest = BinaryHeap::new();
    for (index, line) in output.iter().enumerate() {
        let first_at = started_at + line.after.0;
        let step_ns = line.every.map_or(0, |every| every.0);
        let Some(repeats) = repeats_between(first_at, step_ns, from, until) else {
            continue;
        };

        for repeat in repeats.rev() {
            let entry = Reverse((first_at + repeat * step_ns, index));
            newest.push(entry);
            // If this repetition is too old to be kept, so are those before it.
            if newest.len() > OUTPUT_LINES_MAX && newest.pop() == Some(entry) {
                break;
            }
        }
    }

    let mut lines: Vec<_> = newest.into_iter().map(|Reverse(entry)| entry).collect();
    lines.order();
    lines
}

/// Which repetitions of a line are printed in a period, limits included. Repetition 0 is printed at
/// `first_at`, and is the only one if `step_ns` is 0.
fn repeats_between(
    first_at: SimTime,
    step_ns: u64,
    from: SimTime,
    until: SimTime,
) -> Option<RangeInclusive<u64>> {
    if first_at > until {
        return None;
    }
    if step_ns == 0 {
        return (from <= first_at).then_some(0..=0);
    }

    let earliest = from.since(first_at).div_ceil(step_ns);
    let latest = until.since(first_at) / step_ns;
    Some(earliest..=latest)
}

/// The hostname inside a container: set by the service, or the first twelve digits of the container
/// ID.
pub(crate) fn hostname_of(spec: &TaskSpec, seed: u64, task: TaskId) -> String {
    match spec.container.hostname.as_str() {
        "" => format!("{:012x}", id_stream(seed, task).next_u64() >> 16),
        name => name.to_owned(),
    }
}

/// The container ID of a task: 64 hexadecimal digits.
pub fn container_id(seed: u64, task: TaskId) -> String {
    let mut stream = id_stream(seed, task);
    let [a, b, c, d] = std::array::from_fn(|_| stream.next_u64());
    format!("{a:016x}{b:016x}{c:016x}{d:016x}")
}

fn id_stream(seed: u64, task: TaskId) -> Stream {
    Stream::new(seed, &format!("container {}", task.0))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::units::Duration;
    use crate::state::engine::Image;

    #[test]
    fn output_depends_only_on_start_and_end() {
        let line = |line: &str, after, every: Option<u64>| OutputLine {
            line: line.to_owned(),
            after: Duration(after * SECOND),
            every: every.map(|every| Duration(every * SECOND)),
        };
        let image = Image {
            output: vec![line("hello", 0, None), line("tick", 1, Some(2))],
            ..Image::default()
        };
        let container = Container {
            started_at: Some(SimTime(10 * SECOND)),
            end: Some((SimTime(14 * SECOND), 0)),
            ..Container::default()
        };
        let told = |now| {
            let lines =
                container.output_between(&image.output, SimTime::ZERO, SimTime(now * SECOND));
            let lines: Vec<String> = lines
                .iter()
                .map(|(at, line)| format!("{at} {line}"))
                .collect();
            lines.join(", ")
        };
        assert_eq!(told(9), "");
        assert_eq!(told(11), "10.000s hello, 11.000s tick");
        assert_eq!(told(99), "10.000s hello, 11.000s tick, 13.000s tick");
        let from = |from| {
            let lines = container.output_between(&image.output, SimTime(from), SimTime::MAX);
            lines.len()
        };
        let counts = [0, 10, 11, 12, 13, 14].map(|second| from(second * SECOND));
        assert_eq!(counts, [3, 3, 2, 1, 1, 0]);
        assert_eq!(from(11 * SECOND + 1), 1);
        let next = |now| container.next_output(&image.output, SimTime(now * SECOND));
        let moments = [9, 10, 11, 12, 13].map(|now| next(now).map(|at| at.0 / SECOND));
        assert_eq!(moments, [Some(10), Some(11), Some(13), Some(13), None]);
    }

    #[test]
    fn a_process_that_is_stopped_does_not_end_later_than_by_itself() {
        let settings = Settings::default();
        let spec = TaskSpec::default();
        let mut container = Container::default();
        let context = &mut Context::new(settings.clone());
        container.start(context, TaskId(1), &spec, SimTime(SECOND));
        container.end_by(SimTime(2 * SECOND), 3);
        let ending = StopRequest::of(&spec);
        let at = SimTime(5 * SECOND);
        container.stop(&settings, &spec, at, &ending);
        assert_eq!(container.end, Some((SimTime(2 * SECOND), 3)));
        assert_eq!(container_id(1, TaskId(1)).len(), 64);
        assert_ne!(container_id(1, TaskId(1)), container_id(2, TaskId(1)));
    }
}

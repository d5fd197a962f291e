//! Clients that read the output of a container or wait for its end.
//!
//! Upstream: moby `daemon/{attach,logs,wait}.go`, `container/state.go`.

use super::{id_of, lifecycle};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::docker::cli::container::ContainerLogs;
use crate::docker::cli::{CommandOutput, Failure};
use crate::docker::daemon::logs::since;
use crate::docker::daemon::{Execution, NO_NODE, Wait};
use crate::docker::wait_step::WaitStep;
use crate::manager::control::Refusal;
use crate::node::agent::{ContainerOf, KILLED, LogCursor, LogLine};
use crate::state::api::Input;
use crate::swarm::Swarm;

/// The maximum of standard input that a process has not read yet.
const INPUT_BYTES_MAX: usize = 8 << 20;
const SIGINT: u32 = 2;

/// What ends an [`Attachment`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Until {
    /// The container does not run, which may be the case already.
    NotRunning,
    /// Its process exits, now or after its next start.
    NextExit,
    /// It is removed.
    Removed,
}

/// A position in the output of a container.
#[derive(Clone, Debug)]
pub struct Attachment {
    node: NodeId,
    id: TaskId,
    until: Until,
    /// For a standalone container: the numbers of lines and of exits that the client knows.
    seen: (u64, u32),
    /// For the container of a task: how much of its output the client knows.
    cursor: LogCursor,
    is_standalone: bool,
}

/// The output of a container in a period, limits included.
pub(super) fn lines(
    swarm: &Swarm,
    of: &ContainerOf<'_>,
    from: SimTime,
    until: SimTime,
) -> Vec<LogLine> {
    match of.standalone {
        Some(it) => it.log.between(from, until),
        None => of
            .container
            .log_between(&swarm.kernel.settings, of.spec, from, until),
    }
}

impl Attachment {
    pub(in crate::docker) fn new(
        swarm: &Swarm,
        node: NodeId,
        of: &ContainerOf<'_>,
        until: Until,
    ) -> Self {
        let now = swarm.kernel.now;
        let mut cursor = LogCursor::before(now);
        cursor.advance(lines(swarm, of, now, now), now);
        Self {
            node,
            id: of.task,
            until,
            seen: of
                .standalone
                .map_or((0, 0), |it| (it.log.count, it.exits.0)),
            cursor,
            is_standalone: of.standalone.is_some(),
        }
    }

    /// Attaches to the container with a full id, at the end of its output.
    pub fn find(swarm: &Swarm, id: &str, until: Until) -> Option<Self> {
        // Agents are shared by all swarms; the store has only the nodes of one.
        let agents = (0..)
            .map(NodeId)
            .map_while(|node| Some((node, swarm.agent(node)?)));
        let of_tasks =
            agents.flat_map(|(node, agent)| agent.containers().map(move |of| (node, of)));
        let mut all = swarm
            .standalones()
            .with_id_prefix(id)
            .map(|it| (NO_NODE, it.view()))
            .chain(of_tasks);
        let (node, of) = all.find(|(_, of)| id_of(swarm, of) == id)?;
        Some(Self::new(swarm, node, &of, until))
    }

    /// The container, and whether it has been removed.
    fn container<'s>(&self, swarm: &'s Swarm) -> Option<(ContainerOf<'s>, bool)> {
        let (present, removed) = if self.is_standalone {
            let all = swarm.standalones();
            let removed = all.removed().find(|(_, it)| it.task.id == self.id);
            (
                all.get(self.id).map(|it| it.view()),
                removed.map(|(_, it)| it.view()),
            )
        } else {
            let agent = swarm.agent(self.node)?;
            let removed = agent
                .removed_containers()
                .find(|(_, of)| of.task == self.id);
            (
                agent.containers().find(|of| of.task == self.id),
                removed.map(|(_, of)| of),
            )
        };
        Some((present.or(removed)?, present.is_none()))
    }

    /// The output so far that `docker logs` prints with these options.
    pub fn history(&self, swarm: &Swarm, options: &ContainerLogs) -> Result<Vec<LogLine>, Refusal> {
        let now = swarm.kernel.now;
        let from = since("since", &options.since, now)?.unwrap_or_default();
        let until = since("until", &options.until, now)?.unwrap_or(now).min(now);
        let Some((of, _)) = self.container(swarm) else {
            return Ok(Vec::new());
        };
        if of
            .spec
            .log_driver
            .as_ref()
            .is_some_and(|driver| driver.name == "none")
        {
            let message = "configured logging driver does not support reading";
            return Err(Refusal::new(
                crate::manager::control::GrpcCode::Unimplemented,
                message,
            ));
        }
        let mut lines = lines(swarm, &of, from, until);
        // Anything but a number means all lines.
        lines.drain(
            ..lines
                .len()
                .saturating_sub(options.tail.parse().unwrap_or(usize::MAX)),
        );
        Ok(lines)
    }

    /// The output since the last call, and the exit code if the attachment is over.
    pub fn poll(&mut self, swarm: &Swarm) -> (Vec<LogLine>, Option<i32>) {
        let now = swarm.kernel.now;
        let Some((of, is_removed)) = self.container(swarm) else {
            return (Vec::new(), Some(KILLED));
        };
        let (new, has_exited, code) = if let Some(it) = of.standalone {
            let new = it
                .log
                .after(std::mem::replace(&mut self.seen.0, it.log.count));
            (new.cloned().collect(), it.exits.0 > self.seen.1, it.exits.1)
        } else {
            let code = of.container.exit_code_at(now);
            (
                self.cursor
                    .advance(lines(swarm, &of, self.cursor.at, now), now),
                code.is_some(),
                code.unwrap_or(if is_removed { KILLED } else { 0 }),
            )
        };
        let is_over = match self.until {
            Until::NotRunning => has_exited || !lifecycle::is_active(&of, now),
            Until::NextExit => has_exited,
            Until::Removed => false,
        };
        (new, (is_over || is_removed).then_some(code))
    }
}

/// Passes standard input to the process of a container. Without `--interactive` it is dropped.
pub(in crate::docker) fn send_input(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    input: &Input,
) -> Result<(), Refusal> {
    if !super::find(swarm, at, name)?
        .spec
        .container
        .runtime
        .open_stdin
    {
        return Ok(());
    }
    let it = super::create::find_standalone(swarm, at, name, "writing to")?;
    let unread_bytes: usize = it.input.iter().map(|it| it.len()).sum();
    if unread_bytes + input.stdin.len() > INPUT_BYTES_MAX {
        return Err(Refusal::not_simulated(
            "more than 8 MiB of unread standard input is not simulated",
        ));
    }
    swarm.with_standalone(it.task.id, |_, it| {
        // A terminal turns Ctrl-D into the end of the input.
        let text = input
            .stdin
            .strip_suffix('\x04')
            .filter(|_| it.settings.config.tty);
        let piece = text.unwrap_or(&input.stdin);
        it.input.extend((!piece.is_empty()).then(|| piece.into()));
        it.is_input_closed |= text.is_some() || input.close && it.settings.config.stdin_once;
    });
    Ok(())
}

/// What a command does with its attachment.
#[derive(Clone, Debug)]
pub(super) enum AttachPurpose {
    /// Prints the chosen streams, standard output and standard error, and exits as the process
    /// does.
    Attach { streams: [bool; 2], sig_proxy: bool },
    /// Prints the output as logs.
    Logs(Box<ContainerLogs>),
    /// Prints the exit code.
    Wait,
}

/// A command that is attached to a container.
#[derive(Clone, Debug)]
pub(in crate::docker::daemon) struct Attached {
    attachment: Attachment,
    purpose: AttachPurpose,
    printed: CommandOutput,
    /// Whether the command goes on until it is interrupted.
    pub(in crate::docker::daemon) is_endless: bool,
}

impl Attached {
    pub(super) fn wait(attachment: Attachment, purpose: AttachPurpose) -> Wait {
        Wait::attached(Self {
            attachment,
            purpose,
            printed: CommandOutput::default(),
            is_endless: false,
        })
    }

    /// Returns the standard output since the last call.
    pub(in crate::docker::daemon) fn take_fresh(&mut self) -> String {
        std::mem::take(&mut self.printed.stdout)
    }

    pub(in crate::docker::daemon) fn poll(&mut self, swarm: &Swarm) -> WaitStep {
        let (lines, code) = self.attachment.poll(swarm);
        for line in lines {
            match &self.purpose {
                AttachPurpose::Attach { streams, .. } if streams[usize::from(line.is_error)] => {
                    self.printed.push(line.is_error, &line.text);
                }
                AttachPurpose::Logs(options) => {
                    self.printed.push(line.is_error, &log_text(&line, options));
                }
                _ => {}
            }
        }
        if let Some(code) = code {
            let mut printed = std::mem::take(&mut self.printed);
            if let Some(why) = self
                .attachment
                .container(swarm)
                .and_then(|(of, _)| of.standalone?.unsupported.clone())
            {
                (printed.failure, printed.error) = (Failure::NotSimulated, why);
            }
            return WaitStep::Answered(match self.purpose {
                AttachPurpose::Attach { .. } => {
                    printed.with_exit_code(u8::try_from(code).unwrap_or(u8::MAX))
                }
                AttachPurpose::Logs(_) => printed,
                AttachPurpose::Wait => CommandOutput::printed(format!("{code}\n")),
            });
        }
        let Some((of, _)) = self.attachment.container(swarm) else {
            return WaitStep::Done;
        };
        let ends_at = of.container.end.map(|(at, _)| at);
        self.is_endless = matches!(self.purpose, AttachPurpose::Logs(_))
            || ends_at.is_none()
                && of
                    .standalone
                    .map_or(of.container.script().is_none(), |it| it.is_endless);
        // A change of a standalone container wakes the command.
        if of.standalone.is_some() {
            return WaitStep::Background(None);
        }
        let output = of.container.known_output(&swarm.kernel.settings, of.spec);
        WaitStep::Background(
            of.container
                .next_output(output, swarm.kernel.now)
                .or(ends_at),
        )
    }

    /// Ctrl-C is passed on to the process.
    pub(in crate::docker::daemon) fn interrupt(&self, swarm: &mut Swarm) {
        let is_there = matches!(self.attachment.container(swarm), Some((_, false)));
        if is_there
            && matches!(
                self.purpose,
                AttachPurpose::Attach {
                    sig_proxy: true,
                    ..
                }
            )
        {
            lifecycle::signal(
                swarm,
                self.attachment.node,
                self.attachment.id,
                SIGINT,
                None,
            );
        }
    }

    /// Returns the standard error since the last call.
    pub(in crate::docker::daemon) fn take_errors(&mut self) -> String {
        std::mem::take(&mut self.printed.stderr)
    }
}

/// A line as `docker logs` prints it.
pub(in crate::docker) fn log_text(line: &LogLine, options: &ContainerLogs) -> String {
    let mut text = crate::docker::cli::print::container_log_line(
        line.at,
        &line.text,
        options.timestamps,
        options.details,
    );
    // The line has its own line feed.
    text.pop();
    text
}

/// `docker logs`
pub(super) fn logs(
    swarm: &Swarm,
    at: NodeId,
    options: &ContainerLogs,
) -> Result<Execution, Refusal> {
    let of = super::find(swarm, at, &options.container)?;
    let attachment = Attachment::new(swarm, at, &of, Until::NotRunning);
    let mut printed = CommandOutput::default();
    for line in attachment.history(swarm, options)? {
        printed.push(line.is_error, &log_text(&line, options));
    }
    // An `--until` in the past leaves nothing to follow. One in the future does not end the
    // command.
    let now = swarm.kernel.now;
    if !options.follow || since("until", &options.until, now)?.is_some_and(|until| until < now) {
        return Ok(printed.into());
    }
    let wait = Attached::wait(attachment, AttachPurpose::Logs(Box::new(options.clone())));
    Ok(Execution::Waits(printed, vec![wait]))
}

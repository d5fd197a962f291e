//! Clients that read the output of a container or wait for its end.
//!
//! Upstream: moby `daemon/{attach,logs,wait}.go`, `container/state.go`.

use super::id_of;
use super::lifecycle::{self, SIGINT};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::docker::cli::container::ContainerLogs;
use crate::docker::cli::{CommandOutput, Failure};
use crate::docker::daemon::logs::parse_time_flag;
use crate::docker::daemon::{Execution, NO_NODE, Wait};
use crate::docker::wait_step::WaitStep;
use crate::manager::control::{GrpcCode, Refusal};
use crate::node::agent::{ContainerOf, KILLED, LogCursor, LogLine};
use crate::state::api::Input;
use crate::swarm::Swarm;

/// The maximum of standard input that a process has not read yet.
const INPUT_BYTES_MAX: usize = 8 << 20;
/// What Ctrl-D sends.
const END_OF_TRANSMISSION: char = '\x04';

/// What ends an [`Attachment`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Until {
    /// The container does not run, which may be the case already.
    NotRunning,
    /// The container's process exits, now or after its next start.
    NextExit,
    /// The container is removed.
    Removed,
}

/// A position in the output of a container.
#[derive(Clone, Debug)]
pub struct Attachment {
    node: NodeId,
    id: TaskId,
    until: Until,
    /// For a standalone container: the number of lines that the client knows.
    seen_line_count: u64,
    /// For a standalone container: how often it had exited before the client attached.
    seen_exit_count: u32,
    /// For the container of a task: how much of its output the client knows.
    cursor: LogCursor,
    is_standalone: bool,
}

/// The output of a container in a period, limits included.
pub(super) fn lines(
    swarm: &Swarm,
    view: &ContainerOf<'_>,
    from: SimTime,
    until: SimTime,
) -> Vec<LogLine> {
    match view.standalone {
        Some(standalone) => standalone.log.between(from, until),
        None => view
            .container
            .log_between(&swarm.kernel.settings, view.spec, from, until),
    }
}

impl Attachment {
    pub(in crate::docker) fn new(
        swarm: &Swarm,
        node: NodeId,
        view: &ContainerOf<'_>,
        until: Until,
    ) -> Self {
        let now = swarm.kernel.now;
        let mut cursor = LogCursor::before(now);
        cursor.advance(lines(swarm, view, now, now), now);

        let mut attachment = Self {
            node,
            id: view.task,
            until,
            seen_line_count: 0,
            seen_exit_count: 0,
            cursor,
            is_standalone: view.standalone.is_some(),
        };
        if let Some(standalone) = view.standalone {
            attachment.seen_line_count = standalone.log.count;
            attachment.seen_exit_count = standalone.exit_count;
        }
        attachment
    }

    /// Attaches to the container with a full id, at the end of its output.
    pub fn find(swarm: &Swarm, id: &str, until: Until) -> Option<Self> {
        // Agents are shared by all swarms; the store has only the nodes of one.
        let agents = (0..)
            .map(NodeId)
            .map_while(|node| Some((node, swarm.agent(node)?)));
        let task_containers =
            agents.flat_map(|(node, agent)| agent.containers().map(move |view| (node, view)));
        let mut candidates = swarm
            .standalones()
            .with_id_prefix(id)
            .map(|standalone| (NO_NODE, standalone.view()))
            .chain(task_containers);
        let (node, view) = candidates.find(|(_, view)| id_of(swarm, view) == id)?;
        Some(Self::new(swarm, node, &view, until))
    }

    /// The container, unless it has been removed.
    fn present_container<'s>(&self, swarm: &'s Swarm) -> Option<ContainerOf<'s>> {
        if self.is_standalone {
            return Some(swarm.standalones().get(self.id)?.view());
        }
        swarm
            .agent(self.node)?
            .containers()
            .find(|view| view.task == self.id)
    }

    /// The container, if it has been removed and the engine still remembers it.
    fn removed_container<'s>(&self, swarm: &'s Swarm) -> Option<ContainerOf<'s>> {
        if self.is_standalone {
            let mut removed = swarm.standalones().removed();
            let (_, standalone) = removed.find(|(_, it)| it.task.id == self.id)?;
            return Some(standalone.view());
        }
        let mut removed = swarm.agent(self.node)?.removed_containers();
        let (_, view) = removed.find(|(_, view)| view.task == self.id)?;
        Some(view)
    }

    /// The container, whether or not it has been removed.
    fn container<'s>(&self, swarm: &'s Swarm) -> Option<ContainerOf<'s>> {
        self.present_container(swarm)
            .or_else(|| self.removed_container(swarm))
    }

    /// The output so far that `docker logs` prints with these options.
    pub fn history(&self, swarm: &Swarm, options: &ContainerLogs) -> Result<Vec<LogLine>, Refusal> {
        let now = swarm.kernel.now;
        let from = parse_time_flag("since", &options.since, now)?.unwrap_or_default();
        let until = parse_time_flag("until", &options.until, now)?
            .unwrap_or(now)
            .min(now);

        let Some(view) = self.container(swarm) else {
            return Ok(Vec::new());
        };
        let log_driver = view.spec.log_driver.as_ref();
        if log_driver.is_some_and(|driver| driver.name == "none") {
            let message = "configured logging driver does not support reading";
            return Err(Refusal::new(GrpcCode::Unimplemented, message));
        }

        let mut lines = lines(swarm, &view, from, until);
        // Anything but a number means all lines.
        let tail = options.tail.parse().unwrap_or(usize::MAX);
        lines.drain(..lines.len().saturating_sub(tail));
        Ok(lines)
    }

    /// The output since the last call, and the exit code if the attachment is over.
    pub fn poll(&mut self, swarm: &Swarm) -> (Vec<LogLine>, Option<i32>) {
        let now = swarm.kernel.now;
        let present = self.present_container(swarm);
        let is_removed = present.is_none();
        let Some(view) = present.or_else(|| self.removed_container(swarm)) else {
            return (Vec::new(), Some(KILLED));
        };
        let new_lines = self.take_new_lines(swarm, &view);

        let (has_exited, code) = if let Some(standalone) = view.standalone {
            (
                standalone.exit_count > self.seen_exit_count,
                standalone.last_exit_code,
            )
        } else {
            let code = view.container.exit_code_at(now);
            let default_code = if is_removed { KILLED } else { 0 };
            (code.is_some(), code.unwrap_or(default_code))
        };

        let is_over = match self.until {
            Until::NotRunning => has_exited || !lifecycle::is_active(&view, now),
            Until::NextExit => has_exited,
            Until::Removed => false,
        };
        (new_lines, (is_over || is_removed).then_some(code))
    }

    fn take_new_lines(&mut self, swarm: &Swarm, view: &ContainerOf<'_>) -> Vec<LogLine> {
        if let Some(standalone) = view.standalone {
            let seen_count = std::mem::replace(&mut self.seen_line_count, standalone.log.count);
            return standalone.log.after(seen_count).cloned().collect();
        }
        let now = swarm.kernel.now;
        let lines = lines(swarm, view, self.cursor.at, now);
        self.cursor.advance(lines, now)
    }
}

/// Passes standard input to the process of a container. Without `--interactive` it is dropped.
pub(in crate::docker) fn send_input(
    swarm: &mut Swarm,
    at: NodeId,
    name: &str,
    input: &Input,
) -> Result<(), Refusal> {
    let view = super::find(swarm, at, name)?;
    if !view.spec.container.runtime.open_stdin {
        return Ok(());
    }

    let standalone = super::create::require_standalone(swarm, at, name, "writing to")?;
    let unread_bytes: usize = standalone.input.iter().map(|piece| piece.len()).sum();
    if unread_bytes + input.stdin.len() > INPUT_BYTES_MAX {
        return Err(Refusal::not_simulated(format!(
            "more than {} MiB of unread standard input is not simulated",
            INPUT_BYTES_MAX >> 20
        )));
    }

    swarm.with_standalone(standalone.task.id, |_, standalone| {
        let config = &standalone.settings.config;
        // A terminal turns Ctrl-D into the end of the input.
        let before_ctrl_d = if config.tty {
            input.stdin.strip_suffix(END_OF_TRANSMISSION)
        } else {
            None
        };
        // Without `stdin_once`, the input stays open for the next client.
        let is_closed_by_client = input.close && config.stdin_once;
        standalone.is_input_closed |= before_ctrl_d.is_some() || is_closed_by_client;

        let piece = before_ctrl_d.unwrap_or(input.stdin.as_str());
        if !piece.is_empty() {
            standalone.input.push(piece.into());
        }
    });
    Ok(())
}

/// The streams of a container that a client is attached to.
#[derive(Clone, Copy, Debug)]
pub(super) struct AttachedStreams {
    pub(super) stdin: bool,
    pub(super) stdout: bool,
    pub(super) stderr: bool,
}

impl AttachedStreams {
    fn shows(self, line: &LogLine) -> bool {
        if line.is_error {
            self.stderr
        } else {
            self.stdout
        }
    }
}

/// What a command does with its attachment.
#[derive(Clone, Debug)]
pub(super) enum AttachPurpose {
    /// Prints the chosen streams, and exits as the process does.
    Attach {
        streams: AttachedStreams,
        sig_proxy: bool,
    },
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

    /// Prints new output, and ends the command if the attachment is over. Updates `is_endless`.
    pub(in crate::docker::daemon) fn poll(&mut self, swarm: &Swarm) -> WaitStep {
        let (lines, code) = self.attachment.poll(swarm);
        self.print_lines(lines);
        if let Some(code) = code {
            return WaitStep::Answered(self.finish(swarm, code));
        }

        // An attachment to a container that the engine has forgotten has ended above.
        let Some(view) = self.attachment.container(swarm) else {
            return WaitStep::Done;
        };
        let follows_logs = matches!(self.purpose, AttachPurpose::Logs(_));
        self.is_endless = follows_logs || runs_until_stopped(&view);

        // A change of a standalone container wakes the command.
        if view.standalone.is_some() {
            return WaitStep::Background(None);
        }

        // The container of a task is polled again at its next output, or else at its exit.
        let output = view
            .container
            .known_output(&swarm.kernel.settings, view.spec);
        let next_output_at = view.container.next_output(output, swarm.kernel.now);
        let ends_at = view.container.end.map(|(at, _)| at);
        WaitStep::Background(next_output_at.or(ends_at))
    }

    /// Prints the lines that the purpose of the command asks for.
    fn print_lines(&mut self, lines: Vec<LogLine>) {
        for line in lines {
            match &self.purpose {
                AttachPurpose::Attach { streams, .. } if streams.shows(&line) => {
                    self.printed.push(line.is_error, &line.text);
                }
                AttachPurpose::Logs(options) => {
                    self.printed.push(line.is_error, &log_text(&line, options));
                }
                AttachPurpose::Attach { .. } | AttachPurpose::Wait => {}
            }
        }
    }

    /// The last output of the command, after the container has exited with `code`.
    fn finish(&mut self, swarm: &Swarm, code: i32) -> CommandOutput {
        let mut printed = std::mem::take(&mut self.printed);
        if let Some(view) = self.attachment.container(swarm)
            && let Some(standalone) = view.standalone
            && let Some(why) = &standalone.unsupported
        {
            printed.failure = Failure::NotSimulated;
            printed.error.clone_from(why);
        }

        match self.purpose {
            AttachPurpose::Attach { .. } => {
                printed.with_exit_code(u8::try_from(code).unwrap_or(u8::MAX))
            }
            AttachPurpose::Logs(_) => printed,
            AttachPurpose::Wait => CommandOutput::printed(format!("{code}\n")),
        }
    }

    /// Ctrl-C is passed on to the process.
    pub(in crate::docker::daemon) fn interrupt(&self, swarm: &mut Swarm) {
        let attachment = &self.attachment;
        if let AttachPurpose::Attach { sig_proxy, .. } = self.purpose
            && sig_proxy
            && attachment.present_container(swarm).is_some()
        {
            lifecycle::signal(swarm, attachment.node, attachment.id, SIGINT, None);
        }
    }

    /// Returns the standard error since the last call.
    pub(in crate::docker::daemon) fn take_errors(&mut self) -> String {
        std::mem::take(&mut self.printed.stderr)
    }
}

/// Whether no exit of a container is scheduled, and its process is not expected to reach one.
fn runs_until_stopped(view: &ContainerOf<'_>) -> bool {
    let has_endless_process = match view.standalone {
        Some(standalone) => standalone.is_endless,
        None => view.container.script().is_none(),
    };
    view.container.end.is_none() && has_endless_process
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
    let view = super::find(swarm, at, &options.container)?;
    let attachment = Attachment::new(swarm, at, &view, Until::NotRunning);
    let mut printed = CommandOutput::default();
    for line in attachment.history(swarm, options)? {
        printed.push(line.is_error, &log_text(&line, options));
    }

    // An `--until` in the past leaves nothing to follow. One in the future does not end the
    // command.
    let now = swarm.kernel.now;
    if !options.follow
        || parse_time_flag("until", &options.until, now)?.is_some_and(|until| until < now)
    {
        return Ok(printed.into());
    }
    let wait = Attached::wait(attachment, AttachPurpose::Logs(Box::new(options.clone())));
    Ok(Execution::Waits(printed, vec![wait]))
}

//! The progress output of commands that wait for a service to converge.
//!
//! Upstream: docker/cli `cli/command/service/progress/progress.go`, moby `pkg/jsonmessage`. A
//! message has an id. On a terminal it replaces the line with the same id; elsewhere it is printed
//! as a new line, unless it has a progress bar. The caller decides which messages to print and
//! when.

use crate::state::model::TaskState;

/// A message about one line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ProgressMessage {
    /// The line it belongs to: `overall progress`, `1/3`, `verify`.
    pub id: String,
    /// The message.
    pub text: String,
    /// The progress bar: the current and the total number of steps.
    pub bar: Option<(u64, u64)>,
    /// The text after the bar.
    pub counts: String,
    /// Whether the message is a plain line: it replaces none, and none replaces it.
    pub is_plain: bool,
}

impl ProgressMessage {
    fn new(id: &str, text: impl Into<String>) -> Self {
        Self {
            id: id.to_owned(),
            text: text.into(),
            bar: None,
            counts: String::new(),
            is_plain: false,
        }
    }

    fn plain(id: &str, text: impl Into<String>) -> Self {
        Self {
            is_plain: true,
            ..Self::new(id, text)
        }
    }

    /// The number of running tasks out of the desired ones.
    pub(crate) fn overall(running: u64, wanted: u64, rolling_back: bool) -> Self {
        let what = if rolling_back {
            "rolling back update: "
        } else {
            ""
        };
        Self::new(
            "overall progress",
            format!("{what}{running} out of {wanted} tasks"),
        )
    }

    /// A global service has no tasks yet.
    pub(crate) fn waiting_for_tasks() -> Self {
        Self::new("overall progress", "waiting for new tasks")
    }

    /// The line of a task that has no state yet.
    pub(crate) fn empty_row(label: &str) -> Self {
        Self::new(label, " ")
    }

    /// The state of a task. Tasks of a job have one more step, because they complete.
    pub(crate) fn state_row(label: &str, state: TaskState, is_job: bool) -> Self {
        // Step 2 is a state that only older versions of SwarmKit used.
        let step = match state {
            TaskState::New => 1,
            TaskState::Pending => 3,
            TaskState::Assigned => 4,
            TaskState::Accepted => 5,
            TaskState::Preparing => 6,
            TaskState::Ready => 7,
            TaskState::Starting => 8,
            TaskState::Running => 9,
            _ => 10,
        };
        let steps = if is_job { 10 } else { 9 };
        Self {
            bar: Some((step.min(steps), steps)),
            ..Self::new(label, format!("{:<9}", state.as_str()))
        }
    }

    /// The error of a task, on its line.
    pub(crate) fn error_row(label: &str, error: &str) -> Self {
        /// Longer errors are truncated.
        const WIDTH: usize = 75;
        let error = error.replace('\n', " ");
        Self::new(label, super::fields::ellipsis(&error, WIDTH))
    }

    /// The number of completed tasks of a job; only for terminals.
    pub(crate) fn job(done: u64, wanted: u64) -> Self {
        let width = wanted.to_string().len();
        Self {
            bar: Some((done, wanted)),
            ..Self::new(
                "job progress",
                format!("{done:>width$} out of {wanted} complete"),
            )
        }
    }

    /// A global job has no tasks yet.
    pub(crate) fn waiting_for_job() -> Self {
        Self::new("job progress", "waiting for tasks")
    }

    /// The number of active tasks of a job, out of the desired ones. Both are padded to the width
    /// of `at_once`, the maximum number of concurrent tasks.
    pub(crate) fn job_active(active: u64, desired: u64, at_once: u64) -> Self {
        let width = at_once.to_string().len();
        Self::new(
            "active tasks",
            format!("{active:>width$} out of {desired:>width$} tasks"),
        )
    }

    /// A job is done.
    pub(crate) fn job_complete() -> Self {
        Self::plain("", "job complete")
    }

    /// The service has converged and is monitored for this many more nanoseconds.
    pub(crate) fn verifying(remaining_ns: u64) -> Self {
        // The client computes this a little later, so it prints exactly 5 s as 5, not as 6.
        let seconds = remaining_ns.saturating_sub(1) / crate::base::time::SECOND + 1;
        Self::new(
            "verify",
            format!("Waiting {seconds} seconds to verify that tasks are stable..."),
        )
    }

    /// A task failed during the monitoring period.
    pub(crate) fn detected_failure() -> Self {
        Self::new("verify", "Detected task failure")
    }

    /// The service has converged.
    pub(crate) fn converged(service_id: &str) -> Self {
        Self::new("verify", format!("Service {service_id} converged"))
    }

    /// An update is being rolled back.
    pub(crate) fn rollback(message: &str) -> Self {
        Self::new("rollback", message)
    }

    /// An update was rolled back.
    pub(crate) fn rolled_back(message: &str) -> Self {
        Self::plain("rollback", message)
    }

    /// The digest of the new root certificate.
    pub(crate) fn root_digest(digest: &str) -> Self {
        Self::new("desired root digest", format!("sha256:{digest}"))
    }

    /// How many nodes have a certificate of the new root.
    pub(crate) fn certificates(count: u64, total: u64) -> Self {
        Self {
            bar: Some((count, total)),
            counts: format!("{count}/{total} nodes"),
            ..Self::new("  rotated TLS certificates", "")
        }
    }

    /// How many nodes trust the new root.
    pub(crate) fn trusted_roots(count: u64, total: u64) -> Self {
        Self {
            bar: Some((count, total)),
            counts: format!("{count}/{total} nodes"),
            ..Self::new("  rotated CA certificates", " ")
        }
    }

    /// The hint about the state of a CA rotation.
    pub(crate) fn where_to_look_for_roots() -> Self {
        Self::plain(
            "",
            "Use `swarmctl cluster inspect default` to check progress.",
        )
    }

    /// The wait was interrupted; the operation goes on.
    pub(crate) fn in_background() -> Self {
        Self::plain("", "Operation continuing in background.")
    }

    /// The hint with the command that shows the progress after an interrupted wait.
    pub(crate) fn where_to_look(service: &str) -> Self {
        let text = format!("Use `docker service ps {service}` to check progress.");
        Self::plain("", text)
    }

    fn line(&self) -> String {
        if self.id.is_empty() {
            return self.text.clone();
        }
        format!("{}: {}", self.id, self.text)
    }
}

/// The lines of a wait, in the order in which they first appeared.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Screen {
    messages: Vec<ProgressMessage>,
}

impl Screen {
    /// Adds a message, and returns the line to print if the output is not a terminal.
    pub(crate) fn show(&mut self, message: ProgressMessage) -> Option<String> {
        let line = message
            .bar
            .is_none()
            .then(|| format!("{}\n", message.line()));

        let earlier = self
            .messages
            .iter_mut()
            .find(|other| !other.is_plain && other.id == message.id);
        match earlier {
            Some(earlier) if !message.is_plain => *earlier = message,
            _ => self.messages.push(message),
        }
        line
    }

    /// The current contents of a terminal with this many columns.
    pub(crate) fn terminal(&self, columns: u16) -> String {
        /// Bars need a terminal wider than this.
        const COLUMNS_WITH_BAR: u16 = 110;

        let mut text = String::new();
        for message in &self.messages {
            text += &message.line();
            if message.is_plain {
                text.push('\n');
                continue;
            }

            text.push(' ');
            if columns > COLUMNS_WITH_BAR
                && let Some((current, total)) = message.bar
            {
                text += &bar(current, total);
            }
            text += &message.counts;
            text.push('\n');
        }
        text
    }
}

/// A progress bar: 50 characters and the head of the arrow.
fn bar(current: u64, total: u64) -> String {
    const STEPS: u64 = 50;
    let percent = current * 100 / total.max(1);
    let filled = (percent / 2).min(STEPS);
    let count = |n: u64| usize::try_from(n).expect("at most fifty");
    format!(
        "[{}>{}] ",
        "=".repeat(count(filled)),
        " ".repeat(count(STEPS - filled))
    )
}

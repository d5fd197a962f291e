//! `docker service logs` (docker/cli `cli/command/service/logs.go`).

use crate::docker::cli::flags::Matches;

/// The output of a service or a task.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is a switch of the command, and none depends on another"
)]
pub struct ServiceLogs {
    /// The service or task as it was typed.
    pub target: String,
    /// Print the details of each line.
    pub details: bool,
    /// Print new output until interrupted.
    pub follow: bool,
    /// Print IDs instead of names.
    pub no_resolve: bool,
    /// Omit task IDs from the prefix.
    pub no_task_ids: bool,
    /// Print full IDs.
    pub no_trunc: bool,
    /// Print the lines without prefixes.
    pub raw: bool,
    /// The start: a time or an age, as typed; empty for the first line.
    pub since: String,
    /// The number of lines from the end, as typed; `all` for all.
    pub tail: String,
    /// Print a timestamp before each line.
    pub timestamps: bool,
}

impl ServiceLogs {
    pub(super) fn read(matches: &Matches) -> Self {
        Self {
            target: matches.args[0].clone(),
            details: matches.flag("details"),
            follow: matches.flag("follow"),
            no_resolve: matches.flag("no-resolve"),
            no_task_ids: matches.flag("no-task-ids"),
            no_trunc: matches.flag("no-trunc"),
            raw: matches.flag("raw"),
            since: matches.text_or_empty("since"),
            tail: matches.text("tail").unwrap_or_else(|| "all".to_owned()),
            timestamps: matches.flag("timestamps"),
        }
    }
}

//! The lines of `docker service logs` and `docker logs`, with their prefixes.
//!
//! Upstream: docker/cli `cli/command/service/logs.go`, moby `daemon/server/httputils`
//! `write_log_stream.go`. Left out: labels and variables that a log driver can add, so `--details`
//! shows only ids.

use std::fmt::Write;

use super::short_id;
use crate::base::time::SimTime;
use crate::docker::cli::service::ServiceLogs;

/// The task that a line of a service's output comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LogSource {
    /// The task's service, by name or id.
    pub service: String,
    /// The task's slot; 0 for a task of a global service.
    pub slot: u64,
    /// The task's node: name, or id.
    pub node: String,
    /// Ids of node, service and task.
    pub ids: [String; 3],
}

/// A line of a service's output. `slot_digits` is how many digits the largest slot has.
pub(crate) fn service_log_line(
    source: &LogSource,
    at: SimTime,
    line: &str,
    options: &ServiceLogs,
    slot_digits: usize,
) -> String {
    let mut text = log_time(at, options.timestamps);
    if !options.raw {
        write_task_prefix(&mut text, source, options, slot_digits);
    } else if options.details {
        let [node_id, service_id, task_id] = &source.ids;
        let _ = write!(
            text,
            "com.docker.swarm.node.id={node_id},com.docker.swarm.service.id={service_id},\
             com.docker.swarm.task.id={task_id} "
        );
    }
    text + line + "\n"
}

/// Writes `SERVICE.SLOT.TASK@NODE    | `, padded so that slots of any length line up.
fn write_task_prefix(
    text: &mut String,
    source: &LogSource,
    options: &ServiceLogs,
    slot_digits: usize,
) {
    let [_, _, task_id] = &source.ids;
    let slot = source.slot.to_string();
    let _ = write!(text, "{}.{slot}", source.service);
    if !options.no_task_ids {
        let id = if options.no_trunc {
            task_id
        } else {
            short_id(task_id)
        };
        let _ = write!(text, ".{id}");
    }

    let padding = " ".repeat(slot_digits.saturating_sub(slot.len()));
    let _ = write!(text, "@{}{padding}    | ", source.node);
    if options.details {
        // There are no details other than the IDs, so only the separator is left.
        text.push(' ');
    }
}

/// A line of a container's output.
pub(crate) fn container_log_line(
    at: SimTime,
    line: &str,
    timestamps: bool,
    details: bool,
) -> String {
    let mut text = log_time(at, timestamps);
    if details {
        text.push(' ');
    }
    text + line + "\n"
}

/// The timestamp of a line with nine decimals, if requested.
fn log_time(at: SimTime, wanted: bool) -> String {
    if wanted {
        format!("{} ", at.to_rfc3339_nano())
    } else {
        String::new()
    }
}

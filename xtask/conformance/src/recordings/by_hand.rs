//! Containers of tasks that recorded commands stopped, killed or told to exit.

use swarmlab_core::internal::model::TaskState;

use super::{RecordedTask, Recording, Step};

/// The exit code of a process that got SIGKILL.
pub(super) const EXIT_KILLED: i32 = 137;
/// How long the model takes to stop a process that handles SIGTERM.
const STOP_S: f64 = 0.25;
/// How long the model takes to stop a process that ignores SIGTERM.
const TIMEOUT_S: f64 = 10.0;
/// How often the recorded scripts look for the file that ends them.
const POLL_S: f64 = 0.2;

/// The verb of a command such as `docker stop $(docker ps -q --filter ...name=web)`, if it is about
/// the container of this task.
fn verb<'s>(step: &'s Step, task: &RecordedTask) -> Option<&'s str> {
    let Step::Command { t, on, line, .. } = step else {
        return None;
    };
    let before = task.changes.iter().rfind(|change| change.t <= *t)?;
    let is_target = before.node == *on
        && before.state == TaskState::Running
        && line.contains(&format!("service.name={})", task.service));
    if !is_target {
        return None;
    }
    line.split(' ').nth(1)
}

/// Whether a command ended the process of a task. The model has to find its exit by itself.
pub(super) fn is_signalled(recording: &Recording, task: &RecordedTask) -> bool {
    recording
        .steps
        .iter()
        .any(|step| matches!(verb(step, task), Some("kill" | "stop" | "restart")))
}

/// When the signal of a command reached the container, judging by the end of its task.
pub(super) fn signalled_at(recording: &Recording, step: &Step) -> Option<f64> {
    recording.tasks.iter().find_map(|task| {
        let end = task.first_change(|it| it.state > TaskState::Running)?;
        match verb(step, task)? {
            "kill" => Some(end.at),
            "stop" | "restart" if end.exit_code == Some(EXIT_KILLED) => Some(end.at - TIMEOUT_S),
            "stop" | "restart" => Some(end.at - STOP_S),
            _ => None,
        }
    })
}

/// When `docker exec` made the process of a task exit, and the code that the next `docker ps -a`
/// shows. The store lacks both if the node was cut off.
pub(super) fn exit(recording: &Recording, task: &RecordedTask) -> Option<(f64, i32)> {
    let mut steps = recording.steps.iter();
    let exec = steps.find(|step| verb(step, task) == Some("exec"))?;
    let list = steps.find_map(|step| match step {
        Step::Command { line, stdout, .. } if line == "docker ps -a" => Some(stdout),
        _ => None,
    })?;

    let row = list
        .lines()
        .find(|row| row.contains(&format!(" {}.", task.service)))?;
    let (_, from_code) = row.split_once("Exited (")?;
    let (code, _) = from_code.split_once(')')?;
    Some((exec.t() + POLL_S, code.parse().ok()?))
}

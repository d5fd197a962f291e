//! Derives the choices of a recorded swarm, which it left to chance or to its machines, for a run
//! that follows them.
//!
//! A duration that managers wait for is measured up to the time when its end was written to the
//! store, so that reports are batched as in the recording. The timing of containers is given as
//! durations and not as points in time: what they wait for has to come from the model.

use std::collections::BTreeMap;

use swarmlab_core::context::{Choices, StartFailure, TaskChoice};
use swarmlab_core::engine::Health;
use swarmlab_core::model::TaskState;
use swarmlab_core::time::SimTime;
use swarmlab_core::units::Duration;

use super::assignments::Assignments;
use super::programs::Programs;
use super::recording::{NewLeader, NodeChange, RecordedTask, Recording, TaskChange};
use super::{by_hand, losses, stories};

/// Reports are collected for this long before they are written (`FOLLOWED_REPORT_NS`).
const GATHERING_S: f64 = 0.02;
/// An agent that is interrupted during an operation pauses this long before it continues.
const PAUSE_S: f64 = 1.0;
/// The scheduler collects changes for this long.
const SCHEDULING_S: f64 = 0.05;
/// No more than this counts as the time of the writes for one task.
const WRITES_MAX_S: f64 = 0.1;
/// The changes that a new leader makes first are all noted within this time.
const SEEN_LEADING_S: f64 = 3.0;
/// How long a container with a health check takes to start (`Timing`).
const CHECKED_START_S: f64 = 0.4;
/// The assumed start time of a container that exited before it was healthy.
const UNHEALTHY_START_S: f64 = 0.1;
/// The assumed running time of a container whose start was never written, because its exit followed
/// at once.
const UNSEEN_RUN_S: f64 = 0.005;

const CONFIRMED: &str = "scheduler confirmed task can run on preassigned node";
const ENFORCED: &str = "task rejected by constraint enforcer";

/// What is needed to derive the choices for a task.
struct Context {
    programs: Programs,
    assignments: Assignments,
}

/// The choices of a recording.
pub fn of(recording: &Recording) -> Choices {
    let context = Context {
        programs: Programs::of(recording),
        assignments: Assignments::of(recording),
    };
    let mut choices = Choices::default();
    for task in &recording.tasks {
        let place = (task.service.clone(), task.place());
        let mut choice = context.choice(task);
        let running = task
            .changes
            .iter()
            .find(|it| it.state == TaskState::Running);
        if by_hand::is_signalled(recording, task) {
            choice.end = None;
        } else if let Some(((at, code), running)) = by_hand::exit(recording, task).zip(running) {
            choice.end = nanoseconds(at - running.t).map(|ns| (ns, code));
        }
        choice.create_ns = choice
            .create_ns
            .map(|ns| ns + writes_ns(recording, task).unwrap_or(0));
        if let Some(change) = rejection(task) {
            choices.push_rejection(place.clone(), choice.created_at, moment(change.t));
        }
        if let Some(change) = task.changes.iter().find(|it| it.message == CONFIRMED) {
            choices.push_confirmation(place.clone(), choice.created_at, moment(change.t));
        }
        if is_seen_new(recording, task) {
            choices.push_seen_new(place.clone(), choice.created_at);
        }
        choices.push(place, choice);
    }
    // The previous state of each node. All are ready at the beginning.
    let mut states: BTreeMap<(&str, Option<&str>), &str> = BTreeMap::new();
    for change in &recording.node_changes {
        let node = (change.node.as_str(), change.nid.as_deref());
        let before = states.insert(node, &change.state).unwrap_or("ready");
        let is_back = || {
            losses::away(recording, &change.node)
                .iter()
                .any(|(_, back)| moment(*back) == moment(change.t))
        };
        match change.state.as_str() {
            "down" if before != "down" => {
                choices.push_down(change.node.clone(), moment(change.t));
            }
            "ready"
                if before != "ready" || is_back() || is_first_of_a_leader(recording, change) =>
            {
                choices.push_session(change.node.clone(), moment(change.t));
            }
            _ => {}
        }
    }
    for leader in &recording.leaders {
        choices.push_election(moment(led_from(recording, leader)), leader.node.clone());
    }
    choices
}

/// The write with which the constraint enforcer rejected a task.
fn rejection(task: &RecordedTask) -> Option<&TaskChange> {
    task.changes.iter().find(|it| it.message == ENFORCED)
}

/// Whether the constraint enforcer rejected a task, or another on its node, while it was NEW.
fn is_seen_new(recording: &Recording, task: &RecordedTask) -> bool {
    let left = task.changes.iter().find(|it| it.state > TaskState::New);
    task.changes.first().zip(left).is_some_and(|(new, left)| {
        let mut rejections = recording.tasks.iter().filter_map(rejection);
        rejections.any(|it| it.node == new.node && new.v < it.v && it.v <= left.v)
    })
}

/// How long the managers spent on writes from the end of a task until its successor was assigned.
/// Writes take no time in the model, which adds up if each task follows the last without a delay.
fn writes_ns(recording: &Recording, task: &RecordedTask) -> Option<u64> {
    let created = task
        .changes
        .first()
        .filter(|it| it.desired > TaskState::Ready)?;
    let assigned = task
        .changes
        .iter()
        .find(|it| it.state == TaskState::Assigned)?;
    let mut ends = recording.tasks.iter().filter_map(|other| {
        other
            .changes
            .iter()
            .find(|it| it.state == TaskState::Failed)
    });
    let cause = ends.find(|end| (created.t - WRITES_MAX_S..=created.t).contains(&end.t))?;
    nanoseconds((assigned.t - cause.t - SCHEDULING_S).min(WRITES_MAX_S))
}

/// Whether a change is the first of its node under a new leader. That leader had set the node to
/// UNKNOWN, even if the recorder could not watch it then.
fn is_first_of_a_leader(recording: &Recording, change: &NodeChange) -> bool {
    let mut leaders = recording.leaders.iter().map(|it| led_from(recording, it));
    leaders.rfind(|t| *t <= change.t).is_some_and(|led_from| {
        let mut changes = recording.node_changes.iter();
        !changes.any(|it| it.node == change.node && (led_from..change.t).contains(&it.t))
    })
}

/// When a leader took over. The recording only notes when it was seen to lead, but the first thing
/// that a new leader does is to set all nodes to UNKNOWN.
fn led_from(recording: &Recording, leader: &NewLeader) -> f64 {
    let leaders = recording.leaders.iter().map(|it| it.t);
    let before = leaders.filter(|t| *t < leader.t).fold(0.0, f64::max);
    let marks = || {
        recording
            .node_changes
            .iter()
            .filter(|it| it.state == "unknown")
    };
    // The recorder can hang on a lost manager for much longer than its queries should take.
    let own = marks().rfind(|it| it.node == leader.node && (before..=leader.t).contains(&it.t));
    let seen_at = own.map_or(leader.t, |it| it.t);
    let first = marks().find(|it| (seen_at - SEEN_LEADING_S..=seen_at).contains(&it.t));
    first.map_or(leader.t, |it| it.t)
}

/// Converts a time of a recording.
pub fn moment(seconds: f64) -> SimTime {
    SimTime(nanoseconds(seconds).unwrap_or(0))
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "what is negative was cut off before, and recordings are short"
)]
fn nanoseconds(seconds: f64) -> Option<u64> {
    seconds
        .is_finite()
        .then(|| (seconds.max(0.0) * 1e9).round() as u64)
}

impl Context {
    fn choice(&self, task: &RecordedTask) -> TaskChoice {
        let programs = &self.programs;
        let first = |is: &dyn Fn(&TaskChange) -> bool| {
            let mut changes = task.changes.iter();
            changes.find(|change| is(change)).cloned()
        };
        let observed = |state: TaskState| first(&|change| change.state == state);
        let heard_of = |change: Option<TaskChange>| {
            change.map(|change| self.assignments.heard_at(node_of(task), change.t))
        };
        let begun_at = heard_of(first(&|change| change.state >= TaskState::Assigned));
        let wanted_at = heard_of(first(&|change| change.desired >= TaskState::Running));
        let running_at = observed(TaskState::Running).map(|change| {
            // If a wait was interrupted at once, only the time of the interruption is known.
            if change.exit_code == Some(-1) {
                change.at - GATHERING_S
            } else {
                change.t - GATHERING_S
            }
        });
        let starting_at = observed(TaskState::Starting).map(|change| change.at);
        let half_way = begun_at
            .zip(running_at)
            .map(|(from, to)| f64::midpoint(from, to));
        let ready_at = observed(TaskState::Ready).map(|change| change.at);
        let ready_at = ready_at.or(starting_at).or(half_way);
        let started_from = starting_at.or_else(|| Some(ready_at?.max(wanted_at?)));
        let between = |from: Option<f64>, to: Option<f64>| nanoseconds(to? - from?);
        let created_at = task.changes.first().map_or(0.0, |change| change.t);
        let is_checked = programs.has_health_check(&task.service, created_at);
        let mut start_ns = between(started_from, running_at).filter(|_| !is_checked);
        let mut end = None;
        if let Some(last) = first(&|change| is_end(change.state))
            && !stories::is_stopped_without_network(&last)
            && programs.may_end(&task.service, &task.image, created_at)
        {
            let process_at = running_at.filter(|_| !is_checked).or_else(|| {
                let started_from = started_from?;
                let start_s = if is_checked {
                    UNHEALTHY_START_S
                } else {
                    (last.t - GATHERING_S - UNSEEN_RUN_S - started_from).max(0.0)
                };
                start_ns = nanoseconds(start_s);
                Some(started_from + start_s)
            });
            let code = last.exit_code.unwrap_or(0);
            end = between(process_at, Some(last.t - GATHERING_S)).map(|ns| (ns, code));
        }
        let node = node_of(task);
        let ended = task
            .changes
            .iter()
            .find(|change| change.state > TaskState::Running);
        let failure = ended
            .filter(|change| running_at.is_none() && is_of_the_engine(change))
            .and_then(|change| {
                let is_start = change.state == TaskState::Failed;
                let from = if is_start {
                    started_from.or(begun_at)
                } else {
                    begun_at
                };
                Some(StartFailure {
                    is_start,
                    after_ns: between(from, Some(change.t - GATHERING_S))?,
                    err: is_of_the_image(&change.err).then(|| change.err.clone()),
                    code: change.exit_code.unwrap_or(0),
                })
            });
        let health = is_checked.then(|| match (starting_at, observed(TaskState::Running)) {
            (Some(from), Some(running)) => {
                let age = nanoseconds(running.at - from - CHECKED_START_S);
                Health::PassesAfter(Duration(age.unwrap_or(0)))
            }
            _ => Health::Never,
        });
        TaskChoice {
            failure,
            health,
            image: task.image.clone(),
            node: (!node.is_empty()).then(|| node.to_owned()),
            created_at: moment(created_at),
            create_ns: between(begun_at, ready_at),
            start_ns,
            end,
            stop: self.stop(task),
        }
    }

    /// How long the process took to stop, and its exit code.
    fn stop(&self, task: &RecordedTask) -> Option<(u64, i32)> {
        let mut changes = task.changes.iter();
        let shutdown = changes.find(|change| {
            change.state == TaskState::Shutdown || stories::is_stopped_without_network(change)
        })?;
        let told = task
            .changes
            .iter()
            .position(|c| c.desired >= TaskState::Shutdown)?;
        let before = task.changes[..told].last()?;
        // A task that waits to be started, or is just starting, has no operation to interrupt.
        let waits = before.state == TaskState::Ready && before.desired == TaskState::Ready;
        let pause_s = if waits || before.state == TaskState::Starting {
            0.0
        } else {
            PAUSE_S
        };
        let told_at = self
            .assignments
            .heard_at(node_of(task), task.changes[told].t);
        let code = shutdown.exit_code.unwrap_or(0);
        Some((
            nanoseconds(shutdown.t - GATHERING_S - told_at - pause_s)?,
            code,
        ))
    }
}

/// Whether a task ended because its engine could not create or start the container.
fn is_of_the_engine(change: &TaskChange) -> bool {
    change.state == TaskState::Rejected && !change.message.contains("constraint enforcer")
        || change.state == TaskState::Failed && change.err.starts_with("starting container failed")
}

/// Whether an error is about the files of an image. The model has to find all others by itself.
fn is_of_the_image(err: &str) -> bool {
    err.contains("unable to start container process: exec:") || err.contains("unable to find user")
}

/// The hostname of the task's node. Empty if it never had one.
fn node_of(task: &RecordedTask) -> &str {
    let mut nodes = task.changes.iter().rev().map(|change| change.node.as_str());
    nodes.find(|node| !node.is_empty()).unwrap_or_default()
}

/// Whether a process that exits by itself has exited when its task is in this state.
fn is_end(state: TaskState) -> bool {
    matches!(
        state,
        TaskState::Failed | TaskState::Complete | TaskState::Shutdown
    )
}

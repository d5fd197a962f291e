//! Derives the choices of a recorded swarm, which it left to chance or to its machines, for a run
//! that follows them.
//!
//! A duration that managers wait for is measured up to the time when its end was written to the
//! store, so that reports are batched as in the recording. The timing of containers is given as
//! durations and not as points in time: what they wait for has to come from the model.

use std::collections::BTreeMap;

use swarmlab_core::internal::context::{Choices, StartFailure, TaskChoice};
use swarmlab_core::internal::engine::Health;
use swarmlab_core::internal::model::TaskState;
use swarmlab_core::internal::time::SimTime;
use swarmlab_core::internal::units::Duration;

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
struct TaskChoiceReader<'r> {
    recording: &'r Recording,
    programs: Programs,
    assignments: Assignments,
}

/// When the agent of a task passed the stages of its start, in seconds. Where the store lacks a
/// state, its time is estimated from the others.
struct AgentStartTimes {
    /// When the agent received the task.
    assigned: Option<f64>,
    /// When the container was created.
    ready: Option<f64>,
    /// When the agent began to start the container.
    starting: Option<f64>,
    running: Option<f64>,
}

/// The life of a process that has exited by itself.
struct RecordedExit {
    /// How long the start is taken to have lasted, if the recording does not show it.
    assumed_start_ns: Option<u64>,
    run_ns: u64,
    code: i32,
}

/// The choices of a recording.
pub fn of(recording: &Recording) -> Choices {
    let reader = TaskChoiceReader {
        recording,
        programs: Programs::new(recording),
        assignments: Assignments::new(recording),
    };

    let mut choices = Choices::default();
    for task in &recording.tasks {
        let place = (task.service.clone(), task.place());
        let choice = reader.choice(task);
        if let Some(change) = rejection(task) {
            choices.push_rejection(place.clone(), choice.created_at, moment(change.t));
        }
        if let Some(change) = task.first_change(|it| it.message == CONFIRMED) {
            choices.push_confirmation(place.clone(), choice.created_at, moment(change.t));
        }
        if is_seen_new(recording, task) {
            choices.push_seen_new(place.clone(), choice.created_at);
        }
        choices.push(place, choice);
    }

    push_node_choices(recording, &mut choices);
    for leader in &recording.leaders {
        choices.push_election(moment(led_from(recording, leader)), leader.node.clone());
    }
    choices
}

/// Adds when nodes were marked down, and when they opened a new session.
fn push_node_choices(recording: &Recording, choices: &mut Choices) {
    // The previous state of each node. All are ready at the beginning.
    let mut states: BTreeMap<(&str, Option<&str>), &str> = BTreeMap::new();
    for change in &recording.node_changes {
        let node = (change.node.as_str(), change.nid.as_deref());
        let before = states.insert(node, &change.state).unwrap_or("ready");
        match change.state.as_str() {
            "down" if before != "down" => {
                choices.push_down(change.node.clone(), moment(change.t));
            }
            "ready"
                if before != "ready"
                    || ends_outage(recording, change)
                    || is_first_of_a_leader(recording, change) =>
            {
                choices.push_session(change.node.clone(), moment(change.t));
            }
            _ => {}
        }
    }
}

/// Whether a change is the return of its node after a fault.
fn ends_outage(recording: &Recording, change: &NodeChange) -> bool {
    losses::outages(recording, &change.node)
        .iter()
        .any(|outage| moment(outage.end) == moment(change.t))
}

/// The write with which the constraint enforcer rejected a task.
fn rejection(task: &RecordedTask) -> Option<&TaskChange> {
    task.first_change(|it| it.message == ENFORCED)
}

/// Whether the constraint enforcer rejected a task, or another on its node, while it was NEW.
fn is_seen_new(recording: &Recording, task: &RecordedTask) -> bool {
    let Some(created) = task.changes.first() else {
        return false;
    };
    let Some(left_new) = task.first_change(|it| it.state > TaskState::New) else {
        return false;
    };
    // `v` numbers the transactions.
    recording
        .tasks
        .iter()
        .filter_map(rejection)
        .any(|it| it.node == created.node && created.v < it.v && it.v <= left_new.v)
}

/// How long the managers spent on writes from the end of a task until its successor was assigned.
/// Writes take no time in the model, which adds up if each task follows the last without a delay.
fn writes_ns(recording: &Recording, task: &RecordedTask) -> Option<u64> {
    let created = task
        .changes
        .first()
        .filter(|it| it.desired > TaskState::Ready)?;
    let assigned = task.first_in_state(TaskState::Assigned)?;
    let just_before = created.t - WRITES_MAX_S..=created.t;
    let cause = recording
        .tasks
        .iter()
        .filter_map(|other| other.first_in_state(TaskState::Failed))
        .find(|failure| just_before.contains(&failure.t))?;
    nanoseconds((assigned.t - cause.t - SCHEDULING_S).min(WRITES_MAX_S))
}

/// Whether a change is the first of its node under a new leader. That leader had set the node to
/// UNKNOWN, even if the recorder could not watch it then.
fn is_first_of_a_leader(recording: &Recording, change: &NodeChange) -> bool {
    let mut takeovers = recording.leaders.iter().map(|it| led_from(recording, it));
    let Some(took_over_at) = takeovers.rfind(|t| *t <= change.t) else {
        return false;
    };
    let since_takeover = took_over_at..change.t;
    !recording
        .node_changes
        .iter()
        .any(|other| other.node == change.node && since_takeover.contains(&other.t))
}

/// When a leader took over. The recording only notes when it was seen to lead, but the first thing
/// that a new leader does is to set all nodes to UNKNOWN.
fn led_from(recording: &Recording, leader: &NewLeader) -> f64 {
    let previous_seen_at = recording
        .leaders
        .iter()
        .map(|other| other.t)
        .filter(|t| *t < leader.t)
        .fold(0.0, f64::max);
    let unknown_marks = || {
        recording
            .node_changes
            .iter()
            .filter(|it| it.state == "unknown")
    };

    // The recorder can hang on a lost manager for much longer than its queries should take.
    let mark_of_leader = unknown_marks()
        .rfind(|it| it.node == leader.node && (previous_seen_at..=leader.t).contains(&it.t));
    let seen_at = mark_of_leader.map_or(leader.t, |it| it.t);
    let first = unknown_marks().find(|it| (seen_at - SEEN_LEADING_S..=seen_at).contains(&it.t));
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

fn ns_between(from: Option<f64>, to: Option<f64>) -> Option<u64> {
    nanoseconds(to? - from?)
}

impl TaskChoiceReader<'_> {
    fn choice(&self, task: &RecordedTask) -> TaskChoice {
        let times = self.start_times(task);
        let node = node_of(task);
        let writes_ns = writes_ns(self.recording, task).unwrap_or(0);
        let is_checked = self.has_health_check(task);
        let started_at = self.seen_start_at(task, &times);

        let exit = self.recorded_exit(task, &times);
        let assumed_start_ns = exit.as_ref().and_then(|exit| exit.assumed_start_ns);

        TaskChoice {
            failure: start_failure(task, &times),
            health: is_checked.then(|| health(task)),
            image: task.image.clone(),
            node: (!node.is_empty()).then(|| node.to_owned()),
            created_at: moment(created_at(task)),
            create_ns: ns_between(times.assigned, times.ready).map(|ns| ns + writes_ns),
            start_ns: ns_between(times.starting, started_at).or(assumed_start_ns),
            end: self.end(task, exit.as_ref()),
            stop: self.stop(task),
        }
    }

    fn has_health_check(&self, task: &RecordedTask) -> bool {
        self.programs
            .has_health_check(&task.service, created_at(task))
    }

    /// Estimates when the agent took a task through each state of its start. Of a change, `at` is
    /// when the agent observed the state, and `t` when a manager wrote it to the store.
    fn start_times(&self, task: &RecordedTask) -> AgentStartTimes {
        let heard_at = |change: &TaskChange| self.assignments.heard_at(node_of(task), change.t);
        let assigned_at = task
            .first_change(|change| change.state >= TaskState::Assigned)
            .map(heard_at);
        let wanted_at = task
            .first_change(|change| change.desired >= TaskState::Running)
            .map(heard_at);

        let running_at = task.first_in_state(TaskState::Running).map(|change| {
            // If a wait was interrupted at once, only the time of the interruption is known.
            if change.exit_code == Some(-1) {
                change.at - GATHERING_S
            } else {
                change.t - GATHERING_S
            }
        });

        let observed_at = |state| task.first_in_state(state).map(|change| change.at);
        let ready_at = observed_at(TaskState::Ready)
            .or_else(|| observed_at(TaskState::Starting))
            .or_else(|| Some(f64::midpoint(assigned_at?, running_at?)));
        // An agent starts a container once it is created and the task is to run.
        let starting_at =
            observed_at(TaskState::Starting).or_else(|| Some(ready_at?.max(wanted_at?)));

        AgentStartTimes {
            assigned: assigned_at,
            ready: ready_at,
            starting: starting_at,
            running: running_at,
        }
    }

    /// The exit of a process that may have ended by itself. `None` also if it never started.
    fn recorded_exit(&self, task: &RecordedTask, times: &AgentStartTimes) -> Option<RecordedExit> {
        let ended = task.first_change(|change| is_end(change.state))?;
        let may_end = self
            .programs
            .may_end(&task.service, &task.image, created_at(task));
        if !may_end || stories::is_stopped_without_network(ended) {
            return None;
        }

        let exited_at = ended.t - GATHERING_S;
        let (started_at, assumed_start_ns) = if let Some(at) = self.seen_start_at(task, times) {
            (at, None)
        } else {
            let starting_at = times.starting?;
            let start_s = self.assumed_start_s(task, starting_at, exited_at);
            (starting_at + start_s, nanoseconds(start_s))
        };

        Some(RecordedExit {
            assumed_start_ns,
            run_ns: nanoseconds(exited_at - started_at)?,
            code: ended.exit_code.unwrap_or(0),
        })
    }

    /// When the process started, if the recording shows that.
    fn seen_start_at(&self, task: &RecordedTask, times: &AgentStartTimes) -> Option<f64> {
        // With a health check, RUNNING shows when the container was healthy, not when it started.
        if self.has_health_check(task) {
            None
        } else {
            times.running
        }
    }

    /// How long the start of a process is taken to have lasted, if only its exit was seen.
    fn assumed_start_s(&self, task: &RecordedTask, starting_at: f64, exited_at: f64) -> f64 {
        if self.has_health_check(task) {
            UNHEALTHY_START_S
        } else {
            (exited_at - UNSEEN_RUN_S - starting_at).max(0.0)
        }
    }

    /// How long the process runs, and its exit code. A recorded command that has ended the process
    /// outranks `exit`.
    fn end(&self, task: &RecordedTask, exit: Option<&RecordedExit>) -> Option<(u64, i32)> {
        if by_hand::is_signalled(self.recording, task) {
            // The model runs that command too, and has to find the exit by itself.
            return None;
        }
        if let Some((exited_at, code)) = by_hand::exit(self.recording, task)
            && let Some(running) = task.first_in_state(TaskState::Running)
        {
            return nanoseconds(exited_at - running.t).map(|ns| (ns, code));
        }
        exit.map(|exit| (exit.run_ns, exit.code))
    }

    /// How long the process took to stop, and its exit code.
    fn stop(&self, task: &RecordedTask) -> Option<(u64, i32)> {
        let shutdown = task.first_change(|change| {
            change.state == TaskState::Shutdown || stories::is_stopped_without_network(change)
        })?;
        let request_index = task
            .changes
            .iter()
            .position(|change| change.desired >= TaskState::Shutdown)?;
        let before = task.changes[..request_index].last()?;

        // A task that waits to be started, or is just starting, has no operation to interrupt.
        let waits = before.state == TaskState::Ready && before.desired == TaskState::Ready;
        let pause_s = if waits || before.state == TaskState::Starting {
            0.0
        } else {
            PAUSE_S
        };

        let heard_at = self
            .assignments
            .heard_at(node_of(task), task.changes[request_index].t);
        let stop_ns = nanoseconds(shutdown.t - GATHERING_S - heard_at - pause_s)?;
        Some((stop_ns, shutdown.exit_code.unwrap_or(0)))
    }
}

/// How the engine failed to create or start the container, if the task never ran for that reason.
fn start_failure(task: &RecordedTask, times: &AgentStartTimes) -> Option<StartFailure> {
    let ended = task.first_change(|change| change.state > TaskState::Running)?;
    if times.running.is_some() || !is_engine_failure(ended) {
        return None;
    }

    let is_start = ended.state == TaskState::Failed;
    let began_at = if is_start {
        times.starting.or(times.assigned)?
    } else {
        times.assigned?
    };
    Some(StartFailure {
        is_start,
        after_ns: nanoseconds(ended.t - GATHERING_S - began_at)?,
        err: is_image_error(&ended.err).then(|| ended.err.clone()),
        code: ended.exit_code.unwrap_or(0),
    })
}

/// Whether and when the health check of a task passed.
fn health(task: &RecordedTask) -> Health {
    if let Some(starting) = task.first_in_state(TaskState::Starting)
        && let Some(running) = task.first_in_state(TaskState::Running)
    {
        let age_ns = nanoseconds(running.at - starting.at - CHECKED_START_S);
        Health::PassesAfter(Duration(age_ns.unwrap_or(0)))
    } else {
        Health::Never
    }
}

fn created_at(task: &RecordedTask) -> f64 {
    task.changes.first().map_or(0.0, |change| change.t)
}

/// Whether a task ended because its engine could not create or start the container.
fn is_engine_failure(change: &TaskChange) -> bool {
    match change.state {
        TaskState::Rejected => !change.message.contains("constraint enforcer"),
        TaskState::Failed => change.err.starts_with("starting container failed"),
        _ => false,
    }
}

/// Whether an error is about the files of an image. The model has to find all others by itself.
fn is_image_error(err: &str) -> bool {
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

//! Decisions that a run takes from a recording of a real swarm.
//!
//! A real swarm decides some things at random (SwarmKit iterates over Go maps), and its durations
//! depend on the hardware. To reproduce a recorded run exactly, the simulation has to make the same
//! choices. [`Choices`] stores them by task: the k-th simulated task in a slot corresponds to the
//! k-th recorded one.
//!
//! The nodes of tasks become entries of the run's list (`chance`). Recorded times are moments, not
//! delays, so the components turn them into the option that they offer to the list.
//!
//! A choice is used only where the model allows it. For example, the recorded node is preferred
//! among equally good nodes, but a node that the scheduler would not choose is never chosen. Then
//! the run diverges from the recording, and the comparison shows it.

use std::sync::Arc;

use crate::base::collections::{FlatMap, FlatSet};
use crate::base::ids::TaskId;
use crate::base::time::SimTime;
use crate::state::chance::{Choice, ChoiceKind, ChoiceValue};
use crate::state::engine::Health;
use crate::state::model::{SlotKey, Task, TaskName, TaskState};
use crate::state::store::{Change, Delta, Store};

/// The decisions of a recorded swarm.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choices {
    tasks: FlatMap<RecordedSlot, Vec<Arc<TaskChoice>>>,
    /// When nodes were marked DOWN, by hostname, in order of time.
    downs: FlatMap<String, Vec<SimTime>>,
    /// When nodes became READY by starting a session, by hostname, in order of time.
    sessions: FlatMap<String, Vec<SimTime>>,
    /// When leaders were elected, with their hostnames, in order of time.
    elections: Vec<(SimTime, String)>,
    /// When the constraint enforcer rejected tasks, by their places and times of creation.
    rejections: FlatMap<(RecordedSlot, SimTime), SimTime>,
    /// When the scheduler confirmed tasks that were created for a node, keyed like `rejections`.
    confirmations: FlatMap<(RecordedSlot, SimTime), SimTime>,
    /// The tasks that were still NEW when the constraint enforcer rejected one on their node,
    /// keyed like `rejections`.
    seen_new: FlatSet<(RecordedSlot, SimTime)>,
}

/// A place in a service: the service name, and a slot number or hostname.
pub(crate) type RecordedSlot = (String, String);

/// The recorded decisions about one task.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TaskChoice {
    /// The task's image.
    pub image: String,
    /// The hostname of its node, if it was assigned to one.
    pub node: Option<String>,
    /// When it was created. This gives the order in which an update processed the slots.
    pub created_at: SimTime,
    /// How long it took to create the container.
    pub create_ns: Option<u64>,
    /// How long it took to start the process.
    pub start_ns: Option<u64>,
    /// The engine's error, if it failed to create or start the container.
    pub failure: Option<StartFailure>,
    /// The result of its health check, if it had one.
    pub health: Option<Health>,
    /// If the process exited by itself: after how long, and its exit code.
    pub end: Option<(u64, i32)>,
    /// If it was told to stop: after how long it exited, and its exit code.
    pub stop: Option<(u64, i32)>,
}

/// A failure to create or start a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StartFailure {
    /// Whether starting failed; otherwise creating did.
    pub is_start: bool,
    /// How long it took until the failure.
    pub after_ns: u64,
    /// The engine's error, unless the model produces it itself.
    pub err: Option<String>,
    /// The exit code.
    pub code: i32,
}

impl Choices {
    /// The nodes of its tasks, as entries of a list.
    pub(crate) fn listed(&self) -> impl Iterator<Item = Choice> {
        self.tasks.iter().flat_map(|((service, place), tasks)| {
            let name = TaskName {
                service,
                slot_or_node: place,
            };
            tasks.iter().zip(1..).filter_map(move |(task, nth)| {
                let node = ChoiceValue::Word(task.node.clone()?);
                let choice = Choice::new(ChoiceKind::Node, node);
                Some(choice.of(name.to_string()).nth(nth))
            })
        })
    }

    /// Adds the next task of a place.
    pub fn push(&mut self, place: RecordedSlot, choice: TaskChoice) {
        self.tasks.entry(place).or_default().push(Arc::new(choice));
    }

    /// Adds the next time at which a node was marked DOWN.
    pub fn push_down(&mut self, hostname: String, at: SimTime) {
        self.downs.entry(hostname).or_default().push(at);
    }

    /// Adds the next time at which a node became READY.
    pub fn push_session(&mut self, hostname: String, at: SimTime) {
        self.sessions.entry(hostname).or_default().push(at);
    }

    /// Adds the next leader election.
    pub fn push_election(&mut self, at: SimTime, hostname: String) {
        self.elections.push((at, hostname));
    }

    /// Adds when the constraint enforcer rejected the task of a place that was created at a time.
    pub fn push_rejection(&mut self, place: RecordedSlot, created_at: SimTime, at: SimTime) {
        self.rejections.insert((place, created_at), at);
    }

    /// Adds when the scheduler confirmed the node of the task of a place that was created at a
    /// time.
    pub fn push_confirmation(&mut self, place: RecordedSlot, created_at: SimTime, at: SimTime) {
        self.confirmations.insert((place, created_at), at);
    }

    /// Notes that the constraint enforcer saw the task of a place before the allocator did.
    pub fn push_seen_new(&mut self, place: RecordedSlot, created_at: SimTime) {
        self.seen_new.insert((place, created_at));
    }
}

/// Maps the tasks of a run to those of a recording.
#[derive(Clone, Debug)]
pub struct Replay {
    choices: Arc<Choices>,
    /// The number of tasks that each place has had so far.
    counts: FlatMap<RecordedSlot, usize>,
    by_task: FlatMap<TaskId, Arc<TaskChoice>>,
}

impl Replay {
    /// The state at the start of a run.
    pub(super) fn new(choices: Arc<Choices>) -> Self {
        Self {
            choices,
            counts: FlatMap::new(),
            by_task: FlatMap::new(),
        }
    }

    /// Maps newly created tasks.
    pub(crate) fn on_changes(&mut self, store: &Store, changes: &[Change]) {
        for change in changes {
            let Change::Task(Delta::Created(task)) = change else {
                continue;
            };
            let Some(place) = place_of(store, task) else {
                continue;
            };

            let count = self.counts.entry(place.clone()).or_default();
            let choices = self.choices.tasks.get(&place);
            if let Some(choice) = choices.and_then(|choices| choices.get(*count)) {
                self.by_task.insert(task.id, Arc::clone(choice));
            }
            *count += 1;
        }
    }

    /// The recorded decisions about a task.
    pub fn of(&self, task: TaskId) -> Option<&TaskChoice> {
        self.by_task.get(&task).map(Arc::as_ref)
    }

    /// The recorded decisions about the task that will follow this one in its place.
    fn next(&self, store: &Store, task: &Task) -> Option<&TaskChoice> {
        let place = place_of(store, task)?;
        let count = self.counts.get(&place).copied().unwrap_or(0);
        let choice = self.choices.tasks.get(&place)?.get(count)?;
        Some(choice)
    }

    /// When the next task in this task's place was created.
    pub(crate) fn next_created_at(&self, store: &Store, task: &Task) -> Option<SimTime> {
        Some(self.next(store, task)?.created_at)
    }

    /// When a node was next marked DOWN.
    pub(crate) fn down_after(&self, hostname: &str, now: SimTime) -> Option<SimTime> {
        let downs = self.choices.downs.get(hostname)?;
        downs.iter().copied().find(|at| *at > now)
    }

    pub(super) fn sessions(&self) -> &FlatMap<String, Vec<SimTime>> {
        &self.choices.sessions
    }

    /// When the constraint enforcer rejected a task.
    pub(crate) fn rejected_at(&self, store: &Store, task: &Task) -> Option<SimTime> {
        let key = self.key_of(store, task)?;
        self.choices.rejections.get(&key).copied()
    }

    /// When the scheduler confirmed the node that a task was created for.
    pub(crate) fn confirmed_at(&self, store: &Store, task: &Task) -> Option<SimTime> {
        let key = self.key_of(store, task)?;
        self.choices.confirmations.get(&key).copied()
    }

    /// Whether the constraint enforcer saw a task before the allocator did.
    pub(crate) fn was_seen_new(&self, store: &Store, task: &Task) -> bool {
        let key = self.key_of(store, task);
        key.is_some_and(|key| self.choices.seen_new.contains(&key))
    }

    fn key_of(&self, store: &Store, task: &Task) -> Option<(RecordedSlot, SimTime)> {
        // A task whose creation has not been handed out yet is the next of its place.
        let choice = self.of(task.id).or_else(|| self.next(store, task))?;
        Some((place_of(store, task)?, choice.created_at))
    }

    /// When a node next became READY.
    pub(crate) fn session_after(&self, hostname: &str, now: SimTime) -> Option<SimTime> {
        let sessions = self.choices.sessions.get(hostname)?;
        sessions.iter().copied().find(|at| *at > now)
    }

    /// The next leader election: when, and who won.
    pub(super) fn election_after(&self, now: SimTime) -> Option<(SimTime, &str)> {
        let (at, hostname) = self.choices.elections.iter().find(|(at, _)| *at > now)?;
        Some((*at, hostname.as_str()))
    }

    /// Whether an update counted a failure before the failed task was replaced, which is a race
    /// upstream: then the replacement had the previous spec.
    pub(crate) fn judges_first(&self, store: &Store, changes: &[Change]) -> bool {
        changes.iter().any(|change| {
            let Change::Task(Delta::Updated { new, .. }) = change else {
                return false;
            };
            let has_failed =
                new.status.state > TaskState::Running && new.desired_state <= TaskState::Running;
            if !has_failed {
                return false;
            }

            let image = &new.spec.container.image;
            let service = new.service_id.and_then(|id| store.service(id));
            let is_current =
                service.is_some_and(|service| service.spec.task.container.image == *image);
            let next = self.next(store, new);
            is_current && next.is_some_and(|next| next.image != *image)
        })
    }
}

/// The place of a task.
fn place_of(store: &Store, task: &Task) -> Option<RecordedSlot> {
    let service = store.service(task.service_id?)?;
    let place = match task.slot_key() {
        SlotKey::Slot(slot) => slot.to_string(),
        SlotKey::Node(node) => store.node(node)?.hostname().to_owned(),
    };
    Some((service.spec.annotations.name.clone(), place))
}

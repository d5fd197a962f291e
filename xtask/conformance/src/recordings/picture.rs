//! The state of a swarm at one time, as far as it does not depend on choices.

use std::collections::{BTreeMap, BTreeSet};

use swarmlab_core::internal::model::TaskState;
use swarmlab_core::internal::swarm::Swarm;

use super::Recording;
use super::programs::ends;

/// The live tasks of each service.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Picture {
    services: BTreeMap<String, ServicePicture>,
}

/// The state in a recording, and in the model at the same step.
#[derive(Clone, Debug)]
pub struct Pictures {
    pub expected: Picture,
    pub seen: Picture,
}

/// The live tasks of a service: those that should run, and those that have not stopped yet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ServicePicture {
    /// The number of tasks by image and condition.
    pub tasks: BTreeMap<String, u32>,
    /// Running tasks by node.
    pub nodes: BTreeMap<String, u32>,
    /// The slots of running tasks.
    pub slots: BTreeSet<u64>,
    /// Whether any task is in transition.
    is_moving: bool,
    /// The state of its update.
    pub update: String,
}

/// The observed state of a task.
#[derive(Clone, Copy)]
struct PicturedTask<'t> {
    image: &'t str,
    node: &'t str,
    slot: u64,
    desired: TaskState,
    state: TaskState,
    err: &'t str,
}

impl PicturedTask<'_> {
    fn is_wanted(self) -> bool {
        self.desired <= TaskState::Complete
    }

    fn is_live(self) -> bool {
        self.is_wanted() || (TaskState::Assigned..=TaskState::Running).contains(&self.state)
    }

    /// The state of the task, without the distinctions that depend on timing.
    fn condition(self) -> &'static str {
        match self.state {
            state if state < TaskState::Assigned => "waits",
            state if state < TaskState::Running => "comes",
            TaskState::Running => "runs",
            _ => "ended",
        }
    }

    /// Whether a live task is in transition.
    fn is_moving(self) -> bool {
        if !self.is_wanted() {
            return true;
        }
        match self.state {
            // A task that waits without a reason has not been seen by the scheduler yet.
            state if state < TaskState::Assigned => self.err.is_empty(),
            // A running process that exits by itself is in transition, too.
            TaskState::Running => ends(self.image),
            state => state < TaskState::Running,
        }
    }
}

impl ServicePicture {
    fn add(&mut self, task: PicturedTask<'_>) {
        if !task.is_live() {
            return;
        }

        let suffix = if task.is_wanted() { "" } else { ", unwanted" };
        let key = format!("{} {}{suffix}", task.image, task.condition());
        *self.tasks.entry(key).or_default() += 1;
        self.is_moving |= task.is_moving();

        if task.state == TaskState::Running && task.is_wanted() {
            *self.nodes.entry(task.node.to_owned()).or_default() += 1;
            self.slots.insert(task.slot);
        }
    }

    /// The numbers of running tasks per node, sorted.
    pub fn counts(&self) -> Vec<u32> {
        let mut counts: Vec<u32> = self.nodes.values().copied().collect();
        counts.sort_unstable();
        counts
    }
}

impl Picture {
    /// The state in a recording at this time.
    pub fn recorded(recording: &Recording, t: f64) -> Self {
        let mut picture = Self::default();
        for change in recording.services.iter().filter(|change| change.t <= t) {
            if change.action == "remove" {
                picture.services.remove(&change.service);
                continue;
            }
            let service = picture.services.entry(change.service.clone()).or_default();
            let status = change.update_status.as_ref();
            service.update = status.map_or(String::new(), |status| status.state.clone());
        }

        for task in &recording.tasks {
            let is_deleted = task.deleted.is_some_and(|deleted| deleted <= t);
            if !is_deleted
                && let Some(last) = task.changes.iter().rfind(|change| change.t <= t)
                && let Some(service) = picture.services.get_mut(&task.service)
            {
                service.add(PicturedTask {
                    image: &task.image,
                    node: &last.node,
                    slot: task.slot,
                    desired: last.desired,
                    state: last.state,
                    err: &last.err,
                });
            }
        }
        picture
    }

    /// The current state of the model.
    pub fn seen(swarm: &Swarm) -> Self {
        let store = &swarm.kernel.store;
        let mut picture = Self::default();
        for service in store.services() {
            let name = service.spec.annotations.name.clone();
            let seen = picture.services.entry(name).or_default();
            let status = service.update_status.as_ref();
            seen.update = status.map_or(String::new(), |status| {
                super::play::state_word(status.state).to_owned()
            });

            for task in store.tasks_of_service(service.id) {
                let node = task.node_id.and_then(|id| store.node(id));
                seen.add(PicturedTask {
                    image: &task.spec.container.image,
                    node: node.map_or("", |node| node.hostname()),
                    slot: task.slot,
                    desired: task.desired_state,
                    state: task.status.state,
                    err: &task.status.err,
                });
            }
        }
        picture
    }

    /// Whether no task and no update is in transition.
    pub fn is_settled(&self) -> bool {
        let is_updating = |service: &ServicePicture| {
            service.update == "updating" || service.update == "rollback_started"
        };
        !self
            .services
            .values()
            .any(|service| service.is_moving || is_updating(service))
    }

    /// Whether tasks and updates are in the same state.
    pub fn is_like(&self, other: &Self) -> bool {
        let alike = |(name, service): (&String, &ServicePicture)| {
            let other = other.services.get(name);
            other
                .is_some_and(|other| other.tasks == service.tasks && other.update == service.update)
        };
        self.services.len() == other.services.len() && self.services.iter().all(alike)
    }

    /// The services by name.
    pub fn services(&self) -> impl Iterator<Item = (&str, &ServicePicture)> {
        self.services
            .iter()
            .map(|(name, service)| (name.as_str(), service))
    }

    /// The service of this name.
    pub fn service(&self, name: &str) -> Option<&ServicePicture> {
        self.services.get(name)
    }
}

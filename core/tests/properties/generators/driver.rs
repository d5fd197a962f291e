//! Applies random steps (a `Plan`) or a random scheduler state (a `Scene`) to a swarm.
//!
//! All changes are written to the store, as by operators, orchestrators and the dispatcher.
//! Disabled components are replaced by minimal versions: without orchestrators, tasks are created
//! and removed directly; without agents, assigned tasks are running and unwanted ones stopped as
//! soon as time passes.

use std::convert::Infallible;
use std::sync::Arc;

use super::plan::{Plan, PlanStep};
use super::scene::{Scene, TaskGroup};
use swarmlab_core::internal::context::Settings;
use swarmlab_core::internal::control;
use swarmlab_core::internal::ids::{NodeId, ServiceId, TaskId};
use swarmlab_core::internal::kernel::World as _;
use swarmlab_core::internal::model::{
    Endpoint, JobIteration, JobStatus, Node, Service, ServiceMode, ServiceSpec, Task, TaskSpec,
    TaskState, Text, UpdateConfig,
};
use swarmlab_core::internal::orchestrator::task::new_task;
use swarmlab_core::internal::store::Transaction;
use swarmlab_core::internal::swarm::Swarm;
use swarmlab_core::internal::time::{HOUR, MILLISECOND};

const MESSAGE_PENDING: Text = Text::constant("pending task scheduling");
const MESSAGE_FAILED: Text = Text::constant("failed");
const ERROR_FAILED: Text = Text::constant("task: non-zero exit (1)");

/// A swarm to which steps can be applied.
#[derive(Clone, Debug)]
pub(crate) struct Driver {
    /// The swarm.
    pub(crate) swarm: Swarm,
    services_created: u32,
}

/// Applies a whole plan to a new swarm and runs it until it is idle.
pub(crate) fn run(plan: &Plan, settings: Settings) -> Swarm {
    let mut driver = Driver::new(&plan.nodes, settings);
    for step in &plan.steps {
        driver.apply(step);
    }
    driver.finish();
    driver.swarm
}

impl Driver {
    /// A new swarm with these nodes.
    pub(crate) fn new(nodes: &[Node], settings: Settings) -> Self {
        let mut driver = Self {
            swarm: Swarm::new(settings),
            services_created: 0,
        };
        driver.write(|tx| {
            for node in nodes {
                tx.create_node(node.clone());
            }
        });
        driver.swarm.settle();
        driver
    }

    /// Applies a step, and lets the components react. The indexes of services, nodes and tasks wrap
    /// around, and a step is skipped if there are none.
    pub(crate) fn apply(&mut self, step: &PlanStep) {
        match step {
            PlanStep::Create(spec) => {
                let service = self.create_service(spec);
                self.reconcile(service);
            }
            &PlanStep::Scale { service, replicas } => self.scale(service, replicas),
            PlanStep::Update {
                service,
                image,
                config,
            } => self.update(*service, image, *config),
            &PlanStep::Rollback { service } => self.roll_back(service),
            &PlanStep::Remove { service } => self.remove(service),
            &PlanStep::SetAvailability { node, availability } => {
                self.update_node(node, |node| node.spec.availability = availability);
            }
            &PlanStep::SetState { node, state } => {
                self.update_node(node, |node| node.status.state = state);
            }
            PlanStep::SetLabel { node, key, value } => self.set_label(*node, key, value.as_deref()),
            PlanStep::Join(node) => {
                self.write(|tx| tx.create_node(node.clone()));
            }
            &PlanStep::Leave { node } => {
                if let Some(id) = self.node(node) {
                    self.write(|tx| tx.delete_node(id));
                }
            }
            &PlanStep::Fail { task } => self.fail(task),
            &PlanStep::Wait { duration_ms } => {
                let until = self.swarm.now() + duration_ms * MILLISECOND;
                self.swarm.run_until(until);
                self.play_agents();
            }
        }

        self.swarm.settle();
    }

    /// Runs until the swarm is idle.
    pub(crate) fn finish(&mut self) {
        loop {
            let limit = self.swarm.now() + HOUR;
            let is_idle = self.swarm.run_until_idle(limit);
            assert!(
                is_idle,
                "a swarm that is left alone for an hour comes to rest"
            );
            if !self.play_agents() {
                return;
            }
        }
    }

    /// Creates the swarm of a scene; see [`Scene::stage`].
    pub(super) fn stage(scene: &Scene, settings: Settings) -> Self {
        let mut driver = Self::new(&scene.nodes, settings);
        let ids: Vec<ServiceId> = scene
            .groups
            .iter()
            .map(|group| driver.create_service(&group.spec))
            .collect();

        for (&service, group) in ids.iter().zip(&scene.groups) {
            driver.add_standing(service, group);
        }
        driver.swarm.settle();
        driver.swarm.restart_leader();

        for (&service, group) in ids.iter().zip(&scene.groups) {
            driver.add_failures(service, group);
            driver.add_waiting(service, group);
        }
        driver
    }

    /// Creates the tasks of a service that already have a node.
    fn add_standing(&mut self, service: ServiceId, group: &TaskGroup) {
        for (slot, standing) in (1..).zip(&group.standing) {
            let Some(node) = self.node(standing.node) else {
                continue;
            };
            self.create_task(service, slot, |task| {
                task.node_id = Some(node);
                task.status.state = standing.state;
                task.desired_state = standing.desired_state;
                match_version(task, group);
            });
        }
    }

    /// Tells the scheduler of the recent task failures of a service.
    fn add_failures(&mut self, service: ServiceId, group: &TaskGroup) {
        let now = self.swarm.now();
        for &(node, count) in &group.failures {
            if let Some(node) = self.node(node)
                && let Some(scheduler) = &mut self.swarm.leader.scheduler
            {
                for _ in 0..count {
                    scheduler.remember_failure(Some(service), 0, node, now);
                }
            }
        }
    }

    /// Creates the pending and preassigned tasks of a service.
    fn add_waiting(&mut self, service: ServiceId, group: &TaskGroup) {
        let first_slot = 1 + group.standing.len() as u64;
        for slot in first_slot..first_slot + group.waiting {
            self.create_task(service, slot, |task| match_version(task, group));
        }

        for &node in &group.preassigned {
            if let Some(node) = self.node(node) {
                self.create_task(service, 0, |task| {
                    match_version(task, group);
                    task.node_id = Some(node);
                });
            }
        }
    }

    /// Writes a transaction. Unlike [`Swarm::write`], this does not let the components react yet.
    fn write<R>(&mut self, write: impl FnOnce(&mut Transaction<'_>) -> R) -> R {
        let now = self.swarm.now();
        let store = &mut self.swarm.kernel.store;
        let Ok(result) = store.update(now, |tx| Ok::<_, Infallible>(write(tx)));
        result
    }

    /// Returns the node with an index, which wraps around.
    fn node(&self, number: usize) -> Option<NodeId> {
        let count = self.swarm.kernel.store.node_count();
        let mut nodes = self.swarm.kernel.store.nodes();
        nodes.nth(number.checked_rem(count)?).map(|node| node.id)
    }

    /// Returns the service with an index, which wraps around.
    fn service(&self, number: usize) -> Option<ServiceId> {
        let services = || self.swarm.kernel.store.services();
        let index = number.checked_rem(services().count())?;
        services().nth(index).map(|service| service.id)
    }

    fn update_node(&mut self, number: usize, edit: impl FnOnce(&mut Node)) {
        if let Some(id) = self.node(number) {
            self.write(|tx| tx.update_node(id, edit));
        }
    }

    fn set_label(&mut self, number: usize, key: &str, value: Option<&str>) {
        self.update_node(number, |node| {
            let labels = &mut node.spec.annotations.labels;
            match value {
                Some(value) => labels.insert(key.to_owned(), value.to_owned()),
                None => labels.remove(key),
            };
        });
    }

    fn create_service(&mut self, spec: &ServiceSpec) -> ServiceId {
        let mut spec = spec.clone();
        spec.annotations.name = format!("service{}", self.services_created);
        self.services_created += 1;

        let endpoint = spec.endpoint.as_ref().map(|wanted| {
            Arc::new(Endpoint {
                spec: Arc::clone(wanted),
                ports: wanted.ports.clone(),
                ..Endpoint::default()
            })
        });

        let service = Service {
            endpoint,
            // Without a job status, the orchestrator would not recognize the tasks of a job.
            job_status: spec.mode.is_job().then_some(JobStatus {
                iteration: JobIteration::default(),
                last_execution: self.swarm.now(),
            }),
            ..Service::new(spec)
        };
        self.write(|tx| tx.create_service(service))
    }

    fn scale(&mut self, number: usize, replicas: u64) {
        let Some(id) = self.service(number) else {
            return;
        };

        self.write(|tx| {
            tx.update_service(id, |service| {
                let mut spec = ServiceSpec::clone(&service.spec);
                spec.mode = ServiceMode::Replicated { replicas };
                service.spec = Arc::new(spec);
            })
        });
        self.reconcile(id);
    }

    fn update(&mut self, number: usize, image: &str, config: UpdateConfig) {
        let service = self.service(number);
        let store = &self.swarm.kernel.store;
        let Some(service) = service.and_then(|id| store.service(id)).cloned() else {
            return;
        };

        let mut spec = ServiceSpec::clone(&service.spec);
        let mut task = TaskSpec::clone(&spec.task);
        image.clone_into(&mut task.container.image);
        spec.task = Arc::new(task);
        spec.update = (!spec.mode.is_job()).then_some(config);

        let version = service.meta.version;
        // Updates that the managers reject are ignored.
        let _ = control::update_service(&mut self.swarm.kernel, service.id, version, spec);
    }

    fn roll_back(&mut self, number: usize) {
        let service = self.service(number);
        let store = &self.swarm.kernel.store;
        if let Some(service) = service.and_then(|id| store.service(id)).cloned() {
            let version = service.meta.version;
            let _ = control::rollback_service(&mut self.swarm.kernel, service.id, version);
        }
    }

    fn remove(&mut self, number: usize) {
        let Some(id) = self.service(number) else {
            return;
        };

        self.write(|tx| tx.delete_service(id));
        if !self.swarm.kernel.settings.components.orchestrators {
            let store = &self.swarm.kernel.store;
            let tasks: Vec<TaskId> = store.tasks_of_service(id).map(|task| task.id).collect();
            self.mark_for_removal(&tasks);
        }
    }

    /// Creates a task that is waiting for a node; `edit` can change it first.
    fn create_task(&mut self, service: ServiceId, slot: u64, edit: impl FnOnce(&mut Task)) {
        let store = &self.swarm.kernel.store;
        let now = self.swarm.now();
        let Some(service) = store.service(service) else {
            return;
        };

        let mut task = new_task(store.cluster(), service, slot, None, now);
        task.endpoint.clone_from(&service.endpoint);
        task.status.state = TaskState::Pending;
        task.status.message = MESSAGE_PENDING;
        edit(&mut task);
        self.write(|tx| tx.create_task(task));
    }

    /// If the orchestrators are disabled, creates or removes tasks to match the replica count.
    fn reconcile(&mut self, id: ServiceId) {
        let store = &self.swarm.kernel.store;
        let Some(service) = store.service(id) else {
            return;
        };
        let ServiceMode::Replicated { replicas } = service.spec.mode else {
            return;
        };
        if self.swarm.kernel.settings.components.orchestrators {
            return;
        }

        let is_live = |task: &&Arc<Task>| {
            task.desired_state <= TaskState::Running && task.status.state <= TaskState::Running
        };
        let live: Vec<(TaskId, u64)> = store
            .tasks_of_service(id)
            .filter(is_live)
            .map(|task| (task.id, task.slot))
            .collect();

        let wanted = usize::try_from(replicas).unwrap_or(usize::MAX);
        let surplus: Vec<TaskId> = live.iter().skip(wanted).map(|&(task, _)| task).collect();
        self.mark_for_removal(&surplus);

        let is_free = |slot: &u64| live.iter().all(|(_, used)| used != slot);
        let missing = wanted.saturating_sub(live.len());
        for slot in (1..).filter(is_free).take(missing) {
            self.create_task(id, slot, |_| {});
        }
    }

    fn mark_for_removal(&mut self, tasks: &[TaskId]) {
        self.write(|tx| {
            for &task in tasks {
                tx.update_task(task, |task| task.desired_state = TaskState::Remove);
            }
        });
    }

    fn fail(&mut self, number: usize) {
        let store = &self.swarm.kernel.store;
        let is_running = |task: &&Arc<Task>| task.status.state == TaskState::Running;
        let running: Vec<TaskId> = store
            .tasks()
            .filter(is_running)
            .map(|task| task.id)
            .collect();
        let Some(index) = number.checked_rem(running.len()) else {
            return;
        };

        let now = self.swarm.now();
        self.write(|tx| {
            tx.update_task(running[index], |task| {
                task.status.state = TaskState::Failed;
                task.status.message = MESSAGE_FAILED;
                task.status.err = ERROR_FAILED;
                task.status.timestamp = now;
                task.status.applied_at = Some(now);
            })
        });
    }

    /// If the agents are disabled, marks assigned tasks as running, and stops or deletes unwanted
    /// ones. Returns whether the state of any task was set.
    fn play_agents(&mut self) -> bool {
        if self.swarm.kernel.settings.components.agents {
            return false;
        }

        let now = self.swarm.now();
        let tasks: Vec<Arc<Task>> = self.swarm.kernel.store.tasks().cloned().collect();
        let mut has_changed = false;
        self.write(|tx| {
            for task in tasks {
                let is_on_agent =
                    (TaskState::Assigned..TaskState::Complete).contains(&task.status.state);
                if !is_on_agent {
                    if task.desired_state == TaskState::Remove {
                        tx.delete_task(task.id);
                    }
                } else if let Some(state) = next_state(&task) {
                    has_changed = true;
                    tx.update_task(task.id, |task| {
                        task.status.state = state;
                        task.status.timestamp = now;
                    });
                }
            }
        });

        self.swarm.settle();
        has_changed
    }
}

/// Removes the spec version of a task if its group has none.
fn match_version(task: &mut Task, group: &TaskGroup) {
    if !group.has_version {
        task.spec_version = None;
    }
}

/// Returns the state to which an agent would bring one of its tasks, unless the task has it.
fn next_state(task: &Task) -> Option<TaskState> {
    if !task.is_wanted() {
        Some(TaskState::Shutdown)
    } else if task.status.state < TaskState::Running {
        Some(TaskState::Running)
    } else {
        None
    }
}

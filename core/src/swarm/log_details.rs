//! The details of the cause log: what the managers list, and what really runs on the machines.
//!
//! Only `run::moments` reads them, so a plain run logs none after its set-up.

use std::sync::Arc;

use super::Swarm;
use crate::base::collections::{BTreeMap, StableSort as _};
use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SimTime;
use crate::node::agent::{Agent, Container};
use crate::state::model::{Node, Service, Task, TaskState, Text};
use crate::state::store::{Change, Delta};

/// A change of the store or of a container. That of the store follows the entries which say what it
/// means, such as `TaskEvent::Assigned`.
#[derive(Clone, Debug)]
pub(crate) enum LogDetail {
    /// The swarm is set up, and the first step has yet to come.
    Began,
    /// The place of the next entry in the simulation's log of steps.
    Step,
    Node(Delta<Node>),
    Service(Delta<Service>),
    TaskCreated(Arc<Task>),
    TaskListed(TaskId, TaskListing),
    TaskDeleted(TaskId),
    /// The latest that is known about a process. It replaces what was planned for it before.
    Process(Arc<LoggedProcess>),
    /// The container has no process any more, or is gone.
    NoProcess(ContainerKey),
}

impl LogDetail {
    /// Returns `None` for a change that no listing of nodes, services or tasks shows.
    pub(super) fn from_change(change: &Change) -> Option<Self> {
        Some(match change {
            Change::Node(delta) => Self::Node(delta.clone()),
            Change::Service(delta) => Self::Service(delta.clone()),
            Change::Task(Delta::Created(task)) => Self::TaskCreated(Arc::clone(task)),
            Change::Task(Delta::Deleted(task)) => Self::TaskDeleted(task.id),
            Change::Task(Delta::Updated { old, new }) => {
                let listing = TaskListing::new(new);
                if listing == TaskListing::new(old) {
                    return None;
                }
                Self::TaskListed(new.id, listing)
            }
            _ => return None,
        })
    }
}

/// The columns of `docker service ps` that change during the life of a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TaskListing {
    pub(crate) node: Option<NodeId>,
    pub(crate) desired_state: TaskState,
    pub(crate) state: TaskState,
    pub(crate) error: Text,
}

impl TaskListing {
    pub(crate) fn new(task: &Task) -> Self {
        Self {
            node: task.node_id,
            desired_state: task.desired_state,
            state: task.status.state,
            error: task.status.err.clone(),
        }
    }

    /// Whether the managers count on the task: it should run, and is not known to have ended.
    pub(crate) fn is_counted(&self) -> bool {
        self.desired_state <= TaskState::Complete && self.state <= TaskState::Running
    }

    /// Returns the node on which the scheduler counts the task, if any.
    pub(crate) fn counted_node(&self) -> Option<NodeId> {
        if self.is_counted() && self.state >= TaskState::Assigned {
            self.node
        } else {
            None
        }
    }
}

/// Identifies a container. That of a task keeps its ID if a command starts it again, but then has
/// no agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ContainerKey {
    /// The node whose agent manages the container. None for a plain container.
    pub(crate) agent: Option<NodeId>,
    pub(crate) id: TaskId,
}

impl ContainerKey {
    /// Returns the task of the container, unless it is a plain one.
    pub(crate) fn task(self) -> Option<TaskId> {
        self.agent.and(Some(self.id))
    }
}

/// One run of the main process of a container.
#[derive(Clone, Debug)]
pub(crate) struct LoggedProcess {
    pub(crate) key: ContainerKey,
    pub(crate) host: String,
    /// The name of a plain container. That of a task has none here.
    pub(crate) name: Option<String>,
    /// The node of the machine, if it has one.
    pub(crate) node: Option<NodeId>,
    pub(crate) lifetime: ProcessLifetime,
}

/// When a process starts and ends. The engine plans both ahead, so they can be in the future.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ProcessLifetime {
    pub(crate) started_at: SimTime,
    pub(crate) ended_at: Option<SimTime>,
    /// Whether the process was told to end.
    pub(crate) is_signalled: bool,
}

impl ProcessLifetime {
    fn new(container: &Container) -> Option<Self> {
        Some(Self {
            started_at: container.started_at?,
            ended_at: container.end.map(|(at, _)| at),
            is_signalled: container.is_signalled(),
        })
    }
}

/// What the log last said about the process of each container.
pub(super) type LoggedLifetimes = BTreeMap<ContainerKey, ProcessLifetime>;

impl Swarm {
    /// Lets the cause log keep its details. Call it before the swarm has any nodes.
    pub(crate) fn keep_log_details(&mut self) {
        self.causes.has_details = true;
        self.agents.unlogged = Some(Vec::new());
        self.agents.standalones.unlogged = Some(Vec::new());
    }

    /// Logs no more details from now on.
    pub(crate) fn end_log_details(&mut self) {
        self.causes.has_details = false;
        self.agents.unlogged = None;
        self.agents.standalones.unlogged = None;
        self.logged_lifetimes.clear();
    }

    /// Logs the processes that have changed since the last call.
    #[inline]
    pub(crate) fn log_processes(&mut self) {
        if self.causes.has_details {
            for key in self.take_unlogged_containers() {
                self.log_process(key);
            }
        }
    }

    fn take_unlogged_containers(&mut self) -> Vec<ContainerKey> {
        let plain = self.agents.standalones.unlogged.replace(Vec::new());
        let managed = self.agents.unlogged.replace(Vec::new());

        let mut keys = Vec::new();
        for (node, task) in managed.unwrap_or_default() {
            let agent = Some(node);
            let key = |id| ContainerKey { agent, id };
            if let Some(task) = task {
                keys.push(key(task));
                continue;
            }

            // The agent may have dropped containers, which only the log still knows.
            let of_agent = key(TaskId(0))..=key(TaskId(u32::MAX));
            keys.extend(self.logged_lifetimes.range(of_agent).map(|(key, _)| *key));
            let present = self.agent(node).into_iter().flat_map(Agent::tasks);
            keys.extend(present.map(|(id, _)| key(id)));
        }

        for id in plain.unwrap_or_default() {
            keys.push(ContainerKey { agent: None, id });
        }

        // Each request touches its container.
        keys.order();
        keys.dedup();
        keys
    }

    fn log_process(&mut self, key: ContainerKey) {
        let process = self.process_of(key);
        if process.as_ref().map(|it| &it.lifetime) == self.logged_lifetimes.get(&key) {
            return;
        }

        let detail = match process {
            Some(process) => {
                self.logged_lifetimes.insert(key, process.lifetime);
                LogDetail::Process(Arc::new(process))
            }
            None => {
                self.logged_lifetimes.remove(&key);
                LogDetail::NoProcess(key)
            }
        };
        self.causes.note_detail(self.kernel.now, detail);
    }

    fn process_of(&self, key: ContainerKey) -> Option<LoggedProcess> {
        if let Some(node) = key.agent {
            let agent = self.agent(node)?;
            return Some(LoggedProcess {
                key,
                lifetime: ProcessLifetime::new(agent.container(key.id)?)?,
                host: agent.host_of(key.id)?.to_owned(),
                name: None,
                node: Some(node),
            });
        }

        let standalone = self.standalones().get(key.id)?;
        Some(LoggedProcess {
            key,
            lifetime: ProcessLifetime::new(&standalone.container)?,
            host: standalone.host.clone(),
            name: Some(standalone.name.clone()),
            node: standalone.task.node_id,
        })
    }
}

//! Where the tasks of each service are, as plain data for the properties of a test.

use std::fmt;
use std::sync::Arc;

use serde::Serialize;

use super::error::Error;
use super::service::ServiceBuilder;
use super::session::Session;
use super::view::{ClusterSnapshot, NodeSnapshot, label_names};
use crate::base::collections::{BTreeMap, StableSort as _};
use crate::docker::cli::print::natural;
use crate::manager::orchestrator::task::{node_meets, parse_constraints};
use crate::run::scenario::NodeGrouping;
use crate::state::model::{Availability, Node, NodeState, Service, Task, TaskState};
use crate::state::store::Store;

/// A service with its spec and the node of each of its tasks. It prints as `web on w1×2 w2`.
#[derive(Clone, Debug, Eq, Serialize)]
#[non_exhaustive]
pub struct ServicePlacement {
    /// The name of the service.
    pub name: String,
    /// The current settings of the service, however it was created.
    pub spec: ServiceBuilder,
    /// The tasks that should run and have not ended, sorted by name.
    pub tasks: Vec<TaskPlacement>,
    /// The names of the nodes that meet the constraints of the service, in whatever state they are.
    pub matching_nodes: Vec<String>,
    /// The nodes that meet the constraints, and are ready and active. They need not have room for a
    /// task.
    pub eligible_nodes: Vec<Arc<NodeSnapshot>>,
    /// The labels that a node has now or had at the start, or that the cluster's strategy draws.
    known_labels: Arc<[String]>,
}

/// Ignores which labels a strategy draws, so that a case equals the run of its scenario file.
impl PartialEq for ServicePlacement {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
            && self.spec == other.spec
            && self.tasks == other.tasks
            && self.matching_nodes == other.matching_nodes
            && self.eligible_nodes == other.eligible_nodes
    }
}

/// A task with its node, or with the reason why it has none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct TaskPlacement {
    /// The name of the task: `web.1`, or `web.worker1` for a global service.
    pub name: String,
    /// The state of the task, as the managers see it.
    pub state: TaskState,
    /// The node that the scheduler has given the task. It is `None` while the task is pending.
    pub node: Option<Arc<NodeSnapshot>>,
    /// Docker's text for a task that no node can take, such as
    /// `no suitable node (insufficient resources on 2 nodes)`. [`Session::explain`] has the reason
    /// for each node.
    pub pending_reason: Option<String>,
}

impl ServicePlacement {
    /// Returns the node of each task that has one. A node with two tasks comes twice.
    pub fn nodes(&self) -> impl Iterator<Item = &NodeSnapshot> {
        self.tasks.iter().filter_map(|it| it.node.as_deref())
    }

    /// Returns the tasks that have no node.
    pub fn pending(&self) -> impl Iterator<Item = &TaskPlacement> {
        self.tasks.iter().filter(|it| it.node.is_none())
    }

    /// Returns whether a node meets the constraints of the service.
    pub fn allows(&self, node: &NodeSnapshot) -> bool {
        self.matching_nodes.contains(&node.name)
    }

    /// Counts the tasks in each group of nodes that has a task or an eligible node. `per` is
    /// `"node"`, `"node.hostname"`, `"node.id"`, `"node.role"`, a node label such as `"zone"`, or
    /// an engine label such as `"engine.labels.disk"`.
    ///
    /// As in the scheduler, the nodes without the label are one group, named `""`. A label that no
    /// node has is an error, unless the strategy that drew the cluster could have given it to one.
    pub fn checked_tasks_per(&self, per: &str) -> Result<BTreeMap<String, usize>, Error> {
        let grouping = NodeGrouping::parse(per);
        grouping.check(&self.known_labels).map_err(Error::Unknown)?;

        let mut counts = BTreeMap::new();
        for node in &self.eligible_nodes {
            counts.insert(node.group(grouping), 0);
        }
        for node in self.nodes() {
            *counts.entry(node.group(grouping)).or_default() += 1;
        }
        Ok(counts)
    }

    /// Returns how many more tasks the fullest group of
    /// [`checked_tasks_per`](Self::checked_tasks_per) has than the emptiest, and fails as that
    /// does. A spread is even if the result is 0 or 1.
    pub fn checked_skew(&self, per: &str) -> Result<usize, Error> {
        let counts = self.checked_tasks_per(per)?;
        let most = counts.values().max().unwrap_or(&0);
        let fewest = counts.values().min().unwrap_or(&0);
        Ok(most - fewest)
    }
}

impl fmt::Display for ServicePlacement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut nodes: Vec<&str> = self.nodes().map(|it| it.name.as_str()).collect();
        nodes.order_by(|a, b| natural(a, b));
        let verb = if nodes.is_empty() { "on no node" } else { "on" };
        write!(f, "{} {verb}", self.name)?;

        for repeats in nodes.chunk_by(|a, b| a == b) {
            write!(f, " {}", repeats[0])?;
            if repeats.len() > 1 {
                write!(f, "×{}", repeats.len())?;
            }
        }

        if self.pending().next().is_some() {
            write!(f, ", {} pending", self.pending().count())?;
        }
        match self.pending().find_map(|it| it.pending_reason.as_ref()) {
            Some(reason) => write!(f, ": {reason}"),
            None => Ok(()),
        }
    }
}

impl ClusterSnapshot<'_> {
    /// Returns where the tasks of each service are, with the services sorted by name.
    pub fn placement(&self) -> Vec<ServicePlacement> {
        let store = &self.swarm.kernel.store;
        let snapshots = self.nodes().into_iter().map(Arc::new);
        let nodes: Vec<_> = store.nodes().map(|it| &**it).zip(snapshots).collect();

        let mut labels = self.declared_labels.clone();
        for (_, node) in &nodes {
            labels.extend(label_names(&node.labels, &node.engine_labels));
        }
        let known_labels: Arc<[String]> = labels.into_iter().collect();

        let mut services: Vec<ServicePlacement> = store
            .services()
            .map(|service| self.service_placement(service, &nodes, &known_labels))
            .collect();
        services.order_by(|a, b| natural(&a.name, &b.name));
        services
    }

    /// Returns where the tasks of a service are, and which nodes it may use. `nodes` pairs each
    /// stored node with the snapshot that all services share.
    fn service_placement(
        self,
        service: &Service,
        nodes: &[(&Node, Arc<NodeSnapshot>)],
        known_labels: &Arc<[String]>,
    ) -> ServicePlacement {
        let context = &self.swarm.kernel;
        let constraints = parse_constraints(&service.spec.task.placement.constraints);

        let mut matching_nodes = Vec::new();
        let mut eligible_nodes = Vec::new();
        for (node, snapshot) in nodes {
            if !node_meets(&constraints, node, &context.ids) {
                continue;
            }
            matching_nodes.push(snapshot.name.clone());
            if snapshot.state == NodeState::Ready && snapshot.availability == Availability::Active {
                eligible_nodes.push(Arc::clone(snapshot));
            }
        }

        let mut tasks: Vec<TaskPlacement> = context
            .store
            .tasks_of_service(service.id)
            .filter(|task| task.is_wanted() && task.status.state <= TaskState::Running)
            .map(|task| task_placement(&context.store, task, nodes))
            .collect();
        tasks.order_by(|a, b| natural(&a.name, &b.name));

        ServicePlacement {
            name: service.name().to_owned(),
            spec: ServiceBuilder::from_spec(&service.spec),
            tasks,
            matching_nodes,
            eligible_nodes,
            known_labels: Arc::clone(known_labels),
        }
    }
}

fn task_placement(
    store: &Store,
    task: &Task,
    nodes: &[(&Node, Arc<NodeSnapshot>)],
) -> TaskPlacement {
    let mut placement = TaskPlacement {
        name: store.task_name(task),
        state: task.status.state,
        node: None,
        pending_reason: None,
    };

    // The task of a global service names its node before the scheduler has found room there.
    if task.status.state >= TaskState::Assigned {
        placement.node = nodes
            .iter()
            .find(|(node, _)| Some(node.id) == task.node_id)
            .map(|(_, snapshot)| Arc::clone(snapshot));
    } else if !task.status.err.is_empty() {
        placement.pending_reason = Some(task.status.err.to_string());
    }
    placement
}

impl Session {
    /// Returns where the tasks of each service are, with the services sorted by name.
    pub fn placement(&self) -> Vec<ServicePlacement> {
        self.snapshot().placement()
    }
}

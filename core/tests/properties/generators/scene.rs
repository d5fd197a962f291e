//! Random states of a swarm at one moment, as input for the scheduler.

use std::fmt;

use proptest::collection::vec;
use proptest::prelude::*;

use super::driver::Driver;
use super::{cluster, describe, service};
use swarmlab_core::internal::context::Settings;
use swarmlab_core::internal::model::{Node, ServiceSpec, TaskState};
use swarmlab_core::internal::swarm::Swarm;

/// A cluster with placed and waiting tasks.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Scene {
    /// The nodes.
    pub(crate) nodes: Vec<Node>,
    /// The tasks of each service.
    pub(crate) groups: Vec<TaskGroup>,
}

/// The tasks of one service.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct TaskGroup {
    /// The service. Its replica count is ignored.
    pub(crate) spec: ServiceSpec,
    /// Whether the tasks have a spec version. The scheduler places tasks without a version one by
    /// one.
    pub(crate) has_version: bool,
    /// Tasks that already have a node.
    pub(crate) standing: Vec<StandingTask>,
    /// The number of tasks waiting for a node.
    pub(crate) waiting: u64,
    /// The nodes of preassigned tasks, which wait to be confirmed.
    pub(crate) preassigned: Vec<usize>,
    /// The recent task failures, as pairs of a node and the number of failures on it.
    pub(crate) failures: Vec<(usize, u32)>,
}

/// A task that was placed earlier. Nodes are given as in [`super::PlanStep`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct StandingTask {
    /// The index of the task's node.
    pub(crate) node: usize,
    /// The state of the task.
    pub(crate) state: TaskState,
    /// The desired state of the task.
    pub(crate) desired_state: TaskState,
}

/// Generates a [`Scene`]: up to 12 random nodes, with the placed and waiting tasks of one to four
/// services.
pub(crate) fn scene() -> impl Strategy<Value = Scene> {
    scene_with(cluster(0..=12), service())
}

/// Generates a [`Scene`] from the given strategies for nodes and services.
pub(crate) fn scene_with(
    nodes: impl Strategy<Value = Vec<Node>>,
    service: impl Strategy<Value = ServiceSpec>,
) -> impl Strategy<Value = Scene> {
    (nodes, vec(group(service), 1..=4)).prop_map(|(nodes, groups)| Scene { nodes, groups })
}

fn group(service: impl Strategy<Value = ServiceSpec>) -> impl Strategy<Value = TaskGroup> {
    let node = || 0..12_usize;
    let has_version = prop::bool::weighted(0.85);
    let standing = vec(standing_task(), 0..=6);
    let waiting = 0..=10_u64;
    let preassigned = prop_oneof![3 => Just(Vec::new()), 1 => vec(node(), 1..=3)];
    let failures = prop_oneof![3 => Just(Vec::new()), 1 => vec((node(), 3..=7_u32), 1..=3)];

    let parts = (
        service,
        has_version,
        standing,
        waiting,
        preassigned,
        failures,
    );
    parts.prop_map(
        |(spec, has_version, standing, waiting, preassigned, failures)| TaskGroup {
            spec,
            has_version,
            standing,
            waiting,
            preassigned,
            failures,
        },
    )
}

fn standing_task() -> impl Strategy<Value = StandingTask> {
    let state = prop_oneof![
        4 => Just(TaskState::Running),
        1 => Just(TaskState::Assigned),
        1 => Just(TaskState::Preparing),
        1 => Just(TaskState::Failed),
    ];
    let desired_state = prop_oneof![
        5 => Just(TaskState::Running),
        1 => Just(TaskState::Shutdown),
        1 => Just(TaskState::Remove),
    ];
    (0..12_usize, state, desired_state).prop_map(|(node, state, desired_state)| StandingTask {
        node,
        state,
        desired_state,
    })
}

impl Scene {
    /// Creates a swarm in this state. The leader knows the nodes and placed tasks; the waiting
    /// tasks are committed, but the components have not been notified yet.
    pub(crate) fn stage(&self, settings: Settings) -> Swarm {
        Driver::stage(self, settings).swarm
    }
}

impl fmt::Debug for Scene {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("scene")?;
        for (index, node) in self.nodes.iter().enumerate() {
            write!(f, "\n  node {index}: {}", describe::node(node))?;
        }
        for group in &self.groups {
            write!(f, "\n  {group:?}")?;
        }
        Ok(())
    }
}

impl fmt::Debug for TaskGroup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let version = if self.has_version {
            ""
        } else {
            " (without version)"
        };
        write!(f, "service{version}: {}", describe::service(&self.spec))?;

        for task in &self.standing {
            write!(
                f,
                "\n    on node {}: {}, wanted {}",
                task.node, task.state, task.desired_state
            )?;
        }
        for (node, count) in &self.failures {
            write!(f, "\n    failed {count} times on node {node}")?;
        }
        for node in &self.preassigned {
            write!(f, "\n    preassigned to node {node}")?;
        }
        write!(f, "\n    {} tasks wait", self.waiting)
    }
}

#[test]
fn a_scene_prints_reservations_without_rounding() {
    use proptest::strategy::ValueTree as _;

    let scenes = scene();
    let mut scene = scenes
        .new_tree(&mut proptest::test_runner::TestRunner::deterministic())
        .expect("a scene")
        .current();
    let task = std::sync::Arc::make_mut(&mut scene.groups[0].spec.task);
    task.resources.reservations.cpu_nano = 250_000_000;
    task.resources.reservations.memory_bytes = 100 * 1024 * 1024;

    let text = format!("{scene:?}");
    assert!(
        text.contains("reserving 0.25 cpu reserving 100 MiB"),
        "{text}"
    );
}

//! Runs the scheduler on a scene and collects what it writes.

use std::sync::Arc;

use proptest::prelude::*;
use swarmlab_core::internal::context::{Components, Record, RecordKind, Settings};
use swarmlab_core::internal::model::{Task, TaskState};
use swarmlab_core::internal::store::{Change, Delta};
use swarmlab_core::internal::swarm::Swarm;
use swarmlab_core::internal::time::SimTime;

use crate::generators::{self, Scene};
use crate::scheduler::oracle::Picture;

/// A scene, and how the scheduler is run on it.
#[derive(Clone, Debug)]
pub(crate) struct SceneCase {
    pub(crate) scene: Scene,
    pub(crate) settings: Settings,
    /// Whether the scheduler finds the tasks when it starts. Otherwise events notify it of them.
    pub(crate) at_start: bool,
}

pub(crate) fn any_case() -> impl Strategy<Value = SceneCase> {
    let demanding =
        generators::scene_with(generators::cluster(0..=6), generators::demanding_service());
    let scene = prop_oneof![generators::scene(), demanding];
    (scene, crate::settings(Components::SCHEDULER), any::<bool>()).prop_map(
        |(scene, settings, at_start)| SceneCase {
            scene,
            settings,
            at_start,
        },
    )
}

/// A write to a task by the scheduler.
#[derive(Clone, Debug)]
pub(crate) struct Write {
    pub(crate) at: SimTime,
    pub(crate) old: Arc<Task>,
    pub(crate) new: Arc<Task>,
}

impl Write {
    pub(crate) fn is_assignment(&self) -> bool {
        self.new.status.state == TaskState::Assigned
    }

    pub(crate) fn is_preassigned(&self) -> bool {
        self.old.node_id.is_some()
    }
}

/// The result of a scene.
#[derive(Debug)]
pub(crate) struct Outcome {
    /// The cluster before any decision.
    pub(crate) before: Picture,
    pub(crate) writes: Vec<Write>,
    pub(crate) after: Picture,
    pub(crate) swarm: Swarm,
}

/// The task writes among the records.
pub(crate) fn task_writes(records: &[Record]) -> Vec<Write> {
    let write = |record: &Record| match &record.what {
        RecordKind::Change(Change::Task(Delta::Updated { old, new })) => Some(Write {
            at: record.at,
            old: Arc::clone(old),
            new: Arc::clone(new),
        }),
        _ => None,
    };
    records.iter().filter_map(write).collect()
}

pub(crate) fn picture(swarm: &Swarm) -> Picture {
    Picture::of(&swarm.kernel.store, &swarm.kernel.ids)
}

/// Adds the recent task failures of a scene to the picture of its swarm.
fn add_failures(picture: &mut Picture, scene: &Scene, swarm: &Swarm) {
    let store = &swarm.kernel.store;
    for (group, service) in scene.groups.iter().zip(store.services()) {
        for &(node, count) in &group.failures {
            if let Some(index) = node.checked_rem(scene.nodes.len()) {
                let node = store.nodes().nth(index).expect("a node").id;
                *picture.failures.entry((service.id, node)).or_default() += count;
            }
        }
    }
}

/// Lets the scheduler decide about a scene.
pub(crate) fn decide(case: &SceneCase) -> Outcome {
    let mut swarm = case.scene.stage(case.settings.clone());
    let mut before = picture(&swarm);
    before.claim_for_placed_tasks();
    // A new scheduler does not know about earlier failures.
    if !case.at_start {
        add_failures(&mut before, &case.scene, &swarm);
    }

    swarm.settle();
    swarm.kernel.trace.take_records();
    if case.at_start {
        swarm.restart_leader();
    }
    assert!(
        swarm.run_until_idle(SimTime::from_secs(60)),
        "the scheduler comes to rest"
    );

    let writes = task_writes(&swarm.kernel.trace.take_records());
    let mut after = before.clone();
    for write in &writes {
        after.set_task(&write.new);
    }
    Outcome {
        before,
        writes,
        after,
        swarm,
    }
}

impl Outcome {
    /// Calls a function for each write, with the cluster just before it.
    pub(crate) fn replay(
        &self,
        mut check: impl FnMut(&Picture, &Write) -> Result<(), TestCaseError>,
    ) -> Result<(), TestCaseError> {
        let mut present = self.before.clone();
        for write in &self.writes {
            check(&present, write)?;
            present.set_task(&write.new);
        }
        Ok(())
    }

    /// The tasks that are still waiting for a node at the end.
    pub(crate) fn left_over(&self) -> impl Iterator<Item = &Arc<Task>> {
        let tasks = self.after.tasks.values();
        tasks.filter(|task| task.status.state == TaskState::Pending && task.node_id.is_none())
    }
}

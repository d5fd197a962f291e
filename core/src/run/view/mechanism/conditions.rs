//! What holds a task back or has ended it, where its state does not say that.

use serde::Serialize;

use crate::node::agent::{HealthState, HiddenCause};
use crate::state::model::{Task, TaskState};
use crate::swarm::Swarm;

/// A task with its condition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ConditionSight {
    /// The task's number.
    pub task: u32,
    /// What holds the task back or has ended it.
    pub condition: TaskCondition,
}

/// What holds a task back or has ended it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum TaskCondition {
    /// Its process runs, and has not passed its health check yet.
    AwaitsHealth,
    /// It has failed its health check.
    Unhealthy,
    /// The kernel has killed it for memory.
    OutOfMemory,
    /// Its node lacks the image, and cannot pull it.
    LacksImage,
}

pub(super) fn sights(swarm: &Swarm) -> Vec<ConditionSight> {
    let sights = swarm.kernel.store.tasks().filter_map(|task| {
        Some(ConditionSight {
            task: task.id.0,
            condition: condition_of(swarm, task)?,
        })
    });
    sights.collect()
}

fn condition_of(swarm: &Swarm, task: &Task) -> Option<TaskCondition> {
    if let Some(cause) = swarm.task_ends.hidden_cause(task) {
        return Some(match cause {
            HiddenCause::OverLimit(_) | HiddenCause::NodeFull(_) => TaskCondition::OutOfMemory,
            HiddenCause::RegistryAway | HiddenCause::TagMissing | HiddenCause::NoLogin => {
                TaskCondition::LacksImage
            }
        });
    }

    // The planned health of a container goes on changing after its end.
    let now = swarm.kernel.now;
    let container = swarm.cluster().container_of(task)?;
    let last_alive_at = container.end.map_or(now, |(at, _)| at.min(now));
    let is_starting = task.status.state == TaskState::Starting
        && task.desired_state <= TaskState::Running
        && container.runs_at(now);

    match container.health_at(last_alive_at)? {
        HealthState::Unhealthy => Some(TaskCondition::Unhealthy),
        HealthState::Starting if is_starting => Some(TaskCondition::AwaitsHealth),
        HealthState::Starting | HealthState::Healthy => None,
    }
}

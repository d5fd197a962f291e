//! Finds the specs whose tasks keep exiting, so that a service that is broken in the real swarm is
//! broken in the simulation.
//!
//! A slot counts as failing if its last tasks each ended by themselves within a few minutes, and
//! its current task has not run clearly longer. Rarer crashes stay in the task history, but are not
//! reproduced.

use super::service::ServiceRead;
use super::task::TaskRead;
use crate::base::collections::{FlatMap, FlatSet};
use crate::base::time::{MINUTE, SECOND};
use crate::base::units::Duration;
use crate::manager::orchestrator::constraint_enforcer::ERR_REJECTED;
use crate::run::scenario::{ImportedFailure, WallTime};
use crate::state::model::{TaskState, UpdateState};
use crate::state::observed::FailureStage;

/// A task that runs longer than this has started successfully, so its exit does not count as part
/// of a restart loop.
const LIFE_MAX_NS: u64 = 5 * MINUTE;
/// A task counts as stable if it has run twice as long as its failed predecessors, plus this
/// margin.
const MARGIN_NS: u64 = 30 * SECOND;
/// The exit code of a container whose node lost its power.
const UNSEEN: i32 = 255;

/// Returns the recurring failures of the current spec and of a spec that was rolled back. `tasks`
/// must be oldest first.
pub(super) fn find(
    service: &ServiceRead,
    tasks: &[TaskRead],
    now: WallTime,
) -> Vec<ImportedFailure> {
    let past = &service.past;
    let is_rolled_back = matches!(
        past.update,
        Some(
            UpdateState::RollbackStarted
                | UpdateState::RollbackPaused
                | UpdateState::RollbackCompleted
        )
    );
    let previous = past.previous_spec.filter(|_| is_rolled_back);
    let specs = [None].into_iter().chain(previous.map(Some));
    specs
        .filter_map(|spec| of_spec(service, tasks, spec, now))
        .collect()
}

fn of_spec(
    service: &ServiceRead,
    tasks: &[TaskRead],
    spec: Option<usize>,
    now: WallTime,
) -> Option<ImportedFailure> {
    let mode = service.spec.mode.to_model();
    let delay_ns = service
        .task_spec(spec)
        .restart_policy
        .clone()
        .unwrap_or_default()
        .delay;
    let mut slots: FlatMap<_, Vec<&TaskRead>> = FlatMap::new();
    for task in tasks.iter().filter(|it| it.task.spec == spec) {
        slots
            .entry(task.place(mode.is_of_nodes()))
            .or_default()
            .push(task);
    }
    let has_failed = |it: &TaskRead| {
        let (state, error) = (it.task.state, it.task.error.as_str());
        let is_of_node = ERR_REJECTED == error || error.starts_with("No such container");
        !is_of_node
            && (matches!(state, TaskState::Failed | TaskState::Rejected)
                || state == TaskState::Complete && !mode.is_job())
    };
    let (mut failed, mut healthy) = (Vec::new(), Vec::new());
    for slot in slots.values() {
        let mut row = Vec::new();
        let ended = slot
            .iter()
            .enumerate()
            .rev()
            .filter(|(_, it)| it.task.state > TaskState::Running);
        // For a spec that was rolled back, skip the last tasks if they were shut down before they
        // could fail.
        let ended =
            ended.skip_while(|(_, it)| spec.is_some() && it.task.state == TaskState::Shutdown);
        for (index, &task) in ended {
            let was_delayed = index > 0 && has_failed(slot[index - 1]);
            let since_ns = task.changed_at.0.saturating_sub(task.created_at.0);
            let life_ns = since_ns.saturating_sub(if was_delayed { delay_ns } else { 0 });
            if !has_failed(task) || life_ns > LIFE_MAX_NS {
                break;
            }
            row.push((task, life_ns));
        }
        let longest_ns = row.iter().map(|it| it.1).max().unwrap_or(0);
        let last = slot.last()?;
        let runs = last.task.state == TaskState::Running;
        let has_outlived =
            runs && now.0.saturating_sub(last.changed_at.0) > 2 * longest_ns + MARGIN_NS;
        let is_once = matches!(&row[..], [(only, _)] if runs || only.task.exit_code == UNSEEN);
        if has_outlived || row.is_empty() || is_once {
            let works = runs || mode.is_job() && last.task.state == TaskState::Complete;
            healthy.extend(works.then_some((*last, has_outlived || !runs)));
        } else {
            failed.push(row);
        }
    }
    // A node counts as working only if its task has run long enough or has completed.
    let works_on: FlatSet<&String> = healthy
        .iter()
        .filter(|it| it.1)
        .filter_map(|it| it.0.task.node.as_ref())
        .collect();
    if !works_on.is_empty() {
        failed.retain(|row| row.len() > 1);
    }
    let all = || failed.iter().flatten();
    let &(last, life_ns) = all().max_by_key(|(it, _)| it.changed_at)?;
    let nodes = all().filter_map(|(it, _)| it.task.node.as_ref());
    let nodes: FlatSet<&String> = nodes
        .filter(|it| !works_on.is_empty() && !works_on.contains(it))
        .collect();
    let stage = match last.task.state {
        TaskState::Rejected => FailureStage::Create,
        _ if last.task.error.starts_with("starting container failed") => FailureStage::Start,
        _ if last.was_starting => FailureStage::Health,
        _ => FailureStage::Run,
    };
    let has_run = matches!(stage, FailureStage::Health | FailureStage::Run);
    (works_on.is_empty() || !nodes.is_empty()).then(|| ImportedFailure {
        spec,
        nodes: nodes.into_iter().cloned().collect(),
        stage,
        after: has_run.then_some(Duration((life_ns / SECOND).max(1) * SECOND)),
        exit_code: last.task.exit_code,
        error: last.task.error.clone(),
    })
}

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
const POWER_LOSS_EXIT_CODE: i32 = 255;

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

    let mut failures = Vec::new();
    failures.extend(failure_of_spec(service, tasks, None, now));
    if is_rolled_back && let Some(previous) = past.previous_spec {
        failures.extend(failure_of_spec(service, tasks, Some(previous), now));
    }
    failures
}

/// A task that ended by itself soon after it was created.
struct ShortLivedTask<'t> {
    read: &'t TaskRead,
    /// How long the task lived, without its restart delay.
    life_ns: u64,
}

/// What the history of a slot says about a spec.
enum SlotEvidence<'t> {
    /// The last tasks have failed one after the other. The newest comes first.
    Failing(Vec<ShortLivedTask<'t>>),
    /// The current task has run long enough on this node, or has completed there.
    WorksOn(&'t String),
    Inconclusive,
}

/// Evaluates the slots of one spec.
struct SlotEvaluator {
    is_job: bool,
    is_rolled_back: bool,
    restart_delay_ns: u64,
    now: WallTime,
}

impl SlotEvaluator {
    /// Evaluates the tasks of a slot, which must be oldest first.
    fn evidence<'t>(&self, slot: &[&'t TaskRead]) -> SlotEvidence<'t> {
        let Some(&last) = slot.last() else {
            return SlotEvidence::Inconclusive;
        };
        let is_running = last.task.state == TaskState::Running;
        let failures = self.last_failures(slot);

        let longest_ns = failures.iter().map(|it| it.life_ns).max().unwrap_or(0);
        let uptime_ns = self.now.0.saturating_sub(last.changed_at.0);
        let is_stable = is_running && uptime_ns > 2 * longest_ns + MARGIN_NS;
        let is_recurring = match &failures[..] {
            [] => false,
            [only] => !is_running && only.read.task.exit_code != POWER_LOSS_EXIT_CODE,
            _ => true,
        };
        if is_recurring && !is_stable {
            return SlotEvidence::Failing(failures);
        }

        let has_completed = self.is_job && last.task.state == TaskState::Complete;
        match &last.task.node {
            Some(node) if is_stable || has_completed => SlotEvidence::WorksOn(node),
            _ => SlotEvidence::Inconclusive,
        }
    }

    /// Returns the unbroken series of failures with which a slot's ended tasks close, newest first.
    fn last_failures<'t>(&self, slot: &[&'t TaskRead]) -> Vec<ShortLivedTask<'t>> {
        let ended = slot
            .iter()
            .enumerate()
            .rev()
            .filter(|(_, it)| it.task.state > TaskState::Running)
            // A rollback may have shut the last tasks down before they could fail.
            .skip_while(|(_, it)| self.is_rolled_back && it.task.state == TaskState::Shutdown);

        let mut failures = Vec::new();
        for (index, &read) in ended {
            let mut life_ns = read.changed_at.0.saturating_sub(read.created_at.0);
            if index > 0 && self.has_failed(slot[index - 1]) {
                life_ns = life_ns.saturating_sub(self.restart_delay_ns);
            }
            if !self.has_failed(read) || life_ns > LIFE_MAX_NS {
                break;
            }
            failures.push(ShortLivedTask { read, life_ns });
        }
        failures
    }

    /// Whether a task has ended although it should run, and not because of its node.
    fn has_failed(&self, read: &TaskRead) -> bool {
        let error = read.task.error.as_str();
        if ERR_REJECTED == error || error.starts_with("No such container") {
            return false;
        }
        match read.task.state {
            TaskState::Failed | TaskState::Rejected => true,
            TaskState::Complete => !self.is_job,
            _ => false,
        }
    }
}

/// Returns how the tasks of a spec keep failing, if they do. `spec_index` is that of the spec that
/// was rolled back, or `None` for the current one.
fn failure_of_spec(
    service: &ServiceRead,
    tasks: &[TaskRead],
    spec_index: Option<usize>,
    now: WallTime,
) -> Option<ImportedFailure> {
    let mode = service.spec.mode.to_model();
    let restart_policy = service.task_spec(spec_index).restart_policy.clone();
    let evaluator = SlotEvaluator {
        is_job: mode.is_job(),
        is_rolled_back: spec_index.is_some(),
        restart_delay_ns: restart_policy.unwrap_or_default().delay,
        now,
    };

    let mut slots: FlatMap<_, Vec<&TaskRead>> = FlatMap::new();
    for task in tasks.iter().filter(|it| it.task.spec == spec_index) {
        let key = task.slot_key(mode.is_of_nodes());
        slots.entry(key).or_default().push(task);
    }

    let evidence = slots.values().map(|slot| evaluator.evidence(slot));
    failure_from_evidence(evidence, spec_index)
}

/// Combines the evidence of all slots of a spec into one failure, modelled on the latest. The
/// failure applies to all nodes, unless the spec works on some.
fn failure_from_evidence<'t>(
    slots: impl Iterator<Item = SlotEvidence<'t>>,
    spec_index: Option<usize>,
) -> Option<ImportedFailure> {
    let mut failing_slots = Vec::new();
    let mut working_nodes = FlatSet::new();
    for evidence in slots {
        match evidence {
            SlotEvidence::Failing(failures) => failing_slots.push(failures),
            SlotEvidence::WorksOn(node) => {
                working_nodes.insert(node);
            }
            SlotEvidence::Inconclusive => {}
        }
    }

    if working_nodes.is_empty() {
        let everywhere = Vec::new();
        return Some(latest_failure(&failing_slots)?.to_failure(spec_index, everywhere));
    }

    // The spec works somewhere, so only repeated failures on the other nodes count.
    failing_slots.retain(|failures| failures.len() > 1);
    let failing_nodes: FlatSet<&String> = failing_slots
        .iter()
        .flatten()
        .filter_map(|failure| failure.read.task.node.as_ref())
        .filter(|node| !working_nodes.contains(node))
        .collect();
    if failing_nodes.is_empty() {
        return None;
    }

    let nodes = failing_nodes.into_iter().cloned().collect();
    Some(latest_failure(&failing_slots)?.to_failure(spec_index, nodes))
}

fn latest_failure<'s, 't>(slots: &'s [Vec<ShortLivedTask<'t>>]) -> Option<&'s ShortLivedTask<'t>> {
    slots
        .iter()
        .flatten()
        .max_by_key(|failure| failure.read.changed_at)
}

impl ShortLivedTask<'_> {
    /// Returns a failure that lets the tasks of `spec` end as this one did, on `nodes` or, without
    /// any, everywhere.
    fn to_failure(&self, spec: Option<usize>, nodes: Vec<String>) -> ImportedFailure {
        let task = &self.read.task;
        let stage = match task.state {
            TaskState::Rejected => FailureStage::Create,
            _ if task.error.starts_with("starting container failed") => FailureStage::Start,
            _ if self.read.was_starting => FailureStage::Health,
            _ => FailureStage::Run,
        };
        let has_run = matches!(stage, FailureStage::Health | FailureStage::Run);
        let life_seconds = (self.life_ns / SECOND).max(1);

        ImportedFailure {
            spec,
            nodes,
            stage,
            after: has_run.then_some(Duration(life_seconds * SECOND)),
            exit_code: task.exit_code,
            error: task.error.clone(),
        }
    }
}

//! Refuses a service whose tasks the budget of the run has no room for. SwarmKit has no such check.
//!
//! The orchestrator makes all tasks of a command in one event, so it would be too late afterwards.

use super::ControlError;
use crate::base::budget::{Expense, NESTING_MAX, OBJECT_BYTES};
use crate::base::classified::Classified;
use crate::state::context::Context;
use crate::state::model::{ServiceMode, ServiceSpec};

/// The command and variables of a container are only charged beyond this size.
const FREE_TEXT_BYTES: u64 = 2 * OBJECT_BYTES;

/// Charges the run's budget for the tasks that a spec wants beyond those of the spec before it.
/// Fails if that exceeds the budget, or if the spec has too many placement preferences.
pub(super) fn charge_budget(
    context: &mut Context,
    spec: &ServiceSpec,
    before: Option<&ServiceSpec>,
) -> Result<(), Classified<ControlError>> {
    // The scheduler makes a tree with a level for each preference.
    if spec.task.placement.preferences.len() > NESTING_MAX {
        let message = format!(
            "the placement preferences are over the limit of nesting, {NESTING_MAX} levels"
        );
        return Err(ControlError::over_limit(message));
    }

    let wanted_count = task_count(context, spec);
    // An updated job runs again, so all its tasks are new.
    let present_count = match before {
        Some(before) if !before.mode.is_job() => task_count(context, before),
        _ => 0,
    };

    // Each container gets a copy of its command and its variables.
    let bytes_per_task = text_bytes(spec).saturating_sub(FREE_TEXT_BYTES);
    let meter = &mut context.meter;
    meter.spend(Expense::memory(bytes_per_task.saturating_mul(wanted_count)));
    // The new tasks do not exist yet, so their memory is held in advance.
    meter.admit(wanted_count.saturating_sub(present_count));

    match meter.exceeded() {
        Some(part) => Err(ControlError::over_limit(part.reason())),
        None => Ok(()),
    }
}

/// The most tasks that a spec wants at the same time.
fn task_count(context: &Context, spec: &ServiceSpec) -> u64 {
    match spec.mode {
        ServiceMode::Replicated { replicas } => replicas,
        ServiceMode::ReplicatedJob {
            max_concurrent,
            total_completions,
        } => max_concurrent.min(total_completions),
        ServiceMode::Global | ServiceMode::GlobalJob => context.store.node_count() as u64,
    }
}

/// The size of the variables, the command and the arguments of a container.
fn text_bytes(spec: &ServiceSpec) -> u64 {
    let container = &spec.task.container;
    container
        .env
        .iter()
        .chain(&container.command)
        .chain(&container.args)
        .map(|text| text.len() as u64)
        .sum()
}

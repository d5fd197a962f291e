//! Refuses a service whose tasks the budget of the run has no room for. SwarmKit has no such check.
//!
//! The orchestrator makes all tasks of a command in one event, so it would be too late afterwards.

use super::ControlError;
use crate::base::budget::{Expense, NESTING_MAX, OBJECT_BYTES};
use crate::base::classified::Classified;
use crate::state::context::Context;
use crate::state::model::{ServiceMode, ServiceSpec};

/// Makes room for the tasks that a spec wants beyond those of the spec before it.
pub(super) fn admit(
    context: &mut Context,
    spec: &ServiceSpec,
    before: Option<&ServiceSpec>,
) -> Result<(), Classified<ControlError>> {
    // The scheduler makes a tree with a level for each.
    if spec.task.placement.preferences.len() > NESTING_MAX {
        let message = format!(
            "the placement preferences are over the limit of nesting, {NESTING_MAX} levels"
        );
        return Err(ControlError::over_limit(message));
    }
    let wanted = |spec: &ServiceSpec| match spec.mode {
        ServiceMode::Replicated { replicas } => replicas,
        ServiceMode::ReplicatedJob {
            max_concurrent,
            total_completions,
        } => max_concurrent.min(total_completions),
        ServiceMode::Global | ServiceMode::GlobalJob => context.store.node_count() as u64,
    };
    let (count, present) = (
        wanted(spec),
        before.filter(|it| !it.mode.is_job()).map_or(0, wanted),
    );
    // Each container gets a copy of its command and its variables.
    let container = &spec.task.container;
    let texts = container
        .env
        .iter()
        .chain(&container.command)
        .chain(&container.args);
    let text_bytes: u64 = texts.map(|text| text.len() as u64).sum();
    let beyond_bytes = text_bytes.saturating_sub(2 * OBJECT_BYTES);
    context
        .meter
        .spend(Expense::memory(beyond_bytes.saturating_mul(count)));
    context.meter.admit(count.saturating_sub(present));
    match context.meter.exceeded() {
        Some(part) => Err(ControlError::over_limit(part.reason())),
        None => Ok(()),
    }
}

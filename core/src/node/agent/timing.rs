//! Durations of an engine's operations for a task: as recorded, as declared for its image, or the
//! defaults ([`crate::state::engine::EngineTiming`]).

use crate::base::ids::{NodeId, TaskId};
use crate::base::time::SECOND;
use crate::state::context::{Context, Settings, StartFailure};
use crate::state::model::{NodeRole, TaskSpec};
use crate::state::raft::HEARTBEAT_WITHIN_NS;
use crate::state::registry;

/// Creating the container of a task when the image is available.
pub(super) fn create_ns(context: &Context, task: TaskId) -> u64 {
    let recorded = context.choice(task).and_then(|choice| choice.create_ns);
    recorded.unwrap_or(context.settings.timing.container_create_ns)
}

/// The recorded failure to create the container of a task.
pub(super) fn create_failure(context: &Context, task: TaskId) -> Option<&StartFailure> {
    let failure = context.choice(task)?.failure.as_ref();
    failure.filter(|it| !it.is_start)
}

/// The recorded failure to start the container of a task.
pub(super) fn start_failure(context: &Context, task: TaskId) -> Option<&StartFailure> {
    let failure = context.choice(task)?.failure.as_ref();
    failure.filter(|it| it.is_start)
}

/// Starting the container of a task until its process is running.
pub(super) fn start_ns(context: &Context, task: TaskId, spec: &TaskSpec) -> u64 {
    let recorded = context.choice(task).and_then(|choice| choice.start_ns);
    recorded.unwrap_or_else(|| {
        usual_start_ns(&context.settings, spec).saturating_add(context.start_delay_ns(task))
    })
}

/// The time until the process of a container is running, if no recording or delay applies.
pub(super) fn usual_start_ns(settings: &Settings, spec: &TaskSpec) -> u64 {
    let declared = registry::image_of(settings, spec).and_then(|image| image.start);
    declared.map_or(settings.timing.container_start_ns, |start| start.0)
}

/// The time from the stop signal until the process of a task exits, if it does not ignore it.
pub(super) fn stop_ns(settings: &Settings, spec: &TaskSpec) -> u64 {
    let declared = registry::image_of(settings, spec).and_then(|image| image.stop);
    declared.map_or(settings.timing.container_stop_ns, |stop| stop.0)
}

/// The time until a registry reports that it does not have an image.
pub(super) fn refuse_ns(settings: &Settings) -> u64 {
    settings.timing.image_pull_latency_ns
}

/// Pulling an image of a given size.
pub(super) fn pull_ns(settings: &Settings, size_bytes: u64) -> u64 {
    let timing = &settings.timing;
    let per_second = u128::from(timing.image_pull_bytes_per_second.max(1));
    let transfer_ns = u128::from(size_bytes) * u128::from(SECOND) / per_second;
    let transfer_ns = u64::try_from(transfer_ns).unwrap_or(u64::MAX);
    timing.image_pull_latency_ns.saturating_add(transfer_ns)
}

/// The time from a machine's recovery until its engine is running. In a recording, that is before
/// the node reconnected.
pub(super) fn boot_ns(context: &Context, node: NodeId) -> u64 {
    let usual_ns = context.settings.timing.node_boot_ns;
    let Some(reconnected_at) = context.recorded_session(node) else {
        return usual_ns;
    };

    // The agent of a manager has to wait until its manager has heard from the leader.
    let is_manager = context
        .store
        .node(node)
        .is_some_and(|node| node.role == NodeRole::Manager);
    let reconnect_ns = if is_manager && context.raft.leader().is_some() {
        HEARTBEAT_WITHIN_NS
    } else {
        1
    };
    let recorded_ns = reconnected_at
        .since(context.now)
        .saturating_sub(reconnect_ns);
    usual_ns.min(recorded_ns)
}

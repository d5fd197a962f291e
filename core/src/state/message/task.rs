//! What happens to a task, and why.

use super::{Message, messages};
use crate::base::units::Duration;
use crate::state::model::TaskState;

messages! {
    in "task";

    /// The first task in a slot.
    created() = "created";
    /// A later task in a slot.
    created_as_replacement() = "created to replace an earlier task";
    /// The task is gone from the store.
    deleted() = "deleted";
    /// The scheduler has chosen a node.
    assigned(node: &str) = "assigned to {node}";
    /// It runs.
    running(node: &str) = "running on {node}";
    /// Any other state.
    state(state: TaskState) = "{state}";
    /// Something that happened, with docker's error.
    with_error(what: Message, error: &str) = "{what}: {error}";
    /// It was prepared and may start now.
    may_start() = "allowed to start";
    /// It is asked to stop.
    shut_down() = "told to shut down";
    /// It is asked to stop, and is deleted then.
    remove() = "told to shut down and to be removed";
    /// Any other desired state.
    desired(state: TaskState) = "desired state is {state}";

    /// Why a new task does not start at once.
    waits_for_predecessor() =
        "it starts when the task before it has stopped and the restart delay is over";
    /// Its service is gone.
    service_removed() = "its service was removed";
    /// Its service needs fewer tasks.
    scaled_down(service: &str, replicas: u64) = "{service} was scaled down to {replicas}";
    /// Its service needs fewer tasks, as of a task that is deleted.
    scaled_away() = "its service was scaled down";
    /// Its service has no slot for it.
    no_slot(service: &str) = "{service} has no slot for it any more";
    /// Old tasks are deleted.
    history_limit() = "the service has more old tasks than the task history limit";
    /// Its node is DOWN.
    on_lost_node(node: &str) = "{node} is down";
    /// Its node is drained.
    on_drained_node(node: &str) = "{node} is drained";
    /// Its service has a new version.
    service_updated(service: &str) = "{service} was updated, and a new task replaces it";
    /// Its node does not suit it any more.
    not_wanted_on_node(service: &str, node: &str) = "{service} must not run on {node} any more";
    /// The task ended, and another task follows.
    replaced(successor: &str, delay_ns: Duration, policy: Message) =
        "replaced by {successor} after a delay of {delay_ns}; the {policy}";
    /// The task ended, and an update replaced it before a restart did.
    replaced_in_update(successor: &str) = "replaced by {successor} in an update or rollback";
    /// The task ended and was not restarted. An update replaced it later.
    updated_after_giving_up(successor: &str, policy: Message) =
        "not restarted (the {policy}), and later replaced by {successor} in an update or rollback";
    /// The task ended, and its restart policy allows another task, which has not been created.
    not_replaced_yet() = "no task has replaced it so far";
    /// The task ended, and no other task follows.
    given_up(policy: Message) = "not replaced; the {policy}";
}

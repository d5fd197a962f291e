//! What `explain` says about a service or a node.
//!
//! A `verdict` is the answer in a few words, with which its sentence begins in every language. A
//! `place` has its preposition, as in `on worker1`. The playground fetches the Korean of this file
//! only with an explanation, so no other report may send these messages.

use super::{Message, messages};
use crate::base::units::Duration;
use crate::state::model::TaskState;

messages! {
    in "explanation";

    /// The verdict on a service whose nodes or groups differ by more than one task.
    uneven(service: &str) = "{service} is uneven";
    /// The verdict on a service that lacks tasks.
    incomplete(service: &str) = "{service} is incomplete";
    /// The verdict on a service whose groups are level.
    even_over_label(service: &str, label: &str) = "{service} is spread evenly over {label}";
    /// The verdict on a service whose nodes are level.
    even_over_nodes(service: &str, count: u64) = "{service} is spread evenly over its {count} eligible nodes";
    /// The verdict on an even service that also has tasks on nodes that are no longer eligible.
    even_as_allowed(service: &str) = "{service} is as even as its eligible nodes allow";
    /// The verdict on a service that has no choice of nodes.
    on_only_node(service: &str) = "{service} is on its only eligible node";
    /// The verdict on a service with too few tasks to be even or uneven.
    has(service: &str, tasks: Message) = "{service} has {tasks}";
    /// The verdict on a global service.
    global(service: &str) = "{service} is global";
    /// The verdict on a job.
    job(service: &str, count: u64) = "{service} is a job that has completed {count} {count?task|tasks}";

    /// The summary of a replicated service.
    replicated_summary(verdict: Message, event: Message, at_ns: Duration, tasks: Message) =
        "{verdict} since {event} at {at_ns}: it has {tasks}";
    /// The summary of a service whose verdict already says where its tasks are.
    short_summary(verdict: Message, event: Message, at_ns: Duration) = "{verdict} since {event} at {at_ns}";
    /// The summary of a global service.
    global_summary(verdict: Message, tasks: Message, event: Message, at_ns: Duration) =
        "{verdict}, and has {tasks} since {event} at {at_ns}";
    /// The summary of a job.
    job_summary(verdict: Message, tasks: Message) = "{verdict}, and now has {tasks}";
    /// A summary, and the tasks that have no node.
    with_pending(summary: Message, count: u64) = "{summary}, with {count} pending";

    /// A node as a place.
    on_node(node: &str) = "on {node}";
    /// The nodes with one value of a spread label as a place.
    in_group(group: Message) = "in {group}";
    /// Too many nodes to name, as a place.
    on_nodes(count: u64) = "on {count} nodes";
    /// Too many groups to name, as a place.
    in_groups(count: u64) = "in {count} groups";
    /// The group of the nodes that lack the spread label.
    unlabelled_group() = "the group without the label";
    /// The tasks of a service that has none on a node.
    no_tasks() = "no task on any node";
    /// The tasks in one place.
    tasks_at(count: u64, place: Message) = "{count} {count?task|tasks} {place}";
    /// The tasks in one place, where it is clear that tasks are counted.
    count_at(count: u64, place: Message) = "{count} {place}";
    /// The tasks in several places.
    places(places: Vec<Message>) = "{places}";
    /// The two ends of an imbalance.
    extremes(count: u64, total: u64, fullest: Message, other_count: u64, emptiest: Message) =
        "{count} of its {total} {total?task|tasks} {fullest} and {other_count} {emptiest}";
    /// An imbalance inside a group.
    within(tasks: Message, group: Message) = "{tasks}, within {group}";
    /// The tasks on all nodes together.
    total(count: u64) = "{count} {count?task|tasks}";
    /// The tasks on each of many nodes that are level.
    per_node(count: u64) = "{count} per node";
    /// The tasks on the emptiest and on the fullest of many nodes.
    range_per_node(fewest: u64, most: u64) = "{fewest} to {most} per node";
    /// The tasks that have no node.
    pending(count: u64) = "{count} pending";

    /// The service that is explained, as the subject of an event.
    this_service() = "it";
    /// The event with which an imported service begins.
    imported(service: Message) = "{service} was imported";
    /// The event with which a service begins.
    created(service: Message) = "{service} was created";
    /// The event of a new number of replicas.
    scaled_to(service: Message, replicas: u64) = "{service} was scaled to {replicas}";
    /// The event of a new size of a job.
    scaled(service: Message) = "{service} was scaled";
    /// The event of a new spec of the tasks.
    updated(service: Message) = "{service} was updated";
    /// The event of a rollback.
    rolled_back(service: Message) = "{service} was rolled back";
    /// The event of several tasks that end, some with an error.
    tasks_failed(nodes: &[String]) = "tasks began to fail on {nodes}";
    /// The event of several tasks that end without an error.
    tasks_exited(nodes: &[String]) = "tasks began to exit on {nodes}";
    /// The event of one task that ends.
    task_ended(nodes: &[String]) = "a task ended on {nodes}";
    /// The event of other tasks that make room for a pending one.
    room_freed(nodes: &[String]) = "room was freed on {nodes}";
    /// The event of new nodes.
    nodes_joined(nodes: &[String]) = "{nodes} joined";
    /// The event of a drain.
    nodes_drained(nodes: &[String]) = "{nodes} {nodes?was|were} drained";
    /// The event of a pause.
    nodes_paused(nodes: &[String]) = "{nodes} {nodes?was|were} paused";
    /// The event that ends a drain or a pause.
    nodes_activated(nodes: &[String]) = "{nodes} became active";
    /// The event of nodes that the managers give up.
    nodes_down(nodes: &[String]) = "{nodes} {nodes?was|were} marked as down";
    /// The event of nodes that are no longer down.
    nodes_back(nodes: &[String]) = "{nodes} came back";
    /// The event of new labels.
    nodes_relabelled(nodes: &[String]) = "the labels of {nodes} changed";
    /// The event of a new role or description.
    nodes_changed(nodes: &[String]) = "{nodes} {nodes?was|were} updated";
    /// The event of nodes that are removed from the swarm.
    nodes_removed(nodes: &[String]) = "{nodes} {nodes?was|were} removed";
    /// Events that are shown as one.
    several_events() = "several events happened";
    /// The events that a long history leaves out.
    more_events(count: u64) = "{count} more events";
    /// An event that has a further effect after later ones.
    continued(event: Message) = "{event} (continued)";

    /// An import has no decisions to quote.
    history_unknown() = "The history of the imported tasks is not known";
    /// The scheduler's decision cannot be quoted.
    reason_unknown() = "The reason is not known, because the decision could not be replayed";
    /// Why tasks have ended.
    last_error(#[quoted] error: &str) = "The last error was \"{error}\"";
    /// Why tasks have ended, with a cause that docker does not show.
    last_error_with_cause(#[quoted] error: &str, cause: Message) = "The last error was \"{error}\": {cause}";
    /// Why new labels move tasks.
    constraints_enforced() = "Swarm stops a task whose node no longer meets its constraints";
    /// Why a service stays uneven.
    no_rebalancing() = "Swarm does not move running tasks to even out a service";
    /// Limits do less than they seem to.
    limits_ignored() = "The scheduler ignores limits; only reservations count";
    /// A spread preference does less than it seems to.
    unlabelled_share(label: &str) = "The nodes without the label {label} get a share too";
    /// A constraint does less than it seems to.
    missing_key_passes(key: &str) = "A node without {key} meets a constraint with `!=`";
    /// Why an update can make a service uneven.
    old_task_counts() = "With start-first, the task that is being replaced still counts on its node";
    /// A decision of the scheduler.
    goes_to(task: &str, node: &str, reason: Message) = "{task} goes to {node}, because {reason}";
    /// A decision that was made before the event that it explains.
    earlier(at_ns: Duration, decision: Message) = "At {at_ns}, {decision}";
    /// What would have avoided a decision.
    to_prevent(remedy: Message) = "To prevent that, {remedy}";
    /// Why a node or a group has become the emptiest.
    unreplaced(tasks: &[String], group: Message) = "{tasks} left {group}, and no replacement had been placed by then";
    /// The tasks that scaling down has taken.
    scaling_stops(tasks: &[String]) = "Scaling down stops {tasks}";
    /// Why scaling down has taken a task.
    scaling_picks(task: &str, reason: Message) = "It picks {task}, because {reason}";

    /// A node takes no task while it is down.
    is_down() = "is down";
    /// A node takes no task while it is drained.
    is_drained() = "is drained";
    /// A node takes no task while it is paused.
    is_paused() = "is paused, so it gets no new task, not even for one that has ended";
    /// A node takes no task while its state is unknown.
    is_not_ready() = "is not ready";
    /// A node has no task of a service, because it takes none at all.
    node_unavailable(state: Message) = "the node {state}";
    /// A node has no task of a service because of a constraint.
    constraint_unmet(constraint: &str) = "the node does not meet the constraint {constraint}";
    /// A node has no task of a service because of a reservation.
    lacks_room(reason: Message) = "the node lacks room: a task {reason}";
    /// A node has no task of a service because of the limit per node.
    at_limit(reason: Message) = "the node {reason}";
    /// A node has no task of a service because of a plugin.
    lacks_plugin(reason: Message) = "the node has {reason}";
    /// A global job is done with a node.
    job_completed() = "the job has completed there";
    /// The task of a global service still waits for the scheduler.
    unconfirmed() = "the scheduler has not confirmed the task yet";
    /// The task of a global service has ended for good.
    not_replaced(state: TaskState, policy: Message) = "the last task is {state}, and has not been replaced; {policy}";
    /// A global service has no task for a node yet.
    not_created() = "the managers have not created one";
    /// The last task of a node has completed.
    last_completed() = "the last task there has completed";
    /// The last task of a node has ended by itself.
    last_ended(#[quoted] error: &str) = "the last task there ended with \"{error}\"";
    /// An event has taken the last task of a node.
    last_left(event: Message, at_ns: Duration) =
        "the last task there left when {event} at {at_ns}, and none has come since";
    /// A node is newer than the last decision.
    joined_later(task: &str, node: &str) = "the node joined only after {task} had gone to {node}";
    /// A node was as good as the chosen one.
    lost_tie(at_ns: Duration, task: &str, node: &str) = "at {at_ns} {task} went to {node}, which won a tie";
    /// A node was busier than the chosen one.
    lost_to_emptier(at_ns: Duration, task: &str, node: &str) =
        "at {at_ns} {task} went to {node}, which had fewer tasks in all";
    /// A node has lost by another rule.
    lost(at_ns: Duration, task: &str, node: &str, reason: Message) =
        "at {at_ns} {task} went to {node} (the reason then: {reason})";
    /// A service has no task to place.
    service_is_empty() = "the service has no task on any node";
    /// An import has no decision against a node.
    imported_elsewhere() = "the tasks were imported on other nodes, and their history is not known";
    /// The decision against a node cannot be quoted.
    not_replayed() = "other nodes were chosen, by a decision that could not be replayed";
    /// An untraced run has no decision against a node.
    not_recorded() = "other nodes were chosen, and this run has no record of why";
    /// A node lacks so many services that the decisions are not looked up.
    none_stayed() = "no task was placed here, or none has stayed";

    /// The verdict on an empty node.
    node_is_empty(node: &str) = "{node} has no task";
    /// The verdict on a node with tasks.
    node_has(node: &str, count: u64) = "{node} has {count} {count?task|tasks}";
    /// The summary of a node with tasks.
    node_summary(verdict: Message, services: Vec<Message>) = "{verdict}: {services}";
    /// The summary of a node with too many services to name.
    long_node_summary(verdict: Message, services: Vec<Message>, count: u64) =
        "{verdict}: {services} and {count} more";
    /// The tasks of one service on a node.
    count_of(count: u64, service: &str) = "{count} of {service}";
    /// Why the node that is explained takes no task.
    node_state(state: Message) = "It {state}";
    /// How much of a node is reserved.
    reserved(cpus: &str, cpus_total: &str, memory: &str, memory_total: &str) =
        "Tasks reserve {cpus} of its {cpus_total} CPUs and {memory} of its {memory_total}";
    /// The CPUs that the tasks of a service hold on a node.
    holds_cpus(cpus: &str) = "{cpus} CPU reserved";
    /// The memory that the tasks of a service hold on a node.
    holds_memory(memory: &str) = "{memory} of memory reserved";
    /// A port that a task publishes on its node.
    holds_port(port: &str) = "port {port}";
    /// Stands for the name of a service whose tasks have outlived it.
    removed_service() = "(removed)";

    /// The managers' counts stand still.
    no_quorum() = "The managers have lost their quorum, so no task is placed or replaced";
    /// The managers' counts are out of date.
    no_engine(nodes: &[String]) = "No engine is running on {nodes}, but the managers still count the tasks there";
}

//! The rules that decide where a task goes, and which task is removed.
//!
//! A group is the nodes with one value of a spread label, written `zone=a`. `count` is about the
//! chosen node or group, and `other_count` about its rival, both just before the decision.
//! `other_total` includes the tasks that the scheduler places in the same batch.

use super::{Message, messages};

messages! {
    in "reason";

    /// The filters decide.
    only_node() = "it is the only node that passes the filters";
    /// The filters decide within the chosen group.
    only_node_of_group() = "it is the only node there that passes the filters";
    /// The orchestrator has created the task for its node.
    global() = "its service is global, and has one task for each node that can run it";
    /// The nodes that have the same value of a label.
    group(label: &str, value: &str) = "{label}={value}";
    /// The nodes that lack a label.
    unlabelled(label: &str) = "the group without the label {label}";
    /// The spread preference decides for the group with fewer tasks.
    emptier_group(label: &str, group: Message, count: u64, other: Message, other_count: u64) =
        "the service is spread over {label}, and {group} has fewer of its tasks ({count}) than {other} ({other_count})";
    /// The task is within the even share of its group.
    share(label: &str, group: Message, count: u64, other: Message, other_total: u64) =
        "the service is spread over {label}, and {group} has only {count} of its tasks so far, and {other} will end up with {other_total}";
    /// The tasks do not divide evenly among the groups.
    group_tie(label: &str, group: Message, count: u64, other: Message) =
        "the service is spread over {label}, and {group} wins a tie with {other} at {count} {count?task|tasks} each";
    /// The emptier group cannot take its share.
    group_full(other: Message, other_total: u64) =
        "{other} has room for only {other_total} {other_total?task|tasks} of the service";
    /// The share of a group without room goes to a group that has enough.
    handed_on(source: Message, group: Message, count: u64, other: Message, other_total: u64) =
        "the scheduler gives a share to {source}, which cannot take it, and then hands it on by outdated counts. So \
         {group} gets more although it has {count}, and {other} stays at {other_total}";
    /// The scheduler does not begin with the emptiest group.
    filled_first(group: Message, count: u64, other: Message, other_total: u64) =
        "the scheduler fills the groups one at a time, and not the emptiest first. So {group} gets more although it \
         has {count}, and {other} stays at {other_total}";
    /// A batch does not compare all nodes again for each task.
    turn(batch: u64, count: u64, node: &str, other_count: u64) =
        "it is next in turn: the scheduler deals out {batch} tasks at once, without comparing all nodes again. It \
         has {count} of the service, and {node} has {other_count}";
    /// The next level of a decision.
    within(group: Message, node: &str, reason: Message) = "Within {group}, {node} gets it, because {reason}";
    /// How the run decides a tie.
    broken_by_name() = "This run breaks ties by name";
    /// How the run decides a tie.
    broken_by_seed() = "This run breaks ties at random";
    /// How the run decides a tie.
    broken_by_choice() = "This run breaks the tie by its `choices`";
    /// The real odds of a tie.
    favourite(node: &str, count: u64, total: u64) =
        "A real swarm favours {node}, which wins this tie {count} times in {total} if the nodes have joined in the same order";
    /// The real odds of a tie cannot be computed.
    unknown_favourite() = "A real swarm may favour one of them, with odds that are not known here";
    /// What helps against the share of a group without a label.
    label_nodes(nodes: &[String], label: &str) =
        "give {nodes} one of the existing values of the label {label}, even if no task is to run there";

    /// Scaling down to zero.
    all_removed() = "no task is kept";
    /// Scaling down begins with these.
    unsettled_slot() = "tasks that have no node yet, or that are being replaced, go first";
    /// Scaling down evens out the nodes.
    fullest_node(node: &str, count: u64, kept: u64) =
        "the fullest nodes lose tasks first: {node} has {count} of the service, and no node keeps more than {kept}";
    /// Scaling down between equally full nodes.
    not_running(node: &str, other: &str, kept: u64, task: &str) =
        "only one of {node} and {other} can keep {kept}, and {task} on {other} is running while this task is not";
    /// Scaling down between equally full nodes.
    higher_slot(node: &str, other: &str, kept: u64, task: &str) =
        "only one of {node} and {other} can keep {kept}, and {task} on {other} has a lower number";
    /// Scaling down within a node.
    order_on_node() = "On a node, the tasks that are not running go first, and then those with the highest numbers";
    /// Scaling down can make a spread uneven.
    removal_ignores_spread() = "Scaling down ignores spread preferences";
    /// SwarmKit's sort is not stable.
    unstable_removal() = "With more than 12 replicas, a real swarm may pick another of the equal tasks";

    /// A spread preference that names no label.
    spread_ignored(service: &str, #[quoted] spread: &str) =
        "Swarm ignores the spread of {service} over `{spread}`, since it only takes `node.labels.NAME` and `engine.labels.NAME`";
    /// A spread preference that forms a single group.
    spread_unlabelled(service: &str, #[quoted] spread: &str) =
        "the spread of {service} over `{spread}` has no effect while no node has that label";
    /// A constraint lacks the prefix of its label.
    correct_constraint(wrong: &str, right: &str) = "write {right} instead of {wrong}";
    /// The task that an update replaces holds the room.
    stop_first() = "use the update order stop-first, so that the old task makes room";
    /// A remedy that only helps after another.
    first_then(first: Message, then: Message) = "first {first}; then {then}";
    /// Remedies that each place a task.
    either(first: Message, others: Message) = "{first}, or {others}";
}

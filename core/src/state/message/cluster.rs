//! Managers, nodes and the network.

use super::{CommandLine, Message, messages};

messages! {
    in "cluster";

    /// Managers are unreachable, and the others can lose another one.
    managers_unreachable(managers: &[String], left: u64, total: u64) =
        "{managers} {managers?is|are} unreachable: {left} of {total} managers are still a majority, \
         so the swarm keeps working";
    /// Managers are unreachable, and the others are just a majority.
    managers_unreachable_last_majority(managers: &[String], left: u64, total: u64) =
        "{managers} {managers?is|are} unreachable: {left} of {total} managers are still a majority, \
         but if one more fails, nothing can be changed";
    /// So many managers are unreachable that the others cannot decide anything.
    quorum_lost(managers: &[String], left: u64, total: u64) =
        "{managers} {managers?is|are} unreachable: {left} of {total} managers {left?is|are} not a majority. \
         Running tasks keep running, but nothing can be changed and tasks that end are not replaced";
    /// The only manager is unreachable.
    only_manager_unreachable(manager: &str) =
        "{manager}, the only manager, is unreachable. Running tasks keep running, but nothing can be \
         changed and tasks that end are not replaced";
    /// A majority is there, and has not elected a leader yet.
    no_leader() =
        "the managers have no leader until they elect one. \
         Running tasks keep running, but nothing can be changed and tasks that end are not replaced";

    /// A worker is DOWN.
    node_down(node: &str) = "{node} is down, so its tasks are replaced on other nodes";
    /// A worker is DOWN, and had no tasks to replace.
    empty_node_down(node: &str) = "{node} is down, so it gets no tasks";
    /// A worker does not answer, and the managers have not marked it DOWN yet.
    node_silent(node: &str) =
        "{node} does not answer, but the managers replace its tasks only after it has missed three \
         heartbeats";
    /// A worker is drained.
    node_drained(node: &str) =
        "{node} is drained, so its tasks are replaced on other nodes, and it gets no new ones";
    /// A worker is paused.
    node_paused(node: &str) = "{node} is paused, so it keeps its tasks and gets no new ones";

    /// What starts a node that has lost power.
    start_node(line: CommandLine) = "{line} starts that node again";
    /// What is left to do about a node whose machine has left the swarm.
    forget_node(line: CommandLine) =
        "its machine has left the swarm, so {line} removes the entry, and `docker swarm join` \
         there adds a new node";
    /// What lets a frozen engine go on.
    thaw_node(line: CommandLine) = "{line} lets its engine continue";
    /// What repairs the network.
    heal_network(line: CommandLine) = "{line} repairs the network";
    /// A majority of managers has to reach each other.
    connect_majority(line: CommandLine) =
        "a majority of the managers has to reach each other; {line} repairs the network";
    /// What keeps the quorum of a swarm that has three managers or more.
    keep_majority(total: u64, spare: u64) =
        "{total} managers survive the loss of only {spare} at a time. Spread them over three zones, and restart them one by one";
    /// What brings a node back, after its tasks were replaced.
    tasks_stay_away(remedy: Message) = "{remedy}; tasks do not move back on their own";
    /// What lets a node take tasks again.
    activate_node(line: CommandLine) = "{line} lets it take new tasks";
}

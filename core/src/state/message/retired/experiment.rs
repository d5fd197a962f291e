//! The retired messages of the family `experiment`.

use crate::state::message::{CommandLine, Message, messages};

messages! {
    in "experiment";

    /// A service always had its tasks.
    all_run() = "all run";
    /// The number of nodes that have tasks of a service.
    on_nodes(count: u64) = "on {count} {count?node|nodes}";
    /// A row with one of its cells, as the answer of a variant.
    answer(what: Message, value: Message) = "{what}: {value}";
    /// An answer that is good news, with bad news that lasts.
    but(answer: Message, other: Message) = "{answer}, but {other}";
    /// The usual outcome, and a frequent bad one of the same row.
    or(answer: Message, other: Message) = "{answer} or {other}";
    /// The answer of a variant without any finding.
    nothing_wrong() = "nothing goes wrong";
    /// An answer that depends on chance.
    by_chance(answer: Message, count: u64, runs: u64) = "{answer} (in {count} of {runs} runs)";
    /// Why the quorum is lost.
    no_majority(left: u64, total: u64, needed: u64) =
        "{left} of {total} {left?is|are} left, and a majority takes {needed}";
    /// Why a command is refused.
    needs_quorum() = "without a quorum, no manager takes a command";
    /// Why tasks are missing after a step.
    after_step(step: CommandLine, lost: u64, wanted: u64) =
        "after {step}, {lost} of {wanted} {lost?is|are} missing";
    /// Why tasks are missing during an update.
    stops_first(lost: u64, wanted: u64) =
        "the update stops old tasks before new ones serve, so {lost} of {wanted} {lost?is|are} missing";
    /// Why tasks are missing after a fault during an update.
    struck_during_update(step: CommandLine, lost: u64, wanted: u64) =
        "{step} strikes while the update stops old tasks first, so {lost} of {wanted} {lost?is|are} missing";
    /// How an outage has ended.
    until_runs_on(cause: Message, node: &str) = "{cause}, until a new task runs on {node}";
    /// Why tasks are missing for good.
    not_replaced() = "without a quorum, no task is replaced";
    /// Why a service has so many tasks.
    wanted(count: u64) = "the swarm was asked for {count}";
    /// Why the tasks of a service are on so many nodes.
    eligible(tasks: u64, nodes: u64) =
        "it has {tasks} {tasks?task|tasks}, and may use {nodes} {nodes?node|nodes}";
    /// A node has fewer tasks than others, with docker's error.
    failed_to_start(node: &str, #[quoted] error: &str) = "its last task on {node} failed to start, with \"{error}\"";
    /// A node has fewer tasks than others because of its availability.
    node_is_paused(node: &str) = "{node} is paused, so it keeps the tasks that it has and gets no new ones";
    /// No more is known of a difference.
    follows_from(changes: &[String]) = "it follows from {changes}";
}

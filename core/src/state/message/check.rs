//! The requirements that `check` tests under failures, what violates them, and what helps.

use super::{AnyOf, Message, messages};
use crate::base::units::Duration;

messages! {
    in "check";

    /// An expectation of the scenario.
    expected(line: u64, claim: Message) = "line {line}: {claim}";
    /// At least one task serves at every moment.
    served(service: &str) = "{service} is served at every moment";
    /// A service with one task never has two that serve.
    alone(service: &str) = "{service} never runs twice";
    /// As many tasks serve at the end as without failures.
    recovers(service: &str) = "{service} runs again in the end";
    /// The update of a service ends as it does without failures.
    updated(service: &str) = "the update of {service} comes to its end";
    /// No more requests fail than without failures.
    answered(client: &str) = "no request of {client} fails because of it";
    /// No task moves away from its local volume.
    keeps_data(service: &str) = "{service} keeps its data";

    /// What helps against `served`.
    spread_replicas() = "replicas on several nodes would keep serving";
    /// The same for a service whose data is on its node.
    share_data() =
        "its data is on one node. To serve from another, use shared storage or let the program replicate the data";
    /// The same for a service that has several tasks on one node.
    allow_more_nodes() = "if its tasks gather on one node, allow more nodes and set `max_replicas_per_node`";
    /// What helps against `alone`.
    refuse_second() =
        "swarm cannot stop a task on an unreachable node, so the storage has to lock out the second \
         one";
    /// What helps against `updated`.
    continue_update() =
        "any update of the service resumes it; --update-failure-action and \
         --update-max-failure-ratio keep it from pausing";
    /// What helps against requests that fail during a deployment, in which no node fails.
    retry_in_deployment() = "let clients retry";
    /// What helps against `answered`.
    retry_requests() =
        "let clients retry, or use a load balancer that checks the health of the nodes";

    /// What helps if an expectation about `running` fails.
    running_and_serving() =
        "`running` counts as docker does, with tasks on lost nodes; `serving` counts containers that \
         really run";

    /// For how long no task served.
    nobody_serves(lasting_ns: Duration) = "no task serves for {lasting_ns}";
    /// What was seen instead, and for how long.
    seen_for(seen: Message, lasting_ns: Duration) = "{seen} for {lasting_ns}";
    /// What was seen instead, if it had not ended when the run did.
    seen_to_end(seen: Message, lasting_ns: Duration) = "{seen}, for at least {lasting_ns} (until the run ended)";
    /// No task served, and none did when the run ended.
    nobody_serves_to_end(lasting_ns: Duration) = "no task serves for at least {lasting_ns} (until the run ended)";
    /// The state of an update that has not completed.
    update_state(state: &str) = "{state}";
    /// How many requests failed.
    requests_fail(failed: u64, sent: u64) = "{failed} of {sent} fail";

    /// Nothing fails.
    nothing() = "nothing";
    /// A node has no power.
    power(subjects: AnyOf) = "{subjects} loses power";
    /// All nodes with a label have no power.
    zone(subjects: AnyOf) = "every node with {subjects} loses power";
    /// A node reaches no other.
    network(subjects: AnyOf) = "{subjects} is cut off";
    /// An engine is killed, and its containers run on.
    engine(subjects: AnyOf) = "the engine of {subjects} is killed";
    /// An engine hangs, and its containers run on.
    freeze(subjects: AnyOf) = "the engine of {subjects} hangs";
    /// The process of a task ends.
    process(subjects: AnyOf) = "the process of {subjects} ends";
    /// An engine shuts down with its containers.
    stop(subjects: AnyOf) = "the engine of {subjects} shuts down";
    /// Overlay networks carry nothing from or to a node.
    data(subjects: AnyOf) = "the data path of {subjects} is blocked";
    /// A node and the others drop each other's tasks.
    gossip(subjects: AnyOf) = "the gossip of {subjects} is blocked";
    /// The health check of a task fails.
    unhealthy(subjects: AnyOf) = "{subjects} turns unhealthy";
    /// A node shuts down its engine, and starts again at once.
    reboots(subjects: AnyOf) = "{subjects} reboots";
    /// The tasks of a service are replaced, or those of several at the same moment.
    is_updated(subjects: AnyOf) = "{subjects} is updated";
    /// A service is updated to an image that exits at its start.
    gets_bad_release(subjects: AnyOf) = "{subjects} gets a bad release";
    /// Several failures in one run.
    failures(first: Message, others: Message) = "{first}, {others}";

    /// A node fails in any way.
    node_fails(node: &str) = "{node} fails";
    /// The process of any task ends.
    any_process_ends() = "the process of a task ends";

    /// When the failure came.
    at(at: &str) = "at {at}";
    /// What failed, and when.
    subject_at(subject: &str, at: &str) = "{subject} at {at}";
    /// With which seed, where nothing failed.
    seed(seed: &str) = "seed {seed}";

    /// How many runs there were, without any failure.
    runs_without_failure(runs: u64) = "{runs} {runs?run|runs} without a failure";
    /// How many runs there were.
    runs(runs: u64, single: u64, lasting_ns: Duration) =
        "{runs} {runs?run|runs}, {single} of them with one failure that lasts {lasting_ns}";
    /// Not all possible failures were tried.
    sampled(runs: Message, possible: u64) = "{runs} (sampled from {possible})";
    /// Some runs had several failures.
    with_several(runs: Message, several: u64) = "{runs}, {several} with several";
}

//! The sentences of the narrator: what has just happened, how the swarm stands, and what it waits
//! for.

use super::{CommandLine, Message, messages};
use crate::base::units::Duration;

messages! {
    in "narration";

    /// The trigger of a chain of causes, as a sentence of its own.
    happened(event: Message) = "{event}";
    /// Engines run again.
    engine_started(nodes: &[String]) = "Docker started again on {nodes}";
    /// Frozen engines run again.
    thawed(nodes: &[String]) = "Docker resumed on {nodes}";
    /// The availability of nodes was set to `active`.
    activated(nodes: &[String]) = "{nodes} became active again, which moves no running task";
    /// All partitions have ended.
    healed() = "the network was repaired";
    /// Machines have become nodes.
    joined(nodes: &[String]) = "{nodes} joined the swarm";
    /// Nodes that were down have a session again.
    marked_ready(nodes: &[String]) = "the managers heard from {nodes} again";
    /// No leader can write any longer.
    leader_lost() = "the swarm lost its leader";
    /// No majority of the managers can agree any longer.
    quorum_lost() = "the managers lost their quorum";
    /// A leader can write.
    elected(nodes: &[String]) = "{nodes} became the leader";
    /// Services were created.
    created(services: &[String]) = "the {services?service|services} {services} {services?was|were} created";
    /// Services were removed.
    removed(services: &[String]) = "the {services?service|services} {services} {services?was|were} removed";
    /// The tasks of services have a new spec.
    update_began(services: &[String]) = "an update of {services} began";
    /// The tasks of services have their previous spec.
    rollback_began(services: &[String]) = "a rollback of {services} began";
    /// An update or a rollback has stopped after a failure.
    update_paused(services: &[String]) = "the managers paused the update of {services}";
    /// An update has replaced all tasks.
    update_completed(services: &[String]) = "the update of {services} completed";
    /// A rollback has replaced all tasks.
    rollback_completed(services: &[String]) = "the rollback of {services} completed";
    /// The managers no longer want tasks.
    told_to_stop(tasks: &[String]) = "the managers told {tasks} to stop";
    /// The managers no longer want the tasks of a node that is down.
    given_up(tasks: &[String]) = "{tasks} {tasks?was|were} given up";
    /// The first tasks of their slots run.
    started(tasks: &[String], nodes: &[String]) = "{tasks} started on {nodes}";
    /// Later tasks of their slots run.
    replaced(tasks: &[String], nodes: &[String]) = "{tasks?a replacement|replacements} for {tasks} started on {nodes}";
    /// Processes have finished their warm-up.
    listening(tasks: &[String]) = "{tasks} began to accept connections";
    /// Nodes have reported the failure of tasks that the managers had given up before.
    reported_late(tasks: &[String], nodes: &[String]) =
        "{nodes} reported the old {tasks?container|containers} of {tasks} as failed";
    /// Commands have failed for lack of a leader.
    refused(#[quoted] command: CommandLine, nodes: &[String]) = "{command} failed on {nodes}, because it reached no leader";
    /// Workers were given the role of managers.
    promoted(nodes: &[String]) = "{nodes} {nodes?was|were} promoted to {nodes?a manager|managers}";
    /// Managers were given the role of workers.
    demoted(nodes: &[String]) = "{nodes} {nodes?was|were} demoted to {nodes?a worker|workers}";
    /// Labels of nodes were added, changed or removed.
    relabelled(nodes: &[String]) = "the labels of {nodes} changed";
    /// Managers have begun a campaign.
    campaigned(nodes: &[String]) = "{nodes} called an election, and asked the other managers for their votes";
    /// Votes have reached a candidate.
    voted(nodes: &[String], candidate: &str) = "{nodes} voted for {candidate}";
    /// Refusals have reached a candidate.
    refused_vote(nodes: &[String], candidate: &str) = "{nodes} refused to vote for {candidate}";
    /// The scheduler has given tasks their nodes.
    assigned(tasks: &[String], nodes: &[String]) = "the scheduler assigned the new {tasks?task|tasks} {tasks} to {nodes}";
    /// The scheduler has assigned more tasks than a sentence can name.
    assigned_many(count: u64, nodes: &[String]) = "the scheduler assigned {count} new tasks to {nodes}";

    /// A headline with two clauses.
    both(first: Message, second: Message) = "{first}, and {second}";
    /// The heartbeat timeout of nodes is over.
    timed_out(nodes: &[String]) = "no heartbeat came from {nodes}, so the leader marked {nodes?it|them} as down";
    /// No node has passed all filters.
    unplaced(tasks: &[String]) = "the scheduler found no suitable node for {tasks}";
    /// Tasks have failed with an error that is too long for a headline.
    failed(tasks: &[String]) = "{tasks} failed";
    /// A candidate has won an election.
    won(node: &str, votes: u64, managers: u64) = "{node} became the leader with {votes} of {managers} votes";
    /// An outage has ended.
    recovered(service: &str, lasting_ns: Duration) = "{service} is back after {lasting_ns}";
    /// An outage has ended, but some requests still fail.
    partly_recovered(service: &str, lasting_ns: Duration) = "{service} answers again in part, after {lasting_ns}";
    /// An outage has begun, although a task runs on a node that is cut off.
    out_of_reach(service: &str) = "{service} runs, but cannot be reached";
    /// A replacement has started while the task that it replaces still runs.
    runs_twice(task: &str) = "two copies of {task} run now";
    /// A service wants another number of replicas.
    scaled(service: &str, before: u64, after: u64) = "{service} was scaled from {before} to {after} {after?replica|replicas}";
    /// An outage has begun.
    down(service: &str) = "{service} is down";
    /// A service has become under-replicated.
    lacks_tasks(service: &str, serving: u64, wanted: u64) = "only {serving} of the {wanted} tasks of {service} {serving?serves|serve}";
    /// A service is no longer under-replicated.
    has_all_tasks(service: &str) = "{service} has all its tasks again";
    /// Requests have failed after a time in which none did.
    requests_fail() = "requests fail";
    /// Requests have begun to fail, most of them for this reason.
    requests_fail_for(failure: Message) = "requests fail: {failure}";
    /// Requests no longer fail.
    requests_recovered() = "all requests are answered again";

    /// The swarm has no services apart from jobs.
    no_service(count: u64) = "the swarm has {count} {count?node|nodes} and no long-running service";
    /// No service lacks a task.
    all_running(count: u64) = "the {count} services have all their tasks running";
    /// How many wanted tasks of a service really run.
    running(service: &str, running: u64, wanted: u64) = "{service} has {running} of {wanted} tasks running";
    /// The same, while tasks that were told to stop still run.
    stopping(state: Message, count: u64) = "{state}, and {count} more {count?has|have} yet to stop";
    /// The same, while `docker service ls` counts containers that have ended.
    still_reported(state: Message, count: u64) = "{state}, but Docker still reports {count}";
    /// Further services lack tasks.
    more_lacking(count: u64) = "{count} more {count?service lacks|services lack} tasks";

    /// The heartbeat timeout of a node runs.
    awaits_heartbeat(node: &str) = "the managers wait for a heartbeat from {node}";
    /// A machine or its engine is starting.
    awaits_boot(node: &str) = "{node} is starting";
    /// The election timeout of a manager runs.
    awaits_election(node: &str) = "{node} waits before it calls an election";
    /// The delay of the restart policy runs.
    awaits_restart(task: &str) = "{task} waits for its restart delay";
    /// The delay of an update runs.
    awaits_next_batch(service: &str) = "the update of {service} waits for its delay";
    /// The monitoring period of an update runs.
    awaits_monitor(service: &str) = "the managers watch the new tasks of {service} for failures";

    /// The scheduler has chosen one of several equal nodes.
    tie(nodes: &[String]) = "it is in a tie with {nodes}; a real swarm picks {nodes?either|any of them}";
}

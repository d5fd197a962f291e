//! Chains of causes: an effect, what has set it off, and what the swarm then waited for.

use super::{CommandLine, Message, messages};
use crate::base::units::Duration;

messages! {
    in "cause";

    /// An effect with the events that have set it off.
    because(effect: Message, reason: Message) = "{effect} because {reason}";
    /// Several events that have led to one effect.
    and(first: Message, rest: Message) = "{first} and {rest}";
    /// Events that a sentence has no room for.
    more_events(count: u64) = "{count} more {count?event|events} followed";
    /// An event with its time since the start of the run.
    at(event: Message, at_ns: Duration) = "{event} at {at_ns}";
    /// Several equal events with the time of the last.
    last_at(event: Message, at_ns: Duration) = "{event} (the last at {at_ns})";
    /// An earlier event that has put a replica where it was lost together with the others.
    moved(event: Message, tasks: &[String]) = "{event} (which moved {tasks})";
    /// The failure of tasks whose nodes could not pull a private image.
    without_login(event: Message) =
        "{event} (the image is private and the nodes have no login; deploy with `--with-registry-auth` after `docker login`)";
    /// The failure of tasks, with the cause that Docker's error leaves out.
    with_hidden_cause(event: Message, cause: Message) = "{event} ({cause})";
    /// The kernel has killed containers at their limit.
    over_memory_limit(limit: &str) = "the process needs more memory than its limit of {limit}";
    /// The kernel has killed the largest container of a node.
    node_out_of_memory(memory: &str) =
        "the node's {memory} of memory are used up, so the kernel kills its largest container";
    /// A node can neither pull an image nor fall back on its own.
    registry_away() = "the registry is away, and the node does not have the image";
    /// A node has the image of a task, but not under the name that the task uses.
    tag_missing() = "the registry is away, and the node has the image only by its digest, not by this tag";
    /// A node may not pull a private image.
    no_login() = "the image is private, and the service has no login for it";
    /// A cause that Docker's error leaves out, with what helps.
    with_remedy(cause: Message, remedy: Message) = "{cause}; {remedy}";
    /// What helps a container that exceeds its limit.
    raise_memory_limit() = "raise `--limit-memory`, or let the process use less";
    /// What helps a node that runs out of memory.
    reserve_memory() = "give each service a `--reserve-memory` and a `--limit-memory` that match what it uses";
    /// What helps a node that cannot pull.
    bring_image() = "bring the registry back, or pull the image on every node beforehand";
    /// What helps a service that has lost its digest.
    keep_digest() = "roll the service back, and deploy with `--resolve-image changed` until the registry is back";
    /// What helps a service with a private image.
    send_login() = "deploy with `--with-registry-auth` after `docker login`";
    /// A chain on one line.
    with_parts(sentence: Message, parts: Vec<Message>) = "{sentence} ({parts})";
    /// One wait of a chain with its duration.
    part(lasting_ns: Duration, wait: Message) = "{lasting_ns} {wait}";

    /// An outage that has ended.
    was_down(service: &str, lasting_ns: Duration) = "{service} was down for {lasting_ns}";
    /// An outage that goes on.
    is_down(service: &str, lasting_ns: Duration) = "{service} has been down for {lasting_ns}";
    /// An outage during which tasks on isolated nodes could still answer clients there.
    seen_from_outside(outage: Message, nodes: &[String]) = "{outage} (seen from outside {nodes})";
    /// The first start of a service was held up.
    started_late(service: &str, lasting_ns: Duration) = "{service} took {lasting_ns} to become available";
    /// No task of a service has been available so far.
    never_available(service: &str) = "{service} has never been available";
    /// A time in which some replicas were missing.
    was_short(service: &str, available: u64, desired: u64, lasting_ns: Duration) =
        "{service} had {available}/{desired} replicas available for {lasting_ns}";
    /// Some replicas are still missing.
    is_short(service: &str, available: u64, desired: u64, since_ns: Duration) =
        "{service} has had {available}/{desired} replicas available since {since_ns}";
    /// An update waits for ever.
    update_stuck(service: &str) = "the update of {service} is stuck";
    /// An update has stopped after a failure.
    update_paused(service: &str) = "the update of {service} is paused";
    /// An update was taken back after a failure.
    update_rolled_back(service: &str) = "the update of {service} was rolled back";
    /// A majority of the managers had to elect another leader.
    leader_was_lost(lasting_ns: Duration) = "the managers took {lasting_ns} to notice the loss of their leader and to elect one";
    /// The managers had no majority for a while.
    quorum_was_lost(lasting_ns: Duration, left: u64, total: u64, needed: u64) =
        "the quorum was lost for {lasting_ns} ({left} of {total} {total?manager|managers} left, {needed} needed)";
    /// The managers still have no majority.
    quorum_is_lost(lasting_ns: Duration, left: u64, total: u64, needed: u64) =
        "the quorum has been lost for {lasting_ns} ({left} of {total} {total?manager|managers} left, {needed} needed)";
    /// The managers have no majority at the end of a run.
    quorum_stays_lost(left: u64, total: u64, needed: u64) =
        "the quorum is lost ({left} of {total} {total?manager|managers} left, {needed} needed)";
    /// A task has started on another node than the one with its volume or path.
    data_left(task: &str, #[quoted] storage: &str, new: &str, old: &str) =
        "{task} started on {new} and left the data in \"{storage}\" on {old}";
    /// A task has started without a mount that its predecessor had.
    data_unmounted(task: &str, #[quoted] storage: &str) = "{task} no longer mounts \"{storage}\"";
    /// The volume or path of a task no longer exists.
    data_destroyed(task: &str, #[quoted] storage: &str, node: &str) = "the data of {task} in \"{storage}\" on {node} is gone";
    /// The data of a database was in its container or in an anonymous volume.
    data_lost_with_task(task: &str, #[quoted] path: &str) = "{task} lost its data in \"{path}\" (no named volume holds it)";
    /// Other data was in a container or in an anonymous volume.
    cache_lost_with_task(task: &str, #[quoted] path: &str) = "{task} lost its data in \"{path}\" (perhaps only a cache)";
    /// A command was typed on a node whose engine did not answer.
    command_lost(command: CommandLine, node: &str, at_ns: Duration) = "{command}, typed on {node} at {at_ns}, failed";
    /// A command needed the leader of the managers.
    command_without_leader(command: CommandLine, node: &str, at_ns: Duration) =
        "{command}, typed on {node} at {at_ns}, reached no leader";

    /// Machines have crashed.
    power_lost(nodes: &[String]) = "{nodes} lost power";
    /// Machines were wiped.
    disk_lost(nodes: &[String]) = "{nodes} lost {nodes?its disk|their disks}";
    /// Engines were killed.
    engine_killed(nodes: &[String]) = "the {nodes?engine|engines} of {nodes} {nodes?was|were} killed";
    /// Engines were shut down.
    engine_stopped(nodes: &[String]) = "the {nodes?engine|engines} of {nodes} {nodes?was|were} stopped";
    /// Engines hang.
    frozen(nodes: &[String]) = "the {nodes?engine|engines} of {nodes} hung";
    /// Agents hang.
    stalled(nodes: &[String]) = "the {nodes?agent|agents} of {nodes} hung";
    /// A partition has begun.
    cut_off(nodes: &[String]) = "{nodes} {nodes?was|were} cut off";
    /// The data path port was closed.
    data_blocked(nodes: &[String]) = "the overlay traffic of {nodes} was blocked";
    /// The gossip port was closed.
    gossip_blocked(nodes: &[String]) = "the gossip of {nodes} was blocked";
    /// Nodes have run `docker swarm leave`.
    left(nodes: &[String]) = "{nodes} left the swarm";
    /// A manager has run `docker node rm`.
    removed(nodes: &[String]) = "{nodes} {nodes?was|were} removed from the swarm";
    /// A manager has run `docker swarm init --force-new-cluster`.
    new_cluster(nodes: &[String]) = "{nodes} forced a new cluster";
    /// The availability of nodes was set to `drain`.
    drained(nodes: &[String]) = "{nodes} {nodes?was|were} drained";
    /// The availability of nodes was set to `pause`.
    node_paused(nodes: &[String]) = "{nodes} {nodes?was|were} paused";
    /// Nodes have ceased to meet the constraints of a service.
    node_changed(nodes: &[String]) = "the labels or the role of {nodes} changed";
    /// Managers have restarted with autolock.
    locked(nodes: &[String]) = "{nodes} came back locked";
    /// Nodes have restarted after the end of their certificates.
    expired(nodes: &[String]) = "{nodes} came back with {nodes?an expired certificate|expired certificates}";
    /// The managers have changed while workers were away.
    stranded(nodes: &[String]) = "{nodes} reached none of the managers that {nodes?it|they} knew";
    /// The heartbeats of nodes have timed out, although the nodes themselves were in order.
    marked_down(nodes: &[String]) = "the managers marked {nodes} as down";
    /// Nodes that had not failed were marked as down, usually because the manager that they used
    /// had failed.
    found_no_manager(nodes: &[String]) = "{nodes} reached no manager in time and {nodes?was|were} marked as down";
    /// The tasks of a service got a new spec.
    updated(services: &[String]) = "{services} {services?was|were} updated";
    /// The tasks of a service got their previous spec.
    rolled_back(services: &[String]) = "{services} {services?was|were} rolled back";
    /// The number of replicas has changed.
    scaled(services: &[String]) = "{services} {services?was|were} scaled";
    /// Containers got SIGKILL from a fault or a command.
    killed(tasks: &[String]) = "{tasks} {tasks?was|were} killed";
    /// A command has sent containers another signal to stop.
    signalled(tasks: &[String]) = "a command stopped {tasks}";
    /// A command has paused containers.
    container_paused(tasks: &[String]) = "{tasks} {tasks?was|were} paused";
    /// A fault makes health checks fail.
    fails_checks(tasks: &[String]) = "the health check of {tasks} began to fail";
    /// Processes have ended by themselves.
    exited(tasks: &[String], code: u64) = "{tasks} exited with code {code}";
    /// Containers have failed their health checks.
    unhealthy(tasks: &[String]) = "{tasks} became unhealthy";
    /// Tasks have failed, with docker's error.
    failed(tasks: &[String], #[quoted] error: &str) = "{tasks} failed with \"{error}\"";
    /// The constraint enforcer has counted the reservations of a job's completed tasks.
    displaced(tasks: &[String], job: &str) =
        "the engine bug `jobs-hold-reservations` rejected {tasks} to make room for completed tasks of {job}";
    /// The scheduler could not place tasks, with docker's error.
    unplaced(tasks: &[String], error: &str) = "the scheduler answered \"{error}\" for {tasks}";

    /// A wait for the heartbeat timeout.
    until_marked_down(node: &str) = "until the managers marked {node} as down";
    /// A wait for an election.
    until_leader() = "until the managers had a leader again";
    /// A wait for managers to reach each other.
    until_majority() = "until a majority of the managers was connected";
    /// A wait for the repair of a node.
    until_back(node: &str) = "until {node} was back";
    /// A wait for `docker swarm unlock`.
    until_unlocked(node: &str) = "until {node} was unlocked";
    /// A wait for `docker swarm init --force-new-cluster`.
    until_new_cluster(node: &str) = "until {node} forced a new cluster";
    /// A wait for an update or a rollback to get to a slot.
    until_updated(task: &str) = "until an update or rollback replaced {task}";
    /// The time before a further trigger.
    until_event(event: Message) = "until {event}";
    /// A wait for the replacement of a task, with what was wrong with that task.
    which(wait: Message, state: Message) = "{wait}, which {state}";
    /// No published port led to the replaced task.
    had_wrong_port() = "did not listen on the target of a published port";
    /// The replaced task had no node, with docker's error.
    was_pending(error: &str) = "was pending with \"{error}\"";
    /// The restart policy had given the replaced task no successor.
    was_given_up(policy: Message) = "had not been restarted (the {policy})";
    /// The replaced task ran on an isolated node.
    was_unreachable() = "could not be reached";
    /// A wait for the one node that can take a task, with docker's error.
    until_only_node(node: &str, task: &str, error: &str) = "until {node} was back; {task} was pending with \"{error}\"";
    /// A wait for a predecessor that takes longer to stop than the managers wait.
    until_stop_timeout(task: &str) = "until the managers stopped waiting for the old container of {task} to exit";
    /// A wait for the orchestrator.
    until_created(task: &str) = "until the managers created a new task for {task}";
    /// The time of replacements that ended without an error before they became available.
    until_failed(task: &str, count: u64) = "until {count} new {count?task|tasks} for {task} had ended without serving";
    /// The time of one replacement that did not become available, with docker's error.
    until_start_failed(task: &str, #[quoted] error: &str) = "until an attempt to start {task} had failed with \"{error}\"";
    /// The time of a restart loop, with docker's error for the last attempt.
    while_starts_failed(task: &str, #[quoted] error: &str) = "while {task} failed to start again and again, last with \"{error}\"";
    /// A wait for the scheduler, with docker's error.
    until_placed(task: &str, error: &str) = "until a node could take {task}, which was pending with \"{error}\"";
    /// A wait for the predecessor of a task.
    until_stopped(task: &str) = "until the old container of {task} had stopped";
    /// A wait for the delay of the restart policy.
    until_restart_delay() = "until the restart delay was over";
    /// Any other wait of a replacement that is ready.
    until_released(task: &str) = "until the managers let {task} start";
    /// A wait for the image and the creation of the container.
    until_prepared(task: &str, node: &str) = "until {node} had prepared the image, the networks and the container of {task}";
    /// A task has lost the race `network-join`.
    until_network_joined(task: &str, node: &str) =
        "until {node} had joined the network of {task} (the bug gossip-sync-waits, fixed in Docker 29.6.0)";
    /// A wait for the start of a container.
    until_started(task: &str, node: &str) = "until {task} had started on {node}";
    /// A wait for the first good health check.
    until_healthy(task: &str) = "until {task} had passed its health check";
    /// A wait for the warm-up of a process.
    until_listening(task: &str) = "until the process of {task} listened";
    /// A wait for the end of a partition, or of another isolation.
    until_reachable(task: &str) = "until {task} could be reached again";
    /// A wait for `docker unpause`.
    until_unpaused(task: &str) = "until {task} was unpaused";

    /// A wait that has not ended.
    so_far(state: Message) = "so far, and {state}";
    /// Nobody can replace a task.
    no_leader() = "the managers have no leader to replace tasks";
    /// A task is pending, with docker's error.
    pending(task: &str, error: &str) = "{task} is pending with \"{error}\"";
    /// The restart policy gives a task no successor.
    not_replaced(task: &str, policy: Message) = "{task} is not replaced (the {policy})";
    /// A task has no successor for another reason.
    no_successor(task: &str) = "no task has replaced {task}";
    /// The managers have not given up the task of a lost node.
    not_noticed(task: &str, node: &str) = "the managers still expect {task} to run on {node}";
    /// A task has no process yet.
    not_started(task: &str) = "the new container of {task} has not started";
    /// The health check of a task has not passed.
    not_healthy(task: &str) = "{task} has not passed its health check";
    /// A process is warming up.
    not_listening(task: &str) = "the process of {task} does not listen yet";
    /// No published port leads to a process.
    wrong_port(task: &str) = "the process of {task} does not listen on the target of a published port";
    /// A container is paused.
    still_paused(task: &str) = "{task} is paused";
    /// A container runs on an isolated node.
    unreachable(task: &str, node: &str) = "the rest of the swarm cannot reach {task} on {node}";
}

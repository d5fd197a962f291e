//! The rows of a timetable, and the steps of a scenario. They are in the present tense, as a
//! teacher tells a run.

use super::{CommandLine, Message, messages};
use crate::base::units::Duration;

messages! {
    in "timetable";

    /// A node that a step names by its role.
    the_leader() = "the leader";
    /// A node that a step names by a task.
    node_of(task: &str) = "the node of {task}";
    /// The nodes that a step names by a service.
    nodes_of(service: &str) = "every node of {service}";
    /// A step names the managers.
    all_managers() = "all managers";
    /// A step names the workers.
    all_workers() = "all workers";
    /// A step names nodes by a label or a constraint.
    nodes_with(condition: &str) = "the nodes with {condition}";

    /// A step drains nodes. `count` is 1 for the singular, here and below.
    drained(nodes: Message, count: u64) = "{nodes} {count?is|are} drained";
    /// A step makes nodes active.
    activated(nodes: Message, count: u64) = "{nodes} {count?is|are} active again";
    /// Machines begin an orderly shutdown.
    shut_down(nodes: Message, count: u64) = "{nodes} {count?shuts|shut} down";
    /// Machines have finished their shutdown.
    off(nodes: Message, count: u64) = "{nodes} {count?is|are} off";
    /// Machines crash.
    lose_power(nodes: Message, count: u64) = "{nodes} {count?loses|lose} power";
    /// Machines or their engines are started again.
    come_back(nodes: Message, count: u64) = "{nodes} {count?comes|come} back";
    /// Machines become nodes.
    join(nodes: Message, count: u64) = "{nodes} {count?joins|join} the swarm";
    /// Machines are wiped.
    lose_disks(nodes: Message, count: u64) = "{nodes} {count?loses its disk|lose their disks}";
    /// Engines shut down.
    engines_stop(nodes: Message, count: u64) = "the {count?engine|engines} of {nodes} {count?stops|stop}";
    /// An engine is killed.
    engine_killed(nodes: Message) = "the engine of {nodes} is killed";
    /// An engine is frozen.
    engine_hangs(nodes: Message) = "the engine of {nodes} hangs";
    /// Only the parts of an engine that belong to the swarm hang.
    agent_hangs(nodes: Message) = "the agent of {nodes} hangs";
    /// A frozen engine resumes.
    engine_continues(nodes: Message) = "the engine of {nodes} continues";
    /// A step kills the process of a task.
    killed(task: &str) = "{task} is killed";
    /// A step lets the health check of a task fail.
    falls_ill(task: &str) = "{task} becomes unhealthy";
    /// A partition begins.
    cut_off(nodes: Message) = "a partition cuts off {nodes}";
    /// A partition in one direction begins.
    muted(nodes: Message) = "the messages of {nodes} stop arriving";
    /// The data path of nodes is blocked.
    overlay_blocked(nodes: Message) = "the overlay traffic of {nodes} is blocked";
    /// The gossip of nodes is blocked.
    gossip_blocked(nodes: Message) = "the gossip of {nodes} is blocked";
    /// A link gets another latency.
    slow(nodes: Message, latency_ns: Duration) = "the latency between {nodes} becomes {latency_ns}";
    /// A link gets its usual latency.
    fast(nodes: Message) = "the latency between {nodes} becomes normal";
    /// All faults of the network end.
    healed() = "the network is repaired";
    /// A tag of a registry moves.
    pushed(#[quoted] image: &str) = "a new build of {image} is pushed";
    /// A service is declared to call others.
    calls(service: &str, #[quoted] upstreams: &str) = "{service} begins to call {upstreams}";
    /// A waiting command is interrupted.
    interrupted(nodes: Message) = "Ctrl-C is pressed on {nodes}";
    /// Machines reboot.
    reboot(nodes: Message, count: u64) = "{nodes} {count?reboots|reboot}";
    /// A command is typed on the first machine.
    runs(#[quoted] command: CommandLine) = "{command} runs";
    /// A command is typed on other machines.
    run_on(nodes: Message, count: u64, #[quoted] command: CommandLine) = "{nodes} {count?runs|run} {command}";
    /// A command ends with an error.
    and_fails(step: Message) = "{step}, and fails";
    /// All registries stop.
    registries_away() = "the registry goes away";
    /// All registries start again.
    registries_back() = "the registry is back";
    /// One registry stops.
    registry_away(#[quoted] host: &str) = "the registry {host} goes away";
    /// One registry starts again.
    registry_back(#[quoted] host: &str) = "the registry {host} is back";
    /// A failure or a repair has nothing to act on.
    idle_step(why: Message) = "a step changes nothing: {why}";

    /// All managers are lost.
    no_manager_left() = "the quorum is lost: no manager is left";
    /// Too few managers can agree.
    quorum_lost(needed: u64, total: u64, left: u64) = "the quorum is lost: it needs {needed} of {total} managers, and has {left}";
    /// Enough managers are back.
    quorum_back() = "the quorum is back, but there is no leader yet";
    /// No leader can write any longer.
    leader_lost() = "the swarm has no leader";
    /// Managers win elections.
    lead(nodes: Message, count: u64) = "{nodes} {count?becomes the leader|lead in turn}";
    /// The heartbeat timeout of nodes is over.
    marked_down(nodes: Message, count: u64) = "{nodes} {count?is|are} marked as down";
    /// Nodes to which nothing has happened are marked as down.
    miss_heartbeats(nodes: Message, count: u64) =
        "{nodes} {count?reaches|reach} no manager in time, and {count?is|are} marked as down";
    /// Nodes that were down have a session again.
    ready_again(nodes: Message, count: u64) = "{nodes} {count?is|are} Ready again";
    /// Machines have rebooted by themselves.
    booted(nodes: Message, count: u64) = "{nodes} {count?is|are} up again";
    /// Managers wait for `docker swarm unlock`.
    locked(nodes: Message, count: u64) = "{nodes} {count?is|are} locked";
    /// Nodes were away for too long.
    expired(nodes: Message, count: u64) = "{nodes} {count?has an expired certificate|have expired certificates}";
    /// Nodes reach none of the managers that they know.
    stranded(nodes: Message, count: u64) = "{nodes} {count?finds|find} no manager";
    /// The tasks of services have a new spec.
    update_begins(services: Message) = "the update of {services} begins";
    /// An update stops after a failure.
    update_paused(services: Message) = "Swarm pauses the update of {services}";
    /// An update has replaced all tasks.
    update_complete(services: Message) = "the update of {services} is complete";
    /// A failed update is undone.
    rollback_begins(services: Message) = "Swarm rolls {services} back";
    /// A rollback stops after a failure.
    rollback_paused(services: Message) = "Swarm pauses the rollback of {services}";
    /// A rollback has replaced all tasks.
    rollback_complete(services: Message) = "the rollback of {services} is complete";
    /// The first request that fails is sent.
    requests_fail() = "requests begin to fail";

    /// Containers that no task manages.
    plain(names: Message, count: u64) = "the plain {count?container|containers} {names}";
    /// The scheduler finds no node, and gives this error.
    pending(tasks: Message, count: u64, #[quoted] error: &str) = "{tasks} {count?is|are} pending: {error}";
    /// Processes start.
    start(tasks: Message, count: u64) = "{tasks} {count?starts|start}";
    /// A start, with the image of a service that has had several.
    with_image(start: Message, #[quoted] image: &str) = "{start} with {image}";
    /// A task or its start, with its machine.
    on_host(what: Message, host: &str) = "{what} on {host}";
    /// A start that has waited for the restart delay.
    after_delay(start: Message) = "{start}, after the restart delay";
    /// A replacement has waited for its image or its networks, far beyond the restart delay.
    after_preparation(start: Message) = "{start}, after a long time in the state Preparing";
    /// A start of a process that listens on a port that nothing leads to.
    on_wrong_port(start: Message) = "{start}, but nothing listens on the target port";
    /// Tasks become healthy.
    pass_checks(tasks: Message, count: u64) = "{tasks} {count?passes its health check|pass their health checks}";
    /// Processes finish their warm-up.
    listen(tasks: Message, count: u64) = "{tasks} {count?begins|begin} to listen";
    /// Clients can connect again.
    serve(tasks: Message, count: u64) = "{tasks} {count?serves|serve}";
    /// Tasks leave the load balancers before they stop.
    told_to_stop(tasks: Message, count: u64) = "{tasks} {count?is|are} told to stop";
    /// The health checks of tasks fail.
    unhealthy(tasks: Message, count: u64) = "{tasks} {count?is|are} unhealthy";
    /// Containers are paused.
    paused(tasks: Message, count: u64) = "{tasks} {count?is|are} paused";
    /// Clients no longer reach running tasks.
    out_of_reach(tasks: Message, count: u64) = "{tasks} {count?runs|run} on, out of reach";
    /// Processes end after a signal.
    stop(tasks: Message, count: u64) = "{tasks} {count?stops|stop}";
    /// Unhealthy tasks are stopped.
    stop_as_unhealthy(tasks: Message, count: u64) =
        "{tasks} {count?fails its health check, and is|fail their health checks, and are} stopped";
    /// The managers no longer want tasks on their nodes.
    evicted(tasks: Message, count: u64) =
        "{tasks} {count?stops, since its node no longer suits it|stop, since their nodes no longer suit them}";
    /// Processes end, and the managers do not hear how.
    exit(tasks: Message, count: u64) = "{tasks} {count?exits|exit}";
    /// Processes end without an error.
    exit_with_zero(tasks: Message, count: u64) = "{tasks} {count?exits|exit} with 0";
    /// Processes end with Docker's error.
    fail(tasks: Message, count: u64, #[quoted] error: &str) = "{tasks} {count?fails|fail}: \"{error}\"";
    /// Nodes reject tasks with Docker's error.
    rejected(tasks: Message, #[quoted] error: &str) = "{tasks} cannot start: \"{error}\"";
    /// An event with the reason that Docker's error or a count leaves out.
    with_reason(event: Message, reason: Message) = "{event} ({reason})";
    /// The replacement of a task ends like it.
    repeated_once(end: Message) = "{end}; the same for 1 replacement";
    /// The replacements of a task end like it.
    repeated(end: Message, count: u64, period_ns: Duration) = "{end}; the same for {count} replacements, about every {period_ns}";
    /// The rows before repeat for other tasks.
    same(tasks: Message) = "the same for {tasks}";
    /// The rows on one task repeat for others.
    same_as(tasks: Message, model: &str) = "the same for {tasks} as for {model}";
    /// Rows on tasks are left out.
    more(tasks: Message) = "more happens to {tasks}";
    /// Rows on tasks are left out, and the last start among them has this image.
    more_with_image(tasks: Message, #[quoted] image: &str) = "more happens to {tasks}; a task starts with {image}";
    /// Later rounds of a restart loop have changed which containers run.
    keep_restarting(tasks: Message, count: u64) = "{tasks} {count?keeps|keep} restarting";
    /// The rest of a long timetable is left out.
    cut(count: u64) = "… (cut: {count} more rows)";

    /// The log of a run is full.
    end_unknown() = "not known, because the run has too many events";
    /// The clauses of the last row.
    clauses(first: Message, rest: Message) = "{first}; {rest}";
    /// The managers no longer want tasks whose containers run, and whose replacements do not.
    still_running(tasks: Message, count: u64) = "{tasks} {count?is|are} given up, but still running";
    /// Slots end without a task.
    not_replaced(tasks: Message, count: u64) = "{tasks} {count?is|are} not replaced";
    /// Scaling down has taken tasks that had no container.
    removed(tasks: Message, count: u64) = "{tasks} {count?is|are} removed";
    /// Slots are in a restart loop.
    looping(tasks: Message, count: u64) = "{tasks} {count?is|are} restarted again and again";
    /// Slots end with two containers.
    running_twice(tasks: Message, count: u64) = "{tasks} {count?is|are} running twice";
    /// Tasks never reach the scheduler.
    still_new(tasks: Message, count: u64) = "{tasks} {count?is|are} still in the state New";
    /// Containers are paused at the end.
    still_paused(tasks: Message, count: u64) = "{tasks} {count?is|are} still paused";
    /// Tasks have no node at the end.
    still_pending(tasks: Message, count: u64) = "{tasks} {count?is|are} still pending";
    /// Updates never end.
    stuck(services: Message, count: u64) = "the {count?update|updates} of {services} {count?is|are} stuck";
    /// The events have not affected these tasks.
    untouched(tasks: Message, count: u64) = "{tasks} {count?is|are} untouched";
    /// The events have not affected more tasks than a sentence can name.
    many_untouched(count: u64) = "{count} tasks are untouched";
    /// The images that really run at the end.
    running_images(service: &str, images: Message) = "the running tasks of {service} have {images}";
    /// Nodes were lost, but never had the status `Down`.
    back_unnoticed(nodes: Message, count: u64) = "{nodes} {count?is|are} back without having been marked as down";
    /// Nodes could run their former tasks again.
    back_empty(nodes: Message, count: u64) = "{nodes} {count?is|are} back, without tasks";
    /// Nodes have the status `Down` at the end.
    listed_down(nodes: Message, count: u64) = "{nodes} {count?is|are} listed as Down";
    /// Nodes were removed from the swarm.
    unlisted(nodes: Message, count: u64) = "{nodes} {count?is|are} no longer listed";
    /// Nodes are lost, and not marked as down.
    unreachable(nodes: Message, count: u64) = "{nodes} {count?is|are} unreachable";
    /// A local volume with its machine.
    volume(#[quoted] volume: &str, node: &str) = "the volume {volume} on {node}";
    /// Volumes have outlasted their services.
    still_there(volumes: Message, count: u64) = "{volumes} {count?is|are} still there";
    /// The failed requests of the whole run.
    requests_failed(failed: u64, sent: u64) = "{failed} of {sent} requests failed";
    /// The last of more things than a sentence can name.
    others(count: u64) = "{count} more";
    /// Two things in a longer list.
    comma(first: Message, rest: Message) = "{first}, {rest}";
}

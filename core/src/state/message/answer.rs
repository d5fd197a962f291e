//! The sentences with which an experiment answers its question. They have no full stop.

use super::{AnyOf, CommandLine, Message, messages};
use crate::base::units::Duration;

messages! {
    in "answer";

    /// Two or more sentences.
    sentences(first: Message, rest: Message) = "{first}. {rest}";
    /// A sentence that is bad news.
    harm(sentence: Message) = "{sentence}";
    /// A sentence that is only true of some runs.
    in_runs(sentence: Message, count: u64, runs: u64) = "{sentence} in {count} of {runs} runs";
    /// The variants have the same outcomes.
    no_difference() = "The variants have the same outcome";
    /// The variants differ no more than the runs of a single one do.
    only_chance() = "The variants differ only by chance";
    /// A variant has an invalid command, or a change that could not be made.
    has_errors() = "The scenario does not run as written";
    /// No run has a harm.
    nothing_wrong() = "Nothing goes wrong";

    /// A sentence whose counts are rounded.
    about(sentence: Message) = "About {sentence}";
    /// A time that was rounded.
    roughly(time: Message) = "about {time}";
    /// The share of the requests that fail, rounded down.
    share_fails(percent: u64, requests: Message) = "{percent}% of the {requests} fail";
    /// What happens in all runs, although the answer had no room for it.
    in_every_run(sentences: Message) = "In every run: {sentences}";
    /// Another ending.
    in_some_runs(sentences: Message, count: u64, runs: u64) = "In {count} of {runs} runs: {sentences}";
    /// What happens in all runs that meet the condition of an answer, which had no room for it.
    in_those_runs(sentences: Message) = "Also in those runs: {sentences}";
    /// Another ending of the runs that meet the condition of an answer.
    in_some_of_those_runs(sentences: Message, count: u64, runs: u64) = "In {count} of those {runs} runs: {sentences}";

    /// The start for which an answer holds, with the number of runs that have it.
    that_is_if(condition: Message, count: u64, runs: u64) = "That is if {condition}, as in {count} of {runs} runs";
    /// The part of an answer that holds for one start, after the harms that every start has.
    if_start(condition: Message, count: u64, runs: u64, sentences: Message) = "If {condition}, as in {count} of {runs} runs: {sentences}";
    /// Two clauses of a condition.
    and_also(first: Message, second: Message) = "{first}, and {second}";
    /// The last two things of a list.
    and(first: Message, second: Message) = "{first} and {second}";
    /// The nodes that an event strikes, among which chance decides.
    affected_nodes(count: u64) = "the affected {count?node|nodes}";
    /// The nodes that one of several events strikes, among which chance decides.
    nodes_affected_at(count: u64, at_ns: Duration) = "the {count?node|nodes} affected at {at_ns}";
    /// The tasks of nodes before the first event.
    nodes_have(nodes: Message, count: u64, tasks: Message) = "{nodes} {count?has|together have} {tasks}";
    /// The services that have no task on nodes before the first event.
    nodes_lack(nodes: Message, count: u64, services: Message) = "{nodes} {count?does|do} not have {services}";
    /// What nodes have, and the services that they lack.
    but_not(clause: Message, services: Message) = "{clause}, but not {services}";
    /// All the tasks of nodes.
    only(tasks: Message) = "only {tasks}";
    /// Nodes are empty.
    no_task() = "no task";
    /// Nodes are not empty.
    a_task() = "a task";
    /// Nodes have at least one task of a service.
    a_task_of(service: &str) = "a task of {service}";
    /// An event strikes no manager.
    nodes_are_workers(nodes: Message, count: u64) = "{nodes} {count?is a worker|are workers}";
    /// An event strikes a manager, but not the leader.
    nodes_do_not_lead(nodes: Message, count: u64) = "{nodes} {count?is|include} a manager, but not the leader";
    /// An event strikes the leader.
    nodes_lead(nodes: Message, count: u64) = "{nodes} {count?is|include} the leader";

    /// The harms of the runs that do not meet the condition of an answer.
    with_other_placements(harms: Message, count: u64) = "In {count} {count?run|runs} with another placement, {harms}";
    /// Two or more possible harms.
    harms(first: Message, rest: Message) = "{first}; {rest}";
    /// Services lose their data in some runs.
    can_lose_data(services: Message) = "the data of {services} can be lost";
    /// Services start on another node without their data in some runs.
    can_leave_data(services: Message) = "the data of {services} can be left behind";
    /// Services do not come back in some runs.
    can_stay_down(services: Message) = "{services} can stay down";
    /// The managers lose their majority in some runs.
    can_lose_quorum() = "the quorum can be lost";
    /// Services have an outage in some runs.
    can_be_down(services: Message, longest: Message) = "{services} can be down for up to {longest}";
    /// Services end with too few tasks in some runs.
    can_lack_replicas(services: Message) = "{services} can end with too few replicas";
    /// An update is stuck, paused or rolled back in some runs.
    update_can_fail(services: Message) = "the update of {services} can fail to complete";
    /// A replica has two containers in some runs.
    can_run_twice(services: Message) = "{services} can run twice";
    /// A command fails or hangs in some runs.
    command_can_fail() = "a command can fail";
    /// More than a few requests fail in some runs.
    requests_can_fail() = "many requests can fail";
    /// Some runs have a harm of another kind.
    can_go_wrong() = "something else can go wrong";

    /// Several services, of all of which a sentence is true.
    each_of(names: &[&str], last: &str) = "{names} and {last}";
    /// Several services or nodes, among which chance decides.
    any_of(names: AnyOf) = "{names}";

    /// Services are never down.
    stay_up(services: Message, count: u64) = "{services} {count?stays|stay} up";
    /// No service is ever down, and they are too many to name.
    every_service_stays_up(count: u64) = "All {count} services stay up";
    /// Services are down at the end, and do not come back.
    stay_down(services: Message, count: u64) = "{services} {count?stays|stay} down";
    /// Services end with 0 replicas on purpose.
    stay_off(services: Message, count: u64) = "{services} {count?stays|stay} off";
    /// Any other state of services, such as `down for 15s`.
    are(services: Message, count: u64, state: Message) = "{services} {count?is|are} {state}";
    /// Services are in a restart loop.
    keep_failing(services: Message) = "New tasks of {services} keep failing";
    /// The running and the wanted tasks of services at the end.
    end_with(services: Message, count: u64, running: u64, wanted: u64) =
        "{services} {count?ends|end} with {running}/{wanted} replicas";
    /// The completed and the wanted tasks of jobs at the end.
    complete(jobs: Message, count: u64, completed: u64, wanted: u64) = "{jobs} {count?completes|complete} {completed} of {wanted} tasks";
    /// How often jobs run, or how long their last run takes.
    job_does(jobs: Message, result: Message) = "The job {jobs} {result}";
    /// Any other count of tasks at the end.
    end_at(services: Message, count: u64, tasks: Message) = "{services} {count?ends|end} at {tasks}";
    /// The available tasks of services at the worst moment.
    drop_to(services: Message, count: u64, available: u64, wanted: u64) =
        "{services} {count?drops|drop} to {available}/{wanted} available replicas";
    /// Services never lose an available task.
    lose_none(services: Message, count: u64) = "{services} {count?loses|lose} no replica";
    /// The time in which services have too few available tasks.
    lack_replicas(services: Message, count: u64, lasting: Message) =
        "{services} {count?lacks|lack} replicas for {lasting}";
    /// A service with one replica has two containers for a while.
    run_twice(services: Message, count: u64, lasting: Message) =
        "{services} {count?has|have} two containers for {lasting}";
    /// A service with one replica still has two containers at the end.
    end_twice(services: Message, count: u64) = "{services} {count?ends|end} with two containers";
    /// The two containers of a replica have the same volume or path.
    with_shared_data(sentence: Message) = "{sentence}, which write to the same data";
    /// What has become of the volumes of services.
    data_is(services: Message, state: Message) = "The data of {services} is {state}";
    /// An update is stuck or paused, or was rolled back.
    update_is(services: Message, state: Message) = "The update of {services} is {state}";
    /// A rollback is stuck or paused.
    rollback_is(services: Message, state: Message) = "The rollback of {services} is {state}";
    /// How long an update takes, or that it has not ended.
    update_does(services: Message, result: Message) = "The update of {services} {result}";
    /// How long a rollback takes that a command has asked for, or that it has not ended.
    rollback_does(services: Message, result: Message) = "The rollback of {services} {result}";
    /// How long it takes until services are first available.
    start_does(services: Message, result: Message) = "The start of {services} {result}";
    /// The zones of the tasks at the end.
    spread_is(services: Message, placement: Message) = "The tasks of {services} are spread {placement}";
    /// The nodes of the tasks at the end.
    placement_is(services: Message, placement: Message) = "The placement of {services} is {placement}";
    /// The image of services at the end.
    end_with_image(services: Message, count: u64, image: Message) = "{services} {count?ends|end} with the image {image}";
    /// The image in the spec of services, some of whose tasks run another one.
    set_to_image(services: Message, count: u64, image: Message) = "{services} {count?is|are} set to the image {image}";
    /// The published ports of services at the end.
    publish(services: Message, count: u64, ports: Message) = "{services} {count?publishes|publish} {ports}";
    /// Tasks fail by themselves. `most` is the largest number in `tasks`, and `how` is about the
    /// last of them.
    tasks_fail(tasks: Message, most: u64, services: Message, how: Message) = "{tasks} of {services} {most?fails|fail} {how}";
    /// A number of tasks get a successor.
    replaces_of(tasks: Message, services: Message) = "Swarm replaces {tasks} of {services}";
    /// Tasks that are named get a successor.
    replaces(tasks: Message) = "Swarm replaces {tasks}";
    /// A number of tasks are no longer wanted.
    removes_of(tasks: Message, services: Message) = "Swarm removes {tasks} of {services}";
    /// Tasks that are named are no longer wanted.
    removes(tasks: Message) = "Swarm removes {tasks}";
    /// Docker counts other tasks than those that run.
    docker_counts(services: Message, replicas: Message) = "`docker service ls` shows {replicas} for {services}";
    /// The tasks of a service with their history.
    docker_lists(services: Message, tasks: Message) = "`docker service ps {services}` lists {tasks}";
    /// Whether the managers keep their majority.
    quorum_is(state: Message) = "The quorum is {state}";
    /// The time in which no manager leads.
    no_leader_for(lasting: Message) = "The swarm has no leader for {lasting}";
    /// Whether the managers keep their leader.
    leader_is(state: Message) = "The leader is {state}";
    /// The leader at the end.
    leads(node: Message) = "{node} leads at the end";
    /// The runs end with different leaders.
    leader_by_chance() = "Chance decides which manager leads at the end";
    /// The managers at the end.
    managers_are(nodes: Message, count: u64) = "The {count?manager at the end is|managers at the end are} {nodes}";
    /// The workers at the end.
    workers_are(nodes: Message, count: u64) = "The {count?worker at the end is|workers at the end are} {nodes}";
    /// All nodes are managers at the end.
    no_workers() = "The swarm ends without a worker";
    /// No node has lost its session.
    none_marked() = "No node is marked as down";
    /// The availability of the nodes at the end.
    at_the_end(state: Message) = "At the end, {state}";
    /// What has become of a container that no task manages.
    container_is(container: Message, state: Message) = "At the end, the container {container} is {state}";
    /// Requests fail. `most` is the largest number in `failed`.
    requests_fail(failed: Message, most: u64, sent: Message, requests: Message) =
        "{failed} of {sent} {requests} {most?fails|fail}";
    /// All requests are answered.
    no_requests_fail(requests: Message) = "No {requests} fail";
    /// The added clients have sent nothing during an outage.
    outage_without_requests(requests: Message) = "No {requests} were sent during an outage";
    /// The response times of a client.
    answers_within(client: Message, latency: Message) = "99% of the answers to {client} take at most {latency}";
    /// A command works, fails, or does not return.
    command_does(command: Message, result: Message) = "`{command}` {result}";
    /// The output of a command that changes nothing.
    prints(command: CommandLine, output: Message) = "{command} prints \"{output}\"";
    /// Whether an expectation holds.
    expectation(claim: Message, result: Message) = "The expectation \"{claim}\" {result}";

    /// Requests fail, and have not ceased to when the run ends.
    also_at_end(sentence: Message) = "{sentence}, up to the end";
    /// A sentence on one run, which stands for runs with other nodes or times too.
    or_much_the_same(sentence: Message) = "{sentence} (or much the same)";
    /// A topic of `measure` has no fact in any run.
    nothing_measured(topic: &str) = "The runs have nothing on `{topic}`";
    /// A topic of `measure` has a fact only in other runs than the shown one.
    nothing_measured_here(topic: &str) = "Only other runs have something on `{topic}`";
    /// An answer has no room for all harms.
    more_harm() = "The full report has further outages or losses of data";
    /// A plain container whose name differs from run to run.
    some_container_is(state: Message) = "At the end, a container that is no task is {state}";
    /// A command that only reads has printed more than a sentence can quote.
    command_succeeds(command: CommandLine) = "{command} succeeds";
    /// A node to which nothing has happened is marked as down.
    healthy_node_marked() = "A healthy node reaches no manager in time";
    /// A baseline has no event.
    nothing_changes() = "Nothing changes";
    /// The runs do not try what was asked.
    cannot_tell(reason: Message) = "Cannot tell more, because {reason}";
    /// A published port or a route of a proxy.
    never_answers(entrance: &str) = "{entrance} never answers";
    /// A variant runs as the baseline does.
    change_is_idle() = "the change has no effect in this scenario";
    /// A failure or a repair has nothing to act on.
    step_is_idle(at_ns: Duration, why: &str) = "the step at {at_ns} has no effect ({why})";
    /// A service or container has a limit on CPU, or on memory that its image does not state.
    limits_unread(name: &str) =
        "{name} never reaches its limit: processes use no CPU, and only the memory that `images.NAME.memory` states";
    /// An event has stopped a registry that nothing uses.
    registry_unused(host: &str, used: &[String]) = "the images come from {used}, and none from {host}";
    /// A registry in the swarm has lost its data, or left it behind.
    registry_emptied(service: &str) = "the model keeps the images of {service}, although its data is gone";
    /// A service or container has options that only a kernel would enforce.
    kernel_options_unread(name: &str) =
        "the model does not enforce the capabilities, sysctls or process limits of {name}";
    /// The variants differ in settings for updates.
    never_updated(service: &str) =
        "{service} is never updated, so its update settings are not used";
    /// The variants differ in what a failed update does.
    update_never_fails(service: &str) = "no new task of {service} fails, so its settings for a failed update are not used";
    /// The variants differ in settings for rollbacks.
    never_rolled_back(service: &str) = "{service} is never rolled back, so its rollback settings are not used";
    /// The variants differ in their restart policy.
    never_restarted(service: &str) = "{service} never loses a task, so its restart policy is not used";
    /// The variants differ in how tasks are stopped.
    never_stopped(service: &str) =
        "no task of {service} is told to stop, so its settings for that are not used";
    /// Services are in a restart loop, although their tasks succeed.
    keep_exiting(services: Message) =
        "The program of {services} succeeds, but is run again and again";
    /// The tasks of services have completed.
    finish(services: Message, count: u64) = "{services} {count?runs|run} to completion";
    /// A command exits with 0, whatever becomes of the tasks.
    command_accepted(command: Message) = "`{command}` exits with 0";
    /// An output that was compared before its values were hidden.
    prints_hidden(command: CommandLine, output: Message) =
        "{command} prints \"{output}\" (compared with its hidden values)";

    /// Tasks of any services. `most` is the largest number in `count`.
    tasks(count: Message, most: u64) = "{count} {most?task|tasks}";
    /// Tasks of one service.
    tasks_of(count: Message, most: u64, service: &str) = "{count} {most?task|tasks} of {service}";
    /// The task of a service that has one.
    only_task_of(service: &str) = "The task of {service}";
    /// The tasks of a service that had two before the events.
    both_tasks_of(service: &str) = "Both tasks of {service}";
    /// Every task that a service had before the events.
    all_tasks_of(total: u64, service: &str) = "All {total} tasks of {service}";
    /// A part of the tasks that a service had before the events.
    some_tasks_of(count: Message, total: u64, service: &str) = "{count} of {service}'s {total} tasks";
    /// Every task that was there before the events is kept.
    none_replaced() = "No running task is moved or replaced";
    /// A replacement, with the time in which its slot has no container.
    after_gap(sentence: Message, lasting: Message) = "{sentence}, after a gap of {lasting}";
    /// Tasks, or what happens to them, with their nodes.
    on_nodes(what: Message, nodes: Message) = "{what} on {nodes}";
    /// Each new task is on the node of its predecessor.
    on_same_nodes(sentence: Message, most: u64) = "{sentence} on the same {most?node|nodes}";
    /// Each slot ends on its first node, but some have been on others.
    back_on_same_nodes(sentence: Message, most: u64) =
        "{sentence}, and in the end {most?is back on its first node|are back on their first nodes}";
    /// No new task is on the node of its predecessor.
    on_other_nodes(sentence: Message, most: u64) = "{sentence} on {most?another node|other nodes}";
    /// The managers still list tasks whose containers are gone.
    stop_unnoticed(tasks: Message, most: u64) =
        "{tasks} {most?stops|stop} unnoticed, and {most?is|are} not replaced";
    /// Tasks have successors.
    are_replaced(tasks: Message, most: u64) =
        "{tasks} {most?is|are} replaced";
    /// Tasks have successors, and their containers still run.
    are_duplicated(tasks: Message, most: u64) =
        "{tasks} {most?keeps|keep} running, but {most?is|are} also replaced";
    /// Tasks got successors while their nodes were out of reach, and have stopped since.
    run_while_out_of_reach(tasks: Message, most: u64) =
        "{tasks} {most?keeps|keep} running for a while, but {most?is|are} replaced";
    /// The managers have given tasks up, and their containers run at the end.
    but_still_run(sentence: Message, most: u64) =
        "{sentence}, but the old {most?container keeps|containers keep} running";
    /// Slots are in a restart loop.
    fail_from_start(tasks: Message, most: u64) = "{tasks} {most?fails|fail} again and again";
    /// Tasks never reach the scheduler.
    stay_new(tasks: Message, most: u64) = "{tasks} {most?stays|stay} in the state New";
    /// The successors of tasks have no node.
    await_replacement(tasks: Message, most: u64) =
        "{tasks} {most?is|are} given up, and {most?its replacement stays|their replacements stay} pending";
    /// Slots are in a restart loop without an error.
    complete_in_loop(tasks: Message, most: u64) =
        "{tasks} {most?exits|exit} with 0, and {most?is|are} restarted each time";
    /// Tasks complete, and have no successors.
    complete_once(tasks: Message, most: u64) =
        "{tasks} {most?exits|exit} with 0, and {most?is|are} not restarted";
    /// Tasks fail or are shut down, and have no successors.
    are_not_replaced(tasks: Message, most: u64) =
        "{tasks} {most?is|are} given up, and not replaced";
    /// Tasks of a global service end because their nodes are no longer available.
    go_with_nodes(tasks: Message, most: u64) =
        "{tasks} {most?is|are} not replaced, since a global service has just one task on each available node";
    /// A service is scaled down or removed.
    are_removed(tasks: Message, most: u64) = "{tasks} {most?is|are} removed";
    /// Slots get their first tasks on a node.
    are_added(tasks: Message, most: u64) = "{tasks} {most?is|are} added";
    /// Slots exist only for a while.
    come_and_go(tasks: Message, most: u64) = "{tasks} {most?is|are} added and removed again";
    /// Tasks never get a node.
    stay_pending(tasks: Message, most: u64) = "{tasks} {most?stays|stay} pending";

    /// Nodes among which chance decides. `most` is the largest number in `count`.
    nodes(count: Message, most: u64) = "{count} {most?node|nodes}";
    /// Nodes are no longer listed.
    nodes_removed(nodes: Message, most: u64) = "{nodes} {most?is|are} removed from the swarm";
    /// Nodes have left, and were not removed.
    nodes_left(nodes: Message, most: u64) =
        "{nodes} {most?leaves|leave} the swarm, and {most?stays|stay} listed as down";
    /// Nodes have the status `Down` at the end.
    nodes_down(nodes: Message, most: u64) = "{nodes} {most?is|are} marked as down";
    /// The leader has not marked lost nodes by the end.
    nodes_down_unnoticed(nodes: Message, most: u64) =
        "{nodes} {most?is|are} out of reach, but not marked as down";
    /// Nodes are lost while no manager leads.
    nodes_down_without_leader(nodes: Message, most: u64) =
        "{nodes} {most?is|are} out of reach, with no leader to mark {most?it|them} as down";
    /// A step has drained nodes.
    nodes_drained(nodes: Message, most: u64) = "{nodes} {most?is|are} drained";
    /// A step has paused nodes.
    nodes_paused(nodes: Message, most: u64) =
        "{nodes} {most?is|are} paused, and {most?gets|get} no new tasks";
    /// Nodes were drained or paused for a while.
    nodes_reactivated(nodes: Message, most: u64) = "{nodes} {most?is|are} active again";
    /// Nodes had the status `Down`, and are ready again.
    nodes_back(nodes: Message, most: u64) = "{nodes} {most?is|are} marked as down for a while";
    /// Nodes were lost, but never had the status `Down`.
    nodes_back_unnoticed(nodes: Message, most: u64) =
        "{nodes} {most?is|are} back without having been marked as down";
    /// Nodes could run their former tasks again.
    nodes_return_empty(nodes: Message, most: u64) =
        "{nodes} {most?returns|return}, and {most?gets|get} no task back";
}

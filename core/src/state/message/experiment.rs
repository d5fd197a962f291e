//! The rows, the cells and the causes of an experiment.

use super::{Message, messages};
use crate::base::units::Duration;

messages! {
    in "experiment";

    /// A row: whether a majority of the managers could agree.
    quorum() = "quorum";
    /// Whether a manager could act.
    leader() = "leader";
    /// A row: the requests of all clients.
    requests() = "requests";
    /// A row: those of one of several clients.
    requests_of(client: &str) = "requests of {client}";
    /// A row: the response times of a client.
    latency_of(client: &str) = "answers to {client}";
    /// A row: the tasks of a service at the end.
    tasks_of(service: &str) = "{service} at the end";
    /// A row: its tasks at the worst moment.
    fewest_of(service: &str) = "{service}, fewest replicas";
    /// A row: the time until a service was first available.
    start_of(service: &str) = "start of {service}";
    /// A row: its last update.
    update_of(service: &str) = "update of {service}";
    /// A row: its volumes.
    data_of(service: &str) = "data of {service}";
    /// A row: whether its one replica had two containers.
    copies_of(service: &str) = "copies of {service}";
    /// A row: how many nodes have its tasks at the end.
    nodes_of(service: &str) = "placement of {service}";
    /// A row: any other finding about something.
    notice_of(subject: &str) = "warning about {subject}";
    /// A row: an expectation.
    expected(claim: Message) = "expected {claim}";

    /// The quorum, or data, was never lost.
    kept() = "kept";
    /// The quorum came back.
    lost_for(lasting_ns: Duration) = "lost for {lasting_ns}";
    /// It did not.
    lost() = "lost";
    /// A command has succeeded.
    works() = "works";
    /// It has failed.
    refused() = "fails";
    /// It has not returned by the end.
    hangs() = "hangs";
    /// From its start on, a service always had an available task.
    stays_up() = "stays up";
    /// None did for a while.
    down_for(lasting_ns: Duration) = "down for {lasting_ns}";
    /// None does at the end.
    stays_down() = "stays down";
    /// A service had several outages.
    down_often(count: u64, total_ns: Duration) = "down {count} times, {total_ns} in total";
    /// A service is down when the run ends, though it may come back.
    down_at_end(lasting_ns: Duration) = "down for the last {lasting_ns}";
    /// A service had no outage, but was without tasks on purpose.
    off_for(lasting_ns: Duration) = "off for {lasting_ns}";
    /// No task of a service was ever available.
    never_up() = "never up";
    /// A service had no outage, but its first start was held up.
    up_after(startup_ns: Duration) = "up only after {startup_ns}";
    /// So many of the wanted tasks were available.
    available(available: u64, wanted: u64) = "{available}/{wanted} available";
    /// A service has never lost an available task.
    none_lost() = "loses no replica";
    /// Data is still on its node, but its task does not run.
    unused() = "on disk, not in use";
    /// All requests were answered.
    none_fail() = "none fail";
    /// The added clients have sent nothing during an outage.
    outage_not_tested() = "not tested during an outage";
    /// Some were not.
    some_fail(failed: u64, sent: u64) = "{failed} of {sent} {failed?fails|fail}";
    /// The time within which 99 of 100 requests were answered.
    within(latency_ns: Duration) = "99% within {latency_ns}";
    /// So many of the wanted tasks run.
    running(running: u64, wanted: u64) = "{running}/{wanted}";
    /// An update has completed.
    takes(lasting_ns: Duration) = "takes {lasting_ns}";
    /// It waits for ever.
    stuck() = "stuck";
    /// It is paused.
    paused() = "paused";
    /// It was taken back.
    rolled_back() = "rolled back";
    /// A task has started without its data.
    left_behind() = "left behind";
    /// Data that is no database has gone with its task.
    cache_lost() = "lost (perhaps only a cache)";
    /// One replica had two containers.
    two_for(lasting_ns: Duration) = "two for {lasting_ns}";
    /// One replica still has two containers when the run ends.
    two_at_end() = "two until the end";
    /// A variant has a finding.
    yes() = "yes";
    /// An expectation holds.
    holds() = "holds";
    /// It does not.
    fails() = "fails";

    /// How often other seeds give a cell like this one, and the commonest other.
    often(count: u64, runs: u64, other: Message) = "in {count} of {runs} runs; otherwise {other}";
    /// The best and the worst of the cells that other seeds give.
    between(best: Message, worst: Message, runs: u64) = "in {runs} runs, from \"{best}\" to \"{worst}\"";

    /// A cause that only some variants have.
    in_variants(variants: &[String], cause: Message) = "in {variants?variant|variants} \"{variants}\": {cause}";
    /// The causes of several variants.
    causes(first: Message, rest: Message) = "{first}; {rest}";
    /// Why a service was off.
    switched_off(service: &str) = "{service} was scaled to 0 or removed";
    /// Why a command does not return.
    never_converges() = "what it waits for has not happened by the end";
    /// Why an update takes its time.
    update_stop_first(tasks: u64, at_once: u64) =
        "it replaces {tasks} {tasks?task|tasks}, {at_once} at a time, and stops each old one first";
    /// The same with the other order.
    update_start_first(tasks: u64, at_once: u64) =
        "it replaces {tasks} {tasks?task|tasks}, {at_once} at a time, and starts each new one first";
    /// A further reason for that.
    with_health_check(cause: Message) = "{cause}, waiting for each health check";
    /// Another one.
    with_slow_image(cause: Message, delay_ns: Duration) = "{cause}, with {delay_ns} more for each start";
    /// Why the tasks of a service are spread unevenly.
    not_rebalanced(nodes: u64) = "{nodes} {nodes?node|nodes} could take its tasks now, but Swarm does not move a running task to even out the load";
    /// A difference that other seeds do not show.
    only_chance(runs: u64) = "the difference is due to chance. In {runs} runs of each, the variants behave alike";

    /// A row: the tasks of a service by the label of their nodes.
    zones_of(service: &str, label: &str) = "{service} by {label}";
    /// A row: the time with fewer available tasks than a service has had.
    shortage_of(service: &str) = "{service} lacks replicas for";
    /// The tasks of a service by node or zone.
    tasks_at(places: Vec<Message>) = "{places}";
    /// The tasks on one node.
    count_at(count: u64, place: &str) = "{count} on {place}";
    /// The numbers of tasks on nodes that are not named, such as `2+1`.
    spread_as(counts: &str, places: u64) = "{counts} on {places} {places?node|nodes}";
    /// All tasks are on one node, which is not named.
    on_one_node(count: u64) = "{count} {count?task|tasks} on one node";
    /// The numbers of tasks in zones that are not named.
    zoned_as(counts: &str, places: u64) = "{counts} in {places} {places?zone|zones}";
    /// No task of a service runs.
    nowhere() = "nowhere";
    /// A number without words.
    number(count: u64) = "{count}";
    /// The least and the most of several runs.
    span(least: Message, most: Message) = "{least} to {most}";
    /// The quorum came back, after a time that varies.
    lost_span(span: Message) = "lost for {span}";
    /// An outage whose time varies.
    down_span(span: Message) = "down for {span}";
    /// Several outages whose total varies.
    down_often_span(span: Message) = "down repeatedly, {span} in total";
    /// An outage at the end whose time varies.
    down_at_end_span(span: Message) = "down for the last {span}";
    /// A service was off on purpose, for a time that varies.
    off_span(span: Message) = "off for {span}";
    /// A first start was held up, for a time that varies.
    up_after_span(span: Message) = "up only after {span}";
    /// Response times that vary.
    within_span(span: Message) = "99% within {span}";
    /// An update or a start whose time varies.
    takes_span(span: Message) = "takes {span}";
    /// One replica had two containers, for a time that varies.
    two_span(span: Message) = "two for {span}";
    /// Failed requests whose number varies, as that of all requests does.
    fail_span(span: Message) = "{span} fail";
    /// Failed requests whose number varies.
    fail_span_of(span: Message, sent: u64) = "{span} of {sent} fail";
    /// Two states that hold at once.
    and(answer: Message, other: Message) = "{answer}, and {other}";
    /// A cause from a run with another seed than the scenario's own.
    in_other_run(cause: Message) = "in a typical such run, {cause}";
    /// The delay as a further reason for the time of an update.
    with_update_delay(cause: Message, delay_ns: Duration) = "{cause}, with a delay of {delay_ns} after each task";
    /// The tasks in one zone.
    count_in(count: u64, place: &str) = "{count} in {place}";
    /// Why one replica had two containers.
    ran_on(task: &str, node: &str, reason: Message) =
        "{task} was replaced because {reason}, but kept running, since the managers could not stop its container on {node}";
    /// A replacement did not wait for the end of the old container.
    stopped_late(task: &str, node: &str, reason: Message) =
        "{task} was replaced because {reason}, and the new container started before the old one on {node} had stopped";
    /// An update gave one replica two containers.
    started_first(task: &str, update: Message) =
        "{task} ran twice because {update}, and start-first stops the old container only after the new one runs";
    /// A service no longer exists at the end.
    removed() = "removed";
    /// More tasks run than are wanted, and some are from before an update.
    running_with_old(running: u64, wanted: u64) = "{running}/{wanted}, old tasks included";
    /// A service ends with 0 replicas on purpose.
    stays_off() = "stays off";
    /// A service has had several outages, and its tasks are still in a restart loop.
    down_in_loop(count: u64, total_ns: Duration) = "down {count} times so far, {total_ns} in total";
    /// A placement whose nodes vary, with the commonest ones.
    most_often(shape: Message, placement: Message) = "{shape}, most often {placement}";
    /// A row: one of several expectations with the same claim.
    expected_in(claim: Message, line: u64) = "expected {claim} (line {line})";

    /// A row: the image of a service at the end.
    image_of(service: &str) = "image of {service}";
    /// A row: the published ports of a service at the end.
    ports_of(service: &str) = "ports of {service}";
    /// A row: the tasks of a service that failed by themselves.
    failed_of(service: &str) = "{service}, failed tasks";
    /// A row: the tasks of a service that got a successor.
    replaced_of(service: &str) = "{service}, replaced tasks";
    /// A row: the tasks of a service that are no longer wanted.
    removed_of(service: &str) = "{service}, removed tasks";
    /// A row: Docker's count of the tasks of a service, where it is not the true one.
    listed_replicas_of(service: &str) = "{service} in `service ls`";
    /// A row: the tasks of a service with their history.
    listed_tasks_of(service: &str) = "{service} in `service ps`";
    /// A row: how often a job runs.
    runs_of(job: &str) = "runs of {job}";
    /// A row: how long the last run of a job takes.
    job_time_of(job: &str) = "last run of {job}";
    /// A row: the manager that leads at the end.
    leading_node() = "leader at the end";
    /// A row: the managers at the end.
    managers() = "managers";
    /// A row: the workers at the end.
    workers() = "workers";
    /// A row: the nodes that the managers have marked as down.
    node_status() = "node status";
    /// A row: the nodes that are drained or paused at the end.
    availability() = "node availability";
    /// A row: a container that no task manages.
    container(name: &str) = "container {name}";
    /// A row: the output of a command that changes nothing.
    output_of(command: &str) = "output of {command}";

    /// Nodes or tasks by name.
    names(names: &[&str]) = "{names}";
    /// A list of nodes is empty.
    none() = "none";
    /// The first leader no longer leads, and chance decides who does.
    other_manager() = "another manager";
    /// The managers have kept all nodes as ready.
    none_marked() = "none is marked as down";
    /// Nodes have the status `Down` at the end.
    marked_down(nodes: &[&str]) = "{nodes} {nodes?is|are} marked as down";
    /// Nodes had the status `Down`, and are ready again.
    marked_down_briefly(nodes: &[&str]) = "{nodes} {nodes?is|are} marked as down for a while";
    /// Nodes had the status `Down`, and chance decides which.
    some_marked_down(count: u64) = "{count} {count?node is|nodes are} marked as down for a while";
    /// The managers do not reach nodes that they have not marked as down.
    unreachable(nodes: &[&str]) = "{nodes} {nodes?is|are} unreachable";
    /// Nodes have the availability `drain`.
    drained(nodes: &[&str]) = "{nodes} {nodes?is|are} drained";
    /// Nodes have the availability `pause`.
    nodes_paused(nodes: &[&str]) = "{nodes} {nodes?is|are} paused";
    /// No node is drained or paused.
    all_active() = "all nodes are active";
    /// The image of a service, some of whose tasks run another one.
    with_old_image(image: Message, count: u64, other: &str) = "{image}, but {count} {count?task runs|tasks run} {other}";
    /// Ports that only the nodes of the tasks publish.
    host_ports(ports: &str) = "{ports} in host mode";
    /// How a task has failed: it was stopped as unhealthy.
    by_health_check() = "the health check";
    /// How a task has failed: with docker's error.
    with_error(#[quoted] error: &str) = "with \"{error}\"";
    /// An image whose tag named another build earlier in the run.
    other_build(image: &str) = "{image} in a new build";
    /// An image whose tag has moved on to another build.
    outdated_build(image: &str) = "{image}, still in the old build";
    /// An image whose tasks run several builds of its tag.
    several_builds(image: &str, count: u64) = "{image}, in {count} different builds";
    /// The tasks on nodes without the label of the zones.
    count_unlabelled(count: u64) = "{count} on nodes without the label";
    /// A job is never updated.
    runs_once() = "runs once";
    /// Each update of a job starts it again.
    runs_again(count: u64) = "runs {count} times, each time from the beginning";
    /// A service has no published port.
    no_port() = "no port";
    /// No task of a service is replaced.
    no_task() = "no task";
    /// A number of tasks.
    task_count(count: u64) = "{count} {count?task|tasks}";
    /// A number of tasks that varies.
    task_span(span: Message) = "{span} tasks";
    /// A list of tasks that chance decides.
    various_tasks() = "tasks that vary by chance";
    /// An output that chance decides.
    various_output() = "a text that varies by chance";
    /// The machine of a container has no power.
    off() = "off";
    /// The state of a container, with its machine and its image.
    container_on(state: Message, machine: &str, image: &str) = "{state} on {machine} ({image})";
}

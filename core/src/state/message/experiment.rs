//! The rows, the cells and the causes of an experiment.

#![expect(unreachable_pub, reason = "`messages!` declares public functions")]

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
    refused() = "refused";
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

    /// A row with one of its cells, as the answer of a variant.
    answer(what: Message, value: Message) = "{what}: {value}";
    /// An answer that is good news, with bad news that lasts.
    but(answer: Message, other: Message) = "{answer}, but {other}";
    /// The answer of a variant without any finding.
    nothing_wrong() = "nothing goes wrong";
    /// An answer that depends on chance.
    by_chance(answer: Message, count: u64, runs: u64) = "{answer} (in {count} of {runs} runs)";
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
    not_rebalanced(nodes: u64) = "{nodes} nodes could take its tasks now, but Swarm does not move a running task to even out the load";
    /// A node has fewer tasks than others, with docker's error.
    failed_to_start(node: &str, #[quoted] error: &str) = "its last task on {node} failed to start, with \"{error}\"";
    /// A node has fewer tasks than others because of its availability.
    node_is_paused(node: &str) = "{node} is paused, so it keeps the tasks that it has and gets no new ones";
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
    /// A bad answer, with other bad news that lasts.
    and(answer: Message, other: Message) = "{answer}, and {other}";
    /// The usual outcome, and a frequent bad one of the same row.
    or(answer: Message, other: Message) = "{answer} or {other}";
    /// A cause from a run with another seed than the scenario's own.
    in_other_run(cause: Message) = "in a typical such run, {cause}";
    /// The delay as a further reason for the time of an update.
    with_update_delay(cause: Message, delay_ns: Duration) = "{cause}, with a delay of {delay_ns} after each task";
    /// The tasks in one zone.
    count_in(count: u64, place: &str) = "{count} in {place}";
    /// Why one replica had two containers.
    ran_on(task: &str, node: &str, reason: Message) = "the managers gave up {task} because {reason}, but could not stop its container on {node}";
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
}

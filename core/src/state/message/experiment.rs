//! The rows, the cells and the causes of an experiment.

#![expect(unreachable_pub, reason = "`messages!` declares public functions")]

use super::{Message, messages};
use crate::base::units::Duration;

messages! {
    in "experiment";

    /// A row: whether a majority of the managers could agree.
    quorum() = "quorum";
    /// A row: the requests of all clients.
    requests() = "requests";
    /// A row: those of one of several clients.
    requests_of(client: &str) = "requests of {client}";
    /// A row: the response times of a client.
    latency_of(client: &str) = "answers to {client}";
    /// A row: the tasks of a service at the end.
    tasks_of(service: &str) = "{service} at the end";
    /// A row: its tasks at the worst moment.
    fewest_of(service: &str) = "{service} at worst";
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
    notice_of(subject: &str) = "notice about {subject}";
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
    running(running: u64, wanted: u64) = "{running} of {wanted} {running?runs|run}";
    /// Its tasks are on so many nodes.
    on_nodes(count: u64) = "on {count} {count?node|nodes}";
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
    in_variants(variants: &[String], cause: Message) = "{variants}: {cause}";
    /// A cause from another run than the one that the table shows.
    in_worst_run(cause: Message) = "in the worst of the other runs, {cause}";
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
    /// Why a service has so many tasks.
    wanted(count: u64) = "the swarm was asked for {count}";
    /// Why its tasks are on so many nodes.
    eligible(tasks: u64, nodes: u64) = "it has {tasks} {tasks?task|tasks}, and may use {nodes} {nodes?node|nodes}";
    /// The same if they could be on more.
    not_rebalanced(nodes: u64) = "{nodes} nodes could take its tasks, but none that runs is moved";
    /// A difference that other seeds do not show.
    only_chance(runs: u64) = "chance, not the change: in {runs} runs of each, the variants do alike";
}

//! Why requests fail, and what helps.

use super::{Message, messages};
use crate::base::units::Duration;

messages! {
    in "traffic";

    /// A period in which requests of a client failed, with the ways in which they failed.
    failed(client: &str, failed: u64, ended: u64, from_ns: Duration, to_ns: Duration, ways: Vec<Message>) =
        "{client}: {failed} of {ended} requests failed from {from_ns} to {to_ns}: {ways}";
    /// Connections that were refused.
    refused(count: u64) = "{count} refused";
    /// Connections that ended before the answer.
    reset(count: u64) = "{count} reset";
    /// Requests without an answer in time.
    timed_out(count: u64) = "{count} timed out";
    /// Requests to a name without an address.
    unresolved(count: u64) = "{count} without an address";
    /// Requests that were answered with an HTTP error.
    errors(count: u64) = "{count} with an HTTP error";

    /// A route that answers with an error.
    route_fails(route: &str, status: &str, lasting_ns: Duration, why: Message) =
        "{route}: {status} for {lasting_ns}, because {why}";
    /// A route that does not answer in time.
    route_silent(route: &str, lasting_ns: Duration, why: Message) =
        "{route}: no answer for {lasting_ns}, because {why}";
    /// A service at the end of a chain, without a backend.
    none_serves(service: &str) = "{service} had no serving task";
    /// A service that its caller cannot reach.
    off_network(service: &str) = "{service} was not on the network of its caller";
    /// A request for an unknown host or path.
    no_route() = "the proxy had no route for it";
    /// A service that Traefik skips.
    no_port_label(service: &str) = "{service} had no label with its port (`loadbalancer.server.port`)";
    /// A request that comes back.
    cycle(service: &str) = "the calls formed a cycle through {service}";
    /// A service at the end of a chain, whose tasks warm up.
    not_listening(service: &str) = "{service} did not listen yet";
    /// Any other cause at the end of a chain.
    calls_failed(service: &str, cause: Message) = "of the calls to {service}, {cause}";

    /// Requests that failed at the end of a chain, with the reason.
    failed_because(requests: u64, why: Message) = "{requests} failed because {why}";
    /// Requests that failed at the end of a chain, with what happened to their calls.
    in_calls(failure: Message, service: &str) = "{failure}, in calls to {service}";
    /// Several reasons for failed requests.
    reasons(first: Message, rest: Message) = "{first}; {rest}";
    /// Reasons that a sentence has no room for.
    other_reasons(requests: u64) = "{requests} failed for other reasons";

    /// A task that has accepted a request and could not answer it.
    upstream(requests: u64) = "{requests} failed in a proxy or in a service that was called";
    /// The load balancer has no node to send to.
    no_node(requests: u64) = "{requests} found no node that answered on the published port";
    /// A service without a task that accepts connections.
    no_task(requests: u64) = "{requests} arrived while no task accepted connections";
    /// A node without a task of a service that publishes its port in host mode.
    no_host_port(requests: u64) = "{requests} went to a node without the port, which host mode opens only where a task runs";
    /// A port on which the process does not listen.
    wrong_port(requests: u64) = "{requests} came to a port on which the process does not listen";
    /// A task that has started and does not listen yet.
    not_ready(requests: u64) = "{requests} went to a task that ran but did not listen yet";
    /// A task that shuts down.
    stopping(requests: u64) = "{requests} went to a task that was shutting down";
    /// A task that has ended, of which the node asked does not know yet.
    gone(requests: u64) = "{requests} went to a task that had ended";
    /// A process that ended before it answered.
    process_ended(requests: u64) = "{requests} lost the process that worked on them";
    /// A task with too many requests.
    busy(requests: u64) = "{requests} waited too long for a task to answer";
    /// A node without power or network.
    unreachable(requests: u64) = "{requests} went to a node that was down or cut off";
    /// A connection that IPVS has forgotten.
    idle(requests: u64) = "{requests} used a connection that IPVS forgot after 900s without a packet";
    /// A closed data path port.
    data_path(requests: u64) = "{requests} were dropped on the overlay network between two nodes";
    /// A node without its tables or its DNS server.
    no_engine(requests: u64) = "{requests} went to a node whose engine was down, had just started or had left the swarm";
    /// A task that runs, and that gossip has dropped.
    gossip(requests: u64) = "{requests} found no task, because gossip with its node had stopped";
    /// Tasks that an engine has failed to add.
    port_change(requests: u64) = "{requests} missed tasks that the routing mesh lost when the ports changed";

    /// What helps against `port_change`.
    update_again() = "an update of the service with `--force` brings them back; Docker 29.7 does not lose them";
    /// What helps against `idle`.
    send_keepalives() = "set TCP keepalive below 900s, or use `--endpoint-mode dnsrr`";
    /// What helps against `data_path`.
    open_data_port() = "open the data path port (4789/udp) between all nodes";
    /// What helps against `wrong_port`.
    publish_other_port() = "`--publish PUBLISHED:TARGET` sets the port of the process";
    /// What helps against `no_host_port`.
    use_ingress() = "publish it in ingress mode, or send requests only to the nodes of the tasks";
    /// What helps against `not_ready`.
    add_health_check() = "a health check keeps a task out until it is ready";
    /// What helps against `no_task` when a node is drained or lost.
    spread_replicas() = "if the service keeps nothing, run more replicas on several nodes";
    /// What helps against `no_task` during an update.
    add_replicas_or_start_first() = "if the service keeps nothing, run more replicas or use `--update-order start-first`";
    /// What helps against `process_ended`.
    finish_requests() =
        "let the process finish its requests on SIGTERM, within `--stop-grace-period`";
    /// What helps against `busy`.
    add_replicas() = "more replicas";
}

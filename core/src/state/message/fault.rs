//! Faults of machines and of the network, and why a fault has no effect.

use super::messages;
use crate::base::units::Duration;

messages! {
    in "fault";

    /// A step names `leader` while there is none.
    no_leader_to_strike() = "no machine is the leader, so the step does nothing";
    /// A label, a constraint or `node-of:` selects no node.
    no_node_matches(nodes: &str) = "{nodes} names no node at this moment";
    /// A repair names the node of a task, but no failure has named it so.
    nothing_struck(nodes: &str) = "no earlier event names {nodes}, so there is nothing to repair";

    /// A node crashes.
    power_lost(node: &str) = "{node} loses power";
    /// A node cannot crash, because it has crashed already.
    no_power(node: &str) = "{node} is already off";
    /// A node cannot crash, because the swarm does not know it.
    unknown_node(node: &str) = "{node} is not a node of the swarm, so it cannot crash";
    /// A crashed node boots.
    power_restored(node: &str) = "{node} has power again and boots";
    /// There is nothing to recover.
    not_crashed(node: &str) = "{node} has not crashed: nothing to recover";

    /// An engine is killed.
    engine_killed(node: &str) = "the engine of {node} is killed; its containers run on";
    /// An engine shuts down.
    engine_stopped(node: &str) = "the engine of {node} stops, and its containers with it";
    /// An engine cannot end, because none runs.
    no_engine_to_end(node: &str) = "no engine runs on {node} that could end";
    /// An engine starts after it was killed or stopped.
    engine_started(node: &str) = "the engine of {node} is started again";
    /// An engine hangs.
    engine_frozen(node: &str) = "the engine of {node} hangs";
    /// Only the parts of an engine that belong to the swarm hang.
    agent_stalled(node: &str) = "the agent of {node} hangs";
    /// An engine cannot hang, because none runs.
    no_engine_to_freeze(node: &str) = "no engine runs on {node} that could hang";
    /// A frozen engine continues.
    engine_resumed(node: &str) = "the engine of {node} resumes";
    /// There is nothing to thaw.
    not_frozen(node: &str) = "the engine of {node} does not hang";

    /// A service is declared to call others.
    calls(service: &str, upstreams: &[&str]) = "{service} calls {upstreams} for each request";

    /// A tag of a registry moves.
    image_pushed(image: &str) = "a new build of {image} is pushed";

    /// One registry goes away.
    registry_stopped(host: &str) = "the registry {host} stops, and refuses connections";
    /// All registries go away.
    registries_stopped() = "all registries stop, and refuse connections";
    /// There is no registry to stop.
    registry_stopped_already(registries: &str) = "`stop-registry {registries}` finds no registry that is still running";
    /// One registry is back.
    registry_started(host: &str) = "the registry {host} answers again";
    /// All registries are back.
    registries_started() = "all registries answer again";
    /// There is no registry to start.
    registry_not_stopped(registries: &str) = "`start-registry {registries}` finds no registry that was stopped";

    /// A container is killed.
    container_killed(task: &str) = "the process of {task} is killed";
    /// There is no container to kill.
    no_container(task: &str) = "{task} is not in the state Running: nothing to kill";
    /// The probes of a container fail.
    check_fails(task: &str) = "the health check of {task} fails from now on";
    /// There is no health check that could fail.
    not_healthy(task: &str) = "{task} passes no health check that could fail";

    /// The gossip port of nodes is closed.
    gossip_blocked(nodes: &str) = "gossip from and to {nodes} is dropped";
    /// Nodes neither reach the others nor are reached by them.
    cut_off(nodes: &str) = "{nodes} cut off from all others";
    /// Nodes can receive messages but not send any.
    muted(nodes: &str) = "nothing that {nodes} sends arrives anywhere else";
    /// All partitions and slow links end.
    network_healed() = "the network is repaired";
    /// There is nothing to heal.
    network_whole() = "the network has no failure, so there is nothing to heal";
    /// A link gets another latency.
    slow_link(node: &str, other: &str, latency_ns: Duration) =
        "a message between {node} and {other} takes {latency_ns}";
    /// A link gets its usual latency.
    usual_link(node: &str, other: &str) =
        "the link between {node} and {other} is as fast as usual";
    /// There is no such link.
    no_link(node: &str, other: &str) = "{node} and {other} are not both machines";

    /// A node restarts with an empty disk.
    disk_lost(machine: &str) = "{machine} loses its disk and starts again with an empty one";
    /// A machine outside of the swarm restarts with an empty disk.
    disk_empty(machine: &str) = "{machine} has an empty disk, and belongs to no swarm";
    /// A real engine refuses its configuration file.
    engine_config_invalid(machine: &str, #[quoted] why: &str) = "the engine of {machine} does not start: unable to configure the Docker daemon with file /etc/docker/daemon.json: {why}";
    /// The file has settings that the model lacks.
    engine_config_unknown(machine: &str, keys: &str) = "the engine of {machine} starts without these settings of /etc/docker/daemon.json, which are not simulated: {keys}";
    /// An engine starts after `/var/lib/docker/swarm` was removed.
    swarm_state_gone(machine: &str) = "the engine of {machine} starts without its swarm state, and belongs to no swarm";
    /// An engine starts after that directory was restored.
    swarm_state_restored(machine: &str) = "the engine of {machine} starts with the swarm state of a backup";
    /// Files in it are missing or edited.
    swarm_state_damaged(machine: &str) = "starting {machine} with a damaged /var/lib/docker/swarm is not simulated; restore all of it, or remove it";
    /// It is from another machine.
    swarm_state_foreign(machine: &str, owner: &str) = "starting {machine} with the backup of {owner} is not simulated: it holds the address of {owner}; restore it there, also after `wipe {owner}`";
    /// It is older than what a running manager has.
    swarm_state_outdated(machine: &str, manager: &str) = "starting {machine} with a backup while the manager {manager} runs is not simulated; stop the other managers, or remove /var/lib/docker/swarm and join again";
    /// There is no machine with this name.
    unknown_machine(machine: &str) = "there is no machine called {machine}";
    /// A machine cannot join, because it is a member.
    joined_already(machine: &str) = "{machine} belongs to the swarm already";
    /// A machine cannot join without a leader.
    no_leader_to_join(machine: &str) = "{machine} finds no leader: it cannot join";
    /// An event has no manager at which its command could be typed.
    no_manager(#[quoted] line: &str) = "no manager is up to run `{line}`";
    /// A machine cannot join, because there is no swarm.
    no_swarm_to_join(machine: &str) = "there is no swarm that {machine} could join";

    /// There is no line to interrupt.
    no_line_waits(node: &str) = "no command is running on {node}, so there is nothing to interrupt";
    /// A task has moved, and its volume has not.
    volume_left_behind(task: &str, volume: &str, new: &str, old: &str) =
        "{task} finds an empty volume {volume} on {new}, while its data is on {old}";
    /// The run stops, because it has done all the work that it may.
    over_work(steps: u64) = "the run is over its budget of work, {steps} steps";
    /// The run stops, because it needs more memory than it may hold.
    over_memory(mebibytes: u64) = "the run is over its budget of memory, {mebibytes} MiB";
    /// A worker cannot come back, because the managers have changed while it was away.
    managers_gone(node: &str, managers: &[String]) =
        "{node} reaches none of the managers that it knows ({managers}), and stays down until one is back or it joins again";
    /// A node cannot come back, because its certificate has expired.
    certificate_ended(node: &str) = "the certificate of {node} expired while the node was down";
}

//! What can go wrong later in a cluster. Reports put the subject of the risk before the text.

use super::messages;
use crate::base::units::Duration;

messages! {
    in "risk";

    /// A service mounts another volume at the same place, or none.
    volume_replaced(volume: &str, #[quoted] target: &str) =
        "starts without its data, because the volume {volume} is no longer mounted at {target}";
    /// A database mounts another path of the host, or none.
    path_replaced(#[quoted] path: &str, #[quoted] target: &str) =
        "starts without its data, because the host's {path} is no longer mounted at {target}";
    /// A task returns to a node that it has left.
    volume_outdated(volume: &str, new: &str, old: &str) = "finds an older volume {volume} on {new}, while its latest data is on {old}";
    /// A task moves to a node that does not have its volume yet.
    volume_empty(volume: &str, new: &str, old: &str) = "finds an empty volume {volume} on {new}, while its data is on {old}";
    /// A volume without a name, which no other task gets.
    anonymous_volume(#[quoted] target: &str) =
        "starts without its data, because each task gets a new anonymous volume at {target}";
    /// A service is removed, and nothing takes over its volume.
    data_pruned(volume: &str, node: &str) = "is removed, and no task uses its volume {volume} on {node} any more";
    /// A volume that docker does not update.
    volume_kept(volume: &str, nodes: &[&str]) =
        "the volume {volume} exists on {nodes} with another driver or other driver_opts, and keeps them. Give it \
         another name";
    /// A name that two services answer to.
    name_taken(#[quoted] name: &str, network: &str, other: &str) =
        "answers to {name} on {network}, as {other} does, so callers of that name reach either";
    /// A service that no longer shares a network with one that it names.
    cut_off(other: &str) = "can no longer reach {other}, which it names, because they share no network";
    /// A network that docker does not update.
    network_kept(keys: &[&str]) =
        "exists already, and the file describes it differently ({keys}), but docker does not change it. \
         Remove it first, or choose another name";
    /// Published ports that change while old tasks run.
    port_change(nodes: u64) =
        "its published ports change, and on {nodes} {nodes?node|nodes} with Docker before 29.7 the routing mesh \
         misses the tasks that start beside old ones. Update the service with `--force` afterwards to add them";
    /// Ports that docker drops when it merges stack files.
    ports_dropped(service: &str, ports: &[String]) =
        "{service} does not publish {ports}, because docker keeps only one entry for each published port when it merges \
         stack files, whatever the protocol";
    /// What keeps those ports.
    define_in_one_file() = "define that service in only one of the files";
    /// Tasks that cannot move.
    node_loss(tasks: &str, reason: &str) = "if it fails, {tasks} cannot run elsewhere: {reason}";
    /// A service that only one node can run.
    one_node(node: &str) = "can run on {node} only, so it is unavailable while that node is down";
    /// A service with one task.
    one_task() =
        "has one task. If its node fails, the service is unavailable until another node runs the \
         task or, if none may, until that node is back";
    /// A service whose tasks share a node.
    same_node(replicas: u64, node: &str) =
        "all {replicas} tasks are on {node} and fail together with it";
    /// A volume of a node, of a service that may move.
    local_volume(volume: &str, #[quoted] target: &str, nodes: u64) =
        "the volume {volume} at {target} is local to a node, and {nodes} nodes may run the task. A \
         task that moves finds an empty volume";
    /// The same of several tasks.
    local_volume_not_shared(volume: &str, #[quoted] target: &str, nodes: u64) =
        "the volume {volume} at {target} is local to a node, and {nodes} nodes may run the tasks. A \
         task that moves finds an empty volume, and tasks on different nodes do not share it";
    /// A path that has to exist on several nodes.
    bind_mount(#[quoted] path: &str, #[quoted] target: &str, nodes: u64) =
        "{path} at {target} has to exist on all {nodes} nodes that may run the task, or the task is \
         rejected";
    /// An update without a task that serves.
    update_stops_all(replicas: u64) =
        "an update stops all {replicas} tasks at once; a lower `parallelism` or `order: start-first` \
         avoids that";
    /// An old task that may stop for longer than SwarmKit waits.
    two_in_slot(grace_ns: Duration) =
        "may take {grace_ns} to stop, but SwarmKit starts the next task after a minute at the latest, so \
         both can run at once";
    /// A restart policy whose attempts never add up.
    attempts_never_reached(attempts: u64, window_ns: Duration, delay_ns: Duration) =
        "a task that fails is restarted indefinitely. With a restart delay of {delay_ns}, the limit of \
         {attempts} {attempts?attempt|attempts} in {window_ns} is never reached";
    /// More tasks than nodes with the port.
    host_port_taken(port: u64, replicas: u64, nodes: u64) =
        "host port {port} is available once per node, but there are {replicas} tasks and {nodes} \
         nodes";
    /// An update that waits for its own old task.
    host_port_blocks_update(port: u64) =
        "with `order: start-first` a new task waits for host port {port}, which the old task still \
         holds, so an update never ends";
    /// An update that waits for its own old task.
    max_replicas_blocks_update(limit: u64) =
        "with `order: start-first` a new task starts before the old one stops, but every node has its \
         {limit} {limit?task|tasks} already (`max_replicas_per_node`), so an update never ends";
    /// An update that waits for room.
    no_room_for_update(nodes: u64) =
        "with `order: start-first` a new task starts before the old one stops, but none of the {nodes} \
         {nodes?node|nodes} that may run it has room for both, so an update never ends";
    /// An update during which two tasks write.
    two_writers(#[quoted] volume: &str) =
        "with `order: start-first` the old and the new task write to {volume} at the same time during an \
         update";
    /// A service that stays away.
    never_restarts() =
        "has the restart condition `none`, so a task is not started again, not even after its node failed or \
         was drained";
    /// A key without effect.
    depends_on(services: &[&str]) =
        "does not wait for {services}, because `depends_on` has no effect in a swarm";
    /// A service without a health check.
    no_health_check() =
        "publishes a port without a health check in the stack file, so a task gets requests as soon as \
         its process has started";
    /// A service behind a proxy, without a health check.
    routed_without_check() =
        "has the labels of a proxy but no health check in the stack file, so a task gets requests as soon as its process has started";
    /// A swarm with one manager.
    single_manager() =
        "is the only manager. While it is down, nothing can be changed and no task is replaced";
    /// A majority that cannot lose a manager.
    quorum_at_risk(managers: u64, alive: u64, quorum: u64) =
        "{alive} of {managers} managers answer, and {quorum} are needed for a quorum. If one more fails, nothing can be \
         changed and no task is replaced";
    /// A manager that runs tasks.
    busy_manager(tasks: u64) =
        "is a manager and runs {tasks} {tasks?task|tasks}, which compete with it for CPU and memory";
}

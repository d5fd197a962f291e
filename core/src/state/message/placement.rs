//! Why the scheduler chooses a node, why a node cannot take a task, and what would change that.
//!
//! Amounts are texts with a unit where they need one: `0.5`, `512 MiB`.

use super::{AnyOf, Message, messages};

messages! {
    in "placement";

    /// The filter for nodes that are ready and active.
    filter_ready() = "ready";
    /// The filter for reservations.
    filter_resources() = "resources";
    /// The filter for volume, network and log plugins.
    filter_plugins() = "plugins";
    /// The filter for placement constraints.
    filter_constraints() = "constraints";
    /// The filter for the platforms of the image.
    filter_platform() = "platform";
    /// The filter for ports that are published on the node.
    filter_host_ports() = "host ports";
    /// The filter for the limit of tasks per node.
    filter_max_replicas() = "max replicas";
    /// The filter for cluster volumes.
    filter_volumes() = "volumes";

    /// The node is down, paused or drained.
    not_available(state: &str, availability: &str) =
        "the node's state is {state} and its availability is {availability}; it has to be ready and active";
    /// Too little CPU is free.
    short_of_cpu(needs: &str, free: &str) = "needs {needs} CPU, {free} free";
    /// Too little memory is free.
    short_of_memory(needs: &str, free: &str) = "needs {needs} of memory, {free} free";
    /// Too little of a generic resource is free.
    short_of_resource(resource: &str, needs: &str, free: &str) =
        "needs {needs} {resource}, {free} free";
    /// The engine lacks a plugin.
    no_plugin(kind: &str, plugin: &str) = "no {kind} plugin {plugin}";
    /// The node has another value.
    constraint_fails(constraint: &str, actual: &str) =
        "{constraint}, but it is \"{actual}\" here";
    /// The node has no value.
    constraint_unset(constraint: &str) = "{constraint}, but it is not set here";
    /// Nodes have no such property.
    constraint_unknown(constraint: &str) =
        "{constraint} refers to an unknown property, so it never matches";
    /// The image was not built for the node.
    wrong_platform(wanted: AnyOf, actual: &str) =
        "the image is for {wanted}, the node is {actual}";
    /// The node has not said what it is.
    unknown_platform(wanted: AnyOf) =
        "the image is for {wanted}, the node is of an unknown platform";
    /// Another task publishes the port on this node.
    port_taken(port: &str) = "port {port} is taken";
    /// The node has as many tasks of the service as it may have.
    limit_reached(tasks: u64, limit: u64) = "has {tasks} of at most {limit} tasks of the service";
    /// No cluster volume suits a mount.
    no_volume(volume: &str) = "no volume for {volume} can be used here";
    /// Several reasons.
    reasons(first: Message, others: Message) = "{first}; {others}";

    /// What makes a node take tasks again.
    activate(node: &str) = "set the availability of {node} to active";
    /// The same of a node that is down.
    bring_back(node: &str) = "bring {node} back";
    /// Other tasks use the CPU.
    free_cpu(cpus: &str, node: &str) = "free {cpus} CPU on {node}";
    /// Other tasks use the memory.
    free_memory(memory: &str, node: &str) = "free {memory} of memory on {node}";
    /// Other tasks use the generic resource.
    free_resource(amount: &str, resource: &str, node: &str) = "free {amount} {resource} on {node}";
    /// The machine is too small.
    add_cpu(node: &str, cpus: &str) = "add {cpus} CPU to {node}";
    /// The machine is too small.
    add_memory(node: &str, memory: &str) = "add {memory} of memory to {node}";
    /// The service reserves more than is free.
    reserve_less_cpu(cpus: &str) = "lower the CPU reservation to {cpus}";
    /// The service reserves more than is free.
    reserve_less_memory(memory: &str) = "lower the memory reservation to {memory}";
    /// What gives an engine a plugin.
    install_plugin(kind: &str, #[quoted] plugin: &str, node: &str) =
        "install the {kind} plugin {plugin} on {node}";
    /// What meets a constraint on a node label. The label has a value: `disk=ssd`.
    add_label(node: &str, label: &str) = "label {node} {label}";
    /// What meets a constraint against a node label.
    remove_label(label: &str, node: &str) = "remove the label {label} from {node}";
    /// What meets a constraint on an engine label.
    add_engine_label(node: &str, label: &str) = "give the engine of {node} the label {label}";
    /// What meets a constraint against an engine label.
    remove_engine_label(label: &str, node: &str) =
        "remove the label {label} from the engine of {node}";
    /// The service does without a constraint.
    drop_constraint(constraint: &str) = "drop the constraint {constraint}";
    /// The image is built for more platforms.
    build_image_for(platform: &str) = "use an image that is built for {platform}";
    /// Another task gives up the port.
    free_port(port: &str, node: &str) = "free port {port} on {node}";
    /// The service may have more tasks on a node.
    raise_limit(limit: u64) = "raise the maximum replicas per node to {limit}";
    /// Changes that place a task only together.
    changes(first: Message, others: Message) = "{first} and {others}";

    /// SwarmKit's reason why no node takes a task.
    no_node(error: &str) = "{error}";

    /// A task of a global service, in one of two runs.
    belongs_to(node: &str) = "it belongs to {node}";
    /// The task waits in the other run.
    can_take() = "it can take it";
    /// The node of the other run does not exist in this one.
    no_such_node(node: &str) = "the swarm has no {node} at that time";
    /// The node of the other run does not pass in this one.
    cannot_take(node: &str, reason: Message) = "{node} cannot take it: {reason}";
    /// Recent failures decide.
    fewer_failures(count: u64, node: &str, other_count: u64) =
        "it has fewer recent failures of the service ({count}) than {node} ({other_count})";
    /// The tasks of the service decide.
    fewer_service_tasks(count: u64, node: &str, other_count: u64) =
        "it has fewer tasks of the service ({count}) than {node} ({other_count})";
    /// All tasks decide.
    fewer_tasks(count: u64, node: &str, other_count: u64) =
        "it is level with {node} in tasks of the service, and has fewer in all ({count} against {other_count})";
    /// Equal nodes, and ties that are decided by name.
    tie_by_name(node: &str) = "it is as good as {node}, and the tie is broken by name";
    /// Equal nodes, and ties that are decided by the seed.
    tie_by_chance(node: &str) = "it is as good as {node}, and the tie is broken at random";
    /// Equal nodes, and a tie that the scenario decides.
    tie_by_choice(node: &str) = "it is as good as {node}, and the tie is broken by `choices`";
}

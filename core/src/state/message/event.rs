//! What happens in a run: the lines of a timeline.
//!
//! Lines of commands and notes are texts of the user or of the scenario, and no messages. Faults
//! and expectations have their own files.

use super::{Message, messages};
use crate::base::units::Duration;
use crate::state::model::TaskState;

messages! {
    in "event";

    /// What some tasks do at once.
    tasks(tasks: &[String], what: Message) = "{tasks}  {what}";
    /// A new task that starts at once.
    created() = "created";
    /// A new task that waits for the one before it.
    created_to_wait() = "created; will wait in the state ready";
    /// A task is gone from the store.
    deleted() = "deleted";
    /// A task that was prepared is wanted to run.
    may_start() = "may start now";
    /// A task is asked to stop.
    shut_down() = "to be shut down";
    /// A task is asked to stop, and is deleted then.
    remove() = "to be removed";
    /// Any other desired state.
    desired(state: TaskState) = "wanted: {state}";
    /// A state with docker's error.
    error(state: TaskState, error: &str) = "{state}: {error}";
    /// The scheduler has chosen a node.
    assigned(node: &str) = "assigned to {node}";
    /// It runs.
    running(node: &str) = "running on {node}";
    /// It ended badly.
    ended(state: TaskState, node: &str) = "{state} on {node}";
    /// It ended as it should.
    state(state: TaskState) = "{state}";

    /// The lines of a restart loop are left out.
    folded(lines: u64, from_ns: Duration) = "{lines} lines since {from_ns} are folded:";
    /// How often something happened in those lines.
    repeated(what: Message, count: u64) = "  {count} × {what}";
    /// A period of failing requests in those lines.
    requests_failed(client: &str) = "{client}: a period of failed requests";
    /// An event in another swarm than the one that reports follow.
    in_swarm(swarm: u64, what: Message) = "swarm {swarm}: {what}";

    /// What the managers observe of nodes.
    nodes(nodes: &[String], state: &str) = "{nodes?node|nodes} {nodes} {nodes?is|are} {state}";
    /// The same with SwarmKit's reason.
    nodes_because(nodes: &[String], state: &str, reason: &str) =
        "{nodes?node|nodes} {nodes} {nodes?is|are} {state}: {reason}";
    /// The port of the overlay networks is closed.
    data_blocked(nodes: &str) = "overlay traffic from and to {nodes} is dropped";
    /// A swarm is created while another one exists.
    swarm_begins(node: &str, swarm: u64) = "{node} starts a separate swarm: swarm {swarm}";
    /// A node that two swarms know connects to the other one.
    swarm_changed(node: &str, swarm: u64) = "{node} turns to a manager of swarm {swarm}";
    /// The swarm that reports were about has lost its managers.
    swarm_followed(swarm: u64) = "reports and expectations follow swarm {swarm} from here on";
    /// A node joined the swarm.
    node_joined(node: &str) = "node {node} joined";
    /// A node was removed from the swarm.
    node_removed(node: &str) = "node {node} removed";
    /// The availability of a node was changed.
    node_availability(node: &str, availability: &str) = "node {node} is now {availability}";
    /// The labels of a node were changed.
    node_labels(node: &str, labels: &str) = "node {node} has labels {labels}";

    /// A manager wants to lead.
    manager_campaigns(manager: &str, term: u64) = "manager {manager} campaigns in term {term}";
    /// A manager was elected.
    manager_leads(manager: &str, term: u64) = "manager {manager} leads in term {term}";
    /// A leader found that it is none any more.
    manager_steps_down(manager: &str) = "manager {manager} is no longer the leader";

    /// How many tasks a service has.
    replicas(count: u64) = "{count} {count?replica|replicas}";
    /// The mode of a service without replicas.
    mode(mode: &str) = "{mode}";
    /// A service was created.
    service_created(service: &str, mode: Message) = "service {service} created ({mode})";
    /// A service has another number of tasks.
    service_scaled(service: &str, mode: Message) = "service {service} scaled to {mode}";
    /// A service was changed.
    service_updated(service: &str) = "service {service} updated";
    /// A job was changed.
    job_updated(service: &str) = "service {service} updated: the job starts again";
    /// A service was removed.
    service_removed(service: &str) = "service {service} removed";
    /// An update replaces the first tasks.
    update_begins(service: &str) = "update of {service} begins";
    /// An update has replaced all tasks.
    update_completed(service: &str) = "update of {service} completed";
    /// A rollback has replaced all tasks.
    rollback_completed(service: &str) = "rollback of {service} completed";
    /// An update does not go on, with SwarmKit's reason.
    update_stopped(service: &str, reason: &str) = "{service}: {reason}";

    /// A cluster volume was created by a user.
    volume_requested(volume: &str) = "volume {volume} is asked for";
    /// The storage plugin has made a cluster volume.
    volume_created(volume: &str, driver: &str) = "volume {volume} created by {driver}";
    /// A cluster volume was removed.
    volume_removed(volume: &str) = "volume {volume} removed";
    /// The availability of a cluster volume was changed.
    volume_availability(volume: &str, availability: &str) = "volume {volume} is now {availability}";
}

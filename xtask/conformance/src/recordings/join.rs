//! Machines that join a recorded swarm. Recordings have placeholders for the join tokens, which the
//! simulation replaces by the valid ones.

use swarmlab_core::internal::model::{Labels, NodeRole};
use swarmlab_core::scenario::NodeSetup;

use super::{Recording, Step};

/// Whether a command makes its machine join.
pub(super) fn is_join(line: &str) -> bool {
    line.starts_with("docker swarm join ")
}

/// The machines that join: copies of the first node, with their own addresses.
pub(super) fn machines(recording: &Recording, first_node: &NodeSetup) -> Vec<NodeSetup> {
    let mut machines = Vec::new();
    for step in &recording.steps {
        if let Step::Command { on, line, .. } = step
            && is_join(line)
            && recording.nodes.iter().all(|node| node.hostname != *on)
        {
            machines.push(NodeSetup {
                name: on.clone(),
                role: NodeRole::Worker,
                address: advertised_address(line).unwrap_or_default().to_owned(),
                labels: Labels::new(),
                joined: false,
                ..first_node.clone()
            });
        }
    }
    machines
}

fn advertised_address(line: &str) -> Option<&str> {
    line.split_whitespace()
        .skip_while(|word| *word != "--advertise-addr")
        .nth(1)
}

//! Random sequences of steps.

use std::fmt;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;

use super::node::{availability, cluster, label, node, state};
use super::{command, describe, service};
use swarmlab_core::internal::model::{Availability, Node, NodeState, ServiceSpec, UpdateConfig};

/// The images used by [`operations`]: two that run forever, one that fails, one that becomes
/// healthy late, and one that ignores SIGTERM.
pub(super) const IMAGES: [(&str, &str); 5] = [
    ("app:1", "{}"),
    ("app:2", "{}"),
    ("fails:1", "{exits: {after: 2s, code: 1}}"),
    ("slow:1", "{health: {passes_after: 7s}}"),
    ("deaf:1", "{ignores_sigterm: true}"),
];

/// An initial cluster and the steps applied to it.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Plan {
    /// The initial nodes.
    pub(crate) nodes: Vec<Node>,
    /// The steps, in order.
    pub(crate) steps: Vec<PlanStep>,
}

/// A step of a plan. Nodes, services and tasks are given as an index into those that currently
/// exist, oldest first, wrapping around at the end; if there are none, the step does nothing. So a
/// plan stays valid if any part of it is removed.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum PlanStep {
    /// Creates a service.
    Create(ServiceSpec),
    /// Scales a service.
    Scale {
        /// The service.
        service: usize,
        /// The number of replicas.
        replicas: u64,
    },
    /// Updates a service to another image and sets its update settings.
    Update {
        /// The service.
        service: usize,
        /// The image.
        image: String,
        /// The update settings.
        config: UpdateConfig,
    },
    /// Rolls a service back.
    Rollback {
        /// The service.
        service: usize,
    },
    /// Removes a service.
    Remove {
        /// The service.
        service: usize,
    },
    /// Changes the availability of a node.
    SetAvailability {
        /// The node.
        node: usize,
        /// The new availability.
        availability: Availability,
    },
    /// Changes the state of a node: it fails or recovers.
    SetState {
        /// The node.
        node: usize,
        /// The new state.
        state: NodeState,
    },
    /// Sets or removes a node label.
    SetLabel {
        /// The node.
        node: usize,
        /// The label.
        key: String,
        /// The value; `None` removes the label.
        value: Option<String>,
    },
    /// Adds a node.
    Join(Node),
    /// Removes a node from the swarm.
    Leave {
        /// The node.
        node: usize,
    },
    /// Makes a running task fail.
    Fail {
        /// Index into the running tasks.
        task: usize,
    },
    /// Lets time pass.
    Wait {
        /// The duration in milliseconds.
        duration_ms: u64,
    },
}

/// Generates a [`Plan`] with up to 12 random nodes and up to 20 random steps.
pub(crate) fn plan() -> impl Strategy<Value = Plan> {
    plan_with(cluster(0..=12), service())
}

/// A plan with given strategies for the initial nodes and for services.
pub(crate) fn plan_with(
    nodes: impl Strategy<Value = Vec<Node>>,
    service: impl Strategy<Value = ServiceSpec> + 'static,
) -> impl Strategy<Value = Plan> {
    (nodes, vec(step(service), 0..=20)).prop_map(|(nodes, steps)| Plan { nodes, steps })
}

/// A plan with operators' commands: updates with all settings, rollbacks, global services and jobs,
/// with drains and failures in between. Its services fit on most nodes.
pub(crate) fn operations() -> impl Strategy<Value = Plan> {
    let creations = vec(service::any_mode().prop_map(PlanStep::Create), 1..=3);
    let steps = vec(step(service::any_mode()), 0..=8);
    let mostly_operation = prop_oneof![3 => operation(), 1 => step(service::any_mode())];
    let operations = vec(mostly_operation, 1..=12);

    let parts = (cluster(1..=6), creations, steps, operations);
    parts.prop_map(|(nodes, creations, steps, operations)| Plan {
        nodes,
        steps: [creations, steps, operations].concat(),
    })
}

/// An update, a rollback, a drain or a wait.
fn operation() -> impl Strategy<Value = PlanStep> {
    let update_parts = (any_index(), select(&IMAGES[..]), service::update_config());
    let update = update_parts.prop_map(|(service, (image, _), config)| PlanStep::Update {
        service,
        image: image.to_owned(),
        config,
    });
    let drain = any_index().prop_map(|node| PlanStep::SetAvailability {
        node,
        availability: Availability::Drain,
    });
    let wait = (0..=20_000_u64).prop_map(|duration_ms| PlanStep::Wait { duration_ms });

    prop_oneof![
        4 => update,
        1 => any_index().prop_map(|service| PlanStep::Rollback { service }),
        2 => drain,
        4 => wait,
    ]
}

/// The index of a node or a service, as [`PlanStep`] has it.
fn any_index() -> std::ops::Range<usize> {
    0..12
}

fn step(service: impl Strategy<Value = ServiceSpec> + 'static) -> impl Strategy<Value = PlanStep> {
    let scale = (any_index(), 0..=8_u64)
        .prop_map(|(service, replicas)| PlanStep::Scale { service, replicas });
    let set_availability = (any_index(), availability())
        .prop_map(|(node, availability)| PlanStep::SetAvailability { node, availability });
    let set_state =
        (any_index(), state()).prop_map(|(node, state)| PlanStep::SetState { node, state });
    let set_label = (any_index(), label()).prop_map(|(node, (key, value))| PlanStep::SetLabel {
        node,
        key,
        value,
    });
    // Short pauses fall within debounce and batch intervals, long ones let everything finish.
    let duration_ms = prop_oneof![0..=60_u64, 60..=1_500_u64, 1_500..=90_000_u64];

    prop_oneof![
        6 => duration_ms.prop_map(|duration_ms| PlanStep::Wait { duration_ms }),
        5 => service.prop_map(PlanStep::Create),
        4 => scale,
        1 => any_index().prop_map(|service| PlanStep::Remove { service }),
        2 => set_availability,
        2 => set_state,
        1 => set_label,
        1 => node().prop_map(PlanStep::Join),
        1 => any_index().prop_map(|node| PlanStep::Leave { node }),
        3 => (0..40_usize).prop_map(|task| PlanStep::Fail { task }),
    ]
}

impl fmt::Debug for Plan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("plan")?;
        for node in &self.nodes {
            write!(f, "\n  node {}", describe::node(node))?;
        }
        for step in &self.steps {
            write!(f, "\n  {step:?}")?;
        }
        Ok(())
    }
}

impl fmt::Debug for PlanStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Create(spec) => write!(f, "create service: {}", describe::service(spec)),
            Self::Scale { service, replicas } => write!(f, "scale service {service} to {replicas}"),
            Self::Update {
                service,
                image,
                config,
            } => write!(
                f,
                "update service {service} to {image}{}",
                command::update_flags(config)
            ),
            Self::Rollback { service } => write!(f, "roll back service {service}"),
            Self::Remove { service } => write!(f, "remove service {service}"),
            Self::SetAvailability { node, availability } => {
                write!(f, "node {node}: {availability}")
            }
            Self::SetState { node, state } => write!(f, "node {node}: {state}"),
            Self::SetLabel { node, key, value } => match value {
                Some(value) => write!(f, "node {node}: label {key}={value}"),
                None => write!(f, "node {node}: no label {key}"),
            },
            Self::Join(node) => write!(f, "join: {}", describe::node(node)),
            Self::Leave { node } => write!(f, "node {node} leaves"),
            Self::Fail { task } => write!(f, "running task {task} fails"),
            Self::Wait { duration_ms } => write!(f, "wait {duration_ms} ms"),
        }
    }
}

//! Whether the new task of a service gets the node of the old one, in a real swarm whose nodes may
//! differ from the simulated ones.

use super::TrialCluster;
use crate::state::constraint::{Constraint, Operator};
use crate::state::model::{Availability, NodeRole, Service};
use crate::swarm::Swarm;
use crate::swarm::restart_risk::{RestartRisk, needs_its_node};

/// How much is known about the real nodes on which a service can run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NodeKnowledge {
    /// The real nodes are those of the simulation.
    Exact,
    /// The numbers of managers and workers are stated, but their names and labels are generated.
    Counts,
    Guessed,
}

impl TrialCluster<'_> {
    /// Returns why a new task may start on another node than the one with its data.
    pub(super) fn risk_of_leaving(&self, service: &Service) -> Option<RestartRisk> {
        if !needs_its_node(&self.swarm().kernel, service) || service.spec.mode.is_of_nodes() {
            return None;
        }
        if self.swarm().may_leave_data(service) {
            return Some(RestartRisk::Unpinned);
        }

        let texts = service.spec.task.placement.constraints.iter();
        let constraints: Vec<Constraint> = texts.flat_map(|it| Constraint::parse(it)).collect();
        let has_one_node = match self.input.node_knowledge(service.name()) {
            NodeKnowledge::Exact => true,
            NodeKnowledge::Counts => {
                let nodes = self.swarm().kernel.store.nodes();
                let with_role = nodes.filter(|node| allows_role(&constraints, node.role));
                with_role.count() <= 1
            }
            NodeKnowledge::Guessed => false,
        };
        let stays = has_one_node || constraints.iter().any(names_one_node);
        (!stays).then_some(RestartRisk::DoubtfulPin)
    }
}

/// Returns a risk if a task may be on a paused node, and its successor could run nowhere else, or
/// only without its data.
pub(crate) fn risk_of_waiting(swarm: &Swarm, service: &Service) -> Option<RestartRisk> {
    // The update of a global service skips paused nodes.
    if service.spec.mode.is_of_nodes() || !has_paused_node(swarm, service) {
        return None;
    }

    let has_no_other_node =
        needs_its_node(&swarm.kernel, service) || swarm.eligible_nodes(service).next().is_none();
    has_no_other_node.then_some(RestartRisk::PausedNode)
}

/// Whether a node within the constraints of a service is paused.
pub(super) fn has_paused_node(swarm: &Swarm, service: &Service) -> bool {
    let mut nodes = swarm.suitable_nodes(service);
    nodes.any(|node| node.spec.availability == Availability::Pause)
}

fn names_one_node(constraint: &Constraint) -> bool {
    let key = constraint.key().to_ascii_lowercase();
    constraint.operator() == Operator::Equal && matches!(&*key, "node.hostname" | "node.id")
}

fn allows_role(constraints: &[Constraint], role: NodeRole) -> bool {
    constraints
        .iter()
        .filter(|constraint| constraint.key().eq_ignore_ascii_case("node.role"))
        .all(|constraint| {
            let names_role = constraint.value().eq_ignore_ascii_case(role.as_str());
            names_role == (constraint.operator() == Operator::Equal)
        })
}

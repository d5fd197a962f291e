//! Draws services that fit a cluster.
//!
//! A service is drawn relative to one node, its anchor: its constraints name the anchor's labels, and it reserves a
//! share of the anchor's resources. So it still fits when the cluster shrinks.

use serde::Deserialize;

use super::dice::{CaseDice, occupant};
use crate::base::time::SECOND;
use crate::run::scenario::NodeSetup;
use crate::state::constraint::{Constraint, NODE_LABEL_PREFIX};
use crate::state::model::{Availability, FailureAction, RestartCondition, UpdateOrder};
use crate::tools::lab::{DeployMode, ServiceBuilder};

/// A group of settings that drawn services may have. Each service has some of the allowed ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ServiceFeature {
    /// The service is global. Otherwise it has one to eight replicas.
    Global,
    /// Up to two constraints name a label, the role or the hostname. They usually match some nodes, and sometimes none.
    Constraints,
    /// The tasks are spread over one or two node labels.
    Spread,
    /// Each task reserves CPU or memory, from a quarter of a node to twice a node.
    Reservations,
    /// A node may have at most one, two or three of the tasks.
    MaxPerNode,
    /// Each task publishes port 80 or 443 in host mode.
    HostPorts,
    /// Updates have another order, parallelism, delay or failure action.
    UpdatePolicy,
    /// Restarts have another condition, delay or number of attempts.
    RestartPolicy,
}

impl ServiceFeature {
    /// All features.
    pub const ALL: &[Self] = &[
        Self::Global,
        Self::Constraints,
        Self::Spread,
        Self::Reservations,
        Self::MaxPerNode,
        Self::HostPorts,
        Self::UpdatePolicy,
        Self::RestartPolicy,
    ];
}

/// A service, with the settings that depend on the cluster still relative to its anchor.
pub(super) struct GeneratedService<'k> {
    /// The settings that are the same on every cluster.
    fixed: ServiceBuilder,
    anchor_slot: usize,
    constraints: [Option<(AnchorRelation, NodeAttribute<'k>)>; 2],
    cpu_quarters: i64,
    memory_quarters: i64,
}

/// How a constraint relates to the anchor.
#[derive(Clone, Copy)]
enum AnchorRelation {
    /// The constraint asks for the anchor's value.
    Same,
    /// The constraint excludes a value that another node has.
    NotOther,
    /// The constraint asks for a value that no node has.
    Unmatched,
}

/// What a constraint looks at.
#[derive(Clone, Copy)]
enum NodeAttribute<'k> {
    Label(&'k str),
    Role,
    Hostname,
}

/// Rolls the settings of allowed features, and gives the others their first value.
struct FeatureDice<'d, 'n> {
    dice: &'d mut CaseDice<'n>,
    features: &'d [ServiceFeature],
}

impl FeatureDice<'_, '_> {
    fn one_of<T: Copy>(&mut self, feature: ServiceFeature, values: &[(T, u64)]) -> T {
        if self.features.contains(&feature) {
            self.dice.one_of(values)
        } else {
            values[0].0
        }
    }
}

/// Rolls a service for a cluster with these slots. `keys` has its label keys, the most important first.
pub(super) fn roll<'k, T>(
    dice: &mut CaseDice<'_>,
    features: &[ServiceFeature],
    keys: &'k [String],
    machines: &[Option<T>],
) -> GeneratedService<'k> {
    use AnchorRelation::{NotOther, Same, Unmatched};
    use ServiceFeature::{Constraints, Reservations};

    let replicas = 1 + dice.weighted(&[2, 4, 4, 4, 3, 3, 2, 2]) as u64;
    let anchor_slot = dice.slot(machines);
    let mut dice = FeatureDice { dice, features };
    let labels = keys.iter().map(|key| (NodeAttribute::Label(key), 3));
    let attributes: Vec<_> = labels
        .chain([(NodeAttribute::Role, 2), (NodeAttribute::Hostname, 1)])
        .collect();
    let constraints = [8, 40].map(|absent| {
        let relations = [
            (None, absent),
            (Some(Same), 7),
            (Some(NotOther), 4),
            (Some(Unmatched), 1),
        ];
        let relation = dice.one_of(Constraints, &relations);
        relation.zip(Some(dice.one_of(Constraints, &attributes)))
    });
    let [cpu_quarters, memory_quarters] = [60, 20].map(|absent| {
        let quarters = [(0, absent), (2, 9), (1, 9), (3, 6), (4, 3), (8, 1)];
        dice.one_of(Reservations, &quarters)
    });
    GeneratedService {
        fixed: with_policies(placed(&mut dice, keys, replicas), &mut dice),
        anchor_slot,
        constraints,
        cpu_quarters,
        memory_quarters,
    }
}

/// Rolls the mode and the rules of placement that need no anchor.
fn placed(dice: &mut FeatureDice<'_, '_>, keys: &[String], replicas: u64) -> ServiceBuilder {
    use ServiceFeature::{Global, HostPorts, MaxPerNode, Spread};

    let mut service = ServiceBuilder::new("");
    let is_global = dice.one_of(Global, &[(false, 5), (true, 1)]);
    // The top level is usually the first key, and a second level is rare.
    for (absent, first) in [(3, 5), (5, 0)] {
        let weights = [first].into_iter().chain(std::iter::repeat(1));
        let levels = keys.iter().map(Some).zip(weights);
        let levels: Vec<_> = [(None, absent)].into_iter().chain(levels).collect();
        let level = dice.one_of(Spread, &levels);
        (service.spread).extend(level.map(|key| format!("{NODE_LABEL_PREFIX}{key}")));
    }
    service.spread.dedup();
    let limits = [(None, 8), (Some(1), 2), (Some(2), 1), (Some(3), 1)];
    service.max_per_node = dice.one_of(MaxPerNode, &limits);
    let port = dice.one_of(HostPorts, &[(None, 10), (Some(80), 2), (Some(443), 1)]);
    service.host_ports.extend(port);
    if is_global {
        // Docker refuses a maximum per node for a global service, and the scheduler ignores its preferences.
        service.max_per_node = None;
        service.spread.clear();
        return service.mode(DeployMode::Global);
    }
    service.replicas(replicas)
}

/// Rolls the policies for updates and restarts. The first value of each is docker's default.
fn with_policies(service: ServiceBuilder, dice: &mut FeatureDice<'_, '_>) -> ServiceBuilder {
    use ServiceFeature::{RestartPolicy, UpdatePolicy};

    let orders = [(UpdateOrder::StopFirst, 1), (UpdateOrder::StartFirst, 1)];
    let actions = [
        (FailureAction::Pause, 6),
        (FailureAction::Continue, 1),
        (FailureAction::Rollback, 1),
    ];
    let conditions = [
        (RestartCondition::Any, 6),
        (RestartCondition::OnFailure, 1),
        (RestartCondition::None, 1),
    ];
    ServiceBuilder {
        update_order: dice.one_of(UpdatePolicy, &orders),
        update_parallelism: dice.one_of(UpdatePolicy, &[(1, 4), (2, 1), (0, 1)]),
        update_delay_ns: dice.one_of(UpdatePolicy, &[(0, 5), (2 * SECOND, 1)]),
        update_failure_action: dice.one_of(UpdatePolicy, &actions),
        restart_condition: dice.one_of(RestartPolicy, &conditions),
        restart_delay_ns: dice.one_of(RestartPolicy, &[(5 * SECOND, 5), (SECOND, 1)]),
        restart_max_attempts: dice.one_of(RestartPolicy, &[(0, 5), (2, 1)]),
        ..service
    }
}

impl GeneratedService<'_> {
    /// Returns the service for these machines. Its anchor is an active node, if there is one.
    pub(super) fn fitted(&self, name: String, machines: &[Option<NodeSetup>]) -> ServiceBuilder {
        let mut service = ServiceBuilder {
            name,
            ..self.fixed.clone()
        };
        let is_active = |it: &NodeSetup| it.availability == Availability::Active;
        let slot = occupant(machines, self.anchor_slot, is_active)
            .or_else(|| occupant(machines, self.anchor_slot, |_| true));
        let Some(anchor) = slot.and_then(|it| machines[it].as_ref()) else {
            return service;
        };
        service.cpu_reserved_nano = (anchor.cpu_nano / 4).saturating_mul(self.cpu_quarters);
        service.memory_reserved_bytes =
            (anchor.memory_bytes / 4).saturating_mul(self.memory_quarters);
        let constraints = self.constraints.iter().flatten();
        service.constraints = constraints
            .filter_map(|&(relation, it)| it.constraint(relation, anchor, machines))
            // A label of the caller's own cluster can have characters that a constraint must not.
            .filter(|it| Constraint::parse(it).is_ok())
            .collect();
        service.constraints.dedup();
        service
    }
}

impl NodeAttribute<'_> {
    /// Returns a constraint on this attribute, or nothing if no other node has a value to exclude.
    fn constraint(
        self,
        relation: AnchorRelation,
        anchor: &NodeSetup,
        machines: &[Option<NodeSetup>],
    ) -> Option<String> {
        let key = match self {
            Self::Label(key) => format!("{NODE_LABEL_PREFIX}{key}"),
            Self::Role => "node.role".to_owned(),
            Self::Hostname => "node.hostname".to_owned(),
        };
        match (relation, self.value(anchor)) {
            (AnchorRelation::Unmatched, _) => Some(format!("{key}==none")),
            (AnchorRelation::Same, Some(own)) => Some(format!("{key}=={own}")),
            (_, own) => {
                let mut values = machines.iter().flatten().filter_map(|it| self.value(it));
                let other = values.find(|&it| Some(it) != own)?;
                Some(format!("{key}!={other}"))
            }
        }
    }

    fn value(self, machine: &NodeSetup) -> Option<&str> {
        match self {
            Self::Label(key) => machine.labels.get(key).map(String::as_str),
            Self::Role => Some(machine.role.as_str()),
            Self::Hostname => Some(&machine.name),
        }
    }
}

//! Draws services that fit a cluster.
//!
//! A service is drawn relative to one node, its anchor: its constraints name the anchor's labels,
//! and it reserves a share of the anchor's resources. So it still fits when the cluster shrinks.

use super::dice::{CaseDice, occupant};
use super::feature::{FeatureSelection, ServiceFeature};
use crate::base::time::SECOND;
use crate::run::scenario::NodeSetup;
use crate::state::constraint::{Constraint, NODE_LABEL_PREFIX};
use crate::state::model::{Availability, FailureAction, RestartCondition, UpdateOrder};
use crate::tools::lab::{DeployMode, ServiceBuilder};

/// A service, with the settings that depend on the cluster still relative to its anchor.
pub(super) struct GeneratedService<'k> {
    /// The settings that are the same on every cluster.
    fixed: ServiceBuilder,
    anchor_slot: usize,
    constraints: [Option<(AnchorRelation, NodeAttribute<'k>)>; 2],
    needs_constraint: bool,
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
    features: &'d FeatureSelection,
}

impl FeatureDice<'_, '_> {
    fn one_of<T: Copy>(&mut self, feature: ServiceFeature, values: &[(T, u64)]) -> T {
        if self.features.allows(feature) {
            self.dice.one_of(values)
        } else {
            let (first, _) = values[0];
            first
        }
    }

    /// Rolls a setting whose first value means that the service lacks the feature. A required
    /// feature never gets that value, so shrinking cannot remove it either.
    fn presence<T: Copy>(&mut self, feature: ServiceFeature, values: &[(T, u64)]) -> T {
        if self.features.requires(feature) {
            self.dice.one_of(&values[1..])
        } else {
            self.one_of(feature, values)
        }
    }
}

/// Rolls a service for a cluster with these slots. `keys` has its label keys, the most important
/// first.
pub(super) fn roll<'k>(
    dice: &mut CaseDice<'_>,
    features: &FeatureSelection,
    keys: &'k [String],
    filled_machines: &[bool],
) -> GeneratedService<'k> {
    use ServiceFeature::{Constraints, Reservations};

    let replicas = 1 + dice.weighted(&[2, 4, 4, 4, 3, 3, 2, 2]) as u64;
    let anchor_slot = dice.slot(filled_machines);
    let mut dice = FeatureDice { dice, features };
    let constraints = roll_constraints(&mut dice, keys);

    let quarters = |absent_weight| [(0, absent_weight), (2, 9), (1, 9), (3, 6), (4, 3), (8, 1)];
    let cpu_quarters = dice.one_of(Reservations, &quarters(60));
    let memory_quarters = dice.presence(Reservations, &quarters(20));

    let service = roll_placement(&mut dice, keys, replicas);
    GeneratedService {
        fixed: roll_policies(&service, &mut dice),
        anchor_slot,
        constraints,
        needs_constraint: features.requires(Constraints),
        cpu_quarters,
        memory_quarters,
    }
}

/// Rolls up to two constraints. The second is less likely than the first.
fn roll_constraints<'k>(
    dice: &mut FeatureDice<'_, '_>,
    keys: &'k [String],
) -> [Option<(AnchorRelation, NodeAttribute<'k>)>; 2] {
    use AnchorRelation::{NotOther, Same, Unmatched};
    use ServiceFeature::Constraints;

    let first_absent_weight = 8;
    let second_absent_weight = 40;

    let attributes: Vec<_> = keys
        .iter()
        .map(|key| (NodeAttribute::Label(key), 3))
        .chain([(NodeAttribute::Role, 2), (NodeAttribute::Hostname, 1)])
        .collect();
    let relations = |absent_weight| {
        [
            (None, absent_weight),
            (Some(Same), 7),
            (Some(NotOther), 4),
            (Some(Unmatched), 1),
        ]
    };

    // Roll an attribute even without a relation, so that each roll keeps its place in the row.
    let first_relation = dice.presence(Constraints, &relations(first_absent_weight));
    let first_attribute = dice.one_of(Constraints, &attributes);
    let second_relation = dice.one_of(Constraints, &relations(second_absent_weight));
    let second_attribute = dice.one_of(Constraints, &attributes);
    [
        first_relation.map(|relation| (relation, first_attribute)),
        second_relation.map(|relation| (relation, second_attribute)),
    ]
}

/// Rolls the mode and the rules of placement that need no anchor.
fn roll_placement(
    dice: &mut FeatureDice<'_, '_>,
    keys: &[String],
    replicas: u64,
) -> ServiceBuilder {
    use ServiceFeature::{Global, HostPorts, MaxPerNode, SharedHostPort};

    // `fitted` names the service later.
    let mut service = ServiceBuilder::new("");
    // Roll every setting even for a global service, so that each keeps its place in the row.
    let is_global = dice.presence(Global, &[(false, 5), (true, 1)]);
    service.spread = roll_spread(dice, keys);

    let limits = [(None, 8), (Some(1), 2), (Some(2), 1), (Some(3), 1)];
    service.max_per_node = dice.presence(MaxPerNode, &limits);

    let port = if dice.features.requires(SharedHostPort) {
        Some(80)
    } else {
        dice.presence(HostPorts, &[(None, 10), (Some(80), 2), (Some(443), 1)])
    };
    service.host_ports.extend(port);

    if is_global {
        // Docker refuses a maximum per node for a global service, and the scheduler ignores its
        // preferences.
        service.max_per_node = None;
        service.spread.clear();
        return service.mode(DeployMode::Global);
    }
    service.replicas(replicas)
}

/// Rolls the spread preferences. The top level is usually the first key, and a second level is
/// rare.
fn roll_spread(dice: &mut FeatureDice<'_, '_>, keys: &[String]) -> Vec<String> {
    use ServiceFeature::{NestedSpread, Spread};

    let levels = |absent_weight, first_key_weight| {
        let weights = [first_key_weight].into_iter().chain(std::iter::repeat(1));
        let mut levels = vec![(None, absent_weight)];
        levels.extend(keys.iter().map(Some).zip(weights));
        levels
    };

    let top = dice.presence(Spread, &levels(3, 5));
    let second = if dice.features.requires(NestedSpread) {
        let mut others = levels(0, 1);
        others.retain(|(key, _)| *key != top);
        dice.presence(NestedSpread, &others)
    } else {
        dice.one_of(Spread, &levels(5, 0))
    };

    let chosen = top.into_iter().chain(second);
    let mut descriptors: Vec<_> = chosen
        .map(|key| format!("{NODE_LABEL_PREFIX}{key}"))
        .collect();
    descriptors.dedup();
    descriptors
}

/// Rolls the policies for updates and restarts. The first value of each is docker's default.
fn roll_policies(service: &ServiceBuilder, dice: &mut FeatureDice<'_, '_>) -> ServiceBuilder {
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
    let mut rolled = ServiceBuilder {
        update_order: dice.one_of(UpdatePolicy, &orders),
        update_parallelism: dice.one_of(UpdatePolicy, &[(1, 4), (2, 1), (0, 1)]),
        update_delay_ns: dice.one_of(UpdatePolicy, &[(0, 5), (2 * SECOND, 1)]),
        update_failure_action: dice.one_of(UpdatePolicy, &actions),
        restart_condition: dice.one_of(RestartPolicy, &conditions),
        restart_delay_ns: dice.one_of(RestartPolicy, &[(5 * SECOND, 5), (SECOND, 1)]),
        restart_max_attempts: dice.one_of(RestartPolicy, &[(0, 5), (2, 1)]),
        ..service.clone()
    };

    // A required policy must differ from the default. If its other settings do not, the update
    // order or the restart delay has to.
    let has_default_updates = rolled.update_parallelism == service.update_parallelism
        && rolled.update_delay_ns == service.update_delay_ns
        && rolled.update_failure_action == service.update_failure_action;
    if has_default_updates && dice.features.requires(UpdatePolicy) {
        rolled.update_order = UpdateOrder::StartFirst;
    }

    let has_default_restarts = rolled.restart_condition == service.restart_condition
        && rolled.restart_max_attempts == service.restart_max_attempts;
    if has_default_restarts && dice.features.requires(RestartPolicy) {
        rolled.restart_delay_ns = SECOND;
    }
    rolled
}

impl GeneratedService<'_> {
    /// Returns the service for these machines. Its reservations and constraints are derived from
    /// one of them, the anchor: the next active node from `anchor_slot` on, or else the next of any
    /// availability. Without machines, the service gets neither.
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
            .filter_map(|&(relation, attribute)| attribute.constraint(relation, anchor, machines))
            // A label of the caller's own cluster can have characters that a constraint must not.
            .filter(|it| Constraint::parse(it).is_ok())
            .collect();
        service.constraints.dedup();

        // If a required constraint was dropped above, use one that the anchor always meets.
        if self.needs_constraint && service.constraints.is_empty() {
            service
                .constraints
                .push(format!("node.role=={}", anchor.role.as_str()));
        }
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
            (AnchorRelation::Same, Some(anchor_value)) => Some(format!("{key}=={anchor_value}")),
            (_, anchor_value) => {
                let mut values = machines.iter().flatten().filter_map(|it| self.value(it));
                let other = values.find(|&it| Some(it) != anchor_value)?;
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

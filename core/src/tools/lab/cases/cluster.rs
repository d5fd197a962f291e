//! Draws clusters of any shape: uneven and missing zones, nodes without labels, mixed sizes, and
//! inactive nodes.

use std::ops::RangeInclusive;

use super::dice::CaseDice;
use crate::state::model::{Availability, NodeRole};
use crate::tools::lab::{ClusterBuilder, NodeBuilder, node};

/// The keys of the labels that drawn nodes can have.
pub(super) const LABEL_KEYS: [&str; 2] = ["zone", "rack"];
const MANAGER_COUNTS: RangeInclusive<usize> = 1..=3;
/// A weight that outweighs the others of its number.
const NEARLY_ALWAYS: u64 = 1_000;

/// A machine without a name. Its name comes from its position among those that shrinking has left.
pub(super) struct GeneratedMachine {
    role: NodeRole,
    /// The value for each of `LABEL_KEYS`.
    labels: [Option<&'static str>; 2],
    cpus: u32,
    memory_gib: u32,
    availability: Availability,
}

/// The weights that the machines of a cluster share. They are 0 in some clusters, because
/// independent machines would hardly ever make one that is uniform, fully labelled, or in a single
/// zone.
#[derive(Clone, Copy)]
struct ClusterWeights {
    zone_count: usize,
    unlabelled: u64,
    in_rack: u64,
    other_size: u64,
    paused: u64,
    drained: u64,
}

impl ClusterWeights {
    fn roll(dice: &mut CaseDice<'_>) -> Self {
        let inactive = dice.bias_among([(0, 3), (1, 2)]);
        Self {
            zone_count: dice.bias_among([(1, 1), (2, 4), (3, 4)]),
            unlabelled: dice.bias_among([(0, 3), (2, 2)]),
            in_rack: dice.bias_among([(0, 1), (4, 1)]),
            other_size: dice.bias_among([(0, 1), (1, 1)]),
            paused: inactive,
            drained: inactive,
        }
    }

    /// Rolls how the managers differ from the workers. Many operators keep their managers out of
    /// the zones and free of tasks, and some do one of the two.
    fn roll_for_managers(self, dice: &mut CaseDice<'_>) -> Self {
        let unlabelled = Self {
            unlabelled: NEARLY_ALWAYS,
            ..self
        };
        let drained = Self {
            drained: NEARLY_ALWAYS,
            ..self
        };
        let both = Self {
            drained: NEARLY_ALWAYS,
            ..unlabelled
        };
        dice.bias_among([(self, 4), (both, 4), (unlabelled, 1), (drained, 1)])
    }
}

/// Returns the slots of the managers, and then those of the workers.
pub(super) fn roll(
    dice: &mut CaseDice<'_>,
    workers: &RangeInclusive<usize>,
) -> Vec<Option<GeneratedMachine>> {
    let worker_odds = ClusterWeights::roll(dice);
    let manager_odds = worker_odds.roll_for_managers(dice);
    let manager_count = dice.bias_among([(1, 3), (3, 1)]);
    let worker_count = dice.count(workers);

    let mut slots = dice.slots(&MANAGER_COUNTS, manager_count, |dice| {
        roll_machine(dice, manager_odds, NodeRole::Manager)
    });
    // Two managers are a mistake that scenarios warn about, so three shrink to one.
    if slots.iter().flatten().count() == 2 {
        let second = slots.iter().rposition(Option::is_some);
        slots[second.unwrap_or_default()] = None;
    }

    slots.extend(dice.slots(workers, worker_count, |dice| {
        roll_machine(dice, worker_odds, NodeRole::Worker)
    }));
    slots
}

fn roll_machine(dice: &mut CaseDice<'_>, odds: ClusterWeights, role: NodeRole) -> GeneratedMachine {
    let zone_weight = |number: usize| if number <= odds.zone_count { 3 } else { 0 };
    let other = odds.other_size;

    GeneratedMachine {
        role,
        labels: [
            dice.one_of(&[
                (None, odds.unlabelled),
                (Some("a"), zone_weight(1)),
                (Some("b"), zone_weight(2)),
                (Some("c"), zone_weight(3)),
            ]),
            dice.one_of(&[
                (None, odds.unlabelled),
                (Some("r1"), odds.in_rack),
                (Some("r2"), odds.in_rack),
            ]),
        ],
        cpus: dice.one_of(&[(4, 1), (2, other), (8, other)]),
        memory_gib: dice.one_of(&[(8, 1), (4, other), (16, other), (2, other)]),
        availability: dice.one_of(&[
            (Availability::Active, 6),
            (Availability::Drain, odds.drained),
            (Availability::Pause, odds.paused),
        ]),
    }
}

/// Returns the cluster of these machines, which are named `manager1`, `worker1` and so on.
pub(super) fn cluster(slots: &[Option<GeneratedMachine>]) -> ClusterBuilder {
    let with_role = |role| {
        slots
            .iter()
            .flatten()
            .filter(move |machine| machine.role == role)
    };

    let mut cluster = ClusterBuilder::drawn_with(&LABEL_KEYS);
    for (machine, number) in with_role(NodeRole::Manager).zip(1..) {
        cluster = cluster.manager(machine.named(&format!("manager{number}")));
    }
    for (machine, number) in with_role(NodeRole::Worker).zip(1..) {
        cluster = cluster.worker(machine.named(&format!("worker{number}")));
    }
    cluster
}

impl GeneratedMachine {
    fn named(&self, name: &str) -> NodeBuilder {
        let mut node = node(name)
            .cpus(self.cpus)
            .memory_mib(self.memory_gib * 1024);
        for (key, value) in LABEL_KEYS.into_iter().zip(self.labels) {
            if let Some(value) = value {
                node = node.label(key, value);
            }
        }
        match self.availability {
            Availability::Active => node,
            Availability::Pause => node.paused(),
            Availability::Drain => node.drained(),
        }
    }
}

//! Draws clusters of any shape: uneven and missing zones, nodes without labels, mixed sizes, and
//! inactive nodes.

use std::ops::RangeInclusive;

use super::dice::CaseDice;
use crate::state::model::Availability;
use crate::tools::lab::{ClusterBuilder, NodeBuilder, node};

/// The keys of the labels that drawn nodes can have.
pub(super) const LABEL_KEYS: [&str; 2] = ["zone", "rack"];
const MANAGER_COUNTS: RangeInclusive<usize> = 1..=3;
/// A weight that outweighs the others of its number.
const NEARLY_ALWAYS: u64 = 1_000;

/// A machine without a name. Its name comes from its position among those that shrinking has left.
pub(super) struct GeneratedMachine {
    is_manager: bool,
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

/// Returns the slots of the managers, and then those of the workers.
pub(super) fn roll(
    dice: &mut CaseDice<'_>,
    workers: &RangeInclusive<usize>,
) -> Vec<Option<GeneratedMachine>> {
    let inactive = [0, 1][dice.bias(&[3, 2])];
    let odds = ClusterWeights {
        zone_count: 1 + dice.bias(&[1, 4, 4]),
        unlabelled: [0, 2][dice.bias(&[3, 2])],
        in_rack: [0, 4][dice.bias(&[1, 1])],
        other_size: [0, 1][dice.bias(&[1, 1])],
        paused: inactive,
        drained: inactive,
    };
    // Many operators keep their managers out of the zones and free of tasks, and some do one of the
    // two.
    let (unlabelled, drained) = [
        (odds.unlabelled, odds.drained),
        (NEARLY_ALWAYS, NEARLY_ALWAYS),
        (NEARLY_ALWAYS, odds.drained),
        (odds.unlabelled, NEARLY_ALWAYS),
    ][dice.bias(&[4, 4, 1, 1])];
    let manager_odds = ClusterWeights {
        unlabelled,
        drained,
        ..odds
    };
    let (manager_count, worker_count) = ([1, 3][dice.bias(&[3, 1])], dice.count(workers));
    let mut slots = dice.slots(&MANAGER_COUNTS, manager_count, |dice| {
        machine(dice, manager_odds, true)
    });
    // Two managers are a mistake that scenarios warn about, so three shrink to one.
    if slots.iter().flatten().count() == 2 {
        let second = slots.iter().rposition(Option::is_some);
        slots[second.unwrap_or_default()] = None;
    }
    slots.extend(dice.slots(workers, worker_count, |dice| machine(dice, odds, false)));
    slots
}

fn machine(dice: &mut CaseDice<'_>, odds: ClusterWeights, is_manager: bool) -> GeneratedMachine {
    let zone = |number: usize| if number <= odds.zone_count { 3 } else { 0 };
    let (other, in_rack) = (odds.other_size, odds.in_rack);
    GeneratedMachine {
        is_manager,
        labels: [
            dice.one_of(&[
                (None, odds.unlabelled),
                (Some("a"), zone(1)),
                (Some("b"), zone(2)),
                (Some("c"), zone(3)),
            ]),
            dice.one_of(&[
                (None, odds.unlabelled),
                (Some("r1"), in_rack),
                (Some("r2"), in_rack),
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
    let of_role = |is_manager| {
        let machines = slots.iter().flatten();
        machines
            .filter(move |it| it.is_manager == is_manager)
            .zip(1..)
    };
    let managers = of_role(true).map(|(it, number)| it.named(&format!("manager{number}")));
    let workers = of_role(false).map(|(it, number)| it.named(&format!("worker{number}")));
    let cluster = managers.fold(
        ClusterBuilder::drawn_with(&LABEL_KEYS),
        ClusterBuilder::manager,
    );
    workers.fold(cluster, ClusterBuilder::worker)
}

impl GeneratedMachine {
    fn named(&self, name: &str) -> NodeBuilder {
        let mut node = node(name).cpus(self.cpus).memory_mib(self.memory_gib << 10);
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

//! The managers that a worker knows, weighted by past experience.
//!
//! Upstream: `remotes/remotes.go`. A worker picks a manager at random, in proportion to its weight.
//! Every session message raises the weight of the managers that it lists; a broken session lowers
//! the weight of the manager that held it, and so does each failed attempt. So after a failure a
//! worker tries another manager, until it has tried all and picks each equally often.
//!
//! A node that has just joined knows its manager only by the address. The first session message
//! replaces that entry, so the end of that session lowers no weight, and the node may pick the same
//! manager again.

use crate::base::collections::{BTreeSet, CopyOnWrite, FlatMap};
use crate::base::ids::NodeId;
use crate::base::rng::Stream;

/// Added to a weight on success and subtracted on failure (`DefaultObservationWeight`).
const OBSERVATION_WEIGHT: i64 = 10;
/// A manager without a positive weight is chosen with a thousandth of the weight of one point.
const SHARES_PER_POINT: u64 = 1_000;

/// A worker's managers, with their weights.
#[derive(Clone, Debug, Default)]
pub(super) struct Remotes {
    weights: CopyOnWrite<FlatMap<NodeId, i64>>,
    /// The manager by whose address the node has joined, for as long as it has its first session.
    join_address: Option<NodeId>,
}

impl Remotes {
    /// What a node knows that joins by the address of a manager.
    pub(super) fn joining(manager: NodeId) -> Self {
        Self {
            join_address: Some(manager),
            ..Self::default()
        }
    }

    pub(super) const fn join_address(&self) -> Option<NodeId> {
        self.join_address
    }

    /// Gives the initial weight to those of `managers` that have none.
    pub(super) fn add_missing(&mut self, managers: &[NodeId]) {
        for &manager in managers {
            if !self.weights.contains_key(&manager) {
                self.weights
                    .insert(manager, smoothed(0, OBSERVATION_WEIGHT));
            }
        }
    }

    /// The managers whose odds are not negligible: those with a positive weight, or all if none has
    /// one.
    pub(super) fn likely(&self) -> impl Iterator<Item = NodeId> {
        let trusts_any = self.weights.values().any(|&it| it > 0);
        self.weights
            .iter()
            .filter(move |(_, weight)| **weight > 0 || !trusts_any)
            .map(|(&manager, _)| manager)
    }

    /// Notes that the session through a manager has broken.
    pub(super) fn note_lost_session(&mut self, manager: NodeId) {
        if self.join_address.take().is_none() {
            self.note_failure(manager);
        }
    }

    /// Updates the list from a session message.
    pub(super) fn update(&mut self, managers: &BTreeSet<NodeId>) {
        self.weights.retain(|manager, _| managers.contains(manager));
        for &manager in managers {
            let weight = self.weights.entry(manager).or_default();
            *weight = smoothed(*weight, OBSERVATION_WEIGHT);
        }
    }

    /// Lowers the weight of a manager that has failed the node.
    pub(super) fn note_failure(&mut self, manager: NodeId) {
        if let Some(weight) = self.weights.get_mut(&manager) {
            *weight = smoothed(*weight, -OBSERVATION_WEIGHT);
        }
    }

    /// The managers with their odds of being tried next.
    pub(super) fn odds(&self) -> Vec<(NodeId, u64)> {
        let share = |weight: i64| u64::try_from(weight).unwrap_or(0) * SHARES_PER_POINT + 1;
        self.weights
            .iter()
            .map(|(&manager, &weight)| (manager, share(weight)))
            .collect()
    }
}

/// Draws the index of a manager by these odds.
pub(super) fn draw(odds: &[(NodeId, u64)], stream: &mut Stream) -> Option<usize> {
    match odds {
        [] => return None,
        [_] => return Some(0),
        _ => {}
    }

    let mut remaining = stream.below(odds.iter().map(|(_, share)| share).sum());
    for (index, &(_, share)) in odds.iter().enumerate() {
        if remaining < share {
            return Some(index);
        }
        remaining -= share;
    }
    None
}

/// The average of the old weight and the new observation, rounded up.
const fn smoothed(before: i64, new: i64) -> i64 {
    (before + new + 1).div_euclid(2)
}

#[cfg(test)]
mod tests {
    use super::*;

    const MANAGERS: [NodeId; 3] = [NodeId(0), NodeId(1), NodeId(2)];

    /// How often each manager is chosen in 3,000 draws.
    fn choices(remotes: &Remotes) -> [u32; 3] {
        let mut stream = Stream::new(1, "test");
        let mut counts = [0; 3];
        for _ in 0..3_000 {
            let odds = remotes.odds();
            let chosen = draw(&odds, &mut stream).expect("there are managers");
            counts[odds[chosen].0.index()] += 1;
        }
        counts
    }

    #[test]
    fn a_remote_that_failed_is_rarely_chosen_until_it_is_observed_again() {
        let mut remotes = Remotes::default();
        remotes.update(&MANAGERS.into());
        remotes.update(&MANAGERS.into());
        let counts = choices(&remotes);
        assert!(
            counts.iter().all(|count| (900..1_100).contains(count)),
            "{counts:?}"
        );
        remotes.note_failure(MANAGERS[1]);
        let counts = choices(&remotes);
        assert!(counts[1] < 5 && counts[0] > 1_300, "{counts:?}");
        remotes.update(&MANAGERS.into());
        let counts = choices(&remotes);
        assert!((500..700).contains(&counts[1]), "{counts:?}");
    }

    #[test]
    fn weights_are_smoothed_and_rounded_up() {
        assert_eq!(
            [smoothed(0, 10), smoothed(5, 10), smoothed(8, 10)],
            [5, 8, 9]
        );
        assert_eq!(
            [smoothed(9, -10), smoothed(0, -10), smoothed(-5, -10)],
            [0, -5, -7]
        );
    }

    #[test]
    fn a_manager_that_is_not_listed_is_forgotten() {
        let mut remotes = Remotes::default();
        remotes.update(&MANAGERS.into());
        remotes.update(&[MANAGERS[2]].into());
        assert_eq!(choices(&remotes), [0, 0, 3_000]);
        assert_eq!(draw(&[], &mut Stream::new(1, "test")), None);
    }
}

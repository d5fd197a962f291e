//! Divides the runs of a check among its cases. The cases share one pool of runs if that is enough to try every tie and
//! timing. Otherwise they are served in the order of [`QUEUE`]. The result depends only on the scenario and the search
//! options, so all shards and threads agree on it.

use std::sync::Arc;

use super::check::{Case, CaseResult, Check, CheckPlayer};
use super::draws::{DrawLimits, scattered};
use super::fault::{Kind, Target};
use crate::base::collections::{BTreeMap, BTreeSet, CollectTree as _};
use crate::base::time::SimTime;
use crate::state::model::NodeRole;
use crate::swarm::Swarm;

/// How many runs per initial state a related [`Case`] gets before the unrelated ones get a second run.
const RELATED_RUN_COUNT: usize = 8;
/// [`Check::pool_runs`] gives up its exhaustive search after this many runs, because it uses one thread and each
/// shard repeats it.
const POOLED_RUN_COUNT_MAX: usize = 20_000;
/// Below this many runs per case and initial state, a complete search is unlikely.
const POOLED_SHARE_MIN: usize = 4;

/// The maximum number of workers in a cluster that counts as [small](is_small), which also has only one manager.
const SMALL_WORKER_COUNT: usize = 4;
/// The maximum number of services in a cluster that counts as [small](is_small).
const SMALL_SERVICE_COUNT: usize = 2;
/// The runs that one [`Case`] of a small cluster may take to try every tie and timing. Most need fewer than a hundred.
/// But if the manager is cut off, each worker is marked down and comes back early or late, and these options multiply.
const SMALL_CASE_RUN_COUNT: usize = 25_000;
/// From this value of `--runs` on, each case of a small cluster may take [`SMALL_CASE_RUN_COUNT`] runs, as it may
/// without `--runs`.
pub(super) const SMALL_RUN_COUNT: usize = 4 * SMALL_CASE_RUN_COUNT;

/// Whether a swarm is so small that every tie and timing can usually be tried within seconds.
pub(super) fn is_small(swarm: &Swarm) -> bool {
    let store = &swarm.kernel.store;
    let count = |role| store.nodes().filter(|it| it.role == role).count();
    count(NodeRole::Manager) == 1
        && count(NodeRole::Worker) <= SMALL_WORKER_COUNT
        && store.service_count() <= SMALL_SERVICE_COUNT
}

/// How useful it is to repeat a [`Case`] with other ties and timing, the most useful first.
#[derive(Clone, Copy, Debug)]
enum CaseRank {
    /// A zone or a node of the idle cluster is lost. This is the cheapest test of a placement.
    Loss,
    Related,
    /// The failures of the case have no visible bearing on a requirement.
    Unrelated,
}

/// The order in which further runs are granted once every [`Case`] has one. Each entry raises the cases of its rank,
/// and of the more useful ranks, to that many runs per initial state.
const QUEUE: [(CaseRank, usize); 4] = [
    (CaseRank::Loss, 1),
    (CaseRank::Related, 1),
    (CaseRank::Related, RELATED_RUN_COUNT),
    (CaseRank::Unrelated, usize::MAX),
];

/// The runs that the cases of a check get.
#[derive(Clone, Debug, Default)]
pub(super) struct CaseShares {
    /// The number of runs that a case gets beyond its first, indexed by [`CaseRank`].
    further: [usize; 3],
    /// The cases that get one more, because the last runs did not reach for all of their rank.
    lucky: Arc<BTreeSet<Case>>,
    /// The time of the latest single failure, at which the cluster is taken to be idle.
    pub(super) idle_at: Option<SimTime>,
    /// The most runs that a [`Case`] may take to try every tie and timing. If set, it replaces the limit from
    /// `further`.
    for_proof: Option<usize>,
    /// Whether [`Check::allow_proof`] was called. The check that tests a remedy then raises its run limits the same
    /// way.
    pub(super) allows_proof: bool,
    /// The results that [`Check::pool_runs`] has kept, each with the most runs that its case was allowed.
    pub(super) pooled: Arc<BTreeMap<Case, (usize, CaseResult)>>,
}

impl Check {
    fn rank(&self, case: &Case) -> CaseRank {
        let is_loss = |kind: Kind| kind == Kind::Power || kind.target() == Target::Zone;
        match &case.faults[..] {
            all if all.iter().all(|it| self.unrelated.has_failure(&it.mishap)) => {
                CaseRank::Unrelated
            }
            [one] if Some(one.at_ns) == self.shares.idle_at && is_loss(one.mishap.kind) => {
                CaseRank::Loss
            }
            _ => CaseRank::Related,
        }
    }

    /// Returns how many runs a [`Case`] may spend on different ties and timings.
    pub(super) fn limits(&self, case: &Case) -> DrawLimits {
        let Some(draws) = &self.draws else {
            return DrawLimits::ONE;
        };
        if case.faults.is_empty() {
            return DrawLimits::sample(draws.initial_states.len());
        }
        let further = self.shares.further[self.rank(case) as usize];
        let most = 1 + further + usize::from(self.shares.lucky.contains(case));
        let pooled = self.shares.pooled.get(case).map(|it| it.0);
        DrawLimits {
            most: most.max(pooled.or(self.shares.for_proof).unwrap_or(0)),
            sample: most,
        }
    }

    /// Grants runs to the cases in the order of [`QUEUE`], until none are left.
    pub(super) fn share_runs(&mut self) {
        let Some(draws) = &self.draws else {
            return;
        };
        let singles = self.cases.iter().filter(|it| it.faults.len() == 1);
        self.shares.idle_at = singles.map(|it| it.faults[0].at_ns).max();
        let Some(turn_count) = draws.turn_count else {
            return;
        };
        let mut counts = [0; 3];
        for case in self.cases.iter().filter(|it| !it.faults.is_empty()) {
            counts[self.rank(case) as usize] += 1;
        }
        let mut left = self
            .search
            .run_count_max
            .saturating_sub(draws.initial_states.len() + counts.iter().sum::<usize>());
        for (rank, factor) in QUEUE {
            let wanted = turn_count.saturating_mul(factor).saturating_sub(1);
            let further = &mut self.shares.further;
            let waiting: Vec<usize> = (0..=rank as usize)
                .filter(|&it| further[it] < wanted)
                .collect();
            let case_count: usize = waiting.iter().map(|&it| counts[it]).sum();
            let missing = wanted - further[rank as usize];
            // The runs that are left are split evenly among the waiting cases, of which there may be none.
            let granted = missing.min(left / case_count.max(1));
            for &index in &waiting {
                further[index] += granted;
            }
            left -= granted * case_count;
            if granted < missing {
                let count = self.cases.len() as u64;
                let all = (0..count).filter_map(|it| {
                    self.cases
                        .get(usize::try_from(scattered(count, 0, it)).ok()?)
                });
                let all = all.filter(|it| {
                    !it.faults.is_empty() && waiting.contains(&(self.rank(it) as usize))
                });
                self.shares.lucky = Arc::new(all.take(left).cloned().collect_tree());
                break;
            }
        }
    }

    /// On a small cluster, raises each case's run limit so that it can try every tie and timing, if that could make the
    /// search exhaustive.
    pub(super) fn allow_proof(&mut self) {
        self.shares.allows_proof = true;
        if self.is_small && self.may_be_whole() {
            self.shares.for_proof =
                Some(SMALL_CASE_RUN_COUNT.max(self.search.run_count_max / POOLED_SHARE_MIN));
            Arc::make_mut(&mut self.shares.pooled).retain(|_, it| is_whole(&it.1));
        }
    }

    /// Tries to run every [`Case`] with every tie and timing from one shared pool of runs. If the pool is not enough, it
    /// keeps only the results that show something wrong, since a smaller sample of those cases could miss it.
    pub(super) fn pool_runs(&mut self) {
        let allowed = self.search.run_count_max.min(POOLED_RUN_COUNT_MAX);
        let Some(state_count) = self
            .draws
            .as_ref()
            .filter(|it| !it.is_large)
            .map(|it| it.initial_states.len())
        else {
            return;
        };
        let least = state_count.saturating_mul(self.cases.len());
        if self.shares.for_proof.is_some()
            || !self.may_be_whole()
            || allowed / POOLED_SHARE_MIN < least
        {
            return;
        }
        let (mut player, mut pooled) = (CheckPlayer::default(), BTreeMap::new());
        let mut spare = allowed - least;
        for number in self.play_order() {
            let (case, most) = (&self.cases[number], state_count + spare);
            self.shares.for_proof = Some(most);
            let result = player.observe(self, case);
            let count = result.draws.as_ref().map_or(0, |it| it.count);
            let left = most.checked_sub(count).filter(|_| is_whole(&result));
            pooled.insert(case.clone(), (most, result));
            let Some(left) = left else {
                pooled.retain(|_, (_, it)| {
                    !it.broken.is_empty() || it.findings.iter().any(|it| !it.is_empty())
                });
                break;
            };
            spare = left;
        }
        (self.shares.for_proof, self.shares.pooled) = (None, Arc::new(pooled));
    }
}

fn is_whole(result: &CaseResult) -> bool {
    result.draws.as_ref().is_some_and(|it| it.is_whole)
}

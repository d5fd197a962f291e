//! Random clusters for the caller's own `Lab`. Small, uniform and nearly full ones are favored,
//! because tested properties tend to fail there.

use std::fmt;
use std::ops::RangeInclusive;
use std::sync::Arc;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::strategy::{NewTree, ValueTree as _};
use proptest::test_runner::TestRunner;

use super::shrink::{ShrunkBy, replaced, shorter};
use crate::tools::lab::{ClusterBuilder, Lab, node};

/// The number of random clusters from which the fullest is taken.
const CANDIDATE_COUNT: usize = 6;
const ZONES: [&str; 3] = ["a", "b", "c"];
const MEMORY_GIB: [u32; 3] = [4, 8, 16];

/// The number of managers, and the zone and memory of each worker.
type ClusterDraw = (u32, Vec<(&'static str, u32)>);

/// Generates clusters with one or three drained managers, and a number of workers in the given
/// range: `w1`, `w2` and so on. Each worker has 4 to 16 GiB, and the first three are in the zones
/// `a`, `b` and `c` (the label `zone`).
///
/// At least a third of the clusters have the fewest workers, and in at least half all workers have
/// the same memory.
pub fn clusters(workers: RangeInclusive<usize>) -> impl Strategy<Value = ClusterBuilder> {
    let (fewest, most) = (*workers.start(), *workers.end());
    let worker = (select(&ZONES[..]), select(&MEMORY_GIB[..]));
    let lists = prop_oneof![
        2 => vec(worker.clone(), fewest),
        3 => vec(worker.clone(), workers),
        1 => vec(worker, most),
    ];
    let common_gib = prop_oneof![
        3 => Just(None),
        1 => Just(Some(MEMORY_GIB[0])),
        2 => select(&MEMORY_GIB[..]).prop_map(Some),
    ];
    let workers = (lists, common_gib).prop_map(|(list, common)| {
        list.into_iter()
            .map(|(zone, gib)| (zone, common.unwrap_or(gib)))
            .collect::<Vec<_>>()
    });
    ShrunkBy {
        source: (select(&[1, 1, 3][..]), workers),
        simpler: move |cluster: &ClusterDraw| smaller_clusters(cluster, fewest),
    }
    .prop_map(|(managers, workers)| {
        let cluster = ClusterBuilder::drawn_with(&["zone"])
            .manager(node("manager").count(managers).drained());
        workers
            .into_iter()
            .enumerate()
            .fold(cluster, |cluster, (index, (zone, gib))| {
                cluster.worker(
                    node(&format!("w{}", index + 1))
                        .label("zone", ZONES.get(index).unwrap_or(&zone))
                        .memory_mib(gib * 1024),
                )
            })
    })
}

fn smaller_clusters((managers, workers): &ClusterDraw, fewest: usize) -> Vec<ClusterDraw> {
    let mut lists = vec![workers[..fewest].to_vec()];
    lists.extend(shorter(workers).into_iter().filter(|it| it.len() >= fewest));
    for (at, &(zone, gib)) in workers.iter().enumerate() {
        let less = MEMORY_GIB.into_iter().filter(|&it| it < gib);
        lists.extend(less.map(|gib| replaced(workers, at, (zone, gib))));
        let earlier = ZONES
            .into_iter()
            .filter(|&it| it < zone && at >= ZONES.len());
        lists.extend(earlier.map(|zone| replaced(workers, at, (zone, gib))));
    }
    let mut all = vec![(1, workers.clone())];
    all.extend(lists.into_iter().map(|workers| (*managers, workers)));
    all
}

/// A strategy that wraps `clusters`. In a third of the cases, it takes the fullest of several
/// clusters that have room for the lab's tasks.
pub(super) struct FullClusterBias<S, F> {
    pub(super) clusters: S,
    pub(super) lab_of: Arc<F>,
}

impl<S: fmt::Debug, F> fmt::Debug for FullClusterBias<S, F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.clusters.fmt(f)
    }
}

impl<S, F> Strategy for FullClusterBias<S, F>
where
    S: Strategy<Value = ClusterBuilder>,
    F: Fn(ClusterBuilder) -> Lab,
{
    type Tree = S::Tree;
    type Value = ClusterBuilder;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        let mut best = self.clusters.new_tree(runner)?;
        if (0..3_u8).new_tree(runner)?.current() > 0 {
            return Ok(best);
        }
        let fullness = |tree: &S::Tree| (self.lab_of)(tree.current()).reserved_percent();
        // Keep the first cluster if nothing is reserved, or if its lab has an error, which the test
        // should report.
        let Ok(mut most @ (None | Some(1..))) = fullness(&best) else {
            return Ok(best);
        };
        for _ in 1..CANDIDATE_COUNT {
            let other = self.clusters.new_tree(runner)?;
            if let Ok(percent) = fullness(&other)
                && percent > most
            {
                (best, most) = (other, percent);
            }
        }
        Ok(best)
    }
}

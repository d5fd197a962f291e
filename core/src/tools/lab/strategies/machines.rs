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

/// What is drawn for a cluster, in a form that can be shrunk.
#[derive(Clone, Debug)]
struct ClusterDraw {
    manager_count: u32,
    workers: Vec<WorkerDraw>,
}

#[derive(Clone, Copy, Debug)]
struct WorkerDraw {
    /// Has no effect for the first workers, which get one of the [`ZONES`] each.
    zone: &'static str,
    memory_gib: u32,
}

/// Generates clusters with one or three drained managers, and a number of workers in the given
/// range: `w1`, `w2` and so on. Each worker has 4 to 16 GiB, and the first three are in the zones
/// `a`, `b` and `c` (the label `zone`).
///
/// At least a third of the clusters have the fewest workers, and in at least half all workers have
/// the same memory.
pub fn clusters(workers: RangeInclusive<usize>) -> impl Strategy<Value = ClusterBuilder> {
    let fewest = *workers.start();
    let manager_counts = select(&[1, 1, 3][..]);
    let source =
        (manager_counts, worker_lists(workers)).prop_map(|(manager_count, workers)| ClusterDraw {
            manager_count,
            workers,
        });

    let simpler = move |cluster: &ClusterDraw| cluster.smaller(fewest);
    ShrunkBy { source, simpler }.prop_map(ClusterDraw::into_builder)
}

fn worker_lists(counts: RangeInclusive<usize>) -> impl Strategy<Value = Vec<WorkerDraw>> {
    let fewest = *counts.start();
    let most = *counts.end();
    let worker = (select(&ZONES[..]), select(&MEMORY_GIB[..]));
    let lists = prop_oneof![
        2 => vec(worker.clone(), fewest),
        3 => vec(worker.clone(), counts),
        1 => vec(worker, most),
    ];

    // The memory of all workers, unless each keeps its own.
    let common_gib = prop_oneof![
        3 => Just(None),
        1 => Just(Some(MEMORY_GIB[0])),
        2 => select(&MEMORY_GIB[..]).prop_map(Some),
    ];

    (lists, common_gib).prop_map(|(list, common_gib)| {
        list.into_iter()
            .map(|(zone, memory_gib)| WorkerDraw {
                zone,
                memory_gib: common_gib.unwrap_or(memory_gib),
            })
            .collect()
    })
}

impl ClusterDraw {
    fn into_builder(self) -> ClusterBuilder {
        let managers = node("manager").count(self.manager_count).drained();
        let mut cluster = ClusterBuilder::drawn_with(&["zone"]).manager(managers);

        for (index, worker) in self.workers.into_iter().enumerate() {
            let zone = ZONES.get(index).unwrap_or(&worker.zone);
            let machine = node(&format!("w{}", index + 1))
                .label("zone", zone)
                .memory_mib(worker.memory_gib * 1024);
            cluster = cluster.worker(machine);
        }
        cluster
    }

    /// Returns candidates for shrinking: the cluster with one manager, then with simpler workers.
    fn smaller(&self, fewest_workers: usize) -> Vec<Self> {
        let mut clusters = vec![Self {
            manager_count: 1,
            workers: self.workers.clone(),
        }];
        for workers in simpler_worker_lists(&self.workers, fewest_workers) {
            clusters.push(Self {
                manager_count: self.manager_count,
                workers,
            });
        }
        clusters
    }
}

/// Returns lists with fewer workers, then lists in which one has less memory or an earlier zone.
fn simpler_worker_lists(workers: &[WorkerDraw], fewest: usize) -> Vec<Vec<WorkerDraw>> {
    let mut lists = vec![workers[..fewest].to_vec()];
    lists.extend(shorter(workers).into_iter().filter(|it| it.len() >= fewest));

    for (index, &worker) in workers.iter().enumerate() {
        for memory_gib in MEMORY_GIB.into_iter().filter(|&it| it < worker.memory_gib) {
            let smaller = WorkerDraw {
                memory_gib,
                ..worker
            };
            lists.push(replaced(workers, index, smaller));
        }

        if index >= ZONES.len() {
            for zone in ZONES.into_iter().filter(|&it| it < worker.zone) {
                lists.push(replaced(workers, index, WorkerDraw { zone, ..worker }));
            }
        }
    }
    lists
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
        let takes_fullest = (0..3_u8).new_tree(runner)?.current() == 0;
        if !takes_fullest {
            return Ok(best);
        }

        // A cluster without room for all tasks has the fullness `None`, which is the lowest.
        let fullness = |tree: &S::Tree| (self.lab_of)(tree.current()).reserved_percent();
        // Keep the first cluster if nothing is reserved, or if its lab has an error, which the test
        // should report.
        let mut best_percent = match fullness(&best) {
            Ok(Some(0)) | Err(_) => return Ok(best),
            Ok(percent) => percent,
        };

        for _ in 1..CANDIDATE_COUNT {
            let other = self.clusters.new_tree(runner)?;
            if let Ok(percent) = fullness(&other)
                && percent > best_percent
            {
                best = other;
                best_percent = percent;
            }
        }
        Ok(best)
    }
}

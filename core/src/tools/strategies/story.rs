//! Random clusters with names, and random operations on the caller's own lab.

use std::fmt;
use std::ops::RangeInclusive;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};

use crate::tools::lab::{ClusterBuilder, Error, Lab, Operation, Session, node};

/// Clusters of one or three drained managers and so many workers: `w1`, `w2` and so on. Each has 4 to 16 GiB, and
/// the first three are in the zones `a`, `b` and `c` (the label `zone`).
pub fn clusters(workers: RangeInclusive<usize>) -> impl Strategy<Value = ClusterBuilder> {
    const ZONES: [&str; 3] = ["a", "b", "c"];
    (
        select(&[1, 3][..]),
        vec((select(&ZONES[..]), select(&[4, 8, 16][..])), workers),
    )
        .prop_map(|(managers, workers)| {
            let cluster = ClusterBuilder::new().manager(node("manager").count(managers).drained());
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

/// Up to `most` of the [operations of a lab](Lab::operations), for [`Lab::play`]. A lab with an error has none, and
/// `play` returns that error.
pub fn sequences(lab: &Lab, most: usize) -> impl Strategy<Value = Vec<Operation>> + use<> {
    let all = lab.operations().unwrap_or_default();
    vec(any::<Index>(), 0..=most).prop_map(move |picks| picked(&all, &picks))
}

/// A random cluster with the lab that `lab_of` makes of it, and up to `most` operations. Both shrink.
pub fn stories(
    clusters: impl Strategy<Value = ClusterBuilder>,
    lab_of: impl Fn(ClusterBuilder) -> Lab,
    most: usize,
) -> impl Strategy<Value = LabStory> {
    (clusters, vec(any::<Index>(), 0..=most)).prop_map(move |(cluster, picks)| {
        let lab = lab_of(cluster.clone());
        LabStory {
            operations: picked(&lab.operations().unwrap_or_default(), &picks),
            cluster,
            lab,
        }
    })
}

fn picked(all: &[Operation], picks: &[Index]) -> Vec<Operation> {
    let mut sequence = Vec::new();
    for operation in picks
        .iter()
        .filter(|_| !all.is_empty())
        .map(|it| it.get(all))
    {
        if operation.can_follow(&sequence, all) {
            sequence.push(operation.clone());
        }
    }
    sequence
}

/// A lab and operations that are valid on it.
#[derive(Clone)]
#[non_exhaustive]
pub struct LabStory {
    /// The machines of the lab.
    pub cluster: ClusterBuilder,
    /// The lab.
    pub lab: Lab,
    /// The operations in their order.
    pub operations: Vec<Operation>,
}

impl LabStory {
    /// See [`Lab::play`].
    pub fn play(&self) -> Result<Session, Error> {
        self.lab.play(&self.operations)
    }
}

impl fmt::Debug for LabStory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} on {:?}", self.operations, self.cluster)
    }
}

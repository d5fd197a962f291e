//! Ten beliefs about placement. Five hold, and five are false.
//!
//! Each has the cases to draw, and a check of one case. To copy one into a test, write
//! `proptest! { #[test] fn name(case in CASES) { CHECK } }`.

use proptest::prelude::*;
use proptest::test_runner::TestCaseResult;
use swarmlab_core::lab::ServicePlacement;
use swarmlab_core::strategies::DrawnOperation::{self, Maintain, ScaleDown, Update};
use swarmlab_core::strategies::ServiceFeature::{
    Constraints, Global, HostPorts, MaxPerNode, Reservations, Spread, UpdatePolicy,
};
use swarmlab_core::strategies::{PlacementCase, PlacementCases, placements};

/// Something that people expect of Swarm's scheduler.
pub(crate) struct Belief {
    pub(crate) text: &'static str,
    pub(crate) holds: bool,
    pub(crate) cases: fn() -> PlacementCases,
    pub(crate) check: fn(PlacementCase) -> TestCaseResult,
}

pub(crate) const BELIEFS: [Belief; 10] = [
    Belief {
        text: "A task meets its constraints once the swarm is idle.",
        holds: true,
        cases: || placements().operations(2, DrawnOperation::ALL),
        check: |case| {
            for service in case.play()?.placement() {
                prop_assert!(service.nodes().all(|node| service.allows(node)));
            }
            Ok(())
        },
    },
    Belief {
        text: "The tasks of a node never reserve more than it has.",
        holds: true,
        cases: || placements().operations(2, DrawnOperation::ALL),
        check: |case| {
            for node in case.play()?.nodes() {
                prop_assert!(node.cpu_free_nano >= 0 && node.memory_free_bytes >= 0);
            }
            Ok(())
        },
    },
    Belief {
        text: "No node has more tasks of a service than its maximum per node.",
        holds: true,
        cases: || placements().operations(2, DrawnOperation::ALL),
        check: |case| {
            for service in case.play()?.placement() {
                let most = service.spec.max_per_node.unwrap_or(u64::MAX);
                prop_assert!(
                    service
                        .checked_tasks_per("node")?
                        .values()
                        .all(|&it| it as u64 <= most)
                );
            }
            Ok(())
        },
    },
    Belief {
        text: "Two tasks with the same host port never get the same node.",
        holds: true,
        cases: || placements().operations(2, DrawnOperation::ALL),
        check: |case| {
            let mut taken = Vec::new();
            for service in case.play()?.placement() {
                for node in service.nodes() {
                    for &port in &service.spec.host_ports {
                        prop_assert!(!taken.contains(&(node.name.clone(), port)));
                        taken.push((node.name.clone(), port));
                    }
                }
            }
            Ok(())
        },
    },
    Belief {
        text: "A new service with only constraints is spread evenly over its eligible nodes.",
        holds: true,
        cases: || placements().features(&[Constraints]),
        check: |case| {
            for service in case.play()?.placement() {
                prop_assert!(service.checked_skew("node")? <= 1);
            }
            Ok(())
        },
    },
    Belief {
        text: "A new service that is spread over zones is even across its eligible zones.",
        holds: false,
        cases: || {
            placements()
                .workers(2..=6)
                .services(1..=12)
                .features(&[Spread])
        },
        check: |case| {
            for service in case.play()?.placement() {
                prop_assert!(!is_spread_over_zones(&service) || service.checked_skew("zone")? <= 1);
            }
            Ok(())
        },
    },
    Belief {
        text: "A spread over zones stays even when scaling down.",
        holds: false,
        cases: || {
            placements()
                .workers(3..=8)
                .features(&[Spread])
                .operations(3, &[ScaleDown])
        },
        check: |case| {
            let before = case.lab().play(&[])?.placement();
            for (before, after) in before.iter().zip(case.play()?.placement()) {
                if is_spread_over_zones(before) && before.checked_skew("zone")? <= 1 {
                    prop_assert!(after.checked_skew("zone")? <= 1);
                }
            }
            Ok(())
        },
    },
    Belief {
        text: "Two replicas that are spread over zones never share one while another has none.",
        holds: false,
        cases: || placements().features(&[Spread]).operations(2, &[Maintain]),
        check: |case| {
            for service in case.play()?.placement() {
                let zones = service.checked_tasks_per("zone")?;
                // The key `""` stands for the nodes without a zone.
                if is_spread_over_zones(&service) && !zones.contains_key("") {
                    let has_empty_zone = zones.values().any(|&count| count == 0);
                    prop_assert!(!has_empty_zone || zones.values().all(|&count| count <= 1));
                }
            }
            Ok(())
        },
    },
    Belief {
        text: "A task is pending only if the cluster has too little free CPU or memory for it.",
        holds: false,
        cases: || placements().features(&[Reservations]),
        check: |case| {
            for service in case.play()?.placement() {
                let (nodes, spec) = (&service.eligible_nodes, &service.spec);
                let cpu_nano: i64 = nodes.iter().map(|it| it.cpu_free_nano).sum();
                let memory_bytes: i64 = nodes.iter().map(|it| it.memory_free_bytes).sum();
                let has_room = !nodes.is_empty()
                    && cpu_nano >= spec.cpu_reserved_nano
                    && memory_bytes >= spec.memory_reserved_bytes;
                prop_assert!(!has_room || service.pending().count() == 0);
            }
            Ok(())
        },
    },
    Belief {
        text: "If all tasks of a service have a node, an update finds one for each new task too.",
        holds: false,
        cases: || {
            let features = [Global, Reservations, MaxPerNode, HostPorts, UpdatePolicy];
            placements().features(&features).operations(2, &[Update])
        },
        check: |case| {
            let before = case.lab().play(&[])?.placement();
            for (before, after) in before.iter().zip(case.play()?.placement()) {
                prop_assert!(before.pending().count() > 0 || after.pending().count() == 0);
            }
            Ok(())
        },
    },
];

fn is_spread_over_zones(service: &ServicePlacement) -> bool {
    service
        .spec
        .spread
        .first()
        .is_some_and(|it| it == "node.labels.zone")
}

//! The Rust code of `docs/guides/placement-tests.md`, and the failure that the page shows.

use proptest::prelude::*;
use swarmlab_core::strategies::{ServiceFeature, placements};

use proptest::test_runner::{Config, RngSeed, TestError, TestRunner};
use swarmlab_core::lab::{ClusterBuilder, Error, Lab, ServiceBuilder, node};

const PAGE: &str = include_str!("../../../../docs/guides/placement-tests.md");

proptest! {
    #[test]
    fn tasks_meet_their_constraints_and_are_spread_evenly(
        case in placements().features(&[ServiceFeature::Constraints])
    ) {
        for service in case.play()?.placement() {
            prop_assert!(service.nodes().all(|node| service.allows(node)));
            prop_assert!(service.checked_skew("node")? <= 1);
        }
    }
}

#[test]
fn each_zone_gets_two_tasks() -> Result<(), Error> {
    let cluster = ClusterBuilder::new()
        .manager(node("north").label("zone", "a"))
        .worker(node("south").count(3).label("zone", "b"));
    let web = ServiceBuilder::new("web")
        .replicas(4)
        .spread("node.labels.zone");
    let placement = Lab::new(cluster).service(&web).play(&[])?.placement();
    assert_eq!(placement[0].to_string(), "web on north×2 south1 south2");
    Ok(())
}

#[test]
fn the_page_shows_this_code_and_a_real_failure() {
    let blocks = PAGE.split("```rust\n").skip(1);
    let blocks = blocks.filter_map(|rest| rest.split("```").next());
    let parts: Vec<&str> = blocks.flat_map(|it| it.split("\n\n")).collect();
    assert!(!parts.is_empty());
    for part in parts {
        assert!(include_str!("placement_guide.rs").contains(part), "{part}");
    }

    let mut runner = TestRunner::new(Config {
        failure_persistence: None,
        rng_seed: RngSeed::Fixed(1),
        ..Config::default()
    });
    let result = runner.run(&placements().features(&[ServiceFeature::Spread]), |case| {
        for service in case.play()?.placement() {
            prop_assert!(service.checked_skew("node")? <= 1);
        }
        Ok(())
    });
    let Err(TestError::Fail(_, case)) = result else {
        panic!("{result:?}")
    };
    assert!(PAGE.contains(&format!("{case:?}")), "{case:?}");
}

//! The Rust code of `docs/tutorials/property-tests.md`, and the files and outputs that the page shows.

use proptest::prelude::*;
use proptest::test_runner::{Config, TestError, TestRunner};
use swarmlab_core::lab::{ClusterBuilder, Error, Lab, Property, SequenceSearch, node};
use swarmlab_core::strategies::stories_on;

const PAGE: &str = include_str!("../../../../docs/tutorials/property-tests.md");
const SHOP: &str = include_str!("../../../../docs/sample/story/shop.yml");
const FIXED: &str = include_str!("../../../../docs/sample/story/shop-fixed.yml");
const CLUSTER: &str = include_str!("../../../../docs/sample/story/shop-cluster.yaml");
const ZONES: &str = include_str!("../../../../docs/sample/story/shop-zones.yaml");

fn shop(stack: &str) -> Lab {
    let cluster = ClusterBuilder::new()
        .manager(node("manager").drained())
        .worker(node("w").count(2));
    Lab::new(cluster)
        .file("shop.yml", stack)
        .stack("shop.yml")
        .always(Property::serving("shop_web", 1..))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn the_shop_is_always_served(story in stories_on(&shop(FIXED), 4)) {
        story.play()?.check_updates()?;
    }
}

#[test]
fn no_two_operations_stop_the_shop() -> Result<(), Error> {
    let findings = shop(FIXED).search(&SequenceSearch::new(2))?;
    assert!(findings.hold(), "{findings}");
    Ok(())
}

#[test]
fn the_first_stack_shrinks_to_two_operations() {
    let lab = shop(SHOP);
    let config = Config {
        failure_persistence: None,
        ..Config::default()
    };
    let result = TestRunner::new(config).run(&stories_on(&lab, 4), |story| {
        story.play()?;
        Ok(())
    });
    let Err(TestError::Fail(_, story)) = result else {
        panic!("{result:?}")
    };
    assert_eq!(story.operations.len(), 2, "{story:?}");

    let operations = ["maintain w1", "maintain w2"].map(|it| it.parse().expect(it));
    let error = lab.play(&operations).map(drop).expect_err("no task serves");
    assert!(PAGE.contains(&format!("{error:?}")), "{error}");
    let replay = Lab::new(error.replay().expect("a scenario")).run();
    assert!(matches!(replay, Err(Error::Failed(_))));
}

#[test]
fn the_page_shows_this_code_and_these_files() {
    let blocks = |language: &'static str| {
        PAGE.split(language)
            .skip(1)
            .filter_map(|rest| rest.split("```").next())
    };
    assert_eq!(
        blocks("```yaml\n").collect::<Vec<_>>(),
        [SHOP, CLUSTER, FIXED, ZONES]
    );
    let parts: Vec<&str> = blocks("```rust\n")
        .flat_map(|it| it.split("\n\n"))
        .collect();
    assert!(!parts.is_empty());
    for part in parts {
        assert!(include_str!("tutorial.rs").contains(part), "{part}");
    }
}

//! The Rust code of `docs/tutorials/property-tests.md`, and the failure that the page shows.

use proptest::prelude::*;
use swarmlab_core::lab::{ClusterBuilder, Lab, Property, node};
use swarmlab_core::strategies::stories_on;

const PAGE: &str = include_str!("../../../../docs/tutorials/property-tests.md");
/// The reader's `shop.yml`, before and after the fix.
const FIRST_STACK: &str = include_str!("../../../../docs/sample/story/shop.yml");
const STACK: &str = include_str!("../../../../docs/sample/story/shop-fixed.yml");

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
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn the_shop_is_always_served(story in stories_on(&shop(STACK), 4)) {
        story.play()?.check_updates()?;
    }
}

#[test]
fn no_two_operations_stop_the_shop() -> Result<(), swarmlab_core::lab::Error> {
    let search = swarmlab_core::lab::SequenceSearch::new(2);
    let findings = shop(STACK).search(&search)?;
    assert!(findings.hold(), "{findings}");
    Ok(())
}

#[test]
fn the_first_stack_shrinks_to_two_operations() {
    use proptest::test_runner::{Config, TestError, TestRunner};

    let lab = shop(FIRST_STACK);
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
    assert!(matches!(replay, Err(swarmlab_core::lab::Error::Failed(_))));
}

#[test]
fn the_page_shows_this_code() {
    let blocks = PAGE.split("```rust\n").skip(1);
    let blocks = blocks.filter_map(|rest| rest.split("```").next());
    let paragraphs: Vec<&str> = blocks.flat_map(|it| it.split("\n\n")).collect();
    assert!(!paragraphs.is_empty());

    // Only the path of the stack file differs.
    for paragraph in paragraphs
        .iter()
        .filter(|it| !it.starts_with("const STACK"))
    {
        assert!(
            include_str!("tutorial.rs").contains(paragraph),
            "{paragraph}"
        );
    }
}

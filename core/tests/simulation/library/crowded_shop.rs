//! The broken stack of the tutorial beside services that its property does not name. The bench
//! `detection` uses it too.

use std::fmt::Write as _;

use proptest::strategy::{Strategy as _, ValueTree as _};
use proptest::test_runner::TestRunner;
use swarmlab_core::lab::{ClusterBuilder, Lab, Property, node};
use swarmlab_core::strategies::stories_on;

/// Returns the shop with so many services in all.
pub(crate) fn lab(service_count: usize) -> Lab {
    let mut stack = "services:\n  web: {image: nginx, deploy: {replicas: 4}}\n".to_owned();
    for number in 1..service_count {
        writeln!(stack, "  other{number}: {{image: nginx}}").expect("a string takes any text");
    }

    let cluster = ClusterBuilder::new()
        .manager(node("manager").count(3).drained())
        .worker(node("w").count(2));
    Lab::new(cluster)
        .file("shop.yml", &stack)
        .stack("shop.yml")
        .always(Property::serving("shop_web", 1..))
}

/// Returns how many of `story_count` stories of up to four operations break the property.
pub(crate) fn failing_story_count(service_count: usize, story_count: usize) -> usize {
    let stories = stories_on(&lab(service_count), 4);
    let mut runner = TestRunner::deterministic();
    (0..story_count)
        .map(|_| stories.new_tree(&mut runner).expect("a story").current())
        .filter(|story| story.play().is_err())
        .count()
}

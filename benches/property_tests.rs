//! The row of `growth_factors` that times a passing property test, alone and among other services.

use std::fmt::Write as _;
use std::time::Duration;

use cpu_time::ThreadTime;
use swarmlab_core::lab::{ClusterBuilder, Lab, Property, node};

pub(crate) const NAME: &str = "assert_holds: alone and beside 14 services";

/// Returns the CPU time of a test for one service beside so many others.
pub(crate) fn time(other_count: usize) -> Duration {
    let mut stack = "services:
  web: {image: nginx, deploy: {replicas: 4, placement: {max_replicas_per_node: 2}}}\n"
        .to_owned();
    for number in 0..other_count {
        let replicas = 1 + number % 3;
        let keys = format!("image: 'app{number}:1', deploy: {{replicas: {replicas}}}");
        let _ = writeln!(stack, "  other{number}: {{{keys}}}");
    }

    let cluster = ClusterBuilder::new()
        .manager(node("manager").drained())
        .worker(node("w").count(3));
    let lab = Lab::new(cluster)
        .file("shop.yml", &stack)
        .stack("shop.yml")
        .always(Property::serving("shop_web", 1..));

    let start = ThreadTime::now();
    lab.check_holds().expect("the property holds");
    start.elapsed()
}

//! How many runs does a search need to find each hazard?
//!
//! For ten seeds, it takes the first of `--runs` 10, 20, 40 and so on that gives a counterexample.
//! The last rows say how many stories find the fault of the tutorial on property tests.

#![expect(clippy::print_stdout, reason = "a bench prints its result")]

#[path = "../core/tests/simulation/library/crowded_shop.rs"]
mod crowded_shop;
#[path = "../core/tests/simulation/search/hazard_list.rs"]
mod hazard_list;

// The library of the benches links the allocator of the program.
use swarmlab_benches as _;

const RUN_COUNT_MAX: usize = 2_560;
const STORY_COUNT: usize = 1_000;

fn main() {
    println!("{:42}{:>8}{:>8}", "hazard", "median", "most");
    for hazard in hazard_list::all() {
        let counts = (1..=10).map(|seed| {
            let limits = (0..)
                .map(|it| 10 << it)
                .take_while(|&it| it <= RUN_COUNT_MAX);
            let mut found = limits.filter(|&it| hazard.search(seed, Some(it)).is_some());
            found.next().unwrap_or(usize::MAX)
        });
        let mut counts: Vec<usize> = counts.collect();
        counts.sort_unstable();
        let [median, most] = [counts[5], counts[9]].map(|it| match it {
            usize::MAX => "missed".to_owned(),
            count => count.to_string(),
        });
        println!("{:42}{median:>8}{most:>8}", hazard.name);
    }

    println!(
        "\n{:42}{:>16}",
        "services in the tutorial's stack", "failing stories"
    );
    for service_count in [1, 20] {
        let count = crowded_shop::failing_story_count(service_count, STORY_COUNT);
        println!("{service_count:<42}{count:>8} of {STORY_COUNT}");
    }
}

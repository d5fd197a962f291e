//! How many runs does a search need to find each hazard?
//!
//! For ten seeds, it takes the first of `--runs` 10, 20, 40 and so on that gives a counterexample.

#![expect(clippy::print_stdout, reason = "a bench prints its result")]

#[path = "../core/tests/simulation/search/hazard_list.rs"]
mod hazard_list;

// The library of the benches links the allocator of the program.
use swarmlab_benches as _;

const RUN_COUNT_MAX: usize = 2_560;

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
}

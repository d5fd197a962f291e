//! Property tests: guarantees of the scheduler, of whole runs, and of the kernel and the store,
//! with thousands of random cases.
//!
//! Expected results are computed by `oracle`, naively and only from stored objects, so that a bug
//! in the tested code cannot hide in the test. A failing case is printed as a readable scene or
//! plan; to keep it, write it out as a test of its own.

mod generators;
mod inputs;
mod library;
mod model;
mod premise;
mod results;
mod scheduler;
mod search;

use proptest::prelude::*;
use swarmlab_core::internal::context::{Components, Settings};
use swarmlab_core::values::Ties;

/// A short run still has this many cases, unless the full run has fewer.
const SHORT_CASE_COUNT_MIN: u32 = 24;

/// Configures a test with `count` cases, of which `cargo xtask test` runs a quarter. It keeps no
/// regression files, because the output of a failure is enough to write a test.
fn cases(count: u32) -> ProptestConfig {
    let is_short = std::env::var_os("SWARMLAB_SHORT_TESTS").is_some();
    ProptestConfig {
        cases: if is_short {
            count.div_ceil(4).max(count.min(SHORT_CASE_COUNT_MIN))
        } else {
            count
        },
        max_global_rejects: count,
        failure_persistence: None,
        ..ProptestConfig::default()
    }
}

/// Both ways to break ties, with any seed.
fn settings(components: Components) -> impl Strategy<Value = Settings> {
    let ties = prop_oneof![Just(Ties::ByName), Just(Ties::Seeded)];
    (ties, any::<u64>()).prop_map(move |(ties, seed)| Settings {
        seed,
        ties,
        components,
        ..Settings::default()
    })
}

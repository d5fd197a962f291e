//! How long does an idle week take?
//!
//! Seven managers and a thousand workers send heartbeats and run timers all the time. None of these
//! are events, so a week costs as much as its first second.

use std::hint::black_box;

use criterion::{Criterion, criterion_group, criterion_main};
// Links the allocator of the program.
use swarmlab_benches as _;
use swarmlab_core::internal::simulation::{RunOptions, Simulation};
use swarmlab_core::internal::time::{DAY, SimTime};
use swarmlab_core::scenario::ParsedScenario;

const CLUSTER: &str = "cluster: {managers: 7, workers: 1000}";

fn quiet_week(criterion: &mut Criterion) {
    let (scenario, _) = ParsedScenario::parse(CLUSTER).expect("a valid file");
    let mut group = criterion.benchmark_group("quiet_week");
    group.sample_size(10);
    group.bench_function("7 managers, 1000 workers", |bencher| {
        bencher.iter(|| {
            let options = RunOptions::default();
            let mut run = Simulation::start(&scenario, &options).expect("a valid scenario");
            run.run_until(SimTime(7 * DAY));
            black_box(run.fingerprint())
        });
    });
    group.finish();
}

criterion_group!(benches, quiet_week);
criterion_main!(benches);

//! How many sequences of operations does `check --depth 3` cover in a CPU second?
//!
//! It is compared with playing sequences one by one, each from the start of the scenario.

#![expect(clippy::print_stdout, reason = "a bench prints its result")]

use cpu_time::ProcessTime;
// Links the allocator of the program.
use swarmlab_benches as _;
use swarmlab_core::lab::{Error, Lab, Operation, SequenceSearch};

const DEPTH: usize = 3;
/// Every so many sequences are played one by one. It is a prime, so they have all operations at each place.
const STRIDE: usize = 37;

const SCENARIO: &str = "\
ties: by-name
cluster: {managers: 3, workers: 3}
steps:
- {at: 1s, run: docker service create -d --name web --replicas 4 --replicas-max-per-node 1 nginx}
- {at: 2s, run: docker service create -d --name api --replicas 3 --replicas-max-per-node 1 nginx}
- {at: 3s, run: docker service create -d --name db --reserve-memory 1g postgres}
expect:
- {always: {from: 10s}, service: web, serving: {at_least: 1}}
- {at: end, service: db, serving: 1}
";

fn main() -> Result<(), Error> {
    let lab = Lab::new(SCENARIO);
    let started = ProcessTime::now();
    let findings = lab.search(&SequenceSearch::new(DEPTH).only_expected())?;
    let (search_s, coverage) = (started.elapsed().as_secs_f64(), findings.coverage);
    assert!(
        findings.hold() && coverage.covered == coverage.sequences,
        "{findings}"
    );

    let all = lab.operations()?;
    let sample = (0..all.len().pow(3)).step_by(STRIDE).map(|number| {
        let digits = [number, number / all.len(), number / all.len().pow(2)];
        digits.map(|digit| all[digit % all.len()].clone())
    });
    let sample: Vec<[Operation; DEPTH]> = sample.collect();
    let started = ProcessTime::now();
    for sequence in &sample {
        lab.play(sequence)?;
    }
    let one_by_one_s = started.elapsed().as_secs_f64();

    let rate =
        |count: u64, seconds: f64| f64::from(u32::try_from(count).unwrap_or(u32::MAX)) / seconds;
    let (searched, played) = (
        rate(coverage.covered, search_s),
        rate(sample.len() as u64, one_by_one_s),
    );
    println!(
        "the search: {} runs cover {coverage}, {searched:.0} per CPU second",
        coverage.runs
    );
    println!(
        "one by one: {} sequences, {played:.0} per CPU second",
        sample.len()
    );
    println!("ratio: {:.1}", searched / played);
    Ok(())
}

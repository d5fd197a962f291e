//! Laws of `swarmlab check`: pruning hides nothing, and neither does another expectation.

use std::collections::{BTreeMap, BTreeSet};

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use swarmlab_core::explore::fault::Kind;
use swarmlab_core::lab::{Lab, Search, SequenceSearch};

use crate::cases;

const MANAGERS: [&str; 3] = [
    "{name: m, availability: drain}",
    "{name: m}",
    "{name: m, count: 3, availability: drain}",
];
const FLAGS: [&str; 11] = [
    "--reserve-memory 3g",
    "--replicas-max-per-node 1",
    "--placement-pref spread=node.labels.zone",
    "--constraint node.labels.zone==a",
    "--restart-max-attempts 1",
    "--restart-window 2m",
    "--restart-delay 4m",
    "--restart-condition on-failure",
    "--update-order start-first",
    "--update-parallelism 2",
    "--publish mode=host,published=80,target=80",
];
const EXPECTATIONS: [&str; 11] = [
    "{always: {from: 10s}, service: s0, serving: {at_least: 1}}",
    "{always: {from: 2s}, service: s0, serving: {at_most: 3}}",
    "{always: {from: 10s}, service: s0, serving: {at_least: 1}, tolerate: 16s}",
    "{always: {from: 20m}, service: s1, serving: {at_least: 1}, tolerate: 30s}",
    "{always: {from: 10s, to: 30s}, service: s1, pending: 0}",
    "{always: {from: 10s}, service: s0, per: node, serving: {at_most: 2}}",
    "{at: end, service: s0, pending: 0}",
    "{at: end, service: s1, serving: {at_least: 1}}",
    "{at: end, service: s0, per: zone, distinct: {at_least: 2}}",
    "{at: end, service: s0, apart_from: s1}",
    "{at: 30m, service: s0, exists: true}",
];

/// Two services on two to four workers. The list of expectations is still open.
fn scenario() -> impl Strategy<Value = String> {
    let worker = (select(&["a", "b"][..]), select(&[4, 8][..]));
    let service = (1..=3_u32, subsequence(&FLAGS[..], 0..=3));
    (select(&MANAGERS[..]), vec(worker, 2..=4), vec(service, 2)).prop_map(|(managers, workers, services)| {
        let workers = workers.iter().map(|(zone, gib)| format!("{{labels: {{zone: {zone}}}, memory: {gib}GiB}}"));
        let steps = services.iter().enumerate().map(|(index, (replicas, flags))| {
            format!("- run: docker service create -d --name s{index} --replicas {replicas} {} nginx", flags.join(" "))
        });
        let (workers, steps) = (workers.collect::<Vec<_>>().join(", "), steps.collect::<Vec<_>>().join("\n"));
        format!("cluster: {{managers: [{managers}], workers: [{workers}]}}\nsteps:\n{steps}\nexpect: ")
    })
}

fn expectations(most: usize) -> impl Strategy<Value = Vec<&'static str>> {
    subsequence(&EXPECTATIONS[..], 1..=most)
}

fn lab(start: &str, expectations: &[&str]) -> Lab {
    Lab::new(format!("{start}[{}]", expectations.join(", ")))
}

/// The length of the story of each broken requirement.
fn depths(lab: &Lab, depth: usize, seed_count: u64, prunes: bool) -> BTreeMap<String, usize> {
    let mut search = SequenceSearch::new(depth);
    (search.seed_count, search.prunes, search.tries_remedies) = (seed_count, prunes, false);
    let findings = lab.search(&search).expect("a valid scenario");
    assert_eq!(findings.coverage.covered, findings.coverage.sequences);
    let broken = findings.requirements.into_iter().filter_map(|it| {
        let story = it.counterexample?;
        assert!(!story.effect.contains("does not show it again"), "{story}");
        Some((it.text, story.operations().count()))
    });
    broken.collect()
}

fn broken_by_faults(lab: &Lab) -> BTreeSet<String> {
    let search = Search {
        kinds: vec![Kind::Power, Kind::Process],
        moment_count_max: 2,
        ..Search::default()
    };
    let findings = lab.check(&search).expect("a valid scenario").promises;
    let broken = findings.iter().filter(|it| it.broken > 0);
    broken.map(|it| it.promise.to_string()).collect()
}

proptest! {
    #![proptest_config(cases(4))]

    #[test]
    fn pruning_changes_no_finding(start in scenario(), expected in expectations(4), seeds in 1..=2_u64) {
        let lab = lab(&start, &expected);
        prop_assert_eq!(depths(&lab, 2, seeds, true), depths(&lab, 2, seeds, false));
    }

    /// With fewer kinds of operations, to keep it quick.
    #[test]
    fn pruning_changes_no_finding_at_depth_three(
        start in scenario(),
        expected in expectations(4),
        kinds in subsequence(&["maintain", "outage", "update", "rollback", "scale", "join"][..], 2),
    ) {
        let lab = lab(&format!("operations: {{only: {kinds:?}}}\n{start}"), &expected);
        prop_assert_eq!(depths(&lab, 3, 1, true), depths(&lab, 3, 1, false));
    }

    #[test]
    fn more_expectations_never_give_fewer_findings(start in scenario(), all in expectations(4).prop_shuffle()) {
        let (fewer, more) = (lab(&start, &all[..all.len() / 2]), lab(&start, &all));
        let (before, after) = (broken_by_faults(&fewer), broken_by_faults(&more));
        prop_assert!(before.is_subset(&after), "{before:?} {after:?}");
        let (before, after) = (depths(&fewer, 2, 1, true), depths(&more, 2, 1, true));
        prop_assert!(before.keys().all(|it| after.contains_key(it)), "{before:?} {after:?}");
    }
}

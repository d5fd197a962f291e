//! Laws of proofs: plain runs cannot break them, more runs do not lose them, and both searches judge a history alike.
//!
//! The histories are written here as steps of a scenario, without the code of the searches.

use std::fmt::Write as _;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use swarmlab_core::internal::check::Kind;
use swarmlab_core::internal::report::verdict::CertaintyKind;
use swarmlab_core::lab::{Lab, Search, SequenceSearch};

use crate::premise::{assert_premise, cases};

const FLAGS: [&str; 4] = [
    "--replicas-max-per-node 1",
    "--restart-delay 12s",
    "--update-order start-first",
    "--update-delay 10s",
];
const IMAGES: [&str; 3] = ["{}", "{health: {passes_after: 20s}}", "{warm_up: 15s}"];
const UPDATE: &str = "- {at: 150s, run: docker service update -d --force web}\n";

/// A service on drained managers and a few workers. Further steps can be appended to its text.
#[derive(Clone, Debug)]
struct SmallCluster {
    text: String,
    nodes: Vec<String>,
    replicas: u32,
}

fn cluster(managers: u32) -> impl Strategy<Value = SmallCluster> {
    let flags = subsequence(&FLAGS[..], 0..=2);
    (1..=2_u32, flags, select(&IMAGES[..])).prop_map(move |(replicas, flags, image)| {
        let managers: Vec<String> = (1..=managers).map(|it| format!("m{it}")).collect();
        let entries = managers.iter().map(|it| format!("{{name: {it}, availability: drain}}"));
        let (entries, flags) = (entries.collect::<Vec<_>>().join(", "), flags.join(" "));
        let workers = replicas + 1;
        SmallCluster {
            text: format!(
                "cluster: {{managers: [{entries}], workers: {workers}}}\nimages: {{app: {image}}}\nsteps:\n\
                 - {{at: 1s, run: docker service create -d --name web --replicas {replicas} {flags} app}}\n"
            ),
            nodes: (1..=workers).map(|it| format!("worker{it}")).chain(managers).collect(),
            replicas,
        }
    })
}

/// Returns the same claim with ever longer time limits, so that one of them is close to the worst case.
fn time_limits(claim: &str) -> Vec<String> {
    let limit = |it| format!("{{always: {{from: 150s}}, {claim}, tolerate: {it}s}}");
    (1..120).step_by(4).map(limit).collect()
}

fn expecting(text: &str, expectations: &[String]) -> Lab {
    Lab::new(format!("{text}expect: [{}]", expectations.join(", ")))
}

fn proved(all: Vec<String>, certainties: Vec<Option<CertaintyKind>>) -> Vec<String> {
    let all = all.into_iter().zip(certainties);
    all.filter(|it| it.1 == Some(CertaintyKind::EveryChoice))
        .map(|it| it.0)
        .collect()
}

fn proved_by_check(
    text: &str,
    claim: &str,
    moment_count_max: usize,
    run_count_max: usize,
) -> Vec<String> {
    let search = Search {
        kinds: vec![Kind::Power],
        only_expected: true,
        moment_count_max,
        run_count_max,
        ..Search::default()
    };
    let limits = time_limits(claim);
    let findings = expecting(text, &limits).check(&search).expect("a check");
    proved(limits, findings.certainties)
}

fn one_operation(kind: Kind, fault_count_max: usize) -> SequenceSearch {
    let mut search = SequenceSearch::new(1);
    (search.kinds, search.fault_count_max) = (vec![kind], fault_count_max);
    search.tries_remedies = false;
    search
}

fn proved_by_sequences(
    text: &str,
    claim: &str,
    operation: &str,
    fault_count: usize,
) -> Vec<String> {
    let limits = time_limits(claim);
    let lab = expecting(
        &format!("operations: {{only: [{operation}]}}\n{text}"),
        &limits,
    );
    let search = one_operation(Kind::Power, fault_count).only_expected();
    let findings = lab.search(&search).expect("a search");
    proved(
        limits,
        findings
            .requirements
            .iter()
            .map(|it| it.certainty)
            .collect(),
    )
}

/// Cuts the power of each node for a minute, with each seed and its moment in milliseconds.
fn assert_runs_meet(text: &str, proved: &[String], nodes: &[String], runs: &[(u32, u32)]) {
    for (seed, at_ms) in runs.iter().filter(|_| !proved.is_empty()) {
        for node in nodes {
            let mut text = format!("ties: seeded\nseed: {seed}\nuntil: 10m\n{text}");
            let _ = writeln!(
                text,
                "- {{at: {at_ms}ms, crash: {node}}}\n- {{after: 1m, recover: {node}}}"
            );
            if let Err(error) = expecting(&text, &proved[..1]).run() {
                panic!("{text}{error}");
            }
        }
    }
}

fn runs(count: usize) -> impl Strategy<Value = Vec<(u32, u32)>> {
    vec((any::<u32>(), 150_001..200_000_u32), count).no_shrink()
}

proptest! {
    #![proptest_config(cases(6))]

    #[test]
    fn no_failure_during_an_update_breaks_a_proof_of_check(cluster in cluster(1), moments in select(&[2, 100][..]), runs in runs(16)) {
        let claim = format!("service: web, serving: {{at_least: {}}}", cluster.replicas);
        let text = cluster.text + UPDATE;
        let proved = proved_by_check(&text, &claim, moments, 3_000);
        assert_runs_meet(&text, &proved, &cluster.nodes, &runs);
        assert_premise!(!proved.is_empty());
    }

    #[test]
    fn no_failure_during_an_update_breaks_a_proof_of_sequences(cluster in cluster(1), runs in runs(16)) {
        let claim = format!("service: web, serving: {{at_least: {}}}", cluster.replicas);
        let proved = proved_by_sequences(&cluster.text, &claim, "update", 1);
        assert_runs_meet(&(cluster.text + UPDATE), &proved, &cluster.nodes, &runs);
        assert_premise!(!proved.is_empty());
    }

    #[test]
    fn no_election_breaks_a_proof(cluster in cluster(3), runs in runs(60)) {
        let mut has_proof = false;
        for claim in ["quorum: true", "service: web, serving: {at_least: 1}"] {
            let proved = proved_by_sequences(&cluster.text, claim, "outage m1", 0);
            assert_runs_meet(&cluster.text, &proved, &["m1".to_owned()], &runs);
            has_proof |= !proved.is_empty();
        }
        assert_premise!(has_proof);
    }

    #[test]
    fn more_runs_keep_a_proof(cluster in cluster(1), few in 10..200_usize, more in 1..30_000_usize) {
        let claim = "service: web, serving: {at_least: 1}";
        let [before, after] = [few, few + more].map(|it| proved_by_check(&cluster.text, claim, 16, it));
        prop_assert!(before.iter().all(|it| after.contains(it)), "{before:?} {after:?}");
        assert_premise!(!before.is_empty());
    }

    #[test]
    fn more_runs_keep_a_proof_of_sequences(cluster in cluster(1), few in 10..400_usize, more in 1..30_000_usize) {
        let limits = time_limits("service: web, serving: {at_least: 1}");
        let lab = expecting(&format!("operations: {{only: [outage, update]}}\n{}", cluster.text), &limits);
        let [before, after] = [few, few + more].map(|run_count_max| {
            let mut search = one_operation(Kind::Power, 0).only_expected();
            search.run_count_max = run_count_max;
            let findings = lab.search(&search).expect("a search");
            proved(limits.clone(), findings.requirements.iter().map(|it| it.certainty).collect())
        });
        prop_assert!(before.iter().all(|it| after.contains(it)), "{before:?} {after:?}");
        assert_premise!(!before.is_empty());
    }

    #[test]
    fn both_searches_pass_or_fail_the_same_history(
        action in select(&["pause", "continue", "rollback"][..]),
        flags in subsequence(&FLAGS[..], 0..=2),
    ) {
        let text = format!(
            "ties: by-name\ncluster: {{managers: [{{availability: drain}}], workers: 4}}\noperations: {{only: [update]}}\nsteps:\n\
             - run: docker service create -d --name web --replicas 3 --update-failure-action {action} {} app\n",
            flags.join(" ")
        );
        let search = Search { kinds: vec![Kind::Process], moment_count_max: 100, ..Search::default() };
        let check = Lab::new(format!("{text}{UPDATE}")).check(&search).expect("a check");
        let sequences = Lab::new(text).search(&one_operation(Kind::Process, 1)).expect("a search");
        prop_assert_eq!(check.hold(), sequences.hold(), "{}{}", check, sequences);
    }
}

//! The law of `--runs`: whatever a search finds or proves, the same search with more runs finds or proves too.

use std::fmt::Write as _;

use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::internal::check::Kind;
use swarmlab_core::internal::report::verdict::{CertaintyKind, Verdict};
use swarmlab_core::lab::{Lab, Search, SequenceSearch};

use crate::premise::{assert_premise, cases};

/// A cluster whose expectations each break only with some ties or timings, so that it takes luck to find them. Its
/// spare nodes are drained during the set-up, so only a failure or an operation can move a task there.
fn lucky_cluster() -> impl Strategy<Value = String> {
    let operations = select(
        &[
            "outage, update",
            "maintain, scale",
            "update, outage, maintain",
        ][..],
    );
    (select(&[1, 3][..]), 2..=4_usize, 1..=3_u32, operations, any::<u32>()).prop_map(
        |(managers, workers, replicas, operations, seed)| {
            let spares = (1..=3).map(|it| format!("{{name: spare{it}, availability: drain}}"));
            let nodes = (1..=workers).map(|it| format!("{{name: worker{it}}}")).chain(spares);
            let mut text = format!(
                "seed: {seed}\ncluster: {{managers: {managers}, workers: [{}]}}\noperations: {{only: [{operations}]}}\nsteps:\n",
                nodes.collect::<Vec<_>>().join(", ")
            );
            for (service, replicas) in [("web", replicas), ("api", 2), ("db", 1)] {
                let _ = writeln!(
                    text,
                    "- {{at: 1s, run: docker service create -d --name {service} --replicas {replicas} --constraint node.role==worker app}}"
                );
            }
            for spare in 1..=3 {
                let _ = writeln!(text, "- {{at: 10s, run: docker node update --availability active spare{spare}}}");
            }
            text.push_str("expect:\n");
            for spare in 1..=3 {
                for (service, most) in [("web", 0), ("web", 1), ("api", 0), ("api", 1), ("db", 0)] {
                    let _ = writeln!(
                        text,
                        "- {{always: {{from: 30s}}, service: {service}, node: spare{spare}, running: {{at_most: {most}}}}}"
                    );
                }
            }
            for limit in [17, 19, 21, 23, 200] {
                let _ = writeln!(
                    text,
                    "- {{always: {{from: 30s}}, service: db, serving: {{at_least: 1}}, tolerate: {limit}s}}"
                );
            }
            text
        },
    )
}

/// Ascending values of `--runs`. Most are so low that a search finds only some of the violations.
fn limits() -> impl Strategy<Value = [usize; 5]> {
    (
        2..20_usize,
        1..30_usize,
        1..30_usize,
        1..80_usize,
        1..200_usize,
    )
        .prop_map(|(a, b, c, d, e)| [a, a + b, a + b + c, a + b + c + d, a + b + c + d + e])
}

/// Lists what a search has established: its findings, and its broken and proved requirements.
fn facts(verdict: &Verdict, certainties: &[Option<CertaintyKind>]) -> Vec<String> {
    let findings = verdict.findings.iter();
    let findings = findings.map(|it| format!("{:?} of {:?}", it.kind, it.subject));
    let all = certainties.iter().enumerate();
    let decided = all.filter_map(|(index, certainty)| match certainty {
        None => Some(format!("requirement {index} is broken")),
        Some(CertaintyKind::EveryChoice) => Some(format!("requirement {index} is proved")),
        Some(_) => None,
    });
    findings.chain(decided).collect()
}

fn lost(answers: &[Vec<String>]) -> Vec<&String> {
    let pairs = answers.iter().zip(&answers[1..]);
    pairs
        .flat_map(|(before, after)| before.iter().filter(|it| !after.contains(it)))
        .collect()
}

proptest! {
    #![proptest_config(cases(8))]

    #[test]
    fn more_runs_lose_nothing(text in lucky_cluster(), limits in limits(), faults in 0..=3_usize, only_expected: bool) {
        let answers = limits.map(|run_count_max| {
            let kinds = vec![Kind::Power];
            let search = Search { kinds, fault_count_max: faults, run_count_max, only_expected, ..Search::default() };
            let findings = Lab::new(&text).check(&search).expect("a check");
            facts(&findings.verdict, &findings.certainties)
        });
        prop_assert!(lost(&answers).is_empty(), "{:?}\n{text}", lost(&answers));
        assert_premise!(!answers[3].is_empty());
    }

    #[test]
    fn more_runs_lose_nothing_of_sequences(
        text in lucky_cluster(),
        limits in limits(),
        (depth, faults) in select(&[(1, 0), (2, 0), (3, 0), (1, 1), (2, 1)][..]),
        only_expected: bool,
    ) {
        let answers = limits.map(|run_count_max| {
            let mut search = SequenceSearch::new(depth);
            (search.kinds, search.fault_count_max) = (vec![Kind::Power], faults);
            (search.run_count_max, search.only_expected, search.tries_remedies) = (run_count_max, only_expected, false);
            let findings = Lab::new(&text).search(&search).expect("a search");
            assert!(findings.coverage.runs <= run_count_max, "{:?}", findings.coverage);
            let certainties: Vec<_> = findings.requirements.iter().map(|it| it.certainty).collect();
            facts(&findings.verdict, &certainties)
        });
        prop_assert!(lost(&answers).is_empty(), "{:?}\n{text}", lost(&answers));
        assert_premise!(!answers[3].is_empty());
    }
}

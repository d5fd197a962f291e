//! A search says when its failures were too short for a tolerance, and does not blame a stack for a
//! `scale` that no placement could survive.

use expect_test::expect;
use swarmlab_core::lab::{Lab, Operation, Search, SequenceSearch, Verdict};
use swarmlab_core::scenario::ParsedScenario;

const MINUTE_NS: u64 = 60_000_000_000;

/// One replica waits for the repair of its node, unless `flags` let it move.
fn tolerant_lab(flags: &str, ties: &str) -> Lab {
    Lab::new(format!(
        "cluster: {{managers: [{{name: m, availability: drain}}], workers: [{{name: w, count: 3}}]}}\n\
         {ties}\n\
         steps: [{{run: docker service create -d --name web --replicas 3 {flags} nginx}}]\n\
         operations: {{only: [outage w1]}}\n\
         expect: [{{always: {{from: 20s}}, service: web, serving: {{at_least: 3}}, tolerate: 2m}}]"
    ))
}

/// Returns the verdicts of both searches.
fn verdicts(lab: &Lab, lasting_ns: u64) -> [Verdict; 2] {
    let failures = Search {
        kinds: vec![swarmlab_core::scenario::FaultKind::Power],
        lasting_ns,
        keeps_lasting: true,
        run_count_max: 60,
        only_expected: true,
        ..Search::default()
    };
    let mut sequences = SequenceSearch::new(1).only_expected();
    sequences.lasting_ns = lasting_ns;
    sequences.keeps_lasting = true;
    sequences.tries_remedies = false;
    [
        lab.check(&failures).unwrap().verdict,
        lab.search(&sequences).unwrap().verdict,
    ]
}

#[test]
fn a_tolerance_that_outlasts_the_failure_is_an_open_question() {
    for ties in ["", "ties: seeded"] {
        let lab = tolerant_lab("--replicas-max-per-node 1", ties);
        for verdict in verdicts(&lab, MINUTE_NS) {
            assert!(verdict.passes);
            expect!["whether `web: serving at least 3, except for 2m0s at a time` holds under a longer failure. It was still false at the repair after 1m0s, so try `--lasting 4m0s`"].assert_eq(&verdict.cut_short[0]);
        }
        assert!(verdicts(&lab, 4 * MINUTE_NS).iter().all(|it| !it.passes));
    }
}

#[test]
fn a_service_that_heals_before_the_repair_leaves_no_question() {
    for verdict in verdicts(&tolerant_lab("", ""), MINUTE_NS) {
        assert!(verdict.passes);
        assert!(verdict.cut_short.iter().all(|it| !it.contains("--lasting")));
    }
}

#[test]
fn a_scale_is_left_out_only_if_no_placement_meets_an_expectation() {
    let has_scale = |flags: &str, expectation: &str| {
        let lab = Lab::new(format!(
            "cluster: {{managers: [{{name: m, availability: drain}}], workers: [\
             {{name: a, count: 2, labels: {{zone: a}}}}, {{name: b, count: 2, labels: {{zone: b}}}}]}}\n\
             steps: [{{run: docker service create -d --name web {flags} nginx}}]\n\
             expect: [{{{expectation}}}]"
        ));
        lab.operations().unwrap().contains(&Operation::scale("web"))
    };
    let always = |claim: &str| format!("always: {{from: 20s}}, service: 'w*', {claim}");
    let per_zone = always("per: zone, serving: {at_most: 1}");
    let per_node = always("per: node, serving: {at_most: 1}");

    assert!(!has_scale("--constraint node.labels.zone==a", &per_zone));
    assert!(!has_scale("--replicas 3", &per_node));
    assert!(!has_scale("--replicas 3", &always("running: {at_most: 5}")));
    assert!(!has_scale("--replicas 2", &always("distinct: 2")));

    assert!(has_scale("", &per_zone));
    assert!(has_scale(
        "--replicas 3 --replicas-max-per-node 1",
        &per_node
    ));
    assert!(has_scale("--replicas 3", &always("running: {at_most: 6}")));
    assert!(has_scale(
        "--replicas 3",
        "at: end, service: web, running: 3"
    ));
}

#[test]
fn a_range_that_holds_every_number_gets_a_warning() {
    let text =
        "{cluster: {managers: 1}, expect: [{at: end, service: web, running: {at_least: 0}}]}";
    let (_, warnings) = ParsedScenario::parse(text).unwrap();
    expect![[r#"
        s.yaml:1:68: warning[E0020]: this range matches every number, so it cannot fail
          |
        1 | {cluster: {managers: 1}, expect: [{at: end, service: web, running: {at_least: 0}}]}
          |                                                                    ^^^^^^^^^^^^^
          = help: raise `at_least`, or add `at_most`

    "#]]
    .assert_eq(&warnings.render(text, "s.yaml", false));
}

//! Expectations about where tasks serve, and those that may be false for a while.

use std::fmt::Write as _;

use expect_test::expect;
use swarmlab_core::internal::simulation::RunOptions;
use swarmlab_core::scenario::ParsedScenario;

use crate::simulation;

/// `web` is on a1, a2 and b1, `db` on a1. From 30 s, `b1` is away, and its task is replaced after some 16 s.
const START: &str = "\
cluster:
  managers: [{name: m, availability: drain}]
  workers: [{name: a, count: 2, labels: {zone: a}}, {name: b1, labels: {zone: b}}]
until: 2m
steps:
- {at: 1s, run: docker service create -d --name web --replicas 3 nginx}
- {at: 2s, run: docker service create -d --name db redis}
- {at: 30s, crash: b1}
expect:
";

/// Runs a scenario. Returns a line with the result of each expectation, and the parsed scenario.
pub(crate) fn judge(text: &str) -> (String, ParsedScenario) {
    let (scenario, mut run) = simulation(text, &RunOptions::default());
    run.run_to_end();

    let mut results = String::new();
    for (expectation, judgement) in scenario.expectations.iter().zip(run.judgements()) {
        let at = judgement.at.expect("a decision");
        let _ = writeln!(
            results,
            "{at} {:?} {} | {}",
            judgement.outcome, expectation.claim, judgement.seen
        );
    }
    (results, scenario)
}

#[test]
fn each_claim_holds_and_fails() {
    let (told, scenario) = judge(&format!(
        "{START}{}",
        "\
- {at: 10s, service: web, per: node, serving: 1}
- {at: end, service: web, per: node, serving: {at_most: 1}}
- {at: 10s, service: web, per: zone, serving: {at_least: 1, at_most: 2}}
- {at: 10s, service: db, per: zone, serving: {at_least: 1}}
- {at: 10s, service: web, per: node.labels.zone, distinct: 2}
- {always: {from: 10s}, service: web, per: zone, distinct: {at_least: 2}}
- {at: 10s, service: db, together_with: web}
- {at: 10s, service: web, together_with: db, per: zone}
- {at: 10s, service: db, apart_from: web}
- {at: 10s, service: db, apart_from: wbe}
- {at: 10s, service: web, per: rack, serving: {at_most: 9}}
- {always: {from: 10s}, service: web, serving: 3, tolerate: 30s}
- {always: {from: 10s}, service: web, serving: 3, tolerate: 5s}
- {always: {from: 10s}, service: web, per: zone, distinct: 2, tolerate: 1m}
"
    ));
    expect![[r#"
        10.000s Holds web per node: serving 1 | web a1×1 a2×1 b1×1
        120.000s Fails web per node: serving at most 1 | web a1×1 a2×2
        10.000s Holds web per zone: serving 1 to 2 | web a×2 b×1
        10.000s Fails db per zone: serving at least 1 | db a×1 b×0
        10.000s Holds web per node.labels.zone: distinct 2 | web a×2 b×1
        30.000s Fails web per zone: distinct at least 2 | web a×2
        10.000s Holds db per node: together with web | db a1×1, web a1×1 a2×1 b1×1
        10.000s Fails web per zone: together with db | web a×2 b×1, db a×1
        10.000s Fails db per node: apart from web | db a1×1, web a1×1 a2×1 b1×1
        10.000s Fails db per node: apart from wbe | there is no service wbe
        10.000s Fails web per rack: serving at most 9 | no node has the label rack
        120.000s Holds web: serving 3, except for 30s at a time | serving 3
        35.000s Fails web: serving 3, except for 5s at a time | serving 2
        90.000s Fails web per zone: distinct 2, except for 1m0s at a time | web a×3
    "#]]
    .assert_eq(&told);
    assert_eq!(judge(&scenario.to_yaml()).0, told);
}

#[test]
fn keys_that_do_not_fit_are_refused() {
    let mut told = String::new();
    for claim in [
        "{at: end, service: web, serving: 1, tolerate: 5s}",
        "{at: end, service: web, per: zone}",
        "{at: end, service: web, per: zone, running: 1}",
        "{at: end, service: web, distinct: 2, serving: 3}",
        "{at: end, node: a1, apart_from: web}",
    ] {
        let errors = ParsedScenario::parse(&format!("{START}- {claim}")).expect_err(claim);
        for error in &errors {
            let _ = writeln!(told, "{}", error.message);
        }
    }
    expect![[r#"
        `tolerate` can only be used with `always`
        this expectation checks nothing about the service
        `running` cannot be used with `per`
        `serving` cannot be used with `distinct`
        `apart_from` cannot be used with `node`
    "#]]
    .assert_eq(&told);
}

//! The law of searches for selectors, skew, reserved shares and `stays`: no plain run breaks what a search has proved.

use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::internal::report::verdict::CertaintyKind;
use swarmlab_core::lab::{Lab, SequenceSearch};

use crate::premise::{assert_premise, cases};

const CLAIMS: [&str; 10] = [
    "service: s0, stays: true",
    "service: s0, per: zone, stays: true",
    "service: 's*', max_skew: 1",
    "service: s0, node: zone=a, max_skew: 1",
    "service: s0, node: '*2', running: {at_most: 0}",
    "service: 's*', node: [a2, b1], running: {at_most: 2}",
    "service: [s0, s1], per: node, serving: {at_most: 2}",
    "node: '*2', tasks: {at_most: 1}",
    "node: zone=*, tasks: {at_most: 2}",
    "node: '*', max_reserved: {memory: 50%}",
];
const FLAGS: [&str; 6] = [
    "",
    "--reserve-memory 3g",
    "--constraint node.labels.zone==a",
    "--replicas-max-per-node 1",
    "--update-order start-first",
    "--update-parallelism 2",
];

proptest! {
    #![proptest_config(cases(96))]

    #[test]
    fn no_seed_breaks_a_proved_property(
        (when, claim) in (select(&["at: end", "always: {from: 10s}"][..]), select(&CLAIMS[..])),
        (replicas, first, second) in (1..=3_u32, select(&FLAGS[..]), select(&FLAGS[..])),
        (kind, seed) in (select(&["update", "maintain", "scale"][..]), any::<u32>()),
    ) {
        let lab = Lab::new(format!("\
cluster:
  managers: [{{name: m, availability: drain}}]
  workers: [{{name: a, count: 2, labels: {{zone: a}}}}, {{name: b1, labels: {{zone: b}}}}]
operations: {{only: [{kind}]}}
steps:
- run: docker service create -d --name s0 --replicas {replicas} {first} nginx
- run: docker service create -d --name s1 {second} nginx
expect: [{{{when}, {claim}}}]"));
        let mut search = SequenceSearch::new(2);
        (search.only_expected, search.tries_remedies) = (true, false);
        let findings = lab.search(&search)?;
        let is_proved = findings.hold() && findings.verdict.certainty.is_some_and(|it| it.kind == CertaintyKind::EveryChoice);
        if is_proved {
            let all = lab.operations()?;
            let pairs = all.iter().flat_map(|a| all.iter().map(move |b| [a.clone(), b.clone()]));
            for (number, pair) in (0..32).zip(pairs.cycle()) {
                lab.clone().seed(u64::from(seed) + number).play(&pair)?;
            }
        }
        assert_premise!(is_proved);
    }
}

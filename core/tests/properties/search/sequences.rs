//! Laws of `swarmlab check`: what holds for every choice holds for every seed, skipping states hides nothing, and neither
//! does another expectation.

use std::collections::{BTreeMap, BTreeSet};

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use swarmlab_core::internal::check::Kind;
use swarmlab_core::internal::report::verdict::CertaintyKind;
use swarmlab_core::lab::{Lab, Search, SequenceSearch};

use crate::premise::{assert_premise, cases};

const MANAGERS: [&str; 4] = [
    "{name: m, count: 3}",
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
const KINDS: [&str; 6] = ["maintain", "outage", "update", "rollback", "scale", "join"];
/// Of `s0`.
const IMAGES: [&str; 6] = [
    "{}",
    "{}",
    "{}",
    "{crashes: {probability: 30%, after: 3s}}",
    "{health: {passes_after: 8s}}",
    "{size: 500MB}",
];
const EXPECTATIONS: [&str; 13] = [
    "{always: {from: 10s}, service: s1, serving: {at_least: 1}, tolerate: 20s}",
    "{at: end, service: s0, serving: {at_least: 2}}",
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

/// Two services on two to four workers, and a few kinds of operations. The list of expectations is still open.
fn scenario() -> impl Strategy<Value = String> {
    let worker = (select(&["a", "b"][..]), select(&[4, 8][..]));
    let service = (1..=3_u32, subsequence(&FLAGS[..], 0..=3));
    let cluster = (select(&MANAGERS[..]), vec(worker, 2..=4));
    let parts = (
        cluster,
        vec(service, 2),
        select(&IMAGES[..]),
        subsequence(&KINDS[..], 1..=3),
    );
    parts.prop_map(|((managers, workers), services, image, kinds)| {
        let workers = workers.iter().map(|(zone, gib)| format!("{{labels: {{zone: {zone}}}, memory: {gib}GiB}}"));
        let steps = services.iter().enumerate().map(|(index, (replicas, flags))| {
            format!("- run: docker service create -d --name s{index} --replicas {replicas} {} app{index}", flags.join(" "))
        });
        let (workers, steps) = (workers.collect::<Vec<_>>().join(", "), steps.collect::<Vec<_>>().join("\n"));
        format!(
            "cluster: {{managers: [{managers}], workers: [{workers}]}}\nimages: {{app0: {image}}}\n\
             operations: {{only: {kinds:?}}}\nsteps:\n{steps}\nexpect: "
        )
    })
}

/// How long a node is away: it is back before its loss is noticed, about then, or long after.
fn lasting_ns() -> impl Strategy<Value = u64> {
    select(&[60, 60, 60, 14, 5][..]).prop_map(|it| it * 1_000_000_000)
}

fn expectations(most: usize) -> impl Strategy<Value = Vec<&'static str>> {
    subsequence(&EXPECTATIONS[..], 1..=most)
}

fn lab(start: &str, expectations: &[&str]) -> Lab {
    Lab::new(format!("{start}[{}]", expectations.join(", ")))
}

/// What a search has found.
#[derive(Debug)]
struct Found {
    /// The length of the story of each broken requirement.
    depths: BTreeMap<String, usize>,
    /// Whether it has covered all sequences, and whether also for every choice.
    has_all_sequences: bool,
    has_every_choice: bool,
}

fn found(lab: &Lab, depth: usize, edit: impl FnOnce(&mut SequenceSearch)) -> Found {
    let mut search = SequenceSearch::new(depth);
    (search.tries_remedies, search.run_count_max) = (false, 2_000);
    edit(&mut search);
    let findings = lab.search(&search).expect("a valid scenario");
    let broken = findings.requirements.into_iter().filter_map(|it| {
        let story = it.counterexample?;
        assert!(!story.effect.contains("does not show it again"), "{story}");
        Some((it.text, story.operations().count()))
    });
    Found {
        depths: broken.collect(),
        has_all_sequences: findings.coverage.covered == findings.coverage.sequences,
        has_every_choice: (findings.verdict.certainty)
            .is_some_and(|it| it.kind == CertaintyKind::EveryChoice),
    }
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
    #![proptest_config(cases(24))]

    /// A search with seeds plays each sequence as `swarmlab run` does.
    #[test]
    fn what_holds_for_every_choice_holds_for_every_seed(
        start in scenario(),
        expected in expectations(4),
        (depth, lasting_ns, seed) in (1..=2_usize, lasting_ns(), any::<u32>()),
    ) {
        let searched = found(&lab(&start, &expected), depth, |it| it.lasting_ns = lasting_ns);
        if searched.has_every_choice {
            let drawn = found(&lab(&format!("seed: {seed}\n{start}"), &expected), depth, |it| {
                (it.lasting_ns, it.seed_count, it.prunes) = (lasting_ns, if depth == 1 { 16 } else { 4 }, false);
            });
            for (requirement, length) in &drawn.depths {
                let own = searched.depths.get(requirement);
                prop_assert!(own.is_some_and(|it| it <= length), "{requirement}: {searched:?} {drawn:?}");
            }
        }
        assert_premise!(searched.has_every_choice);
    }

    #[test]
    fn skipping_states_changes_no_finding_of_one_draw(
        start in scenario(),
        expected in expectations(4),
        (ties, seed, lasting_ns) in (select(&["by-name", "seeded"][..]), any::<u32>(), lasting_ns()),
    ) {
        let lab = lab(&format!("ties: {ties}\nseed: {seed}\n{start}"), &expected);
        let depth = if lab.operations().expect("a valid scenario").len() <= 6 { 3 } else { 2 };
        let [skipping, plain] = [true, false].map(|prunes| found(&lab, depth, |it| (it.prunes, it.lasting_ns) = (prunes, lasting_ns)));
        prop_assert!(skipping.has_all_sequences && plain.has_all_sequences);
        prop_assert_eq!(skipping.depths, plain.depths);
    }
}

proptest! {
    #![proptest_config(cases(6))]

    #[test]
    fn skipping_states_changes_no_finding_of_all_choices(start in scenario(), expected in expectations(4), lasting_ns in lasting_ns()) {
        let search = |prunes| found(&lab(&start, &expected), 2, |it| (it.prunes, it.lasting_ns) = (prunes, lasting_ns));
        let skipping = search(true);
        if skipping.has_every_choice {
            // Without skipping, the same runs may be only a sample.
            let plain = search(false);
            for (requirement, length) in &plain.depths {
                prop_assert!(skipping.depths.get(requirement).is_some_and(|it| it <= length), "{skipping:?} {plain:?}");
            }
            prop_assert!(!plain.has_every_choice || skipping.depths == plain.depths, "{skipping:?} {plain:?}");
        }
        assert_premise!(skipping.has_every_choice);
    }

    #[test]
    fn more_expectations_never_give_fewer_findings(start in scenario(), all in expectations(4).prop_shuffle()) {
        let start = format!("ties: by-name\n{start}");
        let (fewer, more) = (lab(&start, &all[..all.len() / 2]), lab(&start, &all));
        let (before, after) = (broken_by_faults(&fewer), broken_by_faults(&more));
        prop_assert!(before.is_subset(&after), "{before:?} {after:?}");
        let (before, after) = (found(&fewer, 2, |_| {}).depths, found(&more, 2, |_| {}).depths);
        prop_assert!(before.keys().all(|it| after.contains_key(it)), "{before:?} {after:?}");
        assert_premise!(!before.is_empty());
    }
}

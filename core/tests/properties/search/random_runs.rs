//! The law that a search with default options finds whatever one of its failures does in a third of the plain runs.
//!
//! The histories are written here as steps of a scenario, without the code of the searches.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use swarmlab_core::lab::{Lab, Search, SequenceSearch};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{ExpectationOutcome, RunOptions, Simulation};

use crate::premise::{assert_premise, cases};

const IMAGES: [&str; 4] = [
    "{size: 300MB}",
    "{size: 2GB, warm_up: 5s}",
    "{warm_up: 15s}",
    "{health: {passes_after: 8s}}",
];
const FLAGS: [&str; 4] = [
    "--restart-delay 1s",
    "--restart-max-attempts 2",
    "--update-order start-first",
    "--placement-pref spread=node.labels.zone",
];
/// What happens before the expectations apply.
const PASTS: [&str; 3] = [
    "",
    "- {at: 100s, crash: w1}\n- {at: 140s, recover: w1}\n",
    "- {at: 120s, run: docker service update -d --force web}\n",
];
/// Each failure, with its repair. `NODE` stands for its target.
const FAILURES: [[&str; 2]; 4] = [
    ["crash: NODE", "recover: NODE"],
    ["partition: NODE", "heal: network"],
    ["kill_engine: NODE", "recover: NODE"],
    ["freeze: NODE", "thaw: NODE"],
];
const BEGIN_S: u32 = 300;

fn cluster() -> impl Strategy<Value = String> {
    let service = (1..=3, subsequence(&FLAGS[..], 0..=2), select(&IMAGES[..]));
    (select(&[1, 1, 3][..]), 3..=4, service, select(&PASTS[..])).prop_map(|(managers, workers, (replicas, flags, image), past)| {
        let managers: Vec<String> = (1..=managers).map(|it| format!("{{name: m{it}, availability: drain}}")).collect();
        let workers: Vec<String> = (1..=workers).map(|it| format!("{{name: w{it}, labels: {{zone: z{}}}}}", it % 2)).collect();
        format!(
            "cluster: {{managers: [{}], workers: [{}]}}\nimages: {{app: {image}}}\nexpect: [{}]\nsteps:\n\
             - {{at: 1s, run: docker service create -d --name web --replicas {replicas} {} app}}\n{past}",
            managers.join(", "),
            workers.join(", "),
            expectations().join(", "),
            flags.join(" ")
        )
    })
}

/// Returns expectations from strict to lax, so that some of them break only in a part of the runs.
fn expectations() -> Vec<String> {
    let always = format!("always: {{from: {BEGIN_S}s}}, service: web");
    let all = (1..=3).flat_map(|count| {
        let least = format!("serving: {{at_least: {count}}}");
        let limits = [2, 5, 10, 18, 22, 26, 30, 45, 64, 70];
        [
            format!("{{{always}, {least}}}"),
            format!("{{{always}, per: node, serving: {{at_most: {count}}}}}"),
            format!("{{{always}, running: {{at_most: {}}}}}", count + 1),
            format!("{{at: end, service: web, {least}}}"),
        ]
        .into_iter()
        .chain(limits.map(|it| format!("{{{always}, {least}, tolerate: {it}s}}")))
    });
    all.collect()
}

/// Returns the indexes of the expectations that a failure breaks in a third of some runs. Each run is a seed, and the
/// moment of the failure in milliseconds.
fn often_broken(
    text: &str,
    [begin, end]: [&str; 2],
    node: &str,
    runs: &[(u32, u32)],
) -> Vec<usize> {
    let mut counts = vec![0; expectations().len()];
    for (seed, after_ms) in runs {
        let steps = format!(
            "- {{at: {}ms, {begin}}}\n- {{after: 1m, {end}}}\n",
            1000 * BEGIN_S + after_ms
        );
        let text = format!(
            "ties: realistic\nseed: {seed}\n{text}{}",
            steps.replace("NODE", node)
        );
        let (scenario, _) = ParsedScenario::parse(text.as_str()).expect("a scenario");
        let mut run = Simulation::start(&scenario, &RunOptions::default()).expect("a run");
        run.run_to_end();
        for (count, judgement) in counts.iter_mut().zip(run.judgements()) {
            *count += usize::from(judgement.outcome == ExpectationOutcome::Fails);
        }
    }
    (0..counts.len())
        .filter(|&it| 3 * counts[it] >= runs.len())
        .collect()
}

proptest! {
    #![proptest_config(ProptestConfig { max_shrink_iters: 0, ..cases(12) })]

    #[test]
    fn a_search_finds_what_a_third_of_the_plain_runs_break(
        text in cluster(),
        seed: u32,
        runs in vec((any::<u32>(), 1..100_000_u32), 24),
    ) {
        let lab = Lab::new(format!("seed: {seed}\noperations: {{only: [outage]}}\n{text}"));
        let check = lab.check(&Search { only_expected: true, ..Search::default() }).expect("a check");
        let mut search = SequenceSearch::new(1).only_expected();
        search.tries_remedies = false;
        let outages = lab.search(&search).expect("a search");
        let mut is_any_broken = false;
        for (failure, node) in FAILURES.into_iter().flat_map(|it| [(it, "m1"), (it, "w1")]) {
            for index in often_broken(&text, failure, node, &runs) {
                is_any_broken = true;
                let is_found = check.promises[index].broken > 0
                    && (failure != FAILURES[0] || outages.requirements[index].counterexample.is_some());
                prop_assert!(is_found, "{} after {:?} of {}:\n{}", expectations()[index], failure, node, text);
            }
        }
        assert_premise!(is_any_broken);
    }
}

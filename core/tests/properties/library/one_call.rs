//! The law that `assert_holds` misses nothing that one or two operations break.
//!
//! The operations are written here as steps of a scenario, without the code of the searches.

use proptest::prelude::*;
use proptest::sample::select;
use swarmlab_core::lab::{Error, Lab};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{ExpectationOutcome, RunOptions, Simulation};

use crate::premise::{assert_premise, cases};

const MANAGERS: [&str; 3] = [
    "{name: m1, availability: drain}",
    "{name: m1, memory: 4GiB, labels: {zone: z2}}",
    "{name: m, count: 3, availability: drain}",
];
const FLAGS: [&str; 9] = [
    "",
    "--restart-max-attempts 1",
    "--replicas-max-per-node 1",
    "--replicas-max-per-node 2",
    "--reserve-memory 1500m",
    "--placement-pref spread=node.labels.zone",
    "--placement-pref spread=node.labels.zone --replicas-max-per-node 1",
    "--restart-max-attempts 1 --replicas-max-per-node 2",
    "--update-parallelism 2 --replicas-max-per-node 1",
];
/// The flags of a second service, which no property names.
const NEIGHBOURS: [&str; 3] = ["", "--replicas 2", "--replicas 2 --reserve-memory 1500m"];
/// Only these often survive one operation and not two, so they are drawn as often as all others.
/// `REPLICAS` stands for the number of replicas.
const ENDURING_EXPECTATIONS: [&str; 2] = [
    "always: {from: 20s}, service: web, serving: {at_least: 1}",
    "at: end, service: web, serving: REPLICAS",
];
const EXPECTATIONS: [&str; 7] = [
    "always: {from: 20s}, service: web, serving: {at_least: 2}, tolerate: 90s",
    "always: {from: 20s}, service: web, serving: {at_least: REPLICAS}, tolerate: 2m",
    "always: {from: 20s}, service: web, pending: {at_most: 0}, tolerate: 2m",
    "always: {from: 20s}, service: web, per: node, serving: {at_most: 2}",
    "always: {from: 20s}, service: web, per: zone, serving: {at_most: 2}",
    "always: {from: 20s}, quorum: true, tolerate: 2m",
    "at: end, service: web, distinct: {at_least: 2}",
];

#[derive(Clone, Debug)]
struct SmallCluster {
    managers: &'static str,
    worker_count: usize,
    replicas: usize,
    flags: &'static str,
    neighbour: &'static str,
    expectation: &'static str,
    /// How long a node is away in the plain runs. The lab is not told.
    lasting: &'static str,
}

prop_compose! {
    fn small_clusters()(
        managers in select(&MANAGERS[..]),
        worker_count in select(&[2, 2, 3, 4][..]),
        replicas in 2..=4_usize,
        flags in select(&FLAGS[..]),
        neighbour in select(&NEIGHBOURS[..]),
        expectation in prop_oneof![select(&ENDURING_EXPECTATIONS[..]), select(&EXPECTATIONS[..])],
        lasting in select(&["1m", "10m"][..]),
    ) -> SmallCluster {
        SmallCluster { managers, worker_count, replicas, flags, neighbour, expectation, lasting }
    }
}

impl SmallCluster {
    /// Returns the scenario, to which further steps can be appended.
    fn text(&self) -> String {
        let Self {
            managers,
            replicas,
            flags,
            neighbour,
            ..
        } = self;
        let workers: Vec<String> = (1..=self.worker_count)
            .map(|it| {
                format!(
                    "{{name: w{it}, memory: 4GiB, labels: {{zone: z{}}}}}",
                    it % 3
                )
            })
            .collect();
        let workers = workers.join(", ");
        let expectation = self.expectation.replace("REPLICAS", &replicas.to_string());
        format!(
            "cluster: {{managers: [{managers}], workers: [{workers}]}}\n\
             expect: [{{{expectation}}}]\nsteps:\n\
             - run: docker service create -d --name web --replicas {replicas} {flags} nginx\n\
             - run: docker service create -d --name other {neighbour} nginx\n"
        )
    }

    /// Returns the steps of each operation, which begins once the one before it is long over.
    fn operations(&self) -> Vec<String> {
        let lasting = self.lasting;
        let pair = |begin: String, end: String| {
            format!("- {{after: 3m, {begin}}}\n- {{after: {lasting}, {end}}}\n")
        };
        let outage = |node: &str| pair(format!("crash: {node}"), format!("recover: {node}"));

        let mut operations = vec![outage("m1"), outage("zone=z1"), outage("zone=z2")];
        for number in 1..=self.worker_count {
            let set = |to| format!("run: docker node update --availability {to} w{number}");
            operations.push(pair(set("drain"), set("active")));
            operations.push(outage(&format!("w{number}")));
        }
        for service in ["web", "other"] {
            let update = format!("run: docker service update -d --force {service}");
            operations.push(format!("- {{after: 3m, {update}}}\n"));
            operations.push(pair(
                update,
                format!("run: docker service rollback -d {service}"),
            ));
        }
        operations
    }

    /// Returns the steps of no, one or two operations that break the expectation, if any do.
    fn breaking_steps(&self) -> Option<String> {
        let operations = self.operations();
        let mut sequences = vec![String::new()];
        sequences.extend_from_slice(&operations);
        for first in &operations {
            sequences.extend(operations.iter().map(|second| format!("{first}{second}")));
        }

        let mut sequences = sequences.into_iter();
        sequences.find(|steps| plain_run_fails(&format!("until: 40m\n{}{steps}", self.text())))
    }
}

fn plain_run_fails(text: &str) -> bool {
    let (scenario, _) = ParsedScenario::parse(text).expect("a scenario");
    let mut run = Simulation::start(&scenario, &RunOptions::default()).expect("a run");
    run.run_to_end();
    run.judgements()
        .iter()
        .any(|it| it.outcome == ExpectationOutcome::Fails)
}

proptest! {
    #![proptest_config(cases(32))]

    #[test]
    fn what_two_operations_break_fails_the_test(cluster in small_clusters()) {
        let breaking = cluster.breaking_steps();
        // The law has to hold with far fewer runs than the default.
        match Lab::new(cluster.text()).runs(100).check_holds() {
            Ok(pass) => {
                prop_assert!(breaking.is_none(), "{pass}\n{}", breaking.unwrap_or_default());
                prop_assert_eq!(pass.coverage.covered, pass.coverage.sequences);
            }
            Err(error @ Error::Violated(_)) => {
                let replay = error.replay().expect("a counterexample has a scenario");
                prop_assert!(plain_run_fails(&replay), "{error}");
            }
            Err(error) => prop_assert!(false, "{error}"),
        }
        assert_premise!(breaking.is_some_and(|steps| !steps.is_empty()));
    }
}

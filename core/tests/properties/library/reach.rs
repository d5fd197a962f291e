//! The strategies reach what a swarm does: they break each property that a third of the plain seeds
//! break.
//!
//! A run shows some facts, such as "web.1 moves in step 2". Each fact breaks the property that it
//! never happens, so one lab stands for many properties.

use std::collections::{BTreeMap, BTreeSet};

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::{Config, RngSeed, TestRunner};
use swarmlab_core::lab::{ClusterBuilder, Error, Lab, Operation, ServiceBuilder, Session, node};
use swarmlab_core::strategies::{choices, stories, stories_on};

use crate::cases;

const PLAIN_SEED_COUNT: u64 = 36;
/// The number of cases in a default run of proptest.
const DEFAULT_CASE_COUNT: usize = 256;

const OPERATIONS: &[&str] = &[
    "update web",
    "update db",
    "rollback web",
    "scale web",
    "maintain a1",
    "outage a1",
    "outage b",
    "outage m1",
];

#[derive(Clone, Debug)]
struct Trial {
    cluster: ClusterBuilder,
    web: ServiceBuilder,
    operations: Vec<Operation>,
}

prop_compose! {
    fn trials()(
        manager_count in select(&[1, 3][..]),
        zone_size in 1..=3_u32,
        replicas in 1..=4_u64,
        is_spread in any::<bool>(),
        operations in vec(select(OPERATIONS), 1..=3),
    ) -> Trial {
        let cluster = ClusterBuilder::new()
            .manager(node("m").count(manager_count).drained())
            .worker(node("a").count(zone_size).label("zone", "a"))
            .worker(node("b").label("zone", "b"));

        let mut web = ServiceBuilder::new("web").replicas(replicas);
        if is_spread {
            web = web.spread("node.labels.zone");
        }

        let operations = operations.iter().map(|text| text.parse().expect(text)).collect();
        Trial { cluster, web, operations }
    }
}

impl Trial {
    fn lab_on(&self, cluster: ClusterBuilder) -> Lab {
        Lab::new(cluster).service(&self.web)
    }

    /// Plays the trial. No strategy knows of `db` or of the operations.
    fn facts(&self, lab: &Lab) -> Result<BTreeSet<String>, Error> {
        let mut swarm = lab.play(&[])?;
        swarm.docker("docker service create --name db redis")?;

        let mut facts = BTreeSet::new();
        for (operation, step) in self.operations.iter().zip(1..) {
            let before = nodes_of_tasks(&swarm);
            let began_at = swarm.now();
            swarm.apply(operation)?;

            for (task, node) in nodes_of_tasks(&swarm) {
                let verb = if before.get(&task) == Some(&node) {
                    "stays"
                } else {
                    "moves"
                };
                facts.insert(format!("{task} {verb} in step {step}"));
                facts.insert(format!("{task} is on {node} after step {step}"));
            }

            let seconds = swarm.now().saturating_sub(began_at).as_secs();
            facts.insert(format!("step {step} takes about {}s", seconds / 5 * 5));
        }

        let managers =
            swarm.docker("docker node ls --format '{{.Hostname}} {{.ManagerStatus}}'")?;
        facts.extend(managers.stdout.lines().map(str::to_owned));
        Ok(facts)
    }

    fn common_facts(&self, lab: &Lab) -> Result<BTreeSet<String>, Error> {
        let mut counts: BTreeMap<String, u64> = BTreeMap::new();
        for seed in 0..PLAIN_SEED_COUNT {
            for fact in self.facts(&lab.clone().seed(seed))? {
                *counts.entry(fact).or_default() += 1;
            }
        }

        counts.retain(|_, count| *count * 3 >= PLAIN_SEED_COUNT);
        Ok(counts.into_keys().collect())
    }

    /// Returns those of `wanted` that no case of a default run shows.
    fn missed_facts(
        &self,
        wanted: &BTreeSet<String>,
        labs: &impl Strategy<Value = Lab>,
        seed: u64,
    ) -> Result<BTreeSet<String>, Error> {
        let mut runner = TestRunner::new(Config {
            rng_seed: RngSeed::Fixed(seed),
            ..Config::default()
        });

        let mut missed = wanted.clone();
        for _ in 0..DEFAULT_CASE_COUNT {
            let lab = labs.new_tree(&mut runner).expect("a lab").current();
            missed = &missed - &self.facts(&lab)?;
            if missed.is_empty() {
                break;
            }
        }
        Ok(missed)
    }
}

fn nodes_of_tasks(swarm: &Session) -> BTreeMap<String, String> {
    let tasks = swarm
        .placement()
        .into_iter()
        .flat_map(|service| service.tasks);
    tasks
        .filter_map(|task| Some((task.name, task.node?.name.clone())))
        .collect()
}

proptest! {
    #![proptest_config(ProptestConfig { max_shrink_iters: 16, ..cases(48) })]

    #[test]
    fn each_strategy_breaks_what_a_third_of_the_seeds_break(trial in trials(), seed in any::<u64>()) {
        let lab = trial.lab_on(trial.cluster.clone());
        let common = trial.common_facts(&lab)?;
        prop_assert!(!common.is_empty());

        let labs = choices(&lab).prop_map(|drawn| lab.clone().choose(drawn));
        let missed = trial.missed_facts(&common, &labs, seed)?;
        prop_assert!(missed.is_empty(), "`choices` misses {missed:?}");

        let labs = stories_on(&lab, 0).prop_map(|story| story.lab);
        let missed = trial.missed_facts(&common, &labs, seed)?;
        prop_assert!(missed.is_empty(), "`stories_on` misses {missed:?}");

        let labs = stories(Just(trial.cluster.clone()), |cluster| trial.lab_on(cluster), 0)
            .prop_map(|story| story.lab);
        let missed = trial.missed_facts(&common, &labs, seed)?;
        prop_assert!(missed.is_empty(), "`stories` misses {missed:?}");
    }
}

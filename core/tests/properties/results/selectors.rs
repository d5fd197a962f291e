//! The law of selectors, skew, reserved shares and `stays`: they say what a user can work out from the lists of a session.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use swarmlab_core::lab::{Error, Lab, Outcome, Property, Session, TaskState};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{ExpectationOutcome, RunOptions};

use crate::cases;

/// Selectors, each with the names that it stands for.
const SERVICES: [(&str, &[&str]); 5] = [
    ("web", &["web"]),
    ("*", &["web", "zk1", "zk2"]),
    ("zk?", &["zk1", "zk2"]),
    ("tier=app", &["web", "zk2"]),
    ("zk1,*1,web", &["web", "zk1"]),
];
const NODES: [(&str, &[&str]); 5] = [
    ("a2", &["a2"]),
    ("*", &["m", "a1", "a2", "b1"]),
    ("?1", &["a1", "b1"]),
    ("zone=a", &["a1", "a2"]),
    ("node.role=manager,b1", &["m", "b1"]),
];

/// Each task reserves a tenth of the memory of a node.
fn lab(replicas: [u32; 3]) -> Lab {
    let [web, zk1, zk2] =
        replicas.map(|it| format!("docker service create -d --reserve-memory 1g --replicas {it}"));
    Lab::new(format!(
        "\
cluster:
  managers: [{{name: m, memory: 10GiB}}]
  workers: [{{name: a, count: 2, memory: 10GiB, labels: {{zone: a}}}}, {{name: b1, memory: 10GiB}}]
operations: {{only: [maintain, update]}}
steps:
- run: {web} --name web --label tier=app nginx
- run: {zk1} --name zk1 nginx
- run: {zk2} --name zk2 --label tier=app nginx"
    ))
}

/// Returns the node of each running task, by the name of the task.
fn places(session: &Session, services: &[&str]) -> BTreeMap<String, String> {
    let tasks = services
        .iter()
        .flat_map(|it| session.tasks(it).expect("a service"));
    let running = tasks.filter(|it| it.state == TaskState::Running);
    running
        .map(|it| (it.name, it.node.expect("a node")))
        .collect()
}

proptest! {
    #![proptest_config(cases(48))]

    #[test]
    fn a_property_holds_exactly_if_the_lists_of_tasks_say_so(
        (replicas, seed, picks) in ([1..=3_u32, 1..=3, 1..=3], any::<u64>(), vec(any::<Index>(), 0..=2)),
        ((service, services), (node, nodes)) in (select(&SERVICES[..]), select(&NODES[..])),
        limit in 0..=3_u8,
    ) {
        let lab = lab(replicas).seed(seed);
        let all = lab.operations()?;
        let operations: Vec<_> = picks.iter().map(|it| it.get(&all).clone()).collect();
        let states = (0..=operations.len()).map(|count| lab.play(&operations[..count]));
        let states = states.collect::<Result<Vec<_>, _>>()?;
        let most = u64::from(limit);
        let counts_meet = |services: &[&str], holds: &dyn Fn(&[u64]) -> bool| states.iter().all(|state| {
            let places = places(state, services);
            let counts = nodes.iter().map(|node| places.values().filter(|it| it == node).count() as u64);
            holds(&counts.collect::<Vec<_>>())
        });
        let is_light = counts_meet(SERVICES[1].1, &|all| all.iter().all(|&it| it <= most));
        let is_even = counts_meet(services, &|all| all.iter().all(|a| all.iter().all(|b| a.abs_diff(*b) <= most)));
        let has_stayed = states.iter().all(|it| places(it, services) == places(&states[0], services));
        for (property, holds) in [
            (Property::serving(service, most..).on(node), counts_meet(services, &|all| all.iter().sum::<u64>() >= most)),
            (Property::max_skew(service, "node", most).on(node), is_even),
            (Property::tasks(node, ..=most), is_light),
            (Property::max_reserved(node, 0, limit * 10), is_light),
            (Property::stays(service, "node"), has_stayed),
        ] {
            let error = Lab::new(lab.clone().at_end(property.clone()).to_yaml()?).play(&operations).err();
            prop_assert!(matches!((&error, holds), (None, true) | (Some(Error::Violated(_)), false)), "{property:?}: {error:?}");
        }
    }
}

/// Claims that some of the steps below make false, and others true again.
const WATCHED: [&str; 10] = [
    "service: tier=app, max_skew: 1",
    "service: '*', per: zone, max_skew: 2",
    "service: [web, 'zk*'], serving: {at_least: 4}",
    "service: web, node: zone=a, running: {at_most: 2}",
    "service: 'zk?', distinct: {at_least: 2}",
    "service: web, per: zone, serving: {at_least: 1}",
    "service: tier=app, apart_from: zk1",
    "service: web, per: zone, stays: true",
    "node: 'a*', tasks: {at_least: 1}",
    "node: [a1, zone=b], max_reserved: {memory: 20%}",
];
const CHANGES: [&str; 16] = [
    "crash: a1",
    "recover: a1",
    "crash: zone=b",
    "stop_engine: a2",
    "partition: b1",
    "heal: network",
    "kill: web.1",
    "join: fresh",
    "run: docker node update --availability drain a2",
    "run: docker node update --label-add zone=b a1",
    "run: docker node rm --force a1",
    "run: docker service scale -d web=1 zk1=3",
    "run: docker service update -d --label-add tier=app zk1",
    "run: docker service update -d --constraint-add node.labels.zone==a web",
    "run: docker service rm zk1",
    "run: docker service create -d --name zk3 --mode global nginx",
];

proptest! {
    #![proptest_config(cases(96))]

    /// `always` follows the changes, whereas `at` counts everything afresh.
    #[test]
    fn a_watched_claim_fails_no_later_than_a_look_at_one_moment_does(
        changes in vec((select(&CHANGES[..]), 1..20_u32), 1..6),
    ) {
        let mut text = "\
cluster:
  managers: [{name: m, availability: drain}]
  workers: [{name: a, count: 2, labels: {zone: a}}, {name: b1, labels: {zone: b}}, {name: fresh, joined: false}]
images: {slow: {warm_up: 3s}}
steps:
- run: docker service create -d --name web --replicas 3 --reserve-memory 1g --label tier=app -p 80:80 slow
- run: docker service create -d --name zk1 --health-cmd true --health-interval 2s nginx
- run: docker service create -d --name zk2 --label tier=app nginx
- {at: 10s, run: 'true'}
".to_owned();
        for (change, after_s) in changes {
            let _ = writeln!(text, "- {{after: {after_s}s, {change}}}");
        }
        text += "expect:\n";
        let moments = (10..130).step_by(4);
        for claim in WATCHED {
            let _ = writeln!(text, "- {{always: {{from: 10s}}, {claim}}}");
            for at_s in moments.clone() {
                let _ = writeln!(text, "- {{at: {at_s}s, {claim}}}");
            }
        }
        let (scenario, _) = ParsedScenario::parse(&text).expect("a scenario");
        let outcome = Outcome::of_run(&scenario, &RunOptions::default()).expect("a run");
        for own in outcome.expectations.chunks(1 + moments.count()) {
            let mut failures = own.iter().map(|it| it.judgement.at.filter(|_| it.judgement.outcome == ExpectationOutcome::Fails));
            let watched = failures.next().flatten();
            if let Some(seen) = failures.flatten().next() {
                prop_assert!(watched.is_some_and(|it| it <= seen), "{}", own[0].claim);
            }
        }
    }
}

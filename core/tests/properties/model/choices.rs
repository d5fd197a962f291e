//! Laws of choices: a run can be written down, and a race that is not mentioned has decided nothing.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use swarmlab_core::internal::chance::{ChoiceKind, ChoiceMade, ChoiceOptions, Race};
use swarmlab_core::internal::model::TaskState;
use swarmlab_core::lab::Outcome;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};

use crate::premise::{assert_premise, cases};

const FLAGS: [&str; 8] = [
    "--reserve-memory 1g",
    "--network back",
    "--placement-pref spread=node.labels.zone",
    "--restart-condition on-failure",
    "--update-order start-first",
    "--update-parallelism 2",
    "--update-failure-action rollback",
    "--update-delay 3s",
];
const MODES: [&str; 4] = [
    "--replicas 1",
    "--replicas 3",
    "--replicas 5",
    "--mode global",
];
const STEPS: [&str; 12] = [
    "run: docker service update -d --args false s0",
    "run: docker service update -d --no-resolve-image --image missing s1",
    "run: docker service update -d --image flaky --args '' s1",
    "run: docker service update -d --force s0",
    "run: docker node update --availability drain w1",
    "on: m2, run: docker node demote m1",
    "on: fresh, run: 'docker swarm join --token {token:worker} m2:2377'",
    "stop_engine: w2}\n- {after: 2s, recover: w2",
    "crash: w3",
    "crash: m1",
    "partition: m3",
    "heal: network",
];

/// Two services, then some steps that are this many seconds apart. Further keys can be appended.
fn scenario(apart_s: std::ops::Range<u32>) -> impl Strategy<Value = String> {
    let service = (select(&MODES[..]), subsequence(&FLAGS[..], 0..=4));
    let steps = subsequence(&STEPS[..], 1..=4).prop_shuffle();
    (vec(service, 2), steps, apart_s).prop_map(|(services, steps, apart_s)| {
        let mut text = "\
cluster:
  managers: [{name: m, count: 3}]
  workers: [{name: w, count: 2, labels: {zone: a}}, {name: w3, labels: {zone: b}}, {name: fresh, joined: false}]
images: {missing: {missing: true}, flaky: {crashes: {probability: 0.3, after: 2s}}}
steps:
- {at: 0s, run: docker network create -d overlay back}
"
        .to_owned();
        for (index, (mode, flags)) in services.iter().enumerate() {
            let flags = flags.join(" ");
            let _ = writeln!(
                text,
                "- {{at: 1s, run: docker service create -d --name s{index} --restart-max-attempts 2 {mode} {flags} nginx}}"
            );
        }
        for (step, number) in steps.iter().zip(1..) {
            let on = if step.starts_with("run") { "on: m2, " } else { "" };
            let _ = writeln!(text, "- {{at: {}s, {on}{step}}}", 10 + number * apart_s);
        }
        text
    })
}

fn parsed(text: &str) -> ParsedScenario {
    let parsed = ParsedScenario::parse(text);
    parsed
        .unwrap_or_else(|it| panic!("{}", it.render(text, "test.yaml", false)))
        .0
}

fn played(text: &str) -> Simulation {
    let mut options = RunOptions::default();
    options.notes_choices = true;
    let mut simulation = Simulation::start(&parsed(text), &options).expect("a swarm");
    simulation.run_to_end();
    simulation
}

/// Where all tasks are, and in which state since when.
fn tasks(simulation: &Simulation) -> Vec<String> {
    let tasks = simulation.swarm().kernel.store.tasks();
    tasks
        .map(|it| {
            format!(
                "{} {:?} {} {}",
                it.slot, it.node_id, it.status.state, it.status.timestamp
            )
        })
        .collect()
}

/// The number of running tasks of each service, by whether they have its spec, and the state of its update.
fn fate(simulation: &Simulation) -> BTreeMap<String, String> {
    let store = &simulation.swarm().kernel.store;
    let fates = store.services().map(|service| {
        let tasks = store.tasks_of_service(service.id);
        let running = tasks.filter(|it| {
            (it.status.state, it.desired_state) == (TaskState::Running, TaskState::Running)
        });
        let (new, old): (Vec<_>, Vec<_>) =
            running.partition(|it| it.spec.container == service.spec.task.container);
        let update = service.update_status.as_ref().map(|it| it.state);
        (
            service.name().to_owned(),
            format!("{} new, {} old, {update:?}", new.len(), old.len()),
        )
    });
    fates.collect()
}

/// The choices of a run. An agent's odds for each manager are left out: they depend on the attempts that failed while no
/// manager could help, and those are no choices.
fn choices(run: &Simulation) -> Vec<ChoiceMade> {
    let mut all = run.choices_made().to_vec();
    for made in all
        .iter_mut()
        .filter(|it| it.choice.kind == ChoiceKind::Manager)
    {
        if let ChoiceOptions::OneOf(options) = &mut made.options {
            for (_, weight) in options {
                *weight = (*weight).min(1);
            }
        }
    }
    all
}

proptest! {
    #![proptest_config(cases(200))]

    #[test]
    fn the_choices_of_a_run_repeat_it_under_any_seed(text in scenario(1..40), seeds in any::<[u32; 2]>()) {
        let first = played(&format!("{text}ties: seeded\nseed: {}\n", seeds[0]));
        let list: Vec<String> = first.choices_made().iter().map(|it| it.choice.to_string()).collect();
        let again = |seed: u32| {
            let text = format!("{text}seed: {seed}\nchoices: [{}]\n", list.join(",\n  "));
            played(&parsed(&text).to_yaml())
        };
        prop_assert_eq!(first.fingerprint(), again(seeds[0]).fingerprint());
        // Another seed gives other IDs, which are in the fingerprint.
        let other = again(seeds[1]);
        prop_assert_eq!(choices(&first), choices(&other));
        prop_assert_eq!(tasks(&first), tasks(&other));
    }

    #[test]
    fn a_race_that_is_not_mentioned_decides_nothing(text in scenario(90..91), seed in any::<u32>()) {
        // A crash is no race, but another task has another lot.
        let text = format!("{text}seed: {seed}\nchoices:\n- {{choice: crash, is: runs}}\n");
        let usual = played(&text);
        let verdict = Outcome::of_run(&parsed(&text), &RunOptions::default()).expect("a run").verdict;
        assert_premise!(verdict.races.is_empty());
        for made in usual.choices_made().iter().filter(|_| verdict.races.is_empty()) {
            let Some(race) = Race::ALL.iter().find(|it| it.kind == made.choice.kind) else { continue };
            for outcome in race.outcomes {
                let text = format!("{text}- {{choice: {}, is: {}}}\n", race.kind.as_str(), outcome.word);
                prop_assert_eq!(fate(&usual), fate(&played(&text)), "{}", text);
            }
        }
    }
}

//! `ties: realistic`: where its favourite comes from, and that its runs can be stored and repeated.

use std::collections::BTreeSet;

use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{RunOptions, Simulation};
use swarmlab_core::values::Ties;

use crate::Played;

fn parsed(text: &str) -> ParsedScenario {
    ParsedScenario::parse(text).expect("a scenario").0
}

fn finished(scenario: &ParsedScenario, seed: u64, ties: Option<Ties>) -> Simulation {
    let mut options = RunOptions::default();
    (options.seed, options.ties, options.notes_choices) = (Some(seed), ties, true);
    let mut run = Simulation::start(scenario, &options).expect("a run");
    run.run_to_end();
    run
}

fn nodes(run: &Simulation) -> Vec<String> {
    let store = &run.swarm().kernel.store;
    let nodes = store.tasks().filter_map(|it| store.node(it.node_id?));
    nodes.map(|it| it.hostname().to_owned()).collect()
}

#[test]
fn the_node_that_joined_first_is_the_favourite_unless_the_order_is_unknown() {
    let on_first = |more: &str, ties| {
        let scenario = parsed(&format!(
            "ties: realistic
cluster: {{managers: 1, workers: 2{more}}}
steps: [{{run: docker service create -d --name web nginx}}]"
        ));
        (0..96)
            .filter(|&seed| nodes(&finished(&scenario, seed, ties)) == ["manager1"])
            .count()
    };
    // Six eighths of 96 are 72 and a third is 32. The bounds are three standard deviations away.
    assert!((59..=85).contains(&on_first("", None)));
    assert!((18..=46).contains(&on_first(", join_order: unknown", None)));
    assert!((18..=46).contains(&on_first(", snapshot: {}", None)));
    assert!((18..=46).contains(&on_first("", Some(Ties::Seeded))));
}

#[test]
fn a_saved_file_keeps_the_rule_and_the_join_order() {
    let saved = parsed("{ties: realistic, cluster: {managers: 1, join_order: unknown}}").to_yaml();
    assert!(saved.contains("  join_order: unknown\n"), "{saved}");
    assert_eq!(parsed(&saved).ties, Ties::Realistic);
}

#[test]
fn odds_are_realistic_unless_the_file_is_seeded() {
    let rule = |text| parsed(text).ties.for_odds();
    assert_eq!(rule("{cluster: {managers: 1}}"), Ties::Realistic);
    assert_eq!(rule("{ties: seeded, cluster: {managers: 1}}"), Ties::Seeded);
}

#[test]
fn the_choices_of_a_realistic_run_repeat_it_under_another_rule() {
    let scenario = parsed(
        "ties: realistic
cluster: {managers: 1, workers: 10}
files: {x.yml: 'services: {a: {image: nginx, deploy: {replicas: 4}}, b: {image: nginx, deploy: {replicas: 13}}}'}
steps: [{run: docker stack deploy -d -c x.yml x}]",
    );
    for seed in 1..6 {
        let run = finished(&scenario, seed, None);
        let listed = scenario.edited(|it| {
            it.choices = run
                .choices_made()
                .iter()
                .map(|it| it.choice.clone())
                .collect();
        });
        assert_eq!(
            nodes(&finished(&listed, 99, Some(Ties::ByName))),
            nodes(&run)
        );
    }
}

#[test]
fn chance_decides_which_services_of_a_refused_stack_exist() {
    let outcomes = |more: &str| {
        let all = (1..12).map(|seed| {
            Played::of(&format!(
                "seed: {seed}
cluster: {{managers: 1}}
files: {{x.yml: 'services: {{a: {{image: nginx}}, b: {{image: nginx, ports: [\"80:80\"]}}}}'}}
steps:
- {{at: 1s, run: docker service create -d --name old -p 80:80 nginx}}
- {{at: 3s, run: docker stack deploy -d -c x.yml x, fails: true}}
{more}"
            ))
            .prints("docker service ls --format '{{.Name}}'")
        });
        Vec::from_iter(all.collect::<BTreeSet<_>>())
    };
    assert_eq!(outcomes("ties: realistic"), ["old", "old\nx_a"]);
    assert_eq!(outcomes("ties: seeded"), ["old\nx_a"]);
    assert_eq!(
        outcomes("choices: [{choice: stack-order, order: [x_b]}]"),
        ["old"]
    );
}

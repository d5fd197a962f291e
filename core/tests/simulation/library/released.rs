//! The settings that a `Scenario` has no field for, through the entry points of earlier releases and those of today.

#![expect(deprecated, reason = "they are what is tested")]

use swarmlab_core::console::Console;
use swarmlab_core::course::Exercise;
use swarmlab_core::explore::compare::compare;
use swarmlab_core::kernel::Fingerprint;
use swarmlab_core::lab::{Lab, SequenceSearch};
use swarmlab_core::scenario::{ParsedScenario, Scenario};
use swarmlab_core::simulation::{Options, RunOptions, Simulation};

/// The real `postgres` exits without a password.
const PLAIN: &str = "\
until: 20s
steps: [{run: docker service create -d --name db postgres}]
cluster: {managers: 1, workers: [{name: new}]}
";
const SWITCH: &str = "well_known_images: true\n";

fn with_version(text: &str) -> String {
    text.replace("{name: new}", "{name: new, engine_version: 29.7.0}")
}

fn parsed(text: &str) -> ParsedScenario {
    ParsedScenario::parse(text).expect("a scenario").0
}

fn ended(mut run: Simulation) -> Fingerprint {
    run.run_to_end();
    run.fingerprint()
}

fn played(text: &str) -> Fingerprint {
    ended(Simulation::start(&parsed(text), &RunOptions::default()).expect("a run"))
}

fn played_as_released(scenario: &Scenario) -> Fingerprint {
    ended(Simulation::new(scenario, Options::default()).expect("a run"))
}

#[test]
fn a_scenario_carries_the_switch_and_the_versions() {
    for text in [format!("{PLAIN}{SWITCH}"), with_version(PLAIN)] {
        assert_ne!(played(&text), played(PLAIN));
        let (scenario, _) = Scenario::parse(&text).expect("a scenario");
        let (exercise, _) = Exercise::parse(&text).expect("a scenario");
        let console = Console::new(scenario.clone()).expect("a console");
        for scenario in [&scenario, exercise.scenario(), console.script()] {
            assert_eq!(played_as_released(scenario), played(&text));
            assert_eq!(scenario.to_yaml(), parsed(&text).to_yaml());
            assert_eq!(ParsedScenario::from(scenario.clone()), parsed(&text));
        }
    }
}

#[test]
fn a_parsed_scenario_has_fields_for_them() {
    let scenario = parsed(&(with_version(PLAIN) + SWITCH));
    assert!(scenario.uses_well_known_images && scenario.images.is_empty());
    assert_eq!(scenario.engine_versions["new"], "29.7.0");
    assert!(scenario.nodes.iter().all(|it| it.plugins.is_empty()));
}

#[test]
fn no_image_turns_the_switch_on() {
    for image in ["{}", "{start: 2s}"] {
        let text = format!("{PLAIN}images: {{(well-known): {image}}}");
        assert_eq!(played(&text), played(PLAIN));
        let (scenario, _) = Scenario::parse(&text).expect("a scenario");
        assert_eq!(played_as_released(&scenario), played(PLAIN));
        for saved in [parsed(&text).to_yaml(), scenario.to_yaml()] {
            assert!(!saved.contains("well_known_images"), "{saved}");
        }
    }
}

#[test]
fn an_exercise_shows_its_edits() {
    let (mut exercise, _) = Exercise::parse(PLAIN).expect("a scenario");
    assert_eq!(exercise.scenario().seed, 1);
    exercise.scenario_mut().seed = 2;
    assert_eq!(exercise.scenario().seed, 2);
}

#[test]
fn a_comparison_names_another_engine_version() {
    let [a, b] = [PLAIN, &with_version(PLAIN)].map(|it| Scenario::parse(it).expect("a scenario").0);
    let changes = compare(&a, &b).expect("two runs").changes;
    let changes: Vec<&str> = changes.iter().map(|it| it.text.as_str()).collect();
    assert_eq!(changes, ["engine version of new: 28.2.2 → 29.7.0"]);
}

#[test]
fn a_machine_that_joins_has_the_engine_of_its_model() {
    let text = with_version(PLAIN)
        + "operations: {only: [join]}\nexpect: [{at: end, output_of: docker node ls, lacks: new-node}]";
    let findings = Lab::new(text).search(&SequenceSearch::new(1).only_expected());
    let findings = findings.expect("a search");
    let story = findings.requirements[0]
        .counterexample
        .as_ref()
        .expect("a story");
    assert_eq!(story.kept.engine_versions["new-node"], "29.7.0");
    let joined = story.scenario.nodes.last().expect("a node");
    assert_eq!(joined.engine_version(), Some("29.7.0"));
}

//! The question, the measure, the notes and the conclusion in the file of an experiment.

use proptest::prelude::*;
use serde_json::{Value, json};
use swarmlab_core::internal::experiment::{Experiment, ExperimentEdit, MeasuredTopic};
use swarmlab_core::scenario::{ParsedScenario, ScenarioText, Translated};
use swarmlab_core::simulation::RunOptions;

use super::what_if::words;
use crate::run;

const FILE: &str = "
question: {en: Is web up?, ko: 질문}
description: {en: It is., ko: 결론}
measure: [quorum, tasks:web]
cluster: {managers: 1, workers: 2}
steps:
- {at: 1s, run: docker service create -d --name web nginx, note: {en: Of a step., ko: 단계}}
- {at: 5s, note: {en: Shared., ko: 공통}}
- {after: 9s, crash: worker1}
variants:
- {name: a}
- name: b
  set: [steps.1.at=12s, seed=3]
  steps: [{at: 3s, note: {en: Only b., ko: 변형}}]
";

fn parsed(text: &str) -> ParsedScenario {
    ParsedScenario::parse(text).unwrap().0
}

fn output(flags: &str, text: &str) -> String {
    let (out, error, code) = run(&words(&format!("run - {flags}")), text);
    assert_eq!(code, Some(0), "{flags}: {out}{error}");
    out
}

/// The notes in the timeline of a run of `FILE`.
fn notes(flags: &str) -> Vec<String> {
    output(flags, FILE)
        .lines()
        .filter_map(|line| Some(line.split_once("  # ")?.1.to_owned()))
        .collect()
}

#[test]
fn a_parsed_scenario_has_the_texts_as_they_are_written() {
    let mut scenario = parsed(FILE);
    assert_eq!(
        scenario.description.as_ref().map(Translated::english),
        Some("It is.")
    );
    assert_eq!(
        scenario.steps[0].note.as_ref().map(Translated::english),
        Some("Of a step.")
    );
    assert_eq!(scenario.steps.len(), 2);

    scenario.description = Some("Another text.".to_owned().into());
    assert!(!scenario.to_yaml().contains("결론"));

    let odd = parsed("{description: 0x10, cluster: {managers: 1}, steps: [{run: ls, note: True}]}");
    assert_eq!(
        odd.description.as_ref().map(Translated::english),
        Some("0x10")
    );
    assert_eq!(
        odd.steps[0].note.as_ref().map(Translated::english),
        Some("True")
    );
}

#[test]
fn saving_editing_and_replaying_keep_all_texts() {
    let scenario = parsed(FILE);
    let experiment = Experiment::of(&scenario, &RunOptions::default()).unwrap();
    let edited = |edit: ExperimentEdit| edit.apply(scenario.clone()).unwrap().to_yaml();

    for saved in [
        scenario.to_yaml(),
        experiment.replay_file("b", None).unwrap(),
        edited(ExperimentEdit::Share(vec!["steps.0.at=2s".to_owned()])),
        edited(ExperimentEdit::Remove(0)),
    ] {
        for text in ["질문", "결론", "단계", "공통", "변형", "tasks:web"] {
            assert_eq!(saved.matches(text).count(), 1, "{text}\n{saved}");
        }
        assert_eq!(parsed(&saved).to_yaml(), saved);
    }
}

#[test]
fn only_the_authors_run_shows_the_lone_notes() {
    assert_eq!(notes("--replay a"), ["Of a step.", "Shared."]);
    for flags in ["--replay b", "--set variant=b", "--replay b --measure data"] {
        assert_eq!(
            notes(flags),
            ["Of a step.", "Only b.", "Shared."],
            "{flags}"
        );
    }

    for flags in [
        "--replay b#1",
        "--replay b --seed 1",
        "--replay b --ties seeded",
        "--replay b --set workers=3",
        "--replay b --vary workers=3",
        "--replay 'b, without that' --if 'crash worker2'",
        "--set variant=b --seed 2",
    ] {
        assert_eq!(notes(flags), ["Of a step."], "{flags}");
    }
}

#[test]
fn a_change_drops_the_question_and_keeps_the_measure() {
    let settings = ["workers=3".parse().unwrap()];
    let (changed, _) = ParsedScenario::parse(ScenarioText::new(FILE, &settings)).unwrap();
    let mut options = RunOptions::default();
    options.seed = Some(2);

    for scenario in [
        changed,
        parsed(FILE).edited(|it| it.override_with(&options)),
    ] {
        let saved = scenario.to_yaml();
        assert!(!saved.contains("question") && saved.contains("tasks:web"));
        assert_eq!(
            scenario.description.as_ref().map(Translated::english),
            Some("It is.")
        );
    }
}

#[test]
fn a_wrong_topic_is_refused_in_a_file_and_as_an_option() {
    for (topic, message) in [
        ("task", "the topics are data, quorum, outage"),
        ("listed-tasks", "listed-replicas, leading-node"),
        ("quorum:web", "is about the whole swarm"),
        ("tasks:", "a name is missing"),
    ] {
        let file = FILE.replace("tasks:web", &format!("'{topic}'"));
        for (_, error, code) in [
            run(&["run", "-"], &file),
            run(&["run", "playground", "--measure", topic], ""),
        ] {
            assert!(code == Some(2) && error.contains(message), "{error}");
        }
    }

    let too_many = FILE.replace("quorum, ", &"quorum, ".repeat(32));
    assert!(
        run(&["run", "-"], &too_many)
            .1
            .contains("the maximum is 32")
    );
}

#[test]
fn a_topic_is_written_as_it_is_read() {
    for text in ["leading-node", "requests:people", "command:curl web:80"] {
        assert_eq!(text.parse::<MeasuredTopic>().unwrap().to_string(), text);
    }
}

#[test]
fn measuring_makes_a_run_an_experiment() {
    let flags = "--measure quorum,leader --measure managers --seeds 0 -q --all --format json";
    let result: Value = serde_json::from_str(&output(flags, "cluster: {managers: 1}")).unwrap();
    assert_eq!(result["kind"], "experiment");
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 12,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_lone_note_changes_no_run(
        position in 0..=3_usize,
        key in "at|after",
        seconds in 0..200_u32,
    ) {
        let play = |steps: &[Value]| {
            let file = json!({"cluster": {"managers": 1, "workers": 2}, "steps": steps,
                "variants": [{"name": "a"},
                    {"name": "b", "set": ["steps.2.at=15s", "if=recover worker1"]}]});
            let out = output("--replay b", &file.to_string());
            let lines = out.lines().filter(|it| it.starts_with("fingerprint ")
                || it.starts_with("ended at "));
            lines.map(str::to_owned).collect::<Vec<_>>()
        };
        let mut steps = vec![
            json!({"at": "1s", "run": "docker service create -d --name web nginx"}),
            json!({"after": "9s", "crash": "worker1"}),
            json!({"crash": "worker2"}),
        ];
        let without_note = play(&steps);
        prop_assert_eq!(without_note.len(), 2);

        steps.insert(position, json!({key: format!("{seconds}s"), "note": "Look."}));
        prop_assert_eq!(play(&steps), without_note);
    }
}

//! Experiments: the bundled ones, what changes mean, and the edits of the playground.

use std::fmt::Write as _;

use expect_test::{expect, expect_file};
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::experiment::{Experiment, ExperimentEdit, ExperimentView, FactTopic};
use swarmlab_core::internal::report::document;
use swarmlab_core::lab::Lab;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{Budget, RunOptions};

const WEB: &str = "cluster: {managers: [{name: m, availability: drain}], workers: 2}
steps:
- {at: 1s, run: docker service create -d --name web nginx}
";

fn parsed(text: &str) -> ParsedScenario {
    ParsedScenario::parse(text).expect("a scenario").0
}

#[test]
fn bundled_experiments_pass_and_give_their_answers() {
    let mut told = String::new();
    for (name, text) in crate::runs::scenarios::files() {
        let scenario = parsed(&text);
        if scenario.variant_names().next().is_some() {
            let result = Experiment::of(&scenario, &RunOptions::default())
                .unwrap()
                .seeds(20)
                .run();
            assert!(result.verdict.passes && result.rows[0].differs, "{result}");
            // Only the full report is exact.
            let text = document::text(&result.document(), 100);
            let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
            for variant in &result.variants {
                let answer = variant.measured_answer.as_ref().unwrap_or(&variant.answer);
                for sentence in answer.to_string().split(". ") {
                    assert!(words.contains(sentence), "{sentence}\n{text}");
                }
            }

            for run in result.variants.iter().flat_map(|it| &it.shown_run) {
                assert!(run.timetable.rows.len() <= 16, "{text}");
            }
            let _ = writeln!(told, "# {name}\n{result}");
        }
    }
    expect_file!["../../../../scenarios/expected/experiments.txt"].assert_eq(&told);
}

#[test]
fn a_difference_that_chance_makes_is_not_blamed_on_the_change() {
    // The two workers are alike only if neither is known to be the favourite.
    let lab = Lab::new(WEB.replace("workers: 2", "workers: 2, join_order: unknown"))
        .variant("one", &["down=worker1"])
        .variant("two", &["down=worker2"]);
    let result = lab.experiment().unwrap();
    let answers = result.variants.iter().map(|it| &it.answer).chain(
        &result
            .rows
            .iter()
            .find(|it| it.topic == FactTopic::Outage)
            .unwrap()
            .cause,
    );
    expect![[r#"
        [
            "The placement of web is 1 on worker2. No running task is moved or replaced. worker1 is marked as down. web stays up. That is if worker1 has no task, as in 55 of 100 runs. In 45 runs with another placement, web can be down for up to 21.3s",
            "web is down for 14.7s to 21.1s. The placement of web is 1 on worker1. The task of web is replaced on worker1, after a gap of 14.7s to 21.1s. That is if worker2 has a task of web, as in 55 of 100 runs",
            "the difference is due to chance. In 100 runs of each, the variants behave alike",
        ]
    "#]]
    .assert_debug_eq(&answers.map(ToString::to_string).collect::<Vec<_>>());
}

#[test]
fn replicas_outlast_a_deployment_but_not_a_scale() {
    let running = |last: &str| {
        let lab = Lab::new(format!(
            "cluster: {{managers: 1}}\nsteps: [{{run: docker stack deploy -d -c s.yml s}}, {{at: 9s, run: {last}}}]"
        ));
        let lab = lab.file(
            "s.yml",
            "services: {web: {image: nginx, deploy: {replicas: 2}}}",
        );
        let result = lab
            .variant("five", &["s_web.replicas=5"])
            .experiment()
            .unwrap();
        result.variants[0]
            .fact(FactTopic::Tasks, "s_web")
            .unwrap()
            .amount
    };
    assert_eq!(running("docker stack deploy -d -c s.yml s"), 5);
    assert_eq!(running("docker service scale -d s_web=2"), 2);
}

#[test]
fn a_command_is_typed_at_a_manager_that_is_up() {
    let lab = Lab::new(WEB).variant("a", &["managers=3", "down=m", "web.replicas=3@2m"]);
    let result = lab.experiment().unwrap();
    assert_eq!(
        result.variants[0]
            .fact(FactTopic::Tasks, "web")
            .unwrap()
            .amount,
        3
    );
}

#[test]
fn a_saved_example_can_lose_its_expectations() {
    for (name, text) in crate::runs::scenarios::files() {
        let saved = parsed(&parsed(&text).to_yaml());
        let edited = ExperimentEdit::DropExpectationsOf(text)
            .apply(saved)
            .unwrap();

        let yaml = edited.to_yaml();
        assert!(yaml.lines().all(|line| line.trim() != "expect:"), "{name}");
    }
}

#[test]
fn a_file_with_an_expectation_of_its_own_keeps_those_of_the_example() {
    let example = format!("{WEB}expect:\n- {{at: 9s, service: web, running: 1}}\n");
    let extended = parsed(&format!(
        "{example}- {{at: 20s, service: web, running: 1}}\n"
    ));

    let edited = ExperimentEdit::DropExpectationsOf(example)
        .apply(extended)
        .unwrap();
    assert_eq!(edited.expectations.len(), 2);
}

#[test]
fn typed_lines_are_shared_if_all_columns_have_them() {
    let add = ExperimentEdit::Add {
        name: "down".to_owned(),
        set: vec!["down=worker1".to_owned()],
        like: None,
        first_name: "down".to_owned(),
    };
    let file = add.apply(parsed(WEB)).unwrap();
    let columns = ExperimentView::of(&file).unwrap().variants;
    let sessions = columns
        .iter()
        .zip(["", "crash worker2"])
        .map(|(column, own)| {
            let mut console = Console::start(parsed(&column.yaml), Budget::RUN).unwrap();
            for line in ["tick 20s", "docker service scale -d web=2", "tick 5s", own] {
                console.type_line(line);
            }
            console.saved().to_yaml()
        });
    let file = ExperimentEdit::Sessions(sessions.collect())
        .apply(file)
        .unwrap();
    expect![[r#"
        version: 1
        cluster:
          nodes:
          - name: m
            role: manager
            availability: drain
          - name: worker
            count: 2
        steps:
        - at: 1s
          run: docker service create -d --name web nginx
        - at: 20s
          run: docker service scale -d web=2
        variants:
        - name: down
        - name: down (2)
          set:
          - down=worker1@11s
          steps:
          - at: 25s
            crash: worker2
    "#]]
    .assert_eq(&file.to_yaml());
    let last = ExperimentEdit::Remove(0).apply(file).unwrap();
    assert_eq!((last.variant_names().count(), last.steps.len()), (0, 4));
}

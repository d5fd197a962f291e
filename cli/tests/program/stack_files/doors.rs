//! The program, the Rust library and the playground give one answer. `python/tests/test_doors.py`
//! has the same law for Python.

use proptest::prelude::*;
use serde_json::{Value, json};
use swarmlab_core::internal::check::{Check, CheckPlayer, Findings, Search, SequenceSearch};
use swarmlab_core::internal::project::{CheckedInput, StorySearch};
use swarmlab_core::lab::{Error, Lab};
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::RunOptions;

use super::projects::Project;
use crate::remedies::advice::service;

const RUN_COUNT: usize = 30;

/// Returns the ID of each finding with whether it fails, and the fixes in words.
fn answer(verdict: &Value) -> (Vec<String>, Vec<String>) {
    let items = |list: &Value| list.as_array().cloned().unwrap_or_default().into_iter();
    let findings = items(&verdict["findings"]).map(|it| format!("{} {}", it["id"], it["fails"]));
    let fixes = items(&verdict["fixes"]["fixes"]).map(|it| it["change"]["what"].to_string());
    (findings.collect(), fixes.collect())
}

fn answer_of_program(project: &Project, file: &str) -> (Vec<String>, Vec<String>) {
    answer(&project.json(&format!("check {file} --runs {RUN_COUNT}"))["verdict"])
}

/// Returns the findings of the playground, and its report as JSON.
fn playground_report(
    input: &CheckedInput,
    search: &Search,
    tries_remedies: bool,
) -> (Findings, Value) {
    let check = Check::prepare(input.scenario(), &RunOptions::default(), search);
    let check = check.expect("a valid scenario");

    let mut player = CheckPlayer::default();
    let cases = check.cases().iter();
    let results: Vec<_> = cases.map(|it| Some(player.observe(&check, it))).collect();
    let (findings, view) = input.report(&check, &results, tries_remedies);
    (findings, json!(view))
}

fn verdict_of_playground(input: &CheckedInput, search: &Search) -> Value {
    let (_, report) = playground_report(input, search, true);
    report["verdict"].clone()
}

/// A scenario in which a check needs more than 1,000 runs to try every choice.
const PROVABLE: &str = "cluster: {managers: [{name: m, availability: drain}], workers: 3}
steps: [{run: docker service create -d --name web --replicas 4 nginx}]";

#[test]
fn every_door_goes_beyond_the_default_runs_for_a_proof() {
    let project = Project::of(&[("s.yaml", PROVABLE)]);
    let certainty_of_program = |options: &str| {
        project.json(&format!("check s.yaml{options}"))["verdict"]["certainty"].clone()
    };
    let certainty_of_library = |search: &Search| {
        let findings = Lab::new(PROVABLE).check(search).expect("a valid scenario");
        json!(findings.verdict.certainty)
    };

    let by_default = certainty_of_program("");
    assert!(by_default["runs"].as_u64() > Some(1_100), "{by_default}");
    assert_eq!(certainty_of_library(&Search::default()), by_default);

    let (scenario, _) = ParsedScenario::parse(PROVABLE).expect("a valid scenario");
    let input = CheckedInput::of_scenario(scenario);
    let of_playground = verdict_of_playground(&input, &input.default_search());
    assert_eq!(of_playground["certainty"], by_default);

    let limited = certainty_of_program(" --runs 1000");
    assert_ne!(limited, by_default);
    assert_eq!(
        certainty_of_library(&Search::default().with_runs(1_000)),
        limited
    );
}

#[test]
fn the_playground_applies_all_fixes_that_the_program_lists_for_sequences() {
    let scenario = "cluster: {managers: [{name: m, availability: drain}], workers: 2}
steps:
  - run: docker service create -d --name api --replicas 2 nginx
  - run: docker service create -d --name web --replicas 2 nginx
expect:
  - {always: {from: 10s}, service: api, per: node, serving: {at_most: 1}}
  - {always: {from: 10s}, service: web, per: node, serving: {at_most: 1}}";
    let project = Project::of(&[("s.yaml", scenario)]);
    let report = project.json("check s.yaml --depth 1 --only-expected");
    let (findings, fixes) = answer(&report["verdict"]);
    assert_eq!(fixes.len(), 2, "{fixes:?}");

    let options = SequenceSearch::new(1).only_expected();
    let mut search = StorySearch::new(scenario, &options).expect("a valid scenario");
    while search.play() < search.run_count() {}
    let view = search.finish();
    assert_eq!(answer(&json!(view.verdict)).0, findings);

    let applied = search.add_fixes().expect("fixes");
    let changes = applied.changes.iter().map(|it| json!(it).to_string());
    assert_eq!(changes.collect::<Vec<_>>(), fixes);
    let yaml = applied.yaml.expect("a scenario");
    assert_eq!(
        yaml.matches("--replicas-max-per-node 1").count(),
        2,
        "{yaml}"
    );
}

#[test]
fn the_retries_of_clients_are_in_the_list_of_fixes() {
    let scenario = "cluster: {managers: [{name: m, availability: drain}], workers: 3}
steps: [{run: docker service create -d --name web --mode global -p 80:80 nginx}]
traffic:
  - {name: app, to: 80, rate: 2, from: 10s, until: 3m}
  - {name: people, to: 80, rate: 2, from: 10s, until: 3m}";
    let project = Project::of(&[("s.yaml", scenario)]);
    let report = project.words("check s.yaml --kind crash --moments 2 --runs 40");
    for client in ["app", "people"] {
        let fix = format!("Let the client {client} retry a request up to 3 times");
        assert!(report.contains(&fix), "{report}");
    }
    assert!(
        report.contains("a request can safely be sent twice"),
        "{report}"
    );
}

#[test]
fn the_playground_shows_the_fix_of_an_expectation_at_the_finding_that_it_repeats() {
    let scenario = "cluster: {managers: 3, workers: 1}
steps: [{run: docker service create -d --name web --mode global -p 80:80 nginx}]
traffic: [{name: people, to: 80, rate: 2, from: 10s, until: 3m}]
expect: [{at: end, traffic: people, failed: 0}]";
    let (scenario, _) = ParsedScenario::parse(scenario).expect("a valid scenario");
    let input = CheckedInput::of_scenario(scenario);
    let search = input.default_search().with_runs(RUN_COUNT);
    let (mut findings, report) = playground_report(&input, &search, false);
    let fixes = input.add_fixes(&mut findings).expect("fixes");
    assert!(fixes.yaml.is_some_and(|it| it.contains("retries: 3")));

    let shown = &report["findings"][0]["run"]["requirement"];
    let mut remedies = findings.remedies.iter();
    let remedy = remedies.find(|it| json!(it.promise) == *shown);
    assert!(remedy.is_some_and(|it| it.found.is_some()), "{report}");
}

fn stack_file() -> impl Strategy<Value = String> {
    (service(81), service(82))
        .prop_map(|(a, b)| format!("services: {{one: {a}, two: {b}}}\nvolumes: {{data: {{}}}}\n"))
}

/// Generates a scenario with one service, whose expectation some operations break.
fn property_test() -> impl Strategy<Value = String> {
    let flags = prop::sample::subsequence(
        vec![
            "--replicas-max-per-node 2",
            "--update-parallelism 2",
            "--update-order start-first",
            "--constraint node.hostname!=worker1",
        ],
        0..=2,
    );
    let claim = prop_oneof![
        Just("serving: {at_least: 1}"),
        Just("serving: {at_least: 2}, tolerate: 90s"),
        Just("per: node, serving: {at_most: 1}"),
        Just("per: node, serving: {at_most: 2}"),
    ];
    (2..=3, 2..=4, flags, claim).prop_map(|(workers, replicas, flags, claim)| {
        format!(
            "cluster: {{managers: [{{name: m, availability: drain}}], workers: {workers}}}
steps: [{{run: docker service create -d --name web --replicas {replicas} {} nginx}}]
expect: [{{always: {{from: 10s}}, service: web, {claim}}}]",
            flags.join(" ")
        )
    })
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        max_shrink_iters: 0,
        ..ProptestConfig::with_cases(crate::law_case_count(8))
    })]

    #[test]
    fn the_playground_answers_for_a_stack_file_as_the_program_does(text in stack_file()) {
        let input = CheckedInput::of_stack("s", &[("s.yml".to_owned(), text.clone())]);
        let input = input.expect("a stack that docker takes");
        let verdict = verdict_of_playground(&input, &input.default_search().with_runs(RUN_COUNT));

        let project = Project::of(&[("s.yml", &text)]);
        prop_assert_eq!(answer(&verdict), answer_of_program(&project, "s.yml"));
    }

    #[test]
    fn the_library_answers_for_a_scenario_as_the_program_does(text in stack_file()) {
        let scenario = json!({
            "cluster": {"managers": 1, "workers": 3},
            "files": {"s.yml": text},
            "steps": [{"run": "docker stack deploy -d -c s.yml s"}],
        });
        let scenario = serde_yaml::to_string(&scenario).expect("YAML");
        let search = Search::default().with_runs(RUN_COUNT);
        let mut findings = Lab::new(&scenario).check(&search).expect("a valid scenario");
        findings.try_remedies(&|_, _| true);

        let project = Project::of(&[("s.yaml", &scenario)]);
        prop_assert_eq!(answer(&json!(findings.verdict)), answer_of_program(&project, "s.yaml"));
    }

    #[test]
    fn a_report_whose_answer_was_printed_early_equals_the_one_in_a_file(text in stack_file()) {
        let project = Project::of(&[("s.yml", &text)]);
        let line = format!("check s.yml --runs {RUN_COUNT} --all --jobs 3 --report report.txt");
        let (printed, _) = project.run(&line);

        let written = std::fs::read_to_string(project.0.path().join("report.txt"));
        prop_assert!(printed.starts_with(&written.expect("a report")), "{}", printed);
    }

    #[test]
    fn a_search_finds_each_short_counterexample_of_a_property_test(scenario in property_test()) {
        if let Err(Error::Violated(found)) = Lab::new(&scenario).runs(40).check_holds()
            && found.operations().count() <= 2
        {
            let project = Project::of(&[("s.yaml", &scenario)]);
            let line = "check s.yaml --depth 2 --only-expected --quiet";
            let (report, code) = project.run(line);
            prop_assert!(code == Some(1) && report.contains("The check fails."), "{}", report);
        }
    }
}

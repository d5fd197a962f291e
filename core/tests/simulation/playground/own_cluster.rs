//! What the playground does with a user's cluster: import, plan, ranked failures, stories and remedies.

use std::fmt::Write as _;

use expect_test::expect;
use swarmlab_core::internal::check::{CauseView, Check, Search, SequenceSearch};
use swarmlab_core::internal::console::Console;
use swarmlab_core::internal::import::ImportView;
use swarmlab_core::internal::plan::{self, Deployment};
use swarmlab_core::internal::project::{StoriesView, StorySearch};
use swarmlab_core::internal::view;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::{Budget, RunOptions};

const INSPECTED: &str = include_str!("../../../../docs/sample/inspect.jsonl");
const NEXT: &str = include_str!("../../../../docs/sample/next.yml");

fn parsed(text: &str) -> ParsedScenario {
    ParsedScenario::parse(text).expect("a scenario").0
}

fn imported() -> ParsedScenario {
    let view = ImportView::of(&[("all.json".to_owned(), INSPECTED.to_owned())], false);
    assert_eq!((view.nodes, view.services, view.tasks), (6, 2, Some(4)));
    parsed(&view.yaml.expect("a cluster"))
}

#[test]
fn an_import_names_the_file_and_the_line_of_an_error() {
    let sources = [("a.json", INSPECTED), ("b.json", "\n[{\"Id\": 1}]")];
    let view = ImportView::of(
        &sources.map(|(name, text)| (name.into(), text.into())),
        false,
    );
    assert_eq!(view.yaml, None);
    expect!["b.json:2: this is not a node, service, task, network, config or secret; give the JSON of docker node, service, network, config or secret inspect, or of docker info --format '{{json .}}'"].assert_eq(&view.errors.join("\n"));
}

#[test]
fn a_plan_takes_the_files_and_variables_of_the_node_of_the_console() {
    let mut console = Console::start(imported(), Budget::RUN).expect("a console");
    console.type_line("on manager2");
    console.type_line("mkdir new; export TAG=1.28");
    let stack = NEXT.replace("1.27", "$TAG\n    env_file: web.env");
    assert!(console.write_file("new/s.yml", &stack) && console.write_file("new/web.env", "A=1"));
    console.type_line("cd new");
    let (files, before) = (vec!["new/s.yml".to_owned()], console.fingerprint());
    let question = Deployment {
        stack: plan::likely_stack(&console, &files).expect("a stack"),
        files,
        prune: false,
        assumed: Vec::new(),
    };
    let plan = plan::plan_in_session(&console, &question).expect("a plan");
    assert_eq!(
        (console.fingerprint(), &plan.files),
        (before, &question.files)
    );
    let text = plan::render(&plan);
    expect![[r#"
        Stack shop: 0 to create, 2 to change, 0 to remove; 1 as in the snapshot

        Snapshot of 2026-12-26T04:53:38Z.

          ~ service shop_db (1 of 1 tasks are replaced)
              Mounts: - shop_data:/data, + shop_db:/data
          ~ service shop_web (3 of 3 tasks are replaced)
              Env: + A
              Image: nginx:1.25 → nginx:1.28
    "#]]
    .assert_eq(text.split("\nFewer").next().unwrap_or_default());
}

#[test]
fn the_worst_failure_comes_first_and_can_be_played() {
    let findings = Check::prepare(&imported(), &RunOptions::default(), &Search::default())
        .map(Check::run)
        .expect("findings");
    let mut told = String::new();
    for cause in CauseView::ranked(&findings) {
        let worst = &cause.effects[0];
        let run = findings.kept(worst.promise, worst.way).expect("a run");
        assert_eq!(run.title, Some(worst.fault.to_string()));
        let _ = writeln!(
            told,
            "{}: {} ({})",
            cause.what,
            worst.cost,
            cause.effects.len()
        );
    }
    expect![[r#"
        worker1 fails: no task serves for 1m32.5s (2)
        the process of a task ends: no task serves for 5.6s (1)
        shop_db is updated: no task serves for 2.4s (1)
    "#]]
    .assert_eq(&told);
}

fn stories(text: &str) -> (StorySearch, StoriesView) {
    let wanted = SequenceSearch::new(3).only_expected();
    let mut search = StorySearch::new(text, &wanted).expect("a search");
    while search.play() < search.run_count() {}
    let found = search.finish();
    (search, found)
}

#[test]
fn with_its_remedy_applied_no_hazard_is_found_again() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/hazards");
    let mut applied_count = 0;
    for entry in std::fs::read_dir(folder).expect(folder) {
        let text = std::fs::read_to_string(entry.expect(folder).path()).expect("a text");
        let (mut search, found) = stories(&crate::search::sequences::in_one_draw(&text));
        let story = &found.stories[0];
        let run = &search.story(story.index).expect("a run").kept;
        for pair in story.steps.windows(2) {
            assert!(pair[0].at_ns < pair[1].at_ns, "{text}");
            assert!(run.steps.iter().any(|it| it.at.as_nanos() == pair[1].at_ns));
        }
        if let Some(yaml) = search.add_fixes().and_then(|it| it.yaml) {
            assert!(stories(&yaml).1.stories.is_empty(), "{yaml}");
            applied_count += 1;
        }
    }
    assert!(applied_count > 2, "{applied_count}");
}

#[test]
fn a_fix_does_not_wait_for_the_clients_to_stop() {
    let scenario = parsed(
        "cluster: {managers: 1}
traffic: [{name: people, to: 80, rate: 1, until: 1h}]
steps: [{at: 1s, run: docker service create -d -p 80:80 nginx}]",
    );
    let settled = plan::SettledCluster::of(&scenario, &RunOptions::default()).expect("a cluster");
    let settled_at = settled.simulation.moment().time;
    expect!["2.350s"].assert_eq(&settled_at.to_string());
}

#[test]
fn reservations_stay_without_a_leader() {
    let mut console = Console::start(imported(), Budget::RUN).expect("a console");
    let free = |console: &Console| -> Vec<i64> {
        let nodes = view::view(console.simulation(), console.source()).nodes;
        nodes.iter().map(|it| it.memory_free_bytes).collect()
    };
    let before = free(&console);
    console.type_line("crash manager1; crash manager2; crash manager3; tick 1m");
    assert!(console.simulation().swarm().leader.scheduler.is_none());
    assert_eq!(free(&console), before);
}

#[test]
fn the_view_of_a_plan_says_a_problem_once_and_its_sizes_in_whole_units() {
    let cluster = "cluster: {managers: [{name: m, memory: 4000000001}]}";
    let (scenario, _) = ParsedScenario::parse(cluster).expect("a scenario");
    let mut console = Console::start(scenario, Budget::RUN).expect("a console");
    let stack =
        "services: {web: {image: nginx, deploy: {resources: {reservations: {memory: 5G}}}}}";
    assert!(console.write_file("s.yml", stack));

    let deployment = Deployment {
        stack: "s".to_owned(),
        files: vec!["s.yml".to_owned()],
        prune: false,
        assumed: Vec::new(),
    };
    let view = plan::view(&plan::plan_in_session(&console, &deployment).expect("a plan"));
    let shown = format!("{:?}", view.parts);
    assert_eq!(shown.matches('✗').count(), 1, "{shown}");
    assert!(
        shown.contains("3814 MiB") && !shown.contains("--all"),
        "{shown}"
    );
    assert!(view.html.contains("Cannot be placed"), "{}", view.html);
}

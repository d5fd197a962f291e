//! Commands that play many runs stop endless restart loops early, and no others.

use proptest::prelude::*;

use crate::stack_files::projects::Project;

const MISSING: &str = "{missing: true}";
const EXPERIMENT: &str = "run s.yaml --vary web.update-failure-action=pause,continue --seeds 2";
const NOTE: &str = "a run with an endless restart loop is stopped";

/// Returns a project whose service is created with `flags`, and then updated to `image`.
fn updated_to(image: &str, flags: &str, more_keys: &str) -> Project {
    let scenario = format!(
        "cluster: {{managers: 1, workers: 2}}
images: {{'app:2': {image}}}
steps:
- run: docker service create -d --name web {flags} app:1
- {{at: 20s, run: docker service update -d --image app:2 web}}
{more_keys}"
    );
    Project::of(&[("s.yaml", &scenario)])
}

#[test]
fn an_experiment_stops_an_endless_loop_and_says_so() {
    let project = updated_to(MISSING, "-p 80:80", "");

    let report = project.words(EXPERIMENT);
    assert!(report.contains(NOTE), "{report}");
    assert!(
        report.contains("web is down until you roll back"),
        "{report}"
    );

    let plain = project.words("run s.yaml");
    assert!(plain.contains("what happens after 36"), "{plain}");
}

#[test]
fn a_health_check_that_reads_a_volume_does_not_prolong_a_loop_without_mounts() {
    let stack = "volumes: {data: {}}
services:
  job: {image: alpine, command: sh -c 'exit 1'}
  db:
    image: postgres:16
    environment: [POSTGRES_PASSWORD=k7Qw2zLp]
    volumes: ['data:/var/lib/postgresql/data']
    healthcheck: {test: pg_isready}";

    let report = Project::of(&[("s.yml", stack)]).words("run s.yml --vary crash=worker1 --seeds 0");
    assert!(report.contains(NOTE), "{report}");
}

#[test]
fn a_loop_that_ends_later_is_played_to_its_end() {
    for (image, flags) in [
        (MISSING, "--restart-max-attempts 50"),
        ("{missing: true, preloaded_on: [worker2]}", ""),
    ] {
        let report = updated_to(image, flags, "").words(EXPERIMENT);
        assert!(report.contains("All 2 runs end this way"), "{report}");
        assert!(!report.contains("still busy"), "{report}");
    }
}

#[test]
fn until_and_expectations_keep_their_end() {
    for key in [
        "until: 10m",
        "expect: [{at: end, service: web, running: 0}]",
    ] {
        let report = updated_to(MISSING, "", key).words(EXPERIMENT);
        assert!(report.contains("All 2 runs end this way"), "{report}");
        assert!(!report.contains(NOTE), "{report}");
    }
}

#[test]
fn a_search_stops_waiting_for_an_endless_loop_and_says_so() {
    for (flags, is_endless) in [("", true), ("--restart-max-attempts 8", false)] {
        let scenario = format!(
            "cluster: {{managers: 1}}
images: {{'app:2': {MISSING}}}
steps: [{{run: docker service create -d --name web {flags} app:1}}]
operations: {{only: [update], commands: [docker service update -d --image app:2 web]}}"
        );
        let project = Project::of(&[("s.yaml", &scenario)]);

        let report = project.words("check s.yaml --depth 1 --no-remedies");
        assert!(report.contains("No such image"), "{report}");
        assert!(!report.contains("rejected every 2"), "{report}");
        assert_eq!(
            report.contains("endless restart loop"),
            is_endless,
            "{report}"
        );
    }
}

#[test]
fn a_search_begins_during_a_loop_of_the_set_up_and_still_tests_the_other_services() {
    let stack = "services:
  web: {image: nginx, ports: ['80:80']}
  app: {image: alpine, command: sh -c 'sleep 2; exit 1', deploy: {replicas: 2}}";

    let report = Project::of(&[("s.yml", stack)])
        .words("check s.yml --nodes 1+1 --depth 1 --no-remedies --all");
    assert!(
        report.contains("app, whose tasks keep restarting"),
        "{report}"
    );
    assert!(report.contains("operations begin at 1m"), "{report}");
    assert!(report.contains("web goes down"), "{report}");

    // Random runs deploy the two services in either order, and must wait for the healthy one.
    assert!(!report.contains("web has 0 of 1"), "{report}");
    assert_eq!(report.matches("`, app has 0 of").count(), 0, "{report}");
}

#[test]
fn a_check_names_the_misspelled_image_whose_loop_it_does_not_play() {
    let project = Project::of(&[("s.yml", "services: {web: {image: ngnix}}")]);

    let report = project.words("check s.yml --nodes 1+1 --no-remedies");
    assert!(report.contains("did you mean nginx?"), "{report}");
}

#[test]
fn lint_finds_the_fix_of_one_loop_among_loops_that_have_none() {
    let stack = "services:
  a: {image: alpine, command: sh -c 'exit 1'}
  b: {image: alpine, command: echo done}
  c: {image: alpine, command: sh -c 'exit 1'}";

    let report = Project::of(&[("s.yml", stack)]).words("lint s.yml");
    assert_eq!(report.matches(": loop: ").count(), 3, "{report}");
    assert_eq!(report.matches("Fix").count(), 1, "{report}");
}

const FULL: &str = "memory: 900MiB";
const LEAKING: &str = "memory: 88MiB, leak: 4MiB";

/// Returns the report of an experiment on two workers of 2 GiB. `steps` run the image `app`, and
/// perhaps `small`.
fn memory_report(app: &str, steps: &[&str]) -> String {
    let scenario = format!(
        "cluster: {{managers: [{{name: m, availability: drain}}], workers: [{{count: 2, memory: 2GiB}}]}}
images: {{app: {{{app}}}, small: {{memory: 100MiB}}}}
steps:
- {}",
        steps.join("\n- ")
    );
    Project::of(&[("s.yaml", &scenario)]).words("run s.yaml --vary down=worker1@10s --seeds 1")
}

#[test]
fn an_experiment_stops_the_loops_of_a_full_node_and_of_a_leak() {
    for (app, flags) in [
        (FULL, "--replicas 5"),
        (FULL, "--replicas 3 --restart-condition on-failure"),
        ("memory: 3GiB", "--mode global"),
        (LEAKING, "--replicas 5 --limit-memory 128M"),
        ("leak: 100MiB", "--replicas 3"),
    ] {
        let web = format!("run: docker service create -d --name web {flags} app");
        let report = memory_report(app, &[&web, "run: docker service create -d small"]);
        assert!(report.contains(NOTE), "{report}");
    }
}

#[test]
fn an_experiment_stops_leaks_that_never_wait_at_the_same_time() {
    let report = memory_report(
        LEAKING,
        &[
            "run: docker service create -d --name web --replicas 15 --limit-memory 128M nginx",
            "{at: 40s, run: docker service update -d --update-failure-action continue --image app web}",
        ],
    );
    assert!(report.contains(NOTE), "{report}");
}

#[test]
fn a_memory_loop_that_ends_by_itself_is_played_to_its_end() {
    for (workers, flags) in [
        // The scheduler gives up on the small nodes one after the other.
        (
            "{count: 3, memory: 1GiB}, {memory: 8GiB}",
            "--replicas 3 --restart-delay 30s",
        ),
        ("{memory: 1GiB}", "--restart-max-attempts 20"),
    ] {
        let scenario = format!(
            "cluster: {{managers: [{{availability: drain}}], workers: [{workers}]}}
images: {{'app:1': {{memory: 2GiB}}}}
steps: [{{run: docker service create -d --name web {flags} app:1}}]"
        );
        let report = Project::of(&[("s.yaml", &scenario)]).words(EXPERIMENT);
        assert!(report.contains("non-zero exit (137)"), "{report}");
        assert!(!report.contains("still busy"), "{report}");
    }
}

#[test]
fn a_memory_loop_that_a_later_event_mends_goes_on() {
    for (app, flags, mend) in [
        (FULL, "--replicas 3", "recover: worker1"),
        (FULL, "--replicas 5", "run: docker service scale -d web=2"),
        (
            LEAKING,
            "--limit-memory 128M",
            "run: docker service update -d --image small web",
        ),
    ] {
        let web = format!("run: docker service create -d --name web {flags} app");
        let report = memory_report(app, &[&web, &format!("{{at: 6m, {mend}}}")]);
        assert!(!report.contains(NOTE), "{report}");
        assert!(!report.contains("still busy"), "{report}");
    }
}

/// Returns the report of an experiment on a service that needs a path. `workers` may have it.
fn report_with_path(workers: &str, flags: &str, later_step: &str) -> String {
    let scenario = format!(
        "cluster: {{managers: [{{availability: drain, paths: [/srv]}}], workers: [{workers}]}}
steps:
- run: docker service create -d --name web --mount type=bind,src=/srv,dst=/srv {flags} app:1
{later_step}"
    );
    Project::of(&[("s.yaml", &scenario)]).words(EXPERIMENT)
}

#[test]
fn an_experiment_stops_a_task_that_every_node_has_rejected() {
    for flags in ["", "--replicas 3", "--mode global"] {
        let report = report_with_path("{count: 3}", flags, "");
        assert!(report.contains(NOTE), "{flags}: {report}");
    }
}

#[test]
fn a_rejected_task_gets_its_time_to_find_the_one_node_that_takes_it() {
    let workers = "{count: 5}, {name: z, paths: [/srv]}";
    let report = report_with_path(workers, "--restart-delay 10s", "");
    assert!(
        !report.contains(NOTE) && !report.contains("is never up."),
        "{report}"
    );

    let step = "- run: sleep 300; docker node update --availability active manager1";
    let report = report_with_path("{count: 2}", "", step);
    assert!(
        !report.contains(NOTE) && !report.contains("is never up."),
        "{report}"
    );
}

#[test]
fn a_search_stops_two_loops_in_one_slot() {
    let scenario = "cluster: {managers: 1}
steps: [{run: docker service create -d --name web --replicas 2 --update-order start-first app:1}]
operations: {only: [bad-release web]}";
    let line = "check s.yaml --depth 2 --runs 300 --no-remedies --format jsonl";
    let (records, _) = Project::of(&[("s.yaml", scenario)]).run(line);

    let twice = r#""operations":["bad-release web","bad-release web"]"#;
    let mut busy = records
        .lines()
        .filter(|it| it.contains(twice) && it.contains(r#""is_cut_short":true"#))
        .peekable();
    assert!(busy.peek().is_some(), "{records}");
    assert!(
        busy.all(|it| it.contains(r#""has_endless_loop":true"#)),
        "{records}"
    );
}

/// Returns a cluster that has a running task of `job`, with this script, on the node `a`.
fn imported_with(script: &str) -> Project {
    let scenario = format!(
        "cluster:
  nodes: [{{name: m, role: manager, availability: drain}}, {{name: a}}, {{name: b}}, {{name: c}}]
  services:
  - Name: job
    Mode: {{Replicated: {{Replicas: 1}}}}
    TaskTemplate: {{ContainerSpec: {{Image: alpine, Args: [sh, -c, '{script}']}}}}
  tasks: {{job: [a]}}"
    );
    Project::of(&[("s.yaml", &scenario)])
}

#[test]
fn a_loop_goes_on_if_a_snapshot_has_caught_its_task_running() {
    for script in ["exit 1", "true", "sleep 2; exit 1"] {
        let report = imported_with(script).words("run s.yaml --until 1m");
        assert!(report.contains("job.1 may start now"), "{report}");
        assert!(!report.contains("container no longer runs"), "{report}");
    }
}

#[test]
fn a_maintenance_does_not_wait_at_later_nodes_for_a_loop_that_it_has_started() {
    let project = imported_with("test -f /ready || exit 1; sleep infinity");

    let report = project.json("maintain s.yaml --order a,b,c");
    let turns = report["nodes"].as_array().expect("the nodes");
    let minutes = turns
        .iter()
        .filter_map(|it| Some(it["duration_ns"].as_u64()? / 60_000_000_000));
    assert_eq!(minutes.collect::<Vec<_>>(), [31, 1, 1], "{report}");
    assert_eq!(report["verdict"]["passes"], false);
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        max_shrink_iters: 0,
        ..ProptestConfig::with_cases(crate::law_case_count(8))
    })]

    #[test]
    fn a_check_has_the_same_findings_if_it_plays_the_later_rounds_of_a_loop(
        life_s in 0..4,
        loop_delay_s in 3..9,
        loop_flag in prop::sample::select(vec![
            "--constraint node.hostname==worker1",
            "--constraint node.hostname==worker2",
            "--replicas 2",
            "--mode global",
        ]),
        web_delay_s in prop::sample::select(vec![5, 100, 150]),
        web_condition in prop::sample::select(vec!["any", "any", "none"]),
    ) {
        let scenario = format!(
            "cluster: {{managers: [{{name: m, availability: drain}}], workers: 2}}
steps:
- run: docker service create -d --name job {loop_flag}
    --restart-delay {loop_delay_s}s alpine sh -c 'sleep {life_s}; exit 1'
- run: docker service create -d --name web --constraint node.hostname==worker2
    --restart-delay {web_delay_s}s --restart-condition {web_condition} nginx\n"
        );
        // An expectation for the end always gets the later rounds. This one cannot fail.
        let in_full = format!("{scenario}expect: [{{at: end, node: m, tasks: 0}}]");

        let [findings, all_findings] = [&scenario, &in_full].map(|text| {
            let line = "check s.yaml --kind power --kind kill --moments 1 --runs 20 --no-remedies";
            Project::of(&[("s.yaml", text)]).findings(line)
        });
        prop_assert!(findings.contains("/web"), "{findings}");
        prop_assert_eq!(findings, all_findings, "{}", scenario);
    }
}

//! Containers beside the swarm. Each file in `standalone/` is a transcript: its `$` lines are typed again, and
//! must print the same.

use std::fmt::Write as _;

use expect_test::{ExpectFile, expect_file};
use swarmlab_core::internal::console::Console;
use swarmlab_core::scenario::ParsedScenario;
use swarmlab_core::simulation::Budget;

const SWARM: &str = "
cluster: {managers: 1, workers: 1}
images:
  big:1: {size: 100MB, output: [{line: ready}]}
  gone:1: {missing: true}
";

fn check(transcript: &ExpectFile) {
    let (scenario, _) = ParsedScenario::parse(SWARM).expect("a scenario");
    let mut console = Console::start(scenario, Budget::RUN).expect("a swarm");
    let mut text = String::new();
    for line in transcript
        .data()
        .lines()
        .filter_map(|it| it.strip_prefix("$ "))
    {
        let answer = console.type_line(line);
        let _ = write!(text, "$ {line}\n{}", answer.text);
        if answer.exit_code != 0 {
            let _ = writeln!(text, "[exit {}]", answer.exit_code);
        }
    }
    transcript.assert_eq(&text);
}

#[test]
fn containers_run_and_are_managed() {
    check(&expect_file!["../standalone/run.txt"]);
}

#[test]
fn restart_policies_follow_exits_and_reboots() {
    check(&expect_file!["../standalone/restart.txt"]);
}

#[test]
fn networks_connect_and_separate() {
    check(&expect_file!["../standalone/networks.txt"]);
}

#[test]
fn volumes_keep_files_on_their_machine() {
    check(&expect_file!["../standalone/volumes.txt"]);
}

#[test]
fn managers_do_not_see_what_is_done_by_hand() {
    check(&expect_file!["../standalone/tasks.txt"]);
}

#[test]
fn only_an_active_node_attaches_a_container_to_an_overlay_network() {
    for (availability, fails) in [("active", false), ("pause", true), ("drain", true)] {
        let played = crate::Played::of(&format!(
            "cluster: {{managers: [{{name: m, availability: {availability}}}]}}
steps: [{{run: docker network create -d overlay --attachable tools}}]"
        ));
        let printed = played.prints("docker run -d --network tools nginx 2>&1 || true");
        assert_eq!(
            printed.contains("attaching to network failed"),
            fails,
            "{printed}"
        );
    }
}

#[test]
fn negative_health_retries_are_refused() {
    let played = crate::Played::of("cluster: {managers: 1}");
    let line = "docker create --health-retries -3 nginx";
    let printed = played
        .session
        .fork()
        .docker(line)
        .expect_err(line)
        .to_string();
    assert!(
        printed.contains("--health-retries cannot be negative"),
        "{printed}"
    );
}

#[test]
fn a_refused_system_prune_removes_nothing() {
    let played = crate::Played::of(
        "cluster: {managers: 1}
steps:
- run: docker create --name kept nginx
until: 30s",
    );

    let printed =
        played.prints("docker system prune -f --volumes --filter until=0s 2>&1; docker ps -a");
    assert!(printed.contains("filter is not supported"), "{printed}");
    assert!(printed.contains("kept"), "{printed}");
}

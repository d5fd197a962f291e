//! Containers use memory, and are killed when it runs out.

use std::time::Duration;

use swarmlab_core::lab::{Lab, Session};
use swarmlab_core::scenario::ParsedScenario;

use crate::Played;

const NODE: &str = "
cluster: {managers: [{memory: 1GiB}]}
images:
  small: {memory: 400MiB}
  large: {memory: 700MiB}
  leaky: {memory: 100MiB, leak: 10MiB}
";

const KILLED: &str = "docker ps -a --format '{{.Image}}' -f exited=137";

fn session(lines: &[&str]) -> Session {
    let mut session = Lab::new(NODE).start().expect("a session");
    for line in lines {
        session.docker(line).expect("a line that works");
        session.advance(Duration::from_secs(2));
    }
    session
}

fn prints(session: &mut Session, line: &str) -> String {
    let output = session.docker(line).expect("a line that works");
    output.stdout.trim_end().to_owned()
}

#[test]
fn a_full_node_kills_its_largest_container_whatever_that_has_reserved() {
    let mut session = session(&[
        "docker service create -d --reserve-memory 700M large",
        "docker service create -d small",
    ]);
    assert_eq!(prints(&mut session, KILLED), "large:latest");
}

#[test]
fn the_score_adjustment_changes_the_victim() {
    for adjustment in [-500, -1000] {
        let mut session = session(&[
            &format!("docker service create -d --oom-score-adj {adjustment} large"),
            "docker service create -d small",
        ]);
        assert_eq!(prints(&mut session, KILLED), "small:latest");
    }
}

#[test]
fn a_plain_container_shares_the_memory_of_its_node() {
    let mut session = session(&[
        "docker run -d --name big large",
        "docker service create -d small",
    ]);

    let state = "docker inspect -f '{{.State.ExitCode}} {{.State.OOMKilled}}' big";
    assert_eq!(prints(&mut session, state), "137 true");
    let events = "docker events --since 1m --until 0s -f container=big --format '{{.Action}}'";
    assert_eq!(prints(&mut session, events), "create\nstart\noom\ndie");
}

#[test]
fn a_kill_by_hand_is_not_one_for_memory() {
    let mut session = session(&["docker run -d --name it small", "docker kill it"]);
    let state = "docker inspect -f '{{.State.ExitCode}} {{.State.OOMKilled}}' it";
    assert_eq!(prints(&mut session, state), "137 false");
}

#[test]
fn a_leak_rests_while_its_container_is_paused() {
    let mut session = session(&["docker run -d --name it -m 200M leaky", "docker pause it"]);
    let stats = "docker stats --no-stream --format '{{.MemUsage}}' it";
    let paused_use = prints(&mut session, stats);
    assert!(paused_use.starts_with("118"), "{paused_use}");

    session.advance(Duration::from_mins(1));
    assert_eq!(prints(&mut session, stats), paused_use);

    prints(&mut session, "docker unpause it");
    session.advance(Duration::from_secs(8));
    assert_eq!(prints(&mut session, KILLED), "");
    session.advance(Duration::from_secs(1));
    assert_eq!(prints(&mut session, KILLED), "leaky");
}

#[test]
fn a_lower_limit_kills_a_running_container() {
    let mut session = session(&["docker run -d --name it small", "docker update -m 300M it"]);
    assert_eq!(prints(&mut session, KILLED), "small");
}

#[test]
fn an_explanation_has_the_cause_beside_the_error_of_docker() {
    let mut session = session(&["docker service create -d --name web --limit-memory 256M small"]);
    session.advance(Duration::from_secs(20));

    let task = session.explain("web.1").unwrap().to_string();
    let service = session.explain_service("web").unwrap().to_string();
    for text in [task, service] {
        assert!(text.contains("task: non-zero exit (137)"), "{text}");
        assert!(
            text.contains("more memory than its limit of 256MiB"),
            "{text}"
        );
    }
}

#[test]
fn a_loop_is_over_once_another_service_has_made_room() {
    let played = Played::of(&format!(
        "{NODE}
steps:
- run: docker service create -d --name other small
- run: docker service create -d --name web large
- {{at: 40s, run: docker service rm other}}"
    ));

    assert_eq!(
        played.prints("docker service ls --format '{{.Replicas}}'"),
        "1/1"
    );
    let kinds: Vec<&str> = played
        .verdict
        .findings
        .iter()
        .map(|it| it.kind.as_str())
        .collect();
    assert!(!kinds.contains(&"loop"), "{kinds:?}");
}

#[test]
fn a_saved_scenario_keeps_the_memory_of_its_images() {
    let (scenario, _) = ParsedScenario::parse(NODE).unwrap();
    let saved = scenario.to_yaml();
    assert!(saved.contains("memory: 100MiB\n    leak: 10MiB"), "{saved}");
}

#[test]
fn memory_without_a_unit_is_refused() {
    let text = "cluster: {managers: 1}\nimages: {app: {memory: 300}}";
    let error = Lab::new(text).run().unwrap_err().to_string();
    assert!(error.contains("add a unit, as in `300MiB`"), "{error}");
}

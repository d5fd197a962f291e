//! Tasks: which ones are imported, and how a swarm starts with them.

use expect_test::expect;

use super::{imported, play};

/// A node of the test cluster. `c` is down.
fn node(name: &str) -> String {
    let state = if name == "c" { "down" } else { "ready" };
    let role = if name == "a" { "manager" } else { "worker" };
    format!(
        r#"{{"ID": "n{name}", "Spec": {{"Role": "{role}"}}, "Status": {{"State": "{state}"}},
"Description": {{"Hostname": "{name}", "Resources": {{"NanoCPUs": 4000000000, "MemoryBytes": 1000000000}}}}}}
"#
    )
}

fn service(name: &str, mode: &str, more: &str) -> String {
    format!(
        r#"{{"ID": "s{name}", "Spec": {{"Name": "{name}", "Mode": {mode}, "TaskTemplate":
{{"ContainerSpec": {{"Image": "nginx:1"}}{more}}}}}}}
"#
    )
}

/// A task as `docker inspect` prints it, from `SERVICE.SLOT NODE STATE [DESIRED STATE]`.
fn task(text: &str) -> String {
    let words: Vec<&str> = text.split(' ').collect();
    let (service, slot) = words[0].split_once('.').expect("a slot");
    let desired = words.get(3).unwrap_or(&"running");
    format!(
        r#"{{"ID": "t", "CreatedAt": "2026-01-01T00:00:0{}Z", "ServiceID": "s{service}", "Slot": {slot},
"NodeID": "n{}", "Status": {{"State": "{}"}}, "DesiredState": "{desired}"}}
"#,
        words.len(),
        words[1],
        words[2]
    )
}

/// The scenario from `tasks:` on, after the warnings.
fn tasks(services: &[String], tasks: &[&str]) -> String {
    let nodes = ["a", "b", "c"].map(node);
    let tasks = tasks.iter().map(|text| task(text));
    let all: Vec<String> = nodes
        .into_iter()
        .chain(services.to_vec())
        .chain(tasks)
        .collect();
    let (scenario, said) = imported(&[all.concat()], false);
    let messages = said.lines().filter(|line| line.contains("warning["));
    let messages: Vec<&str> = messages
        .map(|line| line.split("]: ").last().unwrap_or(line))
        .collect();
    let yaml = scenario.expect("a scenario").to_yaml();
    let start = yaml.find("  tasks:").unwrap_or(yaml.len());
    format!("{}\n{}", messages.join("\n"), &yaml[start..])
}

const REPLICATED: &str = r#"{"Replicated": {"Replicas": 3}}"#;

#[test]
fn tasks_stay_where_they_run() {
    let services = [
        service("web", REPLICATED, ""),
        service("log", r#"{"Global": {}}"#, ""),
        service(
            "job",
            r#"{"ReplicatedJob": {"MaxConcurrent": 3, "TotalCompletions": 3}}"#,
            "",
        ),
    ];
    let running = [
        "web.1 b running",
        "web.2 a running",
        "web.3 a running",
        "log.0 a running",
        "log.0 b running",
        "job.0 a complete complete",
        "job.1 b running complete",
        "job.2 b failed complete",
    ];
    expect![[r#"

          tasks:
            job:
            - node: a
              complete: true
            - b
            log:
            - a
            - b
            web:
            - b
            - a
            - a
          snapshot:
            changed_at: 2026-01-01T00:00:04Z
            unresolved:
            - nginx:1
            nodes:
              a:
                id: na
              b:
                id: nb
              c:
                id: nc
                state: down
            services:
              job:
                tasks:
                - slot: 2
                  node: b
                  state: failed
                  desired: complete
            unread:
            - info
        steps:
        - at: 0s
          crash: c
          note: It was away when the snapshot was taken.
    "#]]
    .assert_eq(&tasks(&services, &running));
}

#[test]
fn tasks_that_do_not_run_are_kept_with_their_state() {
    let odd = [
        // A task before and after an update, and one that is on its way to another node.
        "web.1 a shutdown shutdown",
        "web.1 b running",
        "web.2 a running",
        "web.2 b preparing ready",
        // The only task of its slot is not ready yet.
        "web.5 b starting",
        // The swarm replaces the next three tasks.
        "web.6 c running",
        "web.7 a running shutdown",
        "web.8 a failed",
        // The inputs lack the node of one task and the service of the other.
        "web.9 x running",
        "other.1 a running",
    ];
    expect![[r#"
        the node of this task is in none of the files
        the service of this task is in none of the files
          tasks:
            web:
            - b
            - a
            - node: c
              slot: 6
          snapshot:
            changed_at: 2026-01-01T00:00:04Z
            unresolved:
            - nginx:1
            nodes:
              a:
                id: na
              b:
                id: nb
              c:
                id: nc
                state: down
            services:
              web:
                tasks:
                - slot: 5
                  node: b
                  state: starting
                - slot: 8
                  node: a
                  state: failed
                  desired: running
                - slot: 1
                  node: a
                  state: shutdown
                - slot: 2
                  node: b
                  state: preparing
                  desired: ready
                - slot: 7
                  node: a
                  state: running
                  desired: shutdown
                failures:
                - stage: run
                  after: 1s
            unread:
            - info
            left_out:
            - the node of this task is in none of the files
            - the service of this task is in none of the files
        steps:
        - at: 0s
          crash: c
          note: It was away when the snapshot was taken.
    "#]]
    .assert_eq(&tasks(&[service("web", REPLICATED, "")], &odd));
}

#[test]
fn without_tasks_the_placement_is_a_guess() {
    let services = [
        service("any", REPLICATED, ""),
        service(
            "large",
            REPLICATED,
            r#", "Resources": {"Reservations": {"MemoryBytes": 500}}"#,
        ),
        service(
            "pinned",
            REPLICATED,
            r#", "Placement": {"Constraints": ["node.role==manager"]}"#,
        ),
    ];
    let all = ["a", "b"].map(node).concat() + &services.concat();
    let (scenario, said) = imported(&[all], false);
    let existing = scenario.expect("a scenario").existing;
    assert!(existing.has_guessed_placement());
    let order: Vec<&str> = existing
        .services
        .iter()
        .map(|one| one.what.name.as_str())
        .collect();
    assert_eq!(order, ["pinned", "large", "any"]);
    expect![[r#"
        input.json:5:1: warning[W0004]: no file has the tasks of the services: where they run is a guess
          |
        5 | {"ID": "sany", "Spec": {"Name": "any", "Mode": {"Replicated": {"Replicas": 3}}, "TaskTemplate":
          | ^
          = help: add the output of docker inspect $(docker node ps -q $(docker node ls -q))

    "#]].assert_eq(&said);
}

/// A placement that the scheduler would never choose: all tasks are on a node without room for
/// them.
const FULL: &str = "
cluster:
  nodes: [{name: a, role: manager, memory: 1GiB}, {name: b, memory: 8GiB}]
  networks: [{Name: net, Driver: overlay}]
  services:
  - Name: web
    TaskTemplate:
      ContainerSpec:
        Image: nginx
        Healthcheck: {Test: [CMD, check], StartPeriod: 60000000000}
      Resources: {Reservations: {MemoryBytes: 800000000}}
      Networks: [{Target: net}]
    Mode: {Replicated: {Replicas: 3}}
  - {Name: job, TaskTemplate: {ContainerSpec: {Image: job}}, Mode: {ReplicatedJob: {MaxConcurrent: 2}}}
  tasks:
    web: [a, a]
    job: [{node: a, complete: true}, {node: b, complete: true}]
images: {nginx: {size: 1GiB, warm_up: 30s}}
steps:
- {at: 0s, run: 'docker service ps --format \"{{.Name}} {{.Node}} {{.CurrentState}}\" web job'}
- {at: 1s, run: docker service ls}
expect:
- {always: {from: 0s, to: 10s}, service: web, running: {at_least: 2}}
";

#[test]
fn a_swarm_starts_with_its_tasks() {
    let (_, simulation) = play(FULL);
    let printed = simulation
        .records()
        .iter()
        .filter_map(|record| match &record.what {
            crate::state::context::RecordKind::Output { text, .. } => Some(text.as_str()),
            _ => None,
        });
    expect![[r#"
        job.1 b Complete less than a second ago
        job.6u6j7sjo3z6rn3u5t0v02nr5h a Complete less than a second ago
        web.1 a Running less than a second ago
        web.2 a Running less than a second ago
        web.3  Pending less than a second ago
        ID             NAME      MODE             REPLICAS              IMAGE     PORTS
        73q4gxx25exi   job       replicated job   0/2 (2/2 completed)   job       
        bwjt7vhofk0d   web       replicated       2/3                   nginx     
    "#]]
    .assert_eq(&printed.collect::<String>());
    let outcomes: Vec<_> = simulation
        .judgements()
        .iter()
        .map(|one| one.outcome)
        .collect();
    expect!["[Holds]"].assert_eq(&format!("{outcomes:?}"));
}

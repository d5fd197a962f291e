//! A spec is kept as it was sent: an unset field differs from an empty one and from its written default.

use crate::Played;

/// Whether the task of a stack with this `deploy` is replaced by a line. `two.yml` has the `deploy` given second.
fn replaces(first: &str, second: &str, line: &str) -> bool {
    let played = Played::of(&format!(
        "cluster: {{managers: 1, workers: 1}}
files:
  one.yml: 'services: {{api: {{image: redis, deploy: {{{first}}}}}}}'
  two.yml: 'services: {{api: {{image: redis, deploy: {{{second}}}}}}}'
steps:
- {{at: 1s, run: docker stack deploy -d -c one.yml app}}
- {{at: 30s, run: {line}}}"
    ));
    assert_eq!(played.verdict.failed, [""; 0]);
    played.prints("docker service ps app_api -q | wc -l") == "2"
}

const DEPLOY: &str = "docker stack deploy -d -c two.yml app";

#[test]
fn a_written_default_replaces_tasks() {
    let policy = "restart_policy: {condition: on-failure}";
    assert!(!replaces(policy, policy, DEPLOY));
    assert!(replaces(
        policy,
        "restart_policy: {condition: on-failure, delay: 5s}",
        DEPLOY
    ));
    assert!(replaces(
        policy,
        "restart_policy: {condition: on-failure, window: 0s}",
        DEPLOY
    ));
    assert!(replaces("", "restart_policy: {condition: any}", DEPLOY));
}

#[test]
fn a_default_outside_of_the_task_spec_replaces_none() {
    assert!(!replaces(
        "update_config: {delay: 1s}",
        "update_config: {delay: 1s, monitor: 5s}",
        DEPLOY
    ));
}

#[test]
fn an_empty_part_replaces_tasks() {
    assert!(replaces(
        "",
        "",
        "docker service update -d --reserve-cpu 0 app_api"
    ));
    assert!(replaces("", "resources: {limits: {}}", DEPLOY));
    assert!(!replaces(
        "",
        "",
        "docker service update -d --label-add a=b app_api"
    ));
    assert!(!replaces("", "", "docker service scale -d app_api=1"));
}

#[test]
fn an_import_says_whether_its_specs_are_as_sent() {
    let tasks = |as_sent: bool| {
        let played = Played::of(&format!(
            "cluster:
  managers: 1
  services:
  - Name: web
    Mode: {{Replicated: {{Replicas: 1}}}}
    TaskTemplate: {{ContainerSpec: {{Image: nginx}}, Resources: {{}}, Placement: {{}}}}
  snapshot: {{services: {{web: {{as_sent: {as_sent}}}}}}}
steps:
- {{at: 20s, run: docker service update -d --limit-cpu 0 web}}"
        ));
        played.prints("docker service ps web -q | wc -l")
    };
    assert_eq!([tasks(true), tasks(false)], ["2", "1"]);
}

#[test]
fn a_node_rejects_a_network_that_overlaps_its_bridge() {
    let first_error = |subnet: &str| {
        let played = Played::of(&format!(
            "cluster: {{managers: 1}}
steps:
- {{at: 1s, run: docker network create -d overlay --subnet {subnet} wide}}
- {{at: 2s, run: docker service create -d --name web --network wide --restart-condition none nginx}}"
        ));
        played.prints("docker service ps web --no-trunc --format '{{.Error}}'")
    };
    assert!(first_error("172.17.5.0/24").contains("Pool overlaps"));
    assert!(first_error("172.16.0.0/12").contains("Pool overlaps"));
    assert_eq!(first_error("172.30.5.0/24"), "");
}

//! A registry goes away, and a node is left with the images that it has.

use std::time::Duration;

use swarmlab_core::lab::{Fault, Lab};
use swarmlab_core::scenario::{Action, ParsedScenario, RegistrySelector};

use crate::Played;

const REPLICAS: &str = "docker service ls --format '{{.Name}} {{.Replicas}}'";

/// Moves a service from worker1 to worker2 while all registries are away.
fn replicas_after_a_move(images: &str, preparation: &str) -> String {
    let played = Played::of(&format!(
        "
cluster: {{managers: [{{availability: drain}}], workers: 2}}
images: {images}
until: 1m
steps:
- run: docker service create -d --name web app:1
- {{at: 5s, on: worker2, run: '{preparation}'}}
- {{at: 10s, stop_registry: all}}
- {{at: 15s, run: docker node update --availability drain worker1}}"
    ));
    played.prints(REPLICAS)
}

#[test]
fn a_node_has_only_what_it_has_used_or_what_is_preloaded() {
    for (images, preparation, expected) in [
        ("{}", "true", "web 0/1"),
        // Without a size, every node seems to have the image, but only while it can pull.
        ("{app:1: {port: 80}}", "true", "web 0/1"),
        ("{app:1: {port: 80}}", "docker pull app:1", "web 1/1"),
        ("{app:1: {port: 80}}", "docker run -d app:1", "web 1/1"),
        ("{}", "docker pull app:1", "web 1/1"),
        ("{}", "docker pull app:2", "web 0/1"),
        ("{app:1: {preloaded: true}}", "true", "web 1/1"),
        ("{'*': {preloaded: true}}", "true", "web 1/1"),
        ("{app:1: {preloaded_on: [worker2]}}", "true", "web 1/1"),
    ] {
        let replicas = replicas_after_a_move(images, preparation);
        assert_eq!(replicas, expected, "{images}, {preparation}");
    }
}

#[test]
fn only_the_named_registry_goes_away() {
    let played = Played::of(
        "
cluster: {managers: 1}
until: 20s
steps:
- stop_registry: docker.io
- run: docker service create -d --name hub team/app
- run: docker service create -d --name own registry.test/app",
    );
    assert_eq!(played.prints(REPLICAS), "hub 0/1\nown 1/1");
}

#[test]
fn a_loop_is_over_once_the_registry_is_back() {
    let played = Played::of(
        "
cluster: {managers: 1}
steps:
- stop_registry: all
- run: docker service create -d --name web nginx
- {at: 2m, start_registry: all}",
    );

    assert_eq!(played.prints(REPLICAS), "web 1/1");
    let kinds: Vec<&str> = played
        .verdict
        .findings
        .iter()
        .map(|it| it.kind.as_str())
        .collect();
    assert!(!kinds.contains(&"loop"), "{kinds:?}");
    assert!(
        played
            .verdict
            .assumed
            .iter()
            .any(|it| it.kind == "local-images")
    );
}

#[test]
fn a_registry_in_the_swarm_is_away_while_it_does_not_serve() {
    let mut session = Lab::new("cluster: {managers: 1, workers: 1}")
        .start()
        .unwrap();
    let pull = "docker pull 127.0.0.1:5000/app:1";
    session
        .docker("docker service create --name registry -p 5000:5000 registry:2")
        .unwrap();
    assert!(session.docker_at("worker1", pull).is_ok());

    for (change, is_away) in [
        ("scale -d registry=0", true),
        ("scale -d registry=1", false),
        ("rm registry", true),
    ] {
        session.docker(&format!("docker service {change}")).unwrap();
        session.advance(Duration::from_secs(20));

        let error = session
            .docker_at("worker1", pull)
            .err()
            .map(|it| it.to_string());
        let is_refused = error.is_some_and(|it| it.contains("connect: connection refused"));
        assert_eq!(is_refused, is_away, "{change}");
        assert!(session.docker_at("worker1", "docker pull nginx").is_ok());
    }
}

#[test]
fn from_docker_29_7_a_task_has_the_error_of_its_pull() {
    for (version, error) in [
        ("29.6.0", "No such image: registry.test/app:1"),
        ("29.7.0", "Get \"https://registry.test/v2/\": dial tcp"),
    ] {
        let cluster = format!("cluster: {{managers: [{{engine_version: {version}}}]}}");
        let mut session = Lab::new(cluster).start().unwrap();
        session.inject(Fault::stop_registry()).unwrap();
        session
            .docker("docker service create -d --name web registry.test/app:1")
            .unwrap();
        session.advance(Duration::from_secs(3));

        let task = &session.tasks("web").unwrap()[0];
        assert!(task.error.starts_with(error), "{}", task.error);
    }
}

#[test]
fn an_imported_error_of_a_pull_outlasts_a_change_of_something_else() {
    let played = Played::of(
        "
cluster:
  managers: [{engine_version: 29.7.2}]
  services:
  - {Name: web, TaskTemplate: {ContainerSpec: {Image: 'team/web:1'}}}
  tasks: {}
  snapshot: {services: {web: {failures: [{stage: create, error: pull access denied for team/web}]}}}
until: 90s
steps: [{at: 30s, run: docker service update -d --env-add A=1 web}]",
    );
    assert_eq!(played.prints(REPLICAS), "web 0/1");
}

#[test]
fn a_pull_begins_only_when_the_engine_has_joined_the_networks() {
    let played = Played::of(
        "
cluster: {managers: 1, workers: 2}
images: {'big:1': {size: 1000MiB, preloaded_on: [worker1]}}
timing: {image_pull_bandwidth: 50MiB/s}
choices: [{choice: network-join, of: big, is: timed-out}]
steps:
- run: docker node update --availability pause worker2
- run: docker network create -d overlay n1; docker network create -d overlay n2
- {at: 1s, run: docker service create -d --name big --network n1 --constraint node.role==worker big:1}
- {at: 5s, run: docker service create -d --name small --network n2 --constraint node.role==worker nginx}
- {at: 50s, run: docker node update --availability active worker2}
- {at: 60s, run: docker node update --availability drain worker1}
expect:
# The join waits for 30 s, and the pull takes 20 s.
- {at: 108s, service: big, node: worker2, running: 0}
- {at: 114s, service: big, node: worker2, running: 1}",
    );
    assert!(
        played
            .verdict
            .findings
            .iter()
            .all(|it| it.kind.as_str() != "expected")
    );
}

#[test]
fn a_step_that_runs_the_words_of_the_shell_is_the_event() {
    let registries = RegistrySelector::Host("registry.test:5000".to_owned());
    let event = Action::StopRegistry { registries };

    for step in [
        "stop_registry: 'registry.test:5000'",
        "run: 'stop-registry registry.test:5000'",
    ] {
        let text = format!("cluster: {{managers: 1}}\nsteps: [{{{step}}}]");
        let (scenario, _) = ParsedScenario::parse(text.as_str()).unwrap();

        assert_eq!(scenario.steps[0].action, event);
        let saved = scenario.to_yaml();
        assert!(saved.contains("stop_registry: registry.test:5000"));
    }
}

#[test]
fn a_name_that_is_no_host_is_refused() {
    let error = Fault::named("stop_registry", vec!["nginx".to_owned()]).unwrap_err();
    assert!(
        error.to_string().contains("`docker.io` for Docker Hub"),
        "{error}"
    );
}

#[test]
fn a_registry_that_runs_cannot_be_started() {
    let mut session = Lab::new("cluster: {managers: 1}").start().unwrap();
    assert!(session.inject(Fault::start_registry()).is_err());
    assert!(session.inject(Fault::stop_registry()).is_ok());
    assert!(session.inject(Fault::stop_registry()).is_err());
}

#[test]
fn a_registry_in_a_standalone_container_serves_only_while_it_runs() {
    for (steps, expected) in [
        ("run: docker ps", "pulled"),
        ("run: docker stop store", "refused"),
        ("run: docker rm -f store", "refused"),
        ("run: docker stop store && docker start store", "pulled"),
        (
            "run: docker rm -f store && docker run -d -p 5000:5000 registry:2",
            "pulled",
        ),
        (
            "run: docker rm -f store && docker service create -p 5000:5000 registry:2",
            "pulled",
        ),
        ("run: reboot", "refused"),
    ] {
        let played = Played::of(&format!(
            "cluster: {{managers: 1}}
until: 1m
steps:
- run: docker run -d --name store -p 5000:5000 registry:2
- {{at: 5s, run: docker pull busybox && docker tag busybox localhost:5000/tool && docker push localhost:5000/tool}}
- {{at: 15s, {steps}}}"
        ));
        let pull = "docker pull localhost:5000/tool >/dev/null 2>&1 && echo pulled || echo refused";
        assert_eq!(played.prints(pull), expected, "{steps}");
    }
}

#[test]
fn a_prune_leaves_only_the_last_tag_of_an_image_in_use() {
    let played = Played::of(
        "cluster: {managers: 1}
steps:
- run: echo 'FROM scratch' > Dockerfile && docker build -q -t shop:7 -t shop:latest .
- {at: 5s, run: docker service create -d --name shop shop:7}",
    );
    let tags = "docker images --format '{{.Tag}}' shop";
    assert_eq!(
        played.prints(&format!("docker image prune -f >/dev/null; {tags}")),
        "7\nlatest"
    );
    assert_eq!(
        played.prints(&format!("docker image prune -af >/dev/null; {tags}")),
        "latest"
    );
}

/// Plays steps on one machine with the image store of containerd.
fn on_containerd(steps: &str) -> Played {
    Played::of(&format!(
        "cluster: {{engine: 29, managers: 1}}
images: {{nginx: {{tags: ['1*']}}}}
steps:
- run: echo 'FROM scratch' > Dockerfile
{steps}"
    ))
}

#[test]
fn a_prune_on_containerd_keeps_the_names_that_containers_were_made_from() {
    let build = "- {at: 1s, run: docker build -q -t shop:7 -t shop:latest .}";
    let create = "- {at: 5s, run: docker service create -d --name shop shop:7}";
    let by_id = "- {at: 5s, run: docker run -d $(docker images -q shop:7)}";
    let rebuild = "- {at: 20s, run: docker build -q -t shop:7 .}";
    let pruned = "docker image prune -af >/dev/null; docker images --format '{{.Tag}}' shop";

    for (steps, tags) in [
        (&[build][..], ""),
        (&[build, create], "7"),
        (&[build, by_id], "latest"),
        (&[build, create, rebuild], "7"),
    ] {
        let played = on_containerd(&steps.join("\n"));
        assert_eq!(played.prints(pruned), tags, "{steps:?}");
    }
}

#[test]
fn an_image_that_a_service_has_pulled_is_dangling_only_in_the_classic_store() {
    let steps = "\
- {at: 1s, run: docker service create -d --name web nginx:1.27}
- {at: 10s, run: docker service rm web}
- {at: 30s, run: docker images}";
    let count_after =
        |flags| format!("docker image prune {flags} >/dev/null; docker images -q | wc -l");

    let played = on_containerd(steps);
    assert_eq!(played.prints(&count_after("-f")), "1");
    assert_eq!(played.prints(&count_after("-af")), "0");

    let classic = Played::of(&format!(
        "cluster: {{managers: 1}}\nimages: {{nginx: {{tags: ['1*']}}}}\nsteps:\n{steps}"
    ));
    assert_eq!(classic.prints(&count_after("-f")), "0");
}

#[test]
fn a_prune_removes_the_container_of_a_waiting_task_which_then_fails() {
    let played = Played::of(
        "cluster: {managers: 1}
until: 100s
steps:
- run: docker service create -d --name nightly --restart-delay 1m busybox sleep 5
- {at: 30s, run: docker container prune -f && test $(docker ps -aq | wc -l) = 0}",
    );
    assert!(played.verdict.passes, "{:?}", played.verdict);

    let errors = "docker service ps --no-trunc --format '{{.Error}}' nightly | grep -c 'No such container: nightly.1'";
    assert_eq!(played.prints(errors), "1");
}

//! What docker prints on a node of Docker 29, beside what it prints on 28. The recorded days of
//! `xtask/conformance` have further commands.

use std::time::Duration;

use expect_test::expect;
use swarmlab_core::lab::{Error, Lab, Session};

const SET_UP: &str = "docker network create -d overlay back \
    && docker service create -d --name web --network back --health-cmd true nginx \
    && docker run -d --name plain alpine sleep 1000";

fn session(engine: &str) -> Session {
    let mut session = Lab::cluster(1, 0).engine(engine).start().unwrap();
    session.docker(SET_UP).unwrap();
    session.advance(Duration::from_mins(1));
    session
}

/// Returns the first line that a command prints, or its error.
fn first_line(session: &mut Session, line: &str) -> String {
    let text = match session.docker(line) {
        Ok(output) => output.stdout,
        Err(Error::Command(failed)) => failed.error.clone(),
        Err(other) => panic!("{other}"),
    };
    let first = text.lines().next().unwrap_or_default();
    first.trim_end().to_owned()
}

#[test]
fn the_client_has_the_texts_and_fields_of_its_version() {
    let lines = [
        "docker --version",
        "docker version -f '{{.Client.APIVersion}} {{.Server.APIVersion}}'",
        "docker info -f '{{.Driver}}'",
        "docker images",
        "docker inspect -f '{{.NetworkSettings.IPAddress}}' plain",
        "docker inspect -f '{{.NetworkSettings.Networks.bridge.IPAddress}}' plain",
        "docker inspect ghost",
        "docker network inspect -f '{{json .Status}}' bridge",
        "docker service inspect --pretty web | grep Networks",
        "docker ps -f name=web --format '{{.HealthStatus}}'",
        "docker events --since 0 --until 0s -f event=start --format '{{.Status}}'",
        "docker swarm unlock",
        "docker service create --mode x nginx",
        "echo 'services: {a: {image: x, restart: y}}' | docker stack deploy -d -c - s",
        "echo 'services: {a: {image: x, deploy: {mode: y}}}' | docker stack deploy -d -c - s",
        "echo 'services: {a: {image: x, mem_limit: 1}}' | docker stack deploy -d -c - s",
    ];
    let mut old = session("28");
    let mut new = session("29");

    let printed = lines.map(|line| {
        let on_28 = first_line(&mut old, line);
        let on_29 = first_line(&mut new, line);
        format!("{line}\n  28: {on_28}\n  29: {on_29}\n")
    });
    expect![[r#"
        docker --version
          28: Docker version 28.2.2, build e6534b4
          29: Docker version 29.7.2, build a7dcaa6
        docker version -f '{{.Client.APIVersion}} {{.Server.APIVersion}}'
          28: 1.50 1.50
          29: 1.55 1.55
        docker info -f '{{.Driver}}'
          28: overlay2
          29: overlayfs
        docker images
          28: REPOSITORY   TAG       IMAGE ID       CREATED              SIZE
          29: IMAGE                                                                                  ID             DISK USAGE   CONTENT SIZE   EXTRA
        docker inspect -f '{{.NetworkSettings.IPAddress}}' plain
          28: 172.17.0.2
          29: template parsing error: template: :1:18: executing "" at <.NetworkSettings.IPAddress>: map has no entry for key "IPAddress"
        docker inspect -f '{{.NetworkSettings.Networks.bridge.IPAddress}}' plain
          28: 172.17.0.2
          29: 172.17.0.2
        docker inspect ghost
          28: Error: No such object: ghost
          29: error: no such object: ghost
        docker network inspect -f '{{json .Status}}' bridge
          28: template parsing error: template: :1:7: executing "" at <.Status>: map has no entry for key "Status"
          29: {"IPAM":{"Subnets":{"172.17.0.0/16":{"IPsInUse":4,"DynamicIPsAvailable":65532}}}}
        docker service inspect --pretty web | grep Networks
          28: Networks: back
          29: Networks: 5bj7y0m37est1oj7k99f29zpx
        docker ps -f name=web --format '{{.HealthStatus}}'
          28: failed to execute template: template: :1:2: executing "" at <.HealthStatus>: can't evaluate field HealthStatus in type *formatter.ContainerContext
          29: healthy
        docker events --since 0 --until 0s -f event=start --format '{{.Status}}'
          28: start
          29: Error parsing format: template: :1:2: executing "" at <.Status>: can't evaluate field Status in type *events.Message
        docker swarm unlock
          28: Error: swarm is not locked
          29: error: swarm is not locked
        docker service create --mode x nginx
          28: Unknown mode: x, only replicated and global supported
          29: unknown mode: x, only replicated and global supported
        echo 'services: {a: {image: x, restart: y}}' | docker stack deploy -d -c - s
          28: service a: unknown restart policy: y
          29: service a: invalid restart policy: unknown policy 'y' (must be one of 'no', 'always', 'on-failure', or 'unless-stopped')
        echo 'services: {a: {image: x, deploy: {mode: y}}}' | docker stack deploy -d -c - s
          28: service a: Unknown mode: y
          29: service a: unknown mode: y
        echo 'services: {a: {image: x, mem_limit: 1}}' | docker stack deploy -d -c - s
          28: Compose file contains unsupported options: mem_limit: Set resource limits using deploy.resources
          29: compose file contains unsupported options: mem_limit: Set resource limits using deploy.resources
    "#]].assert_eq(&printed.concat());
}

#[test]
fn untagged_images_are_listed_only_on_request() {
    let mut session = session("29");
    // The second build takes the name from the first.
    session
        .docker("docker build -t app . && docker build -t app .")
        .unwrap();

    for (flags, count) in [("", "0"), ("--all", "1"), ("-f dangling=true", "1")] {
        let line = format!("docker images {flags} | grep -c '<untagged>' || true");
        assert_eq!(first_line(&mut session, &line), count, "{flags}");
    }
}

#[test]
fn the_client_has_the_new_events_while_the_engine_api_stays_at_its_version() {
    let mut session = session("29");
    let of_client = "docker events --since 0 --until 0s -f event=start --format json";
    assert!(first_line(&mut session, of_client).starts_with("{\"Type\":\"container\""));

    let of_api = "curl -s --unix-socket /var/run/docker.sock localhost/version";
    assert!(first_line(&mut session, of_api).contains("\"ApiVersion\":\"1.50\""));
}

#[test]
fn a_lab_refuses_what_is_no_version() {
    let Err(error) = Lab::cluster(1, 0).engine("latest").start() else {
        panic!("the lab has started");
    };
    assert!(error.to_string().contains("not a version of Docker"));
}

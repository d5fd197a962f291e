//! `docker network` commands, and services on networks.

use std::fmt::Write as _;

use swarmlab_core::internal::simulation::{RunOptions, Simulation};
use swarmlab_core::internal::time::SimTime;

use crate::docker::commands::{typed, typed_at};
use crate::simulation;

const SCENARIO: &str = "
cluster: {managers: 1, workers: 2}
until: 300s
";

fn started() -> Simulation {
    let (_, mut run) = simulation(SCENARIO, &RunOptions::default());
    run.run_until(SimTime::from_secs(1));
    run
}

#[test]
fn networks_are_made_listed_and_removed() {
    let mut run = started();
    let mut all = String::new();
    for line in [
        "docker network create -d overlay --attachable --label a=b mynet",
        "docker network create -d overlay mynet",
        "docker network create -d overlay 'my net'",
        "docker network create --ingress -d overlay ing2",
        "docker network create mine",
        "docker network create -d overlay --subnet 10.5.0.1/16 net2",
        "docker network create -d overlay --scope swarm host",
        "docker network ls --format '{{.Name}} {{.Driver}} {{.Scope}} {{.IPv4}} {{.Labels}}'",
        "docker network ls -q --no-trunc --filter name=mynet",
        "docker network ls --filter type=builtin --format '{{.Name}}'",
        "docker network ls --filter typ=builtin",
        "docker service create -d --name web --network mynet --network host nginx",
        "docker service create -d --name bad --network nope nginx",
        "docker service create -d --name bad --network ingress nginx",
        "docker service update -d --network-add mynet web",
        "docker network rm mynet nope",
        "docker network rm bridge host",
        "docker service update -d --network-rm mynet web",
        "docker service inspect --format '{{json .Spec.TaskTemplate.Networks}}' web",
        "docker service rm web",
        "docker network rm --force mynet nope",
        "docker network ls --filter scope=swarm --format '{{.Name}}'",
    ] {
        let _ = write!(all, "$ {line}\n{}", typed(&mut run, line));
    }
    for line in [
        "docker network create -d overlay wn",
        "docker network ls --format '{{.Name}}'",
        "docker network inspect mynet",
    ] {
        let told = typed_at(&mut run, "worker1", line);
        let _ = write!(all, "worker1$ {line}\n{told}");
    }
    expect_test::expect_file!["../../data/networks.txt"].assert_eq(&all);
}

#[test]
fn a_service_keeps_its_virtual_ip_while_its_new_network_is_full() {
    let played = crate::Played::of(
"cluster: {managers: 1}
steps:
- run: docker network create -d overlay --subnet 10.8.0.0/29 a
- run: docker network create -d overlay --subnet 10.9.0.0/30 full
- run: docker service create -d --name hog --replicas 0 --network full nginx
- run: docker service create -d --name web --replicas 0 --network a nginx
- run: docker service update -d --network-rm a --network-add full web
- run: for i in 1 2 3 4 5; do docker service create -d --name s$i --replicas 0 --network a nginx; done
until: 10s");

    let addresses =
        played.prints("docker service inspect -f '{{json .Endpoint}}' web s1 s2 s3 s4 s5");
    assert_eq!(addresses.matches("10.8.0.2/29").count(), 1, "{addresses}");
}

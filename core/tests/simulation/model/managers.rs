//! Several managers: commands while there is no leader, and the cost of an idle swarm.

use std::fmt::Write as _;

use expect_test::{Expect, expect};
use swarmlab_core::internal::context::RecordKind;
use swarmlab_core::internal::simulation::{RunOptions, Simulation};
use swarmlab_core::internal::time::{DAY, SimTime};

use crate::docker::commands::check_stories;
use crate::simulation;

/// Error messages of the managers, as recorded or as in their source code
/// (`manager/controlapi/node.go`, moby `daemon/cluster/{swarm,cluster,errors}.go`).
const REFUSALS: &str = include_str!("../../data/manager-refusals.txt");

#[test]
fn what_managers_refuse() {
    check_stories(REFUSALS);
}

fn told(run: &Simulation) -> String {
    let mut told = String::new();
    for record in run.records() {
        let at = record.at;
        let _ = match &record.what {
            RecordKind::Command { line, .. } => writeln!(told, "{at} $ {line}"),
            RecordKind::Output { text, .. } => write!(told, "{at} {text}"),
            RecordKind::Fault { what, .. } => writeln!(told, "{at} # {what}"),
            _ => Ok(()),
        };
    }
    told
}

fn check(text: &str, expected: &Expect) -> Simulation {
    let (_, mut run) = simulation(text, &RunOptions::default());
    run.run_to_end();
    expected.assert_eq(&told(&run));
    run
}

fn services(run: &Simulation) -> Vec<String> {
    let services = run.swarm().kernel.store.services();
    services.map(|service| service.name().to_owned()).collect()
}

#[test]
fn what_was_said_to_have_failed_may_still_happen() {
    let run = check(
        "\
cluster: {managers: 3}
steps:
- {at: 5s, crash: manager2}
- {at: 5s, crash: manager3}
- {at: 6s, run: docker service create --detach --name late app}
- {at: 7s, run: docker service create --detach --name never app}
- {at: 7s, run: docker service ls}
- {at: 60s, recover: manager2}
- {at: 120s, run: \"docker service ls --format '{{.Name}}'\"}
",
        &expect![[r#"
            5.000s # manager2 loses power
            5.000s # manager3 loses power
            6.000s $ docker service create --detach --name late app
            7.000s $ docker service create --detach --name never app
            7.000s $ docker service ls
            7.000s ID        NAME      MODE      REPLICAS   IMAGE     PORTS
            19.924s Error response from daemon: rpc error: code = Unknown desc = raft: failed to process the request: node lost leader status
            19.924s Error response from daemon: rpc error: code = Unknown desc = raft: failed to process the request: node lost leader status
            60.000s # manager2 has power again and boots
            120.000s $ docker service ls --format '{{.Name}}'
            120.000s late
        "#]],
    );
    assert_eq!(services(&run), ["late"]);
}

#[test]
fn local_volumes_can_be_read_and_removed_without_a_leader() {
    check(
        "\
cluster: {managers: 3}
until: 70s
steps:
- {at: 1s, run: docker volume create data}
- {at: 2s, run: docker volume create --driver csi --type mount shared >/dev/null 2>&1}
- {at: 5s, crash: manager2}
- {at: 5s, crash: manager3}
- {at: 7s, run: docker volume ls -q}
- {at: 22s, run: \"docker volume inspect -f '{{.Name}}' data\"}
- {at: 60s, run: docker volume ls -q}
- {at: 61s, run: docker volume inspect shared 2>&1 | grep -c 'not have a leader'}
- {at: 62s, run: docker volume rm data}
",
        &expect![[r#"
            1.000s $ docker volume create data
            1.000s data
            2.000s $ docker volume create --driver csi --type mount shared >/dev/null 2>&1
            5.000s # manager2 loses power
            5.000s # manager3 loses power
            7.000s $ docker volume ls -q
            7.000s data
            shared
            22.000s $ docker volume inspect -f '{{.Name}}' data
            22.000s data
            60.000s $ docker volume ls -q
            60.000s data
            61.000s $ docker volume inspect shared 2>&1 | grep -c 'not have a leader'
            61.000s 1
            62.000s $ docker volume rm data
            62.000s data
        "#]],
    );
}

#[test]
fn each_network_is_removed_without_a_leader_if_it_is_local() {
    check(
        "\
cluster: {managers: 3}
until: 70s
steps:
- {at: 1s, run: 'for name in early late api; do docker network create $name; done >/dev/null'}
- {at: 2s, run: docker network create -d overlay shared >/dev/null}
- {at: 5s, crash: manager2}
- {at: 5s, crash: manager3}
- {at: 7s, run: docker network rm early}
- {at: 60s, run: docker network rm shared late missing}
- {at: 61s, run: 'curl -s -X DELETE --unix-socket /var/run/docker.sock http://localhost/networks/api'}
- {at: 62s, run: \"docker network ls -f type=custom --format '{{.Name}}'\"}
",
        &expect![[r#"
            1.000s $ for name in early late api; do docker network create $name; done >/dev/null
            2.000s $ docker network create -d overlay shared >/dev/null
            5.000s # manager2 loses power
            5.000s # manager3 loses power
            7.000s $ docker network rm early
            7.000s early
            60.000s $ docker network rm shared late missing
            60.000s late
            60.000s Error response from daemon: rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the managers are online.
            Error response from daemon: network missing not found
            exit status 1
            61.000s $ curl -s -X DELETE --unix-socket /var/run/docker.sock http://localhost/networks/api
            62.000s $ docker network ls -f type=custom --format '{{.Name}}'
            62.000s docker_gwbridge
            ingress
            shared
        "#]],
    );
}

#[test]
fn each_volume_is_removed_without_a_leader_if_it_is_local() {
    check(
        "\
cluster: {managers: 3}
until: 70s
steps:
- {at: 1s, run: 'for name in early forced first api kept; do docker volume create $name; done >/dev/null'}
- {at: 5s, crash: manager2}
- {at: 5s, crash: manager3}
- {at: 7s, run: docker volume rm -f early}
- {at: 60s, run: docker volume rm -f forced}
- {at: 61s, run: docker volume rm first missing}
- {at: 62s, run: 'curl -s -X DELETE --unix-socket /var/run/docker.sock http://localhost/volumes/api?force=1'}
- {at: 63s, run: docker volume ls -q}
",
        &expect![[r#"
            1.000s $ for name in early forced first api kept; do docker volume create $name; done >/dev/null
            5.000s # manager2 loses power
            5.000s # manager3 loses power
            7.000s $ docker volume rm -f early
            7.000s early
            60.000s $ docker volume rm -f forced
            60.000s Error response from daemon: rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the managers are online.
            61.000s $ docker volume rm first missing
            61.000s first
            61.000s Error response from daemon: rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the managers are online.
            62.000s $ curl -s -X DELETE --unix-socket /var/run/docker.sock http://localhost/volumes/api?force=1
            62.000s {"message":"rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the managers are online."}
            63.000s $ docker volume ls -q
            63.000s kept
        "#]],
    );
}

#[test]
fn a_leader_without_a_quorum_still_shows_its_credentials() {
    check(
        "\
cluster: {managers: 3}
until: 30s
steps:
- {at: 5s, crash: manager2}
- {at: 5s, crash: manager3}
- {at: 6s, run: docker swarm join-token worker | head -n 1}
- {at: 7s, run: docker swarm ca | head -n 1}
- {at: 8s, run: docker swarm unlock-key}
",
        &expect![[r#"
            5.000s # manager2 loses power
            5.000s # manager3 loses power
            6.000s $ docker swarm join-token worker | head -n 1
            6.000s To add a worker to this swarm, run the following command:
            7.000s $ docker swarm ca | head -n 1
            7.000s -----BEGIN CERTIFICATE-----
            8.000s $ docker swarm unlock-key
            8.000s no unlock key is set
        "#]],
    );
}

#[test]
fn a_frozen_leader_that_goes_on_in_time_is_still_the_leader() {
    check(
        "\
cluster: {managers: 3}
steps:
- {at: 5s, freeze: manager1}
- {at: 6s, on: manager2, run: \"docker node ls --format '{{.Hostname}} {{.ManagerStatus}}'\"}
- {at: 9s, run: docker service create --detach --name web app}
- {at: 11s, thaw: manager1}
- {at: 40s, run: \"docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'\"}
",
        &expect![[r#"
            5.000s # the engine of manager1 hangs
            6.000s $ docker node ls --format '{{.Hostname}} {{.ManagerStatus}}'
            9.000s $ docker service create --detach --name web app
            11.000s # the engine of manager1 resumes
            11.000s manager1 Leader
            manager2 Reachable
            manager3 Reachable
            11.925s bwjt7vhofk0d5qkaswvjgipwz
            40.000s $ docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'
            40.000s manager1 Ready Leader
            manager2 Ready Reachable
            manager3 Ready Reachable
        "#]],
    );
}

#[test]
fn a_leader_that_is_frozen_for_too_long_finds_another_one() {
    check(
        "\
cluster: {managers: 3}
steps:
- {at: 5s, freeze: manager1}
- {at: 60s, on: manager2, run: docker service create --detach --name web app}
- {at: 70s, thaw: manager1}
- {at: 70s, run: docker service ls}
- {at: 90s, run: \"docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'\"}
",
        &expect![[r#"
            5.000s # the engine of manager1 hangs
            60.000s $ docker service create --detach --name web app
            60.000s bwjt7vhofk0d5qkaswvjgipwz
            70.000s # the engine of manager1 resumes
            70.000s $ docker service ls
            70.000s ID        NAME      MODE      REPLICAS   IMAGE     PORTS
            90.000s $ docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'
            90.000s manager1 Ready Reachable
            manager2 Ready Leader
            manager3 Ready Reachable
        "#]],
    );
}

#[test]
fn a_sole_manager_that_comes_back_leads_again() {
    check(
        "\
cluster: {managers: 1, workers: 1}
steps:
- {at: 1s, run: docker service create --detach --name web --constraint node.role==worker app}
- {at: 5s, crash: manager1}
- {at: 6s, run: docker node ls}
- {at: 30s, recover: manager1}
- {at: 60s, run: \"docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'\"}
- {at: 61s, run: \"docker service ls --format '{{.Name}} {{.Replicas}}'\"}
",
        &expect![[r#"
            1.000s $ docker service create --detach --name web --constraint node.role==worker app
            1.000s bwjt7vhofk0d5qkaswvjgipwz
            5.000s # manager1 loses power
            6.000s $ docker node ls
            6.000s manager1 is switched off
            30.000s # manager1 has power again and boots
            60.000s $ docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'
            60.000s manager1 Ready Leader
            worker1 Ready 
            61.000s $ docker service ls --format '{{.Name}} {{.Replicas}}'
            61.000s web 1/1
        "#]],
    );
}

#[test]
fn a_manager_joins() {
    check(
        "\
cluster: {nodes: [{name: m1, role: manager}, {name: m2, role: manager, joined: false}]}
steps:
- {at: 5s, join: m2}
- {at: 6s, on: m2, run: \"docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'\"}
- {at: 7s, crash: m2}
- {at: 60s, run: docker node ls}
",
        &expect![[r#"
            6.000s $ docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'
            6.000s m1 Ready Leader
            m2 Ready Reachable
            7.000s # m2 loses power
            60.000s $ docker node ls
            60.000s Error response from daemon: rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the managers are online.
        "#]],
    );
}

#[test]
fn a_quiet_week_of_a_large_swarm_has_no_events() {
    let (_, mut run) = simulation(
        "cluster: {managers: 7, workers: 1000}",
        &RunOptions::default(),
    );
    // The scheduler evaluates the initial nodes once.
    run.run_until(SimTime::from_secs(1));
    let events = run.moment().events;
    run.run_until(SimTime(7 * DAY));
    assert_eq!(run.moment().events, events);
    assert_eq!(run.next_at(), None);
}

#[test]
fn a_new_cluster_takes_the_others_down() {
    let run = check(
        "\
cluster: {managers: 3, workers: 1}
steps:
- {at: 1s, run: docker service create --detach --name web app}
- {at: 5s, on: manager2, run: docker swarm init --force-new-cluster}
- {at: 6s, on: manager2, run: \"docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'\"}
- {at: 30s, on: manager1, run: docker node ls}
- {at: 90s, on: manager2, run: \"docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'\"}
- {at: 91s, on: manager1, run: \"docker service ls --format '{{.Name}} {{.Replicas}}'\"}
",
        &expect![[r#"
            1.000s $ docker service create --detach --name web app
            1.000s bwjt7vhofk0d5qkaswvjgipwz
            5.000s $ docker swarm init --force-new-cluster
            5.000s Swarm initialized: current node (d1uvaqcc8ist5g5ur8ur1bh60) is now a manager.

            To add a worker to this swarm, run the following command:

                docker swarm join --token SWMTKN-1-23inu7p3p0wfzdimh4r79u0gkgv0ujea3lcbf5atsx5e08l9a0-1kcl4pmtd54gs1527bjahojxn 192.168.56.12:2377

            To add a manager to this swarm, run 'docker swarm join-token manager' and follow the instructions.
            6.000s $ docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'
            6.000s manager1 Unknown 
            manager2 Ready Leader
            manager3 Unknown 
            worker1 Ready 
            30.000s $ docker node ls
            30.000s Error response from daemon: This node is not a swarm manager. Manager is being prepared or has trouble connecting to the cluster.
            90.000s $ docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'
            90.000s manager1 Ready Reachable
            manager2 Ready Leader
            manager3 Ready Reachable
            worker1 Ready 
            91.000s $ docker service ls --format '{{.Name}} {{.Replicas}}'
            91.000s web 1/1
        "#]],
    );
    assert_eq!(run.swarm().kernel.raft.hosts().count(), 3);
}

#[test]
fn a_new_cluster_knows_what_its_manager_knew() {
    let run = check(
        "\
cluster: {managers: 3, workers: 1}
steps:
- {at: 1s, run: docker service create --detach --name old app}
- {at: 6s, crash: manager3}
- {at: 10s, run: docker service create --detach --name web app}
- {at: 11s, run: docker service rm old}
- {at: 20s, crash: manager1}
- {at: 20s, crash: manager2}
- {at: 30s, recover: manager3}
- {at: 60s, on: manager3, run: docker swarm init --force-new-cluster}
- {at: 61s, on: worker1, run: docker swarm init --force-new-cluster}
- {at: 62s, on: manager3, run: docker service create --detach --name next app}
- {at: 120s, on: manager3, run: \"docker service ls --format '{{.Name}} {{.Replicas}}'\"}
",
        &expect![[r#"
            1.000s $ docker service create --detach --name old app
            1.000s bwjt7vhofk0d5qkaswvjgipwz
            6.000s # manager3 loses power
            10.000s $ docker service create --detach --name web app
            10.000s 73q4gxx25exiacg6zwl7uxal0
            11.000s $ docker service rm old
            11.000s old
            20.000s # manager1 loses power
            20.000s # manager2 loses power
            30.000s # manager3 has power again and boots
            60.000s $ docker swarm init --force-new-cluster
            60.000s Swarm initialized: current node (1wpdu02phoapte8fr0uif5ycl) is now a manager.

            To add a worker to this swarm, run the following command:

                docker swarm join --token SWMTKN-1-23inu7p3p0wfzdimh4r79u0gkgv0ujea3lcbf5atsx5e08l9a0-1kcl4pmtd54gs1527bjahojxn 192.168.56.13:2377

            To add a manager to this swarm, run 'docker swarm join-token manager' and follow the instructions.
            61.000s $ docker swarm init --force-new-cluster
            61.000s Error response from daemon: This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state. Please run this command on a manager node or promote the current node to a manager.
            62.000s $ docker service create --detach --name next app
            62.000s 7tru583dn8u1vhux3adlh6f42
            120.000s $ docker service ls --format '{{.Name}} {{.Replicas}}'
            120.000s next 1/1
            old 2/1
        "#]],
    );
    assert_eq!(services(&run), ["old", "next"]);
}

/// When each command ends at the last of three managers, after these steps.
fn ends_without_a_quorum(steps: &str) -> Vec<String> {
    let text = format!(
        "\
cluster: {{managers: 3}}
steps:
- {{at: 5s, crash: manager1}}
- {{at: 5s, crash: manager2}}
{steps}"
    );
    let (_, mut run) = simulation(&text, &RunOptions::default());
    run.run_to_end();
    let ends = run.records().iter().filter_map(|record| match record.what {
        RecordKind::Exit { process, code } => Some(format!("{process}: {code} at {}", record.at)),
        _ => None,
    });
    ends.collect()
}

#[test]
fn a_new_cluster_waits_for_the_calls_that_hang_at_its_engine() {
    let force = "- {at: 10s, on: manager3, run: docker swarm init --force-new-cluster}\n";
    let list = "- {at: 6s, on: manager3, run: docker node ls}\n";
    assert_eq!(ends_without_a_quorum(force), ["0: 0 at 18.000s"]);
    // A later call to the managers queues up behind it and does not delay it. Containers are not concerned.
    let later = "\
- {at: 12s, on: manager3, run: docker service ls}
- {at: 13s, on: manager3, run: docker ps}
";
    assert_eq!(
        ends_without_a_quorum(&format!("{list}{force}{later}")),
        [
            "3: 0 at 13.000s",
            "0: 1 at 26.000s",
            "2: 1 at 26.000s",
            "1: 0 at 34.000s"
        ]
    );
}

#[test]
fn an_engine_goes_on_with_interrupted_calls_before_a_new_cluster() {
    let steps = "\
- {at: 6s, on: manager3, run: docker node ls}
- {at: 7s, interrupt: manager3}
- {at: 10s, on: manager3, run: docker swarm init --force-new-cluster}
";
    assert_eq!(ends_without_a_quorum(steps)[1..], ["1: 0 at 34.000s"]);
    let later = "\
- {at: 11s, interrupt: manager3}
- {at: 33s, on: manager3, run: docker node ls}
- {at: 35s, on: manager3, run: docker node ls}
";
    assert_eq!(
        ends_without_a_quorum(&format!("{steps}{later}"))[2..],
        ["2: 1 at 33.000s", "3: 0 at 35.000s"]
    );
}

#[test]
fn cut_off_managers_without_a_majority_join_the_new_cluster() {
    check(
        "\
cluster: {managers: 3}
steps:
- {at: 5s, partition: manager3}
- {at: 40s, crash: manager1}
- {at: 60s, on: manager3, run: docker swarm init --force-new-cluster --autolock=false}
- {at: 70s, heal: network}
- {at: 130s, on: manager2, run: \"docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'\"}
",
        &expect![[r#"
            5.000s # manager3 cut off from all others
            40.000s # manager1 loses power
            60.000s $ docker swarm init --force-new-cluster --autolock=false
            68.000s # manager3 starts a separate swarm: swarm 2
            68.000s Swarm initialized: current node (1wpdu02phoapte8fr0uif5ycl) is now a manager.

            To add a worker to this swarm, run the following command:

                docker swarm join --token SWMTKN-1-23inu7p3p0wfzdimh4r79u0gkgv0ujea3lcbf5atsx5e08l9a0-1kcl4pmtd54gs1527bjahojxn 192.168.56.13:2377

            To add a manager to this swarm, run 'docker swarm join-token manager' and follow the instructions.
            68.000s # reports and expectations follow swarm 2 from here on
            70.000s # the network is repaired
            70.000s # manager2 turns to a manager of swarm 2
            130.000s $ docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'
            130.000s manager1 Down 
            manager2 Ready Reachable
            manager3 Ready Leader
        "#]],
    );
}

#[test]
fn a_command_waits_for_a_frozen_engine() {
    check(
        "\
cluster: {managers: 1, workers: 1}
steps:
- {at: 1s, freeze: worker1}
- {at: 2s, on: worker1, run: docker swarm leave}
- {at: 40s, thaw: worker1}
- {at: 41s, on: worker1, run: docker swarm leave}
",
        &expect![[r#"
            1.000s # the engine of worker1 hangs
            2.000s $ docker swarm leave
            40.000s # the engine of worker1 resumes
            40.000s Node left the swarm.
            41.000s $ docker swarm leave
            41.000s Error response from daemon: This node is not part of a swarm
        "#]],
    );
}

/// A write takes a round trip to the nearest other manager; a command on a follower also takes the
/// way to the leader and back.
#[test]
fn managers_that_are_far_apart_agree_slowly() {
    check(
        "\
cluster:
  nodes: [{name: m1, role: manager}, {name: m2, role: manager}, {name: m3, role: manager},
    {name: w1}, {name: spare, joined: false}]
steps:
- {at: 1s, slow: 'm1, m2, 100ms'}
- {at: 1s, slow: 'm1, m3, 300ms'}
- {at: 2s, run: docker node update --label-add a=b w1}
- {at: 4s, run: docker service create --detach --name web --constraint node.role==worker app}
- {at: 10s, on: m3, run: docker service ls -q}
- {at: 12s, on: m3, run: docker service create --detach --name api app}
- {at: 14s, on: spare, run: 'docker swarm join --token {token:worker} m1:2377'}
- {at: 20s, on: spare, run: docker swarm leave}
- {at: 21s, slow: 'spare, m1, 50ms'}
- {at: 22s, on: spare, run: 'docker swarm join --token {token:manager} m1:2377'}
- {at: 30s, run: \"docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'\"}
- {at: 31s, slow: 'm1, m2, usual'}
- {at: 31s, slow: 'm1, spare, usual'}
- {at: 32s, run: docker service rm web}
",
        &expect![[r#"
            1.000s # a message between m1 and m2 takes 100ms
            1.000s # a message between m1 and m3 takes 300ms
            2.000s $ docker node update --label-add a=b w1
            2.200s w1
            4.000s $ docker service create --detach --name web --constraint node.role==worker app
            4.200s bwjt7vhofk0d5qkaswvjgipwz
            10.000s $ docker service ls -q
            10.599s bwjt7vhofk0d
            12.000s $ docker service create --detach --name api app
            12.799s 73q4gxx25exiacg6zwl7uxal0
            14.000s $ docker swarm join --token {token:worker} m1:2377
            14.598s This node joined a swarm as a worker.
            20.000s $ docker swarm leave
            20.000s Node left the swarm.
            21.000s # a message between spare and m1 takes 50ms
            22.000s $ docker swarm join --token {token:manager} m1:2377
            22.997s This node joined a swarm as a manager.
            30.000s $ docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'
            30.000s m1 Ready Leader
            m2 Ready Reachable
            m3 Ready Reachable
            spare Ready 
            spare Ready Reachable
            w1 Ready 
            31.000s # the link between m1 and m2 is as fast as usual
            31.000s # the link between m1 and spare is as fast as usual
            32.000s $ docker service rm web
            32.000s web
        "#]],
    );
}

#[test]
fn the_key_comes_from_standard_input() {
    check(
        "\
cluster: {managers: 1, workers: 1}
steps:
- {at: 1s, run: docker swarm unlock}
- {at: 2s, run: docker swarm update --autolock}
- {at: 3s, crash: manager1}
- {at: 4s, recover: manager1}
- {at: 10s, run: docker swarm unlock}
- {at: 11s, run: \"echo {unlock-key} | docker swarm unlock\"}
- {at: 12s, run: \"echo {unlock-key} | docker swarm unlock\"}
- {at: 13s, run: \"docker info --format '{{.Swarm.LocalNodeState}}'\"}
",
        &expect![[r#"
            1.000s $ docker swarm unlock
            1.000s Error: swarm is not locked
            2.000s $ docker swarm update --autolock
            2.000s Swarm updated.
            To unlock a swarm manager after it restarts, run the `docker swarm unlock`
            command and provide the following key:

                SWMKEY-1-TOj5tJ3UkGZdXcJ/5AjfnNG/68tr9kQJnH19p/CjUmg

            Remember to store this key in a password manager, since without it you
            will not be able to restart the manager.
            3.000s # manager1 loses power
            4.000s # manager1 has power again and boots
            10.000s $ docker swarm unlock
            10.000s Error response from daemon: invalid key string
            hint: the key is read from standard input: echo KEY | docker swarm unlock
            11.000s $ echo {unlock-key} | docker swarm unlock
            12.000s $ echo {unlock-key} | docker swarm unlock
            12.000s Error: swarm is not locked
            13.000s $ docker info --format '{{.Swarm.LocalNodeState}}'
            13.000s active
        "#]],
    );
}

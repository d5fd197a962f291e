//! Commands, tasks and updates that wait forever are reported.

use std::fmt::Write as _;

use expect_test::{Expect, expect};
use swarmlab_core::internal::report::stalls;
use swarmlab_core::internal::simulation::RunOptions;
use swarmlab_core::internal::time::{MINUTE, SECOND, SimTime};

use crate::docker::commands::typed;
use crate::simulation;

/// Runs steps on a drained manager and three workers until the swarm is idle, and returns
/// what is still waiting.
fn check(rest: &str, expected: &Expect) {
    let text = format!(
        "cluster:
  managers: [{{name: m1, availability: drain}}]
  workers: 3
images:
  bad: {{exits: {{after: 1s, code: 1}}}}
  slow: {{health: {{passes_after: 3s}}}}
steps:
{rest}"
    );
    let (_, mut run) = simulation(&text, &RunOptions::default());
    run.run_until(SimTime(10 * MINUTE));
    expected.assert_eq(&stalls::render(&stalls::of(&run)));
}

#[test]
fn nothing_waits_where_all_went_well() {
    check(
        "
- run: docker service create --name web --replicas 3 app:1
- {at: 10s, run: docker service update --image app:2 web}
- run: docker service create --name job --mode replicated-job --replicas 2 app:1 sleep 1",
        &expect![""],
    );
}

#[test]
fn an_update_whose_new_task_fits_nowhere() {
    check(
        "
- run: docker service create -d --name web --replicas 3 app:1
- {at: 10s, run: docker service update --constraint-add node.labels.x==y web}",
        &expect![[r#"
            ! web: its update waits for web.1: no suitable node (scheduling constraints not satisfied on 3 nodes; 1 node not available for new tasks)
              → label worker1 x=y, or label worker2 x=y
            ! m1: `docker service update --constraint-add node.labels.x==y web` has not returned
              → Ctrl-C stops waiting; what the command has started continues
        "#]],
    );
}

#[test]
fn tasks_that_the_scheduler_has_forgotten() {
    check(
        "
- run: docker service create -d --name web --replicas 2 --constraint node.labels.x==y app:1
- {at: 10s, run: docker service scale -d web=3}
- {at: 20s, run: docker node update --label-add x=y worker1}",
        &expect![[r#"
            ! web: web.1, web.2 are never scheduled, because the service was changed while no node fitted, and the scheduler tries tasks of an earlier version only once
              → `docker service update --force web` creates new tasks
        "#]],
    );
}

#[test]
fn a_slot_with_several_forgotten_tasks_is_named_once() {
    check(
        "
- run: docker node update --label-add x=y worker1
- run: docker service create -d --name web --replicas 3 --replicas-max-per-node 1 --constraint node.labels.x==y --update-order start-first app:1
- {at: 10s, run: docker service update -d --image app:2 web}
- {at: 20s, run: docker node update --label-add x=y worker2}
- {at: 30s, run: docker service update -d --force web}",
        &expect![[r#"
            ! web: web.3 is never scheduled, because the service was changed while no node fitted, and the scheduler tries tasks of an earlier version only once
              → first label worker3 x=y, or raise the maximum replicas per node to 2; then `docker service update --force web` creates new tasks
            ! web: its update waits for web.1: no suitable node (max replicas per node limit exceed; 1 node not available for new tasks; scheduling constraints not satisfied on 1 node)
              → use the update order stop-first, so that the old task makes room
        "#]],
    );
}

#[test]
fn an_update_whose_new_task_has_lost_its_node() {
    check(
        "
- run: docker service create -d --name web --replicas 3 app:1
- {at: 10s, run: docker service update -d --image app:2 web}
- {at: 11s, crash: worker1}",
        &expect![[r#"
            ! web: its update waits for web.1, which was starting on worker1 when worker1 went down
              → worker1 has to come back or be removed (after a day without it, SwarmKit gives the task up); any change of the service restarts the update
            ! web: docker shows 4/3 replicas, because 1 task ran on worker1 when it went down, and counts as running until that node is back or removed
              → `docker node rm --force worker1` removes the node for good
        "#]],
    );
}

/// An update without changes removes the status of the one in progress, so a failure ends that
/// without being reported.
#[test]
fn an_update_that_has_lost_its_status() {
    check(
        "
- run: docker service create -d --name web --replicas 3 --restart-condition none app:1
- {at: 10s, run: docker service update -d --image bad web}
- {at: 11s, run: docker service update -d web}",
        &expect![[r#"
            ! web: 1 of 3 tasks runs an earlier version, and no update is in progress
              → `docker service update web` resumes it
            ! web: web.1, web.2 are not replaced, because the restart condition is none
              → `docker service update --force web` starts them again
            ! web: a rollback would lead to bad:latest again, which fails. An update without changes, such as the one that resumes a paused update, makes the present version the previous one
              → `docker service update --image app:1 web` returns to the version before
        "#]],
    );
}

/// The old task is kept while the new one fails, and the component that would remove the surplus
/// waits for a status change that never comes.
#[test]
fn an_update_that_leaves_two_tasks_in_one_place() {
    check(
        "
- run: >-
    docker service create -d --name web --restart-delay 1s --health-interval 1s
    --update-order start-first app:1
- {at: 30s, run: docker service update -d --image bad web}
- {at: 30s, run: docker service update -d --image slow web}
- {at: 30s, run: docker service update -d --image slow web}",
        &expect![[r#"
            ! web: it has 1 task too many, because an update left two in one slot
              → the next `docker service update web` clears it
        "#]],
    );
}

#[test]
fn an_update_that_is_paused() {
    check(
        "
- run: docker service create -d --name web --replicas 3 --restart-max-attempts 1 app:1
- {at: 10s, run: docker service update -d --image bad web}",
        &expect![[r#"
            ! web: its update is paused, and 1 of 3 tasks is not replaced yet
              → `docker service rollback web` returns to the previous version
            ! web: web.1, web.2 are not replaced, because the restart condition is any, with at most 1 attempt
              → `docker service update --force web` starts them again
        "#]],
    );
}

#[test]
fn a_rollback_that_finds_nothing_to_do() {
    check(
        "
- run: docker service create -d --name all --mode global app:1
- {at: 10s, run: docker service update -d --update-parallelism 0 --image app:2 all}
- {at: 40s, run: docker node update --availability drain worker1}
- {at: 40s, run: docker node update --availability drain worker2}
- {at: 40s, run: docker node update --availability drain worker3}
- {at: 60s, run: docker service rollback -d all}",
        &expect![[r#"
            ! all: its rollback is never reported as completed, because there was no task to replace
              → the next `docker service update all` clears it
        "#]],
    );
}

#[test]
fn a_paused_node_keeps_what_it_has() {
    check(
        "
- run: docker service create -d --name all --mode global app:1
- {at: 10s, run: docker node update --availability pause worker2}
- {at: 11s, run: docker service update -d --image app:2 all}",
        &expect![[r#"
            ! all: all.worker2 runs an earlier version, because updates skip paused nodes
              → `docker node update --availability active worker2` lets updates replace its tasks
        "#]],
    );
}

#[test]
fn tasks_that_are_given_up() {
    check(
        "
- run: docker service create -d --name web --replicas 3 --restart-condition none app:1
- run: docker service create -d --name all --mode global --restart-condition none app:1
- run: docker service create -d --name done --restart-condition on-failure app:1 sleep 1
- {at: 10s, run: docker node update --availability drain worker2}
- {at: 20s, run: docker node update --availability active worker2}",
        &expect![[r#"
            ! web: web.2 is not replaced, because the restart condition is none
              → `docker service update --force web` starts them again
            ! all: all.worker2 is not replaced, because the restart condition is none
              → if all keeps nothing in memory or on disk, `docker service update --force all` starts them again
            ! done: done.1 is not replaced, because the restart condition is on-failure
              → `docker service update --force done` starts them again
        "#]],
    );
}

#[test]
fn jobs_that_never_complete() {
    check(
        "
- run: docker service create -d --name lost --mode replicated-job --replicas 3 app:1 sleep 99
- run: docker service create -d --name failed --mode replicated-job --restart-max-attempts 2 bad
- run: docker service create -d --name nowhere --mode replicated-job --reserve-cpu 99 app:1
- {at: 40s, crash: worker1}",
        &expect![[r#"
            ! lost: lost.0 was on worker1, which is down, and jobs do not replace lost tasks
              → worker1 has to come back or be removed (after a day without it, SwarmKit gives the task up)
            ! failed: failed.0 is not replaced, so the job never completes. The restart condition is any, with at most 2 attempts
              → `docker service update --force failed` starts them again
            ! nowhere: nowhere.0 waits for a node: no suitable node (2 nodes not available for new tasks; insufficient resources on 2 nodes)
              → lower the CPU reservation to 4, or add 95 CPU to worker2
        "#]],
    );
}

/// Every node needs an address in the ingress network, which is small by default.
#[test]
fn a_swarm_that_is_too_large_for_its_routing_mesh() {
    let cluster = "cluster: {managers: 1, workers: 260}\nuntil: 1h\n";
    let (_, mut run) = simulation(cluster, &RunOptions::default());
    run.run_until(SimTime::from_secs(1));
    let mut text = String::new();
    let create = "docker service create -d --name web --replicas 3 --publish 8080:80 nginx";
    for line in [
        create,
        "docker service create -d --name inside --replicas 2 nginx",
        "docker service ps --format '{{.Name}} {{.Node}} {{.CurrentState}}' web",
        "docker service ls --format '{{.Name}} {{.Replicas}}'",
        "",
        "docker network rm ingress",
        "echo y | docker network rm ingress",
        "docker service rm web",
        "echo y | docker network rm ingress",
        create,
        "docker network create -d overlay --ingress --subnet 10.255.0.0/16 ingress",
        create,
        "docker service ls --format '{{.Name}} {{.Replicas}}'",
        "",
    ] {
        if line.is_empty() {
            text += &stalls::render(&stalls::of(&run));
        } else {
            let _ = write!(text, "$ {line}\n{}", typed(&mut run, line));
        }
        run.run_until(run.moment().time + 10 * SECOND);
    }
    expect![[r#"
        $ docker service create -d --name web --replicas 3 --publish 8080:80 nginx
        exit 0
        1|<ID>
        $ docker service create -d --name inside --replicas 2 nginx
        exit 0
        1|<ID>
        $ docker service ps --format '{{.Name}} {{.Node}} {{.CurrentState}}' web
        exit 0
        1|web.1  New 20 seconds ago
        1|web.2  New 20 seconds ago
        1|web.3  New 20 seconds ago
        $ docker service ls --format '{{.Name}} {{.Replicas}}'
        exit 0
        1|inside 2/2
        1|web 0/3
        ! web: web.1, web.2, web.3 wait for an address, but the network ingress (10.0.0.0/24) has none left, because each of the 261 nodes uses one
          → make it larger: remove the services that publish ports, then `echo y | docker network rm ingress` and `docker network create -d overlay --ingress --subnet 10.255.0.0/16 ingress`, and create the services again
        $ docker network rm ingress
        exit 0
        1|WARNING! Before removing the routing-mesh network, make sure all the nodes in your swarm run the same docker engine version. Otherwise, removal may not be effective and functionality of newly create ingress networks will be impaired.
        1|Are you sure you want to continue? [y/N] 
        $ echo y | docker network rm ingress
        exit 1
        1|WARNING! Before removing the routing-mesh network, make sure all the nodes in your swarm run the same docker engine version. Otherwise, removal may not be effective and functionality of newly create ingress networks will be impaired.
        1|Are you sure you want to continue? [y/N] 
        2|Error response from daemon: rpc error: code = FailedPrecondition desc = ingress network cannot be removed because service <ID> depends on it
        2|exit status 1
        $ docker service rm web
        exit 0
        1|web
        $ echo y | docker network rm ingress
        exit 0
        1|WARNING! Before removing the routing-mesh network, make sure all the nodes in your swarm run the same docker engine version. Otherwise, removal may not be effective and functionality of newly create ingress networks will be impaired.
        1|Are you sure you want to continue? [y/N] ingress
        $ docker service create -d --name web --replicas 3 --publish 8080:80 nginx
        exit 1
        2|Error response from daemon: rpc error: code = FailedPrecondition desc = service needs ingress network, but no ingress network is present
        $ docker network create -d overlay --ingress --subnet 10.255.0.0/16 ingress
        exit 0
        1|<ID>
        $ docker service create -d --name web --replicas 3 --publish 8080:80 nginx
        exit 0
        1|<ID>
        $ docker service ls --format '{{.Name}} {{.Replicas}}'
        exit 0
        1|inside 2/2
        1|web 3/3
    "#]].assert_eq(&text);
}

/// A service and its task get the last addresses before the node joins.
#[test]
fn a_node_without_an_address() {
    let cluster = "cluster:
  managers: 1
  workers: 2
  networks:
  - {Name: ingress, Driver: overlay, Ingress: true, IPAM: {Config: [{Subnet: 10.9.0.0/29}]}}
  nodes: [{name: late, role: worker, joined: false}]
until: 1h
steps:
- run: docker service create -d --name web --publish 8080:80 --constraint node.hostname==late nginx
- {at: 1s, join: late}
";
    let (_, mut run) = simulation(cluster, &RunOptions::default());
    run.run_until(SimTime::from_secs(40));
    let format = "{{.Node}} {{.CurrentState}} {{.Error}}";
    let line = format!("docker service ps --no-trunc --format '{format}' web");
    expect![[r#"
        exit 0
        1|late Preparing 8 seconds ago 
        1|late Rejected 8 seconds ago "node is missing network attachments, ip addresses may be exhausted"
    "#]].assert_eq(&typed(&mut run, &line));
}

#[test]
fn a_command_that_does_not_return() {
    check(
        "- run: docker service create --name none --mode global --constraint node.id==x app:1",
        &expect![[r#"
            ! m1: `docker service create --name none --mode global --constraint node.id==x app:1` has not returned
              → Ctrl-C stops waiting; what the command has started continues
        "#]],
    );
}

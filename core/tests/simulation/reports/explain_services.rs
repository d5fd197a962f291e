//! `explain` for services and nodes, and the first lines that it has for a task.

use expect_test::{Expect, expect};
use swarmlab_core::internal::message::Message;
use swarmlab_core::internal::report::why::{self, AnyExplanation, ExplanationView};
use swarmlab_core::internal::simulation::RunOptions;

use crate::simulation;

fn check(scenario: &str, names: &[&str], expected: &Expect) {
    let (_, mut run) = simulation(scenario, &RunOptions::default());
    run.run_to_end();

    let answers = names.iter().map(|name| {
        let answer = match why::ask_about(&run, name) {
            Ok(AnyExplanation::Task(task)) => {
                let text = task.to_string();
                text.split("\n\n").next().unwrap_or_default().to_owned()
            }
            Ok(other) => other.to_string(),
            Err(refusal) => refusal,
        };
        format!("$ explain {name}\n{}\n", answer.trim_end())
    });
    expected.assert_eq(&answers.collect::<Vec<_>>().join("\n"));
}

#[test]
fn scaling_down_makes_a_spread_uneven() {
    check(
        "
cluster: {managers: [{name: lone, labels: {zone: east}}], workers: [{name: w, count: 3, labels: {zone: west}}]}
steps:
- {at: 0s, run: docker service create -d --name web --replicas 8 --placement-pref spread=node.labels.zone nginx}
- {at: 20s, run: docker service scale -d web=4}
",
        &["web", "web.2", "web.8"],
        &expect![[r#"
            $ explain web
            web is uneven since it was scaled to 4 at 20s: it has 3 of its 4 tasks in zone=west and 1 in zone=east.
            Scaling down stops web.2, web.8, web.3, web.4. It picks web.2, because the fullest nodes lose tasks first: lone has 4 of the service, and no node keeps more than 1. Scaling down ignores spread preferences.

                                       lone  w1  w2  w3
               0s  it was created         4   2   1   1
              20s  it was scaled to 4     1   1   1   1

            $ explain web.2
            At 20.000s:
            Scaling down removes web.2, because the fullest nodes lose tasks first: lone has 4 of the service, and no node keeps more than 1.
            On a node, the tasks that are not running go first, and then those with the highest numbers.
            Scaling down ignores spread preferences.

            $ explain web.8
            At 20.000s:
            Scaling down removes web.8, because the fullest nodes lose tasks first: w1 has 2 of the service, and no node keeps more than 1.
            On a node, the tasks that are not running go first, and then those with the highest numbers.
            Scaling down ignores spread preferences.
        "#]],
    );
}

#[test]
fn an_update_whose_tasks_wait_for_the_room_of_their_predecessors_is_one_event() {
    check(
        "
cluster: {managers: [{name: big, memory: 6GiB}], workers: [{name: small, memory: 2GiB}]}
steps:
- {at: 0s, run: docker service create -d --name web --replicas 4 --reserve-memory 2g nginx}
- {at: 1m, run: docker service update -d --update-parallelism 2 --image nginx:2 web}
",
        &["web"],
        &expect![[r#"
            $ explain web
            web is uneven since it was updated at 1m0s: it has 3 of its 4 tasks on big and 1 on small.
            web.4 goes to big, because small cannot take it: needs 2 GiB of memory, 0 B free.

                                    big  small
                0s  it was created    3      1
              1m0s  it was updated    3      1
        "#]],
    );
}

#[test]
fn the_share_of_a_manager_without_a_zone_is_handed_on() {
    check(
        "
cluster: {managers: [{name: boss, availability: drain}], workers: [{name: east, labels: {zone: a}}, {name: west, labels: {zone: b}}]}
steps:
- {at: 0s, run: docker service create -d --name web --replicas 4 --placement-pref spread=node.labels.zone nginx}
",
        &["web", "web.2", "web.4"],
        &expect![[r#"
            $ explain web
            web is uneven since it was created at 0s: it has 3 of its 4 tasks in zone=a and 1 in zone=b.
            web.4 goes to east, because the scheduler gives a share to the group without the label zone, which cannot take it, and then hands it on by outdated counts. So zone=a gets more although it has 2, and zone=b stays at 1. To prevent that, give boss one of the existing values of the label zone, even if no task is to run there.
            web has no task on boss, because the node is drained.

                                  east  west
              0s  it was created     3     1

            $ explain web.2
            At 0.050s:
            web.2 goes to east, because the service is spread over zone, and zone=a wins a tie with zone=b at 1 task each.
            A real swarm may favour one of them, with odds that are not known here.
            Within zone=a, east gets it, because it is the only node there that passes the filters.

            $ explain web.4
            At 0.050s:
            web.4 goes to east, because the scheduler gives a share to the group without the label zone, which cannot take it, and then hands it on by outdated counts. So zone=a gets more although it has 2, and zone=b stays at 1.
            Within zone=a, east gets it, because it is the only node there that passes the filters.
              → give boss one of the existing values of the label zone, even if no task is to run there
        "#]],
    );
}

#[test]
fn a_node_that_returns_stays_empty() {
    check(
        "
cluster: {managers: 1, workers: 2}
steps:
- {at: 0s, run: docker service create -d --name web --replicas 6 --reserve-memory 1G nginx}
- {at: 20s, run: docker node update --availability drain worker1}
- {at: 40s, run: docker node update --availability active worker1}
",
        &["web", "worker1", "worker2"],
        &expect![[r#"
            $ explain web
            web is uneven since worker1 became active at 40s: it has 3 of its 6 tasks on manager1 and 0 on worker1.
            Swarm does not move running tasks to even out a service. At 20s, web.2 goes to manager1, because worker1 cannot take it: the node's state is ready and its availability is drain; it has to be ready and active.
            web has no task on worker1, because the last task there left when worker1 was drained at 20s, and none has come since.

                                          manager1  worker1  worker2
               0s  it was created                2        2        2
              20s  worker1 was drained           3        -        3
              40s  worker1 became active         3        0        3

            $ explain worker1
            worker1 has no task.
            worker1 has no task of web, because the last task there left when worker1 was drained at 20s, and none has come since.

            $ explain worker2
            worker2 has 3 tasks: 3 of web. Tasks reserve 0 of its 4 CPUs and 3 GiB of its 8 GiB.

              service  tasks                reserved CPUs  memory
              web      web.3, web.6, web.5              -   3 GiB
        "#]],
    );
}

#[test]
fn a_large_batch_does_not_level_the_nodes() {
    check(
        "
cluster: {managers: 1, workers: 2}
steps:
- {at: 0s, run: docker node update --availability pause worker1 && docker node update --availability pause worker2}
- {at: 20s, run: docker service create -d --name web --replicas 6 nginx}
- {at: 40s, run: docker node update --availability active worker1 && docker node update --availability active worker2}
- {at: 60s, run: docker service scale -d web=12}
",
        &["web", "web.12"],
        &expect![[r#"
            $ explain web
            web is uneven since worker1, worker2 became active at 40s: it has 6 of its 12 tasks on manager1 and 1 on worker1.
            Swarm does not move running tasks to even out a service. At 20s, web.6 goes to manager1, because worker1 cannot take it: the node's state is ready and its availability is pause; it has to be ready and active.

                                                    manager1  worker1  worker2
               20s  it was created                         6        -        -
               40s  worker1, worker2 became active         6        0        0
              1m0s  it was scaled to 12                    6        1        5
                        web.12 goes to worker2, because it is next in turn: the scheduler deals out 6 tasks at once, without
                        comparing all nodes again. It has 4 of the service, and worker1 has 1.

            $ explain web.12
            At 60.050s:
            web.12 goes to worker2, because it is next in turn: the scheduler deals out 6 tasks at once, without comparing all nodes again. It has 4 of the service, and worker1 has 1.
        "#]],
    );
}

#[test]
fn a_tie_has_the_odds_of_the_favourite_node() {
    check(
        "
cluster: {managers: [{name: boss, availability: drain}], workers: [{name: east, labels: {zone: a}}, {name: west, labels: {zone: b}}]}
steps:
- {at: 0s, run: docker service create -d --name web nginx}
",
        &["web.1", "web"],
        &expect![[r#"
            $ explain web.1
            At 0.050s:
            web.1 goes to east, because it is in a tie with west; a real swarm picks either.
            This run breaks ties by name.
            A real swarm favours east, which wins this tie 7 times in 8 if the nodes have joined in the same order.

            $ explain web
            web has 1 task on east since it was created at 0s.
            web.1 goes to east, because it is in a tie with west; a real swarm picks either.
            web has no task on boss, because the node is drained.
            web has no task on west, because at 50ms web.1 went to east, which won a tie.

                                  east  west
              0s  it was created     1     0
        "#]],
    );
}

#[test]
fn a_global_service_lacks_a_task() {
    check(
        "
cluster: {managers: 1, workers: 2}
steps:
- {at: 0s, run: docker service create -d --name agent --mode global --constraint node.role==worker nginx}
- {at: 20s, run: docker node update --availability pause worker1}
- {at: 40s, run: docker kill $(docker ps -q), on: worker1}
",
        &["agent", "agent.worker1", "agent.manager1"],
        &expect![[r#"
            $ explain agent
            agent is global, and has 1 task on worker2 since a task ended on worker1 at 40.1s.
            The last error was "task: non-zero exit (137)".
            agent has no task on manager1, because the node does not meet the constraint node.role==worker.
            agent has no task on worker1, because the node is paused, so it gets no new task, not even for one that has ended.

                                              worker1  worker2
                 0s  it was created                 1        1
                20s  worker1 was paused             1        1
              40.1s  a task ended on worker1        -        1

            $ explain agent.worker1
            agent has no task on worker1, because the node is paused, so it gets no new task, not even for one that has ended.

            $ explain agent.manager1
            agent has no task on manager1, because the node does not meet the constraint node.role==worker.
        "#]],
    );
}

#[test]
fn a_constraint_lacks_its_prefix_and_a_spread_has_no_effect() {
    check(
        "
cluster: {managers: [{name: boss, availability: drain}], workers: [{name: east, labels: {zone: a}}, {name: west, labels: {zone: b}}]}
steps:
- {at: 0s, run: docker service create -d --name web --constraint zone==a --placement-pref spread=zone nginx}
",
        &["web", "web.1"],
        &expect![[r#"
            $ explain web
            web is incomplete since it was created at 0s: it has no task on any node, with 1 pending.
            Note: Swarm ignores the spread of web over `zone`, since it only takes `node.labels.NAME` and `engine.labels.NAME`.
            ! web: web.1 waits for a node: no suitable node (scheduling constraints not satisfied on 2 nodes; 1 node not available for new tasks)
              → write node.labels.zone==a instead of zone==a
            web has no task on boss, because the node is drained.
            web has no task on east, west, because zone==a refers to an unknown property, so it never matches.

                                  pending
              0s  it was created        1

            $ explain web.1
            At 0.250s:
            web.1 cannot be placed. SwarmKit says:
              no suitable node (scheduling constraints not satisfied on 2 nodes; 1 node not available for new tasks)
              → write node.labels.zone==a instead of zone==a
        "#]],
    );
}

#[test]
fn no_remedy_unpins_a_volume() {
    check(
        "
cluster: {managers: 1, workers: 2}
steps:
- {at: 0s, run: 'docker service create -d --name db --constraint node.hostname==worker1 --mount src=data,dst=/data redis'}
- {at: 20s, run: docker node update --availability drain worker1}
",
        &["db"],
        &expect![[r#"
            $ explain db
            db is incomplete since worker1 was drained at 20s: it has no task on any node, with 1 pending.
            ! db: db.1 waits for a node: no suitable node (scheduling constraints not satisfied on 2 nodes; 1 node not available for new tasks)
              → set the availability of worker1 to active
            db has no task on manager1, worker2, because the node does not meet the constraint node.hostname==worker1.
            db has no task on worker1, because the node is drained.

                                        worker1  pending
               0s  it was created             1        0
                        db.1 goes to worker1, because it is the only node that passes the filters.
              20s  worker1 was drained        -        1
        "#]],
    );
}

#[test]
fn the_old_task_holds_the_room_of_an_update() {
    check(
        "
cluster: {managers: 1, workers: 2}
steps:
- {at: 0s, run: docker service create -d --name web --replicas 3 --replicas-max-per-node 1 --update-order start-first nginx}
- {at: 20s, run: docker service update -d --force web}
",
        &["web"],
        &expect![[r#"
            $ explain web
            web is incomplete since it was updated at 20s: it has 1 task on manager1, 1 on worker1, 1 on worker2, with 1 pending.
            ! web: its update waits for web.1: no suitable node (max replicas per node limit exceed)
              → use the update order stop-first, so that the old task makes room

                                   manager1  worker1  worker2  pending
               0s  it was created         1        1        1        0
              20s  it was updated         1        1        1        1
        "#]],
    );
}

#[test]
fn many_nodes_and_events_are_grouped() {
    check(
        "
cluster: {managers: 1, workers: 30}
steps:
- {at: 0s, run: docker service create -d --name web --replicas 90 nginx}
- {at: 20s, run: docker node update --availability drain worker1}
- {at: 40s, run: docker node update --availability drain worker2}
- {at: 60s, run: docker node update --availability drain worker3}
- {at: 80s, run: docker node update --availability drain worker4}
- {at: 100s, run: docker node update --availability drain worker5}
- {at: 120s, run: docker node update --availability drain worker6}
- {at: 140s, run: docker node update --availability drain worker7}
- {at: 160s, run: docker node update --availability active worker1}
",
        &["web"],
        &expect![[r#"
            $ explain web
            web is uneven since worker1 became active at 2m40s: it has 4 of its 90 tasks on manager1 and 0 on worker1.
            Swarm does not move running tasks to even out a service. At 40s, web.13 goes to manager1, because worker1 cannot take it: the node's state is ready and its availability is drain; it has to be ready and active.
            web has no task on worker2, worker3, worker4 and 3 more, because the node is drained.
            web has no task on worker1, because the last task there left when worker1 was drained at 20s, and none has come since.

                                            tasks  per node
                 0s  it was created            90    2 to 3
                20s  4 more events             90    3 to 4
              1m40s  worker5 was drained       90    3 to 4
               2m0s  worker6 was drained       90    3 to 4
              2m20s  worker7 was drained       90    3 to 4
              2m40s  worker1 became active     90    0 to 4
        "#]],
    );
}

#[test]
fn a_name_with_two_meanings_needs_a_prefix() {
    check(
        "
cluster: {managers: 1, workers: 2}
steps:
- {at: 0s, run: docker service create -d --name worker1 nginx}
",
        &["worker1", "node:worker1", "service:worker2", "wroker2"],
        &expect![[r#"
            $ explain worker1
            worker1 is a service and a node; write service:worker1 or node:worker1

            $ explain node:worker1
            worker1 has no task.
            worker1 has no task of worker1, because at 50ms worker1.1 went to manager1, which won a tie.

            $ explain service:worker2
            there is no service worker2 at 1.350s; did you mean worker1?

            $ explain wroker2
            there is no task, service or node wroker2 at 1.350s; did you mean worker2?
        "#]],
    );
}

#[test]
fn a_node_with_five_failures_comes_last() {
    check(
        "
cluster: {managers: [{name: boss, availability: drain}], workers: [{name: east, labels: {zone: a}}, {name: west, labels: {zone: b}}]}
steps:
- run: docker service create -d --name web nginx
- {at: 10s, kill: web.1}
- {at: 20s, kill: web.1}
- {at: 30s, kill: web.1}
- {at: 40s, kill: web.1}
- {at: 50s, kill: web.1}
",
        &["web", "web.1"],
        &expect![[r#"
            $ explain web
            web has 1 task on west since tasks began to fail on east at 10.1s.
            The last error was "task: non-zero exit (137)". web.1 goes to west, because it has fewer recent failures of the service (0) than east (5).
            web has no task on boss, because the node is drained.
            web has no task on east, because the last task there ended with "task: non-zero exit (137)".

                                                  east  west
                 0s  it was created                  1     0
                        web.1 goes to east, because it is in a tie with west; a real swarm picks either.
              10.1s  tasks began to fail on east     0     1

            $ explain web.1
            At 50.150s:
            web.1 goes to west, because it has fewer recent failures of the service (0) than east (5).
        "#]],
    );
}

#[test]
fn a_replacement_goes_to_the_second_of_two_fullest_groups() {
    check(
        "
cluster: {managers: [{name: top, labels: {rack: r1}}], workers: [{name: mid, labels: {rack: r2}}, {name: low, count: 2, labels: {rack: r3}}]}
steps:
- run: docker service create -d --name api --replicas 7 --placement-pref spread=node.labels.rack nginx
- {at: 20s, crash: low1}
",
        &["api"],
        &expect![[r#"
            $ explain api
            api is uneven since low1 was marked as down at 29.9s: it has 3 of its 7 tasks in rack=r1 and 1 in rack=r3.
            api.6 goes to mid, because the scheduler fills the groups one at a time, and not the emptiest first. So rack=r2 gets more although it has 2, and rack=r3 stays at 1.
            api has no task on low1, because the node is down.

                                              low1  low2  mid  top
                 0s  it was created              1     1    2    3
              29.9s  low1 was marked as down     -     1    3    3
        "#]],
    );
}

#[test]
fn a_node_is_empty_because_of_the_share_of_its_group() {
    check(
        "
cluster: {managers: [{name: top, labels: {rack: r1}}], workers: [{name: low, count: 5, labels: {rack: r2}}]}
steps:
- run: docker service create -d --name api --replicas 6 --placement-pref spread=node.labels.rack nginx
",
        &["api", "low5"],
        &expect![[r#"
            $ explain api
            api is spread evenly over rack since it was created at 0s: it has 3 tasks in rack=r1, 3 in rack=r2.
            api.6 goes to low3, because the service is spread over rack, and rack=r2 has fewer of its tasks (2) than rack=r1 (3).
            api has no task on low4, low5, because at 50ms api.3 went to top (the reason then: the service is spread over rack, and rack=r1 has only 2 of its tasks so far, and rack=r2 will end up with 3).

                                  low1  low2  low3  low4  low5  top
              0s  it was created     1     1     1     0     0    3

            $ explain low5
            low5 has no task.
            low5 has no task of api, because at 50ms api.3 went to top (the reason then: the service is spread over rack, and rack=r1 has only 2 of its tasks so far, and rack=r2 will end up with 3).
        "#]],
    );
}

#[test]
fn empty_nodes_are_grouped_by_the_rule_that_passed_them_over() {
    check(
        "
cluster: {managers: 1, workers: 5}
steps:
- run: docker service create -d --name old -p mode=host,published=80,target=80 nginx
- {at: 10s, run: docker service create -d --name busy --replicas 2 nginx}
- {at: 20s, run: 'docker service create -d --name web -p mode=host,published=80,target=80 nginx'}
- {at: 30s, run: docker service rm old}
",
        &["web"],
        &expect![[r#"
            $ explain web
            web has 1 task on worker3 since it was created at 20s.
            web.1 goes to worker3, because it is in a tie with worker4, worker5; a real swarm picks any of them.
            web has no task on manager1, because at 20s web.1 went to worker3 (the reason then: manager1 cannot take it: port 80/tcp is taken).
            web has no task on worker1, worker2, because at 20s web.1 went to worker3, which had fewer tasks in all.
            web has no task on worker4, worker5, because at 20s web.1 went to worker3, which won a tie.

                                   manager1  worker1  worker2  worker3  worker4  worker5
              20s  it was created         0        0        0        1        0        0
        "#]],
    );
}

fn texts(messages: &[Message]) -> Vec<String> {
    messages.iter().map(ToString::to_string).collect()
}

#[test]
fn a_page_gets_the_same_explanations_as_messages() {
    let (_, mut run) = simulation(
        "
cluster: {managers: 1, workers: 2}
steps:
- {at: 0s, run: docker service create -d --name web --replicas 6 --reserve-memory 1G nginx}
- {at: 20s, run: docker node update --availability drain worker1}
- {at: 40s, run: docker node update --availability active worker1}
",
        &RunOptions::default(),
    );
    run.run_to_end();

    let service = ExplanationView::of_service(&run, "web").expect("a service");
    let printed = why::ask_about(&run, "web").expect("a service").to_string();
    assert_eq!(service.verdict.to_string(), "web is uneven");
    assert_eq!(service.reasons.len(), 2);
    for message in service.summary.iter().chain(&service.reasons) {
        assert!(printed.contains(&format!("{message}.")), "{message}");
    }

    let counts = service.events.iter().map(|it| texts(&it.counts).join(", "));
    assert_eq!(
        counts.collect::<Vec<_>>(),
        [
            "2 on manager1, 2 on worker1, 2 on worker2",
            "3 on manager1, 3 on worker2",
            "3 on manager1, 0 on worker1, 3 on worker2",
        ]
    );

    let node = ExplanationView::of_node(&run, "worker2").expect("a node");
    assert_eq!(node.verdict.to_string(), "worker2 has 3 tasks");
    assert_eq!(
        texts(&node.tenants[0].holdings),
        ["3 GiB of memory reserved"]
    );

    assert!(ExplanationView::of_service(&run, "worker2").is_none());
    assert!(ExplanationView::of_node(&run, "web").is_none());
}

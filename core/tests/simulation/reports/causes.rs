//! Chains of causes: which steps they blame, and how they divide the time.

use std::fmt::Write as _;

use expect_test::{Expect, expect};
use swarmlab_core::internal::report::finding::causes;
use swarmlab_core::internal::report::why;
use swarmlab_core::internal::simulation::{RunOptions, Simulation};
use swarmlab_core::lab::{Lab, Search, SequenceSearch};

use crate::simulation;

/// Creates `web` with these arguments in line 5, and plays the steps that follow them.
fn play(rest: &str) -> Simulation {
    let text = format!(
        "cluster: {{managers: [{{name: m1, availability: drain}}], workers: 2}}
images: {{slow: {{warm_up: 8s}}, checked: {{health: {{passes_after: 20s}}}}, leaky: {{exits: {{after: 30s, code: 3}}}}}}
until: 90s
steps:
- run: docker service create -d --name web {rest}"
    );
    let (_, mut run) = simulation(&text, &RunOptions::default());
    run.run_to_end();
    run
}

fn check(rest: &str, expected: &Expect) {
    let mut told = String::new();
    for chain in causes::of(&play(rest)) {
        let steps = chain.triggers.iter().flat_map(|it| &it.steps);
        let lines: Vec<u32> = steps.filter_map(|it| it.line).collect();
        let _ = writeln!(told, "lines {lines:?}: {chain}");
    }
    expected.assert_eq(&told);
}

#[test]
fn the_explanation_of_a_task_ends_with_the_chains_of_its_service() {
    let run =
        play("nginx\n- run: docker service create -d --name db redis\n- {at: 10s, kill: web.1}");
    let explain = |task| why::ask(&run, task).expect("it exists").to_string();
    assert!(explain("web.1").contains("web was down for 5.6s because web.1 was killed at 10s."));
    assert!(!explain("db.1").contains("was down"));
}

#[test]
fn a_power_loss_costs_the_heartbeat_timeout_and_the_restart_delay() {
    check(
        "nginx
- {at: 10s, crash: worker1}",
        &expect![[r#"
            lines [6]: web was down for 15.4s because worker1 lost power at 10s.
               9.9s  until the managers marked worker1 as down
                 5s  until the restart delay was over
              500ms  until web.1 had started on worker2
        "#]],
    );
}

#[test]
fn a_power_loss_before_a_task_has_started_is_not_the_cause_of_its_exit() {
    let run = play(
        "--constraint node.hostname==worker1 --restart-delay 10s leaky
- {at: 33s, crash: worker1}
- {at: 34s, recover: worker1}",
    );
    let last = causes::of(&run).into_iter().max_by_key(|it| it.from_ns);
    let told = last.expect("web was down").to_string();
    assert!(
        told.contains("because web.1 exited with code 3 at 1m"),
        "{told}"
    );
    assert!(!told.contains("lost power"), "{told}");
}

#[test]
fn a_later_step_is_not_the_cause_of_a_drain() {
    check(
        "-p 80:80 nginx
- {at: 20s, run: docker node update --availability drain worker1}
- {at: 21s, run: docker network create -d overlay other}",
        &expect![[r#"
            lines [6]: web was down for 2.6s because worker1 was drained at 20s.
               2.1s  until the old container of web.1 had stopped
              500ms  until web.1 had started on worker2
        "#]],
    );
}

#[test]
fn two_losses_that_were_both_needed_are_both_named() {
    check(
        "--replicas 2 nginx
- {at: 10s, crash: worker1}
- {at: 12s, kill: web.2}",
        &expect![[r#"
            lines [6, 7]: web was down for 5.6s because worker1 lost power at 10s and web.2 was killed at 12s.
               5.1s  until the restart delay was over
              500ms  until web.2 had started on worker2
        "#]],
    );
}

#[test]
fn a_drain_that_has_put_all_replicas_on_one_node_is_named() {
    check(
        "--replicas 2 nginx
- {at: 10s, run: docker node update --availability drain worker1}
- {at: 20s, run: docker node update --availability active worker1}
- {at: 30s, crash: worker2}",
        &expect![[r#"
            lines [6, 8]: web was down for 15.4s because worker1 was drained at 10s (which moved web.1) and worker2 lost power at 30s.
               9.9s  until the managers marked worker2 as down
                 5s  until the restart delay was over
              500ms  until web.1 had started on worker1
        "#]],
    );
}

#[test]
fn an_update_is_blamed_for_a_shortfall_only_if_there_was_room_before() {
    check(
        "--replicas 3 --replicas-max-per-node 1 nginx
- {at: 20s, run: docker service update -d --force --update-parallelism 0 web}",
        &expect![[r#"
            lines [6]: the update of web is stuck because the scheduler answered "no suitable node (max replicas per node limit exceed)" for web.3 at 20s.
            lines [6]: web was down for 600ms because web was updated at 20s.
              600ms  until web.1 had started on worker1
            lines []: web has had 2/3 replicas available since 22s.
              1m8s  so far, and web.3 is pending with "no suitable node (max replicas per node limit exceed; 1 node not available for new tasks)"
        "#]],
    );
    check(
        "--replicas 3 --replicas-max-per-node 1 nginx
- {at: 20s, run: docker service update -d --constraint-add node.hostname==worker1 --force --update-parallelism 0 web}",
        &expect![[r#"
            lines [6]: the update of web is stuck because the scheduler answered "no suitable node (scheduling constraints not satisfied on 1 node; max replicas per node limit exceed)" for web.2 at 20s.
            lines [6]: web was down for 500ms because web was updated at 20s.
              500ms  until web.1 had started on worker1
            lines [6]: web has had 1/3 replicas available since 21.9s because web was updated at 20s.
              1m8.1s  so far, and web.2 is pending with "no suitable node (1 node not available for new tasks; scheduling constraints not satisfied on 1 node; max replicas per node limit exceed)"
        "#]],
    );
}

#[test]
fn a_command_is_blamed_for_what_it_does_later() {
    check(
        "slow
- {at: 30s, run: sleep 10; docker service update -d --force web}
- {at: 40s, run: docker service ls}",
        &expect![[r#"
            lines [6]: web was down for 8.6s because web was updated at 40s.
              600ms  until web.1 had started on worker1
                 8s  until the process of web.1 listened
        "#]],
    );
}

#[test]
fn an_outage_in_a_partition_says_from_where() {
    check(
        "--constraint node.hostname==worker1 -p 80:80 nginx
- {at: 10s, partition: worker1}",
        &expect![[r#"
            lines [6]: web has been down for 1m20s (seen from outside worker1) because worker1 was cut off at 10s.
                 9.9s  until the managers marked worker1 as down
              1m10.1s  so far, and web.1 is pending with "no suitable node (2 nodes not available for new tasks; scheduling constraints not satisfied on 1 node)"
        "#]],
    );
}

#[test]
fn a_lost_quorum_prolongs_an_outage_and_refuses_a_command() {
    check(
        "nginx
- {at: 10s, crash: m1}
- {at: 15s, kill: web.1}
- {at: 20s, run: docker service ls}
- {at: 40s, recover: m1}",
        &expect![[r#"
            lines [6]: the quorum was lost for 31.4s (0 of 1 manager left, 1 needed) because m1 lost power at 10s.
              31.4s  until m1 was back
            lines [6, 7]: web was down for 32.1s because m1 lost power at 10s and web.1 was killed at 15s.
              26.4s  until the managers had a leader again
               5.2s  until the restart delay was over
              500ms  until web.1 had started on worker1
            lines [6]: `docker service ls`, typed on m1 at 20s, failed because m1 lost power at 10s.
        "#]],
    );
}

#[test]
fn a_wiped_disk_destroys_data() {
    check(
        "--constraint node.hostname==worker1 --mount src=data,dst=/data nginx
- {at: 10s, wipe: worker1}",
        &expect![[r#"
            lines [6]: web has been down for 1m20s because worker1 lost its disk at 10s.
                 9.9s  until the managers marked worker1 as down
              1m10.1s  so far, and web.1 is pending with "no suitable node (2 nodes not available for new tasks; scheduling constraints not satisfied on 1 node)"
            lines [6]: the data of web.1 in "data" on worker1 is gone because worker1 lost its disk at 10s.
        "#]],
    );
}

#[test]
fn a_task_leaves_the_data_of_a_bind_mount_behind() {
    check(
        "--mount type=bind,src=/srv/data,dst=/data nginx
- {at: 10s, run: docker node update --availability drain worker1}",
        &expect![[r#"
            lines [6]: web was down for 550ms because worker1 was drained at 10s.
              550ms  until web.1 had started on worker2
            lines [6]: web.1 started on worker2 and left the data in "/srv/data" on worker1 because worker1 was drained at 10s.
        "#]],
    );
}

#[test]
fn an_update_is_stuck_on_the_task_of_a_lost_node() {
    check(
        "--replicas 2 nginx
- {at: 10s, run: docker service update -d --image checked web}
- {at: 15s, crash: worker1}",
        &expect![[r#"
            lines [6, 7]: the update of web is stuck because worker1 lost power at 15s.
            lines [6, 7]: web had 1/2 replicas available for 49s because web was updated at 10s and worker1 lost power at 15s.
               3.6s  until worker1 lost power
               9.9s  until the managers marked worker1 as down
                 5s  until the restart delay was over
              500ms  until web.1 had started on worker2
                30s  until web.1 had passed its health check
        "#]],
    );
}

#[test]
fn a_process_that_exits_by_itself_blames_no_step() {
    check(
        "--restart-condition none leaky
- {at: 10s, run: docker service update -d --label-add a=b web}",
        &expect![[r#"
            lines []: web has been down for 59s because web.1 exited with code 3 at 31s.
              59s  so far, and web.1 is not replaced (the restart condition is none)
        "#]],
    );
}

#[test]
fn each_move_away_from_the_data_has_its_own_cause() {
    check(
        "--mount src=data,dst=/data nginx
- {at: 10s, run: docker node update --availability drain worker1}
- {at: 20s, run: docker node update --availability active worker1}
- {at: 30s, crash: worker2}",
        &expect![[r#"
            lines [6]: web was down for 550ms because worker1 was drained at 10s.
              550ms  until web.1 had started on worker2
            lines [6]: web.1 started on worker2 and left the data in "data" on worker1 because worker1 was drained at 10s.
            lines [8]: web was down for 15.4s because worker2 lost power at 30s.
               9.9s  until the managers marked worker2 as down
                 5s  until the restart delay was over
              500ms  until web.1 had started on worker1
            lines [8]: web.1 started on worker1 and left the data in "data" on worker2 because worker2 lost power at 30s.
        "#]],
    );
}

#[test]
fn a_pinned_task_waits_for_its_node_and_not_for_the_heartbeat() {
    check(
        "--constraint node.hostname==worker1 nginx
- {at: 10s, crash: worker1}
- {at: 60s, recover: worker1}",
        &expect![[r#"
            lines [6]: web was down for 52.5s because worker1 lost power at 10s.
              51.4s  until worker1 was back; web.1 was pending with "no suitable node (2 nodes not available for new tasks; scheduling constraints not satisfied on 1 node)"
               1.1s  until web.1 had started on worker1
        "#]],
    );
}

#[test]
fn a_wrong_port_is_named_and_the_rollback_is_not_blamed() {
    check(
        "-p 80:80 nginx
- {at: 10s, run: docker service update -d --publish-rm 80 --publish-add 80:81 web}
- {at: 60s, run: docker service rollback -d web}",
        &expect![[r#"
            lines [6]: web was down for 52.6s because web was updated at 10s.
               2.1s  until the old container of web.1 had stopped
              46.5s  until an update or rollback replaced web.1, which did not listen on the target of a published port
               3.5s  until the old container of web.1 had stopped
              500ms  until web.1 had started on worker1
        "#]],
    );
}

#[test]
fn an_update_that_ends_an_outage_says_what_it_has_mended() {
    check(
        "--restart-condition none nginx
- {at: 10s, kill: web.1}
- {at: 60s, run: docker service update -d --force web}",
        &expect![[r#"
            lines [6]: web was down for 51s because web.1 was killed at 10s.
              50s  until an update or rollback replaced web.1, which had not been restarted (the restart condition is none)
               1s  until web.1 had started on worker1
        "#]],
    );
}

#[test]
fn the_loss_of_a_starting_task_is_only_blamed_if_no_update_was_going_to_replace_it() {
    let killed = "checked\n- {at: 10s, on: worker1, run: docker stop $(docker ps -q)}";
    check(
        killed,
        &expect![[r#"
            lines [6]: web took 45.8s to become available because a command stopped web.1 at 10s.
              10.3s  until 1 new task for web.1 had ended without serving
                 5s  until the restart delay was over
              500ms  until web.1 had started on worker1
                30s  until web.1 had passed its health check
        "#]],
    );
    check(
        &format!("{killed}\n- {{at: 11s, run: docker service update -d --image slow web}}"),
        &expect![[r#"
            lines []: web took 21.1s to become available.
              10.3s  until 1 new task for web.1 had ended without serving
              700ms  until an update or rollback replaced web.1
               1.8s  until worker1 had prepared the image, the networks and the container of web.1
              300ms  until web.1 had started on worker1
                 8s  until the process of web.1 listened
        "#]],
    );
}

const SINGLE: &str = "cluster: {managers: [{name: m1, availability: drain}], workers: 2}
steps: [run: docker service create --name web nginx]";

#[test]
fn the_chain_of_a_finding_is_from_the_run_that_has_had_it() {
    let lab = Lab::new(SINGLE);
    let search = Search {
        run_count_max: 60,
        ..Search::default()
    };
    let checked = lab.check(&search).expect("it is valid");
    assert!(
        checked
            .to_string()
            .contains("until the managers marked worker"),
        "{checked}"
    );
    let searched = lab.search(&SequenceSearch::new(1)).expect("it is valid");
    for verdict in [checked.verdict, searched.verdict] {
        let outage = verdict
            .findings
            .iter()
            .find(|it| it.id.ends_with("served/web"))
            .expect("web goes down");
        let chain = outage.cause.as_ref().expect("a chain");
        let downtime = |text: &str| {
            Some(
                text.split_once("down for ")?
                    .1
                    .split(' ')
                    .next()?
                    .to_owned(),
            )
        };
        assert_eq!(
            downtime(&chain.to_string()).expect("a time"),
            downtime(&outage.text).expect("a time")
        );
        assert_eq!(chain.triggers.len(), 1, "{chain}");
    }
}

#[test]
fn the_chain_of_a_counterexample_is_that_of_its_kept_scenario() {
    let searched = Lab::new(SINGLE)
        .search(&SequenceSearch::new(1))
        .expect("it is valid");
    let story = searched.requirements[0]
        .counterexample
        .as_ref()
        .expect("web goes down");
    let (_, mut run) = simulation(&story.kept.to_yaml(), &RunOptions::default());
    run.run_to_end();
    assert_eq!(
        story.cause.as_ref().map(ToString::to_string),
        Some(causes::of(&run)[0].to_string())
    );
}

#[test]
fn a_changed_label_is_blamed_before_the_first_health_check_too() {
    check(
        "--mode global -p mode=host,published=80,target=80 --constraint node.hostname==worker1 --constraint node.labels.off!=1 checked
- {at: 10s, run: docker node update --label-add off=1 worker1}",
        &expect![[r#"
            lines [6]: web has been down for 1m18.9s because the labels or the role of worker1 changed at 10s.
              1m18.9s  so far, and no task has replaced web.worker1
        "#]],
    );
}

#[test]
fn a_node_that_had_no_place_for_a_pending_task_is_not_blamed_for_it() {
    check(
        "--replicas 3 --replicas-max-per-node 1 nginx
- {at: 10s, run: docker node update --availability pause worker2}
- {at: 20s, kill: web.1}",
        &expect![[r#"
            lines [7]: web had 1/3 replicas available for 5.6s because web.1 was killed at 20s.
               5.1s  until the restart delay was over
              500ms  until web.1 had started on worker1
            lines []: web has had 2/3 replicas available since 25.6s.
              1m4.4s  so far, and web.3 is pending with "no suitable node (2 nodes not available for new tasks; max replicas per node limit exceed)"
        "#]],
    );
}

#[test]
fn an_agent_that_hangs_does_not_delay_a_container_that_it_has_started() {
    check(
        "--mode global -p 80:80 --constraint node.hostname==worker1 checked
- {at: 10s, run: docker service update -d --force web}
- {at: 15s, stall: worker1}",
        &expect![[r#"
            lines []: web took 44s to become available.
                10s  until an update or rollback replaced web.worker1
               3.5s  until the old container of web.worker1 had stopped
              500ms  until web.worker1 had started on worker1
                30s  until web.worker1 had passed its health check
            lines [6, 7]: the update of web is stuck because the agent of worker1 hung at 15s.
        "#]],
    );
}
